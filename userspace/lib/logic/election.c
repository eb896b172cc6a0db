// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Elections. This file determines when a candidate gets a ballot, and how the candidate uses the
 * ballot to make its node the leader. These are the main phases of a candidate, in order:
 *
 * FOLLOWING: this node follows a leader.
 *
 * ASKING: this node follows no leader, but other voters may still follow one. So the candidate asks
 * the voters. It goes on to the next phase when a quorum of voters is without a leader. This node
 * counts as one of these voters. Only recent answers are counted (P38). The candidate gets no
 * ballot while it is in this phase. So if only this node misses the heartbeats, its candidate
 * cannot disturb the leader.
 *
 * WAITING: the candidate backs off for a random time. The time is longer if the candidate has a low
 * priority, or has lost elections. The candidate also keeps waiting while another candidate makes
 * progress. A successor that the last leader has named skips ASKING and WAITING. If the leader has
 * named none, the voter with the next id skips the random time. Both need the highest priority,
 * unless an operator has chosen the successor.
 *
 * PREPARING: phase 1 of Paxos. The candidate gets a new ballot and prepares it for all instances
 * that may be open (undecided). It uses the value rule (P13) to merge the promises. When a quorum
 * has promised, the candidate asks the kernel for a grant. The grant begins at an instance above
 * all reported votes. From that instance on, the kernel uses the ballot to propose new values. Now
 * this node leads.
 *
 * FINISHING: phase 2 of Paxos for the open instances below the grant's first instance. The
 * candidate works on many of these instances at once. For each instance, it picks the reported vote
 * that has the highest ballot, and proposes the value of that vote. If no voter of the quorum has
 * reported a vote for the instance, the candidate proposes a no-op.
 *
 * LEADING: the kernel proposes new values. The candidate renews the grant.
 */
#include <errno.h>
#include <string.h>

#include "election.h"

#define MS	1000ull

/* Time between two renewals of the grant. The kernel ends the grant 3 s after the last renewal. */
#define RENEW	(1000 * MS)

/*
 * Longest pause before the members are asked again. The first pause is half an election
 * timeout, and each further one is twice as long.
 */
#define ASK_MAX	(1000 * MS)

/*
 * Each lost election doubles the back-off and the time limit of phase 1, because disks and links
 * may be too slow for the timeouts of the group. LOSSES_MAX limits the number of doublings.
 */
#define LOSSES_MAX	6u

/*
 * The random part of a back-off is normally limited to four election timeouts. But on slow disks
 * and links, phase 1 can take longer than an election timeout, and candidates would often outbid
 * each other. So the candidate also computes a second limit: four times the duration of its last
 * phase 1, but at most BACK_OFF_MAX. It uses the higher of the two limits.
 */
#define BACK_OFF_MAX	(2000 * MS)

/*
 * The candidate's time limits include the time of a write to the journal. WRITE_MAX caps this write
 * time, because a longer write was probably a single stall of the disk.
 */
#define WRITE_MAX	(1000 * MS)

/* Shortest time limit for phase 1. It matters in groups with very short election timeouts. */
#define PREPARE_MIN	(20 * MS)

/*
 * The kernel refuses a grant (-EINVAL) if it knows of a vote at or above the grant's first
 * instance. A long promise arrives in several parts, called pages, and the page with this vote may
 * not have reached this process yet. So the candidate repeats its request until the time limit of
 * phase 1. The first pause between two requests is 1 ms, and the pause is doubled at most
 * GRANT_DOUBLES times. After other errors, the candidate makes at most GRANT_TRIES requests in all.
 */
#define GRANT_TRIES	4
#define GRANT_DOUBLES	5u

/* If the kernel could not propose a value, the candidate tries again after this time. */
#define FINISH_SOON	(1 * MS)

/*
 * If this time passes and no further instance is chosen, the candidate proposes its values again.
 */
#define FINISH_AGAIN	(200 * MS)

/* The candidate proposes values for at most this many instances at the same time. */
#define FINISH_OPEN	256

/*
 * Time limit for completing an instance in the phase FINISHING. The candidate may be unable to
 * fetch the bytes of a reported value. It then cannot complete that value's instance. So if the
 * candidate completes no instance within the limit, it gives up its ballot. For its next ballot,
 * the promises may come from other voters that do not report that value.
 *
 * An instance takes two round trips, and each of them may take an election timeout. So the limit is
 * FINISH_TIMEOUTS election timeouts, but at least FINISH_MIN. The limit is doubled after each lost
 * election, up to FINISH_MAX.
 */
#define FINISH_MIN	(1000 * MS)
#define FINISH_TIMEOUTS	4
#define FINISH_MAX	(5000 * MS)

