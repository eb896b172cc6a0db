// SPDX-License-Identifier: GPL-2.0
/* The store of paxos-kv, without a group. A test's name begins with its rule in spec/kv.rst. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <lmdb.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <unistd.h>

#include "plain.h"
#include "readers.h"
#include "store/pack.h"
#include "tap.h"
#include "store/jump.h"
#include "util/pool.h"

#define PUT(key, value)	"{put:{key:'" key "',value:'" value "'}}"
#define ALL		"key:'~',range_end:'~'"

static unsigned int flushes, steps, open_flags;

/* LMDB calls this function instead of that of the C library. */
int fdatasync(int fd)
{
	flushes++;
	return fsync(fd);
}

/* A load calls this function for each commit that it does not flush. */
int sync_file_range(int fd, off64_t at, off64_t length, unsigned int flags)
{
	check(fd >= 0 && !at && !length && flags & SYNC_FILE_RANGE_WRITE);
	steps++;
	return 0;
}

static bool root_lacks_room;

/* LMDB writes the root through a descriptor of its own, which has O_DSYNC. */
ssize_t pwrite(int fd, const void *bytes, size_t length, off_t at)
{
	if (root_lacks_room && fcntl(fd, F_GETFL) & O_DSYNC) {
		errno = ENOSPC;
		return -1;
	}
	return pwritev(fd, &(struct iovec){ (void *)bytes, length }, 1, at);
}

/* The store calls this function instead of LMDB's. */
int mdb_env_open(MDB_env *env, const char *path, unsigned int flags, mdb_mode_t mode)
{
	__typeof__(mdb_env_open) *real = dlsym(RTLD_NEXT, __func__);

	open_flags |= flags;
	return real(env, path, flags, mode);
}

static unsigned int account_lookups, read_requests;

/* The linker redirects these two. */
__typeof__(account_find) __real_account_find, __wrap_account_find;
__typeof__(madvise) __wrap_madvise;

struct account *__wrap_account_find(const struct tree *accounts, const char *name)
{
	account_lookups++;
	return __real_account_find(accounts, name);
}

int __wrap_madvise(void *at, size_t length, int advice)
{
	if (at && length && advice == MADV_WILLNEED)
		__atomic_add_fetch(&read_requests, 1, __ATOMIC_RELAXED);
	return 0;
}

static struct replica *begin(void)
{
	replicas_close();
	return replica_open("a");
}

static bool is(const char *text, const char *expected)
{
	if (strcmp(text, expected))
		printf("# got \"%.300s\"\n", text);
	return !strcmp(text, expected);
}

static const char *filler(size_t length)
{
	static char text[256 * KIB];

	memset(text, 'x', length);
	text[length] = '\0';
	return text;
}

static void e1_only_a_change_takes_a_revision(void)
{
	struct replica *r = begin();

	check(!apply(r, PUT("a", "1")) && r->store->state.revision == 2);
	check(!apply(r, "{delete_range:{key:'b'}}") && !apply(r, "{grant:{ID:7,TTL:5}}"));
	check(!apply(r, "{renew:{ID:7}}") && !apply(r, "{revoke:{ID:7}}"));
	check(!apply(r, "{compact:{revision:2}}"));
	check(apply(r, "{put:{key:'a',lease:7}}") == ERR_NO_LEASE);
	check(!apply(r, "{txn:{compare:[{key:'a',target:MOD,mod_revision:1}],success:[%s]}}",
		     "{request_put:{key:'a'}}"));
	check(r->store->state.revision == 2);
	check(!apply(r, "{txn:{success:[{request_put:{key:'b'}},{request_put:{key:'c'}}]}}"));
	check(is(changes(r), "2:a=1 3:b= 3:c= ") && r->store->state.revision == 3);
}

static void e2_a_txn_with_a_late_fault_changes_nothing(void)
{
	static const struct {
		const char *op;
		enum error error;
	} faults[] = {
		{ "{request_put:{key:'b',lease:9}}", ERR_NO_LEASE },
		{ "{request_put:{key:'b',ignore_value:true}}", ERR_KEY_NOT_FOUND },
		{ "{request_range:{key:'b',revision:2}}", ERR_FUTURE },
		{ "{request_txn:{success:[{request_put:{key:'b',lease:9}}]}}", ERR_NO_LEASE },
		{ "{request_txn:{failure:[{request_put:{key:'a'}}]}}", ERR_DUPLICATE_KEY },
	};
	struct replica *r = begin();
	size_t i;

	for (i = 0; i < ARRAY_SIZE(faults); i++) {
		check(apply(r, "{txn:{success:[{request_put:{key:'a'}},%s]}}", faults[i].op) ==
		      faults[i].error);
		check(is(changes(r), "") && r->store->state.revision == 1);
	}
}

static void e2_operations_see_earlier_ones_and_compares_do_not(void)
{
	struct replica *r = begin();
	bool same;

	check(!apply(r, "{txn:{success:[%s,%s,%s]}}", "{request_put:{key:'a',value:'1'}}",
		     "{request_range:{key:'a',count_only:true}}",
		     "{request_txn:{compare:[{key:'a',version:1}]}}"));
	same = answered(r, &kv__txn_response__descriptor,
			"{succeeded:true,responses:[{response_put:{header:{revision:2}}},{response_range:{header:{revision:2},count:1}},{response_txn:{header:{}}}]}");
	check(same);
}

static void e2_a_put_may_keep_the_value_that_its_txn_has_deleted(void)
{
	struct replica *r = begin();

	check(!apply(r, PUT("a", "1")));
	check(!apply(r, "{txn:{success:[{request_delete_range:{" ALL "}},%s]}}",
		     "{request_put:{key:'a',ignore_value:true}}"));
	check(is(changes(r), "2:a=1 3:a 3:a=1 "));
}

static void e3_the_quota_is_in_the_log(void)
{
	struct replica *r = begin();
	int i;

	check(apply(r, "{settings:{quota:1}}") == ERR_SETTING);
	check(!apply(r, "{settings:{quota:1048576}}") && !apply(r, "{settings:{history:0}}"));
	replica_reload(r);
	for (i = 0; i < 5; i++)
		check(!apply(r, PUT("%d", "%s"), i, filler(200000)));
	check(apply(r, "{txn:{success:[{request_txn:{success:[%s{key:'5',value:'%s'}}]}}]}}",
		    "{request_put:", filler(200000)) == ERR_NO_SPACE);
	replica_reload(r);
	check(r->store->n_alarms == 1 && apply(r, PUT("short", "")) == ERR_NO_SPACE);
	check(!apply(r, "{delete_range:{key:'0'}}") && !apply(r, "{compact:{revision:7}}"));
	check(!apply(r, "{alarm:{action:DEACTIVATE,memberID:1,alarm:NOSPACE}}"));
	check(!apply(r, PUT("5", "%s"), filler(200000)));
}

static enum error apply_as(struct replica *r, uint8_t format, uint8_t node, const char *entry)
{
	struct buffer value = { NULL };
	enum error error;

	buffer_add(&value, (uint8_t []){ format, VALUE_WHOLE, node }, VALUE_HEAD);
	encode(&value, &kv__entry__descriptor, entry);
	error = apply_value(r, buffer_bytes(&value));
	buffer_free(&value);
	return error;
}

static void e3_a_later_format_waits_for_all_servers(void)
{
	static const char rise[] = "{settings:{format:2}}";
	struct replica *r = begin();

	check(apply_as(r, 1, 1, rise) == ERR_SETTING);
	check(!apply(r, "{server:{format:2}}") && !apply_as(r, 1, 64, "{server:{format:1}}"));
	check(apply_as(r, 1, 1, rise) == ERR_SETTING && servers_below(r->store, 2) == 1ULL << 63);
	check(apply_as(r, 2, 1, PUT("a", "1")) == ERR_FORMAT && is(changes(r), ""));
	check(!apply_as(r, 1, 64, "{server:{format:9223372036854775807}}"));
	check(!store_server(r->store, 64) && !apply_as(r, 1, 1, rise));
	replica_reload(r);
	check(r->store->state.format == 2 && apply(r, "{settings:{format:3}}") == ERR_SETTING);
	check(apply_as(r, 1, 2, "{server:{format:1}}") == ERR_FORMAT && !r->store->servers[2]);
	check(!apply_as(r, 1, 1, PUT("a", "1")) && !apply_as(r, 2, 1, PUT("b", "1")));
	check(apply_as(r, 0, 1, PUT("c", "1")) == ERR_FORMAT);
	check(apply_as(r, 3, 1, PUT("c", "1")) == ERR_FORMAT && is(changes(r), "2:a=1 3:b=1 "));
}

