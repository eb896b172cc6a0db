// SPDX-License-Identifier: GPL-2.0
/* See head.h. */
#include <byteswap.h>
#include <fcntl.h>
#include <lmdb.h>
#include <unistd.h>

#include "head.h"
#include "util/base.h"

#if MDB_VERSION_MAJOR > 0 || MDB_VERSION_PATCH >= 90
#error "paxos-kv needs LMDB 0.9, because LMDB 1.0 has another file format"
#endif

#define MAGIC		0xbeefc0de
#define OWN_VERSION	1			/* follows the magic number */
#define OWN_OFFSET	(sizeof(size_t) + 8)	/* of the magic number */

static uint32_t word_at(const uint8_t *head, size_t offset)
{
	uint32_t word;

	memcpy(&word, head + offset, sizeof(word));
	return word;
}

/* A page's header has 8 bytes and one word of the host, or two since LMDB 1.0. 0 = no magic. */
static size_t find_magic(const uint8_t *head)
{
	static const size_t offsets[] = { 12, 16, 24 };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(offsets); i++) {
		const uint32_t word = word_at(head, offsets[i]);

		if (word == MAGIC || word == bswap_32(MAGIC))
			return offsets[i];
	}
	return 0;
}

bool head_is_lmdb(const uint8_t head[LMDB_HEAD_SIZE])
{
	return find_magic(head);
}

/* Returns NULL if the head is of this build, or not of LMDB at all. */
static const char *find_difference(const uint8_t *head)
{
	const size_t offset = find_magic(head);

	if (!offset)
		return NULL;
	if (word_at(head, offset) != MAGIC)
		return "for another byte order";
	if (word_at(head, offset + 4) != OWN_VERSION)
		return "by another version than 0.9";
	return offset == OWN_OFFSET ? NULL : "for another word size";
}

bool head_is_own(const uint8_t head[LMDB_HEAD_SIZE])
{
	return find_magic(head) && !find_difference(head);
}

bool head_report_other_format(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	const char *difference = NULL;
	uint8_t head[LMDB_HEAD_SIZE];

	if (fd < 0)
		return false;
	if (read(fd, head, sizeof(head)) == sizeof(head))
		difference = find_difference(head);
	close(fd);
	if (difference)
		say("%s has another format of LMDB: it was written %s, and this paxos-kv cannot read it",
		    path, difference);
	return difference;
}
