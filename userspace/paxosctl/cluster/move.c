// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster move: give hosts new addresses when the old ones are gone.
 *
 * The command changes no node id, journal or role. So a wrong address can cut a node off, but
 * cannot lose its votes. An address is written to the log last, when the members have accepted it.
 */
#include <poll.h>
#include <string.h>

#include "cluster.h"
#include "config/host.h"
#include "netlink/nl.h"
#include "peer/ask.h"
#include "util/report.h"

#define PAUSE_MS	250
#define ABSENT_MS	3000	/* a member that has not answered for so long is left out */
#define TWIN_MS		(2 * SILENT_MS)	/* by then, this node's old address is silent */

/**
 * struct move - one run of the command
 * @ctl: the context
 * @name: the group
 * @local: the value of "local", or NULL
 * @end: time to give up, see now_ms()
 * @s: the configuration that this node is to have
 * @before: the address by which the members knew this node
 * @named: the nodes whose addresses in @s are new, bit N - 1 for node N
 * @told: the members that have this node's new address
 * @ignorant: a voter that has no such member, 0 = none; it may only be behind
 */
struct move {
	struct ctl *ctl;
	const char *name;
	const char *local;
	uint64_t end;
	struct stored s;
	struct paxosnl_address before;
	uint64_t named;
	uint64_t told;
	uint32_t ignorant;
};

static uint64_t node_bit(uint32_t node)
{
	return 1ull << (node - 1);
}

static bool has_leader(struct ctl *ctl, const char *name)
{
	struct paxosnl_leader leader;

	return !paxosnl_leader_get(ctl->nl, name, &leader) && leader.node;
}

static uint32_t time_left(const struct move *m)
{
	const uint64_t now = now_ms();

	return now < m->end ? (uint32_t)(m->end - now) : 0;
}

/* Without "local", only a host that is behind NAT already may lack its address. */
static int take_own(struct move *m, const struct paxosnl_address *address)
{
	struct group_spec *spec = &m->s.spec;
	const struct paxosnl_address before = spec->path.public_address;
	struct paxosnl_address local = spec->group.local;
	char text[ADDRESS_MAX];

	if (!m->local && address_equal(address, &before) &&
	    !address_is_gone(&local, spec->path.dev))
		return EXIT_DONE;
	spec->group.local = *address;
	spec->path.public_address.family = 0;
	if (m->local || !address_is_gone(address, spec->path.dev))
		return host_bind(&m->s, m->local);
	if (!before.family)
		return fail("this host is node %u, and lacks the address %s: if NAT translates that, add \"local ADDR\" with the private one",
			    spec->group.node, address_format(address, text));
	if (address_is_gone(&local, spec->path.dev) && host_bind(&m->s, NULL))
		return EXIT_USAGE;
	if (spec->path.public_address.family)
		memcpy(&local.v6, &spec->group.local.v6, sizeof(local.v6));
	if (local.port == before.port)
		local.port = address->port;
	spec->group.local = local;
	spec->path.public_address = *address;
	return EXIT_DONE;
}

/* Reads "N=HOST", or "HOST" for this node. */
static int take_host(struct move *m, const char *word, struct paxosnl_address *own)
{
	const size_t digits = strspn(word, "0123456789");
	const bool numbered = digits && word[digits] == '=';
	const uint32_t self = m->s.spec.group.node;
	struct paxosnl_address *address = own;
	uint64_t node = self;
	char number[8];

	snprintf(number, sizeof(number), "%.*s", (int)digits, word);
	if (numbered && (!number_parse(number, 1, PAXOS_NODE_MAX, &node) ||
			 (node != self && !m->s.member[node - 1].node)))
		return fail("invalid host \"%s\": this host knows no node %s in group \"%s\"", word,
			    number, m->name);
	if (m->named & node_bit((uint32_t)node))
		return fail("\"%s\" is a second address for node %u: write N=HOST for each node N",
			    word, (uint32_t)node);
	m->named |= node_bit((uint32_t)node);
	if (node != self)
		address = &m->s.member[node - 1].address;
	return host_resolve(word + (numbered ? digits + 1 : 0), address->family, address->port, "",
			    address);
}

static int check_hosts(const struct move *m)
{
	const struct stored *s = &m->s;
	char text[ADDRESS_MAX];
	uint32_t i, other;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		other = s->member[i].node ? host_node(s, &s->member[i].address) : i + 1;
		if (other != i + 1)
			return fail("the nodes %u and %u would both have the address %s: name the new address of each, as N=HOST",
				    other, i + 1, address_format(&s->member[i].address, text));
	}
	return host_check(s, m->named);
}

