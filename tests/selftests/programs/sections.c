// SPDX-License-Identifier: GPL-2.0
/*
 * sections: time the sections in which the module keeps softirqs off, on a machine with one CPU.
 * The program prints "ready". After SIGTERM it prints the longest section of each cause in
 * microseconds, as in "request 36 1500", "message 5 20" or "tick 0 300".
 *
 * Stock kernels have no tracer for this, so kprobes mark where a section begins and ends. Each
 * probe that is hit inside a section adds about a microsecond to it. On PREEMPT_RT, the time for
 * which a section is preempted does not count.
 */
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <linux/perf_event.h>

#define TRACING		"/sys/kernel/tracing/"
#define WAKE_SIZE	(1024 * 1024)
#define RING_SIZE	(64 * WAKE_SIZE)
#define TASKS		32768
#define NUMBERS		256
/* A kprobe's first argument follows the common fields and the probe's address. */
#define ARGUMENT_OFFSET	16

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof(*(array)))

enum cause { WORKER, REQUEST, CHANNEL, SOCKET_CLOSE, CHANNEL_CLOSE, NAMESPACE, MESSAGE, TICK };

static const char *const cause_names[] = {
	"worker", "request", "channel-call", "socket-close", "channel-close", "namespace-exit",
	"message", "tick",
};

enum role {
	CAUSE,		/* the task's next sections have this cause */
	SOFTIRQ,	/* begins a section that has a cause of its own */
	TYPE,		/* gives the type of the message */
	BEGIN,
	END,
	CANCEL,		/* softirqs run, so they were not off yet at the last BEGIN */
};

enum kernel { ANY, PLAIN, REALTIME };

struct probe {
	enum role role;
	/* The arguments of kprobe_events. A probe with "caller" only counts calls by the module. */
	const char *place;
	const char *tracepoint;	/* in place of a kprobe */
	bool returns;
	enum cause cause;
	enum kernel kernel;
	unsigned int id;
};

static struct probe probes[] = {
	{ CAUSE, "genl_rcv_msg command=+16($arg2):u8", .cause = REQUEST },
	{ CAUSE, "paxos:channel_ioctl", .cause = CHANNEL },
	{ CAUSE, "paxos:channel_release", .cause = CHANNEL_CLOSE },
	{ CAUSE, "paxos:paxos_owner_gone", .cause = SOCKET_CLOSE },
	{ CAUSE, "paxos:paxos_group_end", .cause = NAMESPACE },
	{ CAUSE, "paxos:paxos_group_end", .returns = true, .cause = WORKER },
	{ SOFTIRQ, "paxos:paxos_receive", .cause = MESSAGE },
	{ END, "paxos:paxos_receive", .returns = true },
	{ SOFTIRQ, "paxos:timer_tick", .cause = TICK },
	{ END, "paxos:timer_tick", .returns = true },
	{ TYPE, .tracepoint = "paxos/paxos_receive" },
	{ CANCEL, .tracepoint = "irq/softirq_entry" },

	{ BEGIN, "__local_bh_disable_ip caller=$arg1", .kernel = REALTIME },
	{ END, "__local_bh_enable_ip caller=$arg1", .kernel = REALTIME },

	{ BEGIN, "_raw_spin_lock_bh caller=$stack0", .kernel = PLAIN },
	{ END, "_raw_spin_unlock_bh caller=$stack0", .kernel = PLAIN },
	/* Here local_bh_disable() is inline, so time the functions that are called under it. */
	{ BEGIN, "paxos:__paxos_group_step", .kernel = PLAIN },
	{ END, "paxos:__paxos_group_step", .returns = true, .kernel = PLAIN },
	{ BEGIN, "paxos:paxos_submission_drop_all", .kernel = PLAIN },
	{ END, "paxos:paxos_submission_drop_all", .returns = true, .kernel = PLAIN },
	{ BEGIN, "paxos:paxos_complete", .kernel = PLAIN },
	{ END, "paxos:paxos_complete", .returns = true, .kernel = PLAIN },
	{ BEGIN, "paxos:paxos_notify_barriers", .kernel = PLAIN },
	{ END, "paxos:paxos_notify_barriers", .returns = true, .kernel = PLAIN },
};

