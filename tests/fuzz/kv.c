// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzz the requests of paxos-kv. The whole server runs, on pairs of sockets and the log of
 * kv_log.c. An input is a list of steps: a byte for the action, one for its argument, one for a
 * length, and that many bytes. In the end, a second store that has only replayed the log must have
 * the same snapshot.
 */
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "kv_log.h"
#include "scratch.h"

enum action { GRPC, GRPC_MORE, JSON, RAW, HANG_UP, VALUE, WAIT, FAULT, LONG_PUT, ACTIONS };

/* The first connection speaks HTTP/2, the second HTTP/1.1, and the others what the input says. */
enum { H2, H1, CLIENTS = 4 };

struct path {
	const char *grpc, *json;
};

static const struct path paths[] = {
	{ "/etcdserverpb.KV/Put", "kv/put" },
	{ "/etcdserverpb.KV/Range", "kv/range" },
	{ "/etcdserverpb.KV/Txn", "kv/txn" },
	{ "/etcdserverpb.KV/DeleteRange", "kv/deleterange" },
	{ "/etcdserverpb.KV/Compact", "kv/compaction" },
	{ "/etcdserverpb.Watch/Watch", "watch" },
	{ "/etcdserverpb.Lease/LeaseGrant", "lease/grant" },
	{ "/etcdserverpb.Lease/LeaseRevoke", "kv/lease/revoke" },
	{ "/etcdserverpb.Lease/LeaseKeepAlive", "lease/keepalive" },
	{ "/etcdserverpb.Lease/LeaseTimeToLive", "lease/timetolive" },
	{ "/etcdserverpb.Lease/LeaseLeases", "lease/leases" },
	{ "/etcdserverpb.Cluster/MemberList", "cluster/member/list" },
	{ "/etcdserverpb.Maintenance/Alarm", "maintenance/alarm" },
	{ "/etcdserverpb.Maintenance/Status", "maintenance/status" },
	{ "/paxoskv.Admin/Set", "auth/enable" },
	{ "/paxoskv.Admin/Import", "none" },
};

static const struct path service_paths[] = {
	{ "/v3lockpb.Lock/Lock", "lock/lock" },
	{ "/v3lockpb.Lock/Unlock", "lock/unlock" },
	{ "/v3electionpb.Election/Campaign", "election/campaign" },
	{ "/v3electionpb.Election/Proclaim", "election/proclaim" },
	{ "/v3electionpb.Election/Resign", "election/resign" },
	{ "/v3electionpb.Election/Leader", "election/leader" },
	{ "/v3electionpb.Election/Observe", "election/observe" },
	{ "/etcdserverpb.Maintenance/Snapshot", "maintenance/snapshot" },
	{ "/etcdserverpb.Maintenance/Hash", "maintenance/hash" },
	{ "/etcdserverpb.Maintenance/HashKV", "maintenance/hashkv" },
	{ "/etcdserverpb.Maintenance/Defragment", "maintenance/defragment" },
};

static const struct path auth_paths[] = {
	{ "/etcdserverpb.Auth/AuthEnable", "auth/enable" },
	{ "/etcdserverpb.Auth/AuthDisable", "auth/disable" },
	{ "/etcdserverpb.Auth/AuthStatus", "auth/status" },
	{ "/etcdserverpb.Auth/Authenticate", "auth/authenticate" },
	{ "/etcdserverpb.Auth/UserAdd", "auth/user/add" },
	{ "/etcdserverpb.Auth/UserGet", "auth/user/get" },
	{ "/etcdserverpb.Auth/UserList", "auth/user/list" },
	{ "/etcdserverpb.Auth/UserDelete", "auth/user/delete" },
	{ "/etcdserverpb.Auth/UserChangePassword", "auth/user/changepw" },
	{ "/etcdserverpb.Auth/UserGrantRole", "auth/user/grant" },
	{ "/etcdserverpb.Auth/UserRevokeRole", "auth/user/revoke" },
	{ "/etcdserverpb.Auth/RoleAdd", "auth/role/add" },
	{ "/etcdserverpb.Auth/RoleGet", "auth/role/get" },
	{ "/etcdserverpb.Auth/RoleList", "auth/role/list" },
	{ "/etcdserverpb.Auth/RoleDelete", "auth/role/delete" },
	{ "/etcdserverpb.Auth/RoleGrantPermission", "auth/role/grant" },
	{ "/etcdserverpb.Auth/RoleRevokePermission", "auth/role/revoke" },
};

