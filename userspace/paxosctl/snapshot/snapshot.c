// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl snapshot: save, show, read and install the snapshot of a node. For "snapshot run" see
 * helper/run.c.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands.h"
#include "helper/run.h"
#include "netlink/nl.h"
#include "snapshot/snapshot.h"
#include "trim/trim.h"

/* Print the error, and return its exit code. */
static int snapshot_fail(struct store *st, int error, const char *verb)
{
	const int rc = fail_kernel(st->nl, "cannot %s a snapshot of \"%s\"", verb, st->name);

	return store_refuses(error) ? EXIT_REFUSED : rc;
}

static int snapshot_begin(struct ctl *ctl, int argc, char **argv, struct arg *args, size_t count,
			  struct store *st)
{
	const char *name;
	const int rc = ctl_begin_use(ctl, argc, argv, &name, args, count);

	if (!rc && store_init(st, ctl->nl, name))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	return rc;
}

/* Open the snapshot of the node, and check all of it. Returns an exit code. */
static int snapshot_own(struct store *st, struct snapshot *s, const char *verb)
{
	int rc = store_find(st, s);

	if (!rc) {
		rc = snapshot_copy(s, -1);
		rc = rc ? store_unreadable(st, s, rc) : 0;
	}
	return rc ? snapshot_fail(st, rc, verb) : EXIT_DONE;
}

/* Open the snapshot file at @path, and check all of it. Returns an exit code. */
static int snapshot_other(const char *path, struct snapshot *s)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	const int rc = fd < 0 ? -errno : snapshot_open(s, fd) ? : snapshot_copy(s, -1);

	if (rc == -EPROTONOSUPPORT)
		fail("\"%s\" " SNAPSHOT_IS_LATER, path, s->version, SNAPSHOT_VERSION);
	else if (rc == -EBADMSG)
		fail("\"%s\" is damaged, or is no snapshot", path);
	else
		return rc ? fail("cannot read \"%s\": %s", path, strerror(-rc)) : EXIT_DONE;
	return EXIT_REFUSED;
}

static uint64_t snapshot_voters(const struct paxos_base_change *change, uint64_t otherwise)
{
	struct paxos_wire_change w;

	memcpy(&w, change->bytes, sizeof(w));
	return be64toh(change->instance ? w.options.voters : otherwise);
}

/* @durable is the position of a service with a newer state than @s has, 0 = none. */
static void snapshot_print(struct print *p, const char *path, struct snapshot *s, uint64_t durable)
{
	const struct paxos_base *base = s->base;
	struct label label = { "", "" };

	print_list_begin(p);
	print_begin(p);
	print_string(p, "file", NULL, path);
	print_number(p, "id", "id", be32toh(base->group));
	print_number(p, "instance", "instance", s->instance);
	print_hex64(p, "hash", "hash", be64toh(base->hash));
	print_break(p);
	print_number(p, "sessions", "sessions", s->sessions);
	print_number(p, "horizon", ", horizon", s->horizon);
	if (s->has_state)
		print_number(p, "state", ", bytes of the application", s->state);
	/* The label stays empty if its block is damaged, which the check of all blocks reports. */
	(void)snapshot_read_label(s, &label);
	print_name(p, "application", ", name", label.name);
	print_name(p, "topic", ", topic", label.topic);
	if (durable)
		print_number(p, "durable", ", flushed by the application up to", durable);
	print_break(p);
	print_nodes(p, "voters", "voters",
		    snapshot_voters(&base->change[PAXOS_BASE_IN_FORCE], base->options.voters));
	print_nodes(p, "next-voters", ", next voters",
		    snapshot_voters(&base->change[PAXOS_BASE_PENDING], 0));
	print_end(p);
	print_list_end(p);
}

/* People copy a snapshot for a backup. */
static void snapshot_note_stale(struct ctl *ctl, const struct snapshot *s)
{
	note(ctl, "a snapshot lacks the values after instance %" PRIu64
	     "; \"paxosctl backup save\" saves them too", s->instance);
}

