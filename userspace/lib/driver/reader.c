// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A reader delivers each value of the log exactly once to an application. It starts with the first
 * value after the node's snapshot. The reader also saves the application's snapshots. A view reads
 * the log in the same way, but keeps track of the claims for locks. See P20 and P28.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "reader.h"
#include "saver.h"

/*
 * A snapshot is due when the entries above the last snapshot fill this fraction of the log's
 * memory (the option log-size).
 */
#define SNAPSHOT_DUE	0.25

/* A busy reader looks at this interval, in microseconds, whether a member waits for a snapshot. */
#define READER_LISTEN	20000

/* Microseconds until a load without room is tried again, and the most for a save. */
#define LOAD_PAUSE	3000000
#define SAVE_PAUSE_MAX	30000000

/* Microseconds until a bad snapshot that the node still has is rejected again. */
#define REJECT_PAUSE	10000000

#define NO_ROOM_TO_LOAD	"the application has no room to load the snapshot"

/* A program that has saved the first state waits this many ms for the group to learn of it. */
#define SEED_TIMEOUT	2000

/* If the entry fails, the next save tries again, and the helpers' search finds the state. P22a */
int paxosnl_snapshot_save(struct paxosnl *nl, const char *group, uint64_t instance,
			  paxosnl_state_cb save, void *data)
{
	const int rc = snapshot_save_as(nl, group, instance, NULL, save, data);
	struct registry registry;
	struct store st;

	if (!rc && save && !store_init(&st, nl, group) && st.group.trim_policy == PAXOS_TRIM_AUTO &&
	    !registry_read(nl, group, &registry) && (!registry.seeded || registry.labelled))
		(void)registry_submit(&st, REGISTRY_ADD, SEED_TIMEOUT, &instance);
	return rc;
}

/*
 * Check whether @entry is a value with the topic @topic. If @topic is NULL, only values without a
 * topic match. If @topic is PAXOSNL_ALL_TOPICS, all values match.
 *
 * In the log, a value's topic is stored in front of its bytes, but a program gets the two
 * separately. So if @entry matches, copy it to @value, and separate the topic from the bytes in
 * that copy. The buffer @name then holds the topic.
 */
bool entry_has_topic(const struct paxosnl_entry *entry, const char *topic,
		     struct paxosnl_entry *value, char name[PAXOSNL_NAME_MAX + 1])
{
	const bool all = topic && !strcmp(topic, PAXOSNL_ALL_TOPICS);
	const uint8_t *bytes = entry->value;

	*value = *entry;
	if (entry->kind == PAXOS_KIND_VALUE)
		return !topic || all;
	if (entry->kind != PAXOS_KIND_TOPIC || !topic || !entry->length || *bytes >= entry->length)
		return false;
	memcpy(name, bytes + 1, *bytes);
	name[*bytes] = '\0';
	value->topic = name;
	value->value = bytes + 1 + *bytes;
	value->length -= 1u + *bytes;
	return all || !strcmp(name, topic);
}

int reader_open(struct reader **rp, struct paxosnl *nl, const char *group,
		const struct paxosnl_application *app, void *data)
{
	struct reader *r = malloc(sizeof(*r));

	if (!r)
		return -ENOMEM;
	*r = (struct reader){ .st.nl = nl, .st.name = group, .app = *app, .data = data };
	r->flushed.running = -1;
	/* From here on, 0 stands for the oldest value, or for the one after the snapshot. */
	if (!app->load)
		r->app.from = app->from == PAXOSNL_FROM_OLDEST ? 0 : app->from ? : 1;
	if (app->topic) {
		snprintf(r->label.topic, sizeof(r->label.topic), "%s", app->topic);
		r->app.topic = r->label.topic;
	}
	if (paxosnl_sessions_open(&r->sessions, 1)) {
		free(r);
		return -ENOMEM;
	}
	*rp = r;
	return 0;
}

/* Make a new reader, whose application has no "from", work for a service. */
void reader_serve(struct reader *r, const struct paxosnl_service *service)
{
	snprintf(r->label.name, sizeof(r->label.name), "%s", service->name ? : "");
	r->service = *service;
	r->service.name = NULL;
	r->service.topic = NULL;
	r->app.from = service->instance || !reader_loads(r) ? service->instance + 1 : 0;
}

