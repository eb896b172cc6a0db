/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the files in transport/. */
#ifndef _PAXOS_CORE_TRANSPORT_TYPES_H
#define _PAXOS_CORE_TRANSPORT_TYPES_H

#include "types/port.h"

/**
 * struct paxos_estimate - how long a round trip or a flush takes (RFC 9002, 5.3)
 * @mean: smoothed time in microseconds
 * @spread: four times its mean deviation
 */
struct paxos_estimate {
	u32 mean;
	u32 spread;
};

/**
 * struct paxos_retry - the timer of a retransmission
 * @at: time in ms at which it expires
 * @us: the wait that ends then, in microseconds; it may include earlier, short waits
 */
struct paxos_retry {
	u64 at;
	u32 us;
};

/* A flow waits for the answers to at most this many probes. */
#define PAXOS_FLOW_MARKS	8

/**
 * struct paxos_mark - a probe whose answer is awaited, see flow.c
 * @number: low bits of the heartbeat's number or of the HELLO's nonce
 * @sent: &paxos_flow.sent when the probe was sent
 * @at_us: low bits of that time in microseconds
 * @at: low bits of that time in ms
 * @type: PAXOS_WIRE_HEARTBEAT or PAXOS_WIRE_HELLO
 * @limited: the window has held values back, so it may grow
 * @unused: less than a quarter of the window was in use
 * @light: so little was in flight that the window could not have been smaller
 * @first: nothing was sent for a while before the bytes that this probe covers
 * @outdated: the window has shrunk since, so the probe's delay says nothing about the new window
 */
struct paxos_mark {
	u32 number;
	u32 sent;
	u32 at_us;
	u16 at;
	u8 type;
	bool limited : 1;
	bool unused : 1;
	bool light : 1;
	bool first : 1;
	bool outdated : 1;
};

/**
 * struct paxos_share - a flow's share of this host's queue, see host_queue.c
 * @limit: datagrams that the flow may keep there in this period, 0 = as few as it can
 * @wait_ms: mean time for which they waited in the last period; valid if @limit is not 0
 * @period: number of the period
 * @seen_at: time when the queue last held datagrams of the flow
 * @sent: &paxos_flow.sent when the period began
 * @area: datagrams of the flow in the queue, summed over each ms of the period
 * @least: @area of the period in which the flow kept as few as it could
 * @datagrams: datagrams that it sent in that period
 */
struct paxos_share {
	u32 limit;
	u32 wait_ms;
	u32 period;
	u32 seen_at;
	u32 sent;
	u32 area;
	u32 least;
	u32 datagrams;
};

/**
 * struct paxos_host_queue - the datagrams of a flow that this host still holds, see host_queue.c
 * @limit: limit on their number
 * @lowest: fewest that the host held since @lowest_at
 * @lowest_at: time when @lowest was last reset
 * @binds: @limit is what determines &paxos_flow.room
 * @held: @limit has stopped the last step that sent values
 */
struct paxos_host_queue {
	u32 limit;
	u32 lowest;
	u32 lowest_at;
	bool binds;
	bool held;
};

/**
 * struct paxos_rtt - the round-trip time to a member, see rtt.c
 * @smoothed: the smoothed RTT and its variation
 * @latest_us: the latest sample in microseconds
 * @latest: that sample in ms
 * @min: lowest recent sample in ms
 * @next_min: lowest sample since @min_at
 * @late_min: lowest sample since @late_at, 0 = the last probe was not both light and late
 * @sampled: there has been a sample
 * @suspect: the answer to a light probe was late, and none has been in time since
 * @suspect_first: that probe was the first after a pause, and late enough to mean a new route
 * @suspect_ms: its round trip
 * @suspect_at_us: low bits of the time of its answer, in microseconds
 * @sampled_at: time of the latest sample
 * @min_at: time when @next_min was last reset
 * @late_at: time of the first answer in a row of late answers to light probes
 */
struct paxos_rtt {
	struct paxos_estimate smoothed;
	u32 latest_us;
	u16 latest;
	u16 min;
	u16 next_min;
	u16 late_min;
	bool sampled;
	bool suspect;
	bool suspect_first;
	u16 suspect_ms;
	u32 suspect_at_us;
	u32 sampled_at;
	u32 min_at;
	u32 late_at;
};

/**
 * struct paxos_congestion - the congestion controller of a flow, see congestion.c
 * @window: limit on the bytes in flight, 0 = the flow has not been used
 * @ssthresh: slow start ends when @window reaches this size
 * @delay: time in ms that the last answered probe spent in queues
 * @delays: probes in a row that were delayed, at most 2
 * @cuts: 1 = a loss has ended the first slow start, 2 = that was begun again
 * @regrown: the window has grown since it last shrank, so a loss is a new one
 * @rounds: rounds in which @window has grown since it last shrank
 * @grown: &paxos_flow.acked when @window last grew or shrank
 * @grown_at: start of the present round
 * @used_at: time when an answer last covered a good part of the window
 * @recovery_at: start of the recovery period: @window has shrunk then, or an outage has ended
 * @recovery_ms: length of that period; signs of loss in it belong to losses that are dealt with
 */
