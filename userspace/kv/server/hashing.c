// SPDX-License-Identifier: GPL-2.0
/* Passwords are hashed beside the loop, one at a time, so logins delay only each other (U7). */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/eventfd.h>

#include "server.h"

#define QUEUE_MAX	256

struct task {
	STAILQ_ENTRY(task) link;
	struct call *call;
	struct arena arena;
	const void *request;
	hashed_cb done;
	char password[PASSWORD_MAX + 1];
	char like[HASH_SIZE], hash[HASH_SIZE];
	bool worked;
};

static STAILQ_HEAD(, task) tasks = STAILQ_HEAD_INITIALIZER(tasks);
static size_t n_tasks;
static struct source finished;
static pthread_t thread;
static bool running;	/* for the first task */

static void *run(void *task)
{
	struct task *t = task;

	t->worked = password_hash(t->password, t->like, t->hash);
	eventfd_write(finished.fd, 1);
	return NULL;
}

static void drop_first(void)
{
	struct task *t = STAILQ_FIRST(&tasks);

	STAILQ_REMOVE_HEAD(&tasks, link);
	n_tasks--;
	call_release(t->call);
	arena_free(&t->arena);
	explicit_bzero(t, sizeof(*t));
	free(t);
}

static void start_next(void)
{
	struct task *t;

	while (!running && (t = STAILQ_FIRST(&tasks))) {
		running = !t->call->ended && !pthread_create(&thread, NULL, run, t);
		if (running)
			return;
		call_fail(t->call, ERR_BUSY);
		drop_first();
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
	struct task *t = STAILQ_FIRST(&tasks);

	(void)source;
	(void)events;
	join();
	if (!t->worked)
		call_end(t->call, CODE_INTERNAL, "paxos-kv: libcrypt of this host refuses bcrypt");
	if (!t->call->ended)
		t->done(t->call, t->request, t->hash);
	drop_first();
	running = false;
	start_next();
}

void hashing_add(struct call *call, const void *request, const char *password, const char *like,
		 hashed_cb done)
{
	struct task *t;

	/* A long request would keep the lane of large writes while it waits. */
	if (call->ticket.lane == LANE_LONG)
		return call_fail(call, ERR_TOO_LARGE);
	if (n_tasks >= QUEUE_MAX) {
		refusal_note(REFUSED_LOGINS, call->conn, NULL);
		return call_fail(call, ERR_BUSY);
	}
	if (!finished.ready) {
		finished.fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
		if (finished.fd < 0)
			return call_fail(call, ERR_BUSY);
		finished.ready = thread_finished;
		loop_watch(&finished, EPOLLIN);
	}
	t = allocate(sizeof(*t));
	*t = (struct task){ .call = call, .done = done };
	t->request = wire_copy(&t->arena, request);
	memcpy(t->password, password, strnlen(password, PASSWORD_MAX));
	memcpy(t->like, like, strnlen(like, HASH_SIZE - 1));
	call_hold(call);
	STAILQ_INSERT_TAIL(&tasks, t, link);
	n_tasks++;
	start_next();
}

void hashing_close(void)
{
	if (running)
		join();
	running = false;
	while (n_tasks)
		drop_first();
}
