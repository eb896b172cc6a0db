// SPDX-License-Identifier: GPL-2.0
/*
 * reading GROUP CASE: run one case of the test for channels that read. The program prints each
 * expectation that is not met, and then exits with 1.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/userfaultfd.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <paxosnl.h>

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))
#define PATIENCE	60000	/* ms */

#define expect(holds)	expect_at(holds, #holds, __LINE__)

static struct paxosnl *nl;
static struct paxosnl_channel *reader, *writer;
static const char *group;
static unsigned int wrong;
static uint64_t buffer[PAXOS_VALUE_MAX / 4];

static void expect_at(bool holds, const char *what, int line)
{
	if (holds)
		return;
	printf("line %d: expected %s (%s)\n", line, what, paxosnl_channel_error(reader));
	wrong++;
}

static struct paxos_channel_status status(uint32_t flags)
{
	struct paxos_channel_status s = { .call.size = sizeof(s), .flags = flags };

	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_STATUS, &s.call));
	return s;
}

static struct paxos_channel_read make_read(uint64_t from, uint32_t max_entries)
{
	return (struct paxos_channel_read){
		.call.size = sizeof(struct paxos_channel_read), .from = from,
		.entries = (uintptr_t)buffer, .length = sizeof(buffer), .max_entries = max_entries,
	};
}

static uint64_t barrier(uint64_t number)
{
	struct paxos_channel_barrier b = { .call.size = sizeof(b), .number = number };

	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_BARRIER, &b.call));
	return b.number;
}

static short polled(int timeout)
{
	struct pollfd fd = { .fd = paxosnl_channel_fd(reader), .events = POLLIN };

	return poll(&fd, 1, timeout) > 0 ? fd.revents : 0;
}

/* Get a value of this length decided, and return its instance. */
static uint64_t decide(uint32_t length)
{
	static uint8_t bytes[PAXOS_VALUE_MAX];
	static uint64_t sequence;
	struct paxos_channel_value value = { .addr = (uintptr_t)bytes, .length = length };
	struct paxos_channel_run run = { .instance = 0 };
	struct paxos_channel_enter e = {
		.client = (uint64_t)getpid() << 20, .sequence = ++sequence,
		.kind = PAXOS_KIND_VALUE,
		.values = (uintptr_t)&value, .n_values = 1, .runs = (uintptr_t)&run, .max_runs = 1,
		.min_done = 1, .timeout = PATIENCE * 1000000ULL,
	};
	struct paxosnl_entry got;
	uint32_t i;

	for (i = 0; i < length; i++)
		bytes[i] = (uint8_t)random();
	expect(!paxosnl_channel_enter(writer, &e) && run.instance);
	expect(!paxosnl_entry_get(nl, group, run.instance, &got) && got.length == length &&
	       !memcmp(got.value, bytes, length));
	return run.instance;
}

/* Compare the entries of a read with those from netlink, and return the next instance. */
static uint64_t compare(const struct paxos_channel_read *r, bool skims)
{
	uint64_t instance = r->from;
	uint32_t at = 0;

	for (; instance < r->from + r->n_entries; instance++) {
		const struct paxos_channel_entry *e = (void *)((char *)buffer + at);
		const uint32_t bytes = skims && e->kind == PAXOS_KIND_VALUE ? 0 : e->length;
		struct paxosnl_entry want;

		expect(!paxosnl_entry_get(nl, group, instance, &want));
		expect(e->size == sizeof(*e) && e->instance == instance &&
		       e->previous == instance - 1 &&
		       e->client == want.client && e->sequence == want.sequence &&
		       e->digest == want.digest && e->hash == want.hash && e->kind == want.kind &&
		       e->length == want.length && !memcmp(e + 1, want.value, bytes));
		at += sizeof(*e) + (bytes + 7) / 8 * 8;
	}
	expect(at == r->used && at <= r->length);
	return instance;
}