struct paxos_congestion {
	u32 window;
	u32 ssthresh;
	u32 delay;
	u8 delays;
	u8 cuts;
	bool regrown;
	u16 rounds;
	u32 grown;
	u32 grown_at;
	u32 used_at;
	u32 recovery_at;
	u32 recovery_ms;
};

/**
 * struct paxos_pacer - the token bucket of a flow on a long path
 * @credit: bytes that may be sent
 * @refilled_at: time when @credit was last refilled
 */
struct paxos_pacer {
	int credit;
	u32 refilled_at;
};

/**
 * struct paxos_probes - the probes of a flow, see flow.c
 * @marked: &paxos_flow.sent at the last probe
 * @unmarked_at: time when the first byte after @marked was sent
 * @n: number of probes in @mark
 * @pto_count: probes that were repeated since the last answer
 * @due: a probe is due, even if no bytes were sent since the last one
 * @rested: the flow was idle before the bytes after @marked
 * @stopped: the window or its pacing has stopped a step since the last probe
 * @mark: the unanswered probes, oldest first
 */
struct paxos_probes {
	u32 marked;
	u32 unmarked_at;
	u8 n;
	u8 pto_count;
	bool due;
	bool rested;
	bool stopped;
	struct paxos_mark mark[PAXOS_FLOW_MARKS];
};

/**
 * struct paxos_flow - the datagrams of values that go to one member, see flow.c
 * @sent: bytes sent so far; this count wraps, as do its copies
 * @acked: @sent at the last probe that was answered or given up
 * @sent_at: time when @sent last rose
 * @acked_at: time when an answer last raised @acked
 * @room: bytes that this step may still send; valid if the member is in &paxos_flows.measured
 * @timeouts: RTOs since the last answer
 * @rtt: the round-trip time
 * @cc: congestion control
 * @pacer: pacing
 * @host: its datagrams in this host's queue
 * @share: its share of that queue beside other traffic
 * @probes: the probes
 */
struct paxos_flow {
	u32 sent;
	u32 acked;
	u32 sent_at;
	u32 acked_at;
	int room;
	u8 timeouts;
	struct paxos_rtt rtt;
	struct paxos_congestion cc;
	struct paxos_pacer pacer;
	struct paxos_host_queue host;
	struct paxos_share share;
	struct paxos_probes probes;
};

/**
 * struct paxos_flows - sets of members, by the state of their flows
 * @queued: for each node id - 1, the datagrams to that node that this host still holds; NULL = not
 *	known. Valid during a step, and changes without the group's lock.
 * @measured: &paxos_flow.room was computed in this step
 * @closed: those of @measured that have no room left
 * @unmarked: the flow may need a probe at the end of this step
 * @waiting: values wait for room in the flow or in the outbox
 * @filled: this step sends a datagram that is nearly full
 */
struct paxos_flows {
	const u32 *queued;
	u64 measured;
	u64 closed;
	u64 unmarked;
	u64 waiting;
	u64 filled;
};

/**
 * struct paxos_path - what this node knows about long datagrams to a member, see path.c
 * @nonce: nonce of the last probes, 0 = their answers do not count
 * @probed_at: time of the last probes
 * @probe_at: time from which the next probes may be sent
 * @until: @length is valid before this time
 * @length: longest probe with @nonce that has arrived, or else the last such length
 * @answered: a probe with @nonce has arrived
 * @narrow: the longest of the last probes has not arrived
 * @jumbo: that probe asked for PAXOS_WIRE_LONG
 */
struct paxos_path {
	u64 nonce;
	u64 probed_at;
	u64 probe_at;
	u64 until;
	u16 length;
	bool answered;
	bool narrow;
	bool jumbo;
};

/**
 * struct paxos_offload - the trials of trains to a member, see offload.c
 * @nonce: nonce of the first probe of the open trial, 0 = none is open
 * @due_at: time when that trial ends, or from which the next may begin
 * @pause: the last pause between two trials in ms, 0 = the member gets trains
 * @answers: one bit for each probe of the trial that was answered
 * @failures: trials in which only the train was lost, since a train last arrived
 */
struct paxos_offload {
	u64 nonce;
	u64 due_at;
	u32 pause;
	u8 answers;
	u8 failures;
};

/**
 * struct paxos_offloads - sets of members, by what is known of trains to them
 * @used: it was sent a train since its last trials
 * @doubted: values to it were lost since then
 * @on_trial: a trial is open or planned
 * @broken: trains do not reach it, so the caller of the core must send it single datagrams
 */
struct paxos_offloads {
	u64 used;
	u64 doubted;
	u64 on_trial;
	u64 broken;
};

#define PAXOS_LOSS_PERIOD_MS	8192
#define PAXOS_LOSS_PERIODS	8

/**
 * struct paxos_loss - the datagrams whose fate this node knows, by period; the newest is first
 * @period: number of the newest period
 * @arrived: those that have arrived
 * @lost: those that were lost; an outage counts as one
 */
struct paxos_loss {
	u64 period;
	u32 arrived[PAXOS_LOSS_PERIODS];
	u32 lost[PAXOS_LOSS_PERIODS];
};

#endif
