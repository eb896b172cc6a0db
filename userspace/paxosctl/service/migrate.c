// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl service migrate: give the groups of the units paxos@, paxos-leader@ and paxos-snapshot@
 * of release 0.8 to the service. An installation runs this command.
 *
 * For each group, it enables paxosd, stores options and configuration, and deletes the links that
 * enable the units. The links go last, so a run after a crash finds the group again. It never
 * replaces a stored file by an older one, and changes none of the operator's files.
 */
#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/mounts.h"
#include "migrate.h"

#define GROUP_UNIT	"paxos"
#define LEADER_UNIT	"paxos-leader"
#define SNAPSHOT_UNIT	"paxos-snapshot"

static int unit_command(const char *verb, const char *unit)
{
	/* Units that require a stopped unit must keep running. */
	const char *mode = strcmp(verb, "stop") ? NULL : "--job-mode=ignore-requirements";
	const char * const argv[] = { "systemctl", verb, unit, mode, NULL };
	char said[SAID_MAX];

	if (program_run(argv, STDERR_FILENO, said))
		return EXIT_DONE;
	return fail("\"systemctl %s %s\" has failed: %s", verb, unit, said);
}

/* The migration must not load the module. */
static bool find_running(struct ctl *ctl, const char *name, struct paxosnl_group *group)
{
	return module_is_loaded() && !ctl_open(ctl) && !paxosnl_group_get(ctl->nl, name, group);
}

static int check_stored(const struct stored *s)
{
	struct stored before;
	const int rc = stored_read_keyless(s->spec.name, &before);

	if (rc || group_is_same_node(&before.spec.group, &s->spec.group))
		return rc;
	return fail("another node of a group \"%s\" is stored already", s->spec.name);
}

/*
 * The file does not say whether the group was founded, or how old it is. As under the unit, its
 * addresses replace those of the journal. A running node is more recent than the file.
 */
static int store_locked(struct ctl *ctl, struct stored *s)
{
	const char *name = s->spec.name;
	struct paxosnl_group running;
	const bool runs = find_running(ctl, name, &running), existed = stored_exists(name);
	int rc;

	if (runs && !group_is_same_node(&running, &s->spec.group))
		return fail("another node of a group \"%s\" is running", name);
	s->founded = true;
	s->membership = UINT64_MAX;
	s->pending = UINT64_MAX;
	if (existed)
		rc = check_stored(s);
	else if (s->spec.group.key)
		rc = stored_spare_key(name, s->spec.key.bytes) ? : stored_write(s);
	else
		rc = stored_write(s);
	if (rc)
		return rc;
	note(ctl, "group \"%s\" is stored%s", name,
	     existed ? " already, so its file is ignored" : "");
	if (runs && stored_adopt(ctl, name))
		note(ctl, "warning: \"%s\" is stored as its file describes it, not as it runs",
		     name);
	return EXIT_DONE;
}

static int store_group(struct ctl *ctl, struct stored *s)
{
	int lock, rc;

	if (*s->spec.journal && !stored_exists(s->spec.name) &&
	    mount_check_writable(s->spec.journal))
		return EXIT_USAGE;
	lock = stored_lock(s->spec.name);
	rc = lock < 0 ? EXIT_USAGE : store_locked(ctl, s);
	stored_unlock(lock);
	return rc;
}

/* A file may have several groups, and its unit started all of them. */
static int store_file(struct ctl *ctl, const char *path)
{
	struct stored *list;
	int rc = stored_read_list(path, &list, "the file is invalid");

	if (!rc && !list)
		rc = fail("\"%s\" has no \"group add\"", path);
	for (struct stored *s = list; s && !rc; s = s->next)
		rc = store_group(ctl, s);
	stored_free_list(list);
	return rc;
}

/* All options but -batch and -netns change only what the command prints. */
static bool is_output_option(const char *word)
{
	return *word == '-' && !strchr("bn", word[strspn(word, "-")]);
}

