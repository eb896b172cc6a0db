// SPDX-License-Identifier: GPL-2.0
/* paxosctl backup save: write a backup while the group runs, and while its log is trimmed. */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "extent.h"
#include "gather.h"
#include "group/recover.h"
#include "target.h"
#include "trim/auto.h"
#include "trim/trim.h"
#include "util/progress.h"

#define SAVE_TIMEOUT	10000u	/* ms */
#define SAVE_AGAIN	(-1)	/* not an exit code: a trim or a new snapshot came in between */
#define FLUSH_BLOCKS	16	/* a longer flush would delay the journal */

/**
 * struct save - a run of "backup save"
 * @ctl: the context
 * @st: the node's group and directory
 * @group: the hosts, the settings and the key
 * @path: the backup
 * @force: replace @path even if it is the better backup
 * @stale: save what the node has
 * @timeout: longest wait for a leader, and for the missing segments, in ms
 * @temporary: the file that gets the name @path once it is verified
 * @file: the open @temporary
 * @hash: checksum of the bytes in @file
 * @written: their number
 * @blocks: number of blocks of snapshots and segments that were written
 * @trailer: the trailer
 * @ahead: instance of the node's snapshot if its log has not reached that, otherwise 0
 * @barrier: the backup must have all values up to this instance
 * @demanded: the application saves on demand
 * @kept: from store_keep_after(), negative = none
 * @fold_needs: see backup_fold_needs()
 * @extent: of the last try
 * @next: the next entry follows this instance
 */
struct save {
	struct ctl *ctl;
	struct store st;
	struct stored group;
	const char *path;
	bool force;
	bool stale;
	uint32_t timeout;
	char temporary[PATH_MAX];
	FILE *file;
	crypto_generichash_state hash;
	uint64_t written;
	uint64_t blocks;
	struct backup_trailer trailer;
	uint64_t ahead;
	uint64_t barrier;
	bool demanded;
	int kept;
	uint64_t fold_needs;
	enum extent extent;
	uint64_t next;
};

static int save_fail(const struct save *s)
{
	return fail("cannot write \"%s\": %s", s->path, strerror(errno));
}

[[nodiscard]] static int save_write(struct save *s, const void *bytes, size_t length)
{
	if (stop_asked())
		return fail("interrupted: \"%s\" is unchanged", s->path);
	crypto_generichash_update(&s->hash, bytes, length);
	s->written += length;
	progress_show("saving the backup", s->written, 0, PROGRESS_BYTES);
	return fwrite(bytes, 1, length, s->file) == length ? EXIT_DONE : save_fail(s);
}

[[nodiscard]]
static int save_part(struct save *s, enum backup_part part, const void *bytes, size_t length)
{
	s->trailer.length[part] = htobe64(be64toh(s->trailer.length[part]) + length);
	return save_write(s, bytes, length);
}

/* Returns a positive number after an error that it has printed. */
static int save_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	const struct backup_entry head = {
		htobe64(entry->instance), htobe64(entry->client), htobe64(entry->sequence),
		htobe32(entry->kind), htobe32(entry->length),
	};
	struct save *s = data;

	/* A range that begins in the gap of a recovery may go on beyond its end. */
	if (s->next == be64toh(s->trailer.instance))
		return 0;
	if (!entry->instance || entry->previous != s->next)
		return -ERANGE;
	s->next = entry->instance;
	return save_part(s, BACKUP_ENTRIES, &head, sizeof(head)) ? :
	       save_part(s, BACKUP_ENTRIES, entry->value, entry->length);
}

[[nodiscard]] static int save_entries(struct save *s, uint64_t start, uint64_t end)
{
	int rc = base_get(s->st.nl, s->st.name, end, &s->trailer.base);

	memset(&s->trailer.start_base, 0, sizeof(s->trailer.start_base));
	if (!rc && start)
		rc = base_get(s->st.nl, s->st.name, start, &s->trailer.start_base);
	s->trailer.start = htobe64(start);
	s->trailer.instance = htobe64(end);
	s->next = start;
	/* A channel would omit the seats of a change. */
	if (!rc && start < end)
		rc = paxosnl_entry_dump(s->st.nl, s->st.name, start + 1, end, save_entry_cb, s);
	if (rc == -EAGAIN || rc == -ERANGE || (!rc && s->next != end))
		return SAVE_AGAIN;
	return rc < 0 ? fail_kernel(s->st.nl, "log of \"%s\"", s->st.name) : rc;
}

