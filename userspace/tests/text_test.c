// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of files as editors save them: batch files, keys, state files, and lines for the log.
 */
#include <errno.h>
#include <iconv.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "log/log.h"
#include "tap.h"
#include "util/text.h"

#define BYTES(text)	((struct bytes){ text, sizeof(text) - 1 })
#define MARK		"\xef\xbb\xbf"
#define KEY		"0f1e2d3c4b5a69788796a5b4c3d2e1f000112233445566778899aabbccddeeff"
#define STATE(n)	"paxosctl instance 0000000000000000000" #n " hash 18446744073709551615\n"

struct bytes {
	const char *at;
	size_t length;
};

/* Each bit of a form is one thing that an editor does. */
enum {
	CRLF = 1,
	MARKED = 2,
	NO_NEWLINE = 4,
	COMMENT = 8,
	UTF16LE = 16,
	UTF16BE = 32,
	FORMS = 48,
};

static char path[PATH_MAX] = "/tmp/text_test.XXXXXX";
static char said[1024];		/* standard error */
static char words[1024];	/* the commands of a batch file */
static FILE *real_stderr;

static void listen_begin(void)
{
	memset(said, 0, sizeof(said));
	stderr = fmemopen(said, sizeof(said) - 1, "w");
}

static int listen_end(int rc)
{
	fclose(stderr);
	stderr = real_stderr;
	return rc;
}

static void save(struct bytes b)
{
	FILE *file = fopen(path, "w");

	check(file && fwrite(b.at, 1, b.length, file) == b.length && !fclose(file));
}

static void save_as(const char *clean, int form)
{
	char text[1024], wide[2048], *in = text, *out = wide, *end = text;
	size_t left, room = sizeof(wide);
	iconv_t convert;

	snprintf(tap_note, sizeof(tap_note), "form %d: ", form);
	if (form & (MARKED | UTF16LE | UTF16BE))
		end = stpcpy(end, MARK);
	if (form & COMMENT)
		end = stpcpy(end, form & CRLF ? "# it's mine\r\n\r\n" : "# it's mine\n\n");
	for (; *clean && !(form & NO_NEWLINE && !clean[1]); clean++) {
		if (*clean == '\n' && form & CRLF)
			*end++ = '\r';
		*end++ = *clean;
	}
	left = (size_t)(end - text);
	if (form < UTF16LE) {
		save((struct bytes){ text, left });
		return;
	}
	convert = iconv_open(form & UTF16LE ? "UTF-16LE" : "UTF-16BE", "UTF-8");
	check(!iconv(convert, &in, &left, &out, &room) && !iconv_close(convert));
	save((struct bytes){ wide, (size_t)(out - wide) });
}

static bool file_is(struct bytes b)
{
	FILE *file = fopen(path, "r");
	char have[1024];
	const size_t got = fread(have, 1, sizeof(have), file);

	fclose(file);
	return got == b.length && !memcmp(have, b.at, got);
}

static int note_command(void *data, int argc, char **argv)
{
	char **end = data;

	while (argc--)
		*end = stpcpy(stpcpy(*end, *argv++), argc ? "," : ";");
	return EXIT_DONE;
}

static int read_batch(void)
{
	char *end = words;

	*end = '\0';
	listen_begin();
	return listen_end(batch_each(path, note_command, &end, ""));
}

static void batch_file_reads_the_same_in_each_form(void)
{
	for (int form = 0; form < FORMS; form++) {
		save_as("a \\\n\tb # c\n\n\"\u00e4 \u20ac\" \U0001f600 'x\\\ny' \\\n", form);
		check(!read_batch() && !*said);
		check(!strcmp(words, "a,b;\u00e4 \u20ac,\U0001f600,xy;"));
	}
}

