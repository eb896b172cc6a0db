// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Sessions: apply each value exactly once, although the log may hold it twice (P28).
 * Whether an entry is applied depends only on the entries before it, so all nodes that read
 * the log skip the same entries.
 *
 * The table forgets sessions that have expired. A late copy of a session's first value may arrive
 * after the table has forgotten the session. If this copy were allowed to begin the session again,
 * the value would be applied twice. Three rules prevent this:
 *
 * 1. A value is applied only if its sequence is not higher than its instance.
 * 2. A session expires only if it was last used at an instance below the horizon.
 * 3. A value begins a session only if its sequence is above the horizon.
 *
 * By rules 1 and 2, every value that was applied in an expired session has a sequence below the
 * horizon. So rule 3 rejects every late copy. See Liskov, Shrira and Wroclawski, "Efficient
 * at-most-once messages based on synchronized clocks".
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "session.h"

#define SLOTS_FIRST	64u

/**
 * struct session - the state of a client in the log
 * @client: client id
 * @applied: last sequence that is applied, 0 = none
 * @closed: instance that closed the session, 0 = it is open
 * @size: the session remembers the instances of its last @size values; a power of two, or 0 before
 *	the first value
 * @one: if @size is 1: the instance where the value with sequence @applied was applied
 * @ring: if @size is above 1: the instances of the last @size values; the index of a value is its
 *	sequence modulo @size
 */
struct session {
	uint64_t client;
	uint64_t applied;
	uint64_t closed;
	size_t size;
	union {
		uint64_t one;
		uint64_t *ring;
	};
};

/**
 * struct paxosnl_sessions - the sessions of a log
 * @slots: hash table with open addressing
 * @size: number of slots, a power of two
 * @count: number of sessions
 * @keep: upper limit for &session.size, a power of two
 * @next: 1 more than the instance of the last entry that was read; 1 = no entry was read
 * @hash: running hash of that entry, 0 = the table has read none since it was reset or loaded
 * @horizon: a value can begin a session only if its sequence is above this number
 * @claims: the claims for locks; they are kept here because only this table knows whether a lock
 *	request is applied
 * @topics: the last value of each topic, likewise
 * @registry: the application of the group, likewise
 * @kept: the values that segments must have, likewise
 * @text: text of the last error
 */
struct paxosnl_sessions {
	struct session *slots;
	size_t size;
	size_t count;
	size_t keep;
	uint64_t next;
	uint64_t hash;
	uint64_t horizon;
	struct claims claims;
	struct topics topics;
	struct registry registry;
	struct kept kept;
	char text[256];
};

__attribute__((format(printf, 3, 4)))
static int session_error(struct paxosnl_sessions *t, int error,
			 const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(t->text, sizeof(t->text), format, args);
	va_end(args);
	return error;
}

/* A slot is in use if a value of its session was applied, or if its session was closed. */
static bool session_is_used(const struct session *s)
{
	return s->applied || s->closed;
}

/* Mix the bits, because a program may choose client ids that are not random. */
static size_t session_hash(uint64_t client)
{
	client ^= client >> 33;
	client *= 0xff51afd7ed558ccdull;
	client ^= client >> 33;
	client *= 0xc4ceb9fe1a85ec53ull;
	client ^= client >> 33;
	return (size_t)client;
}

/* Find the client's slot, or the free slot where it belongs. */
static struct session *session_find(struct session *slots, size_t size,
				    uint64_t client)
{
	size_t i = session_hash(client) & (size - 1);

	while (session_is_used(&slots[i]) && slots[i].client != client)
		i = (i + 1) & (size - 1);
	return &slots[i];
}

/* Make room for one more session. A quarter of the slots stays free. */
static int session_grow_table(struct paxosnl_sessions *t)
{
	size_t size = t->size ? 2 * t->size : SLOTS_FIRST;
	struct session *slots;
	size_t i;

	if (t->count + 1 <= t->size - t->size / 4)
		return 0;
	slots = calloc(size, sizeof(*slots));
	if (!slots)
		return session_error(t, -ENOMEM, "out of memory");
	for (i = 0; i < t->size; i++)
		if (session_is_used(&t->slots[i]))
			*session_find(slots, size, t->slots[i].client) =
				t->slots[i];
	free(t->slots);
	t->slots = slots;
	t->size = size;
	return 0;
}

static uint64_t *session_instance_slot(struct session *s, uint64_t sequence)
{
	return s->size == 1 ? &s->one : &s->ring[sequence & (s->size - 1)];
}

/*
 * Get the instance where the value with this sequence was applied. Returns 0 if the value was not
 * applied, or if the session no longer remembers the instance.
 */
static uint64_t session_instance(const struct session *s, uint64_t sequence)
{
	if (!sequence || sequence > s->applied ||
	    s->applied - sequence >= s->size)
		return 0;
	return s->size == 1 ? s->one : s->ring[sequence & (s->size - 1)];
}

