// SPDX-License-Identifier: LGPL-2.1-or-later
/* The thread of a saver shares nothing with the reader: it has its own socket and sessions. */
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "saver.h"

#define SAVER_CHUNK	65536

/* The thread and saver_cancel() race to leave SAVE_OPEN. Only SAVE_SEALED gives a snapshot. */
enum saver_fate { SAVE_OPEN, SAVE_SEALED, SAVE_CANCELLED };

/**
 * struct saver - a snapshot or a durable position that is being written
 * @st: the node's store, with the saver's own socket, as it was when the state was frozen
 * @instance: the instance of the snapshot, or the position
 * @sessions: copy of the reader's table, NULL = the saver writes a position
 * @label: the service's label
 * @save: the service's function
 * @stream: replaces @save and @spool, see paxosnl_log_serve_streams(); NULL after its call
 * @file: what @stream writes
 * @to: where the bytes of @file go, NULL = the save has failed already
 * @noted_at: when the thread has last told of its progress
 * @data: passed to @save
 * @spool: the file that @save writes
 * @durable: the service reports positions
 * @fixed: from store_fix_base()
 * @based: that call has succeeded; atomic
 * @fate: enum saver_fate; atomic
 * @pid: the process that has @thread, 0 = there is no thread
 * @thread: the thread
 * @checked_at: when @pid was last compared with this process, in microseconds
 * @seen: the spool at that time
 * @error: the result, a negative errno with a text in the socket
 * @finished: the thread has set @error; atomic
 * @buffer: SAVER_CHUNK bytes for @file
 */
struct saver {
	struct store st;
	uint64_t instance;
	struct paxosnl_sessions *sessions;
	struct label label;
	paxosnl_file_cb save;
	paxosnl_state_cb stream;
	FILE *file;
	FILE *to;
	uint64_t noted_at;
	void *data;
	int spool;
	bool durable;
	struct fixed fixed;
	bool based;
	int fate;
	pid_t pid;
	pthread_t thread;
	uint64_t checked_at;
	struct stat seen;
	int error;
	bool finished;
	char buffer[];
};

/* Returns true if the save has this fate afterwards. */
static bool saver_decide(struct saver *s, int fate)
{
	int old = SAVE_OPEN;

	return __atomic_compare_exchange_n(&s->fate, &old, fate, false, __ATOMIC_ACQ_REL,
					   __ATOMIC_ACQUIRE) || old == fate;
}

static bool saver_is_cancelled(const struct saver *s)
{
	return __atomic_load_n(&s->fate, __ATOMIC_ACQUIRE) == SAVE_CANCELLED;
}

static void saver_advance(struct saver *s)
{
	if (!s->based || nl_now() - s->noted_at < 1000 * READER_LOOK)
		return;
	store_note_progress(&s->st);
	s->noted_at = nl_now();
}

static ssize_t saver_pass(void *saver, const char *bytes, size_t length)
{
	struct saver *s = saver;

	errno = ECANCELED;
	if (!s->to || saver_is_cancelled(s) || !fwrite(bytes, length, 1, s->to))
		return 0;
	saver_advance(s);
	return (ssize_t)length;
}

static int saver_stream_cb(FILE *to, void *saver)
{
	struct saver *s = saver;
	bool failed;

	s->to = to;
	failed = s->stream(s->file, s->data) || fflush(s->file) || ferror(s->file);
	s->stream = NULL;
	s->to = NULL;
	return failed || !saver_decide(s, SAVE_SEALED);
}

/* Like spool_save_cb(), and tell of the progress. */
static int saver_copy_cb(FILE *to, void *saver)
{
	char *bytes = malloc(SAVER_CHUNK);
	struct saver *s = saver;
	ssize_t n = -1;
	off_t at;

	for (at = 0; bytes && !saver_is_cancelled(s); at += n) {
		saver_advance(s);
		n = TEMP_FAILURE_RETRY(pread(s->spool, bytes, SAVER_CHUNK, at));
		if (n <= 0 || !fwrite(bytes, (size_t)n, 1, to))
			break;
	}
	free(bytes);
	return n || !saver_decide(s, SAVE_SEALED);
}

