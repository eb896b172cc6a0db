// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log append: append each line of standard input to the log exactly once, even if the
 * command is interrupted and has to be run again.
 *
 * Before the kernel gets the first line of a session, the command writes the session to a state
 * file. If the run is interrupted, the next run reads that file and closes the session. The log
 * then shows how many lines of the session were applied.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "log.h"
#include "netlink/access.h"
#include "snapshot/snapshot.h"

#define APPEND_TIMEOUT	10000u	/* milliseconds */

/**
 * struct bulk_record - the numbers in the state file
 * @target: hash of the group's identity and the topic, 0 = the file is new
 * @applied: number of lines that are known to be applied
 * @read: number of lines that were read, and so may have reached the kernel
 * @hash: hash of the first @read lines
 * @session: state of the session after the first @applied lines. If the client id is 0, no lines
 *	are in flight, and the next run has no session to close.
 */
struct bulk_record {
	uint64_t target;
	uint64_t applied;
	uint64_t read;
	uint64_t hash;
	struct paxosnl_session session;
};

/**
 * struct bulk - a run of "log append"
 * @file: the state file; the path is empty if this run has no state file
 * @record: the numbers in the state file
 * @target: hash of the group's identity and the topic of this run
 * @earlier: number of lines that earlier runs have appended
 * @applied: number of lines that are applied, including those of earlier runs
 * @read: number of lines that this run has read
 * @hash: hash of the first @read lines
 * @verified: true if the input is known to begin with the lines that earlier runs have read
 * @doubtful: the outcome of some lines is not known
 */
struct bulk {
	struct position file;
	struct bulk_record record;
	uint64_t target;
	uint64_t earlier;
	uint64_t applied;
	uint64_t read;
	uint64_t hash;
	bool verified;
	bool doubtful;
};

static uint64_t bulk_hash(uint64_t before, const void *bytes, size_t length)
{
	const uint64_t key[2] = { before };
	uint64_t hash;

	crypto_shorthash((uint8_t *)&hash, bytes, length, (const uint8_t *)key);
	return hash;
}

bool bulk_continues(const struct bulk *b)
{
	return b->file.fd >= 0;
}

bool bulk_is_applied(const struct bulk *b, uint64_t line)
{
	return line <= b->earlier;
}

bool bulk_is_verified(const struct bulk *b)
{
	return b->verified && b->read >= b->earlier;
}

/*
 * Count a line of the input, and add it to the hash. Returns BULK_DIFFERS if the hash shows that
 * the earlier run had a different input. Returns EXIT_DONE otherwise.
 */
int bulk_line(struct bulk *b, const char *bytes, size_t length)
{
	b->hash = bulk_hash(b->hash, bytes, length);
	if (++b->read != b->record.read || b->verified)
		return EXIT_DONE;
	b->verified = b->hash == b->record.hash;
	return b->verified ? EXIT_DONE : BULK_DIFFERS;
}

void bulk_result(struct bulk *b, const struct paxosnl_receipt *receipt)
{
	b->applied += !receipt->status;
	b->doubtful |= receipt->status == PAXOSNL_NOT_KNOWN;
}

/*
 * Save the progress in the state file. Only the first write for a session must be durable. If a
 * later write is lost, the next run still finds the session in the file, and the log tells it how
 * many more lines were applied.
 */
int bulk_save(struct bulk *b, const struct paxosnl_session *session)
{
	const bool begins = session->client != b->record.session.client;

	b->record = (struct bulk_record){ b->target, b->applied, b->read, b->hash, *session };
	return bulk_continues(b) ? position_write(&b->file, begins) : EXIT_DONE;
}

/*
 * Some lines may have been in flight when the last run ended. Close the session of that run, and
 * find out how many of these lines are applied.
 */
