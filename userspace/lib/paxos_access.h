/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The messages on the sockets of the service, through which a process without privileges uses a
 * group. Only a program that does without libpaxosnl needs this file. "The sockets of the service"
 * in the manual explains each request. Later releases may add requests, and keep all that is here.
 *
 * The sockets are Unix stream sockets in /run/paxos/GROUP. A connection carries one request.
 * Numbers have the host's byte order.
 */
#ifndef PAXOS_ACCESS_H
#define PAXOS_ACCESS_H

#include <stdint.h>

#define PAXOS_ACCESS_VERSION	1

/* The names of the sockets. */
#define PAXOS_ACCESS_WRITE	"write"
#define PAXOS_ACCESS_READ	"read"

/* The service answers a request that it does not know with EOPNOTSUPP. */
enum paxos_access_op {
	PAXOS_ACCESS_CHANNEL = 1,
	PAXOS_ACCESS_FIND,
	PAXOS_ACCESS_FIND_SESSIONS,
	/* Only the socket "write" takes the rest. */
	PAXOS_ACCESS_SAVE,
	PAXOS_ACCESS_SAVE_AS,
	PAXOS_ACCESS_SAVE_SESSIONS,
	PAXOS_ACCESS_NOTE,
	PAXOS_ACCESS_ANNOUNCE,
	PAXOS_ACCESS_ASK,
	PAXOS_ACCESS_WAIT,
	PAXOS_ACCESS_FAILED,
	PAXOS_ACCESS_PASSED,
	PAXOS_ACCESS_DURABLE,
	PAXOS_ACCESS_WITHDRAW,
	PAXOS_ACCESS_SAVING,
	PAXOS_ACCESS_IS_SAVING,
	PAXOS_ACCESS_RUNNING,
	PAXOS_ACCESS_SAVE_FROZEN,
	PAXOS_ACCESS_PROGRESS,
	PAXOS_ACCESS_REPORT,
	PAXOS_ACCESS_SCRUB,
	PAXOS_ACCESS_DAMAGED,
	PAXOS_ACCESS_DIVERGED,
	PAXOS_ACCESS_REJECT,
	PAXOS_ACCESS_TRANSFER,
	/* The socket "read" takes this one too. */
	PAXOS_ACCESS_FIND_SEGMENT
};

/* In the instance of PAXOS_ACCESS_FAILED and _PASSED: the application saves no state. */
#define PAXOS_ACCESS_READER	UINT64_C(0x8000000000000000)

/* In the instance of PAXOS_ACCESS_FIND: which file to get. */
#define PAXOS_ACCESS_FILE_SNAPSHOT	0
#define PAXOS_ACCESS_FILE_NEWEST	1
#define PAXOS_ACCESS_FILE_DURABLE	2

/* Bits of the reply to PAXOS_ACCESS_WAIT. */
#define PAXOS_ACCESS_WANTED	1u	/* a member waits for a newer snapshot */
#define PAXOS_ACCESS_MISSING	2u	/* the node has no snapshot and no durable position */

/* Set in each reply that accepts a PAXOS_ACCESS_REPORT. PAXOS_ACCESS_SCRUB may then follow. */
#define PAXOS_ACCESS_TAKES_SCRUB	1u

/* A hash of the identity or the incarnation. It tells logs apart, and does not reveal its input. */
#define PAXOS_ACCESS_ALIAS	16

/**
 * struct paxos_access_request - the first message of a connection; unused fields are 0
 * @version: PAXOS_ACCESS_VERSION
 * @op: enum paxos_access_op
 * @instance: depends on @op
 * @identity: the alias from the reply to PAXOS_ACCESS_CHANNEL
 * @label: the application's name, and from byte 256 on its topic; each is padded with zeros
 */
struct paxos_access_request {
	uint32_t version;
	uint32_t op;
	uint64_t instance;
	uint8_t identity[PAXOS_ACCESS_ALIAS];
	char label[512];
};

/**
 * struct paxos_access_vitals - takes the place of the identity in PAXOS_ACCESS_REPORT; 0 = not told
 * @size: bytes of the application's state
 * @device: the low 32 bits of st_dev of its files
 * @silence: 1 + the ms since its last sign of life
 */
struct paxos_access_vitals {
	uint64_t size;
	uint32_t device;
	uint32_t silence;
};

/**
 * struct paxos_access_scrub - begins the label in PAXOS_ACCESS_SCRUB, see &struct paxosnl_scrub
 * @result: enum paxosnl_scrub_result of the last scrub that has ended
 * @served: the number of the last request when that scrub began
 * @done: bytes that the running scrub has verified
 * @total: bytes that it has to verify, 0 = none runs
 */
struct paxos_access_scrub {
	uint64_t result;
	uint64_t served;
	uint64_t done;
	uint64_t total;
};

/**
 * struct paxos_access_reply - the answer to a request
 * @error: positive errno, 0 = success; EUSERS = the user has too many connections
 * @refused: the kernel or the service has refused the request, see paxosnl_refused()
 * @number: depends on the request
 * @identity: for PAXOS_ACCESS_CHANNEL, the alias of the identity
 * @incarnation: for PAXOS_ACCESS_CHANNEL, the alias of the incarnation
 * @why: the text of @error, zero-terminated
 */
struct paxos_access_reply {
	uint32_t error;
	uint32_t refused;
	uint64_t number;
	uint8_t identity[PAXOS_ACCESS_ALIAS];
	uint8_t incarnation[PAXOS_ACCESS_ALIAS];
	char why[464];
};

#endif /* PAXOS_ACCESS_H */
