// SPDX-License-Identifier: GPL-2.0
/* Reads and verifies a backup file. This needs no module. */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "file.h"
#include "util/progress.h"
#include "util/secret.h"
#include "state/chain.h"
#include "types/digest.h"

#define MAGIC_LENGTH	(sizeof(BACKUP_MAGIC) - 1)
#define GROUP_MAX	65536	/* bytes of the group file */

/**
 * struct replay - the running hash of the entries, computed as the kernel does
 * @b: the backup
 * @instance: instance of the last entry, without the jumps of recoveries
 * @hash: running hash at @instance
 */
struct replay {
	struct backup *b;
	uint64_t instance;
	uint64_t hash;
};

int backup_damaged(const struct backup *b, const char *how)
{
	fail("backup \"%s\" is damaged: %s", b->path, how);
	return EXIT_REFUSED;
}

static int backup_read(struct backup *b, void *bytes, size_t length)
{
	if (fread(bytes, 1, length, b->file) == length)
		return EXIT_DONE;
	if (ferror(b->file))
		return fail("cannot read \"%s\": %s", b->path, strerror(errno));
	return backup_damaged(b, "it is too short");
}

static uint64_t backup_offset(const struct backup *b, enum backup_part part)
{
	uint64_t at = MAGIC_LENGTH;

	while (part--)
		at += be64toh(b->trailer.length[part]);
	return at;
}

/* Get the version that the eight bytes @magic name, 0 = none that this release reads. */
unsigned int backup_version(const char *magic)
{
	return !memcmp(magic, BACKUP_MAGIC, MAGIC_LENGTH) ? 1 :
	       !memcmp(magic, BACKUP_MAGIC_2, MAGIC_LENGTH) ? 2 : 0;
}

/* The checksum comes first, so that a flipped bit in the version is reported as damage. */
[[nodiscard]] static int backup_check_sum(struct backup *b, uint64_t size)
{
	uint8_t bytes[65536], sum[SNAPSHOT_SUM];
	crypto_generichash_state hash;
	char magic[MAGIC_LENGTH];
	uint64_t at, n;
	int rc = EXIT_DONE;

	if (size < sizeof(magic) + sizeof(sum) || !fread(magic, sizeof(magic), 1, b->file) ||
	    memcmp(magic, BACKUP_MAGIC, sizeof(magic) - 1)) {
		fail("\"%s\" is no backup: expected a file from \"paxosctl backup save\"", b->path);
		return EXIT_REFUSED;
	}
	if (fseek(b->file, 0, SEEK_SET))
		return fail("cannot read \"%s\": %s", b->path, strerror(errno));
	crypto_generichash_init(&hash, NULL, 0, sizeof(sum));
	for (at = 0; at < size - sizeof(sum) && !rc; at += n) {
		progress_show("verifying the backup", at, size, PROGRESS_BYTES);
		n = min(sizeof(bytes), size - sizeof(sum) - at);
		rc = backup_read(b, bytes, n);
		crypto_generichash_update(&hash, bytes, n);
	}
	crypto_generichash_final(&hash, sum, sizeof(sum));
	rc = rc ? : backup_read(b, bytes, sizeof(sum));
	if (!rc && memcmp(bytes, sum, sizeof(sum)))
		rc = backup_damaged(b, "its checksum is wrong, or its end is missing");
	if (rc || backup_version(magic))
		return rc;
	fail("\"%s\" " SNAPSHOT_IS_LATER, b->path, (unsigned int)(magic[sizeof(magic) - 1] - '0'),
	     BACKUP_VERSION);
	return EXIT_REFUSED;
}

/* Returns 0, -ENODATA if there is none, -EPROTONOSUPPORT for unknown flags, or another errno. */
static int backup_find_trailer(struct backup *b, uint64_t size)
{
	const struct backup_trailer *t = &b->trailer;
	const uint64_t at = size - SNAPSHOT_SUM - sizeof(*t);
	char magic[MAGIC_LENGTH];
	bool valid = true;
	int i;

	if (at >= size)
		return -ENODATA;
	if (fseeko(b->file, (off_t)at, SEEK_SET) || !fread(&b->trailer, sizeof(*t), 1, b->file) ||
	    fseeko(b->file, 0, SEEK_SET) || !fread(magic, sizeof(magic), 1, b->file))
		return -EIO;
	for (i = 0; i < BACKUP_PARTS; i++)
		valid &= be64toh(t->length[i]) < size;
	b->kept.offset = backup_offset(b, BACKUP_PARTS);
	b->kept.end = at;
	valid &= backup_version(magic) == 2 ? b->kept.offset < at : b->kept.offset == at;
	if (!valid || be64toh(t->length[BACKUP_GROUP]) > GROUP_MAX)
		return -ENODATA;
	b->end.base = &t->base;
	b->end.instance = be64toh(t->instance);
	b->start.instance = be64toh(t->start);
	b->start.base = b->start.instance ? &t->start_base : NULL;
	b->time = be64toh(t->time);
	b->flags = be64toh(t->flags);
	return b->flags & ~(uint64_t)(BACKUP_STALE | BACKUP_APPLICATION) ? -EPROTONOSUPPORT : 0;
}

