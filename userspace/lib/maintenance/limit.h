/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The limit of the kept values: when a host refuses further ones. In a set, bit N - 1 is node N. */
#ifndef PAXOSNL_LIMIT_H
#define PAXOSNL_LIMIT_H

#include <stdbool.h>
#include <stdint.h>

#define KEPT_SIZE_DEFAULT	(UINT64_C(1) << 30)
#define KEPT_SIZE_MIN		(UINT64_C(64) << 10)
#define KEPT_SIZE_MAX		(UINT64_C(1) << 60)

/* The numbers are in the summary's file. */
enum limit_verdict {
	LIMIT_OPEN,
	LIMIT_SETTING,	/* this host's segments have reached its setting */
	LIMIT_VOTERS,	/* too few voters have room */
};

/**
 * struct limit_host - the segments and the disk of a host, in bytes
 * @setting: its kept-size
 * @bytes: the disk space that its segments take
 * @free: the free space of that disk
 * @reserve: the part of it that must stay free, for a whole log and the files of a trim
 */
struct limit_host {
	uint64_t setting;
	uint64_t bytes;
	uint64_t free;
	uint64_t reserve;
};

/**
 * struct limit_voters - the voters, of which this node may be one
 * @all: up or not
 * @up: the nodes that are up, unless a trim could not count on them
 * @full: the nodes that are known to have no room
 */
struct limit_voters {
	uint64_t all;
	uint64_t up;
	uint64_t full;
};

/**
 * struct limit_survey - what has happened since the members were asked for their room
 * @least: the least room that one of them had, UINT64_MAX = none has told
 * @grown: the bytes that this host's segments have gained
 * @log_size: the size of this node's log
 * @has_decided: the node has decided further entries
 * @is_round: a round of the helper begins
 */
struct limit_survey {
	uint64_t least;
	uint64_t grown;
	uint64_t log_size;
	bool has_decided;
	bool is_round;
};

uint64_t limit_of(const struct limit_host *h);
uint64_t limit_room(const struct limit_host *h);
enum limit_verdict limit_judge(const struct limit_host *h, const struct limit_voters *v);
bool limit_asks_again(const struct limit_survey *s, enum limit_verdict verdict);

#endif /* PAXOSNL_LIMIT_H */
