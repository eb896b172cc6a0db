// SPDX-License-Identifier: GPL-2.0
/*
 * This file is linked into the simulator, and saves some messages of each type as files in
 * RECORD_DIR. The fuzzer in decode.c uses those files as its first inputs.
 */
#include <stdio.h>
#include <stdlib.h>

#include "wire/wire.h"

#define KEEP	3	/* files for each type and each 64-byte range of lengths */

size_t __real_paxos_wire_encode(u8 *buf, size_t size, const struct paxos_header *header,
				const struct paxos_msg *msg);
size_t __wrap_paxos_wire_encode(u8 *buf, size_t size, const struct paxos_header *header,
				const struct paxos_msg *msg);

size_t __wrap_paxos_wire_encode(u8 *buf, size_t size, const struct paxos_header *header,
				const struct paxos_msg *msg)
{
	static unsigned int kept[__PAXOS_WIRE_LONG][PAXOS_WIRE_LONG / 64 + 1];
	size_t length = __real_paxos_wire_encode(buf, size, header, msg);
	const char *dir = getenv("RECORD_DIR");
	unsigned int *n = &kept[msg->type][length / 64];
	char path[4096];
	FILE *file;

	if (!dir || !length || *n == KEEP)
		return length;
	snprintf(path, sizeof(path), "%s/%s-%zu-%u", dir, paxos_wire_type_name(msg->type), length,
		 (*n)++);
	file = fopen(path, "we");
	if (!file || fwrite(buf, 1, length, file) != length || fclose(file))
		abort();
	return length;
}
