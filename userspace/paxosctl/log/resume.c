// SPDX-License-Identifier: GPL-2.0
/*
 * Find out how many lines the earlier runs of "log append" have left in the log. The state file
 * names the last session. Once that is closed, the log or the snapshot has its last sequence.
 *
 * A recovery may lose lines that were acknowledged, and its first leader may decide lines that were
 * not. So after a recovery, the file is trusted only as far as the recovery has kept its instances.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "append.h"
#include "netlink/watch.h"

/**
 * struct doubt - the lines that the log may or may not have
 * @first: the first, 0 = none
 * @last: the last
 * @why: the reason
 */
struct doubt {
	uint64_t first;
	uint64_t last;
	const char *why;
};

/* Close the last session, and count its lines. */
static int resume_settle(struct bulk *b, struct doubt *doubt)
{
	const struct submit_order *order = &b->order;
	struct bulk_record *r = &b->record;
	struct fate fate = { .session = r->session, .sequence = r->session.applied + 1 };
	int rc;

	for (;;) {
		rc = outcome_find(b->ctl, order->group, &fate, true, order->timeout);
		if (rc || !fate.applied)
			break;
		/* Later lines may be applied, too. Ask for the line after the last of them. */
		paxosnl_session_read(b->ctl->nl, order->group, &fate.session, fate.sequence, NULL,
				     NULL);
		fate.sequence = fate.session.applied + 1;
	}
	r->applied += fate.session.applied - r->session.applied;
	r->session = fate.session;
	r->session.client = 0;
	if (fate.forgotten) {
		*doubt = (struct doubt){
			r->applied + 1, MAX(r->read, r->applied + 1),
			"the log is trimmed and has forgotten their session",
		};
	} else if (rc || !fate.session.closed) {
		fail("it is not known whether the last run has appended the lines %" PRIu64 " to %"
		     PRIu64 "; try again when \"paxosctl group health %s\" succeeds",
		     r->applied + 1, MAX(r->read, r->applied + 1), order->group);
		return EXIT_UNKNOWN;
	}
	return EXIT_DONE;
}

static int resume_refuse(const struct bulk *b)
{
	return fail("nothing is appended, because \"%s\" belongs to another topic, group or user: repeat the earlier command, or name another state file",
		    b->file.path);
}

static int resume_recovered(struct bulk *b, const struct lineage *now, struct doubt *doubt)
{
	struct bulk_record *r = &b->record;
	const uint64_t acknowledged = r->applied, last = r->session.instance;
	const char *group = b->order.group;
	bool kept;
	int rc;

	if (!lineage_is_related(&r->log, now)) {
		if (r->log.group)
			return resume_refuse(b);
		/* Release 0.2 wrote the file, perhaps between two recoveries. */
		r->since = UINT64_MAX;
		kept = false;
	} else {
		kept = last && lineage_keeps(b->ctl, group, &r->log, now, last);
	}
	/* The instance that the session has read may be lost. */
	r->session.read = last;
	if (!kept && (last || r->session.client)) {
		r->session = (struct paxosnl_session){
			.client = r->client,
			.applied = r->session.applied - (r->applied - r->first),
		};
		r->applied = r->first;
	}
	rc = r->session.client ? resume_settle(b, doubt) : EXIT_DONE;
	if (rc || kept)
		return rc;
	/* The lines before the session are kept if one of its own has its old instance. */
	kept = r->since != UINT64_MAX && r->session.instance && r->session.instance <= last;
	if (!kept && !lineage_keeps(b->ctl, group, &r->log, now, r->since))
		*doubt = (struct doubt){
			1, doubt->first || r->applied != r->first ? r->read : MAX(r->first, 1),
			"a recovery or restore may have lost some of them",
		};
	if (!doubt->first && r->applied < acknowledged)
		fail("warning: a recovery or restore has lost the lines %" PRIu64 " to %" PRIu64
		     ", so they are appended again", r->applied + 1, acknowledged);
	return EXIT_DONE;
}

/* The group's identity is not that of the state file. Sets @now once the node is up to date. */
static int resume_elsewhere(struct bulk *b, struct lineage *now, struct doubt *doubt)
{
	const struct submit_order *order = &b->order;
	uint64_t latest;

	if (!log_was_recovered(b->ctl, order->group))
		return resume_refuse(b);
	if (watch_sync(b->ctl->nl, order->group, order->timeout, &latest)) {
		fail("it is not known whether a recovery has kept the lines 1 to %" PRIu64
		     "; try again when \"paxosctl group health %s\" succeeds", b->record.read,
		     order->group);
		return EXIT_UNKNOWN;
	}
	return lineage_get(b->ctl, order, now) ? : resume_recovered(b, now, doubt);
}

/* Only the user can settle a doubt, with the keyword "from". */
static int resume_ask(const struct bulk *b, const struct doubt *doubt)
{
	if (b->from >= doubt->first)
		return EXIT_DONE;
	fail("the lines %" PRIu64 " to %" PRIu64 " are in doubt, because %s: find the first of them that your readers lack, and repeat the command once with \"from LINE\"",
	     doubt->first, doubt->last, doubt->why);
	return EXIT_UNKNOWN;
}

/* Bring the record up to date with the log. Returns an exit code. */
int bulk_resume(struct bulk *b)
{
	struct bulk_record *r = &b->record;
	const bool is_new = !r->applied && !r->session.client, open = r->session.client;
	struct doubt doubt = { .first = is_new && b->from };
	struct paxosnl_group g;
	struct lineage now;
	int rc = lineage_get(b->ctl, &b->order, &now);

	if (!rc && !is_new && r->log.target != now.target)
		rc = resume_elsewhere(b, &now, &doubt);
	else if (!rc && open)
		rc = resume_settle(b, &doubt);
	rc = rc ? : resume_ask(b, &doubt);
	if (rc)
		return rc;
	if (watch_group(b->ctl->nl, b->order.group, &g))
		return fail_kernel(b->ctl->nl, "cannot append to \"%s\"", b->order.group);
	r->log = now;
	if (r->since == UINT64_MAX)
		r->since = g.prefix;
	/* Not saved yet, because the input may show that the user is wrong. */
	if (doubt.first) {
		bulk_set_applied(b, b->from - 1, g.prefix);
		if (is_new)
			r->read = 0;
		return EXIT_DONE;
	}
	return open ? bulk_write(b, true) : EXIT_DONE;
}
