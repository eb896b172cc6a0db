// SPDX-License-Identifier: GPL-2.0
/*
 * tally GROUP: an application for the test "endless". It expects the numbers 1 to N as values, in
 * any order. When it gets the value "report", it prints how many numbers it has got, and whether it
 * got each number exactly once. The application's state has a fixed size. So if the process uses
 * more and more memory, the library is the cause.
 *
 * tally GROUP FIRST LAST: propose the numbers from FIRST to LAST, with a new client for each
 * number.
 */
#include <inttypes.h>
#include <stdlib.h>

#include <paxosnl.h>

/*
 * @count is the number of values so far. For each value, @balance grows by mix(value) and shrinks
 * by mix(@count). So @balance is 0 if the values were the numbers 1 to @count, each exactly once.
 */
static struct {
	uint64_t count;
	uint64_t balance;
} state;

static uint64_t mix(uint64_t z)
{
	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return z ^ z >> 31;
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	const char *text = entry->value;
	uint64_t number = 0;
	uint32_t i;

	(void)data;
	if (*text == 'r') {
		printf("instance %" PRIu64 " count %" PRIu64 " %s\n", entry->instance, state.count,
		       state.balance ? "wrong" : "once");
		return fflush(stdout);
	}
	for (i = 0; i < entry->length; i++)
		number = 10 * number + text[i] - '0';
	state.balance += mix(number) - mix(++state.count);
	return 0;
}

static int save(FILE *file, void *data)
{
	return !fwrite(data, sizeof(state), 1, file);
}

static int load(FILE *file, void *data)
{
	return !fread(data, sizeof(state), 1, file);
}

static int propose(const char *group, long first, long last)
{
	struct paxosnl_outcome outcome = { .why = "" };
	struct paxosnl_proposer *p;
	char text[24];

	for (; first <= last && !paxosnl_proposer_open(&p, group); first++) {
		if (paxosnl_propose(p, text, sprintf(text, "%ld", first), 120000, &outcome) ||
		    outcome.result != PAXOSNL_CHOSEN) {
			fprintf(stderr, "%s: %s %s\n", text, paxosnl_proposer_error(p),
				outcome.why);
			break;
		}
		paxosnl_proposer_close(p);
	}
	return first <= last;
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = { .apply = apply, .save = save, .load = load };
	struct paxosnl_log *log;

	if (argc == 4)
		return propose(argv[1], atol(argv[2]), atol(argv[3]));
	if (argc != 2 || paxosnl_log_open(&log, argv[1]) || paxosnl_log_follow(log, &app, &state))
		return 1;
	while (!paxosnl_log_run(log, 1000))
		continue;
	fprintf(stderr, "%s\n", paxosnl_log_error(log));
	return 1;
}
