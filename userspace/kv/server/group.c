// SPDX-License-Identifier: GPL-2.0
/* The handle of the group: opening it, the functions of the application, and when to commit. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>

#include "server.h"
#include "store/audit.h"

#define COMMIT_INTERVAL	SECOND
#define COMMIT_BYTES	(16 * MIB)
#define UNFLUSHED_MAX	(64 * MIB)
#define REOPEN_PAUSE	(SECOND / 2)
#define CALM_TIME	SECOND	/* without a complaint, after which the server has recovered */
#define UNFLUSHED	"too many changes are not flushed: check the disks of store and journal"

static struct source source;
static struct paxosnl_log *waiting;	/* reports health while the store has no room to open */
static bool readable;
static struct position position;	/* of the store in memory */
static struct frozen *frozen;
static uint8_t frozen_record[DIFFERENCE_SIZE];
static bool has_frozen_record;
static uint64_t commit_at, reopen_at;
static uint64_t term_cluster;		/* the cluster of server.term */
static uint64_t checked_members;	/* those at the last look for removed hosts */
static bool announced;
static enum errand announcing;

/* E15: the term is the highest ballot since the cluster got its id. */
static void read_info(void)
{
	struct paxosnl_info info = { .size = sizeof(info) };

	if (paxosnl_log_info(server.log, &info)) {
		server.info.leader = 0;
		return;
	}
	server.counts.leaders += info.leader && info.leader != server.info.leader;
	server.info = info;
	if (term_cluster != server.store->state.cluster)
		server.term = 0;
	term_cluster = server.store->state.cluster;
	server.term = MAX(server.term, info.ballot);
}

static struct position log_position(void)
{
	return (struct position){
		paxosnl_log_instance(server.log), paxosnl_log_hash(server.log),
		paxosnl_log_lineage(server.log),
	};
}

/* A commit that does not end gives no sign of life. */
static void watch_file(void)
{
	const enum presence before = files_presence();

	paxosnl_log_set_size(server.log, (uint64_t)store_used(server.store), files_directory());
	if (commit_is_writing())
		return;
	paxosnl_log_alive(server.log);
	files_check();
	if (files_presence() != before)
		files_report();
}

static void commit(void)
{
	if (commit_begin(position))
		commit_at = server.now + COMMIT_INTERVAL;
}

/* E17: a journal or a disk that hangs must not fill the memory. */
static void bound_unflushed(void)
{
	const size_t unflushed = disk_unflushed(server.store->disk);
	/* A commit finishes a compaction in one turn. */
	const size_t enough = compaction_is_due(server.store) ? UNFLUSHED_MAX : COMMIT_BYTES;
	const bool full = unflushed >= UNFLUSHED_MAX;

	if (unflushed >= enough || paxosnl_log_durable_due(server.log))
		commit();
	if (server.paused == full)
		return;
	server.paused = full;
	server.has_work = true;
	paxosnl_log_pause(server.log, server.paused);
	if (server.paused)
		group_complain(UNFLUSHED);
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	struct log_value value = {
		entry->instance, entry->client, .bytes = { entry->value, entry->length },
	};
	void *command = paxosnl_log_request(server.log);
	const int64_t compacted = server.store->state.compacted;
	enum error error;

	(void)data;
	if (paxosnl_log_recovery(server.log, &value.recovery))
		return -1;
	error = store_apply(server.store, &value, command_answer(command));
	/* group_step() gives the store up. A failure here would count against the entry. */
	if (error == ERR_DAMAGED)
		return 0;
	position = log_position();
	if (term_cluster != server.store->state.cluster)
		read_info();
	if (entry->length >= VALUE_HEAD && value.bytes.data[1] == VALUE_WHOLE)
		window_share();
	if (command)
		command_applied(command, error);
	if (server.store->state.compacted != compacted && (room_shortage() || files_lack()))
		store_add_stop(server.store, position);
	if (error == ERR_MALFORMED && value_is_audit(value.bytes))
		scrub_apply(entry->instance, value.bytes);
	return 0;
}

