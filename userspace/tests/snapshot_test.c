// SPDX-License-Identifier: GPL-2.0
/*
 * These tests cover snapshots, log readers, the client's side of sessions, and snapshot transfers.
 * The linker replaces the functions that call the kernel. The replacements work on a log in memory.
 * Files and sockets are real.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "driver/reader.h"
#include "helper/run.h"
#include "netlink/nl.h"
#include "peer/record.h"
#include "peer/transfer.h"
#include "policy/health.h"
#include "policy/view.h"
#include "scrub/files.h"
#include "snapshot/condition.h"
#include "tap.h"
#include "trim/trim.h"

#define STEP	PAXOSNL_SESSION_STEP
#define LENGTH	(3 * SNAPSHOT_BLOCK + 1000)	/* bytes of a long state */

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

static char root[32] = "/tmp/snapshot_test.XXXXXX";
static struct paxosnl handle, *nl = &handle;
static struct paxosnl_entry entries[3 * STEP];
static struct paxosnl_group group;
static uint8_t secret;
static unsigned int syncs;
static int sync_error;

/*
 * The state of the application: the number of applied values, and padding that makes the snapshot
 * several blocks long.
 */
static struct {
	uint64_t count;
	uint8_t bytes[LENGTH];
} state;

int __wrap_paxosnl_group_get(struct paxosnl *h, const char *name, struct paxosnl_group *to)
{
	*to = group;
	to->log_used = group.prefix - group.trim;
	return 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *h, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	int rc = 0;

	if (from <= group.trim)
		return cb(&(struct paxosnl_entry){ .trimmed = group.trim }, data);
	for (; !rc && from <= group.prefix && (!upto || from <= upto); from++)
		rc = cb(&entries[from], data);
	return rc;
}

int __wrap_paxosnl_member_dump(struct paxosnl *h, const char *name, paxosnl_member_cb cb,
			       void *data)
{
	return 0;
}

int __wrap_watch_journal(struct paxosnl *h, const char *name, struct paxos_channel_journal *journal)
{
	*journal = (struct paxos_channel_journal){ .origin = 1u + group.identity[0] };
	return 0;
}

int __wrap_base_get(struct paxosnl *h, const char *name, uint64_t instance, struct paxos_base *base)
{
	*base = (struct paxos_base){ .instance = instance, .identity = { group.identity[0] } };
	return instance < group.trim ? -ERANGE : 0;
}

int __wrap_base_put(struct paxosnl *h, uint8_t command, const char *name, const struct snapshot *s)
{
	if (s->base->instance != s->instance)
		return -EBADMSG;
	return s->base->identity[0] == group.identity[0] ? 0 : -ESTALE;
}

/* By node: it encrypts from this request for a key on, 0 = never. */
static unsigned int encrypts_in[3];

int __wrap_base_derive_key(struct paxosnl *h, const char *name, struct transfer_key *key)
{
	if (encrypts_in[group.node] == 1 && !key->encrypted)
		return -EPROTONOSUPPORT;
	encrypts_in[group.node] -= encrypts_in[group.node] > 1;
	memcpy(key->bytes, key->nonces, sizeof(key->bytes));
	key->bytes[0] ^= secret;
	return 0;
}

int __wrap_fsync(int fd)
{
	syncs++;
	errno = sync_error;
	return sync_error ? -1 : 0;
}

/* Only files are flushed in this way, so their directory can still be flushed. */
static int data_sync_error;

int __wrap_fdatasync(int fd)
{
	errno = data_sync_error;
	return data_sync_error ? -1 : __wrap_fsync(fd);
}

int __wrap_sync_file_range(int fd, off64_t at, off64_t length, unsigned int flags)
{
	errno = sync_error;
	return sync_error && flags & SYNC_FILE_RANGE_WAIT_BEFORE ? -1 : 0;
}

/* The room that an empty file would have, 0 = not known. */
static uint64_t disk_room;

int fstatvfs(int fd, struct statvfs *fs)
{
	*fs = (struct statvfs){ .f_frsize = 1, .f_blocks = disk_room };
	if (disk_room)
		fs->f_bavail = disk_room - (uint64_t)lseek(fd, 0, SEEK_END);
	return 0;
}

static unsigned int failing_reads;

ssize_t pread(int fd, void *bytes, size_t length, off_t at)
{
	if (!failing_reads)
		return preadv(fd, &(struct iovec){ bytes, length }, 1, at);
	failing_reads--;
	errno = EIO;
	return -1;
}

static void begin(void)
{
	check(!system("rm -rf \"$PAXOS_STATE_DIR\"/*"));
	group = (struct paxosnl_group){ .node = 1, .has_identity = true, .log_size = 100 };
	memset(&state, 7, sizeof(state));
	state.count = 0;
}

static struct paxosnl_entry *append(uint32_t kind, uint64_t client, uint64_t sequence)
{
	const uint64_t at = ++group.prefix;

	entries[at] = (struct paxosnl_entry){
		.instance = at, .previous = at - 1, .kind = kind, .client = client,
		.sequence = sequence,
	};
	if (kind == PAXOS_KIND_CLOSE)
		group.closed = at;
	return &entries[at];
}

static void value(uint64_t client, uint64_t sequence)
{
	append(PAXOS_KIND_VALUE, client, sequence);
}

static void fill(uint64_t upto)
{
	while (group.prefix < upto)
		append(PAXOS_KIND_NO_OP, 0, 0);
}

/* Raise the horizon to STEP, and end a session. */
static void expire(uint64_t client, uint64_t applied)
{
	static struct session_name name;
	struct paxosnl_entry *entry;

	fill(STEP);
	name = (struct session_name){ htobe64(client), htobe64(applied) };
	entry = append(PAXOS_KIND_EXPIRE, 99, STEP);
	entry->value = &name;
	entry->length = sizeof(name);
	group.horizon = STEP;
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	state.count++;
	return 0;
}

static int save(FILE *file, void *fails)
{
	return !fwrite(&state, sizeof(state), 1, file) || fails;
}

/* This callback ignores errors, like the callback of a careless application. */
static int load(FILE *file, void *data)
{
	return fread(&state, sizeof(state), 1, file) && getc(file) != EOF;
}

static const struct paxosnl_application application = { apply, save, load };
static const struct paxosnl_application stateless = { apply, .from = PAXOSNL_FROM_OLDEST };

static int catch_up(struct reader *r)
{
	int rc;

	do
		rc = reader_step(r);
	while (rc > 0);
	return rc;
}

/*
 * Act like a new process of an application: start with an empty state, and catch up with the log.
 */
static int restart(const struct paxosnl_application *app)
{
	struct reader *r;
	int rc;

	state.count = 0;
	check(!reader_open(&r, nl, "g", app, NULL));
	rc = catch_up(r);
	reader_close(r);
	return rc;
}

