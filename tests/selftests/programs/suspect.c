// SPDX-License-Identifier: GPL-2.0
/*
 * suspect GROUP DIR streams|files|memory: an application for the tests "quarantine". It counts the
 * values, and shows that state in DIR/count. Except with "memory", it keeps it in DIR/state, and
 * reports positions. It prints what it saves and loads, and obeys these files in DIR:
 *
 *   damaged, diverged	report that, and no position
 *   withdrawn		also call paxosnl_log_withdraw()
 *   poisons		save a state that "load" rejects
 *   fails		let "save" fail
 *   holds		stop in the middle of a save
 *   saves		save once, and delete this file
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

#define PADDING		(1024 * 1024)	/* bytes; a state has several blocks */

static struct state {
	uint64_t instance, hash, lineage, count, poisoned;
} state, frozen, flushed;

static struct paxosnl_log *handle;
static bool in_memory;

static bool has(const char *name)
{
	return !access(name, F_OK);
}

static void write_file(const char *name, const void *bytes, size_t length)
{
	FILE *file = fopen("new", "w");

	if (!file || !fwrite(bytes, length, 1, file) || fclose(file) || rename("new", name))
		exit(1);
}

static int apply(const struct paxosnl_entry *entry, void *data)
{
	(void)entry;
	(void)data;
	state.count++;
	return 0;
}

static int freeze(int fd, void *data)
{
	(void)fd;
	(void)data;
	frozen = (struct state){
		paxosnl_log_instance(handle), .count = state.count, .poisoned = has("poisons"),
	};
	return 0;
}

static int save(FILE *file, void *data)
{
	static const char padding[PADDING];

	(void)data;
	printf("saves %" PRIu64 "\n", frozen.instance);
	if (!fwrite(padding, sizeof(padding), 1, file) || has("fails"))
		return -1;
	while (has("holds"))
		usleep(10000);
	return !fwrite(&frozen, sizeof(frozen), 1, file);
}

static int load(FILE *file, void *data)
{
	struct state loaded;

	(void)data;
	if (fseek(file, PADDING, SEEK_SET) || !fread(&loaded, sizeof(loaded), 1, file))
		return -1;
	printf("%s %" PRIu64 "\n", loaded.poisoned ? "rejects" : "loads", loaded.instance);
	if (loaded.poisoned && paxosnl_log_quarantine(handle, PAXOSNL_SNAPSHOT_DAMAGED))
		exit(1);
	if (loaded.poisoned)
		return -1;
	state.count = loaded.count;
	return 0;
}

static int save_at_once(FILE *file, void *data)
{
	return freeze(-1, data) ? : save(file, data);
}

static int through_stream(int fd, const char *mode, paxosnl_state_cb cb)
{
	FILE *file = fdopen(dup(fd), mode);
	const int rc = file ? cb(file, NULL) : -1;

	return (file && fclose(file)) || rc;
}

static int save_file(int fd, void *data)
{
	(void)data;
	return through_stream(fd, "w", save);
}

static int load_file(int fd, void *data)
{
	(void)data;
	return through_stream(fd, "r", load);
}

static void saved(const struct paxosnl_receipt *receipt, void *data)
{
	(void)data;
	printf("result %s\n", receipt->status ? receipt->why : "saved");
}

static enum paxosnl_status report(void)
{
	if (in_memory)
		return PAXOSNL_OK;
	if (has("diverged"))
		return paxosnl_log_quarantine(handle, PAXOSNL_STATE_DIVERGED);
	if (!has("damaged"))
		return paxosnl_log_durable(handle, flushed.instance);
	return paxosnl_log_quarantine(handle, PAXOSNL_STATE_DAMAGED) ? :
	       has("withdrawn") ? paxosnl_log_withdraw(handle) : PAXOSNL_OK;
}

static void flush(void)
{
	char count[32];

	state.instance = paxosnl_log_instance(handle);
	state.hash = paxosnl_log_hash(handle);
	state.lineage = paxosnl_log_lineage(handle);
	if (state.instance == flushed.instance)
		return;
	if (!in_memory)
		write_file("state", &state, sizeof(state));
	write_file("count", count, (size_t)sprintf(count, "%" PRIu64 "\n", state.count));
	flushed = state;
}

static enum paxosnl_status serve(const char *form)
{
	const struct paxosnl_application application = {
		.apply = apply, .save = save_at_once, .load = load,
	};
	struct paxosnl_service service = {
		.size = sizeof(service), .name = "suspect", .apply = apply, .freeze = freeze,
		.instance = state.instance, .hash = state.hash,
	};

	if (in_memory)
		return paxosnl_log_follow(handle, &application, NULL);
	if (!strcmp(form, "streams"))
		return paxosnl_log_serve_streams(handle, &service, save, load, NULL);
	service.save = save_file;
	service.load = load_file;
	return paxosnl_log_serve(handle, &service, NULL);
}

static bool misuse_is_refused(void)
{
	return paxosnl_log_quarantine(handle, PAXOSNL_SNAPSHOT_DAMAGED) && errno == EINVAL &&
	       paxosnl_log_quarantine(handle, 0) && errno == EINVAL;
}

int main(int argc, char **argv)
{
	FILE *file;

	if (argc != 4 || chdir(argv[2]))
		return 2;
	setlinebuf(stdout);
	file = fopen("state", "r");
	if (file && (!fread(&state, sizeof(state), 1, file) || fclose(file)))
		return 1;
	flushed = state;
	in_memory = !strcmp(argv[3], "memory");
	if (paxosnl_log_open(&handle, argv[1]) || serve(argv[3]) || !misuse_is_refused() ||
	    (!in_memory && paxosnl_log_set_lineage(handle, state.lineage)))
		return 1;
	while (!report()) {
		if (!unlink("saves"))
			paxosnl_log_save_begin(handle, saved, NULL);
		if (paxosnl_log_run(handle, 0))
			printf("error %s%s: %s\n", strerrorname_np(errno),
			       paxosnl_log_stalled(handle) ? " stalled" : "",
			       paxosnl_log_error(handle));
		flush();
		usleep(20000);
	}
	printf("error: %s\n", paxosnl_log_error(handle));
	return 1;
}
