// SPDX-License-Identifier: GPL-2.0
/*
 * A simulated group "demo" for the tests of the Python package. It is linked with the library's
 * objects into a libpaxosnl.so.0, where it replaces the functions that call the kernel. Unlike the
 * group of log_test.c, it runs in real time and is shared by processes, through these files in
 * $PAXOS_STATE_DIR:
 *
 *	log	the entries; the test makes it, as a sparse file
 *	trim	its size is the trim point
 *	cut.N	while it exists, node N sends and receives nothing
 *	deaf.N	while it exists, node N receives nothing
 *
 * A handle is at the node $PAXOS_TEST_NODE, 0 to 3. All nodes share one snapshot directory.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "snapshot/snapshot.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

#define ENTRIES	100000

/* In @entries, the field "value" is an offset into @bytes. */
static struct {
	_Atomic uint64_t decided;
	_Atomic uint64_t locked;
	_Atomic uint64_t closed;
	_Atomic uint64_t prefix[4];
	size_t used;
	struct paxosnl_entry entries[ENTRIES];
	char bytes[1 << 24];
} *group;

/* @nl must come first, because pointers to it are cast to this type. */
struct socket {
	struct paxosnl nl;
	int node;
	int timer;
	uint64_t announced;
	uint64_t cookies[PAXOSNL_IN_FLIGHT];
	size_t n_cookies;
};

/* Values that are submitted during a cut are lost. */
struct paxosnl_channel {
	int node;
	int timer;
	uint64_t reported;
};

static pthread_once_t once = PTHREAD_ONCE_INIT;
static int directory;

static void map_group(void)
{
	directory = open(getenv("PAXOS_STATE_DIR"), O_RDONLY | O_CLOEXEC);
	group = mmap(NULL, sizeof(*group), PROT_READ | PROT_WRITE, MAP_SHARED,
		     openat(directory, "log", O_RDWR | O_CLOEXEC), 0);
	if (group == MAP_FAILED)
		abort();
}

static bool is(const char *fault, int node)
{
	char name[32];

	snprintf(name, sizeof(name), "%s.%d", fault, node);
	return !faccessat(directory, name, F_OK, 0);
}

static bool hears(int node)
{
	return !is("cut", node) && !is("deaf", node);
}

static uint64_t trim_point(void)
{
	struct stat st;

	return fstatat(directory, "trim", &st, 0) ? 0 : (uint64_t)st.st_size;
}

static uint64_t prefix_of(int node)
{
	uint64_t old = group->prefix[node];
	const uint64_t decided = group->decided;

	if (!hears(node))
		return group->prefix[node];
	while (old < decided &&
	       !__atomic_compare_exchange_n(&group->prefix[node], &old, decided, false,
					    __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST))
		continue;
	return MAX(old, decided);
}

static int node_of(struct paxosnl *nl)
{
	return ((struct socket *)nl)->node;
}

static void decide(struct paxosnl_entry entry)
{
	const int lock = openat(directory, "log", O_RDONLY | O_CLOEXEC);

	if (flock(lock, LOCK_EX) || group->decided + 1 == ENTRIES ||
	    group->used + entry.length > sizeof(group->bytes))
		abort();
	memcpy(group->bytes + group->used, entry.value ? : "", entry.length);
	entry.value = (void *)group->used;
	group->used += entry.length;
	entry.previous = group->decided;
	entry.instance = entry.previous + 1;
	entry.hash = entry.instance * 0x9e3779b97f4a7c15;
	group->entries[entry.instance] = entry;
	if (entry.kind == PAXOS_KIND_LOCK)
		group->locked = entry.instance;
	if (entry.kind == PAXOS_KIND_CLOSE)
		group->closed = entry.instance;
	group->decided = entry.instance;
	flock(lock, LOCK_UN);
	close(lock);
}

/* Each descriptor is a timer, so the library looks for news every 10 ms. */
static int timer_open(void)
{
	const struct itimerspec often = { { 0, 10000000 }, { 0, 10000000 } };
	const int fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);

	timerfd_settime(fd, 0, &often, NULL);
	return fd;
}

static void timer_clear(int fd)
{
	uint64_t ticks;

	(void)!read(fd, &ticks, sizeof(ticks));
}

int __wrap_paxosnl_open(struct paxosnl **nlp)
{
	struct socket *s = calloc(1, sizeof(*s));

	pthread_once(&once, map_group);
	s->node = atoi(getenv("PAXOS_TEST_NODE") ? : "0") & 3;
	s->timer = timer_open();
	*nlp = &s->nl;
	return 0;
}

void __wrap_paxosnl_close(struct paxosnl *nl)
{
	if (nl)
		close(((struct socket *)nl)->timer);
	free(nl);
}

int __wrap_paxosnl_fd(struct paxosnl *nl)
{
	return ((struct socket *)nl)->timer;
}

int __wrap_paxosnl_subscribe(struct paxosnl *nl, const char *mcgrp)
{
	nl->subscribed = true;
	return 0;
}