static void trim(paxosnl_state_cb cb)
{
	check(!paxosnl_snapshot_save(nl, "g", group.prefix, cb, NULL));
	group.trim = group.prefix;
}

static uint64_t saved(void)
{
	struct snapshot s;
	uint64_t instance;
	struct store st;

	check(!store_init(&st, nl, "g"));
	store_find(&st, &s);
	instance = s.instance;
	snapshot_close(&s);
	return instance;
}

static int open_file(const char *name)
{
	char path[PATH_MAX];
	struct store st;

	check(!store_init(&st, nl, "g"));
	return open(store_path(&st, name, path), O_RDWR);
}

static void flip(const char *name, off_t at)
{
	const int fd = open_file(name);
	uint8_t byte;

	check(pread(fd, &byte, 1, at) == 1);
	byte ^= 1;
	check(pwrite(fd, &byte, 1, at) == 1 && !close(fd));
}

static void copies_after_a_snapshot_are_skipped(void)
{
	begin();
	value(7, 1);
	value(8, 1);
	append(PAXOS_KIND_CLOSE, 9, 1);
	check(!restart(&application) && saved() == 3);
	group.trim = 3;
	value(7, 1);
	value(8, 1);
	value(9, 1);
	check(!restart(&application) && state.count == 2);
	value(7, 2);
	check(!restart(&application) && state.count == 3);
	check(!restart(&stateless) && state.count == 1);
}

static void forgotten_session_delivers_nothing_after_a_snapshot(void)
{
	begin();
	value(7, 1);
	expire(7, 1);
	trim(NULL);
	value(7, 1);
	value(7, 2);
	check(!restart(&stateless) && !state.count);
}

static void reader_saves_at_a_quarter_and_loads_after_a_gap(void)
{
	struct reader *r, *other;

	begin();
	check(!reader_open(&r, nl, "g", &application, NULL));
	check(!reader_open(&other, nl, "g", &stateless, NULL));
	fill(1);
	check(!catch_up(r) && !catch_up(other) && saved() == 1);
	fill(25);
	check(!catch_up(r) && saved() == 1);
	fill(26);
	syncs = 0;
	check(!catch_up(r) && saved() == 26 && syncs == 2);
	fill(29);
	value(7, 1);
	group.trim = 30;
	check(catch_up(r) == -ENODATA && reader_instance(r) == 26);
	group.trim = 0;
	state.count = 55;
	trim(save);
	state.count = 0;
	check(!catch_up(r) && state.count == 55 && reader_instance(r) == 30);
	check(catch_up(other) == -ERANGE);
	group.identity[0]++;
	group.incarnation[0]++;
	check(catch_up(r) == -ESTALE);
	reader_close(r);
	reader_close(other);
}

static void snapshot_is_never_replaced_by_less(void)
{
	begin();
	fill(9);
	check(!paxosnl_snapshot_save(nl, "g", 5, save, NULL));
	check(paxosnl_snapshot_save(nl, "g", 4, save, NULL) == -EEXIST);
	check(paxosnl_snapshot_save(nl, "g", 6, NULL, NULL) == -EBUSY);
	check(paxosnl_snapshot_save(nl, "g", 6, save, "fails") == -ECANCELED);
	check(paxosnl_snapshot_save(nl, "g", 10, save, NULL) == -ERANGE);
	group.trim = 5;
	check(paxosnl_snapshot_save(nl, "g", 4, save, NULL) == -EEXIST);
	check(saved() == 5 && open_file("new") < 0);
}

static void application_loads_no_snapshot_without_its_state(void)
{
	begin();
	fill(9);
	trim(NULL);
	check(restart(&application) == -ENODATA);
}

static void application_that_never_saves_needs_a_state_too(void)
{
	static const struct paxosnl_application loader = { apply, NULL, load };

	begin();
	value(7, 1);
	trim(NULL);
	check(restart(&loader) == -ENODATA);
	state.count = 1;
	trim(save);
	check(!restart(&loader) && state.count == 1);
}

static void snapshot_of_another_group_is_kept_and_not_used(void)
{
	begin();
	value(7, 1);
	value(7, 2);
	check(!restart(&application));
	group.identity[0]++;
	group.prefix = 1;
	check(!restart(&application) && state.count == 1 && saved() == 1);
	check(!close(open_file("foreign.0000000000000000")));
}

static void kept_sessions_of_another_group_are_not_used(void)
{
	begin();
	value(7, 1);
	trim(NULL);
	value(7, 2);
	check(!paxosnl_snapshot_save(nl, "g", 2, save, NULL) && !close(open_file("sessions")));
	group.identity[0]++;
	check(restart(&stateless) == -ENODATA);
}

static void reader_saves_again_after_a_full_disk_and_after_damage(void)
{
	struct reader *r;

	begin();
	check(!reader_open(&r, nl, "g", &application, NULL));
	fill(1);
	sync_error = ENOSPC;
	check(catch_up(r) == -ENOSPC);
	sync_error = 0;
	sleep(1);
	check(!catch_up(r) && saved() == 1);
	/* The index follows the state, the summary and the label. */
	flip("snapshot", sizeof(state) + 2 * sizeof(struct claim_record) + 1);
	check(!saved());
	sleep(1);
	check(!catch_up(r) && saved() == 1);
	reader_close(r);
}

static void log_relies_only_on_a_durable_snapshot(void)
{
	struct ctl ctl = { .nl = nl };
	struct snapshot s;
	struct store st;

	begin();
	fill(1);
	check(!restart(&application) && !snapshot_cover(&ctl, "g", 1));
	check(!store_init(&st, nl, "g") && !store_find(&st, &s));
	sync_error = EIO;
	check(snapshot_cover(&ctl, "g", 1) && store_install(&st, &s) == -EIO);
	sync_error = 0;
	snapshot_close(&s);
}

static void undecided_instance_is_never_covered(void)
{
	begin();
	fill(1);
	check(snapshot_cover(&(struct ctl){ .nl = nl }, "g", 2) == EXIT_REFUSED);
}

static void sessions_do_not_replace_the_values_of_an_application(void)
{
	struct ctl ctl = { .nl = nl };

	begin();
	fill(1);
	check(!snapshot_cover(&ctl, "g", 1));
	group.trim_policy = PAXOS_TRIM_AFTER_SNAPSHOT;
	check(snapshot_cover(&ctl, "g", 1) == EXIT_REFUSED);
}

