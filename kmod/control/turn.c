// SPDX-License-Identifier: GPL-2.0
/*
 * A turn runs several calls of a channel and a wait in one system call. Once a part may have had an
 * effect, the turn succeeds, so that the process learns of that effect.
 */

#include <linux/file.h>
#include <linux/fs.h>
#include <linux/netlink.h>
#include <linux/sched.h>
#include <linux/uaccess.h>
#include <linux/wait.h>

#include "channel.h"
#include "follow.h"
#include "free.h"
#include "group/group.h"
#include "output/complete.h"
#include "turn.h"

#define PARTS	(PAXOS_TURN_ENTER | PAXOS_TURN_BARRIER | PAXOS_TURN_STATUS | PAXOS_TURN_READ)

static_assert(sizeof(struct paxos_channel_turn) == 392);

static void fail_parts(struct paxos_channel_turn *t, u32 parts, int err, const char *why)
{
	t->failed |= parts;
	if (t->error || !parts)
		return;
	t->error = -err;
	if (why)
		paxos_channel_copy_text(t->call.text, t->call.text_length, why);
}

/* A second call only reads completions, because all values are taken by then. */
static void turn_enter(struct paxos_channel *writer, struct paxos_channel_turn *t)
{
	struct netlink_ext_ack extack __uninitialized;
	int err;

	extack._msg = NULL;
	err = paxos_channel_enter(writer, &t->enter, &extack);
	if (err)
		fail_parts(t, PAXOS_TURN_ENTER, err, extack._msg);
}

static void turn_barrier(struct paxos_channel *ch, struct paxos_channel_turn *t)
{
	struct paxos_group *group = paxos_channel_get_group(ch);
	union paxos_follow_call call __uninitialized;
	const char *why;
	int err;

	if (!group)
		return fail_parts(t, PAXOS_TURN_BARRIER, -ENODEV, paxos_channel_why_ended(ch));
	call.barrier.number = 0;
	err = paxos_follow_barrier(ch, group, &call, &why);
	paxos_group_put(group);
	if (err)
		fail_parts(t, PAXOS_TURN_BARRIER, err, why);
	else
		t->barrier = call.barrier.number;
}

static bool has_work(const struct paxos_channel *ch, const struct paxos_channel *writer)
{
	return READ_ONCE(ch->news) || !READ_ONCE(ch->group) ||
	       (writer && (READ_ONCE(writer->done) || !READ_ONCE(writer->group)));
}

/* Returns true after a signal. The wait holds no reference to the group. */
static bool turn_wait(struct paxos_channel *ch, struct paxos_channel *writer, ktime_t timeout)
{
	DECLARE_WAITQUEUE(entry, current);
	int err;

	if (writer)
		add_wait_queue(&writer->wait, &entry);
	err = wait_event_interruptible_hrtimeout(ch->wait, has_work(ch, writer), timeout);
	if (writer)
		remove_wait_queue(&writer->wait, &entry);
	return err == -ERESTARTSYS;
}

static void turn_follow(struct paxos_channel *ch, struct paxos_channel_turn *t)
{
	const u32 parts = t->parts & (PAXOS_TURN_STATUS | PAXOS_TURN_READ);
	struct paxos_group *group = paxos_channel_get_group(ch);
	const char *why;
	int err;

	if (!group)
		return fail_parts(t, parts, -ENODEV, paxos_channel_why_ended(ch));
	err = paxos_follow_state(ch, group, &t->status, &t->roster, &why);
	if (err) {
		fail_parts(t, parts, err, why);
	} else if (parts & PAXOS_TURN_READ && t->read.from <= t->status.prefix) {
		err = paxos_follow_entries(ch, group, &t->read, false, &why);
		if (err)
			fail_parts(t, PAXOS_TURN_READ, err, why);
	}
	paxos_group_put(group);
}

static int run_parts(struct paxos_channel *ch, struct paxos_channel *writer,
		     struct paxos_channel_turn *t)
{
	const struct paxos_channel_enter *e = &t->enter;

	if (writer)
		turn_enter(writer, t);
	if (t->parts & PAXOS_TURN_BARRIER)
		turn_barrier(ch, t);
	if (t->timeout && !t->failed && !e->n_runs && (!writer || e->taken == e->n_values)) {
		if (turn_wait(ch, writer, min_t(u64, t->timeout, KTIME_MAX)) && !e->taken &&
		    !t->barrier) {
			/* A process that was stopped repeats the call, perhaps much later. */
			t->timeout = 0;
			return -ERESTARTNOHAND;
		}
		if (writer)
			turn_enter(writer, t);
	}
	if (t->parts & PAXOS_TURN_STATUS)
		turn_follow(ch, t);
	return 0;
}

static int check_turn(const struct paxos_channel *ch, const struct paxos_channel_turn *t,
		      const char **why)
{
	*why = PAXOS_WHY_SUBMITS_ONLY;
	if (!(ch->rights & PAXOS_CHANNEL_MAY_READ))
		return -EPERM;
	*why = "invalid parts: expected enter, barrier, status, or status with read";
	if (t->parts & ~PARTS || (t->parts & PAXOS_TURN_READ && !(t->parts & PAXOS_TURN_STATUS)))
		return -EINVAL;
	*why = "min_done must be 0: set the timeout of the turn";
	return t->enter.min_done ? -EINVAL : paxos_follow_check_flags(t->status.flags, why);
}

static int run_turn(struct paxos_channel *ch, struct paxos_channel_turn *t, const char **why)
{
	struct paxos_channel *writer;
	struct file *file;
	int err;

	*why = "interrupted by a signal";
	if (!(t->parts & PAXOS_TURN_ENTER))
		return run_parts(ch, NULL, t);
	file = fget(t->writer);
	writer = file ? paxos_channel_of(file) : NULL;
	if (!writer)
		*why = "invalid writer: expected the descriptor of a channel";
	err = writer ? run_parts(ch, writer, t) : -EBADF;
	if (file)
		fput(file);
	return err;
}

long paxos_turn(struct paxos_channel *ch, struct paxos_channel_turn __user *user)
{
	struct paxos_channel_turn t __uninitialized;
	const char *why;
	int err;

	if (copy_from_user(&t.call, user, sizeof(t.call)))
		return -EFAULT;
	err = paxos_channel_get_call(&t, sizeof(t), user, &why) ? : check_turn(ch, &t, &why);
	if (err)
		goto refuse;
	/* Try both ends of the argument, because a later fault would lose completions and news. */
	err = -EFAULT;
	why = "the argument is not writable";
	if (put_user(t.call.size, &user->call.size) || put_user(0, &user->error))
		goto refuse;
	t.enter.taken = 0;
	t.enter.n_runs = 0;
	t.read.used = 0;
	t.read.n_entries = 0;
	t.barrier = 0;
	t.failed = 0;
	t.error = 0;
	err = run_turn(ch, &t, &why);
	if (copy_to_user(user, &t, sizeof(t)))
		return -EFAULT;
	if (!err)
		return 0;
refuse:
	paxos_channel_copy_text(t.call.text, t.call.text_length, why);
	return err;
}
