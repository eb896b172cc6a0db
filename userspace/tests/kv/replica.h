/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A store with its file, for tests. They write messages as JSON without its quotes. Only bytes are
 * quoted, as in {key:'a'}, where ~ stands for a zero.
 */
#ifndef KV_REPLICA_H
#define KV_REPLICA_H

#include "store/outline.h"

struct replica {
	struct store *store;
	char *path;
	struct log_value last;
	struct answer answer;
};

struct replica *replica_open(const char *name);
void replicas_close(void);
void replica_commit(struct replica *r);
/* Like a crash and a start: the changes since the last commit are lost. */
void replica_reopen(struct replica *r);
bool file_is_sound(const char *path);
/* Like disk_save() and disk_load(). */
int save_to_fd(struct frozen *f, int fd);
const char *load_from_fd(struct disk *d, int fd);
/* Commits, and returns a descriptor of the snapshot. */
int replica_save(struct replica *r);
/* Replaces the store by one that is loaded from its snapshot. */
void replica_reload(struct replica *r);
bool replicas_agree(struct replica *a, struct replica *b);

enum error apply_value(struct replica *r, struct bytes value);
enum error apply_message(struct replica *r, const Kv__Entry *entry);
__printf(2, 3) enum error apply(struct replica *r, const char *entry, ...);
/* Raises the store to the highest format. */
void replica_raise(struct replica *r);
__printf(2, 3) enum error read_range(struct replica *r, const char *range, ...);
/* Appends an encoded message. */
void encode(struct buffer *out, const struct ProtobufCMessageDescriptor *type, const char *text);
/* Compares the last answer. */
bool answered(struct replica *r, const struct ProtobufCMessageDescriptor *type, const char *text);
/* Lists the keys at a revision, as "a=1 b=2 ". The text is valid until the next call. */
const char *keys_at(struct replica *r, int64_t revision);
/* Lists the changes in the file, as "2:a=1 3:a ". */
const char *changes(struct replica *r);

#endif /* KV_REPLICA_H */
