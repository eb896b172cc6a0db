/* SPDX-License-Identifier: GPL-2.0 */
/* Symbols that runner.c gets through the linker, see Kbuild. */
#ifndef _PAXOS_KUNIT_RUNNER_H
#define _PAXOS_KUNIT_RUNNER_H

/* The suites follow the first element. */
extern struct kunit_suite *paxos_suites_head[];

int paxos_product_init(void);

#endif
