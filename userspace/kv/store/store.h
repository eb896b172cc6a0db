/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The store: keys with their history, leases, alarms and settings. It is a pure function of the
 * log, so nothing in this folder reads a clock or an option (E3). The file has the records. The
 * memory has an index of them, which store_open() builds.
 *
 * Documentation/spec/kv.rst has the formats, and the rules E1 to E21.
 */
#ifndef KV_STORE_H
#define KV_STORE_H

#include "accounts.h"
#include "disk.h"
#include "util/tree.h"
#include "util/wire.h"

#define FORMAT		4	/* the highest format that this release knows */
#define FORMAT_CLIENT_COMPACTION 4	/* from this format on, see history_note_client() */
#define FORMAT_RETIRED	INT64_MAX	/* in the record of a removed host, which blocks no rise */
#define NODES_MAX	64
#define ALARMS_MAX	256
#define TXN_OPS_MAX	128
#define TTL_MIN		2
#define TTL_MAX		9000000000LL
#define SERVER_TEXT_MAX	255	/* bytes of a server's name or URL */
#define ANSWER_MAX	(256 * MIB)	/* bytes of an answer that has no cursor */
#define VISITS_MAX	(16 * MIB)	/* keys that one request may look at */
#define TRIAL_VISITS	128
#define TRIAL_BYTES	(15 * KIB)
#define READ_VISITS	8	/* the work of finding and sending a record, beside its bytes */
#define LOOK_VISITS	24	/* between two calls of &answer.is_late */
#define TALLIES		256
#define RECORD_COST	64	/* bytes that the quota counts for a record, beside its content */
#define QUOTA_MIN	((int64_t)MIB)
#define QUOTA_DEFAULT	(256 * QUOTA_MIN)
#define QUOTA_SMALL	(480 * QUOTA_MIN)	/* the most that format 1 allows */
#define QUOTA_MAX	(8192 * QUOTA_MIN)
#define HISTORY_DEFAULT	100000

/* A value of the log begins with the format, its kind, and the node that has submitted it. */
enum { VALUE_WHOLE, VALUE_PIECE, VALUE_AUDIT };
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
	uint32_t gone;			/* so many of the oldest are discarded */
	uint32_t queued;		/* its entries in &store.changes that make garbage */
	uint32_t length;
	int64_t created, version;	/* of the present value; 0 = there is none */
	struct lease *lease;

	LIST_ENTRY(key) link;		/* in &lease.keys */
	uint8_t name[];
};

struct change {
	struct key *key;
	struct version version;
	uint64_t ended_before : 62;	/* &store.ended before this change */
	uint64_t ends_value : 1;
	uint64_t ends_new_value : 1;	/* that value is of the same revision */
};

/* Keeps for a reader all that a compaction at @revision would keep. All zero holds nothing. */
struct hold {
	struct node node;
	struct store *store;	/* NULL = dropped, by the reader or by the store */
	int64_t revision;
	struct bytes key, end;	/* it reads only their records; an empty @end is above all keys */
};

/* A pass over the changes, which removes what is dead at the revision @goal. */
struct sweep {
	int64_t goal;
	int64_t done;		/* the goal of the last complete pass */
	struct place next;
};

/* A span had @count keys at @revision, which is 0 if the tally is not in use. */
struct tally {
	struct buffer key, end;
	int64_t revision;
	size_t count;
};

struct lease {
	struct node node;
	int64_t id;
	int64_t ttl;
	uint64_t renewed;	/* instance of the grant or of the last renewal */
	LIST_HEAD(, key) keys;
	struct verdicts *verdicts;	/* see rights.c; from malloc(), or NULL */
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
	bool is_trial;	/* it is full as soon as it is not short */
	bool allows_gaps;
	struct outline *outline;	/* NULL = it has no gap; see outline.h */
	/* Only for the steps of a reader, and never in store_apply() (E3). */
	bool (*is_late)(void);
	size_t next_look;	/* @visits at which @is_late is called again */
};

/* Why the store compacts without a request. */
enum bound { BOUND_HISTORY, BOUND_QUOTA, BOUNDS };

/* The hooks tell the server what happens in store_apply(). They must not change the store. */
struct store_hooks {
	/* The last changes have made a revision, which no compaction has touched. */
	void (*changed)(void);
	/* The revision jumps, and no changes lead there. */
	void (*jumped)(void);
	void (*renewed)(struct lease *lease);
	void (*revoked)(struct lease *lease);
	/* Also outside store_apply(): version_read() has failed, so the answer must not be sent. */
	void (*misread)(void);
	void (*bounded)(const struct store *s, enum bound cause);
};

