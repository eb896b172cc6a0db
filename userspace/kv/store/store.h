/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The store: keys with their history, leases, alarms and settings. It is a pure function of the
 * log, so nothing in this folder reads a clock or an option (E3). The file has the records. The
 * memory has an index of them, which store_open() builds.
 *
 * Documentation/spec/kv.rst has the formats, and the rules E1 to E17.
 */
#ifndef KV_STORE_H
#define KV_STORE_H

#include "disk.h"
#include "util/tree.h"
#include "util/wire.h"

#define FORMAT		1	/* the highest format that this release knows */
#define NODES_MAX	64
#define ALARMS_MAX	256
#define TXN_OPS_MAX	128
#define TTL_MIN		2
#define TTL_MAX		9000000000LL
#define SERVER_TEXT_MAX	255	/* bytes of a server's name or URL */
#define ANSWER_MAX	(256 * MIB)
#define VISITS_MAX	(16 * MIB)	/* keys that one request may look at */
#define RECORD_COST	64	/* bytes that the quota counts for a record, beside its content */
#define QUOTA_MIN	((int64_t)MIB)
#define QUOTA_DEFAULT	(256 * QUOTA_MIN)
/* Deleting all keys can double the size, and the service takes a snapshot of up to 1 GiB. */
#define QUOTA_MAX	(480 * QUOTA_MIN)
#define HISTORY_DEFAULT	100000

/* A value of the log begins with the format, its kind, and the node that has submitted it. */
enum { VALUE_WHOLE, VALUE_PIECE };
#define VALUE_HEAD	3
#define PIECE_HEAD	16	/* a piece then has an id, its offset, and the total size */

/* A decoded KeyValue. */
struct record {
	struct bytes encoded;
	struct bytes key, value;
	int64_t created, modified, version, lease;
};

/* One change of a key. It is the change number @index of its revision. */
struct version {
	int64_t revision;
	uint32_t index;
	uint32_t size : 31;	/* of its record */
	uint32_t deleted : 1;
};

/* A key that exists, or that has history. */
struct key {
	struct node node;
	struct version *versions;	/* the oldest first */
	uint32_t count, room;
	uint32_t queued;		/* entries in &store.garbage */
	uint32_t length;
	int64_t created, version;	/* of the present value; 0 = there is none */
	struct lease *lease;

	LIST_ENTRY(key) link;		/* in &lease.keys */
	uint8_t name[];
};

struct lease {
	struct node node;
	int64_t id;
	int64_t ttl;
	uint64_t renewed;	/* instance of the grant or of the last renewal */
	LIST_HEAD(, key) keys;
	/* The store does not read the rest, which belongs to server/expiry.c. */
	struct node timer;
	uint64_t deadline;
	unsigned int graced;
};

struct alarm {
	Kv__Alarm__Type type;
	uint64_t member;
};

/* A range of keys. An empty @end stands for @key alone, and a single zero for no end. */
struct span {
	struct bytes key, end;
};

/* The fields of a response, without its header. */
struct answer {
	struct buffer bytes;
	size_t visits;
};

/* The hooks tell the server what happens in store_apply(). They must not change the store. */
struct store_hooks {
	/* The keys in &store.changed have made a revision, which no compaction has touched. */
	void (*changed)(void);
	/* The revision jumps, and no changes lead there. */
	void (*jumped)(void);
	void (*renewed)(struct lease *lease);
	void (*revoked)(struct lease *lease);
};

struct store {
	struct disk *disk;
	Kv__State state;
	const struct store_hooks *hooks;	/* or NULL */
	uint64_t instance;			/* of the entry that is being applied */
	struct tree keys;
	struct tree leases;
	int64_t bytes;			/* cost of all changes */
	int64_t live_bytes;		/* cost of the present values */
	size_t live_keys;
	struct buffer changed;		/* the struct key * of each change of the next revision */
	struct buffer garbage;		/* a struct garbage for each change that ends a value */
	struct buffer scratch;
	struct alarm alarms[ALARMS_MAX];	/* sorted */
	size_t n_alarms;
	struct Kv__Server *servers[NODES_MAX + 1];
	LIST_HEAD(, pieces) pieces;
};

/* store.c */
/* Takes @disk. Returns NULL, and closes it, if its records make no sense. */
struct store *store_open(struct disk *disk);
void store_close(struct store *s);
void store_commit(struct store *s, struct position at);
void store_put_message(struct store *s, struct label at, const void *message);
int64_t store_used(const struct store *s);

