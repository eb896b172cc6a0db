/* SPDX-License-Identifier: GPL-2.0 */
/* The survey of the members, and the actions that keep a log short and its state safe. */
#ifndef PAXOSCTL_TRIM_H
#define PAXOSCTL_TRIM_H

#include "peer/ask.h"
#include "policy/remedy.h"

#define APPLICATION_TEXT	360

/* survey.c */

/* The members of a node. Node N has the index N - 1, and that bit in each set. */
struct survey {
	struct store *st;
	uint64_t voters;	/* up or not; all bits are set if the list cannot be read */
	uint64_t listed;	/* all but those of another group with this id */
	uint64_t up;		/* those of them that are not silent */
	uint64_t leaving;
	uint64_t failed;	/* their journals have failed, so they may be deleting files */
	uint64_t hanging;	/* they cannot use their journals */
	uint64_t how;		/* the question, HOLDINGS_QUICK at first */
	uint64_t asked;
	uint64_t answered;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	struct reply reply[PAXOS_NODE_MAX];
};

int survey_begin(struct survey *sv, struct store *st);
void survey_ask(struct survey *sv, uint64_t whom);
struct trim_members survey_members(const struct survey *sv, uint64_t own, bool live);

/* plan.c */

struct trim_plan plan_make(struct store *st, const struct trim_view *v,
			   const struct trim_wish *wish, uint64_t closed);
struct trim_members plan_count(struct store *st, const struct trim_view *v, uint64_t closed);
const char *plan_explain(struct store *st, const struct trim_view *v, struct snapshot *s,
			 const struct trim_plan *plan);
[[nodiscard]] int plan_prepare(struct store *st, struct snapshot *s, const struct trim_plan *plan);
bool store_refuses(int error);
[[nodiscard]] int snapshot_cover(struct ctl *ctl, const char *name, uint64_t to);

/* spill.c */

int spill_first_sessions(struct store *st, struct paxosnl_sessions **tp);
uint64_t spill_reserve(const struct store *st);
[[nodiscard]] int spill_values(struct store *st, uint64_t to, bool trims);
[[nodiscard]] int spill_discard(struct store *st, uint64_t to);

/* stock.c */

void stock_read(struct store *st, uint64_t flush, struct stock *s);
[[nodiscard]] int stock_last_kept(struct store *st, uint64_t to, uint64_t *last);
void stocks_ask(struct stocks *all, struct survey *sv, uint64_t whom, uint64_t flush);
void stocks_add_own(struct stocks *all, struct store *st, uint64_t flush);
void stocks_free(struct stocks *all);
uint64_t stocks_survey_sole(struct store *st, uint32_t node, bool asks_silent);
[[nodiscard]] int stocks_allow_trim(struct store *st, uint64_t to, const char *why);

/* refill.c */

/**
 * struct refill_job - the task of refill_run(), and from @fetched on its result
 * @needed: the node must have the kept values up to this instance
 * @leader: this node is the last choice as a source, 0 = none
 * @buries: write tombstones for the values that no voter has
 * @pause: as in &struct transfer, but it cannot abort
 * @data: passed to @pause
 * @fetched: end of the last range that was fetched, 0 = none
 * @lost: end of the last range that was buried as lost, 0 = none
 * @is_whole: no hole is left
 * @error: why a range could not be fetched or written, empty = no error
 */
struct refill_job {
	uint64_t needed;
	uint32_t leader;
	bool buries;
	bool (*pause)(uint64_t took, void *data);
	void *data;
	uint64_t fetched;
	uint64_t lost;
	bool is_whole;
	char error[ERROR_MAX];
};

void refill_run(struct store *st, struct refill_job *job);

/* holdings.c */

void holdings_share(void);
[[nodiscard]] int holdings_read(struct store *st, uint64_t how, struct holdings *h);
void holdings_verify(struct store *st);

/* application.c */

[[nodiscard]] int application_follow(struct store *st, uint64_t *read);
[[nodiscard]] bool application_register(struct store *st, struct snapshot *s);
uint32_t application_describe(struct store *st, char text[APPLICATION_TEXT]);

/* carry.c */

[[nodiscard]] int carry_state(struct store *st, uint64_t *upto, bool partly);

/* forget.c */

[[nodiscard]] int retire_node(struct store *st, uint64_t below);

/* demand.c */

bool demand_service(struct snapshot *s, char name[PAXOSNL_NAME_MAX + 1]);
bool demand_is_possible(struct store *st, char name[PAXOSNL_NAME_MAX + 1]);
bool demand_fetch(struct store *st);
[[nodiscard]] int submit_unseen(struct store *st);
int demand_state(struct store *st, uint64_t least, const char *service);

/* start.c */

/**
 * struct start - the search for the start of the members' logs
 * @tries: how many starts the node has got since it fell behind
 * @since: when the present search began, see now_ms(); 0 = there is none
 */
struct start {
	unsigned int tries;
	uint64_t since;
};

int start_find(struct start *start, struct store *st, uint64_t before, uint64_t prefix,
	       struct snapshot *s);

/* copies.c */

[[nodiscard]] int copies_allow_deletion(struct ctl *ctl, const char *name, bool snapshots);
[[nodiscard]] int copies_allow_removal(struct ctl *ctl, const char *name, uint32_t node);
[[nodiscard]] int copies_allow_recovery(struct ctl *ctl, const char *name, bool force);

/* enough.c */

bool copies_matter(struct ctl *ctl, const char *name);
int copies_replenish(struct ctl *ctl, const char *name, uint32_t node, bool votes,
		     uint32_t timeout);

/* lost.c */

/* Asks the members, except those in @closed. */
struct remedy state_find_remedy(struct store *st, const struct rebuild_view *v, uint64_t closed);

/* Does the node depend on snapshots that only the members in @closed can give? */
bool state_lacks_source(struct store *st, uint64_t closed);

[[nodiscard]] int snapshot_catch_up(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_TRIM_H */
