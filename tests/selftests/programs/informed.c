// SPDX-License-Identifier: GPL-2.0
/*
 * informed GROUP: an application that prints each change of paxosnl_log_info(), and each value and
 * loaded snapshot with the result of paxosnl_log_recovery(). It fails at the value $FAILS_AT, and
 * saves no state if $READER is set. A value such as "fault" or "good" sets its health.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

static int print_recovery(struct paxosnl_log *log, const char *what, int length)
{
	uint64_t recovery;

	return paxosnl_log_recovery(log, &recovery) ||
	       printf("%.*s after %ju\n", length, what, (uintmax_t)recovery) < 0;
}

static void print_info(const struct paxosnl_info *i)
{
	printf("group %u node %u members %jx voters %jx recovery %ju leader %u ballot %ju\n",
	       i->group_id, i->node, (uintmax_t)i->members, (uintmax_t)i->voters,
	       (uintmax_t)i->recovery, i->leader, (uintmax_t)i->ballot);
}

static int report(const struct paxosnl_entry *entry, struct paxosnl_log *log)
{
	static const char *const values[] = { "good", "warning", "fault", "alarm" };
	enum paxosnl_health health;

	for (health = PAXOSNL_HEALTH_GOOD; health <= PAXOSNL_HEALTH_ALARM; health++)
		if (entry->length == strlen(values[health]) &&
		    !memcmp(entry->value, values[health], entry->length))
			return paxosnl_log_report(log, health, "informed was told so",
						  "run \"paxosctl propose g good\"");
	return 0;
}

static int apply(const struct paxosnl_entry *entry, void *log)
{
	const char *bad = getenv("FAILS_AT");

	if (bad && strlen(bad) == entry->length && !memcmp(bad, entry->value, entry->length))
		return 1;
	return report(entry, log) ||
	       print_recovery(log, entry->value, entry->length < 10 ? entry->length : 10);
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
				print_info(&info);
			old = info;
		}
	puts(paxosnl_log_error(log));
	return 1;
}
