/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state of a node's application, from the locks and the small files that show it. */
#ifndef PAXOSNL_APPLICATION_H
#define PAXOSNL_APPLICATION_H

#include <stdbool.h>
#include <stdint.h>

/* After how many ms an application counts as stuck. The dearer a false alarm, the longer. */
#define APPLICATION_SAVE_OVERDUE	5000	/* no save begins: members ask another node */
#define APPLICATION_DEMAND_FAILS	10000	/* no save begins: a command gives up */
#define APPLICATION_HUNG_AFTER		20000	/* no sign of life: its files are no copy */
#define APPLICATION_WORK_STALLS		60000	/* no progress: its node stops waiting for it */
#define APPLICATION_SAVE_HANGS		120000	/* no progress: a trim may pass its save */

/* Both times are in microseconds. A slow disk between two reads must not make the first one old. */
struct stamp {
	uint64_t at;		/* the time in a file, 0 = none */
	uint64_t read_at;
};

/* The file "wanted", which asks the application for a save. */
struct save_request {
	bool exists;		/* a full disk leaves the file empty */
	uint64_t first;		/* when the wait began */
	struct stamp last;
	uint64_t failures;	/* saves that have failed since the file was made */
	uint64_t room;		/* free bytes that were too few for the last, 0 = another error */
};

struct application_facts {
	bool attached;		/* it has checked its files */
	struct stamp alive;	/* its last sign of life */
	uint64_t size;		/* bytes of its state, 0 = it has not told */
	uint64_t device;	/* the device of its files, 0 = it has not told */
	bool works;		/* it is saving or loading */
	struct stamp worked;	/* when a member was last told so */
	uint64_t saving;	/* the instance of a save with "freeze", 0 = none */
	struct stamp progress;	/* when that save last got further */
	struct save_request request;
	struct stamp need;	/* when a member last asked for a state, or received a part of it */
};

struct application_state {
	bool running;		/* it is attached, and does not hang */
	bool stopped;		/* it is known to have ended */
	uint64_t hung_for;	/* ms, 0 = it is not known to hang */
	bool busy;		/* it works, or did a moment ago, so its node may lag */
	uint64_t progress_at;	/* ms; when its save or load last got further, 0 = not told */
	uint64_t saves;		/* the instance of a save that has just got further, 0 = none */
	bool save_hangs;
	bool wanted;		/* an application, a member or a command still asks for a state */
	bool overdue;		/* no save meets that request */
	bool needed;		/* a member needs the node's snapshot */
};

struct application_state application_judge(const struct application_facts *a);
void application_ask(struct save_request *request, uint64_t now);

#endif /* PAXOSNL_APPLICATION_H */
