// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl snapshot run: the helper of a node. It gets a snapshot from a member when the node needs
 * one, trims the log according to the trim policy, and ends idle sessions. A child process sends
 * this node's snapshot to members that ask for it.
 *
 * The helper does most of its work in rounds, one round each second. The log is called crowded if
 * it is more than five eighths full. For a crowded log, the helper also trims and fetches snapshots
 * between rounds. It polls a group that changes, and sleeps until the next change of any other.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "commands.h"
#include "netlink/nl.h"
#include "trim/auto.h"
#include "trim/trim.h"
#include "util/confine.h"
#include "util/progress.h"
#include "util/report.h"

/* All times are in ms. */
#define LOOK_BUSY	5	/* between two checks of a log that may soon need a trim */
#define LOOK_IDLE	100	/* longest time between two checks, unless an event would come */
#define ROUND		1000	/* between two rounds */
#define PAUSE_MAX	5000	/* longest pause in a transfer */
#define LOCK_PATIENCE	2000	/* wait for the lock that only one helper can hold */
#define SAVE_PATIENCE	30000	/* wait for the lock of an application that saves */
/*
 * Lowest value for "idle". For one second after a client has used its session, the client assumes
 * that the session has not expired. So "idle" must be longer than that.
 */
#define IDLE_MIN	2000
#define IDLE_DEFAULT	600000

#define ASK_MIN		20	/* shortest time between two requests for a newer snapshot */
#define ASK_OWN		3000	/* wait for this node's application before asking a member */
#define ASK_QUIET	5000	/* wait for a member's application before printing an error */
#define ASK_AGAIN	10000	/* between two searches for an application at the members */
#define SAVE_BEGINS	2000	/* wait for a member to begin a save before asking the next */
#define SAVE_LASTS	15000	/* and to end it */
#define BURST_RATE	(256 * 1024)	/* bytes a ms that a log may suddenly grow by */
#define DIRECTORY_GONE	(-1)	/* not an exit code */
#define SHARE_DEFAULT	5	/* percent */
#define SHARE_DEMANDED	75	/* for a state that was saved on demand: its source cannot trim */

/**
 * struct helper - a run of "snapshot run"
 * @ctl: the context
 * @st: the node's group, and the directory with its snapshot
 * @idle: minimum time in ms that a session must be unused before it expires
 * @share: while the group decides values, a transfer runs for this percentage of the time;
 *	0 = a default
 * @failed: members that are not asked again in this call of helper_fetch_any(); bit N - 1 stands
 *	for node N
 * @errors: result of the last transfer from each node, kept so that the same error is not printed
 *	again
 * @patience: for each node, &transfer.patience of the next transfer
 * @fetching: instance of the last snapshot that was asked for, 0 = the node has caught up
 * @hurries: true if transfers no longer pause. It is set when the members have trimmed entries that
 *	follow the snapshot at @fetching.
 * @start: the search for the start of the members' logs
 * @lacked: the node needed a snapshot in the last round
 * @stateless: in the last round, the node lacked the state of its application
 * @copied: instance of the snapshot that the helper last fetched, carried, or found at its start.
 *	Any other snapshot shows that the application runs on this node.
 * @wants_since: since when the node has wanted a newer snapshot, 0 = it wants none
 * @demanded_at: since when the members have had no state for a rebuild, 0 = none is awaited
 * @asks_at: earliest time of the next request for that snapshot
 * @highest: highest decided prefix that was seen, here or at a member
 * @rose_at: time when @highest last rose
 * @used: the group's log_used before the last sleep
 * @limit: highest instance that could be trimmed in the last round, according to the trim policy
 * @second: the member that last had the newest state, 0 = none
 * @alone_since: since when the trim has waited for a second host's state, 0 = it does not
 * @spares_since: likewise, for a member whose service saves or loads
 * @second_at: earliest time of the next question about either
 * @trimmed_at: time of the last trim
 * @eighths: for "trim auto", the sizes of the entries
 * @search: for "trim auto", the members that need no question
 * @followed: for "trim auto", see application_follow()
 * @registered: instance of the last state that application_register() has dealt with
 * @answered: the last search for an application has got all answers that a trim needs
 * @search_at: earliest time of the next search
 * @searched_crowded: a search has run while the log was crowded
 * @mark: decided prefix at @mark_at
 * @mark_at: time when sessions were last examined
 * @troubles: kinds of errors that may be reported to the health, bit N for enum trouble N
 * @said: the last action that failed; the same error is not printed again for a minute
 * @said_at: time when the error for @said was printed
 */
