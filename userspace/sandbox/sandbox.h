/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The nodes of "paxosctl sandbox": the module's own core, requests and channels, in one thread of a
 * process. The files of this folder replace the kernel, the network and the disk around them.
 */
#ifndef SANDBOX_H
#define SANDBOX_H

#include "../lib/netlink/sandbox.h"
#include "core/journal/restore.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/thread.h"

#define TURN_MS	10	/* longest sleep, unless the nodes rest */

/* A descriptor of the loop. */
struct source {
	int fd;
	void (*ready)(struct source *s, u32 events);
};

/**
 * struct net - a node, which the module's code takes for a network namespace
 * @id: its id
 * @home: the module's state
 * @group: its group, NULL while it is stopped
 * @cut: it neither sends nor receives
 * @lags: it receives only HELLO and HEARTBEAT, so it keeps its leader and learns nothing
 * @scrub: the group's interval of scrubs, which outlasts a stop
 * @dir: its directory
 * @listener: its socket
 * @handles: the connections to that socket
 * @file: the file of its journal
 * @disk: reads and writes @file
 * @journal: the journal's state
 * @freed: @file has no blocks of the ring below this place
 * @restore: for reading the journal
 * @zeros: the bytes of a hole in @file
 * @block: buffer of @disk and @journal
 */
struct net {
	u8 id;
	struct paxos_net home;
	struct paxos_group *group;
	bool cut;
	bool lags;
	u32 scrub;
	int dir;
	struct source listener;
	struct list_head handles;
	int file;
	struct paxos_disk disk;
	struct paxos_journal journal;
	u64 freed;
	struct paxos_restore restore;
	u64 zeros[PAXOS_BATCH_BYTES / sizeof(u64)];
	u8 block[PAXOS_BATCH_BYTES] __attribute__((aligned(8)));
};

/* nodes.c */

int source_watch(struct source *s, u32 events);
void source_close(struct source *s);
int node_control(struct net *net, enum sandbox_op op, struct netlink_ext_ack *extack);
struct net *node_find(u8 id);

/* network.c */

bool network_deliver(void);

/* store.c */

u64 store_deadline(const struct net *net);
void store_write(struct net *net);
void store_settle(struct net *net);

/* handle.c */

void handle_accept(struct source *listener, u32 events);

/* genetlink.c */

const struct genl_ops *genl_find(u8 cmd);
int genl_parse(struct genl_info *info, const struct nla_policy *policy, u32 maxattr);

/* channel.c */

int channels_open(void);
int channel_take_offer(void);
void channels_signal(void);

#endif /* SANDBOX_H */
