// SPDX-License-Identifier: GPL-2.0
/* A store whose file is damaged while it is open (E19), and the digests of stores (E21). */
#include <errno.h>
#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "replica.h"
#include "store/pack.h"
#include "tap.h"

#define PUT(key, value)	"{put:{key:'" key "',value:'" value "'}}"
#define KEYS		300
#define PAGE		MIN((size_t)getpagesize(), 32 * KIB)

/* A disk below the page cache, which only the scrub's own descriptor sees. */
static struct {
	int fd;
	off64_t at;	/* of its bad byte, -1 = none */
	int error;	/* 0 = that byte has a flipped bit */
	bool has_extents;	/* as if the file were on a disk; tmpfs never evicts a page */
} disk = { -1, -1 };

/* The linker redirects these. The files are on tmpfs, and a scrub opens its file anew. */
__typeof__(open64) __real_open64, __wrap_open64;
__typeof__(pread64) __wrap_pread64;
__typeof__(ioctl) __wrap_ioctl;

int __wrap_ioctl(int fd, unsigned long request, ...)
{
	(void)fd;
	errno = EOPNOTSUPP;
	return request == FS_IOC_FIEMAP && disk.has_extents ? 0 : -1;
}

int __wrap_open64(const char *path, int flags, ...)
{
	const int fd = __real_open64(path, flags, 0600);

	if (strstr(path, "/proc/self/fd/"))
		disk.fd = fd;
	return fd;
}

ssize_t __wrap_pread64(int fd, void *bytes, size_t length, off64_t at)
{
	const ssize_t got = preadv64(fd, &(struct iovec){ bytes, length }, 1, at);

	if (fd != disk.fd || disk.at < at || disk.at >= at + got)
		return got;
	((uint8_t *)bytes)[disk.at - at] ^= 1;
	errno = disk.error;
	return disk.error ? -1 : got;
}

static unsigned int misreads;

static void count_misread(void)
{
	misreads++;
}

static void ignore(void)
{
}

static void ignore_lease(struct lease *l)
{
	(void)l;
}

static void ignore_compaction(const struct store *s, enum bound cause)
{
	(void)s;
	(void)cause;
}

static const struct store_hooks hooks = {
	ignore, ignore, ignore_lease, ignore_lease, count_misread, ignore_compaction,
};

static void fill(struct replica *r)
{
	int i;

	replica_raise(r);
	for (i = 1; i <= 40; i++)
		check(!apply(r, "{grant:{ID:%d,TTL:60}}", i) &&
		      !apply(r, "{logins:{action:ROLE_ADD,role:r%d}}", i));
	for (i = 0; i < KEYS; i++)
		check(!apply(r, "{put:{key:'k%03d',value:'value of %03d',lease:%d}}", i, i, i % 3));
}

/* Replaces an empty store by one that a host with pages of @size has made. */
static void resize_pages(struct replica *r, uint32_t size)
{
	const size_t size_at = 3 * sizeof(size_t) + 16;
	uint8_t meta[256];
	size_t page;
	int fd;

	store_close(r->store);
	r->store = NULL;
	fd = open(r->path, O_RDWR);
	check(read(fd, meta, sizeof(meta)) == sizeof(meta));
	check(!ftruncate(fd, 0) && !ftruncate(fd, 2 * size));
	memcpy(meta + size_at, &size, sizeof(size));
	for (page = 0; page < 2; page++) {
		memcpy(meta, &page, sizeof(page));
		check(pwrite(fd, meta, sizeof(meta), (off_t)(page * size)) == sizeof(meta));
	}
	close(fd);
	replica_reopen(r);
	check(disk_page_size(r->store->disk) == size);
}

static struct replica *begin_with(uint32_t page_size)
{
	struct replica *r;

	replicas_close();
	disk.at = -1;
	disk.has_extents = false;
	r = replica_open("a");
	resize_pages(r, page_size);
	fill(r);
	replica_commit(r);
	r->store->hooks = &hooks;
	return r;
}

