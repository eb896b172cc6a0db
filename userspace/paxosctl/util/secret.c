// SPDX-License-Identifier: GPL-2.0
/* Checks and sets the mode of files with a key or with values. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "paxosctl.h"
#include "secret.h"

#define OTHERS_ACCESS	0066	/* reading or writing by anyone but the owner */

/* Other users cannot open a file without a name, such as a shell's here-document. */
static bool mode_exposes(const struct stat *file)
{
	return S_ISREG(file->st_mode) && file->st_nlink && file->st_mode & OTHERS_ACCESS;
}

static bool is_stdin(const char *path)
{
	return !strcmp(path, "-");
}

bool secret_is_exposed(const char *path)
{
	struct stat file;
	const int error = is_stdin(path) ? fstat(STDIN_FILENO, &file) : stat(path, &file);

	return !error && mode_exposes(&file);
}

int secret_check(const char *kind, const char *path, enum exposure exposure)
{
	const char *name = is_stdin(path) ? "/dev/stdin" : path;

	if (!secret_is_exposed(path))
		return EXIT_DONE;
	if (exposure == EXPOSURE_WARNED) {
		fail("warning: other users can access %s \"%s\": run \"chmod 600\" on it", kind,
		     name);
		return EXIT_DONE;
	}
	return fail("other users can access %s \"%s\": run \"chmod 600\" on it%s", kind, name,
		    exposure == EXPOSURE_FORCIBLE ? ", or add \"force\" on read-only media" : "");
}

int secret_protect(int fd, const char *name)
{
	struct stat file;

	if (fstat(fd, &file) || !mode_exposes(&file))
		return EXIT_DONE;
	/* A file system without modes, such as FAT, may ignore the change and report success. */
	if (!fchmod(fd, file.st_mode & 0700) && !fstat(fd, &file) && !mode_exposes(&file))
		return EXIT_DONE;
	return fail("other users could read \"%s\", because its mode cannot be changed: use another file or file system, or mount that with \"umask=077\"",
		    name);
}
