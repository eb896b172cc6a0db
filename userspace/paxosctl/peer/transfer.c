// SPDX-License-Identifier: GPL-2.0
/*
 * The messages of a snapshot transfer. The source sends the index of its snapshot, which has a
 * checksum for each block. The receiver then asks only for the blocks that it lacks. So a transfer
 * continues where an earlier one ended, even if the earlier transfer had another source.
 *
 * Each message has an authentication tag. The blocks need no tags, because the checksums in the
 * index protect them. In an encrypted transfer, each block is a message, see record.c. So is each
 * block of a segment, whose checksums are not cryptographic.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/tcp.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "record.h"
#include "snapshot/segment.h"
#include "transfer.h"
#include "util/progress.h"

#define TRANSFER_TAG	16		/* bytes */
#define INDEX_MAX	UINT32_MAX	/* bytes; enough for a snapshot of 32 TiB */
#define REQUEST_MAX	64u		/* maximum number of blocks in one request */
#define REQUEST_US	20000		/* a request gets more blocks if they come faster */
#define BURST_BYTES	(16 * SNAPSHOT_BLOCK)	/* may pass a slow link at once */

/* Further waits of 10 s for the source to make a snapshot of a large log. */
#define PATIENCE_START	11
#define PATIENCE_MAX	119

/* In &transfer_holdings.application. */
#define APPLICATION_QUARANTINED	2

/* See &struct holdings. */
struct transfer_holdings {
	uint64_t trim;
	uint64_t prefix;
	uint64_t state;
	uint64_t application;
	uint64_t skipped;
	uint64_t fetched;
	uint64_t durable;
	uint64_t down;
	uint64_t busy;		/* 1 = busy; N + 1 = the save of instance N advances */
	char service[PAXOSNL_NAME_MAX + 1];
};

struct transfer_copy {
	uint64_t instance;
	uint64_t live;
	uint64_t passed;
	uint8_t identity[16];
	uint8_t incarnation[16];
};

/* The receiver asks for blocks. A count of 0 ends the transfer. */
struct transfer_request {
	uint64_t first;
	uint64_t count;
};

static int transfer_error(void)
{
	return errno == EAGAIN ? -ETIMEDOUT : -errno;
}

int transfer_read(struct transfer *t, void *bytes, size_t length)
{
	size_t done;
	ssize_t n;

	for (done = 0; done < length; done += (size_t)n) {
		n = recv(t->fd, (char *)bytes + done, length - done, MSG_WAITALL);
		if (n < 0 && errno == EAGAIN && t->spare) {
			t->spare--;
			t->steps++;
			if (t->pause && t->pause(0, t->data))
				return -EINTR;
			n = 0;
		} else if (n <= 0) {
			return n ? transfer_error() : -ECONNRESET;
		}
	}
	return 0;
}

[[nodiscard]]
static int transfer_write(struct transfer *t, const void *bytes, size_t length, int flags)
{
	size_t done;
	ssize_t n;

	for (done = 0; done < length; done += (size_t)n) {
		n = send(t->fd, (const char *)bytes + done, length - done, MSG_NOSIGNAL | flags);
		if (n < 0)
			return transfer_error();
	}
	return 0;
}

static uint64_t transfer_number(struct transfer *t, bool from_source)
{
	return 2 * t->messages++ + from_source;
}

/* The first two messages have only the nonces for the key. */
static bool transfer_encrypts(const struct transfer *t)
{
	return t->key.encrypted && t->messages >= 2;
}

/*
 * The tag covers the message's bytes, its number and its direction. So an attacker cannot use one
 * message of the connection in place of another.
 */
static void transfer_tag(struct transfer *t, bool from_source, const void *bytes, size_t length,
			 uint8_t tag[TRANSFER_TAG])
{
	const uint64_t number = htobe64(transfer_number(t, from_source));
	crypto_generichash_state state;

	crypto_generichash_init(&state, t->key.bytes, sizeof(t->key.bytes), TRANSFER_TAG);
	crypto_generichash_update(&state, (const void *)&number, sizeof(number));
	crypto_generichash_update(&state, bytes, length);
	crypto_generichash_final(&state, tag, TRANSFER_TAG);
}

