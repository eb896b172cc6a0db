// SPDX-License-Identifier: GPL-2.0
/*
 * Finds out whether another host runs the group of a backup. Over TCP, a host's service tells
 * anybody whether it has a log of the group, but not which one. Over UDP, its kernel answers only a
 * member, but says more, and needs no service. So a volatile learner, the probe, asks too.
 */
#include <poll.h>
#include <string.h>

#include "cluster/cluster.h"
#include "config/leftover.h"
#include "restore.h"
#include "util/device.h"
#include "util/progress.h"

#define ADMIT_MS	(3 * SILENT_MS)
#define GO_ON		(-1)		/* not an exit code */

/**
 * struct probe - the probe, and what it has heard last
 * @r: the restore
 * @group: its group in the kernel
 * @restored: it has the identity of the restored group
 * @started: a member that has a log, and may not run the restored group; 0 = none
 * @quiet: when there last was no such member, in ms since the probe's start
 */
struct probe {
	struct restore *r;
	struct leftover_probe group;
	bool restored;
	uint32_t started;
	uint64_t quiet;
};

static struct restore_host *host_at(struct restore *r, const struct paxosnl_address *address)
{
	size_t i;

	for (i = 0; i < r->hosts; i++)
		if (address_equal(&r->host[i].address, address))
			return &r->host[i];
	return NULL;
}

/* Add the members of @s to the hosts that are asked. */
void probe_list(struct restore *r, const struct stored *s)
{
	const struct paxosnl_member *m;

	for (m = s->member; m < s->member + PAXOS_NODE_MAX; m++)
		if (m->node && !host_at(r, &m->address))
			r->host[r->hosts++] = (struct restore_host){ m->node, m->address };
}

/*
 * This host asks its own kernel instead, see probe_check_id(). But it does ask at its public
 * address, which another host has if "node N" is wrong.
 */
static int hosts_drop_own(struct restore *r)
{
	size_t i, left = 0;
	bool own;

	for (i = 0; i < r->hosts; i++) {
		if (host_is_own(&r->host[i].address, &own))
			return EXIT_USAGE;
		if (!own)
			r->host[left++] = r->host[i];
	}
	r->hosts = left;
	return EXIT_DONE;
}

static void hosts_ask(struct restore *r)
{
	struct paxosnl_member member[PAXOS_NODE_MAX];
	enum presence answer[PAXOS_NODE_MAX];
	size_t at, i;

	progress_show("asking the other hosts", 0, 0, NULL);
	for (at = 0; at < r->hosts; at += PAXOS_NODE_MAX) {
		memset(member, 0, sizeof(member));
		for (i = 0; i < PAXOS_NODE_MAX && at + i < r->hosts; i++) {
			member[i].node = (uint32_t)i + 1;
			member[i].address = r->host[at + i].address;
		}
		ask_presence(r->b.group.spec.group.id, &r->b.group.spec.path, member, answer);
		while (i--)
			r->host[at + i].presence = answer[i];
	}
}

static bool host_may_run(const struct restore_host *host)
{
	return host->presence == PRESENCE_RUNS || host->presence == PRESENCE_UNKNOWN;
}

static bool hosts_object(const struct restore *r)
{
	size_t i;

	for (i = 0; i < r->hosts; i++)
		if (host_may_run(&r->host[i]))
			return !r->force;
	return false;
}

/* Name each host that may run the old group. Returns an exit code. */
static int hosts_judge(const struct restore *r)
{
	const struct restore_host *host;
	char address[ADDRESS_MAX];

	for (host = r->host; host < r->host + r->hosts; host++)
		if (host_may_run(host))
			fail(host->presence == PRESENCE_RUNS ?
			     "%snode %u still has group \"%s\", at %s" :
			     "%snode %u may still have group \"%s\": %s closes the connection without an answer",
			     r->force ? "warning: " : "", host->node, r->name,
			     address_format(&host->address, address));
	if (!hosts_object(r))
		return EXIT_DONE;
	fail("a restore would make a second group: join that one with \"paxosctl cluster add\" and \"cluster join\", destroy it with \"paxosctl cluster leave %s force\" on its hosts, or add \"force\"",
	     r->name);
	return EXIT_REFUSED;
}

