// SPDX-License-Identifier: GPL-2.0
/*
 * Records in LMDB, with one write transaction always open. Each record ends with a checksum. The
 * record of the position has the sum of all others, which shows a page that is lost or stale.
 */
#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "disk.h"

#define FILE_VERSION	1
#define SNAPSHOT_MAGIC	"paxos-kv\0\0\0\1"	/* the last four bytes are the version */
#define MAGIC_SIZE	(sizeof(SNAPSHOT_MAGIC) - 1)
#define SUM_SIZE	8
#define POSITION_SIZE	28
#define RECORD_MAX	(4 * MIB)
#define MAP_SIZE	(sizeof(size_t) > 4 ? (size_t)(16ULL << 30) : 1024 * MIB)
#define CHECK_SECONDS	600	/* of CPU time; a damaged file can make LMDB loop */

/* How the check of a file ends. A crash counts as CHECK_DAMAGED. */
enum { CHECK_SOUND, CHECK_FAILED = EXIT_FAILED, CHECK_DAMAGED = 10 };

struct disk {
	char *path;
	MDB_env *env;
	MDB_dbi dbi;
	MDB_txn *txn;
	MDB_cursor *cursor;
	uint64_t total;		/* sum of the checksums */
	bool checking;		/* this is the child of disk_is_sound() */
};

struct frozen {
	struct disk *disk;
	MDB_txn *txn;
};

static const struct label position_label = { { LABEL_POSITION }, 1 };

struct label label_of(enum label_kind kind, uint64_t major, uint32_t minor)
{
	struct label label = { { (uint8_t)kind }, 13 };

	number_put(label.bytes + 1, major, 8);
	number_put(label.bytes + 9, minor, 4);
	return label;
}

uint64_t label_major(const struct label *label)
{
	return number_get(label->bytes + 1, 8);
}

uint32_t label_minor(const struct label *label)
{
	return (uint32_t)number_get(label->bytes + 9, 4);
}

static __noreturn void give_up(const struct disk *d, const char *why)
{
	die(d->checking ? CHECK_DAMAGED : EXIT_FAILED, "%s is damaged: %s%s", d->path, why,
	    d->checking ? "" : "; the next start rebuilds it");
}

/* LMDB's own codes are negative, and say that the file is not as it was written. */
static void must(const struct disk *d, int rc)
{
	if (!rc)
		return;
	if ((rc < 0 && rc != MDB_MAP_FULL && rc != MDB_TXN_FULL) ||
	    (d->checking && (rc == EINVAL || rc == EIO)))
		give_up(d, mdb_strerror(rc));
	/* LMDB reports a short write as EIO. */
	die(EXIT_FAILED, "cannot use %s: %s%s", d->path, mdb_strerror(rc),
	    rc == EIO ? "; is the disk full?" : "");
}

/* The label is the key of the hash, so a record is not valid under another label. */
static uint64_t checksum(const struct label *label, struct bytes record)
{
	uint8_t sum[SUM_SIZE];

	crypto_shorthash_siphash24(sum, record.data ? : sum, record.length, label->bytes);
	return number_get(sum, SUM_SIZE);
}

static uint64_t stored_sum(const struct disk *d, const MDB_val *value)
{
	if (value->mv_size < SUM_SIZE || value->mv_size > RECORD_MAX + SUM_SIZE)
		give_up(d, "a record has an invalid length");
	return number_get((uint8_t *)value->mv_data + value->mv_size - SUM_SIZE, SUM_SIZE);
}

static struct bytes verified(const struct disk *d, const struct label *label, const MDB_val *value)
{
	const uint64_t sum = stored_sum(d, value);
	const struct bytes record = { value->mv_data, value->mv_size - SUM_SIZE };

	if (checksum(label, record) != sum)
		give_up(d, "a record has a wrong checksum");
	return record;
}

static bool seek(struct disk *d, struct label *label, MDB_val *value)
{
	MDB_val key = { label->length, label->bytes };
	const int rc = mdb_cursor_get(d->cursor, &key, value, MDB_SET);

	if (rc != MDB_NOTFOUND)
		must(d, rc);
	return !rc;
}