/* Open the file "snapshot", or else the file "durable". @durable is set as for snapshot_print(). */
static int snapshot_own_or_durable(struct store *st, struct snapshot *s, uint64_t *durable)
{
	if (!store_find_newest(st, s) && s->durable) {
		*durable = s->instance;
		if (!store_saved(st))
			return EXIT_DONE;
	}
	snapshot_close(s);
	return snapshot_own(st, s, "show");
}

static int snapshot_show(struct ctl *ctl, int argc, char **argv)
{
	const bool file = argc == 2 && !strcmp(*argv, "file");
	struct snapshot s = { .fd = -1 };
	char path[PATH_MAX];
	uint64_t durable = 0;
	struct store st;
	int rc;

	rc = file ? snapshot_other(argv[1], &s) :
		    snapshot_begin(ctl, argc, argv, NULL, 0, &st) ? :
		    snapshot_own_or_durable(&st, &s, &durable);
	if (!rc && !file)
		store_path(&st, s.durable ? "durable" : "snapshot", path);
	if (!rc)
		snapshot_print(&ctl->print, file ? argv[1] : path, &s,
			       s.durable ? s.instance : durable);
	if (!rc && (file || s.instance < st.group.prefix || !leader_of(ctl, st.name)))
		snapshot_note_stale(ctl, &s);
	snapshot_close(&s);
	return rc;
}

/**
 * struct copy - progress in copying an application's state from or to a file
 * @file: the file
 * @size: for "snapshot save", the number of bytes that the state must have
 * @done: bytes that were copied
 */
struct copy {
	FILE *file;
	uint64_t size;
	uint64_t done;
};

[[nodiscard]] static int snapshot_pass(struct copy *c, FILE *from, FILE *to)
{
	char bytes[65536];
	size_t n;

	for (; (n = fread(bytes, 1, sizeof(bytes), from)); c->done += n)
		if (fwrite(bytes, 1, n, to) < n)
			return -1;
	return ferror(from);
}

/* The state may have any bytes, so a terminal gets it line by line. */
static int snapshot_from_cb(FILE *from, void *data)
{
	struct print *p = data;
	char *line = NULL;
	size_t size = 0;
	ssize_t length;

	if (!p->terminal)
		return snapshot_pass(&(struct copy){ .file = p->file }, from, p->file);
	while ((length = getline(&line, &size, from)) > 0) {
		print_bytes(p, line, (size_t)length - (line[length - 1] == '\n'));
		print_line(p);
	}
	free(line);
	return !feof(from);
}

static int snapshot_to_cb(FILE *to, void *data)
{
	struct copy *c = data;

	return snapshot_pass(c, c->file, to) || c->done != c->size;
}

/*
 * Open the file with the application's state. If the file is a pipe, the user must give the size.
 * The reader of a pipe sees a normal end of file even if the writer has failed. So only the size
 * shows that the state is complete.
 */
static int snapshot_open_state(struct copy *c, const char *path, bool has_size)
{
	struct stat file;

	c->file = fopen(path, "re");
	if (!c->file || fstat(fileno(c->file), &file))
		return fail("cannot open \"%s\": %s", path, strerror(errno));
	if (!has_size && !S_ISREG(file.st_mode))
		return fail("\"%s\" is no regular file, so add \"size BYTES\"", path);
	if (!has_size)
		c->size = (uint64_t)file.st_size;
	return EXIT_DONE;
}

static int snapshot_read(struct ctl *ctl, int argc, char **argv)
{
	struct snapshot s = { .fd = -1 };
	uint64_t instance = 0;
	struct arg args[] = {
		{ "instance", ARG_U64, &instance, false, 1, UINT64_MAX },
	};
	struct store st;
	int rc;

	if (ctl->print.json)
		return fail("\"read\" prints no JSON, leave out -j");
	rc = snapshot_begin(ctl, argc, argv, args, ARRAY_SIZE(args), &st) ? :
	     snapshot_own(&st, &s, "read");
	if (!rc && (!s.has_state || (instance && instance != s.instance))) {
		fail("the snapshot of \"%s\" is of instance %" PRIu64 "%s", st.name, s.instance,
		     s.has_state ? "" : ", and has only sessions");
		rc = EXIT_REFUSED;
	}
	if (!rc && snapshot_read_state(&s, snapshot_from_cb, &ctl->print))
		rc = fail("cannot copy the snapshot of \"%s\": %s", st.name, strerror(errno));
	snapshot_close(&s);
	return rc;
}

