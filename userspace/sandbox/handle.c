// SPDX-License-Identifier: GPL-2.0
/* The handles of programs: connections that carry netlink messages. None can block the loop. */
#include <unistd.h>

#include "control/owner.h"
#include "netlink/family.h"
#include "output/nlmsg.h"
#include "sandbox.h"

#define REQUEST_MAX	(2 * PAXOS_VALUE_MAX)
#define DUMP_PART	(PAXOS_NL_MESSAGE_SIZE + PAXOS_VALUE_MAX)
#define QUEUE_MAX	(2 * SZ_1M)	/* bytes above which events are dropped */

/* A request, which lasts while it is dumped. */
struct request {
	struct sk_buff *skb;
	const struct genl_ops *ops;
	struct genl_info info;
	struct netlink_ext_ack extack;
	struct netlink_callback cb;
};

/**
 * struct sock - a handle
 * @source: its connection
 * @entry: in &net.handles
 * @net: its node
 * @port: the owner of its ballots, barriers and submissions
 * @restricted: it counts as lacking CAP_NET_ADMIN
 * @groups: a bit for each multicast group that it has joined
 * @first: oldest message that did not fit into the connection
 * @last: the newest
 * @queued: their bytes
 * @overrun: events are dropped until the queue is empty
 * @waits: the loop waits for room in the connection
 * @dump: the dump that is under way, or NULL
 */
struct sock {
	struct source source;
	struct list_head entry;
	struct net *net;
	u32 port;
	bool restricted;
	u32 groups;
	struct sk_buff *first;
	struct sk_buff *last;
	size_t queued;
	bool overrun;
	bool waits;
	struct request *dump;
};

struct net *sock_net(const struct sock *sk)
{
	return sk->net;
}

bool sock_is_admin(const struct sock *sk)
{
	return !sk->restricted;
}

static void handle_drop_first(struct sock *sk)
{
	struct sk_buff *skb = sk->first;

	sk->first = skb->next;
	sk->queued -= skb->size;
	if (skb->passed >= 0)
		close(skb->passed);
	free(skb);
}

static void handle_flush(struct sock *sk)
{
	struct iovec iov;

	while (sk->first) {
		iov = (struct iovec){ sk->first->data, sk->first->len };
		if (relay_send(sk->source.fd, &iov, 1, sk->first->passed, MSG_DONTWAIT) < 0) {
			if (errno == EAGAIN)
				break;
			/* Both ends then see the end, so no message is missed silently. */
			shutdown(sk->source.fd, SHUT_RDWR);
		}
		handle_drop_first(sk);
	}
	if (sk->waits == (sk->first || sk->dump || sk->overrun))
		return;
	sk->waits = !sk->waits;
	source_watch(&sk->source, EPOLLIN | (sk->waits ? EPOLLOUT : 0));
}

/* @skb is NULL if there was no memory for it. */
static void handle_send(struct sock *sk, struct sk_buff *skb)
{
	if (skb) {
		*(sk->first ? &sk->last->next : &sk->first) = skb;
		sk->last = skb;
		sk->queued += skb->size;
	}
	sk->overrun |= !skb;
	handle_flush(sk);
}

static int handle_send_event(struct sock *sk, struct sk_buff *skb)
{
	if (!sk->overrun && sk->queued < QUEUE_MAX) {
		handle_send(sk, skb);
		return 0;
	}
	free(skb);
	handle_send(sk, NULL);
	return -ENOBUFS;
}

static struct sock *handle_find(struct net *net, u32 port)
{
	struct sock *sk;

	list_for_each_entry(sk, &net->handles, entry)
		if (sk->port == port)
			break;
	return sk;
}

int genlmsg_unicast(struct net *net, struct sk_buff *skb, u32 port)
{
	struct sock *sk = handle_find(net, port);

	if (sk)
		return handle_send_event(sk, skb);
	free(skb);
	return -ECONNREFUSED;
}

int genlmsg_reply(struct sk_buff *skb, struct genl_info *info)
{
	skb->passed = channel_take_offer();
	handle_send(container_of(info, struct request, info)->skb->sk, skb);
	return 0;
}