static uint64_t election_random(struct election *e)
{
	/* xorshift64* */
	e->random ^= e->random >> 12;
	e->random ^= e->random << 25;
	e->random ^= e->random >> 27;
	return e->random * 0x2545f4914f6cdd1dull;
}

static uint64_t min_u64(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t max_u64(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static struct election_action *election_add_action(struct election_outbox *out,
						   enum election_action_type type,
						   uint64_t ballot, uint64_t instance)
{
	struct election_action *action;

	if (out->count == ELECTION_ACTIONS)
		return NULL;
	action = &out->actions[out->count++];
	memset(action, 0, sizeof(*action));
	action->type = type;
	action->ballot = ballot;
	action->instance = instance;
	return action;
}

static void election_enter_phase(struct election *e, uint64_t now,
				 enum election_phase phase)
{
	e->phase = phase;
	e->looks = false;
	e->since = now;
	e->wake = UINT64_MAX;
}

static void election_drop_ballot(struct election *e, struct election_outbox *out)
{
	if (e->ballot)
		election_add_action(out, ELECTION_DROP, e->ballot, 0);
	e->ballot = 0;
}

static void election_ask_members(struct election *e, uint64_t now,
				 struct election_outbox *out)
{
	election_add_action(out, ELECTION_ASK, 0, 0);
	e->ask_at = now + e->ask_wait;
	e->wake = e->ask_at;
	e->ask_wait = min_u64(2 * e->ask_wait, ASK_MAX);
}

/*
 * A member's answer is ignored if it is older than this. In the meantime, the member may have found
 * a leader, or the link to the member may have failed.
 */
static uint64_t election_max_age(const struct election *e)
{
	return 2 * e->group.timeout_max +
	       ELECTION_PRIORITY_MAX * (e->group.timeout_min / 2 + e->trip);
}

static bool election_answered_lately(const struct election *e, uint64_t now,
				     const struct election_peer *peer)
{
	return peer->answered && now - peer->answered_at <= election_max_age(e);
}

static uint32_t election_quorum(const struct election *e)
{
	return e->group.quorum_1 > e->group.quorum_2 ? e->group.quorum_1 :
						       e->group.quorum_2;
}

/*
 * Is there a quorum of voters that follow no leader? Count only voters that have answered lately,
 * because an answer shows that the link to the voter works in both directions.
 */
static bool election_quorum_has_no_leader(const struct election *e, uint64_t now)
{
	uint32_t count = 1;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		const struct election_peer *peer = &e->peers[i];

		if (i + 1 != e->group.node && peer->voter && !peer->follows &&
		    election_answered_lately(e, now, peer))
			count++;
	}
	return count >= election_quorum(e);
}

/*
 * Does any member have a decided prefix that is at least a whole window above @prefix? If so, this
 * node must catch up before it may lead. Skip members that do not answer, because this node cannot
 * get the missing values from them.
 */
static bool election_is_behind(const struct election *e, uint64_t now,
			       uint64_t prefix)
{
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (e->peers[i].prefix > prefix &&
		    e->peers[i].prefix - prefix >= e->room / 2 &&
		    election_answered_lately(e, now, &e->peers[i]))
			return true;
	return false;
}

/*
 * Time that a voter may need to make a promise or a vote durable. This is the time of two writes,
 * because an earlier write may have to finish first. The candidate assumes that the disks of all
 * voters are as fast as the disk of its own node.
 */
static uint64_t election_disk_time(const struct election *e)
{
	return 2 * min_u64(e->group.write_time, WRITE_MAX);
}

/*
 * Time limit for phase 1. It includes the disk time twice, because this node's promise becomes
 * durable first, and the promises of the other voters only afterwards.
 */
static uint64_t election_prepare_max(const struct election *e)
{
	return (max_u64(2 * e->group.timeout_max, PREPARE_MIN) << e->losses) +
	       2 * election_disk_time(e) + 2 * e->trip;
}

/*
 * Time limit for completing an instance. The limit grows with each lost election. But the limit has
 * a maximum, because the decided prefix cannot rise while the candidate waits for the instance.
 */
static uint64_t election_finish_max(const struct election *e)
{
	uint64_t least = max_u64(FINISH_TIMEOUTS * e->group.timeout_max, FINISH_MIN);

	return min_u64(least << e->losses, max_u64(least, FINISH_MAX)) + election_disk_time(e);
}

/* Time between two candidates, in which the later one can hear of the earlier one. */
static uint64_t election_spacing(const struct election *e)
{
	return max_u64(e->group.timeout_min / 2, MS) + e->trip;
}

static void election_follow(struct election *e, uint64_t now)
{
	e->waited = false;
	e->turn = ELECTION_ANY_TURN;
	election_enter_phase(e, now, ELECTION_FOLLOWING);
}

/* Begin phase 1 with a new ballot. */
static void election_begin(struct election *e, uint64_t now,
			   struct election_outbox *out)
{
	election_enter_phase(e, now, ELECTION_PREPARING);
	e->until = now + election_prepare_max(e);
	e->wake = e->until;
	e->waited = false;
	e->ignored = 0;
	e->tries = 0;
	election_add_action(out, ELECTION_GET, e->highest, 0);
}

static void election_back_off(struct election *e, uint64_t now, uint64_t least)
{
	uint64_t most = max_u64(4 * e->group.timeout_max, min_u64(4 * e->took, BACK_OFF_MAX));
	uint64_t spread = min_u64(election_spacing(e) << e->losses, most + 4 * e->trip);
	uint64_t rank = ELECTION_PRIORITY_MAX - e->priority;

	/* A first attempt stays within one step of priority, so that priorities still win. */
	if (e->turn == ELECTION_FIRST) {
		spread = 1;
	} else if (e->turn != ELECTION_ANY_TURN) {
		spread = election_spacing(e) / 2;
		least += spread;
	}
	/* The leader's PREPARE also waits for its own promise to be durable. */
	if (e->turn == ELECTION_LAST)
		least += 2 * election_spacing(e) +
			 min_u64(election_disk_time(e), e->group.timeout_max);
	e->turn = ELECTION_ANY_TURN;
	election_enter_phase(e, now, ELECTION_WAITING);
	e->wake = now + least + election_random(e) % spread +
		  rank * election_spacing(e);
}

/* Stop asking if the answers so far show that a quorum follows no leader. */
static void election_check_answers(struct election *e, uint64_t now)
{
	if (!election_quorum_has_no_leader(e, now))
		return;
	if (!e->waited) {
		election_back_off(e, now, 0);
		return;
	}
	/*
	 * The candidate already backed off before it asked the members. So do not back off again.
	 * Instead, check at once whether another candidate was faster.
	 */
	election_enter_phase(e, now, ELECTION_WAITING);
	e->wake = now;
}

/* Start over: follow the leader if there is one, otherwise ask the members. */
static void election_restart(struct election *e, uint64_t now,
			     struct election_outbox *out)
{
	election_drop_ballot(e, out);
	if (e->leader) {
		election_follow(e, now);
		return;
	}
	election_enter_phase(e, now, ELECTION_ASKING);
	e->ask_wait = max_u64(e->group.timeout_min / 2, MS);
	election_ask_members(e, now, out);
	election_check_answers(e, now);
}

/*
 * Is another candidate in phase 1, and has it lately fetched a page of this node's promise? If so,
 * that candidate's node will soon lead. A higher ballot would only force that candidate to begin
 * again.
 */
static bool election_other_progresses(const struct election *e)
{
	return e->group.prepares &&
	       e->group.since < e->group.timeout_max + e->trip + election_disk_time(e);
}

/*
 * The back-off is over, so begin phase 1, except in these cases:
 *
 * - This node has promised a new ballot meanwhile, or another candidate is still fetching this
 *   node's promise. In both cases another candidate was faster. Back off again, to give that
 *   candidate's node time to send the first heartbeat.
 * - This node is far behind with its log. Back off again while the node catches up.
 * - The recent answers no longer show that a quorum follows no leader. Ask the members again.
 *
 * None of these cases is a lost election, so the back-off does not grow.
 */
static void election_check_others(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	if (e->group.promised > e->highest || election_other_progresses(e) ||
	    election_is_behind(e, now, e->group.prefix)) {
		e->highest = max_u64(e->highest, e->group.promised);
		election_back_off(e, now, election_spacing(e));
	} else if (election_quorum_has_no_leader(e, now)) {
		election_begin(e, now, out);
	} else {
		e->waited = true;
		election_restart(e, now, out);
	}
}

static void election_lose(struct election *e, uint64_t now,
			  struct election_outbox *out)
{
	if (e->losses < LOSSES_MAX)
		e->losses++;
	e->waited = false;
	election_restart(e, now, out);
}

static void election_handle_group(struct election *e, uint64_t now,
				  const struct election_group *group,
				  struct election_outbox *out)
{
	e->group = *group;
	e->known = true;
	if (e->phase == ELECTION_IDLE && group->votes && !e->stop) {
		election_restart(e, now, out);
	} else if (e->phase != ELECTION_IDLE && !group->votes) {
		election_drop_ballot(e, out);
		election_enter_phase(e, now, ELECTION_IDLE);
	} else if (e->phase == ELECTION_WAITING && e->looks) {
		election_check_others(e, now, out);
	} else if (e->phase == ELECTION_ASKING) {
		/* If the membership has changed, fewer answers may now make a quorum. */
		election_check_answers(e, now);
	}
}

static void election_handle_member(struct election *e, uint64_t now,
				   const struct election_member *member,
				   struct election_outbox *out)
{
	struct election_peer *peer;

	if (!member->node || member->node > PAXOS_NODE_MAX)
		return;
	peer = &e->peers[member->node - 1];
	peer->voter = member->voter;
	peer->follows = member->follows;
	peer->prefix = member->prefix;
	peer->answered = member->answered;
	peer->answered_at = now > member->since ? now - member->since : 0;
	if (e->phase != ELECTION_ASKING)
		return;
	/*
	 * The member follows no leader now, but its last answer is too old to count. Ask again
	 * soon.
	 */
	if (peer->voter && !peer->follows && !election_answered_lately(e, now, peer) &&
	    e->ask_at > now + e->group.timeout_min / 2) {
		e->ask_wait = max_u64(e->group.timeout_min / 2, MS);
		election_ask_members(e, now, out);
	}
	election_check_answers(e, now);
}

/*
 * Is this node the first voter after the node @lost, in the ring of ids? The answers of the members
 * play no part, because two candidates that had different answers would both come first.
 */
static bool election_is_next(const struct election *e, uint32_t lost)
{
	uint32_t i;

	for (i = lost % PAXOS_NODE_MAX; i + 1 != e->group.node; i = (i + 1) % PAXOS_NODE_MAX)
		if (e->peers[i].voter || i + 1 == lost)
			return false;
	return true;
}

static void election_handle_leader(struct election *e, uint64_t now, uint64_t ballot,
				   uint32_t successor, struct election_outbox *out)
{
	const uint32_t last = rule_node(e->leader);
	const bool stays = successor && successor == last;

	e->leader = ballot;
	e->highest = max_u64(e->highest, ballot);
	switch (e->phase) {
	case ELECTION_IDLE:
		/* The change that has ended this leadership may make this node a voter. */
		if (stays)
			e->turn = ELECTION_LAST;
		break;
	case ELECTION_FOLLOWING:
		if (ballot)
			break;
		/*
		 * The leader is gone. Reset the count of lost elections only if that leader led for
		 * a long time. A leader that stopped early probably failed to complete the open
		 * instances. This candidate may then need the longer time limits to complete them.
		 */
		if (now - e->since >= 2 * election_finish_max(e))
			e->losses = 0;
		if (successor && successor == e->group.node &&
		    e->priority == ELECTION_PRIORITY_MAX) {
			election_begin(e, now, out);
			break;
		}
		e->turn = !successor && e->priority == ELECTION_PRIORITY_MAX &&
			  election_is_next(e, last) ? ELECTION_FIRST : ELECTION_LATER;
		if (stays)
			e->turn = ELECTION_LAST;
		/* With a lower priority, the successor still comes first among its equals. */
		if (successor && successor == e->group.node)
			e->turn = ELECTION_FIRST;
		election_restart(e, now, out);
		break;
	case ELECTION_ASKING:
	case ELECTION_WAITING:
		if (ballot)
			election_follow(e, now);
		break;
	case ELECTION_PREPARING:
		/*
		 * If the leader has a higher ballot, follow that leader. If the leader has a lower
		 * ballot, go on with the election, because the promises for this candidate's ballot
		 * will stop that leader.
		 */
		if (ballot && ballot > e->ballot) {
			election_drop_ballot(e, out);
			election_follow(e, now);
		}
		break;
	default:
		break;
	}
}

/* An operator's choice overrides a low priority, and the pause after a resignation. */
static void election_take_over(struct election *e, uint64_t now, struct election_outbox *out)
{
	const bool backs_off = e->phase == ELECTION_ASKING || e->phase == ELECTION_WAITING;
	const bool rests = e->phase == ELECTION_RESIGNED && !e->stop;

	if (!backs_off && !rests)
		return;
	e->turn = ELECTION_ANY_TURN;
	election_begin(e, now, out);
}

static void election_handle_ballot(struct election *e, const struct paxosnl_ballot *ballot,
				   struct election_outbox *out)
{
	uint32_t i;

	if (e->phase != ELECTION_PREPARING || e->ballot)
		return;
	e->ballot = ballot->ballot;
	e->highest = max_u64(e->highest, ballot->ballot);
	e->from = ballot->next;
	e->last = ballot->next - 1;
	e->group.quorum_1 = ballot->quorum_1;
	e->group.quorum_2 = ballot->quorum_2;
	memset(e->reports, 0, e->room * sizeof(*e->reports));
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		e->peers[i].page = e->from;
		e->peers[i].whole = false;
		e->peers[i].refused = false;
	}
	election_add_action(out, ELECTION_PREPARE, e->ballot, e->from);
}