static void flipped_bit_in_any_part_is_found(void)
{
	const off_t end = sizeof(state) + 32 + 4 * SNAPSHOT_SUM + sizeof(struct snapshot_trailer);
	off_t at;
	int rc;

	for (at = end - 1; at >= 0; at -= end - at < 90 ? 8 : at > LENGTH ? 31 : SNAPSHOT_BLOCK) {
		snprintf(tap_note, sizeof(tap_note), "byte %ld: ", (long)at);
		begin();
		value(7, 1);
		trim(save);
		flip("snapshot", at);
		rc = restart(&application);
		check((rc == -EBADMSG || rc == -ENODATA) && !saved());
	}
}

static void write_version(const char *version)
{
	const int fd = open_file("snapshot");

	check(pwrite(fd, version, strlen(version), lseek(fd, -SNAPSHOT_SUM - 1, SEEK_END)) > 0);
	check(!close(fd));
}

static void later_version_is_refused_and_stays(void)
{
	begin();
	value(7, 1);
	trim(save);
	write_version("2 and the checksum of that format");
	check(!system("cd \"$PAXOS_STATE_DIR\" && cp g.node1/snapshot copy"));
	check(restart(&application) == -EPROTONOSUPPORT);
	check(strstr(paxosnl_error(nl), "version 2, and this release reads version 1"));
	value(7, 2);
	check(paxosnl_snapshot_save(nl, "g", 2, save, NULL) == -EPROTONOSUPPORT);
	check(!system("cd \"$PAXOS_STATE_DIR\" && cmp g.node1/snapshot copy"));
}

static void flipped_bit_in_the_version_is_damage(void)
{
	begin();
	value(7, 1);
	trim(save);
	write_version("3");
	check(!saved() && !close(open_file("damaged")));
}

/* Begin a session, and get its first value applied. */
static void first_value(struct paxosnl_session *s)
{
	*s = (struct paxosnl_session){ .client = 0 };
	check(!paxosnl_session_begin(nl, "g", 0, s));
	value(s->client, s->applied + 1);
	check(!paxosnl_session_read(nl, "g", s, s->applied + 1, NULL, NULL));
	check(s->instance == group.prefix && paxosnl_session_is_open(nl, "g", s));
}

static void client_learns_that_its_session_has_ended(void)
{
	struct paxosnl_session closed, expired, spared, unborn = { .client = 0 };

	begin();
	first_value(&closed);
	append(PAXOS_KIND_CLOSE, closed.client, 2);
	check(!paxosnl_session_is_open(nl, "g", &closed));
	first_value(&expired);
	first_value(&spared);
	check(!paxosnl_session_begin(nl, "g", 0, &unborn));
	expire(expired.client, 1);
	value(expired.client, 2);
	check(paxosnl_session_is_open(nl, "g", &spared));
	check(!paxosnl_session_is_open(nl, "g", &unborn));
	check(!paxosnl_session_is_open(nl, "g", &expired));
	check(!paxosnl_session_read(nl, "g", &expired, 2, NULL, NULL));
	check(expired.applied == 1 && expired.closed == STEP + 1);
	first_value(&unborn);
	check(unborn.applied == STEP + 1);
	/*
	 * Let two clients be idle for 2 s. The last value of @spared is at an instance below STEP,
	 * so its session may have expired meanwhile. That client gets a new session. The last value
	 * of @unborn is at an instance above STEP, so its session cannot expire yet. That client
	 * keeps its session.
	 */
	spared.used -= 2000000;
	unborn.used -= 2000000;
	check(!paxosnl_session_begin(nl, "g", 0, &spared) && !spared.instance);
	check(!paxosnl_session_begin(nl, "g", 0, &unborn) && unborn.instance);
}

static void session_that_was_closed_in_a_pause_is_replaced(void)
{
	struct paxosnl_session s;
	uint64_t client;

	begin();
	first_value(&s);
	client = s.client;
	append(PAXOS_KIND_CLOSE, client, 2);
	s.used -= 2000000;
	check(!paxosnl_session_begin(nl, "g", 0, &s) && s.client != client);
}

/*
 * The value of client 7 was applied, and then its session expired. A later close of that session
 * must not make it look as if the value was never applied.
 */
static void outcome_in_a_forgotten_session_is_not_known(void)
{
	struct paxosnl_session s = { .client = 7 };

	begin();
	value(7, 1);
	value(8, 1);
	expire(7, 1);
	append(PAXOS_KIND_CLOSE, 7, 1);
	trim(NULL);
	check(paxosnl_session_read(nl, "g", &s, 1, NULL, NULL) == -ESTALE && !s.closed);
	s = (struct paxosnl_session){ .client = 8 };
	check(!paxosnl_session_read(nl, "g", &s, 1, NULL, NULL) && s.instance == 2);
}

/**
 * struct line - the faults to inject into a snapshot transfer, and the transfer's results
 * @other_key: the source has another key
 * @flip: damage the byte at this position in the source's data, counted from 1; 0 = none
 * @blocks: the receiver gives up after this number of blocks, 0 = never
 * @diverges: after the first block, the source learns that its state has diverged
 * @least: the receiver takes a snapshot only if its instance is @least or higher
 * @received: set to the total size in bytes of the blocks that the receiver got
 * @nonce: set to the first bytes of the source's nonce
 */
struct line {
	bool other_key;
	size_t flip;
	unsigned int blocks;
	bool diverges;
	uint64_t least;
	uint64_t received;
	uint64_t nonce;
};

static size_t flip_in;

ssize_t __wrap_recv(int fd, uint8_t *bytes, size_t length, int flags)
{
	const ssize_t n = recvfrom(fd, bytes, length, flags, NULL, NULL);

	if (n > 0 && flip_in - 1 < (size_t)n)
		bytes[flip_in - 1] ^= 1;
	flip_in -= (size_t)n;
	return n;
}

static void diverge(uint32_t node)
{
	const uint32_t own = group.node;
	struct store st;

	group.node = node;
	store_init(&st, nl, "g");
	check(!store_quarantine_state(&st, PAXOSNL_STATE_DIVERGED, &(struct label){ "", "" }));
	group.node = own;
}

static bool give_up(uint64_t took, void *data)
{
	struct line *line = data;

	if (line->diverges)
		diverge(1);
	return !--line->blocks;
}

/* Node 2 gets the snapshot of node 1. The trim policy of node 1 is "manual". */
static int transfer(struct line *line)
{
	struct transfer t = { .pause = give_up, .data = line };
	struct transfer_hello hello;
	struct snapshot s;
	struct store st;
	int fd[2], rc;

	check(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd));
	group.node = fork() ? 2 : 1;
	t.fd = fd[group.node - 1];
	close(fd[2 - group.node]);
	store_init(&st, nl, "g");
	flip_in = group.node == 2 ? line->flip : 0;
	if (group.node == 1) {
		secret ^= line->other_key;
		st.group.trim_policy = PAXOS_TRIM_MANUAL;
		_exit(transfer_read(&t, &hello, sizeof(hello)) || answer_member(&t, &st, &hello));
	}
	close(store_lock(&st, "helper", LOCK_EX));
	rc = transfer_ask(&t, &st, line->least, &s) ? : transfer_receive(&t, &st, &s) ? :
	     transfer_keep(&t, &st, &s);
	line->received = t.received;
	memcpy(&line->nonce, t.key.nonces[1], sizeof(line->nonce));
	snapshot_close(&s);
	close(t.fd);
	wait(NULL);
	return rc;
}