bool genl_has_listeners(const struct genl_family *family, struct net *net, unsigned int group)
{
	struct sock *sk;

	list_for_each_entry(sk, &net->handles, entry)
		if (sk->groups >> group & 1)
			return true;
	return false;
}

int genl_multicast(struct net *net, struct sk_buff *skb, unsigned int group)
{
	struct sk_buff *copy;
	struct sock *sk;

	list_for_each_entry(sk, &net->handles, entry) {
		if (!(sk->groups >> group & 1))
			continue;
		copy = malloc(sizeof(*skb) + skb->len);
		handle_send_event(sk, copy ? memcpy(copy, skb, sizeof(*skb) + skb->len) : NULL);
	}
	free(skb);
	return 0;
}

static void request_free(struct request *r)
{
	if (r)
		free(r->skb);
	free(r);
}

/* Send the NLMSG_ERROR or NLMSG_DONE that ends a request. */
static void request_end(struct request *r, u16 type, int error)
{
	const char *why = error ? r->extack._msg : NULL;
	struct sk_buff *skb = skb_new(PAXOS_NLMSG_EVENT_SIZE + (why ? strlen(why) : 0));
	int *head;

	if (skb) {
		head = skb_begin(skb, type, NLM_F_CAPPED | NLM_F_ACK_TLVS, r->info.snd_seq,
				 type == NLMSG_DONE ? sizeof(error) : sizeof(struct nlmsgerr));
		*head = error;
		if (why)
			nla_put_string(skb, NLMSGERR_ATTR_MSG, why);
		genlmsg_end(skb, head);
	}
	handle_send(r->skb->sk, skb);
}

static void handle_dump_part(struct sock *sk)
{
	struct request *r = sk->dump;
	struct sk_buff *skb = skb_new(max(r->cb.min_dump_alloc, DUMP_PART));
	int rc = -ENOMEM;

	if (skb) {
		skb->sk = sk;
		rc = r->ops->dumpit(skb, &r->cb);
	}
	if (rc > 0)
		return handle_send(sk, skb);
	free(skb);
	sk->dump = NULL;
	request_end(r, NLMSG_DONE, rc);
	request_free(r);
}

static bool sets_only_scrub(const struct genlmsghdr *head)
{
	struct nlattr *attr;
	int left;

	nla_for_each_attr(attr, genlmsg_data(head), genlmsg_len(head), left)
		if (nla_type(attr) != PAXOS_A_GROUP_NAME && nla_type(attr) != PAXOS_A_GROUP_ID &&
		    nla_type(attr) != PAXOS_A_GROUP_SCRUB)
			return false;
	return head->cmd == PAXOS_CMD_GROUP_SET;
}

/* The nodes and their addresses are fixed. */
static bool needs_module(const struct genlmsghdr *head)
{
	static const u8 changes[] = {
		PAXOS_CMD_GROUP_NEW, PAXOS_CMD_GROUP_SET, PAXOS_CMD_GROUP_DEL,
		PAXOS_CMD_GROUP_RECOVER, PAXOS_CMD_MEMBER_NEW, PAXOS_CMD_MEMBER_SET,
		PAXOS_CMD_MEMBER_DEL, PAXOS_CMD_MEMBER_ROLE,
	};

	return memchr(changes, head->cmd, sizeof(changes)) && !sets_only_scrub(head);
}

static int request_run(struct sock *sk, struct request *r, bool dumps)
{
	const struct genl_ops *ops = genl_find(r->info.genlhdr->cmd);
	int error;

	if (!ops || (dumps ? !ops->dumpit : !ops->doit))
		return -EOPNOTSUPP;
	if (needs_module(r->info.genlhdr)) {
		r->extack._msg = "the request needs the kernel module, and this is a sandbox";
		return -EOPNOTSUPP;
	}
	if (sk->restricted && ops->flags & GENL_UNS_ADMIN_PERM)
		return -EPERM;
	error = genl_parse(&r->info, ops->policy, ops->maxattr);
	if (!error && dumps) {
		r->ops = ops;
		r->cb = (struct netlink_callback){
			r->skb, nlmsg_of(r->info.genlhdr), &r->extack, &r->info,
		};
		error = sk->dump ? -EBUSY : ops->start ? ops->start(&r->cb) : 0;
		if (!error)
			sk->dump = r;
		return error;
	}
	error = error ? : paxos_netlink_family.pre_doit(ops, r->skb, &r->info);
	if (error == -ENOENT && !sk->net->group)
		paxos_extack_format(&r->extack, NULL, "node %u of the sandbox is stopped",
				    sk->net->id);
	if (error)
		return error;
	error = ops->doit(r->skb, &r->info);
	paxos_netlink_family.post_doit(ops, r->skb, &r->info);
	return error;
}

