/* SPDX-License-Identifier: GPL-2.0 */
/* Readers and views: the state of an application, and that of the locks. Neither ever waits. */
#ifndef PAXOSNL_READER_H
#define PAXOSNL_READER_H

#include "snapshot.h"

/* The helper sends no event when it has replaced a missing snapshot, so look after so many ms. */
#define READER_LOOK	1000

/**
 * struct origin - names the log that was read
 * @identity: identity of the group at the last read
 * @incarnation: incarnation of the node at the last read
 */
struct origin {
	uint8_t identity[16];
	uint8_t incarnation[16];
};

/**
 * struct reader - the state of an application in the log
 * @st: the node
 * @sessions: the table; its last instance is that of the application's state
 * @app: the application
 * @data: passed to the functions of @app
 * @topic: copy of the application's topic
 * @target: the reader goes up to this instance before it thinks of a snapshot
 * @begun: the reader has looked for a snapshot to begin with
 * @broken: error that left the application's state unknown, 0 = none
 * @saved: instance of the last snapshot with the application's state, 0 = none
 * @checked_at: time in microseconds when the reader last looked for that file, or failed to save
 * @unsaved: error of the last attempt to save, 0 = none
 * @origin: the log
 */
struct reader {
	struct store st;
	struct paxosnl_sessions *sessions;
	struct paxosnl_application app;
	void *data;
	char topic[PAXOSNL_NAME_MAX + 1];
	uint64_t target;
	bool begun;
	int broken;
	uint64_t saved;
	uint64_t checked_at;
	int unsaved;
	struct origin origin;
};

/**
 * struct view - the locks of a group, as far as this node has the log
 * @sessions: the table; it stays behind while no entry is a request for a lock
 * @group: the group at the last step, without its texts
 * @upto: the claims of @sessions are those after this instance
 * @logs: number of times that another log has replaced the group's
 * @origin: the log
 */
struct view {
	struct paxosnl_sessions *sessions;
	struct paxosnl_group group;
	uint64_t upto;
	unsigned int logs;
	struct origin origin;
};

static inline uint64_t reader_instance(const struct reader *r)
{
	return paxosnl_sessions_next(r->sessions) - 1;
}

int reader_open(struct reader **rp, struct paxosnl *nl, const char *group,
		const struct paxosnl_application *app, void *data);
void reader_close(struct reader *r);
int reader_step(struct reader *r);
int reader_save(struct reader *r);

int view_step(struct view *v, struct paxosnl *nl, const char *group);

bool entry_has_topic(const struct paxosnl_entry *entry, const char *topic,
		     struct paxosnl_entry *value, char name[PAXOSNL_NAME_MAX + 1]);

#endif /* PAXOSNL_READER_H */
