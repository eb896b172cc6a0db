// SPDX-License-Identifier: GPL-2.0
/*
 * channel GROUP CASE [COUNT]: run one case of the channel test. The program prints each expectation
 * that is not met. If there is such an expectation, the program exits with 1. The comment above a
 * case says whether the group must have a leader.
 *
 * The kernel "takes" a value when it accepts the value for submission. Later the kernel reports the
 * result in a "completion", also called a "run". One completion can cover several values, if these
 * values have consecutive sequences and consecutive instances.
 */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <paxosnl.h>

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))

#define RUNS		64
#define VALUES_MAX	4096
#define SECOND		1000000000ULL
#define FOREVER		UINT64_MAX

static struct paxosnl *nl;
static struct paxosnl_channel *ch;
static const char *group;
static unsigned int wrong;
static uint64_t client;
static uint64_t count;

static struct paxos_channel_value values[VALUES_MAX];
static struct paxos_channel_run runs[RUNS];

static void expect(bool holds, const char *what)
{
	if (holds)
		return;
	printf("expected: %s (%s)\n", what, paxosnl_channel_error(ch));
	wrong++;
}

/* Make a request with n values of this length. All values have the same bytes. */
static struct paxos_channel_enter make_request(uint64_t sequence, uint32_t n, uint32_t length)
{
	static uint8_t bytes[PAXOS_VALUE_MAX];
	uint32_t i;

	for (i = 0; i < n; i++)
		values[i] = (struct paxos_channel_value) {
			.addr = (uintptr_t)bytes,
			.length = length,
		};
	return (struct paxos_channel_enter) {
		.client = client,
		.sequence = sequence,
		.values = (uintptr_t)values,
		.n_values = n,
		.kind = PAXOS_KIND_VALUE,
		.runs = (uintptr_t)runs,
		.max_runs = RUNS,
	};
}

static struct paxos_channel_enter make_read(uint32_t min_done, uint64_t timeout)
{
	struct paxos_channel_enter enter = make_request(0, 0, 0);

	enter.min_done = min_done;
	enter.timeout = timeout;
	return enter;
}

static uint64_t count_done(const struct paxos_channel_enter *enter)
{
	uint64_t n = 0;
	uint32_t i;

	for (i = 0; i < enter->n_runs; i++)
		n += runs[i].count;
	return n;
}

static void refused(struct paxos_channel_enter enter, int error, const char *text)
{
	int rc = paxosnl_channel_enter(ch, &enter);
	char what[256];

	snprintf(what, sizeof(what), "%s: %s, and not %s", text, strerror(error), strerror(-rc));
	expect(rc == -error && strstr(paxosnl_channel_error(ch), text) && !enter.taken &&
	       !enter.n_runs, what);
}

#define REFUSED(error, text, change) do {			\
	struct paxos_channel_enter e = make_request(1, 3, 64);		\
								\
	change;							\
	refused(e, error, text);				\
} while (0)

/* Return the end of a mapped page. The next page is not mapped. */
static uint8_t *edge(void)
{
	size_t page = (size_t)sysconf(_SC_PAGESIZE);
	uint8_t *at = mmap(NULL, 2 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
			   -1, 0);

	if (at == MAP_FAILED || munmap(at + page, page))
		exit(1);
	return at + page;
}

