// SPDX-License-Identifier: GPL-2.0
/* The version of the library. The build takes it from the file VERSION. */
#include "paxosnl.h"

const char *paxosnl_version(void)
{
	return PAXOS_VERSION;
}