struct bytes disk_get(struct disk *d, struct label label)
{
	MDB_val value;

	if (!seek(d, &label, &value))
		give_up(d, "a record is missing");
	return verified(d, &label, &value);
}

/* Returns the checksum. */
static uint64_t write_record(struct disk *d, struct label *label, struct bytes record,
			     unsigned int flags)
{
	MDB_val key = { label->length, label->bytes }, value = { record.length + SUM_SIZE };
	const uint64_t sum = checksum(label, record);

	must(d, mdb_cursor_put(d->cursor, &key, &value, flags | MDB_RESERVE));
	if (record.length)
		memcpy(value.mv_data, record.data, record.length);
	number_put((uint8_t *)value.mv_data + record.length, sum, SUM_SIZE);
	return sum;
}

void disk_put(struct disk *d, struct label at, struct bytes record)
{
	MDB_val old;

	if (seek(d, &at, &old))
		d->total -= stored_sum(d, &old);
	d->total += write_record(d, &at, record, 0);
}

void disk_append(struct disk *d, struct label at, struct bytes record)
{
	d->total += write_record(d, &at, record, MDB_APPEND);
}

void disk_delete(struct disk *d, struct label label)
{
	MDB_val old;

	if (!seek(d, &label, &old))
		return;
	d->total -= stored_sum(d, &old);
	must(d, mdb_cursor_del(d->cursor, 0));
}

static bool walk(struct disk *d, MDB_txn *txn, struct label label, disk_cb cb, void *data)
{
	MDB_val key = { label.length, label.bytes }, value;
	MDB_cursor_op op = MDB_SET_RANGE;
	MDB_cursor *cursor;
	bool more = true;
	int rc;

	must(d, mdb_cursor_open(txn, d->dbi, &cursor));
	while (more && (rc = mdb_cursor_get(cursor, &key, &value, op)) != MDB_NOTFOUND) {
		struct label found = { .length = key.mv_size };

		must(d, rc);
		if (found.length > LABEL_MAX)
			give_up(d, "a record has an invalid label");
		memcpy(found.bytes, key.mv_data, found.length);
		more = cb(&found, verified(d, &found, &value), data);
		op = MDB_NEXT;
	}
	mdb_cursor_close(cursor);
	return more;
}

bool disk_walk(struct disk *d, struct label from, disk_cb cb, void *data)
{
	return walk(d, d->txn, from, cb, data);
}

static void begin(struct disk *d)
{
	must(d, mdb_txn_begin(d->env, NULL, d->checking ? MDB_RDONLY : 0, &d->txn));
	must(d, mdb_dbi_open(d->txn, NULL, 0, &d->dbi));
	must(d, mdb_cursor_open(d->txn, d->dbi, &d->cursor));
}

static struct position read_position(struct disk *d)
{
	struct label label = position_label;
	struct bytes b;
	MDB_val value;

	if (!seek(d, &label, &value))
		return (struct position){ 0 };
	b = verified(d, &label, &value);
	if (b.length != POSITION_SIZE || number_get(b.data, 4) != FILE_VERSION)
		die(EXIT_FAILED, "%s is of a later release: upgrade paxos-kv", d->path);
	d->total = number_get(b.data + 20, 8);
	return (struct position){ number_get(b.data + 4, 8), number_get(b.data + 12, 8) };
}

/*
 * No flag may weaken the flush of a commit (E17). MDB_NOTLS lets another thread end the transaction
 * of a snapshot.
 */
static struct disk *open_as(const char *path, bool checking, struct position *at)
{
	const unsigned int flags = checking ? MDB_RDONLY | MDB_NOLOCK : MDB_NOTLS;
	struct disk *d = allocate(sizeof(*d));
	char *lock = text_of("%s-lock", path);

