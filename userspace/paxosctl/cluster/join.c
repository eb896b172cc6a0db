// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster join: run the group of a group file on this host.
 *
 * The file counts only on a host that has no configuration of the group. After that the stored
 * configuration counts, because its key and its hosts may be newer.
 */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster.h"
#include "config/leftover.h"
#include "config/mounts.h"
#include "group/group.h"
#include "peer/census.h"
#include "snapshot/snapshot.h"

#define MARK_MAX	(2 * crypto_generichash_BYTES_MIN + 1)

/**
 * struct join - one run of the command
 * @node: this host's node, 0 = find it
 * @local: its private address, NULL = find it if needed
 * @journal: path of its journal, empty = the default
 * @words: what the operator gives up
 * @adopted: the stored journal has got the name @journal
 * @restores: the command is "backup restore", which has made its own checks
 * @fresh: this run has stored the configuration
 * @kept: the host had the key before
 * @made: this run has made the journal's file
 */
struct join {
	uint32_t node;
	const char *local;
	char journal[PATH_MAX];
	struct replacement words;
	struct adopted adopted;
	bool restores;
	bool fresh;
	bool kept;
	bool made;
};

int cluster_find(struct ctl *ctl, const char *name, struct paxosnl_group *group, bool *runs)
{
	const int error = paxosnl_group_get(ctl->nl, name, group);

	*runs = !error;
	return !error || group_is_gone(error) ? EXIT_DONE :
	       fail_kernel(ctl->nl, "group \"%s\"", name);
}

int cluster_tidy(struct ctl *ctl, const char *name)
{
	const int rc = mount_check(store_root()) ? :
		       stored_exists(name) ? EXIT_DONE : cluster_finish_leave(ctl, name);

	return rc ? : leftover_clear(ctl, name);
}

int cluster_check_name(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	char path[PATH_MAX];
	bool runs;
	const int rc = cluster_find(ctl, name, &group, &runs);

	snprintf(path, sizeof(path), "%s/%s.conf", stored_root(), name);
	if (rc || (!runs && !path_may_exist(path)))
		return rc;
	if (runs)
		fail("this host has a group \"%s\" that was set up by hand", name);
	else
		fail("this host has a group \"%s\" that was set up by hand: migrate or delete \"%s\"",
		     name, path);
	return EXIT_REFUSED;
}

void cluster_journal(const char *name, char path[PATH_MAX])
{
	leftover_path(name, LEFTOVER_JOURNAL, path);
}

/* "service del" leaves the key, which may be newer than the file's, and the only copy. */
static int check_kept_key(const struct stored *s, struct join *j)
{
	const char *name = s->spec.name;
	char path[PATH_MAX];

	j->kept = stored_has(name, STORED_KEY);
	if (!j->kept || stored_key_equals(name, s->spec.key.bytes))
		return EXIT_DONE;
	fail("\"%s\" has another key than the file: use a file from \"paxosctl cluster export %s\", or move that key away",
	     stored_path(name, STORED_KEY, path), name);
	return EXIT_REFUSED;
}

/* Turn the group file @s into the configuration of this host. */
static int choose_node(struct ctl *ctl, struct stored *s, struct join *j)
{
	char local[ADDRESS_MAX], known[ADDRESS_MAX];
	const char *name = s->spec.name;
	int rc = cluster_check_name(ctl, name) ? : check_kept_key(s, j) ? :
		 host_choose(s, &j->node, j->local);

	if (rc)
		return rc;
	if (!*j->journal)
		cluster_journal(name, j->journal);
	rc = disk_check_place(ctl, j->journal);
	if (!rc && j->words.replace)
		rc = journal_check_unused(j->journal, group_log_size(&s->spec.group));
	if (rc)
		return rc;
	if (s->joining != j->node)
		s->joining = 0;
	rc = stored_choose_node(s, j->node, j->journal) ? : host_bind(s, j->local);
	j->fresh = !rc;
	if (!rc && s->spec.path.public_address.family)
		note(ctl, "this host is behind NAT: it uses %s, and the others must reach that as %s",
		     address_format(&s->spec.group.local, local),
		     address_format(&s->spec.path.public_address, known));
	return rc;
}

static bool has_other_local(const struct stored *own, const char *local)
{
	const struct paxosnl_address *have = &own->spec.group.local;
	struct paxosnl_address want;

	return local && (host_resolve(local, have->family, have->port, "", &want) ||
			 !address_equal(&want, have));
}