/* Needs a leader, because the last request has to be decided. */
static void refusals(void)
{
	struct paxos_channel_enter enter;
	char text[5];

	REFUSED(EINVAL, "flags", e.flags = 1);
	REFUSED(EINVAL, "max_runs", (e.min_done = 1, e.max_runs = 0));
	REFUSED(EINVAL, "client is missing", e.client = 0);
	REFUSED(EINVAL, "sequence is missing", e.sequence = 0);
	REFUSED(ERANGE, "too high", e.sequence = UINT64_MAX - 1);
	REFUSED(EINVAL, "or close", e.kind = PAXOS_KIND_NO_OP);
	REFUSED(EINVAL, "or close", e.kind = 257);
	REFUSED(EINVAL, "must be alone", e.kind = PAXOS_KIND_CLOSE);
	REFUSED(EINVAL, "no bytes", (e.kind = PAXOS_KIND_CLOSE, e.n_values = 1));
	REFUSED(EMSGSIZE, "32768", values[2].length = PAXOS_VALUE_MAX + 1);
	REFUSED(EINVAL, "reserved", values[1].reserved = 1);
	REFUSED(EFAULT, "bad address", e.values = 0);
	REFUSED(EFAULT, "bad address", e.values = (uintptr_t)edge() - sizeof(values[0]));
	REFUSED(EFAULT, "bad address", values[1].addr = 0);
	REFUSED(EFAULT, "bad address", values[2].addr = (uintptr_t)edge() - 63);
	REFUSED(EFAULT, "bad address",
		(values[2].addr = (uintptr_t)edge() - 64, values[2].length = 65));
	REFUSED(EFAULT, "bad address",
		(values[2].addr = (uintptr_t)edge() - 4096, values[2].length = 4097));
	REFUSED(EFAULT, "bad address", values[2].addr = UINT64_MAX - 1);
	REFUSED(EFAULT, "bad address", values[2].addr = UINT64_MAX / 2 + 1);

	/* If the caller's buffer is shorter than the error text, the text is cut off. */
	enter = make_request(1, 1, 64);
	enter.flags = 1;
	enter.text = (uintptr_t)text;
	enter.text_length = sizeof(text);
	memset(text, 'x', sizeof(text));
	expect(paxosnl_channel_enter(ch, &enter) == -EINVAL && !strcmp(text, "flag"),
	       "the error text is cut off");
	enter.text = (uintptr_t)edge() - 2;
	expect(paxosnl_channel_enter(ch, &enter) == -EINVAL,
	       "the same error if the text cannot be written");
	expect(ioctl(paxosnl_channel_fd(ch), PAXOS_CHANNEL_ENTER + 1, &enter) < 0 &&
	       errno == ENOTTY, "an unknown ioctl fails");
	expect(ioctl(paxosnl_channel_fd(ch), PAXOS_CHANNEL_ENTER, NULL) < 0 && errno == EFAULT,
	       "a NULL argument fails");

	/* No value was taken so far, so the first sequence is still free. */
	enter = make_request(1, 3, 64);
	enter.min_done = 3;
	enter.timeout = 30 * SECOND;
	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 3 && count_done(&enter) == 3 &&
	       runs[0].sequence == 1 && runs[0].client == client,
	       "a correct request succeeds after these errors");
}

static short polled(int timeout)
{
	struct pollfd p = { .fd = paxosnl_channel_fd(ch), .events = POLLIN };

	return poll(&p, 1, timeout) > 0 ? p.revents : 0;
}

static int enter_once(int fd, uint64_t sequence)
{
	struct paxos_channel_enter enter = make_request(sequence, 1, 64);

	enter.min_done = 1;
	enter.timeout = 30 * SECOND;
	if (ioctl(fd, PAXOS_CHANNEL_ENTER, &enter))
		return errno;
	return enter.taken == 1 && enter.n_runs == 1 && runs[0].sequence == sequence ? 0 : EIO;
}

/*
 * Needs a leader. Completions that could not be written to the caller's memory are not
 * lost.
 */
static void unwritable(void)
{
	struct paxos_channel_enter enter = make_request(1, 2, 64);

	enter.min_done = 2;
	enter.timeout = 30 * SECOND;
	enter.runs = (uintptr_t)edge();
	expect(paxosnl_channel_enter(ch, &enter) == -EFAULT && enter.taken == 2 && !enter.n_runs,
	       "values are taken although the runs cannot be written");
	enter = make_read(2, 0);
	expect(!paxosnl_channel_enter(ch, &enter) && count_done(&enter) == 2 &&
	       runs[0].sequence == 1 && runs[0].instance, "the completions can still be read");
	expect(!enter_once(paxosnl_channel_fd(ch), 3), "the channel takes another value");
}

/* Needs a leader. Two clients use the same sequences, each on its own channel. */
static void each_its_own(void)
{
	struct paxosnl_channel *channels[2] = { ch };
	struct paxos_channel_enter enter;
	uint32_t i;

	expect(!paxosnl_channel_open(nl, group, &channels[1]), "a second channel opens");
	for (i = 0; i < 20 && !wrong; i++) {
		enter = make_request(1 + i / 2, 1, 64);
		enter.client += i % 2;
		enter.max_runs = 0;
		expect(!paxosnl_channel_enter(channels[i % 2], &enter), "the value is taken");
	}
	for (i = 0; i < 2 && !wrong; i++) {
		enter = make_read(10, 30 * SECOND);
		expect(!paxosnl_channel_enter(channels[i], &enter) && count_done(&enter) == 10 &&
		       runs[0].sequence == 1, "a channel returns all its completions");
		while (enter.n_runs--)
			expect(runs[enter.n_runs].client == client + i,
			       "no completion of the other channel");
	}
	paxosnl_channel_close(channels[1]);
}