void reader_close(struct reader *r)
{
	if (!r)
		return;
	/* After a failed save, the node keeps its last snapshot and the log that follows it. */
	if (r->saver)
		(void)reader_end_save(r);
	flushed_end(r);
	backlog_close(&r->backlog);
	paxosnl_sessions_close(r->sessions);
	free(r);
}

/*
 * A node that restarts may lack decided entries, and then learn those of a log that has diverged.
 * So compare the running hash once the node has @instance again. If that is trimmed, only the load
 * of a snapshot ends the doubt.
 */
static int origin_check_hash(struct origin *o, struct paxosnl *nl, const char *name,
			     const struct paxosnl_group *g, uint64_t instance, uint64_t hash)
{
	uint64_t found;
	int rc;

	o->unchecked &= instance && hash;
	if (!o->unchecked || instance > g->prefix || instance < g->trim)
		return 0;
	rc = watch_hash(nl, name, instance, &found);
	if (rc)
		return rc;
	if (found && found != hash)
		return nl_errorf(nl, -ESTALE, "the state of instance %" PRIu64
				 " comes from another log: the node has restarted with other values",
				 instance);
	o->unchecked = false;
	return 0;
}

/*
 * Check that the group still has the log from which @t was fed. @hash is the running hash at the
 * instance of @t, 0 = not known. A new identity alone does not prove that the log was replaced,
 * because a recovery at this node changes the identity but keeps the log.
 */
static int origin_check(struct origin *o, struct paxosnl *nl, const char *name,
			const struct paxosnl_group *g, const struct paxosnl_sessions *t,
			uint64_t hash)
{
	const bool is_new = memcmp(o->incarnation, g->incarnation, sizeof(o->incarnation));
	const uint64_t instance = paxosnl_sessions_next(t) - 1;

	if (!g->has_identity)
		return nl_error(nl, -ENODATA, "the node has not joined its group yet");
	if (instance && is_new && memcmp(o->identity, g->identity, sizeof(o->identity)))
		return nl_error(nl, -ESTALE, "another group has this name now");
	o->unchecked |= is_new || o->boot != g->boot || o->watches != nl->watches;
	memcpy(o->identity, g->identity, sizeof(o->identity));
	memcpy(o->incarnation, g->incarnation, sizeof(o->incarnation));
	o->boot = g->boot;
	o->watches = nl->watches;
	return origin_check_hash(o, nl, name, g, instance, hash);
}

static int reader_look(struct reader *r)
{
	int rc = r->broken ? : store_update(&r->st);

	if (rc)
		return rc;
	rc = origin_check(&r->origin, r->st.nl, r->st.name, &r->st.group, r->sessions, r->hash);
	if (rc == -ESTALE && r->origin.unchecked)
		r->broken = rc;
	return rc ? : lineage_learn(r) ? : lineage_check(r);
}

/*
 * The node has no state for the application: tell the helper. Under "trim auto", the mark of an
 * application stops the trims of all members. So only an application that can read the log from its
 * beginning sets the mark, and any other lets the helper ask the members.
 */
static void reader_ask_state(struct reader *r)
{
	const bool overtaken = MAX(reader_instance(r), r->service.instance) < r->st.group.trim;

	if (r->st.group.trim_policy != PAXOS_TRIM_AUTO) {
		if (overtaken)
			store_note_application(&r->st);
		if (overtaken && !reader_saves(r))
			store_ask_save(&r->st);
	} else if (overtaken) {
		store_ask_save(&r->st);
	} else if (reader_saves(r)) {
		store_announce_application(&r->st);
	}
}

/* Note the running hash at the reader's instance. Returns @r->broken. */
static int reader_note_hash(struct reader *r, uint64_t instance, uint64_t hash)
{
	r->hash = hash;
	if (instance == r->service.instance && r->service.hash && hash != r->service.hash)
		r->broken = nl_errorf(r->st.nl, -ESTALE, "the state of instance %" PRIu64
				      " comes from another log: its hash differs%s", instance,
				      nl_mode(r->st.nl)->served ? " (or root has stored it)" : "");
	return r->broken;
}

/* @latest is the instance of a barrier. Returns true if the next step will fail because of it. */
bool reader_doubt(struct reader *r, uint64_t latest)
{
	if (r->doubted || latest >= reader_position(r))
		return false;
	r->doubted = true;
	return true;
}

