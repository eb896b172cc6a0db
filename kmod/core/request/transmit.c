// SPDX-License-Identifier: GPL-2.0
/*
 * Puts submissions into SUBMITs, as far as the flow allows; forward.c says where they go and when.
 * Long values travel as parts.
 */
#include "leader/leader.h"
#include "replica/catchup_serve.h"
#include "state/submission.h"
#include "transmit.h"
#include "transport/path.h"
#include "transport/retry.h"

/* A step sends at most this many submissions to another node. The next step sends more. */
#define STEP_SUBMISSIONS	48

static bool is_long(const struct paxos_submission *s)
{
	return s->value->length > PAXOS_INLINE_MAX;
}

static struct paxos_out *new_submit(struct paxos_core *core, const struct paxos_submission *s,
				    struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_SUBMIT,
						     paxos_node_bit(paxos_submission_route(all)));

	if (!out)
		return NULL;
	out->msg.submit.ballot = all->ballot;
	out->msg.submit.number = s->number;
	/*
	 * Tell the receiver not to wait for lower numbers. The values with those numbers already
	 * have an instance or were dropped.
	 */
	out->msg.submit.base = all->first_unacked->number;
	out->msg.submit.keep = true;
	return out;
}

/* Give a submission the next number, unless it has one from an earlier transmission. */
static void number_submission(struct paxos_submissions *all, struct paxos_submission *s)
{
	if (s->ballot == all->ballot)
		return;
	s->ballot = all->ballot;
	s->number = all->number++;
}

static u64 number_of(const struct paxos_submissions *all, const struct paxos_submission *s)
{
	return s->ballot == all->ballot ? s->number : all->number;
}

/*
 * Would the leader have to refuse this value because its window has no room for the bytes? The
 * estimate assumes that the undecided values are as long as this one.
 */
static bool exceeds_window(const struct paxos_core *core, const struct paxos_submission *s)
{
	const struct paxos_submissions *all = &core->submissions;
	const u64 number = number_of(all, s);

	return s != all->oldest && all->oldest->ballot == all->ballot &&
	       (number - all->oldest->number + 1) * s->value->length > core->log.window_bytes;
}

/* May @s follow @last in @out? */
static bool may_follow(const struct paxos_core *core, const struct paxos_submission *last,
		       const struct paxos_submission *s, const struct paxos_out *out,
		       const struct paxos_outbox *ob)
{
	return number_of(&core->submissions, s) == last->number + 1 && !s->offset &&
	       s->sent == out->msg.submit.again && out->msg.n_entries < PAXOS_LEADER_VALUES &&
	       ob->n_entries < ob->max_entries - PAXOS_FLOW_RESERVE && !exceeds_window(core, s);
}

/* The wait for the oldest value begins when its last bytes leave. */
static void note_sent(struct paxos_core *core, struct paxos_submission *s)
{
	struct paxos_submissions *all = &core->submissions;

	if (s == all->first_unacked && !s->sent && !all->relay)
		paxos_retry_submissions(core);
	s->sent_ns = core->now_ns;
	s->offset = 0;
	s->sent = true;
	s->repaired = s->lost;
	s->lost = false;
}

/* Append what is left of @s. Returns false if the datagram is full before the value ends. */
static bool put_submission(struct paxos_core *core, struct paxos_submission *s,
			   struct paxos_out *out, struct paxos_outbox *ob)
{
	bool whole;

	if (is_long(s)) {
		s->offset += paxos_outbox_part(ob, out, 0, 0, s->value, s->offset, false);
		whole = s->offset == s->value->length;
	} else {
		whole = paxos_outbox_append(ob, out, 0, 0, s->value, false);
	}
	if (whole || s->offset)
		number_submission(&core->submissions, s);
	if (whole)
		note_sent(core, s);
	return whole;
}

/*
 * Send one SUBMIT that begins with @s. It takes further values while they fit and have the
 * following numbers. Returns the first submission that has bytes left.
 */
static struct paxos_submission *send_submit(struct paxos_core *core, struct paxos_submission *s,
					    struct paxos_outbox *ob)
{
	const bool repair = s->lost;
	struct paxos_submission *last;
	struct paxos_out *out;

	number_submission(&core->submissions, s);
	out = new_submit(core, s, ob);
	if (PAXOS_VIOLATED(!out))
		return s->younger;
	out->msg.submit.again = s->sent;
	out->limit = paxos_path_limit(core, out->to);
	while (put_submission(core, s, out, ob)) {
		last = s;
		s = s->younger;
		if (!s || s->lost != repair || !may_follow(core, last, s, out, ob))
			break;
	}
	paxos_flow_charge(core, out->to, out->size);
	return s;
}

/*
 * Nothing was acknowledged in time. The values are more often slow than lost, so repeat only the
 * last one, and of a long one only its id. The receiver then says what it lacks.
 */
void paxos_transmit_probe(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	struct paxos_submission *last = all->next_to_send ? all->next_to_send->older :
							    all->youngest;
	struct paxos_out *out;

	if (!paxos_transfer_open(core, paxos_node_bit(paxos_submission_route(all)), ob))
		return;
	all->probes = false;
	if (all->first_unacked == all->next_to_send || !last || last->ballot != all->ballot)
		return;
	out = new_submit(core, last, ob);
	if (PAXOS_VIOLATED(!out || !paxos_outbox_append(ob, out, 0, 0, last->value, false)))
		return;
	out->msg.submit.again = true;
	paxos_flow_charge(core, out->to, out->size);
	all->probed = true;
}

/* Repeat the values that the leader has reported as missing. O(submissions) */
void paxos_transmit_lost(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	const u64 to = paxos_node_bit(paxos_submission_route(all));
	struct paxos_submission *s = all->first_unacked;

	while (s && s != all->next_to_send) {
		if (!s->lost)
			s = s->younger;
		else if (paxos_transfer_open(core, to, ob))
			s = send_submit(core, s, ob);
		else
			return;
	}
	all->repairs = false;
}

void paxos_transmit_new(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	const u64 to = paxos_node_bit(paxos_submission_route(all));
	const u16 most = (u16)(ob->n_entries + STEP_SUBMISSIONS);

	all->held = true;
	while (all->next_to_send && !exceeds_window(core, all->next_to_send) &&
	       paxos_transfer_open(core, to, ob)) {
		if (ob->n_entries >= most) {
			all->held = false;
			return;
		}
		all->next_to_send = send_submit(core, all->next_to_send, ob);
	}
	if (!all->next_to_send && is_long(all->youngest))
		paxos_flow_expect(core, paxos_submission_route(all), all->youngest->value->length);
}
