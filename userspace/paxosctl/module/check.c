// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the obstacles to a reload. Each check prints all that it finds, and changes nothing.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "group/group.h"
#include "netlink/nl.h"
#include "peer/census.h"
#include "reload.h"
#include "service/service.h"

#define CHANNEL_LINK	"anon_inode:[paxos]"
#define MODULE_SYSFS	"/sys/module/paxos"
#define VOTES_TEXT	(PAXOS_NODE_MAX * 64)
#define READ_HANGS_MS	5000

#define obstacle(r, ...)	((r)->obstacles++, fail(__VA_ARGS__))

/*
 * An upgrade has replaced the file of the loaded module, so there is no way back after unloading.
 * The kernel checks a file's signature and version magic before it looks at the module's name.
 * So a trial with the old module in place ends with EEXIST only if the file passes these checks.
 *
 * modprobe has rules of its own, such as allow_unsupported_modules on SLES. It applies them only to
 * a module that it does not find in sysfs, and then takes EEXIST for a success.
 */
static void check_module(struct reload *r)
{
	static const char * const modprobe[] = { "modprobe", "paxos", NULL };
	const struct versions *v = &r->versions;
	const char * const insmod[] = { "insmod", v->file, NULL };
	struct utsname kernel;
	char said[SAID_MAX];

	uname(&kernel);
	if (!*v->file)
		obstacle(r, "no module is installed for Linux %s: install it, or run \"depmod\"",
			 kernel.release);
	else if (!*v->installed)
		obstacle(r, "cannot read the module \"%s\": install it again", v->file);
	else if (*v->loaded && !program_run(insmod, STDERR_FILENO, said) &&
		 !strstr(said, "File exists"))
		obstacle(r, "the kernel refuses the installed module, see \"dmesg\": %s", said);
	else if (*v->loaded && !program_run_hiding(MODULE_SYSFS, modprobe, STDERR_FILENO, said))
		obstacle(r, "modprobe refuses the installed module, see /etc/modprobe.d: %s", said);
}

static void check_service(struct reload *r, struct local *g)
{
	struct stored s;
	bool stored;

	if (!host_enter(r, g)) {
		obstacle(r, "cannot reach %s", g->label);
		return;
	}
	if (stored_runs(&r->ctl, g->name, &s, &stored)) {
		obstacle(r, "%s would not start again from its stored files", g->label);
		return;
	}
	if (!stored) {
		obstacle(r, "%s would not start again, because it is not stored: run \"paxosctl service add %s\" and start paxosd, or stop the group and later start it by hand",
			 g->label, g->name);
		return;
	}
	g->service = services_find(r);
	if (!g->service)
		obstacle(r, "%s would not start again, because the service does not run: start paxosd",
			 g->label);
	else if (stored_update(&r->ctl, g->name))
		obstacle(r, "%s would not start as it runs, because it cannot be stored", g->label);
}

static void check_restart(struct reload *r, struct local *g)
{
	const char *journal = g->group.journal_file;

	check_service(r, g);
	if (journal && access(journal, F_OK))
		obstacle(r, "%s would not find its journal \"%s\": %s", g->label, journal,
			 strerror(errno));
}

/* The read would keep the module loaded, and the group's start would hang at the same block. */
static void check_scrub(struct reload *r, const struct local *g)
{
	struct paxosnl *nl = host_enter(r, g);
	struct paxosnl_group group;

	if (nl && !paxosnl_group_get(nl, g->name, &group) && nl->journal.waited >= READ_HANGS_MS)
		obstacle(r, "%s would not start again, because a read of its journal hangs: check the disk",
			 g->label);
}

static bool holds_channel(const char *pid)
{
	char path[PATH_MAX], link[sizeof(CHANNEL_LINK)];
	const struct dirent *entry;
	bool holds = false;
	DIR *dir;

	snprintf(path, sizeof(path), "/proc/%s/fd", pid);
	dir = opendir(path);
	if (!dir)
		return false;
	while (!holds && (entry = readdir(dir)))
		holds = readlinkat(dirfd(dir), entry->d_name, link, sizeof(link)) ==
			sizeof(link) - 1 && !memcmp(link, CHANNEL_LINK, sizeof(link) - 1);
	closedir(dir);
	return holds;
}

static pid_t parent_of(pid_t pid)
{
	char path[32], line[256];
	int parent = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/status", pid);
	file = fopen(path, "re");
	while (file && !parent && fgets(line, sizeof(line), file))
		if (!strncmp(line, "PPid:", strlen("PPid:")))
			parent = atoi(line + strlen("PPid:"));
	if (file)
		fclose(file);
	return parent;
}

/* The jobs of a service hold channels, but end when their group is deleted. */
static bool is_job(const struct reload *r, pid_t pid)
{
	const struct local *g;

	for (g = r->groups; g; g = g->next)
		if (g->service && g->service == parent_of(pid))
			return true;
	return false;
}

static void report_channel(struct reload *r, const char *pid)
{
	char path[PATH_MAX], words[80], *command;
	size_t length = 0, i;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%s/cmdline", pid);
	file = fopen(path, "re");
	if (file) {
		length = fread(words, 1, sizeof(words), file);
		fclose(file);
	}
	while (length && !words[length - 1])
		length--;
	for (i = 0; i < length; i++)
		words[i] = words[i] ? : ' ';
	command = escape(words, length);
	obstacle(r, "process %s (%s) holds a channel: stop it", pid, command ? : "");
	free(command);
}

