// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the mount that a path is on, or ought to be on. An empty mount point looks like a lost
 * disk, and may hide an old copy of a journal.
 */
#include <ctype.h>
#include <glob.h>
#include <libgen.h>
#include <mntent.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "host.h"
#include "mounts.h"

#define RESOLVE_STEPS	64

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
 * Find the deepest mount point of a table that @path is below, or "/". Only texts are compared,
 * because the other disks may hang. Returns false if the table cannot be read.
 */
static bool table_find(const char *table, const char *path, char point[PATH_MAX])
{
	FILE *file = setmntent(table, "re");
	const struct mntent *entry;
	size_t length;

	snprintf(point, PATH_MAX, "/");
	if (!file)
		return false;
	while ((entry = getmntent(file))) {
		if (hasmntopt(entry, "noauto") && !hasmntopt(entry, "x-systemd.automount"))
			continue;
		if (!is_below(path, entry->mnt_dir) || !is_below(entry->mnt_dir, point))
			continue;
		snprintf(point, PATH_MAX, "%s", entry->mnt_dir);
		for (length = strlen(point); length > 1 && point[length - 1] == '/'; length--)
			point[length - 1] = '\0';
	}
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

static bool has_enabled_unit(const char *point)
{
	char pattern[PATH_MAX], name[NAME_MAX + 1];
	glob_t found;
	int rc;

	snprintf(pattern, sizeof(pattern),
		 "/{etc,run}/systemd/system/*.{wants,requires}/%s.{,auto}mount",
		 mount_escape(point, name));
	rc = glob(pattern, GLOB_BRACE | GLOB_NOESCAPE | GLOB_NOSORT, NULL, &found);
	globfree(&found);
	return !rc;
}

/* Does a boot mount a disk there? Others may belong to another host, or hide a journal. */
static bool is_configured(const char *point)
{
	char found[PATH_MAX];

	return (table_find("/etc/fstab", point, found) && !strcmp(found, point)) ||
	       has_enabled_unit(point);
}

static bool find_missing(const char *path, char point[PATH_MAX])
{
	char above[PATH_MAX], mounted[PATH_MAX];
	const char *end = path;

	while (*end) {
		end = strchrnul(end + 1, '/');
		snprintf(above, sizeof(above), "%.*s", (int)(end - path), path);
		if (!is_configured(above))
			continue;
		resolve(above, point, RESOLVE_STEPS);
		if (mount_find(point, mounted) && strcmp(mounted, point))
			return true;
	}
	return false;
}

/* Does /etc/fstab or a mount unit put a disk above @path that is not mounted? Sets @point to it. */
bool mount_is_missing(const char *path, char point[PATH_MAX])
{
	char real[PATH_MAX];

	if (!*path)
		return false;
	resolve(path, real, RESOLVE_STEPS);
	return find_missing(real, point) || (strcmp(real, path) && find_missing(path, point));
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
	return is_below(path, "/dev") && strrchr(path, '/') == path + strlen("/dev");
}

/* Refuse a place for a new journal that the unit could not use after a boot, or warn of it. */
int mount_check_lasting(struct ctl *ctl, const char *path)
{
	char real[PATH_MAX], point[PATH_MAX];
	const char *why = NULL;

	resolve(path, real, RESOLVE_STEPS);
	if (is_protected(real))
		why = "the unit paxosd cannot write there";
	else if (is_temporary(path, real))
		why = "that path may be gone after a boot";
	if (why)
		return fail("invalid journal \"%s\": %s; choose a place such as /var/lib/paxos or /srv, or a device in /dev/disk/by-id",
			    path, why);
	if (has_passing_name(path))
		note(ctl, "warning: \"%s\" may be another device after a boot; a name in /dev/disk/by-id lasts",
		     path);
	else if (!is_below(real, "/dev") && mount_find(real, point) && strcmp(point, "/") &&
		 !is_configured(point))
		note(ctl, "warning: no boot mounts \"%s\", and the group cannot start without it: add it to /etc/fstab",
		     point);
	return EXIT_DONE;
}