static uint64_t election_bit(uint32_t node)
{
	return 1ull << (node - 1);
}

/*
 * Merge one more vote into a report (struct election_report). Called if the vote and the report
 * have the same fast ballot.
 *
 * At a fast ballot, voters may have voted for different values. If one of these values may have
 * reached a fast quorum, the candidate must propose that value (P13). Such a value always has more
 * than half of the votes that a quorum reports, because Q1 + 2F > 2n (Q1 is quorum 1, F is the fast
 * quorum, and n is the number of voters; see rule.c). If there is no such value, the candidate may
 * propose any of the values that were reported at this ballot. So it is enough to search for a
 * value with a majority of the reported votes. The algorithm is from Boyer and Moore, "MJRTY",
 * 1991.
 */
static void election_merge_fast(struct election_report *report, uint32_t node,
				const struct rule_value *value)
{
	if (!report->lead && !rule_same(&report->value, value)) {
		report->value = *value;
		report->voters = 0;
	}
	if (rule_same(&report->value, value)) {
		report->voters |= election_bit(node);
		report->lead++;
	} else {
		report->lead--;
	}
}

/*
 * Use the value rule (P13) to merge one more vote into the report for the vote's instance. The rule
 * needs only the value with the highest ballot, so the votes can be merged one by one. Return false
 * if the candidate must give up its ballot.
 */
