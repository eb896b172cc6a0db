// SPDX-License-Identifier: GPL-2.0
/*
 * Channels: a channel is a file descriptor through which a process submits values to one group. One
 * system call both submits values and reads completions, which are the results of earlier
 * submissions. The calls that read the log are in follow.c.
 *
 * No completion is lost for lack of memory, because a completion reuses the memory of the
 * submission that has finished.
 */

#include <linux/anon_inodes.h>
#include <linux/capability.h>
#include <linux/cred.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/ktime.h>
#include <linux/module.h>
#include <linux/netlink.h>
#include <linux/poll.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/uaccess.h>
#include <linux/wait.h>

#include <linux/paxos_channel.h>

#include "channel.h"
#include "core/state/submission.h"
#include "follow.h"
#include "free.h"
#include "group/group.h"
#include "lend.h"
#include "memory/slab.h"
#include "output/complete.h"
#include "owner.h"
#include "submit.h"
#include "turn.h"

/*
 * Each value in flight and each unread completion may occupy memory. So this constant limits the
 * sum of the two counts for each channel.
 */
#define PENDING_MAX	(2 * PAXOS_WINDOW_MAX)

/* One step submits at most this many values, so that it does not hold the group's lock for long. */
#define VALUES_AT_ONCE	256

/*
 * One call of copy_to_user() copies at most this many runs. A run is a series of results with
 * consecutive sequences.
 */
#define RUNS_AT_ONCE	16

#define WHY_READS_ONLY		"the channel was opened for reading only"

const char *paxos_channel_why_ended(const struct paxos_channel *ch)
{
	return READ_ONCE(ch->family->revoked) ? "the permission for the group was taken away" :
						"the group was deleted";
}

struct paxos_group *paxos_channel_get_group(struct paxos_channel *ch)
{
	struct paxos_group *group;

	spin_lock_bh(&ch->lock);
	group = ch->group;
	if (group)
		paxos_group_get(group);
	spin_unlock_bh(&ch->lock);
	return group;
}

/*
 * Returns how many of @n values to submit next, whatever their lengths are. If there is no room,
 * returns 1 and not 0, so that the group refuses that value and supplies the right error. The
 * caller holds the channel's lock, which keeps @group valid.
 */
static u32 submit_room(const struct paxos_group *group, u32 n)
{
	u32 size = group->core.log.window, count = READ_ONCE(group->core.submissions.count);

	n = min3(n, (u32)VALUES_AT_ONCE, size - min(size, count));
	return clamp_t(u64, paxos_submission_room(&group->core) / PAXOS_VALUE_MAX, 1, max(n, 1U));
}

/*
 * Lowers *@n to the number of values that can be submitted next, and reserves room for them in @ch.
 * Takes a reference to the group and returns the group.
 */
static struct paxos_group *begin_submit(struct paxos_channel *ch, u32 *n,
					struct netlink_ext_ack *extack)
{
	struct paxos_group *group;

	spin_lock_bh(&ch->lock);
	group = ch->group;
	if (!group) {
		spin_unlock_bh(&ch->lock);
		paxos_extack_text(extack, paxos_channel_why_ended(ch));
		return ERR_PTR(-ENODEV);
	}
	*n = ch->pending < PENDING_MAX ? min(submit_room(group, *n), PENDING_MAX - ch->pending) : 0;
	if (ch->pending + *n > PAXOS_CHANNEL_PENDING_OWN && ch->rights & PAXOS_CHANNEL_MASKED)
		*n = paxos_lend_borrow(ch, *n);
	if (*n) {
		ch->pending += *n;
		paxos_group_get(group);
	} else {
		paxos_extack_text(extack,
				  "too many values are in flight or have unread results: read them first");
		group = ERR_PTR(-EAGAIN);
	}
	spin_unlock_bh(&ch->lock);
	return group;
}