static void e3_only_format_2_has_a_large_quota(void)
{
	static const char large[] = "{settings:{quota:8589934592}}";
	struct replica *r = begin();

	check(!apply(r, "{settings:{quota:503316480}}"));
	check(apply(r, "{settings:{quota:503316481}}") == ERR_SETTING);
	replica_raise(r);
	check(apply_as(r, 1, 1, large) == ERR_SETTING && !apply_as(r, 2, 1, large));
	check(apply(r, "{settings:{quota:8589934593}}") == ERR_SETTING);
	replica_commit(r);
	replica_reopen(r);
	check(r->store->state.quota == QUOTA_MAX);
}

/* Release 0.3 passes over such a field, whatever it has. */
static void e3_format_1_knows_no_later_field(void)
{
	struct replica *r = begin();
	struct buffer value = { NULL };
	uint32_t id;

	for (id = KV__ENTRY__IS_IMPORT + 1; id < 64; id++) {
		buffer_set(&value, (struct bytes){ (uint8_t []){ 1, VALUE_WHOLE, 1 }, VALUE_HEAD });
		encode(&value, &kv__entry__descriptor, PUT("a", "1"));
		wire_bytes(&value, id, text_bytes("\xff"));
		check(!apply_value(r, buffer_bytes(&value)));
	}
	buffer_free(&value);
	check(r->store->state.revision == 64 - KV__ENTRY__IS_IMPORT);
}

/* Release 0.4 passes over these fields, even if they have the wrong type. */
static void e3_only_format_3_has_short_revisions(void)
{
	static const char setting[] = "{settings:{short_revisions:true}}";
	uint8_t history[] = { 0, VALUE_WHOLE, 1, 0x5a, 4, 0x10, 9, 0x20, 1 };
	uint8_t record[] = { 0, VALUE_WHOLE, 1, 0x52, 4, 0x18, FORMAT, 0x22, 0 };
	struct replica *r = begin();
	uint8_t format;

	replica_raise(r);
	for (format = 1; format < 3; format++) {
		*history = format;
		*record = format;
		check(apply_as(r, format, 1, setting) == ERR_SETTING);
		check(!apply_value(r, (struct bytes){ history, sizeof(history) }));
		check(!apply_value(r, (struct bytes){ record, sizeof(record) }));
		check(r->store->state.history == 9 && !r->store->state.short_revisions);
	}
	check(!apply_as(r, 3, 1, setting));
	replica_reload(r);
	replica_commit(r);
	replica_reopen(r);
	check(r->store->state.short_revisions);
}

static void e3_an_unknown_field_does_not_reach_the_log(void)
{
	/* A Txn with a Put of the key "a", which also has the field 15. */
	static const uint8_t txn[] = { 0x12, 7, 0x12, 5, 0x0a, 1, 'a', 0x78, 1 };
	struct arena arena = { NULL };
	enum error error;
	const Kv__Txn *t = wire_unpack(&arena, &kv__txn__descriptor,
				       (struct bytes){ txn, sizeof(txn) }, &error);
	const size_t length = error ? 0 : kv__txn__get_packed_size(t);

	arena_free(&arena);
	check(length == sizeof(txn) - 2);
}

static void e3_a_plain_message_is_read_as_by_protobuf_c(void)
{
	check(plain_agrees(&kv__entry__descriptor));
	check(plain_agrees(&kv__put__descriptor));
	check(plain_agrees(&kv__range__descriptor));
	check(plain_agrees(&kv__compare__descriptor));
	check(plain_agrees(&kv__watch__descriptor));
	check(plain_agrees(&kv__user_add__descriptor));
}

static void e7_compaction_keeps_the_changes_at_its_revision(void)
{
	struct replica *r = begin();

	check(!apply(r, PUT("a", "1")) && !apply(r, PUT("b", "1")) && !apply(r, PUT("b", "2")));
	check(!apply(r, "{delete_range:{key:'a'}}") && !apply(r, "{compact:{revision:5}}"));
	check(is(changes(r), "4:b=2 5:a ") && is(keys_at(r, 4), "compacted"));
	check(apply(r, "{compact:{revision:5}}") == ERR_COMPACTED);
	check(apply(r, "{compact:{revision:6}}") == ERR_FUTURE);
	replica_reload(r);
	check(is(keys_at(r, 5), "b=2 ") && !apply(r, PUT("c", "1")));
	check(!apply(r, "{compact:{revision:6}}") && is(changes(r), "4:b=2 6:c=1 "));
	check(r->store->keys.count == 2);
}

static void e7_the_revision_outlasts_all_keys(void)
{
	struct replica *r = begin();

	check(!apply(r, PUT("a", "1")) && !apply(r, "{delete_range:{key:'a'}}"));
	r->last.recovery = 1;
	check(apply(r, "{}") == ERR_MALFORMED && is(changes(r), ""));
	replica_commit(r);
	replica_reopen(r);
	check(!apply(r, PUT("a", "2")) && is(changes(r), "5:a=2 "));
}

static void e8_a_snapshot_has_history_and_leases(void)
{
	struct replica *r = begin();

	check(!apply(r, "{grant:{ID:-7,TTL:60}}") && !apply(r, PUT("a", "1")));
	check(!apply(r, "{put:{key:'b',lease:-7}}") && !apply(r, "{put:{key:'a',lease:-7}}"));
	replica_reload(r);
	check(is(keys_at(r, 2), "a=1 ") && !apply(r, "{renew:{ID:-7}}"));
	check(answered(r, &kv__lease_response__descriptor, "{ID:-7,TTL:60}"));
	check(!apply(r, "{revoke:{ID:-7}}") && is(changes(r), "2:a=1 3:b= 4:a= 5:a 5:b "));
}

static void e8_a_short_snapshot_is_refused(void)
{
	struct replica *r = begin(), *empty = replica_open("b");
	off_t length;
	int fd;

	check(!apply(r, PUT("a", "1")));
	fd = replica_save(r);
	for (length = lseek(fd, 0, SEEK_END) - 1; length >= 0; length--) {
		check(!ftruncate(fd, length) && !lseek(fd, 0, SEEK_SET));
		check(load_from_fd(empty->store->disk, fd));
		replica_reopen(empty);
	}
	close(fd);
}

static void e10_an_expiry_is_void_after_a_renewal(void)
{
	struct replica *r = begin();

	check(!apply(r, "{grant:{ID:7,TTL:5}}") && !apply(r, "{put:{key:'a',lease:7}}"));
	check(!apply(r, "{renew:{ID:7}}"));
	replica_reload(r);
	check(!apply(r, "{expiry:{leases:[{id:7,renewed:1}]}}") && is(keys_at(r, 0), "a= "));
	check(!apply(r, "{expiry:{leases:[{id:7,renewed:3}]}}") && is(keys_at(r, 0), ""));
	/* A new lease with the same id is another one. */
	check(!apply(r, "{grant:{ID:7,TTL:5}}"));
	check(!apply(r, "{expiry:{leases:[{id:7,renewed:3}]}}") && lease_find(r->store, 7));
}

/* Applies the first, second or third part of a Put of the key @id. */
static enum error apply_piece(struct replica *r, unsigned int id, size_t part)
{
	uint8_t value[VALUE_HEAD + PIECE_HEAD + 5] = { 1, VALUE_PIECE, 1 };
	char *text = text_of(PUT("%03u", "abcdef"), id);
	struct buffer entry = { NULL };

	encode(&entry, &kv__entry__descriptor, text);
	number_put(value + VALUE_HEAD, id, 8);
	number_put(value + VALUE_HEAD + 8, 5 * part, 4);
	number_put(value + VALUE_HEAD + 12, entry.length, 4);
	memcpy(value + VALUE_HEAD + PIECE_HEAD, entry.data + 5 * part, 5);
	buffer_free(&entry);
	free(text);
	return apply_value(r, (struct bytes){ value, sizeof(value) });
}

static void e13_pieces_outlast_a_snapshot_and_count_once(void)
{
	struct replica *r = begin();

	check(!apply_piece(r, 1, 0) && !apply_piece(r, 2, 0));
	replica_reload(r);
	check(apply_piece(r, 1, 0) && apply_piece(r, 1, 2) && !apply_piece(r, 1, 1));
	replica_commit(r);
	replica_reopen(r);
	check(is(changes(r), "") && !apply_piece(r, 1, 2) && is(changes(r), "2:001=abcdef "));
	replica_reload(r);
	check(apply_piece(r, 1, 2) && is(changes(r), "2:001=abcdef "));
}

static void e13_the_log_alone_drops_unfinished_pieces(void)
{
	struct replica *r = begin();
	unsigned int id;

	for (id = 17; id; id--) {
		check(!apply_piece(r, id, 0) && !apply_piece(r, id, 1));
		replica_reload(r);
	}
	check(apply_piece(r, 17, 2) == ERR_BUSY && !apply_piece(r, 16, 2));
	r->last.instance += 100000;
	check(apply_piece(r, 1, 2) == ERR_BUSY);
	replica_reload(r);
	check(LIST_EMPTY(&r->store->pieces) && is(keys_at(r, 0), "016=abcdef "));
}

