/* SPDX-License-Identifier: GPL-2.0 */
/* The disk of a journal: a file or a block device that userspace has opened. */
#ifndef _PAXOS_DISK_H
#define _PAXOS_DISK_H

#include <linux/bvec.h>
#include <linux/workqueue.h>

#include "core/journal/ring.h"

struct file;
struct netlink_ext_ack;

/**
 * struct paxos_file - an open journal
 * @disk: the operations that read, write and flush the journal
 * @file: the file
 * @touch: changes the times a while after a write
 * @latest: the latest time of change that the file has had before a touch, in seconds
 * @written: the journal is a regular file, and has been written
 * @full: the last write or flush has failed for lack of space
 * @cancel: points to &paxos_group.dead; if that flag is set, every read fails. Without this check,
 *	a deleted group could go on reading a long journal for minutes.
 * @ahead: buffer for long reads, NULL = none
 * @buf: buffer of PAXOS_BATCH_BYTES bytes for reads and writes
 * @pages: the pages of @buf
 */
struct paxos_file {
	struct paxos_disk disk;
	struct file *file;
	struct delayed_work touch;
	time64_t latest;
	bool written;
	bool full;
	const bool *cancel;
	struct paxos_read_ahead *ahead;
	u8 *buf;
	struct bio_vec pages[DIV_ROUND_UP(PAXOS_BATCH_BYTES, PAGE_SIZE)];
};

void paxos_disk_list_pages(struct bio_vec *pages, size_t n, const u8 *buf);
int paxos_disk_open(struct paxos_file *f, u32 fd, struct netlink_ext_ack *extack);
void paxos_disk_begin_scan(struct paxos_file *f);
void paxos_disk_close(struct paxos_file *f);
int paxos_disk_init(void);
void paxos_disk_uninit(void);

#endif
