// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group health: tell whether groups work, and list their faults.
 *
 * A fault is a condition that holds now, and keeps this node from doing its share now, at the next
 * trim or after the next boot. All else is a warning.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "check.h"
#include "config/host.h"
#include "health.h"
#include "netlink/nl.h"
#include "peer/status.h"

/* Times are in ms. */
#define WATCH_PAUSE	100

static bool skips_alarms;

#define ENTRY		"admin/repair.rst#%s"	/* where the manual explains an id */

/* Look until no doubt is left. Returns 0 or the negative errno of the request for the group. */
static int health_watch(struct health *h)
{
	const uint64_t end = now_ms() + MARGIN_WATCH_MS;
	struct paxosnl_group *g = &h->st.group;
	int error = store_init(&h->st, h->ctl->nl, h->name);

	h->hidden = !error && access(h->st.dir, X_OK) && errno == EACCES;
	h->watch = (struct watch){ .trim = g->trim };
	if (!error)
		sends_read(h, &h->sends);
	/* Only this request gets the texts of the group. */
	while (!error && !(error = paxosnl_group_get(h->ctl->nl, h->name, g))) {
		h->count = 0;
		h->path.size = sizeof(h->path);
		paxosnl_group_path(h->ctl->nl, &h->path);
		h->journal = h->ctl->nl->journal;
		h->misplaced = h->ctl->nl->misplaced;
		h->watch.doubts = false;
		h->offline = g->store == PAXOS_STORE_JOURNAL && !g->journal_size;
		check_faults(h);
		check_node(h);
		if (h->offline)
			break;
		h->disk_hangs = check_disk(h);
		if (!h->disk_hangs)
			check_log(h);
		check_leader(h);
		check_members(h);
		if (!h->watch.doubts || now_ms() >= end)
			break;
		poll(NULL, 0, WATCH_PAUSE);
	}
	return error;
}

static void check_with_history(struct health *h)
{
	struct history last;

	if (!report_read_history(h->name, &last))
		memset(&last, 0, sizeof(last));
	h->history = last;
	check_network(h);
	check_elections(h);
	if (memcmp(&last, &h->history, sizeof(last)))
		report_history(h->name, &h->history);
}

/*
 * @listed says that the group is known to be stored. Returns the findings, which the next call
 * overwrites, or NULL if the group cannot be read.
 */
static struct health *health_check(struct ctl *ctl, const char *name, const struct versions *module,
				   bool listed, bool failing, int *error)
{
	static struct health h;

	/* The other findings are set when they are added. */
	memset(&h, 0, offsetof(struct health, finding[1]));
	h.ctl = ctl;
	h.name = name;
	h.module = module;
	h.failing = failing;
	h.skips_alarms = skips_alarms;
	h.stored = stored_are_for_here(ctl) && stored_exists(name);
	*error = ctl->nl ? health_watch(&h) : -ENOENT;
	if (*error && group_is_gone(*error) && listed && group_appears(&h))
		*error = health_watch(&h);
	if (*error && !(group_is_gone(*error) && listed))
		return NULL;
	if (*error) {
		check_not_running(&h);
		return &h;
	}
	check_with_history(&h);
	check_drops(&h);
	check_paths(&h);
	if (h.disk_hangs)
		return &h;
	if (!h.hidden && !h.offline) {
		check_tcp(&h);
		ask_remaining_voters(&h);
		check_state(&h);
		check_scrub(&h);
		check_applications(&h);
	}
	check_kept(&h);
	check_placement(&h);
	check_service(&h);
	check_boot(&h);
	return &h;
}

void health_print_fault(struct print *p, const char *id, const char *text, uint32_t node,
			const char *remedy)
{
	char entry[sizeof(ENTRY) + VERDICT_ID_MAX];

	snprintf(entry, sizeof(entry), ENTRY, id);
	print_string(p, "fault", NULL, text);
	if (node)
		print_number(p, "node", NULL, node);
	if (p->json)
		print_string(p, "id", NULL, id);
	print_break(p);
	print_string(p, "remedy", "   remedy:", remedy);
	print_break(p);
	print_string(p, "manual", "   manual:", entry);
}