[[nodiscard]]
static int transfer_put_record(struct transfer *t, const void *bytes, size_t length, size_t sent)
{
	struct record_head *head = malloc(sizeof(*head) + length);
	int rc;

	if (!head)
		return -ENOMEM;
	record_seal(&t->key, transfer_number(t, t->source), head, head + 1, bytes, length);
	rc = transfer_write(t, (const char *)head + sent, sizeof(*head) + length - sent, 0);
	free(head);
	return rc;
}

[[nodiscard]] static int transfer_get_record(struct transfer *t, void *bytes, size_t length)
{
	struct record_head head;
	const int rc = transfer_read(t, &head, sizeof(head)) ? : transfer_read(t, bytes, length);

	return rc ? : record_open(&t->key, transfer_number(t, !t->source), &head, bytes, length) ?
		      0 : -EKEYREJECTED;
}

/* Send a message, of which up to four leading zeros, @sent, are on their way already. */
int transfer_put_rest(struct transfer *t, const void *bytes, size_t length, size_t sent)
{
	uint8_t tag[TRANSFER_TAG];

	if (transfer_encrypts(t))
		return transfer_put_record(t, bytes, length, sent);
	transfer_tag(t, t->source, bytes, length, tag);
	return transfer_write(t, (const char *)bytes + sent, length - sent, MSG_MORE) ? :
	       transfer_write(t, tag, sizeof(tag), 0);
}

int transfer_put(struct transfer *t, const void *bytes, size_t length)
{
	return transfer_put_rest(t, bytes, length, 0);
}

/* Read and verify the tag that follows the message in @bytes. */
[[nodiscard]] static int transfer_check(struct transfer *t, const void *bytes, size_t length)
{
	uint8_t tag[TRANSFER_TAG], expected[TRANSFER_TAG];
	const int rc = transfer_read(t, tag, sizeof(tag));

	transfer_tag(t, !t->source, bytes, length, expected);
	return rc ? : crypto_verify_16(tag, expected) ? -EKEYREJECTED : 0;
}

int transfer_get(struct transfer *t, void *bytes, size_t length)
{
	if (transfer_encrypts(t))
		return transfer_get_record(t, bytes, length);
	return transfer_read(t, bytes, length) ? : transfer_check(t, bytes, length);
}

int transfer_put_holdings(struct transfer *t, const struct holdings *h)
{
	const uint64_t length = htobe64(h->extended ? HAS_COPY : HAS_HOLDINGS);
	struct transfer_copy copy = {
		.instance = htobe64(h->copy_instance),
		.live = htobe64(h->live),
		.passed = htobe64(h->passed),
	};
	struct transfer_holdings w = {
		.trim = htobe64(h->trim),
		.prefix = htobe64(h->prefix),
		.state = htobe64(h->state),
		.application = htobe64(h->application),
		.skipped = htobe64(h->skipped),
		.fetched = htobe64(h->fetched),
		.durable = htobe64(h->durable),
		.down = htobe64(h->down),
		.busy = htobe64(h->saves ? h->saves + 1 : h->busy),
	};

	if (h->application && h->quarantined)
		w.application = htobe64(APPLICATION_QUARANTINED);
	memcpy(w.service, h->service, strlen(h->service));
	memcpy(copy.identity, h->identity, sizeof(copy.identity));
	memcpy(copy.incarnation, h->incarnation, sizeof(copy.incarnation));
	return transfer_put(t, &length, sizeof(length)) ? : transfer_put(t, &w, sizeof(w)) ? :
	       h->extended ? transfer_put(t, &copy, sizeof(copy)) : 0;
}

/* A transfer in the clear ends when its node begins to encrypt. The receiver then starts anew. */
int transfer_check_form(const struct transfer *t, struct store *st)
{
	struct transfer_key key = { .has_id = false };
	const int rc = t->key.encrypted ? 0 : base_derive_key(st->nl, st->name, &key);

	sodium_memzero(&key, sizeof(key));
	return rc == -EPROTONOSUPPORT ? rc : 0;
}

