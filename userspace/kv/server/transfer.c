// SPDX-License-Identifier: GPL-2.0
/* MoveLeader. The service makes the transfer, if the host's root has allowed that. */
#include <errno.h>

#include "server.h"

static struct call *waiting;

static void finish(void)
{
	call_release(waiting);
	waiting = NULL;
}

static enum code code_of(int error)
{
	switch (error) {
	case EPERM:
		return CODE_DENIED;
	case EDQUOT:
		return CODE_EXHAUSTED;
	case ETIMEDOUT:
		return CODE_DEADLINE;
	default:
		/* After Unavailable, etcd's client would ask again, and hide the reason. */
		return CODE_PRECONDITION;
	}
}

static void transferred(const struct paxosnl_receipt *receipt, void *unused)
{
	(void)unused;
	/* As in etcd, the answer has no header. */
	if (!receipt->status)
		call_send(waiting, (struct bytes){ NULL });
	else if (receipt->error == ENXIO)
		call_fail(waiting, ERR_TRANSFEREE);
	else
		call_end(waiting, code_of(receipt->error), "paxos-kv: %s", receipt->why);
	finish();
}

void move_leader_serve(struct call *call, const void *request)
{
	const uint64_t node = ((const Kv__MoveLeader *)request)->targetid;

	/* MemberList omits a witness, and etcdctl needs the leader among its endpoints. */
	if (!node || node > NODES_MAX || !store_server(server.store, (unsigned int)node))
		return call_fail(call, ERR_TRANSFEREE);
	if (!server.log)
		return call_fail(call, ERR_NO_LEADER);
	if (waiting)
		return call_fail(call, ERR_BUSY);
	if (paxosnl_log_transfer_begin(server.log, (uint32_t)node, transferred, NULL))
		return call_end(call, CODE_PRECONDITION, "paxos-kv: %s",
				paxosnl_log_error(server.log));
	call_hold(call);
	waiting = call;
}

void transfer_abandon(void)
{
	if (!waiting)
		return;
	call_end(waiting, CODE_DEADLINE, "paxos-kv: the result of the transfer is not known");
	finish();
}
