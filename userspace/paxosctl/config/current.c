// SPDX-License-Identifier: GPL-2.0
/*
 * Starts a node from its stored configuration, and stores the configuration of a running node.
 */
#include <errno.h>
#include <string.h>

#include "leftover.h"
#include "netlink/nl.h"
#include "stamp.h"

struct observer {
	const struct paxosnl *nl;
	struct stored *s;
};

static int observe_member(const struct paxosnl_member *member, void *data)
{
	const struct observer *o = data;
	struct stored *s = o->s;

	/* A removed voter looks like a learner for a while. A boot would make it one for good. */
	if (o->nl->member_leaves)
		return 0;
	s->member[member->node - 1] = (struct paxosnl_member){
		.group = s->spec.name,
		.node = member->node,
		.address = member->address,
		.role = member->role,
	};
	return 0;
}

/**
 * stored_observe - read the configuration of a running group, without touching a disk
 * @nl: a handle
 * @name: the group
 * @s: set to the configuration; of the key it has only the path, which is empty if unknown
 *
 * Return: 0, -EAGAIN if the group has not read its journal or has just changed, -ENODATA if the
 * path of the journal is unknown, or the error of a request. Nothing is printed.
 */
int stored_observe(struct paxosnl *nl, const char *name, struct stored *s)
{
	struct paxosnl_group *group = &s->spec.group, after;
	int error;

	stored_init(s, name);
	error = paxosnl_group_get(nl, name, group);
	if (error)
		return error;
	paxosnl_group_path(nl, &s->spec.path);
	if (group->store == PAXOS_STORE_JOURNAL && !group->journal_file)
		return -ENODATA;
	if (group->store == PAXOS_STORE_JOURNAL && !group->journal_size)
		return -EAGAIN;
	snprintf(s->spec.journal, sizeof(s->spec.journal), "%s", group->journal_file ? : "");
	snprintf(s->spec.key.path, sizeof(s->spec.key.path), "%s", group->key_file ? : "");
	group->name = s->spec.name;
	group->journal_file = group->journal_file ? s->spec.journal : NULL;
	group->key_file = group->key_file ? s->spec.key.path : NULL;
	group->key = group->auth == PAXOS_AUTH_KEY ? s->spec.key.bytes : NULL;
	group->why = NULL;
	group_omit_default_quorums(group);
	s->founded = group->has_identity;
	s->membership = group->membership;
	s->pending = group->next_membership;
	error = paxosnl_member_dump(nl, name, observe_member, &(struct observer){ nl, s }) ? :
		paxosnl_group_get(nl, name, &after);
	return error ? : after.membership != s->membership ? -EAGAIN : 0;
}

static int observe_or_fail(struct ctl *ctl, const char *name, struct stored *s)
{
	int error, tries = 3;

	while ((error = stored_observe(ctl->nl, name, s)) == -EAGAIN && --tries)
		continue;
	if (error == -EAGAIN)
		return fail("group \"%s\" has not read its journal", name);
	if (error == -ENODATA)
		return fail("the path of the journal of \"%s\" is not known", name);
	return error ? fail_kernel(ctl->nl, "group \"%s\"", name) : EXIT_DONE;
}

/*
 * Does this network namespace run the stored node? Another namespace may have another node of the
 * same name. If @runs is set, @s is the stored configuration, without the key. The function fails
 * if it cannot tell.
 */
int stored_runs(struct ctl *ctl, const char *name, struct stored *s, bool *runs)
{
	struct paxosnl_group group;
	int error;

	*runs = false;
	if (!stored_exists(name))
		return EXIT_DONE;
	error = paxosnl_group_get(ctl->nl, name, &group);
	if (error)
		return group_is_gone(error) ? EXIT_DONE :
		       fail_kernel(ctl->nl, "group \"%s\"", name);
	if (stored_read_keyless(name, s))
		return fail("the stored configuration of \"%s\" is unusable: correct it, or run \"paxosctl service add %s\"",
			    name, name);
	*runs = group_is_same_node(&s->spec.group, &group);
	return EXIT_DONE;
}

