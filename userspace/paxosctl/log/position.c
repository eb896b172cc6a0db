// SPDX-License-Identifier: GPL-2.0
/*
 * State files, in which "log follow" and "log append" keep their position. A state file has a line
 * of numbers, and a second one with notes, which release 0.2 takes for a comment. Both have a fixed
 * length and fit into one disk sector. So they can be overwritten in place, and a crash leaves
 * either the old lines or the new ones. If an editor has saved the file, position_open() moves
 * these lines back to the start.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sodium.h>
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

static size_t position_format(const struct position *p, char text[POSITION_MAX], bool notes)
{
	char *at = position_format_line(text, "paxosctl", p->fields, p->count);

	if (notes && p->notes)
		at = position_format_line(at, POSITION_NOTES, p->notes, position_count_notes(p));
	return (size_t)(at - text);
}

static const char *position_word(char *line, char **rest)
{
	return strtok_r(line, TEXT_BLANKS, rest) ? : "";
}

/*
 * Accept only the words that position_format() writes. So a file that is cut short is not misread,
 * and if the user gives the path of some other file by mistake, that file is not overwritten.
 */
static bool position_parse(char *line, const struct position_field *fields, size_t count)
{
	const char *digits;
	char *rest;
	size_t i;

	if (strcmp(position_word(line, &rest), "paxosctl"))
		return false;
	for (i = 0; i < count; i++) {
		if (strcmp(position_word(NULL, &rest), fields[i].name))
			return false;
		digits = position_word(NULL, &rest);
		if (strlen(digits) != POSITION_DIGITS ||
		    !number_parse(digits, 0, UINT64_MAX, fields[i].number))
			return false;
	}
	return !*position_word(NULL, &rest);
}

static int position_refuse(const struct position *p, const char *why)
{
	return fail("\"%s\" is no state file of \"%s\"%s%s", p->path, ctl_running(),
		    why ? ": " : "", why ? : "");
}

/* The file may come from mktemp, but it may also have lost its content. */
static void position_warn_empty(const struct position *p)
{
	fail("warning: \"%s\" is empty, so \"%s\" begins as without an earlier run", p->path,
	     ctl_running());
}

/*
 * Reads the numbers from @file, and writes its usual form to @clean: the lines, then the comments.
 * A blank file is a new one, whose usual form is empty.
 */
static int position_read(const struct position *p, FILE *file, char *clean)
{
	char *const comments = clean + POSITION_MAX, *end = comments;
	bool found = false, noted = false, good = true;
	struct text t;

	text_begin(&t, file);
	while (good && text_line(&t)) {
		char *comment = strchrnul(t.line, '#');

		if (p->notes && !strncmp(t.line, POSITION_NOTES, strlen(POSITION_NOTES))) {
			good = found && !noted && position_parse(strchr(t.line, ' '), p->notes,
								 position_count_notes(p));
			noted = true;
			continue;
		}
		end = stpcpy(stpcpy(end, comment), *comment ? "\n" : "");
		*comment = '\0';
		if (!t.line[strspn(t.line, TEXT_BLANKS)])
			continue;
		good = !found && position_parse(t.line, p->fields, p->count);
		found = true;
	}
	text_end(&t);
	if (t.error || !good || (!found && end != comments))
		return position_refuse(p, t.error ? : t.odd ? t.hint + strlen("; ") : NULL);
	/* The notes must have their place before the comments, which they would overwrite. */
	if (found)
		memmove(clean + position_format(p, clean, noted || end != comments), comments,
			(size_t)(end - comments) + 1);
	else
		position_warn_empty(p);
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
	if (length == sizeof(text))
		return position_refuse(p, "it is too long");
	if (length)
		return position_load(p, text, (size_t)length);
	if (!is_new)
		position_warn_empty(p);
	return position_write(p, false) ? : position_sync_name(p);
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
	const size_t length = position_format(p, text, true);

	if (pwrite(p->fd, text, length, 0) != (ssize_t)length ||
	    (durable && fdatasync(p->fd) && errno != EINVAL))
		return position_fail(p, "write");
	return EXIT_DONE;
}

void position_close(struct position *p)
{
	if (p->fd >= 0)
		close(p->fd);
	p->fd = -1;
}
