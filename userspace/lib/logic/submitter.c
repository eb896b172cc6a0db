// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A submitter decides which values of a session to submit, and which values to submit again. It
 * does no I/O and reads no clock.
 *
 * A value is applied only after all earlier values of its client (P28). Suppose that value 5 is
 * lost, or is chosen later than value 6. Value 6 is then chosen, but the nodes skip it, so the
 * client must submit it again. The client does so only after value 5 is applied, because the nodes
 * might otherwise skip value 6 again.
 *
 * A completion is the kernel's report of the instance at which a submitted value was chosen. The
 * submitter needs only the completions of its own client, because values of other clients do not
 * affect the session. It needs these completions in the order of the log. But completions do not
 * show whether the session has expired, so the caller must check that with
 * paxosnl_session_is_open().
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "paxosnl.h"

enum submitter_state {
	SUBMITTER_DUE = 1,	/* to be submitted */
	SUBMITTER_SENT,		/* submitted, no completion yet */
	SUBMITTER_SKIPPED,	/* chosen and skipped; waits for the values before it */
};

/**
 * struct submitter_slot - one value
 * @state: enum submitter_state; not valid after the value was applied
 * @times: how often the value was submitted
 * @instance: instance where the value was applied
 */
struct submitter_slot {
	enum submitter_state state;
	unsigned int times;
	uint64_t instance;
};

/**
 * struct paxosnl_submitter - the state of a session at its client
 * @applied: last sequence that is applied
 * @added: last sequence that paxosnl_submitter_add() gave out
 * @cursor: sequence where the search for the next value to submit begins; all values above @applied
 *	and below @cursor are SUBMITTER_SENT
 * @instance: instance of the last completion
 * @at: instance where the value with sequence @applied was applied
 * @closed: instance that closed the session, 0 = it is open
 * @window: maximum number of values that have a sequence but are not applied yet
 * @size: number of slots, a power of two, at least @window
 * @slots: the values; the index of a value is its sequence modulo @size
 */
struct paxosnl_submitter {
	uint64_t applied;
	uint64_t added;
	uint64_t cursor;
	uint64_t instance;
	uint64_t at;
	uint64_t closed;
	uint64_t window;
	size_t size;
	struct submitter_slot slots[];
};

static struct submitter_slot *submitter_slot(struct paxosnl_submitter *s,
					     uint64_t sequence)
{
	return &s->slots[sequence & (s->size - 1)];
}

static void submitter_mark(struct paxosnl_submitter *s, uint64_t sequence,
			   enum submitter_state state)
{
	submitter_slot(s, sequence)->state = state;
	if (s->cursor > sequence)
		s->cursor = sequence;
}

static bool submitter_outstanding(const struct paxosnl_submitter *s,
				  uint64_t sequence)
{
	return sequence > s->applied && sequence <= s->added;
}

static void submitter_apply(struct paxosnl_submitter *s, uint64_t instance)
{
	uint64_t sequence = ++s->applied;

	submitter_slot(s, sequence)->instance = instance;
	s->at = instance;
	if (s->cursor <= sequence)
		s->cursor = sequence + 1;
	/* The skipped values that directly follow this one can now be submitted again. */
	while (++sequence <= s->added &&
	       submitter_slot(s, sequence)->state == SUBMITTER_SKIPPED)
		submitter_mark(s, sequence, SUBMITTER_DUE);
}

int paxosnl_submitter_open(struct paxosnl_submitter **sp, unsigned int window)
{
	struct paxosnl_submitter *s;
	size_t size = 1;

	*sp = NULL;
	if (!window)
		return -EINVAL;
	while (size < window)
		size *= 2;
	s = calloc(1, sizeof(*s) + size * sizeof(s->slots[0]));
	if (!s)
		return -ENOMEM;
	s->cursor = 1;
	s->window = window;
	s->size = size;
	*sp = s;
	return 0;
}

void paxosnl_submitter_resume(struct paxosnl_submitter *s, uint64_t applied)
{
	s->applied = applied;
	if (s->added < applied)
		s->added = applied;
	s->cursor = applied + 1;
}

void paxosnl_submitter_close(struct paxosnl_submitter *s)
{
	free(s);
}

int paxosnl_submitter_add(struct paxosnl_submitter *s, uint64_t *sequence)
{
	if (s->closed || s->added == UINT64_MAX)
		return -ESHUTDOWN;
	if (s->added - s->applied >= s->window)
		return -EAGAIN;
	*sequence = ++s->added;
	submitter_slot(s, s->added)->times = 0;
	submitter_mark(s, s->added, SUBMITTER_DUE);
	return 0;
}