static void transfer_sends_only_missing_and_damaged_blocks(void)
{
	struct line line = { .blocks = 3 };

	begin();
	value(7, 1);
	state.count = 1;
	trim(save);
	check(transfer(&line) == -EINTR && !saved());
	flip("partial", SNAPSHOT_BLOCK);
	/* Make the file too long, as if it were left over from a transfer of a longer snapshot. */
	check(!ftruncate(open_file("partial"), 2 * LENGTH));
	check(!transfer(&line) && line.received / SNAPSHOT_BLOCK == 1);
	check(!restart(&application) && state.count == 1);
	/* The next snapshot differs from this snapshot in the first block and in the last block. */
	group.node = 1;
	value(7, 2);
	state.count = 2;
	trim(save);
	check(!transfer(&line) && line.received / SNAPSHOT_BLOCK == 1);
	check(!restart(&application) && state.count == 2);
}

static void blocks_are_not_trusted_after_a_failed_flush(void)
{
	struct line line = { .blocks = 0 };

	begin();
	value(7, 1);
	trim(save);
	sync_error = EIO;
	check(transfer(&line) == -EIO && open_file("partial") < 0);
	sync_error = 0;
	check(!transfer(&line) && line.received > LENGTH);
}

static void retirement_fails_if_its_file_is_not_flushed(void)
{
	struct store st;
	int rc;

	begin();
	value(7, 1);
	trim(save);
	check(!store_init(&st, nl, "g"));
	data_sync_error = ENOSPC;
	rc = store_note_retired(&st, 2);
	data_sync_error = 0;
	check(rc == -ENOSPC);
	check(!store_note_retired(&st, 2) && store_retired(&st) == 2);
}

static int save_40_blocks(FILE *file, void *data)
{
	return fprintf(file, "%*d", 40 * SNAPSHOT_BLOCK, 0) < 0;
}

static void long_transfer_flushes_seldom_and_heeds_a_failure(void)
{
	struct line line = { .blocks = 0 };

	begin();
	value(7, 1);
	trim(save_40_blocks);
	check(!system("mkdir \"$PAXOS_STATE_DIR\"/g.node2"));
	sync_error = EIO;
	check(transfer(&line) == -EIO && line.received < 40 * SNAPSHOT_BLOCK);
	sync_error = 0;
	syncs = 0;
	check(!transfer(&line) && line.received > 40 * SNAPSHOT_BLOCK && syncs <= 4);
}

static void source_sets_aside_only_a_snapshot_that_is_damaged_there(void)
{
	begin();
	value(7, 1);
	trim(save);
	check(transfer(&(struct line){ .flip = SNAPSHOT_BLOCK }) == -EBADMSG);
	group.node = 1;
	check(saved());
	flip("snapshot", 2 * SNAPSHOT_BLOCK);
	check(transfer(&(struct line){ .blocks = 0 }) == -EBADMSG && !saved());
	group.node = 1;
	check(!saved() && !close(open_file("damaged")));
}

static void transfer_ends_when_the_source_has_diverged(void)
{
	struct line line = { .diverges = true };

	begin();
	value(7, 1);
	trim(save);
	check(transfer(&line) == -ECONNRESET && !saved());
	check(line.received <= 2 * SNAPSHOT_BLOCK);
}

static void receiver_does_not_keep_its_diverged_snapshot_again(void)
{
	begin();
	value(7, 1);
	trim(save);
	check(!transfer(&(struct line){ .blocks = 0 }) && saved());
	diverge(2);
	check(transfer(&(struct line){ .blocks = 0 }) == -EILSEQ && !saved());
}

static const struct label own_label = { "own", "" };

/* Save a new state with a label, and return the snapshot's digest. */
static uint64_t save_next(struct store *st)
{
	struct paxosnl_sessions *t;
	struct snapshot s;
	uint64_t digest;

	value(7, ++state.count);
	check(!store_init(st, nl, "g") && !reader_sessions(st, group.prefix, &t));
	check(!store_save(st, t, &own_label, save, NULL) && !store_find(st, &s));
	paxosnl_sessions_close(t);
	digest = snapshot_digest(&s);
	snapshot_close(&s);
	return digest;
}

/* Returns UINT64_MAX if there is no such file. */
static uint64_t instance_in(const char *name)
{
	const int fd = open_file(name);
	const uint64_t instance = snapshot_peek(fd);

	close(fd);
	return instance;
}

static bool refuses(const struct store *st, uint64_t digest)
{
	const struct quarantine q = store_quarantine(st);

	return quarantine_refuses(&q, digest);
}

static uint64_t pass(struct store *st, uint64_t instance, const struct label *label)
{
	uint64_t ahead;

	check(!store_note_passed(st, true, instance, label, &ahead));
	return ahead;
}

static void carried_copy_of_a_diverged_snapshot_is_refused(void)
{
	struct snapshot s;
	uint64_t upto = 2;
	struct store st;

	begin();
	save_next(&st);
	check(!transfer(&(struct line){ .blocks = 0 }) && !store_init(&st, nl, "g"));
	check(!store_quarantine_state(&st, PAXOSNL_STATE_DIVERGED, &own_label));
	group.node = 1;
	append(PAXOS_KIND_CLOSE, 7, 2);
	check(!store_init(&st, nl, "g") && carry_state(&st, &upto, false) == 1);
	check(!store_find(&st, &s) && s.instance == 2);
	check(transfer(&(struct line){ .blocks = 0 }) == -EILSEQ && !saved());
	/* The helper refuses the next offer of that file, and asks for a save. */
	check(!store_init(&st, nl, "g") && refuses(&st, snapshot_digest(&s)));
	snapshot_close(&s);
	/* This state differs only in the block that it shares with the sessions. */
	group.node = 1;
	state.bytes[LENGTH - 1]++;
	state.count--;
	save_next(&st);
	check(!transfer(&(struct line){ .blocks = 0 }) && saved() == 3);
}

