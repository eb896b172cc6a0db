// SPDX-License-Identifier: GPL-2.0
/*
 * The trial write before the removal of a voter. A probe only reads, and some disks refuse only
 * writes. The entry closes a session that has never begun, so the programs of each release skip it.
 */
#include <errno.h>
#include <sodium.h>

#include "trial.h"

#define ASK_MS	100	/* between two requests for the HELLOs that tell what is saved */

static int trial_decided(const struct paxosnl_event *event, void *trial)
{
	struct trial *t = trial;

	if (event->type == PAXOS_CMD_SUBMITTED_NTF && event->submitted.count) {
		t->instance = event->submitted.runs[0].instance;
		t->submitted = false;
	}
	return 0;
}

/* Returns an exit code. The caller tries again after a passing refusal. */
static int trial_submit(struct trial *t)
{
	uint64_t client;
	int error;

	randombytes_buf(&client, sizeof(client));
	error = paxosnl_submit_close(t->nl, t->name, client | 1, 1, NULL);
	t->submitted = !error;
	t->no_room = error == -ENOSPC;
	if (!error || t->no_room || error == -EAGAIN || error == -EBUSY || error == -ENOTCONN)
		return EXIT_DONE;
	return fail_kernel(t->nl, "cannot change \"%s\"", t->name);
}

/* Submit the entry if that is due, and pause. Returns an exit code. */
static int trial_step(struct trial *t, bool led)
{
	int rc = t->nl ? 0 : paxosnl_open(&t->nl);

	if (rc)
		return fail_open(rc);
	if (t->instance)
		paxosnl_leader_ask(t->nl, t->name);
	else if (led && !t->submitted)
		rc = trial_submit(t);
	if (!rc)
		paxosnl_event_read(t->nl, ASK_MS, trial_decided, t);
	return rc;
}

/*
 * The full log may be that of the leader, or of this node. Without the service, only its size
 * tells, and a busy log is trimmed before it gets that far.
 */
static bool may_lack_room(const struct trial *t, const struct census *c)
{
	const bool is_nearly_full = c->group.log_used > c->group.log_size / 8 * 7;

	return !t->instance && (t->no_room || (c->facts.led && (c->facts.full || is_nearly_full)));
}

/* A filling log need not save the entry, but it gets the time to do so, or to fail. */
static bool awaits_entry(const struct census *c, uint32_t node, bool votes)
{
	struct margin_facts with_room = c->facts;

	with_room.full = 0;
	return margin_change_awaits(&c->facts, node, votes) ||
	       margin_change_awaits(&with_room, node, votes);
}

/*
 * Watch until enough voters have saved the entry, for at most MARGIN_WATCH_MS. Afterwards
 * margin_change_awaits() of @c tells who is missing. A change that does not depend on the entry
 * writes none. Returns an exit code.
 */
int trial_watch(struct trial *t, struct census *c, uint32_t node, bool votes)
{
	const uint64_t end = now_ms() + MARGIN_WATCH_MS;
	int rc;

	for (;;) {
		c->trial = t->instance ? : TRIAL_UNDECIDED;
		if (census_look(c))
			return fail_kernel(c->nl, "group \"%s\"", c->name);
		if (!awaits_entry(c, node, votes) || now_ms() >= end)
			break;
		rc = trial_step(t, c->facts.led);
		if (rc)
			return rc;
	}
	if (may_lack_room(t, c))
		c->facts.unsaved = 0;
	return EXIT_DONE;
}

/* The kernel drops an entry that it has not sent yet. */
void trial_end(struct trial *t)
{
	if (t->nl)
		paxosnl_close(t->nl);
}
