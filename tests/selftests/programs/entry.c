// SPDX-License-Identifier: GPL-2.0
/* entry GROUP INSTANCE: get one instance of the log, and print its value or the kernel's error. */
#include <stdio.h>
#include <stdlib.h>

#include "paxosnl.h"

int main(int argc, char **argv)
{
	struct paxosnl_entry entry;
	struct paxosnl *nl;
	int rc;

	if (argc != 3)
		return 1;
	rc = paxosnl_open(&nl);
	if (rc)
		return 1;
	rc = paxosnl_entry_get(nl, argv[1], strtoull(argv[2], NULL, 10), &entry);
	if (rc)
		printf("%d: %s\n", -rc, paxosnl_error(nl));
	else
		printf("%.*s\n", (int)entry.length, (const char *)entry.value);
	paxosnl_close(nl);
	return !!rc;
}
