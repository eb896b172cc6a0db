/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A server's record of a difference between stores, with the standing of its own store (E22 to
 * E25). The record is stored, and travels in the log and in snapshots. It is no part of the store,
 * whose digest must equal that of an earlier release. No function does I/O.
 */
#ifndef KV_DIFFERENCE_H
#define KV_DIFFERENCE_H

#include "util/base.h"

#define DIFFERENCE_SIZE	34	/* encoded; unlike a bare snapshot, it does not end with 0 */

/* The standing of a store. It shares a byte with the flags of a TELL. */
#define IS_CONFIRMED	8u	/* a majority, the winner or a confirmed store agrees with it */
#define IS_COPY		16u	/* it came from a snapshot */
#define IS_DISPLACED	32u	/* that copy has taken the place of a side, which is kept */
#define HAS_YIELDED	64u	/* the operator has given this host's side up */
#define HAS_WINNER	128u	/* the operator has named one */

/* In a set of nodes, bit N - 1 is node N. */
struct difference {
	uint64_t round;		/* the instance of the last change; earlier news is ignored */
	uint64_t parties;	/* their stores have yet to agree with the right one; 0 = none */
	uint64_t right;		/* they have agreed with it */
	uint64_t retired;	/* parties that were silent in an operator's scrub */
	unsigned int standing;	/* of the own store */
};

/* The stores that have told a digest in one round, with the own one. */
struct comparison {
	uint64_t round;
	uint64_t told;
	uint64_t displaced;
	uint64_t right;		/* 0 = nothing shows which store is right */
	bool differs;
	bool is_contested;	/* confirmed stores differ */
};

/* Does the difference concern each server, and not only one that is retired? */
static inline bool difference_is_open(const struct difference *d)
{
	return d->parties & ~d->retired;
}

bool difference_equal(const struct difference *a, const struct difference *b);
void difference_encode(const struct difference *d, uint8_t bytes[DIFFERENCE_SIZE]);
[[nodiscard]] bool difference_decode(struct difference *d, const uint8_t bytes[DIFFERENCE_SIZE]);

/* In the rest, @self is the set that has only this node. */

/* May the own store be a wrong one? */
bool difference_doubts(const struct difference *d, uint64_t self);
/* Is it, moreover, a copy of such a store? */
bool difference_holds(const struct difference *d, uint64_t self);
void difference_take_round(struct difference *d, uint64_t self, const struct comparison *t);
/* Takes the round and the sets of another server's record. */
void difference_take_news(struct difference *d, uint64_t self, const struct difference *news);
/* @is_own: the store of @winner is this one. */
void difference_take_winner(struct difference *d, uint64_t instance, uint64_t winner, bool is_own);
/* The server has caught up with a log that has these members, and was last recovered there. */
void difference_catch_up(struct difference *d, uint64_t self, uint64_t members, uint64_t recovery);
/* Could the own store be a side? A copy that is not confirmed is none. */
bool difference_has_side(const struct difference *d);
/* A copy has replaced such a store. Must that file be kept? */
bool difference_keeps(const struct difference *d, uint64_t self);
/* The record's entries for this node concern that file, and not the copy. */
void difference_note_replaced(struct difference *d, uint64_t self);
/*
 * Makes @d the record of a copy, whose snapshot is of @instance and has the record @source.
 * Returns true if the store that the copy replaces must be kept.
 */
bool difference_take_copy(struct difference *d, uint64_t self, const struct difference *source,
			  uint64_t instance, bool has_store);

#endif /* KV_DIFFERENCE_H */
