/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state machine of a node's helper. Times are in ms, and bit N - 1 of a set is node N. */
#ifndef PAXOSNL_REBUILD_H
#define PAXOSNL_REBUILD_H

#include "holdings.h"
#include "maintenance/quarantine.h"

#define ROUND		1000	/* the machine gets a step at least this often */
#define LOOK_BUSY	5	/* between two looks at a log that may soon need a trim */
#define LOOK_IDLE	100	/* between two looks at other work */
#define ASK_QUIET	5000	/* a shorter wait for a member's application is no error */

enum rebuild_phase {
	PHASE_IDLE,
	PHASE_PASSED,		/* the log is trimmed past the application, which needs no state */
	PHASE_WAITING,		/* the node needs a snapshot, and will ask for it */
	PHASE_PAUSED,		/* the last attempt was futile */
	PHASE_ASKING,
	PHASE_SAVING,		/* the source's application saves its state */
	PHASE_TRANSFER,
	PHASE_LOADING,
	PHASE_CATCHING_UP,
	PHASES
};

enum rebuild_obstacle {
	OBSTACLE_NONE,
	OBSTACLE_UNREADABLE,	/* the node's own snapshot */
	OBSTACLE_OWN_WORK,	/* its application is saving or loading */
	OBSTACLE_NO_MEMBER,
	OBSTACLE_SOURCE,	/* a request or a transfer has failed */
	OBSTACLE_NO_SAVE,	/* the source's application does not save */
	OBSTACLE_NO_ROOM,
	OBSTACLE_NO_LOAD,
	OBSTACLE_LOG_SHORT,
	OBSTACLES
};

/* The node at one step. The fields after @needs_snapshot may be zero if rebuild_is_calm(). */
struct rebuild_view {
	struct trim_view log;
	uint64_t log_size;
	bool needs_snapshot;	/* the members have trimmed entries that the log lacks */
	uint64_t position;	/* the application's durable position, 0 = none */
	bool has_position;	/* it has a file for that, valid or not */
	bool has_sessions;	/* a file has the sessions of the trim point */
	bool wanted;		/* an application or a command asks for a state */
	bool saves_here;	/* the newest file comes from an application of this node */
	bool locked;		/* an application has locked the directory for a save */
	bool works;		/* an application with durable positions is saving or loading */
	uint64_t progress_at;	/* when that last got further, 0 = not told */
	uint64_t lacks_room;	/* bytes that the disk lacks for the rest of the offered snapshot */
	uint64_t child_steps;	/* rises while the child gets further */
	uint64_t received;	/* bytes that the child has got from the source */
	struct quarantine quarantine;
	uint32_t node;
	uint32_t leader;	/* 0 = none */
	uint64_t voters;	/* the other voters, up or not */
	uint64_t up;		/* the members that are up */
	uint64_t highest;	/* their highest decided prefix */
	uint64_t start;		/* lowest trim point of those that are ahead, UINT64_MAX = none */
};

/* The result of DO_COUNT, DO_ASK or DO_RECEIVE. */
struct rebuild_event {
	enum { EVENT_NONE, EVENT_COUNTED, EVENT_ANSWERED, EVENT_RECEIVED } kind;
	bool enough;		/* see trim_may_rest() */
	int error;		/* a negative errno; -ENODATA if the source has nothing that fits */
	uint64_t instance;	/* of the offered snapshot */
	uint64_t bytes;
	bool has_state;
	uint64_t digest;	/* see snapshot_digest() */
	bool told;		/* @has is valid; otherwise it is zeroed */
	struct holdings has;
};

