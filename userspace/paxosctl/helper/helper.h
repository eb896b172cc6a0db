/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of "snapshot run" share. */
#ifndef PAXOSCTL_HELPER_H
#define PAXOSCTL_HELPER_H

#include "driver/reader.h"
#include "scrub/files.h"
#include "snapshot/segment.h"
#include "trim/auto.h"
#include "trim/trim.h"
#include "util/report.h"

/* The memory that the helper shares with the child that makes a transfer. */
struct shared {
	struct transfer t;
	struct rebuild_event event;	/* valid when the child has signalled it */
	char text[ERROR_MAX];		/* why it could not keep the snapshot, empty = no error */
	uint32_t share;			/* see rebuild_share() */
	bool is_vetted;			/* the snapshot was checked on a marked node */
};

struct child {
	struct shared *shared;		/* NULL = there is no connection */
	pid_t pid;			/* 0 = it has ended */
	int orders;			/* a byte starts the transfer, and closing ends it */
	int events;			/* a byte signals an event */
	bool receives;			/* the transfer has started */
	bool listens;			/* the child waits for an order, or is about to exit */
};

struct scrubber {
	bool started;			/* @record was read */
	struct scrub_plan plan;
	struct scrub_record record;
	struct scrub_record written;
	struct scrub_job *job;		/* NULL = no scrub runs */
	pid_t pid;			/* of the child that has @job */
};

/* The node's segments, as of the last helper_take_inventory(). */
struct inventory {
	struct segment_list list;
	uint64_t bytes;			/* the disk space that they take */
	uint64_t changes;		/* rises whenever @list may have changed */
	uint64_t lineage;		/* of the log's end when @list was made */
	struct timespec changed;	/* the directory's time of change, likewise */
	bool is_settled;		/* two listings have seen that time */
};

/* The voters' answers to WANT_ROOM. */
struct limit_answers {
	uint64_t full;			/* those without room, bit N - 1 for node N */
	uint64_t unusable;		/* those that do not answer, or keep no values */
	uint64_t least;			/* the least room in bytes, UINT64_MAX = none has told */
};

struct limiter {
	uint64_t setting;		/* kept-size, 0 = the default */
	int file;			/* of the summary, 0 = none */
	int error;			/* of its last write */
	struct kept_summary summary;	/* as it was written last */
	struct view view;		/* has the registry during a refusal */
	struct limit_answers members;
	pid_t child;			/* asks them, 0 = none */
	uint64_t asked_bytes;		/* of the segments when they were asked last */
	uint64_t asked_prefix;		/* likewise, 0 = they were never asked */
	uint64_t trim;			/* the trim point at the last summary */
	uint64_t trimmed_at;		/* likewise, &helper.trimmed_at */
	uint64_t roomy_until;		/* the disk of an idle node is not examined before */
	uint64_t roomy_prefix;		/* the decided prefix of that node */
	bool has_spill_failed;		/* there are values to keep, and the disk was full */
};

struct repairer {
	uint64_t needed;		/* the segments must reach this instance */
	uint64_t trim;			/* @needed suffices for this trim point, 0 = not known */
	uint64_t changes;		/* and for these &inventory.changes */
	uint64_t wait;			/* after the last pass, which has left a hole */
	uint64_t retry_at;
	bool has_looked;		/* for holes, since the helper's start */
	struct repair_job *job;		/* NULL = no pass runs */
	pid_t pid;			/* of the child that has @job */
};

/* The last failure of spill_values(). */
struct unspilled {
	uint64_t retry_at;
	bool is_refused;		/* no majority of the voters had the values either */
	char why[ERROR_MAX];
};

/* A run of "snapshot run". Times are in ms. */
struct helper {
	struct ctl *ctl;
	struct store st;
	uint32_t idle;			/* a session that is unused for so long expires */
	uint32_t share;			/* the setting for rebuild_share(), 0 = a default */
	struct rebuild machine;
	struct rebuild_status shown;	/* as health has it */
	struct child child;
	struct scrubber scrubber;
	struct limiter limiter;
	struct inventory inventory;
	struct repairer repairer;
	struct unspilled unspilled;
	uint64_t kept;			/* the entries after this instance are kept, 0 = none */
	int keeping;			/* by this lock */
	int errors[PAXOS_NODE_MAX];	/* the last one of each source is not printed again */
	int patience[PAXOS_NODE_MAX];	/* &transfer.patience for each source */
	struct start start;
	bool has_compared;		/* the log with the members, before the first trim */
	uint64_t vetted;		/* instance of a snapshot with &shared.is_vetted */
	uint64_t copied;		/* last snapshot that was fetched, carried or found */
	uint64_t registered;		/* last state that application_register() has dealt with */
	uint64_t limit;			/* the policy let this instance go in the last round */
	uint64_t carried;		/* the last position that was to be carried, not passed */
	uint64_t trimmed_at;
	uint64_t abstains_until;	/* see step_abstain(), 0 = the node may get the lead */
	struct eighths eighths;
	struct search search;
	uint64_t followed;		/* see application_follow() */
	bool answered;			/* the last search has got all answers that a trim needs */
	uint64_t search_at;		/* earliest time of the next search */
	bool searched_crowded;		/* a search has run while the log was crowded */
	uint64_t mark;			/* decided prefix when the sessions were last examined */
	uint64_t mark_at;
	unsigned int troubles;		/* bit N: health may show enum trouble N */
	const char *said;		/* the last action that failed */
	uint64_t said_at;
};

/* print.c */

void helper_mended(struct helper *h, enum trouble kind);
void helper_complain(struct helper *h, enum trouble kind, const char *what);
void helper_say(struct helper *h, const char *event, uint64_t instance);
void helper_say_fetched(struct helper *h);
void helper_say_actions(struct helper *h, unsigned int actions, const struct rebuild_event *e);

/* receive.c */

bool child_pause(uint64_t took, void *child);
[[nodiscard]] int child_detach(struct store *st);
bool child_reap(struct child *c);
int child_begin(struct helper *h);
bool child_has_event(struct child *c, int ms, struct rebuild_event *e);
void child_receive(struct child *c);
void child_stop(struct child *c);
void child_end(struct child *c);

/* step.c */

bool helper_is_crowded(const struct helper *h);
uint64_t helper_members(struct helper *h, struct rebuild_view *v);
void helper_step(struct helper *h, bool round);
void helper_release(struct helper *h);

/* shorten.c */

void helper_search(struct helper *h, bool round);
void helper_trim(struct helper *h, bool round);

/* inventory.c */

bool helper_take_inventory(struct helper *h);

/* limit.c */

void helper_begin_limit(struct helper *h);
void helper_limit(struct helper *h, bool round);
void helper_end_limit(struct helper *h);

/* repair.c */

void helper_repair(struct helper *h);
void helper_end_repair(struct helper *h);

/* scrub.c */

void helper_scrub(struct helper *h);
void helper_end_scrub(struct helper *h);

/* expire.c */

void helper_expire(struct helper *h);

#endif /* PAXOSCTL_HELPER_H */
