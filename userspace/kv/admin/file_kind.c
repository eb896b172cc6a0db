// SPDX-License-Identifier: GPL-2.0
/* Telling what --import or --check was given, and which command makes a usable file of it. */
#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "bolt.h"
#include "client.h"
#include "store/backup.h"
#include "store/head.h"

#define HEAD_SIZE	512
#define TAR_AT_MAGIC	257

/* Returns the path as one word for a shell. */
static const char *shell_word(const char *path)
{
	struct buffer word = { NULL };
	const char *c = path;

	while (*c && (isalnum((unsigned char)*c) || strchr("/._-+:", *c)))
		c++;
	if (!*c)
		return path;
	buffer_add_text(&word, "'");
	for (c = path; *c; c++)
		if (*c == '\'')
			buffer_add_text(&word, "'\\''");
		else
			buffer_add(&word, c, 1);
	buffer_add(&word, "'", sizeof("'"));
	return (const char *)word.data;
}

static void refuse_etcd_directory(const char *option, const char *path)
{
	static const char *const places[] = { "member/snap/db", "snap/db", "db" };
	char *inner;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(places); i++) {
		inner = text_of("%s/%s", path, places[i]);
		if (!access(inner, F_OK))
			die(EXIT_FAILED,
			    "%s is a directory: get a file with \"etcdctl snapshot save\", or stop etcd and run \"paxos-kv %s %s --skip-hash-check\"",
			    path, option, shell_word(inner));
		free(inner);
	}
}

/* This opens nothing, because a named pipe would wait for a writer. */
static void check_regular(const char *option, const char *path)
{
	const char *expected = strcmp(option, "--import") ? "a file" : "a URL or a file";
	struct stat file;
	const bool exists = !stat(path, &file);

	if (exists ? S_ISFIFO(file.st_mode) || S_ISSOCK(file.st_mode) : !strcmp(path, "-"))
		die(EXIT_FAILED,
		    "%s cannot read a pipe: write the data to a regular file with \"COMMAND > FILE\", and run \"paxos-kv %s FILE\"",
		    option, option);
	if (!exists)
		die(EXIT_FAILED, "cannot read %s: %m; expected %s", path, expected);
	if (S_ISDIR(file.st_mode))
		refuse_etcd_directory(option, path);
	if (!S_ISREG(file.st_mode))
		die(EXIT_FAILED, "invalid %s \"%s\": expected %s, not a %s", option, path, expected,
		    S_ISDIR(file.st_mode) ? "directory" : "device");
}

static bool begins_with(const uint8_t *data, const char *magic)
{
	return !memcmp(data, magic, strlen(magic));
}

static void refuse_packed(const char *path, const uint8_t *head)
{
	static const struct {
		const char *magic, *program;
	} compressors[] = {
		{ "\x1f\x8b", "gzip" }, { "BZh", "bzip2" }, { "\3757zXZ", "xz" },
		{ "\x28\xb5\x2f\xfd", "zstd" }, { "\x04\x22\x4d\x18", "lz4" },
	};
	const bool is_tar = begins_with(head + TAR_AT_MAGIC, "ustar");
	size_t i;

	if (is_tar || begins_with(head, "PK\3\4"))
		die(EXIT_FAILED, "%s is an archive: unpack it with \"%s %s\"", path,
		    is_tar ? "tar -xf" : "unzip", shell_word(path));
	for (i = 0; i < ARRAY_SIZE(compressors); i++)
		if (begins_with(head, compressors[i].magic))
			die(EXIT_FAILED,
			    "%s is compressed: unpack it with \"%s -d < %s > %s.unpacked\"", path,
			    compressors[i].program, shell_word(path), shell_word(path));
}

static enum file_kind kind_of(const char *path, const uint8_t *head)
{
	if (bolt_has_magic((struct bytes){ head, HEAD_SIZE }))
		return FILE_OF_ETCD;
	if (begins_with(head, BACKUP_MAGIC))
		return FILE_SAVED;
	if (head_report_other_format(path))
		exit(EXIT_FAILED);
	if (head_is_lmdb(head))
		return FILE_STORE;
	refuse_packed(path, head);
	die(EXIT_FAILED,
	    "%s is no file from \"etcdctl snapshot save\", and no intact store; a group's backup needs \"paxosctl backup\"",
	    path);
}

enum file_kind file_identify(const char *option, const struct source_file *file)
{
	uint8_t head[HEAD_SIZE] = { 0 };
	enum file_kind kind;
	int fd;

	check_regular(option, file->path);
	fd = open(file->path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || read(fd, head, sizeof(head)) < 0)
		die(EXIT_FAILED, "cannot read %s: %m", file->path);
	close(fd);
	kind = kind_of(file->path, head);
	if (file->skips_hash && kind != FILE_OF_ETCD)
		say("--skip-hash-check is only for files of etcd, so all of %s is checked",
		    file->path);
	return kind;
}
