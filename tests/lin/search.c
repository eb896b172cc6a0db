// SPDX-License-Identifier: GPL-2.0
/*
 * This file searches for an order of the operations (Wing and Gong, 1993). The search builds the
 * order by appending one operation after another. Appending an operation is called placing it. An
 * operation can be placed if both of these hold:
 * - No unplaced operation returned before this operation was invoked.
 * - The object, in its present state, gives the result that the operation has in the history.
 *
 * If no operation can be placed, the search takes back the operation that it placed last, and tries
 * another. If the search reaches the same state with the same placed operations a second time, it
 * does not continue from there (Lowe, 2017). Each key is searched on its own (Herlihy and Wing,
 * 1990).
 *
 * An operation with an unknown result is called a maybe. It may be placed or left out, so maybes
 * make the search expensive. These rules reduce the cost, and exclude no solution:
 * - Operations with known results are tried first.
 * - A maybe that does not change the state is not placed.
 * - Of two equal maybes, the one that was invoked first is placed first.
 * - An operation is not placed right after a maybe if it would also fit without that maybe, and
 *   would lead to the same state. The search tries the order without the maybe anyway, and that
 *   order can continue in every way that the order with the maybe can.
 *
 * In practice, few maybes take effect in a row. So the search first allows only one maybe in a row,
 * and raises this limit only if it finds no solution.
 */
#include <stdlib.h>
#include <string.h>

#include "lin.h"

/*
 * An invocation or a return of an operation with known results. Events form a circular list, linked
 * by array index. Element 0 of the array is the head of the list.
 */
struct event {
	size_t next;
	size_t prev;
	size_t op;
	bool returns;
};

/* The neighbours of an element in a circular list. Element 0 is the head of the list. */
struct link {
	size_t next;
	size_t prev;
};

struct frame {
	size_t index;
	bool is_maybe;
	struct lin_state before;
	size_t top;
	size_t used_top;
	size_t row;
};

/**
 * struct search - a search for an order of the operations on one key
 * @model: the kind of object
 * @prepared: data of the model
 * @limit: limit of memory in bytes
 * @sure: operations with known results, sorted by time of invocation
 * @n_sure: length of @sure
 * @maybe: operations with unknown results, sorted by time of invocation
 * @n_maybe: length of @maybe
 * @twin: for each operation in @maybe, one plus the index of the next equal operation, 0 = none
 * @free: list of the maybes that may be placed next; element i + 1 stands for @maybe[i]. If several
 *	unplaced maybes are equal, only the first of them is in the list.
 * @event: invocations and returns of the unplaced operations of @sure, as a list in order of time
 * @call: @call[i] is the index in @event of the invocation of @sure[i], and @call[@n_sure + i] is
 *	the index of its return
 * @placed: placed operations of @sure, one bit for each
 * @top: index of the highest set bit in @placed, plus one
 * @used: placed operations of @maybe, one bit for each
 * @used_top: index of the highest set bit in @used, plus one
 * @row: number of maybes that were placed since the last operation with a known result
 * @longest: highest @row that this run of the search allows
 * @cut: true if the search has skipped orders because of @longest
 * @state: state after all placed operations
 * @frame: placed operations in order
 * @depth: number of placed operations
 * @memo: visited states
 * @key: buffer for a key of @memo
 * @best: how far the search has got. The search is stuck when it reaches the return event of an
 *	operation that it cannot place. @best is the highest index in @event at which the search was
 *	stuck.
 * @steps: number of operations that were tried
 * @report: result for the caller
 */
struct search {
	const struct lin_model *model;
	void *prepared;
	size_t limit;
	const struct lin_op **sure;
	size_t n_sure;
	const struct lin_op **maybe;
	size_t n_maybe;
	size_t *twin;
	struct link *free;
	struct event *event;
	size_t *call;
	uint64_t *placed;
	size_t top;
	uint64_t *used;
	size_t used_top;
	size_t row;
	size_t longest;
	bool cut;
	struct lin_state state;
	struct frame *frame;
	size_t depth;
	struct lin_memo *memo;
	uint64_t *key;
	size_t best;
	uint64_t steps;
	struct lin_report *report;
};

