// SPDX-License-Identifier: GPL-2.0
/* Finds out what this node has, for a member or for a command that deletes something. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "trim.h"

#define CHECKS		64		/* one listener may answer for several groups */
#define CHECK_AT_ONCE	(16 << 20)	/* bytes; a larger snapshot would delay the answer */
/* Times are in ms. */
#define CHECK_AGAIN	600000
#define CHECK_LASTS	(2 * CHECK_AGAIN)
#define CHECK_TAKES	120000

/**
 * struct check - the last verification of a snapshot
 * @file: stands for the file and its last change
 * @began: when the verification began
 * @intact: equal to @file if it has succeeded
 * @ended: when it did
 */
struct check {
	uint64_t file;
	uint64_t began;
	uint64_t intact;
	uint64_t ended;
};

static struct check own_checks[CHECKS], *checks = own_checks;

/* Each answer has a process of its own. Let those that are forked later share their checks. */
void holdings_share(void)
{
	void *shared = mmap(NULL, sizeof(own_checks), PROT_READ | PROT_WRITE,
			    MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (shared != MAP_FAILED)
		checks = shared;
}

/* Was the snapshot @s verified lately? If @reads, do that if it is due. */
static bool holdings_is_intact(struct store *st, struct snapshot *s, bool reads)
{
	const uint64_t now = now_ms();
	struct check *c;
	struct stat file;
	uint64_t id;
	int rc;

	if (fstat(s->fd, &file))
		return false;
	c = &checks[st->group.id % CHECKS];
	id = ((uint64_t)file.st_ctim.tv_sec * 1000000000 + (uint64_t)file.st_ctim.tv_nsec) ^
	     (uint64_t)file.st_ino << 32;
	if (reads && (c->file != id || now - c->began >= (c->intact == id ? CHECK_AGAIN :
									      CHECK_TAKES))) {
		c->file = id;
		c->began = now;
		rc = snapshot_copy(s, -1);
		if (rc)
			store_unreadable(st, s, rc);
		c->ended = now_ms();
		c->intact = rc ? 0 : id;
	}
	return c->intact == id && now_ms() - c->ended < CHECK_LASTS;
}

/* Get the instance of the node's copy. Verify its snapshot if that has at most @bytes. */
static uint64_t holdings_copy(struct store *st, const struct trim_view *v, uint64_t bytes)
{
	struct snapshot s;
	uint64_t copy;

	/* The members have trimmed entries that would have to follow this node's state. */
	if (st->group.needs_snapshot)
		return 0;
	store_find_durable(st, &s);
	copy = trim_copy(v, s.instance, 0);
	snapshot_close(&s);
	if (!copy && !store_is_below(st, v->trim) && !store_find(st, &s) && s.has_state &&
	    holdings_is_intact(st, &s, s.body <= bytes))
		copy = trim_copy(v, 0, s.instance);
	snapshot_close(&s);
	return copy;
}

/* After an answer to HOLDINGS_COPY: let a large snapshot count in the next ones. */
void holdings_verify(struct store *st)
{
	struct trim_view v;

	if (!store_is_below(st, st->group.trim) && !store_view(st, &v, NULL))
		holdings_copy(st, &v, UINT64_MAX);
}

static void holdings_add_copy(struct store *st, const struct trim_view *v, uint64_t how,
			      struct holdings *h)
{
	const uint64_t bytes = checks == own_checks ? UINT64_MAX : CHECK_AT_ONCE;

	h->extended = true;
	h->copy_instance = holdings_copy(st, v, how == HOLDINGS_UNREAD ? 0 : bytes);
	h->live = v->running;
	h->passed = trim_is_passed(v);
	memcpy(h->identity, st->group.identity, sizeof(h->identity));
	memcpy(h->incarnation, st->group.incarnation, sizeof(h->incarnation));
}

/*
 * A durable position is no proof, because the application may have lost its files since. Ask it for
 * a save. Until that is there, @h has no state and is still durable.
 */
static void holdings_prove(struct store *st, struct holdings *h)
{
	struct snapshot s;
	int rc;

	store_note_need(st);
	rc = store_find(st, &s) ? : !s.has_state || s.instance < st->group.trim ? -ENODATA :
	     snapshot_copy(&s, -1);
	if (s.error)
		store_unreadable(st, &s, rc);
	h->state = rc ? 0 : s.instance;
	h->durable = rc;
	h->down &= h->durable;
	if (rc)
		store_ask_save(st);
	snapshot_close(&s);
}

/*
 * If @how is below HOLDINGS_QUICK, a state counts only if all of it is intact. Fails if the node
 * cannot tell whether there is an application, because the caller would believe that there is none.
 */
int holdings_read(struct store *st, uint64_t how, struct holdings *h)
{
	struct trim_view v;
	struct snapshot s;
	int rc = store_view(st, &v, &s), damage = 0;

	if (!rc && how <= HOLDINGS_PROVEN && s.has_state)
		damage = snapshot_copy(&s, -1);
	if (damage && store_unreadable(st, &s, damage) != -EBADMSG)
		rc = damage;
	rc = rc ? : store_update(st);
	*h = (struct holdings){
		.trim = st->group.trim, .prefix = st->group.prefix,
		.state = trim_has_state(&v) && !damage ? s.instance : 0,
		.application = trim_has_application(&v) || trim_lacks_state(&v),
		.skipped = store_skipped(st), .fetched = store_is_copy(st),
	};
	h->durable = demand_service(&s, h->service);
	/* A helper of 0.3 would trim by a position that this node can no longer save. */
	if (h->durable && trim_is_passed(&v)) {
		h->state = 0;
		h->durable = false;
	}
	h->busy = store_is_busy(st);
	h->saves = store_save_advances(st);
	h->down = h->durable && (store_save_is_overdue(st) || store_save_hangs(st));
	snapshot_close(&s);
	if (!rc && how == HOLDINGS_PROVEN && h->durable)
		holdings_prove(st, h);
	if (!rc && how > HOLDINGS_QUICK)
		holdings_add_copy(st, &v, how, h);
	if (h->passed && how == HOLDINGS_FETCH)
		store_ask_save(st);
	return rc;
}
