// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group health: tell whether groups work, and list their faults.
 */
#include <inttypes.h>
#include <poll.h>

#include "group.h"
#include "snapshot/ask.h"
#include "snapshot/commands.h"
#include "snapshot/snapshot.h"

/*
 * Report a fault if no message has come from the leader for this time, in ms. On the leader, report
 * a fault if no quorum has answered for this time. If the election timeout is longer than LOST_MS,
 * use the election timeout instead.
 */
#define LOST_MS	1000

/* Longest wait for the entries that the members have reported, in ms. */
#define FETCH_MS	1000

/* Warn if the last write to the journal took this long, in ms. */
#define SLOW_MS	100

/**
 * struct health - what is wrong with a group
 * @ctl: the context
 * @faults: number of faults that were printed
 * @warnings: array of the texts about things that do not keep the group from working
 * @trim: trim point of this node
 * @key_missing: the members that lack this node's key, bit N - 1 for node N
 * @awaited: the voters for whose answer the trim of a filling log waits, likewise
 * @window: the group's window; a voter that is more than this many instances behind cannot vote
 */
struct health {
	struct ctl *ctl;
	unsigned int faults;
	json_t *warnings;
	uint64_t trim;
	uint64_t key_missing;
	uint64_t awaited;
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

#define health_warn(h, ...)	json_array_append_new((h)->warnings, json_sprintf(__VA_ARGS__))

static int health_member(const struct paxosnl_member *member, void *data)
{
	struct paxosnl_member_status status = { .size = sizeof(status) };
	struct health *h = data;
	const bool awaited = h->awaited >> (member->node - 1) & 1;

	/*
	 * A replayed HELLO can look like a second host with the member's id. So print a warning for
	 * twins, but do not count them as a fault.
	 */
	if (member->twins)
		health_warn(h, "two hosts use the id of node %u: stop one of them", member->node);
	if (member->stranger && !member_is_silent(member)) {
		health_fault(h, "belongs to another group with this id: node", member->node);
		return 0;
	}
	/* During a change of the key, a member that lacks the new key still works. */
	if (h->key_missing >> (member->node - 1) & 1) {
		if (member->role == PAXOS_ROLE_VOTER && member_is_silent(member))
			health_fault(h, "has another key: voter node", member->node);
		else
			health_warn(h, "node %u has another key", member->node);
	}
	if (member->role != PAXOS_ROLE_VOTER)
		return 0;
	if (awaited && member_is_silent(member))
		health_fault(h, "the first trim waits for a host that may have an application: start it, or run \"paxosctl log trim\" once if it has none: voter node",
			     member->node);
	else if (awaited)
		health_fault(h, "the first trim waits for a host that may have an application: start its helper, and allow TCP at the group's port: voter node",
			     member->node);
	if (member_is_silent(member))
		health_fault(h, "no message from voter node", member->node);
	else if (!paxosnl_member_status(h->ctl->nl, &status) && status.no_journal)
		health_fault(h, "its disk hangs, or it cannot use its journal: voter node",
			     member->node);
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

/* Returns false if the state of the application is not lost. */
static bool health_state(struct health *h, struct store *st)
{
	static const char * const texts[] = {
		[STATE_COMES] = "no snapshot has the state of the application: the service fetches it from node",
		[STATE_OLDER] = "no snapshot has the state of the application, and the members' are too old for this log: follow \"Replace a disk\" in the manual here, or run the application on node",
		[STATE_OVERTAKEN] = "a trim has overtaken the state of the application, which only this host has: to go on without the values in between, take it with \"paxosctl snapshot read\", and give it to \"paxosctl snapshot save\" on node",
		[STATE_NOWHERE] = "no snapshot has the state of the application, here or at a member that answers: start a host that has it, save one on any node, or restore a backup",
	};
	uint32_t node;
	const enum state_loss loss = state_find_loss(st, &node);

	if (loss)
		health_fault(h, texts[loss], node);
	return loss;
}

static int health_highest_cb(const struct paxosnl_member *member, void *data)
{
	uint64_t *highest = data;

	if (!member_is_silent(member) && !member->stranger && member->prefix > *highest)
		*highest = member->prefix;
	return 0;
}

/* A busy node is always a little behind some member, but reaches that point in a moment. */
static void health_fetching(struct health *h, struct store *st)
{
	const uint64_t end = now_ms() + FETCH_MS;
	uint64_t highest = 0;

	if (!st->group.has_identity || st->group.needs_snapshot)
		return;
	paxosnl_member_dump(st->nl, st->name, health_highest_cb, &highest);
	while (!store_update(st) && st->group.prefix < highest) {
		if (now_ms() >= end)
			return health_fault(h, "this node is still fetching the log", 0);
		poll(NULL, 0, 20);
	}
}

static void health_store(struct health *h, const char *group)
{
	uint32_t keeper;
	struct store st;

	if (store_init(&st, h->ctl->nl, group))
		return;
	health_fetching(h, &st);
	if (st.group.needs_snapshot)
		health_fault(h, NEEDS_SNAPSHOT, 0);
	if (!health_state(h, &st) && !st.group.needs_snapshot && snapshot_is_missing(h->ctl, group))
		health_fault(h, "no snapshot has the state of the trimmed entries: save one on any node",
			     0);
	keeper = snapshot_kept_elsewhere(&st);
	if (keeper)
		health_warn(h, "only other hosts have the entries up to instance %" PRIu64
			    ", such as node %u: back up there, and keep its disk", st.group.trim,
			    keeper);
	if (st.group.trim_policy != PAXOS_TRIM_MANUAL && group_filling(&st.group) &&
	    store_waits_for_save(&st))
		health_fault(h, "the application has stalled: nothing is trimmed until it saves a snapshot",
			     0);
	if (group_filling(&st.group) && store_needs_answers(&st))
		h->awaited = store_answers(&st).awaited;
	if (store_save_is_overdue(&st))
		health_fault(h, "a member waits for a newer snapshot: let the application save one",
			     0);
	if (store_is_later(&st))
		health_fault(h, "the snapshot has a later format: install a later release", 0);
}

/* The texts in @group are valid only until the next request, so use them first. */
static void health_check(struct health *h, const char *name, const struct paxosnl_group *group)
{
	struct ctl *ctl = h->ctl;

	if ((group->why && group->state == PAXOS_STATE_VOTING) || group_is_removed(group))
		health_fault(h, group->why, 0);
	else if (group->state != PAXOS_STATE_VOTING && group->state != PAXOS_STATE_LEARNING)
		health_fault(h, group->why ? group->why : "this node does not vote", 0);
	/* This is no fault, because an idle group would keep it after a single slow write. */
	if (group->write_time >= SLOW_MS)
		health_warn(h, "slow disk: the last write to the journal took %u ms",
			    group->write_time);
	if (group->moving)
		health_fault(h, "the log does not have the new address yet: node", group->node);
	if (group->next_membership)
		health_fault(h, "a change of the voters is under way", 0);
	if (group_filling(group))
		health_fault(h, group->trim_policy == PAXOS_TRIM_MANUAL ?
			     "the log is filling: trim it on this host" :
			     "the log is filling: the snapshot is too old, or the policy keeps too much",
			     0);
	health_store(h, name);
	if (helper_is_missing(ctl, name))
		health_fault(h, "nothing trims the log: start \"paxosctl snapshot run\"", 0);
	health_leader(h, name, group->timeout_max);
	if (paxosnl_member_dump(ctl->nl, name, health_member, h))
		health_fault(h, "cannot read the list of members", 0);
}

/* An outdated or missing module is no fault, because the group works with the loaded one. */
static int health_print(struct ctl *ctl, const char *name, const struct paxosnl_group *group,
			const struct versions *module)
{
	struct health h = {
		.ctl = ctl, .warnings = json_array(), .trim = group->trim,
		.key_missing = group->key_missing, .window = group->window,
	};
	char label[PAXOS_NAME_MAX + 2];
	struct print *p = &ctl->print;
	json_t *warning;
	size_t i;

	print_begin(p);
	snprintf(label, sizeof(label), "%s:", name);
	print_string(p, "group", NULL, p->json ? name : label);
	print_array_begin(p, "faults");
	health_check(&h, name, group);
	print_array_end(p);
	if (!h.faults)
		print_text(p, "works");
	print_array_begin(p, "warnings");
	for (i = 0; p->json && (warning = json_array_get(h.warnings, i)); i++)
		print_string(p, NULL, NULL, json_string_value(warning));
	print_array_end(p);
	print_object_begin(p, "module");
	versions_print(p, module);
	print_object_end(p);
	print_end(p);
	for (i = 0; (warning = json_array_get(h.warnings, i)); i++)
		note(ctl, "%s %s", label, json_string_value(warning));
	json_decref(h.warnings);
	return h.faults ? EXIT_REFUSED : EXIT_DONE;
}

/* Having no group is a fault. Otherwise a host that has lost its groups would pass the check. */
static int health_all(struct ctl *ctl, const struct versions *module)
{
	json_t *names = json_array();
	int rc = EXIT_DONE, error = group_names(ctl->nl, names);
	struct paxosnl_group group;
	size_t i, checked = 0;

	print_list_begin(&ctl->print);
	for (i = 0; i < json_array_size(names) && !error; i++) {
		const char *name = json_string_value(json_array_get(names, i));

		error = paxosnl_group_get(ctl->nl, name, &group);
		if (!error) {
			rc = health_print(ctl, name, &group, module) ? : rc;
			checked++;
		} else if (group_is_gone(error)) {
			error = 0;
		}
	}
	print_list_end(&ctl->print);
	json_decref(names);
	if (error)
		return fail_kernel(ctl->nl, "group health");
	if (checked)
		return rc;
	fail("no groups in this network namespace, try \"paxosctl -a group show\"");
	return EXIT_REFUSED;
}

/* Returns an exit code, EXIT_REFUSED if a group has a fault. */
int group_health(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	struct versions module;
	const char *name;
	int rc;

	rc = ctl_begin_any(ctl, argc, argv, &name);
	if (rc)
		return rc;
	versions_read(&module, "");
	if (!name) {
		rc = health_all(ctl, &module);
	} else if (paxosnl_group_get(ctl->nl, name, &group)) {
		rc = fail_kernel(ctl->nl, "group \"%s\"", name);
	} else {
		print_list_begin(&ctl->print);
		rc = health_print(ctl, name, &group, &module);
		print_list_end(&ctl->print);
	}
	if (module.missing)
		note(ctl, "no module is installed for the running kernel, so the next boot has none: see \"dkms status\"");
	return rc;
}