/*
 * Make room to remember the instance of the session's next value. A session remembers at most
 * @t->keep instances.
 */
static int session_remember_more(struct paxosnl_sessions *t, struct session *s)
{
	size_t size = s->size ? 2 * s->size : 1;
	uint64_t *ring, sequence;

	if (s->size == t->keep || s->applied < s->size)
		return 0;
	if (size > 1) {
		ring = calloc(size, sizeof(*ring));
		if (!ring)
			return session_error(t, -ENOMEM, "out of memory");
		for (sequence = s->applied; sequence > s->applied - s->size;
		     sequence--)
			ring[sequence & (size - 1)] = *session_instance_slot(s, sequence);
		if (s->size > 1)
			free(s->ring);
		s->ring = ring;
	}
	s->size = size;
	return 0;
}

/*
 * Find or create the session of a client. A new session is not added to @t->count yet, because the
 * caller may still fail.
 */
static int session_get(struct paxosnl_sessions *t, uint64_t client,
		       struct session **sp)
{
	int rc = session_grow_table(t);

	if (rc)
		return rc;
	*sp = session_find(t->slots, t->size, client);
	if (!session_is_used(*sp)) {
		memset(*sp, 0, sizeof(**sp));
		(*sp)->client = client;
	}
	return 0;
}

static void session_note_entry(struct paxosnl_sessions *t, const struct paxosnl_entry *entry)
{
	uint64_t key = TOPICS_KEY_NONE;

	if (entry->kind == PAXOS_KIND_LOCK) {
		if (registry_apply(&t->registry, entry))
			kept_follow_registry(&t->kept, &t->registry);
		return;
	}
	if (entry->kind == PAXOS_KIND_VALUE)
		t->topics.plain = entry->instance;
	else
		key = topics_apply(&t->topics, entry, t->registry.label.topic);
	if (key)
		kept_apply(&t->kept, entry, key);
}

/* @s is the client's session, NULL = it has none yet. */
static int session_apply(struct paxosnl_sessions *t, struct session *s,
			 const struct paxosnl_entry *entry)
{
	int rc = s ? 0 : session_get(t, entry->client, &s);

	if (!rc)
		rc = session_remember_more(t, s);
	if (!rc && entry->kind == PAXOS_KIND_LOCK && claims_apply(&t->claims, entry))
		rc = session_error(t, -ENOMEM, "out of memory");
	if (rc)
		return rc;
	session_note_entry(t, entry);
	t->count += !session_is_used(s);
	s->applied = entry->sequence;
	*session_instance_slot(s, s->applied) = entry->instance;
	return 0;
}

static int session_close(struct paxosnl_sessions *t,
			 const struct paxosnl_entry *entry)
{
	struct session *s;
	int rc = session_get(t, entry->client, &s);

	if (rc)
		return rc;
	t->count += !session_is_used(s);
	s->closed = entry->instance;
	return 0;
}

static struct session *session_lookup(const struct paxosnl_sessions *t, uint64_t client)
{
	struct session *s = t->size ? session_find(t->slots, t->size, client) : NULL;

	return s && session_is_used(s) ? s : NULL;
}

static void session_export(const struct paxosnl_sessions *t, const struct session *s,
			   struct paxosnl_session *session)
{
	*session = (struct paxosnl_session){
		.client = s->client,
		.applied = s->applied,
		.instance = session_instance(s, s->applied),
		.closed = s->closed,
		.read = t->next - 1,
	};
}

/*
 * Remove a session from the hash table. A search stops at the first free slot, so it would no
 * longer find the sessions that follow the freed slot. Reinsert these sessions.
 */
static void session_remove(struct paxosnl_sessions *t, struct session *s)
{
	size_t i = (size_t)(s - t->slots);
	struct session moved;

	if (s->size > 1)
		free(s->ring);
	memset(s, 0, sizeof(*s));
	t->count--;
	for (;;) {
		i = (i + 1) & (t->size - 1);
		moved = t->slots[i];
		if (!session_is_used(&moved))
			return;
		memset(&t->slots[i], 0, sizeof(moved));
		*session_find(t->slots, t->size, moved.client) = moved;
	}
}

/*
 * Apply an expire entry: raise the horizon, and forget the sessions that the entry lists. But do
 * not forget a session that was used after the entry was made.
 */
