// SPDX-License-Identifier: GPL-2.0
/*
 * The digest of a value: SipHash-1-3 with all 64 bits of its result. The kernel's hsiphash()
 * returns only 32 bits, and its siphash() is SipHash-2-4, which runs two rounds for each word
 * instead of one. Speed matters, because this hash is computed often: for every value, for the
 * authentication tag of every long message, and for every batch of the journal.
 */

#include "digest.h"

static u64 read_le64(const u8 *at)
{
	__le64 w;

	memcpy(&w, at, sizeof(w));
	return le64_to_cpu(w);
}

/*
 * Build the last word of the input. This word contains the bytes that follow the last whole 8-byte
 * word. Its highest byte is the length of the input, modulo 256.
 */
static u64 last_word(const u8 *at, size_t len)
{
	u64 last = (u64)len << 56;
	u32 shift = 0;

	if (len & 4) {
		__le32 w;

		memcpy(&w, at, sizeof(w));
		last |= le32_to_cpu(w);
		at += sizeof(w);
		shift = 32;
	}
	if (len & 2) {
		__le16 w;

		memcpy(&w, at, sizeof(w));
		last |= (u64)le16_to_cpu(w) << shift;
		at += sizeof(w);
		shift += 16;
	}
	if (len & 1)
		last |= (u64)*at << shift;
	return last;
}

struct sip {
	u64 a, b, c, d;
};

static void sip_begin(struct sip *s, const u8 identity[16])
{
	u64 key[2];

	paxos_digest_key(key, identity);
	s->a = SIPHASH_CONST_0 ^ key[0];
	s->b = SIPHASH_CONST_1 ^ key[1];
	s->c = SIPHASH_CONST_2 ^ key[0];
	s->d = SIPHASH_CONST_3 ^ key[1];
}

static void sip_mix(struct sip *s, u64 m)
{
	s->d ^= m;
	SIPHASH_PERMUTATION(s->a, s->b, s->c, s->d);
	s->a ^= m;
}

static u64 sip_end(struct sip *s, u64 last)
{
	sip_mix(s, last);
	s->c ^= 0xff;
	SIPHASH_PERMUTATION(s->a, s->b, s->c, s->d);
	SIPHASH_PERMUTATION(s->a, s->b, s->c, s->d);
	SIPHASH_PERMUTATION(s->a, s->b, s->c, s->d);
	return s->a ^ s->b ^ s->c ^ s->d;
}

/**
 * paxos_digest_bytes - compute the SipHash-1-3 of bytes
 * @identity: the key of the hash, read as two big-endian 64-bit numbers; for the digest of a value,
 *	this is the identity that the group had before any recovery
 * @data: the bytes, at any alignment
 * @len: number of bytes
 *
 * Every machine reads @data as little-endian words, so all nodes compute the same hash.
 *
 * Return: the hash.
 */
__flatten
u64 paxos_digest_bytes(const u8 identity[16], const void *data, size_t len)
{
	const u8 *at = data, *tail = at + (len & ~(size_t)7);
	struct sip s;

	sip_begin(&s, identity);
	for (; tail - at >= 32; at += 32) {
		sip_mix(&s, read_le64(at));
		sip_mix(&s, read_le64(at + 8));
		sip_mix(&s, read_le64(at + 16));
		sip_mix(&s, read_le64(at + 24));
	}
	for (; at != tail; at += 8)
		sip_mix(&s, read_le64(at));
	return sip_end(&s, last_word(at, len));
}

/**
 * paxos_digest_copy - copy bytes, and hash a word followed by these bytes with SipHash-1-3
 * @identity: as for paxos_digest_bytes()
 * @head: the word, hashed before the bytes
 * @to: destination of the bytes
 * @from: the bytes
 * @len: number of bytes
 *
 * This reads each byte of @from once, so the copy has exactly the bytes that were hashed.
 *
 * Return: the hash.
 */
__flatten
u64 paxos_digest_copy(const u8 identity[16], __be64 head, u8 *to, const u8 *from, size_t len)
{
	const size_t whole = len & ~(size_t)7;
	struct sip s;
	size_t i;

	sip_begin(&s, identity);
	sip_mix(&s, read_le64((const u8 *)&head));
	for (i = 0; i < whole; i += 8) {
		memcpy(to + i, from + i, 8);
		sip_mix(&s, read_le64(to + i));
	}
	for (; i < len; i++)
		to[i] = from[i];
	return sip_end(&s, last_word(to + whole, sizeof(head) + len));
}
