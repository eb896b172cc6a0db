// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the requests at the sockets of the service. The input is a series of connections. Each has
 * a byte of flags, a 16-bit length, and the bytes that the peer sends. No reply may reveal the
 * group's identity, and a reader may store nothing.
 */
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/stored.h"
#include "netlink/nl.h"
#include "scratch.h"
#include "service/socket.h"
#include "snapshot/snapshot.h"

#define IDENTITY	"secret identity!"
#define PREFIX		9

#define READS		1u	/* the peer uses the socket "read" */
#define KNOWS_ALIAS	2u	/* the fuzzer puts the right alias into the request */
#define TRIMS		4u	/* the log is trimmed before the connection */
#define CROWDS		8u	/* the user has many connections */

static struct paxosnl *handle;
static uint64_t trim;

bool __wrap_module_is_loaded(void)
{
	return true;
}

int __wrap_paxosnl_open(struct paxosnl **nlp)
{
	fuzz_check(!handle && !nl_open_as(nlp, MODE_PASSED));
	handle = *nlp;
	return 0;
}

int __wrap_paxosnl_group_get(struct paxosnl *nl, const char *name, struct paxosnl_group *group)
{
	(void)nl;
	*group = (struct paxosnl_group){
		.name = name, .id = 7, .node = 1, .has_identity = true, .prefix = PREFIX,
		.trim = trim, .trim_policy = PAXOS_TRIM_AUTO,
	};
	memcpy(group->identity, IDENTITY, sizeof(group->identity));
	return 0;
}

int __wrap_paxosnl_entry_dump(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
			      paxosnl_entry_cb cb, void *data)
{
	int rc = 0;

	(void)nl;
	(void)name;
	if (from <= trim)
		return cb(&(struct paxosnl_entry){ .trimmed = trim }, data);
	for (; !rc && from <= PREFIX && (!upto || from <= upto); from++)
		rc = cb(&(struct paxosnl_entry){
			.instance = from, .previous = from - 1, .kind = PAXOS_KIND_VALUE,
			.client = 1, .sequence = from, .value = "",
		}, data);
	return rc;
}

int __wrap_watch_journal(struct paxosnl *nl, const char *name,
			 struct paxos_channel_journal *journal)
{
	(void)nl;
	(void)name;
	*journal = (struct paxos_channel_journal){ .origin = 1 };
	return 0;
}

int __wrap_base_get(struct paxosnl *nl, const char *name, uint64_t instance,
		    struct paxos_base *base)
{
	(void)name;
	*base = (struct paxos_base){ .instance = htobe64(instance) };
	memcpy(base->identity, IDENTITY, sizeof(base->identity));
	memcpy(base->origin, IDENTITY, sizeof(base->origin));
	return instance < trim ? nl_error(nl, -ERANGE, "trimmed") : 0;
}

int __wrap_base_put(struct paxosnl *nl, uint8_t command, const char *name, const struct snapshot *s)
{
	(void)nl, (void)command, (void)name, (void)s;
	return 0;
}

int __wrap_access_send(int fd, const void *bytes, size_t length, int passed, int timeout)
{
	(void)fd, (void)passed, (void)timeout;
	fuzz_check(!memmem(bytes, length, IDENTITY, strlen(IDENTITY)));
	return 0;
}

static void put_alias(uint8_t *bytes, size_t length)
{
	static const uint8_t text[] = "paxos alias";
	const size_t at = offsetof(struct paxos_access_request, identity);

	if (length >= at + PAXOS_ACCESS_ALIAS)
		crypto_generichash(bytes + at, PAXOS_ACCESS_ALIAS, text, sizeof(text) - 1,
				   (const uint8_t *)IDENTITY, strlen(IDENTITY));
}

/* The service leaves its handle and its descriptors to the end of the process. */
static void run_connection(unsigned int flags, const uint8_t *data, size_t length)
{
	uint8_t *bytes = memcpy(malloc(length + 1), data, length);
	const unsigned int files = scratch_count();
	int fd[2];

	if (flags & KNOWS_ALIAS)
		put_alias(bytes, length);
	trim += flags & TRIMS && trim < PREFIX;
	fuzz_check(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd));
	fuzz_check(write(fd[0], bytes, length) == (ssize_t)length && !shutdown(fd[0], SHUT_WR));
	answer_connection(fd[1], "g", flags & READS ? SOCKET_READ : SOCKET_WRITE,
			  flags & CROWDS ? flags >> 2 : 0);
	fuzz_check(!(flags & READS) || scratch_count() == files);
	paxosnl_close(handle);
	handle = NULL;
	closefrom(fd[0]);
	free(bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char allowed[] = "allow size 100\n";
	char path[PATH_MAX];
	size_t length;

	scratch_begin();
	fuzz_check(!mkdir(stored_path("", "", path), 0700));
	scratch_file("service/g.access", allowed, strlen(allowed));
	for (trim = 0; size >= 3; data += 3 + length, size -= 3 + length) {
		length = MIN((size_t)(data[1] | data[2] << 8), size - 3);
		run_connection(*data, data + 3, length);
	}
	return 0;
}
