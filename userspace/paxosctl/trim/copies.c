// SPDX-License-Identifier: GPL-2.0
/*
 * Finds out whether the other hosts have what one node has: its log, and a state of the application
 * from which their logs go on, and its kept values. A host that does not answer has nothing.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>
#include <unistd.h>

#include "policy/heirs.h"
#include "trim.h"

#define AGAIN_MS	500	/* between two surveys */

enum purpose {
	FOR_REMOVAL,	/* the node keeps its files, so a doubt does not stop the command */
	FOR_DELETION,	/* the node loses its log; the members may run no helpers */
	FOR_ERASURE,	/* it loses its log and its snapshots */
};

/**
 * struct copies - a survey of the group without one node
 * @st: this node
 * @purpose: what becomes of the node
 * @node: the node, which may be this one
 * @own: what it has
 * @began: start of the command, see now_ms()
 * @heirs: what the other hosts have, and must have
 */
struct copies {
	struct store st;
	enum purpose purpose;
	uint32_t node;
	struct holdings own;
	uint64_t began;
	struct heirs heirs;
};

/* Like ask_holdings(), for this node if @member is NULL. Waits until a position is proven. */
static int ask_proof(struct store *st, const struct paxosnl_member *member, struct holdings *h)
{
	int rc;

	for (;;) {
		rc = member ? ask_one(st, member, HOLDINGS_PROVEN, h) :
			      holdings_read(st, HOLDINGS_PROVEN, h);
		if (rc || !h->durable || stop_asked())
			return rc;
		if (h->down)
			break;
		poll(NULL, 0, DEMAND_PAUSE);
	}
	fail("warning: node %u does not count: " SERVICE_IS_DOWN,
	     member ? member->node : st->group.node, h->service);
	return 0;
}

/* Without a helper's answer, a HELLO tells of the log. An old one may be of a deleted node. */
static bool copies_ask(struct copies *c, const struct paxosnl_member *member, struct holdings *h)
{
	const bool silent = member_is_silent(member);
	const bool proves = c->heirs.has_state && heirs_lack(&c->heirs) != LACKS_QUORUM;
	const int error = silent && c->purpose != FOR_ERASURE ? -ENOTCONN :
			  proves ? ask_proof(&c->st, member, h) : ask_holdings(&c->st, member, h);

	if (!error)
		return true;
	*h = (struct holdings){ .trim = member->trim, .prefix = member->prefix };
	if (silent)
		return false;
	h->skipped = c->purpose == FOR_ERASURE;
	return c->purpose == FOR_REMOVAL || member->heard < now_ms() - c->began;
}

static enum lack copies_survey(struct copies *c)
{
	struct heirs *heirs = &c->heirs;
	struct holdings *self = &heirs->has[c->st.group.node - 1];
	struct survey sv;
	uint64_t members;
	uint32_t i;

	heirs->trim = c->own.trim;
	heirs->answered = 0;
	if (c->node != c->st.group.node &&
	    !(heirs->has_state ? ask_proof(&c->st, NULL, self) :
				 holdings_read(&c->st, HOLDINGS_VERIFIED, self)))
		heirs->answered = nodes_only(c->st.group.node);
	survey_begin(&sv, &c->st);
	heirs->voters.nodes = sv.voters;
	members = sv.listed & ~sv.leaving & ~(1ull << (c->node - 1));
	/* A removal makes the others learn the end of the node's log. */
	if (c->purpose == FOR_REMOVAL) {
		heirs->end = heirs->answered ? self->prefix : 0;
		for_each_index(i, members & sv.up)
			heirs->end = MAX(heirs->end, sv.member[i].prefix);
	} else {
		members &= ~sv.failed & ~sv.hanging;
	}
	/* Ask one at a time, because a proof makes the member save its state. */
	heirs->unasked = members;
	for_each_index(i, members) {
		if (!heirs_lack(heirs))
			break;
		if (copies_ask(c, &sv.member[i], &heirs->has[i]))
			heirs->answered |= 1ull << i;
		heirs->unasked &= ~(1ull << i);
	}
	return heirs_lack(heirs);
}

