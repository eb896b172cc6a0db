// SPDX-License-Identifier: GPL-2.0
/*
 * A stored group is stranded if it cannot start because the host lacks its address. The commands
 * that set an address then change its stored configuration.
 */
#include <string.h>

#include "host.h"

/* Returns true and fills in @s if the group is stranded. */
static bool is_stranded(struct ctl *ctl, const char *name, struct stored *s)
{
	struct paxosnl_group group;

	return stored_are_for_here(ctl) && stored_exists(name) && !stored_is_hidden(name) &&
	       group_is_gone(paxosnl_group_get(ctl->nl, name, &group)) &&
	       !stored_read_keyless(name, s) &&
	       address_is_gone(&s->spec.group.local, s->spec.path.dev);
}

static int start_at(struct ctl *ctl, struct stored *s, const struct paxosnl_address *local,
		    const struct paxosnl_path *path)
{
	const struct paxosnl_address old_local = s->spec.group.local;
	const struct paxosnl_path old_path = s->spec.path;
	struct paxosnl_group group;
	int rc;

	s->spec.group.local = *local;
	if (path->has_dev)
		memcpy(s->spec.path.dev, path->dev, sizeof(path->dev));
	if (path->public_address.family)
		s->spec.path.public_address = path->public_address;
	rc = stored_write(s) ? : stored_start(ctl, s->spec.name);
	if (!rc || !paxosnl_group_get(ctl->nl, s->spec.name, &group))
		return rc;
	s->spec.group.local = old_local;
	s->spec.path = old_path;
	if (stored_write(s))
		fail("the stored configuration of \"%s\" may have the new address", s->spec.name);
	return rc;
}

/* Start the group at @local if it is stranded. Returns an exit code. */
int stranded_start(struct ctl *ctl, const char *name, const struct paxosnl_address *local,
		   const struct paxosnl_path *path)
{
	struct stored s;
	int lock, rc;

	if (!is_stranded(ctl, name, &s))
		return EXIT_DONE;
	lock = stored_lock(name);
	rc = lock < 0 ? EXIT_USAGE : is_stranded(ctl, name, &s) ? stored_read_key(&s) ? :
	     start_at(ctl, &s, local, path) : EXIT_DONE;
	stored_unlock(lock);
	explicit_bzero(&s, sizeof(s));
	return rc;
}

/* Store the address of a member if the group is stranded, and then set @done. */
int stranded_set_member(struct ctl *ctl, const struct paxosnl_member *member, bool *done)
{
	struct stored s;
	int lock, rc;

	*done = false;
	if (!is_stranded(ctl, member->group, &s))
		return EXIT_DONE;
	lock = stored_lock(member->group);
	if (lock < 0)
		return EXIT_USAGE;
	*done = is_stranded(ctl, member->group, &s);
	if (*done && !s.member[member->node - 1].node) {
		fail("group \"%s\" has no member %u", member->group, member->node);
		rc = EXIT_REFUSED;
	} else {
		s.member[member->node - 1].address = member->address;
		rc = *done ? stored_read_key(&s) ? : stored_write(&s) : EXIT_DONE;
	}
	stored_unlock(lock);
	explicit_bzero(&s, sizeof(s));
	return rc;
}
