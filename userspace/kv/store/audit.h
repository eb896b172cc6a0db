/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The decisions of scrubs, comparisons and repairs, without I/O or a clock (E20 to E25).
 *
 * A round begins with a value ASK. At that instance each server freezes its store, scrubs it, and
 * submits the result in a TELL. A damaged server then submits a CLAIM, and rebuilds its store if no
 * other claim stands. For the store, these values are malformed, and change nothing.
 */
#ifndef KV_AUDIT_H
#define KV_AUDIT_H

#include "difference.h"
#include "store.h"

#define AUDIT_SIZE	(VALUE_HEAD + 35)	/* of a value */
#define AUDIT_ROUNDS	32			/* that are kept for late results */

/* Times are in the unit of clock_now(). In a set of nodes, bit N - 1 is node N. */
struct audit_view {
	uint64_t now;
	uint64_t interval;	/* 0 = only on demand */
	unsigned int node;
	uint64_t members, voters;
	uint64_t servers;	/* the members that have had a server */
	uint64_t recovery;	/* the instance of the last one, 0 = none */
	uint64_t size;		/* of the store, in bytes */
	bool is_live;		/* the server has caught up, so an entry is not an old one */
	bool may_submit;	/* it is live, has a leader, and its last value has ended */
	bool is_damaged;
	bool can_rebuild;	/* a second store would have room, and no other repair runs */
	bool can_give;		/* other servers would load its snapshot */
};

struct round {
	uint64_t instance;	/* 0 = the round is not in use */
	uint64_t began_at;
	uint64_t checked_at;	/* the last end of a scrub that matters for a claim */
	uint64_t told;
	uint64_t busy;		/* with an earlier round, so they take no part */
	uint64_t with_digest;	/* of this release's method */
	uint64_t sources;	/* their copies have passed the scrub, and are not in doubt */
	uint64_t digests[NODES_MAX];
	uint8_t standings[NODES_MAX];	/* at the start of their scrubs */
	uint8_t own_standing;
	bool allows_claim;	/* this server was damaged in it, and has not claimed yet */
	bool has_own;		/* this server's store has the digest @own */
	uint64_t own;
};

/* A time of 0 stands for none. */
struct audit {
	struct round rounds[AUDIT_ROUNDS];
	struct round *latest;	/* NULL = no ASK was seen */
	struct round *joined;	/* of the last scrub, NULL = none */
	bool is_scrubbing;
	bool has_ended_wait;	/* the start of the last scrub has settled the one before */
	uint64_t waits_since;	/* the start of the first scrub since one was settled */
	uint64_t scrub_began_at, scrub_time;
	uint64_t slowest;	/* time from an ASK to its TELL, which decays */
	uint64_t active_at;	/* the last ASK, TELL or scrub */
	uint64_t heard_at;	/* the log was last known to take this server's values */
	uint64_t begun_at;	/* with this store */
	bool is_requested;	/* by an operator, and no scrub has begun since */
	bool is_new;		/* the store has been in no round */
	uint64_t wanted_at;	/* an urgent round, which even a server without an interval joins */
	uint64_t asked_at;	/* an own ASK is under way */
	uint64_t pause;		/* until the next round of a damaged or outvoted server */
	uint64_t owed;		/* their ASKs came during a scrub */
	uint8_t tell[AUDIT_SIZE];	/* to be submitted, if its first byte is not 0 */
	uint64_t claimed;	/* the round of the last own CLAIM */
	uint64_t claimed_at;	/* an own CLAIM is under way */
	bool owes_notice;	/* of a rebuild that needs no claim */
	uint64_t rebuilds_until[NODES_MAX];
	uint64_t judged;	/* the round of the last verdict */
	uint64_t differing;
	uint64_t compared;	/* the nodes whose digests were compared since the last request */
	uint64_t compared_from;	/* earlier rounds have begun before that request */
	bool may_repeat;	/* the last request may ask for one more round */
	bool is_outvoted;
	uint64_t agreed_at;
	struct difference difference;	/* the caller stores it, and sets it before audit_begin() */
	bool has_replaced;	/* a load has replaced a store; the caller clears it when live */
	bool owes_news;		/* this server has changed that, and the log may not show it */
	uint64_t news_at;	/* that NEWS is under way */
	uint64_t naming;	/* the instance of a NAME for this server, 0 = it is answered */
	bool has_answered;	/* the answer is under way */
	uint64_t named;		/* the instance at which a store has won; earlier rounds are void */
};

enum naming_answer { NAMING_UNANSWERED, NAMING_WON, NAMING_NEEDLESS, NAMING_DAMAGED };

enum audit_action {
	AUDIT_NOTHING,
	AUDIT_SCRUB,	/* freeze the store at once, and call audit_end_scrub() later */
	AUDIT_SUBMIT,
	AUDIT_REWRITE,	/* copy the file from the page cache */
	AUDIT_REBUILD,
};

static inline bool value_is_audit(struct bytes value)
{
	return value.length >= VALUE_HEAD && value.data[1] == VALUE_AUDIT;
}

/* The server has opened or loaded a store, and no scrub runs. */
void audit_begin(struct audit *a, const struct audit_view *v, bool is_outvoted);
/* An operator has asked for a scrub. */
void audit_request(struct audit *a, const struct audit_view *v);
/* A read or a save has met damage. */
void audit_note_damage(struct audit *a, const struct audit_view *v);
/* The server rebuilds its store without a claim, because it cannot serve. */
void audit_note_rebuild(struct audit *a);
/* Takes an entry for which value_is_audit(). */
enum audit_action audit_apply(struct audit *a, const struct audit_view *v, uint64_t instance,
			      struct bytes value);
/* @v already shows whether the store is damaged. */
enum audit_action audit_end_scrub(struct audit *a, const struct audit_view *v,
				  struct scrub_result result);
/* Call it often. It fills @value for AUDIT_SUBMIT, which need not succeed. */
enum audit_action audit_step(struct audit *a, const struct audit_view *v,
			     uint8_t value[AUDIT_SIZE]);
/* E25: the operator's scrub is settled. */
void audit_end_request(struct audit *a, const struct audit_view *v);
/* E22: the store may be a wrong one. */
bool audit_is_doubted(const struct audit *a, const struct audit_view *v);
/* The other members with which a difference is open. */
uint64_t audit_differing(const struct audit *a, const struct audit_view *v);
/* The other servers whose stores were not compared with this one since the last request. */
uint64_t audit_uncompared(const struct audit *a, const struct audit_view *v);
/* E21: silence is no agreement, so health warns if the last one is old. */
bool audit_is_overdue(const struct audit *a, const struct audit_view *v);
/* Has the comparison of the last scrub ended, or been given up? */
bool audit_is_settled(const struct audit *a, const struct audit_view *v);

/* For the command that names the store of @node as the winner, with a value at @instance. */
void audit_encode_naming(uint8_t value[AUDIT_SIZE], unsigned int node);
enum naming_answer audit_naming_answer(struct bytes value, uint64_t instance);

#endif /* KV_AUDIT_H */
