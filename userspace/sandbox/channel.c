// SPDX-License-Identifier: GPL-2.0
/* The files of channels. Each is a socket pair, on which the library passes its calls. */
#include <linux/paxos_channel.h>
#include <unistd.h>

#include "sandbox.h"

/**
 * struct channel - an open file
 * @file: as the module sees it
 * @source: this end of the pair
 * @entry: in the list of all
 * @users: references to @file
 * @inode: inode number of the other end, by which a turn names its writer
 * @readable: the other end has a byte that no call was told to read
 */
struct channel {
	struct file file;
	struct source source;
	struct list_head entry;
	unsigned int users;
	int inode;
	bool readable;
};

/* A call. The pointers in its argument are replaced by those to these buffers while it runs. */
static struct {
	struct sandbox_call head;
	union {
		struct paxos_channel_call any;
		struct paxos_channel_enter enter;
		struct paxos_channel_read read;
		struct paxos_channel_turn turn;
		u8 bytes[SANDBOX_ARGUMENT_MAX + SANDBOX_BYTES_MAX +
			 SANDBOX_VALUES_MAX * sizeof(struct paxos_channel_value)];
	};
	u64 out[(SANDBOX_RUNS_MAX * sizeof(struct paxos_channel_run) + SANDBOX_BYTES_MAX) /
		sizeof(u64)];
} *call;

static LIST_HEAD(channels);

/* The program's end of the newest pair, until the reply takes it. */
static int offer = -1;
static int offer_inode;

int channels_open(void)
{
	call = calloc(1, sizeof(*call));
	return call ? 0 : -ENOMEM;
}

struct file *anon_inode_getfile(const char *name, const struct file_operations *f_op, void *data,
				int flags)
{
	struct channel *ch = calloc(1, sizeof(*ch));

	if (!ch)
		return ERR_PTR(-ENOMEM);
	ch->file = (struct file){ f_op, data };
	ch->users = 1;
	return &ch->file;
}

static struct channel *channel_find(int inode)
{
	struct channel *ch;

	list_for_each_entry(ch, &channels, entry)
		if (ch->inode == inode)
			break;
	return ch;
}

struct file *fget(int inode)
{
	struct channel *ch = channel_find(inode);

	if (!ch)
		return NULL;
	ch->users++;
	return &ch->file;
}

void fput(struct file *file)
{
	struct channel *ch = container_of(file, struct channel, file);

	if (--ch->users)
		return;
	file->f_op->release(NULL, file);
	free(ch);
}

int get_unused_fd_flags(int flags)
{
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	offer = pair[1];
	offer_inode = relay_inode(offer);
	return pair[0];
}

int channel_take_offer(void)
{
	const int fd = offer;

	offer = -1;
	return fd;
}

void put_unused_fd(int fd)
{
	close(fd);
	close(channel_take_offer());
}

int channel_defer_wait(void)
{
	call->head.flags |= SANDBOX_WAITS;
	return -ERESTARTSYS;
}

static int channel_ioctl(struct channel *ch, u32 request)
{
	return ch->file.f_op->unlocked_ioctl(&ch->file, request, (uintptr_t)call->bytes);
}

/* The @length bytes at @v follow the argument. Returns 0 or a negative errno. */
static int channel_place_values(struct paxos_channel_enter *e, struct paxos_channel_value *v,
				size_t length)
{
	size_t at = e->n_values * sizeof(*v);
	u32 i;

	if (!e->n_values || e->kind == PAXOS_KIND_CLOSE)
		return 0;
	if (at > length)
		return -EFAULT;
	e->values = (uintptr_t)v;
	for (i = 0; i < e->n_values; i++) {
		v[i].addr = e->values + at;
		at += v[i].length > PAXOS_VALUE_MAX ? 0 : v[i].length;
	}
	return at == length ? 0 : -EFAULT;
}

/* Like channel_run(), for a turn. */
static int channel_turn(struct channel *ch, size_t length, size_t *used)
{
	struct paxos_channel_turn *t = &call->turn;
	const size_t runs = t->enter.max_runs * sizeof(struct paxos_channel_run);
	int rc = 0;

	if (length < sizeof(*t) || t->enter.max_runs > SANDBOX_RUNS_MAX)
		return -EINVAL;
	t->call.text = (uintptr_t)call->head.why;
	t->call.text_length = sizeof(call->head.why);
	t->enter.runs = (uintptr_t)call->out;
	t->read.entries = t->enter.runs + runs;
	t->read.length = min(t->read.length, SANDBOX_BYTES_MAX);
	if (t->parts & PAXOS_TURN_ENTER)
		rc = channel_place_values(&t->enter, (void *)(t + 1), length - sizeof(*t));
	rc = rc ? : channel_ioctl(ch, PAXOS_CHANNEL_TURN);
	*used = rc ? 0 : runs + t->read.used;
	return rc == -ERESTARTNOHAND ? 0 : rc;
}

