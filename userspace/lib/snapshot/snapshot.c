// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * These functions write and read a snapshot file. They treat the file as a stream, so the file need
 * not fit into memory. The checksum of each block is verified before a program gets any byte of
 * that block.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "snapshot.h"

/* A session in the body. All numbers are big-endian. */
struct snapshot_session {
	uint64_t client;
	uint64_t applied;
	uint64_t instance;
	uint64_t closed;
};

/* Blocks that may wait for the disk, and in its cache. */
#define QUEUED_MAX	8
#define CACHED_MAX	128

#define SUMMARY_MARK	"summary"
#define TOPICS_MARK	"topics"
#define REGISTRY_MARK	"registered"
#define LABEL_MARK	"application"

/* The numbers of &struct topics, &struct registry and &struct kept, big-endian. */
struct summary {
	uint64_t unlisted;
	uint64_t named;
	uint64_t plain;
	uint64_t instance;
	uint64_t retired;
	uint64_t node;
	uint64_t seeded;
	uint64_t has_kept;	/* 0 = the next four are not known */
	uint64_t last_kept;
	uint64_t covered;
	uint64_t former;
	uint64_t key;
};

/* Records follow the claims, and look like invalid claims, which every release ignores. */
struct record {
	char mark[offsetof(struct claim_record, entry) + sizeof(struct claim_head)];
	union {
		struct label label;
		struct summary summary;
		struct topic topics[sizeof(struct label) / sizeof(struct topic)];
	};
};

_Static_assert(sizeof(struct record) == sizeof(struct claim_record), "it counts as a claim");

#define RECORD_TOPICS	(sizeof(struct label) / sizeof(struct topic))

/**
 * struct stream - a position in the body
 * @s: the snapshot
 * @at: offset of the next byte
 * @end: for reading: offset where the stream ends
 * @loaded: for reading: 1 more than the number of the block that is in @block, 0 = no block
 * @reserve: for writing: see snapshot_check_room()
 * @block: the bytes of the present block
 */
struct stream {
	struct snapshot *s;
	uint64_t at;
	uint64_t end;
	uint64_t loaded;
	uint64_t reserve;
	uint8_t block[SNAPSHOT_BLOCK];
};

static void snapshot_sum(uint8_t sum[SNAPSHOT_SUM], const void *bytes, size_t length)
{
	/* sodium_init() only selects the fastest code for the CPU, so ignore its failure. */
	(void)!sodium_init();
	crypto_generichash(sum, SNAPSHOT_SUM, bytes, length, NULL, 0);
}

/* Readers verify segments at the speed of the log, for which BLAKE2b is too slow. */
static void snapshot_sum_block(const struct snapshot *s, uint8_t sum[SNAPSHOT_SUM],
			       const void *bytes, size_t length)
{
	XXH128_canonical_t fast;

	if (!s->segment)
		return snapshot_sum(sum, bytes, length);
	XXH128_canonicalFromHash(&fast, XXH3_128bits(bytes, length));
	memset(sum, 0, SNAPSHOT_SUM);
	memcpy(sum, &fast, sizeof(fast));
}

int snapshot_write_at(int fd, const void *bytes, size_t length, uint64_t at)
{
	size_t done;
	ssize_t n;

	for (done = 0; done < length; done += (size_t)n) {
		n = TEMP_FAILURE_RETRY(pwrite(fd, (const char *)bytes + done, length - done,
					      (off_t)(at + done)));
		if (n < 0)
			return -errno;
	}
	return 0;
}

/* Returns -ENOSPC if @bytes more would leave less than @reserve free. 0 reserves nothing. */
int snapshot_check_room(int fd, uint64_t bytes, uint64_t reserve)
{
	struct statvfs fs;

	if (!reserve || fstatvfs(fd, &fs) || !fs.f_blocks)
		return 0;
	return (uint64_t)fs.f_bavail * fs.f_frsize < bytes + reserve ? -ENOSPC : 0;
}

