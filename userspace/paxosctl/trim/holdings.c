// SPDX-License-Identifier: GPL-2.0
/* Finds out what this node has, for a member or for a command that deletes something. */
#include <errno.h>

#include "trim.h"

/*
 * A durable position is no proof, because the application may have lost its files since. Ask it for
 * a save. Until that is there, @h has no state and is still durable.
 */
static void holdings_prove(struct store *st, struct holdings *h)
{
	struct snapshot s;
	int rc;

	store_note_need(st);
	rc = store_find(st, &s) ? : !s.has_state || s.instance < st->group.trim ? -ENODATA :
	     snapshot_copy(&s, -1);
	if (s.error)
		store_unreadable(st, &s, rc);
	h->state = rc ? 0 : s.instance;
	h->durable = rc;
	h->down &= h->durable;
	if (rc)
		store_ask_save(st);
	snapshot_close(&s);
}

/*
 * Unless @how is HOLDINGS_QUICK, a state counts only if all of it is intact. Fails if the directory
 * cannot tell whether there is an application, because the caller would believe that there is none.
 */
int holdings_read(struct store *st, uint64_t how, struct holdings *h)
{
	struct trim_view v;
	struct snapshot s;
	int rc = store_view(st, &v, &s), damage = 0;

	if (!rc && how <= HOLDINGS_PROVEN && s.has_state)
		damage = snapshot_copy(&s, -1);
	if (damage && store_unreadable(st, &s, damage) != -EBADMSG)
		rc = damage;
	rc = rc ? : store_update(st);
	*h = (struct holdings){
		.trim = st->group.trim, .prefix = st->group.prefix,
		.state = trim_has_state(&v) && !damage ? s.instance : 0,
		.application = trim_has_application(&v) || trim_lacks_state(&v),
		.skipped = store_skipped(st), .copy = store_is_copy(st),
	};
	h->durable = demand_service(&s, h->service);
	h->busy = store_is_busy(st);
	h->down = h->durable && store_save_is_overdue(st);
	snapshot_close(&s);
	if (!rc && how == HOLDINGS_PROVEN && h->durable)
		holdings_prove(st, h);
	return rc;
}
