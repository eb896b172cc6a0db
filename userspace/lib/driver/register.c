// SPDX-License-Identifier: LGPL-2.1-or-later
/* Blocking calls for the registry, for callers without a struct paxosnl_log. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "reader.h"
#include "writer.h"

#define REGISTER_LOOK	100	/* longest wait between two steps, in ms */

struct outcome {
	struct paxosnl *nl;
	uint64_t instance;
	int error;
};

/* Get the registry at the node's decided prefix. After an error it is empty. */
int registry_read(struct paxosnl *nl, const char *group, struct registry *registry)
{
	struct view view = { .sessions = NULL };
	uint64_t end = 0;
	int rc;

	do {
		rc = view_step(&view, nl, group);
		end = end ? : view.group.prefix;
	} while (rc > 0 && view.upto < end);
	*registry = rc < 0 ? (struct registry){ 0 } : *sessions_registry(view.sessions);
	paxosnl_sessions_close(view.sessions);
	return MIN(rc, 0);
}

static void register_done_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct outcome *o = data;

	o->instance = receipt->instance;
	if (receipt->status)
		o->error = nl_error(o->nl, -receipt->error, receipt->why);
}

/* Submit a request without a label, and wait at most @timeout ms for its @instance. */
int registry_submit(const struct store *st, enum registry_verb verb, uint32_t timeout,
		    uint64_t *instance)
{
	struct writer *w = malloc(sizeof(*w));
	struct outcome o = { st->nl };
	uint8_t bytes[CLAIM_ENTRY_MAX];
	uint64_t now, wake;

	if (!w)
		return nl_error(st->nl, -ENOMEM, NULL);
	writer_init(w, st->nl, st->name, timeout);
	if (writer_add(w, PAXOS_KIND_LOCK, NULL, bytes,
		       registry_encode(verb, st->group.node, NULL, bytes), register_done_cb, &o))
		o.error = nl_error(st->nl, -ENOMEM, NULL);
	while (w->count) {
		wake = writer_wake(w);
		now = nl_now();
		if (wake > now)
			poll(&(struct pollfd){ writer_fd(w), POLLIN }, 1,
			     (int)MIN((wake - now) / 1000 + 1, REGISTER_LOOK));
		writer_step(w);
	}
	writer_clear(w);
	free(w);
	*instance = o.instance;
	return o.error;
}