/* Keep the disk busy, but let it owe so little that the journal's writes are not delayed. */
static int snapshot_pace(int fd, uint64_t block)
{
	const off64_t at = (off64_t)(block * SNAPSHOT_BLOCK), size = SNAPSHOT_BLOCK;
	int rc = sync_file_range(fd, at, size, SYNC_FILE_RANGE_WRITE);

	if (!rc && block >= QUEUED_MAX)
		rc = sync_file_range(fd, at - QUEUED_MAX * size, size, SYNC_FILE_RANGE_WAIT_BEFORE);
	if (!rc && !((block + 1) % CACHED_MAX))
		rc = fdatasync(fd);
	return rc && errno != EINVAL && errno != ESPIPE && errno != ENOSYS ? -errno : 0;
}

/* After a failed flush any block of the file may be lost, so the file is then emptied. */
int snapshot_write_block(int fd, const void *bytes, size_t length, uint64_t block)
{
	int rc = snapshot_write_at(fd, bytes, length, block * SNAPSHOT_BLOCK);

	if (rc || length < SNAPSHOT_BLOCK)
		return rc;
	rc = snapshot_pace(fd, block);
	return rc && ftruncate(fd, 0) ? -errno : rc;
}

static int snapshot_read_at(int fd, void *bytes, size_t length, uint64_t at)
{
	const ssize_t n = TEMP_FAILURE_RETRY(pread(fd, bytes, length, (off_t)at));

	if (n < 0)
		return -errno;
	return (size_t)n == length ? 0 : -EBADMSG;
}

static int index_append(struct snapshot *s, const void *bytes, size_t length)
{
	uint8_t *index = realloc(s->index, s->index_length + length);

	if (!index)
		return -ENOMEM;
	memcpy(index + s->index_length, bytes, length);
	s->index = index;
	s->index_length += length;
	return 0;
}

static int snapshot_append_block(struct snapshot *s, uint64_t reserve, const void *bytes,
				 size_t length)
{
	uint8_t sum[SNAPSHOT_SUM];

	snapshot_sum_block(s, sum, bytes, length);
	return snapshot_check_room(s->fd, length, reserve) ? :
	       snapshot_write_block(s->fd, bytes, length, s->index_length / SNAPSHOT_SUM) ? :
	       index_append(s, sum, sizeof(sum));
}

/* The body has @body bytes. */
static int snapshot_append_index(struct snapshot *s, const struct snapshot_trailer *trailer,
				 uint64_t body)
{
	const int rc = index_append(s, trailer, sizeof(*trailer));
	uint8_t *end = s->index + s->index_length;

	if (rc)
		return rc;
	memcpy(end - sizeof(*trailer) + offsetof(struct snapshot_trailer, magic), SNAPSHOT_MAGIC,
	       sizeof(trailer->magic));
	snapshot_sum(end - SNAPSHOT_SUM, s->index, s->index_length - SNAPSHOT_SUM);
	return snapshot_write_at(s->fd, s->index, s->index_length, body);
}

static int stream_end_block(struct stream *w, size_t length)
{
	return snapshot_append_block(w->s, w->reserve, w->block, length);
}

static ssize_t stream_write(void *cookie, const char *bytes, size_t length)
{
	struct stream *w = cookie;
	size_t done, n;

	for (done = 0; done < length && !w->s->error; done += n) {
		n = MIN(length - done, SNAPSHOT_BLOCK - w->at % SNAPSHOT_BLOCK);
		memcpy(w->block + w->at % SNAPSHOT_BLOCK, bytes + done, n);
		w->at += n;
		if (!(w->at % SNAPSHOT_BLOCK))
			w->s->error = stream_end_block(w, SNAPSHOT_BLOCK);
	}
	if (!w->s->error)
		return (ssize_t)length;
	errno = -w->s->error;
	return 0;
}

static ssize_t stream_read(void *cookie, char *bytes, size_t length)
{
	struct stream *r = cookie;
	const uint64_t block = r->at / SNAPSHOT_BLOCK, offset = r->at % SNAPSHOT_BLOCK;
	const size_t n = MIN(length, MIN(r->end - r->at, SNAPSHOT_BLOCK - offset));

	if (n && r->loaded != block + 1 && !r->s->error) {
		r->s->error = snapshot_read_block(r->s, r->s->fd, block, r->block);
		r->loaded = block + 1;
	}
	if (r->s->error) {
		errno = -r->s->error;
		return -1;
	}
	memcpy(bytes, r->block + offset, n);
	r->at += n;
	return (ssize_t)n;
}

