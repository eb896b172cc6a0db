// SPDX-License-Identifier: GPL-2.0
/*
 * This file sends the fragments of long values, keeps received fragments, and asks for missing
 * fragments.
 */

#include "fragment.h"
#include "state/submission.h"
#include "transport/flow.h"
#include "transport/path.h"
#include "types/ballot.h"

/**
 * paxos_fragment_mask - get the mask of all fragments of a value
 * @length: length of the value in bytes
 *
 * Return: the mask, bit n for fragment n.
 */
u32 paxos_fragment_mask(u32 length)
{
	return paxos_fragment_range(0, paxos_value_fragments(length));
}

/**
 * paxos_fragment_copy_inline - make a value from an entry that carries its bytes
 * @core: the group
 * @entry: the entry
 * @vouched: true = do not check the digest
 * @reason: set to the cause if the result is NULL
 *
 * The authentication tag of a message reveals damage that happened in the network. The digest also
 * reveals damage that happened while the value was stored in the sender's memory. Such damage is
 * unlikely if the sender has stored the value only briefly. So the caller sets @vouched only if the
 * entry is from a leader's first ACCEPT of the value.
 *
 * Context: any, under the group's lock.
 * Return: the value, whose reference belongs to the caller, or NULL.
 */
struct paxos_value *paxos_fragment_copy_inline(struct paxos_core *core,
					       const struct paxos_entry *entry, bool vouched,
					       enum paxos_reason *reason)
{
	struct paxos_value *value;
	bool full = false;

	value = paxos_value_alloc(core->log.pool, entry->length, entry->kind, &full);
	if (!value) {
		*reason = full ? PAXOS_REASON_FULL : PAXOS_REASON_POOL_EMPTY;
		return NULL;
	}
	value->id = entry->id;
	if (vouched) {
		paxos_value_write(value, 0, entry->bytes, entry->length);
		return value;
	}
	/*
	 * paxos_value_fill() works only for a value that is stored in one piece. This value is in
	 * one piece, because an entry carries at most as many bytes as one fragment.
	 */
	if (paxos_value_fill(value, entry->bytes, core->descent.origin) == entry->id.digest)
		return value;
	paxos_value_put(value);
	*reason = PAXOS_REASON_DIGEST;
	return NULL;
}

/* The leader does not send a long value back to the voter that has submitted it. */
static struct paxos_value *find_submitted(struct paxos_core *core, const struct paxos_entry *entry)
{
	struct paxos_value *value;

	/* After a vote at the first part, each further part would get an answer. */
	if ((entry->part && !entry->chosen) || !paxos_submission_is_direct(core))
		return NULL;
	value = paxos_submission_value(core, &entry->id);
	if (!paxos_fragment_is_of(value, entry) ||
	    !paxos_value_is_intact(value, core->descent.origin))
		return NULL;
	return paxos_value_get(value);
}

/**
 * paxos_fragment_find_value - get the value of an entry, if this node or the entry has its bytes
 * @core: the group
 * @slot: the instance
 * @entry: the entry, which may carry the bytes
 * @vouched: as for paxos_fragment_copy_inline()
 * @reason: set to the cause if the result is NULL; PAXOS_REASON_OK then means that the caller has
 *	to fetch the bytes
 *
 * Context: any, under the group's lock.
 * Return: the value, whose reference belongs to the caller, or NULL.
 */
struct paxos_value *paxos_fragment_find_value(struct paxos_core *core, struct paxos_slot *slot,
					      const struct paxos_entry *entry, bool vouched,
					      enum paxos_reason *reason)
{
	struct paxos_value *value = paxos_log_value(slot, &entry->id);

	*reason = PAXOS_REASON_OK;
	if (value)
		return paxos_value_get(value);
	if (entry->carried || (vouched && entry->part && entry->part == entry->length))
		return paxos_fragment_copy_inline(core, entry, vouched, reason);
	return core->submissions.count ? find_submitted(core, entry) : NULL;
}

