/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_REFUSAL_H
#define KV_REFUSAL_H

#include "conn.h"

enum refusal {
	REFUSED_CONNECTIONS, REFUSED_EVICTED, REFUSED_GREETING, REFUSED_TLS, REFUSED_PROTOCOL,
	REFUSED_NOT_READY, REFUSED_CALLS, REFUSED_STREAMS, REFUSED_WATCHES, REFUSED_REQUEST,
	REFUSED_ANSWER, REFUSED_UNREAD, REFUSED_UNSENT, REFUSED_BUFFERS, REFUSED_OVERTAKEN,
	REFUSED_NO_LEADER, REFUSED_TIMEOUT, REFUSED_LOGINS, REFUSED_PASSWORD, REFUSED_RIGHT,
	REFUSALS,
};

/* Counts the refusal, and logs it unless that kind is too frequent. @detail may be NULL. */
void refusal_note(enum refusal kind, const struct conn *c, const char *detail);
uint64_t refusal_count(enum refusal kind);
const char *refusal_name(enum refusal kind);

#endif /* KV_REFUSAL_H */
