// SPDX-License-Identifier: GPL-2.0
/* The stored configuration and the group file, without a kernel. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <signal.h>
#include <unistd.h>

#include "config/stored.h"
#include "tap.h"

#define KEY	"key 00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n"
#define GROUP	"group add demo id 7 dscp 46 log-size 1048576 trim keep 5 fast\n"
#define MEMBERS	"member add demo node 1 addr 10.0.0.1:3577\n" \
		"member add demo node 2 addr 10.0.0.2:9\n" \
		"member add demo node 4 addr 10.0.0.4:3577 learner\n"
#define SHARED	GROUP KEY MEMBERS "state founded joining 4\n"

static const char *root;
static struct stored s, back;

static int read_shared(const char *text)
{
	char path[PATH_MAX];
	int rc;

	snprintf(path, sizeof(path), "%s/shared", root);
	check(!stored_replace_file(path, text, strlen(text)));
	rc = stored_read_shared(path, &s);
	unlink(path);
	return rc;
}

static bool prints_as(const struct stored *config, const char *expected)
{
	char text[1024] = "";
	FILE *file = fmemopen(text, sizeof(text), "w");
	const int rc = stored_print_shared(file, config);

	fclose(file);
	return !rc && !strcmp(text, expected);
}

static size_t count_files(void)
{
	char path[PATH_MAX];
	size_t count;
	glob_t found;

	count = glob(stored_path("*", "", path), 0, NULL, &found) ? 0 : found.gl_pathc;
	globfree(&found);
	return count;
}

static void group_file_prints_as_it_was_read(void)
{
	check(!read_shared(SHARED) && prints_as(&s, SHARED));
	check(s.founded && s.joining == 4 && s.spec.key.bytes[1] == 0x11 && !s.spec.group.node);
}

static void bad_group_files_are_refused(void)
{
	static const char * const bad[] = {
		"", KEY GROUP MEMBERS, GROUP MEMBERS, GROUP KEY, GROUP KEY KEY MEMBERS,
		GROUP "key 0011\n" MEMBERS, GROUP KEY MEMBERS MEMBERS, GROUP KEY MEMBERS GROUP,
		GROUP KEY "member add other node 1 addr 10.0.0.1\n", SHARED "state\n",
		"group add demo id 7 node 3\n" KEY MEMBERS, SHARED "group init demo\n",
		GROUP MEMBERS
		"key 0000000000000000000000000000000000000000000000000000000000000000\n",
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(bad); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		check(read_shared(bad[i]) == EXIT_USAGE);
	}
}

static void stored_node_gives_the_group_file_back(void)
{
	char path[PATH_MAX];
	struct stat status;

	check(!read_shared(SHARED) && stored_write(&s) && stored_choose_node(&s, 3, NULL));
	check(!stored_choose_node(&s, 4, "/a \"b\" #c") && !stored_exists("demo"));
	s.membership = 17;
	s.pending = 90;
	check(!stored_write(&s) && !stored_read("demo", &back) && prints_as(&back, SHARED));
	check(back.spec.group.node == 4 && back.spec.group.role == PAXOS_ROLE_LEARNER);
	check(!strcmp(back.spec.journal, "/a \"b\" #c") && back.membership == 17);
	check(back.pending == 90);
	check(!stat(stored_path("demo", STORED_KEY, path), &status) && !(status.st_mode & 077));
	check(count_files() == 2 && !stored_remove("demo") && !count_files());
}

static void failed_write_keeps_the_old_file(void)
{
	struct rlimit before, small;
	int rc;

	check(!read_shared(SHARED) && !stored_choose_node(&s, 1, NULL) && !stored_write(&s));
	s.spec.group.heartbeat = 20;
	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &before);
	small = (struct rlimit){ 100, before.rlim_max };
	setrlimit(RLIMIT_FSIZE, &small);
	rc = stored_write(&s);
	setrlimit(RLIMIT_FSIZE, &before);
	clearerr(stderr);
	check(rc && !stored_read("demo", &back) && prints_as(&back, SHARED));
	check(count_files() == 2 && !stored_remove("demo"));
}

static void lock_lasts_until_the_outer_unlock(void)
{
	const int outer = stored_lock("demo");

	check(outer >= 0 && !stored_remove("demo") && stored_has("demo", ".lock"));
	check(stored_lock("other") < 0);
	stored_unlock(outer);
	check(!count_files());
}

int main(void)
{
	char path[PATH_MAX], pattern[] = "/tmp/stored_test.XXXXXX";

	root = mkdtemp(pattern);
	if (!root || setenv("PAXOS_CONFIG_DIR", root, 1) ||
	    !freopen("/dev/null", "w", stderr))
		return 1;
	run(group_file_prints_as_it_was_read);
	run(bad_group_files_are_refused);
	run(stored_node_gives_the_group_file_back);
	run(failed_write_keeps_the_old_file);
	run(lock_lasts_until_the_outer_unlock);
	rmdir(stored_path("", "", path));
	rmdir(root);
	return finish();
}
