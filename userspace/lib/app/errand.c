// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * An errand is rare work that takes several steps of the handle: resolving an unknown outcome, or
 * a save or a leadership transfer that the program has asked for. No event reports its progress, so
 * the handle polls.
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "driver/fate.h"
#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"

/**
 * struct errand - a call of paxosnl_log_resolve_begin(), _save_begin() or _transfer_begin()
 * @next: the next errand of the handle
 * @step: does some work; returns true at the end, with any failure in its last argument
 * @done: gets the result
 * @data: passed to @done
 * @deadline: time to stop waiting for the group
 * @instance: for the receipt; during a save, the lowest instance that the snapshot may have
 * @fate: the value to resolve
 * @saving: the errand has begun a save in the background
 * @successor: the node that is to lead
 * @asked: the service has that request, on the connection @fd
 * @fd: see @asked
 */
struct errand {
	struct errand *next;
	bool (*step)(struct paxosnl_log *log, struct errand *e, struct failure *f);
	paxosnl_done_cb done;
	void *data;
	uint64_t deadline;
	uint64_t instance;
	struct fate fate;
	bool saving;
	uint32_t successor;
	bool asked;
	int fd;
};

static bool errand_resolve(struct paxosnl_log *log, struct errand *e, struct failure *f)
{
	const int rc = fate_step(log->nl, log->group, &e->fate, true);

	e->instance = e->fate.instance;
	if (e->fate.applied)
		return true;
	if (fate_is_known(&e->fate))
		failure_set(f, PAXOSNL_REFUSED, ESHUTDOWN,
			    "the value is not applied and never will be");
	else if (rc || nl_now() >= e->deadline)
		failure_set(f, PAXOSNL_NOT_KNOWN, -rc ? : ETIMEDOUT, "%s",
			    rc ? paxosnl_error(log->nl) : "its session could not be closed in time");
	return f->status;
}

static bool errand_save(struct paxosnl_log *log, struct errand *e, struct failure *f)
{
	struct reader *r = log->reader;
	int rc;

	if (r->broken) {
		*f = log->stuck;
	} else if (r->saved < e->instance) {
		if (r->saver || (reader_is_ahead(r) && nl_now() < e->deadline))
			return false;
		if (e->saving && log->unsaved.status) {
			*f = log->unsaved;
		} else {
			rc = reader_save(r);
			e->saving = r->saver;
			if (e->saving)
				return false;
			if (rc)
				failure_of(f, log->nl, rc);
		}
	}
	e->instance = f->status ? 0 : r->saved;
	return true;
}

static bool errand_transfer(struct paxosnl_log *log, struct errand *e, struct failure *f)
{
	struct paxos_access_request request = {
		PAXOS_ACCESS_VERSION, PAXOS_ACCESS_TRANSFER, e->successor,
	};
	struct paxos_access_reply reply;
	int rc;

	if (!e->asked) {
		e->fd = access_dial_write(log->nl, log->group, &request);
		e->asked = e->fd >= 0;
		if (!e->asked)
			failure_of(f, log->nl, e->fd);
		return !e->asked;
	}
	rc = access_receive(e->fd, &reply, sizeof(reply), NULL, 0);
	if (rc == -ETIMEDOUT && nl_now() < e->deadline)
		return false;
	if (rc)
		failure_set(f, PAXOSNL_NOT_KNOWN, ETIMEDOUT,
			    "the service has not told the result of the transfer");
	else if (reply.error)
		failure_of(f, log->nl, access_result(log->nl, 0, &reply));
	if (f->error == ETIMEDOUT)
		f->status = PAXOSNL_NOT_KNOWN;
	return true;
}

static void errand_free(struct errand *e)
{
	if (e->asked)
		close(e->fd);
	paxosnl_channel_close(e->fate.channel);
	free(e);
}

