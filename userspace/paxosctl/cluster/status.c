// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster status: ask all hosts of a group how they are.
 *
 * Any question may hang, also one to this host's disk. So each has a process of its own, and the
 * command prints what these have put into shared memory by the deadline.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster.h"
#include "health/health.h"
#include "netlink/nl.h"
#include "overview.h"
#include "peer/census.h"
#include "trim/trim.h"

#define DEADLINE_MS	2500	/* a check watches a doubt for 2.2 s */
#define UNHEARD_MS	2400	/* two HELLOs are missing */
#define GROUPS_AT_ONCE	16	/* a helper serves 64 connections */

/* A question outlives the command, because a helper reports a connection that ends early. */
#define QUESTION_S	6

struct told {
	atomic_uint count;	/* of the entries in @status that are complete */
	atomic_uint round_trip;	/* microseconds, 0 = not known */
	atomic_int error;
	atomic_uint copy;	/* an enum copy */
	struct status status[2];
};

struct inquiry {
	struct store st;
	bool runs;
	uint32_t self;
	struct survey sv;
	struct census census;
	struct told from[PAXOS_NODE_MAX];
};

static int ask_self(struct ctl *ctl, struct inquiry *q, uint32_t i)
{
	const int rc = health_tell(ctl, q->st.name, !q->runs, q->from[i].status);

	q->from[i].count = !rc;
	return rc;
}

static int ask_member(struct ctl *ctl, struct inquiry *q, uint32_t i)
{
	struct transfer t = { tcp_connect(ctl->nl, q->st.name, &q->sv.member[i].address, 0) };
	struct told *a = &q->from[i];
	struct store st = q->st;
	int rc;

	if (t.fd < 0)
		return t.fd;
	st.nl = ctl->nl;
	a->round_trip = (uint32_t)transfer_round_trip(&t);
	rc = status_ask(&t, &st);
	while (!rc && a->count < ARRAY_SIZE(a->status)) {
		rc = status_receive(&t, i + 1, &a->status[a->count]);
		a->round_trip = (uint32_t)transfer_round_trip(&t);
		a->count += !rc;
	}
	return rc;
}

/* Ask this host's helper too, because it remembers that it has verified a large snapshot. */
static int ask_copy(struct ctl *ctl, struct inquiry *q, uint32_t i)
{
	const struct paxosnl_member own = { .address = q->st.group.local };
	const uint8_t *incarnation = i == q->self ? q->st.group.incarnation :
						    q->sv.member[i].incarnation;
	struct survey sv = q->sv;
	struct holdings *h = &sv.reply[i].has;
	struct store st = q->st;
	struct trim_members m;
	int rc;

	st.nl = ctl->nl;
	rc = ask_one(&st, i == q->self ? &own : &sv.member[i], HOLDINGS_COPY, h);
	if (rc && rc != -EPERM && i == q->self)
		rc = holdings_read(&st, HOLDINGS_COPY, h);
	if (rc || !h->extended || memcmp(h->incarnation, incarnation, sizeof(h->incarnation)))
		return 0;
	sv.st = &st;
	sv.answered = i == q->self ? 0 : 1ull << i;
	m = survey_members(&sv, i == q->self ? h->copy_instance : 0, false);
	if (trim_holders(&m, 0) >> i & 1)
		q->from[i].copy = COPY_YES;
	else
		q->from[i].copy = h->application ? COPY_NO : COPY_NO_APPLICATION;
	return 0;
}

