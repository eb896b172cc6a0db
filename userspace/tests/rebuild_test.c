// SPDX-License-Identifier: GPL-2.0
/* Tests the advice of health about the log that a rebuild needs. The linker replaces the clock. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "health/check.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wmissing-prototypes"

#define ENTRY	4096	/* bytes */

static char root[32] = "/tmp/rebuild_test.XXXXXX";
static struct health h = { .name = "rebuild-test", .st.dir = "." };
static uint64_t now = 1;

uint64_t __wrap_now_ms(void)
{
	return now;
}

/* The service checks each 10 s, while @rate entries a second pass a log that is half full. */
static bool warns_after(int seconds, uint64_t rate)
{
	struct paxosnl_group *g = &h.st.group;

	for (; seconds > 0; seconds -= 10) {
		now += 10000;
		g->prefix += 10 * rate;
		g->log_used = g->log_size / 2;
		g->trim = g->prefix - g->log_used / ENTRY;
		h.count = 0;
		h.facts.node = facts_begin(&h.st, FACTS_ROOM);
		read_rebuild(&h);
		h.verdict = health_judge(&h.facts);
		tell_rebuild(&h);
	}
	return h.count;
}

static void begin(void)
{
	report_forget(h.name);
	h.st.group = (struct paxosnl_group){ .log_size = 16 << 20, .prefix = 1000000 };
	h.watch.fetched = true;
	check(!system("echo >durable && truncate -s 100M snapshot"));
}

static void named_size_ends_the_warning(void)
{
	begin();
	check(warns_after(20, 1000) && !h.finding->fault);
	check(strstr(h.finding->text, "\"paxosctl group set rebuild-test log-size 128M\""));
	h.st.group.log_size = 128 << 20;
	check(!warns_after(10, 1000));
}

static void warning_follows_the_recent_rate_and_the_state(void)
{
	begin();
	check(!warns_after(3600, 200) && warns_after(60, 1000) && !warns_after(130, 200));
	check(!truncate("snapshot", 400 << 20) && warns_after(10, 200));
	check(!unlink("durable") && !warns_after(10, 200));
}

static void recovery_and_catching_up_are_no_writes(void)
{
	begin();
	check(!warns_after(30, 1));
	h.st.group.identity[0]++;
	check(!warns_after(10, 100000) && !warns_after(20, 1));
	h.watch.fetched = false;
	check(!warns_after(20, 100000));
	h.watch.fetched = true;
	check(!warns_after(10, 100000) && !warns_after(20, 1));
}

static void measured_rebuild_replaces_the_guess(void)
{
	begin();
	check(!warns_after(30, 200));
	report_rebuilt(h.name, &(struct rebuilt){ now, 50000, 50 << 20 });
	check(warns_after(10, 200) && strstr(h.finding->text, "may take 100 s"));
	report_rebuilt(h.name, &(struct rebuilt){ now, 1000, 50 << 20 });
	check(!warns_after(130, 1000));
}

static void overtaken_rebuild_names_its_size_for_a_day(void)
{
	begin();
	check(!unlink("durable"));
	report_rebuilt(h.name, &(struct rebuilt){ now, 9000, 50 << 20, 64 << 20 });
	check(warns_after(10, 0) && strstr(h.finding->text, "log-size 64M"));
	h.st.group.log_size = 64 << 20;
	check(!warns_after(10, 0));
	h.st.group.log_size = 32 << 20;
	check(warns_after(10, 0) && !warns_after(86400, 0));
}

static void only_log_after_the_last_state_is_kept(void)
{
	const struct rebuild_view v = {
		.log = { .file = FILE_STATE, .instance = 5, .trim = 20, .prefix = 50 },
		.has_sessions = true,
	};
	struct holdings older = { .state = 10, .trim = 10, .prefix = 30 };
	const struct holdings later = { .trim = 40, .prefix = 50 };
	const struct remedy_members m = {
		.asked = 7, .voting = 7, .quorum = 2, .has = { &later, &later, &older },
	};

	check(remedy_choose(&v, &m).loss == STATE_OLDER && !remedy_choose(&v, &m).new_journal);
	older.prefix = 40;
	check(remedy_choose(&v, &m).new_journal);
}

int main(void)
{
	if (!mkdtemp(root) || chdir(root) || setenv("PAXOS_RUN_DIR", root, 1))
		return 2;
	report_open();
	run(named_size_ends_the_warning);
	run(warning_follows_the_recent_rate_and_the_state);
	run(recovery_and_catching_up_are_no_writes);
	run(measured_rebuild_replaces_the_guess);
	run(overtaken_rebuild_names_its_size_for_a_day);
	run(only_log_after_the_last_state_is_kept);
	return system("rm -r \"$PAXOS_RUN_DIR\"") ? 2 : finish();
}
