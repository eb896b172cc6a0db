/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The rules. Their checks look at the modelled world, and use no judgement of the product.
 *
 * 1. No step of a helper and no remedy destroys the last state or the majority.
 * 2. With a quorum and enough copies, writes go on. With one copy, they wait for a bounded time.
 *    No trim and no command waits without a cause.
 * 3. When the faults end, an operator who only follows health gets each host back, if a quorum of
 *    journals and one state that fits their log have survived.
 * 4. After a minute without a warning, any one host of three or more can be lost and rebuilt.
 * 5. A lost store makes one member save, and futile attempts back off.
 * 6. If the faults have been steady for a minute and status says that N voters may fail, any N can
 *    stop, and the rest decides values. No change without "force" stops a working group.
 * 7. No trim, removal or leave without "force" leaves fewer copies than P22 demands.
 * 8. Health names each lasting fault of a host, and none that the host does not have.
 * 9. No host fetches a snapshot that its application has declared bad. If a member has a sound
 *    state, a host that rejects snapshots gets that state. Otherwise its attempts back off.
 *
 * The limits of time in the rules 2 to 5 hold under "trim auto" with durable positions.
 */
#ifndef REPAIRS_RULES_H
#define REPAIRS_RULES_H

#include "world.h"

#define STALL_WITH_COPIES	10000

/* truth.c */

bool is_filling(const struct host *h);
bool is_sound(const struct host *h);
bool hangs_for_long(const struct host *h);
uint64_t own_state(const struct host *h);
bool is_passed(const struct host *h);
uint64_t state_reach(uint64_t hosts);
uint64_t log_reach(uint64_t hosts, uint64_t from);
bool group_survives(void);
bool positions_are_true(void);
bool some_store_runs(void);
uint64_t possible_copies(uint64_t least);
uint64_t certain_copies(const struct host *at, uint64_t least);
bool are_enough_of(const struct margin_voters *voters, uint64_t copies);
bool are_enough(uint64_t copies);

/* check_copies.c */

void check_writes(void);
void check_trim(const struct host *h, const struct trim_wish *wish, const struct trim_plan *plan);
void check_lone_wait(struct host *h, const struct trim_plan *plan);
void check_copies_remain(const struct host *at, const struct margin_voters *next);
void check_copies_lack(const struct host *at, const struct margin_voters *next, bool gives_up);
void check_removal(const struct host *h);
void check_deletion(const struct host *h, bool allowed);
void check_leave(const struct host *h);
void check_refusal(void);

/* quarantine.c */

void check_fetch(const struct host *h, uint64_t digest);

/* check_margin.c */

void check_margin(const struct host *at, const struct watch *watch);
void check_change(const struct host *at, const struct host *subject, bool votes,
		  const struct watch *watch, uint64_t awaited);

/* check_health.c */

void check_answer(const struct host *h, const struct holdings *has);
void check_progress(const struct host *h, uint64_t progress_at);
void check_report(const struct host *h, const struct watch *watch, const struct report *r);

#endif /* REPAIRS_RULES_H */