/* Copies what only the file knows. */
static void inherit_state(struct stored *s, const struct stored *before)
{
	const uint32_t node = before->joining;

	s->founded |= before->founded;
	/* Neither the module nor the service of release 0.8 knows the opt-out. */
	if (!s->spec.path.has_encrypt && path_is_plaintext(&before->spec.path))
		path_set_encrypt(&s->spec.path, false);
	if (node && !(s->spec.group.has_identity &&
		      (node == s->spec.group.node ? s->spec.group.state == PAXOS_STATE_VOTING :
						    s->member[node - 1].role == PAXOS_ROLE_VOTER)))
		s->joining = node;
}

/* The kernel never returns a key, so read the file that the kernel names. */
static int take_key(struct stored *s)
{
	char named[PATH_MAX], path[PATH_MAX];
	int rc;

	if (s->spec.group.auth != PAXOS_AUTH_KEY)
		return EXIT_DONE;
	if (!*s->spec.key.path)
		return fail("the key of \"%s\" came from no file, try \"paxosctl group set %s key FILE\"",
			    s->spec.name, s->spec.name);
	/* key_read() resolves links, but only the kernel's path tells a stored key. */
	memcpy(named, s->spec.key.path, sizeof(named));
	if (strcmp(named, stored_path(s->spec.name, STORED_OLD_KEY, path)))
		rc = key_read(named, &s->spec.key);
	else
		rc = key_read(stored_path(s->spec.name, STORED_KEY, path), &s->spec.key);
	memcpy(s->spec.key.path, named, sizeof(named));
	if (rc)
		return fail("the key of \"%s\" is lost: get the file from another host, and run \"paxosctl group set %s key FILE\"",
			    s->spec.name, s->spec.name);
	return EXIT_DONE;
}

/* Reads the configuration of a running group, stored or not, with its newest key. */
int stored_from_kernel(struct ctl *ctl, const char *name, struct stored *s)
{
	const int rc = ctl_open(ctl) ? : observe_or_fail(ctl, name, s) ? : take_key(s);
	struct stored before;
	bool runs;

	if (rc || stored_is_hidden(name))
		return rc;
	/* A damaged file must not stop a backup, but it may have said "founded". */
	if (stored_runs(ctl, name, &before, &runs))
		s->founded = true;
	else if (runs)
		inherit_state(s, &before);
	return EXIT_DONE;
}

static int fail_other_node(const struct paxosnl_group *stored, const struct paxosnl_group *running)
{
	fail("group \"%s\" runs with id %u as node %u, but is stored with id %u as node %u",
	     stored->name, running->id, running->node, stored->id, stored->node);
	return EXIT_REFUSED;
}

static int start_locked(struct ctl *ctl, const char *name, struct stored *s)
{
	struct paxosnl_group running;
	char path[PATH_MAX];
	int rc = stored_read(name, s) ? : ctl_open(ctl) ? : leftover_clear(ctl, name);

	if (rc)
		return rc;
	if (!paxosnl_group_get(ctl->nl, name, &running) &&
	    !group_is_same_node(&s->spec.group, &running))
		return fail_other_node(&s->spec.group, &running);
	if (s->spec.group.auth == PAXOS_AUTH_KEY) {
		stored_path(name, STORED_KEY, path);
		if (stored_has(name, STORED_OLD_KEY))
			rc = key_read(stored_path(name, STORED_OLD_KEY, path), &s->spec.key);
		/* key_read() resolves links, but this path tells which key the kernel has. */
		memcpy(s->spec.key.path, path, sizeof(path));
	}
	rc = rc ? : group_resume(ctl, s);
	if (!rc)
		stamp_renew(ctl, s);
	return rc;
}

/* Adds the group and the members that the kernel lacks. It founds no group and makes no journal. */
int stored_start(struct ctl *ctl, const char *name)
{
	const int lock = stored_lock_to_read(name);
	struct stored s;
	const int rc = lock < 0 ? EXIT_USAGE : start_locked(ctl, name, &s);

	explicit_bzero(&s, sizeof(s));
	stored_unlock(lock);
	return rc;
}