/* The caller does these in this order. It also keeps the entries after &rebuild.keep. */
enum rebuild_action {
	DO_SAY_FAILED		= 1 << 0,	/* report the obstacle as an error */
	DO_SAY_LATE		= 1 << 1,	/* the members have trimmed beyond @fetching */
	DO_SAY_RESULT		= 1 << 2,
	DO_STOP			= 1 << 3,	/* let the child end early, with -EINTR */
	DO_HANG_UP		= 1 << 4,	/* end the child and its connection */
	DO_DISCARD		= 1 << 5,	/* delete the blocks that have arrived */
	DO_CARRY		= 1 << 6,	/* see carry_state() */
	DO_CARRY_PARTLY		= 1 << 7,
	DO_INSTALL		= 1 << 8,	/* let the log go on by the newest file */
	DO_INSTALL_BASE		= 1 << 9,	/* or by a member's sessions alone */
	DO_RESIGN		= 1 << 10,
	DO_RECEIVE		= 1 << 11,
	DO_ASK			= 1 << 12,	/* start a child for &rebuild.attempt */
	DO_COUNT		= 1 << 13,	/* count the copies */
	DO_SAVE			= 1 << 14,	/* ask the node's application for a snapshot */
	DO_APPEND		= 1 << 15,	/* submit an entry that no program sees */
};

/* Lasts until the node has got a snapshot, has made a futile attempt, or needs none any more. */
struct rebuild_need {
	uint64_t since;
	uint64_t gap_since;	/* since when no file replaces the trimmed entries */
	uint64_t search_at;	/* PHASE_WAITING lasts at least until then */
	uint64_t bytes;		/* of the last snapshot that was offered */
	uint64_t unsaving;	/* members whose save was awaited in vain */
	uint64_t hung_wait;	/* the wait after the last transfer that hung */
};

/* One pass over the members. It begins and ends in PHASE_WAITING. */
struct rebuild_search {
	uint64_t tried;
	uint64_t stateless;	/* the members that have no state of any use */
};

/* The attempt to get a snapshot from one member. It is kept until the next one begins. */
struct rebuild_attempt {
	uint32_t source;
	uint64_t least;		/* the lowest instance that will do */
	bool state;		/* it must have the state of the application */
	bool inquires;		/* the child also asks for the source's holdings */
	bool repeated;		/* the source has answered before */
	bool awaited;		/* an application may be about to load the state */
	bool late;		/* the log has no room for entries below the state */
	bool renews;		/* the request only makes the source replace a bad snapshot */
	uint64_t digest;	/* of the snapshot that is fetched, 0 = none */
	uint64_t log_size;	/* at the first request */
	uint64_t asked_at;
	uint64_t busy_at;	/* when the source last saved or loaded */
	uint64_t advanced_at;	/* when its save last got further */
	/* The fields below are only for a state that is saved on demand. */
	uint64_t began_at;	/* when this node first heard of the save */
	uint64_t began_prefix;	/* &rebuild.highest at that time */
	uint64_t instance;	/* of the state, 0 = not known yet */
	uint64_t overtaken_after; /* the entries after it when a trim overtook it, 0 = none has */
	uint64_t sent_at;	/* when the transfer began */
	uint64_t apply_to;	/* &rebuild.highest when the rebuild succeeded, else 0 */
};

struct rebuild_asking {
	uint64_t progress_at;	/* when the child last showed that it runs */
};

struct rebuild_saving {
	uint64_t ask_at;	/* time of the next request to the source */
};

struct rebuild_transfer {
	uint64_t progress_at;	/* when the child last got further */
	uint64_t standstill;	/* the longest time for which it has not */
};

/* PHASE_LOADING passes this on to PHASE_CATCHING_UP, because the log catches up in both. */
struct rebuild_fetched {
	uint64_t at;		/* when the transfer ended */
	uint64_t goal;		/* &rebuild.highest at that time */
	uint64_t prefix;	/* the decided prefix at the last step */
	uint64_t progress_at;	/* when the load or the log last got further */
	uint64_t install_at;	/* earliest time of the next installation */
	bool load_began;
};

/* It outlasts PHASE_PAUSED, so that the next pause is longer. */
struct rebuild_pause {
	uint64_t length;	/* 0 = the last attempt was not futile */
	uint64_t until;
	uint64_t sampled_at;	/* the rate of the writes is measured from here */
	uint64_t sampled_prefix; /* &rebuild.highest at that time */
	bool ends_with_work;	/* the application hung in a save or a load when the pause began */
};

