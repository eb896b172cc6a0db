// SPDX-License-Identifier: GPL-2.0
/*
 * Adds a group to the kernel, changes it, and resumes it from a stored configuration.
 */
#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "stored.h"
#include "util/progress.h"

#define ADDRESS_TRIES	50	/* each takes a tenth of a second */

/*
 * When this host gets a new IPv6 address, Linux checks for about a second that no other host has
 * the same address. During that check the module cannot bind its socket to the address, so repeat
 * the request.
 */
static int group_try(struct ctl *ctl,
		     int (*request)(struct paxosnl *nl, const struct paxosnl_group *group,
				    const struct paxosnl_path *path),
		     const struct paxosnl_group *group, const struct paxosnl_path *path)
{
	const struct timespec pause = { 0, 100000000 };
	int tries = ADDRESS_TRIES, rc;

	while ((rc = request(ctl->nl, group, path)) == -EAGAIN && --tries)
		nanosleep(&pause, NULL);
	return rc;
}

/**
 * group_create - add a group, without waiting for its journal
 * @ctl: the context
 * @spec: the group, from group_parse()
 *
 * Return: an exit code.
 */
int group_create(struct ctl *ctl, struct group_spec *spec)
{
	struct paxosnl_group *group = &spec->group;
	int rc = group->journal_file ? journal_for_group(group) : EXIT_DONE;
	char local[ADDRESS_MAX];
	int error;

	if (rc)
		return rc;
	error = group_try(ctl, paxosnl_group_new_path, group, &spec->path);
	if (error)
		rc = fail_kernel(ctl->nl, "cannot add group \"%s\" at %s", group->name,
				 address_format(&group->local, local));
	if (error == -EOPNOTSUPP && strstr(ctl->nl->error, "chacha20poly1305"))
		fail("to do without encryption, add \"plaintext\" to \"cluster create\", \"group add\" or \"backup restore\"; for a running group, run \"paxosctl group set NAME encrypt off\" on each host, and export a new file");
	if (group->journal_file)
		close(group->journal_fd);
	return rc;
}

/**
 * group_wait - wait until a group has left a state
 * @ctl: the context
 * @name: name of the group
 * @state: the state
 * @group: set to the group
 *
 * There is no timeout, so @state must be a state in which the node waits only for its own disk.
 * That is true of PAXOS_STATE_READING. It is also true of PAXOS_STATE_STARTING if this node is the
 * only voter.
 *
 * Return: an exit code, EXIT_REFUSED if the journal has failed.
 */
int group_wait(struct ctl *ctl, const char *name, uint32_t state, struct paxosnl_group *group)
{
	const struct timespec pause = { 0, 10000000 };
	int error;

	while (!(error = paxosnl_group_get(ctl->nl, name, group)) && group->state == state) {
		progress_show(state == PAXOS_STATE_READING ? "reading the journal" :
			      "starting the group", 0, 0, NULL);
		nanosleep(&pause, NULL);
	}
	progress_end();
	if (error)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group->state != PAXOS_STATE_FAILED)
		return EXIT_DONE;
	if (group_cause(ctl->nl, group) == PAXOS_CAUSE_JOURNAL_BAD && stored_exists(name)) {
		fail("group \"%s\" is in state \"failed\": %s, with \"paxosctl cluster join %s replace\"",
		     name, group->why, name);
		return EXIT_REFUSED;
	}
	fail("group \"%s\" is in state \"failed\": %s; run \"paxosctl group stop %s\", mend the cause, and %s",
	     name, group->why ? : "see the kernel's log", name,
	     stored_exists(name) ? "run \"paxosctl service reload\"" : "add the group again");
	return EXIT_REFUSED;
}

bool group_has_changes(const struct paxosnl_group *group, const struct paxosnl_path *path)
{
	return group->log_size || group->heartbeat || group->timeout_min || group->key ||
	       group->local.family || group->trim_policy || path->has_dscp || path->has_fwmark ||
	       path->has_encrypt || path->scrub;
}

