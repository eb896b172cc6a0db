// SPDX-License-Identifier: GPL-2.0
/*
 * Names the store of this host as the right one (E25). That server may serve no client, so the
 * request and its answer pass through the log. The request alone changes nothing.
 */
#include <stdio.h>

#include "client.h"
#include "server/server.h"
#include "store/audit.h"

#define LOOK_MS	100

struct naming {
	uint64_t instance;	/* of the request */
	enum naming_answer answer;
};

static int take_answer(const struct paxosnl_entry *entry, void *naming)
{
	const struct bytes value = { entry->value, entry->length };
	struct naming *n = naming;

	if (!n->answer && value_is_audit(value))
		n->answer = audit_naming_answer(value, n->instance);
	return 0;
}

static enum paxosnl_status ask_server(struct paxosnl_log *log, struct naming *n)
{
	struct paxosnl_application reader = { .apply = take_answer, .topic = TOPIC };
	struct paxosnl_info info = { .size = sizeof(info) };
	enum paxosnl_status status = paxosnl_log_info(log, &info);
	struct paxosnl_receipt receipt;
	uint8_t value[AUDIT_SIZE];
	uint64_t end;

	if (status)
		return status;
	audit_encode_naming(value, info.node);
	status = paxosnl_log_append(log, TOPIC, value, sizeof(value), &receipt);
	if (status)
		return status;
	n->instance = receipt.instance;
	reader.from = receipt.instance;
	end = clock_now() + REQUEST_TIME;
	status = paxosnl_log_follow(log, &reader, n);
	while (!status && !n->answer && clock_now() < end)
		status = paxosnl_log_run(log, LOOK_MS);
	return status;
}

void admin_name_winner(const char *group)
{
	struct naming n = { 0 };
	struct paxosnl_log *log;
	const enum paxosnl_status status = paxosnl_log_open(&log, group) ? : ask_server(log, &n);

	if (status)
		die(MIN((int)status, EXIT_NOT_KNOWN), "%s: %s", group, paxosnl_log_error(log));
	paxosnl_log_close(log);
	if (n.answer == NAMING_UNANSWERED)
		die(EXIT_NOT_KNOWN,
		    "%s: the server of this host does not answer: start or upgrade it, let it catch up, and try again",
		    group);
	if (n.answer == NAMING_NEEDLESS)
		die(EXIT_REFUSED,
		    "%s: no stores are known to differ: see \"paxosctl group scrub %s\"", group,
		    group);
	if (n.answer == NAMING_DAMAGED)
		die(EXIT_REFUSED, "%s: the store of this host is damaged: choose another host",
		    group);
	printf("the store of this host has won, and the servers now compare theirs with it\n"
	       "follow \"paxosctl group health %s\" on each other host\n", group);
}
