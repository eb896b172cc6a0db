// SPDX-License-Identifier: GPL-2.0
/*
 * passed GROUP CASE [ARG]: open channels, and give up all else: the network namespace, the user and
 * its capabilities, and the right to make a socket. Then run one case with handles that are made
 * from the descriptors. The program ends with 1 at the first expectation that is not met.
 */
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <paxosnl.h>

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))
#define PATIENCE	60000	/* ms */
#define NOBODY		65534
#define BARRIERS	2000	/* more than a node lets wait */

#define expect(holds)	expect_at(holds, #holds, __LINE__)
#define refused(call, error, text) \
	expect((call) == PAXOSNL_REFUSED && errno == (error) && says(text))

static struct paxosnl_log *handle;
static int full, reads, submits;
static const char *argument;
static char state[4096];

static void expect_at(bool holds, const char *what, int line)
{
	if (holds)
		return;
	printf("line %d: expected %s (%s; state \"%s\")\n", line, what, paxosnl_log_error(handle),
	       state);
	exit(1);
}

static bool says(const char *text)
{
	return strstr(paxosnl_log_error(handle), text);
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	(void)data;
	if (strlen(state) + entry->length >= sizeof(state) || !entry->group_id)
		return 1;
	strncat(state, entry->value, entry->length);
	return 0;
}

static int load(FILE *file, void *data)
{
	(void)data;
	memset(state, 0, sizeof(state));
	return !fread(state, 1, sizeof(state) - 1, file);
}

static struct paxosnl_log *open_handle(int fd)
{
	expect(!paxosnl_log_open_channel(&handle, fd));
	paxosnl_log_set_timeout(handle, PATIENCE);
	return handle;
}

static void follow(int fd)
{
	const struct paxosnl_application app = { .apply = apply, .load = load };

	expect(!paxosnl_log_follow(open_handle(fd), &app, NULL));
}

static void count_reached(const struct paxosnl_receipt *receipt, void *count)
{
	expect(!receipt->status);
	++*(int *)count;
}

/* The log must be empty. */
static void appends(void)
{
	struct paxosnl_receipt receipt, unsent;
	int i, reached = 0;

	follow(full);
	close(full);
	expect(!paxosnl_log_append(handle, NULL, "a", 1, &receipt));
	expect(!paxosnl_log_submit(handle, NULL, "b", 1, NULL, NULL));
	expect(!paxosnl_log_submit(handle, "other", "x", 1, NULL, NULL));
	expect(!paxosnl_log_flush(handle) && !paxosnl_log_sync(handle) && !strcmp(state, "ab"));
	for (i = 0; i < BARRIERS; i++)
		expect(!paxosnl_log_barrier(handle, count_reached, &reached));
	expect(!paxosnl_log_sync(handle) && reached == BARRIERS);
	unsent = (struct paxosnl_receipt){ .client = receipt.client + 1, .sequence = 1 };
	expect(!paxosnl_log_resolve(handle, &receipt));
	refused(paxosnl_log_resolve(handle, &unsent), ESHUTDOWN, "never will be");
	puts("waits");
	while (strcmp(state, "abc"))
		expect(!paxosnl_log_run(handle, 1000));
}

static void locks(void)
{
	struct paxosnl_log *one = open_handle(full), *two = open_handle(full);
	struct paxosnl_lock *first, *second;
	uint64_t token;

	expect(!paxosnl_lock_open(one, "door", PATIENCE, &first) && !paxosnl_lock_wait(first, -1));
	token = paxosnl_lock_token(first);
	expect(!paxosnl_lock_try(two, "door", PATIENCE, &second));
	refused(paxosnl_lock_wait(second, -1), EBUSY, "holds it");
	paxosnl_log_close(one);
	expect(!paxosnl_lock_open(two, "door", PATIENCE, &second));
	expect(!paxosnl_lock_wait(second, -1) && paxosnl_lock_token(second) > token);
	paxosnl_log_close(two);
}

