// SPDX-License-Identifier: GPL-2.0
/*
 * Answers one request of a program without privileges, in a process of its own. A request has a
 * fixed size, and names no path and no group. The service takes no descriptor from a peer, and
 * holds no lock that the helper needs while it waits for one.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/sockios.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "service.h"
#include "snapshot/condition.h"
#include "snapshot/segment.h"
#include "socket.h"
#include "types/digest.h"

#define WAIT_LOOK	50	/* ms between two looks at the files for PAXOS_ACCESS_WAIT */
#define RUNNING_LOOK	1000	/* likewise, for PAXOS_ACCESS_RUNNING and _REPORT */

/*
 * A handle keeps up to three connections open, and more while it saves. Reports may exceed this
 * limit, because their slots bound them.
 */
#define WAITS_MAX	(4 * CONDITIONS_MAX)

_Static_assert(WAITS_MAX + CONDITIONS_MAX < CONNECTIONS_USER, "requests that end need room");

/**
 * struct peer - a connection
 * @fd: its descriptor
 * @kind: the socket through which it came
 * @others: number of the user's other connections to that socket
 * @process: pidfd of the process that has connected, -1 = not known
 * @request: what the peer has sent
 * @st: the group and its directory
 * @segments: for PAXOS_ACCESS_FIND_SEGMENT, its segments
 * @origin: likewise, its identity before any recovery
 */
struct peer {
	int fd;
	enum socket_kind kind;
	unsigned int others;
	int process;
	struct paxos_access_request request;
	struct store st;
	struct segments segments;
	uint8_t origin[16];
};

/* The answer_*() functions return 0 if they have replied, and otherwise the error for the reply. */

static uint8_t block[SNAPSHOT_BLOCK];

static bool peer_send(const struct peer *p, const void *bytes, size_t length)
{
	return !access_send(p->fd, bytes, length, -1, ACCESS_PATIENT);
}

static int peer_receive(const struct peer *p, void *bytes, size_t length)
{
	return access_receive(p->fd, bytes, length, NULL, ACCESS_PATIENT);
}

/* Returns false if the process has ended. One outside this PID namespace stays unknown. */
static bool peer_find_process(struct peer *p)
{
	socklen_t length = sizeof(struct ucred);
	struct ucred peer;

	if (getsockopt(p->fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) || !peer.pid)
		return true;
	p->process = (int)syscall(SYS_pidfd_open, peer.pid, 0);
	return p->process >= 0 || errno != ESRCH;
}

/*
 * Like poll() for the peer's next message or its end. A child of fork() may keep the connection of
 * a process that has ended. If that child uses the handle, it connects again.
 */
static int peer_poll(const struct peer *p, int timeout)
{
	struct pollfd fds[] = { { p->fd, POLLIN }, { p->process, POLLIN } };
	const int ready = poll(fds, ARRAY_SIZE(fds), timeout);

	if (fds[1].revents)
		shutdown(p->fd, SHUT_RDWR);
	return ready;
}

static bool peer_accept(const struct peer *p, uint64_t number)
{
	const struct paxos_access_reply reply = { .number = number };

	return peer_send(p, &reply, sizeof(reply));
}

static void peer_fail(const struct peer *p, int error, bool refused, const char *why)
{
	struct paxos_access_reply reply = { .error = (uint32_t)-error, .refused = refused };

	snprintf(reply.why, sizeof(reply.why), "%.460s", why);
	peer_send(p, &reply, sizeof(reply));
}

/*
 * The kernel limits the descriptors that a user has sent and no process has read. So the connection
 * keeps its place until the peer has taken the channel or has closed its end.
 */
static void peer_await_reading(const struct peer *p)
{
	int unread, pause;

	for (pause = 1; !ioctl(p->fd, SIOCOUTQ, &unread) && unread; pause = MIN(2 * pause, 500))
		poll(NULL, 0, pause);
}

/* The status before and after the request shows that the aliases belong to the channel's group. */
static int describe_channel(struct store *st, struct paxosnl_channel *ch,
			    struct paxos_access_reply *reply)
{
	struct paxos_channel_status s[2] = { { { sizeof(*s) } }, { { sizeof(*s) } } };
	int rc = paxosnl_channel_call(ch, PAXOS_CHANNEL_STATUS, &s[0].call);

