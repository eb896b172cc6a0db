// SPDX-License-Identifier: GPL-2.0
/* The output of "cluster status": the table, the faults and the last line. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "health/health.h"
#include "overview.h"

#define UNKNOWN		"not known"
#define CELL		ADDRESS_MAX
#define NODES_TEXT	(sizeof("on nodes") + 4 * PAXOS_NODE_MAX)

enum column { NODE, ADDRESS, ROLE, RELEASE, ROUND_TRIP, BEHIND, FLUSH, COPY, HEALTH, COLUMNS };

static const struct status_finding *finding_at(const struct overview *o, uint32_t i, uint32_t n)
{
	const struct status *s = o->row[i].status;

	return s && n < s->count ? &s->finding[n] : NULL;
}

/* Get the index of the host in whose row a finding of host @i belongs. */
static uint32_t finding_row(const struct overview *o, const struct status_finding *f, uint32_t i)
{
	return f->node && o->nodes >> (f->node - 1) & 1 && health_blames_member(f->id) ?
	       f->node - 1 : i;
}

/* A host knows more about its fault than the others do, so begin with its own findings. */
static const char *row_health(const struct overview *o, uint32_t row, uint32_t *age)
{
	const struct status *own = o->row[row].status;
	const struct status_finding *f;
	uint32_t k, i, n;

	*age = 0;
	for (k = 0; k < PAXOS_NODE_MAX; k++) {
		i = (row + k) % PAXOS_NODE_MAX;
		for (n = 0; (f = finding_at(o, i, n)); n++)
			if (f->fault && finding_row(o, f, i) == row)
				return f->id;
	}
	if (!own || own->age == STATUS_NONE)
		return NULL;
	*age = own->age;
	return "works";
}

static const char *row_release(const struct row *r)
{
	return r->status ? r->status->release : *r->module ? r->module : NULL;
}

static void row_format(const struct overview *o, uint32_t i, char cell[COLUMNS][CELL])
{
	static const char * const copies[] = { UNKNOWN, "-", "no", "yes" };
	const struct row *r = &o->row[i];
	const struct status *s = r->status;
	uint32_t age, c;
	const char *health = row_health(o, i, &age);

	for (c = 0; c < COLUMNS; c++)
		snprintf(cell[c], CELL, UNKNOWN);
	snprintf(cell[NODE], CELL, "%u", i + 1);
	address_format(&r->address, cell[ADDRESS]);
	snprintf(cell[ROLE], CELL, "%s", r->role);
	snprintf(cell[RELEASE], CELL, "%s", row_release(r) ? : UNKNOWN);
	if (i == o->self)
		snprintf(cell[ROUND_TRIP], CELL, "this host");
	else if (r->round_trip != NOT_KNOWN)
		snprintf(cell[ROUND_TRIP], CELL, "%.2f ms", (double)r->round_trip / 1000);
	if (r->behind != NOT_KNOWN)
		snprintf(cell[BEHIND], CELL, "%" PRIu64, r->behind);
	if (s && s->write_time == STATUS_NONE)
		snprintf(cell[FLUSH], CELL, "-");
	else if (s)
		snprintf(cell[FLUSH], CELL, "%s%u ms", s->write_time ? "" : "<",
			 s->write_time ? : 1);
	snprintf(cell[COPY], CELL, "%s", copies[r->copy]);
	if (age)
		snprintf(cell[HEALTH], CELL, "worked %u s ago", age / 1000 + 1);
	else if (health)
		snprintf(cell[HEALTH], CELL, "%s", health);
}

