// SPDX-License-Identifier: GPL-2.0
/* The options for the election process and the snapshot process of one group, in NAME.options. */
#include <inttypes.h>

#include "maintenance/limit.h"
#include "netlink/sandbox.h"
#include "options.h"
#include "stored.h"

/* The nodes of a sandbox share the directory. */
static const char *options_suffix(void)
{
	static char suffix[32];

	if (!sandbox_root())
		return STORED_OPTIONS;
	snprintf(suffix, sizeof(suffix), ".node%.4s" STORED_OPTIONS, sandbox_node());
	return suffix;
}

const char *group_options_path(const char *name, char path[PATH_MAX])
{
	return stored_path(name, options_suffix(), path);
}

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
		{ .name = "kept-size", .type = ARG_BYTES, .to = &o->helper.kept_size,
		  .min = KEPT_SIZE_MIN, .max = KEPT_SIZE_MAX },
	};

	return args_parse(argc, argv, args, ARRAY_SIZE(args));
}

/* Changes only those fields of @o that the group's file names. Returns an exit code. */
int group_options_read(const char *name, struct group_options *o)
{
	char path[PATH_MAX];

	if (!stored_has(name, options_suffix()))
		return EXIT_DONE;
	return batch_each_stored(group_options_path(name, path), group_options_parse, o,
				 "expected priority, no-placement, no-election, idle, share or kept-size");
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
	if (o->helper.kept_size)
		length += sprintf(text + length, "kept-size %" PRIu64 "\n", o->helper.kept_size);
	return length ? stored_write_file(name, options_suffix(), text, (size_t)length) : EXIT_DONE;
}

/* The service sees the new file, and tells the running helper. Returns an exit code. */
int group_options_set_kept_size(const char *name, uint64_t size)
{
	const int lock = stored_lock(name);
	struct group_options o = { .priority = 0 };
	int rc;

	if (lock < 0)
		return EXIT_USAGE;
	rc = group_options_read(name, &o);
	o.helper.kept_size = size;
	rc = rc ? : group_options_write(name, &o);
	stored_unlock(lock);
	return rc;
}
