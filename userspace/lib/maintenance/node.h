/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* One reading of a node, and what trims and saves make of it. */
#ifndef PAXOSNL_NODE_H
#define PAXOSNL_NODE_H

#include "application.h"
#include "quarantine.h"
#include "room.h"
#include "trim.h"

/* The lowest states on their way from some instance on, as in &struct trim_activity. */
struct underway {
	uint64_t frozen;
	uint64_t backup;
	uint64_t snapshot;
	uint64_t moving;
};

/* The file system of the node's directory. The numbers are bytes. */
struct disk_facts {
	bool read_only;
	bool lacks_inodes;	/* fewer than ROOM_INODES are free */
	bool has_store;		/* the application's files are there too */
	uint64_t free;		/* UINT64_MAX = not known */
	uint64_t free_for_root;
	uint64_t snapshot;
	uint64_t received;	/* the part of its file that a save has written */
};

/* snapshot/view.c reads these. A fact that was not read is zero. */
struct node_facts {
	unsigned int parts;	/* those that were read, see enum facts_part */

	/* From the kernel, as in &struct paxosnl_group. */
	uint32_t node;
	uint32_t policy;
	uint64_t keep;
	uint64_t trim;
	uint64_t prefix;
	uint64_t log_used;
	uint64_t log_size;
	bool needs_snapshot;

	/* From the directory, as in &struct trim_view and &struct rebuild_view. */
	enum trim_file file;
	uint64_t instance;
	enum trim_mark mark;
	bool damaged;
	bool retired;
	uint64_t saved;
	uint64_t position;
	bool has_position;
	bool has_sessions;
	struct quarantine quarantine;

	uint64_t state_bytes;	/* of the state in @file */
	uint64_t copied;	/* instance of the last snapshot that came from a member */
	struct underway from_trim;
	struct underway beyond_trim;	/* read only if a state is at the trim point */
	struct application_facts application;
	struct disk_facts disk;
};

bool node_is_filling(const struct node_facts *f);
struct trim_view node_log(const struct node_facts *f);
bool node_saves_here(const struct node_facts *f);
bool node_state_is_fetched(const struct node_facts *f);

uint64_t node_state_size(const struct node_facts *f);
struct room node_room(const struct node_facts *f);
bool node_may_drop_snapshot(const struct node_facts *f);
uint64_t node_lacks_after_drop(const struct node_facts *f, uint64_t lacking);
uint64_t node_save_lacks(const struct node_facts *f);
uint64_t node_rebuild_lacks(const struct node_facts *f, uint64_t store);
bool node_save_is_blocked(const struct node_facts *f);

#endif /* PAXOSNL_NODE_H */
