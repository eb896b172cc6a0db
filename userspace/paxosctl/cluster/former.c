// SPDX-License-Identifier: GPL-2.0
/*
 * The hosts that "cluster remove" has removed here. The kernel soon forgets such a host, and
 * a repeated command could then not tell its address from a mistyped one.
 *
 * Each line of the file has the id of the group, a node id and that node's address.
 */
#include <string.h>

#include "cluster.h"

/**
 * struct formers - the content of the file
 * @group: id of the group; lines with another id are from an earlier group of that name
 * @address: at index N - 1, the last address of the removed node N; family 0 = none
 */
struct formers {
	uint32_t group;
	struct paxosnl_address address[PAXOS_NODE_MAX];
};

static int formers_line(void *data, int argc, char **argv)
{
	struct paxosnl_address address;
	struct formers *f = data;
	uint64_t group, node;

	if (argc != 3 || !number_parse(argv[0], 1, UINT32_MAX, &group) ||
	    !number_parse(argv[1], 1, PAXOS_NODE_MAX, &node) || !address_parse(argv[2], &address))
		return fail("expected the id of a group, a node id and an address");
	if (group == f->group)
		f->address[node - 1] = address;
	return EXIT_DONE;
}

/* A damaged file costs only the status of a repeated command, so it stops no removal. */
static void formers_read(const struct stored *s, struct formers *f)
{
	char path[PATH_MAX];

	*f = (struct formers){ .group = s->spec.group.id };
	if (!stored_is_hidden(s->spec.name) && stored_has(s->spec.name, STORED_FORMER))
		(void)batch_each_stored(stored_path(s->spec.name, STORED_FORMER, path),
					formers_line, f, "the rest of the file is ignored");
}

void former_record(const struct stored *s, uint32_t node, const struct paxosnl_address *address)
{
	char text[PAXOS_NODE_MAX * (sizeof("4294967295 64 ") + ADDRESS_MAX)], one[ADDRESS_MAX];
	const char *name = s->spec.name;
	struct formers f;
	size_t used = 0;
	uint32_t i;
	int lock;

	if (!stored_exists(name) || stored_is_hidden(name))
		return;
	lock = stored_lock_to_read(name);
	if (lock < 0)
		return;
	formers_read(s, &f);
	f.address[node - 1] = *address;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (f.address[i].family)
			used += (size_t)sprintf(text + used, "%u %u %s\n", f.group, i + 1,
						address_format(&f.address[i], one));
	if (stored_write_file(name, STORED_FORMER, text, used))
		fail("warning: a repeated \"cluster remove\" may not know node %u", node);
	stored_unlock(lock);
}

uint32_t former_find(const struct stored *s, const char *host,
		     const struct paxosnl_address *address)
{
	struct formers f;
	uint64_t id;
	uint32_t i;

	formers_read(s, &f);
	if (number_parse(host, 1, PAXOS_NODE_MAX, &id))
		return f.address[id - 1].family ? (uint32_t)id : 0;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (address_equal(&f.address[i], address))
			return i + 1;
	return 0;
}