/* Take the state of @source, if that is not NULL and the others lack one. */
static enum lack copies_await(struct ctl *ctl, struct copies *c,
			      const struct paxosnl_member *source)
{
	const uint64_t end = c->began + SILENT_MS;
	bool copied = false;
	enum lack lack;

	while ((lack = copies_survey(c))) {
		if (lack == LACKS_STATE && source && !copied &&
		    !transfer_copy_state(&c->st, source, 0, UINT64_MAX)) {
			note(ctl, "this host has taken the state of the application from node %u, and trims nothing beyond it until an application saves again",
			     source->node);
			copied = true;
			continue;
		}
		if (now_ms() >= end || (lack == LACKS_LOG && c->purpose == FOR_REMOVAL))
			break;
		poll(NULL, 0, AGAIN_MS);
	}
	return lack;
}

static int copies_begin(struct ctl *ctl, struct copies *c, const char *name)
{
	if (store_init(&c->st, ctl->nl, name))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	c->began = now_ms();
	c->node = c->node ? : c->st.group.node;
	c->heirs.end = c->st.group.prefix;
	c->own = (struct holdings){ .trim = c->st.group.trim, .prefix = c->st.group.prefix };
	return EXIT_DONE;
}

/* A file that this node cannot judge may have a state, of this log or of another. */
static int copies_read_own(struct copies *c)
{
	struct trim_view v;

	store_view(&c->st, &v, NULL);
	c->heirs.has_state = v.damaged || trim_has_state(&v) || store_keeps_rejected(&c->st) ||
			     store_quarantine(&c->st).state;
	if (v.file == FILE_ABSENT ? store_is_empty(&c->st) :
				    v.file != FILE_UNREADABLE && c->st.group.has_identity)
		return EXIT_DONE;
	fail("\"%s/snapshot\" may be the last state of an application, and cannot be compared with the members': move it away, or add \"force\"",
	     c->st.dir);
	return EXIT_REFUSED;
}

/* This node may have voted for values that, without it, only one host has. */
static void copies_need_quorum(struct copies *c)
{
	const struct paxosnl_group *g = &c->st.group;

	c->heirs.voters.quorum_1 = g->quorum_1;
	c->heirs.voters.quorum_2 = g->quorum_2;
	c->heirs.removal = group_last_before_voters(g);
	c->heirs.window = g->window;
}

/* Refuse if only the node has some kept values. The others may just be fetching them. */
static int copies_allow_values(struct copies *c)
{
	uint64_t sole = stocks_survey_sole(&c->st, c->node, false);
	const uint64_t end = now_ms() + SILENT_MS;

	while (sole && (sole = stocks_survey_sole(&c->st, c->node, true)) && now_ms() < end)
		poll(NULL, 0, AGAIN_MS);
	if (!sole)
		return EXIT_DONE;
	fail("node %u may have the last copy of the values of \"%s\" from instance %" PRIu64
	     " on, because no other member answers that it has them: start the members and their services, or give the values up with \"paxosctl log trim\" there, or run \"paxosctl backup save\" there and add \"force\"",
	     c->node, c->st.name, sole);
	return EXIT_REFUSED;
}

/* No member is known to have the segments of other logs, so they must outlast the node's files. */
static int copies_keep_foreign(struct ctl *ctl, struct store *st)
{
	struct segments all __attribute__((cleanup(segments_close))) = { .st = NULL };
	char path[PATH_MAX];
	int rc;

	if (access(store_path(st, SEGMENT_LOCK, path), F_OK))
		return EXIT_DONE;
	rc = segments_open(&all, st);
	/* A node that has not joined can judge no segment, so all of them stay. */
	if (!rc || rc == -ENODATA)
		rc = segments_lock(&all) ? : segments_set_foreign_aside(&all);
	return rc ? fail_kernel(ctl->nl, "group \"%s\"", st->name) : EXIT_DONE;
}

