// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the decoder. For any input the decoder must return either a message or the reason for
 * refusing the input. The decoder must not read beyond the input. A decoded message must give the
 * same bytes when it is encoded again.
 */
#include "../../kmod/crypto/cipher.h"
#include "fuzz.h"
#include "types/pool.h"
#include "wire/bundle.h"
#include "wire/liveness.h"
#include "wire/wire.h"

/* Memory for the value that is being checked. */
static struct paxos_pool pool;

static void fill_pool(void)
{
	enum paxos_chunk_class class;

	if (pool.limit)
		return;
	paxos_pool_init(&pool, 1 << 24);
	/* Room for a value of any length in each entry of a message. */
	pool.reserve[PAXOS_CHUNK_PAGE] = PAXOS_ENTRIES_MAX * PAXOS_VALUE_PAGES;
	pool.reserve[PAXOS_CHUNK_MIDDLE] = PAXOS_ENTRIES_MAX;
	pool.reserve[PAXOS_CHUNK_SMALL] = PAXOS_ENTRIES_MAX;
	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++) {
		uint32_t n = paxos_pool_wants(&pool, class);

		while (n--)
			paxos_pool_give(&pool, class, calloc(1, paxos_pool_chunk_size(class)));
	}
}

/* Check that the bytes of an entry lie inside the datagram, and copy them into a new value. */
static void take_bytes(struct paxos_msg *msg, struct paxos_entry *entry, const uint8_t *data,
		       size_t size)
{
	uint32_t offset = entry->offset, length = entry->carried ? entry->length : entry->part;

	if (!entry->carried && !entry->part)
		return;
	if (msg->type == PAXOS_WIRE_FRAGMENT) {
		offset = msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE;
		length = paxos_wire_fragment_bytes(msg);
	}
	fuzz_check(entry->bytes >= data);
	fuzz_check(entry->bytes + length <= data + size);
	entry->value = paxos_value_alloc(&pool, entry->length, entry->kind, NULL);
	fuzz_check(entry->value);
	paxos_value_write(entry->value, offset, entry->bytes, length);
}

/*
 * The encoded message must equal the input. The comparison skips the key id and the tag, because
 * the encoder does not write these fields. Only paxos_tag_seal() and paxos_tag_seal_liveness()
 * write them.
 */
static void check_bytes(uint8_t *again, const uint8_t *data, size_t size)
{
	const size_t key = offsetof(struct paxos_wire_header, key), tag = size - PAXOS_WIRE_TAG;

	memcpy(again + key, data + key, sizeof(__be16));
	memcpy(again + tag, data + tag, PAXOS_WIRE_TAG);
	fuzz_check(!memcmp(again, data, size));
}

static const struct paxos_keyring *keyring(void)
{
	static struct paxos_keyring ring;

	if (!ring.accepts)
		paxos_key_make(&ring.key[0], (const uint8_t *)"the key of the fuzzer's messages");
	ring.accepts = 1;
	return &ring;
}

/* The input cannot be a message that was encrypted with this key. */
static void check_forgery(const uint8_t *data, size_t size)
{
	uint32_t group;
	uint8_t sender;

	if (paxos_wire_peek(data, size, &group, &sender) == PAXOS_REASON_OK)
		fuzz_check(paxos_cipher_open(paxos_cipher_get(), keyring(), &data, size));
}

/* @data is a decrypted message. Encrypting and decrypting @again must give it back. */
static void check_encrypted(uint8_t *again, size_t length, const uint8_t *data, size_t size)
{
	const size_t key = offsetof(struct paxos_wire_header, key), rest = key + sizeof(__be16);
	const uint8_t *clear = again;

	fuzz_check(paxos_cipher_seal(paxos_cipher_get(), keyring()->key, 0, again, length) == size);
	fuzz_check(!paxos_cipher_open(paxos_cipher_get(), keyring(), &clear, size));
	fuzz_check(!memcmp(clear, data, key));
	fuzz_check(!memcmp(clear + rest, data + rest,
			   size - rest - PAXOS_WIRE_AEAD_TAG - PAXOS_WIRE_NONCE));
}

