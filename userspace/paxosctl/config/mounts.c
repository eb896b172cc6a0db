// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the mount that a path is on, or ought to be on. An empty mount point looks like a lost
 * disk, and may hide an old copy of a journal.
 */
#include <ctype.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <libmount/libmount.h>
#include <mntent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "host.h"
#include "mounts.h"
#include "util/library.h"

#define RESOLVE_STEPS	64
#define LIBMOUNT	"libmount.so.1"
#define MNT(name)	LIBRARY_FUNCTION(libmount, mnt_##name)

/* Like realpath(), but the end of the path, or of a link in it, may be missing. */
static void resolve(const char *path, char real[PATH_MAX], int steps)
{
	char copy[PATH_MAX], link[PATH_MAX] = "", next[2 * PATH_MAX];
	const char *name = strrchr(path, '/');

	if (realpath(path, real))
		return;
	snprintf(real, PATH_MAX, "%s", path);
	if (!steps || !name)
		return;
	snprintf(copy, sizeof(copy), "%s", path);
	if (readlink(path, link, sizeof(link) - 1) > 0) {
		snprintf(next, sizeof(next), "%s/%s", *link == '/' ? "" : dirname(copy), link);
		return resolve(next, real, steps - 1);
	}
	copy[name - path] = '\0';
	resolve(*copy ? copy : "/", real, steps - 1);
	if (name[1])
		strncat(real, name + !real[1], PATH_MAX - 1 - strlen(real));
}

/* Is @path the directory @top, or in it? */
static bool is_below(const char *path, const char *top)
{
	size_t length = strlen(top);

	while (length && top[length - 1] == '/')
		length--;
	return *top == '/' && !strncmp(path, top, length) && (!path[length] || path[length] == '/');
}

/*
 * Get the next entry that needs no operator. Its mount point has no slash at the end. Each check
 * of the health gets here in a new process, which is too often to load libmount.
 */
static struct mntent *table_next(FILE *file)
{
	struct mntent *entry;
	size_t length;

	while ((entry = getmntent(file))) {
		if (hasmntopt(entry, "noauto") && !hasmntopt(entry, "x-systemd.automount"))
			continue;
		length = strlen(entry->mnt_dir);
		while (length > 1 && entry->mnt_dir[length - 1] == '/')
			entry->mnt_dir[--length] = '\0';
		break;
	}
	return entry;
}

/*
 * Find the deepest mount point of a table that @path is below, or "/". Only texts are compared,
 * because the other disks may hang. Returns false if the table cannot be read.
 */
static bool table_find(const char *table, const char *path, char point[PATH_MAX])
{
	FILE *file = setmntent(table, "re");
	const struct mntent *entry;

	snprintf(point, PATH_MAX, "/");
	if (!file)
		return false;
	while ((entry = table_next(file)))
		if (is_below(path, entry->mnt_dir) && is_below(entry->mnt_dir, point))
			snprintf(point, PATH_MAX, "%s", entry->mnt_dir);
	endmntent(file);
	return true;
}

/* Find the mount point that @path is on. Returns false if that is not known. */
bool mount_find(const char *path, char point[PATH_MAX])
{
	char real[PATH_MAX], unit[NAME_MAX + 1];

	resolve(path, real, RESOLVE_STEPS);
	/* A unit's sandbox has further mounts, which systemd does not know. */
	return (service_own_unit(unit) && table_find("/proc/1/mounts", real, point)) ||
	       table_find("/proc/self/mounts", real, point);
}

/* Like "systemd-escape --path". */
const char *mount_escape(const char *path, char name[NAME_MAX + 1])
{
	const char *at;
	size_t used = 0;

	for (at = path + 1; *at && used + 4 < NAME_MAX; at++) {
		if (*at == '/')
			name[used++] = '-';
		else if (isalnum((unsigned char)*at) || strchr(used ? ":_." : ":_", *at))
			name[used++] = *at;
		else
			used += (size_t)sprintf(name + used, "\\x%02x", (unsigned char)*at);
	}
	name[used] = '\0';
	return name;
}