/* Needs a leader. */
static void entries(void)
{
	static const uint32_t lengths[] = {
		1, 7, 8, 255, 256, 257, 1024, 1025, 4096, 4097, 32768, 32767, 0
	};
	const uint64_t first = decide(0);
	struct paxos_channel_status s;
	struct paxos_channel_read r;
	struct paxosnl_group g;
	uint64_t from, last = 0;
	size_t i;

	for (i = 0; i < 50 + ARRAY_SIZE(lengths); i++)
		last = decide(i < 50 ? 60 : lengths[i - 50]);
	for (from = first; from <= last && !wrong; from = compare(&r, false)) {
		r = make_read(from, UINT32_MAX);
		expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_READ, &r.call));
		expect(r.n_entries > (from == first ? 50 : 0) && r.prefix == last);
	}
	r = make_read(first, UINT32_MAX);
	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_SKIM, &r.call));
	expect(compare(&r, true) == last + 1);
	r = make_read(first, 25);
	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_READ, &r.call) && r.n_entries == 25);
	r = make_read(last + 1, 1);
	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_READ, &r.call) && !r.n_entries);
	s = status(0);
	expect(!paxosnl_group_get(nl, group, &g));
	expect(s.state == PAXOS_CHANNEL_JOINED && s.node == g.node && s.prefix == last &&
	       s.trim == g.trim && s.trim_policy == g.trim_policy && s.closed == g.closed &&
	       s.log_size == g.log_size && s.log_used > 65536 && !s.recoveries);
}

#define REFUSED(channel, error, text, change) do {					\
	struct paxos_channel_read r = make_read(instance, 1);				\
											\
	change;										\
	expect(paxosnl_channel_call(channel, PAXOS_CHANNEL_READ, &r.call) == -(error) &&	\
	       strstr(paxosnl_channel_error(channel), text));				\
} while (0)

/* Needs a leader. */
static void refusals(void)
{
	struct paxos_channel_status s[2] = { { .call.size = sizeof(s) } };
	struct paxos_channel_enter enter = { .n_values = 0 };
	const uint64_t instance = decide(100);
	struct paxos_channel_read skim = make_read(instance, 1);
	struct paxosnl_channel *none;

	REFUSED(writer, EPERM, "right to read", r.from = 1);
	expect(paxosnl_channel_call(writer, PAXOS_CHANNEL_SKIM, &skim.call) == -EPERM);
	REFUSED(reader, EINVAL, "size", r.call.size--);
	REFUSED(reader, EINVAL, "at least 1", r.from = 0);
	REFUSED(reader, EINVAL, "at least 1", r.max_entries = 0);
	REFUSED(reader, EMSGSIZE, "fit", r.length = sizeof(struct paxos_channel_entry) + 100);
	REFUSED(reader, EFAULT, "bad address", r.entries = 0);
	expect(paxosnl_channel_enter(reader, &enter) == -EPERM);
	expect(paxosnl_channel_open_rights(nl, group, 4, &none) == -ERANGE);
	/* A program of a later release may pass a longer structure. */
	expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_STATUS, &s[0].call));
	s[1].keep = 1;
	expect(paxosnl_channel_call(reader, PAXOS_CHANNEL_STATUS, &s[0].call) == -E2BIG);
	s[0] = (struct paxos_channel_status){ .call.size = sizeof(s[0]), .flags = 8 };
	expect(paxosnl_channel_call(reader, PAXOS_CHANNEL_STATUS, &s[0].call) == -EINVAL);
	s[0].flags = PAXOS_CHANNEL_WATCH | PAXOS_CHANNEL_WATCH_USE;
	expect(paxosnl_channel_call(reader, PAXOS_CHANNEL_STATUS, &s[0].call) == -EINVAL);
}

/* Needs a leader. It ends with a channel that still watches. */
static void news(void)
{
	decide(1);
	expect(!polled(0));
	status(PAXOS_CHANNEL_WATCH);
	expect(!polled(0));
	decide(1);
	expect(polled(PATIENCE) == POLLIN);
	expect(status(0).state & PAXOS_CHANNEL_NEWS);
	expect(status(PAXOS_CHANNEL_CLEAR).state & PAXOS_CHANNEL_NEWS);
	decide(1);
	expect(!polled(0));
	expect(!(status(PAXOS_CHANNEL_WATCH).state & PAXOS_CHANNEL_NEWS));
}

/* Needs a group of one, whose log nothing trims. */
static void use(void)
{
	const uint64_t eighth = status(PAXOS_CHANNEL_WATCH).log_size / 8;
	uint64_t mark, last = decide(1);
	int i;

	for (i = 0; i < 4; i++) {
		mark = status(PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH_USE).log_used + eighth - 1;
		while (status(0).log_used <= mark - mark % eighth && !wrong) {
			expect(!polled(0));
			last = decide(4096);
		}
		expect(polled(0) == POLLIN);
		expect(i != 2 || !paxosnl_group_trim(nl, group, last, true));
	}
}

/* Needs a leader. */
static void barriers(void)
{
	const uint64_t instance = decide(1);
	struct paxos_channel_status s = status(0);

	expect(!s.barrier && barrier(0) == 1 && barrier(0) == 2);
	while (s.barrier < 2 && !wrong) {
		expect(polled(PATIENCE) == POLLIN);
		s = status(PAXOS_CHANNEL_CLEAR);
	}
	expect(s.barrier_instance >= instance && s.prefix >= s.barrier_instance);
}

