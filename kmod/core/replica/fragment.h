/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A value that is longer than PAXOS_INLINE_MAX is sent in fragments, or as parts of ACCEPTs. Each
 * slot can collect one value for one ballot. FETCH asks for missing fragments. An incomplete value
 * is not stored as the slot's vote, because this node must not vote for the value yet.
 */
#ifndef _PAXOS_CORE_FRAGMENT_H
#define _PAXOS_CORE_FRAGMENT_H

#include "state/state.h"

/* Does @entry describe @value, which may be NULL? The id alone does not prove length and kind. */
static inline bool paxos_fragment_is_of(const struct paxos_value *value,
					const struct paxos_entry *entry)
{
	return value && paxos_vid_equal(&value->id, &entry->id) && value->length == entry->length &&
	       value->kind == entry->kind;
}

/* Get the length of the datagram with fragment @index of a value. */
static inline size_t paxos_fragment_size(const struct paxos_value *value, u32 index)
{
	return PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_fragment) +
	       paxos_wire_padded(paxos_value_fragment_length(value->length, index));
}

/* Get the mask of @n fragments, 1 to 32, that begin with fragment @first. */
static inline u32 paxos_fragment_range(u32 first, u32 n)
{
	return U32_MAX >> (32 - n) << first;
}

/* Get the mask of the fragments in a FRAGMENT. */
static inline u32 paxos_fragment_carried(const struct paxos_msg *msg)
{
	return paxos_fragment_range(msg->fragment.index, msg->fragment.further + 1U);
}

/* Does a FRAGMENT end with the last fragment of its value? */
static inline bool paxos_fragment_is_last(const struct paxos_msg *msg)
{
	return msg->fragment.index + msg->fragment.further + 1U ==
	       paxos_value_fragments(msg->entry[0].length);
}

u32 paxos_fragment_mask(u32 length);
struct paxos_value *paxos_fragment_copy_inline(struct paxos_core *core,
					       const struct paxos_entry *entry, bool vouched,
					       enum paxos_reason *reason);
struct paxos_value *paxos_fragment_find_value(struct paxos_core *core, struct paxos_slot *slot,
					      const struct paxos_entry *entry, bool vouched,
					      enum paxos_reason *reason);
enum paxos_reason paxos_fragment_begin(struct paxos_core *core, struct paxos_slot *slot,
				       const struct paxos_entry *entry, u64 ballot, u8 flags,
				       u8 from);
void paxos_fragment_store(struct paxos_reassembly *r, u32 offset, const u8 *bytes, u32 n,
			  bool vouched);
u32 paxos_fragment_wanted(struct paxos_reassembly *r);
void paxos_fragment_fetch_again(struct paxos_core *core, struct paxos_slot *slot, u8 from,
				struct paxos_outbox *ob);
void paxos_fragment_fetch_others(struct paxos_core *core, struct paxos_slot *slot,
				 const struct paxos_entry *entry, u64 ballot, u8 flags, u8 from,
				 struct paxos_outbox *ob);
void paxos_fragment_request(struct paxos_outbox *ob, u64 to, u64 instance, u64 ballot,
			    const struct paxos_vid *id, u32 missing);
bool paxos_fragment_check_change(struct paxos_core *core, u64 instance, struct paxos_value *change,
				 struct paxos_outbox *ob);
void paxos_fragment_fetch(struct paxos_core *core, struct paxos_slot *slot, u64 to,
			  struct paxos_outbox *ob);
u32 paxos_fragment_send(struct paxos_core *core, u64 instance, u64 ballot,
			struct paxos_value *value, u32 fragments, u64 to, struct paxos_outbox *ob);

#endif
