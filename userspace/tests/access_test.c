// SPDX-License-Identifier: GPL-2.0
/*
 * These tests use a group through the real sockets, processes and files of the service. The kernel
 * is a model in shared memory, which decides each value at once. A channel is a memfd. If the tests
 * begin as root, the programs run as another user.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "objects.h"
#include "service/service.h"
#include "service/socket.h"
#include "snapshot/snapshot.h"
#include "tap.h"

#define ENTRIES		256
#define PATIENCE	60000	/* ms */
#define BALLAST		(2 * SNAPSHOT_BLOCK + 100)
#define IDENTITY	"secret identity!"
#define INCARNATION	"secret incarnati"

#define refused(call, error, text) \
	check((call) == PAXOSNL_REFUSED && errno == (error) && says(text))

/* Run the handle until the condition holds. */
#define await(condition)						\
	do {								\
		const uint64_t end = now_ms() + PATIENCE;		\
									\
		while (!(condition))					\
			check(now_ms() < end && !paxosnl_log_run(handle, 10) && \
			      !poll(NULL, 0, 1));			\
	} while (0)

/* @start counts the starts of the group, 0 = it is stopped. */
static struct kernel {
	uint32_t start;
	uint8_t identity[16];
	uint64_t prefix, trim, locked, closed;
	struct {
		struct paxos_channel_entry head;
		char bytes[128];
	} log[ENTRIES];
} *kernel;

struct channel {
	uint32_t start, rights;
	uint64_t barriers;
};

/* The process has CAP_NET_ADMIN, is in the group's network namespace, or has another node there. */
static enum { ADMIN, USER, CONTAINER, OTHER_NODE } place;
static char root[24], said[4096];
static uid_t own, user;
static pid_t service;
static struct paxosnl_log *handle;
static char state[256];
static size_t ballast;
static int saves, good_blocks = -1;

#pragma GCC diagnostic ignored "-Wmissing-prototypes"

typeof(nl_talk) __real_nl_talk;
typeof(ioctl) __real_ioctl;
typeof(remote_read_block) __real_remote_read_block;

/* The connection breaks once, after @good_blocks. */
int __wrap_remote_read_block(const struct snapshot *s, uint64_t block, void *bytes)
{
	return good_blocks >= 0 && !good_blocks-- ? -ECONNRESET :
						    __real_remote_read_block(s, block, bytes);
}

bool __wrap_module_is_loaded(void)
{
	return true;
}

int __wrap_paxosnl_open(struct paxosnl **nlp)
{
	return nl_open_as(nlp, MODE_KERNEL);
}

static int channel_make(uint32_t rights)
{
	const struct channel ch = { kernel->start, rights };
	const int fd = memfd_create("channel", MFD_CLOEXEC);

	return write(fd, &ch, sizeof(ch)) < 0 ? -1 : fd;
}

static void put_group(struct nlmsghdr *reply)
{
	mnl_attr_put_strz(reply, PAXOS_A_GROUP_NAME, "g");
	mnl_attr_put_u32(reply, PAXOS_A_GROUP_ID, 7);
	mnl_attr_put_u32(reply, PAXOS_A_GROUP_NODE, place == OTHER_NODE ? 2 : 1);
	mnl_attr_put_u32(reply, PAXOS_A_GROUP_TRIM_POLICY, PAXOS_TRIM_AUTO);
	mnl_attr_put_u64(reply, PAXOS_A_GROUP_PREFIX, kernel->prefix);
	mnl_attr_put_u64(reply, PAXOS_A_GROUP_TRIM, kernel->trim);
	if (place != ADMIN)
		return;
	mnl_attr_put(reply, PAXOS_A_GROUP_IDENTITY, 16, kernel->identity);
	mnl_attr_put(reply, PAXOS_A_GROUP_INCARNATION, 16, INCARNATION);
}

static void put_base(struct nlmsghdr *reply)
{
	struct paxos_base base = { .group = htobe32(7) };

	memcpy(base.identity, IDENTITY, 16);
	memcpy(base.origin, IDENTITY, 16);
	memcpy(base.first + offsetof(struct paxos_wire_voter, incarnation), INCARNATION, 16);
	memcpy(base.change[0].bytes + sizeof(struct paxos_wire_change), INCARNATION, 16);
	mnl_attr_put(reply, PAXOS_A_SNAPSHOT_BASE, sizeof(base), &base);
}