/* The log may have lost the base of the snapshot, but the snapshot has it. */
static void save_no_entries(struct save *s, const struct snapshot *snapshot)
{
	s->trailer.base = *snapshot->base;
	s->trailer.start_base = *snapshot->base;
	s->trailer.start = htobe64(snapshot->instance);
	s->trailer.instance = s->trailer.start;
}

static int save_refuse(struct save *s)
{
	fail_kernel(s->st.nl, "cannot back up \"%s\"", s->st.name);
	return EXIT_REFUSED;
}

/* An error of reading @from is in its field "error", and is not printed. */
[[nodiscard]] static int save_copy(struct save *s, struct snapshot *from)
{
	static uint8_t bytes[SNAPSHOT_BLOCK];
	int rc = EXIT_DONE;

	for (uint64_t i = 0; i < from->blocks && !rc; i++) {
		from->error = snapshot_read_block(from, from->fd, i, bytes);
		if (from->error)
			return EXIT_REFUSED;
		rc = save_write(s, bytes, snapshot_block_length(from, i));
		/* The journal may be on the same disk. */
		if (!rc && !(++s->blocks % FLUSH_BLOCKS) && fdatasync(fileno(s->file)))
			rc = save_fail(s);
	}
	return rc ? : save_write(s, from->index, from->index_length);
}

[[nodiscard]] static int save_snapshot(struct save *s, enum backup_part part, struct snapshot *from)
{
	const int rc = from->base ? save_copy(s, from) : EXIT_DONE;

	s->trailer.length[part] = htobe64(from->body + from->index_length);
	if (!from->error)
		return rc;
	store_unreadable(&s->st, from, from->error);
	return save_refuse(s);
}

[[nodiscard]] static int save_range(struct save *s, struct gather *g, const struct range *r)
{
	struct snapshot from __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	int rc, error = r->kind == SEGMENT_VALUES ? gather_open(g, r, &from) : 0;
	const struct backup_range head = {
		.last = htobe64(r->last),
		.kind = htobe64(r->kind),
		.length = htobe64(from.body + from.index_length),
	};

	if (!error) {
		rc = save_write(s, &head, sizeof(head));
		if (!rc && from.base)
			rc = save_copy(s, &from);
		if (!from.error)
			return rc;
		error = segment_unreadable(&g->all, &from, from.error);
	}
	return error == -ENOENT ? SAVE_AGAIN : save_refuse(s);
}

[[nodiscard]] static int save_ranges(struct save *s, struct gather *g)
{
	int rc = EXIT_DONE;

	for (size_t i = 0; !rc && i < g->ranges.count; i++)
		rc = save_range(s, g, &g->ranges.items[i]);
	return rc;
}

/* A node without a leader need not wait for its members again. */
[[nodiscard]]
static int save_gather(struct save *s, struct gather *g, struct snapshot *sessions, uint64_t start)
{
	const bool waits = !(be64toh(s->trailer.flags) & BACKUP_STALE);
	const struct range *hole;

	if (gather_plan(g, &s->st, sessions, start, waits ? now_ms() + s->timeout : 0))
		return save_refuse(s);
	hole = g->ranges.missing;
	if (!hole || s->stale || stop_asked())
		return EXIT_DONE;
	fail("cannot back up \"%s\": this node has yet to get the values of instances %" PRIu64
	     " to %" PRIu64 " (see \"paxosctl group health %s\"); use another node, or add \"stale\" to save without them",
	     s->st.name, hole->after + 1, hole->last, s->st.name);
	return EXIT_UNKNOWN;
}

/* A fifth restore would trim the entries up to @snapshot, so let segments have their values. */
static bool save_must_spill(const struct save *s, struct snapshot *snapshot)
{
	const struct paxosnl_group *g = &s->st.group;
	uint64_t last;

	return g->trim_policy == PAXOS_TRIM_AUTO && (g->trim || snapshot->has_state) &&
	       g->trim < s->fold_needs && s->fold_needs <= snapshot->instance &&
	       !kept_last_of(snapshot, &last) && last > g->trim;
}

