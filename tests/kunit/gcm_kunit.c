// SPDX-License-Identifier: GPL-2.0
/* Tests of the kernel's AES-GCM, as traffic keys use it. */

#include <crypto/paxos_aes.h>
#include <kunit/test.h>
#include <linux/bottom_half.h>
#include <linux/crypto.h>

#include "crypto/aes_gcm.h"
#include "crypto/cipher.h"
#include "memory/scratch.h"

#define HEADER	sizeof(struct paxos_wire_header)

/* The key and the nonce are the first bytes of @plain. */
struct bed {
	struct paxos_traffic_key *key;
	u8 plain[PAXOS_WIRE_LONG];
	u8 sealed[2][PAXOS_WIRE_LONG];
};

static void free_key(void *key)
{
	paxos_gcm_free(key);
}

static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);
	static const struct paxos_traffic_key numbers;
	size_t i;

	KUNIT_ASSERT_NOT_NULL(test, bed);
	if (paxos_cipher_load() || !paxos_gcm_exists())
		kunit_skip(test, "this CPU or kernel has no AES-GCM");
	for (i = 0; i < sizeof(bed->plain); i++)
		bed->plain[i] = i % 251;
	bed->key = paxos_gcm_alloc(&numbers, bed->plain);
	KUNIT_ASSERT_NOT_NULL(test, bed->key);
	KUNIT_ASSERT_EQ(test, kunit_add_action_or_reset(test, free_key, bed->key), 0);
	return bed;
}

/* Encrypt a message into @buf. Does it decrypt, and does it fail to with a wrong bit? */
static bool seals_and_opens(struct bed *bed, u8 *buf, size_t len)
{
	const struct paxos_traffic_key *key = bed->key;
	const u8 *nonce = bed->plain + PAXOS_KEY_LEN, *clear;
	bool refused;

	memcpy(buf, bed->plain, len);
	key->encrypt(key, buf, len, nonce);
	buf[HEADER] ^= 1;
	refused = !key->decrypt(key, buf, len, nonce);
	buf[HEADER] ^= 1;
	clear = key->decrypt(key, buf, len, nonce);
	return refused && clear && !memcmp(clear, bed->plain, HEADER + paxos_cipher_body(len));
}

static void result_is_that_of_openssl(struct kunit *test)
{
	static const u8 tag[PAXOS_WIRE_AEAD_TAG] = {
		0xb4, 0xd5, 0x10, 0x1a, 0x64, 0xcb, 0xd3, 0x49,
		0xe4, 0xe8, 0x67, 0xb6, 0x9d, 0x97, 0x05, 0x96,
	};
	struct bed *bed = new_bed(test);
	bool works, fast;

	local_bh_disable();
	paxos_scratch_lock();
	fast = paxos_gcm_is_fast(bed->key);
	works = seals_and_opens(bed, bed->sealed[0], PAXOS_WIRE_LONG);
	paxos_scratch_unlock();
	local_bh_enable();
	KUNIT_EXPECT_TRUE(test, fast);
	KUNIT_EXPECT_TRUE(test, works);
	KUNIT_EXPECT_MEMEQ(test, bed->sealed[0] + HEADER + paxos_cipher_body(PAXOS_WIRE_LONG), tag,
			   sizeof(tag));
}

#if defined(CONFIG_X86_64) && !defined(CONFIG_UML)
/* Only a kernel with the internal algorithm lets a softirq interrupt a user of the FPU. */
static bool may_lack_the_fpu(void)
{
	return crypto_has_alg("__gcm(aes)", CRYPTO_ALG_INTERNAL, CRYPTO_ALG_INTERNAL);
}
#else
#define may_lack_the_fpu()	false
#define kernel_fpu_begin()	do { } while (0)
#define kernel_fpu_end()	do { } while (0)
#endif

/* The internal algorithm would begin to use the FPU a second time, which the kernel warns of. */
static void key_works_while_the_fpu_is_in_use(struct kunit *test)
{
	static const u16 lengths[] = { 104, 200, PAXOS_WIRE_MAX, 4200, PAXOS_WIRE_LONG };
	struct bed *bed = new_bed(test);
	bool works, fast;
	size_t i;

	if (!may_lack_the_fpu())
		kunit_skip(test, "a softirq of this kernel can always use the FPU");
	for (i = 0; i < ARRAY_SIZE(lengths); i++) {
		local_bh_disable();
		paxos_scratch_lock();
		works = seals_and_opens(bed, bed->sealed[0], lengths[i]);
		kernel_fpu_begin();
		fast = paxos_gcm_is_fast(bed->key);
		works &= seals_and_opens(bed, bed->sealed[1], lengths[i]);
		kernel_fpu_end();
		paxos_scratch_unlock();
		local_bh_enable();
		KUNIT_EXPECT_FALSE(test, fast);
		KUNIT_EXPECT_TRUE(test, works);
		KUNIT_EXPECT_MEMEQ(test, bed->sealed[0], bed->sealed[1],
				   lengths[i] - PAXOS_WIRE_NONCE);
	}
}

static struct kunit_case gcm_cases[] = {
	KUNIT_CASE(result_is_that_of_openssl),
	KUNIT_CASE(key_works_while_the_fpu_is_in_use),
	{ }
};

static struct kunit_suite gcm_suite = {
	.name = "paxos_gcm",
	.test_cases = gcm_cases,
};

kunit_test_suites(&gcm_suite);
