// SPDX-License-Identifier: GPL-2.0
/* Tests of batch files and key files as editors save them. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tap.h"
#include "util/paxosctl.h"
#include "util/text.h"

#define BYTES(text)	((struct bytes){ text, sizeof(text) - 1 })
#define MARK		"\xef\xbb\xbf"
#define KEY		"0f1e2d3c4b5a69788796a5b4c3d2e1f000112233445566778899aabbccddeeff"
#define NO_TEXT		"it is not UTF-8 text"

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
	FORMS = 16,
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
	char text[1024], *end = text;

	snprintf(tap_note, sizeof(tap_note), "form %d: ", form);
	if (form & MARKED)
		end = stpcpy(end, MARK);
	if (form & COMMENT)
		end = stpcpy(end, form & CRLF ? "# it's mine\r\n\r\n" : "# it's mine\n\n");
	for (; *clean && !(form & NO_NEWLINE && !clean[1]); clean++) {
		if (*clean == '\n' && form & CRLF)
			*end++ = '\r';
		*end++ = *clean;
	}
	save((struct bytes){ text, (size_t)(end - text) });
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
		{ BYTES(MARK "a\n" MARK "b\n"), "a;b;" },
		{ BYTES(MARK MARK "a" MARK "b\rc " MARK "# d\n"), "a,b,c;" },
		{ BYTES("a #:plaintext" MARK "\n"), "a,plaintext;" },
		{ BYTES("a\r\r\nb\r"), "a;b;" },
		{ BYTES("a 'x\ry" MARK "'\n"), "a,x\ry" MARK ";" },
		{ BYTES("# from dir\\\r\na\r\nb # d\\\nc\n d\n"), "a;b;c;d;" },
		{ BYTES("# from dir\\\n" MARK "a\n"), "a;" },
		{ BYTES("a" MARK "# d\\\nb\n"), "a;b;" },
		{ BYTES("#a \\\n b \\\n\tc\n d\n"), "d;" },
		{ BYTES("a ' #' b#\\\nc\n"), "a, #,b#c;" },
		{ BYTES("\xff\xfe"), "", "line 1: " NO_TEXT },
		{ BYTES("\xff\xfex\0\n\0"), "", "line 1: " NO_TEXT },
		{ BYTES("a\0 \0b\0\n\0"), "", "line 1: " NO_TEXT },
		{ BYTES("\0a\0\n"), "", "line 1: " NO_TEXT },
		{ BYTES("a\nb 'caf\xe9'\n"), "a;", "line 2: " NO_TEXT },
		{ BYTES("a\nb \\\nc\0d"), "a;", "line 3: " NO_TEXT },
		{ BYTES("# a\rb\r"), "", "CR alone" },
		{ BYTES("a\nb # c\rd\ne\n"), "a;", "goes on after a carriage return" },
		{ BYTES("# a\r # b\nc '#\rd'\n"), "c,#\rd;" },
		{ BYTES("a '\u00a0\033' \u00e0 # \u00a0\n"), "a,\u00a0\033,\u00e0;" },
		{ BYTES(BATCH_BEGIN "\n" BATCH_END " " MARK "\n"), "" },
		{ BYTES(BATCH_BEGIN MARK "\n#\u00a0end\n"), "", "has lost its end" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		save(cases[i].bytes);
		check(!read_batch() == !cases[i].error && !*said == !cases[i].error);
		check(!strcmp(words, cases[i].words));
		check(!cases[i].error || strstr(said, cases[i].error));
	}
}

static void stored_file_keeps_bytes_that_are_not_utf8(void)
{
	char *end = words;

	save(BYTES("# caf\xe9\na \"/caf\xe9\" \xe4\n"));
	check(!batch_each_stored(path, note_command, &end, ""));
	check(!strcmp(words, "a,/caf\xe9,\xe4;"));
	save(BYTES("\xff\xfex\0\n\0"));
	listen_begin();
	check(listen_end(batch_each_stored(path, note_command, &end, "")) && strstr(said, NO_TEXT));
}

static void failed_line_with_a_hidden_character_says_so(void)
{
	save(BYTES("a \u00a0\n'b\u00a0\n"));
	check(read_batch() && strstr(said, ":2: ") && strstr(said, "not printable ASCII"));
	save(BYTES("a \u00a0\n'b\t\n"));
	check(read_batch() && !strstr(said, "ASCII"));
}

static void endless_line_is_refused(void)
{
	struct key key;

	listen_begin();
	check(listen_end(key_read("/dev/zero", &key)) && strstr(said, NO_TEXT));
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
	t = (struct text){ .file = file };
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
	save(BYTES("# caf\xe9\n" KEY MARK "\n"));
	check(!key_read(path, &key));
	save(BYTES("# " KEY "\n"));
	listen_begin();
	check(listen_end(key_read(path, &key)) && strstr(said, "expected 64 hexadecimal digits"));
}

static void error_has_no_control_character(void)
{
	listen_begin();
	listen_end(fail("invalid \"%s\"", "\033[2J\r\n\xc2\x9b\u00e4"));
	check(!strcmp(said, "paxosctl: invalid \" [2J  ??\u00e4\"\n"));
}

int main(void)
{
	real_stderr = stderr;
	close(mkstemp(path));
	run(batch_file_reads_the_same_in_each_form);
	run(batch_file_gives_its_commands_or_names_its_fault);
	run(stored_file_keeps_bytes_that_are_not_utf8);
	run(failed_line_with_a_hidden_character_says_so);
	run(line_above_1_mib_is_refused);
	run(endless_line_is_refused);
	run(line_is_read_without_the_next_byte);
	run(key_file_reads_the_same_in_each_form);
	run(error_has_no_control_character);
	unlink(path);
	return finish();
}