/* A stream that is written has no end, and cannot seek. */
static int stream_seek(void *cookie, off64_t *offset, int whence)
{
	struct stream *r = cookie;
	const uint64_t from = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? r->at : r->end;

	if (!r->end || from + (uint64_t)*offset > r->end) {
		errno = r->end ? EINVAL : ESPIPE;
		return -1;
	}
	r->at = from + (uint64_t)*offset;
	*offset = (off64_t)r->at;
	return 0;
}

/*
 * Wrap the stream in a FILE, and pass the FILE to a callback. If reading or writing fails, return
 * that error even if the callback has ignored it.
 */
static int stream_call(struct stream *stream, const char *mode, paxosnl_state_cb cb, void *data)
{
	FILE *file = fopencookie(stream, mode,
				 (cookie_io_functions_t){ stream_read, stream_write, stream_seek });
	int rc;

	if (!file)
		return -ENOMEM;
	rc = cb(file, data);
	fclose(file);
	return stream->s->error ? : rc ? -ECANCELED : 0;
}

static void snapshot_write_claim(struct claim *claim, void *data)
{
	struct claim_record record;
	struct stream *w = data;

	claim_export(claim, &record);
	stream_write(w, (const char *)&record, sizeof(record));
	w->s->claims++;
}

static void snapshot_write_record(struct stream *w, const struct record *record)
{
	stream_write(w, (const char *)record, sizeof(*record));
	w->s->claims++;
}

static void snapshot_write_topics(struct stream *w, const struct topics *all)
{
	struct record record = { TOPICS_MARK };
	size_t i, n = 0;

	for (i = 0; i < all->size; i++) {
		if (!all->slots[i].key)
			continue;
		record.topics[n++ % RECORD_TOPICS] = (struct topic){
			htobe64(all->slots[i].key), htobe64(all->slots[i].last),
		};
		if (n % RECORD_TOPICS && n < all->count)
			continue;
		snapshot_write_record(w, &record);
		memset(record.topics, 0, sizeof(record.topics));
	}
}

static void snapshot_write_summary(struct stream *w, const struct paxosnl_sessions *t)
{
	const struct registry *r = sessions_registry(t);
	const struct topics *all = sessions_topics(t);
	const struct kept *kept = sessions_kept(t);
	struct record record = { SUMMARY_MARK };

	record.summary = (struct summary){
		htobe64(all->unlisted), htobe64(all->named), htobe64(all->plain),
		htobe64(r->instance), htobe64(r->retired), htobe64(r->node), htobe64(r->seeded),
		htobe64(1), htobe64(kept->last), htobe64(kept->covered), htobe64(kept->former),
		htobe64(kept->key),
	};
	snapshot_write_record(w, &record);
	snapshot_write_topics(w, all);
	if (r->labelled)
		snapshot_write_record(w, &(struct record){ REGISTRY_MARK, { r->label } });
}

static int snapshot_write_rest(struct stream *w, struct snapshot_trailer *trailer,
			       const struct paxosnl_sessions *t, const struct label *label)
{
	struct paxosnl_session session;
	struct snapshot *s = w->s;
	size_t cursor = 0;
	int rc;

	trailer->state = htobe64(w->at);
	for (; sessions_each(t, &cursor, &session); s->sessions++) {
		const struct snapshot_session out = {
			htobe64(session.client), htobe64(session.applied),
			htobe64(session.instance), htobe64(session.closed),
		};

		stream_write(w, (const char *)&out, sizeof(out));
	}
	claims_each(sessions_claims(t), snapshot_write_claim, w);
	snapshot_write_summary(w, t);
	if (label)
		snapshot_write_record(w, &(struct record){ LABEL_MARK, { *label } });
	trailer->sessions = htobe64(s->sessions);
	trailer->claims = htobe64(s->claims);
	rc = s->error;
	if (!rc && w->at % SNAPSHOT_BLOCK)
		rc = stream_end_block(w, w->at % SNAPSHOT_BLOCK);
	return rc ? : snapshot_append_index(s, trailer, w->at);
}

/*
 * Write a snapshot into an empty file. The snapshot covers the log up to the last entry that was
 * fed to @t. @save writes the application's state, NULL = there is no state. @label may be NULL.
 * A label without a state makes the file "durable". Returns -ECANCELED if @save fails.
 */
