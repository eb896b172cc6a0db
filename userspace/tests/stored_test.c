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
#include "service/service.h"
#include "service/socket.h"
#include "tap.h"

#define KEY	"key 00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n"
#define GROUP	"group add demo id 7 dscp 46 log-size 1048576 trim keep 5 fast\n"
#define MEMBERS	"member add demo node 1 addr 10.0.0.1:3577\n" \
		"member add demo node 2 addr 10.0.0.2:9\n" \
		"member add demo node 4 addr 10.0.0.4:3577 learner\n"
#define SHARED	GROUP "state founded joining 4\n" MEMBERS KEY
#define STATE	"state founded joining 4\n"
#define NO_AUTH	"group add demo id 7 auth none window 64\n"
#define KEYLESS	NO_AUTH MEMBERS "state founded joining 4\n"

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

static void files_of_0_2_are_read(void)
{
	static const char conf[] =
		"# The service paxosd rewrites this file. Edit it only while the group is stopped.\n"
		"group add demo id 7 node 3 local 10.0.0.3:3577 journal \"/j\" auth none\n" MEMBERS
		"state founded membership 5\n";
	char path[PATH_MAX];

	check(!read_shared(GROUP KEY MEMBERS STATE) && prints_as(&s, SHARED));
	check(!read_shared(KEYLESS) && s.founded);
	stored_unlock(stored_lock("demo"));
	check(!stored_replace_file(stored_path("demo", STORED_CONF, path), conf, strlen(conf)));
	check(!stored_read("demo", &back) && back.membership == 5 && !stored_remove("demo"));
}

static void each_setting_prints_as_it_was_read(void)
{
	static const char * const lines[] = {
		"group add g id 1 node 2 local 10.0.0.2:9 dev eth0 dscp 46 fwmark 0x1f journal \"/a b\" auth none learner manual-return window 3 window-bytes 40000 log-size 5000000000 heartbeat 6 timeout 20 30 trim keep 0 quorum 1 4 quorum 2 2 fast quorum fast 5\n",
		"group add g id 1 node 2 local [fd00::2]:9 dev \"a#\" volatile key \"/k\" trim auto\n",
		"group add g id 1 node 2 local 10.0.0.2:9 volatile key \"/k\" fast #:plaintext\n",
	};
	char text[512], **argv;
	FILE *file;
	size_t i;
	int argc;

	for (i = 0; i < ARRAY_SIZE(lines); i++) {
		memset(&s, 0, sizeof(s));
		snprintf(text, sizeof(text), "%.*s", (int)strlen(lines[i]) - 1, lines[i]);
		check(!batch_split(text, &argv, &argc));
		check(!group_parse_as(argc - 2, argv + 2, &s.spec, SETTINGS_STORED));
		free(argv);
		file = fmemopen(text, sizeof(text), "w");
		group_batch_add(file, &s.spec.group, &s.spec.path);
		check(!fclose(file) && !strcmp(text, lines[i]));
	}
}

static int print_node(FILE *file, const struct stored *config)
{
	stored_print(file, config);
	return EXIT_DONE;
}

/* Only the last line break may be missing. */
static void check_prefixes(int (*print)(FILE *file, const struct stored *s),
			   int (*parse)(const char *path, struct stored *s))
{
	char path[PATH_MAX];
	FILE *file;
	long size, n;

	snprintf(path, sizeof(path), "%s/cut", root);
	file = fopen(path, "w");
	check(!print(file, &s));
	size = ftell(file);
	check(!fclose(file) && size > 200);
	for (n = size; n >= 0; n--) {
		snprintf(tap_note, sizeof(tap_note), "%ld of %ld bytes: ", n, size);
		check(!truncate(path, n) && !parse(path, &back) == (n >= size - 1));
		check(n < size - 1 || (back.founded && back.member[3].role == PAXOS_ROLE_LEARNER));
	}
	unlink(path);
}

static void truncated_files_are_refused(void)
{
	static const char * const texts[] = { SHARED, KEYLESS };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(texts); i++) {
		check(!read_shared(texts[i]));
		check_prefixes(stored_print_shared, stored_read_shared);
		check(!stored_choose_node(&s, 1, "/journal"));
		check_prefixes(print_node, stored_parse);
	}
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

static void store_demo(void)
{
	check(!read_shared(SHARED) && !stored_choose_node(&s, 1, NULL) && !stored_write(&s));
}

static void rename_file(const char *from, const char *to)
{
	char path[2][PATH_MAX];

	check(!rename(stored_path("demo", from, path[0]), stored_path("demo", to, path[1])));
}

static void opt_out_has_its_own_file_until_encrypt_is_stored(void)
{
	char path[PATH_MAX];

	store_demo();
	path_set_encrypt(&s.spec.path, false);
	check(!stored_write(&s) && !stored_read("demo", &back));
	check(path_is_plaintext(&back.spec.path));
	check(!stored_parse(stored_path("demo", STORED_CONF, path), &back));
	check(!back.spec.path.has_encrypt);
	path_set_encrypt(&s.spec.path, true);
	check(!stored_write(&s) && !stored_has("demo", STORED_PLAINTEXT));
	path_set_encrypt(&s.spec.path, false);
	check(!stored_write(&s) && !stored_remove("demo") && !count_files());
}

