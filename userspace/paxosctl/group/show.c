// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group show: print groups as text, as JSON or as a batch file.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "group.h"
#include "netlink/nl.h"
#include "peer/census.h"
#include "util/report.h"

/*
 * Would this node lose useful votes if its group were deleted? That can happen only to a volatile
 * node in the state "voting". If @group->why is set, the node's votes are useless anyway, for
 * example because the group can never decide anything again.
 */
bool group_would_lose_votes(const struct paxosnl_group *group)
{
	return !group->why && group->state == PAXOS_STATE_VOTING &&
	       group->store == PAXOS_STORE_VOLATILE;
}

/*
 * Says how many voters may still fail, which voters are silent, and whether too few are left to
 * decide anything.
 */
static void group_print_missing(struct print *p, const struct paxosnl_group *group,
				const struct group_voters *voters)
{
	const int may_fail = margin_count(&voters->facts).may_fail;
	const uint64_t silent = voters->silent;

	if (group->state != PAXOS_STATE_CONFIGURED && may_fail >= 0) {
		print_break(p);
		print_number(p, "may-fail", !may_fail && group->voters > 1 ?
			     "NO MORE VOTER MAY FAIL: voters that may fail" :
			     "voters that may still fail", (uint64_t)may_fail);
		/* No HELLO tells of a member's probe. */
		print_text(p, ", in this host's view");
	}
	if (silent)
		print_break(p);
	print_nodes(p, "silent", may_fail < 0 ?
		    "no quorum, nothing can be decided now: no message from voter node" :
		    "no message from voter node", silent);
}

static void group_print_trimming(struct print *p, const struct paxosnl_group *group)
{
	if (p->json || group->trim_policy > PAXOS_TRIM_MANUAL) {
		print_break(p);
		print_string(p, "trim-policy", "trim",
			     paxosnl_trim_policy_name(group->trim_policy));
	}
	if (group->trim_policy == PAXOS_TRIM_KEEP)
		print_number(p, "keep", NULL, group->keep);
	if (group->needs_snapshot)
		print_break(p);
	print_bool(p, "needs-snapshot", NEEDS_SNAPSHOT, group->needs_snapshot);
}

static void group_print_kept(struct print *p, const struct paxosnl *nl,
			     const struct paxosnl_group *group)
{
	struct kept_summary s;

	if (!summary_read(nl, group, &s) || (!p->json && !s.bytes && s.limit == KEPT_SIZE_DEFAULT))
		return;
	print_break(p);
	print_number(p, "kept-size", "kept-size", s.setting);
	if (p->json || s.limit < s.setting)
		print_number(p, "kept-limit", ", the disk allows", s.limit);
	print_number(p, "kept-used", ", kept-used", s.bytes);
	print_number(p, "kept-from", "bytes, from instance", s.oldest);
	print_bool(p, "kept-full", "(appends are refused)", s.verdict);
}

static void group_print_scrub(struct print *p, const struct paxosnl *nl)
{
	const uint32_t interval = path_scrub_interval(&nl->path);

	print_break(p);
	if (!interval && !p->json) {
		print_text(p, "scrub off");
		return;
	}
	print_number(p, "scrub", "scrub every", interval);
	print_text(p, "ms");
}

static void group_print_journal(struct print *p, const struct paxosnl_group *group)
{
	if (group->store != PAXOS_STORE_JOURNAL)
		return;
	print_break(p);
	print_text(p, "journal");
	if (group->journal_file)
		print_string(p, "journal-file", NULL, group->journal_file);
	if (!group->journal_size)
		return;
	print_number(p, "journal-size", "size", group->journal_size);
	print_number(p, "saved", ", saved up to instance", group->saved);
	print_number(p, "boot", ", boot", group->boot);
	print_number(p, "write-time", ", last write took", group->write_time);
	print_text(p, "ms");
}

static void group_print_fast(struct print *p, const struct paxosnl_group *group)
{
	if (group->fast)
		print_break(p);
	print_bool(p, "fast", "fast rounds on", group->fast);
	if (!group->fast)
		return;
	print_number(p, "quorum-fast", ", fast quorum", group->quorum_fast);
	if (group->has_identity)
		print_string(p, "ballot-kind", ", the current ballot is",
			     group->fast_ballot ? "fast" : "classic");
}

