// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the order in which the helper flushes and trims. The linker replaces fsync() and the
 * functions that call the kernel. Files are real.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "helper/run.h"
#include "netlink/nl.h"
#include "peer/transfer.h"
#include "tap.h"
#include "trim/trim.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

#define LOG_SIZE	100

static char root[32] = "/tmp/helper_test.XXXXXX";
static struct paxosnl handle;
static struct paxosnl_group group;
static uint64_t durable;	/* instance of the snapshot that a power cut would leave */
static uint64_t at_risk;	/* trim point that was above @durable, 0 = none */
static bool flush_fails, deleted;
static bool saves_meanwhile;	/* a snapshot is saved just before the trim */
static uint32_t abstains;	/* ms for which the node must not be handed the lead */

int __wrap_paxosnl_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *to)
{
	*to = group;
	to->log_used = group.prefix - group.trim;
	return deleted ? nl_error(nl, -ENOENT, "no such group") : 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	struct paxosnl_entry entry = { .kind = PAXOS_KIND_NO_OP };
	int rc = 0;

	for (; !rc && from <= (upto ? : group.prefix); from++) {
		entry.instance = from;
		entry.previous = from - 1;
		rc = cb(&entry, data);
	}
	return rc;
}

int __wrap_paxosnl_group_trim(struct paxosnl *nl, const char *name, uint64_t to, bool force)
{
	if (saves_meanwhile)
		check(!paxosnl_snapshot_save(nl, name, group.prefix, NULL, NULL));
	group.trim = to;
	if (to > durable)
		at_risk = to;
	return 0;
}

int __wrap_base_get(struct paxosnl *nl, const char *name, uint64_t instance,
		    struct paxos_base *base)
{
	*base = (struct paxos_base){ .instance = instance };
	return 0;
}

int __wrap_base_put(struct paxosnl *nl, uint8_t command, const char *name, const struct snapshot *s)
{
	return 0;
}

int __wrap_paxosnl_member_dump(struct paxosnl *nl, const char *name, paxosnl_member_cb cb,
			       void *data)
{
	return 0;
}

int __wrap_paxosnl_event_read(struct paxosnl *nl, int timeout, paxosnl_event_cb cb, void *data)
{
	return 0;
}

int __wrap_paxosnl_channel_open_rights(struct paxosnl *nl, const char *name, uint32_t rights,
				       struct paxosnl_channel **chp)
{
	return -EINVAL;
}

uint32_t __wrap_leader_of(struct ctl *ctl, const char *name)
{
	return 0;
}

int __wrap_leader_abstain(struct paxosnl *nl, const char *name, uint32_t ms)
{
	abstains = ms;
	return 0;
}

int __wrap_tcp_listen(const char *name, tcp_answer answer)
{
	return 1;
}

pid_t __wrap_waitpid(pid_t pid, int *status, int options)
{
	return 0;
}

/* The helper's first wait ends the run. */
int __wrap_poll(struct pollfd *fds, nfds_t n, int timeout)
{
	deleted = true;
	return 0;
}

/* Only a flush of the node's directory makes the name of its snapshot durable. */
int __wrap_fsync(int fd)
{
	struct stat file, dir;
	struct snapshot s;
	struct store st;

	check(!store_init(&st, &handle, "g") && !fstat(fd, &file) && !stat(st.dir, &dir));
	if (file.st_ino != dir.st_ino)
		return 0;
	if (flush_fails) {
		errno = EIO;
		return -1;
	}
	store_find(&st, &s);
	durable = s.instance;
	snapshot_close(&s);
	return 0;
}

static int save(FILE *file, void *data)
{
	return fputs("state", file) < 0;
}

/* Make a crowded log. */
static void begin(uint32_t policy)
{
	check(!system("rm -rf \"$PAXOS_STATE_DIR\"/*"));
	group = (struct paxosnl_group){
		.node = 1, .has_identity = true, .log_size = LOG_SIZE, .prefix = LOG_SIZE * 7 / 10,
		.trim_policy = policy,
	};
	durable = 0;
	at_risk = 0;
	flush_fails = false;
	deleted = false;
	saves_meanwhile = false;
}

