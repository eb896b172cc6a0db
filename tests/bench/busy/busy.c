// SPDX-License-Identifier: GPL-2.0
/*
 * Programs that disturb a measurement, until they are killed:
 *
 *   busy        a busy loop
 *   busy FILE   write FILE through the page cache and flush it, again and again
 */
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static int write_file(const char *path)
{
	static const char bytes[65536];
	const int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);

	/* The file's size changes, so each flush commits the file system's own journal. */
	while (fd >= 0 && !ftruncate(fd, 0) && write(fd, bytes, sizeof(bytes)) > 0 && !fsync(fd))
		usleep(10000);
	perror(path);
	return 1;
}

int main(int argc, char **argv)
{
	if (argc > 1)
		return write_file(argv[1]);
	/* This costs the host little: QEMU counts each nop, but emits no code for it. */
	for (;;)
		__asm__ volatile(".p2align 9\n.rept 500\nnop\n.endr");
}
