// SPDX-License-Identifier: GPL-2.0
/* The users and roles of an export. */
#include <sodium.h>
#include <stdlib.h>

#include "client.h"
#include "store/store.h"

#define ADVICE	"the export is not complete: give etcd an empty data directory, and repeat it"

/* The answers of UserList, RoleList and UserGet have the same fields. */
static Kv__RolesResponse *list_names(struct client *c, const char *path, const char *user)
{
	Kv__Named ask = KV__NAMED__INIT;

	ask.name = (char *)user;
	client_call(c, path, &ask, &kv__roles_response__descriptor);
	return client_keep(c);
}

static bool has_name(const Kv__RolesResponse *list, const char *name)
{
	size_t n;

	for (n = 0; n < list->n_roles; n++)
		if (!strcmp(list->roles[n], name))
			return true;
	return false;
}

static const Kv__RightsResponse *ask_rights(struct client *c, char *role)
{
	Kv__RoleName ask = KV__ROLE_NAME__INIT;

	ask.role = role;
	return client_call(c, AUTH "RoleGet", &ask, &kv__rights_response__descriptor);
}

/* Returns 1 for reading, plus 2 for writing. A role may have the range of @p twice. */
static unsigned int access_to(const Kv__RightsResponse *role, const Kv__Permission *p)
{
	unsigned int access = 0;
	size_t n;

	for (n = 0; n < role->n_perm; n++)
		if (is_same_range(role->perm[n], p) &&
		    (unsigned int)role->perm[n]->permtype <= KV__PERMISSION__TYPE__READWRITE)
			access |= (unsigned int)role->perm[n]->permtype + 1;
	return access;
}

bool has_other_accounts(struct client *etcd)
{
	Kv__RolesResponse *users = list_names(etcd, AUTH "UserList", "");
	Kv__RolesResponse *roles = list_names(etcd, AUTH "RoleList", "");
	const bool found = users->n_roles > has_logins(etcd) ||
			   roles->n_roles > has_name(roles, ROOT);

	response_free(users);
	response_free(roles);
	return found;
}

static void change(struct client *etcd, const char *path, const void *request, const char *name)
{
	if (!client_try(etcd, path, request, &kv__header_response__descriptor) &&
	    !client_got(etcd, ERR_ROLE_EXISTS))
		client_fail(etcd, text_of("cannot export the user or role %s: %s",
					  quoted(text_bytes(name)), client_message(etcd)));
}

/* The role root may do everything, and each release of etcd shows that in its own way. */
static void copy_role(struct client *store, struct client *etcd, char *name)
{
	const Kv__RightsResponse *role = ask_rights(store, name);
	Kv__GrantRight grant = KV__GRANT_RIGHT__INIT;
	Kv__Named add = KV__NAMED__INIT;
	Kv__Permission right;
	unsigned int access;
	size_t n;

	add.name = name;
	change(etcd, AUTH "RoleAdd", &add, name);
	grant.name = name;
	grant.perm = &right;
	for (n = 0; strcmp(name, ROOT) && n < role->n_perm; n++) {
		right = *role->perm[n];
		access = access_to(role, &right);
		if (!access)
			continue;
		right.permtype = (Kv__Permission__Type)(access - 1);
		change(etcd, AUTH "RoleGrantPermission", &grant, name);
	}
}

/* etcd lets a user in with an empty password, and one with no_password can never get one. */
static void add_user(struct client *store, struct client *etcd, const char *name)
{
	const char *password = client_given_password(etcd, name) ? :
			       client_given_password(store, name);
	char unknown[65], *shown = quoted(text_bytes(name));
	Kv__UserAdd add = KV__USER_ADD__INIT;
	uint8_t bytes[sizeof(unknown) / 2];

	if (password && !*password)
		die(EXIT_FAILED, "the password of %s is empty", shown);
	randombytes_buf(bytes, sizeof(bytes));
	sodium_bin2hex(unknown, sizeof(unknown), bytes, sizeof(bytes));
	add.name = (char *)name;
	add.password = (char *)password ? : unknown;
	change(etcd, AUTH "UserAdd", &add, name);
	if (!password)
		say("the user %s needs a new password, or a certificate: see \"etcdctl user passwd\"",
		    shown);
	free(shown);
}

