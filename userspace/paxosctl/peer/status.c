// SPDX-License-Identifier: GPL-2.0
/*
 * The status of a host. A helper may read few files, and a check may hang with a disk. So the
 * service makes the check, and the helper answers twice: at once with the last result, and then
 * with a new one.
 */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "status.h"
#include "util/report.h"

/* Times are in ms. */
#define CHECK_WAIT	3000
#define CHECK_PAUSE	20
#define CHECK_LASTS	30000	/* an older result is from a service that hangs */

#define STATUS_HEAD	offsetof(struct status, finding)

/* The faults of a log that is not trimmed have several ids, but begin so in each release. */
#define FILLING		"the log is filling"

struct stored_status {
	uint64_t began;
	struct status status;
};

static const struct {
	const char *id;
	uint32_t told;
} told_by[] = {
	{ "journal-bad", TOLD_ROLLED_BACK },
	{ "disk-fails", TOLD_BAD_DISK },
	{ DISK_HANGS_ID, TOLD_BAD_DISK },
	{ "trim-late", TOLD_FULL },
	{ "log-filling", TOLD_FULL },
	{ "no-service", TOLD_NO_SERVICE },
	{ "log-diverged", TOLD_DIVERGED },
};

static pid_t service;

/* No host may send commands to the terminal of another, or forge further lines there. */
void make_printable(char *text, size_t size)
{
	for (text[size - 1] = '\0'; *text; text++)
		if (*text < ' ' || *text > '~')
			*text = '?';
}

static void clean_finding(struct status_finding *f)
{
	make_printable(f->id, sizeof(f->id));
	make_printable(f->text, sizeof(f->text));
	make_printable(f->remedy, sizeof(f->remedy));
}

bool status_same_finding(const struct status_finding *a, const struct status_finding *b)
{
	return a->fault == b->fault && a->node == b->node && !strcmp(a->id, b->id) &&
	       !strcmp(a->text, b->text) && !strcmp(a->remedy, b->remedy);
}

/* In a full list, a fault replaces the last warning. */
void status_add(struct status *s, const struct status_finding *f)
{
	uint32_t i = s->count;

	if (i < STATUS_FINDINGS) {
		s->count++;
	} else {
		s->omitted++;
		while (i && s->finding[i - 1].fault)
			i--;
		if (!f->fault || !i--)
			return;
	}
	s->finding[i] = *f;
	clean_finding(&s->finding[i]);
}

static void swap_numbers(struct status *s, uint32_t count)
{
	s->node = htobe32(s->node);
	s->write_time = htobe32(s->write_time);
	s->age = htobe32(s->age);
	s->omitted = htobe32(s->omitted);
	s->count = htobe32(s->count);
	while (count--) {
		s->finding[count].fault = htobe32(s->finding[count].fault);
		s->finding[count].node = htobe32(s->finding[count].node);
	}
}

/* Turn @s into a message, and return its length. */
size_t status_encode(struct status *s)
{
	const uint32_t count = s->count;

	swap_numbers(s, count);
	return STATUS_HEAD + count * sizeof(*s->finding);
}

/* Undo status_encode(). Returns 0 or -EPROTO. */
int status_decode(struct status *s, size_t length)
{
	const uint32_t count = length < STATUS_HEAD ? UINT32_MAX : be32toh(s->count);
	struct status_finding *f;

	if (count > STATUS_FINDINGS || length != STATUS_HEAD + count * sizeof(*f))
		return -EPROTO;
	swap_numbers(s, count);
	make_printable(s->release, sizeof(s->release));
	for (f = s->finding; f < s->finding + count; f++) {
		clean_finding(f);
		if (f->fault > 1 || f->node > PAXOS_NODE_MAX || !*f->id)
			return -EPROTO;
	}
	return 0;
}

/* Set the fields that need no check. */
void status_describe(const struct paxosnl_group *g, struct status *s)
{
	s->node = g->node;
	s->write_time = g->journal_size ? g->write_time : STATUS_NONE;
	snprintf(s->release, sizeof(s->release), "%s", paxosnl_version());
}

void status_store(const char *group, struct status *s, uint64_t began)
{
	struct stored_status file;
	const size_t length = status_encode(s);

	file.began = began;
	memcpy(&file.status, s, length);
	report_status(group, &file, sizeof(file.began) + length);
}

/* Get the service's last check. It is new if it has begun at the time @asked or later. */
void status_load(const char *group, struct status *s, uint64_t asked)
{
	struct stored_status file = { 0 };
	const size_t length = report_read_status(group, &file, sizeof(file));
	const uint64_t age = now_ms() - file.began;
	const struct disk_report disk = report_read_disk(group);

	if (disk_report_hangs(&disk)) {
		*s = (struct status){ .age = 0 };
		return status_add(s, &(struct status_finding){
			true, 0, DISK_HANGS_ID, DISK_HANGS_TEXT, DISK_HANGS_REMEDY,
		});
	}
	*s = file.status;
	if (length < sizeof(file.began) || status_decode(s, length - sizeof(file.began)) ||
	    age > CHECK_LASTS)
		*s = (struct status){ .age = STATUS_NONE };
	else
		s->age = file.began >= asked ? 0 : (uint32_t)MAX(age, 1);
}

