// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Three files in the store say who waits for the state of an application. "wanted" tells the
 * application that a member waits for a newer snapshot. "application" tells the helper that the
 * node needs a state, even if the snapshot that showed this is gone. "answers" says which members
 * have told the helper that they know of no application. Errors are ignored, because the program
 * that waits writes the file again. "copied" and "skipped" say what came from a member, and
 * "retirement" which states no longer count.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"

/* The file "wanted": times of the first and the last request of a wait, see nl_now(). */
struct wanted {
	uint64_t first;
	uint64_t last;
};

/* The file may go on with the saves that have failed since it was made. */
struct unsaved {
	struct wanted wanted;
	uint64_t count;
	uint64_t room;	/* free bytes that were too few for the last one, 0 = another error */
};

/*
 * The file "application" names its group, because a later group may get the same directory. A
 * recovery changes the identity and a lost state the incarnation, but only a new group has neither.
 */
struct mark {
	uint8_t identity[16];
	uint8_t incarnation[16];
};

/* The file "skipped": the instance of the last snapshot that was installed with this journal. */
struct skipped {
	uint8_t incarnation[16];
	uint64_t instance;
};

/* The file "retirement": states and registrations below this instance are retired. */
struct retirement {
	uint8_t identity[16];
	uint64_t below;
};

static ssize_t want_read_some(const struct store *st, const char *file, void *bytes, size_t length)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, file, path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const ssize_t got = fd < 0 ? -1 : read(fd, bytes, length);
	const int error = errno;

	if (fd >= 0)
		close(fd);
	return got < 0 ? -error : got;
}

bool want_read(const struct store *st, const char *file, void *bytes, size_t length)
{
	return want_read_some(st, file, bytes, length) == (ssize_t)length;
}

/* Returns 0 or a negative errno. */
[[nodiscard]] static int want_write(const struct store *st, const char *file, const void *bytes,
				    size_t length, bool flush)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, file, path),
			    O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
	int rc;

	if (fd < 0)
		return -errno;
	rc = snapshot_write_at(fd, bytes, length, 0);
	if (!rc && flush && fdatasync(fd))
		rc = -errno;
	close(fd);
	return rc;
}

/* Write a file that a power cut may lose. Its readers cope with that, and so with an error. */
static void want_hint(const struct store *st, const char *file, const void *bytes, size_t length)
{
	(void)want_write(st, file, bytes, length, false);
}

struct save_request want_read_request(const struct store *st)
{
	struct unsaved u;
	const ssize_t length = want_read_some(st, "wanted", &u, sizeof(u));
	struct save_request request = { .exists = length >= 0 };
	char path[PATH_MAX];

	if (length < 0 && length != -ENOENT)
		request.exists = !access(store_path(st, "wanted", path), F_OK);
	if (length >= (ssize_t)sizeof(u.wanted)) {
		request.first = u.wanted.first;
		request.last = (struct stamp){ u.wanted.last, nl_now() };
	}
	if (length == sizeof(u)) {
		request.failures = u.count;
		request.room = u.room;
	}
	return request;
}

/* Ask the node's application for a snapshot. The next snapshot ends the request. */
void store_ask_save(const struct store *st)
{
	struct save_request request;
	struct wanted w;

	if (nl_mode(st->nl)->served)
		return remote_mark(st, PAXOS_ACCESS_ASK);
	request = want_read_request(st);
	application_ask(&request, nl_now());
	w = (struct wanted){ request.first, request.last.at };
	want_hint(st, "wanted", &w, sizeof(w));
}

bool store_save_is_asked(const struct store *st)
{
	char path[PATH_MAX];

	if (nl_mode(st->nl)->served)
		return access_take_news(st->nl, PAXOS_ACCESS_WANTED);
	return !access(store_path(st, "wanted", path), F_OK);
}

