// SPDX-License-Identifier: GPL-2.0
/* first-value GROUP FROM: an application without a state, which prints the first value it gets. */
#include <stdlib.h>

#include <paxosnl.h>

static int apply(const struct paxosnl_entry *entry, void *data)
{
	(void)data;
	printf("%.*s\n", (int)entry->length, (const char *)entry->value);
	exit(0);
}

int main(int argc, char **argv)
{
	struct paxosnl_application app = { .apply = apply };
	struct paxosnl_log *log;

	if (argc != 3)
		return 2;
	app.from = strtoull(argv[2], NULL, 10);
	if (!paxosnl_log_open(&log, argv[1]) && !paxosnl_log_follow(log, &app, NULL))
		while (!paxosnl_log_run(log, 1000))
			continue;
	fprintf(stderr, "%s\n", paxosnl_log_error(log));
	return 1;
}