static void idle_state_that_is_older_than_the_divergence_returns(void)
{
	struct store st;
	uint64_t upto;

	begin();
	save_next(&st);
	check(!transfer(&(struct line){ .blocks = 0 }) && !store_init(&st, nl, "g"));
	check(!store_quarantine_state(&st, PAXOSNL_STATE_DIVERGED, &own_label));
	for (upto = 2; upto <= 4; upto++) {
		group.node = 1;
		append(PAXOS_KIND_CLOSE, 7 + upto, upto);
		check(!store_init(&st, nl, "g") && carry_state(&st, &upto, false) == 1);
		check(transfer(&(struct line){ .blocks = 0 }) == (upto < 4 ? -EILSEQ : 0));
	}
	check(saved() == 4);
}

static void first_and_newest_rejected_snapshots_stay_until_replaced(void)
{
	struct store st;
	int i;

	begin();
	for (i = 0; i < 3; i++)
		check(!store_reject(&st, save_next(&st), &own_label));
	check(!saved() && instance_in("rejected") == 1 && instance_in("rejected.last") == 3);
	check(pass(&st, 2, &own_label) == 3 && instance_in("rejected.last") == 3);
	check(!pass(&st, 3, &own_label) && open_file("rejected") < 0);
	check(open_file("rejected.last") < 0);
}

static void only_its_application_ends_a_rejection_at_a_decided_instance(void)
{
	struct store st;

	begin();
	value(8, 1);
	check(!store_reject(&st, save_next(&st), &own_label));
	check(!pass(&st, 2, &(struct label){ "other", "" }) && instance_in("rejected") == 2);
	group.prefix = 1;
	check(pass(&st, 2, &own_label) == 2 && instance_in("rejected") == 2);
}

/* While this directory exists, the record cannot be written. */
#define RECORD	"\"$PAXOS_STATE_DIR\"/g.node1/quarantine"

static void divergence_is_recorded_at_the_second_try(void)
{
	struct store st;
	uint64_t digest;

	begin();
	digest = save_next(&st);
	check(!system("mkdir " RECORD));
	check(store_quarantine_state(&st, PAXOSNL_STATE_DIVERGED, &own_label) && !saved());
	check(!system("rmdir " RECORD));
	check(!store_quarantine_state(&st, PAXOSNL_STATE_DIVERGED, &own_label));
	check(refuses(&st, digest));
}

static void rejected_snapshot_counts_without_its_record(void)
{
	struct store st;
	uint64_t digest;

	begin();
	digest = save_next(&st);
	check(!system("mkdir " RECORD) && store_reject(&st, digest, &own_label));
	check(!system("rmdir " RECORD) && pass(&st, 0, &own_label) == 1);
	check(!store_reject(&st, save_next(&st), &own_label));
	check(instance_in("rejected") == 1 && refuses(&st, digest));
}

static void divergence_leaves_the_snapshot_of_another_log(void)
{
	struct store st;

	begin();
	save_next(&st);
	group.identity[0]++;
	diverge(1);
	check(instance_in("snapshot") == 1 && open_file("diverged") < 0);
}

static void scrub_reads_an_unreadable_index_again(void)
{
	struct scrub_job job = { .requested = true };
	struct store st;

	begin();
	save_next(&st);
	failing_reads = 1;
	check(scrub_files(&st, &job) && !failing_reads && !job.pass.damaged && saved());
	failing_reads = 2;
	check(scrub_files(&st, &job) && job.pass.damaged && !saved());
}

static void transfer_needs_the_key_and_finds_each_change(void)
{
	static const size_t tagged[] = { 1, 20, 40, 50, 60, 1000 };
	size_t i;

	begin();
	value(7, 1);
	trim(save);
	check(transfer(&(struct line){ .other_key = true }) == -ECONNRESET);
	for (i = 0; i < ARRAY_SIZE(tagged); i++)
		check(transfer(&(struct line){ .flip = tagged[i] }) == -EKEYREJECTED);
	check(transfer(&(struct line){ .flip = SNAPSHOT_BLOCK }) == -EBADMSG);
	check(transfer(&(struct line){ .least = 2 }) == -ENODATA && !saved());
}

static void encrypted_transfer_finds_each_change(void)
{
	/* After the source's nonce and its tag come zeros, nonce, tag and length; later a block. */
	static const size_t sealed[] = { 33, 40, 60, 70, 1000, SNAPSHOT_BLOCK };
	struct line line = { .blocks = 0 };
	size_t i;

	begin();
	value(7, 1);
	state.count = 1;
	trim(save);
	encrypts_in[2] = 1;
	for (i = 0; i < ARRAY_SIZE(sealed); i++)
		check(transfer(&(struct line){ .flip = sealed[i] }) == -EKEYREJECTED);
	check(!transfer(&line) && line.received > LENGTH);
	check(!restart(&application) && state.count == 1);
	encrypts_in[2] = 0;
}

static void source_that_encrypts_sends_nothing_in_the_clear(void)
{
	struct line line = { .blocks = 0 };
	unsigned int request;
	int rc;

	begin();
	value(7, 1);
	trim(save);
	/* It begins before the hello, before the index, and before each of the first two blocks. */
	for (request = 1; request <= 5; request++) {
		encrypts_in[1] = request;
		rc = transfer(&line);
		encrypts_in[1] = 0;
		check((rc == -ECONNRESET || rc == -EPIPE) && !saved());
		check(line.received <= (request < 4 ? 0 : request - 3) * SNAPSHOT_BLOCK);
	}
	/* The receiver begins after its two requests for the connection's keys. */
	encrypts_in[2] = 3;
	rc = transfer(&line);
	encrypts_in[2] = 0;
	check(rc == -EPROTONOSUPPORT && !line.received);
}

static void encrypted_message_may_follow_signs_of_life(void)
{
	struct transfer from = { .source = true, .key.encrypted = true, .messages = 3 }, to = from;
	uint64_t length = 77;
	int fd[2];

	check(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd));
	from.fd = fd[0];
	to.fd = fd[1];
	to.source = false;
	check(write(from.fd, "\0\0\0", 4) == 4);
	check(!transfer_put_rest(&from, &length, sizeof(length), 4));
	length = 0;
	check(!transfer_get(&to, &length, sizeof(length)) && length == 77);
	close(fd[0]);
	close(fd[1]);
}

static void clones_with_one_transfer_key_share_no_nonce(void)
{
	const struct transfer_key key = { .encrypted = true };
	struct record_head head[2];
	char text[] = "ab";

	record_seal(&key, 7, &head[0], &text[0], &text[0], 1);
	record_seal(&key, 7, &head[1], &text[1], &text[1], 1);
	check(memcmp(head[0].nonce, head[1].nonce, sizeof(head->nonce)));
	check(record_open(&key, 7, &head[0], &text[0], 1) && text[0] == 'a');
	check(!record_open(&key, 9, &head[1], &text[1], 1));
}