/* Needs a leader. Two clients submit in turn, so each completion is a run of one value. */
static void half_writable(void)
{
	enum { TURNS = 20, WRITABLE = 18 };
	struct paxos_channel_run *to = (void *)(edge() - WRITABLE * sizeof(*to));
	struct paxos_channel_enter enter;
	uint32_t i, got;

	for (i = 0; i < 2 * TURNS; i++) {
		enter = make_request(1 + i / 2, 1, 64);
		enter.client += i % 2;
		enter.max_runs = 0;
		expect(!paxosnl_channel_enter(ch, &enter), "the value is taken");
	}
	enter = make_read(2 * TURNS, 30 * SECOND);
	enter.runs = (uintptr_t)to;
	expect(paxosnl_channel_enter(ch, &enter) == -EFAULT && enter.n_runs &&
	       enter.n_runs <= WRITABLE && polled(0) == POLLIN, "a part of the runs is written");
	got = enter.n_runs;
	memcpy(runs, to, got * sizeof(*to));
	enter = make_read(2 * TURNS - got, 0);
	enter.runs = (uintptr_t)(runs + got);
	expect(!paxosnl_channel_enter(ch, &enter) && enter.n_runs == 2 * TURNS - got,
	       "the other runs can still be read");
	for (i = 0; i < 2 * TURNS; i++)
		expect(runs[i].client == client + i % 2 && runs[i].sequence == 1 + i / 2 &&
		       runs[i].count == 1 && runs[i].instance == runs[0].instance + i,
		       "each value is reported once, in the order of the log");
	expect(!polled(0), "nothing is left to read");
}

/* Needs a leader. Closing the channel must free completions that were not read. */
static void leave_unread(void)
{
	struct paxos_channel_enter enter = make_request(1, 50, 64);
	uint32_t i;

	enter.max_runs = 0;
	for (i = 0; i < 10; i++) {
		enter.sequence = 1;
		enter.client = client + i;
		expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 50,
		       "all values are taken");
	}
	expect(polled(30000) == POLLIN, "poll reports completions");
	enter = make_read(500, 30 * SECOND);
	enter.max_runs = 1;
	expect(!paxosnl_channel_enter(ch, &enter) && enter.n_runs == 1,
	       "one run is read once all values are done");
}

/* Needs a leader. */
static void one_by_one(void)
{
	uint64_t i, last = 0;

	for (i = 1; i <= count && !wrong; i++) {
		struct paxos_channel_enter enter = make_request(i, 1, 1 + (uint32_t)i % 200);

		enter.min_done = 1;
		enter.timeout = 30 * SECOND;
		expect(!paxosnl_channel_enter(ch, &enter), "the request succeeds");
		expect(enter.taken == 1 && enter.n_runs == 1 && runs[0].count == 1 &&
		       runs[0].sequence == i && runs[0].kind == PAXOS_KIND_VALUE &&
		       runs[0].client == client, "one value is reported as one run");
		expect(runs[0].instance > last, "instances rise");
		last = runs[0].instance;
	}
}

/*
 * Needs a leader. Each request offers up to 700 values of different lengths. The kernel
 * may take only the first few of them.
 */
static void many(void)
{
	uint64_t next = 1, done = 0;

	while (done < count && !wrong) {
		uint32_t left = (uint32_t)(count - next + 1), i;
		struct paxos_channel_enter enter = make_request(next, left < 700 ? left : 700, 0);
		int rc;

		for (i = 0; i < enter.n_values; i++)
			values[i].length = (uint32_t)((next + i) % 97 ? (next + i) % 128 :
						      (next + i) * 331 % PAXOS_VALUE_MAX);
		enter.min_done = 1;
		enter.timeout = 30 * SECOND;
		rc = paxosnl_channel_enter(ch, &enter);
		if (rc == -EAGAIN) {
			enter = make_read(1, 30 * SECOND);
			rc = paxosnl_channel_enter(ch, &enter);
		}
		expect(!rc && enter.n_runs, "the request succeeds and reports completions");
		next += enter.taken;
		for (i = 0; i < enter.n_runs; i++) {
			expect(runs[i].sequence == done + 1 && runs[i].instance,
			       "completions come in order");
			done += runs[i].count;
		}
	}
	expect(done == count, "all values are reported");
}

