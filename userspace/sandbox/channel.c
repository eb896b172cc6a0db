// SPDX-License-Identifier: GPL-2.0
/* The files of channels. Each is a socket pair, on which the library passes its calls. */
#include <linux/paxos_channel.h>
#include <unistd.h>

#include "control/turn.h"
#include "sandbox.h"

/**
 * struct channel - an open file
 * @file: as the module sees it
 * @source: this end of the pair
 * @entry: in the list of all
 * @readable: the other end has a byte that no call was told to read
 */
struct channel {
	struct file file;
	struct source source;
	struct list_head entry;
	bool readable;
};

/* A call. The pointers in its argument are replaced by those to these buffers while it runs. */
static struct {
	struct sandbox_call head;
	union {
		struct paxos_channel_call any;
		struct paxos_channel_enter enter;
		struct paxos_channel_read read;
		u8 bytes[SANDBOX_ARGUMENT_MAX + SANDBOX_BYTES_MAX +
			 SANDBOX_VALUES_MAX * sizeof(struct paxos_channel_value)];
	};
	u64 out[SANDBOX_BYTES_MAX / sizeof(u64)];
} *call;

static LIST_HEAD(channels);

/* The program's end of the newest pair, until the reply takes it. */
static int offer = -1;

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
	return &ch->file;
}

void fput(struct file *file)
{
	file->f_op->release(NULL, file);
	free(container_of(file, struct channel, file));
}

int get_unused_fd_flags(int flags)
{
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	offer = pair[1];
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

/* A turn waits, and names a descriptor of the program. The library uses the single calls. */
long paxos_turn(struct paxos_channel *ch, struct paxos_channel_turn *user)
{
	return -ENOTTY;
}

static int channel_ioctl(struct channel *ch)
{
	return ch->file.f_op->unlocked_ioctl(&ch->file, call->head.request,
					     (uintptr_t)call->bytes);
}

/* @length bytes follow the argument. Returns 0 or a negative errno. */
static int channel_place_values(struct paxos_channel_enter *e, size_t length)
{
	struct paxos_channel_value *v = (void *)(e + 1);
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

/* Run the call, whose argument and values have @length bytes, and set the bytes *@used of @out. */
static int channel_run(struct channel *ch, size_t length, size_t *used)
{
	const size_t run = sizeof(struct paxos_channel_run);
	const struct paxos_channel_read read = call->read;
	struct paxos_channel_enter *e = &call->enter;
	const u32 request = call->head.request;
	int rc;

	if (request == PAXOS_CHANNEL_ENTER) {
		if (length < sizeof(*e))
			return -EINVAL;
		e->text = (uintptr_t)call->head.why;
		e->text_length = sizeof(call->head.why);
		e->runs = (uintptr_t)call->out;
		e->max_runs = min(e->max_runs, SANDBOX_BYTES_MAX / run);
		rc = channel_place_values(e, length - sizeof(*e)) ? : channel_ioctl(ch);
		*used = rc ? 0 : e->n_runs * run;
		return rc;
	}
	call->any.text = (uintptr_t)call->head.why;
	call->any.text_length = sizeof(call->head.why);
	if (request != PAXOS_CHANNEL_READ && request != PAXOS_CHANNEL_SKIM) {
		rc = channel_ioctl(ch);
	} else {
		call->read.entries = (uintptr_t)call->out;
		call->read.length = min(read.length, sizeof(call->out));
		rc = channel_ioctl(ch);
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

static void channel_answer(struct channel *ch, size_t length, int reply)
{
	struct iovec iov[] = {
		{ &call->head, sizeof(call->head) }, { call->bytes, call->head.size },
		{ call->out },
	};
	int passed;

	call->head.error = -channel_run(ch, length, &iov[2].iov_len);
	channel_signal(ch);
	call->head.stale = ch->readable && !channel_has_news(ch);
	passed = channel_take_offer();
	if (relay_send(reply, iov, ARRAY_SIZE(iov), passed, MSG_DONTWAIT) > 0 && call->head.stale)
		ch->readable = false;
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

	ch->source = (struct source){ fd, channel_ready };
	list_add(&ch->entry, &channels);
	if (source_watch(&ch->source, EPOLLIN))
		channel_close(ch);
}
