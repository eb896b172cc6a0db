/* SPDX-License-Identifier: GPL-2.0 */
/* xxh64(), from the kernel or from libxxhash. That header is too large for port.h. */
#ifndef _PAXOS_CORE_XXH64_H
#define _PAXOS_CORE_XXH64_H

#ifdef __KERNEL__
#include <linux/xxhash.h>
#else
#define XXH_INLINE_ALL
/* The header names these attributes, which port.h has defined as macros. */
#pragma push_macro("fallthrough")
#pragma push_macro("noinline")
#undef fallthrough
#undef noinline
#include <xxhash.h>
#pragma pop_macro("noinline")
#pragma pop_macro("fallthrough")

#define xxh64	XXH64
#endif

#endif