static void grant_role(struct client *etcd, const char *user, const char *role)
{
	Kv__GrantRole grant = KV__GRANT_ROLE__INIT;

	grant.user = (char *)user;
	grant.role = (char *)role;
	change(etcd, AUTH "UserGrantRole", &grant, user);
}

/* This is the first change of etcd, so that no later failure leaves it open. */
static void require_logins(struct client *store, struct client *etcd)
{
	const struct client *login = client_user(etcd) ? etcd : store;
	const char *admin = client_user(login);
	Kv__RolesResponse *roles = admin ? list_names(store, AUTH "UserGet", admin) : NULL;
	const Kv__Empty nothing = KV__EMPTY__INIT;

	if (!roles || !has_name(roles, ROOT))
		client_fail(etcd, "it will require a login: add \"--to-user root\", and choose its password");
	response_free(roles);
	client_advise(ADVICE);
	add_user(store, etcd, ROOT);
	grant_role(etcd, ROOT, ROOT);
	if (strcmp(admin, ROOT)) {
		add_user(store, etcd, admin);
		grant_role(etcd, admin, ROOT);
	}
	client_call(etcd, AUTH "AuthEnable", &nothing, &kv__header_response__descriptor);
	client_log_in_like(etcd, login);
	say("logins are on, as in the store");
}

void export_accounts(struct client *store, struct client *etcd)
{
	Kv__RolesResponse *users = list_names(store, AUTH "UserList", ""), *present;
	Kv__RolesResponse *roles = list_names(store, AUTH "RoleList", "");
	size_t n, r;

	if (has_logins(store) && !has_logins(etcd))
		require_logins(store, etcd);
	client_advise(ADVICE);
	for (n = 0; n < roles->n_roles; n++)
		copy_role(store, etcd, roles->roles[n]);
	response_free(roles);
	present = list_names(etcd, AUTH "UserList", "");
	for (n = 0; n < users->n_roles; n++) {
		if (!has_name(present, users->roles[n]))
			add_user(store, etcd, users->roles[n]);
		roles = list_names(store, AUTH "UserGet", users->roles[n]);
		for (r = 0; r < roles->n_roles; r++)
			grant_role(etcd, users->roles[n], roles->roles[r]);
		response_free(roles);
	}
	response_free(present);
	response_free(users);
}

/* Returns the store's list. etcd may have had its own root, as a user with that role. */
static Kv__RolesResponse *compare_names(struct client *store, struct client *etcd, const char *path,
					const char *user)
{
	Kv__RolesResponse *a = list_names(store, path, user), *b = list_names(etcd, path, user);
	const bool may_add_root = !*user || !strcmp(user, ROOT);
	const char *odd = NULL;
	size_t n;

	for (n = 0; n < a->n_roles; n++)
		if (!has_name(b, a->roles[n]))
			odd = a->roles[n];
	for (n = 0; n < b->n_roles; n++)
		if (!has_name(a, b->roles[n]) && (!may_add_root || strcmp(b->roles[n], ROOT)))
			odd = b->roles[n];
	if (odd)
		export_differs(etcd, "user or role", text_bytes(*user ? user : odd));
	response_free(b);
	return a;
}

static void compare_rights(struct client *store, struct client *etcd, char *role)
{
	const Kv__RightsResponse *a = ask_rights(store, role), *b = ask_rights(etcd, role);
	const Kv__Permission *p;
	size_t n;

	for (n = 0; n < a->n_perm + b->n_perm; n++) {
		p = n < a->n_perm ? a->perm[n] : b->perm[n - a->n_perm];
		if (access_to(a, p) != access_to(b, p))
			export_differs(etcd, "role", text_bytes(role));
	}
}

void compare_accounts(struct client *store, struct client *etcd)
{
	Kv__RolesResponse *users = compare_names(store, etcd, AUTH "UserList", "");
	Kv__RolesResponse *roles = compare_names(store, etcd, AUTH "RoleList", "");
	size_t n;

	for (n = 0; n < users->n_roles; n++)
		response_free(compare_names(store, etcd, AUTH "UserGet", users->roles[n]));
	for (n = 0; n < roles->n_roles; n++)
		if (strcmp(roles->roles[n], ROOT))
			compare_rights(store, etcd, roles->roles[n]);
	if (has_logins(store) && !has_logins(etcd))
		client_fail(etcd, "it is OPEN, but the store has come to require a login");
	response_free(users);
	response_free(roles);
}
