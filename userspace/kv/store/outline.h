/* SPDX-License-Identifier: GPL-2.0 */
/*
 * An outline is an answer with gaps in place of its long lists of records. It holds their revision,
 * and fills the gaps from the history as the client reads. So "apply" need not wait for a client,
 * and no answer is in memory as a whole.
 */
#ifndef KV_OUTLINE_H
#define KV_OUTLINE_H

#include "range.h"

struct outline {
	struct hold hold;
	uint64_t cluster;	/* this and @imported identify the history */
	int64_t imported;
	int64_t revision;	/* the latest that a gap shows */
	struct arena arena;	/* for the ranges of the gaps */
	struct buffer gaps;	/* each struct gap, in the order of the answer */
	struct buffer fields;	/* the rest of the answer */
	const ProtobufCMessageDescriptor *type;
	size_t length, visits;	/* of the answer, as far as it is measured */
	size_t gap;		/* the one that is being measured or written */
	struct selection selection;	/* of that gap */
	uint64_t selected_in;	/* its &store.serial, 0 = there is no selection */
	size_t record;		/* the next one of the selection */
	size_t offset;		/* the next byte of @fields */
	bool measured, written;
};

/* Both add records, or leave a gap if @a allows that. Neither checks the revision. */
void answer_range(struct store *s, const Kv__Range *r, struct answer *a);
/* The present values of @keys, before an operation changes them. */
void answer_previous(struct store *s, struct span keys, uint32_t field, struct answer *a);
/* Like answer_range(), with that check. */
enum error range_read(struct store *s, const Kv__Range *r, struct answer *a);

/* Takes the outline and the bytes of @a, which are a message of @type. */
struct outline *outline_take(struct answer *a, const ProtobufCMessageDescriptor *type);
void outline_free(struct outline *o);
/* Will the next step select many keys? */
bool outline_needs_memory(const struct outline *o);
/*
 * Measures, or else adds to @a, until step_is_over(), or until @a has @room bytes and one record.
 * @s may be a store that has replaced the first one.
 */
enum error outline_step(struct outline *o, struct store *s, struct answer *a, size_t visits,
			size_t room);

#endif /* KV_OUTLINE_H */