/* Record the result of a save. Through the socket, the service does that. */
void store_note_unsaved(const struct store *st, int error)
{
	struct node_facts f;
	char path[PATH_MAX];
	struct unsaved u;
	struct room room;
	int fd;

	if (!error || error == -EAGAIN || error == -EEXIST || error == -ERANGE ||
	    nl_mode(st->nl)->served)
		return;
	f = facts_begin(st, FACTS_ROOM | FACTS_REQUEST);
	room = node_room(&f);
	/* That shows without a record, and ends as soon as there is room. */
	if (error == -ENOSPC && room_lacking(&room, node_state_size(&f)))
		return;
	fd = open(store_path(st, "wanted", path), O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return;
	u.count = f.application.request.failures + 1;
	u.room = error == -ENOSPC ? room.free : 0;
	if (u.room == UINT64_MAX)
		u.room = 0;
	/* The application has the error. The record only tells the members sooner. */
	(void)snapshot_write_at(fd, (char *)&u + sizeof(u.wanted), sizeof(u) - sizeof(u.wanted),
				sizeof(u.wanted));
	close(fd);
}

/* For a while, let no trim by a durable position pass the snapshot, which is needed. */
void store_note_need(const struct store *st)
{
	const uint64_t now = nl_now();

	if (store_has_position(st))
		want_hint(st, "needed", &now, sizeof(now));
}

struct stamp want_read_stamp(const struct store *st, const char *file)
{
	uint64_t at;

	if (!want_read(st, file, &at, sizeof(at)))
		return (struct stamp){ 0 };
	return (struct stamp){ at, nl_now() };
}

/* See &application_facts.worked. */
void store_note_busy(const struct store *st)
{
	const uint64_t now = nl_now();

	want_hint(st, "saving", &now, sizeof(now));
}

/* Count the parts of the mark that fit the group. An earlier release wrote only the identity. */
static int want_mark_fits(const struct store *st)
{
	const struct paxosnl_group *g = &st->group;
	struct mark m;
	const ssize_t length = want_read_some(st, "application", &m, sizeof(m));
	const bool whole = length == sizeof(m);

	if (length < (ssize_t)sizeof(m.identity))
		return length < 0 ? (int)length : 0;
	return !memcmp(m.identity, g->identity, sizeof(m.identity)) +
	       (whole && g->has_incarnation &&
		!memcmp(m.incarnation, g->incarnation, sizeof(m.incarnation)));
}

static bool want_has_application(const struct store *st)
{
	return want_mark_fits(st) > 0;
}

static void want_write_mark(const struct store *st)
{
	struct mark m;

	memcpy(m.identity, st->group.identity, sizeof(m.identity));
	memcpy(m.incarnation, st->group.incarnation, sizeof(m.incarnation));
	/* store_require_application() and store_flush_mark() check the mark before it counts. */
	(void)want_write(st, "application", &m, sizeof(m), true);
}

/* Record that the node needs snapshots with an application's state. This needs the identity. */
void store_note_application(const struct store *st)
{
	if (nl_mode(st->nl)->served)
		remote_mark(st, PAXOS_ACCESS_NOTE);
	else if (nl_has_socket(st->nl) && !want_has_application(st))
		want_write_mark(st);
}

/* Like store_announce_application(), but fail unless the node has the mark afterwards. */
int store_require_application(struct store *st)
{
	if (!want_has_application(st))
		store_announce_application(st);
	return want_has_application(st) ? 0 :
	       nl_errorf(st->nl, -EIO, "cannot write %s/application", st->dir);
}

/* Before the mark becomes all that shows the application. The caller flushes the directory. */
int store_flush_mark(struct store *st)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "application", path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const int rc = fd < 0 || fsync(fd) ? -errno : want_has_application(st) ? 0 : -EIO;

	if (fd >= 0)
		close(fd);
	return rc ? store_error(st, rc, "flush", "application") : 0;
}

/* Returns 0 or a negative errno, without a text. */
int store_forget_application(const struct store *st)
{
	char path[PATH_MAX];

	unlink(store_path(st, "wanted", path));
	unlink(store_path(st, "withdrawn", path));
	unlink(store_path(st, "quarantine", path));
	unlink(store_path(st, store_failed_file(true), path));
	if ((unlink(store_path(st, "durable", path)) && errno != ENOENT) ||
	    (unlink(store_path(st, "application", path)) && errno != ENOENT))
		return -errno;
	return store_sync(st->dir);
}