void check_channels(struct reload *r)
{
	DIR *dir = opendir("/proc");
	const struct dirent *entry;
	uint64_t pid;

	while (dir && (entry = readdir(dir)))
		if (number_parse(entry->d_name, 1, INT_MAX, &pid) &&
		    holds_channel(entry->d_name) && !is_job(r, (pid_t)pid))
			report_channel(r, entry->d_name);
	if (dir)
		closedir(dir);
}

/* Get the nodes of the group of @g that run on this host. */
static uint64_t nodes_here(const struct reload *r, const struct local *g)
{
	const struct local *other;
	uint64_t here = 0;

	for (other = r->groups; other; other = other->next)
		if (other->group.id == g->group.id &&
		    !memcmp(other->group.identity, g->group.identity, sizeof(g->group.identity)))
			here |= nodes_only(other->group.node);
	return here;
}

/* A member that lacks the newest key could not answer this node after its start. */
static bool goes_on_without(const struct census *c, uint64_t here)
{
	return !c->group.next_membership &&
	       (!c->group.has_identity || margin_spares(&c->facts, here | c->group.key_missing));
}

/* Returns false if the group cannot be read. */
static bool watch_voters(struct reload *r, struct census *c, uint64_t here)
{
	/* The groups share the wait for HELLOs, but each gives its voters the time to catch up. */
	const uint64_t end = MAX(c->began + SILENT_MS, now_ms() + MARGIN_WATCH_MS);

	if (!c->nl || census_look(c))
		return false;
	census_ask_journals(c, c->facts.present.nodes & ~here);
	do {
		if (census_look(c))
			return false;
		/* This log is no better than the others that fill up. */
		if (group_filling(&c->group))
			c->facts.full = 0;
	} while (!goes_on_without(c, here) && now_ms() < end && host_pause(r, POLL_MS));
	return true;
}

/* Say how many votes the group has without this host, and why the other voters do not count. */
static void describe_votes(const struct census *c, uint64_t here, char text[VOTES_TEXT])
{
	const struct margin_facts *f = &c->facts;
	const uint64_t others = f->present.nodes & ~nodes_only(c->group.node);
	const uint64_t usable = others & ~here & ~c->group.key_missing;
	int used = sprintf(text, "%u of %u votes%s",
			   nodes_count(usable & margin_nodes(f, VOTER_CATCHES_UP)),
			   margin_quorum(&f->present),
			   c->group.next_membership ? ", a change of the voters is under way" : "");
	uint32_t i;

	for_each_index(i, others & ~(usable & margin_nodes(f, VOTER_READY))) {
		const char *why = census_explain(c, i);

		if (here >> i & 1)
			why = "is on this host too";
		else if (c->group.key_missing >> i & 1)
			why = "has another key";
		used += sprintf(text + used, ", node %u %s", i + 1, why);
	}
}

static bool is_voteless(const struct paxosnl_group *group)
{
	return (group->state == PAXOS_STATE_LEARNING || group->state == PAXOS_STATE_NON_VOTING) &&
	       !group->next_membership;
}

/*
 * Count only the voters that are heard after @began. A voter that another reload has just stopped
 * would otherwise seem to be up for SILENT_MS.
 */
void check_quorum(struct reload *r, struct local *g, uint64_t began)
{
	const char *remedy = "add \"force\" to let it pause";
	bool may_force = true;
	struct census c = { host_enter(r, g), g->name, .confirms = true, .began = began };
	char votes[VOTES_TEXT] = "its members cannot be read";
	const uint64_t here = nodes_here(r, g);
	const bool known = watch_voters(r, &c, here);

	g->quorum = known && goes_on_without(&c, here);
	if (known)
		describe_votes(&c, here, votes);
	else
		c.group = g->group;
	if (r->interrupted)
		return;
	g->loses_votes = group_would_lose_votes(&c.group);
	g->voteless = is_voteless(&c.group);
	if (g->quorum && g->loses_votes && !r->force)
		obstacle(r, "%s is volatile, so this node would lose its votes: add \"force\" to let it catch up from the others",
			 g->label);
	if (g->voteless) {
		remedy = "this node has no vote, so add \"force\" to go on";
	} else if (g->group.store == PAXOS_STORE_VOLATILE) {
		remedy = "it is volatile and could be lost for good, so \"force\" does not help";
		may_force = false;
	}
	if (!g->quorum && !(r->force && may_force))
		obstacle(r, "%s has no quorum without this host (%s): %s", g->label, votes, remedy);
}

void check_quorums(struct reload *r)
{
	const uint64_t began = now_ms();
	struct local *g;

	for (g = r->groups; g && !r->interrupted; g = g->next)
		check_quorum(r, g, began);
}

void check_all(struct reload *r)
{
	struct local *g;

	check_module(r);
	services_find(r);
	for (g = r->groups; g; g = g->next) {
		check_restart(r, g);
		check_scrub(r, g);
	}
	check_quorums(r);
	check_channels(r);
}
