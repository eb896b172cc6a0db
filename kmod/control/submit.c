// SPDX-License-Identifier: GPL-2.0
/*
 * Submissions: values that userspace submits, by netlink or through a channel. The core keeps a
 * submission until it is done, which means decided or dropped. Then complete.c reports the result
 * to the submission's owner, which is the socket or channel that submitted the value.
 */

#include <linux/netlink.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/uaccess.h>
#include <net/netlink.h>

#include <linux/paxos_channel.h>

#include "group/group.h"
#include "memory/memory.h"
#include "memory/slab.h"
#include "run.h"
#include "submit.h"

/* Values are allocated and read in batches of at most this many. */
#define BATCH	16

/* Frees submissions that the core did not take. They are linked by @younger, not by @next. */
static void free_made(struct paxos_submission *first)
{
	struct paxos_submission *s;

	for (s = first; s; s = s->younger)
		s->next = s->younger;
	paxos_slab_free_submissions(first);
}

/* Allocates @count submissions without values. */
static struct paxos_submission *submission_alloc(u64 owner, u32 count)
{
	struct paxos_submission *first = NULL;
	void *memory[BATCH] __uninitialized;

	while (count) {
		u32 n = min_t(u32, count, BATCH);

		if (!paxos_slab_alloc_bulk(memory, n)) {
			free_made(first);
			return NULL;
		}
		count -= n;
		while (n--) {
			struct paxos_submission *s = memory[n];

			s->owner = owner;
			s->value = NULL;
			s->younger = first;
			first = s;
		}
		/* A request may have many thousands of values. */
		if (count)
			cond_resched();
	}
	return first;
}

/**
 * struct source - position of the next value in a request
 * @attr: for netlink: the next attribute; it may be of another type than the values
 * @left: for netlink: bytes from @attr to the end of the request
 * @from: for a channel: the location of the next value, in userspace
 */
struct source {
	const struct nlattr *attr;
	int left;
	const struct paxos_channel_value __user *from;
};

/* Locations of the values of a batch. */
union place {
	const struct nlattr *attr[BATCH];
	struct paxos_channel_value user[BATCH];
};

static void find_in_request(const struct paxos_submit *submit, struct source *source,
			    union place *place, u32 *length, u32 n)
{
	u32 i;

	for (i = 0; i < n; i++) {
		/* This loop always finds a value, because the caller has counted the values. */
		while (nla_type(source->attr) != submit->type)
			source->attr = nla_next(source->attr, &source->left);
		place->attr[i] = source->attr;
		length[i] = nla_len(source->attr);
		source->attr = nla_next(source->attr, &source->left);
	}
}

static int find_in_memory(struct source *source, union place *place, u32 *length, u32 n,
			  struct netlink_ext_ack *extack)
{
	u32 i;

	/* Hardened usercopy checks a constant size at compile time. */
	if (n == 1 ? copy_from_user(place->user, source->from, sizeof(*source->from)) :
		     copy_from_user(place->user, source->from, n * sizeof(*source->from))) {
		paxos_extack_text(extack, "values: bad address");
		return -EFAULT;
	}
	source->from += n;
	for (i = 0; i < n; i++) {
		length[i] = place->user[i].length;
		if (length[i] > PAXOS_VALUE_MAX) {
			paxos_extack_format(extack, "the value is longer than 32768 bytes",
					    "the value has %u bytes: at most %u are allowed",
					    length[i], PAXOS_VALUE_MAX);
			return -EMSGSIZE;
		}
		if (place->user[i].reserved) {
			paxos_extack_text(extack, "reserved must be 0");
			return -EINVAL;
		}
	}
	return 0;
}

/* Sets the locations and lengths of the next @n values. */
static int find_values(const struct paxos_submit *submit, struct source *source, union place *place,
		       u32 *length, u32 n, struct netlink_ext_ack *extack)
{
	if (submit->kind == PAXOS_KIND_CLOSE) {
		memset(length, 0, n * sizeof(*length));
		return 0;
	}
	if (!submit->attrs)
		return find_in_memory(source, place, length, n, extack);
	find_in_request(submit, source, place, length, n);
	return 0;
}

/* Returns false after a bad address. */
static bool read_short(struct paxos_value *value, const u8 __user *from)
{
	u8 *to = paxos_value_fragment(value, 0);
	const u32 length = value->length;
	unsigned long word;
	size_t at;

	if (!user_read_access_begin(from, length))
		return false;
	for (at = 0; at < round_down(length, sizeof(word)); at += sizeof(word)) {
		unsafe_get_user(word, (const unsigned long __user *)(from + at), fault);
		*(unsigned long *)(to + at) = word;
	}
	for (; at < length; at++)
		unsafe_get_user(to[at], from + at, fault);
	user_read_access_end();
	return true;
fault:
	user_read_access_end();
	return false;
}

