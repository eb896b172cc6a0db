/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_CLIENT_H
#define KV_CLIENT_H

#include "net/tls.h"
#include "net/url.h"
#include "util/wire.h"

struct endpoint {
	struct url url;
	struct tls_files files;
};

struct client;

/* Any failure ends the process, with the exit status that fits. */
struct client *client_open(const struct endpoint *e);
void client_close(struct client *c);
/* Returns the response, which is valid until the next call. */
void *client_call(struct client *c, const char *path, const void *request,
		  const ProtobufCMessageDescriptor *gives);
/* Says this after the text of each later failure. */
void client_advise(const char *advice);

/* admin.c */
void admin_set(const struct endpoint *to, const Kv__Settings *settings);
void admin_show(const struct endpoint *to);
void admin_import(const struct endpoint *from, const struct endpoint *to);
void admin_import_file(const char *path, const struct endpoint *to);
void admin_drop_import(const struct endpoint *to);

#endif /* KV_CLIENT_H */
