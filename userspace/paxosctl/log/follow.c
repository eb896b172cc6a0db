// SPDX-License-Identifier: GPL-2.0
/* paxosctl log follow: print the values of a group when this node learns them. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "driver/reader.h"
#include "log.h"

/* Read the log in parts, so that a signal takes effect between two of them. */
#define FOLLOW_CHUNK	1024u

#define FOLLOW_NEWS	(PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH)

/**
 * struct follow - a run of "log follow"
 * @ctl: the context
 * @group: name of the group
 * @next: the next instance to read
 * @from: the first instance to print, 0 = the first one that is available on this node
 * @explicit: selects what happens if @next is trimmed: true = follow_trimmed() decides, false = the
 *	trimmed instances are skipped silently
 * @left: number of values still to print; used only if @limited is set
 * @limited: true if the command ends after @left more values
 * @trimmed: if @next is trimmed, the last trimmed instance, otherwise 0
 * @more: the kernel announced new instances
 * @deleted: the group was stopped or deleted
 * @sessions: session table, used to detect repeated values; NULL unless the user gave "once"
 * @confused: @sessions refused an entry
 * @topic: print the values with this topic, NULL = those without a topic
 * @numbered: print the instance before each value
 * @file: the state file, if it is open
 * @passed: the output has all values up to this instance, 0 = none
 * @hash: running hash of the log at the instance @passed
 * @kept: the value of @passed that was last saved in the state file
 * @printed: a value was printed since the state file was last written
 * @foreign: the state file belongs to another log
 * @lost: a recovery has lost the instances before @from; @next is the first of them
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
	const char *topic;
	bool numbered;
	struct position file;
	uint64_t passed;
	uint64_t hash;
	uint64_t kept;
	bool printed;
	bool foreign;
	bool lost;
};

/*
 * Prints the entry if it is a value that the user wants to see. Returns true if the entry was
 * printed.
 */
