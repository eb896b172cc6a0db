// SPDX-License-Identifier: GPL-2.0
/* Marks the start of the list of suites. */

#include <linux/compiler.h>

#include "runner.h"

struct kunit_suite *paxos_suites_head[1] __section(".kunit_test_suites");