static void e14_e15_a_recovery_lifts_the_revision_and_changes_the_id(void)
{
	struct replica *r = begin();
	uint64_t cluster;

	check(!apply(r, PUT("a", "1")) && !apply(r, PUT("a", "2")));
	cluster = r->store->state.cluster;
	replica_reload(r);
	check(!apply(r, "{grant:{ID:1}}") && cluster && r->store->state.cluster == cluster);
	r->last.recovery = 900;
	r->last.instance = 950;
	check(!apply(r, PUT("b", "1")) && is(changes(r), "3:a=2 901:b=1 "));
	check(is(keys_at(r, 899), "compacted") && r->store->state.cluster != cluster);
	replica_reload(r);
	check(!apply(r, PUT("c", "1")) && r->store->state.revision == 902);
	/* An import may have brought the revision beyond the instances. */
	r->last.recovery = 901;
	check(!apply(r, "{renew:{ID:1}}") && r->store->state.revision == 903);
}

static void e14_short_revisions_follow_only_a_good_clock(void)
{
	const int64_t now = 1800000000000000, brief = 10000000000000, far = 4000000000;
	const int64_t late = 2700000000000000, hour = 3600000000;
	const struct {
		int64_t last, instance, clock, recovered, imported;
	} cases[] = {
		{ 5, now, now, brief, brief },
		{ brief - 1, now, now, brief, brief },
		{ 5, now + 1000, now, brief + 100, brief },
		{ 5, now - hour, now, brief, brief },
		{ 5, now + hour, now, now + hour, brief },
		{ 5, 900, now, brief, brief },
		{ brief, now, now, now, now },
		{ now - 1, now, now, now, now },
		{ now, now, now, now + far, now + far },
		{ 5, now, 77, now, 5 + far },
		{ brief, 900, 77, brief + far + 900, brief + far },
		{ 5, late, late, late, late },
	}, *c;
	struct replica *r = begin();

	replica_raise(r);
	check(!apply(r, "{settings:{short_revisions:true}}"));
	for (c = cases; c < cases + ARRAY_SIZE(cases); c++) {
		check(jump_short_at_recovery(c->last, c->instance, c->clock) == c->recovered);
		check(jump_at_import(c->last, c->clock, true) == c->imported);
	}
	r->last.recovery = (uint64_t)now;
	check(!apply(r, PUT("a", "1")) && r->store->state.revision == brief + 1);
	r->last.recovery += 100;
	check(!apply(r, "{server:{format:%d,clock:1800000000005000}}", FORMAT));
	check(r->store->state.revision == brief + 500 && r->store->state.compacted == brief + 500);
}

static void e16_deep_nesting_is_refused(void)
{
	const size_t depth = 100000, size = VALUE_HEAD + 4 * depth;
	uint8_t *value = allocate(size), *to = value + VALUE_HEAD;
	struct replica *r = begin();
	enum error error;
	size_t i;

	memcpy(value, (uint8_t []){ 1, VALUE_WHOLE, 1 }, VALUE_HEAD);
	/* Entry.txn, then Txn.success and Op.request_txn in turn, with lengths of three bytes. */
	for (i = 0; i < depth; i++) {
		const size_t rest = 4 * (depth - i - 1);

		*to++ = !i ? 0x1a : i % 2 ? 0x12 : 0x22;
		*to++ = (uint8_t)(rest | 0x80);
		*to++ = (uint8_t)(rest >> 7 | 0x80);
		*to++ = (uint8_t)(rest >> 14);
	}
	error = apply_value(r, (struct bytes){ value, size });
	free(value);
	check(error == ERR_TOO_MANY_OPS && !apply(r, PUT("a", "1")));
}

static void e16_a_bad_value_changes_nothing(void)
{
	static const char *const values[] = {
		"", "\1", "\1\1\1", "\1\7\1\x0a\3\x0a\1a", "\1\1\1short", "\1\1\xff\x0a\3\x0a\1a",
	};
	struct replica *r = begin();
	size_t i;

	for (i = 0; i < ARRAY_SIZE(values); i++)
		check(apply_value(r, text_bytes(values[i])));
	check(apply(r, "{put:{}}") == ERR_NO_KEY && apply(r, "{txn:{success:[{}]}}"));
	check(is(changes(r), ""));
}

static void e16_history_is_bounded_by_revisions_and_by_bytes(void)
{
	struct replica *r = begin();
	const Kv__State *state = &r->store->state;
	int i;

	check(state->history == 100000 && !apply(r, "{settings:{history:80}}"));
	for (i = 0; i < 300; i++) {
		check(!apply(r, PUT("a", "1")));
		check(state->revision - state->compacted >= MIN(i, 80));
		compaction_step(r->store, 2000);
		check(key_find(r->store, text_bytes("a"))->count <= 92);
	}
	check(!apply(r, "{settings:{quota:1048576}}"));
	for (i = 0; i < 30; i++)
		check(!apply(r, PUT("a", "%s"), filler(100000)));
	check(state->revision - state->compacted >= 3 && !apply(r, "{settings:{history:0}}"));
	for (i = 0; !apply(r, PUT("a", "%s"), filler(100000)); i++)
		check(i < 10);
}

static void update(struct replica *r, int count, size_t size)
{
	while (count--)
		check(!apply(r, PUT("a", "%s"), filler(size)));
}

/* Release 0.8 does not know the rule. */
static void e3_only_format_4_leaves_the_history_to_a_client(void)
{
	struct replica *r = begin();

	check(!apply(r, "{server:{format:4}}") && !apply(r, "{settings:{format:3}}"));
	check(!apply(r, "{settings:{quota:1048576}}") && !apply(r, "{compact:{revision:1}}"));
	update(r, 90, 10000);
	check(r->store->state.compacted > 30 && !r->store->state.client_compaction);
}

static void e16_history_is_left_to_a_client_that_compacts(void)
{
	struct replica *r = begin();
	int64_t kept;

	replica_raise(r);
	update(r, HISTORY_DEFAULT + 2000, 1);
	kept = r->store->state.compacted;
	check(kept > 1 && apply(r, "{compact:{revision:1}}") == ERR_COMPACTED);
	replica_reload(r);
	replica_commit(r);
	replica_reopen(r);
	update(r, 3000, 1);
	check(r->store->state.compacted == kept && !apply(r, "{settings:{history:80}}"));
	check(r->store->state.revision - r->store->state.compacted == 80);
}

static void e16_history_of_a_client_gives_way_to_a_write(void)
{
	struct replica *r = begin();
	const Kv__State *state = &r->store->state;

	replica_raise(r);
	check(!apply(r, "{settings:{quota:1048576}}"));
	update(r, 40, 10000);
	check(!apply(r, "{compact:{revision:1}}"));
	update(r, 60, 10000);
	check(state->compacted == 1);
	update(r, 20, 10000);
	check(state->compacted > 1 && state->revision - state->compacted > 95);

	/* The client has not compacted again while the whole history was replaced. */
	update(r, 40, 10000);
	check(state->revision - state->compacted < 55);

	check(apply(r, "{compact:{revision:1}}") == ERR_COMPACTED);
	update(r, 50, 10000);
	check(!apply(r, "{txn:{success:[{request_put:{key:'b',value:'%s'}}]}}", filler(250000)));
	for (int key = 0; key < 3; key++)
		check(!apply(r, PUT("%d", "%s"), key, filler(250000)));
	check(!r->store->n_alarms && apply(r, PUT("c", "%s"), filler(100000)) == ERR_NO_SPACE);
}

static void e17_a_commit_is_flushed_and_a_crash_loses_only_the_rest(void)
{
	struct replica *r = begin();
	const unsigned int before = flushes;

	check(!apply(r, PUT("a", "1")));
	replica_commit(r);
	check(flushes > before && !apply(r, PUT("b", "1")));
	check(open_flags && !(open_flags & (MDB_NOSYNC | MDB_NOMETASYNC | MDB_WRITEMAP)));
	replica_reopen(r);
	check(r->last.instance == 1 && is(changes(r), "2:a=1 ") && r->store->state.revision == 2);
}

static void change(struct replica *r, int from, int to)
{
	for (; from < to; from++)
		check(!apply(r, PUT("%d", "%s"), from % 40, filler(from % 50 ? 150 : 5000)));
	check(!apply(r, "{compact:{revision:%d}}", to - 50));
}

static void fill(struct replica *r, int from, int to)
{
	change(r, from, to);
	replica_commit(r);
}

