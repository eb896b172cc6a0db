// SPDX-License-Identifier: GPL-2.0
/* paxosctl leader transfer: drives policy/handover.c, at any member. */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "config/host.h"
#include "lead_move.h"
#include "logic/rule.h"
#include "netlink/nl.h"

/* Times are in ms. */
#define TIMEOUT		10000
#define STEP_PAUSE	10
#define COSTS_PAUSE	250

/* The texts follow "node N", which is the leader or else the target. */
static const struct {
	int error;
	bool of_leader;
	const char *text;
} failures[] = {
	[HANDOVER_NO_MEMBER] = { ENXIO, false, "is no member" },
	[HANDOVER_LEARNER] = { ENXIO, false, "is a learner, and only a voter can lead" },
	[HANDOVER_DOWN] = { EHOSTDOWN, false, "is down, or this node does not hear it" },
	[HANDOVER_NOT_VOTING] = { EBUSY, false,
		"does not vote at present: see \"paxosctl group health\" on its host"
	},
	[HANDOVER_NO_CANDIDATE] = { ESRCH, false, "runs no candidate: start paxosd on its host" },
	[HANDOVER_UNFIT] = { EBUSY, false,
		"is being rebuilt, has no room in its log, or waits for its journal"
	},
	[HANDOVER_BEHIND] = { EBUSY, false, "has not caught up, or does not answer the leader" },
	[HANDOVER_TARGET_CLOSED] = { ESRCH, false,
		"refuses TCP connections: start paxosd on its host, or open the group's port"
	},
	[HANDOVER_TARGET_SILENT] = { EHOSTDOWN, false, "does not tell whether it can lead" },
	[HANDOVER_NO_LEADER] = { EHOSTUNREACH, false,
		"cannot take over, because this node knows no leader"
	},
	[HANDOVER_LEADER_CLOSED] = { ECONNREFUSED, true,
		"leads, and refuses TCP connections: run \"paxosctl leader transfer\" on its host"
	},
	[HANDOVER_OTHER_LEADS] = { ECANCELED, true, "has won the election instead" },
	[HANDOVER_LEADER_SILENT] = { ETIMEDOUT, true, "leads, and has not said that it resigns" },
	[HANDOVER_UNDECIDED] = { ETIMEDOUT, false,
		"has been named as successor, but this node knows no new leader yet"
	},
};

static int move_fail(const struct lead_move *m, enum handover_step result)
{
	const struct handover *h = &m->machine;
	const uint32_t leader = rule_node(h->ballot);
	const bool silence = result == HANDOVER_TARGET_SILENT || result == HANDOVER_LEADER_SILENT;
	char detail[128] = "", moved[64] = "";

	if (silence && m->error)
		snprintf(detail, sizeof(detail), " (TCP: %s)", strerror(-m->error));
	if (result == HANDOVER_OTHER_LEADS && h->unchecked)
		snprintf(detail, sizeof(detail), ": node %u may have a lower priority, or no candidate",
			 h->target);
	if (result != HANDOVER_OTHER_LEADS && leader && leader != m->previous)
		snprintf(moved, sizeof(moved), "; leadership has moved from node %u to node %u",
			 m->previous, leader);
	return nl_errorf(m->st->nl, -failures[result].error, "node %u %s%s%s",
			 failures[result].of_leader ? leader : h->target, failures[result].text,
			 detail, moved);
}

static bool member_votes(const struct paxosnl_member *member)
{
	return member->state == PAXOS_STATE_VOTING && member->counts;
}

static int view_member_cb(const struct paxosnl_member *member, void *data)
{
	struct paxosnl_member *target = data;

	if (member->node == target->node)
		*target = *member;
	return 0;
}

static int move_look(struct lead_move *m, struct handover_view *v)
{
	struct paxosnl_member member = { .node = m->machine.target };
	struct store *st = m->st;
	struct paxosnl_leader leader;
	const int rc = paxosnl_group_get(st->nl, st->name, &st->group) ? :
		       paxosnl_member_dump(st->nl, st->name, view_member_cb, &member) ? :
		       paxosnl_leader_get(st->nl, st->name, &leader);

	if (rc)
		return rc;
	if (member.node == st->group.node)
		*v = (struct handover_view){
			.member = true, .voter = st->group.role == PAXOS_ROLE_VOTER, .heard = true,
			.votes = st->group.state == PAXOS_STATE_VOTING,
		};
	else
		*v = (struct handover_view){
			.member = member.role, .voter = member.role == PAXOS_ROLE_VOTER,
			.heard = !member_is_silent(&member), .votes = member_votes(&member),
		};
	v->ballot = leader.ballot;
	m->previous = m->previous ? : leader.node;
	return 0;
}

