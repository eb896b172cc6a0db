// SPDX-License-Identifier: GPL-2.0
/* Builds the parts of netlink messages that occur in both replies and events. */

#include <linux/netdevice.h>
#include <linux/netlink.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "core/journal/ring.h"
#include "core/member/bootstrap.h"
#include "core/member/change.h"
#include "core/member/encryption.h"
#include "core/member/features.h"
#include "core/replica/catchup.h"
#include "core/replica/rekey.h"
#include "core/state/divergence.h"
#include "group/group.h"
#include "group/pernet.h"
#include "net/socket.h"
#include "group/timer.h"
#include "nlmsg.h"
#include "core/transport/loss.h"

/**
 * paxos_nlmsg_new - begin an event
 * @cmd: command of the event
 * @size: space for attributes in bytes
 * @head: set to the header, for genlmsg_end()
 *
 * Context: any.
 * Return: the message or NULL.
 */
struct sk_buff *paxos_nlmsg_new(u8 cmd, size_t size, void **head)
{
	struct sk_buff *skb = genlmsg_new(size, GFP_ATOMIC);

	if (!skb)
		return NULL;
	*head = genlmsg_put(skb, 0, 0, &paxos_netlink_family, 0, cmd);
	if (*head)
		return skb;
	nlmsg_free(skb);
	return NULL;
}

/**
 * paxos_nlmsg_put_u64 - add a 64-bit number
 * @skb: the message
 * @attr: the attribute
 * @value: the number
 *
 * The number is aligned to four bytes only, because the spec has no padding attribute.
 *
 * Return: 0 or -EMSGSIZE.
 */
int paxos_nlmsg_put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return nla_put(skb, attr, sizeof(value), &value);
}

/**
 * paxos_nlmsg_put_instance - add the number that programs see for an instance
 * @skb: the message
 * @group: the group
 * @attr: the attribute
 * @instance: the instance
 *
 * Return: 0 or -EMSGSIZE.
 */
int paxos_nlmsg_put_instance(struct sk_buff *skb, const struct paxos_group *group, int attr,
			     u64 instance)
{
	return paxos_nlmsg_put_u64(skb, attr, paxos_group_number(group, instance));
}

/**
 * paxos_nlmsg_put_group - add the id and the name of a group
 * @skb: the message
 * @group: the group
 *
 * These two attributes have the same numbers in every attribute set, see BEGINS_WITH_GROUP() in
 * netlink/family.c.
 *
 * Return: 0 or -EMSGSIZE.
 */
int paxos_nlmsg_put_group(struct sk_buff *skb, const struct paxos_group *group)
{
	if (nla_put_u32(skb, PAXOS_A_GROUP_ID, group->id) ||
	    nla_put_string(skb, PAXOS_A_GROUP_NAME, group->name))
		return -EMSGSIZE;
	return 0;
}

/**
 * paxos_nlmsg_new_event - begin an event about a group
 * @cmd: command of the event
 * @size: space for attributes in bytes
 * @group: the group; its id and name are added
 * @head: set to the header, for genlmsg_end()
 *
 * Context: any.
 * Return: the message or NULL.
 */
struct sk_buff *paxos_nlmsg_new_event(u8 cmd, size_t size, const struct paxos_group *group,
				      void **head)
{
	struct sk_buff *skb = paxos_nlmsg_new(cmd, size, head);

	if (!skb)
		return NULL;
	if (!paxos_nlmsg_put_group(skb, group))
		return skb;
	nlmsg_free(skb);
	return NULL;
}

static int put_addr(struct sk_buff *skb, int ipv4, int ipv6, int port,
		    const struct paxos_addr *addr)
{
	int error;

	if (addr->family == AF_INET)
		error = nla_put_in_addr(skb, ipv4, addr->v4);
	else
		error = nla_put_in6_addr(skb, ipv6, &addr->v6);
	return error ? : nla_put_be16(skb, port, addr->port);
}

static int put_path(struct sk_buff *skb, const struct paxos_group *group)
{
	/* A request can find a group only after the group has got its socket. */
	const char *dev = group->socket->dev;

	if ((dev[0] && nla_put_string(skb, PAXOS_A_GROUP_DEV, dev)) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_DSCP, group->marks.dscp) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_FWMARK, group->marks.fwmark))
		return -EMSGSIZE;
	if (!group->public.family)
		return 0;
	return put_addr(skb, PAXOS_A_GROUP_PUBLIC_IPV4, PAXOS_A_GROUP_PUBLIC_IPV6,
			PAXOS_A_GROUP_PUBLIC_PORT, &group->public);
}

