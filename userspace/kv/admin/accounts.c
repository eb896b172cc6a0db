// SPDX-License-Identifier: GPL-2.0
/* The users and roles of an import. */
#include <inttypes.h>
#include <stdlib.h>

#include "client.h"
#include "store/store.h"

static bool exists(struct client *to, const Kv__Account *a, bool is_user)
{
	Kv__RoleName role = KV__ROLE_NAME__INIT;
	Kv__Named user = KV__NAMED__INIT;

	role.role = a->name;
	user.name = a->name;
	if (is_user ? client_try(to, AUTH "UserGet", &user, &kv__roles_response__descriptor) :
		      client_try(to, AUTH "RoleGet", &role, &kv__rights_response__descriptor))
		return true;
	if (!client_got(to, is_user ? ERR_NO_USER : ERR_NO_ROLE))
		client_fail(to, NULL);
	return false;
}

void import_account(Kv__Import *step, void *import)
{
	const Kv__Account *a = step->n_users ? step->users[0] : step->roles[0];
	const char *kind = step->n_users ? "user" : "role";
	char *name = quoted(text_bytes(a->name));
	const struct import *i = import;

	step->id = i->id;
	if (exists(i->to, a, step->n_users)) {
		say("the %s %s exists already, and stays as it is", kind, name);
	} else if (!client_try(i->to, IMPORT_PATH, step, &kv__header_response__descriptor)) {
		say("cannot import the %s %s", kind, name);
		client_fail(i->to, NULL);
	} else if (step->n_users && !*a->hash && !a->no_password) {
		say("the user %s needs a new password, or a certificate: see \"%s\"", name,
		    strcmp(a->name, ROOT) ? "etcdctl user passwd" : "paxos-kv --reset-root");
	}
	free(name);
}

void send_account(struct import *i, Kv__Account *a, bool is_user)
{
	Kv__Import step = KV__IMPORT__INIT;

	step.step = KV__IMPORT__STEP__ADD;
	step.users = &a;
	step.roles = &a;
	step.n_users = is_user;
	step.n_roles = !is_user;
	import_account(&step, i);
}

static void copy_role(struct import *i, char *name)
{
	Kv__RoleName ask = KV__ROLE_NAME__INIT;
	Kv__Account role = KV__ACCOUNT__INIT;
	const Kv__RightsResponse *r;

	ask.role = name;
	r = client_call(i->from, AUTH "RoleGet", &ask, &kv__rights_response__descriptor);
	role.name = name;
	role.rights = r->perm;
	role.n_rights = r->n_perm;
	send_account(i, &role, false);
}

/* etcd gives no hashes, so only the password of this command's own login is known. */
static void copy_user(struct import *i, char *name)
{
	const char *password = client_password(i->from, name);
	Kv__Account user = KV__ACCOUNT__INIT;
	Kv__Named ask = KV__NAMED__INIT;
	const Kv__RolesResponse *r;
	char hash[HASH_SIZE] = "";

	ask.name = name;
	r = client_call(i->from, AUTH "UserGet", &ask, &kv__roles_response__descriptor);
	if (password)
		password_hash_new(password, hash);
	user.name = name;
	user.roles = r->roles;
	user.n_roles = r->n_roles;
	user.hash = hash;
	send_account(i, &user, true);
}

/* AuthStatus is missing before etcd 3.5. */
bool has_logins(struct client *c)
{
	const Kv__Login no_name = KV__LOGIN__INIT;

	if (client_try(c, AUTH "Authenticate", &no_name, &kv__login_response__descriptor) ||
	    client_got(c, ERR_LOGIN))
		return true;
	if (!client_got(c, ERR_LOGINS_OFF))
		client_fail(c, NULL);
	return false;
}

void require_accounts(struct client *from)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;

	if (!client_try(from, AUTH "RoleList", &nothing, &kv__roles_response__descriptor) &&
	    client_got(from, ERR_DENIED))
		client_fail(from, "only the role root can read the users and roles, without which the copy would be open to all: use \"--from-user root\"");
}

static void describe_role(struct client *c, char *name, struct buffer *out)
{
	Kv__RoleName ask = KV__ROLE_NAME__INIT;
	const Kv__RightsResponse *r;
	size_t n;

	ask.role = name;
	r = client_call(c, AUTH "RoleGet", &ask, &kv__rights_response__descriptor);
	buffer_print(out, "role %s %zu\n", name, r->n_perm);
	for (n = 0; n < r->n_perm; n++)
		wire_pack(out, r->perm[n]);
}

static void describe_user(struct client *c, char *name, struct buffer *out)
{
	Kv__Named ask = KV__NAMED__INIT;
	const Kv__RolesResponse *r;
	size_t n;

	ask.name = name;
	r = client_call(c, AUTH "UserGet", &ask, &kv__roles_response__descriptor);
	buffer_print(out, "user %s %zu\n", name, r->n_roles);
	for (n = 0; n < r->n_roles; n++)
		buffer_print(out, "%s\n", r->roles[n]);
}

static void describe_accounts(struct client *c, struct buffer *out)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	Kv__RolesResponse *roles;
	Kv__UsersResponse *users;
	size_t n;

	if (!client_try(c, AUTH "RoleList", &nothing, &kv__roles_response__descriptor)) {
		if (client_code(c) != CODE_UNIMPLEMENTED)
			client_fail(c, NULL);
		return;
	}
	roles = client_keep(c);
	client_call(c, AUTH "UserList", &nothing, &kv__users_response__descriptor);
	users = client_keep(c);
	for (n = 0; n < roles->n_roles; n++)
		describe_role(c, roles->roles[n], out);
	for (n = 0; n < users->n_users; n++)
		describe_user(c, users->users[n], out);
	buffer_print(out, "logins %d\n", users->n_users && has_logins(c));
	response_free(roles);
	response_free(users);
}

/* etcd 3.4 does not tell the revision of its accounts. */
struct buffer accounts_mark(struct client *c)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	const Kv__AuthStatusResponse *status =
		client_try(c, AUTH "AuthStatus", &nothing, &kv__auth_status_response__descriptor);
	struct buffer mark = { NULL };

	if (status)
		buffer_print(&mark, "revision %" PRIu64, status->authrevision);
	else if (client_code(c) == CODE_UNIMPLEMENTED)
		describe_accounts(c, &mark);
	else
		client_fail(c, NULL);
	return mark;
}

bool accounts_have_changed(struct client *c, const struct buffer *mark)
{
	struct buffer now __attribute__((cleanup(buffer_free))) = accounts_mark(c);

	return bytes_compare(buffer_bytes(&now), buffer_bytes(mark));
}

void copy_accounts(struct import *i)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	struct arena arena = { NULL };
	const Kv__RolesResponse *roles;
	const Kv__UsersResponse *users;
	size_t n;

	roles = client_try(i->from, AUTH "RoleList", &nothing, &kv__roles_response__descriptor);
	if (!roles && client_code(i->from) == CODE_UNIMPLEMENTED)
		return;
	if (!roles)
		client_fail(i->from, NULL);
	roles = wire_copy(&arena, &roles->base);
	users = wire_copy(&arena, client_call(i->from, AUTH "UserList", &nothing,
					      &kv__users_response__descriptor));
	for (n = 0; n < roles->n_roles; n++)
		copy_role(i, roles->roles[n]);
	for (n = 0; n < users->n_users; n++)
		copy_user(i, users->users[n]);
	i->logins = users->n_users && has_logins(i->from);
	arena_free(&arena);
}
