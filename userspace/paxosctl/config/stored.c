// SPDX-License-Identifier: GPL-2.0
/*
 * The files of the stored configuration. A power cut leaves each file either old or new.
 */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host.h"
#include "util/secret.h"

#define KEY_TEXT	(2 * PAXOS_KEY_LEN + 1)

/* These files exist only while a process holds the lock, or after it was killed. */
#define FRESH		".new"		/* any file, until it is complete */
#define REMOVED		".removed"	/* the configuration, until its keys are deleted too */

/* The lock that this process holds, and how often it has taken it. */
static struct {
	char path[PATH_MAX];
	int fd;
	unsigned int depth;
	int error;	/* why the lock's file could not be made, or 0 */
} held;

/* The kernel and the files keep paths below this directory, so it must be absolute. */
const char *stored_root(void)
{
	static char absolute[PATH_MAX];
	const char *root = sandbox_root() ? : getenv("PAXOS_CONFIG_DIR");
	char here[PATH_MAX / 2];

	if (!root || !*root)
		return "/etc/paxos";
	if (*root == '/' || !getcwd(here, sizeof(here)))
		return root;
	snprintf(absolute, sizeof(absolute), "%s/%s", here, root);
	return absolute;
}

/* With an empty @name and @suffix, this is the directory. A path that is too long becomes empty. */
const char *stored_path(const char *name, const char *suffix, char path[PATH_MAX])
{
	if (snprintf(path, PATH_MAX, "%s/service/%s%s", stored_root(), name, suffix) >= PATH_MAX)
		*path = '\0';
	return path;
}

/* A file that cannot be reached counts as present, so that reading it gives the error. */
bool stored_has(const char *name, const char *suffix)
{
	char path[PATH_MAX];

	return path_may_exist(stored_path(name, suffix, path));
}

bool stored_exists(const char *name)
{
	return stored_has(name, STORED_CONF);
}

/* Only root can see the stored files, but CAP_NET_ADMIN is enough to change a group. */
bool stored_is_hidden(const char *name)
{
	char path[PATH_MAX];
	struct stat status;

	return lstat(stored_path(name, STORED_CONF, path), &status) && errno == EACCES;
}

/* Flushes the directory that has @path. Returns 0 or a negative errno. */
int stored_sync_parent(const char *path)
{
	char copy[PATH_MAX];
	int fd, error;

	snprintf(copy, sizeof(copy), "%s", path);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	error = fsync(fd) ? -errno : 0;
	close(fd);
	return error;
}

static int make_directory(const char *path, mode_t mode)
{
	int error;

	if (!access(path, F_OK))
		return EXIT_DONE;
	error = mkdir(path, mode) && errno != EEXIST ? -errno : stored_sync_parent(path);
	return error ? fail("cannot make \"%s\": %s", path, strerror(-error)) : EXIT_DONE;
}

/* The holder deletes the file when it unlocks, so a waiter may get a file that has no name. */
static int lock_file(const char *path)
{
	struct stat status = { .st_nlink = 0 };
	int fd, error;

	for (;;) {
		fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		if (fd < 0)
			return -errno;
		error = flock(fd, LOCK_EX) || fstat(fd, &status) ? -errno : 0;
		if (!error && status.st_nlink)
			return fd;
		close(fd);
		if (error)
			return error;
	}
}

static int remove_keys(const char *name)
{
	return stored_unlink(name, STORED_STAMP) ? : stored_unlink(name, STORED_PLAINTEXT) ? :
	       stored_unlink(name, STORED_OPTIONS) ? : stored_unlink(name, STORED_OLD_KEY) ? :
	       stored_unlink(name, STORED_KEY);
}

/* Finishes the work of a holder of the lock that was killed. */
static int tidy(const char *name)
{
	const bool removes = stored_has(name, REMOVED);
	const int rc = removes && !stored_exists(name) ? remove_keys(name) : EXIT_DONE;

	return rc ? : stored_unlink(name, REMOVED) ? : stored_unlink(name, FRESH);
}