/* The argument is the state that the log and the snapshot give. */
static void only_reads(void)
{
	struct paxosnl_lock *lock;

	follow(reads);
	expect(!paxosnl_log_sync(handle) && !strcmp(state, argument));
	refused(paxosnl_log_append(handle, NULL, "a", 1, NULL), EPERM, "reading only");
	refused(paxosnl_lock_open(handle, "door", PATIENCE, &lock), EPERM, "reading only");
	expect(!paxosnl_log_sync(handle) && !strcmp(state, argument));
}

/* The argument is a part of the reason. */
static void cannot_load(void)
{
	follow(reads);
	paxosnl_log_set_timeout(handle, 2000);
	expect(paxosnl_log_sync(handle) && says(argument) && !*state);
}

static void refusals(void)
{
	const struct paxosnl_application app = { .apply = apply, .save = load, .load = load };

	expect(paxosnl_log_open_channel(&handle, -1) == PAXOSNL_FAILED && errno == EBADF);
	paxosnl_log_close(handle);
	expect(paxosnl_log_open_channel(&handle, 1) == PAXOSNL_FAILED && says("is no channel"));
	paxosnl_log_close(handle);
	refused(paxosnl_log_open_channel(&handle, submits), EPERM, "right to read");
	paxosnl_log_close(handle);
	expect(paxosnl_log_follow(open_handle(full), &app, NULL) == PAXOSNL_FAILED &&
	       says("cannot save"));
}

/* The group is deleted meanwhile. The process then goes on without a channel. */
static void gone(void)
{
	struct paxosnl_lock *held, *waiting;
	enum paxosnl_status status;

	follow(full);
	expect(!paxosnl_lock_open(handle, "gate", PATIENCE, &held) && !paxosnl_lock_wait(held, -1));
	expect(!paxosnl_lock_open(handle, "gate", PATIENCE, &waiting));
	puts("waits");
	while (!(status = paxosnl_log_run(handle, 1000)))
		continue;
	refused(status, ENODEV, "get a new channel");
	refused(paxosnl_log_append(handle, NULL, "a", 1, NULL), ENODEV, "deleted");
	refused(paxosnl_log_sync(handle), ENODEV, "get a new channel");
	expect(paxosnl_lock_wait(waiting, -1) && errno == ENODEV);
	paxosnl_log_run(handle, 0);
	refused(paxosnl_log_open_channel(&handle, full), ENODEV, "get a new channel");
	expect(!close(full) && !close(reads) && !close(submits));
	puts("ended");
	pause();
}

static int open_channel(const char *group, uint32_t rights)
{
	struct paxosnl_channel *channel;
	struct paxosnl *nl;
	int fd;

	expect(!paxosnl_open(&nl) && !paxosnl_channel_open_rights(nl, group, rights, &channel));
	fd = dup(paxosnl_channel_fd(channel));
	paxosnl_channel_close(channel);
	paxosnl_close(nl);
	return fd;
}

static void give_up_all(void)
{
	struct sock_filter filter[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = { ARRAY_SIZE(filter), filter };

	expect(!unshare(CLONE_NEWNET) && !setgid(NOBODY) && !setuid(NOBODY));
	expect(unshare(CLONE_NEWNET) && errno == EPERM);
	expect(!prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) &&
	       !prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program));
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} cases[] = {
		{ "appends", appends },
		{ "cannot-load", cannot_load },
		{ "gone", gone },
		{ "locks", locks },
		{ "only-reads", only_reads },
		{ "refusals", refusals },
	};
	size_t i;

	if (argc < 3)
		return 2;
	setlinebuf(stdout);
	argument = argv[3] ? : "";
	full = open_channel(argv[1], PAXOS_CHANNEL_MAY_SUBMIT | PAXOS_CHANNEL_MAY_READ);
	reads = open_channel(argv[1], PAXOS_CHANNEL_MAY_READ);
	submits = open_channel(argv[1], PAXOS_CHANNEL_MAY_SUBMIT);
	give_up_all();
	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		if (strcmp(argv[2], cases[i].name))
			continue;
		cases[i].run();
		return 0;
	}
	return 2;
}
