// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl lock show, election show and election watch. A partitioned node does not learn that a
 * holder has been replaced, so these commands name a holder only after a barrier. A barrier adds
 * nothing to the log.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "claimant.h"

/*
 * All times are in ms. A barrier makes a quiesced leader send heartbeats again. The renewals of a
 * holder do that anyway, so "election watch" asks less often while there is none.
 */
#define BARRIER_TIMEOUT		3000
#define CONFIRM_ELECTED		1000
#define CONFIRM_VACANT		5000
#define LOOK			1000	/* longest time between two looks at the claims */

/**
 * struct listing - state of "lock show" or "election show"
 * @c: the group and the name
 * @shown: a claim was printed
 * @namesake: a claim of the other kind, lock or election, has the name
 */
struct listing {
	const struct claimant *c;
	bool shown;
	bool namesake;
};

/**
 * struct watcher - state of "election watch"
 * @c: the group and the name
 * @stale: print what this node knows, without barriers
 * @before: the token that each election's holder had at the previous look. 0 means that the
 *	election needs a new line, whatever its state is.
 * @now: these tokens at the current look
 * @current: the last barrier has succeeded, or none is needed
 * @unknown: the output says that the state is unknown
 * @confirm_from: time at which the last barrier ended, 0 = none has
 * @asks: a barrier is pending
 * @rc: the exit code of a barrier that was refused
 */
struct watcher {
	struct claimant *c;
	bool stale;
	json_t *before;
	json_t *now;
	bool current;
	bool unknown;
	uint64_t confirm_from;
	bool asks;
	int rc;
};

/**
 * claim_print - print the fields of a claim
 * @p: the output
 * @claim: the claim
 */
void claim_print(struct print *p, const struct paxosnl_claim *claim)
{
	const char *kind = claim->election ? "election" : "lock";

	print_name(p, kind, kind, claim->name);
	print_number(p, "node", "node", claim->node);
	print_number(p, "pid", "pid", claim->pid);
	print_number(p, "ttl", "ttl", claim->ttl);
	if (claim->token)
		print_number(p, "token", "token", claim->token);
	print_name(p, "value", "value", claim->value);
}

static bool claimant_wants(const struct claimant *c, const struct paxosnl_claim *claim)
{
	return claim->election == c->election && (!c->name || !strcmp(claim->name, c->name));
}

static void listing_cb(const struct paxosnl_claim *claim, void *data)
{
	struct listing *l = data;
	struct print *p = &l->c->ctl->print;

	l->namesake |= l->c->name && !strcmp(claim->name, l->c->name);
	if (!claimant_wants(l->c, claim))
		return;
	l->shown = true;
	print_begin(p);
	print_string(p, "state", NULL, claim->token ? "holds" : "waits");
	claim_print(p, claim);
	print_end(p);
}

static int claimant_list(struct claimant *c, bool stale)
{
	enum paxosnl_status status = stale ? PAXOSNL_OK : paxosnl_log_sync(c->log);
	struct listing l = { .c = c };

	if (status == PAXOSNL_NOT_KNOWN) {
		fail("group \"%s\": %s; add \"stale\" for this node's view, which may be out of date",
		     c->group, paxosnl_log_error(c->log));
		return EXIT_UNKNOWN;
	}
	if (status)
		return claimant_fail(c, status);
	print_list_begin(&c->ctl->print);
	status = paxosnl_log_claims_stale(c->log, listing_cb, &l);
	print_list_end(&c->ctl->print);
	if (status)
		return claimant_fail(c, status);
	if (c->name && !l.shown)
		note(c->ctl, "no process holds or waits for the %s \"%s\"%s", claimant_noun(c),
		     c->name, !l.namesake ? "" : c->election ? "; a lock has this name" :
							       "; an election has this name");
	return EXIT_DONE;
}

static void watcher_claim_cb(const struct paxosnl_claim *claim, void *data)
{
	const struct watcher *w = data;
	const json_int_t token = (json_int_t)claim->token;
	struct ctl *ctl = w->c->ctl;

	if (!claimant_wants(w->c, claim) || !token)
		return;
	if (json_integer_value(json_object_get(w->before, claim->name)) != token) {
		event_begin(ctl, "elected");
		claim_print(&ctl->print, claim);
		print_end(&ctl->print);
	}
	json_object_set_new_nocheck(w->now, claim->name, json_integer(token));
	json_object_del(w->before, claim->name);
}

/* Print @event for each election in &watcher.before. */
static void watcher_print_all(const struct watcher *w, const char *event)
{
	struct ctl *ctl = w->c->ctl;
	void *at;

	for (at = json_object_iter(w->before); at; at = json_object_iter_next(w->before, at)) {
		event_begin(ctl, event);
		print_name(&ctl->print, "election", "election", json_object_iter_key(at));
		print_end(&ctl->print);
	}
}

