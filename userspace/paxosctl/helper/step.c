// SPDX-License-Identifier: GPL-2.0
/* Gives the machine in policy/rebuild.c its view of the node, and carries out its actions. */
#include <errno.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/leader.h"
#include "netlink/nl.h"
#include "policy/view.h"

bool helper_is_crowded(const struct helper *h)
{
	return h->st.group.log_used > trim_crowded(h->st.group.log_size);
}

/* Add the members to @v. Returns the lowest decided prefix of those that are up, or UINT64_MAX. */
uint64_t helper_members(struct helper *h, struct rebuild_view *v)
{
	uint64_t lowest = UINT64_MAX;
	struct survey sv;
	uint32_t i;

	survey_begin(&sv, &h->st);
	v->voters = sv.voters;
	for_each_index(i, sv.up) {
		lowest = MIN(lowest, sv.member[i].prefix);
		node_view_member(v, i + 1, sv.member[i].trim, sv.member[i].prefix);
	}
	return lowest;
}

/* The node's newest file is opened as @s. */
static void step_look(struct helper *h, const struct rebuild_event *e, struct rebuild_view *v,
		      struct snapshot *s)
{
	const uint64_t bytes = e->bytes ? : h->machine.need.bytes;
	struct stat partial = { .st_blocks = 0 };
	struct store *st = &h->st;
	struct node_facts f;
	char path[PATH_MAX];
	int lock;

	if (facts_read_log(st, &f, s) && f.file == FILE_UNREADABLE)
		helper_complain(h, TROUBLE_FETCH, "read the snapshot");
	f.copied = h->copied;
	*v = node_view(&f);
	if (rebuild_is_calm(&h->machine, v))
		return;
	facts_read_repair(st, &f);
	*v = node_view(&f);
	helper_members(h, v);
	v->leader = leader_of(h->ctl, st->name);
	lock = store_lock(st, "lock", LOCK_SH | LOCK_NB);
	v->locked = lock == -EWOULDBLOCK;
	if (lock >= 0)
		store_unlock(lock);
	stat(store_path(st, "partial", path), &partial);
	if (bytes > (uint64_t)partial.st_blocks * 512)
		v->lacks_room = store_lacks_room(st, bytes - (uint64_t)partial.st_blocks * 512);
	if (h->child.shared) {
		v->child_steps = h->child.shared->t.steps;
		v->received = h->child.shared->t.received;
	}
}

/* A snapshot that was fetched before the node was marked may be from the other side. P21d */
static bool step_may_install(const struct helper *h, const struct snapshot *own)
{
	return !h->st.nl->diverged || h->vetted == own->instance;
}

/*
 * Let the log go on after @own, which is ahead of it, or from lower down if the members keep older
 * entries. Without @own, only the mark shows the application afterwards.
 */
static void step_install(struct helper *h, const struct rebuild_view *v, const struct snapshot *own)
{
	struct snapshot start = { .fd = -1 };
	int rc = start_find(&h->start, &h->st, own ? own->instance : UINT64_MAX,
			    own ? rebuild_start_prefix(&h->machine, v) : 0, &start);
	const struct snapshot *s = rc ? own : &start;

	if (s && rc != -EAGAIN && !store_update(&h->st) && h->st.group.needs_snapshot &&
	    (s != own || step_may_install(h, own))) {
		/* The members may have dropped these values. If the write fails, they are asked. */
		if (h->st.group.trim_policy == PAXOS_TRIM_AUTO)
			(void)spill_values(&h->st, h->st.group.prefix, false);
		rc = (own ? 0 : store_flush_mark(&h->st)) ? : store_install(&h->st, s);
		if (!rc)
			helper_say(h, "installed", s->instance);
		else if (rc != -EEXIST)
			helper_complain(h, TROUBLE_FETCH, "install the snapshot");
	}
	snapshot_close(&start);
}

static void step_carry(struct helper *h, bool partly)
{
	uint64_t instance = h->st.group.prefix;
	const int rc = carry_state(&h->st, &instance, partly);

	if (rc < 0)
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	if (rc > 0)
		h->copied = instance;
}

static void step_keep(struct helper *h, uint64_t instance)
{
	const int old = h->kept ? h->keeping : -1;

	if (instance == h->kept)
		return;
	h->kept = instance;
	h->keeping = instance ? store_keep_after(&h->st, instance, true) : -1;
	store_end_saving(old);
}

void helper_release(struct helper *h)
{
	child_end(&h->child);
	helper_end_scrub(h);
	helper_end_limit(h);
	helper_end_repair(h);
	segment_list_free(&h->inventory.list);
	step_keep(h, 0);
}

/* The kernel forgets the request after this many ms, in case the helper is killed. */
#define ABSTAIN_MS	60000

/* Keep the lead from moving here during a rebuild. After an error, the next step tries again. */
static void step_abstain(struct helper *h)
{
	const bool rebuilds = h->machine.status.phase > PHASE_PASSED || h->machine.resigned;

	if (rebuilds ? now_ms() + ABSTAIN_MS * 9 / 10 < h->abstains_until : !h->abstains_until)
		return;
	if (!leader_abstain(h->st.nl, h->st.name, rebuilds ? ABSTAIN_MS : 0))
		h->abstains_until = rebuilds ? now_ms() + ABSTAIN_MS : 0;
}

