/* SPDX-License-Identifier: GPL-2.0 */
/* The file of "etcdctl snapshot save": the steps of an import. spec/kv.rst has the format. */
#ifndef KV_BACKUP_H
#define KV_BACKUP_H

#include "scan.h"

#define BACKUP_MAGIC	"paxos-kv backup\n"
#define BACKUP_VERSION	1
#define BACKUP_BLOCK	512	/* etcdctl demands whole blocks before the checksum */
#define BACKUP_LENGTH	4	/* bytes before each step */

/* The offsets of the numbers in the head, and its size. */
enum { BACKUP_AT_VERSION = 16, BACKUP_AT_QUOTA = 20, BACKUP_AT_HISTORY = 28, BACKUP_HEAD = 36 };

/* Appends what has no revisions, and so is taken in one step: settings, leases, roles and users. */
void backup_add_front(struct buffer *out, const struct store *s);
void backup_add_step(struct buffer *out, const Kv__Import *step);
/* The fields between these two calls are a step that adds something. */
size_t backup_open_step(struct buffer *out);
void backup_close_step(struct buffer *out, size_t opened);

#endif /* KV_BACKUP_H */