/* Returns the number of words up to the first argument of "paxosctl OBJECT VERB", 0 = another. */
static int skip_command(int argc, char **argv, const char *object, const char *verb)
{
	int at = 1;

	while (at < argc && is_output_option(argv[at]))
		at++;
	if (at + 3 > argc || strcmp(basename(*argv), "paxosctl") || strcmp(argv[at], object) ||
	    strcmp(argv[at + 1], verb))
		return 0;
	return at + 3;
}

/* Get the file from which paxos@NAME added its groups. */
static int find_file(struct ctl *ctl, const char *name, char path[PATH_MAX])
{
	char command[COMMAND_MAX], **argv = NULL;
	int argc, skipped = 0, rc = overrides_read(ctl, GROUP_UNIT, name, command);

	snprintf(path, PATH_MAX, "%s/%s.conf", stored_root(), name);
	if (rc || !*command)
		return rc;
	if (!batch_split(command, &argv, &argc))
		skipped = skip_command(argc, argv, "group", "sync");
	if (skipped)
		snprintf(path, PATH_MAX, "%s", argv[skipped - 1]);
	else
		rc = fail("the ExecStart= of paxos@%s is not \"paxosctl group sync FILE\"", name);
	free(argv);
	return rc;
}

/* Add the options of "paxosctl OBJECT run NAME". A node with the defaults is better than none. */
static int find_options(struct ctl *ctl, const char *template, const char *object,
			const char *name, struct group_options *o)
{
	char command[COMMAND_MAX], path[PATH_MAX], **argv = NULL;
	const int rc = overrides_read(ctl, template, name, command);
	int argc, skipped = 0;

	if (rc || !*command)
		return rc;
	if (!batch_split(command, &argv, &argc))
		skipped = skip_command(argc, argv, object, "run");
	if (!skipped || group_options_parse(o, argc - skipped, argv + skipped))
		note(ctl, "warning: the ExecStart= of %s@%s is not understood: put its options into \"%s\"",
		     template, name, stored_path(name, STORED_OPTIONS, path));
	free(argv);
	return EXIT_DONE;
}

/* Without a stored group, the file is left from an earlier migration, and may be outdated. */
static int store_options(const char *name, const struct group_options *o)
{
	const int lock = stored_lock(name);
	int rc = lock < 0 ? EXIT_USAGE : EXIT_DONE;

	if (!rc && !stored_exists(name))
		rc = stored_unlink(name, STORED_OPTIONS);
	if (!rc && !stored_has(name, STORED_OPTIONS))
		rc = group_options_write(name, o);
	stored_unlock(lock);
	return rc;
}

static bool is_masked(const char *template, const char *name)
{
	char path[PATH_MAX], real[PATH_MAX];

	snprintf(path, sizeof(path), UNIT_DIR "/%s@%s.service", template, name);
	if (!path_may_exist(path))
		snprintf(path, sizeof(path), UNIT_DIR "/%s@.service", template);
	return realpath(path, real) && !strcmp(real, "/dev/null");
}

static bool starts_at_boot(const char *template, const char *name)
{
	return unit_is_enabled(template, name) && !is_masked(template, name);
}

static void check_stays_down(const char *name, void *rc)
{
	if (!starts_at_boot(GROUP_UNIT, name))
		*(int *)rc = fail("paxosd is disabled, and would start the stored group \"%s\" too: enable it, or run \"paxosctl service del %s\"",
				  name, name);
}

static int enable_service(void)
{
	int rc = EXIT_DONE;

	if (service_is_enabled())
		return rc;
	if (stored_each(check_stays_down, &rc))
		return fail("cannot read the stored groups: run the command as root");
	return rc ? : unit_command("enable", "paxosd.service");
}

/* Flush the links that match @pattern, or their deletion. */
static int flush_links(const char *pattern, bool deletes)
{
	glob_t links __attribute__((cleanup(globfree))) = { 0 };

	if (glob(pattern, GLOB_BRACE, NULL, &links) == GLOB_NOSPACE)
		return fail("out of memory");
	for (size_t i = 0; i < links.gl_pathc; i++) {
		const char *link = links.gl_pathv[i];
		const int error = deletes && unlink(link) ? -errno : stored_sync_parent(link);

		if (error)
			return fail("cannot change \"%s\": %s", link, strerror(-error));
	}
	return EXIT_DONE;
}