static void *array(size_t n, size_t size)
{
	void *p = calloc(n + 1, size);

	if (!p)
		abort();
	return p;
}

static bool is_equal(const struct lin_state *a, const struct lin_state *b)
{
	return !memcmp(a, b, sizeof(*a));
}

static size_t words(size_t bits)
{
	return (bits + 63) / 64;
}

static void remove_event(struct search *s, size_t number)
{
	const struct event *e = &s->event[number];

	s->event[e->prev].next = e->next;
	s->event[e->next].prev = e->prev;
}

static void restore_event(struct search *s, size_t number)
{
	const struct event *e = &s->event[number];

	s->event[e->prev].next = number;
	s->event[e->next].prev = number;
}

/*
 * Write the key for the memo, and return the key's length. The key consists of the placed
 * operations and the state. To save space, the key stores the index of the first unplaced
 * operation. All operations below this index are placed, so the key leaves out the words of the
 * bitmap that cover only those operations.
 */
static size_t write_key(struct search *s)
{
	size_t first = s->event[0].next ? s->event[s->event[0].next].op : s->n_sure;
	size_t n = 0, i;

	s->key[n++] = first;
	s->key[n++] = s->top > first ? words(s->top) - first / 64 : 0;
	for (i = first / 64; s->top > first && i < words(s->top); i++)
		s->key[n++] = s->placed[i];
	memcpy(&s->key[n], &s->state, sizeof(s->state));
	return n + sizeof(s->state) / sizeof(s->key[0]);
}

static const struct lin_op *op_of(const struct search *s, const struct frame *f)
{
	return f->is_maybe ? s->maybe[f->index] : s->sure[f->index];
}

static void link_before(struct search *s, size_t number, size_t next)
{
	struct link *new = &s->free[number];

	new->next = next;
	new->prev = s->free[next].prev;
	s->free[new->prev].next = number;
	s->free[next].prev = number;
}

static void unlink_maybe(struct search *s, size_t number)
{
	const struct link *old = &s->free[number];

	s->free[old->prev].next = old->next;
	s->free[old->next].prev = old->prev;
}

/* Take a placed maybe off the list @free. Put the next equal maybe on the list, if there is one. */
static void use_maybe(struct search *s, size_t i)
{
	size_t next = s->free[i + 1].next;

	unlink_maybe(s, i + 1);
	if (!s->twin[i])
		return;
	while (next && next < s->twin[i])
		next = s->free[next].next;
	link_before(s, s->twin[i], next);
}

/* Undo use_maybe(). The caller must already have undone all later changes of the list. */
static void restore_maybe(struct search *s, size_t i)
{
	if (s->twin[i])
		unlink_maybe(s, s->twin[i]);
	s->free[s->free[i + 1].prev].next = i + 1;
	s->free[s->free[i + 1].next].prev = i + 1;
}

static void push(struct search *s, size_t i, bool is_maybe, const struct lin_state *state)
{
	s->frame[s->depth++] = (struct frame){
		i, is_maybe, s->state, s->top, s->used_top, s->row,
	};
	s->state = *state;
	s->row = is_maybe ? s->row + 1 : 0;
	if (is_maybe) {
		s->used[i / 64] |= 1ULL << i % 64;
		s->used_top = i + 1 > s->used_top ? i + 1 : s->used_top;
		use_maybe(s, i);
		return;
	}
	s->placed[i / 64] |= 1ULL << i % 64;
	s->top = i + 1 > s->top ? i + 1 : s->top;
	remove_event(s, s->call[i]);
	remove_event(s, s->call[s->n_sure + i]);
}

static struct frame pop(struct search *s)
{
	struct frame f = s->frame[--s->depth];
	size_t i = f.index;

	s->state = f.before;
	s->top = f.top;
	s->used_top = f.used_top;
	s->row = f.row;
	if (f.is_maybe) {
		s->used[i / 64] &= ~(1ULL << i % 64);
		restore_maybe(s, i);
	} else {
		s->placed[i / 64] &= ~(1ULL << i % 64);
		restore_event(s, s->call[s->n_sure + i]);
		restore_event(s, s->call[i]);
	}
	return f;
}

