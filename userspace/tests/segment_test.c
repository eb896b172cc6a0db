// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of segments, of the choice of the values that they keep, and of a reader's way through
 * them. The linker replaces the functions that call the kernel by a log in memory. Files are real.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "driver/reader.h"
#include "netlink/nl.h"
#include "tap.h"
#include "trim/trim.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"
#pragma GCC diagnostic ignored "-Wunused-parameter"

#define OLDEST	PAXOSNL_FROM_OLDEST
#define ALL	PAXOSNL_ALL_TOPICS
#define JUMP	5000000000

static char root[32] = "/tmp/segment_test.XXXXXX";
static struct paxosnl handle, *nl = &handle;
static struct paxosnl_entry entries[TOPICS_MAX + 100];
static size_t count;
static uint64_t sequence;
static struct paxosnl_group group;
static struct paxos_channel_journal journal;
static struct store st;
static struct segments all;

/* The last byte of each value that a reader has got. */
static char got[ARRAY_SIZE(entries)];

int __wrap_paxosnl_group_get(struct paxosnl *h, const char *name, struct paxosnl_group *to)
{
	*to = group;
	return 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *h, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	int rc = 0;

	if (from <= group.trim)
		return cb(&(struct paxosnl_entry){ .trimmed = group.trim }, data);
	for (size_t i = 0; !rc && i < count && (!upto || entries[i].previous < upto); i++)
		if (entries[i].instance >= from)
			rc = cb(&entries[i], data);
	return rc;
}

int __wrap_watch_journal(struct paxosnl *h, const char *name, struct paxos_channel_journal *to)
{
	*to = journal;
	return 0;
}

int __wrap_base_get(struct paxosnl *h, const char *name, uint64_t instance, struct paxos_base *base)
{
	*base = (struct paxos_base){ .instance = instance };
	return 0;
}

int __wrap_base_put(struct paxosnl *h, uint8_t command, const char *name, const struct snapshot *s)
{
	return 0;
}

int __wrap_fsync(int fd)
{
	return 0;
}

static void end(void)
{
	while (count)
		free((void *)entries[--count].value);
}

/* The process is alone, so the tests take no lock for their own changes. */
static void begin(void)
{
	end();
	check(!system("cd \"$PAXOS_STATE_DIR\" && rm -rf ./* && mkdir g.node1"));
	group = (struct paxosnl_group){
		.node = 1, .has_identity = true, .trim_policy = PAXOS_TRIM_AUTO,
	};
	journal = (struct paxos_channel_journal){ .origin = 1 };
	sequence = 0;
	check(!store_init(&st, nl, "g") && !segments_open(&all, &st));
}

static void decide(struct paxosnl_entry entry)
{
	check(count < ARRAY_SIZE(entries));
	entry.previous = group.prefix;
	entry.instance = MAX(group.prefix + 1, journal.recovery[0]);
	entry.hash = entry.instance * 0x9e3779b97f4a7c15;
	entry.value = memcpy(malloc(entry.length + 1), entry.value ? : "", entry.length);
	entries[count++] = entry;
	group.prefix = entry.instance;
}

static void submit(uint32_t kind, const void *bytes, size_t length)
{
	decide((struct paxosnl_entry){
		.kind = kind, .client = 7, .sequence = ++sequence, .value = bytes,
		.length = (uint32_t)length,
	});
}

/* Append each character as a value. */
static void append(const char *topic, const char *values)
{
	char bytes[64];

	for (; *values; values++) {
		if (topic)
			sprintf(bytes, "%c%s%c", (int)strlen(topic), topic, *values);
		else
			sprintf(bytes, "%c", *values);
		submit(topic ? PAXOS_KIND_TOPIC : PAXOS_KIND_VALUE, bytes, strlen(bytes));
	}
}

/* Register the application of @topic, or with NULL, retire it. */
static void enrol(const char *topic)
{
	uint8_t bytes[CLAIM_ENTRY_MAX];
	struct label label = { 0 };

	snprintf(label.topic, sizeof(label.topic), "%s", topic ? : "");
	submit(PAXOS_KIND_LOCK, bytes,
	       registry_encode(topic ? REGISTRY_ADD : REGISTRY_RETIRE, 1, &label, bytes));
}