/* The group must have no leader. The group's window has room for 1,024 values. */
static void full(void)
{
	struct paxos_channel_enter enter = make_request(1, 1000, 8);

	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 1000 &&
	       !*paxosnl_channel_error(ch), "all values are taken");
	enter = make_request(1001, 1000, 8);
	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 24 &&
	       strstr(paxosnl_channel_error(ch), "too many undecided"),
	       "a part of the values is taken, with a reason");
	refused(make_request(1025, 1000, 8), EAGAIN, "too many undecided");
}

/* Needs a leader. */
static void close_session(void)
{
	struct paxos_channel_enter enter = make_request(1, 1, 64);

	enter.max_runs = 0;
	expect(!paxosnl_channel_enter(ch, &enter), "the value is taken");
	enter = make_request(2, 1, 0);
	enter.kind = PAXOS_KIND_CLOSE;
	enter.values = 0;
	enter.min_done = 2;
	enter.timeout = 30 * SECOND;
	expect(!paxosnl_channel_enter(ch, &enter) && enter.n_runs == 2 &&
	       runs[0].kind == PAXOS_KIND_VALUE && runs[1].kind == PAXOS_KIND_CLOSE &&
	       runs[1].sequence == 2 && runs[1].instance == runs[0].instance + 1,
	       "a close is a run of its own");
}

static uint64_t now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * SECOND + (uint64_t)t.tv_nsec;
}

static void caught(int number)
{
	(void)number;
}

/* The group must have no leader. */
static void waits(void)
{
	struct sigaction action = { .sa_handler = caught };
	struct paxos_channel_enter enter = make_request(1, 2, 64);
	uint64_t begun = now();

	enter.min_done = 1;
	enter.timeout = SECOND / 5;
	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 2 && !enter.n_runs,
	       "a timeout is no error if values were taken");
	expect(now() - begun >= SECOND / 5, "the wait is not shorter than the timeout");
	expect(!polled(0), "nothing can be read");
	enter = make_read(1, 0);
	expect(!paxosnl_channel_enter(ch, &enter) && !enter.n_runs,
	       "a timeout of 0 returns at once");
	sigaction(SIGALRM, &action, NULL);
	alarm(1);
	enter = make_read(1, FOREVER);
	expect(paxosnl_channel_enter(ch, &enter) == -EINTR, "a signal ends the wait with EINTR");
	alarm(1);
	enter = make_request(3, 1, 64);
	enter.min_done = 1;
	enter.timeout = FOREVER;
	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 1 && !enter.n_runs,
	       "a signal is no error if a value was taken");
	refused(make_request(1, 1, 64), EEXIST, "is undecided");
}

/*
 * The group must have no leader. This case submits values and waits for ever. The test kills this
 * process meanwhile.
 */
static void wait_for_ever(void)
{
	struct paxos_channel_enter enter = make_request(1, 10, 64);

	enter.min_done = 10;
	enter.timeout = FOREVER;
	printf("taken\n");
	fflush(stdout);
	expect(!paxosnl_channel_enter(ch, &enter), "the values are taken");
}

/*
 * The group must have no leader at first. The test starts a leader after this case has printed
 * "looks".
 */
static void polls(void)
{
	struct paxos_channel_enter enter = make_request(1, 3, 64);

	expect(!paxosnl_channel_enter(ch, &enter), "the values are taken");
	expect(polled(500) == 0, "nothing can be read without a leader");
	printf("looks\n");
	fflush(stdout);
	expect(polled(60000) == POLLIN, "poll reports completions");
	enter = make_read(3, 30 * SECOND);
	expect(!paxosnl_channel_enter(ch, &enter) && count_done(&enter) == 3,
	       "all completions are read");
	expect(polled(0) == 0, "nothing is left to read");
}

struct thread {
	pthread_t id;
	uint64_t client;
	uint64_t count;
	uint64_t done;
	bool failed;
};

static uint64_t all_done;