static uint32_t told_by_id(const char *id)
{
	size_t k;

	for (k = 0; k < ARRAY_SIZE(told_by); k++)
		if (!strcmp(id, told_by[k].id))
			return told_by[k].told;
	return 0;
}

/* A voter that cannot store a snapshot stops voting when its log is full, however empty it is. */
static bool lacks_room(const char *id, bool fault)
{
	return fault && !strcmp(id, "no-room");
}

uint32_t status_told(const struct status *s)
{
	uint32_t n, told = 0;

	for (n = 0; n < s->count; n++) {
		if (!strncmp(s->finding[n].text, FILLING, strlen(FILLING)) ||
		    lacks_room(s->finding[n].id, s->finding[n].fault))
			told |= TOLD_FULL;
		told |= told_by_id(s->finding[n].id);
	}
	return told;
}

/* A busy log is filling most of the time, so only the service's last check can tell. */
static bool log_will_be_full(const char *name, const struct paxosnl_group *g)
{
	struct verdict v;
	uint32_t i;

	if (!report_read_verdict(name, &v))
		return false;
	for (i = 0; i < v.count; i++) {
		const char *id = v.finding[i].id;

		if (lacks_room(id, v.finding[i].fault))
			return true;
		if (group_filling(g) &&
		    (told_by_id(id) == TOLD_FULL || !strcmp(id, "application-stalled")))
			return true;
	}
	return false;
}

static uint32_t worst_of_journal(const struct paxosnl *nl, const char *name,
				 const struct paxosnl_group *g)
{
	const struct disk_report disk = report_read_disk(name);

	if (group_cause(nl, g) == PAXOS_CAUSE_JOURNAL_BAD)
		return TOLD_ROLLED_BACK;
	if (disk.error || disk_report_hangs(&disk))
		return TOLD_BAD_DISK;
	return log_will_be_full(name, g) ? TOLD_FULL : 0;
}

/*
 * Get the worst TOLD_* of this node's journal and log, and also TOLD_DIVERGED. @g is the last group
 * that @nl has got.
 */
uint32_t status_own_journal(const struct paxosnl *nl, const char *name,
			    const struct paxosnl_group *g)
{
	return worst_of_journal(nl, name, g) |
	       (nl->faults & PAXOS_FAULT_DIVERGED ? TOLD_DIVERGED : 0);
}

/* The helper is a job of this process. */
void status_set_service(pid_t pid)
{
	service = pid;
}

[[nodiscard]] static int status_send(struct transfer *t, const struct store *st, struct status *s)
{
	uint64_t length;

	status_describe(&st->group, s);
	length = htobe64(status_encode(s));
	return transfer_put(t, &length, sizeof(length)) ? : transfer_put(t, s, be64toh(length));
}

/* A receiver that has left is no trouble of this host. */
void status_answer(struct transfer *t, struct store *st)
{
	const union sigval group = { .sival_int = (int)st->group.id };
	const uint64_t asked = now_ms();
	const bool checks = service && !sigqueue(service, STATUS_SIGNAL, group);
	struct status s;

	status_load(st->name, &s, asked);
	if (status_send(t, st, &s))
		return;
	do {
		status_load(st->name, &s, asked);
	} while (checks && s.age && now_ms() < asked + CHECK_WAIT &&
		 !poll(&(struct pollfd){ t->fd, POLLIN }, 1, CHECK_PAUSE));
	(void)status_send(t, st, &s);
}

/* The checks of the members ask this, so a check for the answer would make them ask for ever. */
void status_answer_journal(struct transfer *t, struct store *st)
{
	struct status s = { .count = 0 };
	struct paxosnl_group g;
	uint32_t told, k;

	if (paxosnl_group_get(st->nl, st->name, &g))
		return;
	told = status_own_journal(st->nl, st->name, &g);
	for (k = 0; k < ARRAY_SIZE(told_by); k++) {
		struct status_finding f = { .fault = true };

		if (!(told & told_by[k].told))
			continue;
		told &= ~told_by[k].told;
		snprintf(f.id, sizeof(f.id), "%s", told_by[k].id);
		status_add(&s, &f);
	}
	(void)status_send(t, st, &s);
}

int status_ask(struct transfer *t, struct store *st)
{
	return transfer_greet(t, st) ? : transfer_want(t, st, LEAST_BIAS, WANT_STATUS);
}

/* Get one of the two answers of @node. */
int status_receive(struct transfer *t, uint32_t node, struct status *s)
{
	uint64_t length;
	const int rc = transfer_get(t, &length, sizeof(length));

	if (rc)
		return rc;
	length = be64toh(length);
	if (!length || length > sizeof(*s))
		return -EPROTO;
	return transfer_get(t, s, length) ? : status_decode(s, length) ? :
	       s->node == node ? 0 : -ENXIO;
}
