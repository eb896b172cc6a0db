/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The options of a run are called knobs, and the values of all knobs are the run's plan. The user
 * can set a knob with NAME=VALUE. The other knobs are drawn from the seed before the run begins.
 */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct story;

#define SIM_NODES	8	/* most nodes of a run; ids are 1 to SIM_NODES */
#define SIM_CLIENTS	16

/*
 * Each line of this list defines one knob. Its fields are:
 *
 * - the name,
 * - the smallest and the largest value that the user may set,
 * - the method by which the knob is drawn,
 * - the lower and the upper end of the range from which it is drawn,
 * - the help text.
 *
 * The methods are:
 *
 * FIXED	the lower end of the range
 * EVENLY	any value of the range
 * SCALE	a value of the range, on a logarithmic scale: 4 to 7 is as likely as 8 to 15
 * HALF	0 in half of the runs, otherwise like SCALE
 * SIZES	a usual size of a cluster
 * SELDOM	0 in four runs of five, otherwise like EVENLY
 * FAULT	0 in half of the runs, otherwise like EVENLY; becomes 0 when the faults stop
 *
 * The random numbers for drawing a knob depend on the knob's name. So a new knob does not change
 * the values that the other knobs get from a seed. Other random numbers decide when a fault
 * happens. These numbers depend on the position of the fault's knob in this list. So add a new knob
 * at the end, where it moves no other knob.
 */
