// SPDX-License-Identifier: GPL-2.0
/*
 * A node that has lost its address tells its new one to the members' helpers. The kernel cannot do
 * that, because it drops the datagrams of unknown addresses. P35
 */
#include <endian.h>
#include <string.h>
#include <unistd.h>

#include "ask.h"
#include "netlink/nl.h"
#include "transfer.h"

#define CONNECT_S	2

static struct transfer_place place_from(const struct paxosnl_address *address)
{
	struct transfer_place place = {
		.version = address->family == AF_INET ? 4 : 6,
		.port = htobe16(address->port),
	};

	memcpy(place.bytes, &address->v6, place.version == 4 ? 4 : sizeof(place.bytes));
	return place;
}

static struct paxosnl_address place_to(const struct transfer_place *place)
{
	struct paxosnl_address address = {
		.family = place->version == 4 ? AF_INET : place->version == 6 ? AF_INET6 : 0,
		.port = be16toh(place->port),
	};

	memcpy(&address.v6, place->bytes, sizeof(place->bytes));
	return address;
}

/*
 * The connection must come from the new address, so a mistyped public address is refused. And the
 * node must be silent at its old one, so a copy of a running host cannot take that host's place.
 */
static enum move_result move_member(struct store *st, uint64_t node,
				    const struct paxosnl_address *to,
				    const struct paxosnl_address *from)
{
	struct paxosnl_member member;

	if (node > PAXOS_NODE_MAX ||
	    paxosnl_member_get(st->nl, st->name, (uint32_t)node, &member) || st->nl->member_leaves)
		return MOVE_NO_MEMBER;
	if (address_equal(&member.address, to))
		return MOVE_KNOWN;
	if (!address_equal(from, to))
		return MOVE_ELSEWHERE;
	if (!member_is_silent(&member) && !member.stranger)
		return MOVE_ANSWERS;
	member.group = st->name;
	member.address = *to;
	return paxosnl_member_set(st->nl, &member) ? MOVE_TAKEN : MOVE_KNOWN;
}

static int list_heard_cb(const struct paxosnl_member *member, void *places)
{
	if (!member_is_silent(member) && !member->stranger)
		((struct transfer_place *)places)[member->node - 1] = place_from(&member->address);
	return 0;
}

int moved_answer(struct store *st, int fd, const struct transfer_move *move,
		 struct transfer_moved *answer)
{
	const struct paxosnl_address to = place_to(&move->place);
	struct paxosnl_address from = { .port = to.port };
	const int rc = tcp_peer_address(fd, &from);

	if (rc)
		return rc;
	*answer = (struct transfer_moved){
		.result = htobe64(move_member(st, be64toh(move->node), &to, &from)),
		.from = place_from(&from),
	};
	return paxosnl_member_dump(st->nl, st->name, list_heard_cb, answer->heard);
}

int ask_to_move(struct store *st, const struct paxosnl_address *member,
		const struct paxosnl_address *own, struct move_answer *answer)
{
	const struct transfer_move move = { htobe64(st->group.node), place_from(own) };
	struct transfer t = { tcp_connect(st->nl, st->name, member, CONNECT_S) };
	struct transfer_moved got;
	int i, rc;

	if (t.fd < 0)
		return t.fd;
	rc = transfer_ask_move(&t, st, &move, &got);
	close(t.fd);
	if (rc)
		return rc;
	answer->result = be64toh(got.result);
	answer->from = place_to(&got.from);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		answer->heard[i] = place_to(&got.heard[i]);
	return 0;
}