static bool transfer_tags_blocks(const struct transfer *t, const struct snapshot *s)
{
	return t->key.encrypted || s->segment;
}

[[nodiscard]]
static int transfer_put_block(struct transfer *t, struct store *st, const struct snapshot *s,
			      uint64_t block, const void *bytes)
{
	const size_t length = snapshot_block_length(s, block);

	return transfer_check_form(t, st) ? :
	       transfer_tags_blocks(t, s) ? transfer_put(t, bytes, length) :
					    transfer_write(t, bytes, length, 0);
}

/*
 * The receiver verifies each block, and gives up at a damaged one. Only then look for it here. The
 * caller deals with the error of a segment, which is in &snapshot.error.
 */
int transfer_send_blocks(struct transfer *t, struct store *st, struct snapshot *s)
{
	static uint8_t bytes[SNAPSHOT_BLOCK];
	struct transfer_request request;
	uint64_t first = 0, i = 0, count;
	int rc = 0, damage = 0;

	while (!rc && !(rc = transfer_get(t, &request, sizeof(request))) && request.count) {
		first = be64toh(request.first);
		for (i = first, count = be64toh(request.count); !rc && count--; i++) {
			if (i >= s->blocks)
				return -EPROTO;
			if (s->has_state)
				store_note_need(st);
			damage = snapshot_read_unverified(s, s->fd, i, bytes);
			rc = damage ? : store_check_recall(st, t->recalls) ? :
			     transfer_put_block(t, st, s, i, bytes);
		}
	}
	for (; rc && !damage && first < i; first++)
		damage = snapshot_read_block(s, s->fd, first, bytes);
	if (s->segment)
		s->error = damage;
	return damage && !s->segment ? store_unreadable(st, s, damage) : rc;
}

/*
 * Get the question of a receiver. The caller has read the receiver's first message, @hello, but has
 * not read the tag of that message.
 *
 * The key for that tag is derived from the group's key and the receiver's nonce. So a host without
 * the group's key cannot make a valid tag, and gets no answer. A host that replays a recorded hello
 * gets this node's nonce, but nothing more.
 */
int transfer_accept(struct transfer *t, struct store *st, const struct transfer_hello *hello,
		    struct transfer_want *want)
{
	const bool encrypted = !memcmp(hello->magic, ENCRYPTED_MAGIC, sizeof(hello->magic));
	int rc;

	if (!encrypted && memcmp(hello->magic, SNAPSHOT_MAGIC, sizeof(hello->magic)))
		return -EPROTO;
	t->source = true;
	t->key = (struct transfer_key){ .has_id = true, .id = be32toh(hello->key_id) };
	t->key.encrypted = encrypted;
	memcpy(t->key.nonces[0], hello->nonce, sizeof(hello->nonce));
	rc = base_derive_key(st->nl, st->name, &t->key) ? :
	     transfer_check(t, hello, sizeof(*hello));
	if (rc)
		return rc;
	signal(TRANSFER_EVICT, SIG_IGN);
	randombytes_buf(t->key.nonces[1], sizeof(hello->nonce));
	rc = base_derive_key(st->nl, st->name, &t->key) ? :
	     transfer_put(t, t->key.nonces[1], sizeof(hello->nonce)) ? :
	     transfer_get(t, want, sizeof(*want));
	if (rc)
		return rc;
	/* The receiver has proved that it has the key, so cancel the alarm from tcp_serve(). */
	alarm(0);
	return 0;
}

int transfer_greet(struct transfer *t, struct store *st)
{
	struct transfer_hello hello = { .group = htobe32(st->group.id) };
	int rc;

	randombytes_buf(hello.nonce, sizeof(hello.nonce));
	memcpy(t->key.nonces[0], hello.nonce, sizeof(hello.nonce));
	rc = base_derive_key(st->nl, st->name, &t->key);
	if (rc == -EPROTONOSUPPORT) {
		t->key.encrypted = true;
		rc = base_derive_key(st->nl, st->name, &t->key);
	}
	memcpy(hello.magic, t->key.encrypted ? ENCRYPTED_MAGIC : SNAPSHOT_MAGIC,
	       sizeof(hello.magic));
	hello.key_id = htobe32(t->key.id);
	return rc ? : transfer_put(t, &hello, sizeof(hello));
}

