// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The file "durable" is a snapshot without state. It says that a service on this host has flushed
 * its own state up to that instance. No member ever gets this file, so none can take it for the
 * snapshot of a group without an application. P22
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"

static int durable_open(struct store *st, const char *file, struct snapshot *s)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, file, path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	int rc = fd < 0 ? -errno : 0;

	*s = (struct snapshot){ .fd = -1 };
	rc = rc ? : snapshot_open(s, fd) ? : !s->durable ? -EBADMSG : snapshot_copy(s, -1);
	if (rc && rc != -ENOENT && rc != -EBADMSG)
		store_error(st, rc, "read", file);
	else if (rc)
		rc = nl_error(st->nl, -ENODATA, "no application has reported a durable position");
	else
		rc = base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s);
	if (rc)
		snapshot_close(s);
	return rc == -ESTALE || rc == -EBADMSG ? -ENODATA : rc;
}

/* Open and verify the file. Returns -ENODATA if it is missing, damaged, or from another log. */
int store_find_durable(struct store *st, struct snapshot *s)
{
	if (nl_mode(st->nl)->served)
		return remote_find(st, PAXOS_ACCESS_FIND, PAXOS_ACCESS_FILE_DURABLE, s);
	return durable_open(st, "durable", s);
}

/* Like snapshot_peek() for the file "snapshot". Opening it would cost more with a larger state. */
uint64_t store_peek(const struct store *st)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "snapshot", path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const uint64_t instance = fd < 0 ? UINT64_MAX : snapshot_peek(fd);

	if (fd >= 0)
		close(fd);
	return instance;
}

bool store_is_below(const struct store *st, uint64_t instance)
{
	return store_peek(st) < instance;
}

/* Does an application report positions here, unless its state is bad? No file is verified. */
bool store_has_position(const struct store *st)
{
	char path[PATH_MAX];

	return !access(store_path(st, "durable", path), F_OK) || store_quarantine(st).state;
}

/* Like store_find(), but open "durable" if that is newer. */
int store_find_newest(struct store *st, struct snapshot *s)
{
	struct snapshot durable;
	int rc, other;

	if (nl_mode(st->nl)->served)
		return remote_find(st, PAXOS_ACCESS_FIND, PAXOS_ACCESS_FILE_NEWEST, s);
	other = store_find_durable(st, &durable);
	if (other ? other != -ENODATA : store_is_below(st, durable.instance)) {
		*s = durable;
		return other;
	}
	rc = store_find(st, s);
	if (other || (rc && rc != -ENODATA) || durable.instance < s->instance + s->has_state) {
		snapshot_close(&durable);
		return rc;
	}
	snapshot_close(s);
	*s = durable;
	return 0;
}

/* Get the instance of the state in the file "snapshot", 0 = there is none. */
uint64_t store_saved(struct store *st)
{
	struct snapshot s;
	const uint64_t instance = !store_find(st, &s) && s.has_state ? s.instance : 0;

	snapshot_close(&s);
	return instance;
}

/* Returns -EMEDIUMTYPE if the newer file has another label than @own, and otherwise 0. */
int durable_check_label(struct store *st, struct snapshot *durable, const struct label *own)
{
	struct snapshot s = { .fd = -1 };
	const bool foreign = (!store_is_below(st, durable->instance) && !store_find(st, &s) &&
			      store_check_label(st, &s, own) == -EMEDIUMTYPE) ||
			     store_check_label(st, durable, own) == -EMEDIUMTYPE;

	snapshot_close(&s);
	return foreign ? -EMEDIUMTYPE : 0;
}

/* The previous file is a shorter way to the sessions at @instance than the trim point. */
static int durable_sessions(struct store *st, struct snapshot *old, uint64_t instance,
			    struct paxosnl_sessions **tp)
{
	int rc;

	if (paxosnl_sessions_open(tp, 1))
		return nl_error(st->nl, -ENOMEM, NULL);
	if (old->durable && old->instance <= instance && !snapshot_read_sessions(old, *tp) &&
	    !reader_feed(st->nl, st->name, *tp, instance, NULL, NULL))
		return 0;
	paxosnl_sessions_close(*tp);
	rc = reader_sessions(st, instance, tp);
	if (!rc && paxosnl_sessions_next(*tp) - 1 > instance)
		rc = nl_errorf(st->nl, -EEXIST, "the node has a snapshot of instance %" PRIu64,
			       paxosnl_sessions_next(*tp) - 1);
	return rc;
}

/*
 * Does the file need a later state than one of @instance? The helper may have carried the file
 * beyond the position, which stays in it as the bound of the service's topic.
 */
