// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A socket filter for the events of one group. All groups of a namespace share the multicast
 * groups, so without it each event would wake the subscribers of every group.
 */
#include <arpa/inet.h>
#include <linux/filter.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>

#include "nl.h"

/* Each event begins with the id of its group, which the name follows. */
#define NAME_ATTRIBUTE	(sizeof(struct nlmsghdr) + sizeof(struct genlmsghdr) + \
			 sizeof(struct nlattr) + sizeof(uint32_t))
#define NAME		(NAME_ATTRIBUTE + sizeof(struct nlattr))

#define NAME_WORDS	(PAXOS_NAME_MAX / 4 + 1)

#define PASS		UINT32_MAX
#define DROP		0

/* Three tests of the headers, one for each word of the name, and the last verdict. */
#define STEPS_MAX	(3 * (3 + NAME_WORDS) + 1)

struct filter {
	struct sock_filter step[STEPS_MAX];
	unsigned short n;
};

static void add_step(struct filter *f, uint16_t code, uint8_t if_true, uint32_t operand)
{
	f->step[f->n++] = (struct sock_filter){ .code = code, .jt = if_true, .k = operand };
}

/* Go on if the field at @offset has @value, which a filter loads as big-endian. */
static void require(struct filter *f, uint16_t size, size_t offset, uint32_t value,
		    uint32_t otherwise)
{
	add_step(f, BPF_LD | BPF_ABS | size, 0, (uint32_t)offset);
	add_step(f, BPF_JMP | BPF_JEQ | BPF_K, 1, value);
	add_step(f, BPF_RET | BPF_K, 0, otherwise);
}

/* A failure is harmless, because the subscribers compare the name of each event. */
void kernel_select_group(struct paxosnl *nl, const char *group)
{
	const size_t length = strlen(group);
	uint32_t name[NAME_WORDS] = { 0 };
	struct filter f = { .n = 0 };
	size_t i;

	if (length > PAXOS_NAME_MAX)
		return;
	/* Replies have a port id, and the controller's events have another type. */
	require(&f, BPF_W, offsetof(struct nlmsghdr, nlmsg_pid), 0, PASS);
	require(&f, BPF_H, offsetof(struct nlmsghdr, nlmsg_type), ntohs(nl->family), PASS);
	require(&f, BPF_H, NAME_ATTRIBUTE + offsetof(struct nlattr, nla_type),
		ntohs(PAXOS_A_GROUP_NAME), PASS);
	/* Zeros pad the attribute to whole words. */
	memcpy(name, group, length);
	for (i = 0; i <= length / 4; i++)
		require(&f, BPF_W, NAME + 4 * i, ntohl(name[i]), DROP);
	add_step(&f, BPF_RET | BPF_K, 0, PASS);
	setsockopt(paxosnl_fd(nl), SOL_SOCKET, SO_ATTACH_FILTER,
		   &(struct sock_fprog){ f.n, f.step }, sizeof(struct sock_fprog));
}
