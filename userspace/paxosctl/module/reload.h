/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state of "paxosctl module reload".
 */
#ifndef PAXOSCTL_RELOAD_H
#define PAXOSCTL_RELOAD_H

#include <signal.h>
#include <sys/types.h>

#include "util/paxosctl.h"

#define POLL_MS	50

/**
 * struct local - a group of this host
 * @next: the next group; those of one network namespace follow each other
 * @name: its name
 * @label: its name and namespace, for messages
 * @netns: descriptor of its namespace, which it shares with the other groups there
 * @group: the group before the reload, with copies of the texts
 * @service: the service that starts it again, 0 = none
 * @led: it had a leader before the reload
 * @quorum: the other hosts had a quorum at the last check
 * @loses_votes: it was a volatile voter at the last check
 * @voteless: it had no vote at the last check, and was not about to get one
 * @deleted: this command has deleted it
 * @target: it has caught up at this instance; valid if @has_target is set
 * @has_target: it has come back, and @target is the voters' decided prefix at that time
 */
struct local {
	struct local *next;
	char name[PAXOS_NAME_MAX + 1];
	char label[PAXOS_NAME_MAX + NAME_MAX + 48];
	int netns;
	struct paxosnl_group group;
	pid_t service;
	bool led;
	bool quorum;
	bool loses_votes;
	bool voteless;
	bool deleted;
	uint64_t target;
	bool has_target;
};

/**
 * struct reload - a run of the command
 * @ctl: a context of its own, because the command changes the namespace and the module
 * @force: the keyword "force"
 * @versions: the modules before the reload
 * @groups: the groups of all network namespaces
 * @outdated: the services that run an old program; the key is the process, the value its unit
 * @home: descriptor of the namespace in which the command began
 * @netns: descriptor of the namespace that the handle in @ctl belongs to
 * @signals: the signals that interrupt the command; they are blocked
 * @interrupted: one of them has come
 * @obstacles: number of obstacles that were reported
 */
struct reload {
	struct ctl ctl;
	bool force;
	struct versions versions;
	struct local *groups;
	json_t *outdated;
	int home;
	int netns;
	sigset_t signals;
	bool interrupted;
	unsigned int obstacles;
};

/* host.c */

int host_find_groups(struct reload *r);
void host_free_groups(struct reload *r);
struct paxosnl *host_enter(struct reload *r, const struct local *g);
void host_leave(struct reload *r);
bool host_pause(struct reload *r, unsigned int ms);

/* service.c */

pid_t services_find(struct reload *r);
[[nodiscard]] bool services_start(struct reload *r, bool unloaded);

/* check.c */

void check_channels(struct reload *r);
void check_quorum(struct reload *r, struct local *g, uint64_t began);
void check_quorums(struct reload *r);
void check_all(struct reload *r);

/* reload.c */

int reload_run(struct ctl *ctl, bool force, uint32_t timeout);

#endif /* PAXOSCTL_RELOAD_H */
