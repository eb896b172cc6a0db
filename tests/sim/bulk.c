// SPDX-License-Identifier: GPL-2.0
/*
 * A bulk load tests the congestion control. In a group with the module's default options and
 * without faults, one program submits values as fast as its node takes them:
 *
 * leader	at the leader (ACCEPT, FRAGMENT)
 * follower	at a follower (SUBMIT)
 * fast		at a follower, with as many open values as fast rounds allow
 * catch-up	at the leader; then a learner joins, and only its catching up is measured (VALUES)
 *
 * The load runs twice: first on unlimited links, for reference. With the knob "slow", the slow node
 * is another follower, or the learner. If the links reorder datagrams, the load also runs on links
 * that do not, and is compared with that run. All checkers run as usual.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "fast/fast.h"
#include "latency/latency.h"
#include "sim.h"
#include "types/ballot.h"

#define CLIENT		(SIM_SUBMITTERS + 100)
#define BATCH		64		/* values in one request */
#define PERIOD		100		/* us between two turns of the program */
#define QUIET		1000000		/* us with one leader before the load begins */
#define PATIENCE	30000000	/* us for the whole load */
#define SHORT_DELAY	20		/* us on an unlimited link */

#define MOST_BYTES	1.15		/* of the reference */
#define LEAST_USE	0.8		/* of the possible rate, or of the rate in order */
#define LEAST_SHARE	0.25		/* of the possible rate, beside TCP */
#define MOST_SHARE	0.6

/* Rate of the bottleneck in Mbit/s, 0 = there is none. A slow follower is not in the quorum. */
static uint64_t bottleneck(const struct sim_plan *plan, enum sim_load load)
{
	if (load == LOAD_CATCH_UP && plan->slow && (!plan->rate || plan->slow < plan->rate))
		return plan->slow;
	return plan->rate;
}

static uint64_t most_open(const struct sim *sim)
{
	if (sim->scene.open)
		return sim->scene.open;
	return min(sim->plan.window, sim->order->load == LOAD_FAST ? PAXOS_SPAN_MAX / 2 : U64_MAX);
}

bool bulk_proposed(const struct sim *sim, uint64_t id, uint64_t sequence)
{
	if (is_timed(sim))
		return steady_proposed(sim, id, sequence) || flood_proposed(id, sequence);
	if (scene_proposed(sim, id, sequence))
		return true;
	return id == CLIENT && sequence && sequence <= sim->bulk.submitted + BATCH;
}

void bulk_count(struct sim *sim, uint8_t type, uint16_t len)
{
	if (sim->bulk.begun && !sim->bulk.took && type < ARRAY_SIZE(sim->bulk.by_type))
		sim->bulk.by_type[type] += len + SIM_HEADERS;
}

static void wake(struct sim *sim, uint64_t after)
{
	queue_push(sim, (struct sim_event){ .at = sim->now + after, .type = SIM_BULK });
}

void bulk_start(struct sim *sim)
{
	if (!sim->order->load)
		return;
	if (is_timed(sim))
		return steady_start(sim);
	sim->bulk.count = sim->plan.load;
	sim->unlimited = true;
	scene_start(sim);
	wake(sim, QUIET);
}

static void begin_measuring(struct sim *sim)
{
	sim_note(sim, "the measurement begins");
	memset(sim->port, 0, sizeof(sim->port));
	sim->unlimited = false;
	sim->bulk.begun = sim->now;
}

static void end_measuring(struct sim *sim)
{
	struct sim_bulk *b = &sim->bulk;

	if (b->took)
		return;
	b->took = max(sim->now - b->begun, 1);
	memcpy(b->port, sim->port, sizeof(b->port));
}

static bool begin_load(struct sim *sim)
{
	const enum sim_load load = sim->order->load;
	const uint8_t voters = (uint8_t)plan_voters(&sim->plan);
	struct sim_bulk *b = &sim->bulk;
	uint32_t i;

	for (i = 0; i < voters; i++)
		if (!b->ballot[i] || b->ballot[i] != b->ballot[0])
			return false;
	b->leader = paxos_ballot_node(b->ballot[0]);
	b->at = load == LOAD_FOLLOWER || load == LOAD_FAST ? b->leader % voters + 1 : b->leader;
	b->lost = 0;
	if (load == LOAD_CATCH_UP)
		return true;
	sim->slow_node = (b->leader + 1) % voters + 1;
	begin_measuring(sim);
	return true;
}

