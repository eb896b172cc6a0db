// SPDX-License-Identifier: GPL-2.0
/* How the helper gets a snapshot: the source, the pace of the transfer, and its errors. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "helper.h"

/* All times are in ms. */
#define PAUSE_MAX	5000	/* longest pause in a transfer */
#define SAVE_BEGINS	2000	/* wait for a member to begin a save before asking the next */
#define SAVE_LASTS	15000	/* and for any progress of that save */
#define SAVE_LOOK_MIN	20	/* between two requests for that state */
#define SAVE_LOOK_MAX	500
#define SKIP_AFTER	2000	/* after such a rebuild, a busy log has no room for older entries */
#define SHARE_DEFAULT	5	/* percent */
#define SHARE_DEMANDED	75	/* for a state that was saved on demand: its source cannot trim */

/**
 * struct fetch - the attempt to get a snapshot from one member
 * @h: the helper
 * @source: the member
 * @least: the lowest instance that will do
 * @t: the last connection
 * @s: its snapshot
 * @has: what the member has last told, zeros = nothing
 * @began: time of the first request
 * @busy_at: when the member last saved or loaded
 * @advanced_at: when its save last got further
 */
struct fetch {
	struct helper *h;
	const struct paxosnl_member *source;
	uint64_t least;
	struct transfer t;
	struct snapshot s;
	struct holdings has;
	uint64_t began;
	uint64_t busy_at;
	uint64_t advanced_at;
};

/*
 * A snapshot is useless without the log entries that follow it. If the members have already trimmed
 * some of these entries, the transfer is too slow. From then on do not pause transfers, because
 * catching up matters more than the group's speed.
 */
static void helper_check_overtaken(struct helper *h, const struct members *m)
{
	if (h->hurries || !h->fetching || !h->st.group.needs_snapshot || m->trim == UINT64_MAX ||
	    m->trim <= h->fetching)
		return;
	h->hurries = true;
	print_text(helper_event(h, "overtaken", h->fetching),
		   "(the members trim faster than this node gets a snapshot: raise their log-size)");
	helper_event_end(h);
}

/*
 * A rebuild takes most of this node's link, and each write would wait in that queue if the node
 * led. It may be the only candidate, so it does not resign again for a further attempt.
 */
static void fetch_hand_over(struct fetch *f, const struct members *m)
{
	struct helper *h = f->h;

	if (f->t.gentle || h->resigned || f->s.blocks < 2 || m->leader != h->st.group.node ||
	    now_ms() - h->rose_at >= ROUND || paxosnl_leader_resign(h->st.nl, h->st.name))
		return;
	h->resigned = true;
	helper_event(h, "hands-over", f->s.instance);
	helper_event_end(h);
}

/*
 * Pause a transfer. Returns true if the transfer should end.
 *
 * A transfer competes with the group for a link, a disk or a CPU. So while the group decides
 * values, make a pause that is proportional to @took, the transfer time of the last blocks. Do not
 * pause if the log is filling, because a full log slows the group more than a transfer does.
 */
static bool helper_pause(uint64_t took, void *data)
{
	struct fetch *f = data;
	struct helper *h = f->h;
	const struct members m = helper_members(h);
	const uint32_t share = h->share ? : f->t.gentle ? SHARE_DEFAULT : SHARE_DEMANDED;

	helper_check_overtaken(h, &m);
	fetch_hand_over(f, &m);
	if (!h->hurries && !group_filling(&h->st.group) && now_ms() - h->rose_at < ROUND &&
	    !stop_asked())
		usleep((useconds_t)MIN(took * (100 - share) / share, 1000 * PAUSE_MAX));
	return stop_asked() || !helper_still_needs(h) || rebuild_check_transfer(h, f->t.received);
}

/*
 * The node needs a snapshot, and its own one, @own, is ahead of its log. Begin below that if the
 * members keep older entries. The kernel needs no snapshot while any member has the next entry.
 */
void helper_install(struct helper *h, const struct snapshot *own)
{
	struct snapshot start;
	int rc = start_find(&h->start, &h->st, own->instance, &start);
	const struct snapshot *s = rc ? own : &start;

	if (rc != -EAGAIN && !store_update(&h->st) && h->st.group.needs_snapshot) {
		rc = store_install(&h->st, s);
		if (rc && rc != -EEXIST)
			helper_complain(h, TROUBLE_FETCH, "install the snapshot");
		if (!rc) {
			helper_event(h, "installed", s->instance);
			helper_event_end(h);
		}
	}
	snapshot_close(&start);
}

