// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group sync: change the groups on this host so that they match a file of "group add" and
 * "member add" commands. The whole file is parsed first, so nothing is changed if any line is
 * wrong.
 */
#include <errno.h>
#include <string.h>

#include "config/stored.h"
#include "group.h"
#include "util/secret.h"

/* Like group_compare(), for the group @name in a file. Fails if "group sync" would refuse it. */
int group_sync_compare(struct paxosnl *nl, const char *name, const char *path,
		       char differs[DIFFERS_MAX])
{
	struct stored *list;
	int rc = stored_read_list(path, &list, "the file is invalid");
	struct stored *w = stored_find(list, name);

	snprintf(differs, DIFFERS_MAX, "group add");
	if (!rc && w) {
		encrypt_if_marked(&w->spec);
		rc = group_compare(nl, &w->spec, w->member, differs);
	}
	stored_free_list(list);
	return rc;
}

/* Returns the keyword of a setting that differs, and cannot change while the group runs. */
static const char *sync_find_fixed(const struct group_spec *spec, const struct paxosnl_group *group)
{
	struct group_spec have = { .group = *group };

	/* After "group init", a log entry can change these two. */
	if (group->has_identity) {
		have.group.fast = spec->group.fast;
		have.group.role = spec->group.role;
	}
	return settings_compare(spec, &have, true);
}

/* @have is the group that the handle has delivered last. */
static int sync_settings(struct ctl *ctl, const struct group_spec *spec,
			 const struct paxosnl_group *have)
{
	const struct paxosnl_group *want = &spec->group;
	const bool moves = !address_equal(&want->local, &have->local);
	const struct paxosnl_group move = { .name = want->name, .local = want->local };
	const char *fixed = sync_find_fixed(spec, have);
	struct paxosnl_group change = *want;
	struct paxosnl_path marks = spec->path, dev = spec->path;
	struct paxosnl_path path = { .size = sizeof(path) };
	int rc = EXIT_DONE;

	paxosnl_group_path(ctl->nl, &path);
	if (!fixed && !moves && dev.has_dev && strcmp(dev.dev, path.dev))
		fixed = "dev";
	if (!fixed && dev.public_address.family &&
	    !address_equal(&dev.public_address, &path.public_address))
		fixed = "public";
	if (fixed) {
		fail("cannot change \"%s\" of group \"%s\" while it runs", fixed, want->name);
		return EXIT_REFUSED;
	}
	change.local.family = 0;
	marks.has_dev = false;
	marks.public_address.family = 0;
	dev.has_dscp = false;
	dev.has_fwmark = false;
	dev.has_encrypt = false;
	dev.scrub = 0;
	if (group_has_changes(&change, &marks))
		rc = group_change(ctl, &change, &marks);
	if (!rc && (have->moving || moves))
		rc = group_change(ctl, &move, &dev);
	return rc;
}

/*
 * Add or change one member. @keep is typically set when this node has just started. With @keep, an
 * existing member keeps its role. The member's address is handled as follows:
 *
 * - If this node is volatile, it has just learned the member's address from the running group. That
 *   address is up to date, so do not change it.
 * - If this node has a journal, it has read the member's address from the journal. The journal may
 *   be older than the configuration file, so use the address from the configuration file.
 */
static int sync_member(struct ctl *ctl, struct paxosnl_member want, uint32_t timeout, bool keep,
		       const struct paxosnl_group *group)
{
	struct paxosnl_member have;
	int rc;

	if (paxosnl_member_get(ctl->nl, want.group, want.node, &have)) {
		have = want;
		rc = member_put(ctl, &have, timeout);
		if (rc || !keep || paxosnl_member_get(ctl->nl, want.group, want.node, &have))
			return rc;
	}
	if (!address_equal(&have.address, &want.address) &&
	    (!keep || group->store == PAXOS_STORE_JOURNAL) && paxosnl_member_set(ctl->nl, &want))
		return fail_kernel(ctl->nl, "cannot set member %u of \"%s\"", want.node,
				   want.group);
	if (keep || have.role == want.role)
		return EXIT_DONE;
	if (!group->has_identity && member_remove(ctl, want.group, want.node, timeout))
		return EXIT_REFUSED;
	return member_put(ctl, &want, timeout);
}

