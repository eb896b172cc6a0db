/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Declarations that the files of "paxosctl cluster" share.
 */
#ifndef PAXOSCTL_CLUSTER_H
#define PAXOSCTL_CLUSTER_H

#include "config/stored.h"
#include "util/paxosctl.h"
#include "verdict.h"

#define CLUSTER_TIMEOUT	120000u	/* ms that a command waits for the other hosts */

/**
 * struct replacement - the operator's words for "cluster join"
 * @replace: give up the journal
 * @overwrite: even if it is on a device, where it cannot be kept
 * @force: do not ask whether the other voters can spare the journal
 * @winner: give up the snapshots too, for the log of this node; 0 = the logs are equal
 * @learners: the learners of the group file, bit N - 1 for node N
 */
struct replacement {
	bool replace;
	bool overwrite;
	bool force;
	uint32_t winner;
	uint64_t learners;
};

/* cluster.c */

int do_cluster(struct ctl *ctl, int argc, char **argv);
bool cluster_answers(struct ctl *ctl, const char *name, uint32_t node);

/* host.c */

int host_resolve(const char *text, int family, uint16_t port, const char *hint,
		 struct paxosnl_address *address);
uint32_t host_node(const struct stored *s, const struct paxosnl_address *address);
int host_is_own(const struct paxosnl_address *address, bool *own);
int host_find_local(const struct stored *s, uint32_t *node, uint32_t *other);
int host_choose(const struct stored *s, uint32_t *node, const char *local);
int host_bind(struct stored *s, const char *local);
bool host_is_mistaken(struct ctl *ctl, const char *name);
[[nodiscard]] int host_check_one(const struct stored *s, const struct paxosnl_address *address);
[[nodiscard]] int host_check(const struct stored *s, uint64_t nodes);
int host_count(int argc, char **argv, const struct arg *args, size_t count);

/* file.c */

int cluster_create(struct ctl *ctl, int argc, char **argv);
[[nodiscard]] int file_export(struct stored *s, char path[PATH_MAX], uint32_t joining);
void file_print(struct print *p, const char *path);

/* Read a group file that the operator names. Refuse one whose key other users can read. */
[[nodiscard]] int file_read(const char *path, struct stored *s);

/* former.c */

/* Remember a member that is about to be removed. An error is printed, and stops nothing. */
void former_record(const struct stored *s, uint32_t node, const struct paxosnl_address *address);

/* Get the removed node that @host, a node id, names, or else that had @address; 0 = none. */
uint32_t former_find(const struct stored *s, const char *host,
		     const struct paxosnl_address *address);

/* await.c */

#define AWAIT_FOUND	1u	/* found the group if all hosts answer and are empty */
#define AWAIT_LEAVE	2u	/* succeed if the group is new, and some hosts do not answer */
#define AWAIT_REFUSE	4u	/* fail if the hosts that answer give this node no identity */
#define AWAIT_PROMOTE	8u	/* make this node a voter if it is a learner */
#define AWAIT_TRY	16u	/* return AWAIT_OLD if a member finds the journal old */
#define AWAIT_WINNER	32u	/* the operator has chosen the log that this node copies */

#define AWAIT_OTHER_KEY	(-2)	/* not an exit code; only with AWAIT_REFUSE */
#define AWAIT_MISTAKEN	(-3)	/* likewise, see host_is_mistaken() */
#define AWAIT_OLD	(-4)

int await_node(struct ctl *ctl, const char *name, unsigned int flags, uint32_t timeout);

/* Wait until this node has the log, and votes or is a learner that is not to be promoted. */
int cluster_await(struct ctl *ctl, const char *name, bool promote, uint32_t timeout);

/* join.c */

/* Read a group that this host need not run. An error other than its absence is printed. */
int cluster_find(struct ctl *ctl, const char *name, struct paxosnl_group *group, bool *runs);

/* Finish or take back what a killed command has begun. The caller holds stored_lock(). */
[[nodiscard]] int cluster_tidy(struct ctl *ctl, const char *name);