static char reason[200];

/* Returns the descriptor of a further channel, or a negative errno with a text in @reason. */
static int open_from(int fd, uint32_t rights)
{
	struct paxos_channel_open o = {
		.call = { sizeof(o), sizeof(reason), (uintptr_t)reason }, .rights = rights,
	};

	return ioctl(fd, PAXOS_CHANNEL_OPEN, &o) ? -errno : o.fd;
}

static void further(void)
{
	const int first = paxosnl_channel_fd(reader);
	struct paxos_channel_info info = { .call.size = sizeof(info) };
	struct paxosnl_group g;
	int last = first, fd, count = 1;

	expect(open_from(first, PAXOS_CHANNEL_MAY_SUBMIT) == -EPERM && strstr(reason, "reading"));
	expect(open_from(paxosnl_channel_fd(writer), PAXOS_CHANNEL_MAY_READ) == -EPERM);
	expect(open_from(first, 0) == -EINVAL && open_from(first, 10) == -EINVAL);
	/* Each channel comes from the one before, so the limit must hold across generations. */
	for (; count < 100 && (fd = open_from(last, PAXOS_CHANNEL_MAY_READ)) >= 0; count++)
		last = fd;
	expect(count == PAXOS_CHANNEL_FAMILY_MAX && fd == -EMFILE && strstr(reason, "too many"));
	expect(open_from(paxosnl_channel_fd(writer), PAXOS_CHANNEL_MAY_SUBMIT) >= 0);
	expect(fcntl(last, F_GETFD) == FD_CLOEXEC && !close(first));
	fd = open_from(last, PAXOS_CHANNEL_MAY_READ);
	expect(!ioctl(fd, PAXOS_CHANNEL_INFO, &info) && !paxosnl_group_get(nl, group, &g));
	expect(info.rights == PAXOS_CHANNEL_MAY_READ && info.group_id == g.id &&
	       !strcmp(info.group_name, group));
}

/* Returns NULL on success. */
static void *read_into(void *page)
{
	struct paxos_channel_read r = make_read(status(0).prefix, 1);

	r.entries = (uintptr_t)page;
	return ioctl(paxosnl_channel_fd(reader), PAXOS_CHANNEL_READ, &r) ? page : NULL;
}

