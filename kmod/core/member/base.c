// SPDX-License-Identifier: GPL-2.0
/*
 * Bases: the kernel's part of a snapshot. A node never skips instances by itself, because its
 * programs would miss the values in those instances. Instead, a program first stores a snapshot
 * that replaces these values. Then the program installs the base of that snapshot, and the node
 * continues its log after the base. P20, P23a
 */

#include "base.h"
#include "bootstrap.h"
#include "change.h"
#include "replica/catchup.h"
#include "replica/fragment.h"
#include "state/divergence.h"
#include "state/submission.h"

static_assert(PAXOS_INLINE_MAX == PAXOS_WIRE_FRAGMENT_SIZE, "a base has room for each change");

#define WHY_INVALID	"the base contradicts itself: use another snapshot"
#define WHY_NO_IDENTITY	"the group has no identity yet: run group init"

/**
 * paxos_base_write_first - encode the first membership's voters and the group's jumps
 * @core: the group, which has an identity
 * @to: output buffer, at least as large as &paxos_base.first
 *
 * Context: any, under the group's lock.
 * Return: number of bytes.
 */
u32 paxos_base_write_first(const struct paxos_core *core, u8 *to)
{
	u8 *at = to, i;

	for (i = 0; i < core->first.options.quorum.voters; i++) {
		struct paxos_wire_voter w = { .node = core->first.voter[i].node };

		memcpy(w.incarnation, core->first.voter[i].incarnation, PAXOS_ID_BYTES);
		memcpy(at, &w, sizeof(w));
		at += sizeof(w);
	}
	for (i = 0; i < core->descent.jumps; i++) {
		const struct paxos_wire_jump w = {
			.last = cpu_to_be64(core->descent.jump[i].last),
			.next = cpu_to_be64(core->descent.jump[i].next),
		};

		memcpy(at, &w, sizeof(w));
		at += sizeof(w);
	}
	return (u32)(at - to);
}

/**
 * paxos_base_read_first - decode the bytes that paxos_base_write_first() wrote
 * @at: the bytes
 * @voters: number of voters
 * @jumps: number of jumps
 * @first: the first membership; the caller sets its options, and this function fills in the rest
 * @descent: the descent; the caller sets its origin, and this function fills in the rest
 *
 * Context: any.
 * Return: false if the bytes or the options are not valid.
 */
bool paxos_base_read_first(const u8 *at, u8 voters, u8 jumps, struct paxos_membership *first,
			   struct paxos_descent *descent)
{
	const struct paxos_options *o = &first->options;
	struct paxos_wire_voter voter;
	struct paxos_wire_jump jump;
	u64 nodes;
	u8 i;

	if (o->quorum.voters != voters || paxos_quorum_check(&o->quorum) || !o->window ||
	    o->window > PAXOS_WINDOW_MAX || o->alpha != o->window || jumps > PAXOS_WIRE_JUMPS)
		return false;
	memset(first->voter, 0, sizeof(first->voter));
	for (i = 0, nodes = o->voters; nodes; i++, nodes &= nodes - 1, at += sizeof(voter)) {
		memcpy(&voter, at, sizeof(voter));
		if (voter.node != __ffs64(nodes) + 1)
			return false;
		first->voter[i].node = voter.node;
		memcpy(first->voter[i].incarnation, voter.incarnation, PAXOS_ID_BYTES);
	}
	memset(descent->jump, 0, sizeof(descent->jump));
	descent->jumps = jumps;
	for (i = 0; i < jumps; i++, at += sizeof(jump)) {
		memcpy(&jump, at, sizeof(jump));
		descent->jump[i].last = be64_to_cpu(jump.last);
		descent->jump[i].next = be64_to_cpu(jump.next);
	}
	first->version = paxos_descent_version(descent);
	return true;
}

static void base_put_change(struct paxos_base_change *w, const struct paxos_change *change)
{
	struct paxos_value *value = change->value;

	w->instance = cpu_to_be64(change->instance);
	w->value.client = cpu_to_be64(value->id.client);
	w->value.sequence = cpu_to_be64(value->id.sequence);
	w->value.digest = cpu_to_be64(value->id.digest);
	w->length = cpu_to_be32(value->length);
	paxos_value_read(value, 0, w->bytes, value->length);
}