static void end_submit(struct paxos_channel *ch, struct paxos_group *group, u32 not_taken)
{
	if (not_taken) {
		spin_lock_bh(&ch->lock);
		ch->pending -= not_taken;
		if (ch->borrowed)
			paxos_lend_repay(ch);
		spin_unlock_bh(&ch->lock);
	}
	paxos_group_put(group);
}

static int channel_refuse(struct netlink_ext_ack *extack, int error, const char *text)
{
	paxos_extack_text(extack, text);
	return error;
}

static int check_enter(const struct paxos_channel_enter *e, struct netlink_ext_ack *extack)
{
	if (e->flags)
		return channel_refuse(extack, -EINVAL, "flags must be 0");
	if (e->min_done && !e->max_runs)
		return channel_refuse(extack, -EINVAL, "min_done needs max_runs > 0");
	if (!e->n_values)
		return 0;
	if (!e->client)
		return channel_refuse(extack, -EINVAL,
				      "the client is missing: set the id of the client, not 0");
	if (!e->sequence)
		return channel_refuse(extack, -EINVAL,
				      "the sequence is missing: numbers of values begin at 1");
	if (e->sequence > U64_MAX - e->n_values)
		return channel_refuse(extack, -ERANGE,
				      "the sequence is too high: the last one must be below 2^64 - 1");
	if (paxos_submit_is_value(e->kind))
		return 0;
	if (e->kind != PAXOS_KIND_CLOSE)
		return channel_refuse(extack, -EINVAL,
				      "invalid kind: expected value, topic, lock or close");
	if (e->n_values > 1)
		return channel_refuse(extack, -EINVAL, "a close must be alone: set n_values to 1");
	return e->values ? channel_refuse(extack, -EINVAL, "a close has no bytes") : 0;
}

static int channel_submit(struct paxos_channel *ch, const struct paxos_channel_enter *e, u32 *taken,
			  struct netlink_ext_ack *extack)
{
	const struct paxos_channel_value __user *values = u64_to_user_ptr(e->values);
	int err = 0;

	while (!err && *taken < e->n_values) {
		u32 n = e->n_values - *taken;
		struct paxos_group *group = begin_submit(ch, &n, extack);
		struct paxos_submit s = {
			.owner = PAXOS_CHANNEL_OWNER | ch->number,
			.client = e->client,
			.sequence = e->sequence + *taken,
			.kind = e->kind,
			.count = n,
			.values = values + *taken,
		};

		if (IS_ERR(group))
			return PTR_ERR(group);
		err = paxos_submit(group, &s, extack);
		if (!err)
			*taken += n;
		end_submit(ch, group, err ? n : 0);
		if (*taken < e->n_values)
			cond_resched();
	}
	return err;
}

static bool is_ready(const struct paxos_channel *ch, u32 min_done)
{
	return READ_ONCE(ch->done) >= min_done || !READ_ONCE(ch->group);
}

static int channel_wait(struct paxos_channel *ch, const struct paxos_channel_enter *e)
{
	ktime_t timeout = min_t(u64, e->timeout, KTIME_MAX);
	int err = 0;

	if (!timeout || is_ready(ch, e->min_done))
		return 0;
	err = wait_event_interruptible_hrtimeout(ch->wait, is_ready(ch, e->min_done), timeout);
	return err == -ERESTARTSYS ? -EINTR : 0;
}

/* Unlinks up to @n runs, copies them to @run, and returns their number. */
static u32 take_runs(struct paxos_channel *ch, u32 n, void *memory[RUNS_AT_ONCE],
		     struct paxos_channel_run run[RUNS_AT_ONCE])
{
	u32 got = 0, values = 0;

	spin_lock_bh(&ch->lock);
	while (got < n && ch->first) {
		struct paxos_completion *c = ch->first;

		ch->first = c->next;
		values += c->run.count;
		run[got] = c->run;
		memory[got++] = c;
	}
	WRITE_ONCE(ch->done, ch->done - values);
	ch->pending -= values;
	if (ch->borrowed)
		paxos_lend_repay(ch);
	spin_unlock_bh(&ch->lock);
	return got;
}

