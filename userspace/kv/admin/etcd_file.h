/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_ETCD_FILE_H
#define KV_ETCD_FILE_H

#include "store/store.h"

struct etcd_key {
	struct node node;
	struct bytes name;
	struct bytes encoded;	/* its last KeyValue */
	int64_t lease;
};

/* The contents of a file from etcd. The keys point into the file's bytes. */
struct etcd_file {
	int64_t revision;
	struct tree keys;
	struct buffer leases;		/* each a Kv__Grant */
	struct buffer roles, users;	/* each a Kv__Account */
	uint64_t accounts_cost;
	bool logins;
	bool is_unsupported;		/* it is refused, but it may be intact */
	struct arena arena;
};

enum etcd_sum { SUM_RIGHT, SUM_WRONG, SUM_MISSING };

[[nodiscard]] enum etcd_sum etcd_file_check_sum(struct bytes bytes);
/* Checks all but the checksum. Returns NULL, or why @bytes are refused. Free @f in both cases. */
[[nodiscard]] const char *etcd_file_read(struct etcd_file *f, struct bytes bytes);
void etcd_file_free(struct etcd_file *f);

#endif /* KV_ETCD_FILE_H */
