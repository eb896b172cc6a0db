/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Internals of a handle (struct paxosnl): requests, replies, and the events that arrive between
 * them on the same socket.
 */
#ifndef PAXOSNL_NL_H
#define PAXOSNL_NL_H

#include <libmnl/libmnl.h>
#include <linux/genetlink.h>

#include "mode.h"
#include "paxosnl.h"
#include "sandbox.h"

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))

/*
 * A hardened build clears all local variables. This exempts a large one that is written before it
 * is read, in a function that runs for each value.
 */
#if __has_attribute(uninitialized)
#define UNINITIALIZED	__attribute__((uninitialized))
#else
#define UNINITIALIZED
#endif

/* Longest request: a value, and the attributes beside it. */
#define NL_REQUEST_MAX	(PAXOS_VALUE_MAX + 4096)

/*
 * The functions below replace libmnl functions that cause warnings with -Wconversion. The
 * replacements are inline to avoid a call for each attribute.
 */
static inline bool nl_ok(const struct nlattr *attr, const char *end)
{
	const size_t left = (size_t)(end - (const char *)attr);

	return (const char *)attr < end && left >= sizeof(*attr) &&
	       attr->nla_len >= sizeof(*attr) && attr->nla_len <= left;
}

static inline const struct nlattr *nl_next(const struct nlattr *attr)
{
	return (const void *)((const char *)attr + NLA_ALIGN(attr->nla_len));
}

static inline uint16_t nl_type(const struct nlattr *attr)
{
	return (uint16_t)(attr->nla_type & NLA_TYPE_MASK);
}

#define nl_for_each(attr, start, end)					\
	for ((attr) = (start); nl_ok((attr), (const char *)(end));	\
	     (attr) = nl_next(attr))

/* For each attribute of a generic netlink message. */
#define nl_for_each_genl(attr, nlh)					\
	nl_for_each(attr, (const void *)((const char *)(nlh) +		\
					 NLMSG_LENGTH(GENL_HDRLEN)),	\
		    (const char *)(nlh) + NLMSG_ALIGN((nlh)->nlmsg_len))

#define nl_for_each_nested(attr, nest)					\
	nl_for_each(attr, (const void *)((nest) + 1),			\
		    (const char *)(nest) + (nest)->nla_len)

/*
 * This bit is set in the netlink sequence number of a request whose sender does not wait for a
 * reply. If the kernel refuses such a request, the library delivers the refusal as an event.
 */
#define NL_UNAWAITED	0x80000000u

/* Size of a buffer for reading, in bytes. The kernel sends no larger netlink datagram. */
#define NL_BUFFER_SIZE	(256 * 1024)

struct nl_event {
	struct nl_event *next;
	size_t length;
	uint32_t message[];
};

struct nl_mcgrp {
	char name[16];
	uint32_t id;
};

/**
 * struct nl_sandbox - the sandbox of a handle in any mode; the environment may name another later
 * @root: its directory, empty = none
 * @socket: for MODE_SANDBOX, the socket of the node
 * @restricted: for MODE_SANDBOX, the handle acts as if the process lacked CAP_NET_ADMIN
 * @lent: for MODE_SANDBOX, the descriptor that has come with the last reply, or -1
 */
struct nl_sandbox {
	char root[SANDBOX_PATH_MAX];
	char socket[SANDBOX_PATH_MAX];
	bool restricted;
	int lent;
};

/**
 * struct journal_health - the scrubs of a group's journal, see the attributes in paxos.yaml
 * @done: scrub-done
 * @total: scrub-total, 0 = no scrub runs
 * @waited: scrub-waited, 0 = no read is in flight
 * @served: scrub-served
 * @found: scrub-found
 * @error: scrub-error
 * @completed: scrub-completed, 0 = the module does not scrub a journal of this group
 * @unreadable: journal-unreadable
 * @repairs: journal-repairs
 */
struct journal_health {
	uint64_t done;
	uint64_t total;
	uint64_t waited;
	uint64_t served;
	uint32_t found;
	uint32_t error;
	uint64_t completed;
	uint32_t unreadable;
	uint32_t repairs;
};