static int delete_links(const char *template, const char *name)
{
	char pattern[PATH_MAX];

	snprintf(pattern, sizeof(pattern), UNIT_LINKS "%s@%s.service", template, name);
	return flush_links(pattern, true);
}

/* The link of paxos@ goes first. Alone, it would say that the node must not lead. */
static int disable_units(const char *name)
{
	return flush_links(UNIT_LINKS "paxosd.service", false) ? :
	       delete_links(GROUP_UNIT, name) ? : delete_links(OLD_TEMPLATES, name);
}

/* A group that the operator has stored after an error needs no file. */
static int store_unit(struct ctl *ctl, const char *name, const char *path)
{
	struct stored *list;
	bool is_invalid;

	fail_quietly(true);
	is_invalid = stored_read_list(path, &list, "");
	fail_quietly(false);
	stored_free_list(list);
	return is_invalid && stored_exists(name) ? EXIT_DONE : store_file(ctl, path);
}

static bool has_election(const char *name)
{
	return starts_at_boot(LEADER_UNIT, name) || unit_runs(LEADER_UNIT, name) ||
	       (overrides_pull_in(LEADER_UNIT, name) && !is_masked(LEADER_UNIT, name));
}

static void warn_of_dependents(struct ctl *ctl, const char *name)
{
	char said[SAID_MAX];

	if (*unit_property(GROUP_UNIT, name, "RequiredBy", said))
		note(ctl, "warning: replace paxos@%s by paxosd in these units, or they will not start: %s",
		     name, said);
}

/* Without paxos@, no node starts. The service then only runs the processes if the group appears. */
static int migrate_units(struct ctl *ctl, const char *name)
{
	const bool starts = starts_at_boot(GROUP_UNIT, name);
	struct group_options o = { .no_election = starts && !has_election(name) };
	char path[PATH_MAX];
	int rc;

	rc = find_file(ctl, name, path) ? : find_options(ctl, LEADER_UNIT, "leader", name, &o) ? :
	     find_options(ctl, SNAPSHOT_UNIT, "snapshot", name, &o);
	rc = rc ? : enable_service() ? : store_options(name, &o);
	if (!rc && starts)
		rc = store_unit(ctl, name, path);
	rc = rc ? : disable_units(name);
	if (rc)
		return fail("group \"%s\" is not migrated, so the next boot may not start it: see admin/repair.rst#not-migrated",
			    name);
	if (stored_exists(name))
		note(ctl, "paxosd replaces the units of group \"%s\"%s", name,
		     o.no_election ? "; as before, this node does not lead it" : "");
	if (stored_has(name, STORED_OPTIONS) && service_is_outdated())
		note(ctl, "warning: the running service of 0.8 ignores the options of \"%s\" until \"paxosctl module reload\"",
		     name);
	if (stored_exists(name))
		warn_of_dependents(ctl, name);
	return EXIT_DONE;
}

static int stop_unit(const char *template, const char *name)
{
	char unit[NAME_MAX + 1];

	snprintf(unit, sizeof(unit), "%s@%s.service", template, name);
	return unit_runs(template, name) ? unit_command("stop", unit) : EXIT_DONE;
}

/* The operator may have a copy of paxos@. It would stop the node whenever it stops or fails. */
static int mask_copy(struct ctl *ctl, const char *name)
{
	char unit[NAME_MAX + 1], state[SAID_MAX];

	if (strcmp(unit_property(GROUP_UNIT, name, "LoadState", state), "loaded"))
		return EXIT_DONE;
	snprintf(unit, sizeof(unit), GROUP_UNIT "@%s.service", name);
	if (unit_command("mask", unit))
		return fail("%s would stop the node: delete its file, run \"systemctl daemon-reload\", and repeat \"paxosctl service migrate\"",
			    unit);
	note(ctl, "%s is masked, because it still has a unit file", unit);
	return EXIT_DONE;
}

