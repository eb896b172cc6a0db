// SPDX-License-Identifier: GPL-2.0
/*
 * The data directory. A store is built in the file NEW, or from a snapshot in LOADED, and takes the
 * place of STORE at its first commit. So a file that is damaged or of another log stays until there
 * is a better one (E17).
 */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "server.h"
#include "store/lack.h"
#include "store/pack.h"

#define REWRITE_PAUSE	(5 * SECOND)	/* between two attempts to write a deleted file */

enum { STORE, NEW, LOADED, PACKED, OLD, UNDECIDED, DIRECTORY, FILES };

static const struct store_hooks hooks = {
	watches_changed, watches_end, expiry_renewed, expiry_revoked, answer_note_misread,
	retention_note_compaction,
};

static char *paths[FILES];
static int directory = -1;
static struct position committed;	/* instance 0 = the store is in NEW */
static bool keep;			/* STORE may have keys that its successor lacks */
static bool is_repairing;		/* STORE is damaged; atomic */
static struct stat own;			/* the file that was last opened or installed as STORE */
static enum presence presence;
static int open_lack;			/* why there is no store of this log, 0 = there is one */

/* Defragment. A commit's thread uses @copy and reads @stage and @repairs, between commits. */
static struct {
	enum { RESTING, COPYING, FREEING } stage;
	struct pack copy;
	uint64_t wanted, ended;	/* numbers of rounds */
	uint64_t repair;	/* the last round that was wanted for damage */
	bool repairs;		/* it is the present one */
	int failure;		/* of the last round */
} packing;

/* A store that a thread reads, while the loop goes on with the earlier one. */
struct reading {
	FILE *snapshot;
	struct position at;
	struct store *store;	/* NULL = the source is not valid */
	int lack;		/* or, unless this is 0, there is no room */
	bool is_invalid;	/* the source is proved damaged */
	const struct difference *record;	/* of the store from @snapshot */
	enum fate fate;		/* of the earlier file */
};

static char *directory_path(void)
{
	const char *given = server.options.data, *sandbox = getenv("PAXOS_SANDBOX");

	if (!given && sandbox)
		return text_of("%s/kv.%s.node%u", sandbox, server.options.group, server.info.node);
	given = given ? : getenv("STATE_DIRECTORY");
	return given ? text_of("%s", given) : text_of("/var/lib/paxos-kv/%s", server.options.group);
}

static void flush_directory(int fd)
{
	if (fd < 0 || fsync(fd))
		die(EXIT_FAILED, "cannot flush the directory of %s: %m", paths[STORE]);
}

/* Sets open_lack if it has no room. */
static void make_directory(char *path)
{
	char *slash = strrchr(path, '/');
	int parent;

	if (!access(path, F_OK) || errno != ENOENT)
		return;
	if (slash && slash != path) {
		*slash = '\0';
		make_directory(path);
	}
	parent = open(!slash ? "." : slash == path ? "/" : path, O_RDONLY | O_CLOEXEC);
	if (slash)
		*slash = '/';
	if (!open_lack && mkdir(path, 0700) && errno != EEXIST) {
		if (!is_lack(errno))
			die(EXIT_FAILED, "cannot create %s: %m; see --data", path);
		open_lack = errno;
	}
	if (!open_lack)
		flush_directory(parent);
	if (parent >= 0)
		close(parent);
}

/* Another error than these two does not show that the name is gone. */
static enum presence presence_of(const char *path, const struct stat *file)
{
	struct stat named;

	if (stat(path, &named))
		return errno == ENOENT || errno == ENOTDIR ? FILE_DELETED : FILE_PRESENT;
	return named.st_dev == file->st_dev && named.st_ino == file->st_ino ? FILE_PRESENT :
									      FILE_REPLACED;
}

/* Another directory at that path may belong to another server. */
static bool directory_is_own(void)
{
	struct stat opened;

	return !fstat(directory, &opened) && opened.st_nlink &&
	       presence_of(paths[DIRECTORY], &opened) == FILE_PRESENT;
}

/* The round begins anew, with the next store. */
static void drop_copy(void)
{
	if (packing.stage != RESTING)
		pack_close(&packing.copy);
	packing.stage = RESTING;
}

