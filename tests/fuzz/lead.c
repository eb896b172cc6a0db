// SPDX-License-Identifier: GPL-2.0
/*
 * Sends requests to a node that is a leader or a follower, and checks the results. The requests are
 * grants, submissions and barriers.
 */
#include "cluster.h"
#include "request/barrier.h"
#include "state/submission.h"

/*
 * A linearizable read. @floor is the highest instance that was known to be chosen at the start of
 * the read.
 */
struct reading {
	struct paxos_barrier barrier;
	uint64_t group;
	uint64_t floor;
};

static uint64_t group_of(const struct host *host)
{
	uint64_t starts;

	memcpy(&starts, host->core.identity, sizeof(starts));
	return starts;
}

/*
 * P12: the first instance of a grant is above all instances for which promises reported votes. The
 * ballot of the grant is the highest ballot that the node has promised.
 */
static void check_grant(const struct cluster *c, const struct host *host, struct round *r,
			uint64_t first)
{
	uint16_t i;

	fuzz_check(!r->granted && r->prepared && !r->single && first >= r->from);
	fuzz_check(host->core.highest_promised == r->ballot);
	for (i = 0; i < r->n; i++)
		fuzz_check(r->report[i].instance < first);
	if (!c->hostile)
		fuzz_check(paxos_quorum_has(r->whole,
					    host->core.membership.options.quorum.phase_1));
	r->granted = true;
}

void lead_grant(struct cluster *c, struct host *host, struct round *r, uint64_t first,
		uint64_t owner)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_GRANT };

	ev.grant.owner = owner;
	ev.grant.ballot = r->ballot;
	ev.grant.first = first;
	host_step(c, host, &ev);
	if (ev.error)
		return;
	fuzz_check(owner == r->owner && r->node == host->id && r->starts == host->starts);
	check_grant(c, host, r, first);
}

/*
 * Return a valid first instance for a grant. This instance is above all instances in the node's
 * log, and above all instances for which promises reported votes.
 */
uint64_t lead_first(const struct host *host, const struct round *r)
{
	uint64_t first = max(r->from, host->core.log.top + 1);
	uint16_t i;

	for (i = 0; i < r->n; i++)
		first = max(first, r->report[i].instance + 1);
	return first;
}

void lead_renew(struct cluster *c, struct host *host, const struct round *r, uint64_t owner)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RENEW };

	ev.grant.owner = owner;
	ev.grant.ballot = r->ballot;
	host_step(c, host, &ev);
	fuzz_check(ev.error || (owner == r->owner && r->granted &&
				host->core.grant.ballot == r->ballot));
}

void lead_submit(struct cluster *c, struct host *host, uint64_t owner, uint8_t n, uint8_t shape)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_SUBMIT };
	struct paxos_submission **link = &ev.submit.first, *s, *next;
	const uint32_t before = host->core.submissions.count;

	for (; ev.submit.count < n; ev.submit.count++) {
		const struct made *made = shape & 128 && c->n_made ?
			&c->made[(shape + ev.submit.count) % c->n_made] :
			cluster_make(c, host, host->id, (uint8_t)(shape & 15));
		struct paxos_value *value = made ? value_of(&host->pool, made) : NULL;

		if (!value)
			break;
		*link = calloc(1, sizeof(**link));
		if (!*link)
			abort();
		(*link)->owner = owner;
		(*link)->value = value;
		link = &(*link)->younger;
	}
	if (!ev.submit.count)
		return;
	s = ev.submit.first;
	n = (uint8_t)ev.submit.count;
	host_step(c, host, &ev);
	if (!ev.error)
		return;
	/*
	 * The node accepts either all values of a request or none. Here it has refused the request,
	 * so the values are unchanged and the caller still owns them.
	 */
	fuzz_check(host->core.submissions.count <= before);
	for (; s; s = next, n--) {
		next = s->younger;
		paxos_value_put(s->value);
		free(s);
	}
	fuzz_check(!n);
}

/*
 * P28: each completed submission reports an instance. These instances must be in rising order, and
 * the log must contain each value at the instance that was reported for it.
 */
static void take_done(struct cluster *c, struct host *host, struct paxos_outbox *ob)
{
	uint64_t last = 0;

	while (ob->done) {
		struct paxos_submission *s = ob->done;
		const struct paxos_slot *slot;

		slot = paxos_log_find(&host->core.log, s->instance);
		if (c && s->instance) {
			fuzz_check(s->instance > last && s->instance <= host->core.log.prefix);
			fuzz_check(slot && slot->chosen &&
				   paxos_vid_equal(&slot->chosen->id, &s->value->id));
			last = s->instance;
		}
		ob->done = s->next;
		paxos_value_put(s->value);
		free(s);
	}
	ob->last_done = NULL;
}

static uint64_t highest_chosen(const struct cluster *c, const struct host *host)
{
	uint64_t highest = 0;
	uint32_t i;

	for (i = 0; i < CLUSTER_SLOTS; i++)
		if (c->chosen[i].group == group_of(host))
			highest = max(highest, c->chosen[i].instance);
	return highest;
}

void lead_barrier(struct cluster *c, struct host *host, uint64_t owner, uint64_t cookie)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER };
	struct reading *r = calloc(1, sizeof(*r));

	if (!r)
		abort();
	r->barrier.owner = owner;
	r->barrier.cookie = cookie;
	r->group = group_of(host);
	r->floor = highest_chosen(c, host);
	ev.barrier = &r->barrier;
	host_step(c, host, &ev);
	if (ev.error)
		free(r);
}

/*
 * P26: if a value was known to be chosen at the start of a read, the read must include that value.
 */
static void take_barriers(const struct cluster *c, const struct host *host,
			  struct paxos_barrier *b)
{
	while (b) {
		struct paxos_barrier *next = b->next;
		const struct reading *r = (const struct reading *)b;

		if (b->done) {
			fuzz_check(host->core.log.prefix >= b->point);
			fuzz_check(c->hostile || b->point >= r->floor);
		}
		free(b);
		b = next;
	}
}

void lead_take(struct cluster *c, struct host *host, struct paxos_outbox *ob)
{
	const uint32_t window = host->core.log.window;

	fuzz_check(host->core.submissions.count <= window + window / PAXOS_SUBMISSION_EXCESS);
	fuzz_check(host->core.barriers.count <= PAXOS_BARRIERS_MAX);
	/* P39: a node switches to a leader with a lower ballot only after a long silence. */
	fuzz_check(host->core.leader.last_ballot >= host->before.followed ||
		   host->core.now - host->before.heard_at >= PAXOS_SILENT_MS);
	/* P16: a leader stops as soon as its own acceptor has promised a higher ballot. */
	fuzz_check(!host->core.grant.ballot ||
		   host->core.highest_promised <= host->core.grant.ballot);
	take_done(c, host, ob);
	take_barriers(c, host, ob->barriers);
	ob->barriers = NULL;
}

void lead_stop(struct host *host)
{
	struct paxos_outbox *ob = calloc(1, sizeof(*ob));

	if (!ob)
		abort();
	paxos_outbox_init(ob);
	paxos_submission_drop_all(&host->core, ob);
	take_done(NULL, host, ob);
	while (host->core.barriers.first) {
		struct paxos_barrier *b = host->core.barriers.first;

		host->core.barriers.first = b->next;
		free(b);
	}
	free(ob);
}
