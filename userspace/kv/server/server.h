/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The server joins calls, the group and the store, in one thread. A write is a command of the log,
 * a read waits for a barrier, and a watch is a place in the store's list of changes.
 * Each file calls only those that follow it in the list in scripts/tidy.
 */
#ifndef KV_SERVER_H
#define KV_SERVER_H

#include <paxosnl.h>

#include "net/call.h"
#include "store/difference.h"
#include "store/store.h"
#include "util/histogram.h"
#include "util/password.h"

#define TOPIC		"kv"
#define PLAIN_TEXT	"text/plain; charset=utf-8"
#define TICK		(SECOND / 4)
#define LOAD_TURN	(SECOND / 100)	/* between two turns while a store is read */
#define REQUEST_TIME	(7 * SECOND)	/* for which a request waits for the group */
#define LEADERLESS_TIME	(3 * SECOND)	/* without a barrier, the leader counts as lost */
#define DAMAGED_FILE	"the store's file is damaged"
#define STALLED		"the log takes no entries, so writes time out"

struct server_options {
	const char *group;
	const char *name;
	const char *url;
	const char *data;		/* NULL = the default */
	uint64_t progress_interval;
	const char *version;		/* of etcd's API; clients choose their features by it */
	uint64_t token_ttl, token_idle;	/* seconds, 0 = no limit */
};

/* For the metrics, since the start. */
struct server_counts {
	uint64_t leaders;
	uint64_t commands;	/* that exist */
	uint64_t failed_commands;
	uint64_t received;	/* bytes */
	struct histogram commits;
	uint64_t purges;	/* commits that have ended a pass over the dead records */
	uint64_t scrubs;
	uint64_t differing;	/* other servers whose stores differ */
	int64_t scrubbed_at, agreed_at;	/* see clock_real(), 0 = never */
};

struct server {
	struct server_options options;
	struct paxosnl_log *log;	/* NULL = the group is not open */
	struct store *store;		/* NULL until the group was open once */
	struct paxosnl_info info;
	uint64_t term;
	uint64_t now;			/* at the end of the last wait */
	bool caught_up;			/* a barrier has shown that the store is of this log */
	bool is_current;		/* and the store has this server, and the last recovery */
	bool is_outvoted;		/* the right store is another one (E21) */
	uint64_t outvoted_barrier;	/* the first barrier after that verdict */
	enum error refusal;		/* why the store may not be served, 0 = it may */
	bool serving;			/* reads may see the store */
	bool paused;			/* too many changes are not flushed */
	bool loading;			/* this turn is one of @meanwhile */
	bool has_work;			/* a command may be due */
	bool is_refused;		/* the log has refused a command, and applied none since */
	bool awaits_purge;		/* a call waits until the file has lost its dead records */
	bool waits_for_file;		/* any Compact or Defragment does */
	struct {
		uint64_t instance;	/* the last one that was seen */
		unsigned int ticks;	/* since a command began to wait for a later one */
	} stall;
	struct server_counts counts;
	void (*meanwhile)(void);	/* a turn without the group, while a store is read */
	char complaint[512];		/* the last one about the group */
	uint64_t complained_at;
};

/* LOAD_INVALID: no intact store can have given this snapshot. */
enum load_result { LOAD_DONE, LOAD_FAILED, LOAD_INVALID };

/* state.c */
extern struct server server;
void group_complain(const char *why);

/* server.c */
void server_start(const struct server_options *options);
/* One turn of the loop, which waits for at most @timeout ms. */
void server_turn(int timeout);
/* Sends the clients to other servers, and answers the calls that they have begun. */
void server_drain(void);
void server_stop(void);

/* group.c */
int group_wait_time(void);
void group_step(void);
void group_tick(void);
void group_close(void);
/* Follows group_close(), when no call is left. */
void group_close_store(void);
bool group_has_leader(void);
/* Says why the server does not serve, or returns NULL. */
const char *group_trouble(void);

/* report.c */
bool has_alarm(Kv__Alarm__Type type);
/* @trouble is that of group_trouble(); @only_news ignores a change of its text */
void report_health(const char *trouble, bool only_news);

