/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A watch is a channel through which a handle reads one group, at a fraction of netlink's cost.
 * Without a watch, the functions that take the group's name use netlink. A handle has none while
 * its group is missing or reads its journal.
 */
#ifndef PAXOSNL_WATCH_H
#define PAXOSNL_WATCH_H

#include "paxosnl.h"

int watch_open(struct paxosnl *nl, const char *name, uint32_t id);
void watch_keep(struct paxosnl *nl, const char *name);
int watch_fail(struct paxosnl *nl, int error);
void watch_close(struct paxosnl *nl);
int watch_fd(const struct paxosnl *nl);
bool watch_has_ended(const struct paxosnl *nl);
int watch_status(struct paxosnl *nl, uint32_t flags, struct paxos_channel_status *status);
bool watch_arm(struct paxosnl *nl);
bool watch_arm_use(struct paxosnl *nl);
void watch_offer(struct paxosnl *nl, const struct paxos_channel_status *status);
bool watch_can_turn(const struct paxosnl *nl);
int watch_turn(struct paxosnl *nl, struct paxos_channel_turn *t);
void watch_end_turn(struct paxosnl *nl);
int watch_barrier(struct paxosnl *nl, uint64_t *number);
int watch_roster(struct paxosnl *nl, const char *name, struct paxos_channel_roster *roster);
int watch_scrub(struct paxosnl *nl, struct paxos_channel_scrub *scrub);
int watch_journal(struct paxosnl *nl, const char *name, struct paxos_channel_journal *journal);
int watch_hash(struct paxosnl *nl, const char *name, uint64_t instance, uint64_t *hash);
[[nodiscard]] int watch_check_hash(struct paxosnl *nl, uint64_t instance, uint64_t hash);
int watch_sync(struct paxosnl *nl, const char *name, uint32_t timeout, uint64_t *instance);
uint32_t watch_lineage(const struct paxos_channel_status *s);
void watch_describe(struct paxosnl *nl, struct paxosnl_group *g, const struct paxosnl_group *known,
		    const struct paxos_channel_status *s);
int watch_group(struct paxosnl *nl, const char *name, struct paxosnl_group *g);
int watch_entries(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		  paxosnl_entry_cb cb, void *data);
int watch_skim(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
	       paxosnl_entry_cb cb, void *data);
int watch_entries_once(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		       paxosnl_entry_cb cb, void *data);

#endif /* PAXOSNL_WATCH_H */
