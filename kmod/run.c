// SPDX-License-Identifier: GPL-2.0
/*
 * This file runs steps. A step runs under the group's lock. The messages and notifications that it
 * produces are sent after the lock is released, in the order of the steps.
 */

#include <linux/sched.h>
#include <linux/workqueue.h>

#include "core/journal/journal.h"
#include "core/order.h"
#include "group/group.h"
#include "group/stats.h"
#include "group/thread.h"
#include "group/timer.h"
#include "group/trace.h"
#include "memory/memory.h"
#include "memory/scratch.h"
#include "net/backlog.h"
#include "output/complete.h"
#include "output/notify.h"
#include "output/remote.h"
#include "output/send.h"
#include "run.h"

static struct workqueue_struct *workqueue;

static void account_step(const struct paxos_group *group, u64 prefix, u8 state)
{
	const struct paxos_core *core = &group->core;

	if (core->log.prefix != prefix) {
		paxos_stats_add(group->stats, PAXOS_COUNTER_DECIDED,
				core->log.prefix - prefix);
		trace_paxos_decided(group->id, prefix + 1, core->log.prefix, core->config.node);
	}
	if (core->state != state)
		trace_paxos_state(group->id, core->state, core->config.node);
}

/**
 * struct step_result - a step's results, for use after the group's lock is released
 * @refill: the pool needs more chunks of memory, or has spare chunks to free
 * @low: the pool needs more chunks soon; valid if @refill is set
 * @peers: a log entry has changed the list of members
 * @held: a held datagram is due
 * @fuller: the log's use has risen into another eighth of its size
 */
struct step_result {
	bool refill;
	bool low;
	bool peers;
	bool held;
	bool fuller;
};

/*
 * Returns the time of the next tick.
 *
 * When the liveness epoch ends, the timer goes through all groups and wakes the quiesced leaders.
 * If this leader was just quiescing at that time, the timer may have missed this leader. So a
 * quiesced leader ticks at once if the epoch has changed since the step began.
 */
static u64 next_tick(const struct paxos_group *group, const struct paxos_event *event)
{
	u64 at = paxos_core_deadline(&group->core);

	if (!group->core.grant.quiesce.active)
		return at;
	/* Pairs with paxos_remote_end_epoch(). */
	smp_mb();
	return paxos_remote_epoch(group->home) == event->epoch_id ? at : event->now;
}

/**
 * paxos_run_plan_write - set the time at which the journal's thread writes, or closes the journal
 * @group: the group; its &paxos_group.write_at is not 0, or the caller is that thread
 *
 * After each commit an idle write is due, and the next commit usually replaces it. So leave the
 * thread's timer running, rather than start and stop it for each commit. The deadline of an idle
 * write only rises, so that timer is never late.
 *
 * Context: any, under the group's lock.
 */
void paxos_run_plan_write(struct paxos_group *group)
{
	const u64 at = group->dead ? 0 : paxos_journal_deadline(group->journal, &group->core);
	u64 now;

	if (at && at == group->write_at)
		return;
	now = at && at != U64_MAX ? paxos_timer_now() : 0;
	group->write_at = at > now ? at : 0;
	if (at <= now)
		wake_up_process(group->writer->task);
	else if (at != U64_MAX)
		paxos_thread_wake_after(group->writer, at - now);
}

/* The pool's bytes include trimmed pages, so a log within its eighth by them has not got fuller. */
static bool stays_in_eighth(const struct paxos_group *group)
{
	return group->pool.used - 1 - group->eighth < group->log_size / 8;
}

/* Returns &step_result.fuller. */
static bool update_eighth(struct paxos_group *group)
{
	const u64 used = paxos_log_used(&group->core.log);
	const u64 last = used - !!used, size = group->log_size / 8;
	const u64 before = group->eighth;

	if (last - before < size)
		return false;
	group->eighth = last - last % size;
	return group->eighth > before;
}

static void step_locked(struct paxos_group *group, struct paxos_event *event,
			struct paxos_scratch *scratch, struct step_result *result)
{
	struct paxos_outbox *ob = &scratch->outbox;
	struct paxos_core *core = &group->core;
	u64 prefix = core->log.prefix;
	u8 state = core->state;
	u32 bits;

