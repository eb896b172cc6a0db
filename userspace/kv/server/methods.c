// SPDX-License-Identifier: GPL-2.0
/* The methods, their paths, and the way that each request takes. */
#include <inttypes.h>
#include <stdio.h>
#include <sodium.h>
#include <stdlib.h>

#include "waits.h"

#define ETCD	"/etcdserverpb."
#define AUTH	ETCD "Auth/"
#define LOCK	"/v3lockpb.Lock/"
#define ELECT	"/v3electionpb.Election/"
#define HEALTH	"/grpc.health.v1.Health/"

enum way { BY_LOG, AFTER_BARRIER, AT_ONCE, WITHOUT_STORE };

struct method {
	const char *grpc;
	const char *json;	/* the path after /v3, or NULL */
	const ProtobufCMessageDescriptor *takes, *gives;
	Kv__Entry__IsCase entry;		/* if the request may take the way BY_LOG */
	read_cb serve;				/* for the other ways */
	/* May check or change the request. NULL = BY_LOG if there is @entry, or AFTER_BARRIER. */
	enum way (*way)(void *request, enum error *error);
	right_cb right;				/* U3: NULL = only root may call it */
	bool exceeds_apply;			/* "apply" requires less than @right */
	bool only_reads;			/* @serve submits nothing */
	bool is_stream;
	bool takes_one;				/* only the answers are a stream */
};

static enum way range_way(void *request, enum error *error)
{
	const Kv__Range *r = request;

	*error = check_range(r);
	return r->serializable ? AT_ONCE : AFTER_BARRIER;
}

static enum way txn_way(void *request, enum error *error)
{
	const Kv__Txn *t = request;
	const size_t count = t->n_success + t->n_failure;
	bool serializable = count;
	size_t i;

	for (i = 0; i < count; i++) {
		const Kv__Op *op = i < t->n_success ? t->success[i] : t->failure[i - t->n_success];

		if (op->is_case != KV__OP__IS_REQUEST_RANGE)
			return BY_LOG;
		serializable &= !!op->request_range->serializable;
	}
	*error = check_txn(t);
	return serializable ? AT_ONCE : AFTER_BARRIER;
}

static enum way grant_way(void *request, enum error *error)
{
	Kv__Grant *g = request;

	(void)error;
	g->id = g->id ? : (int64_t)random_id();
	return BY_LOG;
}

static enum way alarm_way(void *request, enum error *error)
{
	(void)error;
	return ((Kv__Alarm *)request)->action == KV__ALARM__ACTION__GET ? AFTER_BARRIER : BY_LOG;
}

static enum way members_way(void *request, enum error *error)
{
	(void)error;
	return ((Kv__MemberList *)request)->linearizable ? AFTER_BARRIER : AT_ONCE;
}

/* Only a server may raise the format. */
static enum way settings_way(void *request, enum error *error)
{
	if (((Kv__Settings *)request)->is_case == KV__SETTINGS__IS_FORMAT)
		*error = ERR_SETTING;
	return BY_LOG;
}

/* No client chooses the secret that signs the tokens. */
static enum way import_way(void *request, enum error *error)
{
	static uint8_t secret[SECRET_SIZE];
	Kv__Import *step = request;

	(void)error;
	randombytes_buf(secret, sizeof(secret));
	step->secret = (struct ProtobufCBinaryData){ step->logins ? SECRET_SIZE : 0, secret };
	return BY_LOG;
}

static enum way local_way(void *request, enum error *error)
{
	(void)request;
	(void)error;
	return AT_ONCE;
}

/* A server that has lost its group must still be able to give what it has. */
static enum way rescue_way(void *request, enum error *error)
{
	(void)request;
	(void)error;
	return group_has_leader() ? AFTER_BARRIER : AT_ONCE;
}

static enum way direct_way(void *request, enum error *error)
{
	(void)request;
	(void)error;
	return WITHOUT_STORE;
}