/*
 * Called if another message needs a value that this node is already reassembling. Record what to do
 * once the value is complete. If any message said that the value is chosen, this node will store
 * the value as chosen. Otherwise, if ACCEPTs have asked for a vote, this node will vote for the
 * value at the highest of their ballots.
 */
static void merge_reassembly(struct paxos_reassembly *r, u64 ballot, u8 flags, u8 from)
{
	if (r->flags & PAXOS_REASSEMBLY_CHOSEN)
		return;
	if (flags & PAXOS_REASSEMBLY_CHOSEN) {
		r->flags = PAXOS_REASSEMBLY_CHOSEN;
		r->ballot = PAXOS_BALLOT_CHOSEN;
		r->from = from;
		return;
	}
	/* The ballot for the vote must come from an ACCEPT, and not from a FRAGMENT. */
	if ((flags & PAXOS_REASSEMBLY_ACCEPT) &&
	    (!(r->flags & PAXOS_REASSEMBLY_ACCEPT) || ballot >= r->ballot)) {
		r->flags |= PAXOS_REASSEMBLY_ACCEPT;
		r->ballot = ballot;
		r->from = from;
	}
}

/*
 * Must the reassembly make room for another value? P39: a false message can begin a reassembly that
 * never ends, at any ballot. So a lower ballot wins, too, if its value is needed a second time and
 * the reassembly has got no fragment in between.
 */
static bool gives_way(struct paxos_reassembly *r, u64 ballot, bool needed)
{
	if (ballot > r->ballot || (needed && r->contested))
		return true;
	r->contested |= needed;
	return false;
}

/**
 * paxos_fragment_begin - begin to reassemble a value, or update the value's reassembly
 * @core: the group
 * @slot: the instance
 * @entry: gives the id, the length and the kind of the value
 * @ballot: ballot that the value is proposed at, or PAXOS_BALLOT_CHOSEN
 * @flags: PAXOS_REASSEMBLY_*: what to do once the value is complete
 * @from: member that has the bytes
 *
 * A slot can reassemble only one value at a time, see gives_way().
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK if a reassembly begins, or DUPLICATE if this value is already being
 * reassembled. Otherwise the reason why no reassembly can begin.
 */
enum paxos_reason paxos_fragment_begin(struct paxos_core *core, struct paxos_slot *slot,
				       const struct paxos_entry *entry, u64 ballot, u8 flags,
				       u8 from)
{
	struct paxos_reassembly reassembly = {
		.ballot = ballot,
		.missing = paxos_fragment_mask(entry->length),
		.from = from,
		.flags = flags,
	};
	struct paxos_value *value = slot->reassembly.value;
	bool full = false;

	if (paxos_fragment_is_of(value, entry)) {
		slot->reassembly.flags &= (u8)~PAXOS_REASSEMBLY_DAMAGED;
		merge_reassembly(&slot->reassembly, ballot, flags, from);
		return PAXOS_REASON_DUPLICATE;
	}
	if (value && !gives_way(&slot->reassembly, ballot, flags))
		return paxos_vid_equal(&value->id, &entry->id) ? PAXOS_REASON_FIELD :
								 PAXOS_REASON_UNWANTED;
	value = paxos_value_alloc(core->log.pool, entry->length, entry->kind, &full);
	if (!value)
		return full ? PAXOS_REASON_FULL : PAXOS_REASON_POOL_EMPTY;
	value->id = entry->id;
	reassembly.value = value;
	paxos_log_set_reassembly(&core->log, slot, &reassembly);
	paxos_value_put(value);
	return PAXOS_REASON_OK;
}

/**
 * paxos_fragment_store - copy bytes into a reassembly
 * @r: the reassembly
 * @offset: offset of the bytes in the value, a multiple of eight
 * @bytes: the bytes
 * @n: their number; a multiple of eight unless they end the value
 * @vouched: as for paxos_fragment_copy_inline()
 *
 * A part may begin and end within fragments. Those count only if their parts come in order.
 */