struct helper {
	struct ctl *ctl;
	struct store st;
	uint32_t idle;
	uint32_t share;
	uint64_t failed;
	int errors[PAXOS_NODE_MAX];
	int patience[PAXOS_NODE_MAX];
	uint64_t fetching;
	bool hurries;
	struct start start;
	bool lacked;
	bool stateless;
	uint64_t copied;
	uint64_t wants_since;
	uint64_t demanded_at;
	uint64_t asks_at;
	uint64_t highest;
	uint64_t rose_at;
	uint64_t used;
	uint64_t limit;
	uint32_t second;
	uint64_t alone_since;
	uint64_t spares_since;
	uint64_t second_at;
	uint64_t trimmed_at;
	struct eighths eighths;
	struct search search;
	uint64_t followed;
	uint64_t registered;
	bool answered;
	uint64_t search_at;
	bool searched_crowded;
	uint64_t mark;
	uint64_t mark_at;
	unsigned int troubles;
	const char *said;
	uint64_t said_at;
};

/**
 * struct members - the members that are up
 * @h: the helper
 * @leader: id of the leader, 0 = none
 * @lowest: lowest decided prefix of these members, UINT64_MAX = no member is up
 * @trim: lowest trim point of the members that have a higher decided prefix than this node,
 *	UINT64_MAX = there is no such member
 * @source: the member to ask for a snapshot; its node id is 0 if no member is left to ask
 */
struct members {
	struct helper *h;
	uint32_t leader;
	uint64_t lowest;
	uint64_t trim;
	struct paxosnl_member source;
};

/* Report the last error, and let later ones be printed. */
static void helper_trouble(struct helper *h, enum trouble kind)
{
	h->troubles |= 1u << kind;
	report_trouble(h->st.name, kind, fail_last());
	fail_quietly(false);
}

static void helper_mended(struct helper *h, enum trouble kind)
{
	if (h->troubles >> kind & 1)
		report_mended(h->st.name, kind);
	h->troubles &= ~(1u << kind);
}

/* Print the last error of the handle. The helper goes on, and tries again later. */
static void helper_complain(struct helper *h, enum trouble kind, const char *what)
{
	const bool repeated = h->said == what && now_ms() - h->said_at < 60000;

	if (!repeated) {
		h->said = what;
		h->said_at = now_ms();
	}
	fail_quietly(repeated);
	fail_kernel(h->st.nl, "cannot %s of \"%s\"", what, h->st.name);
	helper_trouble(h, kind);
}

static struct print *helper_event(struct helper *h, const char *event, uint64_t instance)
{
	struct print *p = &h->ctl->print;

	event_begin(h->ctl, event);
	print_string(p, "group", NULL, h->st.name);
	print_number(p, "instance", "instance", instance);
	return p;
}

/*
 * Ignore write errors. The helper must go on even if the disk is full, or if the program that reads
 * its output has ended.
 */
static void helper_event_end(struct helper *h)
{
	print_end(&h->ctl->print);
	ctl_unwritten(h->ctl);
}

static void helper_note_prefix(struct helper *h, uint64_t prefix)
{
	if (prefix > h->highest && h->highest)
		h->rose_at = now_ms();
	h->highest = MAX(h->highest, prefix);
}

static int helper_member_cb(const struct paxosnl_member *member, void *data)
{
	struct members *m = data;

	if (member_is_silent(member) || member->stranger)
		return 0;
	helper_note_prefix(m->h, member->prefix);
	m->lowest = MIN(m->lowest, member->prefix);
	if (member->prefix > m->h->st.group.prefix)
		m->trim = MIN(m->trim, member->trim);
	/* Prefer a source that does not lead, because the leader has other work. */
	if (!(m->h->failed >> (member->node - 1) & 1) &&
	    (!m->source.node || m->source.node == m->leader))
		m->source = *member;
	return 0;
}

static struct members helper_members(struct helper *h)
{
	struct members m = { h, leader_of(h->ctl, h->st.name), UINT64_MAX, UINT64_MAX };

	paxosnl_member_dump(h->st.nl, h->st.name, helper_member_cb, &m);
	return m;
}

static bool helper_is_crowded(const struct helper *h)
{
	return h->st.group.log_used > trim_crowded(h->st.group.log_size);
}

