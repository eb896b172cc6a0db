// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group: add, change and delete groups on this host.
 */
#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "config/allow.h"
#include "config/host.h"
#include "config/options.h"
#include "group.h"
#include "health/health.h"
#include "helper/run.h"
#include "maintenance/limit.h"
#include "netlink/nl.h"
#include "recover.h"
#include "snapshot/summary.h"
#include "trim/trim.h"
#include "util/progress.h"
#include "util/report.h"
#include "util/secret.h"

#define MOVE_TIMEOUT	30000u	/* milliseconds to wait until all members know a new address */

static int group_add(struct ctl *ctl, int argc, char **argv)
{
	struct group_spec spec = { .name = "" };
	int rc;

	rc = group_parse(argc, argv, &spec) ? :
	     secret_check("key file", spec.key.path, EXPOSURE_REFUSED) ? : ctl_open(ctl);
	if (rc)
		return rc;
	encrypt_by_default(&spec);
	rc = group_create(ctl, &spec);
	if (!rc && *spec.journal)
		rc = group_wait(ctl, spec.name, PAXOS_STATE_READING, &spec.group);
	if (!rc && ctl->added && json_object_set_new(ctl->added, spec.name, json_true()))
		rc = fail("out of memory");
	return rc;
}

/*
 * Announce this node's new address through the log, and wait until the members know the address.
 * Until then this node also needs its old address.
 *
 * With "force", the node uses the new address at once. The members then ignore the node until an
 * operator gives them the address. So do not announce the address in that case, but print the
 * command that the operator must run.
 */
static int group_move(struct ctl *ctl, const char *name, bool force)
{
	const struct timespec pause = { 0, 100000000 };
	const uint64_t end = now_ms() + MOVE_TIMEOUT;
	struct group_spec own = { .path.size = sizeof(own.path) };
	struct paxosnl_group group;
	char local[ADDRESS_MAX];
	int rc;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!group.moving)
		return EXIT_DONE;
	if (force) {
		own.group = group;
		paxosnl_group_path(ctl->nl, &own.path);
		note(ctl, "now run \"paxosctl member set %s node %u addr %s\" on the other members, and then this command without \"force\"",
		     name, group.node, address_format(spec_address(&own), local));
		return EXIT_DONE;
	}
	rc = voters_record_move(ctl, name, MOVE_TIMEOUT);
	while (!rc && group.moving) {
		if (now_ms() >= end) {
			fprintf(stderr,
				"paxosctl: some members of \"%s\" do not know the new address yet: keep the old one, see \"paxosctl group show %s\"\n",
				name, name);
			return EXIT_UNKNOWN;
		}
		nanosleep(&pause, NULL);
		if (paxosnl_group_get(ctl->nl, name, &group))
			return fail_unwatched(ctl->nl, name);
	}
	return rc;
}

/**
 * group_change - change the settings or the address of a group
 * @ctl: the context
 * @group: the changes, see paxosnl_group_set()
 * @path: changes to the device, the marks and the encryption
 *
 * Return: an exit code.
 */
int group_change(struct ctl *ctl, const struct paxosnl_group *group,
		 const struct paxosnl_path *path)
{
	struct paxosnl_path rest = *path;
	int rc = EXIT_DONE, lock = -1;
	struct paxosnl_group present;
	uint64_t before = 0;

	rest.has_encrypt = false;
	if (path->has_encrypt) {
		rc = encrypt_change(ctl, group->name, path->encrypt, group->force) ? :
		     stored_note(ctl, group->name);
		if (rc || !group_has_changes(group, &rest))
			return rc;
	}
	if (group->log_size && !paxosnl_group_get(ctl->nl, group->name, &present))
		before = present.log_size;
	if (group->log_size)
		rc = enlarge_prepare(ctl, group->name, group->log_size, &lock);
	if (!rc)
		rc = (group->key ? stored_change_key : group_request)(ctl, group, &rest);
	/* The stored configuration has a log size that the node has refused. */
	if (rc && lock >= 0 && stored_update(ctl, group->name))
		fail("the next start of \"%s\" may use the new log size", group->name);
	stored_unlock(lock);
	if (!rc && group->log_size < before)
		note(ctl, "the log of \"%s\" has shrunk from %.6g to %.6g MiB", group->name,
		     (double)before / (1 << 20), (double)group->log_size / (1 << 20));
	if (!rc && group->local.family)
		rc = group_move(ctl, group->name, group->force);
	return rc ? : stored_note(ctl, group->name);
}

