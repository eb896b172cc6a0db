// SPDX-License-Identifier: GPL-2.0
/*
 * Changes the key of a stored group. The kernel never returns a key, so the new one is stored
 * before the kernel gets it. The old one stays stored until all members that are up have the new
 * one. A node that starts meanwhile begins with the old key, and repeats the change. So it reaches
 * its members whichever of the two keys they have.
 */
#include <poll.h>
#include <string.h>

#include "stored.h"

#define GREETED_MS	1500	/* longer than the interval between two HELLOs */

/**
 * struct survey - how far a change of the key is; bit N - 1 stands for node N
 * @members: the members
 * @up: those that this node hears
 * @differ: those whose newest key is not this node's
 * @began_old: this node has started with the old key, and lacks the new one
 */
struct survey {
	uint64_t members;
	uint64_t up;
	uint64_t differ;
	bool began_old;
};

static int survey_member(const struct paxosnl_member *member, void *data)
{
	struct survey *v = data;

	v->members |= 1ull << (member->node - 1);
	v->up |= (uint64_t)!member_is_silent(member) << (member->node - 1);
	return 0;
}

static int survey_take(struct ctl *ctl, const char *name, struct survey *v)
{
	struct paxosnl_group group;
	char old[PATH_MAX];

	*v = (struct survey){ .members = 0 };
	if (paxosnl_member_dump(ctl->nl, name, survey_member, v) ||
	    paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	v->differ = group.key_missing;
	v->began_old = !strcmp(group.key_file ? : "", stored_path(name, STORED_OLD_KEY, old));
	return EXIT_DONE;
}

static bool survey_is_over(const struct survey *v)
{
	return !v->began_old && (!v->members || (v->up && !(v->up & v->differ)));
}

/* Is @path, which may be NULL, one of the stored key files of the group? */
bool stored_names_key(const char *name, const char *path)
{
	char own[PATH_MAX];

	return path && (!strcmp(path, stored_path(name, STORED_KEY, own)) ||
			!strcmp(path, stored_path(name, STORED_OLD_KEY, own)));
}

/* Gives the kernel the stored key and its path. If it has that key, only the path is new. */
int stored_push_key(struct ctl *ctl, const struct stored *s)
{
	char path[PATH_MAX];
	const struct paxosnl_group change = {
		.name = s->spec.name,
		.key = s->spec.key.bytes,
		.key_file = stored_path(s->spec.name, STORED_KEY, path),
	};

	if (paxosnl_group_set(ctl->nl, &change))
		return fail_kernel(ctl->nl, "cannot set the stored key of \"%s\"", s->spec.name);
	return EXIT_DONE;
}

/* Takes the next step of a change of the key, if one is due. The caller holds the lock. */
int stored_settle_key(struct ctl *ctl, const struct stored *s)
{
	const uint64_t end = now_ms() + GREETED_MS;
	const char *name = s->spec.name;
	struct survey v;
	int rc;

	if (!stored_has(name, STORED_OLD_KEY))
		return EXIT_DONE;
	rc = survey_take(ctl, name, &v);
	/* The kernel drops the old key unless it hears a member that needs it, so listen first. */
	if (!rc && v.began_old && (v.up || v.differ || !v.members)) {
		while (!rc && (v.up | v.differ) != v.members && now_ms() < end) {
			poll(NULL, 0, 50);
			rc = survey_take(ctl, name, &v);
		}
		return rc ? : stored_push_key(ctl, s);
	}
	if (rc || !survey_is_over(&v))
		return rc;
	/* The command that stored the new key may have been killed before the kernel got it. */
	rc = stored_push_key(ctl, s) ? : survey_take(ctl, name, &v);
	return rc || !survey_is_over(&v) ? rc : stored_unlink(name, STORED_OLD_KEY);
}

static int change_locked(struct ctl *ctl, const struct stored *s, struct paxosnl_group change,
			 const struct paxosnl_path *path)
{
	const uint8_t *before = s->spec.group.key;
	const bool is_new = !before || memcmp(before, change.key, PAXOS_KEY_LEN);
	const char *name = s->spec.name;
	const bool was_stored = stored_key_equals(name, change.key);
	char file[PATH_MAX];
	bool keeps_old, undone;
	struct survey v;
	int rc = survey_take(ctl, name, &v);

	if (rc)
		return rc;
	/* A third key replaces the second if the members still use the first. */
	keeps_old = !is_new || (stored_has(name, STORED_OLD_KEY) && !survey_is_over(&v));
	if (before && !keeps_old)
		rc = stored_write_key(name, STORED_OLD_KEY, before);
	else if (!before)
		rc = stored_spare_key(name, change.key);
	if (rc)
		return rc;
	change.key_file = stored_path(name, STORED_KEY, file);
	rc = stored_write_key(name, STORED_KEY, change.key) ? : group_request(ctl, &change, path);
	if (!rc)
		return change.force ? stored_unlink(name, STORED_OLD_KEY) : EXIT_DONE;
	if (!before)
		undone = was_stored || !stored_unlink(name, STORED_KEY);
	else
		undone = !stored_write_key(name, STORED_KEY, before) &&
			 (keeps_old || !stored_unlink(name, STORED_OLD_KEY));
	if (!undone)
		fail("the stored key of \"%s\" may differ from the node's: repeat the command",
		     name);
	return rc;
}

/* A user who cannot see the stored files can tell only by the key's path that there are any. */
static int change_hidden(struct ctl *ctl, const struct paxosnl_group *change,
			 const struct paxosnl_path *path)
{
	struct paxosnl_group group;

	if (!paxosnl_group_get(ctl->nl, change->name, &group) &&
	    stored_names_key(change->name, group.key_file))
		return fail("cannot store the key in \"%s\": run the command as root",
			    group.key_file);
	return group_request(ctl, change, path);
}

/* Like group_request(), for a change with a key. If the key cannot be stored, nothing changes. */
int stored_change_key(struct ctl *ctl, const struct paxosnl_group *change,
		      const struct paxosnl_path *path)
{
	struct stored s;
	int lock, rc;
	bool runs;

	if (!stored_exists(change->name))
		return group_request(ctl, change, path);
	if (stored_is_hidden(change->name))
		return change_hidden(ctl, change, path);
	lock = stored_lock(change->name);
	if (lock < 0)
		return EXIT_USAGE;
	rc = stored_runs(ctl, change->name, &s, &runs);
	/* The new key also replaces one whose file is lost. */
	if (runs && stored_read_key(&s))
		note(ctl, "storing the new key without the previous one");
	if (!rc)
		rc = runs ? change_locked(ctl, &s, *change, path) :
			    group_request(ctl, change, path);
	explicit_bzero(&s, sizeof(s));
	stored_unlock(lock);
	return rc;
}