static void check_message(struct paxos_header *header, struct paxos_msg *msg,
			  const uint8_t *data, size_t size)
{
	const bool is_probe = msg->type == PAXOS_WIRE_PATH && !msg->path.answer;
	const size_t length = header->encrypted && !is_probe ? size - PAXOS_WIRE_OVERHEAD : size;
	uint8_t again[PAXOS_WIRE_LONG];
	uint16_t i;

	fuzz_check(msg->n_entries <= PAXOS_ENTRIES_MAX);
	fuzz_check(header->sender >= 1 && header->sender <= PAXOS_NODE_MAX);
	fuzz_check(header->type == msg->type && *paxos_wire_type_name(msg->type) != '?');
	for (i = 0; i < msg->n_entries; i++)
		take_bytes(msg, &msg->entry[i], data, size);
	fuzz_check(paxos_wire_size(msg) == length);
	fuzz_check(paxos_wire_encode(again, sizeof(again), header, msg) == length);
	/* The header's flags belong to the tag. */
	again[offsetof(struct paxos_wire_header, flags)] =
		data[offsetof(struct paxos_wire_header, flags)] & PAXOS_WIRE_HEADER_UNIVERSAL;
	if (header->encrypted)
		check_encrypted(again, length, data, size);
	else
		check_bytes(again, data, size);
	for (i = 0; i < msg->n_entries; i++)
		paxos_value_put(msg->entry[i].value);
	paxos_pool_drain(&pool);
	fuzz_check(!pool.used);
}

/* A bundle must consist of whole messages of equal length. */
static void check_split(const uint8_t *data, size_t size)
{
	enum paxos_reason reason;
	uint32_t group;
	uint8_t sender;
	size_t unit, at;

	reason = paxos_bundle_split(data, size, &unit);
	if (reason != PAXOS_REASON_OK) {
		fuzz_check(reason == PAXOS_REASON_BUNDLE && size > PAXOS_BUNDLE_UNIT);
		return;
	}
	fuzz_check(unit == size || (unit == PAXOS_BUNDLE_UNIT && size <= PAXOS_WIRE_MAX));
	for (at = 0; unit < size && at < size; at += unit) {
		fuzz_check(at + unit <= size);
		reason = paxos_wire_peek(data + at, unit, &group, &sender);
		fuzz_check(reason == PAXOS_REASON_OK || reason == PAXOS_REASON_FIELD);
	}
}

/*
 * A valid LIVENESS message must give the same bytes when it is written again. The receiver must
 * accept the message the first time, and must refuse a second copy.
 */
