// SPDX-License-Identifier: GPL-2.0
/*
 * Clears what a killed "backup restore" or "cluster join" has left.
 *
 * A restore takes effect when it stores the configuration. Its journal keeps the name of the draft
 * until then, and loses it before the node starts. So a journal with both names and without a
 * configuration has nothing but the backup. It must go, because it would run as a second group.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "leftover.h"
#include "snapshot/snapshot.h"

const char *leftover_path(const char *name, const char *suffix, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%s.journal%s", store_root(), name, suffix);
	return path;
}

/*
 * The dot makes the service ignore the group, and the module mark it as a probe (P8a). @name is too
 * long to be a part.
 */
static const char *probe_name(const char *name, char probe[PAXOS_NAME_MAX + 1])
{
	uint8_t hash[crypto_generichash_BYTES_MIN];
	char text[17];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)name, strlen(name), NULL, 0);
	snprintf(probe, PAXOS_NAME_MAX + 1, ".restore-%s",
		 sodium_bin2hex(text, sizeof(text), hash, sizeof(text) / 2));
	return probe;
}

/* The process shares stored_lock(), so it cannot undo the work of the next run. */
int leftover_begin_guard(struct leftover_guard *g, int (*undo)(const void *data), const void *data)
{
	sigset_t all;
	char byte;

	*g = (struct leftover_guard){ .ends = { -1, -1 } };
	g->process = pipe2(g->ends, O_CLOEXEC) ? -1 : fork();
	if (g->process < 0)
		return fail("cannot make a process: %s", strerror(errno));
	if (g->process)
		return EXIT_DONE;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	setsid();
	close(g->ends[1]);
	_exit(read(g->ends[0], &byte, 1) || undo(data));
}

void leftover_end_guard(struct leftover_guard *g, bool undoes)
{
	if (!undoes && g->process > 0)
		kill(g->process, SIGKILL);
	close(g->ends[0]);
	close(g->ends[1]);
	if (g->process > 0)
		waitpid(g->process, NULL, 0);
}

static int delete_probe(const void *name)
{
	struct paxosnl *nl;

	return paxosnl_open(&nl) ? : paxosnl_group_del(nl, name);
}

/* The kernel keeps a probe whose command is killed, and the node could not start beside it. */
int leftover_begin_probe(struct leftover_probe *p, const char *name)
{
	return leftover_begin_guard(&p->guard, delete_probe, probe_name(name, p->name));
}

/* The first member may have given the probe its identity by now, and with it the voters. */
static int add_to_probe(struct paxosnl *nl, struct paxosnl_member *member)
{
	int rc;

	member->role = PAXOS_ROLE_LEARNER;
	rc = paxosnl_member_new(nl, member);
	if (rc != -EBUSY)
		return rc;
	member->role = PAXOS_ROLE_VOTER;
	return paxosnl_member_new(nl, member);
}

int leftover_add_probe(struct ctl *ctl, const struct leftover_probe *p, struct group_spec *spec,
		       const struct paxosnl_member members[PAXOS_NODE_MAX])
{
	struct paxosnl_member member;
	uint32_t i;
	int rc;

	spec->group.name = p->name;
	spec->group.quorum_1 = 0;
	spec->group.quorum_2 = 0;
	spec->group.quorum_fast = 0;
	spec->group.role = PAXOS_ROLE_LEARNER;
	spec->group.store = PAXOS_STORE_VOLATILE;
	spec->group.journal_file = NULL;
	/* A member with release 0.8 takes the probe for the voter, and must not give it a vote. */
	spec->group.manual_return = true;
	rc = group_create(ctl, spec);
	for (i = 0; !rc && i < PAXOS_NODE_MAX; i++) {
		member = members[i];
		member.group = p->name;
		if (!member.node || member.node == spec->group.node)
			continue;
		if (add_to_probe(ctl->nl, &member))
			rc = fail_kernel(ctl->nl, "cannot ask node %u", member.node);
	}
	return rc;
}

void leftover_end_probe(struct leftover_probe *p)
{
	leftover_end_guard(&p->guard, true);
}

static int leftover_unlink(const char *name, const char *suffix)
{
	char path[PATH_MAX];
	struct stat status;

	if (lstat(leftover_path(name, suffix, path), &status))
		return EXIT_DONE;
	errno = unlink(path) ? errno : -store_sync(store_root());
	return errno ? fail("cannot delete \"%s\": %s", path, strerror(errno)) : EXIT_DONE;
}

static bool leftover_has_journal(const char *name)
{
	struct stat journal, draft;
	char path[PATH_MAX];

	return !stored_exists(name) &&
	       !lstat(leftover_path(name, LEFTOVER_JOURNAL, path), &journal) &&
	       !lstat(leftover_path(name, LEFTOVER_DRAFT, path), &draft) &&
	       journal.st_dev == draft.st_dev && journal.st_ino == draft.st_ino;
}

int leftover_clear(struct ctl *ctl, const char *name)
{
	/* journal_provide() makes the files ".part", and release 0.2 has made ".source". */
	static const char * const suffixes[] = {
		LEFTOVER_DRAFT, LEFTOVER_DRAFT ".part", LEFTOVER_STORING, ".part", ".source",
	};
	char probe[PAXOS_NAME_MAX + 1], path[PATH_MAX];
	struct stat mark;
	int rc = EXIT_DONE;
	size_t i;

	paxosnl_group_del(ctl->nl, probe_name(name, probe));
	if (leftover_has_journal(name))
		rc = stored_remove(name) ? : leftover_unlink(name, LEFTOVER_JOURNAL);
	else if (!stored_exists(name) && !lstat(leftover_path(name, LEFTOVER_STORING, path), &mark))
		rc = stored_remove(name);
	for (i = 0; !rc && i < ARRAY_SIZE(suffixes); i++)
		rc = leftover_unlink(name, suffixes[i]);
	if (!rc && !stored_has(name, STORED_KEY))
		rc = leftover_unlink(name, LEFTOVER_UNTRIED);
	return rc;
}