static const char *helper_why(int error)
{
	switch (-error) {
	case ENODATA:
		return "it has no snapshot that fits, see \"paxosctl snapshot show\" there";
	case ECONNREFUSED:
		return "its service does not run, or a firewall rejects TCP";
	case ENOSPC:
		return "the disk of this node is full";
	case ETIME:
		return "it takes long to make one, or its disk hangs; the next try waits longer";
	case ETIMEDOUT:
		return "no answer; a firewall must also allow TCP for the port of the group";
	default:
		return strerror(-error);
	}
}

/* A source that verified its snapshot now would undo the pauses of the transfer. */
static void fetch_ask_holdings(struct fetch *f)
{
	if (ask_one(&f->h->st, f->source, HOLDINGS_UNREAD, &f->has))
		f->has = (struct holdings){ .durable = false };
}

/* Does an application with durable positions run at the member? Release 0.3 only lets one guess. */
static bool fetch_is_live(const struct fetch *f)
{
	return f->has.has_copy ? f->has.live && !f->has.passed : f->has.durable && !f->has.down;
}

/*
 * The member has no state that fits. Wait if its application is saving one, or is about to, because
 * each further member that is asked would save its whole state too. Returns true to ask again.
 */
static bool fetch_await_save(struct fetch *f)
{
	const uint64_t member = 1ull << (f->source->node - 1);
	struct helper *h = f->h;
	uint64_t now;

	fetch_ask_holdings(f);
	now = now_ms();
	/* A save that has just ended hides the position. */
	if (f->has.down || !(fetch_is_live(f) || (h->rebuild.began && f->has.state >= f->least)))
		return false;
	h->unsaving = h->demanded_at ? h->unsaving : 0;
	h->demanded_at = h->demanded_at ? : now;
	f->busy_at = f->has.busy ? now : f->busy_at;
	f->advanced_at = f->has.saves ? now : f->advanced_at;
	if (!f->has.saves && (h->unsaving & member || now - f->busy_at >= SAVE_BEGINS ||
			      now - f->advanced_at >= SAVE_LASTS)) {
		h->unsaving |= member;
		return false;
	}
	helper_members(h);
	rebuild_keep(h, f->has.saves ? : f->has.state, f->has.saves);
	poll(NULL, 0, (int)MIN(SAVE_LOOK_MIN + (now - f->began) / 16, SAVE_LOOK_MAX));
	if (stop_asked() || !helper_still_needs(h))
		return false;
	rebuild_check_transfer(h, 0);
	return true;
}

/* Report that a transfer has failed with @error, unless the source's application will save. */
static void fetch_failed(struct fetch *f, int error, bool state)
{
	const uint32_t node = f->source->node;
	struct helper *h = f->h;
	int *last = &h->errors[node - 1];

	/* The first answer is often no, because the request makes the application there save. */
	if (error == -ENODATA && state && now_ms() - h->wants_since < ASK_QUIET)
		return;
	if (error == -ENODATA && !h->stateless && !h->lacked)
		fetch_ask_holdings(f);
	if (error == -ENODATA && f->has.durable && !f->has.down)
		return;
	if (error == -ENODATA && f->has.down)
		error = -EHOSTDOWN;
	fail_quietly(error == *last);
	*last = error;
	if (error == -EHOSTDOWN && f->has.down)
		fail("cannot get a snapshot of \"%s\" from node %u: " SERVICE_IS_DOWN, h->st.name,
		     node, f->has.service);
	else
		fail("cannot get a snapshot of \"%s\" from node %u: %s", h->st.name, node,
		     helper_why(error));
	helper_trouble(h, TROUBLE_FETCH);
}

static void fetch_close(struct fetch *f)
{
	if (f->t.fd >= 0)
		close(f->t.fd);
	f->t.fd = -1;
	snapshot_close(&f->s);
}

/* Connect, and get the index of a snapshot. */
static int fetch_ask(struct fetch *f, bool state)
{
	struct helper *h = f->h;
	int *patience = &h->patience[f->source->node - 1];
	int rc;

	fetch_close(f);
	f->t = (struct transfer){
		.fd = tcp_connect(h->st.nl, h->st.name, &f->source->address, 0),
		.needs_state = state, .gentle = true, .patience = *patience,
		.pause = helper_pause, .data = f,
	};
	rc = f->t.fd < 0 ? f->t.fd : transfer_ask(&f->t, &h->st, f->least, &f->s);
	*patience = f->t.patience;
	return rc;
}

/*
 * Under writes, the entries after a state from an earlier save have used up a part of the room that
 * the rebuild needs. A transfer that has broken off goes on, however.
 */