static bool has_other_journal(const struct stored *own, const struct join *j)
{
	return *j->journal && strcmp(j->journal, own->spec.journal);
}

/* A file that is missing may only be unmounted, so that takes the operator's word. */
static bool replaces_journal(const struct stored *own, const struct join *j)
{
	return has_other_journal(own, j) && *own->spec.journal &&
	       (j->words.replace || disk_is_detached(own->spec.journal));
}

static bool adopts_journal(const struct stored *own, const struct join *j)
{
	return has_other_journal(own, j) && *own->spec.journal && !j->words.replace &&
	       adopt_is_meant(own, j->journal);
}

/* With the stored path and no winner, "replace" repeats a switch to that path. */
static bool replaces_in_place(const struct join *j)
{
	return j->words.replace && (!*j->journal || j->words.winner);
}

/* Replace the group file @s by the stored configuration, which must be of the same node. */
static int read_own(struct stored *s, const struct join *j)
{
	char name[PAXOS_NAME_MAX + 1];
	struct stored own;
	uint32_t node;
	int rc;

	memcpy(name, s->spec.name, sizeof(name));
	rc = stored_read(name, &own);
	if (rc)
		return rc;
	node = j->node ? : host_node(s, spec_address(&own.spec));
	if (own.spec.group.id != s->spec.group.id)
		fail("this host has a group \"%s\" with another id: use that group's file, create the new group with another name, or delete this one with \"paxosctl cluster leave %s\"",
		     name, name);
	else if (node && node != own.spec.group.node)
		fail("this host has a group \"%s\" with another node, %u: add \"node %u\" to go on as that node",
		     name, own.spec.group.node, own.spec.group.node);
	else if (has_other_journal(&own, j) && !replaces_journal(&own, j) &&
		 !adopts_journal(&own, j))
		fail("this host has a group \"%s\" with another journal, \"%s\": leave out \"journal\" to go on with that one%s",
		     name, own.spec.journal,
		     *own.spec.journal ? ", or add \"replace\" if it is lost for good" : "");
	else if (has_other_local(&own, j->local))
		fail("this host has a group \"%s\" with another local address: change that with \"paxosctl cluster move %s HOST local ADDR\"",
		     name, name);
	else
		return stored_read(name, s);
	return EXIT_REFUSED;
}

/* The journal of a failed node may be gone, so only a quorum of the others can replace its log. */
static int check_failed(struct ctl *ctl, const char *name)
{
	struct census c = { ctl->nl, name };
	struct paxosnl_group group;

	if (census_watch(&c) || paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!group.has_identity || !group.prefix || margin_spares(&c.facts, nodes_only(group.node)))
		return EXIT_DONE;
	fail("this node has failed and hears no quorum, so its memory may have the last copy of the log: run \"paxosctl backup save %s FILE stale\", and only then \"paxosctl group stop %s force\"",
	     name, name);
	return EXIT_REFUSED;
}

static int remove_failed(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	bool runs;
	const int rc = cluster_find(ctl, name, &group, &runs);

	return rc || !runs ? rc : group_remove(ctl, name, group.journal_file);
}

/* The file may only be moved or unmounted, and after a boot, a spare may have the device's name. */
static int check_empty_place(struct ctl *ctl, struct stored *s, const struct join *j)
{
	struct journal_facts f;

	if (j->fresh || j->restores || !*s->spec.journal)
		return EXIT_DONE;
	journal_examine(s->spec.journal, false, &f);
	if (f.content == CONTENT_MISSING || (f.device && f.content == CONTENT_BLANK))
		return others_ask(ctl, s, &j->words, NULL, others_allow_empty);
	return EXIT_DONE;
}

/* A running node keeps its journal. A failed one starts again, because its disk may be new. */
static int provide_journal(struct ctl *ctl, struct stored *s, struct join *j)
{
	struct paxosnl_group group;
	bool runs;
	int rc = cluster_find(ctl, s->spec.name, &group, &runs);

	if (runs && group.state != PAXOS_STATE_FAILED)
		return EXIT_DONE;
	if (!rc && !j->fresh && disk_is_detached(s->spec.journal))
		return disk_fail_detached(s->spec.journal);
	rc = rc ? : mount_check(s->spec.journal);
	if (!rc && runs)
		rc = check_failed(ctl, s->spec.name);
	if (rc)
		return rc;
	/* A new disk may lack the directory, although the configuration has survived. */
	mkdir(store_root(), 0755);
	rc = check_empty_place(ctl, s, j) ? : remove_failed(ctl, s->spec.name);
	if (rc || !*s->spec.journal)
		return rc;
	return journal_provide(s->spec.journal, group_log_size(&s->spec.group), &j->made);
}

