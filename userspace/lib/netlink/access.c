// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A handle that uses one group through the service. It gets one channel, &paxosnl.source, and opens
 * all others from that one. It asks for a new source when the group has started again.
 */
#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "access.h"
#include "nl.h"
#include "watch.h"

#define BUSY_PAUSE	20	/* ms until the next attempt if the service has no room */
#define WAIT_PAUSE	1000000	/* microseconds between a failed PAXOS_ACCESS_WAIT and the next */
#define CHANGES_MAX	3	/* sources that one request tries while the group keeps changing */

#define GRANT \
	"root must run \"paxosctl service allow %s user USER\", which replaces the present user; for several, give \"group USERGROUP\""

/* When a handle connects, it is not known whether the program will write. */
#define GRANT_EITHER \
	"for reading, root must run \"paxosctl service allow %s read user USER\"; for writing, " \
	GRANT

/* Like nl_errorf(), for a refusal. */
#define access_refuse(nl, error, ...) \
	(nl_errorf(nl, error, __VA_ARGS__), (nl)->refused = true, (error))

void access_alias(uint8_t alias[PAXOS_ACCESS_ALIAS], const uint8_t secret[16])
{
	static const uint8_t text[] = "paxos alias";

	crypto_generichash(alias, PAXOS_ACCESS_ALIAS, text, sizeof(text) - 1, secret, 16);
}

static bool access_exists(const char *group, const char *file)
{
	struct sockaddr_un path;

	return !access_address(group, file, &path) && !access(path.sun_path, F_OK);
}

/* A container may get only this socket. The service makes it last, so look in this order. */
static bool access_has_only_read(const char *group)
{
	return access_exists(group, PAXOS_ACCESS_READ) && !access_exists(group, PAXOS_ACCESS_WRITE);
}

static int access_open(struct paxosnl **nlp, const char *root, const char *group)
{
	struct access *a = calloc(1, sizeof(*a));

	*nlp = NULL;
	if (!a || nl_open_as(nlp, MODE_SERVICE)) {
		free(a);
		return -ENOMEM;
	}
	snprintf(a->root, sizeof(a->root), "%s", root);
	snprintf(a->name, sizeof(a->name), "%s", group);
	a->waiter = -1;
	(*nlp)->access = a;
	return 0;
}

/* The copy gets a source of its own at its first request. */
static int access_open_like(struct paxosnl *nl, struct paxosnl **copy)
{
	const struct access *like = nl->access;
	const int rc = access_open(copy, like->root, like->name);

	if (!rc)
		(*copy)->access->socket = like->socket;
	return rc;
}

/*
 * Keep the netlink handle *@nlp if it can use the group, or if no service can do better. Otherwise
 * replace it by a handle that asks the service. @opened is the result of opening *@nlp.
 */
int access_choose(struct paxosnl **nlp, int opened, const char *group)
{
	struct paxosnl_group g;
	const bool local = !opened && !paxosnl_group_get(*nlp, group, &g);
	int rc;

	/* Only a process with CAP_NET_ADMIN gets the incarnation. */
	if (opened == -ENOENT || (opened && sandbox_root()) ||
	    (local ? g.has_incarnation : !access_exists(group, "")))
		return opened;
	paxosnl_close(*nlp);
	rc = access_open(nlp, access_root(), group);
	if (!rc && local) {
		(*nlp)->access->local_id = g.id;
		(*nlp)->access->local_node = g.node;
	}
	return rc;
}

int paxosnl_open_group(struct paxosnl **nlp, const char *group)
{
	return access_choose(nlp, paxosnl_open(nlp), group);
}

static void access_drop_news(struct access *a)
{
	if (!a)
		return;
	if (a->waiter >= 0)
		close(a->waiter);
	a->waiter = -1;
	a->news = 0;
}

/* The handle has saved a snapshot, or has another group, so the news so far are out of date. */
void access_forget_news(struct paxosnl *nl)
{
	access_drop_news(nl->access);
}

void access_free(struct access *a)
{
	access_drop_news(a);
	free(a);
}

bool access_reads_only(const struct paxosnl *nl)
{
	return nl->access && nl->access->socket && !strcmp(nl->access->socket, PAXOS_ACCESS_READ);
}

int access_need_write(struct paxosnl *nl)
{
	if (!access_reads_only(nl))
		return 0;
	return access_refuse(nl, -EPERM, "the process has the permission for reading only: " GRANT,
			     nl->access->name);
}

/* Connect, and send the request. Returns the descriptor or a negative errno. */
static int access_dial(const struct access *a, const char *file,
		       const struct paxos_access_request *request)
{
	struct sockaddr_un to;
	int fd, rc = access_address_in(a->root, a->name, file, &to);

	if (rc)
		return rc;
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	rc = connect(fd, (const struct sockaddr *)&to, sizeof(to)) ? -errno :
	     access_send(fd, request, sizeof(*request), -1, ACCESS_PROMPT);
	/* The service may have left a reply before it has closed the connection. */
	if (!rc || rc == -ECONNRESET)
		return fd;
	close(fd);
	return rc;
}