static void trim_without_spill(void)
{
	check(!paxosnl_snapshot_save(nl, "g", group.prefix, NULL, NULL));
	group.trim = group.prefix;
	check(!store_update(&st));
}

static void trim(void)
{
	check(!store_update(&st) && !spill_values(&st, group.prefix, true));
	trim_without_spill();
}

static size_t files(const char *pattern)
{
	char path[PATH_MAX];
	glob_t found = { 0 };
	size_t n;

	glob(store_path(&st, pattern, path), 0, NULL, &found);
	n = found.gl_pathc;
	globfree(&found);
	return n;
}

static const char *path_of(uint64_t after, uint64_t last)
{
	static char path[PATH_MAX];
	char name[SEGMENT_NAME_MAX];

	return store_path(&st, segment_name(after, last, name), path);
}

static void lose(uint64_t after, uint64_t last)
{
	check(!unlink(path_of(after, last)) && !segments_bury(&all, after, last, SEGMENT_LOST));
}

/* Fails unless the log had the same entry. */
static int apply(const struct paxosnl_entry *entry, void *data)
{
	size_t *at = data, skipped = entry->topic ? 1 + strlen(entry->topic) : 0;
	const struct paxosnl_entry *e;

	while (*at < count && entries[*at].instance < entry->instance)
		++*at;
	e = &entries[(*at)++];
	sprintf(got + strlen(got), "%c",
		entry->length ? ((const char *)entry->value)[entry->length - 1] : '-');
	return e->instance != entry->instance || e->previous != entry->previous ||
	       e->hash != entry->hash || e->client != entry->client ||
	       e->sequence != entry->sequence || e->length != entry->length + skipped ||
	       memcmp((const char *)e->value + skipped, entry->value, entry->length);
}

static int read_log(const char *topic, uint64_t from)
{
	const struct paxosnl_application app = { .apply = apply, .topic = topic, .from = from };
	struct reader *r;
	size_t at = 0;
	int rc;

	*got = '\0';
	check(!reader_open(&r, nl, "g", &app, &at));
	do
		rc = reader_step(r);
	while (rc > 0);
	reader_close(r);
	return rc;
}

/* Does a new reader get @values, and then the result @rc? */
static bool gets(const char *topic, uint64_t from, const char *values, int rc)
{
	return read_log(topic, from) == rc && !strcmp(got, values);
}

static bool is_in(uint64_t instance, uint64_t after, uint64_t last, enum segment_kind kind)
{
	struct snapshot s __attribute__((cleanup(snapshot_close)));

	return !segment_find(&all, instance, &s) && s.after == after && s.instance == last &&
	       s.segment == kind;
}

static bool is_hole(uint64_t instance)
{
	struct snapshot s __attribute__((cleanup(snapshot_close)));

	return segment_find(&all, instance, &s) == -ENOENT;
}

/* The files */

/* So two ranges that do not overlap never have the same name. */
static void name_lies_in_its_range(void)
{
	char name[SEGMENT_NAME_MAX];
	uint64_t number;

	for (uint64_t last = 1; last < 300; last++) {
		for (uint64_t after = 0; after < last; after++) {
			segment_name(after, last, name);
			number = strtoull(name + strlen(SEGMENT_PREFIX), NULL, 10);
			check(after < number && number <= last);
		}
	}
}

static void search_finds_each_range_and_each_hole(void)
{
	static const uint64_t ends[] = {
		0, 1, 2, 3, 7, 8, 17, 1023, 1024, 1025, 70000, JUMP, JUMP + 1,
		1ull << 63, UINT64_MAX,
	};

	for (size_t odd = 0; odd <= 1; odd++) {
		begin();
		for (size_t i = 1 + odd; i < ARRAY_SIZE(ends); i += 2)
			check(!segments_bury(&all, ends[i - 1], ends[i], SEGMENT_LOST));
		for (size_t i = 1; i < ARRAY_SIZE(ends); i++) {
			const uint64_t after = ends[i - 1], last = ends[i];
			const uint64_t tries[] = { after + 1, last - (last - after) / 2, last };

			for (size_t j = 0; j < ARRAY_SIZE(tries); j++)
				check(i % 2 == odd ? is_hole(tries[j]) :
						     is_in(tries[j], after, last, SEGMENT_LOST));
		}
		check(is_hole(0));
	}
}

