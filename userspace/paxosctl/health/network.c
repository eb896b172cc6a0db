// SPDX-License-Identifier: GPL-2.0
/*
 * The health of this host's network. A fault here makes healthy members look dead, so it is listed
 * first, and it replaces the remedies that would blame them.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>

#include "check.h"
#include "netlink/nl.h"
#include "util/device.h"

#define SENDS_MS	1200	/* in this time, a node sends a HELLO to each member */
#define SENDS_PAUSE	100
#define UNSENT_MS	15000	/* longer than the pause between two checks of the service */

#define CONNTRACK	"/proc/sys/net/netfilter/nf_conntrack_"

static int sends_cb(const struct paxosnl_counter *counter, void *data)
{
	struct sends *s = data;

	if (!strcmp(counter->name, "out-bytes"))
		s->bytes = counter->value;
	else if (!strcmp(counter->name, "send-dropped") || !strcmp(counter->name, "send-no-route"))
		s->failed += counter->value;
	return 0;
}

bool sends_read(const struct health *h, struct sends *s)
{
	*s = (struct sends){ now_ms() };
	return !paxosnl_counter_get(h->ctl->nl, h->name, sends_cb, s);
}

static bool sends_failed_lately(struct health *h)
{
	struct history *past = &h->history;

	if (h->sends.failed > past->unsent)
		past->unsent_at = now_ms();
	past->unsent = h->sends.failed;
	return past->unsent_at && now_ms() - past->unsent_at < UNSENT_MS;
}

/* Each of the devices with this node's address is dead. @d gets the first. */
static bool has_dead_holder(const struct health *h, struct device *d)
{
	struct device holder[HOLDERS_MAX];
	const size_t count = device_find_holders(&h->st.group.local, holder);
	size_t i;

	for (i = 0; i < count; i++)
		if (holder[i].up && holder[i].carrier)
			return false;
	if (count)
		*d = *holder;
	return count;
}

/* Several members may be behind one device. */
static void found_link_down(struct health *h, const struct device *d, bool fault)
{
	char text[ERROR_MAX];
	struct finding *f;

	snprintf(text, sizeof(text), "the device %s of this host %s", d->name,
		 d->up ? "has no carrier" : "is down");
	for (f = h->finding; f < h->finding + h->count; f++) {
		if (!strcmp(f->text, text)) {
			f->fault |= fault;
			return;
		}
	}
	(fault ? found_fault : found_warning)(h, IS_LINK_DOWN, 0, "%s", text);
}

static int check_route_cb(const struct paxosnl_member *member, void *data)
{
	const bool votes = member->role == PAXOS_ROLE_VOTER;
	const uint64_t bit = 1ull << (member->node - 1);
	struct health *h = data;
	struct device d;
	int error;

	if (!(h->members & bit))
		return 0;
	error = device_route(&h->st.group.local, &member->address, &h->path, &d);
	/* A device takes its routes down with it, and a default route may then lead nowhere. */
	if ((!error && !d.carrier) || ((error == -ENETUNREACH || h->silent == h->members) &&
				       has_dead_holder(h, &d)))
		found_link_down(h, &d, votes);
	else if (error == -ENETUNREACH)
		(votes ? found_fault : found_warning)(h, IS_NO_ROUTE, member->node,
						      "this host has no route to node");
	else
		return 0;
	h->unreached |= bit;
	return 0;
}

static bool read_sysctl(const char *path, uint64_t *value)
{
	FILE *file = fopen(path, "re");
	const bool found = file && fscanf(file, "%" SCNu64, value) == 1;

	if (file)
		fclose(file);
	return found;
}

/* Entries expire all the time, so a table that refuses new ones may be just below its limit. */
static void check_conntrack(struct health *h, bool unsent)
{
	/* A port with a "notrack" rule loses nothing. health_glance() has not read the counters. */
	const uint64_t cut_off = unsent || !h->sends.time ? h->silent : 0;
	uint64_t count, max;

	if (!read_sysctl(CONNTRACK "count", &count) || !read_sysctl(CONNTRACK "max", &max) ||
	    !max || count < max - max / 32)
		return;
	(cut_off & h->voters ? found_fault : found_warning)(h, IS_CONNTRACK_FULL, 0,
		"the conntrack table of this host is full: %" PRIu64 " of %" PRIu64 " entries",
		count, max);
	h->unreached |= cut_off;
}

/* A busy link drops some datagrams too, so only the loss of all of them is a fault. */
static void check_sends(struct health *h)
{
	const struct sends *first = &h->sends;
	struct sends last;
	bool sent, failed;

	for (;;) {
		if (!sends_read(h, &last))
			return;
		sent = last.bytes != first->bytes;
		failed = last.failed > first->failed;
		if ((sent && (failed || !h->silent)) || last.time - first->time >= SENDS_MS)
			break;
		poll(NULL, 0, SENDS_PAUSE);
	}
	if (failed && !sent) {
		(h->voters ? found_fault : found_warning)(h, IS_SEND_DROPPED, 0,
			"all datagrams of this node are dropped on this host");
		h->unreached = h->members;
	} else if (failed && h->silent) {
		found_warning(h, IS_SEND_DROPPED, 0,
			      "some datagrams of this node are dropped on this host, so a silent member may be healthy");
	}
}

static void list_first(struct health *h, size_t from)
{
	struct finding last;

	for (; from < h->count; from++) {
		last = h->finding[h->count - 1];
		memmove(h->finding + 1, h->finding, (h->count - 1) * sizeof(last));
		*h->finding = last;
	}
}

void check_network(struct health *h)
{
	const bool unsent = sends_failed_lately(h);
	const size_t before = h->count;

	if (found_address_gone(h, &h->st.group.local, &h->path)) {
		h->unreached = h->members;
		list_first(h, before);
		return;
	}
	/* Without the service's history, one old drop would make each check wait. */
	if (h->members && !sandbox_root() &&
	    (h->silent || !h->watch.led || (unsent && report_exists()))) {
		paxosnl_member_dump(h->st.nl, h->name, check_route_cb, h);
		check_conntrack(h, unsent);
		if (unsent && !h->unreached)
			check_sends(h);
		list_first(h, before);
	}
	check_address(h);
}
