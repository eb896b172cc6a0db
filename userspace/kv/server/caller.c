// SPDX-License-Identifier: GPL-2.0
/*
 * The user of a call is that of its token, or else the name in its certificate. A token is signed
 * with a secret of the store, so it works at each server. Its time is checked once for a call, and
 * its stamp with each right (U6).
 */
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "server.h"

#define BASE64	sodium_base64_VARIANT_URLSAFE_NO_PADDING

/* The offsets in a token. */
enum { SIGNATURE, CLUSTER = 16, STAMP = 24, EXPIRY = 32, NAME = 40 };
#define TOKEN_MAX	(NAME + NAME_LONGEST)

static void sign(const uint8_t *token, size_t length, uint8_t *signature)
{
	crypto_generichash(signature, CLUSTER, token + CLUSTER, length - CLUSTER,
			   server.store->logins.secret, SECRET_SIZE);
}

char *token_make(const Kv__Account *user)
{
	const size_t length = NAME + strnlen(user->name, NAME_LONGEST);
	const size_t size = sodium_base64_encoded_len(length, BASE64);
	uint8_t token[TOKEN_MAX];

	number_put(token + CLUSTER, server.store->state.cluster, 8);
	number_put(token + STAMP, user_stamp(server.store, user), 8);
	number_put(token + EXPIRY, (uint64_t)time(NULL) + server.options.token_ttl, 8);
	memcpy(token + NAME, user->name, length - NAME);
	sign(token, length, token + SIGNATURE);
	return sodium_bin2base64(allocate(size), size, token, length, BASE64);
}

/* Returns the length, or 0 if the text does not have the form of a token. */
static size_t decode(const char *text, uint8_t token[TOKEN_MAX])
{
	size_t length;

	if (sodium_base642bin(token, TOKEN_MAX, text, strlen(text), NULL, &length, NULL, BASE64))
		return 0;
	return length > NAME ? length : 0;
}

/* A token that fails here gets another try, since the store may be behind it. */
static void verify(struct identity *id)
{
	uint8_t token[TOKEN_MAX], signature[CLUSTER];
	size_t length;

	if (!id->token || id->stamp || !server.store || !server.store->logins.enabled)
		return;
	length = decode(id->token, token);
	if (!length || number_get(token + EXPIRY, 8) < (uint64_t)time(NULL))
		return;
	sign(token, length, signature);
	if (sodium_memcmp(signature, token + SIGNATURE, sizeof(signature)))
		return;
	id->name = text_of("%.*s", (int)(length - NAME), token + NAME);
	id->cluster = number_get(token + CLUSTER, 8);
	id->stamp = number_get(token + STAMP, 8);
}

void caller_begin(struct call *call)
{
	const char *name = call->identity.token ? NULL : tls_peer_name(call->conn->tls);

	if (name && strlen(name) <= NAME_LONGEST)
		call->identity.name = text_of("%s", name);
}

Kv__Caller *caller_of(struct call *call, Kv__Caller *caller)
{
	struct identity *id = &call->identity;

	if (!id->token && !id->name)
		return NULL;
	verify(id);
	kv__caller__init(caller);
	caller->name = id->name ? : caller->name;
	caller->cluster = id->cluster;
	/* No user has the empty name, so a stamp makes that an invalid token. */
	caller->stamp = id->name ? id->stamp : 1;
	return caller;
}

bool caller_may_be_ahead(struct call *call)
{
	struct identity *id = &call->identity;
	uint8_t token[TOKEN_MAX];

	verify(id);
	return id->token && !id->stamp && !call->barrier && decode(id->token, token);
}

enum error call_check(struct call *call, right_cb right, const void *request)
{
	Kv__Caller caller;

	if (!server.store->logins.enabled)
		return ERR_NONE;
	return rights_check(server.store, caller_of(call, &caller), right, request);
}

enum error call_may(struct call *call, struct span span, enum access access)
{
	return call_check(call, access == RIGHT_READ ? right_read_span : right_write_span, &span);
}

void job_needs_root(struct job *job)
{
	const enum error error = call_check(job->call, NULL, NULL);

	if (error)
		call_fail(job->call, error);
}

static void recheck(struct call *call)
{
	if (call->job && call->job->recheck && !call->ended)
		call->job->recheck(call->job);
}

/* U5. This also notices a change that a snapshot has brought. */
void callers_recheck(void)
{
	static uint64_t revision, cluster;
	const struct store *s = server.store;

	if (!s || !s->logins.enabled) {
		revision = 0;
	} else if (revision != s->logins.revision || cluster != s->state.cluster) {
		revision = s->logins.revision;
		cluster = s->state.cluster;
		calls_visit(recheck);
	}
}
