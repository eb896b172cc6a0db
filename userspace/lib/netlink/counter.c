// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Counters of groups and of the namespace, and histograms of groups.
 */
#include <errno.h>

#include "nl.h"

#define BUCKETS_MAX	32	/* so that the highest limit fits into 64 bits */

struct counter_dump {
	paxosnl_counter_cb cb;
	void *data;
};

static int counter_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
		      void *data)
{
	struct counter_dump *dump = data;
	struct paxosnl_counter counter = { .group = NULL };
	const struct nlattr *attr;
	int rc;

	(void)nl;
	nl_for_each_genl(attr, nlh) {
		const struct nlattr *tb[PAXOS_A_COUNT_MAX + 1];

		switch (mnl_attr_get_type(attr)) {
		case PAXOS_A_COUNTER_GROUP_ID:
			counter.group_id = nl_u32(attr);
			break;
		case PAXOS_A_COUNTER_GROUP_NAME:
			counter.group = nl_string(attr);
			break;
		case PAXOS_A_COUNTER_COUNTER:
			nl_parse_nested(attr, tb, PAXOS_A_COUNT_MAX);
			counter.name = nl_string(tb[PAXOS_A_COUNT_NAME]);
			counter.value = nl_u64(tb[PAXOS_A_COUNT_VALUE]);
			if (!counter.name)
				break;
			rc = dump->cb(&counter, dump->data);
			if (rc)
				return rc;
			break;
		default:
			break;
		}
	}
	return 0;
}

int paxosnl_counter_get(struct paxosnl *nl, const char *group,
			paxosnl_counter_cb cb, void *data)
{
	struct counter_dump dump = { .cb = cb, .data = data };
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_COUNTER_GET, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_COUNTER_GROUP_NAME, group);
	return nl_talk(nl, nlh, counter_cb, &dump);
}

int paxosnl_counter_dump(struct paxosnl *nl, paxosnl_counter_cb cb, void *data)
{
	struct counter_dump dump = { .cb = cb, .data = data };

	return nl_dump(nl, nl_request(nl, PAXOS_CMD_COUNTER_GET, 0),
		       counter_cb, &dump);
}

struct histogram_get {
	paxosnl_histogram_cb cb;
	void *data;
};

static int histogram_deliver(struct paxosnl *nl, const struct nlattr *nest,
			     const struct histogram_get *get)
{
	const struct nlattr *tb[PAXOS_A_HISTOGRAM_MAX + 1], *attr;
	uint64_t count[BUCKETS_MAX];
	struct paxosnl_histogram h = { .size = sizeof(h), .count = count };

	nl_parse_nested(nest, tb, PAXOS_A_HISTOGRAM_MAX);
	h.name = nl_string(tb[PAXOS_A_HISTOGRAM_NAME]);
	h.sum = nl_u64(tb[PAXOS_A_HISTOGRAM_SUM]);
	h.limit = nl_u32(tb[PAXOS_A_HISTOGRAM_LIMIT]);
	nl_for_each_nested(attr, nest) {
		if (mnl_attr_get_type(attr) != PAXOS_A_HISTOGRAM_BUCKET)
			continue;
		if (h.buckets < BUCKETS_MAX)
			count[h.buckets++] = 0;
		count[h.buckets - 1] += nl_u64(attr);
	}
	return h.name && h.buckets ? get->cb(&h, get->data) : nl_error(nl, -EBADMSG, NULL);
}

static int histogram_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *data)
{
	const struct nlattr *attr;
	int rc = 0;

	nl_for_each_genl(attr, nlh)
		if (!rc && mnl_attr_get_type(attr) == PAXOS_A_COUNTER_HISTOGRAM)
			rc = histogram_deliver(nl, attr, data);
	return rc;
}

int paxosnl_histogram_get(struct paxosnl *nl, const char *group, paxosnl_histogram_cb cb,
			  void *data)
{
	struct histogram_get get = { .cb = cb, .data = data };
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_COUNTER_GET, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_COUNTER_GROUP_NAME, group);
	return nl_talk(nl, nlh, histogram_cb, &get);
}