static bool group_only_moves(struct paxosnl_group change, const struct paxosnl_path *path)
{
	const bool moves = change.local.family;

	change.local.family = 0;
	return moves && !group_has_changes(&change, path);
}

/* The kernel does not know this setting. */
static int group_set_kept_size(struct ctl *ctl, const char *name, uint64_t size)
{
	struct paxosnl_group group;
	int rc;

	if (!stored_exists(name) && paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	rc = group_options_set_kept_size(name, size);
	if (!rc && report_exists())
		summary_await_room(ctl->nl, name);
	else if (!rc)
		note(ctl, "only the service reads this setting; without it, give \"kept-size\" to \"paxosctl snapshot run %s\"",
		     name);
	return rc;
}

static int group_set(struct ctl *ctl, int argc, char **argv)
{
	static const char * const switches[] = { "off", "on", NULL };
	struct group_spec spec = { .name = "" };
	struct paxosnl_group *group = &spec.group;
	struct paxosnl_path *path = &spec.path;
	bool no_dev = false, settings;
	uint32_t fast = 0, encrypt = 0;
	uint64_t kept_size = 0;
	struct arg args[5 + SETTINGS] = {
		{ "force", ARG_FLAG, &group->force },
		{ "fast", ARG_WORD, &fast, .words = switches },
		{ "nodev", ARG_FLAG, &no_dev },
		{ "encrypt", ARG_WORD, &encrypt, .words = switches },
		{ "kept-size", ARG_BYTES, &kept_size, false, KEPT_SIZE_MIN, KEPT_SIZE_MAX },
	};
	size_t count = 5;
	int rc;

	settings_args(&spec, SETTINGS_SET, args, &count);
	rc = args_group(&argc, &argv, &group->name) ? :
	     settings_parse(argc, argv, &spec, args, count) ? :
	     secret_check("key file", spec.key.path, EXPOSURE_REFUSED);
	if (!rc && path->has_dev && no_dev)
		rc = fail("\"dev\" and \"nodev\" exclude each other");
	path->has_dev |= no_dev;
	path->has_encrypt = encrypt;
	path->encrypt = encrypt == 2;
	if (!rc && path->has_dev && !group->local.family)
		rc = fail("\"dev\" and \"nodev\" work only with \"local\"");
	if (!rc && path->public_address.family && !group->local.family)
		rc = fail("\"public\" works only with \"local\"");
	settings = group_has_changes(group, path);
	if (!rc && !settings && !fast && !kept_size)
		rc = fail("nothing to change: expected log-size, trim, kept-size, scrub, heartbeat, timeout, key, encrypt, dscp, fwmark, local or fast");
	if (!rc && group->force && !group->key && !group->local.family && !path->encrypt && !fast)
		rc = fail("\"force\" works only with \"key\", \"local\" or \"fast\", and with \"encrypt on\"");
	if (!rc)
		rc = ctl_open(ctl);
	if (!rc && group->force && group_only_moves(*group, path))
		rc = stranded_start(ctl, group->name, &group->local, path);
	if (rc)
		return rc;
	rc = settings ? group_change(ctl, group, path) : EXIT_DONE;
	if (!rc && kept_size)
		rc = group_set_kept_size(ctl, group->name, kept_size);
	if (!rc && encrypt)
		encrypt_note(ctl, group->name);
	if (!rc && fast)
		rc = voters_set_fast(ctl, group->name, fast == 2, MOVE_TIMEOUT, group->force);
	if (rc || !group->trim_policy || !helper_is_missing(ctl, group->name))
		return rc;
	if (stored_exists(group->name))
		note(ctl, "nothing is trimmed until the service runs: \"systemctl start paxosd\"");
	else
		note(ctl, "nothing is trimmed until the service or \"paxosctl snapshot run %s\" runs",
		     group->name);
	return EXIT_DONE;
}

/*
 * Delete a group, and wait until its journal is closed. @journal is the path of the journal, or
 * NULL if the group has none.
 */
int group_remove(struct ctl *ctl, const char *name, const char *journal)
{
	char path[PATH_MAX];

	/* Copy @journal, because it points into a reply that the next request overwrites. */
	snprintf(path, sizeof(path), "%s", journal ? : "");
	if (paxosnl_group_del(ctl->nl, name))
		return fail_kernel(ctl->nl, "cannot delete group \"%s\"", name);
	return *path ? journal_wait_closed(ctl->nl, name, path) : EXIT_DONE;
}

/*
 * Is the log only in this node's memory? After a removal or a recovery, the members no longer show
 * this node that they have it, and the kernel's text says to delete the group.
 */
static bool group_would_lose_log(const struct paxosnl *nl, const struct paxosnl_group *group)
{
	const uint32_t cause = group_cause(nl, group);

	return (group->store == PAXOS_STORE_VOLATILE || group->state == PAXOS_STATE_FAILED) &&
	       cause != PAXOS_CAUSE_REMOVED && cause != PAXOS_CAUSE_SUPERSEDED;
}

/* Delete @group, unless that may destroy the last copy of its log. */
static int group_remove_spare(struct ctl *ctl, const char *name, const struct paxosnl_group *group,
			      bool force)
{
	char journal[PATH_MAX];
	int rc = EXIT_DONE;

	snprintf(journal, sizeof(journal), "%s", group->journal_file ? : "");
	if (!force && group_would_lose_log(ctl->nl, group))
		rc = copies_allow_deletion(ctl, name, false);
	return rc ? : group_remove(ctl, name, journal);
}

/* Begin a command with the arguments "NAME [ force ]". */
static int group_begin_forcible(struct ctl *ctl, int argc, char **argv, const char **name,
				bool *force)
{
	struct arg args[] = {
		{ "force", ARG_FLAG, force },
	};

	return ctl_begin(ctl, argc, argv, name, args, ARRAY_SIZE(args));
}

/* Delete a group only if it has a journal, because a volatile group would lose its state. */
static int group_stop(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	bool force = false;
	const char *name;
	int rc;

	rc = group_begin_forcible(ctl, argc, argv, &name, &force);
	if (rc)
		return rc;
	rc = paxosnl_group_get(ctl->nl, name, &group);
	if (rc && rc != -ENOENT)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!rc && group.store == PAXOS_STORE_JOURNAL)
		return group_remove_spare(ctl, name, &group, force);
	fail("group \"%s\" %s", name,
	     rc ? "does not run" : "is volatile, so it goes on; \"group del\" deletes it");
	return EXIT_DONE;
}