int snapshot_write(int fd, const struct paxos_base *base, const struct paxosnl_sessions *t,
		   const struct label *label, paxosnl_state_cb save, void *data)
{
	return snapshot_write_leaving(fd, 0, base, t, label, save, data);
}

/* Like snapshot_write(), but give up before the disk has less than @reserve bytes free. */
int snapshot_write_leaving(int fd, uint64_t reserve, const struct paxos_base *base,
			   const struct paxosnl_sessions *t, const struct label *label,
			   paxosnl_state_cb save, void *data)
{
	struct snapshot_trailer trailer = {
		.base = *base,
		.instance = htobe64(paxosnl_sessions_next(t) - 1),
		.horizon = htobe64(sessions_horizon(t)),
		.flags = htobe64(save ? SNAPSHOT_HAS_STATE : label ? SNAPSHOT_DURABLE : 0),
	};
	struct stream *w = calloc(1, sizeof(*w));
	struct snapshot s = { .fd = fd };
	int rc;

	if (!w)
		return -ENOMEM;
	w->s = &s;
	w->reserve = reserve;
	rc = (save ? stream_call(w, "w", save, data) : 0) ? :
	     snapshot_write_rest(w, &trailer, t, label);
	free(s.index);
	free(w);
	return rc;
}

/* Write a segment into an empty file. @trailer tells the length of @body. */
int snapshot_write_segment(int fd, uint64_t reserve, const struct snapshot_trailer *trailer,
			   const void *body)
{
	struct snapshot s = { .fd = fd, .segment = SEGMENT_VALUES };
	const uint64_t length = be64toh(trailer->state);
	int rc = snapshot_check_room(fd, length, reserve);

	for (uint64_t at = 0; !rc && at < length; at += SNAPSHOT_BLOCK)
		rc = snapshot_append_block(&s, 0, (const char *)body + at,
					   MIN(length - at, SNAPSHOT_BLOCK));
	rc = rc ? : snapshot_append_index(&s, trailer, length);
	free(s.index);
	return rc;
}

/* Returns the length of the index that ends with this trailer, 0 = the trailer is not valid. */
static uint64_t snapshot_read_trailer(struct snapshot *s, const struct snapshot_trailer *trailer)
{
	const uint64_t flags = be64toh(trailer->flags);

	s->instance = be64toh(trailer->instance);
	s->state = be64toh(trailer->state);
	s->sessions = be64toh(trailer->sessions);
	s->claims = be64toh(trailer->claims);
	s->horizon = be64toh(trailer->horizon);
	s->has_state = flags == SNAPSHOT_HAS_STATE;
	s->durable = flags == SNAPSHOT_DURABLE;
	if (memcmp(trailer->magic, SNAPSHOT_MAGIC, sizeof(trailer->magic)) ||
	    flags > SEGMENT_LOST || (s->state | s->sessions) >> 56 || s->claims >> 48)
		return 0;
	s->segment = flags >= SEGMENT_VALUES ? (enum segment_kind)flags : 0;
	s->after = s->segment ? s->horizon : 0;
	if (s->segment && s->after >= s->instance)
		return 0;
	s->body = s->state + s->sessions * sizeof(struct snapshot_session) +
		  s->claims * sizeof(struct claim_record);
	s->blocks = howmany(s->body, SNAPSHOT_BLOCK);
	return s->blocks * SNAPSHOT_SUM + sizeof(*trailer);
}

/* Check the index of @s, and fill in the fields of @s that come from the trailer. */
int snapshot_parse(struct snapshot *s)
{
	const struct snapshot_trailer *trailer;
	uint8_t sum[SNAPSHOT_SUM];

	if (s->index_length < sizeof(*trailer) ||
	    (s->index_length - sizeof(*trailer)) % SNAPSHOT_SUM)
		return -EBADMSG;
	trailer = (const void *)(s->index + s->index_length - sizeof(*trailer));
	snapshot_sum(sum, s->index, s->index_length - sizeof(sum));
	if (memcmp(sum, trailer->checksum, sizeof(sum)) ||
	    snapshot_read_trailer(s, trailer) != s->index_length)
		return -EBADMSG;
	s->base = &trailer->base;
	return 0;
}

/*
 * Copy the index, with @hash and those fields of the base that tell no identity and no incarnation.
 * Returns NULL if there is no memory.
 */
