/* SPDX-License-Identifier: GPL-2.0 */
/* The commands that write and read the log. */
#ifndef PAXOSCTL_LOG_H
#define PAXOSCTL_LOG_H

#include <string.h>

#include "driver/gate.h"
#include "util/paxosctl.h"

/* propose.c */

int do_propose(struct ctl *ctl, int argc, char **argv);

/* position.c */

struct position_field {
	const char *name;
	uint64_t *number;
};

/**
 * struct position - a state file
 * @path: its path
 * @fd: its descriptor, -1 = it is not open
 * @fields: name and address of each number that the file stores
 * @count: number of @fields
 * @notes: further numbers, in a line that release 0.2 takes for a comment; the last has no name
 */
struct position {
	char path[PATH_MAX];
	int fd;
	const struct position_field *fields;
	size_t count;
	const struct position_field *notes;
};

uint64_t position_hash(uint64_t before, const void *bytes, size_t length);
[[nodiscard]] int position_open(struct position *p);
[[nodiscard]] int position_write(const struct position *p, bool durable);
[[nodiscard]] int position_flush(const struct position *p);
void position_close(struct position *p);

/* append.c */

int log_append(struct ctl *ctl, int argc, char **argv);

/* record.c */

struct bulk;

bool bulk_continues(const struct bulk *b);
void bulk_line(struct bulk *b, const char *bytes, size_t length, bool open);
void bulk_refuse_line(struct bulk *b);
void bulk_result(struct bulk *b, const struct paxosnl_receipt *receipt);
[[nodiscard]] int bulk_save(struct bulk *b, const struct paxosnl_session *session);

/* submit.c */

/**
 * struct submit_order - the values that submit_values() submits
 * @group: name of the group
 * @timeout: longest wait for each value in ms
 * @value: the first value, NULL for none
 * @length: length of @value in bytes
 * @lines: further values are lines of standard input
 * @line: number of lines that the caller has used, including that of @value
 * @input: further bytes of standard input that the caller has read
 * @input_length: their number
 * @whole: the input may grow, so leave a last line that has no newline
 * @session: state of the session before the first value; client 0 = begin a new session
 * @sent: the first value was proposed before, so it may be in the log or may get there later
 * @deadline: time to stop waiting for the first value, see now_ms(); 0 = after @timeout
 * @topic: topic of the values, NULL = none
 * @bulk: state of "log append", NULL for "propose". If @bulk is set, the results are counted there
 *	and are not printed.
 */
struct submit_order {
	const char *group;
	uint32_t timeout;
	const char *value;
	size_t length;
	bool lines;
	uint64_t line;
	const char *input;
	size_t input_length;
	bool whole;
	struct paxosnl_session session;
	bool sent;
	uint64_t deadline;
	const char *topic;
	struct bulk *bulk;
};

static inline size_t submit_value_max(const struct submit_order *order)
{
	return PAXOS_VALUE_MAX - (order->topic ? 1 + strlen(order->topic) : 0);
}

int fail_unwritten(const struct ctl *ctl, const char *why, const char *group, uint64_t client,
		   uint64_t first, uint64_t last);
[[nodiscard]] int fail_at_limit(const struct gate *gate, const char *group, uint64_t line);
int submit_values(struct ctl *ctl, const struct submit_order *order);

/* follow.c */

int log_follow(struct ctl *ctl, int argc, char **argv);

/* log.c */

#define NO_LEADER \
	"there is no leader, or it reaches no quorum (see \"paxosctl group health %s\")"

#define BARRIER_TIMEOUT	10000u	/* milliseconds */

int log_sync(struct ctl *ctl, const char *group, uint32_t timeout, const char *remedy,
	     uint64_t *instance);
bool log_was_recovered(struct ctl *ctl, const char *group);
void log_print(struct ctl *ctl, const struct paxosnl_entry *entry);
int do_log(struct ctl *ctl, int argc, char **argv);

/* outcome.c */

[[nodiscard]] int outcome_find(struct ctl *ctl, const char *group, struct fate *fate, bool close,
			       uint32_t timeout);
void print_applied(struct print *p, uint64_t instance);
int fail_unknown(const struct ctl *ctl, const char *where, const char *why, const char *group,
		 uint64_t client, uint64_t first, uint64_t last);
int log_outcome(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_LOG_H */
