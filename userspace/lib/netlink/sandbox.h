/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The messages between the library and "paxosctl sandbox". Both come from one release, so this is
 * no stable interface.
 *
 * A handle is a connection to the SOCK_SEQPACKET socket of a node, and carries the module's netlink
 * messages. A channel is one end of a socket pair. A call is a message on it, together with a
 * socket for the reply, so threads and processes can share a channel.
 */
#ifndef PAXOSNL_SANDBOX_H
#define PAXOSNL_SANDBOX_H

#include <linux/paxos.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>

#define SANDBOX_VERSION		1
#define SANDBOX_NODES_MAX	5
#define SANDBOX_PATH_MAX	108	/* of a Unix socket */

/* Files in the directory of a node, which is PAXOS_SANDBOX/NODE. */
#define SANDBOX_SOCKET		"node"
#define SANDBOX_RUN		"run"	/* replaces /run/paxos */
#define SANDBOX_LOG		"service.log"
#define SANDBOX_CUT		"cut"	/* exists while the node is cut off */
#define SANDBOX_LAG		"lag"	/* exists while it learns of no decision */

/* Types of netlink messages. NLMSG_OVERRUN follows the last event before a loss. */
#define SANDBOX_FAMILY		0x20	/* a request or event of the module */
#define SANDBOX_OWN		0x21	/* an enum sandbox_op, with a number in attribute 1 */

enum sandbox_op {
	SANDBOX_OP_HELLO = 1,	/* SANDBOX_VERSION */
	SANDBOX_OP_RESTRICT,	/* act as if the process lacked CAP_NET_ADMIN */
	SANDBOX_OP_SUBSCRIBE,	/* 0 = "decided", 1 = "events" */
	SANDBOX_OP_CUT,
	SANDBOX_OP_LAG,
	SANDBOX_OP_HEAL,
	SANDBOX_OP_STOP,
	SANDBOX_OP_START,
};

/* Limits of one call, so that it fits into the default buffer of a socket. */
#define SANDBOX_ARGUMENT_MAX	4096
#define SANDBOX_VALUES_MAX	256
#define SANDBOX_BYTES_MAX	(4 * PAXOS_VALUE_MAX)
#define SANDBOX_RUNS_MAX	256	/* of a turn */

/*
 * The request for PAXOS_CHANNEL_TURN. Its field "writer" has the inode number of the program's
 * descriptor. The reply has room for "max_runs" runs, and then the entries.
 */
#define SANDBOX_TURN		1

/* Flags of a reply. With "stale", the caller must read the byte that makes a channel readable. */
#define SANDBOX_STALE		1
#define SANDBOX_STALE_WRITER	2	/* the writer of the turn */
#define SANDBOX_WAITS		4	/* the turn has no work yet: wait, and repeat its rest */

/**
 * struct sandbox_call - the head of a call on a channel, and of its reply
 * @request: as for ioctl(), or SANDBOX_TURN
 * @size: size of the argument, which follows. After it, a call that submits has the array of values
 *	and then their bytes. A reply has the runs or the entries.
 * @error: in the reply, a positive errno or 0
 * @flags: in the reply, SANDBOX_STALE, SANDBOX_STALE_WRITER and SANDBOX_WAITS
 * @why: in the reply, the text of the call
 */
struct sandbox_call {
	uint32_t request;
	uint32_t size;
	uint32_t error;
	uint32_t flags;
	char why[256];
};

struct paxosnl;

/* sandbox.c */

const char *sandbox_root(void);
const char *sandbox_node(void);
void sandbox_path(char path[SANDBOX_PATH_MAX], const char *node, const char *file);
int sandbox_open(struct paxosnl **nlp, const char *node, bool restricted);
int sandbox_open_own(struct paxosnl **nlp);
int sandbox_ask(struct paxosnl *nl, enum sandbox_op op, uint32_t number);

/* relay.c */

ssize_t relay_send(int fd, struct iovec *iov, size_t count, int passed, int flags);
ssize_t relay_receive(int fd, struct iovec *iov, size_t count, int *passed, int flags);
int relay_inode(int fd);
int relay_ioctl(int fd, unsigned int request, void *arg);
bool relay_may_be_channel(int fd);

#endif /* PAXOSNL_SANDBOX_H */