static int freeze(int fd, void *data)
{
	(void)fd;
	(void)data;
	if (files_are_quarantined())
		return -1;
	has_frozen_record = scrub_freeze(frozen_record);
	frozen = store_freeze(server.store);
	if (!frozen) {
		commit_end();
		frozen = store_freeze(server.store);
	}
	return 0;
}

static int save(FILE *file, void *data)
{
	(void)data;
	if (disk_save(frozen, file))
		return -1;
	if (!has_frozen_record)
		return 0;
	return fwrite(frozen_record, sizeof(frozen_record), 1, file) && !fflush(file) ? 0 : -1;
}

/* E8 */
static int load(FILE *file, void *data)
{
	const off_t size = fseeko(file, 0, SEEK_END) ? 0 : ftello(file);
	const Kv__State old = server.store->state, *new;
	const bool was_spoiled = server.store->is_spoiled;
	enum load_result result;

	(void)data;
	scrub_stop();
	commit_end();
	if (!load_begin((uint64_t)size))
		return -ENOSPC;
	result = scrub_load(file, log_position());
	if (!load_end())
		return -ENOSPC;
	if (result == LOAD_INVALID)
		paxosnl_log_quarantine(server.log, PAXOSNL_SNAPSHOT_DAMAGED);
	if (result != LOAD_DONE)
		return -1;
	position = log_position();
	scrub_begin();
	files_report();
	say("loaded the snapshot of instance %" PRIu64, position.instance);
	new = &server.store->state;
	if (new->cluster == old.cluster && new->imported == old.imported && !new->importing &&
	    !was_spoiled)
		watches_resume(old.revision);
	else
		watches_end();
	return 0;
}

static void source_ready(struct source *s, uint32_t events)
{
	(void)s;
	(void)events;
	readable = true;
}

static enum paxosnl_status open_handle(void)
{
	enum paxosnl_status status = PAXOSNL_OK;

	server.log = waiting;
	waiting = NULL;
	if (!server.log)
		status = paxosnl_log_open(&server.log, server.options.group);
	server.info.size = sizeof(server.info);
	return status ? : paxosnl_log_info(server.log, &server.info);
}

static bool open_store(void)
{
	const uint64_t serial = server.store ? server.store->serial : 0;

	report_health("the server opens its store", false);
	if (!files_open())
		return false;
	if (server.store->serial != serial) {
		position = files_position();
		scrub_begin();
	}
	return true;
}

static void wait_for_room(void)
{
	report_health(files_lack(), false);
	waiting = server.log;
	server.log = NULL;
	server.info.leader = 0;
	reopen_at = clock_now() + REOPEN_PAUSE;
}

static enum paxosnl_status attach(void)
{
	struct paxosnl_service service = {
		.size = sizeof(service), .name = "paxos-kv", .topic = TOPIC,
		.apply = apply, .freeze = freeze,
	};
	enum paxosnl_status status;
	uint64_t recovery;

	service.instance = position.instance;
	service.hash = position.hash;
	paxosnl_log_set_timeout(server.log, REQUEST_TIME / 1000);
	status = paxosnl_log_serve_streams(server.log, &service, save, load, NULL) ? :
		 paxosnl_log_set_lineage(server.log, position.lineage) ? :
		 files_try_report() ? :
		 paxosnl_log_recovery(server.log, &recovery);
	if (status)
		return status;
	source.ready = source_ready;
	return paxosnl_log_set_epoll(server.log, loop_fd(), &source);
}

static void detach(void)
{
	scrub_detach();
	commit_end();
	paxosnl_log_close(server.log);
	server.log = NULL;
	server.info.leader = 0;
	server.caught_up = false;
	server.is_current = false;
	server.serving = false;
	server.paused = false;
	announced = false;
	commands_abandon();
	reads_abandon();
	transfer_abandon();
	reopen_at = clock_now() + REOPEN_PAUSE;
}

static bool is_denial(int error)
{
	return error == EACCES || error == EPERM;
}

/* Ends the process unless waiting may help. */
static void note_failure(enum paxosnl_status status, int error)
{
	if (is_denial(error) || error == EMEDIUMTYPE || error == EOPNOTSUPP || error == EINVAL)
		die(error == EMEDIUMTYPE || status == PAXOSNL_REFUSED ? EXIT_REFUSED : EXIT_FAILED,
		    "%s: %s", server.options.group, paxosnl_log_error(server.log));
	group_complain(paxosnl_log_error(server.log));
}

