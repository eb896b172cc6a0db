/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The library and the tool run on a fake system that has a netlink socket, a clock and one file.
 * The answers on the socket come from the fuzzer's input. The clock advances when the program
 * waits. The Makefile renames the system calls, so that the library and the tool call the functions
 * of kernel.c instead.
 */
#ifndef FUZZ_KERNEL_H
#define FUZZ_KERNEL_H

#include "fuzz.h"

/**
 * kernel_begin - begin a run
 * @data: input for the answers of the kernel
 * @size: length of @data
 * @honest: make the answers more like those of the real module: strings are terminated and in
 *	ASCII, the netlink family exists, and a channel reports the values that were submitted
 */
void kernel_begin(const uint8_t *data, size_t size, bool honest);

/* Returns the next byte of the input, or 0 if the input is used up. */
uint8_t kernel_byte(void);
size_t kernel_left(void);

/* Is the input used up, and has the program asked for more several times? */
bool kernel_is_used_up(void);

/**
 * kernel_file - set the content of the file "f"
 * @text: the content
 * @size: length of @text
 */
void kernel_file(const uint8_t *text, size_t size);

/*
 * Returns how many of the closed descriptors did not come from open(). Such descriptors belong to
 * channels.
 */
unsigned int kernel_closed(void);

/* Check that no socket is open. */
void kernel_end(void);

#endif
