// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log append: append each line of standard input to the log exactly once, even if the
 * command is interrupted and has to be run again.
 */
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "append.h"
#include "netlink/access.h"
#include "snapshot/snapshot.h"

#define APPEND_TIMEOUT	10000u	/* milliseconds */

/* A user without privileges cannot enter the node's directory. */
static int bulk_name_at_home(const struct store *st, const char *name, char path[PATH_MAX])
{
	const char *state = sandbox_root() ? : getenv("XDG_STATE_HOME"), *home = getenv("HOME");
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

/* A host may have joined a recovered group under another node id. Use its file of that time. */
static void bulk_find_earlier(char path[PATH_MAX])
{
	const char *name = strrchr(path, '/'), *id = name;
	char other[PATH_MAX];
	unsigned int node;

	if (!access(path, F_OK) || errno != ENOENT)
		return;
	while (isdigit(id[-1]))
		id--;
	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		if (snprintf(other, sizeof(other), "%.*s%u%s", (int)(id - path), path, node,
			     name) < PATH_MAX && !access(other, F_OK)) {
			memcpy(path, other, PATH_MAX);
			return;
		}
	}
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

	if (fstat(STDIN_FILENO, &file) || !S_ISREG(file.st_mode) || !file.st_nlink)
		return EXIT_DONE;
	length = readlink("/proc/self/fd/0", path, sizeof(path));
	if (length < 0) {
		fail("warning: without /proc, only \"state FILE\" lets a run continue an earlier one");
		return EXIT_DONE;
	}
	hash = position_hash((uint64_t)start, topic, strlen(topic));
	hash = position_hash(hash, path, (size_t)length);
	if (pread(STDIN_FILENO, first, sizeof(first) - 1, start) < 0)
		return fail("cannot read standard input: %s", strerror(errno));
	snprintf(name, sizeof(name), "append.%016" PRIx64,
		 position_hash(hash, first, strcspn(first, "\n")));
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

static void bulk_advise(const struct bulk *b)
{
	const uint64_t applied = b->record.applied;

	if (bulk_continues(b) && b->replaced)
		note(b->ctl, "run the same command again to append those that are lost");
	else if (b->too_long == applied + 1 && !b->replaced)
		note(b->ctl, "%" PRIu64 " lines are appended: shorten line %" PRIu64
		     " and repeat the command with \"from %" PRIu64
		     "\", or leave that line out with \"from %" PRIu64 "\"", applied, b->too_long,
		     b->too_long, b->too_long + 1);
	else if (bulk_continues(b) && b->record.read)
		note(b->ctl, "run the same command again on this host to continue after line %"
		     PRIu64, applied);
	else if (b->doubtful)
		fail("%" PRIu64 " lines are appended, and the lines %" PRIu64 " to %" PRIu64
		     " are in doubt: continue with \"from LINE\" at the first that is not applied",
		     applied, applied + 1, applied + b->doubtful);
	else if (applied && !b->replaced)
		note(b->ctl, "%" PRIu64 " lines are appended: to continue, repeat the command with \"from %"
		     PRIu64 "\"", applied, applied + 1);
}

static int bulk_report(struct ctl *ctl, const struct bulk *b, int rc)
{
	struct print *p = &ctl->print;

	if (rc && b->submitted)
		bulk_advise(b);
	if (rc)
		return rc;
	print_list_begin(p);
	print_begin(p);
	print_number(p, "lines", "lines", b->record.applied);
	if (b->earlier || p->json)
		print_number(p, "earlier", ", from earlier runs", b->earlier);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static int append_run(struct ctl *ctl, struct bulk *b)
{
	const struct submit_order *order = &b->order;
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
	rc = named ? EXIT_DONE : bulk_name_file(&st, b, order->topic ? : "", ctl_uses_service(ctl));
	if (!rc && !named && *b->file.path && log_was_recovered(ctl, order->group))
		bulk_find_earlier(b->file.path);
	if (!rc && *b->file.path)
		rc = bulk_open(b);
	rc = rc ? : bulk_resume(b) ? : bulk_replay(b);
	rc = ctl_flush(ctl, bulk_report(ctl, b, rc));
	if (!rc && !named && bulk_continues(b))
		unlink(b->file.path);
	return rc;
}

int log_append(struct ctl *ctl, int argc, char **argv)
{
	struct bulk b = {
		.ctl = ctl,
		.order = { .timeout = APPEND_TIMEOUT, .bulk = &b },
		.file.fd = -1,
	};
	struct bulk_record *r = &b.record;
	const struct position_field fields[] = {
		{ "target", &r->log.target }, { "applied", &r->applied }, { "read", &r->read },
		{ "hash", &r->hash }, { "client", &r->session.client },
		{ "sequence", &r->session.applied }, { "instance", &r->session.instance },
		{ "seen", &r->session.read },
	}, notes[] = {
		{ "origin", &r->log.origin }, { "group", &r->log.group },
		{ "incarnation", &r->log.incarnation }, { "open", &r->open },
		{ "client", &r->client }, { "first", &r->first }, { "since", &r->since },
		{ "check", &r->check }, { NULL },
	};
	struct submit_order *order = &b.order;
	bool input = false;
	struct arg args[] = {
		{ "topic", ARG_TEXT, &order->topic, false, 1, PAXOSNL_NAME_MAX },
		{ "state", ARG_PATH, b.file.path },
		{ "growing", ARG_FLAG, &order->whole },
		{ "from", ARG_U64, &b.from, false, 1, INT64_MAX },
		{ "timeout", ARG_MS, &order->timeout, false, 1, UINT32_MAX },
		{ "-", ARG_FLAG, &input, true },
	};
	int rc;

	rc = args_group(&argc, &argv, &order->group) ? :
	     args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && order->whole && !*b.file.path)
		rc = fail("\"growing\" needs \"state FILE\", which tells the next run where to go on");
	if (!rc && ctl->stdin_taken)
		rc = fail("\"-\" cannot read values, because standard input has the commands");
	if (!rc && order->topic && !strcmp(order->topic, PAXOSNL_ALL_TOPICS))
		rc = fail("invalid topic \"*\": it stands for all topics in \"log follow\"");
	rc = rc ? : ctl_open_group(ctl, order->group);
	if (rc)
		return rc;
	b.file.fields = fields;
	b.file.count = ARRAY_SIZE(fields);
	b.file.notes = notes;
	signal(SIGPIPE, SIG_IGN);
	rc = append_run(ctl, &b);
	position_close(&b.file);
	return rc;
}
