// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the choice of a source, and of the hashes that a node keeps for it. The linker replaces
 * the functions that call the kernel. Files are real. P21d, P21e
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "peer/ask.h"
#include "policy/need.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

#define MEMBER		2
#define LOG		10000	/* entries that a trim removes, and that it leaves */

enum { UNMARKED, CONFIRMED, UNCONFIRMED, OUTVOTED };

static char root[32] = "/tmp/source_test.XXXXXX";
static struct paxosnl handle;
static struct store st = { .nl = &handle, .name = "g" };
static struct paxosnl_member member;

static uint64_t hash_at(uint64_t instance)
{
	return instance * 77 + 1;
}

int __wrap_base_get(struct paxosnl *nl, const char *name, uint64_t instance,
		    struct paxos_base *base)
{
	base->hash = htobe64(hash_at(instance));
	return instance >= st.group.trim && instance <= st.group.prefix ? 0 : -ERANGE;
}

int __wrap_watch_skim(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		      paxosnl_entry_cb cb, void *data)
{
	check(from > st.group.trim && upto <= st.group.prefix);
	for (; from <= upto; from++)
		cb(&(struct paxosnl_entry){ .instance = from, .hash = hash_at(from) }, data);
	return 0;
}

static void keep(uint64_t to)
{
	struct paxosnl_member all[PAXOS_NODE_MAX];

	all[member.node - 1] = member;
	hashes_keep(&st, all, nodes_only(member.node), to);
}

static const char *file(void)
{
	static char path[PATH_MAX];

	return store_path(&st, "hashes.2", path);
}

/* Returns -1 if there is no file. */
static off_t file_size(void)
{
	struct stat status;

	return stat(file(), &status) ? -1 : status.st_size;
}

static void report(uint64_t prefix)
{
	member = (struct paxosnl_member){ .node = MEMBER, .has_heard = true, .prefix = prefix };
}

static void begin(void)
{
	unlink(file());
	st.group = (struct paxosnl_group){
		.node = 1, .trim = LOG, .prefix = 3 * LOG, .log_size = 8 << 20,
	};
	report(st.group.prefix);
}

static void trim(uint64_t entries, int times, bool member_follows)
{
	while (times--) {
		if (member_follows)
			report(st.group.prefix);
		keep(st.group.trim + entries);
		st.group.trim += entries;
		st.group.prefix += entries;
	}
}

static bool knows(uint64_t instance)
{
	return hashes_find(&st, MEMBER, instance) == hash_at(instance);
}

static void nothing_is_written_while_the_member_keeps_up(void)
{
	begin();
	trim(LOG, 3, true);
	check(file_size() < 0 && knows(st.group.trim) && knows(st.group.prefix));
	check(!hashes_find(&st, MEMBER, st.group.trim - 1));
	check(!hashes_find(&st, MEMBER, st.group.prefix + 1));
}

static void absent_member_finds_its_hash_after_any_number_of_trims(void)
{
	off_t size;

	begin();
	member.heard = SILENT_MS;
	trim(LOG, 12, false);
	size = file_size();
	/* A restart of this node forgets the member's report. */
	member = (struct paxosnl_member){ .node = MEMBER };
	trim(LOG, 12, false);
	check(file_size() == size);
	check(knows(LOG) && knows(2 * LOG) && knows(3 * LOG + SOURCE_AHEAD_MAX));
	check(!hashes_find(&st, MEMBER, 3 * LOG + SOURCE_AHEAD_MAX + 1));
	/* It is back, and waits for its snapshot. */
	report(2 * LOG + SOURCE_AHEAD_MAX);
	trim(LOG, 2, false);
	check(knows(member.prefix));
	trim(LOG, 1, true);
	check(file_size() < 0);
}

static void member_that_was_back_between_two_trims_is_covered_again(void)
{
	begin();
	member.heard = SILENT_MS;
	trim(LOG, 12, false);
	member.prefix = st.group.prefix;
	trim(LOG, 12, false);
	check(knows(member.prefix));
}

static void short_log_keeps_the_last_hashes_in_a_bounded_file(void)
{
	begin();
	st.group.prefix = st.group.trim + 500;
	trim(400, 1000, true);
	check(knows(member.prefix - SOURCE_BEHIND_MAX));
	check(file_size() < 17 * SOURCE_AHEAD_MAX);
}

