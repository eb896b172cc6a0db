// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl backup restore: make this host a node of the group that goes on from a backup.
 *
 * Two hosts that loaded the backup would make two groups. So only the first voter loads it, and the
 * others join that node. Before a host changes anything, a probe (a volatile learner) finds out
 * what the other hosts run.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "file.h"
#include "group/group.h"
#include "group/recover.h"
#include "util/progress.h"

#define CLOCK_SLACK	3600000000ull	/* microseconds by which two good clocks may differ */
#define ADMIT_MS	(3 * SILENT_MS)
#define SOURCE_MAX	160
#define GO_ON		(-1)		/* not an exit code */

/**
 * struct restore - a run of "backup restore"
 * @ctl: the context
 * @b: the backup; its group becomes the description of the new group
 * @old: the backup's own description of the group if "hosts" replaces it, otherwise empty
 * @name: name of the group
 * @node: this host's node
 * @first: the voter with the lowest id
 * @jump: first new instance, 0 = from the clock
 * @timeout: longest wait for the other hosts in ms
 * @probe: name of the probe; the service ignores it, because it begins with a dot
 * @journal: path of the journal
 * @draft: its name while it is made; it keeps that name too, until the configuration is stored
 * @label: path of a symbolic link whose text says what the draft was made from
 * @source: that text for this run
 * @quiet: when the probe last heard of no running node, in ms since its start
 * @repeated: this host had the restored group before
 */
struct restore {
	struct ctl *ctl;
	struct backup b;
	struct stored old;
	const char *name;
	uint32_t node;
	uint32_t first;
	uint64_t jump;
	uint32_t timeout;
	char probe[PAXOS_NAME_MAX + 1];
	char journal[PATH_MAX];
	char draft[PATH_MAX + 16];
	char label[PATH_MAX + 16];
	char source[SOURCE_MAX];
	uint64_t quiet;
	bool repeated;
};

static int restore_take_hosts(struct restore *r, const char *path)
{
	struct stored *s = &r->b.group, hosts;
	const int rc = stored_read_shared(path, &hosts);
	size_t i;

	if (!rc) {
		r->old = *s;
		r->old.spec.group.key = s->spec.group.key ? r->old.spec.key.bytes : NULL;
		memcpy(s->spec.name, hosts.spec.name, sizeof(s->spec.name));
		s->spec.key = hosts.spec.key;
		s->spec.group.auth = hosts.spec.group.auth;
		s->spec.group.key = hosts.spec.group.key ? s->spec.key.bytes : NULL;
	}
	for (i = 0; !rc && i < PAXOS_NODE_MAX; i++) {
		s->member[i] = hosts.member[i];
		s->member[i].group = s->spec.name;
	}
	explicit_bzero(&hosts, sizeof(hosts));
	return rc;
}

/* Describe the group as it begins: with one voter, and the quorums that follow from that. */
static int restore_plan(struct restore *r)
{
	struct stored *s = &r->b.group;
	struct paxosnl_group *g = &s->spec.group;
	const int rc = host_find_own(s, &r->node);
	uint32_t i;

	if (rc) {
		note(r->ctl, "to restore on other hosts, add \"hosts FILE\" with a file from \"paxosctl cluster create\"");
		return rc;
	}
	s->founded = true;
	s->joining = 0;
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (s->member[i].role != PAXOS_ROLE_VOTER)
			continue;
		r->first = r->first ? : i + 1;
		if (i + 1 == r->first)
			continue;
		s->member[i].role = PAXOS_ROLE_LEARNER;
		if (i + 1 == r->node)
			s->joining = r->node;
	}
	g->quorum_1 = 0;
	g->quorum_2 = 0;
	g->quorum_fast = 0;
	/* Each new voter needs room for a window of no-ops. */
	if (be64toh(r->b.trailer.log_used) > g->log_size / 4 * 3) {
		g->log_size *= 2;
		note(r->ctl, "the log was nearly full, so its log-size rises to %" PRIu64,
		     g->log_size);
	}
	r->name = s->spec.name;
	snprintf(r->probe, sizeof(r->probe), ".restore-%u", g->id);
	cluster_journal(r->name, r->journal);
	snprintf(r->draft, sizeof(r->draft), "%s.restore", r->journal);
	snprintf(r->label, sizeof(r->label), "%s.source", r->journal);
	snprintf(r->source, sizeof(r->source),
		 "hash %016" PRIx64 " time %" PRIu64 " jump %" PRIu64 " node %u first %u",
		 (uint64_t)be64toh(r->b.end.base->hash), r->b.time, r->jump, r->node, r->first);
	return EXIT_DONE;
}