/* scrub.c */
/* The server has another store, and scrub_stop() has preceded that. */
void scrub_begin(void);
/* Like files_load(), with the record of a difference at the end of the snapshot. */
[[nodiscard]] enum load_result scrub_load(FILE *snapshot, struct position at);
/* Gets the record for the end of a snapshot. Returns false if that gets none. */
bool scrub_freeze(uint8_t record[DIFFERENCE_SIZE]);
/* E22: a difference is open, and the store is not confirmed. */
bool scrub_doubts_store(void);
/* The store is a copy that has replaced a side of the open difference. */
bool scrub_finds_displaced(void);
/* Takes an entry for which value_is_audit(), after the store. */
void scrub_apply(uint64_t instance, struct bytes value);
void scrub_tick(void);
void scrub_stop(void);
/* Like scrub_stop(), before the handle is closed. */
void scrub_detach(void);
/* The store is damaged, another copy has passed its scrub, and it is this server's turn. */
bool scrub_wants_rebuild(void);
/* The file is damaged, and no other has taken its place yet. */
bool scrub_finds_damage(void);
/* Another has, and its first scrub has not ended. */
bool scrub_verifies_repair(void);
/* These return NULL if there are no differing nodes, and no file that a repair has replaced. */
const char *scrub_name_differing(void);
const char *scrub_name_repaired(void);
bool scrub_is_overdue(void);
/* The last scrub could not read all pages from the disk. */
bool scrub_is_partial(void);
/* The servers that the last requested scrub has not compared, or NULL if there are none. */
const char *scrub_name_uncompared(void);

/* scrubber.c */
void scrubber_start(struct frozen *f);
/* Lets the thread take a quarter of a CPU, however busy the loop is. */
void scrubber_hurry(bool hurries);
void scrubber_cancel(void);
uint64_t scrubber_progress(void);
/* Returns true once, when the thread has ended. */
bool scrubber_collect(bool waits, struct scrub_result *outcome);

/* transfer.c */
void move_leader_serve(struct call *call, const void *request);
/* The handle is closed, so it reports nothing more. */
void transfer_abandon(void);

/* stall.c */
/* Commands have waited in vain, and the log has not moved since. */
bool stall_is_seen(void);
void stall_note_position(uint64_t instance);
void stall_tick(void);

/* room.c */
/* The least disk_room() at which the server does not warn. */
uint64_t room_wanted(void);
/* Returns NULL if the room sufficed at the last tick. */
const char *room_shortage(void);
void room_tick(void);

/* commit.c: @at is the position of the store in memory */
/* Returns false during another commit, or if the file is at @at and needs no other work. */
bool commit_begin(struct position at);
/* Waits for a commit that is being written, and drops one that waits for the journal. */
void commit_end(void);
bool commit_is_writing(void);
/* Commits and waits for that, unless the journal is late. */
void commit_now(struct position at);
/* Work that takes several commits waits for the next one. */
bool commit_is_urgent(void);

/* files.c */
/* Opens the store, unless that is done. Returns false if it has no room. */
[[nodiscard]] bool files_open(void);
/* Says why the store cannot be opened or flushed, or returns NULL. */
const char *files_lack(void);
void files_close(void);
struct position files_position(void);
int files_directory(void);
/* Like disk_write() and disk_settle(). */
[[nodiscard]] bool files_write(void);
void files_settle(struct position at);
/* Takes the place of files_pack() and files_settle() if files_write() has had no room. */
void files_settle_unwritten(void);
/* Defragment takes several commits. Each calls files_pack() after files_write(), in its thread. */
void files_pack(void);
bool files_are_packing(void);
/* Returns the number of a round that has not begun yet. */
uint64_t files_want_pack(void);
bool files_have_packed(uint64_t round, const char **failure);
/* Goes back to the last commit, which must exist. */
void files_rewind(void);
/* Goes on with an empty store. The old file stays until the new one has its first commit. */
void files_start_anew(void);
/* Likewise, because the file is damaged. */
void files_give_up_damaged(void);
/* Replaces the file by a copy of what the page cache has. */
void files_rewrite_damaged(void);
/* The server has given up a damaged file, and its new store has had no commit yet. */
bool files_are_repairing(void);
/* The store is damaged or outvoted, so it has no position and is not saved. */
bool files_are_quarantined(void);
void files_quarantine(void);
/* The fate of the file that a load replaces, unless it is kept for another reason. */
enum fate { FATE_DELETED, FATE_UNDECIDED, FATE_KEPT };
/* @record is stored with the new store. */
[[nodiscard]] enum load_result files_load(FILE *snapshot, struct position at,
					  const struct difference *record, enum fate fate);
