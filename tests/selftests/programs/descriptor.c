// SPDX-License-Identifier: GPL-2.0
/*
 * descriptor PATH FLAGS: open the file PATH, and add a group that uses the open file as its
 * journal. If the kernel refuses, print its error text. The letters in FLAGS select the flags for
 * open(): "w" is O_RDWR, "d" is O_DIRECT and "s" is O_DSYNC.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include <paxosnl.h>

int main(int argc, char **argv)
{
	struct paxosnl_group group = {
		.name = "descriptor", .id = 99, .node = 1, .role = PAXOS_ROLE_VOTER,
		.store = PAXOS_STORE_JOURNAL, .auth = PAXOS_AUTH_NONE,
		.window = 64, .window_bytes = 1 << 17, .log_size = 1 << 20,
		.local = { .family = AF_INET, .v4 = { htonl(0x0a000001) } },
	};
	struct paxosnl *nl;

	if (argc != 3 || paxosnl_open(&nl))
		return 2;
	group.journal_fd = open(argv[1], (strchr(argv[2], 'w') ? O_RDWR : O_RDONLY) |
					 (strchr(argv[2], 'd') ? O_DIRECT : 0) |
					 (strchr(argv[2], 's') ? O_DSYNC : 0));
	if (!paxosnl_group_new(nl, &group))
		return 0;
	puts(paxosnl_error(nl));
	return 1;
}
