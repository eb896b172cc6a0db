// SPDX-License-Identifier: GPL-2.0
/*
 * Elections: when a candidate gets a ballot, and how it becomes the leader with it. Its
 * main phases, in order:
 *
 * FOLLOWING: this node follows a leader.
 *
 * ASKING: this node follows no leader, but other voters may still follow one. So the
 * candidate asks them. It goes on once a quorum, including this node, follows no leader, and
 * each of these voters has answered lately (P38). Without such a quorum it gets no ballot, so
 * a node that alone misses the heartbeats cannot disturb the leader.
 *
 * WAITING: the candidate backs off for a random time, longer with a low priority or after
 * lost elections, and as long as another candidate makes progress.
 *
 * PREPARING: phase 1 of Paxos. The candidate gets a new ballot, prepares it for all
 * instances that may be open, and merges the promises by the value rule (P13). When a
 * quorum has promised, it asks the kernel for a grant: after that the kernel proposes new
 * values with this ballot, at instances above all reported votes. Now this node leads.
 *
 * FINISHING: phase 2 for the instances below the grant that are still open, many at once.
 * The candidate proposes the reported value that has the highest ballot, or a no-op if no voter
 * of the quorum reported a vote for the instance.
 *
 * LEADING: the kernel proposes new values. The candidate renews the grant.
 */
#include <errno.h>
#include <string.h>

#include "election.h"

#define MS	1000ull

/* Time between two renewals of the grant. The kernel ends it 3 s after the last renewal. */
#define RENEW	(1000 * MS)

/*
 * Longest pause before the members are asked again. The first pause is half an election
 * timeout, and each further one is twice as long.
 */
#define ASK_MAX	(1000 * MS)

/*
 * After each lost election the back-off and the time for promises are doubled, but not more
 * than this many times. They grow because disks and links may be slower than the timeouts of
 * the group.
 */
#define LOSSES_MAX	6u

/* After it resigned, a candidate begins no election for this many election timeouts. */
#define RESIGNED_TIMEOUTS	10

/*
 * The random part of a back-off is at most four election timeouts. If another candidate outbid this
 * one after a phase 1 of more than a timeout, the random part is at most four times as long as that
 * phase, up to BACK_OFF_MAX. So candidates on slow disks and links rarely outbid each other.
 */
#define BACK_OFF_MAX	(2000 * MS)

/* Cap for the journal's write time, because a longer write was probably a single stall. */
#define WRITE_MAX	(1000 * MS)

/* Shortest time limit for phase 1, for groups with very short election timeouts. */
#define PREPARE_MIN	(20 * MS)

/*
 * The kernel refuses a grant that does not begin above all votes that it knows. Such a vote
 * may be in a page of a promise that has not reached this process yet. So the candidate asks
 * again until the time limit of phase 1. The first pause is 1 ms, and it is doubled at most
 * GRANT_DOUBLES times. After other errors the candidate asks GRANT_TRIES times in all.
 */
#define GRANT_TRIES	4
#define GRANT_DOUBLES	5u

/* Time until a value that the kernel could not propose is proposed again. */
#define FINISH_SOON	(1 * MS)

/* Time until a value that is not chosen yet is proposed again. */
#define FINISH_AGAIN	(200 * MS)

/* Most instances below the grant where the candidate proposes values at the same time. */
#define FINISH_OPEN	256