/* Would @op still lead to @state if the maybe just before it were left out? */
static bool is_useless(struct search *s, const struct lin_op *op, const struct lin_state *state)
{
	const struct frame *last = s->depth ? &s->frame[s->depth - 1] : NULL;
	struct lin_state without;

	if (!last || !last->is_maybe)
		return false;
	without = last->before;
	return s->model->step(s->prepared, op, &without) && is_equal(&without, state);
}

static bool put(struct search *s, size_t i, bool is_maybe)
{
	const struct lin_op *op = is_maybe ? s->maybe[i] : s->sure[i];
	struct lin_state state = s->state;

	s->report->steps++;
	s->steps++;
	if ((s->model->ruled_out && s->model->ruled_out(s->prepared, op, &state)) ||
	    !s->model->step(s->prepared, op, &state) ||
	    (is_maybe && is_equal(&state, &s->state)) ||
	    is_useless(s, op, &state))
		return false;
	if (is_maybe && s->row == s->longest) {
		s->cut = true;
		return false;
	}
	push(s, i, is_maybe, &state);
	if (lin_memo_add(s->memo, s->key, write_key(s), s->used,
			 words(s->used_top)))
		return true;
	pop(s);
	return false;
}

/*
 * The search has to go back, because it cannot place the operation whose return is event @number.
 * If the search has never got this far before, store that operation and the present order in the
 * report.
 */
static void note_stuck(struct search *s, size_t number, const struct lin_history *history)
{
	struct lin_report *r = s->report;
	size_t i;

	if (number <= s->best)
		return;
	s->best = number;
	r->stuck_at = number;
	r->stuck = s->sure[s->event[number].op];
	r->n_placed = s->depth;
	for (i = 0; i < s->depth; i++)
		r->placed[i] = op_of(s, &s->frame[i]);
	s->model->show(history, s->prepared, &s->state, r->state, sizeof(r->state));
}

/*
 * Has the search reached its limit? Stop when half of the allowed memory is in use, because arrays
 * double when they grow. The number of steps has a limit, too. That limit is proportional to the
 * allowed memory.
 */
static bool is_full(struct search *s)
{
	size_t bytes = lin_memo_bytes(s->memo);

	if (s->model->bytes)
		bytes += s->model->bytes(s->prepared);
	if (bytes > s->report->bytes)
		s->report->bytes = bytes;
	return bytes > s->limit / 2 || s->steps + lin_memo_work(s->memo) > 4 * s->limit;
}

static enum lin_verdict search(struct search *s, const struct lin_history *history)
{
	size_t at = s->event[0].next, maybe = s->free[0].next;
	struct frame last;

	while (s->event[0].next) {
		if (!s->event[at].returns) {
			if (put(s, s->event[at].op, false)) {
				at = s->event[0].next;
				maybe = s->free[0].next;
				if (is_full(s))
					return LIN_GAVE_UP;
			} else {
				at = s->event[at].next;
			}
			continue;
		}
		/*
		 * Event @at is a return. Only operations that were invoked before this return may
		 * come next. The search has tried all such operations with known results, so now
		 * try the maybes.
		 */
		if (maybe && s->maybe[maybe - 1]->invoke <= s->sure[s->event[at].op]->ret) {
			if (put(s, maybe - 1, true)) {
				at = s->event[0].next;
				maybe = s->free[0].next;
				if (is_full(s))
					return LIN_GAVE_UP;
			} else {
				maybe = s->free[maybe].next;
			}
			continue;
		}
		note_stuck(s, at, history);
		if (!s->depth)
			return LIN_VIOLATED;
		last = pop(s);
		at = last.is_maybe ? s->event[0].next : s->event[s->call[last.index]].next;
		maybe = s->free[last.is_maybe ? last.index + 1 : 0].next;
		while (last.is_maybe && !s->event[at].returns)
			at = s->event[at].next;
	}
	return LIN_PASSED;
}