	if (!rc && paxosnl_group_get(st->nl, st->name, &st->group))
		rc = -ENODEV;
	rc = rc ? : paxosnl_channel_call(ch, PAXOS_CHANNEL_STATUS, &s[1].call);
	if (rc)
		return channel_refused(st->nl, ch, rc);
	reply->number = watch_lineage(&s[0]) == watch_lineage(&s[1]) ? watch_lineage(s) : 0;
	access_alias(reply->identity, st->group.identity);
	access_alias(reply->incarnation, st->group.incarnation);
	return 0;
}

/* Pass a further channel of @ch, which masks the running hashes. */
static int peer_pass_channel(struct peer *p, struct paxosnl_channel *ch, uint32_t rights,
			     const struct paxos_access_reply *reply)
{
	struct paxos_channel_open o = {
		.call.size = sizeof(o), .rights = rights | PAXOS_CHANNEL_MASKED,
	};
	int rc = holder_lend(ch, p->fd, p->st.name, p->kind) ? :
		 paxosnl_channel_call(ch, PAXOS_CHANNEL_OPEN, &o.call);

	if (rc)
		return channel_refused(p->st.nl, ch, rc);
	rc = access_send(p->fd, reply, sizeof(*reply), o.fd, ACCESS_PROMPT);
	close(o.fd);
	return rc ? nl_error(p->st.nl, -EAGAIN, "the service cannot pass a channel") : 0;
}

static int answer_channel(struct peer *p)
{
	const uint32_t rights = socket_rights(p->kind);
	struct paxos_access_reply reply = { .error = 0 };
	struct paxosnl_channel *ch;
	const int rc = paxosnl_channel_open_rights(p->st.nl, p->st.name, rights, &ch) ? :
		       describe_channel(&p->st, ch, &reply) ? :
		       peer_pass_channel(p, ch, rights, &reply);

	paxosnl_channel_close(ch);
	if (!rc)
		peer_await_reading(p);
	return rc;
}

/* Get the state of the group, and check that the peer has read the log that the group has now. */
static int peer_look(struct peer *p)
{
	const int rc = store_init(&p->st, p->st.nl, p->st.name);
	uint8_t alias[PAXOS_ACCESS_ALIAS];

	if (rc)
		return rc;
	access_alias(alias, p->st.group.identity);
	if (!p->st.group.has_identity || memcmp(alias, p->request.identity, sizeof(alias)))
		return nl_error(p->st.nl, -EAGAIN,
				"the node has not joined its group yet, or the group has just changed");
	return 0;
}

static uint64_t mask_hash(uint64_t hash, const void *origin)
{
	return paxos_digest_mask(origin, hash);
}

/* Returns a positive errno, as the peer gets it. */
static uint32_t peer_read_block(struct peer *p, const struct snapshot *s, uint64_t n)
{
	const int rc = snapshot_read_block(s, s->fd, n, block);

	if (rc && s->segment)
		segment_unreadable(&p->segments, s, rc);
	else if (rc && p->request.op == PAXOS_ACCESS_FIND && !s->durable)
		store_unreadable(&p->st, s, rc);
	else if (s->segment)
		segment_mask_block(block, snapshot_block_length(s, n), mask_hash, p->origin);
	return (uint32_t)-rc;
}

static void peer_send_blocks(struct peer *p, const struct snapshot *s)
{
	uint32_t error = 0;
	uint64_t n;

	while (!error && !peer_receive(p, &n, sizeof(n)) && n < s->blocks) {
		error = peer_read_block(p, s, n);
		if (!peer_send(p, &error, sizeof(error)) ||
		    (!error && !peer_send(p, block, snapshot_block_length(s, n))))
			return;
	}
}

/* A hole gives ENXIO, because ENOENT would tell the peer that the group is gone. */
static int peer_find_segment(struct peer *p, struct snapshot *s)
{
	struct paxos_base base;
	int rc = base_get(p->st.nl, p->st.name, p->st.group.prefix, &base);

	if (rc)
		return rc == -ERANGE ? -EAGAIN : rc;
	memcpy(p->origin, base.origin, sizeof(p->origin));
	rc = segments_open(&p->segments, &p->st);
	if (rc)
		return rc;
	rc = segment_find(&p->segments, p->request.instance, s);
	return rc == -ENOENT ? -ENXIO : rc;
}

