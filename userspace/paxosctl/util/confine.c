// SPDX-License-Identifier: GPL-2.0
/*
 * The sandbox of the jobs that read from the network. Landlock says which files they may open, make
 * and delete. A seccomp filter refuses the calls that change a file past Landlock. Neither needs a
 * privilege or a mount, so the sandbox is the same without systemd, and keeps no disk busy.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/landlock.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "confine.h"
#include "netlink/access.h"
#include "report.h"

#define NO_USER	65534	/* owns no file, and exists on each host */

/* All rights of Landlock's first version, so that each kernel refuses the same. */
#define FILES_ALL	(2 * LANDLOCK_ACCESS_FS_MAKE_SYM - 1)
#define FILES_READ	(LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR)
#define FILES_WRITE	(FILES_READ | LANDLOCK_ACCESS_FS_WRITE_FILE | \
			 LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_REMOVE_FILE)

/* From this call on, all architectures have the same calls with the same numbers. */
#define FIRST_NEW_CALL	SYS_pidfd_send_signal
#define OLD_CALLS	424
#define REFUSE		SCMP_ACT_ERRNO(EACCES)

static bool has_begun;
static bool has_landlock;
static struct stat store;

int confine_capabilities(uint32_t kept)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct have[2], want[2] = { 0 };

	if (!syscall(SYS_capget, &header, have)) {
		want->permitted = have->permitted & kept;
		want->effective = want->permitted;
		if (!prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) && !syscall(SYS_capset, &header, want))
			return EXIT_DONE;
	}
	return fail("cannot give up capabilities: %s", strerror(errno));
}

static void warn_unconfined(const char *what)
{
	char job[16] = "";
	const int error = errno;

	prctl(PR_GET_NAME, job);
	fprintf(stderr, "paxosctl: warning: %s runs %s: %s\n", job, what, strerror(error));
}

/**
 * confine_filter - add a seccomp filter to this process and its children
 * @add_rules: adds the rules, and returns 0 or a negative errno
 * @otherwise: the action for a call that matches no rule
 * @other_abi: the action for each call of another ABI, such as i386 or x32
 *
 * Return: 0 or a negative errno. -EINVAL means that the kernel, or an emulator, has no filters.
 */
int confine_filter(int (*add_rules)(scmp_filter_ctx filter), uint32_t otherwise, uint32_t other_abi)
{
	scmp_filter_ctx filter = seccomp_init(otherwise);
	int rc;

	if (!filter)
		return -ENOMEM;
	rc = seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, other_abi) ? :
	     seccomp_attr_set(filter, SCMP_FLTATR_API_SYSRAWRC, 1) ? : add_rules(filter);
	/* A wrong rule must not pass for a kernel without filters. */
	if (rc == -EINVAL)
		rc = -EDOM;
	if (!rc)
		rc = seccomp_load(filter);
	seccomp_release(filter);
	return rc;
}

/* Newer calls, such as io_uring, change files in other ways. libc does without them. */
static int allow_old_calls(scmp_filter_ctx filter)
{
	int call, rc = 0;

	for (call = FIRST_NEW_CALL - OLD_CALLS; call < FIRST_NEW_CALL && !rc; call++)
		rc = seccomp_rule_add(filter, SCMP_ACT_ALLOW, call, 0);
	for (call = SYS_landlock_create_ruleset; call <= SYS_landlock_restrict_self && !rc; call++)
		rc = seccomp_rule_add(filter, SCMP_ACT_ALLOW, call, 0);
	return rc;
}

/* These pass the first version of Landlock. libseccomp skips those that this architecture lacks. */
static int refuse_file_changes(scmp_filter_ctx filter)
{
	static const int calls[] = {
		SCMP_SYS(truncate), SCMP_SYS(truncate64), SCMP_SYS(chmod), SCMP_SYS(fchmodat),
		SCMP_SYS(chown), SCMP_SYS(chown32), SCMP_SYS(lchown), SCMP_SYS(lchown32),
		SCMP_SYS(fchownat), SCMP_SYS(utime), SCMP_SYS(utimes), SCMP_SYS(futimesat),
		SCMP_SYS(utimensat), SCMP_SYS(utimensat_time64), SCMP_SYS(setxattr),
		SCMP_SYS(lsetxattr), SCMP_SYS(removexattr), SCMP_SYS(lremovexattr),
	};
	int rc;

	/* This mode needs no right of Landlock, and would allow O_TRUNC. */
	rc = seccomp_rule_add(filter, REFUSE, SCMP_SYS(open), 1,
			      SCMP_A1(SCMP_CMP_MASKED_EQ, O_ACCMODE, O_ACCMODE)) ? :
	     seccomp_rule_add(filter, REFUSE, SCMP_SYS(openat), 1,
			      SCMP_A2(SCMP_CMP_MASKED_EQ, O_ACCMODE, O_ACCMODE));
	for (size_t i = 0; i < ARRAY_SIZE(calls) && !rc; i++)
		rc = seccomp_rule_add(filter, REFUSE, calls[i], 0);
	return rc;
}

