/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_OPTIONS_H
#define KV_OPTIONS_H

#include "admin/client.h"
#include "net/ports.h"
#include "server/server.h"

/* Bits, so that an option can belong to several. */
enum command {
	SERVE = 1, SET = 2, SHOW = 4, IMPORT = 8, DROP_IMPORT = 16, RESET_ROOT = 32, CHECK = 64,
	EXPORT = 128, KEEP_PORTS = 256, WINNER = 512,
};

struct options {
	enum command task;
	struct server_options server;
	struct url listen[LISTENERS_MAX];
	bool fails_over[LISTENERS_MAX];
	size_t listeners;
	bool insecure;
	unsigned int connections;
	struct endpoint to;	/* its files are also those of a server */
	struct endpoint from;
	struct endpoint target;	/* the etcd of an export */
	bool lowers_revision;	/* its revision may be below the store's */
	struct source_file file;	/* to check, or to import in place of @from */
	Kv__Settings settings;
};

/* Ends the process after an error, and after --help and --version. */
void options_parse(struct options *o, int argc, char **argv);

#endif /* KV_OPTIONS_H */