static bool election_merge_vote(struct election *e, uint32_t node,
				const struct paxosnl_vote *vote)
{
	struct election_report *report;
	struct rule_reply replies[2];
	struct rule_value value;
	uint64_t highest;

	if (vote->instance < e->from)
		return true;
	if (vote->instance - e->from >= e->room)
		return false;
	report = &e->reports[vote->instance - e->from];
	e->last = max_u64(e->last, vote->instance);
	memset(replies, 0, sizeof(replies));
	replies[0].voted = report->voted && !report->chosen;
	replies[0].chosen = report->chosen;
	replies[0].ballot = report->ballot;
	replies[0].value = report->value;
	replies[1].node = node;
	replies[1].voted = !vote->chosen;
	replies[1].chosen = vote->chosen;
	replies[1].ballot = vote->ballot;
	replies[1].value.client = vote->client;
	replies[1].value.sequence = vote->sequence;
	replies[1].value.digest = vote->digest;
	replies[1].value.kind = vote->kind;
	if (replies[0].voted && replies[1].voted && vote->ballot == report->ballot &&
	    !rule_classic(vote->ballot)) {
		election_merge_fast(report, node, &replies[1].value);
		return true;
	}
	switch (rule_apply(replies, 2, 2, 0, e->ballot, &value, &highest)) {
	case RULE_CHOSEN:
		report->chosen = true;
		break;
	case RULE_VALUE:
		break;
	case RULE_ALARM:
		e->alarm = true;
		return false;
	case RULE_FREE:
	case RULE_VOID:
	default:
		e->highest = max_u64(e->highest, highest);
		return false;
	}
	if (highest > report->ballot) {
		report->voters = 0;
		report->lead = 1;
	}
	if (vote->chosen || vote->ballot == highest)
		report->voters |= election_bit(node);
	report->voted = true;
	report->ballot = highest;
	report->value = value;
	return true;
}

