// SPDX-License-Identifier: GPL-2.0
/* These tests pass a struct paxosnl_path of another size, as a program of another release does. */
#include <errno.h>
#include <string.h>

#include "netlink/nl.h"
#include "tap.h"

struct later_path {
	struct paxosnl_path path;
	uint32_t setting;
};

static const struct paxosnl_group group = { .name = "g" };
static struct paxosnl nl = { .path.dscp = 46 };
static int requests;
static uint32_t length;

#pragma GCC diagnostic ignored "-Wmissing-prototypes"

int __wrap_nl_talk(struct paxosnl *handle, struct nlmsghdr *nlh, nl_cb cb, void *data)
{
	const struct genlmsghdr *head = mnl_nlmsg_get_payload(nlh);

	length = nlh->nlmsg_len;
	requests++;
	if (head->cmd != PAXOS_CMD_GROUP_GET)
		return 0;
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_SCRUB, 0);
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_NODE, 1);
	return cb(handle, nlh, data);
}

static void short_path_is_refused(void)
{
	struct paxosnl_path path = { .size = offsetof(struct paxosnl_path, fwmark) };

	check(paxosnl_group_path(&nl, &path) == -EINVAL && !path.dscp);
	check(paxosnl_group_new_path(&nl, &group, &path) == -EINVAL);
	check(paxosnl_group_set_path(&nl, &group, &path) == -EINVAL && !requests);
	check(strstr(paxosnl_error(&nl), "sizeof(struct paxosnl_path)"));
}

static void result_ends_at_its_size(void)
{
	struct later_path later = { .path.size = sizeof(later.path), .setting = 1 };

	check(!paxosnl_group_path(&nl, &later.path) && later.path.dscp == 46);
	check(later.path.size == sizeof(later.path) && later.setting == 1);
	later.path.size = sizeof(later);
	check(!paxosnl_group_path(&nl, &later.path) && later.path.dscp == 46);
	check(later.path.size == sizeof(later) && !later.setting);
}

static void unknown_setting_is_refused_unless_zero(void)
{
	struct later_path later = { .path.size = sizeof(later), .setting = 1 << 24 };

	check(paxosnl_group_set_path(&nl, &group, &later.path) == -E2BIG && !requests);
	later.setting = 0;
	check(!paxosnl_group_set_path(&nl, &group, &later.path) && requests == 1);
}

static void public_address_beyond_the_size_is_not_sent(void)
{
	struct paxosnl_path path = { .public_address.family = AF_INET };
	uint32_t bare;

	check(!paxosnl_group_set_path(&nl, &group, NULL));
	bare = length;
	path.size = offsetof(struct paxosnl_path, public_address);
	check(!paxosnl_group_set_path(&nl, &group, &path) && length == bare);
	path.size = sizeof(path);
	check(!paxosnl_group_set_path(&nl, &group, &path) && length > bare);
}

static void encrypt_beyond_the_size_is_not_sent(void)
{
	struct paxosnl_path path = { .has_encrypt = true };
	uint32_t bare;

	path.size = offsetof(struct paxosnl_path, has_encrypt);
	check(!paxosnl_group_set_path(&nl, &group, &path));
	bare = length;
	path.size = sizeof(path);
	check(!paxosnl_group_set_path(&nl, &group, &path) && length > bare);
}

static void scrub_that_is_off_stays_off(void)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl_group got;

	check(!paxosnl_group_get(&nl, "g", &got) && !paxosnl_group_path(&nl, &path));
	check(path.scrub == PAXOSNL_PATH_NO_SCRUB && !path_scrub_interval(&path));
}

int main(void)
{
	run(short_path_is_refused);
	run(result_ends_at_its_size);
	run(unknown_setting_is_refused_unless_zero);
	run(public_address_beyond_the_size_is_not_sent);
	run(encrypt_beyond_the_size_is_not_sent);
	run(scrub_that_is_off_stays_off);
	return finish();
}
