// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the library's handle for applications (struct paxosnl_log): values, commands, services,
 * barriers, locks and the expiry of locks. The linker replaces the functions that call the kernel
 * or read a clock. The replacements are in this file, and simulate a group of three nodes in
 * memory. Snapshots are real files.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/handle.h"
#include "driver/expirer.h"
#include "netlink/nl.h"
#include "tap.h"
#include "trim/trim.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

#define NODES	3
#define LEADER	2
#define ENTRIES	20000
#define TTL	1000
#define LOG_SIZE	1000000000

/**
 * struct node - a node and its programs
 * @prefix: its decided prefix
 * @cut: it sends and receives nothing
 * @deaf: it sends, but receives nothing
 * @stood: its clocks have stood still for this many ms
 * @rate: its clocks run this many percent too fast
 * @log: the handle of its program
 * @expirer: the part of its candidate that ends expired claims
 */
static struct node {
	uint64_t prefix;
	bool cut;
	bool deaf;
	int64_t stood;
	int rate;
	struct paxosnl_log *log;
	struct expirer expirer;
} nodes[NODES], *here;

/* A simulated netlink socket. @nl must come first, because pointers to it are cast to this type. */
struct socket {
	struct paxosnl nl;
	struct node *node;
};

/*
 * A simulated channel. @values holds the values that were submitted and are not decided yet.
 * @reported is the last instance that the channel has reported. A channel that reads has begun the
 * barriers up to @barriers, and ends when the group gets another @identity or @boot.
 */
struct paxosnl_channel {
	struct node *node;
	struct paxosnl_entry values[2 * PAXOSNL_IN_FLIGHT];
	size_t count;
	uint64_t reported;
	uint64_t client;
	uint64_t barriers;
	uint64_t dropped;
	uint64_t reached;
	uint64_t point;
	uint8_t identity;
	uint8_t boot;
	bool watches;
};

static char root[32] = "/tmp/log_test.XXXXXX";
static struct paxosnl_entry entries[ENTRIES];
static uint64_t decided, trim, locked, closed, dumped, log_used;
static int64_t ms;
/* The errors of submissions and barriers, and of opening a channel that reads. */
static int refusal, opening;
static bool marked;	/* the nodes report that the logs have diverged */
static uint8_t identity, policy;
/* A restart raises @boot. A new journal also raises @incarnation. */
static uint8_t boot, incarnation;
static bool repeats, swaps;
/* Each test runs with turns and without. @named is the channel that a turn submits to. */
static bool has_turns;
static struct paxosnl_channel *named;

uint64_t __wrap_nl_uptime(void)
{
	return (uint64_t)(100000 + (ms - here->stood) * (100 + here->rate) / 100);
}

uint64_t __wrap_nl_now(void)
{
	return 1000 * __wrap_nl_uptime();
}

int __wrap_poll(struct pollfd *fds, nfds_t n, int timeout)
{
	ms++;
	return 0;
}

static struct node *node_of(struct paxosnl *nl)
{
	struct node *node = ((struct socket *)nl)->node;

	if (!node->cut && !node->deaf)
		node->prefix = decided;
	return node;
}

static void decide(struct paxosnl_entry entry)
{
	check(++decided < ENTRIES);
	entries[decided] = entry;
	entries[decided].instance = decided;
	entries[decided].previous = decided - 1;
	entries[decided].hash = decided * 0x9e3779b97f4a7c15;
	entries[decided].value = memcpy(malloc(entry.length + 1), entry.value ? : "", entry.length);
	locked = entry.kind == PAXOS_KIND_LOCK ? decided : locked;
	closed = entry.kind == PAXOS_KIND_CLOSE ? decided : closed;
}

static void decide_bytes(uint32_t kind, uint64_t client, uint64_t sequence, const char *text)
{
	const struct paxosnl_entry entry = {
		.kind = kind, .client = client, .sequence = sequence, .value = text,
		.length = (uint32_t)strlen(text),
	};

	decide(entry);
}

int __wrap_paxosnl_open(struct paxosnl **nlp)
{
	struct socket *s = calloc(1, sizeof(*s));

	s->node = here;
	*nlp = &s->nl;
	return 0;
}

void __wrap_paxosnl_close(struct paxosnl *nl)
{
	free(nl);
}

int __wrap_paxosnl_fd(struct paxosnl *nl)
{
	return -1;
}

/* A handle gets its news and its barriers only from its channel. */
int __wrap_nl_subscribe_group(struct paxosnl *nl, const char *group)
{
	abort();
}

int __wrap_paxosnl_barrier_begin(struct paxosnl *nl, const char *group, uint64_t cookie)
{
	abort();
}

int __wrap_paxosnl_event_read(struct paxosnl *nl, int timeout, paxosnl_event_cb cb, void *data)
{
	return 0;
}

int __wrap_paxosnl_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *g)
{
	const uint64_t prefix = node_of(nl)->prefix;

	nl->diverged = marked;
	*g = (struct paxosnl_group){
		.node = 1, .has_identity = true, .identity = { identity },
		.has_incarnation = true, .incarnation = { identity, incarnation }, .boot = boot,
		.prefix = prefix, .trim = trim,
		.locked = MIN(locked, prefix), .closed = MIN(closed, prefix),
		.log_size = LOG_SIZE, .log_used = log_used, .trim_policy = policy,
	};
	return 0;
}

/*
 * group_explain() calls paxosnl_group_get(). Both are in the same source file, and the linker
 * cannot redirect a call within one file. So replace group_explain() as a whole.
 */
void __wrap_group_explain(struct paxosnl *nl, const char *name, int error, char *why, size_t size)
{
}

int __wrap_paxosnl_leader_get(struct paxosnl *nl, const char *name, struct paxosnl_leader *leader)
{
	*leader = (struct paxosnl_leader){ .node = !node_of(nl)->cut };
	return 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	int rc = 0;

	if (from <= trim)
		return cb(&(struct paxosnl_entry){ .trimmed = trim }, data);
	for (; !rc && from <= node_of(nl)->prefix && (!upto || from <= upto); from++, dumped++)
		rc = cb(&entries[from], data);
	return rc;
}

int __wrap_paxosnl_submit_close(struct paxosnl *nl, const char *name, uint64_t client,
				uint64_t sequence, uint32_t *request)
{
	if (!node_of(nl)->cut)
		decide((struct paxosnl_entry){ .kind = PAXOS_KIND_CLOSE, .client = client });
	return 0;
}

int __wrap_base_get(struct paxosnl *nl, const char *name, uint64_t instance,
		    struct paxos_base *base)
{
	*base = (struct paxos_base){ instance, htobe64(entries[instance].hash) };
	return 0;
}

int __wrap_base_put(struct paxosnl *nl, uint8_t command, const char *name, const struct snapshot *s)
{
	return 0;
}

int __wrap_fsync(int fd)
{
	return 0;
}

int __wrap_paxosnl_channel_open(struct paxosnl *nl, const char *name, struct paxosnl_channel **chp)
{
	*chp = calloc(1, sizeof(**chp));
	(*chp)->node = node_of(nl);
	(*chp)->reported = decided;
	return 0;
}

int __wrap_paxosnl_channel_open_rights(struct paxosnl *nl, const char *name, uint32_t rights,
				       struct paxosnl_channel **chp)
{
	if (opening)
		return nl_error(nl, opening, "the kernel has opened no channel");
	__wrap_paxosnl_channel_open(nl, name, chp);
	(*chp)->identity = identity;
	(*chp)->boot = boot;
	return 0;
}

static void channel_status(struct paxosnl_channel *ch, struct paxos_channel_status *s)
{
	const uint64_t prefix = ch->node->prefix;

	if (s->flags & PAXOS_CHANNEL_CLEAR) {
		if (ch->watches && ch->reported != prefix)
			s->state = PAXOS_CHANNEL_NEWS;
		if (MAX(ch->reached, ch->dropped) < ch->barriers && !ch->node->cut &&
		    !ch->node->deaf) {
			s->state = PAXOS_CHANNEL_NEWS;
			ch->reached = ch->barriers;
			ch->point = decided;
		}
		ch->watches = s->flags & PAXOS_CHANNEL_WATCH;
		ch->reported = prefix;
	}
	*s = (struct paxos_channel_status){
		.state = s->state | PAXOS_CHANNEL_JOINED | (marked ? PAXOS_CHANNEL_DIVERGED : 0),
		.node = 1, .prefix = prefix, .trim = trim,
		.locked = MIN(locked, prefix), .closed = MIN(closed, prefix),
		.log_size = LOG_SIZE, .log_used = log_used, .trim_policy = policy,
		.barrier = ch->reached, .barrier_instance = ch->point,
	};
}

static uint32_t skimmed_length(const struct paxosnl_entry *e)
{
	if (e->kind == PAXOS_KIND_TOPIC && e->length)
		return MIN(e->length, 1u + *(const uint8_t *)e->value);
	return e->kind == PAXOS_KIND_VALUE ? 0 : e->length;
}

/* Return few entries, so that the library has to read again. */
static int channel_read(struct paxosnl_channel *ch, struct paxos_channel_read *r, bool skims)
{
	r->prefix = ch->node->prefix;
	r->trim = trim;
	r->trim_hash = entries[trim].hash;
	r->used = 0;
	if (r->from <= trim)
		return -ERANGE;
	for (r->n_entries = 0; r->n_entries < MIN(r->max_entries, 3) &&
	     r->from + r->n_entries <= r->prefix; r->n_entries++, dumped++) {
		struct paxos_channel_entry *to = (void *)(uintptr_t)(r->entries + r->used);
		const struct paxosnl_entry *e = &entries[r->from + r->n_entries];
		const uint32_t length = skims ? skimmed_length(e) : e->length;

		*to = (struct paxos_channel_entry){
			sizeof(*to), (uint16_t)e->kind, e->length, e->instance, e->previous,
			e->client, e->sequence, .hash = e->hash,
		};
		memcpy(to + 1, e->value, length);
		r->used += (uint32_t)sizeof(*to) + (length + 7) / 8 * 8;
	}
	return 0;
}

static bool has_all_barriers(const struct paxosnl_channel *ch)
{
	return refusal == -EAGAIN ||
	       ch->barriers - MAX(ch->reached, ch->dropped) == PAXOS_CHANNEL_BARRIERS_MAX;
}

static int channel_turn(struct paxosnl_channel *ch, struct paxos_channel_turn *t)
{
	const uint32_t flags = t->status.flags;

	if (t->parts & PAXOS_TURN_ENTER && paxosnl_channel_enter(named, &t->enter))
		t->failed |= PAXOS_TURN_ENTER;
	if (t->parts & PAXOS_TURN_BARRIER && has_all_barriers(ch))
		t->failed |= PAXOS_TURN_BARRIER;
	else if (t->parts & PAXOS_TURN_BARRIER)
		t->barrier = ++ch->barriers;
	channel_status(ch, &t->status);
	t->status.flags = flags;
	t->roster.leader = LEADER;
	ms += t->timeout && !t->failed && !t->enter.n_runs &&
	      !(t->status.state & PAXOS_CHANNEL_NEWS);
	if (t->parts & PAXOS_TURN_READ && channel_read(ch, &t->read, false))
		t->failed |= PAXOS_TURN_READ;
	return 0;
}

static int channel_barrier(struct paxosnl_channel *ch, struct paxos_channel_barrier *b)
{
	if (!b->number && has_all_barriers(ch))
		return -EAGAIN;
	if (b->number)
		ch->dropped = b->number;
	else
		b->number = ++ch->barriers;
	return 0;
}

int __wrap_paxosnl_channel_call(struct paxosnl_channel *ch, unsigned int request, void *call)
{
	if (ch->identity != identity || ch->boot != boot)
		return -ENODEV;
	if (!ch->node->cut && !ch->node->deaf)
		ch->node->prefix = decided;
	switch (request) {
	case PAXOS_CHANNEL_TURN:
		return has_turns ? channel_turn(ch, call) : -EFAULT;
	case PAXOS_CHANNEL_READ:
	case PAXOS_CHANNEL_SKIM:
		return channel_read(ch, call, request == PAXOS_CHANNEL_SKIM);
	case PAXOS_CHANNEL_STATUS:
		channel_status(ch, call);
		return 0;
	case PAXOS_CHANNEL_BARRIER:
		return channel_barrier(ch, call);
	case PAXOS_CHANNEL_ROSTER:
		((struct paxos_channel_roster *)call)->leader = LEADER;
		return 0;
	case PAXOS_CHANNEL_JOURNAL:
		((struct paxos_channel_journal *)call)->origin = 1u + identity;
		return 0;
	default:
		abort();
	}
}

void __wrap_paxosnl_channel_close(struct paxosnl_channel *ch)
{
	free(ch);
}

int __wrap_paxosnl_channel_fd(struct paxosnl_channel *ch)
{
	named = ch;
	return -1;
}

const char *__wrap_paxosnl_channel_error(struct paxosnl_channel *ch)
{
	return "the kernel has refused";
}

