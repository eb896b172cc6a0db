// SPDX-License-Identifier: GPL-2.0
/*
 * A lock with tokens (P27). The lock has at most one holder. Each new holder gets a token, a number
 * that is higher than all earlier tokens. The lock never expires on its own. Only the operation
 * "expire" makes it expire.
 *
 *	acquire = ok TOKEN | ok busy
 *	release TOKEN = ok | ok stale	stale: the client does not hold the lock with this token
 *	expire TOKEN = ok | ok stale	any client may do this
 *	holder = ok TOKEN | ok none
 *	cancel = ok			a release by a client that does not know its token
 *
 * An acquire with an unknown result may have taken the lock. In that case the model knows only that
 * the holder's token is higher than all earlier tokens. The model learns the exact token from the
 * first operation that shows the token. That operation is a "holder" that returns the token, or a
 * "release" or "expire" that succeeds with the token.
 *
 * While the holder's token is unknown, a "release" or "expire" may return stale. This result can
 * show that the token in the operation's argument is not the holder's token. The model does not
 * store that fact. The model assumes that every token that a client passes has appeared in an
 * earlier result. The unknown token is higher than all such tokens, so the stale result tells the
 * model nothing new.
 */
#include <inttypes.h>

#include "lin.h"

enum { ACQUIRE, RELEASE, EXPIRE, HOLDER, CANCEL };

/* Indices of &lin_state.word. */
enum {
	CLIENT,		/* symbol of the holder plus one, 0 = none */
	TOKEN,		/* the last token; if it is unknown, the lowest that it can be */
	EXACT,		/* there is a holder, and its token is known */
};

static const struct lin_verb verbs[] = {
	[ACQUIRE] = { "acquire", "", "n" },
	[RELEASE] = { "release", "n", "w?" },
	[EXPIRE] = { "expire", "n", "w?" },
	[HOLDER] = { "holder", "", "n" },
	[CANCEL] = { "cancel", "", "" },
	{ NULL, NULL, NULL },
};

static void set(struct lin_state *state, uint64_t client, uint64_t token, bool exact)
{
	state->word[CLIENT] = client;
	state->word[TOKEN] = token;
	state->word[EXACT] = exact;
}

static bool acquire(const struct lin_op *op, struct lin_state *state)
{
	const uint64_t client = op->client + 1ULL;
	uint64_t token;

	if (op->outcome == LIN_MAYBE) {
		if (!state->word[CLIENT])
			set(state, client, state->word[TOKEN] + 1, false);
		return true;
	}
	token = op->word[op->n_args];
	if (token == LIN_BUSY)
		return state->word[CLIENT];
	if (state->word[CLIENT] || token >= LIN_NONE || token <= state->word[TOKEN])
		return false;
	set(state, client, token, true);
	return true;
}

static bool end(const struct lin_op *op, struct lin_state *state)
{
	const uint64_t token = op->word[0];
	bool held = state->word[CLIENT] &&
		    (op->verb == EXPIRE || state->word[CLIENT] == op->client + 1ULL);
	bool is_it = held && (state->word[EXACT] ? token == state->word[TOKEN] :
						   token >= state->word[TOKEN]);

	if (op->outcome == LIN_OK && op->n_results)
		return op->word[1] == LIN_STALE && !(is_it && state->word[EXACT]);
	if (is_it)
		set(state, 0, token, false);
	return is_it || op->outcome == LIN_MAYBE;
}

static bool holder(const struct lin_op *op, struct lin_state *state)
{
	uint64_t token;

	if (op->outcome == LIN_MAYBE)
		return true;
	token = op->word[op->n_args];
	if (!state->word[CLIENT])
		return token == LIN_NONE;
	if (token >= LIN_NONE || (state->word[EXACT] ? token != state->word[TOKEN] :
						       token < state->word[TOKEN]))
		return false;
	set(state, state->word[CLIENT], token, true);
	return true;
}

static bool step(void *model, const struct lin_op *op, struct lin_state *state)
{
	(void)model;
	switch (op->verb) {
	case ACQUIRE:
		return acquire(op, state);
	case HOLDER:
		return holder(op, state);
	case CANCEL:
		if (state->word[CLIENT] == op->client + 1ULL)
			set(state, 0, state->word[TOKEN], false);
		return true;
	default:
		return end(op, state);
	}
}

static void show(const struct lin_history *history, const void *model,
		 const struct lin_state *state, char *text, size_t size)
{
	const char *least = state->word[EXACT] ? "" : " at least";

	(void)model;
	if (state->word[CLIENT])
		snprintf(text, size, "%s holds it, token%s %" PRIu64,
			 history->name[state->word[CLIENT] - 1], least, state->word[TOKEN]);
	else
		snprintf(text, size, "free, last token%s %" PRIu64, least, state->word[TOKEN]);
}

const struct lin_model lin_lock = {
	.name = "lock",
	.verb = verbs,
	.by_client = true,
	.step = step,
	.show = show,
};
