// SPDX-License-Identifier: GPL-2.0
/* The reports of the helper, and its view of the node and the members. */
#include <sys/param.h>

#include "helper.h"

/* Report the last error, and let later ones be printed. */
void helper_trouble(struct helper *h, enum trouble kind)
{
	h->troubles |= 1u << kind;
	report_trouble(h->st.name, kind, fail_last());
	fail_quietly(false);
}

void helper_mended(struct helper *h, enum trouble kind)
{
	if (h->troubles >> kind & 1)
		report_mended(h->st.name, kind);
	h->troubles &= ~(1u << kind);
}

/* Print the last error of the handle. The helper goes on, and tries again later. */
void helper_complain(struct helper *h, enum trouble kind, const char *what)
{
	const bool repeated = h->said == what && now_ms() - h->said_at < 60000;

	if (!repeated) {
		h->said = what;
		h->said_at = now_ms();
	}
	fail_quietly(repeated);
	fail_kernel(h->st.nl, "cannot %s of \"%s\"", what, h->st.name);
	helper_trouble(h, kind);
}

struct print *helper_event(struct helper *h, const char *event, uint64_t instance)
{
	struct print *p = &h->ctl->print;

	event_begin(h->ctl, event);
	print_string(p, "group", NULL, h->st.name);
	print_number(p, "instance", "instance", instance);
	return p;
}

/*
 * Ignore write errors. The helper must go on even if the disk is full, or if the program that reads
 * its output has ended.
 */
void helper_event_end(struct helper *h)
{
	print_end(&h->ctl->print);
	ctl_unwritten(h->ctl);
}

void helper_note_prefix(struct helper *h, uint64_t prefix)
{
	if (prefix > h->highest && h->highest)
		h->rose_at = now_ms();
	h->highest = MAX(h->highest, prefix);
}

static int helper_member_cb(const struct paxosnl_member *member, void *data)
{
	struct members *m = data;

	if (member_is_silent(member) || member->stranger)
		return 0;
	helper_note_prefix(m->h, member->prefix);
	m->lowest = MIN(m->lowest, member->prefix);
	if (member->prefix > m->h->st.group.prefix)
		m->trim = MIN(m->trim, member->trim);
	/* Prefer a source that does not lead, because the leader has other work. */
	if (!(m->h->failed >> (member->node - 1) & 1) &&
	    (!m->source.node || m->source.node == m->leader))
		m->source = *member;
	return 0;
}

struct members helper_members(struct helper *h)
{
	struct members m = { h, leader_of(h->ctl, h->st.name), UINT64_MAX, UINT64_MAX };

	paxosnl_member_dump(h->st.nl, h->st.name, helper_member_cb, &m);
	return m;
}

/* Is the node's application saving or loading? A save that hangs does not count. */
bool helper_sees_work(struct helper *h)
{
	return store_is_saving(&h->st) && !store_save_hangs(&h->st);
}

bool helper_is_crowded(const struct helper *h)
{
	return h->st.group.log_used > trim_crowded(h->st.group.log_size);
}

/*
 * If an application makes the snapshots, the log can be trimmed only up to the latest snapshot.
 * Return true if the log is trimmed that far and is still crowded. A newer snapshot may never come,
 * because the application may have failed, or may not run on this node. With enough copies at
 * the members, the node trims without one.
 */
bool helper_is_stuck(struct helper *h)
{
	struct trim_view v;

	if (h->st.group.trim_policy == PAXOS_TRIM_MANUAL || !helper_is_crowded(h))
		return false;
	store_view(&h->st, &v, NULL);
	return h->alone_since || (trim_awaits_state(&v) && !h->may_pass);
}

/* Does the node still need a snapshot? The application may have saved one during the transfer. */
bool helper_still_needs(struct helper *h)
{
	struct trim_view v;

	if (store_init(&h->st, h->st.nl, h->st.name))
		return false;
	store_view(&h->st, &v, NULL);
	return h->st.group.needs_snapshot || helper_is_stuck(h) ||
	       (!h->rests && (trim_covered(&v) < v.trim || trim_lacks_state(&v)));
}
