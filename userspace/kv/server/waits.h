/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The candidates of the lock or election NAME are the keys that begin with "NAME/", and the one
 * with the lowest create_revision has the turn. That is the recipe of etcd's clients.
 */
#ifndef KV_WAITS_H
#define KV_WAITS_H

#include "server.h"
#include "store/scan.h"

/* Wakes a job at the next change of a key that begins with @name. All zero is no wait. */
struct wait {
	struct node node;
	struct job *job;	/* NULL = it does not wait */
	struct bytes name;	/* belongs to the job */
	int64_t quiet_until;	/* when it wakes: no such key has changed up to this revision */
};

/* A search for one of the candidates. */
struct search {
	struct scan scan;
	struct buffer span;	/* the bytes of both ends */
	struct buffer found;	/* the key of the best candidate so far; empty = none */
	int64_t created;	/* of that candidate */
	int64_t before;		/* find the last one created before this; 0 = find the first */
	int64_t next_change;	/* of any key of the span after the scan's revision, 0 = none */
};

void wait_begin(struct wait *w, struct job *job, struct bytes name);
void wait_end(struct wait *w);

/* Returns false if all searches take too much memory. It must be freed in both cases. */
bool search_init(struct search *s, struct bytes name);
void search_free(struct search *s);
struct span search_span(const struct search *s);
void search_begin(struct search *s, int64_t revision);
/* The search is over when its scan is done. */
enum error search_step(struct search *s, struct answer *part);

/* Like call_fail(), with the codes that etcd has in these services. */
void candidate_fail(struct call *call, enum error error);

#endif /* KV_WAITS_H */
