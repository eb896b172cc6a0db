// SPDX-License-Identifier: GPL-2.0
/* Runs the suites when the module is loaded, as a kernel with CONFIG_KUNIT would. */

#include <kunit/test.h>
#include <linux/module.h>

#include "runner.h"

static struct kunit_suite *suites_end __used __section(".kunit_test_suites");

static int __init run_suites(void)
{
	const struct kunit_suite_set all = { paxos_suites_head + 1, &suites_end };
	struct kunit_suite_set selected;
	int err = 0;

	selected = kunit_filter_suites(&all, kunit_filter_glob() ? : "*", kunit_filter(),
				       kunit_filter_action(), &err);
	if (err)
		return err;
	err = paxos_product_init();
	if (!err)
		kunit_exec_run_tests(&selected, false);
	kunit_free_suite_set(selected);
	return err;
}
module_init(run_suites);