static void take_store(struct store *s)
{
	drop_copy();
	if (server.store) {
		holds_move(server.store, s);
		store_close(server.store);
	}
	server.store = s;
	s->hooks = &hooks;
	expiry_restart();
}

static struct disk *open_empty(const char *path)
{
	struct position none;

	if (unlink(path) && errno != ENOENT)
		die(EXIT_FAILED, "cannot remove %s: %m", path);
	return disk_open(path, &none);
}

void files_start_anew(void)
{
	struct disk *d = open_empty(paths[NEW]);

	open_lack = d ? 0 : errno;
	if (d)
		take_store(store_open(d));
	else
		unlink(paths[NEW]);
	committed = (struct position){ 0 };
	keep = true;
}

bool files_are_repairing(void)
{
	return __atomic_load_n(&is_repairing, __ATOMIC_RELAXED);
}

static void rebuild(bool is_damaged)
{
	say("rebuilding %s from the log or from a member", paths[STORE]);
	__atomic_store_n(&is_repairing, is_damaged, __ATOMIC_RELAXED);
	files_start_anew();
}

void files_give_up_damaged(void)
{
	rebuild(true);
}

/* Reading takes seconds for each GiB. Returns false if it has given no store. */
static bool take_store_from(void *(*read)(void *reading), struct reading *r)
{
	struct timespec until;
	pthread_t thread;
	uint64_t end;

	errno = pthread_create(&thread, NULL, read, r);
	if (errno)
		die(EXIT_FAILED, "cannot start a thread for the store: %m");
	for (;;) {
		clock_gettime(CLOCK_REALTIME, &until);
		end = (uint64_t)until.tv_nsec / 1000 + LOAD_TURN;
		until.tv_sec += (time_t)(end / SECOND);
		until.tv_nsec = (long)(end % SECOND) * 1000;
		if (!pthread_timedjoin_np(thread, NULL, &until))
			break;
		if (r->snapshot && load_has_advanced())
			paxosnl_log_alive(server.log);
		server.meanwhile();
	}
	if (!r->store)
		return false;
	take_store(r->store);
	committed = r->at;
	return true;
}

static void *read_file(void *reading)
{
	struct reading *r = reading;
	struct disk *d = server.store ? disk_reopen(server.store->disk, &r->at) :
					disk_open(paths[STORE], &r->at);

	if (d)
		r->store = store_open(d);
	else
		r->lack = errno;
	r->is_invalid = d && !r->store;
	return NULL;
}

static void *check_and_read_file(void *reading)
{
	const enum file_state state = disk_check(paths[STORE]);
	struct reading *r = reading;

	r->is_invalid = state == FILE_DAMAGED;
	return state == FILE_OPENS ? read_file(r) : NULL;
}

void files_rewind(void)
{
	struct reading r = { 0 };

	if (!take_store_from(read_file, &r))
		rebuild(r.is_invalid);
}

static void close_directory(void)
{
	size_t i;

	if (directory >= 0)
		close(directory);
	directory = -1;
	marks_set_directory(directory);
	for (i = 0; i < FILES; i++) {
		free(paths[i]);
		paths[i] = NULL;
	}
}

/* Each attempt begins with the path, where the operator may have mounted a larger disk. */
static void open_directory(void)
{
	char *path = directory_path();

	close_directory();
	paths[DIRECTORY] = path;
	paths[STORE] = text_of("%s/store.mdb", path);
	paths[NEW] = text_of("%s.new", paths[STORE]);
	paths[LOADED] = text_of("%s.loaded", paths[STORE]);
	paths[PACKED] = text_of("%s.packed", paths[STORE]);
	paths[OLD] = text_of("%s.old", paths[STORE]);
	paths[UNDECIDED] = text_of("%s.replaced", paths[STORE]);
	make_directory(path);
	if (open_lack)
		return;
	directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0)
		die(EXIT_FAILED, "cannot open %s: %m; see --data", path);
	if (flock(directory, LOCK_EX | LOCK_NB))
		die(EXIT_FAILED, "cannot lock %s: %s", path,
		    errno == EWOULDBLOCK ? "another paxos-kv uses it" : strerror(errno));
	load_set_directory(directory, path);
	marks_set_directory(directory);
	unlink(paths[LOADED]);
	unlink(paths[PACKED]);
}