static void print_table(FILE *file, const struct overview *o)
{
	char cell[PAXOS_NODE_MAX + 1][COLUMNS][CELL] = {
		{ "NODE", "ADDRESS", "ROLE", "RELEASE", "ROUND TRIP", "BEHIND", "FLUSH", "COPY",
		  "HEALTH" },
	};
	int width[COLUMNS] = { 0 };
	uint32_t i, c, lines = 1;

	for_each_index(i, o->nodes)
		row_format(o, i, cell[lines++]);
	for (i = 0; i < lines; i++)
		for (c = 0; c < HEALTH; c++)
			width[c] = MAX(width[c], (int)strlen(cell[i][c]) + 2);
	for (i = 0; i < lines; i++) {
		for (c = 0; c < COLUMNS; c++)
			fprintf(file, "%-*s", width[c], cell[i][c]);
		putc('\n', file);
	}
}

/* JSON leaves out what is not known. */
static void print_host(struct print *p, const struct overview *o, uint32_t i)
{
	const struct row *r = &o->row[i];
	const struct status *s = r->status;
	uint32_t age;

	print_object_begin(p, NULL);
	print_number(p, "node", NULL, i + 1);
	print_address(p, "address", NULL, &r->address);
	print_string(p, "role", NULL, r->role);
	print_string(p, "release", NULL, row_release(r));
	if (r->round_trip != NOT_KNOWN)
		print_number(p, "round-trip", NULL, r->round_trip);
	if (r->behind != NOT_KNOWN)
		print_number(p, "behind", NULL, r->behind);
	if (s && s->write_time != STATUS_NONE)
		print_number(p, "write-time", NULL, s->write_time);
	if (r->copy) {
		print_bool(p, "application", NULL, r->copy != COPY_NO_APPLICATION);
		print_bool(p, "copy", NULL, r->copy == COPY_YES);
	}
	print_string(p, "health", NULL, row_health(o, i, &age) ? : UNKNOWN);
	if (s && s->age != STATUS_NONE)
		print_number(p, "checked", NULL, s->age);
	print_object_end(p);
}

/* Get the hosts that have this finding, or 0 if an earlier finding is the same. */
static uint64_t finding_hosts(const struct overview *o, const struct status_finding *f)
{
	const struct status_finding *other;
	uint64_t hosts = 0;
	uint32_t i, n;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		for (n = 0; (other = finding_at(o, i, n)); n++) {
			if (!status_same_finding(f, other))
				continue;
			if (!hosts && other != f)
				return 0;
			hosts |= 1ull << i;
		}
	}
	return hosts;
}

static const char *hosts_format(uint64_t hosts, char text[NODES_TEXT])
{
	int used = sprintf(text, "on node%s", nodes_count(hosts) > 1 ? "s" : "");
	uint32_t i;

	for_each_index(i, hosts)
		used += sprintf(text + used, " %u%s", i + 1, hosts >> i > 1 ? "," : "");
	return hosts ? text : "on this host";
}

static void print_fault(struct print *p, const struct status_finding *f, uint64_t hosts)
{
	char where[NODES_TEXT];

	print_object_begin(p, NULL);
	if (p->json)
		print_nodes(p, "hosts", NULL, hosts);
	else
		fprintf(p->file, "%s: ", hosts_format(hosts, where));
	health_print_fault(p, f->id, f->text, f->node, *f->remedy ? f->remedy : NULL);
	print_object_end(p);
	print_line(p);
}

static void __attribute__((format(printf, 4, 5)))
print_warning(struct ctl *ctl, const struct overview *o, uint64_t hosts, const char *format, ...)
{
	char where[NODES_TEXT], text[NODES_TEXT + WARNING_MAX];
	const int used = sprintf(text, "%s: ", hosts_format(hosts & o->nodes, where));
	va_list args;

	va_start(args, format);
	vsnprintf(text + used, sizeof(text) - (size_t)used, format, args);
	va_end(args);
	if (ctl->print.json)
		print_string(&ctl->print, NULL, NULL, text);
	else
		note(ctl, "%s: %s", o->name, text);
}

