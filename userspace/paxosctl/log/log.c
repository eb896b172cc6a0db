// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log: show and trim the log of a group. See also append.c, follow.c and outcome.c.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <linux/paxos_wire.h>

#include "driver/reader.h"
#include "lock/lock.h"
#include "log.h"
#include "snapshot/summary.h"
#include "trim/trim.h"

#define SHOW_STALE	"add \"stale\" to see this node's log, which may be out of date"

/* Has the group a recovery or a restore in its history? */
bool log_was_recovered(struct ctl *ctl, const char *group)
{
	struct paxos_channel_status s;

	watch_keep(ctl->nl, group);
	return watch_fd(ctl->nl) >= 0 && !watch_status(ctl->nl, 0, &s) && s.recoveries;
}

static void log_print_change(struct print *p, const struct paxosnl_entry *entry)
{
	struct paxos_wire_change change;

	if (entry->length < sizeof(change))
		return;
	memcpy(&change, entry->value, sizeof(change));
	print_nodes(p, "voters", "voters", be64toh(change.options.voters));
}

static bool log_print_registration(struct print *p, const struct paxosnl_entry *entry)
{
	struct registry request;
	const enum registry_verb verb = registry_decode(&request, entry);

	if (!verb)
		return false;
	print_string(p, "request", NULL, verb == REGISTRY_ADD ? "register" : "retire");
	print_name(p, "application", "name", request.label.name);
	print_name(p, "follows", "topic", request.label.topic);
	print_number(p, "node", "node", request.node);
	return true;
}

static void log_print_request(struct print *p, const struct paxosnl_entry *entry)
{
	static const char * const verbs[] = {
		"invalid", "acquire", "try", "renew", "release", "expire",
	};
	struct claim claim;
	const enum claim_verb verb = claim_decode(&claim, entry->value, entry->length);

	if (log_print_registration(p, entry))
		return;
	print_string(p, "request", NULL, verbs[verb]);
	if (verb)
		claim_print(p, &claim.shown);
}

static void log_print_value(struct print *p, const struct paxosnl_entry *value)
{
	print_name(p, "topic", NULL, value->topic ? : "");
	print_number(p, "length", NULL, value->length);
	print_value(p, "value", NULL, value->value, value->length);
}