/* Puts back runs that could not be copied to userspace. They are still linked to each other. */
static void relink_runs(struct paxos_channel *ch, u32 n, void *memory[RUNS_AT_ONCE])
{
	struct paxos_completion *c, *last = memory[n - 1];
	u32 i, values = 0;

	for (i = 0; i < n; i++) {
		c = memory[i];
		values += c->run.count;
	}
	spin_lock_bh(&ch->lock);
	last->next = ch->first;
	if (!ch->first)
		ch->last = last;
	ch->first = memory[0];
	WRITE_ONCE(ch->done, ch->done + values);
	ch->pending += values;
	spin_unlock_bh(&ch->lock);
}

static int read_runs(struct paxos_channel *ch, const struct paxos_channel_enter *e, u32 *n_runs,
		     struct netlink_ext_ack *extack)
{
	struct paxos_channel_run run[RUNS_AT_ONCE] __uninitialized;
	struct paxos_channel_run __user *runs = u64_to_user_ptr(e->runs);
	void *memory[RUNS_AT_ONCE] __uninitialized;
	u32 room, n;

	do {
		room = min_t(u32, e->max_runs - *n_runs, RUNS_AT_ONCE);
		n = room ? take_runs(ch, room, memory, run) : 0;
		if (!n)
			return 0;
		/* Hardened usercopy checks a constant size at compile time. */
		if (n == 1 ? copy_to_user(runs + *n_runs, run, sizeof(*run)) :
			     copy_to_user(runs + *n_runs, run, n * sizeof(*run))) {
			relink_runs(ch, n, memory);
			return channel_refuse(extack, -EFAULT, "runs: bad address");
		}
		paxos_slab_free_bulk(memory, n);
		*n_runs += n;
		if (n == room)
			cond_resched();
	} while (n == room);
	return 0;
}

/* Did the group end, and did the process read all completions? */
static bool is_finished(struct paxos_channel *ch)
{
	bool over;

	spin_lock_bh(&ch->lock);
	over = !ch->group && !ch->first;
	spin_unlock_bh(&ch->lock);
	return over;
}

/* Goes on after the values and the runs that @e counts already. */
int paxos_channel_enter(struct paxos_channel *ch, struct paxos_channel_enter *e,
			struct netlink_ext_ack *extack)
{
	u32 *taken = &e->taken, *n_runs = &e->n_runs;
	int err, woken = 0;

	if (!(ch->rights & PAXOS_CHANNEL_MAY_SUBMIT))
		return channel_refuse(extack, -EPERM, WHY_READS_ONLY);
	err = check_enter(e, extack);
	if (!err && e->n_values)
		err = channel_submit(ch, e, taken, extack);
	if (err && !*taken)
		return err;
	if (e->min_done)
		woken = channel_wait(ch, e);
	err = read_runs(ch, e, n_runs, extack);
	if (err || *taken || *n_runs)
		return err;
	if (woken)
		return channel_refuse(extack, woken, "interrupted by a signal");
	if (is_finished(ch))
		return channel_refuse(extack, -ENODEV, paxos_channel_why_ended(ch));
	return 0;
}

/* Copies as much of the text as fits. Ignores errors, because the text is optional. */
void paxos_channel_copy_text(u64 buffer, u32 size, const char *text)
{
	char __user *to = u64_to_user_ptr(buffer);
	size_t length = min_t(size_t, strlen(text), size - 1);

	if (buffer && size && !copy_to_user(to, text, length))
		put_user('\0', to + length);
}

