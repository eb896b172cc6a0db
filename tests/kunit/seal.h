/* SPDX-License-Identifier: GPL-2.0 */
/* For suites that need a kernel: adds the tag of a group without a key to a datagram. */
#ifndef _PAXOS_KUNIT_SEAL_H
#define _PAXOS_KUNIT_SEAL_H

#include "core/wire/liveness.h"
#include "core/wire/tag.h"

/* Write the tag where the message ends according to its header, if that is possible. */
static inline void kunit_seal(struct paxos_subkeys *subkeys, u8 *bytes, u32 length)
{
	const struct paxos_wire_header *head = (const void *)bytes;
	static const struct paxos_key none;
	u32 message_length;

	if (paxos_liveness_is_message(bytes, length)) {
		paxos_tag_seal_liveness(&none, bytes);
		return;
	}
	if (length < PAXOS_WIRE_FRAME)
		return;
	message_length = be16_to_cpu(head->length);
	if (message_length >= PAXOS_WIRE_FRAME && message_length <= length)
		paxos_tag_seal(&none, subkeys, bytes, message_length);
}

#endif