static int saver_write(struct saver *s, const struct fixed *f)
{
	uint8_t identity[sizeof(s->st.group.identity)];
	int rc = s->file ? 0 : spool_fill(s->spool, s->save, s->data);

	if (rc)
		return spool_error(s->st.nl, rc);
	memcpy(identity, s->st.group.identity, sizeof(identity));
	rc = store_init(&s->st, s->st.nl, s->st.name);
	if (nl_mode(s->st.nl)->served && remote_is_away(rc))
		return -EAGAIN;
	if (!rc && memcmp(identity, s->st.group.identity, sizeof(identity)))
		rc = nl_error(s->st.nl, -EAGAIN, "the group got another identity during the save");
	if (rc)
		return rc;
	if (s->file && !f)
		return snapshot_save_table(&s->st, s->sessions, &s->label, saver_stream_cb, s);
	if (s->file) {
		rc = snapshot_save_frozen(&s->st, f, s->sessions, &s->label, saver_stream_cb, s);
		return nl_mode(s->st.nl)->served && remote_is_away(rc) ? -EAGAIN : rc;
	}
	if (f)
		rc = snapshot_save_frozen(&s->st, f, s->sessions, &s->label, saver_copy_cb, s);
	/* If paxosd has restarted meanwhile, the log may still have the base. */
	if (!f || (nl_mode(s->st.nl)->served && remote_is_away(rc)))
		rc = snapshot_save_table(&s->st, s->sessions, &s->label, saver_copy_cb, s);
	return rc;
}

/* If the base cannot be fixed first, the node takes it after the state. */
static int saver_save(struct saver *s)
{
	int rc = s->durable ? store_fix_base(&s->st, s->instance, &s->label, &s->fixed) : 0;
	const bool based = s->durable && !rc;

	__atomic_store_n(&s->based, based, __ATOMIC_RELEASE);
	if (s->pid)
		saver_advance(s);
	if (rc != -ENOSPC || !s->file)
		rc = saver_write(s, based ? &s->fixed : NULL);
	/* Only this call releases the frozen state. */
	if (s->stream)
		saver_stream_cb(NULL, s);
	return rc;
}

static int saver_report(struct saver *s)
{
	int rc;

	if (!nl_mode(s->st.nl)->served)
		watch_keep(s->st.nl, s->st.name);
	rc = store_note_durable(&s->st, s->instance, &s->label);
	watch_close(s->st.nl);
	return rc;
}

static void saver_run(struct saver *s)
{
	s->error = s->sessions ? saver_save(s) : saver_report(s);
	__atomic_store_n(&s->finished, true, __ATOMIC_RELEASE);
}

/* With inherited real-time priority, a save would keep the handle and the journal off its CPU. */
static void *saver_thread(void *saver)
{
	const int policy = sched_getscheduler(0);

	if (policy == SCHED_FIFO || policy == SCHED_RR)
		pthread_setschedparam(pthread_self(), SCHED_OTHER, &(struct sched_param){ 0 });
	saver_run(saver);
	return NULL;
}

static void saver_free(struct saver *s)
{
	if (s->file)
		fclose(s->file);
	if (s->spool >= 0)
		close(s->spool);
	store_end_saving(s->fixed.fd);
	paxosnl_sessions_close(s->sessions);
	if (s->st.nl)
		watch_close(s->st.nl);
	paxosnl_close(s->st.nl);
	free(s);
}

/* Without a thread, save at once: only @s->save releases the frozen state. */
static void saver_start(struct saver *s)
{
	sigset_t all, before;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	s->pid = getpid();
	if (pthread_create(&s->thread, NULL, saver_thread, s))
		s->pid = 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (!s->pid)
		saver_run(s);
}

static int saver_open_file(struct saver *s, const struct reader *r)
{
	if (!reader_streams(r)) {
		s->spool = spool_open(r->st.dir);
		if (s->spool < 0)
			return s->spool;
		return snapshot_check_room(s->spool, r->size, reader_reserve(r, r->size));
	}
	s->file = fopencookie(s, "w", (cookie_io_functions_t){ .write = saver_pass });
	if (!s->file)
		return -ENOMEM;
	setvbuf(s->file, s->buffer, _IOFBF, SAVER_CHUNK);
	s->stream = r->app.save;
	return 0;
}