static long ioctl_enter(struct paxos_channel *ch, struct paxos_channel_enter __user *user)
{
	struct paxos_channel_enter e __uninitialized;
	struct netlink_ext_ack extack __uninitialized;
	int err;

	if (copy_from_user(&e, user, sizeof(e)))
		return -EFAULT;
	extack._msg = NULL;
	e.taken = 0;
	e.n_runs = 0;
	err = paxos_channel_enter(ch, &e, &extack);
	if (extack._msg)
		paxos_channel_copy_text(e.text, e.text_length, extack._msg);
	if (copy_to_user(&user->taken, &e.taken, sizeof(e.taken) + sizeof(e.n_runs)))
		return -EFAULT;
	return err;
}

static_assert(offsetof(struct paxos_channel_enter, n_runs) ==
	      offsetofend(struct paxos_channel_enter, taken));
static_assert(sizeof(struct paxos_channel_enter) == 80);
static_assert(sizeof(struct paxos_channel_value) == 16);
static_assert(sizeof(struct paxos_channel_run) == 32);

static_assert(sizeof(struct paxos_channel_status) == 112);
static_assert(sizeof(struct paxos_channel_journal) == 96);
static_assert(sizeof(struct paxos_channel_scrub) == 32);
static_assert(sizeof(struct paxos_channel_entry) == 56);
static_assert(sizeof(struct paxos_channel_read) == 72);
static_assert(sizeof(struct paxos_channel_barrier) == 24);
static_assert(sizeof(struct paxos_channel_info) == 56);
static_assert(sizeof(struct paxos_channel_open) == 24);
static_assert(sizeof(struct paxos_channel_holder) == 24);

/* Copies an argument of @size bytes, whose head @call has already. */
int paxos_channel_get_call(void *call, size_t size, const void __user *user, const char **why)
{
	const struct paxos_channel_call head = *(struct paxos_channel_call *)call;
	int err;

	*why = "invalid size: expected the size of the call's structure";
	if (head.size < size || head.size > PAGE_SIZE)
		return -EINVAL;
	err = copy_struct_from_user(call, size, user, head.size);
	*(struct paxos_channel_call *)call = head;
	*why = err == -E2BIG ? "the call has a field that the module lacks" : "bad address";
	return err;
}

static long ioctl_follow(struct paxos_channel *ch, void __user *user, size_t size, u32 needs,
			 int (*run)(struct paxos_channel *ch, struct paxos_group *group,
				    union paxos_follow_call *call, const char **why))
{
	union paxos_follow_call call __uninitialized;
	struct paxos_group *group;
	const char *why;
	int err;

	if (copy_from_user(&call.head, user, sizeof(call.head)))
		return -EFAULT;
	err = paxos_channel_get_call(&call, size, user, &why);
	if (err)
		goto refuse;
	err = -EPERM;
	why = PAXOS_WHY_SUBMITS_ONLY;
	if (needs & ~ch->rights)
		goto refuse;
	group = paxos_channel_get_group(ch);
	if (!group) {
		err = -ENODEV;
		why = paxos_channel_why_ended(ch);
		goto refuse;
	}
	err = run(ch, group, &call, &why);
	paxos_group_put(group);
	if (copy_to_user(user, &call, size))
		return -EFAULT;
	if (!err)
		return 0;
refuse:
	paxos_channel_copy_text(call.head.text, call.head.text_length, why);
	return err;
}

static struct file *channel_open(struct paxos_group *group, u32 rights, struct paxos_family *family,
				 const char **why);

/*
 * A program without privileges can ask the service for any number of families, and a step wakes all
 * channels that watch. So the group limits its masked channels. Readers have a limit of their own,
 * and cannot keep writers out.
 */
