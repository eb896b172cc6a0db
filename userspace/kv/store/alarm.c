// SPDX-License-Identifier: GPL-2.0
/* Alarms. Each has a type and names a member, and any of them concerns all hosts. */
#include "store.h"

static struct label alarm_label(struct alarm alarm)
{
	return label_of(LABEL_ALARM, alarm.member, alarm.type);
}

bool alarm_restore(struct store *s, const struct label *label)
{
	if (s->n_alarms == ALARMS_MAX || label_minor(label) > KV__ALARM__TYPE__CORRUPT)
		return false;
	s->alarms[s->n_alarms++] = (struct alarm){ label_minor(label), label_major(label) };
	return true;
}

static void alarm_answer(struct alarm alarm, struct answer *a)
{
	Kv__AlarmMember member = KV__ALARM_MEMBER__INIT;
	size_t opened;

	if (!a)
		return;
	member.memberid = alarm.member;
	member.alarm = alarm.type;
	opened = wire_open(&a->bytes, F_LIST);
	wire_pack(&a->bytes, &member);
	wire_close(&a->bytes, opened);
}

void alarms_answer(const struct store *s, Kv__Alarm__Type type, struct answer *a)
{
	size_t i;

	for (i = 0; i < s->n_alarms; i++)
		if (!type || s->alarms[i].type == type)
			alarm_answer(s->alarms[i], a);
}

static bool type_is_active(const struct store *s, Kv__Alarm__Type type)
{
	size_t i;

	for (i = 0; i < s->n_alarms; i++)
		if (s->alarms[i].type == type)
			return true;
	return false;
}

static bool is_below(struct alarm a, struct alarm b)
{
	return a.member == b.member ? a.type < b.type : a.member < b.member;
}

/* As in etcd, the type that became active last refuses requests, until any type is cleared. */
enum error alarm_apply(struct store *s, const Kv__Alarm *request, struct answer *a)
{
	const struct alarm alarm = { request->alarm, request->memberid };
	struct alarm *at = s->alarms, *end = at + s->n_alarms;
	bool exists;

	while (at < end && is_below(*at, alarm))
		at++;
	exists = at < end && !is_below(alarm, *at);
	if (request->action == KV__ALARM__ACTION__ACTIVATE && alarm.type) {
		if (!exists && s->n_alarms == ALARMS_MAX)
			return ERR_BUSY;
		alarm_answer(alarm, a);
		if (exists)
			return ERR_NONE;
		if (!type_is_active(s, alarm.type))
			s->state.alarm = alarm.type;
		memmove(at + 1, at, (size_t)(end - at) * sizeof(*at));
		*at = alarm;
		s->n_alarms++;
		disk_put(s->disk, alarm_label(alarm), (struct bytes){ NULL });
	} else if (request->action == KV__ALARM__ACTION__DEACTIVATE && exists) {
		alarm_answer(alarm, a);
		memmove(at, at + 1, (size_t)(end - at - 1) * sizeof(*at));
		s->n_alarms--;
		disk_delete(s->disk, alarm_label(alarm));
		if (!type_is_active(s, alarm.type))
			s->state.alarm = KV__ALARM__TYPE__NONE;
	}
	return ERR_NONE;
}
