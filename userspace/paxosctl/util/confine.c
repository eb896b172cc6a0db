// SPDX-License-Identifier: GPL-2.0
/*
 * The sandbox of the jobs that read from the network. Landlock says which files they may open, make
 * and delete. A seccomp filter refuses the calls that change a file past Landlock. Neither needs a
 * privilege or a mount, so the sandbox is the same without systemd, and keeps no disk busy.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <link.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <stddef.h>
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

#define LOW_HALF	(htobe32(1) == 1 ? 4 : 0)
#define LOAD(field, at) \
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + (at))
#define JUMP(op, k, yes, no)	BPF_JUMP(BPF_JMP | (op) | BPF_K, k, yes, no)
#define ALLOW		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define REFUSE(error)	BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define DENY(call)	JUMP(BPF_JEQ, SYS_##call, 0, 1), REFUSE(EACCES)
#define DENY_IF(call, arg, mask, value) \
	JUMP(BPF_JEQ, SYS_##call, 0, 5), LOAD(args[arg], LOW_HALF), \
	BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask), JUMP(BPF_JEQ, value, 0, 1), REFUSE(EACCES), ALLOW

/* The linker defines this. */
extern const ElfW(Ehdr) __ehdr_start;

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

/* Get the AUDIT_ARCH_* of this program. */
uint32_t confine_arch(void)
{
	return __ehdr_start.e_machine | (LOW_HALF ? 0 : __AUDIT_ARCH_LE) |
	       (sizeof(long) == 8 ? __AUDIT_ARCH_64BIT : 0);
}

static int filter_calls(void)
{
	const uint32_t arch = confine_arch();
	struct sock_filter filter[] = {
		LOAD(arch, 0), JUMP(BPF_JEQ, arch, 1, 0), REFUSE(ENOSYS),
		LOAD(nr, 0),
		JUMP(BPF_JGT, SYS_landlock_restrict_self, 2, 0),
		JUMP(BPF_JGE, SYS_landlock_create_ruleset, 2, 0),
		/* Later calls, such as io_uring, do the same in other ways. libc does without. */
		JUMP(BPF_JGE, SYS_pidfd_send_signal, 0, 2), REFUSE(ENOSYS), ALLOW,
		/* systemd would do anything for uid 0. */
		DENY_IF(socket, 0, UINT32_MAX, AF_UNIX), DENY(socketpair),
		/* These pass the first version of Landlock; the mode would allow O_TRUNC. */
		DENY_IF(openat, 2, O_ACCMODE, O_ACCMODE), DENY(truncate),
		DENY(fchmodat), DENY(fchownat), DENY(utimensat),
		DENY(setxattr), DENY(lsetxattr), DENY(removexattr), DENY(lremovexattr),
#ifdef SYS_open
		DENY_IF(open, 1, O_ACCMODE, O_ACCMODE),
		DENY(chmod), DENY(chown), DENY(lchown), DENY(utimes),
#endif
#ifdef SYS_futimesat
		DENY(futimesat),
#endif
#ifdef SYS_utime
		DENY(utime),
#endif
#ifdef SYS_chown32
		DENY(chown32), DENY(lchown32),
#endif
#ifdef SYS_truncate64
		DENY(truncate64), DENY(utimensat_time64),
#endif
		ALLOW,
	};
	const struct sock_fprog program = { ARRAY_SIZE(filter), filter };

	return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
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
	if (!filter_calls())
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
