/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_OWNER_H
#define KV_OWNER_H

#include <stdbool.h>
#include <sys/types.h>

#define CLIENTS_GROUP	"paxos-kv-clients"
#define NO_OWNER	((uid_t)-1)

/* The user at the other end of a loopback connection, or NO_OWNER if that end is closed. */
uid_t owner_of_peer(int fd);
/* Does the kernel tell the owners of sockets? @listener is one of this process. */
bool owners_are_known(int listener);
/* Root, the server's own user, and the members of CLIENTS_GROUP are. */
bool owner_is_allowed(uid_t owner);
/* Reads the members of CLIENTS_GROUP. */
void owners_load(void);
/* Calls owners_load() if /etc/group or /etc/passwd has changed. */
void owners_refresh(void);

#endif /* KV_OWNER_H */
