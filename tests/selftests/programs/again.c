// SPDX-License-Identifier: GPL-2.0
/*
 * again GROUP CLIENT SEQUENCE VALUE: propose a value with this client and sequence until the value
 * is chosen, even if the log already has the value. The program prints the instance.
 *
 * again GROUP CLIENT SEQUENCE VALUE TIMEOUT: the same, but give up after TIMEOUT ms. The program
 * prints the result (enum paxosnl_result).
 *
 * again GROUP: propose each line of standard input. All lines use the same proposer, even after a
 * line has failed. For each line, the program prints the result (enum paxosnl_result), the client
 * and the sequence.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

#define TIMEOUT		60000	/* milliseconds */
#define TIMEOUT_LINE	2000

static int say(const struct paxosnl_proposer *p, const char *why)
{
	fprintf(stderr, "again: %s\n", why ? why : paxosnl_proposer_error(p));
	return 1;
}

static int one(struct paxosnl_proposer *p, char **argv)
{
	const unsigned int timeout = argv[5] ? (unsigned int)strtoul(argv[5], NULL, 10) : TIMEOUT;
	struct paxosnl_outcome outcome;

	if (paxosnl_propose_again(p, strtoull(argv[2], NULL, 16), strtoull(argv[3], NULL, 10),
				  argv[4], strlen(argv[4]), timeout, &outcome))
		return say(p, NULL);
	if (argv[5])
		return printf("%d\n", outcome.result) < 0;
	if (outcome.result != PAXOSNL_CHOSEN)
		return say(p, outcome.why);
	printf("%llu\n", (unsigned long long)outcome.instance);
	return 0;
}

static int lines(struct paxosnl_proposer *p)
{
	struct paxosnl_outcome outcome;
	char line[256];

	setlinebuf(stdout);
	while (fgets(line, sizeof(line), stdin)) {
		if (paxosnl_propose(p, line, strcspn(line, "\n"), TIMEOUT_LINE, &outcome))
			return say(p, NULL);
		printf("%d %016llx %llu\n", outcome.result, (unsigned long long)outcome.client,
		       (unsigned long long)outcome.sequence);
	}
	return 0;
}

int main(int argc, char **argv)
{
	struct paxosnl_proposer *p;
	int rc;

	if ((argc != 2 && argc != 5 && argc != 6) || paxosnl_proposer_open(&p, argv[1]))
		return 1;
	rc = argc > 2 ? one(p, argv) : lines(p);
	paxosnl_proposer_close(p);
	return rc;
}
