/* SPDX-License-Identifier: GPL-2.0 */
/* Scratch memory: each CPU has buffers for one step, because the stack is too small for them. */
#ifndef _PAXOS_SCRATCH_H
#define _PAXOS_SCRATCH_H

#include <linux/llist.h>
#include <linux/lockdep.h>
#include <linux/mm_types.h>
#include <linux/percpu.h>

#include "core/state/outbox.h"
#include "core/wire/bundle.h"
#include "core/wire/liveness.h"
#include "core/wire/tag.h"

struct paxos_group;
struct paxos_peer_link;
struct paxos_socket;

/*
 * Number of bundles that a CPU can fill at the same time. Each bundle is for one pair of local
 * socket and destination address.
 */
#define PAXOS_COALESCE_BUNDLES	16

/**
 * struct paxos_bundle - a datagram that collects messages of several groups
 * @socket: socket that sends it
 * @link: link of the first message; the links of all messages have the same address
 * @n: number of messages
 * @length: length of @bytes in bytes
 * @group: group of each message
 * @node: recipient of each message
 * @bytes: the messages
 */
struct paxos_bundle {
	struct paxos_socket *socket;
	struct paxos_peer_link *link;
	u32 n;
	u32 length;
	struct paxos_group *group[PAXOS_BUNDLE_MAX];
	u8 node[PAXOS_BUNDLE_MAX];
	u8 bytes[PAXOS_WIRE_MAX];
};

/**
 * struct paxos_coalesce - bundles of one CPU, see coalesce.c
 * @active: the CPU is collecting heartbeats in bundles, instead of sending them at once
 * @n_bundles: entries of @bundle in use
 * @next: when all bundles are in use, this counter selects which bundle is sent to make room
 * @bundle: the bundles
 *
 * The groups and links in the bundles stay valid, because the RCU read side lasts until all bundles
 * are sent.
 */
struct paxos_coalesce {
	bool active;
	u32 n_bundles;
	u32 next;
	struct paxos_bundle bundle[PAXOS_COALESCE_BUNDLES];
};

/**
 * struct paxos_scratch - scratch memory of one CPU, used with bottom halves off
 * @busy: a step is running or sending, so @outbox and @out are in use
 * @queued: entry in &paxos_group.outputs. From the time it is queued until this CPU gets the
 *	group's output lock, another CPU may use @out_header, @outbox, @out, @page and @subkeys.
 * @out_header: header of the step's messages; valid if @outbox has messages
 * @no_trains: members that must get single datagrams; valid and shared like @out_header
 * @outbox: the step's messages, notes and finished submissions
 * @out: the datagram that is sent
 * @page: memory for datagrams that are sent as one packet; the packets keep references to it
 * @header: header of the received message
 * @msg: the received message
 * @entry: entries of @msg
 * @in: the received datagram, if it was not linear
 * @heard: liveness of the group's members, by node id - 1
 * @coalesce: collects heartbeats, so that heartbeats to the same address share a datagram
 * @subkeys: cache of the keys of recent senders; tag.c derives each key from a group's key
 * @clear: the received message, after the kernel's library has decrypted it
 *
 * While no step runs, paxos_scratch_wipe() may set all of this to zero.
 */
struct paxos_scratch {
	bool busy;
	struct llist_node queued;
	struct paxos_header out_header;
	u64 no_trains;
	struct paxos_outbox outbox;
	u8 out[PAXOS_WIRE_LONG];
	struct page_frag page;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	u8 in[PAXOS_WIRE_LONG];
	struct paxos_node_status heard[PAXOS_NODE_MAX];
	struct paxos_coalesce coalesce;
	struct paxos_subkeys subkeys;
	u8 clear[PAXOS_WIRE_LONG];
};

/* The CPU has called paxos_scratch() since its memory was last cleared. */
DECLARE_PER_CPU(bool, paxos_scratch_used);

#ifdef CONFIG_PREEMPT_RT
void paxos_scratch_lock(void);
void paxos_scratch_unlock(void);
#else
static inline void paxos_scratch_lock(void) { }
static inline void paxos_scratch_unlock(void) { }
#endif

DECLARE_PER_CPU(struct paxos_scratch *, paxos_scratches);

/*
 * Get the scratch memory of this CPU. Bottom halves must be off, and the caller must be between
 * paxos_scratch_lock() and paxos_scratch_unlock().
 */
static inline struct paxos_scratch *paxos_scratch(void)
{
	lockdep_assert_in_softirq();
	this_cpu_write(paxos_scratch_used, true);
	return this_cpu_read(paxos_scratches);
}

void paxos_scratch_wipe(unsigned int cpu);
int paxos_scratch_init(void);
void paxos_scratch_uninit(void);

#endif