uint8_t *snapshot_public_index(const struct snapshot *s, uint64_t hash)
{
	const struct paxos_base all = *s->base;
	uint8_t *index = malloc(s->index_length);
	struct snapshot_trailer *trailer;
	int i;

	if (!index)
		return NULL;
	memcpy(index, s->index, s->index_length);
	trailer = (void *)(index + s->index_length - sizeof(*trailer));
	/* The checksums of a segment are not one-way, and cover running hashes. */
	if (s->segment)
		memset(index, 0, s->blocks * SNAPSHOT_SUM);
	memset(&trailer->base, 0, sizeof(trailer->base));
	trailer->base.hash = htobe64(hash);
	trailer->base.group = all.group;
	trailer->base.options = all.options;
	for (i = 0; i < PAXOS_BASE_CHANGES; i++) {
		trailer->base.change[i].instance = all.change[i].instance;
		memcpy(trailer->base.change[i].bytes, all.change[i].bytes,
		       sizeof(struct paxos_wire_change));
	}
	snapshot_sum(trailer->checksum, index, s->index_length - SNAPSHOT_SUM);
	return index;
}

/* Read the index as if the file had this release's version. */
static int snapshot_read_index(struct snapshot *s, uint64_t size)
{
	struct snapshot_trailer trailer;
	int rc;

	if (size < sizeof(trailer))
		return -EBADMSG;
	rc = snapshot_read_at(s->fd, &trailer, sizeof(trailer), s->offset + size - sizeof(trailer));
	if (rc)
		return rc;
	memcpy(trailer.magic, SNAPSHOT_MAGIC, sizeof(trailer.magic));
	s->index_length = snapshot_read_trailer(s, &trailer);
	if (!s->index_length || s->body + s->index_length != size)
		return -EBADMSG;
	s->index = malloc(s->index_length);
	if (!s->index)
		return -ENOMEM;
	memcpy(s->index + s->index_length - sizeof(trailer), &trailer, sizeof(trailer));
	return snapshot_read_at(s->fd, s->index, s->index_length - sizeof(trailer),
				s->offset + s->body) ? : snapshot_parse(s);
}

/*
 * Read the index of a file. @s takes over @fd. The caller must close @s, even after an error.
 * Returns -EPROTONOSUPPORT if the file has a later format.
 */
int snapshot_open(struct snapshot *s, int fd)
{
	struct stat file;

	*s = (struct snapshot){ .fd = fd };
	return fstat(fd, &file) ? -errno : snapshot_open_part(s, fd, 0, (uint64_t)file.st_size);
}

/* Like snapshot_open(), for the @size bytes at @offset. */
int snapshot_open_part(struct snapshot *s, int fd, uint64_t offset, uint64_t size)
{
	char magic[sizeof(SNAPSHOT_MAGIC) - 1];
	const size_t digit = sizeof(magic) - 1, end = sizeof(magic) + SNAPSHOT_SUM;
	int rc;

	*s = (struct snapshot){ .fd = fd, .offset = offset };
	rc = size < end ? -EBADMSG :
			  snapshot_read_at(fd, magic, sizeof(magic), offset + size - end);
	if (rc)
		return rc;
	s->version = (unsigned int)(magic[digit] - '0');
	if (memcmp(magic, SNAPSHOT_MAGIC, digit) || s->version < SNAPSHOT_VERSION || s->version > 9)
		return -EBADMSG;
	rc = snapshot_read_index(s, size);
	if (s->version == SNAPSHOT_VERSION || (rc && rc != -EBADMSG))
		return rc;
	/* If the checksum fits this release's version, a flipped bit has changed the digit. */
	return rc ? -EPROTONOSUPPORT : -EBADMSG;
}

/* Get the instance that the file names, without verifying it. UINT64_MAX = it names none. */
uint64_t snapshot_peek(int fd)
{
	const off_t size = lseek(fd, 0, SEEK_END);
	struct snapshot_trailer t;

	if (size < (off_t)sizeof(t) ||
	    snapshot_read_at(fd, &t, sizeof(t), (uint64_t)size - sizeof(t)) ||
	    memcmp(t.magic, SNAPSHOT_MAGIC, sizeof(t.magic)))
		return UINT64_MAX;
	return be64toh(t.instance);
}

