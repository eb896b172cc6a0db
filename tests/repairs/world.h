/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A group in virtual time, run by lib/maintenance and paxosctl/policy. Kernel, files,
 * connections and application are modelled. Times are in ms, and each entry takes ENTRY bytes.
 */
#ifndef REPAIRS_WORLD_H
#define REPAIRS_WORLD_H

#include <inttypes.h>
#include <sys/param.h>

#include "policy/health.h"
#include "policy/margin.h"
#include "policy/view.h"

#define RULES	9
#define HOSTS	5
#define TICK	100
#define MINUTE	60000
#define ENTRY	1024
#define MIB	(1024 * 1024ull)
#define ROOMY	(MIB * MIB)
#define BAD	1	/* in the digest of a snapshot: its state is damaged, or has diverged */

#define ARRAY_SIZE(a)	(sizeof(a) / sizeof(*(a)))

enum application_kind {
	APP_DURABLE,		/* it keeps a store, and reports positions */
	APP_SAVING,		/* it keeps its state in memory, and saves snapshots */
	APP_NONE,
};

/* Most seeds draw their faults from one theme, so that related faults meet. */
enum theme { REBUILDS = 1, VOTERS = 2, COPIES = 4, FILES = 8, ALL_THEMES = 15 };

enum work { WORK_NONE, WORK_SAVE, WORK_LOAD };

struct application {
	bool started;
	bool running;		/* it has checked its store against the log */
	bool hides_size;	/* it does not call paxosnl_log_set_size() */
	uint64_t store;		/* instance of its state, 0 = that is empty */
	enum work work;
	uint64_t instance;	/* of that work */
	uint64_t done;		/* bytes */
	uint64_t progress_at;	/* 0 = the work has told of none */
	enum work hangs_in;	/* it hangs when it next does this */
	uint64_t hung_at;	/* 0 = it does not hang */
	bool saves_fail;
	bool saves_bad;		/* its store is damaged, and it does not notice */
	uint64_t digest;	/* of the snapshot that it loads */
	uint64_t reports;	/* enum paxosnl_health */
};

/* The node's directory. An instance of 0 means that the file is missing. */
struct files {
	uint64_t snapshot;	/* with a state */
	uint64_t digest;	/* of that snapshot */
	uint64_t sessions;	/* the snapshot, if it has no state */
	uint64_t durable;
	uint64_t copied;
	uint64_t skipped;
	uint64_t failed;
	uint64_t reader_failed;
	uint64_t partial;	/* bytes */
	uint64_t partial_of;	/* the instance of these */
	struct save_request request;
	struct quarantine quarantine;
	uint64_t needed_at;
	uint64_t worked_at;
	bool mark;
	bool damaged;
};

/* The helper's child, which fetches a snapshot. */
struct child {
	struct host *source;	/* NULL = there is no connection */
	uint64_t offer;		/* the source keeps the entries after this instance, 0 = none */
	uint64_t digest;
	bool has_state;
	bool receives;
	bool stops;
	uint64_t received;
	struct rebuild_event event;
	uint64_t event_at;
};

enum journal {
	JOURNAL_WORKS,
	JOURNAL_DEAD_DISK,	/* it fails at the next write */
	JOURNAL_FAILED,
	JOURNAL_OLD_COPY,
};

enum unreadable { READS_ALL, UNREADABLE_FILE, UNREADABLE_FORMAT, UNREADABLE_MARK };

struct host {
	uint32_t node;
	bool up;
	bool votes;		/* its journal is the one that the group knows */
	bool needs_snapshot;
	uint64_t trim;
	uint64_t prefix;
	uint64_t reached;	/* the highest prefix of any of its journals */
	enum journal journal;
	uint64_t stopped_at;
	uint64_t free;		/* bytes on its disk, if the directory were empty */
	bool shares_disk;	/* a load builds the new store on that disk */
	bool read_only;
	enum unreadable unreadable;
	bool slow;
	bool lags;		/* it learns entries more slowly than the clients offer them */
	bool cut;		/* it takes no TCP connection and makes none */
	bool no_service;	/* neither its helper nor its candidate runs */
	bool child_hangs;
	struct files files;
	struct application app;
	struct rebuild machine;
	struct child child;
	struct rebuilt reported;
	uint64_t backup;	/* a backup needs the entries after this instance, 0 = none */
	uint64_t round_at;
	uint64_t sleeps_until;	/* the helper only answers */
	uint64_t asked_at;	/* when its application was last asked for a save */
	uint64_t asked_since;	/* and since when that has happened in each round */
	uint64_t declined_at;	/* when it asked for a later state than was offered */
	uint64_t failed_at;	/* when its disk last refused a transfer */
	uint64_t failing_since;
	uint64_t alone_since;	/* since when its filling log has waited for a second host */
	uint64_t bad_digest;	/* of the last snapshot that its application has declared bad */
};