static int backup_open_part(struct backup *b, enum backup_part part, struct snapshot *s)
{
	return snapshot_open_part(s, fcntl(fileno(b->file), F_DUPFD_CLOEXEC, 0),
				  backup_offset(b, part), be64toh(b->trailer.length[part]));
}

/*
 * Read only the trailer and the index of the snapshot, and print nothing. Returns 0 or a negative
 * errno, see backup_find_trailer(). Always close @b afterwards.
 */
int backup_peek(struct backup *b, const char *path)
{
	struct stat file;
	int error;

	*b = (struct backup){ .path = path, .sessions.fd = -1, .snapshot.fd = -1 };
	b->file = fopen(path, "re");
	if (!b->file || fstat(fileno(b->file), &file))
		return -errno;
	error = backup_find_trailer(b, (uint64_t)file.st_size);
	if (error || !b->trailer.length[BACKUP_SNAPSHOT])
		return error;
	return backup_open_part(b, BACKUP_SNAPSHOT, &b->snapshot);
}

static int backup_read_trailer(struct backup *b, uint64_t size)
{
	return backup_find_trailer(b, size) ? backup_damaged(b, "its trailer is invalid") :
	       EXIT_DONE;
}

static int backup_read_snapshot(struct backup *b, enum backup_part part, struct snapshot *s)
{
	int error;

	if (!b->trailer.length[part])
		return EXIT_DONE;
	error = backup_open_part(b, part, s) ? : snapshot_copy(s, -1);
	if (error == -EPROTONOSUPPORT) {
		fail("the snapshot in \"%s\" " SNAPSHOT_IS_LATER, b->path, s->version,
		     SNAPSHOT_VERSION);
		return EXIT_REFUSED;
	}
	if (error && error != -EBADMSG)
		return fail("cannot read \"%s\": %s", b->path, strerror(-error));
	return error || s->instance < b->start.instance || s->instance > b->end.instance ?
	       backup_damaged(b, "its snapshot is invalid") : EXIT_DONE;
}

static int backup_read_group(struct backup *b)
{
	const size_t length = be64toh(b->trailer.length[BACKUP_GROUP]);
	const int fd = memfd_create("group", MFD_CLOEXEC);
	char text[GROUP_MAX], path[32];
	int rc;

	if (fd < 0)
		return fail("cannot read \"%s\": %s", b->path, strerror(errno));
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	fseeko(b->file, (off_t)backup_offset(b, BACKUP_GROUP), SEEK_SET);
	rc = backup_read(b, text, length);
	if (!rc && snapshot_write_at(fd, text, length, 0))
		rc = fail("out of memory");
	if (!rc && (stored_read_shared(path, &b->group) ||
		    b->group.spec.group.id != be32toh(b->trailer.base.group)))
		rc = backup_damaged(b, "its description of the group is invalid");
	explicit_bzero(text, length);
	close(fd);
	return rc;
}

/* Pass each entry to @cb, which returns an exit code. The digest and the hash are not set. */
int backup_each(struct backup *b, paxosnl_entry_cb cb, void *data)
{
	uint64_t left = be64toh(b->trailer.length[BACKUP_ENTRIES]);
	struct paxosnl_entry entry = { .instance = be64toh(b->trailer.start) };
	uint8_t value[PAXOS_VALUE_MAX];
	struct backup_entry head;
	int rc = EXIT_DONE;

	fseeko(b->file, (off_t)backup_offset(b, BACKUP_ENTRIES), SEEK_SET);
	for (; left && !rc; left -= sizeof(head) + entry.length) {
		rc = backup_read(b, &head, sizeof(head));
		if (rc)
			return rc;
		entry = (struct paxosnl_entry){
			.previous = entry.instance, .instance = be64toh(head.instance),
			.client = be64toh(head.client), .sequence = be64toh(head.sequence),
			.kind = be32toh(head.kind), .length = be32toh(head.length), .value = value,
		};
		if (entry.length > sizeof(value) || sizeof(head) + entry.length > left ||
		    entry.instance <= entry.previous)
			return backup_damaged(b, "an entry is invalid");
		rc = backup_read(b, value, entry.length) ? : cb(&entry, data);
	}
	if (!rc && entry.instance != be64toh(b->trailer.instance))
		rc = backup_damaged(b, "its last entries are missing");
	return rc;
}

/* Like paxos_value_digest(). */
static uint64_t replay_digest(const uint8_t *origin, const struct paxosnl_entry *entry)
{
	const uint32_t fragment = PAXOS_WIRE_FRAGMENT_SIZE;
	uint64_t words[1 + PAXOS_WIRE_FRAGMENT_SIZE / sizeof(uint64_t)];
	const uint8_t *bytes = entry->value;
	uint32_t at, n = 1;

	words[0] = htobe64((uint64_t)entry->kind << 32 | entry->length);
	if (entry->length <= fragment) {
		memcpy(words + 1, bytes, entry->length);
		return paxos_digest_bytes(origin, words, sizeof(*words) + entry->length);
	}
	for (at = 0; at < entry->length; at += fragment)
		words[n++] = htobe64(paxos_digest_bytes(origin, bytes + at,
							min(fragment, entry->length - at)));
	return paxos_digest_bytes(origin, words, n * sizeof(*words));
}