/* The reader has read this node's whole log, and the application's state is further still. */
static int reader_await_log(struct reader *r)
{
	const int rc = nl_errorf(r->st.nl, r->doubted ? -ESTALE : -ENODATA,
				 "the state is of instance %" PRIu64 ", but %s only up to %" PRIu64,
				 reader_position(r),
				 r->doubted ? "the group has decided" : "the node has the log",
				 MIN(reader_instance(r), r->st.group.prefix));

	r->broken = r->doubted ? rc : 0;
	return rc;
}

/*
 * A service that resumes lacks only the sessions. Take them from @s, unless the entries between its
 * state and @s would be lost. @rc is the result of opening @s. Closes @s.
 */
static bool reader_skip(struct reader *r, struct snapshot *s, int rc)
{
	const bool skips = !rc && s->instance > reader_instance(r) &&
			   s->instance <= r->service.instance &&
			   !snapshot_read_sessions(s, r->sessions);

	if (skips)
		reader_note_hash(r, s->instance, be64toh(s->base->hash));
	snapshot_close(s);
	return skips;
}

/* A service that resumes does not load the snapshot, but must not replace another's. */
static int reader_resume(struct reader *r)
{
	struct snapshot s;
	int rc = store_find_newest(&r->st, &s);

	if (rc == -ENODATA || (!rc && !s.has_state && !s.durable))
		reader_ask_state(r);
	if (!rc && (s.has_state || s.durable)) {
		rc = store_check_label(&r->st, &s, &r->label);
		r->broken = rc == -EMEDIUMTYPE ? rc : 0;
		r->saved = rc ? 0 : s.durable ? store_saved(&r->st) : s.instance;
		rc = r->broken;
	}
	snapshot_close(&s);
	return rc;
}

/*
 * Before its first step, check that the node's snapshot is not another application's. The step
 * finds all other faults of the snapshot. Calls no function of the application.
 */
int reader_check_label(struct reader *r)
{
	struct snapshot s = { .fd = -1 };
	int rc;

	if (r->begun || r->label_checked || !reader_loads(r))
		return 0;
	rc = reader_look(r) ? : store_find_newest(&r->st, &s);
	if (!rc && store_check_label(&r->st, &s, &r->label) == -EMEDIUMTYPE)
		rc = -EMEDIUMTYPE;
	snapshot_close(&s);
	r->label_checked = !rc || rc == -ENODATA;
	return r->label_checked ? 0 : rc;
}

struct load {
	struct reader *reader;
	int result;	/* of the application's function */
	bool rejected;	/* that has failed because the content is damaged */
};

static int reader_load_cb(FILE *file, void *load)
{
	struct load *l = load;

	l->result = l->reader->app.load(file, l->reader->data);
	return l->result;
}

/* Replace the state and the sessions with those of @s. A service gets the spool of @s. */
static int reader_replace(struct reader *r, struct snapshot *s, struct load *l)
{
	const int rc = snapshot_read_sessions(s, r->sessions);

	if (rc)
		return rc;
	r->hash = be64toh(s->base->hash);
	r->saved = s->instance;
	r->service.instance = 0;
	r->app.from = s->instance + 1;
	if (!r->service.load)
		return snapshot_read_state(s, reader_load_cb, l);
	if (ftruncate(s->fd, (off_t)s->state))
		return -errno;
	return r->service.load(s->fd, r->data) ? -ECANCELED : 0;
}

/* Has a load with the result @rc left the state as it was, without a failure of the application? */
static bool load_has_kept_state(const struct load *l, int rc)
{
	if (l->rejected)
		return true;
	return reader_streams(l->reader) && l->result && (rc != -ECANCELED || l->result == -ENOSPC);
}

/* If the state has stayed as it was, the reader goes back too. */
static int reader_replace_or_stay(struct reader *r, struct snapshot *s, struct load *l)
{
	const uint64_t hash = r->hash, saved = r->saved, instance = r->service.instance;
	struct paxosnl_sessions *old = r->sessions, *t;
	const uint64_t from = r->app.from;
	int rc;

	if (paxosnl_sessions_open(&t, 1))
		return -ENOMEM;
	r->sessions = t;
	r->in_load = true;
	r->rejects = false;
	rc = reader_replace(r, s, l);
	r->in_load = false;
	l->rejected = r->rejects && rc == -ECANCELED;
	/* The node is to record a failure of the application at the snapshot's instance. */
	if (!load_has_kept_state(l, rc)) {
		paxosnl_sessions_close(old);
		return rc && reader_streams(r) ? -ECANCELED : rc;
	}
	paxosnl_sessions_close(t);
	r->sessions = old;
	r->hash = hash;
	r->saved = saved;
	r->service.instance = instance;
	r->app.from = from;
	return rc;
}