/* Sends the request of group_change() to the kernel. */
int group_request(struct ctl *ctl, const struct paxosnl_group *group,
		  const struct paxosnl_path *path)
{
	if (group_try(ctl, paxosnl_group_set_path, group, path))
		return fail_kernel(ctl->nl, "cannot set group \"%s\"", group->name);
	return EXIT_DONE;
}

/**
 * struct resumed - what a node knows right after it has read its journal
 * @group: the group, read after @member
 * @member: its members, at index N - 1 for node N; node id 0 = no member
 * @count: number of members
 * @ran: the group was running already
 */
struct resumed {
	struct paxosnl_group group;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	uint32_t count;
	bool ran;
};

static int resume_note_member(const struct paxosnl_member *member, void *data)
{
	struct resumed *r = data;

	r->member[member->node - 1] = *member;
	r->count++;
	return 0;
}

static bool resume_is_outdated(const struct stored *s, const struct resumed *r)
{
	return r->count && r->group.has_identity && r->group.membership > s->membership;
}

/* Do the addresses of the configuration replace those of the journal? */
static bool resume_sets_addresses(const struct stored *s, const struct resumed *r)
{
	return !r->ran && !resume_is_outdated(s, r) && r->group.next_membership <= s->pending &&
	       r->group.store == PAXOS_STORE_JOURNAL;
}

/*
 * A power cut may fall between a change and the writing of the configuration. The journal then has
 * a later membership. Do not bring back the voters or the addresses that this one has replaced.
 * But no entry has the address of a recovered group's first voter. So if the journal names no
 * member, the node needs those of the configuration to reach the group.
 *
 * A change that is still pending has replaced the addresses too. But the voters that it removes are
 * needed until it takes effect.
 *
 * The node catches up meanwhile, and may learn a new address. So compare only with @r.
 */
static int resume_member(struct ctl *ctl, const struct stored *s, const struct resumed *r,
			 struct paxosnl_member want)
{
	const struct paxosnl_member *have = &r->member[want.node - 1];

	if (!have->node)
		return resume_is_outdated(s, r) && want.role == PAXOS_ROLE_VOTER ? EXIT_DONE :
		       member_put(ctl, &want, CHANGE_TIMEOUT);
	if (!resume_sets_addresses(s, r) || address_equal(&have->address, &want.address) ||
	    !paxosnl_member_set(ctl->nl, &want))
		return EXIT_DONE;
	return fail_kernel(ctl->nl, "cannot set member %u of \"%s\"", want.node, want.group);
}

static int resume_members(struct ctl *ctl, const struct stored *s, const struct resumed *r,
			  uint32_t role)
{
	int rc = EXIT_DONE;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX && !rc; i++)
		if (s->member[i].node && s->member[i].role == role)
			rc = resume_member(ctl, s, r, s->member[i]);
	return rc;
}

/**
 * group_resume - add the group and the members that the kernel lacks, and change no voter
 * @ctl: the context
 * @s: the configuration
 *
 * Return: an exit code.
 */
int group_resume(struct ctl *ctl, struct stored *s)
{
	const char *name = s->spec.name;
	struct resumed r = { .count = 0 };
	json_t *added = ctl->added;
	int rc;

	r.ran = paxosnl_group_get(ctl->nl, name, &r.group) != -ENOENT;
	rc = r.ran ? EXIT_DONE : group_create(ctl, &s->spec);
	rc = rc ? : group_wait(ctl, name, PAXOS_STATE_READING, &r.group);
	if (rc)
		return rc;
	if (paxosnl_member_dump(ctl->nl, name, resume_note_member, &r) ||
	    paxosnl_group_get(ctl->nl, name, &r.group))
		return fail_kernel(ctl->nl, "members of \"%s\"", name);
	rc = resume_sets_addresses(s, &r) ? member_vacate(ctl, s, UINT64_MAX) : EXIT_DONE;
	if (rc)
		return rc;
	ctl->added = json_pack("{sb}", name, true);
	rc = ctl->added ? EXIT_DONE : fail("out of memory");
	rc = rc ? : resume_members(ctl, s, &r, PAXOS_ROLE_VOTER);
	rc = rc ? : resume_members(ctl, s, &r, PAXOS_ROLE_LEARNER);
	json_decref(ctl->added);
	ctl->added = added;
	return rc;
}