static int bulk_settle(struct ctl *ctl, struct bulk *b, const struct submit_order *order)
{
	struct bulk_record *r = &b->record;
	struct fate fate = { .session = r->session, .sequence = r->session.applied + 1 };
	int rc;

	for (;;) {
		rc = outcome_find(ctl, order->group, &fate, true, order->timeout);
		if (rc || !fate.applied)
			break;
		/*
		 * This line is applied, and later lines may be, too. Read the log to find the last
		 * applied line, and then ask for the outcome of the line after it.
		 */
		paxosnl_session_read(ctl->nl, order->group, &fate.session, fate.sequence, NULL,
				     NULL);
		fate.sequence = fate.session.applied + 1;
	}
	if (rc || !fate.session.closed) {
		fail("it is not known whether the last run has appended the lines %" PRIu64
		     " to %" PRIu64 "; try again, or look for them and remove \"%s\"",
		     r->applied + 1, r->read, b->file.path);
		return EXIT_UNKNOWN;
	}
	r->applied += fate.session.applied - r->session.applied;
	r->session.client = 0;
	return position_write(&b->file, true);
}

/* A user without privileges cannot enter the node's directory. */
static int bulk_name_at_home(const struct store *st, const char *name, char path[PATH_MAX])
{
	const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
	const bool has_state = state && *state == '/';
	char *slash;

	if ((!has_state && (!home || *home != '/')) ||
	    snprintf(path, PATH_MAX, "%s%s/paxos/%s.node%u/%s", has_state ? state : home,
		     has_state ? "" : "/.local/state", st->name, st->group.node, name) >= PATH_MAX)
		return fail("cannot keep the position, so add \"state FILE\": HOME is not valid");
	for (slash = path; (slash = strchr(slash + 1, '/')); *slash = '/') {
		*slash = '\0';
		if (mkdir(path, 0700) && errno != EEXIST)
			return fail("cannot keep the position, so add \"state FILE\": cannot make %s: %s",
				    path, strerror(errno));
	}
	return EXIT_DONE;
}

/*
 * Called if the user has named no state file. Choose a path for the state file, in the directory
 * where this node keeps its snapshot, or at @home. Do so only if standard input is a regular file,
 * because only then can the next run read the same input again.
 *
 * The name of the state file is a hash of the topic and of the input's path, offset and first line.
 * So a new input file at the same path gets its own state file if its first line differs.
 */
static int bulk_name_file(struct store *st, struct bulk *b, const char *topic, bool home)
{
	const off_t start = lseek(STDIN_FILENO, 0, SEEK_CUR);
	char path[PATH_MAX], name[32], first[4096] = "";
	uint64_t hash;
	struct stat file;
	ssize_t length;
	int fd;

	length = readlink("/proc/self/fd/0", path, sizeof(path));
	if (length < 0 || fstat(STDIN_FILENO, &file) || !S_ISREG(file.st_mode) || !file.st_nlink)
		return EXIT_DONE;
	hash = bulk_hash(bulk_hash((uint64_t)start, topic, strlen(topic)), path, (size_t)length);
	if (pread(STDIN_FILENO, first, sizeof(first) - 1, start) < 0)
		return fail("cannot read standard input: %s", strerror(errno));
	snprintf(name, sizeof(name), "append.%016" PRIx64,
		 bulk_hash(hash, first, strcspn(first, "\n")));
	if (home)
		return bulk_name_at_home(st, name, b->file.path);
	/* The lock is not needed. Call store_lock() because it creates the node's directory. */
	fd = store_lock(st, "append", LOCK_SH);
	if (fd < 0)
		return fail_kernel(st->nl, "cannot keep the position, so add \"state FILE\"");
	close(fd);
	store_path(st, name, b->file.path);
	return EXIT_DONE;
}

static int bulk_run(struct ctl *ctl, struct bulk *b, const struct submit_order *order)
{
	int rc;

	if (b->record.target && b->record.target != b->target)
		return BULK_DIFFERS;
	rc = b->record.session.client ? bulk_settle(ctl, b, order) : EXIT_DONE;
	if (rc)
		return rc;
	b->earlier = b->record.applied;
	b->applied = b->earlier;
	b->verified = !b->record.read;
	b->read = 0;
	b->hash = 0;
	rc = submit_values(ctl, order);
	if (rc == BULK_DIFFERS || b->doubtful || !bulk_is_verified(b))
		return rc;
	return bulk_save(b, &(struct paxosnl_session){ .client = 0 }) ? : rc;
}

