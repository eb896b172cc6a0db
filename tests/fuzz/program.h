/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Some fuzzers treat their input as a program, which is a list of instructions of eight bytes each.
 * A fuzzer may use the first eight bytes for its settings. Mutations insert, remove and swap whole
 * instructions.
 */
#ifndef FUZZ_PROGRAM_H
#define FUZZ_PROGRAM_H

#include <stdint.h>

#define PROGRAM_MAX	384	/* instructions */

struct program_op {
	uint8_t what;
	uint8_t node;
	uint8_t a;
	uint8_t b;
	uint8_t c;
	uint8_t d;
	uint8_t e;
	uint8_t f;
};

#endif
