/* SPDX-License-Identifier: GPL-2.0 */
/* The probe of the disk that has a node's journal. */
#ifndef PAXOSCTL_HEALTH_PROBE_H
#define PAXOSCTL_HEALTH_PROBE_H

#include "util/paxosctl.h"

enum disk_state { DISK_WORKS, DISK_FAILS, DISK_NOT_KNOWN };

struct disk_result {
	enum disk_state state;
	int error;	/* the errno that tells why, 0 if the disk works */
};

/*
 * Probe the journal that the running node @g has open; @g->journal_file must be valid. This writes
 * nothing, but may hang with the disk.
 */
struct disk_result probe_journal(const char *name, const struct paxosnl_group *g);

/* Probe the file system of a directory. This too writes nothing, but may hang. */
struct disk_result probe_directory(const char *path);

#endif /* PAXOSCTL_HEALTH_PROBE_H */