/* Eight records of 32,712 bytes fill a block exactly. */
static void values_of_any_length_pass_the_ends_of_blocks_and_files(void)
{
	static const size_t lengths[] = { 0, 1, 8, 32704, 32705, 32712, 32713, PAXOS_VALUE_MAX };
	static char bytes[2 * PAXOS_VALUE_MAX];

	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (char)(1 + i % 251);
	for (size_t i = 0; i < ARRAY_SIZE(lengths); i++) {
		const size_t n = lengths[i] > 8 ? 129 : 5000;

		snprintf(tap_note, sizeof(tap_note), "%zu bytes: ", lengths[i]);
		begin();
		while (count < n)
			submit(PAXOS_KIND_VALUE, bytes + count, lengths[i]);
		trim();
		check(files("segment.*") == (lengths[i] > 8 ? 2 : 1));
		check(!read_log(NULL, 0) && strlen(got) == n);
		check(!read_log(NULL, n) && strlen(got) == 1);
	}
}

static void flip(int fd, off_t at)
{
	uint8_t byte;

	check(pread(fd, &byte, 1, at) == 1);
	byte ^= (uint8_t)(1 << at % 8);
	check(pwrite(fd, &byte, 1, at) == 1);
}

static void flipped_bit_makes_a_hole(void)
{
	char aside[PATH_MAX];
	off_t size;
	int fd;

	begin();
	append(NULL, "abc");
	trim();
	store_path(&st, SEGMENT_DAMAGED_PREFIX "2", aside);
	fd = open(path_of(0, 3), O_RDWR);
	size = lseek(fd, 0, SEEK_END);
	for (off_t at = 0; at < size; at++) {
		snprintf(tap_note, sizeof(tap_note), "byte %lld: ", (long long)at);
		flip(fd, at);
		check(gets(NULL, 0, "", -ENODATA) && !rename(aside, path_of(0, 3)));
		flip(fd, at);
	}
	check(gets(NULL, 0, "abc", 0));
	check(!ftruncate(fd, size - 1) && !close(fd) && gets(NULL, 0, "", -ENODATA));
}

static void segment_of_another_log_is_kept_and_not_used(void)
{
	begin();
	append(NULL, "abc");
	trim();
	journal.origin++;
	check(gets(NULL, 0, "", -ENODATA) && files("segment.*") == 1);
	check(!segments_open(&all, &st) && !segments_bury(&all, 0, 3, SEGMENT_LOST));
	check(files("foreign.segment.*") == 1 && is_in(1, 0, 3, SEGMENT_LOST));
}

static void segment_beyond_a_recovery_is_not_used(void)
{
	begin();
	append(NULL, "ab");
	trim();
	append(NULL, "cd");
	trim();
	all.log.kept[0] = 3;
	all.log.recovery[0] = JUMP;
	check(is_in(2, 0, 2, SEGMENT_VALUES) && is_hole(3));
}

static void import_copies_only_its_range(void)
{
	struct snapshot from;

	begin();
	append(NULL, "abcdefgh");
	trim();
	check(!segment_find(&all, 1, &from) && !unlink(path_of(0, 8)));
	check(!segments_import(&all, &from, 2, 5) && is_in(3, 2, 5, SEGMENT_VALUES));
	check(gets(NULL, 0, "", -ENODATA) && gets(NULL, 3, "cde", -ENODATA));
	check(segments_import(&all, &from, 3, 6) == -EEXIST);
	check(!segments_import(&all, &from, 0, 2) && !segments_import(&all, &from, 5, 8));
	snapshot_close(&from);
	check(gets(NULL, 0, "abcdefgh", 0));
}

