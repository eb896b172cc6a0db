// SPDX-License-Identifier: GPL-2.0
/* paxosctl lock and paxosctl election: the lists of their commands, and what these share. */
#include <string.h>

#include "claimant.h"

const char *claimant_noun(const struct claimant *c)
{
	return c->election ? "election" : "lock";
}

int claimant_fail(const struct claimant *c, enum paxosnl_status status)
{
	fail("group \"%s\": %s", c->group, paxosnl_log_error(c->log));
	return (int)status;
}

int claimant_open(struct claimant *c)
{
	const int rc = ctl_open_group(c->ctl, c->group);
	enum paxosnl_status status;
	struct paxosnl_group group;

	if (rc)
		return rc;
	/* The library would go on to the service's socket, which option -n excludes. */
	if (*c->ctl->netns && paxosnl_group_get(c->ctl->nl, c->group, &group))
		return fail_kernel(c->ctl->nl, "group \"%s\"", c->group);
	status = paxosnl_log_open(&c->log, c->group);
	return status ? claimant_fail(c, status) : EXIT_DONE;
}

/* A removed node learns nothing further, so waiting cannot help. Prints an error if true. */
bool claimant_is_removed(struct claimant *c)
{
	struct paxosnl_group g;
	const bool removed = c->ctl->nl && !paxosnl_group_get(c->ctl->nl, c->group, &g) &&
			     group_is_removed(c->ctl->nl, &g);

	if (removed)
		fail("this node was removed from \"%s\": run the command on a member", c->group);
	return removed;
}

/* Parse the arguments GROUP and NAME. NAME may be missing unless @required is set. */
int claimant_names(struct claimant *c, int *argc, char ***argv, bool required)
{
	const int rc = args_group(argc, argv, &c->group);

	if (rc || (!*argc && !required))
		return rc;
	if (!*argc || !strcmp(**argv, "--"))
		return fail("the name of the %s is missing, try \"%s\"", claimant_noun(c),
			    ctl_help());
	c->name = *(*argv)++;
	(*argc)--;
	if (!*c->name || strlen(c->name) > PAXOSNL_NAME_MAX)
		return fail("invalid name \"%s\": expected 1 to %d bytes", c->name,
			    PAXOSNL_NAME_MAX);
	return EXIT_DONE;
}

static const struct command lock_commands[] = {
	{ "show", lock_show, "show GROUP [ NAME ] [ stale ]" },
	{ "run", lock_run,
	  "run GROUP NAME [ ttl MS ] [ timeout MS ] [ try ] -- COMMAND\n"
	  "       Run COMMAND while this process holds the lock.\n"
	  "       COMMAND gets a fencing token in $PAXOS_TOKEN.\n"
	  "       With \"try\", the status is 75 if another process holds the lock." },
};

static const struct command election_commands[] = {
	{ "show", election_show, "show GROUP [ NAME ] [ stale ]" },
	{ "watch", election_watch, "watch GROUP [ NAME ] [ stale ]" },
	{ "run", election_run,
	  "run GROUP NAME [ ttl MS ] [ value TEXT ] -- COMMAND\n"
	  "       Run COMMAND whenever this process is elected.\n"
	  "       COMMAND gets a fencing token in $PAXOS_TOKEN." },
};

int do_lock(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "lock", lock_commands, ARRAY_SIZE(lock_commands), argc, argv);
}

int do_election(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "election", election_commands, ARRAY_SIZE(election_commands), argc,
			   argv);
}