/* Returns the locked configuration, or -1. */
static int lock_conf(const char *name)
{
	char path[PATH_MAX];
	const int fd = open(stored_path(name, STORED_CONF, path),
			    O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0 || !flock(fd, LOCK_EX))
		return fd;
	close(fd);
	return -1;
}

/*
 * A start that cannot make the lock's file locks the configuration instead. Another process may
 * well be able to write, so each side takes its own lock first, and then looks at the other's.
 */
static int lock_either(const char *name, const char *path, bool writes)
{
	const int fd = lock_file(path);
	int conf;

	if (fd < 0 && (writes || (fd != -EROFS && fd != -ENOSPC && fd != -EDQUOT)))
		return fd;
	conf = lock_conf(name);
	if (conf < 0)
		return fd;
	if (fd >= 0 || stored_is_locked(name)) {
		close(conf);
		return fd >= 0 ? fd : -EBUSY;
	}
	held.error = fd;
	return conf;
}

static int lock_group(const char *name, bool writes)
{
	char path[PATH_MAX], dir[PATH_MAX];

	stored_path(name, ".lock", path);
	if (held.depth && strcmp(held.path, path))
		return -fail("cannot lock \"%s\" while \"%s\" is locked", path, held.path);
	if (!held.depth) {
		if (make_directory(stored_root(), 0755) ||
		    make_directory(stored_path("", "", dir), 0700))
			return -1;
		held.error = 0;
		held.fd = lock_either(name, path, writes);
		if (held.fd < 0)
			return -fail("cannot lock \"%s\": %s", path, strerror(-held.fd));
		memcpy(held.path, path, sizeof(path));
	}
	if (held.depth++ || held.error || !tidy(name))
		return held.fd;
	stored_unlock(held.fd);
	return -1;
}

/**
 * stored_lock - keep other processes from starting a group, and from writing its configuration
 * @name: the group; a process can lock only one group at a time, but several times
 *
 * Return: the argument for stored_unlock(), or -1 after an error.
 */
int stored_lock(const char *name)
{
	return lock_group(name, true);
}

/* Likewise, but also if the file system is read-only or full. Only a change then fails. */
int stored_lock_to_read(const char *name)
{
	return lock_group(name, false);
}

bool stored_is_locked(const char *name)
{
	char path[PATH_MAX];
	const int fd = open(stored_path(name, ".lock", path), O_RDONLY | O_CLOEXEC);
	const bool locked = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB);

	if (fd >= 0)
		close(fd);
	return locked;
}

void stored_unlock(int lock)
{
	if (lock < 0 || --held.depth)
		return;
	if (!held.error)
		unlink(held.path);
	close(lock);
}

static bool file_equals(const char *path, const void *bytes, size_t length)
{
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char *have = malloc(length + 1);
	const bool equal = fd >= 0 && have && read(fd, have, length + 1) == (ssize_t)length &&
			   !memcmp(have, bytes, length);

	if (fd >= 0)
		close(fd);
	if (have)
		explicit_bzero(have, length + 1);
	free(have);
	return equal;
}

static int write_all(int fd, const char *bytes, size_t length)
{
	ssize_t done;

	for (; length; bytes += done, length -= (size_t)done) {
		done = write(fd, bytes, length);
		if (done < 0)
			return -errno;
	}
	return fsync(fd) ? -errno : 0;
}

/* @fd is the result of creating the file @fresh. */
static int replace_by(const char *path, int fd, const char *fresh, const void *bytes, size_t length,
		      bool is_secret)
{
	int error;

	if (fd < 0)
		return fail("cannot write \"%s\": %s", path, strerror(errno));
	if (is_secret && secret_protect(fd, path)) {
		close(fd);
		unlink(fresh);
		return EXIT_USAGE;
	}
	error = write_all(fd, bytes, length);
	close(fd);
	if (!error && rename(fresh, path))
		error = -errno;
	if (error)
		unlink(fresh);
	error = error ? : stored_sync_parent(path);
	return error ? fail("cannot write \"%s\": %s", path, strerror(-error)) : EXIT_DONE;
}

