/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The ways in which a handle reaches its node. Other files ask the mode, and never which it is. */
#ifndef PAXOSNL_MODE_H
#define PAXOSNL_MODE_H

#include <sys/types.h>

#include "paxosnl.h"

enum mode_id {
	MODE_KERNEL,	/* netlink, in mode.c and nl.c */
	MODE_PASSED,	/* a channel that the program has passed, in passed.c */
	MODE_SERVICE,	/* the service's socket, in access.c */
	MODE_SANDBOX,	/* a node of "paxosctl sandbox", in sandbox.c */
	MODES,
};

/**
 * struct mode - how a handle reaches its node
 * @read: read one datagram into &paxosnl.buffer, like recv(); NULL = the handle has no socket
 * @subscribe: receive the events of the multicast group with this id; needs @read
 * @select_group: leave out the multicast events of other groups; NULL = the mode cannot
 * @patience: longest wait for a reply in ms; needs @read
 * @refuse: without @read, store the reason why a netlink request fails, and return the error
 * @open_like: open a second handle to the same node
 * @open_channel: open a channel, and return its descriptor or a negative errno
 * @group_get: replaces the request of paxosnl_group_get(), or NULL
 * @entry_dump: replaces the request of paxosnl_entry_dump(), or NULL
 * @is_final: does this errno of a call mean that the handle will never work again? NULL = no
 * @served: the service keeps the snapshots, and lends a new channel after a restart of the group
 * @bound: the handle ends with its group, and saves no snapshots
 */
struct mode {
	ssize_t (*read)(struct paxosnl *nl, int flags);
	int (*subscribe)(struct paxosnl *nl, uint32_t id);
	void (*select_group)(struct paxosnl *nl, const char *group);
	unsigned int patience;
	int (*refuse)(struct paxosnl *nl);
	int (*open_like)(struct paxosnl *nl, struct paxosnl **copy);
	int (*open_channel)(struct paxosnl *nl, const char *group, uint32_t rights);
	int (*group_get)(struct paxosnl *nl, const char *name, struct paxosnl_group *g);
	int (*entry_dump)(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
			  paxosnl_entry_cb cb, void *data);
	bool (*is_final)(const struct paxosnl *nl, int error);
	bool served;
	bool bound;
};

extern const struct mode kernel_mode, passed_mode, service_mode, sandbox_mode;
extern const struct mode *const modes[MODES];

#endif /* PAXOSNL_MODE_H */