/* Between any two steps of a commit, entries are applied and the state is frozen. */
static void e17_a_commit_has_only_what_was_sealed(void)
{
	struct replica *r = begin(), *whole = replica_open("b"), *sealed = replica_open("c");
	struct replica *loaded = replica_open("d");
	struct disk *d = r->store->disk;
	const int fd = memfd_create("snapshot", 0);
	struct frozen *frozen = NULL;
	struct position at;
	int i;

	fill(r, 0, 60);
	fill(whole, 0, 60);
	fill(sealed, 0, 60);
	for (i = 60; i < 300; i += 60) {
		change(r, i, i + 60);
		fill(whole, i, i + 60);
		if (i == 60) {
			frozen = store_freeze(r->store);
			store_seal(r->store, (struct position){ r->last.instance, 1, 77 });
			fill(sealed, i, i + 60);
		} else if (i == 120) {
			check(disk_write(d));
		} else if (i == 180) {
			disk_settle(d);
		}
		check(disk_unflushed(d) && replicas_agree(r, whole));
	}
	check(!save_to_fd(frozen, fd) && !lseek(fd, 0, SEEK_SET));
	store_close(loaded->store);
	d = disk_open(loaded->path, &at);
	check(!load_from_fd(d, fd) && !close(fd));
	loaded->store = store_open(d);
	check(replicas_agree(loaded, sealed) && file_is_sound(r->path));
	store_close(r->store);
	r->store = store_open(disk_open(r->path, &at));
	check(at.instance == sealed->last.instance && at.lineage == 77);
	check(replicas_agree(r, sealed));
}

static void e17_a_root_without_room_harms_neither_file_nor_snapshot(void)
{
	struct replica *r = begin(), *whole = replica_open("b"), *early = replica_open("c");
	struct replica *loaded = replica_open("d");
	struct disk *d = r->store->disk;
	const int fd = memfd_create("snapshot", 0);
	struct frozen *frozen;
	struct position at;
	int i;

	fill(r, 0, 60);
	fill(whole, 0, 60);
	fill(early, 0, 60);
	frozen = store_freeze(r->store);
	store_seal(r->store, (struct position){ r->last.instance });
	root_lacks_room = true;
	check(!disk_write(d) && !store_freeze(r->store));
	root_lacks_room = false;
	disk_settle(d);
	/* These commits would reuse the pages of the snapshot. */
	for (i = 60; i < 360; i += 60) {
		fill(r, i, i + 60);
		fill(whole, i, i + 60);
	}
	check(disk_lack(d) == ENOSPC && file_is_sound(r->path) && replicas_agree(r, whole));
	check(!save_to_fd(frozen, fd) && !lseek(fd, 0, SEEK_SET));
	replica_commit(r);
	check(!disk_lack(d) && !disk_unflushed(d) && file_is_sound(r->path));
	replica_reopen(r);
	check(replicas_agree(r, whole));
	store_close(loaded->store);
	d = disk_open(loaded->path, &at);
	check(!load_from_fd(d, fd) && !close(fd));
	loaded->store = store_open(d);
	check(replicas_agree(loaded, early));
}

static void e8_a_large_snapshot_is_loaded_in_several_commits(void)
{
	struct replica *r = begin();
	const int fd = memfd_create("snapshot", 0);
	const struct bytes record = text_bytes(filler(100000));
	struct disk *d = replica_open("b")->store->disk;
	unsigned int before = flushes, i;

	for (i = 0; i < 400; i++)
		disk_put(r->store->disk, label_of(LABEL_CHANGE, i, 0), record);
	check(!save_to_fd(disk_freeze(r->store->disk, (struct buffer){ NULL }), fd));
	check(!lseek(fd, 0, SEEK_SET));
	steps = 0;
	check(!load_from_fd(d, fd) && !close(fd) && !disk_unflushed(d));
	check(steps == 4 && flushes == before + 1);
	for (i = 0; i < 400; i++)
		check(!bytes_compare(disk_get(d, label_of(LABEL_CHANGE, i, 0)), record));
}

/* Returns true if the file with @page in its place is refused. Otherwise it must be a commit. */
static bool is_refused(struct replica *r, struct replica *const *good, int fd, off_t at,
		       const uint8_t *page)
{
	struct replica *copy = good[2];
	off_t offset = 0;
	int to;

	if (copy->store)
		store_close(copy->store);
	copy->store = NULL;
	to = open(copy->path, O_WRONLY | O_TRUNC);
	while (copy_file_range(fd, &offset, to, NULL, MIB, 0) > 0)
		continue;
	check(page ? pwrite(to, page, 4096, at) == 4096 : !ftruncate(to, at));
	close(to);
	if (disk_check(copy->path) != FILE_OPENS)
		return true;
	replica_reopen(copy);
	if (!copy->store)
		return true;
	check(replicas_agree(copy, good[copy->last.instance == r->last.instance]));
	return false;
}

static void e17_no_damaged_page_passes_for_sound(void)
{
	struct replica *r = begin();
	struct replica *good[] = { replica_open("old"), replica_open("new"), replica_open("copy") };
	const int fd = open(r->path, O_RDONLY), errors = dup(STDERR_FILENO);
	unsigned int flipped = 0, zeroed = 0, stale = 0, i;
	uint8_t page[4096];
	off_t at;

	for (i = 1; i <= 4; i++) {
		fill(r, (int)i * 60 - 60, (int)i * 60);
		fill(good[1], (int)i * 60 - 60, (int)i * 60);
		if (i < 4)
			fill(good[0], (int)i * 60 - 60, (int)i * 60);
	}
	check(file_is_sound(r->path) && !close(STDERR_FILENO));
	check(open("/dev/null", O_WRONLY) == STDERR_FILENO);
	for (at = 0; pread(fd, page, sizeof(page), at) == sizeof(page); at += 4096) {
		snprintf(tap_note, sizeof(tap_note), "page %d: ", (int)(at / 4096));
		page[4000] ^= 1;
		flipped += is_refused(r, good, fd, at, page);
		/* A sound page in the wrong place. */
		check(pread(fd, page, sizeof(page), MAX(at - 4096, 8192)) == sizeof(page));
		stale += is_refused(r, good, fd, at, page);
		zeroed += is_refused(r, good, fd, at, memset(page, 0, sizeof(page)));
	}
	check(is_refused(r, good, fd, 0, NULL) && is_refused(r, good, fd, 8192, NULL));
	dup2(errors, STDERR_FILENO);
	close(errors);
	close(fd);
	check(flipped > 3 && stale > 3 && zeroed > 3);
}

static void long_keys_keep_their_order(void)
{
	struct replica *r = begin();
	char *expected;
	bool same;

	check(!apply(r, PUT("%sb", "2"), filler(70000)));
	check(!apply(r, PUT("%sa", "1"), filler(70000)));
	replica_reload(r);
	expected = text_of("%sa=1 %sb=2 ", filler(70000), filler(70000));
	same = is(keys_at(r, 0), expected);
	free(expected);
	check(same);
}

#define KEY_B	"{key:'b',create_revision:3,mod_revision:40,version:9,value:'2',lease:7}"

static void an_import_keeps_revisions_and_serves_nothing_before_its_end(void)
{
	struct replica *r = begin();

	check(!apply(r, PUT("a", "1")));
	check(apply(r, "{import:{id:1,revision:50}}") == ERR_NOT_EMPTY);
	check(!apply(r, "{delete_range:{key:'a'}}"));
	check(apply(r, "{import:{id:1,revision:2}}") == ERR_NOT_EMPTY);
	check(!apply(r, "{import:{id:1,revision:50}}"));
	check(!apply(r, "{import:{step:ADD,id:1,kvs:[" KEY_B "]}}"));
	check(!apply(r, "{import:{id:2,revision:50}}") && is(changes(r), ""));
	check(apply(r, "{import:{step:END,id:1}}") == ERR_OTHER_IMPORT);
	check(!apply(r, "{import:{step:ADD,id:2,leases:[{ID:7,TTL:60}],kvs:[" KEY_B "]}}"));
	replica_reload(r);
	check(apply(r, PUT("c", "1")) == ERR_IMPORTING);
	check(apply(r, "{import:{step:END,id:2,count:2}}") == ERR_BAD_IMPORT);
	check(!apply(r, "{import:{step:END,id:2,count:1}}") && !read_range(r, "{" ALL "}"));
	check(answered(r, &kv__range_response__descriptor, "{kvs:[" KEY_B "],count:1}"));
	check(is(keys_at(r, 49), "compacted") && apply(r, "{import:{step:DROP}}"));
	check(!apply(r, "{revoke:{ID:7}}") && is(changes(r), "40:b=2 51:b "));
}

static char *draw_entry(int64_t revision)
{
	const int key = rand() % 60, lease = rand() % 4;

	switch (rand() % 12) {
	case 0:
		return text_of("{delete_range:{key:'%d',range_end:'%d'}}", key, key + rand() % 4);
	case 1:
		return text_of("{compact:{revision:%" PRId64 "}}", revision - rand() % 30);
	case 2:
		return text_of("{grant:{ID:%d}}", lease);
	case 3:
		return text_of("{revoke:{ID:%d}}", lease);
	case 4:
		return text_of("{txn:{success:[%s{key:'%d',range_end:'~'}},%s{key:'%d'}}]}}",
			       "{request_delete_range:", 7 + key % 3, "{request_put:", key % 10);
	default:
		return text_of("{put:{key:'%d',value:'%s',lease:%d}}", key,
			       filler((size_t)(rand() % 300)), rand() % 2 * lease);
	}
}