/* Take back a first run that has failed, so that the next one can use a better file. */
static void undo(struct ctl *ctl, const struct stored *s, const struct join *j)
{
	const char *name = s->spec.name;
	const int lock = stored_lock(name);
	struct paxosnl_group group;
	bool runs = false;
	int rc = lock < 0 ? EXIT_USAGE : cluster_find(ctl, name, &group, &runs);

	if (runs)
		rc = group_remove(ctl, name, s->spec.journal);
	if (!rc && j->made && !(runs && group.has_identity))
		unlink(s->spec.journal);
	if (!rc)
		rc = j->kept ? stored_unlink(name, STORED_CONF) : stored_remove(name);
	if (rc || leftover_clear(ctl, name))
		fail("the failed join has left files of \"%s\" on this host", name);
	stored_unlock(lock);
}

/*
 * The mark of an untried key is a symbolic link, whose text is a hash of that key. It lets the next
 * run take back a first one that was killed. So it fits no key that the operator sets later.
 */
static const char *mark_text(const struct key *key, char text[MARK_MAX])
{
	uint8_t hash[MARK_MAX / 2];

	crypto_generichash(hash, sizeof(hash), NULL, 0, key->bytes, sizeof(key->bytes));
	return sodium_bin2hex(text, MARK_MAX, hash, sizeof(hash));
}

static void mark_drop(const char *name)
{
	char path[PATH_MAX];

	unlink(leftover_path(name, LEFTOVER_UNTRIED, path));
}

/* Without the mark the key only stays, so errors are ignored. */
static void mark_key(const struct stored *s, const char *suffix)
{
	char path[PATH_MAX], text[MARK_MAX];

	mkdir(store_root(), 0755);
	(void)!symlink(mark_text(&s->spec.key, text), leftover_path(s->spec.name, suffix, path));
}

static bool has_untried_key(const char *name)
{
	char path[PATH_MAX], text[MARK_MAX], mark[MARK_MAX] = "";
	struct key key;
	const bool untried =
		readlink(leftover_path(name, LEFTOVER_UNTRIED, path), mark, sizeof(mark) - 1) > 0 &&
		!key_read(stored_path(name, STORED_KEY, path), &key) &&
		!strcmp(mark, mark_text(&key, text));

	explicit_bzero(&key, sizeof(key));
	return untried;
}

/* The key of the file @s replaces an untried one, if the node has never had a log. */
static int replace_untried_key(struct ctl *ctl, const struct stored *s, const struct join *j)
{
	const char *name = s->spec.name;
	struct paxosnl_group group;
	struct stored own = *s;
	int rc;

	if (!stored_exists(name) || stored_key_equals(name, s->spec.key.bytes) ||
	    !has_untried_key(name))
		return EXIT_DONE;
	rc = read_own(&own, j);
	if (rc || !path_may_exist(own.spec.journal))
		return rc;
	rc = stored_start(ctl, name) ? : group_wait(ctl, name, PAXOS_STATE_READING, &group);
	if (rc || group.has_identity)
		return rc;
	return group_remove(ctl, name, own.spec.journal) ? : stored_remove(name) ? :
	       leftover_clear(ctl, name);
}

/* The configuration comes before the journal, so that each command knows whose journal that is. */
static int store_first(struct ctl *ctl, struct stored *s, struct join *j)
{
	const int rc = choose_node(ctl, s, j);

	if (!rc && !j->kept && s->spec.group.auth == PAXOS_AUTH_KEY) {
		mark_key(s, LEFTOVER_STORING);
		mark_key(s, LEFTOVER_UNTRIED);
	}
	return rc ? : stored_write(s);
}

/* The unit serves the network namespace of systemd, and the default directories. */
static bool unit_serves_here(void)
{
	struct stat own, init;

	return !access("/run/systemd/system", F_OK) && !getenv("PAXOS_CONFIG_DIR") &&
	       !stat("/proc/self/ns/net", &own) && !stat("/proc/1/ns/net", &init) &&
	       own.st_dev == init.st_dev && own.st_ino == init.st_ino;
}

static int enable_service(struct ctl *ctl)
{
	static const char * const enable[] = {
		"systemctl", "enable", "--now", "paxosd.service", NULL
	};
	char said[SAID_MAX];

	if (!unit_serves_here()) {
		note(ctl, "no unit of systemd serves this group: keep \"paxosctl service run\" running");
		return EXIT_DONE;
	}
	if (program_run(enable, STDERR_FILENO, said))
		return EXIT_DONE;
	return fail("cannot enable paxosd.service: %s", said);
}

