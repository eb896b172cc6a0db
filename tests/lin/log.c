// SPDX-License-Identifier: GPL-2.0
/*
 * A log, which stores values without gaps. The first index is 1. A stored value never changes.
 *
 *	append V = ok INDEX
 *	read INDEX = ok V | ok none	none: the log is shorter
 *	prefix N = ok V...		the first N values, or all if there are fewer
 *
 * The search tries many orders of the appends, and so builds many different logs. Each of these
 * logs is stored once and gets a number. A log is stored as a shorter log plus one more value. The
 * state of the object is the number of its log, so equal logs give equal states.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lin.h"

enum { APPEND, READ, PREFIX };

static const struct lin_verb verbs[] = {
	[APPEND] = { "append", "w", "n" },
	[READ] = { "read", "n", "w" },
	[PREFIX] = { "prefix", "n", "w*" },
	{ NULL, NULL, NULL },
};

/*
 * A stored log. It consists of the shorter log whose number is @before, followed by @value. Number
 * 0 is the empty log. @jump is the number of another prefix of this log. @jump is chosen so that
 * any prefix can be reached by following only a few @jump and @before links (Myers, 1983).
 */
struct stored_log {
	uint64_t before;
	uint64_t jump;
	uint64_t value;
	uint64_t length;
};

struct logs {
	struct stored_log *log;
	size_t n;
	size_t size;
	size_t *slot;		/* hash table by (before, value): number of the log, 0 = none */
	size_t n_slots;
	uint64_t *known;	/* for each index, the value that a result shows there */
	uint64_t n_known;
};

static size_t place(const struct logs *logs, uint64_t before, uint64_t value)
{
	uint64_t hash = (before * 0x9e3779b97f4a7c15ULL ^ value) * 0xbf58476d1ce4e5b9ULL;
	size_t i = (hash ^ hash >> 31) & (logs->n_slots - 1);

	for (; logs->slot[i]; i = (i + 1) & (logs->n_slots - 1)) {
		const struct stored_log *log = &logs->log[logs->slot[i]];

		if (log->before == before && log->value == value)
			break;
	}
	return i;
}

static void grow(struct logs *logs)
{
	size_t i;

	logs->size = logs->size ? 2 * logs->size : 64;
	logs->log = realloc(logs->log, logs->size * sizeof(*logs->log));
	free(logs->slot);
	logs->n_slots = 2 * logs->size;
	logs->slot = calloc(logs->n_slots, sizeof(*logs->slot));
	if (!logs->log || !logs->slot)
		abort();
	for (i = 1; i < logs->n; i++)
		logs->slot[place(logs, logs->log[i].before, logs->log[i].value)] = i;
}

static uint64_t appended(struct logs *logs, uint64_t before, uint64_t value)
{
	struct stored_log *b, *log;
	size_t i;

	if (logs->n == logs->size)
		grow(logs);
	i = place(logs, before, value);
	if (logs->slot[i])
		return logs->slot[i];
	b = &logs->log[before];
	log = &logs->log[logs->n];
	log->before = before;
	log->value = value;
	log->length = b->length + 1;
	log->jump = before;
	if (b->length - logs->log[b->jump].length ==
	    logs->log[b->jump].length - logs->log[logs->log[b->jump].jump].length)
		log->jump = logs->log[b->jump].jump;
	logs->slot[i] = logs->n;
	return logs->n++;
}

/* Returns the prefix of @log that has @length values. */
static uint64_t cut(const struct logs *logs, uint64_t log, uint64_t length)
{
	while (logs->log[log].length > length) {
		uint64_t jump = logs->log[log].jump;

		log = logs->log[jump].length >= length ? jump : logs->log[log].before;
	}
	return log;
}

/*
 * Remember that a result shows @value at @index. If two results show different values, keep the
 * first value. The search will find the contradiction.
 */
static void store_known(struct logs *logs, uint64_t index, uint64_t value)
{
	if (index && index < logs->n_known && logs->known[index] == LIN_NONE)
		logs->known[index] = value;
}