/* A third replica never compacts, and so shows what each revision must have. */
static void restarts_and_snapshots_change_nothing(void)
{
	struct replica *r = begin(), *restarted = replica_open("b"), *whole = replica_open("c");
	int64_t revision;
	char *text;
	bool same;
	int i;

	srand(1);
	check(!apply(r, "{settings:{history:24}}") && !apply(restarted, "{settings:{history:24}}"));
	for (i = 0; i < 3000; i++) {
		snprintf(tap_note, sizeof(tap_note), "step %d: ", i);
		text = draw_entry(r->store->state.revision);
		same = apply(r, "%s", text) == apply(restarted, "%s", text);
		if (!strstr(text, "compact"))
			apply(whole, "%s", text);
		free(text);
		check(same);
		if (i % 13)
			continue;
		check(replicas_agree(r, restarted));
		replica_commit(restarted);
		(i % 2 ? replica_reopen : replica_reload)(restarted);
		revision = MAX(r->store->state.compacted, 1);
		revision += rand() % (r->store->state.revision - revision + 1);
		text = strdup(keys_at(whole, revision));
		same = is(keys_at(restarted, revision), text);
		free(text);
		check(same);
	}
	check(r->store->state.compacted > 1000);
}

static size_t count_held(struct replica *r)
{
	const struct node *n;
	size_t count = 0;
	uint32_t i;

	for (n = r->store->keys.first; n; n = n->next) {
		const struct key *k = container_of(n, struct key, node);

		for (i = k->gone + 1; i < k->count; i++)
			count += k->versions[i].revision <= r->store->in_file.done &&
				 k->versions[i - 1].revision < r->store->in_file.done;
	}
	return count;
}

/* Does the last commit of @r, as a crash leaves it, have the state of @model? */
static bool commit_agrees(struct replica *r, struct replica *model)
{
	struct position at;
	struct replica crashed = { .store = store_open(disk_reopen(r->store->disk, &at)) };
	const bool same = replicas_agree(&crashed, model);

	store_close(crashed.store);
	return same;
}

/* @busy has readers, @idle has none and is often reopened, and @uncut never compacts. */
static struct replica *busy, *idle, *uncut;
static size_t most_kept;

static void go_on(void)
{
	char *text = draw_entry(busy->store->state.revision + rand() % 2 * 20);

	if (!strstr(text, "compact"))
		apply(uncut, "%s", text);
	check(apply(busy, "%s", text) == apply(idle, "%s", text));
	free(text);
	if (rand() % 2)
		compaction_step(busy->store, 2000);
	most_kept = MAX(most_kept, count_held(busy));
	check(store_used(busy->store) == store_used(idle->store));
	if (rand() % 100)
		return;
	replica_commit(busy);
	replica_commit(idle);
	replica_reopen(idle);
	check(replicas_agree(busy, idle) && commit_agrees(busy, idle));
}

static int64_t draw_revision(void)
{
	const int64_t oldest = MAX(busy->store->state.compacted, 1);

	return oldest + rand() % (busy->store->state.revision - oldest + 1);
}

static void read_beside_compactions(bool (*read_one)(void))
{
	int i;

	busy = begin();
	idle = replica_open("b");
	uncut = replica_open("c");
	most_kept = 0;
	srand(1);
	go_on();
	for (i = 0; i < 800; i++) {
		snprintf(tap_note, sizeof(tap_note), "step %d: ", i);
		check(read_one());
	}
	check(most_kept > 10 && replicas_agree(busy, idle) && !count_held(busy));
	check(changes_from(busy->store, 0) ==
	      changes_from(busy->store, busy->store->state.compacted));
}

static bool list_one(void)
{
	static const char *const options[] = {
		"limit:0,min_mod_revision", "limit:3,max_create_revision", "limit:1,revision",
		"keys_only:true,revision", "count_only:true,limit:2,revision", "limit:5,unknown",
		"limit:2,keys_only:true,unknown", "keys_only:true,min_create_revision",
	};
	char range[128];

	snprintf(range, sizeof(range), "{key:'%d',range_end:'%s',%s:%" PRId64 "}", rand() % 50,
		 rand() % 2 ? "~" : "55", options[rand() % 8], draw_revision());
	return list_in_steps(busy, range, go_on);
}

static void e4_a_list_in_steps_is_of_one_revision(void)
{
	read_beside_compactions(list_one);
}

static bool watch_one(void)
{
	static const char *const ends[] = { "", "31", "4", "9" };
	const struct interest i = {
		text_bytes("3"), text_bytes(ends[rand() % 4]), busy->store->state.compacted,
		.no_put = !(rand() % 5), .no_delete = !(rand() % 5), .previous = rand() % 2,
	};

	return watch_in_steps(busy, uncut, &i, draw_revision(), go_on);
}

static void e5_a_watch_in_steps_gets_each_event(void)
{
	read_beside_compactions(watch_one);
}

static struct replica *begin_with_keys(int count, size_t size)
{
	struct replica *r = begin();

	while (count--)
		check(!apply(r, PUT("%04d", "%s"), count, filler(size)));
	return r;
}

static void e3_dead_keys_do_not_count_against_a_txn(void)
{
	struct replica *r = begin_with_keys(50, 1);

	check(!apply(r, "{delete_range:{" ALL "}}") && !apply(r, PUT("a", "1")));
	check(!apply(r, "{delete_range:{key:'a'}}") && !apply(r, "{compact:{revision:54}}"));
	check(!apply(r, "{txn:{compare:[{" ALL "}],success:[{request_delete_range:{" ALL "}}]}}"));
	check(r->store->keys.count == 51 && r->answer.visits == 2);
}

static void e7_compaction_counts_at_once_and_deletes_in_steps(void)
{
	struct replica *r = begin_with_keys(3000, 1);
	int64_t used;
	int i;

	for (i = 0; i < 5000; i++)
		check(!apply(r, PUT("hot", "")));
	check(!apply(r, "{delete_range:{" ALL "}}") && !apply(r, PUT("a", "1")));
	check(!apply(r, "{compact:{revision:8003}}"));
	used = store_used(r->store);
	for (i = 0; compaction_is_due(r->store); i++)
		compaction_step(r->store, 2000);
	check(i > 10 && r->store->keys.count == 1 && is(changes(r), "8003:a=1 "));
	replica_reload(r);
	check(store_used(r->store) == used);
}

/* Release 0.4 would count such a record, and then refuse other Puts than the other servers. */
static void e7_a_commit_with_a_dead_record_is_marked(void)
{
	struct replica *r = begin_with_keys(1, 1);
	static struct hold hold;
	int64_t used;

	check(hold_set(&hold, r->store, 2));
	check(!apply(r, "{txn:{success:[{request_put:{key:'a'}},%s]}}",
		     "{request_delete_range:{" ALL "}}"));
	check(!apply(r, "{compact:{revision:3}}"));
	used = store_used(r->store);
	replica_commit(r);
	check(count_held(r) == 1 && !store_can_purge(r->store));
	replica_reopen(r);
	check(!hold.store && store_used(r->store) == used && is(changes(r), "3:a= 3:0000 3:a "));
	check(disk_is_marked(r->store->disk) && store_can_purge(r->store));
	replica_commit(r);
	replica_reopen(r);
	check(!disk_is_marked(r->store->disk) && !store_can_purge(r->store));
}

/* Leaves a dead record in each page of 16 MiB. The changes that end them are in another order. */
static void scatter(struct replica *r)
{
	Kv__Entry entry = KV__ENTRY__INIT;
	Kv__Put put = KV__PUT__INIT;
	char key[16];
	int i;

	entry.is_case = KV__ENTRY__IS_PUT;
	entry.put = &put;
	put.key.data = (uint8_t *)key;
	put.value.len = 1000;
	put.value.data = (uint8_t *)filler(put.value.len);
	for (i = 0; i < 12000; i++) {
		put.key.len = (size_t)sprintf(key, "%d", i);
		check(!apply_message(r, &entry));
	}
	for (i = 0; i < 4000; i++)
		check(!apply(r, i % 2 ? PUT("%d", "") : "{delete_range:{key:'%d'}}",
			     i * 77 % 4000 * 3));
	replica_commit(r);
	/* No commit has this deletion before it is dead, and its value goes in the last step. */
	check(!apply(r, "{delete_range:{key:'11999'}}") && !apply(r, PUT("a", "")));
	check(!apply(r, "{compact:{revision:%" PRId64 "}}", r->store->state.revision));
}