/* Needs a leader. A thread reads into a page whose fault stays unanswered. */
static void stalled(void)
{
	struct pollfd faults = { .fd = syscall(SYS_userfaultfd, O_NONBLOCK), .events = POLLIN };
	void *page = mmap(NULL, 4096, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	struct uffdio_register range = {
		.range = { (uintptr_t)page, 4096 }, .mode = UFFDIO_REGISTER_MODE_MISSING,
	};
	const uint64_t instance = decide(100);
	pthread_t thread;
	void *failed;

	expect(faults.fd >= 0);
	expect(!ioctl(faults.fd, UFFDIO_API, &(struct uffdio_api){ .api = UFFD_API }) &&
	       !ioctl(faults.fd, UFFDIO_REGISTER, &range));
	expect(!pthread_create(&thread, NULL, read_into, page) && poll(&faults, 1, PATIENCE) > 0);
	REFUSED(reader, EBUSY, "another thread", r.from = 1);
	expect(status(0).prefix >= instance);
	expect(!close(faults.fd) && !pthread_join(thread, &failed) && !failed);
	expect(!read_into(buffer));
}

/* Begin barriers until the kernel refuses one, and return their number. */
static int fill_barriers(struct paxosnl_channel *ch)
{
	struct paxos_channel_barrier b;
	int count = -1, rc;

	do {
		b = (struct paxos_channel_barrier){ .call.size = sizeof(b) };
		rc = paxosnl_channel_call(ch, PAXOS_CHANNEL_BARRIER, &b.call);
		count++;
	} while (!rc);
	expect(rc == -EAGAIN && strstr(paxosnl_channel_error(ch), "on this channel"));
	return count;
}

/* Needs a group without a leader. */
static void share(void)
{
	struct paxosnl_channel *other;

	expect(fill_barriers(reader) == PAXOS_CHANNEL_BARRIERS_MAX);
	expect(!paxosnl_channel_open_rights(nl, group, PAXOS_CHANNEL_MAY_READ, &other));
	expect(fill_barriers(other) == PAXOS_CHANNEL_BARRIERS_MAX);
	barrier(2);
	expect(fill_barriers(reader) == 1);
}

/* Needs an idle group whose node then loses its leader. */
static void leaderless(void)
{
	struct paxos_channel_roster r = { .call.size = sizeof(r) };
	bool said = false;

	expect(paxosnl_channel_call(writer, PAXOS_CHANNEL_ROSTER, &r.call) == -EPERM);
	do {
		status(PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH);
		expect(!paxosnl_channel_call(reader, PAXOS_CHANNEL_ROSTER, &r.call));
		if (!said && r.leader)
			said = puts("waits") >= 0 && !fflush(stdout);
	} while (r.leader && polled(PATIENCE / 4) == POLLIN);
	expect(said && !r.leader);
}

/* Needs a group without a leader, which is then deleted. */
static void gone(void)
{
	uint64_t instance = 1;

	expect(barrier(0) == 1 && !status(PAXOS_CHANNEL_WATCH).barrier);
	puts("waits");
	fflush(stdout);
	while (polled(PATIENCE) == POLLIN)
		usleep(10000);
	expect(polled(0) & POLLHUP);
	REFUSED(reader, ENODEV, "deleted", r.from = 1);
	expect(open_from(paxosnl_channel_fd(reader), PAXOS_CHANNEL_MAY_READ) == -ENODEV);
}

static struct paxos_channel_run turn_run;

/* A turn that submits @n values, at most one, waits for a result, and reads the new entries. */
static struct paxos_channel_turn make_turn(uint32_t n)
{
	static struct paxos_channel_value value = { .length = 4 };
	static uint64_t sequence;

	value.addr = (uintptr_t)"turn";
	return (struct paxos_channel_turn){
		.call = { sizeof(struct paxos_channel_turn), sizeof(reason), (uintptr_t)reason },
		.parts = PAXOS_TURN_ENTER | PAXOS_TURN_STATUS | PAXOS_TURN_READ,
		.writer = paxosnl_channel_fd(writer), .timeout = UINT64_MAX,
		.enter = {
			.client = getpid(), .sequence = ++sequence, .kind = PAXOS_KIND_VALUE,
			.values = (uintptr_t)&value, .n_values = n,
			.runs = (uintptr_t)&turn_run, .max_runs = 1,
		},
		.status.flags = PAXOS_CHANNEL_CLEAR, .read = make_read(status(0).prefix + 1, 10),
	};
}

static int turn_on(int fd, struct paxos_channel_turn *t)
{
	*reason = '\0';
	return ioctl(fd, PAXOS_CHANNEL_TURN, t) ? errno : 0;
}

/* Needs a leader. */
static void turn(void)
{
	const struct paxos_channel_entry *entry = (void *)buffer;
	const int fd = paxosnl_channel_fd(reader);
	const uint64_t next = decide(1) + 1;
	struct paxos_channel_turn t = make_turn(1);
	uint64_t hash;

	expect(!turn_on(fd, &t) && !t.failed && !t.error && !t.barrier);
	expect(t.enter.taken == 1 && t.enter.n_runs == 1 && turn_run.instance == next);
	expect(t.status.prefix == next && t.roster.leader == 1 && t.roster.node == t.status.node);
	expect(compare(&t.read, false) == next + 1);
	hash = entry->hash;

	t.parts = PAXOS_TURN_BARRIER | PAXOS_TURN_STATUS | PAXOS_TURN_READ;
	expect(!turn_on(open_from(fd, PAXOS_CHANNEL_MAY_READ | PAXOS_CHANNEL_MASKED), &t));
	expect(t.barrier == 1 && t.status.barrier == 1 && t.status.barrier_instance == next);
	expect(!t.enter.taken && t.read.n_entries == 1 && entry->hash != hash);
}

#define TURN_REFUSED(fd, code, text, change) do {				\
	struct paxos_channel_turn t = make_turn(1);				\
										\
	change;									\
	expect(turn_on(fd, &t) == (code) && strstr(reason, text));		\
} while (0)

static void part_fails(struct paxos_channel_turn *t, uint32_t parts, uint32_t error, char *text)
{
	expect(!turn_on(paxosnl_channel_fd(reader), t));
	expect(t->failed == parts && t->error == error && strstr(reason, text));
}

