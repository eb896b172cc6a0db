// SPDX-License-Identifier: GPL-2.0
/*
 * Restoring: reads the batches of a journal in order. Each slot replaces the earlier ones of its
 * instance. After the last batch, the log is decided again up to the prefix in the journal, in the
 * same way as before the crash. P33
 */

#include "bootstrap.h"
#include "change.h"
#include "restore.h"
#include "step.h"

/* Instances that are decided again between two resets of the outbox. */
#define CHUNK	1024

static int fail(struct paxos_restore *r, u64 instance, const char *why)
{
	r->why = why;
	r->instance = instance;
	return -EBADMSG;
}

/* Get a slot, or memory for a value. If the pool has no free chunks, ask for some. */
static bool may_retry(struct paxos_restore *r, struct paxos_pool *pool)
{
	paxos_pool_drain(pool);
	return r->refill(r);
}

static struct paxos_value *copy_value(struct paxos_restore *r, struct paxos_core *core,
				      const struct paxos_vid *id, u8 kind, const u8 *bytes,
				      u32 length)
{
	struct paxos_value *value;
	bool full = false;

	do
		value = paxos_value_alloc(core->log.pool, length, kind, &full);
	while (!value && !full && may_retry(r, core->log.pool));
	if (!value)
		return NULL;
	value->id = *id;
	paxos_value_write(value, 0, bytes, length);
	return value;
}

static struct paxos_slot *get_slot(struct paxos_restore *r, struct paxos_core *core, u64 instance)
{
	enum paxos_reason reason;
	struct paxos_slot *slot;

	do
		slot = paxos_log_slot(&core->log, instance, &reason);
	while (!slot && reason == PAXOS_REASON_POOL_EMPTY && may_retry(r, core->log.pool));
	return slot;
}

static void read_vid(const struct paxos_wire_vid *w, struct paxos_vid *id)
{
	id->client = be64_to_cpu(w->client);
	id->sequence = be64_to_cpu(w->sequence);
	id->digest = be64_to_cpu(w->digest);
}

static int restore_slot(struct paxos_restore *r, struct paxos_core *core,
			const struct paxos_journal_slot *w, const u8 *bytes)
{
	const u64 instance = be64_to_cpu(w->instance);
	struct paxos_value *value = NULL;
	struct paxos_slot *slot;
	struct paxos_vid id;

	if (instance <= core->log.trim)
		return 0;
	slot = get_slot(r, core, instance);
	if (!slot)
		return fail(r, instance, "the log in the journal is longer than log-size");
	read_vid(&w->value, &id);
	if (w->has_value) {
		value = paxos_value_get(paxos_log_value(slot, &id));
		if (!value)
			value = copy_value(r, core, &id, w->kind, bytes, be32_to_cpu(w->length));
		if (!value)
			return fail(r, instance, "the log in the journal is longer than log-size");
	}
	paxos_log_restore(&core->log, slot, be64_to_cpu(w->ballot), value);
	paxos_value_put(value);
	slot->promised = be64_to_cpu(w->promised);
	slot->nonce = be64_to_cpu(w->nonce);
	return 0;
}

/* Instances up to the trim point are not needed any more. Without this, they might not fit. */
static void restore_trim(struct paxos_core *core, u64 trim, u64 hash)
{
	if (trim <= core->log.trim)
		return;
	paxos_log_skip(&core->log, trim, hash);
	while (paxos_log_reap(&core->log, CHUNK))
		;
	paxos_pool_drain(core->log.pool);
}

static int restore_batch(struct paxos_restore *r, struct paxos_core *core, const u8 *batch)
{
	struct paxos_journal_batch w;
	struct paxos_journal_node node;
	struct paxos_journal_slot slot;
	u32 at = sizeof(w), end, length, i;
	int err;

	memcpy(&w, batch, sizeof(w));
	end = be32_to_cpu(w.node);
	length = be32_to_cpu(w.length) - end;
	memcpy(&node, batch + end, sizeof(node));
	if (be32_to_cpu(node.group) != core->config.group || node.node != core->config.node)
		return fail(r, 0, "the journal belongs to another group or node");
	if (length > PAXOS_JOURNAL_NODE_MAX)
		return fail(r, 0, "a batch of the journal has a wrong length");
	memcpy(r->node, batch + end, length);
	restore_trim(core, be64_to_cpu(node.trim), be64_to_cpu(node.trim_hash));
	for (i = 0; i < be32_to_cpu(w.slots); i++) {
		if (at + sizeof(slot) > end)
			return fail(r, 0, "a batch of the journal has a wrong length");
		memcpy(&slot, batch + at, sizeof(slot));
		at += sizeof(slot);
		if (be32_to_cpu(slot.length) > min_t(u32, PAXOS_VALUE_MAX, end - at))
			return fail(r, 0, "a batch of the journal has a wrong length");
		err = restore_slot(r, core, &slot, batch + at);
		if (err)
			return err;
		at += (u32)paxos_wire_padded(be32_to_cpu(slot.length));
	}
	return 0;
}

static void restore_members(struct paxos_core *core, const u8 *at, u8 n)
{
	struct paxos_journal_member w;

	for (; n; n--, at += sizeof(w)) {
		memcpy(&w, at, sizeof(w));
		if (!w.node || w.node > PAXOS_NODE_MAX)
			continue;
		memcpy(core->seen[w.node - 1].incarnation, w.incarnation, PAXOS_ID_BYTES);
		core->seen[w.node - 1].record = be64_to_cpu(w.record);
	}
}