/*
 * systemd does not restart the process of a unit whose file is gone, and closes no journal at a
 * shutdown. So start the service, and then stop the units.
 */
static int hand_over(struct ctl *ctl, const char *name)
{
	if (!service_is_enabled() && !service_pid()) {
		note(ctl, "the units of group \"%s\" keep running, because paxosd is disabled: run \"systemctl enable paxosd\", and repeat \"paxosctl service migrate\"",
		     name);
		return EXIT_DONE;
	}
	return unit_command("start", "paxosd.service") ? : stop_unit(GROUP_UNIT, name) ? :
	       stop_unit(SNAPSHOT_UNIT, name) ? : stop_unit(LEADER_UNIT, name);
}

static void add_name(const char *name, void *names)
{
	json_object_set_new(names, name, json_true());
}

/* A paxos@ that waits for its next attempt counts too, for example if the disk is late. */
static bool any_unit_is_active(const char *name)
{
	char state[SAID_MAX];

	return strstr(unit_property(GROUP_UNIT, name, "SubState", state), "auto-restart") ||
	       unit_runs(GROUP_UNIT, name) || unit_runs(LEADER_UNIT, name) ||
	       unit_runs(SNAPSHOT_UNIT, name);
}

static int retire_units(struct ctl *ctl, const char *name)
{
	const bool is_active = any_unit_is_active(name);
	const int rc = mask_copy(ctl, name);

	return rc || !is_active ? rc : hand_over(ctl, name);
}

/* Add the groups that have a file of paxos@. A run that was killed may have left their units. */
static void add_files(json_t *names)
{
	glob_t files __attribute__((cleanup(globfree))) = { 0 };
	char pattern[PATH_MAX], *name;

	snprintf(pattern, sizeof(pattern), "%s/*" STORED_CONF, stored_root());
	glob(pattern, 0, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		name = basename(files.gl_pathv[i]);
		*strrchr(name, '.') = '\0';
		if (name_valid(name))
			add_name(name, names);
	}
}

/* Only the operator knows whether a unit that pulls the group in runs at each boot. */
static void warn_of_unstored(struct ctl *ctl, const char *name)
{
	note(ctl, "%sno boot starts a group \"%s\": to change that, run \"paxosctl service migrate %s/%s.conf\" or \"paxosctl service add %s\"",
	     overrides_pull_in(GROUP_UNIT, name) ? "warning: your units depend on paxos@, but " : "",
	     name, stored_root(), name, name);
	warn_of_dependents(ctl, name);
}

/* All groups are stored before the service starts, and an error of one does not stop the others. */
static int migrate_host(struct ctl *ctl)
{
	json_auto_t *names = json_object();
	json_auto_t *migrated = json_object();
	int rc = EXIT_DONE;
	const char *name;
	json_t *unused;

	if (!names || !migrated)
		return fail("out of memory");
	old_units_each(add_name, names);
	add_files(names);
	json_object_foreach(names, name, unused) {
		if (!unit_is_enabled(OLD_TEMPLATES, name))
			continue;
		if (migrate_units(ctl, name))
			rc = EXIT_USAGE;
		else
			add_name(name, migrated);
	}
	json_object_foreach(names, name, unused) {
		const bool stored = stored_exists(name);

		if (unit_is_enabled(OLD_TEMPLATES, name))
			continue;
		if (!stored)
			warn_of_unstored(ctl, name);
		if (stored || json_object_get(migrated, name))
			rc = retire_units(ctl, name) ? : rc;
	}
	return rc;
}

static int migrate_file(struct ctl *ctl, const char *path)
{
	const int rc = store_file(ctl, path);

	if (!rc && !service_pid())
		note(ctl, "the service does not run, try \"systemctl enable --now paxosd\"");
	return rc;
}

int service_migrate(struct ctl *ctl, int argc, char **argv)
{
	if (argc)
		return args_path(argc, argv, NULL, 0) ? : migrate_file(ctl, *argv);
	/* A relative path in a unit's file begins there. */
	if (chdir("/"))
		return fail("cannot change to the root directory: %s", strerror(errno));
	return migrate_host(ctl);
}
