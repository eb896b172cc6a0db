// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of how paxosctl parses numbers, names, addresses, keywords and the lines of a batch file.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tap.h"
#include "util/paxosctl.h"

static void number_is_decimal_and_in_range(void)
{
	static const struct {
		const char *text;
		uint64_t min, max;
		bool good;
		uint64_t number;
	} cases[] = {
		{ "0", 0, 10, true, 0 },
		{ "10", 0, 10, true, 10 },
		{ "11", 0, 10, false },
		{ "0", 1, 10, false },
		{ "007", 1, 10, true, 7 },
		{ "18446744073709551615", 0, UINT64_MAX, true, UINT64_MAX },
		{ "18446744073709551616", 0, UINT64_MAX, false },
		{ "99999999999999999999999", 0, UINT64_MAX, false },
		{ "", 0, 10, false },
		{ " 1", 0, 10, false },
		{ "1 ", 0, 10, false },
		{ "+1", 0, 10, false },
		{ "-1", 0, UINT64_MAX, false },
		{ "0x1", 0, 10, false },
		{ "1e1", 0, 10, false },
		{ "1.0", 0, 10, false },
	};
	uint64_t number;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "\"%s\": ",
			 cases[i].text);
		check(number_parse(cases[i].text, cases[i].min, cases[i].max,
				   &number) == cases[i].good);
		if (cases[i].good)
			check(number == cases[i].number);
	}
}

static void name_has_1_to_31_allowed_characters(void)
{
	check(name_valid("a"));
	check(name_valid("db-1.lock_X"));
	check(name_valid("0123456789012345678901234567890"));
	check(!name_valid("01234567890123456789012345678901"));
	check(!name_valid(""));
	check(!name_valid("a b"));
	check(!name_valid("a/b"));
	check(!name_valid("a\n"));
	check(!name_valid("\xc3\xa4"));
	check(!name_valid("help"));
}

static void address_is_numeric_and_printed_with_port(void)
{
	static const struct {
		const char *text;
		const char *format;	/* as printed, NULL = @text is no address */
	} cases[] = {
		{ "10.0.0.1", "10.0.0.1:3577" },
		{ "10.0.0.1:1", "10.0.0.1:1" },
		{ "10.0.0.1:65535", "10.0.0.1:65535" },
		{ "10.0.0.1:0", NULL },
		{ "10.0.0.1:65536", NULL },
		{ "10.0.0.1:", NULL },
		{ "10.0.0.1:x", NULL },
		{ "10.0.0", NULL },
		{ "10.0.0.256", NULL },
		{ "localhost", NULL },
		{ "", NULL },
		{ ":1", NULL },
		{ "fd00::1", "[fd00::1]:3577" },
		{ "::1", "[::1]:3577" },
		{ "[fd00::1]", "[fd00::1]:3577" },
		{ "[fd00::1]:1", "[fd00::1]:1" },
		{ "[fd00:0::0:1]:1", "[fd00::1]:1" },
		{ "[fd00::1]1", NULL },
		{ "[fd00::1]:", NULL },
		{ "[fd00::1", NULL },
		{ "[]", NULL },
		{ "[10.0.0.1]:1", NULL },
		{ "fe80::1%eth0", NULL },
		{ "fd00::1::2", NULL },
		{ "::ffff:10.0.0.1", "[::ffff:10.0.0.1]:3577" },
		{ "1111:2222:3333:4444:5555:6666:7777:8888:9999:aaaa:bbbb:cccc:dddd",
		  NULL },
	};
	struct paxosnl_address address;
	char text[ADDRESS_MAX];
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "%.50s: ",
			 cases[i].text);
		check(address_parse(cases[i].text, &address) ==
		      !!cases[i].format);
		if (!cases[i].format)
			continue;
		check(!strcmp(address_format(&address, text),
			      cases[i].format));
		/* The tool accepts the addresses that it prints. */
		check(address_parse(text, &address));
		check(!strcmp(address_format(&address, text),
			      cases[i].format));
	}
}

/* The error that args_parse() printed last. */
static char said[512];

static int parse(const char *line, struct arg *args, size_t count)
{
	FILE *keep = stderr;
	char copy[256];
	char **argv;
	int argc, rc;

	snprintf(copy, sizeof(copy), "%s", line);
	check(!batch_split(copy, &argv, &argc));
	memset(said, 0, sizeof(said));
	stderr = fmemopen(said, sizeof(said) - 1, "w");
	rc = args_parse(argc, argv, args, count);
	fclose(stderr);
	stderr = keep;
	free(argv);
	return rc;
}

