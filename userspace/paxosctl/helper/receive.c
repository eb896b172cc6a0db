// SPDX-License-Identifier: GPL-2.0
/*
 * A child makes one request for a snapshot and its transfer, so that the helper trims meanwhile.
 * The helper owns the connection, and can end it while the child hangs on a disk.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/select.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"

enum { READ_END, WRITE_END };	/* of a pipe */

/*
 * The last blocks have taken @took microseconds. Returns true if the helper ends the transfer. The
 * share may rise during a long pause, because the writes end or the log fills.
 */
bool child_pause(uint64_t took, void *child)
{
	const struct child *c = child;
	uint64_t slept = 0, total, us;
	uint32_t share;

	do {
		share = __atomic_load_n(&c->shared->share, __ATOMIC_RELAXED);
		total = MIN(took * (100 - share) / share, 1000000 * TCP_SILENT_S / 2);
		us = MIN(total - MIN(total, slept), 1000 * LOOK_IDLE);
		if (ppoll(&(struct pollfd){ c->orders, POLLIN }, 1,
			  &(struct timespec){ 0, (long)us * 1000 }, NULL))
			return true;
		slept += us;
	} while (slept < total);
	return false;
}

/*
 * A child that hangs on the disk must keep neither the helper's lock nor its channel. So close all
 * files, and give @st a new handle. Returns 0 or a negative errno.
 */
int child_detach(struct store *st)
{
	const uint32_t patience = st->nl->lock_patience;
	int rc;

	/* In the service's sandbox, closefrom() finds neither its system call nor /proc. */
	for (int fd = STDERR_FILENO + 1; fd < FD_SETSIZE; fd++)
		close(fd);
	rc = paxosnl_open(&st->nl);
	if (!rc)
		st->nl->lock_patience = patience;
	return rc;
}

static int child_ask(struct helper *h, const struct paxosnl_member *source, struct snapshot *s)
{
	const bool compares = h->st.group.needs_snapshot || h->st.nl->diverged;
	const uint32_t patience = h->st.nl->lock_patience;
	struct rebuild_event *e = &h->child.shared->event;
	struct transfer *t = &h->child.shared->t;
	int rc = paxosnl_open(&h->st.nl);

	if (rc || poll(&(struct pollfd){ t->fd, POLLOUT }, 1, 1000 * TCP_SILENT_S) <= 0)
		return rc ? : -ETIMEDOUT;
	h->st.nl->lock_patience = patience;
	rc = tcp_connect_end(t->fd, 0);
	if (!rc && compares)
		rc = compare_check_source(&h->st, source);
	rc = rc ? : transfer_ask(t, &h->st, h->machine.attempt.least, s);
	*e = (struct rebuild_event){
		.instance = s->instance, .bytes = s->body, .has_state = s->has_state,
	};
	e->digest = rc ? 0 : snapshot_digest(s);
	/* A source that verified its snapshot now would undo the pauses of the transfer. */
	e->told = h->machine.attempt.inquires && (rc ? rc == -ENODATA : s->has_state) &&
		  !ask_one(&h->st, source, HOLDINGS_UNREAD, &e->has);
	if (!e->told)
		e->has = (struct holdings){ .trim = 0 };
	return rc;
}

static int child_run(struct helper *h, const struct paxosnl_member *source)
{
	struct shared *shared = h->child.shared;
	struct snapshot s = { .fd = -1 };
	int rc = child_ask(h, source, &s);
	struct survey sv;
	char order;

	if (rc)
		return rc;
	if (write(h->child.events, "", 1) < 1 || read(h->child.orders, &order, 1) < 1) {
		transfer_end(&shared->t);
		_exit(EXIT_DONE);
	}
	rc = survey_begin(&sv, &h->st) ? : compare_check_offer(&h->st, source, sv.member, sv.up) ? :
	     transfer_receive(&shared->t, &h->st, &s) ? :
	     compare_check_fetched(&h->st, source, s.instance);
	if (rc)
		return rc;
	shared->is_vetted = h->st.nl->diverged;
	rc = transfer_keep(&shared->t, &h->st, &s);
	snprintf(shared->text, sizeof(shared->text), "%s", rc ? paxosnl_error(h->st.nl) : "");
	return rc;
}