/* Get the instance below which the group's application is retired, 0 = none. */
uint64_t store_retired(const struct store *st)
{
	struct retirement r;

	return want_read(st, "retirement", &r, sizeof(r)) &&
	       !memcmp(r.identity, st->group.identity, sizeof(r.identity)) ? r.below : 0;
}

/* Returns 0 or a negative errno, without a text. */
int store_note_retired(const struct store *st, uint64_t below)
{
	struct retirement r = { .below = below };

	memcpy(r.identity, st->group.identity, sizeof(r.identity));
	return want_write(st, "retirement", &r, sizeof(r), true) ? : store_sync(st->dir);
}

/* Update a mark of which one part has changed, before the other one changes too. */
void store_renew_application(const struct store *st)
{
	if (want_mark_fits(st) == 1)
		want_write_mark(st);
}

/* Read the file "answers". That of another group counts as empty. */
struct answers store_answers(const struct store *st)
{
	struct answers a;

	if (!want_read(st, "answers", &a, sizeof(a)) ||
	    memcmp(a.identity, st->group.identity, sizeof(a.identity)))
		a = (struct answers){ .ever = 0 };
	memcpy(a.identity, st->group.identity, sizeof(a.identity));
	return a;
}

void store_note_answers(const struct store *st, const struct answers *a)
{
	const struct answers old = store_answers(st);

	if (old.ever != a->ever || old.awaited != a->awaited)
		want_hint(st, "answers", a, sizeof(*a));
}

/* Would "trim auto" trim for the first time, and without the state of an application? */
bool store_needs_answers(const struct store *st)
{
	return st->group.trim_policy == PAXOS_TRIM_AUTO && !st->group.trim &&
	       !want_has_application(st) && !store_retired(st);
}

/* Like store_note_application(), but the directory may be missing. */
void store_announce_application(struct store *st)
{
	int fd;

	if (nl_mode(st->nl)->served)
		return remote_mark(st, PAXOS_ACCESS_ANNOUNCE);
	fd = store_lock(st, "application", LOCK_SH);
	if (fd >= 0)
		close(fd);
	store_note_application(st);
}

/* Returns 1 if the node has the mark, 0 if not. Only this function fails if it cannot tell. */
int store_read_mark(const struct store *st)
{
	const int fits = want_mark_fits(st);

	if (fits >= 0 || fits == -ENOENT)
		return fits > 0;
	return nl_errorf(st->nl, fits, "cannot read %s/application: %s", st->dir, strerror(-fits));
}

/* Get a view that has only the policy and the mark. An unreadable mark leaves a text. */
struct trim_view store_mark_view(const struct store *st)
{
	const int mark = store_read_mark(st);

	return (struct trim_view){
		st->group.trim_policy,
		.mark = mark < 0 ? MARK_UNREADABLE : mark ? MARK_PRESENT : MARK_ABSENT,
	};
}

/* Record that the snapshot of @instance comes from a member. */
void store_note_copy(const struct store *st, uint64_t instance)
{
	want_hint(st, "copied", &instance, sizeof(instance));
}

/* Returns UINT64_MAX if no snapshot has come from a member. */
uint64_t want_read_copied(const struct store *st)
{
	uint64_t copied;

	return want_read(st, "copied", &copied, sizeof(copied)) ? copied : UINT64_MAX;
}

void store_note_skipped(const struct store *st, uint64_t instance)
{
	struct skipped s = { .instance = instance };

	memcpy(s.incarnation, st->group.incarnation, sizeof(s.incarnation));
	/* Without the record, the entries count as trimmed. The node must catch up in any case. */
	(void)want_write(st, "skipped", &s, sizeof(s), true);
}

/*
 * Get the trim point if the node has skipped the entries up to it, and 0 if it has trimmed them.
 * "trim after-snapshot" keeps no entry below a snapshot, so nothing counts as skipped.
 */
uint64_t store_skipped(const struct store *st)
{
	const struct paxosnl_group *g = &st->group;
	struct skipped s;

	if (g->trim_policy == PAXOS_TRIM_AFTER_SNAPSHOT || !want_read(st, "skipped", &s, sizeof(s)))
		return 0;
	if (memcmp(s.incarnation, g->incarnation, sizeof(s.incarnation)))
		return 0;
	return s.instance == g->trim ? s.instance : 0;
}
