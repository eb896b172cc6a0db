// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Takes a bad state out of use, see paxosnl_log_quarantine(). The files get other names, so that no
 * release loads, offers or counts them. The file "quarantine" says why they are gone. P22
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"

#define QUARANTINE	"quarantine"
#define CARRIED_MAX	2	/* refused snapshots with the state of a diverged one */

/* Each may be the last copy of a state: the first rejected snapshot, and the newest other one. */
enum { REJECTED_FIRST, REJECTED_LAST, REJECTED_FILES };

static const char * const rejected_files[REJECTED_FILES] = { "rejected", "rejected.last" };

/*
 * The file applies to this node if the identity or the incarnation matches: a recovery changes the
 * first, and a new journal the second. If both differ, an earlier group of this name has left it.
 */
struct quarantine_file {
	uint8_t identity[16];
	uint8_t incarnation[16];
	struct quarantine q;
};

/* The record of another group counts as empty. */
static struct quarantine quarantine_read(const struct store *st)
{
	const struct paxosnl_group *g = &st->group;
	struct quarantine_file f;

	if (!want_read(st, QUARANTINE, &f, sizeof(f)) ||
	    (memcmp(f.identity, g->identity, sizeof(f.identity)) &&
	     memcmp(f.incarnation, g->incarnation, sizeof(f.incarnation))))
		return (struct quarantine){ .state = 0 };
	return f.q;
}

struct quarantine store_quarantine(const struct store *st)
{
	struct quarantine q = quarantine_read(st);
	char path[PATH_MAX];

	/* Release 0.7 does not end the record, but it has left a position if it ran meanwhile. */
	if (q.state && !access(store_path(st, "durable", path), F_OK))
		q.state = 0;
	return q;
}

/* The caller has locked the store. This also flushes the caller's renames. */
static int quarantine_write(struct store *st, const struct quarantine *q)
{
	struct quarantine_file f = { .q = *q };
	char path[PATH_MAX];
	const int fd = open(store_path(st, QUARANTINE, path),
			    O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
	int rc = fd < 0 ? -errno : 0, flushed;

	memcpy(f.identity, st->group.identity, sizeof(f.identity));
	memcpy(f.incarnation, st->group.incarnation, sizeof(f.incarnation));
	rc = rc ? : snapshot_write_at(fd, &f, sizeof(f), 0);
	if (!rc && fdatasync(fd))
		rc = -errno;
	if (fd >= 0)
		close(fd);
	flushed = store_flush(st);
	return rc ? store_error(st, rc, "write", QUARANTINE) : flushed;
}

/* Returns 1 if there was such a file, 0 if not, or a negative errno. */
static int quarantine_rename(struct store *st, const char *from, const char *to)
{
	char old[PATH_MAX], new[PATH_MAX];

	if (!rename(store_path(st, from, old), store_path(st, to, new)))
		return 1;
	return errno == ENOENT ? 0 : store_error(st, -errno, "rename", from);
}

/* Open a snapshot of this log that was set aside. The caller closes @s, even after an error. */
static bool quarantine_open(struct store *st, const char *file, struct snapshot *s)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, file, path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	*s = (struct snapshot){ .fd = -1 };
	return fd >= 0 && !snapshot_open(s, fd) &&
	       !base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s);
}

/*
 * The files that are about to go may be all that has the sessions and shows the application. They
 * must go even if that fails, and the helper then fetches a snapshot.
 */
static void quarantine_prepare(struct store *st)
{
	struct snapshot s;

	if (store_find_newest(st, &s))
		return;
	if (s.has_state || s.durable)
		store_note_application(st);
	(void)store_keep_sessions(st, &s, st->group.trim);
	snapshot_close(&s);
}

/*
 * The caller has locked the store, as for the next function. A file of another log or of a later
 * format stays. The digests come from the renamed file, which an earlier try may have left.
 */