static struct replica *begin(void)
{
	return begin_with((uint32_t)PAGE);
}

static bool go_on(size_t bytes, void *left)
{
	(void)bytes;
	return !left || --*(int *)left > 0;
}

static struct scrub_result scrub(struct replica *r)
{
	return disk_scrub(store_freeze(r->store), go_on, NULL);
}

static struct buffer file_of(const char *path)
{
	const int fd = open(path, O_RDONLY);
	struct buffer b = { NULL };
	ssize_t n;

	while ((n = read(fd, buffer_reserve(&b, MIB), MIB)) > 0)
		b.length += (size_t)n;
	close(fd);
	return b;
}

static void poke(const struct replica *r, size_t at, const void *bytes, size_t length)
{
	const int fd = open(r->path, O_WRONLY);

	check(pwrite(fd, bytes, length, (off_t)at) == (ssize_t)length && !close(fd));
}

static size_t offset_of(const struct replica *r, const char *text)
{
	struct buffer file = file_of(r->path);
	const uint8_t *found = memmem(file.data, file.length, text, strlen(text));
	const size_t at = (size_t)(found - file.data);

	buffer_free(&file);
	check(found);
	return at;
}

/* The split of a page leaves copies of its records behind. */
static void damage_value(const struct replica *r, const char *text)
{
	struct buffer file = file_of(r->path);
	size_t at;

	for (at = 0; at + strlen(text) <= file.length; at++)
		if (!memcmp(file.data + at, text, strlen(text)))
			poke(r, at, "V", 1);
	buffer_free(&file);
}

/* Returns false if the save has failed. Otherwise @to has the snapshot. */
static bool save(struct replica *r, struct buffer *to)
{
	FILE *file;
	char *bytes;
	size_t length;
	int rc;

	file = open_memstream(&bytes, &length);
	rc = disk_save(store_freeze(r->store), file);
	fclose(file);
	buffer_set(to, (struct bytes){ (uint8_t *)bytes, length });
	free(bytes);
	return !rc;
}

/* Each read must fail, or give the right value. */
static unsigned int count_misreads(struct replica *r)
{
	const unsigned int first = misreads;
	struct record record;
	char text[16];
	int i;

	for (i = 0; i < KEYS; i++) {
		const unsigned int before = misreads;
		const struct version *v;

		snprintf(text, sizeof(text), "k%03d", i);
		v = key_at(key_find(r->store, text_bytes(text)), INT64_MAX);
		record_decode(version_read(r->store, v), &record);
		snprintf(text, sizeof(text), "value of %03d", i);
		check(record.encoded.length == v->size);
		check(misreads > before || bytes_are(record.value, text));
	}
	return misreads - first;
}

static struct buffer good, saved, image;

/* Returns true if the scrub has found damage. */
static bool judge_damage(struct replica *r, uint64_t digest)
{
	const bool is_saved = save(r, &saved);
	const unsigned int failed = count_misreads(r);
	const struct scrub_result result = scrub(r);

	check(!is_saved || !bytes_compare(buffer_bytes(&saved), buffer_bytes(&good)));
	if (result.outcome == SCRUB_INTACT)
		check(is_saved && !failed && result.digest == digest);
	else
		check(result.outcome == SCRUB_DAMAGED && disk_is_damaged(r->store->disk));
	return result.outcome != SCRUB_INTACT;
}