static void configured_add_fstab(json_t *configured)
{
	FILE *file = setmntent("/etc/fstab", "re");
	struct mntent *entry;

	if (!file)
		return;
	while ((entry = table_next(file)))
		if (*entry->mnt_dir == '/')
			json_object_set_new_nocheck(configured, entry->mnt_dir, json_true());
	endmntent(file);
}

/* List what a boot mounts. The keys are the mount points of /etc/fstab, and the enabled units. */
static json_t *configured_read(void)
{
	json_t *configured = json_object();
	glob_t found;
	size_t i;

	configured_add_fstab(configured);
	if (!glob("/{etc,run}/systemd/system/*.{wants,requires}/*mount", GLOB_BRACE | GLOB_NOSORT,
		  NULL, &found))
		for (i = 0; i < found.gl_pathc; i++)
			json_object_set_new_nocheck(configured, strrchr(found.gl_pathv[i], '/') + 1,
						    json_true());
	globfree(&found);
	return configured;
}

static bool has_unit(const json_t *configured, const char *point, const char *type)
{
	char name[NAME_MAX + 1], unit[2 * NAME_MAX];

	snprintf(unit, sizeof(unit), "%s.%s", mount_escape(point, name), type);
	return json_object_get(configured, unit);
}

/* Does a boot mount a disk there? Others may belong to another host, or hide a journal. */
static bool is_configured(const json_t *configured, const char *point)
{
	return json_object_get(configured, point) || has_unit(configured, point, "mount") ||
	       has_unit(configured, point, "automount");
}

static bool boot_mounts(const char *point)
{
	json_t *configured = configured_read();
	const bool mounts = is_configured(configured, point);

	json_decref(configured);
	return mounts;
}

static bool find_missing(const json_t *configured, const char *path, char point[PATH_MAX])
{
	char above[PATH_MAX], mounted[PATH_MAX];
	const char *end = path;

	while (*end) {
		end = strchrnul(end + 1, '/');
		snprintf(above, sizeof(above), "%.*s", (int)(end - path), path);
		if (!is_configured(configured, above))
			continue;
		resolve(above, point, RESOLVE_STEPS);
		if (mount_find(point, mounted) && strcmp(mounted, point))
			return true;
	}
	return false;
}

static bool is_missing(const json_t *configured, const char *path, char point[PATH_MAX])
{
	char real[PATH_MAX];

	if (!*path || !json_object_size(configured))
		return false;
	resolve(path, real, RESOLVE_STEPS);
	return find_missing(configured, real, point) ||
	       (strcmp(real, path) && find_missing(configured, path, point));
}

/* Like mount_is_missing() for two paths, but the files are read only once. */
bool mount_either_is_missing(const char *path, const char *other, char point[PATH_MAX])
{
	json_t *configured = configured_read();
	const bool missing = is_missing(configured, path, point) ||
			     is_missing(configured, other, point);

	json_decref(configured);
	return missing;
}

/* Does /etc/fstab or a mount unit put a disk above @path that is not mounted? Sets @point to it. */
bool mount_is_missing(const char *path, char point[PATH_MAX])
{
	return *path && mount_either_is_missing(path, "", point);
}

/* Returns an exit code. */
int mount_check(const char *path)
{
	char point[PATH_MAX];

	if (!mount_is_missing(path, point))
		return EXIT_DONE;
	fail("\"%s\" is not mounted, and \"%s\" belongs on it: mount it, or remove it from /etc/fstab or the mount units",
	     point, path);
	return EXIT_REFUSED;
}

/* Follows ProtectSystem= and ReadWritePaths= in paxosd.service. */
static bool is_protected(const char *path)
{
	return (is_below(path, "/usr") && !is_below(path, "/usr/local")) ||
	       (is_below(path, "/etc") && !is_below(path, "/etc/paxos")) ||
	       is_below(path, "/boot") || is_below(path, "/efi");
}