/* A copy of this structure, put back later, undoes all that has happened since. */
extern struct world {
	uint64_t now;
	uint64_t random;
	enum theme theme;
	uint32_t hosts;
	uint32_t policy;
	uint64_t keep;
	enum application_kind kind;
	bool registered;	/* the log shows the application */
	bool retired;
	struct margin_voters voters;
	struct margin_voters pending;
	uint64_t pending_end;	/* the last instance that @voters decide */
	uint64_t removal;	/* the last instance before they took over, 0 = none */
	uint32_t window;
	uint32_t leader;	/* 0 = none */
	uint64_t log_size;
	uint64_t state;		/* its bytes */
	uint64_t rate;		/* entries that the clients offer in a tick */
	bool idle;		/* they offer none */
	bool appends;		/* a helper offers an entry that no application sees */
	uint64_t last_value;	/* the last instance that the clients may have got */
	uint64_t usual_rate;
	uint64_t decided;
	uint64_t decided_at;
	uint64_t faults_ended;
	bool recovered;		/* health has vouched for the group, which can lose any host */
	uint64_t copies_since;	/* since when writes have waited in spite of enough copies */
	uint64_t source_since;	/* likewise, in spite of one */
	uint64_t saves;
	uint64_t digests;	/* how many snapshots have been written */
	uint64_t overtaken;
	struct host host[HOSTS];
} w;

#define for_each_host(h) \
	for (typeof(w.host + 0) (h) = w.host; (h) < w.host + w.hosts; (h)++)

static inline uint64_t bit_of(const struct host *h)
{
	return nodes_only(h->node);
}

static inline uint64_t log_used(const struct host *h)
{
	return (h->prefix - h->trim) * ENTRY;
}

/* Does the host have an application with a store, as far as its directory shows? */
static inline bool has_position(const struct host *h)
{
	return h->files.durable || h->files.quarantine.state;
}

/* world.c */

extern uint64_t judged[RULES];
extern bool verbose;

uint64_t draw(uint64_t below);
struct host *any_host(void);
void note(const struct host *h, const char *format, ...) __attribute__((format(printf, 2, 3)));
void require(bool holds, const char *rule);
void run_for(uint64_t ms);
const char *run_seed(uint64_t seed);

/* scene.c */

extern const uint64_t rare_seeds[];

bool is_main_scene(void);
bool comes_back(const struct host *h, uint64_t within);
void play_repair(void);
void play_scene(void);

/* quarantine.c */

void reject_snapshot(struct host *h, uint64_t instance, uint64_t digest);
void play_quarantine(void);

/* faults.c */

void lose_store(struct host *h);
void lose_journal(struct host *h);
void lose_directory(struct host *h);
void power(struct host *h, bool up);
void change_any(struct host *at);
unsigned int draw_fault(void);
void strike(struct host *h, unsigned int fault);
void end_outer_faults(struct host *h);

/* kernel.c */

uint32_t quorum_of(const struct margin_voters *voters);
bool is_quorum(const struct margin_voters *voters, uint64_t nodes);
bool seems_up(const struct host *h);
uint64_t voting(void);
uint64_t log_end(const struct host *h);
struct margin_voters voters_after(const struct host *subject, bool votes);
bool kernel_change(const struct host *subject, bool votes);
bool kernel_allows_trim(uint64_t to);
void kernel_tick(void);

/* application.c */

bool serves(const struct host *h);
void application_start(struct host *h);
void application_stop(struct host *h);
void application_tick(struct host *h);

/* host.c */

uint64_t speed_of(const struct host *h);
uint64_t free_bytes(const struct host *h);
bool lacks_inodes(const struct host *h);
bool can_write(const struct host *h);
uint64_t lacks_room(const struct host *h, uint64_t bytes);
bool reaches(const struct host *from, const struct host *to);
bool answers(const struct host *from, const struct host *to);
void ask_save(struct host *h);
void note_need(struct host *h);
uint64_t new_digest(bool is_bad);
void put_snapshot(struct host *h, uint64_t instance, uint64_t digest);
uint64_t lowest_moving(const struct host *h, uint64_t from);
struct node_facts host_facts(const struct host *h);
struct holdings host_answer(struct host *h);
struct trim_members host_survey(const struct host *h, const struct trim_view *v, uint64_t asked);

/* helper.c */

void try_trims(struct host *h);
uint64_t trim_by_hand(struct host *h, uint64_t to);
void helper_restart(struct host *h);
void helper_tick(struct host *h);
void transfer_tick(struct host *h);

/* status.c: all that the operator sees */

/* The logs at the first look of a command. */
struct watch {
	uint64_t trim[HOSTS];
	uint64_t prefix[HOSTS];
	uint64_t decided;
};

/* The output of "group health". */
struct report {
	enum log_verdict log;
	struct health_verdict verdict;
	struct remedy remedy;
	enum severity reported;	/* by the application */
	enum severity without_alarms;
	enum voter_state voter;
	bool no_service;
};

struct watch watch_begin(void);
struct watch watch_logs(void);
struct margin_facts take_census(const struct host *at, const struct watch *watch);
struct report group_health(const struct host *h, const struct watch *watch);

/* operator.c */

void follow_remedy(struct host *h, const struct report *r);
bool follow_health(struct host *h, const struct report *r);

/* change.c */

bool may_change(const struct host *at, const struct host *subject, bool votes,
		const struct watch *watch);
bool change_voters(struct host *at, struct host *subject, bool votes);
void try_count(struct host *at, const struct host *subject);
void try_deletion(const struct host *h);
void try_leave(const struct host *h);
void cluster_leave(struct host *h);

#endif /* REPAIRS_WORLD_H */
