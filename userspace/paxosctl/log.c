// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log: show, follow and trim the log of a group. For "log outcome" see outcome.c.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include <linux/paxos_wire.h>

#include "paxosctl.h"
#include "session.h"

/* Read the log in parts, so that a signal takes effect between two of them. */
#define FOLLOW_CHUNK	1024u

#define BARRIER_TIMEOUT	10000u	/* milliseconds */

static void log_print_change(struct print *p, const struct paxosnl_entry *entry)
{
	struct paxos_wire_change change;

	if (entry->length < sizeof(change))
		return;
	memcpy(&change, entry->value, sizeof(change));
	print_nodes(p, "voters", "voters", be64toh(change.options.voters));
}

static void log_print(struct ctl *ctl, const struct paxosnl_entry *entry)
{
	struct print *p = &ctl->print;

	print_begin(p);
	print_number(p, "instance", NULL, entry->instance);
	print_hex64(p, "hash", "hash", entry->hash);
	print_hex64(p, "client", "client", entry->client);
	print_number(p, "sequence", "sequence", entry->sequence);
	if (p->json || ctl->statistics)
		print_hex64(p, "digest", "digest", entry->digest);
	print_string(p, "kind", NULL, paxosnl_kind_name(entry->kind));
	if (entry->kind == PAXOS_KIND_VALUE) {
		print_number(p, "length", NULL, entry->length);
		print_value(p, "value", NULL, entry->value, entry->length);
	} else if (entry->kind == PAXOS_KIND_MEMBERSHIP) {
		log_print_change(p, entry);
	} else if (entry->kind == PAXOS_KIND_EXPIRE) {
		print_number(p, "sessions", "sessions",
			     entry->length / sizeof(struct session_name));
	}
	print_end(p);
}

/**
 * struct log_show - a run of "log show"
 * @ctl: the context
 * @explicit: the user named instances
 * @next: the next instance expected, 0 before the first entry
 * @hole: instances were trimmed while the log was read
 * @shown: at least one entry or one error was printed
 */
struct log_show {
	struct ctl *ctl;
	bool explicit;
	uint64_t next;
	bool hole;
	bool shown;
};

static int log_show_cb(const struct paxosnl_entry *entry, void *data)
{
	struct log_show *show = data;

	if (entry->trimmed && !show->next) {
		if (show->explicit) {
			show->shown = true;
			fail("instances up to %" PRIu64 " are trimmed on this node",
			     entry->trimmed);
		}
	} else if (entry->trimmed && entry->trimmed >= show->next) {
		fail("instances %" PRIu64 " to %" PRIu64 " were trimmed while the log was read",
		     show->next, entry->trimmed);
		show->hole = true;
	}
	if (entry->trimmed)
		show->next = entry->trimmed + 1;
	if (!entry->instance)
		return 0;
	show->next = entry->instance + 1;
	show->shown = true;
	log_print(show->ctl, entry);
	return 0;
}

/* An empty output looks like a fault, so say where the log ends. */
static void log_note_end(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return;
	if (group.prefix)
		note(ctl, "nothing to show: \"%s\" is decided up to instance %" PRIu64 " on this node",
		     name, group.prefix);
	else
		note(ctl, "the log of \"%s\" is empty on this node", name);
}

static int log_show(struct ctl *ctl, int argc, char **argv)
{
	struct log_show show = { .ctl = ctl };
	uint64_t from = 1, to = 0;
	const char *group;
	struct arg args[] = {
		{ "from", ARG_U64, &from, false, 1, UINT64_MAX },
		{ "to", ARG_U64, &to, false, 1, UINT64_MAX },
	};
	int rc;

	rc = args_group(&argc, &argv, &group);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && to && to < from)
		rc = fail("invalid range: \"to %" PRIu64 "\" is below \"from %" PRIu64 "\"",
			  to, from);
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	show.explicit = args[0].seen || args[1].seen;
	print_list_begin(&ctl->print);
	if (paxosnl_entry_dump(ctl->nl, group, from, to, log_show_cb, &show))
		rc = fail_kernel(ctl->nl, "log of \"%s\"", group);
	else if (show.hole)
		rc = EXIT_REFUSED;
	else if (!show.shown)
		log_note_end(ctl, group);
	print_list_end(&ctl->print);
	return rc;
}

/**
 * struct follow - a run of "log follow"
 * @ctl: the context
 * @group: name of the group
 * @next: the next instance to read
 * @from: the first instance to print, 0 = the first that this node can
 * @explicit: trimmed instances must not be skipped
 * @left: with @limited, number of values still to print
 * @limited: end after @left values
 * @trimmed: if @next is trimmed, the last trimmed instance, otherwise 0
 * @more: the kernel announced new instances
 * @deleted: the group was deleted
 * @sessions: table of sessions for "once", NULL without it
 * @confused: @sessions refused an entry
 */
