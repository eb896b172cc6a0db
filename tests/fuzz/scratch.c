// SPDX-License-Identifier: GPL-2.0
/* See scratch.h. */
#include <ftw.h>
#include <limits.h>
#include <unistd.h>

#include "scratch.h"

static char root[32] = "/dev/shm/paxos-fuzz.XXXXXX";
static unsigned int files;

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *at)
{
	(void)status;
	(void)type;
	return at->level ? remove(path) : 0;
}

static void scratch_empty(void)
{
	fuzz_check(!nftw(root, remove_entry, 8, FTW_DEPTH | FTW_PHYS));
}

static void scratch_end(void)
{
	scratch_empty();
	rmdir(root);
}

void scratch_begin(void)
{
	static bool made;

	if (made)
		return scratch_empty();
	made = true;
	fuzz_check(mkdtemp(root) && !atexit(scratch_end));
	fuzz_check(!setenv("PAXOS_CONFIG_DIR", root, 1) && !setenv("PAXOS_STATE_DIR", root, 1));
	/* libFuzzer and the sanitizers keep their own way to descriptor 2. */
	stderr = fopen("/dev/null", "w");
}

const char *scratch_file(const char *name, const void *bytes, size_t length)
{
	static char path[PATH_MAX];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s", root, name);
	file = fopen(path, "w");
	fuzz_check(file && fwrite(bytes, 1, length, file) == length && !fclose(file));
	return path;
}

static int count_entry(const char *path, const struct stat *status, int type)
{
	(void)path;
	files += type == FTW_F && status->st_size;
	return 0;
}

unsigned int scratch_count(void)
{
	files = 0;
	fuzz_check(!ftw(root, count_entry, 8));
	return files;
}
