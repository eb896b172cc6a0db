// SPDX-License-Identifier: LGPL-2.1-or-later
/* Checks that the state of a service comes from the node's log, see logic/descent.h. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "reader.h"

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
	if (resumes && r->lineage.given != lineage_of(&r->lineage.log, at))
		r->broken = nl_errorf(r->st.nl, -ESTALE, "the state of instance %" PRIu64
				      " comes from another log: its lineage differs", at);
	else if (kept < at)
		r->broken = nl_errorf(r->st.nl, -ESTALE, READER_LOST, at, kept);
	return r->broken;
}