/* systemd would do anything for uid 0. */
static int refuse_unix_sockets(scmp_filter_ctx filter)
{
	const uint32_t arch = seccomp_arch_native();
	int rc = seccomp_rule_add(filter, REFUSE, SCMP_SYS(socketpair), 0);

	/* On s390x and i386, libc uses socketcall(), which hides the family from a filter. */
	if (!rc && arch != SCMP_ARCH_S390X && arch != SCMP_ARCH_X86)
		rc = seccomp_rule_add(filter, REFUSE, SCMP_SYS(socket), 1,
				      CONFINE_INT_IS(0, AF_UNIX));
	return rc;
}

static int refuse_escapes(scmp_filter_ctx filter)
{
	return refuse_file_changes(filter) ? : refuse_unix_sockets(filter);
}

/* In a single filter, the rule that allows a call would replace those that refuse some uses. */
static int filter_calls(void)
{
	const uint32_t unknown = SCMP_ACT_ERRNO(ENOSYS);
	const int rc = confine_filter(allow_old_calls, unknown, unknown) ? :
		       confine_filter(refuse_escapes, SCMP_ACT_ALLOW, unknown);

	/* The job runs for long, and does not need the memory of the rules again. */
	malloc_trim(0);
	return rc;
}

/* Call confine_capabilities() first. A kernel without a sandbox must not stop the group's trims. */
int confine_begin(void)
{
	/* "paxosctl sandbox" reads from no network, and needs Unix sockets. */
	if (sandbox_root())
		return EXIT_DONE;
	has_begun = true;
	has_landlock = syscall(SYS_landlock_create_ruleset, NULL, 0,
			       LANDLOCK_CREATE_RULESET_VERSION) > 0;
	if (!has_landlock)
		warn_unconfined("with access to all files, because the kernel lacks Landlock");
	errno = -filter_calls();
	if (!errno)
		return EXIT_DONE;
	if (errno != EINVAL)
		return fail("cannot filter system calls: %s", strerror(errno));
	warn_unconfined("with all system calls, because the kernel lacks seccomp");
	return EXIT_DONE;
}

/* A directory that cannot be reached gets no rule. Its users report that. */
static int rules_add(int rules, const char *dir, uint64_t rights, struct stat *status)
{
	const struct landlock_path_beneath_attr rule = {
		rights, open(dir, O_PATH | O_DIRECTORY | O_CLOEXEC),
	};
	int rc = 0;

	if (rule.parent_fd < 0)
		return errno == ENOMEM || errno == EMFILE || errno == ENFILE ? -1 : 0;
	/* This fails on an XFS that has shut down, and the members must still get their answers. */
	if (!fstat(rule.parent_fd, status))
		rc = (int)syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule,
				  0);
	close(rule.parent_fd);
	return rc;
}

/* Leave only these @rights, in the directory of the reports and in @dir, which may be NULL. */
static int restrict_files(const char *dir, uint64_t rights)
{
	const struct landlock_ruleset_attr handled = { .handled_access_fs = FILES_ALL };
	int rules, rc = EXIT_DONE;
	struct stat reports;

	if (!has_landlock)
		return EXIT_DONE;
	rules = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof(handled), 0);
	if (rules < 0 || rules_add(rules, report_dir(), rights, &reports) ||
	    (dir && rules_add(rules, dir, rights, &store)) ||
	    syscall(SYS_landlock_restrict_self, rules, 0))
		rc = fail("cannot give up the access to files: %s", strerror(errno));
	if (rules >= 0)
		close(rules);
	return rc;
}

int confine_to_store(const char *dir)
{
	return restrict_files(dir, FILES_WRITE);
}

/* Has another directory replaced that of confine_to_store()? Only a new process can use it. */
bool confine_is_outdated(const char *dir)
{
	struct stat now;

	if (!has_landlock)
		return false;
	if (stat(dir, &now))
		return errno == ENOENT;
	return now.st_dev != store.st_dev || now.st_ino != store.st_ino;
}

/* The change of the user clears the signal that comes when the service's main process ends. */
static int change_user(void)
{
	const pid_t parent = getppid();
	int number = 0;

	prctl(PR_GET_PDEATHSIG, &number);
	if (setgroups(0, NULL) || setresgid(NO_USER, NO_USER, NO_USER) ||
	    setresuid(NO_USER, NO_USER, NO_USER))
		warn_unconfined("as the service's user, for lack of CAP_SETUID or CAP_SETGID");
	return prctl(PR_SET_PDEATHSIG, number) || getppid() != parent ? EXIT_USAGE : EXIT_DONE;
}

/* Go on as the user NO_USER, who can read the reports and no other file. */
int confine_to_reports(void)
{
	int root, rc;

	if (!has_begun)
		return EXIT_DONE;
	root = open(access_root(), O_PATH | O_DIRECTORY | O_CLOEXEC);
	rc = restrict_files(NULL, FILES_READ) ? : change_user() ? : confine_capabilities(0);
	if (root < 0)
		return rc;
	/* PAXOS_RUN_DIR may be below a directory that only root can enter. */
	if (access(access_root(), X_OK) && !fchdir(root))
		setenv("PAXOS_RUN_DIR", ".", 1);
	close(root);
	return rc;
}
