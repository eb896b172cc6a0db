/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of "snapshot run" share. */
#ifndef PAXOSCTL_HELPER_H
#define PAXOSCTL_HELPER_H

#include "trim/auto.h"
#include "trim/trim.h"
#include "util/report.h"

/* All times are in ms. */
#define LOOK_BUSY	5	/* between two checks of a log that may soon need a trim */
#define LOOK_IDLE	100	/* longest time between two checks, unless an event would come */
#define ROUND		1000	/* between two rounds */
#define ASK_QUIET	5000	/* wait for a member's application before printing an error */

/**
 * struct rebuild - see rebuild.c; times are those of now_ms()
 * @began: when a member was found to save or to send the state, 0 = there is no rebuild
 * @first: &helper.highest at that time
 * @instance: the node keeps the entries after this one, 0 = none
 * @lock: from store_keep_after(), valid with @instance
 * @exact: @instance is that of the state, and not just a lower bound
 * @lasted: how many entries followed the state when a trim passed it, 0 = none has
 * @bytes: size of the state
 * @sent_at: when its transfer began, 0 = not yet
 * @fetched_at: when that ended, 0 = not yet
 * @connection: to the source, valid with @fetched_at
 * @goal: &helper.highest at that time
 * @prefix: the node's decided prefix at the last step
 * @active_at: when the application last loaded, or the log last got closer to @goal
 */
struct rebuild {
	uint64_t began;
	uint64_t first;
	uint64_t instance;
	int lock;
	bool exact;
	uint64_t lasted;
	uint64_t bytes;
	uint64_t sent_at;
	uint64_t fetched_at;
	int connection;
	uint64_t goal;
	uint64_t prefix;
	uint64_t active_at;
};

/**
 * struct helper - a run of "snapshot run"
 * @ctl: the context
 * @st: the node's group, and the directory with its snapshot
 * @idle: minimum time in ms that a session must be unused before it expires
 * @share: while the group decides values, a transfer runs for this percentage of the time;
 *	0 = a default
 * @failed: members that are not asked again in this call of helper_fetch_any(); bit N - 1 stands
 *	for node N
 * @errors: result of the last transfer from each node, kept so that the same error is not printed
 *	again
 * @patience: for each node, &transfer.patience of the next transfer
 * @fetching: instance of the last snapshot that was asked for, 0 = the node has caught up
 * @hurries: true if transfers no longer pause. It is set when the members have trimmed entries that
 *	follow the snapshot at @fetching.
 * @start: the search for the start of the members' logs
 * @lacked: the node needed a snapshot in the last round
 * @stateless: in the last round, the node lacked the state of its application
 * @copied: instance of the snapshot that the helper last fetched, carried, or found at its start.
 *	Any other snapshot shows that the application runs on this node.
 * @wants_since: since when the node has wanted a newer snapshot, 0 = it wants none
 * @demanded_at: since when the members have had no state for a rebuild, 0 = none is awaited
 * @unsaving: members that were waited for since then, and have not saved
 * @rebuild: the state that is on its way to this node
 * @resigned: the node has given up the lead for a rebuild, and its application is not back yet
 * @asks_at: earliest time of the next request for that snapshot
 * @highest: highest decided prefix that was seen, here or at a member
 * @rose_at: time when @highest last rose
 * @used: the group's log_used before the last sleep
 * @limit: highest instance that could be trimmed in the last round, according to the trim policy
 * @helped: the members whose answers last let a trim go on
 * @alone_since: since when the trim has waited for a second host's state, 0 = it does not
 * @waits_since: since when it has waited for anything that depends on the members, 0 = it does not
 * @survey_at: earliest time of the next question to them
 * @was_filling: the log was filling at the last question
 * @may_pass: at the last count, there were enough copies to trim past the application
 * @carried: the position that the helper has last tried to carry in place of that
 * @enough_at: when there last were enough copies, 0 = never
 * @rests: the node has trimmed past its application, and needs no state
 * @trimmed_at: time of the last trim
 * @eighths: for "trim auto", the sizes of the entries
 * @search: for "trim auto", the members that need no question
 * @followed: for "trim auto", see application_follow()
 * @registered: instance of the last state that application_register() has dealt with
 * @answered: the last search for an application has got all answers that a trim needs
 * @search_at: earliest time of the next search
 * @searched_crowded: a search has run while the log was crowded
 * @mark: decided prefix at @mark_at
 * @mark_at: time when sessions were last examined
 * @troubles: kinds of errors that may be reported to the health, bit N for enum trouble N
 * @said: the last action that failed; the same error is not printed again for a minute
 * @said_at: time when the error for @said was printed
 */