/* Returns the event that is due at once, if any. */
static struct rebuild_event step_act(struct helper *h, unsigned int actions,
				     const struct rebuild_view *v, const struct snapshot *s)
{
	struct rebuild *r = &h->machine;
	struct trim_members m;
	char path[PATH_MAX];
	int rc;

	step_keep(h, r->keep);
	step_abstain(h);
	if (actions & DO_STOP)
		child_stop(&h->child);
	if (actions & DO_HANG_UP)
		child_end(&h->child);
	if (actions & DO_DISCARD)
		unlink(store_path(&h->st, "partial", path));
	if (actions & (DO_CARRY | DO_CARRY_PARTLY))
		step_carry(h, actions & DO_CARRY_PARTLY);
	if (actions & (DO_INSTALL | DO_INSTALL_BASE))
		step_install(h, v, actions & DO_INSTALL ? s : NULL);
	if (r->status.phase == PHASE_TRANSFER) {
		h->child.shared->share = rebuild_share(r, v->log.filling, h->share, now_ms());
		h->child.shared->t.gentle = !r->attempt.sent_at;
	}
	if (actions & DO_RESIGN && paxosnl_leader_resign(h->st.nl, h->st.name))
		r->resigned = false;
	else if (actions & DO_RESIGN)
		helper_say(h, "hands-over", r->fetching);
	if (actions & DO_RECEIVE)
		child_receive(&h->child);
	if (actions & DO_COUNT) {
		m = plan_count(&h->st, &v->log, 0);
		return (struct rebuild_event){ EVENT_COUNTED, trim_may_rest(&m) };
	}
	if (actions & DO_SAVE)
		store_ask_save(&h->st);
	/* If that fails, the source does not save, and a later search tries again. */
	if (actions & DO_APPEND)
		(void)submit_unseen(&h->st);
	rc = actions & DO_ASK ? child_begin(h) : 0;
	return (struct rebuild_event){ rc ? EVENT_ANSWERED : EVENT_NONE, .error = rc };
}

/* Once a round, bring the node's small files up to date. */
static void step_tidy(struct helper *h, struct rebuild_view *v, struct snapshot *s)
{
	const struct paxosnl_group *g = &h->st.group;
	const bool whole = !g->needs_snapshot && (h->machine.rests || s->instance >= g->trim);
	char path[PATH_MAX];

	child_reap(&h->child);
	store_renew_application(&h->st);
	if (trim_has_state(&v->log))
		store_note_application(&h->st);
	if (s->has_state && s->instance != h->registered && g->trim_policy == PAXOS_TRIM_AUTO &&
	    whole && !group_filling(g) && leader_of(h->ctl, h->st.name) &&
	    application_register(&h->st, s))
		h->registered = s->instance;
	/*
	 * The file is missing after the node has installed @s. The application resumes by it. After
	 * an error, the next round tries again.
	 */
	if (s->durable && whole && s->instance <= g->prefix)
		(void)store_keep_sessions(&h->st, s, g->trim);
	if (h->machine.status.phase > PHASE_PASSED)
		return;
	if (!access(store_path(&h->st, "partial", path), F_OK) && helper_members(h, v) <= g->prefix)
		unlink(path);
	memset(h->errors, 0, sizeof(h->errors));
	memset(h->patience, 0, sizeof(h->patience));
	helper_mended(h, TROUBLE_FETCH);
	if (!h->machine.fetching && g->prefix >= s->instance)
		h->start = (struct start){ .tries = 0 };
}

/* Step the machine if it is due, until it has no further event. */
void helper_step(struct helper *h, bool round)
{
	struct rebuild_event e = { EVENT_NONE };
	struct rebuild *r = &h->machine;
	const bool due = round || now_ms() >= r->wake_at ||
			 (r->wake_at == UINT64_MAX && helper_is_crowded(h) &&
			  h->st.group.trim_policy != PAXOS_TRIM_MANUAL);
	struct rebuild_view v;
	unsigned int actions;
	struct snapshot s;

	/* The helper may just have trimmed. Its loop reports an error. */
	if ((!due && !h->child.shared) || store_update(&h->st))
		return;
	if (child_has_event(&h->child, 0, &e))
		h->patience[r->attempt.source - 1] = h->child.shared->t.patience;
	else if (!due)
		return;
	if (e.kind == EVENT_RECEIVED && !e.error) {
		h->copied = e.instance;
		h->vetted = h->child.shared->is_vetted ? e.instance : 0;
		helper_say_fetched(h);
	}
	do {
		step_look(h, &e, &v, &s);
		actions = rebuild_step(r, &v, &e, now_ms());
		helper_say_actions(h, actions, &e);
		e = step_act(h, actions, &v, &s);
		if (round && !e.kind)
			step_tidy(h, &v, &s);
		snapshot_close(&s);
	} while (e.kind);
	/* Most requests take only a moment. */
	if (memcmp(&h->shown, &r->status, sizeof(h->shown)) &&
	    (round || r->status.phase != PHASE_ASKING || h->shown.phase <= PHASE_PASSED)) {
		h->shown = r->status;
		report_phase(h->st.name, &h->shown);
	}
}
