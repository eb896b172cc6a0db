// SPDX-License-Identifier: LGPL-2.1-or-later
/* Requests that add, delete, change, initialise, trim or get a group. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "nl.h"
#include "watch.h"

/* Size of the first struct paxosnl_path. A caller may lack each field that follows @fwmark. */
#define PATH_SIZE_MIN	(offsetof(struct paxosnl_path, fwmark) + sizeof(uint32_t))
#define PATH_SIZE_PUBLIC \
	(offsetof(struct paxosnl_path, public_address) + sizeof(struct paxosnl_address))
#define PATH_SIZE_ENCRYPT	offsetof(struct paxosnl_path, spare)
#define PATH_SIZE_SCRUB	(offsetof(struct paxosnl_path, scrub) + sizeof(uint32_t))

struct group_dump {
	paxosnl_group_cb cb;
	void *data;
};

static void path_decode(const struct nlattr **tb, struct paxosnl_path *path)
{
	memset(path, 0, sizeof(*path));
	path->has_dev = true;
	path->has_dscp = true;
	path->has_fwmark = true;
	snprintf(path->dev, sizeof(path->dev), "%s", nl_string(tb[PAXOS_A_GROUP_DEV]) ? : "");
	path->dscp = nl_u32(tb[PAXOS_A_GROUP_DSCP]);
	path->fwmark = nl_u32(tb[PAXOS_A_GROUP_FWMARK]);
	nl_address(&path->public_address, tb[PAXOS_A_GROUP_PUBLIC_IPV4],
		   tb[PAXOS_A_GROUP_PUBLIC_IPV6], tb[PAXOS_A_GROUP_PUBLIC_PORT]);
	path->encrypt = nl_u32(tb[PAXOS_A_GROUP_ENCRYPT]);
	path->has_encrypt = tb[PAXOS_A_GROUP_ENCRYPT];
	path->scrub = nl_u32(tb[PAXOS_A_GROUP_SCRUB]) ? : PAXOSNL_PATH_NO_SCRUB;
}

static void journal_decode(const struct nlattr **tb, struct journal_health *j)
{
	j->done = nl_u64(tb[PAXOS_A_GROUP_SCRUB_DONE]);
	j->total = nl_u64(tb[PAXOS_A_GROUP_SCRUB_TOTAL]);
	j->waited = nl_u64(tb[PAXOS_A_GROUP_SCRUB_WAITED]);
	j->served = nl_u64(tb[PAXOS_A_GROUP_SCRUB_SERVED]);
	j->found = nl_u32(tb[PAXOS_A_GROUP_SCRUB_FOUND]);
	j->error = nl_u32(tb[PAXOS_A_GROUP_SCRUB_ERROR]);
	j->completed = nl_u64(tb[PAXOS_A_GROUP_SCRUB_COMPLETED]);
	j->unreadable = nl_u32(tb[PAXOS_A_GROUP_JOURNAL_UNREADABLE]);
	j->repairs = nl_u32(tb[PAXOS_A_GROUP_JOURNAL_REPAIRS]);
}

