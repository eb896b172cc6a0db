// SPDX-License-Identifier: GPL-2.0
/* Defragment. Each call waits for a copy of this host's file that begins after it. */
#include <stdlib.h>

#include "server.h"

struct waiter {
	LIST_ENTRY(waiter) link;
	struct call *call;
	uint64_t round;
};

static LIST_HEAD(, waiter) waiters;

void defragment_serve(struct call *call, const void *request)
{
	struct waiter *w = allocate(sizeof(*w));

	(void)request;
	w->call = call;
	w->round = files_want_pack();
	call_hold(call);
	LIST_INSERT_HEAD(&waiters, w, link);
}

void defragment_step(void)
{
	struct waiter *w, *later;
	const char *failure;

	for (w = LIST_FIRST(&waiters); w; w = later) {
		later = LIST_NEXT(w, link);
		if (!w->call->ended && !files_have_packed(w->round, &failure))
			continue;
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
