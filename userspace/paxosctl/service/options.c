// SPDX-License-Identifier: GPL-2.0
/* The options for the election process and the snapshot process of one group, in NAME.options. */
#include "service.h"

/* Adds a line of the file to a struct group_options. Returns an exit code. */
int group_options_parse(void *options, int argc, char **argv)
{
	struct group_options *o = options;
	struct arg args[] = {
		{ .name = "priority", .type = ARG_U32, .to = &o->priority,
		  .min = 1, .max = PAXOSNL_PRIORITY_MAX },
		{ .name = "no-placement", .type = ARG_FLAG, .to = &o->no_placement },
		{ .name = "no-election", .type = ARG_FLAG, .to = &o->no_election },
		{ .name = "idle", .type = ARG_MS, .to = &o->helper.idle,
		  .min = HELPER_IDLE_MIN, .max = UINT32_MAX },
		{ .name = "share", .type = ARG_U32, .to = &o->helper.share, .min = 1, .max = 100 },
	};

	return args_parse(argc, argv, args, ARRAY_SIZE(args));
}

/* Changes only those fields of @o that the group's file names. Returns an exit code. */
int group_options_read(const char *name, struct group_options *o)
{
	char path[PATH_MAX];

	if (!stored_has(name, STORED_OPTIONS))
		return EXIT_DONE;
	return batch_each_stored(stored_path(name, STORED_OPTIONS, path), group_options_parse, o,
				 "expected priority, no-placement, no-election, idle or share");
}

/* Writes no file if all options have their defaults. The caller holds the lock. */
int group_options_write(const char *name, const struct group_options *o)
{
	char text[128];
	int length = 0;

	if (o->priority)
		length += sprintf(text + length, "priority %u\n", o->priority);
	if (o->no_placement)
		length += sprintf(text + length, "no-placement\n");
	if (o->no_election)
		length += sprintf(text + length, "no-election\n");
	if (o->helper.idle)
		length += sprintf(text + length, "idle %u\n", o->helper.idle);
	if (o->helper.share)
		length += sprintf(text + length, "share %u\n", o->helper.share);
	return length ? stored_write_file(name, STORED_OPTIONS, text, (size_t)length) : EXIT_DONE;
}