static void e7_a_compaction_takes_small_commits_and_survives_a_crash_after_each(void)
{
	struct replica *r = begin(), *model = replica_open("b");
	size_t size;
	int i;

	scatter(r);
	scatter(model);
	replica_reload(model);
	check(!disk_has_discarded(model->store->disk) && model->store->live_keys == 10000);
	size = disk_size(r->store->disk);
	for (i = 0; !i || store_can_purge(r->store); i++) {
		replica_commit(r);
		check(i < 100 && commit_agrees(r, model) && file_is_sound(r->path));
		if (i == 1)
			replica_reopen(r);
		check(disk_is_marked(r->store->disk) == disk_has_discarded(r->store->disk));
	}
	check(i > 3 && disk_size(r->store->disk) < size + 10 * MIB);
	replica_reopen(r);
	check(!store_can_purge(r->store));
}

/* Each write beyond @limit fails, or is short. */
static bool write_within(struct disk *d, rlim_t limit)
{
	struct rlimit usual;
	bool is_written;

	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &usual);
	setrlimit(RLIMIT_FSIZE, &(struct rlimit){ MIN(limit, usual.rlim_cur), usual.rlim_max });
	is_written = disk_write(d);
	setrlimit(RLIMIT_FSIZE, &usual);
	return is_written;
}

/* The entries depend only on their instances. */
static void churn_until(struct replica *r, uint64_t instance)
{
	while (r->last.instance < instance) {
		const int n = (int)r->last.instance, key = n * 37 % 211;

		if (n % 23 == 22) {
			check(!apply(r, "{compact:{revision:%" PRId64 "}}",
				     r->store->state.revision - n % 3));
			store_add_stop(r->store, (struct position){ r->last.instance });
		} else if (n % 4) {
			check(!apply(r, PUT("%d", "%s"), key, filler(n % 9 ? 700 : 5000)));
		} else {
			check(!apply(r, "{delete_range:{key:'%d'}}", key));
		}
	}
}

static void e17_the_file_has_the_state_of_its_position_whichever_attempts_fail(void)
{
	struct replica *r = begin(), *flushed = replica_open("b"), *whole = replica_open("c");
	unsigned int i, at_stops = 0, lacks = 0;

	srand(1);
	for (i = 1; i <= 300; i++) {
		struct disk *d = r->store->disk;
		const size_t size = disk_size(d);
		const rlim_t limits[] = { 0, 0, size + 100, RLIM_INFINITY };
		const uint64_t last = whole->last.instance + 1;
		struct position at;

		churn_until(r, last);
		store_seal(r->store, (struct position){ last });
		at = disk_narrow(d);
		churn_until(r, last + (uint64_t)rand() % 20);
		if (write_within(d, limits[rand() % 4])) {
			at_stops += at.instance > flushed->last.instance && at.instance < last;
			churn_until(flushed, at.instance);
		} else {
			check(disk_size(d) == size);
		}
		disk_settle(d);
		lacks += !!disk_lack(d);
		churn_until(whole, r->last.instance);
		replica_commit(whole);
		replica_commit(flushed);
		check(commit_agrees(r, flushed) && replicas_agree(r, whole));
		if (i % 50)
			continue;
		replica_reopen(r);
		check(r->last.instance == flushed->last.instance && file_is_sound(r->path));
		check(disk_is_marked(r->store->disk) || !disk_has_discarded(r->store->disk));
	}
	check(at_stops > 3 && lacks > 3);
}

static void put_long_values(struct replica *r, int count)
{
	while (count--)
		check(!apply(r, PUT("%d", "%s"), count, filler(3000)));
}

static void compact_with_stop(struct replica *r)
{
	check(!apply(r, "{compact:{revision:%" PRId64 "}}", r->store->state.revision));
	store_add_stop(r->store, (struct position){ r->last.instance });
}

/* Commits as the server does, while the file may grow only a little. */
static bool fits(struct replica *r)
{
	struct disk *d = r->store->disk;
	const size_t limit = disk_size(d) + 128 * KIB;

	do {
		store_seal(r->store, (struct position){ r->last.instance });
		disk_narrow(d);
		write_within(d, limit);
		disk_settle(d);
	} while (disk_is_midway(d));
	return !disk_lack(d) && !disk_unflushed(d);
}

static void e17_a_compaction_soon_after_another_makes_room(void)
{
	struct replica *r = begin();
	int i;

	for (i = 0; i < 200; i++)
		check(!apply(r, PUT("old", "%s"), filler(3000)));
	replica_commit(r);
	check(!apply(r, "{compact:{revision:2}}"));
	store_add_stop(r->store, (struct position){ r->last.instance });
	compact_with_stop(r);
	put_long_values(r, 100);
	check(fits(r));
}

static void e17_the_end_of_a_hold_makes_room(void)
{
	struct replica *r = begin();
	struct hold hold = { .store = NULL };

	put_long_values(r, 200);
	check(hold_set(&hold, r->store, r->store->state.revision));
	check(!apply(r, "{delete_range:{" ALL "}}"));
	compact_with_stop(r);
	replica_commit(r);
	put_long_values(r, 100);
	check(!fits(r));
	hold_drop(&hold);
	check(fits(r));
}

static void e17_futile_attempts_take_no_memory(void)
{
	struct replica *r = begin();
	struct disk *d = r->store->disk;
	size_t first = 0;
	int i;

	check(!apply(r, PUT("a", "1")));
	for (i = 0; i < 2000; i++) {
		store_seal(r->store, (struct position){ 1 });
		check(!write_within(d, 0));
		disk_settle(d);
		first = first ? : disk_unflushed(d);
	}
	check(disk_unflushed(d) == first && disk_lack(d));
	replica_commit(r);
	check(!disk_unflushed(d) && !disk_lack(d));
}

static void e7_a_compaction_waits_for_a_snapshot(void)
{
	struct replica *r = begin();
	const int fd = open("/dev/null", O_WRONLY);
	struct frozen *frozen;
	size_t size;
	int i;

	scatter(r);
	size = disk_size(r->store->disk);
	frozen = store_freeze(r->store);
	for (i = 0; i < 5; i++)
		replica_commit(r);
	check(!store_can_purge(r->store) && disk_size(r->store->disk) < size + 2 * MIB);
	check(!save_to_fd(frozen, fd) && !close(fd) && store_can_purge(r->store));
}

static void e7_a_copy_of_the_file_follows_a_compaction(void)
{
	struct replica *r = begin(), *copy = replica_open("b");
	struct pack p = { copy->path };

	scatter(r);
	while (!p.complete && !p.failure) {
		store_seal(r->store, (struct position){ r->last.instance });
		check(disk_write(r->store->disk));
		disk_pack(r->store->disk, &p);
		disk_settle(r->store->disk);
	}
	check(p.complete && file_is_sound(copy->path));
	env_put(p.env);
	replica_reopen(copy);
	check(replicas_agree(r, copy));
}

static void e7_an_import_may_take_the_label_of_a_dead_record(void)
{
	struct replica *r = begin_with_keys(50, 1);

	replica_commit(r);
	check(!apply(r, "{delete_range:{" ALL "}}") && !apply(r, "{compact:{revision:52}}"));
	store_seal(r->store, (struct position){ r->last.instance });
	check(disk_is_purging(r->store->disk) && !apply(r, "{import:{id:1,revision:60}}"));
	check(!apply(r, "{import:{step:ADD,id:1,kvs:[" KEY_B "]}}"));
	check(!apply(r, "{import:{step:END,id:1,count:1}}") && is(changes(r), "40:b=2 "));
	replica_commit(r);
	replica_reopen(r);
	check(is(changes(r), "40:b=2 "));
}

static void e16_a_hold_keeps_only_the_records_of_its_keys(void)
{
	struct replica *r = begin_with_keys(50, 1);
	static struct hold hold;

	hold = (struct hold){ .key = text_bytes("0010"), .end = text_bytes("0013") };
	check(hold_set(&hold, r->store, 51));
	check(!apply(r, "{delete_range:{" ALL "}}") && !apply(r, "{compact:{revision:52}}"));
	replica_commit(r);
	check(count_held(r) == 3);
}

static size_t held_by_answer(const char *first, const char *second)
{
	struct replica *r = begin_with_keys(50, TRIAL_BYTES);
	size_t held;

	r->answer.allows_gaps = true;
	check(!apply(r, "{txn:{success:[{request_range:{%s}},{request_range:{%s}}]}}", first,
		     second));
	check(!apply(r, "{delete_range:{" ALL "}}") && !apply(r, "{compact:{revision:52}}"));
	replica_commit(r);
	held = count_held(r);
	outline_free(r->answer.outline);
	return held;
}

static void e16_an_answer_keeps_only_the_records_around_its_gaps(void)
{
	check(held_by_answer("key:'0010',range_end:'0013'", "key:'0011'") == 3);
	check(held_by_answer("key:'0010',range_end:'0013'", "key:'0013'") == 4);
	check(held_by_answer("key:'0045',range_end:'~'", "key:'0044'") == 6);
	check(held_by_answer("key:'0044'", "key:'0045',range_end:'~'") == 6);
}

