// SPDX-License-Identifier: GPL-2.0
/*
 * fence FILE [alone]: a command for "lock run". Each holder of a lock gets a token, a number that
 * is higher than the tokens of all earlier holders. FILE simulates a resource that checks tokens.
 * The resource stores the highest token so far, and refuses any write that has a lower token. The
 * command ignores SIGTERM, and writes to FILE until a write is refused. It prints "taken TOKEN"
 * after its first write, and prints "refused TOKEN" at the end.
 *
 * With "alone", the command prints "overlap TOKEN" if a process of an earlier command still runs.
 * The command also starts a daemon. "lock run" must kill this daemon, too, or the next command
 * prints "overlap".
 */
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

static bool resource_takes(int fd, unsigned long long token)
{
	unsigned long long highest = 0;
	bool takes;

	flock(fd, LOCK_EX);
	takes = pread(fd, &highest, sizeof(highest), 0) >= 0 && token >= highest &&
		pwrite(fd, &token, sizeof(token), 0) > 0;
	flock(fd, LOCK_UN);
	return takes;
}

static void run_alone(const char *resource, unsigned long long token)
{
	char path[4096];

	snprintf(path, sizeof(path), "%s.running", resource);
	if (flock(open(path, O_RDONLY | O_CREAT, 0600), LOCK_EX | LOCK_NB))
		dprintf(STDOUT_FILENO, "overlap %llu\n", token);
	if (!fork() && !daemon(1, 1))
		pause();
}

int main(int argc, char **argv)
{
	const unsigned long long token = strtoull(getenv("PAXOS_TOKEN") ? : "0", NULL, 10);
	int fd;

	signal(SIGTERM, SIG_IGN);
	if (argc > 2)
		run_alone(argv[1], token);
	fd = open(argv[1], O_RDWR | O_CREAT, 0600);
	if (resource_takes(fd, token))
		dprintf(STDOUT_FILENO, "taken %llu\n", token);
	while (resource_takes(fd, token))
		usleep(50000);
	dprintf(STDOUT_FILENO, "refused %llu\n", token);
	return 0;
}
