// SPDX-License-Identifier: GPL-2.0
/*
 * Hash and HashKV. The servers compact by themselves, so two that are asked one after the other may
 * have different histories. HashKV therefore covers only the keys as they were at its revision.
 */
#include <sodium.h>
#include <stdlib.h>

#include "server.h"
#include "store/backup.h"

struct digest {
	struct job job;
	struct scan scan;
	struct place next;	/* of the changes that follow the scan, up to @last */
	int64_t last;
	struct buffer answer;	/* without the hash */
	uint8_t state[crypto_shorthash_siphashx24_KEYBYTES];
};

/* The hash so far is the key for the next record. */
static void mix(struct digest *d, struct bytes b, struct answer *a)
{
	uint8_t next[sizeof(d->state)];

	crypto_shorthash_siphashx24(next, b.data, b.length, d->state);
	memcpy(d->state, next, sizeof(next));
	a->visits += READ_VISITS + b.length / 128;
}

static void mix_key(struct scan *scan, const struct key *k, const struct version *v,
		    struct answer *a)
{
	(void)k;
	if (v)
		mix(container_of(scan, struct digest, scan), version_read(server.store, v), a);
}

/* Returns true if there are more. */
static bool mix_changes(struct digest *d, struct answer *a)
{
	const struct change *c = change_at(server.store, d->next);

	for (; c < changes_end(server.store) && c->version.revision <= d->last; c++) {
		d->next = version_place(&c->version);
		if (step_is_over(a, STEP_VISITS))
			return true;
		mix(d, version_read(server.store, &c->version), a);
	}
	return false;
}

static bool digest_step(struct job *job, struct answer *part, size_t room)
{
	struct digest *d = container_of(job, struct digest, job);
	const enum error error = scan_check(&d->scan, server.store) ? :
				 server.store->state.revision < d->last ? ERR_REPLACED : ERR_NONE;

	(void)room;
	if (error) {
		call_fail(job->call, error);
		return false;
	}
	if (!d->scan.done)
		scan_step(&d->scan, mix_key, part, STEP_VISITS);
	if (!d->scan.done || mix_changes(d, part))
		return true;
	wire_uint(&d->answer, F_HASH, number_get(d->state, 4));
	call_send(job->call, buffer_bytes(&d->answer));
	return false;
}

static void digest_free(struct job *job)
{
	struct digest *d = container_of(job, struct digest, job);

	scan_close(&d->scan);
	buffer_free(&d->answer);
	free(d);
}

static struct digest *digest_begin(struct call *call, int64_t revision)
{
	struct digest *d = allocate(sizeof(*d));

	d->job = (struct job){
		.call = call, .step = digest_step, .free = digest_free, .recheck = job_needs_root,
	};
	call->job = &d->job;
	scan_open(&d->scan, server.store, span_of_all(), revision);
	header_add(&d->answer, server.store->state.revision);
	job_expect(&d->job, (uint64_t)server.store->live_bytes);
	job_resume(call);
	return d;
}

void hash_kv_serve(struct call *call, const void *request)
{
	const Kv__State *state = &server.store->state;
	const int64_t asked = ((const Kv__HashKV *)request)->revision;
	const int64_t revision = asked > 0 ? asked : state->revision;
	struct digest *d;

	if (asked > state->revision)
		return call_fail(call, ERR_FUTURE);
	d = digest_begin(call, revision);
	wire_int(&d->answer, F_HASH_COMPACTED, state->compacted);
	wire_int(&d->answer, F_HASH_REVISION, revision);
}

/* All that a backup has, and the history. */
void hash_serve(struct call *call, const void *request)
{
	const struct store *s = server.store;
	struct digest *d = digest_begin(call, s->state.compacted);
	struct answer *front = answer_begin();

	(void)request;
	d->next.revision = s->state.compacted;
	d->last = s->state.revision;
	job_expect(&d->job, (uint64_t)s->bytes);
	backup_add_front(&front->bytes, s);
	buffer_add(&front->bytes, s->logins.enabled ? "1" : "0", 1);
	mix(d, buffer_bytes(&front->bytes), front);
	reads_charge(front);
	answer_begin();
}
