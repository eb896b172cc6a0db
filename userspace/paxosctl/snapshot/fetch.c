// SPDX-License-Identifier: GPL-2.0
/* How the helper gets a snapshot: the source, the pace of the transfer, and its errors. */
#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "helper.h"

/* All times are in ms. */
#define PAUSE_MAX	5000	/* longest pause in a transfer */
#define SAVE_BEGINS	2000	/* wait for a member to begin a save before asking the next */
#define SAVE_LASTS	15000	/* and to end it */
#define SHARE_DEFAULT	5	/* percent */
#define SHARE_DEMANDED	75	/* for a state that was saved on demand: its source cannot trim */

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
 * Pause a transfer. Returns true if the transfer should end.
 *
 * A transfer competes with the group for a link, a disk or a CPU. So while the group decides
 * values, make a pause that is proportional to @took, the transfer time of the last blocks. Do not
 * pause if the log is filling, because a full log slows the group more than a transfer does.
 */
static bool helper_pause(uint64_t took, void *data)
{
	struct helper *h = data;
	const struct members m = helper_members(h);
	const uint32_t share = h->share ? : h->demanded_at ? SHARE_DEMANDED : SHARE_DEFAULT;

	helper_check_overtaken(h, &m);
	if (!h->hurries && !group_filling(&h->st.group) && now_ms() - h->rose_at < ROUND &&
	    !stop_asked())
		usleep((useconds_t)MIN(took * (100 - share) / share, 1000 * PAUSE_MAX));
	return stop_asked() || !helper_still_needs(h);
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

/* Is the member's application saving the state that this node has asked for, or about to? */
static bool helper_awaits_save(struct helper *h, const struct holdings *has)
{
	if (!has->durable || has->down || !(h->stateless || h->lacked))
		return false;
	h->demanded_at = h->demanded_at ? : now_ms();
	/* The save may hang, and two full logs would stop a group of three. */
	return !group_filling(&h->st.group) &&
	       now_ms() - h->demanded_at < (has->busy ? SAVE_LASTS : SAVE_BEGINS);
}

/* Report that a transfer has failed with @error, unless the source's application will save. */
static void helper_fetch_failed(struct helper *h, const struct paxosnl_member *source, int error,
				bool state)
{
	struct holdings has = { .durable = false };
	int *last = &h->errors[source->node - 1];
	/* The first answer is often no, because the request makes the application there save. */
	const bool early = error == -ENODATA && state && now_ms() - h->wants_since < ASK_QUIET;

	if (error == -ENODATA && (!early || h->stateless || h->lacked))
		ask_one(&h->st, source, HOLDINGS_QUICK, &has);
	/* Each further member that is asked would save its whole state too. */
	if (helper_awaits_save(h, &has))
		h->failed = UINT64_MAX;
	if (early || (has.durable && !has.down))
		return;
	if (has.down)
		error = -EHOSTDOWN;
	fail_quietly(error == *last);
	*last = error;
	if (has.down)
		fail("cannot get a snapshot of \"%s\" from node %u: " SERVICE_IS_DOWN, h->st.name,
		     source->node, has.service);
	else
		fail("cannot get a snapshot of \"%s\" from node %u: %s", h->st.name, source->node,
		     helper_why(error));
	helper_trouble(h, TROUBLE_FETCH);
}

/*
 * Get a snapshot whose instance is at least @least, with an application's state if @state is true.
 * Returns false if the transfer has failed.
 */
static bool helper_fetch(struct helper *h, const struct paxosnl_member *source, uint64_t least,
			 bool state)
{
	struct transfer t = { .needs_state = state, .pause = helper_pause, .data = h };
	struct snapshot s = { .fd = -1 };
	struct print *p;
	int rc;

	t.fd = tcp_connect(h->st.nl, h->st.name, &source->address, 0);
	t.gentle = !h->demanded_at;
	t.patience = h->patience[source->node - 1];
	rc = t.fd < 0 ? t.fd : transfer_ask(&t, &h->st, least, &s);
	h->patience[source->node - 1] = t.patience;
	if (!rc) {
		h->fetching = s.instance;
		p = helper_event(h, "fetches", s.instance);
		print_number(p, "node", "from node", source->node);
		print_number(p, "bytes", "bytes", s.body);
		helper_event_end(h);
		rc = transfer_receive(&t, &h->st, &s);
	}
	if (t.fd >= 0)
		close(t.fd);
	if (rc && rc != -EINTR)
		helper_fetch_failed(h, source, rc, state);
	else
		h->errors[source->node - 1] = rc;
	if (!rc && transfer_keep(&t, &h->st, &s)) {
		helper_complain(h, TROUBLE_FETCH, "keep the snapshot");
		rc = -EIO;
	} else if (!rc) {
		h->copied = s.instance;
		h->demanded_at = 0;
		helper_mended(h, TROUBLE_FETCH);
		print_number(helper_event(h, "fetched", s.instance), "bytes", "bytes", t.received);
		helper_event_end(h);
		if (h->st.group.needs_snapshot)
			helper_install(h, &s);
	}
	snapshot_close(&s);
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
	struct members m;

	for (h->failed = 0; !stop_asked(); h->failed |= 1ull << (m.source.node - 1)) {
		m = helper_members(h);
		if (g->needs_snapshot)
			least = MAX(g->prefix + 1, m.trim == UINT64_MAX ? 0 : m.trim);
		if (!m.source.node)
			break;
		if (helper_fetch(h, &m.source, least, state) || !helper_still_needs(h))
			return true;
	}
	return false;
}