static void group_open(void)
{
	enum paxosnl_status status = open_handle();

	if (!status && !open_store())
		return wait_for_room();
	status = status ? : attach();
	if (status) {
		note_failure(status, errno);
		return detach();
	}
	reads_want_barrier();
}

void group_close(void)
{
	if (!server.log)
		return;
	scrub_stop();
	commit_now(position);
	watch_file();
	if (files_presence() != FILE_PRESENT && paxosnl_log_save(server.log))
		say("cannot save the store, whose file is gone: %s", paxosnl_log_error(server.log));
	detach();
}

void group_close_store(void)
{
	if (waiting)
		paxosnl_log_close(waiting);
	waiting = NULL;
	files_rescue();
	files_close();
}

/* A recovery may have lost only entries that the file lacks, so the file gets a try of its own. */
static void drop_stale_store(void)
{
	if (files_position().instance && files_position().instance < position.instance)
		files_rewind();
	else
		files_start_anew();
	position = files_position();
	scrub_begin();
}

/* E19, E20: the file stays until a new store has taken its place. */
static void drop_damaged_store(void)
{
	if (server.store->is_spoiled)
		say("%s: an entry needs a damaged record, so the server stops applying the log",
		    server.options.group);
	else
		marks_delete_damaged();
	detach();
	watches_end();
	files_give_up_damaged();
	position = files_position();
	scrub_begin();
	reopen_at = server.now;
}

/* A failed "load" has left the store as it was. So only a store of another log is given up. */
static void run_failed(enum paxosnl_status status, int error)
{
	if (error == EMEDIUMTYPE)
		note_failure(status, error);
	/* A save has met damage, which the next tick reports. A failed load stalls the handle. */
	if (error == ECANCELED && files_are_quarantined() && !paxosnl_log_stalled(server.log))
		return;
	group_complain(paxosnl_log_error(server.log));
	if (error == ESTALE) {
		detach();
		watches_end();
		drop_stale_store();
	} else if (error == ECANCELED || error == EBADMSG || error == ENODEV || error == ERANGE ||
		   is_denial(error)) {
		group_close();
		reopen_at += 8 * REOPEN_PAUSE;
	}
}

static bool store_has_server(void)
{
	const Kv__Server *s = server.store->servers[server.info.node];

	return s && s->format == FORMAT && !strcmp(s->name, server.options.name) &&
	       !strcmp(s->url, server.options.url);
}

/* E14: the store learns of a recovery only from an entry, so reads wait for this one. */
static void announce(void)
{
	Kv__Server self = KV__SERVER__INIT;

	self.name = (char *)server.options.name;
	self.url = (char *)server.options.url;
	self.format = FORMAT;
	self.clock = server.store->state.short_revisions ? clock_real() : 0;
	command_add_server(server.info.node, &self, &announcing);
}

/* No entry deletes a record, so that of a removed host gets one that knows each format. */
static void retire_removed(void)
{
	static enum errand retiring[NODES_MAX + 1];
	const uint64_t removed = servers_below(server.store, FORMAT_RETIRED) & ~server.info.members;
	Kv__Server none = KV__SERVER__INIT;
	unsigned int node;

	checked_members = server.info.members;
	none.format = FORMAT_RETIRED;
	for (node = 1; node <= NODES_MAX; node++)
		if (removed >> (node - 1) & 1 && retiring[node] != ERRAND_BUSY)
			command_add_server(node, &none, &retiring[node]);
}

static void decide_serving(void)
{
	const Kv__State *state = &server.store->state;
	const bool was_serving = server.serving;
	bool complete;

	if (!server.caught_up)
		return;
	announced = announced || store_has_server();
	complete = announced && server.info.recovery == state->recovery;
	/* The retirement of an earlier host with this id may come late. */
	if ((!complete || !store_server(server.store, server.info.node)) &&
	    announcing != ERRAND_BUSY)
		announce();
	server.is_current = complete && server.term;
	server.serving = server.is_current && !server.refusal;
	if (!server.serving || was_serving)
		return;
	say("serving %s at revision %" PRId64, server.options.group, state->revision);
	server.complaint[0] = '\0';
	/* E11: no client could renew a lease here before. */
	expiry_restart();
}

