// SPDX-License-Identifier: LGPL-2.1-or-later
/* Entries of the log: decided instances in order. */
#include <errno.h>
#include <string.h>

#include "nl.h"

struct entry_dump {
	paxosnl_entry_cb cb;
	void *data;
};

static int entry_decode(struct paxosnl *nl, const struct nlmsghdr *nlh,
			struct paxosnl_entry *entry)
{
	const struct nlattr *tb[PAXOS_A_ENTRY_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_ENTRY_MAX);
	memset(entry, 0, sizeof(*entry));
	entry->group_id = nl_u32(tb[PAXOS_A_ENTRY_GROUP_ID]);
	entry->group = nl_string(tb[PAXOS_A_ENTRY_GROUP_NAME]);
	entry->instance = nl_u64(tb[PAXOS_A_ENTRY_INSTANCE]);
	entry->client = nl_u64(tb[PAXOS_A_ENTRY_CLIENT]);
	entry->sequence = nl_u64(tb[PAXOS_A_ENTRY_SEQUENCE]);
	entry->digest = nl_u64(tb[PAXOS_A_ENTRY_DIGEST]);
	entry->kind = nl_u32(tb[PAXOS_A_ENTRY_KIND]);
	entry->hash = nl_u64(tb[PAXOS_A_ENTRY_HASH]);
	entry->trimmed = nl_u64(tb[PAXOS_A_ENTRY_TRIMMED]);
	entry->previous = tb[PAXOS_A_ENTRY_PREVIOUS] ? nl_u64(tb[PAXOS_A_ENTRY_PREVIOUS]) :
						       entry->instance - 1;
	entry->value = "";
	if (tb[PAXOS_A_ENTRY_VALUE]) {
		entry->value = mnl_attr_get_payload(tb[PAXOS_A_ENTRY_VALUE]);
		entry->length =
			mnl_attr_get_payload_len(tb[PAXOS_A_ENTRY_VALUE]);
	}
	/* Return an error if the value is truncated, so that no caller applies such a value. */
	if (tb[PAXOS_A_ENTRY_LENGTH] &&
	    entry->length != nl_u32(tb[PAXOS_A_ENTRY_LENGTH]))
		return nl_error(nl, -EBADMSG,
				"the value is truncated");
	return 0;
}

static struct nlmsghdr *entry_request(struct paxosnl *nl, const char *group,
				      uint64_t instance)
{
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_ENTRY_GET, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_ENTRY_GROUP_NAME, group);
	mnl_attr_put_u64(nlh, PAXOS_A_ENTRY_INSTANCE, instance);
	return nlh;
}

static int entry_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			void *data)
{
	return entry_decode(nl, nlh, data);
}

static int entry_dump_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			 void *data)
{
	struct entry_dump *dump = data;
	struct paxosnl_entry entry;
	int rc = entry_decode(nl, nlh, &entry);

	return rc ? rc : dump->cb(&entry, dump->data);
}

int paxosnl_entry_get(struct paxosnl *nl, const char *group, uint64_t instance,
		      struct paxosnl_entry *entry)
{
	return nl_talk(nl, entry_request(nl, group, instance), entry_get_cb,
		       entry);
}

int paxosnl_entry_dump(struct paxosnl *nl, const char *group, uint64_t from,
		       uint64_t upto, paxosnl_entry_cb cb, void *data)
{
	struct entry_dump dump = { .cb = cb, .data = data };
	struct nlmsghdr *nlh = entry_request(nl, group, from);

	if (nl_mode(nl)->entry_dump)
		return nl_mode(nl)->entry_dump(nl, group, from, upto, cb, data);
	if (upto)
		mnl_attr_put_u64(nlh, PAXOS_A_ENTRY_UPTO, upto);
	return nl_dump(nl, nlh, entry_dump_cb, &dump);
}