/* A new leader may decide a value twice, or may change the order of values. */
static void channel_send(struct paxosnl_channel *ch)
{
	size_t i;

	for (i = 0; i < ch->count; i++) {
		decide(ch->values[swaps && ch->count > 1 && i < 2 ? 1 - i : i]);
		if (repeats)
			decide(ch->values[0]);
	}
	swaps &= ch->count < 2;
	ch->count = 0;
}

int __wrap_paxosnl_channel_enter(struct paxosnl_channel *ch, struct paxos_channel_enter *e)
{
	const struct paxos_channel_value *values = (void *)(uintptr_t)e->values;
	struct paxos_channel_run *runs = (void *)(uintptr_t)e->runs;

	if (e->n_values && refusal)
		return refusal;
	for (; e->taken < e->n_values; e->taken++)
		ch->values[ch->count++] = (struct paxosnl_entry){
			.client = e->client, .sequence = e->sequence + e->taken, .kind = e->kind,
			.value = (void *)(uintptr_t)values[e->taken].addr,
			.length = values[e->taken].length,
		};
	if (!ch->node->cut)
		channel_send(ch);
	if (!ch->node->cut && !ch->node->deaf)
		ch->node->prefix = decided;
	while (ch->reported < ch->node->prefix && e->n_runs < e->max_runs) {
		const struct paxosnl_entry *done = &entries[++ch->reported];

		if (done->client == e->client && done->kind != PAXOS_KIND_CLOSE)
			runs[e->n_runs++] = (struct paxos_channel_run){
				done->client, done->sequence, done->instance, 1, done->kind,
			};
	}
	return 0;
}

/* Let the following calls run at @node. Return the handle of that node's program. */
static struct paxosnl_log *at(int node)
{
	here = &nodes[node];
	return here->log;
}

static void reopen(int node)
{
	paxosnl_log_close(at(node));
	check(!paxosnl_log_open(&here->log, "g"));
	paxosnl_log_set_timeout(here->log, 3 * TTL);
}

static void end(void)
{
	int i;

	for (i = 0; i < NODES && nodes[i].log; i++) {
		paxosnl_log_close(at(i));
		expirer_clear(&here->expirer);
		free(here->expirer.writer.nl);
	}
	while (decided)
		free((void *)entries[decided--].value);
	memset(nodes, 0, sizeof(nodes));
}

static void begin(void)
{
	struct paxosnl *nl;
	int i;

	end();
	check(!system("rm -rf \"$PAXOS_STATE_DIR\"/*"));
	trim = 0;
	locked = 0;
	closed = 0;
	dumped = 0;
	log_used = 0;
	ms = 0;
	refusal = 0;
	opening = 0;
	repeats = false;
	marked = false;
	policy = PAXOS_TRIM_MANUAL;
	for (i = 0; i < NODES; i++) {
		at(i);
		check(!paxosnl_log_open(&here->log, "g") && !paxosnl_open(&nl));
		paxosnl_log_set_timeout(here->log, 3 * TTL);
		expirer_init(&here->expirer, nl, "g");
	}
}

/*
 * Let @time ms pass. Meanwhile the program of node N runs if bit N of @programs is set, and its
 * candidate runs if bit N of @candidates is set.
 */
static void pass(int64_t time, unsigned int programs, unsigned int candidates)
{
	const int64_t until = ms + time;
	int i;

	for (; ms < until; ms++) {
		for (i = 0; i < NODES; i++) {
			at(i);
			if (programs >> i & 1)
				check(!paxosnl_log_run(here->log, 0));
			if (candidates >> i & 1 && nl_now() >= here->expirer.wake)
				expirer_step(&here->expirer);
		}
	}
}

/* As after "log trim", no segment has the values. */
static void discard_upto(uint64_t instance)
{
	struct store st;

	trim = instance;
	check(!store_init(&st, at(2)->nl, "g") && !spill_discard(&st, instance));
}

static void trim_all(void)
{
	check(!paxosnl_snapshot_save(at(2)->nl, "g", decided, NULL, NULL));
	discard_upto(decided);
}

/* Values */

static char applied[8192];
static struct paxosnl_receipt receipts[8];
static size_t n_receipts;

static int apply(const struct paxosnl_entry *entry, void *data)
{
	const size_t used = strlen(applied);

	snprintf(applied + used, sizeof(applied) - used, "%s%s%.*s", entry->topic ? : "",
		 entry->topic ? ":" : "", (int)entry->length, (const char *)entry->value);
	return entry->length && *(const char *)entry->value == '!';
}

static struct paxosnl_log *follow(int node, const char *topic, uint64_t from)
{
	const struct paxosnl_application app = { .apply = apply, .topic = topic, .from = from };

	*applied = '\0';
	check(!paxosnl_log_follow(at(node), &app, NULL));
	return here->log;
}

static void keep_receipt(const struct paxosnl_receipt *receipt, void *data)
{
	receipts[n_receipts++] = *receipt;
}

/* Submit each character as a value. Capital letters get a topic. */
static void submit(struct paxosnl_log *log, const char *values)
{
	for (n_receipts = 0; *values; values++)
		check(!paxosnl_log_submit(log, *values < 'a' ? "t" : NULL, values, 1, keep_receipt,
					  NULL));
}

static void values_are_applied_once_and_in_order(void)
{
	size_t i;

	begin();
	repeats = true;
	swaps = true;
	submit(at(0), "abCDe");
	check(!paxosnl_log_flush(at(0)) && n_receipts == 5);
	check(!paxosnl_log_sync(follow(1, PAXOSNL_ALL_TOPICS, 0)) && !strcmp(applied, "abt:Ct:De"));
	for (i = 0; i < 5; i++)
		check(!receipts[i].status &&
		      entries[receipts[i].instance].sequence == receipts[i].sequence);
	check(!paxosnl_log_sync(follow(2, "t", 0)) && !strcmp(applied, "t:Ct:D"));
	check(!paxosnl_log_sync(follow(0, NULL, 0)) && !strcmp(applied, "abe"));
}

static void timeout_is_not_known_until_it_is_resolved(void)
{
	struct paxosnl_receipt lost, late;

	begin();
	nodes[0].cut = true;
	check(paxosnl_log_append(at(0), NULL, "a", 1, &lost) == PAXOSNL_NOT_KNOWN);
	check(errno == ETIMEDOUT && strstr(lost.why, "no leader"));
	check(paxosnl_log_resolve(at(0), &lost) == PAXOSNL_NOT_KNOWN);
	nodes[0].cut = false;
	nodes[0].deaf = true;
	check(paxosnl_log_append(at(0), NULL, "b", 1, &late) == PAXOSNL_NOT_KNOWN);
	check(late.client != lost.client);
	check(!paxosnl_log_resolve(at(1), &late) && late.instance == 1 && decided == 1);
	check(paxosnl_log_resolve(at(1), &lost) == PAXOSNL_REFUSED);
	decide_bytes(PAXOS_KIND_VALUE, lost.client, lost.sequence, "a");
	check(!paxosnl_log_sync(follow(1, NULL, 0)) && !strcmp(applied, "b"));
}

static void trimmed_value_before_a_later_one_resolves_as_applied(void)
{
	struct paxosnl_receipt receipt;

	begin();
	check(!paxosnl_log_append(at(0), NULL, "a", 1, &receipt));
	check(!paxosnl_log_append(at(0), NULL, "b", 1, NULL));
	trim_all();
	check(!paxosnl_log_resolve(at(1), &receipt) && !receipt.instance);
}

static void topic_longer_than_its_entry_is_skipped(void)
{
	begin();
	decide_bytes(PAXOS_KIND_TOPIC, 5, 1, "\2t");
	check(!paxosnl_log_sync(follow(1, PAXOSNL_ALL_TOPICS, 0)) && !*applied);
}

static void value_that_the_kernel_never_took_is_refused(void)
{
	begin();
	nodes[0].cut = true;
	submit(at(0), "a");
	pass(1, 1, 0);
	refusal = -ENOSPC;
	submit(at(0), "b");
	pass(TTL, 1, 0);
	check(!n_receipts && !paxosnl_log_flush(at(0)) && n_receipts == 2);
	check(receipts[0].status == PAXOSNL_NOT_KNOWN && receipts[0].client);
	check(receipts[1].status == PAXOSNL_REFUSED && receipts[1].error == ENOSPC);
	check(!paxosnl_log_submit(at(0), NULL, "c", 1, NULL, NULL));
	check(paxosnl_log_flush(at(0)) == PAXOSNL_REFUSED && !paxosnl_log_flush(at(0)));
	refusal = -EAGAIN;
	submit(at(1), "d");
	pass(TTL, 2, 0);
	refusal = 0;
	check(!paxosnl_log_flush(at(1)) && n_receipts == 1 && !receipts[0].status);
}

/* Get how many of 100 values of 32 KiB the kernel gets while none is decided. */
static size_t backlog_with_room(uint64_t room)
{
	static const char value[32768];
	size_t i, taken;

	begin();
	log_used = LOG_SIZE - room;
	nodes[0].cut = true;
	for (i = 0; i < 100; i++)
		check(!paxosnl_log_submit(at(0), NULL, value, sizeof(value), NULL, NULL));
	pass(10, 1, 0);
	taken = at(0)->values.channel->count;
	nodes[0].cut = false;
	check(!paxosnl_log_flush(at(0)) && decided == 100);
	return taken;
}

static void backlog_does_not_fill_the_log(void)
{
	check(backlog_with_room(LOG_SIZE) == 100);
	check(backlog_with_room(2 << 20) == 64);
	check(backlog_with_room(0) == 16);
}

static void value_of_a_closed_session_is_refused(void)
{
	struct paxosnl_receipt receipt;

	begin();
	check(!paxosnl_log_append(at(0), NULL, "a", 1, &receipt));
	decide((struct paxosnl_entry){ .kind = PAXOS_KIND_CLOSE, .client = receipt.client });
	check(paxosnl_log_append(at(0), NULL, "b", 1, NULL) == PAXOSNL_REFUSED);
	check(!paxosnl_log_append(at(0), NULL, "c", 1, NULL));
	check(!paxosnl_log_sync(follow(1, NULL, 0)) && !strcmp(applied, "ac"));
}

static void block_in_callback(const struct paxosnl_receipt *receipt, void *log)
{
	check(paxosnl_log_sync(log) == PAXOSNL_FAILED && errno == EDEADLK);
	check(!paxosnl_log_submit(log, NULL, "b", 1, NULL, NULL));
}

static void wrong_use_fails_without_an_effect(void)
{
	static const char bytes[PAXOS_VALUE_MAX];
	struct paxosnl_lock *lock;
	int i;

	begin();
	check(paxosnl_log_append(at(0), "t", bytes, sizeof(bytes) - 1, NULL) == PAXOSNL_FAILED);
	check(paxosnl_log_append(at(0), "", "a", 1, NULL) == PAXOSNL_FAILED);
	check(paxosnl_log_append(at(0), "*", "a", 1, NULL) == PAXOSNL_FAILED);
	check(paxosnl_lock_open(at(0), "", TTL, &lock) == PAXOSNL_FAILED && !lock);
	check(paxosnl_lock_open(at(0), "a", 99, &lock) == PAXOSNL_FAILED && !decided);
	check(!paxosnl_log_append(at(0), "t", bytes, sizeof(bytes) - 2, NULL));
	check(!paxosnl_log_submit(at(0), NULL, "a", 1, block_in_callback, at(0)));
	check(!paxosnl_log_flush(at(0)) && decided == 3);
	for (i = 0; i < PAXOSNL_IN_FLIGHT; i++)
		check(!paxosnl_log_submit(at(0), NULL, NULL, 0, NULL, NULL));
	check(paxosnl_log_submit(at(0), NULL, "a", 1, NULL, NULL) == PAXOSNL_REFUSED);
	check(!paxosnl_log_append(at(0), NULL, "a", 1, NULL) && decided == 4 + PAXOSNL_IN_FLIGHT);
}

static void sync_waits_for_the_leader_and_for_the_application(void)
{
	int i;

	begin();
	nodes[1].deaf = true;
	for (i = 0; i < 3000; i++)
		check(!paxosnl_log_append(at(0), NULL, "a", 1, NULL));
	check(paxosnl_log_sync(follow(1, NULL, 0)) == PAXOSNL_NOT_KNOWN);
	nodes[1].deaf = false;
	check(!paxosnl_log_sync(at(1)) && strlen(applied) == 3000);
	check(!paxosnl_log_append(at(0), NULL, "!", 1, NULL));
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ECANCELED);
	check(paxosnl_log_run(at(1), 0) == PAXOSNL_FAILED);
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && strstr(at(1)->last.why, "3001"));
}