/* The flips cover the header and first pointers of each page, and the nodes at its end. */
static void e19_no_flipped_bit_reaches_a_snapshot_or_an_answer(void)
{
	struct replica *r = begin();
	const uint64_t digest = scrub(r).digest;
	unsigned int found = 0, bit;
	size_t page, i, at;
	uint8_t byte;

	check(save(r, &good));
	image = file_of(r->path);
	for (page = 2; page < image.length / PAGE; page++) {
		for (i = 0; i < 120; i++) {
			at = page * PAGE + (i < 24 ? i : PAGE - 120 + i);
			for (bit = (unsigned int)(i + page) % 4; bit < 8; bit += 4) {
				snprintf(tap_note, sizeof(tap_note), "byte %zu, bit %u: ", at, bit);
				byte = image.data[at] ^ (uint8_t)(1U << bit);
				poke(r, at, &byte, 1);
				found += judge_damage(r, digest);
			}
			poke(r, at, image.data + at, 1);
		}
	}
	buffer_free(&image);
	check(found > 1000 && !judge_damage(r, digest));
}

/* Several leaves then share a page of the host, as on a host with pages of 64 KiB. */
static void e19_a_wrong_key_of_a_branch_is_found_in_small_pages(void)
{
	const size_t size = KIB, kind = sizeof(size_t) + 2;
	struct replica *r = begin_with((uint32_t)size);
	const uint64_t digest = scrub(r).digest;
	unsigned int found = 0;
	uint16_t flags;
	uint8_t byte;
	size_t at;

	check(save(r, &good));
	image = file_of(r->path);
	for (at = 2 * size; at < image.length; at++) {
		memcpy(&flags, image.data + at / size * size + kind, sizeof(flags));
		if (flags != 1 || at % size < size / 2)
			continue;
		snprintf(tap_note, sizeof(tap_note), "byte %zu: ", at);
		byte = image.data[at] ^ 1;
		poke(r, at, &byte, 1);
		found += judge_damage(r, digest);
		poke(r, at, image.data + at, 1);
	}
	buffer_free(&image);
	check(found > 100);
}

static void put_record(struct replica *r, uint64_t number, size_t length)
{
	static const uint8_t zeros[16 * KIB];

	disk_put(r->store->disk, label_of(LABEL_CHANGE, number, 0),
		 (struct bytes){ zeros, length });
}

/* The first half of a full leaf has tiny records, and the second half gets another one. */
static uint64_t digest_after_split(uint32_t page_size, size_t full, size_t length)
{
	const size_t tiny = 30, node = 32;
	struct replica *r, *copy;
	struct pack p;
	size_t i;

	replicas_close();
	r = replica_open("a");
	copy = replica_open("b");
	resize_pages(r, page_size);
	resize_pages(copy, page_size);
	p = (struct pack){ copy->path, .next = label_of(LABEL_ALARM, 0, 0) };
	store_close(copy->store);
	copy->store = NULL;
	check(!env_open(&p.env, p.path, true));
	for (i = 0; i < tiny; i++)
		put_record(r, i, 0);
	for (i = 0; i < 4; i++)
		put_record(r, 100 + 2 * i, (full - tiny * node - 300) / 4 - node);
	for (i = 0; i < 2; i++) {
		disk_seal(r->store->disk, (struct position){ i + 1 }, 1, false);
		check(disk_write(r->store->disk));
		disk_pack(r->store->disk, &p);
		disk_settle(r->store->disk);
		check(!p.failure);
		p.next = label_of(LABEL_CHANGE, 200, 0);
		put_record(r, 101, length);
	}
	pack_close(&p);
	return scrub(r).digest;
}

static void e17_any_record_fits_after_a_split_with_any_page_size(void)
{
	size_t size, length;
	uint64_t digest;

	for (size = 8 * KIB; size <= 32 * KIB; size *= 2) {
		for (length = 200; length < size / 16 + 100; length += 23) {
			snprintf(tap_note, sizeof(tap_note), "%zu in %zu: ", length, size);
			digest = digest_after_split(4 * KIB, size, length);
			check(digest);
			check(digest_after_split((uint32_t)size, size, length) == digest);
		}
	}
}

