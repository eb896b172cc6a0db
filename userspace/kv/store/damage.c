// SPDX-License-Identifier: GPL-2.0
/* Errors of a disk: those that end the process, and the damage that reads have found. */
#include <errno.h>
#include <pthread.h>

#include "file.h"
#include "guard.h"

static pthread_mutex_t damage_mutex = PTHREAD_MUTEX_INITIALIZER;

void file_give_up(const struct disk *d, const char *why)
{
	guard_escape(why);
	die(d->checking ? CHECK_DAMAGED : EXIT_FAILED, "%s is damaged: %s%s", d->path, why,
	    d->checking ? "" : "; the next start rebuilds it");
}

/* LMDB's own codes are negative. All but its limits say that the file is not as it was written. */
void file_fail(const struct disk *d, int rc)
{
	if ((rc < 0 && rc != MDB_MAP_FULL && rc != MDB_TXN_FULL && rc != MDB_PAGE_FULL) ||
	    (d->checking && (rc == EINVAL || rc == EIO)))
		file_give_up(d, mdb_strerror(rc));
	die(EXIT_FAILED, "cannot use %s: %s", d->path, mdb_strerror(rc));
}

void file_note_damage(struct disk *d, const char *why, const struct label *at)
{
	pthread_mutex_lock(&damage_mutex);
	if (!d->damage.why)
		say("%s is damaged: %s", d->path, why);
	if (at && at->bytes[0] == LABEL_CHANGE)
		d->damage.at = (struct place){ (int64_t)label_major(at), label_minor(at) };
	d->damage.count++;
	__atomic_store_n(&d->damage.why, why, __ATOMIC_RELAXED);
	pthread_mutex_unlock(&damage_mutex);
}

bool disk_is_damaged(const struct disk *d)
{
	return __atomic_load_n(&d->damage.why, __ATOMIC_RELAXED);
}

struct damage disk_damage(const struct disk *d)
{
	struct damage damage;

	pthread_mutex_lock(&damage_mutex);
	damage = d->damage;
	pthread_mutex_unlock(&damage_mutex);
	return damage;
}

void disk_forget_damage(struct disk *d, uint64_t count)
{
	pthread_mutex_lock(&damage_mutex);
	if (d->damage.count == count) {
		d->damage.at = (struct place){ 0 };
		__atomic_store_n(&d->damage.why, NULL, __ATOMIC_RELAXED);
	}
	pthread_mutex_unlock(&damage_mutex);
}