/* Follows a barrier. That shows nothing about writes, so a refusal lasts until one is applied. */
static void report_recovery(void)
{
	if (!*server.complaint || server.now < server.complained_at + CALM_TIME)
		return;
	if (server.is_refused || group_trouble() || files_lack())
		return;
	say("%s: the server has recovered", server.options.group);
	server.complaint[0] = '\0';
}

int group_wait_time(void)
{
	int wait;

	if (!server.log || server.loading)
		return INT_MAX;
	wait = paxosnl_log_wait_time(server.log);
	return MIN(reads_wait_time(), wait);
}

void group_step(void)
{
	enum paxosnl_status status;
	uint64_t silence = 0;
	bool confirmed;

	if (!server.log || server.loading)
		return;
	if (commit_is_urgent() && !compaction_is_due(server.store))
		commit();
	readable |= reads_begin_barrier();
	if (server.has_work) {
		server.has_work = false;
		readable |= server.caught_up && !server.paused && commands_submit();
	}
	if (!readable && group_wait_time())
		return;
	readable = false;
	status = paxosnl_log_run(server.log, 0);
	if (server.store->is_spoiled || scrub_wants_rebuild())
		drop_damaged_store();
	else if (status)
		run_failed(status, errno);
	else
		position = log_position();
	if (!server.log)
		return;
	stall_note_position(position.instance);
	read_info();
	confirmed = reads_confirmed(&silence);
	if (confirmed && !server.caught_up) {
		server.caught_up = true;
		server.has_work = true;
	}
	decide_serving();
	if (server.caught_up && checked_members != server.info.members)
		retire_removed();
	if (server.serving && confirmed)
		expiry_note_wait(silence);
	expiry_step();
	bound_unflushed();
	if (confirmed)
		report_recovery();
	report_health(group_trouble(), true);
}

static void report_alarm(void)
{
	static const char *const texts[] = {
		[KV__ALARM__TYPE__NONE] = "the alarm has ended",
		[KV__ALARM__TYPE__NOSPACE] = "alarm NOSPACE: see \"paxos-kv --show\" for the quota",
		[KV__ALARM__TYPE__CORRUPT] = "alarm CORRUPT: see \"etcdctl alarm list\"",
	};
	static Kv__Alarm__Type reported;
	const Kv__Alarm__Type alarm = server.store->state.alarm;

	if (alarm != reported && (size_t)alarm < ARRAY_SIZE(texts))
		say("%s: %s", server.options.group, texts[alarm]);
	reported = alarm;
}

static void report_lack(void)
{
	const char *lack = files_lack();
	static bool reported;

	if (reported != !!lack)
		say("%s: %s", server.options.group, lack ? : "the store has room again");
	reported = lack;
}

void group_tick(void)
{
	if (server.loading)
		return;
	if (!server.log && server.now >= reopen_at)
		group_open();
	report_lack();
	if (!server.log)
		return;
	watch_file();
	if (paxosnl_log_stalled(server.log))
		group_complain(paxosnl_log_stalled(server.log));
	report_alarm();
	room_tick();
	scrub_tick();
	report_health(group_trouble(), false);
	if (server.caught_up)
		retire_removed();
	if (server.now >= commit_at && !compaction_is_due(server.store))
		commit();
}

/* A leader that is cut off may not know it yet, but it confirms no barrier. */
bool group_has_leader(void)
{
	return server.info.leader && reads_silence() < LEADERLESS_TIME;
}

const char *group_trouble(void)
{
	const char *stalled = server.log ? paxosnl_log_stalled(server.log) : server.complaint;

	if (server.loading)
		return "the server is loading its store";
	if (waiting)
		return files_lack();
	if (server.refusal)
		return error_text(server.refusal);
	if (stalled)
		return stalled;
	if (server.paused)
		return files_lack() ? : UNFLUSHED;
	if (!server.serving && !server.info.leader)
		return error_text(ERR_NO_LEADER);
	if (!server.serving)
		return "the server has not caught up";
	return server.store->state.importing ? error_text(ERR_IMPORTING) : NULL;
}