static int bulk_report(struct ctl *ctl, const struct bulk *b, int rc)
{
	struct print *p = &ctl->print;

	if (rc == BULK_DIFFERS)
		return fail("nothing is appended, because the lines, the topic or the group have changed since a run that appended at least %"
			    PRIu64 " lines; remove \"%s\" to begin anew", b->record.applied,
			    b->file.path);
	if (rc && bulk_continues(b) && b->read)
		note(ctl, "run the same command again to continue after line %" PRIu64, b->applied);
	else if (rc && b->applied)
		note(ctl, "%" PRIu64 " lines are appended; with \"state FILE\" the command could continue by itself",
		     b->applied);
	if (rc)
		return rc;
	print_list_begin(p);
	print_begin(p);
	print_number(p, "lines", "lines", b->applied);
	if (b->earlier || p->json)
		print_number(p, "earlier", ", from earlier runs", b->earlier);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static int append_run(struct ctl *ctl, struct bulk *b, const struct submit_order *order)
{
	const char *topic = order->topic ? : "";
	const bool named = *b->file.path;
	struct store st;
	int rc;

	if (store_init(&st, ctl->nl, order->group) || access_need_write(ctl->nl))
		return fail_kernel(ctl->nl, "cannot append to \"%s\"", order->group);
	if (!st.group.has_identity) {
		fail("cannot append to \"%s\": this node has not joined the group",
		     order->group);
		return EXIT_REFUSED;
	}
	b->target = bulk_hash(bulk_hash(0, st.group.identity, sizeof(st.group.identity)), topic,
			      strlen(topic));
	rc = named ? EXIT_DONE : bulk_name_file(&st, b, topic, ctl_uses_service(ctl));
	if (!rc && *b->file.path)
		rc = position_open(&b->file);
	rc = rc ? : bulk_run(ctl, b, order);
	rc = ctl_flush(ctl, bulk_report(ctl, b, rc));
	if (!rc && !named && bulk_continues(b))
		unlink(b->file.path);
	return rc;
}

int log_append(struct ctl *ctl, int argc, char **argv)
{
	struct bulk b = { .file.fd = -1 };
	struct bulk_record *r = &b.record;
	const struct position_field fields[] = {
		{ "target", &r->target }, { "applied", &r->applied }, { "read", &r->read },
		{ "hash", &r->hash }, { "client", &r->session.client },
		{ "sequence", &r->session.applied }, { "instance", &r->session.instance },
		{ "seen", &r->session.read },
	};
	struct submit_order order = { .timeout = APPEND_TIMEOUT, .lines = true, .bulk = &b };
	bool input = false;
	struct arg args[] = {
		{ "topic", ARG_TEXT, &order.topic, false, 1, PAXOSNL_NAME_MAX },
		{ "state", ARG_PATH, b.file.path },
		{ "timeout", ARG_MS, &order.timeout, false, 1, UINT32_MAX },
		{ "-", ARG_FLAG, &input, true },
	};
	int rc;

	rc = args_group(&argc, &argv, &order.group) ? :
	     args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && ctl->stdin_taken)
		rc = fail("\"-\" cannot read values, because standard input has the commands");
	if (!rc && order.topic && !strcmp(order.topic, PAXOSNL_ALL_TOPICS))
		rc = fail("invalid topic \"*\": it stands for all topics in \"log follow\"");
	rc = rc ? : ctl_open_group(ctl, order.group);
	if (rc)
		return rc;
	b.file.fields = fields;
	b.file.count = ARRAY_SIZE(fields);
	signal(SIGPIPE, SIG_IGN);
	rc = append_run(ctl, &b, &order);
	position_close(&b.file);
	return rc;
}