/* Each thread submits its own values, and reads completions of both threads. */
static void *thread_run(void *data)
{
	struct thread *t = data;
	uint64_t next = 1;

	while (__atomic_load_n(&all_done, __ATOMIC_RELAXED) < 2 * t->count) {
		struct paxos_channel_run own[8];
		struct paxos_channel_value value = {
			.addr = (uintptr_t)t,
			.length = 16,
		};
		char text[80];
		struct paxos_channel_enter enter = {
			.client = t->client,
			.sequence = next,
			.values = (uintptr_t)&value,
			.n_values = next <= t->count,
			.kind = PAXOS_KIND_VALUE,
			.runs = (uintptr_t)own,
			.max_runs = 8,
			.min_done = 1,
			.timeout = SECOND / 100,
			.text = (uintptr_t)text,
			.text_length = sizeof(text),
		};
		uint32_t i;

		if (paxosnl_channel_enter(ch, &enter)) {
			printf("a thread: %s\n", text);
			t->failed = true;
			return NULL;
		}
		next += enter.taken;
		for (i = 0; i < enter.n_runs; i++) {
			t->done += own[i].count;
			__atomic_fetch_add(&all_done, own[i].count, __ATOMIC_RELAXED);
		}
	}
	return NULL;
}

/* Needs a leader. */
static void threads(void)
{
	struct thread t[2] = { { .count = count }, { .count = count } };
	unsigned int i;

	for (i = 0; i < 2; i++) {
		t[i].client = client + 1 + i;
		if (pthread_create(&t[i].id, NULL, thread_run, &t[i]))
			exit(1);
	}
	for (i = 0; i < 2; i++)
		pthread_join(t[i].id, NULL);
	expect(t[0].done + t[1].done == 2 * count && !t[0].failed && !t[1].failed,
	       "each completion is read by exactly one thread");
}

static void send_fd(int to, int fd)
{
	union {
		struct cmsghdr align;
		char bytes[CMSG_SPACE(sizeof(int))];
	} control = { };
	struct iovec iov = { .iov_base = "x", .iov_len = 1 };
	struct msghdr msg = {
		.msg_iov = &iov,
		.msg_iovlen = 1,
		.msg_control = control.bytes,
		.msg_controllen = sizeof(control.bytes),
	};
	struct cmsghdr *c = CMSG_FIRSTHDR(&msg);

	c->cmsg_level = SOL_SOCKET;
	c->cmsg_type = SCM_RIGHTS;
	c->cmsg_len = CMSG_LEN(sizeof(fd));
	memcpy(CMSG_DATA(c), &fd, sizeof(fd));
	if (sendmsg(to, &msg, 0) != 1)
		exit(1);
}

static int receive_fd(int from)
{
	char control[CMSG_SPACE(sizeof(int))], byte;
	struct iovec iov = { .iov_base = &byte, .iov_len = 1 };
	struct msghdr msg = {
		.msg_iov = &iov,
		.msg_iovlen = 1,
		.msg_control = control,
		.msg_controllen = sizeof(control),
	};
	int fd;

	if (recvmsg(from, &msg, 0) != 1 || !CMSG_FIRSTHDR(&msg))
		exit(1);
	memcpy(&fd, CMSG_DATA(CMSG_FIRSTHDR(&msg)), sizeof(fd));
	return fd;
}

/* Needs a leader. A process that has the descriptor may use it without any capability. */
static void passed(void)
{
	int pair[2], status;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair))
		exit(1);
	pid = fork();
	if (!pid)
		_exit(enter_once(paxosnl_channel_fd(ch), 1));
	expect(waitpid(pid, &status, 0) == pid && status == 0, "a child process can submit");
	pid = fork();
	if (!pid) {
		int fd;

		paxosnl_channel_close(ch);
		if (unshare(CLONE_NEWNET) || setresuid(65534, 65534, 65534))
			_exit(1);
		fd = receive_fd(pair[1]);
		_exit(enter_once(fd, 2));
	}
	send_fd(pair[0], paxosnl_channel_fd(ch));
	expect(waitpid(pid, &status, 0) == pid && status == 0,
	       "an unprivileged process in another namespace can submit");
	expect(enter_once(paxosnl_channel_fd(ch), 3) == 0, "the first process can still submit");
	expect(fcntl(paxosnl_channel_fd(ch), F_GETFD) & FD_CLOEXEC,
	       "the descriptor is closed on exec");
}

static void leave_namespace(void)
{
	int fd = open("/proc/1/ns/net", O_RDONLY);

	if (fd < 0 || setns(fd, CLONE_NEWNET))
		exit(1);
	close(fd);
	paxosnl_close(nl);
	nl = NULL;
}

