// SPDX-License-Identifier: GPL-2.0
/*
 * State files, in which "log follow" and "log append" keep their position. A state file has a line
 * of numbers, and a second one with notes, which the files of 0.1 and 0.2 lack. Both have a fixed
 * length and fit into one disk sector. So they can be overwritten in place, and a crash leaves
 * either the old lines or the new ones.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "log.h"

#define POSITION_MAX	512
#define POSITION_DIGITS	20
#define POSITION_SAVED	16384	/* bytes of a file with comments */
#define POSITION_NOTES	"#: paxosctl"

uint64_t position_hash(uint64_t before, const void *bytes, size_t length)
{
	const uint64_t key[2] = { before };
	uint64_t hash;

	crypto_shorthash((uint8_t *)&hash, bytes, length, (const uint8_t *)key);
	return hash;
}

static int position_fail(const struct position *p, const char *verb)
{
	return fail("cannot %s \"%s\": %s", verb, p->path, strerror(errno));
}

static size_t position_count_notes(const struct position *p)
{
	size_t count = 0;

	while (p->notes && p->notes[count].name)
		count++;
	return count;
}

static char *position_format_line(char *at, const char *head, const struct position_field *fields,
				  size_t count)
{
	size_t i;

	at = stpcpy(at, head);
	for (i = 0; i < count; i++)
		at += sprintf(at, " %s %020" PRIu64, fields[i].name, *fields[i].number);
	return stpcpy(at, "\n");
}

static size_t position_format(const struct position *p, char text[POSITION_MAX])
{
	char *at = position_format_line(text, "paxosctl", p->fields, p->count);

	if (p->notes)
		at = position_format_line(at, POSITION_NOTES, p->notes, position_count_notes(p));
	return (size_t)(at - text);
}

/*
 * Accept only a line as position_format_line() writes it. So a file that is cut short is not
 * misread, and if the user gives the path of some other file by mistake, that file is not
 * overwritten. Returns the length of the line, or 0.
 */
static size_t position_parse(const char *text, const char *head,
			     const struct position_field *fields, size_t count)
{
	size_t at = strlen(head), i;
	char again[POSITION_MAX];

	for (i = 0; i < count; i++) {
		at += strlen(fields[i].name) + 2;
		if (at > strlen(text))
			return 0;
		*fields[i].number = strtoull(text + at, NULL, 10);
		at += POSITION_DIGITS;
	}
	position_format_line(again, head, fields, count);
	return strncmp(text, again, at + 1) ? 0 : at + 1;
}

/* Releases up to 0.8 have kept a user's comments after their lines. */
static bool position_has_only_comments(const char *text)
{
	for (text += strspn(text, "\n"); *text == '#'; text += strspn(text, "\n"))
		text = strchrnul(text, '\n');
	return !*text;
}

static int position_refuse(const struct position *p)
{
	return fail("\"%s\" is no state file of \"%s\", or an editor has changed it: expected ASCII that begins with \"paxosctl\", LF after each line, and no byte order mark",
		    p->path, ctl_running());
}

/* The file may come from mktemp, but it may also have lost its content. */
static void position_warn_empty(const struct position *p)
{
	fail("warning: \"%s\" is empty, so \"%s\" begins as without an earlier run", p->path,
	     ctl_running());
}

static int position_load(const struct position *p, const char *text)
{
	const size_t first = position_parse(text, "paxosctl", p->fields, p->count);
	const char *rest = text + first;
	size_t second = 0;

	if (first && p->notes)
		second = position_parse(rest, POSITION_NOTES, p->notes, position_count_notes(p));
	rest += second;
	if (!first || !position_has_only_comments(rest) ||
	    (p->notes && strstr(rest, POSITION_NOTES)))
		return position_refuse(p);
	/* The notes would overwrite a part of a comment that is in their place. */
	if (p->notes && !second && *rest && ftruncate(p->fd, (off_t)first))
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
	bool is_new;

	p->fd = open(p->path, O_RDWR | O_CLOEXEC);
	is_new = p->fd < 0 && errno == ENOENT;
	if (is_new)
		p->fd = open(p->path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
	if (p->fd < 0)
		return position_fail(p, "open");
	if (flock(p->fd, LOCK_EX | LOCK_NB))
		return errno == EWOULDBLOCK ? fail("another command is using \"%s\"", p->path) :
					      position_fail(p, "lock");
	length = pread(p->fd, text, sizeof(text), 0);
	if (length < 0)
		return position_fail(p, "read");
	if (length == sizeof(text) || memchr(text, '\0', (size_t)length))
		return position_refuse(p);
	text[length] = '\0';
	if (text[strspn(text, "\n")])
		return position_load(p, text);
	if (!is_new)
		position_warn_empty(p);
	return position_write(p, false) ? : position_sync_name(p);
}

/* Wait for the disk, unless the file is one such as /dev/null. Returns EXIT_DONE or EXIT_USAGE. */
int position_flush(const struct position *p)
{
	return fdatasync(p->fd) && errno != EINVAL ? position_fail(p, "write") : EXIT_DONE;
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

	if (pwrite(p->fd, text, length, 0) != (ssize_t)length)
		return position_fail(p, "write");
	return durable ? position_flush(p) : EXIT_DONE;
}

void position_close(struct position *p)
{
	if (p->fd >= 0)
		close(p->fd);
	p->fd = -1;
}