static int take_hosts(struct move *m, int count, char **words)
{
	const struct group_spec *spec = &m->s.spec;
	struct paxosnl_address own = *spec_address(spec);
	int i, rc = EXIT_DONE;

	for (i = 0; i < count && !rc; i++)
		rc = take_host(m, words[i], &own);
	if (rc)
		return rc;
	if (!(m->named & node_bit(spec->group.node)) && !spec->path.public_address.family &&
	    !m->local && address_is_gone(&own, spec->path.dev))
		return fail("this host has lost its address, too: add %u=HOST", spec->group.node);
	return host_check_one(&m->s, &own) ? : take_own(m, &own) ? : check_hosts(m);
}

/* While the group works, a member that answers has not moved yet, whatever the command says. */
static void keep_answering(struct move *m)
{
	struct paxosnl_member member;
	char text[ADDRESS_MAX];
	uint32_t node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		if (!(m->named & node_bit(node)) ||
		    paxosnl_member_get(m->ctl->nl, m->name, node, &member) ||
		    address_equal(&member.address, &m->s.member[node - 1].address) ||
		    !has_leader(m->ctl, m->name) || !cluster_answers(m->ctl, m->name, node))
			continue;
		note(m->ctl, "node %u answers at %s, and keeps that address until the command runs there",
		     node, address_format(&member.address, text));
		m->s.member[node - 1].address = member.address;
		m->named &= ~node_bit(node);
	}
}

static int fail_told(const struct move *m, uint32_t node, const struct move_answer *answer)
{
	const uint32_t self = m->s.spec.group.node;
	char own[ADDRESS_MAX], from[ADDRESS_MAX];

	address_format(spec_address(&m->s.spec), own);
	address_format(&answer->from, from);
	if (answer->result == MOVE_ELSEWHERE)
		fail("node %u sees this host at %s, not at %s: run \"paxosctl cluster move %s %s%s\"",
		     node, from, own, m->name, from,
		     m->s.spec.path.public_address.family ? "" : " local ADDR");
	else
		fail("node %u hears node %u at another address than %s: if this host is a copy of that one, run \"paxosctl cluster leave %s force\" here",
		     node, self, own, m->name);
	return EXIT_REFUSED;
}

/* The address at which another member hears a node is right, unlike one at which it is silent. */
static void take_heard(struct move *m, const struct move_answer *answer)
{
	struct paxosnl_member member;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (!answer->heard[i].family || !m->s.member[i].node ||
		    paxosnl_member_get(m->ctl->nl, m->name, i + 1, &member) ||
		    !member_is_silent(&member) || address_equal(&member.address, &answer->heard[i]))
			continue;
		member.group = m->name;
		member.address = answer->heard[i];
		if (paxosnl_member_set(m->ctl->nl, &member))
			continue;
		m->s.member[i].address = answer->heard[i];
		m->named |= node_bit(i + 1);
	}
}

/* A host behind NAT may have lost the address that the member and this node have for it. */
static bool is_seen_elsewhere(const struct move *m, const struct move_answer *answer)
{
	return m->named && m->s.spec.path.public_address.family &&
	       !address_equal(&answer->from, spec_address(&m->s.spec));
}

/* Tell each member once, unless it knows already. Sets @again if that may help. */
static int tell_round(struct move *m, struct store *st, uint64_t waited, bool *again)
{
	struct move_answer answer;
	uint32_t node;

	*again = false;
	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		if (!m->s.member[node - 1].node || m->told & node_bit(node))
			continue;
		if (ask_to_move(st, &m->s.member[node - 1].address, spec_address(&m->s.spec),
				&answer) || answer.result >= MOVE_TAKEN) {
			*again |= waited < ABSENT_MS;
		} else if (answer.result == MOVE_KNOWN && is_seen_elsewhere(m, &answer)) {
			answer.result = MOVE_ELSEWHERE;
			return fail_told(m, node, &answer);
		} else if (answer.result == MOVE_KNOWN) {
			m->told |= node_bit(node);
			take_heard(m, &answer);
		} else if (answer.result == MOVE_ANSWERS && waited < TWIN_MS) {
			*again = true;
		} else if (answer.result != MOVE_NO_MEMBER) {
			return fail_told(m, node, &answer);
		} else if (m->s.member[node - 1].role == PAXOS_ROLE_VOTER) {
			m->ignorant = node;
		}
	}
	return EXIT_DONE;
}