static void expect_deleted(const char *when)
{
	struct paxos_channel_enter enter = make_request(100, 1, 64);

	/*
	 * Just after the deletion has started, the error text may say "is being deleted". A moment
	 * later it says "was deleted".
	 */
	refused(enter, ENODEV, "deleted");
	expect(polled(60000) & POLLHUP, "poll reports POLLHUP");
	refused(enter, ENODEV, "was deleted");
	refused(make_read(0, 0), ENODEV, "was deleted");
	refused(make_read(1, FOREVER), ENODEV, "was deleted");
	expect(polled(0) == (POLLIN | POLLHUP | POLLERR) || polled(0) == (POLLHUP | POLLERR),
	       when);
}

/*
 * The group must have no leader. The test deletes the group or its namespace during the
 * wait.
 */
static void gone(void)
{
	struct paxos_channel_enter enter = make_request(1, 5, 64);

	leave_namespace();
	enter.min_done = 1;
	enter.timeout = FOREVER;
	printf("waits\n");
	fflush(stdout);
	expect(!paxosnl_channel_enter(ch, &enter) && enter.taken == 5,
	       "the deletion ends the wait");
	expect(count_done(&enter) == 5 && enter.n_runs == 1 && !runs[0].instance,
	       "the outcome of all values is unknown");
	expect_deleted("poll reports POLLHUP and POLLERR");
}

/*
 * Like gone(), but no values are submitted. One process waits for completions, and another one
 * polls.
 */
static void gone_idle(void)
{
	struct paxos_channel_enter enter = make_read(1, FOREVER);
	bool poller = fork() == 0;

	leave_namespace();
	printf("waits\n");
	fflush(stdout);
	if (poller)
		expect(polled(60000) == (POLLHUP | POLLERR),
		       "poll returns with POLLHUP and POLLERR");
	else
		expect(paxosnl_channel_enter(ch, &enter) == -ENODEV, "the wait fails with ENODEV");
	expect_deleted("poll reports POLLHUP and POLLERR");
	if (!poller) {
		int status;

		expect(wait(&status) > 0 && !status, "the polling process succeeds");
	}
}

/*
 * Needs a leader. This case submits values until the channel takes no more. Until then, it reads no
 * completions.
 */
static void unread(void)
{
	uint64_t next = 1, done = 0;
	int rc;

	for (;;) {
		struct paxos_channel_enter enter = make_request(next, 512, 0);

		enter.max_runs = 0;
		rc = paxosnl_channel_enter(ch, &enter);
		next += enter.taken;
		if (rc == -EAGAIN && strstr(paxosnl_channel_error(ch), "read them first"))
			break;
		if (rc && rc != -EAGAIN)
			break;
		if (rc)
			poll(NULL, 0, 1);
		if (next > 1000000)
			break;
	}
	expect(rc == -EAGAIN && next - 1 == 131072,
	       "exactly 131072 completions are kept until they are read");
	printf("%llu\n", (unsigned long long)(next - 1));
	while (done < next - 1 && !wrong) {
		struct paxos_channel_enter enter = make_read(1, 30 * SECOND);

		expect(!paxosnl_channel_enter(ch, &enter) && enter.n_runs &&
		       runs[0].sequence == done + 1, "completions are read in order");
		done += count_done(&enter);
	}
	expect(enter_once(paxosnl_channel_fd(ch), next) == 0, "the channel takes a value again");
}

static void hold(void)
{
	printf("open\n");
	fflush(stdout);
	pause();
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} cases[] = {
		{ "close", close_session },
		{ "each-its-own", each_its_own },
		{ "full", full },
		{ "gone", gone },
		{ "gone-idle", gone_idle },
		{ "half-writable", half_writable },
		{ "hold", hold },
		{ "leave-unread", leave_unread },
		{ "many", many },
		{ "one-by-one", one_by_one },
		{ "passed", passed },
		{ "polls", polls },
		{ "refusals", refusals },
		{ "threads", threads },
		{ "unread", unread },
		{ "unwritable", unwritable },
		{ "wait-for-ever", wait_for_ever },
		{ "waits", waits },
	};
	size_t i;

	if (argc < 3)
		return 2;
	group = argv[1];
	if (argc > 3)
		count = strtoull(argv[3], NULL, 10);
	client = (uint64_t)getpid() << 20;
	if (paxosnl_open(&nl) || paxosnl_channel_open(nl, group, &ch)) {
		printf("%s\n", nl ? paxosnl_error(nl) : "no socket");
		return 2;
	}
	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		if (strcmp(argv[2], cases[i].name))
			continue;
		cases[i].run();
		paxosnl_channel_close(ch);
		paxosnl_close(nl);
		return wrong ? 1 : 0;
	}
	return 2;
}