/* The files and links in these directories go away, but not a disk that is mounted further down. */
static bool is_temporary(const char *path, const char *real)
{
	static const char * const tops[] = { "/tmp", "/var/tmp", "/run", "/proc", "/dev/fd" };
	char point[PATH_MAX];
	size_t i;

	for (i = 0; i < ARRAY_SIZE(tops); i++)
		if (is_below(real, tops[i]) ? mount_find(real, point) && is_below(tops[i], point) :
					      is_below(path, tops[i]))
			return true;
	return false;
}

/* The kernel numbers its disks in the order in which it finds them. */
static bool has_passing_name(const char *path)
{
	return (is_below(path, "/dev") && strrchr(path, '/') == path + strlen("/dev")) ||
	       is_below(path, "/dev/block") || is_below(path, "/dev/disk/by-diskseq") ||
	       is_below(path, "/dev/disk/by-path");
}

void mount_warn_of_name(struct ctl *ctl, const char *path)
{
	if (has_passing_name(path))
		note(ctl, "warning: \"%s\" may be another device after a boot; a name in /dev/disk/by-id lasts",
		     path);
}

static int refuse_place(const char *path, const char *why)
{
	return fail("invalid journal \"%s\": %s; choose a place such as /var/lib/paxos or /srv, or a device in /dev/disk/by-id",
		    path, why);
}

/* Refuse a place for a journal that is read-only for the unit. */
int mount_check_writable(const char *path)
{
	char real[PATH_MAX];

	resolve(path, real, RESOLVE_STEPS);
	if (is_protected(real))
		return refuse_place(path, "the unit paxosd cannot write there");
	return EXIT_DONE;
}

/* Refuse a place for a new journal that the unit could not use after a boot, or warn of it. */
int mount_check_lasting(struct ctl *ctl, const char *path)
{
	char real[PATH_MAX], point[PATH_MAX];

	if (mount_check_writable(path))
		return EXIT_USAGE;
	resolve(path, real, RESOLVE_STEPS);
	if (is_temporary(path, real))
		return refuse_place(path, "that path may be gone after a boot");
	if (!is_below(real, "/dev") && mount_find(real, point) && strcmp(point, "/") &&
	    !boot_mounts(point))
		note(ctl, "warning: \"%s\" is not mounted at boot, so the group would not start then: add it to /etc/fstab",
		     point);
	return EXIT_DONE;
}

/* Is the file system of @fd known to have @option? */
static bool mount_has_option(void *libmount, int fd, const char *option)
{
	struct libmnt_table *table;
	struct libmnt_iter *iter;
	struct libmnt_fs *fs;
	const char *options;
	struct statx file;
	bool found = false;

	if (statx(fd, "", AT_EMPTY_PATH, STATX_MNT_ID, &file) || !(file.stx_mask & STATX_MNT_ID))
		return false;
	table = MNT(new_table_from_file)("/proc/self/mountinfo");
	iter = MNT(new_iter)(MNT_ITER_FORWARD);
	while (table && iter && !MNT(table_next_fs)(table, iter, &fs)) {
		options = MNT(fs_get_fs_options)(fs);
		if (options && (uint64_t)MNT(fs_get_id)(fs) == file.stx_mnt_id)
			found = !MNT(optstr_get_option)(options, option, NULL, NULL);
	}
	MNT(free_iter)(iter);
	MNT(unref_table)(table);
	return found;
}

/*
 * Is the whole file system of @fd known to be read-only? A mount that is read-only only in this
 * namespace, as under ProtectSystem, does not keep the module from writing.
 */
bool mount_refuses_writes(int fd)
{
	struct statvfs mount;
	void *libmount;

	if (fstatvfs(fd, &mount) || !(mount.f_flag & ST_RDONLY))
		return false;
	libmount = library_load(LIBMOUNT);
	return libmount && mount_has_option(libmount, fd, "ro");
}

/* Refuse a new journal, the file @fd at @path, on a file system that skips flushes. */
int mount_check_flushes(int fd, const char *path)
{
	void *libmount = library_load(LIBMOUNT);

	if (!libmount)
		return EXIT_USAGE;
	if (mount_has_option(libmount, fd, "nobarrier"))
		return fail("a power cut could destroy votes in \"%s\", because its file system has the option \"nobarrier\": remount it with \"barrier\"",
			    path);
	return EXIT_DONE;
}