static const struct method methods[] = {
	{ ETCD "KV/Put", "/kv/put", &kv__put__descriptor, &kv__put_response__descriptor,
	  KV__ENTRY__IS_PUT, .right = right_put },
	{ ETCD "KV/Range", "/kv/range", &kv__range__descriptor, &kv__range_response__descriptor,
	  .serve = range_serve, .way = range_way, .right = right_range, .only_reads = true },
	{ ETCD "KV/Txn", "/kv/txn", &kv__txn__descriptor, &kv__txn_response__descriptor,
	  KV__ENTRY__IS_TXN, txn_serve, txn_way, .right = right_txn, .only_reads = true },
	{ ETCD "KV/DeleteRange", "/kv/deleterange", &kv__delete__descriptor,
	  &kv__delete_response__descriptor, KV__ENTRY__IS_DELETE_RANGE, .right = right_delete },
	{ ETCD "KV/Compact", "/kv/compaction", &kv__compact__descriptor,
	  &kv__header_response__descriptor, KV__ENTRY__IS_COMPACT, .exceeds_apply = true },
	{ ETCD "Watch/Watch", "/watch", &kv__watch__descriptor, &kv__watch_response__descriptor,
	  .serve = watch_serve, .way = local_way, .is_stream = true, .right = right_watch },
	{ ETCD "Lease/LeaseGrant", "/lease/grant", &kv__grant__descriptor,
	  &kv__lease_response__descriptor, KV__ENTRY__IS_GRANT, .way = grant_way,
	  .right = right_identity, .exceeds_apply = true },
	{ ETCD "Lease/LeaseRevoke", "/lease/revoke", &kv__lease_id__descriptor,
	  &kv__header_response__descriptor, KV__ENTRY__IS_REVOKE, .right = right_change_lease,
	  .exceeds_apply = true },
	{ ETCD "Lease/LeaseKeepAlive", "/lease/keepalive", &kv__lease_id__descriptor,
	  &kv__lease_response__descriptor, KV__ENTRY__IS_RENEW, .is_stream = true,
	  .right = right_change_lease, .exceeds_apply = true },
	{ ETCD "Lease/LeaseTimeToLive", "/lease/timetolive", &kv__time_to_live__descriptor,
	  &kv__time_to_live_response__descriptor, .serve = time_to_live_serve,
	  .right = right_time_to_live, .only_reads = true },
	{ ETCD "Lease/LeaseLeases", "/lease/leases", &kv__empty__descriptor,
	  &kv__leases_response__descriptor, .serve = leases_serve, .right = right_leases,
	  .only_reads = true },
	{ ETCD "Cluster/MemberList", "/cluster/member/list", &kv__member_list__descriptor,
	  &kv__member_list_response__descriptor, .serve = members_serve, .way = members_way,
	  .right = right_none },
	{ ETCD "Maintenance/Alarm", "/maintenance/alarm", &kv__alarm__descriptor,
	  &kv__alarm_response__descriptor, KV__ENTRY__IS_ALARM, alarms_serve, alarm_way,
	  .right = right_alarm },
	{ ETCD "Maintenance/Status", "/maintenance/status", &kv__empty__descriptor,
	  &kv__status_response__descriptor, .serve = status_serve, .way = local_way,
	  .right = right_identity },
	{ ETCD "Maintenance/Defragment", "/maintenance/defragment", &kv__empty__descriptor,
	  &kv__header_response__descriptor, .serve = defragment_serve, .way = local_way },
	{ ETCD "Maintenance/MoveLeader", "/maintenance/transfer-leadership",
	  &kv__move_leader__descriptor, &kv__header_response__descriptor,
	  .serve = move_leader_serve },
	{ AUTH "AuthEnable", "/auth/enable", &kv__empty__descriptor,
	  &kv__header_response__descriptor, .serve = auth_enable_serve },
	{ AUTH "AuthDisable", "/auth/disable", &kv__empty__descriptor,
	  &kv__header_response__descriptor, .serve = auth_disable_serve },
	{ AUTH "AuthStatus", "/auth/status", &kv__empty__descriptor,
	  &kv__auth_status_response__descriptor, .serve = auth_status_serve },
	{ AUTH "Authenticate", "/auth/authenticate", &kv__login__descriptor,
	  &kv__login_response__descriptor, .serve = authenticate_serve, .right = right_none },
	{ AUTH "UserAdd", "/auth/user/add", &kv__user_add__descriptor,
	  &kv__header_response__descriptor, .serve = user_add_serve },
	{ AUTH "UserGet", "/auth/user/get", &kv__named__descriptor,
	  &kv__roles_response__descriptor, .serve = user_get_serve, .right = right_user_get },
	{ AUTH "UserList", "/auth/user/list", &kv__empty__descriptor,
	  &kv__users_response__descriptor, .serve = user_list_serve },
	{ AUTH "UserDelete", "/auth/user/delete", &kv__named__descriptor,
	  &kv__header_response__descriptor, .serve = user_delete_serve },
	{ AUTH "UserChangePassword", "/auth/user/changepw", &kv__new_password__descriptor,
	  &kv__header_response__descriptor, .serve = user_password_serve },
	{ AUTH "UserGrantRole", "/auth/user/grant", &kv__grant_role__descriptor,
	  &kv__header_response__descriptor, .serve = user_grant_serve },
	{ AUTH "UserRevokeRole", "/auth/user/revoke", &kv__revoke_role__descriptor,
	  &kv__header_response__descriptor, .serve = user_revoke_serve },
	{ AUTH "RoleAdd", "/auth/role/add", &kv__named__descriptor,
	  &kv__header_response__descriptor, .serve = role_add_serve },
	{ AUTH "RoleGet", "/auth/role/get", &kv__role_name__descriptor,
	  &kv__rights_response__descriptor, .serve = role_get_serve, .right = right_role_get },
	{ AUTH "RoleList", "/auth/role/list", &kv__empty__descriptor,
	  &kv__roles_response__descriptor, .serve = role_list_serve },
	{ AUTH "RoleDelete", "/auth/role/delete", &kv__role_name__descriptor,
	  &kv__header_response__descriptor, .serve = role_delete_serve },
	{ AUTH "RoleGrantPermission", "/auth/role/grant", &kv__grant_right__descriptor,
	  &kv__header_response__descriptor, .serve = role_grant_serve },
	{ AUTH "RoleRevokePermission", "/auth/role/revoke", &kv__revoke_right__descriptor,
	  &kv__header_response__descriptor, .serve = role_revoke_serve },
	{ ETCD "Maintenance/Snapshot", "/maintenance/snapshot", &kv__empty__descriptor,
	  &kv__snapshot_response__descriptor, .serve = snapshot_serve, .way = rescue_way,
	  .is_stream = true, .takes_one = true },
	{ ETCD "Maintenance/Hash", "/maintenance/hash", &kv__empty__descriptor,
	  &kv__hash_response__descriptor, .serve = hash_serve, .way = rescue_way },
	{ ETCD "Maintenance/HashKV", "/maintenance/hashkv", &kv__hash_kv__descriptor,
	  &kv__hash_response__descriptor, .serve = hash_kv_serve, .way = rescue_way },
	{ LOCK "Lock", "/lock/lock", &kv__lock__descriptor, &kv__lock_response__descriptor,
	  KV__ENTRY__IS_TXN, lock_serve, direct_way, .right = right_lock },
	{ LOCK "Unlock", "/lock/unlock", &kv__unlock__descriptor, &kv__header_response__descriptor,
	  KV__ENTRY__IS_DELETE_RANGE, unlock_serve, direct_way, .right = right_login },
	{ ELECT "Campaign", "/election/campaign", &kv__campaign__descriptor,
	  &kv__campaign_response__descriptor, KV__ENTRY__IS_PUT, campaign_serve, direct_way,
	  .right = right_campaign },
	{ ELECT "Proclaim", "/election/proclaim", &kv__proclaim__descriptor,
	  &kv__header_response__descriptor, KV__ENTRY__IS_TXN, proclaim_serve, direct_way,
	  .right = right_login },
	{ ELECT "Resign", "/election/resign", &kv__resign__descriptor,
	  &kv__header_response__descriptor, KV__ENTRY__IS_TXN, resign_serve, direct_way,
	  .right = right_login },
	{ ELECT "Leader", "/election/leader", &kv__leader__descriptor,
	  &kv__leader_response__descriptor, .serve = leader_serve, .right = right_leader },
	{ ELECT "Observe", "/election/observe", &kv__leader__descriptor,
	  &kv__leader_response__descriptor, .serve = leader_serve, .is_stream = true,
	  .takes_one = true, .right = right_leader },
	{ HEALTH "Check", NULL, &kv__health__descriptor, &kv__health_response__descriptor,
	  .serve = health_check_serve, .way = direct_way, .right = right_none },
	{ HEALTH "Watch", NULL, &kv__health__descriptor, &kv__health_response__descriptor,
	  .serve = health_watch_serve, .way = direct_way, .is_stream = true, .takes_one = true,
	  .right = right_none },
	{ "/paxoskv.Admin/Set", NULL, &kv__settings__descriptor, &kv__header_response__descriptor,
	  KV__ENTRY__IS_SETTINGS, .way = settings_way },
	{ "/paxoskv.Admin/Show", NULL, &kv__empty__descriptor, &kv__show_response__descriptor,
	  .serve = show_serve },
	{ "/paxoskv.Admin/Import", NULL, &kv__import__descriptor, &kv__header_response__descriptor,
	  KV__ENTRY__IS_IMPORT, .way = import_way },
};

