// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl lock and paxosctl election: run a command while this process holds a lock, and show the
 * queues of claims. The library renews the lock, and guard.c ends the command before the lock
 * expires.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "app/handle.h"
#include "lock.h"

/* All times are in ms. */
#define TTL_DEFAULT	10000
#define SHOW_TIMEOUT	3000
#define SILENCE		5000	/* tell the user if the group has not answered for this long */

/**
 * struct claimant - state of one "paxosctl lock" or "paxosctl election" command
 * @ctl: the context
 * @election: true for "paxosctl election", false for "paxosctl lock"
 * @group: name of the group
 * @name: name of the lock or the election, NULL = all
 * @log: the library's handle for the group's log
 * @ttl: time to live of the lock: it expires if it is not renewed for this time
 * @timeout: maximum time to wait for the lock, 0 = no limit
 * @tries: if another process holds the lock, fail at once and do not wait
 * @value: for an election, the text that this process publishes with its claim, or NULL
 * @command: the user's command, which runs while this process holds the lock
 * @before: for "election watch", the token that each election's holder had at the previous check. A
 *	token is the instance at which the holder got the lock, so each new holder has a higher
 *	token.
 * @now: these tokens at the current check
 * @shown: a claim was printed
 * @namesake: a claim of the other kind, lock or election, has the name
 * @blind: "election watch" has said that it cannot read the claims yet
 */
struct claimant {
	struct ctl *ctl;
	bool election;
	const char *group;
	const char *name;
	struct paxosnl_log *log;
	uint32_t ttl;
	uint32_t timeout;
	bool tries;
	const char *value;
	char **command;
	json_t *before;
	json_t *now;
	bool shown;
	bool namesake;
	bool blind;
};

static const char *claimant_noun(const struct claimant *c)
{
	return c->election ? "election" : "lock";
}

static int claimant_fail(const struct claimant *c, enum paxosnl_status status)
{
	fail("group \"%s\": %s", c->group, paxosnl_log_error(c->log));
	return (int)status;
}

static int claimant_open(struct claimant *c)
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
static bool claimant_is_removed(struct claimant *c)
{
	struct paxosnl_group g;
	const bool removed = c->ctl->nl && !paxosnl_group_get(c->ctl->nl, c->group, &g) &&
			     group_is_removed(c->ctl->nl, &g);

	if (removed)
		fail("this node was removed from \"%s\": run the command on a member", c->group);
	return removed;
}

/* Parse the arguments GROUP and NAME. NAME may be missing unless @required is set. */
static int claimant_names(struct claimant *c, int *argc, char ***argv, bool required)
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

/*
 * Wait for the lock. Returns EXIT_DONE once this process holds it. Never returns EXIT_UNKNOWN,
 * because after a failure it is certain that the user's command has not run.
 */
static int claimant_wait(struct claimant *c, struct paxosnl_lock *lock)
{
	const uint64_t begun = now_ms(), end = c->timeout ? begun + c->timeout : UINT64_MAX;
	enum paxosnl_status status;
	uint64_t now = begun, answered = begun;

	do {
		status = paxosnl_lock_wait(lock, (int)MIN(end - now, 500));
		now = now_ms();
		if (status != PAXOSNL_NOT_KNOWN) {
			answered = now;
		} else if (now - MIN(answered, now) >= SILENCE) {
			if (claimant_is_removed(c))
				return EXIT_REFUSED;
			fail("still waiting for the %s \"%s\": %s", claimant_noun(c), c->name,
			     paxosnl_log_error(c->log));
			answered = now + 60000;
		}
	} while (paxosnl_lock_state(lock) == PAXOSNL_LOCK_WAITING && now < end && !stop_asked());
	if (stop_asked() && c->election)
		return GUARD_LOST;
	if (!stop_asked() && paxosnl_lock_token(lock))
		return EXIT_DONE;
	fail("cannot get the %s \"%s\": %s", claimant_noun(c), c->name,
	     stop_asked() ? "interrupted" : paxosnl_log_error(c->log));
	return status == PAXOSNL_FAILED ? EXIT_USAGE : EXIT_REFUSED;
}