/* The process keeps only the descriptor @busy, so that no reader of the output waits for it. */
static void question_begin(struct ctl *ctl, struct inquiry *q, uint32_t i, int busy,
			   int (*ask)(struct ctl *ctl, struct inquiry *q, uint32_t i))
{
	const pid_t child = fork();
	int null, fd, rc;

	if (child < 0)
		q->from[i].error = -errno;
	if (child)
		return;
	null = open("/dev/null", O_RDWR);
	for (fd = 0; fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	dup2(busy, fd);
	syscall(SYS_close_range, fd + 1, ~0u, 0);
	signal(SIGALRM, SIG_DFL);
	alarm(QUESTION_S);
	rc = paxosnl_open(&ctl->nl) ? : ask(ctl, q, i);
	if (rc)
		q->from[i].error = rc;
	/* The member may just have stopped. Keep the command waiting until its silence shows. */
	if (ask == ask_member && (rc == -ECONNREFUSED || rc == -EHOSTUNREACH || rc == -ENETUNREACH))
		poll(NULL, 0, DEADLINE_MS);
	_exit(EXIT_DONE);
}

/* Returns an exit code. After an error, @q has no name. */
static int inquiry_begin(struct ctl *ctl, struct inquiry *q, const char *name, int busy)
{
	const int error = store_init(&q->st, ctl->nl, name) ? : survey_begin(&q->sv, &q->st);
	uint64_t members;
	uint32_t i;

	if (error && !(group_is_gone(error) && health_expects(ctl, name))) {
		q->st.name = NULL;
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	}
	q->runs = !error;
	q->self = q->runs ? q->st.group.node - 1 : 0;
	question_begin(ctl, q, q->self, busy, ask_self);
	if (!q->runs)
		return EXIT_DONE;
	q->census = (struct census){ ctl->nl, name };
	census_look(&q->census);
	members = q->sv.listed & (q->sv.voters | ~q->sv.leaving);
	for_each_index(i, members)
		question_begin(ctl, q, i, busy, ask_member);
	for_each_index(i, members | 1ull << q->self)
		question_begin(ctl, q, i, busy, ask_copy);
	return EXIT_DONE;
}

struct view {
	struct overview o;
	struct inquiry *q;
	struct status own;
	uint64_t prefix[PAXOS_NODE_MAX];
	uint64_t highest;
	uint64_t unconfirmed;	/* see &struct margin_facts */
};

static struct row *view_add(struct view *v, uint32_t i, const struct paxosnl_address *address,
			    uint32_t role)
{
	struct told *a = &v->q->from[i];
	const uint32_t count = a->count, round_trip = a->round_trip;
	const int error = a->error;

	v->o.nodes |= 1ull << i;
	v->o.row[i] = (struct row){
		*address, paxosnl_role_name(role), round_trip ? round_trip : NOT_KNOWN, NOT_KNOWN,
		a->copy, count ? &a->status[count - 1] : NULL, error ? : -ETIMEDOUT,
	};
	return &v->o.row[i];
}

static void row_set_module(struct row *r, struct paxosnl *nl)
{
	snprintf(r->module, sizeof(r->module), "%s", paxosnl_member_version(nl) ? : "");
	make_printable(r->module, sizeof(r->module));
}

static int view_member_cb(const struct paxosnl_member *m, void *view)
{
	struct view *v = view;
	struct paxosnl_member_status status = { .size = sizeof(status) };
	const bool votes = m->role == PAXOS_ROLE_VOTER;
	struct row *r;

	/* The kernel keeps a removed voter as a learner until that node knows of its removal. */
	if (!votes && v->q->st.nl->member_leaves)
		return 0;
	r = view_add(v, m->node - 1, &m->address, m->role);
	if (r->status && r->status->age && health_drop_passing(r->status))
		r->status->age = STATUS_NONE;
	/* After a recovery, a dead host counts as a stranger, too. */
	if (m->stranger && !member_is_silent(m))
		r->error = -ESTALE;
	/* Such a member is silent, and health says why. */
	if (v->q->st.nl->member_outdated) {
		row_set_module(r, v->q->st.nl);
		return 0;
	}
	if (member_is_silent(m) || m->stranger)
		return 0;
	/* A host that has failed just before the command is not yet silent for the kernel. */
	if (m->heard >= UNHEARD_MS && r->round_trip == NOT_KNOWN) {
		status_add(&v->own, &(struct status_finding){
			votes, m->node, "voter-silent", "no message for two seconds from node",
			"repeat the command",
		});
		v->unconfirmed |= nodes_only(m->node);
		return 0;
	}
	row_set_module(r, v->q->st.nl);
	paxosnl_member_status(v->q->st.nl, &status);
	if (r->round_trip == NOT_KNOWN && status.has_round_trip)
		r->round_trip = status.round_trip;
	r->behind = m->lag;
	v->prefix[m->node - 1] = m->prefix;
	v->highest = MAX(v->highest, m->prefix);
	return 0;
}

/* The service runs the candidate. One that takes a connection and never answers hangs. */
static bool lacks_service(const struct told *a)
{
	return a->error == -ECONNREFUSED || (a->round_trip && !a->error && !a->count);
}

/* Returns 0 or a negative errno. */
static int view_count(struct ctl *ctl, struct view *v)
{
	const bool served = health_expects(ctl, v->o.name);
	struct census *c = &v->q->census;
	uint32_t i;
	int rc;

	for_each_index(i, v->o.nodes) {
		if (v->o.row[i].status)
			c->told[i] = status_told(v->o.row[i].status);
		else if (served && lacks_service(&v->q->from[i]))
			c->told[i] = TOLD_NO_SERVICE;
	}
	c->told[v->o.self] = status_told(&v->own);
	rc = census_watch(c);
	c->facts.unconfirmed = v->unconfirmed;
	v->o.margin = margin_count(&c->facts);
	return rc;
}

/* Add what the kernel knows, after the wait. Returns 0 or a negative errno. */
static int view_read(struct ctl *ctl, struct view *v)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	struct overview *o = &v->o;
	bool application = false, removed;
	struct paxosnl_group g;
	uint32_t i, leader;
	int rc = paxosnl_group_get(ctl->nl, o->name, &g);

	if (rc)
		return rc;
	paxosnl_group_path(ctl->nl, &path);
	status_describe(&g, &v->own);
	view_add(v, o->self, path.public_address.family ? &path.public_address : &g.local, g.role);
	removed = group_is_removed(ctl->nl, &g);
	if (removed)
		o->row[o->self].role = "removed";
	v->prefix[o->self] = g.prefix;
	rc = paxosnl_member_dump(ctl->nl, o->name, view_member_cb, v) ? : view_count(ctl, v);
	if (removed || !g.has_identity)
		o->margin.voters = 0;
	for_each_index(i, o->nodes) {
		application |= o->row[i].copy > COPY_NO_APPLICATION;
		if (o->row[i].behind != NOT_KNOWN || o->margin.may_fail >= 0)
			o->row[o->self].behind = 0;
	}
	leader = leader_of(ctl, o->name);
	for_each_index(i, o->nodes) {
		/* A member's prefix is up to a second old, so prefer its lag at that time. */
		if (v->highest > g.prefix && o->row[i].behind != NOT_KNOWN)
			o->row[i].behind = v->highest - v->prefix[i];
		if (application && o->row[i].copy == COPY_NO_APPLICATION)
			o->row[i].copy = COPY_NO;
		if (i + 1 == leader)
			o->row[i].role = "leader";
	}
	return rc;
}