int __wrap_nl_talk(struct paxosnl *nl, struct nlmsghdr *nlh, nl_cb cb, void *data)
{
	const uint8_t command = ((struct genlmsghdr *)mnl_nlmsg_get_payload(nlh))->cmd;
	const struct nlattr *tb[PAXOS_A_CHANNEL_MAX + 1];
	struct nlmsghdr *reply;
	int rc = 0;

	if (!nl_has_socket(nl))
		return __real_nl_talk(nl, nlh, cb, data);
	reply = mnl_nlmsg_put_header(nl->buffer);
	mnl_nlmsg_put_extra_header(reply, sizeof(struct genlmsghdr));
	nl_parse(nlh, tb, PAXOS_A_CHANNEL_MAX);
	if (!kernel->start || place == CONTAINER)
		rc = nl_error(nl, -ENOENT, "no such group");
	else if (command == PAXOS_CMD_GROUP_GET)
		put_group(reply);
	else if (place != ADMIN)
		rc = nl_error(nl, -EPERM, "no permission, CAP_NET_ADMIN is needed");
	else if (command == PAXOS_CMD_CHANNEL)
		mnl_attr_put_u32(reply, PAXOS_A_CHANNEL_FD,
				 (uint32_t)channel_make(nl_u32(tb[PAXOS_A_CHANNEL_RIGHTS])));
	else if (command == PAXOS_CMD_BASE_GET)
		put_base(reply);
	else if (command != PAXOS_CMD_BASE_CHECK)
		abort();
	nl->refused = rc;
	return rc || !cb ? rc : cb(nl, reply, data);
}

static int channel_enter(struct paxos_channel_enter *e)
{
	const struct paxos_channel_value *v = (void *)(uintptr_t)e->values;
	uint64_t at = kernel->prefix;

	for (e->taken = 0; e->taken < e->n_values; e->taken++, at++) {
		const uint32_t length = v ? v[e->taken].length : 0;

		if (at + 1 == ENTRIES || length > sizeof(kernel->log->bytes))
			return -ENOSPC;
		kernel->log[at + 1].head = (struct paxos_channel_entry){
			sizeof(kernel->log->head), (uint16_t)e->kind, length, at + 1, at, e->client,
			e->sequence + e->taken,
		};
		if (length)
			memcpy(kernel->log[at + 1].bytes, (void *)(uintptr_t)v[e->taken].addr,
			       length);
	}
	e->n_runs = e->taken && e->max_runs;
	if (e->n_runs)
		*(struct paxos_channel_run *)(uintptr_t)e->runs = (struct paxos_channel_run){
			e->client, e->sequence, kernel->prefix + 1, e->taken, e->kind,
		};
	kernel->prefix = at;
	kernel->locked = e->kind == PAXOS_KIND_LOCK ? at : kernel->locked;
	kernel->closed = e->kind == PAXOS_KIND_CLOSE ? at : kernel->closed;
	return 0;
}

static int channel_read(struct paxos_channel_read *r)
{
	r->prefix = kernel->prefix;
	r->trim = kernel->trim;
	r->n_entries = r->from <= r->prefix;
	if (r->n_entries)
		memcpy((void *)(uintptr_t)r->entries, &kernel->log[r->from], sizeof(*kernel->log));
	return r->from <= r->trim ? -ERANGE : 0;
}

static void channel_status(const struct channel *ch, struct paxos_channel_status *s)
{
	*s = (struct paxos_channel_status){
		s->call, s->flags, .state = PAXOS_CHANNEL_NEWS | PAXOS_CHANNEL_JOINED, .node = 1,
		.trim_policy = PAXOS_TRIM_AUTO, .log_size = 1 << 30,
		.prefix = kernel->prefix, .trim = kernel->trim,
		.locked = kernel->locked, .closed = kernel->closed,
		.barrier = ch->barriers, .barrier_instance = kernel->prefix,
	};
}