/* The beginnings of the paths of etcd's other methods. */
static const struct {
	const char *grpc, *json, *advice;
} missing[] = {
	{ ETCD "Cluster/MemberAdd", "/cluster/member/add", "use \"paxosctl cluster add\"" },
	{ ETCD "Cluster/MemberRemove", "/cluster/member/remove",
	  "use \"paxosctl cluster remove\"" },
	{ ETCD "Cluster/MemberUpdate", "/cluster/member/update",
	  "use \"paxosctl cluster move\"" },
	{ ETCD "Cluster/MemberPromote", "/cluster/member/promote", "use \"paxosctl cluster add\"" },
	{ ETCD "Maintenance/Downgrade", "/maintenance/downgrade", "it has releases of its own" },
};

static uint64_t requests[ARRAY_SIZE(methods)];
static struct method_counts counts[ARRAY_SIZE(methods)];
static uint64_t calls_by_version[2][11];	/* by is_stream and &call.client_version */

static const char *after(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) ? NULL : text + strlen(prefix);
}

/* Three methods of leases also have a path below /kv. */
static const struct method *method_of(const char *path, bool grpc)
{
	const struct method *m;

	if (!grpc && after(path, "/kv/lease/") && strcmp(path, "/kv/lease/grant") &&
	    strcmp(path, "/kv/lease/keepalive"))
		path += strlen("/kv");
	for (m = methods; m < methods + ARRAY_SIZE(methods); m++)
		if (grpc ? !strcmp(path, m->grpc) : m->json && !strcmp(path, m->json))
			return m;
	return NULL;
}