static int restore_check_jump(const struct restore *r)
{
	const uint64_t used = r->b.end.instance + r->b.group.spec.group.window;
	const uint64_t clock = recover_clock();

	if (r->b.end.base->jumps >= PAXOS_WIRE_JUMPS)
		return EXIT_REFUSED;
	if (r->jump && r->jump <= used)
		return fail("invalid jump %" PRIu64 ": expected a number above %" PRIu64, r->jump,
			    used);
	if (r->jump || r->node != r->first ||
	    (recover_clock_is_set(clock) && clock > used && clock + CLOCK_SLACK > r->b.time))
		return EXIT_DONE;
	fail("the clock of this host is wrong or behind the backup: set it, or add \"jump N\" with a number above all instances that the group has used");
	return EXIT_REFUSED;
}

/* Was the group @name recovered from a log that has all of the backup? */
static bool restore_is_done(struct restore *r, const char *name, const struct paxosnl_group *g)
{
	return g->has_identity &&
	       memcmp(g->identity, r->b.end.base->identity, sizeof(g->identity)) &&
	       !base_put(r->ctl->nl, PAXOS_CMD_BASE_CHECK, name, &r->b.end);
}

static int restore_refuse_own(const struct restore *r)
{
	fail("this host has a group \"%s\" that may have later values: \"paxosctl cluster leave %s force\" destroys it",
	     r->name, r->name);
	return EXIT_REFUSED;
}

/*
 * This host has a configuration of the group. It may be replaced if the node has no log. Such a
 * node must stop for the probe; @stopped says that it has.
 */
static int restore_check_stored(struct restore *r, bool *stopped)
{
	struct paxosnl_group group;
	struct stored own;
	int rc = stored_read(r->name, &own);

	explicit_bzero(&own.spec.key, sizeof(own.spec.key));
	if (rc)
		return rc;
	if (own.spec.group.id != r->b.group.spec.group.id)
		return restore_refuse_own(r);
	if (paxosnl_group_get(r->ctl->nl, r->name, &group) && access(own.spec.journal, F_OK))
		return access(r->journal, F_OK) ? EXIT_DONE : restore_refuse_own(r);
	if (stored_start(r->ctl, r->name) || paxosnl_group_get(r->ctl->nl, r->name, &group))
		return restore_refuse_own(r);
	r->repeated = restore_is_done(r, r->name, &group);
	if (r->repeated)
		return EXIT_DONE;
	if (group.state != PAXOS_STATE_CONFIGURED ||
	    (strcmp(own.spec.journal, r->journal) && !access(r->journal, F_OK)))
		return restore_refuse_own(r);
	*stopped = true;
	return group_remove(r->ctl, r->name, *own.spec.journal ? own.spec.journal : NULL);
}

/* Has an interrupted run with the same arguments finished the journal? */
static bool restore_has_journal(const struct restore *r)
{
	char source[SOURCE_MAX] = "";
	struct stat journal, draft;

	return !stat(r->journal, &journal) && !stat(r->draft, &draft) &&
	       journal.st_dev == draft.st_dev && journal.st_ino == draft.st_ino &&
	       readlink(r->label, source, sizeof(source) - 1) > 0 && !strcmp(source, r->source);
}

static void restore_drop_draft(const struct restore *r)
{
	unlink(r->draft);
	unlink(r->label);
}

static int restore_check_host(struct restore *r, bool *stopped)
{
	int rc;

	if (stored_exists(r->name))
		return restore_check_stored(r, stopped);
	rc = cluster_check_name(r->ctl, r->name);
	if (rc || access(r->journal, F_OK) || restore_has_journal(r))
		return rc;
	fail("the journal \"%s\" may have later values, or is from a restore with other arguments: move it away",
	     r->journal);
	return EXIT_REFUSED;
}

