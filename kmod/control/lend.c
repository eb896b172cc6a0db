// SPDX-License-Identifier: GPL-2.0
/* Channels of programs without privileges: the memory that they may hold, and their end. */

#include <linux/poll.h>
#include <linux/sched.h>

#include "group/group.h"
#include "lend.h"
#include "output/complete.h"
#include "owner.h"

/*
 * Returns how many of @n further values a masked channel may submit. It has some room of its own,
 * so that a program which reads no results cannot stop the others.
 */
u32 paxos_lend_borrow(struct paxos_channel *ch, u32 n)
{
	int lacks = (int)(ch->pending + n) - (int)(PAXOS_CHANNEL_PENDING_OWN + ch->borrowed);
	int refused;

	if (lacks <= 0)
		return n;
	refused = atomic_add_return(lacks, &ch->group->borrowed) - PAXOS_CHANNEL_PENDING_SHARED;
	refused = clamp(refused, 0, lacks);
	if (refused)
		atomic_sub(refused, &ch->group->borrowed);
	ch->borrowed += lacks - refused;
	return n - min_t(u32, n, refused);
}

void paxos_lend_repay(struct paxos_channel *ch)
{
	u32 needed = ch->pending - min_t(u32, ch->pending, PAXOS_CHANNEL_PENDING_OWN);

	if (ch->borrowed <= needed)
		return;
	atomic_sub(ch->borrowed - needed, &ch->group->borrowed);
	ch->borrowed = needed;
}

/* Refuse all further calls, and leave the channel's part of the group's limits to others. */
void paxos_lend_end(struct paxos_channel *ch)
{
	if (ch->counted)
		atomic_dec(ch->counted);
	atomic_sub(ch->borrowed, &ch->group->borrowed);
	ch->borrowed = 0;
	WRITE_ONCE(ch->group, NULL);
}

int paxos_lend(struct paxos_channel *ch, const struct paxos_channel_holder *holder,
	       const char **why)
{
	struct paxos_family *family = ch->family;
	bool lent;

	spin_lock_bh(&ch->lock);
	lent = family->rights;
	if (!lent) {
		family->user = holder->user;
		family->group = holder->group;
		/* Pairs with family_is_shut_out(), which holds the lock of another channel. */
		smp_store_release(&family->rights, ch->rights);
	}
	spin_unlock_bh(&ch->lock);
	*why = "the channel has a holder already: open another one";
	return lent ? -EBUSY : 0;
}

static bool family_is_shut_out(const struct paxos_family *family, u32 rights,
			       const struct paxos_channel_holder *kept)
{
	/* Pairs with paxos_lend(). */
	return smp_load_acquire(&family->rights) == rights &&
	       (kept->user == PAXOS_CHANNEL_NO_ID || kept->user != family->user) &&
	       (kept->group == PAXOS_CHANNEL_NO_ID || kept->group != family->group);
}

/* Returns true if the channel has ended now. Its family is valid only while it has a group. */
static bool channel_revoke(struct paxos_channel *ch, u32 rights,
			   const struct paxos_channel_holder *kept)
{
	bool ends;

	spin_lock_bh(&ch->lock);
	ends = ch->group && family_is_shut_out(ch->family, rights, kept);
	if (ends) {
		WRITE_ONCE(ch->family->revoked, true);
		paxos_lend_end(ch);
		wake_up_interruptible_poll(&ch->wait, EPOLLIN | EPOLLHUP | EPOLLERR);
	}
	spin_unlock_bh(&ch->lock);
	/* Pairs with channel_open(): the walk finds a new channel, or that finds @revoked. */
	smp_mb();
	return ends;
}

/*
 * End the channels that were lent with these @rights, except those of @kept.
 *
 * Context: process; the caller has a reference to @group.
 */
void paxos_lend_revoke(struct paxos_group *group, u32 rights,
		       const struct paxos_channel_holder *kept)
{
	struct paxos_channel *ch;
	unsigned long number;

	rcu_read_lock();
	xa_for_each(&group->channels, number, ch) {
		bool ended = channel_revoke(ch, rights, kept);

		rcu_read_unlock();
		if (ended)
			paxos_owner_drop_all(group, PAXOS_CHANNEL_OWNER | number);
		cond_resched();
		rcu_read_lock();
	}
	rcu_read_unlock();
}
