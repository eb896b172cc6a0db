/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Internal functions for sessions and their table, which snapshots and expiry need. */
#ifndef PAXOSNL_SESSION_H
#define PAXOSNL_SESSION_H

#include "kept.h"

/* A session in an entry of the kind PAXOS_KIND_EXPIRE. Both numbers are big-endian. */
struct session_name {
	uint64_t client;
	uint64_t applied;
};

/* Round an instance down to a multiple of PAXOSNL_SESSION_STEP. Each horizon is such a multiple. */
static inline uint64_t session_floor(uint64_t instance)
{
	return instance - instance % PAXOSNL_SESSION_STEP;
}

/* Has a session been idle since before this horizon? */
static inline bool session_is_idle(const struct paxosnl_session *s, uint64_t horizon)
{
	return s->instance < horizon && s->closed < horizon;
}

bool session_is_fresh(const struct paxosnl_session *s);

struct claims *sessions_claims(const struct paxosnl_sessions *t);
struct topics *sessions_topics(const struct paxosnl_sessions *t);
struct registry *sessions_registry(const struct paxosnl_sessions *t);
struct kept *sessions_kept(const struct paxosnl_sessions *t);
bool sessions_would_apply(const struct paxosnl_sessions *t, const struct paxosnl_entry *entry);
void sessions_reset(struct paxosnl_sessions *t, uint64_t instance, uint64_t horizon);
uint64_t sessions_hash(const struct paxosnl_sessions *t);
uint64_t sessions_horizon(const struct paxosnl_sessions *t);
int sessions_put(struct paxosnl_sessions *t, const struct paxosnl_session *session);
int sessions_copy(const struct paxosnl_sessions *t, struct paxosnl_sessions **copy);
bool sessions_each(const struct paxosnl_sessions *t, size_t *cursor,
		   struct paxosnl_session *session);

#endif /* PAXOSNL_SESSION_H */