void bulk_timer(struct sim *sim)
{
	struct sim_bulk *b = &sim->bulk;
	uint64_t n;

	if (!b->at && !begin_load(sim))
		return wake(sim, QUIET);
	if (sim->order->load >= LOAD_MAP)
		return wake(sim, place_turn(sim, CLIENT));
	do {
		n = most_open(sim) - sim_node(sim, b->at)->core.submissions.count;
		n = min(min(n, BATCH), b->count - b->submitted);
		n = submitter_submit(sim, b->at, CLIENT, b->submitted + 1, (uint32_t)n);
		b->submitted += n;
	} while (n);
	if (b->submitted < b->count)
		wake(sim, PERIOD);
}

/* Do the nodes up to @last have all that the program's node has? */
static bool is_level(struct sim *sim, uint64_t last)
{
	uint32_t i;

	for (i = 0; i < last; i++)
		if (!sim->node[i].up ||
		    sim->node[i].core.log.prefix != sim_node(sim, sim->bulk.at)->core.log.prefix)
			return false;
	return true;
}

/* Has a host sent several times what any load needs? Such a run would take long to simulate. */
static bool has_collapsed(const struct sim *sim)
{
	const uint64_t copy = sim->plan.load * (sim->plan.length + 100) + 1000000;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (sim->port[i].offered > 2 * sim->n_nodes * copy)
			return true;
	return false;
}

/* Called after each event. Returns true when the run is over. */
bool bulk_watch(struct sim *sim)
{
	struct sim_bulk *b = &sim->bulk;
	uint32_t i;

	if (is_timed(sim))
		return steady_watch(sim);
	for (i = 0; i < plan_voters(&sim->plan); i++) {
		const uint64_t ballot = sim->node[i].core.leader.ballot;

		b->lost += b->ballot[i] && b->ballot[i] != ballot;
		b->ballot[i] = ballot;
	}
	if (sim->order->load >= LOAD_MAP)
		return place_is_over(sim);
	scene_watch(sim);
	if (sim->now > b->begun + PATIENCE || has_collapsed(sim)) {
		end_measuring(sim);
		sim_fail(sim, "bulk: given up with %" PRIu64 " of %" PRIu64 " values submitted",
			 b->submitted, b->count);
	}
	if (b->submitted < b->count || sim_node(sim, b->at)->core.submissions.count)
		return false;
	if (sim->order->load >= LOAD_HAND_OVER && sim->scene.act < 2)
		return false;
	if (!b->begun) {
		if (is_level(sim, plan_voters(&sim->plan))) {
			begin_measuring(sim);
			node_start(sim, sim_node(sim, sim->slow_node), false);
		}
		return false;
	}
	if (is_level(sim, sim->n_nodes))
		b->level = max(sim->now - b->begun, 1);
	if (b->level || sim->order->load != LOAD_CATCH_UP)
		end_measuring(sim);
	return b->level;
}

/* Make @order a bulk load. The links and the length of the values are left to the seed. */
bool bulk_order(struct sim_order *order, const char *kind)
{
	static const char *const kinds[] = {
		[LOAD_LEADER] = "leader", [LOAD_FOLLOWER] = "follower", [LOAD_FAST] = "fast",
		[LOAD_CATCH_UP] = "catch-up", [LOAD_IDLE] = "idle", [LOAD_LEARNER] = "learner",
		[LOAD_RETURN] = "return", [LOAD_HAND_OVER] = "hand-over",
		[LOAD_HAND_OVER_TWO] = "hand-over-two", [LOAD_PLANNED] = "planned",
		[LOAD_MAP] = "map", [LOAD_EQUAL] = "equal", [LOAD_BAD_LINK] = "bad-link",
		[LOAD_BARRED] = "barred", [LOAD_CHASED] = "chased", [LOAD_GAPS] = "gaps",
		[LOAD_REGIONS] = "regions", [LOAD_RESIGNS] = "resigns", [LOAD_FLAPS] = "flaps",
	};
	static const char *const knobs[] = {
		"nodes=3", "learners=0", "quorum_2=0", "quorum_fast=0", "window=1024",
		"window_bytes=8388608", "log_size=67108864", "candidates=1", "liveness=1", "key=0",
		"clients=0", "depose=0", "rangers=0", "readers=0", "rogues=0", "submitters=0",
		"renew=0", "rush=0", "disk=0", "slow=0", "end=86400000", "join=86400000",
		"faults=none", "hole=0",
	};
	enum sim_knob k;
	size_t i;

	for (i = LOAD_LEADER; i < ARRAY_SIZE(kinds); i++)
		if (!strcmp(kind, kinds[i]))
			order->load = (enum sim_load)i;
	for (k = 0; k < SIM_KNOB_COUNT; k++)
		order->given[k] = plan_is_fault(k);
	for (i = 0; i < ARRAY_SIZE(knobs); i++)
		order_parse(order, knobs[i]);
	if (order->load == LOAD_FAST)
		order_parse(order, "fast=1");
	if (order->load == LOAD_CATCH_UP) {
		order_parse(order, "nodes=4");
		order_parse(order, "learners=1");
	}
	if (order->load >= LOAD_MAP)
		place_order(order);
	return order->load;
}