static void reader_tell_loading(struct reader *r, bool advances)
{
	if (r->loading)
		r->loading(r->handle, advances);
}

static void reader_progress_cb(void *reader)
{
	struct reader *r = reader;

	reader_tell_loading(r, true);
	if (r->progress)
		r->progress(r->data);
}

/* @s is known to be bad. Let the node set it aside, so that the helper fetches another. */
static int reader_refuse(struct reader *r, const struct snapshot *s)
{
	int rc;

	if (nl_now() >= r->reject_at) {
		rc = store_reject(&r->st, r->refused, &r->label);
		r->reject_at = nl_now() + (rc == -EAGAIN ? 1000 * READER_LOOK : REJECT_PAUSE);
	}
	return nl_errorf(r->st.nl, -ENODATA, "the state in the snapshot of instance %" PRIu64
			 " is bad: the node waits for another snapshot", s->instance);
}

/*
 * The host's service may end while it sends a snapshot. So get the whole snapshot before anything
 * is replaced, unless the load can be repeated. After most other errors the reader is broken.
 */
static int reader_load_state(struct reader *r, struct snapshot *s)
{
	int rc = store_check_label(&r->st, s, &r->label);
	struct load l = { r, -1 };
	struct snapshot copy = *s;

	if (!rc && reader_streams(r)) {
		reader_tell_loading(r, false);
		rc = reader_replace_or_stay(r, s, &l);
		if (l.result == -ENOSPC && !l.rejected) {
			r->load_at = nl_now() + LOAD_PAUSE;
			return nl_error(r->st.nl, -ENODATA, NO_ROOM_TO_LOAD);
		}
	} else if (!rc && (r->service.load || s->remote)) {
		s->progress = reader_progress_cb;
		s->data = r;
		reader_tell_loading(r, true);
		rc = spool_copy(r->st.dir, reader_reserve(r, s->state), s, &copy);
		reader_tell_loading(r, false);
		if (rc && !s->error)
			return spool_error(r->st.nl, rc);
	}
	if (s->remote && remote_is_away(rc))
		return nl_error(r->st.nl, -ENODATA, "the service has not sent the whole snapshot");
	if (!rc && !reader_streams(r))
		rc = reader_replace_or_stay(r, &copy, &l);
	if (copy.fd != s->fd)
		close(copy.fd);
	if (l.rejected) {
		r->refused = snapshot_digest(s);
		r->reject_at = 0;
		return reader_refuse(r, s);
	}
	r->broken = rc && rc != -EMEDIUMTYPE ? store_unreadable(&r->st, s, rc) : rc;
	return r->broken;
}

/*
 * The file "snapshot" has no state for the application, but a service may have flushed one here.
 * If that was this application, the state is lost. Returns -ENODATA or @r->broken.
 */
static int reader_lack_state(struct reader *r)
{
	char why[sizeof(r->st.nl->error)];

	snprintf(why, sizeof(why), "%s", paxosnl_error(r->st.nl));
	if (reader_check_label(r) == -EMEDIUMTYPE)
		r->broken = -EMEDIUMTYPE;
	if (r->broken || (r->begun && reader_saves(r) && flushed_begin(r)))
		return r->broken;
	reader_ask_state(r);
	return nl_error(r->st.nl, -ENODATA, why);
}

/*
 * Get the reader past the trim point: by the node's snapshot, or if the application can do without
 * that, by the segments.
 */
