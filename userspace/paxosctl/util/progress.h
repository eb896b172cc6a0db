/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The line that shows the progress of long work. It goes to standard error, and only if that is a
 * terminal on which the command runs in the foreground.
 */
#ifndef PAXOSCTL_PROGRESS_H
#define PAXOSCTL_PROGRESS_H

#include <stdint.h>

#define PROGRESS_PAUSE	250	/* ms between two updates of the line */
#define PROGRESS_BYTES	"MiB"	/* the unit for numbers of bytes */

struct ctl;

/*
 * Show that @done of @total @unit of the work @what are done. Call it as often as you like.
 * @total is 0 if it is unknown. @unit is a plural such as "values", or NULL to show only the time.
 */
void progress_show(const char *what, uint64_t done, uint64_t total, const char *unit);

/* Show how far @node is behind the other nodes of @group, if by more than a window. */
void progress_catch_up(struct ctl *ctl, const char *group, uint32_t node);

/* Erase the line. Errors, notes, results and the end of a command do so by themselves. */
void progress_end(void);

#endif /* PAXOSCTL_PROGRESS_H */