/*
 * If the source always used the same nonce, a host without the key could replay the recorded
 * messages of a receiver and so get the snapshot.
 */
static void each_transfer_gets_another_nonce_from_the_source(void)
{
	struct line first = { .blocks = 0 }, second = first;

	begin();
	value(7, 1);
	trim(save);
	check(!transfer(&first) && !transfer(&second) && first.nonce != second.nonce);
}

static int callers[3];

int __wrap_tcp_connect_begin(const struct tcp_caller *from, const struct paxosnl_address *to)
{
	return callers[to->port];
}

/* The members answer from the last to the first, and the second one closes its connection. */
static void members_are_asked_at_once(void)
{
	const struct paxosnl_member member[3] = { [1].address.port = 1, [2].address.port = 2 };
	struct transfer_hello hello;
	struct reply reply[3];
	struct store st;
	int fd[3][2], i;

	begin();
	value(7, 1);
	trim(save);
	flip_in = 0;
	check(!store_init(&st, nl, "g"));
	for (i = 0; i < 3; i++) {
		check(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd[i]));
		callers[i] = fd[i][0];
	}
	close(fd[1][1]);
	if (!fork()) {
		for (i = 2; i >= 0; i -= 2) {
			struct transfer t = { fd[i][1] };

			close(fd[i][0]);
			if (!transfer_read(&t, &hello, sizeof(hello)))
				answer_member(&t, &st, &hello);
		}
		_exit(0);
	}
	close(fd[0][1]);
	close(fd[2][1]);
	ask_all(&st, member, 7, WANT_HOLDINGS, HOLDINGS_QUICK, reply);
	check(!reply[0].error && reply[1].error == -EPIPE && !reply[2].error);
	check(reply[0].has.state == 1 && !reply[1].has.state && reply[2].has.state == 1);
	wait(NULL);
}

static void wait_for_a_hanging_save_ends(void)
{
	struct store st;
	int lock;

	begin();
	value(7, 1);
	check(!store_init(&st, nl, "g"));
	lock = store_lock(&st, "lock", LOCK_EX);
	nl->lock_patience = 20;
	check(paxosnl_snapshot_save(nl, "g", 1, NULL, NULL) == -ETIMEDOUT && !saved());
	close(lock);
	check(!paxosnl_snapshot_save(nl, "g", 1, NULL, NULL) && saved() == 1);
	nl->lock_patience = 0;
}

static void refused_receiver_makes_the_application_save(void)
{
	struct reader *r;

	begin();
	check(!reader_open(&r, nl, "g", &application, NULL));
	fill(1);
	check(!catch_up(r));
	fill(2);
	check(transfer(&(struct line){ .least = 3 }) == -ENODATA);
	group.node = 1;
	check(!catch_up(r) && saved() == 1);
	check(transfer(&(struct line){ .least = 2 }) == -ENODATA);
	group.node = 1;
	usleep(50000);
	check(!catch_up(r) && saved() == 2);
	fill(3);
	usleep(50000);
	check(!catch_up(r) && saved() == 2);
	reader_close(r);
}

static bool lacks_snapshot(void)
{
	struct trim_view v;
	struct store st;

	check(!store_init(&st, nl, "g"));
	store_view(&st, &v, NULL);
	return health_lacks_snapshot(&v);
}

static void sessions_do_not_hide_the_loss_of_a_state(void)
{
	begin();
	group.trim_policy = PAXOS_TRIM_KEEP;
	fill(1);
	check(!restart(&application));
	flip("snapshot", 1);
	check(restart(&application) == -EBADMSG);
	fill(2);
	trim(NULL);
	check(lacks_snapshot());
	trim(save);
	check(!lacks_snapshot());
	/* A later group with this name has no application, until one waits for its state. */
	group.identity[0]++;
	group.trim = 0;
	trim(NULL);
	check(!lacks_snapshot());
	check(restart(&application) == -ENODATA && lacks_snapshot());
}

static void source_without_an_application_sends_its_latest_sessions(void)
{
	begin();
	value(7, 1);
	trim(NULL);
	value(7, 2);
	group.trim_policy = PAXOS_TRIM_AFTER_SNAPSHOT;
	check(transfer(&(struct line){ .least = 1 }) == -ENODATA);
	group.trim_policy = PAXOS_TRIM_KEEP;
	check(!transfer(&(struct line){ .least = 1 }) && saved() == 2);
}

/* The application has reported instance 2 of 10, and has stopped. */
static void begin_stopped(struct store *st)
{
	begin();
	group.trim_policy = PAXOS_TRIM_AUTO;
	value(7, 1);
	fill(10);
	check(!store_init(st, nl, "g") && !store_note_durable(st, 2, &(struct label){ "", "" }));
}

static bool needs_state(struct store *st)
{
	struct rebuild_view v;
	struct node_facts f;

	facts_read_log(st, &f, NULL);
	facts_read_repair(st, &f);
	v = node_view(&f);
	return rebuild_needs_state(&v);
}

static void passed_node_has_its_sessions_and_the_mark_but_no_state(void)
{
	const struct trim_plan plan = { 8, TRIM_BY_COPIES };
	struct holdings h;
	struct snapshot s;
	struct store st;

	begin_stopped(&st);
	check(!store_find_durable(&st, &s));
	syncs = 0;
	/* The sessions, the mark, and the directory. */
	check(!plan_prepare(&st, &s, &plan) && syncs == 3);
	snapshot_close(&s);
	group.trim = 8;
	check(!store_update(&st) && !needs_state(&st));
	check(!holdings_read(&st, HOLDINGS_QUICK, &h) && h.application && !h.state && !h.durable);
	check(!holdings_read(&st, HOLDINGS_COPY, &h) && h.passed && !h.copy_instance);
	check(!needs_state(&st));
	check(!holdings_read(&st, HOLDINGS_FETCH, &h) && needs_state(&st));
}

static void only_a_running_position_or_an_intact_snapshot_is_a_copy(void)
{
	struct holdings h;
	struct store st;
	int fd = -1;

	begin_stopped(&st);
	check(!holdings_read(&st, HOLDINGS_COPY, &h) && h.state == 2 && !h.copy_instance);
	check(!store_keep_running(&st, &fd));
	check(!holdings_read(&st, HOLDINGS_COPY, &h) && h.live && h.copy_instance == 2);
	store_end_saving(fd);
	check(!snapshot_save_as(nl, "g", 5, NULL, save, NULL));
	check(!holdings_read(&st, HOLDINGS_COPY, &h) && !h.live && h.copy_instance == 5);
	/* The time of a file's change may have steps of 10 ms. */
	usleep(20000);
	fd = open_file("snapshot");
	check(pwrite(fd, "x", 1, 100) == 1 && !close(fd));
	check(!holdings_read(&st, HOLDINGS_COPY, &h) && !h.copy_instance);
}