static void group_print_path(struct print *p, const struct paxosnl *nl)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	char mark[16];

	paxosnl_group_path(nl, &path);
	if (path.public_address.family)
		print_address(p, "public", "public", &path.public_address);
	if (*path.dev)
		print_string(p, "dev", "dev", path.dev);
	if (p->json || path.dscp)
		print_number(p, "dscp", "dscp", path.dscp);
	snprintf(mark, sizeof(mark), "%#x", path.fwmark);
	if (p->json)
		print_number(p, "fwmark", NULL, path.fwmark);
	else if (path.fwmark)
		print_string(p, NULL, "fwmark", mark);
}

static void group_print_encryption(struct print *p, const struct paxosnl *nl,
				   const struct paxosnl_group *group)
{
	const bool complete = encrypt_is_complete(nl, group);

	if (p->json || !complete)
		print_bool(p, "encrypt", "encrypt on", nl->path.encrypt);
	print_bool(p, "plaintext", "plaintext", path_is_plaintext(&nl->path));
	print_bool(p, "encrypted", ", traffic is encrypted", complete);
	print_nodes(p, "encrypt-missing", "but not known to be on at node", nl->encrypt_missing);
}

static void group_print_faults(struct print *p, const struct paxosnl *nl)
{
	static const char *const standings[] = {
		[PAXOS_STANDING_CONFIRMED] = "confirmed",
		[PAXOS_STANDING_UNCONFIRMED] = "unconfirmed",
		[PAXOS_STANDING_OUTVOTED] = "outvoted",
	};

	if (nl->faults & PAXOS_FAULT_EQUIVOCATION)
		print_break(p);
	print_bool(p, "equivocation", "a member has proposed two values at one ballot",
		   nl->faults & PAXOS_FAULT_EQUIVOCATION);
	if (nl->standing)
		print_break(p);
	print_bool(p, "diverged", "THE LOGS HAVE DIVERGED", nl->standing);
	if (!nl->standing || nl->standing >= ARRAY_SIZE(standings))
		return;
	print_number(p, "diverged-at", "at or below instance", nl->diverged_at);
	print_string(p, "standing", ", this node's log is", standings[nl->standing]);
	print_nodes(p, "matching", ", the same at node", nl->matching);
	print_nodes(p, "differing", ", another at node", nl->differing);
}

/**
 * group_print - print the fields of a group, between print_begin() and print_end()
 * @ctl: the context
 * @nl: the handle that has just delivered @group
 * @group: the group
 * @voters: its voters; NULL if not known
 */