static struct file *open_counted(struct paxos_group *group, const struct paxos_channel *from,
				 u32 rights, const char **why)
{
	atomic_t *counted = from->counted;
	struct paxos_channel *ch;
	struct file *file;

	if (!(rights & PAXOS_CHANNEL_MASKED))
		return channel_open(group, rights, from->family, why);
	counted = counted ? : &group->masked[!!(rights & PAXOS_CHANNEL_MAY_SUBMIT)];
	*why = "programs without privileges have too many channels of this group: end some";
	if (!atomic_add_unless(counted, 1, PAXOS_CHANNEL_MASKED_MAX))
		return ERR_PTR(-EMFILE);
	file = channel_open(group, rights, from->family, why);
	if (IS_ERR(file)) {
		atomic_dec(counted);
		return file;
	}
	ch = file->private_data;
	spin_lock_bh(&ch->lock);
	ch->counted = counted;
	/* paxos_lend_end() has come before the channel was counted. */
	if (!ch->group)
		atomic_dec(counted);
	spin_unlock_bh(&ch->lock);
	return file;
}

/* Installs the descriptor only after the process has its number, because that cannot be undone. */
static int open_further(struct paxos_channel *ch, u32 rights, s32 __user *to, const char **why)
{
	struct paxos_group *group = paxos_channel_get_group(ch);
	struct file *file;
	int fd, err;

	*why = paxos_channel_why_ended(ch);
	if (!group)
		return -ENODEV;
	file = open_counted(group, ch, rights | (ch->rights & PAXOS_CHANNEL_MASKED), why);
	paxos_group_put(group);
	if (IS_ERR(file))
		return PTR_ERR(file);
	((struct paxos_channel *)file->private_data)->further = true;
	fd = get_unused_fd_flags(O_CLOEXEC);
	err = fd < 0 ? fd : put_user(fd, to);
	if (!err) {
		fd_install(fd, file);
		return 0;
	}
	*why = fd < 0 ? "no free file descriptor: close some files" : "bad address";
	if (fd >= 0)
		put_unused_fd(fd);
	fput(file);
	return err;
}

static int check_rights(const struct paxos_channel *ch, u32 rights, const char **why)
{
	*why = "invalid rights: expected submit, read or both";
	if (!rights || rights & ~(PAXOS_CHANNEL_MAY_SUBMIT | PAXOS_CHANNEL_MAY_READ))
		return -EINVAL;
	*why = ch->rights & PAXOS_CHANNEL_MAY_READ ? WHY_READS_ONLY : PAXOS_WHY_SUBMITS_ONLY;
	return rights & ~ch->rights ? -EPERM : 0;
}

static long ioctl_open(struct paxos_channel *ch, struct paxos_channel_open __user *user)
{
	union paxos_follow_call call;
	const char *why;
	int err;

	if (copy_from_user(&call.head, user, sizeof(call.head)))
		return -EFAULT;
	err = paxos_channel_get_call(&call, sizeof(*user), user, &why) ? :
	      check_rights(ch, call.open.rights & ~PAXOS_CHANNEL_MASKED, &why) ? :
	      open_further(ch, call.open.rights, &user->fd, &why);
	if (err)
		paxos_channel_copy_text(call.head.text, call.head.text_length, why);
	return err;
}

static int call_lend(struct paxos_channel *ch, struct paxos_group *group,
		     union paxos_follow_call *call, const char **why)
{
	return paxos_lend(ch, &call->holder, why);
}

static int call_revoke(struct paxos_channel *ch, struct paxos_group *group,
		       union paxos_follow_call *call, const char **why)
{
	paxos_lend_revoke(group, ch->rights, &call->holder);
	return 0;
}

/*
 * The opener of a first channel had CAP_NET_ADMIN over the group, so a caller with that in the
 * opener's user namespace has it, too. Any user can open a further channel in a new namespace.
 */
static long ioctl_holder(struct file *file, unsigned int command, void __user *user)
{
	struct paxos_channel *ch = file->private_data;
	struct paxos_channel_call head;

	if (!ch->further && ns_capable(file->f_cred->user_ns, CAP_NET_ADMIN))
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_holder), 0,
				    command == PAXOS_CHANNEL_LEND ? call_lend : call_revoke);
	if (copy_from_user(&head, user, sizeof(head)))
		return -EFAULT;
	paxos_channel_copy_text(head.text, head.text_length,
				"the call needs CAP_NET_ADMIN, and a channel that netlink has opened");
	return -EPERM;
}

