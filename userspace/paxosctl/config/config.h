/* SPDX-License-Identifier: GPL-2.0 */
/* The settings and members of a group, and how the kernel gets them. See also stored.h. */
#ifndef PAXOSCTL_CONFIG_H
#define PAXOSCTL_CONFIG_H

#include "util/paxosctl.h"

/* settings.c */

#define SETTINGS	26	/* number of the keywords of "group add" */

enum settings_use {
	SETTINGS_ADD,		/* "group add" */
	SETTINGS_STORED,	/* likewise, but only the path of the key is read */
	SETTINGS_SHARED,	/* "group add" in a group file: it describes no host */
	SETTINGS_CREATE,	/* "cluster create" */
	SETTINGS_SET,		/* "group set" */
};

/**
 * struct group_spec - the arguments of "group add"
 * @group: the group; its pointers point to the other fields of this structure
 * @path: its device and marks
 * @name: its name
 * @key: its key
 * @journal: absolute path of its journal
 * @plaintext: that word was given; only the parser uses this, see path_is_plaintext()
 */
struct group_spec {
	struct paxosnl_group group;
	struct paxosnl_path path;
	char name[PAXOS_NAME_MAX + 1];
	struct key key;
	char journal[PATH_MAX];
	bool plaintext;
};

/* Has the node opted out of encryption? Without &paxosnl_path.has_encrypt, it is undecided. */
static inline bool path_is_plaintext(const struct paxosnl_path *path)
{
	return path->has_encrypt && !path->encrypt;
}

static inline void path_set_encrypt(struct paxosnl_path *path, bool on)
{
	path->has_encrypt = true;
	path->encrypt = on;
}

static inline bool group_is_same_node(const struct paxosnl_group *a, const struct paxosnl_group *b)
{
	return a->id == b->id && a->node == b->node;
}

/* Get the address at which the members reach the node. */
static inline const struct paxosnl_address *spec_address(const struct group_spec *spec)
{
	return spec->path.public_address.family ? &spec->path.public_address : &spec->group.local;
}

void settings_args(struct group_spec *spec, enum settings_use use, struct arg *args, size_t *count);
int settings_parse(int argc, char **argv, struct group_spec *spec, struct arg *args, size_t count);
void settings_fill(struct group_spec *spec);
int group_parse_as(int argc, char **argv, struct group_spec *spec, enum settings_use use);
int group_parse(int argc, char **argv, struct group_spec *spec);
void group_batch_add(FILE *file, const struct paxosnl_group *group,
		     const struct paxosnl_path *path);

/* defaults.c */

uint64_t group_log_size(const struct paxosnl_group *group);
[[nodiscard]] int group_check(const struct paxosnl_group *group, uint32_t voters);
void group_omit_default_quorums(struct paxosnl_group *group);

/* node.c */

struct stored;

int group_create(struct ctl *ctl, struct group_spec *spec);
int group_wait(struct ctl *ctl, const char *name, uint32_t state, struct paxosnl_group *group);
bool group_has_changes(const struct paxosnl_group *group, const struct paxosnl_path *path);
int group_request(struct ctl *ctl, const struct paxosnl_group *group,
		  const struct paxosnl_path *path);
int group_resume(struct ctl *ctl, struct stored *s);

/* encrypt.c */

void encrypt_by_default(struct group_spec *spec);
[[nodiscard]] int encrypt_settle(struct ctl *ctl, const char *name);
[[nodiscard]] int encrypt_change(struct ctl *ctl, const char *name, bool on, bool force);
bool encrypt_is_complete(const struct paxosnl *nl, const struct paxosnl_group *group);
void encrypt_note(struct ctl *ctl, const char *name);
[[nodiscard]] int encrypt_adopt(struct ctl *ctl, const char *name);

/* member.c */

#define CHANGE_TIMEOUT	30000u	/* milliseconds for a change of the voters */

int member_parse(int argc, char **argv, struct paxosnl_member *member, uint32_t *timeout);
int group_batch_member(const struct paxosnl_member *member, void *file);
int member_vacate(struct ctl *ctl, const struct stored *s, uint64_t moving);
int member_put(struct ctl *ctl, struct paxosnl_member *member, uint32_t timeout);

/* quorum.c */

int quorum_await_ready(struct ctl *ctl, const char *name, uint32_t node, bool votes, uint64_t end);
bool quorum_knows_voters(struct ctl *ctl, const char *name, const struct paxosnl_group *group);
int quorum_await_known(struct ctl *ctl, const char *name, uint64_t end);

/* voters.c */

bool voters_include(struct ctl *ctl, const char *name, uint32_t node);
int voters_introduce(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout);
int voters_record_move(struct ctl *ctl, const char *group, uint32_t timeout);
int voters_set_fast(struct ctl *ctl, const char *group, bool fast, uint32_t timeout, bool forced);
int voters_remove(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout, bool forced);
int voters_change(struct ctl *ctl, const char *group, uint32_t node, uint32_t role,
		  uint32_t timeout);

/* journal.c */

#define OTHER_DEVICE \
	"if the journal's device has a new name, give that to \"paxosctl cluster join NAME journal PATH\""

enum journal_content {
	CONTENT_MISSING,
	CONTENT_UNREAD,		/* the path exists, and cannot be read */
	CONTENT_BLANK,
	CONTENT_OTHER,		/* data that is no journal */
	CONTENT_DAMAGED,	/* a journal that is cut short, or has no valid superblock */
	CONTENT_LATER,		/* a journal in the format of a later release */
	CONTENT_JOURNAL,
};

/* The content of a path. The fields from @boot on are of the last batch, if that was read. */
struct journal_facts {
	enum journal_content content;
	bool device;
	dev_t rdev;
	uint32_t id;		/* of the group */
	uint32_t node;		/* 0 = no valid superblock names one */
	uint32_t boot;		/* 0 = there is no batch */
	uint8_t incarnation[16];
	uint64_t batches;	/* ever written */
	bool old;
	bool diverged;
	bool broken;		/* later batches are damaged or cannot be read */
};

static inline bool journal_is_of(const struct journal_facts *f, uint32_t id, uint32_t node)
{
	return f->content == CONTENT_JOURNAL && f->id == id && f->node == node;
}

static inline bool journal_is_foreign(const struct journal_facts *f, uint32_t id, uint32_t node)
{
	return f->node && (f->id != id || f->node != node);
}

int do_journal(struct ctl *ctl, int argc, char **argv);
[[nodiscard]] int journal_for_group(struct paxosnl_group *group);
[[nodiscard]] int journal_provide(const char *path, uint64_t log_size, bool *made);
[[nodiscard]] int journal_renew(const char *device, uint64_t log_size);
void journal_examine(const char *path, bool whole, struct journal_facts *f);
[[nodiscard]] int journal_sync_directory(const char *path);
[[nodiscard]] int journal_check_unused(const char *path, uint64_t log_size);
bool journal_owner(const char *path, uint32_t *id, uint32_t *node);
[[nodiscard]] bool journal_belongs(int fd, uint32_t id, uint32_t node);
[[nodiscard]] int journal_wait_closed(struct paxosnl *nl, const char *name, const char *path);

/* enlarge.c */

[[nodiscard]] int enlarge_prepare(struct ctl *ctl, const char *name, uint64_t log_size, int *lock);

#endif /* PAXOSCTL_CONFIG_H */