/*
 * If an application makes the snapshots, the log can be trimmed only up to the latest snapshot.
 * Return true if the log is trimmed that far and is still crowded. A newer snapshot may never come,
 * because the application may have failed, or may not run on this node.
 */
static bool helper_is_stuck(struct helper *h)
{
	struct trim_view v;

	if (h->st.group.trim_policy == PAXOS_TRIM_MANUAL || !helper_is_crowded(h))
		return false;
	store_view(&h->st, &v, NULL);
	return h->alone_since ||
	       trim_plan(&v, NULL, &(struct trim_wish){ UINT64_MAX }).action == TRIM_RENEW;
}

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

/* Does the node still need a snapshot? The application may have saved one during the transfer. */
static bool helper_still_needs(struct helper *h)
{
	struct trim_view v;

	if (store_init(&h->st, h->st.nl, h->st.name))
		return false;
	store_view(&h->st, &v, NULL);
	return h->st.group.needs_snapshot || trim_covered(&v) < v.trim || trim_lacks_state(&v) ||
	       helper_is_stuck(h);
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
static void helper_install(struct helper *h, const struct snapshot *own)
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
static bool helper_fetch_any(struct helper *h, uint64_t least, bool state)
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

/*
 * Is this node's application about to replace the snapshot @s? That is cheaper than a transfer,
 * after which the application would have to load its whole state.
 */
static bool helper_expects_save(struct helper *h, const struct snapshot *s)
{
	int lock;

	if ((s->durable || (s->has_state && s->instance != h->copied)) &&
	    now_ms() - h->wants_since < ASK_OWN)
		return true;
	if (store_is_saving(&h->st))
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
static void helper_renew(struct helper *h)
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
static void helper_catch_up(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct snapshot s;
	struct trim_view v;
	const bool readable = !store_view(&h->st, &v, &s) || v.file != FILE_UNREADABLE;
	const bool lacks = g->needs_snapshot || trim_covered(&v) < g->trim;
	char path[PATH_MAX];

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
		       trim_lacks_state(&v);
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

static int helper_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	*(struct paxosnl_entry *)data = *entry;
	return 0;
}

/*
 * Get the first entry at or above the instance @from. The entry is above @from if @from is in the
 * gap that a recovery has left. The caller may use the numbers in the entry, but not the bytes of
 * its value.
 */
static struct paxosnl_entry helper_entry(struct helper *h, uint64_t from)
{
	struct paxosnl_entry entry = { .instance = 0 };

	watch_skim(h->st.nl, h->st.name, from, from, helper_entry_cb, &entry);
	return entry;
}

/* Get the last instance of the oldest quarter of the log, or 0 if the log is empty. */
static uint64_t helper_oldest(struct helper *h)
{
	const uint64_t first = helper_entry(h, h->st.group.trim + 1).instance;

	return first && first <= h->st.group.prefix ? first + (h->st.group.prefix - first) / 4 : 0;
}

/*
 * Get the highest instance that may be trimmed under the trim policy. The policy "keep N" keeps the
 * last N entries. A recovery leaves a gap in the instance numbers. Instances in that gap have no
 * entries, so they do not count towards N.
 */
static uint64_t helper_unkept(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	uint64_t limit = g->prefix - MIN(g->prefix, g->keep);
	struct paxosnl_entry next;

	while (limit > g->trim && (next = helper_entry(h, limit)).instance > limit)
		limit = next.previous - MIN(next.previous, next.instance - 1 - limit);
	return limit;
}

/*
 * Under "trim auto", find out whether a member has an application. A node that trimmed without the
 * application's state could not replace that member. Ask before the first trim, and in each round
 * while that waits for an answer. Also ask at intervals, even if the log is idle, because the
 * member may be down when the log is crowded. Ask seldom if a firewall makes the search slow.
 */
static void helper_search(struct helper *h, bool round)
{
	const bool crowded = helper_is_crowded(h), first = crowded && !h->searched_crowded;
	const uint64_t now = now_ms();
	const bool due = now >= h->search_at || (crowded && !h->answered);

	if (h->st.group.trim_policy != PAXOS_TRIM_AUTO)
		h->search.settled = 0;
	if (h->st.group.trim_policy != PAXOS_TRIM_AUTO || !(first || (round && due)))
		return;
	h->searched_crowded |= first;
	h->answered = auto_search(&h->search, &h->st, !crowded && now - h->rose_at >= ROUND);
	h->search_at = now_ms() + ASK_AGAIN + 20 * (now_ms() - now);
}

/*
 * Get the last instance that "trim auto" trims from a crowded log. If the window needs more room
 * than the newest entries leave, the group stands still, and these entries must go too.
 */
static uint64_t helper_unkept_bytes(struct helper *h, bool round)
{
	const uint64_t limit = auto_unkept(&h->eighths, &h->st);

	if (limit <= h->st.group.trim && round && group_filling(&h->st.group) &&
	    now_ms() - h->rose_at >= ROUND && now_ms() - h->trimmed_at >= ROUND)
		return helper_oldest(h);
	return limit;
}

/* Note since when the trim has waited for a member, and back off. */
static void helper_note_wait(struct helper *h, const struct trim_plan *plan)
{
	const bool spares = plan->action == TRIM_WAIT && plan->reason == WHY_BUSY_MEMBER;
	const bool alone = plan->action == TRIM_RENEW && plan->reason >= WHY_ALONE;
	const uint64_t now = now_ms();

	h->second = plan->second ? : h->second;
	h->spares_since = spares ? h->spares_since ? : now : 0;
	h->alone_since = alone ? h->alone_since ? : now : 0;
	if (spares)
		h->second_at = now + MIN(LOOK_BUSY + (now - h->spares_since) / 4, LOOK_IDLE);
	if (alone)
		h->second_at = now + MIN(LOOK_BUSY + (now - h->alone_since) / 4, ROUND);
}

/*
 * Get the instance up to which to trim now, if the policy and the node's files allow @limit.
 *
 * "trim auto" trims only a crowded log. The other policies trim at most the oldest quarter of a
 * crowded log. If the log is not crowded, they trim an entry only if both of these conditions hold:
 *
 * - The policy already allowed trimming the entry in the previous round. This gives slow readers
 *   time to read it.
 * - All members that are up have the entry. So a member that installs a snapshot still finds the
 *   entries that follow it.
 */
static uint64_t helper_pace(struct helper *h, uint64_t limit, bool round)
{
	const uint64_t before = h->limit;
	uint64_t to;

	if (round)
		h->limit = limit;
	if (limit <= h->st.group.trim || h->st.group.trim_policy == PAXOS_TRIM_AUTO)
		return limit;
	to = helper_is_crowded(h) ? helper_oldest(h) : helper_members(h).lowest;
	return MIN(to, helper_is_crowded(h) ? limit : MIN(limit, before));
}

static void helper_follow_plan(struct helper *h, const struct trim_view *v, struct snapshot *s,
			       const struct trim_wish *wish)
{
	const struct trim_plan plan = plan_make(&h->st, v, wish, 0);
	int rc;

	helper_note_wait(h, &plan);
	if (h->alone_since && now_ms() - h->alone_since >= ASK_QUIET) {
		plan_explain(&h->st, v, s, &plan);
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	}
	if (plan.action == TRIM_DEMAND && !store_is_saving(&h->st))
		store_ask_save(&h->st);
	if (plan.limit <= v->trim)
		return;
	rc = plan_prepare(&h->st, s, &plan) ? :
	     paxosnl_group_trim(h->st.nl, h->st.name, plan.limit, false);
	if (rc && rc != -EBUSY)
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	if (!rc) {
		h->trimmed_at = now_ms();
		helper_mended(h, TROUBLE_TRIM);
	}
}

static void helper_trim(struct helper *h, bool round)
{
	const struct paxosnl_group *g = &h->st.group;
	const bool crowded = helper_is_crowded(h), by_bytes = g->trim_policy == PAXOS_TRIM_AUTO;
	struct trim_wish wish = { .unanswered = !h->answered, .first = h->second };
	struct trim_view v;
	struct snapshot s;

	if (g->trim_policy == PAXOS_TRIM_MANUAL || (by_bytes && !crowded))
		return helper_mended(h, TROUBLE_TRIM);
	if (!crowded && !round)
		return;
	/* The view must show the registrations up to its decided prefix. P22a */
	if (application_follow(&h->st, &h->followed))
		return helper_complain(h, TROUBLE_TRIM, "trim the log");
	wish.to = by_bytes ? helper_unkept_bytes(h, round) : helper_unkept(h);
	wish.spared = h->spares_since ? now_ms() - h->spares_since : 0;
	if (store_view(&h->st, &v, &s))
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	else if (wish.to <= g->trim)
		helper_mended(h, TROUBLE_TRIM);
	wish.to = helper_pace(h, trim_plan(&v, NULL, &wish).limit, round);
	if (wish.to <= g->trim || !s.durable || now_ms() >= h->second_at)
		helper_follow_plan(h, &v, &s, &wish);
	snapshot_close(&s);
}

static int helper_ignore(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

/* Submit an expire entry. A busy node often has no room for another value, so retry for a while. */
static int helper_submit(struct helper *h, uint64_t horizon, const void *names, size_t length)
{
	const uint64_t end = now_ms() + ROUND;
	uint64_t client;
	int rc;

	randombytes_buf(&client, sizeof(client));
	for (;;) {
		rc = paxosnl_submit_expire(h->st.nl, h->st.name, client | 1, horizon, names,
					   length);
		if ((rc != -EAGAIN && rc != -ENOSPC) || now_ms() >= end)
			return rc;
		if (!store_init(&h->st, h->st.nl, h->st.name))
			helper_trim(h, false);
		poll(NULL, 0, 1);
	}
}

/* Submit expire entries for all sessions that were last used before the horizon. P28 */
static int helper_end_sessions(struct helper *h, uint64_t horizon)
{
	static struct session_name names[PAXOS_VALUE_MAX / sizeof(struct session_name)];
	struct paxosnl_sessions *table;
	struct paxosnl_session s;
	size_t cursor = 0, n = 0;
	int rc = reader_sessions(&h->st, 0, &table);
	bool more = true;

	while (!rc && more) {
		more = sessions_each(table, &cursor, &s);
		if (more && session_is_idle(&s, horizon))
			names[n++] = (struct session_name){ htobe64(s.client), htobe64(s.applied) };
		if (n == ARRAY_SIZE(names) || (n && !more)) {
			rc = helper_submit(h, horizon, names, n * sizeof(*names));
			n = 0;
		}
	}
	paxosnl_sessions_close(table);
	return rc;
}

/*
 * End idle sessions. This is done every @h->idle ms. Each time, the helper notes the decided
 * prefix in @h->mark. The horizon is the previous value of @h->mark, rounded down. So a session
 * that was last used before the horizon has been idle for at least @h->idle ms.
 *
 * Only the helper on the leader's node ends sessions. But every helper updates @h->mark, because
 * its node may become the leader. If an expire entry is lost, a later call submits another one.
 */
static void helper_expire(struct helper *h)
{
	const uint64_t horizon = session_floor(h->mark);

	if (h->mark_at && now_ms() - h->mark_at < h->idle)
		return;
	h->mark = h->st.group.prefix;
	h->mark_at = now_ms();
	/* Discard the kernel's notifications about earlier expire entries. */
	paxosnl_event_read(h->st.nl, 0, helper_ignore, NULL);
	if (horizon && horizon <= h->mark && leader_of(h->ctl, h->st.name) == h->st.group.node &&
	    helper_end_sessions(h, horizon))
		helper_complain(h, TROUBLE_SESSIONS, "end the idle sessions");
	else
		helper_mended(h, TROUBLE_SESSIONS);
}

/* Get the ms until the next check. A log that grows slowly has time until a burst could fill it. */
static int helper_interval(const struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;

	if (g->trim_policy == PAXOS_TRIM_MANUAL || now_ms() - h->rose_at >= ROUND)
		return LOOK_IDLE;
	if (helper_is_crowded(h) || g->log_used > h->used + g->log_size / 64)
		return LOOK_BUSY;
	return (int)MAX(LOOK_BUSY,
			MIN((g->log_size / 4 * 3 - g->log_used) / BURST_RATE, LOOK_IDLE));
}

/*
 * @quiet is the result of watch_arm() before the last check. No event tells of a new snapshot, here
 * or at a member, so a helper that may be waiting for one polls.
 */
static void helper_sleep(struct helper *h, bool quiet, uint64_t round_at)
{
	const uint64_t now = now_ms();
	const bool waits = h->wants_since || h->stateless ||
			   (h->st.group.trim_policy != PAXOS_TRIM_MANUAL && helper_is_crowded(h));

	if (quiet && !waits && round_at > now)
		stop_wait(watch_fd(h->st.nl), (int)(round_at - now));
	else
		poll(NULL, 0, helper_interval(h));
	h->used = h->st.group.log_used;
}

static int helper_loop(struct helper *h, pid_t listener, int lock)
{
	const struct paxosnl_group *g = &h->st.group;
	uint64_t round_at = 0;
	struct stat file;
	struct snapshot s;
	bool round, quiet;

	/* Nothing can replace such a snapshot, so the helper could neither trim nor fetch. */
	if (store_find(&h->st, &s) == -EPROTONOSUPPORT) {
		fail_kernel(h->st.nl, "group \"%s\"", h->st.name);
		return EXIT_REFUSED;
	}
	h->copied = s.instance;
	snapshot_close(&s);
	while (!stop_asked()) {
		/* The listener has its own process by now, which must not inherit the channel. */
		watch_keep(h->st.nl, h->st.name);
		quiet = watch_arm(h->st.nl);
		if (store_update(&h->st))
			return fail_kernel(h->st.nl, "group \"%s\"", h->st.name);
		round = g->has_identity && now_ms() >= round_at;
		/* The service starts another helper. */
		if (round && confine_is_outdated(h->st.dir))
			break;
		if (round && !fstat(lock, &file) && !file.st_nlink)
			return DIRECTORY_GONE;
		helper_note_prefix(h, g->prefix);
		/* helper_trim() reports an error. */
		if (round)
			application_follow(&h->st, &h->followed);
		helper_search(h, round);
		helper_trim(h, round);
		if (round) {
			if (waitpid(listener, NULL, WNOHANG) && !stop_asked())
				return fail("the process that serves the members has ended");
			helper_expire(h);
			helper_catch_up(h);
			round_at = now_ms() + ROUND;
		}
		if (g->has_identity)
			helper_renew(h);
		progress_catch_up(h->ctl, h->st.name, g->node);
		helper_sleep(h, quiet, round_at);
	}
	return EXIT_DONE;
}

/* Retry for a while, because helper_probe() holds the lock for a moment. */
static int helper_lock(struct store *st)
{
	const uint64_t end = now_ms() + LOCK_PATIENCE;
	int lock;

	for (;;) {
		lock = store_lock(st, "helper", LOCK_EX | LOCK_NB);
		if (lock >= 0)
			store_heed_saves(lock);
		if (lock != -EWOULDBLOCK || now_ms() >= end)
			return lock;
		poll(NULL, 0, 10);
	}
}

/**
 * helper_run - run "paxosctl snapshot run"
 * @ctl: the context
 * @argc: number of words after "run"
 * @argv: these words
 *
 * Return: an exit code, after a signal or when the group is deleted.
 */
int helper_run(struct ctl *ctl, int argc, char **argv)
{
	struct helper h = { .ctl = ctl, .idle = IDLE_DEFAULT, .troubles = UINT_MAX };
	struct arg args[] = {
		{ "idle", ARG_MS, &h.idle, false, IDLE_MIN, UINT32_MAX },
		{ "share", ARG_U32, &h.share, false, 1, 100 },
	};
	int rc, lock, listener;
	const char *name;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	lock = store_init(&h.st, ctl->nl, name) ? : helper_lock(&h.st);
	if (lock == -EWOULDBLOCK)
		return fail("group \"%s\" has a helper in %s already", name, h.st.dir);
	if (lock < 0)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	ctl->nl->lock_patience = SAVE_PATIENCE;
	ctl->print.oneline = true;
	signal(SIGPIPE, SIG_IGN);
	listener = sodium_init() < 0 ? -EIO : tcp_listen(name, answer_member);
	stop_on_signals();
	rc = listener < 0 ? fail("cannot serve the members: %s", strerror(-listener)) :
			    confine_to_store(h.st.dir) ? : helper_loop(&h, listener, lock);
	/* The host has left and joined again, so all that the helper knows is outdated. */
	while (rc == DIRECTORY_GONE) {
		close(lock);
		h = (struct helper){ .ctl = ctl, .st = h.st, .idle = h.idle, .share = h.share };
		lock = helper_lock(&h.st);
		if (lock < 0)
			return fail_kernel(ctl->nl, "group \"%s\"", name);
		rc = helper_loop(&h, listener, lock);
	}
	close(lock);
	return rc;
}

/* Returns 1 if a helper runs for the node, 0 if none does, or a negative errno. */
int helper_probe(const struct store *st)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "helper", path), O_RDONLY | O_CLOEXEC);
	bool runs;

	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	runs = flock(fd, LOCK_SH | LOCK_NB);
	close(fd);
	return runs;
}

/* Is it certain that the group has a trim policy, but no running helper? */
bool helper_is_missing(struct ctl *ctl, const char *name)
{
	struct store st;

	return !store_init(&st, ctl->nl, name) && st.group.trim_policy > PAXOS_TRIM_MANUAL &&
	       !helper_probe(&st);
}