struct store {
	struct disk *disk;
	uint64_t serial;			/* no other store of the process has had it */
	Kv__State state;
	const struct store_hooks *hooks;	/* or NULL */
	uint64_t instance;			/* of the entry that is being applied */
	bool needs_damaged;			/* its effect depends on a damaged record */
	bool is_spoiled;			/* that was so for any entry */
	struct tree keys;
	struct tree leases;
	struct lease lost;		/* stands for the missing leases during store_open() */
	struct place orphan;		/* a value that then lacked its lease, revision 0 = none */
	int64_t bytes;			/* cost of all changes that are not dead */
	int64_t live_bytes;		/* cost of the present values */
	size_t live_keys;
	size_t name_bytes;		/* of all in @keys */
	int64_t ended;			/* cost of all values that changes have ended */
	struct buffer changes;		/* each struct change from @in_index.done on, in order */
	uint32_t changed;		/* the number of changes of the next revision */
	struct sweep in_file, in_index;
	size_t unswept;			/* counts the changes; the server resets it */
	struct tree holds;
	int64_t sealed;			/* no commit has a change of a later revision */
	struct tally tallies[TALLIES];	/* see cursor.c */
	unsigned int next_tally;
	struct buffer scratch;
	struct alarm alarms[ALARMS_MAX];	/* sorted */
	size_t n_alarms;
	Kv__Server *servers[NODES_MAX + 1];
	struct logins logins;

	LIST_HEAD(, pieces) pieces;
};

/* store.c */
/* Takes @disk. Returns NULL, and closes it, with EIO at damage and EBADMSG for invalid records. */
struct store *store_open(struct disk *disk);
void store_close(struct store *s);
/* Like disk_seal(), disk_add_stop() and disk_freeze(), for the whole state. */
void store_seal(struct store *s, struct position at);
void store_add_stop(struct store *s, struct position at);
struct frozen *store_freeze(struct store *s);
void store_put_message(struct store *s, struct label at, const void *message);
/* A commit would delete dead records, or note in the file that it has none. */
bool store_can_purge(const struct store *s);
int64_t store_used(const struct store *s);

/* apply.c */
struct log_value {
	uint64_t instance;
	uint64_t client;
	uint64_t recovery;	/* see paxosnl_log_recovery() */
	struct bytes bytes;
};

/*
 * Returns the error for the client. @a may be NULL. No value is a fault of the store (E16). But
 * after ERR_DAMAGED its state is wrong, so it must be closed without a commit (E19).
 */
enum error store_apply(struct store *s, const struct log_value *value, struct answer *a);

/* format.c */
/* The lowest format that has this entry. */
int64_t entry_format(const Kv__Entry *e);
/* Like wire_unpack(), but knows only what @format has. */
const Kv__Entry *entry_unpack(struct arena *a, int64_t format, struct bytes b, enum error *error);
enum error server_apply(struct store *s, unsigned int node, const Kv__Server *server);
/* Sets bit N - 1 if the server of node N does not know @format. */
uint64_t servers_below(const struct store *s, int64_t format);
/* Ends the process if this release does not know @format. */
void format_require(int64_t format);
enum error format_raise(struct store *s, int64_t format, unsigned int origin);

/* check.c: the faults that a request has in any state */
[[nodiscard]] enum error check_range(const Kv__Range *r);
[[nodiscard]] enum error check_txn(const Kv__Txn *t);
[[nodiscard]] enum error check_entry(const Kv__Entry *e);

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
/* Counts the versions up to @revision. */
uint32_t versions_until(const struct key *k, int64_t revision);
/* Drops the oldest versions from the index. */
void key_forget(struct key *k, uint32_t count);
void key_remove(struct store *s, struct key *k);
/* Returns changes_end() if there is none. Valid until the next change or step of compaction. */
const struct change *change_at(const struct store *s, struct place at);
/* The revision that a read sees, which includes the earlier changes of its Txn. */
int64_t history_now(const struct store *s);
/* @k is the result of key_find(). */
void history_put(struct store *s, struct key *k, struct bytes name, struct bytes value,
		 int64_t lease);
void history_delete(struct store *s, struct key *k);
void history_import(struct store *s, const struct record *r);
void history_end_revision(struct store *s);
void history_erase(struct store *s);
/* Returns as many zeros as the record has bytes, so that readers can finish their step. */
struct bytes version_misread(struct store *s, const struct version *v);
/* Searches the whole index. Returns NULL if no key has a change there. */
const struct key *key_changed_at(const struct store *s, struct place at);