static void refuse_unknown(struct call *call, const char *path)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(missing); i++)
		if (after(path, call->is_grpc ? missing[i].grpc : missing[i].json))
			return call_end(call, CODE_UNIMPLEMENTED, "paxos-kv has no method %s: %s",
					call->path, missing[i].advice);
	call_end(call, CODE_UNIMPLEMENTED, "paxos-kv has no method %s", call->path);
}

bool method_is_meant(const struct call *call)
{
	return call->is_grpc || after(call->path, "/v3/") || after(call->path, "/v3beta/");
}

/* U9. Patroni asks for the members before it logs in, so MemberList needs no right either. */
static enum guard guard_of(const struct method *m)
{
	if (m->serve == health_check_serve || m->serve == health_watch_serve)
		return GUARD_NONE;
	if (m->serve == authenticate_serve || m->serve == members_serve)
		return GUARD_LOGINS_ON;
	return GUARD_LOGIN;
}

void method_begin(struct call *call)
{
	const char *path = call->path;
	const struct method *m;

	if (!call->is_grpc) {
		call->path[strcspn(path, "?")] = '\0';
		path = strchr(path + 1, '/');
	}
	call->encoding = call->is_grpc ? AS_GRPC : AS_JSON;
	m = method_of(path, call->is_grpc);
	if (!m)
		return refuse_unknown(call, path);
	if (call->wants_websocket)
		return call_end(call, CODE_UNIMPLEMENTED, "paxos-kv has no WebSocket: use POST");
	if (call->verb != VERB_POST && !call->is_grpc)
		return page_text(call, 405, "Method Not Allowed\n");
	call->method = m;
	call->began = clock_now();
	counts[m - methods].started++;
	calls_by_version[m->is_stream][call->client_version]++;
	call->takes = m->takes;
	call->gives = m->gives;
	call->is_stream = m->is_stream;
	call->takes_one = m->takes_one;
	if (m->serve == status_serve || after(m->grpc, HEALTH))
		call->lane = LANE_PROBE;
	else if (m->is_stream)
		call->lane = m->entry ? LANE_RENEWAL : LANE_WATCH;
	else
		call->lane = m->entry ? LANE_WRITE : LANE_READ;
	call->conn->stays = !call->is_grpc || after(path, "/paxoskv.");
	caller_begin(call, guard_of(m));
	if (call->needs_leader && !group_has_leader())
		call_fail(call, ERR_NO_LEADER);
}

