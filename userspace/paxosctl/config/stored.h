/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The stored configuration, from which the service starts a node, and the group file, which is the
 * same for all hosts. Documentation/spec/storage.rst describes both. Unless noted, a function that
 * returns int prints its error and returns an exit code.
 */
#ifndef PAXOSCTL_STORED_H
#define PAXOSCTL_STORED_H

#include "config.h"

#define STORED_CONF	".conf"
#define STORED_LEAVING	".leaving"	/* the configuration, during "cluster leave" */
#define STORED_ACCESS	".access"
#define STORED_TRANSFER	".transfer"	/* empty; programs may transfer leadership */
#define STORED_FORMER	".former"	/* the removed hosts, see cluster/former.c */
/* Empty; the node has opted out of encryption. Release 0.8 would drop a comment in STORED_CONF. */
#define STORED_PLAINTEXT ".plaintext"
#define STORED_OPTIONS	".options"	/* see options.h */
#define STORED_STAMP	".device"	/* see stamp.h */
#define STORED_KEY	".key"
#define STORED_OLD_KEY	".key.old"

/**
 * struct stored - the configuration of a node, or of all nodes; it points into itself
 * @spec: the group and its key; node id 0 = the configuration is for all nodes
 * @member: the other nodes, at index N - 1 for node N; node id 0 = no member
 * @founded: the group has had an identity, so it must not be founded again
 * @joining: a node that is to become a voter, 0 = none
 * @membership: the membership in force when @member was read, see &paxosnl_group.membership
 * @pending: the change that was pending then, 0 = none
 * @timeout: for each member from a file, the longest time in ms that its change may take
 * @next: the next group of a file of the unit paxos@
 */
struct stored {
	struct group_spec spec;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	bool founded;
	uint32_t joining;
	uint64_t membership;
	uint64_t pending;
	uint32_t timeout[PAXOS_NODE_MAX];
	struct stored *next;
};

/* format.c */

void stored_init(struct stored *s, const char *name);
int stored_choose_node(struct stored *s, uint32_t node, const char *journal);
int stored_parse(const char *path, struct stored *s);
void stored_print(FILE *file, const struct stored *s);
int stored_read_shared(const char *path, struct stored *s);
[[nodiscard]] int stored_print_shared(FILE *file, const struct stored *s);
int stored_read_list(const char *path, struct stored **list, const char *effect);
void stored_free_list(struct stored *list);

/* stored.c */

const char *stored_root(void);
const char *stored_path(const char *name, const char *suffix, char path[PATH_MAX]);
bool stored_has(const char *name, const char *suffix);
bool stored_exists(const char *name);
bool stored_is_hidden(const char *name);
[[nodiscard]] int stored_sync_parent(const char *path);
int stored_lock(const char *name);
int stored_lock_to_read(const char *name);
bool stored_is_locked(const char *name);
void stored_unlock(int lock);
[[nodiscard]] int stored_replace_file(const char *path, const void *bytes, size_t length);
[[nodiscard]] int stored_write_file(const char *name, const char *suffix, const void *bytes,
				    size_t length);
bool stored_key_equals(const char *name, const uint8_t key[PAXOS_KEY_LEN]);
[[nodiscard]] int stored_write_key(const char *name, const char *suffix,
				   const uint8_t key[PAXOS_KEY_LEN]);
[[nodiscard]] int stored_set_aside(const char *name, const char *suffix);
[[nodiscard]] int stored_spare_key(const char *name, const uint8_t key[PAXOS_KEY_LEN]);
[[nodiscard]] int stored_unlink(const char *name, const char *suffix);
int stored_read_keyless(const char *name, struct stored *s);
int stored_read_key(struct stored *s);
int stored_read(const char *name, struct stored *s);
[[nodiscard]] int stored_write(const struct stored *s);
[[nodiscard]] int stored_remove(const char *name);

/* current.c */

int stored_observe(struct paxosnl *nl, const char *name, struct stored *s);
int stored_from_kernel(struct ctl *ctl, const char *name, struct stored *s);
[[nodiscard]] int stored_start(struct ctl *ctl, const char *name);
[[nodiscard]] int stored_update(struct ctl *ctl, const char *name);
int stored_runs(struct ctl *ctl, const char *name, struct stored *s, bool *runs);
[[nodiscard]] int stored_note(struct ctl *ctl, const char *name);
[[nodiscard]] int stored_adopt(struct ctl *ctl, const char *name);

/* stranded.c */

[[nodiscard]] int stranded_start(struct ctl *ctl, const char *name,
				 const struct paxosnl_address *local,
				 const struct paxosnl_path *path);
[[nodiscard]] int stranded_set_member(struct ctl *ctl, const struct paxosnl_member *member,
				      bool *done);

/* key.c */

bool stored_names_key(const char *name, const char *path);
[[nodiscard]] int stored_push_key(struct ctl *ctl, const struct stored *s);
[[nodiscard]] int stored_settle_key(struct ctl *ctl, const struct stored *s);
[[nodiscard]] int stored_change_key(struct ctl *ctl, const struct paxosnl_group *change,
				    const struct paxosnl_path *path);

#endif /* PAXOSCTL_STORED_H */
