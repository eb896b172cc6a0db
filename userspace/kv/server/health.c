// SPDX-License-Identifier: GPL-2.0
/* The service grpc.health.v1. As in etcd, it knows only the empty name, for the whole server. */
#include <stdlib.h>

#include "server.h"

struct observer {
	struct job job;

	LIST_ENTRY(observer) link;
	bool has_name;
	Kv__HealthResponse__Status sent;
};

static LIST_HEAD(, observer) observers;

static Kv__HealthResponse__Status status_of(const struct call *call, bool has_name)
{
	if (has_name)
		return KV__HEALTH_RESPONSE__STATUS__SERVICE_UNKNOWN;
	return conn_is_served(call->conn) ? KV__HEALTH_RESPONSE__STATUS__SERVING :
					    KV__HEALTH_RESPONSE__STATUS__NOT_SERVING;
}

static void send_status(struct call *call, Kv__HealthResponse__Status status, struct buffer *out)
{
	Kv__HealthResponse response = KV__HEALTH_RESPONSE__INIT;

	response.status = status;
	wire_pack(out, &response);
	call_send(call, buffer_bytes(out));
}

void health_check_serve(struct call *call, const void *request)
{
	if (((const Kv__Health *)request)->service.len)
		call_end(call, CODE_NOT_FOUND, "unknown service");
	else
		send_status(call, status_of(call, false), &answer_begin()->bytes);
}

static bool observer_step(struct job *job, struct answer *part, size_t room)
{
	struct observer *o = container_of(job, struct observer, job);

	(void)room;
	o->sent = status_of(job->call, o->has_name);
	send_status(job->call, o->sent, &part->bytes);
	return false;
}

static void observer_free(struct job *job)
{
	struct observer *o = container_of(job, struct observer, job);

	LIST_REMOVE(o, link);
	free(o);
}

void health_watch_serve(struct call *call, const void *request)
{
	struct observer *o;

	if (call->job)
		return;
	o = allocate(sizeof(*o));
	o->job = (struct job){ .call = call, .step = observer_step, .free = observer_free };
	o->has_name = ((const Kv__Health *)request)->service.len;
	LIST_INSERT_HEAD(&observers, o, link);
	call->job = &o->job;
	job_wake(call->job);
}

void health_tick(void)
{
	struct observer *o;

	for (o = LIST_FIRST(&observers); o; o = LIST_NEXT(o, link))
		if (o->sent != status_of(o->job.call, o->has_name))
			job_wake(&o->job);
}