static uint64_t digest_of(const void *bytes, size_t length)
{
	uint8_t sum[SNAPSHOT_SUM];
	uint64_t digest;

	snapshot_sum(sum, bytes, length);
	memcpy(&digest, sum, sizeof(digest));
	return be64toh(digest);
}

/* Get a number that stands for the body. Copies have the same, also those without secrets. */
uint64_t snapshot_digest(const struct snapshot *s)
{
	return digest_of(s->index, s->blocks * SNAPSHOT_SUM);
}

/* Likewise for the state alone, 0 = it has no bytes. This reads the block in which it ends. */
int snapshot_state_digest(const struct snapshot *s, uint64_t *digest)
{
	const uint64_t whole = s->state / SNAPSHOT_BLOCK, rest = s->state % SNAPSHOT_BLOCK;
	uint8_t *bytes = malloc(SNAPSHOT_SUM + SNAPSHOT_BLOCK);
	int rc = bytes ? 0 : -ENOMEM;

	*digest = 0;
	if (!rc && rest)
		rc = snapshot_read_block(s, s->fd, whole, bytes + SNAPSHOT_SUM);
	if (!rc && s->state) {
		snapshot_sum(bytes, s->index, whole * SNAPSHOT_SUM);
		*digest = digest_of(bytes, SNAPSHOT_SUM + rest);
	}
	free(bytes);
	return rc;
}

void snapshot_close(struct snapshot *s)
{
	if (s->fd >= 0)
		close(s->fd);
	free(s->index);
	*s = (struct snapshot){ .fd = -1 };
}

size_t snapshot_block_length(const struct snapshot *s, uint64_t block)
{
	return MIN(SNAPSHOT_BLOCK, s->body - block * SNAPSHOT_BLOCK);
}

bool snapshot_block_is_intact(const struct snapshot *s, uint64_t block, const void *bytes)
{
	uint8_t sum[SNAPSHOT_SUM];

	snapshot_sum_block(s, sum, bytes, snapshot_block_length(s, block));
	return !memcmp(sum, s->index + block * sizeof(sum), sizeof(sum));
}

/* Like snapshot_read_block(), for a receiver that verifies the block itself. */
int snapshot_read_unverified(const struct snapshot *s, int fd, uint64_t block, void *bytes)
{
	return snapshot_read_at(fd, bytes, snapshot_block_length(s, block),
				s->offset + block * SNAPSHOT_BLOCK);
}

/*
 * Read a block of @s from @fd, which need not be the file of @s. Returns -EBADMSG if the bytes do
 * not match the block's checksum in @s.
 */
int snapshot_read_block(const struct snapshot *s, int fd, uint64_t block, void *bytes)
{
	/* The service verifies each block before it sends it. */
	if (s->remote)
		return remote_read_block(s, block, bytes);
	return snapshot_read_unverified(s, fd, block, bytes) ? :
	       snapshot_block_is_intact(s, block, bytes) ? 0 : -EBADMSG;
}

static int snapshot_read(struct snapshot *s, uint64_t at, uint64_t end, paxosnl_state_cb cb,
			 void *data)
{
	struct stream *r = calloc(1, sizeof(*r));
	int rc;

	if (!r)
		return -ENOMEM;
	r->s = s;
	r->at = at;
	r->end = end;
	rc = stream_call(r, "r", cb, data);
	free(r);
	return rc;
}

/* Let @load read the application's state. Returns -ECANCELED if @load fails. */
int snapshot_read_state(struct snapshot *s, paxosnl_state_cb load, void *data)
{
	return snapshot_read(s, 0, s->state, load, data);
}

static int snapshot_sessions_cb(FILE *file, void *t)
{
	struct snapshot_session in;
	int rc = 0;

	while (!rc && fread(&in, sizeof(in), 1, file))
		rc = sessions_put(t, &(struct paxosnl_session){
			.client = be64toh(in.client), .applied = be64toh(in.applied),
			.instance = be64toh(in.instance), .closed = be64toh(in.closed),
		});
	return rc;
}

static bool record_is(const struct record *record, const char *mark)
{
	char padded[sizeof(record->mark)] = "";

	memcpy(padded, mark, strlen(mark));
	return !memcmp(record->mark, padded, sizeof(padded));
}

static void record_get_label(const struct record *record, struct label *label)
{
	*label = record->label;
	label->name[PAXOSNL_NAME_MAX] = '\0';
	label->topic[PAXOSNL_NAME_MAX] = '\0';
}