static int channel_turn(struct channel *ch, struct paxos_channel_turn *t)
{
	if (t->parts & PAXOS_TURN_ENTER && channel_enter(&t->enter))
		t->failed |= PAXOS_TURN_ENTER;
	if (t->parts & PAXOS_TURN_BARRIER)
		t->barrier = ++ch->barriers;
	channel_status(ch, &t->status);
	if (t->parts & PAXOS_TURN_READ && channel_read(&t->read))
		t->failed |= PAXOS_TURN_READ;
	return 0;
}

static int channel_call(struct channel *ch, unsigned long request, void *arg)
{
	struct paxos_channel_barrier *b = arg;
	struct paxos_channel_info *info = arg;
	struct paxos_channel_open *o = arg;

	if (ch->start != kernel->start)
		return -ENODEV;
	switch (request) {
	case PAXOS_CHANNEL_ENTER:
		return ch->rights & PAXOS_CHANNEL_MAY_SUBMIT ? channel_enter(arg) : -EPERM;
	case PAXOS_CHANNEL_READ:
	case PAXOS_CHANNEL_SKIM:
		return channel_read(arg);
	case PAXOS_CHANNEL_STATUS:
		channel_status(ch, arg);
		return 0;
	case PAXOS_CHANNEL_BARRIER:
		b->number = b->number ? : ++ch->barriers;
		return 0;
	case PAXOS_CHANNEL_INFO:
		*info = (struct paxos_channel_info){ info->call, ch->rights, 7, "g" };
		return 0;
	case PAXOS_CHANNEL_LEND:
	case PAXOS_CHANNEL_REVOKE:
		return 0;
	case PAXOS_CHANNEL_TURN:
		return channel_turn(ch, arg);
	default:
		if (o->rights & ~ch->rights & ~(uint32_t)PAXOS_CHANNEL_MASKED)
			return -EPERM;
		o->fd = channel_make(o->rights);
		return 0;
	}
}

int __wrap_ioctl(int fd, unsigned long request, void *arg)
{
	struct channel ch;

	if (_IOC_TYPE(request) != _IOC_TYPE(PAXOS_CHANNEL_ENTER))
		return __real_ioctl(fd, request, arg);
	if (pread(fd, &ch, sizeof(ch), 0) != sizeof(ch))
		abort();
	errno = -channel_call(&ch, request, arg);
	return errno || pwrite(fd, &ch, sizeof(ch), 0) < 0 ? -1 : 0;
}

static const char *path_of(const char *file)
{
	static char path[96];

	snprintf(path, sizeof(path), "%s/%s", root, file);
	return path;
}

static bool exists(const char *file)
{
	return !faccessat(AT_FDCWD, path_of(file), F_OK, AT_EACCESS);
}

static void become(uid_t uid)
{
	check(!seteuid(own) && !seteuid(uid));
}

/* Run the tool with these words. Both of its outputs go to @said. */
static int tool(const char *words)
{
	const int out = memfd_create("said", 0), saved = dup(STDERR_FILENO);
	FILE *file = fdopen(out, "w");
	char *line = strdup(words), **argv;
	struct ctl ctl = { .nl = NULL };
	int argc, rc;

	print_init(&ctl.print, file, false, false);
	dup2(out, STDERR_FILENO);
	rc = batch_split(line, &argv, &argc) ? : ctl_run(&ctl, argc, argv);
	dup2(saved, STDERR_FILENO);
	memset(said, 0, sizeof(said));
	check(pread(out, said, sizeof(said) - 1, 0) >= 0);
	snprintf(tap_note, sizeof(tap_note), "%.150s: ", said);
	paxosnl_close(ctl.nl);
	fclose(file);
	close(saved);
	free(argv);
	free(line);
	return rc;
}

/* @socket is "" or "read". */
static void permit(const char *socket, const char *mode)
{
	char words[128];

	snprintf(words, sizeof(words), "service allow g %s user %u group %u mode %s", socket, user,
		 getegid(), mode);
	become(own);
	check(!tool(words));
	become(user);
}

static int dial(const char *file)
{
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un to;

	if (!access_address("g", file, &to) && !connect(fd, (struct sockaddr *)&to, sizeof(to)))
		return fd;
	close(fd);
	return -1;
}

static void service_stop(void)
{
	become(own);
	if (service > 0 && !kill(service, SIGKILL))
		waitpid(service, NULL, 0);
	service = 0;
	become(user);
}