struct follow {
	struct ctl *ctl;
	const char *group;
	uint64_t next;
	uint64_t from;
	bool explicit;
	uint64_t left;
	bool limited;
	uint64_t trimmed;
	bool more;
	bool deleted;
	struct paxosnl_sessions *sessions;
	bool confused;
};

/* Without -j, print only the bytes of the value. */
static void follow_print(struct ctl *ctl, const struct paxosnl_entry *entry)
{
	struct print *p = &ctl->print;

	if (p->json) {
		log_print(ctl, entry);
		return;
	}
	fwrite(entry->value, 1, entry->length, p->file);
	putc('\n', p->file);
}

/* Returns true if the entry is a value that the user wants to see. */
static bool follow_wanted(struct follow *follow,
			  const struct paxosnl_entry *entry)
{
	struct paxosnl_delivery delivery;

	if (!follow->sessions)
		return entry->kind == PAXOS_KIND_VALUE;
	follow->confused = paxosnl_sessions_feed(follow->sessions, entry,
						 &delivery);
	return !follow->confused && delivery.verdict == PAXOSNL_DELIVER &&
	       entry->instance >= follow->from;
}

static int follow_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct follow *follow = data;

	if (entry->trimmed >= follow->next) {
		if (follow->explicit) {
			follow->trimmed = entry->trimmed;
			return 1;
		}
		follow->next = entry->trimmed + 1;
	}
	if (!entry->instance)
		return 0;
	/* Instances are missing only if they were trimmed. */
	if (entry->previous + 1 != follow->next) {
		follow->trimmed = entry->instance - 1;
		return 1;
	}
	follow->next = entry->instance + 1;
	follow->explicit = true;
	follow->from = follow->from ? : entry->instance;
	if (!follow_wanted(follow, entry))
		return follow->confused;
	follow_print(follow->ctl, entry);
	return follow->limited && !--follow->left;
}

static int follow_event_cb(const struct paxosnl_event *event, void *data)
{
	struct follow *follow = data;

	if (event->type == PAXOS_CMD_DECIDED_NTF &&
	    !strcmp(event->decided.group, follow->group))
		follow->more = true;
	else if (event->type == PAXOS_CMD_GROUP_DEL_NTF &&
		 !strcmp(event->group.name, follow->group))
		follow->deleted = true;
	return 0;
}

/* The next instance is trimmed. "once" goes on after the snapshot if that hides no wanted value. */
static int follow_trimmed(struct follow *follow)
{
	const uint64_t wanted = follow->from ? MAX(follow->next, follow->from) : 0;
	struct ctl *ctl = follow->ctl;

	ctl_flush(ctl, EXIT_DONE);
	if (!follow->sessions || (wanted && wanted <= follow->trimmed)) {
		fail("instance %" PRIu64
		     " is trimmed on this node: its log begins at instance %" PRIu64,
		     wanted ? : follow->next, follow->trimmed + 1);
		return EXIT_REFUSED;
	}
	if (paxosnl_sessions_load(ctl->nl, follow->group, follow->sessions)) {
		fail_kernel(ctl->nl, "log of \"%s\"", follow->group);
		return EXIT_REFUSED;
	}
	follow->trimmed = 0;
	follow->next = paxosnl_sessions_next(follow->sessions);
	if (wanted && wanted < follow->next) {
		fail("\"once\" cannot begin before instance %" PRIu64 ", which follows the snapshot",
		     follow->next);
		return EXIT_REFUSED;
	}
	if (!wanted)
		note(ctl, "beginning at instance %" PRIu64 ", after the snapshot", follow->next);
	return EXIT_DONE;
}

/* Prints all decided instances. Returns an exit code, or -1 to continue. */
static int follow_read(struct follow *follow)
{
	struct ctl *ctl = follow->ctl;
	uint64_t before;
	int rc;

	do {
		before = follow->next;
		rc = paxosnl_entry_dump(ctl->nl, follow->group, before,
					before + FOLLOW_CHUNK - 1,
					follow_entry_cb, follow);
		if (rc < 0)
			return fail_kernel(ctl->nl, "log of \"%s\"",
					   follow->group);
		if (follow->trimmed) {
			rc = follow_trimmed(follow);
			if (rc)
				return rc;
		}
		if (follow->confused) {
			ctl_flush(ctl, EXIT_DONE);
			return fail("log of \"%s\": %s", follow->group,
				    paxosnl_sessions_error(follow->sessions));
		}
		if (ctl_flush(ctl, EXIT_DONE))
			return EXIT_USAGE;
		if (rc)
			return EXIT_DONE;
	} while (follow->next != before && !stop_asked());
	return -1;
}

