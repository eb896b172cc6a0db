/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The transfer of a snapshot between the helpers of two nodes, over TCP. Functions return a
 * negative errno if they fail. Documentation/spec/storage.rst defines the messages. All numbers in
 * the messages are big-endian.
 */
#ifndef PAXOSCTL_TRANSFER_H
#define PAXOSCTL_TRANSFER_H

#include <sys/socket.h>

#include "policy/holdings.h"
#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

/* The first message of the receiver. */
struct transfer_hello {
	char magic[8];
	uint32_t group;
	uint32_t key_id;
	uint8_t nonce[PAXOS_NONCES_LEN / 2];
};

/* A hello with this text begins an encrypted transfer. */
#define ENCRYPTED_MAGIC	"paxosen1"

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
 * @gentle: ask for few blocks at once, and flush them each time, so that @pause spreads the work
 * @patience: how often transfer_ask() waits again for a silent source to make its snapshot, unless
 *	@pause ends the transfer. The function raises it if it fails for that reason, with -ETIME.
 * @spare: how many of these waits are left
 * @file: name of the file in the node's directory that gets the blocks, NULL = "partial"
 * @recalls: at the source, see store_check_recall()
 * @key: key for the authentication tags of messages
 * @messages: number of messages so far, in both directions
 * @received: total size in bytes of the blocks that came over this connection
 * @steps: rises with each block, wherever it comes from, and with each wait for the source
 * @pause: called after each request for blocks. Its argument is the time that the blocks took, in
 *	microseconds. The function may sleep. It returns true to abort the transfer. May be NULL.
 * @data: passed to @pause
 */
