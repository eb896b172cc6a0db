// SPDX-License-Identifier: GPL-2.0
/*
 * residue submit GROUP BYTE COUNT: submit long values of this byte, and keep no copy of them
 * residue count BYTE...: print for each byte how many pieces of such values the guest's memory has
 */
#include <elf.h>
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

#define PIECE	256

static uint8_t bytes[1 << 16];
static unsigned long pieces[256];

static void submit(const char *group, int byte, int count)
{
	const struct paxos_channel_value value = { .addr = (uintptr_t)bytes, .length = 8000 };
	struct paxosnl_channel *channel;
	struct paxos_channel_run run;
	struct paxosnl *nl;
	int i;

	if (paxosnl_open(&nl) || paxosnl_channel_open(nl, group, &channel))
		errx(1, "cannot open a channel");
	memset(bytes, byte, value.length);
	for (i = 1; i <= count; i++) {
		struct paxos_channel_enter enter = {
			.client = getpid(), .sequence = i, .kind = PAXOS_KIND_VALUE,
			.values = (uintptr_t)&value, .n_values = 1,
			.runs = (uintptr_t)&run, .max_runs = 1, .min_done = 1,
			.timeout = 30000000000ULL,
		};

		if (paxosnl_channel_enter(channel, &enter) || !enter.n_runs || !run.instance)
			errx(1, "value %d is not decided: %s", i, paxosnl_channel_error(channel));
	}
	explicit_bzero(bytes, value.length);
}

static void get(int fd, void *to, size_t length, off_t at)
{
	if (pread(fd, to, length, at) != (ssize_t)length)
		err(1, "/proc/kcore");
}

static void count_segment(int fd, off_t at, size_t left)
{
	while (left) {
		const size_t n = left < sizeof(bytes) ? left : sizeof(bytes);
		const uint8_t *p;

		get(fd, bytes, n, at);
		for (p = bytes; p + PIECE <= bytes + n; p += PIECE)
			if (*p && !memcmp(p, p + 1, PIECE - 1))
				pieces[*p]++;
		at += n;
		left -= n;
	}
}

/* The segments with a physical address cover all memory, whether it is free or not. */
static void count_memory(void)
{
	const int fd = open("/proc/kcore", O_RDONLY);
	Elf64_Phdr segment;
	Elf64_Ehdr head;
	int i;

	get(fd, &head, sizeof(head), 0);
	for (i = 0; i < head.e_phnum; i++) {
		get(fd, &segment, sizeof(segment), head.e_phoff + i * sizeof(segment));
		if (segment.p_type == PT_LOAD && segment.p_paddr != UINT64_MAX)
			count_segment(fd, segment.p_offset, segment.p_filesz);
	}
}

int main(int argc, char **argv)
{
	int i;

	if (argc == 5 && !strcmp(argv[1], "submit")) {
		submit(argv[2], atoi(argv[3]), atoi(argv[4]));
		return 0;
	}
	if (argc < 3 || strcmp(argv[1], "count"))
		errx(1, "usage: residue { submit GROUP BYTE COUNT | count BYTE... }");
	count_memory();
	for (i = 2; i < argc; i++)
		printf("%lu%c", pieces[(uint8_t)atoi(argv[i])], i + 1 < argc ? ' ' : '\n');
	return 0;
}