static int tell(struct move *m, bool once)
{
	const uint64_t begun = now_ms();
	struct store st;
	bool again;
	int rc;

	if (store_init(&st, m->ctl->nl, m->name))
		return fail_kernel(m->ctl->nl, "group \"%s\"", m->name);
	if (!st.group.has_identity)
		return EXIT_DONE;
	while (!(rc = tell_round(m, &st, now_ms() - begun, &again)) && again && !once)
		poll(NULL, 0, PAUSE_MS);
	if (rc || once || m->told || !m->ignorant)
		return rc;
	fail("node %u has no member %u: if this host was removed, run \"paxosctl cluster leave %s force\" here",
	     m->ignorant, m->s.spec.group.node, m->name);
	return EXIT_REFUSED;
}

/* With @marks, the kernel expects a change in the log even if it has the addresses already. */
static int set_own(struct move *m, bool marks)
{
	const struct group_spec *spec = &m->s.spec;
	const struct paxosnl_group change = {
		.name = m->name, .local = spec->group.local, .force = true,
	};
	struct paxosnl_path path = { .size = sizeof(path) };
	struct group_spec have = { .path = path };

	if (paxosnl_group_get(m->ctl->nl, m->name, &have.group))
		return fail_kernel(m->ctl->nl, "group \"%s\"", m->name);
	paxosnl_group_path(m->ctl->nl, &have.path);
	if (!marks && address_equal(&have.group.local, &change.local) &&
	    address_equal(spec_address(&have), spec_address(spec)))
		return EXIT_DONE;
	if (have.path.public_address.family || spec->path.public_address.family)
		path.public_address = *spec_address(spec);
	path.has_dev = strcmp(have.path.dev, spec->path.dev);
	memcpy(path.dev, spec->path.dev, sizeof(path.dev));
	return group_request(m->ctl, &change, &path);
}

static int set_all(struct move *m)
{
	struct paxosnl_member *want = m->s.member, have;
	int rc = member_vacate(m->ctl, &m->s, m->named) ? : set_own(m, false);
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX && !rc; i++)
		if (m->named & node_bit(i + 1) &&
		    !paxosnl_member_get(m->ctl->nl, m->name, i + 1, &have) &&
		    !address_equal(&have.address, &want[i].address) &&
		    paxosnl_member_set(m->ctl->nl, &want[i]))
			rc = fail_kernel(m->ctl->nl, "cannot set member %u of \"%s\"", i + 1,
					 m->name);
	return rc;
}

/*
 * Store the addresses, and let the node use them. The start alone may not do that, because it
 * prefers a journal that is newer than the stored file.
 */
static int change_locked(struct move *m, int count, char **words)
{
	struct paxosnl_group group;
	struct paxosnl_path path;
	bool runs;
	int rc = stored_runs(m->ctl, m->name, &m->s, &runs);

	if (!rc && runs)
		rc = stored_start(m->ctl, m->name) ? : stored_update(m->ctl, m->name);
	rc = rc ? : stored_read(m->name, &m->s);
	if (rc)
		return rc;
	group = m->s.spec.group;
	path = m->s.spec.path;
	m->before = *spec_address(&m->s.spec);
	rc = take_hosts(m, count, words);
	if (!rc && runs && address_equal(&group.local, &m->s.spec.group.local) &&
	    strcmp(path.dev, m->s.spec.path.dev)) {
		fail("a running node cannot follow its address into another VRF: run \"paxosctl group stop %s\" first",
		     m->name);
		return EXIT_REFUSED;
	}
	if (!rc && runs)
		keep_answering(m);
	/* The members can check a public address before anything is changed. */
	if (!rc && runs && address_equal(&group.local, &m->s.spec.group.local))
		rc = tell(m, false);
	rc = rc ? : check_hosts(m) ? : stored_write(&m->s);
	if (rc)
		return rc;
	rc = (runs ? EXIT_DONE : stored_start(m->ctl, m->name)) ? : set_all(m);
	return rc ? : stored_update(m->ctl, m->name);
}

static int count_heard_cb(const struct paxosnl_member *member, void *count)
{
	*(uint32_t *)count += member->role == PAXOS_ROLE_VOTER && !member_is_silent(member) &&
			      !member->stranger;
	return 0;
}

static bool hears_quorum(const struct move *m)
{
	struct paxosnl_group group;
	uint32_t count = 0;

	if (paxosnl_member_dump(m->ctl->nl, m->name, count_heard_cb, &count) ||
	    paxosnl_group_get(m->ctl->nl, m->name, &group) || !group.has_identity)
		return false;
	count += group.role == PAXOS_ROLE_VOTER;
	return count >= group.quorum_1 && count >= group.quorum_2;
}

/* A member that has the new address answers within the time of one HELLO. */
static bool await_quorum(const struct move *m)
{
	const uint64_t end = now_ms() + SILENT_MS / 2;

	while (!hears_quorum(m)) {
		if (now_ms() >= end)
			return false;
		poll(NULL, 0, PAUSE_MS);
	}
	return true;
}

