// SPDX-License-Identifier: GPL-2.0
/* Tests of state files, in each form that a release has written. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "log/log.h"
#include "tap.h"

#define LINE(n)		"paxosctl instance 0000000000000000000" #n "\n"
#define NOTES(n)	"#: paxosctl topic 0000000000000000000" #n "\n"

static char path[PATH_MAX] = "/tmp/position_test.XXXXXX";
static char said[1024];		/* standard error */
static uint64_t instance, topic;
static const struct position_field fields[] = { { "instance", &instance } };
static const struct position_field notes[] = { { "topic", &topic }, { NULL } };

static void save(const char *text)
{
	FILE *file = fopen(path, "w");

	check(file && fputs(text, file) >= 0 && !fclose(file));
}

static bool file_is(const char *text)
{
	FILE *file = fopen(path, "r");
	char has[512] = "";

	check(file && fread(has, 1, sizeof(has) - 1, file) < sizeof(has) - 1 && !fclose(file));
	return !strcmp(has, text);
}

/* Opens the file, and writes @next as both numbers unless it is 0. */
static int use(const struct position_field *with, uint64_t next)
{
	struct position p = { .fields = fields, .count = ARRAY_SIZE(fields), .notes = with };
	FILE *real = stderr;
	int rc;

	snprintf(p.path, sizeof(p.path), "%s", path);
	instance = 0;
	topic = 0;
	memset(said, 0, sizeof(said));
	stderr = fmemopen(said, sizeof(said) - 1, "w");
	rc = position_open(&p);
	if (!rc && next) {
		instance = next;
		topic = next;
		rc = position_write(&p, false);
	}
	position_close(&p);
	fclose(stderr);
	stderr = real;
	return rc;
}

static void new_file_is_never_left_empty(void)
{
	unlink(path);
	check(!use(notes, 0) && !*said && file_is(LINE(0) NOTES(0)));
}

static void empty_file_causes_a_warning(void)
{
	save("");
	check(!use(notes, 0) && strstr(said, "is empty"));
	save("\n");
	check(!use(notes, 0) && strstr(said, "is empty"));
}

static void file_without_notes_gets_them(void)
{
	save(LINE(3));
	check(!use(notes, 0) && instance == 3 && !topic && file_is(LINE(3)));
	check(!use(notes, 4) && file_is(LINE(4) NOTES(4)));
	save(LINE(3) "# a comment that is longer than the line with the notes\n");
	check(!use(notes, 0) && instance == 3);
	check(!use(notes, 4) && file_is(LINE(4) NOTES(4)));
}

static void comments_after_the_notes_are_kept(void)
{
	save(LINE(3) NOTES(2) "# mine\n# caf\xe9\n\n");
	check(!use(notes, 0) && instance == 3 && topic == 2);
	check(!use(notes, 4) && file_is(LINE(4) NOTES(4) "# mine\n# caf\xe9\n\n"));
}

static void program_without_notes_keeps_them(void)
{
	save(LINE(3) NOTES(2));
	check(!use(NULL, 4) && file_is(LINE(4) NOTES(2)));
	check(!use(notes, 0) && instance == 4 && topic == 2);
}

static void other_file_is_refused_and_not_changed(void)
{
	static const char * const files[] = {
		LINE(3) "#: paxosctl topic 000", LINE(3) "#: paxosctl", LINE(3) NOTES(1) NOTES(2),
		NOTES(1), LINE(3) "# mine\n" NOTES(2), "# only a comment\n", "hello\n",
		LINE(7) LINE(8), LINE(7) "hello\n", "\ufeff" LINE(7), "\r\n",
		"paxosctl instance 00000000000000000007\r\n",
		"paxosctl instance 00000000000000000007",
		"paxosctl instance 0000000000000000007\n",
		"paxosctl instance 18446744073709551616\n",
		"paxosctl position 00000000000000000007\n",
		"paxosctl instance 00000000000000000007 more\n",
	};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		save(files[i]);
		check(use(notes, 9) && strstr(said, "is no state file") && file_is(files[i]));
	}
	save("");
	check(!truncate(path, 100) && use(notes, 9) && strstr(said, "is no state file"));
}

int main(void)
{
	close(mkstemp(path));
	run(new_file_is_never_left_empty);
	run(empty_file_causes_a_warning);
	run(file_without_notes_gets_them);
	run(comments_after_the_notes_are_kept);
	run(program_without_notes_keeps_them);
	run(other_file_is_refused_and_not_changed);
	unlink(path);
	return finish();
}