static int clients[CLIENTS];
static char token[127];		/* of all calls; empty = none */
static uint32_t next_stream, open_stream;
static uint64_t now, last_id;

uint64_t __wrap_clock_now(void)
{
	return now;
}

uint64_t __wrap_random_id(void)
{
	return ++last_id;
}

/* bcrypt would take all the time. */
bool __wrap_password_hash(const char *password, const char *like, char hash[HASH_SIZE])
{
	(void)like;
	snprintf(hash, HASH_SIZE, "$2b$04$%053zu", strlen(password));
	return true;
}

static void turn(void)
{
	static uint8_t answers[64 * KIB];
	int i;

	server_turn(0);
	for (i = 0; i < CLIENTS; i++)
		while (clients[i] && recv(clients[i], answers, sizeof(answers), 0) > 0)
			continue;
}

static void hang_up(int client)
{
	if (clients[client])
		close(clients[client]);
	clients[client] = 0;
}

static void say_to(int client, const void *bytes, size_t length)
{
	static const char preface[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
	int pair[2];

	if (!clients[client]) {
		fuzz_check(!socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair));
		conn_open(pair[0], false);
		clients[client] = pair[1];
		if (client == H2)
			say_to(H2, preface, sizeof(preface) - 1);
	}
	if (send(clients[client], bytes, length, MSG_NOSIGNAL) < 0)
		hang_up(client);
}

static void send_frame(uint8_t type, uint8_t flags, uint32_t stream, struct bytes payload)
{
	uint8_t head[9] = { [3] = type, flags };

	number_put(head, payload.length, 3);
	number_put(head + 5, stream, 4);
	say_to(H2, head, sizeof(head));
	say_to(H2, payload.data, payload.length);
}

static void send_message(uint32_t stream, struct bytes message, bool last)
{
	uint8_t head[5];
	size_t length;

	number_put(head, message.length, sizeof(head));
	send_frame(0, 0, stream, (struct bytes){ head, sizeof(head) });
	do {
		length = MIN(message.length, 16 * KIB);
		send_frame(0, last && length == message.length, stream,
			   (struct bytes){ message.data, length });
		message = (struct bytes){ message.data + length, message.length - length };
	} while (message.length);
}

static void call_grpc(const char *path, struct bytes message, bool stays_open)
{
	struct buffer head = { NULL };

	/* HPACK: POST, http, and then the path, the authority and the type as literals. */
	buffer_print(&head, "\x83\x86\x04%c%s\x01\x01-\x0f\x10\x10%s", (int)strlen(path), path,
		     "application/grpc");
	if (*token)
		buffer_print(&head, "%c\x05token%c%s", 0, (int)strlen(token), token);
	send_frame(1, 4, next_stream, buffer_bytes(&head));
	send_message(next_stream, message, !stays_open);
	open_stream = stays_open ? next_stream : open_stream;
	next_stream += 2;
	buffer_free(&head);
}

static void call_json(const char *path, struct bytes body)
{
	char *head = text_of("POST /v3/%s HTTP/1.1\r\nContent-Length: %zu\r\nToken: %s\r\n\r\n",
			     path, body.length, token);

	say_to(H1, head, strlen(head));
	say_to(H1, body.data, body.length);
	free(head);
}