/* Read the source's reply to transfer_greet(), and send a &struct transfer_want. */
int transfer_want(struct transfer *t, struct store *st, uint64_t least, uint64_t state)
{
	const struct transfer_want want = { .least = htobe64(least), .state = htobe64(state) };

	return transfer_read(t, t->key.nonces[1], sizeof(t->key.nonces[1])) ? :
	       base_derive_key(st->nl, st->name, &t->key) ? :
	       transfer_check(t, t->key.nonces[1], sizeof(t->key.nonces[1])) ? :
	       transfer_put(t, &want, sizeof(want));
}

/* @length is as the source has sent it. */
static int transfer_get_index(struct transfer *t, uint64_t length, struct snapshot *s)
{
	if (!length || be64toh(length) > INDEX_MAX)
		return length ? -EFBIG : -ENODATA;
	s->index_length = be64toh(length);
	s->index = malloc(s->index_length);
	if (!s->index)
		return -ENOMEM;
	return transfer_get(t, s->index, s->index_length) ? : snapshot_parse(s);
}

/*
 * Get the index of a snapshot that the source may have to make. A silent source may also hang, so
 * the first wait is short, and the other members get their turn before a longer one.
 */
static int transfer_await(struct transfer *t, struct store *st, uint64_t least, uint64_t state,
			  struct snapshot *s)
{
	int rc = transfer_greet(t, st) ? : transfer_want(t, st, least, state);
	uint64_t length;

	*s = (struct snapshot){ .fd = -1 };
	if (rc)
		return rc;
	t->spare = t->patience;
	rc = transfer_get(t, &length, sizeof(length));
	t->spare = 0;
	if (rc != -ETIMEDOUT)
		return rc ? : transfer_get_index(t, length, s);
	t->patience = MIN(2 * t->patience + 1, PATIENCE_MAX);
	return -ETIME;
}

/*
 * Ask for a snapshot whose instance is @least or higher, and get the snapshot's index. Returns
 * -ENODATA if the source has no such snapshot. The caller closes @s, also after an error.
 */
int transfer_ask(struct transfer *t, struct store *st, uint64_t least, struct snapshot *s)
{
	struct trim_view v;

	store_view(st, &v, NULL);
	return transfer_await(t, st, least, t->needs_state || trim_has_application(&v), s);
}

/* Like transfer_ask(), for the earliest snapshot after which the source's entries fit this node. */
int transfer_ask_start(struct transfer *t, struct store *st, struct snapshot *s)
{
	/* After a failure, the node would begin without the older entries. */
	t->patience = PATIENCE_START;
	return transfer_await(t, st, LEAST_BIAS + st->group.log_size, WANT_START, s);
}

/* Like transfer_ask(), for the segment with values whose range includes @instance. */
int transfer_ask_segment(struct transfer *t, struct store *st, uint64_t instance,
			 struct snapshot *s)
{
	const int rc = transfer_await(t, st, LEAST_BIAS + instance, WANT_SEGMENT, s);

	if (!rc && (s->segment != SEGMENT_VALUES || s->body > SEGMENT_BYTES ||
		    instance <= s->after || instance > s->instance))
		return -EPROTO;
	return rc;
}

int transfer_ask_move(struct transfer *t, struct store *st, const struct transfer_move *move,
		      struct transfer_moved *answer)
{
	uint64_t length;
	const int rc = transfer_greet(t, st) ? : transfer_want(t, st, LEAST_BIAS, WANT_MOVE) ? :
		       transfer_get(t, &length, sizeof(length));