/* Run the call, whose argument and values have @length bytes, and set the bytes *@used of @out. */
static int channel_run(struct channel *ch, size_t length, size_t *used)
{
	const size_t run = sizeof(struct paxos_channel_run);
	const struct paxos_channel_read read = call->read;
	struct paxos_channel_enter *e = &call->enter;
	const u32 request = call->head.request;
	int rc;

	if (request == SANDBOX_TURN)
		return channel_turn(ch, length, used);
	/* In the module's form, a turn has addresses and a descriptor of the program. */
	if (request == PAXOS_CHANNEL_TURN)
		return -ENOTTY;
	if (request == PAXOS_CHANNEL_ENTER) {
		if (length < sizeof(*e))
			return -EINVAL;
		e->text = (uintptr_t)call->head.why;
		e->text_length = sizeof(call->head.why);
		e->runs = (uintptr_t)call->out;
		e->max_runs = min(e->max_runs, SANDBOX_BYTES_MAX / run);
		rc = channel_place_values(e, (void *)(e + 1), length - sizeof(*e)) ? :
		     channel_ioctl(ch, request);
		*used = rc ? 0 : e->n_runs * run;
		return rc;
	}
	call->any.text = (uintptr_t)call->head.why;
	call->any.text_length = sizeof(call->head.why);
	if (request != PAXOS_CHANNEL_READ && request != PAXOS_CHANNEL_SKIM) {
		rc = channel_ioctl(ch, request);
	} else {
		call->read.entries = (uintptr_t)call->out;
		call->read.length = min(read.length, SANDBOX_BYTES_MAX);
		rc = channel_ioctl(ch, request);
		*used = rc ? 0 : call->read.used;
		call->read.entries = read.entries;
		call->read.length = read.length;
	}
	call->any = read.call;
	return rc;
}

static bool channel_has_news(struct channel *ch)
{
	return ch->file.f_op->poll(&ch->file, NULL);
}

static void channel_signal(struct channel *ch)
{
	if (!ch->readable && channel_has_news(ch))
		ch->readable = send(ch->source.fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL) > 0;
}

void channels_signal(void)
{
	struct channel *ch;

	list_for_each_entry(ch, &channels, entry)
		channel_signal(ch);
}

/* Returns true if the other end is readable although the channel has no news. */
static bool channel_is_stale(struct channel *ch)
{
	return ch->readable && !channel_has_news(ch);
}

/* Get the writer of the present call, or NULL if it has none besides @ch. */
static struct channel *channel_writer(struct channel *ch)
{
	struct channel *writer = NULL;

	if (call->head.request == SANDBOX_TURN && call->turn.parts & PAXOS_TURN_ENTER)
		writer = channel_find(call->turn.writer);
	return writer == ch ? NULL : writer;
}

static void channel_answer(struct channel *ch, size_t length, int reply)
{
	struct iovec iov[] = {
		{ &call->head, sizeof(call->head) }, { call->bytes, call->head.size },
		{ call->out },
	};
	struct channel *writer = channel_writer(ch);
	int passed;

	call->head.flags = 0;
	call->head.error = -channel_run(ch, length, &iov[2].iov_len);
	channel_signal(ch);
	if (channel_is_stale(ch))
		call->head.flags |= SANDBOX_STALE;
	if (writer)
		channel_signal(writer);
	if (writer && channel_is_stale(writer))
		call->head.flags |= SANDBOX_STALE_WRITER;
	passed = channel_take_offer();
	if (relay_send(reply, iov, ARRAY_SIZE(iov), passed, MSG_DONTWAIT) > 0) {
		if (call->head.flags & SANDBOX_STALE)
			ch->readable = false;
		if (call->head.flags & SANDBOX_STALE_WRITER)
			writer->readable = false;
	}
	if (passed >= 0)
		close(passed);
}

static void channel_close(struct channel *ch)
{
	list_del(&ch->entry);
	source_close(&ch->source);
	fput(&ch->file);
}

static void channel_ready(struct source *s, u32 events)
{
	struct iovec iov[] = {
		{ &call->head, sizeof(call->head) }, { call->bytes, sizeof(call->bytes) },
	};
	struct channel *ch = container_of(s, struct channel, source);
	int reply = -1;
	const ssize_t n = relay_receive(s->fd, iov, ARRAY_SIZE(iov), &reply, MSG_DONTWAIT);

	if (!n || (n < 0 && errno != EAGAIN))
		channel_close(ch);
	else if (reply >= 0 && n >= (ssize_t)sizeof(call->head) &&
		 call->head.size <= n - sizeof(call->head))
		channel_answer(ch, n - sizeof(call->head), reply);
	if (reply >= 0)
		close(reply);
}

void fd_install(int fd, struct file *file)
{
	struct channel *ch = container_of(file, struct channel, file);

	ch->inode = offer_inode;
	ch->source = (struct source){ fd, channel_ready };
	list_add(&ch->entry, &channels);
	if (source_watch(&ch->source, EPOLLIN))
		channel_close(ch);
}