static void wrong_argument_is_named_in_the_error(void)
{
	static const char * const words[] = { "red", "blue", NULL };
	static const struct {
		const char *line;
		const char *error;	/* NULL = no error */
	} cases[] = {
		{ "node 3", NULL },
		{ "node 3 size 9 flag word blue quorum 1 2 quorum 2 3", NULL },
		{ "quorum 2 3 flag node 3 addr 10.0.0.1", NULL },
		{ "", "node is missing, try \"paxosctl help\"" },
		{ "flag", "node is missing, try \"paxosctl help\"" },
		{ "node", "\"node\" needs a value, try \"paxosctl help\"" },
		{ "node 3 node 4", "\"node\" is given twice" },
		{ "node 3 flag flag", "\"flag\" is given twice" },
		{ "node 3 quorum 1 2 quorum 1 3", "\"quorum 1\" is given twice" },
		{ "node 0", "invalid node \"0\": expected a number from 1 to 64" },
		{ "node 65", "invalid node \"65\": expected a number from 1 to 64" },
		{ "node x", "invalid node \"x\": expected a number from 1 to 64" },
		{ "nod 3", "unexpected argument \"nod\", try \"paxosctl help\"" },
		{ "node 3 more", "unexpected argument \"more\", try \"paxosctl help\"" },
		{ "node 3 quorum 3 1", "unexpected argument \"quorum\", try \"paxosctl help\"" },
		{ "node 3 quorum", "unexpected argument \"quorum\", try \"paxosctl help\"" },
		{ "node 3 quorum 1", "\"quorum 1\" needs a value, try \"paxosctl help\"" },
		{ "node 3 word green",
		  "invalid word \"green\": expected \"red\" or \"blue\"" },
		{ "node 3 addr nowhere",
		  "invalid addr \"nowhere\": expected IP, IPV4:PORT or [IPV6]:PORT" },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		struct paxosnl_address address = { .family = 0 };
		uint32_t node = 0, word = 0, q1 = 0, q2 = 0;
		uint64_t size = 0;
		bool flag = false;
		struct arg args[] = {
			{ "node", ARG_U32, &node, true, 1, 64 },
			{ "size", ARG_U64, &size, false, 0, UINT64_MAX },
			{ "flag", ARG_FLAG, &flag },
			{ "word", ARG_WORD, &word, .words = words },
			{ "addr", ARG_ADDRESS, &address },
			{ "quorum 1", ARG_U32, &q1, false, 1, 15 },
			{ "quorum 2", ARG_U32, &q2, false, 1, 15 },
		};
		char expected[256] = "";
		int rc;

		snprintf(tap_note, sizeof(tap_note), "\"%s\": ",
			 cases[i].line);
		rc = parse(cases[i].line, args, ARRAY_SIZE(args));
		if (cases[i].error)
			snprintf(expected, sizeof(expected),
				 "paxosctl: %s\n", cases[i].error);
		check(!strcmp(said, expected));
		check(rc == EXIT_DONE || rc == EXIT_USAGE);
		check((rc == EXIT_DONE) == !cases[i].error);
		if (i == 1) {
			check(node == 3 && size == 9 && flag && word == 2);
			check(q1 == 2 && q2 == 3);
		}
	}
}