/* Replaces a file atomically and durably. Only its owner can read the new one. */
int stored_replace_file(const char *path, const void *bytes, size_t length)
{
	char fresh[PATH_MAX + 8];

	snprintf(fresh, sizeof(fresh), "%s~XXXXXX", path);
	return replace_by(path, mkostemp(fresh, O_CLOEXEC), fresh, bytes, length, true);
}

/* Likewise for a stored file, unless it has this content. The caller holds the lock. */
int stored_write_file(const char *name, const char *suffix, const void *bytes, size_t length)
{
	const bool is_key = !strcmp(suffix, STORED_KEY) || !strcmp(suffix, STORED_OLD_KEY);
	char path[PATH_MAX], fresh[PATH_MAX];

	if (file_equals(stored_path(name, suffix, path), bytes, length))
		return EXIT_DONE;
	if (held.error)
		return fail("cannot write \"%s\": %s", path, strerror(-held.error));
	stored_path(name, FRESH, fresh);
	return replace_by(path, open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), fresh,
			  bytes, length, is_key);
}

static const char *key_format(const uint8_t key[PAXOS_KEY_LEN], char text[KEY_TEXT])
{
	sodium_bin2hex(text, KEY_TEXT, key, PAXOS_KEY_LEN);
	text[KEY_TEXT - 1] = '\n';
	return text;
}

bool stored_key_equals(const char *name, const uint8_t key[PAXOS_KEY_LEN])
{
	char text[KEY_TEXT], path[PATH_MAX];
	const bool stored = file_equals(stored_path(name, STORED_KEY, path), key_format(key, text),
					sizeof(text));

	explicit_bzero(text, sizeof(text));
	return stored;
}

int stored_write_key(const char *name, const char *suffix, const uint8_t key[PAXOS_KEY_LEN])
{
	char text[KEY_TEXT];
	const int rc = stored_write_file(name, suffix, key_format(key, text), sizeof(text));

	explicit_bzero(text, sizeof(text));
	return rc;
}

/* Renames a key file that may be the last copy to NAME.key.N. The caller holds the lock. */
int stored_set_aside(const char *name, const char *suffix)
{
	char from[PATH_MAX], to[PATH_MAX], aside[32];
	unsigned int n = 0;
	struct stat status;
	int error;

	if (!stored_has(name, suffix))
		return EXIT_DONE;
	do
		snprintf(aside, sizeof(aside), STORED_KEY ".%u", ++n);
	while (!lstat(stored_path(name, aside, to), &status));
	error = errno != ENOENT || rename(stored_path(name, suffix, from), to) ?
		-errno : stored_sync_parent(to);
	if (error)
		return fail("cannot make \"%s\": %s", to, strerror(-error));
	fail("warning: \"%s\" may be the last copy of a key, and is kept as \"%s\"", from, to);
	return EXIT_DONE;
}

/* Makes room for @key, if it is not known that the stored keys are those of the running node. */
int stored_spare_key(const char *name, const uint8_t key[PAXOS_KEY_LEN])
{
	return stored_key_equals(name, key) ? EXIT_DONE : stored_set_aside(name, STORED_KEY);
}

int stored_unlink(const char *name, const char *suffix)
{
	char path[PATH_MAX];
	const int error = unlink(stored_path(name, suffix, path)) ? -errno :
								    stored_sync_parent(path);

	if (!error || error == -ENOENT || (error == -EROFS && !stored_has(name, suffix)))
		return EXIT_DONE;
	return fail("cannot delete \"%s\": %s", path, strerror(-error));
}