static uint32_t election_count_promises(const struct election *e)
{
	uint32_t count = 0;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		count += e->peers[i].whole;
	return count;
}

static void election_request_grant(struct election *e, struct election_outbox *out)
{
	e->first = e->last + 1;
	e->tries++;
	election_add_action(out, ELECTION_GRANT, e->ballot, e->first);
}

/*
 * Read a promise from an ignored voter (see election_handle_stall()). The value rule (P13) does not
 * need this voter's votes, because the other voters are a quorum. But the grant must begin above
 * all votes, so note the highest instance at which this voter has voted.
 */
static bool election_skip_votes(struct election *e, const struct paxosnl_promise *promise)
{
	size_t i;

	for (i = 0; i < promise->count; i++) {
		if (promise->votes[i].instance >= e->from + e->room)
			return false;
		e->last = max_u64(e->last, promise->votes[i].instance);
	}
	return true;
}

static void election_handle_promise(struct election *e, uint64_t now,
				    const struct paxosnl_promise *promise,
				    struct election_outbox *out)
{
	struct election_peer *peer;
	size_t i;

	if (e->phase != ELECTION_PREPARING || promise->ballot != e->ballot ||
	    !promise->node || promise->node > PAXOS_NODE_MAX)
		return;
	peer = &e->peers[promise->node - 1];
	/*
	 * Accept the pages of a promise only in order and without a gap. Do not rely on the
	 * kernel's flag @promise->quorum. The kernel also counts pages that were lost on the way to
	 * this process, so with that flag the value rule would miss the votes in those pages (P6).
	 */
	if (peer->whole || promise->from != peer->page)
		return;
	if (e->ignored & election_bit(promise->node)) {
		peer->page = promise->upto + 1;
		if (!election_skip_votes(e, promise))
			election_lose(e, now, out);
		return;
	}
	for (i = 0; i < promise->count; i++) {
		if (election_merge_vote(e, promise->node, &promise->votes[i]))
			continue;
		election_lose(e, now, out);
		return;
	}
	peer->whole = promise->whole;
	peer->page = promise->upto + 1;
	e->took = now - e->since;
	/* Extend the time limit with each page, because a long promise may need more time. */
	e->until = max_u64(e->until, now + e->group.timeout_max);
	e->wake = e->until;
	if (election_count_promises(e) >= e->group.quorum_1)
		election_request_grant(e, out);
}