void group_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_group *group)
{
	const struct nlattr *tb[PAXOS_A_GROUP_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_GROUP_MAX);
	memset(group, 0, sizeof(*group));
	group->id = nl_u32(tb[PAXOS_A_GROUP_ID]);
	group->name = nl_string(tb[PAXOS_A_GROUP_NAME]);
	group->node = nl_u32(tb[PAXOS_A_GROUP_NODE]);
	nl_address(&group->local, tb[PAXOS_A_GROUP_IPV4],
		   tb[PAXOS_A_GROUP_IPV6], tb[PAXOS_A_GROUP_PORT]);
	group->store = nl_u32(tb[PAXOS_A_GROUP_STORE]);
	group->auth = nl_u32(tb[PAXOS_A_GROUP_AUTH]);
	group->key_file = nl_string(tb[PAXOS_A_GROUP_KEY_FILE]);
	group->key_missing = nl_u64(tb[PAXOS_A_GROUP_KEY_MISSING]);
	group->role = nl_u32(tb[PAXOS_A_GROUP_ROLE]);
	group->window = nl_u32(tb[PAXOS_A_GROUP_WINDOW]);
	group->window_bytes = nl_u32(tb[PAXOS_A_GROUP_WINDOW_BYTES]);
	group->log_size = nl_u64(tb[PAXOS_A_GROUP_LOG_SIZE]);
	group->quorum_1 = nl_u32(tb[PAXOS_A_GROUP_QUORUM_1]);
	group->quorum_2 = nl_u32(tb[PAXOS_A_GROUP_QUORUM_2]);
	group->quorum_fast = nl_u32(tb[PAXOS_A_GROUP_QUORUM_FAST]);
	group->fast = tb[PAXOS_A_GROUP_FAST];
	group->fast_ballot = nl_u64(tb[PAXOS_A_GROUP_FAST_BALLOT]);
	group->heartbeat = nl_u32(tb[PAXOS_A_GROUP_HEARTBEAT]);
	group->timeout_min = nl_u32(tb[PAXOS_A_GROUP_TIMEOUT_MIN]);
	group->timeout_max = nl_u32(tb[PAXOS_A_GROUP_TIMEOUT_MAX]);
	group->voters = nl_u32(tb[PAXOS_A_GROUP_VOTERS]);
	group->state = nl_u32(tb[PAXOS_A_GROUP_STATE]);
	group->has_identity = nl_bytes(tb[PAXOS_A_GROUP_IDENTITY],
				       group->identity,
				       sizeof(group->identity));
	group->has_incarnation = nl_bytes(tb[PAXOS_A_GROUP_INCARNATION],
					  group->incarnation,
					  sizeof(group->incarnation));
	group->membership = nl_u64(tb[PAXOS_A_GROUP_MEMBERSHIP]);
	group->next_membership = nl_u64(tb[PAXOS_A_GROUP_NEXT_MEMBERSHIP]);
	group->manual_return = tb[PAXOS_A_GROUP_MANUAL_RETURN];
	group->moving = tb[PAXOS_A_GROUP_MOVING];
	group->prefix = nl_u64(tb[PAXOS_A_GROUP_PREFIX]);
	group->trim = nl_u64(tb[PAXOS_A_GROUP_TRIM]);
	group->hash = nl_u64(tb[PAXOS_A_GROUP_HASH]);
	group->promised = nl_u64(tb[PAXOS_A_GROUP_PROMISED]);
	group->is_preparing = tb[PAXOS_A_GROUP_PREPARING];
	group->preparing = nl_u32(tb[PAXOS_A_GROUP_PREPARING]);
	group->highest = nl_u64(tb[PAXOS_A_GROUP_HIGHEST]);
	group->log_used = nl_u64(tb[PAXOS_A_GROUP_LOG_USED]);
	group->journal_file = nl_string(tb[PAXOS_A_GROUP_JOURNAL_FILE]);
	group->journal_size = nl_u64(tb[PAXOS_A_GROUP_JOURNAL_SIZE]);
	group->saved = nl_u64(tb[PAXOS_A_GROUP_SAVED]);
	group->write_time = nl_u32(tb[PAXOS_A_GROUP_WRITE_TIME]);
	group->boot = nl_u32(tb[PAXOS_A_GROUP_BOOT]);
	group->trim_policy = nl_u32(tb[PAXOS_A_GROUP_TRIM_POLICY]);
	group->keep = nl_u64(tb[PAXOS_A_GROUP_KEEP]);
	group->needs_snapshot = tb[PAXOS_A_GROUP_NEEDS_SNAPSHOT];
	group->closed = nl_u64(tb[PAXOS_A_GROUP_CLOSED]);
	group->locked = nl_u64(tb[PAXOS_A_GROUP_LOCKED]);
	group->horizon = nl_u64(tb[PAXOS_A_GROUP_HORIZON]);
	group->why = nl_string(tb[PAXOS_A_GROUP_WHY]);
	path_decode(tb, &nl->path);
	nl->misplaced = tb[PAXOS_A_GROUP_MISPLACED];
	nl->queue_dropped = tb[PAXOS_A_GROUP_QUEUE_DROPPED] ?
			    nl_u64(tb[PAXOS_A_GROUP_QUEUE_DROPPED]) : UINT64_MAX;
	nl->encrypt_missing = nl_u64(tb[PAXOS_A_GROUP_ENCRYPT_MISSING]);
	nl->encrypt_differs = nl_u64(tb[PAXOS_A_GROUP_ENCRYPT_DIFFERS]);
	nl->encrypt_unable = nl_u64(tb[PAXOS_A_GROUP_ENCRYPT_UNABLE]);
	nl->encrypt_awaited = nl_u64(tb[PAXOS_A_GROUP_ENCRYPT_AWAITED]);
	nl->encrypt_due = tb[PAXOS_A_GROUP_ENCRYPT_DUE];
	nl->scrub_request = nl_u64(tb[PAXOS_A_GROUP_SCRUB_REQUEST]);
	journal_decode(tb, &nl->journal);
	nl->faults = nl_u32(tb[PAXOS_A_GROUP_FAULTS]);
	nl->diverged = nl->faults & PAXOS_FAULT_DIVERGED;
	nl->standing = nl_u32(tb[PAXOS_A_GROUP_STANDING]);
	nl->diverged_at = nl_u64(tb[PAXOS_A_GROUP_DIVERGED_AT]);
	nl->matching = nl_u64(tb[PAXOS_A_GROUP_MATCHING]);
	nl->differing = nl_u64(tb[PAXOS_A_GROUP_DIFFERING]);
	nl->cause = nl_u32(tb[PAXOS_A_GROUP_CAUSE]);
}

