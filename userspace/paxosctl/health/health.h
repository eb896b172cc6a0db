/* SPDX-License-Identifier: GPL-2.0 */
/* paxosctl group health, and the same check as a job of the service. */
#ifndef PAXOSCTL_HEALTH_H
#define PAXOSCTL_HEALTH_H

#include "util/paxosctl.h"

int group_health(struct ctl *ctl, int argc, char **argv);
[[nodiscard]] int health_report(struct ctl *ctl, const char *name);

/* For "cluster status" */

#define WARNING_MAX	(3 * ERROR_MAX)

#define JOURNAL_UNREADABLE_TEXT	"the journal's disk cannot read blocks that are not in use"

struct status;
struct status_finding;

int health_list(struct ctl *ctl, json_t *names);
bool health_expects(struct ctl *ctl, const char *name);
int health_fail_no_groups(void);
[[nodiscard]] int health_tell(struct ctl *ctl, const char *name, bool listed, struct status *s);
bool health_drop_passing(struct status *s);
void health_glance(struct ctl *ctl, const char *name, struct status *s);
void health_weigh(struct status_finding *f, bool named, bool skips);
bool health_blames_member(const char *id);
void health_print_fault(struct print *p, const char *id, const char *text, uint32_t node,
			const char *remedy);
const char *health_warning(const char *id, const char *cause, uint32_t node, const char *remedy,
			   char text[WARNING_MAX]);

struct journal_health;

/* Says why the module's last scrub has failed. */
const char *journal_scrub_error(const struct journal_health *j);

#endif /* PAXOSCTL_HEALTH_H */