/* Does a file with FATE_UNDECIDED exist? */
bool files_have_undecided(void);
void files_decide(bool keeps);
const char *files_directory_path(void);
/* The store's file, as the next start would find it. */
enum presence { FILE_PRESENT, FILE_DELETED, FILE_REPLACED };
enum presence files_presence(void);
/* Updates that, and has a deleted file written anew. No commit may be writing. */
void files_check(void);
/* Tells the node the position of the file, or that it has none. The second only logs a failure. */
[[nodiscard]] enum paxosnl_status files_try_report(void);
void files_report(void);
void files_refuse_overwritten(void);
/* Like files_check(), but waits for the new file. */
void files_rescue(void);

/* marks.c */
void marks_set_directory(int fd);
bool marks_say_outvoted(void);
/* Returns false if the mark cannot be written. */
[[nodiscard]] bool marks_set_outvoted(void);
struct difference marks_get_difference(void);
/* Returns false if the record cannot be written. It is for the thread that has the files. */
bool marks_set_difference(const struct difference *d);
/* These two are for any thread. @kept is the new path of the damaged file, NULL = it is gone. */
void marks_clear_outvoted(void);
void marks_note_repair(const char *kept);
uint64_t marks_count_repairs(void);
/* Returns the name of the last damaged file, or NULL if the operator has deleted it. */
const char *marks_find_damaged(void);
void marks_delete_damaged(void);

/* load.c; both ends return false if the new store has no room */
void load_set_directory(int fd, const char *path);
[[nodiscard]] bool load_begin(uint64_t size);
bool load_note_record(const struct disk *d, size_t length);
void load_note_lack(void);
bool load_has_advanced(void);
[[nodiscard]] bool load_end(void);
/* The room that the last load has lacked, and that one would lack now; NULL = none. */
const char *load_shortage(void);
const char *load_coming_shortage(void);
/* Likewise, before a damaged store is given up. */
const char *load_repair_shortage(void);

/* upgrade.c */
/* A client's Compact is about to be submitted. */
void upgrade_before_compaction(void);

/* retention.c */
/* For &store_hooks.bounded. */
void retention_note_compaction(const struct store *s, enum bound cause);
void retention_print_counts(struct buffer *out, const char *metric);

/* window.c */
/* A short entry is under way, or has been applied. */
void window_share(void);
void window_begin_entry(void);
bool window_is_open(void);
void window_note_sent(void);
void window_note_done(void);
void window_abandon(void);

/* commands.c */
enum errand { ERRAND_IDLE, ERRAND_BUSY, ERRAND_APPLIED };

/* A command of the server itself has no @call, and keeps *@errand up to date instead. */
void command_add(struct call *call, const Kv__Entry *entry, enum errand *errand);
/* Sets the record of any node. */
void command_add_server(unsigned int node, Kv__Server *record, enum errand *errand);
/* @call is NULL if the command had none, or if its client has been told of a timeout. */
typedef void (*outcome_cb)(struct call *call, enum error error, void *data);

/* Calls @then once, in place of an answer. For an entry that is applied, it does so at once. */
void command_add_then(struct call *call, const Kv__Entry *entry, outcome_cb then, void *data);
struct answer *command_answer(void *command);
void command_applied(void *command, enum error error);
/* Returns true if it has passed values to the handle. */
bool commands_submit(void);
void commands_tick(void);
/* The longest time for which a queue has waited in vain for the log. */
uint64_t commands_standstill(void);
/* The handle is closed, so it reports nothing more. */
void commands_abandon(void);
void commands_close(void);

/* reads.c */
typedef void (*read_cb)(struct call *call, const void *request);

/* Takes the arena. Calls @serve when the store may be read, or @expired if that takes too long. */
void read_add(struct call *call, struct arena *arena, const void *request, bool linearizable,
	      read_cb serve, read_cb expired);
