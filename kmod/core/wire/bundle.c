// SPDX-License-Identifier: GPL-2.0
/*
 * Bundles: datagrams with heartbeats of several groups. Each heartbeat is a whole message with its
 * own header and tag.
 */
#include "bundle.h"

static_assert(PAXOS_BUNDLE_UNIT % 8 == 0, "every message begins aligned");

/* Does the header of a heartbeat begin here? */
static bool is_unit(const u8 *at)
{
	struct paxos_wire_header w;

	memcpy(&w, at, sizeof(w));
	return w.version == PAXOS_WIRE_VERSION && paxos_bundle_takes(w.type) &&
	       be16_to_cpu(w.length) == PAXOS_BUNDLE_UNIT;
}

/**
 * paxos_bundle_split - find the length of each message in a datagram
 * @buf: the datagram
 * @len: its length in bytes
 * @unit: set to the length of each message in a bundle, or to @len if the datagram is not a bundle
 *
 * P34: all headers are checked before any message is used. So this node drops a malformed bundle
 * after it has read only the headers.
 *
 * Context: any.
 * Return: PAXOS_REASON_BUNDLE if the datagram begins with a heartbeat but the rest does not consist
 * of whole heartbeats; otherwise PAXOS_REASON_OK.
 */
enum paxos_reason paxos_bundle_split(const u8 *buf, size_t len, size_t *unit)
{
	size_t at;

	*unit = len;
	if (len <= PAXOS_BUNDLE_UNIT || len > PAXOS_WIRE_MAX || !is_unit(buf))
		return PAXOS_REASON_OK;
	if (len % PAXOS_BUNDLE_UNIT)
		return PAXOS_REASON_BUNDLE;
	for (at = PAXOS_BUNDLE_UNIT; at < len; at += PAXOS_BUNDLE_UNIT)
		if (!is_unit(buf + at))
			return PAXOS_REASON_BUNDLE;
	*unit = PAXOS_BUNDLE_UNIT;
	return PAXOS_REASON_OK;
}