static void election_handle_refusal(struct election *e, uint64_t now,
				    const struct paxosnl_refused *refused,
				    struct election_outbox *out)
{
	uint32_t refusals = 0, voters = 1;
	uint32_t i;

	e->highest = max_u64(e->highest, refused->highest);
	if (e->phase != ELECTION_PREPARING || refused->ballot != e->ballot ||
	    !refused->node || refused->node > PAXOS_NODE_MAX)
		return;
	if (refused->refusal == PAXOS_REFUSAL_BALLOT) {
		e->took = now - e->since;
		election_lose(e, now, out);
		return;
	}
	/* This node has a new membership, and the ballot was only valid for the old one. */
	if (refused->refusal == PAXOS_REFUSAL_MEMBERSHIP && refused->node == e->group.node) {
		election_drop_ballot(e, out);
		election_begin(e, now, out);
		return;
	}
	/* That voter or this node is about to switch, and the kernel repeats the PREPARE. */
	if (refused->refusal == PAXOS_REFUSAL_MEMBERSHIP)
		return;
	e->peers[refused->node - 1].refused = true;
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		bool voter = e->peers[i].voter || i + 1 == e->group.node;

		voters += voter && i + 1 != e->group.node;
		refusals += voter && e->peers[i].refused;
	}
	if (voters - min_u64(refusals, voters) < e->group.quorum_1)
		election_lose(e, now, out);
}

static struct election_report *election_find_report(const struct election *e,
						    uint64_t instance)
{
	return &e->reports[instance - e->from];
}

/* May the candidate propose a value at one more instance? */
static bool election_may_propose(const struct election *e)
{
	return e->upto < e->first && e->upto - e->next < FINISH_OPEN;
}

/*
 * Propose the value of the report. If no voter has reported a value, propose a no-op (P13). Return
 * false if the outbox is full.
 */
static bool election_propose(struct election *e, uint64_t instance,
			     struct election_outbox *out)
{
	struct election_report *report = election_find_report(e, instance);
	struct election_action *action;

	if (report->asked)
		return true;
	action = election_add_action(out, report->voted ? ELECTION_ADOPT :
							  ELECTION_NO_OP,
				     e->ballot, instance);
	if (!action)
		return false;
	action->value = report->value;
	report->asked = true;
	return true;
}

/*
 * Propose values at the open instances below the grant. Do so even if a voter has reported the
 * value of an instance as chosen. In that case the kernel either fetches the bytes of the value, or
 * it answers at once that this node has already decided the instance.
 */
static void election_propose_open(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	if (e->next >= e->first) {
		e->losses = 0;
		election_enter_phase(e, now, ELECTION_LEADING);
		return;
	}
	e->upto = max_u64(e->upto, e->next);
	while (election_may_propose(e) && election_propose(e, e->upto, out))
		e->upto++;
	e->wake = election_may_propose(e) ? now : e->again_at;
}

/*
 * Called if the proposed values were not chosen in time. Let election_propose_open() propose them
 * again. The reports do not change after phase 1, so each instance gets the same value as before
 * (P11).
 */
static void election_reset_proposals(struct election *e, uint64_t now)
{
	for (; e->upto > e->next; e->upto--)
		election_find_report(e, e->upto - 1)->asked = false;
	e->again_at = now + FINISH_AGAIN;
}

static void election_handle_grant(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	if (e->phase != ELECTION_PREPARING)
		return;
	e->renew_at = now + RENEW;
	e->next = e->from;
	e->upto = e->from;
	election_enter_phase(e, now, ELECTION_FINISHING);
	e->again_at = now + FINISH_AGAIN;
	election_propose_open(e, now, out);
}

static void election_handle_chosen(struct election *e, uint64_t now,
				   const struct paxosnl_chosen *chosen,
				   struct election_outbox *out)
{
	if (e->phase != ELECTION_FINISHING || chosen->ballot != e->ballot ||
	    chosen->upto < e->next || chosen->upto >= e->first)
		return;
	e->next = chosen->upto + 1;
	e->since = now;
	e->again_at = now + FINISH_AGAIN;
	election_propose_open(e, now, out);
}

