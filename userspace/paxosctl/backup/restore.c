// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl backup restore: make this host a node of the group that goes on from a backup.
 *
 * Two hosts that loaded the backup would make two groups. So only the first voter loads it, and the
 * others join that node. Before a host changes anything, it asks what the other hosts run, see
 * probe.c. config/leftover.c clears what a killed run leaves.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "config/leftover.h"
#include "group/group.h"
#include "group/recover.h"
#include "restore.h"

#define CLOCK_SLACK	3600000000ull	/* microseconds by which two good clocks may differ */

/* The backup may be older than the operator's choice, so keep that of "hosts" or of the host. */
static void restore_keep_encrypt(struct restore *r, const struct stored *other)
{
	struct group_spec *spec = &r->b.group.spec;

	if (r->chosen || !other->spec.path.has_encrypt || spec->group.auth != PAXOS_AUTH_KEY)
		return;
	path_set_encrypt(&spec->path, other->spec.path.encrypt);
	r->chosen = true;
}

static int restore_take_hosts(struct restore *r, const char *path)
{
	struct stored *s = &r->b.group, hosts;
	const int rc = file_read(path, &hosts);
	size_t i;

	if (!rc) {
		r->old = *s;
		r->old.spec.group.key = s->spec.group.key ? r->old.spec.key.bytes : NULL;
		memcpy(s->spec.name, hosts.spec.name, sizeof(s->spec.name));
		s->spec.key = hosts.spec.key;
		s->spec.group.auth = hosts.spec.group.auth;
		s->spec.group.key = hosts.spec.group.key ? s->spec.key.bytes : NULL;
		restore_keep_encrypt(r, &hosts);
	}
	for (i = 0; !rc && i < PAXOS_NODE_MAX; i++) {
		s->member[i] = hosts.member[i];
		s->member[i].group = s->spec.name;
	}
	explicit_bzero(&hosts, sizeof(hosts));
	return rc;
}

static int restore_find_bound(struct restore *r)
{
	struct stored own = r->b.group;
	const int rc = stored_choose_node(&own, r->node, NULL) ? : host_bind(&own, r->local);

	r->known = *spec_address(&own.spec);
	r->b.group.spec.path.has_dev = own.spec.path.has_dev;
	memcpy(r->b.group.spec.path.dev, own.spec.path.dev, sizeof(own.spec.path.dev));
	if (own.spec.path.public_address.family)
		r->bound = own.spec.group.local;
	explicit_bzero(&own, sizeof(own));
	return rc;
}

/* @spec has the node's address from the file as its local one. */
void restore_bind(const struct restore *r, struct group_spec *spec)
{
	if (!r->bound.family)
		return;
	spec->path.public_address = spec->group.local;
	spec->group.local = r->bound;
}

/* Describe the group as it begins: with one voter, and the quorums that follow from that. */
static int restore_plan(struct restore *r)
{
	struct stored *s = &r->b.group;
	struct paxosnl_group *g = &s->spec.group;
	const int rc = host_choose(s, &r->node, r->local);
	uint32_t i;

	if (rc) {
		note(r->ctl, "\"paxosctl backup verify\" lists the hosts of a backup; to restore on other hosts, add \"hosts FILE\" with a file from \"paxosctl cluster create\"");
		return rc;
	}
	probe_list(r, &r->old);
	probe_list(r, s);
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
	cluster_journal(r->name, r->journal);
	return restore_find_bound(r);
}

static int restore_check_jump(const struct restore *r)
{
	const uint64_t used = r->b.end.instance + r->b.group.spec.group.window;
	const uint64_t clock = recover_clock();

	if (r->jump && r->jump <= used)
		return fail("invalid jump %" PRIu64 ": expected a number above %" PRIu64, r->jump,
			    used);
	if (r->jump || r->node != r->first ||
	    (recover_clock_is_set(clock) && clock > used && clock + CLOCK_SLACK > r->b.time))
		return EXIT_DONE;
	fail("the clock of this host is wrong or behind the backup: set it, or add \"jump N\" with a number above all instances that the group has used");
	return EXIT_REFUSED;
}

static int restore_check_fold(const struct restore *r)
{
	if (!r->b.fold.done || !r->b.fold.loses || r->lossy)
		return EXIT_DONE;
	fail("nothing is restored, because that may lose data as the warning says: add \"lossy\" on each host to accept that");
	return EXIT_REFUSED;
}

