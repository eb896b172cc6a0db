// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Expirers. An expirer ends a claim when the claim's time to live has run out. The claim's owner
 * measures this time with a timer, and each expirer measures it with a separate timer. The owner
 * starts its timer before it submits a renewal. An expirer starts its timer only after it has read
 * that renewal from the log. So the owner's timer runs out first, unless the clocks drift too much
 * (P27). See Gray and Cheriton, "Leases".
 */
#include <sys/param.h>

#include "expirer.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

/* Percentage by which the expirer's clock may run faster than the clock of a claim's owner. */
#define DRIFT		10

/* Pauses in microseconds. A longer pause is safe, because it only delays an expiry. */
#define WAIT_BUSY	50000
#define WAIT_IDLE	250000
#define EXPIRE_AGAIN	1000000

#define EXPIRE_TIMEOUT	5000	/* ms */

/**
 * struct sweep - one check of all claims for expiry
 * @e: the expirer
 * @now: a time after the claims were read
 * @submits: the expirer may now submit entries that end claims
 */
struct sweep {
	struct expirer *e;
	uint64_t now;
	bool submits;
};

void expirer_init(struct expirer *e, struct paxosnl *nl, const char *group)
{
	writer_init(&e->writer, nl, group, EXPIRE_TIMEOUT);
}

void expirer_clear(struct expirer *e)
{
	writer_clear(&e->writer);
	if (e->writer.nl)
		watch_close(e->writer.nl);
	paxosnl_sessions_close(e->view.sessions);
}

static void expirer_check(const struct sweep *sweep, struct claim *c)
{
	struct expirer *e = sweep->e;
	uint8_t bytes[CLAIM_ENTRY_MAX];

	if (!c->due)
		c->due = sweep->now + (uint64_t)c->shown.ttl * 10 * (100 + DRIFT);
	if (c->due > sweep->now || !sweep->submits ||
	    writer_add(&e->writer, PAXOS_KIND_LOCK, NULL, bytes,
		       claim_encode(c, CLAIM_EXPIRE, c->shown.renewed, bytes), NULL, NULL))
		return;
	c->due = sweep->now + EXPIRE_AGAIN;
	if (e->cb)
		e->cb(&c->shown, NULL, e->data);
}

static void expirer_claim_cb(struct claim *c, void *data)
{
	const struct sweep *sweep = data;

	expirer_check(sweep, c);
	sweep->e->due = MIN(sweep->e->due, c->due);
}

/* Submit only if the group has a leader. Without a leader, the entries would pile up. */
static bool expirer_may_submit(struct expirer *e)
{
	struct paxosnl_leader leader;

	return !e->writer.count && !e->view.group.needs_snapshot &&
	       !paxosnl_leader_get(e->writer.nl, e->writer.group, &leader) &&
	       (leader.node || leader.followed);
}

/*
 * Each call does a limited amount of work, because the caller is a candidate and must renew its
 * grant in time.
 */
void expirer_step(struct expirer *e)
{
	const int rc = view_step(&e->view, e->writer.nl, e->writer.group);
	const bool busy = rc >= 0 && sessions_claims(e->view.sessions)->holders;

	if (rc < 0 && rc != e->error && e->view.group.locked && e->cb)
		e->cb(NULL, paxosnl_error(e->writer.nl), e->data);
	e->error = MIN(rc, 0);
	e->due = UINT64_MAX;
	if (busy)
		claims_each(sessions_claims(e->view.sessions), expirer_claim_cb,
			    &(struct sweep){ e, nl_now(), expirer_may_submit(e) });
	writer_step(&e->writer);
	/* No event tells of the snapshot that may end an error. */
	if (rc || e->writer.count || watch_has_ended(e->writer.nl))
		e->due = 0;
	/* A watch keeps the module loaded, so have one only while there are entries to read. */
	if (busy || rc > 0 || e->watches)
		watch_keep(e->writer.nl, e->writer.group);
	else
		watch_close(e->writer.nl);
	e->wake = rc > 0 ? 0 : nl_now() + (busy || e->writer.count ? WAIT_BUSY : WAIT_IDLE);
}

/* Takes a step for a caller that is no candidate. Returns the time until the next one, in ms. */
int expirer_run(struct expirer *e)
{
	uint64_t now;

	expirer_step(e);
	now = nl_now();
	return e->wake > now ? (int)((e->wake - now) / 1000) : 0;
}
