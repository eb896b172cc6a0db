// SPDX-License-Identifier: GPL-2.0
/*
 * flushing GROUP FILE [BALLAST [SAVE_MS]]: a service with durable positions. Its state is the last
 * of the numbers 1, 2, 3 and so on that were appended in this order, and a digest of their
 * instances. It reaches FILE only when a flush is due. A snapshot has BALLAST further bytes, and
 * takes SAVE_MS. The value "show" prints the state.
 *
 * With $APPEND_MS, it also appends the next numbers, with this pause, and prints each result.
 */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <paxosnl.h>

#define VALUE_BYTES	8000

struct state {
	unsigned long long last;
	unsigned long long digest;
};

static struct {
	uint64_t instance;
	uint64_t hash;
	struct state state;
} now;

static struct paxosnl_log *handle;
static struct state frozen;
static const char *path;
static off_t ballast;
static useconds_t save_us;
static bool appending;

static void check(bool fails, const char *why)
{
	if (!fails)
		return;
	printf("flushing: %s\n", why ? : paxosnl_log_error(handle));
	exit(1);
}

static void flush(void)
{
	char draft[PATH_MAX];
	int fd;

	now.instance = paxosnl_log_instance(handle);
	now.hash = paxosnl_log_hash(handle);
	snprintf(draft, sizeof(draft), "%s.new", path);
	fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC, 0644);
	check(fd < 0 || write(fd, &now, sizeof(now)) != sizeof(now) || fsync(fd) || close(fd) ||
	      rename(draft, path), "cannot write the state");
	fd = open(dirname(draft), O_RDONLY);
	check(fd < 0 || fsync(fd) || close(fd), "cannot sync the directory");
	check(paxosnl_log_durable(handle, now.instance), NULL);
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	uint64_t number;

	(void)data;
	if (entry->length == 4 && !memcmp(entry->value, "show", 4))
		printf("state %llu %llx\n", now.state.last, now.state.digest);
	if (entry->length != VALUE_BYTES)
		return 0;
	memcpy(&number, entry->value, sizeof(number));
	check(number > now.state.last + 1, "a number is missing");
	if (number > now.state.last)
		now.state = (struct state){ number, now.state.digest * 1000003 + entry->instance };
	return 0;
}

static int freeze(int fd, void *data)
{
	(void)fd;
	(void)data;
	frozen = now.state;
	printf("saves %llu\n", (unsigned long long)paxosnl_log_instance(handle));
	return 0;
}

static int save(int fd, void *data)
{
	(void)data;
	usleep(save_us);
	return pwrite(fd, &frozen, sizeof(frozen), ballast) != sizeof(frozen);
}

static int load(int fd, void *data)
{
	(void)data;
	printf("loads %llu\n", (unsigned long long)paxosnl_log_instance(handle));
	return pread(fd, &now.state, sizeof(now.state), ballast) != sizeof(now.state);
}

static void print_result(const struct paxosnl_receipt *receipt, void *number)
{
	appending = false;
	if (!receipt->status)
		printf("appended %llu\n", *(unsigned long long *)number);
}

static void append(uint64_t pause_ms)
{
	static unsigned long long value[VALUE_BYTES / 8], next_at;
	struct timespec t;
	uint64_t ms;

	clock_gettime(CLOCK_MONOTONIC, &t);
	ms = (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
	if (appending || ms < next_at)
		return;
	next_at = ms + pause_ms;
	*value = now.state.last + 1;
	appending = !paxosnl_log_execute_begin(handle, NULL, value, sizeof(value), print_result,
					       value);
}

int main(int argc, char **argv)
{
	const unsigned int pause_ms = (unsigned int)atoi(getenv("APPEND_MS") ? : "0");
	struct paxosnl_service service = {
		.size = sizeof(service), .name = "numbers", .apply = apply, .save = save,
		.load = load, .freeze = freeze,
	};
	int fd;

	setlinebuf(stdout);
	check(argc < 3, "usage: flushing GROUP FILE [BALLAST [SAVE_MS]]");
	path = argv[2];
	ballast = argc > 3 ? atol(argv[3]) : 0;
	save_us = argc > 4 ? 1000 * (useconds_t)atoi(argv[4]) : 0;
	fd = open(path, O_RDONLY);
	check(fd < 0 ? errno != ENOENT : read(fd, &now, sizeof(now)) != sizeof(now),
	      "cannot read the state");
	service.name = getenv("NAME") ? : service.name;
	service.instance = now.instance;
	service.hash = now.hash;
	check(paxosnl_log_open(&handle, argv[1]) || paxosnl_log_serve(handle, &service, NULL) ||
	      paxosnl_log_durable(handle, 0), NULL);
	for (;;) {
		if (pause_ms)
			append(pause_ms);
		check(paxosnl_log_run(handle, pause_ms ? : 1000) && errno != ENOENT, NULL);
		if (paxosnl_log_durable_due(handle))
			flush();
	}
}
