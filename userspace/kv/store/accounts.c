// SPDX-License-Identifier: GPL-2.0
/* Changing users and roles. The order of the checks is etcd's, since it decides among faults. */
#include <fnmatch.h>
#include <stdlib.h>

#include "store.h"
#include "util/password.h"

#define LIST_LONGEST	4096		/* roles of a user, or rights of a role */
#define ACCOUNT_BYTES	MIB
#define ALL_BYTES	(16 * MIB)
#define COST_MIN	4
#define COST_MAX	14		/* a login then takes about a second */

#define ACTION(name)	KV__LOGIN_CHANGE__ACTION__##name

static int name_compare(const void *name, const struct node *n)
{
	return strcmp(name, account_of(n)->record->name);
}

void accounts_init(struct store *s)
{
	s->logins.revision = 1;
	s->logins.users.compare = name_compare;
	s->logins.roles.compare = name_compare;
	holders_init(&s->logins.holders);
}

static struct tree *tree_of(struct store *s, const struct label *label)
{
	return label->bytes[0] == LABEL_USER ? &s->logins.users : &s->logins.roles;
}

static void forget(struct store *s, struct account *a)
{
	holders_update(&s->logins.holders, a, a->record, NULL);
	tree_remove(tree_of(s, &a->label), a->record->name);
	s->logins.cost -= a->cost;
	s->logins.edits++;
	arena_free(&a->arena);
	free(a);
}

void accounts_free(struct store *s)
{
	while (s->logins.users.first)
		forget(s, account_of(s->logins.users.first));
	while (s->logins.roles.first)
		forget(s, account_of(s->logins.roles.first));
}

struct account *account_find(const struct tree *accounts, const char *name)
{
	return account_of(tree_find(accounts, name));
}

/* Take the record of @a into the state. It replaces @old, which is NULL for a new account. */
static void enter_record(struct store *s, struct account *a, const Kv__Account *old, size_t length)
{
	s->logins.cost -= a->cost;
	a->cost = length + RECORD_COST;
	s->logins.cost += a->cost;
	s->logins.edits++;
	role_merge_rights(a);
	if (a->label.bytes[0] == LABEL_USER)
		holders_update(&s->logins.holders, a, old, a->record);
}

bool account_restore(struct store *s, const struct label *label, struct bytes encoded)
{
	struct account *a = allocate(sizeof(*a));
	enum error error;

	a->label = *label;
	a->record = wire_unpack(&a->arena, &kv__account__descriptor, encoded, &error);
	if (error || s->state.format < 2 || account_find(tree_of(s, label), a->record->name)) {
		arena_free(&a->arena);
		free(a);
		return false;
	}
	enter_record(s, a, NULL, encoded.length);
	tree_insert(tree_of(s, label), a->record->name, &a->node);
	return true;
}

bool logins_restore(struct store *s, struct bytes encoded)
{
	Kv__Logins *l = kv__logins__unpack(NULL, encoded.length, encoded.data);
	const bool valid = l && s->state.format > 1 && l->revision && l->secret.len == SECRET_SIZE;

	if (valid) {
		s->logins.enabled = l->enabled;
		s->logins.revision = l->revision;
		s->logins.since = l->since;
		memcpy(s->logins.secret, l->secret.data, SECRET_SIZE);
	}
	kv__logins__free_unpacked(l, NULL);
	return valid;
}

static void logins_write(struct store *s)
{
	Kv__Logins l = KV__LOGINS__INIT;

	l.enabled = s->logins.enabled;
	l.revision = s->logins.revision;
	l.since = s->logins.since;
	l.secret = (struct ProtobufCBinaryData){ SECRET_SIZE, s->logins.secret };
	store_put_message(s, label_of(LABEL_LOGINS, 0, 0), &l);
}

static enum error count_change(struct store *s)
{
	s->logins.revision++;
	logins_write(s);
	return ERR_NONE;
}

/* The account stays at its address, because the holders point to it. */
static bool account_replace(struct store *s, struct account *a, struct bytes encoded)
{
	const Kv__Account *old = a->record;
	struct arena arena = a->arena;
	enum error error;

	a->arena = (struct arena){ NULL };
	a->record = wire_unpack(&a->arena, &kv__account__descriptor, encoded, &error);
	if (!error)
		enter_record(s, a, old, encoded.length);
	arena_free(&arena);
	return !error;
}

/* Frees the record that had the name. @record may point into it. */
static void account_write(struct store *s, struct label at, const Kv__Account *record)
{
	struct account *old = account_find(tree_of(s, &at), record->name);

	store_put_message(s, at, record);
	if (old ? !account_replace(s, old, buffer_bytes(&s->scratch)) :
		  !account_restore(s, &at, buffer_bytes(&s->scratch)))
		die(EXIT_FAILED, "cannot read a new account");
}

