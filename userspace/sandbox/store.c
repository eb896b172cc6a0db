// SPDX-License-Identifier: GPL-2.0
/* A node's journal, in place of journal_work.c. It ends with the sandbox, and needs no flush. */
#include <unistd.h>

#include "group/timer.h"
#include "input/journal_work.h"
#include "input/scrub_work.h"
#include "memory/memory.h"
#include "run.h"
#include "sandbox.h"

#define BLOCK	PAXOS_JOURNAL_BLOCK

/* A start reads the whole ring, most of which is a hole. */
static int disk_read(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes)
{
	struct net *net = container_of(disk, struct net, disk);
	const off_t data = lseek(net->file, block * BLOCK, SEEK_DATA);

	*bytes = (u8 *)net->zeros;
	if (data < 0 ? errno == ENXIO : data >= (block + n) * BLOCK)
		return 0;
	*bytes = net->block;
	return pread(net->file, net->block, n * BLOCK, block * BLOCK) == n * BLOCK ? 0 : -EIO;
}

static int disk_write(struct paxos_disk *disk, u64 block, u32 n)
{
	struct net *net = container_of(disk, struct net, disk);

	errno = ENOSPC;
	return pwrite(net->file, net->block, n * BLOCK, block * BLOCK) == n * BLOCK ? 0 : -errno;
}

static int disk_flush(struct paxos_disk *disk)
{
	return 0;
}

static int disk_refill(struct paxos_disk *disk)
{
	return paxos_memory_refill(container_of(disk, struct net, disk)->group, 0);
}

static int store_format(struct net *net, u64 bytes)
{
	struct paxos_ring ring;
	int i, error;
	u8 id[16];

	net->disk = (struct paxos_disk){
		DIV_ROUND_UP(bytes, BLOCK), disk_read, disk_write, disk_flush,
	};
	error = ftruncate(net->file, net->disk.blocks * BLOCK) ? -errno : 0;
	get_random_bytes(id, sizeof(id));
	paxos_ring_make(&ring, id, net->disk.blocks);
	for (i = 0; !error && i < PAXOS_JOURNAL_SUPERS; i++)
		error = disk_write(&net->disk, paxos_ring_write_super(&ring, net->block), 1);
	return error;
}

int paxos_store_open(struct paxos_group *group, u32 fd, const char *path,
		     struct netlink_ext_ack *extack)
{
	struct net *net = group->home->net;
	struct paxos_restore *r = &net->restore;
	int error = net->disk.blocks ? 0 : store_format(net, paxos_ring_least(group->pool.limit));

	if (error)
		return error;
	net->group = group;
	net->journal = (struct paxos_journal){ .buf = net->block };
	*r = (struct paxos_restore){ .reader.disk = &net->disk, .refill = disk_refill };
	error = paxos_restore(&group->core, &net->journal, r);
	if (error)
		paxos_extack_text(extack, r->reader.why);
	group->journal_size = paxos_ring_bytes(&net->journal.ring);
	return error;
}

void paxos_store_start(struct paxos_group *group)
{
	group->sequence = ktime_get_boottime();
	paxos_group_step(group, &(struct paxos_event){ .type = PAXOS_EVENT_TICK });
}

void paxos_store_close(struct paxos_group *group)
{
	group->home->net->group = NULL;
}

/* A journal that ends with the sandbox is not scrubbed. */
void paxos_scrubber_wake(struct paxos_group *group)
{
}

u64 store_deadline(const struct net *net)
{
	return paxos_journal_deadline(&net->journal, &net->group->core);
}

/* The directory may be in memory, so give back the blocks that both superblocks have left. */
static void store_free_blocks(struct net *net)
{
	const struct paxos_ring *ring = &net->journal.ring;
	u64 n;

	if (ring->head.place > ring->blocks)
		net->freed = max(net->freed, ring->head.place - ring->blocks);
	for (; !net->journal.supers && net->freed < ring->tail.place; net->freed += n) {
		n = min(ring->tail.place - net->freed, ring->blocks - net->freed % ring->blocks);
		fallocate(net->file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
			  paxos_ring_block(ring, net->freed) * BLOCK, n * BLOCK);
	}
}

void store_write(struct net *net)
{
	struct paxos_journal *j = &net->journal;
	struct paxos_event event = { };
	u64 block;
	int error;
	u32 n;

	while (!paxos_journal_fill(j, &net->group->core))
		continue;
	error = paxos_journal_seal(j, paxos_timer_now(), &block, &n) ? :
		disk_write(&net->disk, block, n);
	if (error)
		pr_err("node %u stops voting, because it cannot write its journal: %s\n", net->id,
		       strerror(-error));
	paxos_journal_done(j, error, paxos_timer_now(), &event);
	while (!paxos_group_step(net->group, &event) && event.more)
		continue;
	if (!error)
		store_free_blocks(net);
}

/* Write the last decisions before the node stops. */
void store_settle(struct net *net)
{
	while (paxos_journal_settle(&net->journal, &net->group->core) && !net->journal.failed)
		store_write(net);
}