uint64_t paxosnl_submitter_next(struct paxosnl_submitter *s)
{
	if (s->closed)
		return 0;
	while (s->cursor <= s->added) {
		struct submitter_slot *slot = submitter_slot(s, s->cursor);

		if (slot->state == SUBMITTER_SKIPPED)
			return 0;
		/*
		 * A value can begin a session if its sequence is 1 more than a multiple of
		 * PAXOSNL_SESSION_STEP. Suppose that such a value overtakes the client's first
		 * value. It then begins the session, and the nodes skip all values with lower
		 * sequences. So submit such a value only after all earlier values are applied.
		 */
		if (s->cursor % PAXOSNL_SESSION_STEP == 1 && s->cursor != s->applied + 1)
			return 0;
		if (slot->state == SUBMITTER_DUE) {
			slot->state = SUBMITTER_SENT;
			slot->times++;
			return s->cursor++;
		}
		s->cursor++;
	}
	return 0;
}

void paxosnl_submitter_returned(struct paxosnl_submitter *s, uint64_t sequence)
{
	if (!submitter_outstanding(s, sequence) ||
	    submitter_slot(s, sequence)->state != SUBMITTER_SENT)
		return;
	submitter_slot(s, sequence)->times--;
	submitter_mark(s, sequence, SUBMITTER_DUE);
}

void paxosnl_submitter_again(struct paxosnl_submitter *s)
{
	uint64_t sequence;

	for (sequence = s->added; sequence > s->applied; sequence--)
		submitter_mark(s, sequence, SUBMITTER_DUE);
	if (!s->closed)
		s->instance = s->at;
}

int paxosnl_submitter_completed(struct paxosnl_submitter *s, uint32_t kind,
				uint64_t sequence, uint64_t instance,
				struct paxosnl_delivery *delivery)
{
	if (instance <= s->instance)
		return -EINVAL;
	if (kind != PAXOS_KIND_VALUE && kind != PAXOS_KIND_CLOSE)
		return -EPROTONOSUPPORT;
	if (kind == PAXOS_KIND_VALUE && (!sequence || sequence > s->added))
		return -EBADMSG;
	s->instance = instance;
	memset(delivery, 0, sizeof(*delivery));
	if (kind == PAXOS_KIND_CLOSE) {
		if (!s->closed)
			s->closed = instance;
		delivery->verdict = PAXOSNL_SKIP_CLOSE;
		delivery->instance = s->closed;
	} else if (sequence <= s->applied) {
		delivery->verdict = PAXOSNL_SKIP_REPEAT;
		if (s->applied - sequence < s->size)
			delivery->instance =
				submitter_slot(s, sequence)->instance;
	} else if (s->closed) {
		delivery->verdict = PAXOSNL_SKIP_CLOSED;
		delivery->instance = s->closed;
	} else if (sequence == s->applied + 1) {
		submitter_apply(s, instance);
		delivery->verdict = PAXOSNL_DELIVER;
		delivery->instance = instance;
	} else {
		/*
		 * An earlier value is missing, so the nodes skip this value. The value may already
		 * be SUBMITTER_DUE again, for example after paxosnl_submitter_again(). In that case
		 * leave its state unchanged.
		 */
		if (submitter_slot(s, sequence)->state == SUBMITTER_SENT)
			submitter_mark(s, sequence, SUBMITTER_SKIPPED);
		delivery->verdict = s->applied ? PAXOSNL_SKIP_GAP :
				    PAXOSNL_SKIP_UNKNOWN;
	}
	delivery->applied = s->applied;
	return 0;
}

int paxosnl_submitter_told(struct paxosnl_submitter *s, uint64_t sequence,
			   uint64_t instance, struct paxosnl_delivery *delivery)
{
	if (submitter_outstanding(s, sequence)) {
		struct submitter_slot *slot = submitter_slot(s, sequence);

		if (!instance && slot->state == SUBMITTER_SENT)
			submitter_mark(s, sequence, SUBMITTER_DUE);
		if (instance && slot->times > 1)
			return -ESTALE;
	}
	if (!instance)
		return -EAGAIN;
	return paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, sequence,
					   instance, delivery);
}

uint64_t paxosnl_submitter_applied(const struct paxosnl_submitter *s)
{
	return s->applied;
}

uint64_t paxosnl_submitter_added(const struct paxosnl_submitter *s)
{
	return s->added;
}