int __wrap_paxosnl_event_read(struct paxosnl *nl, int timeout, paxosnl_event_cb cb, void *data)
{
	const struct paxosnl_event news = { PAXOS_CMD_DECIDED_NTF, .decided.group = "demo" };
	struct paxosnl_event reached = { PAXOS_CMD_BARRIER_NTF };
	struct socket *s = (struct socket *)nl;
	const uint64_t prefix = prefix_of(s->node);

	timer_clear(s->timer);
	if (nl->subscribed && s->announced != prefix)
		cb(&news, data);
	s->announced = prefix;
	while (s->n_cookies && hears(s->node)) {
		reached.barrier = (struct paxosnl_barrier){ "demo", s->cookies[--s->n_cookies],
							    group->decided };
		cb(&reached, data);
	}
	return 0;
}

int __wrap_paxosnl_barrier_begin(struct paxosnl *nl, const char *name, uint64_t cookie)
{
	struct socket *s = (struct socket *)nl;

	if (s->n_cookies == PAXOSNL_IN_FLIGHT)
		return -EAGAIN;
	s->cookies[s->n_cookies++] = cookie;
	return 0;
}

/* The library ignores the event of a barrier that it has given up. */
int __wrap_paxosnl_barrier_del(struct paxosnl *nl, const char *name, uint64_t cookie)
{
	return 0;
}

int __wrap_paxosnl_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *g)
{
	const uint64_t trim = trim_point(), prefix = prefix_of(node_of(nl));

	*g = (struct paxosnl_group){
		.node = 1, .has_identity = true, .has_incarnation = true,
		.prefix = prefix, .trim = MIN(trim, prefix),
		.locked = MIN(group->locked, prefix), .closed = MIN(group->closed, prefix),
		.log_size = 1 << 30, .trim_policy = PAXOS_TRIM_MANUAL,
	};
	return strcmp(name, "demo") ? nl_error(nl, -ENOENT, "no such group") : 0;
}

void __wrap_group_explain(struct paxosnl *nl, const char *name, int error, char *why, size_t size)
{
}

int __wrap_paxosnl_leader_get(struct paxosnl *nl, const char *name, struct paxosnl_leader *leader)
{
	*leader = (struct paxosnl_leader){ .node = !is("cut", node_of(nl)) };
	return 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	const uint64_t point = trim_point(), prefix = prefix_of(node_of(nl));
	struct paxosnl_entry entry = { .trimmed = MIN(point, prefix) };
	int rc = 0;

	if (from <= entry.trimmed)
		return cb(&entry, data);
	for (; !rc && from <= prefix && (!upto || from <= upto); from++) {
		entry = group->entries[from];
		entry.value = group->bytes + (uintptr_t)entry.value;
		rc = cb(&entry, data);
	}
	return rc;
}

int __wrap_paxosnl_submit_close(struct paxosnl *nl, const char *name, uint64_t client,
				uint64_t sequence, uint32_t *request)
{
	if (!is("cut", node_of(nl)))
		decide((struct paxosnl_entry){ .kind = PAXOS_KIND_CLOSE, .client = client });
	return 0;
}

int __wrap_base_get(struct paxosnl *nl, const char *name, uint64_t instance,
		    struct paxos_base *base)
{
	*base = (struct paxos_base){ instance, htobe64(group->entries[instance].hash) };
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
	*chp = malloc(sizeof(**chp));
	**chp = (struct paxosnl_channel){ node_of(nl), timer_open(), group->decided };
	return 0;
}

/* Like a module of version 0.1, the group has no channels that read. */
int __wrap_paxosnl_channel_open_rights(struct paxosnl *nl, const char *name, uint32_t rights,
				       struct paxosnl_channel **chp)
{
	return -EINVAL;
}

int __wrap_paxosnl_channel_call(struct paxosnl_channel *ch, unsigned int request, void *call)
{
	return -ENOTTY;
}

void __wrap_paxosnl_channel_close(struct paxosnl_channel *ch)
{
	if (ch)
		close(ch->timer);
	free(ch);
}

int __wrap_paxosnl_channel_fd(struct paxosnl_channel *ch)
{
	return ch->timer;
}

const char *__wrap_paxosnl_channel_error(struct paxosnl_channel *ch)
{
	return "the kernel has refused";
}

int __wrap_paxosnl_channel_enter(struct paxosnl_channel *ch, struct paxos_channel_enter *e)
{
	const struct paxos_channel_value *values = (void *)(uintptr_t)e->values;
	struct paxos_channel_run *runs = (void *)(uintptr_t)e->runs;
	const bool cut = is("cut", ch->node);
	uint64_t prefix;

	timer_clear(ch->timer);
	for (; e->taken < e->n_values; e->taken++) {
		const struct paxosnl_entry entry = {
			.client = e->client, .sequence = e->sequence + e->taken, .kind = e->kind,
			.value = (void *)(uintptr_t)values[e->taken].addr,
			.length = values[e->taken].length,
		};

		if (!cut)
			decide(entry);
	}
	prefix = prefix_of(ch->node);
	while (ch->reported < prefix && e->n_runs < e->max_runs) {
		const struct paxosnl_entry *done = &group->entries[++ch->reported];

		if (done->client == e->client && done->kind != PAXOS_KIND_CLOSE)
			runs[e->n_runs++] = (struct paxos_channel_run){
				done->client, done->sequence, done->instance, 1, done->kind,
			};
	}
	return 0;
}