static int put_config(struct sk_buff *skb, const struct paxos_core *core)
{
	const struct paxos_config *config = &core->config;
	struct paxos_options options;

	paxos_core_options(core, &options);
	if (nla_put_u32(skb, PAXOS_A_GROUP_NODE, config->node) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_STORE,
			core->volatile_store ? PAXOS_STORE_VOLATILE : PAXOS_STORE_JOURNAL) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_ROLE, config->role) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_WINDOW, options.window) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_WINDOW_BYTES, options.window_bytes) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_QUORUM_1, options.quorum.phase_1) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_QUORUM_2, options.quorum.phase_2) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_QUORUM_FAST, options.quorum.fast) ||
	    (options.fast && nla_put_flag(skb, PAXOS_A_GROUP_FAST)) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_VOTERS, hweight64(options.voters)) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_HEARTBEAT, config->heartbeat) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_TIMEOUT_MIN, config->timeout_min) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_TIMEOUT_MAX, config->timeout_max) ||
	    (config->manual && nla_put_flag(skb, PAXOS_A_GROUP_MANUAL_RETURN)))
		return -EMSGSIZE;
	return 0;
}

/*
 * Get the state that the operator sees. It is more detailed than the state that the members get. If
 * this node does not vote, the members learn only that fact, but the operator also learns the
 * reason.
 */
static u32 shown_state(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;

	if (paxos_core_hangs(&group->core))
		return PAXOS_STATE_NON_VOTING;
	if (core->hold == PAXOS_HOLD_FAILED)
		return PAXOS_STATE_FAILED;
	if (group->offline)
		return PAXOS_STATE_READING;
	if (core->hold == PAXOS_HOLD_STARTING && core->state == PAXOS_STATE_NON_VOTING)
		return PAXOS_STATE_STARTING;
	return core->state;
}

static u32 shown_cause(const struct paxos_group *group)
{
	if (paxos_core_hangs(&group->core))
		return PAXOS_CAUSE_JOURNAL_HANGS;
	if (!group->offline)
		return paxos_bootstrap_cause(&group->core);
	if (group->core.hold != PAXOS_HOLD_FAILED)
		return PAXOS_CAUSE_READING;
	if (group->offline == paxos_ring_damaged || group->offline == paxos_ring_invalid)
		return PAXOS_CAUSE_JOURNAL_BAD;
	return PAXOS_CAUSE_JOURNAL_FAILED;
}

static int put_journal(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;

	if (group->journal_size &&
	    (paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_JOURNAL_SIZE, group->journal_size) ||
	     paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_SAVED, core->saved) ||
	     nla_put_u32(skb, PAXOS_A_GROUP_WRITE_TIME, core->write_ms) ||
	     nla_put_u32(skb, PAXOS_A_GROUP_BOOT, core->config.boot)))
		return -EMSGSIZE;
	return 0;
}

/*
 * Report 0 for an offline group, because the worker that reads the journal changes the pool without
 * the group's lock.
 */
static u64 log_used(const struct paxos_group *group)
{
	return group->offline ? 0 : paxos_log_used(&group->core.log);
}

static int put_trimming(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_trimming *trimming = &group->trimming;
	const struct paxos_core *core = &group->core;

	if (nla_put_u32(skb, PAXOS_A_GROUP_TRIM_POLICY, trimming->policy) ||
	    (trimming->policy == PAXOS_TRIM_KEEP &&
	     paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_KEEP, trimming->keep)) ||
	    (paxos_catchup_needs_snapshot(core) &&
	     nla_put_flag(skb, PAXOS_A_GROUP_NEEDS_SNAPSHOT)) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_CLOSED, core->log.closed) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_LOCKED, core->log.locked) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_HORIZON, core->log.horizon))
		return -EMSGSIZE;
	return 0;
}

static int put_scrub(struct sk_buff *skb, const struct paxos_scrub *scrub)
{
	if (nla_put_u32(skb, PAXOS_A_GROUP_SCRUB, scrub->interval) ||
	    (scrub->request &&
	     paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_REQUEST, scrub->request)))
		return -EMSGSIZE;
	return 0;
}

