// SPDX-License-Identifier: LGPL-2.1-or-later
/* Keeps the condition that the application has reported in sight of "group health". */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot/condition.h"

#define REPORT_LOOK	500000		/* microseconds between two looks at the slot */
#define REFUSED_PAUSE	10000000	/* until a service that has refused is asked again */

struct report {
	struct condition condition;
	struct condition_slot slot;
};

/* It waits for no reply, because the service may hang. Returns the time until the next call. */
static uint64_t report_send(struct paxosnl_log *log)
{
	struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_REPORT };
	const struct condition *c = &log->report->condition;
	struct condition_slot *slot = &log->report->slot;
	struct paxos_access_reply reply = { .error = 0 };
	int rc = -ECONNRESET;

	_Static_assert(sizeof(c->says) == sizeof(request.label), "a request has both texts");
	request.instance = c->level;
	memcpy(request.label, &c->says, sizeof(c->says));
	while (slot->fd >= 0 && !reply.error) {
		rc = access_receive(slot->fd, &reply, sizeof(reply), NULL, 0);
		if (rc)
			break;
	}
	if (rc != -ETIMEDOUT || (memcmp(c, &slot->shown, sizeof(*c)) &&
				 access_send(slot->fd, &request, sizeof(request), -1, 0))) {
		store_end_saving(slot->fd);
		slot->fd = reply.error == EOPNOTSUPP ? -1 :
			   access_dial_best(log->nl->access, &request);
	}
	slot->shown = *c;
	return reply.error == EOPNOTSUPP ? REFUSED_PAUSE : REPORT_LOOK;
}

/* Returns an error that waiting does not cure. */
int report_step(struct paxosnl_log *log)
{
	struct report *r = log->report;
	struct store st;

	if (nl_mode(log->nl)->served) {
		log->report_at = nl_now() + report_send(log);
		return 0;
	}
	log->report_at = nl_now() + REPORT_LOOK;
	/* The group may start again. */
	if (store_init(&st, log->nl, log->group))
		return 0;
	return store_show_condition(&st, &r->slot, &r->condition);
}

/* After fork(), the other process may still use the slot, so do not unlock it. */
void report_free(struct paxosnl_log *log)
{
	if (log->report && log->report->slot.fd >= 0)
		close(log->report->slot.fd);
	free(log->report);
	log->report = NULL;
}

static bool text_copy(char to[PAXOSNL_REPORT_MAX + 1], const char *text)
{
	const size_t length = text ? strlen(text) : 0;

	if (length && length <= PAXOSNL_REPORT_MAX)
		memcpy(to, text, length);
	return length <= PAXOSNL_REPORT_MAX;
}

enum paxosnl_status paxosnl_log_report(struct paxosnl_log *log, enum paxosnl_health health,
				       const char *text, const char *remedy)
{
	const enum paxosnl_status status = log_may_submit(log);
	struct condition c = { health };
	int rc;

	if (status)
		return status;
	if (nl_mode(log->nl)->bound)
		return log_fail(log, EOPNOTSUPP,
				"a handle that was made from a channel cannot report");
	if (c.level >= CONDITION_LEVELS)
		return log_fail(log, EINVAL, "invalid health: expected enum paxosnl_health");
	if (!text_copy(c.says.text, text) || !text_copy(c.says.remedy, remedy) ||
	    (c.level != PAXOSNL_HEALTH_GOOD && !*c.says.text))
		return log_fail(log, EINVAL,
				"invalid report: expected a text of 1 to 255 bytes, and a remedy of at most 255");
	if (!log->report) {
		log->report = calloc(1, sizeof(*log->report));
		if (!log->report)
			return log_fail(log, ENOMEM, NULL);
		log->report->slot.fd = -1;
	} else if (!memcmp(&c, &log->report->condition, sizeof(c))) {
		return PAXOSNL_OK;
	}
	log->report->condition = c;
	/* A callback may run in the middle of a reply, which a request would cut. */
	log->report_at = 0;
	rc = log->busy ? 0 : report_step(log);
	if (rc)
		failure_of(&log->last, log->nl, rc);
	log_arm(log);
	return rc ? log_return(log, &log->last) : PAXOSNL_OK;
}
