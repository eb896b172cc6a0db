// SPDX-License-Identifier: GPL-2.0
/*
 * The state of an application changes only by the values of its topic. So its snapshot can be
 * written again for any instance before the next such value, without the application. A snapshot
 * without a label tells no topic, and stays where it is. P22a
 */
#include <errno.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "driver/reader.h"
#include "netlink/watch.h"
#include "trim.h"

/**
 * struct carry - a snapshot on its way to a later instance
 * @st: the node
 * @s: the snapshot
 * @label: its label
 * @bound: its bound for the topic of @label
 * @t: its sessions, and then those of each further entry
 */
struct carry {
	struct store *st;
	struct snapshot s;
	struct label label;
	uint64_t bound;
	struct paxosnl_sessions *t;
};

/* Returns 1 at a value of the application. */
static int carry_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	char name[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_delivery delivery;
	struct paxosnl_entry value;
	struct carry *c = data;

	if (entry->trimmed >= paxosnl_sessions_next(c->t))
		return -ERANGE;
	if (entry_has_topic(entry, *c->label.topic ? c->label.topic : NULL, &value, name) &&
	    sessions_would_apply(c->t, entry))
		return 1;
	return paxosnl_sessions_feed(c->t, entry, &delivery);
}

static int carry_bytes_cb(FILE *from, void *to)
{
	char bytes[65536];
	size_t n;

	while ((n = fread(bytes, 1, sizeof(bytes), from)))
		if (fwrite(bytes, 1, n, to) < n)
			return -1;
	return ferror(from);
}

/* The store is locked by now. A program may have replaced the file before that. */
static bool carry_is_replaced(const struct carry *c, const char *file)
{
	struct stat named, opened;
	char path[PATH_MAX];

	return stat(store_path(c->st, file, path), &named) || fstat(c->s.fd, &opened) ||
	       named.st_ino != opened.st_ino;
}

static int carry_state_cb(FILE *to, void *data)
{
	struct carry *c = data;

	return carry_is_replaced(c, "snapshot") || snapshot_read_state(&c->s, carry_bytes_cb, to);
}

/* The service resumes by the bound of its topic, which a full table of topics may have raised. */
static int carry_position(struct carry *c)
{
	int lock, rc = -ECANCELED;

	if (topics_last(sessions_topics(c->t), c->label.topic) > c->bound)
		return rc;
	lock = store_lock(c->st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	if (!carry_is_replaced(c, "durable"))
		rc = store_write_stateless(c->st, "durable", c->t, &c->label) ? :
		     store_flush(c->st);
	store_unlock(lock);
	return rc;
}

static bool carry_meets_save(struct store *st)
{
	const int lock = store_lock(st, "lock", LOCK_SH | LOCK_NB);

	if (lock >= 0)
		close(lock);
	return lock < 0;
}

/* Returns false unless @c->t gets beyond the snapshot. */
static bool carry_read(struct carry *c, uint64_t upto, bool partly)
{
	int rc;

	if (c->s.instance >= upto || snapshot_read_label(&c->s, &c->label) <= 0 ||
	    carry_meets_save(c->st) || paxosnl_sessions_open(&c->t, 1) ||
	    snapshot_read_sessions(&c->s, c->t))
		return false;
	c->bound = topics_last(sessions_topics(c->t), c->label.topic);
	rc = watch_skim(c->st->nl, c->st->name, c->s.instance + 1, upto, carry_entry_cb, c);
	return rc >= 0 && (!rc || partly) && paxosnl_sessions_next(c->t) > c->s.instance + 1 &&
	       sessions_registry(c->t)->retired < c->s.instance;
}

/**
 * carry_state - let the node's snapshot or durable position cover entries of other topics
 * @st: the node
 * @upto: the last of these entries; set to the instance of the later snapshot
 * @partly: if a value of the application comes first, go up to that; otherwise do nothing then
 *
 * Return: 1 if there is a later snapshot, 0 if not, or a negative errno with a text.
 */
int carry_state(struct store *st, uint64_t *upto, bool partly)
{
	struct carry c = { st };
	bool copy;
	int rc = 0;

	if (!store_find_newest(st, &c.s) && carry_read(&c, *upto, partly)) {
		*upto = paxosnl_sessions_next(c.t) - 1;
		copy = store_is_copy(st);
		rc = c.s.durable ? carry_position(&c) :
		     snapshot_save_table(st, c.t, &c.label, carry_state_cb, &c);
		rc = rc ? : 1;
		if (rc > 0 && copy)
			store_note_copy(st, *upto);
	}
	if (c.s.error && !c.s.durable)
		rc = store_unreadable(st, &c.s, c.s.error);
	paxosnl_sessions_close(c.t);
	snapshot_close(&c.s);
	return rc == -EEXIST || rc == -ECANCELED || rc == -ERANGE ? 0 : rc;
}