static int peer_find(struct peer *p, struct snapshot *s)
{
	if (p->request.op == PAXOS_ACCESS_FIND_SEGMENT)
		return peer_find_segment(p, s);
	if (p->request.op != PAXOS_ACCESS_FIND)
		return store_find_sessions(&p->st, s);
	if (p->request.instance == PAXOS_ACCESS_FILE_NEWEST)
		return store_find_newest(&p->st, s);
	if (p->request.instance == PAXOS_ACCESS_FILE_DURABLE)
		return store_find_durable(&p->st, s);
	return store_find(&p->st, s);
}

static int answer_find(struct peer *p)
{
	struct snapshot s __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	const int rc = peer_find(p, &s);
	uint8_t *index;

	if (rc)
		return rc;
	index = snapshot_public_index(&s, paxos_digest_mask(s.base->origin, be64toh(s.base->hash)));
	if (!index)
		return nl_error(p->st.nl, -ENOMEM, NULL);
	if (peer_accept(p, s.index_length) && peer_send(p, index, s.index_length))
		peer_send_blocks(p, &s);
	free(index);
	return 0;
}

/* Receive the pieces of a state into @stream, or if that is NULL, into the file @to. */
static int peer_receive_state(struct peer *p, FILE *stream, int to, uint64_t limit)
{
	const uint64_t reserve = store_reserve(&p->st);
	uint64_t size = 0;
	uint32_t length;
	int rc;

	while (!(rc = peer_receive(p, &length, sizeof(length))) && length) {
		if (length > sizeof(block) || p->request.op == PAXOS_ACCESS_SAVE_SESSIONS)
			return nl_error(p->st.nl, -EPROTO, "invalid piece of a state");
		if (length > limit - size)
			return nl_errorf(p->st.nl, -EFBIG, "the state exceeds %" PRIu64
					 " bytes: root must run \"paxosctl service allow %s size BYTES\"",
					 limit, p->st.name);
		rc = peer_receive(p, block, length);
		if (!rc && stream)
			rc = fwrite(block, length, 1, stream) ? 0 : -errno;
		else if (!rc)
			rc = snapshot_check_room(to, length, reserve) ? :
			     snapshot_write_at(to, block, length, size);
		if (rc)
			break;
		size += length;
	}
	if (rc)
		nl_errorf(p->st.nl, rc, "the service cannot take the state: %s", strerror(-rc));
	return rc;
}

static struct label peer_label(const struct peer *p)
{
	struct label label;

	memcpy(&label, p->request.label, sizeof(label));
	label.name[PAXOSNL_NAME_MAX] = '\0';
	label.topic[PAXOSNL_NAME_MAX] = '\0';
	return label;
}

/* Saving locks the store, so it begins only when the whole state is here. */
static int peer_save(struct peer *p, int file, uint64_t limit)
{
	const int rc = !peer_accept(p, 0) ? -ECONNRESET :
		       peer_receive_state(p, NULL, file, limit) ? : peer_look(p);
	const struct label label = peer_label(p);
	const uint32_t op = p->request.op;

	if (rc)
		return rc;
	watch_keep(p->st.nl, p->st.name);
	return snapshot_save_as(p->st.nl, p->st.name, p->request.instance,
				op == PAXOS_ACCESS_SAVE_AS ? &label : NULL,
				op == PAXOS_ACCESS_SAVE_SESSIONS ? NULL : spool_save_cb, &file);
}

/* The service takes one state at a time, which bounds the space on the disk. */
static int answer_save(struct peer *p)
{
	const int lock = store_lock(&p->st, "receive", LOCK_EX | LOCK_NB);
	char path[PATH_MAX];
	struct allowed a;
	int file, rc;

	if (lock == -EWOULDBLOCK)
		return nl_error(p->st.nl, -EAGAIN, "another program is saving: try again");
	if (lock < 0)
		return lock;
	if (allowed_read(p->st.name, &a))
		return nl_error(p->st.nl, -EINVAL, "the service cannot read its settings");
	unlink(store_path(&p->st, "received", path));
	file = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (file < 0 || unlink(path))
		return nl_errorf(p->st.nl, -errno, "cannot make %s: %m", path);
	rc = peer_save(p, file, a.size);
	/* The peer may save again as soon as it has the reply. */
	close(file);
	close(lock);
	store_note_unsaved(&p->st, rc);
	if (!rc)
		peer_accept(p, 0);
	return rc;
}

