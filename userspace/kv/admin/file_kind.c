// SPDX-License-Identifier: GPL-2.0
/* Telling what --import or --check was given. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "bolt.h"
#include "client.h"
#include "store/backup.h"
#include "store/head.h"

#define HEAD_SIZE	512

static void refuse_etcd_directory(const char *option, const char *path)
{
	static const char *const places[] = { "member/snap/db", "snap/db", "db" };
	char *inner;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(places); i++) {
		inner = text_of("%s/%s", path, places[i]);
		if (!access(inner, F_OK))
			die(EXIT_FAILED,
			    "%s is a directory: get a file with \"etcdctl snapshot save\", or stop etcd and use %s %s --skip-hash-check",
			    path, option, inner);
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

static enum file_kind kind_of(const char *path, const uint8_t *head)
{
	if (bolt_has_magic((struct bytes){ head, HEAD_SIZE }))
		return FILE_OF_ETCD;
	if (!memcmp(head, BACKUP_MAGIC, strlen(BACKUP_MAGIC)))
		return FILE_SAVED;
	if (head_report_other_format(path))
		exit(EXIT_FAILED);
	if (head_is_lmdb(head))
		return FILE_STORE;
	die(EXIT_FAILED,
	    "%s is no file from \"etcdctl snapshot save\", and no intact store: unpack it if it is compressed or an archive; a group's backup needs \"paxosctl backup\"",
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