/* Returns when the service has replaced its second socket. */
static void service_start(void)
{
	const uint64_t end = now_ms() + PATIENCE;

	become(own);
	unlink(path_of("run/g/read"));
	fflush(stdout);
	service = fork();
	if (!service) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		close_range(3, ~0u, 0);
		place = ADMIN;
		_exit(job_run(NULL, JOB_ACCESS, "g", NULL));
	}
	while (!exists("run/g/read"))
		check(now_ms() < end && !poll(NULL, 0, 1));
	become(user);
}

static void close_handle(void)
{
	paxosnl_log_close(handle);
	handle = NULL;
}

static void clean(void)
{
	char command[64];

	close_handle();
	service_stop();
	become(own);
	snprintf(command, sizeof(command), "rm -rf %s/*", root);
	check(!system(command));
}

static void begin(void)
{
	clean();
	*kernel = (struct kernel){ .start = 1 };
	memcpy(kernel->identity, IDENTITY, sizeof(kernel->identity));
	place = CONTAINER;
	ballast = 0;
	saves = 0;
	check(!mkdir(path_of("home"), 0700) && !chown(path_of("home"), user, getegid()));
	permit("", "0600");
	permit("read", "0600");
	service_start();
}

static bool says(const char *text)
{
	snprintf(tap_note, sizeof(tap_note), "%.150s: ", paxosnl_log_error(handle));
	return strstr(paxosnl_log_error(handle), text);
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	(void)data;
	strncat(state, entry->value, entry->length);
	return 0;
}

static int save(FILE *file, void *fails)
{
	size_t i;

	saves++;
	fwrite(state, sizeof(state), 1, file);
	for (i = 0; i < ballast; i++)
		putc((int)(i % 251), file);
	return fails || ferror(file);
}

static int load(FILE *file, void *data)
{
	size_t i;

	(void)data;
	if (!fread(state, sizeof(state), 1, file))
		return 1;
	for (i = 0; i < ballast; i++)
		if (getc(file) != (int)(i % 251))
			return 1;
	return getc(file) != EOF;
}

static enum paxosnl_status reopen(void)
{
	close_handle();
	memset(state, 0, sizeof(state));
	return paxosnl_log_open(&handle, "g");
}

static enum paxosnl_status follow(paxosnl_state_cb saver)
{
	const struct paxosnl_application app = { .apply = apply, .save = saver, .load = load };

	return reopen() ? : paxosnl_log_follow(handle, &app, NULL);
}

static enum paxosnl_status append(const char *text)
{
	return paxosnl_log_append(handle, NULL, text, strlen(text), NULL);
}

static bool synced(const char *text)
{
	return !paxosnl_log_sync(handle) && !strcmp(state, text);
}

/* Is this file in the node's directory? */
static bool node_has(const char *file)
{
	char path[48];
	bool found;

	snprintf(path, sizeof(path), "state/g.node1/%s", file);
	become(own);
	found = exists(path);
	become(user);
	return found;
}

/* Get the channel and the alias of the identity, as the library does. */
static int greet(const char *file, struct paxos_access_reply *reply)
{
	const struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_CHANNEL };
	const int fd = dial(file);
	int channel = -1;

	check(!access_send(fd, &request, sizeof(request), -1, PATIENCE));
	check(!access_receive(fd, reply, sizeof(*reply), &channel, PATIENCE) && !reply->error);
	close(fd);
	return channel;
}

/* Make a request without the library's checks. Returns the connection. */
#define REQUEST(...)	((struct paxos_access_request){ PAXOS_ACCESS_VERSION, __VA_ARGS__ })

static int ask(const char *file, struct paxos_access_request request,
	       struct paxos_access_reply *reply)
{
	int fd;

	close(greet(file, reply));
	if (!*request.identity)
		memcpy(request.identity, reply->identity, sizeof(reply->identity));
	fd = dial(file);
	check(!access_send(fd, &request, sizeof(request), -1, PATIENCE));
	check(!access_receive(fd, reply, sizeof(*reply), NULL, PATIENCE));
	return fd;
}

static uint32_t error_of(const char *file, struct paxos_access_request request)
{
	struct paxos_access_reply reply;

	close(ask(file, request, &reply));
	return reply.error;
}

