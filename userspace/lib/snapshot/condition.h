/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The reports of applications to "group health", see paxosnl_log_report(). */
#ifndef PAXOSNL_CONDITION_H
#define PAXOSNL_CONDITION_H

#include "paxos_access.h"
#include "snapshot.h"

#define CONDITIONS_MAX		16
#define CONDITION_LEVELS	(PAXOSNL_HEALTH_ALARM + 1)

/* Both are padded with zeros. */
struct condition_text {
	char text[PAXOSNL_REPORT_MAX + 1];
	char remedy[PAXOSNL_REPORT_MAX + 1];
};

/* The application with the node's state tells this beside its report. 0 = it has not told. */
struct vitals {
	uint64_t alive_at;	/* nl_now() of its last sign of life */
	uint64_t size;		/* of its state, in bytes */
	uint64_t device;	/* the low 32 bits of st_dev of its files */
};

enum scrub_telling {
	SCRUB_UNTOLD,		/* the application does not scrub */
	SCRUB_TOLD,
	SCRUB_UNWRITTEN,	/* it scrubs, but the disk has not taken its progress */
};

struct condition_scrub {
	uint64_t telling;	/* enum scrub_telling */
	struct paxos_access_scrub progress;
};

struct condition {
	uint64_t level;		/* enum paxosnl_health */
	struct condition_text says;
	struct vitals vitals;
	struct condition_scrub scrub;
};

/**
 * struct condition_slot - the place of one application's condition
 * @fd: holds the locks, or is the connection to the service that does; -1 = none
 * @index: number of the slot
 * @shown: the last condition that was passed on
 * @is_whole: the last write of its text, vitals and scrub has succeeded
 * @has_text: the file has its text, maybe from an earlier write
 * @is_inherited: the parent of this process had the slot at fork()
 */
struct condition_slot {
	int fd;
	unsigned int index;
	struct condition shown;
	bool is_whole;
	bool has_text;
	bool is_inherited;
};

[[nodiscard]] int store_show_condition(struct store *st, struct condition_slot *slot,
				       const struct condition *c);
void condition_release(struct condition_slot *slot);
int store_find_conditions(const struct store *st, struct condition all[CONDITIONS_MAX]);
struct vitals store_vitals(const struct store *st);

#endif /* PAXOSNL_CONDITION_H */