/* The Put is about as long as one or two values of the log. */
static void put_long(struct bytes key, uint8_t size)
{
	static const uint8_t value[66000];
	struct buffer put = { NULL };

	wire_bytes(&put, 1, key);
	wire_bytes(&put, 2, (struct bytes){ value, (size & 64 ? 65400 : 32700) + (size & 63) });
	call_grpc(paths[0].grpc, buffer_bytes(&put), false);
	buffer_free(&put);
}

static const struct path *path_of(uint8_t argument)
{
	if (argument / 32 == 6)
		return &auth_paths[argument % 32 % ARRAY_SIZE(auth_paths)];
	if (argument / 32 == 7)
		return &service_paths[argument % 16 % ARRAY_SIZE(service_paths)];
	return &paths[argument % ARRAY_SIZE(paths)];
}

/* Later calls have a token of this user, or else these bytes as their token. */
static void log_in(struct bytes name)
{
	const struct account *user;
	char *made;

	snprintf(token, sizeof(token), "%.*s", (int)MIN(name.length, 50), name.data);
	user = account_find(&server.store->logins.users, token);
	if (!user)
		return;
	made = token_make(user->record);
	snprintf(token, sizeof(token), "%s", made);
	free(made);
}

static void act(enum action action, uint8_t argument, struct bytes b)
{
	switch (action) {
	case GRPC:
		return call_grpc(path_of(argument)->grpc, b, argument & 16);
	case GRPC_MORE:
		return send_message(open_stream, b, argument & 16);
	case JSON:
		return call_json(path_of(argument)->json, b);
	case RAW:
		return say_to(argument % CLIENTS, b.data, b.length);
	case HANG_UP:
		return hang_up(argument % CLIENTS);
	case VALUE:
		return log_append(b);
	case WAIT:
		if (argument >= 192)
			return log_in(b);
		now += argument % 64 * TICK;
		return;
	case FAULT:
		if (argument % 8 == 0)
			return log_reload();
		if (argument % 8 > PAXOSNL_NO_RESULT)
			return log_recover();
		return log_fail_next(argument % 8);
	default:
		return put_long(b, argument);
	}
}

static struct buffer snapshot_of(struct store *s)
{
	const int fd = memfd_create("snapshot", 0);
	FILE *file = fdopen(fd, "w");
	struct buffer b = { NULL };
	size_t length;

	fuzz_check(!disk_save(store_freeze(s), file));
	length = lseek(fd, 0, SEEK_CUR);
	fuzz_check(pread(fd, buffer_extend(&b, length), length, 0) == (ssize_t)length);
	fclose(file);
	return b;
}

static void check_replay(void)
{
	struct position none;
	struct store *s = store_open(disk_open(scratch_file("second", "", 0), &none));
	struct buffer served, replayed;

	log_replay(s);
	served = snapshot_of(server.store);
	replayed = snapshot_of(s);
	fuzz_check(!bytes_compare(buffer_bytes(&served), buffer_bytes(&replayed)));
	fuzz_check(store_used(s) == store_used(server.store));
	buffer_free(&served);
	buffer_free(&replayed);
	store_close(s);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct server_options options = { "g", "a", "http://a:1", .progress_interval = SECOND };
	size_t length;
	int i;

	scratch_begin();
	options.version = "3.5.24";
	options.token_idle = 3600;
	options.data = getenv("PAXOS_STATE_DIR");
	now += 100 * SECOND;
	last_id = 0;
	*token = '\0';
	next_stream = 1;
	open_stream = 1;
	log_reset();
	server_start(&options);
	for (i = 0; !server.serving; i++) {
		fuzz_check(i < 5);
		turn();
	}
	for (; size >= 3; data += 3 + length, size -= 3 + length) {
		length = MIN(data[2], size - 3);
		act(data[0] % 128 % ACTIONS, data[1], (struct bytes){ data + 3, length });
		/* With this bit, the next step arrives in the same turn. */
		if (data[0] < 128)
			turn();
	}
	turn();
	check_replay();
	server_stop();
	for (i = 0; i < CLIENTS; i++)
		hang_up(i);
	return 0;
}
