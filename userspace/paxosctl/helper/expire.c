// SPDX-License-Identifier: GPL-2.0
/* The helper on the leader's node ends idle sessions. */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <sodium.h>

#include "helper.h"

static int helper_ignore(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

/* Submit an expire entry. A busy node often has no room for another value, so retry for a while. */
static int helper_submit(struct helper *h, uint64_t horizon, const void *names, size_t length)
{
	const uint64_t end = now_ms() + ROUND;
	uint64_t client;
	int rc;

	randombytes_buf(&client, sizeof(client));
	for (;;) {
		rc = paxosnl_submit_expire(h->st.nl, h->st.name, client | 1, horizon, names,
					   length);
		if ((rc != -EAGAIN && rc != -ENOSPC) || now_ms() >= end)
			return rc;
		if (!store_init(&h->st, h->st.nl, h->st.name))
			helper_trim(h, false);
		poll(NULL, 0, 1);
	}
}

/* Submit expire entries for all sessions that were last used before the horizon. P28 */
static int helper_end_sessions(struct helper *h, uint64_t horizon)
{
	static struct session_name names[PAXOS_VALUE_MAX / sizeof(struct session_name)];
	struct paxosnl_sessions *table;
	struct paxosnl_session s;
	size_t cursor = 0, n = 0;
	int rc = reader_sessions(&h->st, 0, &table);
	bool more = true;

	while (!rc && more) {
		more = sessions_each(table, &cursor, &s);
		if (more && session_is_idle(&s, horizon))
			names[n++] = (struct session_name){ htobe64(s.client), htobe64(s.applied) };
		if (n == ARRAY_SIZE(names) || (n && !more)) {
			rc = helper_submit(h, horizon, names, n * sizeof(*names));
			n = 0;
		}
	}
	paxosnl_sessions_close(table);
	return rc;
}

/*
 * End idle sessions. This is done every @h->idle ms. Each time, the helper notes the decided
 * prefix in @h->mark. The horizon is the previous value of @h->mark, rounded down. So a session
 * that was last used before the horizon has been idle for at least @h->idle ms.
 *
 * Only the helper on the leader's node ends sessions. But every helper updates @h->mark, because
 * its node may become the leader. If an expire entry is lost, a later call submits another one.
 */
void helper_expire(struct helper *h)
{
	const uint64_t horizon = session_floor(h->mark);

	if (h->mark_at && now_ms() - h->mark_at < h->idle)
		return;
	h->mark = h->st.group.prefix;
	h->mark_at = now_ms();
	/* Discard the kernel's notifications about earlier expire entries. */
	paxosnl_event_read(h->st.nl, 0, helper_ignore, NULL);
	if (horizon && horizon <= h->mark && leader_of(h->ctl, h->st.name) == h->st.group.node &&
	    helper_end_sessions(h, horizon))
		helper_complain(h, TROUBLE_SESSIONS, "end the idle sessions");
	else
		helper_mended(h, TROUBLE_SESSIONS);
}
