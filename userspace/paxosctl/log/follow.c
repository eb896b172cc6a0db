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
#include "netlink/nl.h"

/* Read the log in parts, so that a signal takes effect between two of them. */
#define FOLLOW_CHUNK	1024u

#define FOLLOW_BARRIER	1000u	/* longest wait for a leader's answer in ms */
#define FOLLOW_IDLE	3000u	/* ms without news until the next look at the node's state */
#define FOLLOW_HOLE	200	/* ms between two looks for a segment that the node lacks */

/* Marks the origin of the log in &follow.start. */
#define FOLLOW_ORIGIN	0x8000000000000000ull

#define FOLLOW_GO_ON \
	"; read the missing values on a node that has them, or go on without them by giving \"from %" \
	PRIu64 "\""

#define FOLLOW_RAW	"\"raw\" prints all values that this node has, including duplicates"

#define FOLLOW_NEWS	(PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH)

/**
 * struct follow - a run of "log follow"
 * @ctl: the context
 * @group: name of the group
 * @next: the next instance to read
 * @from: the first instance to print, 0 = that of the oldest value on this node
 * @ends: the command ends after the instance @end
 * @end: see @ends
 * @timeout: with @ends, the longest wait in ms
 * @explicit: selects what happens if @next is trimmed: true = follow_trimmed() decides, false = the
 *	trimmed instances are skipped silently
 * @left: number of values still to print; used only if @limited is set
 * @limited: true if the command ends after @left more values
 * @trimmed: if @next is trimmed, the last trimmed instance, otherwise 0
 * @more: the kernel announced new instances
 * @sessions: session table, used to detect repeated values; NULL if the user gave "raw"
 * @backlog: the values between @next and the trim point
 * @st: the node, for @backlog
 * @stops: the last value from @backlog has ended the command
 * @confused: @sessions refused an entry
 * @multiline: instance of a value that cannot be printed because of a line break, 0 = none
 * @topic: print the values with this topic, NULL = those without a topic
 * @numbered: print the instance before each value
 * @file: the state file, if it is open
 * @passed: the output has all values up to this instance, 0 = none
 * @hash: running hash of the log at the instance @passed
 * @kept: the value of @passed that was last saved in the state file
 * @printed: a value was printed since the state file was last written
 * @foreign: the state file belongs to another log
 * @lost: a recovery has lost the instances before @from, and this one follows them; @next is the
 *	first lost one. 0 = none is lost.
 * @resume: the user's "from", which counts only if the state file's position is trimmed or lost
 * @topic_hash: hash of the topic of the state file, 0 = not known
 * @start: the first instance for a state file whose reader has passed none yet, 0 = any. After
 *	that, the file has the origin of the log in its place, with FOLLOW_ORIGIN.
 * @origin: that value for this log, 0 = not known
 * @caught_up: the command has read all of the log once
 * @matched: a value has had the topic, or an earlier run has used it
 * @others: the command has read a value of any topic
 * @recovered: the log ends before @passed because of a recovery
 */
struct follow {
	struct ctl *ctl;
	const char *group;
	uint64_t next;
	uint64_t from;
	bool ends;
	uint64_t end;
	uint32_t timeout;
	bool explicit;
	uint64_t left;
	bool limited;
	uint64_t trimmed;
	bool more;
	struct paxosnl_sessions *sessions;
	struct backlog backlog;
	struct store st;
	bool stops;
	bool confused;
	uint64_t multiline;
	const char *topic;
	bool numbered;
	struct position file;
	uint64_t passed;
	uint64_t hash;
	uint64_t kept;
	bool printed;
	bool foreign;
	uint64_t lost;
	uint64_t resume;
	uint64_t topic_hash;
	uint64_t start;
	uint64_t origin;
	bool caught_up;
	bool matched;
	bool others;
	bool recovered;
};

/*
 * A program that reads lines would take each line of the value for a value of its own. Python, Java
 * and Node.js also end a line at a CR, which is harmless only as the last byte.
 */
static bool follow_would_split(const struct print *p, const struct paxosnl_entry *value)
{
	if (p->json || p->terminal || !value->length)
		return false;
	return memchr(value->value, '\n', value->length) ||
	       memchr(value->value, '\r', value->length - 1);
}

/*
 * Prints the entry if it is a value that the user wants to see, and no duplicate. Returns true if
 * the entry was printed.
 */
