// SPDX-License-Identifier: GPL-2.0
/*
 * Entries that are longer than a value of the log. Their pieces are part of the state, and only the
 * log decides when unfinished ones are dropped (E13). Most are complete before the next commit, and
 * never reach the file.
 */
#include <stdlib.h>

#include "store.h"

#define UNFINISHED_MAX	16
#define AGE_MAX		100000	/* instances from one piece to the next */
#define ENTRY_MAX	(MESSAGE_MAX + KIB)
#define RECORD_HEAD	12

struct pieces {
	LIST_ENTRY(pieces) link;
	uint64_t id;
	bool dirty;
	/* The instance of the last piece, the total size, and the bytes so far. */
	struct buffer record;
};

static uint64_t last_instance(const struct pieces *p)
{
	return number_get(p->record.data, 8);
}

static struct pieces *pieces_new(struct store *s, uint64_t id)
{
	struct pieces *p = allocate(sizeof(*p));

	p->id = id;
	LIST_INSERT_HEAD(&s->pieces, p, link);
	return p;
}

static void pieces_forget(struct pieces *p)
{
	LIST_REMOVE(p, link);
	buffer_free(&p->record);
	free(p);
}

static void pieces_drop(struct store *s, struct pieces *p)
{
	disk_delete(s->disk, label_of(LABEL_PIECES, p->id, 0));
	pieces_forget(p);
}

void pieces_free(struct store *s)
{
	while (!LIST_EMPTY(&s->pieces))
		pieces_forget(LIST_FIRST(&s->pieces));
}

bool pieces_restore(struct store *s, const struct label *label, struct bytes encoded)
{
	if (encoded.length < RECORD_HEAD || label_minor(label))
		return false;
	buffer_add(&pieces_new(s, label_major(label))->record, encoded.data, encoded.length);
	return true;
}

void pieces_commit(struct store *s)
{
	struct pieces *p;

	for (p = LIST_FIRST(&s->pieces); p; p = LIST_NEXT(p, link)) {
		if (p->dirty)
			disk_put(s->disk, label_of(LABEL_PIECES, p->id, 0),
				 buffer_bytes(&p->record));
		p->dirty = false;
	}
}

void pieces_age(struct store *s)
{
	struct pieces *p, *next;

	for (p = LIST_FIRST(&s->pieces); p; p = next) {
		next = LIST_NEXT(p, link);
		if (s->instance - last_instance(p) > AGE_MAX)
			pieces_drop(s, p);
	}
}

static struct pieces *pieces_begin(struct store *s, uint64_t id, uint64_t total)
{
	struct pieces *p, *oldest = NULL;
	size_t count = 0;

	for (p = LIST_FIRST(&s->pieces); p; p = LIST_NEXT(p, link), count++)
		if (!oldest || last_instance(p) < last_instance(oldest))
			oldest = p;
	if (count >= UNFINISHED_MAX)
		pieces_drop(s, oldest);
	p = pieces_new(s, id);
	number_put((uint8_t *)buffer_extend(&p->record, RECORD_HEAD) + 8, total, 4);
	return p;
}

/* A sender repeats a piece whose outcome it does not know, so a misplaced one changes nothing. */
enum error pieces_add(struct store *s, struct bytes piece, struct buffer *whole)
{
	uint64_t id, offset, total;
	struct pieces *p;

	if (piece.length <= PIECE_HEAD)
		return ERR_MALFORMED;
	id = number_get(piece.data, 8);
	offset = number_get(piece.data + 8, 4);
	total = number_get(piece.data + 12, 4);
	if (total > ENTRY_MAX || offset + piece.length - PIECE_HEAD > total)
		return ERR_MALFORMED;
	for (p = LIST_FIRST(&s->pieces); p && p->id != id;)
		p = LIST_NEXT(p, link);
	if (!p && !offset)
		p = pieces_begin(s, id, total);
	if (!p || offset != p->record.length - RECORD_HEAD ||
	    total != number_get(p->record.data + 8, 4))
		return ERR_BUSY;
	number_put(p->record.data, s->instance, 8);
	buffer_add(&p->record, piece.data + PIECE_HEAD, piece.length - PIECE_HEAD);
	p->dirty = true;
	if (p->record.length - RECORD_HEAD < total)
		return ERR_NONE;
	*whole = p->record;
	buffer_consume(whole, RECORD_HEAD);
	p->record = (struct buffer){ NULL };
	pieces_drop(s, p);
	return ERR_NONE;
}