[[nodiscard]] static int save_group(struct save *s)
{
	size_t length = 0;
	char *text = NULL;
	FILE *file = open_memstream(&text, &length);
	int rc;

	if (!file)
		return fail("out of memory");
	rc = stored_print_shared(file, &s->group) ? : save_part(s, BACKUP_GROUP, text, length);
	fclose(file);
	if (text)
		explicit_bzero(text, length);
	free(text);
	return rc;
}

[[nodiscard]] static int save_end(struct save *s)
{
	uint8_t sum[SNAPSHOT_SUM];
	const int rc = save_write(s, &s->trailer, sizeof(s->trailer));

	if (rc)
		return rc;
	crypto_generichash_final(&s->hash, sum, sizeof(sum));
	if (!fwrite(sum, sizeof(sum), 1, s->file) || fflush(s->file) || fsync(fileno(s->file)))
		return save_fail(s);
	/* Verify what the disk has, and not the page cache. */
	posix_fadvise(fileno(s->file), 0, 0, POSIX_FADV_DONTNEED);
	return EXIT_DONE;
}

/* Open the node's snapshot, and check that it replaces the trimmed entries. */
static int save_find(struct save *s, struct snapshot *snapshot)
{
	struct store *st = &s->st;
	const int error = store_find(st, snapshot);
	char other[32] = "another node";
	struct trim_view v;
	uint32_t node;

	if (error && error != -ENODATA)
		return save_refuse(s);
	s->ahead = snapshot->instance > st->group.prefix ? snapshot->instance : 0;
	if (s->ahead)
		return SAVE_AGAIN;
	if (snapshot->has_state && extent_fit(&s->extent, snapshot->instance, st->group.trim,
					      s->barrier))
		return EXIT_DONE;
	if (s->extent == EXTENT_STATE || (snapshot->instance < st->group.trim && s->demanded))
		return SAVE_AGAIN;
	if (snapshot->instance < st->group.trim) {
		fail("cannot back up \"%s\": no snapshot on this node replaces the trimmed entries; use another node",
		     st->name);
		return EXIT_REFUSED;
	}
	node = auto_find_application(st);
	v = store_mark_view(st);
	if (v.mark == MARK_UNREADABLE)
		return fail_kernel(st->nl, "cannot back up \"%s\"", st->name);
	if (!node && !trim_needs_state(&v) && (v.mark == MARK_ABSENT || snapshot->has_state))
		return EXIT_DONE;
	if (!st->group.trim) {
		s->trailer.flags |= htobe64(BACKUP_APPLICATION);
		return EXIT_DONE;
	}
	if (node)
		snprintf(other, sizeof(other), "node %u", node);
	fail("cannot back up \"%s\": this node lacks the state of the application; use %s",
	     st->name, other);
	return EXIT_REFUSED;
}

/* Let the helper keep the entries after @instance, while the log has room. */
static void save_keep(struct save *s, uint64_t instance)
{
	const int old = s->kept;

	s->kept = store_keep_after(&s->st, instance, false);
	store_end_saving(old);
}

/* Let an application with durable positions save, unless the snapshot or the log will do. */
static int save_demand(struct save *s)
{
	char application[PAXOSNL_NAME_MAX + 1];
	struct store *st = &s->st;
	uint64_t saved;
	int rc = EXIT_DONE;

	s->demanded = false;
	if (demand_fetch(st)) {
		s->demanded = true;
		save_keep(s, store_saved(st));
		return EXIT_DONE;
	}
	if (!demand_is_possible(st, application))
		return EXIT_DONE;
	s->demanded = true;
	saved = store_saved(st);
	if (!extent_fit(&s->extent, saved, st->group.trim, s->barrier)) {
		save_keep(s, s->barrier);
		rc = demand_state(st, s->barrier, application);
		saved = store_saved(st);
	}
	save_keep(s, saved);
	return rc;
}

/*
 * Write the whole file. The entries come first, because a trim may take them, whereas an open
 * snapshot and the segments stay.
 */
