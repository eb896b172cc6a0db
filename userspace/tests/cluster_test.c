// SPDX-License-Identifier: GPL-2.0
/* The errors of "paxosctl cluster" that depend on the resolver or on a disk, and invitations. */
#include <endian.h>
#include <linux/magic.h>
#include <linux/paxos_wire.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "cluster/invitation.h"
#include "maintenance/trim.h"
#include "tap.h"

static int saved, errors;

/* These two replace the functions of the C library: no name is known, and no disk exists. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
		struct addrinfo **list)
{
	(void)name;
	(void)service;
	(void)hints;
	(void)list;
	return EAI_NONAME;
}

int statfs(const char *path, struct statfs *fs)
{
	(void)path;
	*fs = (struct statfs){ .f_type = TMPFS_MAGIC };
	return 0;
}

static void capture(void)
{
	saved = dup(STDERR_FILENO);
	errors = memfd_create("errors", 0);
	dup2(errors, STDERR_FILENO);
}

/* Ends the capture. */
static bool failed_with(int rc, const char *text)
{
	char said[512] = "";

	dup2(saved, STDERR_FILENO);
	check(pread(errors, said, sizeof(said) - 1, 0) >= 0 && !close(errors) && !close(saved));
	return rc == EXIT_USAGE && strstr(said, text);
}

static void unknown_host_may_be_a_mistyped_option(void)
{
	char line[] = "g 10.0.0.1 logsize 4M", **argv;
	struct ctl ctl = { .nl = NULL };
	int argc;

	check(!batch_split(line, &argv, &argc));
	capture();
	check(failed_with(cluster_create(&ctl, argc, argv), "it is no option either"));
	free(argv);
}

static void journal_in_memory_names_the_option(void)
{
	bool made = false;

	capture();
	check(failed_with(journal_provide("no-such-directory/j", 1 << 20, &made), "journal PATH"));
}

static void only_a_missing_device_counts_as_detached(void)
{
	check(disk_is_detached("/dev/disk/by-id/no-such-disk"));
	check(!disk_is_detached("/dev/null"));
	check(!disk_is_detached("/no-such-mount/g.journal"));
	check(!disk_is_detached(""));
}

/* Add a change of the membership @base. A @learner has the address 0.0.0.@host. */
static void add_change(struct invitation *in, uint64_t base, uint64_t voters, uint8_t learner,
		       uint8_t host)
{
	const uint32_t seats = nodes_count(voters) + !!learner;
	struct {
		struct paxos_wire_change change;
		struct paxos_wire_seat seat[4];
	} value = { { .base = htobe64(base), .options.voters = htobe64(voters) } };
	const struct paxosnl_entry entry = {
		.kind = PAXOS_KIND_MEMBERSHIP, .value = &value,
		.length = (uint32_t)(sizeof(value.change) + seats * sizeof(*value.seat)),
	};

	value.change.seats = (uint8_t)seats;
	value.seat[seats - 1] = (struct paxos_wire_seat){ learner, 4, .addr[3] = host };
	invitation_add_entry(in, &entry);
}

static bool has_won(const struct invitation *in, uint32_t host)
{
	return in->first.family == AF_INET && be32toh(in->first.v4.s_addr) == host;
}

static void first_invitation_for_an_id_wins(void)
{
	struct invitation in = { .node = 4, .voters = 7 };

	add_change(&in, 0, 7, 5, 50);
	check(!in.first.family);
	add_change(&in, 0, 7, 4, 40);
	add_change(&in, 0, 7, 4, 41);
	check(has_won(&in, 40));
}

static void trim_before_the_first_invitation_leaves_a_doubt(void)
{
	const struct paxosnl_entry after_gap = { .trimmed = 9 };
	struct invitation early = { .node = 4, .voters = 7 }, late = early;

	invitation_add_entry(&early, &after_gap);
	add_change(&early, 0, 7, 4, 40);
	add_change(&late, 0, 7, 4, 40);
	invitation_add_entry(&late, &after_gap);
	check(early.has_gap && !late.has_gap);
}

/* The first change is a removal, a demotion, or the return of a vote. */
static void invitation_behind_another_change_is_void(void)
{
	static const uint8_t changes[][2] = { { 3, 0 }, { 3, 3 }, { 7, 0 } };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(changes); i++) {
		struct invitation in = { .node = 4, .voters = 7 };

		add_change(&in, 0, changes[i][0], changes[i][1], 30);
		add_change(&in, 0, 7, 4, 40);
		add_change(&in, 9, changes[i][0], 4, 41);
		check(has_won(&in, 41));
	}
}

int main(void)
{
	run(unknown_host_may_be_a_mistyped_option);
	run(journal_in_memory_names_the_option);
	run(only_a_missing_device_counts_as_detached);
	run(first_invitation_for_an_id_wins);
	run(trim_before_the_first_invitation_leaves_a_doubt);
	run(invitation_behind_another_change_is_void);
	return finish();
}
