/* SPDX-License-Identifier: GPL-2.0 */
/* Bundles: datagrams with heartbeats of several groups. */
#ifndef _PAXOS_CORE_BUNDLE_H
#define _PAXOS_CORE_BUNDLE_H

#include "wire.h"

/* Length of each message in a bundle. */
#define PAXOS_BUNDLE_UNIT	(PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_heartbeat))

/* Highest number of messages in a bundle. */
#define PAXOS_BUNDLE_MAX	(PAXOS_WIRE_MAX / PAXOS_BUNDLE_UNIT)

/**
 * paxos_bundle_takes - may messages of this type share a datagram?
 * @type: enum paxos_wire_type
 *
 * Return: true if they may.
 */
static inline bool paxos_bundle_takes(u8 type)
{
	return type == PAXOS_WIRE_HEARTBEAT;
}

/* A quick test before paxos_bundle_split(). */
static inline bool paxos_bundle_may_be(const u8 *buf, size_t len)
{
	return len > PAXOS_BUNDLE_UNIT &&
	       paxos_bundle_takes(buf[offsetof(struct paxos_wire_header, type)]);
}

enum paxos_reason paxos_bundle_split(const u8 *buf, size_t len, size_t *unit);

#endif