static void user_and_container_append_follow_and_lock(void)
{
	struct paxosnl_receipt unsent = { .client = 5, .sequence = 1 };
	struct paxosnl_lock *lock;

	begin();
	check(!follow(save) && !append("a") && synced("a"));
	place = USER;
	check(!follow(save) && !append("b") && synced("ab"));
	check(!paxosnl_lock_open(handle, "door", PATIENCE, &lock) && !paxosnl_lock_wait(lock, -1));
	refused(paxosnl_log_resolve(handle, &unsent), ESHUTDOWN, "never will be");
}

static void state_and_locks_return_from_a_snapshot(void)
{
	struct paxosnl_log *holder;
	struct paxosnl_lock *lock;

	begin();
	ballast = BALLAST;
	check(!follow(save) && !append("a") && !append("b"));
	check(!paxosnl_lock_open(handle, "door", PATIENCE, &lock) && !paxosnl_lock_wait(lock, -1));
	check(synced("ab") && !paxosnl_log_save(handle) && node_has("application"));
	kernel->trim = kernel->prefix;
	holder = handle;
	handle = NULL;
	check(!follow(save) && !append("c") && synced("abc"));
	check(!paxosnl_lock_try(handle, "door", PATIENCE, &lock));
	refused(paxosnl_lock_wait(lock, -1), EBUSY, "holds it");
	paxosnl_log_close(holder);
	check(user == own || (!exists("state/g.node1/snapshot") && node_has("snapshot")));
}

static int save_to(int fd, void *data)
{
	(void)data;
	return write(fd, state, sizeof(state)) != sizeof(state);
}

static int load_from(int fd, void *data)
{
	(void)data;
	return read(fd, state, sizeof(state)) != sizeof(state);
}

static int freeze(int fd, void *data)
{
	(void)fd;
	(void)data;
	return 0;
}

static enum paxosnl_status serve(const char *name)
{
	const struct paxosnl_service s = {
		.size = sizeof(s), .name = name, .apply = apply, .save = save_to, .load = load_from,
		.freeze = freeze,
	};

	return reopen() ? : paxosnl_log_serve(handle, &s, NULL);
}

static void background_save_has_label_and_waits_for_service(void)
{
	begin();
	check(!reopen() && !append("a"));
	check(!serve("one") && synced("a") && !paxosnl_log_save(handle));
	check(!paxosnl_log_execute(handle, NULL, "b", 1, NULL, NULL));
	service_stop();
	check(paxosnl_log_save(handle) && errno == EAGAIN && !paxosnl_log_run(handle, 0));
	service_start();
	check(!paxosnl_log_save(handle));
	kernel->trim = kernel->prefix;
	check(!serve("one") && synced("ab"));
	check(!serve("two") && paxosnl_log_sync(handle) && errno == EMEDIUMTYPE);
	check(!serve("two"));
	check(paxosnl_log_execute(handle, NULL, "c", 1, NULL, NULL) == PAXOSNL_FAILED);
	check(errno == EMEDIUMTYPE && !serve("one") && synced("ab"));
	permit("", "0");
	refused(serve("one"), EPERM, "reading only");
}

static void wanted_or_missing_snapshot_is_saved(void)
{
	begin();
	check(!follow(save) && !append("a") && synced("a") && node_has("snapshot"));
	check(!append("b") && synced("ab"));
	check(!error_of("write", REQUEST(PAXOS_ACCESS_ASK)));
	check(node_has("wanted"));
	await(!node_has("wanted"));
	become(own);
	check(!unlink(path_of("state/g.node1/snapshot")));
	become(user);
	await(node_has("snapshot"));
}

static void no_reply_tells_identity_or_incarnation(void)
{
	struct paxos_access_reply reply;
	static char index[16384];
	int fd;

	begin();
	check(!follow(save) && !append("a") && synced("a"));
	close(greet("read", &reply));
	check(!memmem(&reply, sizeof(reply), "secret", 6));
	fd = ask("read", REQUEST(PAXOS_ACCESS_FIND), &reply);
	check(!reply.error && reply.number <= sizeof(index));
	check(!access_receive(fd, index, reply.number, NULL, PATIENCE));
	check(!memmem(index, reply.number, "secret", 6));
	/* The index is behind the last block. */
	check(!access_send(fd, &(uint64_t){ 1 }, 8, -1, PATIENCE));
	check(access_receive(fd, index, 1, NULL, PATIENCE) == -ECONNRESET);
	close(fd);
}

