/* SPDX-License-Identifier: GPL-2.0 */
/* The answer of a host to "cluster status". Documentation/spec/storage.rst has the form. */
#ifndef PAXOSCTL_STATUS_H
#define PAXOSCTL_STATUS_H

#include "transfer.h"

#define STATUS_FINDINGS	16
#define STATUS_NONE	UINT32_MAX

/* Asks the service for a check. The signal's value is the id of the group. */
#define STATUS_SIGNAL	SIGRTMIN

/* As @least of WANT_STATUS: answer once, with the faults of the journal, and make no check. */
#define STATUS_OF_JOURNAL	(LEAST_BIAS + 1)

/* The findings of a host that matter for its vote, and that no HELLO tells. */
#define TOLD_ROLLED_BACK	1u
#define TOLD_BAD_DISK		2u
#define TOLD_FULL		4u
#define TOLD_NO_SERVICE		8u
#define TOLD_DIVERGED		16u

struct status_finding {
	uint32_t fault;		/* 0 = a warning */
	uint32_t node;		/* the member whose id ends @text, 0 = none */
	char id[32];
	char text[512];
	char remedy[512];
};

/* A message has this layout, with big-endian numbers and only @count findings. */
struct status {
	uint32_t node;
	uint32_t write_time;	/* ms, STATUS_NONE = there is no journal */
	uint32_t age;		/* ms since the check; 0 = made for this question, or STATUS_NONE */
	uint32_t omitted;	/* findings that have not fitted */
	uint32_t count;
	char release[28];
	struct status_finding finding[STATUS_FINDINGS];
};

void make_printable(char *text, size_t size);
void status_add(struct status *s, const struct status_finding *f);
bool status_same_finding(const struct status_finding *a, const struct status_finding *b);
size_t status_encode(struct status *s);
[[nodiscard]] int status_decode(struct status *s, size_t length);

void status_describe(const struct paxosnl_group *g, struct status *s);
void status_store(const char *group, struct status *s, uint64_t began);
void status_load(const char *group, struct status *s, uint64_t asked);

uint32_t status_told(const struct status *s);
uint32_t status_own_journal(const struct paxosnl *nl, const char *name,
			    const struct paxosnl_group *g);

void status_set_service(pid_t pid);
void status_answer(struct transfer *t, struct store *st);
void status_answer_journal(struct transfer *t, struct store *st);
[[nodiscard]] int status_ask(struct transfer *t, struct store *st);
[[nodiscard]] int status_receive(struct transfer *t, uint32_t node, struct status *s);

#endif /* PAXOSCTL_STATUS_H */
