/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Internal functions for snapshots, used by the library and by paxosctl. If a function of type int
 * fails, it returns a negative errno. If the function takes a netlink handle (struct paxosnl) or a
 * struct store, it also leaves an error text in the handle. The exception is store_find_sessions(),
 * which may leave no text. See Documentation/spec/storage.rst.
 */
#ifndef PAXOSNL_SNAPSHOT_H
#define PAXOSNL_SNAPSHOT_H

#include <limits.h>

#include <linux/paxos_snapshot.h>

#include "logic/session.h"
#include "maintenance/node.h"

#define SNAPSHOT_MAGIC		"paxossn1"	/* the last character is the version */
#define SNAPSHOT_VERSION	1
#define SNAPSHOT_BLOCK		(256 * 1024)	/* bytes per block; each block has a checksum */
#define SNAPSHOT_SUM		32		/* bytes of a checksum */
#define SNAPSHOT_HAS_STATE	1
#define SNAPSHOT_DURABLE	2

/* Further values of &snapshot_trailer.flags, see segment.h. */
enum segment_kind {
	SEGMENT_VALUES = 3,
	SEGMENT_DISCARDED,	/* a tombstone: the values were never kept, or were given up */
	SEGMENT_LOST,		/* a tombstone: no member has them any more */
};

/**
 * struct snapshot_trailer - the end of a snapshot; numbers are big-endian
 * @base: the kernel's part
 * @instance: last instance that the snapshot covers
 * @state: length of the application's state in bytes
 * @sessions: number of sessions
 * @claims: number of claims for locks, and of the records that follow them
 * @horizon: a value can begin a session only if its sequence is above this number
 * @flags: SNAPSHOT_HAS_STATE; SNAPSHOT_DURABLE in the file "durable"; 0 = it has only sessions; or
 *	an enum segment_kind
 * @magic: SNAPSHOT_MAGIC
 * @checksum: checksum of the index (see below), from its first byte up to this field
 *
 * A snapshot consists of a body and an index. The body contains the application's state, the
 * sessions and the claims. The body is divided into blocks of SNAPSHOT_BLOCK bytes. The index
 * contains a checksum for each block, and ends with this trailer.
 */
struct snapshot_trailer {
	struct paxos_base base;
	uint64_t instance;
	uint64_t state;
	uint64_t sessions;
	uint64_t claims;
	uint64_t horizon;
	uint64_t flags;
	char magic[8];
	uint8_t checksum[SNAPSHOT_SUM];
};

/**
 * struct snapshot - an open snapshot, whose index has been verified
 * @fd: its file, -1 = none
 * @offset: where it begins in that file; only a backup has something before it
 * @remote: @fd is a connection to the service, which has the file
 * @index: the index, allocated
 * @index_length: its length in bytes
 * @base: the kernel's part, in @index
 * @instance: as in the trailer
 * @state: as in the trailer
 * @sessions: as in the trailer
 * @claims: as in the trailer
 * @horizon: as in the trailer
 * @has_state: the snapshot contains the state of an application
 * @durable: it contains none, but a service on this host has flushed one, see durable.c
 * @segment: the kind of a segment, 0 = it is none
 * @after: the range of a segment begins above this instance; the trailer has it as the horizon
 * @body: length of the body in bytes
 * @blocks: number of blocks of the body
 * @error: negative errno from reading or writing a block, 0 = none; -EBADMSG means damage
 * @version: version of the file's format, if snapshot_open() has returned -EPROTONOSUPPORT
 * @progress: snapshot_copy() calls it with @data after each block, NULL = none
 * @data: see @progress
 */
struct snapshot {
	int fd;
	uint64_t offset;
	bool remote;
	uint8_t *index;
	size_t index_length;
	const struct paxos_base *base;
	uint64_t instance;
	uint64_t state;
	uint64_t sessions;
	uint64_t claims;
	uint64_t horizon;
	bool has_state;
	bool durable;
	enum segment_kind segment;
	uint64_t after;
	uint64_t body;
	uint64_t blocks;
	int error;
	unsigned int version;
	paxosnl_progress_cb progress;
	void *data;
};

