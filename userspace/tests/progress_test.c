// SPDX-License-Identifier: GPL-2.0
/* These tests read the line of progress from a pseudo-terminal. */
#include <fcntl.h>
#include <libgen.h>
#include <pty.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utmp.h>

#include "config/config.h"
#include "tap.h"
#include "util/progress.h"

#define LINE(text)	"\r" text "\033[K"
#define ERASED		LINE("")

static uint64_t now = 1000000, own_prefix;
static struct paxosnl_member member;
static int master, slave;
static struct ctl ctl;

#pragma GCC diagnostic ignored "-Wmissing-prototypes"

uint64_t __wrap_now_ms(void)
{
	return now;
}

int __wrap_paxosnl_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *group)
{
	(void)nl;
	*group = (struct paxosnl_group){ .name = name, .node = 1, .window = 100 };
	group->prefix = own_prefix;
	return 0;
}

int __wrap_paxosnl_member_dump(struct paxosnl *nl, const char *group, paxosnl_member_cb cb,
			       void *data)
{
	(void)nl;
	(void)group;
	return cb(&member, data);
}

/* Has the terminal got exactly this since the last call? */
static bool shows(const char *text)
{
	char got[1024];
	size_t n = 0;

	check(write(slave, "$", 1) == 1);
	while (n < sizeof(got) && read(master, &got[n], 1) == 1 && got[n] != '$')
		n++;
	return n == strlen(text) && !memcmp(got, text, n);
}

static void bytes_get_share_rate_and_estimate(void)
{
	progress_show("work", 10 << 20, 100 << 20, PROGRESS_BYTES);
	check(shows(LINE("work: 10%, 10.0 of 100.0 MiB")));
	now += PROGRESS_PAUSE - 1;
	progress_show("work", 11 << 20, 100 << 20, PROGRESS_BYTES);
	check(shows(""));
	now += 2001 - PROGRESS_PAUSE;
	progress_show("work", 40 << 20, 100 << 20, PROGRESS_BYTES);
	check(shows(LINE("work: 40%, 40.0 of 100.0 MiB, 15.0 a second, 4 s left")));
	progress_end();
	progress_end();
	check(shows(ERASED));
}

static void unknown_total_gets_the_time_so_far(void)
{
	progress_show("work", 0, 0, "values");
	now += 180000;
	progress_show("work", 360, 0, "values");
	check(shows(LINE("work: 0 values, 0 s") LINE("work: 360 values, 2 a second, 3 min")));
	progress_show("other work", 0, 0, NULL);
	progress_end();
	check(shows(LINE("other work: 0 s") ERASED));
}

static void error_and_result_erase_the_line(void)
{
	progress_show("work", 0, 0, NULL);
	fail("no");
	check(shows(LINE("work: 0 s") ERASED "paxosctl: no\r\n"));
	progress_show("work", 0, 0, NULL);
	print_begin(&ctl.print);
	check(shows(LINE("work: 0 s") ERASED));
}

static void narrow_terminal_gets_a_short_line(void)
{
	check(!ioctl(slave, TIOCSWINSZ, &(struct winsize){ .ws_col = 8 }));
	progress_show("work", 1, 2, "values");
	progress_end();
	check(!ioctl(slave, TIOCSWINSZ, &(struct winsize){ .ws_col = 0 }));
	check(shows(LINE("work: 5") ERASED));
}

static void pipe_and_dumb_terminal_get_nothing(void)
{
	int ends[2];
	char byte;

	check(!pipe(ends) && dup2(ends[1], 2) == 2);
	progress_show("work", 1, 2, "values");
	progress_end();
	check(dup2(slave, 2) == 2 && !close(ends[1]) && !read(ends[0], &byte, 1));
	check(!close(ends[0]) && !setenv("TERM", "dumb", 1));
	progress_show("work", 1, 2, "values");
	progress_end();
	check(!unsetenv("TERM") && shows(""));
}

/* A first child gets a terminal of its own. Its child then leaves the foreground. */
static void background_job_shows_nothing(void)
{
	int status;

	if (!fork()) {
		if (login_tty(dup(slave)))
			_exit(1);
		progress_show("foreground", 0, 0, NULL);
		if (!fork()) {
			setpgid(0, 0);
			progress_show("background", 0, 0, NULL);
			_exit(0);
		}
		_exit(wait(NULL) < 0);
	}
	check(wait(&status) > 0 && !status && shows(LINE("foreground: 0 s")));
}

static void catch_up(uint32_t node, uint64_t own, uint64_t other)
{
	now += 1000;
	own_prefix = own;
	member.prefix = other;
	progress_catch_up(&ctl, "g", node);
}

static void node_beyond_the_window_catches_up(void)
{
	member = (struct paxosnl_member){ .node = 2, .has_heard = true };
	catch_up(1, 0, 1000);
	check(shows(LINE("node 1 catches up: 0%, 0 of 1000 instances")));
	catch_up(1, 600, 1200);
	check(shows(LINE("node 1 catches up: 50%, 600 of 1200 instances, 600 a second, 2 s left")));
	catch_up(1, 1100, 1200);
	check(shows(ERASED));
	catch_up(2, 1000, 250);
	check(shows(LINE("node 2 catches up: 25%, 250 of 1000 instances")));
	member.heard = SILENT_MS;
	catch_up(2, 1000, 250);
	check(shows(ERASED));
}

static void journal_create_shows_progress(void)
{
	char path[] = "progress.XXXXXX";
	char **argv = (char *[]){ "create", path, "size", "8M" };

	check(!close(mkstemp(path)));
	check(do_journal(&ctl, 4, argv) == EXIT_DONE && !unlink(path));
	check(shows(LINE("making the journal: 0%, 0.0 of 8.0 MiB") ERASED));
}

/* A journal needs a disk, and /tmp may be in memory. So work beside this program. */
int main(int argc, char **argv)
{
	const int saved = dup(2);

	if (argc < 1 || chdir(dirname(argv[0])) || unsetenv("TERM") ||
	    openpty(&master, &slave, NULL, NULL, NULL) || dup2(slave, 2) != 2)
		return 2;
	print_init(&ctl.print, stdout, false, false);
	run(bytes_get_share_rate_and_estimate);
	run(unknown_total_gets_the_time_so_far);
	run(error_and_result_erase_the_line);
	run(narrow_terminal_gets_a_short_line);
	run(pipe_and_dumb_terminal_get_nothing);
	run(background_job_shows_nothing);
	run(node_beyond_the_window_catches_up);
	run(journal_create_shows_progress);
	return dup2(saved, 2) == 2 ? finish() : 2;
}
