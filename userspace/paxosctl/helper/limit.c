// SPDX-License-Identifier: GPL-2.0
/*
 * Carries out maintenance/limit.c, and publishes the summary of the kept values. A child asks the
 * members for their room, so a silent member delays no trim.
 */
#include <endian.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "driver/reader.h"
#include "helper.h"
#include "logic/kept.h"
#include "run.h"

#define IDLE_LOOK	(15 * ROUND)	/* between two looks at the disk of an idle node */

/* The memory that all processes of the helper share. */
static struct {
	uint64_t answer;		/* to WANT_ROOM, 0 = the node keeps no values */
	struct limit_answers got;	/* by the child, valid when it has ended */
} *shared;

static int limiter_open(struct helper *h)
{
	const int fd = h->limiter.file ? : summary_create(h->st.name);

	h->limiter.file = MAX(fd, 0);
	return MIN(fd, 0);
}

/* Call this before the listener begins, and before the helper loses its access to files. */
void helper_begin_limit(struct helper *h)
{
	void *memory = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
			    MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	shared = memory == MAP_FAILED ? NULL : memory;
	if (report_exists())
		(void)limiter_open(h);
}

int answer_room(struct transfer *t)
{
	const uint64_t answer = shared ? __atomic_load_n(&shared->answer, __ATOMIC_RELAXED) : 0;

	return transfer_put(t, &(uint64_t){ htobe64(answer) }, sizeof(answer));
}

/* Release 0.8 takes the question for one about a snapshot that it lacks, and answers 0. */
static int child_ask(struct store *st, struct limit_answers *got)
{
	struct survey sv;
	uint32_t i;

	if (child_detach(st) || survey_begin(&sv, st))
		return EXIT_UNKNOWN;
	ask_all(st, sv.member, sv.voters & sv.up, WANT_ROOM, LEAST_BIAS, sv.reply);
	for_each_index(i, sv.voters & sv.up) {
		const uint64_t answer = be64toh(sv.reply[i].number);

		if (sv.reply[i].error || answer < ROOM_BIAS) {
			got->unusable |= 1ull << i;
			continue;
		}
		got->least = MIN(got->least, answer - ROOM_BIAS);
		got->full |= (uint64_t)(answer == ROOM_BIAS) << i;
	}
	return EXIT_DONE;
}

static void limiter_ask(struct helper *h, enum limit_verdict verdict, uint64_t room, bool round)
{
	struct limiter *l = &h->limiter;
	const struct limit_survey since = {
		.least = MIN(l->members.least, room),
		.grown = h->inventory.bytes - MIN(l->asked_bytes, h->inventory.bytes),
		.log_size = h->st.group.log_size,
		.has_decided = h->st.group.prefix != l->asked_prefix,
		.is_round = round,
	};
	pid_t pid;

	l->asked_bytes = MIN(l->asked_bytes, h->inventory.bytes);
	if (!shared || l->child || (l->asked_prefix && !limit_asks_again(&since, verdict)))
		return;
	shared->got = (struct limit_answers){ .least = UINT64_MAX };
	pid = tcp_fork();
	if (!pid)
		_exit(child_ask(&h->st, &shared->got));
	l->child = MAX(pid, 0);
	l->asked_bytes = h->inventory.bytes;
	l->asked_prefix = h->st.group.prefix;
}

/* Returns true if the child has just ended. */
static bool limiter_collect(struct limiter *l)
{
	if (!l->child || !waitpid(l->child, NULL, WNOHANG))
		return false;
	l->child = 0;
	l->members = shared->got;
	return true;
}

/* The voters matter only if one has no room. If they cannot be read, nothing is refused. */
static struct limit_voters limiter_find_voters(struct helper *h, bool is_full)
{
	const uint64_t self = nodes_only(h->st.group.node);
	const uint64_t full = h->limiter.members.full | (is_full ? self : 0);
	struct paxosnl_group g;
	struct survey sv;

	if (!full || survey_begin(&sv, &h->st) || paxosnl_group_get(h->st.nl, h->st.name, &g))
		return (struct limit_voters){ .all = 0 };
	return (struct limit_voters){
		.all = sv.voters | (g.role == PAXOS_ROLE_VOTER ? self : 0),
		.up = (sv.up & ~sv.failed & ~h->limiter.members.unusable) | self,
		.full = full,
	};
}

/* Reading the registry takes a pass over the log, so a view follows it during a refusal. */
static uint64_t limiter_find_covered(struct helper *h)
{
	struct view *v = &h->limiter.view;
	uint64_t end = 0;
	int rc;

	do {
		rc = view_step(v, h->st.nl, h->st.name);
		end = end ? : v->group.prefix;
	} while (rc > 0 && v->upto < end);
	/* If the application is not known, it must still go on. */
	if (rc < 0)
		return h->limiter.summary.covered ? : topics_key(PAXOSNL_ALL_TOPICS);
	return sessions_kept(v->sessions)->key;
}

static void limiter_drop_view(struct limiter *l)
{
	paxosnl_sessions_close(l->view.sessions);
	l->view = (struct view){ .sessions = NULL };
}