static long channel_ioctl(struct file *file, unsigned int command, unsigned long arg)
{
	struct paxos_channel *ch = file->private_data;
	void __user *user = (void __user *)arg;

	switch (command) {
	case PAXOS_CHANNEL_ENTER:
		return ioctl_enter(ch, user);
	case PAXOS_CHANNEL_TURN:
		return paxos_turn(ch, user);
	case PAXOS_CHANNEL_STATUS:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_status),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_status);
	case PAXOS_CHANNEL_ROSTER:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_roster),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_roster);
	case PAXOS_CHANNEL_JOURNAL:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_journal),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_journal);
	case PAXOS_CHANNEL_SCRUB:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_scrub),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_scrub);
	case PAXOS_CHANNEL_READ:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_read),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_read);
	case PAXOS_CHANNEL_SKIM:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_read),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_skim);
	case PAXOS_CHANNEL_BARRIER:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_barrier),
				    PAXOS_CHANNEL_MAY_READ, paxos_follow_barrier);
	case PAXOS_CHANNEL_INFO:
		return ioctl_follow(ch, user, sizeof(struct paxos_channel_info), 0,
				    paxos_follow_info);
	case PAXOS_CHANNEL_OPEN:
		return ioctl_open(ch, user);
	case PAXOS_CHANNEL_LEND:
	case PAXOS_CHANNEL_REVOKE:
		return ioctl_holder(file, command, user);
	default:
		return -ENOTTY;
	}
}

static __poll_t channel_poll(struct file *file, poll_table *table)
{
	struct paxos_channel *ch = file->private_data;
	__poll_t mask = 0;

	poll_wait(file, &ch->wait, table);
	/*
	 * Pairs with the barrier in channel_wake(): either this function sees the new completion,
	 * or channel_wake() sees the new entry in the wait queue.
	 */
	smp_mb();
	if (READ_ONCE(ch->done) || READ_ONCE(ch->news))
		mask |= EPOLLIN | EPOLLRDNORM;
	if (!READ_ONCE(ch->group))
		mask |= EPOLLHUP | EPOLLERR;
	return mask;
}

/*
 * Drops the channel's submissions that are in flight. Closing a netlink socket drops its
 * submissions in the same way. The values may still be decided.
 */
static void leave_group(struct paxos_channel *ch)
{
	struct paxos_group *group;

	spin_lock_bh(&ch->lock);
	if (ch->group)
		paxos_lend_end(ch);
	group = ch->listed;
	if (group)
		paxos_group_get(group);
	spin_unlock_bh(&ch->lock);
	if (!group)
		return;
	paxos_owner_drop_all(group, PAXOS_CHANNEL_OWNER | ch->number);
	paxos_complete_unwatch(group, ch);
	xa_erase(&group->channels, ch->number);
	paxos_group_put(group);
}

static void family_put(struct paxos_family *family)
{
	if (atomic_dec_and_test(&family->count))
		kfree(family);
}

static void channel_free(struct paxos_channel *ch)
{
	family_put(ch->family);
	kfree_rcu(ch, rcu);
}

static int channel_release(struct inode *inode, struct file *file)
{
	struct paxos_channel *ch = file->private_data;
	struct paxos_completion *c, *next;

	leave_group(ch);
	/*
	 * A step that has released the group's lock may still report results. With @closed set,
	 * the results are dropped.
	 */
	spin_lock_bh(&ch->lock);
	ch->closed = true;
	spin_unlock_bh(&ch->lock);
	for (c = ch->first; c; c = next) {
		void *memory = c;

		next = c->next;
		paxos_slab_free_bulk(&memory, 1);
		cond_resched();
	}
	channel_free(ch);
	return 0;
}