static int reader_load(struct reader *r)
{
	struct snapshot s;
	int rc;

	if (reader_is_ahead(r) && (reader_skip(r, &s, store_find_sessions(&r->st, &s)) ||
				   reader_skip(r, &s, reader_find(&r->st, r->sessions, &s))))
		return r->broken;
	if (r->saver)
		return nl_error(r->st.nl, -ENODATA, "a snapshot is loaded after the present save");
	if (!reader_loads(r))
		return reader_pass_stateless(r);
	if (r->load_at && nl_now() < r->load_at)
		return nl_error(r->st.nl, -ENODATA, NO_ROOM_TO_LOAD);
	if (r->flushed.quarantine == PAXOSNL_STATE_DIVERGED && !r->flushed.begun)
		return nl_error(r->st.nl, -ENODATA, "the node has not set its snapshot aside yet");
	if (reader_pass(r))
		return 0;
	rc = reader_find(&r->st, r->sessions, &s);
	if (!rc && r->refused && snapshot_digest(&s) == r->refused)
		rc = reader_refuse(r, &s);
	if (!rc && !s.has_state)
		rc = nl_errorf(r->st.nl, -ENODATA,
			       "the snapshot in %s has only sessions: unless a member has a state or still keeps the application's values, use a new group, or save a first one for the last decided instance: \"paxosctl snapshot save %s instance N file FILE\"",
			       r->st.dir, r->st.name);
	if (rc == -ENODATA)
		rc = reader_lack_state(r);
	if (!rc) {
		const int loading = reader_is_durable(r) ? store_begin_saving(&r->st) : -1;

		rc = reader_load_state(r, &s);
		store_end_saving(loading);
	}
	snapshot_close(&s);
	return rc;
}