void log_print(struct ctl *ctl, const struct paxosnl_entry *entry)
{
	char topic[PAXOSNL_NAME_MAX + 1];
	struct print *p = &ctl->print;
	struct paxosnl_entry value;

	print_begin(p);
	print_number(p, "instance", NULL, entry->instance);
	print_hex64(p, "hash", "hash", entry->hash);
	print_hex64(p, "client", "client", entry->client);
	print_number(p, "sequence", "sequence", entry->sequence);
	if (p->json || ctl->statistics)
		print_hex64(p, "digest", "digest", entry->digest);
	print_string(p, "kind", NULL, paxosnl_kind_name(entry->kind));
	if (entry_has_topic(entry, PAXOSNL_ALL_TOPICS, &value, topic)) {
		log_print_value(p, &value);
	} else if (entry->kind == PAXOS_KIND_LOCK) {
		log_print_request(p, entry);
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
 * @explicit: the user gave "from" or "to"
 * @next: the next instance expected, 0 before the first entry
 * @hole: instances were trimmed while the log was read
 * @shown: at least one entry was printed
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
		if (show->explicit)
			fail("instances up to %" PRIu64 " are trimmed on this node",
			     entry->trimmed);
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

/*
 * Called if there is no entry to show. An empty output would look like a fault, so say where the
 * log ends.
 */
static void log_note_end(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return;
	if (group.prefix && group.trim == group.prefix)
		note(ctl, "nothing to show: \"%s\" is decided and trimmed up to instance %" PRIu64
		     " on this node", name, group.prefix);
	else if (group.prefix)
		note(ctl, "nothing to show: \"%s\" is decided up to instance %" PRIu64 " on this node",
		     name, group.prefix);
	else
		note(ctl, "the log of \"%s\" is empty on this node", name);
}

/* Wait until this node has all that was decided before. @remedy ends the error after a timeout. */
int log_sync(struct ctl *ctl, const char *group, uint32_t timeout, const char *remedy,
	     uint64_t *instance)
{
	const int rc = watch_sync(ctl->nl, group, timeout, instance);

	if (rc == -ETIME) {
		fail("no answer to the barrier of \"%s\" within %u ms: " NO_LEADER "%s", group,
		     timeout, group, remedy);
		return EXIT_UNKNOWN;
	}
	if (watch_has_ended(ctl->nl)) {
		fail("no answer to the barrier of \"%s\": %s", group, paxosnl_error(ctl->nl));
		return EXIT_UNKNOWN;
	}
	if (rc)
		return fail_kernel(ctl->nl, "log of \"%s\"", group);
	return EXIT_DONE;
}

static int log_show(struct ctl *ctl, int argc, char **argv)
{
	struct log_show show = { .ctl = ctl };
	uint32_t timeout = BARRIER_TIMEOUT;
	uint64_t from = 1, to = 0, latest;
	const char *group;
	bool stale = false;
	struct arg args[] = {
		{ "from", ARG_U64, &from, false, 1, UINT64_MAX },
		{ "to", ARG_U64, &to, false, 1, UINT64_MAX },
		{ "stale", ARG_FLAG, &stale },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = args_group(&argc, &argv, &group);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && to && to < from)
		rc = fail("invalid range: \"to %" PRIu64 "\" is below \"from %" PRIu64 "\"",
			  to, from);
	if (!rc && stale && args[3].seen)
		rc = fail("\"stale\" does not wait, so it excludes \"timeout\": leave out one of them");
	if (!rc)
		rc = ctl_open_group(ctl, group);
	if (rc)
		return rc;
	watch_keep(ctl->nl, group);
	rc = stale ? EXIT_DONE : log_sync(ctl, group, timeout, "; " SHOW_STALE, &latest);
	if (rc)
		return rc;
	show.explicit = args[0].seen || args[1].seen;
	print_list_begin(&ctl->print);
	if (watch_entries(ctl->nl, group, from, to, log_show_cb, &show))
		rc = fail_kernel(ctl->nl, "log of \"%s\"", group);
	else if (show.hole || (show.explicit && show.next && !show.shown))
		rc = EXIT_REFUSED;
	else if (!show.shown)
		log_note_end(ctl, group);
	print_list_end(&ctl->print);
	return rc;
}

static int log_trim(struct ctl *ctl, int argc, char **argv)
{
	const char *group;
	bool force = false, keeps = false;
	struct store st;
	uint64_t to = 0;
	struct arg args[] = {
		{ "to", ARG_U64, &to, true, 1, UINT64_MAX },
		{ "force", ARG_FLAG, &force },
		{ "keep-values", ARG_FLAG, &keeps },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &group, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	watch_keep(ctl->nl, group);
	if (keeps && (store_init(&st, ctl->nl, group) ||
		      (to <= st.group.prefix && spill_values(&st, to, false))))
		return fail_kernel(ctl->nl, "cannot keep the values of \"%s\"", group);
	rc = snapshot_cover(ctl, group, to);
	if (rc && !force)
		return rc;
	if (paxosnl_group_trim(ctl->nl, group, to, force))
		return fail_kernel(ctl->nl, "cannot trim the log of \"%s\"",
				   group);
	if (!keeps && (store_init(&st, ctl->nl, group) || spill_discard(&st, to)))
		return fail_kernel(ctl->nl, "cannot delete the kept values of \"%s\"", group);
	summary_await_room(ctl->nl, group);
	return EXIT_DONE;
}

static int log_barrier(struct ctl *ctl, int argc, char **argv)
{
	uint32_t timeout = BARRIER_TIMEOUT;
	uint64_t instance = 0;
	const char *group;
	struct arg args[] = {
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = ctl_begin_use(ctl, argc, argv, &group, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	watch_keep(ctl->nl, group);
	rc = log_sync(ctl, group, timeout, "", &instance);
	if (rc)
		return rc;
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
	{ "show", log_show,
	  "show GROUP [ from N ] [ to N ] [ stale | timeout MS ]\n"
	  "       Print the current log. stale: print this node's log, even without a quorum." },
	{ "follow", log_follow,
	  "follow GROUP [ topic NAME ] [ from { N | oldest } ] [ count N ]\n"
	  "                           [ to end [ timeout MS ] ] [ numbered ]\n"
	  "                           [ raw | [ once ] [ state FILE ] ]\n"
	  "       Print each value once, and wait for more. raw: also print duplicates.\n"
	  "       to end: stop after the values that were decided when the command began." },
	{ "append", log_append,
	  "append GROUP [ topic NAME ] [ state FILE [ growing ] ]\n"
	  "                           [ from LINE ] [ timeout MS ] -\n"
	  "       Append each line of standard input to the log exactly once.\n"
	  "       growing: leave a last line without a newline to the next run." },
	{ "outcome", log_outcome,
	  "outcome GROUP client HEX sequence N [ close ] [ timeout MS ]" },
	{ "barrier", log_barrier, "barrier GROUP [ timeout MS ]" },
	{ "trim", log_trim, "trim GROUP to N [ keep-values ] [ force ]" },
};

int do_log(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "log", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
