// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The handle: one generic netlink socket, its requests, and the replies.
 *
 * The kernel runs a request inside the system call that sends the request. So the reply is in the
 * socket's queue when that call returns, unless the queue was full of events and the kernel dropped
 * the reply. Events arrive on the same socket at any time. An event that comes between a request
 * and its reply is kept for the next read.
 */
#include <errno.h>
#include <net/if.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/socket.h>

#include "access.h"
#include "nl.h"

/*
 * Longest wait for each part of a dump, in ms. The kernel makes the next part when this process has
 * read the previous one.
 */
#define NL_DUMP_TIMEOUT		30000

/* NLMSGERR_ATTR_MISS_TYPE, which the headers before Linux 6.1 lack. */
#define NL_ERR_MISS_TYPE	5

/*
 * Size of the socket's receive buffer in bytes. The kernel takes the memory only when it is needed.
 * The event that reports a value as decided has only a few bytes, but takes more than a kilobyte of
 * the buffer. So with the default size of 208 KiB, events are lost as soon as a few hundred values
 * are in flight.
 */
#define NL_RECEIVE_BUFFER	(2 * 1024 * 1024)

/* Store the text of an error in the handle, and return the error. */
int nl_errorf(struct paxosnl *nl, int error, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(nl->error, sizeof(nl->error), format, args);
	va_end(args);
	nl->refused = false;
	return error;
}

/* Like nl_errorf(), but with a constant text. If @text is NULL, use the text of strerror(). */
int nl_error(struct paxosnl *nl, int error, const char *text)
{
	return nl_errorf(nl, error, "%s", text ? text : strerror(-error));
}

void nl_parse_nested(const struct nlattr *nest, const struct nlattr **tb,
		     uint16_t max)
{
	const struct nlattr *attr;

	memset(tb, 0, sizeof(*tb) * (max + 1u));
	nl_for_each_nested(attr, nest)
		if (nl_type(attr) <= max)
			tb[nl_type(attr)] = attr;
}

void nl_parse(const struct nlmsghdr *nlh, const struct nlattr **tb,
	      uint16_t max)
{
	const struct nlattr *attr;

	memset(tb, 0, sizeof(*tb) * (max + 1u));
	nl_for_each_genl(attr, nlh)
		if (nl_type(attr) <= max)
			tb[nl_type(attr)] = attr;
}

uint32_t nl_u32(const struct nlattr *attr)
{
	uint32_t number;

	if (!attr || attr->nla_len != sizeof(*attr) + sizeof(number))
		return 0;
	memcpy(&number, attr + 1, sizeof(number));
	return number;
}

uint64_t nl_u64(const struct nlattr *attr)
{
	uint64_t number;

	if (!attr || attr->nla_len != sizeof(*attr) + sizeof(number))
		return 0;
	memcpy(&number, attr + 1, sizeof(number));
	return number;
}

const char *nl_string(const struct nlattr *attr)
{
	if (!attr || mnl_attr_validate(attr, MNL_TYPE_NUL_STRING) < 0)
		return NULL;
	return mnl_attr_get_str(attr);
}

bool nl_bytes(const struct nlattr *attr, void *to, size_t length)
{
	if (!attr || attr->nla_len != sizeof(*attr) + length)
		return false;
	memcpy(to, attr + 1, length);
	return true;
}

void nl_address(struct paxosnl_address *address, const struct nlattr *ipv4,
		const struct nlattr *ipv6, const struct nlattr *port)
{
	uint16_t number;

	memset(address, 0, sizeof(*address));
	if (nl_bytes(ipv4, &address->v4, sizeof(address->v4)))
		address->family = AF_INET;
	else if (nl_bytes(ipv6, &address->v6, sizeof(address->v6)))
		address->family = AF_INET6;
	if (nl_bytes(port, &number, sizeof(number)))
		address->port = ntohs(number);
}