static void follower_goes_on_soon_after_its_group_is_back(void)
{
	begin();
	check(!paxosnl_log_sync(follow(1, NULL, 0)));
	boot++;
	opening = -ENOENT;
	pass(100, 2, 0);
	check(!at(1)->nl->watch && paxosnl_log_wait_time(at(1)) <= 20);
	check(!paxosnl_log_run(at(1), 0) && paxosnl_log_wait_time(at(1)) > 0);
	opening = 0;
	decide_bytes(PAXOS_KIND_VALUE, 5, 1, "a");
	pass(21, 2, 0);
	check(!strcmp(applied, "a") && paxosnl_log_wait_time(at(1)) > 20);
}

static void barrier_is_refused_only_while_the_group_is_missing(void)
{
	begin();
	opening = -ENOENT;
	check(paxosnl_log_sync(at(0)) && errno == ENOENT);
	opening = 0;
	check(!paxosnl_log_sync(at(0)));
}

static void application_never_misses_a_trimmed_value_silently(void)
{
	begin();
	submit(at(0), "ab");
	check(!paxosnl_log_flush(at(0)));
	trim_all();
	submit(at(0), "cd");
	check(!paxosnl_log_flush(at(0)));
	check(paxosnl_log_sync(follow(0, NULL, 2)) == PAXOSNL_FAILED && errno == ERANGE);
	check(!paxosnl_log_sync(follow(1, NULL, 4)) && !strcmp(applied, "d"));
	check(paxosnl_log_sync(follow(2, NULL, 0)) == PAXOSNL_FAILED && errno == ERANGE);
	check(!*applied && strstr(paxosnl_log_error(at(2)), "to 3 or to PAXOSNL_FROM_OLDEST"));
	reopen(2);
	check(!paxosnl_log_sync(follow(2, NULL, PAXOSNL_FROM_OLDEST)) && !strcmp(applied, "cd"));
	check(!paxosnl_log_append(at(1), NULL, "e", 1, NULL));
	check(!paxosnl_snapshot_save(at(1)->nl, "g", decided, NULL, NULL));
	trim = decided;
	check(paxosnl_log_sync(at(2)) == PAXOSNL_FAILED && errno == ERANGE);
}

static void application_that_began_after_a_trim_misses_no_value(void)
{
	begin();
	check(!paxosnl_log_append(at(0), NULL, "a", 1, NULL));
	trim_all();
	check(!paxosnl_log_sync(follow(1, NULL, PAXOSNL_FROM_OLDEST)));
	check(!paxosnl_log_append(at(0), NULL, "b", 1, NULL));
	trim_all();
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ERANGE);
}

static void later_snapshot_hides_no_value_of_the_log(void)
{
	begin();
	submit(at(0), "ab");
	check(!paxosnl_log_flush(at(0)));
	trim_all();
	decide(entries[2]);
	submit(at(0), "cd");
	check(!paxosnl_log_flush(at(0)));
	check(!paxosnl_snapshot_save(at(0)->nl, "g", decided, NULL, NULL));
	check(!paxosnl_log_sync(follow(1, NULL, 3)) && !strcmp(applied, "cd"));
}

/* Services and commands */

/* A service whose state is the sum of its values, which are digits. "!" makes it fail. */
static struct sum {
	struct paxosnl_log *log;
	uint64_t total;
	uint64_t frozen;
	uint64_t instance;
	uint64_t hash;
	unsigned int applies;
	unsigned int requests;
	unsigned int loads;
	unsigned int freezes;
	bool fails;
} sums[NODES];

/* A save in the background ends only after a post. */
static sem_t may_save;

static void sum_note(struct sum *s)
{
	s->instance = paxosnl_log_instance(s->log);
	s->hash = paxosnl_log_hash(s->log);
}

static int sum_apply(const struct paxosnl_entry *entry, void *data)
{
	struct sum *s = data;
	uint64_t *result = paxosnl_log_request(s->log);
	const char digit = *(const char *)entry->value;

	s->total += (uint64_t)(digit - '0');
	s->applies++;
	s->requests += !!result;
	sum_note(s);
	if (result)
		*result = s->total;
	return digit == '!';
}

static int sum_save(int fd, void *data)
{
	const struct sum *s = data;

	return dprintf(fd, "%" PRIu64, s->total) < 0 || s->fails;
}

static int sum_freeze(int fd, void *data)
{
	struct sum *s = data;

	s->frozen = s->total;
	s->freezes++;
	return 0;
}

static int sum_save_frozen(int fd, void *data)
{
	const struct sum *s = data;

	return sem_wait(&may_save) || dprintf(fd, "%" PRIu64, s->frozen) < 0 || s->fails;
}

/* Fails unless the file has only the number. */
static int sum_load(int fd, void *data)
{
	struct sum *s = data;
	char text[64] = "", *rest;
	const ssize_t n = read(fd, text, sizeof(text) - 1);

	s->total = strtoull(text, &rest, 10);
	s->loads++;
	sum_note(s);
	return n <= 0 || rest != text + n;
}

static const struct paxosnl_service loader = { sizeof(loader), .apply = sum_apply,
					       .load = sum_load };
static const struct paxosnl_service saver = { sizeof(saver), .apply = sum_apply, .load = sum_load,
					      .save = sum_save };
static const struct paxosnl_service freezer = { sizeof(freezer), .apply = sum_apply,
						.load = sum_load, .save = sum_save_frozen,
						.freeze = sum_freeze };

/* Restart the program of @node, with the state that @from has stored, NULL = an empty state. */
static struct sum *serve(int node, struct paxosnl_service service, const struct sum *from)
{
	const struct sum stored = from ? *from : (struct sum){ NULL };

	reopen(node);
	sums[node] = (struct sum){ here->log, stored.total, 0, stored.instance, stored.hash };
	service.instance = stored.instance;
	service.hash = stored.hash;
	check(!paxosnl_log_serve(here->log, &service, &sums[node]));
	return &sums[node];
}

static void append_each(int node, const char *digits)
{
	for (; *digits; digits++)
		check(!paxosnl_log_append(at(node), NULL, digits, 1, NULL));
}

/* Trim the log up to @instance as the helper does, after the service of @node has saved it all. */
static void save_and_trim(int node, uint64_t instance)
{
	struct store st;

	check(!paxosnl_log_sync(at(node)) && !paxosnl_log_save(at(node)));
	check(!store_init(&st, at(node)->nl, "g"));
	reader_keep_sessions(&st, instance);
	trim = instance;
}

static void execute_each(int node, const char *digits, uint64_t *results)
{
	for (n_receipts = 0; *digits; digits++)
		check(!paxosnl_log_execute_begin(at(node), NULL, digits, 1, keep_receipt,
						 results++));
}

static void command_gets_its_own_result(void)
{
	struct paxosnl_receipt receipt;
	uint64_t results[3] = { 0 };
	struct sum *a, *b;

	begin();
	a = serve(0, loader, NULL);
	b = serve(1, loader, NULL);
	append_each(1, "1");
	append_each(0, "1");
	check(!paxosnl_log_execute(at(0), NULL, "2", 1, results, &receipt));
	check(*results == 4 && receipt.instance == 3 && !paxosnl_log_request(at(0)));
	repeats = true;
	swaps = true;
	execute_each(0, "123", results);
	check(!paxosnl_log_flush(at(0)) && n_receipts == 3);
	check(results[0] == 5 && results[1] == 7 && results[2] == 10);
	check(!receipts[0].status && !receipts[2].status && receipts[2].sequence == 5);
	check(!paxosnl_log_sync(at(1)) && b->total == 10 && !b->requests && a->requests == 4);
}

/* The reader of node 0 gets the entry while the writer has no completion. */
static void command_is_known_before_its_completion(void)
{
	uint64_t result = 0;

	begin();
	serve(0, loader, NULL);
	nodes[0].deaf = true;
	execute_each(0, "7", &result);
	pass(2, 1, 0);
	at(0)->values.channel->reported = decided;
	nodes[0].deaf = false;
	check(!paxosnl_log_flush(at(0)) && n_receipts == 1 && !receipts[0].status);
	check(result == 7 && receipts[0].instance == 1);
}

static void command_in_a_snapshot_has_no_result(void)
{
	uint64_t results[3] = { 0 };
	struct sum *a;

	begin();
	a = serve(0, loader, NULL);
	serve(1, saver, NULL);
	nodes[0].deaf = true;
	execute_each(0, "12", results);
	pass(2, 1, 0);
	save_and_trim(1, 2);
	check(!paxosnl_log_execute_begin(at(0), NULL, "3", 1, keep_receipt, &results[2]));
	nodes[0].deaf = false;
	check(!paxosnl_log_flush(at(0)) && n_receipts == 3 && a->total == 6 && a->loads == 1);
	check(receipts[0].status == PAXOSNL_NO_RESULT && receipts[0].error == ENOMSG);
	check(receipts[1].status == PAXOSNL_NO_RESULT && receipts[1].instance == 2);
	check(!results[0] && !results[1] && !receipts[2].status && results[2] == 6);
}

static void command_that_has_ended_leaves_no_request(void)
{
	struct paxosnl_receipt receipt;
	uint64_t result = 0;
	struct sum *a;

	begin();
	a = serve(0, loader, NULL);
	nodes[0].deaf = true;
	check(paxosnl_log_execute(at(0), NULL, "1", 1, &result, &receipt) == PAXOSNL_NOT_KNOWN);
	check(strstr(receipt.why, "not decided"));
	nodes[0].deaf = false;
	check(!paxosnl_log_resolve(at(0), &receipt) && !paxosnl_log_sync(at(0)));
	check(a->total == 1 && !result);
	check(paxosnl_log_execute(at(0), "t", "1", 1, &result, NULL) == PAXOSNL_FAILED);
	check(paxosnl_log_execute(at(1), NULL, "1", 1, &result, NULL) == PAXOSNL_FAILED);
	check(paxosnl_log_execute_begin(at(0), NULL, "1", 1, NULL, NULL) == PAXOSNL_FAILED);
	check(paxosnl_log_execute(at(0), NULL, "!", 1, &result, NULL) == PAXOSNL_NO_RESULT);
	check(errno == ECANCELED && decided == 2);
	check(paxosnl_log_execute(at(0), NULL, "1", 1, &result, NULL) == PAXOSNL_FAILED);
	serve(1, loader, NULL);
	execute_each(1, "1", &result);
}

static void command_of_a_stalled_application_times_out(void)
{
	uint64_t result = 0;

	begin();
	append_each(0, "1");
	trim_all();
	serve(0, loader, NULL);
	check(paxosnl_log_execute(at(0), NULL, "2", 1, &result, NULL) == PAXOSNL_NO_RESULT);
	check(errno == ETIMEDOUT && strstr(paxosnl_log_error(at(0)), "only sessions"));
}

static void resolve_again(const struct paxosnl_receipt *receipt, void *log)
{
	if (++n_receipts < 100)
		check(!paxosnl_log_resolve_begin(log, receipt->client, receipt->sequence,
						 resolve_again, log));
}

static void resolving_lets_the_handle_go_on(void)
{
	struct paxosnl_receipt lost, late;

	begin();
	check(!paxosnl_log_append(at(0), NULL, "a", 1, &late));
	nodes[0].cut = true;
	check(paxosnl_log_append(at(0), NULL, "b", 1, &lost) == PAXOSNL_NOT_KNOWN);
	n_receipts = 0;
	check(!paxosnl_log_resolve_begin(at(0), lost.client, lost.sequence, keep_receipt, NULL));
	check(!paxosnl_log_resolve_begin(at(0), late.client, late.sequence, keep_receipt, NULL));
	pass(TTL, 1, 0);
	check(n_receipts == 1 && !receipts[0].status && receipts[0].instance == 1);
	nodes[0].cut = false;
	pass(TTL + 100, 1, 0);
	check(n_receipts == 2 && receipts[1].status == PAXOSNL_REFUSED);
	check(receipts[1].client == lost.client && receipts[1].sequence == lost.sequence);
	check(paxosnl_log_resolve_begin(at(0), 0, 1, keep_receipt, NULL) == PAXOSNL_FAILED);
	check(!paxosnl_log_resolve_begin(at(0), late.client, 1, resolve_again, at(0)));
	pass(1, 1, 0);
	check(n_receipts == 3);
}

/* The log has a copy of an early value, which only the sessions show to be a copy. */
static void service_resumes_while_the_log_reaches_back(void)
{
	struct sum *a, stored;

	begin();
	a = serve(0, saver, NULL);
	append_each(2, "123");
	check(!paxosnl_log_sync(at(0)) && a->instance == 3 && a->hash == entries[3].hash);
	stored = *a;
	decide(entries[1]);
	append_each(2, "4");
	a = serve(1, saver, &stored);
	check(paxosnl_log_instance(at(1)) == 3 && paxosnl_log_hash(at(1)) == stored.hash);
	check(!paxosnl_log_sync(at(1)) && a->total == 10 && a->applies == 1 && !a->loads);
	save_and_trim(0, 3);
	a = serve(1, saver, &stored);
	check(!paxosnl_log_sync(at(1)) && a->total == 10 && a->applies == 1 && !a->loads);
	save_and_trim(0, 4);
	a = serve(1, saver, &stored);
	check(!paxosnl_log_sync(at(1)) && a->total == 10 && !a->applies && a->loads == 1);
	check(a->instance == 5 && a->hash == entries[5].hash);
	append_each(2, "5");
	check(!system("rm \"$PAXOS_STATE_DIR\"/g.node1/sessions"));
	a = serve(1, saver, a);
	check(!paxosnl_log_sync(at(1)) && a->total == 15 && a->applies == 1 && !a->loads);
	serve(1, (struct paxosnl_service){ sizeof(saver), .apply = sum_apply }, &stored);
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ERANGE);
}