static int put_journal_health(struct sk_buff *skb, const struct paxos_journal_health *h)
{
	if (!h->completed)
		return 0;
	if (h->total && (paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_DONE, h->done) ||
			 paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_TOTAL, h->total)))
		return -EMSGSIZE;
	if (h->read_at &&
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_WAITED, paxos_timer_now() - h->read_at))
		return -EMSGSIZE;
	if (paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_SERVED, h->served) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_SCRUB_FOUND, h->found) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_SCRUB_ERROR, h->error) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_SCRUB_COMPLETED, h->completed) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_JOURNAL_UNREADABLE, h->unreadable) ||
	    nla_put_u32(skb, PAXOS_A_GROUP_JOURNAL_REPAIRS, h->repairs))
		return -EMSGSIZE;
	return 0;
}

static int put_queue_dropped(struct sk_buff *skb, const struct paxos_group *group)
{
	const u64 at = group->dead ? 0 : atomic64_read(&group->home->queue_dropped_at);

	if (!at)
		return 0;
	return paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_QUEUE_DROPPED, paxos_timer_elapsed(at));
}

static const char why_full[] =
	"a write to the journal has failed for lack of space: free space, then restart the group";

static int put_state(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_log *log = &core->log;
	const char *why = group->offline ? : paxos_bootstrap_why_not(core);

	if (paxos_core_hangs(core))
		why = "a write to the journal has not ended for seconds: check the disk";
	else if (core->hold == PAXOS_HOLD_FAILED && group->disk_full)
		why = why_full;
	if (nla_put_u32(skb, PAXOS_A_GROUP_STATE, shown_state(group)) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_MEMBERSHIP,
				     core->membership.version) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_PREFIX, log->prefix) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_TRIM, log->trim) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_HASH, log->hash) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_PROMISED, core->promise.ballot) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_HIGHEST, core->highest_seen))
		return -EMSGSIZE;
	if (core->next.version &&
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_NEXT_MEMBERSHIP, core->next.version))
		return -EMSGSIZE;
	if (paxos_core_is_fast(core, core->leader.ballot) &&
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_FAST_BALLOT, core->fast.span.ballot))
		return -EMSGSIZE;
	if (core->moves_at && nla_put_flag(skb, PAXOS_A_GROUP_MOVING))
		return -EMSGSIZE;
	if (paxos_change_is_misplaced(core) && nla_put_flag(skb, PAXOS_A_GROUP_MISPLACED))
		return -EMSGSIZE;
	if (core->promise.page &&
	    nla_put_u32(skb, PAXOS_A_GROUP_PREPARING,
			min_t(u64, U32_MAX, paxos_timer_elapsed(core->promise.page_at))))
		return -EMSGSIZE;
	if (why && (nla_put_string(skb, PAXOS_A_GROUP_WHY, why) ||
		    nla_put_u32(skb, PAXOS_A_GROUP_CAUSE, shown_cause(group))))
		return -EMSGSIZE;
	return put_queue_dropped(skb, group);
}

static int put_faults(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_divergence *d = &core->divergence;
	const u32 faults = (d->marked ? PAXOS_FAULT_DIVERGED : 0) |
			   (d->equivocated ? PAXOS_FAULT_EQUIVOCATION : 0) |
			   (paxos_core_has_old_votes(core) ? PAXOS_FAULT_OLD_VOTES : 0);

	if (faults && nla_put_u32(skb, PAXOS_A_GROUP_FAULTS, faults))
		return -EMSGSIZE;
	if (!d->marked)
		return 0;
	if (nla_put_u32(skb, PAXOS_A_GROUP_STANDING, paxos_divergence_standing(core)) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_DIVERGED_AT, d->instance) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_MATCHING, paxos_divergence_matching(core)) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_DIFFERING, paxos_divergence_differing(core)))
		return -EMSGSIZE;
	return 0;
}

/* Returns the members that lack the newest key, judging by their HELLOs or authentication tags. */
static u64 key_missing(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 missing = 0, members;

	for (members = core->members; members; members &= members - 1) {
		const u8 node = __ffs64(members) + 1;
		const struct paxos_peer_link *link = rcu_dereference(group->peer[node - 1]);

		if ((link && READ_ONCE(link->foreign)) ||
		    (core->peer[node - 1].greeted_at && paxos_rekey_lacks(core, node)))
			missing |= paxos_node_bit(node);
	}
	return missing;
}

