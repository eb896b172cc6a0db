// SPDX-License-Identifier: GPL-2.0
/* The line that shows the progress of long work. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "paxosctl.h"
#include "progress.h"

#define COLUMNS		160	/* longest line */
#define RATE_AFTER	1000	/* ms of work that make a rate worth showing */

/* The work that the line shows. A process has one terminal, so it has one line. */
static struct {
	char what[COLUMNS];	/* empty = no work */
	uint64_t began;		/* see now_ms() */
	uint64_t first;		/* units that were done at that time */
	uint64_t left;		/* units that were left at that time */
	uint64_t next;		/* time of the next update */
	bool shown;
} work;

/* Returns how many characters fit into the line, 0 = show none. */
static int progress_width(void)
{
	const char *term = getenv("TERM");
	const int fd = fileno(stderr);
	struct winsize size;
	pid_t foreground;

	if (!isatty(fd) || ioctl(fd, TIOCGWINSZ, &size) || (term && !strcmp(term, "dumb")))
		return 0;
	foreground = tcgetpgrp(fd);
	if (foreground > 0 && foreground != getpgrp())
		return 0;
	/* A line that wraps cannot be erased. */
	return (size.ws_col ? : 80) - 1;
}

static void progress_add(char line[COLUMNS], const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static void progress_add(char line[COLUMNS], const char *format, ...)
{
	const size_t length = strlen(line);
	va_list args;

	va_start(args, format);
	vsnprintf(line + length, COLUMNS - length, format, args);
	va_end(args);
}

static void progress_add_time(char line[COLUMNS], double seconds)
{
	if (seconds < 120)
		progress_add(line, "%.0f s", seconds);
	else if (seconds < 7200)
		progress_add(line, "%.0f min", seconds / 60);
	else
		progress_add(line, "%.0f h", seconds / 3600);
}

static void progress_add_amount(char line[COLUMNS], uint64_t done, uint64_t total,
				const char *unit, uint64_t ms)
{
	const bool bytes = !strcmp(unit, PROGRESS_BYTES);
	const double scale = bytes ? 1 << 20 : 1;

	if (total)
		progress_add(line, "%u%%, %.*f of %.*f %s",
			     (unsigned int)(100 * (double)done / (double)total), bytes,
			     (double)done / scale, bytes, (double)total / scale, unit);
	else
		progress_add(line, "%.*f %s", bytes, (double)done / scale, unit);
	if (ms >= RATE_AFTER && done >= work.first)
		progress_add(line, ", %.*f a second", bytes,
			     (double)(done - work.first) / scale * 1000 / (double)ms);
}

void progress_show(const char *what, uint64_t done, uint64_t total, const char *unit)
{
	const uint64_t now = now_ms(), left = total - MIN(done, total);
	const int error = errno;
	char line[COLUMNS] = "";
	uint64_t ms;
	int width;

	if (strncmp(work.what, what, sizeof(work.what) - 1)) {
		snprintf(work.what, sizeof(work.what), "%s", what);
		work.began = now;
		work.first = done;
		work.left = left;
	} else if (now < work.next) {
		return;
	}
	work.next = now + PROGRESS_PAUSE;
	ms = now - work.began;
	progress_add(line, "%s: ", what);
	if (unit)
		progress_add_amount(line, total ? total - left : done, total, unit, ms);
	if (!total) {
		progress_add(line, "%s", unit ? ", " : "");
		progress_add_time(line, (double)(ms / 1000));
	} else if (ms >= RATE_AFTER && left < work.left) {
		/* The total may grow, so estimate from how fast the rest shrinks. */
		progress_add(line, ", ");
		progress_add_time(line, (double)left * (double)ms / 1e3 /
					(double)(work.left - left));
		progress_add(line, " left");
	}
	width = progress_width();
	if (width)
		fprintf(stderr, "\r%.*s\033[K", width, line);
	fflush(stderr);
	work.shown = width;
	errno = error;
}

void progress_end(void)
{
	const int error = errno;

	if (work.shown) {
		fputs("\r\033[K", stderr);
		fflush(stderr);
	}
	work.shown = false;
	work.what[0] = '\0';
	errno = error;
}

struct catch_up {
	uint32_t node;
	bool known;		/* the node is this one, or is up */
	uint64_t prefix;	/* of the node */
	uint64_t highest;	/* of all nodes that are up */
};

static int catch_up_cb(const struct paxosnl_member *member, void *data)
{
	struct catch_up *c = data;

	if (member_is_silent(member) || member->stranger)
		return 0;
	if (member->node == c->node) {
		c->known = true;
		c->prefix = member->prefix;
	}
	c->highest = MAX(c->highest, member->prefix);
	return 0;
}

void progress_catch_up(struct ctl *ctl, const char *group, uint32_t node)
{
	struct paxosnl_group g;
	struct catch_up c;
	char what[32];

	if (now_ms() < work.next || !progress_width() || paxosnl_group_get(ctl->nl, group, &g))
		return;
	c = (struct catch_up){ node, node == g.node, g.prefix, g.prefix };
	snprintf(what, sizeof(what), "node %u catches up", node);
	if (!paxosnl_member_dump(ctl->nl, group, catch_up_cb, &c) && c.known &&
	    c.highest - c.prefix > g.window)
		progress_show(what, c.prefix, c.highest, "instances");
	else if (!strcmp(work.what, what))
		progress_end();
	work.next = now_ms() + PROGRESS_PAUSE;
}
