/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Scenes of latency, see judge.c. Their knobs name a host by its seat: seat 0 is the leader, and
 * the followers come after it. The voter that is down has the last seat. Times are in us.
 */
#ifndef SIM_LATENCY_H
#define SIM_LATENCY_H

#include "sim.h"

#define ANY_SEAT	SIM_NODES	/* each request begins at a random host */

#define FLOOD_PROGRAMS	16		/* bulk writers on one host, at most */

#define AWAY		200000		/* us between the death of a follower and its return */
#define FAILOVERS	5		/* leaders that are cut off */
#define CATCH_UP	1000000		/* us between the return of one and the clients' move */
#define REST		1400000		/* us between that return and the next failover */

/* The values of the knob "event". */
enum event {
	EVENT_NONE,
	EVENT_LEADER_DIES,
	EVENT_LEADER_RESIGNS,
	EVENT_FOLLOWER_DIES,	/* and returns */
	EVENT_VOTERS_CHANGE,	/* a follower becomes a learner, and a voter again */
	EVENT_HOST_STALLS,
	EVENT_DISK_STALLS,
	EVENT_LEADERS_ARE_CUT_OFF,	/* one after another, each for the time of "freeze" */
};

/* The reasons for an event SIM_STEADY. */
enum turn { TURN_BEGIN, TURN_DUE, TURN_RETRY, TURN_EVENT, TURN_REVERT, TURN_FLOOD };

enum measure {
	MEASURE_WRITE,		/* until the writer's node reports the instance */
	MEASURE_READ,		/* until the barrier ends */
	MEASURE_DELIVERY,	/* until a follower without a writer has the written value */
	MEASURES
};

struct sample {
	uint64_t due;
	uint64_t took;
	uint64_t sequence;
	uint8_t node;
};

/**
 * struct latency_result - what a scene has measured after its warm-up
 * @sample: the requests that have ended; the caller of sim_run() frees them
 * @count: their number
 * @disturbed: the slowest request from the warm-up until the group must have recovered
 * @leader: seat of the leader after the event
 * @begun: time when the first measured request was due, 0 = not yet
 * @ended: time when the last one ended
 * @flooded: values of bulk writers that have ended since @begun
 * @sent: datagrams to hosts that are up, by type
 * @repeats: those of them that only a loss would justify
 */
struct latency_result {
	struct sample *sample[MEASURES];
	uint32_t count[MEASURES];
	struct sample disturbed;
	uint64_t leader;
	uint64_t begun;
	uint64_t ended;
	uint64_t flooded;
	uint32_t sent[PAXOS_WIRE_LIVENESS + 1];
	uint32_t repeats[PAXOS_WIRE_LIVENESS + 1];
};

static inline bool is_timed(const struct sim *sim)
{
	return sim->order->load == LOAD_LATENCY;
}

static inline uint64_t seats_up(const struct sim_plan *plan)
{
	return plan->nodes - plan->down;
}

static inline bool event_kills(const struct sim_plan *plan)
{
	return plan->event == EVENT_LEADER_DIES || plan->event == EVENT_FOLLOWER_DIES ||
	       plan->event == EVENT_LEADERS_ARE_CUT_OFF;
}

static inline uint8_t node_at_seat(const struct sim *sim, uint64_t seat)
{
	return (uint8_t)((sim->bulk.leader - 1 + seat) % sim->n_nodes + 1);
}

/* clients.c */
void steady_start(struct sim *sim);
void steady_timer(struct sim *sim, const struct sim_event *event);
void steady_written(struct sim *sim, const struct sim_node *node, const struct paxos_submission *s);
void steady_read(struct sim *sim, const struct sim_node *node, const struct paxos_barrier *b);
bool steady_proposed(const struct sim *sim, uint64_t id, uint64_t sequence);
void steady_make_room(struct sim *sim);
bool steady_watch(struct sim *sim);

/* flood.c */
void flood_begin(struct sim *sim, uint64_t after);
bool flood_owns(uint64_t client);
bool flood_proposed(uint64_t client, uint64_t sequence);
void flood_turn(struct sim *sim, uint8_t index);
void flood_written(struct sim *sim, const struct paxos_submission *s);
void flood_before_submit(const struct sim *sim, struct sim_node *node);

/* events.c */
const char *event_name(const struct sim_plan *plan);
void events_start(void);
void event_begin(struct sim *sim);
bool event_revert(struct sim *sim);
uint64_t event_client_seat(const struct sim *sim, uint64_t seat);
uint64_t event_trim_limit(void);
uint64_t event_disk_stall(const struct sim *sim, uint8_t node);
uint64_t event_leader_seat(struct sim *sim);

/* hosts.c */
uint64_t hosts_tick_time(struct sim *sim, struct sim_node *node, uint64_t deadline);
uint64_t hosts_flush_time(const struct sim *sim, uint8_t node, uint64_t bytes, struct rng *rng);
bool hosts_lose(struct sim *sim, uint8_t from, uint8_t to, struct rng *rng);

/* repeats.c */
void repeats_start(void);
void repeats_count(struct sim *sim, uint8_t from, uint8_t to, const struct paxos_msg *msg);

/* formula.c */
double formula_datagrams(uint64_t length);
double formula_window(uint64_t loss);
double formula_floor(const struct sim_plan *plan, enum measure what);
double formula_limit(const struct sim_plan *plan, enum measure what, bool tail, uint32_t count);
double formula_slowest(const struct sim_plan *plan, enum measure what, uint32_t count);
double formula_backlog(const struct sim_plan *plan, double rate, bool tail);
bool formula_elects(const struct sim_plan *plan);
double formula_worst(const struct sim_plan *plan);
double formula_recovery(const struct sim_plan *plan);

/* settings.c */
bool settings_draw(struct sim_order *order, struct sim_plan *plan);
void settings_print(const struct sim_plan *plan);

/* judge.c */
int judge_scenes(const struct sim_order *order, uint64_t count, enum sim_trace trace);

#endif
