// SPDX-License-Identifier: GPL-2.0
/* Answers the question that a member has sent to this node's helper. */
#include <endian.h>
#include <errno.h>
#include <signal.h>
#include <sys/time.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "peer/lead.h"
#include "peer/status.h"
#include "run.h"
#include "trim/trim.h"

/* Signs of life, see answer_sign(). Each must fall into another wait of the receiver. */
#define SIGNS		4
#define SIGN_FIRST_MS	7000
#define SIGN_NEXT_MS	10000

/* A node that merely waits for a state under "trim keep" must not make the members wait too. */
static int answer_search(struct transfer *t, struct store *st, uint64_t least)
{
	const bool searches = st->group.trim_policy == PAXOS_TRIM_AUTO && st->group.has_identity;
	const uint64_t asking = least % (1 << ASKING_BITS), retired = least >> ASKING_BITS;
	struct trim_view v;
	struct holdings h;
	uint64_t answer;
	const int rc = (searches ? retire_node(st, retired) : 0) ? :
		       holdings_read(st, HOLDINGS_QUICK, &h);

	if (rc)
		return rc;
	if (searches && asking != ASK_ONCE && store_retired(st) > retired) {
		answer = htobe64(RETIRED_BIAS + store_retired(st));
		return transfer_put(t, &answer, sizeof(answer));
	}
	if (searches && asking == ASK_TELLING)
		store_note_application(st);
	v = store_mark_view(st);
	answer = htobe64(h.state || trim_needs_state(&v));
	if (!answer && searches && asking == ASK_LASTING)
		answer = LASTING_NO;
	return transfer_put(t, &answer, sizeof(answer));
}

static int answer_holdings(struct transfer *t, struct store *st, uint64_t how)
{
	struct holdings h;
	const int rc = holdings_read(st, how, &h) ? : transfer_put_holdings(t, &h);

	if (!rc && h.extended && how != HOLDINGS_UNREAD)
		holdings_verify(st);
	return rc;
}

static int answer_move(struct transfer *t, struct store *st)
{
	const uint64_t length = HAS_HOLDINGS;
	struct transfer_moved answer;
	struct transfer_move move;

	return transfer_put(t, &length, sizeof(length)) ? : transfer_get(t, &move, sizeof(move)) ? :
	       moved_answer(st, t->fd, &move, &answer) ? : transfer_put(t, &answer, sizeof(answer));
}

static int answer_compare(struct transfer *t, struct store *st)
{
	const uint64_t length = HAS_HOLDINGS;
	struct transfer_compared answer;
	struct transfer_log log;

	return transfer_put(t, &length, sizeof(length)) ? : transfer_get(t, &log, sizeof(log)) ? :
	       compare_answer(st, &log, &answer) ? : transfer_put(t, &answer, sizeof(answer));
}

/* A receiver of release 0.8 does not ask first, and one that lacks only a state need not. P21d */
static bool answer_may_send(struct store *st)
{
	struct paxosnl_group g;

	return !paxosnl_group_get(st->nl, st->name, &g) && source_may_send(st->nl->standing);
}

static struct {
	int fd;
	uint64_t due;
	volatile sig_atomic_t sent;
} signs;

/*
 * Making a snapshot reads the whole log, and a receiver gives up after 10 s without a byte.
 * The index's length begins with four zeros, so send those meanwhile, one by one.
 */
static void answer_sign(int number)
{
	const int error = errno;

	(void)number;
	if (signs.sent < SIGNS && now_ms() >= signs.due + (uint64_t)signs.sent * SIGN_NEXT_MS &&
	    send(signs.fd, "", 1, MSG_NOSIGNAL | MSG_DONTWAIT) == 1)
		signs.sent++;
	errno = error;
}

/* The timer counts CPU time. So it interrupts no system call, and a source that hangs is silent. */
static int answer_offer(struct transfer *t, struct store *st, const struct transfer_want *want,
			struct snapshot *s)
{
	const struct sigaction action = { .sa_handler = answer_sign, .sa_flags = SA_RESTART };
	const struct itimerval often = { { 0, 10000 }, { 0, 10000 } };
	uint64_t length;