static int request_run_own(struct sock *sk, struct request *r)
{
	static const struct nla_policy policy[] = { [1] = { NLA_U32 } };
	u32 number;

	if (genl_parse(&r->info, policy, 1) || !r->info.attrs[1])
		return -EINVAL;
	number = nla_get_u32(r->info.attrs[1]);
	switch (r->info.genlhdr->cmd) {
	case SANDBOX_OP_HELLO:
		return number == SANDBOX_VERSION ? 0 : -EPROTONOSUPPORT;
	case SANDBOX_OP_RESTRICT:
		sk->restricted = true;
		return 0;
	case SANDBOX_OP_SUBSCRIBE:
		if (sk->restricted || number >= paxos_netlink_family.n_mcgrps)
			return -EPERM;
		sk->groups |= 1U << number;
		return 0;
	default:
		return node_control(sk->net, r->info.genlhdr->cmd, &r->extack);
	}
}

/* Returns false if the connection has to end. */
static bool handle_receive(struct sock *sk)
{
	struct request *r = calloc(1, sizeof(*r));
	struct sk_buff *skb = skb_new(REQUEST_MAX);
	const struct nlmsghdr *nlh = skb ? (void *)skb->data : NULL;
	const ssize_t n = r && skb ? recv(sk->source.fd, skb->data, skb->size, MSG_DONTWAIT) : 0;
	int error;

	if (n < NLMSG_LENGTH(GENL_HDRLEN) || nlh->nlmsg_len != n) {
		error = errno;
		free(skb);
		free(r);
		return n < 0 && error == EAGAIN;
	}
	skb->sk = sk;
	r->skb = skb;
	r->info = (struct genl_info){
		sk->port, nlh->nlmsg_seq, NLMSG_DATA(nlh), .extack = &r->extack,
	};
	error = nlh->nlmsg_type == SANDBOX_OWN ? request_run_own(sk, r) :
		request_run(sk, r, (nlh->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP);
	if (sk->dump == r)
		return true;
	if (error || nlh->nlmsg_flags & NLM_F_ACK)
		request_end(r, NLMSG_ERROR, error);
	request_free(r);
	return true;
}

static void handle_close(struct sock *sk)
{
	list_del(&sk->entry);
	paxos_owner_gone(&sk->net->home, sk->port);
	while (sk->first)
		handle_drop_first(sk);
	request_free(sk->dump);
	source_close(&sk->source);
	free(sk);
}

static void handle_ready(struct source *s, u32 events)
{
	struct sock *sk = container_of(s, struct sock, source);
	struct sk_buff *skb;

	if (events & ~EPOLLOUT && !handle_receive(sk))
		return handle_close(sk);
	handle_flush(sk);
	/* The program reads the state anew, so it must learn of a loss after its end. */
	if (!sk->first && sk->overrun) {
		sk->overrun = false;
		skb = skb_new(NLMSG_HDRLEN);
		if (skb)
			skb_begin(skb, NLMSG_OVERRUN, 0, 0, 0);
		handle_send(sk, skb);
	}
	if (!sk->first && sk->dump)
		handle_dump_part(sk);
}

void handle_accept(struct source *listener, u32 events)
{
	const int fd = accept4(listener->fd, NULL, NULL, SOCK_CLOEXEC);
	struct sock *sk = fd < 0 ? NULL : calloc(1, sizeof(*sk));
	static u32 ports;

	if (sk) {
		sk->source = (struct source){ fd, handle_ready };
		sk->net = container_of(listener, struct net, listener);
		sk->port = ++ports;
		list_add(&sk->entry, &sk->net->handles);
		if (source_watch(&sk->source, EPOLLIN))
			handle_close(sk);
	} else if (fd >= 0) {
		close(fd);
	}
}