	if (group->dead) {
		event->reason = PAXOS_REASON_DEAD;
		event->error = -ENODEV;
		event->why = "the group is being deleted";
		return;
	}
	core->now_ns = paxos_timer_clock();
	event->now = div_u64(core->now_ns, NSEC_PER_MSEC);
	event->epoch_id = paxos_remote_epoch(group->home);
	event->queued = paxos_backlog_queued(group->backlog);
	event->heard = NULL;
	if (event->type == PAXOS_EVENT_TICK) {
		group->armed = 0;
		event->heard = scratch->heard;
		event->trained = atomic64_xchg(&group->trained, 0);
		paxos_remote_read_status(group, scratch->heard);
	}
	bits = paxos_step(core, event, ob);
	/*
	 * End the epoch before the messages of this step are sent, because these messages
	 * contradict heartbeats or answers that this node has sent in the epoch.
	 */
	if (bits & PAXOS_STEP_EPOCH_OVER)
		paxos_remote_end_epoch(group->home);
	if (bits & PAXOS_STEP_LIVENESS)
		paxos_remote_want_liveness(group);
	account_step(group, prefix, state);
	if (unlikely(core->overhead))
		WRITE_ONCE(group->secret, true);
	if (ob->n_out) {
		paxos_core_header(core, &scratch->out_header);
		scratch->out_header.sequence = group->sequence + 1;
		group->sequence += ob->n_out;
		scratch->no_trains = core->offloads.broken;
	}
	result->peers = bits & PAXOS_STEP_PEERS;
	result->held = bits & PAXOS_STEP_HELD;
	/* Trims are requests, so a message need not look for a log that has got emptier. */
	if (event->type != PAXOS_EVENT_MESSAGE || !stays_in_eighth(group))
		result->fuller = update_eighth(group);
	result->refill = (bits & PAXOS_STEP_MEMORY) && paxos_pool_wants_worker(&group->pool);
	result->low = bits & PAXOS_STEP_REFILL;
	if (group->write_at)
		paxos_run_plan_write(group);
	/* No tick comes sooner than in 1 ms. */
	if (!group->armed || group->armed > event->now + 1)
		paxos_timer_arm(group, event->now, next_tick(group, event));
}

/**
 * paxos_run_update_peers - let a worker update the links to the members
 * @group: the group
 * @ms: delay of the work in ms
 *
 * Context: any; deleting the group cancels the work.
 */
void paxos_run_update_peers(struct paxos_group *group, unsigned int ms)
{
	queue_delayed_work(workqueue, &group->peers_changed, msecs_to_jiffies(ms));
}

static void send_output(struct paxos_group *group, struct paxos_scratch *scratch)
{
	struct paxos_outbox *ob = &scratch->outbox;

	if (ob->n_out)
		paxos_send_outbox(group, scratch);
	if (ob->n_notes)
		paxos_notify(group, ob);
	if (ob->barriers) {
		paxos_notify_barriers(group, ob->barriers);
		ob->barriers = NULL;
	}
	if (ob->done) {
		paxos_complete(group, ob->done);
		ob->done = NULL;
	}
}

/*
 * Sends the queued outboxes of all CPUs, oldest first. If the caller's outbox is not among them, an
 * earlier holder of the output lock has sent it.
 *
 * A CPU that has queued its outbox does not leave its step before it has had the output lock. So
 * its scratch memory is valid and unused here, and the queue has at most one outbox for each CPU.
 */
static void flush_outputs(struct paxos_group *group)
{
	struct paxos_scratch *scratch;
	struct llist_node *first;

	spin_lock(&group->output_lock);
	first = llist_del_all(&group->outputs);
	if (first && first->next)
		first = llist_reverse_order(first);
	llist_for_each_entry(scratch, first, queued)
		send_output(group, scratch);
	spin_unlock(&group->output_lock);
}

/*
 * A request waits for earlier steps even if it has no output. Otherwise its reply, such as "the
 * grant has ended", could overtake the event that gives the reason.
 */
static bool needs_flush(const struct paxos_event *event, const struct paxos_outbox *ob)
{
	return ob->n_out || ob->n_notes || ob->barriers || ob->done ||
	       (event->type != PAXOS_EVENT_MESSAGE && event->type != PAXOS_EVENT_TICK);
}

/* The caller has taken the group's lock, which this releases. Returns &step_result.held. */
static bool step_and_unlock(struct paxos_group *group, struct paxos_event *event,
			    struct paxos_scratch *scratch)
	__releases(&group->lock)
{
	struct paxos_outbox *ob = &scratch->outbox;
	struct step_result result __uninitialized;
	bool flush;

	result.refill = false;
	result.peers = false;
	result.held = false;
	result.fuller = false;
	paxos_outbox_init(ob);
	step_locked(group, event, scratch, &result);
	flush = needs_flush(event, ob);
	if (flush)
		llist_add(&scratch->queued, &group->outputs);
	spin_unlock(&group->lock);

	if (flush)
		flush_outputs(group);
	if (unlikely(result.fuller)) {
		spin_lock(&group->output_lock);
		paxos_complete_news(&group->use_watchers);
		spin_unlock(&group->output_lock);
	}
	if (ob->lost)
		paxos_stats_add(group->stats, PAXOS_COUNTER_LOST, ob->lost);
	paxos_outbox_release(ob);
	if (result.refill) {
		queue_work(workqueue, &group->refill);
		/* A burst empties the pool before the worker gets the CPU. */
		if (result.low)
			paxos_memory_top_up(group);
	}
	if (result.peers)
		paxos_run_update_peers(group, 0);
	return result.held;
}