/* Get the interval as the module has it: in ms, 0 = off. */
uint32_t path_scrub_interval(const struct paxosnl_path *path)
{
	return path->scrub == PAXOSNL_PATH_NO_SCRUB ? 0 : path->scrub;
}

int paxosnl_group_path(const struct paxosnl *nl, struct paxosnl_path *path)
{
	const uint32_t size = path->size;

	if (size < PATH_SIZE_MIN)
		return -EINVAL;
	memset(path, 0, size);
	memcpy(path, &nl->path, MIN(size, sizeof(*path)));
	path->size = size;
	return 0;
}

static struct nlmsghdr *group_request(struct paxosnl *nl, uint8_t command,
				      const char *name)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_GROUP_NAME, name);
	return nlh;
}

static int group_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			void *data)
{
	struct paxosnl_group *group = data;

	group_decode(nl, nlh, group);
	if (!group->name || !nl_is_node(group->node))
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

static int group_dump_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			 void *data)
{
	struct group_dump *dump = data;
	struct paxosnl_group group;
	int rc = group_get_cb(nl, nlh, &group);

	return rc ? rc : dump->cb(&group, dump->data);
}

int paxosnl_group_get(struct paxosnl *nl, const char *name,
		      struct paxosnl_group *group)
{
	if (nl_mode(nl)->group_get)
		return nl_mode(nl)->group_get(nl, name, group);
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_GET, name),
		       group_get_cb, group);
}

int paxosnl_group_dump(struct paxosnl *nl, paxosnl_group_cb cb, void *data)
{
	struct group_dump dump = { .cb = cb, .data = data };

	return nl_dump(nl, nl_request(nl, PAXOS_CMD_GROUP_GET, 0),
		       group_dump_cb, &dump);
}

static void group_put_key(struct nlmsghdr *nlh, const struct paxosnl_group *group)
{
	if (group->key)
		mnl_attr_put(nlh, PAXOS_A_GROUP_KEY, PAXOS_KEY_LEN, group->key);
	if (group->key && group->key_file)
		mnl_attr_put_strz(nlh, PAXOS_A_GROUP_KEY_FILE, group->key_file);
}

static void group_put_timing(struct nlmsghdr *nlh,
			     const struct paxosnl_group *group)
{
	if (group->heartbeat)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_HEARTBEAT,
				 group->heartbeat);
	if (group->timeout_min)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_TIMEOUT_MIN,
				 group->timeout_min);
	if (group->timeout_max)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_TIMEOUT_MAX,
				 group->timeout_max);
}

static void group_put_trimming(struct nlmsghdr *nlh, const struct paxosnl_group *group)
{
	if (group->trim_policy)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_TRIM_POLICY, group->trim_policy);
	if (group->trim_policy == PAXOS_TRIM_KEEP)
		mnl_attr_put_u64(nlh, PAXOS_A_GROUP_KEEP, group->keep);
}

static bool path_has_unknown_setting(const struct paxosnl_path *path)
{
	const char *bytes = (const char *)path;
	size_t i;

	for (i = offsetof(struct paxosnl_path, spare); i < path->size; i++)
		if (bytes[i] && (i < offsetof(struct paxosnl_path, scrub) || i >= sizeof(*path)))
			return true;
	return false;
}