/* Reads need none of these fields, but the next commit of that page does. */
static void e19_a_wrong_head_of_a_page_is_found(void)
{
	struct replica *r = begin();
	const size_t leaf = offset_of(r, "value of 150") / PAGE * PAGE, kind = sizeof(size_t) + 2;
	size_t overflow, i;
	unsigned int bit;
	uint8_t byte;

	check(!apply(r, "{put:{key:'long',value:'start of it%09000d'}}", 0));
	replica_commit(r);
	overflow = offset_of(r, "start of it") / PAGE * PAGE;
	image = file_of(r->path);
	for (i = 0; i < 9 * 8; i++) {
		const size_t places[] = {
			leaf, leaf + kind, leaf + kind + 4, leaf + kind + 5, overflow,
			overflow + kind + 2, kind + 6, PAGE + kind + 6, PAGE + kind + 10,
		};
		const size_t at = places[i / 8];

		bit = (unsigned int)i % 8;
		snprintf(tap_note, sizeof(tap_note), "byte %zu, bit %u: ", at, bit);
		byte = image.data[at] ^ (uint8_t)(1U << bit);
		poke(r, at, &byte, 1);
		check(scrub(r).outcome == SCRUB_DAMAGED && (bit || !file_is_sound(r->path)));
		poke(r, at, image.data + at, 1);
	}
	buffer_free(&image);
	check(scrub(r).outcome == SCRUB_INTACT);
}

static void e19_no_lost_or_misdirected_page_reaches_a_snapshot(void)
{
	struct replica *r = begin();
	unsigned int found = 0;
	size_t from, to;
	uint64_t digest;
	int i;

	/* The free pages then have earlier versions of the leases and of the position. */
	for (i = 1; i <= 3; i++) {
		check(!apply(r, "{renew:{ID:%d}}", i));
		replica_commit(r);
	}
	digest = scrub(r).digest;
	check(save(r, &good));
	image = file_of(r->path);
	for (to = 2; to < image.length / PAGE; to++) {
		for (from = 0; from < image.length / PAGE; from++) {
			snprintf(tap_note, sizeof(tap_note), "page %zu at %zu: ", from, to);
			poke(r, to * PAGE, image.data + from * PAGE, PAGE);
			found += judge_damage(r, digest);
		}
		poke(r, to * PAGE, image.data + to * PAGE, PAGE);
	}
	buffer_free(&image);
	check(found > 50);
}

/* The file then fits its own sum. */
static void e19_a_lost_commit_is_not_saved(void)
{
	struct replica *r = begin();

	replica_commit(r);
	image = file_of(r->path);
	check(!apply(r, "{renew:{ID:1}}"));
	replica_commit(r);
	poke(r, 0, image.data, image.length);
	buffer_free(&image);
	check(file_is_sound(r->path) && !save(r, &saved) && scrub(r).outcome == SCRUB_DAMAGED);
}

static void e19_an_unreadable_block_ends_no_process(void)
{
	struct replica *r = begin();
	const size_t cut = offset_of(r, "value of 150") / PAGE * PAGE;

	image = file_of(r->path);
	check(!truncate(r->path, (off_t)cut));
	check(count_misreads(r) && !save(r, &saved) && scrub(r).outcome == SCRUB_DAMAGED);
	poke(r, 0, image.data, image.length);
	buffer_free(&image);
	check(!count_misreads(r) && scrub(r).outcome == SCRUB_INTACT);
}

static void e19_no_index_is_made_from_a_file_that_lacks_a_record(void)
{
	struct replica *r = begin();
	const size_t at = offset_of(r, "value of 150") / PAGE * PAGE + sizeof(size_t) + 4;
	struct position position;
	uint16_t lower;

	image = file_of(r->path);
	memcpy(&lower, image.data + at, sizeof(lower));
	buffer_free(&image);
	lower -= 2;
	poke(r, at, &lower, sizeof(lower));
	check(!store_open(disk_reopen(r->store->disk, &position)) && errno == EIO);
}

