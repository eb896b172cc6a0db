// SPDX-License-Identifier: GPL-2.0
/* The state of a group, and functions on it that several parts of the core need. */

#include "state.h"

/*
 * In each boot, nonces count up from a different number. A member may be late in answering a HELLO
 * that this node sent in an earlier boot. That answer then matches no nonce of this boot.
 */
static u64 first_nonce(const struct paxos_config *config)
{
	u64 key[2];

	memcpy(key, config->incarnation, sizeof(key));
	return 1 + paxos_siphash_4u64(key, config->boot, config->node, 0, 0) / 2;
}

/**
 * paxos_core_init - initialize the state of a new group
 * @core: the group
 * @config: the operator's settings
 * @pool: memory for values and slots
 * @dir: zeroed memory for the log's ring of pages
 * @dir_size: length of @dir, from paxos_log_dir_size()
 * @volatile_store: there is no journal, so a record counts as durable as soon as it is made
 * @now: time in ms
 */
void paxos_core_init(struct paxos_core *core, const struct paxos_config *config,
		     struct paxos_pool *pool, struct paxos_slot **dir, u32 dir_size,
		     bool volatile_store, u64 now)
{
	memset(core, 0, sizeof(*core));
	core->config = *config;
	paxos_keyring_init(&core->keys, &config->key);
	core->overhead = config->encrypt ? PAXOS_WIRE_OVERHEAD : 0;
	core->state = PAXOS_STATE_CONFIGURED;
	core->volatile_store = volatile_store;
	core->now = now;
	core->hello_at = now;
	core->report_at = U64_MAX;
	core->nonce = first_nonce(config);
	core->features_nonce = core->nonce;
	paxos_log_init(&core->log, pool, dir, dir_size);
	core->log.window = config->window;
	core->log.window_bytes = config->window_bytes;
	paxos_pool_set_window(pool, config->window);
}

static void drop_arrival(struct paxos_intake *in, struct paxos_arrival **link,
			 struct paxos_pool *pool)
{
	struct paxos_arrival *a = *link;

	*link = a->next;
	in->memory -= paxos_arrival_memory(a);
	paxos_value_put(a->bytes.value);
	paxos_pool_put(pool, PAXOS_CHUNK_SMALL, a);
}

/* Drop the arrivals that have at least @number. */
void paxos_intake_drop_from(struct paxos_intake *in, u64 number, struct paxos_pool *pool)
{
	struct paxos_arrival **link = &in->first;

	for (in->last = NULL; *link && (*link)->number < number; link = &(*link)->next)
		in->last = *link;
	while (*link)
		drop_arrival(in, link, pool);
}

/* Go on at @number, and drop the arrivals below it. */
void paxos_intake_expect(struct paxos_intake *in, u64 number, struct paxos_pool *pool)
{
	in->expected = number;
	while (in->first && in->first->number < number)
		drop_arrival(in, &in->first, pool);
	if (!in->first)
		in->last = NULL;
}

/**
 * paxos_core_clear_intake - forget which values members submitted to this node
 * @core: the group
 *
 * The members send the values again.
 *
 * Context: any, under the group's lock.
 */
void paxos_core_clear_intake(struct paxos_core *core)
{
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		paxos_intake_drop_from(&core->intake[i], 0, core->log.pool);
		memset(&core->intake[i], 0, sizeof(core->intake[i]));
	}
	core->intake_waits = 0;
}

/**
 * paxos_core_clear - release all values and slots
 * @core: the group; its proposals, submissions and barriers must have been dropped
 *
 * Context: any, under the group's lock.
 */
void paxos_core_clear(struct paxos_core *core)
{
	unsigned int i;

	PAXOS_VIOLATED(core->proposals || core->submissions.count);
	PAXOS_VIOLATED(core->barriers.first);
	paxos_core_clear_intake(core);
	while (core->transfer.n)
		paxos_value_put(core->transfer.waiting[--core->transfer.n].value);
	core->transfer.nodes = 0;
	while (core->holding.nodes)
		paxos_holding_drop_first(&core->holding, (u8)(__ffs64(core->holding.nodes) + 1),
					 core->log.pool);
	for (i = 0; i < PAXOS_SPAN_MAX; i++) {
		if (core->fast.tally[i])
			paxos_pool_put(core->log.pool, PAXOS_CHUNK_SMALL, core->fast.tally[i]);
		core->fast.tally[i] = NULL;
	}
	paxos_change_release(core->kept);
	paxos_log_clear(&core->log);
}