static int choose_journal(struct ctl *ctl, struct stored *s, struct join *j)
{
	int rc;

	if (adopts_journal(s, j))
		return adopt_device(ctl, s, j->journal, &j->adopted);
	if (has_other_journal(s, j))
		rc = disk_replace(ctl, s, j->journal, &j->words);
	else if (replaces_in_place(j))
		rc = replace_in_place(ctl, s, &j->words);
	else
		return provide_journal(ctl, s, j);
	/* The old journal may have had a log. */
	if (!rc)
		mark_drop(s->spec.name);
	return rc;
}

static int install(struct ctl *ctl, struct stored *s, struct join *j)
{
	const char *name = s->spec.name;
	const int lock = stored_lock(name);
	int rc;

	if (lock < 0)
		return EXIT_USAGE;
	rc = cluster_tidy(ctl, name) ? : replace_untried_key(ctl, s, j) ? :
	     stored_exists(name) ? read_own(s, j) : store_first(ctl, s, j);
	rc = rc ? : choose_journal(ctl, s, j);
	/* The lost journal may have had a log. */
	if (j->made && !j->fresh)
		mark_drop(name);
	rc = rc ? : stored_start(ctl, name);
	if (rc && j->fresh)
		undo(ctl, s, j);
	if (rc && *j->adopted.before && adopt_undo(ctl, name, &j->adopted))
		fail("the stored configuration of \"%s\" may still name the new device", name);
	stored_unlock(lock);
	return rc ? : enable_service(ctl);
}

int cluster_install(struct ctl *ctl, struct stored *s)
{
	struct join j = { .restores = true };

	return install(ctl, s, &j);
}

static int fail_key(struct ctl *ctl, const struct stored *s, const struct join *j)
{
	const char *name = s->spec.name;

	if (j->fresh || has_untried_key(name)) {
		if (j->fresh)
			undo(ctl, s, j);
		fail("group \"%s\" has another key than the file: use a file from \"paxosctl cluster export %s\"",
		     name, name);
	} else {
		fail("group \"%s\" has another key than this host: run \"paxosctl group set %s key FILE\" here",
		     name, name);
	}
	return EXIT_REFUSED;
}

/* The node has never had an identity, so nothing is lost with it. */
static int fail_mistaken(struct ctl *ctl, const struct stored *s, const struct join *j)
{
	if (j->fresh) {
		undo(ctl, s, j);
		fail("this host is not node %u, because it gets that node's datagrams: name the node that has its public address",
		     s->spec.group.node);
	} else {
		fail("this host is not node %u, because it gets that node's datagrams: run \"paxosctl cluster leave %s force\", and join as the node that has its public address",
		     s->spec.group.node, s->spec.name);
	}
	return EXIT_REFUSED;
}

static int fail_old(const struct join *j)
{
	fail("the device has an old copy of this node's journal, because a member has seen later writes: the journal is \"%s\" again; name the device that the node has used last",
	     j->adopted.before);
	return EXIT_REFUSED;
}

static int print_joined(struct ctl *ctl, const char *name)
{
	struct print *p = &ctl->print;
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", name);
	print_number(p, "node", "node", group.node);
	print_string(p, "state", "is", group.state == PAXOS_STATE_CONFIGURED ? "waiting" :
		     paxosnl_state_name(group.state));
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static unsigned int count_members(const struct stored *s)
{
	unsigned int i, count = 0;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		count += !!s->member[i].node;
	return count;
}

static uint64_t learners_of(const struct stored *s)
{
	uint64_t learners = 0;
	unsigned int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].node && s->member[i].role == PAXOS_ROLE_LEARNER)
			learners |= 1ull << i;
	return learners;
}

/*
 * With one host, no other can tell a new group from a replaced disk. The group may have grown
 * since the file was written, so the operator must say which it is.
 */
static int check_alone(const struct stored *s, bool alone)
{
	const unsigned int hosts = count_members(s);

	if (alone && hosts > 1)
		return fail("\"alone\" is for a group of one host, and the file lists %u", hosts);
	if (!alone && hosts == 1 && !s->founded && !stored_exists(s->spec.name))
		return fail("the file lists one host: add \"alone\" to found a group of one, or use a file from \"paxosctl cluster export %s\"",
			    s->spec.name);
	return EXIT_DONE;
}

