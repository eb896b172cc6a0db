// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the whole of paxosctl. The input determines the arguments and the answers of the kernel.
 * The input also supplies the text that paxosctl reads from a file or from standard input. The exit
 * status must be 0 to 3. If it is not 0, there must be a message on standard error. With --json the
 * output must be valid JSON.
 */
#include <getopt.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "fuzz.h"
#include "kernel.h"
#include "lock/guard.h"
#include "lock/job.h"
#include "metrics/metrics.h"
#include "service/service.h"

#define WORDS		32	/* maximum number of words on the command line */
#define TEXT_MAX	6000

/* An input byte below NUMBER selects one of these words. The byte 0 ends a list. */
static const char * const vocabulary[] = {
	"", "group", "member", "propose", "log", "stats", "monitor", "help", "show", "add", "set",
	"del", "init", "follow", "trim", "file", "f", "-", "g1", "id", "node", "local", "volatile",
	"auth", "none", "learner", "window", "window-bytes", "log-size", "quorum", "1", "2",
	"timeout", "addr", "from", "to", "count", "force", "batch", "basic", "instance", "-j",
	"-p", "-s", "-t", "-b", "-n", "-V", "-h", "--json", "--batch", "--", "10.0.0.1",
	"10.0.0.1:3577", "[fd00::1]:7", "fd00::1", "18446744073709551615", "4294967296", "\n",
	"#", "\"", "'", "\\\n", "--netns=f", "-jps", "hello", "0", "65",
	"once", "outcome", "client", "sequence", "close", "7f",
	"key", "genkey", "snapshot", "save", "install", "read", "keep", "after-snapshot",
};

#define SPELLED		255	/* after this byte, the bytes up to the next zero are one word */
#define NUMBER		128	/* the bytes 128 to 254 stand for the numbers 0 to 126 */

int paxosctl_main(int argc, char **argv);

/*
 * These functions replace stop.c, which tells paxosctl whether a signal has asked it to stop. The
 * replacements report such a signal when the input is used up.
 */
void stop_on_signals(void)
{
}

void stop_after_writes(void)
{
}

bool stop_asked(void)
{
	return kernel_is_used_up();
}

void stop_wait(int fd, int ms)
{
	poll(&(struct pollfd){ fd, POLLIN }, 1, ms);
}

/* Pretend that standard output always has a reader. */
bool stop_unread(const struct ctl *ctl)
{
	(void)ctl;
	return false;
}

/*
 * These functions replace guard.c and job.c, which would execute words of the input as a command,
 * and kill processes. "lock run" ends after its arguments, because it would then wait for signals.
 */
int job_check(void)
{
	return fail("cannot watch a command");
}

void job_kill(void (*refused)(pid_t pid, void *data), void *data)
{
	(void)refused;
	(void)data;
	abort();
}

void guard_run(int fd, const struct guard_task *task)
{
	(void)fd;
	(void)task;
	abort();
}

/* These functions replace program.c, which would run modprobe and systemctl. */
bool program_run(const char * const *argv, int stream, char said[SAID_MAX])
{
	(void)argv;
	(void)stream;
	*said = '\0';
	return false;
}

bool program_run_hiding(const char *hidden, const char * const *argv, int stream,
			char said[SAID_MAX])
{
	(void)hidden;
	return program_run(argv, stream, said);
}

/* These functions replace http.c, which would listen at an address from the input. */
int metrics_parse(const char *text, struct paxosnl_address *address)
{
	address_parse(text, address);
	return fail("cannot serve metrics");
}

int metrics_serve(struct ctl *ctl, const char *given)
{
	struct paxosnl_address address;

	(void)ctl;
	return metrics_parse(given, &address);
}

/* This function replaces service.c, which would make processes and send signals. */
int do_service(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl, (void)argc, (void)argv;
	return fail("cannot run the service");
}

/* This function replaces cluster/, which would look up names, and write and delete files. */
int do_cluster(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl, (void)argc, (void)argv;
	return fail("cannot set up a group");
}

/* This function replaces backup/, which would write files, and needs cluster/. */
int do_sandbox(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl, (void)argc, (void)argv;
	return fail("cannot run a sandbox");
}

int do_backup(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl, (void)argc, (void)argv;
	return fail("cannot back up a group");
}

/* The tool must not find the sockets of a service on this host. */
int __wrap_access_choose(struct paxosnl **nlp, int opened, const char *group)
{
	(void)nlp;
	(void)group;
	return opened;
}

