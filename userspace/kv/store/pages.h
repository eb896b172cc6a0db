/* SPDX-License-Identifier: GPL-2.0 */
/* Checks of a file's pages, for which the records do not matter. */
#ifndef KV_PAGES_H
#define KV_PAGES_H

#include "file.h"

#define META_PAGES	2
#define UNREADABLE	"a block is unreadable"

/* The pages of one commit. */
struct pages {
	MDB_txn *txn;
	size_t size;		/* of a page */
	size_t count;
	size_t used;		/* by the two trees */
	size_t roots;		/* the trees that are not empty */
	uint8_t *is_free;	/* for each page; the caller frees it */
};

/* The result of the last two functions below if they have seen no damage, but not all pages. */
extern const char * const pages_unread;

/* Each returns NULL, or says how the file is damaged. @count is 0 if it is not known. */
[[nodiscard]] const char *pages_read(struct pages *p, const struct disk *d, MDB_txn *txn,
				     size_t count);
/* Compares the used pages on the disk with those in the page cache. @record is any of the file. */
[[nodiscard]] const char *pages_compare(const struct pages *p, const void *record, scrub_pace pace,
					void *data);
/* In layout.c. @pace may be NULL. */
[[nodiscard]] const char *pages_check_layout(const struct pages *p, scrub_pace pace, void *data);

#endif /* KV_PAGES_H */