#define SIM_KNOBS(X)									\
	X(nodes, 1, SIM_NODES, SIZES, 1, SIM_NODES, "nodes, learners included")		\
	X(learners, 0, SIM_NODES - 1, SELDOM, 1, 2, "how many of the nodes are learners") \
	X(quorum_1, 0, SIM_NODES, FIXED, 0, 0, "phase 1 quorum; 0: smallest possible") \
	X(quorum_2, 0, SIM_NODES, SELDOM, 1, SIM_NODES, "phase 2 quorum; 0: a majority") \
	X(window, 1, 65536, SCALE, 1, 1024, "instances that may be open")		\
	X(window_bytes, 32768, 1 << 26, SCALE, 1 << 15, 1 << 18, "bytes of their values") \
	X(log_size, 1 << 18, 1 << 26, SCALE, 1 << 19, 1 << 23, "bytes of a node's log")	\
	X(clients, 0, SIM_CLIENTS, EVENLY, 1, 6, "clients that use Basic Paxos")	\
	X(join, 0, 86400000, SELDOM, 1, 12000, "ms until learners are added; 0: at once") \
	X(mute, 0, (1 << SIM_CLIENTS) - 1, FIXED, 0, 0, "bit N - 1: client N proposes nothing") \
	X(seats, 0, 1, FIXED, 0, 0, "1: client N is at voter N, modulo voters; 0: drawn") \
	X(stagger, 0, 60000, SELDOM, 1, 300, "ms between the starts of two clients")	\
	X(values, 0, 250, EVENLY, 1, 12, "values of a client, at most")			\
	X(candidates, 0, 1, HALF, 1, 1, "1: each voter runs an election process")	\
	X(depose, 0, 1, SELDOM, 1, 1, "1: clients use Basic Paxos beside a leader")	\
	X(rangers, 0, 8, HALF, 1, 2, "proposers that prepare all instances at once")	\
	X(grants, 0, 1, HALF, 1, 1, "1: rangers grant their ballots to the kernel")	\
	X(liveness, 0, 1, HALF, 1, 1, "1: nodes send LIVENESS, and leaders quiesce")	\
	X(key, 0, 1, HALF, 1, 1, "1: the group has a key; 0: auth none")		\
	X(renew, 0, 1, SELDOM, 1, 1, "1: an operator replaces the first voters one by one") \
	X(rush, 0, 100000, SELDOM, 10, 3000, "extra values that a leading ranger submits fast") \
	X(readers, 0, 8, EVENLY, 1, 4, "processes that read through barriers")		\
	X(submitters, 0, 8, HALF, 1, 3, "clients that submit values to the leader")	\
	X(rogues, 0, 8, HALF, 1, 2, "processes that send forbidden requests")		\
	X(bytes, 0, 32768, FIXED, 32768, 0, "bytes of a value, at most")		\
	X(edges, 0, 1000, FIXED, 0, 0, "knobs set to an end of their range, per mille")	\
	X(end, 1, 86400000, EVENLY, 500, 10000, "ms until the faults stop")		\
	X(calm, 0, 86400000, FIXED, 90000, 0, "ms after that in which all must settle")	\
	X(remains, 0, 3, SELDOM, 1, 3, "links left then: 0 all, 1 chain, 2 star, 3 ring") \
	X(doom, 0, 1, SELDOM, 1, 1, "1: so many may crash that nothing is decided")	\
	X(force, 0, 1000, SELDOM, 1, 200, "trims that are forced, per mille")		\
	X(drift, 0, 100000, FIXED, 200, 0, "drift of the clocks in ppm, at most")	\
	X(disk, 0, 60000000, HALF, 50, 20000, "mean time of a disk write, us; 0: no disk") \
	X(delay, 1, 60000000, SCALE, 50, 60000, "mean delay of a datagram, us")		\
	X(loss, 0, 1000, FAULT, 1, 300, "datagrams lost, per mille")			\
	X(twice, 0, 999, FAULT, 1, 500, "datagrams duplicated, per mille")		\
	X(alter, 0, 1000, FAULT, 1, 50, "datagrams altered, per mille")			\
	X(replay, 0, 1000, FAULT, 1, 50, "datagrams followed by an old one, per mille")	\
	X(forge, 0, 1000, FAULT, 1, 50, "datagrams followed by a forged one, per mille") \
	X(tail, 0, 1000, FAULT, 1, 50, "datagrams delayed fifty times as long, per mille") \
	X(scarce, 0, 1000, FAULT, 900, 999, "part of a pool's refill that is missing, per mille") \
	X(late, 0, 1000, FAULT, 1, 500, "refills of pools that come late, per mille")	\
	X(stall, 0, 1000, FAULT, 1, 30, "disk writes that take up to 10 s, per mille")	\
	X(error, 0, 1000, FAULT, 1, 10, "disk writes that fail, per mille")		\
	X(harm, 0, 1000, FAULT, 1, 500, "disks damaged or rolled back, per mille of crashes") \
	X(deaf, 0, 1000, FAULT, 1, 100, "notes to a proposer that are lost, per mille")	\
	X(cut, 0, 1000, FAULT, 1, 60, "links are cut, per mille of ticks (20 ms)")	\
	X(flap, 0, 1000, FAULT, 1, 20, "links begin to flap, per mille of ticks")	\
	X(clog, 0, 1000, FAULT, 1, 20, "links are clogged for up to 5 s, per mille of ticks") \
	X(trim, 0, 1000, FAULT, 1, 50, "a log is trimmed, per mille of ticks")		\
	X(fall, 0, 1000, FAULT, 1, 5, "a random set of nodes crashes, per mille of ticks") \
	X(heal, 0, 1000, FIXED, 100, 0, "all cut links work again, per mille of ticks")	\
	X(crash, 0, 1000, FAULT, 1, 10, "a node loses its memory, per mille of ticks")	\
	X(change, 0, 1000, FAULT, 1, 20, "a node changes its role, per mille of ticks")	\
	X(pause, 0, 1000, FAULT, 1, 40, "a node is paused, per mille of ticks")		\
	X(kill, 0, 1000, FAULT, 1, 40, "a proposer is killed, per mille of ticks")	\
	X(raise, 0, 1000, FAULT, 1, 100, "another group ends an epoch, per mille of ticks") \
	X(flip, 0, 1000, FAULT, 1, 100, "a bit of a stored value flips, per mille of ticks") \
	X(fast, 0, 1, FIXED, 0, 0, "1: leaders open fast rounds; fits other knobs to that") \
	X(quorum_fast, 0, SIM_NODES, SELDOM, 1, SIM_NODES, "fast quorum, if safe; 0: default") \
	X(rate, 0, 100000, SCALE, 1, 1000, "Mbit/s that a host can send; 0: no limit")	\
	X(slow, 0, 100000, HALF, 1, 20, "Mbit/s that the last node can receive; 0: no limit") \
	X(queue, 2048, 1 << 30, SCALE, 1 << 14, 1 << 22, "bytes that can wait for such a link") \
	X(length, 0, 32768, HALF, 64, 32768, "bytes of each value of a submitter; 0: mixed") \
	X(load, 0, 16000, FIXED, 0, 0, "values of a bulk load; 0: enough for 2 s") \
	X(local, 0, 1, HALF, 1, 1, "1: a host sees its queue; 0: the queue is in a switch") \
	X(lie, 0, 1, FIXED, 0, 0, "1: a member sends one false field; sets the other knobs") \
	X(mtu, 1280, 9000, SCALE, 1280, 9000, "MTU of the routes") \
	X(hole, 0, 60000, SELDOM, 200, 5000, "ms for which a link passes or loses long datagrams") \
	X(jitter, 0, 60000, HALF, 10, 500, "bulk loads: us by which a delay varies, up and down") \
	X(reorder, 0, 1000, HALF, 1, 20, "bulk loads: no or twice the delay, per mille") \
	X(rival, 0, 1 << 20, FIXED, 0, 0, "bulk loads: bytes of TCP in the leader's queue") \
	X(grow, 0, 1000, FAULT, 1, 100, "disk writes after which a journal grows, per mille") \
	X(encrypt, 0, 1000, FIXED, 0, 0, "starts and changes with \"encrypt\" on, per mille") \
	X(seconds, 1, 3600, FIXED, 30, 0, "length of a test of placement") \
	X(plain, 0, 1, FIXED, 0, 0, "latency: 1: the seed draws no settings") \
	X(checked, 0, 1, FIXED, 0, 0, "latency: 1: with all checkers and tags") \
	X(down, 0, 1, FIXED, 0, 0, "latency: 1: a follower is down") \
	X(burst, 1, 1000, FIXED, 1, 0, "latency: datagrams that a loss takes, at most") \
	X(uneven, 0, 99, FIXED, 0, 0, "latency: percent by which a flush varies, up and down") \
	X(odd_disk, 0, 1000000, FIXED, 0, 0, "latency: us of a flush at odd_seat; 0: as disk") \
	X(odd_seat, 0, 7, FIXED, 0, 0, "latency: 0: the leader; N: follower N") \
	X(writes, 0, 1000000, FIXED, 0, 0, "latency: writes a second") \
	X(writer, 0, 8, FIXED, 0, 0, "latency: 0: at the leader; N: follower N; 8: anywhere") \
	X(reads, 0, 1000000, FIXED, 0, 0, "latency: reads a second") \
	X(reader, 0, 8, FIXED, 0, 0, "latency: the same as writer, for reads") \
	X(open, 0, 1024, FIXED, 0, 0, "latency: clients that pause 1/rate after each answer") \
	X(requests, 1, 1000000, FIXED, 1, 0, "latency: requests that are measured") \
	X(aim, 0, 2, FIXED, 0, 0, "latency: targets are for 0 writes, 1 reads, 2 deliveries") \
	X(median, 0, 60000000, FIXED, 0, 0, "latency: target in us; 0: none") \
	X(p99, 0, 60000000, FIXED, 0, 0, "latency: target in us; 0: none") \
	X(least, 0, 1000000, FIXED, 0, 0, "latency: target in requests a second") \
	X(crowd, 0, 1, SELDOM, 1, 1, "1: readers read often, and three share a node") \
	X(wrap, 0, 32, FIXED, 0, 0, "31 or 32: clocks and counts start below this power of 2") \
	X(event, 0, 7, FIXED, 0, 0, "latency: see enum event in latency/latency.h; 0: none") \
	X(victim, 0, 7, FIXED, 0, 0, "latency: seat of the host that the event strikes") \
	X(freeze, 0, 1000000, FIXED, 0, 0, "latency: us for which a host or a disk stalls") \
	X(worst, 0, 60000000, FIXED, 0, 0, "latency: target for the worst request in us; 0: none") \
	X(rot, 0, 1000, FAULT, 1, 60, "blocks of a running disk go bad, per mille of ticks") \
	X(misdirect, 0, 1000, FAULT, 1, 10, "disk writes that hit other blocks, per mille") \
	X(scrub, 0, 1000, FAULT, 1, 100, "the nodes scrub their journals, per mille of ticks") \
	X(forget, 0, 1, FIXED, 0, 0, "1: disks lose flushed writes; fits other knobs to that") \
	X(bulk, 0, 255, FIXED, 0, 0, "latency: bit N: the host at seat N has bulk writers") \
	X(bulk_programs, 1, 16, FIXED, 1, 0, "latency: bulk writers on each such host") \
	X(bulk_open, 1, 1024, FIXED, 256, 0, "latency: values that each keeps in flight") \
	X(bulk_length, 1, 32768, FIXED, 32000, 0, "latency: bytes of each of these values") \
	X(disk_rate, 0, 100000, FIXED, 0, 0, "latency: MB/s that a disk writes; 0: no limit") \
	X(unfair, 0, 1, FIXED, 0, 0, "latency: 1: nodes admit all values at once") \
	X(old_forms, 0, 1000, FAULT, 1, 300, "messages as from 0.8 after a restart, per mille")