static void note_untold(const struct move *m)
{
	const uint32_t self = m->s.spec.group.node;
	char own[ADDRESS_MAX];
	uint32_t i;

	address_format(spec_address(&m->s.spec), own);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (m->s.member[i].node && !(m->told & node_bit(i + 1)))
			note(m->ctl, "node %u has not taken the address: if it does not find this host, run \"paxosctl cluster move %s %u=%s\" there",
			     i + 1, m->name, self, own);
}

/*
 * The change lists all voters with the addresses that this node has for them, so it also serves
 * those that had no quorum when they moved. A learner needs a change of its own. The node catches
 * up first: it must know its present role, and old changes may have replaced addresses.
 */
static int record(struct move *m)
{
	struct paxosnl_member member;
	struct paxosnl_group group;
	uint32_t node;
	int rc = cluster_await(m->ctl, m->name, false, time_left(m)) ? : set_all(m) ? :
		 set_own(m, true);

	if (rc)
		return rc;
	if (paxosnl_group_get(m->ctl->nl, m->name, &group))
		return fail_kernel(m->ctl->nl, "group \"%s\"", m->name);
	if (group.moving)
		rc = voters_record_move(m->ctl, m->name, time_left(m));
	else
		rc = quorum_await_known(m->ctl, m->name, m->end);
	for (node = 1; node <= PAXOS_NODE_MAX && !rc; node++)
		if (m->named & node_bit(node) &&
		    !paxosnl_member_get(m->ctl->nl, m->name, node, &member) &&
		    member.role == PAXOS_ROLE_LEARNER && !member_is_silent(&member) &&
		    !m->ctl->nl->member_leaves)
			rc = voters_introduce(m->ctl, m->name, node, time_left(m));
	while (!rc && time_left(m) && !paxosnl_group_get(m->ctl->nl, m->name, &group) &&
	       group.moving)
		poll(NULL, 0, PAUSE_MS);
	return rc;
}

/* "group health" shows the service's failed start until the service has tried again. */
static void await_service(const struct move *m)
{
	const uint64_t end = now_ms() + ABSENT_MS;
	struct trouble_report r;

	while (service_pid() && report_read_trouble(m->name, TROUBLE_START, &r) && !r.ended &&
	       now_ms() < end)
		poll(NULL, 0, PAUSE_MS);
}

static int run(struct move *m, int count, char **words)
{
	const int lock = stored_lock(m->name);
	struct print *p = &m->ctl->print;
	bool works;
	int rc = lock < 0 ? EXIT_USAGE : change_locked(m, count, words), saved;

	stored_unlock(lock);
	if (rc)
		return rc;
	rc = tell(m, false);
	if (!rc)
		note_untold(m);
	/* The node may work with a refused public address, and would write that to the log. */
	if (rc && m->s.spec.path.public_address.family) {
		m->s.spec.path.public_address = m->before;
		set_own(m, false);
	}
	works = !rc && await_quorum(m);
	if (works)
		rc = record(m);
	saved = stored_update(m->ctl, m->name);
	if (rc || saved)
		return rc ? : saved;
	await_service(m);
	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", m->name);
	print_number(p, "node", "node", m->s.spec.group.node);
	print_address(p, "addr", "at", spec_address(&m->s.spec));
	print_string(p, "state", "is", works ? "moved" : "waiting");
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

int cluster_move(struct ctl *ctl, int argc, char **argv)
{
	uint32_t timeout = CLUSTER_TIMEOUT;
	struct move m = { .ctl = ctl };
	struct arg args[] = {
		{ "local", ARG_TEXT, &m.local, false, 1, ADDRESS_MAX },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	int rc = args_group(&argc, &argv, &m.name), count;

	if (rc)
		return rc;
	count = host_count(argc, argv, args, ARRAY_SIZE(args));
	rc = args_parse(argc - count, argv + count, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	if (!count)
		return fail("the host is missing, try \"%s\"", ctl_help());
	if (!stored_are_for_here(ctl) || !stored_exists(m.name))
		return fail("group \"%s\" is not stored here: for a group that was set up by hand, use \"paxosctl group set %s local ADDR force\"",
			    m.name, m.name);
	m.end = now_ms() + timeout;
	rc = ctl_open(ctl) ? : run(&m, count, argv);
	explicit_bzero(&m.s, sizeof(m.s));
	return rc;
}

/* An old group file may have given the node a public address that it has lost since. */
int cluster_check_public(struct ctl *ctl, const char *name)
{
	struct move m = { .ctl = ctl, .name = name };
	const int rc = stored_read_keyless(name, &m.s);

	return rc || !m.s.spec.path.public_address.family ? rc : tell(&m, true);
}