static bool is_own_public(const struct restore *r, const struct paxosnl_address *address)
{
	return r->bound.family && address_equal(address, &r->known);
}

void probe_print_silent(const struct restore *r, struct print *p)
{
	const char *label = "silent, and taken for empty:";
	size_t i;

	print_array_begin(p, "silent");
	for (i = 0; !r->repeated && i < r->hosts; i++) {
		if (r->host[i].presence != PRESENCE_SILENT || is_own_public(r, &r->host[i].address))
			continue;
		if (label)
			print_break(p);
		print_address(p, NULL, label, &r->host[i].address);
		label = NULL;
	}
	print_array_end(p);
}

/* Was the group @name recovered from a log that has all of the backup? */
bool probe_is_restored(struct restore *r, const char *name, const struct paxosnl_group *g)
{
	return g->has_identity &&
	       memcmp(g->identity, r->b.end.base->identity, sizeof(g->identity)) &&
	       !base_put(r->ctl->nl, PAXOS_CMD_BASE_CHECK, name, &r->b.end);
}

static int probe_add(struct probe *p, const struct stored *s, uint32_t node)
{
	struct group_spec spec = s->spec;
	int rc;

	spec.group.node = node;
	spec.group.local = s->member[node - 1].address;
	if (is_own_public(p->r, &spec.group.local))
		restore_bind(p->r, &spec);
	rc = device_choose_vrf(&spec.group.local, &spec.path) ? :
	     leftover_add_probe(p->r->ctl, &p->group, &spec, s->member);
	explicit_bzero(&spec, sizeof(spec));
	return rc;
}

static int probe_member_cb(const struct paxosnl_member *member, void *data)
{
	struct probe *p = data;
	struct restore_host *host = host_at(p->r, &member->address);

	if (!member->has_heard)
		return 0;
	if (member->state != PAXOS_STATE_CONFIGURED && (!p->restored || member->stranger))
		p->started = member->node;
	else if (host)
		host->presence = PRESENCE_NONE;
	return 0;
}

/* If "hosts" renumbers this node, the other probe of another host may have its id. */
static bool probe_is_mistaken(const struct probe *p)
{
	const struct restore *r = p->r;
	const uint32_t old = host_node(&r->old, &r->known);

	return !r->force && (!old || old == r->node) && host_is_mistaken(r->ctl, p->group.name);
}

/* With @silence, all that are not empty must be silent. Otherwise wait for the restored group. */
static int probe_look(struct probe *p, bool silence, uint64_t waited)
{
	struct restore *r = p->r;
	struct paxosnl_group group;

	if (paxosnl_group_get(r->ctl->nl, p->group.name, &group))
		return fail_kernel(r->ctl->nl, "cannot ask the other hosts");
	if (probe_is_mistaken(p)) {
		fail("this host is not node %u, because it gets that node's datagrams: name the node that has its public address",
		     group.node);
		return EXIT_REFUSED;
	}
	p->restored = !silence && probe_is_restored(r, p->group.name, &group);
	p->started = 0;
	if (paxosnl_member_dump(r->ctl->nl, p->group.name, probe_member_cb, p))
		return fail_kernel(r->ctl->nl, "cannot ask the other hosts");
	if (!p->started && group.key_missing && !p->restored && !r->force)
		p->started = (uint32_t)__builtin_ctzll(group.key_missing) + 1;
	/* A restored node admits the probe at once. An old one may never do so. */
	if (!p->started)
		p->quiet = waited;
	if (p->started && (silence || group.has_identity || waited - p->quiet > ADMIT_MS)) {
		fail("node %u still has group \"%s\"%s: join that one with \"paxosctl cluster add\" and \"cluster join\", recover it there if it has lost its majority, or destroy it there with \"paxosctl cluster leave %s force\"",
		     p->started, r->name, group.key_missing ? ", with another key" : "", r->name);
		return EXIT_REFUSED;
	}
	if (silence)
		return waited > SILENT_MS ? EXIT_DONE : GO_ON;
	/* Only the probe can tell whether such a host runs the restored group. */
	if (hosts_object(r))
		return waited > ADMIT_MS ? hosts_judge(r) : GO_ON;
	if (p->restored)
		return EXIT_DONE;
	if (waited < r->timeout)
		return GO_ON;
	fail("node %u has not restored \"%s\": run this command there, and then again here",
	     r->first, r->name);
	return EXIT_UNKNOWN;
}

