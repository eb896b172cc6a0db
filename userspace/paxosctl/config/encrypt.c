// SPDX-License-Identifier: GPL-2.0
/*
 * Changes the setting "encrypt" of a running node. The members take the node's word that it has
 * stored the setting. So it is stored before the kernel gets it, and removed after.
 * kmod/core/member/encryption.c decides when an undecided node switches.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "netlink/nl.h"
#include "stored.h"

#define ASK_MS	2500	/* in which a member gets the question for its features twice */

/* A new group with a key is encrypted, unless the operator has opted out. */
void encrypt_by_default(struct group_spec *spec)
{
	if (spec->group.auth == PAXOS_AUTH_KEY && !spec->path.has_encrypt)
		path_set_encrypt(&spec->path, true);
}

static int encrypt_read(struct ctl *ctl, const char *name, struct paxosnl_group *group)
{
	return paxosnl_group_get(ctl->nl, name, group) ?
	       fail_kernel(ctl->nl, "group \"%s\"", name) : EXIT_DONE;
}

static int encrypt_request(struct ctl *ctl, const char *name, bool on, bool force)
{
	const struct paxosnl_path path = { sizeof(path), .has_encrypt = true, .encrypt = on };
	const struct paxosnl_group change = { .name = name, .force = force };

	return paxosnl_group_set_path(ctl->nl, &change, &path);
}

static int fail_request(struct ctl *ctl, const char *name)
{
	return fail_kernel(ctl->nl, "cannot set group \"%s\"", name);
}

static int name_unable(struct ctl *ctl, const char *name, uint64_t unable)
{
	struct paxosnl_member member;
	uint32_t node;

	for (; unable; unable &= unable - 1) {
		node = (uint32_t)__builtin_ctzll(unable) + 1;
		if (paxosnl_member_get(ctl->nl, name, node, &member) || member_is_silent(&member))
			fail("node %u does not answer, so it is not known whether it can encrypt",
			     node);
		else
			fail("node %u cannot encrypt: it needs the kernel's module chacha20poly1305",
			     node);
	}
	fail("nothing is changed; with \"force\", a member that cannot encrypt is cut off");
	return EXIT_REFUSED;
}

/* The kernel refuses the request, but loads the cipher and asks the members again. */
static int check_members(struct ctl *ctl, const char *name)
{
	const uint64_t end = now_ms() + ASK_MS;
	struct paxosnl_group group;
	int rc = encrypt_read(ctl, name, &group);

	if (rc || !ctl->nl->encrypt_unable)
		return rc;
	/* If the last answer has just come, this succeeds, and the setting is stored afterwards. */
	rc = encrypt_request(ctl, name, true, false);
	if (rc != -EPROTONOSUPPORT)
		return rc ? fail_request(ctl, name) : EXIT_DONE;
	while (!(rc = encrypt_read(ctl, name, &group)) && ctl->nl->encrypt_unable) {
		if (now_ms() >= end)
			return name_unable(ctl, name, ctl->nl->encrypt_unable);
		poll(NULL, 0, 100);
	}
	return rc;
}

static int store_setting(struct ctl *ctl, const char *name, bool on)
{
	struct stored s;
	bool runs;
	int rc = stored_runs(ctl, name, &s, &runs);

	if (rc || !runs || (s.spec.path.has_encrypt && s.spec.path.encrypt == on))
		return rc;
	/* The file may be behind the node, or name a key file that is not copied yet. */
	rc = stored_update(ctl, name) ? : stored_read_keyless(name, &s);
	path_set_encrypt(&s.spec.path, on);
	return rc ? : stored_write(&s);
}

static int turn_on(struct ctl *ctl, const char *name, bool force)
{
	struct paxosnl_group group;
	int lock, rc = (force ? EXIT_DONE : check_members(ctl, name)) ? :
		       encrypt_read(ctl, name, &group);

	if (rc || ctl->nl->path.encrypt)
		return rc;
	if (stored_is_hidden(name) && stored_names_key(name, group.key_file))
		return fail("cannot store the setting of \"%s\": run the command as root", name);
	if (group.auth != PAXOS_AUTH_KEY || !stored_exists(name) || stored_is_hidden(name))
		return encrypt_request(ctl, name, true, force) ? fail_request(ctl, name) :
								 EXIT_DONE;
	lock = stored_lock(name);
	if (lock < 0)
		return EXIT_USAGE;
	rc = store_setting(ctl, name, true);
	if (!rc && encrypt_request(ctl, name, true, force)) {
		rc = fail_request(ctl, name);
		if (stored_note(ctl, name))
			fail("the next start of \"%s\" may turn encryption on", name);
	}
	stored_unlock(lock);
	return rc;
}

/* The lock keeps the service from switching meanwhile. */
static int turn_off(struct ctl *ctl, const char *name)
{
	int lock, rc;

	if (!stored_exists(name) || stored_is_hidden(name))
		return encrypt_request(ctl, name, false, false) ? fail_request(ctl, name) :
								  EXIT_DONE;
	lock = stored_lock_to_read(name);
	if (lock < 0)
		return EXIT_USAGE;
	rc = encrypt_request(ctl, name, false, false) ? fail_request(ctl, name) :
							store_setting(ctl, name, false);
	stored_unlock(lock);
	return rc;
}

/* The caller then calls stored_note(). With @force, members that cannot encrypt do not count. */
int encrypt_change(struct ctl *ctl, const char *name, bool on, bool force)
{
	return on ? turn_on(ctl, name, force) : turn_off(ctl, name);
}

static int settle_locked(struct ctl *ctl, const char *name)
{
	struct stored s;
	bool runs;
	const int rc = stored_runs(ctl, name, &s, &runs);

	if (rc || !runs || ctl->nl->path.has_encrypt)
		return rc;
	if (path_is_plaintext(&s.spec.path))
		return turn_off(ctl, name);
	return ctl->nl->encrypt_due ? turn_on(ctl, name, true) : EXIT_DONE;
}

/* Give an undecided node its stored opt-out, or make its switch if that is due. */
int encrypt_settle(struct ctl *ctl, const char *name)
{
	const int lock = stored_lock_to_read(name);
	const int rc = lock < 0 ? EXIT_USAGE : settle_locked(ctl, name);

	stored_unlock(lock);
	return rc;
}

/* Do all members have the setting? @group is the one that @nl has delivered last. */
bool encrypt_is_complete(const struct paxosnl *nl, const struct paxosnl_group *group)
{
	/* A node knows no members until it has read its journal. */
	return nl->path.encrypt && !nl->encrypt_missing &&
	       (group->store != PAXOS_STORE_JOURNAL || group->journal_size);
}

/* Say how far the change is. */
void encrypt_note(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	uint64_t left;
	bool on;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return;
	on = ctl->nl->path.encrypt;
	left = on ? ctl->nl->encrypt_missing : ctl->nl->encrypt_differs;
	if (encrypt_is_complete(ctl->nl, &group))
		note(ctl, "group \"%s\" is encrypted", name);
	for (; left; left &= left - 1)
		note(ctl, "now run \"paxosctl group set %s encrypt %s\" on node %d", name,
		     on ? "on" : "off", __builtin_ctzll(left) + 1);
}

/* A host that has joined with a file from before the change takes the setting of its members. */
int encrypt_adopt(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	const int rc = encrypt_read(ctl, name, &group);

	if (rc || ctl->nl->path.encrypt || !(ctl->nl->encrypt_differs || ctl->nl->encrypt_due))
		return rc;
	note(ctl, "the file lacks \"encrypt\", so this host takes that setting from its members");
	return turn_on(ctl, name, ctl->nl->encrypt_due);
}