/* The end of an error text. Its arguments are &snapshot.version and SNAPSHOT_VERSION. */
#define SNAPSHOT_IS_LATER \
	"has the format of version %u, and this release reads version %u: install a later release"

/* snapshot.c: one file */

[[nodiscard]] int snapshot_write(int fd, const struct paxos_base *base,
				 const struct paxosnl_sessions *t, const struct label *label,
				 paxosnl_state_cb save, void *data);
[[nodiscard]] int snapshot_write_leaving(int fd, uint64_t reserve, const struct paxos_base *base,
					 const struct paxosnl_sessions *t,
					 const struct label *label, paxosnl_state_cb save,
					 void *data);
[[nodiscard]] int snapshot_write_segment(int fd, uint64_t reserve,
					 const struct snapshot_trailer *trailer, const void *body);
[[nodiscard]] int snapshot_check_room(int fd, uint64_t bytes, uint64_t reserve);
[[nodiscard]] int snapshot_write_at(int fd, const void *bytes, size_t length, uint64_t at);
[[nodiscard]] int snapshot_write_block(int fd, const void *bytes, size_t length, uint64_t block);
[[nodiscard]] int snapshot_parse(struct snapshot *s);
uint8_t *snapshot_public_index(const struct snapshot *s, uint64_t hash);
[[nodiscard]] int snapshot_open(struct snapshot *s, int fd);
[[nodiscard]] int snapshot_open_part(struct snapshot *s, int fd, uint64_t offset, uint64_t size);
uint64_t snapshot_peek(int fd);
uint64_t snapshot_digest(const struct snapshot *s);
[[nodiscard]] int snapshot_state_digest(const struct snapshot *s, uint64_t *digest);
void snapshot_close(struct snapshot *s);
size_t snapshot_block_length(const struct snapshot *s, uint64_t block);
[[nodiscard]] bool snapshot_block_is_intact(const struct snapshot *s, uint64_t block,
					    const void *bytes);
[[nodiscard]] int snapshot_read_unverified(const struct snapshot *s, int fd, uint64_t block,
					   void *bytes);
[[nodiscard]] int snapshot_read_block(const struct snapshot *s, int fd, uint64_t block,
				      void *bytes);
[[nodiscard]] int snapshot_read_state(struct snapshot *s, paxosnl_state_cb load, void *data);
[[nodiscard]] int snapshot_read_sessions(struct snapshot *s, struct paxosnl_sessions *t);
[[nodiscard]] int snapshot_read_label(struct snapshot *s, struct label *label);
[[nodiscard]] int snapshot_copy(struct snapshot *s, int to);

/* spool.c: the state of a service in a file of its own; only spool_error() leaves a text */

int spool_open(const char *dir);
int spool_error(struct paxosnl *nl, int error);
[[nodiscard]] int spool_fill(int fd, paxosnl_file_cb cb, void *data);
[[nodiscard]] int spool_save_cb(FILE *to, void *fd);
[[nodiscard]] int spool_copy(const char *dir, uint64_t reserve, struct snapshot *s,
			     struct snapshot *copy);

/* base.c: requests to the kernel */

/**
 * struct transfer_key - the key for one transfer of a snapshot between two nodes
 * @has_id: @id is valid; if false, base_derive_key() gets @id from the kernel
 * @encrypted: the transfer is encrypted
 * @id: tells which of the group's keys is used to derive @bytes
 * @nonces: two strings of random bytes; the snapshot's receiver makes one, and its sender makes the
 *	other
 * @bytes: the key
 */
struct transfer_key {
	bool has_id;
	bool encrypted;
	uint32_t id;
	uint8_t nonces[2][PAXOS_NONCES_LEN / 2];
	uint8_t bytes[PAXOS_KEY_LEN];
};

int base_get(struct paxosnl *nl, const char *group, uint64_t instance, struct paxos_base *base);
[[nodiscard]] int base_put(struct paxosnl *nl, uint8_t command, const char *group,
			   const struct snapshot *s);
