// SPDX-License-Identifier: GPL-2.0
/* The health of the service: does it run the group, and will it after the next boot? */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "check.h"
#include "config/allow.h"
#include "config/host.h"
#include "config/mounts.h"
#include "helper/run.h"
#include "journal/ring.h"
#include "util/secret.h"

/* Times are in ms. */
#define LASTING		2000	/* an error counts when it comes again after this time */
#define REMEMBERED	900000	/* and it stays a warning for so long after its end */
#define VERDICT_FRESH	60000	/* an older one is from a service that hangs or has crashed */
#define NOTICED		1500	/* the service sees that a group was stopped or started */

#define DKMS_DIR	"/var/lib/dkms/paxos"

static bool trouble_lasts(const char *group, enum trouble kind, struct trouble_report *r)
{
	return report_read_trouble(group, kind, r) && r->last - r->began >= LASTING;
}

static void check_troubles(struct health *h, const char *group)
{
	const unsigned int found = report_find_troubles(group);
	struct trouble_report r;
	enum trouble kind;
	uint64_t age;

	for (kind = 0; kind < TROUBLES; kind++) {
		if (!(found >> kind & 1) || !trouble_lasts(group, kind, &r))
			continue;
		age = now_ms() - (r.ended ? : r.last);
		/* The service's helper fails while the operator runs another one. */
		if (!r.ended && kind < TROUBLE_LOCKS &&
		    !(kind == TROUBLE_HELPER && helper_probe(&h->st) > 0))
			found_fault(h, IS_SERVICE_ERROR, 0, "the service fails: %s", r.text);
		else if (!r.ended && age < REMEMBERED)
			found_warning(h, IS_SERVICE_ERROR, 0, "the service fails: %s", r.text);
		else if (age < REMEMBERED)
			found_warning(h, IS_ENDED_ERROR, 0, "the service failed until %" PRIu64
				      " s ago: %s", age / 1000, r.text);
	}
}

static void check_whole_service(struct health *h)
{
	if (service_pid() && !report_exists())
		found_warning(h, IS_NO_REPORTS, 0,
			      "the errors of the service are not known, because it cannot write its reports");
	if (service_is_outdated())
		found_warning(h, IS_OLD_SERVICE, 0, "the service still runs its old program");
	check_troubles(h, "");
}

/* The service starts the helper together with its own first check. */
static bool helper_stays_missing(struct health *h)
{
	const uint64_t end = now_ms() + NOTICED;

	while (helper_is_missing(h->ctl, h->name)) {
		if (!service_pid() || now_ms() >= end)
			return true;
		poll(NULL, 0, 50);
	}
	return false;
}

/* Only root can tell that the service has crashed, and has left its reports. */
void check_service(struct health *h)
{
	const bool serves = service_pid() || geteuid();
	struct trouble_report r;

	if (!h->offline && !(serves && trouble_lasts(h->name, TROUBLE_HELPER, &r) && !r.ended) &&
	    helper_stays_missing(h))
		found_fault(h, IS_NO_HELPER, 0, "nothing trims the log: %s",
			    h->stored ? "no helper runs" : "start \"paxosctl snapshot run\"");
	if (h->stored && kv_unit_state(h->name) == UNIT_DOWN)
		found_fault(h, IS_KV_DOWN, 0, "the server paxos-kv is enabled, but does not run");
	if (serves && report_has_no_real_time(h->name))
		found_warning(h, IS_NO_REAL_TIME, 0,
			      "the candidate has no real-time priority, so this node may lose the lead on a busy host");
	if (!serves)
		return;
	check_troubles(h, h->name);
	check_whole_service(h);
}

/* Report the errors since the last call. The first names the cause, and the last the line. */
static void found_damage(struct health *h, enum finding_kind kind, const char *effect)
{
	const bool one = !strcmp(fail_first(), fail_last());

	found_fault(h, kind, 0, "the next boot %s: %s%s%s", effect, fail_first(), one ? "" : "; ",
		    one ? "" : fail_last());
	fail_quietly(true);
}

/* The journal is not lost while its disk is not mounted. */
static bool found_journal_gone(struct health *h, const struct stored *s)
{
	char point[PATH_MAX];

	if (mount_either_is_missing(store_root(), s->spec.journal, point)) {
		found_fault(h, IS_NOT_MOUNTED, 0,
			    "the group cannot start without the disk of \"%s\"", point);
		return true;
	}
	if (!*s->spec.journal || !access(s->spec.journal, F_OK))
		return false;
	found_fault(h, IS_JOURNAL_GONE, 0, "the next boot cannot open \"%s\": %s", s->spec.journal,
		    strerror(errno));
	return true;
}

static void check_files(struct health *h)
{
	struct allowed allowed;
	char old[PATH_MAX];
	struct stored s;

	fail_quietly(true);
	if (stored_read_keyless(h->name, &s))
		found_damage(h, IS_CONF_DAMAGED, "cannot start the group");
	else if (!found_journal_gone(h, &s) &&
		 (stored_read_key(&s) ||
		  (stored_has(h->name, STORED_OLD_KEY) &&
		   key_read(stored_path(h->name, STORED_OLD_KEY, old), &s.spec.key))))
		found_damage(h, IS_KEY_DAMAGED, "cannot start the group");
	explicit_bzero(&s, sizeof(s));
	fail_quietly(true);
	if (allowed_read(h->name, &allowed))
		found_damage(h, IS_ACCESS_DAMAGED, "lets no program in");
	fail_quietly(false);
}