static void service_ahead_of_its_node_waits(void)
{
	struct sum *a, *b;

	begin();
	a = serve(0, loader, NULL);
	append_each(0, "1");
	check(!paxosnl_log_sync(at(1)));
	nodes[1].deaf = true;
	append_each(0, "2");
	check(!paxosnl_log_sync(at(0)));
	b = serve(1, saver, a);
	pass(10, 2, 0);
	check(strstr(paxosnl_log_stalled(at(1)), "only up to 1"));
	check(paxosnl_log_save(at(1)) == PAXOSNL_FAILED && errno == ENODATA);
	check(system("test -e \"$PAXOS_STATE_DIR\"/g.node1/snapshot"));
	nodes[1].deaf = false;
	append_each(0, "3");
	check(!paxosnl_log_sync(at(1)) && b->total == 6 && b->applies == 1);
}

static void state_from_another_log_is_refused(void)
{
	struct sum *a;

	begin();
	append_each(0, "123");
	a = serve(1, saver, &(struct sum){ .instance = 2, .hash = 5 });
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ESTALE && !a->applies);
	serve(1, saver, &(struct sum){ .instance = 4 });
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ESTALE);
	serve(0, saver, NULL);
	save_and_trim(0, 3);
	serve(1, saver, &(struct sum){ .instance = 3, .hash = 5 });
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == ESTALE);
}

/* Restart the nodes with a log that has other hashes from @instance on. */
static void diverge(uint64_t instance, bool new_journal)
{
	boot++;
	incarnation += new_journal;
	for (; instance <= decided; instance++)
		entries[instance].hash++;
}

static bool is_stale(int node)
{
	return paxosnl_log_sync(at(node)) == PAXOSNL_FAILED && errno == ESTALE;
}

static void running_application_notices_another_log(void)
{
	struct sum *a;
	int new_journal;

	for (new_journal = 0; new_journal <= 1; new_journal++) {
		begin();
		a = serve(1, loader, NULL);
		append_each(0, "12");
		check(!paxosnl_log_sync(at(1)));
		append_each(0, "3");
		diverge(2, new_journal);
		check(is_stale(1) && a->total == 3);
		check(strstr(paxosnl_log_error(at(1)), "instance 2 comes from another log"));
	}
}

static void running_application_notices_a_shorter_log(void)
{
	begin();
	serve(1, loader, NULL);
	append_each(0, "12");
	check(!paxosnl_log_sync(at(1)));
	free((void *)entries[decided--].value);
	diverge(2, false);
	check(is_stale(1));
}

static void new_journal_with_the_same_log_disturbs_nothing(void)
{
	struct paxosnl_lock *lock;
	struct sum *a;

	begin();
	a = serve(1, loader, NULL);
	append_each(0, "12");
	check(!paxosnl_lock_open(at(1), "x", TTL, &lock) && !paxosnl_lock_wait(lock, TTL));
	check(!paxosnl_log_sync(at(1)));
	diverge(decided + 1, true);
	nodes[1].deaf = true;
	nodes[1].prefix = 0;
	pass(10, 2, 0);
	check(!paxosnl_log_stalled(at(1)));
	nodes[1].deaf = false;
	append_each(0, "3");
	check(!paxosnl_log_sync(at(1)) && a->total == 6 && a->applies == 3);
	check(paxosnl_lock_state(lock) == PAXOSNL_LOCK_HELD);
}

static void lock_of_another_log_is_lost(void)
{
	struct paxosnl_lock *lock;

	begin();
	check(!paxosnl_lock_open(at(1), "x", TTL, &lock) && !paxosnl_lock_wait(lock, TTL));
	entries[1].kind = PAXOS_KIND_NO_OP;
	diverge(1, true);
	paxosnl_log_sync(at(1));
	pass(10, 2, 0);
	check(paxosnl_lock_state(lock) != PAXOSNL_LOCK_HELD);
}

/* No value follows the application's state, which could therefore pass the trimmed entries. */
static void unchecked_state_gives_way_to_a_snapshot(void)
{
	struct sum *a;

	begin();
	serve(0, saver, NULL);
	a = serve(1, loader, NULL);
	append_each(0, "12");
	check(!paxosnl_log_sync(at(1)));
	a->total = 100;
	decide((struct paxosnl_entry){ .kind = PAXOS_KIND_NO_OP });
	save_and_trim(0, decided);
	diverge(decided + 1, true);
	check(!paxosnl_log_sync(at(1)) && a->total == 3);
}

static void barrier_that_is_put_off_says_why(void)
{
	begin();
	refusal = -EAGAIN;
	check(paxosnl_log_sync(at(0)) == PAXOSNL_NOT_KNOWN && errno == ETIMEDOUT);
	check(!strstr(paxosnl_log_error(at(0)), "no leader"));
	opening = -EMFILE;
	check(paxosnl_log_sync(at(1)) == PAXOSNL_NOT_KNOWN && errno == ETIMEDOUT);
	check(strstr(paxosnl_log_error(at(1)), "opened no channel"));
}

static void wrong_service_is_refused(void)
{
	struct {
		struct paxosnl_service known;
		uint64_t later;
	} grown = { saver, 1 };
	struct paxosnl_service wrong[] = { saver, saver, saver, saver, freezer, saver };
	size_t i;

	begin();
	wrong[0].size--;
	wrong[1].name = "";
	wrong[2].hash = 1;
	wrong[3].load = NULL;
	wrong[4].save = NULL;
	wrong[5].instance = UINT64_MAX;
	for (i = 0; i < ARRAY_SIZE(wrong); i++)
		check(paxosnl_log_serve(at(0), &wrong[i], NULL) && errno == EINVAL);
	grown.known.size = sizeof(grown);
	check(paxosnl_log_serve(at(0), &grown.known, NULL) && errno == E2BIG);
	grown.later = 0;
	check(!paxosnl_log_serve(at(0), &grown.known, NULL));
}

static void failed_save_tells_a_full_disk_from_the_application(void)
{
	struct rlimit before;
	struct sum *a;
	int error;

	begin();
	a = serve(0, saver, NULL);
	append_each(0, "9");
	check(!paxosnl_log_sync(at(0)));
	append_each(0, "9");
	check(!paxosnl_log_sync(at(0)));
	a->fails = true;
	check(paxosnl_log_save(at(0)) == PAXOSNL_FAILED && errno == ECANCELED);
	a->fails = false;
	signal(SIGXFSZ, SIG_IGN);
	check(!getrlimit(RLIMIT_FSIZE, &before));
	check(!setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 1, before.rlim_max }));
	error = paxosnl_log_save(at(0)) ? errno : 0;
	check(!setrlimit(RLIMIT_FSIZE, &before) && error == EFBIG);
	check(!paxosnl_log_save(at(0)));
}

static void service_saves_again_after_a_failure(void)
{
	struct sum *a;

	begin();
	a = serve(0, saver, NULL);
	a->fails = true;
	append_each(1, "9");
	check(paxosnl_log_run(at(0), 0) && errno == ECANCELED && !at(0)->reader->saved);
	a->fails = false;
	pass(2 * READER_LOOK, 1, 0);
	check(at(0)->reader->saved == 1);
}

static void service_goes_on_during_a_save(void)
{
	struct paxosnl_lock *lock;
	uint64_t result;
	struct sum *a, *b;

	begin();
	check(!paxosnl_lock_open(at(2), "x", 100 * TTL, &lock) && !paxosnl_lock_wait(lock, -1));
	append_each(2, "1");
	a = serve(0, freezer, NULL);
	check(!paxosnl_log_sync(at(0)) && a->freezes == 1);
	n_receipts = 0;
	check(!paxosnl_log_save_begin(at(0), keep_receipt, NULL));
	check(!paxosnl_log_execute(at(0), NULL, "2", 1, &result, NULL) && result == 3);
	decide(entries[2]);
	pass(2 * TTL, 1, 0);
	check(!n_receipts && a->freezes == 1 && !sem_post(&may_save));
	while (!n_receipts)
		check(!paxosnl_log_run(at(0), 1000));
	check(!receipts[0].status && receipts[0].instance == 2);
	trim = 2;
	b = serve(1, loader, NULL);
	check(!paxosnl_log_sync(at(1)) && b->loads == 1 && b->applies == 1 && b->total == 3);
	check(sessions_claims(at(1)->reader->sessions)->holders);
	a->fails = true;
	check(!sem_post(&may_save) && paxosnl_log_save(at(0)) && errno == ECANCELED);
	a->fails = false;
	check(!sem_post(&may_save) && !paxosnl_log_save(at(0)) && at(0)->reader->saved == 4);
}

static int policy_in_save;

static int note_policy(int fd, void *data)
{
	policy_in_save = sched_getscheduler(0);
	return 0;
}

/* "freeze" writes the state, as in the manual. */
static void save_inherits_each_policy_but_real_time(void)
{
	static const struct {
		int handle, priority, save;
	} cases[] = {
		{ SCHED_BATCH, 0, SCHED_BATCH },
		{ SCHED_FIFO, 1, SCHED_OTHER },
		{ SCHED_RR, 1, SCHED_OTHER },
	};
	struct paxosnl_service service = freezer;
	uint64_t saves = 0;
	size_t i;

	service.freeze = sum_save;
	service.save = note_policy;
	begin();
	serve(0, service, NULL);
	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		bool failed;
		int kept;

		check(!paxosnl_log_save(at(0)));
		if (sched_setscheduler(0, cases[i].handle,
				       &(struct sched_param){ cases[i].priority })) {
			printf("# this host denies the policy %d\n", cases[i].handle);
			continue;
		}
		policy_in_save = -1;
		failed = paxosnl_log_append(at(0), NULL, "1", 1, NULL) ||
			 paxosnl_log_sync(at(0)) || paxosnl_log_save(at(0));
		kept = sched_getscheduler(0);
		check(!sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 }));
		check(!failed && kept == cases[i].handle && policy_in_save == cases[i].save);
		saves++;
	}
	trim = at(0)->reader->saved;
	serve(1, loader, NULL);
	check(!paxosnl_log_sync(at(1)) && sums[1].loads == 1 && sums[1].total == saves);
}

/* The store stays unlocked while the service writes its state, so node 1 can save meanwhile. */
static void load_waits_for_the_end_of_a_save(void)
{
	struct sum *a;

	begin();
	append_each(2, "1");
	a = serve(0, freezer, NULL);
	check(!paxosnl_log_sync(at(0)) && a->freezes == 1);
	append_each(2, "2");
	serve(1, saver, NULL);
	save_and_trim(1, 2);
	pass(2 * TTL, 1, 0);
	check(!a->loads && !sem_post(&may_save));
	while (!a->loads)
		check(!paxosnl_log_run(at(0), 1000));
	check(a->total == 3);
}

static void close_waits_for_a_save(void)
{
	struct sum *a;

	begin();
	append_each(2, "1");
	serve(0, freezer, NULL);
	check(!paxosnl_log_sync(at(0)) && !sem_post(&may_save));
	a = serve(0, loader, NULL);
	check(!paxosnl_log_sync(at(0)) && a->loads == 1 && a->total == 1);
}

static int load_nothing(FILE *file, void *data)
{
	return 0;
}

static void second_application_is_refused(void)
{
	struct paxosnl_application other = { .apply = apply, .load = load_nothing, .topic = "t" };
	struct paxosnl_service named = saver;
	struct sum *a;

	begin();
	named.name = "second";
	serve(0, saver, NULL);
	serve(1, named, NULL);
	check(!paxosnl_log_sync(at(1)));
	append_each(2, "1");
	check(!paxosnl_log_sync(at(0)) && !paxosnl_log_sync(at(1)));
	check(paxosnl_log_run(at(1), 0) == PAXOSNL_FAILED && errno == EMEDIUMTYPE);
	a = serve(1, named, NULL);
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == EMEDIUMTYPE && !a->loads);
	check(strstr(paxosnl_log_error(at(1)), "\"second\""));
	serve(1, named, &sums[0]);
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == EMEDIUMTYPE);
	check(!paxosnl_log_follow(at(2), &other, NULL));
	check(paxosnl_log_sync(at(2)) == PAXOSNL_FAILED && errno == EMEDIUMTYPE);
	a = serve(1, saver, NULL);
	check(!paxosnl_log_sync(at(1)) && a->loads == 1);
	check(!sessions_claims(at(1)->reader->sessions)->holders);
	/* A snapshot without a label, as from an earlier release, suits any application. */
	check(!paxosnl_snapshot_save(at(1)->nl, "g", 1, load_nothing, NULL));
	paxosnl_log_close(at(2));
	check(!paxosnl_log_open(&here->log, "g") && !paxosnl_log_follow(at(2), &other, NULL));
	check(!paxosnl_log_sync(at(2)));
}