static int follow_wait(struct follow *follow, struct paxosnl *events)
{
	int rc;

	while (!follow->more && !stop_asked()) {
		if (stop_unread(follow->ctl))
			return EXIT_DONE;
		rc = paxosnl_event_read(events, 1000, follow_event_cb, follow);
		/* Events were lost. They announced instances that can be read now. */
		if (rc == -ENOBUFS)
			follow->more = true;
		else if (rc && rc != -EINTR)
			return fail_kernel(events, "log of \"%s\"",
					   follow->group);
		if (follow->deleted) {
			fail("log of \"%s\": the group was deleted",
			     follow->group);
			return EXIT_REFUSED;
		}
	}
	follow->more = false;
	return -1;
}

static int follow_run(struct follow *follow, struct paxosnl *events)
{
	int rc;

	/* Subscribe before reading the log, so that no instance is missed in between. */
	if (paxosnl_subscribe(events, PAXOS_MCGRP_DECIDED) ||
	    paxosnl_subscribe(events, PAXOS_MCGRP_EVENTS))
		return fail_kernel(events, "log of \"%s\"", follow->group);
	stop_on_signals();
	while (!stop_asked()) {
		rc = follow_read(follow);
		if (rc < 0 && !stop_asked())
			rc = follow_wait(follow, events);
		if (rc >= 0)
			return rc;
	}
	return EXIT_DONE;
}

static int log_follow(struct ctl *ctl, int argc, char **argv)
{
	struct follow follow = { .ctl = ctl, .next = 1 };
	struct paxosnl_group group;
	struct paxosnl *events;
	bool once = false;
	struct arg args[] = {
		{ "from", ARG_U64, &follow.from, false, 1, UINT64_MAX - 65536 },
		{ "count", ARG_U64, &follow.left, false, 1, UINT64_MAX },
		{ "once", ARG_FLAG, &once },
	};
	int rc;

	rc = args_group(&argc, &argv, &follow.group);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	/* "once" must also read earlier entries, because they may have copies of later values. */
	if (follow.from && !once)
		follow.next = follow.from;
	follow.explicit = args[0].seen || once;
	if (args[0].seen && !paxosnl_group_get(ctl->nl, follow.group, &group) &&
	    group.prefix < follow.from)
		note(ctl, "waiting for instance %" PRIu64
		     ": \"%s\" is decided up to instance %" PRIu64,
		     follow.from, follow.group, group.prefix);
	follow.limited = args[1].seen;
	if (once && paxosnl_sessions_open(&follow.sessions, 1))
		return fail("out of memory");
	rc = paxosnl_open(&events);
	if (rc) {
		paxosnl_sessions_close(follow.sessions);
		return fail_open(rc);
	}
	rc = follow_run(&follow, events);
	paxosnl_close(events);
	paxosnl_sessions_close(follow.sessions);
	return rc;
}

static int log_trim(struct ctl *ctl, int argc, char **argv)
{
	const char *group;
	bool force = false;
	uint64_t to = 0;
	struct arg args[] = {
		{ "to", ARG_U64, &to, true, 1, UINT64_MAX },
		{ "force", ARG_FLAG, &force },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &group, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	rc = snapshot_cover(ctl, group, to);
	if (rc && !force)
		return rc;
	if (paxosnl_group_trim(ctl->nl, group, to, force))
		return fail_kernel(ctl->nl, "cannot trim the log of \"%s\"",
				   group);
	return EXIT_DONE;
}

static int log_barrier(struct ctl *ctl, int argc, char **argv)
{
	uint32_t timeout = BARRIER_TIMEOUT;
	uint64_t instance = 0;
	const char *group;
	struct arg args[] = {
		{ "timeout", ARG_U32, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &group, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	rc = paxosnl_barrier(ctl->nl, group, timeout, &instance);
	if (rc == -ETIME) {
		fail("no answer to the barrier of \"%s\" within %u ms: there is no leader (start one with \"paxosctl leader run %s\"), or it reaches no quorum (see \"paxosctl group show\")",
		     group, timeout, group);
		return EXIT_UNKNOWN;
	}
	if (rc)
		return fail_kernel(ctl->nl, "log of \"%s\"", group);
	print_list_begin(&ctl->print);
	print_begin(&ctl->print);
	print_number(&ctl->print, "instance", "instance", instance);
	if (!instance)
		print_text(&ctl->print, "(nothing was decided before)");
	print_end(&ctl->print);
	print_list_end(&ctl->print);
	return EXIT_DONE;
}

static const struct command commands[] = {
	{ "show", log_show, "show GROUP [ from N ] [ to N ]" },
	{ "follow", log_follow, "follow GROUP [ from N ] [ count N ] [ once ]" },
	{ "outcome", log_outcome,
	  "outcome GROUP client HEX sequence N [ close ] [ timeout MS ]" },
	{ "barrier", log_barrier, "barrier GROUP [ timeout MS ]" },
	{ "trim", log_trim, "trim GROUP to N [ force ]" },
};

int do_log(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "log", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
