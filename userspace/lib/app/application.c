// SPDX-License-Identifier: LGPL-2.1-or-later
/* The application of a handle: passing the log to it, and the positions that it reports. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "driver/saver.h"
#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"

#define STUCK_PAUSE	100000	/* microseconds until a stuck reader asks the service again */

/* Tell "group health" that the application has failed, or has passed an earlier failure. */
static void log_report(struct paxosnl_log *log)
{
	struct reader *r = log->reader;
	const uint64_t instance = reader_instance(r);
	uint64_t ahead = 0;
	int rc = 0;

	if (!reader_position(r) || nl_now() < log->reports_at)
		return;
	if (r->broken == -ECANCELED)
		rc = store_note_failed(&r->st, reader_saves(r), reader_position(r), &r->label);
	else if (!r->broken && instance)
		rc = store_note_passed(&r->st, reader_saves(r), instance, &r->label, &ahead);
	/* A service that hangs must not block the program again and again. */
	if (remote_is_away(rc) && rc != -ETIMEDOUT)
		log->reports_at = nl_now() + 1000 * READER_LOOK;
	else
		log->reports_from = ahead ? : UINT64_MAX;
}

/* Returns true if the reader has more log entries to read. */
static bool log_step_reader(struct paxosnl_log *log)
{
	struct reader *r = log->reader;
	const uint64_t before = reader_instance(r);
	int rc;

	if (r->saver && saver_has_finished(r->saver, &r->st)) {
		rc = reader_end_save(r);
		log->unsaved.status = PAXOSNL_OK;
		if (rc)
			failure_of(&log->unsaved, log->nl, rc);
		if (r->unsaved)
			log->unreported = log->unsaved;
	}
	if (log->stuck.status && nl_now() < log->stuck_until) {
		log->look_at = log->stuck_until;
		return false;
	}
	rc = reader_step(r);
	/* The check of the durable position gets its own step, or it would delay a value. */
	if (r->flushed.running >= 0 && reader_instance(r) > before)
		log->look_at = MIN(log->look_at, r->flushed.running_at);
	if (rc == -ENODATA && nl_mode(log->nl)->served)
		log->stuck_until = nl_now() + STUCK_PAUSE;
	/*
	 * A broken reader returns the same error in every step, but it sets the error text only in
	 * the first of these steps. So do not overwrite that text.
	 */
	if (rc >= 0)
		log->stuck.status = PAXOSNL_OK;
	else if (rc != r->broken || log->stuck.error != -rc || !log->stuck.status)
		failure_of(&log->stuck, log->nl, rc);
	if (r->broken == -ESTALE)
		flushed_disown(r);
	if (rc < 0 && rc != -ENODATA)
		log->unreported = log->stuck;
	/* The node keeps a rejected snapshot until it hears of a later state. */
	if (r->rejects) {
		r->rejects = false;
		log->reports_from = reader_instance(r) + 1;
	}
	if (r->broken && !log->gave_up) {
		log->gave_up = true;
		log->values.gate.own = NULL;
		locks_give_up(log);
		log->reports_from = 0;
		log->reports_at = 0;
	}
	if (log->reports_from != UINT64_MAX && reader_instance(r) >= log->reports_from)
		log_report(log);
	/* A failed save does not stall the reader, because the application's state is intact. */
	if (rc < 0 && rc == r->unsaved)
		log->stuck.status = PAXOSNL_OK;
	if (log->stuck.status)
		flushed_stall(r);
	return rc > 0;
}

/* Like log_step_reader(). An application that runs after its retirement registers again. */
bool log_step_application(struct paxosnl_log *log)
{
	bool more = (log->admission && admit_check(log)) || log_step_reader(log);
	struct reader *r = log->reader;
	const uint64_t retired = sessions_registry(r->sessions)->retired;

	if (retired > log->retired && reader_saves(r) && !admit_begin(log)) {
		log->retired = retired;
		r->saved = r->saved > retired ? r->saved : 0;
		r->flushed.stored = 0;
		return true;
	}
	/* The first snapshot comes before the first result. */
	if (log->admission && admit_step(log))
		more = log_step_reader(log);
	return more;
}

