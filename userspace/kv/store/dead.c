// SPDX-License-Identifier: GPL-2.0
/* See dead.h. */
#include <stdlib.h>

#include "dead.h"
#include "layers.h"

static int compare(const void *a, const void *b)
{
	return place_compare(*(const struct place *)a, *(const struct place *)b);
}

void places_sort(struct buffer *places)
{
	if (places->length)
		qsort(places->data, places_count(places), sizeof(struct place), compare);
}

bool places_reach(struct buffer *places, const struct label *label)
{
	for (; places->length; buffer_consume(places, sizeof(struct place))) {
		const struct label first = place_label(*places_of(places));
		const int order = label_compare(&first, label);

		if (order >= 0)
			return !order;
	}
	return false;
}

void dead_seal(struct dead *d, size_t length)
{
	if (d->taken && d->taken <= length)
		return;
	buffer_set(&d->pass, (struct bytes){ d->queue.data, length });
	d->taken = length;
	d->took_all = length == d->queue.length;
	d->is_sorted = false;
}

const struct place *dead_sorted(struct dead *d)
{
	if (!d->is_sorted)
		places_sort(&d->pass);
	d->is_sorted = true;
	return places_of(&d->pass);
}

size_t dead_settle(struct dead *d)
{
	const size_t taken = d->taken;

	buffer_consume(&d->pass, d->step * sizeof(struct place));
	d->step = 0;
	if (d->pass.length)
		return 0;
	buffer_consume(&d->queue, d->taken);
	buffer_shrink(&d->queue);
	d->taken = 0;
	return taken;
}

void dead_free(struct dead *d)
{
	buffer_free(&d->queue);
	buffer_free(&d->pass);
}