/* Returns false while a child is left. */
bool child_reap(struct child *c)
{
	if (c->pid && waitpid(c->pid, NULL, WNOHANG))
		c->pid = 0;
	return !c->pid;
}

/* In the child: do the work, report its result, and exit. */
static void __attribute__((noreturn)) child_main(struct helper *h,
						 const struct paxosnl_member *source)
{
	h->child.shared->event.error = child_run(h, source);
	_exit(write(h->child.events, "", 1) < 1);
}

/* Start a child for the machine's attempt. Returns 0 or a negative errno. */
int child_begin(struct helper *h)
{
	const struct rebuild_attempt *a = &h->machine.attempt;
	int rc, orders[2] = { -1, -1 }, events[2] = { -1, -1 };
	struct paxosnl_member source;
	struct child *c = &h->child;
	struct shared *shared;
	pid_t pid = -1;

	/* A killed child that hangs on the disk may still write to the file. */
	if (!child_reap(c))
		return -EBUSY;
	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
		      -1, 0);
	if (shared == MAP_FAILED)
		return -errno;
	rc = paxosnl_member_get(h->st.nl, h->st.name, a->source, &source) ? :
	     tcp_connect_begin(&(struct tcp_caller){ &h->st }, &source.address);
	shared->share = 100;
	shared->t = (struct transfer){
		.fd = rc, .needs_state = a->state, .patience = h->patience[a->source - 1],
		.pause = child_pause, .data = c,
	};
	if (rc >= 0 && !pipe2(orders, O_CLOEXEC) && !pipe2(events, O_CLOEXEC))
		pid = tcp_fork();
	if (rc >= 0)
		rc = pid < 0 ? -errno : 0;
	if (pid == 0) {
		*c = (struct child){
			.shared = shared, .orders = orders[READ_END], .events = events[WRITE_END],
		};
		close(orders[WRITE_END]);
		close(events[READ_END]);
		child_main(h, &source);
	}
	/* After a failure too, child_end() releases what is in @c. */
	*c = (struct child){
		.shared = shared, .pid = MAX(pid, 0),
		.orders = orders[WRITE_END], .events = events[READ_END],
	};
	close(orders[READ_END]);
	close(events[WRITE_END]);
	return rc;
}

/* Wait up to @ms for the child's next event. */
bool child_has_event(struct child *c, int ms, struct rebuild_event *e)
{
	char byte;

	if (!c->shared || c->listens || poll(&(struct pollfd){ c->events, POLLIN }, 1, ms) <= 0)
		return false;
	c->listens = true;
	if (read(c->events, &byte, 1) < 1)
		c->shared->event.error = -ECHILD;
	*e = c->shared->event;
	e->kind = c->receives ? EVENT_RECEIVED : EVENT_ANSWERED;
	/* The child has answered just before child_stop(), and takes no order any more. */
	if (c->orders < 0 && !c->receives)
		e->error = -EINTR;
	return true;
}

void child_receive(struct child *c)
{
	c->receives = true;
	c->listens = false;
	if (write(c->orders, "", 1) < 1)
		child_stop(c);
}

/* The child tells the source, which would report a connection that just breaks off. */
void child_stop(struct child *c)
{
	if (c->shared && c->orders >= 0)
		close(c->orders);
	c->orders = -1;
}

void child_end(struct child *c)
{
	struct rebuild_event ignored;

	if (!c->shared)
		return;
	child_stop(c);
	if (c->pid && !c->listens && !child_has_event(c, LOOK_IDLE, &ignored))
		kill(c->pid, SIGKILL);
	/* The pipe ends with the child. One that listens has no work for the disk. */
	if (c->pid && poll(&(struct pollfd){ c->events }, 1, c->listens ? ASK_QUIET : ROUND) > 0 &&
	    waitpid(c->pid, NULL, 0) > 0)
		c->pid = 0;
	shutdown(c->shared->t.fd, SHUT_RDWR);
	close(c->shared->t.fd);
	close(c->events);
	munmap(c->shared, sizeof(*c->shared));
	c->shared = NULL;
}
