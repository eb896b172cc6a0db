// SPDX-License-Identifier: GPL-2.0
/*
 * Sessions: apply each value exactly once, although the log may hold it twice (P28).
 * Whether an entry is applied depends only on the entries before it, so all nodes that read
 * the log skip the same entries.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "paxosnl.h"

#define SLOTS_FIRST	64u

/**
 * struct session - the state of a client in the log
 * @client: client id
 * @applied: last sequence that is applied, 0 = none
 * @closed: instance that closed the session, 0 = it is open
 * @size: number of instances that are remembered, a power of two, 0 = none yet
 * @one: if @size is 1: the instance where @applied was applied
 * @ring: otherwise: the instances of the last @size sequences, each at index sequence
 *	modulo @size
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
 * @count: number of sessions; none is ever removed
 * @keep: number of instances that a session remembers, a power of two
 * @next: instance of the last entry that was read plus 1, 1 = none was read
 * @text: text of the last error
 */
struct paxosnl_sessions {
	struct session *slots;
	size_t size;
	size_t count;
	size_t keep;
	uint64_t next;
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

/* A used slot has an applied value or a close. */
static bool session_is_used(const struct session *s)
{
	return s->applied || s->closed;
}

/* Mix the bits, because a program may choose its client ids without randomness. */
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

/* Get the instance where a sequence was applied, 0 if it was not, or is not remembered. */
static uint64_t session_instance(const struct session *s, uint64_t sequence)
{
	if (!sequence || sequence > s->applied ||
	    s->applied - sequence >= s->size)
		return 0;
	return s->size == 1 ? s->one : s->ring[sequence & (s->size - 1)];
}

/* Make room for the instance of the next sequence. A session remembers at most t->keep. */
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
 * Find or create the session of a client. A new one is not counted yet, because the caller
 * may still fail.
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

static int session_apply(struct paxosnl_sessions *t,
			 const struct paxosnl_entry *entry)
{
	struct session *s;
	int rc = session_get(t, entry->client, &s);

	if (!rc)
		rc = session_remember_more(t, s);
	if (rc)
		return rc;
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

/* Apply P28 to a value. */
static void session_judge(const struct session *s, uint64_t sequence,
			  struct paxosnl_delivery *delivery)
{
	uint64_t applied = s ? s->applied : 0;

	delivery->applied = applied;
	if (sequence && sequence <= applied) {
		delivery->verdict = PAXOSNL_SKIP_REPEAT;
		delivery->instance = session_instance(s, sequence);
	} else if (s && s->closed) {
		delivery->verdict = PAXOSNL_SKIP_CLOSED;
		delivery->instance = s->closed;
	} else if (sequence && sequence == applied + 1) {
		delivery->verdict = PAXOSNL_DELIVER;
	} else if (s) {
		delivery->verdict = PAXOSNL_SKIP_GAP;
	} else {
		delivery->verdict = PAXOSNL_SKIP_UNKNOWN;
	}
}

/* Refuse all but the next entry, because a session is only correct if no entry is missing. */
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

void paxosnl_sessions_close(struct paxosnl_sessions *t)
{
	size_t i;

	if (!t)
		return;
	for (i = 0; i < t->size; i++)
		if (t->slots[i].size > 1)
			free(t->slots[i].ring);
	free(t->slots);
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
	const struct session *s = NULL;
	int rc = session_check_order(t, entry);

	if (rc)
		return rc;
	memset(delivery, 0, sizeof(*delivery));
	if (t->size)
		s = session_find(t->slots, t->size, entry->client);
	if (s && !session_is_used(s))
		s = NULL;
	switch (entry->kind) {
	case PAXOS_KIND_VALUE:
		session_judge(s, entry->sequence, delivery);
		if (delivery->verdict != PAXOSNL_DELIVER)
			break;
		rc = session_apply(t, entry);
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
	if (!rc)
		t->next = entry->instance + 1;
	return rc;
}

int paxosnl_sessions_get(struct paxosnl_sessions *t, uint64_t client,
			 struct paxosnl_session *session)
{
	const struct session *s = NULL;

	if (t->size)
		s = session_find(t->slots, t->size, client);
	if (!s || !session_is_used(s))
		return session_error(t, -ENOENT,
				     "no session of client %016" PRIx64 " up to instance %" PRIu64,
				     client, t->next - 1);
	session->client = client;
	session->applied = s->applied;
	session->instance = session_instance(s, s->applied);
	session->closed = s->closed;
	return 0;
}