static void move_act(struct lead_move *m, enum handover_step step)
{
	struct handover *h = &m->machine;
	struct lead_answer a;

	if (step == HANDOVER_ASK_TARGET) {
		a = lead_ask(m->st, h->target, LEAD_EXPECT, 0);
		handover_target_said(h, a.said, now_ms());
		m->error = a.error;
	} else if (step == HANDOVER_ASK_LEADER) {
		a = lead_ask(m->st, rule_node(h->ballot), LEAD_RESIGN, h->target);
		handover_leader_said(h, a.said, now_ms());
		m->error = a.error;
	} else {
		poll(NULL, 0, STEP_PAUSE);
	}
}

int lead_move_run(struct lead_move *m, uint32_t timeout)
{
	enum handover_step step;
	struct handover_view v;
	int rc;

	m->machine.deadline = now_ms() + timeout;
	m->machine.timeout_max = m->st->group.timeout_max;
	while (!(rc = move_look(m, &v))) {
		step = handover_step(&m->machine, &v, now_ms());
		if (step >= HANDOVER_DONE)
			return step == HANDOVER_DONE ? 0 : move_fail(m, step);
		move_act(m, step);
	}
	return m->machine.attempts ? -ETIMEDOUT : rc;
}

static int list_voters_cb(const struct paxosnl_member *member, void *voters)
{
	if (!member_is_silent(member) && member_votes(member))
		*(uint64_t *)voters |= 1ull << (member->node - 1);
	return 0;
}

static void find_superior(struct lead_move *m)
{
	struct store *st = m->st;
	uint64_t voters = st->group.state == PAXOS_STATE_VOTING ? 1ull << (st->group.node - 1) : 0;
	uint32_t i, highest = m->priority;
	struct lead_answer a;

	paxosnl_member_dump(st->nl, st->name, list_voters_cb, &voters);
	for_each_index(i, voters) {
		if (highest == PAXOSNL_PRIORITY_MAX)
			return;
		a = lead_ask(st, i + 1, LEAD_SHOW, 0);
		m->foreseen &= a.said == SAID_YES;
		if (a.priority > highest) {
			highest = a.priority;
			m->superior = i + 1;
		}
	}
}

void lead_move_foresee(struct lead_move *m)
{
	struct lead_answer a;

	for (;;) {
		a = lead_ask(m->st, m->machine.target, LEAD_SHOW, 0);
		if (a.said != SAID_YES || a.rival ||
		    !handover_awaits_costs(&m->machine, a.lacks_costs, now_ms()))
			break;
		poll(NULL, 0, COSTS_PAUSE);
	}
	m->foreseen = a.priority;
	m->priority = a.priority;
	m->rival = a.rival;
	if (m->foreseen)
		find_superior(m);
}

void lead_move_print(struct print *p, const struct lead_move *m)
{
	print_begin(p);
	print_string(p, "group", NULL, m->st->name);
	print_number(p, "node", "node", m->machine.target);
	if (m->previous == m->machine.target)
		print_text(p, "leads already");
	else
		print_number(p, "previous", "has taken over from node", m->previous);
	if (!m->foreseen)
		print_break(p);
	print_bool(p, "unchecked", "a host does not tell whether placement or priorities will undo this",
		   !m->foreseen);
	if (m->rival) {
		print_break(p);
		print_number(p, "better-placed", "placement will move leadership to node",
			     m->rival);
		print_text(p, "unless the new leader runs with \"no-placement\"");
	}
	if (m->superior) {
		print_break(p);
		print_number(p, "higher-priority", "this lasts until the next election, because node",
			     m->superior);
		print_text(p, "has a higher priority");
	}
	print_end(p);
}

int leader_transfer(struct ctl *ctl, int argc, char **argv)
{
	struct store st = { 0 };
	struct lead_move m = { &st };
	uint32_t timeout = TIMEOUT;
	struct arg args[] = {
		{ "node", ARG_U32, &m.machine.target, true, 1, PAXOS_NODE_MAX },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	const char *group;
	int rc = ctl_begin(ctl, argc, argv, &group, args, ARRAY_SIZE(args));

	if (rc)
		return rc;
	if (store_init(&st, ctl->nl, group))
		return fail_kernel(ctl->nl, "group \"%s\"", group);
	/* Only a process with that capability gets the incarnation. */
	if (!st.group.has_incarnation) {
		fail("cannot transfer the leadership of \"%s\": no permission, CAP_NET_ADMIN in the group's network namespace is needed",
		     group);
		return EXIT_REFUSED;
	}
	m.machine.served = service_pid();
	rc = lead_move_run(&m, timeout);
	if (rc) {
		fail("cannot transfer the leadership of \"%s\": %s", group, paxosnl_error(ctl->nl));
		return rc == -ETIMEDOUT ? EXIT_UNKNOWN : EXIT_REFUSED;
	}
	lead_move_foresee(&m);
	lead_move_print(&ctl->print, &m);
	return EXIT_DONE;
}