static void session_expire(struct paxosnl_sessions *t, const struct paxosnl_entry *entry)
{
	struct paxosnl_session session;
	struct session_name name;
	struct session *s;
	size_t at;

	/*
	 * The entry's sequence is the new horizon. Use this horizon only if it is below the entry's
	 * own instance. A horizon in the future would prevent all new sessions from beginning.
	 */
	if (entry->sequence > t->horizon && entry->sequence < entry->instance)
		t->horizon = session_floor(entry->sequence);
	for (at = 0; at + sizeof(name) <= entry->length; at += sizeof(name)) {
		memcpy(&name, (const char *)entry->value + at, sizeof(name));
		s = session_lookup(t, be64toh(name.client));
		if (!s || s->applied != be64toh(name.applied))
			continue;
		session_export(t, s, &session);
		if (session_is_idle(&session, t->horizon))
			session_remove(t, s);
	}
}

/* Called if the client of this value has no session. Does the value begin a session? */
static bool session_begins(const struct paxosnl_sessions *t, const struct paxosnl_entry *entry)
{
	return entry->sequence % PAXOSNL_SESSION_STEP == 1 && entry->sequence > t->horizon &&
	       entry->sequence <= entry->instance;
}

/* Decide whether to apply a value or to skip it (P28). */
static void session_judge(const struct paxosnl_sessions *t, const struct session *s,
			  const struct paxosnl_entry *entry, struct paxosnl_delivery *delivery)
{
	const uint64_t applied = s ? s->applied : 0, sequence = entry->sequence;

	delivery->applied = applied;
	if (sequence && sequence <= applied) {
		delivery->verdict = PAXOSNL_SKIP_REPEAT;
		delivery->instance = session_instance(s, sequence);
	} else if (s && s->closed) {
		delivery->verdict = PAXOSNL_SKIP_CLOSED;
		delivery->instance = s->closed;
	} else if (s ? sequence == applied + 1 : session_begins(t, entry)) {
		delivery->verdict = PAXOSNL_DELIVER;
	} else if (s) {
		delivery->verdict = PAXOSNL_SKIP_GAP;
	} else {
		delivery->verdict = PAXOSNL_SKIP_UNKNOWN;
	}
}

/* Would the table apply this value as its next entry? */
bool sessions_would_apply(const struct paxosnl_sessions *t, const struct paxosnl_entry *entry)
{
	struct paxosnl_delivery delivery;

	session_judge(t, session_lookup(t, entry->client), entry, &delivery);
	return delivery.verdict == PAXOSNL_DELIVER;
}

/* Accept only the next entry of the log, because the table is wrong if it misses an entry. */
static int session_check_order(struct paxosnl_sessions *t,
			       const struct paxosnl_entry *entry)
{
	uint64_t first = entry->previous + 1;

	if (entry->trimmed >= t->next)
		first = entry->trimmed + 1;
	if (first == t->next)
		return 0;
	if (first < t->next)
		return session_error(t, -EINVAL,
				     "instance %" PRIu64 " was read before, the next is %" PRIu64,
				     first, t->next);
	if (t->next == 1)
		return session_error(t, -EINVAL,
				     "the log begins at instance %" PRIu64 ", not at 1",
				     first);
	return session_error(t, -EINVAL,
			     "instances %" PRIu64 " to %" PRIu64 " are missing",
			     t->next, first - 1);
}

int paxosnl_sessions_open(struct paxosnl_sessions **tp, unsigned int keep)
{
	struct paxosnl_sessions *t = calloc(1, sizeof(*t));

	*tp = t;
	if (!t)
		return -ENOMEM;
	t->next = 1;
	t->keep = 1;
	while (t->keep < keep)
		t->keep *= 2;
	return 0;
}

/* Empty a table, and set its horizon. The table then expects the entry after @instance. */
void sessions_reset(struct paxosnl_sessions *t, uint64_t instance, uint64_t horizon)
{
	size_t i;

	for (i = 0; i < t->size; i++)
		if (t->slots[i].size > 1)
			free(t->slots[i].ring);
	free(t->slots);
	claims_clear(&t->claims);
	topics_reset(&t->topics, instance);
	*t = (struct paxosnl_sessions){
		.keep = t->keep, .next = instance + 1, .horizon = horizon, .topics = t->topics,
		.kept.last = instance,
	};
}

uint64_t sessions_hash(const struct paxosnl_sessions *t)
{
	return t->hash;
}

struct topics *sessions_topics(const struct paxosnl_sessions *t)
{
	return (struct topics *)&t->topics;
}

struct registry *sessions_registry(const struct paxosnl_sessions *t)
{
	return (struct registry *)&t->registry;
}

struct kept *sessions_kept(const struct paxosnl_sessions *t)
{
	return (struct kept *)&t->kept;
}

struct claims *sessions_claims(const struct paxosnl_sessions *t)
{
	return (struct claims *)&t->claims;
}

uint64_t sessions_horizon(const struct paxosnl_sessions *t)
{
	return t->horizon;
}

/*
 * Add a session to a table. Call this after sessions_reset(), and before paxosnl_sessions_feed()
 * gives the table its next entry. Returns 0 or -ENOMEM.
 */