/* Withdraw the lines that were printed. The next look prints new ones for the same elections. */
static void watcher_doubt(struct watcher *w, const char *why)
{
	if (w->unknown)
		return;
	w->unknown = true;
	fail("waiting for \"%s\": %s", w->c->group, why);
	if (w->c->name)
		json_object_set_new_nocheck(w->before, w->c->name, json_integer(0));
	for (void *at = json_object_iter(w->before); at; at = json_object_iter_next(w->before, at))
		json_integer_set(json_object_iter_value(at), 0);
	watcher_print_all(w, "unknown");
}

/* Print the elections whose holder has changed since the previous call. */
static int watcher_look(struct watcher *w)
{
	const enum paxosnl_status status = paxosnl_log_claims_stale(w->c->log, watcher_claim_cb, w);
	json_t *gone = w->before;

	if (status && errno != ENODATA)
		return claimant_fail(w->c, status);
	if (status) {
		watcher_doubt(w, paxosnl_log_error(w->c->log));
		return EXIT_DONE;
	}
	watcher_print_all(w, "vacant");
	json_object_clear(gone);
	w->before = w->now;
	w->now = gone;
	w->unknown = false;
	return EXIT_DONE;
}

static void watcher_barrier_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct watcher *w = data;

	w->asks = false;
	w->confirm_from = now_ms();
	w->current = receipt->status == PAXOSNL_OK;
	if (receipt->status == PAXOSNL_NOT_KNOWN) {
		watcher_doubt(w, receipt->why);
	} else if (receipt->status) {
		fail("group \"%s\": %s", w->c->group, receipt->why);
		w->rc = (int)receipt->status;
	}
}

/* Get the time of the next barrier, UINT64_MAX = none. */
static uint64_t watcher_confirm_at(const struct watcher *w)
{
	if (w->stale || w->asks)
		return UINT64_MAX;
	if (!w->current)
		return 0;
	return w->confirm_from + (json_object_size(w->before) ? CONFIRM_ELECTED : CONFIRM_VACANT);
}

/* Begin a barrier if one is due, and wait for news. */
static int watcher_wait(struct watcher *w)
{
	const uint64_t now = now_ms();
	enum paxosnl_status status;

	if (now >= watcher_confirm_at(w)) {
		status = paxosnl_log_barrier(w->c->log, watcher_barrier_cb, w);
		if (status)
			return claimant_fail(w->c, status);
		w->asks = true;
	}
	paxosnl_log_run(w->c->log, (unsigned int)MIN(watcher_confirm_at(w) - now, LOOK));
	return w->rc;
}

static int claimant_watch(struct claimant *c, bool stale)
{
	struct watcher w = {
		.c = c,
		.stale = stale,
		.before = json_object(),
		.now = json_object(),
		.current = stale,
	};
	uint64_t check_at = now_ms() + SILENCE;
	int rc = EXIT_DONE;

	if (c->name)
		json_object_set_new_nocheck(w.before, c->name, json_integer(0));
	stop_on_signals();
	while (!rc && !stop_asked() && !stop_unread(c->ctl)) {
		rc = ctl_flush(c->ctl, w.current ? watcher_look(&w) : EXIT_DONE);
		if (!rc && now_ms() >= check_at) {
			rc = claimant_is_removed(c) ? EXIT_REFUSED : EXIT_DONE;
			check_at = now_ms() + SILENCE;
		}
		rc = rc ? : watcher_wait(&w);
	}
	json_decref(w.before);
	json_decref(w.now);
	return rc;
}

/* The arguments are GROUP [ NAME ] [ stale ]. */
static int claimant_read(struct claimant c, int argc, char **argv,
			 int (*read)(struct claimant *c, bool stale))
{
	const bool stale = argc > 1 && !strcmp(argv[argc - 1], "stale");
	int rc;

	argc -= stale;
	rc = claimant_names(&c, &argc, &argv, false) ? : args_none(argc, argv) ? :
	     claimant_open(&c);
	if (!rc) {
		paxosnl_log_set_timeout(c.log, BARRIER_TIMEOUT);
		rc = read(&c, stale);
	}
	paxosnl_log_close(c.log);
	return rc;
}

int lock_show(struct ctl *ctl, int argc, char **argv)
{
	return claimant_read((struct claimant){ .ctl = ctl }, argc, argv, claimant_list);
}

int election_show(struct ctl *ctl, int argc, char **argv)
{
	const struct claimant c = { .ctl = ctl, .election = true };

	return claimant_read(c, argc, argv, claimant_list);
}

int election_watch(struct ctl *ctl, int argc, char **argv)
{
	const struct claimant c = { .ctl = ctl, .election = true };

	return claimant_read(c, argc, argv, claimant_watch);
}
