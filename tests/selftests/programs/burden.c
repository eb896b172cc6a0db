// SPDX-License-Identifier: GPL-2.0
/*
 * burden GROUP WORD COUNT...: make a group hold as many things as a program may give it. The table
 * at the end has the words. The program then prints "ready", and keeps all until it is killed.
 */
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <libmnl/libmnl.h>
#include <linux/genetlink.h>

#include <paxosnl.h>

#define WINDOW_MAX	65536
#define VALUE_SIZE	MNL_ATTR_HDRLEN

static const char *group;
static struct paxosnl *nl;
/* The client and sequence of each value that this program has submitted. */
static struct paxosnl_proposal submitted[WINDOW_MAX];
static char buffer[WINDOW_MAX * VALUE_SIZE + 4096];

static void must(int rc)
{
	if (rc)
		errx(1, "%s", paxosnl_error(nl));
}

static struct nlmsghdr *begin_request(uint16_t family, uint8_t command)
{
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buffer);
	struct genlmsghdr *genl = mnl_nlmsg_put_extra_header(nlh, sizeof(*genl));

	nlh->nlmsg_type = family;
	nlh->nlmsg_flags = NLM_F_REQUEST;
	genl->cmd = command;
	genl->version = 1;
	return nlh;
}

/* The answer replaces the request. Returns 0 or the negative errno of a refusal. */
static int talk(struct mnl_socket *socket, struct nlmsghdr *nlh)
{
	const struct nlmsgerr *answer = mnl_nlmsg_get_payload(nlh);

	if (mnl_socket_sendto(socket, nlh, nlh->nlmsg_len) < 0)
		err(1, "send");
	/* The results of the values may overflow the socket before the answer comes. */
	if (mnl_socket_recvfrom(socket, buffer, sizeof(buffer)) < 0)
		return errno == ENOBUFS ? 0 : -errno;
	return nlh->nlmsg_type == NLMSG_ERROR ? answer->error : 0;
}

static uint16_t find_family(struct mnl_socket *socket)
{
	struct nlmsghdr *nlh = begin_request(GENL_ID_CTRL, CTRL_CMD_GETFAMILY);
	const struct nlattr *attr;

	mnl_attr_put_strz(nlh, CTRL_ATTR_FAMILY_NAME, PAXOS_GENL_NAME);
	if (talk(socket, nlh))
		errx(1, "no module");
	mnl_attr_for_each(attr, nlh, GENL_HDRLEN)
		if (mnl_attr_get_type(attr) == CTRL_ATTR_FAMILY_ID)
			return mnl_attr_get_u16(attr);
	errx(1, "no family id");
}

static void check_count(unsigned int count)
{
	if (count > WINDOW_MAX)
		errx(2, "%u values exceed the largest window", count);
}

/* Begin a request that the library does not offer, on a new socket. */
static struct nlmsghdr *begin_raw(struct mnl_socket **socket, uint8_t command)
{
	const int size = sizeof(buffer);
	struct nlmsghdr *nlh;

	*socket = mnl_socket_open(NETLINK_GENERIC);
	if (!*socket || setsockopt(mnl_socket_get_fd(*socket), SOL_SOCKET, SO_SNDBUF, &size,
				   sizeof(size)))
		err(1, "socket");
	nlh = begin_request(find_family(*socket), command);
	nlh->nlmsg_flags |= NLM_F_ACK;
	mnl_attr_put_strz(nlh, PAXOS_A_GROUP_NAME, group);
	return nlh;
}

static void submit_at_once(unsigned int count)
{
	struct mnl_socket *socket;
	struct nlmsghdr *nlh = begin_raw(&socket, PAXOS_CMD_SUBMIT);
	unsigned int i;

	mnl_attr_put_u64(nlh, PAXOS_A_SUBMIT_CLIENT, getpid());
	mnl_attr_put_u64(nlh, PAXOS_A_SUBMIT_SEQUENCE, 1);
	check_count(count);
	for (i = 0; i < count; i++) {
		submitted[i].client = getpid();
		submitted[i].sequence = i + 1;
		mnl_attr_put(nlh, PAXOS_A_SUBMIT_VALUE, 0, "");
	}
	if (talk(socket, nlh))
		errx(1, "the values are refused");
}