static void election_resign(struct election *e, uint64_t now,
			    struct election_outbox *out)
{
	e->waited = false;
	e->losses = 0;
	election_drop_ballot(e, out);
	election_enter_phase(e, now, ELECTION_RESIGNED);
	if (!e->stop)
		e->wake = now + ELECTION_RESIGNED_TIMEOUTS * e->group.timeout_max;
}

static void election_handle_end(struct election *e, uint64_t now, uint64_t ballot,
				uint32_t why, uint64_t highest,
				struct election_outbox *out)
{
	e->highest = max_u64(e->highest, highest);
	if (!election_leads(e) || ballot != e->ballot)
		return;
	/*
	 * While this node led, @e->leader was the candidate's own ballot. Clear the field now. The
	 * event ELECTION_LEADER will also report the change, but that event comes through another
	 * socket and may arrive later.
	 */
	if (e->leader == ballot)
		e->leader = 0;
	/*
	 * The grant ended because the membership changed, and not because of another candidate. So
	 * begin phase 1 at once with a new ballot.
	 */
	if (why == PAXOS_GRANT_MEMBERSHIP) {
		election_drop_ballot(e, out);
		election_begin(e, now, out);
		return;
	}
	/*
	 * If this node has resigned or stalled, stay out of the next election, so that another node
	 * leads.
	 */
	if (why == PAXOS_GRANT_RESIGNED || why == PAXOS_GRANT_STALLED)
		election_resign(e, now, out);
	else
		election_lose(e, now, out);
}

static void election_handle_failure(struct election *e, uint64_t now, uint64_t instance,
				    int error, struct election_outbox *out)
{
	switch (e->phase) {
	case ELECTION_PREPARING:
		/*
		 * If the request for the grant has failed, repeat it after a pause. -EINVAL means
		 * that the kernel knows of a vote at or above the grant's first instance. Either
		 * the page with this vote is still on the way to this process, or the page was lost
		 * and will be fetched again.
		 */
		if (e->tries && (error == -EINVAL || e->tries < GRANT_TRIES))
			e->wake = min_u64(now + (MS << min_u64(e->tries - 1, GRANT_DOUBLES)),
					  e->until);
		else
			election_lose(e, now, out);
		break;
	case ELECTION_FINISHING:
		/* Instance 0 means that a renewal has failed, so the grant has ended. */
		if (!instance) {
			election_lose(e, now, out);
			break;
		}
		/*
		 * The kernel had no memory, or the window was full, or the kernel was fetching
		 * another value. Try again soon.
		 */
		if (instance >= e->next && instance < e->first) {
			election_find_report(e, instance)->asked = false;
			/* The next attempt may displace the fetch for a later instance. */
			for (; error == -EBUSY && e->upto > instance; e->upto--)
				election_find_report(e, e->upto - 1)->asked = false;
			e->upto = min_u64(e->upto, instance);
		}
		e->wake = now + FINISH_SOON;
		break;
	case ELECTION_LEADING:
		/*
		 * In this phase, the failed action can only be a renewal. A failed renewal means
		 * that the grant has ended.
		 */
		election_lose(e, now, out);
		break;
	default:
		break;
	}
}

/* Do the voters that are not in @ignored still form a quorum, with this node among them? */
static bool election_can_ignore(const struct election *e, uint64_t ignored)
{
	uint32_t count = 1;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		count += i + 1 != e->group.node && e->peers[i].voter &&
			 !(ignored & election_bit(i + 1));
	return !(ignored & election_bit(e->group.node)) && count >= e->group.quorum_1;
}

/*
 * Called if no instance was completed in time. Some voters may have reported a value for the lowest
 * open instance. The kernel has to fetch the bytes of that value. The fetch fails if long datagrams
 * from these voters get lost. If the remaining voters form a quorum, their promises are enough for
 * the value rule (P13). In that case prepare a new ballot, and ignore the voters that reported the
 * value.
 */
static void election_handle_stall(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	uint64_t ignored = e->ignored | election_find_report(e, e->next)->voters;

	if (ignored == e->ignored || !election_can_ignore(e, ignored)) {
		election_lose(e, now, out);
		return;
	}
	election_drop_ballot(e, out);
	election_begin(e, now, out);
	e->ignored = ignored;
}