static int replay_cb(const struct paxosnl_entry *entry, void *data)
{
	struct replay *r = data;
	const uint8_t *origin = r->b->trailer.base.origin;
	const struct paxos_vid id = {
		entry->client, entry->sequence, replay_digest(origin, entry),
	};
	u64 key[2];

	paxos_digest_key(key, origin);
	r->hash = paxos_chain_next(r->hash, key, ++r->instance, &id);
	progress_show("verifying the log", ++r->b->entries, 0, "entries");
	return EXIT_DONE;
}

/* This finds what the checksum cannot: a value that was damaged in the memory of the node. */
[[nodiscard]] static int backup_check_log(struct backup *b)
{
	const struct paxos_base *start = &b->trailer.start_base;
	struct replay r = { b, be64toh(start->instance), be64toh(start->hash) };
	int rc;

	if (b->snapshot.instance < b->start.instance)
		return backup_damaged(b, "no snapshot replaces the trimmed entries");
	rc = backup_each(b, replay_cb, &r);
	if (!rc && (r.instance != be64toh(b->end.base->instance) ||
		    r.hash != be64toh(b->end.base->hash)))
		rc = backup_damaged(b, "its entries do not have the running hash of the log");
	return rc;
}

/* Open the backup at @path, which errors call @name, and verify it. Always close @b afterwards. */
int backup_open(struct backup *b, const char *path, const char *name)
{
	struct stat file;

	*b = (struct backup){ .path = name, .sessions.fd = -1, .snapshot.fd = -1 };
	if (!stat(path, &file) && !S_ISREG(file.st_mode))
		return fail("backup \"%s\" is no regular file", name);
	b->file = fopen(path, "re");
	if (!b->file || fstat(fileno(b->file), &file))
		return fail("cannot open \"%s\": %s", name, strerror(errno));
	return backup_check_sum(b, (uint64_t)file.st_size) ? :
	       backup_read_trailer(b, (uint64_t)file.st_size) ? :
	       backup_read_snapshot(b, BACKUP_SESSIONS, &b->sessions) ? :
	       backup_read_snapshot(b, BACKUP_SNAPSHOT, &b->snapshot) ? :
	       backup_read_group(b) ? : backup_check_log(b) ? : kept_verify(b);
}

/* Like backup_open(), for a file that the operator names. The mode of read-only media is fixed. */
int backup_open_named(struct backup *b, const char *path, bool force)
{
	return backup_open(b, path, path) ? :
	       secret_check("backup", path, force ? EXPOSURE_WARNED : EXPOSURE_FORCIBLE);
}

void backup_close(struct backup *b)
{
	snapshot_close(&b->sessions);
	snapshot_close(&b->snapshot);
	if (b->file)
		fclose(b->file);
	explicit_bzero(b, sizeof(*b));
}

/* Unlike a note, this warning also appears beside JSON. */
void backup_warn(const struct backup *b)
{
	if (b->flags & BACKUP_STALE)
		fail("warning: \"%s\" may be stale: no leader has confirmed that instance %" PRIu64
		     " was the last", b->path, b->end.instance);
	kept_warn(b);
}

void backup_print(struct print *p, const struct backup *b)
{
	const time_t seconds = (time_t)(b->time / 1000000);
	char text[32] = "";
	struct tm tm;
	uint32_t i;

	if (gmtime_r(&seconds, &tm))
		strftime(text, sizeof(text), "%FT%TZ", &tm);
	backup_warn(b);
	print_list_begin(p);
	print_begin(p);
	print_string(p, "file", NULL, b->path);
	print_string(p, "group", "group", b->group.spec.name);
	print_number(p, "id", "id", b->group.spec.group.id);
	print_string(p, "time", "saved", text);
	print_number(p, "instance", "up to instance", b->end.instance);
	print_bool(p, "stale", ", MAY BE STALE", b->flags & BACKUP_STALE);
	print_break(p);
	print_number(p, "entries", "entries", b->entries);
	if (b->snapshot.base)
		print_number(p, "snapshot", ", snapshot of instance", b->snapshot.instance);
	if (b->snapshot.has_state)
		print_number(p, "state", ", bytes of the application", b->snapshot.state);
	if (p->json || b->kept.values)
		print_number(p, "kept", ", kept values", b->kept.values);
	print_number(p, "recoveries", ", earlier recoveries", b->end.base->jumps);
	kept_print_lacks(p, b);
	print_break(p);
	print_text(p, "hosts");
	print_array_begin(p, "hosts");
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (b->group.member[i].node)
			print_address(p, NULL, NULL, &b->group.member[i].address);
	print_array_end(p);
	print_end(p);
	print_list_end(p);
}
