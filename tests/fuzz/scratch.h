/* SPDX-License-Identifier: GPL-2.0 */
/* A directory for the fuzzers whose code reads and writes real files. */
#ifndef FUZZ_SCRATCH_H
#define FUZZ_SCRATCH_H

#include "fuzz.h"

/* Empties the directory. The first call makes it, points the tool to it, and discards stderr. */
void scratch_begin(void);

/* Writes a file there. Its path is valid until the next call. */
const char *scratch_file(const char *name, const void *bytes, size_t length);

/* Returns the number of files there that are not empty. */
unsigned int scratch_count(void);

#endif