/*
 * Run a step for each held datagram that is due. Other CPUs may hold more meanwhile; the timer sees
 * to those. The bytes go to &paxos_scratch.out, because the other buffer may have the rest of a
 * bundle. A step is done with them before it sends.
 */
static noinline void step_held(struct paxos_group *group, struct paxos_scratch *scratch)
{
	struct paxos_event event __uninitialized;
	unsigned int n = PAXOS_HELD_MAX;
	bool more;

	do {
		spin_lock(&group->lock);
		if (group->dead || !paxos_order_take(&group->core, &event, scratch->out,
						     &scratch->header, &scratch->msg,
						     scratch->entry)) {
			spin_unlock(&group->lock);
			return;
		}
		more = step_and_unlock(group, &event, scratch);
		paxos_stats_add(group->stats, PAXOS_COUNTER_IN_HELD, 1);
		if (event.reason == PAXOS_REASON_OK) {
			paxos_stats_in(group->stats, scratch->msg.type, event.message.length);
			continue;
		}
		paxos_stats_drop(group->stats, event.reason);
		trace_paxos_drop(group->id, scratch->header.sender, event.reason,
				 event.message.length, group->core.config.node);
	} while (more && --n);
}

/**
 * __paxos_group_step - run one step of a group with the caller's scratch memory
 * @group: the group
 * @event: the event; its results are set
 * @scratch: scratch memory of this CPU
 *
 * The step's messages and notifications are sent after the group's lock is released, and before
 * this function returns. The socket is still open at that time, because the caller is in an RCU
 * read side, and the deletion of a group waits for a grace period before it closes the socket.
 *
 * Context: bottom halves off, RCU read side, without the group's lock.
 */
__flatten
void __paxos_group_step(struct paxos_group *group, struct paxos_event *event,
			struct paxos_scratch *scratch)
{
	event->error = 0;
	event->why = NULL;
	if (WARN_ON_ONCE(scratch->busy)) {
		event->reason = PAXOS_REASON_NO_MEMORY;
		event->error = -EBUSY;
		return;
	}
	scratch->busy = true;
	spin_lock(&group->lock);
	if (unlikely(step_and_unlock(group, event, scratch)))
		step_held(group, scratch);
	scratch->busy = false;
}

/**
 * paxos_group_step - run one step of a group
 * @group: the group
 * @event: the event; its results are set
 *
 * Context: any except hard interrupts, without the group's lock; the caller has a reference to
 * @group or is in an RCU read side.
 * Return: 0 or a negative errno, as in @event.
 */
int paxos_group_step(struct paxos_group *group, struct paxos_event *event)
{
	rcu_read_lock();
	local_bh_disable();
	paxos_scratch_lock();
	__paxos_group_step(group, event, paxos_scratch());
	paxos_scratch_unlock();
	local_bh_enable();
	rcu_read_unlock();
	return event->error;
}

/**
 * paxos_run_refill - allocate chunks that a group's pool needs, and free spare ones
 * @work: &paxos_group.refill
 *
 * Context: process.
 */
void paxos_run_refill(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, refill);
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK };

	paxos_memory_refill(group, __GFP_NORETRY);
	/*
	 * A node that catches up may have lacked memory for some values. In that case run a tick,
	 * so that the node requests these values now instead of after a timeout.
	 */
	if (READ_ONCE(group->core.catchup.pull.blocked))
		paxos_group_step(group, &tick);
}

/**
 * paxos_run_init - create the workqueue that refills pools
 *
 * The workqueue's workers have a high priority. Incoming values can use up a pool's free memory
 * within a few milliseconds. Until the worker runs, steps get only memory that the host has at
 * hand, and further values are dropped.
 *
 * The workers allocate with __GFP_NORETRY, because trying harder to get memory would slow down
 * other programs.
 *
 * Return: 0 or -ENOMEM.
 */
int paxos_run_init(void)
{
	workqueue = alloc_workqueue("paxos", WQ_UNBOUND | WQ_HIGHPRI, 0);
	return workqueue ? 0 : -ENOMEM;
}

/**
 * paxos_run_uninit - undo paxos_run_init()
 */
void paxos_run_uninit(void)
{
	destroy_workqueue(workqueue);
}
