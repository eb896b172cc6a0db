/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How much of a disk a copy of the state may take. All numbers are bytes. */
#ifndef PAXOSNL_ROOM_H
#define PAXOSNL_ROOM_H

#include <stdint.h>

/* For the sessions, the position and the other small files of a node. */
#define ROOM_SMALL_FILES	(256 * 1024)
#define ROOM_INODES		8

struct room {
	uint64_t free;		/* UINT64_MAX = not known */
	uint64_t store;		/* the state that the application keeps on disk, 0 = none */
	uint64_t log_size;
};

uint64_t room_reserve(uint64_t store, uint64_t log_size);
uint64_t room_lacking(const struct room *r, uint64_t bytes);

#endif /* PAXOSNL_ROOM_H */