/* Leave a snapshot like that of an application that was killed between rename() and fsync(). */
static void save_unflushed(void)
{
	check(!paxosnl_snapshot_save(&handle, "g", group.prefix, save, NULL));
	durable = 0;
}

static void run_helper(void)
{
	char name[] = "g", *argv[] = { name };

	helper_run(&(struct ctl){ .nl = &handle, .print.file = stderr }, 1, argv);
	check(deleted);
}

static void snapshot_of_an_application_is_flushed_before_a_trim(void)
{
	begin(PAXOS_TRIM_AFTER_SNAPSHOT);
	save_unflushed();
	run_helper();
	check(group.trim && !at_risk);
}

static void own_snapshot_is_flushed_before_a_trim(void)
{
	begin(PAXOS_TRIM_KEEP);
	run_helper();
	check(group.trim && !at_risk);
}

static void failed_flush_prevents_the_trim(void)
{
	begin(PAXOS_TRIM_AFTER_SNAPSHOT);
	save_unflushed();
	flush_fails = true;
	run_helper();
	check(!group.trim);
}

static void save_during_a_trim_keeps_the_sessions_of_the_trim_point(void)
{
	struct snapshot s;
	struct store st;

	begin(PAXOS_TRIM_AUTO);
	saves_meanwhile = true;
	run_helper();
	deleted = false;
	check(group.trim && group.trim < group.prefix && !store_init(&st, &handle, "g"));
	check(!store_find_sessions(&st, &s) && s.instance == group.trim);
	snapshot_close(&s);
}

static void snapshot_of_a_later_version_ends_the_helper(void)
{
	char name[] = "g", *argv[] = { name };

	begin(PAXOS_TRIM_KEEP);
	save_unflushed();
	check(!system("printf 'paxossn2%032d' 0 >\"$PAXOS_STATE_DIR\"/g.node1/snapshot"));
	check(helper_run(&(struct ctl){ .nl = &handle, .print.file = stderr }, 1, argv) ==
	      EXIT_REFUSED);
	check(!group.trim && !system("grep -q paxossn2 \"$PAXOS_STATE_DIR\"/g.node1/snapshot"));
}

static void node_abstains_from_the_lead_only_during_a_rebuild(void)
{
	begin(PAXOS_TRIM_MANUAL);
	run_helper();
	check(!abstains);
	begin(PAXOS_TRIM_MANUAL);
	group.needs_snapshot = true;
	run_helper();
	check(abstains);
}

static int save_nothing(FILE *file, void *data)
{
	return 0;
}

/* No member answers. Without a log, only a state can keep the host from being erased. */
static void host_with_a_bad_state_is_not_erased_unasked(void)
{
	const struct label label = { "", "" };
	struct ctl ctl = { .nl = &handle };
	struct snapshot s;
	struct store st;

	begin(PAXOS_TRIM_MANUAL);
	check(!paxosnl_snapshot_save(&handle, "g", group.prefix, save_nothing, NULL));
	check(!store_init(&st, &handle, "g") && !store_find(&st, &s));
	check(!store_reject(&st, snapshot_digest(&s), &label));
	snapshot_close(&s);
	group.prefix = 0;
	check(copies_allow_deletion(&ctl, "g", true) == EXIT_REFUSED);
	deleted = false;	/* the wait has called poll() */
	check(!system("rm \"$PAXOS_STATE_DIR\"/g.node1/rejected"));
	check(copies_allow_deletion(&ctl, "g", true) == EXIT_DONE);
	check(!store_quarantine_state(&st, PAXOSNL_STATE_DAMAGED, &label));
	check(copies_allow_deletion(&ctl, "g", true) == EXIT_REFUSED);
}

int main(void)
{
	if (!mkdtemp(root) || setenv("PAXOS_STATE_DIR", root, 1))
		return 2;
	run(snapshot_of_an_application_is_flushed_before_a_trim);
	run(own_snapshot_is_flushed_before_a_trim);
	run(failed_flush_prevents_the_trim);
	run(save_during_a_trim_keeps_the_sessions_of_the_trim_point);
	run(snapshot_of_a_later_version_ends_the_helper);
	run(node_abstains_from_the_lead_only_during_a_rebuild);
	run(host_with_a_bad_state_is_not_erased_unasked);
	return system("rm -r \"$PAXOS_STATE_DIR\"") ? 2 : finish();
}
