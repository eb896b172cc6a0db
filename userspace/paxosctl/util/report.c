// SPDX-License-Identifier: GPL-2.0
/*
 * The reports of the service. Each is a file NAME@KIND with one structure. A file of another length
 * is from another release, and counts as absent.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "netlink/access.h"
#include "report.h"

#define STOPPED	TROUBLES
#define VERDICT	(TROUBLES + 1)
#define OPENING	(TROUBLES + 2)
#define DENIED	(TROUBLES + 3)
#define GROWTH	(TROUBLES + 4)
#define REBUILT	(TROUBLES + 5)
#define PHASE	(TROUBLES + 6)
#define HISTORY	(TROUBLES + 7)
#define STATUS	(TROUBLES + 8)
#define DISK	(TROUBLES + 9)
#define DEVICE	(TROUBLES + 10)
#define FILES	(TROUBLES + 11)	/* of the host, not of a group */
#define SCRUB	(TROUBLES + 12)
#define KEPT	(TROUBLES + 13)
#define KEPT_SIZE	(TROUBLES + 14)

#define REPORT_NAME	"%s@%d"
#define REFRESH_MS	900

static bool is_open;

/* Services of several network namespaces may share /run. No group's name has an @. */
const char *report_dir(void)
{
	static char dir[PATH_MAX - 2 * NAME_MAX];
	static struct stat netns;

	/* The service stays in its namespace. */
	if (!is_open && stat("/proc/self/ns/net", &netns))
		netns.st_ino = 0;
	snprintf(dir, sizeof(dir), "%s/@%ju", access_root(), (uintmax_t)netns.st_ino);
	return dir;
}

/* Other releases read the files too, so a further trouble must not shift the numbers. */
static int report_number(int kind)
{
	return kind == TROUBLE_SEGMENTS ? 64 : kind - (kind > TROUBLE_SEGMENTS);
}

static const char *report_path(const char *group, int kind, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/" REPORT_NAME, report_dir(), group, report_number(kind));
	return path;
}

static void report_write(const char *group, int kind, const void *bytes, size_t length)
{
	char path[PATH_MAX], fresh[PATH_MAX + 8];
	int fd;

	if (!is_open)
		return;
	snprintf(fresh, sizeof(fresh), "%s~XXXXXX", report_path(group, kind, path));
	fd = mkostemp(fresh, O_CLOEXEC);
	if (fd < 0)
		return;
	/* The texts of a check may quote files that only root can read. */
	if (fchmod(fd, kind == STATUS ? 0600 : 0644) ||
	    write(fd, bytes, length) != (ssize_t)length || rename(fresh, path))
		unlink(fresh);
	close(fd);
}