/*
 * Run the search with a rising limit on the number of maybes in a row. If a run finds no solution
 * but has skipped orders because of this limit, one of those orders may be a solution. So the
 * search then runs again with a higher limit.
 */
static enum lin_verdict search_all(struct search *s, const struct lin_history *history)
{
	enum lin_verdict verdict;

	for (s->longest = 1;; s->longest *= 4) {
		s->memo = lin_memo_new();
		s->cut = false;
		verdict = search(s, history);
		lin_memo_free(s->memo);
		if (verdict != LIN_VIOLATED || !s->cut)
			return verdict;
	}
}

/* An event to sort. If the times are equal, invocations come before returns. */
struct moment {
	uint64_t time;
	size_t op;
	bool returns;
};

static int by_time(const void *a, const void *b)
{
	const struct moment *x = a, *y = b;

	if (x->time != y->time)
		return x->time < y->time ? -1 : 1;
	if (x->returns != y->returns)
		return x->returns ? 1 : -1;
	return x->op < y->op ? -1 : x->op > y->op;
}

static void link_events(struct search *s)
{
	struct moment *moment = array(2 * s->n_sure, sizeof(*moment));
	size_t i, n = 2 * s->n_sure;

	for (i = 0; i < s->n_sure; i++) {
		moment[2 * i] = (struct moment){ s->sure[i]->invoke, i, false };
		moment[2 * i + 1] = (struct moment){ s->sure[i]->ret, i, true };
	}
	qsort(moment, n, sizeof(*moment), by_time);
	s->event = array(n, sizeof(*s->event));
	s->call = array(n, sizeof(*s->call));
	for (i = 0; i <= n; i++) {
		s->event[i].next = i == n ? 0 : i + 1;
		s->event[i].prev = i ? i - 1 : n;
	}
	for (i = 0; i < n; i++) {
		s->event[i + 1].op = moment[i].op;
		s->event[i + 1].returns = moment[i].returns;
		s->call[(moment[i].returns ? s->n_sure : 0) + moment[i].op] = i + 1;
	}
	free(moment);
}

static bool is_same_op(const struct lin_model *model, const struct lin_op *a,
		       const struct lin_op *b)
{
	return a->verb == b->verb && a->n_args == b->n_args &&
	       (!model->by_client || a->client == b->client) &&
	       !memcmp(a->word, b->word, a->n_args * sizeof(*a->word));
}

static void link_twins(struct search *s)
{
	size_t i, j;

	s->twin = array(s->n_maybe, sizeof(*s->twin));
	s->free = array(s->n_maybe, sizeof(*s->free));
	for (i = 0; i < s->n_maybe; i++) {
		for (j = i; j > 0; j--)
			if (is_same_op(s->model, s->maybe[i], s->maybe[j - 1]))
				break;
		if (j)
			s->twin[j - 1] = i + 1;
		else
			link_before(s, i + 1, 0);
	}
}

/*
 * Prepare the model. If the operation @horizon is given, hide from the model all operations that
 * returned after it. find_stuck() explains why.
 */
static void *prepare(const struct lin_model *model, const struct lin_op *const *op, size_t n,
		     const struct lin_op *horizon)
{
	const struct lin_op **seen = array(n, sizeof(*seen));
	size_t i, n_seen = 0;
	bool passed = false;
	void *prepared;

	/* At equal times, use the order of by_time(). */
	for (i = 0; i < n; i++) {
		if (!horizon || op[i]->ret < horizon->ret ||
		    (op[i]->ret == horizon->ret && !passed))
			seen[n_seen++] = op[i];
		passed |= op[i] == horizon;
	}
	prepared = model->prepare(seen, n_seen);
	free(seen);
	return prepared;
}

