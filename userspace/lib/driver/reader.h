/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file declares readers and views. A reader passes the values of the log to an application. A
 * view reads the log to keep track of the claims for locks. Neither a reader nor a view waits for
 * new entries.
 */
#ifndef PAXOSNL_READER_H
#define PAXOSNL_READER_H

#include "backlog.h"

/*
 * A reader runs at this interval, in ms, even if no event arrives. A reader may be waiting for the
 * helper to fetch a snapshot. No event reports that the file has arrived, so the reader must poll.
 */
#define READER_LOOK	1000

#define WHY_QUARANTINED	"cannot save: the application has reported that its state is bad"

/**
 * struct origin - identifies the log that a reader or a view has read
 * @identity: identity of the group at the last read
 * @incarnation: incarnation of the node at the last read
 * @boot: its boot at the last read, 0 = not known
 * @watches: &paxosnl.watches at the last read
 * @unchecked: the node may have restarted, and its log has not shown the reader's hash since then
 */
struct origin {
	uint8_t identity[16];
	uint8_t incarnation[16];
	uint32_t boot;
	unsigned int watches;
	bool unchecked;
};

/**
 * struct flushed - the durable position of a service; times are in microseconds
 * @on: the service has called paxosnl_log_durable()
 * @begun: the node knows of no later position than the state has
 * @withdrawn: see paxosnl_log_withdraw()
 * @quarantine: PAXOSNL_STATE_DAMAGED or _DIVERGED, 0 = the state is usable
 * @instance: the last report
 * @stored: the last one that the node has stored, 0 = none
 * @stored_at: time of the last attempt to store one
 * @retry_at: earliest time of the next request after a failure, 0 = any
 * @reporter: stores a position in the background, NULL = none
 * @running: see store_keep_running()
 * @running_at: time of its next call
 */
struct flushed {
	bool on;
	bool begun;
	bool withdrawn;
	enum paxosnl_quarantine quarantine;
	uint64_t instance;
	uint64_t stored;
	uint64_t stored_at;
	uint64_t retry_at;
	struct saver *reporter;
	int running;
	uint64_t running_at;
};

/**
 * struct lineage - see lineage.c
 * @given: the lineage of the state with which the service resumes, 0 = not known
 * @log: the origin and the recoveries of the node's log; size 0 = the reader has not asked
 * @identity: identity of the group when it asked
 */
struct lineage {
	uint64_t given;
	struct paxos_channel_journal log;
	uint8_t identity[16];
};

/**
 * struct reader - how far an application has read the log
 * @st: the node's group and snapshot directory
 * @sessions: the table of sessions; it is at the same instance as the application's state
 * @app: the application
 * @data: passed to the functions of @app
 * @label: the application's name and topic
 * @service: the service that @app stands for, without its strings; size 0 = none. Its instance
 *	becomes 0 when a snapshot replaces the state. For any application, its instance and hash
 *	follow the values from @backlog, because @sessions cannot.
 * @backlog: the trimmed values that the application gets next
 * @deliver: if set, this gets the values in place of the application, and passes them on
 * @deliver_data: passed to @deliver
 * @hash: running hash at the instance of @sessions, 0 = not known
 * @doubted: a barrier has shown that the group has not decided the instance of the state
 * @saver: the save that runs in the background, NULL = none
 * @saving: see store_begin_saving(); valid while @saver is set
 * @flushed: the durable position of @service
 * @lineage: identifies the log for @service
 * @paused: the application gets no entries and no snapshot
 * @progress: see paxosnl_log_set_progress()
 * @loading: tells the node that a load advances, or that the reader cannot see if it does; or NULL
 * @handle: passed to @loading
 * @size: see paxosnl_log_set_size()
 * @save_at: the reader begins no save by itself before this time, in microseconds
 * @saved_from: when the last save has begun
 * @load_at: like @save_at, for a load that had no room
 * @in_load: the application's "load" is running
 * @rejects: that call has reported PAXOSNL_SNAPSHOT_DAMAGED
 * @refused: snapshot_digest() of the last snapshot that is known to be bad, 0 = none
 * @reject_at: like @save_at, for asking the node again to set that snapshot aside
 * @target: the reader applies the log up to this instance before it checks if a snapshot is due
 * @begun: the reader has loaded its first snapshot, or has found that there is none to load
 * @label_checked: reader_check_label() has succeeded
 * @unadmitted: the application may not be the one of the group, so no snapshot is due
 * @missed: an instance that may have a value for the application, so no reader_pass() gets beyond
 * @broken: error that left the application's state unknown, 0 = none
 * @saved: instance of the last snapshot that contains the application's state, 0 = none
 * @checked_at: when the reader last looked for the snapshot file or failed to save, in microseconds
 * @listened_at: when the reader last looked whether a member waits for a snapshot, in microseconds
 * @unsaved: error of the last attempt to save, 0 = none
 * @origin: identifies the log that the reader has read
 * @wants_roster: the program asks for recoveries, see paxosnl_log_recovery()
 * @roster: has all recoveries up to @roster_upto
 * @roster_upto: see @roster, 0 = it is not valid
 * @roster_at: when the last step has got @roster, 0 = it has not
 */