static void damaged_or_foreign_hash_is_not_known(void)
{
	int fd;

	begin();
	member.heard = SILENT_MS;
	trim(LOG, 1, false);
	fd = open(file(), O_WRONLY);
	check(pwrite(fd, "x", 1, 3 * 16) == 1 && !close(fd));
	check(knows(LOG) && !hashes_find(&st, MEMBER, LOG + 1) && knows(LOG + 2));
	st.group.incarnation[0]++;
	check(!hashes_find(&st, MEMBER, LOG));
}

static void jump_of_a_recovery_takes_no_room(void)
{
	begin();
	member.heard = SILENT_MS;
	st.group.prefix += 1ull << 32;
	keep(st.group.prefix - LOG);
	st.group.trim = st.group.prefix - LOG;
	check(knows(st.group.trim - LOG) && file_size() < (off_t)st.group.log_size);
}

static void file_of_a_removed_member_is_deleted(void)
{
	begin();
	member.heard = SILENT_MS;
	trim(LOG, 1, false);
	member = (struct paxosnl_member){ .node = 3, .has_heard = true, .prefix = st.group.prefix };
	trim(LOG, 1, false);
	check(file_size() < 0);
}

/* Node 2 is down, and node 3 has no state that counts. */
static void node_saves_at_once_if_no_member_can_be_its_second_host(void)
{
	const struct rebuild_view v = {
		.log = {
			.policy = PAXOS_TRIM_AUTO, .mark = MARK_PRESENT, .file = FILE_POSITION,
			.instance = 90, .prefix = 100, .crowded = true, .running = true,
		},
	};
	struct trim_members m = { .voters = 6, .usable = 4, .asked = 4, .answered = 4 };
	struct trim_plan plan;
	struct rebuild r;

	for (m.unfit = 0; m.unfit <= 4; m.unfit += 4) {
		r = (struct rebuild){ .wake_at = 0 };
		plan = trim_plan(&v.log, &m, &(struct trim_wish){ .to = 80 });
		rebuild_note_plan(&r, &v.log, &plan, true, 1);
		check(!plan.limit && need_own_save(&r, &v, 2) == !!m.unfit);
	}
}

static void source_neither_chooses_nor_overwrites_a_log(void)
{
	static const struct {
		struct source_answer source;
		struct source_receiver receiver;
		bool fits;
	} cases[] = {
		{ { HASHES_UNKNOWN, UNMARKED }, { 5, UNMARKED, true }, true },
		{ { HASHES_EQUAL, UNMARKED }, { 5, UNMARKED, true, true }, false },
		{ { HASHES_DIFFER, UNMARKED }, { 5, UNMARKED, true }, false },
		{ { HASHES_EQUAL, CONFIRMED, true }, { 5, UNCONFIRMED, true }, true },
		{ { HASHES_EQUAL, UNCONFIRMED, true }, { 5, CONFIRMED, true }, false },
		{ { HASHES_UNKNOWN, OUTVOTED }, { 0, UNMARKED, false }, false },
		{ { HASHES_UNKNOWN, CONFIRMED }, { 0, UNMARKED, false }, true },
		{ { HASHES_UNKNOWN, CONFIRMED }, { 5, UNMARKED, false }, false },
		{ { HASHES_EQUAL, CONFIRMED }, { 5, UNMARKED, false }, true },
		{ { HASHES_EQUAL, CONFIRMED }, { 5, UNMARKED, true }, false },
		{ { HASHES_UNKNOWN, CONFIRMED }, { 0, UNMARKED, true }, false },
		{ { HASHES_EQUAL, UNMARKED }, { 5, CONFIRMED, true }, true },
		{ { HASHES_EQUAL, UNMARKED }, { 5, UNCONFIRMED, true }, false },
		{ { HASHES_UNKNOWN, UNMARKED }, { 5, CONFIRMED, true }, false },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++)
		check(source_is_fit(&cases[i].source, &cases[i].receiver) == cases[i].fits);
}

int main(void)
{
	if (!mkdtemp(root))
		return 2;
	snprintf(st.dir, sizeof(st.dir), "%s", root);
	run(nothing_is_written_while_the_member_keeps_up);
	run(absent_member_finds_its_hash_after_any_number_of_trims);
	run(member_that_was_back_between_two_trims_is_covered_again);
	run(short_log_keeps_the_last_hashes_in_a_bounded_file);
	run(damaged_or_foreign_hash_is_not_known);
	run(jump_of_a_recovery_takes_no_room);
	run(file_of_a_removed_member_is_deleted);
	run(node_saves_at_once_if_no_member_can_be_its_second_host);
	run(source_neither_chooses_nor_overwrites_a_log);
	unlink(file());
	return rmdir(root) ? 2 : finish();
}