static void discard_takes_exactly_its_values(void)
{
	static const char values[] = "abcdefghijklm";

	for (uint64_t first = 1; first <= 12; first++) {
		for (uint64_t second = 1; second <= 12; second++) {
			const uint64_t upto = MAX(first, second);

			snprintf(tap_note, sizeof(tap_note), "to %d, %d: ", (int)first,
				 (int)second);
			begin();
			append(NULL, "abcde");
			trim();
			append(NULL, "fghijkl");
			trim();
			append(NULL, "m");
			check(!spill_discard(&st, first) && !spill_discard(&st, second));
			check(is_in(1, 0, upto, SEGMENT_DISCARDED));
			check(files("segment.*") == 1u + (upto < 5) + (upto < 12));
			check(gets(NULL, 0, "", -ERANGE) && gets(NULL, upto, "", -ERANGE));
			check(gets(NULL, upto + 1, values + upto, 0));
			check(gets(NULL, OLDEST, values + upto, 0));
		}
	}
}

/* The values to keep */

static void spill_goes_on_after_a_trim_that_did_not_happen(void)
{
	begin();
	append(NULL, "abc");
	check(!store_update(&st) && !spill_values(&st, 2, false));
	append(NULL, "d");
	trim();
	check(is_in(1, 0, 2, SEGMENT_VALUES) && is_in(3, 2, 4, SEGMENT_VALUES));
	check(gets(NULL, 0, "abcd", 0));
}

static void spill_fails_if_it_lacks_the_sessions(void)
{
	char path[PATH_MAX];

	begin();
	append(NULL, "a");
	trim();
	append(NULL, "b");
	check(!paxosnl_snapshot_save(nl, "g", 2, NULL, NULL));
	check(!unlink(store_path(&st, "sessions", path)) && !store_update(&st));
	check(spill_values(&st, 2, true) == -ENODATA);
}

static void only_uncovered_values_make_a_segment(void)
{
	begin();
	decide((struct paxosnl_entry){ .kind = PAXOS_KIND_NO_OP });
	append(BENCH_TOPIC, "a");
	enrol("own");
	append("own", "b");
	trim();
	append("own", "c");
	trim();
	check(!files("segment*"));
	check(gets("own", 0, "", -ERANGE) && gets(BENCH_TOPIC, 0, "", -ERANGE));
	append(BENCH_TOPIC "2", "d");
	append("own", "e");
	append(NULL, "f");
	trim();
	append("own", "g");
	check(gets(BENCH_TOPIC "2", 0, "d", 0) && gets(NULL, 0, "f", 0));
	check(gets("own", OLDEST, "g", 0) && gets(ALL, 0, "", -ERANGE));
	check(gets(ALL, 8, "fg", 0));
}

static void application_of_all_topics_covers_each_value(void)
{
	begin();
	enrol(ALL);
	append(NULL, "a");
	append("t", "b");
	trim();
	check(!files("segment*") && gets(NULL, 0, "", -ERANGE) && gets("t", 0, "", -ERANGE));
	check(gets("new", 0, "", 0));
}

static void duplicates_are_not_kept(void)
{
	begin();
	append(NULL, "ab");
	decide(entries[0]);
	trim();
	decide(entries[1]);
	trim();
	check(files("segment.*") == 1);
	decide(entries[1]);
	append(NULL, "c");
	trim();
	decide(entries[0]);
	check(gets(NULL, 0, "abc", 0));
}

static void values_are_kept_before_a_registration_and_after_a_retirement(void)
{
	begin();
	append("t", "a");
	enrol("t");
	append("t", "b");
	enrol(NULL);
	append("t", "c");
	append("u", "d");
	trim();
	check(gets("t", 0, "a", -ERANGE) && gets("t", 4, "c", 0) && gets("u", 0, "d", 0));
	check(gets(ALL, 0, "", -ERANGE) && gets(ALL, 4, "cd", 0));
}

