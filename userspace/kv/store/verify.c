// SPDX-License-Identifier: GPL-2.0
/* The checks of a whole file: before it is opened, and while it is in use. */
#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "guard.h"
#include "head.h"
#include "pages.h"

#define CHECK_SECONDS	600	/* of CPU time; a damaged file can make LMDB loop */
#define CHECK_NAME	"paxos-kv: check"	/* argv[0] of the child that checks a file */

static __noreturn void check_file(const char *path)
{
	static const int crashes[] = { SIGSEGV, SIGBUS, SIGABRT, SIGFPE };
	struct position at;
	struct pages pages;
	MDB_envinfo info;
	const char *why;
	struct disk *d;
	size_t i;
	int fd;

	prctl(PR_SET_NAME, CHECK_NAME);
	prctl(PR_SET_DUMPABLE, 0);
	for (i = 0; i < ARRAY_SIZE(crashes); i++)
		signal(crashes[i], SIG_DFL);
	signal(SIGVTALRM, SIG_DFL);
	setitimer(ITIMER_VIRTUAL, &(struct itimerval){ .it_value.tv_sec = CHECK_SECONDS }, NULL);
	d = file_open(path, TO_CHECK, &at);
	/* The server's connections and its lock must not last for the check. */
	must(d, mdb_env_get_fd(d->env, &fd));
	close_range(STDERR_FILENO + 1, (unsigned int)fd - 1, 0);
	close_range((unsigned int)fd + 1, ~0U, 0);
	must(d, mdb_env_info(d->env, &info));
	why = pages_read(&pages, d, d->txn, info.me_last_pgno + 1) ? :
	      pages_check_layout(&pages, NULL, NULL);
	if (why && why != pages_unread)
		file_give_up(d, why);
	if (d->total && !at.instance)
		file_give_up(d, OUT_OF_PLACE);
	_exit(CHECK_SOUND);
}

/* Runs before main() in each program that links this file. glibc passes the arguments. */
static __attribute__((constructor)) void check_if_child(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[0], CHECK_NAME))
		check_file(argv[1]);
}

/* The child runs the program anew: after a bare fork(), the locks of other threads stay taken. */
enum file_state disk_check(const char *path)
{
	char *const words[] = { (char *)CHECK_NAME, (char *)path, NULL };
	struct stat st;
	pid_t child;
	int status;

	if (!stat(path, &st) && !st.st_size)
		return FILE_DAMAGED;
	if (head_report_other_format(path))
		return FILE_FOREIGN;
	errno = posix_spawn(&child, "/proc/self/exe", NULL, NULL, words, environ);
	if (errno)
		die(EXIT_FAILED, "cannot run /proc/self/exe to check %s: %m", path);
	if (TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) < 0)
		die(EXIT_FAILED, "cannot check %s: %m", path);
	if (WIFEXITED(status) ? status && WEXITSTATUS(status) != CHECK_DAMAGED :
				WTERMSIG(status) == SIGKILL)
		die(EXIT_FAILED, "cannot check %s", path);
	if (WIFSIGNALED(status))
		say("%s is damaged: reading it ends with \"%s\"", path,
		    strsignal(WTERMSIG(status)));
	return status ? FILE_DAMAGED : FILE_OPENS;
}

struct scrubbing {
	struct frozen *of;
	scrub_pace pace;
	void *data;
	const void *position;	/* that record in the map */
	bool is_cancelled;
	bool is_partial;
};

static bool keep_pace(size_t bytes, void *scrubbing)
{
	struct scrubbing *s = scrubbing;

	s->is_cancelled |= !s->pace(bytes, s->data);
	return !s->is_cancelled;
}

static bool pass_record(const struct label *label, struct bytes record, void *scrubbing)
{
	return keep_pace(label->length + record.length + SUM_SIZE, scrubbing);
}

static struct bytes read_head(const struct frozen *f, struct label label)
{
	MDB_val key = { label.length, label.bytes }, value;

	if (!found(f->disk, mdb_get(f->txn, f->disk->dbi, &key, &value)))
		return (struct bytes){ NULL };
	return verified(f->disk, &label, &value);
}

/* A walk leaves these two records out, and the next start needs them. */
static void verify_position(void *scrubbing)
{
	struct scrubbing *s = scrubbing;
	const struct frozen *f = s->of;
	const struct bytes b = read_head(f, position_label);

	s->position = b.data;
	read_head(f, lineage_label);
	if ((b.length == POSITION_SIZE ? number_get(b.data + POSITION_TOTAL, 8) : 0) != f->total)
		file_give_up(f->disk, "its position is missing or stale");
}

static const char *damage_in(struct scrubbing *s, const char *why)
{
	s->is_partial |= why == pages_unread;
	return why == pages_unread ? NULL : why;
}

struct scrub_result disk_scrub(struct frozen *f, scrub_pace pace, void *data)
{
	struct scrubbing s = { f, pace, data };
	struct scrub_result result = { SCRUB_CANCELLED };
	const char *on_disk = NULL, *why;
	struct pages pages;

	guard_unblock();
	why = pages_read(&pages, f->disk, f->txn, f->pages) ? : guard_run(verify_position, &s);
	if (!why)
		on_disk = damage_in(&s, pages_compare(&pages, s.position, keep_pace, &s));
	if (!why)
		why = damage_in(&s, pages_check_layout(&pages, keep_pace, &s));
	free(pages.is_free);
	f->wants_digest = true;
	if (!why && !s.is_cancelled && frozen_walk(f, label_of(LABEL_ALARM, 0, 0), pass_record, &s))
		result = (struct scrub_result){ on_disk ? SCRUB_CACHED : SCRUB_INTACT, f->digest };
	if (result.outcome == SCRUB_INTACT && s.is_partial)
		result.outcome = SCRUB_PARTIAL;
	if (why || f->damage)
		result.outcome = SCRUB_DAMAGED;
	if (!f->damage && (why || on_disk))
		file_note_damage(f->disk, why ? : on_disk, NULL);
	frozen_free(f);
	return result;
}