void paxos_fragment_store(struct paxos_reassembly *r, u32 offset, const u8 *bytes, u32 n,
			  bool vouched)
{
	const u32 unit = PAXOS_WIRE_FRAGMENT_SIZE, end = offset + n, length = r->value->length;
	const u32 first = offset == 8U * r->reach ? offset / unit : DIV_ROUND_UP(offset, unit);
	const u32 above = end == length ? paxos_value_fragments(length) : end / unit;

	paxos_value_write(r->value, offset, bytes, n);
	if (first < above)
		r->missing &= ~paxos_fragment_range(first, above - first);
	r->shuffled |= end < 8U * r->reach && end % unit;
	r->reach = first * unit <= end ? end / 8 & 0x1fff : 0;
	r->doubted |= !vouched;
	r->contested = false;
}

/* Get the fragments to ask for. The sender takes a request for all of them as no sign of loss. */
u32 paxos_fragment_wanted(struct paxos_reassembly *r)
{
	if (!r->shuffled)
		return r->missing;
	r->shuffled = false;
	return paxos_fragment_mask(r->value->length);
}

/**
 * paxos_fragment_request - send FETCH
 * @ob: the outbox
 * @to: members that may have the value, bit node - 1 for each
 * @instance: instance of the value, 0 for a submitted value
 * @ballot: ballot that the FRAGMENTs of the answer carry
 * @id: id of the value
 * @missing: the missing fragments, bit n for fragment n
 */
void paxos_fragment_request(struct paxos_outbox *ob, u64 to, u64 instance, u64 ballot,
			    const struct paxos_vid *id, u32 missing)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_FETCH, to);
	struct paxos_entry *entry;

	if (!out)
		return;
	entry = paxos_outbox_entry(ob, &out->msg);
	if (!entry) {
		ob->n_out--;
		return;
	}
	entry->instance = instance;
	entry->ballot = ballot;
	entry->id = *id;
	out->msg.fetch.missing = missing;
}

/**
 * paxos_fragment_check_change - check that a decided change of the membership is undamaged
 * @core: the group
 * @instance: instance of the change
 * @change: its value
 * @ob: the outbox
 *
 * A bit of the change may have flipped in this node's memory. In that case, ask the members for the
 * bytes, at most once every PAXOS_RETRY_MS. paxos_change_repair() handles the answer. P34
 *
 * Context: any, under the group's lock.
 * Return: true if the change is intact.
 */
bool paxos_fragment_check_change(struct paxos_core *core, u64 instance, struct paxos_value *change,
				 struct paxos_outbox *ob)
{
	if (paxos_value_is_intact(change, core->descent.origin))
		return true;
	if (core->now < core->repair_at)
		return false;
	core->repair_at = core->now + PAXOS_RETRY_MS;
	paxos_fragment_request(ob, paxos_core_members(core), instance, PAXOS_BALLOT_CHOSEN,
			       &change->id, 1);
	return false;
}

/**
 * paxos_fragment_fetch - ask for the missing fragments of a reassembly
 * @core: the group
 * @slot: the instance
 * @to: members that are asked, bit node - 1 for each
 * @ob: the outbox
 */
void paxos_fragment_fetch(struct paxos_core *core, struct paxos_slot *slot, u64 to,
			  struct paxos_outbox *ob)
{
	struct paxos_reassembly *reassembly = &slot->reassembly;

	if (!reassembly->value || !reassembly->missing)
		return;
	paxos_fragment_request(ob, to & ~paxos_core_self(core), slot->instance, reassembly->ballot,
			       &reassembly->value->id, paxos_fragment_wanted(reassembly));
	core->repairs++;
}

/* Fetch a damaged value from all members except @from, which has sent the damaged bytes. */
static void fetch_elsewhere(struct paxos_core *core, struct paxos_slot *slot, u8 from,
			    struct paxos_outbox *ob)
{
	slot->reassembly.flags |= PAXOS_REASSEMBLY_DAMAGED;
	paxos_fragment_fetch(core, slot, paxos_core_members(core) & ~paxos_node_bit(from), ob);
}

