/* SPDX-License-Identifier: GPL-2.0 */
/* Admission control: decides when a program's value enters the queue of submissions. P45 */
#ifndef _PAXOS_CORE_ADMISSION_H
#define _PAXOS_CORE_ADMISSION_H

#include "state.h"

/* Bytes in flight that keep a group's disks busy: two batches of the journal. */
#define PAXOS_ADMISSION_BASE	(464U << 10)

/* Bytes that a value needs in a datagram or in the journal beyond its length, roughly. */
#define PAXOS_ADMISSION_HEADER	64

static inline u32 paxos_admission_base(const struct paxos_core *core)
{
	return (u32)min_t(u64, core->log.window_bytes, PAXOS_ADMISSION_BASE);
}

static inline u32 paxos_admission_least_budget(const struct paxos_core *core)
{
	return paxos_admission_base(core) / 8;
}

static inline u32 paxos_admission_budget(const struct paxos_core *core)
{
	return core->submissions.admission.budget ?: paxos_admission_base(core);
}

/* Short values fill the window before they fill the disks, so each counts as a share of it. */
static inline u32 paxos_admission_cost(const struct paxos_core *core,
				       const struct paxos_value *value)
{
	return max(value->length + PAXOS_ADMISSION_HEADER,
		   paxos_admission_base(core) / core->log.window);
}

/*
 * May a value enter the queue at once, if its owner has none parked? A short one may use a reserve
 * above the budget, which the last long value can have exceeded by its own length.
 */
static inline bool paxos_admission_is_open(const struct paxos_core *core,
					   const struct paxos_value *value)
{
	const u32 admitted = core->submissions.admission.admitted;
	const u32 budget = paxos_admission_budget(core);

	if (admitted < budget && !core->submissions.admission.resumes_at)
		return true;
	if (value->kind == PAXOS_KIND_MEMBERSHIP)
		return true;
	return value->length <= PAXOS_INLINE_MAX &&
	       admitted < budget + budget / 8 + PAXOS_VALUE_MAX;
}

struct paxos_submission *paxos_admission_find(const struct paxos_admission *a, u64 owner);
void paxos_admission_park(struct paxos_admission *a, struct paxos_submission *s,
			  struct paxos_submission *before);
void paxos_admission_remove(struct paxos_admission *a, struct paxos_submission *s);
struct paxos_submission *paxos_admission_next(struct paxos_core *core);
void paxos_admission_pause(struct paxos_core *core);
void paxos_admission_begin_sample(struct paxos_core *core, const struct paxos_submission *s);
void paxos_admission_adapt(struct paxos_core *core, u32 network_us);

#endif