void nl_put_address(struct nlmsghdr *nlh, uint16_t ipv4, uint16_t ipv6,
		    uint16_t port, const struct paxosnl_address *address)
{
	if (address->family == AF_INET)
		mnl_attr_put(nlh, ipv4, sizeof(address->v4), &address->v4);
	else if (address->family == AF_INET6)
		mnl_attr_put(nlh, ipv6, sizeof(address->v6), &address->v6);
	if (address->port)
		mnl_attr_put_u16(nlh, port, htons(address->port));
}

struct nlmsghdr *nl_request(struct paxosnl *nl, uint8_t command,
			    uint16_t flags)
{
	struct genlmsghdr *genl;
	struct nlmsghdr *nlh;

	nlh = mnl_nlmsg_put_header(nl->request);
	nlh->nlmsg_type = nl->family;
	nlh->nlmsg_flags = NLM_F_REQUEST | flags;
	genl = mnl_nlmsg_put_extra_header(nlh, sizeof(*genl));
	genl->cmd = command;
	genl->version = PAXOS_GENL_VERSION;
	return nlh;
}

/* Decode the error and its text from an NLMSG_ERROR or NLMSG_DONE. */
static int nl_decode_error(struct paxosnl *nl, const struct nlmsghdr *nlh)
{
	const struct nlattr *tb[NL_ERR_MISS_TYPE + 1] = { NULL };
	const struct nlattr *attr;
	const char *text = NULL;
	size_t offset = sizeof(int);
	char missing[48];
	int error;

	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(error))
		return nl_error(nl, -EBADMSG, NULL);
	memcpy(&error, mnl_nlmsg_get_payload(nlh), sizeof(error));
	if (error >= 0)
		return 0;
	if (nlh->nlmsg_type == NLMSG_ERROR) {
		const struct nlmsgerr *err = mnl_nlmsg_get_payload(nlh);

		offset = sizeof(*err);
		if (!(nlh->nlmsg_flags & NLM_F_CAPPED))
			offset += mnl_nlmsg_get_payload_len(&err->msg);
	}
	if (nlh->nlmsg_flags & NLM_F_ACK_TLVS &&
	    mnl_nlmsg_get_payload_len(nlh) > offset) {
		nl_for_each(attr, mnl_nlmsg_get_payload_offset(nlh, offset),
			    mnl_nlmsg_get_payload_tail(nlh))
			if (mnl_attr_get_type(attr) <= NL_ERR_MISS_TYPE)
				tb[mnl_attr_get_type(attr)] = attr;
		text = nl_string(tb[NLMSGERR_ATTR_MSG]);
		if (!text && tb[NL_ERR_MISS_TYPE]) {
			snprintf(missing, sizeof(missing),
				 "attribute %u is missing",
				 nl_u32(tb[NL_ERR_MISS_TYPE]));
			text = missing;
		}
	}
	if (!text && error == -EPERM)
		text = "no permission, CAP_NET_ADMIN is needed";
	if (text && *text)
		nl_error(nl, error, text);
	else
		nl_error(nl, error, NULL);
	nl->refused = true;
	return error;
}

/*
 * Read one datagram from the kernel. The socket is connected to the kernel, so datagrams from other
 * senders can arrive only through a multicast group. Therefore the sender is checked only if the
 * handle has subscribed to such a group.
 *
 * Return the length of the datagram, which can exceed the size of the buffer, or -1.
 */
ssize_t kernel_read(struct paxosnl *nl, int flags)
{
	const int fd = mnl_socket_get_fd(nl->socket);
	struct sockaddr_nl from = { .nl_family = AF_UNSPEC };
	struct iovec iov = {
		.iov_base = nl->buffer,
		.iov_len = NL_BUFFER_SIZE,
	};
	struct msghdr msg = {
		.msg_name = &from,
		.msg_namelen = sizeof(from),
		.msg_iov = &iov,
		.msg_iovlen = 1,
	};
	ssize_t length;

	if (!nl->subscribed)
		return recvfrom(fd, nl->buffer, NL_BUFFER_SIZE,
				flags | MSG_TRUNC, NULL, NULL);
	do
		length = recvmsg(fd, &msg, flags | MSG_TRUNC);
	while (length >= 0 && from.nl_pid != 0);
	return length;
}

