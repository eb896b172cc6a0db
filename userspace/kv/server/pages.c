// SPDX-License-Identifier: GPL-2.0
/* The pages /version, /health, /livez and /readyz, with the parameters of etcd's. */
#include "server.h"

#define JSON	"application/json"

enum { CHECK_CORRUPTION, CHECK_LOCAL, CHECK_BARRIER, CHECKS };

static const char *const check_names[CHECKS] = {
	"data_corruption", "serializable_read", "linearizable_read",
};

static void send_page(struct call *call, unsigned int status, const char *type, struct buffer *b)
{
	call_page(call, status, type, buffer_bytes(b));
	buffer_free(b);
}

/* Is the page @page, or @page/@part? */
static bool path_is(const struct call *call, const char *page, const char *part)
{
	const size_t length = strcspn(call->path, "?"), first = strlen(page);
	const uint8_t *path = (const uint8_t *)call->path;

	if (!part)
		return bytes_are((struct bytes){ path, length }, page);
	return length > first && !memcmp(path, page, first) && path[first] == '/' &&
	       bytes_are((struct bytes){ path + first + 1, length - first - 1 }, part);
}

/* @value is NULL for any. */
static bool has_parameter(const struct call *call, const char *name, const char *value)
{
	const char *p;

	for (p = strchr(call->path, '?'); p; p = strchr(p + 1, '&')) {
		const struct bytes key = { (const uint8_t *)p + 1, strcspn(p + 1, "=&") };
		const size_t rest = strcspn(p + 1, "&") - key.length;

		if (bytes_are(key, name) &&
		    (!value || (rest && bytes_are((struct bytes){ key.data + key.length + 1,
								  rest - 1 }, value))))
			return true;
	}
	return false;
}

/* @failure says why no barrier was reached, or is NULL. */
static void send_health(struct call *call, const char *failure)
{
	const char *reason = files_lack() ? : group_trouble() ? : failure;
	struct buffer b = { NULL };

	if (reason == error_text(ERR_NO_LEADER))
		reason = "RAFT NO LEADER";
	if (!reason && stall_is_seen() && !has_parameter(call, "serializable", "true"))
		reason = STALLED;
	if (!reason && scrub_finds_damage() && !has_parameter(call, "serializable", "true"))
		reason = DAMAGED_FILE;
	if (!reason && scrub_doubts_store() && !has_parameter(call, "serializable", "true"))
		reason = "the servers' stores differ, and this one is not confirmed";
	if (!reason && certificate_validity() == CERTIFICATE_INVALID &&
	    !has_parameter(call, "exclude", "CERTIFICATE"))
		reason = "ALARM CERTIFICATE: it has expired, or is not valid yet";
	if (has_alarm(KV__ALARM__TYPE__NOSPACE) && !has_parameter(call, "exclude", "NOSPACE"))
		reason = "ALARM NOSPACE";
	if (has_alarm(KV__ALARM__TYPE__CORRUPT) && !has_parameter(call, "exclude", "CORRUPT"))
		reason = "ALARM CORRUPT";
	buffer_print(&b, "{\"health\":\"%s\",\"reason\":", reason ? "false" : "true");
	json_add_string(&b, text_bytes(reason ? : ""));
	buffer_add_text(&b, reason ? "}\n" : "}");
	send_page(call, reason ? 503 : 200, PLAIN_TEXT, &b);
}

static bool wants_check(const struct call *call, int check)
{
	return path_is(call, "/readyz", check_names[check]) ||
	       (path_is(call, "/readyz", NULL) &&
		!has_parameter(call, "exclude", check_names[check]));
}

