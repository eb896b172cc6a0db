// SPDX-License-Identifier: GPL-2.0
/*
 * Before a node takes a snapshot of a member, the two compare their running hashes at the node's
 * decided prefix, and both tell their kernels the result. P21d
 */
#include <endian.h>
#include <errno.h>
#include <unistd.h>

#include "ask.h"
#include "netlink/nl.h"

/* The member may not have been heard yet. During an upgrade, the module may lack the request. */
static int compare_note(struct store *st, uint32_t node, uint64_t prefix, enum source_hashes hashes)
{
	const int rc = hashes == HASHES_UNKNOWN ? 0 :
		       member_note_compared(st->nl, st->name, node, prefix, hashes != HASHES_EQUAL);

	return rc == -ENOTCONN || rc == -EOPNOTSUPP ? 0 : rc;
}

int compare_answer(struct store *st, const struct transfer_log *log,
		   struct transfer_compared *answer)
{
	const uint64_t node = be64toh(log->node), prefix = be64toh(log->prefix);
	enum source_hashes hashes = HASHES_UNKNOWN;
	struct paxosnl_group g;
	uint64_t own;
	int rc;

	if (!node || node > PAXOS_NODE_MAX)
		return -EPROTO;
	own = hashes_find(st, (uint32_t)node, prefix);
	if (own)
		hashes = own == be64toh(log->hash) ? HASHES_EQUAL : HASHES_DIFFER;
	rc = compare_note(st, (uint32_t)node, prefix, hashes) ? :
	     paxosnl_group_get(st->nl, st->name, &g);
	*answer = (struct transfer_compared){
		.hashes = htobe64(hashes),
		.standing = htobe64(st->nl->standing),
		.is_witness = htobe64(st->nl->matching >> (node - 1) & 1),
	};
	return rc;
}

int compare_ask(struct transfer *t, struct store *st, uint32_t node, struct source_answer *answer)
{
	const uint64_t prefix = st->group.prefix, hash = hashes_in_log(st, prefix);
	const struct transfer_log log = { htobe64(st->group.node), htobe64(prefix), htobe64(hash) };
	struct transfer_compared got;
	const int rc = prefix && !hash ? -EAGAIN : transfer_compare(t, &log, &got);

	if (rc)
		return rc;
	*answer = (struct source_answer){
		.hashes = (enum source_hashes)be64toh(got.hashes),
		.standing = (uint32_t)be64toh(got.standing),
		.is_witness = got.is_witness,
	};
	return compare_note(st, node, prefix, answer->hashes);
}

static int compare_with_source(struct store *st, const struct paxosnl_member *member,
			       struct source_answer *answer)
{
	struct transfer t = { tcp_connect(st->nl, st->name, &member->address, 0) };
	int rc;

	if (t.fd < 0)
		return t.fd;
	rc = transfer_greet(&t, st) ? : transfer_want(&t, st, LEAST_BIAS, WANT_COMPARE) ? :
	     compare_ask(&t, st, member->node, answer);
	close(t.fd);
	return rc;
}

bool compare_with_members(struct store *st, const struct paxosnl_member *all, uint64_t whom)
{
	struct reply reply[PAXOS_NODE_MAX];
	bool marked = false;
	uint32_t i;

	ask_all(st, all, whom, WANT_COMPARE, LEAST_BIAS, reply);
	for_each_index(i, whom)
		marked |= !reply[i].error && reply[i].compared.standing;
	return marked;
}

static bool has_vote(const struct paxosnl *nl, const struct paxosnl_group *g)
{
	const uint32_t cause = group_cause(nl, g);

	return g->state != PAXOS_STATE_LEARNING && cause != PAXOS_CAUSE_STATE_LOST &&
	       cause != PAXOS_CAUSE_REMOVED;
}

static int compare_judge(struct store *st, const struct paxosnl_member *member, bool sees_mark,
			 struct source_answer *answer)
{
	struct source_receiver self = { .prefix = st->group.prefix, .sees_mark = sees_mark };
	struct paxosnl_group g;
	const int rc = compare_with_source(st, member, answer) ? :
		       paxosnl_group_get(st->nl, st->name, &g);

	if (rc)
		return rc;
	self.standing = st->nl->standing;
	self.has_vote = has_vote(st->nl, &g);
	if (!source_is_fit(answer, &self))
		return nl_error(st->nl, -ENOTRECOVERABLE, SOURCE_IS_UNFIT);
	return 0;
}

/* During an upgrade, the module may lack the request. P21e */
static int compare_note_copy(struct store *st, const struct source_answer *answer)
{
	const int rc = answer->standing ? group_note_copy(st->nl, st->name) : 0;

	return rc == -EOPNOTSUPP ? 0 : rc;
}

/* The log has the segment's instances already, so the node copies no history. */
int compare_check_segment(struct store *st, const struct paxosnl_member *member, bool sees_mark)
{
	struct source_answer answer;

	return store_update(st) ? : compare_judge(st, member, sees_mark, &answer);
}

int compare_check_source(struct store *st, const struct paxosnl_member *member)
{
	return compare_check_segment(st, member, false);
}

int compare_check_offer(struct store *st, const struct paxosnl_member *member,
			const struct paxosnl_member *all, uint64_t up)
{
	const uint64_t others = up & ~nodes_only(member->node);
	const int rc = store_update(st);
	struct source_answer answer;

	if (rc || !st->group.needs_snapshot)
		return rc;
	/* The others may have a hash or a mark that the source lacks. */
	return compare_judge(st, member, compare_with_members(st, all, others), &answer) ? :
	       compare_note_copy(st, &answer);
}

int compare_check_fetched(struct store *st, const struct paxosnl_member *member, uint64_t instance)
{
	struct source_answer answer;
	int rc = store_update(st);
	const bool is_ahead = instance > st->group.prefix;

	/* The kernel checks a snapshot whose instance is in its log. */
	if (rc || (!is_ahead && !st->nl->diverged))
		return rc;
	rc = compare_judge(st, member, false, &answer);
	if (!rc && is_ahead)
		rc = compare_note_copy(st, &answer);
	return rc ? : store_update(st);
}
