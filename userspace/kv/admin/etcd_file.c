// SPDX-License-Identifier: GPL-2.0
/* Reading etcd's database. "etcdctl snapshot save" adds a SHA-256, which member/snap/db lacks. */
#include <sodium.h>
#include <stdlib.h>

#include "bolt.h"
#include "etcd_file.h"
#include "store/backup.h"

#define REVISION_SIZE	17	/* the revision, "_", and the number of the change */
#define TOMBSTONE	't'	/* follows the revision of a deletion */
#define BAD_ACCOUNT	"a user or a role is malformed, or beyond the limits of paxos-kv"

static int name_compare(const void *name, const struct node *n)
{
	return bytes_compare(*(const struct bytes *)name,
			     container_of(n, struct etcd_key, node)->name);
}

static bool note_revision(struct etcd_file *f, struct bytes b)
{
	if (b.length < REVISION_SIZE || b.data[8] != '_' || number_get(b.data, 8) > INT64_MAX / 4)
		return false;
	f->revision = MAX(f->revision, (int64_t)number_get(b.data, 8));
	return true;
}

static const char *unsupported(struct etcd_file *f, const char *why)
{
	f->is_unsupported = true;
	return why;
}

/* etcd lists its changes in server/storage/schema: 3.6 adds "storageVersion", and 3.7 nothing. */
static const char *read_version(struct bytes key, struct bytes value, void *file)
{
	static const char *const known[] = { "3.4.0", "3.5.0", "3.6.0", "3.7.0" };
	size_t i;

	if (!bytes_are(key, "clusterVersion") && !bytes_are(key, "storageVersion"))
		return NULL;
	for (i = 0; i < ARRAY_SIZE(known); i++)
		if (bytes_are(value, known[i]))
			return NULL;
	return unsupported(file, "it is of another release than etcd 3.4 to 3.7; restore it there, and import from the URL");
}

/* A compaction may have removed the deletion that made the last revision. */
static const char *read_meta(struct bytes key, struct bytes value, void *file)
{
	if (bytes_are(key, "finishedCompactRev") || bytes_are(key, "scheduledCompactRev"))
		return note_revision(file, value) ? NULL : "its compacted revision is not valid";
	return read_version(key, value, file);
}

static void forget_key(struct etcd_file *f, struct node *n)
{
	struct etcd_key *k = container_of(n, struct etcd_key, node);

	tree_remove(&f->keys, &k->name);
	free(k);
}

static bool put_is_valid(struct bytes encoded, int64_t revision)
{
	struct arena arena = { NULL };
	enum error error;
	const Kv__KeyValue *kv = wire_unpack(&arena, &kv__key_value__descriptor, encoded, &error);
	const bool valid = kv && kv->mod_revision == revision && import_key_is_valid(kv, revision);

	arena_free(&arena);
	return valid;
}

static const char *read_change(struct bytes key, struct bytes value, void *file)
{
	const bool deletes = key.length > REVISION_SIZE && key.data[REVISION_SIZE] == TOMBSTONE;
	struct bytes name = { NULL }, rest = value;
	struct etcd_file *f = file;
	struct etcd_key *k;
	struct field field;
	struct node *old;
	int64_t lease = 0;

	if (key.length - deletes != REVISION_SIZE || !note_revision(f, key))
		return "a revision is not valid";
	/* A restore with --bump-revision leaves an empty change. */
	if (!value.length)
		return NULL;
	while (wire_next(&rest, &field))
		if (field.id == F_KV_KEY)
			name = field.bytes;
		else if (field.id == F_KV_LEASE)
			lease = (int64_t)field.number;
	if (rest.length || !name.length ||
	    (!deletes && !put_is_valid(value, (int64_t)number_get(key.data, 8))))
		return "a key is not valid";
	old = tree_find(&f->keys, &name);
	if (old)
		forget_key(f, old);
	if (!deletes) {
		k = allocate(sizeof(*k));
		k->name = name;
		k->encoded = value;
		k->lease = lease;
		tree_insert(&f->keys, &name, &k->node);
	}
	return NULL;
}

static void *unpack(struct etcd_file *f, const ProtobufCMessageDescriptor *type, struct bytes b)
{
	enum error error;

	return wire_unpack(&f->arena, type, b, &error);
}

static const char *read_lease(struct bytes key, struct bytes value, void *file)
{
	const Kv__EtcdLease *l = unpack(file, &kv__etcd_lease__descriptor, value);
	Kv__Grant grant = KV__GRANT__INIT;
	struct etcd_file *f = file;

	if (!l || !l->id || l->ttl > TTL_MAX || key.length != 8 ||
	    number_get(key.data, 8) != (uint64_t)l->id)
		return "a lease is not valid";
	grant.id = l->id;
	grant.ttl = l->ttl;
	buffer_add(&f->leases, &grant, sizeof(grant));
	return NULL;
}

