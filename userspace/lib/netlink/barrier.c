// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Barriers. When a barrier is reached, this node's log contains every value that any node reported
 * as decided before the barrier began.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "nl.h"

void barrier_decode(const struct nlmsghdr *nlh, struct paxosnl_barrier *barrier)
{
	const struct nlattr *tb[PAXOS_A_BARRIER_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_BARRIER_MAX);
	barrier->group = nl_string(tb[PAXOS_A_BARRIER_GROUP_NAME]);
	barrier->cookie = nl_u64(tb[PAXOS_A_BARRIER_COOKIE]);
	barrier->instance = nl_u64(tb[PAXOS_A_BARRIER_INSTANCE]);
}

static int barrier_talk(struct paxosnl *nl, uint8_t command, const char *group,
			uint64_t cookie)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_BARRIER_GROUP_NAME, group);
	mnl_attr_put_u64(nlh, PAXOS_A_BARRIER_COOKIE, cookie);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_barrier_begin(struct paxosnl *nl, const char *group,
			  uint64_t cookie)
{
	return barrier_talk(nl, PAXOS_CMD_BARRIER, group, cookie);
}

int paxosnl_barrier_del(struct paxosnl *nl, const char *group, uint64_t cookie)
{
	return barrier_talk(nl, PAXOS_CMD_BARRIER_DEL, group, cookie);
}

/*
 * Look for the barrier's event among the events that the handle has queued. If the event is there,
 * remove it, set *@instance and return true. All other events stay in the queue.
 */
static bool barrier_take(struct paxosnl *nl, uint64_t cookie,
			 uint64_t *instance)
{
	struct nl_event **link = &nl->events, *event;
	struct paxosnl_barrier barrier;
	bool found = false;

	while ((event = *link)) {
		const struct nlmsghdr *nlh = (const void *)event->message;
		const struct genlmsghdr *genl = mnl_nlmsg_get_payload(nlh);

		if (!found && genl->cmd == PAXOS_CMD_BARRIER_NTF) {
			barrier_decode(nlh, &barrier);
			found = barrier.cookie == cookie;
			if (found) {
				*instance = barrier.instance;
				*link = event->next;
				free(event);
				continue;
			}
		}
		link = &event->next;
	}
	nl->events_end = link;
	return found;
}

/*
 * Wait for the barrier. Return 0 if it was reached. Return -ENOBUFS if its event may have been
 * lost.
 */
static int barrier_wait(struct paxosnl *nl, uint64_t cookie, uint64_t deadline,
			uint64_t *instance)
{
	uint64_t now;
	int length;

	while (!barrier_take(nl, cookie, instance)) {
		if (nl->overrun)
			return -ENOBUFS;
		now = nl_now() / 1000;
		length = nl_receive(nl, now >= deadline ? 0 :
				    deadline - now > 1000 ? 1000 :
				    (int)(deadline - now));
		if (length < 0)
			return length;
		if (length)
			nl_events_keep(nl, length);
		else if (now >= deadline)
			return nl_error(nl, -ETIME,
					"no leader confirmed the barrier in time");
	}
	return 0;
}

int paxosnl_barrier(struct paxosnl *nl, const char *group, uint32_t timeout,
		    uint64_t *instance)
{
	uint64_t deadline = nl_now() / 1000 + timeout, cookie;
	bool overrun = nl->overrun;
	int rc;

	do {
		if (getrandom(&cookie, sizeof(cookie), 0) != sizeof(cookie))
			return nl_error(nl, -errno, NULL);
		nl->overrun = false;
		rc = paxosnl_barrier_begin(nl, group, cookie);
		if (rc) {
			overrun |= nl->overrun;
			break;
		}
		rc = barrier_wait(nl, cookie, deadline, instance);
		/*
		 * Events may have been lost during the wait, including events that the caller
		 * needs. Remember the loss, so that the caller's next paxosnl_event_read() reports
		 * it.
		 */
		overrun |= nl->overrun || rc == -ENOBUFS;
		if (rc) {
			char error[sizeof(nl->error)];

			/*
			 * Save the error text, because paxosnl_barrier_del() may also fail and
			 * would then overwrite the text.
			 */
			memcpy(error, nl->error, sizeof(error));
			paxosnl_barrier_del(nl, group, cookie);
			nl_error(nl, rc, error);
		}
	} while (rc == -ENOBUFS && nl_now() / 1000 < deadline);
	nl->overrun = overrun;
	return rc;
}