static int quarantine_diverged(struct store *st, struct quarantine *q)
{
	struct snapshot s;
	int rc = store_find(st, &s);

	snapshot_close(&s);
	rc = rc ? : quarantine_rename(st, "snapshot", "diverged");
	if (rc < 0 && rc != -ENODATA && rc != -EPROTONOSUPPORT)
		return rc;
	q->recalls++;
	if (quarantine_open(st, "diverged", &s)) {
		q->diverged = snapshot_digest(&s);
		q->carried = (struct rejections){ .count = 0 };
		/* An error leaves 0, for "not known". */
		(void)snapshot_state_digest(&s, &q->diverged_state);
	}
	snapshot_close(&s);
	return 0;
}

static int quarantine_state(struct store *st, enum paxosnl_quarantine what)
{
	struct quarantine q = store_quarantine(st);
	int rc = quarantine_rename(st, "durable", "withdrawn");

	if (rc < 0)
		return rc;
	if (q.state == what || q.state == PAXOSNL_STATE_DIVERGED)
		return 0;
	q.state = what;
	if (what == PAXOSNL_STATE_DIVERGED)
		rc = quarantine_diverged(st, &q);
	return rc < 0 ? rc : quarantine_write(st, &q);
}

/* Record that the files of the application with this label are damaged, or have diverged. */
int store_quarantine_state(struct store *st, enum paxosnl_quarantine what,
			   const struct label *label)
{
	struct snapshot durable;
	int lock, rc;

	if (nl_mode(st->nl)->served)
		return remote_durable(st, what == PAXOSNL_STATE_DIVERGED ? PAXOS_ACCESS_DIVERGED :
									   PAXOS_ACCESS_DAMAGED,
				      0, label);
	quarantine_prepare(st);
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	store_find_durable(st, &durable);
	rc = durable_check_label(st, &durable, label) ? : quarantine_state(st, what);
	snapshot_close(&durable);
	store_unlock(lock);
	return rc;
}

/* The application has a usable state again, or begins without one. The store is locked. */
int store_end_quarantine(struct store *st)
{
	struct quarantine q = quarantine_read(st);

	if (!q.state)
		return 0;
	q.state = 0;
	return quarantine_write(st, &q);
}

/*
 * Add the rejected files that @q lacks, as after a crash between a rename and its record. Returns
 * true if the directory has a rejected snapshot of this log.
 */
static bool quarantine_find_rejected(struct store *st, struct quarantine *q)
{
	bool found = false;
	struct snapshot s;
	int i;

	for (i = 0; i < REJECTED_FILES; i++) {
		if (quarantine_open(st, rejected_files[i], &s)) {
			found = true;
			if (!quarantine_refuses(q, snapshot_digest(&s)))
				rejections_add(&q->rejected, s.instance, snapshot_digest(&s));
		}
		snapshot_close(&s);
	}
	return found;
}

static bool quarantine_has(const struct store *st, const char *file)
{
	char path[PATH_MAX];

	return !access(store_path(st, file, path), F_OK);
}

/* The operator may delete the files. A recorded one counts even if it cannot be read. */
bool store_keeps_rejected(struct store *st)
{
	struct quarantine q = store_quarantine(st);

	if (!q.rejected.count)
		return quarantine_find_rejected(st, &q);
	return quarantine_has(st, rejected_files[REJECTED_FIRST]) ||
	       quarantine_has(st, rejected_files[REJECTED_LAST]);
}

static int quarantine_reject(struct store *st, const struct snapshot *s)
{
	const char *first = rejected_files[REJECTED_FIRST], *last = rejected_files[REJECTED_LAST];
	struct quarantine q = store_quarantine(st);
	char path[PATH_MAX];
	int rc = 0;

	quarantine_find_rejected(st, &q);
	if (!quarantine_has(st, first))
		rc = quarantine_rename(st, "snapshot", first);
	else if (!quarantine_has(st, last) || s->instance >= q.rejected.instance)
		rc = quarantine_rename(st, "snapshot", last);
	else if (unlink(store_path(st, "snapshot", path)))
		rc = store_error(st, -errno, "remove", "snapshot");
	if (rc < 0)
		return rc;
	q.recalls++;
	rejections_add(&q.rejected, s->instance, snapshot_digest(s));
	return quarantine_write(st, &q);
}