/* Clear the bounds in the file "snapshot", as release 0.8 writes it. */
static void erase_bounds(const struct kept *k)
{
	const uint64_t bounds[] = { htobe64(1), htobe64(k->last), htobe64(k->covered) };
	static uint8_t bytes[SNAPSHOT_BLOCK];
	uint8_t *found, *index;
	char path[PATH_MAX];
	struct snapshot s;
	int fd = open(store_path(&st, "snapshot", path), O_RDWR);
	const ssize_t size = read(fd, bytes, sizeof(bytes));

	check(!snapshot_open(&s, fd));
	found = memmem(bytes, s.body, bounds, sizeof(bounds));
	check(found);
	memset(found, 0, sizeof(bounds));
	index = bytes + s.body;
	crypto_generichash(index, SNAPSHOT_SUM, bytes, s.body, NULL, 0);
	crypto_generichash(bytes + size - SNAPSHOT_SUM, SNAPSHOT_SUM, index,
			   s.index_length - SNAPSHOT_SUM, NULL, 0);
	check(pwrite(fd, bytes, (size_t)size, 0) == size);
	snapshot_close(&s);
}

static void snapshot_without_bounds_hides_no_loss(void)
{
	begin();
	append("t", "a");
	enrol("own");
	append("own", "b");
	append(BENCH_TOPIC, "c");
	trim_without_spill();
	erase_bounds(&(struct kept){ .last = 1, .covered = 3 });
	append("t", "d");
	append("u", "e");
	trim();
	check(is_hole(1) && is_in(2, 1, 6, SEGMENT_VALUES));
	check(gets("t", 0, "", -ENODATA) && gets("t", 2, "d", 0));
	check(!segments_bury(&all, 0, 1, SEGMENT_LOST));
	check(gets("t", 0, "", -ERANGE) && gets("own", 0, "", -ERANGE) && gets("u", 0, "e", 0));
}

/* The readers */

static void snapshot_without_bounds_hides_no_retired_application(void)
{
	begin();
	enrol("old");
	append("old", "a");
	enrol(NULL);
	append("t", "b");
	check(!store_update(&st) && !spill_values(&st, group.prefix, false));
	trim_without_spill();
	erase_bounds(&(struct kept){ .last = 4, .covered = 2 });
	check(gets("old", 0, "", -ERANGE) && gets("t", 0, "b", 0));
}

static void state_without_a_label_changes_nothing(void)
{
	uint8_t bytes[CLAIM_ENTRY_MAX];
	const size_t length = registry_encode(REGISTRY_ADD, 1, NULL, bytes);

	begin();
	submit(PAXOS_KIND_LOCK, bytes, length);
	append(NULL, "a");
	enrol("own");
	submit(PAXOS_KIND_LOCK, bytes, length);
	append(NULL, "b");
	trim();
	append("own", "c");
	trim();
	check(gets(NULL, 0, "ab", 0) && files("segment.*") == 1);
}

static void spill_writes_a_lost_segment_again_from_the_log(void)
{
	begin();
	append(NULL, "abc");
	check(!store_update(&st) && !spill_values(&st, group.prefix, false));
	append(NULL, "defg");
	check(!store_update(&st) && !spill_values(&st, group.prefix, false));
	check(!unlink(path_of(0, 3)) && !spill_values(&st, 5, false));
	trim();
	check(gets(NULL, 0, "abcdefg", 0));
}

static void reader_passes_a_tombstone_only_if_its_topic_has_lost_nothing(void)
{
	begin();
	append("quiet", "a");
	append("busy", "b");
	append("ended", "c");
	trim();
	append("busy", "d");
	append("ended", "e");
	trim();
	append("quiet", "f");
	append("busy", "g");
	append("new", "h");
	trim();
	append("newest", "i");
	lose(3, 5);
	check(gets("quiet", 0, "af", 0) && gets("new", 0, "h", 0) && gets("newest", 0, "i", 0));
	check(gets(NULL, 0, "", 0));
	check(gets("busy", 0, "b", -ERANGE) && strstr(paxosnl_error(nl), "\"from\" to 5 "));
	check(gets("busy", 5, "g", 0) && gets("busy", 4, "", -ERANGE));
	check(gets("ended", 0, "c", -ERANGE) && gets("ended", 6, "", 0));
	check(gets(ALL, 0, "abc", -ERANGE) && gets(ALL, 5, "", -ERANGE) && gets(ALL, 6, "fghi", 0));
}

