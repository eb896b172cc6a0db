// SPDX-License-Identifier: GPL-2.0
/*
 * Calls that wait for this host's file. A physical Compact waits until the dead records are gone.
 * Defragment then also waits for a copy that begins after it.
 */
#include <stdlib.h>

#include "server.h"

struct waiter {
	LIST_ENTRY(waiter) link;
	struct call *call;
	uint64_t purges;	/* &server_counts.purges at its arrival */
	uint64_t round;		/* 0 = it waits for a compaction */
	uint64_t instance;	/* of a Compact, 0 = it is a Defragment */
	uint64_t cluster;	/* whose log has that instance */
};

static LIST_HEAD(, waiter) waiters;
/* Stands for the calls that have ended before their round. etcdctl gives up after 5 s. */
static struct {
	bool waits;
	uint64_t purges;
} abandoned;

static void add_waiter(struct call *call, uint64_t instance)
{
	struct waiter *w = allocate(sizeof(*w));

	w->call = call;
	w->instance = instance;
	w->cluster = server.store->state.cluster;
	w->purges = server.counts.purges;
	call_hold(call);
	LIST_INSERT_HEAD(&waiters, w, link);
}

void defragment_serve(struct call *call, const void *request)
{
	(void)request;
	add_waiter(call, 0);
}

void compaction_await(struct call *call, enum error error, void *unused)
{
	(void)unused;
	if (call && error)
		call_fail(call, error);
	else if (call)
		add_waiter(call, server.store->instance);
}

/* The copy must lack what was dead at the call. A pass that had begun by then may miss some. */
static bool is_purged(uint64_t purges)
{
	return server.counts.purges >= purges + 2 ||
	       (!compaction_is_due(server.store) && !disk_has_discarded(server.store->disk));
}

/* Both return true if the call is over. */
static bool step_compact(const struct waiter *w)
{
	if (!w->call->ended && w->cluster != server.store->state.cluster)
		call_fail(w->call, ERR_REPLACED);
	if (w->call->ended)
		return true;
	if (files_position().instance >= w->instance && is_purged(w->purges)) {
		answer_begin();
		answer_send(w->call, ERR_NONE);
		return true;
	}
	server.awaits_purge = true;
	/* The commit can begin in the turn after the last step of the sweeps. */
	server.has_work |= compaction_is_due(server.store);
	return false;
}

static bool step_defragment(struct waiter *w)
{
	const int lack = disk_lack(server.store->disk);
	const char *failure = lack ? strerror(lack) : NULL;

	/* The copy would lose the records that a damaged page hides. */
	if (!w->round && disk_is_damaged(server.store->disk)) {
		call_fail(w->call, ERR_DAMAGED);
		return true;
	}
	if (!lack && !w->round && is_purged(w->purges))
		w->round = files_want_pack();
	if (w->call->ended && !w->round) {
		abandoned.waits = true;
		abandoned.purges = MAX(abandoned.purges, w->purges);
	}
	if (w->call->ended)
		return true;
	if (w->round ? !files_have_packed(w->round, &failure) : !lack)
		return false;
	if (failure)
		call_end(w->call, CODE_EXHAUSTED,
			 "paxos-kv: cannot copy the store, which stays as it is: %s", failure);
	/* As in etcd, the answer has no header. */
	call_send(w->call, (struct bytes){ NULL });
	return true;
}

void defragment_step(void)
{
	struct waiter *w, *later;

	if (abandoned.waits && server.store && is_purged(abandoned.purges)) {
		abandoned.waits = false;
		if (!disk_is_damaged(server.store->disk))
			files_want_pack();
	}
	server.awaits_purge = false;
	server.waits_for_file = !LIST_EMPTY(&waiters);
	for (w = LIST_FIRST(&waiters); w; w = later) {
		later = LIST_NEXT(w, link);
		if (!(w->instance ? step_compact(w) : step_defragment(w)))
			continue;
		LIST_REMOVE(w, link);
		call_release(w->call);
		free(w);
	}
}