static int group_send(struct paxosnl *nl, struct nlmsghdr *nlh, const struct paxosnl_path *path)
{
	if (!path)
		return nl_talk(nl, nlh, NULL, NULL);
	if (path->size < PATH_SIZE_MIN)
		return nl_errorf(nl, -EINVAL,
				 "invalid size %u: expected sizeof(struct paxosnl_path)",
				 path->size);
	if (path_has_unknown_setting(path))
		return nl_errorf(nl, -E2BIG, "the path has a setting that libpaxosnl %s lacks",
				 paxosnl_version());
	if (path->has_dev && !memchr(path->dev, 0, sizeof(path->dev)))
		return nl_errorf(nl, -EINVAL, "invalid dev: expected at most %d bytes",
				 PAXOS_DEV_MAX);
	if (path->has_dev)
		mnl_attr_put_strz(nlh, PAXOS_A_GROUP_DEV, path->dev);
	if (path->has_dscp)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_DSCP, path->dscp);
	if (path->has_fwmark)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_FWMARK, path->fwmark);
	if (path->size >= PATH_SIZE_PUBLIC && path->public_address.family)
		nl_put_address(nlh, PAXOS_A_GROUP_PUBLIC_IPV4, PAXOS_A_GROUP_PUBLIC_IPV6,
			       PAXOS_A_GROUP_PUBLIC_PORT, &path->public_address);
	if (path->size >= PATH_SIZE_ENCRYPT && path->has_encrypt)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_ENCRYPT, path->encrypt);
	if (path->size >= PATH_SIZE_SCRUB && path->scrub)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_SCRUB, path_scrub_interval(path));
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_group_new(struct paxosnl *nl, const struct paxosnl_group *group)
{
	return paxosnl_group_new_path(nl, group, NULL);
}

int paxosnl_group_new_path(struct paxosnl *nl, const struct paxosnl_group *group,
			   const struct paxosnl_path *path)
{
	struct nlmsghdr *nlh;

	nlh = group_request(nl, PAXOS_CMD_GROUP_NEW, group->name);
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_ID, group->id);
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_NODE, group->node);
	nl_put_address(nlh, PAXOS_A_GROUP_IPV4, PAXOS_A_GROUP_IPV6,
		       PAXOS_A_GROUP_PORT, &group->local);
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_STORE, group->store);
	if (group->store == PAXOS_STORE_JOURNAL)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_JOURNAL_FD, (uint32_t)group->journal_fd);
	if (group->journal_file)
		mnl_attr_put_strz(nlh, PAXOS_A_GROUP_JOURNAL_FILE, group->journal_file);
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_AUTH, group->auth);
	group_put_key(nlh, group);
	if (group->role)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_ROLE, group->role);
	if (group->window)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_WINDOW, group->window);
	if (group->window_bytes)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_WINDOW_BYTES,
				 group->window_bytes);
	if (group->log_size)
		mnl_attr_put_u64(nlh, PAXOS_A_GROUP_LOG_SIZE, group->log_size);
	if (group->quorum_1)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_QUORUM_1, group->quorum_1);
	if (group->quorum_2)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_QUORUM_2, group->quorum_2);
	if (group->quorum_fast)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_QUORUM_FAST, group->quorum_fast);
	if (group->fast)
		mnl_attr_put(nlh, PAXOS_A_GROUP_FAST, 0, NULL);
	group_put_timing(nlh, group);
	group_put_trimming(nlh, group);
	if (group->manual_return)
		mnl_attr_put(nlh, PAXOS_A_GROUP_MANUAL_RETURN, 0, NULL);
	return group_send(nl, nlh, path);
}

int paxosnl_group_set(struct paxosnl *nl, const struct paxosnl_group *group)
{
	return paxosnl_group_set_path(nl, group, NULL);
}

int paxosnl_group_set_path(struct paxosnl *nl, const struct paxosnl_group *group,
			   const struct paxosnl_path *path)
{
	struct nlmsghdr *nlh;

	nlh = group_request(nl, PAXOS_CMD_GROUP_SET, group->name);
	if (group->local.family)
		nl_put_address(nlh, PAXOS_A_GROUP_IPV4, PAXOS_A_GROUP_IPV6, PAXOS_A_GROUP_PORT,
			       &group->local);
	if (group->log_size)
		mnl_attr_put_u64(nlh, PAXOS_A_GROUP_LOG_SIZE, group->log_size);
	group_put_timing(nlh, group);
	group_put_trimming(nlh, group);
	group_put_key(nlh, group);
	if (group->force)
		mnl_attr_put(nlh, PAXOS_A_GROUP_FORCE, 0, NULL);
	return group_send(nl, nlh, path);
}

