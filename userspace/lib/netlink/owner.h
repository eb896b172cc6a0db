/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After fork(), two processes have copies of one session, and would give one sequence to two
 * values. So an object counts its uses both in private memory and in a page that fork() shares. The
 * counts differ in a process whose copy is out of date. This needs no system call.
 */
#ifndef PAXOSNL_OWNER_H
#define PAXOSNL_OWNER_H

#include <errno.h>
#include <stdbool.h>
#include <sys/mman.h>

#define OWNER_LOST \
	"another process has used this handle since fork(): open a handle in each process"

struct owner {
	unsigned long *shared;
	unsigned long uses;
};

static inline int owner_open(struct owner *o)
{
	void *page = mmap(NULL, sizeof(*o->shared), PROT_READ | PROT_WRITE,
			  MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	*o = (struct owner){ page == MAP_FAILED ? NULL : page };
	return o->shared ? 0 : -ENOMEM;
}

static inline void owner_close(struct owner *o)
{
	if (o->shared)
		munmap(o->shared, sizeof(*o->shared));
}

/* Take the object from all other processes. Returns false if another process has taken it. */
static inline bool owner_take(struct owner *o)
{
	const bool taken = __sync_bool_compare_and_swap(o->shared, o->uses, o->uses + 1);

	o->uses += taken;
	return taken;
}

static inline bool owner_is_lost(const struct owner *o)
{
	return __atomic_load_n(o->shared, __ATOMIC_RELAXED) != o->uses;
}

#endif /* PAXOSNL_OWNER_H */