/* Returns the exit status of the command, or GUARD_LOST. */
static int claimant_hold(struct claimant *c, struct paxosnl_lock *lock)
{
	struct pollfd fds[2] = { { paxosnl_log_fd(c->log), POLLIN } };
	struct guard guard = { .fd = -1 };
	char token[24];
	int rc;

	snprintf(token, sizeof(token), "%" PRIu64, paxosnl_lock_token(lock));
	if (fds[0].fd < 0 || setenv("PAXOS_TOKEN", token, 1))
		return fail("cannot start the command: %s", strerror(errno));
	rc = guard_start(&guard, c->command, lock_until(lock), c->ttl);
	if (rc)
		return rc;
	fds[1] = (struct pollfd){ guard.fd, POLLIN };
	do {
		paxosnl_log_run(c->log, 0);
		guard_tell(&guard, lock_until(lock), stop_asked());
	} while (poll(fds, 2, 500) <= 0 || !fds[1].revents);
	rc = guard_finish(&guard);
	if (rc == GUARD_LOST)
		fail("the %s \"%s\" with token %s is lost, and the command has been ended: %s",
		     claimant_noun(c), c->name, token,
		     paxosnl_lock_wait(lock, 0) ? paxosnl_log_error(c->log) :
						  "it was not renewed in time");
	return rc;
}

/* Wait for the lock, run the command, and release the lock. */
static int claimant_turn(struct claimant *c)
{
	struct paxosnl_lock *lock;
	enum paxosnl_status status;
	int rc;

	if (c->election)
		status = paxosnl_election_open(c->log, c->name, c->value, c->ttl, &lock);
	else if (c->tries)
		status = paxosnl_lock_try(c->log, c->name, c->ttl, &lock);
	else
		status = paxosnl_lock_open(c->log, c->name, c->ttl, &lock);
	if (status)
		return claimant_fail(c, status);
	rc = claimant_wait(c, lock);
	if (!rc)
		rc = claimant_hold(c, lock);
	else if (c->timeout)
		paxosnl_log_set_timeout(c->log, MIN(c->timeout, SILENCE));
	paxosnl_lock_close(lock);
	return rc;
}

/*
 * Each renewal of a lock adds an entry to the log. Once the log is full, no lock can be renewed. So
 * warn if the log is half full and has no automatic trim policy.
 */
static void claimant_warn_untrimmed(struct claimant *c)
{
	struct paxosnl_group group;

	if (!paxosnl_group_get(c->ctl->nl, c->group, &group) &&
	    group.trim_policy == PAXOS_TRIM_MANUAL && group.log_used > group.log_size / 2)
		fail("warning: the log is half full, and locks end when it is full; try \"paxosctl group set %s trim auto\"",
		     c->group);
	ctl_unwatch(c->ctl);
}

static int claimant_run(struct claimant *c, int argc, char **argv, struct arg *args, size_t count)
{
	int words = 0, rc = claimant_names(c, &argc, &argv, true);

	while (!rc && words < argc && strcmp(argv[words], "--"))
		words++;
	if (!rc && words + 1 >= argc)
		rc = argc && ctl_asks_help(argv[argc - 1]) ? EXIT_USAGE :
		     fail("the command is missing: expected \"-- COMMAND\" at the end");
	rc = rc ? : args_parse(words, argv, args, count) ? : guard_check() ? : claimant_open(c);
	c->command = rc ? NULL : calloc((size_t)(argc - words), sizeof(*argv));
	if (c->command) {
		memcpy(c->command, argv + words + 1, (size_t)(argc - words - 1) * sizeof(*argv));
		claimant_warn_untrimmed(c);
		stop_on_signals();
		signal(SIGPIPE, SIG_IGN);
		/*
		 * Set how long the library waits for the group to decide a request for the lock.
		 * With "try" and "timeout", use the user's timeout. Otherwise wait at most @c->ttl.
		 * The lock's time to live starts when the request is made. So if the decision takes
		 * longer than @c->ttl, the lock has already expired.
		 */
		paxosnl_log_set_timeout(c->log, c->tries && c->timeout ? c->timeout :
									 MIN(c->ttl, SILENCE));
		do
			rc = claimant_turn(c);
		while (rc == GUARD_LOST && c->election && !stop_asked());
	} else if (!rc) {
		rc = fail("out of memory");
	}
	free(c->command);
	paxosnl_log_close(c->log);
	return rc != GUARD_LOST ? rc : c->election ? EXIT_DONE : EXIT_UNKNOWN;
}

