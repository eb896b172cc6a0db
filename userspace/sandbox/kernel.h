/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The kernel's interfaces, for the files of the module that the sandbox runs unchanged. The
 * Makefile lists these files, includes this one first, and makes the kernel's headers empty. The
 * sandbox has one thread, so locks and RCU do nothing. A program's memory is copied for a call.
 */
#ifndef SANDBOX_KERNEL_H
#define SANDBOX_KERNEL_H

#include <ctype.h>
#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/random.h>

#include "types/port.h"

typedef int32_t s32;
typedef int64_t ktime_t;
typedef int gfp_t;

#define __user
#define __rcu
#define __percpu
#define __init
#define __ro_after_init
#define __releases(lock)

#define NOTHING(...)		((void)0)
#define unlikely(x)		(x)
#define WRITE_ONCE(x, value)	((x) = (value))
#define WARN_ON_ONCE(cond)	PAXOS_VIOLATED(cond)
#define pr_err_ratelimited	pr_err
#define pr_err(...)		fprintf(stderr, "paxosctl: sandbox: " __VA_ARGS__)
#define container_of		llist_entry
#define sizeof_field(t, field)	sizeof(((t *)0)->field)
#define offsetofend(t, field)	(offsetof(t, field) + sizeof_field(t, field))
#define min3(a, b, c)		min(min(a, b), c)
#define max3(a, b, c)		max(max(a, b), c)
#define clamp(x, low, high)	min(max(x, low), high)
#define clamp_t(t, x, lo, hi)	clamp((t)(x), (t)(lo), (t)(hi))
#define round_down(x, unit)	((x) / (unit) * (unit))
#define ALIGN(x, unit)		round_down((x) + (unit) - 1, unit)
#define swap(a, b)		({ typeof(a) old = (a); (a) = (b); (b) = old; })

#define SZ_1M			0x100000
#define SZ_8M			(8 * SZ_1M)
#define SZ_16M			(16 * SZ_1M)
#define SZ_1G			0x40000000
#define PAGE_SIZE		4096
#define MSEC_PER_SEC		1000
#define NSEC_PER_MSEC		1000000
#define KTIME_MAX		INT64_MAX
#define ERESTARTSYS		512
#define ERESTARTNOHAND		514

#define ERR_PTR(error)		((void *)(long)(error))
#define PTR_ERR(p)		((long)(p))
#define IS_ERR(p)		((unsigned long)(p) > -4096UL)
#define PTR_ERR_OR_ZERO(p)	(IS_ERR(p) ? PTR_ERR(p) : 0)

#define strscpy(to, from, size) \
	({ int n = snprintf(to, size, "%s", from); n < (size) ? n : -E2BIG; })
#define strscpy_pad(to, from, size)	strscpy(memset(to, 0, size), from, size)
#define get_random_bytes(to, n)	((void)!getrandom(to, n, 0))
#define get_random_u64()	({ u64 random; get_random_bytes(&random, sizeof(random)); random; })

void string_lower(char *to, const char *from);
void strreplace(char *text, char old, char new);
ktime_t ktime_get_boottime(void);

/* Tracing, modules, scheduling and locks */

#define _PAXOS_TRACE_H
#define trace_paxos_decided	NOTHING
#define trace_paxos_drop	NOTHING
#define trace_paxos_state	NOTHING

#define THIS_MODULE		NULL
#define try_module_get(module)	true
#define module_put		NOTHING

typedef struct {} spinlock_t, wait_queue_head_t;
struct mutex {};
struct rcu_head {};
struct hrtimer {};
struct timerqueue_head {};
struct timerqueue_node {};
struct dst_cache {};
struct page_frag {};

#define spin_lock_init		NOTHING
#define spin_lock		NOTHING
#define spin_unlock		NOTHING
#define spin_lock_bh		NOTHING
#define spin_unlock_bh		NOTHING
#define mutex_init		NOTHING
#define mutex_lock		NOTHING
#define mutex_trylock(mutex)	true
#define mutex_unlock		NOTHING
#define local_bh_disable	NOTHING
#define local_bh_enable		NOTHING
#define lockdep_assert_in_softirq	NOTHING
#define smp_mb			NOTHING
#define cond_resched		NOTHING
#define wake_up_process		NOTHING
#define fatal_signal_pending(task)	false

#define rcu_read_lock		NOTHING
#define rcu_read_unlock		NOTHING
#define synchronize_net		NOTHING
#define rcu_dereference(p)	(p)
#define rcu_access_pointer(p)	(p)
#define rcu_assign_pointer	WRITE_ONCE
#define RCU_INIT_POINTER	WRITE_ONCE

/*
 * No call waits. A wait ends at once, as if by a signal, and the program waits in poll(). The loop
 * polls each channel after each of its rounds.
 */