static bool follow_print(struct follow *follow, const struct paxosnl_entry *entry, bool applied)
{
	struct print *p = &follow->ctl->print;
	char topic[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;
	const bool matches = entry_has_topic(entry, follow->topic, &value, topic);
	const bool wanted = applied && matches;

	follow->matched |= matches;
	follow->others |= entry->kind == PAXOS_KIND_VALUE || entry->kind == PAXOS_KIND_TOPIC;
	if (entry->instance < follow->from)
		return false;
	if (wanted && follow_would_split(p, &value)) {
		follow->multiline = entry->instance;
		return false;
	}
	follow->passed = entry->instance;
	follow->hash = entry->hash;
	if (!wanted)
		return false;
	follow->printed = true;
	if (p->json) {
		log_print(follow->ctl, entry);
		return true;
	}
	if (follow->numbered)
		fprintf(p->file, "%" PRIu64 " ", entry->instance);
	print_bytes(p, value.value, value.length);
	putc('\n', p->file);
	return true;
}

/*
 * Save the position in the state file. Flush the output to the disk first. Otherwise, after a power
 * cut, the state file could say that a value was printed although the output lacks that value.
 */
static int follow_keep_position(struct follow *follow)
{
	const bool first = !follow->kept;

	if (ctl_flush(follow->ctl, EXIT_DONE))
		return EXIT_USAGE;
	if (follow->file.fd < 0 || follow->passed == follow->kept)
		return EXIT_DONE;
	if (follow->printed && fdatasync(STDOUT_FILENO) && errno != EINVAL && errno != EROFS)
		return fail("cannot write the result: %s", strerror(errno));
	follow->printed = false;
	follow->kept = follow->passed;
	follow->start = follow->origin ? : follow->start;
	return position_write(&follow->file, first);
}

/* Returns true to stop reading. */
static bool follow_take(struct follow *follow, const struct paxosnl_entry *entry, bool applied)
{
	if (follow->ends && entry->instance > follow->end)
		return true;
	if (!follow_print(follow, entry, applied))
		return follow->multiline;
	/* Stop after a failed write, because further lines would leave a gap in the output. */
	return ferror(follow->ctl->print.file) || (follow->limited && !--follow->left);
}

static int follow_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct paxosnl_delivery delivery = { PAXOSNL_DELIVER };
	struct follow *follow = data;

	if (entry->trimmed >= follow->next) {
		if (follow->explicit) {
			follow->trimmed = entry->trimmed;
			return 1;
		}
		if (follow->caught_up)
			fail("warning: instances %" PRIu64 " to %" PRIu64
			     " were trimmed before they could be read", follow->next,
			     entry->trimmed);
		else
			note(follow->ctl, "beginning at instance %" PRIu64
			     ", because the log is trimmed", entry->trimmed + 1);
		follow->next = entry->trimmed + 1;
	}
	if (!entry->instance)
		return 0;
	if (entry_skips(entry, follow->from)) {
		follow->lost = entry->instance;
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
	follow->confused = !follow->foreign && follow->sessions &&
			   paxosnl_sessions_feed(follow->sessions, entry, &delivery);
	return follow->foreign || follow->confused ||
	       follow_take(follow, entry, delivery.verdict == PAXOSNL_DELIVER);
}

static int follow_kept_cb(const struct paxosnl_entry *entry, void *data)
{
	struct follow *follow = data;

	follow->from = follow->from ? : entry->instance;
	follow->stops = follow_take(follow, entry, true);
	return follow->stops;
}

/* The instances from @follow->from to just below @next are gone. Does the user skip them? */
static bool follow_skips(struct follow *follow, uint64_t next)
{
	if (follow->resume < next)
		return false;
	fail("warning: leaving out instances %" PRIu64 " to %" PRIu64
	     ", because the position in \"%s\" is no longer in the log",
	     MAX(follow->from, follow->passed + 1), follow->resume - 1, follow->file.path);
	follow->from = follow->resume;
	follow->resume = 0;
	return true;
}

/* Get the instance up to which the user has, or does not want, the values. */
static uint64_t follow_position(const struct follow *follow)
{
	return MAX(MAX(follow->next, follow->from) - 1, follow->passed);
}

/* Values above @position are gone, and the output can go on at @next. Returns an exit code. */
static int follow_gone(struct follow *follow, uint64_t position, uint64_t trim, uint64_t next)
{
	if (follow_skips(follow, next))
		return EXIT_DONE;
	if (position < trim)
		fail("instance %" PRIu64 " is trimmed on this node: its log begins at instance %"
		     PRIu64 FOLLOW_GO_ON "%s%s", position + 1, MIN(trim + 1, next), next,
		     position ? "" : " or \"from oldest\"",
		     follow->backlog.is_covered ? "; " BACKLOG_IS_COVERED : "");
	else
		fail("duplicates cannot be recognised before instance %" PRIu64
		     ", which follows the snapshot" FOLLOW_GO_ON "; " FOLLOW_RAW, next, next);
	return EXIT_REFUSED;
}

/* A recovery has kept the log up to @kept, and it goes on at @next. Returns an exit code. */
static int follow_lost(struct follow *follow, uint64_t kept, uint64_t next)
{
	follow->lost = 0;
	if (follow_skips(follow, next))
		return EXIT_DONE;
	fail("log of \"%s\": " READER_LOST "; to go on with the new values, give \"from %" PRIu64
	     "\"", follow->group, follow_position(follow), kept, next);
	return EXIT_REFUSED;
}

/* Like follow_lost(), if the recoveries in @log have lost the position. */
static int follow_check_lost(struct follow *follow, const struct paxos_channel_journal *log)
{
	const uint64_t next = follow_position(follow) + 1, kept = lineage_kept(log, next);

	return kept + 1 < next ? follow_lost(follow, kept, lineage_resumed(log, next)) : EXIT_DONE;
}

static int follow_refuse_file(const struct follow *follow)
{
	return fail("\"%s\" belongs to another log, or only one of its readers is root: name another state file",
		    follow->file.path);
}

/*
 * Called if the next instance to read is trimmed. Unless the output is raw, load the sessions from
 * the snapshot, and begin the backlog that leads there. Returns an exit code.
 */
static int follow_trimmed(struct follow *follow)
{
	const uint64_t position = follow_position(follow), trim = follow->trimmed;
	const struct backlog_reader reader = {
		.topic = follow->topic ? : "",
		.have = position,
		.hash = position == follow->passed ? follow->hash : 0,
		.from_oldest = !follow->from,
	};
	struct ctl *ctl = follow->ctl;
	struct paxosnl_sessions *t;
	int rc;

	follow->trimmed = 0;
	if (!follow->sessions)
		return follow_gone(follow, position, trim, trim + 1);
	if (paxosnl_sessions_open(&t, 1))
		return fail("out of memory");
	sessions_reset(t, follow->next - 1, 0);
	if (paxosnl_sessions_load(ctl->nl, follow->group, t) ||
	    store_init(&follow->st, ctl->nl, follow->group)) {
		paxosnl_sessions_close(t);
		fail_kernel(ctl->nl, "log of \"%s\"", follow->group);
		note(ctl, FOLLOW_RAW);
		return EXIT_REFUSED;
	}
	rc = backlog_begin(&follow->backlog, &follow->st, t, &reader);
	if (rc == -ESTALE)
		return follow_check_lost(follow, &follow->backlog.all.log);
	return rc ? fail_kernel(ctl->nl, "log of \"%s\"", follow->group) : EXIT_DONE;
}

static void follow_end_backlog(struct follow *follow)
{
	paxosnl_sessions_close(follow->sessions);
	follow->sessions = backlog_finish(&follow->backlog);
	follow->next = paxosnl_sessions_next(follow->sessions);
	follow->matched |= topics_last(sessions_topics(follow->sessions), follow->topic ? : "") > 0;
	if (follow->from)
		return;
	follow->from = follow->next;
	note(follow->ctl, "beginning at instance %" PRIu64 ", because the log is trimmed",
	     follow->next);
}

/* The node lacks a segment since the time *@since, 0 = just now. Returns an exit code. */
static int follow_await_segment(struct follow *follow, uint64_t *since)
{
	struct ctl *ctl = follow->ctl;

	if (follow->ends && *since && now_ms() - *since >= follow->timeout) {
		fail("log of \"%s\": %s (see \"paxosctl group health %s\")", follow->group,
		     paxosnl_error(ctl->nl), follow->group);
		return EXIT_UNKNOWN;
	}
	if (!*since)
		note(ctl, "waiting: %s", paxosnl_error(ctl->nl));
	*since = *since ? : now_ms();
	stop_wait(-1, FOLLOW_HOLE);
	return store_update(&follow->st) ? fail_kernel(ctl->nl, "log of \"%s\"", follow->group) :
					   EXIT_DONE;
}

static int follow_refuse_multiline(const struct follow *follow)
{
	return fail("the value at instance %" PRIu64
		    " has a line break, so it would look like several values: run the command with -j, which prints each value in base64%s",
		    follow->multiline,
		    *follow->file.path ? "; with \"count 1\", that run passes only this value" : "");
}

/* Prints the backlog, if there is one. Returns an exit code, or -1 to continue. */
static int follow_read_backlog(struct follow *follow)
{
	struct backlog *b = &follow->backlog;
	uint64_t since = 0, scanned;
	int rc = EXIT_DONE, step;

	while (b->sessions && !rc && !follow->stops && !stop_asked()) {
		scanned = b->scanned;
		step = backlog_step(b, follow_kept_cb, follow);
		since = b->scanned == scanned ? since : 0;
		if (follow_keep_position(follow))
			return EXIT_USAGE;
		if (!step) {
			follow_end_backlog(follow);
		} else if (step == -ENODATA) {
			rc = stop_unread(follow->ctl) ? -1 : follow_await_segment(follow, &since);
		} else if (step == -EAGAIN) {
			backlog_close(b);
		} else if (step == -ERANGE) {
			backlog_close(b);
			rc = follow_gone(follow, b->reader.have, follow->st.group.trim,
					 b->gone + 1);
		} else if (step == -ESTALE && *follow->file.path) {
			rc = follow_refuse_file(follow);
		} else if (step < 0) {
			rc = fail_kernel(follow->ctl->nl, "log of \"%s\"", follow->group);
		}
	}
	if (follow->multiline)
		return follow_refuse_multiline(follow);
	return rc > 0 ? rc : b->sessions ? EXIT_DONE : -1;
}

/* Prints all decided instances. Returns an exit code, or -1 to continue. */
static int follow_read(struct follow *follow)
{
	struct ctl *ctl = follow->ctl;
	uint64_t before;
	bool again;
	int rc;

	do {
		before = follow->next;
		rc = watch_entries(ctl->nl, follow->group, before, before + FOLLOW_CHUNK - 1,
				   follow_entry_cb, follow);
		if (follow_keep_position(follow))
			return EXIT_USAGE;
		if (rc < 0)
			return fail_kernel(ctl->nl, "log of \"%s\"", follow->group);
		if (follow->foreign)
			return follow_refuse_file(follow);
		if (follow->multiline)
			return follow_refuse_multiline(follow);
		if (follow->confused)
			return fail("log of \"%s\": %s", follow->group,
				    paxosnl_sessions_error(follow->sessions));
		again = follow->lost || follow->trimmed;
		if (!again && rc)
			return EXIT_DONE;
		rc = follow->lost ? follow_lost(follow, follow->next - 1, follow->lost) :
		     follow->trimmed ? follow_trimmed(follow) : EXIT_DONE;
		if (rc)
			return rc;
		rc = follow_read_backlog(follow);
		if (rc >= 0)
			return rc;
	} while ((again || follow->next != before) && !stop_asked());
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

static bool follow_is_removed(const struct follow *follow)
{
	struct paxosnl_group g;

	return !paxosnl_group_get(follow->ctl->nl, follow->group, &g) &&
	       group_is_removed(follow->ctl->nl, &g);
}

static int follow_wait(struct follow *follow)
{
	uint64_t look_at = now_ms() + FOLLOW_IDLE;

	while (!follow->more && !stop_asked()) {
		if (stop_unread(follow->ctl))
			return EXIT_DONE;
		if (now_ms() >= look_at) {
			if (follow_is_removed(follow)) {
				fail("this node was removed from \"%s\": read the log on a member",
				     follow->group);
				return EXIT_REFUSED;
			}
			look_at = now_ms() + FOLLOW_IDLE;
		}
		if (follow_wait_news(follow))
			return fail_kernel(follow->ctl->nl, "log of \"%s\"", follow->group);
	}
	follow->more = false;
	return -1;
}

/* Ask for news before reading the log, so that no instance is missed in between. */
static int follow_listen(struct follow *follow)
{
	struct paxosnl *nl = follow->ctl->nl;
	struct paxos_channel_status s;

	if (watch_open(nl, follow->group, 0) || watch_status(nl, FOLLOW_NEWS, &s))
		return fail_kernel(nl, "log of \"%s\"", follow->group);
	return EXIT_DONE;
}

/* A reader that has seen the empty log must not skip the first values. */
static int follow_fix_start(struct follow *follow)
{
	struct paxosnl_group g;

	if (follow->from || watch_group(follow->ctl->nl, follow->group, &g) ||
	    g.trim_policy != PAXOS_TRIM_AUTO || !g.has_identity || g.needs_snapshot)
		return EXIT_DONE;
	follow->from = follow->next;
	follow->start = follow->next;
	follow->explicit = true;
	return follow->file.fd < 0 ? EXIT_DONE : position_write(&follow->file, true);
}

/* A mistyped topic would look like a quiet one. */
static void follow_note_topic(const struct follow *follow)
{
	if (follow->matched)
		return;
	if (follow->topic)
		note(follow->ctl, "no value has the topic \"%s\" so far", follow->topic);
	else if (follow->others)
		note(follow->ctl, "all values so far have a topic, and only \"topic NAME\" prints them");
}

/*
 * The state file's position is beyond this node's log. Waiting helps only if the node is behind, so
 * ask the leader. Returns an exit code, or -1 to continue.
 */
static int follow_confirm(struct follow *follow)
{
	struct ctl *ctl = follow->ctl;
	struct paxosnl_group g;
	uint64_t latest;
	int rc;

	if (watch_group(ctl->nl, follow->group, &g) || g.prefix >= follow->passed)
		return -1;
	rc = watch_sync(ctl->nl, follow->group, FOLLOW_BARRIER, &latest);
	/* The barrier has taken the channel's news. */
	follow->more = !rc || rc == -ETIME;
	if (rc || latest >= follow->passed)
		return -1;
	if (!log_was_recovered(ctl, follow->group))
		return follow_refuse_file(follow);
	/* The first new entry will show which instances the recovery has lost. */
	follow->recovered = true;
	return -1;
}

/*
 * The hash of a trimmed position may be gone, so tell a state file of another log by the origin.
 * Returns an exit code.
 */
static int follow_check_file(struct follow *follow)
{
	struct paxos_channel_journal log;

	if (follow->file.fd < 0 || follow->origin ||
	    watch_journal(follow->ctl->nl, follow->group, &log) || !log.origin)
		return EXIT_DONE;
	follow->origin = log.origin | FOLLOW_ORIGIN;
	if (follow->start & FOLLOW_ORIGIN && follow->start != follow->origin)
		return follow_refuse_file(follow);
	return EXIT_DONE;
}

/* A reader that has got further than the end has read another log. Returns an exit code. */
static int follow_check_end(struct follow *follow)
{
	struct paxos_channel_journal log;

	if (follow_position(follow) <= follow->end)
		return EXIT_DONE;
	if (watch_journal(follow->ctl->nl, follow->group, &log))
		return fail_kernel(follow->ctl->nl, "log of \"%s\"", follow->group);
	if (follow_position(follow) < lineage_resumed(&log, follow->end + 1))
		return follow_check_lost(follow, &log);
	if (follow->passed)
		return follow_refuse_file(follow);
	fail("invalid \"from %" PRIu64 "\": the log of \"%s\" ends at instance %" PRIu64
	     ", so that position is of another log", follow->from, follow->group, follow->end);
	return EXIT_REFUSED;
}

static int follow_run(struct follow *follow)
{
	int rc;

	stop_after_writes();
	while (!stop_asked()) {
		rc = follow_check_file(follow);
		if (rc)
			return rc;
		rc = follow_read(follow);
		if (rc >= 0)
			return rc;
		if (follow_fix_start(follow))
			return EXIT_USAGE;
		if (!follow->caught_up)
			follow_note_topic(follow);
		follow->caught_up = true;
		if (follow->ends && follow->next > follow->end)
			return EXIT_DONE;
		rc = follow->next <= follow->passed && !follow->recovered ?
		     follow_confirm(follow) : -1;
		if (rc < 0 && !stop_asked())
			rc = follow_wait(follow);
		if (rc >= 0)
			return rc;
	}
	return EXIT_DONE;
}

/* A position also passes the values of other topics, so it is valid for only one topic. */
static int follow_open(struct follow *follow)
{
	const char *topic = follow->topic ? : "";
	const uint64_t hash = position_hash(0, topic, strlen(topic));

	if (position_open(&follow->file))
		return EXIT_USAGE;
	if (follow->passed && follow->topic_hash && follow->topic_hash != hash)
		return fail("\"%s\" is the position for another topic than %s%s%s: give that topic, or name another state file",
			    follow->file.path, *topic ? "\"" : "none", topic, *topic ? "\"" : "");
	follow->matched = follow->passed && follow->topic_hash;
	follow->topic_hash = hash;
	follow->kept = follow->passed;
	if (follow->passed) {
		follow->resume = follow->from;
		follow->from = follow->passed + 1;
	} else if (!follow->from && !(follow->start & FOLLOW_ORIGIN)) {
		follow->from = follow->start;
	}
	return EXIT_DONE;
}

static int follow_begin(struct follow *follow, bool once, bool oldest)
{
	struct ctl *ctl = follow->ctl;
	struct paxosnl_group group;
	int rc;

	/*
	 * To print each value once, read from instance 1 even if the output starts later. The
	 * earlier entries are needed to recognise a repeated value.
	 */
	follow->next = follow->from && !once ? follow->from : 1;
	follow->explicit = follow->from || once;
	follow->limited = follow->left;
	if (follow->from && !follow->ends && !paxosnl_group_get(ctl->nl, follow->group, &group) &&
	    group.prefix < (follow->passed ? : follow->from))
		note(ctl, "waiting for instance %" PRIu64
		     ": \"%s\" is decided up to instance %" PRIu64,
		     follow->from, follow->group, group.prefix);
	if (once && !oldest && !follow->from)
		follow->from = 1;
	if (once && paxosnl_sessions_open(&follow->sessions, 1))
		return fail("out of memory");
	rc = follow_listen(follow);
	if (!rc && follow->ends)
		rc = log_sync(ctl, follow->group, follow->timeout, "", &follow->end) ? :
		     follow_check_end(follow);
	rc = rc ? : follow_run(follow);
	backlog_close(&follow->backlog);
	paxosnl_sessions_close(follow->sessions);
	return rc;
}

int log_follow(struct ctl *ctl, int argc, char **argv)
{
	struct follow follow = { .ctl = ctl, .file.fd = -1, .timeout = BARRIER_TIMEOUT };
	const struct position_field fields[] = {
		{ "instance", &follow.passed }, { "hash", &follow.hash },
	}, notes[] = {
		{ "topic", &follow.topic_hash }, { "start", &follow.start }, { NULL },
	};
	bool once = false, raw = false, oldest = false;
	struct arg args[] = {
		{ "timeout", ARG_MS, &follow.timeout, false, 1, UINT32_MAX },
		{ "to end", ARG_FLAG, &follow.ends },
		{ "from oldest", ARG_FLAG, &oldest },
		{ "from", ARG_U64, &follow.from, false, 1, UINT64_MAX - 65536 },
		{ "count", ARG_U64, &follow.left, false, 1, UINT64_MAX },
		{ "once", ARG_FLAG, &once },
		{ "raw", ARG_FLAG, &raw },
		{ "topic", ARG_TEXT, &follow.topic, false, 1, PAXOSNL_NAME_MAX },
		{ "state", ARG_PATH, follow.file.path },
		{ "numbered", ARG_FLAG, &follow.numbered },
	};
	int rc;

	follow.file.fields = fields;
	follow.file.count = ARRAY_SIZE(fields);
	follow.file.notes = notes;
	rc = args_group(&argc, &argv, &follow.group) ? :
	     args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && raw && (once || *follow.file.path))
		rc = fail("\"raw\" prints duplicates, so it excludes \"%s\": leave out one of them",
			  once ? "once" : "state");
	if (!rc && oldest && follow.from)
		rc = fail("\"from\" is given twice");
	if (!rc && args[0].seen && !follow.ends)
		rc = fail("\"timeout\" limits the waits of \"to end\": give both, or neither");
	rc = rc ? : ctl_open_group(ctl, follow.group);
	if (!rc && *follow.file.path)
		rc = follow_open(&follow);
	rc = rc ? : follow_begin(&follow, !raw, oldest);
	if (follow.file.fd >= 0 && position_flush(&follow.file) && !rc)
		rc = EXIT_USAGE;
	position_close(&follow.file);
	return rc;
}
