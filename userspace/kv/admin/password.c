// SPDX-License-Identifier: GPL-2.0
/* Passwords for the commands, which never come from the command line (U7), and root's new one. */
#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client.h"
#include "server/server.h"

#define BOM	"\xef\xbb\xbf"

static bool is_text(const char *line, size_t length)
{
	json_t *utf8 = json_stringn(line, length);

	json_decref(utf8);
	return utf8 && strlen(line) == length;
}

/* An editor shows neither a byte order mark nor the CR of a line's end. Spaces count. */
static char *visible_part(const char *line)
{
	int length;

	while (!strncmp(line, BOM, strlen(BOM)))
		line += strlen(BOM);
	length = (int)strcspn(line, "\n");
	while (length && line[length - 1] == '\r')
		length--;
	return text_of("%.*s", length, line);
}

/* The name of the file stays out of the messages, since it may be a password by mistake. */
static char *read_file(const char *path)
{
	FILE *file = strcmp(path, "-") ? fopen(path, "re") : stdin;
	char *line = NULL, *password;
	size_t room = 0;
	const ssize_t length = file ? getline(&line, &room, file) : -1;

	if (!file || ferror(file))
		die(EXIT_FAILED, "cannot read the file with the password: %m");
	if (file != stdin)
		fclose(file);
	if (length > 0 && !is_text(line, (size_t)length))
		die(EXIT_FAILED, "the file with the password is not UTF-8 text: save it as UTF-8");
	password = visible_part(length > 0 ? line : "");
	if (!*password)
		die(EXIT_FAILED, "the password is empty: expected it in the first line of its file");
	free(line);
	return password;
}

char *password_read(const char *path, const char *prompt)
{
	const char *typed;

	if (path)
		return read_file(path);
	if (!isatty(STDIN_FILENO))
		die(EXIT_FAILED,
		    "no terminal to ask for a password: use --password-file, --from-password-file for the source of an import, or --to-password-file for the target of an export");
	typed = getpass(prompt);
	if (!typed || !*typed)
		die(EXIT_FAILED, "the password is empty");
	return text_of("%s", typed);
}

void password_hash_new(const char *password, char hash[HASH_SIZE])
{
	if (!password_hash(password, "", hash))
		die(EXIT_FAILED, "libcrypt of this host refuses bcrypt");
}

static void hash_new_password(const char *path, char hash[HASH_SIZE])
{
	char *password = password_read(path, "New password of root: ");
	char *again = path ? NULL : password_read(NULL, "Again: ");

	if (again && strcmp(password, again))
		die(EXIT_FAILED, "the two passwords differ");
	if (strlen(password) > PASSWORD_MAX)
		die(EXIT_FAILED, "the password has more than %d bytes", PASSWORD_MAX);
	password_hash_new(password, hash);
	free(password);
	free(again);
}

/* U8: the entry goes around the servers, as any writer of the group can send it. */
void admin_reset_root(const char *group, const char *password_file)
{
	Kv__LoginChange change = KV__LOGIN_CHANGE__INIT;
	struct paxosnl_info info = { .size = sizeof(info) };
	Kv__Caller caller = KV__CALLER__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;
	struct buffer value = { NULL };
	enum paxosnl_status status;
	struct paxosnl_log *log;
	char hash[HASH_SIZE];

	status = paxosnl_log_open(&log, group) ? : paxosnl_log_info(log, &info);
	if (!status) {
		hash_new_password(password_file, hash);
		change.action = KV__LOGIN_CHANGE__ACTION__RESET;
		change.user = (char *)ROOT;
		change.hash = hash;
		caller.is_server = true;
		entry.is_case = KV__ENTRY__IS_LOGINS;
		entry.logins = &change;
		entry.caller = &caller;
		buffer_print(&value, "%c%c%c", (int)entry_format(&entry), VALUE_WHOLE,
			     (int)info.node);
		wire_pack(&value, &entry);
		status = paxosnl_log_append(log, TOPIC, value.data, value.length, NULL);
	}
	if (status)
		die(MIN((int)status, EXIT_NOT_KNOWN), "%s: %s", group, paxosnl_log_error(log));
	printf("the servers set this password if the store has the user root\n"
	       "to check that, run \"etcdctl --user root user get root\"\n");
	buffer_free(&value);
	paxosnl_log_close(log);
}