[[nodiscard]] int base_put_entry(struct paxosnl *nl, const char *group,
				 const struct paxosnl_entry *entry);
int base_derive_key(struct paxosnl *nl, const char *group, struct transfer_key *key);

/* directory.c: the directory of a node */

/**
 * struct store - the snapshots of a node
 * @nl: a handle
 * @name: name of the group
 * @group: state of the group at the time of store_init(); its strings are not valid
 * @dir: path of the directory
 */
struct store {
	struct paxosnl *nl;
	const char *name;
	struct paxosnl_group group;
	char dir[PATH_MAX - 64];
};

const char *store_root(void);
int store_init(struct store *st, struct paxosnl *nl, const char *name);
int store_update(struct store *st);
const char *store_path(const struct store *st, const char *file, char path[PATH_MAX]);
int store_error(struct store *st, int error, const char *verb, const char *file);
int store_lock(struct store *st, const char *file, int how);
void store_unlock(int lock);
[[nodiscard]] int store_sync(const char *dir);
[[nodiscard]] int store_flush(struct store *st);
int store_find(struct store *st, struct snapshot *s);
bool store_is_empty(const struct store *st);
bool store_is_later(const struct store *st);
int store_find_sessions(struct store *st, struct snapshot *s);
[[nodiscard]] int store_write_stateless(struct store *st, const char *file,
					const struct paxosnl_sessions *t,
					const struct label *label);
[[nodiscard]] int store_save_sessions(struct store *st, const struct paxosnl_sessions *t);
[[nodiscard]] int store_rename_open(struct store *st, const char *file, const char *aside, int fd);
[[nodiscard]] int store_set_damaged(struct store *st, const char *file, const char *aside, int fd,
				    int how);
int store_unreadable(struct store *st, const struct snapshot *s, int error);
[[nodiscard]] int store_commit(struct store *st, const char *file, const struct snapshot *s);
[[nodiscard]] int store_commit_sessions(struct store *st, const char *file,
					const struct snapshot *s);
[[nodiscard]] int store_import(struct store *st, struct snapshot *s);
int label_refuse(struct paxosnl *nl, const char *what, const struct label *found,
		 const struct label *own);
[[nodiscard]] int store_check_label(struct store *st, struct snapshot *s, const struct label *own);
[[nodiscard]] int store_save(struct store *st, const struct paxosnl_sessions *t,
			     const struct label *label, paxosnl_state_cb save, void *data);
[[nodiscard]] int store_save_beside(struct store *st, const struct paxos_base *base,
				    const struct paxosnl_sessions *t, const struct label *label,
				    paxosnl_state_cb save, void *data);
[[nodiscard]] int store_install(struct store *st, const struct snapshot *s);

/* durable.c: the position of a service that keeps its state on disk */

int store_find_durable(struct store *st, struct snapshot *s);
uint64_t store_peek(const struct store *st);
bool store_has_position(const struct store *st);
bool store_is_below(const struct store *st, uint64_t instance);
int store_find_newest(struct store *st, struct snapshot *s);
uint64_t store_saved(struct store *st);
[[nodiscard]] int durable_check_label(struct store *st, struct snapshot *durable,
				      const struct label *own);
[[nodiscard]] int store_note_durable(struct store *st, uint64_t instance,
				     const struct label *label);
[[nodiscard]] int store_withdraw_durable(struct store *st, uint64_t instance,
					 const struct label *label);
bool store_has_sessions(struct store *st, uint64_t trim);
[[nodiscard]] int store_keep_sessions(struct store *st, struct snapshot *durable, uint64_t trim);

/* quarantine.c: states and snapshots that the application has declared bad */

struct quarantine store_quarantine(const struct store *st);
[[nodiscard]] int store_quarantine_state(struct store *st, enum paxosnl_quarantine what,
					 const struct label *label);
[[nodiscard]] int store_end_quarantine(struct store *st);
bool store_keeps_rejected(struct store *st);
[[nodiscard]] int store_reject(struct store *st, uint64_t digest, const struct label *label);
uint64_t store_end_rejections(struct store *st, uint64_t instance, const struct label *label);
[[nodiscard]] int store_check_fetched(struct store *st, const struct snapshot *s);
[[nodiscard]] int store_check_recall(struct store *st, uint64_t recalls);