struct helper {
	struct ctl *ctl;
	struct store st;
	uint32_t idle;
	uint32_t share;
	uint64_t failed;
	int errors[PAXOS_NODE_MAX];
	int patience[PAXOS_NODE_MAX];
	uint64_t fetching;
	bool hurries;
	struct start start;
	bool lacked;
	bool stateless;
	uint64_t copied;
	uint64_t wants_since;
	uint64_t demanded_at;
	uint64_t unsaving;
	struct rebuild rebuild;
	bool resigned;
	uint64_t asks_at;
	uint64_t highest;
	uint64_t rose_at;
	uint64_t used;
	uint64_t limit;
	uint64_t helped;
	uint64_t alone_since;
	uint64_t waits_since;
	uint64_t survey_at;
	bool was_filling;
	bool may_pass;
	uint64_t carried;
	uint64_t enough_at;
	bool rests;
	uint64_t trimmed_at;
	struct eighths eighths;
	struct search search;
	uint64_t followed;
	uint64_t registered;
	bool answered;
	uint64_t search_at;
	bool searched_crowded;
	uint64_t mark;
	uint64_t mark_at;
	unsigned int troubles;
	const char *said;
	uint64_t said_at;
};

/**
 * struct members - the members that are up
 * @h: the helper
 * @leader: id of the leader, 0 = none
 * @lowest: lowest decided prefix of these members, UINT64_MAX = no member is up
 * @trim: lowest trim point of the members that have a higher decided prefix than this node,
 *	UINT64_MAX = there is no such member
 * @source: the member to ask for a snapshot; its node id is 0 if no member is left to ask
 */
struct members {
	struct helper *h;
	uint32_t leader;
	uint64_t lowest;
	uint64_t trim;
	struct paxosnl_member source;
};

/* status.c */

void helper_trouble(struct helper *h, enum trouble kind);
void helper_mended(struct helper *h, enum trouble kind);
void helper_complain(struct helper *h, enum trouble kind, const char *what);
struct print *helper_event(struct helper *h, const char *event, uint64_t instance);
void helper_event_end(struct helper *h);
void helper_note_prefix(struct helper *h, uint64_t prefix);
struct members helper_members(struct helper *h);
bool helper_sees_work(struct helper *h);
bool helper_is_crowded(const struct helper *h);
bool helper_is_stuck(struct helper *h);
bool helper_still_needs(struct helper *h);

/* beside.c */

/* A child that trims, pid <= 0 = none. It ends when the descriptor @end is closed. */
struct beside {
	pid_t pid;
	int end;
};

struct beside beside_begin(struct helper *h);
void beside_end(struct helper *h, const struct beside *b);

/* rebuild.c */

void rebuild_keep(struct helper *h, uint64_t instance, bool exact);
void rebuild_begin_transfer(struct helper *h, const struct snapshot *s);
bool rebuild_check_transfer(struct helper *h, uint64_t received);
void rebuild_await_load(struct helper *h, int connection);
void rebuild_step(struct helper *h);
void rebuild_end(struct helper *h);

/* fetch.c */

void helper_install(struct helper *h, const struct snapshot *own);
bool helper_fetch_any(struct helper *h, uint64_t least, bool state);

/* renew.c */

void helper_renew(struct helper *h);
void helper_catch_up(struct helper *h);

/* shorten.c */

void helper_search(struct helper *h, bool round);
void helper_trim(struct helper *h, bool round);

/* expire.c */

void helper_expire(struct helper *h);

#endif /* PAXOSCTL_HELPER_H */
