// SPDX-License-Identifier: GPL-2.0
/* A service with durable positions saves its state only on demand. */
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "trim.h"
#include "util/report.h"

#define DEMAND_LOOK	20	/* ms */

/* Is @s the file "durable"? @name is set to the service's escaped name, or else its topic. */
bool demand_service(struct snapshot *s, char name[PAXOSNL_NAME_MAX + 1])
{
	struct label label = { "", "" };
	const char *raw;
	char *text;

	/* The name is only for messages, and stays empty after an error. */
	if (s->durable)
		(void)snapshot_read_label(s, &label);
	raw = *label.name ? label.name : label.topic;
	text = escape(raw, strlen(raw));
	snprintf(name, PAXOSNL_NAME_MAX + 1, "%s", text ? : "");
	free(text);
	return s->durable;
}

/* Does this node have a service with durable positions, whose state may fit the log? */
bool demand_is_possible(struct store *st, char name[PAXOSNL_NAME_MAX + 1])
{
	struct snapshot s;
	bool possible;

	store_find_durable(st, &s);
	possible = demand_service(&s, name) &&
		   (s.instance >= st->group.trim || store_saved(st) >= st->group.trim);
	snapshot_close(&s);
	return possible;
}

/* Submit an entry that no program sees, so that a state can have a later instance. */
int submit_unseen(struct store *st)
{
	uint64_t client;

	randombytes_buf(&client, sizeof(client));
	return paxosnl_submit_close(st->nl, st->name, client | 1, 1, NULL);
}

/* Let the application save a state of @least or later. Returns an exit code. */
int demand_state(struct store *st, uint64_t least, const char *service)
{
	uint64_t idle = 0, began;
	struct node_facts f;
	bool saving;

	for (;;) {
		began = now_ms();
		if (store_update(st))
			return fail_kernel(st->nl, "group \"%s\"", st->name);
		saving = store_is_saving(st);
		if (!store_is_below(st, least) && store_saved(st) >= least)
			return EXIT_DONE;
		if (stop_asked())
			return fail("interrupted");
		f = facts_begin(st, FACTS_SAVE);
		if (idle >= APPLICATION_DEMAND_FAILS ||
		    application_judge(&f.application).save_hangs)
			break;
		if (!saving)
			store_ask_save(st);
		poll(NULL, 0, DEMAND_LOOK);
		idle += saving ? 0 : now_ms() - began;
	}
	fail("the application \"%s\" has the state of \"%s\" on this host, and does not save it: start the application or see its errors, or use another host",
	     service, st->name);
	return EXIT_REFUSED;
}

/*
 * If the node has trimmed past its application, let its helper fetch a member's state. Returns
 * false if the node has none afterwards, and also if it was not passed.
 */
bool demand_fetch(struct store *st)
{
	const uint64_t began = now_ms();
	uint64_t active = began;
	struct rebuilt last;
	struct trim_view v;
	bool asked = false;

	while (!store_update(st) && !store_view(st, &v, NULL) && !stop_asked()) {
		if (!trim_is_passed(&v))
			return asked;
		active = v.kept && v.needed ? now_ms() : active;
		/* A rebuild that was overtaken would be so again. */
		if (now_ms() - active >= APPLICATION_DEMAND_FAILS ||
		    (report_read_rebuilt(st->name, &last) && last.log_size && last.time > began))
			break;
		store_ask_save(st);
		asked = true;
		poll(NULL, 0, DEMAND_PAUSE);
	}
	return false;
}
