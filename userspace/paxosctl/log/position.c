// SPDX-License-Identifier: GPL-2.0
/*
 * State files, in which "log follow" and "log append" keep their position. A state file has one
 * line. The line has a fixed length and fits into one disk sector. So the line can be overwritten
 * in place, and a crash leaves either the old line or the new one. If an editor has saved the file,
 * position_open() moves that line back to the start.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "log.h"
#include "util/text.h"

#define POSITION_MAX	512
#define POSITION_DIGITS	20
#define POSITION_SAVED	16384	/* bytes of a file with comments */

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

static const char *position_word(char *line, char **rest)
{
	return strtok_r(line, TEXT_BLANKS, rest) ? : "";
}

/*
 * Accept only the words that position_format() writes. So a file that is cut short is not misread,
 * and if the user gives the path of some other file by mistake, that file is not overwritten.
 */
static bool position_parse(const struct position *p, char *line)
{
	const char *digits;
	char *rest;
	size_t i;

	if (strcmp(position_word(line, &rest), "paxosctl"))
		return false;
	for (i = 0; i < p->count; i++) {
		if (strcmp(position_word(NULL, &rest), p->fields[i].name))
			return false;
		digits = position_word(NULL, &rest);
		if (strlen(digits) != POSITION_DIGITS ||
		    !number_parse(digits, 0, UINT64_MAX, p->fields[i].number))
			return false;
	}
	return !*position_word(NULL, &rest);
}

static int position_refuse(const struct position *p, const char *why)
{
	return fail("\"%s\" is no state file of \"%s\"%s%s", p->path, ctl_running(),
		    why ? ": " : "", why ? : "");
}

/*
 * Reads the numbers from @file, and writes its usual form to @clean: the line, then the comments.
 * A blank file is a new one, whose usual form is empty.
 */
static int position_read(const struct position *p, FILE *file, char *clean)
{
	char line[POSITION_MAX], *comments = clean + position_format(p, line), *end = comments;
	bool found = false, good = true;
	struct text t;

	text_begin(&t, file);
	while (good && text_line(&t)) {
		char *comment = strchrnul(t.line, '#');

		end = stpcpy(stpcpy(end, comment), *comment ? "\n" : "");
		*comment = '\0';
		if (!t.line[strspn(t.line, TEXT_BLANKS)])
			continue;
		good = !found && position_parse(p, t.line);
		found = true;
	}
	text_end(&t);
	if (t.error || !good || (!found && end != comments))
		return position_refuse(p, t.error);
	*clean = '\0';
	if (found)
		memcpy(clean, line, position_format(p, line));
	return EXIT_DONE;
}

/* Reads the bytes of the file, and rewrites it if an editor has changed its form. */
static int position_load(const struct position *p, char *saved, size_t length)
{
	/* Two bytes of UTF-16 can become three. */
	char clean[POSITION_MAX + 2 * POSITION_SAVED] = "";
	FILE *file = fmemopen(saved, length, "r");
	size_t used;
	int rc;

	if (!file)
		return position_fail(p, "read");
	rc = position_read(p, file, clean);
	fclose(file);
	used = strlen(clean);
	if (rc || (used == length && !memcmp(clean, saved, length)))
		return rc;
	/* Blank lines cover the old bytes, so a crash before ftruncate() leaves a good file. */
	length = MAX(length, used);
	memset(clean + used, '\n', length - used);
	if (pwrite(p->fd, clean, length, 0) != (ssize_t)length || fdatasync(p->fd) ||
	    ftruncate(p->fd, (off_t)used))
		return position_fail(p, "write");
	return EXIT_DONE;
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
	char text[POSITION_SAVED];
	ssize_t length;

	p->fd = open(p->path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
	if (p->fd < 0)
		return position_fail(p, "open");
	if (flock(p->fd, LOCK_EX | LOCK_NB))
		return errno == EWOULDBLOCK ? fail("another command is using \"%s\"", p->path) :
					      position_fail(p, "lock");
	length = pread(p->fd, text, sizeof(text), 0);
	if (length < 0)
		return position_fail(p, "read");
	if (length == sizeof(text))
		return position_refuse(p, "it is too long");
	return length ? position_load(p, text, (size_t)length) : position_sync_name(p);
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
