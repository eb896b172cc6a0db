// SPDX-License-Identifier: GPL-2.0
/*
 * candidates COUNT: run a candidate for each of the groups g1 to gCOUNT. Whenever one begins to
 * lead, print the time in microseconds and its group.
 */
#include <pthread.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>

#include <paxosnl.h>

static int print_leader(const struct paxosnl_standing *standing, void *data)
{
	struct timeval t;

	(void)data;
	gettimeofday(&t, NULL);
	if (standing->type == PAXOSNL_LEADING)
		dprintf(STDOUT_FILENO, "%ld%06ld %s\n", t.tv_sec, t.tv_usec, standing->group);
	return 0;
}

static void *run_candidate(void *group)
{
	struct paxosnl_candidate *c;
	int rc = paxosnl_candidate_open(&c, group, 10);

	while (!rc)
		rc = paxosnl_candidate_run(c, 60000, print_leader, NULL);
	fprintf(stderr, "candidates: %s: error %d\n", (const char *)group, rc);
	exit(1);
}

int main(int argc, char **argv)
{
	pthread_t thread;
	char *group;
	int i;

	if (argc != 2)
		return 2;
	for (i = 1; i <= atoi(argv[1]); i++)
		if (asprintf(&group, "g%d", i) < 0 ||
		    pthread_create(&thread, NULL, run_candidate, group))
			return 1;
	return pause();
}