	signs = (typeof(signs)){ t->fd, now_ms() + SIGN_FIRST_MS };
	sigaction(SIGVTALRM, &action, NULL);
	setitimer(ITIMER_VIRTUAL, &often, NULL);
	if (!answer_may_send(st))
		*s = (struct snapshot){ .fd = -1 };
	else if (be64toh(want->state) == WANT_START)
		offer_start(st, be64toh(want->least) - LEAST_BIAS, s);
	else
		offer_snapshot(st, be64toh(want->least), want->state, s);
	signal(SIGVTALRM, SIG_IGN);
	setitimer(ITIMER_VIRTUAL, &(struct itimerval){ 0 }, NULL);
	length = htobe64(s->index_length);
	return transfer_put_rest(t, &length, sizeof(length), (size_t)signs.sent);
}

/* The receiver closes the connection when it has a position, or needs the entries no longer. P22 */
[[nodiscard]] static int answer_send(struct transfer *t, struct store *st, struct snapshot *s)
{
	const bool keeps = s->has_state && store_has_position(st);
	const int lock = keeps ? store_keep_after(st, s->instance, true) : -1;
	const int rc = transfer_check_form(t, st) ? : transfer_put(t, s->index, s->index_length) ? :
		       transfer_send_blocks(t, st, s);
	char end;

	snapshot_close(s);
	/* A load may take any time, and the keepalive notices a host that has failed. */
	while (keeps && !rc && recv(t->fd, &end, 1, 0) < 0 && (errno == EAGAIN || errno == EINTR))
		;
	store_end_saving(lock);
	return rc;
}

static int answer_stock(struct transfer *t, struct store *st, uint64_t flush)
{
	struct stock s;
	int rc;

	stock_read(st, flush, &s);
	rc = stock_send(t, &s);
	segment_list_free(&s.ranges);
	return rc;
}

static int answer_segment(struct transfer *t, struct store *st, uint64_t instance)
{
	struct segments all __attribute__((cleanup(segments_close))) = { .st = NULL };
	struct snapshot s __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	const bool has_values = answer_may_send(st) && !segments_open(&all, st) &&
				!segment_find(&all, instance, &s) && s.segment == SEGMENT_VALUES;
	const uint64_t length = htobe64(has_values ? s.index_length : 0);
	int rc = transfer_put(t, &length, sizeof(length));

	if (rc || !has_values)
		return rc;
	rc = transfer_check_form(t, st) ? : transfer_put(t, s.index, s.index_length) ? :
	     transfer_send_blocks(t, st, &s);
	if (!s.error)
		return rc;
	segment_unreadable(&all, &s, s.error);
	return -EBADMSG;
}

int answer_member(struct transfer *t, struct store *st, const struct transfer_hello *hello)
{
	struct transfer_want want;
	struct snapshot s;
	int rc = transfer_accept(t, st, hello, &want);

	if (rc)
		return rc;
	if (be64toh(want.state) == WANT_HOLDINGS)
		return answer_holdings(t, st, be64toh(want.least));
	if (be64toh(want.state) == WANT_MOVE)
		return answer_move(t, st);
	if (be64toh(want.state) == WANT_STOCK)
		return answer_stock(t, st, be64toh(want.least) - LEAST_BIAS);
	if (t->stranger)
		return -EPERM;
	if (be64toh(want.state) == WANT_STATUS) {
		if (be64toh(want.least) == STATUS_OF_JOURNAL)
			status_answer_journal(t, st);
		else
			status_answer(t, st);
		return 0;
	}
	if (be64toh(want.state) == WANT_LEAD) {
		lead_answer(t, st, be64toh(want.least));
		return 0;
	}
	if (be64toh(want.state) == WANT_COMPARE)
		return answer_compare(t, st);
	if (be64toh(want.state) == WANT_ROOM)
		return answer_room(t);
	if (be64toh(want.state) == WANT_ANSWER)
		return answer_search(t, st, be64toh(want.least));
	t->recalls = store_quarantine(st).recalls;
	if (be64toh(want.state) == WANT_SEGMENT)
		return answer_segment(t, st, be64toh(want.least) - LEAST_BIAS);
	rc = answer_offer(t, st, &want, &s);
	if (!rc && s.index_length)
		rc = answer_send(t, st, &s);
	snapshot_close(&s);
	return rc;
}