/* The argument lies on two pages, of which this one is not writable. */
static void turn_unwritable(size_t page)
{
	const size_t size = getpagesize();
	char *pages = mmap(NULL, 2 * size, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	struct paxos_channel_turn *t = (void *)(pages + size - 200);

	*t = make_turn(1);
	expect(!mprotect(pages + page * size, size, PROT_READ));
	expect(turn_on(paxosnl_channel_fd(reader), t) == EFAULT);
}

/* Needs a leader. */
static void turn_refusals(void)
{
	const int fd = paxosnl_channel_fd(reader);
	const uint64_t before = decide(1);
	struct paxos_channel_turn t;

	TURN_REFUSED(paxosnl_channel_fd(writer), EPERM, "right to read", t.timeout = 0);
	TURN_REFUSED(fd, EINVAL, "size", t.call.size--);
	TURN_REFUSED(fd, EINVAL, "parts", t.parts |= 16);
	TURN_REFUSED(fd, EINVAL, "parts", t.parts &= ~PAXOS_TURN_STATUS);
	TURN_REFUSED(fd, EINVAL, "min_done", t.enter.min_done = 1);
	TURN_REFUSED(fd, EINVAL, "flags", t.status.flags = 8);
	TURN_REFUSED(fd, EBADF, "writer", t.writer = -1);
	TURN_REFUSED(fd, EBADF, "writer", t.writer = STDOUT_FILENO);
	expect(turn_on(fd, NULL) == EFAULT);
	turn_unwritable(0);
	turn_unwritable(1);
	t = make_turn(1);
	t.writer = fd;
	part_fails(&t, PAXOS_TURN_ENTER, EPERM, "reading only");
	t = make_turn(1);
	t.enter.kind = PAXOS_KIND_MEMBERSHIP;
	part_fails(&t, PAXOS_TURN_ENTER, EINVAL, "kind");
	expect(decide(1) == before + 1);

	/* The result outlasts a bad address, and arrives although a later part fails. */
	t = make_turn(1);
	t.enter.runs = 0;
	part_fails(&t, PAXOS_TURN_ENTER, EFAULT, "runs");
	expect(t.enter.taken == 1 && !t.enter.n_runs && t.read.n_entries == 1);
	t = make_turn(0);
	t.read.from = before;
	t.read.entries = 0;
	part_fails(&t, PAXOS_TURN_READ, EFAULT, "entries");
	expect(t.enter.n_runs == 1 && turn_run.instance == before + 2);
}

static void ignore(int number)
{
	(void)number;
}

/* Needs a group without a leader. */
static void turn_waits(void)
{
	const int fd = paxosnl_channel_fd(reader);
	struct paxos_channel_turn t = make_turn(0);

	t.timeout = 1000000;
	expect(!turn_on(fd, &t) && !t.failed && !t.read.n_entries);
	signal(SIGALRM, ignore);
	ualarm(100000, 100000);
	t = make_turn(0);
	expect(turn_on(fd, &t) == EINTR && !t.timeout);
	t = make_turn(1);
	expect(!turn_on(fd, &t) && !t.failed && t.enter.taken == 1 && !t.enter.n_runs);
	t.parts = PAXOS_TURN_BARRIER;
	expect(!turn_on(fd, &t) && t.barrier == 1);
	ualarm(0, 0);
	fill_barriers(reader);
	part_fails(&t, PAXOS_TURN_BARRIER, EAGAIN, "too many");
	expect(!t.barrier);
}

/* Needs a group without a leader, which is then deleted. */
static void turn_gone(void)
{
	struct paxos_channel_turn t = make_turn(0);

	t.parts = PAXOS_TURN_STATUS;
	puts("waits");
	fflush(stdout);
	part_fails(&t, PAXOS_TURN_STATUS, ENODEV, "deleted");
	t.parts |= PAXOS_TURN_BARRIER | PAXOS_TURN_READ;
	part_fails(&t, t.parts, ENODEV, "deleted");
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} cases[] = {
		{ "barriers", barriers },
		{ "entries", entries },
		{ "further", further },
		{ "gone", gone },
		{ "leaderless", leaderless },
		{ "news", news },
		{ "refusals", refusals },
		{ "share", share },
		{ "stalled", stalled },
		{ "turn", turn },
		{ "turn-gone", turn_gone },
		{ "turn-refusals", turn_refusals },
		{ "turn-waits", turn_waits },
		{ "use", use },
	};
	size_t i;

	if (argc != 3 || paxosnl_open(&nl))
		return 2;
	group = argv[1];
	if (paxosnl_channel_open(nl, group, &writer) ||
	    paxosnl_channel_open_rights(nl, group, PAXOS_CHANNEL_MAY_READ, &reader)) {
		puts(paxosnl_error(nl));
		return 2;
	}
	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		if (strcmp(argv[2], cases[i].name))
			continue;
		cases[i].run();
		return !!wrong;
	}
	return 2;
}
