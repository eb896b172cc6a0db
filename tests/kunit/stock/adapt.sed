# SPDX-License-Identifier: GPL-2.0
#
# Adapts the kernel's lib/kunit to a kernel without CONFIG_KUNIT, whose task_struct and struct module
# lack KUnit's fields. The code that runs cases and judges assertions stays as it is.

# The hooks through which other parts of the kernel, such as KASAN, fail the current test.
/^void .*__kunit_fail_current_test_impl/,/^}/d
/current->kunit_test =\|kunit_running\|hooks-impl\.h/d

# The entry points, and the notifier that finds the suites of a module. runner.c replaces them.
/^static int __init kunit_init(/,$d
/^#ifdef CONFIG_MODULES/,/^#endif/d

# The framework is part of a module, and serves no other module.
s/^#if !IS_MODULE(CONFIG_KUNIT)/#if 0/
/^EXPORT_SYMBOL/d