/**
 * paxos_base_get - make the base for an instance
 * @core: the group
 * @ev: PAXOS_EVENT_GET_BASE
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(changes above the instance).
 */
void paxos_base_get(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	const u64 instance = paxos_descent_instance(&core->descent, ev->base.number, false);
	struct paxos_change change[PAXOS_BASE_CHANGES];
	struct paxos_base *base = ev->base.bytes;
	int i;

	if (!paxos_core_has_identity(core))
		return paxos_refuse(ev, -EPERM, WHY_NO_IDENTITY);
	if (!instance || instance > core->log.prefix ||
	    paxos_descent_number(&core->descent, instance) != ev->base.number)
		return paxos_refuse(ev, -ENODATA, "the instance is not known to be decided");
	if (instance < core->log.trim)
		return paxos_refuse(ev, -ERANGE, "the instance is trimmed");
	if (!paxos_change_at(core, instance, change, ob))
		return paxos_refuse(ev, -EAGAIN, "a membership is damaged in memory: try again");
	memset(base, 0, sizeof(*base));
	base->instance = cpu_to_be64(instance);
	base->hash = cpu_to_be64(paxos_log_hash(&core->log, instance));
	base->horizon = cpu_to_be64(core->log.horizon);
	memcpy(base->identity, core->identity, PAXOS_ID_BYTES);
	memcpy(base->origin, core->descent.origin, PAXOS_ID_BYTES);
	paxos_wire_write_options(&base->options, &core->first.options);
	base->voters = core->first.options.quorum.voters;
	base->group = cpu_to_be32(core->config.group);
	base->jumps = core->descent.jumps;
	paxos_base_write_first(core, base->first);
	for (i = 0; i < PAXOS_BASE_CHANGES; i++)
		if (change[i].value)
			base_put_change(&base->change[i], &change[i]);
}

/*
 * Does the base come from the log of this node's group? A base that was made before a recovery is
 * accepted, too, if the recovery kept the log at least up to the base's instance.
 */
static bool base_is_ours(const struct paxos_core *core, const struct paxos_base *base,
			 const struct paxos_descent *descent, const u8 *identity)
{
	const u64 instance = be64_to_cpu(base->instance);
	const struct paxos_descent *own = &core->descent;

	if (instance >= core->log.trim && instance <= core->log.prefix &&
	    paxos_log_hash(&core->log, instance) != be64_to_cpu(base->hash))
		return false;
	if (descent->jumps >= own->jumps)
		return !memcmp(identity, core->identity, PAXOS_ID_BYTES);
	return !memcmp(descent->origin, own->origin, PAXOS_ID_BYTES) &&
	       !memcmp(descent->jump, own->jump, descent->jumps * sizeof(*own->jump)) &&
	       instance <= own->jump[descent->jumps].last;
}

/* "backup restore" has removed jumps from the base, and leaves its identity to the kernel. */
static bool base_is_folded(const struct paxos_base *base)
{
	return base->jumps && paxos_id_is_zero(base->identity);
}

/* Get the first membership and the descent of a base, or refuse the event. */
static void base_read(const struct paxos_core *core, struct paxos_event *ev,
		      struct paxos_membership *first, struct paxos_descent *descent)
{
	const struct paxos_base *base = ev->base.bytes;
	const u64 instance = be64_to_cpu(base->instance);
	u8 identity[PAXOS_ID_BYTES];

	paxos_wire_read_options(&base->options, &first->options);
	memcpy(descent->origin, base->origin, PAXOS_ID_BYTES);
	if (!paxos_base_read_first(base->first, base->voters, base->jumps, first, descent) ||
	    !instance || instance > U64_MAX / 4 ||
	    paxos_descent_number(descent, instance) != ev->base.number)
		return paxos_refuse(ev, -EBADMSG, WHY_INVALID);
	if (be32_to_cpu(base->group) != core->config.group)
		return paxos_refuse(ev, -ESTALE, "the snapshot is from a group with another id");
	paxos_membership_identity(first, core->config.group, descent, identity);
	if ((memcmp(identity, base->identity, PAXOS_ID_BYTES) && !base_is_folded(base)) ||
	    (paxos_core_has_identity(core) && !base_is_ours(core, base, descent, identity)))
		paxos_refuse(ev, -ESTALE, "the snapshot is from the log of another group");
}