/* @service is NULL, or the service that @app stands for. */
static enum paxosnl_status log_follow(struct paxosnl_log *log,
				      const struct paxosnl_application *app,
				      const struct paxosnl_service *service, void *data)
{
	const enum paxosnl_status status = log_may_use(log) ? : log_check_topic(log, app->topic);
	const bool saves = app->save || (service && service->save);

	if (status)
		return status;
	if (log->reader)
		return log_fail(log, EEXIST, "the handle has an application already");
	if (saves && access_need_write(log->nl)) {
		failure_set(&log->last, PAXOSNL_REFUSED, EPERM,
			    "%s; to only load snapshots, leave out the application's \"save\"",
			    paxosnl_error(log->nl));
		return log_return(log, &log->last);
	}
	if (saves && nl_mode(log->nl)->bound)
		return log_fail(log, EOPNOTSUPP,
				"a handle that was made from a channel cannot save snapshots: leave save NULL");
	if (!app->apply || (app->save && !app->load) || (app->from && app->load))
		return log_fail(log, EINVAL,
				"an application needs apply, save needs load, and load excludes from");
	log_subscribe(log);
	if (reader_open(&log->reader, log->nl, log->group, app, data))
		return log_fail(log, ENOMEM, NULL);
	if (service)
		reader_serve(log->reader, service);
	if (saves && admit_begin(log)) {
		reader_close(log->reader);
		log->reader = NULL;
		return log_fail(log, ENOMEM, NULL);
	}
	log_arm(log);
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_follow(struct paxosnl_log *log,
				       const struct paxosnl_application *app, void *data)
{
	return log_follow(log, app, NULL, data);
}

/* @app has the functions for streams, or none. */
static enum paxosnl_status log_serve(struct paxosnl_log *log, const struct paxosnl_service *s,
				     struct paxosnl_application app, void *data)
{
	size_t i;

	if (s->size < sizeof(*s))
		return log_fail(log, EINVAL, "invalid size: expected sizeof(struct paxosnl_service)");
	for (i = sizeof(*s); i < s->size; i++)
		if (((const char *)s)[i])
			return log_fail(log, E2BIG, "the application needs a later library");
	if (s->name && (!*s->name || strlen(s->name) > PAXOSNL_NAME_MAX))
		return log_fail(log, EINVAL, "invalid name: expected 1 to 255 bytes");
	if (s->instance > INT64_MAX || (s->hash && !s->instance))
		return log_fail(log, EINVAL, "invalid instance: expected paxosnl_log_instance()");
	if (!s->apply || (s->save && !s->load) || (s->freeze && !s->save && !app.save))
		return log_fail(log, EINVAL,
				"an application needs apply, save needs load, and freeze needs save");
	if (app.save && s->load)
		return log_fail(log, EINVAL, "with streams, the structure must lack save and load");
	app.apply = s->apply;
	app.topic = s->topic;
	return log_follow(log, &app, s, data);
}

enum paxosnl_status paxosnl_log_serve(struct paxosnl_log *log,
				      const struct paxosnl_service *service, void *data)
{
	return log_serve(log, service, (struct paxosnl_application){ NULL }, data);
}

enum paxosnl_status paxosnl_log_serve_streams(struct paxosnl_log *log,
					      const struct paxosnl_service *service,
					      paxosnl_state_cb save, paxosnl_state_cb load,
					      void *data)
{
	if (!save || !load)
		return log_fail(log, EINVAL, "streams need both save and load");
	return log_serve(log, service, (struct paxosnl_application){ NULL, save, load }, data);
}

uint64_t paxosnl_log_instance(const struct paxosnl_log *log)
{
	const struct reader *r = log->reader;

	return r ? reader_position(r) : 0;
}

uint64_t paxosnl_log_hash(const struct paxosnl_log *log)
{
	const struct reader *r = log->reader;

	if (!r)
		return 0;
	return reader_is_ahead(r) ? r->service.hash : r->hash;
}

/* From here on, the node trims by the positions that the application reports. */
static enum paxosnl_status log_use_positions(struct paxosnl_log *log, uint64_t instance)
{
	struct reader *r = log->reader;

	if (log_may_use(log))
		return PAXOSNL_FAILED;
	if (!r || !reader_service_saves(r))
		return log_fail(log, EINVAL, "the handle has no application that saves");
	if (r->service.instance && !r->service.hash)
		return log_fail(log, EINVAL, "durable positions need the hash of the state");
	if (instance > paxosnl_log_instance(log)) {
		failure_set(&log->last, PAXOSNL_FAILED, EINVAL,
			    "invalid instance %" PRIu64 ": the application is only at %" PRIu64,
			    instance, paxosnl_log_instance(log));
		return log_return(log, &log->last);
	}
	r->flushed.on = true;
	r->flushed.withdrawn &= !instance;
	r->loading = report_loading;
	r->handle = log;
	r->flushed.instance = MAX(r->flushed.instance, instance);
	/* The reader that is calling "apply" or "load" stores the position afterwards. */
	if (!log->busy) {
		log->look_at = 0;
		log_arm(log);
	}
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_durable(struct paxosnl_log *log, uint64_t instance)
{
	const enum paxosnl_status status = log_use_positions(log, instance);

	if (!status)
		flushed_resume(log->reader);
	return status;
}

enum paxosnl_status paxosnl_log_withdraw(struct paxosnl_log *log)
{
	const enum paxosnl_status status = log_use_positions(log, 0);

	if (!status)
		flushed_withdraw(log->reader);
	return status;
}

static enum paxosnl_status log_reject_snapshot(struct paxosnl_log *log)
{
	if (log_may_use(log) || log_may_save(log))
		return PAXOSNL_FAILED;
	if (!log->reader->in_load)
		return log_fail(log, EINVAL, "only \"load\" can report a damaged snapshot");
	log->reader->rejects = true;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_quarantine(struct paxosnl_log *log, enum paxosnl_quarantine what)
{
	int rc;

	if (what == PAXOSNL_SNAPSHOT_DAMAGED)
		return log_reject_snapshot(log);
	if (what != PAXOSNL_STATE_DAMAGED && what != PAXOSNL_STATE_DIVERGED)
		return log_fail(log, EINVAL, "invalid kind: expected enum paxosnl_quarantine");
	if (log_use_positions(log, 0))
		return PAXOSNL_FAILED;
	flushed_quarantine(log->reader, what);
	/* A callback may run in the middle of a reply, which a request would cut. */
	if (log->busy)
		return PAXOSNL_OK;
	rc = flushed_tell_quarantine(log->reader);
	/* As with a position, a full disk must not keep the application from starting. */
	if (rc)
		failure_of(&log->unreported, log->nl, rc);
	return PAXOSNL_OK;
}

bool paxosnl_log_durable_due(const struct paxosnl_log *log)
{
	return log->reader && flushed_is_due(log->reader);
}

enum paxosnl_status paxosnl_log_pause(struct paxosnl_log *log, bool paused)
{
	if (log_may_use(log))
		return PAXOSNL_FAILED;
	if (!log->reader)
		return log_fail(log, EINVAL, "the handle has no application");
	log->reader->paused = paused;
	log->look_at = 0;
	log_arm(log);
	return PAXOSNL_OK;
}

const char *paxosnl_log_stalled(const struct paxosnl_log *log)
{
	return log->stuck.status ? log->stuck.why : NULL;
}
