// SPDX-License-Identifier: GPL-2.0
/*
 * The progress of "log append". Before the kernel gets the first line of a session, the command
 * writes the session to its state file. If the run is interrupted, the log shows the next run how
 * many lines of that session were applied, see resume.c.
 */
#include <endian.h>
#include <inttypes.h>
#include <sys/param.h>

#include "append.h"
#include "netlink/watch.h"

static uint64_t record_check(const struct bulk_record *r)
{
	const uint64_t numbers[] = {
		htole64(r->log.target), htole64(r->applied), htole64(r->read), htole64(r->hash),
		htole64(r->session.client), htole64(r->session.applied),
		htole64(r->session.instance), htole64(r->session.read),
	};

	return position_hash(0, numbers, sizeof(numbers));
}

/* Release 0.2 writes only the first line, so assume no more than follows from that. */
static void record_complete(struct bulk_record *r)
{
	r->log.origin = r->log.origin ? : r->log.group ? 0 : r->log.target;
	r->log.incarnation = 0;
	r->open = 1;
	r->client = r->session.client;
	r->first = r->applied;
	r->since = r->applied ? r->session.instance ? : r->session.read ? : UINT64_MAX : 0;
}

/* Returns an exit code. */
int bulk_open(struct bulk *b)
{
	const int rc = position_open(&b->file);

	if (!rc && b->record.check != record_check(&b->record))
		record_complete(&b->record);
	return rc;
}

bool bulk_continues(const struct bulk *b)
{
	return b->file.fd >= 0;
}

int bulk_write(struct bulk *b, bool durable)
{
	b->record.check = record_check(&b->record);
	return bulk_continues(b) ? position_write(&b->file, durable) : EXIT_DONE;
}

/* Forget the last session: the log has this many lines, at or below the instance @since. */
void bulk_set_applied(struct bulk *b, uint64_t lines, uint64_t since)
{
	struct bulk_record *r = &b->record;

	r->session = (struct paxosnl_session){ .client = 0 };
	r->client = 0;
	r->applied = lines;
	r->first = lines;
	r->since = lines ? since : 0;
}

/* Count a line of the input. @open: it has no newline. */
void bulk_line(struct bulk *b, const char *bytes, size_t length, bool open)
{
	b->record.hash = position_hash(b->record.hash, bytes, length);
	b->record.read++;
	b->record.open = open;
}

/* The next line of the input is too long. */
void bulk_refuse_line(struct bulk *b)
{
	b->too_long = b->record.read + 1;
}

void bulk_result(struct bulk *b, const struct paxosnl_receipt *receipt)
{
	struct paxosnl_session *s = &b->record.session;

	b->doubtful += receipt->status == PAXOSNL_NOT_KNOWN;
	if (receipt->status)
		return;
	b->record.applied++;
	s->applied = receipt->sequence;
	s->instance = MAX(s->instance, receipt->instance);
	s->read = MAX(s->read, receipt->instance);
}

/* Sets @now. Has that log all lines that are applied? */
static bool bulk_is_kept(struct bulk *b, struct lineage *now)
{
	const struct submit_order *order = &b->order;
	const struct bulk_record *r = &b->record;
	uint64_t latest;

	if (!r->applied)
		return !lineage_get(b->ctl, order, now);
	watch_keep(b->ctl->nl, order->group);
	return !watch_sync(b->ctl->nl, order->group, order->timeout, &latest) &&
	       !lineage_get(b->ctl, order, now) && lineage_is_related(&r->log, now) &&
	       lineage_keeps(b->ctl, order->group, &r->log, now, r->session.instance ? : r->since);
}

/* While the command waits for input, the node may join a recovered group that lacks lines. */
static int bulk_check_log(struct bulk *b)
{
	const struct submit_order *order = &b->order;
	struct bulk_record *r = &b->record;
	struct paxosnl_group g;
	struct lineage now;

	if (watch_group(b->ctl->nl, order->group, &g) ||
	    lineage_target(&g, order->topic) == r->log.target)
		return EXIT_DONE;
	b->replaced = !bulk_is_kept(b, &now);
	if (!b->replaced) {
		r->log = now;
		return EXIT_DONE;
	}
	fail("the lines 1 to %" PRIu64 " are in doubt, because \"%s\" was recovered or replaced while the command ran",
	     r->applied, order->group);
	return EXIT_UNKNOWN;
}

/*
 * Save the progress in the state file. Only the first write for a session must be durable. If a
 * later write is lost, the next run still finds the session in the file, and the log tells it how
 * many more lines were applied.
 */
int bulk_save(struct bulk *b, const struct paxosnl_session *session)
{
	struct bulk_record *r = &b->record;
	const bool begins = session->client != r->client;

	if (begins && bulk_check_log(b))
		return EXIT_UNKNOWN;
	if (begins)
		bulk_set_applied(b, r->applied, r->session.instance ? : r->since);
	r->client = session->client;
	r->session = *session;
	return bulk_write(b, begins);
}

/* Save the result of the run. @rc is its exit code so far. */
int bulk_end(struct bulk *b, int rc)
{
	if (b->replaced || (!rc && bulk_check_log(b)))
		rc = EXIT_UNKNOWN;
	if (!b->doubtful)
		b->record.session.client = 0;
	return bulk_write(b, true) && !rc ? EXIT_USAGE : rc;
}
