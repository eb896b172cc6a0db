// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the parser of backups. The input is a backup file. Unless its last byte is 0xff, the
 * fuzzer corrects the length of the group file and all checksums, so that the parser gets past
 * them. All parts of a backup that is accepted are then read, as a restore does.
 */
#include <endian.h>
#include <string.h>
#include <sys/param.h>

#include "backup/file.h"
#include "scratch.h"

#define MAGIC_LENGTH	(sizeof(BACKUP_MAGIC) - 1)

static void put_sum(uint8_t *to, const uint8_t *bytes, size_t length)
{
	crypto_generichash(to, SNAPSHOT_SUM, bytes, length, NULL, 0);
}

/* An input is too short for a second block. */
static void correct_snapshot(uint8_t *bytes, size_t size)
{
	size_t body = size - sizeof(struct snapshot_trailer);

	if (size < sizeof(struct snapshot_trailer))
		return;
	if (body > SNAPSHOT_SUM) {
		body -= SNAPSHOT_SUM;
		put_sum(bytes + body, bytes, body);
	}
	put_sum(bytes + size - SNAPSHOT_SUM, bytes + body, size - body - SNAPSHOT_SUM);
}

static void correct_backup(uint8_t *bytes, size_t size)
{
	struct backup_trailer t;
	size_t at = MAGIC_LENGTH, end, length;
	int part;

	if (size < at + sizeof(t) + SNAPSHOT_SUM || bytes[size - 1] == 0xff)
		return;
	end = size - SNAPSHOT_SUM - sizeof(t);
	memcpy(&t, bytes + end, sizeof(t));
	for (part = 0; part < BACKUP_GROUP; part++, at += length) {
		length = MIN(be64toh(t.length[part]), end - at);
		if (part != BACKUP_ENTRIES)
			correct_snapshot(bytes + at, length);
	}
	t.length[BACKUP_GROUP] = htobe64(end - at);
	memcpy(bytes + end, &t, sizeof(t));
	put_sum(bytes + size - SNAPSHOT_SUM, bytes, size - SNAPSHOT_SUM);
}

static int count_entry(const struct paxosnl_entry *entry, void *count)
{
	fuzz_check(entry->instance > entry->previous && entry->length <= PAXOS_VALUE_MAX);
	++*(uint64_t *)count;
	return EXIT_DONE;
}

static int count_state(FILE *state, void *count)
{
	while (getc(state) != EOF)
		++*(uint64_t *)count;
	return 0;
}

static void read_snapshot(struct snapshot *s)
{
	struct paxosnl_sessions *table;
	struct label label;
	uint64_t count = 0;

	if (!s->base)
		return;
	fuzz_check(!paxosnl_sessions_open(&table, 1));
	/* The records may be invalid although their checksums are right. */
	(void)snapshot_read_sessions(s, table);
	paxosnl_sessions_close(table);
	(void)snapshot_read_label(s, &label);
	fuzz_check(!s->has_state || (!snapshot_read_state(s, count_state, &count) &&
				     count == s->state));
}

static void read_backup(struct backup *b)
{
	uint64_t count = 0;
	struct print p;

	fuzz_check(!backup_each(b, count_entry, &count) && count == b->entries);
	read_snapshot(&b->sessions);
	read_snapshot(&b->snapshot);
	print_init(&p, stderr, true, false);
	backup_print(&p, b);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t *bytes = memcpy(malloc(size + 1), data, size);
	static struct backup b;
	int rc;

	scratch_begin();
	correct_backup(bytes, size);
	rc = backup_open(&b, scratch_file("backup", bytes, size), "backup");
	fuzz_check(rc == EXIT_DONE || rc == EXIT_REFUSED);
	if (!rc)
		read_backup(&b);
	backup_close(&b);
	free(bytes);
	return 0;
}