int channel_defer_wait(void);

#define DECLARE_WAITQUEUE	NOTHING
#define add_wait_queue		NOTHING
#define remove_wait_queue	NOTHING
#define init_waitqueue_head	NOTHING
#define wq_has_sleeper(queue)	false
#define wake_up_interruptible_poll	NOTHING
#define wait_event_interruptible_hrtimeout(queue, condition, timeout) \
	((condition) ? 0 : channel_defer_wait())
#define poll_wait		NOTHING

struct work_struct {
	bool pending;
};

struct delayed_work {
	struct work_struct work;
};

#define INIT_WORK		NOTHING
#define INIT_DELAYED_WORK	NOTHING
#define alloc_workqueue(...)	NULL
#define destroy_workqueue	NOTHING
#define queue_work(queue, work)	((work)->pending = true)
#define queue_delayed_work	NOTHING
#define schedule_delayed_work	NOTHING
#define cancel_work_sync	NOTHING
#define cancel_delayed_work_sync	NOTHING

/* Counters */

typedef struct {
	int counter;
} atomic_t, atomic64_t, refcount_t;

#define atomic_read(a)			((a)->counter)
#define atomic_set(a, n)		((a)->counter = (n))
#define atomic_add_return(n, a)		((a)->counter += (n))
#define atomic_sub(n, a)		((a)->counter -= (n))
#define atomic_inc(a)			(++(a)->counter)
#define atomic_dec(a)			(--(a)->counter)
#define atomic_dec_and_test(a)		(!atomic_dec(a))
#define atomic_add_unless(a, n, limit)	((a)->counter != (limit) && ((a)->counter += (n), true))
#define atomic64_read			atomic_read
#define atomic64_xchg(a, n)		__atomic_exchange_n(&(a)->counter, n, __ATOMIC_RELAXED)
#define refcount_set			atomic_set
#define refcount_inc			atomic_inc
#define refcount_inc_not_zero(a)	atomic_add_unless(a, 1, 0)
#define refcount_dec_and_test		atomic_dec_and_test

typedef u64 u64_stats_t;
struct u64_stats_sync {};

#define u64_stats_init			NOTHING
#define u64_stats_update_begin		NOTHING
#define u64_stats_update_end		NOTHING
#define u64_stats_fetch_begin(sync)	0
#define u64_stats_fetch_retry(sync, at)	false
#define u64_stats_read(p)		(*(p))
#define u64_stats_add(p, n)		(*(p) += (n))
#define u64_stats_inc(p)		(++*(p))

#define DECLARE_PER_CPU(type, name)	extern type name
#define for_each_possible_cpu(cpu)	for ((cpu) = 0; (cpu) < 1; (cpu)++)
#define per_cpu_ptr(p, cpu)		(p)
#define this_cpu_ptr(p)			(p)
#define this_cpu_read(x)		(x)
#define this_cpu_write(x, value)	((x) = (value))

/* Memory */

#define GFP_KERNEL			0
#define GFP_NOWAIT			0
#define __GFP_NORETRY			0
#define __GFP_RETRY_MAYFAIL		0
#define kzalloc(size, gfp)		calloc(1, size)
#define kmalloc(size, gfp)		malloc(size)
#define kvzalloc			kzalloc
#define kvcalloc(n, size, gfp)		calloc(n, size)
#define kstrdup(text, gfp)		strdup(text)
#define alloc_percpu_gfp(type, gfp)	calloc(1, sizeof(type))
#define kfree				free
#define kvfree				free
#define kfree_sensitive			free
#define kvfree_sensitive(p, size)	free(p)
#define free_percpu			free
#define kfree_rcu(p, field)		free(p)
#define get_mem_cgroup_from_mm(mm)	NULL
#define set_active_memcg(memcg)		NULL
#define mem_cgroup_put			NOTHING

#define u64_to_user_ptr(x)			((void *)(uintptr_t)(x))
#define copy_to_user(to, from, n)		(memcpy(to, from, n), 0)
#define copy_from_user				copy_to_user
#define put_user(x, p)				(*(p) = (x), 0)
#define unsafe_put_user(x, p, label)		(*(p) = (x))
#define unsafe_get_user(x, p, label)		memcpy(&(x), p, sizeof(x))
#define unsafe_copy_to_user(to, from, n, label)	memcpy(to, from, n)
#define user_read_access_begin(p, n)		true
#define user_write_access_begin(p, n)		true
#define user_read_access_end			NOTHING
#define user_write_access_end			NOTHING

int copy_struct_from_user(void *to, size_t size, const void *from, size_t length);

/* Lists. One kind serves for both of the kernel's, and an unlinked entry has no @back. */

#define list_head	hlist_node
#define hlist_head	hlist_node

