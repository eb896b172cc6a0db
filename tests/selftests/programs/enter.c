// SPDX-License-Identifier: GPL-2.0
/*
 * enter FILE COMMAND...: run the command in the network namespace FILE. In an emulated guest,
 * nsenter takes half as long to load its libraries as a whole query takes. This program has none.
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	int fd;

	if (argc < 3)
		errx(2, "usage: enter FILE COMMAND...");
	fd = open(argv[1], O_RDONLY | O_CLOEXEC);
	if (fd < 0 || setns(fd, CLONE_NEWNET))
		err(125, "cannot enter %s", argv[1]);
	execvp(argv[2], argv + 2);
	err(errno == ENOENT ? 127 : 126, "cannot run %s", argv[2]);
}