static int put_key(struct sk_buff *skb, const struct paxos_group *group)
{
	const bool secret = paxos_keyring_newest(&group->core.keys)->mark;

	if (nla_put_u32(skb, PAXOS_A_GROUP_AUTH, secret ? PAXOS_AUTH_KEY : PAXOS_AUTH_NONE))
		return -EMSGSIZE;
	return paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_KEY_MISSING, key_missing(group));
}

static int put_encryption(struct sk_buff *skb, const struct paxos_core *core)
{
	struct paxos_encryption e;

	paxos_encryption_survey(core, &e);
	if ((!e.undecided && nla_put_u32(skb, PAXOS_A_GROUP_ENCRYPT, core->config.encrypt)) ||
	    (e.awaited && paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_ENCRYPT_AWAITED, e.awaited)) ||
	    (e.due && nla_put_flag(skb, PAXOS_A_GROUP_ENCRYPT_DUE)) ||
	    (e.missing && paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_ENCRYPT_MISSING, e.missing)) ||
	    (e.differs && paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_ENCRYPT_DIFFERS, e.differs)) ||
	    (e.unable && paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_ENCRYPT_UNABLE, e.unable)))
		return -EMSGSIZE;
	return 0;
}

/*
 * Only administrators get these attributes. The identity is secret because it is the key of the
 * value digests. The incarnation is secret because a group without a key relies on the incarnations
 * to detect forged datagrams.
 */
static int put_secrets(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;

	if (nla_put(skb, PAXOS_A_GROUP_INCARNATION, PAXOS_ID_BYTES, core->config.incarnation) ||
	    (paxos_core_has_identity(core) &&
	     nla_put(skb, PAXOS_A_GROUP_IDENTITY, PAXOS_ID_BYTES, core->identity)) ||
	    (group->journal_file &&
	     nla_put_string(skb, PAXOS_A_GROUP_JOURNAL_FILE, group->journal_file)) ||
	    (group->key_file && nla_put_string(skb, PAXOS_A_GROUP_KEY_FILE, group->key_file)))
		return -EMSGSIZE;
	return 0;
}

/**
 * paxos_nlmsg_fill_group - add the attributes of a group
 * @skb: the message
 * @group: the group
 * @admin: true if the receiver has CAP_NET_ADMIN. The message then also gets the identity, the
 *	incarnation, and the paths of the key and the journal.
 *
 * Context: any, not under the group's lock.
 * Return: 0, -ENODEV if the group is being deleted, or -EMSGSIZE.
 */
int paxos_nlmsg_fill_group(struct sk_buff *skb, struct paxos_group *group, bool admin)
{
	int error = -ENODEV;

	rcu_read_lock();
	spin_lock_bh(&group->lock);
	if (!group->dead) {
		error = paxos_nlmsg_put_group(skb, group) ? :
			put_addr(skb, PAXOS_A_GROUP_IPV4, PAXOS_A_GROUP_IPV6, PAXOS_A_GROUP_PORT,
				 &group->local) ? :
			put_path(skb, group) ? :
			put_config(skb, &group->core) ? :
			put_key(skb, group) ? :
			put_encryption(skb, &group->core) ? :
			put_state(skb, group) ? :
			put_faults(skb, group) ? :
			put_journal(skb, group) ? :
			put_trimming(skb, group) ? :
			put_scrub(skb, &group->scrub) ? :
			put_journal_health(skb, &group->journal_health) ? :
			paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_LOG_SIZE, group->log_size) ? :
			paxos_nlmsg_put_u64(skb, PAXOS_A_GROUP_LOG_USED, log_used(group)) ? :
			(admin ? put_secrets(skb, group) : 0);
	}
	spin_unlock_bh(&group->lock);
	rcu_read_unlock();
	return error;
}

/*
 * Does a second host use this member's node id? That is the case if the member is up while another
 * address sends HELLOs with the same node id and a different incarnation.
 */
static bool has_twin_elsewhere(struct paxos_group *group, u8 node, const struct paxos_peer *peer)
{
	const struct paxos_peer_link *link;
	u64 at = 0, incarnation = 0;

	rcu_read_lock();
	link = rcu_dereference(group->peer[node - 1]);
	if (link) {
		at = READ_ONCE(link->twin_at);
		incarnation = READ_ONCE(link->twin);
	}
	rcu_read_unlock();
	return at && paxos_timer_elapsed(at) < PAXOS_SILENT_MS &&
	       paxos_timer_elapsed(peer->heard_at) < PAXOS_SILENT_MS &&
	       memcmp(&incarnation, peer->incarnation, sizeof(incarnation));
}