/*
 * Does the datagram in the buffer report that the module's family was removed? The kernel sends
 * such a datagram for every generic netlink family, see nl_watch_family().
 */
static bool nl_is_family_removal(const struct paxosnl *nl, int length)
{
	const struct nlmsghdr *nlh = (const struct nlmsghdr *)nl->buffer;
	const struct genlmsghdr *genl = mnl_nlmsg_get_payload(nlh);
	const struct nlattr *tb[CTRL_ATTR_FAMILY_ID + 1];
	uint16_t family;

	if (!mnl_nlmsg_ok(nlh, length) || nlh->nlmsg_type != GENL_ID_CTRL ||
	    nlh->nlmsg_len < NLMSG_LENGTH(sizeof(*genl)) || genl->cmd != CTRL_CMD_DELFAMILY)
		return false;
	nl_parse(nlh, tb, CTRL_ATTR_FAMILY_ID);
	return nl_bytes(tb[CTRL_ATTR_FAMILY_ID], &family, sizeof(family)) && family == nl->family;
}

/*
 * Read one datagram into the buffer. Wait for at most @timeout ms, negative = no limit. Return the
 * length of the datagram, 0 if none came, or a negative errno. -ENOBUFS means that the kernel has
 * dropped datagrams because the queue was full.
 */
int nl_receive(struct paxosnl *nl, int timeout)
{
	struct pollfd pollfd;
	ssize_t length;
	int ready;

	if (!nl_has_socket(nl))
		return 0;
	/* A wait without limit can block in the read itself, which saves a system call. */
	length = nl_mode(nl)->read(nl, timeout < 0 ? 0 : MSG_DONTWAIT);
	if (length < 0 && errno == EAGAIN) {
		if (!timeout)
			return 0;
		pollfd.fd = mnl_socket_get_fd(nl->socket);
		pollfd.events = POLLIN;
		ready = poll(&pollfd, 1, timeout);
		if (ready < 0)
			return nl_error(nl, -errno, NULL);
		if (!ready)
			return 0;
		length = nl_mode(nl)->read(nl, MSG_DONTWAIT);
		if (length < 0 && errno == EAGAIN)
			return 0;
	}
	if (length < 0)
		return nl_error(nl, -errno, NULL);
	if (length > NL_BUFFER_SIZE)
		return nl_error(nl, -EMSGSIZE, NULL);
	if (nl->subscribed && nl_is_family_removal(nl, (int)length))
		nl->unloaded = true;
	return (int)length;
}

bool nl_is_event(const struct paxosnl *nl, const struct nlmsghdr *nlh)
{
	const struct genlmsghdr *genl = mnl_nlmsg_get_payload(nlh);

	if (nlh->nlmsg_type == NLMSG_ERROR)
		return nlh->nlmsg_seq & NL_UNAWAITED;
	if (nlh->nlmsg_type != nl->family || mnl_nlmsg_get_payload_len(nlh) < sizeof(*genl))
		return false;
	switch (genl->cmd) {
	case PAXOS_CMD_GROUP_NTF:
	case PAXOS_CMD_GROUP_DEL_NTF:
	case PAXOS_CMD_ALARM_NTF:
	case PAXOS_CMD_MEMBER_NTF:
	case PAXOS_CMD_MEMBER_DEL_NTF:
	case PAXOS_CMD_DECIDED_NTF:
	case PAXOS_CMD_PROMISE_NTF:
	case PAXOS_CMD_REFUSED_NTF:
	case PAXOS_CMD_CHOSEN_NTF:
	case PAXOS_CMD_GRANT_NTF:
	case PAXOS_CMD_LEADER_NTF:
	case PAXOS_CMD_BARRIER_NTF:
	case PAXOS_CMD_SUBMITTED_NTF:
		return true;
	default:
		return false;
	}
}