static void print_fault(struct print *p, const struct health *h, const struct finding *f)
{
	char remedy[ERROR_MAX];

	print_object_begin(p, NULL);
	health_print_fault(p, kind_id(f->kind), f->text, f->node, finding_remedy(h, f, remedy));
	print_object_end(p);
}

const char *health_warning(const char *id, const char *cause, uint32_t node, const char *remedy,
			   char text[WARNING_MAX])
{
	char number[16] = "";

	if (node)
		snprintf(number, sizeof(number), " %u", node);
	snprintf(text, WARNING_MAX, "%s%s%s%s (manual: " ENTRY ")", cause, number,
		 *remedy ? ": " : "", remedy, id);
	return text;
}

/* In text, a warning goes to standard error. */
static void print_warning(const struct health *h, const struct finding *f)
{
	char text[WARNING_MAX], remedy[ERROR_MAX];

	health_warning(kind_id(f->kind), f->text, f->node, finding_remedy(h, f, remedy) ? : "",
		       text);
	if (h->ctl->print.json)
		print_string(&h->ctl->print, NULL, NULL, text);
	else
		note(h->ctl, "%s: %s", h->name, text);
}

static void print_warnings(const struct health *h)
{
	size_t i;

	for (i = 0; i < h->count; i++)
		if (!h->finding[i].fault)
			print_warning(h, &h->finding[i]);
}

/* An outdated module is no fault, because the group works with the loaded one. */
static int health_print(const struct health *h)
{
	char label[PAXOS_NAME_MAX + 2];
	struct print *p = &h->ctl->print;
	size_t i, faults = 0;

	print_begin(p);
	snprintf(label, sizeof(label), "%s:", h->name);
	print_string(p, "group", NULL, p->json ? h->name : label);
	print_array_begin(p, "faults");
	for (i = 0; i < h->count; i++) {
		if (!h->finding[i].fault)
			continue;
		if (faults++)
			print_break(p);
		print_fault(p, h, &h->finding[i]);
	}
	print_array_end(p);
	if (!faults)
		print_text(p, h->count && h->finding->kind == IS_STOPPED ? "stopped" : "works");
	print_array_begin(p, "warnings");
	if (p->json)
		print_warnings(h);
	print_array_end(p);
	if (p->json && h->verdict.enough) {
		print_number(p, "copies", NULL, h->verdict.copies);
		print_number(p, "enough-copies", NULL, h->verdict.enough);
	}
	print_rebuild(h);
	print_object_begin(p, "module");
	versions_print(p, h->module);
	print_object_end(p);
	print_end(p);
	if (!p->json)
		print_warnings(h);
	return faults ? EXIT_REFUSED : EXIT_DONE;
}

static void name_stored(const char *name, void *names)
{
	json_object_set_new(names, name, json_true());
}

static void name_checked(const char *name, const struct verdict *v, void *names)
{
	(void)v;
	name_stored(name, names);
}

/*
 * Make the names of all groups the keys of @names, with true for one that ought to run. Without
 * privileges, only the service's reports tell which are stored. Returns an exit code.
 */
int health_list(struct ctl *ctl, json_t *names)
{
	json_t *running = json_array();
	const int error = group_names(ctl->nl, running);
	char path[PATH_MAX];
	int unlisted = 0;
	size_t i;

	for (i = 0; i < json_array_size(running); i++)
		json_object_set_new(names, json_string_value(json_array_get(running, i)),
				    json_false());
	json_decref(running);
	if (error)
		return fail_kernel(ctl->nl, "group health");
	if (stored_are_for_here(ctl)) {
		old_units_each(name_stored, names);
		unlisted = stored_each(name_stored, names);
	}
	if (unlisted == -EACCES)
		report_each_verdict(name_checked, names);
	else if (unlisted)
		return fail("cannot read \"%s\": %s", stored_path("", "", path),
			    strerror(-unlisted));
	return EXIT_DONE;
}

