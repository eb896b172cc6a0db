// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the seccomp filters of the service's jobs and of the sandbox. A child process tries each
 * call. The test's own filter keeps the kernel from running a call that the others let pass.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sandbox/sandbox.h"
#include "tap.h"
#include "util/confine.h"

#define MARK		0x70617873	/* the fifth argument of a call that must not run */
#define PASSED		EHWPOISON
#define UNKNOWN_CALL	ENOSYS
#define UPPER_HALF	(~0ul << 32)
#define CALLS		1024

static int (*begin)(void);
static int *errors;	/* shared with the child */

/* If several filters return an error, that of the newest counts. So this one comes first. */
static int stop_marked_calls(void)
{
	struct sock_filter filter[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS,
			 offsetof(struct seccomp_data, args[4]) + (htobe32(1) == 1 ? 4 : 0)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MARK, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | PASSED),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = { .len = ARRAY_SIZE(filter), .filter = filter };

	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) ||
	       prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

/* Returns true in a child that has the filters, and false in the parent after the child's end. */
static bool in_child(int *status)
{
	const pid_t child = fork();

	*status = -1;
	check(child >= 0);
	if (child) {
		check(waitpid(child, status, 0) == child);
		return false;
	}
	if (stop_marked_calls() || begin())
		_exit(1);
	return true;
}

/* Before _exit(), AddressSanitizer makes a call, whose unused fifth argument may still be MARK. */
static void end_child(void)
{
	syscall(SYS_exit_group, 0ul, 0ul, 0ul, 0ul, 0ul);
}

static int try_call(long call, unsigned long first, unsigned long second, unsigned long third)
{
	return syscall(call, first, second, third, 0ul, (unsigned long)MARK) == -1 ? errno : 0;
}

static int error_of(long call, unsigned long first, unsigned long second, unsigned long third)
{
	int status;

	if (in_child(&status)) {
		*errors = try_call(call, first, second, third);
		end_child();
	}
	check(!status);
	return *errors;
}

/* The kernel shows uretprobe() and uprobe() to no filter. */
static bool is_filtered(int call)
{
#ifdef __x86_64__
	return call != 335 && call != 336;
#else
	return call >= 0;
#endif
}

static void check_each_call(int (*expected)(int call))
{
	int status;

	if (in_child(&status)) {
		for (int call = 0; call < CALLS; call++)
			if (is_filtered(call))
				errors[call] = try_call(call, 0, 0, 0);
		end_child();
	}
	check(!status);
	for (int call = 0; call < CALLS; call++) {
		snprintf(tap_note, sizeof(tap_note), "call %d: ", call);
		check(!is_filtered(call) || errors[call] == expected(call));
	}
}

static bool is_refused_in_job(int call)
{
	switch (call) {
	case SYS_socketpair:
	case SYS_truncate:
	case SYS_fchmodat:
	case SYS_fchownat:
	case SYS_utimensat:
	case SYS_setxattr:
	case SYS_lsetxattr:
	case SYS_removexattr:
	case SYS_lremovexattr:
#ifdef SYS_open
	case SYS_chmod:
	case SYS_chown:
	case SYS_lchown:
	case SYS_utime:
	case SYS_utimes:
	case SYS_futimesat:
#endif
		return true;
	default:
		return false;
	}
}

static int error_in_job(int call)
{
	if (call >= SYS_landlock_create_ruleset && call <= SYS_landlock_restrict_self)
		return PASSED;
	if (call < SYS_pidfd_send_signal)
		return is_refused_in_job(call) ? EACCES : PASSED;
	return UNKNOWN_CALL;
}

static int no_error(int call)
{
	(void)call;
	return PASSED;
}

/* Try getpid() of x32 and of i386. */
static void check_other_abis(int expected)
{
#ifdef __x86_64__
	int status, result;

	check(error_of(__X32_SYSCALL_BIT | SYS_getpid, 0, 0, 0) == expected);
	if (in_child(&status)) {
		signal(SIGSEGV, SIG_DFL);
		__asm__ __volatile__("int $0x80"
				     : "=a"(result)
				     : "a"(20), "D"(MARK)
				     : "r8", "r9", "r10", "r11", "memory");
		*errors = -result;
		end_child();
	}
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGSEGV)
		puts("# this kernel has no calls of i386");
	else
		check(!status && *errors == expected);
#else
	(void)expected;
#endif
}

static void job_cannot_change_files_or_use_new_calls(void)
{
	begin = confine_begin;
	check_each_call(error_in_job);
}

static void job_cannot_open_a_unix_socket(void)
{
	begin = confine_begin;
	check(error_of(SYS_socket, AF_UNIX, SOCK_STREAM, 0) == EACCES);
	check(error_of(SYS_socket, UPPER_HALF | AF_UNIX, SOCK_STREAM, 0) == EACCES);
	check(error_of(SYS_socket, AF_INET, SOCK_STREAM, 0) == PASSED);
	check(error_of(SYS_socket, AF_NETLINK, SOCK_RAW, NETLINK_GENERIC) == PASSED);
}

static void job_cannot_open_a_file_without_a_right(void)
{
	begin = confine_begin;
	check(error_of(SYS_openat, 0, 0, O_ACCMODE | O_TRUNC) == EACCES);
	check(error_of(SYS_openat, 0, 0, UPPER_HALF | O_ACCMODE) == EACCES);
	check(error_of(SYS_openat, 0, 0, O_RDWR | O_TRUNC) == PASSED);
#ifdef SYS_open
	check(error_of(SYS_open, 0, O_ACCMODE | O_TRUNC, 0) == EACCES);
	check(error_of(SYS_open, 0, O_WRONLY, O_ACCMODE) == PASSED);
#endif
}

static void job_cannot_use_another_abi(void)
{
	begin = confine_begin;
	check_other_abis(UNKNOWN_CALL);
}

static void sandbox_refuses_the_calls_that_reach_the_module(void)
{
	begin = enclose_bar_module;
	check(error_of(SYS_socket, AF_NETLINK, SOCK_RAW, NETLINK_GENERIC) == ENOENT);
	check(error_of(SYS_socket, UPPER_HALF | AF_NETLINK, SOCK_RAW,
		       UPPER_HALF | NETLINK_GENERIC) == ENOENT);
	check(error_of(SYS_ioctl, 0, PAXOS_CHANNEL_INFO, 0) == ENOTTY);
	check(error_of(SYS_ioctl, 0, UPPER_HALF | PAXOS_CHANNEL_STATUS, 0) == ENOTTY);
}

static void sandbox_lets_other_calls_and_abis_pass(void)
{
	begin = enclose_bar_module;
	check(error_of(SYS_socket, AF_NETLINK, SOCK_RAW, NETLINK_ROUTE) == PASSED);
	check(error_of(SYS_socket, AF_INET, SOCK_RAW, NETLINK_GENERIC) == PASSED);
	check(error_of(SYS_ioctl, 0, PAXOS_CHANNEL_INFO ^ 0x100, 0) == PASSED);
	check_other_abis(PASSED);
	check_each_call(no_error);
}

int main(void)
{
	errors = mmap(NULL, CALLS * sizeof(*errors), PROT_READ | PROT_WRITE,
		      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (errors == MAP_FAILED)
		return 2;
	run(job_cannot_change_files_or_use_new_calls);
	run(job_cannot_open_a_unix_socket);
	run(job_cannot_open_a_file_without_a_right);
	run(job_cannot_use_another_abi);
	run(sandbox_refuses_the_calls_that_reach_the_module);
	run(sandbox_lets_other_calls_and_abis_pass);
	return finish();
}