/* Pass an applied entry to the application if it has its topic. Returns @r->broken. */
int reader_deliver(struct reader *r, const struct paxosnl_entry *entry)
{
	char topic[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;

	if (entry_has_topic(entry, r->app.topic, &value, topic) &&
	    (r->deliver ? r->deliver(&value, r->deliver_data) : r->app.apply(&value, r->data)))
		r->broken = nl_errorf(r->st.nl, -ECANCELED,
				      "the application has failed at instance %" PRIu64,
				      entry->instance);
	return r->broken;
}

static int reader_apply_cb(const struct paxosnl_entry *entry,
			   const struct paxosnl_delivery *delivery, void *data)
{
	struct reader *r = data;

	if (entry_skips(entry, r->app.from)) {
		r->broken = nl_errorf(r->st.nl, -ESTALE, READER_LOST, r->app.from - 1,
				      entry->previous);
		return r->broken;
	}
	if (reader_note_hash(r, entry->instance, entry->hash))
		return r->broken;
	r->app.from = r->app.from ? : entry->instance;
	if (delivery->verdict != PAXOSNL_DELIVER || entry->instance < r->app.from)
		return 0;
	return reader_deliver(r, entry);
}

/*
 * A save can fail for harmless reasons: the node already has a later snapshot, the instance is
 * trimmed, or the kernel asks to try again. A service has then written its whole state in vain,
 * and a request through the socket has cost a process.
 */
static int reader_note_save(struct reader *r, uint64_t instance, int rc)
{
	/* The service needs an earlier snapshot for the sessions, which the helper will fetch. */
	const bool waits = rc == -EAGAIN || (rc == -ENODATA && nl_mode(r->st.nl)->served);
	/* An application that has reported its bad state knows why the save has failed. */
	const bool is_expected = rc == -EEXIST || rc == -ERANGE || r->flushed.quarantine;

	r->unsaved = is_expected || waits ? 0 : rc;
	if (r->unsaved)
		r->checked_at = nl_now();
	if (rc && (r->service.size || nl_mode(r->st.nl)->served))
		r->save_at = nl_now() + 1000 * READER_LOOK;
	/* A state that turns out too large must not keep the disk busy and nearly full. */
	if (rc == -ENOSPC && reader_is_durable(r))
		r->save_at += MIN(4 * (nl_now() - r->saved_from), SAVE_PAUSE_MAX);
	store_note_unsaved(&r->st, rc);
	if (rc)
		return rc;
	r->saved = instance;
	access_forget_news(r->st.nl);
	return 0;
}

static int reader_save_spool(struct reader *r)
{
	int spool = spool_open(r->st.dir);
	int rc = spool < 0 ? spool : spool_fill(spool, r->service.save, r->data);

	rc = rc ? spool_error(r->st.nl, rc) :
		  snapshot_save_table(&r->st, r->sessions, &r->label, spool_save_cb, &spool);
	if (spool >= 0)
		close(spool);
	return rc;
}

/* @r->saver must be NULL. If it is set afterwards, the save goes on in the background. */
int reader_save(struct reader *r)
{
	int rc = reader_look(r);

	if (!rc && r->flushed.quarantine)
		rc = nl_error(r->st.nl, -EBUSY, WHY_QUARANTINED);
	if (!rc && reader_is_ahead(r))
		rc = nl_error(r->st.nl, -ENODATA, "the log has not reached the state's instance");
	if (rc || r->saved == reader_instance(r))
		return rc;
	r->saved_from = nl_now();
	r->saving = reader_is_durable(r) ? store_begin_saving(&r->st) : -1;
	if (r->service.freeze || reader_is_durable(r))
		rc = saver_begin(&r->saver, r);
	else if (r->service.save)
		rc = reader_save_spool(r);
	else
		rc = snapshot_save_table(&r->st, r->sessions, &r->label, r->app.save, r->data);
	if (r->saver)
		return r->service.freeze ? 0 : reader_end_save(r);
	store_end_saving(r->saving);
	return reader_note_save(r, reader_instance(r), rc);
}

/* Wait for @r->saver, and return its result. */
int reader_end_save(struct reader *r)
{
	uint64_t instance;
	const int rc = saver_end(r->saver, r->st.nl, &instance);

	r->saver = NULL;
	store_end_saving(r->saving);
	return reader_note_save(r, instance, rc);
}

/*
 * Let the reader save again if the last save failed, or if the snapshot file is gone. The helper
 * could replace a missing file with the snapshot of a member. But the members may have no suitable
 * snapshot, so the reader does not wait for the helper.
 */
static void reader_check_file(struct reader *r, uint64_t now)
{
	if (!reader_saves(r) || now - r->checked_at < 1000 * READER_LOOK)
		return;
	r->checked_at = now;
	r->unsaved = 0;
	if (store_is_empty(&r->st))
		r->saved = 0;
}

/* A member with a smaller log and no application needs a snapshot before one is due here. */
static bool reader_is_asked(struct reader *r, uint64_t now)
{
	if (now - r->listened_at < READER_LISTEN)
		return false;
	r->listened_at = now;
	return store_save_is_asked(&r->st);
}

/* A service with durable positions saves only on demand. */
static bool reader_is_demanded(struct reader *r, uint64_t now)
{
	if (!reader_is_asked(r, now))
		return false;
	r->saved = store_saved(&r->st);
	return reader_instance(r) > r->saved;
}

/*
 * Is it time to save a snapshot? The first snapshot is due at once, because it shows the helper
 * that the node has an application. Until then, the helper might make snapshots that lack the
 * application's state.
 */
static bool reader_is_due(struct reader *r, uint64_t now)
{
	const uint64_t instance = reader_instance(r);
	const struct paxosnl_group *g = &r->st.group;

	if (!reader_saves(r) || r->unsaved || r->saver || r->unadmitted || instance > g->prefix ||
	    now < r->save_at)
		return false;
	if (r->flushed.quarantine)
		return false;
	if (reader_is_durable(r) && !r->flushed.withdrawn)
		return reader_is_demanded(r, now);
	if (r->flushed.withdrawn && r->saved < g->trim)
		return instance >= g->trim;
	return instance > r->saved && (!r->saved || reader_is_asked(r, now) ||
				       reader_fills(r, r->saved, instance, SNAPSHOT_DUE));
}

/* @upto is a prefix from before @roster. A node that has lost its log may lack recoveries. */
void reader_note_roster(struct reader *r, const struct paxos_channel_roster *roster, uint64_t upto)
{
	if (!r->wants_roster || upto < r->roster_upto)
		return;
	r->roster = *roster;
	r->roster_at = nl_now();
	r->roster_upto = upto;
}

/* Learn the recoveries before the entries are read, because "apply" cannot wait for the group. */
static int reader_learn_roster(struct reader *r)
{
	struct paxos_channel_roster roster;
	int rc;

	if (r->st.group.prefix <= r->roster_upto)
		return 0;
	rc = watch_roster(r->st.nl, r->st.name, &roster);
	if (rc)
		return rc;
	reader_note_roster(r, &roster, r->st.group.prefix);
	return 0;
}

/* Save the state or store its position, if that is due. */
static int reader_keep_state(struct reader *r)
{
	const uint64_t now = nl_now();

	reader_check_file(r, now);
	if (reader_is_due(r, now) && reader_save(r) && r->unsaved)
		return r->unsaved;
	return reader_is_durable(r) ? flushed_store(r, now) : 0;
}

/*
 * Bring the application closer to the decided prefix. Returns 1 if there are more entries, and 0 if
 * there are none. Returns -ENODATA while the node waits to join its group or to get a snapshot.
 * Returns another negative errno after any other error.
 */
int reader_step(struct reader *r)
{
	const struct paxosnl_group *g = &r->st.group;
	int rc = reader_look(r);

	if (r->wants_roster && !rc)
		rc = reader_learn_roster(r);
	if (!rc && r->flushed.on)
		rc = flushed_begin(r);
	if (!rc && r->paused)
		return r->begun && !reader_is_ahead(r) ? reader_keep_state(r) : 0;
	if (!rc && !r->begun && reader_loads(r)) {
		rc = reader_is_ahead(r) ? reader_resume(r) : reader_load(r);
		rc = rc == -ENODATA ? 0 : rc;
		r->begun = !rc;
	}
	if (!rc && r->backlog.sessions)
		return reader_step_backlog(r);
	if (reader_instance(r) >= r->target || r->target > g->prefix)
		r->target = g->prefix;
	if (!rc && reader_instance(r) < r->target)
		rc = reader_feed_chunk(r->st.nl, r->st.name, r->sessions, r->target,
				       reader_apply_cb, r);
	if (rc == -ERANGE && !r->broken)
		return reader_look(r) ? : reader_load(r) ? : 1;
	if (rc || reader_instance(r) < r->target)
		return rc ? : 1;
	if (reader_is_ahead(r) || (r->origin.unchecked && r->doubted))
		return reader_instance(r) < g->prefix ? 1 : reader_await_log(r);
	/* A reader that has seen the empty log must not skip the first values. */
	if (!r->app.from && g->trim_policy == PAXOS_TRIM_AUTO && !g->needs_snapshot)
		r->app.from = reader_instance(r) + 1;
	return reader_keep_state(r) ? : reader_instance(r) < g->prefix;
}

static void view_keep_timer(struct claim *old, void *claims)
{
	struct claim *c = claims_find(claims, old);

	if (c && c->shown.renewed == old->shown.renewed)
		c->due = old->due;
}

/*
 * Called if the view needs entries that are trimmed. Load the claims from the snapshot instead. If
 * a claim was not renewed meanwhile, keep its expiry timer. A busy log may be trimmed between any
 * two steps, and if each load restarted the timers, no claim would ever expire.
 */
static int view_load(struct view *v, struct paxosnl *nl, const char *group)
{
	struct paxosnl_sessions *t;
	int rc;

	if (paxosnl_sessions_open(&t, 1))
		return nl_error(nl, -ENOMEM, NULL);
	sessions_reset(t, paxosnl_sessions_next(v->sessions) - 1, 0);
	rc = paxosnl_sessions_load(nl, group, t);
	if (!rc)
		claims_each(sessions_claims(v->sessions), view_keep_timer, sessions_claims(t));
	paxosnl_sessions_close(rc ? t : v->sessions);
	if (!rc)
		v->sessions = t;
	v->upsets += !rc;
	return rc;
}

/*
 * Update the claims from the next entries of the log. @v must be zeroed before the first call.
 * Returns 1 if the log has more requests for locks, 0 if not, or a negative errno.
 */
int view_step(struct view *v, struct paxosnl *nl, const char *group)
{
	const struct paxosnl_group *g = &v->group;
	int rc;

	if (!v->sessions && paxosnl_sessions_open(&v->sessions, 1))
		return nl_error(nl, -ENOMEM, NULL);
	rc = watch_group(nl, group, &v->group) ? :
	     origin_check(&v->origin, nl, group, g, v->sessions, sessions_hash(v->sessions));
	if (rc == -ESTALE) {
		sessions_reset(v->sessions, 0, 0);
		v->upto = 0;
		v->logs++;
		v->upsets++;
		return 1;
	}
	if (!rc && g->locked >= paxosnl_sessions_next(v->sessions)) {
		rc = reader_feed_chunk(nl, group, v->sessions, g->locked, NULL, NULL);
		v->upsets += claims_take_upset(sessions_claims(v->sessions));
		if (rc == -ERANGE)
			rc = view_load(v, nl, group);
	}
	v->upto = paxosnl_sessions_next(v->sessions) - 1;
	if (rc || g->locked > v->upto)
		return rc ? : 1;
	v->upto = MAX(v->upto, g->prefix);
	return 0;
}
