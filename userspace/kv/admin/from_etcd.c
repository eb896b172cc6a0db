// SPDX-License-Identifier: GPL-2.0
/* Checking and loading a file that etcd has saved. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "client.h"
#include "etcd_file.h"
#include "store/backup.h"

#define NO_SUM	"does not end with the checksum that \"etcdctl snapshot save\" adds"

/* etcd locks its database. The mapping and this lock last until this process ends. */
static struct bytes map_file(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct stat file;
	void *data;

	if (fd < 0 || fstat(fd, &file))
		die(EXIT_FAILED, "cannot read %s: %m", path);
	if (flock(fd, LOCK_SH | LOCK_NB) && errno == EWOULDBLOCK)
		die(EXIT_REFUSED, "etcd uses %s: stop it, or run \"etcdctl snapshot save\"", path);
	data = mmap(NULL, (size_t)MIN(file.st_size, SSIZE_MAX), PROT_READ, MAP_PRIVATE, fd, 0);
	if (data == MAP_FAILED)
		die(EXIT_FAILED, "cannot map %s: %m", path);
	return (struct bytes){ data, (size_t)file.st_size };
}

static void read_database(struct etcd_file *f, const char *path, bool skips_hash)
{
	const struct bytes bytes = map_file(path);
	const enum etcd_sum sum = etcd_file_check_sum(bytes);
	const char *why;

	if (!skips_hash && sum == SUM_WRONG)
		die(EXIT_FAILED, "%s is damaged: its checksum is wrong", path);
	if (!skips_hash && sum == SUM_MISSING && bytes.length % BACKUP_BLOCK)
		die(EXIT_FAILED, "%s is damaged: it " NO_SUM, path);
	why = etcd_file_read(f, bytes);
	if (why && (sum == SUM_RIGHT || f->is_unsupported))
		die(EXIT_FAILED, "cannot import %s: %s", path, why);
	if (why)
		die(EXIT_FAILED, "%s is damaged, or no database of etcd: %s", path, why);
	if (!skips_hash && sum == SUM_MISSING)
		die(EXIT_FAILED, "%s " NO_SUM ": if it is a member/snap/db, add --skip-hash-check",
		    path);
	if (sum == SUM_MISSING)
		say("warning: %s may lack the last writes, which etcd had only in its log or on other members",
		    path);
	if (sum == SUM_WRONG)
		say("warning: the checksum of %s is wrong, so keys and values may be wrong", path);
}

static void read_file(struct etcd_file *f, const struct source_file *file)
{
	const struct etcd_key *k;
	const struct node *n;

	read_database(f, file->path, file->skips_hash);
	for (n = f->keys.first; n; n = n->next) {
		k = container_of(n, struct etcd_key, node);
		if (k->encoded.length > IMPORT_KEY_MAX)
			die(EXIT_REFUSED,
			    "cannot import the key %s: it has more than 2 MiB with its value; restore the file in etcd, and delete the key",
			    quoted(k->name));
	}
}

void admin_check_etcd(const struct source_file *file)
{
	struct etcd_file f;

	read_file(&f, file);
	print_counts(&(struct counts){
		.revision = f.revision, .keys = (int64_t)f.keys.count, .logins = f.logins,
		.leases = f.leases.length / sizeof(Kv__Grant),
		.users = f.users.length / sizeof(Kv__Account),
		.roles = f.roles.length / sizeof(Kv__Account),
	});
	etcd_file_free(&f);
}

/* U7: etcd keeps a hash of the empty password too, with which anybody could log in. */
static void drop_empty_passwords(struct buffer *users)
{
	char hash[HASH_SIZE];
	Kv__Account *user;
	size_t at;

	for (at = 0; at < users->length; at += sizeof(*user)) {
		user = (void *)(users->data + at);
		if (*user->hash && password_hash("", user->hash, hash) && !strcmp(hash, user->hash))
			user->hash = (char *)"";
	}
}

static void send_accounts(struct import *i, const struct buffer *list, bool are_users)
{
	size_t at;

	for (at = 0; at < list->length; at += sizeof(Kv__Account))
		send_account(i, (void *)(list->data + at), are_users);
}

static int id_compare(const void *a, const void *b)
{
	return number_compare(*(const int64_t *)a, *(const int64_t *)b);
}

/* This counts as store/import.c does, which also makes a lease that only a key names. */
static int64_t quota_needed(const struct etcd_file *f)
{
	const Kv__Grant *grants = (const void *)f->leases.data;
	size_t count = f->leases.length / sizeof(*grants), i;
	int64_t *leases = allocate((count + f->keys.count + 1) * sizeof(*leases));
	const struct etcd_key *k;
	const struct node *n;
	int64_t bytes = 0;

	for (i = 0; i < count; i++)
		leases[i] = grants[i].id;
	for (n = f->keys.first; n; n = n->next) {
		k = container_of(n, struct etcd_key, node);
		bytes += RECORD_COST + (int64_t)k->encoded.length;
		if (k->lease)
			leases[count++] = k->lease;
	}
	qsort(leases, count, sizeof(*leases), id_compare);
	for (i = 0; i < count; i++)
		if (!i || leases[i] != leases[i - 1])
			bytes += RECORD_COST;
	free(leases);
	return bytes;
}

void admin_restore_etcd(const struct source_file *file, const struct endpoint *to)
{
	struct import i = { .id = random_id() };
	const Kv__Grant *lease;
	const struct node *n;
	struct etcd_file f;
	size_t at;

	read_file(&f, file);
	drop_empty_passwords(&f.users);
	i.keys = (int64_t)f.keys.count;
	i.quota_needed = quota_needed(&f);
	i.logins = f.logins;
	import_begin_file(&i, to, f.revision, NULL);
	send_accounts(&i, &f.roles, false);
	send_accounts(&i, &f.users, true);
	for (at = 0; at < f.leases.length; at += sizeof(*lease)) {
		lease = (void *)(f.leases.data + at);
		import_add_lease(&i, lease->id, lease->ttl);
	}
	for (n = f.keys.first; n; n = n->next)
		import_add_key(&i, container_of(n, struct etcd_key, node)->encoded);
	import_end(&i);
	etcd_file_free(&f);
}