static void election_handle_timer(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	if (election_leads(e) && now >= e->renew_at) {
		e->renew_at = now + RENEW;
		election_add_action(out, ELECTION_RENEW, e->ballot, 0);
	}
	if (now < e->wake)
		return;
	switch (e->phase) {
	case ELECTION_ASKING:
		e->waited = false;
		election_ask_members(e, now, out);
		election_check_answers(e, now);
		break;
	case ELECTION_WAITING:
		e->looks = true;
		e->wake = now + e->group.timeout_max;
		election_add_action(out, ELECTION_LOOK_GROUP, 0, 0);
		break;
	case ELECTION_PREPARING:
		if (e->tries && now < e->until)
			election_request_grant(e, out);
		else
			election_lose(e, now, out);
		break;
	case ELECTION_FINISHING:
		if (now - e->since >= election_finish_max(e)) {
			election_handle_stall(e, now, out);
			break;
		}
		if (now >= e->again_at)
			election_reset_proposals(e, now);
		election_propose_open(e, now, out);
		break;
	case ELECTION_RESIGNED:
		election_restart(e, now, out);
		break;
	default:
		e->wake = UINT64_MAX;
		break;
	}
}

/*
 * Called if events were lost. Get the current state from the kernel. If the candidate is in phase
 * 1, a promise may be among the lost events, so begin the election again.
 */
static void election_handle_lost_events(struct election *e, uint64_t now,
					struct election_outbox *out)
{
	if (e->phase == ELECTION_PREPARING)
		election_lose(e, now, out);
	election_add_action(out, ELECTION_LOOK, 0, 0);
	if (e->phase == ELECTION_FINISHING) {
		e->again_at = now;
		e->wake = now;
	}
	if (election_leads(e))
		e->renew_at = now;
}

/**
 * election_init - initialise a candidate
 * @e: the candidate
 * @seed: seed of the random numbers, different for each candidate
 * @priority: 1 to ELECTION_PRIORITY_MAX; a candidate with a lower priority waits longer
 * @reports: array for the votes that the voters report in their promises; the array must stay valid
 *	as long as the candidate exists
 * @room: number of elements in @reports; must be twice the window of the group
 */
void election_init(struct election *e, uint64_t seed, unsigned int priority,
		   struct election_report *reports, size_t room)
{
	memset(e, 0, sizeof(*e));
	e->random = seed ? seed : 1;
	e->priority = priority;
	e->reports = reports;
	e->room = room;
	e->wake = UINT64_MAX;
}

/**
 * election_start - start a candidate
 * @e: the candidate
 * @now: the time
 * @out: receives the actions
 */
void election_start(struct election *e, uint64_t now,
		    struct election_outbox *out)
{
	out->count = 0;
	election_enter_phase(e, now, ELECTION_IDLE);
	election_add_action(out, ELECTION_LOOK, 0, 0);
}

/**
 * election_step - process an event
 * @e: the candidate
 * @now: the time
 * @event: the event
 * @out: receives the actions
 */
void election_step(struct election *e, uint64_t now,
		   const struct election_event *event,
		   struct election_outbox *out)
{
	out->count = 0;
	switch (event->type) {
	case ELECTION_GROUP:
		election_handle_group(e, now, &event->group, out);
		break;
	case ELECTION_MEMBER:
		election_handle_member(e, now, &event->member, out);
		break;
	case ELECTION_LEADER:
		e->trip = event->trip;
		election_handle_leader(e, now, event->leader, event->successor, out);
		if (event->expected)
			election_take_over(e, now, out);
		break;
	case ELECTION_BALLOT:
		election_handle_ballot(e, &event->ballot, out);
		break;
	case ELECTION_PROMISE:
		election_handle_promise(e, now, &event->promise, out);
		break;
	case ELECTION_REFUSED:
		election_handle_refusal(e, now, &event->refused, out);
		break;
	case ELECTION_CHOSEN:
		election_handle_chosen(e, now, &event->chosen, out);
		break;
	case ELECTION_GRANTED:
		election_handle_grant(e, now, out);
		break;
	case ELECTION_ENDED:
		election_handle_end(e, now, event->ended.ballot, event->ended.why,
				    event->ended.highest, out);
		break;
	case ELECTION_LOST:
		election_handle_lost_events(e, now, out);
		break;
	case ELECTION_FAILED:
		election_handle_failure(e, now, event->failed.instance, event->failed.error, out);
		break;
	case ELECTION_RESIGN:
		e->stop = true;
		election_resign(e, now, out);
		break;
	case ELECTION_TIMER:
		break;
	}
	/*
	 * A steady stream of events may leave no time for ELECTION_TIMER. So check the timers after
	 * every event that has produced no action.
	 */
	if (!out->count)
		election_handle_timer(e, now, out);
}

/**
 * election_wake - get the time for the next ELECTION_TIMER
 * @e: the candidate
 *
 * Return: the time, UINT64_MAX = none.
 */
uint64_t election_wake(const struct election *e)
{
	return election_leads(e) ? min_u64(e->wake, e->renew_at) : e->wake;
}

/**
 * election_leads - tell whether this node leads with the candidate's ballot
 * @e: the candidate
 *
 * Return: true if it does.
 */
bool election_leads(const struct election *e)
{
	return e->phase == ELECTION_FINISHING || e->phase == ELECTION_LEADING;
}