static int restore_refuse_own(const struct restore *r)
{
	fail("this host has a group \"%s\" that may have later values: keep them with \"paxosctl backup save %s FILE stale\", then \"paxosctl cluster leave %s force\" destroys it",
	     r->name, r->name, r->name);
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
	bool runs;
	int rc = stored_read(r->name, &own);

	explicit_bzero(&own.spec.key, sizeof(own.spec.key));
	if (rc)
		return rc;
	if (own.spec.group.id != r->b.group.spec.group.id)
		return restore_refuse_own(r);
	probe_list(r, &own);
	/* A leftover opt-out may be older than the backup. */
	if (own.spec.path.encrypt)
		restore_keep_encrypt(r, &own);
	rc = cluster_find(r->ctl, r->name, &group, &runs);
	if (rc)
		return rc;
	if (!runs && !path_may_exist(own.spec.journal))
		return path_may_exist(r->journal) ? restore_refuse_own(r) : EXIT_DONE;
	rc = stored_start(r->ctl, r->name);
	if (paxosnl_group_get(r->ctl->nl, r->name, &group))
		return restore_refuse_own(r);
	r->repeated = !rc && probe_is_restored(r, r->name, &group);
	/* A node that has taken part in a ballot may be a learner by the operator's will. */
	if (r->repeated && group.promised)
		r->b.group.joining = own.joining;
	if (r->repeated)
		return EXIT_DONE;
	*stopped = !rc && group.state == PAXOS_STATE_CONFIGURED &&
		   (!strcmp(own.spec.journal, r->journal) || !path_may_exist(r->journal));
	/* Old nodes that stayed up after a refusal could be a quorum beside the restored group. */
	rc = *stopped || !runs ? group_remove(r->ctl, r->name, own.spec.journal) : EXIT_DONE;
	return rc ? : *stopped ? EXIT_DONE : restore_refuse_own(r);
}

static int restore_check_host(struct restore *r, bool *stopped)
{
	int rc;

	if (stored_exists(r->name))
		return restore_check_stored(r, stopped);
	rc = cluster_check_name(r->ctl, r->name);
	if (rc || !path_may_exist(r->journal))
		return rc;
	fail("the journal \"%s\" may have later values: move it away", r->journal);
	return EXIT_REFUSED;
}

/* Delete the old configuration. Its key may be newer than the backup, and the last copy. */
static int restore_forget(const struct restore *r)
{
	char mark[PATH_MAX];
	int rc = EXIT_DONE;

	unlink(leftover_path(r->name, LEFTOVER_UNTRIED, mark));
	if (!stored_key_equals(r->name, r->b.group.spec.key.bytes))
		rc = stored_unlink(r->name, STORED_CONF) ? : stored_set_aside(r->name, STORED_KEY);
	return rc ? : stored_remove(r->name);
}

/* @replaces: the journal's name belongs to an empty journal. */
static int restore_journal(struct restore *r, bool replaces)
{
	char draft[PATH_MAX];
	bool made;
	int rc;

	leftover_path(r->name, LEFTOVER_DRAFT, draft);
	rc = journal_provide(draft, r->b.group.spec.group.log_size, &made) ? : restore_unpack(r);
	if (!rc && r->node == r->first)
		rc = backup_load(&r->b, r->node, draft, r->jump);
	if (!rc && replaces)
		unlink(r->journal);
	rc = rc ? : restore_forget(r);
	if (!rc && link(draft, r->journal))
		return fail("cannot make journal \"%s\": %s", r->journal, strerror(errno));
	if (!rc && store_sync(store_root()))
		return fail("cannot flush \"%s\"", store_root());
	return rc;
}

static void restore_note_opt_out(const struct restore *r)
{
	const struct group_spec *spec = &r->b.group.spec;

	if (!r->chosen && spec->group.auth == PAXOS_AUTH_KEY && path_is_plaintext(&spec->path))
		note(r->ctl, "the backup has \"plaintext\", so the traffic is not encrypted: to change that, run \"paxosctl group set %s encrypt on\" on each host",
		     r->name);
}