static void account_remove(struct store *s, struct account *a)
{
	disk_delete(s->disk, a->label);
	forget(s, a);
}

bool account_fits(const Kv__Account *record, uint64_t *total)
{
	const size_t cost = kv__account__get_packed_size(record) + RECORD_COST;

	*total += cost;
	return MAX(record->n_roles, record->n_rights) <= LIST_LONGEST && cost <= ACCOUNT_BYTES &&
	       *total <= ALL_BYTES;
}

/* E16. @old is the account that the record replaces, or NULL. */
static bool fits(const struct store *s, const Kv__Account *record, const struct account *old)
{
	uint64_t total = s->logins.cost - (old ? old->cost : 0);

	return account_fits(record, &total);
}

static enum error account_add(struct store *s, enum label_kind kind, Kv__Account record)
{
	record.stamp = s->logins.revision + 1;
	record.import = s->state.importing;
	if (!fits(s, &record, NULL))
		return ERR_MANY_ACCOUNTS;
	account_write(s, label_of(kind, record.stamp, 0), &record);
	return count_change(s);
}

static enum error account_grow(struct store *s, const struct account *a, const Kv__Account *record)
{
	if (!fits(s, record, a))
		return ERR_MANY_ACCOUNTS;
	account_write(s, a->label, record);
	return count_change(s);
}

/* Returns a copy of a list of pointers, with @item in place of the @drop items at @at. */
static void *spliced(struct arena *a, const void *list, size_t *count, size_t at, size_t drop,
		     const void *item)
{
	const void **copy = arena_allocate(a, (*count + 1) * sizeof(*copy)), **to = copy;
	const void *const *from = list;
	size_t i;

	for (i = 0; i <= *count; i++) {
		if (i == at && item)
			*to++ = item;
		if (i < *count && (i < at || i >= at + drop))
			*to++ = from[i];
	}
	*count = (size_t)(to - copy);
	return copy;
}

/* The roles of a user are sorted. Returns the place of the first that is not below @role. */
static size_t role_place(const Kv__Account *user, const char *role)
{
	size_t at = 0;

	while (at < user->n_roles && strcmp(user->roles[at], role) < 0)
		at++;
	return at;
}

bool account_has_role(const Kv__Account *user, const char *role)
{
	const size_t at = role_place(user, role);

	return at < user->n_roles && !strcmp(user->roles[at], role);
}

static enum error grant_role(struct store *s, struct arena *arena, const struct account *user,
			     const char *role)
{
	Kv__Account r = *user->record;

	if (strcmp(role, ROOT) && !account_find(&s->logins.roles, role))
		return ERR_NO_ROLE;
	if (account_has_role(&r, role))
		return ERR_NONE;
	r.roles = spliced(arena, r.roles, &r.n_roles, role_place(&r, role), 0, role);
	return account_grow(s, user, &r);
}

static bool take_role(struct store *s, const struct account *user, const char *role)
{
	Kv__Account r = *user->record;
	struct arena arena = { NULL };

	if (!account_has_role(&r, role))
		return false;
	r.roles = spliced(&arena, r.roles, &r.n_roles, role_place(&r, role), 1, NULL);
	account_write(s, user->label, &r);
	arena_free(&arena);
	return true;
}

/* Root on a host may also give a password to a user that was made to have none (U8). */
static enum error set_password(struct store *s, const struct account *user,
			       const Kv__LoginChange *c)
{
	Kv__Account r = *user->record;

	r.no_password &= c->action != ACTION(RESET);
	r.hash = r.no_password ? (char *)"" : c->hash;
	r.stamp = s->logins.revision + 1;
	account_write(s, user->label, &r);
	return count_change(s);
}

static enum error change_user(struct store *s, struct arena *arena, const Kv__LoginChange *c)
{
	struct account *user = account_find(&s->logins.users, c->user);
	const bool is_needed = s->logins.enabled && !strcmp(c->user, ROOT);

	if (!user)
		return ERR_NO_USER;
	switch (c->action) {
	case ACTION(USER_DELETE):
		if (is_needed)
			return ERR_MANAGEMENT;
		account_remove(s, user);
		return count_change(s);
	case ACTION(USER_GRANT):
		return grant_role(s, arena, user, c->role);
	case ACTION(USER_REVOKE):
		if (is_needed && !strcmp(c->role, ROOT))
			return ERR_MANAGEMENT;
		return take_role(s, user, c->role) ? count_change(s) : ERR_ROLE_NOT_GRANTED;
	default:
		return set_password(s, user, c);
	}
}

