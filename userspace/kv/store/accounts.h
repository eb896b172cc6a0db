/* SPDX-License-Identifier: GPL-2.0 */
/* Users, roles and their rights. They are state of the log, from format 2 on (U1). */
#ifndef KV_ACCOUNTS_H
#define KV_ACCOUNTS_H

#include "disk.h"
#include "util/tree.h"
#include "util/wire.h"

#define ROOT		"root"	/* a user, and the role that may do everything */
#define NAME_LONGEST	255
#define SECRET_SIZE	32

struct key;
struct lease;
struct span;
struct store;

enum access { RIGHT_READ, RIGHT_WRITE, ACCESSES };

/* A user or a role. */
struct account {
	struct node node;
	struct label label;
	struct arena arena;
	const Kv__Account *record;
	size_t cost;
	/* The keys that a role may read and write. The spans are sorted, and do not touch. */
	struct span *spans[ACCESSES];	/* an empty end is no end */
	size_t n_spans[ACCESSES];
};

struct logins {
	bool enabled;
	uint64_t revision;	/* counts the changes as etcd does */
	uint64_t since;		/* the revision at which logins were switched on */
	uint8_t secret[SECRET_SIZE];
	struct tree users, roles;
	struct tree holders;	/* see holders.c */
	size_t cost;		/* of all accounts */
	uint64_t edits;		/* rises whenever an account enters or leaves the memory */
};

/* The sender of a request while logins are on. */
struct actor {
	const struct store *store;
	const Kv__Account *user;
	enum error fault;	/* why there is no @user */
};

/* A right returns ERR_NONE if @who may make the request. */
typedef enum error (*right_cb)(const struct actor *who, const void *request);

/* accounts.c */
void accounts_init(struct store *s);
void accounts_free(struct store *s);
bool account_restore(struct store *s, const struct label *label, struct bytes encoded);
bool logins_restore(struct store *s, struct bytes encoded);
struct account *account_find(const struct tree *accounts, const char *name);
bool account_has_role(const Kv__Account *user, const char *role);
/* Adds the record's cost to @total, that of the other accounts, and checks the limits. */
bool account_fits(const Kv__Account *record, uint64_t *total);
bool is_same_range(const Kv__Permission *a, const Kv__Permission *b);
bool hash_is_valid(const char *hash);
[[nodiscard]] enum error check_login_change(const Kv__LoginChange *c);
/* The answer of a store without accounts. ERR_NONE = the change adds one, or changes nothing. */
enum error login_change_in_vain(const Kv__LoginChange *c);
enum error login_change_apply(struct store *s, const Kv__LoginChange *c);
enum error logins_enable(struct store *s, struct bytes secret);
/* Adds the accounts of a step whose names are free. */
enum error accounts_import(struct store *s, const Kv__Import *step);
/* Removes those of the unfinished import. */
void accounts_drop_imported(struct store *s);
/* Calls @step with steps of an import that have all roles and users. */
void accounts_export(const struct store *s, void (*step)(Kv__Import *step, void *data), void *data);

/* holders.c */
void holders_init(struct tree *holders);
/* The record of @user changes from @old to @new. Either may be NULL. */
void holders_update(struct tree *holders, const struct account *user, const Kv__Account *old,
		    const Kv__Account *new);
/* Returns the next user by name that has @role, or NULL. @after is NULL for the first. */
const struct account *holders_next(const struct tree *holders, const char *role,
				   const struct account *after);

/* rights.c */
void role_merge_rights(struct account *role);
/* Must precede each change of the keys of a lease. @change is 1 for a new key, or -1. */
void rights_note_key(const struct store *s, struct lease *l, const struct key *k, int change);
/* A token is valid only while this is the number of its user (U6). */
uint64_t user_stamp(const struct store *s, const Kv__Account *user);
/* @caller is NULL for a client without a name, and @right is NULL for root's. */
[[nodiscard]] enum error rights_check(const struct store *s, const Kv__Caller *caller,
				      right_cb right, const void *request);
[[nodiscard]] enum error entry_check_rights(const struct store *s, const Kv__Entry *e);
enum error right_none(const struct actor *who, const void *request);
enum error right_login(const struct actor *who, const void *request);
enum error right_identity(const struct actor *who, const void *request);
enum error right_read_span(const struct actor *who, const void *span);
enum error right_write_span(const struct actor *who, const void *span);
enum error right_range(const struct actor *who, const void *request);
enum error right_put(const struct actor *who, const void *request);
enum error right_delete(const struct actor *who, const void *request);
enum error right_txn(const struct actor *who, const void *request);
enum error right_watch(const struct actor *who, const void *request);
enum error right_lock(const struct actor *who, const void *request);
enum error right_campaign(const struct actor *who, const void *request);
enum error right_leader(const struct actor *who, const void *request);
enum error right_change_lease(const struct actor *who, const void *request);
enum error right_leases(const struct actor *who, const void *request);
enum error right_time_to_live(const struct actor *who, const void *request);
enum error right_alarm(const struct actor *who, const void *request);
enum error right_user_get(const struct actor *who, const void *request);
enum error right_role_get(const struct actor *who, const void *request);

static inline struct account *account_of(const struct node *n)
{
	return n ? container_of(n, struct account, node) : NULL;
}

#endif /* KV_ACCOUNTS_H */
