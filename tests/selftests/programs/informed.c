// SPDX-License-Identifier: GPL-2.0
/*
 * informed GROUP: an application that prints each change of paxosnl_log_info(), and each value and
 * loaded snapshot with the result of paxosnl_log_recovery(). It fails at the value $FAILS_AT, and
 * saves no state if $READER is set.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

static int print_recovery(struct paxosnl_log *log, const char *what, int length)
{
	uint64_t recovery;

	return paxosnl_log_recovery(log, &recovery) ||
	       printf("%.*s after %" PRIu64 "\n", length, what, recovery) < 0;
}

static int apply(const struct paxosnl_entry *entry, void *log)
{
	const char *bad = getenv("FAILS_AT");

	if (bad && strlen(bad) == entry->length && !memcmp(bad, entry->value, entry->length))
		return 1;
	return print_recovery(log, entry->value, entry->length < 10 ? entry->length : 10);
}

static int save(FILE *file, void *log)
{
	(void)log;
	return fputc('.', file) == EOF;
}

static int load(FILE *file, void *log)
{
	return fgetc(file) != '.' || print_recovery(log, "loaded", 6);
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = {
		.apply = apply, .save = getenv("READER") ? NULL : save, .load = load,
	};
	struct paxosnl_info info = { .size = sizeof(info) }, old = { 0 };
	struct paxosnl_log *log = NULL;
	uint64_t recovery;

	setlinebuf(stdout);
	if (argc == 2 && !paxosnl_log_open(&log, argv[1]) && !paxosnl_log_follow(log, &app, log) &&
	    !paxosnl_log_recovery(log, &recovery))
		while (!paxosnl_log_run(log, 1000) && !paxosnl_log_info(log, &info)) {
			if (memcmp(&info, &old, sizeof(info)))
				printf("group %u node %u members %" PRIx64 " voters %" PRIx64
				       " recovery %" PRIu64 " leader %u ballot %" PRIu64 "\n",
				       info.group_id, info.node, info.members, info.voters,
				       info.recovery, info.leader, info.ballot);
			old = info;
		}
	puts(paxosnl_log_error(log));
	return 1;
}