static bool follow_print(struct follow *follow, const struct paxosnl_entry *entry)
{
	struct paxosnl_delivery delivery = { PAXOSNL_DELIVER };
	struct print *p = &follow->ctl->print;
	char topic[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;

	follow->confused = follow->sessions &&
			   paxosnl_sessions_feed(follow->sessions, entry, &delivery);
	if (follow->confused || entry->instance < follow->from)
		return false;
	follow->passed = entry->instance;
	follow->hash = entry->hash;
	if (delivery.verdict != PAXOSNL_DELIVER ||
	    !entry_has_topic(entry, follow->topic, &value, topic))
		return false;
	follow->printed = true;
	if (p->json) {
		log_print(follow->ctl, entry);
		return true;
	}
	if (follow->numbered)
		fprintf(p->file, "%" PRIu64 " ", entry->instance);
	fwrite(value.value, 1, value.length, p->file);
	putc('\n', p->file);
	return true;
}

/*
 * Save the position in the state file. Flush the output to the disk first. Otherwise, after a power
 * cut, the state file could say that a value was printed although the output lacks that value.
 */
static int follow_keep_position(struct follow *follow)
{
	if (ctl_flush(follow->ctl, EXIT_DONE))
		return EXIT_USAGE;
	if (follow->file.fd < 0 || follow->passed == follow->kept)
		return EXIT_DONE;
	if (follow->printed && fdatasync(STDOUT_FILENO) && errno != EINVAL && errno != EROFS)
		return fail("cannot write the result: %s", strerror(errno));
	follow->printed = false;
	follow->kept = follow->passed;
	return position_write(&follow->file, false);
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
	if (entry_skips(entry, follow->from)) {
		follow->lost = true;
		follow->next = entry->previous + 1;
		return 1;
	}
	/* If the kernel has left out entries before this one, they were trimmed. */
	if (entry->previous + 1 != follow->next && entry->instance != follow->next) {
		follow->trimmed = entry->instance - 1;
		return 1;
	}
	follow->next = entry->instance + 1;
	follow->explicit = true;
	follow->from = follow->from ? : entry->instance;
	follow->foreign = entry->instance == follow->passed && entry->hash != follow->hash;
	if (follow->foreign || !follow_print(follow, entry))
		return follow->foreign || follow->confused;
	/* Stop after a failed write, because further lines would leave a gap in the output. */
	return ferror(follow->ctl->print.file) || (follow->limited && !--follow->left);
}

static int follow_event_cb(const struct paxosnl_event *event, void *data)
{
	struct follow *follow = data;

	if (event->type == PAXOS_CMD_DECIDED_NTF &&
	    !strcmp(event->decided.group, follow->group))
		follow->more = true;
	/* The node may have installed a snapshot, so read the log again. */
	else if (event->type == PAXOS_CMD_GROUP_NTF && !strcmp(event->group.name, follow->group))
		follow->more = true;
	else if (event->type == PAXOS_CMD_GROUP_DEL_NTF &&
		 !strcmp(event->group.name, follow->group))
		follow->deleted = true;
	return 0;
}

/*
 * Called if the next instance to read is trimmed. Without the keyword "once", that is an error.
 * With "once", load the sessions from the snapshot and continue after the snapshot, but fail if
 * this would skip an instance that the user wants to see.
 */
static int follow_trimmed(struct follow *follow)
{
	const uint64_t wanted = follow->from ? MAX(follow->next, follow->from) : 0;
	struct ctl *ctl = follow->ctl;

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
		rc = watch_entries(ctl->nl, follow->group, before, before + FOLLOW_CHUNK - 1,
				   follow_entry_cb, follow);
		if (follow_keep_position(follow))
			return EXIT_USAGE;
		if (rc < 0)
			return fail_kernel(ctl->nl, "log of \"%s\"", follow->group);
		if (follow->lost) {
			fail("log of \"%s\": " READER_LOST, follow->group, follow->from - 1,
			     follow->next - 1);
			return EXIT_REFUSED;
		}
		if (follow->foreign)
			return fail("\"%s\" belongs to another log; remove it to begin anew",
				    follow->file.path);
		if (follow->trimmed) {
			rc = follow_trimmed(follow);
			if (rc)
				return rc;
		}
		if (follow->confused)
			return fail("log of \"%s\": %s", follow->group,
				    paxosnl_sessions_error(follow->sessions));
		if (rc)
			return EXIT_DONE;
	} while (follow->next != before && !stop_asked());
	return -1;
}

/* Wait for the channel's news, and ask for the next. */
static int follow_wait_news(struct follow *follow)
{
	struct pollfd fd = { watch_fd(follow->ctl->nl), POLLIN };
	struct paxos_channel_status s;

	follow->more = poll(&fd, 1, 1000) > 0;
	return watch_status(follow->ctl->nl, follow->more ? FOLLOW_NEWS : 0, &s);
}

/* @events is NULL if the command has a watch. */
static int follow_wait(struct follow *follow, struct paxosnl *events)
{
	int rc;

	while (!follow->more && !stop_asked()) {
		if (stop_unread(follow->ctl))
			return EXIT_DONE;
		rc = events ? paxosnl_event_read(events, 1000, follow_event_cb, follow) :
			      follow_wait_news(follow);
		/* A lost event may have announced new instances, so read the log again. */
		if (rc == -ENOBUFS)
			follow->more = true;
		else if (rc && rc != -EINTR)
			return fail_kernel(events ? : follow->ctl->nl, "log of \"%s\"",
					   follow->group);
		if (follow->deleted) {
			fail("log of \"%s\": the group was stopped or deleted", follow->group);
			return EXIT_REFUSED;
		}
	}
	follow->more = false;
	return -1;
}

