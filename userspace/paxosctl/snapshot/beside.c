// SPDX-License-Identifier: GPL-2.0
/* While the helper waits for a member or for the disk in a fetch, a child trims in its place. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define LOOK_BESIDE	20	/* ms between two checks of a log that is not crowded */

/* It ends between two steps, because a member reports a question that breaks off. */
static void beside_run(struct helper *h, int end)
{
	const uint32_t patience = h->st.nl->lock_patience;
	struct pollfd p = { end, POLLIN };
	uint64_t round_at = 0;
	bool round;

	/* Most requests are answered sooner. */
	if (poll(&p, 1, LOOK_BUSY) || paxosnl_open(&h->ctl->nl))
		return;
	h->st.nl = h->ctl->nl;
	h->st.nl->lock_patience = patience;
	do {
		watch_keep(h->st.nl, h->st.name);
		if (store_update(&h->st))
			return;
		helper_note_prefix(h, h->st.group.prefix);
		round = now_ms() >= round_at;
		round_at = round ? now_ms() + ROUND : round_at;
		helper_trim(h, round);
	} while (!poll(&p, 1, helper_is_crowded(h) ? LOOK_BUSY : LOOK_BESIDE));
}

/* If there can be no child, the trims wait. */
struct beside beside_begin(struct helper *h)
{
	const pid_t parent = getpid();
	struct beside b = { .pid = 0 };
	int ends[2];

	if (h->st.group.trim_policy != PAXOS_TRIM_AUTO || h->st.group.needs_snapshot ||
	    pipe2(ends, O_CLOEXEC))
		return b;
	b = (struct beside){ fork(), ends[1] };
	if (!b.pid) {
		close(ends[1]);
		if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent)
			beside_run(h, ends[0]);
		_exit(EXIT_DONE);
	}
	close(ends[0]);
	if (b.pid < 0)
		close(ends[1]);
	return b;
}

void beside_end(struct helper *h, const struct beside *b)
{
	if (b->pid <= 0)
		return;
	close(b->end);
	TEMP_FAILURE_RETRY(waitpid(b->pid, NULL, 0));
	/* The child may have reported an error. */
	h->troubles |= 1u << TROUBLE_TRIM;
}
