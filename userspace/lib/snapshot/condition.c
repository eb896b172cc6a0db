// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The file "conditions" has a slot for each application that tells "group health" how it does. The
 * application locks the slot's first byte to own it, and then the byte 1 + its level. So a report
 * ends with its process, and the level shows also if a full disk takes no text. The file then
 * has an earlier text or earlier vitals, which further locks mark as stale.
 *
 * The vitals follow the slots, and count if the last byte of their slot is 1. Release 0.4 ignores
 * that byte and writes 0 there, so its applications do not inherit the vitals of a predecessor.
 *
 * The progress of scrubs follows the vitals, and counts while a further byte of its slot is locked.
 *
 * A child of fork() that goes on with its parent's handle takes a new slot. It cannot end the
 * parent's locks, so it writes 2 into the last byte of the old slot, which then does not count.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "condition.h"
#include "netlink/nl.h"

#define CONDITIONS	"conditions"
#define SLOT		((off64_t)sizeof(struct condition_text))
#define VITALS_AT(i)	(CONDITIONS_MAX * SLOT + (i) * (off64_t)sizeof(struct vitals))
#define SCRUB_AT(i) \
	(VITALS_AT(CONDITIONS_MAX) + (i) * (off64_t)sizeof(struct paxos_access_scrub))

/* The last byte of a slot. */
enum slot_mark { SLOT_PLAIN, SLOT_HAS_VITALS, SLOT_ABANDONED };

/* Bytes of a slot. Each has a gap before it, because the kernel joins neighbouring locks. */
enum slot_flag {
	STALE_TEXT = CONDITION_LEVELS + 2,
	STALE_VITALS = CONDITION_LEVELS + 4,
	HAS_SCRUB = CONDITION_LEVELS + 6,
	STALE_SCRUB = CONDITION_LEVELS + 8,
};