/* An errand that a callback begins waits for the next step, or retries could fill this one. */
void errands_step(struct paxosnl_log *log)
{
	struct errand **link = &log->errands, *e;
	unsigned int count = 0;
	struct paxosnl_receipt receipt;
	struct failure f;

	log->errands_at = nl_now() + 1000 * FATE_PAUSE;
	for (e = log->errands; e; e = e->next)
		count++;
	while (count--) {
		e = *link;
		f = (struct failure){ PAXOSNL_OK };
		if (!e->step(log, e, &f)) {
			link = &e->next;
			continue;
		}
		*link = e->next;
		receipt = (struct paxosnl_receipt){
			f.status, f.error, e->instance, e->fate.session.client, e->fate.sequence,
			f.why,
		};
		e->done(&receipt, e->data);
		errand_free(e);
	}
}

void errands_free(struct paxosnl_log *log)
{
	struct errand *e;

	while ((e = log->errands)) {
		log->errands = e->next;
		errand_free(e);
	}
}

static enum paxosnl_status errand_begin(struct paxosnl_log *log, const struct errand *like)
{
	const enum paxosnl_status status = log_may_use(log) ? : log_need_callback(log, like->done);
	struct errand **link = &log->errands;

	if (status)
		return status;
	while (*link)
		link = &(*link)->next;
	*link = malloc(sizeof(**link));
	if (!*link)
		return log_fail(log, ENOMEM, NULL);
	**link = *like;
	(*link)->deadline = log_deadline(log);
	log->errands_at = 0;
	log_arm(log);
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_resolve_begin(struct paxosnl_log *log, uint64_t client,
					      uint64_t sequence, paxosnl_done_cb done, void *data)
{
	const struct errand e = {
		.step = errand_resolve, .done = done, .data = data,
		.fate = { .session.client = client, .sequence = sequence },
	};

	if (!client || !sequence)
		return log_fail(log, EINVAL, "the receipt names no value");
	return errand_begin(log, &e);
}

enum paxosnl_status paxosnl_log_resolve(struct paxosnl_log *log, struct paxosnl_receipt *receipt)
{
	struct log_wait wait;

	log_wait_init(&wait);
	return log_may_wait(log) ? :
	       paxosnl_log_resolve_begin(log, receipt->client, receipt->sequence, log_wait_cb,
					 &wait) ? :
	       log_finish(log, PAXOSNL_OK, &wait, receipt);
}

enum paxosnl_status paxosnl_log_transfer_begin(struct paxosnl_log *log, uint32_t node,
					       paxosnl_done_cb done, void *data)
{
	const struct errand e = {
		.step = errand_transfer, .done = done, .data = data, .successor = node,
	};

	if (nl_mode(log->nl)->bound)
		return log_fail(log, EOPNOTSUPP,
				"a handle that was made from a channel cannot transfer leadership");
	return log_may_submit(log) ? : errand_begin(log, &e);
}

enum paxosnl_status log_may_save(struct paxosnl_log *log)
{
	if (log->reader && reader_saves(log->reader))
		return PAXOSNL_OK;
	return log_fail(log, EINVAL, "the handle has no application that saves");
}

enum paxosnl_status paxosnl_log_save_begin(struct paxosnl_log *log, paxosnl_done_cb done,
					   void *data)
{
	const struct errand e = {
		.step = errand_save, .done = done, .data = data,
		.instance = paxosnl_log_instance(log),
	};

	return log_may_save(log) ? : errand_begin(log, &e);
}

enum paxosnl_status paxosnl_log_save(struct paxosnl_log *log)
{
	const enum paxosnl_status status = log_may_wait(log) ? : log_may_save(log);
	struct log_wait wait;
	int rc;

	if (status)
		return status;
	if (log->reader->service.size) {
		log_wait_init(&wait);
		return log_finish(log, paxosnl_log_save_begin(log, log_wait_cb, &wait), &wait,
				  NULL);
	}
	log->busy = true;
	rc = reader_save(log->reader);
	log->busy = false;
	log_arm(log);
	return rc ? log_return(log, failure_of(&log->last, log->nl, rc)) : PAXOSNL_OK;
}