/*
 * A candidate that completes no instance for this time gives up its ballot. It may be unable
 * to fetch a reported value, and the next ballot may get its promises from voters that did
 * not report this value. The time is FINISH_TIMEOUTS election timeouts, at least FINISH_MIN,
 * because an instance takes two round trips, and each may take an election timeout. It is
 * doubled after each lost election, up to FINISH_MAX.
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

/* Longest age of an answer. An older one may be from the time before the leader was lost. */
static uint64_t election_max_age(const struct election *e)
{
	return 2 * e->group.timeout_max +
	       ELECTION_PRIORITY_MAX * e->group.timeout_min / 2;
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
 * Does a quorum follow no leader? Only voters that answered lately count, because they and
 * this node reach each other.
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
 * Has another member decided a whole window more? Then this node must learn from it first,
 * and not lead. Members that do not answer are skipped, because this node cannot learn from
 * them.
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
 * Time that a voter may need to make an answer durable. A write may be in flight before the one
 * that the answer needs. The candidate assumes that all disks are like that of its node.
 */
static uint64_t election_disk_time(const struct election *e)
{
	return 2 * min_u64(e->group.write_time, WRITE_MAX);
}

/* Time limit for phase 1. First this node's promise becomes durable, then those of the others. */
static uint64_t election_prepare_max(const struct election *e)
{
	return (max_u64(2 * e->group.timeout_max, PREPARE_MIN) << e->losses) +
	       2 * election_disk_time(e);
}

/*
 * Time limit for completing an instance. It is longer after each lost election, but no new
 * value is decided meanwhile, so there is a maximum.
 */
static uint64_t election_finish_max(const struct election *e)
{
	uint64_t least = max_u64(FINISH_TIMEOUTS * e->group.timeout_max, FINISH_MIN);

	return min_u64(least << e->losses, max_u64(least, FINISH_MAX)) + election_disk_time(e);
}

static void election_follow(struct election *e, uint64_t now)
{
	e->waited = false;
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
	uint64_t spread = min_u64(max_u64(e->group.timeout_min / 2, MS) << e->losses, most);
	uint64_t rank = ELECTION_PRIORITY_MAX - e->priority;

	election_enter_phase(e, now, ELECTION_WAITING);
	e->wake = now + least + election_random(e) % spread +
		  rank * (e->group.timeout_min / 2);
}

/* A member has answered. If a quorum now follows no leader, stop asking. */
static void election_check_answers(struct election *e, uint64_t now)
{
	if (!election_quorum_has_no_leader(e, now))
		return;
	if (!e->waited) {
		election_back_off(e, now, 0);
		return;
	}
	/* The candidate backed off before it asked, so now only check for other candidates. */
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
 * Is another candidate in phase 1, and did it lately fetch a page of this node's promise? That
 * candidate will soon lead, unless a higher ballot makes it begin again.
 */
static bool election_other_progresses(const struct election *e)
{
	return e->group.prepares && e->group.since < e->group.timeout_max + election_disk_time(e);
}

/*
 * The back-off is over. If this node's acceptor promised a ballot meanwhile, another
 * candidate was faster and will soon lead. Give it the time to send its first heartbeat.
 * A node that is behind learns meanwhile. It has lost no election, so its back-off does not
 * grow.
 */
static void election_check_others(struct election *e, uint64_t now,
				  struct election_outbox *out)
{
	if (e->group.promised > e->highest || election_other_progresses(e) ||
	    election_is_behind(e, now, e->group.prefix)) {
		e->highest = max_u64(e->highest, e->group.promised);
		election_back_off(e, now, max_u64(e->group.timeout_min / 2, MS));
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
		/* A new membership may need fewer answers. */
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

static void election_handle_leader(struct election *e, uint64_t now, uint64_t ballot,
				   struct election_outbox *out)
{
	e->leader = ballot;
	e->highest = max_u64(e->highest, ballot);
	switch (e->phase) {
	case ELECTION_FOLLOWING:
		if (ballot)
			break;
		/*
		 * Forget the lost elections if the leader led for long. If its lead ended early,
		 * that leader probably could not complete the open instances either.
		 */
		if (now - e->since >= 2 * election_finish_max(e))
			e->losses = 0;
		election_restart(e, now, out);
		break;
	case ELECTION_ASKING:
	case ELECTION_WAITING:
		if (ballot)
			election_follow(e, now);
		break;
	case ELECTION_PREPARING:
		/*
		 * Give way to a leader with a higher ballot. A leader with a lower ballot is
		 * stopped by the promises for this election, so in that case go on with the
		 * election.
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
 * Merge one more vote at the fast ballot of a report. If a value may have a fast quorum, it has
 * more than half of the votes that a quorum reports, because Q1 + 2F > 2n. Otherwise any value is
 * allowed (P13). So it is enough to find a majority. See Boyer and Moore, "MJRTY", 1991.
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
 * Merge one more vote into the report of its instance by the value rule (P13). The rule
 * needs only the value with the highest ballot, so the votes can be merged one by one.
 * Return false if the ballot is of no use any more.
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
 * Read a promise of an ignored voter. The value rule (P13) does not need its votes, because
 * the other voters are a quorum. But the grant must begin above all votes, including this voter's.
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
	 * Count the complete promises here. The kernel's flag also counts pages that were
	 * lost on the way to this process, and the value rule would miss their votes (P6).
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
	/* A long promise has many pages, so each page extends the time limit. */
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
	/* This node has a new membership, for which the ballot is void. */
	if (refused->refusal == PAXOS_REFUSAL_MEMBERSHIP && refused->node == e->group.node) {
		election_drop_ballot(e, out);
		election_begin(e, now, out);
		return;
	}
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
 * Propose the value of the report, or a no-op if there is none (P13). Return false if the
 * outbox is full.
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
 * Propose values at the open instances below the grant. If a voter reported a value as
 * chosen, propose it all the same: the kernel fetches its bytes, or says at once that the
 * instance is decided here.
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
 * No result came, so propose the values again. The reports do not change after phase 1, so
 * each instance gets the same value again (P11).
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
		e->wake = now + RESIGNED_TIMEOUTS * e->group.timeout_max;
}

static void election_handle_end(struct election *e, uint64_t now, uint64_t ballot,
				uint32_t why, uint64_t highest,
				struct election_outbox *out)
{
	e->highest = max_u64(e->highest, highest);
	if (!election_leads(e) || ballot != e->ballot)
		return;
	/*
	 * This node no longer follows its own ballot. The kernel says so by ELECTION_LEADER
	 * too, but on another socket, so that event may come later.
	 */
	if (e->leader == ballot)
		e->leader = 0;
	/* A new membership ended the grant, not a rival. So go on at once with a new ballot. */
	if (why == PAXOS_GRANT_MEMBERSHIP) {
		election_drop_ballot(e, out);
		election_begin(e, now, out);
		return;
	}
	/* Do not take part in the next election, so that another node leads. */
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
		 * The kernel refuses the grant because it knows of a vote at or above the grant's
		 * first instance. The page with this vote is on the way to this process, or was
		 * lost and will be fetched again.
		 */
		if (e->tries && (error == -EINVAL || e->tries < GRANT_TRIES))
			e->wake = min_u64(now + (MS << min_u64(e->tries - 1, GRANT_DOUBLES)),
					  e->until);
		else
			election_lose(e, now, out);
		break;
	case ELECTION_FINISHING:
		/* Instance 0 means that the renewal failed, so the grant has ended. */
		if (!instance) {
			election_lose(e, now, out);
			break;
		}
		/*
		 * The kernel had no memory or no room in the window, or was fetching
		 * another value. Try again soon.
		 */
		if (instance >= e->next && instance < e->first) {
			election_find_report(e, instance)->asked = false;
			e->upto = min_u64(e->upto, instance);
		}
		e->wake = now + FINISH_SOON;
		break;
	case ELECTION_LEADING:
		/* In this phase only the renewal can fail. So the grant has ended. */
		election_lose(e, now, out);
		break;
	default:
		break;
	}
}

/* Are the voters a quorum without the ignored ones? */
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
 * No instance was completed in time. The bytes of a value may be out of reach, because long
 * datagrams from the voters that reported it are lost. If the other voters are a quorum,
 * their promises are enough (P13), so prepare another ballot and ignore these voters.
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
 * Events were lost, so get the state from the kernel. In phase 1 a promise may be lost, so
 * begin again.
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
 * @reports: room for the votes in promises; the candidate uses it as long as it exists
 * @room: number of @reports, twice the window of the group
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
 * @out: set to the actions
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
 * @out: set to the actions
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
		election_handle_leader(e, now, event->leader, out);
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
	/* Check the timers after other events too, because events may come without a pause. */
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