static void batch_file_gives_its_commands_or_names_its_fault(void)
{
	const struct {
		struct bytes bytes;
		const char *words;
		const char *error;	/* NULL = none */
	} cases[] = {
		{ BYTES(""), "" },
		{ BYTES(MARK), "" },
		{ BYTES("\xff\xfe"), "" },
		{ BYTES(MARK "a\n" MARK "b\n"), "a;b;" },
		{ BYTES("a\r\r\nb\r"), "a;b;" },
		{ BYTES("\xff"), "\xff;" },
		{ BYTES("\xfe\n\xe4 'x\ry'\n"), "\xfe;\xe4,x\ry;" },
		{ BYTES("# from dir\\\r\na\r\nb # d\\\nc\n d\n"), "a;b;c;d;" },
		{ BYTES("#a \\\n b \\\n\tc\n d\n"), "d;" },
		{ BYTES("a ' #' b#\\\nc\n"), "a, #,b#c;" },
		{ BYTES("a\0 \0b\0\n\0"), "", "line 1: a zero byte, as in UTF-16" },
		{ BYTES("\0a\0\n"), "", "line 1: a zero byte, as in UTF-16" },
		{ BYTES("\xff\xfe\0\0a\0\0\0"), "", "UTF-32" },
		{ BYTES("a\nb \\\nc\0d\n"), "a;", "line 3: a zero byte" },
		{ BYTES("\xff\xfex\0\n\0y"), "x;", "line 2: invalid UTF-16" },
		{ BYTES("\xff\xfex\0\0\xd8y\0"), "", "invalid UTF-16" },
		{ BYTES("\xff\xfex\0\0\xd8"), "", "invalid UTF-16" },
		{ BYTES("\xff\xfe\0\xdc\0\xdc"), "", "invalid UTF-16" },
		{ BYTES("# a\rb\r"), "", "CR alone" },
		{ BYTES("a\nb # c\rd\ne\n"), "a;", "goes on after a carriage return" },
		{ BYTES("# a\r # b\nc '#\rd'\n"), "c,#\rd;" },
		{ BYTES("a '\u00a0\033' \u00e0 # \u00a0\n"), "a,\u00a0\033,\u00e0;" },
		{ BYTES(BATCH_BEGIN "\n#\u00a0end\n"), "", "line 2 has a no-break space" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		save(cases[i].bytes);
		check(!read_batch() == !cases[i].error && !*said == !cases[i].error);
		check(!strcmp(words, cases[i].words));
		check(!cases[i].error || strstr(said, cases[i].error));
	}
}

static void odd_character_in_a_word_is_kept_and_named(void)
{
	save(BYTES("a\nb /c\u00a0\n"));
	check(!read_batch() && !strcmp(words, "a;b,/c\u00a0;"));
	check(strstr(said, ":2: warning: the line has a no-break space (U+00A0)"));
}

static void line_above_1_mib_is_refused(void)
{
	static char line[1 << 20];

	memset(line, '#', sizeof(line));
	save((struct bytes){ line, sizeof(line) - 2 });
	check(!read_batch());
	save((struct bytes){ line, sizeof(line) });
	check(read_batch() && strstr(said, "longer than 1 MiB"));
}

/* A program may write the next command only when it has the result of this one. */
static void line_is_read_without_the_next_byte(void)
{
	struct text t;
	FILE *file;

	save(BYTES("\na\n"));
	file = fopen(path, "r");
	text_begin(&t, file);
	check(text_line(&t) && ftell(file) == 1 && text_line(&t) && !feof(file));
	text_end(&t);
	fclose(file);
}

static void key_file_reads_the_same_in_each_form(void)
{
	struct key clean, key;

	save(BYTES(KEY "\n"));
	check(!key_read(path, &clean));
	for (int form = 0; form < 2 * FORMS; form++) {
		memset(&key, 0, sizeof(key));
		save_as(form < FORMS ? KEY "\n" : " \t" KEY " # new\n  # old\n", form % FORMS);
		check(!key_read(path, &key) && !memcmp(key.bytes, clean.bytes, sizeof(key.bytes)));
	}
	save(BYTES("# " KEY "\n"));
	listen_begin();
	check(listen_end(key_read(path, &key)) && strstr(said, "expected 64 hexadecimal digits"));
}

static uint64_t instance, hash;
static const struct position_field fields[] = { { "instance", &instance }, { "hash", &hash } };

/* Opens the state file, and writes the instance @next unless it is 0. */
static int use_state(uint64_t next)
{
	struct position p = { .fields = fields, .count = ARRAY_SIZE(fields) };
	int rc;

	snprintf(p.path, sizeof(p.path), "%s", path);
	instance = 0;
	hash = 0;
	listen_begin();
	rc = position_open(&p);
	if (!rc && next) {
		instance = next;
		rc = position_write(&p, false);
	}
	position_close(&p);
	return listen_end(rc);
}

static void state_file_reads_the_same_in_each_form_and_keeps_its_comment(void)
{
	for (int form = 0; form < FORMS; form++) {
		save_as(STATE(7), form);
		check(!use_state(0) && instance == 7 && hash == UINT64_MAX);
		save_as(STATE(7), form);
		check(!use_state(8));
		check(form & COMMENT ? file_is(BYTES(STATE(8) "# it's mine\n")) :
				       file_is(BYTES(STATE(8))));
		check(!use_state(0) && instance == 8 && hash == UINT64_MAX);
	}
}

static void pasted_state_file_is_refused_with_its_character(void)
{
	save(BYTES("\033[32m" STATE(1)));
	check(use_state(0) && strstr(said, ": line 1 has an escape character"));
}

static void blank_state_file_is_a_new_one(void)
{
	save(BYTES("\xff\xfe\r\0\n\0"));
	check(!use_state(0) && !instance && file_is(BYTES("")));
}

static void other_file_is_refused_as_state_and_not_changed(void)
{
	static const char * const files[] = {
		"# only a comment\n",
		"hello\n",
		STATE(7) STATE(8),
		STATE(7) "hello\n",
		"paxosctl instance 00000000000000000007\n",
		"paxosctl instance 00000000000000000007 hash 1844674407370955161",
		"paxosctl instance 00000000000000000007 hash 18446744073709551616\n",
		"paxosctl instance 00000000000000000007 seen 00000000000000000001\n",
		"paxosctl instance 00000000000000000007 hash 00000000000000000001 more\n",
	};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		save((struct bytes){ files[i], strlen(files[i]) });
		check(use_state(9) == EXIT_USAGE && strstr(said, "is no state file"));
		check(file_is((struct bytes){ files[i], strlen(files[i]) }));
	}
	save(BYTES("p\0a\0"));
	check(use_state(9) && strstr(said, "UTF-16") && file_is(BYTES("p\0a\0")));
}

