/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Libraries that are loaded when they are needed. If the tool were linked with libkmod and
 * libmount, each command would load eight further files, among them OpenSSL. It would need six
 * times as long to start, and each election process would lock 7 MiB more into memory.
 */
#ifndef PAXOSCTL_LIBRARY_H
#define PAXOSCTL_LIBRARY_H

#include <dlfcn.h>

#include "paxosctl.h"

/* The function @name of @library, with the type that its header declares. */
#define LIBRARY_FUNCTION(library, name)	((typeof(name) *)dlsym(library, #name))

/* Returns NULL after an error message. */
static inline void *library_load(const char *soname)
{
	void *library = dlopen(soname, RTLD_NOW);

	if (!library)
		fail("cannot load %s, install its package: %s", soname, dlerror());
	return library;
}

#endif /* PAXOSCTL_LIBRARY_H */