/* activity.c: what that service is doing */

/**
 * struct fixed - a save whose state is not written yet
 * @fd: the lock that shows it, or the connection to paxosd
 * @base: the kernel's part of the snapshot, unless paxosd has that
 */
struct fixed {
	int fd;
	struct paxos_base base;
};

int store_begin_saving(struct store *st);
void store_end_saving(int fd);
bool store_is_saving(struct store *st);
int store_keep_running(struct store *st, int *fd);
[[nodiscard]] int store_fix_base(struct store *st, uint64_t instance, const struct label *label,
				 struct fixed *f);
void store_note_progress(const struct store *st);
[[nodiscard]] int store_keep_after(struct store *st, uint64_t instance, bool needed);
void store_heed_saves(int lock);
bool store_heeds_save(const struct store *st, const struct fixed *f);
bool activity_is_attached(const struct store *st);
bool activity_is_flocked(const struct store *st);
void activity_read_save(const struct store *st, struct application_facts *a);
uint64_t activity_lowest_frozen(const struct store *st, uint64_t from);
uint64_t activity_lowest_backup(const struct store *st, uint64_t from);
uint64_t activity_lowest_moving(const struct store *st, uint64_t from);

/* want.c: who waits for the state of an application, and which entries the node has skipped */

/**
 * struct answers - the search for an application before the first trim; bit N - 1 is node N
 * @identity: identity of the group
 * @ever: members that have ever answered that they know of no application
 * @awaited: voters for whose answer the trim waits
 */
struct answers {
	uint8_t identity[16];
	uint64_t ever;
	uint64_t awaited;
};

struct answers store_answers(const struct store *st);
void store_note_answers(const struct store *st, const struct answers *a);
bool store_needs_answers(const struct store *st);
void store_ask_save(const struct store *st);
bool store_save_is_asked(const struct store *st);
void store_note_unsaved(const struct store *st, int error);
void store_note_need(const struct store *st);
void store_note_busy(const struct store *st);
void store_note_application(const struct store *st);
[[nodiscard]] int store_require_application(struct store *st);
[[nodiscard]] int store_flush_mark(struct store *st);
[[nodiscard]] int store_forget_application(const struct store *st);
uint64_t store_retired(const struct store *st);
[[nodiscard]] int store_note_retired(const struct store *st, uint64_t below);
void store_renew_application(const struct store *st);
void store_announce_application(struct store *st);
struct trim_view store_mark_view(const struct store *st);
int store_read_mark(const struct store *st);
void store_note_copy(const struct store *st, uint64_t instance);
void store_note_skipped(const struct store *st, uint64_t instance);
uint64_t store_skipped(const struct store *st);
bool want_read(const struct store *st, const char *file, void *bytes, size_t length);
struct save_request want_read_request(const struct store *st);
struct stamp want_read_stamp(const struct store *st, const char *file);
uint64_t want_read_copied(const struct store *st);

/* space.c */

struct disk_facts space_read_disk(const struct store *st, uint64_t device);
uint64_t store_lacks_room(const struct store *st, uint64_t bytes);
uint64_t store_reserve(const struct store *st);
[[nodiscard]] int store_make_room(struct store *st);

/* view.c: one reading of the directory */

/* The parts of &struct node_facts that come from locks and small files. */
enum facts_part {
	FACTS_ATTACHED		= 1 << 0,
	FACTS_VITALS		= 1 << 1,
	FACTS_SAVE		= 1 << 2,
	FACTS_REQUEST		= 1 << 3,
	FACTS_WORK		= 1 << 4,
	FACTS_HAS_POSITION	= 1 << 5,
	FACTS_DISK		= 1 << 6,
	FACTS_COPIED		= 1 << 7,
	FACTS_QUARANTINE	= 1 << 8,
	FACTS_APPLICATION = FACTS_ATTACHED | FACTS_VITALS | FACTS_SAVE | FACTS_REQUEST | FACTS_WORK,
	FACTS_ROOM = FACTS_ATTACHED | FACTS_VITALS | FACTS_HAS_POSITION | FACTS_DISK,
};