static void check_liveness(const uint8_t *data, size_t size)
{
	struct paxos_liveness from = { }, to = { };
	struct paxos_epoch epoch_id, own = { };
	uint8_t again[PAXOS_LIVENESS_SIZE];
	enum paxos_reason reason;
	struct paxos_liveness_msg beat;

	if (!paxos_liveness_is_message(data, size))
		return;
	reason = paxos_liveness_read(data, &beat);
	fuzz_check(*paxos_reason_name(reason));
	if (reason != PAXOS_REASON_OK)
		return;
	epoch_id = (struct paxos_epoch){ .run_id = beat.run_id, .epoch = beat.epoch };
	from.last_run_id = beat.echo_run_id;
	from.last_number = beat.echo_number;
	paxos_liveness_write(&from, &epoch_id, beat.number, 1, beat.answer, again);
	check_bytes(again, data, size);
	own.run_id = beat.echo_run_id;
	to.sent = beat.number;
	fuzz_check(paxos_liveness_receive(&to, &own, &beat, 1) == PAXOS_REASON_OK);
	fuzz_check(to.heard.epoch_id && to.heard.epoch_id == paxos_epoch_id(&epoch_id));
	fuzz_check(!to.heard.answered_at == (!beat.echo_number || beat.echo_number > to.sent));
	fuzz_check(paxos_liveness_receive(&to, &own, &beat, 2) == PAXOS_REASON_DUPLICATE);
	fuzz_check(to.heard.heard_at == 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	struct paxos_header header;
	enum paxos_reason reason;
	struct paxos_msg msg = { .entry = entry };
	uint8_t *copy;

	fill_pool();
	/*
	 * Copy the input to a buffer of exactly the same length, so that ASan detects any read
	 * beyond the end of the input.
	 */
	copy = malloc(size);
	if (!copy && size)
		abort();
	if (size)
		memcpy(copy, data, size);
	if (size) {
		msg.type = data[0];
		msg.n_entries = 0;
		/* A question about the path has no size of its own: its sender chooses one. */
		if (msg.type == PAXOS_WIRE_PATH)
			msg.path.answer = true;
		fuzz_check(*paxos_wire_type_name(data[0]));
		/* A LIVENESS message belongs to no group, so it lacks the usual header. */
		fuzz_check(paxos_wire_size(&msg) >= PAXOS_WIRE_FRAME ||
			   data[0] == PAXOS_WIRE_LIVENESS ||
			   *paxos_wire_type_name(data[0]) == '?');
	}
	check_split(copy, size);
	check_liveness(copy, size);
	check_forgery(copy, size);
	reason = paxos_wire_decode(copy, size, &header, &msg, entry);
	fuzz_check(*paxos_reason_name(reason));
	if (reason == PAXOS_REASON_OK)
		check_message(&header, &msg, copy, size);
	free(copy);
	return 0;
}

/*
 * Turn the input into a bundle. If the input has room for two or more messages, cut the input after
 * the last whole message. If the input has room for only one message, append copies of that
 * message.
 */
static size_t make_bundle(uint8_t *data, size_t size, size_t max_size,
			  struct paxos_wire_header *w)
{
	size_t at;

	if (size < PAXOS_BUNDLE_UNIT)
		return size;
	w->type = PAXOS_WIRE_HEARTBEAT;
	w->length = htobe16(PAXOS_BUNDLE_UNIT);
	if (size >= 2 * PAXOS_BUNDLE_UNIT)
		return size - size % PAXOS_BUNDLE_UNIT;
	memcpy(data, w, sizeof(*w));
	for (at = PAXOS_BUNDLE_UNIT; at + PAXOS_BUNDLE_UNIT <= max_size &&
	     at + PAXOS_BUNDLE_UNIT <= PAXOS_WIRE_MAX; at += PAXOS_BUNDLE_UNIT)
		memcpy(data + at, data, PAXOS_BUNDLE_UNIT);
	return at;
}

static size_t make_liveness(uint8_t *data, size_t size, size_t max_size)
{
	struct paxos_wire_liveness w = { };

	if (max_size < sizeof(w))
		return size;
	memcpy(&w, data, size < sizeof(w) ? size : sizeof(w));
	w.version = PAXOS_WIRE_VERSION;
	w.type = PAXOS_WIRE_LIVENESS;
	w.length = htobe16(sizeof(w));
	w.sender = 0;
	w.group = 0;
	w.flags &= PAXOS_WIRE_LIVENESS_ANSWER;
	w.pad = 0;
	memcpy(data, &w, sizeof(w));
	return sizeof(w);
}

/*
 * Repair the header after most mutations. With a wrong header, the decoder would refuse the input
 * at once and never reach its other checks.
 */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned int seed)
{
	struct paxos_wire_header w;
	uint32_t random = seed;

	size = LLVMFuzzerMutate(data, size, max_size);
	if (fuzz_random(&random) % 32 == 0)
		return make_liveness(data, size, max_size);
	if (size < sizeof(w) || fuzz_random(&random) % 16 == 0)
		return size;
	/* The length of a message is a multiple of eight. */
	if (fuzz_random(&random) % 4)
		size &= ~(size_t)7;
	memcpy(&w, data, sizeof(w));
	w.version = PAXOS_WIRE_VERSION;
	w.type = (uint8_t)(1 + (w.type - 1u) % (__PAXOS_WIRE_MAX - 1));
	w.length = htobe16((uint16_t)size);
	w.sender = (uint8_t)(1 + (w.sender - 1u) % PAXOS_NODE_MAX);
	w.flags &= PAXOS_WIRE_HEADER_UNIVERSAL | PAXOS_WIRE_HEADER_ENCRYPTED;
	if (!w.flags && size + PAXOS_WIRE_OVERHEAD <= max_size && fuzz_random(&random) % 16 == 0) {
		memset(data + size, 0, PAXOS_WIRE_OVERHEAD);
		size += PAXOS_WIRE_OVERHEAD;
		w.length = htobe16((uint16_t)size);
		w.flags = PAXOS_WIRE_HEADER_ENCRYPTED;
	}
	if (fuzz_random(&random) % 16 == 0)
		size = make_bundle(data, size, max_size, &w);
	memcpy(data, &w, sizeof(w));
	return size;
}
