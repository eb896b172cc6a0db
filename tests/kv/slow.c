// SPDX-License-Identifier: GPL-2.0
/* For LD_PRELOAD. The server saves and loads a snapshot at $RATE bytes a second. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define RECORD_MIN	4096

static void take_time(size_t bytes)
{
	usleep((useconds_t)(bytes * 1000000ULL / strtoul(getenv("RATE"), NULL, 10)));
}

size_t fwrite(const void *bytes, size_t size, size_t count, FILE *file)
{
	__typeof__(fwrite) *real = dlsym(RTLD_NEXT, __func__);

	if (count >= RECORD_MIN)
		take_time(count);
	return real(bytes, size, count, file);
}

size_t fread(void *bytes, size_t size, size_t count, FILE *file)
{
	__typeof__(fread) *real = dlsym(RTLD_NEXT, __func__);

	if (count >= RECORD_MIN)
		take_time(count);
	return real(bytes, size, count, file);
}
