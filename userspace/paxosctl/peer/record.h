/* SPDX-License-Identifier: GPL-2.0 */
/* The encrypted form of a transfer's messages. */
#ifndef PAXOSCTL_RECORD_H
#define PAXOSCTL_RECORD_H

#include "snapshot/snapshot.h"

/* The encrypted bytes follow. A source may send @zero early, as its signs of life. */
struct record_head {
	uint8_t zero[4];
	uint8_t nonce[16];
	uint8_t tag[16];
};

void record_seal(const struct transfer_key *key, uint64_t number, struct record_head *head,
		 void *to, const void *from, size_t length);
[[nodiscard]]
bool record_open(const struct transfer_key *key, uint64_t number, const struct record_head *head,
		 void *bytes, size_t length);

#endif /* PAXOSCTL_RECORD_H */