static void nl_event_keep(struct paxosnl *nl, const struct nlmsghdr *nlh)
{
	struct nl_event *event;

	event = malloc(sizeof(*event) + nlh->nlmsg_len);
	if (!event) {
		nl->overrun = true;
		return;
	}
	event->next = NULL;
	event->length = nlh->nlmsg_len;
	memcpy(event->message, nlh, nlh->nlmsg_len);
	*nl->events_end = event;
	nl->events_end = &event->next;
}

static void nl_events_keep_from(struct paxosnl *nl, const struct nlmsghdr *nlh,
				int length)
{
	for (; mnl_nlmsg_ok(nlh, length); nlh = mnl_nlmsg_next(nlh, &length))
		if (nl_is_event(nl, nlh))
			nl_event_keep(nl, nlh);
}

/* The buffer holds a datagram. Keep its events for the next paxosnl_event_read(). */
void nl_events_keep(struct paxosnl *nl, int length)
{
	nl_events_keep_from(nl, (const struct nlmsghdr *)nl->buffer, length);
}

/*
 * The delivery of events has stopped in the middle of a datagram. Keep the remaining events. Put
 * them at the front of the list, because they arrived before the events that the list already
 * contains.
 */
void nl_events_keep_first(struct paxosnl *nl, const struct nlmsghdr *nlh,
			  int length)
{
	struct nl_event *later = nl->events, **end = nl->events_end;

	nl->events = NULL;
	nl->events_end = &nl->events;
	nl_events_keep_from(nl, nlh, length);
	if (later) {
		*nl->events_end = later;
		nl->events_end = end;
	}
}

/*
 * Return the datagram that was read last. Switch buffers, so that the next read does not overwrite
 * this datagram.
 */
const struct nlmsghdr *nl_swap(struct paxosnl *nl)
{
	const struct nlmsghdr *nlh = (const struct nlmsghdr *)nl->buffer;

	nl->buffer = nl->buffers[nl->buffer == nl->buffers[0]];
	return nlh;
}

/* Take the oldest kept event. The caller frees it. */
struct nl_event *nl_event_take(struct paxosnl *nl)
{
	struct nl_event *event = nl->events;

	if (event) {
		nl->events = event->next;
		if (!nl->events)
			nl->events_end = &nl->events;
	}
	return event;
}

int nl_need_socket(struct paxosnl *nl)
{
	return nl_has_socket(nl) ? 0 : nl_mode(nl)->refuse(nl);
}

static int nl_send_as(struct paxosnl *nl, struct nlmsghdr *nlh,
		      uint32_t sequence)
{
	if (!nl_has_socket(nl))
		return nl_need_socket(nl);
	if (nl->busy)
		return nl_error(nl, -EBUSY, NULL);
	nlh->nlmsg_seq = sequence;
	if (sendto(mnl_socket_get_fd(nl->socket), nlh, nlh->nlmsg_len, 0, NULL,
		   0) < 0)
		return nl_error(nl, -errno, NULL);
	return 0;
}

static int nl_send(struct paxosnl *nl, struct nlmsghdr *nlh)
{
	/* Skip the reserved numbers: events use 0, and nl_send_only() uses NL_UNAWAITED and up. */
	if (++nl->sequence == NL_UNAWAITED)
		nl->sequence = 1;
	return nl_send_as(nl, nlh, nl->sequence);
}

/*
 * Send a request without asking for an ACK. If the kernel refuses the request, the refusal arrives
 * as an event.
 */
int nl_send_only(struct paxosnl *nl, struct nlmsghdr *nlh, uint32_t *request)
{
	nl->unawaited = (nl->unawaited + 1) & ~NL_UNAWAITED;
	*request = nl->unawaited;
	return nl_send_as(nl, nlh, nl->unawaited | NL_UNAWAITED);
}

/* Decode an event that reports a refusal. Store the error text in the handle. */
int nl_refusal(struct paxosnl *nl, const struct nlmsghdr *nlh)
{
	int rc = nl_decode_error(nl, nlh);

	nl->refused = false;
	return rc;
}

/*
 * Read until the reply is complete, and pass its messages to the callback. If the callback returns
 * a value other than 0, read the remaining messages without passing them on, and return that value.
 */