static enum error delete_role(struct store *s, struct account *role, const char *name)
{
	const struct account *user = NULL;

	account_remove(s, role);
	while ((user = holders_next(&s->logins.holders, name, user)))
		take_role(s, user, name);
	return count_change(s);
}

bool is_same_range(const Kv__Permission *a, const Kv__Permission *b)
{
	return !bytes_compare(bytes_of(a->key), bytes_of(b->key)) &&
	       !bytes_compare(bytes_of(a->range_end), bytes_of(b->range_end));
}

/* A right takes the place of one for the same range, or else follows those with its key. */
static enum error grant_right(struct store *s, struct arena *arena, const struct account *role,
			      const Kv__Permission *p)
{
	Kv__Account r = *role->record;
	size_t at = 0;
	bool replaces;

	while (at < r.n_rights && !is_same_range(r.rights[at], p) &&
	       bytes_compare(bytes_of(r.rights[at]->key), bytes_of(p->key)) <= 0)
		at++;
	replaces = at < r.n_rights && is_same_range(r.rights[at], p);
	r.rights = spliced(arena, r.rights, &r.n_rights, at, replaces, p);
	return account_grow(s, role, &r);
}

/* An import may have brought the same range twice, because etcd allows that. */
static enum error revoke_right(struct store *s, struct arena *arena, const struct account *role,
			       const Kv__Permission *p)
{
	const Kv__Account *old = role->record;
	Kv__Account r = *old;
	size_t i;

	r.rights = arena_allocate(arena, old->n_rights * sizeof(*r.rights));
	for (r.n_rights = 0, i = 0; i < old->n_rights; i++)
		if (!is_same_range(old->rights[i], p))
			r.rights[r.n_rights++] = old->rights[i];
	if (r.n_rights == old->n_rights)
		return ERR_RIGHT_NOT_GRANTED;
	account_write(s, role->label, &r);
	return count_change(s);
}

static enum error change_role(struct store *s, struct arena *arena, const Kv__LoginChange *c)
{
	struct account *role = account_find(&s->logins.roles, c->role);

	if (c->action == ACTION(ROLE_DELETE) && s->logins.enabled && !strcmp(c->role, ROOT))
		return ERR_MANAGEMENT;
	if (!role)
		return ERR_NO_ROLE;
	if (c->action == ACTION(ROLE_DELETE))
		return delete_role(s, role, c->role);
	return (c->action == ACTION(ROLE_GRANT) ? grant_right : revoke_right)(s, arena, role,
									      c->right);
}

enum error logins_enable(struct store *s, struct bytes secret)
{
	const struct account *root = account_find(&s->logins.users, ROOT);

	if (s->logins.enabled)
		return ERR_NONE;
	if (secret.length != SECRET_SIZE)
		return ERR_MALFORMED;
	if (!root)
		return ERR_NO_ROOT;
	if (!account_has_role(root->record, ROOT))
		return ERR_NO_ROOT_ROLE;
	s->logins.enabled = true;
	s->logins.since = s->logins.revision;
	memcpy(s->logins.secret, secret.data, SECRET_SIZE);
	logins_write(s);
	return ERR_NONE;
}

static enum error run_change(struct store *s, struct arena *arena, const Kv__LoginChange *c)
{
	Kv__Account record = KV__ACCOUNT__INIT;

	switch (c->action) {
	case ACTION(ENABLE):
		return logins_enable(s, bytes_of(c->secret));
	case ACTION(DISABLE):
		if (!s->logins.enabled)
			return ERR_NONE;
		s->logins.enabled = false;
		return count_change(s);
	case ACTION(USER_ADD):
		record.name = c->user;
		record.no_password = c->no_password;
		record.hash = c->no_password ? record.hash : c->hash;
		return account_find(&s->logins.users, c->user) ? ERR_USER_EXISTS :
		       account_add(s, LABEL_USER, record);
	case ACTION(ROLE_ADD):
		record.name = c->role;
		return account_find(&s->logins.roles, c->role) ? ERR_ROLE_EXISTS :
		       account_add(s, LABEL_ROLE, record);
	default:
		return (c->action < ACTION(ROLE_ADD) ? change_user : change_role)(s, arena, c);
	}
}

enum error login_change_apply(struct store *s, const Kv__LoginChange *c)
{
	struct arena arena = { NULL };
	enum error error;

	/* The accounts of an import go with it, so no others may depend on them. */
	if (s->state.importing && c->action != ACTION(RESET))
		return ERR_IMPORTING;
	error = run_change(s, &arena, c);
	arena_free(&arena);
	return error;
}

