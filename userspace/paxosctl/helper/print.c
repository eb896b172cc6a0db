// SPDX-License-Identifier: GPL-2.0
/* The helper's events and errors. */
#include <errno.h>
#include <string.h>

#include "helper.h"
#include "run.h"

/* Report the last error, and let later ones be printed. */
static void helper_trouble(struct helper *h, enum trouble kind)
{
	h->troubles |= 1u << kind;
	report_trouble(h->st.name, kind, fail_last());
	fail_quietly(false);
}

void helper_mended(struct helper *h, enum trouble kind)
{
	if (h->troubles >> kind & 1)
		report_mended(h->st.name, kind);
	h->troubles &= ~(1u << kind);
}

/* Print the last error of the handle. The helper goes on, and tries again later. */
void helper_complain(struct helper *h, enum trouble kind, const char *what)
{
	const bool repeated = h->said == what && now_ms() - h->said_at < 60000;

	if (!repeated) {
		h->said = what;
		h->said_at = now_ms();
	}
	fail_quietly(repeated);
	fail_kernel(h->st.nl, "cannot %s of \"%s\"", what, h->st.name);
	helper_trouble(h, kind);
}

static struct print *helper_event(struct helper *h, const char *event, uint64_t instance)
{
	struct print *p = &h->ctl->print;

	event_begin(h->ctl, event);
	print_string(p, "group", NULL, h->st.name);
	print_number(p, "instance", "instance", instance);
	return p;
}

/*
 * Ignore write errors. The helper must go on even if the disk is full, or if the program that reads
 * its output has ended.
 */
static void helper_event_end(struct helper *h)
{
	print_end(&h->ctl->print);
	(void)ctl_unwritten(h->ctl);
}

void helper_say(struct helper *h, const char *event, uint64_t instance)
{
	helper_event(h, event, instance);
	helper_event_end(h);
}

void helper_say_fetched(struct helper *h)
{
	h->errors[h->machine.attempt.source - 1] = 0;
	helper_mended(h, TROUBLE_FETCH);
	print_number(helper_event(h, "fetched", h->copied), "bytes", "bytes",
		     h->child.shared->t.received);
	helper_event_end(h);
}

/* Why has no snapshot come from @status->node? */
const char *helper_why(const struct rebuild_status *status)
{
	switch (-status->error) {
	case ENODATA:
		return "it has no snapshot that fits, see \"paxosctl snapshot show\" there";
	case EILSEQ:
		return "it has only a snapshot that the application here has found bad";
	case ENOTRECOVERABLE:
		return SOURCE_IS_UNFIT;
	case ECONNREFUSED:
		return "its service does not run, or a firewall rejects TCP";
	case ENOSPC:
		return "the disk of this node is full";
	case EBUSY:
		return "the disk of this node hangs";
	case ETIME:
		return "it takes long to make one, or its disk hangs; the next try waits longer";
	case ETIMEDOUT:
		return "no answer; a firewall must also allow TCP for the port of the group";
	default:
		return strerror(-status->error);
	}
}

static void say_failed(struct helper *h, const struct rebuild_event *e)
{
	const struct rebuild_status *status = &h->machine.status;
	const int error = status->obstacle == OBSTACLE_NO_SAVE ? -EHOSTDOWN : status->error;

	fail_quietly(error == h->errors[status->node - 1]);
	h->errors[status->node - 1] = error;
	if (e->kind == EVENT_RECEIVED && *h->child.shared->text)
		fail("cannot keep the snapshot of \"%s\": %s", h->st.name, h->child.shared->text);
	else if (status->obstacle == OBSTACLE_NO_SAVE)
		fail("cannot get a snapshot of \"%s\" from node %u: " SERVICE_IS_DOWN, h->st.name,
		     status->node, e->has.service);
	else
		fail("cannot get a snapshot of \"%s\" from node %u: %s", h->st.name, status->node,
		     helper_why(status));
	helper_trouble(h, TROUBLE_FETCH);
}

void helper_say_actions(struct helper *h, unsigned int actions, const struct rebuild_event *e)
{
	const struct rebuild *r = &h->machine;
	struct print *p = NULL;
	struct rebuilt last;

	if (actions & DO_SAY_FAILED)
		say_failed(h, e);
	if (actions & DO_SAY_LATE) {
		p = helper_event(h, "overtaken", r->fetching);
		print_text(p,
			   "(the members trim faster than this node gets a snapshot: raise their log-size)");
	} else if (actions & DO_SAY_RESULT && r->result.log_size) {
		p = helper_event(h, "overtaken", r->attempt.instance);
		print_number(p, "log_size", "needs log-size", r->result.log_size);
	} else if (actions & DO_RECEIVE) {
		p = helper_event(h, "fetches", r->fetching);
		print_number(p, "node", "from node", r->attempt.source);
		print_number(p, "bytes", "bytes", e->bytes);
	}
	if (p)
		helper_event_end(h);
	if (actions & DO_SAY_RESULT &&
	    (r->result.log_size || !report_read_rebuilt(h->st.name, &last) ||
	     !remedy_log_was_short(&last, h->st.group.log_size, r->result.time)))
		report_rebuilt(h->st.name, &r->result);
}