/* A state that goes from the peer into its snapshot. @error and @why tell why that has failed. */
struct arrival {
	struct peer *peer;
	int error;
	char why[512];
};

static int arrival_cb(FILE *to, void *arrival)
{
	struct arrival *a = arrival;
	struct store *st = &a->peer->st;
	struct allowed allowed;

	if (allowed_read(st->name, &allowed))
		a->error = nl_error(st->nl, -EINVAL, "the service cannot read its settings");
	else
		a->error = peer_receive_state(a->peer, to, -1, allowed.size);
	snprintf(a->why, sizeof(a->why), "%s", paxosnl_error(st->nl));
	return a->error;
}

/* The peer may take any time to write its state before it sends the first piece. */
static int answer_save_frozen(struct peer *p)
{
	const struct label label = peer_label(p);
	struct paxosnl_sessions *t = NULL;
	struct fixed f = { .fd = -1 };
	struct arrival a = { p };
	int rc;

	watch_keep(p->st.nl, p->st.name);
	rc = store_fix_base(&p->st, p->request.instance, &label, &f) ? :
	     snapshot_sessions_at(&p->st, p->request.instance, true, &t);
	/* A channel would keep the module loaded. */
	watch_close(p->st.nl);
	if (!rc && peer_accept(p, 0))
		TEMP_FAILURE_RETRY(peer_poll(p, -1));
	rc = rc ? : peer_look(p) ? : snapshot_save_frozen(&p->st, &f, t, &label, arrival_cb, &a);
	store_note_unsaved(&p->st, rc);
	store_end_saving(f.fd);
	paxosnl_sessions_close(t);
	if (!rc)
		peer_accept(p, 0);
	return a.error ? nl_error(p->st.nl, a.error, a.why) : rc;
}

static int answer_mark(struct peer *p)
{
	if (p->request.op == PAXOS_ACCESS_NOTE)
		store_note_application(&p->st);
	else if (p->request.op == PAXOS_ACCESS_ANNOUNCE)
		store_announce_application(&p->st);
	else if (p->request.op == PAXOS_ACCESS_PROGRESS)
		store_note_progress(&p->st);
	else
		store_ask_save(&p->st);
	peer_accept(p, 0);
	return 0;
}

static int answer_durable(struct peer *p)
{
	const struct label label = peer_label(p);
	int rc;

	watch_keep(p->st.nl, p->st.name);
	if (p->request.op == PAXOS_ACCESS_DURABLE)
		rc = store_note_durable(&p->st, p->request.instance, &label);
	else if (p->request.op == PAXOS_ACCESS_DAMAGED)
		rc = store_quarantine_state(&p->st, PAXOSNL_STATE_DAMAGED, &label);
	else if (p->request.op == PAXOS_ACCESS_DIVERGED)
		rc = store_quarantine_state(&p->st, PAXOSNL_STATE_DIVERGED, &label);
	else if (p->request.op == PAXOS_ACCESS_REJECT)
		rc = store_reject(&p->st, p->request.instance, &label);
	else
		rc = store_withdraw_durable(&p->st, p->request.instance, &label);
	if (!rc)
		peer_accept(p, 0);
	return rc;
}

static int peer_may_stay(struct peer *p)
{
	return p->others < WAITS_MAX ? 0 :
	       nl_error(p->st.nl, -EAGAIN, "this user has too many connections");
}

static int answer_running(struct peer *p)
{
	bool goes_on;
	int lock = -1;

	goes_on = peer_accept(p, store_keep_running(&p->st, &lock) == -ENODATA);
	while (goes_on && peer_poll(p, RUNNING_LOOK) <= 0 && !peer_look(p))
		goes_on = store_keep_running(&p->st, &lock) != -ENODATA || peer_accept(p, 1);
	store_end_saving(lock);
	return 0;
}

