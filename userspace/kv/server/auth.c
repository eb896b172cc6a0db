// SPDX-License-Identifier: GPL-2.0
/*
 * The service Auth. Each request has passed a barrier and the check of its right. A change then
 * becomes an entry, which has no field for a password (U7).
 */
#include <sodium.h>
#include <stdlib.h>

#include "server.h"

#define ACTION(name)	KV__LOGIN_CHANGE__ACTION__##name

static Kv__LoginChange change_of(Kv__LoginChange__Action action, char *user, char *role)
{
	Kv__LoginChange c = KV__LOGIN_CHANGE__INIT;

	c.action = action;
	c.user = user ? : c.user;
	c.role = role ? : c.role;
	return c;
}

/* Format 1 has no accounts, and only a new account raises it. */
static void submit(struct call *call, Kv__LoginChange c)
{
	const bool adds = c.action == ACTION(USER_ADD) || c.action == ACTION(ROLE_ADD);
	const enum error error = check_login_change(&c);
	Kv__Entry entry = KV__ENTRY__INIT;

	if (error)
		return call_fail(call, error);
	if (server.store->state.format == 1 && !adds) {
		answer_begin();
		return answer_send(call, login_change_in_vain(&c));
	}
	entry.is_case = KV__ENTRY__IS_LOGINS;
	entry.logins = &c;
	command_add(call, &entry, NULL);
}

void auth_enable_serve(struct call *call, const void *request)
{
	Kv__LoginChange c = change_of(ACTION(ENABLE), NULL, NULL);
	uint8_t secret[SECRET_SIZE];

	(void)request;
	randombytes_buf(secret, sizeof(secret));
	c.secret = (struct ProtobufCBinaryData){ sizeof(secret), secret };
	submit(call, c);
}

void auth_disable_serve(struct call *call, const void *request)
{
	(void)request;
	submit(call, change_of(ACTION(DISABLE), NULL, NULL));
}

static void send_message(struct call *call, const void *message)
{
	wire_pack(&answer_begin()->bytes, message);
	answer_send(call, ERR_NONE);
}

void auth_status_serve(struct call *call, const void *request)
{
	Kv__AuthStatusResponse status = KV__AUTH_STATUS_RESPONSE__INIT;

	(void)request;
	status.enabled = server.store->logins.enabled;
	status.authrevision = server.store->logins.revision;
	send_message(call, &status);
}

/* U6: the hash has the salt, so it fits no password that was set meanwhile. */
static bool hash_fits(const Kv__Account *user, const char *hash)
{
	return strlen(user->hash) == strlen(hash) && !sodium_memcmp(user->hash, hash, strlen(hash));
}

const Kv__Account *login_user(const char *name, const char *hash, enum error *error)
{
	const struct account *user = account_find(&server.store->logins.users, name);

	/* After this text, a client that has a user name goes on without a token. */
	if (!server.store->logins.enabled)
		*error = ERR_LOGINS_OFF;
	else if (!user || !*user->record->hash)
		*error = user && user->record->no_password ? ERR_NO_PASSWORD : ERR_LOGIN;
	else if (hash && !hash_fits(user->record, hash))
		*error = ERR_LOGIN;
	else
		return user->record;
	return NULL;
}

static void authenticate_hashed(struct call *call, const void *request, const char *hash)
{
	enum error error;
	const Kv__Account *user = login_user(((const Kv__Login *)request)->name, hash, &error);
	Kv__LoginResponse response = KV__LOGIN_RESPONSE__INIT;

	if (!user)
		return call_fail(call, error);
	response.token = token_make(user);
	send_message(call, &response);
	free(response.token);
}

void authenticate_serve(struct call *call, const void *request)
{
	const Kv__Login *r = request;
	enum error error;
	const Kv__Account *user = login_user(r->name, NULL, &error);

	if (!user)
		return call_fail(call, error);
	hashing_add(call, r, r->password, user->hash, authenticate_hashed);
}

/* Without a password, the client may send a hash in base64. */
static void hash_then(struct call *call, const void *request, const char *password,
		      const char *given, hashed_cb done)
{
	char hash[HASH_SIZE] = "";

	if (strlen(password) > PASSWORD_MAX)
		call_fail(call, ERR_LONG_PASSWORD);
	else if (*password)
		hashing_add(call, request, password, "", done);
	else if (sodium_base642bin((uint8_t *)hash, HASH_SIZE - 1, given, strlen(given), NULL, NULL,
				   NULL, sodium_base64_VARIANT_ORIGINAL))
		call_fail(call, ERR_HASH);
	else
		done(call, request, hash);
}

