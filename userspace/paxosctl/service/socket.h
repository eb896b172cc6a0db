/* SPDX-License-Identifier: GPL-2.0 */
/* The sockets through which programs without privileges use a group. */
#ifndef PAXOSCTL_SOCKET_H
#define PAXOSCTL_SOCKET_H

#include "config/allow.h"
#include "group/lead_move.h"

/* Connections of one socket: of all users, and of one. */
#define CONNECTIONS_MAX		192
#define CONNECTIONS_USER	96

/* listen.c */

int sockets_open(const char *name, int fd[SOCKETS]);
int sockets_serve(const char *name, const int fd[SOCKETS]);

/* transfer.c */

/* Returns 0 or a negative errno, with its text in the handle of @m->st. */
int transfer_for_program(struct lead_move *m, uint64_t node);
void transfer_log(struct lead_move *m);

/* answer.c */

void answer_connection(int fd, const char *name, enum socket_kind kind, unsigned int others);

#endif /* PAXOSCTL_SOCKET_H */
