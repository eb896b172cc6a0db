// SPDX-License-Identifier: LGPL-2.1-or-later
/* Keeps the condition that the application has reported in sight of "group health". */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot/condition.h"

#define REPORT_LOOK	500000		/* microseconds between two looks at the slot */
#define ALIVE_PAUSE	1000000		/* between two signs of life that are passed on */
#define VERDICT_WAIT	1000		/* ms for the service's reply to a handle's first report */

struct report {
	struct condition condition;
	struct condition_slot slot;
	bool watched;		/* the program calls paxosnl_log_alive() */
	bool served;		/* the slot is a connection to the service */
	bool is_new;		/* no reply of the service has come, and none was awaited */
	bool is_accepted;	/* the service has accepted a report on this connection */
	struct paxos_channel_scrub plan;	/* the last that the module has told */
	struct failure refusal;	/* why the report was not taken; the status 0 = no such reason */

	LIST_ENTRY(report) link;
};

static LIST_HEAD(, report) reports;
static pthread_mutex_t reports_mutex = PTHREAD_MUTEX_INITIALIZER;

static void reports_lock(void)
{
	pthread_mutex_lock(&reports_mutex);
}

static void reports_unlock(void)
{
	pthread_mutex_unlock(&reports_mutex);
}

/*
 * Runs in a child of fork(), whose descriptors would keep the slots locked after the parent's end.
 * A connection may stay open, because the service watches the process that has made it.
 */
static void reports_inherit(void)
{
	struct report *r;

	for (r = LIST_FIRST(&reports); r; r = LIST_NEXT(r, link)) {
		if (r->slot.fd < 0)
			continue;
		r->slot.is_inherited = true;
		if (r->served)
			continue;
		close(r->slot.fd);
		r->slot.fd = -1;
	}
	reports_unlock();
}

static void reports_watch_forks(void)
{
	pthread_atfork(reports_lock, reports_unlock, reports_inherit);
}

static void report_put_vitals(struct paxos_access_request *request, const struct vitals *v)
{
	const uint64_t silence = v->alive_at ? 1 + (nl_now() - v->alive_at) / 1000 : 0;
	const struct paxos_access_vitals out = {
		v->size, (uint32_t)v->device, (uint32_t)MIN(silence, UINT32_MAX),
	};

	_Static_assert(sizeof(out) == sizeof(request->identity), "they replace the identity");
	memcpy(request->identity, &out, sizeof(out));
}

/* A missing group may start again, so that is no refusal. */
static void report_take_reply(struct report *r, const struct paxos_access_reply *reply)
{
	const int error = (int)reply->error;

	r->is_new = false;
	r->is_accepted = !error;
	if (!error || error == ENOENT)
		r->refusal.status = PAXOSNL_OK;
	else
		failure_set(&r->refusal, PAXOSNL_FAILED, error, "%.*s", (int)sizeof(reply->why),
			    reply->why);
}

/* Only the first report waits, so a service that hangs delays the program at most once. */
static void report_await_verdict(struct report *r)
{
	struct paxos_access_reply reply;

	if (!r->served || !r->is_new || r->slot.fd < 0)
		return;
	r->is_new = false;
	if (!access_receive(r->slot.fd, &reply, sizeof(reply), NULL, VERDICT_WAIT))
		report_take_reply(r, &reply);
}

static bool report_is_shown(const struct report *r)
{
	return !memcmp(&r->condition, &r->slot.shown, offsetof(struct condition, scrub));
}

/* If the connection takes nothing now, the next step tries again. */
static void report_send_scrub(struct report *r)
{
	struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_SCRUB };
	const struct condition_scrub *scrub = &r->condition.scrub;

	if (!r->is_accepted || !memcmp(scrub, &r->slot.shown.scrub, sizeof(*scrub)))
		return;
	memcpy(request.label, &scrub->progress, sizeof(scrub->progress));
	if (!access_send(r->slot.fd, &request, sizeof(request), -1, 0))
		r->slot.shown.scrub = *scrub;
}

/* It waits for no reply, because the service may hang. */
static void report_send(struct paxosnl_log *log)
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
	/* This process has taken the handle over, so the report must end with this process. */
	if (slot->is_inherited)
		condition_release(slot);
	slot->is_inherited = false;
	while (slot->fd >= 0 && !reply.error) {
		rc = access_receive(slot->fd, &reply, sizeof(reply), NULL, 0);
		if (rc)
			break;
		report_take_reply(log->report, &reply);
	}
	if (rc != -ETIMEDOUT || (!report_is_shown(log->report) &&
				 access_send(slot->fd, &request, sizeof(request), -1, 0))) {
		condition_release(slot);
		slot->fd = access_dial_best(log->nl->access, &request);
		log->report->is_accepted = false;
		slot->shown.scrub.telling = SCRUB_UNTOLD;
	}
	memcpy(&slot->shown, c, offsetof(struct condition, scrub));
	report_send_scrub(log->report);
}