/* struct sim_plan - the knobs of a run, each by its name */
struct sim_plan {
#define X(name, ...) uint64_t name;
	SIM_KNOBS(X)
#undef X
};

enum sim_knob {
#define X(name, ...) KNOB_##name,
	SIM_KNOBS(X)
#undef X
	SIM_KNOB_COUNT
};

/* The kinds of bulk loads, see bulk.c. */
enum sim_load {
	LOAD_NONE,
	LOAD_LEADER,
	LOAD_FOLLOWER,
	LOAD_FAST,
	LOAD_CATCH_UP,
	LOAD_IDLE,	/* from here on: scenes, see scene.c */
	LOAD_LEARNER,
	LOAD_RETURN,
	LOAD_HAND_OVER,
	LOAD_HAND_OVER_TWO,
	LOAD_PLANNED,
	LOAD_MAP,	/* from here on: see place.c */
	LOAD_EQUAL,
	LOAD_BAD_LINK,
	LOAD_BARRED,
	LOAD_CHASED,
	LOAD_GAPS,
	LOAD_REGIONS,
	LOAD_RESIGNS,
	LOAD_FLAPS,
	LOAD_LATENCY,	/* see latency/judge.c */
};

/**
 * struct sim_order - seed and options of a run
 * @seed: if the user did not set a knob, its value is drawn from this seed
 * @value: values that the user has set, by enum sim_knob
 * @given: the knobs that the user has set
 * @faults: sorted ids of faults; if @listed is set, these faults happen, and no others
 * @n_faults: number of @faults
 * @listed: the option "faults" was set
 * @story: script that the run follows (see story.c), or NULL
 * @load: the run is a bulk load of this kind
 */