static struct application_state judged(const struct store *st)
{
	const struct node_facts f = facts_begin(st, FACTS_APPLICATION);

	return application_judge(&f.application);
}

static uint64_t state_size(const struct store *st)
{
	const struct node_facts f = facts_begin(st, FACTS_ROOM);

	return node_state_size(&f);
}

static void hung_application_is_no_copy_and_an_older_one_never_hangs(void)
{
	struct condition c = { .vitals = { nl_now(), 1234 } };
	struct condition_slot slot = { .fd = -1 };
	struct store st;
	int fd = -1;

	begin_stopped(&st);
	check(!store_keep_running(&st, &fd) && !store_show_condition(&st, &slot, &c));
	check(judged(&st).running && state_size(&st) == 1234);
	c.vitals.alive_at = 1;
	check(!store_show_condition(&st, &slot, &c));
	check(judged(&st).hung_for && !judged(&st).running);
	store_end_saving(slot.fd);
	check(!judged(&st).hung_for && state_size(&st) == 1234);
	/* Without vitals, only the texts are written, as by release 0.4. */
	slot.fd = -1;
	check(!store_show_condition(&st, &slot, &(struct condition){ 0 }));
	check(!judged(&st).hung_for && judged(&st).running && !state_size(&st));
	store_end_saving(slot.fd);
	store_end_saving(fd);
}

static void vitals_have_the_oldest_sign_of_life_and_the_largest_state(void)
{
	const struct vitals told[] = { { 9, 10, 1 }, { 0, 30, 2 }, { 7, 0, 0 }, { 8, 20, 3 } };
	struct condition_slot slot[ARRAY_SIZE(told)];
	struct store st;
	size_t i;

	begin_stopped(&st);
	for (i = 0; i < ARRAY_SIZE(told); i++) {
		const struct condition c = { .vitals = told[i] };

		slot[i] = (struct condition_slot){ .fd = -1 };
		check(!store_show_condition(&st, &slot[i], &c));
	}
	check(store_vitals(&st).alive_at == 7);
	check(store_vitals(&st).size == 30 && store_vitals(&st).device == 2);
	condition_release(&slot[1]);
	condition_release(&slot[2]);
	check(store_vitals(&st).alive_at == 8 && store_vitals(&st).size == 20);
	condition_release(&slot[0]);
	condition_release(&slot[3]);
}

static void child_replaces_the_report_of_its_parent_but_of_no_other_process(void)
{
	const struct condition old = { PAXOSNL_HEALTH_FAULT, .vitals = { 1 } };
	struct condition_slot parent = { .fd = -1 }, child = { .fd = -1, .is_inherited = true };
	struct condition all[CONDITIONS_MAX];
	struct store st;

	begin_stopped(&st);
	check(!store_show_condition(&st, &parent, &old));
	check(!store_show_condition(&st, &child, &(struct condition){ .vitals = { 5 } }));
	check(store_find_conditions(&st, all) == 1 && all[0].level == PAXOSNL_HEALTH_GOOD);
	check(store_vitals(&st).alive_at == 5);
	check(!store_show_condition(&st, &parent, &old) && store_find_conditions(&st, all) == 2);
	condition_release(&parent);
	condition_release(&child);
}

/* With copy-on-write, a full disk refuses even to overwrite. A limit of 0 bytes does the same. */
static void show_on_full_disk(struct store *st, struct condition_slot *slot,
			      const struct condition *c)
{
	struct rlimit usual;
	int rc;

	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &usual);
	setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 0, usual.rlim_max });
	rc = store_show_condition(st, slot, c);
	setrlimit(RLIMIT_FSIZE, &usual);
	check(!rc);
}

static bool shows_only(const struct store *st, uint64_t level, const char *text)
{
	struct condition all[CONDITIONS_MAX];

	return store_find_conditions(st, all) == 1 && all[0].level == level &&
	       !strcmp(all[0].says.text, text) && !*all[0].says.remedy == !*text;
}

static void full_disk_shows_no_stale_text_or_vitals(void)
{
	const struct condition alarm = { PAXOSNL_HEALTH_ALARM, { "new", "mend" }, { 3 } };
	struct condition c = { PAXOSNL_HEALTH_WARNING, { "old", "wait" }, { 1 } };
	struct condition_slot slot = { .fd = -1 };
	struct store st;

	begin_stopped(&st);
	check(!store_show_condition(&st, &slot, &c) && store_vitals(&st).alive_at == 1);
	c.vitals.alive_at = 2;
	show_on_full_disk(&st, &slot, &c);
	check(shows_only(&st, c.level, "old") && !store_vitals(&st).alive_at);
	show_on_full_disk(&st, &slot, &alarm);
	show_on_full_disk(&st, &slot, &alarm);
	check(shows_only(&st, alarm.level, ""));
	check(!store_show_condition(&st, &slot, &alarm));
	check(shows_only(&st, alarm.level, "new") && store_vitals(&st).alive_at == 3);
	/* The successor does not inherit the text. */
	condition_release(&slot);
	show_on_full_disk(&st, &slot, &c);
	check(shows_only(&st, c.level, "") && !store_vitals(&st).alive_at);
	condition_release(&slot);
}

static void only_a_save_or_a_load_tells_progress(void)
{
	struct condition_slot slot = { .fd = -1 };
	struct store st;
	struct fixed f;
	int work;

	begin_stopped(&st);
	work = store_begin_saving(&st);
	check(!store_fix_base(&st, 5, NULL, &f) && !judged(&st).progress_at);
	store_note_progress(&st);
	check(judged(&st).progress_at);
	store_end_saving(f.fd);
	check(!judged(&st).progress_at);
	check(!store_show_condition(&st, &slot, &(struct condition){ .vitals = { 7000 } }));
	check(judged(&st).progress_at == 7);
	store_end_saving(work);
	check(!judged(&st).progress_at);
	store_end_saving(slot.fd);
}

static void overtaken_save_ends_the_wait_for_a_proof(void)
{
	struct holdings h;
	struct store st;
	struct fixed f;
	int fd = -1;

	begin_stopped(&st);
	check(!store_keep_running(&st, &fd) && !store_fix_base(&st, 5, NULL, &f));
	store_note_progress(&st);
	check(!store_note_durable(&st, 8, &(struct label){ "", "" }));
	check(!holdings_read(&st, HOLDINGS_PROVEN, &h) && h.durable && !h.state);
	group.trim = 6;
	check(!holdings_read(&st, HOLDINGS_PROVEN, &h) && !h.durable && h.state == 8);
	store_end_saving(fd);
	check(!holdings_read(&st, HOLDINGS_PROVEN, &h) && h.durable && !h.state);
	store_end_saving(f.fd);
}

