// SPDX-License-Identifier: GPL-2.0
/*
 * Turns a backup into the journal and the snapshot of a node that is the only voter of a new group.
 *
 * Until its recovery, that node has the old identity, which it would pass on to the new hosts. So
 * it runs in a network namespace of its own, where no host, service or application sees it. If the
 * command is killed, the namespace takes the node with it.
 */
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "file.h"
#include "group/group.h"
#include "group/recover.h"
#include "util/progress.h"

#define LOAD_TRIES	10000	/* each takes 1 ms, in which the kernel allocates memory */

struct load {
	struct ctl ctl;
	struct backup *b;
	const char *name;
	uint64_t entries;
};

static int load_fail(struct load *l)
{
	return fail_kernel(l->ctl.nl, "cannot restore \"%s\"", l->name);
}

static int load_loopback(void)
{
	struct ifreq request = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	const int rc = fd < 0 || ioctl(fd, SIOCSIFFLAGS, &request) ?
		       fail("cannot start a loopback device: %s", strerror(errno)) : EXIT_DONE;

	if (fd >= 0)
		close(fd);
	return rc;
}

/* Only the handle stays in the new namespace. */
static int load_open(struct load *l)
{
	const int home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	int rc;

	if (home < 0 || unshare(CLONE_NEWNET)) {
		rc = fail("cannot make a network namespace for the restore: %s", strerror(errno));
	} else {
		rc = load_loopback() ? : ctl_open(&l->ctl);
		if (setns(home, CLONE_NEWNET))
			rc = fail("cannot return to the network namespace: %s", strerror(errno));
	}
	if (home >= 0)
		close(home);
	return rc;
}

static int load_add(struct load *l, uint32_t node, const char *journal)
{
	const struct paxosnl_group *saved = &l->b->group.spec.group;
	struct group_spec spec = {
		.group = {
			.name = l->name, .id = saved->id, .node = node, .role = PAXOS_ROLE_VOTER,
			.auth = PAXOS_AUTH_NONE, .store = PAXOS_STORE_JOURNAL,
			.journal_file = journal, .log_size = saved->log_size,
			.window = saved->window, .window_bytes = saved->window_bytes,
		},
		.path.size = sizeof(spec.path),
	};

	address_parse("127.0.0.1", &spec.group.local);
	return group_create(&l->ctl, &spec);
}

static bool load_again(int error, int *tries)
{
	return error == -EAGAIN && ++*tries < LOAD_TRIES && poll(NULL, 0, 1) <= 0;
}

static int load_base(struct load *l, uint8_t command, const struct snapshot *s)
{
	int error, tries = 0;

	do
		error = s->base ? base_put(l->ctl.nl, command, l->name, s) : 0;
	while (load_again(error, &tries));
	return error ? load_fail(l) : EXIT_DONE;
}

static int load_entry_cb(const struct paxosnl_entry *saved, void *data)
{
	struct paxosnl_entry entry = *saved;
	struct load *l = data;
	int error, tries = 0;

	progress_show("restoring the log", l->entries++, l->b->entries, "entries");
	if (saved->instance <= l->b->start.instance)
		return EXIT_DONE;
	entry.instance = backup_fold_number(l->b, saved->instance);
	do
		error = base_put_entry(l->ctl.nl, l->name, &entry);
	while (load_again(error, &tries));
	return error ? load_fail(l) : EXIT_DONE;
}

/* The node has no members, so it waits only for its disk. */
static int load_recover(struct load *l, uint64_t jump)
{
	struct paxosnl_group group;
	uint64_t instance[2];
	int error;

	do
		error = recover_ask(l->ctl.nl, l->name, jump ? : recover_clock(), instance);
	while (error == -EAGAIN);
	return error ? load_fail(l) : group_wait(&l->ctl, l->name, PAXOS_STATE_STARTING, &group);
}

/* Give the snapshot the identity and the jumps of the new log. Its own hash is still checked. */
static int load_rebase(struct load *l, struct snapshot *s)
{
	struct snapshot_trailer *trailer = (void *)(s->index + s->index_length - sizeof(*trailer));
	const uint64_t hash = trailer->base.hash;
	const int error = base_get(l->ctl.nl, l->name, s->instance, &trailer->base);

	trailer->base.hash = hash;
	crypto_generichash(trailer->checksum, SNAPSHOT_SUM, s->index,
			   s->index_length - SNAPSHOT_SUM, NULL, 0);
	return error;
}

/*
 * The directory may have a snapshot of the old group. After the recovery, the store sets it aside
 * if it is later than the backup, and keeps it otherwise.
 */
static int load_snapshots(struct load *l)
{
	struct paxosnl_sessions *table = NULL;
	struct backup *b = l->b;
	struct store st;
	int error = store_init(&st, l->ctl.nl, l->name);

	progress_show("restoring the snapshot", 0, 0, NULL);
	if (!error && b->snapshot.base && b->fold.done)
		error = load_rebase(l, &b->snapshot);
	if (!error && b->snapshot.base)
		error = store_import(&st, &b->snapshot);
	if (error && error != -EEXIST)
		return load_fail(l);
	/* Otherwise the helper could trim what the application needs before that has started. */
	if (b->flags & BACKUP_APPLICATION)
		store_announce_application(&st);
	if (!b->sessions.base)
		return EXIT_DONE;
	error = paxosnl_sessions_open(&table, 1) ? : snapshot_read_sessions(&b->sessions, table);
	/* The kernel refuses a table from outside the restored log, which no reader needs. */
	if (!error && store_save_sessions(&st, table) && !paxosnl_refused(st.nl))
		fail("warning: %s, so readers will begin after the snapshot", paxosnl_error(st.nl));
	paxosnl_sessions_close(table);
	return error ? fail("cannot read \"%s\": %s", b->path, strerror(-error)) : EXIT_DONE;
}

static int load_all(struct load *l, uint64_t jump)
{
	struct paxosnl_group group;
	struct backup *b = l->b;

	return group_wait(&l->ctl, l->name, PAXOS_STATE_READING, &group) ? :
	       load_base(l, PAXOS_CMD_BASE_ADOPT, &b->end) ? :
	       load_base(l, PAXOS_CMD_BASE_SET, &b->start) ? :
	       backup_each(b, load_entry_cb, l) ? :
	       load_base(l, PAXOS_CMD_BASE_CHECK, &b->end) ? :
	       load_recover(l, jump) ? : load_snapshots(l);
}

/* @journal is new. The new instances begin at @jump, 0 = at the clock. Returns an exit code. */
int backup_load(struct backup *b, uint32_t node, const char *journal, uint64_t jump)
{
	struct load l = { .b = b, .name = b->group.spec.name };
	int rc = load_open(&l) ? : load_add(&l, node, journal), removed;

	if (!rc) {
		rc = load_all(&l, jump);
		removed = group_remove(&l.ctl, l.name, journal);
		rc = rc ? : removed;
	}
	paxosnl_close(l.ctl.nl);
	return rc;
}
