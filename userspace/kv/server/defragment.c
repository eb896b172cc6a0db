// SPDX-License-Identifier: GPL-2.0
/* Defragment. Each call waits for a copy of this host's file that begins after it. */
#include <stdlib.h>

#include "server.h"

struct waiter {
	LIST_ENTRY(waiter) link;
	struct call *call;
	uint64_t purges;	/* &server_counts.purges at its arrival */
	uint64_t round;		/* 0 = it waits for a compaction */
};

static LIST_HEAD(, waiter) waiters;
/* Stands for the calls that have ended before their round. etcdctl gives up after 5 s. */
static struct {
	bool waits;
	uint64_t purges;
} abandoned;

void defragment_serve(struct call *call, const void *request)
{
	struct waiter *w = allocate(sizeof(*w));

	(void)request;
	w->call = call;
	w->purges = server.counts.purges;
	call_hold(call);
	LIST_INSERT_HEAD(&waiters, w, link);
}

/* The copy must lack what was dead at the call. A pass that had begun by then may miss some. */
static bool is_purged(uint64_t purges)
{
	return server.counts.purges >= purges + 2 ||
	       (!compaction_is_due(server.store) && !disk_has_discarded(server.store->disk));
}

void defragment_step(void)
{
	struct waiter *w, *later;
	const char *failure = NULL;

	if (abandoned.waits && server.store && is_purged(abandoned.purges)) {
		abandoned.waits = false;
		files_want_pack();
	}
	for (w = LIST_FIRST(&waiters); w; w = later) {
		later = LIST_NEXT(w, link);
		if (!w->round && is_purged(w->purges))
			w->round = files_want_pack();
		if (!w->call->ended && (!w->round || !files_have_packed(w->round, &failure)))
			continue;
		if (!w->round) {
			abandoned.waits = true;
			abandoned.purges = MAX(abandoned.purges, w->purges);
		}
		if (!w->call->ended && failure)
			call_end(w->call, CODE_EXHAUSTED,
				 "paxos-kv: cannot copy the store, which stays as it is: %s",
				 failure);
		/* As in etcd, the answer has no header. */
		call_send(w->call, (struct bytes){ NULL });
		LIST_REMOVE(w, link);
		call_release(w->call);
		free(w);
	}
}
