/* SPDX-License-Identifier: GPL-2.0 */
/* The directory of the host's configuration. */
#ifndef PAXOSCTL_CONFIG_ROOT_H
#define PAXOSCTL_CONFIG_ROOT_H

const char *stored_root(void);

#endif /* PAXOSCTL_CONFIG_ROOT_H */
