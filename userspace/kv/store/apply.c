// SPDX-License-Identifier: GPL-2.0
/* Applying one value of the log. */
#include "jump.h"
#include "store.h"

/* After a recovery, each server first sends its record. Returns 0 if the value has no clock. */
static int64_t clock_in(struct bytes value)
{
	struct arena arena = { NULL };
	const Kv__Entry *e;
	enum error error;
	int64_t clock;

	if (value.length < VALUE_HEAD || value.data[1] != VALUE_WHOLE)
		return 0;
	e = entry_unpack(&arena, value.data[0],
			 (struct bytes){ value.data + VALUE_HEAD, value.length - VALUE_HEAD },
			 &error);
	clock = !error && e->is_case == KV__ENTRY__IS_SERVER ? e->server->clock : 0;
	arena_free(&arena);
	return clock;
}

static int64_t revision_after(const Kv__State *state, int64_t recovery, struct bytes first)
{
	if (!state->short_revisions)
		return MAX(recovery, state->revision + 1);
	return jump_short_at_recovery(state->revision, recovery, clock_in(first) ? : recovery);
}

/* E14: clients may have seen revisions that the recovery has lost, so none of them may return. */
static void pass_recovery(struct store *s, uint64_t recovery, struct bytes first)
{
	const int64_t revision = revision_after(&s->state, (int64_t)recovery, first);

	if (s->state.importing) {
		Kv__Import drop = KV__IMPORT__INIT;

		drop.step = KV__IMPORT__STEP__DROP;
		import_apply(s, &drop);
	}
	s->state.recovery = recovery;
	s->state.cluster = 0;
	s->state.revision = revision;
	history_compact(s, revision);
	if (s->hooks)
		s->hooks->jumped();
}

static bool has_put(Kv__Op *const *ops, size_t count)
{
	while (count--)
		if (ops[count]->is_case == KV__OP__IS_REQUEST_PUT)
			return true;
	return false;
}

static bool needs_space(const Kv__Entry *e)
{
	if (e->is_case == KV__ENTRY__IS_TXN)
		return has_put(e->txn->success, e->txn->n_success) ||
		       has_put(e->txn->failure, e->txn->n_failure);
	return e->is_case == KV__ENTRY__IS_PUT || e->is_case == KV__ENTRY__IS_GRANT;
}

static enum error refusal(const struct store *s, const Kv__Entry *e)
{
	if (s->state.importing && e->is_case <= KV__ENTRY__IS_EXPIRY)
		return ERR_IMPORTING;
	if (s->state.alarm == KV__ALARM__TYPE__CORRUPT && e->is_case <= KV__ENTRY__IS_REVOKE)
		return ERR_CORRUPT;
	if (s->state.alarm == KV__ALARM__TYPE__NOSPACE && needs_space(e))
		return ERR_NO_SPACE;
	return ERR_NONE;
}

static enum error compact(struct store *s, int64_t revision)
{
	/* In a busy store, automatic compaction may always be ahead of the client. */
	if (revision <= s->state.revision)
		history_note_client(s);
	if (revision <= s->state.compacted)
		return ERR_COMPACTED;
	if (revision > s->state.revision)
		return ERR_FUTURE;
	history_compact(s, revision);
	return ERR_NONE;
}

static enum error set(struct store *s, const Kv__Settings *settings, unsigned int node)
{
	if (settings->is_case == KV__SETTINGS__IS_FORMAT)
		return format_raise(s, settings->format, node);
	if (settings->is_case == KV__SETTINGS__IS_HISTORY) {
		s->state.history = settings->history;
		return ERR_NONE;
	}
	if (settings->is_case == KV__SETTINGS__IS_SHORT_REVISIONS) {
		s->state.short_revisions = settings->short_revisions;
		return ERR_NONE;
	}
	if (settings->quota < MIN(s->state.quota, store_used(s)))
		return ERR_LOW_QUOTA;
	s->state.quota = settings->quota;
	return ERR_NONE;
}