static int probe_add(struct restore *r, const struct stored *s, uint32_t node)
{
	struct group_spec spec = s->spec;
	struct paxosnl_member member;
	uint32_t i;
	int rc;

	spec.group.name = r->probe;
	spec.group.node = node;
	spec.group.local = s->member[node - 1].address;
	spec.group.quorum_1 = 0;
	spec.group.quorum_2 = 0;
	spec.group.quorum_fast = 0;
	spec.group.role = PAXOS_ROLE_LEARNER;
	spec.group.store = PAXOS_STORE_VOLATILE;
	spec.group.journal_file = NULL;
	rc = group_create(r->ctl, &spec);
	explicit_bzero(&spec, sizeof(spec));
	for (i = 0; !rc && i < PAXOS_NODE_MAX; i++) {
		member = s->member[i];
		member.group = r->probe;
		member.role = PAXOS_ROLE_LEARNER;
		if (member.node && member.node != node && paxosnl_member_new(r->ctl->nl, &member))
			rc = fail_kernel(r->ctl->nl, "cannot ask node %u", member.node);
	}
	return rc;
}

static int probe_member_cb(const struct paxosnl_member *member, void *started)
{
	if (member->has_heard && member->state != PAXOS_STATE_CONFIGURED)
		*(uint32_t *)started = member->node;
	return 0;
}

/* With @silence, all that are not empty must be silent. Otherwise wait for the restored group. */
static int probe_look(struct restore *r, bool silence, uint64_t waited)
{
	struct paxosnl_group group;
	uint32_t node = 0;

	if (paxosnl_member_dump(r->ctl->nl, r->probe, probe_member_cb, &node) ||
	    paxosnl_group_get(r->ctl->nl, r->probe, &group))
		return fail_kernel(r->ctl->nl, "cannot ask the other hosts");
	if (!silence && restore_is_done(r, r->probe, &group))
		return EXIT_DONE;
	if (!node && group.key_missing)
		node = (uint32_t)__builtin_ctzll(group.key_missing) + 1;
	/* A restored node admits the probe at once. An old one may never do so. */
	if (!node)
		r->quiet = waited;
	if (group.has_identity || (node && (silence || waited - r->quiet > ADMIT_MS))) {
		fail("node %u still has group \"%s\"%s: join it with \"paxosctl cluster join\", recover it there, or destroy it there with \"paxosctl cluster leave %s force\"",
		     node, r->name, group.key_missing ? ", with another key" : "", r->name);
		return EXIT_REFUSED;
	}
	if (silence)
		return waited > SILENT_MS ? EXIT_DONE : GO_ON;
	if (waited < r->timeout)
		return GO_ON;
	fail("node %u has not restored \"%s\": run this command there, and then again here",
	     r->first, r->name);
	return EXIT_UNKNOWN;
}

static int probe_ask(struct restore *r, const struct stored *s, uint32_t node, bool silence)
{
	int rc = probe_add(r, s, node);
	const uint64_t begun = now_ms();

	while (!rc && (rc = probe_look(r, silence, now_ms() - begun)) == GO_ON) {
		progress_show("asking the other hosts", 0, 0, NULL);
		poll(NULL, 0, 100);
		rc = EXIT_DONE;
	}
	paxosnl_group_del(r->ctl->nl, r->probe);
	return rc;
}

/*
 * A node drops datagrams whose id and address do not fit its members. So if "hosts" renumbers the
 * nodes, ask with the backup's ids and key, too. Two kinds of hosts are left out, because an old
 * probe and a new one would take each other for a group with another key: those that the new probe
 * hears anyway, and the first voter, which checks its own host.
 */
static int probe_old(struct restore *r)
{
	const struct paxosnl_member *new = r->b.group.member;
	struct paxosnl_member *old = r->old.member;
	uint32_t node = 0, other, i, count = 0;
	const int rc = host_find_local(&r->old, &node, &other);
	bool stays;

	if (rc || !node)
		return rc;
	stays = address_equal(&old[node - 1].address, &new[r->node - 1].address);
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (!old[i].node || i + 1 == node)
			continue;
		if ((stays && address_equal(&old[i].address, &new[i].address)) ||
		    address_equal(&old[i].address, &new[r->first - 1].address))
			old[i].node = 0;
		else
			count++;
	}
	return count ? probe_ask(r, &r->old, node, true) : EXIT_DONE;
}