/* The search for a snapshot in place of one that the application has declared bad. */
struct rebuild_replacement {
	uint64_t recalls;	/* the last &quarantine.recalls that was seen */
	uint32_t last;		/* the member that comes last in a search, 0 = none */
	uint64_t recalled_at;	/* when that number last changed */
	uint64_t renew_at;	/* earliest time to make a further member save */
};

/* The results of the last plans for a trim. */
struct rebuild_trims {
	uint64_t helped;	/* see &trim_plan.helped */
	uint64_t waits_since;	/* since when the trim has waited for the members */
	uint64_t alone_since;	/* and for a second host's state */
	uint64_t plan_at;	/* earliest time of the next plan that asks the members */
	bool no_second;		/* see &trim_plan.no_second */
	bool was_filling;
	bool may_pass;		/* enough copies stand in for the application */
};

/* The last rebuild. Other releases read this structure from a file. */
struct rebuilt {
	uint64_t time;		/* when it ended */
	uint64_t ms;		/* from the save to the first position, or how long it would take */
	uint64_t bytes;		/* size of the state */
	uint64_t log_size;	/* if a trim has overtaken it, a size that would suffice; else 0 */
};

struct rebuild_status {
	enum rebuild_phase phase;
	enum rebuild_obstacle obstacle;
	uint32_t node;		/* the member that the obstacle names, or else the source */
	int error;		/* with OBSTACLE_SOURCE */
};

/* Zeroed at first. A time of 0 means never. */
struct rebuild {
	struct rebuild_status status;
	union {			/* only the member for the present phase is valid */
		struct rebuild_asking asking;
		struct rebuild_saving saving;
		struct rebuild_transfer transfer;
		struct rebuild_fetched fetched;
	};
	struct rebuild_need need;
	struct rebuild_search search;
	struct rebuild_attempt attempt;
	struct rebuild_pause pause;
	struct rebuild_replacement replacement;
	struct rebuild_trims trims;
	struct rebuilt result;
	uint64_t wake_at;	/* the next step is due, UINT64_MAX = only for a crowded log */
	uint64_t keep;		/* 0 = no entries are kept */
	uint64_t highest;	/* highest decided prefix, here or at a member */
	uint64_t rose_at;	/* when that last rose */
	uint64_t counted_at;	/* when the copies were last counted */
	uint64_t enough_at;	/* when there last were enough copies */
	uint64_t works_since;	/* since when the application has been saving or loading */
	uint64_t child_steps;	/* &rebuild_view.child_steps at the last step */
	uint64_t fetching;	/* instance of the last transfer, 0 = the node has caught up */
	bool hurries;		/* transfers make no pauses until then */
	bool rests;		/* the node may stay without a state */
	bool resigned;		/* it has given up the lead, and its application is not back yet */
};

/* Keep in *@since the time since which a condition has held, 0 = it does not hold. */
static inline void rebuild_track(uint64_t *since, bool holds, uint64_t now)
{
	if (!holds)
		*since = 0;
	else if (!*since)
		*since = now;
}

unsigned int rebuild_step(struct rebuild *r, const struct rebuild_view *v,
			  const struct rebuild_event *e, uint64_t now);
bool rebuild_is_calm(const struct rebuild *r, const struct rebuild_view *v);
bool rebuild_needs_state(const struct rebuild_view *v);
uint32_t rebuild_background_share(const struct rebuild *r, uint32_t setting, uint64_t now);
uint32_t rebuild_share(const struct rebuild *r, bool filling, uint32_t setting, uint64_t now);
uint64_t rebuild_start_prefix(const struct rebuild *r, const struct rebuild_view *v);
void rebuild_note_prefix(struct rebuild *r, uint64_t prefix, uint64_t now);
bool rebuild_sees_writes(const struct rebuild *r, uint64_t now);
bool rebuild_may_plan(const struct rebuild *r, const struct trim_view *v,
		      const struct trim_wish *wish, uint64_t now);
void rebuild_note_plan(struct rebuild *r, const struct trim_view *v, const struct trim_plan *plan,
		       bool has_position, uint64_t now);

#endif /* PAXOSNL_REBUILD_H */
