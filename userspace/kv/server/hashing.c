// SPDX-License-Identifier: GPL-2.0
/* Passwords are hashed beside the loop, one at a time, so logins delay only each other (U7). */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/eventfd.h>

#include "server.h"

#define QUEUE_MAX	256

struct hashing {
	TAILQ_ENTRY(hashing) link;
	uint64_t round;		/* each connection has one task in a round; 0 = it goes first */
	struct call *call;
	struct arena arena;
	const void *request;
	hashed_cb done;
	char password[PASSWORD_MAX + 1];
	char like[HASH_SIZE], hash[HASH_SIZE];
	bool worked;
};

static TAILQ_HEAD(task_list, hashing) tasks = TAILQ_HEAD_INITIALIZER(tasks);
static uint64_t present_round = 1;
static size_t n_tasks;
static struct source finished;
static pthread_t thread;
static bool running;	/* for the first task */

static void *run(void *task)
{
	struct hashing *t = task;

	t->worked = password_hash(t->password, t->like, t->hash);
	eventfd_write(finished.fd, 1);
	return NULL;
}

static void drop(struct hashing *t)
{
	TAILQ_REMOVE(&tasks, t, link);
	n_tasks--;
	call_release(t->call);
	arena_free(&t->arena);
	explicit_bzero(t, sizeof(*t));
	free(t);
}

static void start_next(void)
{
	struct hashing *t;

	while (!running && (t = TAILQ_FIRST(&tasks))) {
		present_round = MAX(present_round, t->round);
		running = !t->call->ended && !pthread_create(&thread, NULL, run, t);
		if (running)
			return;
		call_fail(t->call, ERR_BUSY);
		drop(t);
	}
}

static void join(void)
{
	eventfd_t count;

	pthread_join(thread, NULL);
	eventfd_read(finished.fd, &count);
}

static void thread_finished(struct source *source, uint32_t events)
{
	struct hashing *t = TAILQ_FIRST(&tasks);

	(void)source;
	(void)events;
	join();
	if (!t->worked)
		call_end(t->call, CODE_INTERNAL, "paxos-kv: libcrypt of this host refuses bcrypt");
	if (!t->call->ended)
		t->done(t->call, t->request, t->hash);
	drop(t);
	running = false;
	start_next();
}

static uint64_t next_round(const struct conn *conn)
{
	uint64_t round = present_round;
	const struct hashing *t;

	for (t = TAILQ_FIRST(&tasks); t; t = TAILQ_NEXT(t, link))
		if (t->call->conn == conn)
			round = MAX(round, t->round + 1);
	return round;
}

/* A full queue loses its last task, which is of the connection that has the most. */
static void enqueue(struct hashing *new)
{
	struct hashing *t = TAILQ_LAST(&tasks, task_list);

	while (t && t->round > new->round && t != TAILQ_FIRST(&tasks))
		t = TAILQ_PREV(t, task_list, link);
	if (t)
		TAILQ_INSERT_AFTER(&tasks, t, new, link);
	else
		TAILQ_INSERT_HEAD(&tasks, new, link);
	if (++n_tasks <= QUEUE_MAX)
		return;
	t = TAILQ_LAST(&tasks, task_list);
	if (!t->call->ended)
		refusal_note(REFUSED_LOGINS, t->call->conn, NULL);
	call_fail(t->call, ERR_BUSY);
	drop(t);
}

void hashing_add(struct call *call, const void *request, const char *password, const char *like,
		 hashed_cb done)
{
	struct hashing *t;

	/* The memory of a long request would fill its lane while it waits. */
	if (call->ticket.kept[call->ticket.lane] > CALL_SHORT)
		return call_fail(call, ERR_TOO_LARGE);
	if (!finished.ready) {
		finished.fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
		if (finished.fd < 0)
			return call_fail(call, ERR_BUSY);
		finished.ready = thread_finished;
		loop_watch(&finished, EPOLLIN);
	}
	t = allocate(sizeof(*t));
	*t = (struct hashing){ .call = call, .done = done };
	t->request = wire_copy(&t->arena, request);
	memcpy(t->password, password, strnlen(password, PASSWORD_MAX));
	memcpy(t->like, like, strnlen(like, HASH_SIZE - 1));
	call_hold(call);
	/* Only root sets passwords, and logins must not keep it from that. */
	t->round = *like ? next_round(call->conn) : 0;
	enqueue(t);
	start_next();
}

void hashing_close(void)
{
	if (running)
		join();
	running = false;
	while (n_tasks)
		drop(TAILQ_FIRST(&tasks));
}