/* A cause, with the command of a request or the type of a message. */
struct label {
	enum cause cause;
	uint8_t number;
};

struct task {
	struct label next;	/* of its sections in process context */
	struct label open;	/* of the section that it is in */
	unsigned int depth;
	uint64_t began;
	uint64_t preempted;
};

/* Each record begins so. Only a sample has the fields from "size" on. */
struct record {
	struct perf_event_header header;
	uint32_t pid;
	uint32_t tid;
	uint64_t time;
	uint32_t size;
	uint8_t raw[];
};

static struct task tasks[TASKS];
static uint64_t longest[ARRAY_SIZE(cause_names)][NUMBERS];	/* in ns; 0 = not seen */
static unsigned int type_offset;
static volatile sig_atomic_t stopped;

/* Read the number that follows the first @key in a file. */
static unsigned long long read_number(const char *path, const char *key)
{
	static char text[16384];
	const int fd = open(path, O_RDONLY);
	const ssize_t n = read(fd, text, sizeof(text) - 1);
	const char *at;

	if (n < 0)
		err(1, "%s", path);
	close(fd);
	text[n] = 0;
	at = strstr(text, key);
	if (!at)
		errx(1, "%s lacks \"%s\"", path, key);
	return strtoull(at + strlen(key), NULL, 0);
}

/* Returns the id of the probe's event, which an earlier run may have defined. */
static unsigned int define_probe(const struct probe *probe)
{
	const int index = probe - probes;
	char path[128];
	int fd;

	if (probe->tracepoint) {
		snprintf(path, sizeof(path), TRACING "events/%s/id", probe->tracepoint);
		return read_number(path, "");
	}
	snprintf(path, sizeof(path), TRACING "events/sections/probe%d/id", index);
	if (access(path, F_OK)) {
		fd = open(TRACING "kprobe_events", O_WRONLY | O_APPEND);
		if (fd < 0 || dprintf(fd, "%s:sections/probe%d %s\n", probe->returns ? "r64" : "p",
				      index, probe->place) < 0)
			err(1, "cannot probe %s", probe->place);
		close(fd);
	}
	return read_number(path, "");
}

static void filter_callers(int fd)
{
	const unsigned long long text = read_number("/sys/module/paxos/sections/.text", "");
	const unsigned long long size = read_number("/sys/module/paxos/coresize", "");
	char filter[128];

	snprintf(filter, sizeof(filter), "caller >= %#llx && caller < %#llx", text, text + size);
	if (ioctl(fd, PERF_EVENT_IOC_SET_FILTER, filter))
		err(1, "%s", filter);
}

static int open_event(struct perf_event_attr *attr)
{
	int fd;

	attr->size = sizeof(*attr);
	attr->sample_period = 1;
	attr->sample_type = PERF_SAMPLE_TID | PERF_SAMPLE_TIME | PERF_SAMPLE_RAW;
	attr->sample_id_all = 1;
	attr->watermark = 1;
	attr->wakeup_watermark = WAKE_SIZE;
	fd = syscall(SYS_perf_event_open, attr, -1, 0, -1, 0);
	if (fd < 0)
		err(1, "perf_event_open");
	return fd;
}

static void open_probe(struct probe *probe, int ring)
{
	struct perf_event_attr attr = { .type = PERF_TYPE_TRACEPOINT };
	int fd;

	probe->id = define_probe(probe);
	attr.config = probe->id;
	fd = open_event(&attr);
	if (probe->place && strstr(probe->place, "caller="))
		filter_callers(fd);
	if (ioctl(fd, PERF_EVENT_IOC_SET_OUTPUT, ring))
		err(1, "cannot share the ring");
}

static void note_section(struct label label, uint64_t ns)
{
	if (ns > longest[label.cause][label.number])
		longest[label.cause][label.number] = ns;
}

static void begin_section(struct task *task, struct label label, uint64_t time)
{
	task->open = label;
	task->depth = 1;
	task->began = time;
}

