// SPDX-License-Identifier: GPL-2.0
/* Warns if the log would fill while a member gets the state of this host's application. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "check.h"

#define MIB		(1024 * 1024)

/* The rate of writes is that of the last one or two periods. Times are in ms. */
#define PERIOD		60000
#define PERIOD_MIN	10000

/* A rebuild is assumed to take this time, and to save, send and load so many bytes a ms. */
#define REBUILD_MS	5000
#define REBUILD_RATE	20000

#define KV_STORE	"/var/lib/paxos-kv/%s/store.mdb"

/* Get the bytes of the log that were recently filled in a ms, 0 = not known. */
static double write_rate(const struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct growth last, next;
	/* A recovery skips instances, and a node that catches up is faster than the writers. */
	const bool known = report_read_growth(h->name, &last) && h->watch.fetched &&
			   !memcmp(last.identity, g->identity, sizeof(last.identity)) &&
			   last.at[1].time && last.at[1].prefix <= g->prefix;
	const uint64_t now = now_ms();

	if (!known || now - last.at[1].time >= PERIOD) {
		memcpy(next.identity, g->identity, sizeof(next.identity));
		next.at[1].time = h->watch.fetched ? now : 0;
		next.at[1].prefix = g->prefix;
		next.at[0] = known ? last.at[1] : next.at[1];
		report_growth(h->name, &next);
	}
	/* The memory of a short log tells little about the size of its entries. */
	if (!known || now - last.at[0].time < PERIOD_MIN || g->log_used < g->log_size / 8 ||
	    g->prefix <= g->trim)
		return 0;
	return (double)g->log_used / (double)(g->prefix - g->trim) *
	       (double)(g->prefix - last.at[0].prefix) / (double)(now - last.at[0].time);
}

static uint64_t file_size(const char *path)
{
	struct stat file;

	return stat(path, &file) ? 0 : (uint64_t)file.st_size;
}

/* A position tells no size. The last save does, and so does the file of the unit paxos-kv@. */
void check_rebuild(struct health *h)
{
	uint64_t state, ms, cure = MIB;
	char path[PATH_MAX];
	double needed;

	if (!file_size(store_path(&h->st, "durable", path)))
		return;
	snprintf(path, sizeof(path), KV_STORE, h->name);
	state = file_size(path) ? : file_size(store_path(&h->st, "snapshot", path));
	ms = REBUILD_MS + state / REBUILD_RATE;
	needed = write_rate(h) * (double)ms;
	if (state < MIB || needed <= (double)trim_crowded(h->st.group.log_size))
		return;
	while ((double)cure < 2 * needed && cure < UINT64_MAX / 2)
		cure *= 2;
	found_warning(h, IS_LOG_SHORT, 0,
		      "at the recent rate of writes, the log would not last for a rebuild of %"
		      PRIu64 " MiB, which may take %" PRIu64
		      " s: run \"paxosctl group set %s log-size %" PRIu64 "M\" on each host",
		      state / MIB, ms / 1000, h->name, cure / MIB);
}