	d->path = text_of("%s", path);
	d->checking = checking;
	must(d, mdb_env_create(&d->env));
	must(d, mdb_env_set_mapsize(d->env, MAP_SIZE));
	must(d, mdb_env_open(d->env, path, MDB_NOSUBDIR | flags, 0600));
	/* Only this process uses the table of readers, and it must not pass to a renamed file. */
	unlink(lock);
	free(lock);
	begin(d);
	*at = read_position(d);
	return d;
}

struct disk *disk_open(const char *path, struct position *at)
{
	return open_as(path, false, at);
}

void disk_close(struct disk *d)
{
	mdb_txn_abort(d->txn);
	mdb_env_close(d->env);
	free(d->path);
	free(d);
}

void disk_rename(struct disk *d, const char *path)
{
	if (rename(d->path, path))
		die(EXIT_FAILED, "cannot rename %s to %s: %m", d->path, path);
	free(d->path);
	d->path = text_of("%s", path);
}

void disk_commit(struct disk *d, struct position at)
{
	struct label label = position_label;
	uint8_t record[POSITION_SIZE];

	number_put(record, FILE_VERSION, 4);
	number_put(record + 4, at.instance, 8);
	number_put(record + 12, at.hash, 8);
	number_put(record + 20, d->total, 8);
	write_record(d, &label, (struct bytes){ record, sizeof(record) }, 0);
	must(d, mdb_txn_commit(d->txn));
	begin(d);
}

size_t disk_size(const struct disk *d)
{
	struct stat st;
	int fd;

	return mdb_env_get_fd(d->env, &fd) || fstat(fd, &st) ? 0 : (size_t)st.st_size;
}

struct check {
	struct disk *disk;
	struct label last;
	uint64_t total;
};

static bool check_record(const struct label *label, struct bytes record, void *data)
{
	struct check *c = data;
	struct label sought = *label;
	MDB_val value;

	/* A walk reads no keys of branch pages, but a search does. */
	if (memcmp(label->bytes, c->last.bytes, LABEL_MAX) <= 0 ||
	    !seek(c->disk, &sought, &value) || value.mv_data != record.data)
		return false;
	c->last = *label;
	c->total += stored_sum(c->disk, &value);
	return true;
}

/* Each page is a meta page, a page of one of the two trees, or listed as free exactly once. */
static bool pages_add_up(struct disk *d)
{
	size_t pages = 2, i, page, count;
	MDB_val key, value;
	MDB_cursor *cursor;
	MDB_envinfo info;
	MDB_stat tree;
	uint8_t *seen;
	int rc;

	must(d, mdb_env_info(d->env, &info));
	for (i = 0; i < 2; i++) {
		must(d, mdb_stat(d->txn, i ? d->dbi : 0, &tree));
		pages += tree.ms_branch_pages + tree.ms_leaf_pages + tree.ms_overflow_pages;
	}
	if (info.me_last_pgno >= MAP_SIZE / tree.ms_psize)
		return false;
	seen = allocate(info.me_last_pgno + 1);
	must(d, mdb_cursor_open(d->txn, 0, &cursor));
	while (!(rc = mdb_cursor_get(cursor, &key, &value, MDB_NEXT))) {
		memcpy(&count, value.mv_data, sizeof(count));
		if (count >= value.mv_size / sizeof(count))
			return false;
		for (i = 1; i <= count; i++) {
			memcpy(&page, (char *)value.mv_data + i * sizeof(page), sizeof(page));
			if (page < 2 || page > info.me_last_pgno || seen[page]++)
				return false;
		}
		pages += count;
	}
	return rc == MDB_NOTFOUND && pages == info.me_last_pgno + 1;
}

static __noreturn void check_file(const char *path)
{
	static const int crashes[] = { SIGSEGV, SIGBUS, SIGABRT, SIGFPE };
	struct check c = { NULL };
	struct position at;
	size_t i;

	prctl(PR_SET_DUMPABLE, 0);
	for (i = 0; i < ARRAY_SIZE(crashes); i++)
		signal(crashes[i], SIG_DFL);
	signal(SIGVTALRM, SIG_DFL);
	setitimer(ITIMER_VIRTUAL, &(struct itimerval){ .it_value.tv_sec = CHECK_SECONDS }, NULL);
	c.disk = open_as(path, true, &at);
	if (!disk_walk(c.disk, label_of(LABEL_ALARM, 0, 0), check_record, &c) ||
	    c.total != c.disk->total || (c.total && !at.instance))
		give_up(c.disk, "records are missing or out of place");
	if (!pages_add_up(c.disk))
		give_up(c.disk, "its list of free pages is wrong");
	_exit(CHECK_SOUND);
}

