// SPDX-License-Identifier: GPL-2.0
/*
 * State files, in which "log follow" and "log append" keep their position. A state file has one
 * line. The line has a fixed length and fits into one disk sector. So the line can be overwritten
 * in place, and a crash leaves either the old line or the new one.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "util/paxosctl.h"

#define POSITION_MAX	512

static int position_fail(const struct position *p, const char *verb)
{
	return fail("cannot %s \"%s\": %s", verb, p->path, strerror(errno));
}

static size_t position_format(const struct position *p, char text[POSITION_MAX])
{
	int at = sprintf(text, "paxosctl");
	size_t i;

	for (i = 0; i < p->count; i++)
		at += sprintf(text + at, " %s %020" PRIu64, p->fields[i].name,
			      *p->fields[i].number);
	text[at++] = '\n';
	return (size_t)at;
}

/*
 * Accept only the exact format that position_format() writes. So if the user gives the path of some
 * other file by mistake, that file is not overwritten.
 */
static bool position_parse(const struct position *p, const char *text, size_t length)
{
	size_t at = strlen("paxosctl"), i;
	char again[POSITION_MAX];

	for (i = 0; i < p->count; i++) {
		at += strlen(p->fields[i].name) + 2;
		if (at > length)
			return false;
		*p->fields[i].number = strtoull(text + at, NULL, 10);
		at += 20;
	}
	return position_format(p, again) == length && !memcmp(text, again, length);
}

static int position_sync_name(const struct position *p)
{
	char path[PATH_MAX];
	int fd, rc;

	snprintf(path, sizeof(path), "%s", p->path);
	fd = open(dirname(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	rc = fd < 0 || fsync(fd) ? position_fail(p, "flush the directory of") : EXIT_DONE;
	if (fd >= 0)
		close(fd);
	return rc;
}

/**
 * position_open - open or make a file, lock it, and read its numbers
 * @p: the file; the caller sets the path and the fields. If the file is new, the numbers that the
 *	fields point to stay unchanged.
 *
 * Return: EXIT_DONE or EXIT_USAGE. The caller runs position_close() in both cases.
 */
int position_open(struct position *p)
{
	char text[POSITION_MAX] = "";
	ssize_t length;

	p->fd = open(p->path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
	if (p->fd < 0)
		return position_fail(p, "open");
	if (flock(p->fd, LOCK_EX | LOCK_NB))
		return errno == EWOULDBLOCK ? fail("another command is using \"%s\"", p->path) :
					      position_fail(p, "lock");
	length = pread(p->fd, text, sizeof(text) - 1, 0);
	if (length < 0)
		return position_fail(p, "read");
	if (length && !position_parse(p, text, (size_t)length))
		return fail("\"%s\" is no state file of \"%s\"", p->path, ctl_running());
	return length ? EXIT_DONE : position_sync_name(p);
}

/**
 * position_write - write the numbers
 * @p: the file
 * @durable: wait for the disk
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int position_write(const struct position *p, bool durable)
{
	char text[POSITION_MAX];
	const size_t length = position_format(p, text);

	if (pwrite(p->fd, text, length, 0) != (ssize_t)length || (durable && fdatasync(p->fd)))
		return position_fail(p, "write");
	return EXIT_DONE;
}

void position_close(struct position *p)
{
	if (p->fd >= 0)
		close(p->fd);
	p->fd = -1;
}