void group_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_group *group,
		 const struct group_voters *voters)
{
	struct print *p = &ctl->print;
	bool more = p->json || ctl->statistics;

	print_string(p, "name", NULL, group->name);
	print_number(p, "id", "id", group->id);
	print_number(p, "node", "node", group->node);
	print_address(p, "local", "local", &group->local);
	group_print_path(p, nl);
	print_bool(p, "moving", "(moves to another address)", group->moving);
	print_string(p, "role", NULL, paxosnl_role_name(group->role));
	print_string(p, "store", NULL, paxosnl_store_name(group->store));
	print_string(p, "auth", "auth", paxosnl_auth_name(group->auth));
	print_string(p, "state", "state", paxosnl_state_name(group->state));
	if (group->key_file)
		print_string(p, "key-file", "key", group->key_file);
	print_nodes(p, "key-missing", group->auth == PAXOS_AUTH_KEY ?
		    "without this key: node" : "with a key: node", group->key_missing);
	group_print_encryption(p, nl, group);
	print_break(p);
	print_number(p, "voters", "voters", group->voters);
	print_number(p, "quorum-1", ", quorum of promises", group->quorum_1);
	print_number(p, "quorum-2", ", quorum of votes", group->quorum_2);
	print_number(p, "window", ", window", group->window);
	print_number(p, "window-bytes", ", window-bytes", group->window_bytes);
	print_number(p, "log-size", ", log-size", group->log_size);
	group_print_fast(p, group);
	print_break(p);
	print_number(p, "heartbeat", "heartbeat", group->heartbeat);
	print_number(p, "timeout-min", "ms, timeout", group->timeout_min);
	print_number(p, "timeout-max", "to", group->timeout_max);
	print_text(p, "ms");
	print_break(p);
	print_number(p, "prefix", "decided up to instance", group->prefix);
	print_number(p, "trim", ", trimmed up to", group->trim);
	print_hex64(p, "hash", ", hash", group->hash);
	print_number(p, "log-used", ", log-used", group->log_used);
	print_text(p, "bytes");
	print_bool(p, "log-filling",
		   group->trim_policy > PAXOS_TRIM_MANUAL ? "(three quarters full)" :
							    "(three quarters full: trim the log)",
		   group_filling(group));
	group_print_trimming(p, group);
	group_print_kept(p, nl, group);
	group_print_journal(p, group);
	group_print_scrub(p, nl);
	if (more) {
		print_break(p);
		if (group->has_incarnation)
			print_hex(p, "incarnation", "incarnation", group->incarnation,
				  sizeof(group->incarnation));
		if (group->has_identity)
			print_hex(p, "identity", "identity", group->identity,
				  sizeof(group->identity));
		if (group->state != PAXOS_STATE_CONFIGURED)
			print_number(p, "membership", "membership", group->membership);
		print_break(p);
		/* This field covers only a leader's phase 1, and no promise of Basic Paxos. */
		if (group->promised)
			print_ballot(p, "promised", "for all instances promised", group->promised);
		else
			print_text(p, "promises are per instance");
		print_ballot(p, "highest", ", highest ballot", group->highest);
	}
	if (voters)
		group_print_missing(p, group, voters);
	group_print_faults(p, nl);
	if (group->why) {
		print_break(p);
		print_string(p, "why", "this node cannot lead:", group->why);
	}
}

/**
 * struct group_list - the groups that are shown
 * @ctl: the context
 * @voters: an entry for each group that has members
 * @count: number of entries
 * @next: index where the next search begins; groups are looked up in the order of @voters
 * @shown: number of groups that were printed
 */
struct group_list {
	struct ctl *ctl;
	struct group_voters *voters;
	size_t count;
	size_t next;
	size_t shown;
};

static int group_member_cb(const struct paxosnl_member *member, void *data)
{
	struct group_list *list = data;
	struct group_voters *last = list->count ? &list->voters[list->count - 1] : NULL;

	if (!last || last->id != member->group_id) {
		last = realloc(list->voters, (list->count + 1) * sizeof(*last));
		if (!last)
			return -ENOMEM;
		list->voters = last;
		last += list->count++;
		*last = (struct group_voters){ .id = member->group_id };
	}
	if (member->role == PAXOS_ROLE_VOTER && member_is_silent(member))
		last->silent |= nodes_only(member->node);
	last->lag[member->node - 1] = member->lag;
	census_add_member(&last->facts, list->ctl->nl, member);
	return 0;
}

static const struct group_voters *group_find_voters(struct group_list *list, uint32_t id)
{
	static const struct group_voters none;
	size_t i;

	for (i = 0; i < list->count; i++) {
		const struct group_voters *voters =
			&list->voters[(list->next + i) % list->count];

		if (voters->id != id)
			continue;
		list->next += i + 1;
		return voters;
	}
	return &none;
}

/* The command waits for no voter. In a busy group, a member's lag tells more than its prefix. */
static void group_add_self(struct group_voters *voters, const struct paxosnl *nl,
			   const struct paxosnl_group *group)
{
	const struct disk_report disk = report_read_disk(group->name);
	struct margin_facts *f = &voters->facts;
	uint32_t i;

	for_each_index(i, f->up)
		if (f->log[i].prefix + voters->lag[i] < group->prefix)
			f->log[i].prefix = group->prefix - voters->lag[i];
	census_add_self(f, nl, group);
	if (disk.error || disk_report_hangs(&disk))
		f->bad_disk |= nodes_only(group->node);
	f->glance = true;
}

