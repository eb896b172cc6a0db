// SPDX-License-Identifier: GPL-2.0
/* The event of a scene of latency. It happens once, under load, at the end of the warm-up. */
#include <stdlib.h>

#include "latency.h"
#include "types/ballot.h"

static struct {
	uint64_t disk_until;	/* the victim's disk stalls until this time */
	uint64_t away_prefix;	/* what the follower that is away has on its disk */
	uint64_t cut_off;	/* leaders that have been cut off */
	uint64_t leader;	/* seat of the leader when the last of them returned */
	uint64_t returned_at;
	uint64_t former;	/* seat of the one that has returned */
} now;

const char *event_name(const struct sim_plan *plan)
{
	static const char *const names[] = {
		[EVENT_LEADER_DIES] = "leader dies",
		[EVENT_LEADER_RESIGNS] = "leader resigns",
		[EVENT_FOLLOWER_DIES] = "follower dies and returns",
		[EVENT_VOTERS_CHANGE] = "voters change",
		[EVENT_HOST_STALLS] = "host stalls",
		[EVENT_DISK_STALLS] = "disk stalls",
		[EVENT_LEADERS_ARE_CUT_OFF] = "leaders are cut off",
	};

	return names[plan->event];
}

void events_start(void)
{
	memset(&now, 0, sizeof(now));
	now.away_prefix = U64_MAX;
}

static struct sim_node *victim_of(struct sim *sim)
{
	return sim_node(sim, node_at_seat(sim, now.leader + sim->plan.victim));
}

static void change_role(struct sim *sim, uint8_t role)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_CHANGE };

	ev.change.node = victim_of(sim)->id;
	ev.change.role = role;
	ev.change.submission = calloc(1, sizeof(*ev.change.submission));
	if (!ev.change.submission)
		abort();
	node_step(sim, sim_node(sim, sim->bulk.leader), &ev);
	if (!ev.error)
		return;
	free(ev.change.submission);
	sim_fail(sim, "the change is refused: %s", ev.why);
}

/* Unlike a host that restarts, this one keeps what its flows conclude from the silence. */
static void cut_off(struct sim *sim, uint8_t node)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		sim->cut[i] = paxos_node_bit(node);
	sim->cut[node - 1] = ~paxos_node_bit(node);
	now.cut_off++;
}

void event_begin(struct sim *sim)
{
	struct paxos_event resign = { .type = PAXOS_EVENT_RESIGN };
	struct sim_node *victim = victim_of(sim);

	sim_note(sim, "event at node %u: %s", victim->id, event_name(&sim->plan));
	switch (sim->plan.event) {
	case EVENT_FOLLOWER_DIES:
		now.away_prefix = victim->core.log.trim;
		return node_stop(sim, victim);
	case EVENT_LEADER_DIES:
		return node_stop(sim, victim);
	case EVENT_LEADER_RESIGNS:
		return node_step(sim, victim, &resign);
	case EVENT_VOTERS_CHANGE:
		return change_role(sim, PAXOS_ROLE_LEARNER);
	case EVENT_HOST_STALLS:
		victim->wake_at = sim->now + sim->plan.freeze;
		return;
	case EVENT_LEADERS_ARE_CUT_OFF:
		return cut_off(sim, victim->id);
	default:
		now.disk_until = sim->now + sim->plan.freeze;
	}
}

/* Undo the event: the host returns, or votes again. Returns true if the event will repeat. */
bool event_revert(struct sim *sim)
{
	sim_note(sim, "event at node %u: it is reverted", victim_of(sim)->id);
	switch (sim->plan.event) {
	case EVENT_LEADERS_ARE_CUT_OFF:
		memset(sim->cut, 0, sizeof(sim->cut));
		now.returned_at = sim->now;
		now.former = now.leader;
		now.leader = event_leader_seat(sim);
		return now.cut_off < FAILOVERS;
	case EVENT_VOTERS_CHANGE:
		change_role(sim, PAXOS_ROLE_VOTER);
		return false;
	default:
		node_start(sim, victim_of(sim), true);
		now.away_prefix = U64_MAX;
		return false;
	}
}

/* While leaders are cut off in turn, the clients keep their distance from the leader's seat. */
uint64_t event_client_seat(const struct sim *sim, uint64_t seat)
{
	const uint64_t leader = sim->now < now.returned_at + CATCH_UP ? now.former : now.leader;

	return (leader + seat) % sim->n_nodes;
}

/* Get the instance up to which the logs may be trimmed, so that no host needs a snapshot. */
uint64_t event_trim_limit(void)
{
	return now.away_prefix;
}

/* Get the time for which a write that @node begins now waits for its disk. */
uint64_t event_disk_stall(const struct sim *sim, uint8_t node)
{
	if (sim->now >= now.disk_until || node != node_at_seat(sim, sim->plan.victim))
		return 0;
	return now.disk_until - sim->now;
}

/* Get the seat of the host that leads. If none does, it is that of the first leader. */
uint64_t event_leader_seat(struct sim *sim)
{
	uint64_t seat;

	for (seat = 0; seat < sim->n_nodes; seat++) {
		const struct sim_node *node = sim_node(sim, node_at_seat(sim, seat));

		if (node->up && node->core.grant.ballot)
			return seat;
	}
	return 0;
}