static void user_add_hashed(struct call *call, const void *request, const char *hash)
{
	const Kv__UserAdd *r = request;
	Kv__LoginChange c = change_of(ACTION(USER_ADD), r->name, NULL);

	c.hash = (char *)hash;
	c.no_password = r->options && r->options->no_password;
	submit(call, c);
}

void user_add_serve(struct call *call, const void *request)
{
	const Kv__UserAdd *r = request;

	if (r->options && r->options->no_password)
		user_add_hashed(call, r, "");
	else
		hash_then(call, r, r->password, r->hashedpassword, user_add_hashed);
}

static void password_hashed(struct call *call, const void *request, const char *hash)
{
	Kv__LoginChange c = change_of(ACTION(USER_PASSWORD),
				      ((const Kv__NewPassword *)request)->name, NULL);

	c.hash = (char *)hash;
	submit(call, c);
}

void user_password_serve(struct call *call, const void *request)
{
	const Kv__NewPassword *r = request;

	hash_then(call, r, r->password, r->hashedpassword, password_hashed);
}

void user_delete_serve(struct call *call, const void *request)
{
	submit(call, change_of(ACTION(USER_DELETE), ((const Kv__Named *)request)->name, NULL));
}

void user_grant_serve(struct call *call, const void *request)
{
	const Kv__GrantRole *r = request;

	submit(call, change_of(ACTION(USER_GRANT), r->user, r->role));
}

void user_revoke_serve(struct call *call, const void *request)
{
	const Kv__RevokeRole *r = request;

	submit(call, change_of(ACTION(USER_REVOKE), r->name, r->role));
}

void role_add_serve(struct call *call, const void *request)
{
	submit(call, change_of(ACTION(ROLE_ADD), NULL, ((const Kv__Named *)request)->name));
}

void role_delete_serve(struct call *call, const void *request)
{
	submit(call, change_of(ACTION(ROLE_DELETE), NULL, ((const Kv__RoleName *)request)->role));
}

void role_grant_serve(struct call *call, const void *request)
{
	const Kv__GrantRight *r = request;
	Kv__LoginChange c = change_of(ACTION(ROLE_GRANT), NULL, r->name);

	c.right = r->perm;
	submit(call, c);
}

void role_revoke_serve(struct call *call, const void *request)
{
	const Kv__RevokeRight *r = request;
	Kv__LoginChange c = change_of(ACTION(ROLE_REVOKE), NULL, r->role);
	Kv__Permission range = KV__PERMISSION__INIT;

	range.key = r->key;
	range.range_end = r->range_end;
	c.right = &range;
	submit(call, c);
}

static enum error user_query(const void *request, struct answer *a)
{
	const struct account *user = account_find(&server.store->logins.users,
						  ((const Kv__Named *)request)->name);
	Kv__RolesResponse response = KV__ROLES_RESPONSE__INIT;

	if (!user)
		return ERR_NO_USER;
	response.roles = user->record->roles;
	response.n_roles = user->record->n_roles;
	wire_pack(&a->bytes, &response);
	return ERR_NONE;
}

void user_get_serve(struct call *call, const void *request)
{
	query_serve(call, request, user_query, right_user_get);
}

static enum error role_query(const void *request, struct answer *a)
{
	const struct account *role = account_find(&server.store->logins.roles,
						  ((const Kv__RoleName *)request)->role);
	Kv__RightsResponse response = KV__RIGHTS_RESPONSE__INIT;

	if (!role)
		return ERR_NO_ROLE;
	response.perm = role->record->rights;
	response.n_perm = role->record->n_rights;
	wire_pack(&a->bytes, &response);
	return ERR_NONE;
}

void role_get_serve(struct call *call, const void *request)
{
	query_serve(call, request, role_query, right_role_get);
}

static enum error add_names(const struct tree *accounts, struct answer *a)
{
	const struct node *n;

	for (n = accounts->first; n && !answer_is_full(a); n = n->next)
		wire_bytes(&a->bytes, F_LIST, text_bytes(account_of(n)->record->name));
	return ERR_NONE;
}

static enum error users_query(const void *request, struct answer *a)
{
	(void)request;
	return add_names(&server.store->logins.users, a);
}

void user_list_serve(struct call *call, const void *request)
{
	query_serve(call, request, users_query, NULL);
}

static enum error roles_query(const void *request, struct answer *a)
{
	(void)request;
	return add_names(&server.store->logins.roles, a);
}

void role_list_serve(struct call *call, const void *request)
{
	query_serve(call, request, roles_query, NULL);
}