static void retry_does_not_hide_a_failing_save(void)
{
	struct holdings h;
	struct store st;
	int work;

	begin_stopped(&st);
	store_ask_save(&st);
	work = store_begin_saving(&st);
	store_note_unsaved(&st, -EIO);
	store_note_unsaved(&st, -EAGAIN);
	check(!judged(&st).overdue);
	store_note_unsaved(&st, -EIO);
	store_ask_save(&st);
	check(!holdings_read(&st, HOLDINGS_QUICK, &h) && h.down);
	check(!snapshot_save_as(nl, "g", 5, NULL, save, NULL) && !judged(&st).overdue);
	store_end_saving(work);
}

static void save_of_unknown_size_leaves_the_reserve(void)
{
	struct store st;

	begin_stopped(&st);
	disk_room = LENGTH + ROOM_SMALL_FILES / 2;
	check(snapshot_save_as(nl, "g", 5, NULL, save, NULL) == -ENOSPC && store_is_empty(&st));
	disk_room += ROOM_SMALL_FILES;
	check(!snapshot_save_as(nl, "g", 5, NULL, save, NULL));
	disk_room = 0;
}

static int load_or_refuse(FILE *file, void *result)
{
	check(!fseek(file, 0, SEEK_END) && ftell(file) == sizeof(state));
	rewind(file);
	return *(int *)result ? : load(file, NULL);
}

static void failed_load_from_a_stream_is_repeated(void)
{
	const struct paxosnl_application streams = { apply, save, load_or_refuse };
	int result = -ENOSPC;
	struct reader *r;

	begin();
	value(1, 1);
	state.count = 1;
	check(!snapshot_save_as(nl, "g", 1, NULL, save, NULL));
	state.count = 0;
	group.trim = 1;
	check(!reader_open(&r, nl, "g", &streams, &result));
	reader_serve(r, &(struct paxosnl_service){ sizeof(struct paxosnl_service) });
	check(reader_step(r) == -ENODATA && !r->broken && !reader_instance(r) && !r->saved);
	result = 0;
	r->load_at = 0;
	check(reader_step(r) >= 0 && reader_instance(r) == 1 && state.count == 1);
	reader_close(r);
}

static void copy_counts_only_from_this_group_and_incarnation(void)
{
	static struct survey sv;
	struct store st;
	uint32_t i;

	begin_stopped(&st);
	sv = (struct survey){ &st, .up = 30, .answered = 30 };
	for_each_index(i, sv.up) {
		sv.member[i].has_incarnation = true;
		sv.reply[i].has = (struct holdings){
			.state = 9, .extended = true, .copy_instance = 9,
		};
	}
	sv.reply[2].has = (struct holdings){ .state = 9, .durable = true };
	sv.reply[3].has.identity[15] = 1;
	sv.reply[4].has.incarnation[15] = 1;
	for_each_index(i, sv.up)
		check(survey_members(&sv, 0, false).copy[i] == (i == 1 ? 9 : 0));
}

int main(void)
{
	if (!mkdtemp(root) || setenv("PAXOS_STATE_DIR", root, 1))
		return 2;
	run(copies_after_a_snapshot_are_skipped);
	run(forgotten_session_delivers_nothing_after_a_snapshot);
	run(reader_saves_at_a_quarter_and_loads_after_a_gap);
	run(snapshot_is_never_replaced_by_less);
	run(application_loads_no_snapshot_without_its_state);
	run(application_that_never_saves_needs_a_state_too);
	run(snapshot_of_another_group_is_kept_and_not_used);
	run(kept_sessions_of_another_group_are_not_used);
	run(reader_saves_again_after_a_full_disk_and_after_damage);
	run(log_relies_only_on_a_durable_snapshot);
	run(undecided_instance_is_never_covered);
	run(sessions_do_not_replace_the_values_of_an_application);
	run(flipped_bit_in_any_part_is_found);
	run(later_version_is_refused_and_stays);
	run(flipped_bit_in_the_version_is_damage);
	run(client_learns_that_its_session_has_ended);
	run(session_that_was_closed_in_a_pause_is_replaced);
	run(outcome_in_a_forgotten_session_is_not_known);
	run(transfer_sends_only_missing_and_damaged_blocks);
	run(blocks_are_not_trusted_after_a_failed_flush);
	run(retirement_fails_if_its_file_is_not_flushed);
	run(long_transfer_flushes_seldom_and_heeds_a_failure);
	run(source_sets_aside_only_a_snapshot_that_is_damaged_there);
	run(transfer_ends_when_the_source_has_diverged);
	run(receiver_does_not_keep_its_diverged_snapshot_again);
	run(carried_copy_of_a_diverged_snapshot_is_refused);
	run(idle_state_that_is_older_than_the_divergence_returns);
	run(first_and_newest_rejected_snapshots_stay_until_replaced);
	run(only_its_application_ends_a_rejection_at_a_decided_instance);
	run(divergence_is_recorded_at_the_second_try);
	run(rejected_snapshot_counts_without_its_record);
	run(divergence_leaves_the_snapshot_of_another_log);
	run(scrub_reads_an_unreadable_index_again);
	run(transfer_needs_the_key_and_finds_each_change);
	run(encrypted_transfer_finds_each_change);
	run(source_that_encrypts_sends_nothing_in_the_clear);
	run(encrypted_message_may_follow_signs_of_life);
	run(clones_with_one_transfer_key_share_no_nonce);
	run(each_transfer_gets_another_nonce_from_the_source);
	run(members_are_asked_at_once);
	run(wait_for_a_hanging_save_ends);
	run(refused_receiver_makes_the_application_save);
	run(sessions_do_not_hide_the_loss_of_a_state);
	run(source_without_an_application_sends_its_latest_sessions);
	run(passed_node_has_its_sessions_and_the_mark_but_no_state);
	run(only_a_running_position_or_an_intact_snapshot_is_a_copy);
	run(hung_application_is_no_copy_and_an_older_one_never_hangs);
	run(vitals_have_the_oldest_sign_of_life_and_the_largest_state);
	run(child_replaces_the_report_of_its_parent_but_of_no_other_process);
	run(full_disk_shows_no_stale_text_or_vitals);
	run(only_a_save_or_a_load_tells_progress);
	run(overtaken_save_ends_the_wait_for_a_proof);
	run(retry_does_not_hide_a_failing_save);
	run(save_of_unknown_size_leaves_the_reserve);
	run(failed_load_from_a_stream_is_repeated);
	run(copy_counts_only_from_this_group_and_incarnation);
	return system("rm -r \"$PAXOS_STATE_DIR\"") ? 2 : finish();
}