static void only_lines_like_utf16_cause_a_warning(void)
{
	const struct {
		struct bytes bytes;
		bool warns;
	} cases[] = {
		{ BYTES("\xff\xfe\x2d\x4e"), true },
		{ BYTES("\xfe\xff"), true },
		{ BYTES("a\0"), true },
		{ BYTES("\0a\0b\0"), true },
		{ BYTES("a\0\xac\x20x\0"), true },
		{ BYTES(MARK "ab\r") },
		{ BYTES("\0") },
		{ BYTES("\0\0\0\0") },
		{ BYTES("key\0value") },
		{ BYTES("\x01\0\0\0") },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		bool checked = false;

		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		listen_begin();
		text_warn_utf16("", 0, &checked);
		text_warn_utf16(cases[i].bytes.at, cases[i].bytes.length, &checked);
		text_warn_utf16(cases[i].bytes.at, cases[i].bytes.length, &checked);
		listen_end(0);
		check(!!strstr(said, "looks like UTF-16") == cases[i].warns);
		check(strchr(said, '\n') == strrchr(said, '\n'));
	}
}

int main(void)
{
	real_stderr = stderr;
	close(mkstemp(path));
	run(batch_file_reads_the_same_in_each_form);
	run(batch_file_gives_its_commands_or_names_its_fault);
	run(odd_character_in_a_word_is_kept_and_named);
	run(line_above_1_mib_is_refused);
	run(line_is_read_without_the_next_byte);
	run(key_file_reads_the_same_in_each_form);
	run(state_file_reads_the_same_in_each_form_and_keeps_its_comment);
	run(pasted_state_file_is_refused_with_its_character);
	run(blank_state_file_is_a_new_one);
	run(other_file_is_refused_as_state_and_not_changed);
	run(only_lines_like_utf16_cause_a_warning);
	unlink(path);
	return finish();
}
