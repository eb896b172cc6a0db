// SPDX-License-Identifier: GPL-2.0
/*
 * SipHash-1-3 of the four fragments of a page at once, with AVX2. The results are those of
 * paxos_digest_bytes(). This is assembly, because the kernel is compiled without vector registers.
 */

#include "digest.h"
#include "lanes.h"
#include "pool.h"

#ifdef PAXOS_AVX2

static_assert(PAXOS_WIRE_FRAGMENT_SIZE == 1024 && PAXOS_CHUNK_PAGE_SIZE == PAXOS_LANES * 1024,
	      "hash_page() has these offsets, and a last word of 0");

/* A page takes about as long as two fragments take one by one. */
#define LANES_LEAST	3

/* A, B, C and D are the state, as in digest.c. EVEN and ODD are two words of the input. */
#define A	"%%ymm0"
#define B	"%%ymm1"
#define C	"%%ymm2"
#define D	"%%ymm3"
#define EVEN	"%%ymm4"
#define ODD	"%%ymm5"
#define SPARE	"%%ymm6"

#define ADD(x, y)	"vpaddq " y ", " x ", " x "\n"
#define XOR(x, y)	"vpxor " y ", " x ", " x "\n"
#define ROL16(x)	"vpshufb %[rol16], " x ", " x "\n"
#define ROL32(x)	"vpshufd $0xb1, " x ", " x "\n"
#define ROL(x, n)	"vpsrlq $64 - " #n ", " x ", " SPARE "\n"	\
			"vpsllq $" #n ", " x ", " x "\n"		\
			"vpor " SPARE ", " x ", " x "\n"

#define PERMUTE		"" ADD(A, B) ROL(B, 13) XOR(B, A) ROL32(A)	\
			"" ADD(C, D) ROL16(D) XOR(D, C)			\
			"" ADD(A, D) ROL(D, 21) XOR(D, A)		\
			"" ADD(C, B) ROL(B, 17) XOR(B, C) ROL32(C)

static void hash_page(const u64 state[4], const u8 *page, u64 hash[PAXOS_LANES])
{
	static const u8 rol16[32] = {
		6, 7, 0, 1, 2, 3, 4, 5, 14, 15, 8, 9, 10, 11, 12, 13,
		6, 7, 0, 1, 2, 3, 4, 5, 14, 15, 8, 9, 10, 11, 12, 13,
	};
	static const u64 last[PAXOS_LANES] = { 0xff, 0xff, 0xff, 0xff };
	long at = -PAXOS_WIRE_FRAGMENT_SIZE;

	asm volatile("vpbroadcastq (%[state]), " A "\n"
		     "vpbroadcastq 8(%[state]), " B "\n"
		     "vpbroadcastq 16(%[state]), " C "\n"
		     "vpbroadcastq 24(%[state]), " D "\n"
		     /* Load two words of fragments 0 and 2 into ODD, and of 1 and 3 into SPARE. */
		     "1: vmovdqu 1024(%[page], %[at]), %%xmm5\n"
		     "vmovdqu 2048(%[page], %[at]), %%xmm6\n"
		     "vinserti128 $1, 3072(%[page], %[at]), " ODD ", " ODD "\n"
		     "vinserti128 $1, 4096(%[page], %[at]), " SPARE ", " SPARE "\n"
		     "vpunpcklqdq " SPARE ", " ODD ", " EVEN "\n"
		     "vpunpckhqdq " SPARE ", " ODD ", " ODD "\n"
		     XOR(D, EVEN) PERMUTE XOR(A, EVEN)
		     XOR(D, ODD) PERMUTE XOR(A, ODD)
		     "add $16, %[at]\n"
		     "jnz 1b\n"
		     PERMUTE XOR(C, "%[last]")
		     PERMUTE PERMUTE PERMUTE
		     XOR(A, B) XOR(C, D) XOR(A, C)
		     "vmovdqu " A ", %[hash]\n"
		     "vzeroupper"
		     : [hash] "=m" (*(u64 (*)[PAXOS_LANES])hash), [at] "+&r" (at)
		     : [state] "r" (state), [page] "r" (page),
		       [rol16] "m" (rol16), [last] "m" (last)
		     :
#ifdef __SSE2__
		     "xmm0", "xmm1", "xmm2", "xmm3", "xmm4", "xmm5", "xmm6", "xmm7",
		     "xmm8", "xmm9", "xmm10", "xmm11", "xmm12", "xmm13", "xmm14", "xmm15",
#endif
		     "cc", "memory");
}

/**
 * paxos_lanes_hash - hash the first fragments of a value with vector instructions
 * @identity: as for paxos_digest_bytes()
 * @page: the pages of the value; the bytes of a page beyond the value have no effect
 * @fragments: number of fragments that have the full length
 * @hash: set to the hash of each fragment
 *
 * Context: any.
 * Return: the number of hashed fragments, 0 if the CPU or the context allows no vector
 * instructions. The caller hashes the others.
 */
u32 paxos_lanes_hash(const u8 identity[16], u8 * const *page, u32 fragments, __be64 *hash)
{
	u64 key[2], state[4], lane[PAXOS_LANES];
	u32 done = 0, i;

	if (fragments < LANES_LEAST || !paxos_avx2_begin())
		return 0;
	paxos_digest_key(key, identity);
	state[0] = SIPHASH_CONST_0 ^ key[0];
	state[1] = SIPHASH_CONST_1 ^ key[1];
	state[2] = SIPHASH_CONST_2 ^ key[0];
	state[3] = SIPHASH_CONST_3 ^ key[1];
	while (fragments - done >= LANES_LEAST) {
		hash_page(state, *page++, lane);
		for (i = 0; i < PAXOS_LANES && done < fragments; i++)
			hash[done++] = cpu_to_be64(lane[i]);
	}
	paxos_avx2_end();
	return done;
}

#endif
