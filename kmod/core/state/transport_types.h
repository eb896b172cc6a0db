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
 * struct paxos_share - a flow's share of this host's queue, see share.c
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
 * struct paxos_flow - congestion control for the values that go to one member, see flow.c
 * @window: limit on the bytes in flight, 0 = the flow has not been used
 * @threshold: slow start ends when @window reaches this size
 * @sent: bytes sent so far; this count wraps, as do @marked and @acked
 * @marked: @sent at the last probe
 * @acked: @sent at the last probe that was answered or given up
 * @room: bytes that this step may still send; valid if the member is in &paxos_flows.measured
 * @credit: bytes that pacing allows
 * @local: limit on the datagrams that this host still holds
 * @lowest: fewest datagrams that this host held since @local_at
 * @trip: the round-trip time
 * @delay: time in ms that the last answered probe spent in queues
 * @base: lowest recent round-trip time in ms
 * @next_base: lowest round-trip time since @base_at
 * @new_base: lowest round-trip time since @late_at, 0 = the last probe was not both light and late
 * @last_rtt: the last round-trip time in ms
 * @rounds: rounds in which @window has grown since it last shrank
 * @timeouts: timeouts since the last answer
 * @reprobes: probes that were repeated since the last answer
 * @delays: probes in a row that were delayed, at most 2
 * @n_marks: number of probes in @mark
 * @sampled: a round trip has been measured
 * @rested: the flow was idle before the bytes after @marked
 * @local_binds: @local is the limit that determines @room
 * @held: @local has stopped the last step that sent values
 * @stopped: the window or its pacing has stopped a step since the last probe
 * @probes: a probe is due, even if no bytes were sent since the last one
 * @cuts: 1 = a loss has ended the first slow start, 2 = that was begun again
 * @regrown: the window has grown since it last shrank, so a loss is a new one
 * @sent_at: time when @sent last rose
 * @sampled_at: time of the last measured round trip
 * @acked_at: time when an answer last raised @acked
 * @used_at: time when an answer last covered a good part of the window
 * @unmarked_at: time when the first byte after @marked was sent
 * @paced_at: time when @credit was last refilled
 * @grown: @acked when @window last grew or shrank
 * @grown_at: start of the present round
 * @calm_ms: signs of loss in this time after @shrunk_at belong to losses that are dealt with
 * @shrunk_at: time when @window last shrank, or when an outage ended
 * @base_at: time when @next_base was last reset
 * @local_at: time when @lowest was last reset
 * @late_at: time of the first answer in a row of late answers to light probes
 * @round_trip_us: the last measured round-trip time in microseconds
 * @share: its share of this host's queue
 * @mark: the probes, oldest first
 */
struct paxos_flow {
	u32 window;
	u32 threshold;
	u32 sent;
	u32 marked;
	u32 acked;
	int room;
	int credit;
	u32 local;
	u32 lowest;
	struct paxos_estimate trip;
	u32 delay;
	u16 base;
	u16 next_base;
	u16 new_base;
	u16 last_rtt;
	u16 rounds;
	u8 timeouts;
	u8 reprobes;
	u8 delays;
	u8 n_marks;
	bool sampled;
	bool rested;
	bool local_binds;
	bool held;
	bool stopped;
	bool probes;
	u8 cuts;
	bool regrown;
	u32 sent_at;
	u32 sampled_at;
	u32 acked_at;
	u32 used_at;
	u32 unmarked_at;
	u32 paced_at;
	u32 grown;
	u32 grown_at;
	u32 calm_ms;
	u32 shrunk_at;
	u32 base_at;
	u32 local_at;
	u32 late_at;
	u32 round_trip_us;
	struct paxos_share share;
	struct paxos_mark mark[PAXOS_FLOW_MARKS];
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
