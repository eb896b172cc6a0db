/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_BOLT_H
#define KV_BOLT_H

#include "util/base.h"

struct bolt {
	struct bytes file;
	size_t page_size;
	uint64_t root;		/* the page with the buckets */
};

/* These functions, and the callback, return NULL or the reason why the file is refused. */
typedef const char *(*bolt_cb)(struct bytes key, struct bytes value, void *data);

/* With @may_be_torn, one of the two heads suffices, as it does for bbolt after a power cut. */
[[nodiscard]] const char *bolt_open(struct bolt *b, struct bytes file, bool may_be_torn);
/* Calls @each for the records of a bucket, in the order of their keys. */
[[nodiscard]] const char *bolt_walk(const struct bolt *b, const char *bucket, bolt_cb each,
				    void *data);

bool bolt_has_magic(struct bytes file);

#endif /* KV_BOLT_H */