/* Ask for news before reading the log, so that no instance is missed in between. */
static int follow_listen(struct follow *follow, struct paxosnl **events)
{
	struct paxosnl *nl = follow->ctl->nl;
	struct paxos_channel_status s;
	int rc;

	if (!watch_open(nl, follow->group, 0) && !watch_status(nl, FOLLOW_NEWS, &s))
		return EXIT_DONE;
	watch_close(nl);
	if (ctl_uses_service(follow->ctl))
		return fail_kernel(nl, "log of \"%s\"", follow->group);
	rc = paxosnl_open(events);
	if (rc)
		return fail_open(rc);
	if (paxosnl_subscribe(*events, PAXOS_MCGRP_DECIDED) ||
	    paxosnl_subscribe(*events, PAXOS_MCGRP_EVENTS))
		return fail_kernel(*events, "log of \"%s\"", follow->group);
	return EXIT_DONE;
}

/* A reader that has seen the empty log must not skip the first values. */
static void follow_fix_start(struct follow *follow)
{
	struct paxosnl_group g;

	if (follow->from || watch_group(follow->ctl->nl, follow->group, &g) ||
	    g.trim_policy != PAXOS_TRIM_AUTO || !g.has_identity || g.needs_snapshot)
		return;
	follow->from = follow->next;
	follow->explicit = true;
}

static int follow_run(struct follow *follow, struct paxosnl *events)
{
	int rc;

	stop_after_writes();
	while (!stop_asked()) {
		rc = follow_read(follow);
		follow_fix_start(follow);
		if (rc < 0 && !stop_asked())
			rc = follow_wait(follow, events);
		if (rc >= 0)
			return rc;
	}
	return EXIT_DONE;
}

static int follow_begin(struct follow *follow, bool once)
{
	struct ctl *ctl = follow->ctl;
	struct paxosnl_group group;
	struct paxosnl *events = NULL;
	int rc;

	follow->kept = follow->passed;
	if (follow->passed)
		follow->from = follow->passed + 1;
	/*
	 * With "once", read from instance 1 even if the output starts later. The earlier entries
	 * are needed to recognise a repeated value, which must be skipped.
	 */
	follow->next = follow->from && !once ? follow->from : 1;
	follow->explicit = follow->from || once;
	follow->limited = follow->left;
	if (follow->from && !paxosnl_group_get(ctl->nl, follow->group, &group) &&
	    group.prefix < (follow->passed ? : follow->from))
		note(ctl, "waiting for instance %" PRIu64
		     ": \"%s\" is decided up to instance %" PRIu64,
		     follow->from, follow->group, group.prefix);
	if (once && paxosnl_sessions_open(&follow->sessions, 1))
		return fail("out of memory");
	rc = follow_listen(follow, &events) ? : follow_run(follow, events);
	paxosnl_close(events);
	paxosnl_sessions_close(follow->sessions);
	return rc;
}

int log_follow(struct ctl *ctl, int argc, char **argv)
{
	struct follow follow = { .ctl = ctl, .file.fd = -1 };
	const struct position_field fields[] = {
		{ "instance", &follow.passed }, { "hash", &follow.hash },
	};
	bool once = false;
	struct arg args[] = {
		{ "from", ARG_U64, &follow.from, false, 1, UINT64_MAX - 65536 },
		{ "count", ARG_U64, &follow.left, false, 1, UINT64_MAX },
		{ "once", ARG_FLAG, &once },
		{ "topic", ARG_TEXT, &follow.topic, false, 1, PAXOSNL_NAME_MAX },
		{ "state", ARG_PATH, follow.file.path },
		{ "numbered", ARG_FLAG, &follow.numbered },
	};
	int rc;

	follow.file.fields = fields;
	follow.file.count = ARRAY_SIZE(fields);
	rc = args_group(&argc, &argv, &follow.group) ? :
	     args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && *follow.file.path && !once)
		rc = fail("\"state\" works only with \"once\"");
	rc = rc ? : ctl_open_group(ctl, follow.group);
	if (!rc && *follow.file.path)
		rc = position_open(&follow.file);
	rc = rc ? : follow_begin(&follow, once);
	if (follow.file.fd >= 0)
		fdatasync(follow.file.fd);
	position_close(&follow.file);
	return rc;
}
