// SPDX-License-Identifier: GPL-2.0
/*
 * Protection of a process that has deadlines against a shortage of memory. A process that lacks the
 * privileges runs without the protection.
 */
#include <fcntl.h>
#include <link.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "netlink/sandbox.h"
#include "resident.h"

/* CAP_IPC_LOCK lifts the limit, but not in a user namespace. So try to exceed the limit. */
static bool may_lock_without_limit(void)
{
	struct rlimit limit;
	void *probe;

	if (sandbox_root() || getrlimit(RLIMIT_MEMLOCK, &limit))
		return false;
	if (limit.rlim_cur == RLIM_INFINITY)
		return true;
	probe = mmap(NULL, limit.rlim_cur + 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_LOCKED,
		     -1, 0);
	return probe != MAP_FAILED && !munmap(probe, limit.rlim_cur + 1);
}

/*
 * Children do not inherit the locks. Lock nothing if a limit applies, because the heap and the
 * stack could not grow beyond that limit.
 */
void resident_lock_memory(void)
{
	if (may_lock_without_limit() && !mlockall(MCL_CURRENT))
		mlockall(MCL_FUTURE | MCL_ONFAULT);
}

static int load_file_cb(struct dl_phdr_info *file, size_t size, void *data)
{
	typeof(file->dlpi_phdr) part;

	(void)size;
	(void)data;
	for (part = file->dlpi_phdr; part < file->dlpi_phdr + file->dlpi_phnum; part++)
		if (part->p_type == PT_LOAD)
			mlock((void *)(file->dlpi_addr + part->p_vaddr), part->p_filesz);
	return 0;
}

/*
 * Like resident_lock_memory(), but a buffer takes no memory until its first use. That use may have
 * to wait for a free page, though not for a read from the program's files.
 */
void resident_lock_used_memory(void)
{
	if (may_lock_without_limit() && !mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT))
		dl_iterate_phdr(load_file_cb, NULL);
}

static void adjust_oom_score(const char *score)
{
	const int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	(void)!write(fd, score, strlen(score));
	close(fd);
}

/* Children inherit this protection. It needs CAP_SYS_RESOURCE. */
void resident_avoid_oom_killer(void)
{
	if (!sandbox_root())
		adjust_oom_score("-1000");
}

void resident_allow_oom_killer(void)
{
	adjust_oom_score("0");
}