struct node_facts facts_begin(const struct store *st, unsigned int parts);
void facts_read(const struct store *st, struct node_facts *f, unsigned int parts);
int facts_read_log(struct store *st, struct node_facts *f, struct snapshot *s);
void facts_read_position(struct store *st, struct node_facts *f);
void facts_read_repair(struct store *st, struct node_facts *f);
bool store_is_copy(struct store *st);
int store_view(struct store *st, struct trim_view *v, struct snapshot *s);

/* failed.c: applications that have failed; @saves = the one that has the node's state */

/**
 * struct failed - the record of a failure
 * @identity: identity of the group
 * @incarnation: incarnation of the node
 * @instance: the entry that the application could not apply, or the snapshot that it could not load
 * @label: the application
 */
struct failed {
	uint8_t identity[16];
	uint8_t incarnation[16];
	uint64_t instance;
	struct label label;
};

const char *store_failed_file(bool saves);
int store_find_failed(const struct store *st, bool saves, struct failed *f);
[[nodiscard]] int store_note_failed(struct store *st, bool saves, uint64_t instance,
				    const struct label *label);
[[nodiscard]] int store_note_passed(struct store *st, bool saves, uint64_t instance,
				    const struct label *label, uint64_t *ahead);

/* remote.c: the store of a handle that goes through the service; @op is an enum paxos_access_op */

bool remote_is_away(int error);
int remote_find(struct store *st, uint32_t op, uint64_t file, struct snapshot *s);
[[nodiscard]] int remote_read_block(const struct snapshot *s, uint64_t block, void *bytes);
[[nodiscard]] int remote_save(struct store *st, uint64_t instance, const struct label *label,
			      paxosnl_state_cb save, void *data);
[[nodiscard]] int remote_fix_base(struct store *st, uint64_t instance, const struct label *label);
[[nodiscard]] int remote_upload(struct paxosnl *nl, int fd, paxosnl_state_cb save, void *data);
int remote_keep_running(struct store *st, int *fd);
void remote_note_progress(const struct store *st);
void remote_mark(const struct store *st, uint32_t op);
[[nodiscard]] int remote_durable(struct store *st, uint32_t op, uint64_t instance,
				 const struct label *label);
int remote_begin_saving(struct store *st);
bool remote_is_saving(struct store *st);

/* feed.c: the log after a snapshot */

/* A step reads at most this many entries, so that its caller can renew locks in between. */
#define READER_CHUNK	1024

/* Its arguments are the last instance that a program has read, and the last one before the gap. */
#define READER_LOST \
	"instance %" PRIu64 " is lost: a restore or recovery has kept the log only up to instance %" \
	PRIu64

int reader_feed(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t, uint64_t upto,
		paxosnl_delivery_cb cb, void *data);
int reader_feed_chunk(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t,
		      uint64_t upto, paxosnl_delivery_cb cb, void *data);
int reader_find(struct store *st, const struct paxosnl_sessions *t, struct snapshot *s);
int reader_sessions(struct store *st, uint64_t upto, struct paxosnl_sessions **tp);
void reader_keep_sessions(struct store *st, uint64_t trim);
int snapshot_sessions_at(struct store *st, uint64_t instance, bool has_state,
			 struct paxosnl_sessions **tp);
[[nodiscard]] int snapshot_save_frozen(struct store *st, const struct fixed *f,
				       const struct paxosnl_sessions *t, const struct label *label,
				       paxosnl_state_cb save, void *data);
[[nodiscard]] int snapshot_save_as(struct paxosnl *nl, const char *group, uint64_t instance,
				   const struct label *label, paxosnl_state_cb save, void *data);
[[nodiscard]] int snapshot_save_table(struct store *st, const struct paxosnl_sessions *t,
				      const struct label *label, paxosnl_state_cb save, void *data);

#endif /* PAXOSNL_SNAPSHOT_H */