static int copies_allow_log(struct ctl *ctl, struct copies *c)
{
	const char *name = c->st.name;

	if (!c->heirs.end && !c->heirs.has_state)
		return EXIT_DONE;
	if (c->purpose == FOR_ERASURE)
		copies_need_quorum(c);
	switch (copies_await(ctl, c, NULL)) {
	case LACKS_NOTHING:
		return EXIT_DONE;
	case LACKS_LOG:
		fail("this host may have the last copy of the log of \"%s\", because no member answers that it has it: start one, or run \"paxosctl backup save %s FILE stale\" and add \"force\"",
		     name, name);
		break;
	case LACKS_QUORUM:
		fail("group \"%s\" may still need this host's copy, because no quorum of the voters answers that it has the log up to the removal: see \"paxosctl cluster status\" on a voter and repeat this, or add \"force\"",
		     name);
		break;
	case LACKS_START:
		fail("this host may have the last copy of the oldest entries of \"%s\", because the members' logs begin later: run \"paxosctl backup save %s FILE stale\" and add \"force\"",
		     name, name);
		break;
	default:
		fail("this host may have the last state of the application of \"%s\", because no member's service answers that it has one: copy \"%s/snapshot\" to a member for \"paxosctl snapshot install %s file PATH\", or run \"paxosctl backup save %s FILE stale\" and add \"force\"",
		     name, c->st.dir, name, name);
	}
	return EXIT_REFUSED;
}

/*
 * Refuse if only this node may have its log or its kept values. With @snapshots, also if only it
 * may have a state.
 */
int copies_allow_deletion(struct ctl *ctl, const char *name, bool snapshots)
{
	struct copies c = { .purpose = snapshots ? FOR_ERASURE : FOR_DELETION };

	return copies_begin(ctl, &c, name) ? : (snapshots ? copies_read_own(&c) : EXIT_DONE) ? :
	       copies_allow_log(ctl, &c) ? : copies_allow_values(&c) ? :
	       snapshots ? copies_keep_foreign(ctl, &c.st) : EXIT_DONE;
}

/* Returns false if it is not known what the node has. */
static bool copies_read_node(struct ctl *ctl, struct copies *c, struct paxosnl_member *member)
{
	if (c->node == c->st.group.node)
		return !holdings_read(&c->st, HOLDINGS_VERIFIED, &c->own);
	if (paxosnl_member_get(ctl->nl, c->st.name, c->node, member) || member_is_silent(member) ||
	    member->stranger || member->state == PAXOS_STATE_CONFIGURED)
		return false;
	if (!ask_holdings(&c->st, member, &c->own))
		return true;
	if (c->st.group.trim_policy > PAXOS_TRIM_MANUAL)
		note(ctl, "the helper of node %u does not answer, so it is not known whether only that node has the state of an application",
		     c->node);
	return false;
}

/* No member can fetch anything from a removed node. So take its state first, or refuse. */
int copies_allow_removal(struct ctl *ctl, const char *name, uint32_t node)
{
	struct copies c = { .purpose = FOR_REMOVAL, .node = node };
	struct paxosnl_member member = { .node = 0 };
	const int rc = copies_begin(ctl, &c, name);
	enum lack lack;

	if (rc || !c.st.group.has_identity || !copies_read_node(ctl, &c, &member))
		return rc;
	c.heirs.has_state = c.own.state;
	lack = copies_await(ctl, &c, member.node ? &member : NULL);
	/* The kernel refuses the change if too few voters are up. */
	if (lack == LACKS_NOTHING || lack == LACKS_LOG)
		return copies_allow_values(&c);
	if (lack == LACKS_START)
		fail("only node %u has the oldest entries of \"%s\": wait for the others' next trim, or run \"paxosctl backup save\" there and add \"force\"",
		     node, name);
	else if (member.node)
		fail("only node %u has the state of the application of \"%s\", and this host cannot take it, or has trimmed beyond it: start the application there and repeat this, or add \"force\"",
		     node, name);
	else
		fail("only this host may have the state of the application of \"%s\": run the command on another voter, which takes the state, or add \"force\"",
		     name);
	return EXIT_REFUSED;
}

