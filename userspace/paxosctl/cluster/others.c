// SPDX-License-Identifier: GPL-2.0
/*
 * Asks the other hosts before this node gives up its journal.
 *
 * The members answer only a node that has the group's identity. Without a usable journal, a
 * volatile probe gets that identity, and asks in the node's place.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "cluster.h"
#include "config/leftover.h"
#include "group/group.h"
#include "netlink/nl.h"
#include "peer/ask.h"
#include "util/progress.h"

#define PATIENCE_MS	10000	/* for an election, and for the members to see a host stop */
#define AGAIN_MS	500
#define ANSWER_S	5	/* a member waits 3 s for its own check */

#define LOST_MAJORITY \
	"follow \"Recover from a lost majority\" or \"Restore a backup\" in the manual"

static int refuse_winner(const char *name, const struct others *o, struct objection objection)
{
	if (objection.doubt == DOUBT_SILENT)
		fail("the winner, node %u, does not answer: start the group and the service there",
		     o->winner);
	else if (objection.doubt == DOUBT_RIVAL)
		fail("node %u runs with another log than the winner: run \"paxosctl group stop %s\" on each losing host first",
		     objection.node, name);
	else
		fail("the voters that work with the log of node %u are no quorum: start those that are down, or stop the group on all other hosts, and run \"paxosctl group recover %s\" on the winner",
		     o->winner, name);
	return EXIT_REFUSED;
}

static int refuse(const char *name, const struct others *o, struct objection objection)
{
	static const char * const faults[] = {
		[DOUBT_SILENT] = "does not answer",
		[DOUBT_UNFIT] = "does not vote with an intact journal",
		[DOUBT_LEADERLESS] = "has no leader",
		[DOUBT_CHANGING] = "waits for a change of the voters",
		[DOUBT_RIVAL] = "has another log than the other hosts",
	};
	char key[PATH_MAX];

	if (objection.doubt == DOUBT_SILENT && o->other_key & nodes_only(objection.node)) {
		fail("node %u has another key than this host: copy \"%s\" from a host that works, and repeat this",
		     objection.node, stored_path(name, STORED_KEY, key));
		return EXIT_REFUSED;
	}
	if (o->need == NEED_WINNER)
		return refuse_winner(name, o, objection);
	if (objection.doubt == DOUBT_MARKED)
		fail("node %u reports that the logs have diverged, so a new journal could choose a history by accident: follow \"Diverged logs\" in the manual",
		     objection.node);
	else if (objection.doubt == DOUBT_TOO_FEW)
		fail("the other voters of \"%s\" are no quorum without this node, so it gets no new journal: bring the old one back, or "
		     LOST_MAJORITY,
		     name);
	else if (o->need != NEED_ALL)
		fail("the other voters of \"%s\" are not known to be a working quorum, because node %u %s: fix that first; if this host's device only has a new name, give that with \"journal PATH\"; only \"journal PATH replace force\" skips this check; if most journals are lost for good, "
		     LOST_MAJORITY,
		     name, objection.node, faults[objection.doubt]);
	else
		fail("node %u %s, so this journal is kept: see \"paxosctl group health %s\" there, and fix that first; if a quorum works without both nodes, \"journal PATH replace\" switches to a new journal anyway",
		     objection.node, faults[objection.doubt], name);
	return EXIT_REFUSED;
}

/* Get a check that the member has made @since that time. Returns 0 or a negative errno. */
static int ask_status(struct store *st, const struct paxosnl_member *member, uint64_t since,
		      struct status *s)
{
	struct transfer t = { tcp_connect(st->nl, st->name, &member->address, ANSWER_S) };
	int rc;

	if (t.fd < 0)
		return t.fd;
	/* The first answer is the last check, and the second is a new one. */
	rc = status_ask(&t, st) ? : status_receive(&t, member->node, s) ? :
	     status_receive(&t, member->node, s);
	close(t.fd);
	return rc ? : s->age > now_ms() - since ? -ETIME : 0;
}

static void ask_member(struct store *st, uint32_t node, uint64_t since, struct others *o)
{
	struct paxosnl_member member;
	struct status s;

	if (paxosnl_member_get(st->nl, st->name, node, &member) || member_is_silent(&member))
		return;
	if (member.stranger) {
		o->rivals |= nodes_only(node);
		return;
	}
	/* A group that has lost its quorum gives a probe no identity. */
	if (!st->group.has_identity) {
		o->answered |= nodes_only(node);
		o->leaderless |= nodes_only(node);
		return;
	}
	if (ask_status(st, &member, since, &s) ||
	    paxosnl_member_get(st->nl, st->name, node, &member))
		return;
	others_add_hello(o, &member, st->nl->member_has_journal);
	others_add_status(o, node, &s);
}

