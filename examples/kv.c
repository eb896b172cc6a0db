// SPDX-License-Identifier: GPL-2.0
/*
 * A replicated key-value store. Run "kv GROUP" on each node. Each value of the log is a command:
 *
 *	paxosctl propose GROUP "put KEY VALUE"
 *	paxosctl propose GROUP "del KEY"
 *	paxosctl propose GROUP "get KEY"	each node prints the instance and the value
 *	paxosctl propose GROUP digest		each node prints the instance and a hash
 *	paxosctl propose GROUP save		each node saves a snapshot
 *
 * Build: cc -D_GNU_SOURCE kv.c -o kv $(pkg-config --cflags --libs libpaxosnl)
 */
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

/*
 * A sorted tree of strings "KEY VALUE". Because it is sorted, all nodes write the pairs to their
 * snapshots in the same order. So if the transfer of a snapshot is interrupted, the receiver can
 * get the remaining bytes from another node.
 */
static void *store;
static bool must_save;

static int compare_keys(const void *a, const void *b)
{
	const size_t m = strcspn(a, " "), n = strcspn(b, " ");

	return m == n ? memcmp(a, b, n) : m < n ? -1 : 1;
}

static char *get(const char *key)
{
	char **pair = tfind(key, &store, compare_keys);

	return pair ? *pair : NULL;
}

static void del(const char *key)
{
	char *pair = get(key);

	tdelete(key, &store, compare_keys);
	free(pair);
}

static int put(const char *pair)
{
	char *copy = strdup(pair);

	del(pair);
	return copy && tsearch(copy, &store, compare_keys) ? 0 : -1;
}

/* Add one pair, including its final zero byte, to an FNV-1a hash. */
static void hash_pair(const void *node, VISIT visit, void *data)
{
	const unsigned char *at = *(void * const *)node;
	uint64_t *hash = data;

	if (visit != postorder && visit != leaf)
		return;
	do {
		*hash = (*hash ^ *at) * 0x100000001b3;
	} while (*at++);
}

/* Escape the bytes that could forge a line or control a terminal. */
static void print_pair(uint64_t instance, const char *pair)
{
	printf("instance %" PRIu64 " ", instance);
	for (const unsigned char *c = (const unsigned char *)pair; *c; c++)
		printf(isprint(*c) && *c != '\\' ? "%c" : "\\x%02x", *c);
	putchar('\n');
}

/*
 * Ignore invalid commands. Every node applies the same commands, so an error here would stop the
 * program on all nodes.
 */
static int apply(const struct paxosnl_entry *entry, void *data)
{
	static char command[PAXOS_VALUE_MAX + 1];
	uint64_t hash = 0xcbf29ce484222325;

	(void)data;
	memcpy(command, entry->value, entry->length);
	command[entry->length] = '\0';
	if (!strncmp(command, "put ", 4))
		return put(command + 4);
	if (!strncmp(command, "del ", 4))
		del(command + 4);
	if (!strncmp(command, "get ", 4))
		print_pair(entry->instance, get(command + 4) ? : "(none)");
	if (!strcmp(command, "digest")) {
		twalk_r(store, hash_pair, &hash);
		printf("instance %" PRIu64 " digest %016" PRIx64 "\n", entry->instance, hash);
	}
	must_save |= !strcmp(command, "save");
	return 0;
}

static void save_pair(const void *node, VISIT visit, void *file)
{
	const char *pair = *(void * const *)node;

	if (visit == postorder || visit == leaf)
		fwrite(pair, strlen(pair) + 1, 1, file);
}

static int save(FILE *file, void *data)
{
	(void)data;
	twalk_r(store, save_pair, file);
	return ferror(file);
}

static int load(FILE *file, void *data)
{
	char *pair = NULL;
	size_t size = 0;
	int rc = 0;

	(void)data;
	tdestroy(store, free);
	store = NULL;
	while (!rc && getdelim(&pair, &size, '\0', file) > 0)
		rc = put(pair);
	free(pair);
	return rc || !feof(file);
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = { .apply = apply, .save = save, .load = load };
	enum paxosnl_status status;
	struct paxosnl_log *log;
	bool stalled = false;

	if (argc != 2 || paxosnl_log_open(&log, argv[1]) || paxosnl_log_follow(log, &app, NULL)) {
		fprintf(stderr, "kv: %s\n", argc != 2 ? "usage: kv GROUP" : paxosnl_log_error(log));
		return 1;
	}
	do {
		status = paxosnl_log_run(log, 1000);
		if (status == PAXOSNL_FAILED && errno == ENOSPC) {
			fprintf(stderr, "kv: %s\n", paxosnl_log_error(log));
			status = PAXOSNL_OK;
		}
		if (!status && must_save && paxosnl_log_save(log))
			fprintf(stderr, "kv: %s\n", paxosnl_log_error(log));
		must_save = false;
		if (!status && !stalled && paxosnl_log_stalled(log))
			fprintf(stderr, "kv: %s\n", paxosnl_log_stalled(log));
		stalled = paxosnl_log_stalled(log);
		fflush(stdout);
	} while (!status);
	fprintf(stderr, "kv: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return 1;
}