static void *prepare(const struct lin_op *const *op, size_t n)
{
	struct logs *logs = calloc(1, sizeof(*logs));
	uint64_t k;
	size_t i;

	if (!logs)
		abort();
	grow(logs);
	logs->log[0] = (struct stored_log){ 0 };
	logs->n = 1;
	/* The log cannot be longer than the number of operations. */
	logs->n_known = n + 1;
	logs->known = calloc(logs->n_known, sizeof(*logs->known));
	if (!logs->known)
		abort();
	for (k = 0; k < logs->n_known; k++)
		logs->known[k] = LIN_NONE;
	for (i = 0; i < n; i++) {
		const uint64_t *result = op[i]->word + op[i]->n_args;

		if (op[i]->outcome != LIN_OK)
			continue;
		if (op[i]->verb == APPEND)
			store_known(logs, result[0], op[i]->word[0]);
		else if (op[i]->verb == READ)
			store_known(logs, op[i]->word[0], result[0]);
		else
			for (k = 0; k < op[i]->n_results; k++)
				store_known(logs, k + 1, result[k]);
	}
	return logs;
}

static void release(void *model)
{
	struct logs *logs = model;

	free(logs->log);
	free(logs->slot);
	free(logs->known);
	free(logs);
}

static size_t bytes(const void *model)
{
	const struct logs *logs = model;

	return logs->size * sizeof(*logs->log) + logs->n_slots * sizeof(*logs->slot) +
	       logs->n_known * sizeof(*logs->known);
}

/* Does the log begin with these @n values? The log must have at least @n values. */
static bool begins(const struct logs *logs, uint64_t log, const uint64_t *value, uint64_t n)
{
	log = cut(logs, log, n);
	while (n && logs->log[log].value == value[n - 1]) {
		log = logs->log[log].before;
		n--;
	}
	return !n;
}

static bool step(void *model, const struct lin_op *op, struct lin_state *state)
{
	struct logs *logs = model;
	const uint64_t *result = op->word + op->n_args;
	uint64_t log = state->word[0], length = logs->log[log].length;

	if (op->verb == APPEND) {
		if (op->outcome == LIN_OK && *result != length + 1)
			return false;
		state->word[0] = appended(logs, log, op->word[0]);
		return true;
	}
	if (op->outcome != LIN_OK)
		return true;
	if (op->verb == READ) {
		if (op->word[0] > length || !op->word[0])
			return *result == LIN_NONE;
		return logs->log[cut(logs, log, op->word[0])].value == *result;
	}
	if (op->n_results > op->word[0] || op->n_results > length ||
	    (op->n_results < op->word[0] && op->n_results != length))
		return false;
	return begins(logs, log, result, op->n_results);
}

/*
 * This append would put its value at the next index. Does the result of any operation show a
 * different value at that index? An append with an unknown result has no index that step() could
 * compare. Without this check, the search would try each such append at every index of a long log.
 */
static bool ruled_out(const void *model, const struct lin_op *op, const struct lin_state *state)
{
	const struct logs *logs = model;
	uint64_t index = logs->log[state->word[0]].length + 1;

	return op->verb == APPEND && index < logs->n_known && logs->known[index] != LIN_NONE &&
	       logs->known[index] != op->word[0];
}

static void show(const struct lin_history *history, const void *model,
		 const struct lin_state *state, char *text, size_t size)
{
	const struct logs *logs = model;
	const struct stored_log *log = &logs->log[state->word[0]];
	char number[32];

	if (log->length)
		snprintf(text, size, "%" PRIu64 " values, the last is %s", log->length,
			 lin_word(history, 'w', log->value, number));
	else
		snprintf(text, size, "nothing");
}

const struct lin_model lin_log = {
	.name = "log",
	.verb = verbs,
	.prepare = prepare,
	.release = release,
	.bytes = bytes,
	.step = step,
	.ruled_out = ruled_out,
	.show = show,
};