/*
 * Freeze the state of @r, and begin to save it. Without "freeze", the save has finished on return.
 * The text of an error is in the reader's socket.
 */
int saver_begin(struct saver **sp, const struct reader *r)
{
	struct saver *s = malloc(sizeof(*s) + SAVER_CHUNK);
	int rc;

	if (!s)
		return nl_error(r->st.nl, -ENOMEM, NULL);
	*s = (struct saver){
		.st = r->st, .label = r->label, .save = r->service.save, .data = r->data,
		.spool = -1, .checked_at = nl_now(),
		.instance = reader_instance(r), .durable = reader_is_durable(r), .fixed.fd = -1,
	};
	s->st.nl = NULL;
	rc = nl_open_like(r->st.nl, &s->st.nl) ? : sessions_copy(r->sessions, &s->sessions);
	if (rc) {
		nl_errorf(r->st.nl, rc, "cannot begin to save a snapshot: %s", strerror(-rc));
	} else {
		rc = saver_open_file(s, r);
		if (!rc && r->service.freeze && s->file)
			rc = r->service.freeze(-1, r->data) ? -ECANCELED : 0;
		else if (!rc && r->service.freeze)
			rc = spool_fill(s->spool, r->service.freeze, r->data);
		rc = rc ? spool_error(r->st.nl, rc) : 0;
	}
	if (rc) {
		saver_free(s);
		return rc;
	}
	if (r->service.freeze)
		saver_start(s);
	else
		saver_run(s);
	*sp = s;
	return 0;
}

/* Begin to store the durable position of @r. Returns NULL if the process lacks the means. */
struct saver *saver_begin_report(const struct reader *r)
{
	struct saver *s = malloc(sizeof(*s));

	if (!s)
		return NULL;
	*s = (struct saver){
		.st = r->st, .label = r->label, .instance = r->flushed.instance, .spool = -1,
		.checked_at = nl_now(), .fixed.fd = -1,
	};
	s->st.nl = NULL;
	if (nl_open_like(r->st.nl, &s->st.nl)) {
		saver_free(s);
		return NULL;
	}
	saver_start(s);
	return s;
}

/* Let the save fail. Returns false if it has the whole state already, and is about to end. */
bool saver_cancel(struct saver *s)
{
	return saver_decide(s, SAVE_CANCELLED);
}

/* Would the helper know of the save if it saw a later position? @st is the reader's. */
bool saver_is_heeded(const struct saver *s, const struct store *st)
{
	return __atomic_load_n(&s->based, __ATOMIC_ACQUIRE) && store_heeds_save(st, &s->fixed);
}

/* A command that waits for the state can tell a long save from a hung one only by this. */
static void saver_watch_spool(struct saver *s, const struct store *st)
{
	struct stat now;

	if (!s->durable || s->file || fstat(s->spool, &now))
		return;
	if (now.st_size != s->seen.st_size || now.st_blocks != s->seen.st_blocks ||
	    now.st_mtime != s->seen.st_mtime)
		store_note_progress(st);
	s->seen = now;
}

/*
 * A child of fork() does not have the thread, so there the saver would never finish. @st is the
 * reader's.
 */
bool saver_has_finished(struct saver *s, const struct store *st)
{
	if (__atomic_load_n(&s->finished, __ATOMIC_ACQUIRE))
		return true;
	if (nl_now() - s->checked_at < 1000 * READER_LOOK)
		return false;
	s->checked_at = nl_now();
	saver_watch_spool(s, st);
	return s->pid != getpid();
}

/* Wait for the saver, and free it. Returns its result, with a text in @nl. */
int saver_end(struct saver *s, struct paxosnl *nl, uint64_t *instance)
{
	int rc;

	if (s->pid == getpid())
		pthread_join(s->thread, NULL);
	*instance = s->instance;
	if (!s->finished)
		rc = nl_error(nl, -EAGAIN, "the save has stayed in the parent of this process");
	else if (saver_is_cancelled(s))
		rc = nl_error(nl, -EAGAIN, WHY_QUARANTINED);
	else
		rc = s->error ? nl_error(nl, s->error, paxosnl_error(s->st.nl)) : 0;
	saver_free(s);
	return rc;
}