/* Having no group is a fault. Otherwise a host that has lost its groups would pass the check. */
int health_fail_no_groups(void)
{
	fail("no groups in this network namespace, try \"paxosctl -a group show\"");
	return EXIT_REFUSED;
}

static int health_all(struct ctl *ctl, const struct versions *module)
{
	json_t *names = json_object(), *stored;
	int rc = health_list(ctl, names), error = 0;
	const struct health *h;
	size_t checked = 0;
	const char *name;

	print_list_begin(&ctl->print);
	json_object_foreach(names, name, stored) {
		h = health_check(ctl, name, module, json_is_true(stored), rc, &error);
		if (h)
			rc = health_print(h) ? : rc;
		else if (!group_is_gone(error))
			rc = fail_kernel(ctl->nl, "group \"%s\"", name);
		checked += !!h;
	}
	print_list_end(&ctl->print);
	json_decref(names);
	return checked || rc ? rc : health_fail_no_groups();
}

/* Ought this host to run the group? */
bool health_expects(struct ctl *ctl, const char *name)
{
	struct verdict v;

	return stored_are_for_here(ctl) &&
	       (stored_is_hidden(name) ? report_read_verdict(name, &v) : stored_exists(name));
}

/* Scripts wait for this command after a start, so it fails for a stopped group. */
static int health_one(struct ctl *ctl, const char *name, const struct versions *module)
{
	const bool listed = health_expects(ctl, name) || unit_is_enabled(OLD_TEMPLATES, name);
	struct health *h;
	int rc, error;

	h = health_check(ctl, name, module, listed, false, &error);
	if (!h)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	h->finding->fault |= h->count && h->finding->kind == IS_STOPPED;
	print_list_begin(&ctl->print);
	rc = health_print(h);
	print_list_end(&ctl->print);
	return rc;
}

/* Returns an exit code, EXIT_REFUSED if a group has a fault. */
int group_health(struct ctl *ctl, int argc, char **argv)
{
	struct arg args[] = { { "skip-alarms", ARG_FLAG, &skips_alarms } };
	struct versions module;
	const char *name = NULL;
	int rc;

	rc = argc ? args_group(&argc, &argv, &name) : EXIT_DONE;
	rc = rc ? : args_parse(argc, argv, args, ARRAY_SIZE(args)) ? : ctl_open(ctl);
	if (rc)
		return rc;
	versions_read(&module, "");
	rc = name ? health_one(ctl, name, &module) : health_all(ctl, &module);
	if (rc && sandbox_root())
		note(ctl, "the remedies are for real hosts: here, see \"paxosctl sandbox show\" and %s/%s/%s",
		     sandbox_root(), sandbox_node(), SANDBOX_LOG);
	if (*module.lacks)
		note(ctl, "warning: no module is installed for %s, the kernel of the next boot: see \"dkms status\"",
		     module.lacks);
	return rc;
}

static void tell_finding(const struct health *h, const struct finding *f, struct status *s)
{
	struct status_finding told = { f->fault, f->node };

	snprintf(told.id, sizeof(told.id), "%s", kind_id(f->kind));
	snprintf(told.text, sizeof(told.text), "%s", f->text);
	finding_remedy(h, f, told.remedy);
	status_add(s, &told);
}

static void tell_findings(const struct health *h, struct status *s)
{
	size_t i;

	memset(s, 0, offsetof(struct status, finding));
	for (i = 0; i < h->count; i++)
		tell_finding(h, &h->finding[i], s);
}

/* Check a group, and put the findings into @s. Returns 0 or a negative errno. */
int health_tell(struct ctl *ctl, const char *name, bool listed, struct status *s)
{
	const struct health *h;
	struct versions module;
	int error;

	versions_find_files(&module, "");
	h = health_check(ctl, name, &module, listed, false, &error);
	if (!h)
		return error;
	tell_findings(h, s);
	return 0;
}

/* These are the faults of health_glance(), which come and go within seconds. */
static bool is_passing(const struct status_finding *f)
{
	enum finding_kind kind;

	for (kind = 0; f->fault && kind < KINDS; kind++)
		if (!strcmp(f->id, kind_id(kind)))
			return kind <= IS_VOTER_NO_VOTE || kind == IS_ENCRYPT_DIFFERS ||
			       kind == IS_LINK_DOWN || kind == IS_NO_ROUTE;
	return false;
}