static void summarize_segments(const struct helper *h, struct kept_summary *s)
{
	const struct segment_list *list = &h->inventory.list;
	const struct span needed = { .last = h->repairer.needed };
	uint64_t left = s->bytes;
	struct span hole;

	if (ranges_find_hole(list, needed, &hole))
		s->missing = hole.after + 1;
	for (size_t n = 0; n < list->count; n++) {
		const struct segment_info *i = &list->items[n];

		if (i->kind == SEGMENT_DISCARDED)
			s->oldest = i->last + 1;
		if (i->kind == SEGMENT_LOST)
			s->lost = i->last;
		if (i->kind == SEGMENT_VALUES && (!s->advised || 2 * left >= s->limit))
			s->advised = i->last;
		left -= i->bytes;
	}
}

static uint64_t limiter_free_bytes(const struct helper *h)
{
	const struct disk_facts disk = space_read_disk(&h->st, 0);

	return disk.read_only || disk.lacks_inodes ? 0 : disk.free;
}

/* The first values need room too. Mostly the reserve, which takes longer to find, is far off. */
static bool limiter_is_cramped(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct limiter *l = &h->limiter;
	uint64_t free;

	if (g->prefix == l->roomy_prefix && now_ms() < l->roomy_until)
		return false;
	free = limiter_free_bytes(h);
	if (free < 2 * (g->log_size + SEGMENT_BYTES) && free <= g->log_size + spill_reserve(&h->st))
		return true;
	l->roomy_prefix = g->prefix;
	l->roomy_until = now_ms() + IDLE_LOOK;
	return false;
}

/* Fill in @s, and return the host's room. */
static uint64_t limiter_judge(struct helper *h, struct kept_summary *s)
{
	const struct limit_host host = {
		.setting = s->setting,
		.bytes = h->inventory.bytes,
		.free = limiter_free_bytes(h),
		.reserve = h->st.group.log_size + spill_reserve(&h->st),
	};
	const struct limit_voters voters = limiter_find_voters(h, !limit_room(&host));

	s->limit = limit_of(&host);
	s->bytes = host.bytes;
	s->full = voters.all & voters.full;
	s->verdict = limit_judge(&host, &voters);
	s->covered = s->verdict ? limiter_find_covered(h) : 0;
	summarize_segments(h, s);
	return limit_room(&host);
}

/* Without the service, a group that keeps no values leaves no file. */
static void limiter_publish(struct helper *h, const struct kept_summary *s, bool keeps)
{
	struct limiter *l = &h->limiter;
	int rc;

	if ((!l->file && !keeps) || (!l->error && !memcmp(s, &l->summary, sizeof(*s))))
		return;
	rc = limiter_open(h) ? : summary_write(l->file, s);
	if (rc && rc != l->error)
		fail("warning: writers cannot see the kept-size of \"%s\", because its file in PAXOS_RUN_DIR cannot be written: %s",
		     h->st.name, strerror(-rc));
	l->error = rc;
	l->summary = *s;
}

/* Call this after helper_trim(), and in a round after helper_take_inventory(). */
void helper_limit(struct helper *h, bool round)
{
	const struct paxosnl_group *g = &h->st.group;
	struct kept_summary s = { .group = g->id, .node = g->node };
	struct limiter *l = &h->limiter;
	const bool has_trimmed = g->trim != l->trim || h->trimmed_at != l->trimmed_at;
	uint64_t room = KEPT_SIZE_MAX;
	bool keeps = false;

	if (!limiter_collect(l) && !round && !has_trimmed)
		return;
	l->trim = g->trim;
	l->trimmed_at = h->trimmed_at;
	if (g->trim_policy == PAXOS_TRIM_AUTO) {
		if (round)
			report_read_kept_size(h->st.name, &l->setting);
		else if (has_trimmed)
			helper_take_inventory(h);
		s.setting = l->setting ? : KEPT_SIZE_DEFAULT;
		s.limit = s.setting;
		s.oldest = 1;
		s.has_values = h->inventory.list.count || h->repairer.needed || l->has_spill_failed;
		keeps = s.has_values || limiter_is_cramped(h);
	}
	if (keeps) {
		room = limiter_judge(h, &s);
		limiter_ask(h, s.verdict, room, round);
	}
	if (!s.verdict)
		limiter_drop_view(l);
	if (shared)
		__atomic_store_n(&shared->answer, s.setting ? ROOM_BIAS + room : 0,
				 __ATOMIC_RELAXED);
	limiter_publish(h, &s, keeps);
}

/* The setting and the file stay, for the next run in this process. */
void helper_end_limit(struct helper *h)
{
	struct limiter *l = &h->limiter;

	if (l->child && !kill(l->child, SIGKILL))
		waitpid(l->child, NULL, 0);
	limiter_drop_view(l);
	limiter_publish(h, &(struct kept_summary){ .setting = 0 }, false);
	*l = (struct limiter){ .setting = l->setting, .file = l->file };
}