static void set(struct sim_order *order, enum sim_knob knob, uint64_t value)
{
	order->given[knob] = true;
	order->value[knob] = value;
}

/* Fix the size of the load, so that the reference has the same values. */
static void size_load(struct sim_order *order, const struct sim_plan *plan)
{
	const uint64_t copies = order->load == LOAD_CATCH_UP ? 1 : max(plan->nodes - 1, 1);
	const uint64_t mbit = bottleneck(plan, order->load) ?: 100;
	uint64_t length = plan->length ?: 1000, count;

	if (!order->given[KNOB_length] && order->load == LOAD_FAST)
		length = min(length, PAXOS_INLINE_MAX);
	count = min(2 * mbit * 125000 / copies, plan->log_size / 4) / length;
	set(order, KNOB_bytes, PAXOS_VALUE_MAX);
	set(order, KNOB_length, length);
	set(order, KNOB_load, plan->load ?: max(min(count, 16000), 1));
	/* Half of the shortest election timeout must be enough for a round trip. */
	if (!order->given[KNOB_delay])
		set(order, KNOB_delay, plan->delay / 5);
}

/* The hosts whose datagrams make the load. A learner may get its values from any voter. */
static struct sim_port senders(const struct sim *sim, const struct sim_port *port, uint8_t node)
{
	struct sim_port sum = { 0 };
	uint32_t i;

	if (sim->order->load != LOAD_CATCH_UP)
		return port[node - 1];
	for (i = 0; i < plan_voters(&sim->plan); i++) {
		sum.offered += port[i].offered;
		sum.dropped += port[i].dropped;
	}
	return sum;
}

/* In fast rounds the program's node sends the values, otherwise the leader sends the most. */
static struct sim_port busiest(const struct sim *sim)
{
	return senders(sim, sim->bulk.port,
		       sim->order->load == LOAD_FAST ? sim->bulk.at : sim->bulk.leader);
}

/* The least of the link's rate, a window for each round trip, and the reference; in Mbit/s. */
static double possible_rate(const struct sim *sim, const struct sim *reference)
{
	const struct sim_plan *plan = &sim->plan;
	const double bits = 8.0 * (double)busiest(reference).offered;
	const double open = (double)min(most_open(sim), plan->window_bytes / plan->length);
	/* A follower's value stays open for two round trips. */
	const double trip = (double)plan->delay * (sim->order->load == LOAD_FOLLOWER ? 4 : 2);
	const double link = (double)bottleneck(plan, sim->order->load);
	const double rate = min(bits / (double)plan->load * open / trip,
				bits / (double)reference->bulk.took);

	return link ? min(link, rate) : rate;
}

static bool verdict(bool good)
{
	puts(good ? "" : " -- FAILED");
	return good;
}

static bool check_bytes(const char *who, struct sim_port is, struct sim_port was)
{
	const double ratio = (double)is.offered / (double)was.offered;

	printf("bytes of the %s: %" PRIu64 ", %.3f times the reference; its queue dropped %" PRIu64,
	       who, is.offered, ratio, is.dropped);
	return verdict(ratio <= MOST_BYTES);
}

static bool check_use(const struct sim *sim, const struct sim *reference)
{
	const bool learns = sim->order->load == LOAD_CATCH_UP;
	const uint64_t took = sim->bulk.took;
	const struct sim_port port = busiest(sim);
	const uint64_t moved = port.offered - port.dropped - (learns ? sim->slow_port.dropped : 0);
	const double rate = 8.0 * (double)moved / (double)took;
	const double possible = possible_rate(sim, reference);

	printf("use: %.0f %%, %.1f of %.1f Mbit/s for %" PRIu64 " ms", 100 * rate / possible, rate,
	       possible, took / 1000);
	if (sim->plan.rival)
		return verdict(rate >= LEAST_SHARE * possible && rate <= MOST_SHARE * possible);
	return verdict(rate >= LEAST_USE * possible);
}

static bool check_reordered(const struct sim *sim, const struct sim *ordered)
{
	const double ratio = (double)ordered->bulk.took / (double)sim->bulk.took;

	printf("rate: %.0f %% of that without reordering, %" PRIu64 " ms for %" PRIu64, 100 * ratio,
	       sim->bulk.took / 1000, ordered->bulk.took / 1000);
	return verdict(!ordered->failed && ratio >= LEAST_USE);
}