void report_step(struct paxosnl_log *log)
{
	struct report *r = log->report;
	struct store st;
	int rc;

	log->report_at = nl_now() + REPORT_LOOK;
	if (r->served) {
		report_send(log);
		return;
	}
	r->refusal.status = PAXOSNL_OK;
	/* The group may start again. */
	if (store_init(&st, log->nl, log->group))
		return;
	rc = store_show_condition(&st, &r->slot, &r->condition);
	if (rc)
		failure_of(&r->refusal, log->nl, rc);
}

void report_free(struct paxosnl_log *log)
{
	struct report *r = log->report;

	if (!r)
		return;
	/* The parent may still use an inherited connection. */
	if (!r->slot.is_inherited)
		condition_release(&r->slot);
	else if (r->slot.fd >= 0)
		close(r->slot.fd);
	reports_lock();
	LIST_REMOVE(r, link);
	reports_unlock();
	free(r);
	log->report = NULL;
}

/* Until the program reports, the condition is good. Returns false without memory. */
static bool report_open(struct paxosnl_log *log)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	struct report *r;

	if (log->report)
		return true;
	r = calloc(1, sizeof(*r));
	if (!r)
		return false;
	r->slot.fd = -1;
	r->served = nl_mode(log->nl)->served;
	r->is_new = true;
	r->plan.interval = PAXOS_SCRUB_DEFAULT;
	pthread_once(&once, reports_watch_forks);
	reports_lock();
	LIST_INSERT_HEAD(&reports, r, link);
	reports_unlock();
	log->report = r;
	return true;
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
		c.scrub = log->report->condition.scrub;
		if (!memcmp(&c, &log->report->condition, sizeof(c)))
			return log_return(log, &log->report->refusal);
	}
	if (!report_open(log))
		return log_fail(log, ENOMEM, NULL);
	log->report->condition = c;
	/* A callback may run in the middle of a reply, which a request would cut. */
	log->report_at = 0;
	if (!log->busy) {
		report_step(log);
		report_await_verdict(log->report);
	}
	log_arm(log);
	return log_return(log, &log->report->refusal);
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
	else if (r->served)
		report_send(log);
	else if (st->group.node)	/* report_step() repeats this, and keeps its error */
		(void)store_show_condition(st, &r->slot, &r->condition);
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

uint64_t paxosnl_log_rebuild_lacks(const struct paxosnl_log *log, uint64_t bytes)
{
	struct node_facts f = { .log_size = 0 };

	if (!log->report || !log->reader)
		return 0;
	f.log_size = log->reader->st.group.log_size;
	f.application.size = log->report->condition.vitals.size;
	f.application.device = log->report->condition.vitals.device;
	f.disk = space_read_disk(&log->reader->st, f.application.device);
	return f.application.size ? node_rebuild_lacks(&f, MIN(bytes, INT64_MAX)) : 0;
}

/* A group that has started again has no request, and that is no reason for a scrub. */
static void report_read_plan(struct paxosnl_log *log)
{
	struct paxos_channel_scrub *known = &log->report->plan, plan;

	if (watch_scrub(log->nl, &plan))
		return;
	known->interval = plan.interval;
	known->request = plan.request ? : known->request;
}

/* Show at once that the application scrubs, or "group scrub" would say that it does not. */
static void report_introduce_scrub(struct paxosnl_log *log)
{
	log->report_at = 0;
	if (log->busy)
		return;
	report_step(log);
	report_await_verdict(log->report);
	report_send_scrub(log->report);
}

enum paxosnl_status paxosnl_log_scrub(struct paxosnl_log *log, struct paxosnl_scrub *scrub)
{
	bool is_first;

	if (scrub->size < sizeof(*scrub))
		return log_fail(log, EINVAL, "invalid size: expected sizeof(struct paxosnl_scrub)");
	if (scrub->result > PAXOSNL_SCRUB_SKIPPED)
		return log_fail(log, EINVAL, "invalid result: expected enum paxosnl_scrub_result");
	if (report_open_vitals(log))
		return PAXOSNL_FAILED;
	is_first = log->report->condition.scrub.telling == SCRUB_UNTOLD;
	log->report->condition.scrub = (struct condition_scrub){
		SCRUB_TOLD, { scrub->result, scrub->served, scrub->done, scrub->total },
	};
	if (is_first)
		report_introduce_scrub(log);
	report_read_plan(log);
	scrub->interval = log->report->plan.interval;
	scrub->request = log->report->plan.request;
	log_arm(log);
	return PAXOSNL_OK;
}
