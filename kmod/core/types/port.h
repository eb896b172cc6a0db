/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This file includes the kernel interfaces that the core (kmod/core/) uses. It also defines
 * userspace versions of them, so that the module, the tests and the simulator run the same code.
 * Keep this file short. If code needs further kernel interfaces, put that code into the callers of
 * the core.
 */
#ifndef _PAXOS_CORE_PORT_H
#define _PAXOS_CORE_PORT_H

#ifdef __KERNEL__

#include <linux/atomic.h>
#include <asm/barrier.h>
#include <linux/bitops.h>
#include <linux/bug.h>
#include <linux/build_bug.h>
#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/llist.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/refcount.h>
#include <linux/siphash.h>
#include <linux/string.h>
#include <linux/types.h>
#include <crypto/blake2s.h>

/*
 * __flatten inlines all calls in a function. In a kernel with KASAN, inlined functions do not share
 * stack space, so a flattened function would need too much stack. Disable __flatten there.
 */
#ifdef CONFIG_KASAN
#undef __flatten
#define __flatten
#endif

#define paxos_ref		refcount_struct
#define paxos_ref_set		refcount_set
#define paxos_ref_get		refcount_inc
#define paxos_ref_put		refcount_dec_and_test
#define paxos_ref_read		refcount_read

/* A violated invariant is a bug in this module: report it a single time, and continue safely. */
#define PAXOS_VIOLATED(cond)	WARN_ON_ONCE(cond)

static inline u64 paxos_siphash(const u64 key[2], const void *data, size_t len)
{
	const siphash_key_t k = { { key[0], key[1] } };

	return siphash(data, len, &k);
}

/*
 * The result is the same as if paxos_siphash() hashed the four numbers in little-endian byte order.
 */
static inline u64 paxos_siphash_4u64(const u64 key[2], u64 a, u64 b, u64 c, u64 d)
{
	const siphash_key_t k = { { key[0], key[1] } };

	return siphash_4u64(a, b, c, d, &k);
}

static inline u64 paxos_siphash_3u64(const u64 key[2], u64 a, u64 b, u64 c)
{
	const siphash_key_t k = { { key[0], key[1] } };

	return siphash_3u64(a, b, c, &k);
}

static inline void paxos_blake2s(u8 out[32], const void *data, size_t len)
{
	blake2s(NULL, 0, data, len, out, 32);
}

#if defined(CONFIG_X86_64) && !defined(CONFIG_UML)
#include <asm/cpufeature.h>
#include <asm/fpu/api.h>

#define PAXOS_AVX2

/* If this returns true, the caller may use AVX2, and must not sleep, until paxos_avx2_end(). */
static inline bool paxos_avx2_begin(void)
{
	if (!boot_cpu_has(X86_FEATURE_AVX2) ||
	    !cpu_has_xfeatures(XFEATURE_MASK_SSE | XFEATURE_MASK_YMM, NULL) || !irq_fpu_usable())
		return false;
	kernel_fpu_begin();
	return true;
}

#define paxos_avx2_end		kernel_fpu_end
#endif

#else

#include <endian.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <linux/types.h>

typedef uint8_t u8;
typedef uint16_t u16;
typedef uint32_t u32;
typedef uint64_t u64;

#define __force
#define U64_MAX			UINT64_MAX
#define U32_MAX			UINT32_MAX
#define U16_MAX			UINT16_MAX
#define BIT_ULL(n)		(1ULL << (n))
#define DIV_ROUND_UP(n, d)	(((n) + (d) - 1) / (d))
#ifndef ARRAY_SIZE
#define ARRAY_SIZE(a)		(sizeof(a) / sizeof((a)[0]))
#endif
#define READ_ONCE(x)		(*(const volatile __typeof__(x) *)&(x))
/*
 * As in the kernel: if a reader sees the value that smp_store_release() wrote, the reader also sees
 * all writes that came before that store.
 */
#define smp_load_acquire(p)	__atomic_load_n(p, __ATOMIC_ACQUIRE)
/* Pairs with smp_load_acquire(). */
#define smp_store_release(p, v)	__atomic_store_n(p, v, __ATOMIC_RELEASE)
#define min(a, b)		((a) < (b) ? (a) : (b))
#define max(a, b)		((a) > (b) ? (a) : (b))
#define min_t(t, a, b)		min((t)(a), (t)(b))
#define max_t(t, a, b)		max((t)(a), (t)(b))
#define fallthrough		__attribute__((__fallthrough__))
#define __flatten		__attribute__((__flatten__))
#define __must_check		__attribute__((__warn_unused_result__))
#define noinline		__attribute__((__noinline__))
#define swab64			__builtin_bswap64
#define __packed		__attribute__((__packed__))
#ifndef static_assert
#define static_assert		_Static_assert
#endif
#define cpu_to_be16		htobe16
#define cpu_to_be32		htobe32
#define cpu_to_be64		htobe64
#define be16_to_cpu		be16toh
#define be32_to_cpu		be32toh
#define be64_to_cpu		be64toh
#define le16_to_cpu		le16toh
#define le32_to_cpu		le32toh
#define le64_to_cpu		le64toh
#define hweight64(x)		((unsigned int)__builtin_popcountll(x))
#define hweight32(x)		((unsigned int)__builtin_popcount(x))
#define __ffs64(x)		((unsigned int)__builtin_ctzll(x))

