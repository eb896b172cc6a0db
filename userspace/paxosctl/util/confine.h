/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_CONFINE_H
#define PAXOSCTL_CONFINE_H

#include <linux/capability.h>
#include <seccomp.h>

#include "paxosctl.h"

#define CAP(name)	(1u << CAP_##name)

/* The kernel ignores the upper half of the register that holds an int, so a filter must too. */
#define CONFINE_INT_IS(arg, value)	SCMP_CMP(arg, SCMP_CMP_MASKED_EQ, UINT32_MAX, value)

[[nodiscard]] int confine_filter(int (*add_rules)(scmp_filter_ctx filter), uint32_t otherwise,
				 uint32_t other_abi);

/* Those that return an int return an exit code. */
[[nodiscard]] int confine_capabilities(uint32_t kept);
[[nodiscard]] int confine_begin(void);

/* These do nothing without confine_begin(), so a command that is run by hand keeps its rights. */
[[nodiscard]] int confine_to_store(const char *dir);
bool confine_is_outdated(const char *dir);
[[nodiscard]] int confine_to_reports(void);

#endif /* PAXOSCTL_CONFINE_H */
