// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster: set up a group with one command on each host. This file has the commands that
 * run at a member of the group.
 */
#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cluster.h"
#include "config/host.h"
#include "group/group.h"
#include "invitation.h"
#include "peer/census.h"
#include "trim/trim.h"

/* Read the running group. Only a node that has the log knows the hosts. */
static int read_group(struct ctl *ctl, const char *name, struct stored *s)
{
	struct paxosnl_group group;
	const int rc = paxosnl_group_get(ctl->nl, name, &group);

	if (rc == -ENOENT && stored_are_for_here(ctl) && stored_exists(name)) {
		fail("group \"%s\" is stored here, but does not run: run the command on a host that votes",
		     name);
		return EXIT_REFUSED;
	}
	if (rc)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group.state == PAXOS_STATE_VOTING ||
	    (group.state == PAXOS_STATE_LEARNING && !group_is_removed(ctl->nl, &group)))
		return stored_from_kernel(ctl, name, s);
	fail("this host does not vote in group \"%s\": run the command on one that does", name);
	return EXIT_REFUSED;
}

static int resolve(const struct stored *s, const char *host, struct paxosnl_address *address)
{
	return host_resolve(host, s->spec.group.local.family, spec_address(&s->spec)->port, "",
			    address);
}

/* Reads "NAME HOST", and the keywords. */
static int begin_with_host(struct ctl *ctl, int argc, char **argv, const char **name,
			   const char **host, struct arg *args, size_t count)
{
	const int rc = args_group(&argc, &argv, name);

	if (rc)
		return rc;
	if (!argc)
		return fail("the host is missing, try \"%s\"", ctl_help());
	*host = *argv;
	if (**host == '-')
		return args_none(argc, argv);
	return args_parse(argc - 1, argv + 1, args, count) ? : ctl_open(ctl);
}

static void print_result(struct ctl *ctl, const char *name, uint32_t node, const char *state,
			 const char *path)
{
	struct print *p = &ctl->print;

	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", name);
	if (state) {
		print_number(p, "node", "node", node);
		print_string(p, "state", "is", state);
	}
	if (path)
		file_print(p, path);
	print_end(p);
	print_list_end(p);
}

/*
 * Get the node that has @address, or else a free id, preferably above all others; 0 = none. Ask the
 * kernel, because @s lacks a removed voter that still holds its id.
 */
static uint32_t node_for(struct ctl *ctl, const struct stored *s,
			 const struct paxosnl_address *address)
{
	struct paxosnl_member member;
	uint32_t node, found = 0;
	bool settled = false;

	if (address_equal(spec_address(&s->spec), address))
		return s->spec.group.node;
	for (node = PAXOS_NODE_MAX; node; node--) {
		if (!paxosnl_member_get(ctl->nl, s->spec.name, node, &member)) {
			if (address_equal(&member.address, address))
				return node;
			settled = found;
		} else if (node == s->spec.group.node) {
			settled = found;
		} else if (!settled) {
			found = node;
		}
	}
	return found;
}

/*
 * Does a HELLO of this group come from now on? An earlier one may be from a host that has just
 * left.
 */
bool cluster_answers(struct ctl *ctl, const char *name, uint32_t node)
{
	const struct timespec pause = { 0, 100000000 };
	const uint64_t start = now_ms();
	struct paxosnl_member member;

	while (!paxosnl_member_get(ctl->nl, name, node, &member) && !member_is_silent(&member)) {
		if (member.heard + 100 < now_ms() - start)
			return !member.stranger;
		nanosleep(&pause, NULL);
	}
	return false;
}

/* Both "add" and "remove" wait for a quorum, so say at once that there is none. */
static void note_no_quorum(struct ctl *ctl, const char *name)
{
	struct census c = { ctl->nl, name };
	const struct margin_facts *f = &c.facts;

	if (!census_look(&c) && nodes_count(f->present.nodes & f->up) < margin_quorum(&f->present))
		note(ctl, "too few voters are up for a change: restore the quorum first; \"paxosctl cluster status %s\" says how, and when to recover the group instead",
		     name);
}

