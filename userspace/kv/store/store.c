// SPDX-License-Identifier: GPL-2.0
/* Building the store from its records, and committing it. */
#include <errno.h>
#include <stdlib.h>

#include "store.h"

static bool state_restore(struct store *s, struct bytes encoded)
{
	Kv__State *state = kv__state__unpack(NULL, encoded.length, encoded.data);
	bool valid;

	if (!state)
		return false;
	format_require(state->format);
	valid = !state->base.n_unknown_fields && state->format > 0 && state->revision > 0 &&
		state->compacted <= state->revision;
	if (valid)
		s->state = *state;
	kv__state__free_unpacked(state, NULL);
	return valid;
}

static bool server_restore(struct store *s, uint64_t node, struct bytes encoded)
{
	if (node > NODES_MAX || s->servers[node])
		return false;
	s->servers[node] = kv__server__unpack(NULL, encoded.length, encoded.data);
	return s->servers[node];
}

static bool restore(const struct label *label, struct bytes encoded, void *s)
{
	switch (label->bytes[0]) {
	case LABEL_ALARM:
		return alarm_restore(s, label);
	case LABEL_STATE:
		return state_restore(s, encoded);
	case LABEL_LOGINS:
		return logins_restore(s, encoded);
	case LABEL_ROLE:
	case LABEL_USER:
		return account_restore(s, label, encoded);
	case LABEL_LEASE:
		return lease_restore(s, label, encoded);
	case LABEL_SERVER:
		return server_restore(s, label_major(label), encoded);
	case LABEL_PIECES:
		return pieces_restore(s, label, encoded);
	case LABEL_CHANGE:
		return history_restore(s, label, encoded);
	default:
		return false;
	}
}

static void note_sealed(struct store *s)
{
	s->sealed = MAX(s->state.revision, s->state.imported);
}

/* Only a damaged file can lose the lease of a present value, but release 0.7 saves such files. */
static void detach_orphans(struct store *s)
{
	struct key *k;

	while ((k = LIST_FIRST(&s->lost.keys))) {
		s->orphan = version_place(&k->versions[k->count - 1]);
		lease_attach(s, k, NULL);
	}
}

struct store *store_open(struct disk *disk)
{
	struct store *s = allocate(sizeof(*s));
	static uint64_t serial;
	int error;

	s->disk = disk;
	s->serial = ++serial;
	kv__state__init(&s->state);
	s->state.format = 1;
	s->state.revision = 1;
	s->state.compacted = -1;
	s->state.quota = QUOTA_DEFAULT;
	s->state.history = HISTORY_DEFAULT;
	history_init(s);
	leases_init(s);
	accounts_init(s);
	if (disk_walk(disk, label_of(LABEL_ALARM, 0, 0), restore, s)) {
		detach_orphans(s);
		note_sealed(s);
		return s;
	}
	error = disk_is_damaged(disk) ? EIO : EBADMSG;
	store_close(s);
	errno = error;
	return NULL;
}

/* Drops all changes since the last commit. */
void store_close(struct store *s)
{
	size_t node;

	for (node = 0; node <= NODES_MAX; node++)
		kv__server__free_unpacked(s->servers[node], NULL);
	history_free(s);
	leases_free(s);
	accounts_free(s);
	pieces_free(s);
	buffer_free(&s->scratch);
	disk_close(s->disk);
	free(s);
}

void store_put_message(struct store *s, struct label at, const void *message)
{
	buffer_clear(&s->scratch);
	wire_pack(&s->scratch, message);
	disk_put(s->disk, at, buffer_bytes(&s->scratch));
}

/* Puts into records what only the memory has. */
static void store_record(struct store *s)
{
	if (s->is_spoiled)
		die(EXIT_FAILED, "an entry has needed a damaged record; the next start rebuilds the store");
	/* E7: after the sweeps, each dead record is either discarded or held. */
	while (compaction_is_due(s))
		compaction_step(s, UINT32_MAX);
	store_put_message(s, label_of(LABEL_STATE, 0, 0), &s->state);
	pieces_commit(s);
}

static bool holds_dead(const struct store *s)
{
	return s->in_index.done < s->state.compacted;
}

void store_seal(struct store *s, struct position at)
{
	store_record(s);
	note_sealed(s);
	disk_seal(s->disk, at, (uint32_t)s->state.format, holds_dead(s));
}

void store_add_stop(struct store *s, struct position at)
{
	store_record(s);
	note_sealed(s);
	disk_add_stop(s->disk, at, (uint32_t)s->state.format, holds_dead(s));
}

struct frozen *store_freeze(struct store *s)
{
	struct buffer held = { NULL };

	store_record(s);
	compaction_list_held(s, &held);
	return disk_freeze(s->disk, held);
}

bool store_can_purge(const struct store *s)
{
	const struct hold *h = hold_oldest(s);

	if (disk_is_frozen(s->disk) || s->is_spoiled)
		return false;
	return disk_has_discarded(s->disk) ||
	       (disk_is_marked(s->disk) && (!h || h->revision >= s->state.compacted));
}

/* The size that the quota limits. Unlike that of the file, it is the same on each host. */
int64_t store_used(const struct store *s)
{
	return s->bytes + (int64_t)s->leases.count * RECORD_COST;
}