/*
 * Deleting the group at a volatile voter destroys the voter's promises and votes. If too many
 * voters lose their state at the same time, the group can never decide again. So the command
 * requires the word "force" if group_would_lose_votes() is true.
 */
static int group_del(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	bool force = false;
	const char *name;
	int rc;

	rc = group_begin_forcible(ctl, argc, argv, &name, &force);
	if (rc)
		return rc;
	if (paxosnl_group_get(ctl->nl, name, &group))
		return group_remove(ctl, name, NULL);
	if (!force && group_would_lose_votes(&group)) {
		fail("cannot delete group \"%s\": this node is one of its %u voters and would lose its votes; run \"paxosctl member del %s node %u\" first, or add \"force\"",
		     name, group.voters, name, group.node);
		return EXIT_REFUSED;
	}
	rc = group_remove_spare(ctl, name, &group, force);
	if (!rc && stored_exists(name))
		note(ctl, "the next boot adds \"%s\" again, unless you run \"paxosctl service del %s\"",
		     name, name);
	else if (!rc && stored_are_for_here(ctl))
		rc = allowed_forget(ctl, name);
	return rc;
}

static int group_clear(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	const char *name;
	const int rc = ctl_begin(ctl, argc, argv, &name, NULL, 0);

	if (rc)
		return rc;
	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (ctl->nl->faults && group_clear_faults(ctl->nl, name))
		return fail_kernel(ctl->nl, "cannot clear the faults of group \"%s\"", name);
	return EXIT_DONE;
}