/* Choose the node for the address of @member, and add it to @s unless it @votes already. */
static int place_host(struct ctl *ctl, struct stored *s, const char *host,
		      struct paxosnl_member *member, bool *votes)
{
	member->node = node_for(ctl, s, &member->address);
	if (!member->node)
		return fail("group \"%s\" has %d nodes already", member->group, PAXOS_NODE_MAX);
	*votes = voters_include(ctl, member->group, member->node);
	if (*votes)
		return EXIT_DONE;
	if (member->node == s->spec.group.node)
		return fail("this host is the learner %s: run the command on a voter", host);
	s->member[member->node - 1] = *member;
	return host_check(s, nodes_only(member->node)) ? EXIT_REFUSED : EXIT_DONE;
}

/* Make all members know a host as a learner. A file that cannot be written changes nothing. */
static int invite(struct ctl *ctl, const char *host, struct paxosnl_member *member,
		  char path[PATH_MAX], bool promote, uint32_t timeout)
{
	const uint64_t end = now_ms() + timeout;
	struct invitation_start start;
	bool votes, won = false;
	struct stored s;
	int rc;

	note_no_quorum(ctl, member->group);
	for (;;) {
		rc = invitation_begin(ctl, member->group, end, &start) ? :
		     read_group(ctl, member->group, &s) ? :
		     place_host(ctl, &s, host, member, &votes) ? :
		     file_export(&s, path, promote && !votes ? member->node : 0) ? :
		     invitation_record(ctl, &start, member, end, &won);
		if (rc || won)
			return rc;
		note(ctl, "another host was invited as node %u first", member->node);
		unlink(path);
	}
}

/* A host that has joined already waits for no further command. */
static int promote_if_joined(struct ctl *ctl, const char *name, uint32_t node, uint32_t timeout)
{
	if (voters_include(ctl, name, node) || !cluster_answers(ctl, name, node))
		return EXIT_DONE;
	note(ctl, "waiting for node %u to catch up and vote", node);
	return voters_change(ctl, name, node, PAXOS_ROLE_VOTER, timeout);
}

static void note_absence(struct ctl *ctl, const char *name, uint32_t node)
{
	struct paxosnl_member member;

	if (paxosnl_member_get(ctl->nl, name, node, &member))
		return;
	if (member_is_silent(&member) && member.role == PAXOS_ROLE_VOTER)
		note(ctl, "node %u is a voter already, but does not answer: if it has lost its disk, run \"paxosctl cluster join FILE\" there",
		     node);
	else if (member.stranger && !member_is_silent(&member))
		note(ctl, "node %u has another group with this id, and cannot join yet: on that host, \"paxosctl backup save %s FILE stale\" keeps its values, and \"paxosctl cluster leave %s force\" destroys it",
		     node, name, name);
}

static int cluster_add(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member = { .role = PAXOS_ROLE_LEARNER };
	uint32_t timeout = CLUSTER_TIMEOUT;
	char path[PATH_MAX] = "";
	const char *host = NULL;
	bool learner = false;
	struct arg args[] = {
		{ "file", ARG_PATH, path },
		{ "learner", ARG_FLAG, &learner },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	struct stored s;
	bool votes = false;
	int rc;

	rc = begin_with_host(ctl, argc, argv, &member.group, &host, args, ARRAY_SIZE(args)) ? :
	     read_group(ctl, member.group, &s) ? : resolve(&s, host, &member.address) ? :
	     place_host(ctl, &s, host, &member, &votes);
	if (rc)
		return rc;
	if (votes) {
		rc = file_export(&s, path, 0) ? :
		     quorum_await_known(ctl, member.group, now_ms() + timeout);
	} else {
		rc = invite(ctl, host, &member, path, !learner, timeout);
		if (!rc && !learner)
			rc = promote_if_joined(ctl, member.group, member.node, timeout);
		rc = rc ? : stored_update(ctl, member.group);
	}
	if (rc)
		return rc;
	note_absence(ctl, member.group, member.node);
	print_result(ctl, member.group, member.node,
		     voters_include(ctl, member.group, member.node) ? "voting" : "invited", path);
	return EXIT_DONE;
}

static int cluster_export(struct ctl *ctl, int argc, char **argv)
{
	char path[PATH_MAX] = "";
	struct arg args[] = {
		{ "file", ARG_PATH, path },
	};
	const char *name;
	struct stored s;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args)) ? :
	     read_group(ctl, name, &s) ? : file_export(&s, path, 0);
	if (!rc)
		print_result(ctl, name, 0, NULL, path);
	return rc;
}

