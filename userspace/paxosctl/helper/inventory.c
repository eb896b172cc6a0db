// SPDX-License-Identifier: GPL-2.0
/* The list of the node's segments. Other programs change them too, so it follows the directory. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "helper.h"

/* An inode's number is used again after a deletion, so only a list that has grown is reliable. */
static bool list_extends(const struct segment_list *list, const struct segment_list *old)
{
	size_t found = 0;

	for (size_t i = 0; i < list->count && found < old->count; i++)
		found += list->items[i].inode == old->items[found].inode &&
			 list->items[i].last == old->items[found].last;
	return found == old->count;
}

/* Returns 1 if the list may have changed, 0 if not, or a negative errno. */
static int inventory_read(struct inventory *inv, struct store *st)
{
	struct segments all __attribute__((cleanup(segments_close)));
	struct segment_list list = { .items = NULL };
	int rc = segments_open(&all, st) ? : segments_relist(&all, &inv->list, &list);
	const uint64_t lineage = lineage_of(&all.log, UINT64_MAX);
	const bool extends = lineage == inv->lineage && list_extends(&list, &inv->list);

	if (!rc && !extends && inv->list.count) {
		segment_list_free(&list);
		rc = segments_list(&all, &list);
	}
	if (all.found_damage)
		fail("a segment in %s is damaged: the disk is probably failing", st->dir);
	if (rc || (extends && list.count == inv->list.count)) {
		segment_list_free(&list);
		return rc;
	}
	segment_list_free(&inv->list);
	inv->list = list;
	inv->lineage = lineage;
	inv->bytes = 0;
	for (size_t i = 0; i < list.count; i++)
		inv->bytes += list.items[i].bytes;
	return 1;
}

/* Bring @h->inventory up to date. Returns true if it may have changed. */
bool helper_take_inventory(struct helper *h)
{
	struct inventory *inv = &h->inventory;
	char path[PATH_MAX];
	struct stat dir;
	bool is_same;
	int rc;

	/* The first program that writes a segment makes the lock. */
	if ((!inv->list.count && access(store_path(&h->st, SEGMENT_LOCK, path), F_OK)) ||
	    stat(h->st.dir, &dir))
		return false;
	is_same = !memcmp(&dir.st_mtim, &inv->changed, sizeof(inv->changed));
	if (is_same && inv->is_settled)
		return false;
	rc = inventory_read(inv, &h->st);
	if (rc < 0)
		helper_complain(h, TROUBLE_SEGMENTS, "list the segments");
	/* The clock of a file system is coarse, so a further change may get the same time. */
	inv->is_settled = is_same && rc >= 0;
	inv->changed = dir.st_mtim;
	inv->changes += rc > 0;
	return rc > 0;
}
