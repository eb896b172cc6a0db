// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The store of a handle that goes through the service. The process opens no file of the node. It
 * gets the blocks of a snapshot over its connection, and sends only its own state.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"

#define PIECE		65536u	/* bytes of the state in one message */

struct upload {
	int fd;
	int error;
};

static struct paxos_access_request remote_request(const struct store *st, enum paxos_access_op op)
{
	struct paxos_access_request request = { PAXOS_ACCESS_VERSION, op };

	memcpy(request.identity, st->group.identity, sizeof(request.identity));
	return request;
}

/* Will the request succeed when the service and the group are back? */
bool remote_is_away(int error)
{
	return error == -ENOENT || error == -ENOMEDIUM || error == -ETIMEDOUT ||
	       error == -ECONNRESET || error == -EUSERS || error == -EAGAIN;
}

/*
 * Like store_find() and its variants. @file is a PAXOS_ACCESS_FILE_*, 0 for the sessions, or an
 * instance for a segment.
 */
int remote_find(struct store *st, uint32_t op, uint64_t file, struct snapshot *s)
{
	struct paxos_access_request request = remote_request(st, op);
	struct paxos_access_reply reply;
	int rc;

	request.instance = file;
	rc = access_call(st->nl, &request, &reply, NULL);
	*s = (struct snapshot){ .fd = MAX(rc, -1), .remote = true };
	if (rc >= 0) {
		s->index_length = (size_t)reply.number;
		s->index = malloc(s->index_length);
		rc = !s->index ? -ENOMEM :
		     access_receive(s->fd, s->index, s->index_length, NULL, ACCESS_PROMPT) ? :
		     snapshot_parse(s);
		rc = access_result(st->nl, rc, &reply);
	}
	if (rc)
		snapshot_close(s);
	return remote_is_away(rc) ? -ENODATA : rc;
}

int remote_read_block(const struct snapshot *s, uint64_t block, void *bytes)
{
	uint32_t error = 0;
	const int rc = access_send(s->fd, &block, sizeof(block), -1, ACCESS_PATIENT) ? :
		       access_receive(s->fd, &error, sizeof(error), NULL, ACCESS_PATIENT);

	if (rc || error)
		return rc ? : error == EBADMSG ? -EBADMSG : -EIO;
	return access_receive(s->fd, bytes, snapshot_block_length(s, block), NULL, ACCESS_PATIENT);
}

static int upload_piece(const struct upload *u, const char *bytes, uint32_t length)
{
	return access_send(u->fd, &length, sizeof(length), -1, ACCESS_PATIENT) ? :
	       access_send(u->fd, bytes, length, -1, ACCESS_PATIENT);
}

static ssize_t upload_write(void *cookie, const char *bytes, size_t length)
{
	struct upload *u = cookie;
	size_t done;

	for (done = 0; done < length && !u->error; done += PIECE)
		u->error = upload_piece(u, bytes + done, (uint32_t)MIN(length - done, PIECE));
	if (!u->error)
		return (ssize_t)length;
	errno = -u->error;
	return 0;
}

/* The service keeps the state only if its last piece is empty, so a failure just sends no more. */
int remote_upload(struct paxosnl *nl, int fd, paxosnl_state_cb save, void *data)
{
	struct upload u = { .fd = fd };
	FILE *file = fopencookie(&u, "w", (cookie_io_functions_t){ .write = upload_write });
	struct paxos_access_reply reply;
	bool failed;

	if (!file)
		return nl_error(nl, -ENOMEM, NULL);
	failed = save && save(file, data);
	fclose(file);
	if (failed && !u.error)
		return nl_error(nl, -ECANCELED, "cannot save: the application has failed");
	u.error = u.error ? : upload_piece(&u, NULL, 0);
	/* If the service has closed the connection, its reply says why. */
	if (!u.error || u.error == -ECONNRESET)
		u.error = access_receive(fd, &reply, sizeof(reply), NULL, ACCESS_PATIENT);
	return access_result(nl, u.error, &reply);
}

