// SPDX-License-Identifier: GPL-2.0
/*
 * Tokens, and their times (U6). A token is signed with a secret of the store, so it works at each
 * server. Its uses are no state of the log: each server remembers those that it has seen.
 */
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "server.h"

#define BASE64		sodium_base64_VARIANT_URLSAFE_NO_PADDING
#define USES_MAX	262144	/* tokens, of 80 bytes each */

/* The offsets in a token. */
enum { SIGNATURE, CLUSTER = 16, STAMP = 24, EXPIRY = 32, NAME = 40 };
/* In its tail, which lets uses extend EXPIRY. The zero byte ends the name. */
enum { TAIL_ZERO, TAIL_ID = 1, TAIL_IDLE = 9, TAIL_END = 13, TAIL_SIZE = 21 };
#define TOKEN_MAX	(NAME + NAME_LONGEST + TAIL_SIZE)

struct use {
	struct node node;

	TAILQ_ENTRY(use) link;
	int64_t id;
	uint64_t expiry;
};

static int compare_ids(const void *id, const struct node *n)
{
	return number_compare(*(const int64_t *)id, container_of(n, struct use, node)->id);
}

static struct tree uses = { .compare = compare_ids };
static TAILQ_HEAD(, use) by_age = TAILQ_HEAD_INITIALIZER(by_age);

static void sign(const uint8_t *token, size_t length, uint8_t *signature)
{
	crypto_generichash(signature, CLUSTER, token + CLUSTER, length - CLUSTER,
			   server.store->logins.secret, SECRET_SIZE);
}

char *token_make(const Kv__Account *user)
{
	const uint64_t now = (uint64_t)time(NULL), idle = server.options.token_idle;
	const uint64_t end = server.options.token_ttl ? now + server.options.token_ttl : UINT64_MAX;
	size_t size, length = NAME + strnlen(user->name, NAME_LONGEST);
	uint8_t token[TOKEN_MAX], *tail = token + length;

	number_put(token + CLUSTER, server.store->state.cluster, 8);
	number_put(token + STAMP, user_stamp(server.store, user), 8);
	number_put(token + EXPIRY, idle ? MIN(now + idle, end) : end, 8);
	memcpy(token + NAME, user->name, length - NAME);
	if (idle) {
		tail[TAIL_ZERO] = 0;
		number_put(tail + TAIL_ID, random_id(), 8);
		number_put(tail + TAIL_IDLE, idle, 4);
		number_put(tail + TAIL_END, end, 8);
		length += TAIL_SIZE;
	}
	sign(token, length, token + SIGNATURE);
	size = sodium_base64_encoded_len(length, BASE64);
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

bool token_is_well_formed(const char *text)
{
	uint8_t token[TOKEN_MAX];

	return decode(text, token);
}

static struct use *use_add(int64_t id, uint64_t now)
{
	struct use *u;

	while ((u = TAILQ_FIRST(&by_age)) && (u->expiry < now || uses.count >= USES_MAX)) {
		TAILQ_REMOVE(&by_age, u, link);
		tree_remove(&uses, &u->id);
		free(u);
	}
	u = allocate(sizeof(*u));
	u->id = id;
	tree_insert(&uses, &u->id, &u->node);
	return u;
}

bool token_use(const struct token_life *life)
{
	struct node *n = tree_find(&uses, &life->id);
	struct use *u = n ? container_of(n, struct use, node) : NULL;
	const uint64_t now = (uint64_t)time(NULL), expiry = u ? u->expiry : life->expiry;

	if (expiry < now)
		return false;
	if (now + life->idle <= expiry)
		return true;
	if (u)
		TAILQ_REMOVE(&by_age, u, link);
	else
		u = use_add(life->id, now);
	u->expiry = now + life->idle;
	TAILQ_INSERT_TAIL(&by_age, u, link);
	return true;
}

void token_verify(struct identity *id, bool may_be_idle)
{
	uint8_t token[TOKEN_MAX], signature[CLUSTER];
	const size_t length = decode(id->token, token);
	const uint8_t *tail;
	uint64_t end;

	if (!length)
		return;
	sign(token, length, signature);
	if (sodium_memcmp(signature, token + SIGNATURE, sizeof(signature)))
		return;
	end = number_get(token + EXPIRY, 8);
	id->life.expiry = end;
	tail = memchr(token + NAME, 0, length - NAME);
	if (tail && token + length - tail >= TAIL_SIZE) {
		id->life.id = (int64_t)number_get(tail + TAIL_ID, 8);
		id->life.idle = number_get(tail + TAIL_IDLE, 4);
		end = number_get(tail + TAIL_END, 8);
	}
	if (end < (uint64_t)time(NULL) || !(token_use(&id->life) || may_be_idle))
		return;
	id->name = text_of("%.*s", (int)(length - NAME), token + NAME);
	id->cluster = number_get(token + CLUSTER, 8);
	id->stamp = number_get(token + STAMP, 8);
}