/* Restore the first membership, and the one that is in force at the trim point. P23a */
static int restore_membership(struct paxos_restore *r, struct paxos_core *core,
			      const struct paxos_journal_node *node, const u8 *at,
			      struct paxos_outbox *ob)
{
	const u32 length = be32_to_cpu(node->change_length);
	struct paxos_value *change = NULL;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_vid id;

	if (paxos_wire_decode(at + paxos_wire_padded(length), be16_to_cpu(node->init), &header,
			      &msg, NULL) != PAXOS_REASON_OK || msg.type != PAXOS_WIRE_INIT ||
	    !paxos_bootstrap_restore(core, &msg, ob))
		return fail(r, 0, "the journal has no valid membership");
	if (node->change) {
		read_vid(&node->change_value, &id);
		change = copy_value(r, core, &id, PAXOS_KIND_MEMBERSHIP, at, length);
		if (!change)
			return fail(r, 0, "the log in the journal is longer than log-size");
	}
	paxos_change_skip(core, change, be64_to_cpu(node->change), ob);
	return 0;
}

/*
 * Until now a value without a ballot stood in the place of a vote. Up to the prefix in the journal
 * it is chosen. Above, the node forgets it and learns it again.
 */
static void decide(struct paxos_log *log, struct paxos_slot *slot, bool chosen)
{
	if (chosen)
		paxos_log_set_chosen(log, slot, slot->vval);
	if (!slot->vbal)
		paxos_log_restore(log, slot, 0, NULL);
}

/*
 * Decide the instances up to the prefix in the journal again, one after the other. A change of the
 * membership must take effect before the instances where it is in force are decided.
 */
static int restore_prefix(struct paxos_restore *r, struct paxos_core *core, u64 prefix, u64 hash,
			  struct paxos_outbox *ob)
{
	const struct paxos_slot *last;
	struct paxos_slot *slot;
	u64 s;

	for (s = core->log.trim + 1; s <= prefix; s++) {
		slot = paxos_log_find(&core->log, s);
		if (!slot || !slot->vval)
			return fail(r, s, "the journal lacks an instance");
		decide(&core->log, slot, true);
		if (s % CHUNK && s < prefix && s != core->log.limit &&
		    slot->chosen->kind != PAXOS_KIND_MEMBERSHIP)
			continue;
		paxos_step_advance(core, ob);
		paxos_outbox_release(ob);
		paxos_outbox_init(ob);
	}
	for (; s <= core->log.top; s++) {
		slot = paxos_log_find(&core->log, s);
		if (slot)
			decide(&core->log, slot, false);
	}
	last = paxos_log_find(&core->log, prefix);
	if (core->log.prefix < prefix || (last ? last->hash : core->log.trim_hash) != hash)
		return fail(r, prefix, "the log in the journal has another hash than it had");
	return 0;
}

static int restore_node(struct paxos_restore *r, struct paxos_core *core, struct paxos_outbox *ob)
{
	const u8 *at = r->node + sizeof(struct paxos_journal_node);
	struct paxos_journal_node node;
	int err;

	memcpy(&node, r->node, sizeof(node));
	restore_members(core, at, node.members);
	at += node.members * sizeof(struct paxos_journal_member);
	core->promise.ballot = be64_to_cpu(node.ballot);
	core->promise.nonce = be64_to_cpu(node.nonce);
	core->promise.from = be64_to_cpu(node.from);
	core->highest_promised = be64_to_cpu(node.promised);
	core->highest_seen = be64_to_cpu(node.highest);
	if (node.init) {
		err = restore_membership(r, core, &node, at, ob);
		if (!err)
			err = restore_prefix(r, core, be64_to_cpu(node.prefix),
					     be64_to_cpu(node.hash), ob);
		if (err)
			return err;
	}
	core->record = be64_to_cpu(node.record);
	core->awaited = core->record;
	core->durable = core->record;
	core->saved = be64_to_cpu(node.prefix);
	return 0;
}

/**
 * paxos_restore - read a journal into a group
 * @core: the group, which has sent and received nothing yet
 * @j: the journal, after paxos_journal_read_super()
 * @r: how to read it; tells why it failed
 * @ob: an outbox; what a step wants to send or report is dropped
 *
 * The node starts with the next boot. The caller writes both superblocks and a batch before it sends
 * anything.
 *
 * Context: process; may sleep if @r does.
 * Return: 0 or a negative errno.
 */
int paxos_restore(struct paxos_core *core, struct paxos_journal *j, struct paxos_restore *r,
		  struct paxos_outbox *ob)
{
	const u32 window = core->log.window;
	const u8 *batch;
	bool empty = true;
	int err;

	r->why = NULL;
	r->instance = 0;
	paxos_outbox_init(ob);
	paxos_core_start(core, j->incarnation, ++j->boot);
	/* Only the journal knows how far the log goes. */
	core->log.window = U32_MAX;
	while ((err = paxos_journal_read(j, &r->disk, &batch)) > 0) {
		err = restore_batch(r, core, batch);
		if (err)
			return err;
		empty = false;
	}
	if (err == -EBADMSG)
		return fail(r, 0, "the journal is damaged");
	if (err)
		return err;
	core->log.window = window;
	if (!empty)
		err = restore_node(r, core, ob);
	paxos_outbox_release(ob);
	paxos_outbox_init(ob);
	return err;
}