enum error login_change_in_vain(const Kv__LoginChange *c)
{
	switch (c->action) {
	case ACTION(ENABLE):
		return ERR_NO_ROOT;
	case ACTION(DISABLE):
	case ACTION(USER_ADD):
	case ACTION(ROLE_ADD):
		return ERR_NONE;
	default:
		return c->action < ACTION(ROLE_ADD) ? ERR_NO_USER : ERR_NO_ROLE;
	}
}

/* An empty hash stands for no password. */
bool hash_is_valid(const char *hash)
{
	return !*hash || (strlen(hash) == HASH_SIZE - 1 &&
			  !fnmatch("$2[aby]$[0123][0123456789]$*", hash, 0) &&
			  atoi(hash + 4) >= COST_MIN && atoi(hash + 4) <= COST_MAX);
}

static enum error check_name(const char *name, enum error if_empty)
{
	return !*name ? if_empty : strlen(name) > NAME_LONGEST ? ERR_NAME : ERR_NONE;
}

static bool is_valid_range(const Kv__Permission *p)
{
	const struct span span = { bytes_of(p->key), bytes_of(p->range_end) };

	return span.key.length &&
	       (!span.end.length || span_is_open(span) || bytes_compare(span.key, span.end) < 0);
}

enum error check_login_change(const Kv__LoginChange *c)
{
	if (!hash_is_valid(c->hash))
		return ERR_HASH;
	switch (c->action) {
	case ACTION(USER_ADD):
		return check_name(c->user, ERR_USER_EMPTY);
	case ACTION(ROLE_ADD):
		return check_name(c->role, ERR_ROLE_EMPTY);
	case ACTION(ROLE_GRANT):
		return !c->right ? ERR_NO_RIGHT_GIVEN : is_valid_range(c->right) ? ERR_NONE :
		       ERR_MANAGEMENT;
	case ACTION(ROLE_REVOKE):
		return c->right ? ERR_NONE : ERR_NO_RIGHT_GIVEN;
	default:
		return (unsigned int)c->action > ACTION(ROLE_REVOKE) ? ERR_MALFORMED : ERR_NONE;
	}
}

static enum error import_user(struct store *s, const Kv__Account *user)
{
	size_t i;

	if (user->n_rights || (user->no_password && *user->hash))
		return ERR_BAD_IMPORT;
	for (i = 0; i < user->n_roles; i++) {
		if (i && strcmp(user->roles[i - 1], user->roles[i]) >= 0)
			return ERR_BAD_IMPORT;
		if (strcmp(user->roles[i], ROOT) && !account_find(&s->logins.roles, user->roles[i]))
			return ERR_NO_ROLE;
	}
	return hash_is_valid(user->hash) ? account_add(s, LABEL_USER, *user) : ERR_HASH;
}

enum error accounts_import(struct store *s, const Kv__Import *step)
{
	enum error error = ERR_NONE;
	const Kv__Account *a;
	size_t i;

	for (i = 0; !error && i < step->n_roles; i++) {
		a = step->roles[i];
		error = a->n_roles || *a->hash ? ERR_BAD_IMPORT :
			check_name(a->name, ERR_ROLE_EMPTY);
		if (!error && !account_find(&s->logins.roles, a->name))
			error = account_add(s, LABEL_ROLE, *a);
	}
	for (i = 0; !error && i < step->n_users; i++) {
		a = step->users[i];
		error = check_name(a->name, ERR_USER_EMPTY);
		if (!error && !account_find(&s->logins.users, a->name))
			error = import_user(s, a);
	}
	return error;
}

static void drop_imported(struct store *s, const struct tree *accounts)
{
	const struct node *n, *next;

	for (n = accounts->first; n; n = next) {
		next = n->next;
		if (account_of(n)->record->import != s->state.importing)
			continue;
		account_remove(s, account_of(n));
		count_change(s);
	}
}

void accounts_drop_imported(struct store *s)
{
	if (!s->state.importing)
		return;
	drop_imported(s, &s->logins.users);
	drop_imported(s, &s->logins.roles);
}

/* Each step has one account, which may fill it. */
void accounts_export(const struct store *s, void (*step)(Kv__Import *step, void *data), void *data)
{
	const struct tree *trees[] = { &s->logins.roles, &s->logins.users };
	const struct node *n;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(trees); i++)
		for (n = trees[i]->first; n; n = n->next) {
			Kv__Account record = *account_of(n)->record, *list = &record;
			Kv__Import add = KV__IMPORT__INIT;

			record.stamp = 0;
			record.import = 0;
			add.step = KV__IMPORT__STEP__ADD;
			add.roles = &list;
			add.users = &list;
			add.n_roles = trees[i] == &s->logins.roles;
			add.n_users = !add.n_roles;
			step(&add, data);
		}
}