/* Like stored_read(), but it works if the key file is lost. See stored_parse(). */
int stored_read_keyless(const char *name, struct stored *s)
{
	char path[PATH_MAX];
	const int rc = stored_parse(stored_path(name, STORED_CONF, path), s);

	if (!rc && strcmp(s->spec.name, name))
		return fail("\"%s\" describes the group \"%s\"", path, s->spec.name);
	if (!rc && !s->spec.path.has_encrypt && stored_has(name, STORED_PLAINTEXT))
		path_set_encrypt(&s->spec.path, false);
	return rc;
}

/* Adds the key, if the group has one, to the result of stored_read_keyless(). */
int stored_read_key(struct stored *s)
{
	char path[PATH_MAX];

	if (s->spec.group.auth != PAXOS_AUTH_KEY)
		return EXIT_DONE;
	memcpy(path, s->spec.key.path, sizeof(path));
	if (key_read(path, &s->spec.key))
		return EXIT_USAGE;
	s->spec.group.key = s->spec.key.bytes;
	return EXIT_DONE;
}

int stored_read(const char *name, struct stored *s)
{
	return stored_read_keyless(name, s) ? : stored_read_key(s);
}

/* The word "encrypt" overrides the opt-out's file, so that file comes first and goes last. */
static int write_conf(const struct stored *s, const char *text, size_t length)
{
	const char *name = s->spec.name;
	int rc = EXIT_DONE;

	if (path_is_plaintext(&s->spec.path))
		rc = stored_write_file(name, STORED_PLAINTEXT, "", 0);
	else if (!stored_exists(name))
		rc = stored_unlink(name, STORED_PLAINTEXT);
	rc = rc ? : stored_write_file(name, STORED_CONF, text, length);
	return rc || !s->spec.path.encrypt ? rc : stored_unlink(name, STORED_PLAINTEXT);
}

static int write_locked(const struct stored *s, const char *text, size_t length)
{
	const char *name = s->spec.name;
	int rc = EXIT_DONE;

	if (s->spec.group.key && !stored_key_equals(name, s->spec.key.bytes))
		rc = stored_unlink(name, STORED_OLD_KEY) ? :
		     stored_write_key(name, STORED_KEY, s->spec.key.bytes);
	return rc ? : write_conf(s, text, length);
}

/* Stores the configuration of a node and its key, if @s has it, in place of the old ones. */
int stored_write(const struct stored *s)
{
	char *text = NULL;
	size_t length;
	FILE *file;
	int lock, rc;

	if (!s->spec.group.node)
		return fail("the configuration of \"%s\" names no node for this host",
			    s->spec.name);
	if (strchr(s->spec.journal, '\n') || strchr(stored_root(), '\n'))
		return fail("cannot store \"%s\": a path contains a line break", s->spec.name);
	file = open_memstream(&text, &length);
	if (file)
		stored_print(file, s);
	if (!file || fclose(file)) {
		free(text);
		return fail("out of memory");
	}
	lock = stored_lock(s->spec.name);
	rc = lock < 0 ? EXIT_USAGE : write_locked(s, text, length);
	stored_unlock(lock);
	free(text);
	return rc;
}

/* Deletes the configuration and the keys. The group, its journal and its snapshots stay. */
int stored_remove(const char *name)
{
	const int lock = stored_lock(name);
	char conf[PATH_MAX], removed[PATH_MAX];
	int error, rc;

	if (lock < 0)
		return EXIT_USAGE;
	error = rename(stored_path(name, STORED_CONF, conf), stored_path(name, REMOVED, removed)) ?
		-errno : stored_sync_parent(conf);
	if (error && error != -ENOENT)
		rc = fail("cannot delete \"%s\": %s", conf, strerror(-error));
	else
		rc = remove_keys(name) ? : stored_unlink(name, REMOVED);
	stored_unlock(lock);
	return rc;
}