int paxosnl_journal_grow(struct paxosnl *nl, const char *name, uint64_t size)
{
	struct nlmsghdr *nlh = group_request(nl, PAXOS_CMD_GROUP_SET, name);

	mnl_attr_put_u64(nlh, PAXOS_A_GROUP_JOURNAL_SIZE, size);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_group_fast(struct paxosnl *nl, const char *name, bool fast)
{
	struct nlmsghdr *nlh = group_request(nl, PAXOS_CMD_GROUP_FAST, name);

	if (fast)
		mnl_attr_put(nlh, PAXOS_A_GROUP_FAST, 0, NULL);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_group_del(struct paxosnl *nl, const char *name)
{
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_DEL, name),
		       NULL, NULL);
}

int paxosnl_group_init(struct paxosnl *nl, const char *name)
{
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_INIT, name),
		       NULL, NULL);
}

int group_clear_faults(struct paxosnl *nl, const char *name)
{
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_CLEAR, name), NULL, NULL);
}

int group_note_copy(struct paxosnl *nl, const char *name)
{
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_COPY, name), NULL, NULL);
}

static int group_recover_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *data)
{
	const struct nlattr *tb[PAXOS_A_GROUP_MAX + 1];
	uint64_t *instance = data;

	(void)nl;
	nl_parse(nlh, tb, PAXOS_A_GROUP_MAX);
	instance[0] = nl_u64(tb[PAXOS_A_GROUP_PREFIX]);
	instance[1] = nl_u64(tb[PAXOS_A_GROUP_INSTANCE]);
	return 0;
}

/* Like paxosnl_group_recover(), but the new instances begin at @jump, 0 = the kernel chooses. */
int group_recover_at(struct paxosnl *nl, const char *name, uint64_t jump, uint64_t instance[2])
{
	struct nlmsghdr *nlh = group_request(nl, PAXOS_CMD_GROUP_RECOVER, name);

	if (jump)
		mnl_attr_put_u64(nlh, PAXOS_A_GROUP_INSTANCE, jump);
	return nl_talk(nl, nlh, group_recover_cb, instance);
}

int paxosnl_group_recover(struct paxosnl *nl, const char *name, uint64_t *prefix,
			  uint64_t *highest)
{
	uint64_t instance[2] = { 0, 0 };
	const int rc = group_recover_at(nl, name, 0, instance);

	*prefix = instance[0];
	*highest = instance[1];
	return rc;
}

int paxosnl_group_trim(struct paxosnl *nl, const char *name, uint64_t to,
		       bool force)
{
	struct nlmsghdr *nlh = group_request(nl, PAXOS_CMD_GROUP_TRIM, name);

	mnl_attr_put_u64(nlh, PAXOS_A_GROUP_TO, to);
	if (force)
		mnl_attr_put(nlh, PAXOS_A_GROUP_FORCE, 0, NULL);
	return nl_talk(nl, nlh, NULL, NULL);
}

static int group_scrub_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *request)
{
	const struct nlattr *tb[PAXOS_A_GROUP_MAX + 1];

	(void)nl;
	nl_parse(nlh, tb, PAXOS_A_GROUP_MAX);
	*(uint64_t *)request = nl_u64(tb[PAXOS_A_GROUP_SCRUB_REQUEST]);
	return 0;
}

/* Ask for a scrub now, and get the number of the request. */
int group_request_scrub(struct paxosnl *nl, const char *name, uint64_t *request)
{
	return nl_talk(nl, group_request(nl, PAXOS_CMD_GROUP_SCRUB, name), group_scrub_cb, request);
}

/*
 * If @error says that the log is full, extend the text @why: say which instances the log contains.
 * A trim can free these instances.
 */
void group_explain(struct paxosnl *nl, const char *name, int error, char *why, size_t size)
{
	const size_t length = strlen(why);
	struct paxosnl_group group;

	if (error == -ENOSPC && !watch_group(nl, name, &group) && group.prefix > group.trim)
		snprintf(why + length, size - length,
			 "; the log has instances %" PRIu64 " to %" PRIu64, group.trim + 1,
			 group.prefix);
}