/**
 * paxos_base_check - refuse a base that is not from the log of this group
 * @core: the group
 * @ev: PAXOS_EVENT_CHECK_BASE
 *
 * Context: any, under the group's lock.
 */
void paxos_base_check(const struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_membership first;
	struct paxos_descent descent;

	base_read(core, ev, &first, &descent);
}

/*
 * Check the base. A node without an identity adopts the base's identity, as it would from an INIT.
 */
void paxos_base_adopt(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	struct paxos_membership first;
	struct paxos_descent descent;

	base_read(core, ev, &first, &descent);
	if (!ev->error && !paxos_core_has_identity(core))
		paxos_bootstrap_restore(core, &first, &descent, true, ob);
}

static enum paxos_reason base_read_change(struct paxos_core *core,
					  const struct paxos_base_change *w,
					  struct paxos_change *change)
{
	enum paxos_reason reason = PAXOS_REASON_OK;
	const struct paxos_entry entry = {
		.id.client = be64_to_cpu(w->value.client),
		.id.sequence = be64_to_cpu(w->value.sequence),
		.id.digest = be64_to_cpu(w->value.digest),
		.length = be32_to_cpu(w->length),
		.kind = PAXOS_KIND_MEMBERSHIP,
		.bytes = w->bytes,
	};

	/* A recovery replaces the membership, so ignore a change from before the last recovery. */
	if (be64_to_cpu(w->instance) <= core->first.version)
		return PAXOS_REASON_OK;
	if (entry.length > sizeof(w->bytes))
		return PAXOS_REASON_FIELD;
	change->instance = be64_to_cpu(w->instance);
	change->value = paxos_fragment_copy_inline(core, &entry, false, &reason);
	return reason;
}

static void base_continue(struct paxos_core *core, const struct paxos_base *base,
			  const struct paxos_change *change, struct paxos_outbox *ob)
{
	paxos_log_skip(&core->log, be64_to_cpu(base->instance), be64_to_cpu(base->hash));
	core->log.horizon = max(core->log.horizon, be64_to_cpu(base->horizon));
	paxos_divergence_skip(core, ob);
	/*
	 * A value that this node submitted may have been decided in a skipped instance. This node
	 * would never see that decision, so the submission would never finish.
	 */
	paxos_submission_drop_all(core, ob);
	paxos_core_record(core);
	paxos_change_skip(core, change, ob);
	paxos_catchup_restart(core);
	core->hello_at = core->now;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/**
 * paxos_base_install - continue the log after the instance of a base
 * @core: the group
 * @ev: PAXOS_EVENT_SET_BASE
 * @ob: the outbox
 *
 * This node keeps its promises and votes for later instances. P20
 *
 * Context: any, under the group's lock; O(window).
 */
void paxos_base_install(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	struct paxos_change change[PAXOS_BASE_CHANGES] = { { .value = NULL } };
	const struct paxos_base *base = ev->base.bytes;
	const u64 instance = be64_to_cpu(base->instance);
	enum paxos_reason reason = PAXOS_REASON_OK;
	int i;

	paxos_base_adopt(core, ev, ob);
	if (ev->error)
		return;
	if (instance <= core->log.prefix)
		return paxos_refuse(ev, -EEXIST, "the node has decided the instance already");
	for (i = 0; i < PAXOS_BASE_CHANGES && reason == PAXOS_REASON_OK; i++)
		reason = base_read_change(core, &base->change[i], &change[i]);
	/*
	 * If the log has no room for the membership changes that the base contains, trim the log to
	 * make room. The snapshot replaces the whole log anyway.
	 */
	if (reason == PAXOS_REASON_FULL) {
		paxos_submission_drop_all(core, ob);
		paxos_change_trim(core, core->log.prefix, ob);
	}
	if (reason == PAXOS_REASON_FULL || reason == PAXOS_REASON_POOL_EMPTY)
		paxos_refuse(ev, -EAGAIN, "no free memory: try again");
	else if (reason != PAXOS_REASON_OK || !paxos_change_fits(core, instance, change))
		paxos_refuse(ev, -EBADMSG, WHY_INVALID);
	else
		base_continue(core, base, change, ob);
	paxos_change_release(change);
}
