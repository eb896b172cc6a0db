// SPDX-License-Identifier: GPL-2.0
/*
 * The disks of the groups. The unit depends on none of them, because one late disk would hold up
 * all groups. So the service waits for each disk itself, and then gives systemd the order for the
 * shutdown.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/mounts.h"
#include "service.h"
#include "snapshot/snapshot.h"

#define UEVENTS_OF_KERNEL	1
#define UEVENTS_OF_UDEV		2

/* Either descriptor may be -1. The service then only tries again from time to time. */
void disks_watch(struct disks *d)
{
	const struct sockaddr_nl groups = {
		.nl_family = AF_NETLINK, .nl_groups = UEVENTS_OF_KERNEL | UEVENTS_OF_UDEV,
	};

	*d = (struct disks){ .mounts = -1, .devices = -1 };
	if (sandbox_root())
		return;
	d->mounts = open("/proc/self/mounts", O_RDONLY | O_CLOEXEC);
	d->devices = socket(AF_NETLINK, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
			    NETLINK_KOBJECT_UEVENT);
	(void)!bind(d->devices, (const struct sockaddr *)&groups, sizeof(groups));
}

/* Takes the events of the devices. Returns true if one may be about a disk. */
bool disks_have_changed(const struct disks *d)
{
	static const char block[] = "SUBSYSTEM=block";
	bool changed = false;
	char event[4096];
	ssize_t length;

	while ((length = recv(d->devices, event, sizeof(event), 0)) >= 0 || errno == ENOBUFS)
		changed |= length < 0 || memmem(event, (size_t)length, block, sizeof(block));
	return changed;
}

void disks_close(const struct disks *d)
{
	if (d->mounts >= 0)
		close(d->mounts);
	if (d->devices >= 0)
		close(d->devices);
}

/* systemd does not mount a disk by itself that comes after the mount's timeout, so ask for it. */
int disks_require(const char *path)
{
	char point[PATH_MAX], name[NAME_MAX + 1], mount[NAME_MAX + 8], said[SAID_MAX];
	const char * const start[] = {
		"systemctl", "start", "--no-block", "--job-mode=fail", "--", mount, NULL
	};

	if (!mount_is_missing(path, point))
		return EXIT_DONE;
	fail("\"%s\" is not mounted", point);
	snprintf(mount, sizeof(mount), "%s.mount", mount_escape(point, name));
	if (service_own_unit(name) && !program_run(start, STDERR_FILENO, said))
		fail("cannot ask systemd to mount \"%s\": %s", point, said);
	return EXIT_NO_DISK;
}

/*
 * Read the disks of a stored group before its start locks it. If one hangs, the lock stays free,
 * and a report tells the health check not to touch that disk.
 */
int disks_probe(const char *name)
{
	uint32_t id, node;
	struct stored s;
	int rc = stored_read_keyless(name, &s);

	if (rc)
		return rc;
	report_opening(name, store_root());
	rc = disks_require(store_root());
	if (!rc && *s.spec.journal) {
		report_opening(name, s.spec.journal);
		rc = disks_require(s.spec.journal);
		if (!rc && !strncmp(s.spec.journal, "/dev/", 5) && access(s.spec.journal, F_OK)) {
			fail("cannot open journal \"%s\": %s", s.spec.journal, strerror(errno));
			rc = EXIT_NO_DISK;
		}
		if (!rc)
			journal_owner(s.spec.journal, &id, &node);
	}
	report_opening(name, NULL);
	return rc;
}

/* systemd-run takes one backslash of two. */
static void double_backslashes(const char *text, char *to)
{
	for (; (*to++ = *text); text++)
		if (*text == '\\')
			*to++ = *text;
}

/*
 * Make a unit that does nothing, and that systemd stops after @own and before the disk of @path.
 * Order holds only between units that are all being stopped, hence PartOf.
 */
static int order_disk(const char *own, const char *path)
{
	char disk[PATH_MAX], escaped[NAME_MAX + 1], word[2 * NAME_MAX + 1], unit[NAME_MAX + 1];
	char after[3 * NAME_MAX], before[3 * NAME_MAX], part_of[3 * NAME_MAX];
	char text[PATH_MAX + 32], file[PATH_MAX], said[SAID_MAX];
	const char * const run[] = {
		"systemd-run", "--no-block", "--remain-after-exit", "--collect", "--unit", unit,
		"--description", text, "-p", after, "-p", before, "-p", part_of,
		"-p", "IgnoreOnIsolate=yes", "true", NULL
	};
	struct stat status;
	const bool device = !stat(path, &status) && S_ISBLK(status.st_mode);

	if (device)
		snprintf(disk, sizeof(disk), "%s", path);
	else if (!mount_find(path, disk) || !strcmp(disk, "/"))
		return EXIT_DONE;
	snprintf(unit, sizeof(unit), "%.*s-disk-%.200s.service", (int)strcspn(own, "@."), own,
		 mount_escape(disk, escaped));
	snprintf(file, sizeof(file), "/run/systemd/transient/%s", unit);
	snprintf(text, sizeof(text), "paxos uses %s", disk);
	double_backslashes(escaped, word);
	snprintf(after, sizeof(after),
		 device ? "After=blockdev@%s.target remote-fs-pre.target" : "After=%s.mount", word);
	double_backslashes(own, word);
	snprintf(before, sizeof(before), "Before=%s", word);
	snprintf(part_of, sizeof(part_of), "PartOf=%s", word);
	/* The job of another group may make the same unit meanwhile. */
	if (!access(file, F_OK) || program_run(run, STDERR_FILENO, said) || !access(file, F_OK))
		return EXIT_DONE;
	return fail("a shutdown may take \"%s\" away before its groups stop: %s", disk, said);
}

/* Let a shutdown stop the service before it takes the disks of a stored group away. */
int disks_order(const char *name)
{
	char own[NAME_MAX + 1];
	struct stored s;

	if (!service_own_unit(own) || !stored_exists(name))
		return EXIT_DONE;
	return stored_read_keyless(name, &s) ? : order_disk(own, store_root()) ? :
	       *s.spec.journal ? order_disk(own, s.spec.journal) : EXIT_DONE;
}