static void print_details(const struct sim *sim, const struct sim *reference)
{
	uint64_t longest = 0;
	uint8_t i;

	for (i = 0; i < sim->n_nodes; i++)
		longest = max(longest, sim->port[i].longest);
	printf("longest wait in a host's queue: %.1f ms\n", (double)longest / 1000);
	if (sim->plan.slow)
		printf("slow link: longest wait %.1f ms, dropped %" PRIu64 " of %" PRIu64
		       " bytes; its node has all values after %" PRIu64 " ms\n",
		       (double)sim->slow_port.longest / 1000, sim->slow_port.dropped,
		       sim->slow_port.offered, sim->bulk.level / 1000);
	printf("kB of all hosts (reference):");
	for (i = 0; i < ARRAY_SIZE(sim->bulk.by_type); i++)
		if (sim->bulk.by_type[i] >= 1000 || reference->bulk.by_type[i] >= 1000)
			printf(" %s %" PRIu64 " (%" PRIu64 ")", paxos_wire_type_name(i),
			       sim->bulk.by_type[i] / 1000, reference->bulk.by_type[i] / 1000);
	putchar('\n');
}

/* @ordered is the run without reordering, NULL = @sim is that run. */
static bool judge(const struct sim *sim, const struct sim *reference, const struct sim *ordered)
{
	const enum sim_load load = sim->order->load;
	const struct sim_bulk *b = &sim->bulk, *was = &reference->bulk;
	bool good = !sim->failed;

	if (sim->failed)
		printf("%s -- FAILED\n", sim->what);
	if (!b->begun)
		return false;
	printf("leaders lost, summed over the voters: %u", b->lost);
	good &= verdict(!b->lost);
	/* Bytes count until the last node has all values, because a voter may trail the quorum. */
	good &= check_bytes(load == LOAD_CATCH_UP ? "voters" : "leader",
			    senders(sim, sim->port, b->leader),
			    senders(reference, reference->port, was->leader));
	if (b->at != b->leader)
		good &= check_bytes("submitter", senders(sim, sim->port, b->at),
				    senders(reference, reference->port, was->at));
	good &= ordered ? check_reordered(sim, ordered) : check_use(sim, reference);
	if (load == LOAD_FAST) {
		printf("fast quorums: %" PRIu64 ", in the reference %" PRIu64,
		       sim->fast[PAXOS_FAST_DECIDED], reference->fast[PAXOS_FAST_DECIDED]);
		/* A slow voter may prevent fast quorums. */
		good &= verdict(sim->fast[PAXOS_FAST_DECIDED] || sim->plan.slow);
	}
	print_details(sim, reference);
	return good;
}

/* Run the load and its reference, and print the figures. Returns the exit status. */
int bulk_compare(const struct sim_order *order, enum sim_trace trace)
{
	struct sim_order limited = *order, in_order, unlimited;
	struct sim *reference, *sim = NULL, *ordered = NULL;
	struct sim_plan plan;
	bool good = false;

	if (order->load >= LOAD_MAP)
		return place_play(order, trace);
	if (order->load >= LOAD_IDLE)
		return scene_play(order, trace);
	if (!plan_draw(&plan, order))
		return 2;
	size_load(&limited, &plan);
	limited.listed &= !plan.loss;
	in_order = limited;
	set(&in_order, KNOB_jitter, 0);
	set(&in_order, KNOB_reorder, 0);
	unlimited = in_order;
	set(&unlimited, KNOB_loss, 0);
	set(&unlimited, KNOB_rate, 0);
	set(&unlimited, KNOB_slow, 0);
	set(&unlimited, KNOB_delay, SHORT_DELAY);
	printf("rate=%" PRIu64 " slow=%" PRIu64 " queue=%" PRIu64 " delay=%" PRIu64
	       " length=%" PRIu64 " load=%" PRIu64, plan.rate, plan.slow, plan.queue,
	       limited.value[KNOB_delay], limited.value[KNOB_length], limited.value[KNOB_load]);
	printf(" mtu=%" PRIu64 " jitter=%" PRIu64 " reorder=%" PRIu64 "\n", plan.mtu, plan.jitter,
	       plan.reorder);
	reference = sim_run(&unlimited, SIM_TRACE_NONE, NULL);
	if (reference->failed) {
		printf("on unlimited links: %s -- FAILED\n", reference->what);
	} else {
		if (plan.jitter || plan.reorder)
			ordered = sim_run(&in_order, SIM_TRACE_NONE, NULL);
		sim = sim_run(&limited, trace, NULL);
		good = judge(sim, reference, ordered);
	}
	free(ordered);
	free(sim);
	free(reference);
	return !good;
}