struct paxosnl {
	enum mode_id mode;
	struct mnl_socket *socket;
	uint16_t family;
	uint32_t sequence;
	bool busy;		/* the callback for a reply is running */
	bool refused;		/* the kernel refused the last request that failed */
	bool interrupted;	/* groups or members changed during the last dump */
	bool overrun;		/* events were lost, and the caller does not know it yet */
	bool subscribed;	/* the socket has joined a multicast group */
	bool unloaded;		/* the module was unloaded after the handle was opened */
	struct nl_mcgrp mcgrps[2];
	struct nl_event *events;	/* events that arrived while a request awaited its reply */
	struct nl_event **events_end;
	struct nl_event *event;		/* the event that the callback is reading */
	struct paxosnl_vote *votes;
	size_t votes_max;
	struct paxosnl_run *runs;
	size_t runs_max;
	uint32_t unawaited;	/* number of the last request that nl_send_only() sent */
	struct paxosnl_path path;	/* of the group that was decoded last */
	bool misplaced;			/* its log has another address for this node */
	uint64_t queue_dropped;		/* ms since UDP dropped trains here, UINT64_MAX = never */
	uint64_t encrypt_missing;	/* its attributes of these names */
	uint64_t encrypt_differs;
	uint64_t encrypt_unable;
	uint64_t encrypt_awaited;
	bool encrypt_due;
	uint64_t scrub_request;
	struct journal_health journal;
	uint32_t cause;			/* its "why" as an enum paxos_cause, 0 = none */
	uint32_t faults;		/* its attributes of these names, 0 = absent */
	uint32_t standing;
	uint64_t diverged_at;
	uint64_t matching;
	uint64_t differing;
	bool diverged;			/* it has that fault; watch_group() sets this too */
	char member_version[32];	/* of the member that was decoded last */
	bool member_outdated;		/* that version is too old, so the member is refused */
	bool member_leaves;		/* that member was removed, and is about to be forgotten */
	struct paxosnl_member_status member_status;	/* of that member */
	bool member_has_journal;	/* its last HELLO says so */
	bool member_no_trains;		/* it gets single datagrams, because trains were lost */
	uint32_t member_loss;		/* lasting loss on its path in 1,000, 0 = none is known */
	uint32_t successor;		/* in the leader that was decoded last, 0 = none */
	uint32_t round_trip;		/* likewise, in ms */
	bool expected;			/* likewise: that is this node, see leader_expect() */
	uint32_t candidate;		/* likewise: the priority of this node's, 0 = none runs */
	struct watch *watch;		/* see watch.h, NULL = none */
	uint64_t watch_at;		/* earliest time of the next attempt to open one */
	unsigned int watches;		/* opened so far; a restart of the group ends a watch */
	struct paxosnl_channel *source;	/* without a socket: NULL after its group has ended */
	struct access *access;		/* of MODE_SERVICE, see access.h */
	uint32_t lock_patience;		/* ms that store_lock() waits at most, 0 = no limit */
	struct nl_sandbox sandbox;
	char error[1024];
	uint32_t request[NL_REQUEST_MAX / 4];	/* the fields from here on are not cleared */
	/*
	 * @buffer points to one of the two @buffers, and datagrams are read into it. The other
	 * buffer holds the events that are being delivered. So if a callback makes a request, the
	 * reply does not overwrite these events.
	 */
	uint32_t *buffer;
	uint32_t buffers[2][NL_BUFFER_SIZE / 4];
};

static inline const struct mode *nl_mode(const struct paxosnl *nl)
{
	return modes[nl->mode];
}

/* Can the handle make netlink requests, and receive events? */
static inline bool nl_has_socket(const struct paxosnl *nl)
{
	return nl_mode(nl)->read;
}

typedef int (*nl_cb)(struct paxosnl *nl, const struct nlmsghdr *nlh,
		     void *data);

struct nlmsghdr *nl_request(struct paxosnl *nl, uint8_t command,
			    uint16_t flags);