/*
 * Called for "force" if the log was trimmed and no snapshot has the sessions of the trimmed
 * entries. Saves a snapshot with an empty table of sessions.
 */
[[nodiscard]] static int snapshot_forget(struct store *st, uint64_t instance, struct copy *state)
{
	struct paxosnl_sessions *table;
	int rc = paxosnl_sessions_open(&table, 1);

	if (rc)
		return rc;
	sessions_reset(table, instance, session_floor(instance));
	rc = store_save(st, table, NULL, state->file ? snapshot_to_cb : NULL, state);
	paxosnl_sessions_close(table);
	if (!rc)
		fail("warning: this snapshot has no sessions and no locks: an earlier value can be applied again, and a lock that a program still holds can be granted to another");
	return rc;
}

static int snapshot_hash_cb(FILE *from, void *sum)
{
	crypto_generichash_state hash;
	unsigned char bytes[65536];
	size_t n;

	crypto_generichash_init(&hash, NULL, 0, SNAPSHOT_SUM);
	while ((n = fread(bytes, 1, sizeof(bytes), from)))
		crypto_generichash_update(&hash, bytes, n);
	return crypto_generichash_final(&hash, sum, SNAPSHOT_SUM);
}

/* Returns false unless the node's snapshot has a state of this instance. */
static bool snapshot_hash_state(struct store *st, uint64_t instance, uint8_t sum[SNAPSHOT_SUM])
{
	struct snapshot s;
	const bool found = !store_find(st, &s) && s.has_state && s.instance == instance &&
			   !snapshot_read_state(&s, snapshot_hash_cb, sum);

	snapshot_close(&s);
	return found;
}

/* An application may write the same state as different bytes, so a difference is no error. */
[[nodiscard]]
static int snapshot_make(struct store *st, uint64_t instance, struct copy *state, bool force)
{
	uint8_t before[SNAPSHOT_SUM], after[SNAPSHOT_SUM];
	const bool replaces = state->file && !force && snapshot_hash_state(st, instance, before);
	int rc = paxosnl_snapshot_save(st->nl, st->name, instance,
				       state->file ? snapshot_to_cb : NULL, state);

	if (!rc && replaces && snapshot_hash_state(st, instance, after) &&
	    memcmp(before, after, sizeof(after)))
		fail("warning: this has replaced a different state of instance %" PRIu64
		     "; check that the instance is the last one that the state has applied",
		     instance);
	if (rc == -ENODATA && force)
		rc = snapshot_forget(st, instance, state);
	if (rc == -ECANCELED)
		return fail("nothing is saved: got %" PRIu64 " bytes instead of %" PRIu64,
			    state->done, state->size);
	return rc ? snapshot_fail(st, rc, "save") : EXIT_DONE;
}

