// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * This file makes the netlink requests that concern snapshots. They get, check or install a base
 * (the kernel's part of a snapshot). One more request gets the key that is needed to transfer a
 * snapshot to another node.
 */
#include <endian.h>
#include <errno.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot.h"

static struct nlmsghdr *base_request(struct paxosnl *nl, uint8_t command, const char *group)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_SNAPSHOT_GROUP_NAME, group);
	return nlh;
}

static int base_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *base)
{
	const struct nlattr *tb[PAXOS_A_SNAPSHOT_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_SNAPSHOT_MAX);
	if (!nl_bytes(tb[PAXOS_A_SNAPSHOT_BASE], base, sizeof(struct paxos_base)))
		return nl_error(nl, -EPROTO, "the module has another format for snapshots");
	return 0;
}

/* Get the base for an instance. */
int base_get(struct paxosnl *nl, const char *group, uint64_t instance, struct paxos_base *base)
{
	struct nlmsghdr *nlh = base_request(nl, PAXOS_CMD_BASE_GET, group);

	mnl_attr_put_u64(nlh, PAXOS_A_SNAPSHOT_INSTANCE, instance);
	return nl_talk(nl, nlh, base_get_cb, base);
}

/* Pass the base of a snapshot to the kernel, with PAXOS_CMD_BASE_CHECK, _SET or _ADOPT. */
int base_put(struct paxosnl *nl, uint8_t command, const char *group, const struct snapshot *s)
{
	struct nlmsghdr *nlh = base_request(nl, command, group);

	/* The running hash is keyed by the group's identity, so it tells the logs apart too. */
	if (!nl_has_socket(nl) && command == PAXOS_CMD_BASE_CHECK)
		return watch_check_hash(nl, s->instance, be64toh(s->base->hash));
	mnl_attr_put_u64(nlh, PAXOS_A_SNAPSHOT_INSTANCE, s->instance);
	mnl_attr_put(nlh, PAXOS_A_SNAPSHOT_BASE, sizeof(*s->base), s->base);
	return nl_talk(nl, nlh, NULL, NULL);
}

/* Append an entry from a backup to the log. */
int base_put_entry(struct paxosnl *nl, const char *group, const struct paxosnl_entry *entry)
{
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_ENTRY_RESTORE, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_ENTRY_GROUP_NAME, group);
	mnl_attr_put_u64(nlh, PAXOS_A_ENTRY_INSTANCE, entry->instance);
	mnl_attr_put_u64(nlh, PAXOS_A_ENTRY_CLIENT, entry->client);
	mnl_attr_put_u64(nlh, PAXOS_A_ENTRY_SEQUENCE, entry->sequence);
	mnl_attr_put_u32(nlh, PAXOS_A_ENTRY_KIND, entry->kind);
	mnl_attr_put(nlh, PAXOS_A_ENTRY_VALUE, entry->length, entry->value);
	return nl_talk(nl, nlh, NULL, NULL);
}

static int base_key_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *data)
{
	const struct nlattr *tb[PAXOS_A_SNAPSHOT_MAX + 1];
	struct transfer_key *key = data;

	nl_parse(nlh, tb, PAXOS_A_SNAPSHOT_MAX);
	if (!nl_bytes(tb[PAXOS_A_SNAPSHOT_KEY], key->bytes, sizeof(key->bytes)))
		return nl_error(nl, -EBADMSG, NULL);
	key->id = nl_u32(tb[PAXOS_A_SNAPSHOT_KEY_ID]);
	key->has_id = true;
	return 0;
}

/*
 * Ask the kernel to derive @key->bytes from the group's key and @key->nonces. Returns
 * -EPROTONOSUPPORT if the transfer would have to be encrypted.
 */
int base_derive_key(struct paxosnl *nl, const char *group, struct transfer_key *key)
{
	struct nlmsghdr *nlh = base_request(nl, PAXOS_CMD_TRANSFER_KEY_GET, group);

	mnl_attr_put(nlh, PAXOS_A_SNAPSHOT_NONCES, sizeof(key->nonces), key->nonces);
	if (key->has_id)
		mnl_attr_put_u32(nlh, PAXOS_A_SNAPSHOT_KEY_ID, key->id);
	if (key->encrypted)
		mnl_attr_put(nlh, PAXOS_A_SNAPSHOT_ENCRYPTED, 0, NULL);
	return nl_talk(nl, nlh, base_key_cb, key);
}
