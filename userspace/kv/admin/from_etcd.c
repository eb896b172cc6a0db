// SPDX-License-Identifier: GPL-2.0
/* Checking and loading a file that etcd has saved. */
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "bolt.h"
#include "client.h"
#include "etcd_file.h"

bool is_etcd_file(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint8_t head[32];
	const ssize_t length = fd < 0 ? -1 : pread(fd, head, sizeof(head), 0);

	if (length < 0)
		die(EXIT_FAILED, "cannot read %s: %m", path);
	close(fd);
	return bolt_has_magic((struct bytes){ head, (size_t)length });
}

/* The mapping lasts until this process ends. */
static struct bytes map_file(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct stat file;
	void *data;

	if (fd < 0 || fstat(fd, &file))
		die(EXIT_FAILED, "cannot read %s: %m", path);
	data = mmap(NULL, (size_t)MIN(file.st_size, SSIZE_MAX), PROT_READ, MAP_PRIVATE, fd, 0);
	if (data == MAP_FAILED)
		die(EXIT_FAILED, "cannot map %s: %m", path);
	close(fd);
	return (struct bytes){ data, (size_t)file.st_size };
}

static void read_file(struct etcd_file *f, const char *path)
{
	const char *why = etcd_file_read(f, map_file(path));
	const struct etcd_key *k;
	const struct node *n;

	if (why)
		die(EXIT_FAILED, "%s is damaged, or no snapshot of etcd 3.4 or 3.5: %s", path, why);
	for (n = f->keys.first; n; n = n->next) {
		k = container_of(n, struct etcd_key, node);
		if (k->encoded.length > IMPORT_KEY_MAX)
			die(EXIT_REFUSED,
			    "cannot import the key %s: it has more than 2 MiB with its value; restore the file in etcd, and delete the key",
			    quoted(k->name));
	}
}

void admin_check_etcd(const char *path)
{
	struct etcd_file f;

	read_file(&f, path);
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

void admin_restore_etcd(const char *path, const struct endpoint *to)
{
	struct import i = { .id = random_id() };
	const Kv__Grant *lease;
	const struct node *n;
	struct etcd_file f;
	size_t at;

	read_file(&f, path);
	drop_empty_passwords(&f.users);
	i.keys = (int64_t)f.keys.count;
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