static int snapshot_save(struct ctl *ctl, int argc, char **argv)
{
	char path[PATH_MAX] = "", service[PAXOSNL_NAME_MAX + 1];
	struct copy state = { .file = NULL };
	uint64_t instance = 0;
	bool force = false;
	struct arg args[] = {
		{ "size", ARG_BYTES, &state.size, false, 0, UINT64_MAX },
		{ "instance", ARG_U64, &instance, false, 1, UINT64_MAX },
		{ "file", ARG_PATH, path },
		{ "force", ARG_FLAG, &force },
	};
	struct store st;
	int rc;

	rc = snapshot_begin(ctl, argc, argv, args, ARRAY_SIZE(args), &st);
	if (rc)
		return rc;
	if (*path && !instance)
		return fail("\"file\" needs \"instance\": the last one that this state has applied");
	if (!*path && args[0].seen)
		return fail("\"size\" needs \"file\"");
	watch_keep(st.nl, st.name);
	if (*path)
		rc = snapshot_open_state(&state, path, args[0].seen);
	if (!instance && demand_is_possible(&st, service))
		rc = demand_state(&st, st.group.prefix, service);
	else if (!rc)
		rc = snapshot_make(&st, instance ? : st.group.prefix, &state, force);
	if (!rc && !instance && !leader_of(ctl, st.name))
		note(ctl, "the snapshot may be stale, because this node follows no leader");
	if (state.file)
		fclose(state.file);
	return rc;
}

/* A node without a log takes any snapshot for its own, so the store would replace another log's. */
[[nodiscard]] static int snapshot_keep_foreign(struct store *st, const struct snapshot *s)
{
	struct snapshot own;
	const bool foreign = !store_find(st, &own) && own.has_state && !st->group.has_identity &&
			     memcmp(own.base->identity, s->base->identity,
				    sizeof(s->base->identity));

	snapshot_close(&own);
	if (!foreign)
		return EXIT_DONE;
	fail("\"%s/snapshot\" has a state of another group, or from before a recovery: move it away first",
	     st->dir);
	return EXIT_REFUSED;
}

static int snapshot_install(struct ctl *ctl, int argc, char **argv)
{
	struct snapshot s = { .fd = -1 };
	char path[PATH_MAX] = "";
	struct arg args[] = {
		{ "file", ARG_PATH, path },
	};
	int rc, error = 0;
	struct store st;

	rc = snapshot_begin(ctl, argc, argv, args, ARRAY_SIZE(args), &st) ? :
	     nl_need_socket(st.nl) ? snapshot_fail(&st, -EPERM, "install") :
	     *path ? snapshot_other(path, &s) ? : snapshot_keep_foreign(&st, &s) :
	     snapshot_own(&st, &s, "install");
	if (!rc && *path) {
		reader_keep_sessions(&st, st.group.trim);
		error = store_import(&st, &s);
	}
	if (error == -EEXIST)
		note(ctl, "to restore an older backup, first move %s away", st.dir);
	if (!rc && !error) {
		error = store_install(&st, &s);
		if (error == -EEXIST) {
			note(ctl, "the log of \"%s\" has reached instance %" PRIu64 " already",
			     st.name, s.instance);
			error = 0;
		} else if (!error && *path) {
			snapshot_note_stale(ctl, &s);
		}
		if (!error && *path && !st.group.has_identity &&
		    st.group.trim_policy == PAXOS_TRIM_MANUAL)
			note(ctl, "a snapshot has no trim policy, and this node has \"manual\": \"paxosctl group set %s trim auto\" keeps its log from filling",
			     st.name);
	}
	snapshot_close(&s);
	return error ? snapshot_fail(&st, error, "install") : rc;
}

static const struct command commands[] = {
	{ "show", snapshot_show, "show { GROUP | file PATH }" },
	{ "save", snapshot_save,
	  "save GROUP [ instance N [ file PATH [ size BYTES ] ] ] [ force ]\n"
	  "       PATH contains the state of an application that has just applied instance N." },
	{ "read", snapshot_read,
	  "read GROUP [ instance N ]\n"
	  "       Print the application state that is stored in the snapshot." },
	{ "install", snapshot_install, "install GROUP [ file PATH ]" },
	{ "retire", retire_run,
	  "retire GROUP [ force ]\n"
	  "       Let the group go on without its application, whose last snapshot is kept." },
	{ "run", helper_run,
	  "run GROUP [ idle MS ] [ share PERCENT ] [ kept-size BYTES ]\n"
	  "       Trim the log according to the trim policy, exchange snapshots with the members,\n"
	  "       and end idle sessions." },
};

int do_snapshot(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "snapshot", commands, ARRAY_SIZE(commands), argc, argv);
}