static int nl_replies(struct paxosnl *nl, nl_cb cb, void *data, bool dump)
{
	const uint64_t limit = 1000ull * (dump ? NL_DUMP_TIMEOUT : nl_mode(nl)->patience);
	uint64_t deadline = nl_now() + limit;
	const struct nlmsghdr *nlh;
	int length, rc = 0;

	for (;;) {
		const uint64_t now = nl_now();

		/*
		 * Events and signals do not extend the deadline, because the reply may be lost.
		 * After the deadline, still read until the queue is empty, because the reply may
		 * be queued behind many events.
		 */
		length = nl_receive(nl, now < deadline ? (int)((deadline - now + 999) / 1000) : 0);
		if (!length)
			return nl_error(nl, -ETIMEDOUT,
					"no answer from the kernel");
		if (length == -ENOBUFS) {
			nl->overrun = true;
			continue;
		}
		if (length == -EINTR)
			continue;
		if (length < 0)
			return length;
		nlh = (const struct nlmsghdr *)nl->buffer;
		for (; mnl_nlmsg_ok(nlh, length);
		     nlh = mnl_nlmsg_next(nlh, &length)) {
			if (nl_is_event(nl, nlh)) {
				nl_event_keep(nl, nlh);
				continue;
			}
			if (nlh->nlmsg_seq != nl->sequence)
				continue;
			if (nlh->nlmsg_flags & NLM_F_DUMP_INTR)
				nl->interrupted = true;
			if (nlh->nlmsg_type == NLMSG_ERROR ||
			    nlh->nlmsg_type == NLMSG_DONE) {
				int error = nl_decode_error(nl, nlh);

				/* The request asked for data, and the kernel sent none. */
				if (!error && cb && !dump)
					return nl_error(nl, -EBADMSG, NULL);
				return error ? error : rc;
			}
			if (cb && !rc) {
				nl->busy = true;
				rc = cb(nl, nlh, data);
				nl->busy = false;
			}
			/* A request with @cb has one reply and no ACK, unless it is a dump. */
			if (cb && !dump)
				return rc;
			deadline = nl_now() + limit;
		}
	}
}

/*
 * Send a request. If @cb is NULL, wait for the ACK. Otherwise wait for the single reply and pass it
 * to @cb. The reply stays in the buffer, so the caller can still use it afterwards.
 */
int nl_talk(struct paxosnl *nl, struct nlmsghdr *nlh, nl_cb cb, void *data)
{
	int rc;

	if (!cb)
		nlh->nlmsg_flags |= NLM_F_ACK;
	rc = nl_send(nl, nlh);
	return rc ? rc : nl_replies(nl, cb, data, false);
}

int nl_dump(struct paxosnl *nl, struct nlmsghdr *nlh, nl_cb cb, void *data)
{
	int rc;

	nlh->nlmsg_flags |= NLM_F_DUMP;
	nl->interrupted = false;
	rc = nl_send(nl, nlh);
	return rc ? rc : nl_replies(nl, cb, data, true);
}

static void nl_mcgrp_decode(struct paxosnl *nl, const struct nlattr *nest,
			    size_t index)
{
	const struct nlattr *tb[CTRL_ATTR_MCAST_GRP_MAX + 1];
	struct nl_mcgrp *mcgrp = &nl->mcgrps[index];
	const char *name;

	nl_parse_nested(nest, tb, CTRL_ATTR_MCAST_GRP_MAX);
	name = nl_string(tb[CTRL_ATTR_MCAST_GRP_NAME]);
	if (name)
		snprintf(mcgrp->name, sizeof(mcgrp->name), "%s", name);
	mcgrp->id = nl_u32(tb[CTRL_ATTR_MCAST_GRP_ID]);
}

