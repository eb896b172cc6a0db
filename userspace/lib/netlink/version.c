// SPDX-License-Identifier: LGPL-2.1-or-later
/* The version of the library. The build takes it from the file VERSION. */
#include "paxosnl.h"

const char *paxosnl_version(void)
{
	return PAXOS_VERSION;
}