/* Like access_dial(). A handle stays with the first socket that it reaches. */
int access_dial_best(struct access *a, const struct paxos_access_request *request)
{
	const char *file = a->socket ? : PAXOS_ACCESS_WRITE;
	int fd = access_dial(a, file, request), other;

	if (!a->socket && (fd == -EACCES || (fd == -ENOENT && access_has_only_read(a->name)))) {
		file = PAXOS_ACCESS_READ;
		other = access_dial(a, file, request);
		fd = other == -ENOENT ? fd : other;
	}
	if (fd >= 0)
		a->socket = file;
	return fd;
}

/*
 * Send a request that only the service carries out, even for a handle with privileges. Returns the
 * connection or a negative errno.
 */
int access_dial_write(struct paxosnl *nl, const char *group, struct paxos_access_request *request)
{
	struct access a = { .waiter = -1 };
	struct paxosnl_group g;
	int rc = paxosnl_group_get(nl, group, &g);

	if (rc)
		return rc;
	if (nl->access)
		memcpy(request->identity, g.identity, sizeof(request->identity));
	else
		access_alias(request->identity, g.identity);
	snprintf(a.root, sizeof(a.root), "%s", nl->access ? nl->access->root : access_root());
	snprintf(a.name, sizeof(a.name), "%s", group);
	rc = access_dial(&a, PAXOS_ACCESS_WRITE, request);
	return rc >= 0 ? rc : nl_errorf(nl, rc, "cannot reach the service paxosd at %s/%s: %s",
					a.root, group, strerror(-rc));
}

/* Explain why no reply has come. To callers, a missing service is like a missing group. */
static int access_unanswered(struct paxosnl *nl, int error)
{
	const struct access *a = nl->access;
	const char *root = a->root;

	if (error == -EACCES)
		return access_refuse(nl, error, "no permission for %s/%s/%s%s: " GRANT_EITHER,
				     root, a->name, a->socket ? : PAXOS_ACCESS_WRITE,
				     a->local_id ? ", and no CAP_NET_ADMIN" : "", a->name, a->name);
	if (error != -ENOENT && error != -ECONNREFUSED)
		return nl_errorf(nl, error, "no answer from the service at %s/%s: %s", root,
				 a->name, strerror(-error));
	if (*nl->sandbox.root)
		return access_refuse(nl, -ENOENT,
				     "no such group, or the node of the sandbox is stopped");
	if (a->local_id)
		return access_refuse(nl, -EPERM,
				     "no permission: the process needs CAP_NET_ADMIN, or the service paxosd must run; "
				     GRANT_EITHER, a->name, a->name);
	return access_refuse(nl, -ENOENT, "no such group%s, and no service answers at %s/%s",
			     a->socket ? "" : " in this network namespace", root, a->name);
}

/* Get the error of a reply, and store its text. @rc is the result of receiving the reply. */
int access_result(struct paxosnl *nl, int rc, struct paxos_access_reply *reply)
{
	if (rc)
		return access_unanswered(nl, rc);
	if (!reply->error)
		return 0;
	reply->why[sizeof(reply->why) - 1] = '\0';
	rc = nl_error(nl, reply->error < 4096 ? -(int)reply->error : -EPROTO, reply->why);
	nl->refused = reply->refused;
	return rc;
}

static void access_note_failure(struct paxosnl *nl, int error)
{
	struct access *a = nl->access;

	a->failed = (struct paxos_access_reply){
		.error = (uint32_t)-error, .refused = nl->refused,
	};
	snprintf(a->failed.why, sizeof(a->failed.why), "%.460s", nl->error);
	a->hangs = error == -ETIMEDOUT;
	a->retry_at = nl_now() + (a->hangs ? ACCESS_PROMPT : ACCESS_RETRY) * 1000ull;
}

/*
 * Send a request, and wait for its first reply. Returns the connection or a negative errno.
 * *@passed must be -1, and the caller closes it in any case.
 */
int access_call(struct paxosnl *nl, const struct paxos_access_request *request,
		struct paxos_access_reply *reply, int *passed)
{
	const uint64_t now = nl_now(), end = now + 1000 * ACCESS_PROMPT;
	const bool opens = request->op == PAXOS_ACCESS_CHANNEL;
	struct access *a = nl->access;
	int fd, rc;

	*reply = a->failed;
	if (now < a->retry_at && (opens || a->hangs))
		return access_result(nl, 0, reply);
	for (;;) {
		fd = access_dial_best(a, request);
		rc = fd < 0 ? fd : access_receive(fd, reply, sizeof(*reply), passed, ACCESS_PROMPT);
		if (!rc && !reply->error)
			return fd;
		if (fd >= 0)
			close(fd);
		if (nl_now() >= end ||
		    (rc ? rc != -EAGAIN && rc != -ECONNRESET : reply->error != EUSERS))
			break;
		poll(NULL, 0, BUSY_PAUSE);
	}
	rc = access_result(nl, rc, reply);
	if (opens || rc == -ETIMEDOUT)
		access_note_failure(nl, rc);
	return rc;
}

