// SPDX-License-Identifier: GPL-2.0
/* Finds out what this node has, for a member or for a command that deletes something. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "policy/heirs.h"
#include "policy/view.h"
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
static uint64_t holdings_copy(struct store *st, struct node_facts *f, uint64_t bytes)
{
	struct snapshot s;
	uint64_t copy;

	facts_read_position(st, f);
	copy = node_copy(f, 0);
	/* Read no snapshot that would not count. */
	if (copy || !node_copy(f, store_peek(st)))
		return copy;
	if (!store_find(st, &s) && s.has_state && holdings_is_intact(st, &s, s.body <= bytes))
		copy = node_copy(f, s.instance);
	snapshot_close(&s);
	return copy;
}

/* After an answer to HOLDINGS_COPY: let a large snapshot count in the next ones. */
void holdings_verify(struct store *st)
{
	struct node_facts f;

	if (!store_is_below(st, st->group.trim) && !facts_read_log(st, &f, NULL))
		holdings_copy(st, &f, UINT64_MAX);
}

static void holdings_add_copy(struct store *st, struct node_facts *f, uint64_t how,
			      struct holdings *h)
{
	const uint64_t bytes = checks == own_checks ? UINT64_MAX : CHECK_AT_ONCE;

	h->extended = true;
	h->copy_instance = holdings_copy(st, f, how == HOLDINGS_UNREAD ? 0 : bytes);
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

	h->durable = heirs_need_proof(h);
	if (!h->durable)
		return;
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
	struct node_facts f;
	struct snapshot s;
	int rc = facts_read_log(st, &f, &s), damage = 0;

	if (!rc && how <= HOLDINGS_PROVEN && s.has_state)
		damage = snapshot_copy(&s, -1);
	if (damage && store_unreadable(st, &s, damage) != -EBADMSG)
		rc = damage;
	rc = rc ? : store_update(st);
	f.needs_snapshot = st->group.needs_snapshot;
	facts_read(st, &f, FACTS_SAVE | FACTS_REQUEST | FACTS_WORK | FACTS_COPIED |
			   FACTS_QUARANTINE);
	if (f.application.request.exists)
		facts_read(st, &f, FACTS_ROOM);
	if (f.application.works)
		store_note_busy(st);
	*h = node_holdings(&f);
	/* The log may have moved on during the verification. */
	h->trim = st->group.trim;
	h->prefix = st->group.prefix;
	h->skipped = store_skipped(st);
	if (damage) {
		h->state = 0;
		h->fetched = store_is_copy(st);
	}
	demand_service(&s, h->service);
	snapshot_close(&s);
	if (!rc && how == HOLDINGS_PROVEN && h->durable)
		holdings_prove(st, h);
	if (!rc && how > HOLDINGS_QUICK)
		holdings_add_copy(st, &f, how, h);
	h->live &= h->extended;
	h->passed &= h->extended;
	if (h->passed && how == HOLDINGS_FETCH)
		store_ask_save(st);
	return rc;
}
