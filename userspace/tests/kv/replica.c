// SPDX-License-Identifier: GPL-2.0
/* See replica.h. */
#include <ctype.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "net/json.h"
#include "replica.h"

static struct replica replicas[4];
static size_t count;
static struct buffer listing;

struct replica *replica_open(const char *name)
{
	struct replica *r = &replicas[count++];

	*r = (struct replica){ .path = text_of("/dev/shm/paxos-kv-test.%d.%s", getpid(), name) };
	r->last.client = 0x1234;
	replica_reopen(r);
	return r;
}

void replicas_close(void)
{
	while (count) {
		struct replica *r = &replicas[--count];

		if (r->store)
			store_close(r->store);
		buffer_free(&r->answer.bytes);
		unlink(r->path);
		free(r->path);
	}
}

void replica_commit(struct replica *r)
{
	store_seal(r->store, (struct position){ r->last.instance, ~r->last.instance });
	/* The tests of a full disk let this fail, and then check disk_lack(). */
	(void)disk_write(r->store->disk);
	disk_settle(r->store->disk);
}

void replica_reopen(struct replica *r)
{
	struct position at;

	if (r->store)
		store_close(r->store);
	r->store = store_open(disk_open(r->path, &at));
	r->last.instance = at.instance;
}

/* LMDB forbids a process to open a file twice, so a start is tried with a copy. */
bool file_is_sound(const char *path)
{
	const int from = open(path, O_RDONLY), to = memfd_create("copy", 0);
	char *name = text_of("/proc/%d/fd/%d", getpid(), to);
	struct store *s = NULL;

	while (sendfile(to, from, NULL, MIB) > 0)
		continue;
	if (disk_check(name) == FILE_OPENS)
		s = store_open(disk_open_to_read(name));
	if (s)
		store_close(s);
	free(name);
	close(from);
	close(to);
	return s;
}

int save_to_fd(struct frozen *f, int fd)
{
	FILE *file = fdopen(dup(fd), "w");
	const int rc = disk_save(f, file);

	return fclose(file) ? : rc;
}

const char *load_from_fd(struct disk *d, int fd)
{
	FILE *file = fdopen(dup(fd), "r");
	const char *why = disk_load(d, file);

	fclose(file);
	return why;
}

int replica_save(struct replica *r)
{
	const int fd = memfd_create("snapshot", 0);

	if (save_to_fd(store_freeze(r->store), fd) || lseek(fd, 0, SEEK_SET))
		die(EXIT_FAILED, "cannot save: %m");
	return fd;
}

void replica_reload(struct replica *r)
{
	const int fd = replica_save(r);
	struct position none;
	const char *why;
	struct disk *d;

	store_close(r->store);
	unlink(r->path);
	d = disk_open(r->path, &none);
	why = load_from_fd(d, fd);
	if (why)
		die(EXIT_FAILED, "cannot load: %s", why);
	close(fd);
	r->store = store_open(d);
	replica_commit(r);
}

static void read_snapshot(struct replica *r, struct buffer *b)
{
	const int fd = replica_save(r);
	ssize_t n;

	while ((n = read(fd, buffer_reserve(b, 64 * KIB), 64 * KIB)) > 0)
		b->length += (size_t)n;
	close(fd);
}

bool replicas_agree(struct replica *a, struct replica *b)
{
	struct buffer first = { NULL }, second = { NULL };
	bool same;

	read_snapshot(a, &first);
	read_snapshot(b, &second);
	same = !bytes_compare(buffer_bytes(&first), buffer_bytes(&second));
	buffer_free(&first);
	buffer_free(&second);
	return same && store_used(a->store) == store_used(b->store) &&
	       a->store->live_bytes == b->store->live_bytes &&
	       a->store->live_keys == b->store->live_keys &&
	       (a->store->holds.count || a->store->keys.count == b->store->keys.count);
}

static void add_base64(struct buffer *json, const char *text, size_t length)
{
	const size_t room = sodium_base64_ENCODED_LEN(length, sodium_base64_VARIANT_ORIGINAL);
	char *bytes = strndup(text, length), *c;

	for (c = bytes; c < bytes + length; c++)
		*c = *c == '~' ? '\0' : *c;
	sodium_bin2base64((char *)buffer_reserve(json, room), room, (uint8_t *)bytes, length,
			  sodium_base64_VARIANT_ORIGINAL);
	json->length += room - 1;
	free(bytes);
}

static void add_quotes(struct buffer *json, const char *text)
{
	size_t length;

	for (; *text; text += length) {
		length = strcspn(text, "{}[]:,' ");
		if (*text == '\'') {
			length = strcspn(text + 1, "'") + 2;
			buffer_add_text(json, "\"");
			add_base64(json, text + 1, length - 2);
			buffer_add_text(json, "\"");
		} else if (length) {
			buffer_print(json, strncmp(text, "true", 4) ? "\"%.*s\"" : "%.*s",
				     (int)length, text);
		} else {
			buffer_add(json, text, *text != ' ');
			length = 1;
		}
	}
}