static unsigned int forks;

static void count_fork(void)
{
	forks++;
}

/* After a fork(), the child may wait for ever for a lock that another thread has had. */
static void e17_the_check_of_a_file_does_not_fork(void)
{
	struct replica *r = begin_with_keys(1, 1);

	replica_commit(r);
	check(!pthread_atfork(count_fork, NULL, NULL) && file_is_sound(r->path) && !forks);
}

static void e16_a_hold_keeps_no_more_than_the_quota(void)
{
	static struct hold old, young;
	struct replica *r = begin();
	int i;

	check(!apply(r, "{settings:{quota:10000000}}") && !apply(r, "{settings:{history:1}}"));
	check(hold_set(&old, r->store, 1));
	for (i = 0; old.store; i++) {
		check(i < 45 && !apply(r, PUT("a", "%s"), filler(250000)));
		check(i != 30 || hold_set(&young, r->store, r->store->state.revision));
		compaction_step(r->store, 2000);
	}
	check(i > 40 && young.store && count_held(r) < 15 && !hold_set(&old, r->store, 1));
}

static void pages_cost_little_more_than_one_list(void)
{
	struct replica *r = begin_with_keys(3000, 1);
	const size_t whole = list_in_steps(r, "{" ALL "}", NULL);
	size_t paged = 0, visits;
	char range[128];
	int i;

	/* Two clients page in turn: one at a fixed revision, and one while keys are added. */
	for (i = 0; i < 300; i++) {
		snprintf(range, sizeof(range), "{key:'%04d~',range_end:'~',limit:20,revision:%d}",
			 i / 2 * 20, i % 2 * 3001);
		visits = list_in_steps(r, range, NULL);
		check(visits && !apply(r, PUT("new%d", ""), i));
		paged += visits;
	}
	check(paged < 3 * whole);
}

static void keys_only_and_quiet_watches_read_no_values(void)
{
	struct replica *r = begin_with_keys(500, 10000);
	const struct interest i = { text_bytes("0000"), text_bytes("0001") };
	const size_t visits = list_in_steps(r, "{" ALL ",keys_only:true}", NULL);
	struct answer a = { { NULL } };
	struct batch b = { { 0 } };

	check(visits && visits < 500 * 20);
	batch_measure(&b, r->store, &i, &a, 50, MIB);
	check(b.measured && b.next.revision == 501 && b.end.revision == 502);
}

#define SECRET		"secret:'0123456789abcdef0123456789abcdef'"
#define AS_SERVER	"caller:{is_server:true}"
#define PUT_AS(caller)	"{put:{key:'a'},caller:{" caller "}}"

/* Returns a store with logins on, whose user u has the role r. */
static struct replica *begin_with_logins(void)
{
	struct replica *r = begin();

	replica_raise(r);
	check(!apply(r, "{logins:{action:USER_ADD,user:root}}"));
	check(!apply(r, "{logins:{action:USER_GRANT,user:root,role:root}}"));
	check(!apply(r, "{logins:{action:ROLE_ADD,role:r}}"));
	check(!apply(r, "{logins:{action:USER_ADD,user:u}}"));
	check(!apply(r, "{logins:{action:USER_GRANT,user:u,role:r}}"));
	check(!apply(r, "{logins:{action:ENABLE," SECRET "}}"));
	return r;
}

static void u1_apply_checks_the_caller(void)
{
	struct replica *r = begin_with_logins();

	replica_reload(r);
	check(apply(r, PUT("a", "1")) == ERR_USER_EMPTY);
	check(apply(r, PUT_AS("name:u")) == ERR_DENIED);
	check(apply(r, "{logins:{action:DISABLE},caller:{name:u}}") == ERR_DENIED);
	check(apply(r, "{settings:{history:1},caller:{name:u}}") == ERR_DENIED);
	check(apply(r, "{import:{id:1,revision:9},caller:{name:u}}") == ERR_DENIED);
	check(apply(r, "{alarm:{action:ACTIVATE,alarm:NOSPACE}}") == ERR_USER_EMPTY);
	check(!apply(r, "{logins:{action:ROLE_GRANT,role:r,right:{permType:WRITE,key:'a'}},"
		     AS_SERVER "}"));
	check(!apply(r, PUT_AS("name:u")) && is(changes(r), "2:a= "));
}

#define RIGHT(action, role, keys) \
	"{logins:{action:ROLE_" action ",role:" role ",right:{permType:WRITE," keys "}}," AS_SERVER "}"
#define RENEW_AS(user)	"{renew:{ID:7},caller:{name:" user "}}"
#define ATTACH_AS(user)	"{put:{key:'%s%d',lease:%d},caller:{name:" user "}}"

static void u4_the_keys_of_a_lease_do_not_make_it_expensive(void)
{
	struct replica *r = begin_with_logins();
	int i;

	check(!apply(r, RIGHT("GRANT", "r", "key:'a',range_end:'b'")));
	check(!apply(r, "{grant:{ID:7,TTL:5}}"));
	for (i = 0; i < 2000; i++) {
		account_lookups = 0;
		check(!apply(r, i % 2 ? ATTACH_AS("u") : ATTACH_AS("root"), "a", i, 7));
		check(!apply(r, RENEW_AS("u")) && account_lookups < 40);
	}
	check(!apply(r, ATTACH_AS("root"), "b", 0, 7));
	account_lookups = 0;
	check(apply(r, RENEW_AS("u")) == ERR_DENIED && account_lookups < 40);
	check(!apply(r, ATTACH_AS("root"), "b", 0, 0) && !apply(r, RENEW_AS("u")));
	check(!apply(r, RIGHT("REVOKE", "r", "key:'a',range_end:'b'")));
	check(apply(r, RENEW_AS("u")) == ERR_DENIED);
}

static bool may_write_all_keys(const struct store *s, char *user)
{
	Kv__Caller caller = KV__CALLER__INIT;
	const struct key *k;

	caller.name = user;
	for (k = LIST_FIRST(&lease_find(s, 7)->keys); k; k = LIST_NEXT(k, link))
		if (rights_check(s, &caller, right_write_span, &(struct span){ key_name(k) }))
			return false;
	return true;
}

/* There are more users than a lease remembers. */
static void u4_a_renewal_follows_each_change_of_keys_and_rights(void)
{
	struct replica *r = begin_with_logins();
	unsigned int outcomes[2] = { 0 };
	char user[16];
	bool allowed;
	int i;

	check(!apply(r, RIGHT("GRANT", "r", "key:'a',range_end:'b'")));
	check(!apply(r, "{logins:{action:ROLE_ADD,role:s}," AS_SERVER "}"));
	check(!apply(r, RIGHT("GRANT", "s", "key:'b',range_end:'c'")));
	check(!apply(r, "{grant:{ID:7,TTL:5}}") && !apply(r, "{grant:{ID:8,TTL:5}}"));
	for (i = 0; i < 20; i++) {
		check(!apply(r, "{logins:{action:USER_ADD,user:u%d}," AS_SERVER "}", i));
		check(!apply(r, "{logins:{action:USER_GRANT,user:u%d,role:r}," AS_SERVER "}", i));
	}
	for (i = 0; i < 5000; i++) {
		const bool is_foreign = !(rand() % 4);

		if (!(rand() % 60))
			apply(r, "{logins:{action:USER_%s,user:u%d,role:s}," AS_SERVER "}",
			      rand() % 2 ? "GRANT" : "REVOKE", rand() % 20);
		else if (!(rand() % 20))
			apply(r, "{delete_range:{key:'b',range_end:'c'}," AS_SERVER "}");
		else
			apply(r, ATTACH_AS("root"), is_foreign ? "b" : "a",
			      rand() % (is_foreign ? 2 : 40), 7 + rand() % 2);
		snprintf(user, sizeof(user), "u%d", rand() % 20);
		allowed = may_write_all_keys(r->store, user);
		check(apply(r, RENEW_AS("%s"), user) == (allowed ? ERR_NONE : ERR_DENIED));
		outcomes[allowed]++;
	}
	check(outcomes[0] > 500 && outcomes[1] > 500);
}

#define CHANGE(action, fields)	"{logins:{action:" action "," fields "}," AS_SERVER "}"

/* Returns the number of roles that all users have together. */
static size_t check_holders(const struct store *s)
{
	const struct account *user;
	const struct node *n;
	size_t count = 0, i;

	for (n = s->logins.users.first; n; n = n->next)
		for (i = 0; i < account_of(n)->record->n_roles; i++, count++) {
			const char *role = account_of(n)->record->roles[i];

			check(!strcmp(role, ROOT) || account_find(&s->logins.roles, role));
			user = holders_next(&s->logins.holders, role, account_of(n->previous));
			check(user == account_of(n));
		}
	check(count == s->logins.holders.count);
	return count;
}