/* holds.c */
void holds_init(struct store *s);
void holds_drop(struct store *s);
/* Takes a hold, or moves it forward. Returns false if @revision is compacted and was not held. */
bool hold_set(struct hold *h, struct store *s, int64_t revision);
void hold_drop(struct hold *h);
struct hold *hold_oldest(const struct store *s);
/* The lowest revision, up to @revision, at which a reader may need the record of @k. */
int64_t holds_need(const struct store *s, const struct key *k, int64_t revision);
/* Drops those whose revision is compacted in @to. */
void holds_move(struct store *from, struct store *to);

/* compact.c */
void history_compact(struct store *s, int64_t revision);
/* A client has sent a Compact, so automatic compaction leaves the history to it. */
void history_note_client(struct store *s);
void history_bound(struct store *s);
/* Frees a part of the history that was left to a client. Returns false if there is none. */
bool history_give_way(struct store *s);
/* Drops the holds after whose revision more than @bytes of values have become dead. */
void compaction_bound_holds(struct store *s, int64_t bytes);
/* Appends the struct place of each dead record that the finished sweeps have left to a hold. */
void compaction_list_held(const struct store *s, struct buffer *places);
bool compaction_is_due(const struct store *s);
/* Each sweep handles so many changes and records, which must be at least 2. */
void compaction_step(struct store *s, uint32_t steps);

/* range.c */
bool range_needs_sort(const Kv__Range *r);
/* Does a version pass the filters? Both functions count their work in @a. */
bool range_wants(struct store *s, const Kv__Range *r, const struct key *k, const struct version *v,
		 struct answer *a);
void range_add(struct store *s, const Kv__Range *r, const struct key *k, const struct version *v,
	       struct answer *a);

/* txn.c */
enum error put_apply(struct store *s, const Kv__Put *p, struct answer *a);
void delete_apply(struct store *s, const Kv__Delete *d, struct answer *a);
enum error txn_apply(struct store *s, const Kv__Txn *t, struct answer *a);

/* lease.c */
void leases_init(struct store *s);
void leases_free(struct store *s);
bool lease_restore(struct store *s, const struct label *label, struct bytes encoded);
struct lease *lease_find(const struct store *s, int64_t id);
/* Moves a key to a lease, or to none for NULL. */
void lease_attach(struct store *s, struct key *k, struct lease *l);
/* Forgets the keys of a lease, which are about to be freed. */
void lease_clear(struct lease *l);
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
bool import_key_is_valid(const Kv__KeyValue *kv, int64_t revision);
enum error import_apply(struct store *s, const Kv__Import *request);

/* Returns NULL if the node has had no server, or if its record is retired. */
static inline Kv__Server *store_server(const struct store *s, unsigned int node)
{
	Kv__Server *record = s->servers[node];

	return record && record->format != FORMAT_RETIRED ? record : NULL;
}

static inline struct bytes key_name(const struct key *k)
{
	return (struct bytes){ k->name, k->length };
}

/* Dead keys leave the index at different times on each host, so they must not count (E3). */
static inline size_t key_visits(const struct store *s, const struct key *k)
{
	return k->version || (k->count && k->versions[k->count - 1].revision >= s->state.compacted);
}

static inline const struct change *changes_end(const struct store *s)
{
	return (void *)(s->changes.data + s->changes.length);
}

static inline const struct change *changes_from(const struct store *s, int64_t revision)
{
	return change_at(s, (struct place){ revision, 0 });
}

static inline struct place version_place(const struct version *v)
{
	return (struct place){ v->revision, v->index };
}

static inline struct label version_label(const struct version *v)
{
	return place_label(version_place(v));
}

static inline struct bytes version_read(struct store *s, const struct version *v)
{
	const struct bytes record = disk_get(s->disk, version_label(v));

	return record.data ? record : version_misread(s, v);
}

static inline int64_t version_cost(const struct version *v)
{
	return (int64_t)v->size + RECORD_COST;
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
	if (a->is_trial)
		return a->bytes.length > TRIAL_BYTES || a->visits > TRIAL_VISITS;
	return a->bytes.length > ANSWER_MAX || a->visits > VISITS_MAX;
}

/* A step ends after @visits, or when its time is up. */
static inline bool step_is_over(struct answer *a, size_t visits)
{
	if (a->visits >= visits)
		return true;
	if (!a->is_late || a->visits < a->next_look)
		return false;
	if (a->is_late())
		return true;
	a->next_look = a->visits + LOOK_VISITS;
	return false;
}

static inline bool store_has_room(const struct store *s, size_t bytes)
{
	return store_used(s) + (int64_t)bytes <= s->state.quota;
}

#endif /* KV_STORE_H */
