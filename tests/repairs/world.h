/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A group under "trim auto" whose application has durable positions, in virtual time. The decisions
 * are those of userspace/lib/logic. Kernel, files, connections and application are modelled. Times
 * are in ms, and each entry takes ENTRY bytes.
 */
#ifndef REPAIRS_WORLD_H
#define REPAIRS_WORLD_H

#include <sys/param.h>

#include "logic/remedy.h"
#include "logic/room.h"

#define HOSTS	5
#define TICK	100
#define ENTRY	1024
#define MIB	(1024 * 1024ull)
#define ROOMY	(MIB * MIB)

enum work { WORK_NONE, WORK_SAVE, WORK_LOAD };

struct application {
	bool started;
	bool running;		/* it has checked its store against the log */
	bool old;		/* its library tells neither of a hang nor of a load's progress */
	uint64_t store;		/* instance of its files, 0 = they are empty */
	enum work work;
	uint64_t instance;	/* of that work */
	uint64_t done;		/* bytes */
	uint64_t progress_at;
	enum work hangs_in;	/* it hangs when it next does this */
	uint64_t hung_at;	/* 0 = it does not hang */
};

/* The node's directory. The first two are instances, 0 = the file is missing. */
struct files {
	uint64_t snapshot;
	uint64_t durable;
	uint64_t partial;	/* bytes */
	uint64_t partial_of;	/* the instance of these */
	uint64_t wanted_first;
	uint64_t wanted_last;
	uint64_t needed_at;
	bool fetched;		/* the snapshot comes from a member */
};

struct child {
	struct host *source;	/* NULL = there is no connection */
	uint64_t offer;		/* the source keeps the entries after this instance, 0 = none */
	bool receives;
	bool stops;
	uint64_t received;
	struct rebuild_event event;
	uint64_t event_at;
};

struct host {
	uint32_t node;
	bool up;
	bool votes;		/* its journal is the one that the group knows */
	bool needs_snapshot;
	uint64_t trim;
	uint64_t prefix;
	uint64_t free;		/* bytes on its disk, if the directory were empty */
	bool slow;
	bool cut;		/* it takes no TCP connection and makes none */
	bool child_hangs;
	struct files files;
	struct application app;
	struct rebuild machine;
	struct child child;
	struct rebuilt reported;
	uint64_t round_at;
	uint64_t sleeps_until;	/* the helper only answers */
};

extern struct world {
	uint64_t now;
	uint64_t random;
	uint32_t hosts;
	uint64_t voters;
	uint32_t leader;
	uint64_t log_size;
	uint64_t state;		/* its bytes */
	uint64_t rate;		/* entries that the clients offer in a tick */
	uint64_t decided;
	uint64_t decided_at;
	uint64_t faults_ended;
	uint64_t saves;
	uint64_t overtaken;
	struct host host[HOSTS];
	struct {
		uint64_t voters;	/* 0 = none is under way */
		struct host *at;
		uint64_t fetch;
		uint64_t began;
		bool allowed;
	} change;
} w;

#define for_each_host(h) \
	for (typeof(w.host + 0) (h) = w.host; (h) < w.host + w.hosts; (h)++)

/* main.c */

uint64_t draw(uint64_t below);
void note(const struct host *h, const char *format, ...) __attribute__((format(printf, 2, 3)));
void require(bool holds, const char *rule);
bool group_survives(void);

/* host.c */

uint64_t bit_of(const struct host *h);
uint32_t quorum_of(uint64_t voters);
uint64_t voting(void);
uint64_t speed_of(const struct host *h);
uint64_t lacks_room(const struct host *h, uint64_t bytes);
bool serves(const struct host *h);
bool reaches(const struct host *from, const struct host *to);
void ask_save(struct host *h);
void put_snapshot(struct host *h, uint64_t instance, bool fetched);
struct trim_view log_view(const struct host *h);
struct rebuild_view host_view(const struct host *h);
struct holdings host_holdings(const struct host *h);
struct trim_members host_survey(const struct host *h, uint64_t asked);
void log_tick(void);
void application_start(struct host *h);
void application_stop(struct host *h);
void application_tick(struct host *h);
void lose_journal(struct host *h);

/* helper.c */

void helper_restart(struct host *h);
void helper_tick(struct host *h);
void transfer_tick(struct host *h);

/* operator.c */

bool follow_remedy(struct host *h);
bool follow_health(struct host *h);
void change_begin(struct host *at, const struct host *subject);
void change_tick(void);

#endif /* REPAIRS_WORLD_H */