static bool fetches_widely(const struct paxos_outbox *ob)
{
	u16 i;

	for (i = 0; i < ob->n_out; i++)
		if (ob->out[i].msg.type == PAXOS_WIRE_FETCH && hweight64(ob->out[i].to) > 1)
			return true;
	return false;
}

/**
 * paxos_fragment_fetch_again - begin a reassembly anew, because its digest is wrong
 * @core: the group
 * @slot: the instance
 * @from: the member that sent the last bytes
 * @ob: the outbox
 *
 * Request the value from the other members. If their bytes are damaged too, do not ask again,
 * because each answer would then cause another request to every member. Some message made this node
 * fetch the value, and this node tries again when that message is retransmitted.
 */
void paxos_fragment_fetch_again(struct paxos_core *core, struct paxos_slot *slot, u8 from,
				struct paxos_outbox *ob)
{
	struct paxos_reassembly *reassembly = &slot->reassembly;

	reassembly->missing = paxos_fragment_mask(reassembly->value->length);
	if (!(reassembly->flags & PAXOS_REASSEMBLY_DAMAGED) && !fetches_widely(ob))
		fetch_elsewhere(core, slot, from, ob);
}

/**
 * paxos_fragment_fetch_others - fetch an inline value that arrived damaged
 * @core: the group
 * @slot: the instance
 * @entry: gives the id, the length and the kind of the value
 * @ballot: as for paxos_fragment_begin()
 * @flags: as for paxos_fragment_begin()
 * @from: the member that sent bytes which do not match the digest
 * @ob: the outbox
 *
 * A bit may have flipped in the memory of @from. That member would then send the same damaged bytes
 * again. So ask the other members.
 *
 * One message may contain many damaged values. If this node requested each of these values from
 * many members, one received datagram could make this node send a thousand datagrams. So do nothing
 * if the outbox already has a FETCH to more than one member. This node fetches the skipped value
 * when the sender retransmits its message. P35
 *
 * Context: any, under the group's lock; O(messages in the outbox).
 */
void paxos_fragment_fetch_others(struct paxos_core *core, struct paxos_slot *slot,
				 const struct paxos_entry *entry, u64 ballot, u8 flags, u8 from,
				 struct paxos_outbox *ob)
{
	enum paxos_reason reason;

	if (fetches_widely(ob))
		return;
	reason = paxos_fragment_begin(core, slot, entry, ballot, flags, from);
	if (reason == PAXOS_REASON_OK || reason == PAXOS_REASON_DUPLICATE)
		fetch_elsewhere(core, slot, from, ob);
}

/* Get the number of fragments that one datagram to @to has room for. */
static u32 fragments_that_fit(const struct paxos_core *core, u64 to)
{
	const size_t frame = PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_fragment);

	return (u32)(paxos_path_limit(core, to) - frame) / PAXOS_WIRE_FRAGMENT_SIZE;
}

/*
 * Send the first of @fragments, a mask, and as many of those directly after it as fit into the
 * datagram. The caller has found room with paxos_flow_open(). Returns the fragments that are left.
 */
u32 paxos_fragment_send(struct paxos_core *core, u64 instance, u64 ballot,
			struct paxos_value *value, u32 fragments, u64 to, struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_FRAGMENT, to);
	struct paxos_entry *entry = out ? paxos_outbox_entry(ob, &out->msg) : NULL;
	const u32 index = (u32)__ffs64(fragments);
	const u32 n = min_t(u32, __ffs64(~(u64)(fragments >> index)), fragments_that_fit(core, to));

	if (PAXOS_VIOLATED(!entry))
		return 0;
	entry->instance = instance;
	entry->ballot = ballot;
	entry->id = value->id;
	entry->length = value->length;
	entry->kind = value->kind;
	entry->carried = true;
	entry->value = paxos_value_get(value);
	out->msg.fragment.index = (u8)index;
	out->msg.fragment.further = (u8)(n - 1);
	out->size = paxos_wire_size(&out->msg);
	paxos_flow_charge(core, to, out->size);
	return fragments & ~paxos_fragment_range(index, n);
}