static int nl_family_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			void *data)
{
	const struct nlattr *tb[CTRL_ATTR_MAX + 1];
	uint16_t *family = data;
	const struct nlattr *nest;
	size_t count = 0;

	nl_parse(nlh, tb, CTRL_ATTR_MAX);
	if (!nl_bytes(tb[CTRL_ATTR_FAMILY_ID], family, sizeof(*family)))
		return nl_error(nl, -EBADMSG, NULL);
	if (tb[CTRL_ATTR_MCAST_GROUPS])
		nl_for_each_nested(nest, tb[CTRL_ATTR_MCAST_GROUPS])
			if (count < ARRAY_SIZE(nl->mcgrps))
				nl_mcgrp_decode(nl, nest, count++);
	return 0;
}

/* Ask the kernel for the number that the module's family has now. */
static int nl_resolve_family(struct paxosnl *nl, uint16_t *family)
{
	struct nlmsghdr *nlh = nl_request(nl, CTRL_CMD_GETFAMILY, 0);
	struct genlmsghdr *genl = mnl_nlmsg_get_payload(nlh);

	nlh->nlmsg_type = GENL_ID_CTRL;
	genl->version = 1;
	mnl_attr_put_strz(nlh, CTRL_ATTR_FAMILY_NAME, PAXOS_GENL_NAME);
	return nl_talk(nl, nlh, nl_family_cb, family);
}

/*
 * Ask the kernel whether the module was unloaded, and set nl->unloaded if it was. A module that is
 * loaded again gets a new family number, so compare the numbers.
 */
int nl_check_family(struct paxosnl *nl)
{
	uint16_t family = 0;
	const int rc = nl_resolve_family(nl, &family);

	if (rc && rc != -ENOENT)
		return rc;
	nl->unloaded |= family != nl->family;
	return 0;
}

/*
 * When the module is unloaded, the kernel drops all subscriptions to the module's events. A program
 * would then wait for ever. So also subscribe to the events of the generic netlink controller,
 * which reports the removal of each family. The controller's multicast group always has the number
 * GENL_ID_CTRL.
 */
static int nl_watch_family(struct paxosnl *nl)
{
	uint32_t controller = GENL_ID_CTRL;

	if (mnl_socket_setsockopt(nl->socket, NETLINK_ADD_MEMBERSHIP, &controller,
				  sizeof(controller)))
		return nl_error(nl, -errno, NULL);
	nl->subscribed = true;
	/* The module may have been unloaded before this call. */
	return nl_check_family(nl);
}

int nl_unloaded(struct paxosnl *nl)
{
	return nl_error(nl, -ENODEV, "the module was unloaded");
}

int kernel_subscribe(struct paxosnl *nl, uint32_t id)
{
	const int rc = nl->subscribed ? 0 : nl_watch_family(nl);

	if (rc)
		return rc;
	if (nl->unloaded)
		return nl_unloaded(nl);
	if (!mnl_socket_setsockopt(nl->socket, NETLINK_ADD_MEMBERSHIP, &id, sizeof(id)))
		return 0;
	if (errno != EPERM)
		return nl_error(nl, -errno, NULL);
	nl_error(nl, -EPERM, "no permission, CAP_NET_ADMIN is needed");
	nl->refused = true;
	return -EPERM;
}

/* Connect to the kernel, so that no other process can send to this socket. */
static int nl_connect(struct mnl_socket *socket)
{
	const struct sockaddr_nl kernel = { .nl_family = AF_NETLINK };

	return connect(mnl_socket_get_fd(socket),
		       (const struct sockaddr *)&kernel, sizeof(kernel));
}

/*
 * Bind to a random netlink port number, because the kernel identifies the owner of a ballot by this
 * number. The default port number is the process id, which is not unique. Processes in two PID
 * namespaces may have the same id. Also, a new process may get the id of an old process before the
 * kernel has dropped the old process's ballots.
 */
static int nl_bind(struct mnl_socket *socket)
{
	unsigned int tries;
	uint32_t port;

	for (tries = 0; tries < 100; tries++) {
		if (getrandom(&port, sizeof(port), 0) != sizeof(port))
			return -1;
		if (port && !mnl_socket_bind(socket, 0, (pid_t)port))
			return 0;
		if (port && errno != EADDRINUSE)
			return -1;
	}
	return -1;
}