static Kv__Entry entry_of(const struct method *m, const void *request)
{
	Kv__Entry entry = KV__ENTRY__INIT;

	/* All members of the union are pointers to messages. */
	entry.is_case = m->entry;
	entry.put = (void *)request;
	return entry;
}

static enum error check_command(const struct method *m, const void *request)
{
	const Kv__Entry entry = entry_of(m, request);

	return check_entry(&entry);
}

static void submit(struct call *call, const void *request)
{
	const Kv__Entry entry = entry_of(call->method, request);

	if (entry.is_case == KV__ENTRY__IS_COMPACT)
		upgrade_before_compaction();
	if (entry.is_case == KV__ENTRY__IS_COMPACT && entry.compact->physical)
		command_add_then(call, &entry, compaction_await, NULL);
	else
		command_add(call, &entry, NULL);
}

static void refuse_renewal(struct call *call, const Kv__LeaseId *lease, enum error error)
{
	wire_int(&answer_begin()->bytes, F_LEASE_ID, lease->id);
	answer_send(call, error);
}

static bool admit(struct call *call, const void *request)
{
	const struct method *m = call->method;
	const enum error error = call_check(call, m->right, request);

	if (error && (after(m->grpc, LOCK) || after(m->grpc, ELECT)))
		candidate_fail(call, error);
	else if (error && m->entry == KV__ENTRY__IS_RENEW)
		refuse_renewal(call, request, error);
	else if (error)
		call_fail(call, error);
	return !error;
}

static void submit_checked(struct call *call, const void *request)
{
	if (admit(call, request))
		submit(call, request);
}

/* A stream of watches goes on after a refusal. Clients expect that of an old token, too. */
static bool checks_itself(struct call *call)
{
	enum error error;

	if (call->method->serve != watch_serve)
		return false;
	error = call_check_guard(call);
	return !error || error == ERR_TOKEN;
}

/* U2 */
static void serve_checked(struct call *call, const void *request)
{
	call->is_repeatable = call->method->only_reads;
	if (checks_itself(call) || admit(call, request))
		call->method->serve(call, request);
}

/*
 * U2: this server may be behind, so it refuses nothing before a barrier. A write that it would
 * refuse does not reach the log before that, either. A serializable read needs no token that is
 * valid if logins are off.
 */