static int probe_run(struct restore *r)
{
	const struct paxosnl_member *first = &r->b.group.member[r->first - 1];
	char address[ADDRESS_MAX];

	if (r->node == r->first)
		note(r->ctl, "waiting for any host that still has the group; a host counts as empty if it is unreachable, has stopped the group, or still reads its journal");
	else
		note(r->ctl, "waiting for node %u at %s to restore the group", r->first,
		     address_format(&first->address, address));
	return probe_old(r) ? : probe_ask(r, &r->b.group, r->node, r->node == r->first);
}

/* @replaces: the journal's name belongs to an empty journal. */
static int restore_journal(struct restore *r, bool replaces)
{
	bool made;
	int rc;

	if (!replaces && restore_has_journal(r))
		return EXIT_DONE;
	restore_drop_draft(r);
	rc = journal_provide(r->draft, r->b.group.spec.group.log_size, &made);
	if (!rc && r->node == r->first)
		rc = backup_load(&r->b, r->node, r->draft, r->jump);
	if (!rc && replaces)
		unlink(r->journal);
	rc = rc ? : stored_remove(r->name);
	if (!rc && (symlink(r->source, r->label) || link(r->draft, r->journal)))
		rc = fail("cannot make journal \"%s\": %s", r->journal, strerror(errno));
	if (rc)
		restore_drop_draft(r);
	else if (store_sync(store_root()))
		rc = fail("cannot flush \"%s\"", store_root());
	return rc;
}

/* All up to the start of the node. The service must not start an old configuration meanwhile. */
static int restore_prepare(struct restore *r)
{
	const int lock = stored_lock(r->name);
	bool stopped = false;
	int rc;

	if (lock < 0)
		return EXIT_USAGE;
	/* An interrupted run may have left its probe. */
	paxosnl_group_del(r->ctl->nl, r->probe);
	rc = restore_check_host(r, &stopped);
	if (!rc && !r->repeated)
		rc = probe_run(r) ? : restore_journal(r, stopped);
	if (rc && stopped && stored_exists(r->name))
		stored_start(r->ctl, r->name);
	stored_unlock(lock);
	return rc;
}

static int restore_print(struct restore *r)
{
	struct print *p = &r->ctl->print;
	struct paxosnl_group group;

	if (paxosnl_group_get(r->ctl->nl, r->name, &group))
		return fail_kernel(r->ctl->nl, "group \"%s\"", r->name);
	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", r->name);
	print_number(p, "node", "node", group.node);
	print_string(p, "state", "is", paxosnl_state_name(group.state));
	print_number(p, "instance", ", restored up to instance", r->b.end.instance);
	print_number(p, "voters", ", voters so far", group.voters);
	print_bool(p, "repeated", ", HAD THIS LOG BEFORE AND KEEPS ITS LATER VALUES", r->repeated);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static int restore_run(struct restore *r)
{
	struct stored *s = &r->b.group;
	int rc;

	backup_warn(&r->b);
	rc = restore_plan(r) ? : restore_check_jump(r) ? : ctl_open(r->ctl) ? :
	     restore_prepare(r) ? : cluster_install(r->ctl, s);
	if (rc)
		return rc;
	restore_drop_draft(r);
	return cluster_await(r->ctl, r->name, s->joining == r->node, r->timeout) ? :
	       stored_update(r->ctl, r->name) ? : restore_print(r);
}

int backup_restore(struct ctl *ctl, int argc, char **argv)
{
	struct restore r = { .ctl = ctl, .timeout = CLUSTER_TIMEOUT };
	char hosts[PATH_MAX] = "";
	struct arg args[] = {
		{ "hosts", ARG_PATH, hosts },
		{ "jump", ARG_U64, &r.jump, false, 1, JUMP_MAX },
		{ "timeout", ARG_MS, &r.timeout, false, 1, UINT32_MAX },
	};
	int rc = args_path(argc, argv, args, ARRAY_SIZE(args));

	if (rc)
		return rc;
	rc = backup_open(&r.b, *argv, *argv);
	if (!rc && *hosts)
		rc = restore_take_hosts(&r, hosts);
	rc = rc ? : restore_run(&r);
	backup_close(&r.b);
	explicit_bzero(&r.old, sizeof(r.old));
	return rc;
}