bool disk_is_sound(const char *path)
{
	struct stat st;
	pid_t child;
	int status;

	if (!stat(path, &st) && !st.st_size)
		return false;
	child = fork();
	if (!child)
		check_file(path);
	if (child < 0 || TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) < 0)
		die(EXIT_FAILED, "cannot check %s: %m", path);
	if (WIFEXITED(status) ? WEXITSTATUS(status) == CHECK_FAILED : WTERMSIG(status) == SIGKILL)
		die(EXIT_FAILED, "cannot check %s", path);
	if (WIFSIGNALED(status))
		say("%s is damaged: reading it ends with \"%s\"", path,
		    strsignal(WTERMSIG(status)));
	return !status;
}

struct frozen *disk_freeze(struct disk *d)
{
	struct frozen *f = allocate(sizeof(*f));

	f->disk = d;
	must(d, mdb_txn_begin(d->env, NULL, MDB_RDONLY, &f->txn));
	return f;
}

static FILE *file_of(int fd, const char *mode)
{
	const int copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	FILE *file = copy < 0 ? NULL : fdopen(copy, mode);

	if (!file && copy >= 0)
		close(copy);
	return file;
}

static bool save_record(const struct label *label, struct bytes record, void *file)
{
	uint8_t length[4];

	number_put(length, record.length, sizeof(length));
	fwrite(label->bytes, 1, label->length, file);
	fwrite(length, 1, sizeof(length), file);
	fwrite(record.data, 1, record.length, file);
	return !ferror(file);
}

int disk_save(struct frozen *f, int fd)
{
	FILE *file = file_of(fd, "w");
	bool saved = file && fwrite(SNAPSHOT_MAGIC, MAGIC_SIZE, 1, file) &&
		     walk(f->disk, f->txn, label_of(LABEL_ALARM, 0, 0), save_record, file) &&
		     fputc(0, file) != EOF;

	if (file && fclose(file))
		saved = false;
	mdb_txn_abort(f->txn);
	free(f);
	return saved ? 0 : -1;
}

static const char *load_records(struct disk *d, FILE *file, struct buffer *record)
{
	struct label last = position_label, label = label_of(0, 0, 0);
	uint8_t head[MAGIC_SIZE];
	size_t length;

	if (!fread(head, MAGIC_SIZE, 1, file) || memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE - 4))
		return "it is not from paxos-kv";
	if (memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE))
		return "it is of a later release: upgrade paxos-kv";
	while (fread(label.bytes, 1, 1, file)) {
		if (!label.bytes[0])
			return fgetc(file) == EOF ? NULL : "it has bytes after its end";
		if (!fread(label.bytes + 1, label.length - 1, 1, file) || !fread(head, 4, 1, file))
			break;
		length = (size_t)number_get(head, 4);
		if (length > RECORD_MAX || label.bytes[0] < LABEL_ALARM ||
		    memcmp(label.bytes, last.bytes, LABEL_MAX) <= 0)
			return "it has an invalid record";
		if (fread(buffer_reserve(record, length), 1, length, file) != length)
			break;
		disk_append(d, label, (struct bytes){ record->data, length });
		last = label;
	}
	return ferror(file) ? strerror(errno) : "it ends too early";
}

const char *disk_load(struct disk *d, int fd)
{
	struct buffer record = { NULL };
	FILE *file = file_of(fd, "r");
	const char *why;

	if (!file)
		return strerror(errno);
	why = load_records(d, file, &record);
	buffer_free(&record);
	fclose(file);
	return why;
}