static int lock_run(struct ctl *ctl, int argc, char **argv)
{
	struct claimant c = { ctl, .ttl = TTL_DEFAULT };
	struct arg args[] = {
		{ "ttl", ARG_MS, &c.ttl, false, PAXOSNL_TTL_MIN, UINT32_MAX },
		{ "timeout", ARG_MS, &c.timeout, false, 1, UINT32_MAX },
		{ "try", ARG_FLAG, &c.tries },
	};

	return claimant_run(&c, argc, argv, args, ARRAY_SIZE(args));
}

static int election_run(struct ctl *ctl, int argc, char **argv)
{
	struct claimant c = { ctl, .election = true, .ttl = TTL_DEFAULT };
	struct arg args[] = {
		{ "ttl", ARG_MS, &c.ttl, false, PAXOSNL_TTL_MIN, UINT32_MAX },
		{ "value", ARG_TEXT, &c.value, false, 0, PAXOSNL_NAME_MAX },
	};

	return claimant_run(&c, argc, argv, args, ARRAY_SIZE(args));
}

/* Names and values come from other hosts. Escape them, so that they cannot control the terminal. */
static void claim_print_text(struct print *p, const char *key, const char *label, const char *text)
{
	char *escaped = p->json ? NULL : escape(text, strlen(text));

	print_string(p, key, label, p->json ? text : escaped);
	free(escaped);
}

/**
 * claim_print - print the fields of a claim
 * @p: the output
 * @claim: the claim
 */
void claim_print(struct print *p, const struct paxosnl_claim *claim)
{
	claim_print_text(p, claim->election ? "election" : "lock",
			 claim->election ? "election" : "lock", claim->name);
	print_number(p, "node", "node", claim->node);
	print_number(p, "pid", "pid", claim->pid);
	print_number(p, "ttl", "ttl", claim->ttl);
	if (claim->token)
		print_number(p, "token", "token", claim->token);
	if (*claim->value)
		claim_print_text(p, "value", "value", claim->value);
}

static bool claimant_wants(const struct claimant *c, const struct paxosnl_claim *claim)
{
	return claim->election == c->election && (!c->name || !strcmp(claim->name, c->name));
}

static void claimant_show_cb(const struct paxosnl_claim *claim, void *data)
{
	struct claimant *c = data;
	struct print *p = &c->ctl->print;

	c->namesake |= c->name && !strcmp(claim->name, c->name);
	if (!claimant_wants(c, claim))
		return;
	c->shown = true;
	print_begin(p);
	print_string(p, "state", NULL, claim->token ? "holds" : "waits");
	claim_print(p, claim);
	print_end(p);
}

/* If no leader answers, still show the claims that this node knows. */
static int claimant_list(struct claimant *c)
{
	enum paxosnl_status status, synced;

	paxosnl_log_set_timeout(c->log, SHOW_TIMEOUT);
	synced = paxosnl_log_sync(c->log);
	if (synced && synced != PAXOSNL_NOT_KNOWN)
		return claimant_fail(c, synced);
	print_list_begin(&c->ctl->print);
	status = paxosnl_log_claims(c->log, claimant_show_cb, c);
	print_list_end(&c->ctl->print);
	if (status)
		return claimant_fail(c, status);
	if (c->name && !c->shown)
		note(c->ctl, "no process holds or waits for the %s \"%s\"%s", claimant_noun(c),
		     c->name, !c->namesake ? "" : c->election ? "; a lock has this name" :
								"; an election has this name");
	if (synced)
		fail("no leader has answered within %d ms, so this may be out of date",
		     SHOW_TIMEOUT);
	return (int)synced;
}

