/* SPDX-License-Identifier: GPL-2.0 */
/* The ioctl interface of /dev/paxos_floor. */
#ifndef _PAXOS_BENCH_FLOOR_H
#define _PAXOS_BENCH_FLOOR_H

#include <linux/ioctl.h>
#include <linux/types.h>

#define FLOOR_PEERS	14

/**
 * struct floor_end - a node
 * @local: IPv4 address of the node, big-endian
 * @port: UDP port of all nodes, big-endian
 * @peers: number of elements in @peer, 0 for a node that only answers
 * @peer: IPv4 addresses of the nodes that this node sends to, big-endian
 * @answer: size of an answer in bytes
 */
struct floor_end {
	__u32	local;
	__u16	port;
	__u16	peers;
	__u32	peer[FLOOR_PEERS];
	__u32	answer;
};

/**
 * struct floor_run - a run of rounds; a round sends each peer a datagram and awaits the answers
 * @rounds: number of rounds
 * @burst: number of rounds that start together
 * @ask: size in bytes of the datagram that is sent to each peer
 * @pad: zero
 * @took: address of an array of __u64. The array gets the duration of each burst in nanoseconds,
 *	measured from the first datagram to the last answer.
 */
struct floor_run {
	__u32	rounds;
	__u32	burst;
	__u32	ask;
	__u32	pad;
	__u64	took;
};

#define FLOOR_OPEN	_IOW('f', 1, struct floor_end)
#define FLOOR_RUN	_IOW('f', 2, struct floor_run)

#endif