static void size_and_time_are_multiplied_by_their_unit(void)
{
	static const struct {
		const char *line;
		uint64_t number;
		const char *error;	/* a part of it, NULL = no error */
	} cases[] = {
		{ "size 4096", 4096 },
		{ "size 512B", 512 },
		{ "size 64M", 64 << 20 },
		{ "size 64MB", 64 << 20 },
		{ "size 64MiB", 64 << 20 },
		{ "size 64m", 64 << 20 },
		{ "size 3kb", 3 << 10 },
		{ "size 3Gi", 3ull << 30 },
		{ "size 16777215T", 16777215ull << 40 },
		{ "size 18446744073709551615", UINT64_MAX },
		{ "size 16777216T", 0, "at most 18446744073709551615 bytes" },
		{ "size 18446744073709551616", 0, "at most 18446744073709551615 bytes" },
		{ "size 0K", 0, "at least 2 bytes" },
		{ "size M", 0, "as in 64M" },
		{ "size ''", 0, "as in 64M" },
		{ "size -1M", 0, "as in 64M" },
		{ "size 1.5G", 0, "a whole number" },
		{ "size 64iB", 0, "as in 64M" },
		{ "size 64MBs", 0, "as in 64M" },
		{ "size 64ms", 0, "as in 64M" },
		{ "time 500", 500 },
		{ "time 500ms", 500 },
		{ "time 5s", 5000 },
		{ "time 2m", 120000 },
		{ "time 2min", 120000 },
		{ "time 3h", 10800000 },
		{ "time 49d", 4233600000 },
		{ "time 50d", 0, "from 100 to 4294967295 ms" },
		{ "time 99ms", 0, "from 100 to 4294967295 ms" },
		{ "time 18446744073709552s", 0, "from 100 to 4294967295 ms" },
		{ "time 64M", 0, "as in 500ms or 5s" },
		{ "time 0.5s", 0, "a whole number" },
		{ "time s", 0, "as in 500ms or 5s" },
		{ "range 900 1s", 900 + 1000 },
		{ "range 1s 900ms", 0, "\"1s 900ms\": expected the lower number first" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		uint32_t time = 0, range[2] = { 0, 0 };
		uint64_t size = 0;
		struct arg args[] = {
			{ "size", ARG_BYTES, &size, false, 2, UINT64_MAX },
			{ "time", ARG_MS, &time, false, 100, UINT32_MAX },
			{ "range", ARG_RANGE, range, false, 1, UINT32_MAX },
		};

		snprintf(tap_note, sizeof(tap_note), "\"%s\": ", cases[i].line);
		if (parse(cases[i].line, args, ARRAY_SIZE(args)))
			check(cases[i].error && strstr(said, cases[i].error));
		else
			check(!cases[i].error &&
			      size + time + range[0] + range[1] == cases[i].number);
	}
}

static void batch_line_is_split_outside_quotes(void)
{
	static const struct {
		const char *line;
		int rc, argc;
		const char *words[5];
	} cases[] = {
		{ "", 0, 0 },
		{ "   \t\n", 0, 0 },
		{ "# a remark", 0, 0 },
		{ "a b\n", 0, 2, { "a", "b" } },
		{ "  a   b c  ", 0, 3, { "a", "b", "c" } },
		{ "a # rest", 0, 1, { "a" } },
		{ "a#b", 0, 1, { "a#b" } },
		{ "a \"b c\" d", 0, 3, { "a", "b c", "d" } },
		{ "a 'b \" c' d", 0, 3, { "a", "b \" c", "d" } },
		{ "a \"\" b", 0, 3, { "a", "", "b" } },
		{ "a x\"y z\"w", 0, 2, { "a", "xy zw" } },
		{ "a \"# no remark\"", 0, 2, { "a", "# no remark" } },
		{ "a \"b", -EINVAL, 0 },
		{ "a 'b\"", -EINVAL, 0 },
	};
	char copy[64];
	char **argv;
	size_t i;
	int argc, k;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "%s: ", cases[i].line);
		snprintf(copy, sizeof(copy), "%s", cases[i].line);
		check(batch_split(copy, &argv, &argc) == cases[i].rc);
		if (!cases[i].rc) {
			check(argc == cases[i].argc);
			for (k = 0; k < argc; k++)
				check(!strcmp(argv[k], cases[i].words[k]));
			check(!argv[argc]);
		}
		free(argv);
	}
}

static void batch_line_may_have_1000_words(void)
{
	char *line = malloc(4 * 1000 + 1);
	char **argv;
	int argc, i;

	check(line);
	for (i = 0; i < 1000; i++)
		memcpy(line + 4 * i, "abc ", 5);
	check(!batch_split(line, &argv, &argc));
	check(argc == 1000);
	check(!strcmp(argv[999], "abc"));
	free(argv);
	free(line);
}

/*
 * If the tool misreads a byte of the key, a cluster test does not notice, because all members
 * misread it in the same way.
 */
static void key_file_gives_its_bytes_and_absolute_path(void)
{
	static const char text[] =
		"00112233445566778899AABBCCDDEEFF0f1e2d3c4b5a69788796a5b4c3d2e1f0 \r\n";
	static const uint8_t bytes[PAXOS_KEY_LEN] = {
		0x00, 0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77,
		0x88, 0x99, 0xaa, 0xbb, 0xcc, 0xdd, 0xee, 0xff,
		0x0f, 0x1e, 0x2d, 0x3c, 0x4b, 0x5a, 0x69, 0x78,
		0x87, 0x96, 0xa5, 0xb4, 0xc3, 0xd2, 0xe1, 0xf0,
	};
	char dir[] = "/tmp/args_test.XXXXXX", here[PATH_MAX], path[PATH_MAX];
	struct key key;
	FILE *file;

	check(getcwd(here, sizeof(here)) && mkdtemp(dir) && !chdir(dir));
	file = fopen("key", "w");
	check(file && !fchmod(fileno(file), 0600) && fputs(text, file) >= 0 && !fclose(file));
	check(!key_read("key", &key));
	check(!memcmp(key.bytes, bytes, sizeof(bytes)));
	snprintf(path, sizeof(path), "%s/key", dir);
	check(!strcmp(key.path, path));
	check(!unlink("key") && !chdir(here) && !rmdir(dir));
}

int main(void)
{
	run(number_is_decimal_and_in_range);
	run(name_has_1_to_31_allowed_characters);
	run(address_is_numeric_and_printed_with_port);
	run(wrong_argument_is_named_in_the_error);
	run(size_and_time_are_multiplied_by_their_unit);
	run(key_file_gives_its_bytes_and_absolute_path);
	run(batch_line_is_split_outside_quotes);
	run(batch_line_may_have_1000_words);
	return finish();
}
