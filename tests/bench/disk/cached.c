// SPDX-License-Identifier: GPL-2.0
/*
 * /dev/cached1 to /dev/cached3: disks in memory that act like an SSD with a write cache and without
 * FUA. null_blk cannot give a flush another delay than a write. This needs Linux 6.12.
 */
#include <linux/blk-mq.h>
#include <linux/hrtimer.h>
#include <linux/module.h>
#include <linux/sizes.h>
#include <linux/vmalloc.h>

#define DISKS		3
#define PAGES		(SZ_1G / PAGE_SIZE)
#define TRANSFER_US	50

/* The bytes of all requests pass one queue, by default at 500 MB/s. */
static unsigned int ns_per_byte = 2;
module_param(ns_per_byte, uint, 0644);

static unsigned int flush_us = 1000;
module_param(flush_us, uint, 0644);

/**
 * struct cached - a disk
 * @tags: its requests
 * @disk: the device, NULL = not added
 * @pages: its content; a page that was never used is NULL
 * @idle_at: when the bytes of the requests so far have passed
 */
struct cached {
	struct blk_mq_tag_set tags;
	struct gendisk *disk;
	u8 **pages;
	ktime_t idle_at;
};

static struct cached disks[DISKS];

static int copy_segment(struct cached *c, const struct bio_vec *v, u64 at, bool write)
{
	u8 *bytes = page_address(v->bv_page) + v->bv_offset;
	u32 left, n;

	for (left = v->bv_len; left; left -= n, at += n, bytes += n) {
		u8 **page = &c->pages[at / PAGE_SIZE];

		n = min_t(u32, left, PAGE_SIZE - offset_in_page(at));
		if (!*page)
			*page = (u8 *)get_zeroed_page(GFP_ATOMIC);
		if (!*page)
			return -ENOMEM;
		if (write)
			memcpy(*page + offset_in_page(at), bytes, n);
		else
			memcpy(bytes, *page + offset_in_page(at), n);
	}
	return 0;
}

static enum hrtimer_restart complete_request(struct hrtimer *timer)
{
	blk_mq_end_request(blk_mq_rq_from_pdu(timer), BLK_STS_OK);
	return HRTIMER_NORESTART;
}

static blk_status_t start_request(struct blk_mq_hw_ctx *hctx, const struct blk_mq_queue_data *data)
{
	struct cached *c = hctx->queue->queuedata;
	struct request *rq = data->rq;
	struct hrtimer *timer = blk_mq_rq_to_pdu(rq);
	u64 at = blk_rq_pos(rq) * SECTOR_SIZE;
	struct req_iterator iter;
	struct bio_vec v;

	rq_for_each_segment(v, rq, iter) {
		if (copy_segment(c, &v, at, rq_data_dir(rq) == WRITE))
			return BLK_STS_RESOURCE;
		at += v.bv_len;
	}
	blk_mq_start_request(rq);
	c->idle_at = max(c->idle_at, ktime_get()) + ns_per_byte * blk_rq_bytes(rq);
	hrtimer_init(timer, CLOCK_MONOTONIC, HRTIMER_MODE_ABS);
	timer->function = complete_request;
	hrtimer_start(timer,
		      ktime_add_us(c->idle_at, req_op(rq) == REQ_OP_FLUSH ? flush_us : TRANSFER_US),
		      HRTIMER_MODE_ABS);
	return BLK_STS_OK;
}

static const struct blk_mq_ops queue_ops = { .queue_rq = start_request };
static const struct block_device_operations disk_ops = { .owner = THIS_MODULE };

static int add_one(struct cached *c, int number)
{
	struct queue_limits limits = { .features = BLK_FEAT_WRITE_CACHE, .max_hw_sectors = 512 };
	struct gendisk *disk;
	int err;

	c->pages = vcalloc(PAGES, sizeof(*c->pages));
	if (!c->pages)
		return -ENOMEM;
	c->tags.ops = &queue_ops;
	c->tags.nr_hw_queues = 1;
	c->tags.queue_depth = 32;
	c->tags.numa_node = NUMA_NO_NODE;
	c->tags.cmd_size = sizeof(struct hrtimer);
	c->tags.flags = BLK_MQ_F_SHOULD_MERGE | BLK_MQ_F_NO_SCHED_BY_DEFAULT;
	err = blk_mq_alloc_tag_set(&c->tags);
	if (err)
		return err;
	disk = blk_mq_alloc_disk(&c->tags, &limits, c);
	if (IS_ERR(disk)) {
		err = PTR_ERR(disk);
		goto free_tags;
	}
	disk->fops = &disk_ops;
	snprintf(disk->disk_name, sizeof(disk->disk_name), "cached%d", number);
	set_capacity(disk, PAGES * PAGE_SECTORS);
	err = add_disk(disk);
	if (err)
		goto put_disk;
	c->disk = disk;
	return 0;

put_disk:
	put_disk(disk);
free_tags:
	blk_mq_free_tag_set(&c->tags);
	return err;
}

static void remove_all(void)
{
	struct cached *c;
	u32 i;

	for (c = disks; c < disks + DISKS; c++) {
		if (c->disk) {
			del_gendisk(c->disk);
			put_disk(c->disk);
			blk_mq_free_tag_set(&c->tags);
		}
		for (i = 0; c->pages && i < PAGES; i++)
			free_page((unsigned long)c->pages[i]);
		vfree(c->pages);
	}
}

static int __init add_all(void)
{
	int i, err = 0;

	for (i = 0; i < DISKS && !err; i++)
		err = add_one(&disks[i], i + 1);
	if (err)
		remove_all();
	return err;
}

module_init(add_all);
module_exit(remove_all);
MODULE_DESCRIPTION("Disks with a write cache, for the benchmark of paxos.ko");
MODULE_LICENSE("GPL");