static enum error run_entry(struct store *s, const Kv__Entry *e, unsigned int node,
			    struct answer *a)
{
	switch (e->is_case) {
	case KV__ENTRY__IS_PUT:
		return put_apply(s, e->put, a);
	case KV__ENTRY__IS_DELETE_RANGE:
		delete_apply(s, e->delete_range, a);
		return ERR_NONE;
	case KV__ENTRY__IS_TXN:
		return txn_apply(s, e->txn, a);
	case KV__ENTRY__IS_COMPACT:
		return compact(s, e->compact->revision);
	case KV__ENTRY__IS_GRANT:
		return lease_grant(s, e->grant, a);
	case KV__ENTRY__IS_REVOKE:
		return lease_revoke(s, e->revoke->id);
	case KV__ENTRY__IS_RENEW:
		lease_renew(s, e->renew->id, a);
		return ERR_NONE;
	case KV__ENTRY__IS_EXPIRY:
		leases_expire(s, e->expiry);
		return ERR_NONE;
	case KV__ENTRY__IS_ALARM:
		return alarm_apply(s, e->alarm, a);
	case KV__ENTRY__IS_SERVER:
		return server_apply(s, node, e->server);
	case KV__ENTRY__IS_SETTINGS:
		return set(s, e->settings, node);
	case KV__ENTRY__IS_IMPORT:
		return import_apply(s, e->import);
	case KV__ENTRY__IS_LOGINS:
		return login_change_apply(s, e->logins);
	default:
		return ERR_MALFORMED;
	}
}

static void raise_no_space(struct store *s, unsigned int node)
{
	Kv__Alarm alarm = KV__ALARM__INIT;

	alarm.action = KV__ALARM__ACTION__ACTIVATE;
	alarm.memberid = node;
	alarm.alarm = KV__ALARM__TYPE__NOSPACE;
	alarm_apply(s, &alarm, NULL);
}

/* Any writer of the group can append any bytes, so the sender's checks are repeated. */
static enum error apply_entry(struct store *s, const uint8_t *head, struct bytes b,
			      struct answer *a)
{
	const unsigned int node = head[2];
	struct arena arena = { NULL };
	enum error error;
	const Kv__Entry *e = entry_unpack(&arena, head[0], b, &error);

	if (!error)
		error = check_entry(e) ? : entry_check_rights(s, e) ? : refusal(s, e);
	if (error == ERR_DENIED && e->is_case == KV__ENTRY__IS_RENEW && a)
		wire_int(&a->bytes, F_LEASE_ID, e->renew->id);
	if (!error) {
		s->needs_damaged = false;
		/* An entry that lacks room has changed nothing, so it can run again. */
		do
			error = run_entry(s, e, node, a);
		while (error == ERR_NO_SPACE && history_give_way(s));
		if (error == ERR_NO_SPACE && !s->state.importing)
			raise_no_space(s, node);
		history_end_revision(s);
		history_bound(s);
		s->is_spoiled = s->needs_damaged;
	}
	arena_free(&arena);
	return s->is_spoiled ? ERR_DAMAGED : error;
}

enum error store_apply(struct store *s, const struct log_value *value, struct answer *a)
{
	const uint8_t *head = value->bytes.data;
	struct buffer whole = { NULL };
	enum error error;
	struct bytes body;

	if (s->is_spoiled)
		return ERR_DAMAGED;
	s->instance = value->instance;
	if (value->recovery != s->state.recovery)
		pass_recovery(s, value->recovery, value->bytes);
	/* E15: ballots may begin anew with a log, but the ids of its clients are random. */
	if (!s->state.cluster)
		s->state.cluster = (value->client ^ value->instance) ? : 1;
	pieces_age(s);
	if (value->bytes.length < VALUE_HEAD || head[1] > VALUE_PIECE || !head[2] ||
	    head[2] > NODES_MAX)
		return ERR_MALFORMED;
	/* The values that are under way at a rise stay valid. */
	if (!head[0] || head[0] > s->state.format)
		return ERR_FORMAT;
	body = (struct bytes){ head + VALUE_HEAD, value->bytes.length - VALUE_HEAD };
	if (head[1] == VALUE_WHOLE)
		return apply_entry(s, head, body, a);
	error = pieces_add(s, body, &whole);
	if (whole.length)
		error = apply_entry(s, head, buffer_bytes(&whole), a);
	buffer_free(&whole);
	return error;
}
