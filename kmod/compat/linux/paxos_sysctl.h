/* SPDX-License-Identifier: GPL-2.0 */
/* Since Linux 6.6 a table of sysctls has a size. Before, an empty entry ends it. */
#ifndef _PAXOS_COMPAT_LINUX_PAXOS_SYSCTL_H
#define _PAXOS_COMPAT_LINUX_PAXOS_SYSCTL_H

#include <linux/sysctl.h>

/* @table has @n entries, and an empty one after them. */
static inline struct ctl_table_header *paxos_register_sysctl(const char *path,
							     struct ctl_table *table, size_t n)
{
#ifdef register_sysctl
	return register_sysctl_sz(path, table, n);
#else
	return register_sysctl(path, table);
#endif
}

#endif
