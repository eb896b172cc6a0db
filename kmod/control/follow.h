/* SPDX-License-Identifier: GPL-2.0 */
/* The calls by which a process follows the log through a channel. */
#ifndef _PAXOS_FOLLOW_H
#define _PAXOS_FOLLOW_H

#include <linux/paxos_channel.h>

struct paxos_channel;
struct paxos_group;

/* The argument of a call. All its forms begin with @head. */
union paxos_follow_call {
	struct paxos_channel_call head;
	struct paxos_channel_status status;
	struct paxos_channel_roster roster;
	struct paxos_channel_journal journal;
	struct paxos_channel_scrub scrub;
	struct paxos_channel_read read;
	struct paxos_channel_barrier barrier;
	struct paxos_channel_info info;
	struct paxos_channel_open open;
	struct paxos_channel_holder holder;
};

/*
 * Context: process; the caller has a reference to @group.
 * Return: 0, or a negative errno with a text in @why.
 */
int paxos_follow_info(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why);
int paxos_follow_status(struct paxos_channel *ch, struct paxos_group *group,
			union paxos_follow_call *call, const char **why);
int paxos_follow_roster(struct paxos_channel *ch, struct paxos_group *group,
			union paxos_follow_call *call, const char **why);
int paxos_follow_journal(struct paxos_channel *ch, struct paxos_group *group,
			 union paxos_follow_call *call, const char **why);
int paxos_follow_scrub(struct paxos_channel *ch, struct paxos_group *group,
		       union paxos_follow_call *call, const char **why);
int paxos_follow_read(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why);
int paxos_follow_skim(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why);
int paxos_follow_barrier(struct paxos_channel *ch, struct paxos_group *group,
			 union paxos_follow_call *call, const char **why);
int paxos_follow_check_flags(u32 flags, const char **why);
int paxos_follow_state(struct paxos_channel *ch, struct paxos_group *group,
		       struct paxos_channel_status *s, struct paxos_channel_roster *roster,
		       const char **why);
int paxos_follow_entries(struct paxos_channel *ch, struct paxos_group *group,
			 struct paxos_channel_read *r, bool skims, const char **why);

#endif