static void e19_an_entry_that_needs_a_damaged_record_spoils_the_store(void)
{
	static const char *const entries[] = {
		"{txn:{compare:[{key:'k007',target:VALUE,value:'x'}]}}",
		"{put:{key:'k007',ignore_value:true}}",
		"{put:{key:'k007',value:'x',ignore_lease:true}}",
	};
	struct replica *r;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(entries); i++) {
		r = begin();
		damage_value(r, "value of 007");
		check(apply(r, "%s", entries[i]) == ERR_DAMAGED && r->store->is_spoiled);
		check(apply(r, PUT("new", "1")) == ERR_DAMAGED);
		check(!key_find(r->store, text_bytes("new")) && !store_can_purge(r->store));
	}
}

static void e19_only_the_answer_fails_for_a_damaged_previous_value(void)
{
	struct replica *r = begin();
	const unsigned int before = misreads;
	struct disk *d = r->store->disk;
	const struct key *k;

	damage_value(r, "value of 007");
	check(!apply(r, "{put:{key:'k007',value:'x',prev_kv:true}}") && misreads == before + 1);
	k = key_changed_at(r->store, disk_damage(d).at);
	check(k && bytes_are(key_name(k), "k007"));
	/* A compaction takes the record out of the file. */
	check(!apply(r, "{compact:{revision:%d}}", KEYS + 2));
	check(scrub(r).outcome == SCRUB_DAMAGED);
	replica_commit(r);
	check(scrub(r).outcome == SCRUB_INTACT && file_is_sound(r->path));
	disk_forget_damage(d, disk_damage(d).count - 1);
	check(disk_is_damaged(d));
	disk_forget_damage(d, disk_damage(d).count);
	check(!disk_is_damaged(d));
}

static void e19_a_copy_of_an_unreadable_file_fails(void)
{
	struct replica *r = begin(), *copy = replica_open("b");
	struct pack p = { copy->path };

	store_seal(r->store, (struct position){ r->last.instance });
	check(disk_write(r->store->disk) && !truncate(r->path, (off_t)(2 * PAGE)));
	disk_pack(r->store->disk, &p);
	check(p.failure && !p.complete);
}

static void e19_a_snapshot_shows_that_it_lacks_a_lease(void)
{
	struct replica *r = begin();

	check(!apply(r, "{revoke:{ID:2}}") && !apply(r, PUT("k001", "no lease")));
	replica_reload(r);
	check(!r->store->orphan.revision);
	disk_delete(r->store->disk, label_of(LABEL_LEASE, 1, 0));
	replica_reload(r);
	check(r->store->orphan.revision && !key_find(r->store, text_bytes("k004"))->lease);
}

static void e20_a_scrub_reads_below_the_page_cache(void)
{
	struct replica *r = begin();
	const uint64_t digest = scrub(r).digest;
	struct scrub_result result;

	disk.at = (off64_t)offset_of(r, "value of 150");
	disk.error = ENOMEM;
	check(scrub(r).outcome == SCRUB_PARTIAL && !disk_is_damaged(r->store->disk));
	for (disk.error = EIO; disk.error >= 0; disk.error -= EIO) {
		result = scrub(r);
		check(result.outcome == SCRUB_CACHED && result.digest == digest);
	}
	check(disk_is_damaged(r->store->disk) && !count_misreads(r));
}

static void e20_pages_that_stay_in_the_cache_are_not_called_intact(void)
{
	struct replica *r = begin();
	const uint64_t digest = scrub(r).digest;
	struct scrub_result result;

	disk.has_extents = true;
	result = scrub(r);
	check(result.outcome == SCRUB_PARTIAL && result.digest == digest);
	check(!disk_is_damaged(r->store->disk));
	damage_value(r, "value of 007");
	check(scrub(r).outcome == SCRUB_DAMAGED);
}

static void e20_a_bad_block_in_a_free_page_is_no_damage(void)
{
	struct replica *r = begin();

	disk.at = (off64_t)offset_of(r, "value of 299");
	check(!apply(r, PUT("last", "1")));
	replica_commit(r);
	for (disk.error = EIO; disk.error >= 0; disk.error -= EIO)
		check(scrub(r).outcome == SCRUB_INTACT);
}

