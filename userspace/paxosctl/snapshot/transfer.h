/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The transfer of a snapshot between the helpers of two nodes, over TCP. Functions return a
 * negative errno if they fail. Documentation/spec/storage.rst defines the messages. All numbers in
 * the messages are big-endian.
 */
#ifndef PAXOSCTL_TRANSFER_H
#define PAXOSCTL_TRANSFER_H

#include <sys/socket.h>

#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

/* The first message of the receiver. */
struct transfer_hello {
	char magic[8];
	uint32_t group;
	uint32_t key_id;
	uint8_t nonce[PAXOS_NONCES_LEN / 2];
};

/* A hello with this text only asks whether the host runs the group. It has no key and no tag. */
#define PRESENCE_MAGIC	"paxosrun"

struct presence_answer {
	char magic[8];
	uint64_t runs;
};

/**
 * struct transfer - one end of a connection
 * @fd: the socket
 * @source: this end is the source, which sends the snapshot; the other end is the receiver
 * @stranger: the receiver is no member, so it gets no snapshot
 * @needs_state: the receiver takes only a snapshot with an application's state, even if its present
 *	snapshot and its trim policy do not demand one
 * @patience: how often transfer_ask() waits again for a silent source to make its snapshot, unless
 *	@pause ends the transfer. The function raises it if it fails for that reason, with -ETIME.
 * @spare: how many of these waits are left
 * @file: name of the file in the node's directory that gets the blocks, NULL = "partial"
 * @key: key for the authentication tags of messages
 * @messages: number of messages so far, in both directions
 * @received: total size in bytes of the blocks that came over this connection
 * @pause: called after each request for blocks. Its argument is the time that the blocks took, in
 *	microseconds. The function may sleep. It returns true to abort the transfer. May be NULL.
 * @data: passed to @pause
 */
struct transfer {
	int fd;
	bool source;
	bool stranger;
	bool needs_state;
	int patience;
	int spare;
	const char *file;
	struct transfer_key key;
	uint64_t messages;
	uint64_t received;
	bool (*pause)(uint64_t took, void *data);
	void *data;
};

/* An address, as in a seat of a change. Version 0 = none. */
struct transfer_place {
	uint8_t version;
	uint8_t pad;
	uint16_t port;
	uint8_t bytes[16];
};

/* The receiver is @node, and has the address @place. */
struct transfer_move {
	uint64_t node;
	struct transfer_place place;
	uint32_t pad;
};

/* See &struct move_answer. */
struct transfer_moved {
	uint64_t result;
	struct transfer_place from;
	struct transfer_place heard[PAXOS_NODE_MAX];
	uint32_t pad;
};

struct holdings;

/* transfer.c */

/* Ways to ask for an application. The numbers are sent. */
enum asking {
	ASK_ONCE,
	ASK_LASTING,	/* the source may promise to tell of a later one */
	ASK_TELLING,	/* this node knows of one */
};

/* How much a source checks before it tells its holdings. The first two numbers are sent. */
enum scrutiny {
	HOLDINGS_VERIFIED,
	HOLDINGS_PROVEN,	/* see offer_proof() */
	HOLDINGS_QUICK,
};

enum knowing {
	KNOWS_NONE,
	KNOWS_NONE_YET,	/* the source has given that promise */
	KNOWS_ONE,
};

int transfer_read(struct transfer *t, void *bytes, size_t length);
/* This signal ends a server process, unless transfer_serve() has already got a valid hello. */
#define TRANSFER_EVICT	SIGUSR1

int transfer_serve(struct transfer *t, struct store *st, const struct transfer_hello *hello);
int transfer_ask(struct transfer *t, struct store *st, uint64_t least, struct snapshot *s);
int transfer_ask_start(struct transfer *t, struct store *st, struct snapshot *s);
int transfer_ask_holdings(struct transfer *t, struct store *st, enum scrutiny how,
			  struct holdings *h);
int transfer_finds_application(struct transfer *t, struct store *st, enum asking asking,
			       uint64_t retired);
int transfer_ask_move(struct transfer *t, struct store *st, const struct transfer_move *move,
		      struct transfer_moved *answer);
int transfer_receive(struct transfer *t, struct store *st, struct snapshot *s);
int transfer_keep(const struct transfer *t, struct store *st, const struct snapshot *s);

/* moved.c */

int moved_answer(struct store *st, int fd, const struct transfer_move *move,
		 struct transfer_moved *answer);

/* offer.c */

void offer_snapshot(struct store *st, uint64_t least, bool state, struct snapshot *s);
void offer_start(struct store *st, uint64_t log_size, struct snapshot *s);
int offer_holdings(struct store *st, bool verify, struct holdings *h);
int offer_proof(struct store *st, struct holdings *h);

/* start.c */

/**
 * struct start - the search for the start of the members' logs
 * @tries: how many starts the node has got since it fell behind
 * @since: when the present search began, see now_ms(); 0 = there is none
 */
struct start {
	unsigned int tries;
	uint64_t since;
};

int start_find(struct start *start, struct store *st, uint64_t before, struct snapshot *s);

/* local.c */

int local_listen(const struct paxosnl_address *own);
int local_connect(struct paxosnl *nl, const char *name, const struct paxosnl_address *to);
int local_accept(int listener, struct sockaddr_in *peer);

/* tcp.c */

/**
 * struct tcp_caller - who connects
 * @st: a node, NULL = this host, from any address
 * @path: without @st, the marks of the packets; NULL = none
 */
struct tcp_caller {
	struct store *st;
	const struct paxosnl_path *path;
};

int tcp_connect(struct paxosnl *nl, const char *name, const struct paxosnl_address *to,
		int patience);
int tcp_connect_begin(const struct tcp_caller *from, const struct paxosnl_address *to);
int tcp_peer_address(int fd, struct paxosnl_address *address);
int tcp_listen(const char *group);

#endif /* PAXOSCTL_TRANSFER_H */
