// SPDX-License-Identifier: GPL-2.0
/* The application that the log names: the node's mark for it, and its description. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "driver/reader.h"
#include "netlink/watch.h"
#include "trim.h"

#define SHOWN_MAX		100	/* characters of a name */
#define REGISTER_PATIENCE	500	/* ms; the helper trims nothing meanwhile */

/* Returns 1 if the registry may have changed. */
static int follow_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct registry request;

	(void)data;
	return entry->trimmed || registry_decode(&request, entry);
}

/**
 * application_follow - under "trim auto", mark the application that has registered (P22a)
 * @st: the node
 * @read: the mark has followed the log up to this instance, 0 at first
 *
 * Any writer can submit a retirement, so that entry alone removes no file.
 *
 * Return: 0, or a negative errno with a text. The node must not trim then.
 */
int application_follow(struct store *st, uint64_t *read)
{
	const struct paxosnl_group *g = &st->group;
	struct registry registry;
	int rc = 0;

	if (g->trim_policy != PAXOS_TRIM_AUTO || !g->has_identity || *read > g->prefix)
		*read = 0;
	if (g->trim_policy != PAXOS_TRIM_AUTO || !g->has_identity)
		return 0;
	if (g->locked > *read)
		rc = !*read ? 1 :
		     watch_skim(st->nl, st->name, *read + 1, g->locked, follow_entry_cb, NULL);
	if (rc > 0) {
		rc = registry_read(st->nl, st->name, &registry);
		if (!rc && registry.instance && registry.instance >= store_retired(st))
			rc = store_require_application(st);
	}
	if (!rc)
		*read = g->prefix;
	/* A node without the sessions of its trimmed entries cannot trim anyway. */
	return rc == -ENODATA ? 0 : rc;
}

/*
 * Register the state @s if it has no label, and its program has not done so. Otherwise the
 * application could start empty at another node. Returns false to be called again.
 */
bool application_register(struct store *st, struct snapshot *s)
{
	struct registry registry;
	struct label label;
	uint64_t instance;

	if (snapshot_read_label(s, &label))
		return true;
	return !registry_read(st->nl, st->name, &registry) &&
	       (registry.instance || s->instance <= registry.retired ||
		!registry_submit(st, REGISTRY_ADD, REGISTER_PATIENCE, &instance));
}

static void describe_part(char *text, const char *what, const char *name, const char *next)
{
	char *escaped = *name ? escape(name, strlen(name)) : NULL;
	const size_t used = strlen(text);

	if (escaped)
		snprintf(text + used, APPLICATION_TEXT - used, "the %s \"%.*s\"%s", what, SHOWN_MAX,
			 escaped, next);
	else
		snprintf(text + used, APPLICATION_TEXT - used, "no %s%s", what, next);
	free(escaped);
}

/*
 * Name the application and its host. Returns the host's node, whose id must follow the text; 0 if
 * the host is not known.
 */
uint32_t application_describe(struct store *st, char text[APPLICATION_TEXT])
{
	struct paxosnl_member member;
	char address[ADDRESS_MAX] = "a former member";
	struct paxosnl_group group;
	struct registry r;
	struct snapshot s;
	size_t used;

	registry_read(st->nl, st->name, &r);
	store_find_newest(st, &s);
	if (!r.labelled)
		r.labelled = snapshot_read_label(&s, &r.label) > 0;
	if (!r.node && (s.has_state || s.durable) && !store_is_copy(st))
		r.node = st->group.node;
	snapshot_close(&s);
	snprintf(text, APPLICATION_TEXT, "%s", r.labelled ? "it has " : "it has no label");
	if (r.labelled) {
		describe_part(text, "name", r.label.name, " and ");
		describe_part(text, "topic", r.label.topic, "");
	}
	if (r.node == st->group.node && !paxosnl_group_get(st->nl, st->name, &group))
		address_format(&group.local, address);
	else if (r.node && !paxosnl_member_get(st->nl, st->name, r.node, &member))
		address_format(&member.address, address);
	used = strlen(text);
	if (r.node)
		snprintf(text + used, APPLICATION_TEXT - used, ", and was last started at %s, node",
			 address);
	else
		snprintf(text + used, APPLICATION_TEXT - used, ", and its host is not known");
	return r.node;
}