/* The peer's clock may be that of another time namespace, so it tells an age. */
static int peer_take_condition(struct peer *p, struct condition *c)
{
	const uint64_t now = nl_now();
	struct paxos_access_vitals v;

	if (p->request.op != PAXOS_ACCESS_REPORT || p->request.instance >= CONDITION_LEVELS)
		return nl_error(p->st.nl, -EINVAL, "invalid report");
	memcpy(&v, p->request.identity, sizeof(v));
	c->level = p->request.instance;
	c->vitals = (struct vitals){ 0, v.size, v.device };
	memcpy(&c->says, p->request.label, sizeof(c->says));
	if (v.silence)
		c->vitals.alive_at = now - MIN(now - 1, v.silence * 1000ull);
	return 0;
}

static int peer_take_scrub(struct peer *p, struct condition_scrub *scrub)
{
	scrub->telling = SCRUB_TOLD;
	memcpy(&scrub->progress, p->request.label, sizeof(scrub->progress));
	if (scrub->progress.result > PAXOSNL_SCRUB_SKIPPED)
		return nl_error(p->st.nl, -EINVAL, "invalid result of a scrub");
	return 0;
}

static int peer_show_condition(struct peer *p, struct condition_slot *slot,
			       const struct condition *c)
{
	return store_init(&p->st, p->st.nl, p->st.name) ? : store_show_condition(&p->st, slot, c);
}

/* Each further request on the connection replaces the report or the scrub, and gets no reply. */
static int answer_report(struct peer *p)
{
	struct condition_slot slot = { .fd = -1 };
	struct condition c = { .level = 0 };
	int rc = peer_take_condition(p, &c) ? : peer_show_condition(p, &slot, &c);
	const bool accepted = !rc && peer_accept(p, PAXOS_ACCESS_TAKES_SCRUB);

	while (accepted && !rc) {
		if (peer_poll(p, RUNNING_LOOK) > 0) {
			if (peer_receive(p, &p->request, sizeof(p->request)))
				break;
			rc = p->request.op == PAXOS_ACCESS_SCRUB ? peer_take_scrub(p, &c.scrub) :
								   peer_take_condition(p, &c);
		}
		rc = rc ? : peer_show_condition(p, &slot, &c);
	}
	store_end_saving(slot.fd);
	return rc;
}

/* The lock lasts as long as the connection. Nothing waits for it. */
static int answer_saving(struct peer *p)
{
	const int lock = peer_may_stay(p) ? : store_begin_saving(&p->st);

	if (lock < 0)
		return lock;
	if (peer_accept(p, 0))
		peer_poll(p, -1);
	store_end_saving(lock);
	return 0;
}

static int answer_is_saving(struct peer *p)
{
	peer_accept(p, store_is_saving(&p->st));
	return 0;
}

static bool peer_lacks_files(const struct peer *p)
{
	char path[PATH_MAX];

	return store_is_empty(&p->st) && access(store_path(&p->st, "durable", path), F_OK);
}

/* Pause before the first look, too, because the peer asks again at once. */
static int answer_wait(struct peer *p)
{
	const int rc = p->others >= WAITS_MAX ?
		       nl_error(p->st.nl, -EUSERS, "this user has too many connections") :
		       store_init(&p->st, p->st.nl, p->st.name);
	uint64_t news = 0;

	if (rc)
		return rc;
	while (!news && !peer_poll(p, WAIT_LOOK))
		news = (store_save_is_asked(&p->st) ? PAXOS_ACCESS_WANTED : 0) |
		       (peer_lacks_files(p) ? PAXOS_ACCESS_MISSING : 0);
	peer_accept(p, news);
	return 0;
}

static int answer_failed(struct peer *p)
{
	const uint64_t instance = p->request.instance & ~PAXOS_ACCESS_READER;
	const bool saves = !(p->request.instance & PAXOS_ACCESS_READER);
	const struct label label = peer_label(p);
	uint64_t ahead = 0;
	int rc;

	if (p->request.op == PAXOS_ACCESS_PASSED)
		rc = store_note_passed(&p->st, saves, instance, &label, &ahead);
	else if (instance > p->st.group.prefix)
		rc = nl_errorf(p->st.nl, -ERANGE, "instance %" PRIu64 " is not decided", instance);
	else
		rc = store_note_failed(&p->st, saves, instance, &label);
	if (!rc)
		peer_accept(p, ahead);
	return rc;
}

