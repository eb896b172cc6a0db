// SPDX-License-Identifier: GPL-2.0
/* The methods that read the store and change nothing. */
#include <inttypes.h>
#include <stdlib.h>

#include "server.h"

void txn_serve(struct call *call, const void *request)
{
	struct answer *a = answer_begin();

	answer_send(call, server.store->state.importing ? ERR_IMPORTING :
							  txn_apply(server.store, request, a));
}

static enum error time_to_live_query(const void *request, struct answer *a)
{
	const Kv__TimeToLive *r = request;
	const struct lease *l = lease_find(server.store, r->id);
	struct buffer *out = &a->bytes, keys = { NULL };
	const uint64_t now = clock_now();
	size_t i;

	if (server.store->state.importing)
		return ERR_IMPORTING;
	wire_int(out, F_LEASE_ID, r->id);
	wire_int(out, F_LEASE_TTL, l ? (int64_t)((MAX(l->deadline, now) - now) / SECOND) : -1);
	wire_int(out, F_LEASE_GRANTED, l ? l->ttl : 0);
	if (l && r->keys)
		lease_keys(l, &keys);
	for (i = 0; i < keys.length / sizeof(struct key *) && !answer_is_full(a); i++)
		wire_bytes(out, F_LEASE_KEYS, key_name(((struct key **)keys.data)[i]));
	a->visits += keys.length / sizeof(struct key *);
	buffer_free(&keys);
	return ERR_NONE;
}

void time_to_live_serve(struct call *call, const void *request)
{
	query_serve(call, request, time_to_live_query, right_time_to_live);
}

static void add_to_list(struct buffer *out, const void *message)
{
	const size_t opened = wire_open(out, F_LIST);

	wire_pack(out, message);
	wire_close(out, opened);
}

static enum error leases_query(const void *request, struct answer *a)
{
	Kv__LeaseId status = KV__LEASE_ID__INIT;
	const struct lease *l;

	(void)request;
	if (server.store->state.importing)
		return ERR_IMPORTING;
	for (l = expiry_next(NULL); l && !answer_is_full(a); l = expiry_next(l)) {
		status.id = l->id;
		add_to_list(&a->bytes, &status);
	}
	return ERR_NONE;
}

void leases_serve(struct call *call, const void *request)
{
	query_serve(call, request, leases_query, right_leases);
}

/* The loopback of another host is out of reach. Only in a sandbox do servers share a host. */
static bool leads_to_other_server(const char *url)
{
	return strcmp(url, server.options.url) &&
	       (!url_is_loopback(url) || getenv("PAXOS_SANDBOX"));
}

/* The members talk through the kernel, so a peer's URL only names its node. */
void members_serve(struct call *call, const void *request)
{
	struct buffer *out = &answer_begin()->bytes;
	Kv__Member member = KV__MEMBER__INIT;
	unsigned int node;
	char *peer;

	(void)request;
	for (node = 1; node <= NODES_MAX; node++) {
		Kv__Server *s = store_server(server.store, node);

		if (!s || !(server.info.members >> (node - 1) & 1))
			continue;
		peer = text_of("paxos://node%u", node);
		member.id = node;
		member.name = s->name;
		member.n_peerurls = 1;
		member.peerurls = &peer;
		member.n_clienturls = node == server.info.node || leads_to_other_server(s->url);
		member.clienturls = &s->url;
		add_to_list(out, &member);
		free(peer);
	}
	/* As in etcd, this header has no revision. */
	header_add(out, 0);
	call_send(call, buffer_bytes(out));
}

void alarms_serve(struct call *call, const void *request)
{
	alarms_answer(server.store, ((const Kv__Alarm *)request)->alarm, answer_begin());
	answer_send(call, ERR_NONE);
}

static char *alarm_text(const struct alarm *a)
{
	const char *type = a->type == KV__ALARM__TYPE__NOSPACE ? "NOSPACE" : "CORRUPT";

	return a->member ? text_of("memberID:%" PRIu64 " alarm:%s ", a->member, type) :
			   text_of("alarm:%s ", type);
}

void status_serve(struct call *call, const void *request)
{
	Kv__StatusResponse status = KV__STATUS_RESPONSE__INIT;
	const struct store *s = server.store;
	char *errors[ALARMS_MAX + 3];
	size_t i, n = 0;

	(void)request;
	status.version = (char *)server.options.version;
	/* Clients compare the size with the quota, and take 0 for a fault. */
	status.dbsizeinuse = store_used(s) + RECORD_COST;
	/* Maintenance jobs defragment if the two sizes differ by much. */
	status.dbsize = status.dbsizeinuse + (int64_t)disk_free_bytes(s->disk);
	status.dbsizequota = s->state.quota;
	status.leader = group_has_leader() ? server.info.leader : 0;
	status.raftindex = paxosnl_log_instance(server.log);
	status.raftappliedindex = status.raftindex;
	status.raftterm = server.term;
	if (!status.leader)
		errors[n++] = text_of("%s", error_text(ERR_NO_LEADER));
	if (files_lack() || group_trouble())
		errors[n++] = text_of("%s", files_lack() ? : group_trouble());
	if (scrub_finds_damage())
		errors[n++] = text_of("%s", DAMAGED_FILE);
	for (i = 0; i < s->n_alarms; i++)
		errors[n++] = alarm_text(&s->alarms[i]);
	status.errors = errors;
	status.n_errors = n;
	wire_pack(&answer_begin()->bytes, &status);
	answer_send(call, ERR_NONE);
	while (n--)
		free(errors[n]);
}

void show_serve(struct call *call, const void *request)
{
	Kv__ShowResponse show = KV__SHOW_RESPONSE__INIT;

	(void)request;
	show.quota = server.store->state.quota;
	show.history = server.store->state.history;
	show.short_revisions = server.store->state.short_revisions;
	show.used = store_used(server.store);
	show.compacted = MAX(server.store->state.compacted, 0);
	wire_pack(&answer_begin()->bytes, &show);
	answer_send(call, ERR_NONE);
}