static inline int fls64(u64 x)
{
	return x ? 64 - __builtin_clzll(x) : 0;
}

static inline u64 div64_u64(u64 dividend, u64 divisor)
{
	return dividend / divisor;
}

static inline u64 div_u64(u64 dividend, u32 divisor)
{
	return dividend / divisor;
}

static inline u64 rol64(u64 word, unsigned int shift)
{
	return word << (shift & 63) | word >> (-shift & 63);
}

/* The same as in <linux/siphash.h>. */
#define SIPHASH_PERMUTATION(a, b, c, d) ( \
	(a) += (b), (b) = rol64((b), 13), (b) ^= (a), (a) = rol64((a), 32), \
	(c) += (d), (d) = rol64((d), 16), (d) ^= (c), \
	(a) += (d), (d) = rol64((d), 21), (d) ^= (a), \
	(c) += (b), (b) = rol64((b), 17), (b) ^= (c), (c) = rol64((c), 32))
#define SIPHASH_CONST_0		0x736f6d6570736575ULL
#define SIPHASH_CONST_1		0x646f72616e646f6dULL
#define SIPHASH_CONST_2		0x6c7967656e657261ULL
#define SIPHASH_CONST_3		0x7465646279746573ULL

struct paxos_ref {
	int count;
};

static inline void paxos_ref_set(struct paxos_ref *ref, int n)
{
	ref->count = n;
}

static inline void paxos_ref_get(struct paxos_ref *ref)
{
	ref->count++;
}

static inline bool paxos_ref_put(struct paxos_ref *ref)
{
	return --ref->count == 0;
}

static inline int paxos_ref_read(const struct paxos_ref *ref)
{
	return ref->count;
}

/* In userspace the core runs in one thread, so a plain list replaces the kernel's lock-free one. */
struct llist_node {
	struct llist_node *next;
};

struct llist_head {
	struct llist_node *first;
};

static inline void llist_add(struct llist_node *node, struct llist_head *head)
{
	node->next = head->first;
	head->first = node;
}

static inline struct llist_node *llist_del_all(struct llist_head *head)
{
	struct llist_node *first = head->first;

	head->first = NULL;
	return first;
}

#define llist_entry(ptr, type, member) \
	((type *)(void *)((char *)(ptr) - offsetof(type, member)))

/*
 * Each program that uses the core defines this function. The function may abort the program, or
 * count the violation and return.
 */
bool paxos_violated(const char *what, const char *file, int line);
#define PAXOS_VIOLATED(cond) \
	((cond) ? paxos_violated(#cond, __FILE__, __LINE__) : false)

u64 paxos_siphash(const u64 key[2], const void *data, size_t len);

static inline u64 paxos_siphash_4u64(const u64 key[2], u64 a, u64 b, u64 c, u64 d)
{
	const u64 in[] = { htole64(a), htole64(b), htole64(c), htole64(d) };

	return paxos_siphash(key, in, sizeof(in));
}

static inline u64 paxos_siphash_3u64(const u64 key[2], u64 a, u64 b, u64 c)
{
	const u64 in[] = { htole64(a), htole64(b), htole64(c) };

	return paxos_siphash(key, in, sizeof(in));
}

void paxos_blake2s(u8 out[32], const void *data, size_t len);

#define memzero_explicit	explicit_bzero

#if defined(__x86_64__) && defined(__LP64__)
#define PAXOS_AVX2
#define paxos_avx2_begin()	__builtin_cpu_supports("avx2")
#define paxos_avx2_end()	((void)0)
#endif

#endif /* __KERNEL__ */

/*
 * __uninitialized marks a large local variable that is always written before it is read. Many
 * kernels are built to clear all local variables that lack this mark. The clearing is too slow in a
 * function that runs for every datagram.
 */
#ifndef __uninitialized
#ifndef __has_attribute
#define __uninitialized
#elif __has_attribute(uninitialized)
#define __uninitialized		__attribute__((uninitialized))
#else
#define __uninitialized
#endif
#endif

/*
 * A shortcut exists to save instructions, so it checks its rules only in test builds: in the unit
 * tests, the simulator, the model checkers, the fuzzers, and in a kernel with KASAN.
 */
#if defined(PAXOS_TEST) || defined(CONFIG_KASAN)
#define PAXOS_TEST_ASSERT(cond)	((void)PAXOS_VIOLATED(!(cond)))
#else
#define PAXOS_TEST_ASSERT(cond)	((void)(false && (cond)))
#endif

/* Use this for a pointer if the memory may have been written as another type. */
#define __may_alias		__attribute__((__may_alias__))

#include <linux/paxos.h>
#include <linux/paxos_journal.h>
#include <linux/paxos_snapshot.h>
#include <linux/paxos_wire.h>

#endif /* _PAXOS_CORE_PORT_H */
