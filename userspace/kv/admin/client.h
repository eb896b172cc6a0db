/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_CLIENT_H
#define KV_CLIENT_H

#include "net/tls.h"
#include "net/url.h"
#include "util/password.h"
#include "util/wire.h"

#define IMPORT_PATH	"/paxoskv.Admin/Import"
#define STEP_LEASES	1024

struct endpoint {
	struct url url;
	struct tls_files files;
	const char *user;		/* NULL = no login */
	const char *password_file;	/* NULL = the terminal */
	const char *user_option;	/* for advice */
};

struct client;

struct import {
	struct client *from, *to;
	uint64_t id;
	int64_t revision;
	int64_t keys;
	size_t leases;
	bool logins;			/* the source has them on */
	Kv__Grant grants[STEP_LEASES];	/* the leases that are not sent yet */
	size_t n_grants;
};

/* Any failure ends the process, with the exit status that fits. */
struct client *client_open(const struct endpoint *e);
void client_close(struct client *c);
/* Returns the response, which is valid until the next call. */
void *client_call(struct client *c, const char *path, const void *request,
		  const ProtobufCMessageDescriptor *gives);
/* Returns NULL if the server refuses. The next three functions concern that refusal. */
void *client_try(struct client *c, const char *path, const void *request,
		 const ProtobufCMessageDescriptor *gives);
enum code client_code(const struct client *c);
bool client_got(const struct client *c, enum error error);
/* @why is NULL for the server's text. */
__noreturn void client_fail(const struct client *c, const char *why);
/* Returns NULL unless the server has taken a login of this user. */
const char *client_password(const struct client *c, const char *user);
/* Returns any bytes as a text for a message, from malloc(). */
char *quoted(struct bytes b);
/* Says this after the text of each later failure. */
void client_advise(const char *advice);

/* password.c */
/*
 * Reads the first line of a file, of "-" for the input, or with NULL from the terminal. If it drops
 * a BOM or a CR, it sets *@verbatim to the whole line. @verbatim is NULL for a new password.
 */
char *password_read(const char *path, const char *prompt, char **verbatim);
void password_hash_new(const char *password, char hash[HASH_SIZE]);
void admin_reset_root(const char *group, const char *password_file);

/* accounts.c */
/* Sends a step that has one account, and says what the operator must know of that. */
void import_account(Kv__Import *step, void *import);
void copy_accounts(struct import *i);

/* restore.c */
void admin_check(const char *path);
/* Returns false, and does nothing, if the file is not from "etcdctl snapshot save". */
bool admin_restore(const char *path, const struct endpoint *to);

/* admin.c */
void import_begin(struct import *i, const struct endpoint *to);
void send_step(const struct import *i, Kv__Import *step);
void import_end(const struct import *i);
/* The revision at which the keys of a file with the revision @last go on. */
int64_t revision_after(int64_t last);
void admin_set(const struct endpoint *to, const Kv__Settings *settings);
void admin_show(const struct endpoint *to);
void admin_import(const struct endpoint *from, const struct endpoint *to);
void admin_import_file(const char *path, const struct endpoint *to);
void admin_drop_import(const struct endpoint *to);

#endif /* KV_CLIENT_H */
