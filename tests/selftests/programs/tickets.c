// SPDX-License-Identifier: GPL-2.0
/*
 * tickets GROUP TOPIC FILE WORD...: a service that counts the values of a topic, keeps the count in
 * FILE, and saves in the background. It prints "loaded" for each snapshot that it loads. The words:
 *
 *	take	execute a command, and print the count after it
 *	save	save a snapshot
 *	fork	a child does the next word, and the parent then does the same word
 */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <paxosnl.h>

static struct paxosnl_log *handle;
static unsigned long long count, frozen;

static int store(const char *path)
{
	FILE *file = fopen(path, "w");

	return !file || fprintf(file, "%llu %llu %llu\n", count,
				(unsigned long long)paxosnl_log_instance(handle),
				(unsigned long long)paxosnl_log_hash(handle)) < 0 || fclose(file);
}

static int apply(const struct paxosnl_entry *entry, void *path)
{
	unsigned long long *ticket = paxosnl_log_request(handle);

	(void)entry;
	count++;
	if (ticket)
		*ticket = count;
	return store(path);
}

static int freeze(int fd, void *path)
{
	(void)fd;
	(void)path;
	frozen = count;
	return 0;
}

static int save(int fd, void *path)
{
	(void)path;
	return write(fd, &frozen, sizeof(frozen)) != sizeof(frozen);
}

static int load(int fd, void *path)
{
	dprintf(1, "loaded\n");
	return read(fd, &count, sizeof(count)) != sizeof(count) || store(path);
}

static enum paxosnl_status obey(const char *word, const char *topic)
{
	unsigned long long ticket = 0;
	enum paxosnl_status status;

	if (!strcmp(word, "save"))
		return paxosnl_log_save(handle);
	status = paxosnl_log_execute(handle, topic, "+", 1, &ticket, NULL);
	if (!status)
		dprintf(1, "%llu\n", ticket);
	return status;
}

int main(int argc, char **argv)
{
	struct paxosnl_service service = {
		.size = sizeof(service), .apply = apply, .save = save, .load = load,
		.freeze = freeze,
	};
	unsigned long long instance = 0, hash = 0;
	enum paxosnl_status status;
	FILE *file;
	int i;

	if (argc < 4)
		return 1;
	file = fopen(argv[3], "r");
	if (file && (fscanf(file, "%llu %llu %llu", &count, &instance, &hash) != 3 || fclose(file)))
		return 1;
	service.topic = argv[2];
	service.instance = instance;
	service.hash = hash;
	status = paxosnl_log_open(&handle, argv[1]) ? :
		 paxosnl_log_serve(handle, &service, argv[3]);
	if (!status) {
		paxosnl_log_set_timeout(handle, 60000);
		status = paxosnl_log_sync(handle);
	}
	for (i = 4; !status && i < argc; i++) {
		if (strcmp(argv[i], "fork"))
			status = obey(argv[i], argv[2]);
		else if (i + 1 < argc && !fork())
			_exit(obey(argv[i + 1], argv[2]));
		wait(NULL);
	}
	if (status)
		fprintf(stderr, "tickets: %s\n", paxosnl_log_error(handle));
	paxosnl_log_close(handle);
	return status;
}