/*
 * Take such faults out of an old check, which would advise to remove a host that is back. Returns
 * true if one of them was the host's own.
 */
bool health_drop_passing(struct status *s)
{
	uint32_t i, kept = 0;
	bool own = false;

	for (i = 0; i < s->count; i++) {
		if (is_passing(&s->finding[i]))
			own |= !health_blames_member(s->finding[i].id);
		else
			s->finding[kept++] = s->finding[i];
	}
	s->count = kept;
	return own;
}

/* Add the faults that one look at the kernel proves. This reads nothing from the group's disks. */
void health_glance(struct ctl *ctl, const char *name, struct status *s)
{
	struct health h = { .ctl = ctl, .name = name, .path.size = sizeof(h.path) };
	size_t i;

	h.stored = health_expects(ctl, name);
	h.watch = (struct watch){ .fetched = true, .glance = true };
	if (store_init(&h.st, ctl->nl, name))
		return;
	paxosnl_group_path(ctl->nl, &h.path);
	check_node(&h);
	check_disk(&h);
	check_leader(&h);
	/* For a filling log, check_members() would read the node's directory. */
	h.st.group.log_used = 0;
	check_members(&h);
	check_network(&h);
	for (i = 0; i < h.count; i++)
		if (h.finding[i].fault)
			tell_finding(&h, &h.finding[i], s);
}

/* Apply the arguments of "group health" to a finding: the group's name, and "skip-alarms". */
void health_weigh(struct status_finding *f, bool named, bool skips)
{
	if (named && !strcmp(f->id, kind_id(IS_STOPPED)))
		f->fault = true;
	if (skips && !strcmp(f->id, kind_id(IS_ALARM)))
		f->fault = false;
}

/* Is this a fault of the member that it names, and not of the host that has found it? */
bool health_blames_member(const char *id)
{
	static const enum finding_kind kinds[] = {
		IS_VOTER_SILENT, IS_VOTER_DISK, IS_VOTER_NO_VOTE, IS_VOTER_BEHIND, IS_STRANGER,
		IS_OTHER_KEY, IS_ENCRYPT_DIFFERS, IS_TCP_CLOSED, IS_TRIM_WAITS, IS_OLD_RELEASE,
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(kinds); i++)
		if (!strcmp(id, kind_id(kinds[i])))
			return true;
	return false;
}

/* Check a group for the metrics, which must neither wait for a disk nor have privileges. */
int health_report(struct ctl *ctl, const char *name)
{
	const uint64_t began = now_ms();
	const struct finding *f;
	const struct health *h;
	struct versions module;
	struct status status;
	struct verdict v;
	uint32_t i;
	int error;

	if (module_is_loaded() && ctl_open(ctl))
		return EXIT_USAGE;
	report_read_module_files(&module);
	if (versions_update_files(&module, ""))
		report_module_files(&module);
	if (*module.file)
		report_module();
	disk_probe(ctl->nl, name);
	h = health_check(ctl, name, &module, stored_exists(name), false, &error);
	if (!h)
		return group_is_gone(error) ? EXIT_DONE :
		       fail_kernel(ctl->nl, "group \"%s\"", name);
	v = (struct verdict){ now_ms(), h->drops, h->dropped };
	for (f = h->finding; f < h->finding + h->count; f++) {
		/* A probe without a result must raise no alert. */
		if (f->kind == IS_DISK_NOT_KNOWN)
			continue;
		for (i = 0; i < v.count && strcmp(v.finding[i].id, kind_id(f->kind)); i++)
			;
		if (i == VERDICT_MAX)
			continue;
		v.count += i == v.count;
		snprintf(v.finding[i].id, VERDICT_ID_MAX, "%s", kind_id(f->kind));
		v.finding[i].fault |= f->fault;
	}
	report_verdict(name, &v);
	tell_findings(h, &status);
	status_store(name, &status, began);
	return EXIT_DONE;
}