/* All up to the start of the node. The service must not start an old configuration meanwhile. */
static int restore_prepare(struct restore *r)
{
	const int lock = stored_lock(r->name);
	struct stored *s = &r->b.group;
	bool stopped = false;
	int rc, cleared;

	if (lock < 0)
		return EXIT_USAGE;
	rc = cluster_tidy(r->ctl, r->name) ? : restore_check_host(r, &stopped);
	if (!rc)
		mkdir(store_root(), 0755);
	if (!rc && !r->repeated)
		rc = probe_run(r) ? : restore_journal(r, stopped) ? :
		     stored_choose_node(s, r->node, r->journal);
	if (!rc && !r->repeated) {
		restore_note_opt_out(r);
		restore_bind(r, &s->spec);
		rc = stored_write(s);
	}
	cleared = leftover_clear(r->ctl, r->name);
	if (rc && stopped && stored_exists(r->name) && stored_start(r->ctl, r->name))
		fail("the previous node stays stopped: fix that, and run \"paxosctl service reload\"");
	stored_unlock(lock);
	return rc ? : cleared;
}

static int restore_print(struct restore *r)
{
	struct print *p = &r->ctl->print;
	struct paxosnl_group group;

	if (paxosnl_group_get(r->ctl->nl, r->name, &group))
		return fail_kernel(r->ctl->nl, "group \"%s\"", r->name);
	if (!probe_is_restored(r, r->name, &group)) {
		fail("this host has joined the old group \"%s\", which another host still runs: see \"paxosctl member show %s\"",
		     r->name, r->name);
		return EXIT_REFUSED;
	}
	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", r->name);
	print_number(p, "node", "node", group.node);
	print_string(p, "state", "is", paxosnl_state_name(group.state));
	print_number(p, "instance", ", restored up to instance", r->b.end.instance);
	print_number(p, "voters", ", voters so far", group.voters);
	print_bool(p, "repeated", ", HAD THIS LOG BEFORE AND KEEPS ITS LATER VALUES", r->repeated);
	probe_print_silent(r, p);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static int restore_run(struct restore *r)
{
	struct stored *s = &r->b.group;
	bool promotes;
	int rc;

	backup_warn(&r->b);
	backup_fold(&r->b);
	backup_fold_warn(&r->b);
	rc = restore_plan(r) ? : restore_check_jump(r) ? : ctl_open(r->ctl) ? :
	     restore_check_fold(r) ? : restore_prepare(r);
	/* The stored configuration replaces @s, and may be from a failed "cluster join". */
	promotes = s->joining == r->node;
	rc = rc ? : cluster_install(r->ctl, s);
	if (rc)
		return rc;
	return cluster_await(r->ctl, r->name, promotes, r->timeout) ? :
	       (r->repeated || r->plaintext ? EXIT_DONE : encrypt_adopt(r->ctl, r->name)) ? :
	       stored_update(r->ctl, r->name) ? : restore_print(r);
}

int backup_restore(struct ctl *ctl, int argc, char **argv)
{
	struct restore r = { .ctl = ctl, .timeout = CLUSTER_TIMEOUT };
	char hosts[PATH_MAX] = "";
	struct arg args[] = {
		{ "hosts", ARG_PATH, hosts },
		{ "node", ARG_U32, &r.node, false, 1, PAXOS_NODE_MAX },
		{ "local", ARG_TEXT, &r.local, false, 1, ADDRESS_MAX },
		{ "jump", ARG_U64, &r.jump, false, 1, JUMP_MAX },
		{ "timeout", ARG_MS, &r.timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, &r.force },
		{ "lossy", ARG_FLAG, &r.lossy },
		{ "plaintext", ARG_FLAG, &r.plaintext },
	};
	int rc = args_path(argc, argv, args, ARRAY_SIZE(args));

	if (rc)
		return rc;
	rc = backup_open_named(&r.b, *argv, r.force);
	if (r.plaintext) {
		path_set_encrypt(&r.b.group.spec.path, false);
		r.chosen = true;
	}
	if (!rc && *hosts)
		rc = restore_take_hosts(&r, hosts);
	encrypt_by_default(&r.b.group.spec);
	rc = rc ? : restore_run(&r);
	backup_close(&r.b);
	explicit_bzero(&r.old, sizeof(r.old));
	return rc;
}