/* Returns true if there was a finding of that sort. */
static bool print_findings(struct ctl *ctl, const struct overview *o, bool faults)
{
	const struct status_finding *f;
	char text[WARNING_MAX];
	bool found = false;
	uint64_t hosts;
	uint32_t i, n;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		for (n = 0; (f = finding_at(o, i, n)); n++) {
			hosts = f->fault == faults ? finding_hosts(o, f) : 0;
			found |= hosts != 0;
			if (hosts && faults)
				print_fault(&ctl->print, f, hosts & o->nodes);
			else if (hosts)
				print_warning(ctl, o, hosts, "%s",
					      health_warning(f->id, f->text, f->node, f->remedy,
							     text));
		}
	}
	return found;
}

#define REFUSED_TEXT \
	"the service refuses this host: its node has no usable journal, or the address, key or setting \"encrypt\" differs"

static const char *explain_silence(int error)
{
	switch (-error) {
	case ETIMEDOUT:
		return "no answer has come in time";
	case ECONNREFUSED:
		return "the group or the service is stopped, or its TCP port is closed";
	case ECONNRESET:
		return REFUSED_TEXT;
	case ENXIO:
		return "another node has that address";
	case ESTALE:
		return "it belongs to another group with this id";
	case EPERM:
		return "this user may not ask";
	default:
		return strerror(-error);
	}
}

static void print_gaps(struct ctl *ctl, const struct overview *o, uint32_t i)
{
	const struct status *s = o->row[i].status;
	const uint64_t host = 1ull << i;

	if (!s || s->age == STATUS_NONE)
		print_warning(ctl, o, host, "the health is " UNKNOWN ": %s",
			      s ? "no check has ended in time" : explain_silence(o->row[i].error));
	else if (s->age)
		print_warning(ctl, o, host,
			      "no new check has ended in time, and the last is %u s old",
			      s->age / 1000 + 1);
	if (s && s->omitted)
		print_warning(ctl, o, host, "\"paxosctl group health %s\" has %u further findings",
			      o->name, s->omitted);
}

static void print_margin(struct print *p, const struct overview *o)
{
	const struct margin *m = &o->margin;
	const char *plural = m->voters == 1 ? "" : "s";

	if (p->json && !m->voters)
		return;
	if (p->json) {
		print_number(p, "voters", NULL, m->voters);
		print_number(p, "voting", NULL, m->voting);
		print_number(p, "quorum", NULL, m->quorum);
		if (m->may_fail >= 0)
			print_number(p, "may-fail", NULL, (uint64_t)m->may_fail);
	} else if (!m->voters) {
		fprintf(p->file, "%s: it is " UNKNOWN " here how many voters may still fail",
			o->name);
	} else if (m->may_fail < 0) {
		fprintf(p->file, "%s: no quorum: this host counts %u of %u voter%s, and needs %u",
			o->name, m->voting, m->voters, plural, m->quorum);
	} else {
		fprintf(p->file, "%s: %d of %u voter%s may still fail", o->name, m->may_fail,
			m->voters, plural);
	}
}

int overview_print(struct ctl *ctl, const struct overview *o)
{
	struct print *p = &ctl->print;
	bool faulty;
	uint32_t i;

	print_begin(p);
	if (p->json) {
		print_string(p, "group", NULL, o->name);
		if (o->nodes)
			print_number(p, "node", NULL, o->self + 1);
		print_array_begin(p, "hosts");
		for_each_index(i, o->nodes)
			print_host(p, o, i);
		print_array_end(p);
	} else if (o->nodes) {
		print_table(p->file, o);
	}
	print_array_begin(p, "faults");
	faulty = print_findings(ctl, o, true);
	print_array_end(p);
	print_array_begin(p, "warnings");
	print_findings(ctl, o, false);
	for_each_index(i, o->nodes)
		print_gaps(ctl, o, i);
	print_array_end(p);
	print_margin(p, o);
	print_end(p);
	return faulty ? EXIT_REFUSED : EXIT_DONE;
}
