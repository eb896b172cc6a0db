// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the reader of etcd's snapshots. The input is a database, which is read without and with a
 * checksum. The fuzzer corrects those of the two meta pages, unless the first byte is 0xff.
 */
#include <sodium.h>

#include "admin/etcd_file.h"
#include "fuzz.h"
#include "store/backup.h"

enum { META_MAGIC = 16, META_PAGE_SIZE = 24, META_SUM = 72, META_SIZE = 80 };

static void correct_meta(uint8_t *meta)
{
	uint64_t sum = 0xcbf29ce484222325;
	size_t at;

	for (at = META_MAGIC; at < META_SUM; at++)
		sum = (sum ^ meta[at]) * 0x100000001b3;
	sum = htole64(sum);
	memcpy(meta + META_SUM, &sum, sizeof(sum));
}

/* The store must take each key of a file that has passed. */
static void check_keys(const struct etcd_file *f)
{
	struct arena arena = { NULL };
	struct bytes last = { NULL };
	const Kv__KeyValue *kv;
	const struct node *n;
	enum error error;

	for (n = f->keys.first; n; n = n->next) {
		kv = wire_unpack(&arena, &kv__key_value__descriptor,
				 container_of(n, struct etcd_key, node)->encoded, &error);
		fuzz_check(kv && import_key_is_valid(kv, f->revision));
		fuzz_check(bytes_compare(last, bytes_of(kv->key)) < 0);
		last = bytes_of(kv->key);
	}
	arena_free(&arena);
}

static void read_file(struct bytes file)
{
	struct etcd_file f;

	if (!etcd_file_read(&f, file))
		check_keys(&f);
	etcd_file_free(&f);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const size_t length = roundup(size, BACKUP_BLOCK), all = length + crypto_hash_sha256_BYTES;
	uint8_t *file = memcpy(allocate(all), data, size);
	uint32_t page;

	if (length && *file != 0xff) {
		correct_meta(file);
		memcpy(&page, file + META_PAGE_SIZE, sizeof(page));
		if (le32toh(page) <= length - META_SIZE)
			correct_meta(file + le32toh(page));
	}
	crypto_hash_sha256(file + length, file, length);
	fuzz_check(etcd_file_check_sum((struct bytes){ file, all }) == SUM_RIGHT);
	read_file((struct bytes){ file, length });
	read_file((struct bytes){ file, all });
	free(file);
	return 0;
}
