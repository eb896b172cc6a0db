/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The sockets of the service, through which a process without privileges uses a group. The library
 * and the service share this file. Documentation/spec/access.rst describes the messages.
 */
#ifndef PAXOSNL_ACCESS_H
#define PAXOSNL_ACCESS_H

#include <sys/un.h>

#include "paxosnl.h"

#define ACCESS_VERSION	1
#define ACCESS_WRITE	"write"
#define ACCESS_READ	"read"

/* Longest waits in ms: for a request or its first reply, and for each later message. */
#define ACCESS_PROMPT	10000
#define ACCESS_PATIENT	600000

enum access_op {
	ACCESS_CHANNEL = 1,
	ACCESS_FIND,
	ACCESS_FIND_SESSIONS,
	/* Only the socket "write" takes the rest. */
	ACCESS_SAVE,
	ACCESS_SAVE_AS,
	ACCESS_SAVE_SESSIONS,
	ACCESS_NOTE,
	ACCESS_ANNOUNCE,
	ACCESS_ASK,
	ACCESS_WAIT,
	ACCESS_FAILED,
	ACCESS_PASSED,
	ACCESS_DURABLE,
	ACCESS_WITHDRAW,
	ACCESS_SAVING,
	ACCESS_IS_SAVING,
	ACCESS_OPS
};

/* In the instance of ACCESS_FAILED and ACCESS_PASSED: the application saves no state. */
#define ACCESS_READER	0x8000000000000000u

/* Bits of the reply to ACCESS_WAIT. */
#define ACCESS_WANTED	1u	/* a member waits for a newer snapshot */
#define ACCESS_MISSING	2u	/* the node has no snapshot and no durable position */

/* A hash of the identity or the incarnation. It tells logs apart, and does not reveal its input. */
#define ACCESS_ALIAS	16

struct access_request {
	uint32_t version;
	uint32_t op;
	uint64_t instance;
	uint8_t identity[ACCESS_ALIAS];
	char label[512];
};

/**
 * struct access_reply - the answer to a request
 * @error: positive errno, 0 = success; EUSERS = the user has too many connections
 * @refused: the kernel or the service has refused the request, see paxosnl_refused()
 * @number: depends on the request
 * @identity: for ACCESS_CHANNEL, the alias of the identity
 * @incarnation: for ACCESS_CHANNEL, the alias of the incarnation
 * @why: the text of @error
 */
struct access_reply {
	uint32_t error;
	uint32_t refused;
	uint64_t number;
	uint8_t identity[ACCESS_ALIAS];
	uint8_t incarnation[ACCESS_ALIAS];
	char why[464];
};

/**
 * struct access - how a handle reaches its group; times are in microseconds, see nl_now()
 * @root: access_root() when the handle was opened
 * @name: name of the group
 * @known: the fields of the group that &paxosnl.source does not tell
 * @lineage: watch_lineage() of the status to which @known belongs
 * @local_id: id of the group of this name in the process's network namespace, 0 = it has none
 * @local_node: its node
 * @socket: ACCESS_WRITE or ACCESS_READ, NULL until the service has answered at one of them
 * @failed: the last failure to get a channel or an answer; the requests until @retry_at repeat it
 * @retry_at: see @failed
 * @hangs: @failed is a timeout, so it applies to all requests
 * @waiter: connection with an ACCESS_WAIT, -1 = none
 * @wait_at: earliest time of the next ACCESS_WAIT
 * @news: the bits of its replies that the handle has not used yet
 */
struct access {
	char root[sizeof(struct sockaddr_un)];
	char name[PAXOS_NAME_MAX + 1];
	struct paxosnl_group known;
	uint32_t lineage;
	uint32_t local_id;
	uint32_t local_node;
	const char *socket;
	struct access_reply failed;
	uint64_t retry_at;
	bool hangs;
	int waiter;
	uint64_t wait_at;
	uint64_t news;
};

const char *access_root(void);
int access_address_in(const char *root, const char *group, const char *file,
		      struct sockaddr_un *address);
int access_address(const char *group, const char *file, struct sockaddr_un *address);
int access_send(int fd, const void *bytes, size_t length, int passed, int timeout);
int access_receive(int fd, void *bytes, size_t length, int *passed, int timeout);

int access_choose(struct paxosnl **nlp, int opened, const char *group);
void access_free(struct access *a);
void access_drop_ended(struct paxosnl *nl);
bool access_reads_only(const struct paxosnl *nl);
int access_need_write(struct paxosnl *nl);
int access_result(struct paxosnl *nl, int rc, struct access_reply *reply);
int access_call(struct paxosnl *nl, const struct access_request *request,
		struct access_reply *reply, int *passed);
bool access_take_news(struct paxosnl *nl, uint32_t bit);
void access_forget_news(struct access *a);

#endif /* PAXOSNL_ACCESS_H */
