// SPDX-License-Identifier: GPL-2.0
/*
 * Keys: "paxosctl genkey" makes a key, and the argument "key FILE" reads a key from a file.
 */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "paxosctl.h"
#include "secret.h"
#include "text.h"

static bool digit_parse(char digit, uint8_t *value)
{
	static const char digits[] = "0123456789abcdef0123456789ABCDEF";
	const char *at = digit ? strchr(digits, digit) : NULL;

	if (!at)
		return false;
	*value = (uint8_t)((at - digits) % 16);
	return true;
}

/* A key of zeros is a placeholder from a template, and an attacker would try it first. */
static bool key_is_zero(const uint8_t bytes[PAXOS_KEY_LEN])
{
	static const uint8_t zeros[PAXOS_KEY_LEN];

	return !memcmp(bytes, zeros, sizeof(zeros));
}

static bool key_line_is_empty(const char *text)
{
	text += text_blanks(text);
	return !*text || *text == '#';
}

/* Parses 64 hexadecimal digits. Only white space and a comment may follow. */
static bool key_parse(const char *text, uint8_t bytes[PAXOS_KEY_LEN])
{
	uint8_t high, low;
	size_t i;

	for (i = 0; i < PAXOS_KEY_LEN; i++) {
		if (!digit_parse(text[2 * i], &high) || !digit_parse(text[2 * i + 1], &low))
			return false;
		bytes[i] = (uint8_t)(high << 4 | low);
	}
	return key_line_is_empty(text + 2 * i);
}

/* Exactly one line must hold a key. */
static bool key_find(struct text *t, uint8_t bytes[PAXOS_KEY_LEN])
{
	bool found = false;

	while (text_line(t)) {
		if (key_line_is_empty(t->line))
			continue;
		if (found || !key_parse(t->line + text_blanks(t->line), bytes))
			return false;
		found = true;
	}
	return found && !t->error;
}

/**
 * key_read - read a key from a file
 * @path: the path
 * @key: filled in with the bytes of the key and with the file's absolute path
 *
 * The kernel stores the path, and "group show NAME batch" prints it as part of a "group add"
 * command. The path must be absolute, because that command may be run in another directory.
 *
 * A boot must go on with a file that others can read, so only a command that takes a key from its
 * operator calls secret_check().
 *
 * Return: an exit code.
 */
int key_read(const char *path, struct key *key)
{
	struct text t = { .is_stored = true };
	struct stat status;
	const char *hint;
	FILE *file;
	bool good;

	file = fopen(path, "re");
	if (!file)
		return fail("cannot open key file \"%s\": %s", path, strerror(errno));
	/* The key may come from a pipe, which has no path that could be used again. */
	if (!realpath(path, key->path))
		key->path[0] = '\0';
	setvbuf(file, NULL, _IONBF, 0);
	t.file = file;
	good = key_find(&t, key->bytes);
	hint = good || t.error ? "" : text_hint(t.line, strchr(t.line, '#'));
	if (good && !fstat(fileno(file), &status) && status.st_uid && status.st_uid != geteuid())
		fprintf(stderr,
			"paxosctl: warning: key file \"%s\" belongs to another user, try \"chown root\"; the key is used nevertheless\n",
			path);
	fclose(file);
	text_end(&t);
	if (t.error)
		return fail("cannot read key file \"%s\": %s", path, t.error);
	if (!good)
		return fail("invalid key file \"%s\": expected 64 hexadecimal digits, as \"paxosctl genkey\" prints them%s",
			    path, hint);
	if (key_is_zero(key->bytes))
		return fail("invalid key file \"%s\": the key is all zeros, make one with \"paxosctl genkey\"",
			    path);
	return EXIT_DONE;
}

/* Prints a new key. All nodes of a group must use the same key. */
int do_genkey(struct ctl *ctl, int argc, char **argv)
{
	uint8_t bytes[PAXOS_KEY_LEN];
	size_t i;
	int rc;

	if (argc && !strcmp(*argv, "help")) {
		puts("Usage: paxosctl genkey");
		return EXIT_DONE;
	}
	rc = args_none(argc, argv);
	if (!rc && ctl->print.json)
		rc = fail("\"genkey\" prints no JSON, leave out -j");
	rc = rc ? : secret_protect(fileno(ctl->print.file), "/dev/stdout");
	if (rc)
		return rc;
	if (getentropy(bytes, sizeof(bytes)))
		return fail("cannot get random bytes: %s", strerror(errno));
	for (i = 0; i < sizeof(bytes); i++)
		fprintf(ctl->print.file, "%02x", bytes[i]);
	putc('\n', ctl->print.file);
	explicit_bzero(bytes, sizeof(bytes));
	return EXIT_DONE;
}