static void enter_values(unsigned int count, uint32_t length)
{
	static struct paxos_channel_value values[WINDOW_MAX];
	struct paxos_channel_enter enter = {
		.client = getpid(),
		.sequence = 1,
		.values = (uintptr_t)values,
		.n_values = count,
		.kind = PAXOS_KIND_VALUE,
	};
	struct paxosnl_channel *channel;
	unsigned int i;

	check_count(count);
	for (i = 0; i < count; i++) {
		values[i].addr = (uintptr_t)buffer;
		values[i].length = length;
	}
	must(paxosnl_channel_open(nl, group, &channel));
	if (paxosnl_channel_enter(channel, &enter) || enter.taken != count)
		errx(1, "%u values are taken: %s", enter.taken, paxosnl_channel_error(channel));
}

static void enter_empty(unsigned int count)
{
	enter_values(count, 0);
}

static void enter_long(unsigned int count)
{
	enter_values(count, PAXOS_VALUE_MAX);
}

/*
 * Each value has its own client, and so gets its own result. Client and sequence have the same sum
 * in all values, so that a simple hash puts them into one bucket.
 */
static void submit_colliding(unsigned int count)
{
	const uint64_t first = (uint64_t)getpid() << 32, sum = 1ULL << 60;
	const struct iovec empty = { buffer, 0 };
	struct paxosnl_proposal *value;
	uint32_t request;
	unsigned int i;

	check_count(count);
	/* The answer to the last request shows that all have been taken. */
	for (i = 0, value = submitted; i < count; i++, value++) {
		value->client = first + i;
		value->sequence = sum - value->client;
		must(paxosnl_submit(nl, group, value->client, value->sequence, &empty, 1,
				    i + 1 < count ? &request : NULL));
	}
}

/* Get the submitted values chosen from instance 2 on. The group must have one voter. */
static void leave_gap(unsigned int count)
{
	struct paxosnl_ballot ballot;
	unsigned int i;

	check_count(count);
	must(paxosnl_ballot_get(nl, group, 0, &ballot));
	must(paxosnl_ballot_prepare(nl, group, ballot.ballot, 2, false));
	for (i = 0; i < count; i++) {
		submitted[i].kind = PAXOS_KIND_VALUE;
		submitted[i].value = buffer;
		must(paxosnl_ballot_accept(nl, group, ballot.ballot, 2 + i, &submitted[i]));
	}
}

static void take_ballots(unsigned int count)
{
	struct paxosnl_ballot ballot;

	while (count--)
		must(paxosnl_ballot_get(nl, group, 0, &ballot));
}

static void begin_barriers(unsigned int count)
{
	while (count)
		must(paxosnl_barrier_begin(nl, group, count--));
}

static void watch(unsigned int count)
{
	while (count--) {
		struct paxos_channel_status status = {
			.call.size = sizeof(status),
			.flags = PAXOS_CHANNEL_WATCH,
		};
		struct paxosnl_channel *channel;

		must(paxosnl_channel_open_rights(nl, group, PAXOS_CHANNEL_MAY_READ, &channel));
		if (paxosnl_channel_call(channel, PAXOS_CHANNEL_STATUS, &status.call))
			errx(1, "%s", paxosnl_channel_error(channel));
	}
}

/* Ask for the promises from an instance on. */
static void prepare(unsigned int instance)
{
	struct paxosnl_ballot ballot;

	must(paxosnl_ballot_get(nl, group, 0, &ballot));
	must(paxosnl_ballot_prepare(nl, group, ballot.ballot, instance, false));
}

/* Adopt a value that no node has, so that this node keeps asking for it. */
static void fetch(unsigned int instance)
{
	const struct paxosnl_proposal value = { .client = 1, .sequence = 1, .digest = 1 };
	struct paxosnl_ballot ballot;

	must(paxosnl_ballot_get(nl, group, 0, &ballot));
	must(paxosnl_ballot_prepare(nl, group, ballot.ballot, instance, true));
	while (paxosnl_ballot_accept(nl, group, ballot.ballot, instance, &value) == -EPERM)
		usleep(10000);
}