static void open_store(void)
{
	struct reading r = { 0 };

	open_lack = 0;
	open_directory();
	if (open_lack)
		return;
	unlink(paths[NEW]);
	if (stat(paths[STORE], &own) && errno == ENOENT)
		return files_start_anew();
	if (take_store_from(check_and_read_file, &r))
		return;
	open_lack = r.lack;
	if (!open_lack)
		rebuild(r.is_invalid);
}

bool files_open(void)
{
	if (!server.store)
		open_store();
	else if (open_lack)
		files_start_anew();
	return !open_lack;
}

const char *files_lack(void)
{
	const int lack = open_lack || !server.store ? open_lack : disk_lack(server.store->disk);
	static char text[PAXOSNL_REPORT_MAX];
	char what[48] = "the store";

	if (!lack)
		return NULL;
	if (!open_lack)
		snprintf(what, sizeof(what), "about %zu MiB of changes",
			 (size_t)(disk_unflushed(server.store->disk) / MIB + 1));
	snprintf(text, sizeof(text), "the disk is full, with no room for %s in %.130s: %s", what,
		 paths[DIRECTORY], strerror(lack));
	return text;
}

void files_close(void)
{
	open_lack = 0;
	if (!server.store)
		return close_directory();
	drop_copy();
	packing.wanted = packing.ended;
	store_close(server.store);
	server.store = NULL;
	expiry_restart();
	unlink(paths[NEW]);
	close_directory();
}

struct position files_position(void)
{
	return committed;
}

int files_directory(void)
{
	return directory;
}

const char *files_directory_path(void)
{
	return paths[DIRECTORY];
}

enum presence files_presence(void)
{
	return presence;
}

/* After a copy onto the open file, the keys in memory do not fit its records. */
void files_refuse_overwritten(void)
{
	if (disk_is_overwritten(server.store->disk))
		die(EXIT_FAILED, "another program has overwritten %s, or a meta page is damaged",
		    paths[STORE]);
}

void files_check(void)
{
	static uint64_t rewrite_at;
	const enum presence before = presence;

	files_refuse_overwritten();
	presence = committed.instance ? presence_of(paths[STORE], &own) : FILE_PRESENT;
	if (presence == FILE_DELETED && !directory_is_own())
		presence = FILE_REPLACED;
	if (presence == FILE_PRESENT && committed.instance && access(paths[STORE], R_OK | W_OK))
		presence = FILE_REPLACED;
	if (presence != before)
		say("%s %s", paths[STORE], presence == FILE_PRESENT ? "has the store again" :
					   "is deleted, replaced or unreadable");
	if (presence == FILE_DELETED && !files_are_packing() && server.now >= rewrite_at) {
		rewrite_at = server.now + REWRITE_PAUSE;
		files_want_pack();
	}
}

/*
 * A barrier shows that the fault is the store's. If the node's log is outvoted, the store is right
 * for that log, and the node needs its positions to go on trimming and voting (P21b).
 */
static bool has_diverged(void)
{
	return server.is_outvoted && reads_have_reached(server.outvoted_barrier);
}

bool files_are_quarantined(void)
{
	return has_diverged() || disk_is_damaged(server.store->disk);
}

[[nodiscard]] static enum paxosnl_status quarantine(void)
{
	return paxosnl_log_quarantine(server.log, has_diverged() ? PAXOSNL_STATE_DIVERGED :
								   PAXOSNL_STATE_DAMAGED);
}

/* E17: only a file that the next start would open has a position. */
enum paxosnl_status files_try_report(void)
{
	files_check();
	paxosnl_log_alive(server.log);
	if (files_are_quarantined())
		return quarantine();
	if (files_presence() != FILE_PRESENT)
		return paxosnl_log_withdraw(server.log);
	return paxosnl_log_durable(server.log, files_position().instance);
}

void files_report(void)
{
	if (files_try_report())
		say("cannot report the position of %s: %s", paths[STORE],
		    paxosnl_log_error(server.log));
}

void files_quarantine(void)
{
	if (quarantine())
		say("cannot quarantine %s: %s", paths[STORE], paxosnl_log_error(server.log));
}