static void claimant_watch_cb(const struct paxosnl_claim *claim, void *data)
{
	const struct claimant *c = data;
	const json_int_t token = (json_int_t)claim->token;

	if (!claimant_wants(c, claim) || !token)
		return;
	if (json_integer_value(json_object_get(c->before, claim->name)) != token) {
		event_begin(c->ctl, "elected");
		claim_print(&c->ctl->print, claim);
		print_end(&c->ctl->print);
	}
	json_object_set_new_nocheck(c->now, claim->name, json_integer(token));
	json_object_del(c->before, claim->name);
}

/* Print the elections whose holder has changed since the previous call. */
static enum paxosnl_status claimant_look(struct claimant *c)
{
	const enum paxosnl_status status = paxosnl_log_claims(c->log, claimant_watch_cb, c);
	json_t *gone = c->before;
	void *at;

	if (status && errno != ENODATA)
		return status;
	if (status && !c->blind)
		note(c->ctl, "waiting for \"%s\": %s", c->group, paxosnl_log_error(c->log));
	c->blind = status;
	if (status)
		return PAXOSNL_OK;
	for (at = json_object_iter(gone); at; at = json_object_iter_next(gone, at)) {
		event_begin(c->ctl, "vacant");
		claim_print_text(&c->ctl->print, "election", "election", json_object_iter_key(at));
		print_end(&c->ctl->print);
	}
	json_object_clear(gone);
	c->before = c->now;
	c->now = gone;
	return PAXOSNL_OK;
}

static int claimant_watch(struct claimant *c)
{
	uint64_t look_at = now_ms() + SILENCE;
	enum paxosnl_status status;
	int rc = EXIT_DONE;

	c->before = json_object();
	c->now = json_object();
	if (c->name)
		json_object_set_new_nocheck(c->before, c->name, json_integer(0));
	stop_on_signals();
	while (!rc && !stop_asked() && !stop_unread(c->ctl)) {
		status = claimant_look(c);
		rc = ctl_flush(c->ctl, status ? claimant_fail(c, status) : EXIT_DONE);
		if (!rc && now_ms() >= look_at) {
			rc = claimant_is_removed(c) ? EXIT_REFUSED : EXIT_DONE;
			look_at = now_ms() + SILENCE;
		}
		if (!rc)
			paxosnl_log_run(c->log, 1000);
	}
	json_decref(c->before);
	json_decref(c->now);
	return rc;
}

static int claimant_read(struct claimant *c, int argc, char **argv, int (*read)(struct claimant *c))
{
	const int rc = claimant_names(c, &argc, &argv, false) ? : args_none(argc, argv) ? :
		       claimant_open(c) ? : read(c);

	paxosnl_log_close(c->log);
	return rc;
}

static int lock_show(struct ctl *ctl, int argc, char **argv)
{
	return claimant_read(&(struct claimant){ ctl }, argc, argv, claimant_list);
}

static int election_show(struct ctl *ctl, int argc, char **argv)
{
	return claimant_read(&(struct claimant){ ctl, true }, argc, argv, claimant_list);
}

static int election_watch(struct ctl *ctl, int argc, char **argv)
{
	return claimant_read(&(struct claimant){ ctl, true }, argc, argv, claimant_watch);
}

static const struct command lock_commands[] = {
	{ "show", lock_show, "show GROUP [ NAME ]" },
	{ "run", lock_run,
	  "run GROUP NAME [ ttl MS ] [ timeout MS ] [ try ] -- COMMAND\n"
	  "       Run COMMAND while this process holds the lock.\n"
	  "       COMMAND gets a fencing token in $PAXOS_TOKEN." },
};

static const struct command election_commands[] = {
	{ "show", election_show, "show GROUP [ NAME ]" },
	{ "watch", election_watch, "watch GROUP [ NAME ]" },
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