static void opt_out_of_a_deleted_group_is_not_inherited(void)
{
	store_demo();
	path_set_encrypt(&s.spec.path, false);
	check(!stored_write(&s) && !stored_unlink("demo", STORED_CONF));
	store_demo();
	check(!stored_read("demo", &back) && !back.spec.path.has_encrypt && !stored_remove("demo"));
}

static void configuration_is_read_without_its_key(void)
{
	store_demo();
	check(!stored_unlink("demo", STORED_KEY) && stored_read("demo", &back));
	check(!stored_read_keyless("demo", &back) && back.founded && !back.spec.group.key);
	check(!stored_write(&back) && !stored_has("demo", STORED_KEY) && !stored_remove("demo"));
}

static void killed_writers_leave_nothing(void)
{
	char path[PATH_MAX];

	store_demo();
	check(!stored_replace_file(stored_path("demo", ".new", path), "half", 4));
	s.spec.group.heartbeat = 20;
	check(!stored_write(&s) && count_files() == 2);
	rename_file(STORED_CONF, ".removed");
	stored_unlock(stored_lock("demo"));
	check(!count_files());
}

/* A directory in the place of the key lets the removal fail midway. */
static void interrupted_removal_is_finished(void)
{
	char path[PATH_MAX];

	store_demo();
	check(!mkdir(stored_path("demo", STORED_OLD_KEY, path), 0700) && stored_remove("demo"));
	check(!rmdir(path) && !stored_exists("demo") && stored_has("demo", STORED_KEY));
	stored_unlock(stored_lock("demo"));
	check(!count_files());
}

static void keys_that_are_set_aside_stay(void)
{
	const uint8_t other[PAXOS_KEY_LEN] = { 1 };

	store_demo();
	check(!stored_spare_key("demo", s.spec.key.bytes) && count_files() == 2);
	check(!stored_spare_key("demo", other) && !stored_write_key("demo", STORED_KEY, other));
	check(!stored_spare_key("demo", s.spec.key.bytes) && !stored_remove("demo"));
	rename_file(".key.1", STORED_KEY);
	check(stored_key_equals("demo", s.spec.key.bytes));
	rename_file(".key.2", STORED_KEY);
	check(stored_key_equals("demo", other) && !stored_remove("demo") && !count_files());
}

static void visit_none(const char *name, void *data)
{
	(void)data;
	check(!name);
}

static void unreachable_files_are_not_absent(void)
{
	char path[PATH_MAX];

	check(!stored_exists("demo") && !symlink("away", stored_path("demo", STORED_CONF, path)));
	check(stored_exists("demo") && !unlink(path));
	snprintf(path, sizeof(path), "%s/service", root);
	check(!rmdir(path) && !stored_exists("demo") && !stored_each(visit_none, NULL));
	check(!symlink("away", path) && stored_exists("demo") && stored_each(visit_none, NULL));
	check(!unlink(path) && !symlink("service", path) && stored_exists("demo"));
	check(!unlink(path) && !mkdir(path, 0700));
}

/* "mode 066" would let all users in. */
static void truncated_access_file_allows_nothing(void)
{
	char line[] = "demo group 8 size 5", path[PATH_MAX], **argv;
	struct ctl ctl = { .nl = NULL };
	struct stat status;
	struct allowed a;
	off_t n;
	int argc;

	check(!batch_split(line, &argv, &argc) && !service_allow(&ctl, argc, argv));
	free(argv);
	check(!allowed_read("demo", &a) && a.socket[SOCKET_WRITE].mode == 0660 && a.size == 5);
	check(!stat(stored_path("demo", ".access", path), &status));
	for (n = status.st_size - 2; n >= 0; n--)
		check(!truncate(path, n) &&
		      (allowed_read("demo", &a) || (a.socket[SOCKET_WRITE].mode == 0600 &&
						    !a.socket[SOCKET_WRITE].group)));
	unlink(path);
}

int main(void)
{
	char path[PATH_MAX], pattern[] = "/tmp/stored_test.XXXXXX";

	root = mkdtemp(pattern);
	if (!root || setenv("PAXOS_CONFIG_DIR", root, 1) || setenv("PAXOS_RUN_DIR", root, 1) ||
	    !freopen("/dev/null", "w", stderr))
		return 1;
	run(group_file_prints_as_it_was_read);
	run(files_of_0_2_are_read);
	run(each_setting_prints_as_it_was_read);
	run(truncated_files_are_refused);
	run(bad_group_files_are_refused);
	run(stored_node_gives_the_group_file_back);
	run(failed_write_keeps_the_old_file);
	run(lock_lasts_until_the_outer_unlock);
	run(opt_out_has_its_own_file_until_encrypt_is_stored);
	run(opt_out_of_a_deleted_group_is_not_inherited);
	run(configuration_is_read_without_its_key);
	run(killed_writers_leave_nothing);
	run(interrupted_removal_is_finished);
	run(keys_that_are_set_aside_stay);
	run(unreachable_files_are_not_absent);
	run(truncated_access_file_allows_nothing);
	rmdir(stored_path("", "", path));
	rmdir(root);
	return finish();
}