	if (rc || length != HAS_HOLDINGS)
		return rc ? : -EPROTO;
	return transfer_put(t, move, sizeof(*move)) ? : transfer_get(t, answer, sizeof(*answer));
}

/* The rest of WANT_COMPARE. A source that does not know the question gives zeros in @answer. */
int transfer_compare(struct transfer *t, const struct transfer_log *log,
		     struct transfer_compared *answer)
{
	uint64_t length;
	const int rc = transfer_get(t, &length, sizeof(length));

	*answer = (struct transfer_compared){ .hashes = 0 };
	if (rc || !length)
		return rc;
	return transfer_put(t, log, sizeof(*log)) ? : transfer_get(t, answer, sizeof(*answer));
}

static int transfer_get_copy(struct transfer *t, struct holdings *h)
{
	struct transfer_copy copy;
	const int rc = transfer_get(t, &copy, sizeof(copy));

	if (rc)
		return rc;
	h->extended = true;
	h->copy_instance = be64toh(copy.instance);
	h->live = copy.live;
	h->passed = copy.passed;
	memcpy(h->identity, copy.identity, sizeof(h->identity));
	memcpy(h->incarnation, copy.incarnation, sizeof(h->incarnation));
	return 0;
}

/* Get the answer to WANT_HOLDINGS. */
int transfer_get_holdings(struct transfer *t, struct holdings *h)
{
	struct transfer_holdings w;
	uint64_t length;
	int rc = transfer_get(t, &length, sizeof(length));

	if (!rc && be64toh(length) < HAS_COPY)
		return -EPROTO;
	rc = rc ? : transfer_get(t, &w, sizeof(w));
	if (rc)
		return rc;
	*h = (struct holdings){
		.trim = be64toh(w.trim),
		.prefix = be64toh(w.prefix),
		.state = be64toh(w.state),
		.application = w.application,
		.quarantined = be64toh(w.application) == APPLICATION_QUARANTINED,
		.skipped = w.skipped,
		.fetched = w.fetched,
		.durable = w.durable,
		.down = w.down,
		.busy = w.busy,
		.saves = w.busy ? be64toh(w.busy) - 1 : 0,
	};
	memcpy(h->service, w.service, PAXOSNL_NAME_MAX);
	return length == HAS_HOLDINGS ? 0 : transfer_get_copy(t, h);
}

/* Get the connection's shortest round-trip time in microseconds, 0 = unknown. */
uint64_t transfer_round_trip(const struct transfer *t)
{
	struct tcp_info info = { .tcpi_min_rtt = 0 };
	socklen_t length = sizeof(info);

	getsockopt(t->fd, IPPROTO_TCP, TCP_INFO, &info, &length);
	return info.tcpi_min_rtt;
}

/* Get @count blocks from the source, beginning with block @first. @bytes is room for one block. */
[[nodiscard]]
static int transfer_fetch(struct transfer *t, struct snapshot *s, uint64_t first, uint64_t count,
			  void *bytes)
{
	const struct transfer_request request = {
		.first = htobe64(first), .count = htobe64(count),
	};
	int rc = transfer_put(t, &request, sizeof(request));
	uint64_t i;

	for (i = first; i < first + count && !rc; i++) {
		const size_t length = snapshot_block_length(s, i);

		rc = (transfer_tags_blocks(t, s) ? transfer_get : transfer_read)(t, bytes, length);
		if (!rc && !snapshot_block_is_intact(s, i, bytes))
			rc = -EBADMSG;
		rc = rc ? : snapshot_write_block(s->fd, bytes, length, i);
		t->received += length;
		t->steps++;
	}
	return rc;
}

/*
 * Is block @i available without asking the source? An earlier transfer may have left the block in
 * the file of @s. If the node's old snapshot has the same block, copy it from there. Returns 1,
 * 0 or a negative errno.
 */
static int transfer_has_block(struct snapshot *s, const struct snapshot *old, uint64_t i,
			      void *bytes)
{
	const size_t sum = i * SNAPSHOT_SUM;

	if (!snapshot_read_block(s, s->fd, i, bytes))
		return 1;
	if (i >= old->blocks || memcmp(old->index + sum, s->index + sum, SNAPSHOT_SUM) ||
	    snapshot_read_block(s, old->fd, i, bytes))
		return 0;
	return snapshot_write_block(s->fd, bytes, snapshot_block_length(s, i), i) ? : 1;
}