/* Copies each page separately, because the pages of a value are not contiguous. */
static bool read_long(struct paxos_value *value, const u8 __user *from)
{
	u32 at, n;

	for (at = 0; at < value->length; at += n) {
		n = min_t(u32, value->length - at, PAXOS_CHUNK_PAGE_SIZE);
		if (copy_from_user(paxos_value_fragment(value, at / PAXOS_WIRE_FRAGMENT_SIZE),
				   from + at, n))
			return false;
	}
	return true;
}

static int read_memory(struct paxos_value *value, const struct paxos_channel_value *from,
		       struct netlink_ext_ack *extack)
{
	const u8 __user *bytes = u64_to_user_ptr(from->addr);

	if (value->length <= PAXOS_SHORT_COPY ? read_short(value, bytes) : read_long(value, bytes))
		return 0;
	paxos_extack_text(extack, "addr of a value: bad address");
	return -EFAULT;
}

static int read_value(const struct paxos_submit *submit, const union place *place, u32 i,
		      struct paxos_value *value, struct netlink_ext_ack *extack)
{
	if (!value->length)
		return 0;
	if (!submit->attrs)
		return read_memory(value, &place->user[i], extack);
	paxos_value_write(value, 0, nla_data(place->attr[i]), value->length);
	return 0;
}

/*
 * Allocates and reads the values for up to BATCH submissions, beginning with *@s. Advances *@s and
 * *@sequence past these submissions. Also sets the id of each value, because the core needs the id
 * as soon as it gets the submission.
 */
static int fill_batch(struct paxos_group *group, const struct paxos_submit *submit,
		      const u8 *identity, struct paxos_submission **s, u64 *sequence,
		      struct source *source, struct netlink_ext_ack *extack)
{
	struct paxos_value *value[BATCH] __uninitialized;
	union place place __uninitialized;
	u32 length[BATCH] __uninitialized;
	struct paxos_submission *one;
	u32 n = 0, i;
	int err;

	for (one = *s; one && n < BATCH; one = one->younger)
		n++;
	err = find_values(submit, source, &place, length, n, extack) ? :
	      paxos_group_values(group, submit->kind, length, n, value, extack);
	if (err)
		return err;
	/* Attach all values first, so that free_made() frees them all if reading a value fails. */
	for (i = 0, one = *s; i < n; i++, one = one->younger)
		one->value = value[i];
	*s = one;
	for (i = 0; i < n; i++) {
		err = read_value(submit, &place, i, value[i], extack);
		if (err)
			return err;
		value[i]->id.client = submit->client;
		value[i]->id.sequence = (*sequence)++;
		value[i]->id.digest = paxos_value_digest(value[i], identity);
	}
	return 0;
}

static int fill_all(struct paxos_group *group, const struct paxos_submit *submit,
		    struct paxos_submission *s, struct netlink_ext_ack *extack)
{
	struct source source = {
		.attr = submit->attrs,
		.left = submit->length,
		.from = submit->values,
	};
	u64 sequence = submit->sequence;
	u8 identity[PAXOS_ID_BYTES];
	int err = 0;

	if (!paxos_group_identity(group, identity)) {
		paxos_extack_text(extack, "the group has no identity yet: run group init");
		return -EPERM;
	}
	while (s && !err)
		err = fill_batch(group, submit, identity, &s, &sequence, &source, extack);
	return err;
}

/**
 * paxos_submit - submit values to a group
 * @group: the group
 * @submit: the values
 * @extack: set to the reason on failure
 *
 * Submits either all values or none. When a submitted value is done, its result is reported to the
 * owner, unless the owner has been closed by then.
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_submit(struct paxos_group *group, const struct paxos_submit *submit,
		 struct netlink_ext_ack *extack)
{
	struct paxos_event event __uninitialized;
	int err;

	event.type = PAXOS_EVENT_SUBMIT;
	event.submit.count = submit->count;
	event.submit.first = submission_alloc(submit->owner, submit->count);
	if (!event.submit.first) {
		paxos_extack_text(extack, "out of memory");
		return -ENOMEM;
	}
	err = fill_all(group, submit, event.submit.first, extack);
	if (!err) {
		err = paxos_group_step(group, &event);
		/* After a successful step, the submissions may already be done and freed. */
		if (!err)
			return 0;
		if (event.why)
			paxos_extack_text(extack, event.why);
	}
	free_made(event.submit.first);
	return err;
}

/**
 * paxos_submit_change - submit a change of the membership
 * @group: the group
 * @owner: netlink port of the socket
 * @event: PAXOS_EVENT_CHANGE; this function allocates the event's submission
 * @extack: set to the reason on failure
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_submit_change(struct paxos_group *group, u64 owner, struct paxos_event *event,
			struct netlink_ext_ack *extack)
{
	int err;

	event->change.submission = submission_alloc(owner, 1);
	if (!event->change.submission) {
		paxos_extack_text(extack, "out of memory");
		return -ENOMEM;
	}
	err = paxos_group_step(group, event);
	/* After a successful step, the submission may already be done and freed. */
	if (!err)
		return 0;
	free_made(event->change.submission);
	if (event->why)
		paxos_extack_text(extack, event->why);
	return err;
}
