// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl monitor: print events as they happen.
 */
#include <errno.h>
#include <string.h>

#include "group.h"

/**
 * struct monitor - a run of "monitor"
 * @ctl: the context
 * @nl: the handle that receives the events
 * @group: print only events of this group, NULL for all groups
 */
struct monitor {
	struct ctl *ctl;
	struct paxosnl *nl;
	const char *group;
};

/* Explanations of the alarms, for a person. */
static const char * const alarm_texts[] = {
	[PAXOS_ALARM_EQUIVOCATION] = "(two values for one instance under one ballot: a member is faulty)",
	[PAXOS_ALARM_DISAGREEMENT] = "(two values are chosen for one instance: a member is faulty)",
	[PAXOS_ALARM_DIVERGENCE] = "(a member has another log: it is faulty, or it has another key or group)",
	[PAXOS_ALARM_LOG_FILLING] = "(the log is three quarters full: see \"paxosctl group health\")",
	[PAXOS_ALARM_TRIMMED_AWAY] = "(every member has trimmed instances that this node lacks: it needs a snapshot)",
	[PAXOS_ALARM_BALLOT_LEAP] = "(a member sent a ballot that is too high to be valid)",
	[PAXOS_ALARM_STALLED] = "(the leader cannot decide values that wait: see \"paxosctl group show\" on each node)",
	[PAXOS_ALARM_DEAD] = "(too many voters lost their memory: see \"paxosctl group show\")",
};

/*
 * Leave out the suffix "-ntf" of the event's netlink name, because the suffix tells a user nothing.
 */
static void monitor_begin(struct ctl *ctl, const struct paxosnl_event *event)
{
	char name[32];

	snprintf(name, sizeof(name), "%.*s", (int)(strlen(event->name) - strlen("-ntf")),
		 event->name);
	event_begin(ctl, name);
}

static bool monitor_wants(const struct monitor *monitor, const char *group)
{
	return !monitor->group || !strcmp(monitor->group, group);
}

static int monitor_cb(const struct paxosnl_event *event, void *data)
{
	struct monitor *monitor = data;
	struct ctl *ctl = monitor->ctl;
	struct print *p = &ctl->print;

	switch (event->type) {
	case PAXOS_CMD_GROUP_NTF:
		if (!monitor_wants(monitor, event->group.name))
			return 0;
		monitor_begin(ctl, event);
		group_print(ctl, monitor->nl, &event->group, NULL);
		break;
	case PAXOS_CMD_GROUP_DEL_NTF:
		if (!monitor_wants(monitor, event->group.name))
			return 0;
		monitor_begin(ctl, event);
		print_string(p, "name", NULL, event->group.name);
		print_number(p, "id", "id", event->group.id);
		break;
	case PAXOS_CMD_MEMBER_NTF:
		if (!monitor_wants(monitor, event->member.group))
			return 0;
		monitor_begin(ctl, event);
		member_print(ctl, monitor->nl, &event->member);
		break;
	case PAXOS_CMD_MEMBER_DEL_NTF:
		if (!monitor_wants(monitor, event->member.group))
			return 0;
		monitor_begin(ctl, event);
		print_string(p, "group", NULL, event->member.group);
		print_number(p, "node", "node", event->member.node);
		break;
	case PAXOS_CMD_DECIDED_NTF:
		if (!monitor_wants(monitor, event->decided.group))
			return 0;
		monitor_begin(ctl, event);
		print_string(p, "group", NULL, event->decided.group);
		print_number(p, "instance", "instance", event->decided.first);
		print_number(p, "upto", "to", event->decided.upto);
		break;
	case PAXOS_CMD_ALARM_NTF:
		if (!monitor_wants(monitor, event->alarm.group))
			return 0;
		monitor_begin(ctl, event);
		print_string(p, "group", NULL, event->alarm.group);
		print_string(p, "alarm", NULL,
			     paxosnl_alarm_name(event->alarm.alarm));
		if (event->alarm.node)
			print_number(p, "node", "node", event->alarm.node);
		if (event->alarm.instance)
			print_number(p, "instance", "instance",
				     event->alarm.instance);
		if (event->alarm.alarm < ARRAY_SIZE(alarm_texts) &&
		    alarm_texts[event->alarm.alarm])
			print_text(p, alarm_texts[event->alarm.alarm]);
		break;
	case PAXOS_CMD_LEADER_NTF:
		if (!monitor_wants(monitor, event->leader.group))
			return 0;
		monitor_begin(ctl, event);
		print_string(p, "group", NULL, event->leader.group);
		if (!event->leader.node) {
			print_text(p, "no leader");
			break;
		}
		print_number(p, "node", "node", event->leader.node);
		print_ballot(p, "ballot", "ballot", event->leader.ballot);
		break;
	default:
		return 0;
	}
	print_end(p);
	return 0;
}

static int monitor_run(struct monitor *monitor)
{
	struct paxosnl *nl = monitor->nl;
	struct ctl *ctl = monitor->ctl;
	struct paxosnl_group group;
	int rc;

	if (paxosnl_subscribe(nl, PAXOS_MCGRP_EVENTS) ||
	    paxosnl_subscribe(nl, PAXOS_MCGRP_DECIDED))
		return fail_kernel(nl, "monitor");
	if (monitor->group && paxosnl_group_get(nl, monitor->group, &group))
		return fail_kernel(nl, "group \"%s\"", monitor->group);
	ctl->print.oneline = true;
	stop_on_signals();
	while (!stop_asked() && !stop_unread(ctl)) {
		rc = paxosnl_event_read(nl, 1000, monitor_cb, monitor);
		if (rc == -ENOBUFS) {
			/* Tell the reader of the output that it may have missed changes. */
			event_begin(ctl, "overrun");
			print_text(&ctl->print, "(events were lost)");
			print_end(&ctl->print);
		} else if (rc && rc != -EINTR) {
			return fail_kernel(nl, "monitor");
		}
		rc = ctl_flush(ctl, EXIT_DONE);
		if (rc)
			return rc;
	}
	return EXIT_DONE;
}

static const char usage[] = "Usage: paxosctl monitor [ GROUP ]\n";

int do_monitor(struct ctl *ctl, int argc, char **argv)
{
	struct monitor monitor = { .ctl = ctl };
	int rc = EXIT_DONE;

	if (argc && !strcmp(*argv, "help")) {
		fputs(usage, stdout);
		return EXIT_DONE;
	}
	if (argc)
		rc = args_group(&argc, &argv, &monitor.group);
	if (!rc)
		rc = args_none(argc, argv) ? : ctl_check_sandbox();
	if (rc)
		return rc;
	rc = paxosnl_open(&monitor.nl);
	if (rc)
		return fail_open(rc);
	rc = monitor_run(&monitor);
	paxosnl_close(monitor.nl);
	return rc;
}