/* Returns false if @from is missing. It loses its name only where no hard link can be made. */
static bool add_name(const char *from, const char *to)
{
	if (link(from, to) && rename(from, to)) {
		if (errno != ENOENT)
			die(EXIT_FAILED, "cannot rename %s: %m", from);
		return false;
	}
	flush_directory(directory);
	return true;
}

static void keep_as_old(const char *from, bool is_damaged)
{
	char *path = text_of("%s", paths[OLD]);
	struct stat file = { 0 };
	unsigned int n;
	bool is_kept;

	/* After a crash, the file may have such a name already. */
	is_kept = !stat(from, &file);
	for (n = 2; !access(path, F_OK) && presence_of(path, &file) != FILE_PRESENT; n++) {
		free(path);
		path = text_of("%s.%u", paths[OLD], n);
	}
	is_kept = (is_kept && !access(path, F_OK)) || add_name(from, path);
	if (is_kept)
		say("the earlier file is kept as %s", path);
	if (is_damaged)
		marks_note_repair(is_kept ? path : NULL);
	free(path);
}

bool files_have_undecided(void)
{
	return !access(paths[UNDECIDED], F_OK);
}

void files_decide(bool keeps)
{
	if (!directory_is_own() || !files_have_undecided())
		return;
	if (keeps)
		keep_as_old(paths[UNDECIDED], false);
	unlink(paths[UNDECIDED]);
}

/* A crash may leave the earlier store with this record, so only the next tick confirms the copy. */
static void note_copy(struct difference record)
{
	record.standing &= ~IS_CONFIRMED;
	marks_set_difference(&record);
}

/*
 * No crash leaves STORE missing, which would count as the operator's choice (E25). @loaded is NULL
 * unless the new store is from a snapshot.
 */
static void install(const char *path, const struct reading *loaded)
{
	const bool is_copy = path == paths[PACKED];
	const bool repairs = is_copy ? packing.repairs : files_are_repairing();

	if (!directory_is_own())
		die(EXIT_FAILED, "cannot rename %s: its directory is deleted or replaced", path);
	if (keep || repairs || presence_of(paths[STORE], &own) == FILE_REPLACED)
		keep_as_old(paths[STORE], repairs);
	else if (loaded && loaded->fate == FATE_UNDECIDED && !files_have_undecided())
		add_name(paths[STORE], paths[UNDECIDED]);
	keep = false;
	if (loaded)
		note_copy(*loaded->record);
	if (stat(path, &own) || rename(path, paths[STORE]))
		die(EXIT_FAILED, "cannot rename %s to %s: %m", path, paths[STORE]);
	flush_directory(directory);
	__atomic_store_n(&is_repairing, false, __ATOMIC_RELAXED);
	if (!is_copy)
		marks_clear_outvoted();
}

bool files_write(void)
{
	if (!disk_write(server.store->disk))
		return false;
	if (!committed.instance)
		install(paths[NEW], NULL);
	return true;
}

uint64_t files_want_pack(void)
{
	packing.wanted = packing.ended + 1 + (packing.stage != RESTING);
	return packing.wanted;
}

/* The page cache has just passed a scrub, so the file of an earlier repair has nothing to add. */
void files_rewrite_damaged(void)
{
	say("writing %s anew, because the page cache has all its records", paths[STORE]);
	marks_delete_damaged();
	packing.repair = files_want_pack();
}

bool files_have_packed(uint64_t round, const char **failure)
{
	*failure = packing.failure ? pack_error(packing.failure) : NULL;
	return packing.ended >= round;
}

bool files_are_packing(void)
{
	return packing.ended < packing.wanted;
}

/* Both files have the same commit, so a crash may leave either under the name. */
void files_pack(void)
{
	if (packing.stage == FREEING)
		pack_close(&packing.copy);
	if (packing.stage != COPYING)
		return;
	if (directory_is_own())
		disk_pack(server.store->disk, &packing.copy);
	if (!directory_is_own() || presence_of(paths[STORE], &own) == FILE_REPLACED) {
		packing.copy.complete = false;
		packing.copy.failure = ESTALE;
		pack_close(&packing.copy);
	} else if (packing.copy.complete) {
		install(paths[PACKED], NULL);
	}
}

