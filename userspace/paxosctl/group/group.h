/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for groups, members, leaders, counters and events. */
#ifndef PAXOSCTL_GROUP_H
#define PAXOSCTL_GROUP_H

#include "config/config.h"
#include "policy/margin.h"

/* group.c */

[[nodiscard]] int group_change(struct ctl *ctl, const struct paxosnl_group *group,
			       const struct paxosnl_path *path);
[[nodiscard]] int group_remove(struct ctl *ctl, const char *name, const char *journal);
int do_group(struct ctl *ctl, int argc, char **argv);

/* show.c */

/**
 * struct group_voters - the voters of a group at one look
 * @id: the group's id
 * @silent: no HELLO has come from them for SILENT_MS, bit N - 1 for node N
 * @lag: instances that each member lacked when its last HELLO came
 * @facts: the rest
 */
struct group_voters {
	uint32_t id;
	uint64_t silent;
	uint64_t lag[PAXOS_NODE_MAX];
	struct margin_facts facts;
};

int group_show(struct ctl *ctl, int argc, char **argv);
bool group_would_lose_votes(const struct paxosnl_group *group);
uint64_t group_silent_voters(struct ctl *ctl, const char *name);
void group_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_group *group,
		 const struct group_voters *voters);

/* enlarge.c */

int group_enlarge(struct ctl *ctl, int argc, char **argv);

/* init.c */

int group_init(struct ctl *ctl, int argc, char **argv);

/* scrub.c */

int group_scrub(struct ctl *ctl, int argc, char **argv);

/* member.c */

[[nodiscard]] int member_remove(struct ctl *ctl, const char *group, uint32_t node,
				uint32_t timeout);
int do_member(struct ctl *ctl, int argc, char **argv);
void member_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_member *member);

/* leader.c */

int do_leader(struct ctl *ctl, int argc, char **argv);

/* candidate.c */

bool candidate_take_real_time(void);
int candidate_elect(struct ctl *ctl, const char *group, uint32_t priority, bool places,
		    bool expires);
int candidate_expire(struct ctl *ctl, const char *group);
int leader_run(struct ctl *ctl, int argc, char **argv);

/* stats.c */

int do_stats(struct ctl *ctl, int argc, char **argv);

/* monitor.c */

int do_monitor(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_GROUP_H */