static const struct command commands[] = {
	{ "show", group_show, "show [ NAME ] [ batch ]" },
	{ "add", group_add,
	  "add NAME id N node N local ADDR[:PORT]\n"
	  "                      { journal PATH | volatile } { key FILE [ plaintext ] | auth none }\n"
	  "                      [ learner ] [ window N ] [ window-bytes N ] [ log-size N ]\n"
	  "                      [ quorum 1 N ] [ quorum 2 N ] [ fast ] [ quorum fast N ]\n"
	  "                      [ heartbeat MS ] [ timeout MIN MAX ] [ manual-return ]\n"
	  "                      [ trim { auto | manual | keep N | after-snapshot } ]\n"
	  "                      [ scrub { MS | off } ]\n"
	  "                      [ public ADDR[:PORT] ] [ dev NAME ] [ dscp N ] [ fwmark N ]\n"
	  "       Use the same \"id\" on all nodes. Give each node a different \"node\" number.\n"
	  "       journal: a node keeps its votes on a disk. Make PATH with \"paxosctl journal create\".\n"
	  "       volatile: a node keeps its votes in memory, so a reboot erases them. The node votes\n"
	  "       again some seconds later.\n"
	  "       manual-return: a node that has lost its votes does not vote again until you run\n"
	  "       \"paxosctl member replace\".\n"
	  "       fast: a node sends short values straight to the voters, which saves a round trip.\n"
	  "       key: make FILE with \"paxosctl genkey\", and copy it to all nodes.\n"
	  "       plaintext: authenticate the traffic with the key, but do not encrypt it." },
	{ "set", group_set,
	  "set NAME [ log-size N ] [ heartbeat MS ] [ timeout MIN MAX ]\n"
	  "                      [ trim { auto | manual | keep N | after-snapshot } ]\n"
	  "                      [ kept-size BYTES ] [ scrub { MS | off } ]\n"
	  "                      [ key FILE [ force ] ] [ fast { on | off } ]\n"
	  "                      [ encrypt { on [ force ] | off } ] [ dscp N ] [ fwmark N ]\n"
	  "       group set NAME local ADDR[:PORT] [ public ADDR[:PORT] ]\n"
	  "                      [ dev NAME | nodev ] [ force ]\n"
	  "       encrypt: run this on each host. force: even if a member cannot encrypt.\n"
	  "       log-size: the journal grows if it is too short. It never shrinks.\n"
	  "       local: do not remove the old address from this host until the command ends." },
	{ "enlarge", group_enlarge,
	  "enlarge NAME log-size N\n"
	  "       Like \"group set\", but only for a log of the default size, if there is room." },
	{ "init", group_init, "init NAME [ alone ] [ timeout MS ]" },
	{ "health", group_health,
	  "health [ NAME [ skip-alarms ] ]\n"
	  "       The exit status is 0 if each group has a leader, all voters vote, and no other\n"
	  "       fault is found.\n"
	  "       skip-alarms: an alarm of an application is only a warning." },
	{ "scrub", group_scrub,
	  "scrub [ NAME [ timeout MS ] ]\n"
	  "       Verify this host's snapshot files and application state now, and wait.\n"
	  "       The exit status is 2 for damage, and 3 if a part could not be checked.\n"
	  "       timeout: give up on a part that makes no progress for so long." },
	{ "recover", group_recover,
	  "recover NAME [ jump N ] [ force ]\n"
	  "       Make a new group out of the log of this node. Use this command only if a majority of\n"
	  "       the voters has lost its state for good.\n"
	  "       force: even if this node has trimmed past the state of its application." },
	{ "clear", group_clear,
	  "clear NAME\n"
	  "       Clear the faults log-diverged and equivocation here. No data is deleted." },
	{ "stop", group_stop,
	  "stop NAME [ force ]\n"
	  "       If the group has a journal, delete the group. Wait until the journal\n"
	  "       is closed. force: even if only the node's memory may have the log." },
	{ "del", group_del, "del NAME [ force ]" },
};

int do_group(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "group", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
