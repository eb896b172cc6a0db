// SPDX-License-Identifier: GPL-2.0
/*
 * The user of a call is that of its token, or else the name in its certificate. The time of a token
 * is checked once for a call, and its stamp with each right (U6).
 */
#include "server.h"

/* A token that fails here gets another try, since the store may be behind it. */
static void verify(struct call *call)
{
	struct identity *id = &call->identity;

	if (id->token && !id->stamp && server.store && server.store->logins.enabled)
		token_verify(id, call->lane == LANE_RENEWAL);
}

/* U11: a browser shows its certificate for any page, but a page has to know a token. */
static const char *certified_name(const struct call *call)
{
	const bool counts = !call->identity.token && !call->from_web_page;
	const char *name = counts ? tls_peer_name(call->conn->tls) : NULL;

	return name && strlen(name) <= NAME_LONGEST ? name : NULL;
}

void caller_begin(struct call *call, enum guard guard)
{
	const char *name = certified_name(call);

	if (name)
		call->identity.name = text_of("%s", name);
	call->identity.guard = call->conn->guarded || call->from_web_page ? guard : GUARD_NONE;
	if (call->conn->admission == ADMIT_NONE)
		call->identity.refusal = ERR_GUARDED;
	else
		call->identity.refusal = call->from_web_page ? ERR_WEB_PAGE : ERR_LOCAL_USER;
}

void caller_note_request(struct call *call)
{
	if (call->identity.stamp)
		token_use(&call->identity.life);
}

Kv__Caller *caller_of(struct call *call, Kv__Caller *caller)
{
	struct identity *id = &call->identity;

	if (!id->token && !id->name)
		return NULL;
	verify(call);
	kv__caller__init(caller);
	caller->name = id->name ? : caller->name;
	caller->cluster = id->cluster;
	/* No user has the empty name, so a stamp makes that an invalid token. */
	caller->stamp = id->name ? id->stamp : 1;
	return caller;
}

bool caller_may_be_ahead(struct call *call)
{
	struct identity *id = &call->identity;

	verify(call);
	return id->token && !id->stamp && !call->barrier && token_is_well_formed(id->token);
}

enum error call_check(struct call *call, right_cb right, const void *request)
{
	const enum guard guard = call->identity.guard;
	enum error error = ERR_NONE;
	const Kv__Caller *who;
	Kv__Caller caller;

	if (!server.store->logins.enabled)
		return guard ? call->identity.refusal : ERR_NONE;
	who = caller_of(call, &caller);
	if (guard == GUARD_LOGIN)
		error = rights_check(server.store, who, right_login, NULL);
	return error ? : rights_check(server.store, who, right, request);
}

enum error call_check_guard(struct call *call)
{
	return call->identity.guard ? call_check(call, right_none, NULL) : ERR_NONE;
}

bool call_guard_is_in_doubt(struct call *call)
{
	return call->identity.guard && (!server.serving || call_check_guard(call));
}

enum error call_may(struct call *call, struct span span, enum access access)
{
	return call_check(call, access == RIGHT_READ ? right_read_span : right_write_span, &span);
}

void job_needs_root(struct job *job)
{
	const enum error error = call_check(job->call, NULL, NULL);

	if (error)
		call_fail(job->call, error);
}

static void recheck(struct call *call)
{
	/* U9. The store may only be behind, so the client may ask again. */
	if (call->is_stream && call->identity.guard && !server.store->logins.enabled) {
		call->closes = true;
		call_end(call, CODE_UNAVAILABLE, "%s", error_text(call->identity.refusal));
		job_end(call);
	}
	if (call->job && call->job->recheck && !call->ended)
		call->job->recheck(call->job);
}

/* U5. This also notices a change that a snapshot has brought. */
void callers_recheck(void)
{
	static uint64_t revision, cluster;
	const struct store *s = server.store;

	if (!s || !s->logins.enabled) {
		if (s && revision)
			calls_visit(recheck);
		revision = 0;
	} else if (revision != s->logins.revision || cluster != s->state.cluster) {
		revision = s->logins.revision;
		cluster = s->state.cluster;
		calls_visit(recheck);
	}
}