/* Returns the number of a barrier that has not begun yet. */
uint64_t reads_want_barrier(void);
bool reads_have_reached(uint64_t barrier);
/* Returns true if it has begun one. */
bool reads_begin_barrier(void);
/* Get the ms until a barrier is due, INT_MAX = none is. */
int reads_wait_time(void);
/* Returns true if a barrier was reached since the last call. Sets the time that it has taken. */
bool reads_confirmed(uint64_t *silence);
/* Does a read wait for a barrier that is likely to pass within so many us? */
bool reads_expect_barrier(uint64_t within);
/* The shortest time of the last few barriers. */
uint64_t reads_recent_trip(void);
bool reads_can_serve(void);
void reads_serve(void);
/* Counts the work for an answer against this turn of the loop. */
void reads_charge(const struct answer *a);
void reads_tick(void);
/* The time for which the group has not answered a barrier. */
uint64_t reads_silence(void);
void reads_abandon(void);
void reads_close(void);

/* scrape.c */
void scrape_serve(struct call *call);

/* metrics.c */
void metrics_serve(struct call *call);

/* methods.c */
struct method_counts {
	const char *path, *type;
	uint64_t started, handled[CODES];
	struct histogram times;
};

/* Returns NULL after the last method. */
const struct method_counts *method_counts(size_t index);
void method_end(struct call *call);
bool method_is_meant(const struct call *call);
void method_begin(struct call *call);
size_t method_take(struct call *call, struct bytes message);
void methods_print_counts(struct buffer *out);
void methods_print_versions(struct buffer *out, const char *metric);

/* answer.c */
void header_add(struct buffer *out, int64_t revision);
/* There is one answer at a time. */
struct answer *answer_begin(void);
void answer_send(struct call *call, enum error error);
/* For &store_hooks.misread. */
void answer_note_misread(void);
void page_text(struct call *call, unsigned int status, const char *text);
void page_refuse(struct call *call, enum error error);
/* For read_add(). */
void page_timed_out(struct call *call, const void *request);

/* queries.c: the methods that only read */
void txn_serve(struct call *call, const void *request);
void time_to_live_serve(struct call *call, const void *request);
void leases_serve(struct call *call, const void *request);
void members_serve(struct call *call, const void *request);
void alarms_serve(struct call *call, const void *request);
void status_serve(struct call *call, const void *request);
void show_serve(struct call *call, const void *request);

/* auth.c */
/* Returns the user if it can log in with @hash, or for NULL with any. Otherwise sets @error. */
const Kv__Account *login_user(const char *name, const char *hash, enum error *error);
void auth_enable_serve(struct call *call, const void *request);
void auth_disable_serve(struct call *call, const void *request);
void auth_status_serve(struct call *call, const void *request);
void authenticate_serve(struct call *call, const void *request);
void user_add_serve(struct call *call, const void *request);
void user_get_serve(struct call *call, const void *request);
void user_list_serve(struct call *call, const void *request);
void user_delete_serve(struct call *call, const void *request);
void user_password_serve(struct call *call, const void *request);
void user_grant_serve(struct call *call, const void *request);
void user_revoke_serve(struct call *call, const void *request);
void role_add_serve(struct call *call, const void *request);
void role_get_serve(struct call *call, const void *request);
void role_list_serve(struct call *call, const void *request);
void role_delete_serve(struct call *call, const void *request);
void role_grant_serve(struct call *call, const void *request);
void role_revoke_serve(struct call *call, const void *request);

/* hashing.c */
typedef void (*hashed_cb)(struct call *call, const void *request, const char *hash);

/* See password_hash(). @done gets a copy of the request, unless the call has ended. */
void hashing_add(struct call *call, const void *request, const char *password, const char *like,
		 hashed_cb done);
void hashing_close(void);

/* caller.c */
/* @guard counts only at a guarded address. */
void caller_begin(struct call *call, enum guard guard);
/* Each request of a stream is a use of its token. */
void caller_note_request(struct call *call);
/* Fills and returns @caller, or returns NULL if the call shows no name. */
Kv__Caller *caller_of(struct call *call, Kv__Caller *caller);
/* The call has a token that the store may not know yet. */
bool caller_may_be_ahead(struct call *call);
/* The guard lets the call pass only after a barrier, if at all. */
bool call_guard_is_in_doubt(struct call *call);
/* These three return the refusal that the call would get now. */
[[nodiscard]] enum error call_check_guard(struct call *call);
[[nodiscard]] enum error call_check(struct call *call, right_cb right, const void *request);
[[nodiscard]] enum error call_may(struct call *call, struct span span, enum access access);
void callers_recheck(void);
/* For &job.recheck. */
void job_needs_root(struct job *job);