static bool slot_has_flag(int fd, unsigned int index, enum slot_flag byte)
{
	struct flock64 lock = { .l_type = F_WRLCK, .l_start = index * SLOT + byte, .l_len = 1 };

	return !fcntl64(fd, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK;
}

static off64_t slot_mark_at(unsigned int index)
{
	return (index + 1) * SLOT - 1;
}

static enum slot_mark slot_read_mark(int fd, unsigned int index)
{
	uint8_t mark;

	return pread64(fd, &mark, 1, slot_mark_at(index)) == 1 ? mark : SLOT_PLAIN;
}

/* Another thread may fork at any time, and its child must not find a closed descriptor here. */
void condition_release(struct condition_slot *slot)
{
	const int fd = slot->fd;

	slot->fd = -1;
	store_end_saving(fd);
}

static int lock_bytes(int fd, short type, off64_t start, off64_t length)
{
	const struct flock64 lock = { .l_type = type, .l_start = start, .l_len = length };

	return fcntl64(fd, F_OFD_SETLK, &lock) ? -errno : 0;
}

static int slot_claim(struct store *st, struct condition_slot *slot)
{
	char path[PATH_MAX];
	int fd, rc = -EAGAIN;

	/* This makes the directory and the file. */
	fd = store_lock(st, CONDITIONS, LOCK_UN);
	if (fd < 0)
		return fd;
	close(fd);
	fd = open(store_path(st, CONDITIONS, path), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return store_error(st, -errno, "open", CONDITIONS);
	slot->fd = fd;
	/* If this fails, the parent's last report shows until the parent ends. */
	if (slot->is_inherited)
		(void)snapshot_write_at(fd, &(uint8_t){ SLOT_ABANDONED }, 1,
					(uint64_t)slot_mark_at(slot->index));
	slot->is_inherited = false;
	for (slot->index = 0; slot->index < CONDITIONS_MAX; slot->index++) {
		rc = lock_bytes(fd, F_WRLCK, slot->index * SLOT, 1);
		if (rc != -EAGAIN)
			break;
	}
	if (!rc)
		return 0;
	condition_release(slot);
	if (rc == -EAGAIN)
		return nl_errorf(st->nl, -EUSERS, "%d applications of this node report already",
				 CONDITIONS_MAX);
	return store_error(st, rc, "lock", CONDITIONS);
}

static bool vitals_are_told(const struct vitals *v)
{
	return v->alive_at || v->size;
}

static void slot_set_flag(const struct condition_slot *slot, enum slot_flag byte, bool is_set)
{
	lock_bytes(slot->fd, is_set ? F_WRLCK : F_UNLCK, slot->index * SLOT + byte, 1);
}

static void slot_write(struct condition_slot *slot, const struct condition *c)
{
	const bool keeps_text = slot->has_text &&
				!memcmp(&c->says, &slot->shown.says, sizeof(c->says));
	const bool told = vitals_are_told(&c->vitals);
	const int rc = !told ? 0 : snapshot_write_at(slot->fd, &c->vitals, sizeof(c->vitals),
						     (uint64_t)VITALS_AT(slot->index));
	struct condition_text says = c->says;
	bool is_written;

	says.remedy[PAXOSNL_REPORT_MAX] = told && !rc ? SLOT_HAS_VITALS : SLOT_PLAIN;
	is_written = !snapshot_write_at(slot->fd, &says, sizeof(says), slot->index * sizeof(says));
	slot->shown = *c;
	slot->has_text = is_written || keeps_text;
	slot->is_whole = is_written && !rc;
	slot_set_flag(slot, STALE_TEXT, !slot->has_text);
	slot_set_flag(slot, STALE_VITALS, !slot->is_whole);
}

static void slot_write_scrub(struct condition_slot *slot, const struct condition_scrub *scrub)
{
	int rc;

	if (scrub->telling == SCRUB_UNTOLD)
		return;
	rc = snapshot_write_at(slot->fd, &scrub->progress, sizeof(scrub->progress),
			       (uint64_t)SCRUB_AT(slot->index));
	slot->is_whole &= !rc;
	slot_set_flag(slot, STALE_SCRUB, rc);
	slot_set_flag(slot, HAS_SCRUB, true);
}

/* The new level is locked before the old one is unlocked, so a reader always finds one. */
static int slot_fill(struct store *st, struct condition_slot *slot, const struct condition *c)
{
	const off64_t start = slot->index * SLOT;
	uint32_t level;
	int rc;

	slot_write(slot, c);
	rc = lock_bytes(slot->fd, F_WRLCK, start + 1 + (off64_t)c->level, 1);
	if (rc) {
		slot->is_whole = false;
		return store_error(st, rc, "lock", CONDITIONS);
	}
	for (level = 0; level < CONDITION_LEVELS; level++)
		if (level != c->level)
			lock_bytes(slot->fd, F_UNLCK, start + 1 + level, 1);
	/* This comes last, so a command that finds a result also finds its report. */
	slot_write_scrub(slot, &c->scrub);
	return 0;
}

/* A child may have marked the slot after its parent has ended and this process has taken it. */
static bool slot_shows(const struct condition_slot *slot, const struct condition *c)
{
	return slot->is_whole && !memcmp(c, &slot->shown, sizeof(*c)) &&
	       slot_read_mark(slot->fd, slot->index) != SLOT_ABANDONED;
}

/*
 * Show @c until condition_release(). Call this again each second, because the file may be
 * deleted. @slot->fd is -1 at first.
 */
int store_show_condition(struct store *st, struct condition_slot *slot, const struct condition *c)
{
	struct stat file;

	if (slot->fd >= 0 && !fstat(slot->fd, &file) && file.st_nlink)
		return slot_shows(slot, c) ? 0 : slot_fill(st, slot, c);
	condition_release(slot);
	slot->is_whole = false;
	slot->has_text = false;
	return slot_claim(st, slot) ? : slot_fill(st, slot, c);
}

static struct condition_scrub slot_read_scrub(int fd, unsigned int index)
{
	struct condition_scrub scrub = { SCRUB_TOLD };

	if (!slot_has_flag(fd, index, HAS_SCRUB))
		return (struct condition_scrub){ SCRUB_UNTOLD };
	if (slot_has_flag(fd, index, STALE_SCRUB) ||
	    pread64(fd, &scrub.progress, sizeof(scrub.progress), SCRUB_AT(index)) !=
	    sizeof(scrub.progress))
		return (struct condition_scrub){ SCRUB_UNWRITTEN };
	return scrub;
}

/* Returns false if no application has the slot. */
static bool slot_read(int fd, unsigned int index, struct condition *c)
{
	struct flock64 lock = {
		.l_type = F_WRLCK, .l_start = index * SLOT + 1, .l_len = CONDITION_LEVELS,
	};
	bool is_stale;

	if (fcntl64(fd, F_OFD_GETLK, &lock) || lock.l_type == F_UNLCK || lock.l_len <= 0)
		return false;
	/* The kernel joins locks of neighbouring bytes, so the level is at the end. */
	*c = (struct condition){ (uint32_t)(lock.l_start + lock.l_len - 2 - index * SLOT) };
	is_stale = slot_has_flag(fd, index, STALE_TEXT);
	if (pread64(fd, &c->says, sizeof(c->says), index * SLOT) != sizeof(c->says))
		memset(&c->says, 0, sizeof(c->says));
	if (c->says.remedy[PAXOSNL_REPORT_MAX] == SLOT_ABANDONED)
		return false;
	if (is_stale)
		memset(&c->says, 0, sizeof(c->says));
	c->says.text[PAXOSNL_REPORT_MAX] = '\0';
	c->says.remedy[PAXOSNL_REPORT_MAX] = '\0';
	return c->level < CONDITION_LEVELS;
}

static int conditions_open(const struct store *st)
{
	char path[PATH_MAX];

	return open(store_path(st, CONDITIONS, path),
		    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}

/* Returns the number of conditions, -ENOENT if no application has ever reported, or an error. */
int store_find_conditions(const struct store *st, struct condition all[CONDITIONS_MAX])
{
	const int fd = conditions_open(st);
	unsigned int index;
	int count = 0;

	if (fd < 0)
		return -errno;
	for (index = 0; index < CONDITIONS_MAX; index++) {
		const struct condition_scrub scrub = slot_read_scrub(fd, index);

		if (slot_read(fd, index, &all[count]))
			all[count++].scrub = scrub;
	}
	close(fd);
	return count;
}

static bool slot_read_vitals(int fd, unsigned int index, struct vitals *v)
{
	return !slot_has_flag(fd, index, STALE_VITALS) &&
	       slot_read_mark(fd, index) == SLOT_HAS_VITALS &&
	       pread64(fd, v, sizeof(*v), VITALS_AT(index)) == sizeof(*v);
}

static void vitals_merge(struct vitals *all, const struct vitals *v)
{
	if (v->alive_at && (!all->alive_at || v->alive_at < all->alive_at))
		all->alive_at = v->alive_at;
	if (v->size > all->size || (v->size == all->size && !all->device)) {
		all->size = v->size;
		all->device = v->device;
	}
}

/*
 * Get the oldest sign of life and the largest state of the live handles. If none tells its vitals,
 * the size of an application that has ended counts for as long as its position does.
 */
struct vitals store_vitals(const struct store *st)
{
	const int fd = conditions_open(st);
	struct vitals live = { 0 }, ended = { 0 }, v;
	unsigned int index;
	struct condition c;

	if (fd < 0)
		return live;
	for (index = 0; index < CONDITIONS_MAX; index++) {
		/* In this order, because a new owner writes before it locks its level. */
		const bool owned = slot_read(fd, index, &c);

		if (!slot_read_vitals(fd, index, &v))
			continue;
		if (owned)
			vitals_merge(&live, &v);
		else if (!ended.size)
			ended = (struct vitals){ .size = v.size, .device = v.device };
	}
	close(fd);
	if (vitals_are_told(&live) || (!ended.size && !ended.device))
		return live;
	return store_has_position(st) ? ended : live;
}