static int save_try(struct save *s)
{
	struct snapshot snapshot = { .fd = -1 }, sessions = { .fd = -1 };
	struct gather kept __attribute__((cleanup(gather_close))) = { .list.items = NULL };
	const struct paxosnl_group *g = &s->st.group;
	uint64_t start, recalls;
	bool all, spills, omits, plain;
	int rc;

	if (store_init(&s->st, s->ctl->nl, s->st.name))
		return fail_kernel(s->ctl->nl, "group \"%s\"", s->st.name);
	if (fseek(s->file, 0, SEEK_SET) || ftruncate(fileno(s->file), 0))
		return save_fail(s);
	crypto_generichash_init(&s->hash, NULL, 0, SNAPSHOT_SUM);
	memset(s->trailer.length, 0, sizeof(s->trailer.length));
	s->trailer.log_used = htobe64(g->log_used);
	s->written = 0;
	rc = save_demand(s);
	recalls = store_quarantine(&s->st).recalls;
	rc = rc ? : save_find(s, &snapshot);
	spills = !rc && save_must_spill(s, &snapshot);
	all = s->extent == EXTENT_LOG && !spills;
	if (!rc && all && g->trim && g->trim < snapshot.instance) {
		reader_keep_sessions(&s->st, g->trim);
		if (!store_find_sessions(&s->st, &sessions) &&
		    (sessions.instance >= snapshot.instance || snapshot_copy(&sessions, -1)))
			snapshot_close(&sessions);
	}
	omits = spills || s->extent == EXTENT_STATE || (!all && g->trim);
	start = omits ? snapshot.instance : g->trim;
	rc = rc ? : save_gather(s, &kept, sessions.base ? &sessions : &snapshot, start);
	/* Release 0.8 reads only the first version. */
	plain = ranges_are_implied(&kept.ranges);
	rc = rc ? : save_write(s, plain ? BACKUP_MAGIC : BACKUP_MAGIC_2, strlen(BACKUP_MAGIC));
	if (!rc && s->extent == EXTENT_STATE)
		save_no_entries(s, &snapshot);
	else if (!rc)
		rc = save_entries(s, start, g->prefix);
	rc = rc ? : save_snapshot(s, BACKUP_SESSIONS, &sessions) ? :
	     save_snapshot(s, BACKUP_SNAPSHOT, &snapshot) ? : save_group(s) ? :
	     (plain ? EXIT_DONE : save_ranges(s, &kept)) ? : save_end(s);
	if (!rc && store_check_recall(&s->st, recalls))
		rc = save_refuse(s);
	snapshot_close(&sessions);
	snapshot_close(&snapshot);
	return rc;
}

[[nodiscard]] static int save_rename(struct save *s, const char *path)
{
	char copy[PATH_MAX];

	if (rename(s->temporary, path))
		return fail("cannot write \"%s\": %s", path, strerror(errno));
	*s->temporary = '\0';
	snprintf(copy, sizeof(copy), "%s", path);
	errno = -store_sync(dirname(copy));
	return errno ? save_fail(s) : EXIT_DONE;
}

[[nodiscard]] static int save_finish(struct save *s)
{
	char path[PATH_MAX];
	struct backup b;
	int rc = backup_open(&b, s->temporary, s->path);

	snprintf(path, sizeof(path), "%s", s->path);
	if (!rc && !s->force)
		rc = target_choose(&s->st, &b, path);
	rc = rc ? : save_rename(s, path);
	b.path = path;
	if (!rc && b.start.instance && !b.snapshot.has_state)
		backup_warn_unasked(&s->st);
	if (!rc) {
		backup_print(&s->ctl->print, &b);
		backup_fold(&b);
		backup_fold_warn(&b);
	}
	backup_close(&b);
	if (rc || !strcmp(path, s->path))
		return rc;
	fail("\"%s\" stays, and the new backup is \"%s\": move the old one away, or add \"force\" to replace it",
	     s->path, path);
	return EXIT_REFUSED;
}

/* A recent state spares the restore from renumbering entries. Without it, there is a warning. */
static void save_prepare_fold(struct save *s)
{
	char application[PAXOSNL_NAME_MAX + 1];
	struct store *st = &s->st;
	struct paxos_base base;

	if (store_init(st, s->ctl->nl, st->name) ||
	    base_get(st->nl, st->name, st->group.prefix, &base))
		return;
	s->fold_needs = backup_fold_needs(&base);
	if (s->fold_needs > st->group.trim && demand_is_possible(st, application))
		demand_state(st, s->fold_needs, application);
}

