// SPDX-License-Identifier: GPL-2.0
/* The clock, the random numbers and the trace of one seed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include "rules.h"

struct world w;
uint64_t judged[RULES];
bool verbose;

static const char *broken;
static jmp_buf ended;

/* SplitMix64 */
uint64_t draw(uint64_t below)
{
	uint64_t z = w.random += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return (z ^ z >> 31) % below;
}

struct host *any_host(void)
{
	return &w.host[draw(w.hosts)];
}

void note(const struct host *h, const char *format, ...)
{
	va_list args;

	if (!verbose)
		return;
	printf("# %.1f host %u (log %" PRIu64 "-%" PRIu64 ", store %" PRIu64 ", position %" PRIu64
	       ", snapshot %" PRIu64 "): ", (double)w.now / 1000, h->node, h->trim, h->prefix,
	       h->app.store, h->files.durable, h->files.snapshot);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

/* @rule begins with its number. */
void require(bool holds, const char *rule)
{
	judged[*rule - '1']++;
	if (holds)
		return;
	for_each_host(h)
		note(h, "ends %s in phase %d, with %" PRIu64 " free bytes", h->up ? "up" : "down",
		     h->machine.status.phase, free_bytes(h));
	broken = rule;
	longjmp(ended, 1);
}

void run_for(uint64_t ms)
{
	for (const uint64_t end = w.now + ms; w.now < end;) {
		w.now += TICK;
		kernel_tick();
		for_each_host(h) {
			if (!h->up)
				continue;
			application_tick(h);
			if (h->no_service || w.now < h->sleeps_until)
				continue;
			helper_tick(h);
			transfer_tick(h);
		}
		check_writes();
	}
}

/* Returns the rule that the seed breaks, NULL = none. */
const char *run_seed(uint64_t seed)
{
	w = (struct world){ .now = 1000000, .random = seed };
	if (setjmp(ended))
		return broken;
	play_scene();
	return NULL;
}