/* Read the next word. Returns false at the end of the list. */
static bool word(const uint8_t **at, const uint8_t *end, char *text, size_t size)
{
	uint8_t code = *at < end ? *(*at)++ : 0;
	size_t n = 0;

	if (!code)
		return false;
	if (code == SPELLED) {
		while (*at < end && **at) {
			if (n + 1 < size)
				text[n++] = (char)**at;
			(*at)++;
		}
		*at += *at < end;
		text[n] = '\0';
	} else if (code >= NUMBER) {
		snprintf(text, size, "%u", code - NUMBER);
	} else {
		snprintf(text, size, "%s", vocabulary[code % ARRAY_SIZE(vocabulary)]);
	}
	return true;
}

/* Make the text for --batch, for "file" and for standard input. */
static size_t make_text(const uint8_t **at, const uint8_t *end, char text[TEXT_MAX])
{
	static char one[1024];
	size_t n = 0, length;

	while (word(at, end, one, sizeof(one))) {
		length = strlen(one);
		if (n + length + 1 >= TEXT_MAX)
			break;
		memcpy(text + n, one, length);
		n += length;
		if (strcmp(one, "\n"))
			text[n++] = ' ';
	}
	return n;
}

/* The whole text must consist of JSON documents. */
static void check_json(const char *text, size_t length)
{
	size_t at = 0;

	while (at < length) {
		json_error_t error;
		json_t *json;

		if (text[at] == '\n') {
			at++;
			continue;
		}
		json = json_loadb(text + at, length - at, JSON_DISABLE_EOF_CHECK, &error);
		fuzz_check(json);
		json_decref(json);
		at += (size_t)error.position;
	}
}

/* Options come before the first word of the command. Short options may be combined, as in -jps. */
static bool wants_json(char **argv)
{
	for (argv++; *argv && **argv == '-'; argv++)
		if (!strcmp(*argv, "--json") || ((*argv)[1] != '-' && strchr(*argv, 'j')))
			return true;
	return false;
}

struct output {
	FILE *file;
	char *text;
	size_t length;
};

static FILE *output_open(struct output *o)
{
	o->file = open_memstream(&o->text, &o->length);
	if (!o->file)
		abort();
	return o->file;
}

static void run(int argc, char **argv, char *text, size_t length)
{
	FILE *in = stdin, *out = stdout, *err = stderr;
	struct output said, complained;
	int rc;

	/* fmemopen() refuses an empty buffer. */
	if (!length)
		text[length++] = '\n';
	kernel_file((const uint8_t *)text, length);
	stdin = fmemopen(text, length, "r");
	if (!stdin)
		abort();
	stdout = output_open(&said);
	stderr = output_open(&complained);
	optind = 0;
	/* Keep the tool away from the stored configuration of this host. */
	setenv("PAXOS_CONFIG_DIR", "/dev/null", 1);
	rc = paxosctl_main(argc, argv);
	fclose(stdin);
	fclose(stdout);
	fclose(stderr);
	stdin = in;
	stdout = out;
	stderr = err;

	fuzz_check(rc >= EXIT_DONE && rc <= EXIT_UNKNOWN);
	fuzz_check(rc == EXIT_DONE || !strncmp(complained.text, "paxosctl: ", 10) ||
		   !strncmp(complained.text, "paxos: ", 7) ||
		   !strncmp(complained.text, "Usage: ", 7));
	fuzz_check(!complained.length || complained.text[complained.length - 1] == '\n');
	/* Some output is plain text even with --json, for example the help. */
	if (wants_json(argv) && said.length && (*said.text == '[' || *said.text == '{'))
		check_json(said.text, said.length);
	free(said.text);
	free(complained.text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char words[WORDS][PAXOS_VALUE_MAX + 8], text[TEXT_MAX];
	const uint8_t *at = data, *end = data + size;
	char *argv[WORDS + 2] = { "paxosctl" };
	size_t length;
	int argc = 1;

	while (argc <= WORDS && word(&at, end, words[argc - 1], sizeof(words[0]))) {
		argv[argc] = words[argc - 1];
		argc++;
	}
	length = make_text(&at, end, text);
	kernel_begin(at, (size_t)(end - at), true);
	run(argc, argv, text, length);
	kernel_end();
	return 0;
}

/* Some mutations insert or replace a word. Leave the other mutations to libFuzzer. */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned int seed)
{
	uint32_t random = seed;
	uint8_t code = (uint8_t)(1 + fuzz_random(&random) % (ARRAY_SIZE(vocabulary) - 1));
	size_t at = size ? fuzz_random(&random) % (size < 24 ? size : 24) : 0;

	switch (fuzz_random(&random) % 4) {
	case 0:
		if (size == max_size)
			break;
		memmove(data + at + 1, data + at, size - at);
		data[at] = code;
		return size + 1;
	case 1:
		if (!size)
			break;
		data[at] = code;
		return size;
	default:
		break;
	}
	return LLVMFuzzerMutate(data, size, max_size);
}
