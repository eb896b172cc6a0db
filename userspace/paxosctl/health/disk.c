// SPDX-License-Identifier: GPL-2.0
/*
 * The probe of the journal's disk. An idle node never touches its journal, and would notice a dead
 * disk only when the group needs its vote. The probe bypasses the module, so it takes no vote away.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdalign.h>
#include <string.h>
#include <unistd.h>

#include <linux/paxos_journal.h>

#include "check.h"

/* Other errors of open() are about the path or this process, and the module has the file open. */
static bool blames_disk(int error)
{
	return error == EIO || error == ENXIO || error == ENODEV || error == ENOMEDIUM ||
	       error == EUCLEAN;
}

/* Returns 0 or an errno. The flush finds a disk or a file system that only allows reads. */
static int touch_journal(const char *path)
{
	alignas(PAXOS_JOURNAL_BLOCK) char block[PAXOS_JOURNAL_BLOCK];
	const int fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	int error = 0;
	ssize_t length;

	if (fd < 0)
		return blames_disk(errno) ? errno : 0;
	fcntl(fd, F_SETFL, O_DIRECT | O_NOATIME);
	length = read(fd, block, sizeof(block));
	if (length < 0 || fdatasync(fd))
		error = errno;
	else if (length != sizeof(block))
		error = ENODATA;
	close(fd);
	return error;
}

/* This may hang with the disk, so the readers of the report judge how long it takes. */
void disk_probe(struct paxosnl *nl, const char *name)
{
	struct disk_report r = report_read_disk(name);
	struct paxosnl_group g;

	if (!nl || sandbox_root() || paxosnl_group_get(nl, name, &g) || !g.journal_file ||
	    (g.state != PAXOS_STATE_VOTING && g.state != PAXOS_STATE_LEARNING))
		return report_disk(name, NULL);
	/* The service may have killed a probe that hung. */
	r.began = r.began ? : now_ms();
	report_disk(name, &r);
	r = (struct disk_report){ .error = touch_journal(g.journal_file) };
	report_disk(name, r.error ? &r : NULL);
}

/* Returns true if the disk hangs, as each check would that reads the node's files. */
bool check_disk(struct health *h)
{
	const struct disk_report r = report_read_disk(h->name);
	const uint32_t state = h->st.group.state;
	const bool hangs = disk_report_hangs(&r);

	/* Otherwise check_node() has the kernel's own finding. */
	if (state != PAXOS_STATE_VOTING && state != PAXOS_STATE_LEARNING)
		return hangs;
	if (hangs)
		found_fault(h, IS_DISK_HANGS, 0, DISK_HANGS_TEXT);
	else if (r.error)
		found_fault(h, IS_DISK_FAILS, 0, "a probe of the journal's disk has failed: %s",
			    strerror(r.error));
	return hangs;
}