static void missing_permission_says_what_to_grant(void)
{
	begin();
	permit("", "0");
	permit("read", "0");
	refused(reopen(), EACCES, "paxosctl service allow g user USER");
	refused(reopen(), EACCES, "paxosctl service allow g read user USER");
	check(says("\"group USERGROUP\""));
	service_stop();
	service_start();
	refused(reopen(), EACCES, "run/g/write");
	permit("", "0600");
	check(!reopen());
	place = OTHER_NODE;
	refused(reopen(), EPERM, "another network namespace");
	service_stop();
	refused(reopen(), EPERM, "paxosd must run; for reading,");
	place = CONTAINER;
	refused(reopen(), ENOENT, "no service answers");
}

static void reader_loads_and_changes_nothing(void)
{
	struct paxos_channel_open further = { .rights = PAXOS_CHANNEL_MAY_SUBMIT };
	struct paxos_access_reply reply;
	struct paxosnl_lock *lock;
	uint32_t op;
	int fd;

	begin();
	check(!follow(save) && !append("a") && synced("a") && !paxosnl_log_save(handle));
	kernel->trim = 2;
	permit("", "0");
	refused(follow(save), EPERM, "reading only: root must run");
	check(says("leave out the application's \"save\""));
	check(!follow(NULL) && synced("a"));
	refused(append("b"), EPERM, "reading only");
	refused(paxosnl_lock_open(handle, "door", PATIENCE, &lock), EPERM, "reading only");
	for (op = PAXOS_ACCESS_SAVE; op < ACCESS_OPS; op++)
		check(error_of("read", REQUEST(op, 1)) == EPERM);
	fd = greet("read", &reply);
	check(__wrap_ioctl(fd, PAXOS_CHANNEL_OPEN, &further) && errno == EPERM);
	close(fd);
	check(!node_has("wanted") && kernel->prefix == 2);
	permit("", "0600");
	become(own);
	check(!unlink(path_of("run/g/write")));
	become(user);
	check(!follow(NULL) && synced("a"));
}

static void handle_outlives_group_and_service(void)
{
	uint64_t end;

	begin();
	check(!follow(save) && !append("a") && synced("a"));
	service_stop();
	check(!append("b") && synced("ab"));
	check(paxosnl_log_save(handle) && errno == EAGAIN);
	kernel->start = 0;
	refused(append("x"), ENOENT, "no service answers");
	kernel->start = 2;
	service_start();
	for (end = now_ms() + PATIENCE; append("c"); poll(NULL, 0, 10))
		check(now_ms() < end);
	check(synced("abc") && !paxosnl_log_save(handle));
	*kernel->identity ^= 1;
	check(paxosnl_log_save(handle) == PAXOSNL_OK && !append("d") && synced("abcd"));
	check(paxosnl_log_save(handle) && errno == EAGAIN && says("has just changed"));
}

static void load_outlives_a_broken_connection(void)
{
	int blocks;

	begin();
	ballast = BALLAST;
	check(!follow(save) && !append("a") && synced("a") && !paxosnl_log_save(handle));
	kernel->trim = kernel->prefix;
	for (blocks = 0; blocks < 3; blocks++) {
		check(!follow(save));
		good_blocks = blocks;
		check(synced("a") && good_blocks < 0);
	}
}

/* A failed save may leave its process for a moment. */
static int save_patiently(struct paxosnl *nl, uint64_t instance, void *fails)
{
	const uint64_t end = now_ms() + PATIENCE;
	int rc;

	while ((rc = paxosnl_snapshot_save(nl, "g", instance, save, fails)) == -EAGAIN)
		check(now_ms() < end && !poll(NULL, 0, 1));
	return rc;
}

static void failed_large_or_early_state_is_not_saved(void)
{
	struct paxosnl *nl;

	begin();
	check(!reopen() && !append("a") && !paxosnl_open_group(&nl, "g"));
	check(save_patiently(nl, 1, "fails") == -ECANCELED);
	check(save_patiently(nl, 2, NULL) == -ERANGE);
	become(own);
	check(!tool("service allow g size 1K"));
	become(user);
	ballast = BALLAST;
	check(save_patiently(nl, 1, NULL) == -EFBIG);
	check(strstr(paxosnl_error(nl), "allow g size") && !node_has("snapshot"));
	ballast = 1024 - sizeof(state);
	check(!save_patiently(nl, 1, NULL) && node_has("snapshot"));
	check(paxosnl_group_trim(nl, "g", 1, true) == -EPERM);
	check(paxosnl_group_del(nl, "g") == -EPERM);
	paxosnl_close(nl);
}

