// SPDX-License-Identifier: GPL-2.0
/*
 * The time of leases. Each host counts from its own "apply" or "load", which is after the client
 * sent its renewal, so no lease ends early (E11). Any host may submit the expiry.
 */
#include "server.h"

#define EXPIRY_MAX	512		/* leases in one entry */
#define FOLLOWER_DELAY	(SECOND / 2)	/* mostly the leader's expiry is then the only one */
#define OUTAGE_MIN	SECOND
#define GRACE_MAX	(5 * SECOND)

/* The reasons for a grace, as bits in &lease.graced. */
enum reason { AFTER_OUTAGE = 1, AFTER_PAUSE = 2 };

static int timer_compare(const void *lease, const struct node *n)
{
	const struct lease *a = lease, *b = container_of(n, struct lease, timer);

	return number_compare((int64_t)a->deadline, (int64_t)b->deadline) ? :
	       number_compare(a->id, b->id);
}

static struct tree timers = { .compare = timer_compare };
static enum errand probing, expiring;
static uint64_t probing_since;
static bool was_paused;		/* since the group has last answered */

struct lease *expiry_next(const struct lease *l)
{
	struct node *n = l ? l->timer.next : timers.first;

	return n ? container_of(n, struct lease, timer) : NULL;
}

static void set_deadline(struct lease *l, uint64_t deadline)
{
	if (l->deadline)
		tree_remove(&timers, l);
	l->deadline = deadline;
	tree_insert(&timers, l, &l->timer);
}

static uint64_t lifetime(const struct lease *l)
{
	return (uint64_t)l->ttl * SECOND;
}

void expiry_renewed(struct lease *l)
{
	l->graced = 0;
	set_deadline(l, clock_now() + lifetime(l));
}

void expiry_revoked(struct lease *l)
{
	tree_remove(&timers, l);
}

void expiry_restart(void)
{
	struct node *n;

	timers = (struct tree){ .compare = timer_compare };
	for (n = server.store ? server.store->leases.first : NULL; n; n = n->next) {
		container_of(n, struct lease, node)->deadline = 0;
		expiry_renewed(container_of(n, struct lease, node));
	}
}

static bool is_due(const struct lease *l)
{
	const uint64_t delay = server.info.leader == server.info.node ? 0 : FOLLOWER_DELAY;

	return l && l->deadline + delay <= server.now;
}

/* Each reason counts once for a renewal, so repeated outages do not keep a lease for ever. */
static void give_grace(enum reason reason)
{
	struct lease *l, *later;

	for (l = expiry_next(NULL); l && l->deadline < server.now + GRACE_MAX; l = later) {
		const uint64_t deadline = server.now + MIN(lifetime(l), GRACE_MAX);

		later = expiry_next(l);
		if (l->graced & reason || l->deadline >= deadline)
			continue;
		l->graced |= reason;
		set_deadline(l, deadline);
	}
}

void expiry_note_wait(uint64_t wait)
{
	if (wait >= OUTAGE_MIN)
		give_grace(AFTER_OUTAGE);
	else if (was_paused)
		give_grace(AFTER_PAUSE);
	was_paused = false;
}

/* An outage may have come and gone meanwhile. */
void expiry_note_pause(uint64_t pause)
{
	was_paused |= pause >= OUTAGE_MIN;
}

/* Names the first @most leases that are due. */
static void submit(size_t most, enum errand *errand)
{
	Kv__Lease leases[EXPIRY_MAX], *list[EXPIRY_MAX];
	Kv__Expiry expiry = KV__EXPIRY__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;
	const struct lease *l;
	size_t n = 0;

	for (l = expiry_next(NULL); is_due(l) && n < most; l = expiry_next(l), n++) {
		kv__lease__init(&leases[n]);
		leases[n].id = l->id;
		leases[n].renewed = l->renewed;
		list[n] = &leases[n];
	}
	expiry.leases = list;
	expiry.n_leases = n;
	entry.is_case = KV__ENTRY__IS_EXPIRY;
	entry.expiry = &expiry;
	command_add(NULL, &entry, errand);
}

static bool has_due_lease(void)
{
	return server.serving && !server.store->state.importing && is_due(expiry_next(NULL));
}

/*
 * An expiry follows an empty one, which shows that the log takes entries. Otherwise it could wait
 * for a quorum or for room in the log, and then beat all renewals.
 */
void expiry_tick(void)
{
	if (probing != ERRAND_IDLE || expiring == ERRAND_BUSY)
		return;
	if (!has_due_lease()) {
		probing_since = 0;
		return;
	}
	probing_since = probing_since ? : server.now;
	submit(0, &probing);
}

void expiry_step(void)
{
	if (probing != ERRAND_APPLIED)
		return;
	expiry_note_wait(server.now - probing_since);
	probing = ERRAND_IDLE;
	probing_since = 0;
	if (has_due_lease())
		submit(EXPIRY_MAX, &expiring);
}
