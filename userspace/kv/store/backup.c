// SPDX-License-Identifier: GPL-2.0
/* Writing the parts of a saved file. */
#include "backup.h"

#define STEP_LEASES	1024

void backup_add_step(struct buffer *out, const Kv__Import *step)
{
	number_put(buffer_extend(out, BACKUP_LENGTH), kv__import__get_packed_size(step),
		   BACKUP_LENGTH);
	wire_pack(out, step);
}

size_t backup_open_step(struct buffer *out)
{
	const size_t opened = out->length;

	buffer_extend(out, BACKUP_LENGTH);
	wire_uint(out, F_IMPORT_STEP, KV__IMPORT__STEP__ADD);
	return opened;
}

void backup_close_step(struct buffer *out, size_t opened)
{
	number_put(out->data + opened, out->length - opened - BACKUP_LENGTH, BACKUP_LENGTH);
}

static void add_leases(struct buffer *out, const struct node *n)
{
	size_t step, grant, count;

	while (n) {
		step = backup_open_step(out);
		for (count = 0; n && count < STEP_LEASES; n = n->next, count++) {
			grant = wire_open(out, F_IMPORT_LEASES);
			wire_int(out, F_GRANT_TTL, container_of(n, struct lease, node)->ttl);
			wire_int(out, F_GRANT_ID, container_of(n, struct lease, node)->id);
			wire_close(out, grant);
		}
		backup_close_step(out, step);
	}
}

static void add_account(Kv__Import *step, void *out)
{
	backup_add_step(out, step);
}

void backup_add_front(struct buffer *out, const struct store *s)
{
	uint8_t *head = buffer_extend(out, BACKUP_HEAD);
	Kv__Import begin = KV__IMPORT__INIT;

	memcpy(head, BACKUP_MAGIC, BACKUP_AT_VERSION);
	number_put(head + BACKUP_AT_VERSION, BACKUP_VERSION, 4);
	number_put(head + BACKUP_AT_QUOTA, (uint64_t)s->state.quota, 8);
	number_put(head + BACKUP_AT_HISTORY, (uint64_t)s->state.history, 8);
	begin.revision = s->state.revision;
	begin.short_revisions = s->state.short_revisions;
	backup_add_step(out, &begin);
	add_leases(out, s->leases.first);
	accounts_export(s, add_account, out);
}
