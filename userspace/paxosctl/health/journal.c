// SPDX-License-Identifier: GPL-2.0
/*
 * The damage that the module has found in the journal. The journal counts its repairs. A check that
 * sees a new one leaves a file behind, and warns until the operator deletes that file.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "check.h"
#include "health.h"
#include "snapshot/medium.h"

#define MARK	"damaged.journal"
#define RECORD	"repairs"

#define UNRECORDED \
	"the disk is probably failing, so check it; the warning stays while the node's directory cannot record it"

/* The repairs for which a mark was made: @count of this @incarnation. Only 0.8 reads @boot. */
struct repairs {
	uint8_t incarnation[16];
	uint32_t boot;
	uint32_t count;
};

static bool write_file(const struct store *st, const char *file, const void *bytes, size_t length)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, file, path),
			    O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
	const bool is_written = fd >= 0 && !snapshot_write_at(fd, bytes, length, 0) && !fsync(fd);

	if (fd >= 0)
		close(fd);
	return is_written;
}

/* Returns false if the module tells of a repair that cannot be recorded. */
static bool record_repairs(const struct health *h)
{
	static const char text[] = "The journal was repaired: check the disk.\n";
	const struct paxosnl_group *g = &h->st.group;
	struct repairs now = { .boot = g->boot, .count = h->journal.repairs }, last;

	memcpy(now.incarnation, g->incarnation, sizeof(now.incarnation));
	if (!want_read(&h->st, RECORD, &last, sizeof(last)) ||
	    (g->has_incarnation &&
	     memcmp(last.incarnation, now.incarnation, sizeof(now.incarnation))))
		last.count = 0;
	if (now.count == last.count)
		return true;
	/* Release 0.8 has reset the count, so the next repair may repeat the recorded one. */
	if (!now.count) {
		write_file(&h->st, RECORD, &now, sizeof(now));
		return true;
	}
	return write_file(&h->st, MARK, text, strlen(text)) && !store_sync(h->st.dir) &&
	       write_file(&h->st, RECORD, &now, sizeof(now));
}

static bool check_repairs(struct health *h)
{
	const bool is_recorded = record_repairs(h);
	const size_t before = h->count;
	char path[PATH_MAX];

	if (is_recorded && access(store_path(&h->st, MARK, path), F_OK))
		return false;
	found_warning(h, IS_JOURNAL_REPAIRED, 0, "the journal was damaged, and the node has repaired it");
	if (!is_recorded && h->count > before)
		h->finding[before].remedy = UNRECORDED;
	return true;
}

const char *journal_scrub_error(const struct journal_health *j)
{
	return j->error == EBUSY ? MEDIUM_CACHED_TEXT : strerror((int)j->error);
}

/* Returns the number of the kinds of damage that the operator has not cleared. */
unsigned int check_journal(struct health *h)
{
	const struct journal_health *j = &h->journal;

	if (j->unreadable)
		found_warning(h, IS_JOURNAL_UNREADABLE, 0, JOURNAL_UNREADABLE_TEXT);
	else if (j->error)
		found_warning(h, IS_JOURNAL_UNREADABLE, 0, "the scrub of the journal has failed: %s",
			      journal_scrub_error(j));
	return (unsigned int)(check_repairs(h) + !!j->unreadable);
}
