// SPDX-License-Identifier: GPL-2.0
/*
 * Measures loss with datagrams that are sent anyway: the probes of a flow while the group is in
 * use, and the HELLOs while it is idle.
 */
#include "loss.h"
#include "state/state.h"

/* Loss is lasting if so many periods had some, and if it reaches so many datagrams in 1,000. */
#define LOSSY_PERIODS	4
#define LEAST_RATE	2

#define HELLO_JITTER_MS	100

static u32 periods_since(const struct paxos_loss *loss, u64 now)
{
	return (u32)min_t(u64, now / PAXOS_LOSS_PERIOD_MS - loss->period, PAXOS_LOSS_PERIODS);
}

static void shift_counts(u32 count[PAXOS_LOSS_PERIODS], u32 periods)
{
	memmove(count + periods, count, (PAXOS_LOSS_PERIODS - periods) * sizeof(*count));
	memset(count, 0, periods * sizeof(*count));
}

static void count_datagrams(struct paxos_loss *loss, u64 now, u32 arrived, u32 lost)
{
	const u32 periods = periods_since(loss, now);

	if (periods) {
		shift_counts(loss->arrived, periods);
		shift_counts(loss->lost, periods);
		loss->period = now / PAXOS_LOSS_PERIOD_MS;
	}
	loss->arrived[0] += arrived;
	loss->lost[0] += lost;
}

/* A probe and its answer have arrived. @missed: an earlier probe, or its answer, has not. */
void paxos_loss_answered(struct paxos_loss *loss, u64 now, bool missed)
{
	count_datagrams(loss, now, 2, missed);
}

static bool is_about(u64 gap, u32 ms)
{
	return gap >= ms - HELLO_JITTER_MS && gap <= ms + HELLO_JITTER_MS;
}

/*
 * A HELLO has come @gap ms after the previous one. Only the steady pace of an idle member shows a
 * loss. Other gaps come from a busy group, a stalled host or an outage.
 */
void paxos_loss_greeted(struct paxos_loss *loss, u64 now, u64 gap)
{
	if (is_about(gap, PAXOS_HELLO_MS))
		count_datagrams(loss, now, 1, 0);
	else if (is_about(gap, 2 * PAXOS_HELLO_MS))
		count_datagrams(loss, now, 1, 1);
}

/* Get the lost datagrams in 1,000 since the oldest lossy period, 0 = no lasting loss is known. */
u32 paxos_loss_lasting(const struct paxos_loss *loss, u64 now)
{
	u32 i = PAXOS_LOSS_PERIODS - periods_since(loss, now);
	u32 lossy = 0, lost = 0, all = 0, rate;

	while (i--) {
		lossy += !!loss->lost[i];
		lost += loss->lost[i];
		if (lossy)
			all += loss->arrived[i] + loss->lost[i];
	}
	if (lossy < LOSSY_PERIODS)
		return 0;
	rate = (u32)div_u64(1000ULL * lost, all);
	return rate >= LEAST_RATE ? rate : 0;
}