/*
 * After a recovery the members belong to another group, and the operator deletes it. So take the
 * state now, and name what only they keep.
 */
static void copies_collect(struct ctl *ctl, const char *name)
{
	struct copies c = { .purpose = FOR_REMOVAL };
	uint32_t keeper = 0, i;
	struct holdings h;
	struct survey sv;
	uint64_t up;

	if (store_init(&c.st, ctl->nl, name) || !c.st.group.has_identity ||
	    survey_begin(&sv, &c.st))
		return;
	up = sv.up & ~sv.leaving;
	if (!up || ask_proof(&c.st, NULL, &c.own) || c.own.state < c.st.group.trim)
		c.own.state = 0;
	for_each_index(i, up) {
		if (c.own.state || ask_holdings(&c.st, &sv.member[i], &h) || !h.state)
			continue;
		keeper = sv.member[i].node;
		if (h.state <= c.st.group.prefix &&
		    !transfer_copy_state(&c.st, &sv.member[i], 0, c.st.group.prefix))
			c.own.state = h.state;
	}
	if (keeper && !c.own.state)
		fail("warning: this node lacks the state of the application, and cannot take that of node %u: run \"paxosctl backup save %s FILE stale\" there before you delete the old group",
		     keeper, name);
	keeper = snapshot_kept_elsewhere(&c.st);
	if (keeper)
		fail("warning: this node lacks the oldest entries of node %u: run \"paxosctl backup save %s FILE stale\" there before you delete the old group",
		     keeper, name);
}

/* After a recovery, no voter has the values that this node lacks, so it would bury them. */
static void copies_collect_values(struct ctl *ctl, const char *name)
{
	struct refill_job job = { .buries = false };
	struct store st;

	if (store_init(&st, ctl->nl, name) || st.group.trim_policy != PAXOS_TRIM_AUTO ||
	    !st.group.has_identity || stock_last_kept(&st, 0, &job.needed) || !job.needed)
		return;
	refill_run(&st, &job);
	if (!job.is_whole)
		fail("warning: this node lacks kept values, and cannot take them from a member%s%s: run \"paxosctl backup save %s FILE stale\" on the other hosts before you delete the old group",
		     *job.error ? ": " : "", job.error, name);
}

/* The policy may have changed since the trim, and a file that cannot be read proves no state. */
static bool copies_are_passed(struct ctl *ctl, const char *name)
{
	struct trim_view v;
	struct store st;

	if (store_init(&st, ctl->nl, name))
		return false;
	store_view(&st, &v, NULL);
	return trim_is_passed(&v) || (store_has_position(&st) && v.mark != MARK_ABSENT &&
				      v.instance < v.trim);
}

/* The group is down, so only the certain loss of the application's state may stop the command. */
int copies_allow_recovery(struct ctl *ctl, const char *name, bool force)
{
	const uint64_t end = now_ms() + SILENT_MS;

	/* The kernel may agree in spite of a leader, whose quorum may just be going. */
	while (leader_of(ctl, name) && copies_are_passed(ctl, name) && now_ms() < end)
		poll(NULL, 0, AGAIN_MS);
	if (!leader_of(ctl, name)) {
		copies_collect(ctl, name);
		copies_collect_values(ctl, name);
	} else if (!force && copies_are_passed(ctl, name)) {
		fail("cannot recover group \"%s\": it has a leader, and can go on", name);
		return EXIT_REFUSED;
	}
	if (force || !copies_are_passed(ctl, name))
		return EXIT_DONE;
	fail("this node has trimmed the log of \"%s\" past the state of its application, and no member gives it a state: run the command on a host that has one, or start such a host and its application and repeat it here, or restore a backup; \"force\" goes on without the state",
	     name);
	return EXIT_REFUSED;
}