/**
 * paxos_core_header - fill in the header of this node's messages
 * @core: the group
 * @header: filled in; its type, key and sequence are set to 0
 */
void paxos_core_header(const struct paxos_core *core, struct paxos_header *header)
{
	header->type = 0;
	header->key = 0;
	header->encrypted = false;
	header->sequence = 0;
	header->group = core->config.group;
	header->sender = core->config.node;
	header->boot = core->config.boot;
	header->membership = core->membership.version;
	memcpy(header->incarnation, core->config.incarnation, PAXOS_ID_BYTES);
	memcpy(header->identity, core->identity, PAXOS_ID_BYTES);
}

/**
 * paxos_core_options - get the options in force
 * @core: the group
 * @options: set to the options of the membership; before "group init", set to the options that this
 *	command would use
 */
void paxos_core_options(const struct paxos_core *core, struct paxos_options *options)
{
	const struct paxos_config *c = &core->config;
	int i;

	if (paxos_core_has_identity(core)) {
		*options = core->membership.options;
		return;
	}
	memset(options, 0, sizeof(*options));
	if (c->role == PAXOS_ROLE_VOTER)
		options->voters = paxos_core_self(core);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (core->peer[i].present && core->peer[i].role == PAXOS_ROLE_VOTER)
			options->voters |= BIT_ULL(i);
	options->window = c->window;
	options->window_bytes = c->window_bytes;
	options->alpha = c->window;
	paxos_quorum_default(&options->quorum, hweight64(options->voters));
	if (c->quorum_1)
		options->quorum.phase_1 = c->quorum_1;
	if (c->quorum_2)
		options->quorum.phase_2 = c->quorum_2;
	paxos_quorum_raise_fast(&options->quorum);
	if (c->quorum_fast)
		options->quorum.fast = c->quorum_fast;
	options->fast = c->fast;
}

/**
 * paxos_core_alarm - report to userspace that something is wrong
 * @core: the group
 * @alarm: enum paxos_alarm
 * @node: the member that is affected, 0 = this node
 * @instance: the instance, 0 = none
 * @ob: the outbox
 *
 * Return: the note, or NULL if the outbox has no room.
 */
struct paxos_note *paxos_core_alarm(struct paxos_core *core, u8 alarm, u8 node, u64 instance,
				    struct paxos_outbox *ob)
{
	struct paxos_note *note = paxos_outbox_note(ob, PAXOS_NOTE_ALARM);

	if (!note)
		return NULL;
	note->reason = alarm;
	note->node = node ? node : core->config.node;
	note->instance = instance;
	return note;
}

/**
 * paxos_core_proposal - find the proposal with a ballot
 * @core: the group
 * @ballot: the ballot
 *
 * Return: the proposal, or NULL.
 */
struct paxos_proposal *paxos_core_proposal(const struct paxos_core *core, u64 ballot)
{
	struct paxos_proposal *p;

	for (p = core->proposals; p; p = p->next)
		if (p->ballot == ballot)
			return p;
	return NULL;
}

/* @value is chosen in the instance that @p awaits. See paxos_core_tell_chosen(). */
void paxos_core_tell_proposal(struct paxos_proposal *p, const struct paxos_value *value,
			      struct paxos_outbox *ob)
{
	struct paxos_note *note = p->granted ? NULL : paxos_outbox_note(ob, PAXOS_NOTE_CHOSEN);

	if (note) {
		note->owner = p->owner;
		note->ballot = p->ballot;
		note->instance = paxos_proposal_awaited(p);
		note->id = value->id;
		note->kind = value->kind;
	}
	paxos_proposal_end_phase_2(p);
	if (p->single)
		p->phase = PAXOS_PHASE_OVER;
}