/* @group is the node's group in the kernel, or that of the probe. */
static int await_consent(struct ctl *ctl, const char *name, const char *group,
			 const struct others *asked)
{
	const uint64_t end = now_ms() + PATIENCE_MS;
	struct objection objection;
	uint64_t since = 0;
	struct others o;
	struct store st;
	uint32_t i;

	for (;;) {
		progress_show("asking the other hosts", 0, 0, NULL);
		if (store_init(&st, ctl->nl, group))
			return fail_kernel(ctl->nl, "cannot ask the other hosts");
		o = *asked;
		o.other_key = st.group.has_identity ? 0 : st.group.key_missing;
		/* The members give a probe the identity when they have heard it. */
		if (!since && st.group.has_identity)
			since = now_ms();
		for_each_index(i, o.voters | nodes_only(o.winner))
			ask_member(&st, i + 1, since, &o);
		objection = verdict_others(&o);
		if (!objection.doubt || objection.doubt == DOUBT_MARKED || now_ms() >= end)
			break;
		poll(NULL, 0, AGAIN_MS);
	}
	progress_end();
	return objection.doubt ? refuse(name, &o, objection) : EXIT_DONE;
}

/*
 * A member with release 0.8 that has heard the probe takes this node's state for lost until it runs
 * again, and may advise a recovery. So first ask, without a probe, who runs.
 */
static int check_presence(const struct stored *s, struct others o)
{
	enum presence answer[PAXOS_NODE_MAX];
	struct objection objection;
	uint32_t i;

	ask_presence(s->spec.group.id, &s->spec.path, s->member, answer);
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (s->member[i].node && answer[i] != PRESENCE_SILENT)
			o.answered |= 1ull << i;
		if (answer[i] == PRESENCE_NONE)
			o.unfit |= 1ull << i;
	}
	objection = verdict_others(&o);
	if (o.unfit & nodes_only(o.winner))
		objection.doubt = DOUBT_SILENT;
	return objection.doubt ? refuse(s->spec.name, &o, objection) : EXIT_DONE;
}

/*
 * That a member blames no voter counts as proof, see verdict.c. But a member does not hear probes,
 * so it blames this host, or another one that asks at the same time, only for its silence.
 */
static void await_silence(void)
{
	const uint64_t end = now_ms() + SILENT_MS;

	while (now_ms() <= end) {
		progress_show("asking the other hosts", 0, 0, NULL);
		poll(NULL, 0, AGAIN_MS);
	}
}

static int ask_by_probe(struct ctl *ctl, const struct stored *s, const struct others *o)
{
	struct group_spec spec = s->spec;
	struct leftover_probe probe;
	int rc = leftover_begin_probe(&probe, s->spec.name) ? :
		 leftover_add_probe(ctl, &probe, &spec, s->member);

	explicit_bzero(&spec, sizeof(spec));
	if (!rc) {
		await_silence();
		rc = await_consent(ctl, s->spec.name, probe.name, o);
	}
	leftover_end_probe(&probe);
	return rc;
}

/* Let health go on reporting why the journal was refused. */
static void restart_quietly(struct ctl *ctl, const char *name)
{
	fail_quietly(true);
	/* This start is expected to fail. */
	(void)stored_start(ctl, name);
	fail_quietly(false);
}

int others_allow(struct ctl *ctl, const struct stored *s, enum requirement need, uint32_t winner)
{
	const struct others o = others_of(s, need, winner);
	const char *name = s->spec.name;
	struct paxosnl_group group;
	bool runs;
	int rc = cluster_find(ctl, name, &group, &runs);

	if (rc)
		return rc;
	if (runs && group.has_identity && group.journal_size)
		return await_consent(ctl, name, name, &o);
	/* A node without an identity has nothing in its memory. */
	rc = check_presence(s, o) ? : runs ? group_remove(ctl, name, NULL) : EXIT_DONE;
	if (rc)
		return rc;
	rc = ask_by_probe(ctl, s, &o);
	if (rc && runs)
		restart_quietly(ctl, name);
	return rc;
}

int others_allow_empty(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	const bool invited = r->learners & nodes_only(s->spec.group.node);

	if (r->force || !s->founded)
		return EXIT_DONE;
	return others_allow(ctl, s, invited ? NEED_ANY_QUORUM : NEED_QUORUM, 0);
}

/**
 * struct before - this host before the other hosts are asked
 * @ctl: the context
 * @s: its configuration
 * @made: the new journal's file, NULL = the command has made none
 * @runs: its node is in the kernel
 */
struct before {
	struct ctl *ctl;
	const struct stored *s;
	const char *made;
	bool runs;
};

/* The socket of the killed command may have unread answers. */
static int put_back(const void *data)
{
	const struct before *b = data;
	const struct group_spec *spec = &b->s->spec;
	struct paxosnl_group group;

	if (b->made)
		unlink(b->made);
	if (!b->runs || paxosnl_open(&b->ctl->nl) ||
	    !paxosnl_group_get(b->ctl->nl, spec->name, &group))
		return EXIT_DONE;
	fail_quietly(true);
	return journal_wait_closed(b->ctl->nl, spec->name, spec->journal) ? :
	       stored_start(b->ctl, spec->name);
}

int others_ask(struct ctl *ctl, struct stored *s, const struct replacement *r, const char *made,
	       int (*ask)(struct ctl *ctl, struct stored *s, const struct replacement *r))
{
	struct before before = { ctl, s, made };
	struct leftover_guard guard;
	struct paxosnl_group group;
	int rc = cluster_find(ctl, s->spec.name, &group, &before.runs);

	if (!rc) {
		rc = leftover_begin_guard(&guard, put_back, &before) ? : ask(ctl, s, r);
		leftover_end_guard(&guard, false);
	}
	if (rc && made)
		unlink(made);
	return rc;
}