/* After a typing error, a dead voter must not stay unnoticed. */
static int refuse_unknown(const struct stored *s, const char *host,
			  const struct paxosnl_address *address)
{
	char text[ADDRESS_MAX];
	uint32_t i;

	fail("nothing is removed, because no member of \"%s\" has the %s %s",
	     s->spec.name, address->family ? "address" : "node id",
	     address->family ? address_format(address, text) : host);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (i + 1 == s->spec.group.node || s->member[i].node)
			fail("node %u is %s", i + 1,
			     address_format(s->member[i].node ? &s->member[i].address :
								spec_address(&s->spec), text));
	return EXIT_REFUSED;
}

/* The kernel lists a removed voter until a quorum knows of its removal. Returns 0 for no node. */
static uint32_t listed_node(struct ctl *ctl, const char *name,
			    const struct paxosnl_address *address)
{
	struct paxosnl_member member;
	uint32_t node;

	for (node = PAXOS_NODE_MAX; node; node--)
		if (!paxosnl_member_get(ctl->nl, name, node, &member) &&
		    address_equal(&member.address, address))
			break;
	return node;
}

/* Like resolve(), but @host may be a node id. If no node has that id, the family is 0. */
static int resolve_member(struct ctl *ctl, const struct stored *s, const char *host,
			  struct paxosnl_address *address)
{
	struct paxosnl_member member;
	uint64_t node;
	int error;

	if (!*host || host[strspn(host, "0123456789")])
		return resolve(s, host, address);
	if (!number_parse(host, 1, PAXOS_NODE_MAX, &node))
		return fail("invalid node id \"%s\": expected 1 to %d", host, PAXOS_NODE_MAX);
	if (node == s->spec.group.node) {
		*address = *spec_address(&s->spec);
		return EXIT_DONE;
	}
	error = paxosnl_member_get(ctl->nl, s->spec.name, (uint32_t)node, &member);
	if (error && error != -ENOENT)
		return fail_kernel(ctl->nl, "member %s of \"%s\"", host, s->spec.name);
	*address = error ? (struct paxosnl_address){ .family = 0 } : member.address;
	return EXIT_DONE;
}

static int request_removal(struct ctl *ctl, const struct stored *s, uint32_t node, uint32_t timeout,
			   bool force)
{
	const char *name = s->spec.name;
	int rc;

	if (voters_include(ctl, name, node)) {
		note_no_quorum(ctl, name);
		note(ctl, "waiting for the voters to remove node %u", node);
		return voters_remove(ctl, name, node, timeout, force);
	}
	if (node == s->spec.group.node || !s->member[node - 1].node)
		return quorum_await_known(ctl, name, now_ms() + timeout);
	rc = force ? EXIT_DONE : copies_allow_removal(ctl, name, node);
	if (rc)
		return rc;
	note(ctl, "node %u is no voter: repeat this on each host whose \"member show\" lists it",
	     node);
	return member_remove(ctl, name, node, timeout);
}

/* The host is recorded first, because the removal may take effect after an interruption. */
static int remove_node(struct ctl *ctl, const struct stored *s, uint32_t node,
		       const struct paxosnl_address *address, uint32_t timeout, bool force)
{
	int rc;

	former_record(s, node, address);
	rc = request_removal(ctl, s, node, timeout, force);
	if (rc == EXIT_REFUSED)
		former_record(s, node, &(struct paxosnl_address){ .family = 0 });
	return rc;
}

