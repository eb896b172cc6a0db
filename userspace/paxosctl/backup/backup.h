/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_BACKUP_H
#define PAXOSCTL_BACKUP_H

struct ctl;

int do_backup(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_BACKUP_H */