void encode(struct buffer *out, const ProtobufCMessageDescriptor *type, const char *text)
{
	struct buffer json = { NULL };
	const char *why;

	add_quotes(&json, text);
	why = json_to_wire(type, buffer_bytes(&json), out);
	if (why)
		die(EXIT_FAILED, "%s in %s", why, text);
	buffer_free(&json);
}

enum error apply_value(struct replica *r, struct bytes value)
{
	r->last.instance++;
	r->last.bytes = value;
	r->answer.bytes.length = 0;
	r->answer.visits = 0;
	return store_apply(r->store, &r->last, &r->answer);
}

static enum error apply_whole(struct replica *r, struct buffer *value)
{
	const uint8_t head[VALUE_HEAD] = { (uint8_t)r->store->state.format, VALUE_WHOLE, 1 };
	enum error error;

	memcpy(value->data, head, VALUE_HEAD);
	error = apply_value(r, buffer_bytes(value));
	buffer_free(value);
	return error;
}

enum error apply_message(struct replica *r, const Kv__Entry *entry)
{
	struct buffer value = { NULL };

	buffer_extend(&value, VALUE_HEAD);
	wire_pack(&value, entry);
	return apply_whole(r, &value);
}

static __printf(3, 0) void encode_list(struct buffer *out, const ProtobufCMessageDescriptor *type,
				       const char *format, va_list args)
{
	char *text;

	if (vasprintf(&text, format, args) < 0)
		abort();
	encode(out, type, text);
	free(text);
}

enum error apply(struct replica *r, const char *entry, ...)
{
	struct buffer value = { NULL };
	va_list args;

	buffer_extend(&value, VALUE_HEAD);
	va_start(args, entry);
	encode_list(&value, &kv__entry__descriptor, entry, args);
	va_end(args);
	return apply_whole(r, &value);
}

void replica_raise(struct replica *r)
{
	if (apply(r, "{server:{format:%d}}", FORMAT) || apply(r, "{settings:{format:%d}}", FORMAT))
		die(EXIT_FAILED, "cannot raise the format");
}

enum error read_range(struct replica *r, const char *range, ...)
{
	struct buffer b = { NULL };
	struct arena arena = { NULL };
	const Kv__Range *request;
	enum error error;
	va_list args;

	va_start(args, range);
	encode_list(&b, &kv__range__descriptor, range, args);
	va_end(args);
	request = wire_unpack(&arena, &kv__range__descriptor, buffer_bytes(&b), &error);
	r->answer.bytes.length = 0;
	r->answer.visits = 0;
	error = range_read(r->store, request, &r->answer);
	arena_free(&arena);
	buffer_free(&b);
	return error;
}

bool answered(struct replica *r, const ProtobufCMessageDescriptor *type, const char *text)
{
	struct buffer got = { NULL }, expected = { NULL };
	bool same;

	json_from_wire(type, buffer_bytes(&r->answer.bytes), &got);
	add_quotes(&expected, text);
	same = !bytes_compare(buffer_bytes(&got), buffer_bytes(&expected));
	if (!same)
		printf("# got %.*s\n", (int)got.length, got.data);
	buffer_free(&got);
	buffer_free(&expected);
	return same;
}

static void list_record(struct bytes encoded)
{
	struct record record;

	record_decode(encoded, &record);
	buffer_add(&listing, record.key.data, record.key.length);
	buffer_add_text(&listing, record.version ? "=" : "");
	buffer_add(&listing, record.value.data, record.value.length);
	buffer_add_text(&listing, " ");
}

static const char *end_listing(void)
{
	buffer_add(&listing, "", 1);
	listing.length = 0;
	return (char *)listing.data;
}

const char *keys_at(struct replica *r, int64_t revision)
{
	const enum error error = read_range(r, "{key:'~',range_end:'~',revision:%" PRId64 "}",
					    revision);
	struct bytes rest = buffer_bytes(&r->answer.bytes);
	struct field f;

	if (error)
		return error == ERR_COMPACTED ? "compacted" : "future";
	while (wire_next(&rest, &f))
		if (f.id == F_RANGE_KVS)
			list_record(f.bytes);
	return end_listing();
}

static bool list_change(const struct label *label, struct bytes encoded, void *data)
{
	(void)data;
	buffer_print(&listing, "%" PRIu64 ":", label_major(label));
	list_record(encoded);
	return true;
}

const char *changes(struct replica *r)
{
	while (compaction_is_due(r->store))
		compaction_step(r->store, 2000);
	if (!disk_walk(r->store->disk, label_of(LABEL_CHANGE, 0, 0), list_change, NULL))
		buffer_add_text(&listing, "damaged");
	return end_listing();
}
