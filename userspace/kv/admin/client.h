/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_CLIENT_H
#define KV_CLIENT_H

#include "net/tls.h"
#include "net/url.h"
#include "util/password.h"
#include "util/wire.h"

#define IMPORT_PATH	"/paxoskv.Admin/Import"
#define AUTH		"/etcdserverpb.Auth/"
#define LEASE		"/etcdserverpb.Lease/"
#define STEP_LEASES	1024
#define STEP_KEYS	4096
#define IMPORT_KEY_MAX	(MESSAGE_MAX - 17)	/* of a KeyValue; its step has the other bytes */

struct endpoint {
	struct url url;
	struct tls_files files;
	const char *user;		/* NULL = no login */
	const char *password_file;	/* NULL = the terminal */
	const char *user_option;	/* for advice */
};

struct source_file {
	const char *path;		/* NULL = none */
	bool skips_hash;
};

/* The last two are of paxos-kv: from "etcdctl snapshot save", and a store.mdb. */
enum file_kind { FILE_OF_ETCD, FILE_SAVED, FILE_STORE };

struct client;

struct import {
	struct client *from, *to;
	uint64_t id;
	int64_t revision;
	int64_t keys;
	int64_t quota_needed;		/* 0 = not known, or the file brings its quota */
	size_t leases;
	size_t long_values;		/* that no Put can write again */
	bool logins;			/* the source has them on */
	Kv__Grant grants[STEP_LEASES];	/* the leases that are not sent yet */
	size_t n_grants;
	Kv__KeyValue *kvs[STEP_KEYS];	/* likewise the keys, which lie in @arena */
	size_t n_kvs, bytes;
	struct arena arena;
};

struct settings {
	int64_t quota, history;
	bool short_revisions;
};

/* The contents of a file. */
struct counts {
	int64_t revision, keys;
	size_t leases, users, roles;
	bool logins;
};

/* All keys of a server, in their order. */
struct listing {
	struct client *client;
	int64_t revision, count;	/* at its beginning */
	bool keeps_revision;		/* otherwise each page is of the latest one */
	int64_t limit;			/* of the next page */
	struct buffer from;		/* where the next page begins */
	size_t prefix;			/* bytes of @from that all keys of the page share */
	struct buffer end;		/* of that prefix; empty = no key lies beyond it */
	Kv__RangeResponse *page;
	size_t next;			/* in @page */
};

/* Where a server stood before a copy. */
struct mark {
	int64_t revision;
	size_t leases;
};

/* Any failure ends the process, with the exit status that fits. */
struct client *client_open(const struct endpoint *e);
void client_close(struct client *c);
/* Returns the response, which is valid until the next call. */
void *client_call(struct client *c, const char *path, const void *request,
		  const ProtobufCMessageDescriptor *gives);
/* Makes the last response valid until response_free(). */
void *client_keep(struct client *c);
void response_free(void *response);
/* Returns NULL if the server refuses. The next four functions concern that refusal. */
void *client_try(struct client *c, const char *path, const void *request,
		 const ProtobufCMessageDescriptor *gives);
enum code client_code(const struct client *c);
const char *client_message(const struct client *c);
bool client_got(const struct client *c, enum error error);
/* @why is NULL for the server's text. */
__noreturn void client_fail(const struct client *c, const char *why);
/* Refuses answers of more than @bytes with ERR_LONG_ANSWER, and does not keep them. 0 = any. */
void client_limit_answers(struct client *c, size_t bytes);
/* Returns NULL unless the server has taken a login of this user. */
const char *client_password(const struct client *c, const char *user);
/* Likewise, but also if the server has logins off. */
const char *client_given_password(const struct client *c, const char *user);
const char *client_user(const struct client *c);
/* Logs in with the user and the password of @like, which may be @c. */
void client_log_in_like(struct client *c, const struct client *like);
/* Returns any bytes as a text for a message, from malloc(). */
char *quoted(struct bytes b);
/* Says this after the text of each later failure. */
void client_advise(const char *advice);

/* password.c */
/* Reads the first line of a file, of "-" for the input, or with NULL from the terminal. */
char *password_read(const char *path, const char *prompt);
void password_hash_new(const char *password, char hash[HASH_SIZE]);
void admin_reset_root(const char *group, const char *password_file);

/* accounts.c */
/* Sends a step that has one account, and says what the operator must know of that. */
void import_account(Kv__Import *step, void *import);
void send_account(struct import *i, Kv__Account *a, bool is_user);
/* Ends the process unless the client may read the users and roles. */
void require_accounts(struct client *from);
/* Records the state of the users and roles. The caller calls buffer_free(). */
struct buffer accounts_mark(struct client *c);
bool accounts_have_changed(struct client *c, const struct buffer *mark);
void copy_accounts(struct import *i);
bool has_logins(struct client *c);

/* listing.c */
struct listing listing_begin(struct client *c);
/* A key is valid until the next call. NULL ends the listing, and frees its memory. */
const Kv__KeyValue *listing_next(struct listing *l);
/* The result is for response_free(). */
Kv__LeasesResponse *list_leases(struct client *c);
/* The granted TTL is 0 if the lease has ended. */
const Kv__TimeToLiveResponse *ask_lease(struct client *c, int64_t id);

/* changes.c */
struct mark mark_take(struct client *c);
/* Returns true if the end of leases cannot explain all that has happened since the mark. */
bool has_changed_since(struct client *c, struct mark mark);
/*
 * Reads both listings, and counts their equal keys in @equal. Returns the quoted name of the first
 * key that differs, or NULL. A key may be missing where its lease has ended.
 */
[[nodiscard]] char *listings_compare(struct listing *a, struct listing *b, int64_t *equal);

/* export_accounts.c */
/* An etcd that requires a login may have its root, and no other account. */
bool has_other_accounts(struct client *etcd);
void export_accounts(struct client *store, struct client *etcd);
void compare_accounts(struct client *store, struct client *etcd);

/* export.c */
__noreturn void export_differs(const struct client *etcd, const char *kind, struct bytes name);
void admin_export(const struct endpoint *from, const struct endpoint *to, bool lowers_revision);

/* file_kind.c */
/* Ends the process with advice if the value of @option is of no such kind. */
enum file_kind file_identify(const char *option, const struct source_file *file);

/* from_etcd.c */
void admin_check_etcd(const struct source_file *file);
void admin_restore_etcd(const struct source_file *file, const struct endpoint *to);

/* restore.c */
void print_counts(const struct counts *c);
void admin_check(const struct source_file *file);
void admin_restore(const char *path, const struct endpoint *to);

/* admin.c */
/* Begins above the file's revision @last. @settings is NULL if the file has none. */
void import_begin_file(struct import *i, const struct endpoint *to, int64_t last,
		       const struct settings *settings);
void import_warn_if_long(struct import *i, const Kv__KeyValue *kv);
void send_step(const struct import *i, Kv__Import *step);
/* All leases come before the first key. */
void import_add_lease(struct import *i, int64_t id, int64_t ttl);
void import_add_key(struct import *i, struct bytes encoded);
void import_end(struct import *i);
void admin_set(const struct endpoint *to, const Kv__Settings *settings);
void admin_show(const struct endpoint *to);
void admin_name_winner(const char *group);
void admin_import(const struct endpoint *from, const struct endpoint *to);
void admin_import_file(const struct source_file *file, const struct endpoint *to);
void admin_drop_import(const struct endpoint *to);

#endif /* KV_CLIENT_H */