static int save_file(struct save *s)
{
	int tries, rc = target_open_draft(s->path, s->temporary, &s->file);

	if (rc)
		return rc;
	save_prepare_fold(s);
	stop_on_signals();
	for (tries = 0, rc = SAVE_AGAIN; rc == SAVE_AGAIN && tries < EXTENT_TRIES; tries++) {
		poll(NULL, 0, 10 * tries);
		s->extent = extent_of_try(tries, s->demanded);
		rc = save_try(s);
	}
	store_end_saving(s->kept);
	if (rc == SAVE_AGAIN && s->ahead) {
		fail("cannot back up \"%s\": this node still fetches the log up to instance %"
		     PRIu64 "; wait, or use another node", s->st.name, s->ahead);
		rc = EXIT_REFUSED;
	}
	if (rc == SAVE_AGAIN)
		rc = fail("the log of \"%s\" is trimmed faster than it is saved: raise its log-size",
			  s->st.name);
	rc = rc ? : save_finish(s);
	if (*s->temporary)
		unlink(s->temporary);
	fclose(s->file);
	return rc;
}

/* The kernel has no base for an empty log, so decide an entry that no program sees. */
static int save_first_entry(struct save *s, uint32_t timeout)
{
	const uint64_t end = now_ms() + timeout;
	struct store *st = &s->st;

	if (submit_unseen(st))
		return fail_kernel(st->nl, "cannot back up \"%s\"", st->name);
	while (!store_update(st) && !st->group.prefix && now_ms() < end)
		poll(NULL, 0, 10);
	return EXIT_DONE;
}

/* Wait until this node has all that the group has decided. */
static int save_catch_up(struct save *s, uint32_t timeout, bool stale)
{
	struct store *st = &s->st;
	uint64_t instance = 0;
	const int error = watch_sync(st->nl, st->name, timeout, &instance);

	/* Only a process with CAP_NET_ADMIN gets the incarnation. */
	if (error == -EPERM && !st->group.has_incarnation)
		return fail_kernel(st->nl, "cannot back up \"%s\"", st->name);
	if (error == -ETIME && !stale) {
		fail("cannot tell whether this node has all values of \"%s\": no leader has answered within %u ms; to save what the node has, add \"stale\"",
		     st->name, timeout);
		return EXIT_UNKNOWN;
	}
	if (error && !stale)
		return fail_kernel(st->nl, "cannot back up \"%s\" without \"stale\"", st->name);
	s->trailer.flags = htobe64(error ? BACKUP_STALE : 0);
	if (store_update(st))
		return fail_kernel(st->nl, "group \"%s\"", st->name);
	if (!error && !st->group.prefix && save_first_entry(s, timeout))
		return EXIT_REFUSED;
	s->barrier = !error && instance ? instance : st->group.prefix;
	if (st->group.prefix)
		return EXIT_DONE;
	fail("cannot back up \"%s\": this node has no entries", st->name);
	return EXIT_REFUSED;
}

int backup_save(struct ctl *ctl, int argc, char **argv)
{
	struct save s = {
		.ctl = ctl, .timeout = SAVE_TIMEOUT, .kept = -1,
		.trailer.time = htobe64(recover_clock()),
	};
	struct arg args[] = {
		{ "timeout", ARG_MS, &s.timeout, false, 1, UINT32_MAX },
		{ "stale", ARG_FLAG, &s.stale },
		{ "force", ARG_FLAG, &s.force },
	};
	const char *name;
	int rc;

	rc = args_group(&argc, &argv, &name) ? : args_path(argc, argv, args, ARRAY_SIZE(args)) ? :
	     target_check(*argv) ? : ctl_open(ctl);
	if (rc)
		return rc;
	s.path = *argv;
	if (store_init(&s.st, ctl->nl, name))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	watch_keep(ctl->nl, name);
	rc = save_catch_up(&s, s.timeout, s.stale) ? : stored_from_kernel(ctl, name, &s.group) ? :
	     save_file(&s);
	explicit_bzero(&s.group, sizeof(s.group));
	return rc;
}