static bool fetch_is_stale(const struct fetch *f)
{
	const struct helper *h = f->h;

	return f->has.has_copy && fetch_is_live(f) && !f->has.down &&
	       f->s.instance < f->has.state && f->s.instance != h->fetching &&
	       now_ms() - h->rose_at < ROUND;
}

/* The application may have lost its state since the last round. */
static bool helper_lacks_state(struct helper *h)
{
	struct trim_view v;

	if (h->stateless || h->lacked)
		return true;
	store_view(&h->st, &v, NULL);
	return trim_is_passed(&v) && store_state_is_wanted(&h->st);
}

/* Like fetch_ask(), but let an application with durable positions save for this node. */
static int fetch_begin(struct fetch *f, bool state)
{
	struct helper *h = f->h;
	const bool lacks = helper_lacks_state(h);
	int rc = fetch_ask(f, state);

	if (!rc && lacks && f->s.has_state)
		fetch_ask_holdings(f);
	if (!rc && fetch_is_stale(f)) {
		transfer_end(&f->t);
		f->least = f->has.state;
		rc = fetch_ask(f, state);
	}
	while (rc == -ENODATA && lacks && fetch_await_save(f))
		rc = fetch_ask(f, state);
	if (!rc && f->s.has_state && (h->rebuild.began || f->has.durable || f->has.live)) {
		rebuild_begin_transfer(h, &f->s);
		f->t.gentle = false;
	}
	return rc;
}

static int fetch_receive(struct fetch *f)
{
	struct helper *h = f->h;
	const struct members m = helper_members(h);
	struct print *p = helper_event(h, "fetches", f->s.instance);

	h->fetching = f->s.instance;
	print_number(p, "node", "from node", f->source->node);
	print_number(p, "bytes", "bytes", f->s.body);
	helper_event_end(h);
	fetch_hand_over(f, &m);
	return transfer_receive(&f->t, &h->st, &f->s);
}

static int fetch_keep(struct fetch *f)
{
	struct helper *h = f->h;

	if (transfer_keep(&f->t, &h->st, &f->s)) {
		helper_complain(h, TROUBLE_FETCH, "keep the snapshot");
		return -EIO;
	}
	h->copied = f->s.instance;
	h->demanded_at = 0;
	helper_mended(h, TROUBLE_FETCH);
	print_number(helper_event(h, "fetched", f->s.instance), "bytes", "bytes", f->t.received);
	helper_event_end(h);
	if (h->rebuild.sent_at) {
		rebuild_await_load(h, f->t.fd);
		f->t.fd = -1;
		if (now_ms() - h->rebuild.began >= SKIP_AFTER && now_ms() - h->rose_at < ROUND)
			h->start.tries = UINT_MAX;
	}
	if (h->st.group.needs_snapshot)
		helper_install(h, &f->s);
	return 0;
}

/*
 * Get a snapshot whose instance is at least @least, with an application's state if @state is true.
 * Returns false if the transfer has failed.
 */
static bool helper_fetch(struct helper *h, const struct paxosnl_member *source, uint64_t least,
			 bool state)
{
	const uint64_t now = now_ms();
	struct fetch f = {
		h, source, least, .t.fd = -1, .s.fd = -1, .began = now, .busy_at = now,
		.advanced_at = now,
	};
	int rc = fetch_begin(&f, state) ? : fetch_receive(&f);

	if (rc && rc != -EINTR)
		fetch_failed(&f, rc, state);
	else
		h->errors[source->node - 1] = rc;
	rc = rc ? : fetch_keep(&f);
	fetch_close(&f);
	if (!h->rebuild.fetched_at)
		rebuild_end(h);
	return !rc || rc == -EINTR;
}

/*
 * Ask one member after another for a snapshot, until a transfer succeeds. If this node has fallen
 * behind, the snapshot must be so recent that a member still has the entries that follow it.
 * Returns false if no member has helped.
 */
bool helper_fetch_any(struct helper *h, uint64_t least, bool state)
{
	const struct paxosnl_group *g = &h->st.group;
	struct beside beside = { .pid = 0 };
	bool helped = false;
	struct members m;

	/* The application is about to load the last one. rebuild_step() bounds that wait. */
	if (h->rebuild.fetched_at)
		return false;
	for (h->failed = 0; !helped && !stop_asked(); h->failed |= 1ull << (m.source.node - 1)) {
		m = helper_members(h);
		least = MAX(least, g->trim);
		if (g->needs_snapshot)
			least = MAX(g->prefix + 1, m.trim == UINT64_MAX ? 0 : m.trim);
		if (!m.source.node)
			break;
		if (!h->failed)
			beside = beside_begin(h);
		helped = helper_fetch(h, &m.source, least, state) || !helper_still_needs(h);
	}
	beside_end(h, &beside);
	return helped;
}
