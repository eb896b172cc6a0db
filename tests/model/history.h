/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The history of a node is the set of all messages that the node has sent. Each different set is
 * stored once, and is identified by a number.
 */
#ifndef MODEL_HISTORY_H
#define MODEL_HISTORY_H

#include "model.h"

#define MESSAGES_MAX	2048
#define WORDS		(MESSAGES_MAX / 64)

/**
 * struct history - a set of sent messages
 * @votes: votes in these messages, one bit for each; see vote_bit() in history.c
 * @accepts: requests for votes in these messages
 * @decided: the decisions in the DECIDED messages, one bit for each pair of instance and ballot
 * @message: numbers of the messages, in rising order
 * @n: number of messages
 * @to: for each receiver, a bitmap of the messages that were sent to it
 * @again: lowest instance for which the node promised or voted after it lost its memory, 0 = none
 */
struct history {
	unsigned __int128 votes;
	unsigned __int128 accepts;
	unsigned __int128 decided;
	u32 *message;
	u32 n;
	u64 to[NODES_MAX][WORDS];
	u64 again;
};

u32 history_none(void);
u32 history_add(u32 id, const u32 *messages, u32 n);
bool history_has(u32 id, u32 message);
u32 history_chosen(void);
const struct history *history_get(u32 id);
void history_check_all(const u32 *history, const u32 *claims, unsigned int node, u32 before);

#endif