/* Set the node's snapshot aside if it still is the one with @digest, see snapshot_digest(). */
int store_reject(struct store *st, uint64_t digest, const struct label *label)
{
	struct snapshot s;
	int lock, rc;

	if (nl_mode(st->nl)->served)
		return remote_durable(st, PAXOS_ACCESS_REJECT, digest, label);
	quarantine_prepare(st);
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	rc = store_find(st, &s);
	if (!rc && store_check_label(st, &s, label) == -EMEDIUMTYPE)
		rc = -EMEDIUMTYPE;
	if (!rc && s.has_state && snapshot_digest(&s) == digest)
		rc = quarantine_reject(st, &s);
	snapshot_close(&s);
	store_unlock(lock);
	return rc == -ENODATA ? 0 : rc;
}

/* Returns false if the file stays for another application. */
static bool quarantine_delete(struct store *st, const char *file, const struct label *label)
{
	char path[PATH_MAX];
	struct snapshot s;
	const bool is_known = quarantine_open(st, file, &s);
	const bool is_foreign = is_known && store_check_label(st, &s, label) == -EMEDIUMTYPE;

	snapshot_close(&s);
	if (is_known && !is_foreign)
		unlink(store_path(st, file, path));
	return !is_foreign;
}

/* Like the next function, with the store locked. */
static uint64_t quarantine_end_rejections(struct store *st, uint64_t instance,
					  const struct label *label)
{
	struct quarantine q = store_quarantine(st);
	bool have_ended = true;
	uint64_t needed;
	int i;

	quarantine_find_rejected(st, &q);
	needed = q.rejected.instance;
	if (store_update(st) || MIN(instance, st->group.prefix) < needed)
		return needed;
	for (i = 0; i < REJECTED_FILES; i++)
		have_ended &= quarantine_delete(st, rejected_files[i], label);
	q.rejected = (struct rejections){ .count = 0 };
	return have_ended && quarantine_write(st, &q) ? needed : 0;
}

/*
 * The application @label has a state of @instance. Delete its rejected snapshots if that replaces
 * them. Returns the instance that the application has yet to reach for that, 0 = none.
 */
uint64_t store_end_rejections(struct store *st, uint64_t instance, const struct label *label)
{
	struct quarantine q = store_quarantine(st);
	uint64_t needed;
	int lock;

	quarantine_find_rejected(st, &q);
	needed = q.rejected.instance;
	if (!q.rejected.count || instance < needed)
		return needed;
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return needed;
	needed = quarantine_end_rejections(st, instance, label);
	store_unlock(lock);
	return needed;
}

static void quarantine_note_carried(struct store *st, const struct snapshot *s)
{
	const int lock = store_lock(st, "lock", LOCK_EX);
	struct quarantine q;

	if (lock < 0)
		return;
	q = store_quarantine(st);
	rejections_add(&q.carried, s->instance, snapshot_digest(s));
	quarantine_write(st, &q);
	store_unlock(lock);
}

/*
 * Returns -EILSEQ if the fetched file @s is known to be bad. A member may have carried a diverged
 * state to a later instance. Only the whole file shows that, so record it for the next offer.
 * But that snapshot may be older than the fault, and an idle member then saves the same bytes anew.
 */
int store_check_fetched(struct store *st, const struct snapshot *s)
{
	const struct quarantine q = store_quarantine(st);
	uint64_t state;
	int rc;

	if (!quarantine_refuses(&q, snapshot_digest(s))) {
		if (!q.diverged_state || q.carried.count >= CARRIED_MAX)
			return 0;
		rc = snapshot_state_digest(s, &state);
		if (rc)
			return store_error(st, rc, "read", "partial");
		if (state != q.diverged_state)
			return 0;
		quarantine_note_carried(st, s);
	}
	return nl_error(st->nl, -EILSEQ, "the application has found that snapshot bad");
}

/*
 * A program that copies the snapshot reads &quarantine.recalls before it opens the file, and calls
 * this before the copy counts. It cannot check the open file instead: a newer snapshot may have
 * replaced that file, and a divergence then sets only the newer one aside.
 */
int store_check_recall(struct store *st, uint64_t recalls)
{
	if (store_quarantine(st).recalls == recalls)
		return 0;
	return nl_error(st->nl, -ECANCELED,
			"the application has found meanwhile that the node's snapshot is bad");
}
