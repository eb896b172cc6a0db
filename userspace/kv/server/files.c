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
#include "store/pack.h"

#define REWRITE_PAUSE	(5 * SECOND)	/* between two attempts to write a deleted file */

enum { STORE, NEW, LOADED, PACKED, OLD, DIRECTORY, FILES };

static const struct store_hooks hooks = {
	watches_changed, watches_end, expiry_renewed, expiry_revoked,
};

static char *paths[FILES];
static int directory = -1;
static struct position committed;	/* instance 0 = the store is in NEW */
static bool keep;			/* STORE may have keys that its successor lacks */
static struct stat own;			/* the file that was last opened or installed as STORE */
static enum presence presence;

/* Defragment. A commit's thread uses @copy and reads @stage, which change only between commits. */
static struct {
	enum { RESTING, COPYING, FREEING } stage;
	struct pack copy;
	uint64_t wanted, ended;	/* numbers of rounds */
	int failure;		/* of the last round */
} packing;

/* A store that a thread reads, while the loop goes on with the earlier one. */
struct reading {
	FILE *snapshot;
	struct position at;
	struct store *store;	/* NULL = the source is not valid */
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
	if (mkdir(path, 0700) && errno != EEXIST)
		die(EXIT_FAILED, "cannot create %s: %m; see --data", path);
	flush_directory(parent);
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
	take_store(store_open(open_empty(paths[NEW])));
	committed = (struct position){ 0 };
	keep = true;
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

	r->store = store_open(server.store ? disk_reopen(server.store->disk, &r->at) :
					     disk_open(paths[STORE], &r->at));
	return NULL;
}

static void *read_sound_file(void *reading)
{
	return disk_is_sound(paths[STORE]) ? read_file(reading) : NULL;
}

void files_rewind(void)
{
	if (!take_store_from(read_file, &(struct reading){ 0 }))
		files_start_anew();
}

void files_open(void)
{
	char *path = directory_path();

	paths[STORE] = text_of("%s/store.mdb", path);
	paths[NEW] = text_of("%s.new", paths[STORE]);
	paths[LOADED] = text_of("%s.loaded", paths[STORE]);
	paths[PACKED] = text_of("%s.packed", paths[STORE]);
	paths[OLD] = text_of("%s.old", paths[STORE]);
	make_directory(path);
	directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0)
		die(EXIT_FAILED, "cannot open %s: %m; see --data", path);
	if (flock(directory, LOCK_EX | LOCK_NB))
		die(EXIT_FAILED, "cannot lock %s: %s", path,
		    errno == EWOULDBLOCK ? "another paxos-kv uses it" : strerror(errno));
	paths[DIRECTORY] = path;
	load_set_directory(directory, path);
	unlink(paths[LOADED]);
	unlink(paths[PACKED]);
	if (stat(paths[STORE], &own) && errno == ENOENT)
		return files_start_anew();
	if (take_store_from(read_sound_file, &(struct reading){ 0 }))
		return;
	say("rebuilding %s from the log or from a member", paths[STORE]);
	files_start_anew();
}

void files_close(void)
{
	size_t i;

	if (!server.store)
		return;
	drop_copy();
	packing.wanted = packing.ended;
	store_close(server.store);
	server.store = NULL;
	expiry_restart();
	unlink(paths[NEW]);
	close(directory);
	for (i = 0; i < FILES; i++)
		free(paths[i]);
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
		die(EXIT_FAILED, "another program has overwritten %s", paths[STORE]);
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

/* E17: only a file that the next start would open has a position. */
enum paxosnl_status files_report(void)
{
	files_check();
	paxosnl_log_alive(server.log);
	if (files_presence() != FILE_PRESENT)
		return paxosnl_log_withdraw(server.log);
	return paxosnl_log_durable(server.log, files_position().instance);
}

static void move_aside(void)
{
	char *path = text_of("%s", paths[OLD]);
	unsigned int number;

	for (number = 2; !access(path, F_OK); number++) {
		free(path);
		path = text_of("%s.%u", paths[OLD], number);
	}
	if (!rename(paths[STORE], path))
		say("the earlier file is kept as %s", path);
	else if (errno != ENOENT)
		die(EXIT_FAILED, "cannot rename %s: %m", paths[STORE]);
	free(path);
}

/* After a crash between the two renames, the store is missing and is built again. */
static void install(const char *path)
{
	if (!directory_is_own())
		die(EXIT_FAILED, "cannot rename %s: its directory is deleted or replaced", path);
	if (keep || presence_of(paths[STORE], &own) == FILE_REPLACED)
		move_aside();
	keep = false;
	if (stat(path, &own) || rename(path, paths[STORE]))
		die(EXIT_FAILED, "cannot rename %s to %s: %m", path, paths[STORE]);
	flush_directory(directory);
}

void files_write(void)
{
	disk_write(server.store->disk);
	if (!committed.instance)
		install(paths[NEW]);
}

uint64_t files_want_pack(void)
{
	packing.wanted = packing.ended + 1 + (packing.stage != RESTING);
	return packing.wanted;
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
		install(paths[PACKED]);
	}
}

/* A round begins after a commit, which has removed the records of all earlier compactions. */
static void settle_pack(void)
{
	const int failure = packing.copy.failure;

	if (packing.stage == RESTING && files_are_packing()) {
		packing.copy = (struct pack){ paths[PACKED] };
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

static void *read_snapshot(void *reading)
{
	struct disk *d = open_empty(paths[LOADED]);
	struct reading *r = reading;
	const char *why;

	disk_watch(d, load_note_record);
	why = disk_load(d, r->snapshot);
	if (why)
		disk_close(d);
	else
		r->store = store_open(d);
	if (!r->store) {
		say("cannot load the snapshot: %s", why ? : "its records are not valid");
		unlink(paths[LOADED]);
		return NULL;
	}
	disk_watch(d, NULL);
	keep |= is_lost_by(r->store);
	unlink(paths[NEW]);
	store_seal(r->store, r->at);
	disk_write(d);
	keep |= disk_is_overwritten(server.store->disk);
	install(paths[LOADED]);
	return NULL;
}

bool files_load(FILE *snapshot, struct position at)
{
	if (!directory_is_own())
		die(EXIT_FAILED, "cannot load a snapshot: %s is deleted or replaced",
		    paths[DIRECTORY]);
	if (!take_store_from(read_snapshot, &(struct reading){ snapshot, at }))
		return false;
	files_settle(at);
	return true;
}
