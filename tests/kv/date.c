// SPDX-License-Identifier: GPL-2.0
/* For LD_PRELOAD. The date is the time of the last change of the file $DATE. */
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

time_t time(time_t *copy)
{
	struct stat file;

	if (stat(getenv("DATE"), &file))
		abort();
	if (copy)
		*copy = file.st_mtime;
	return file.st_mtime;
}