/* This comes before the lock, which a command that waits for a hung disk would never release. */
static int check_disk(struct ctl *ctl, const char *name, const struct join *j)
{
	struct stored own;
	int rc;

	if (!stored_exists(name))
		return EXIT_DONE;
	rc = stored_read_keyless(name, &own);
	if (rc)
		return rc;
	return has_other_journal(&own, j) ? disk_check_directory(name) :
					    disk_check_journal(ctl, &own);
}

/* A host that has the group needs no file, which it could not get while all hosts are down. */
static int read_file_or_name(const char *word, struct stored *s)
{
	struct stat status;
	int rc;

	if (strchr(word, '/') || !strcmp(word, "-") || stored_is_hidden(word) ||
	    (stat(word, &status) ? errno != ENOENT : !S_ISDIR(status.st_mode)))
		return file_read(word, s);
	if (!*word || !stored_exists(word))
		return fail("there is no file \"%s\", and this host has no group \"%s\"",
			    word, word);
	rc = stored_read(word, s);
	if (!rc && !s->founded)
		return fail("group \"%s\" has not started on this host: give the group file in place of its name",
			    word);
	return rc;
}

static int check_words(const char *name, const struct join *j)
{
	if (!j->words.replace && (j->words.overwrite || j->words.winner))
		return fail("\"overwrite\" and \"winner\" work only with \"replace\"");
	if (j->words.overwrite && *j->journal)
		return fail("\"overwrite\" is for the stored journal, so it excludes \"journal\"");
	if (j->words.force && (!j->words.replace || replaces_in_place(j)))
		return fail("\"force\" works only with \"journal PATH replace\", and not with \"winner\"");
	if (replaces_in_place(j) && !stored_exists(name))
		return fail("this host has no group \"%s\", so there is no journal to replace",
			    name);
	return EXIT_DONE;
}

int cluster_join(struct ctl *ctl, int argc, char **argv)
{
	bool wait = false, alone = false, founded;
	uint32_t timeout = CLUSTER_TIMEOUT;
	unsigned int flags = AWAIT_REFUSE;
	struct join j = { .node = 0 };
	struct arg args[] = {
		{ "journal", ARG_PATH, j.journal },
		{ "replace", ARG_FLAG, &j.words.replace },
		{ "overwrite", ARG_FLAG, &j.words.overwrite },
		{ "force", ARG_FLAG, &j.words.force },
		{ "winner", ARG_U32, &j.words.winner, false, 1, PAXOS_NODE_MAX },
		{ "node", ARG_U32, &j.node, false, 1, PAXOS_NODE_MAX },
		{ "local", ARG_TEXT, &j.local, false, 1, ADDRESS_MAX },
		{ "wait", ARG_FLAG, &wait },
		{ "alone", ARG_FLAG, &alone },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	struct stored s;
	const char *name = s.spec.name;
	int rc;

	rc = args_path(argc, argv, args, ARRAY_SIZE(args)) ? : read_file_or_name(*argv, &s) ? :
	     check_words(name, &j) ? : check_alone(&s, alone) ? : ctl_open(ctl) ? :
	     check_disk(ctl, name, &j);
	if (rc)
		return rc;
	founded = s.founded;
	j.words.learners = learners_of(&s);
	rc = install(ctl, &s, &j);
	if (rc)
		return rc;
	if (!founded && !s.founded)
		flags |= AWAIT_FOUND | (wait ? 0 : AWAIT_LEAVE);
	if (s.joining == s.spec.group.node ||
	    (j.words.winner && s.spec.group.role != PAXOS_ROLE_LEARNER))
		flags |= AWAIT_PROMOTE;
	if (j.words.winner)
		flags |= AWAIT_WINNER;
	if (*j.adopted.before)
		flags |= AWAIT_TRY;
	rc = await_node(ctl, name, flags, timeout);
	if (rc == AWAIT_OLD)
		return adopt_undo(ctl, name, &j.adopted) ? : fail_old(&j);
	if (rc == AWAIT_OTHER_KEY)
		return fail_key(ctl, &s, &j);
	if (rc == AWAIT_MISTAKEN)
		return fail_mistaken(ctl, &s, &j);
	if (!rc)
		mark_drop(name);
	if (!rc && j.fresh)
		rc = encrypt_adopt(ctl, name);
	return rc ? : stored_update(ctl, name) ? : cluster_check_public(ctl, name) ? :
	       print_joined(ctl, name);
}