struct transfer {
	int fd;
	bool source;
	bool stranger;
	bool needs_state;
	bool gentle;
	int patience;
	int spare;
	const char *file;
	uint64_t recalls;
	struct transfer_key key;
	uint64_t messages;
	uint64_t received;
	uint64_t steps;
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

/* The receiver is @node, and has the running hash @hash at its decided prefix. */
struct transfer_log {
	uint64_t node;
	uint64_t prefix;
	uint64_t hash;
};

/* See &struct source_answer. */
struct transfer_compared {
	uint64_t hashes;
	uint64_t standing;
	uint64_t is_witness;
};

/* Values of &transfer_want.state, apart from 0 and 1. */
#define WANT_ANSWER	2	/* does the source know of an application? @least: an enum asking */
#define WANT_HOLDINGS	3	/* what does it have? @least: one of HOLDINGS_* */
#define WANT_START	4	/* the start of its log; @least has the receiver's log-size */
#define WANT_MOVE	5	/* take the receiver's new address */
#define WANT_STATUS	6	/* how is the source? See status.h. */
#define WANT_LEAD	7	/* a question of a leadership transfer, see lead.h */
#define WANT_COMPARE	8	/* compare the receiver's log */
#define WANT_SEGMENT	9	/* the segment that has the instance in @least */
#define WANT_STOCK	10	/* its &struct stock, with the values up to @least flushed */
#define WANT_ROOM	11	/* how many bytes may the source's segments still gain? */

/* Added to the answer to WANT_ROOM. A lower answer means that the source does not know. */
#define ROOM_BIAS	0x8000000000000000ull

/* The answer to WANT_ANSWER with ASK_LASTING: no, and the source will tell when that changes. */
#define LASTING_NO	UINT64_MAX

/* In WANT_ANSWER, the bits above the enum asking have the receiver's store_retired(). */
#define ASKING_BITS	2

/* Added to the source's store_retired(), which is the answer if the receiver's is lower. */
#define RETIRED_BIAS	0x8000000000000000ull

/* Added to @least in questions that ask for no snapshot, see Documentation/spec/storage.rst. */
#define LEAST_BIAS	0x8000000000000000ull

/* In place of an index's length: a &struct transfer_holdings or the question follows. */
#define HAS_HOLDINGS	UINT64_MAX
#define HAS_COPY	(UINT64_MAX - 1)	/* a &struct transfer_copy follows the holdings */

/*
 * The receiver asks for a snapshot whose instance is @least or higher. If @state is 1, the snapshot
 * must have an application's state.
 */
struct transfer_want {
	uint64_t least;
	uint64_t state;
};

/* transfer.c */

/* Ways to ask for an application. The numbers are sent. */
enum asking {
	ASK_ONCE,
	ASK_LASTING,	/* the source may promise to tell of a later one */
	ASK_TELLING,	/* this node knows of one */
};

/* How much a source checks before it tells its holdings, see holdings_read(). */
#define HOLDINGS_VERIFIED	0
#define HOLDINGS_PROVEN		1
#define HOLDINGS_QUICK		LEAST_BIAS	/* do not verify the state */
#define HOLDINGS_COPY		(LEAST_BIAS + 1)	/* also tell of the copy */
#define HOLDINGS_FETCH		(LEAST_BIAS + 2)	/* also get a state if there is none */
#define HOLDINGS_UNREAD		(LEAST_BIAS + 3)	/* like HOLDINGS_COPY, but verify nothing */

[[nodiscard]] int transfer_put(struct transfer *t, const void *bytes, size_t length);
[[nodiscard]]
int transfer_put_rest(struct transfer *t, const void *bytes, size_t length, size_t sent);
[[nodiscard]] int transfer_get(struct transfer *t, void *bytes, size_t length);
[[nodiscard]] int transfer_read(struct transfer *t, void *bytes, size_t length);
/* This signal ends a server process, unless transfer_accept() has already got a valid hello. */
#define TRANSFER_EVICT	SIGUSR1

[[nodiscard]]
int transfer_accept(struct transfer *t, struct store *st, const struct transfer_hello *hello,
		    struct transfer_want *want);
[[nodiscard]] int transfer_check_form(const struct transfer *t, struct store *st);
[[nodiscard]] int transfer_put_holdings(struct transfer *t, const struct holdings *h);
[[nodiscard]] int transfer_send_blocks(struct transfer *t, struct store *st, struct snapshot *s);
[[nodiscard]] int transfer_greet(struct transfer *t, struct store *st);
[[nodiscard]]
int transfer_want(struct transfer *t, struct store *st, uint64_t least, uint64_t state);
[[nodiscard]]
int transfer_ask(struct transfer *t, struct store *st, uint64_t least, struct snapshot *s);
[[nodiscard]] int transfer_ask_start(struct transfer *t, struct store *st, struct snapshot *s);
[[nodiscard]] int transfer_ask_segment(struct transfer *t, struct store *st, uint64_t instance,
				       struct snapshot *s);
[[nodiscard]] int transfer_get_holdings(struct transfer *t, struct holdings *h);
[[nodiscard]] int transfer_compare(struct transfer *t, const struct transfer_log *log,
				   struct transfer_compared *answer);
[[nodiscard]]
int transfer_ask_move(struct transfer *t, struct store *st, const struct transfer_move *move,
		      struct transfer_moved *answer);
uint64_t transfer_round_trip(const struct transfer *t);
void transfer_end(struct transfer *t);
[[nodiscard]] int transfer_receive(struct transfer *t, struct store *st, struct snapshot *s);
[[nodiscard]]
int transfer_receive_segment(struct transfer *t, struct store *st, struct snapshot *s);
[[nodiscard]]
int transfer_keep(const struct transfer *t, struct store *st, const struct snapshot *s);

/* moved.c */

int moved_answer(struct store *st, int fd, const struct transfer_move *move,
		 struct transfer_moved *answer);

/* local.c */

int local_listen(const struct paxosnl_address *own);
int local_connect(struct paxosnl *nl, const char *name, const struct paxosnl_address *to);
int local_accept(int listener, struct sockaddr_in *peer);

/* tcp.c */

#define TCP_SILENT_S	10	/* seconds that a receiver waits for a silent source */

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
int tcp_connect_end(int fd, int patience);
int tcp_peer_address(int fd, struct paxosnl_address *address);

typedef int (*tcp_answer)(struct transfer *t, struct store *st, const struct transfer_hello *hello);

pid_t tcp_fork(void);
int tcp_listen(const char *group, tcp_answer answer);

#endif /* PAXOSCTL_TRANSFER_H */