/* Returns the length of the file, or 0 if it cannot be read or does not fit. */
static size_t report_read_up_to(const char *group, int kind, void *bytes, size_t room)
{
	char path[PATH_MAX], more;
	const int fd = open(report_path(group, kind, path), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const ssize_t length = fd < 0 ? 0 : read(fd, bytes, room);
	const bool whole = length > 0 && !read(fd, &more, 1);

	if (fd >= 0)
		close(fd);
	return whole ? (size_t)length : 0;
}

static bool report_read(const char *group, int kind, void *bytes, size_t length)
{
	return report_read_up_to(group, kind, bytes, length) == length;
}

static void report_remove(const char *group, int kind)
{
	char path[PATH_MAX];

	if (is_open)
		unlink(report_path(group, kind, path));
}

void report_close(void)
{
	DIR *dir = opendir(report_dir());
	const struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		unlinkat(dirfd(dir), entry->d_name, 0);
	if (dir)
		closedir(dir);
	rmdir(report_dir());
	is_open = false;
}

/* A service that has crashed has left its reports. */
void report_open(void)
{
	const mode_t mask = umask(022);

	report_close();
	mkdir(access_root(), 0755);
	is_open = !mkdir(report_dir(), 0755);
	if (!is_open)
		fail("cannot make \"%s\", so \"group health\" will miss the errors of the service: %s",
		     report_dir(), strerror(errno));
	umask(mask);
}

bool report_exists(void)
{
	return !access(report_dir(), F_OK);
}

/* Bit N is set if enum trouble N has a file. Most have none, and this costs less than reading. */
unsigned int report_find_troubles(const char *group)
{
	const int dir = open(report_dir(), O_PATH | O_DIRECTORY | O_CLOEXEC);
	char name[NAME_MAX + 1];
	unsigned int found = 0;
	struct stat file;
	int kind;

	if (dir < 0)
		return 0;
	for (kind = 0; kind < TROUBLES; kind++) {
		snprintf(name, sizeof(name), REPORT_NAME, group, report_number(kind));
		if (!fstatat(dir, name, &file, 0))
			found |= 1u << kind;
	}
	close(dir);
	return found;
}

bool report_read_trouble(const char *group, enum trouble kind, struct trouble_report *r)
{
	const bool found = report_read(group, (int)kind, r, sizeof(*r));

	r->text[sizeof(r->text) - 1] = '\0';
	return found;
}

void report_trouble(const char *group, enum trouble kind, const char *text)
{
	struct trouble_report old, r = { now_ms(), now_ms() };

	if (!is_open)
		return;
	snprintf(r.text, sizeof(r.text), "%s", text);
	if (report_read_trouble(group, kind, &old) && !old.ended) {
		if (r.last - old.last < REFRESH_MS && !strcmp(old.text, r.text))
			return;
		r.began = old.began;
	}
	report_write(group, (int)kind, &r, sizeof(r));
}

void report_mended(const char *group, enum trouble kind)
{
	struct trouble_report r;

	if (!is_open || !report_read_trouble(group, kind, &r) || r.ended)
		return;
	r.ended = now_ms();
	report_write(group, (int)kind, &r, sizeof(r));
}

static void report_flag(const char *group, int kind, bool set)
{
	if (set)
		report_write(group, kind, &set, sizeof(set));
	else
		report_remove(group, kind);
}

static bool report_has_flag(const char *group, int kind)
{
	char byte;

	return report_read(group, kind, &byte, sizeof(byte));
}

void report_stopped(const char *group, bool stopped)
{
	report_flag(group, STOPPED, stopped);
}

bool report_is_stopped(const char *group)
{
	return report_has_flag(group, STOPPED);
}

void report_no_real_time(const char *group, bool denied)
{
	report_flag(group, DENIED, denied);
}

bool report_has_no_real_time(const char *group)
{
	return report_has_flag(group, DENIED);
}

void report_opening(const char *group, const char *path)
{
	struct opening o = { now_ms() };

	if (!path)
		return report_remove(group, OPENING);
	snprintf(o.path, sizeof(o.path), "%s", path);
	report_write(group, OPENING, &o, sizeof(o));
}

bool report_read_opening(const char *group, struct opening *o)
{
	return report_read(group, OPENING, o, sizeof(*o)) && memchr(o->path, 0, sizeof(o->path));
}

void report_disk(const char *group, const struct disk_report *r)
{
	if (r)
		report_write(group, DISK, r, sizeof(*r));
	else
		report_remove(group, DISK);
}

struct disk_report report_read_disk(const char *group)
{
	struct disk_report r;

	return report_read(group, DISK, &r, sizeof(r)) ? r : (struct disk_report){ 0 };
}

bool disk_report_hangs(const struct disk_report *r)
{
	return r->began && now_ms() - r->began >= DISK_HANGS_MS;
}

void report_device(const char *group, const struct journal_device *d)
{
	report_write(group, DEVICE, d, sizeof(*d));
}

bool report_read_device(const char *group, struct journal_device *d)
{
	return report_read(group, DEVICE, d, sizeof(*d));
}

void report_growth(const char *group, const struct growth *g)
{
	report_write(group, GROWTH, g, sizeof(*g));
}

bool report_read_growth(const char *group, struct growth *g)
{
	return report_read(group, GROWTH, g, sizeof(*g));
}

void report_history(const char *group, const struct history *h)
{
	report_write(group, HISTORY, h, sizeof(*h));
}

bool report_read_history(const char *group, struct history *h)
{
	return report_read(group, HISTORY, h, sizeof(*h));
}

void report_scrub(const char *group, const struct scrub_report *r)
{
	report_write(group, SCRUB, r, sizeof(*r));
}

bool report_read_scrub(const char *group, struct scrub_report *r)
{
	return report_read(group, SCRUB, r, sizeof(*r));
}

void report_kept(const char *group, const struct kept_summary *s)
{
	report_write(group, KEPT, s, sizeof(*s));
}

bool report_read_kept(const char *group, struct kept_summary *s)
{
	return report_read(group, KEPT, s, sizeof(*s));
}

void report_kept_size(const char *group, const uint64_t *size)
{
	if (size)
		report_write(group, KEPT_SIZE, size, sizeof(*size));
	else
		report_remove(group, KEPT_SIZE);
}

void report_read_kept_size(const char *group, uint64_t *size)
{
	uint64_t told;

	if (is_open && report_read(group, KEPT_SIZE, &told, sizeof(told)))
		*size = told;
}

void report_rebuilt(const char *group, const struct rebuilt *r)
{
	report_write(group, REBUILT, r, sizeof(*r));
}

bool report_read_rebuilt(const char *group, struct rebuilt *r)
{
	return report_read(group, REBUILT, r, sizeof(*r));
}

void report_phase(const char *group, const struct rebuild_status *s)
{
	report_write(group, PHASE, s, sizeof(*s));
}

bool report_read_phase(const char *group, struct rebuild_status *s)
{
	return report_read(group, PHASE, s, sizeof(*s)) && s->phase < PHASES &&
	       s->obstacle < OBSTACLES;
}

void report_verdict(const char *group, const struct verdict *v)
{
	report_write(group, VERDICT, v, sizeof(*v));
}

bool report_read_verdict(const char *group, struct verdict *v)
{
	uint32_t i;

	if (!report_read(group, VERDICT, v, sizeof(*v)) || v->count > VERDICT_MAX)
		return false;
	for (i = 0; i < v->count; i++)
		if (!memchr(v->finding[i].id, 0, VERDICT_ID_MAX) || !name_valid(v->finding[i].id))
			return false;
	return true;
}

void report_each_verdict(void (*visit)(const char *group, const struct verdict *v, void *data),
			 void *data)
{
	const uint64_t number = (uint64_t)report_number(VERDICT);
	DIR *dir = opendir(report_dir());
	struct dirent *entry;
	struct verdict v;
	uint64_t kind;
	char *at;

	while (dir && (entry = readdir(dir))) {
		at = strchr(entry->d_name, '@');
		if (!at || !number_parse(at + 1, number, number, &kind))
			continue;
		*at = '\0';
		if (name_valid(entry->d_name) && report_read_verdict(entry->d_name, &v))
			visit(entry->d_name, &v, data);
	}
	if (dir)
		closedir(dir);
}

void report_status(const char *group, const void *bytes, size_t length)
{
	report_write(group, STATUS, bytes, length);
}

size_t report_read_status(const char *group, void *bytes, size_t room)
{
	return report_read_up_to(group, STATUS, bytes, room);
}

static const char *module_path(char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/@module", access_root());
	return path;
}

void report_module(void)
{
	char path[PATH_MAX];

	if (is_open)
		mknod(module_path(path), S_IFREG | 0644, 0);
}

bool report_had_module(void)
{
	char path[PATH_MAX];

	return !access(module_path(path), F_OK);
}

void report_module_files(const struct versions *v)
{
	report_write("", FILES, v, sizeof(*v));
}

void report_read_module_files(struct versions *v)
{
	if (!report_read("", FILES, v, sizeof(*v)) || !memchr(v->file, 0, sizeof(v->file)) ||
	    !memchr(v->lacks, 0, sizeof(v->lacks)) || !memchr(v->next, 0, sizeof(v->next)))
		memset(v, 0, sizeof(*v));
}

void report_forget(const char *group)
{
	int kind;

	for (kind = 0; kind <= DEVICE; kind++)
		report_remove(group, kind);
	report_remove(group, SCRUB);
	report_remove(group, KEPT);
}