/* Like snapshot_save_as(). Returns -EAGAIN while the service is away or busy. */
int remote_save(struct store *st, uint64_t instance, const struct label *label,
		paxosnl_state_cb save, void *data)
{
	const uint32_t op = !save ? PAXOS_ACCESS_SAVE_SESSIONS :
			    label ? PAXOS_ACCESS_SAVE_AS : PAXOS_ACCESS_SAVE;
	struct paxos_access_request request = remote_request(st, op);
	struct paxos_access_reply reply;
	int fd, rc;

	_Static_assert(sizeof(*label) == sizeof(request.label), "a request has a whole label");
	request.instance = instance;
	if (label)
		memcpy(request.label, label, sizeof(*label));
	fd = access_need_write(st->nl) ? : access_call(st->nl, &request, &reply, NULL);
	rc = fd < 0 ? fd : remote_upload(st->nl, fd, save, data);
	if (fd >= 0)
		close(fd);
	return remote_is_away(rc) ? -EAGAIN : rc;
}

/* Returns the connection, or -EAGAIN while the service is away. */
static int remote_call(struct store *st, uint32_t op, uint64_t instance, const struct label *label)
{
	struct paxos_access_request request = remote_request(st, op);
	struct paxos_access_reply reply;
	int fd;

	request.instance = instance;
	memcpy(request.label, label, sizeof(*label));
	fd = access_call(st->nl, &request, &reply, NULL);
	return remote_is_away(fd) ? -EAGAIN : fd;
}

/* Like the functions of durable.c. */
int remote_durable(struct store *st, uint32_t op, uint64_t instance, const struct label *label)
{
	const int fd = remote_call(st, op, instance, label);

	if (fd < 0)
		return fd;
	close(fd);
	return 0;
}

/* Returns a connection for remote_upload(). */
int remote_fix_base(struct store *st, uint64_t instance, const struct label *label)
{
	return remote_call(st, PAXOS_ACCESS_SAVE_FROZEN, instance, label);
}

/* Like store_keep_running(). It waits for no reply, because the service may hang. */
int remote_keep_running(struct store *st, int *fd)
{
	const struct paxos_access_request request = remote_request(st, PAXOS_ACCESS_RUNNING);
	struct paxos_access_reply reply = { .error = 0 };
	int rc = -ECONNRESET, result = 0;

	while (*fd >= 0 && !(rc = access_receive(*fd, &reply, sizeof(reply), NULL, 0)) &&
	       !reply.error)
		result = reply.number ? -ENODATA : result;
	if (rc == -ETIMEDOUT)
		return result;
	if (*fd >= 0)
		close(*fd);
	*fd = access_dial_best(st->nl->access, &request);
	return result;
}

/* It waits for no reply, because the service may hang. */
void remote_note_progress(const struct store *st)
{
	const struct paxos_access_request request = remote_request(st, PAXOS_ACCESS_PROGRESS);
	const int fd = access_dial_best(st->nl->access, &request);

	if (fd >= 0)
		close(fd);
}

int remote_begin_saving(struct store *st)
{
	const struct paxos_access_request request = remote_request(st, PAXOS_ACCESS_SAVING);
	struct paxos_access_reply reply;

	return access_call(st->nl, &request, &reply, NULL);
}

bool remote_is_saving(struct store *st)
{
	const struct paxos_access_request request = remote_request(st, PAXOS_ACCESS_IS_SAVING);
	struct paxos_access_reply reply;
	const int fd = access_call(st->nl, &request, &reply, NULL);

	if (fd >= 0)
		close(fd);
	return fd >= 0 && reply.number;
}

/* Let the service run a function of want.c. Like these, it leaves the handle's error as it is. */
void remote_mark(const struct store *st, uint32_t op)
{
	const struct paxos_access_request request = remote_request(st, op);
	struct paxosnl *nl = st->nl;
	const bool refused = nl->refused;
	struct paxos_access_reply reply;
	char error[sizeof(nl->error)];
	int fd;

	if (access_reads_only(nl))
		return;
	memcpy(error, nl->error, sizeof(error));
	fd = access_call(nl, &request, &reply, NULL);
	if (fd >= 0)
		close(fd);
	memcpy(nl->error, error, sizeof(error));
	nl->refused = refused;
}