/* After a failed flush any block of the file may be lost, so empty the file. */
[[nodiscard]] static int transfer_flush(struct snapshot *s)
{
	const int rc = fdatasync(s->fd) ? -errno : 0;

	return rc && ftruncate(s->fd, 0) ? -errno : rc;
}

/*
 * Fetch all missing blocks. Each request costs a round trip, so ask for more blocks at once if the
 * round trip is long: one block, plus one for each ms of the round trip. On a fast link, ask for
 * more still, so that the two hosts work at the same time.
 */
[[nodiscard]]
static int transfer_fill(struct transfer *t, struct store *st, struct snapshot *s,
			 const struct snapshot *old)
{
	static uint8_t bytes[SNAPSHOT_BLOCK];
	uint64_t i, count, begun, trip, took, more = 0;
	int rc = 0;

	for (i = 0; i < s->blocks && !rc; i += count ? : 1) {
		progress_show("fetching a snapshot", i * SNAPSHOT_BLOCK, s->body, PROGRESS_BYTES);
		trip = transfer_round_trip(t);
		count = 0;
		while (count < MIN(1 + more + trip / 1000, REQUEST_MAX) && i + count < s->blocks &&
		       !(rc = transfer_has_block(s, old, i + count, bytes)))
			count++;
		rc = MIN(rc, 0);
		t->steps++;
		if (rc || !count)
			continue;
		begun = nl_now() + trip;
		rc = transfer_check_form(t, st) ? : transfer_fetch(t, s, i, count, bytes);
		if (!rc && t->gentle)
			rc = transfer_flush(s);
		took = MAX(nl_now(), begun) - begun;
		if (t->received >= BURST_BYTES && !t->gentle)
			more = took < REQUEST_US ? MIN(more + 1, REQUEST_MAX) : more / 2;
		if (!rc && t->pause && t->pause(took, t->data)) {
			transfer_end(t);
			rc = -EINTR;
		}
	}
	return rc;
}

/* Tell the source that this node needs no further block. An error does not matter any more. */
void transfer_end(struct transfer *t)
{
	(void)transfer_fetch(t, NULL, 0, 0, NULL);
}

/* Receive the snapshot @s into @t->file. transfer_ask() has set the index of @s. */
int transfer_receive(struct transfer *t, struct store *st, struct snapshot *s)
{
	char path[PATH_MAX];
	struct snapshot old;
	int rc;

	s->fd = open(store_path(st, t->file ? : "partial", path),
		     O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (s->fd < 0)
		return -errno;
	store_find(st, &old);
	rc = transfer_fill(t, st, s, &old);
	progress_end();
	snapshot_close(&old);
	if (rc)
		return rc;
	transfer_end(t);
	if (ftruncate(s->fd, (off_t)s->body))
		return -errno;
	return snapshot_write_at(s->fd, s->index, s->index_length, s->body);
}

/* Receive the blocks of the segment @s into memory, because only a part of it may be needed. */
int transfer_receive_segment(struct transfer *t, struct store *st, struct snapshot *s)
{
	int rc;

	s->fd = memfd_create("segment", MFD_CLOEXEC);
	if (s->fd < 0)
		return -errno;
	rc = transfer_fill(t, st, s, &(struct snapshot){ .fd = -1 });
	progress_end();
	if (!rc)
		transfer_end(t);
	return rc;
}

/* Make @s the node's snapshot. The one that it replaces may have the sessions of the trim point. */
int transfer_keep(const struct transfer *t, struct store *st, const struct snapshot *s)
{
	const int rc = store_check_fetched(st, s);

	if (rc)
		return rc;
	reader_keep_sessions(st, st->group.trim);
	store_note_copy(st, s->instance);
	return store_commit(st, t->file ? : "partial", s);
}