static void take_sample(struct task *task, const struct record *record)
{
	const struct probe *probe = probes;
	uint16_t id;

	memcpy(&id, record->raw, sizeof(id));
	while (probe->id != id)
		probe++;
	switch (probe->role) {
	case CAUSE:
		task->next.cause = probe->cause;
		task->next.number = probe->cause == REQUEST ? record->raw[ARGUMENT_OFFSET] : 0;
		note_section(task->next, 1);
		break;
	case SOFTIRQ:
		begin_section(task, (struct label){ .cause = probe->cause }, record->time);
		break;
	case TYPE:
		if (task->depth)
			task->open.number = record->raw[type_offset];
		break;
	case BEGIN:
		if (task->depth)
			task->depth++;
		else
			begin_section(task, task->next, record->time);
		break;
	case END:
		if (task->depth && !--task->depth)
			note_section(task->open, record->time - task->began);
		break;
	case CANCEL:
		task->depth = 0;
		break;
	}
}

/* In a record of a switch, the other task's ids come before the usual fields. */
static void take_switch(const struct perf_event_header *header)
{
	const struct record *record = (const void *)((const char *)header + 2 * sizeof(uint32_t));
	struct task *task = &tasks[record->tid % TASKS];

	if (header->misc & PERF_RECORD_MISC_SWITCH_OUT)
		task->preempted = record->time;
	else if (task->depth)
		task->began += record->time - task->preempted;
}

static void take_record(const struct record *record)
{
	if (record->header.type == PERF_RECORD_SAMPLE)
		take_sample(&tasks[record->tid % TASKS], record);
	else if (record->header.type == PERF_RECORD_SWITCH_CPU_WIDE)
		take_switch(&record->header);
	else
		errx(1, "samples were lost: record of type %u", record->header.type);
}

static void read_ring(struct perf_event_mmap_page *page)
{
	const uint64_t head = __atomic_load_n(&page->data_head, __ATOMIC_ACQUIRE);
	const char *data = (const char *)page + page->data_offset;
	uint64_t tail = page->data_tail, whole[32];

	while (tail < head) {
		const size_t at = tail % RING_SIZE, left = RING_SIZE - at;
		const struct record *record = (const void *)(data + at);
		const size_t size = record->header.size;

		if (size > left) {
			memcpy(whole, record, left);
			memcpy((char *)whole + left, data, size - left);
			record = (const void *)whole;
		}
		take_record(record);
		tail += size;
	}
	__atomic_store_n(&page->data_tail, tail, __ATOMIC_RELEASE);
}

static void print_longest(void)
{
	unsigned int cause, number;

	for (cause = 0; cause < ARRAY_SIZE(cause_names); cause++)
		for (number = 0; number < NUMBERS; number++)
			if (longest[cause][number])
				printf("%s %u %llu\n", cause_names[cause], number,
				       (unsigned long long)longest[cause][number] / 1000);
}

static enum kernel running_kernel(void)
{
	struct utsname name;

	uname(&name);
	return strstr(name.version, "PREEMPT_RT") ? REALTIME : PLAIN;
}

static void stop(int signal)
{
	stopped = signal;
}

int main(void)
{
	struct perf_event_attr switches = {
		.type = PERF_TYPE_SOFTWARE,
		.config = PERF_COUNT_SW_DUMMY,
		.context_switch = 1,
	};
	struct pollfd ring = { .fd = open_event(&switches), .events = POLLIN };
	struct perf_event_mmap_page *page;
	unsigned int i;

	page = mmap(NULL, getpagesize() + RING_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, ring.fd,
		    0);
	if (page == MAP_FAILED)
		err(1, "cannot map the ring");
	type_offset = read_number(TRACING "events/paxos/paxos_receive/format", "u8 type;\toffset:");
	for (i = 0; i < ARRAY_SIZE(probes); i++)
		if (probes[i].kernel == ANY || probes[i].kernel == running_kernel())
			open_probe(&probes[i], ring.fd);
	/* The sections so far may lack their ends. */
	page->data_tail = __atomic_load_n(&page->data_head, __ATOMIC_ACQUIRE);
	signal(SIGTERM, stop);
	puts("ready");
	fflush(stdout);
	while (!stopped) {
		poll(&ring, 1, 1000);
		read_ring(page);
	}
	print_longest();
	return 0;
}