static int sync_members(struct ctl *ctl, const struct stored *w, uint32_t role, bool keep,
			const struct paxosnl_group *group)
{
	const char *name = w->spec.name;
	uint32_t i;
	int rc;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (w->member[i].role != role)
			continue;
		rc = sync_member(ctl, w->member[i], w->timeout[i], keep, group);
		if (rc)
			return rc;
		if (!keep && group->has_identity && role == PAXOS_ROLE_VOTER &&
		    !voters_include(ctl, name, i + 1)) {
			fail("node %u is no voter of \"%s\" yet: run this on a node that votes",
			     i + 1, name);
			return EXIT_REFUSED;
		}
	}
	return EXIT_DONE;
}

static int sync_note_member(const struct paxosnl_member *member, void *data)
{
	*(uint64_t *)data |= 1ull << (member->node - 1);
	return 0;
}

static int sync_remove_others(struct ctl *ctl, const struct stored *w)
{
	uint64_t members = 0;
	int rc = EXIT_DONE;
	uint32_t i;

	if (paxosnl_member_dump(ctl->nl, w->spec.name, sync_note_member, &members))
		return fail_kernel(ctl->nl, "members of \"%s\"", w->spec.name);
	for (i = 0; i < PAXOS_NODE_MAX && !rc; i++)
		if (members >> i & 1 && !w->member[i].node)
			rc = member_remove(ctl, w->spec.name, i + 1, CHANGE_TIMEOUT);
	return rc;
}

/* Add new voters before removing old ones, so that the group does not shrink in between. */
static int sync_group(struct ctl *ctl, struct stored *w, bool keep)
{
	struct paxosnl_group *want = &w->spec.group, have;
	int rc = EXIT_DONE;

	encrypt_if_marked(&w->spec);
	if (paxosnl_group_get(ctl->nl, want->name, &have) == -ENOENT) {
		/*
		 * Leave the voters alone, because they may have changed after the file was written.
		 */
		keep = true;
		rc = group_create(ctl, &w->spec);
	}
	rc = rc ? : group_wait(ctl, want->name, PAXOS_STATE_READING, &have);
	if (!rc && keep && json_object_set_new(ctl->added, want->name, json_true()))
		rc = fail("out of memory");
	if (!rc && !keep)
		rc = sync_settings(ctl, &w->spec, &have);
	rc = rc ? : sync_members(ctl, w, PAXOS_ROLE_VOTER, keep, &have);
	if (!rc && !keep && want->role != have.role)
		rc = voters_change(ctl, want->name, want->node, want->role, CHANGE_TIMEOUT);
	rc = rc ? : sync_members(ctl, w, PAXOS_ROLE_LEARNER, keep, &have);
	if (rc || keep)
		return rc;
	return sync_remove_others(ctl, w) ? :
	       quorum_await_known(ctl, want->name, now_ms() + CHANGE_TIMEOUT);
}

/* A boot runs the command with "keep", and must start the group. */
static int sync_check_keys(const struct stored *list, bool keep)
{
	const enum exposure exposure = keep ? EXPOSURE_WARNED : EXPOSURE_REFUSED;
	int rc = EXIT_DONE;

	for (; list && !rc; list = list->next)
		rc = secret_check("key file", list->spec.key.path, exposure);
	return rc;
}

/**
 * group_sync - run "paxosctl group sync"
 * @ctl: the context
 * @argc: number of words after "sync"
 * @argv: these words
 *
 * If the command fails for one group, it still handles the other groups.
 *
 * Return: the highest of the exit codes for all groups.
 */
int group_sync(struct ctl *ctl, int argc, char **argv)
{
	struct stored *list = NULL, *w;
	json_t *added = ctl->added;
	bool keep = false, valid;
	struct arg args[] = {
		{ "keep", ARG_FLAG, &keep },
	};
	int rc, one;

	rc = args_path(argc, argv, args, ARRAY_SIZE(args)) ? :
	     stored_read_list(*argv, &list, "no group was changed");
	if (!rc && !list)
		rc = fail("\"%s\" has no \"group add\"", *argv);
	rc = rc ? : sync_check_keys(list, keep) ? : ctl_open(ctl);
	valid = !rc;
	ctl->added = json_object();
	for (w = list; w && valid; w = w->next) {
		one = sync_group(ctl, w, keep) ? : stored_note(ctl, w->spec.name);
		rc = one > rc ? one : rc;
	}
	stored_free_list(list);
	json_decref(ctl->added);
	ctl->added = added;
	return rc;
}
