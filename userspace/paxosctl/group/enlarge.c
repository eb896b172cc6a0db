// SPDX-License-Identifier: GPL-2.0
/* paxosctl group enlarge: give a log of the default size more room, if the host can spare it. */
#include <inttypes.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "config/stored.h"
#include "group.h"
#include "journal/ring.h"

#define MIB		(1024 * 1024)
#define START_MS	10000	/* for which the service may still be starting the group */

/* Returns UINT64_MAX if that is not known. */
static uint64_t memory_available(void)
{
	FILE *file = fopen("/proc/meminfo", "re");
	uint64_t kib = UINT64_MAX / 1024;
	char line[128];

	while (file && fgets(line, sizeof(line), file) &&
	       sscanf(line, "MemAvailable: %" SCNu64, &kib) != 1)
		;
	if (file)
		fclose(file);
	return 1024 * kib;
}

/* The host needs as much again for the application, and the disk for snapshots. */
static const char *enlarge_lacks(const struct paxosnl_group *g, uint64_t log_size)
{
	const uint64_t journal = paxos_ring_least(log_size);
	struct statvfs disk;
	struct stat file;

	if (memory_available() / 2 < log_size)
		return "memory";
	if (!g->journal_file || journal <= g->journal_size || stat(g->journal_file, &file) ||
	    !S_ISREG(file.st_mode) || statvfs(g->journal_file, &disk))
		return NULL;
	return (uint64_t)disk.f_bavail * disk.f_frsize < journal - g->journal_size + 2 * log_size ?
	       "room on the journal's disk" : NULL;
}

static int enlarge_await(struct ctl *ctl, const char *name, struct paxosnl_group *g)
{
	const uint64_t end = now_ms() + START_MS;
	int error;

	while (((error = paxosnl_group_get(ctl->nl, name, g)) ? stored_exists(name) :
		g->state == PAXOS_STATE_READING) && now_ms() < end)
		poll(NULL, 0, 100);
	return error ? fail_kernel(ctl->nl, "group \"%s\"", name) : EXIT_DONE;
}

int group_enlarge(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group g, change = { .name = NULL };
	struct paxosnl_path path = { .size = sizeof(path) };
	struct arg args[] = {
		{ "log-size", ARG_BYTES, &change.log_size, true, 1, 256ull << 30 },
	};
	const char *lacks;
	uint64_t before;
	int rc = ctl_begin(ctl, argc, argv, &change.name, args, ARRAY_SIZE(args)) ? :
		 enlarge_await(ctl, change.name, &g);

	if (rc)
		return rc;
	before = g.log_size;
	g.log_size = 0;
	if (before != group_log_size(&g) || before >= change.log_size)
		return EXIT_DONE;
	lacks = enlarge_lacks(&g, change.log_size);
	if (lacks) {
		note(ctl, "the log of \"%s\" stays at %" PRIu64 " MiB, because this host lacks the %s for %"
		     PRIu64 " MiB", change.name, before / MIB, lacks, change.log_size / MIB);
		return EXIT_DONE;
	}
	rc = group_change(ctl, &change, &path);
	if (!rc && !paxosnl_group_get(ctl->nl, change.name, &g))
		note(ctl, "enlarged the log of \"%s\" from %" PRIu64 " to %" PRIu64
		     " MiB; its journal takes %" PRIu64 " MiB", change.name, before / MIB,
		     g.log_size / MIB, g.journal_size / MIB);
	return rc;
}