/* Check the operations on one key. @op is sorted by time of invocation. */
static enum lin_verdict check_key(const struct lin_model *model,
				  const struct lin_history *history,
				  const struct lin_op *const *op, size_t n, size_t limit,
				  const struct lin_op *horizon, struct lin_report *report)
{
	struct search s = { .model = model, .limit = limit, .report = report };
	enum lin_verdict verdict;
	size_t i;

	s.state = model->first;
	s.sure = array(n, sizeof(*s.sure));
	s.maybe = array(n, sizeof(*s.maybe));
	for (i = 0; i < n; i++) {
		if (op[i]->outcome == LIN_OK)
			s.sure[s.n_sure++] = op[i];
		else if (op[i]->outcome == LIN_MAYBE)
			s.maybe[s.n_maybe++] = op[i];
	}
	link_events(&s);
	link_twins(&s);
	s.placed = array(words(s.n_sure), sizeof(*s.placed));
	s.used = array(words(s.n_maybe), sizeof(*s.used));
	s.frame = array(n, sizeof(*s.frame));
	s.key = array(words(s.n_sure) + 8, sizeof(*s.key));
	s.prepared = model->prepare ? prepare(model, op, n, horizon) : NULL;
	report->placed = realloc(report->placed, (n + 1) * sizeof(*report->placed));
	if (!report->placed)
		abort();
	verdict = search_all(&s, history);
	if (model->release)
		model->release(s.prepared);
	free(s.key);
	free(s.frame);
	free(s.used);
	free(s.placed);
	free(s.free);
	free(s.twin);
	free(s.call);
	free(s.event);
	free(s.maybe);
	free(s.sure);
	return verdict;
}

/*
 * The search has found a violation. Now find the first operation whose result does not fit.
 *
 * The model may have ruled out operations because of results that come much later in the history.
 * In that case the search got stuck too early, and has reported the wrong operation. So repeat the
 * search, and hide from the model all operations that returned after the reported one. Do this
 * until the search gets no further. If a repetition gives up, keep the previous report.
 */
static void find_stuck(const struct lin_model *model, const struct lin_history *history,
		       const struct lin_op *const *op, size_t n, size_t limit,
		       struct lin_report *report)
{
	struct lin_report further = { 0 };
	size_t best = report->stuck_at;

	while (check_key(model, history, op, n, limit, report->stuck, &further) ==
	       LIN_VIOLATED && further.stuck_at > best) {
		free(report->placed);
		*report = further;
		best = further.stuck_at;
		memset(&further, 0, sizeof(further));
	}
	free(further.placed);
}

static int by_key(const void *a, const void *b)
{
	const struct lin_op *x = *(const struct lin_op *const *)a;
	const struct lin_op *y = *(const struct lin_op *const *)b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->invoke != y->invoke)
		return x->invoke < y->invoke ? -1 : 1;
	return x < y ? -1 : x > y;
}

/**
 * lin_check - check whether a history is linearizable
 * @model: the model, which is the same for all keys of the history
 * @history: the operations
 * @limit: limit of memory for one key, in bytes
 * @report: the result; the caller frees it with lin_report_free()
 *
 * If one key is not linearizable, the history is not linearizable. This verdict holds even if the
 * search gave up on another key.
 *
 * Return: the verdict.
 */
enum lin_verdict lin_check(const struct lin_model *model, const struct lin_history *history,
			   size_t limit, struct lin_report *report)
{
	const struct lin_op **op = array(history->n_ops, sizeof(*op));
	size_t first, n;

	memset(report, 0, sizeof(*report));
	for (n = 0; n < history->n_ops; n++)
		op[n] = &history->op[n];
	qsort(op, n, sizeof(*op), by_key);
	for (first = 0; first < history->n_ops; first += n) {
		enum lin_verdict verdict;

		for (n = 1; first + n < history->n_ops && op[first + n]->key == op[first]->key; n++)
			;
		verdict = check_key(model, history, op + first, n, limit, NULL, report);
		if (verdict == LIN_VIOLATED) {
			if (model->ruled_out)
				find_stuck(model, history, op + first, n, limit / 64, report);
			report->verdict = verdict;
			report->key = op[first]->key;
			break;
		}
		if (verdict == LIN_GAVE_UP && report->verdict == LIN_PASSED) {
			report->verdict = verdict;
			report->key = op[first]->key;
		}
	}
	free(op);
	return report->verdict;
}

void lin_report_free(struct lin_report *report)
{
	free(report->placed);
	report->placed = NULL;
}