static bool durable_exceeds(struct snapshot *s, uint64_t instance, const struct label *label)
{
	struct paxosnl_sessions *t;
	bool exceeds;

	if (s->instance <= instance)
		return false;
	exceeds = paxosnl_sessions_open(&t, 1) || snapshot_read_sessions(s, t) ||
		  topics_last(sessions_topics(t), label->topic) > instance;
	paxosnl_sessions_close(t);
	return exceeds;
}

/* The mark comes first, because it still shows the service after a withdrawal. */
static int durable_write(struct store *st, struct snapshot *old, uint64_t instance,
			 const struct label *label)
{
	struct paxosnl_sessions *t = NULL;
	int rc;

	if (!instance || instance > st->group.prefix)
		return nl_errorf(st->nl, -ERANGE, "instance %" PRIu64 " is not known to be decided",
				 instance);
	if (instance < store_retired(st))
		return nl_error(st->nl, -EEXIST, "the application was retired at a later instance");
	store_note_application(st);
	if (store_read_mark(st) <= 0)
		return store_error(st, errno == ENOSPC ? -ENOSPC : -EIO, "write", "application");
	if (old->instance > instance && !durable_exceeds(old, instance, label))
		return 0;
	rc = durable_sessions(st, old, instance, &t);
	if (!rc)
		topics_raise(sessions_topics(t), label->topic, instance);
	rc = rc ? : store_write_stateless(st, "durable", t, label) ? : store_flush(st);
	paxosnl_sessions_close(t);
	return rc;
}

static int durable_rename(struct store *st, const char *from, const char *to)
{
	char old[PATH_MAX], new[PATH_MAX];

	if (rename(store_path(st, from, old), store_path(st, to, new)))
		return store_error(st, -errno, "rename", from);
	return store_flush(st);
}

/*
 * The service may have been started with the wrong files once. If its position is trimmed, it can
 * resume only by the file that was withdrawn then.
 */
static int durable_reinstate(struct store *st, uint64_t instance, const struct label *label)
{
	struct snapshot s;
	const bool fits = !durable_open(st, "withdrawn", &s) && instance < st->group.trim &&
			  s.instance >= st->group.trim && !store_check_label(st, &s, label) &&
			  !durable_exceeds(&s, instance, label);

	snapshot_close(&s);
	return fits ? durable_rename(st, "withdrawn", "durable") : 0;
}

static int durable_change(struct store *st, uint64_t instance, const struct label *label,
			  bool withdraws)
{
	const int lock = store_lock(st, "lock", LOCK_EX);
	struct snapshot old;
	int rc;

	if (lock < 0)
		return lock;
	rc = store_find_durable(st, &old);
	if (!rc || rc == -ENODATA)
		rc = durable_check_label(st, &old, label) ? : store_end_quarantine(st);
	if (!rc && !withdraws)
		rc = durable_write(st, &old, instance, label);
	else if (!rc && durable_exceeds(&old, instance, label))
		rc = durable_rename(st, "durable", "withdrawn");
	else if (!rc && !old.durable)
		rc = durable_reinstate(st, instance, label);
	snapshot_close(&old);
	store_unlock(lock);
	return rc;
}

/* Record that the service with this label has flushed its state up to @instance. */
int store_note_durable(struct store *st, uint64_t instance, const struct label *label)
{
	if (nl_mode(st->nl)->served)
		return remote_durable(st, PAXOS_ACCESS_DURABLE, instance, label);
	return durable_change(st, instance, label, false);
}

/*
 * The service has begun with a state of @instance. If it had reported a later one, that is lost:
 * rename the file, so that no node relies on it, and the helper fetches a state.
 */
int store_withdraw_durable(struct store *st, uint64_t instance, const struct label *label)
{
	if (nl_mode(st->nl)->served)
		return remote_durable(st, PAXOS_ACCESS_WITHDRAW, instance, label);
	return durable_change(st, instance, label, true);
}

/* Is the file "sessions" intact, and does it replace the log up to @trim? */
bool store_has_sessions(struct store *st, uint64_t trim)
{
	struct snapshot s;
	const bool has = !store_find_sessions(st, &s) && s.instance >= trim &&
			 !snapshot_copy(&s, -1);

	snapshot_close(&s);
	return has;
}

/*
 * Make sure that the file "sessions" replaces the log up to @trim. Readers look only there, and
 * "durable" goes when the application loses its state. The caller flushes.
 */
int store_keep_sessions(struct store *st, struct snapshot *durable, uint64_t trim)
{
	struct paxosnl_sessions *t = NULL;
	int rc;

	if (!trim || store_has_sessions(st, trim))
		return 0;
	rc = reader_sessions(st, trim, &t);
	if (rc == -ENODATA && durable->instance >= trim && !snapshot_read_sessions(durable, t))
		rc = 0;
	rc = rc ? : store_save_sessions(st, t);
	paxosnl_sessions_close(t);
	return rc;
}