struct hlist_node {
	struct hlist_node *next;
	struct hlist_node *back;
};

void list_add(struct hlist_node *entry, struct hlist_node *head);
void list_del(struct hlist_node *entry);

#define LIST_HEAD(name)		struct list_head name = { }
#define INIT_LIST_HEAD(head)	(*(head) = (struct list_head){ })
#define list_empty(head)	(!(head)->next)
#define list_after(node, pos, field) \
	((node)->next ? container_of((node)->next, typeof(*(pos)), field) : NULL)
#define list_for_each_entry(pos, head, field) \
	for (pos = list_after(head, pos, field); pos; pos = list_after(&pos->field, pos, field))
#define list_for_each_entry_safe(pos, later, head, field)				\
	for (pos = list_after(head, pos, field);					\
	     pos && (later = (void *)list_after(&pos->field, pos, field), true);	\
	     pos = (void *)later)
#define hlist_add_head			list_add
#define hlist_del_init			list_del
#define hlist_empty			list_empty
#define hlist_unhashed(entry)		(!(entry)->back)
#define hlist_for_each_entry_safe	list_for_each_entry_safe

/* A search tree that is not balanced, because it has few entries. */
struct rb_node {
	struct rb_node *parent, *rb_left, *rb_right;
};

struct rb_root {
	struct rb_node *rb_node;
};

void rb_erase(struct rb_node *node, struct rb_root *root);
struct rb_node *rb_find(const void *key, const struct rb_root *root,
			int (*compare)(const void *key, const struct rb_node *node));

#define RB_EMPTY_ROOT(root)		(!(root)->rb_node)
#define rb_entry_safe(node, type, field)	((node) ? container_of(node, type, field) : NULL)
#define rb_link_node(node, up, link)	(*(node) = (struct rb_node){ up }, *(link) = (node))
#define rb_insert_color			NOTHING

/* The outboxes are sent one by one, so that list never has a second entry. */
#define init_llist_head(head)		((head)->first = NULL)
#define llist_reverse_order(first)	(first)
#define llist_for_each_entry(pos, first, field) \
	for (pos = (first) ? container_of(first, typeof(*(pos)), field) : NULL; pos; pos = NULL)

/* A node has one group, so its table of names has one entry. */
struct rhash_head {};

struct rhashtable {
	char *only;
};

struct rhashtable_params {
	size_t key_len, key_offset, head_offset;
	bool automatic_shrinking;
};

#define rhashtable_init(table, params)	0
#define rhashtable_destroy		NOTHING
#define rhashtable_lookup(table, key, p) \
	((table)->only && !memcmp((table)->only + (p).key_offset, key, (p).key_len) ? \
	 (void *)(table)->only : NULL)
#define rhashtable_lookup_insert_fast(table, head, p) \
	((table)->only ? -EEXIST : ((table)->only = (char *)(head) - (p).head_offset, 0))
#define rhashtable_remove_fast(table, head, p)	((table)->only = NULL)

/* A list, sorted by index. */
struct xarray {
	struct xa_entry *first;
};

void *xa_from(const struct xarray *xa, unsigned long *index);
void *xa_load(const struct xarray *xa, unsigned long index);
int xa_add(struct xarray *xa, unsigned long index, void *item);
void xa_erase(struct xarray *xa, unsigned long index);

#define xa_init				NOTHING
#define xa_init_flags			NOTHING
#define xa_destroy			NOTHING
#define xa_insert(xa, index, item, gfp)	xa_add(xa, index, item)
#define xa_alloc_cyclic(xa, index, item, limit, next, gfp) \
	xa_add(xa, *(index) = (*(next))++, item)
#define xa_for_each_start(xa, index, item, start) \
	for (index = (start); (item = xa_from(xa, &index)); index++)
#define xa_for_each(xa, index, item)	xa_for_each_start(xa, index, item, 0)

/* Files, see channel.c */

typedef unsigned int __poll_t;
typedef void poll_table;
struct inode;

struct file {
	const struct file_operations *f_op;
	void *private_data;
};

struct file_operations {
	void *owner, *compat_ioctl, *llseek;
	int (*release)(struct inode *inode, struct file *file);
	__poll_t (*poll)(struct file *file, poll_table *table);
	long (*unlocked_ioctl)(struct file *file, unsigned int command, unsigned long arg);
};

#define compat_ptr_ioctl	NULL
#define noop_llseek		NULL
#define ns_capable(ns, cap)	true

struct file *anon_inode_getfile(const char *name, const struct file_operations *f_op, void *data,
				int flags);
struct file *fget(int inode);
void fput(struct file *file);
int get_unused_fd_flags(int flags);
void put_unused_fd(int fd);
void fd_install(int fd, struct file *file);

#include "genetlink.h"

#endif /* SANDBOX_KERNEL_H */