/* Close the source if its group has ended, because it keeps the module loaded. */
void access_drop_ended(struct paxosnl *nl)
{
	struct paxos_channel_info info = { .call.size = sizeof(info) };

	if (!nl->access || !nl->source ||
	    paxosnl_channel_call(nl->source, PAXOS_CHANNEL_INFO, &info.call) != -ENODEV)
		return;
	paxosnl_channel_close(nl->source);
	nl->source = NULL;
}

static int access_renew(struct paxosnl *nl)
{
	const struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_CHANNEL };
	struct paxos_channel_info info = { .group_id = 0 };
	struct access *a = nl->access;
	struct paxos_access_reply reply;
	int passed = -1, rc = access_call(nl, &request, &reply, &passed);

	if (rc >= 0) {
		close(rc);
		paxosnl_channel_close(nl->source);
		nl->source = NULL;
		rc = passed < 0 ? nl_error(nl, -EMFILE, NULL) : channel_adopt(nl, passed, &info);
		a->lineage = rc ? 0 : (uint32_t)reply.number;
	}
	if (passed >= 0)
		close(passed);
	if (rc)
		return rc;
	a->known = (struct paxosnl_group){ .id = info.group_id, .name = a->name };
	memcpy(a->known.identity, reply.identity, sizeof(reply.identity));
	memcpy(a->known.incarnation, reply.incarnation, sizeof(reply.incarnation));
	access_forget_news(nl);
	nl->watch_at = 0;
	return 0;
}

/* A service of another network namespace may have a group of the same name. */
static int access_check_local(struct paxosnl *nl, const struct paxosnl_group *g)
{
	struct access *a = nl->access;

	if (a->local_id && (a->local_id != g->id || a->local_node != g->node))
		return access_refuse(nl, -EPERM,
				     "%s/%s belongs to the group of another network namespace: set PAXOS_RUN_DIR",
				     access_root(), a->name);
	a->local_id = 0;
	return 0;
}

/* Like watch_group(). After a success, &paxosnl.source belongs to the group that is described. */
static int access_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *g)
{
	const struct access *a = nl->access;
	struct paxos_channel_status s;
	int rc = 0, tries;

	if (strcmp(name, a->name))
		return nl_errorf(nl, -EINVAL, "the handle is for the group \"%s\"", a->name);
	for (tries = 0; !rc && tries <= CHANGES_MAX; tries++) {
		s = (struct paxos_channel_status){ .call.size = sizeof(s) };
		if (nl->source &&
		    !paxosnl_channel_call(nl->source, PAXOS_CHANNEL_STATUS, &s.call) &&
		    watch_lineage(&s) == a->lineage) {
			watch_describe(nl, g, &a->known, &s);
			return access_check_local(nl, g);
		}
		access_drop_ended(nl);
		rc = access_renew(nl);
	}
	return rc ? : nl_error(nl, -EAGAIN, "the group keeps changing");
}

/*
 * Has the service reported @bit since the last call with this bit? The service answers an
 * PAXOS_ACCESS_WAIT only when it has news, so this function waits for nothing.
 */
bool access_take_news(struct paxosnl *nl, uint32_t bit)
{
	const struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_WAIT };
	struct access *a = nl->access;
	struct paxos_access_reply reply;
	bool found;
	int rc;

	if (a->waiter < 0 && nl_now() >= a->wait_at) {
		a->waiter = access_dial_best(a, &request);
		a->wait_at = nl_now() + WAIT_PAUSE;
	}
	rc = a->waiter < 0 ? -ETIMEDOUT : access_receive(a->waiter, &reply, sizeof(reply), NULL, 0);
	if (rc != -ETIMEDOUT) {
		close(a->waiter);
		a->waiter = -1;
	}
	if (!rc && !reply.error) {
		a->news |= reply.number;
		a->wait_at = 0;
	}
	found = a->news & bit;
	a->news &= ~(uint64_t)bit;
	return found;
}

static int access_refuse_request(struct paxosnl *nl)
{
	return access_refuse(nl, -EPERM,
			     "no permission, CAP_NET_ADMIN in the group's network namespace is needed");
}

static int access_open_channel(struct paxosnl *nl, const char *group, uint32_t rights)
{
	struct paxosnl_group g;

	return access_group_get(nl, group, &g) ? :
	       (rights & PAXOS_CHANNEL_MAY_SUBMIT ? access_need_write(nl) : 0) ? :
	       channel_open_further(nl, rights);
}

static bool access_is_final(const struct paxosnl *nl, int error)
{
	(void)nl;
	return error == EACCES;
}

const struct mode service_mode = {
	.refuse = access_refuse_request,
	.open_like = access_open_like,
	.open_channel = access_open_channel,
	.group_get = access_group_get,
	.entry_dump = watch_entries_once,
	.is_final = access_is_final,
	.served = true,
};
