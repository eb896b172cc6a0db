// SPDX-License-Identifier: GPL-2.0
/* The method Snapshot. It sends the keys of one revision as fast as its client takes them. */
#include <sodium.h>
#include <stdlib.h>

#include "server.h"
#include "store/backup.h"

#define SAVES_MAX	8	/* at a time; each has a copy of the leases and the accounts */
#define IMPORT_VISITS	2048	/* for the keys of one step of an import */
#define HASH_BYTES	(2 * KIB)	/* at a time */

struct save {
	struct job job;
	struct scan scan;
	struct buffer unsent;
	size_t hashed;		/* of these bytes */
	size_t opened;		/* where the step begins that takes keys */
	bool is_open;
	size_t step_visits;	/* for its keys; the clock must not change the file */
	int64_t keys_before;	/* that step */
	Kv__Import end;
	crypto_hash_sha256_state sum;
	uint64_t sent, expected;	/* bytes */
};

static unsigned int saves;

static void add_key(struct scan *scan, const struct key *k, const struct version *v,
		    struct answer *a)
{
	struct save *s = container_of(scan, struct save, scan);

	(void)k;
	if (!v)
		return;
	a->visits += READ_VISITS + version_visits(v);
	/* A step must fit into a request, so a long key gets its own. */
	if (v->size > MIB) {
		backup_close_step(&s->unsent, s->opened);
		s->opened = backup_open_step(&s->unsent);
	}
	wire_bytes(&s->unsent, F_IMPORT_KVS, version_read(server.store, v));
	s->end.count++;
}

static void add_keys(struct save *s, struct answer *part)
{
	const size_t before = part->visits;
	size_t padding;

	if (!s->is_open) {
		s->is_open = true;
		s->step_visits = 0;
		s->opened = backup_open_step(&s->unsent);
		s->keys_before = s->end.count;
	}
	scan_step(&s->scan, add_key, part, before + IMPORT_VISITS - s->step_visits);
	s->step_visits += part->visits - before;
	if (s->step_visits < IMPORT_VISITS && !s->scan.done)
		return;
	s->is_open = false;
	backup_close_step(&s->unsent, s->opened);
	if (s->end.count == s->keys_before)
		s->unsent.length = s->opened;
	if (!s->scan.done)
		return;
	scan_close(&s->scan);
	backup_add_step(&s->unsent, &s->end);
	padding = (size_t)(-(s->sent + s->unsent.length) % BACKUP_BLOCK);
	memset(buffer_extend(&s->unsent, padding), 0, padding);
}

static void send_blob(const struct save *s, struct bytes blob, uint64_t remaining,
		      struct buffer *out)
{
	wire_uint(out, F_SNAPSHOT_REMAINING, remaining);
	wire_bytes(out, F_SNAPSHOT_BLOB, blob);
	call_send(s->job.call, buffer_bytes(out));
}

static void send_keys(struct save *s, struct answer *part, size_t room)
{
	const size_t end = MIN(s->unsent.length, room);
	size_t length;

	for (; s->hashed < end; s->hashed += length) {
		if (step_is_over(part, STEP_VISITS))
			return;
		length = MIN(end - s->hashed, HASH_BYTES);
		crypto_hash_sha256_update(&s->sum, s->unsent.data + s->hashed, length);
		part->visits += LOOK_VISITS;
	}
	s->sent += s->hashed;
	/* The exact length would need a pass of its own. Only the last message has 0. */
	send_blob(s, (struct bytes){ s->unsent.data, s->hashed },
		  s->expected - MIN(s->expected, s->sent) + crypto_hash_sha256_BYTES, &part->bytes);
	buffer_consume(&s->unsent, s->hashed);
	s->hashed = 0;
}

static bool save_step(struct job *job, struct answer *part, size_t room)
{
	struct save *s = container_of(job, struct save, job);
	const enum error error = s->scan.done ? ERR_NONE : scan_check(&s->scan, server.store);
	uint8_t sum[crypto_hash_sha256_BYTES];

	if (error == ERR_COMPACTED)
		refusal_note(REFUSED_OVERTAKEN, job->call->conn, NULL);
	if (error) {
		call_fail(job->call, error);
		return false;
	}
	if (!s->unsent.length && s->scan.done) {
		crypto_hash_sha256_final(&s->sum, sum);
		send_blob(s, (struct bytes){ sum, sizeof(sum) }, 0, &part->bytes);
		call_fail(job->call, ERR_NONE);
		return false;
	}
	if (s->is_open || !s->unsent.length)
		add_keys(s, part);
	else
		send_keys(s, part, room);
	return true;
}

static void save_free(struct job *job)
{
	struct save *s = container_of(job, struct save, job);

	scan_close(&s->scan);
	buffer_free(&s->unsent);
	free(s);
	saves--;
}

void snapshot_serve(struct call *call, const void *request)
{
	struct save *s;

	(void)request;
	if (saves == SAVES_MAX)
		return call_fail(call, ERR_BUSY);
	saves++;
	s = allocate(sizeof(*s));
	s->job = (struct job){
		.call = call, .step = save_step, .free = save_free, .recheck = job_needs_root,
	};
	call->job = &s->job;
	scan_open(&s->scan, server.store, span_of_all(), server.store->state.revision);
	backup_add_front(&s->unsent, server.store);
	kv__import__init(&s->end);
	s->end.step = KV__IMPORT__STEP__END;
	s->end.logins = server.store->logins.enabled;
	s->expected = s->unsent.length + (uint64_t)server.store->live_bytes -
		      server.store->live_keys * RECORD_COST;
	crypto_hash_sha256_init(&s->sum);
	job_expect(&s->job, s->expected);
	job_resume(call);
}
