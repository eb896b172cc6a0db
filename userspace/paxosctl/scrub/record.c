// SPDX-License-Identifier: GPL-2.0
/*
 * The file "scrubbed". It is overwritten in place, which works on a full disk, and is not flushed.
 * A record that is lost, torn or from another release only moves the next scrub.
 */
#include <fcntl.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "files.h"

#define RECORD	"scrubbed"

struct record_file {
	struct scrub_record record;
	uint8_t checksum[crypto_generichash_BYTES_MIN];
};

static struct record_file record_seal(const struct scrub_record *r)
{
	struct record_file f = { *r };

	crypto_generichash(f.checksum, sizeof(f.checksum), (const uint8_t *)r, sizeof(*r), NULL, 0);
	return f;
}

/* Returns false, and zeroes @r, if there is no valid record. */
bool scrub_read_record(const struct store *st, struct scrub_record *r)
{
	struct record_file found, sealed;

	memset(r, 0, sizeof(*r));
	if (!want_read(st, RECORD, &found, sizeof(found)))
		return false;
	sealed = record_seal(&found.record);
	if (memcmp(&found, &sealed, sizeof(found)))
		return false;
	*r = found.record;
	r->running.error[sizeof(r->running.error) - 1] = '\0';
	r->last.error[sizeof(r->last.error) - 1] = '\0';
	return true;
}

bool scrub_write_record(const struct store *st, const struct scrub_record *r)
{
	const struct record_file f = record_seal(r);
	char path[PATH_MAX];
	const int fd = open(store_path(st, RECORD, path),
			    O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
	const bool is_written = fd >= 0 && !snapshot_write_at(fd, &f, sizeof(f), 0);

	if (fd >= 0)
		close(fd);
	return is_written;
}
