// SPDX-License-Identifier: GPL-2.0
/* The fields of all messages, and false values for them. See lie.c. */

#include "lie.h"
#include "types/ballot.h"

#define BODY		sizeof(struct paxos_wire_header)
#define AFTER(wire)	(BODY + sizeof(struct paxos_wire_##wire))

#define AT(type, base, wire, field, shape, costs)					\
	{ PAXOS_WIRE_##type, #wire "." #field,						\
	  (base) + offsetof(struct paxos_wire_##wire, field),				\
	  sizeof(((struct paxos_wire_##wire *)0)->field), LIE_##shape, costs }
#define FIELD(type, wire, field, shape, costs)	AT(type, BODY, wire, field, shape, costs)

/* The first bytes of a value. */
#define BYTES(type, offset, costs) \
	{ PAXOS_WIRE_##type, "bytes", offset, 8, LIE_BITS, costs }

/*
 * The module drops a datagram before it reaches the core if another field of the header is false.
 * forge.c and the fault "alter" cover those.
 */
#define HEADER(type)									\
	AT(type, 0, header, incarnation, BITS, 0),					\
	AT(type, 0, header, identity, BITS, 0),						\
	AT(type, 0, header, membership, NUMBER, 0),					\
	AT(type, 0, header, boot, NUMBER, 0),						\
	AT(type, 0, header, sequence, NUMBER, LIE_SELF)

#define OPTIONS(type, wire)								\
	FIELD(type, wire, options.voters, BITS, 0),					\
	FIELD(type, wire, options.window, NUMBER, 0),					\
	FIELD(type, wire, options.window_bytes, NUMBER, 0),				\
	FIELD(type, wire, options.alpha, NUMBER, 0),					\
	FIELD(type, wire, options.quorum_1, NUMBER, 0),					\
	FIELD(type, wire, options.quorum_2, NUMBER, 0),					\
	FIELD(type, wire, options.quorum_fast, NUMBER, 0),				\
	FIELD(type, wire, options.flags, BITS, 0)

#define RANGE(type, wire)								\
	FIELD(type, wire, decided.ballot, BALLOT, LIE_FACT),				\
	FIELD(type, wire, decided.first, NUMBER, LIE_FACT),				\
	FIELD(type, wire, decided.upto, NUMBER, LIE_FACT)

#define ENTRY(type, wire)								\
	AT(type, AFTER(wire), entry, digest, BITS, LIE_FACT),				\
	AT(type, AFTER(wire), entry, length, NUMBER, LIE_FACT),				\
	AT(type, AFTER(wire), entry, kind, NUMBER, LIE_FACT),				\
	AT(type, AFTER(wire), entry, flags, BITS, LIE_FACT),				\
	AT(type, AFTER(wire), entry, offset, NUMBER, LIE_FACT),				\
	AT(type, AFTER(wire), entry, instance, NUMBER, LIE_FACT),			\
	AT(type, AFTER(wire), entry, ballot, BALLOT, LIE_FACT),				\
	AT(type, AFTER(wire), entry, client, NUMBER, LIE_FACT),				\
	AT(type, AFTER(wire), entry, sequence, NUMBER, LIE_FACT)

#define CARRIED(type, wire, costs)							\
	ENTRY(type, wire), BYTES(type, AFTER(wire) + sizeof(struct paxos_wire_entry), costs)

#define ACCEPT(type)									\
	HEADER(type),									\
	FIELD(type, accept, ballot, BALLOT, LIE_FACT),					\
	RANGE(type, accept),								\
	FIELD(type, accept, entries, NUMBER, 0),					\
	FIELD(type, accept, flags, BITS, 0),						\
	FIELD(type, accept, pad, PAD, 0),						\
	CARRIED(type, accept, LIE_FACT)

#define VALUE_ID(type, wire)								\
	FIELD(type, wire, value.client, NUMBER, 0),					\
	FIELD(type, wire, value.sequence, NUMBER, 0),					\
	FIELD(type, wire, value.digest, BITS, 0)

static const struct lie_field fields[] = {
	HEADER(HELLO),
	OPTIONS(HELLO, hello),
	FIELD(HELLO, hello, prefix, NUMBER, 0),
	FIELD(HELLO, hello, trim, NUMBER, 0),
	FIELD(HELLO, hello, hash, BITS, 0),
	FIELD(HELLO, hello, highest, BALLOT, 0),
	FIELD(HELLO, hello, follows, BALLOT, 0),
	FIELD(HELLO, hello, nonce, NUMBER, 0),
	FIELD(HELLO, hello, echo, NUMBER, 0),
	FIELD(HELLO, hello, hears, BITS, 0),
	FIELD(HELLO, hello, saved, NUMBER, 0),
	FIELD(HELLO, hello, batch, NUMBER, LIE_HOLDS),
	FIELD(HELLO, hello, seen, NUMBER, LIE_HOLDS),
	FIELD(HELLO, hello, state, NUMBER, 0),
	FIELD(HELLO, hello, flags, BITS, 0),
	FIELD(HELLO, hello, key, NUMBER, 0),
	FIELD(HELLO, hello, above, NUMBER, 0),

	HEADER(INIT),
	OPTIONS(INIT, init),
	FIELD(INIT, init, voters, NUMBER, 0),
	FIELD(INIT, init, flags, BITS, 0),
	FIELD(INIT, init, jumps, NUMBER, 0),
	FIELD(INIT, init, pad, PAD, 0),
	AT(INIT, AFTER(init), voter, node, NUMBER, 0),
	AT(INIT, AFTER(init), voter, pad, PAD, 0),
	AT(INIT, AFTER(init), voter, incarnation, BITS, 0),

	HEADER(PREPARE),
	FIELD(PREPARE, prepare, ballot, BALLOT, 0),
	FIELD(PREPARE, prepare, nonce, NUMBER, 0),
	FIELD(PREPARE, prepare, from, NUMBER, 0),
	FIELD(PREPARE, prepare, page, NUMBER, 0),
	FIELD(PREPARE, prepare, flags, BITS, 0),
	FIELD(PREPARE, prepare, pad, PAD, 0),

	HEADER(PROMISE),
	FIELD(PROMISE, promise, ballot, BALLOT, 0),
	FIELD(PROMISE, promise, nonce, NUMBER, 0),
	FIELD(PROMISE, promise, from, NUMBER, 0),
	FIELD(PROMISE, promise, page, NUMBER, LIE_FACT),
	FIELD(PROMISE, promise, upto, NUMBER, LIE_FACT),
	FIELD(PROMISE, promise, trim, NUMBER, 0),
	FIELD(PROMISE, promise, entries, NUMBER, 0),
	FIELD(PROMISE, promise, flags, BITS, 0),
	FIELD(PROMISE, promise, pad, PAD, 0),
	ENTRY(PROMISE, promise),

	ACCEPT(ACCEPT),

	HEADER(ACCEPTED),
	FIELD(ACCEPTED, accepted, ballot, BALLOT, LIE_FACT),
	FIELD(ACCEPTED, accepted, first, NUMBER, LIE_FACT),
	FIELD(ACCEPTED, accepted, values, NUMBER, 0),
	FIELD(ACCEPTED, accepted, flags, BITS, 0),
	FIELD(ACCEPTED, accepted, pad, PAD, 0),
	AT(ACCEPTED, AFTER(accepted), vid, client, NUMBER, LIE_FACT),
	AT(ACCEPTED, AFTER(accepted), vid, sequence, NUMBER, LIE_FACT),
	AT(ACCEPTED, AFTER(accepted), vid, digest, BITS, LIE_FACT),

	HEADER(REFUSED),
	FIELD(REFUSED, refused, ballot, BALLOT, 0),
	FIELD(REFUSED, refused, highest, BALLOT, 0),
	FIELD(REFUSED, refused, instance, NUMBER, 0),
	FIELD(REFUSED, refused, trim, NUMBER, 0),
	FIELD(REFUSED, refused, upto, NUMBER, 0),
	FIELD(REFUSED, refused, reason, NUMBER, 0),
	FIELD(REFUSED, refused, pad, PAD, 0),

	HEADER(DECIDED),
	FIELD(DECIDED, decided, ballot, BALLOT, LIE_FACT),
	FIELD(DECIDED, decided, first, NUMBER, LIE_FACT),
	FIELD(DECIDED, decided, upto, NUMBER, LIE_FACT),

	HEADER(LEARN),
	FIELD(LEARN, learn, from, NUMBER, 0),
	FIELD(LEARN, learn, upto, NUMBER, 0),

	HEADER(VALUES),
	FIELD(VALUES, values, prefix, NUMBER, 0),
	FIELD(VALUES, values, trim, NUMBER, 0),
	FIELD(VALUES, values, asked, NUMBER, 0),
	FIELD(VALUES, values, entries, NUMBER, 0),
	FIELD(VALUES, values, flags, BITS, 0),
	FIELD(VALUES, values, pad, PAD, 0),
	CARRIED(VALUES, values, 0),

	HEADER(FETCH),
	FIELD(FETCH, fetch, instance, NUMBER, 0),
	FIELD(FETCH, fetch, ballot, BALLOT, 0),
	VALUE_ID(FETCH, fetch),
	FIELD(FETCH, fetch, missing, BITS, 0),
	FIELD(FETCH, fetch, pad, PAD, 0),

	HEADER(FRAGMENT),
	FIELD(FRAGMENT, fragment, instance, NUMBER, 0),
	FIELD(FRAGMENT, fragment, ballot, BALLOT, 0),
	VALUE_ID(FRAGMENT, fragment),
	FIELD(FRAGMENT, fragment, length, NUMBER, 0),
	FIELD(FRAGMENT, fragment, kind, NUMBER, 0),
	FIELD(FRAGMENT, fragment, index, NUMBER, 0),
	FIELD(FRAGMENT, fragment, further, NUMBER, 0),
	BYTES(FRAGMENT, AFTER(fragment), 0),

	HEADER(HEARTBEAT),
	FIELD(HEARTBEAT, heartbeat, ballot, BALLOT, 0),
	FIELD(HEARTBEAT, heartbeat, number, NUMBER, 0),
	FIELD(HEARTBEAT, heartbeat, promised, BALLOT, 0),
	FIELD(HEARTBEAT, heartbeat, prefix, NUMBER, 0),
	RANGE(HEARTBEAT, heartbeat),
	FIELD(HEARTBEAT, heartbeat, epoch_id, NUMBER, 0),
	FIELD(HEARTBEAT, heartbeat, flags, BITS, 0),
	FIELD(HEARTBEAT, heartbeat, successor, NUMBER, 0),
	FIELD(HEARTBEAT, heartbeat, flush, NUMBER, 0),
	FIELD(HEARTBEAT, heartbeat, unused, PAD, 0),

	HEADER(BARRIER),
	FIELD(BARRIER, barrier, ballot, BALLOT, 0),
	FIELD(BARRIER, barrier, number, NUMBER, 0),
	FIELD(BARRIER, barrier, point, NUMBER, LIE_FACT),
	FIELD(BARRIER, barrier, flags, BITS, 0),
	FIELD(BARRIER, barrier, pad, PAD, 0),

	HEADER(SUBMIT),
	FIELD(SUBMIT, submit, ballot, BALLOT, 0),
	FIELD(SUBMIT, submit, number, NUMBER, LIE_FACT),
	FIELD(SUBMIT, submit, base, NUMBER, LIE_FACT),
	FIELD(SUBMIT, submit, entries, NUMBER, 0),
	FIELD(SUBMIT, submit, flags, BITS, 0),
	FIELD(SUBMIT, submit, pad, PAD, 0),
	CARRIED(SUBMIT, submit, 0),

	HEADER(ANY),
	FIELD(ANY, any, ballot, BALLOT, 0),
	FIELD(ANY, any, from, NUMBER, LIE_FACT),
	FIELD(ANY, any, upto, NUMBER, LIE_FACT),
	FIELD(ANY, any, flags, BITS, LIE_FACT),
	FIELD(ANY, any, pad, PAD, 0),

	ACCEPT(FAST_ACCEPT),

	AT(LIVENESS, 0, liveness, run_id, NUMBER, 0),
	AT(LIVENESS, 0, liveness, epoch, NUMBER, 0),
	AT(LIVENESS, 0, liveness, number, NUMBER, 0),
	AT(LIVENESS, 0, liveness, echo_run_id, NUMBER, 0),
	AT(LIVENESS, 0, liveness, echo_number, NUMBER, 0),
	AT(LIVENESS, 0, liveness, flags, BITS, 0),

	HEADER(FEATURES),
	FIELD(FEATURES, features, nonce, NUMBER, 0),
	FIELD(FEATURES, features, features, BITS, 0),
	FIELD(FEATURES, features, release, BITS, 0),
	FIELD(FEATURES, features, flags, BITS, 0),
	FIELD(FEATURES, features, pad, PAD, 0),

	HEADER(PATH),
	FIELD(PATH, path, nonce, NUMBER, 0),
	FIELD(PATH, path, arrived, NUMBER, 0),
	FIELD(PATH, path, pad, PAD, 0),

	HEADER(PING),
	FIELD(PING, ping, serial, NUMBER, 0),
	FIELD(PING, ping, stamp, NUMBER, 0),
	FIELD(PING, ping, cost, NUMBER, 0),
	FIELD(PING, ping, priority, NUMBER, 0),
	FIELD(PING, ping, flags, BITS, 0),
	FIELD(PING, ping, spacing, NUMBER, 0),
};

/* Successive seeds get successive fields. */
const struct lie_field *falsify_pick(uint64_t seed)
{
	return &fields[seed % ARRAY_SIZE(fields)];
}

const struct lie_field *falsify_pick_another(uint8_t type, struct rng *rng)
{
	const struct lie_field *field;

	do
		field = &fields[rng_below(rng, ARRAY_SIZE(fields))];
	while (field->type != type || (field->offset < BODY && type != PAXOS_WIRE_LIVENESS));
	return field;
}

static uint64_t get(const uint8_t *at, uint16_t size)
{
	uint64_t number = 0;

	while (size--)
		number = number << 8 | *at++;
	return number;
}

static void put(uint8_t *at, uint16_t size, uint64_t number)
{
	for (; size--; number >>= 8)
		at[size] = (uint8_t)number;
}

static uint64_t false_number(const struct sim *sim, uint64_t real, struct rng *rng)
{
	switch (rng_below(rng, 8)) {
	case 0:
		return rng_below(rng, 2);
	case 1:
		return real - rng_between(rng, 1, 4);
	case 2:
		return real + 1;
	case 3:
	case 4:
		return real + rng_between(rng, 1, 2 * sim->plan.window);
	case 5:
		return real + (1ULL << rng_between(rng, 8, 63));
	case 6:
		return U64_MAX - rng_below(rng, 2) * rng_between(rng, 1, 100);
	default:
		return rng_next(rng);
	}
}

/* Counters around the real one, and on both sides of the limit of the plausibility check. */
static uint64_t false_counter(uint64_t real, struct rng *rng)
{
	static const uint64_t rises[] = {
		-1ULL, 0, 1, 1, 1000, 1000, 1ULL << 31, (1ULL << 32) - 1, 1ULL << 32, 1ULL << 33,
	};

	if (rng_chance(rng, 100))
		return PAXOS_BALLOT_COUNTER_MAX;
	return real + rises[rng_below(rng, ARRAY_SIZE(rises))];
}

static uint64_t false_ballot(const struct sim *sim, uint64_t real, uint8_t liar, struct rng *rng)
{
	const bool classic = (!real || paxos_ballot_is_classic(real)) != rng_chance(rng, 150);
	const uint64_t counter = false_counter(paxos_ballot_counter(real), rng);
	uint32_t owner = paxos_ballot_node(real);

	if (rng_chance(rng, 50))
		return 0;
	if (!owner || rng_chance(rng, 300))
		owner = rng_chance(rng, 700) ? liar : (uint32_t)rng_between(rng, 1, sim->n_nodes);
	return paxos_ballot_make(counter, owner, classic);
}

static uint16_t body_end(const struct lie_datagram *d)
{
	return d->len - PAXOS_WIRE_TAG;
}

/* Some fields must agree, such as the ballot of an ACCEPT and the ballots of its entries. */
static void replace_all(struct lie_datagram *d, uint64_t real, uint64_t number)
{
	uint16_t at;

	for (at = BODY; at < body_end(d); at += 8)
		if (get(d->bytes + at, 8) == real)
			put(d->bytes + at, 8, number);
}

/* Returns false if the datagram is too short to have the field. */
bool falsify_field(struct sim *sim, struct lie_datagram *d, const struct lie_field *field,
		   uint8_t liar, struct rng *rng)
{
	uint8_t *at = d->bytes + field->offset;
	uint64_t real, number;

	if (field->offset + field->size > body_end(d))
		return false;
	if (field->shape == LIE_BITS || field->shape == LIE_PAD) {
		at[rng_below(rng, field->size)] ^= (uint8_t)(1 << rng_below(rng, 8));
		return true;
	}
	real = get(at, field->size);
	number = field->shape == LIE_BALLOT ? false_ballot(sim, real, liar, rng) :
					      false_number(sim, real, rng);
	put(at, field->size, number);
	if (real && field->size == 8 && field->offset >= BODY && rng_chance(rng, 500))
		replace_all(d, real, number);
	return true;
}

static uint8_t type_of(const struct lie_datagram *d)
{
	return d->bytes[offsetof(struct paxos_wire_header, type)];
}

/* If the message is sent at a ballot of @owner, send it at a ballot of @liar instead. */
void falsify_owner(struct lie_datagram *d, uint8_t owner, uint8_t liar, struct rng *rng)
{
	const struct lie_field *field;
	uint64_t real, counter;

	for (field = fields; field < fields + ARRAY_SIZE(fields); field++) {
		if (field->type != type_of(d) || field->shape != LIE_BALLOT)
			continue;
		real = get(d->bytes + field->offset, 8);
		if (field->offset >= body_end(d) || paxos_ballot_node(real) != owner)
			return;
		counter = false_counter(paxos_ballot_counter(real), rng);
		replace_all(d, real,
			    paxos_ballot_make(counter, liar, paxos_ballot_is_classic(real)));
		return;
	}
}

/* Get the costs of all fields in which @d differs from @real. */
uint8_t falsify_costs(const struct lie_datagram *d, const struct lie_datagram *real)
{
	const struct lie_field *field;
	uint8_t costs = 0;

	for (field = fields; field < fields + ARRAY_SIZE(fields); field++)
		if (field->type == type_of(d) && field->offset + field->size <= body_end(d) &&
		    memcmp(d->bytes + field->offset, real->bytes + field->offset, field->size))
			costs |= field->costs;
	return costs;
}
