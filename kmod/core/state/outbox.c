// SPDX-License-Identifier: GPL-2.0
/* The outbox collects the messages and notes of a step. The step's caller sends them. */

#include "outbox.h"

/**
 * paxos_outbox_message - append a message
 * @ob: the outbox
 * @type: enum paxos_wire_type
 * @to: receivers of the message, as a mask in which bit n - 1 stands for node n
 *
 * Return: the zeroed message, or NULL if @to is 0 or the outbox is full. If the outbox is full, the
 * message is lost, just as any datagram may be lost.
 */
struct paxos_out *paxos_outbox_message(struct paxos_outbox *ob, u8 type, u64 to)
{
	struct paxos_out *out;

	if (!to)
		return NULL;
	if (ob->n_out == ob->max_out) {
		ob->lost++;
		return NULL;
	}
	out = &ob->out[ob->n_out++];
	paxos_msg_clear(&out->msg, type);
	out->msg.entry = &ob->entry[ob->n_entries];
	out->to = to;
	out->size = 0;
	out->limit = (size_t)PAXOS_WIRE_MAX - ob->overhead;
	return out;
}

/**
 * paxos_outbox_entry - append an entry to the last message
 * @ob: the outbox
 * @msg: the message
 *
 * Return: the entry, zeroed, or NULL if there is no room.
 */
struct paxos_entry *paxos_outbox_entry(struct paxos_outbox *ob, struct paxos_msg *msg)
{
	struct paxos_entry *entry;

	if (ob->n_entries == ob->max_entries || msg->n_entries == PAXOS_ENTRIES_MAX) {
		ob->lost++;
		return NULL;
	}
	if (PAXOS_VIOLATED(&msg->entry[msg->n_entries] != &ob->entry[ob->n_entries]))
		return NULL;
	entry = &ob->entry[ob->n_entries++];
	msg->n_entries++;
	memset(entry, 0, sizeof(*entry));
	return entry;
}

/**
 * paxos_outbox_append - append a value to the last message if there is room
 * @ob: the outbox
 * @out: the last message of the outbox; it must have no entries from paxos_outbox_entry(), because
 *	that function does not update @out->size
 * @instance: instance of the value, 0 in a SUBMIT
 * @ballot: ballot of the value, 0 = none
 * @value: the value; if it is short, the message carries the value's bytes and takes a reference to
 *	the value
 * @chosen: true if the value is known to be chosen
 *
 * Return: false if the datagram or the outbox has no room.
 */
bool paxos_outbox_append(struct paxos_outbox *ob, struct paxos_out *out, u64 instance,
			 u64 ballot, struct paxos_value *value, bool chosen)
{
	return paxos_outbox_put(ob, out, instance, ballot, value, chosen);
}

/**
 * paxos_outbox_part - append as many bytes of a long value as the last message has room for
 * @ob: the outbox
 * @out: the last message, an ACCEPT, SUBMIT or VALUES; the rules of paxos_outbox_append() apply
 * @instance: instance of the value
 * @ballot: ballot of the value, 0 = none
 * @value: the value; the message takes a reference
 * @offset: offset of the first byte, a multiple of eight
 * @chosen: true if the value is known to be chosen
 *
 * Return: the number of bytes, 0 = there is no room.
 */
u32 paxos_outbox_part(struct paxos_outbox *ob, struct paxos_out *out, u64 instance, u64 ballot,
		      struct paxos_value *value, u32 offset, bool chosen)
{
	struct paxos_entry *entry = &ob->entry[ob->n_entries];

	if (paxos_outbox_size_with(out, instance, ballot, &value->id) >= out->limit ||
	    !paxos_outbox_put(ob, out, instance, ballot, value, chosen))
		return 0;
	entry->offset = (u16)offset;
	entry->part = (u16)min_t(size_t, value->length - offset, out->limit - out->size);
	entry->value = paxos_value_get(value);
	out->size += paxos_wire_padded(entry->part);
	return entry->part;
}

/**
 * paxos_outbox_encode - write a message into a buffer
 * @out: the message
 * @buf: the buffer
 * @size: size of the buffer in bytes
 * @header: header of the sender; the type is taken from the message
 *
 * Context: any; the message has references to its values, so this needs no lock.
 * Return: length in bytes, or 0 if the message does not fit into @size bytes or into a datagram.
 */
size_t paxos_outbox_encode(const struct paxos_out *out, u8 *buf, size_t size,
			   const struct paxos_header *header)
{
	if (!out->size || PAXOS_VIOLATED(out->size > size))
		return paxos_wire_encode(buf, size, header, &out->msg);
	paxos_wire_write(buf, out->size, header, &out->msg);
	return out->size;
}

/**
 * paxos_outbox_note - append a note
 * @ob: the outbox
 * @type: enum paxos_note_type
 *
 * Return: the note, zeroed, or NULL if there is no room. A program that misses the note asks again
 * after its timeout.
 */
struct paxos_note *paxos_outbox_note(struct paxos_outbox *ob, u8 type)
{
	struct paxos_note *note;

	if (ob->n_notes == PAXOS_OUTBOX_NOTES) {
		ob->lost++;
		return NULL;
	}
	note = &ob->note[ob->n_notes++];
	memset(note, 0, sizeof(*note));
	note->type = type;
	return note;
}

/**
 * paxos_outbox_note_entries - copy a message's entries and attach the copies to a note
 * @ob: the outbox
 * @note: the last note
 * @msg: the message; the bytes of its values are not copied
 *
 * Return: false if there is no room. In that case the note is removed from the outbox.
 */
bool paxos_outbox_note_entries(struct paxos_outbox *ob, struct paxos_note *note,
			       const struct paxos_msg *msg)
{
	struct paxos_entry *entry = &ob->entry[ob->n_entries];
	u16 i;

	if (msg->n_entries > ob->max_entries - ob->n_entries) {
		ob->n_notes--;
		ob->lost++;
		return false;
	}
	for (i = 0; i < msg->n_entries; i++) {
		entry[i] = msg->entry[i];
		entry[i].bytes = NULL;
		entry[i].value = NULL;
	}
	note->entry = entry;
	note->n_entries = msg->n_entries;
	ob->n_entries = (u16)(ob->n_entries + msg->n_entries);
	return true;
}

/**
 * paxos_outbox_release - release an outbox's values after its messages and notes were sent
 * @ob: the outbox, which is empty afterwards; the caller must already have taken the barriers and
 *	the finished submissions out of it
 *
 * Context: any, with or without the group's lock; the group's pool must still exist.
 */
void paxos_outbox_release(struct paxos_outbox *ob)
{
	u16 i;

	PAXOS_VIOLATED(ob->barriers);
	for (i = 0; i < ob->n_entries; i++)
		paxos_value_put(ob->entry[i].value);
	paxos_outbox_init(ob);
}