/* The kernel names the file of the key in use, whether the group is stored or not. */
static void check_key_mode(struct health *h)
{
	struct paxosnl_group group;

	if (h->ctl->nl && !paxosnl_group_get(h->ctl->nl, h->name, &group) && group.key_file &&
	    secret_is_exposed(group.key_file))
		found_warning(h, IS_KEY_EXPOSED, 0, "other users can access the key file \"%s\"",
			      group.key_file);
}

/* The key's path shows that the group was stored. "service del" may have been meant, though. */
static void check_unstored(struct health *h)
{
	struct paxosnl_group group;

	if (!paxosnl_group_get(h->st.nl, h->name, &group) &&
	    stored_names_key(h->name, group.key_file))
		found_warning(h, IS_NOT_STORED, 0,
			      "the next boot does not start the group, because its stored file is gone");
}

/* Take what this user cannot see from the last check of the service. */
static void check_verdict(struct health *h)
{
	struct verdict v;
	enum finding_kind kind;
	uint32_t i;

	if (!report_read_verdict(h->name, &v) || now_ms() - v.time > VERDICT_FRESH)
		return found_warning(h, IS_UNCHECKED, 0, "this user cannot check the files");
	for (i = 0; i < v.count; i++) {
		for (kind = IS_PRIVATE; kind < KINDS; kind++) {
			if (strcmp(v.finding[i].id, kind_id(kind)))
				continue;
			if (kind == IS_ALARM && h->skips_alarms)
				v.finding[i].fault = false;
			(v.finding[i].fault ? found_fault : found_warning)(h, IS_UNCHECKED, 0,
				"the service's last check has found \"%s\"", kind_id(kind));
		}
	}
}

/* A module that was never installed is loaded in a way that is not known here. */
static bool module_was_installed(const struct health *h)
{
	return *h->module->file || !access(DKMS_DIR, F_OK) || report_had_module();
}

static bool found_not_migrated(struct health *h)
{
	if (!unit_is_enabled(OLD_TEMPLATES, h->name))
		return false;
	found_fault(h, IS_NOT_MIGRATED, 0,
		    "the group is left to units of release 0.8, which no boot can start");
	return true;
}

void check_boot(struct health *h)
{
	const pid_t service = service_pid();

	found_not_migrated(h);
	if (h->hidden || (h->stored && stored_is_hidden(h->name)))
		return check_verdict(h);
	check_key_mode(h);
	if (!h->stored)
		return check_unstored(h);
	check_files(h);
	if (*h->module->lacks && module_was_installed(h))
		found_fault(h, IS_NO_MODULE, 0, "the next boot finds no module for the kernel %s",
			    h->module->lacks);
	if (!service)
		found_warning(h, IS_NO_SERVICE, 0, "the service does not run");
	else if (service_is_disabled(service))
		found_fault(h, IS_UNIT_DISABLED, 0, "the next boot does not start the service");
}

/* The service may be just about to add a stored group. Returns true if the kernel has it now. */
bool group_appears(struct health *h)
{
	uint64_t end = now_ms() + NOTICED;
	struct paxosnl_group group;
	struct trouble_report r;
	struct opening o;

	if (!geteuid() && !service_pid())
		return false;
	while (!report_is_stopped(h->name) && now_ms() < end &&
	       (!report_read_trouble(h->name, TROUBLE_START, &r) || r.ended)) {
		poll(NULL, 0, 50);
		if (h->ctl->nl && !paxosnl_group_get(h->ctl->nl, h->name, &group))
			return true;
		/* The service still reads the group's disks. */
		if (report_read_opening(h->name, &o) && now_ms() - o.since < LASTING)
			end = now_ms() + NOTICED;
	}
	return false;
}

/* The service's retries do not bring a lost journal or address back, so these get remedies. */
static void found_not_started(struct health *h, const char *cause)
{
	struct stored s;

	found_fault(h, IS_NOT_STARTED, 0, "the group has not started: %s", cause);
	if (strstr(cause, paxos_ring_damaged))
		found_fault(h, IS_JOURNAL_BAD, 0, "both superblocks of the journal are damaged");
	fail_quietly(true);
	if (!geteuid() && !stored_read_keyless(h->name, &s)) {
		found_address_gone(h, &s.spec.group.local, &s.spec.path);
		found_journal_gone(h, &s);
	}
	fail_quietly(false);
}

/* If a disk hangs, so would each check that touches it. */
static bool found_disk_hangs(struct health *h)
{
	struct opening o;

	if (!report_read_opening(h->name, &o) || now_ms() - o.since < LASTING)
		return false;
	found_fault(h, IS_NOT_STARTED, 0, "the group has not started: its disk hangs");
	found_fault(h, IS_DISK_HANGS, 0, "a read of \"%s\" has not ended for %" PRIu64 " s", o.path,
		    (now_ms() - o.since) / 1000);
	return true;
}

/* The group ought to run, and the kernel does not have it. */
void check_not_running(struct health *h)
{
	struct trouble_report r;

	if (!h->stored && found_not_migrated(h))
		return;
	if (!geteuid() && !service_pid())
		return found_fault(h, IS_NO_SERVICE, 0,
				   "the group has not started, because the service does not run");
	if (!report_is_stopped(h->name) && found_disk_hangs(h))
		return;
	if (!report_is_stopped(h->name))
		return found_not_started(h, report_read_trouble(h->name, TROUBLE_START, &r) &&
					 !r.ended ? r.text : "the service has met no error yet");
	found_warning(h, IS_STOPPED, 0, "the group was stopped");
	check_whole_service(h);
	check_boot(h);
}
