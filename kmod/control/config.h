/* SPDX-License-Identifier: GPL-2.0 */
/* Configuration: groups are added, changed and deleted. */
#ifndef _PAXOS_CONFIG_H
#define _PAXOS_CONFIG_H

#include <linux/sizes.h>
#include <linux/time64.h>

#include "group/addr.h"
#include "group/group.h"

struct netlink_ext_ack;
struct paxos_net;

/* Defaults for the parameters of a new group. */
#define PAXOS_WINDOW_DEFAULT		1024
#define PAXOS_WINDOW_BYTES_DEFAULT	SZ_8M
#define PAXOS_LOG_SIZE_DEFAULT		((u64)SZ_16M)
#define PAXOS_HEARTBEAT_DEFAULT		10	/* ms */
#define PAXOS_TIMEOUT_MIN_DEFAULT	50
#define PAXOS_TIMEOUT_MAX_DEFAULT	100

/* Limits of the parameters. */
#define PAXOS_TIMING_MAX		(60 * 60 * MSEC_PER_SEC)
#define PAXOS_LOG_SIZE_MIN		((u64)SZ_1M)
#define PAXOS_LOG_SIZE_MAX		(256ULL * SZ_1G)

/**
 * struct paxos_timing - heartbeats and election timeouts in ms; 0 selects the default in a new
 *	group, and keeps the old value in an existing group
 * @heartbeat: time between two heartbeats of a leader
 * @timeout_min: shortest election timeout
 * @timeout_max: longest election timeout
 */
struct paxos_timing {
	u32 heartbeat;
	u32 timeout_min;
	u32 timeout_max;
};

/**
 * struct paxos_group_params - parameters of a new group
 * @id: the group's id on the wire
 * @name: the group's name on this host
 * @node: id of this node
 * @local: address at which this node sends and receives
 * @public: address that NAT translates to @local; family 0 = none
 * @dev: name of the device or VRF for @local, NULL or empty = any
 * @marks: marks of this node's packets
 * @role: enum paxos_role
 * @window: how many instances above the decided prefix may be in progress, 0 = the default
 * @window_bytes: limit for the total bytes of the values in the window, 0 = the default
 * @log_size: bytes of memory for the log, 0 = the default
 * @quorum_1: size of a phase 1 quorum, 0 = a majority
 * @quorum_2: size of a phase 2 quorum, 0 = a majority
 * @quorum_fast: size of a fast quorum, 0 = the default
 * @fast: true if leaders are to start fast rounds
 * @timing: heartbeats and election timeouts
 * @trimming: when the log is to be trimmed; policy 0 = manually
 * @scrub: interval between two scrubs in ms, 0 = only on request; NULL = the default
 * @manual_return: true if the node is not to get its vote back automatically after it has lost
 *	its memory
 * @key: the key, PAXOS_KEY_LEN bytes; NULL = datagrams are not authenticated ("auth none")
 * @key_file: path that the key was read from, NULL = unknown
 * @encrypt: true if the node is to send and take only encrypted datagrams
 * @plaintext: true if it opts out; with neither, it begins to encrypt when all members can
 * @journal: true if the group has a journal
 * @journal_fd: file descriptor of the journal in the calling process
 * @journal_file: path of the journal, NULL = unknown
 */
struct paxos_group_params {
	u32 id;
	const char *name;
	u8 node;
	struct paxos_addr local;
	struct paxos_addr public;
	const char *dev;
	struct paxos_marks marks;
	u8 role;
	u32 window;
	u32 window_bytes;
	u64 log_size;
	u8 quorum_1;
	u8 quorum_2;
	u8 quorum_fast;
	bool fast;
	struct paxos_timing timing;
	struct paxos_trimming trimming;
	const u32 *scrub;
	bool manual_return;
	const u8 *key;
	const char *key_file;
	bool encrypt;
	bool plaintext;
	bool journal;
	u32 journal_fd;
	const char *journal_file;
};

/**
 * struct paxos_group_change - changes to a group
 * @log_size: bytes of memory for the log, 0 = no change
 * @timing: heartbeats and election timeouts
 * @trimming: when the log is to be trimmed; policy 0 = no change
 * @key: PAXOS_KEY_LEN bytes of a new key, NULL = no change
 * @key_file: path that the key was read from, NULL = unknown
 * @force: immediately refuse datagrams that use the old key, even if some members lack the new key;
 *	and set @encrypt even if some members cannot encrypt
 * @dscp: code point of the packets, NULL = no change
 * @fwmark: mark of the packets, NULL = no change
 * @encrypt: 1 or 0 for the setting "encrypt", NULL = no change
 * @scrub: interval between two scrubs in ms, 0 = only on request; NULL = no change
 */
struct paxos_group_change {
	u64 log_size;
	struct paxos_timing timing;
	struct paxos_trimming trimming;
	const u8 *key;
	const char *key_file;
	bool force;
	const u32 *dscp;
	const u32 *fwmark;
	const u32 *encrypt;
	const u32 *scrub;
};

int paxos_group_add(struct paxos_net *home, const struct paxos_group_params *params,
		    struct netlink_ext_ack *extack);
int paxos_group_set(struct paxos_group *group, const struct paxos_group_change *change,
		    struct netlink_ext_ack *extack);
u64 paxos_group_request_scrub(struct paxos_group *group);
int paxos_group_del(struct paxos_group *group, struct netlink_ext_ack *extack);
void paxos_group_end(struct paxos_net *home);

#endif