struct sim_order {
	uint64_t seed;
	uint64_t value[SIM_KNOB_COUNT];
	bool given[SIM_KNOB_COUNT];
	uint64_t *faults;
	size_t n_faults;
	bool listed;
	struct story *story;
	enum sim_load load;
};

#define FAULT_NAME	40

/*
 * Make the id of a fault from its knob, its place (a node, client or link) and @number. The
 * simulator counts the occasions on which the fault could happen at that place, and @number selects
 * one of them. For example, "loss:1-2:16" is the loss of the 16th datagram from node 1 to node 2.
 */
static inline uint64_t sim_fault_id(enum sim_knob knob, uint8_t from, uint8_t to, uint32_t number)
{
	return (uint64_t)knob << 56 | (uint64_t)from << 48 | (uint64_t)to << 40 | number;
}

/* lie.c */
void lie_plan(struct sim_plan *plan, uint64_t seed);

/* draw.c */
bool order_parse(struct sim_order *order, const char *text);
void order_print(FILE *file, const struct sim_order *order);
bool order_lists(const struct sim_order *order, uint64_t fault);
const char *fault_name(uint64_t fault, char name[FAULT_NAME]);
bool plan_draw(struct sim_plan *plan, const struct sim_order *order);
uint64_t plan_value(const struct sim_plan *plan, enum sim_knob knob);
bool plan_is_fault(enum sim_knob knob);
const char *knob_name(enum sim_knob knob);
uint64_t plan_voters(const struct sim_plan *plan);
void plan_calm(struct sim_plan *plan);
void plan_print(const struct sim_plan *plan);
void plan_help(void);

#endif