/* If this host's check hangs, take the service's last one and what the kernel says now. */
static void view_own_health(struct ctl *ctl, struct view *v)
{
	const struct told *a = &v->q->from[v->o.self];

	if (a->count) {
		v->own = *a->status;
		return;
	}
	status_load(v->o.name, &v->own, UINT64_MAX);
	health_drop_passing(&v->own);
	health_glance(ctl, v->o.name, &v->own);
	if (v->own.age == STATUS_NONE || !v->q->runs)
		status_add(&v->own, &(struct status_finding){
			true, 0, "unreadable", "the check of this host has not ended in time",
			"run \"paxosctl group health\"; if that hangs, see \"dmesg\"",
		});
}

static int inquiry_end(struct ctl *ctl, struct inquiry *q, bool named, bool skips_alarms)
{
	struct view v = { { q->st.name, q->self }, q };
	struct status *s;
	uint32_t i, n;

	view_own_health(ctl, &v);
	if (q->runs && view_read(ctl, &v))
		return fail_kernel(ctl->nl, "group \"%s\"", v.o.name);
	v.o.row[q->self].status = &v.own;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		for (s = v.o.row[i].status, n = 0; s && n < s->count; n++)
			health_weigh(&s->finding[n], named, skips_alarms);
	return overview_print(ctl, &v.o);
}

/* Show the next groups of @names from @*at on, with one deadline. */
static int show_groups(struct ctl *ctl, json_t *names, void **at, bool named, bool skips_alarms)
{
	const size_t size = MIN(json_object_size(names), GROUPS_AT_ONCE) * sizeof(struct inquiry);
	const uint64_t end = now_ms() + DEADLINE_MS;
	struct inquiry *q = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
				 -1, 0);
	int busy[2], count, i, rc = EXIT_DONE;
	uint64_t now;

	if (q == MAP_FAILED || pipe(busy)) {
		*at = NULL;
		return fail("cannot ask the hosts: %s", strerror(errno));
	}
	for (count = 0; *at && count < GROUPS_AT_ONCE; *at = json_object_iter_next(names, *at))
		rc = inquiry_begin(ctl, &q[count++], json_object_iter_key(*at), busy[1]) ? : rc;
	close(busy[1]);
	while ((now = now_ms()) < end &&
	       poll(&(struct pollfd){ busy[0], POLLIN }, 1, (int)(end - now)) <= 0)
		;
	close(busy[0]);
	for (i = 0; i < count; i++) {
		if (q[i].st.name)
			rc = inquiry_end(ctl, &q[i], named, skips_alarms) ? : rc;
		if (*at || i + 1 < count)
			print_line(&ctl->print);
	}
	munmap(q, size);
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
	return rc;
}

int cluster_status(struct ctl *ctl, int argc, char **argv)
{
	bool skips_alarms = false;
	struct arg args[] = { { "skip-alarms", ARG_FLAG, &skips_alarms } };
	const char *name = NULL;
	json_t *names;
	void *at;
	int rc;

	rc = argc ? args_group(&argc, &argv, &name) : EXIT_DONE;
	rc = rc ? : args_parse(argc, argv, args, ARRAY_SIZE(args)) ? : ctl_open(ctl);
	if (rc)
		return rc;
	names = json_object();
	if (name)
		json_object_set_new(names, name, json_true());
	else
		rc = health_list(ctl, names);
	print_list_begin(&ctl->print);
	for (at = json_object_iter(names); at;)
		rc = show_groups(ctl, names, &at, name, skips_alarms) ? : rc;
	print_list_end(&ctl->print);
	if (!rc && !json_object_size(names))
		rc = health_fail_no_groups();
	json_decref(names);
	return rc;
}