/* apply.c */
struct log_value {
	uint64_t instance;
	uint64_t client;
	uint64_t recovery;	/* see paxosnl_log_recovery() */
	struct bytes bytes;
};

/* Returns the error for the client. @a may be NULL. No value is a fault of the store (E16). */
enum error store_apply(struct store *s, const struct log_value *value, struct answer *a);

/* check.c: the faults that a request has in any state */
enum error check_range(const Kv__Range *r);
enum error check_txn(const Kv__Txn *t);
enum error check_entry(const Kv__Entry *e);

/* history.c */
void history_init(struct store *s);
void history_free(struct store *s);
bool history_restore(struct store *s, const struct label *label, struct bytes encoded);
bool record_decode(struct bytes encoded, struct record *r);
void record_encode(struct buffer *out, const struct record *r);
struct key *key_find(const struct store *s, struct bytes name);
struct key *key_first(const struct store *s, struct span span);
struct key *key_next(const struct key *k, struct span span);
/* Returns NULL if the key has no value at @revision. @k may be NULL. */
const struct version *key_at(const struct key *k, int64_t revision);
struct bytes version_read(struct store *s, const struct version *v);
/* The revision that a read sees, which includes the earlier changes of its Txn. */
int64_t history_now(const struct store *s);
/* @k is the result of key_find(). */
void history_put(struct store *s, struct key *k, struct bytes name, struct bytes value,
		 int64_t lease);
void history_delete(struct store *s, struct key *k);
void history_import(struct store *s, const struct record *r);
void history_end_revision(struct store *s);
void history_compact(struct store *s, int64_t revision);
void history_bound(struct store *s);
void history_erase(struct store *s);

/* range.c */
/* Without a check of the revision. */
void range_answer(struct store *s, const Kv__Range *r, struct answer *a);
enum error range_read(struct store *s, const Kv__Range *r, struct answer *a);

/* txn.c */
enum error put_apply(struct store *s, const Kv__Put *p, struct answer *a);
void delete_apply(struct store *s, const Kv__Delete *d, struct answer *a);
enum error txn_apply(struct store *s, const Kv__Txn *t, struct answer *a);

/* lease.c */
void leases_init(struct store *s);
void leases_free(struct store *s);
bool lease_restore(struct store *s, const struct label *label, struct bytes encoded);
struct lease *lease_find(const struct store *s, int64_t id);
/* Appends a struct key * for each key of the lease, in their order. */
void lease_keys(const struct lease *l, struct buffer *keys);
void lease_add(struct store *s, int64_t id, int64_t ttl);
void lease_remove(struct store *s, struct lease *l);
enum error lease_grant(struct store *s, const Kv__Grant *g, struct answer *a);
enum error lease_revoke(struct store *s, int64_t id);
void lease_renew(struct store *s, int64_t id, struct answer *a);
void leases_expire(struct store *s, const Kv__Expiry *e);

/* alarm.c */
bool alarm_restore(struct store *s, const struct label *label);
enum error alarm_apply(struct store *s, const Kv__Alarm *request, struct answer *a);
void alarms_answer(const struct store *s, Kv__Alarm__Type type, struct answer *a);

/* pieces.c */
void pieces_free(struct store *s);
bool pieces_restore(struct store *s, const struct label *label, struct bytes encoded);
void pieces_commit(struct store *s);
void pieces_age(struct store *s);
/* Moves the entry into @whole if this is its last piece. */
enum error pieces_add(struct store *s, struct bytes piece, struct buffer *whole);

/* import.c */
enum error import_apply(struct store *s, const Kv__Import *request);

static inline struct bytes key_name(const struct key *k)
{
	return (struct bytes){ k->name, k->length };
}

/* Reading a record counts as a visit for each 128 bytes. */
static inline size_t version_visits(const struct version *v)
{
	return (size_t)v->size / 128;
}

static inline bool span_is_open(struct span span)
{
	return span.end.length == 1 && !span.end.data[0];
}

/* A full answer is incomplete, and must not be sent. */
static inline bool answer_is_full(const struct answer *a)
{
	return a->bytes.length > ANSWER_MAX || a->visits > VISITS_MAX;
}

static inline bool store_has_room(const struct store *s, size_t bytes)
{
	return store_used(s) + (int64_t)bytes <= s->state.quota;
}

#endif /* KV_STORE_H */
