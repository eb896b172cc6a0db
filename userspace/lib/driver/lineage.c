// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The lineage of an instance stands for the group's origin and the last recovery before the
 * instance. Two logs that both have an instance, with the same lineage, are equal up to there.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "reader.h"

/* Get @instance, or if a recovery has lost it, the last instance before it that was kept. */
uint64_t lineage_kept(const struct paxos_channel_journal *j, uint64_t instance)
{
	int i;

	for (i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (instance > j->kept[i] && instance < j->recovery[i])
			return j->kept[i];
	return instance;
}

/* Returns 0 if the origin is not known. */
uint64_t lineage_at(const struct reader *r, uint64_t instance)
{
	const struct paxos_channel_journal *j = &r->lineage.log;
	uint64_t recovery = 0;
	int i;

	for (i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (j->recovery[i] && j->recovery[i] <= instance)
			recovery = j->recovery[i];
	return j->origin ? (j->origin ^ recovery) ? : 1 : 0;
}

/* Each recovery changes the identity, so ask once for each identity. */
int lineage_learn(struct reader *r)
{
	const uint8_t *identity = r->st.group.identity;
	struct lineage *l = &r->lineage;
	struct paxos_channel_journal j;
	struct paxosnl_group after;
	int rc;

	if ((!r->flushed.on && !l->given) ||
	    (l->log.call.size && !memcmp(l->identity, identity, sizeof(l->identity))))
		return 0;
	rc = watch_journal(r->st.nl, r->st.name, &j) ? : watch_group(r->st.nl, r->st.name, &after);
	if (rc)
		return rc;
	if (memcmp(after.identity, identity, sizeof(after.identity)))
		return nl_error(r->st.nl, -ENODATA, "the group has just got another identity");
	memcpy(l->identity, identity, sizeof(l->identity));
	l->log = j;
	return 0;
}

/*
 * Check the state of a service that resumes, if its hash is trimmed. One that runs may have got
 * entries which the journal lacked at a recovery. Returns @r->broken.
 */
int lineage_check(struct reader *r)
{
	const bool resumes = reader_is_ahead(r);
	const uint64_t at = resumes ? r->service.instance : reader_instance(r);
	const uint64_t kept = lineage_kept(&r->lineage.log, at);

	if (resumes && (at >= r->st.group.trim || !lineage_is_known(r)))
		return 0;
	if (resumes && r->lineage.given != lineage_at(r, at))
		r->broken = nl_errorf(r->st.nl, -ESTALE, "the state of instance %" PRIu64
				      " comes from another log: its lineage differs", at);
	else if (kept < at)
		r->broken = nl_errorf(r->st.nl, -ESTALE, READER_LOST, at, kept);
	return r->broken;
}
