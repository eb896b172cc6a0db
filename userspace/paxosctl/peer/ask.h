/* SPDX-License-Identifier: GPL-2.0 */
/* Questions to the helpers of other hosts. */
#ifndef PAXOSCTL_ASK_H
#define PAXOSCTL_ASK_H

#include "logic/source.h"
#include "policy/stock.h"
#include "transfer.h"

enum presence {
	PRESENCE_SILENT,	/* nothing takes a connection */
	PRESENCE_NONE,		/* the host runs only other groups, or this one without a log */
	PRESENCE_RUNS,
	PRESENCE_UNKNOWN,	/* it took the connection without an answer, as a busy host does */
};

struct reply {
	int error;		/* a negative errno if the answer is not known */
	uint64_t number;	/* for WANT_ANSWER and _LEAD, big-endian, or status_told() */
	struct holdings has;	/* the answer to WANT_HOLDINGS */
	struct source_answer compared;	/* and to WANT_COMPARE */
	struct stock stock;	/* and to WANT_STOCK; the caller frees its ranges */
};

/*
 * Ask all members at once whether they run the group. This needs neither a group nor its key.
 * Routes may depend on the marks in @path, which may be NULL.
 */
void ask_presence(uint32_t group_id, const struct paxosnl_path *path,
		  const struct paxosnl_member member[PAXOS_NODE_MAX],
		  enum presence answer[PAXOS_NODE_MAX]);

/* Get the members in @whom whose TCP port this node cannot reach, bit N - 1 for node N. */
uint64_t ask_closed(struct store *st, const struct paxosnl_member member[PAXOS_NODE_MAX],
		    uint64_t whom);

/* Ask @member[i] for each bit i of @whom at once, with any WANT_* that has a &struct reply. */
void ask_all(struct store *st, const struct paxosnl_member *member, uint64_t whom, uint64_t want,
	     uint64_t least, struct reply *reply);

/* Returns 0, or a negative errno if the answer is not known. A removed node may ask too. */
int ask_one(struct store *st, const struct paxosnl_member *member, uint64_t how,
	    struct holdings *h);
#define ask_holdings(st, member, h)	ask_one(st, member, HOLDINGS_VERIFIED, h)

#define DEMAND_PAUSE	200	/* ms between two requests for a state that is being saved */

/*
 * Make the member's state this node's snapshot, if its instance is from @least to @most. Returns 0
 * or a negative errno. It prints an error only if the member's application is down.
 */
[[nodiscard]]
int transfer_copy_state(struct store *st, const struct paxosnl_member *member, uint64_t least,
			uint64_t most);

/* The end of an error text, with &holdings.service. */
#define SERVICE_IS_DOWN \
	"its application \"%s\" has the state, and does not save it: start that application, or see its errors"

/* Get a member that is up and keeps entries that this node has skipped, 0 = none. */
uint32_t snapshot_kept_elsewhere(const struct store *st);

/* compare.c */

#define SOURCE_IS_UNFIT \
	"the logs have diverged, and a snapshot from there could choose between them: follow \"Diverged logs\" in the manual"

/*
 * These return -ENOTRECOVERABLE if this node must take no snapshot of the member, and update @st.
 * The first comes before the request, and the second before the transfer. That one also asks
 * @all[i] for each bit i of @up. The last comes before the snapshot is kept, because the log may
 * have grown or got the mark meanwhile.
 */
[[nodiscard]] int compare_check_source(struct store *st, const struct paxosnl_member *member);
[[nodiscard]] int compare_check_offer(struct store *st, const struct paxosnl_member *member,
				      const struct paxosnl_member *all, uint64_t up);
[[nodiscard]]
int compare_check_fetched(struct store *st, const struct paxosnl_member *member, uint64_t instance);

/* Likewise before a segment is kept. @sees_mark is as in &struct source_receiver. */
[[nodiscard]]
int compare_check_segment(struct store *st, const struct paxosnl_member *member, bool sees_mark);

/* Compare with @all[i] for each bit i of @whom. Returns true if one of them is marked. */
bool compare_with_members(struct store *st, const struct paxosnl_member *all, uint64_t whom);

/* The two ends of WANT_COMPARE. */
[[nodiscard]]
int compare_ask(struct transfer *t, struct store *st, uint32_t node, struct source_answer *answer);
[[nodiscard]] int compare_answer(struct store *st, const struct transfer_log *log,
				 struct transfer_compared *answer);

/* stock.c */

[[nodiscard]] int stock_send(struct transfer *t, const struct stock *s);
[[nodiscard]] int stock_receive(struct transfer *t, struct stock *s);

/* hashes.c */

void hashes_keep(struct store *st, const struct paxosnl_member *member, uint64_t members,
		 uint64_t to);
uint64_t hashes_in_log(const struct store *st, uint64_t instance);
uint64_t hashes_find(struct store *st, uint32_t node, uint64_t instance);

/* moved.c */

/* These numbers are on the wire. */
enum move_result {
	MOVE_KNOWN,		/* the member has the address */
	MOVE_NO_MEMBER,		/* it does not know the node */
	MOVE_ELSEWHERE,		/* the connection came from another address */
	MOVE_ANSWERS,		/* it hears the node at another address */
	MOVE_TAKEN,		/* its kernel refuses the address, which another node may have */
};

/**
 * struct move_answer - what a member says to this node's address
 * @result: enum move_result
 * @from: the address from which the connection came, with the port that this node has named
 * @heard: the addresses of the nodes that it hears, at index N - 1 for node N; family 0 = none
 */
struct move_answer {
	uint64_t result;
	struct paxosnl_address from;
	struct paxosnl_address heard[PAXOS_NODE_MAX];
};

/* Tell a member that this node is at @own. Returns 0 or a negative errno. */
int ask_to_move(struct store *st, const struct paxosnl_address *member,
		const struct paxosnl_address *own, struct move_answer *answer);

#endif /* PAXOSCTL_ASK_H */