/* The requests that the tool seldom sends. Their answers do not matter. */
static void ask_rare(unsigned int member)
{
	const uint8_t nonces[PAXOS_NONCES_LEN] = { 0 };
	struct paxosnl_entry entry;
	struct mnl_socket *socket;
	struct nlmsghdr *nlh;

	paxosnl_entry_get(nl, group, 1, &entry);
	paxosnl_barrier_begin(nl, group, 1);
	paxosnl_barrier_del(nl, group, 1);
	paxosnl_leader_ask(nl, group);
	paxosnl_group_fast(nl, group, false);
	paxosnl_member_role(nl, group, member, PAXOS_ROLE_LEARNER);

	nlh = begin_raw(&socket, PAXOS_CMD_TRANSFER_KEY_GET);
	mnl_attr_put(nlh, PAXOS_A_SNAPSHOT_NONCES, sizeof(nonces), nonces);
	talk(socket, nlh);
	nlh = begin_raw(&socket, PAXOS_CMD_LEADER_ABSTAIN);
	mnl_attr_put_u32(nlh, PAXOS_A_LEADER_DURATION, 1);
	talk(socket, nlh);
	nlh = begin_raw(&socket, PAXOS_CMD_LEADER_EXPECT);
	talk(socket, nlh);
	nlh = begin_raw(&socket, PAXOS_CMD_MEMBER_COMPARED);
	mnl_attr_put_u32(nlh, PAXOS_A_MEMBER_NODE, member);
	mnl_attr_put_u64(nlh, PAXOS_A_MEMBER_PREFIX, 1);
	talk(socket, nlh);
	nlh = begin_raw(&socket, PAXOS_CMD_GROUP_COPY);
	talk(socket, nlh);
	nlh = begin_raw(&socket, PAXOS_CMD_GROUP_CLEAR);
	talk(socket, nlh);
}

/* Move to the network namespace of a process. Channels do not keep the old one from ending. */
static void leave(unsigned int pid)
{
	char path[32];

	paxosnl_close(nl);
	snprintf(path, sizeof(path), "/proc/%u/ns/net", pid);
	if (setns(open(path, O_RDONLY), CLONE_NEWNET))
		err(1, "%s", path);
}

/* Each member has another port, so that no two share their LIVENESS messages. */
static void add_members(const char *name, uint32_t id)
{
	struct paxosnl_member member = {
		.group = name,
		.address = { .family = AF_INET, .port = id },
		.role = PAXOS_ROLE_LEARNER,
	};

	for (member.node = 2; member.node <= PAXOS_NODE_MAX; member.node++) {
		member.address.v4.s_addr = htonl(ntohl(inet_addr("10.1.0.0")) + member.node);
		must(paxosnl_member_new(nl, &member));
	}
}

/* Add small groups beside GROUP, with all the members that they can have. */
static void add_groups(unsigned int count)
{
	char name[PAXOS_NAME_MAX + 1];
	struct paxosnl_group first;
	struct paxosnl_group small = {
		.id = 1000,
		.name = name,
		.node = 1,
		.store = PAXOS_STORE_VOLATILE,
		.auth = PAXOS_AUTH_NONE,
		.role = PAXOS_ROLE_VOTER,
		.window = 1,
		.window_bytes = PAXOS_VALUE_MAX,
		.log_size = 1 << 20,
	};

	must(paxosnl_group_get(nl, group, &first));
	small.local = first.local;
	for (; count--; small.id++) {
		snprintf(name, sizeof(name), "small%u", small.id);
		must(paxosnl_group_new(nl, &small));
		add_members(name, small.id);
	}
}

static const struct {
	const char *word;
	void (*add)(unsigned int count);
} burdens[] = {
	{ "request", submit_at_once },
	{ "channel", enter_empty },
	{ "long", enter_long },
	{ "colliding", submit_colliding },
	{ "gap", leave_gap },
	{ "ballots", take_ballots },
	{ "barriers", begin_barriers },
	{ "watchers", watch },
	{ "prepare", prepare },
	{ "fetch", fetch },
	{ "rare", ask_rare },
	{ "leave", leave },
	{ "groups", add_groups },
};

static void add_burden(const char *word, unsigned int count)
{
	unsigned int i;

	for (i = 0; i < MNL_ARRAY_SIZE(burdens); i++)
		if (!strcmp(word, burdens[i].word))
			return burdens[i].add(count);
	errx(2, "invalid burden \"%s\"", word);
}

int main(int argc, char **argv)
{
	int i;

	if (argc < 4 || argc % 2)
		errx(2, "usage: burden GROUP WORD COUNT...");
	if (paxosnl_open(&nl))
		errx(1, "no module");
	group = argv[1];
	for (i = 2; i < argc; i += 2)
		add_burden(argv[i], atoi(argv[i + 1]));
	puts("ready");
	fflush(stdout);
	pause();
	return 0;
}