/**
 * paxos_core_tell_chosen - end phase 2 of the proposals for one decided instance
 * @core: the group
 * @slot: the slot of the instance; it contains the chosen value
 * @ob: the outbox
 *
 * Each proposal has an owner, the program that made it. The owner normally gets a note that the
 * value is chosen. If the owner has granted the ballot to the kernel, it gets no such note.
 * Instead, paxos_leader_finished() tells the owner how far the instances below &paxos_grant.first
 * are decided.
 */
void paxos_core_tell_chosen(struct paxos_core *core, const struct paxos_slot *slot,
			    struct paxos_outbox *ob)
{
	struct paxos_proposal *p;

	for (p = core->proposals; p; p = p->next)
		if (paxos_proposal_awaited(p) == slot->instance)
			paxos_core_tell_proposal(p, slot->chosen, ob);
}

/**
 * paxos_core_end_proposal - stop sending messages with a ballot
 * @core: the group
 * @ballot: the ballot of a grant that is ending
 *
 * The program that granted the ballot may itself have requested ACCEPTs with this ballot. When the
 * grant ends, this node must stop sending those ACCEPTs, too. P11, P16
 */
void paxos_core_end_proposal(struct paxos_core *core, u64 ballot)
{
	struct paxos_proposal *p = paxos_core_proposal(core, ballot);

	if (p)
		p->phase = PAXOS_PHASE_OVER;
}

/* Get the members whose HELLOs this node has received lately. */
u64 paxos_core_heard(const struct paxos_core *core)
{
	u64 members, heard = 0;

	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (paxos_core_hears(core, peer))
			heard |= members & -members;
	}
	return heard;
}

/*
 * Get the voters that may still have their state. A voter is known to have lost its state if its
 * incarnation differs from the incarnation that the membership lists for it.
 */
u64 paxos_core_voters_with_state(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 voters = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct paxos_voter *voter = &m->voter[i];
		const struct paxos_peer *peer = &core->peer[voter->node - 1];
		const u8 *incarnation = voter->node == core->config.node ?
					core->config.incarnation : peer->incarnation;

		if ((voter->node != core->config.node && !peer->heard) ||
		    !memcmp(incarnation, voter->incarnation, PAXOS_ID_BYTES))
			voters |= paxos_node_bit(voter->node);
	}
	return voters;
}

/**
 * paxos_core_send_hello - send HELLO
 * @core: the group
 * @to: members that get it, bit node - 1 for each
 * @ask: ask for a HELLO in return, which proves that the member is up
 * @ob: the outbox
 *
 * Return: the message, or NULL if @to is 0 or the outbox has no room.
 */
struct paxos_out *paxos_core_send_hello(struct paxos_core *core, u64 to, bool ask,
					struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_HELLO, to);

	if (!out)
		return NULL;
	paxos_core_options(core, &out->msg.hello.options);
	out->msg.hello.prefix = core->log.prefix;
	out->msg.hello.trim = core->log.trim;
	out->msg.hello.hash = core->log.hash;
	out->msg.hello.highest = core->highest_seen;
	out->msg.hello.follows = core->leader.ballot;
	out->msg.hello.hears = paxos_core_heard(core);
	out->msg.hello.state = paxos_core_hangs(core) ? PAXOS_STATE_NON_VOTING : core->state;
	out->msg.hello.manual = core->config.manual || core->divergence.copied;
	out->msg.hello.encrypt = core->config.encrypt;
	out->msg.hello.journal = !core->volatile_store;
	out->msg.hello.silenced = paxos_core_is_silenced(core) || paxos_core_hangs(core);
	out->msg.hello.saved = core->config.probe ? PAXOS_WIRE_PROBE : core->saved;
	out->msg.hello.batch = core->batch;
	out->msg.hello.key = core->keys.key[core->keys.newest].id;
	out->msg.hello.above = (u32)(max(core->log.top, core->log.prefix) - core->log.prefix);
	if (ask)
		out->msg.hello.nonce = ++core->nonce;
	return out;
}

/* Get the members to which this node may send what needs all bits of @features. P41 */
u64 paxos_features_members(const struct paxos_core *core, u64 features)
{
	u64 members, able = 0;

	if (features & ~core->config.release.features)
		return 0;
	for (members = core->members; members; members &= members - 1)
		if (!(features & ~core->peer[__ffs64(members)].features.release.features))
			able |= members & -members;
	return able;
}