/* A round begins after a commit, which has removed the records of all earlier compactions. */
static void settle_pack(void)
{
	const int failure = packing.copy.failure;

	if (packing.stage == RESTING && files_are_packing()) {
		packing.copy = (struct pack){ paths[PACKED] };
		packing.repairs = packing.repair == packing.ended + 1;
		packing.stage = COPYING;
	} else if (packing.stage == COPYING && packing.copy.complete) {
		disk_swap(server.store->disk, &packing.copy);
		packing.stage = FREEING;
	} else if (packing.stage == FREEING || (packing.stage == COPYING && failure)) {
		if (failure)
			say("cannot write %s: %s", paths[PACKED], pack_error(failure));
		packing.failure = failure;
		packing.ended++;
		packing.stage = RESTING;
	}
}

void files_settle(struct position at)
{
	settle_pack();
	disk_renamed(server.store->disk, paths[STORE]);
	disk_settle(server.store->disk);
	committed = at;
}

/* A copy gives its room to the next attempt, and none begins if that has been the last. */
void files_settle_unwritten(void)
{
	struct disk *d = server.store->disk;

	disk_settle(d);
	if (packing.stage == COPYING)
		packing.copy.failure = ENOSPC;
	if (packing.stage != RESTING) {
		pack_close(&packing.copy);
		settle_pack();
	} else if (files_are_packing() && !disk_is_midway(d)) {
		packing.failure = disk_lack(d);
		packing.ended = packing.wanted;
	}
}

/* A deleted file ends with the process. Copying its last commit needs neither node nor journal. */
void files_rescue(void)
{
	if (!server.store)
		return;
	files_check();
	if (presence != FILE_DELETED)
		return;
	if (packing.stage != COPYING)
		drop_copy();
	packing.wanted = packing.ended + 1;
	while (files_are_packing()) {
		files_pack();
		settle_pack();
	}
}

/* The snapshot is from after a restore, so it may lack keys of the file. */
static bool is_lost_by(const struct store *s)
{
	const Kv__State *old = &server.store->state;

	return committed.instance &&
	       (s->state.cluster != old->cluster || s->state.revision < old->revision);
}

/* Builds and flushes the store in LOADED, or says why it cannot. */
[[nodiscard]] static const char *build_loaded(struct reading *r)
{
	struct disk *d = open_empty(paths[LOADED]);
	const char *why;

	if (!d) {
		r->lack = errno;
		return strerror(r->lack);
	}
	disk_watch(d, load_note_record);
	why = disk_load(d, r->snapshot);
	if (why) {
		r->lack = disk_lack(d);
		r->is_invalid = why == disk_invalid_snapshot;
		disk_close(d);
		return why;
	}
	r->store = store_open(d);
	if (!r->store && errno == EIO)
		return "the new file is damaged";
	if (r->store && r->store->orphan.revision) {
		store_close(r->store);
		r->store = NULL;
	}
	r->is_invalid = !r->store;
	if (r->is_invalid)
		return disk_invalid_snapshot;
	disk_watch(d, NULL);
	store_seal(r->store, r->at);
	if (disk_write(d))
		return NULL;
	store_close(r->store);
	r->store = NULL;
	r->lack = ENOSPC;
	return strerror(r->lack);
}

static void *read_snapshot(void *reading)
{
	struct reading *r = reading;
	const char *why = build_loaded(r);

	if (r->lack)
		load_note_lack();
	if (why) {
		say("cannot load the snapshot: %s", why);
		unlink(paths[LOADED]);
		return NULL;
	}
	keep |= is_lost_by(r->store) || server.is_outvoted || r->fate == FATE_KEPT;
	if (disk_is_damaged(server.store->disk))
		__atomic_store_n(&is_repairing, true, __ATOMIC_RELAXED);
	unlink(paths[NEW]);
	keep |= disk_is_overwritten(server.store->disk);
	install(paths[LOADED], r);
	return NULL;
}

enum load_result files_load(FILE *snapshot, struct position at, const struct difference *record,
			    enum fate fate)
{
	struct reading r = { snapshot, at, .record = record, .fate = fate };

	if (!directory_is_own())
		die(EXIT_FAILED, "cannot load a snapshot: %s is deleted or replaced",
		    paths[DIRECTORY]);
	if (!take_store_from(read_snapshot, &r))
		return r.is_invalid ? LOAD_INVALID : LOAD_FAILED;
	files_settle(at);
	return LOAD_DONE;
}
