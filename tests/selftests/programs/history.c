// SPDX-License-Identifier: GPL-2.0
/*
 * history GROUP CLIENT SEED COUNT: a client for the test "histories". It does COUNT random
 * operations on registers, a log and locks. It prints each operation in the format of tests/lin,
 * preceded by the name of the operation's model (register, log or lock).
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <paxosnl.h>

#define CLIENTS		8
#define KEYS		3
#define TTL		3000	/* ms */
#define TIMEOUT		1000	/* ms */

enum { WRITE, CAS, APPEND };

/* Each command has a different @value, and no @value is 0. */
struct command {
	uint32_t verb;
	uint32_t key;
	uint32_t client;
	uint32_t value;
	uint32_t old;
};

/*
 * The state also has each client's last command (@last) and the result of that command (@result). A
 * client may load a snapshot that already includes the client's command. In that case the client
 * never applies the command itself. Such a client finds the result here.
 */
static struct {
	uint32_t registers[KEYS];
	uint32_t last[CLIENTS];
	uint32_t result[CLIENTS];
	uint32_t length;
	uint32_t log[16384];
} state;

static struct paxosnl_log *handle;
static uint32_t client, number;
static uint64_t invoked;

static uint64_t now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return t.tv_sec * 1000000ull + t.tv_nsec / 1000;
}

/*
 * Print an operation. Each claim gets its own client name, so that the model can match each release
 * with its claim.
 */
static void record(const char *model, uint32_t claim, uint32_t key, const char *format, ...)
{
	va_list args;

	printf("%s %" PRIu64 " %" PRIu64 " c%u.%u k%u ", model, invoked, now(), client, claim, key);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
	usleep(10);
	invoked = now();
}

static const char *word(uint32_t value)
{
	static char text[16];

	sprintf(text, "%u", value);
	return value ? text : "none";
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	struct command c;
	uint32_t result;

	(void)data;
	memcpy(&c, entry->value, sizeof(c));
	result = c.verb == WRITE || state.registers[c.key] == c.old;
	if (c.verb == APPEND) {
		state.log[state.length] = c.value;
		result = ++state.length;
	} else if (result) {
		state.registers[c.key] = c.value;
	}
	state.last[c.client] = c.value;
	state.result[c.client] = result;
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

/*
 * Wait until the group works. Otherwise this client would record many operations that fail
 * immediately.
 */
static void wait_for_group(void)
{
	while (paxosnl_log_sync(handle))
		usleep(100000);
}

static void change(uint32_t verb, uint32_t key)
{
	const struct command c = { verb, key, client, ++number * CLIENTS + client,
				   state.registers[key] };
	const char *outcome = "maybe";
	struct paxosnl_receipt receipt;
	char result[16] = "";

	if (paxosnl_log_append(handle, NULL, &c, sizeof(c), &receipt) == PAXOSNL_NOT_KNOWN &&
	    random() % 4) {
		wait_for_group();
		paxosnl_log_resolve(handle, &receipt);
	}
	while (!receipt.status && paxosnl_log_instance(handle) < receipt.instance)
		paxosnl_log_run(handle, 100);
	if (!receipt.status && (verb == WRITE || state.last[client] == c.value)) {
		outcome = "ok";
		snprintf(result, sizeof(result), "%s", verb == APPEND ? word(state.result[client]) :
			 verb == WRITE ? "" : state.result[client] ? "yes" : "no");
	} else if (receipt.status == PAXOSNL_REFUSED || receipt.status == PAXOSNL_FAILED) {
		outcome = "failed";
	}
	if (verb == CAS)
		record("register", 0, key, "cas %s %u = %s %s", word(c.old), c.value, outcome,
		       result);
	else if (verb == WRITE)
		record("register", 0, key, "write %u = %s", c.value, outcome);
	else
		record("log", 0, 0, "append %u = %s %s", c.value, outcome, result);
	if (receipt.status)
		wait_for_group();
}

static void holder_cb(const struct paxosnl_claim *claim, void *data)
{
	uint32_t *tokens = data;

	if (claim->token)
		tokens[claim->name[1] - '0'] = claim->token;
}

/* A failed read gives the checker no information, so repeat the read until it succeeds. */
static void look(uint32_t what, uint32_t key)
{
	const uint32_t index = state.length + 1 + random() % 3 - !!state.length;
	uint32_t tokens[KEYS] = { 0 };

	do
		wait_for_group();
	while (what == 2 && paxosnl_log_claims(handle, holder_cb, tokens));
	if (what == 0)
		record("register", 0, key, "read = ok %s", word(state.registers[key]));
	else if (what == 1)
		record("log", 0, 0, "read %u = ok %s", index,
		       word(index <= state.length ? state.log[index - 1] : 0));
	else
		record("lock", 0, key, "holder = ok %s", word(tokens[key]));
}

static void take(uint32_t key)
{
	const char name[] = { 'k', '0' + key, 0 };
	const uint32_t claim = ++number;
	struct paxosnl_lock *lock;
	uint64_t token, until;

	if (paxosnl_lock_try(handle, name, TTL, &lock))
		exit(1);
	if (paxosnl_lock_wait(lock, TIMEOUT)) {
		const bool busy = errno == EBUSY;

		record("lock", claim, key, "acquire = %s", busy ? "ok busy" : "maybe");
		paxosnl_lock_close(lock);
		if (busy)
			return;
		record("lock", claim, key, "cancel = maybe");
		wait_for_group();
		paxosnl_log_flush(handle);
		return;
	}
	token = paxosnl_lock_token(lock);
	record("lock", claim, key, "acquire = ok %" PRIu64, token);
	usleep(random() % 50000);
	until = now() + 1000ull * paxosnl_lock_left(lock);
	paxosnl_lock_close(lock);
	record("lock", claim, key, "release %" PRIu64 " = %s", token,
	       !paxosnl_log_flush(handle) && now() < until ? "ok" : "maybe");
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = { .apply = apply, .save = save, .load = load };
	uint32_t what;
	long count;

	if (argc != 5 || paxosnl_log_open(&handle, argv[1]) ||
	    paxosnl_log_follow(handle, &app, &state))
		return 1;
	client = atoi(argv[2]);
	srandom(atoi(argv[3]) * CLIENTS + client);
	paxosnl_log_set_timeout(handle, TIMEOUT);
	for (count = atol(argv[4]); count > 0; count--) {
		usleep(random() % 10000);
		invoked = now();
		what = random() % 7;
		if (what <= APPEND)
			change(what, random() % KEYS);
		else if (what < 6)
			look(what - 3, random() % KEYS);
		else
			take(random() % KEYS);
	}
	printf("done\n");
	fflush(stdout);
	/* Other nodes may still need the snapshots that this process writes. */
	for (;;)
		paxosnl_log_run(handle, 1000);
}
