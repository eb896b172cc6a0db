// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The fate of a value: the snapshot and the log of this node show whether the value is applied. A
 * value that is not applied yet may still be applied later. This becomes impossible only when an
 * entry closes the value's session (P28).
 */
#include <errno.h>

#include "fate.h"
#include "netlink/nl.h"

/*
 * After this many microseconds, fate_step() again submits the entry that closes the session. The
 * kernel retransmits the entry by itself, but the kernel may give up.
 */
#define CLOSE_AGAIN	1000000

static int fate_entry_cb(const struct paxosnl_entry *entry,
			 const struct paxosnl_delivery *delivery, void *data)
{
	struct fate *fate = data;

	if (delivery->verdict >= PAXOSNL_SKIP_CLOSE || entry->sequence != fate->sequence)
		return 0;
	if (delivery->verdict != PAXOSNL_DELIVER && !fate->skipped) {
		fate->skipped = entry->instance;
		fate->verdict = delivery->verdict;
	}
	/* Stop reading if the value is applied, because later entries cannot change that. */
	return delivery->verdict == PAXOSNL_DELIVER;
}

static int fate_close(struct paxosnl *nl, const char *group, struct fate *fate)
{
	struct paxos_channel_enter e = {
		.client = fate->session.client, .sequence = fate->sequence,
		.n_values = 1, .kind = PAXOS_KIND_CLOSE,
	};
	int rc;

	if (nl_has_socket(nl))
		return paxosnl_submit_close(nl, group, e.client, e.sequence, NULL);
	rc = fate->channel ? 0 : paxosnl_channel_open(nl, group, &fate->channel);
	if (rc)
		return rc;
	rc = paxosnl_channel_enter(fate->channel, &e);
	return rc ? channel_refused(nl, fate->channel, rc) : 0;
}

/*
 * Look for the value in the log entries that earlier calls have not read. If the fate is still
 * unknown and @close is set, submit an entry that closes the value's session. Does not wait.
 * Returns 0 or a negative errno.
 */
int fate_step(struct paxosnl *nl, const char *group, struct fate *fate, bool close)
{
	struct paxosnl_session *s = &fate->session;
	int rc = paxosnl_session_read(nl, group, s, fate->sequence, fate_entry_cb, fate);

	fate->forgotten = rc == -ESTALE;
	fate->applied = s->applied >= fate->sequence;
	fate->instance = s->applied == fate->sequence ? s->instance : 0;
	if (fate_is_known(fate))
		return 0;
	if (rc || !close || nl_now() < fate->close_at)
		return rc;
	rc = fate_close(nl, group, fate);
	if (!rc)
		fate->close_at = nl_now() + CLOSE_AGAIN;
	return rc == -EEXIST || rc == -EAGAIN || rc == -ENOMEM ? 0 : rc;
}
