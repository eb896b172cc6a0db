// SPDX-License-Identifier: GPL-2.0
/*
 * ledger GROUP: the application of the test "mishaps". Its state is the set of the numbers with
 * which the values begin. The value "show" prints its instance and that set, as a bit mask in
 * hexadecimal. The value "save" saves a snapshot. Each save prints the last applied instance.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

static uint64_t numbers[512], applied;
static bool must_save;

static int apply(const struct paxosnl_entry *entry, void *data)
{
	size_t i = sizeof(numbers) / sizeof(*numbers);
	char text[16] = "";
	unsigned long n;

	(void)data;
	memcpy(text, entry->value, entry->length < sizeof(text) ? entry->length : sizeof(text) - 1);
	n = strtoul(text, NULL, 10);
	if (n / 64 >= i)
		return -1;
	numbers[n / 64] |= 1ull << n % 64;
	applied = entry->instance;
	must_save |= !strcmp(text, "save");
	if (strcmp(text, "show"))
		return 0;
	while (!numbers[i - 1])
		i--;
	printf("has %" PRIu64 " ", applied);
	while (i--)
		printf("%016" PRIx64, numbers[i]);
	putchar('\n');
	return 0;
}

static int save(FILE *file, void *data)
{
	(void)data;
	printf("saves %" PRIu64 "\n", applied);
	return !fwrite(numbers, sizeof(numbers), 1, file);
}

static int load(FILE *file, void *data)
{
	(void)data;
	return !fread(numbers, sizeof(numbers), 1, file);
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = { .apply = apply, .save = save, .load = load };
	struct paxosnl_log *log;

	if (argc != 2)
		return 1;
	setlinebuf(stdout);
	if (!paxosnl_log_open(&log, argv[1]) && !paxosnl_log_follow(log, &app, NULL))
		while (!paxosnl_log_run(log, 1000) && !(must_save && paxosnl_log_save(log)))
			must_save = false;
	fprintf(stderr, "ledger: %s\n", paxosnl_log_error(log));
	return 1;
}