static void damaged_snapshot_is_set_aside(void)
{
	int fd;

	begin();
	ballast = BALLAST;
	check(!follow(save) && !append("a") && synced("a"));
	become(own);
	fd = open(path_of("state/g.node1/snapshot"), O_WRONLY);
	check(pwrite(fd, "x", 1, 0) == 1 && !close(fd));
	become(user);
	check(!follow(save) && paxosnl_log_sync(handle) && says("damaged") && !*state);
	check(node_has("damaged") && !node_has("snapshot"));
}

static void invalid_requests_are_refused(void)
{
	const struct paxos_access_request saving = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_SAVE, 1 };
	struct paxos_access_request foreign = saving;
	struct paxos_access_reply reply;
	int fd, ends[2];

	begin();
	check(!reopen() && !append("a"));
	check(error_of("write", (struct paxos_access_request){ 2, PAXOS_ACCESS_CHANNEL }) ==
	      EPROTONOSUPPORT);
	check(error_of("write", REQUEST(0)) == EOPNOTSUPP);
	check(error_of("write", REQUEST(~0u)) == EOPNOTSUPP);
	*foreign.identity = 1;
	check(error_of("write", foreign) == EAGAIN);
	fd = ask("write", saving, &reply);
	/* The service drops a descriptor at once, while it still waits for the rest. */
	check(!reply.error && !pipe(ends) && !access_send(fd, "\xff", 1, ends[1], PATIENCE));
	check(!close(ends[1]) && poll(&(struct pollfd){ ends[0] }, 1, PATIENCE) && !close(ends[0]));
	check(!access_send(fd, "\xff\xff\xff", 3, -1, PATIENCE));
	check(!access_receive(fd, &reply, sizeof(reply), NULL, PATIENCE) && reply.error == EPROTO);
	check(!close(fd) && !node_has("snapshot"));
}

static void stalled_save_holds_up_only_other_saves(void)
{
	const struct paxos_access_request saving = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_SAVE, 1 };
	struct paxos_access_reply reply;
	struct store st = { .nl = NULL };
	int fd, lock;

	begin();
	check(!reopen() && !append("a"));
	fd = ask("write", saving, &reply);
	check(!reply.error && error_of("write", saving) == EAGAIN);
	check(!follow(save) && !append("b") && synced("ab") && !node_has("snapshot"));
	become(own);
	snprintf(st.dir, sizeof(st.dir), "%s/state/g.node1", root);
	check(!paxosnl_open(&st.nl));
	lock = store_lock(&st, "lock", LOCK_EX | LOCK_NB);
	paxosnl_close(st.nl);
	check(!close(lock) && !close(fd));
	become(user);
	await(node_has("snapshot"));
}

/* A connection whose channel is not read has no time limit. */
static void unread_channels_count_as_connections(void)
{
	const struct paxos_access_request request = { PAXOS_ACCESS_VERSION, PAXOS_ACCESS_CHANNEL };
	struct paxos_access_reply reply;
	int fd[CONNECTIONS_USER + 1], i;

	begin();
	for (i = 0; i < CONNECTIONS_USER; i++) {
		fd[i] = dial("read");
		check(!access_send(fd[i], &request, sizeof(request), -1, PATIENCE));
		check(poll(&(struct pollfd){ fd[i], POLLIN }, 1, PATIENCE));
		check(!shutdown(fd[i], SHUT_RDWR));
	}
	fd[i] = dial("read");
	check(!access_receive(fd[i], &reply, sizeof(reply), NULL, PATIENCE));
	check(reply.error == EUSERS);
	check(!reopen() && !append("a"));
	for (; i >= 0; i--)
		close(fd[i]);
	permit("", "0");
	check(!follow(NULL) && synced("a"));
}

