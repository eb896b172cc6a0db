// SPDX-License-Identifier: GPL-2.0
/* When the helper gets a snapshot: its node is behind, has lost its state, or cannot trim. */
#include <errno.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "helper.h"

/* All times are in ms. */
#define ASK_MIN		20	/* shortest time between two requests for a newer snapshot */
#define ASK_OWN		3000	/* wait for this node's application before asking a member */
#define COUNT_AGAIN	2000	/* between two counts of the copies, at a node without one */
#define COUNT_LASTS	5000	/* for so long too few are borne, because a member may restart */

/*
 * Is this node's application about to replace the snapshot @s? That is cheaper than a transfer,
 * after which the application would have to load its whole state.
 */
static bool helper_expects_save(struct helper *h, const struct snapshot *s)
{
	int lock;

	if (!h->stateless && (s->durable || (s->has_state && s->instance != h->copied)) &&
	    now_ms() - h->wants_since < ASK_OWN)
		return true;
	if (helper_sees_work(h))
		return true;
	lock = store_lock(&h->st, "lock", LOCK_SH | LOCK_NB);
	if (lock >= 0)
		close(lock);
	return lock == -EWOULDBLOCK;
}

/* Returns true if the node has got a later snapshot without the application. */
static bool helper_carry(struct helper *h, bool partly)
{
	uint64_t instance = h->st.group.prefix;
	const int rc = h->stateless ? 0 : carry_state(&h->st, &instance, partly);

	if (rc < 0)
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	if (rc > 0)
		h->copied = instance;
	return rc > 0;
}

/*
 * Fetch a snapshot with an application's state if helper_is_stuck() is true, or if the node has
 * lost that state. Ask at once, because a busy group fills the rest of the log within moments.
 * Then back off, up to one request a round.
 */
void helper_renew(struct helper *h)
{
	const uint64_t now = now_ms();
	struct snapshot s;
	uint64_t least;
	bool waits;

	if (now < h->asks_at)
		return;
	h->stateless = h->stateless && helper_still_needs(h);
	if (h->st.group.needs_snapshot || !(h->stateless || helper_is_stuck(h))) {
		h->wants_since = 0;
		return;
	}
	h->wants_since = h->wants_since ? : now;
	store_find_newest(&h->st, &s);
	waits = helper_expects_save(h, &s);
	/* The store refuses a snapshot below its present one, even if that one has no state. */
	least = MAX(h->st.group.trim + !h->stateless, s.durable ? store_saved(&h->st) : s.instance);
	snapshot_close(&s);
	/* A carry that stops at a value of the application gains little, so that comes last. */
	if ((now == h->wants_since && helper_carry(h, false)) ||
	    (!waits && helper_fetch_any(h, least, true)) ||
	    (now - h->wants_since >= ASK_OWN && helper_carry(h, true))) {
		h->stateless = false;
		h->alone_since = 0;
		h->wants_since = 0;
		return;
	}
	h->asks_at = now_ms() + MIN(ASK_MIN + (now - h->wants_since) / 2, ROUND);
}

/* May the node, which has trimmed past its application, stay without a state? P22 */
static bool helper_may_rest(struct helper *h, const struct trim_view *v)
{
	struct trim_members m;

	if (plan_needs_state(&h->st))
		return false;
	if (!h->enough_at || now_ms() - h->enough_at >= COUNT_AGAIN) {
		m = plan_count(&h->st, v, 0);
		if (trim_may_rest(&m))
			h->enough_at = now_ms();
	}
	return h->enough_at && now_ms() - h->enough_at < COUNT_LASTS;
}

static bool helper_can_install(struct helper *h, uint64_t covered)
{
	return covered > h->st.group.prefix && covered >= helper_members(h).trim;
}

/*
 * Install or fetch a snapshot if the node needs one.
 *
 * Wait one round first. A member may still have the missing instances, and may just not have
 * answered yet. After a reboot, a volatile node has lost its log, but still has its snapshot on the
 * disk. It fetches none if a member has the entries that follow that one.
 */
void helper_catch_up(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct snapshot s;
	struct trim_view v;
	const bool readable = !store_view(&h->st, &v, &s) || v.file != FILE_UNREADABLE;
	const bool passed = trim_is_passed(&v), rests = passed && helper_may_rest(h, &v);
	const bool lacks = g->needs_snapshot || (!rests && trim_covered(&v) < g->trim);
	char path[PATH_MAX];

	h->rests = rests;
	store_renew_application(&h->st);
	if (trim_has_state(&v))
		store_note_application(&h->st);
	if (s.has_state && s.instance != h->registered && g->trim_policy == PAXOS_TRIM_AUTO &&
	    !lacks && !group_filling(g) && leader_of(h->ctl, h->st.name) &&
	    application_register(&h->st, &s))
		h->registered = s.instance;
	/* The file is missing after the node has installed @s, and the service resumes by it. */
	if (s.durable && !lacks && s.instance <= g->prefix)
		store_keep_sessions(&h->st, &s, g->trim);
	/* "trim auto" marks an application before it has a state. A whole log needs none. */
	h->stateless = readable && (g->trim || g->trim_policy != PAXOS_TRIM_AUTO) &&
		       (passed ? !rests : trim_lacks_state(&v));
	if (!readable)
		helper_complain(h, TROUBLE_FETCH, "read the snapshot");
	else if (g->needs_snapshot && h->lacked && helper_can_install(h, trim_covered(&v)))
		helper_install(h, &s);
	else if (lacks && h->lacked)
		helper_fetch_any(h, g->trim, false);
	else if (!lacks && !h->stateless && !h->wants_since &&
		 !access(store_path(&h->st, "partial", path), F_OK) &&
		 helper_members(h).lowest <= g->prefix)
		unlink(path);
	h->lacked = lacks;
	if (v.running && !passed && !lacks && !h->rebuild.began)
		h->resigned = false;
	if (readable && !lacks && !h->stateless && !h->wants_since) {
		memset(h->errors, 0, sizeof(h->errors));
		memset(h->patience, 0, sizeof(h->patience));
		h->demanded_at = 0;
		helper_mended(h, TROUBLE_FETCH);
	}
	if (!lacks && g->prefix >= s.instance && g->prefix > h->fetching) {
		h->start = (struct start){ .tries = 0 };
		h->fetching = 0;
		h->hurries = false;
	}
	snapshot_close(&s);
}