static int group_show_one(const struct paxosnl_group *group, void *data)
{
	struct group_list *list = data;
	struct group_voters voters = *group_find_voters(list, group->id);
	struct ctl *ctl = list->ctl;

	group_add_self(&voters, ctl->nl, group);
	print_begin(&ctl->print);
	if (ctl->all)
		print_string(&ctl->print, "netns", "netns", ctl->netns);
	group_print(ctl, ctl->nl, group, &voters);
	print_end(&ctl->print);
	list->shown++;
	return 0;
}

/* Prints the commands that add the group again, for use as a batch file. */
static int group_batch(struct ctl *ctl, const char *name)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group.auth == PAXOS_AUTH_KEY && !group.key_file)
		return fail("the path of the key file is not known, try \"paxosctl group set %s key FILE\"",
			    name);
	if (group.store == PAXOS_STORE_JOURNAL && !group.journal_size)
		return fail("group \"%s\" has no members, because it has not read its journal",
			    name);
	if (group.store == PAXOS_STORE_JOURNAL && !group.journal_file)
		return fail("the path of the journal of \"%s\" is not known", name);
	if (group_would_lose_votes(&group))
		fputs("# A voter that is deleted loses its votes. It votes again some seconds after it is added.\n",
		      ctl->print.file);
	paxosnl_group_path(ctl->nl, &path);
	group_omit_default_quorums(&group);
	group_batch_add(ctl->print.file, &group, &path);
	if (paxosnl_member_dump(ctl->nl, name, group_batch_member, ctl->print.file))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	return EXIT_DONE;
}

static int group_batch_all(struct ctl *ctl)
{
	json_t *names = json_array();
	int rc = EXIT_DONE;
	size_t i;

	if (group_names(ctl->nl, names))
		rc = fail_kernel(ctl->nl, "group show");
	warn_interrupted(ctl->nl);
	for (i = 0; i < json_array_size(names) && !rc; i++)
		rc = group_batch(ctl, json_string_value(json_array_get(names, i)));
	json_decref(names);
	return rc;
}

/* Prints one group, or all groups of the network namespace if @name is NULL. */
static int group_show_list(struct ctl *ctl, const char *name)
{
	struct group_list list = { .ctl = ctl };
	struct paxosnl_group group;
	int rc = EXIT_DONE;

	/* Read all members first, because a member dump cannot run inside a group dump. */
	if (paxosnl_member_dump(ctl->nl, name, group_member_cb, &list) ||
	    (name ? paxosnl_group_get(ctl->nl, name, &group) :
		    paxosnl_group_dump(ctl->nl, group_show_one, &list)))
		rc = name ? fail_kernel(ctl->nl, "group \"%s\"", name) :
			    fail_kernel(ctl->nl, "group show");
	else if (name)
		group_show_one(&group, &list);
	else
		warn_interrupted(ctl->nl);
	if (!rc && !list.shown && !ctl->all)
		note(ctl, "no groups in this network namespace, try \"paxosctl -a group show\"");
	free(list.voters);
	return rc;
}

static int group_show_netns(struct ctl *ctl)
{
	return group_show_list(ctl, NULL);
}

int group_show(struct ctl *ctl, int argc, char **argv)
{
	const char *name = NULL;
	bool batch = false;
	struct arg args[] = {
		{ "batch", ARG_FLAG, &batch },
	};
	int rc;

	rc = argc > 1 || (argc && strcmp(*argv, "batch")) ? args_group(&argc, &argv, &name) :
							    EXIT_DONE;
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && batch && ctl->print.json)
		rc = fail("\"batch\" prints no JSON, leave out -j");
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	if (batch)
		return name ? group_batch(ctl, name) : group_batch_all(ctl);

	print_list_begin(&ctl->print);
	rc = ctl->all ? netns_each(ctl, group_show_netns) : group_show_list(ctl, name);
	print_list_end(&ctl->print);
	return rc;
}

/* Returns the voters that have sent no HELLO for SILENT_MS, or 0 if the request fails. */
uint64_t group_silent_voters(struct ctl *ctl, const char *name)
{
	struct group_list list = { .ctl = ctl };
	uint64_t nodes = 0;

	if (!paxosnl_member_dump(ctl->nl, name, group_member_cb, &list) && list.count)
		nodes = list.voters->silent;
	free(list.voters);
	return nodes;
}