static void a_deleted_role_leaves_each_of_its_users(void)
{
	static const char * const actions[] = {
		"USER_ADD", "ROLE_ADD", "USER_ADD", "ROLE_ADD", "USER_GRANT", "USER_GRANT",
		"USER_GRANT", "USER_GRANT", "USER_GRANT", "USER_GRANT", "USER_GRANT", "USER_GRANT",
		"USER_REVOKE", "USER_DELETE", "ROLE_DELETE",
	};
	struct replica *r = begin_with_logins();
	size_t most = 0, count;
	int i;

	for (i = 1; i <= 3000; i++) {
		apply(r, CHANGE("%s", "user:u%d,role:r%d"),
		      actions[(size_t)rand() % ARRAY_SIZE(actions)], rand() % 12, rand() % 12);
		if (!(i % 500)) {
			replica_commit(r);
			replica_reopen(r);
		}
		count = check_holders(r->store);
		most = MAX(most, count);
	}
	check(most > 20);
}

/* The last user has no record meanwhile, so a walk over all users would crash. */
static void deleting_a_role_visits_only_its_users(void)
{
	struct replica *r = begin_with_logins();
	struct account *other;
	const Kv__Account *record;
	int i;

	for (i = 0; i < 100; i++)
		check(!apply(r, CHANGE("USER_ADD", "user:v%d"), i));
	other = account_find(&r->store->logins.users, "v99");
	record = other->record;
	other->record = NULL;
	check(!apply(r, CHANGE("ROLE_DELETE", "role:r")));
	other->record = record;
	check(!account_find(&r->store->logins.users, "u")->record->n_roles);
}

static void a_start_and_a_save_request_each_window_once(void)
{
	struct replica *r = begin();
	size_t windows;
	int i;

	for (i = 0; i < 1000; i++)
		check(!apply(r, "{put:{key:'%d',value:'%s'}}", i, filler(3000)));
	replica_commit(r);
	windows = disk_size(r->store->disk) / (128 * KIB);
	read_requests = 0;
	replica_reopen(r);
	check(read_requests >= windows && read_requests <= windows + 8);
	read_requests = 0;
	close(replica_save(r));
	check(read_requests >= windows && read_requests <= windows + 8);
}

static void u6_a_restored_store_takes_no_earlier_token(void)
{
	struct replica *r = begin_with_logins();
	const uint64_t stamp = r->store->logins.since, cluster = r->store->state.cluster;

	check(!apply(r, PUT_AS("name:root,stamp:%" PRIu64 ",cluster:%" PRIu64), stamp, cluster));
	r->last.recovery = 900;
	r->last.instance = 950;
	check(apply(r, PUT_AS("name:root,stamp:%" PRIu64 ",cluster:%" PRIu64), stamp, cluster) ==
	      ERR_TOKEN);
}

static void e3_format_1_knows_no_account_in_an_import(void)
{
	struct replica *r = begin();

	check(!apply(r, "{import:{id:1,revision:5}}"));
	check(!apply(r, "{import:{step:ADD,id:1,roles:[{name:r}]}}"));
	check(!apply(r, "{import:{step:END,id:1,logins:true}}"));
	check(r->store->state.revision == 5 && !r->store->logins.roles.count);
}

static void e16_the_pool_reuses_blocks_within_its_allowance(void)
{
	const size_t before = mallinfo2().uordblks;
	static char *blocks[4096];
	size_t i;

	pool_allow(64 * KIB);
	blocks[0] = pool_take(97);
	pool_give(blocks[0]);
	check(pool_take(127) == blocks[0]);
	blocks[0] = pool_resize(memset(blocks[0], 'a', 127), 5000);
	check(blocks[0][126] == 'a');
	for (i = 1; i < ARRAY_SIZE(blocks); i++)
		blocks[i] = memset(pool_take(1000), 0, 1000);
	for (i = 0; i < ARRAY_SIZE(blocks); i++)
		pool_give(blocks[i]);
	check(mallinfo2().uordblks < before + 128 * KIB);
}

static void e16_accounts_are_bounded(void)
{
	struct replica *r = begin_with_logins();
	enum error error = ERR_NONE;
	int role, key = 0;

	for (role = 0; role < 30 && (!role || key > 1); role++) {
		error = apply(r, "{logins:{action:ROLE_ADD,role:r%d}," AS_SERVER "}", role);
		for (key = 0; !error; key++)
			error = apply(r, "{logins:{action:ROLE_GRANT,role:r%d,right:{key:'%d%s'}},"
				      AS_SERVER "}", role, key, filler(250000));
		check(error == ERR_MANY_ACCOUNTS && key <= 5);
	}
	check(role == 18);
	replica_reload(r);
	check(r->store->logins.roles.count == 19 && r->store->logins.cost <= 16 * MIB);
}

int main(void)
{
	run(e1_only_a_change_takes_a_revision);
	run(e2_a_txn_with_a_late_fault_changes_nothing);
	run(e2_operations_see_earlier_ones_and_compares_do_not);
	run(e2_a_put_may_keep_the_value_that_its_txn_has_deleted);
	run(e3_the_quota_is_in_the_log);
	run(e3_a_later_format_waits_for_all_servers);
	run(e3_only_format_2_has_a_large_quota);
	run(e3_format_1_knows_no_later_field);
	run(e3_only_format_3_has_short_revisions);
	run(e3_an_unknown_field_does_not_reach_the_log);
	run(e3_a_plain_message_is_read_as_by_protobuf_c);
	run(e7_compaction_keeps_the_changes_at_its_revision);
	run(e7_the_revision_outlasts_all_keys);
	run(e8_a_snapshot_has_history_and_leases);
	run(e8_a_short_snapshot_is_refused);
	run(e8_a_large_snapshot_is_loaded_in_several_commits);
	run(e10_an_expiry_is_void_after_a_renewal);
	run(e13_pieces_outlast_a_snapshot_and_count_once);
	run(e13_the_log_alone_drops_unfinished_pieces);
	run(e14_short_revisions_follow_only_a_good_clock);
	run(e14_e15_a_recovery_lifts_the_revision_and_changes_the_id);
	run(e16_deep_nesting_is_refused);
	run(e16_a_bad_value_changes_nothing);
	run(e16_history_is_bounded_by_revisions_and_by_bytes);
	run(e3_only_format_4_leaves_the_history_to_a_client);
	run(e16_history_is_left_to_a_client_that_compacts);
	run(e16_history_of_a_client_gives_way_to_a_write);
	run(e17_a_commit_is_flushed_and_a_crash_loses_only_the_rest);
	run(e17_a_commit_has_only_what_was_sealed);
	run(e17_a_root_without_room_harms_neither_file_nor_snapshot);
	run(e17_the_file_has_the_state_of_its_position_whichever_attempts_fail);
	run(e17_futile_attempts_take_no_memory);
	run(e17_a_compaction_soon_after_another_makes_room);
	run(e17_the_end_of_a_hold_makes_room);
	run(e17_no_damaged_page_passes_for_sound);
	run(long_keys_keep_their_order);
	run(an_import_keeps_revisions_and_serves_nothing_before_its_end);
	run(restarts_and_snapshots_change_nothing);
	run(e4_a_list_in_steps_is_of_one_revision);
	run(e5_a_watch_in_steps_gets_each_event);
	run(e3_dead_keys_do_not_count_against_a_txn);
	run(e7_compaction_counts_at_once_and_deletes_in_steps);
	run(e7_a_commit_with_a_dead_record_is_marked);
	run(e7_a_compaction_takes_small_commits_and_survives_a_crash_after_each);
	run(e7_a_compaction_waits_for_a_snapshot);
	run(e7_a_copy_of_the_file_follows_a_compaction);
	run(e7_an_import_may_take_the_label_of_a_dead_record);
	run(e16_a_hold_keeps_only_the_records_of_its_keys);
	run(e16_an_answer_keeps_only_the_records_around_its_gaps);
	run(e17_the_check_of_a_file_does_not_fork);
	run(e16_a_hold_keeps_no_more_than_the_quota);
	run(pages_cost_little_more_than_one_list);
	run(keys_only_and_quiet_watches_read_no_values);
	run(u1_apply_checks_the_caller);
	run(u4_the_keys_of_a_lease_do_not_make_it_expensive);
	run(u4_a_renewal_follows_each_change_of_keys_and_rights);
	run(a_deleted_role_leaves_each_of_its_users);
	run(deleting_a_role_visits_only_its_users);
	run(a_start_and_a_save_request_each_window_once);
	run(u6_a_restored_store_takes_no_earlier_token);
	run(e3_format_1_knows_no_account_in_an_import);
	run(e16_accounts_are_bounded);
	run(e16_the_pool_reuses_blocks_within_its_allowance);
	replicas_close();
	return finish();
}
