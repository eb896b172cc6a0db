/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The sockets of the service, through which a process without privileges uses a group. The library
 * and the service share this file. paxos_access.h has the messages.
 */
#ifndef PAXOSNL_ACCESS_H
#define PAXOSNL_ACCESS_H

#include <sys/un.h>

#include "paxos_access.h"
#include "paxosnl.h"

/* Longest waits in ms: for a request or its first reply, and for each later message. */
#define ACCESS_PROMPT	10000
#define ACCESS_PATIENT	600000

#define ACCESS_RETRY	100	/* ms from a failed attempt to get a channel until the next */

#define ACCESS_OPS	(PAXOS_ACCESS_REPORT + 1)

/**
 * struct access - how a handle reaches its group; times are in microseconds, see nl_now()
 * @root: access_root() when the handle was opened
 * @name: name of the group
 * @known: the fields of the group that &paxosnl.source does not tell
 * @lineage: watch_lineage() of the status to which @known belongs
 * @local_id: id of the group of this name in the process's network namespace, 0 = it has none
 * @local_node: its node
 * @socket: PAXOS_ACCESS_WRITE or _READ, NULL until the service has answered at one of them
 * @failed: the last failure to get a channel or an answer; the requests until @retry_at repeat it
 * @retry_at: see @failed
 * @hangs: @failed is a timeout, so it applies to all requests
 * @waiter: connection with an PAXOS_ACCESS_WAIT, -1 = none
 * @wait_at: earliest time of the next PAXOS_ACCESS_WAIT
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
	struct paxos_access_reply failed;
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
[[nodiscard]] int access_send(int fd, const void *bytes, size_t length, int passed, int timeout);
int access_receive(int fd, void *bytes, size_t length, int *passed, int timeout);

void access_alias(uint8_t alias[PAXOS_ACCESS_ALIAS], const uint8_t secret[16]);
int access_choose(struct paxosnl **nlp, int opened, const char *group);
void access_free(struct access *a);
void access_drop_ended(struct paxosnl *nl);
bool access_reads_only(const struct paxosnl *nl);
int access_need_write(struct paxosnl *nl);
int access_result(struct paxosnl *nl, int rc, struct paxos_access_reply *reply);
int access_dial_best(struct access *a, const struct paxos_access_request *request);
int access_dial_write(struct paxosnl *nl, const char *group, struct paxos_access_request *request);
int access_call(struct paxosnl *nl, const struct paxos_access_request *request,
		struct paxos_access_reply *reply, int *passed);
bool access_take_news(struct paxosnl *nl, uint32_t bit);
void access_forget_news(struct paxosnl *nl);

#endif /* PAXOSNL_ACCESS_H */