static bool is_in_doubt(struct call *call, const void *request, enum way way)
{
	const struct method *m = call->method;

	if (call_guard_is_in_doubt(call))
		return true;
	if (m->right == right_none)
		return false;
	/* Here an old store must not allow anything either. A Compact is rare, and is final. */
	if (m->exceeds_apply && (!server.serving || m->entry == KV__ENTRY__IS_COMPACT))
		return true;
	if ((way != AT_ONCE || m->is_stream || !server.serving) && caller_may_be_ahead(call))
		return true;
	return server.store && call_check(call, m->right, request);
}

/* protobuf-c would cut a name or a password there. Each request with one begins with one. */
static bool has_zero_in_text(const ProtobufCMessageDescriptor *type, struct bytes message)
{
	const ProtobufCFieldDescriptor *known;
	struct field f;

	if (!type->n_fields || type->fields[0].type != PROTOBUF_C_TYPE_STRING)
		return false;
	while (wire_next(&message, &f)) {
		known = protobuf_c_message_descriptor_get_field(type, f.id);
		if (known && known->type == PROTOBUF_C_TYPE_STRING &&
		    memchr(f.bytes.data, 0, f.bytes.length))
			return true;
	}
	return false;
}

static void dispatch(struct call *call, struct arena *arena, const void *request, enum way way)
{
	const read_cb checked = way == BY_LOG ? submit_checked : serve_checked;

	if (server.refusal && way != WITHOUT_STORE)
		call_fail(call, server.refusal);
	else if (way == AFTER_BARRIER || is_in_doubt(call, request, way))
		read_add(call, arena, request, true, checked, NULL);
	else if (way == AT_ONCE)
		read_add(call, arena, request, false, checked, NULL);
	else if (way == BY_LOG)
		submit(call, request);
	else
		call->method->serve(call, request);
}

size_t method_take(struct call *call, struct bytes message)
{
	const struct method *m = call->method;
	enum way way = m->entry ? BY_LOG : AFTER_BARRIER;
	struct arena arena = { NULL };
	enum error error;
	void *request = wire_unpack(&arena, m->takes, message, &error);
	const size_t kept = arena.size;

	caller_note_request(call);
	requests[m - methods]++;
	server.counts.received += message.length;
	if (!error && has_zero_in_text(m->takes, message))
		error = ERR_ZERO_BYTE;
	if (!error && m->way)
		way = m->way(request, &error);
	if (!error && way == BY_LOG)
		error = check_command(m, request);
	if (error)
		call_fail(call, error);
	else
		dispatch(call, &arena, request, way);
	arena_free(&arena);
	return kept;
}

void method_end(struct call *call)
{
	struct method_counts *c = call->method ? &counts[call->method - methods] : NULL;

	if (!c)
		return;
	c->handled[call->code]++;
	if (!call->is_stream && !call->lasts)
		histogram_add(&c->times, clock_now() - call->began);
}

const struct method_counts *method_counts(size_t index)
{
	const struct method *m = methods + index;

	if (index == ARRAY_SIZE(methods))
		return NULL;
	counts[index].path = m->grpc;
	counts[index].type = !m->is_stream ? "unary" : m->takes_one ? "server_stream" :
								      "bidi_stream";
	return &counts[index];
}

void methods_print_versions(struct buffer *out, const char *metric)
{
	char version[16];
	unsigned int i, stream;

	for (i = 0; i < ARRAY_SIZE(calls_by_version[0]); i++) {
		snprintf(version, sizeof(version), "3.%u", i - 1);
		for (stream = 0; stream < 2; stream++) {
			if (i && !calls_by_version[stream][i])
				continue;
			buffer_print(out, "%s{client_api_version=\"%s\",type=\"%s\"} %" PRIu64 "\n",
				     metric, i ? version : "unknown", stream ? "stream" : "unary",
				     calls_by_version[stream][i]);
		}
	}
}

void methods_print_counts(struct buffer *out)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(methods); i++)
		buffer_print(out, "paxos_kv_requests_total{method=\"%s%s\"} %" PRIu64 "\n",
			     after(methods[i].grpc, HEALTH) ? "Health" : "",
			     strrchr(methods[i].grpc, '/') + 1, requests[i]);
}
