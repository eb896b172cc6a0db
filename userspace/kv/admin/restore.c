// SPDX-License-Identifier: GPL-2.0
/* Checking and loading a file from "etcdctl snapshot save". */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "client.h"
#include "store/backup.h"

struct reader {
	const char *path;
	FILE *file;
	crypto_hash_sha256_state sum;
	uint64_t offset;
	struct buffer bytes, last_key;
	struct settings set;
	struct counts has;
};

static __noreturn void give_up(const struct reader *r, const char *why)
{
	die(EXIT_FAILED, "%s is damaged: %s, near byte %" PRIu64, r->path, why, r->offset);
}

static const uint8_t *take(struct reader *r, size_t length)
{
	uint8_t *to = buffer_reserve(&r->bytes, length);

	if (fread(to, 1, length, r->file) != length) {
		if (ferror(r->file))
			die(EXIT_FAILED, "cannot read %s: %m", r->path);
		give_up(r, "it ends too early");
	}
	crypto_hash_sha256_update(&r->sum, to, length);
	r->offset += length;
	return to;
}

static void reader_open(struct reader *r, const char *path)
{
	uint8_t head[BACKUP_AT_QUOTA] = { 0 };

	*r = (struct reader){ path, fopen(path, "re") };
	if (!r->file || (!fread(head, sizeof(head), 1, r->file) && ferror(r->file)))
		die(EXIT_FAILED, "cannot read %s: %m", path);
	if (number_get(head + BACKUP_AT_VERSION, 4) > BACKUP_VERSION)
		die(EXIT_FAILED, "%s is of a later release: upgrade paxos-kv", path);
}

static void reader_close(struct reader *r)
{
	fclose(r->file);
	buffer_free(&r->bytes);
	buffer_free(&r->last_key);
}

static void read_head(struct reader *r)
{
	const uint8_t *head;

	if (fseek(r->file, 0, SEEK_SET))
		die(EXIT_FAILED, "cannot read %s: %m", r->path);
	r->offset = 0;
	crypto_hash_sha256_init(&r->sum);
	head = take(r, BACKUP_HEAD);
	r->set.quota = (int64_t)number_get(head + BACKUP_AT_QUOTA, 8);
	r->set.history = (int64_t)number_get(head + BACKUP_AT_HISTORY, 8);
	if (r->set.quota < QUOTA_MIN || r->set.quota > QUOTA_MAX || r->set.history < 0)
		give_up(r, "its settings are not valid");
}

static void read_tail(struct reader *r)
{
	uint8_t sum[crypto_hash_sha256_BYTES];

	take(r, (size_t)(-r->offset % BACKUP_BLOCK));
	crypto_hash_sha256_final(&r->sum, sum);
	crypto_hash_sha256_init(&r->sum);
	if (memcmp(sum, take(r, sizeof(sum)), sizeof(sum)))
		give_up(r, "its checksum is wrong");
	if (fgetc(r->file) != EOF)
		give_up(r, "it has bytes after its end");
}

static Kv__Import *read_step(struct reader *r, struct arena *arena)
{
	const size_t length = (size_t)number_get(take(r, BACKUP_LENGTH), BACKUP_LENGTH);
	Kv__Import *step = NULL;
	enum error error;

	arena_free(arena);
	if (length <= MESSAGE_MAX)
		step = wire_unpack(arena, &kv__import__descriptor,
				   (struct bytes){ take(r, length), length }, &error);
	if (!step)
		give_up(r, "a record is malformed");
	return step;
}

static void count_step(Kv__Import *step, void *reader)
{
	struct reader *r = reader;
	size_t i;

	for (i = 0; i < step->n_kvs; i++) {
		if (!import_key_is_valid(step->kvs[i], r->has.revision) ||
		    bytes_compare(bytes_of(step->kvs[i]->key), buffer_bytes(&r->last_key)) <= 0)
			give_up(r, "a key is not valid or out of order");
		buffer_set(&r->last_key, bytes_of(step->kvs[i]->key));
	}
	r->has.keys += (int64_t)step->n_kvs;
	r->has.leases += step->n_leases;
	r->has.users += step->n_users;
	r->has.roles += step->n_roles;
}

/* Calls @add with each step between the first and the last. */
static void read_all(struct reader *r, void (*add)(Kv__Import *step, void *data), void *data)
{
	struct arena arena = { NULL };
	Kv__Import *step;

	read_head(r);
	step = read_step(r, &arena);
	if (step->step != KV__IMPORT__STEP__BEGIN || step->revision < 1)
		give_up(r, "it has no revision");
	r->has.revision = step->revision;
	r->set.short_revisions = step->short_revisions;
	while ((step = read_step(r, &arena))->step == KV__IMPORT__STEP__ADD)
		add(step, data);
	if (step->step != KV__IMPORT__STEP__END || step->count != r->has.keys)
		give_up(r, "keys are missing");
	r->has.logins = step->logins;
	arena_free(&arena);
	read_tail(r);
}

void print_counts(const struct counts *c)
{
	printf("revision %" PRId64 "\nkeys %" PRId64 "\nleases %zu\n", c->revision, c->keys,
	       c->leases);
	printf("users %zu\nroles %zu\nlogins %s\n", c->users, c->roles, c->logins ? "on" : "off");
}

void admin_check(const struct source_file *file)
{
	const enum file_kind kind = file_identify("--check", file);
	struct reader r;

	if (kind == FILE_OF_ETCD)
		return admin_check_etcd(file);
	if (kind == FILE_STORE)
		die(EXIT_FAILED,
		    "%s is no file from \"etcdctl snapshot save\": only --import checks a store.mdb",
		    file->path);
	reader_open(&r, file->path);
	read_all(&r, count_step, &r);
	print_counts(&r.has);
	printf("quota %" PRId64 "\nhistory %" PRId64 "\n", r.set.quota, r.set.history);
	if (r.set.short_revisions)
		printf("revisions short\n");
	reader_close(&r);
}

static void load_step(Kv__Import *step, void *import)
{
	size_t n;

	for (n = 0; n < step->n_kvs; n++)
		import_warn_if_long(import, step->kvs[n]);
	if (step->n_users + step->n_roles == 1)
		import_account(step, import);
	else
		send_step(import, step);
}

/* The file is read twice, so that a damaged one leaves the store as it is. */
void admin_restore(const char *path, const struct endpoint *to)
{
	struct import i = { .id = random_id() };
	struct reader r;

	reader_open(&r, path);
	read_all(&r, count_step, &r);
	i.keys = r.has.keys;
	i.leases = r.has.leases;
	i.logins = r.has.logins;
	import_begin_file(&i, to, r.has.revision, &r.set);
	read_all(&r, load_step, &i);
	import_end(&i);
	reader_close(&r);
}