static void give_input(const char *text)
{
	const int fd = open(path_of("home/input"), O_RDWR | O_CREAT | O_TRUNC, 0600);

	check(pwrite(fd, text, strlen(text), 0) > 0 && !dup2(fd, STDIN_FILENO) && !close(fd));
}

static void tool_uses_the_socket(void)
{
	static const char * const forbidden[] = {
		"group del g force", "group set g trim manual", "log trim g to 1 force",
		"snapshot install g", "propose g x basic", "leader resign g",
		"leader transfer g node 2",
	};
	char words[160];
	size_t i;

	begin();
	check(!tool("propose g a") && strstr(said, "instance 1"));
	give_input("b\nc\n");
	check(!tool("log append g -") && strstr(said, "lines 2"));
	check(exists("home/.local/state/paxos/g.node1"));
	check(!tool("log barrier g") && strstr(said, "instance 3"));
	check(!tool("log follow g once count 3") && !strcmp(said, "a\nb\nc\n"));
	check(!tool("log show g from 3") && strstr(said, "value"));
	check(tool("log outcome g client 5 sequence 1 close") == EXIT_REFUSED);
	snprintf(words, sizeof(words), "snapshot save g instance 4 file %s", path_of("home/input"));
	check(!tool(words) && !tool("snapshot read g") && !strcmp(said, "b\nc\n"));
	kernel->trim = 4;
	check(!tool("snapshot show g") && strstr(said, "instance 4"));
	check(!tool("lock show g") && !*said);
	for (i = 0; i < ARRAY_SIZE(forbidden); i++)
		check(tool(forbidden[i]) == EXIT_REFUSED);
	permit("", "0");
	check(tool("propose g d") == EXIT_REFUSED && strstr(said, "reading only: root must"));
	permit("read", "0");
	check(tool("log follow g") == EXIT_REFUSED && strstr(said, "service allow g user"));
	check(tool("log barrier g") == EXIT_REFUSED && strstr(said, "service allow g user"));
	check(tool("log show g") == EXIT_REFUSED && strstr(said, "service allow g user"));
	check(tool("log outcome g client 5 sequence 1") == EXIT_UNKNOWN && kernel->prefix == 5);
}

static void backup_needs_the_capability(void)
{
	char words[160];
	int stale;

	begin();
	place = USER;
	for (stale = 0; stale < 2; stale++) {
		snprintf(words, sizeof(words), "backup save g %s %s", path_of("home/backup"),
			 stale ? "stale" : "");
		check(tool(words) == EXIT_REFUSED && !exists("home/backup"));
		check(strstr(said, "CAP_NET_ADMIN") && !strstr(said, "stale"));
	}
}

int main(void)
{
	snprintf(root, sizeof(root), "/tmp/access_test.XXXXXX");
	own = geteuid();
	user = own ? : 65534;
	kernel = mmap(NULL, sizeof(*kernel), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1,
		      0);
	if (kernel == MAP_FAILED || !mkdtemp(root) || chmod(root, 0755))
		return 1;
	/* In a user namespace, root may be the only user. */
	if (!own && (seteuid(user) || seteuid(own)))
		return puts("1..0 # SKIP there is no user but root") < 0;
	setenv("PAXOS_RUN_DIR", path_of("run"), 1);
	setenv("PAXOS_STATE_DIR", path_of("state"), 1);
	setenv("PAXOS_CONFIG_DIR", path_of("etc"), 1);
	setenv("HOME", path_of("home"), 1);
	unsetenv("XDG_STATE_HOME");
	run(user_and_container_append_follow_and_lock);
	run(state_and_locks_return_from_a_snapshot);
	run(background_save_has_label_and_waits_for_service);
	run(wanted_or_missing_snapshot_is_saved);
	run(no_reply_tells_identity_or_incarnation);
	run(missing_permission_says_what_to_grant);
	run(reader_loads_and_changes_nothing);
	run(handle_outlives_group_and_service);
	run(failed_large_or_early_state_is_not_saved);
	run(load_outlives_a_broken_connection);
	run(damaged_snapshot_is_set_aside);
	run(invalid_requests_are_refused);
	run(stalled_save_holds_up_only_other_saves);
	run(unread_channels_count_as_connections);
	run(tool_uses_the_socket);
	run(backup_needs_the_capability);
	clean();
	rmdir(root);
	return finish();
}