static int put_path_faults(struct sk_buff *skb, const struct paxos_core *core, u8 node)
{
	const u32 loss = paxos_loss_lasting(&core->peer[node - 1].loss, core->now);

	if (core->offloads.broken & paxos_node_bit(node) &&
	    nla_put_flag(skb, PAXOS_A_MEMBER_NO_TRAINS))
		return -EMSGSIZE;
	return loss ? nla_put_u32(skb, PAXOS_A_MEMBER_LOSS, loss) : 0;
}

static int put_member(struct sk_buff *skb, struct paxos_group *group, u8 node,
		      const struct paxos_addr *addr, bool admin)
{
	const struct paxos_peer *peer = paxos_core_peer(&group->core, node);
	const bool stranger = paxos_core_is_stranger(&group->core, peer);
	const char *version = peer->features.release.version;
	bool counts, twins;

	if (!peer->present)
		return -ENOENT;
	counts = !stranger && !peer->silenced &&
		 paxos_membership_names(&group->core.membership, node, peer->incarnation);
	if (paxos_nlmsg_put_group(skb, group) ||
	    nla_put_u32(skb, PAXOS_A_MEMBER_NODE, node) ||
	    put_addr(skb, PAXOS_A_MEMBER_IPV4, PAXOS_A_MEMBER_IPV6, PAXOS_A_MEMBER_PORT, addr) ||
	    nla_put_u32(skb, PAXOS_A_MEMBER_ROLE, peer->role) ||
	    (peer->leaves && nla_put_flag(skb, PAXOS_A_MEMBER_LEAVES)))
		return -EMSGSIZE;
	if (!peer->heard)
		return 0;
	twins = paxos_core_has_twins(&group->core, peer) || has_twin_elsewhere(group, node, peer);
	if (nla_put_u32(skb, PAXOS_A_MEMBER_STATE, peer->state) ||
	    (admin && nla_put(skb, PAXOS_A_MEMBER_INCARNATION, PAXOS_ID_BYTES,
			      peer->incarnation)) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_MEMBER_PREFIX, peer->prefix) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_MEMBER_TRIM, peer->trim) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_MEMBER_HEARD, paxos_timer_elapsed(peer->heard_at)) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_MEMBER_FOLLOWS, peer->follows) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_MEMBER_LAG, peer->lag) ||
	    (peer->journal &&
	     paxos_nlmsg_put_instance(skb, group, PAXOS_A_MEMBER_SAVED, peer->saved)) ||
	    (version[0] && nla_put_string(skb, PAXOS_A_MEMBER_VERSION, version)) ||
	    (paxos_features_is_outdated(peer) && nla_put_flag(skb, PAXOS_A_MEMBER_OUTDATED)) ||
	    (peer->flow.rtt.sampled &&
	     nla_put_u32(skb, PAXOS_A_MEMBER_ROUND_TRIP, peer->flow.rtt.latest_us)) ||
	    (peer->silenced && nla_put_flag(skb, PAXOS_A_MEMBER_NO_JOURNAL)) ||
	    put_path_faults(skb, &group->core, node) ||
	    (counts && nla_put_flag(skb, PAXOS_A_MEMBER_COUNTS)) ||
	    (twins && nla_put_flag(skb, PAXOS_A_MEMBER_TWINS)) ||
	    (stranger && nla_put_flag(skb, PAXOS_A_MEMBER_STRANGER)))
		return -EMSGSIZE;
	if (!peer->answered_at)
		return 0;
	return paxos_nlmsg_put_u64(skb, PAXOS_A_MEMBER_ANSWERED,
				   paxos_timer_elapsed(peer->answered_at));
}

/**
 * paxos_nlmsg_fill_member - add the attributes of a member
 * @skb: the message
 * @group: the group
 * @node: id of the member
 * @admin: true if the receiver has CAP_NET_ADMIN. The message then also gets the incarnation.
 *
 * Context: any, not under the group's lock.
 * Return: 0, -ENOENT if the group has no such member, or -EMSGSIZE.
 */
int paxos_nlmsg_fill_member(struct sk_buff *skb, struct paxos_group *group, u8 node, bool admin)
{
	struct paxos_addr addr;
	int error;

	if (!paxos_group_peer_addr(group, node, &addr))
		return -ENOENT;
	spin_lock_bh(&group->lock);
	error = put_member(skb, group, node, &addr, admin);
	spin_unlock_bh(&group->lock);
	return error;
}