/*
 * Enlarge the receive buffer. Ignore errors: if the buffer overflows, the handle reports that
 * events were lost, and the caller can get the same information by requests.
 */
static void nl_enlarge_buffer(struct mnl_socket *socket)
{
	int fd = mnl_socket_get_fd(socket);
	int size = NL_RECEIVE_BUFFER;

	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)))
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
}

/*
 * Let the kernel load the module, if this process has CAP_NET_ADMIN on the host. The module has the
 * alias of a network device with this name. No such device appears, so the call always fails.
 */
static void nl_request_module(struct mnl_socket *socket)
{
	struct ifreq device = { .ifr_name = PAXOS_GENL_NAME "-module" };

	ioctl(mnl_socket_get_fd(socket), SIOCGIFINDEX, &device);
}

/* Do not clear the buffers, so that their pages take no memory until they are used. */
int nl_open_as(struct paxosnl **nlp, enum mode_id mode)
{
	struct paxosnl *nl = malloc(sizeof(*nl));

	*nlp = nl;
	if (!nl)
		return -ENOMEM;
	memset(nl, 0, offsetof(struct paxosnl, request));
	nl->mode = mode;
	if (sandbox_root())
		snprintf(nl->sandbox.root, sizeof(nl->sandbox.root), "%s", sandbox_root());
	nl->events_end = &nl->events;
	nl->buffer = nl->buffers[0];
	return 0;
}

int paxosnl_open(struct paxosnl **nlp)
{
	struct paxosnl *nl;
	int on = 1;
	int rc;

	if (sandbox_root())
		return sandbox_open_own(nlp);
	*nlp = NULL;
	if (nl_open_as(&nl, MODE_KERNEL))
		return -ENOMEM;
	nl->socket = mnl_socket_open2(NETLINK_GENERIC, SOCK_CLOEXEC);
	if (!nl->socket || nl_bind(nl->socket) || nl_connect(nl->socket)) {
		rc = -errno;
		paxosnl_close(nl);
		return rc;
	}
	nl_enlarge_buffer(nl->socket);
	/* Ask the kernel to explain each error with a text, and not to echo the request. */
	mnl_socket_setsockopt(nl->socket, NETLINK_EXT_ACK, &on, sizeof(on));
	mnl_socket_setsockopt(nl->socket, NETLINK_CAP_ACK, &on, sizeof(on));
	rc = nl_resolve_family(nl, &nl->family);
	if (rc == -ENOENT) {
		nl_request_module(nl->socket);
		rc = nl_resolve_family(nl, &nl->family);
	}
	if (rc) {
		paxosnl_close(nl);
		return rc;
	}
	*nlp = nl;
	return 0;
}

/* Explain an error of paxosnl_open(). NULL = strerror() does. */
const char *nl_why_not_open(int error)
{
	if (error == -ENOENT)
		return "the kernel module is not loaded";
	if (sandbox_root() && error == -ECONNREFUSED)
		return "the sandbox PAXOS_SANDBOX has ended, or has no node PAXOS_NODE";
	if (sandbox_root() && error == -EPROTONOSUPPORT)
		return "the sandbox and the library are of different releases";
	return NULL;
}

void paxosnl_close(struct paxosnl *nl)
{
	struct nl_event *event;

	if (!nl)
		return;
	if (nl->socket)
		mnl_socket_close(nl->socket);
	paxosnl_channel_close(nl->source);
	access_free(nl->access);
	while ((event = nl_event_take(nl)))
		free(event);
	free(nl->event);
	free(nl->votes);
	free(nl->runs);
	free(nl);
}

int paxosnl_fd(const struct paxosnl *nl)
{
	return nl_has_socket(nl) ? mnl_socket_get_fd(nl->socket) : -1;
}

const char *paxosnl_error(const struct paxosnl *nl)
{
	return nl->error;
}

bool paxosnl_refused(const struct paxosnl *nl)
{
	return nl->refused;
}

bool paxosnl_interrupted(const struct paxosnl *nl)
{
	return nl->interrupted;
}
