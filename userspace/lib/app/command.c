// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Commands. The writer reports that a command is in the log, and the reader passes its entry to the
 * application. These two events come in either order, and the command ends after both.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "handle.h"
#include "netlink/nl.h"

/**
 * struct command - a value whose caller waits for the application
 * @link: entry in &paxosnl_log.commands
 * @log: the handle
 * @request: the caller's pointer for the application
 * @done: gets the outcome
 * @data: passed to @done
 * @deadline: time to stop waiting for the application
 * @written: the writer has reported the value
 * @receipt: that report; its text is from strdup(), or NULL
 * @upto: if the value is applied, its instance is at most this one
 * @seen: the receipt for the entry that the application has applied; instance 0 = none
 */
struct command {
	STAILQ_ENTRY(command) link;
	struct paxosnl_log *log;
	void *request;
	paxosnl_done_cb done;
	void *data;
	uint64_t deadline;
	bool written;
	struct paxosnl_receipt receipt;
	uint64_t upto;
	struct paxosnl_receipt seen;
};

static void command_written_cb(const struct paxosnl_receipt *receipt, void *command)
{
	struct command *c = command;

	c->written = true;
	c->receipt = *receipt;
	c->receipt.why = receipt->status ? strdup(receipt->why) : NULL;
	c->upto = receipt->instance ? : c->log->values.session.read;
	/* The reader's error may be from before a restart of the node. */
	if (c->log->stuck.status)
		c->log->look_at = 0;
}

/* Can neither @entry nor a later entry be this written command? */
static bool command_is_behind(const struct command *c, const struct paxosnl_entry *entry)
{
	return c->receipt.status || c->upto < entry->instance ||
	       (c->receipt.client == entry->client && c->receipt.sequence < entry->sequence);
}

static struct command *command_of(struct paxosnl_log *log, const struct paxosnl_entry *entry)
{
	const struct writer_value *v = writer_find(&log->values, entry->client, entry->sequence);
	struct command *c = log->expected;

	if (v)
		return v->done == command_written_cb ? v->data : NULL;
	while (c && c->written && command_is_behind(c, entry))
		c = STAILQ_NEXT(c, link);
	log->expected = c;
	if (c && c->written && c->receipt.client == entry->client &&
	    c->receipt.sequence == entry->sequence)
		return c;
	return NULL;
}

static int command_apply_cb(const struct paxosnl_entry *entry, void *data)
{
	struct paxosnl_log *log = data;
	struct command *c = command_of(log, entry);
	int rc;

	log->request = c ? c->request : NULL;
	rc = log->reader->app.apply(entry, log->reader->data);
	log->request = NULL;
	if (c && !rc)
		c->seen = (struct paxosnl_receipt){
			PAXOSNL_OK, 0, entry->instance, entry->client, entry->sequence, "",
		};
	return rc;
}

void *paxosnl_log_request(const struct paxosnl_log *log)
{
	return log->request;
}

/* Returns true if the written command has an outcome, which is then in @receipt. */
static bool command_result(const struct command *c, struct paxosnl_receipt *receipt)
{
	const struct failure *stuck = &c->log->stuck;
	const struct reader *r = c->log->reader;

	*receipt = c->seen.instance ? c->seen : c->receipt;
	if (receipt->status && !receipt->why)
		receipt->why = strerror(receipt->error);
	if (c->seen.instance || receipt->status)
		return true;
	receipt->status = PAXOSNL_NO_RESULT;
	if (stuck->status && stuck->error != ENODATA) {
		receipt->error = stuck->error;
		receipt->why = stuck->why;
	} else if (reader_instance(r) >= c->upto && !reader_is_ahead(r)) {
		receipt->error = ENOMSG;
		receipt->why = "the command is applied, but a snapshot has replaced its entry";
	} else if (nl_now() >= c->deadline) {
		receipt->error = ETIMEDOUT;
		receipt->why = stuck->status ? stuck->why :
			       "the command is in the log, but the application has not caught up";
	}
	return receipt->error;
}

static void command_free(struct command *c)
{
	free((char *)c->receipt.why);
	free(c);
}

void commands_step(struct paxosnl_log *log)
{
	struct paxosnl_receipt receipt;
	struct command *c;

	while ((c = STAILQ_FIRST(&log->commands)) && c->written && command_result(c, &receipt)) {
		if (log->expected == c)
			log->expected = STAILQ_NEXT(c, link);
		STAILQ_REMOVE_HEAD(&log->commands, link);
		c->done(&receipt, c->data);
		command_free(c);
	}
}

uint64_t commands_wake(const struct paxosnl_log *log)
{
	const struct command *c = STAILQ_FIRST(&log->commands);

	return c && c->written ? c->deadline : UINT64_MAX;
}

/* The caller must also clear @log->values, because these point to the commands. */
void commands_free(struct paxosnl_log *log)
{
	struct command *c;

	while ((c = STAILQ_FIRST(&log->commands))) {
		STAILQ_REMOVE_HEAD(&log->commands, link);
		command_free(c);
	}
	log->expected = NULL;
}

static bool topic_reaches(const char *topic, const char *followed)
{
	if (!followed)
		return !topic;
	return !strcmp(followed, PAXOSNL_ALL_TOPICS) || (topic && !strcmp(topic, followed));
}

/* The application that owns the snapshot would apply the command of another one. */
static enum paxosnl_status command_check_label(struct paxosnl_log *log)
{
	const int rc = reader_check_label(log->reader);

	if (!rc)
		return PAXOSNL_OK;
	log_arm(log);
	return log_return(log, failure_of(&log->last, log->nl, rc));
}

static enum paxosnl_status command_begin(struct paxosnl_log *log, const char *topic,
					 const void *value, size_t length, struct command like)
{
	enum paxosnl_status status;
	struct command *c;

	if (!log->reader || !topic_reaches(topic, log->reader->app.topic))
		return log_fail(log, EINVAL,
				"a command needs an application that gets its topic from this handle");
	if (log->reader->broken)
		return log_fail(log, -log->reader->broken, log->stuck.why);
	status = log_may_submit(log) ? : command_check_label(log);
	if (status)
		return status;
	c = malloc(sizeof(*c));
	if (!c)
		return log_fail(log, ENOMEM, NULL);
	*c = like;
	c->log = log;
	c->deadline = log_deadline(log);
	status = paxosnl_log_submit(log, topic, value, length, command_written_cb, c);
	if (status) {
		free(c);
		return status;
	}
	STAILQ_INSERT_TAIL(&log->commands, c, link);
	log->expected = log->expected ? : c;
	log->reader->deliver = command_apply_cb;
	log->reader->deliver_data = log;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_execute_begin(struct paxosnl_log *log, const char *topic,
					      const void *value, size_t length,
					      paxosnl_done_cb done, void *request)
{
	const struct command c = { .request = request, .done = done, .data = request };

	return log_need_callback(log, done) ? : command_begin(log, topic, value, length, c);
}

enum paxosnl_status paxosnl_log_execute(struct paxosnl_log *log, const char *topic,
					const void *value, size_t length, void *request,
					struct paxosnl_receipt *receipt)
{
	struct log_wait wait UNINITIALIZED;
	const struct command c = { .request = request, .done = log_wait_cb, .data = &wait };

	log_wait_init(&wait);
	return log_finish(log, log_make_room(log) ? : command_begin(log, topic, value, length, c),
			  &wait, receipt);
}