/* Does the kernel name a key file that is not among the stored files? */
static bool has_foreign_key(const struct stored *s)
{
	return s->spec.group.auth == PAXOS_AUTH_KEY &&
	       !stored_names_key(s->spec.name, s->spec.key.path);
}

/* Let the kernel name the copy of its key file, unless it has got another key meanwhile. */
static int take_over_key(struct ctl *ctl, const struct stored *s)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, s->spec.name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", s->spec.name);
	if (strcmp(group.key_file ? : "", s->spec.key.path))
		return fail("the key of \"%s\" has changed while it was stored", s->spec.name);
	return stored_push_key(ctl, s);
}

static int update_locked(struct ctl *ctl, const char *name, struct stored *before, struct stored *s)
{
	int rc = stored_read_keyless(name, before) ? : ctl_open(ctl) ? :
		 observe_or_fail(ctl, name, s);

	if (rc)
		return rc;
	if (!group_is_same_node(&before->spec.group, &s->spec.group))
		return fail_other_node(&before->spec.group, &s->spec.group);
	inherit_state(s, before);
	stamp_renew(ctl, before);
	if (!take_key(s))
		return stored_write(s) ? : has_foreign_key(s) ? take_over_key(ctl, s) :
								stored_settle_key(ctl, s);
	/* A file that was edited may name another key file, which has to be copied. */
	if (!stored_names_key(name, before->spec.key.path))
		stored_read_key(before);
	s->spec.key = before->spec.key;
	s->spec.group.key = before->spec.group.key;
	s->spec.group.auth = before->spec.group.auth;
	return stored_write(s) ? :
	       fail("the key of \"%s\" is not stored, so the next boot may lock this node out: run \"paxosctl group set %s key FILE\"",
		    name, name);
}

/* Makes the stored configuration of a group, if it has one, describe the running node. */
int stored_update(struct ctl *ctl, const char *name)
{
	struct stored both[2];
	int lock, rc = EXIT_DONE;

	if (!stored_exists(name))
		return EXIT_DONE;
	lock = stored_lock_to_read(name);
	if (lock < 0)
		return EXIT_USAGE;
	if (stored_exists(name))
		rc = update_locked(ctl, name, &both[0], &both[1]);
	explicit_bzero(both, sizeof(both));
	stored_unlock(lock);
	return rc;
}

/*
 * A command that has changed a group calls this, so that a power cut cannot undo its success. The
 * service stores the change of a user who cannot see the files.
 */
int stored_note(struct ctl *ctl, const char *name)
{
	struct stored s;
	bool runs;

	if (stored_is_hidden(name))
		return EXIT_DONE;
	if (stored_runs(ctl, name, &s, &runs) || (runs && stored_update(ctl, name)))
		return fail("group \"%s\" is changed, but its stored configuration is not current",
			    name);
	return EXIT_DONE;
}

static int adopt_locked(struct ctl *ctl, const char *name, struct stored *before, struct stored *s)
{
	int rc = observe_or_fail(ctl, name, s) ? : take_key(s);

	if (rc)
		return rc;
	if (stored_exists(name) && !stored_read_keyless(name, before)) {
		if (!group_is_same_node(&before->spec.group, &s->spec.group))
			return fail_other_node(&before->spec.group, &s->spec.group);
		inherit_state(s, before);
	} else {
		s->founded |= stored_exists(name);
		if (s->spec.group.key)
			rc = stored_spare_key(name, s->spec.key.bytes);
	}
	/* The next join would finish an interrupted "cluster leave", and so delete this node. */
	rc = rc ? : stored_unlink(name, STORED_LEAVING);
	return rc ? : stored_write(s) ? : has_foreign_key(s) ? take_over_key(ctl, s) : EXIT_DONE;
}

/* Stores a running group. This also replaces stored files that are damaged. */
int stored_adopt(struct ctl *ctl, const char *name)
{
	const int lock = stored_lock(name);
	struct stored both[2];
	const int rc = lock < 0 ? EXIT_USAGE : adopt_locked(ctl, name, &both[0], &both[1]);

	explicit_bzero(both, sizeof(both));
	stored_unlock(lock);
	return rc;
}