static void oldest_value_excuses_no_later_gap(void)
{
	begin();
	for (const char *value = "abcd"; *value; value++) {
		append("t", (char[]){ *value, '\0' });
		trim();
	}
	lose(0, 1);
	check(gets("t", OLDEST, "bcd", 0) && gets(ALL, OLDEST, "bcd", 0));
	lose(2, 3);
	check(gets("t", OLDEST, "b", -ERANGE) && gets(ALL, OLDEST, "b", -ERANGE));
}

static void hole_is_a_loss_unless_the_policy_is_auto(void)
{
	begin();
	append("t", "a");
	trim();
	append("u", "b");
	trim_without_spill();
	check(gets("u", 0, "", -ENODATA) && gets("u", OLDEST, "", -ENODATA));
	check(gets("t", 0, "a", 0));
	group.trim_policy = PAXOS_TRIM_KEEP;
	check(gets("u", 0, "", -ERANGE) && gets("u", OLDEST, "", 0) && gets("t", 0, "a", 0));
	check(!store_update(&st) && !spill_discard(&st, group.trim) && gets("t", 0, "", -ERANGE));
}

static void full_table_of_topics_loses_no_value_and_hides_no_loss(void)
{
	char topic[16];

	begin();
	append("first", "a");
	trim();
	for (unsigned int i = 0; i <= TOPICS_MAX; i++) {
		sprintf(topic, "%u", i);
		append(topic, "x");
	}
	append("first", "b");
	trim();
	check(gets("first", 0, "ab", 0) && gets("7", 0, "x", 0) && gets(topic, 0, "x", 0));
	check(gets("none", 0, "", 0) && !read_log(ALL, 0) && strlen(got) == count);
	lose(0, 1);
	check(gets("first", 0, "", -ERANGE) && gets("7", 0, "x", 0));
}

static void reader_crosses_the_jump_of_a_recovery(void)
{
	for (int trims_before = 0; trims_before <= 1; trims_before++) {
		begin();
		append(NULL, "ab");
		if (trims_before)
			trim();
		journal.kept[0] = 2;
		journal.recovery[0] = JUMP;
		append(NULL, "cd");
		trim();
		append(NULL, "e");
		check(gets(NULL, 0, "abcde", 0) && gets(NULL, 3, "cde", 0));
		check(gets(NULL, JUMP, "cde", 0) && gets(NULL, JUMP + 1, "de", 0));
		check(gets(NULL, 4, "", -ESTALE) && gets(NULL, JUMP - 1, "", -ESTALE));
		check(!spill_discard(&st, 100) && gets(NULL, 2, "", -ERANGE));
		check(gets(NULL, 3, "cde", 0));
	}
}

int main(void)
{
	if (!mkdtemp(root) || setenv("PAXOS_STATE_DIR", root, 1))
		return 2;
	run(name_lies_in_its_range);
	run(search_finds_each_range_and_each_hole);
	run(values_of_any_length_pass_the_ends_of_blocks_and_files);
	run(flipped_bit_makes_a_hole);
	run(segment_of_another_log_is_kept_and_not_used);
	run(segment_beyond_a_recovery_is_not_used);
	run(import_copies_only_its_range);
	run(discard_takes_exactly_its_values);
	run(spill_goes_on_after_a_trim_that_did_not_happen);
	run(spill_fails_if_it_lacks_the_sessions);
	run(only_uncovered_values_make_a_segment);
	run(application_of_all_topics_covers_each_value);
	run(duplicates_are_not_kept);
	run(values_are_kept_before_a_registration_and_after_a_retirement);
	run(snapshot_without_bounds_hides_no_loss);
	run(snapshot_without_bounds_hides_no_retired_application);
	run(state_without_a_label_changes_nothing);
	run(spill_writes_a_lost_segment_again_from_the_log);
	run(reader_passes_a_tombstone_only_if_its_topic_has_lost_nothing);
	run(oldest_value_excuses_no_later_gap);
	run(hole_is_a_loss_unless_the_policy_is_auto);
	run(full_table_of_topics_loses_no_value_and_hides_no_loss);
	run(reader_crosses_the_jump_of_a_recovery);
	end();
	return system("rm -r \"$PAXOS_STATE_DIR\"") ? 2 : finish();
}
