// SPDX-License-Identifier: LGPL-2.1-or-later
/* Keeps the condition that the application has reported in sight of "group health". */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot/condition.h"

#define REPORT_LOOK	500000		/* microseconds between two looks at the slot */
#define REFUSED_PAUSE	10000000	/* until a service that has refused is asked again */
#define ALIVE_PAUSE	1000000		/* between two signs of life that are passed on */

struct report {
	struct condition condition;
	struct condition_slot slot;
	bool watched;		/* the program calls paxosnl_log_alive() */
};

static void report_put_vitals(struct paxos_access_request *request, const struct vitals *v)
{
	const uint64_t silence = v->alive_at ? 1 + (nl_now() - v->alive_at) / 1000 : 0;
	const struct paxos_access_vitals out = {
		v->size, (uint32_t)v->device, (uint32_t)MIN(silence, UINT32_MAX),
	};

	_Static_assert(sizeof(out) == sizeof(request->identity), "they replace the identity");
	memcpy(request->identity, &out, sizeof(out));
}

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
	report_put_vitals(&request, &c->vitals);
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

/* Until the program reports, the condition is good. Returns false without memory. */
static bool report_open(struct paxosnl_log *log)
{
	if (log->report)
		return true;
	log->report = calloc(1, sizeof(*log->report));
	if (log->report)
		log->report->slot.fd = -1;
	return log->report;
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
	if (log->report) {
		c.vitals = log->report->condition.vitals;
		if (!memcmp(&c, &log->report->condition, sizeof(c)))
			return PAXOSNL_OK;
	}
	if (!report_open(log))
		return log_fail(log, ENOMEM, NULL);
	log->report->condition = c;
	/* A callback may run in the middle of a reply, which a request would cut. */
	log->report_at = 0;
	rc = log->busy ? 0 : report_step(log);
	if (rc)
		failure_of(&log->last, log->nl, rc);
	log_arm(log);
	return rc ? log_return(log, &log->last) : PAXOSNL_OK;
}

/* No step runs during a load, so pass the time on here. This makes no request to the kernel. */
static void report_alive_at(struct paxosnl_log *log, uint64_t time)
{
	struct store *st = &log->reader->st;
	struct report *r = log->report;

	if (time && time - r->condition.vitals.alive_at < ALIVE_PAUSE)
		return;
	r->condition.vitals.alive_at = time;
	if (!log->busy)
		log_arm(log);
	else if (nl_mode(log->nl)->served)
		report_send(log);
	else if (st->group.node)
		store_show_condition(st, &r->slot, &r->condition);
}

/* See &reader.loading. */
void report_loading(void *handle, bool advances)
{
	struct paxosnl_log *log = handle;

	if (report_open(log))
		report_alive_at(log, advances || log->report->watched ? nl_now() : 0);
}

static enum paxosnl_status report_open_vitals(struct paxosnl_log *log)
{
	return log_may_use(log) ? : log_may_save(log) ? :
	       report_open(log) ? PAXOSNL_OK : log_fail(log, ENOMEM, NULL);
}

enum paxosnl_status paxosnl_log_alive(struct paxosnl_log *log)
{
	if (report_open_vitals(log))
		return PAXOSNL_FAILED;
	log->report->watched = true;
	report_alive_at(log, nl_now());
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_set_size(struct paxosnl_log *log, uint64_t bytes, int fd)
{
	struct stat file = { .st_dev = 0 };

	if (bytes > INT64_MAX)
		return log_fail(log, EINVAL, "invalid size: expected less than 2^63 bytes");
	if (fd != -1 && fstat(fd, &file))
		return log_fail(log, errno, NULL);
	if (report_open_vitals(log))
		return PAXOSNL_FAILED;
	log->report->condition.vitals.size = bytes;
	log->report->condition.vitals.device = (uint32_t)file.st_dev;
	log->reader->size = bytes;
	log_arm(log);
	return PAXOSNL_OK;
}