/* Refuse a name without a stored configuration if the kernel or the old units have it. */
[[nodiscard]] int cluster_check_name(struct ctl *ctl, const char *name);

/* Get the default path of a group's journal, and make its directory. */
void cluster_journal(const char *name, char path[PATH_MAX]);

/*
 * Run the group of the group file @s on this host: find the node, store the configuration, make a
 * journal, and enable the service. An existing journal or configuration stays as it is, and
 * the group is never founded. @s becomes the configuration of the node.
 */
[[nodiscard]] int cluster_install(struct ctl *ctl, struct stored *s);
int cluster_join(struct ctl *ctl, int argc, char **argv);

/* disk.c */

/* Is the journal a device that is not attached? This waits for no disk. */
bool disk_is_detached(const char *journal);
int disk_fail_detached(const char *journal);

/* Refuse a place for a new journal that is not mounted, or that the service could not use. */
[[nodiscard]] int disk_check_place(struct ctl *ctl, const char *journal);

/* Refuse to go on with the journal of the stored node @s if its disk fails or hangs. */
[[nodiscard]] int disk_check_journal(struct ctl *ctl, const struct stored *s);

/* Refuse to go on if the disk of the nodes' directories hangs or fails. */
[[nodiscard]] int disk_check_directory(const char *name);

/*
 * Give the stored node @s an empty journal at @path, and stop it. The old journal is neither read
 * nor changed. The caller holds stored_lock().
 */
[[nodiscard]] int disk_replace(struct ctl *ctl, struct stored *s, const char *path,
			       const struct replacement *r);

/* adopt.c */

/* The settings that adopt_device() has replaced. */
struct adopted {
	char before[PATH_MAX];	/* the journal's earlier path, empty = nothing is changed */
	struct device_stamp stamp;
};

/* Is @path a device with some journal of the stored node @s? */
bool adopt_is_meant(const struct stored *s, const char *path);

/* Store @path as the new name of the journal of @s. The caller holds stored_lock(). */
[[nodiscard]] int adopt_device(struct ctl *ctl, struct stored *s, const char *path,
			       struct adopted *a);
[[nodiscard]] int adopt_undo(struct ctl *ctl, const char *name, const struct adopted *a);

/* others.c */

/* Refuse unless the other hosts can spare the journal of @s. The caller holds stored_lock(). */
[[nodiscard]] int others_allow(struct ctl *ctl, const struct stored *s, enum requirement need,
			       uint32_t winner);

/* Likewise for a switch to an empty journal, unless @r has the word "force". */
[[nodiscard]] int others_allow_empty(struct ctl *ctl, struct stored *s,
				     const struct replacement *r);

/*
 * Run @ask, which may stop the node. If it fails, delete the file @made, unless that is NULL. If
 * the command is killed meanwhile, another process does so, and starts the node again.
 */
[[nodiscard]]
int others_ask(struct ctl *ctl, struct stored *s, const struct replacement *r, const char *made,
	       int (*ask)(struct ctl *ctl, struct stored *s, const struct replacement *r));

/* replace.c; the caller holds stored_lock() */

/* Give the stored node @s an empty journal at the same path, unless its journal works. */
[[nodiscard]] int replace_in_place(struct ctl *ctl, struct stored *s, const struct replacement *r);

/* Refuse if the losing log still runs here. @keeps is set if a new journal runs already. */
[[nodiscard]] int replace_check_winner(struct ctl *ctl, const struct stored *s, uint32_t winner,
				       bool *keeps);

/* Check the winner's side, and set the node's snapshots aside. */
[[nodiscard]] int replace_yield(struct ctl *ctl, struct stored *s, uint32_t winner);

/* move.c */

int cluster_move(struct ctl *ctl, int argc, char **argv);
[[nodiscard]] int cluster_check_public(struct ctl *ctl, const char *name);

/* status.c */

int cluster_status(struct ctl *ctl, int argc, char **argv);

/* leave.c */

/* Delete what a killed "cluster leave" has left. The group has no stored configuration. */
[[nodiscard]] int cluster_finish_leave(struct ctl *ctl, const char *name);
int cluster_leave(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_CLUSTER_H */
