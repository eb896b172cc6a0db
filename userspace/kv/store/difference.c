// SPDX-License-Identifier: GPL-2.0
/* See difference.h. Documentation/spec/kv.rst has the format. */
#include "difference.h"

#define VERSION	1

bool difference_equal(const struct difference *a, const struct difference *b)
{
	return a->round == b->round && a->parties == b->parties && a->right == b->right &&
	       a->retired == b->retired && a->standing == b->standing;
}

void difference_encode(const struct difference *d, uint8_t bytes[DIFFERENCE_SIZE])
{
	number_put(bytes, d->round, 8);
	number_put(bytes + 8, d->parties, 8);
	number_put(bytes + 16, d->right, 8);
	number_put(bytes + 24, d->retired, 8);
	bytes[32] = (uint8_t)d->standing;
	bytes[33] = VERSION;
}

bool difference_decode(struct difference *d, const uint8_t bytes[DIFFERENCE_SIZE])
{
	if (bytes[33] != VERSION)
		return false;
	*d = (struct difference){
		number_get(bytes, 8), number_get(bytes + 8, 8), number_get(bytes + 16, 8),
		number_get(bytes + 24, 8), bytes[32],
	};
	return true;
}

bool difference_doubts(const struct difference *d, uint64_t self)
{
	return !(d->standing & IS_CONFIRMED) && (difference_is_open(d) || d->parties & self);
}

bool difference_holds(const struct difference *d, uint64_t self)
{
	return d->standing & IS_COPY && difference_doubts(d, self);
}

static void set_confirmed(struct difference *d, bool is_confirmed)
{
	d->standing = (d->standing & ~IS_CONFIRMED) | (is_confirmed ? IS_CONFIRMED : 0);
}

void difference_take_round(struct difference *d, uint64_t self, const struct comparison *t)
{
	struct difference next = *d;

	if (t->round < d->round || !(t->differs || d->parties))
		return;
	next.retired &= ~t->told;
	if (t->right) {
		next.parties = (d->parties | t->told) & ~(t->right & ~t->displaced);
		next.right = (d->right | t->right) & ~next.parties;
		set_confirmed(&next, t->right & self);
	} else if (t->differs) {
		next.parties |= t->told;
		next.right &= ~t->told;
		if (t->is_contested)
			set_confirmed(&next, false);
	}
	if (!difference_equal(d, &next))
		next.round = t->round;
	*d = next;
}

/* The others may end a difference without a copy that they have never seen. It stays in doubt. */
static void go_on_holding(struct difference *d, uint64_t self)
{
	if (difference_holds(d, self))
		return;
	d->parties |= self;
	d->right &= ~self;
	if (!(d->standing & IS_DISPLACED))
		d->standing |= HAS_YIELDED;
}

void difference_take_news(struct difference *d, uint64_t self, const struct difference *news)
{
	const bool was_held = difference_holds(d, self);
	const unsigned int standing = d->standing;

	*d = *news;
	d->standing = standing;
	if (!d->parties || (d->parties & self && !(standing & IS_DISPLACED)))
		set_confirmed(d, false);
	if (was_held)
		go_on_holding(d, self);
}

void difference_take_winner(struct difference *d, uint64_t instance, uint64_t winner, bool is_own)
{
	d->round = instance;
	d->parties = (d->parties | d->right) & ~winner;
	d->retired &= ~winner;
	d->right = winner;
	d->standing = HAS_WINNER | (is_own ? IS_CONFIRMED : HAS_YIELDED | (d->standing & IS_COPY));
}

void difference_catch_up(struct difference *d, uint64_t self, uint64_t members, uint64_t recovery)
{
	const bool was_held = difference_holds(d, self);

	d->parties &= members;
	d->retired &= members;
	d->right &= members;
	if (was_held)
		go_on_holding(d, self);
	/* The operator has chosen the host or the backup from which the group goes on. */
	if (recovery > d->round && d->standing & IS_COPY)
		d->standing = (d->standing & ~IS_DISPLACED) | HAS_YIELDED;
	if (!d->parties)
		*d = (struct difference){ d->round };
	else if (!difference_is_open(d) && !(d->parties & self))
		d->standing &= IS_CONFIRMED;
}

bool difference_has_side(const struct difference *d)
{
	return (d->standing & (IS_COPY | IS_CONFIRMED)) != IS_COPY;
}

bool difference_keeps(const struct difference *d, uint64_t self)
{
	return d->parties & self || d->standing & IS_DISPLACED || difference_doubts(d, self);
}

static void displace(struct difference *d, uint64_t self)
{
	d->standing = (d->standing & ~HAS_YIELDED) | IS_DISPLACED;
	d->parties |= self;
	d->right &= ~self;
}

void difference_note_replaced(struct difference *d, uint64_t self)
{
	const bool has_won = d->parties && d->right & self && d->standing & HAS_WINNER;

	if (has_won ? !(d->standing & IS_CONFIRMED) :
		      d->parties & self && !(d->standing & HAS_YIELDED))
		displace(d, self);
}

bool difference_take_copy(struct difference *d, uint64_t self, const struct difference *source,
			  uint64_t instance, bool has_store)
{
	const struct difference old = *d;
	const bool has_side = has_store && difference_has_side(&old);
	/* A naming ends each displacement, so this one has come after it. */
	const bool has_displaced_winner = old.standing & IS_DISPLACED && old.standing & HAS_WINNER;
	/* A snapshot of release 0.8 has no record, but no difference ends without a party. */
	const bool is_news = source->parties ? source->round >= old.round :
					       instance >= old.round && !(old.parties & self);
	bool is_confirmed;

	if (is_news)
		*d = *source;
	d->standing = IS_COPY | (old.standing & (IS_DISPLACED | HAS_YIELDED | HAS_WINNER));
	if (is_news)
		d->standing |= source->standing & (IS_CONFIRMED | HAS_WINNER);
	is_confirmed = d->standing & IS_CONFIRMED;
	if (d->standing & HAS_WINNER && (is_confirmed || !has_displaced_winner))
		d->standing = (d->standing & ~IS_DISPLACED) | HAS_YIELDED;
	if (!has_side)
		return false;
	if (old.parties & self && !(d->standing & HAS_YIELDED))
		displace(d, self);
	if (old.standing & IS_CONFIRMED && !is_confirmed && d->parties && !(d->parties & self))
		displace(d, self);
	difference_note_replaced(d, self);
	return old.parties & self || difference_keeps(d, self);
}