static void command_of_a_second_application_is_not_submitted(void)
{
	struct paxosnl_service named = saver, other = saver;

	begin();
	named.name = "second";
	other.topic = "t";
	append_each(2, "1");
	serve(0, saver, NULL);
	check(!paxosnl_log_sync(at(0)));
	serve(1, named, NULL);
	check(paxosnl_log_execute(at(1), NULL, "2", 1, NULL, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && strstr(paxosnl_log_error(at(1)), "\"second\""));
	serve(1, other, &sums[0]);
	check(paxosnl_log_execute_begin(at(1), "t", "2", 1, keep_receipt, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && paxosnl_log_sync(at(1)) == PAXOSNL_FAILED);
	check(paxosnl_log_execute(at(1), "t", "2", 1, NULL, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && decided == 1);
	serve(1, saver, NULL);
	check(!paxosnl_log_execute(at(1), NULL, "2", 1, NULL, NULL) && sums[1].total == 3);
}

/* Topics and the registry */

static struct paxosnl_service saver_of(const char *topic)
{
	struct paxosnl_service service = saver;

	service.topic = topic;
	return service;
}

static void delete_files(void)
{
	check(!system("rm -rf \"$PAXOS_STATE_DIR\"/*"));
}

/* Start an application that saves nothing. Returns its sum, or -1 if it has no state. */
static int64_t sum_from_start(const char *topic)
{
	struct paxosnl_service service = loader;

	service.topic = topic;
	serve(1, service, NULL);
	paxosnl_log_set_timeout(at(1), 20);
	if (!paxosnl_log_sync(at(1)))
		return (int64_t)sums[1].total;
	check(strstr(paxosnl_log_error(at(1)), "only sessions"));
	return -1;
}

static void application_starts_empty_if_none_of_its_values_is_trimmed(void)
{
	begin();
	policy = PAXOS_TRIM_AUTO;
	check(!paxosnl_log_append(at(0), "a", "1", 1, NULL));
	decide_bytes(PAXOS_KIND_TOPIC, 7, 5, "\1b9");
	decide((struct paxosnl_entry){
		.kind = PAXOS_KIND_TOPIC, .client = 8, .sequence = 1,
		.value = "\3c\0x4", .length = 5,
	});
	trim_all();
	check(!paxosnl_log_append(at(0), "b", "2", 1, NULL));
	append_each(0, "3");
	check(sum_from_start("b") == 2 && sum_from_start(NULL) == 3 && !sums[1].loads);
	check(sum_from_start("a") < 0 && sum_from_start("c") < 0);
	check(sum_from_start(PAXOSNL_ALL_TOPICS) < 0);
	/* Only the file "sessions" has the proof now. */
	check(!paxosnl_snapshot_save(at(2)->nl, "g", decided, NULL, NULL));
	check(sum_from_start("b") == 2);
	trim_all();
	check(sum_from_start("b") < 0 && sum_from_start(NULL) < 0 && !sum_from_start("d"));
	policy = PAXOS_TRIM_KEEP;
	check(sum_from_start("d") < 0);
}

static void application_keeps_its_state_if_it_has_missed_no_value(void)
{
	struct sum *a;

	begin();
	a = serve(0, saver_of("a"), NULL);
	serve(1, saver_of("a"), NULL);
	check(!paxosnl_log_append(at(2), "a", "1", 1, NULL) && !paxosnl_log_sync(at(0)));
	append_each(2, "23");
	save_and_trim(1, 3);
	check(!paxosnl_log_sync(at(0)) && a->total == 1 && !a->loads);
	check(!paxosnl_log_append(at(2), "a", "4", 1, NULL));
	save_and_trim(1, 4);
	check(!paxosnl_log_sync(at(0)) && a->total == 5 && a->loads == 1);
}

/* The snapshot has only sessions, which show no value after the application's state. P21f */
static void unchecked_state_passes_nothing_during_a_divergence(void)
{
	int diverged;

	for (diverged = 0; diverged <= 1; diverged++) {
		begin();
		serve(1, loader, NULL);
		append_each(0, "12");
		check(!paxosnl_log_sync(at(1)));
		decide((struct paxosnl_entry){ .kind = PAXOS_KIND_NO_OP });
		trim_all();
		diverge(decided + 1, true);
		marked = diverged;
		paxosnl_log_set_timeout(at(1), 20);
		check(!paxosnl_log_sync(at(1)) == !diverged);
	}
}

/* This is the table that a snapshot of an earlier release gives. */
static void snapshot_without_topics_proves_nothing(void)
{
	struct paxosnl_sessions *t;
	struct store st;

	begin();
	policy = PAXOS_TRIM_AUTO;
	check(!paxosnl_log_append(at(0), "a", "1", 1, NULL));
	check(!paxosnl_sessions_open(&t, 1) && !store_init(&st, at(2)->nl, "g"));
	sessions_reset(t, decided, 0);
	check(!store_save(&st, t, NULL, NULL, NULL));
	paxosnl_sessions_close(t);
	discard_upto(decided);
	check(sum_from_start("b") < 0 && sum_from_start(NULL) < 0);
	check(!paxosnl_log_append(at(2), "a", "1", 1, NULL));
	trim_all();
	check(sum_from_start("b") < 0 && sum_from_start(NULL) < 0);
}

static void append_topics(unsigned int from, unsigned int to)
{
	char value[16];

	for (; from < to; from++) {
		snprintf(value, sizeof(value), "\5%05u1", from);
		decide_bytes(PAXOS_KIND_TOPIC, 1000 + from, 1, value);
	}
}

static void full_table_of_topics_keeps_only_that_of_the_application(void)
{
	struct paxosnl_sessions *t;
	struct store st;

	begin();
	policy = PAXOS_TRIM_AUTO;
	append_topics(0, TOPICS_MAX - 1);
	trim_all();
	check(sum_from_start("00000") < 0 && sum_from_start("16382") < 0);
	check(!sum_from_start("16383"));
	serve(0, saver_of("own"), NULL);
	check(!paxosnl_log_sync(at(0)));
	append_topics(TOPICS_MAX - 1, TOPICS_MAX + 1);
	check(!store_init(&st, at(2)->nl, "g") && !reader_sessions(&st, 0, &t));
	check(sessions_topics(t)->count == 2 && !topics_last(sessions_topics(t), "own"));
	check(topics_last(sessions_topics(t), "00000") == decided - 1);
	check(topics_last(sessions_topics(t), "16384") == decided);
	check(!topics_last(sessions_topics(t), ""));
	paxosnl_sessions_close(t);
}

static void supplied_state_forbids_an_empty_start(void)
{
	begin();
	policy = PAXOS_TRIM_AUTO;
	check(!paxosnl_log_append(at(0), "a", "1", 1, NULL));
	trim_all();
	check(!system("cd \"$PAXOS_STATE_DIR\" && cp -a g.node1 other"));
	check(!paxosnl_snapshot_save(at(0)->nl, "g", decided, load_nothing, NULL) && decided == 2);
	check(!paxosnl_snapshot_save(at(0)->nl, "g", decided, load_nothing, NULL) && decided == 2);
	check(!system("cd \"$PAXOS_STATE_DIR\" && rm -r g.node1 && mv other g.node1"));
	check(sum_from_start("b") < 0);
}

static void application_registers_before_its_first_value(void)
{
	struct registry registry;

	begin();
	policy = PAXOS_TRIM_AUTO;
	serve(0, saver_of("a"), NULL);
	nodes[0].cut = true;
	check(paxosnl_log_execute(at(0), "a", "9", 1, NULL, NULL) == PAXOSNL_REFUSED);
	check(strstr(paxosnl_log_error(at(0)), "not registered"));
	nodes[0].cut = false;
	check(!paxosnl_log_execute(at(0), "a", "1", 1, NULL, NULL) && sums[0].total == 1);
	check(registry_decode(&registry, &entries[1]) == REGISTRY_ADD);
	check(!strcmp(registry.label.topic, "a") && !at(0)->admission);
	serve(0, saver_of("a"), NULL);
	check(!paxosnl_log_sync(at(0)) && entries[decided].kind == PAXOS_KIND_TOPIC);
	check(!paxosnl_log_sync(follow(2, PAXOSNL_ALL_TOPICS, 1)) && !strcmp(applied, "a:1"));
	check(!sessions_claims(at(2)->reader->sessions)->holders);
}

/* The nodes of this test share a directory, so delete the files that would tell. */
static void second_application_is_refused_at_a_node_without_a_snapshot(void)
{
	begin();
	policy = PAXOS_TRIM_AUTO;
	serve(0, saver_of("a"), NULL);
	check(!paxosnl_log_sync(at(0)) && decided == 1);
	delete_files();
	serve(1, saver_of("b"), NULL);
	check(paxosnl_log_append(at(1), "b", "1", 1, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && strstr(paxosnl_log_error(at(1)), "paxosctl cluster create"));
	check(paxosnl_log_append(at(1), "b", "1", 1, NULL) == PAXOSNL_FAILED);
	serve(1, saver_of("b"), NULL);
	check(paxosnl_log_execute(at(1), "b", "1", 1, NULL, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && decided == 1);
	check(system("test -e \"$PAXOS_STATE_DIR\"/g.node1/snapshot"));
}

static int sum_load_nothing(int fd, void *data)
{
	return 0;
}

static void state_without_a_label_lets_another_application_register(void)
{
	struct paxosnl_service renamed = saver_of(NULL);

	begin();
	policy = PAXOS_TRIM_AUTO;
	serve(0, saver_of("a"), NULL);
	check(!paxosnl_log_sync(at(0)));
	check(!paxosnl_snapshot_save(at(2)->nl, "g", decided, load_nothing, NULL));
	renamed.load = sum_load_nothing;
	serve(0, renamed, NULL);
	check(!paxosnl_log_execute(at(0), NULL, "1", 1, NULL, NULL) && !paxosnl_log_save(at(0)));
	delete_files();
	serve(1, saver_of("a"), NULL);
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == EMEDIUMTYPE);
}

static void first_of_two_applications_gets_the_group(void)
{
	begin();
	policy = PAXOS_TRIM_AUTO;
	append_each(2, "1");
	check(!paxosnl_log_sync(at(1)));
	nodes[1].deaf = true;
	serve(0, saver_of("a"), NULL);
	check(!paxosnl_log_sync(at(0)));
	delete_files();
	serve(1, saver_of("b"), NULL);
	n_receipts = 0;
	check(!paxosnl_log_submit(at(1), "b", "1", 1, keep_receipt, NULL));
	pass(10, 2, 0);
	check(decided == 3 && system("test -e \"$PAXOS_STATE_DIR\"/g.node1/snapshot"));
	nodes[1].deaf = false;
	check(paxosnl_log_sync(at(1)) == PAXOSNL_FAILED && errno == EMEDIUMTYPE);
	check(n_receipts == 1 && receipts[0].error == EMEDIUMTYPE && decided == 3);
}

static void running_application_registers_again_after_a_retirement(void)
{
	struct registry registry;
	struct store st;
	uint64_t at_end;

	begin();
	policy = PAXOS_TRIM_AUTO;
	serve(0, saver_of("a"), NULL);
	check(!paxosnl_log_sync(at(0)) && !store_init(&st, at(2)->nl, "g"));
	check(!registry_submit(&st, REGISTRY_RETIRE, TTL, &at_end) && at_end == 2);
	check(!registry_read(at(2)->nl, "g", &registry) && !registry.instance);
	check(!paxosnl_log_sync(at(0)) && at(0)->reader->saved == 3);
	check(!registry_read(at(2)->nl, "g", &registry) && registry.instance == 3);
}

/* Segments */

/* More values than one step of a backlog delivers. */
#define BACKLOG	(2 * READER_CHUNK + 100)

/* Trim as the helper does under "trim auto". */
static void spill_all(void)
{
	struct store st;

	check(!store_init(&st, at(2)->nl, "g") && !spill_values(&st, decided, true));
	check(!paxosnl_snapshot_save(at(2)->nl, "g", decided, NULL, NULL));
	trim = decided;
}

static void begin_with_backlog(void)
{
	begin();
	policy = PAXOS_TRIM_AUTO;
	for (uint64_t i = 1; i <= BACKLOG; i++)
		decide_bytes(PAXOS_KIND_VALUE, 5, i, "1");
	spill_all();
}

static void barrier_waits_for_the_backlog(void)
{
	begin_with_backlog();
	check(!paxosnl_log_sync(follow(1, NULL, 0)) && strlen(applied) == BACKLOG);
	decide(entries[1]);
	append_each(0, "2");
	check(!paxosnl_log_sync(at(1)) && !strcmp(applied + BACKLOG, "2"));
}

static void new_application_starts_from_the_first_value(void)
{
	uint64_t result;
	struct sum *a;

	begin_with_backlog();
	a = serve(0, saver, NULL);
	check(!paxosnl_log_execute(at(0), NULL, "2", 1, &result, NULL) && result == BACKLOG + 2);
	check(!a->loads && a->applies == BACKLOG + 1 && !paxosnl_log_save(at(0)));
	a = serve(1, saver, NULL);
	check(!paxosnl_log_sync(at(1)) && a->loads == 1 && a->total == BACKLOG + 2);
}

static void application_that_lacks_a_value_does_not_register(void)
{
	begin_with_backlog();
	discard_upto(decided);
	serve(0, saver, NULL);
	check(paxosnl_log_execute(at(0), NULL, "2", 1, NULL, NULL) == PAXOSNL_REFUSED);
	check(decided == BACKLOG);
}

/* Returns when the service of @node has got a part of the backlog. */
static struct sum *serve_a_part(int node, struct paxosnl_service service)
{
	struct sum *a = serve(node, service, NULL);

	while (!a->applies)
		check(reader_step(at(node)->reader) > 0);
	check(a->applies < BACKLOG && a->instance == a->applies);
	check(a->hash == entries[a->instance].hash);
	return a;
}

static void service_resumes_within_the_segments(void)
{
	const struct paxosnl_service stateless = { sizeof(stateless), .apply = sum_apply };
	const struct paxosnl_service services[] = { stateless, loader };
	struct sum *a, stored;
	uint64_t lineage;

	for (size_t i = 0; i < ARRAY_SIZE(services); i++) {
		begin_with_backlog();
		stored = *serve_a_part(1, services[i]);
		lineage = paxosnl_log_lineage(at(1));
		a = serve(1, services[i], &stored);
		check(!paxosnl_log_set_lineage(at(1), lineage) && !paxosnl_log_sync(at(1)));
		check(a->total == BACKLOG && a->applies == BACKLOG - stored.applies);
		stored.hash++;
		a = serve(1, services[i], &stored);
		check(!paxosnl_log_set_lineage(at(1), lineage));
		check(is_stale(1) && !a->applies);
	}
}

/* The sessions are not known for an instance within the segments. */
static void save_is_refused_during_a_backlog(void)
{
	struct sum *a;

	begin_with_backlog();
	a = serve_a_part(1, saver);
	check(reader_save(at(1)->reader) == -ENODATA);
	check(!paxosnl_log_sync(at(1)) && a->total == BACKLOG && !paxosnl_log_save(at(1)));
	a = serve(0, loader, NULL);
	check(!paxosnl_log_sync(at(0)) && a->loads == 1 && a->total == BACKLOG);
}

static void reader_waits_until_a_hole_is_filled(void)
{
	begin_with_backlog();
	check(!system("cd \"$PAXOS_STATE_DIR\"/g.node1 && mv segment.* .."));
	check(paxosnl_log_sync(follow(1, NULL, 0)) == PAXOSNL_NOT_KNOWN && !*applied);
	check(strstr(paxosnl_log_stalled(at(1)), "has yet to fetch"));
	check(!system("cd \"$PAXOS_STATE_DIR\" && mv segment.* g.node1"));
	check(!paxosnl_log_sync(at(1)) && strlen(applied) == BACKLOG);
}

static void trim_during_a_backlog_loses_nothing(void)
{
	struct sum *a;

	begin_with_backlog();
	a = serve_a_part(1, loader);
	append_each(0, "2");
	spill_all();
	append_each(0, "3");
	check(!paxosnl_log_sync(at(1)) && a->total == BACKLOG + 5 && a->applies == BACKLOG + 2);
}

/* Fork */

static bool child_succeeds(pid_t pid)
{
	int status;

	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}

static void handle_belongs_to_its_first_user_after_fork(void)
{
	struct paxosnl_lock *lock, *more;
	struct paxosnl_receipt receipt;
	uint64_t before;
	pid_t pid;

	begin();
	check(!paxosnl_log_append(at(0), NULL, "a", 1, &receipt));
	pid = fork();
	if (!pid) {
		paxosnl_log_close(at(0));
		_exit(0);
	}
	check(child_succeeds(pid) && !paxosnl_log_append(at(0), NULL, "b", 1, NULL));
	check(!paxosnl_lock_open(at(0), "x", TTL, &lock) && !paxosnl_lock_wait(lock, -1));
	pid = fork();
	if (!pid)
		_exit((int)paxosnl_log_append(at(0), NULL, "c", 1, NULL));
	check(child_succeeds(pid));
	before = decided;
	check(paxosnl_log_append(at(0), NULL, "d", 1, NULL) == PAXOSNL_FAILED && errno == EBADFD);
	check(strstr(paxosnl_log_error(at(0)), "fork()"));
	check(paxosnl_log_submit(at(0), NULL, "d", 1, NULL, NULL) && errno == EBADFD);
	check(paxosnl_log_barrier(at(0), keep_receipt, NULL) && errno == EBADFD);
	check(paxosnl_log_resolve_begin(at(0), 1, 1, keep_receipt, NULL) && errno == EBADFD);
	check(paxosnl_lock_open(at(0), "y", TTL, &more) && paxosnl_log_run(at(0), 0));
	check(!paxosnl_lock_left(lock) && paxosnl_lock_state(lock) == PAXOSNL_LOCK_LOST);
	paxosnl_log_close(at(0));
	check(!paxosnl_log_open(&here->log, "g") && decided == before);
}

static void child_saves_although_a_save_stays_in_the_parent(void)
{
	pid_t pid;

	begin();
	append_each(2, "1");
	serve(0, freezer, NULL);
	check(!paxosnl_log_sync(at(0)));
	pid = fork();
	if (!pid) {
		alarm(60);
		_exit(sem_init(&may_save, 0, 1) || paxosnl_log_save(at(0)) || sums[0].freezes != 2);
	}
	check(child_succeeds(pid) & !sem_post(&may_save));
}

/* Locks */

static struct paxosnl_lock *join(int node, const char *name)
{
	struct paxosnl_lock *lock;

	check(!paxosnl_lock_open(at(node), name, TTL, &lock));
	pass(2, 1u << node, 0);
	return lock;
}

static bool holds(int node, struct paxosnl_lock *lock)
{
	at(node);
	return paxosnl_lock_state(lock) == PAXOSNL_LOCK_HELD;
}

static void list_claim(const struct paxosnl_claim *claim, void *data)
{
	sprintf(applied + strlen(applied), "%s%s=%d ", claim->name, claim->value,
		(int)claim->token);
}

static bool claims_are(int node, const char *text)
{
	*applied = '\0';
	return !paxosnl_log_claims_stale(at(node), list_claim, NULL) && !strcmp(applied, text);
}

static void queue_is_fair_and_tokens_are_instances(void)
{
	struct paxosnl_lock *a, *b, *c, *d, *e;

	begin();
	a = join(0, "x");
	b = join(1, "x");
	c = join(2, "x");
	d = join(0, "x");
	check(!paxosnl_election_open(at(1), "x", "v", TTL, &e) && !paxosnl_lock_wait(e, 10));
	check(holds(0, a) && paxosnl_lock_token(a) == 1 && claims_are(2, "x=1 x=0 x=0 x=0 xv=5 "));
	check(paxosnl_lock_wait((at(1), b), 10) == PAXOSNL_REFUSED && errno == EAGAIN);
	paxosnl_lock_close((at(2), c));
	paxosnl_lock_close((at(0), a));
	pass(2, 7, 0);
	check(holds(1, b) && paxosnl_lock_token(b) == 7 && !holds(0, d));
	pass(10 * TTL, 7, 7);
	check(holds(1, b) && claims_are(2, "x=7 x=0 xv=5 "));
}

static void partitioned_node_lists_claims_only_as_stale(void)
{
	struct paxosnl_lock *old;

	begin();
	old = join(0, "x");
	join(1, "x");
	check(claims_are(2, "x=1 x=0 "));
	nodes[2].cut = true;
	paxosnl_lock_close((at(0), old));
	pass(2, 3, 0);
	*applied = '\0';
	check(paxosnl_log_claims(at(2), list_claim, NULL) == PAXOSNL_NOT_KNOWN && !*applied);
	check(claims_are(2, "x=1 x=0 "));
	nodes[2].cut = false;
	*applied = '\0';
	check(!paxosnl_log_claims(at(2), list_claim, NULL) && !strcmp(applied, "x=3 "));
}

static void try_leaves_no_claim(void)
{
	struct paxosnl_lock *a, *b;

	begin();
	check(!paxosnl_lock_try(at(0), "x", TTL, &a) && !paxosnl_lock_wait(a, -1));
	check(!paxosnl_lock_try(at(1), "x", TTL, &b));
	check(paxosnl_lock_wait(b, -1) == PAXOSNL_REFUSED && errno == EBUSY);
	check(claims_are(2, "x=1 "));
	nodes[2].cut = true;
	check(!paxosnl_lock_try(at(2), "y", TTL, &b));
	check(paxosnl_lock_wait(b, -1) == PAXOSNL_NOT_KNOWN);
	check(paxosnl_lock_state(b) == PAXOSNL_LOCK_DENIED);
}

static void try_after_a_long_log_gets_a_free_lock(void)
{
	struct paxosnl_lock *lock;

	begin();
	while (decided < 3000)
		decide((struct paxosnl_entry){ .kind = PAXOS_KIND_NO_OP });
	check(!paxosnl_lock_try(at(0), "x", TTL, &lock) && !paxosnl_lock_wait(lock, -1));
}

static void closed_handle_releases_its_locks(void)
{
	begin();
	join(0, "x");
	paxosnl_log_close(at(0));
	check(!paxosnl_log_open(&here->log, "g") && claims_are(2, ""));
}

static void close_flushes_values_before_it_releases_locks(void)
{
	begin();
	n_receipts = 0;
	join(0, "x");
	check(!paxosnl_log_submit(at(0), NULL, "a", 1, keep_receipt, NULL));
	check(!paxosnl_log_submit(at(0), NULL, "b", 1, NULL, NULL));
	reopen(0);
	check(decided == 4 && locked == 4 && !n_receipts);
	check(!paxosnl_log_submit(at(0), NULL, "c", 1, NULL, NULL));
	reopen(0);
	check(!paxosnl_log_sync(follow(1, NULL, 0)) && !strcmp(applied, "abc"));
}

static void close_waits_one_timeout_and_only_for_values_without_a_callback(void)
{
	int64_t began;

	begin();
	nodes[0].cut = true;
	check(!paxosnl_log_submit(at(0), NULL, "a", 1, keep_receipt, NULL));
	began = ms;
	reopen(0);
	check(ms == began);
	paxosnl_log_set_timeout(at(0), TTL);
	check(!paxosnl_log_submit(at(0), NULL, "a", 1, NULL, NULL));
	reopen(0);
	check(ms - began >= TTL && ms - began < 2 * TTL);
}

static void close_in_a_child_leaves_values_and_locks_to_the_parent(void)
{
	struct paxosnl_lock *lock;
	pid_t pid;

	begin();
	lock = join(0, "x");
	check(!paxosnl_log_submit(at(0), NULL, "a", 1, NULL, NULL));
	pid = fork();
	if (!pid) {
		paxosnl_log_close(at(0));
		_exit(decided != 1);
	}
	check(child_succeeds(pid) && !paxosnl_log_flush(at(0)) && decided == 2 && holds(0, lock));
}

static void release_is_reported_once(void)
{
	struct paxosnl_lock *a, *b, *denied;

	begin();
	n_receipts = 0;
	a = join(0, "x");
	b = join(0, "y");
	check(!paxosnl_lock_try(at(0), "x", TTL, &denied) && paxosnl_lock_wait(denied, -1));
	check(paxosnl_lock_close_begin(a, NULL, NULL) == PAXOSNL_FAILED && holds(0, a));
	check(!paxosnl_lock_close_begin(denied, keep_receipt, NULL) && !locks_wake(at(0)));
	check(!paxosnl_lock_close_begin(a, keep_receipt, NULL) && !n_receipts);
	pass(2, 1, 0);
	check(n_receipts == 2 && !receipts[0].status && !receipts[1].status);
	check(claims_are(1, "y=2 "));
	nodes[0].cut = true;
	paxosnl_log_set_timeout(at(0), 50);
	check(!paxosnl_lock_close_begin(b, keep_receipt, NULL));
	pass(45, 1, 0);
	check(n_receipts == 2);
	pass(10, 1, 0);
	check(n_receipts == 3 && receipts[2].status == PAXOSNL_NOT_KNOWN);
	check(!paxosnl_log_flush(at(0)));
}

static void release_does_not_overtake_values_in_flight(void)
{
	struct paxosnl_lock *held;

	begin();
	held = join(0, "x");
	nodes[0].cut = true;
	submit(at(0), "a");
	pass(1, 1, 0);
	paxosnl_lock_close(held);
	pass(10, 1, 0);
	check(!at(0)->requests.count && locks_wake(at(0)) > nl_now());
	nodes[0].cut = false;
	check(!paxosnl_log_flush(at(0)) && claims_are(1, ""));
	check(receipts[0].instance == decided - 1);
}

static void new_claim_does_not_overtake_the_release(void)
{
	struct paxosnl_lock *held, *again;

	begin();
	held = join(0, "x");
	nodes[0].cut = true;
	submit(at(0), "a");
	pass(1, 1, 0);
	paxosnl_lock_close(held);
	check(!paxosnl_lock_try(at(0), "x", TTL, &again));
	pass(10, 1, 0);
	check(locks_wake(at(0)) > nl_now());
	nodes[0].cut = false;
	check(!paxosnl_lock_wait(again, -1));
}

static void refused_release_and_withdrawal_are_repeated(void)
{
	struct paxosnl_lock *held, *waiting;

	begin();
	n_receipts = 0;
	held = join(0, "x");
	waiting = join(0, "x");
	refusal = -ENOMEDIUM;
	paxosnl_lock_close(waiting);
	check(!paxosnl_lock_close_begin(held, keep_receipt, NULL));
	check(locks_wake(at(0)) > nl_now() && locks_wake(at(0)) < nl_now() + 1000 * TTL / 4);
	pass(TTL / 4, 1, 0);
	check(!n_receipts && claims_are(1, "x=1 x=0 "));
	refusal = 0;
	check(!paxosnl_log_flush(at(0)) && n_receipts == 1 && !receipts[0].status);
	check(claims_are(1, "") && TAILQ_EMPTY(&at(0)->locks));
}

static void release_is_repeated_after_its_report(void)
{
	struct paxosnl_lock *lock;

	begin();
	n_receipts = 0;
	lock = join(0, "x");
	paxosnl_log_set_timeout(at(0), 150);
	refusal = -ENOMEDIUM;
	check(!paxosnl_lock_close_begin(lock, keep_receipt, NULL));
	/* The second attempt is still in flight when the report is due. */
	refusal = 0;
	nodes[0].cut = true;
	pass(155, 1, 0);
	check(n_receipts == 1 && receipts[0].status);
	pass(3 * TTL, 1, 0);
	nodes[0].cut = false;
	pass(2 * TTL, 1, 0);
	check(n_receipts == 1 && claims_are(1, "") && TAILQ_EMPTY(&at(0)->locks));
}

static void release_after_the_time_to_live_succeeds(void)
{
	struct paxosnl_lock *lock;

	begin();
	lock = join(0, "x");
	ms += TTL;
	paxosnl_lock_close(lock);
	check(!paxosnl_log_flush(at(0)) && claims_are(1, ""));
}

static void repeated_releases_leave_room_for_renewals(void)
{
	struct paxosnl_lock *many[PAXOSNL_IN_FLIGHT], *kept;
	char name[16];
	int i;

	begin();
	kept = join(0, "kept");
	for (i = 0; i < PAXOSNL_IN_FLIGHT; i++) {
		snprintf(name, sizeof(name), "%d", i);
		check(!paxosnl_lock_open(at(0), name, 100 * TTL, &many[i]));
	}
	pass(10, 1, 0);
	refusal = -ENOMEDIUM;
	for (i = 0; i < PAXOSNL_IN_FLIGHT; i++)
		paxosnl_lock_close(many[i]);
	refusal = 0;
	nodes[0].cut = true;
	pass(TTL / 5, 1, 0);
	check(at(0)->requests.count && at(0)->requests.count < PAXOSNL_IN_FLIGHT);
	nodes[0].cut = false;
	check(!paxosnl_log_flush(at(0)) && holds(0, kept) && claims_are(1, "kept=1 "));
}

static void closed_handle_tries_a_failed_release_again(void)
{
	struct paxosnl_lock *lock;

	begin();
	lock = join(0, "x");
	paxosnl_log_set_timeout(at(0), 20);
	refusal = -ENOMEDIUM;
	paxosnl_lock_close(lock);
	check(paxosnl_log_flush(at(0)) == PAXOSNL_REFUSED && errno == ENOMEDIUM);
	refusal = 0;
	paxosnl_log_close(at(0));
	check(!paxosnl_log_open(&here->log, "g") && claims_are(2, ""));
}

static void release_without_a_claim_delays_no_flush(void)
{
	struct paxosnl_lock *expired;
	int64_t began;

	begin();
	expired = join(0, "x");
	refusal = -ENOMEDIUM;
	pass(TTL, 1, 0);
	began = ms;
	paxosnl_lock_close(expired);
	paxosnl_lock_close(join(1, "never submitted"));
	check(paxosnl_log_flush(at(0)) && paxosnl_log_flush(at(1)) && ms < began + 10);
	check(TAILQ_EMPTY(&at(1)->locks));
}

static void failed_application_repeats_its_withdrawal(void)
{
	struct paxosnl_lock *waiting;
	int i;

	begin();
	follow(0, NULL, 0);
	join(1, "x");
	waiting = join(0, "x");
	check(!paxosnl_log_append(at(1), NULL, "!", 1, NULL));
	refusal = -ENOMEDIUM;
	check(paxosnl_log_run(at(0), 0) && errno == ECANCELED);
	refusal = 0;
	for (i = 0; i < TTL / 4; i++, ms++)
		paxosnl_log_run(at(0), 0);
	check(paxosnl_lock_wait(waiting, 0) == PAXOSNL_FAILED && errno == ECANCELED);
	check(claims_are(2, "x=1 "));
}

static void failed_application_gives_up_its_claims(void)
{
	struct paxosnl_lock *held, *waiting, *timed, *next, *later, *none;
	int64_t promised;

	begin();
	follow(0, NULL, 0);
	held = join(0, "x");
	timed = join(0, "y");
	waiting = join(0, "y");
	next = join(1, "x");
	later = join(1, "y");
	at(0);
	promised = ms + paxosnl_lock_left(timed);
	check(!paxosnl_log_append(at(1), NULL, "!", 1, NULL));
	check(paxosnl_log_run(at(0), 0) && errno == ECANCELED);
	check(paxosnl_lock_state(held) == PAXOSNL_LOCK_LOST && !paxosnl_lock_left(timed));
	check(paxosnl_lock_wait(waiting, 0) == PAXOSNL_FAILED && errno == ECANCELED);
	check(paxosnl_lock_open(at(0), "z", TTL, &none) == PAXOSNL_FAILED && errno == ECANCELED);
	pass(2, 2, 0);
	check(!holds(1, next));
	paxosnl_lock_close(held);
	pass(2, 2, 0);
	check(holds(1, next));
	while (ms < promised + TTL && !holds(1, later)) {
		paxosnl_log_run(at(0), 0);
		pass(1, 2, 2);
	}
	check(ms >= promised && holds(1, later));
}

static void info_tells_the_leader(void)
{
	struct paxosnl_info info = { sizeof(info) - 1 };
	uint64_t recovery = 1;

	begin();
	check(paxosnl_log_info(at(0), &info) == PAXOSNL_FAILED && errno == EINVAL);
	check(paxosnl_log_recovery(at(0), &recovery) == PAXOSNL_FAILED && errno == EINVAL);
	info.size++;
	check(!paxosnl_log_info(at(0), &info) && info.leader == LEADER);
	check(!paxosnl_log_recovery(follow(0, NULL, 0), &recovery) && !recovery);
}

static void idle_holder_wakes_for_its_renewal(void)
{
	begin();
	check(holds(0, join(0, "x")));
	check(locks_wake(at(0)) <= nl_now() + 1000 * TTL / 4);
}

static void try_ends_if_each_grant_comes_too_late(void)
{
	struct paxosnl_lock *lock;

	begin();
	nodes[0].deaf = true;
	check(!paxosnl_lock_try(at(0), "x", TTL, &lock));
	while (ms < 6 * TTL) {
		nodes[0].deaf = true;
		pass(TTL * 6 / 10, 1, 0);
		nodes[0].deaf = false;
		pass(1, 1, 0);
	}
	check(paxosnl_lock_state((at(0), lock)) == PAXOSNL_LOCK_DENIED);
}

static void close_in_callback(const struct paxosnl_receipt *receipt, void *lock)
{
	paxosnl_lock_close(lock);
}

static void callback_may_close_a_lock_that_is_awaited(void)
{
	struct paxosnl_lock *lock;

	begin();
	join(0, "x");
	lock = join(1, "x");
	check(!paxosnl_log_submit(at(1), NULL, "a", 1, close_in_callback, lock));
	check(paxosnl_lock_wait(lock, TTL) == PAXOSNL_FAILED && errno == ECANCELED);
	check(!paxosnl_log_flush(at(1)) && claims_are(2, "x=1 "));
}

static void copy_of_a_request_does_not_revive_a_claim(void)
{
	begin();
	paxosnl_lock_close(join(0, "x"));
	check(!paxosnl_log_flush(at(0)));
	decide(entries[1]);
	decide((struct paxosnl_entry){ .kind = PAXOS_KIND_LOCK, .client = 5, .sequence = 1 });
	check(claims_are(1, ""));
}

static void holder_counts_from_before_its_request(void)
{
	struct paxosnl_lock *lock;

	begin();
	nodes[0].cut = true;
	lock = join(0, "x");
	pass(98, 1, 0);
	nodes[0].cut = false;
	pass(100, 1, 0);
	check(holds(0, lock) && paxosnl_lock_left(lock) == TTL - 200);
	/* The renewal is decided, but the holder cannot know that. */
	nodes[0].deaf = true;
	pass(TTL - 201, 1, 0);
	check(holds(0, lock) && decided == 2);
	pass(1, 0, 0);
	check(!holds(0, lock) && paxosnl_lock_wait(lock, 0) == PAXOSNL_REFUSED && errno == ESTALE);
	nodes[0].deaf = false;
	pass(TTL / 2, 1, 0);
	check(!holds(0, lock) && !paxosnl_lock_left(lock) && decided == 2);
}

static void late_grant_waits_for_a_renewal(void)
{
	struct paxosnl_lock *lock;

	begin();
	nodes[0].deaf = true;
	lock = join(0, "x");
	pass(TTL * 9 / 10, 1, 0);
	nodes[0].deaf = false;
	check(!paxosnl_lock_wait(lock, 10) && paxosnl_lock_left(lock) > TTL / 2);
}

static void expiry_adds_the_drift_to_the_last_renewal(void)
{
	begin();
	join(0, "x");
	while (decided < 8 && ms < 10 * TTL)
		pass(1, 1, 2);
	pass(TTL * 11 / 10 - 10, 0, 2);
	check(claims_are(2, "x=1 "));
	pass(200, 0, 2);
	check(claims_are(2, ""));
}

static void expiry_that_missed_a_renewal_has_no_effect(void)
{
	struct paxosnl_lock *lock;
	uint64_t before;

	begin();
	lock = join(0, "x");
	pass(100, 1, 2);
	nodes[1].deaf = true;
	pass(2 * TTL, 1, 2);
	for (before = 1; entries[before].client == entries[1].client; before++)
		check(before < decided);
	check(holds(0, lock) && claims_are(2, "x=1 "));
}

static void refused_expiry_is_repeated(void)
{
	begin();
	join(0, "x");
	refusal = -ENOSPC;
	pass(2 * TTL, 0, 2);
	check(claims_are(2, "x=1 "));
	refusal = 0;
	pass(2 * TTL, 0, 2);
	check(claims_are(2, ""));
}

static void holder_whose_clock_stood_still_learns_of_its_expiry(void)
{
	struct paxosnl_lock *a, *b;
	char only[16];

	begin();
	a = join(0, "x");
	b = join(1, "x");
	pass(3 * TTL, 2, 2);
	nodes[0].stood = 3 * TTL;
	check(holds(0, a) && holds(1, b) && paxosnl_lock_token(b) > paxosnl_lock_token(a));
	pass(1, 1, 0);
	check(!holds(0, a));
	pass(TTL, 3, 2);
	snprintf(only, sizeof(only), "x=%d ", (int)paxosnl_lock_token(b));
	check(claims_are(2, only));
}

static void holder_learns_of_its_expiry_from_a_snapshot(void)
{
	struct paxosnl_lock *lock;

	begin();
	lock = join(0, "x");
	pass(3 * TTL, 0, 2);
	nodes[0].stood = 3 * TTL;
	check(holds(0, lock) && claims_are(2, ""));
	check(!paxosnl_snapshot_save(at(2)->nl, "g", decided, NULL, NULL));
	trim = decided;
	pass(2, 1, 0);
	check(!holds(0, lock));
}

static void each_lock_is_renewed_at_its_own_time(void)
{
	struct paxosnl_lock *slow, *quick;

	begin();
	check(!paxosnl_lock_open(at(0), "slow", 100 * TTL, &slow) && !paxosnl_lock_wait(slow, -1));
	quick = join(0, "quick");
	pass(5 * TTL, 1, 2);
	check(holds(0, slow) && holds(0, quick));
}

static void keep_status(const struct paxosnl_receipt *receipt, void *status)
{
	*(enum paxosnl_status *)status = receipt->status;
}

static void barrier_of_a_deleted_group_is_not_known(void)
{
	enum paxosnl_status status = PAXOSNL_OK;

	begin();
	nodes[0].cut = true;
	check(!paxosnl_log_barrier(at(0), keep_status, &status));
	pass(10, 1, 0);
	identity++;
	opening = -ENOENT;
	pass(4 * TTL, 1, 0);
	check(status == PAXOSNL_NOT_KNOWN);
}

/* Both use the same barrier of the channel. */
static void barrier_outlasts_the_timeout_of_another(void)
{
	enum paxosnl_status brief = PAXOSNL_OK, patient = PAXOSNL_FAILED;

	begin();
	nodes[0].cut = true;
	check(!paxosnl_log_barrier(at(0), keep_status, &patient));
	paxosnl_log_set_timeout(at(0), 5);
	check(!paxosnl_log_barrier(at(0), keep_status, &brief));
	pass(10, 1, 0);
	nodes[0].cut = false;
	pass(10, 1, 0);
	check(brief == PAXOSNL_NOT_KNOWN && patient == PAXOSNL_OK);
}

static void refused_barrier_begins_when_another_is_reached(void)
{
	enum paxosnl_status status[PAXOS_CHANNEL_BARRIERS_MAX + 1];
	int i;

	begin();
	nodes[0].cut = true;
	for (i = 0; i <= PAXOS_CHANNEL_BARRIERS_MAX; i++) {
		status[i] = PAXOSNL_FAILED;
		check(!paxosnl_log_barrier(at(0), keep_status, &status[i]));
		check(!paxosnl_log_run(at(0), 0));
	}
	nodes[0].cut = false;
	for (i = 0; i < 2; i++)
		check(!paxosnl_log_run(at(0), 0));
	check(status[PAXOS_CHANNEL_BARRIERS_MAX] == PAXOSNL_OK);
}

/* The node is cut off after the news of a decision, so the barrier has no result. */
static void decision_does_not_end_a_barrier(void)
{
	struct paxosnl_lock *lock;

	begin();
	lock = join(0, "x");
	decide_bytes(PAXOS_KIND_VALUE, 7, 1, "a");
	nodes[0].prefix = decided;
	nodes[0].cut = true;
	check(paxosnl_log_sync(at(0)) == PAXOSNL_NOT_KNOWN && !holds(0, lock));
}

/*
 * The holder has sent its request for the lock in two sessions, and one of the two copies is
 * delayed. The holder's claim expires, and then the delayed copy is decided. This copy makes a new
 * claim with another token. The holder must notice that it has lost the lock.
 */
static void holder_whose_claim_has_another_token_loses_the_lock(void)
{
	struct paxosnl_entry late;
	struct paxosnl_lock *lock;

	begin();
	lock = join(0, "x");
	pass(2 * TTL, 0, 2);
	nodes[0].stood = 2 * TTL;
	late = entries[1];
	late.client++;
	decide(late);
	check(holds(0, lock) && claims_are(2, "x=3 "));
	pass(1, 1, 0);
	check(!holds(0, lock));
}

static void waiter_that_has_expired_joins_again(void)
{
	struct paxosnl_lock *a, *b;

	begin();
	a = join(0, "x");
	b = join(1, "x");
	pass(2 * TTL, 1, 1);
	check(claims_are(2, "x=1 "));
	pass(10, 3, 1);
	check(claims_are(2, "x=1 x=0 "));
	paxosnl_lock_close((at(0), a));
	check(!paxosnl_lock_wait((at(1), b), 10));
}

static void claims_and_their_timers_outlast_snapshots(void)
{
	struct paxosnl_lock *b;
	int i;

	begin();
	join(0, "x");
	b = join(1, "x");
	trim_all();
	check(claims_are(2, "x=1 x=0 "));
	for (i = 0; i < 8; i++) {
		pass(TTL / 4, 2, 0);
		trim_all();
		pass(1, 0, 4);
	}
	check(holds(1, b));
}

/* The candidate of node 2 sees the renewals only in snapshots. */
static void renewal_in_a_snapshot_restarts_the_timer(void)
{
	struct paxosnl_lock *a, *b;
	int i;

	begin();
	a = join(0, "x");
	b = join(1, "x");
	for (i = 0; i < 8; i++) {
		pass(1, 0, 4);
		pass(1, 2, 0);
		check(holds(0, a) && !holds(1, b));
		pass(TTL / 2, 3, 0);
		trim_all();
	}
}

static void renewed_claim_from_a_snapshot_expires_on_all_nodes(void)
{
	begin();
	join(0, "x");
	pass(TTL, 1, 0);
	check(claims_are(1, "x=1 "));
	trim_all();
	pass(2 * TTL, 0, 4);
	check(claims_are(1, "") && claims_are(2, ""));
}

static void lock_ends_with_the_log_of_its_group(void)
{
	struct paxosnl_lock *a, *b;

	begin();
	a = join(0, "x");
	b = join(1, "x");
	while (decided)
		free((void *)entries[decided--].value);
	locked = 0;
	identity++;
	pass(5, 3, 0);
	check(!holds(0, a));
	check(!paxosnl_lock_wait((at(1), b), 5 * TTL));
}

static void candidate_reads_no_log_without_locks(void)
{
	begin();
	submit(at(0), "abc");
	pass(TTL, 1, 7);
	check(decided == 3 && !dumped);
}

/*
 * P27: two programs never hold the lock at once. In this test the rates of the clocks differ by up
 * to 8 %, nodes are cut off, and programs pause.
 */
static void holders_never_overlap(void)
{
	struct paxosnl_lock *lock[NODES];
	unsigned int running = 7, turns = 0;
	uint64_t token = 0;
	int i, holders;

	begin();
	srandom(1);
	nodes[0].rate = -4;
	nodes[1].rate = 4;
	for (i = 0; i < NODES; i++)
		lock[i] = join(i, "x");
	while (ms < 300 * TTL) {
		i = (int)(random() % NODES);
		running ^= random() % 1500 ? 0 : 1u << i;
		nodes[i].cut ^= !(random() % (nodes[i].cut ? 400 : 1500));
		nodes[i].deaf ^= !(random() % (nodes[i].deaf ? 400 : 1500));
		pass(1, running, 7);
		for (holders = 0, i = 0; i < NODES; i++) {
			if (holds(i, lock[i])) {
				check(!holders++ && paxosnl_lock_token(lock[i]) >= token);
				turns += paxosnl_lock_token(lock[i]) > token;
				token = paxosnl_lock_token(lock[i]);
			} else if (paxosnl_lock_token(lock[i]) && running >> i & 1) {
				paxosnl_lock_close(lock[i]);
				check(!paxosnl_lock_open(at(i), "x", TTL, &lock[i]));
			}
		}
	}
	check(turns > 30);
}

static void run_without_locks(void)
{
	run(values_are_applied_once_and_in_order);
	run(timeout_is_not_known_until_it_is_resolved);
	run(trimmed_value_before_a_later_one_resolves_as_applied);
	run(topic_longer_than_its_entry_is_skipped);
	run(value_that_the_kernel_never_took_is_refused);
	run(backlog_does_not_fill_the_log);
	run(value_of_a_closed_session_is_refused);
	run(wrong_use_fails_without_an_effect);
	run(sync_waits_for_the_leader_and_for_the_application);
	run(application_never_misses_a_trimmed_value_silently);
	run(application_that_began_after_a_trim_misses_no_value);
	run(later_snapshot_hides_no_value_of_the_log);
	run(command_gets_its_own_result);
	run(command_is_known_before_its_completion);
	run(command_in_a_snapshot_has_no_result);
	run(command_that_has_ended_leaves_no_request);
	run(command_of_a_stalled_application_times_out);
	run(resolving_lets_the_handle_go_on);
	run(service_resumes_while_the_log_reaches_back);
	run(service_ahead_of_its_node_waits);
	run(state_from_another_log_is_refused);
	run(running_application_notices_another_log);
	run(running_application_notices_a_shorter_log);
	run(new_journal_with_the_same_log_disturbs_nothing);
	run(lock_of_another_log_is_lost);
	run(unchecked_state_gives_way_to_a_snapshot);
	run(barrier_that_is_put_off_says_why);
	run(wrong_service_is_refused);
	run(failed_save_tells_a_full_disk_from_the_application);
	run(service_saves_again_after_a_failure);
	run(service_goes_on_during_a_save);
	run(save_inherits_each_policy_but_real_time);
	run(load_waits_for_the_end_of_a_save);
	run(close_waits_for_a_save);
	run(second_application_is_refused);
	run(command_of_a_second_application_is_not_submitted);
	run(application_starts_empty_if_none_of_its_values_is_trimmed);
	run(application_keeps_its_state_if_it_has_missed_no_value);
	run(unchecked_state_passes_nothing_during_a_divergence);
	run(snapshot_without_topics_proves_nothing);
	run(full_table_of_topics_keeps_only_that_of_the_application);
	run(supplied_state_forbids_an_empty_start);
	run(application_registers_before_its_first_value);
	run(second_application_is_refused_at_a_node_without_a_snapshot);
	run(state_without_a_label_lets_another_application_register);
	run(first_of_two_applications_gets_the_group);
	run(running_application_registers_again_after_a_retirement);
	run(barrier_waits_for_the_backlog);
	run(new_application_starts_from_the_first_value);
	run(application_that_lacks_a_value_does_not_register);
	run(service_resumes_within_the_segments);
	run(save_is_refused_during_a_backlog);
	run(reader_waits_until_a_hole_is_filled);
	run(trim_during_a_backlog_loses_nothing);
	run(handle_belongs_to_its_first_user_after_fork);
	run(child_saves_although_a_save_stays_in_the_parent);
}

static void run_all(void)
{
	run_without_locks();
	run(queue_is_fair_and_tokens_are_instances);
	run(try_leaves_no_claim);
	run(try_after_a_long_log_gets_a_free_lock);
	run(closed_handle_releases_its_locks);
	run(close_flushes_values_before_it_releases_locks);
	run(close_waits_one_timeout_and_only_for_values_without_a_callback);
	run(close_in_a_child_leaves_values_and_locks_to_the_parent);
	run(partitioned_node_lists_claims_only_as_stale);
	run(idle_holder_wakes_for_its_renewal);
	run(try_ends_if_each_grant_comes_too_late);
	run(callback_may_close_a_lock_that_is_awaited);
	run(copy_of_a_request_does_not_revive_a_claim);
	run(holder_counts_from_before_its_request);
	run(late_grant_waits_for_a_renewal);
	run(expiry_adds_the_drift_to_the_last_renewal);
	run(expiry_that_missed_a_renewal_has_no_effect);
	run(refused_expiry_is_repeated);
	run(holder_whose_clock_stood_still_learns_of_its_expiry);
	run(holder_learns_of_its_expiry_from_a_snapshot);
	run(each_lock_is_renewed_at_its_own_time);
	run(decision_does_not_end_a_barrier);
	run(barrier_outlasts_the_timeout_of_another);
	run(refused_barrier_begins_when_another_is_reached);
	run(barrier_is_refused_only_while_the_group_is_missing);
	run(follower_goes_on_soon_after_its_group_is_back);
	run(barrier_of_a_deleted_group_is_not_known);
	run(holder_whose_claim_has_another_token_loses_the_lock);
	run(waiter_that_has_expired_joins_again);
	run(claims_and_their_timers_outlast_snapshots);
	run(renewal_in_a_snapshot_restarts_the_timer);
	run(renewed_claim_from_a_snapshot_expires_on_all_nodes);
	run(lock_ends_with_the_log_of_its_group);
	run(candidate_reads_no_log_without_locks);
	run(holders_never_overlap);
	run(release_is_reported_once);
	run(release_does_not_overtake_values_in_flight);
	run(new_claim_does_not_overtake_the_release);
	run(refused_release_and_withdrawal_are_repeated);
	run(release_is_repeated_after_its_report);
	run(release_after_the_time_to_live_succeeds);
	run(repeated_releases_leave_room_for_renewals);
	run(closed_handle_tries_a_failed_release_again);
	run(release_without_a_claim_delays_no_flush);
	run(failed_application_repeats_its_withdrawal);
	run(failed_application_gives_up_its_claims);
	run(info_tells_the_leader);
}

int main(void)
{
	if (!mkdtemp(root) || setenv("PAXOS_STATE_DIR", root, 1) || sem_init(&may_save, 0, 0))
		return 2;
	run_all();
	puts("# with turns");
	has_turns = true;
	run_all();
	end();
	return system("rm -r \"$PAXOS_STATE_DIR\"") ? 2 : finish();
}