static void send_readiness(struct call *call, const char *failure)
{
	const char *failures[CHECKS] = {
		has_alarm(KV__ALARM__TYPE__CORRUPT) ? "alarm activated: CORRUPT" : NULL,
		group_trouble(), group_trouble() ? : failure,
	};
	struct buffer b = { NULL };
	bool ready = true;
	int i;

	for (i = 0; i < CHECKS; i++) {
		if (!wants_check(call, i))
			continue;
		if (failures[i])
			buffer_print(&b, "[-]%s failed: %s\n", check_names[i], failures[i]);
		else
			buffer_print(&b, "[+]%s ok\n", check_names[i]);
		ready &= !failures[i];
	}
	if (ready && !has_parameter(call, "verbose", NULL))
		b.length = 0;
	buffer_add_text(&b, ready ? "ok\n" : "\n");
	send_page(call, ready ? 200 : 503, PLAIN_TEXT, &b);
}

static void send_verdict(struct call *call, const char *failure)
{
	if (path_is(call, "/health", NULL))
		send_health(call, failure);
	else
		send_readiness(call, failure);
}

static void barrier_reached(struct call *call, const void *request)
{
	(void)request;
	send_verdict(call, NULL);
}

static void barrier_missed(struct call *call, const void *request)
{
	(void)request;
	send_verdict(call, error_text(ERR_TIMEOUT));
}

static void serve_verdict(struct call *call)
{
	struct arena none = { NULL };

	if (group_trouble() || (path_is(call, "/health", NULL) ?
				has_parameter(call, "serializable", "true") :
				!wants_check(call, CHECK_BARRIER)))
		send_verdict(call, NULL);
	else if (!group_has_leader())
		send_verdict(call, error_text(ERR_NO_LEADER));
	else
		read_add(call, &none, NULL, true, barrier_reached, barrier_missed);
}

/* A restart cures nothing that the group lacks, so a server that answers is alive. */
static void serve_liveness(struct call *call)
{
	const bool lists = has_parameter(call, "verbose", NULL) &&
			   !has_parameter(call, "exclude", check_names[CHECK_LOCAL]);

	page_text(call, 200, lists ? "[+]serializable_read ok\nok\n" : "ok\n");
}

static void serve_version(struct call *call)
{
	const char *version = server.options.version;
	struct buffer b = { NULL };

	buffer_print(&b, "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%.*s.0\",\"paxos-kv\":\"%s\"}",
		     version, (int)(strrchr(version, '.') - version), version, PAXOS_VERSION);
	send_page(call, 200, JSON, &b);
}

static void guard_decided(struct call *call, const void *request)
{
	const enum error error = call_check_guard(call);

	(void)request;
	if (error)
		page_refuse(call, error);
	else if (path_is(call, "/version", NULL))
		serve_version(call);
	else
		metrics_serve(call);
}

/* U9: these two pages are no probes, but each local user may read them (U10). */
static void serve_guarded(struct call *call)
{
	struct arena none = { NULL };

	if (call->conn->admission == ADMIT_NONE)
		caller_begin(call, path_is(call, "/version", NULL) ? GUARD_LOGINS_ON : GUARD_LOGIN);
	if (call->identity.guard == GUARD_LOGIN && call->identity.is_basic)
		scrape_serve(call);
	else if (call_guard_is_in_doubt(call))
		read_add(call, &none, NULL, true, guard_decided, page_timed_out);
	else
		guard_decided(call, NULL);
}

void page_serve(struct call *call)
{
	void (*serve)(struct call *call) = NULL;
	int i;

	if (path_is(call, "/version", NULL) || path_is(call, "/metrics", NULL))
		serve = serve_guarded;
	else if (path_is(call, "/livez", NULL) || path_is(call, "/livez", check_names[CHECK_LOCAL]))
		serve = serve_liveness;
	else if (path_is(call, "/health", NULL) || path_is(call, "/readyz", NULL))
		serve = serve_verdict;
	for (i = 0; i < CHECKS; i++)
		if (path_is(call, "/readyz", check_names[i]))
			serve = serve_verdict;
	call->lane = LANE_PROBE;
	if (!serve)
		page_text(call, 404, "404 page not found\n");
	else if (call->verb != VERB_GET)
		page_text(call, 405, "Method Not Allowed\n");
	else
		serve(call);
}