/* Without these records, the table proves nothing up to the snapshot's instance. */
static void record_import(const struct record *record, struct paxosnl_sessions *t,
			  struct summary *summary)
{
	const struct summary *in = &record->summary;
	struct registry *r = sessions_registry(t);
	struct topics *all = sessions_topics(t);
	size_t i;

	if (record_is(record, SUMMARY_MARK)) {
		*summary = *in;
		all->unlisted = be64toh(in->unlisted);
		all->named = be64toh(in->named);
		all->plain = be64toh(in->plain);
		*r = (struct registry){
			be64toh(in->instance), be64toh(in->retired), (uint32_t)be64toh(in->node),
			.seeded = in->seeded,
		};
	} else if (record_is(record, TOPICS_MARK)) {
		for (i = 0; i < RECORD_TOPICS && record->topics[i].key; i++)
			topics_put(all, (struct topic){
				be64toh(record->topics[i].key), be64toh(record->topics[i].last),
			});
	} else if (record_is(record, REGISTRY_MARK)) {
		r->labelled = true;
		record_get_label(record, &r->label);
	}
}

/* The table has its topics and its registry by now. */
static void summary_import_kept(const struct summary *in, struct paxosnl_sessions *t)
{
	struct kept *kept = sessions_kept(t);

	kept_estimate(kept, sessions_topics(t), sessions_registry(t));
	if (!in->has_kept)
		return;
	kept->last = be64toh(in->last_kept);
	kept->covered = be64toh(in->covered);
	kept->former = be64toh(in->former);
	if (!sessions_registry(t)->labelled)
		kept_set_key(kept, be64toh(in->key));
}

static int snapshot_claims_cb(FILE *file, void *t)
{
	struct summary summary = { .has_kept = 0 };
	union {
		struct claim_record claim;
		struct record record;
	} in;
	int rc = 0;

	while (!rc && fread(&in, sizeof(in), 1, file)) {
		record_import(&in.record, t, &summary);
		rc = claims_import(sessions_claims(t), &in.claim);
	}
	summary_import_kept(&summary, t);
	return rc;
}

/*
 * Replace the contents of @t with the sessions and claims of the snapshot. After an error, @t is
 * empty and expects instance 1 next.
 */
int snapshot_read_sessions(struct snapshot *s, struct paxosnl_sessions *t)
{
	const uint64_t claims = s->state + s->sessions * sizeof(struct snapshot_session);
	int rc;

	sessions_reset(t, s->instance, s->horizon);
	rc = snapshot_read(s, s->state, claims, snapshot_sessions_cb, t) ? :
	     snapshot_read(s, claims, s->body, snapshot_claims_cb, t);
	if (rc)
		sessions_reset(t, 0, 0);
	return rc == -ECANCELED ? -ENOMEM : rc;
}

static int snapshot_label_cb(FILE *file, void *record)
{
	return !fread(record, sizeof(struct record), 1, file);
}

/* Returns 1 if the snapshot has a label, 0 if it has none, or a negative errno. */
int snapshot_read_label(struct snapshot *s, struct label *label)
{
	struct record record;
	int rc;

	if (!(s->has_state || s->durable) || !s->claims)
		return 0;
	rc = snapshot_read(s, s->body - sizeof(record), s->body, snapshot_label_cb, &record);
	if (rc || !record_is(&record, LABEL_MARK))
		return rc;
	record_get_label(&record, label);
	return 1;
}

/* Check all blocks, and copy the snapshot into the empty file @to. If @to is -1, do not copy. */
int snapshot_copy(struct snapshot *s, int to)
{
	void *bytes = malloc(SNAPSHOT_BLOCK);
	int rc = bytes ? 0 : -ENOMEM;
	uint64_t i;

	for (i = 0; i < s->blocks && !rc; i++) {
		s->error = snapshot_read_block(s, s->fd, i, bytes);
		rc = s->error;
		if (!rc && to >= 0)
			rc = snapshot_write_at(to, bytes, snapshot_block_length(s, i),
					       i * SNAPSHOT_BLOCK);
		if (s->progress)
			s->progress(s->data);
	}
	free(bytes);
	return rc || to < 0 ? rc : snapshot_write_at(to, s->index, s->index_length, s->body);
}
