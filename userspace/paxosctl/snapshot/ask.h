/* SPDX-License-Identifier: GPL-2.0 */
/* Questions to the helpers of other hosts, before a command deletes or founds something. */
#ifndef PAXOSCTL_ASK_H
#define PAXOSCTL_ASK_H

#include "snapshot/snapshot.h"

enum presence {
	PRESENCE_SILENT,	/* nothing takes a connection */
	PRESENCE_NONE,		/* the host runs only other groups, or this one without a log */
	PRESENCE_RUNS,
	PRESENCE_UNKNOWN,	/* it took the connection without an answer, as release 0.2 does */
};

/**
 * struct holdings - what a member has
 * @trim: its trim point
 * @prefix: its decided prefix
 * @state: instance of its newest intact state of an application, 0 = none
 * @application: it knows of an application
 * @skipped: its log begins late, see store_skipped()
 * @copy: no application has saved that state there, see store_is_copy()
 * @durable: that state is in the files of a service, which saves it on demand
 * @down: the service does not meet such a demand
 * @busy: see store_is_busy()
 * @service: its name
 */
struct holdings {
	uint64_t trim;
	uint64_t prefix;
	uint64_t state;
	bool application;
	bool skipped;
	bool copy;
	bool durable;
	bool down;
	bool busy;
	char service[PAXOSNL_NAME_MAX + 1];
};

/*
 * Ask all members at once whether they run the group. This needs neither a group nor its key.
 * Routes may depend on the marks in @path, which may be NULL.
 */
void ask_presence(uint32_t group_id, const struct paxosnl_path *path,
		  const struct paxosnl_member member[PAXOS_NODE_MAX],
		  enum presence answer[PAXOS_NODE_MAX]);

/* Get the members whose TCP port this node cannot reach, bit N - 1 for node N. */
uint64_t ask_closed(struct store *st, const struct paxosnl_member member[PAXOS_NODE_MAX]);

/*
 * Returns 0, or a negative errno if the answer is not known. A node that was removed may ask too,
 * except at a helper of 0.2. Such a helper does not verify its state either.
 */
int ask_holdings(struct store *st, const struct paxosnl_member *member, struct holdings *h);

/* Likewise, but the member does not verify its state, and a helper of 0.2 gives no answer. */
int ask_holdings_quickly(struct store *st, const struct paxosnl_member *member, struct holdings *h);

/*
 * Like ask_holdings(), for this node if @member is NULL. A service with durable positions has a
 * state only if it saves one, for which this waits.
 */
int ask_proof(struct store *st, const struct paxosnl_member *member, struct holdings *h);

/*
 * Make the member's state this node's snapshot, if its instance is from @least to @most. Returns 0
 * or a negative errno. It prints an error only if the member's service is down.
 */
int transfer_copy_state(struct store *st, const struct paxosnl_member *member, uint64_t least,
			uint64_t most);

/* The end of an error text, with &holdings.service. */
#define SERVICE_IS_DOWN \
	"its service \"%s\" has the state, and does not save it: start that service, or see its errors"

/* Get a member that is up and keeps entries that this node has skipped, 0 = none. */
uint32_t snapshot_kept_elsewhere(const struct store *st);

/* second.c */

uint64_t second_limit(struct store *st, uint64_t to, uint32_t *node);
uint64_t second_spare_busy(struct store *st, uint64_t to);

#define SECOND_LACKS \
	"no second host has a state beyond instance %" PRIu64 ": run the service on another host"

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

/* Tell a member that this node is at @own. Returns 0 or a negative errno, also for release 0.2. */
int ask_to_move(struct store *st, const struct paxosnl_address *member,
		const struct paxosnl_address *own, struct move_answer *answer);

/* lost.c */

/* From the best to the worst. */
enum state_loss {
	STATE_FINE,
	STATE_ALONE,		/* no member has a state, or the log that leads to one */
	STATE_COMES,		/* the state is lost, and a member has one that fits this log */
	STATE_OLDER,		/* a member has only an older one, or none, and the log after it */
	STATE_OVERTAKEN,	/* the members have trimmed beyond the only state */
	STATE_NOWHERE,		/* it is lost, and no member that answers can help */
};

/* Asks the members, except those in @closed. @node is set to one that can help, 0 = none. */
enum state_loss state_find_loss(struct store *st, uint64_t closed, uint32_t *node);

/* Does the node depend on snapshots that only the members in @closed can give? */
bool state_lacks_source(struct store *st, uint64_t closed);

#endif /* PAXOSCTL_ASK_H */
