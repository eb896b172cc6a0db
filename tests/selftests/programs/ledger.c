// SPDX-License-Identifier: GPL-2.0
/*
 * ledger GROUP [FILE]: the application of the test "mishaps". Its state is the set of the numbers
 * with which the values begin. The value "show" prints its instance and that set, as a bit mask in
 * hexadecimal. The value "save" saves a snapshot. Each save prints the last applied instance.
 *
 * With FILE, it keeps its state there, and reports durable positions.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

static uint64_t numbers[512], applied;
static bool must_save;

static int apply(const struct paxosnl_entry *entry, void *data)
{
	size_t i = sizeof(numbers) / sizeof(*numbers);
	char text[16] = "";
	unsigned long n;

	(void)data;
	memcpy(text, entry->value, entry->length < sizeof(text) ? entry->length : sizeof(text) - 1);
	n = strtoul(text, NULL, 10);
	if (n / 64 >= i)
		return -1;
	numbers[n / 64] |= 1ull << n % 64;
	applied = entry->instance;
	must_save |= !strcmp(text, "save");
	if (strcmp(text, "show"))
		return 0;
	while (!numbers[i - 1])
		i--;
	printf("has %" PRIu64 " ", applied);
	while (i--)
		printf("%016" PRIx64, numbers[i]);
	putchar('\n');
	return 0;
}

static int save(FILE *file, void *data)
{
	(void)data;
	printf("saves %" PRIu64 "\n", applied);
	return !fwrite(numbers, sizeof(numbers), 1, file);
}

static int load(FILE *file, void *data)
{
	(void)data;
	return !fread(numbers, sizeof(numbers), 1, file);
}

static int save_file(int fd, void *data)
{
	(void)data;
	printf("saves %" PRIu64 "\n", applied);
	return pwrite(fd, numbers, sizeof(numbers), 0) != sizeof(numbers);
}

static int load_file(int fd, void *data)
{
	(void)data;
	return pread(fd, numbers, sizeof(numbers), 0) != sizeof(numbers);
}

/* The file has the numbers, and then the instance, its hash and its lineage. */
static bool flush(struct paxosnl_log *log, const char *path)
{
	const uint64_t at[] = {
		paxosnl_log_instance(log), paxosnl_log_hash(log), paxosnl_log_lineage(log),
	};
	char draft[PATH_MAX];
	int fd;

	snprintf(draft, sizeof(draft), "%s.new", path);
	fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC, 0644);
	if (write(fd, numbers, sizeof(numbers)) != sizeof(numbers) ||
	    write(fd, at, sizeof(at)) != sizeof(at) || fsync(fd) || close(fd) ||
	    rename(draft, path))
		return false;
	fd = open(dirname(draft), O_RDONLY);
	return !fsync(fd) && !close(fd) && !paxosnl_log_durable(log, *at);
}

static void serve(struct paxosnl_log *log, const char *path)
{
	struct paxosnl_service service = {
		.size = sizeof(service), .apply = apply, .save = save_file, .load = load_file,
	};
	const int fd = open(path, O_RDONLY);
	uint64_t at[3] = { 0 };

	if (fd >= 0 && (read(fd, numbers, sizeof(numbers)) != sizeof(numbers) ||
			read(fd, at, sizeof(at)) != sizeof(at)))
		return;
	service.instance = at[0];
	service.hash = at[1];
	if (paxosnl_log_serve(log, &service, NULL) || paxosnl_log_set_lineage(log, at[2]) ||
	    paxosnl_log_durable(log, 0))
		return;
	while (!paxosnl_log_run(log, 1000) && (!paxosnl_log_durable_due(log) || flush(log, path)))
		;
}

static void follow(struct paxosnl_log *log)
{
	const struct paxosnl_application app = { .apply = apply, .save = save, .load = load };

	if (!paxosnl_log_follow(log, &app, NULL))
		while (!paxosnl_log_run(log, 1000) && !(must_save && paxosnl_log_save(log)))
			must_save = false;
}

int main(int argc, char **argv)
{
	struct paxosnl_log *log;

	if (argc != 2 && argc != 3)
		return 1;
	setlinebuf(stdout);
	if (!paxosnl_log_open(&log, argv[1])) {
		if (argc == 3)
			serve(log, argv[2]);
		else
			follow(log);
	}
	fprintf(stderr, "ledger: %s\n", paxosnl_log_error(log));
	return 1;
}