static void e20_a_cancelled_scrub_has_no_result(void)
{
	struct replica *r = begin();
	int calls, left;

	for (calls = 1; calls < KEYS; calls += 100) {
		left = calls;
		check(disk_scrub(store_freeze(r->store), go_on, &left).outcome == SCRUB_CANCELLED);
	}
	check(!disk_is_damaged(r->store->disk) && !disk_is_frozen(r->store->disk));
}

static void e21_the_digest_does_not_depend_on_the_commits(void)
{
	struct replica *r = begin(), *fresh = replica_open("b");
	struct replica *both[] = { r, fresh };
	struct scrub_result result;
	struct frozen *early;
	uint64_t digest;
	size_t i;

	fill(fresh);
	for (i = 0; i < ARRAY_SIZE(both); i++)
		check(!apply(both[i], "{delete_range:{key:'k1',range_end:'k2'}}") &&
		      !apply(both[i], PUT("k000", "new")) && !apply(both[i], "{revoke:{ID:9}}") &&
		      !apply(both[i], "{compact:{revision:%d}}", KEYS + 3));
	digest = scrub(fresh).digest;
	check(digest && scrub(r).digest == digest);
	early = store_freeze(r->store);
	store_seal(r->store, (struct position){ r->last.instance });
	check(disk_write(r->store->disk));
	result = scrub(r);
	check(result.outcome == SCRUB_INTACT && result.digest == digest);
	disk_settle(r->store->disk);
	check(disk_scrub(early, go_on, NULL).digest == digest && scrub(r).digest == digest);
	replica_reload(r);
	check(scrub(r).digest == digest);
}

static void e21_the_digest_covers_keys_history_leases_and_accounts(void)
{
	static const char *const pairs[][2] = {
		{ PUT("a", "1"), PUT("a", "2") },
		{ "{grant:{ID:99,TTL:60}}", "{grant:{ID:99,TTL:61}}" },
		{ "{logins:{action:ROLE_ADD,role:a}}", "{logins:{action:ROLE_ADD,role:b}}" },
		{ "{settings:{history:5000}}", "{settings:{history:6000}}" },
	};
	struct replica *r, *other;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(pairs); i++) {
		r = begin();
		other = replica_open("b");
		fill(other);
		check(!apply(r, "%s", pairs[i][0]) && !apply(other, "%s", pairs[i][1]));
		check(!apply(r, PUT("a", "3")) && !apply(other, PUT("a", "3")));
		check(scrub(r).digest != scrub(other).digest);
	}
}

int main(void)
{
	run(e19_no_flipped_bit_reaches_a_snapshot_or_an_answer);
	run(e19_a_wrong_key_of_a_branch_is_found_in_small_pages);
	run(e17_any_record_fits_after_a_split_with_any_page_size);
	run(e19_a_wrong_head_of_a_page_is_found);
	run(e19_no_lost_or_misdirected_page_reaches_a_snapshot);
	run(e19_a_lost_commit_is_not_saved);
	run(e19_an_unreadable_block_ends_no_process);
	run(e19_no_index_is_made_from_a_file_that_lacks_a_record);
	run(e19_an_entry_that_needs_a_damaged_record_spoils_the_store);
	run(e19_only_the_answer_fails_for_a_damaged_previous_value);
	run(e19_a_copy_of_an_unreadable_file_fails);
	run(e19_a_snapshot_shows_that_it_lacks_a_lease);
	run(e20_a_scrub_reads_below_the_page_cache);
	run(e20_pages_that_stay_in_the_cache_are_not_called_intact);
	run(e20_a_bad_block_in_a_free_page_is_no_damage);
	run(e20_a_cancelled_scrub_has_no_result);
	run(e21_the_digest_does_not_depend_on_the_commits);
	run(e21_the_digest_covers_keys_history_leases_and_accounts);
	replicas_close();
	return finish();
}
