// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group health: tell whether a group works, and list its faults.
 */
#include <string.h>

#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

/*
 * Report a fault if no message has come from the leader for this time, in ms. On the leader, report
 * a fault if no quorum has answered for this time. If the election timeout is longer than LOST_MS,
 * use the election timeout instead.
 */
#define LOST_MS	1000

/**
 * struct health - what is wrong with a group
 * @ctl: the context
 * @faults: number of faults that were printed
 * @trim: trim point of this node
 * @key_missing: the members that lack this node's key, bit N - 1 for node N
 * @window: the group's window; a voter that is more than this many instances behind cannot vote
 */
struct health {
	struct ctl *ctl;
	unsigned int faults;
	uint64_t trim;
	uint64_t key_missing;
	uint32_t window;
};

static void health_fault(struct health *h, const char *text, uint32_t node)
{
	struct print *p = &h->ctl->print;

	if (!p->json && h->faults)
		print_break(p);
	h->faults++;
	if (!p->json) {
		print_text(p, text);
		if (node)
			print_number(p, NULL, NULL, node);
		return;
	}
	print_object_begin(p, NULL);
	print_string(p, "fault", NULL, text);
	if (node)
		print_number(p, "node", NULL, node);
	print_object_end(p);
}

static int health_member(const struct paxosnl_member *member, void *data)
{
	struct health *h = data;

	/*
	 * A replayed HELLO can look like a second host with the member's id. So print a warning for
	 * twins, but do not count them as a fault.
	 */
	if (member->twins)
		note(h->ctl, "two hosts use the id of node %u: stop one of them", member->node);
	if (member->stranger && !member_is_silent(member)) {
		health_fault(h, "belongs to another group with this id: node", member->node);
		return 0;
	}
	/* During a change of the key, a member that lacks the new key still works. */
	if (h->key_missing >> (member->node - 1) & 1) {
		if (member->role == PAXOS_ROLE_VOTER && member_is_silent(member))
			health_fault(h, "has another key: voter node", member->node);
		else
			note(h->ctl, "node %u has another key", member->node);
	}
	if (member->role != PAXOS_ROLE_VOTER)
		return 0;
	if (member_is_silent(member))
		health_fault(h, "no message from voter node", member->node);
	else if (member->state != PAXOS_STATE_VOTING || !member->counts)
		health_fault(h, "no vote yet, or its state was lost: voter node",
			     member->node);
	else if (member->prefix < h->trim && member->lag > h->window)
		health_fault(h, "far behind, and may need a snapshot: voter node", member->node);
	return 0;
}

static void health_leader(struct health *h, const char *group, uint32_t timeout)
{
	const uint32_t lost = timeout > LOST_MS ? timeout : LOST_MS;
	struct paxosnl_leader leader;

	if (paxosnl_leader_get(h->ctl->nl, group, &leader))
		return health_fault(h, "cannot read which leader this node follows", 0);
	if (!leader.node)
		health_fault(h, leader.followed ? "this node does not reach the leader, node" :
			     "no leader", leader.followed);
	else if (leader.leads ? leader.quorum >= lost : leader.heard >= lost)
		health_fault(h, leader.leads ? "this leader has no answer from a quorum" :
			     "no message from the leader, node", leader.leads ? 0 : leader.node);
}

static void health_store(struct health *h, const char *group)
{
	struct store st;

	if (store_init(&st, h->ctl->nl, group))
		return;
	if (store_save_is_overdue(&st))
		health_fault(h, "a member waits for a newer snapshot: let the application save one",
			     0);
	if (store_is_later(&st))
		health_fault(h, "the snapshot has a later format: install a later release", 0);
}

/* A removed node has the state of a learner. Only the kernel's text tells the two apart. */
static bool health_is_removed(const struct paxosnl_group *group)
{
	return group->why && strstr(group->why, "was removed");
}

/* An outdated or missing module is no fault, because the group works with the loaded one. */
static void health_module(struct ctl *ctl)
{
	struct print *p = &ctl->print;
	struct versions versions;

	versions_read(&versions, "");
	print_object_begin(p, "module");
	versions_print(p, &versions);
	print_object_end(p);
	if (versions.missing)
		note(ctl, "no module is installed for the running kernel, so the next boot has none: see \"dkms status\"");
}

/**
 * group_health - run "paxosctl group health"
 * @ctl: the context
 * @argc: number of words after "health"
 * @argv: these words
 *
 * Return: an exit code, EXIT_REFUSED if a fault was found. Examples of faults are a missing leader
 * or voter, an unfinished change of the voters, and a log that is nearly full.
 */
int group_health(struct ctl *ctl, int argc, char **argv)
{
	struct health h = { .ctl = ctl };
	struct paxosnl_group group;
	char label[PAXOS_NAME_MAX + 2];
	const char *name;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, NULL, 0);
	if (rc)
		return rc;
	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	h.trim = group.trim;
	h.key_missing = group.key_missing;
	h.window = group.window;
	print_list_begin(&ctl->print);
	print_begin(&ctl->print);
	snprintf(label, sizeof(label), "%s:", name);
	print_string(&ctl->print, "group", NULL, ctl->print.json ? name : label);
	print_array_begin(&ctl->print, "faults");
	if ((group.why && group.state == PAXOS_STATE_VOTING) || health_is_removed(&group))
		health_fault(&h, group.why, 0);
	else if (group.state != PAXOS_STATE_VOTING && group.state != PAXOS_STATE_LEARNING)
		health_fault(&h, group.why ? group.why : "this node does not vote", 0);
	if (group.moving)
		health_fault(&h, "the log does not have the new address yet: node", group.node);
	if (group.next_membership)
		health_fault(&h, "a change of the voters is under way", 0);
	if (group_filling(&group))
		health_fault(&h, group.trim_policy == PAXOS_TRIM_MANUAL ?
			     "the log is filling: trim it on this host" :
			     "the log is filling: the snapshot is too old, or the policy keeps too much",
			     0);
	if (group.needs_snapshot)
		health_fault(&h, NEEDS_SNAPSHOT, 0);
	else if (snapshot_is_missing(ctl, name))
		health_fault(&h, "no snapshot has the state of the trimmed entries: save one on any node",
			     0);
	health_store(&h, name);
	if (helper_is_missing(ctl, name))
		health_fault(&h, "nothing trims the log: start \"paxosctl snapshot run\"", 0);
	health_leader(&h, name, group.timeout_max);
	if (paxosnl_member_dump(ctl->nl, name, health_member, &h))
		health_fault(&h, "cannot read the list of members", 0);
	print_array_end(&ctl->print);
	if (!h.faults)
		print_text(&ctl->print, "works");
	health_module(ctl);
	print_end(&ctl->print);
	print_list_end(&ctl->print);
	return h.faults ? EXIT_REFUSED : EXIT_DONE;
}
