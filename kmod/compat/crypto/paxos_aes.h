/* SPDX-License-Identifier: GPL-2.0 */
/* The CPU's instructions for AES-GCM. */
#ifndef _PAXOS_COMPAT_CRYPTO_AES_H
#define _PAXOS_COMPAT_CRYPTO_AES_H

#if defined(CONFIG_X86_64) && !defined(CONFIG_UML)

#include <asm/cpufeature.h>
#include <asm/fpu/api.h>

static inline bool paxos_cpu_has_gcm(void)
{
	return boot_cpu_has(X86_FEATURE_AES) && boot_cpu_has(X86_FEATURE_PCLMULQDQ);
}

/*
 * Before Linux 6.15, a softirq that interrupts another user of the FPU cannot use it. So the driver
 * for AES-NI is an internal algorithm there, whose public wrapper may finish a request later.
 */
#define paxos_may_use_internal_gcm	irq_fpu_usable

#elif defined(CONFIG_ARM64)

#include <asm/cpufeature.h>

static inline bool paxos_cpu_has_gcm(void)
{
	return cpu_have_named_feature(AES) && cpu_have_named_feature(PMULL);
}

#define paxos_may_use_internal_gcm()	false

#else

#define paxos_cpu_has_gcm()		false
#define paxos_may_use_internal_gcm()	false

#endif
#endif