static int answer_transfer(struct peer *p)
{
	struct lead_move m = { &p->st };
	const int rc = transfer_for_program(&m, p->request.instance);

	if (rc) {
		p->st.nl->refused = rc != -ETIMEDOUT;
		return rc;
	}
	peer_accept(p, 0);
	if (m.machine.attempts)
		transfer_log(&m);
	return 0;
}

static int answer_request(struct peer *p)
{
	switch (p->request.op) {
	case PAXOS_ACCESS_FAILED:
	case PAXOS_ACCESS_PASSED:
		return peer_look(p) ? : answer_failed(p);
	case PAXOS_ACCESS_CHANNEL:
		return answer_channel(p);
	case PAXOS_ACCESS_FIND:
	case PAXOS_ACCESS_FIND_SESSIONS:
	case PAXOS_ACCESS_FIND_SEGMENT:
		return peer_look(p) ? : answer_find(p);
	case PAXOS_ACCESS_SAVE:
	case PAXOS_ACCESS_SAVE_AS:
	case PAXOS_ACCESS_SAVE_SESSIONS:
		return peer_look(p) ? : answer_save(p);
	case PAXOS_ACCESS_NOTE:
	case PAXOS_ACCESS_ANNOUNCE:
	case PAXOS_ACCESS_ASK:
	case PAXOS_ACCESS_PROGRESS:
		return peer_look(p) ? : answer_mark(p);
	case PAXOS_ACCESS_WAIT:
		return answer_wait(p);
	case PAXOS_ACCESS_DURABLE:
	case PAXOS_ACCESS_WITHDRAW:
	case PAXOS_ACCESS_DAMAGED:
	case PAXOS_ACCESS_DIVERGED:
	case PAXOS_ACCESS_REJECT:
		return peer_look(p) ? : answer_durable(p);
	case PAXOS_ACCESS_SAVING:
		return peer_look(p) ? : answer_saving(p);
	case PAXOS_ACCESS_IS_SAVING:
		return peer_look(p) ? : answer_is_saving(p);
	case PAXOS_ACCESS_RUNNING:
		return peer_may_stay(p) ? : peer_look(p) ? : answer_running(p);
	case PAXOS_ACCESS_SAVE_FROZEN:
		return peer_may_stay(p) ? : peer_look(p) ? : answer_save_frozen(p);
	case PAXOS_ACCESS_REPORT:
		return answer_report(p);
	case PAXOS_ACCESS_TRANSFER:
		return peer_look(p) ? : answer_transfer(p);
	default:
		return nl_error(p->st.nl, -EOPNOTSUPP, "the service does not know this request");
	}
}

/* The process must end afterwards, which closes all that is still open. */
void answer_connection(int fd, const char *name, enum socket_kind kind, unsigned int others)
{
	struct peer p = { fd, kind, others, .process = -1, .st.name = name };
	int rc;

	if (others >= CONNECTIONS_USER)
		return peer_fail(&p, -EUSERS, true, "this user has too many connections");
	if (access_receive(fd, &p.request, sizeof(p.request), NULL, ACCESS_PROMPT))
		return;
	if (!peer_find_process(&p))
		shutdown(fd, SHUT_RDWR);
	if (p.request.version != PAXOS_ACCESS_VERSION)
		return peer_fail(&p, -EPROTONOSUPPORT, false,
				 "the service is older than the library: upgrade and restart it");
	if (kind == SOCKET_READ && p.request.op > PAXOS_ACCESS_FIND_SESSIONS &&
	    p.request.op != PAXOS_ACCESS_FIND_SEGMENT)
		return peer_fail(&p, -EPERM, true, "this socket is for reading only");
	rc = module_is_loaded() ? paxosnl_open(&p.st.nl) : -ENOENT;
	if (rc)
		return peer_fail(&p, rc, false,
				 rc == -ENOENT ? "the kernel module is not loaded" : strerror(-rc));
	/* The peer then hears of a save that hangs before it gives up. */
	p.st.nl->lock_patience = ACCESS_PATIENT / 2;
	rc = answer_request(&p);
	if (rc)
		peer_fail(&p, rc, paxosnl_refused(p.st.nl), paxosnl_error(p.st.nl));
}
