/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of "backup restore" share. */
#ifndef PAXOSCTL_BACKUP_RESTORE_H
#define PAXOSCTL_BACKUP_RESTORE_H

#include "file.h"
#include "peer/ask.h"

/**
 * struct restore_host - a host that may have the old group
 * @node: its node in the first list that names it
 * @address: its address
 * @presence: what it has answered; PRESENCE_NONE also if it runs the restored group
 */
struct restore_host {
	uint32_t node;
	struct paxosnl_address address;
	enum presence presence;
};

/**
 * struct restore - a run of "backup restore"
 * @ctl: the context
 * @b: the backup; its group becomes the description of the new group
 * @old: the backup's own description of the group if "hosts" replaces it, otherwise empty
 * @name: name of the group
 * @node: this host's node
 * @local: the value of "local", or NULL
 * @known: the node's address in the file
 * @bound: the node's private address if it is behind NAT, otherwise family 0
 * @first: the voter with the lowest id
 * @jump: first new instance, 0 = from the clock
 * @timeout: longest wait for the other hosts in ms
 * @force: go on although other hosts may have the old group
 * @lossy: go on although the fold may lose data
 * @plaintext: that word was given
 * @chosen: that word, "hosts" or the old configuration has said whether to encrypt
 * @journal: path of the journal
 * @repeated: this host had the restored group before
 * @host: the hosts of the backup, of "hosts", and of this host's old configuration
 * @hosts: their number
 */
struct restore {
	struct ctl *ctl;
	struct backup b;
	struct stored old;
	const char *name;
	uint32_t node;
	const char *local;
	struct paxosnl_address known;
	struct paxosnl_address bound;
	uint32_t first;
	uint64_t jump;
	uint32_t timeout;
	bool force;
	bool lossy;
	bool plaintext;
	bool chosen;
	char journal[PATH_MAX];
	bool repeated;
	struct restore_host host[3 * PAXOS_NODE_MAX];
	size_t hosts;
};

/* restore.c */

void restore_bind(const struct restore *r, struct group_spec *spec);

/* unpack.c */

[[nodiscard]] int restore_unpack(struct restore *r);

/* probe.c */

void probe_list(struct restore *r, const struct stored *s);
bool probe_is_restored(struct restore *r, const char *name, const struct paxosnl_group *g);
int probe_run(struct restore *r);
void probe_print_silent(const struct restore *r, struct print *p);

#endif /* PAXOSCTL_BACKUP_RESTORE_H */