static int probe_ask(struct restore *r, const struct stored *s, uint32_t node, bool silence)
{
	struct probe p = { .r = r };
	int rc = leftover_begin_probe(&p.group, r->name) ? : probe_add(&p, s, node);
	const uint64_t begun = now_ms();

	while (!rc && (rc = probe_look(&p, silence, now_ms() - begun)) == GO_ON) {
		progress_show("asking the other hosts", 0, 0, NULL);
		poll(NULL, 0, 100);
		rc = EXIT_DONE;
	}
	leftover_end_probe(&p.group);
	return rc;
}

/*
 * A node drops datagrams whose id and address do not fit its members. So if "hosts" renumbers the
 * nodes, ask with the backup's ids and key, too. Two kinds of hosts are left out, because an old
 * probe and a new one would take each other for a group with another key: those that the new probe
 * hears anyway, and the first voter, which checks its own host.
 */
static int probe_old(struct restore *r)
{
	const struct paxosnl_member *new = r->b.group.member;
	struct paxosnl_member *old = r->old.member;
	uint32_t node = 0, other, i, count = 0;
	const int rc = host_find_local(&r->old, &node, &other);
	bool stays;

	if (!node && r->bound.family)
		node = host_node(&r->old, &r->known);
	if (rc || !node)
		return rc;
	stays = address_equal(&old[node - 1].address, &new[r->node - 1].address);
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (!old[i].node || i + 1 == node)
			continue;
		if ((stays && address_equal(&old[i].address, &new[i].address)) ||
		    address_equal(&old[i].address, &new[r->first - 1].address))
			old[i].node = 0;
		else
			count++;
	}
	return count ? probe_ask(r, &r->old, node, true) : EXIT_DONE;
}

/* "hosts" may have given the group a new name. */
static int probe_check_id(const struct paxosnl_group *group, void *data)
{
	const struct restore *r = data;

	if (group->id != r->b.group.spec.group.id)
		return 0;
	fail("this host has the backup's group id %u as group \"%s\", which may have later values: keep them with \"paxosctl backup save %s FILE stale\", then \"paxosctl cluster leave %s force\" destroys it",
	     group->id, group->name, group->name, group->name);
	return EXIT_REFUSED;
}

/* Refuse if a host may run the old group. All but the first voter wait for the restored one. */
int probe_run(struct restore *r)
{
	const struct paxosnl_member *first = &r->b.group.member[r->first - 1];
	int rc = paxosnl_group_dump(r->ctl->nl, probe_check_id, r) ? : hosts_drop_own(r);
	char address[ADDRESS_MAX];

	if (rc)
		return rc < 0 ? fail_kernel(r->ctl->nl, "cannot list the groups") : rc;
	if (r->bound.family && !r->local)
		note(r->ctl, "this host lacks the address %s, so it is taken to be behind NAT; if another host has that address, interrupt, and add \"hosts FILE\"",
		     address_format(&r->known, address));
	if (r->node == r->first)
		note(r->ctl, "waiting for any host that still has the group; a host counts as empty if it is unreachable or has stopped the group");
	else
		note(r->ctl, "waiting for node %u at %s to restore the group", r->first,
		     address_format(&first->address, address));
	hosts_ask(r);
	if (!r->force)
		rc = probe_old(r);
	if (!rc && (!r->force || r->node != r->first))
		rc = probe_ask(r, &r->b.group, r->node, r->node == r->first);
	return rc ? : hosts_judge(r);
}
