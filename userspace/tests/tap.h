/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Tests that print their results as TAP. Each test is a function, and ends at its first
 * check that fails.
 */
#ifndef PAXOS_TAP_H
#define PAXOS_TAP_H

#include <setjmp.h>
#include <stdio.h>

#ifndef ARRAY_SIZE
#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))
#endif

static jmp_buf tap_out;
static int tap_count, tap_failed;
static char tap_note[160];	/* printed with a failed check: the case or step */

#define check(condition)						\
	do {								\
		if (!(condition)) {					\
			printf("# %s%s:%d: %s\n", tap_note, __FILE__,	\
			       __LINE__, #condition);			\
			longjmp(tap_out, 1);				\
		}							\
	} while (0)

/* Each result is flushed, so that the runner of mutants can stop at the first failure. */
#define run(test)							\
	do {								\
		int tap_rc = setjmp(tap_out);				\
									\
		if (!tap_rc)						\
			tap_note[0] = '\0';				\
		if (!tap_rc)						\
			test();						\
		tap_failed += tap_rc;					\
		printf("%sok %d - " #test "\n", tap_rc ? "not " : "",	\
		       ++tap_count);					\
		fflush(stdout);						\
	} while (0)

/*
 * A failed test may leak memory. The leak checker then ends the program without flushing stdout, so
 * flush stdout here.
 */
#define finish()							\
	(printf("1..%d\n", tap_count), fflush(stdout), tap_failed ? 1 : 0)

#endif /* PAXOS_TAP_H */
