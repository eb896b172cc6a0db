// SPDX-License-Identifier: GPL-2.0
/*
 * A rebuild brings a member's state to an application with durable positions. From the member's
 * "freeze" until this node has a position, both keep the entries after that state: this node by a
 * lock, and the member for as long as the connection stays open. P22
 */
#include <inttypes.h>
#include <sys/param.h>
#include <unistd.h>

#include "helper.h"

/* All times are in ms. */
#define LOAD_BEGINS	6000	/* wait for the application to begin with the state */
#define SAMPLE		2000	/* of a transfer, which tells how long the rest would take */

static void rebuild_release(struct rebuild *r)
{
	if (r->instance)
		store_end_saving(r->lock);
	if (r->fetched_at)
		close(r->connection);
}

void rebuild_end(struct helper *h)
{
	rebuild_release(&h->rebuild);
	h->rebuild = (struct rebuild){ .began = 0 };
}

/* Keep the entries after @instance, which is that of the state if @exact, and else not above it. */
void rebuild_keep(struct helper *h, uint64_t instance, bool exact)
{
	struct rebuild *r = &h->rebuild;
	const int old = r->instance ? r->lock : -1;

	if (r->exact && !exact)
		return;
	if (!r->began) {
		r->began = now_ms();
		r->first = h->highest;
	}
	r->exact |= exact;
	if (instance == r->instance || !instance)
		return;
	r->lock = store_keep_after(&h->st, instance, true);
	r->instance = instance;
	r->lasted = 0;
	store_end_saving(old);
}

static bool rebuild_is_overtaken(struct helper *h)
{
	struct rebuild *r = &h->rebuild;
	uint64_t trim = h->st.group.trim;

	if (h->st.group.needs_snapshot)
		trim = helper_members(h).trim;
	if (!r->lasted && r->exact && trim != UINT64_MAX && trim > r->instance)
		r->lasted = MAX(h->highest, trim) - r->instance;
	return r->lasted;
}

/* The rebuild has taken @ms, or would have. Work out how many logs the writes fill in that time. */
static void rebuild_report(struct helper *h, uint64_t ms)
{
	const struct rebuild *r = &h->rebuild;
	struct rebuilt report = { .time = now_ms(), .ms = ms, .bytes = r->bytes };
	const double rate = (double)(h->highest - r->first) / (double)(report.time - r->began + 1);
	const double entries = (double)r->first + rate * (double)ms - (double)r->instance;
	struct rebuilt last;
	struct print *p;

	/* The next rebuild may succeed only because the writes have paused. */
	if (!r->lasted && report_read_rebuilt(h->st.name, &last) &&
	    last.log_size > h->st.group.log_size && report.time - last.time < REBUILT_LASTS)
		return;
	if (r->lasted) {
		report.log_size = log_size_above((double)h->st.group.log_size *
						 MAX(entries / (double)r->lasted, 1));
		h->hurries = true;
		p = helper_event(h, "overtaken", r->instance);
		print_number(p, "log_size", "needs log-size", report.log_size);
		helper_event_end(h);
	}
	report_rebuilt(h->st.name, &report);
}

/* The transfer of @s begins. */
void rebuild_begin_transfer(struct helper *h, const struct snapshot *s)
{
	rebuild_keep(h, s->instance, true);
	h->rebuild.bytes = s->body;
	h->rebuild.sent_at = now_ms();
}

/* Returns true if the transfer is in vain. A load is taken to last as long as the save. */
bool rebuild_check_transfer(struct helper *h, uint64_t received)
{
	const struct rebuild *r = &h->rebuild;
	const uint64_t ms = now_ms() - r->sent_at;

	if (!r->began || !rebuild_is_overtaken(h) || !r->sent_at || !received || ms < SAMPLE)
		return false;
	rebuild_report(h, 2 * (r->sent_at - r->began) +
			  (uint64_t)((double)ms * (double)r->bytes / (double)received));
	return true;
}

/* The state is on the disk. The rebuild takes over @connection. */
void rebuild_await_load(struct helper *h, int connection)
{
	struct rebuild *r = &h->rebuild;

	r->connection = connection;
	r->fetched_at = now_ms();
	r->active_at = r->fetched_at;
	r->goal = h->highest;
}

static bool rebuild_has_position(struct helper *h)
{
	struct snapshot s;
	const bool has = !store_find_durable(&h->st, &s) && s.instance >= h->rebuild.instance;

	snapshot_close(&s);
	return has;
}

/* End a rebuild that has succeeded, has been overtaken, or gets no further. */
void rebuild_step(struct helper *h)
{
	struct rebuild *r = &h->rebuild;
	const uint64_t prefix = h->st.group.prefix;
	uint64_t now;

	if (!r->fetched_at)
		return;
	now = now_ms();
	if (helper_sees_work(h) || (prefix != r->prefix && prefix < r->goal))
		r->active_at = now;
	r->prefix = prefix;
	if (rebuild_is_overtaken(h) && !helper_sees_work(h))
		rebuild_report(h, MAX(now, r->fetched_at + r->sent_at - r->began) - r->began);
	else if (!r->lasted && prefix >= r->goal && rebuild_has_position(h))
		rebuild_report(h, now - r->began);
	else if (now - r->active_at < LOAD_BEGINS)
		return;
	rebuild_end(h);
}