/* A zero byte would cut the name short, and so make it that of another account. */
static const char *add_account(struct etcd_file *f, struct buffer *list, struct bytes key,
			       const Kv__Account *a)
{
	Kv__Account stored = *a;

	stored.stamp = UINT64_MAX;
	stored.import = UINT64_MAX;
	if (!bytes_are(key, a->name) || key.length > NAME_LONGEST ||
	    !account_fits(&stored, &f->accounts_cost))
		return unsupported(f, BAD_ACCOUNT);
	buffer_add(list, a, sizeof(*a));
	return NULL;
}

static int account_compare(const void *name, const void *account)
{
	return strcmp(name, ((const Kv__Account *)account)->name);
}

static const Kv__Account *find_account(const struct buffer *list, const char *name)
{
	return !list->length ? NULL : bsearch(name, list->data, list->length / sizeof(Kv__Account),
					      sizeof(Kv__Account), account_compare);
}

static const char *read_role(struct bytes key, struct bytes value, void *file)
{
	const Kv__EtcdRole *r = unpack(file, &kv__etcd_role__descriptor, value);
	Kv__Account role = KV__ACCOUNT__INIT;
	struct etcd_file *f = file;

	if (!r)
		return unsupported(f, BAD_ACCOUNT);
	role.name = r->name;
	role.rights = r->rights;
	role.n_rights = r->n_rights;
	return add_account(f, &f->roles, key, &role);
}

static const char *read_user(struct bytes key, struct bytes value, void *file)
{
	const Kv__EtcdUser *u = unpack(file, &kv__etcd_user__descriptor, value);
	Kv__Account user = KV__ACCOUNT__INIT;
	struct etcd_file *f = file;
	size_t i;

	if (!u)
		return unsupported(f, BAD_ACCOUNT);
	for (i = 0; i < u->n_roles; i++)
		if ((i && strcmp(u->roles[i - 1], u->roles[i]) >= 0) ||
		    (strcmp(u->roles[i], ROOT) && !find_account(&f->roles, u->roles[i])))
			return unsupported(f, BAD_ACCOUNT);
	user.name = u->name;
	user.roles = u->roles;
	user.n_roles = u->n_roles;
	user.no_password = u->options && u->options->no_password;
	/* If the hash costs too much, the import says that the user needs a new password. */
	if (!user.no_password && hash_is_valid(u->hash))
		user.hash = u->hash;
	return add_account(f, &f->users, key, &user);
}

static const char *read_logins(struct bytes key, struct bytes value, void *file)
{
	struct etcd_file *f = file;
	const Kv__Account *root = find_account(&f->users, ROOT);

	if (!bytes_are(key, "authEnabled"))
		return NULL;
	if (value.length != 1 || *value.data > 1)
		return "it does not say whether logins are on";
	f->logins = *value.data;
	return !f->logins || (root && account_has_role(root, ROOT)) ? NULL : "root is missing";
}

static bool has_sum(struct bytes bytes)
{
	return bytes.length % BACKUP_BLOCK == crypto_hash_sha256_BYTES;
}

enum etcd_sum etcd_file_check_sum(struct bytes bytes)
{
	uint8_t sum[crypto_hash_sha256_BYTES];

	if (!has_sum(bytes))
		return SUM_MISSING;
	bytes.length -= sizeof(sum);
	crypto_hash_sha256(sum, bytes.data, bytes.length);
	return memcmp(sum, bytes.data + bytes.length, sizeof(sum)) ? SUM_WRONG : SUM_RIGHT;
}

const char *etcd_file_read(struct etcd_file *f, struct bytes bytes)
{
	static const struct {
		const char *name;
		bolt_cb read;
	} buckets[] = {
		{ "cluster", read_version }, { "meta", read_meta }, { "key", read_change },
		{ "lease", read_lease }, { "authRoles", read_role }, { "authUsers", read_user },
		{ "auth", read_logins },
	};
	const bool is_raw = !has_sum(bytes);
	struct bolt bolt;
	const char *why;
	size_t i;

	*f = (struct etcd_file){ .revision = 1, .keys.compare = name_compare };
	if (!is_raw)
		bytes.length -= crypto_hash_sha256_BYTES;
	why = bolt_open(&bolt, bytes, is_raw);
	for (i = 0; !why && i < ARRAY_SIZE(buckets); i++)
		why = bolt_walk(&bolt, buckets[i].name, buckets[i].read, f);
	return why;
}

void etcd_file_free(struct etcd_file *f)
{
	while (f->keys.first)
		forget_key(f, f->keys.first);
	buffer_free(&f->leases);
	buffer_free(&f->roles);
	buffer_free(&f->users);
	arena_free(&f->arena);
}