/* token.c */
/* Returns a text from malloc(). */
char *token_make(const Kv__Account *user);
bool token_is_well_formed(const char *text);
/* Fills @id from its token, if that is signed and in time. This is a use. */
void token_verify(struct identity *id, bool may_be_idle);
/* Extends the token's life. Returns false instead if the token has been idle for too long. */
bool token_use(const struct token_life *life);

/* health.c */
void health_check_serve(struct call *call, const void *request);
void health_watch_serve(struct call *call, const void *request);
void health_tick(void);

/* saves.c */
void snapshot_serve(struct call *call, const void *request);

/* digests.c */
void hash_serve(struct call *call, const void *request);
void hash_kv_serve(struct call *call, const void *request);

/* defragment.c */
void defragment_serve(struct call *call, const void *request);
/* An outcome_cb for a Compact with "physical". */
void compaction_await(struct call *call, enum error error, void *unused);
void defragment_step(void);

/* locks.c */
void lock_serve(struct call *call, const void *request);
void unlock_serve(struct call *call, const void *request);
void campaign_serve(struct call *call, const void *request);
void proclaim_serve(struct call *call, const void *request);
void resign_serve(struct call *call, const void *request);
void locks_tick(void);
void locks_close(void);

/* leaders.c: Leader, and Observe if the call is a stream */
void leader_serve(struct call *call, const void *request);

/* waits.c */
/* Follows each run of the handle. */
void waits_step(void);

/* lists.c */
typedef enum error (*query_cb)(const void *request, struct answer *a);

/* May run @query twice. It should stop when its answer is full. A later run needs @right. */
void query_serve(struct call *call, const void *request, query_cb query, right_cb right);
void range_serve(struct call *call, const void *request);

/* jobs.c */
#define STEP_VISITS	2048	/* the end of the turn may stop a step sooner */

/* May use the empty @part, and counts its work there. Returns true if there is more to do. */
typedef bool (*step_cb)(struct job *job, struct answer *part, size_t room);

/* The work for one call. It ends with the call. */
struct job {
	struct task task;	/* not queued while it has no work, or its call has no room */
	struct call *call;
	step_cb step;
	void (*free)(struct job *job);
	/* U5: the rights have changed, and no step has run since. May be NULL. */
	void (*recheck)(struct job *job);
	size_t new_visits;	/* for which it counts as new */
	bool sends_events;
	bool is_bulk;		/* see disk_is_bulk() */
	bool reads_ahead;	/* it is, and a step has waited for the disk */
};

/* The job has new work, which may be short. */
void job_wake(struct job *job);
void job_resume(struct call *call);
void job_end(struct call *call);
/* Ends the call of the job whose step is running, if there is one. */
void job_fail_running(enum error error);
/* The job will read so many bytes of the store. */
void job_expect(struct job *job, uint64_t bytes);
/* Makes this turn of the loop spend so much on events, however long that takes. */
void jobs_allow(uint64_t visits);
/* Runs the background work of one turn, which includes the tasks that are no jobs. */
void jobs_run(bool may_yield);

/* pages.c */
void page_serve(struct call *call);

/* watch.c */
void watch_serve(struct call *call, const void *request);
void watches_changed(void);
/* The store was replaced by a later one, and had @revision before. */
void watches_resume(int64_t revision);
void watches_end(void);
void watches_tick(void);
void watches_count(size_t *all, size_t *behind);

/* certificate.c */
#define RENEW_CERTIFICATE	"renew the files of --cert and --key"

/* At the last tick. A server without TLS counts as good. */
enum validity { CERTIFICATE_GOOD, CERTIFICATE_EXPIRING, CERTIFICATE_INVALID };
enum validity certificate_validity(void);
/* Names the certificate and its end, or returns NULL if it is good. */
const char *certificate_notice(void);
void certificate_tick(void);

/* expiry.c */
void expiry_renewed(struct lease *l);
void expiry_revoked(struct lease *l);
/* Counts the time of all leases of server.store from now. */
void expiry_restart(void);
void expiry_tick(void);
/* Called after each run of the handle. */
void expiry_step(void);
/* The group has answered, after this time. */
void expiry_note_wait(uint64_t wait);
/* The process has not run for this time. */
void expiry_note_pause(uint64_t pause);
/* The leases in the order of their deadlines. */
struct lease *expiry_next(const struct lease *l);

#endif /* KV_SERVER_H */
