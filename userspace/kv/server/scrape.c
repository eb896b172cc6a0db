// SPDX-License-Identifier: GPL-2.0
/*
 * /metrics with HTTP's Basic login (U9). The metrics matter most when the group has no quorum, so
 * a password that fits needs no barrier, like a token. A refusal waits for one (U2).
 */
#include <sodium.h>

#include "server.h"

static void check_login(struct call *call, const void *request);

static void check_after_barrier(struct call *call)
{
	struct arena none = { NULL };

	read_add(call, &none, NULL, true, check_login, page_timed_out);
}

static void refuse_login(struct call *call)
{
	if (call->barrier)
		page_refuse(call, server.store->logins.enabled ? ERR_LOGIN : ERR_GUARDED);
	else
		check_after_barrier(call);
}

static void login_hashed(struct call *call, const void *request, const char *hash)
{
	enum error error;

	if (login_user(((const Kv__Named *)request)->name, hash, &error))
		metrics_serve(call);
	else
		refuse_login(call);
}

/* Leaves the name in @text. Returns the password, which follows it, or NULL if there is none. */
static const char *decode_login(const char *header, char text[TOKEN_LONGEST])
{
	const char *base64 = header + strlen("Basic");
	size_t length;

	if (sodium_base642bin((uint8_t *)text, TOKEN_LONGEST - 1, base64, strlen(base64), " ",
			      &length, NULL, sodium_base64_VARIANT_ORIGINAL) ||
	    memchr(text, 0, length))
		return NULL;
	text[length] = '\0';
	strsep(&text, ":");
	return text;
}

static void check_login(struct call *call, const void *request)
{
	struct identity *id = &call->identity;
	Kv__Named named = KV__NAMED__INIT;
	char text[TOKEN_LONGEST];
	enum error error;
	const char *password = decode_login(id->token, text);
	const Kv__Account *user = password ? login_user(text, NULL, &error) : NULL;

	(void)request;
	/* U7: a wrong password is hashed again only if the barrier has brought a new one. */
	if (user && id->tried != user_stamp(server.store, user)) {
		id->tried = user_stamp(server.store, user);
		named.name = text;
		hashing_add(call, &named, password, user->hash, login_hashed);
	} else {
		refuse_login(call);
	}
	explicit_bzero(text, sizeof(text));
}

void scrape_serve(struct call *call)
{
	if (server.serving)
		check_login(call, NULL);
	else
		check_after_barrier(call);
}