int sessions_put(struct paxosnl_sessions *t, const struct paxosnl_session *session)
{
	struct session *s;
	const int rc = session_get(t, session->client, &s);

	if (rc)
		return rc;
	t->count++;
	s->applied = session->applied;
	s->closed = session->closed;
	s->size = 1;
	s->one = session->instance;
	return 0;
}

/*
 * Iterate over the sessions. Set *@cursor to 0 before the first call. Returns false after the last
 * session.
 *
 * The caller may insert the sessions into another hash table. If the sessions came in slot order,
 * they would form clusters while that table is still small. So visit the slots in a mixed order, by
 * multiplying the cursor by a constant. The constant is odd, so the loop still visits each slot
 * exactly once.
 */
bool sessions_each(const struct paxosnl_sessions *t, size_t *cursor,
		   struct paxosnl_session *session)
{
	while (*cursor < t->size) {
		const struct session *s = &t->slots[(*cursor)++ * 2654435761u & (t->size - 1)];

		if (session_is_used(s)) {
			session_export(t, s, session);
			return true;
		}
	}
	return false;
}

struct claims_copy {
	struct claims *to;
	int error;
};

static void sessions_copy_claim(struct claim *claim, void *data)
{
	struct claims_copy *copy = data;
	struct claim_record record;

	claim_export(claim, &record);
	copy->error = copy->error ? : claims_import(copy->to, &record);
}

/* Copy all that a snapshot has of @t. The caller must close the copy, even after -ENOMEM. */
int sessions_copy(const struct paxosnl_sessions *t, struct paxosnl_sessions **copy)
{
	struct claims_copy claims = { .error = paxosnl_sessions_open(copy, 1) };
	struct paxosnl_session session;
	size_t cursor = 0;

	if (claims.error)
		return claims.error;
	sessions_reset(*copy, t->next - 1, t->horizon);
	while (!claims.error && sessions_each(t, &cursor, &session))
		claims.error = sessions_put(*copy, &session);
	topics_copy(&t->topics, &(*copy)->topics);
	(*copy)->registry = t->registry;
	(*copy)->kept = t->kept;
	claims.to = &(*copy)->claims;
	claims_each(&t->claims, sessions_copy_claim, &claims);
	return claims.error;
}

void paxosnl_sessions_close(struct paxosnl_sessions *t)
{
	if (!t)
		return;
	sessions_reset(t, 0, 0);
	free(t);
}

const char *paxosnl_sessions_error(const struct paxosnl_sessions *t)
{
	return t->text;
}

uint64_t paxosnl_sessions_next(const struct paxosnl_sessions *t)
{
	return t->next;
}

int paxosnl_sessions_feed(struct paxosnl_sessions *t,
			  const struct paxosnl_entry *entry,
			  struct paxosnl_delivery *delivery)
{
	struct session *s = session_lookup(t, entry->client);
	int rc = session_check_order(t, entry);

	if (rc)
		return rc;
	memset(delivery, 0, sizeof(*delivery));
	switch (entry->kind) {
	case PAXOS_KIND_VALUE:
	case PAXOS_KIND_TOPIC:
	case PAXOS_KIND_LOCK:
		session_judge(t, s, entry, delivery);
		if (delivery->verdict != PAXOSNL_DELIVER)
			break;
		rc = session_apply(t, s, entry);
		delivery->instance = entry->instance;
		delivery->applied = entry->sequence;
		break;
	case PAXOS_KIND_CLOSE:
		delivery->verdict = PAXOSNL_SKIP_CLOSE;
		delivery->instance = entry->instance;
		delivery->applied = s ? s->applied : 0;
		if (s && s->closed)
			delivery->instance = s->closed;
		else
			rc = session_close(t, entry);
		break;
	case PAXOS_KIND_EXPIRE:
		session_expire(t, entry);
		delivery->verdict = PAXOSNL_SKIP_NO_OP;
		break;
	case PAXOS_KIND_NO_OP:
	case PAXOS_KIND_MEMBERSHIP:
		delivery->verdict = PAXOSNL_SKIP_NO_OP;
		break;
	default:
		rc = session_error(t, -EPROTONOSUPPORT,
				   "instance %" PRIu64 " has the unknown kind %u",
				   entry->instance, entry->kind);
		break;
	}
	if (rc)
		return rc;
	t->next = entry->instance + 1;
	t->hash = entry->hash;
	return 0;
}

int paxosnl_sessions_get(struct paxosnl_sessions *t, uint64_t client,
			 struct paxosnl_session *session)
{
	const struct session *s = session_lookup(t, client);

	if (!s)
		return session_error(t, -ENOENT,
				     "no session of client %016" PRIx64 " up to instance %" PRIu64,
				     client, t->next - 1);
	session_export(t, s, session);
	return 0;
}