struct reader {
	struct store st;
	struct paxosnl_sessions *sessions;
	struct paxosnl_application app;
	void *data;
	struct label label;
	struct paxosnl_service service;
	struct backlog backlog;
	paxosnl_entry_cb deliver;
	void *deliver_data;
	uint64_t hash;
	bool doubted;
	struct saver *saver;
	int saving;
	struct flushed flushed;
	struct lineage lineage;
	bool paused;
	paxosnl_progress_cb progress;
	void (*loading)(void *handle, bool advances);
	void *handle;
	uint64_t size;
	uint64_t save_at;
	uint64_t saved_from;
	uint64_t load_at;
	bool in_load;
	bool rejects;
	uint64_t refused;
	uint64_t reject_at;
	uint64_t target;
	bool begun;
	bool label_checked;
	bool unadmitted;
	uint64_t missed;
	int broken;
	uint64_t saved;
	uint64_t checked_at;
	uint64_t listened_at;
	int unsaved;
	struct origin origin;
	bool wants_roster;
	struct paxos_channel_roster roster;
	uint64_t roster_upto;
	uint64_t roster_at;
};

/**
 * struct view - the claims for the locks of a group, according to this node's log
 * @sessions: the table of sessions, which also contains the claims. The view reads the log only up
 *	to the last lock request, so the table may be behind the decided prefix.
 * @group: state of the group at the last step; its strings are not valid
 * @upto: the claims in @sessions are up to date as of this instance
 * @logs: how often the view has started over because its group was replaced by another group with
 *	the same name
 * @upsets: rises whenever a claim with &claim.watched may have gone
 * @origin: identifies the log that the view has read
 */
struct view {
	struct paxosnl_sessions *sessions;
	struct paxosnl_group group;
	uint64_t upto;
	unsigned int logs;
	unsigned int upsets;
	struct origin origin;
};

/* Has a program that asks for @from read instances that a recovery before @entry has lost? */
static inline bool entry_skips(const struct paxosnl_entry *entry, uint64_t from)
{
	return from > entry->previous + 1 && from < entry->instance;
}

static inline uint64_t reader_instance(const struct reader *r)
{
	return paxosnl_sessions_next(r->sessions) - 1;
}

static inline bool reader_loads(const struct reader *r)
{
	return r->app.load || r->service.load;
}

static inline bool reader_saves(const struct reader *r)
{
	return r->app.save || r->service.save;
}

static inline bool reader_is_durable(const struct reader *r)
{
	return r->flushed.on;
}

/* See paxosnl_log_serve_streams(). */
static inline bool reader_streams(const struct reader *r)
{
	return r->service.size && r->app.save;
}

static inline bool reader_service_saves(const struct reader *r)
{
	return r->service.size && reader_saves(r);
}

/* Get the room that a temporary copy of a state of @size bytes must leave. */
static inline uint64_t reader_reserve(const struct reader *r, uint64_t size)
{
	return r->flushed.on ? room_reserve(size, r->st.group.log_size) : 0;
}

/* Does the application's state include entries that the sessions have not got yet? */
static inline bool reader_is_ahead(const struct reader *r)
{
	return reader_instance(r) < r->service.instance;
}

/* Get the instance up to which the application's state includes the log. */
static inline uint64_t reader_position(const struct reader *r)
{
	return reader_is_ahead(r) ? r->service.instance : reader_instance(r);
}

/* Does the log have yet to show that it leads to the application's state? */
static inline bool reader_is_unchecked(const struct reader *r)
{
	return reader_is_ahead(r) || r->origin.unchecked;
}

int reader_open(struct reader **rp, struct paxosnl *nl, const char *group,
		const struct paxosnl_application *app, void *data);
void reader_serve(struct reader *r, const struct paxosnl_service *service);
bool reader_doubt(struct reader *r, uint64_t latest);
void reader_close(struct reader *r);
[[nodiscard]] int reader_check_label(struct reader *r);
void reader_note_roster(struct reader *r, const struct paxos_channel_roster *roster, uint64_t upto);
int reader_step(struct reader *r);
[[nodiscard]] int reader_save(struct reader *r);
[[nodiscard]] int reader_end_save(struct reader *r);
int reader_deliver(struct reader *r, const struct paxosnl_entry *entry);

/* pass.c */

bool reader_pass(struct reader *r);
int reader_pass_stateless(struct reader *r);
int reader_step_backlog(struct reader *r);

/* lineage.c */

static inline bool lineage_is_known(const struct reader *r)
{
	return r->lineage.given && r->lineage.log.origin;
}

int lineage_learn(struct reader *r);
[[nodiscard]] int lineage_check(struct reader *r);

/* flushed.c */

bool reader_fills(const struct reader *r, uint64_t from, uint64_t to, double fraction);
bool flushed_is_due(const struct reader *r);
[[nodiscard]] int flushed_begin(struct reader *r);
void flushed_withdraw(struct reader *r);
void flushed_quarantine(struct reader *r, enum paxosnl_quarantine what);
[[nodiscard]] int flushed_tell_quarantine(struct reader *r);
void flushed_resume(struct reader *r);
void flushed_disown(struct reader *r);
[[nodiscard]] int flushed_store(struct reader *r, uint64_t now);
void flushed_stall(struct reader *r);
void flushed_end(struct reader *r);

int view_step(struct view *v, struct paxosnl *nl, const char *group);

int registry_read(struct paxosnl *nl, const char *group, struct registry *registry);
[[nodiscard]] int registry_submit(const struct store *st, enum registry_verb verb, uint32_t timeout,
				  uint64_t *instance);

bool entry_has_topic(const struct paxosnl_entry *entry, const char *topic,
		     struct paxosnl_entry *value, char name[PAXOSNL_NAME_MAX + 1]);

#endif /* PAXOSNL_READER_H */