int nl_talk(struct paxosnl *nl, struct nlmsghdr *nlh, nl_cb cb, void *data);
int nl_send_only(struct paxosnl *nl, struct nlmsghdr *nlh, uint32_t *request);
int nl_refusal(struct paxosnl *nl, const struct nlmsghdr *nlh);
int nl_dump(struct paxosnl *nl, struct nlmsghdr *nlh, nl_cb cb, void *data);
int nl_receive(struct paxosnl *nl, int timeout);
void nl_events_keep(struct paxosnl *nl, int length);
void nl_events_keep_first(struct paxosnl *nl, const struct nlmsghdr *nlh,
			  int length);
bool nl_is_event(const struct paxosnl *nl, const struct nlmsghdr *nlh);
const struct nlmsghdr *nl_swap(struct paxosnl *nl);
struct nl_event *nl_event_take(struct paxosnl *nl);
int nl_check_family(struct paxosnl *nl);
int nl_error(struct paxosnl *nl, int error, const char *text);
int nl_errorf(struct paxosnl *nl, int error, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

uint32_t path_scrub_interval(const struct paxosnl_path *path);
int group_request_scrub(struct paxosnl *nl, const char *name, uint64_t *request);
int group_clear_faults(struct paxosnl *nl, const char *name);
[[nodiscard]] int group_note_copy(struct paxosnl *nl, const char *name);
[[nodiscard]] int member_note_compared(struct paxosnl *nl, const char *group, uint32_t node,
				       uint64_t instance, bool differs);
int group_recover_at(struct paxosnl *nl, const char *name, uint64_t jump, uint64_t instance[2]);
void group_explain(struct paxosnl *nl, const char *name, int error, char *why, size_t size);

int nl_open_as(struct paxosnl **nlp, enum mode_id mode);
int nl_open_like(struct paxosnl *nl, struct paxosnl **copy);
ssize_t kernel_read(struct paxosnl *nl, int flags);
int kernel_subscribe(struct paxosnl *nl, uint32_t id);
void kernel_select_group(struct paxosnl *nl, const char *group);
int nl_subscribe_group(struct paxosnl *nl, const char *group);
const char *nl_why_not_open(int error);
int nl_unloaded(struct paxosnl *nl);
int nl_need_socket(struct paxosnl *nl);
int channel_request(struct paxosnl *nl, const char *group, uint32_t rights);
int channel_open_further(struct paxosnl *nl, uint32_t rights);
int channel_adopt(struct paxosnl *nl, int fd, struct paxos_channel_info *info);
int channel_refused(struct paxosnl *nl, const struct paxosnl_channel *ch, int error);

uint64_t nl_now(void);
uint64_t nl_uptime(void);

/* Store each attribute of a message in tb[type]. Ignore types above max. */
void nl_parse(const struct nlmsghdr *nlh, const struct nlattr **tb,
	      uint16_t max);
void nl_parse_nested(const struct nlattr *nest, const struct nlattr **tb,
		     uint16_t max);
uint32_t nl_u32(const struct nlattr *attr);
uint64_t nl_u64(const struct nlattr *attr);
const char *nl_string(const struct nlattr *attr);
bool nl_bytes(const struct nlattr *attr, void *to, size_t length);
void nl_address(struct paxosnl_address *address, const struct nlattr *ipv4,
		const struct nlattr *ipv6, const struct nlattr *port);
void nl_put_address(struct nlmsghdr *nlh, uint16_t ipv4, uint16_t ipv6,
		    uint16_t port, const struct paxosnl_address *address);

/* Programs index arrays by the node in a reply. */
static inline bool nl_is_node(uint32_t node)
{
	return node >= 1 && node <= PAXOS_NODE_MAX;
}

/* event.c calls these decoders, which are defined in other files. */
int submitted_decode(struct paxosnl *nl, const struct nlmsghdr *nlh,
		     struct paxosnl_submitted *submitted);
void barrier_decode(const struct nlmsghdr *nlh,
		    struct paxosnl_barrier *barrier);
void group_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_group *group);
void leader_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_leader *leader);
void member_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_member *member);

#endif /* PAXOSNL_NL_H */
