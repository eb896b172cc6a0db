/* SPDX-License-Identifier: GPL-2.0 */
/* The scrubber: the worker that reads the journal of a running group. */
#ifndef _PAXOS_SCRUB_WORK_H
#define _PAXOS_SCRUB_WORK_H

struct file;
struct paxos_group;
struct paxos_journal;
struct paxos_ring;

void paxos_scrubber_start(struct paxos_group *group, struct file *file,
			  const struct paxos_ring *ring);
void paxos_scrubber_stop(struct paxos_group *group);
void paxos_scrubber_wake(struct paxos_group *group);
void paxos_scrubber_written(struct paxos_group *group, const struct paxos_ring *ring);
bool paxos_scrubber_repair(struct paxos_group *group, struct paxos_journal *j);
int paxos_scrubber_init(void);
void paxos_scrubber_uninit(void);

#endif
