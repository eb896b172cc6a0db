// SPDX-License-Identifier: GPL-2.0
/*
 * Before a node takes a snapshot of a member, the two compare their running hashes at the node's
 * decided prefix, and both tell their kernels the result. P21d
 */
#include <endian.h>
#include <errno.h>
#include <unistd.h>

#include "logic/source.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "trim/trim.h"

#define OTHERS_S	2	/* for the answer of a member that is not the source */

int compare_answer(struct store *st, const struct transfer_log *log,
		   struct transfer_compared *answer)
{
	const uint64_t node = be64toh(log->node), prefix = be64toh(log->prefix);
	enum source_hashes hashes = HASHES_UNKNOWN;
	struct paxosnl_group g;
	uint64_t own;
	int rc = 0;

	if (!node || node > PAXOS_NODE_MAX)
		return -EPROTO;
	own = prefix ? hashes_find(st, (uint32_t)node, prefix) : 0;
	if (own) {
		hashes = own == be64toh(log->hash) ? HASHES_EQUAL : HASHES_DIFFER;
		rc = member_note_compared(st->nl, st->name, (uint32_t)node, prefix,
					  hashes == HASHES_DIFFER);
	}
	/* This node may not have heard the receiver yet. */
	if (rc && rc != -ENOTCONN)
		return rc;
	rc = paxosnl_group_get(st->nl, st->name, &g);
	*answer = (struct transfer_compared){
		.hashes = htobe64(hashes),
		.standing = htobe64(st->nl->standing),
		.is_witness = htobe64(st->nl->matching >> (node - 1) & 1),
	};
	return rc;
}

static int compare_with(struct store *st, const struct paxosnl_member *member, int seconds,
			uint64_t prefix, struct source_answer *answer)
{
	struct transfer_compared got;
	struct transfer_log log;
	struct transfer t;
	uint64_t hash = 0;
	int rc = prefix ? watch_hash(st->nl, st->name, prefix, &hash) : 0;

	if (rc || (prefix && !hash))
		return rc ? : -EAGAIN;
	log = (struct transfer_log){ htobe64(st->group.node), htobe64(prefix), htobe64(hash) };
	t = (struct transfer){ tcp_connect(st->nl, st->name, &member->address, seconds) };
	if (t.fd < 0)
		return t.fd;
	rc = transfer_ask_compare(&t, st, &log, &got);
	close(t.fd);
	if (rc)
		return rc;
	*answer = (struct source_answer){
		.hashes = (enum source_hashes)be64toh(got.hashes),
		.standing = (uint32_t)be64toh(got.standing),
		.is_witness = got.is_witness,
	};
	if (answer->hashes == HASHES_UNKNOWN)
		return 0;
	return member_note_compared(st->nl, st->name, member->node, prefix,
				    answer->hashes != HASHES_EQUAL);
}

static bool has_vote(const struct paxosnl *nl, const struct paxosnl_group *g)
{
	const uint32_t cause = group_cause(nl, g);

	return g->state != PAXOS_STATE_LEARNING && cause != PAXOS_CAUSE_STATE_LOST &&
	       cause != PAXOS_CAUSE_REMOVED;
}

/* The source lacks the hash, but another member may have it. A difference marks this node. */
static void compare_with_others(struct store *st, uint32_t source, uint64_t prefix)
{
	struct source_answer answer;
	struct survey sv;
	uint32_t i;

	survey_begin(&sv, st);
	for_each_index(i, sv.up & ~nodes_only(source))
		compare_with(st, &sv.member[i], OTHERS_S, prefix, &answer);
}

int compare_check_source(struct store *st, const struct paxosnl_member *member, uint64_t fetched)
{
	struct source_receiver self;
	struct source_answer answer;
	struct paxosnl_group g;
	int rc = paxosnl_group_get(st->nl, st->name, &g);

	/* The kernel checks a snapshot whose instance is in its log. */
	if (rc || (!g.needs_snapshot && fetched <= g.prefix && !st->nl->diverged))
		return rc;
	self.prefix = g.prefix;
	rc = compare_with(st, member, 0, self.prefix, &answer);
	if (!rc && fetched && self.prefix && answer.hashes == HASHES_UNKNOWN)
		compare_with_others(st, member->node, self.prefix);
	rc = rc ? : paxosnl_group_get(st->nl, st->name, &g);
	if (rc)
		return rc;
	self.standing = st->nl->standing;
	self.has_vote = has_vote(st->nl, &g);
	if (!source_is_fit(&answer, &self))
		return nl_error(st->nl, -ENOTRECOVERABLE, SOURCE_IS_UNFIT);
	return answer.standing && fetched > g.prefix ? group_note_copy(st->nl, st->name) : 0;
}