/* A removed node may repeat its own removal, so the hosts are not read by read_group(). */
static int cluster_remove(struct ctl *ctl, int argc, char **argv)
{
	uint32_t timeout = CLUSTER_TIMEOUT, node;
	const char *name = NULL, *host = NULL;
	struct paxosnl_address address;
	bool force = false;
	struct arg args[] = {
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, &force },
	};
	struct paxosnl_group group;
	struct stored s;
	int rc;

	rc = begin_with_host(ctl, argc, argv, &name, &host, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	if (!paxosnl_group_get(ctl->nl, name, &group) && group_is_removed(ctl->nl, &group))
		rc = stored_from_kernel(ctl, name, &s);
	else
		rc = read_group(ctl, name, &s);
	rc = rc ? : resolve_member(ctl, &s, host, &address);
	if (rc)
		return rc;
	node = host_node(&s, &address) ? : listed_node(ctl, name, &address);
	if (node) {
		rc = remove_node(ctl, &s, node, &address, timeout, force);
	} else {
		/* The command is repeated, or mistyped. Another host may have that id by now. */
		node = former_find(&s, host, &address);
		rc = node ? quorum_await_known(ctl, name, now_ms() + timeout) :
			    refuse_unknown(&s, host, &address);
	}
	rc = rc ? : stored_update(ctl, name);
	if (!rc)
		print_result(ctl, name, node, "removed", NULL);
	return rc;
}

static const struct command commands[] = {
	{ "status", cluster_status,
	  "status [ NAME [ skip-alarms ] ]\n"
	  "       Show all hosts, their faults with remedies, and how many voters may still fail.\n"
	  "       The exit status is 2 if a host has a fault." },
	{ "create", cluster_create,
	  "create NAME HOST... [ file FILE ] [ id N ] [ log-size N ] [ trim POLICY ]\n"
	  "                        [ window N ] [ window-bytes N ] [ fast ] [ quorum fast N ]\n"
	  "                        [ quorum 1 N ] [ quorum 2 N ] [ dscp N ] [ fwmark N ]\n"
	  "                        [ heartbeat MS ] [ timeout MIN MAX ] [ manual-return ] [ plaintext ]\n"
	  "                        [ scrub { MS | off } ]\n"
	  "       Write the file NAME.cluster, with a new key. HOST is a name or an address,\n"
	  "       perhaps with :PORT. Copy the file to each host for \"cluster join\".\n"
	  "       plaintext: authenticate the traffic with the key, but do not encrypt it." },
	{ "join", cluster_join,
	  "join { FILE | NAME } [ journal PATH ] [ replace [ overwrite ] [ winner N ] ]\n"
	  "                        [ node N [ local ADDR ] ] [ wait ] [ alone ] [ timeout MS ] [ force ]\n"
	  "       Make a journal, store the configuration, and enable the service. A new group\n"
	  "       starts when its last host joins. NAME is enough on a host that has the group.\n"
	  "       journal: the place of a new journal, or the new name of this host's device.\n"
	  "       replace: give up this host's journal for an empty one. A file is kept under\n"
	  "       another name. overwrite: a device may be erased for that.\n"
	  "       force: with \"journal PATH replace\", do not check the other voters.\n"
	  "       winner: the logs have diverged; give up the snapshots too, for node N's log.\n"
	  "       wait: wait for the other hosts of a new group. alone: found a group of one.\n"
	  "       node: this host's node; needed if the file has its public address behind NAT." },
	{ "add", cluster_add,
	  "add NAME HOST [ learner ] [ file FILE ] [ timeout MS ]\n"
	  "       Invite a host, and write the file for \"cluster join\" on that host." },
	{ "export", cluster_export,
	  "export NAME [ file FILE ]\n"
	  "       Write the file for \"cluster join\" on a host that has lost its disk." },
	{ "move", cluster_move,
	  "move NAME [N=]HOST... [ local ADDR ] [ timeout MS ]\n"
	  "       Run this on each host that has a new address. HOST is that address, and N=HOST\n"
	  "       that of node N. local: this host's private address, if NAT translates HOST." },
	{ "remove", cluster_remove,
	  "remove NAME { HOST | N } [ timeout MS ] [ force ]\n"
	  "       Take a host, or node N, out of the group. Then run \"cluster leave\" on that host.\n"
	  "       force: even if only that host has an application's state or some entries,\n"
	  "       or if the group would have to wait for a late voter." },
	{ "leave", cluster_leave,
	  "leave NAME [ force ]\n"
	  "       Delete the group on this host, with its journal, its snapshots and its key.\n"
	  "       force: check nothing, even if this host votes or has the last copy." },
};

int do_cluster(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "cluster", commands, ARRAY_SIZE(commands), argc, argv);
}