static const struct file_operations operations = {
	.owner		= THIS_MODULE,
	.release	= channel_release,
	.poll		= channel_poll,
	.unlocked_ioctl	= channel_ioctl,
	.compat_ioctl	= compat_ptr_ioctl,
	.llseek		= noop_llseek,
};

/* Returns NULL if @file is no channel. */
struct paxos_channel *paxos_channel_of(const struct file *file)
{
	return file->f_op == &operations ? file->private_data : NULL;
}

static bool is_dead(struct paxos_group *group)
{
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	spin_unlock_bh(&group->lock);
	return dead;
}

static struct paxos_channel *channel_alloc(struct paxos_group *group, u32 rights,
					   struct paxos_family *family)
{
	struct paxos_channel *ch = kzalloc(sizeof(*ch), GFP_KERNEL_ACCOUNT);

	if (!ch)
		return NULL;
	spin_lock_init(&ch->lock);
	init_waitqueue_head(&ch->wait);
	mutex_init(&ch->barrier_mutex);
	mutex_init(&ch->read_mutex);
	ch->family = family;
	ch->group = group;
	ch->listed = group;
	ch->rights = rights;
	/*
	 * A step may still have completions for a channel that was just closed. Allocate the
	 * numbers cyclically, so that a new channel does not get that number and those completions.
	 */
	if (xa_alloc_cyclic(&group->channels, &ch->number, ch, xa_limit_32b,
			    &group->next_channel, GFP_KERNEL_ACCOUNT) >= 0)
		return ch;
	kfree(ch);
	return NULL;
}

/* The caller has a place in @family, so that it stays allocated. */
static struct file *channel_open(struct paxos_group *group, u32 rights, struct paxos_family *family,
				 const char **why)
{
	struct paxos_channel *ch;
	struct file *file;

	*why = "too many channels were opened from one channel: close some";
	if (!atomic_add_unless(&family->count, 1, PAXOS_CHANNEL_FAMILY_MAX))
		return ERR_PTR(-EMFILE);
	*why = "no memory or no free file for a channel";
	ch = channel_alloc(group, rights, family);
	if (!ch) {
		family_put(family);
		return ERR_PTR(-ENOMEM);
	}
	file = anon_inode_getfile("[paxos]", &operations, ch, O_RDWR);
	/*
	 * The channel is already in group->channels. So if the group is deleted after this check,
	 * the deletion finds the channel and detaches it. Likewise for a revocation, with whose
	 * barrier in channel_revoke() this one pairs.
	 */
	smp_mb();
	if (!IS_ERR(file) && !is_dead(group) && !READ_ONCE(family->revoked))
		return file;
	xa_erase(&group->channels, ch->number);
	paxos_complete_detach(ch);
	if (IS_ERR(file)) {
		channel_free(ch);
		return file;
	}
	*why = paxos_channel_why_ended(ch);
	fput(file);
	return ERR_PTR(-ENODEV);
}

/**
 * paxos_channel_open - open a file descriptor for a group
 * @group: the group
 * @rights: PAXOS_CHANNEL_MAY_*
 * @extack: set to the reason on failure
 *
 * The descriptor holds no reference to the group or to its namespace.
 *
 * Context: process; the caller has a reference to @group.
 * Return: the file or an error pointer.
 */
struct file *paxos_channel_open(struct paxos_group *group, u32 rights,
				struct netlink_ext_ack *extack)
{
	struct paxos_family *family = kzalloc(sizeof(*family), GFP_KERNEL_ACCOUNT);
	struct file *file;
	const char *why;

	if (!family)
		return ERR_PTR(-ENOMEM);
	atomic_set(&family->count, 1);
	file = channel_open(group, rights, family, &why);
	family_put(family);
	if (IS_ERR(file))
		paxos_extack_text(extack, why);
	return file;
}
