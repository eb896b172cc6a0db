// SPDX-License-Identifier: GPL-2.0
/*
 * counter GROUP: add 1 to a replicated counter, and print its latest value.
 *
 * Build: cc counter.c -o counter $(pkg-config --cflags --libs libpaxosnl)
 */
#include <paxosnl.h>

static int apply(const struct paxosnl_entry *entry, void *count)
{
	*(long *)count += entry->length == 1 && *(const char *)entry->value == '+';
	return 0;
}

static int save(FILE *file, void *count)
{
	return fprintf(file, "%ld\n", *(long *)count) < 0;
}

static int load(FILE *file, void *count)
{
	return fscanf(file, "%ld", (long *)count) != 1;
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = {
		.apply = apply, .save = save, .load = load, .topic = "counter",
	};
	enum paxosnl_status status;
	struct paxosnl_log *log;
	long count = 0;

	status = paxosnl_log_open(&log, argc > 1 ? argv[1] : "demo");
	if (!status)
		status = paxosnl_log_follow(log, &app, &count);
	if (!status)
		status = paxosnl_log_append(log, app.topic, "+", 1, NULL);
	if (!status)
		status = paxosnl_log_sync(log);
	if (status)
		fprintf(stderr, "counter: %s\n", paxosnl_log_error(log));
	else
		printf("%ld\n", count);
	/* The log is not trimmed beyond a value that no snapshot has. */
	if (!status)
		paxosnl_log_save(log);
	paxosnl_log_close(log);
	return status;
}
