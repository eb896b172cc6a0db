// SPDX-License-Identifier: GPL-2.0
/*
 * A QEMU plugin that counts how often each block of instructions runs during a measurement. The
 * guest marks the beginning and the end of a measurement with the instructions in mark.h.
 *
 * The plugin's argument is out=FILE. When QEMU exits, the plugin writes FILE, with one line for
 * each block. The line has the number of instructions that ran in the block, and the block's
 * address.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "mark.h"
#include "qemu.h"

#define BUCKETS	65536

/* The API version of QEMU 10. */
__attribute__((visibility("default"))) int qemu_plugin_version = 4;

/**
 * struct block - a translated block of the guest's code
 * @next: next block in the same bucket
 * @at: address
 * @runs: number of runs since the guest started
 * @before: value of @runs when the last measurement began
 * @counted: number of runs during measurements
 * @length: number of instructions
 */
struct block {
	struct block *next;
	uint64_t at;
	uint64_t runs;
	uint64_t before;
	uint64_t counted;
	size_t length;
};

static struct block *bucket[BUCKETS];
static const char *out;

static struct block *find(uint64_t at, size_t length)
{
	struct block **slot = &bucket[(at ^ at >> 16) % BUCKETS], *b;

	for (b = *slot; b; b = b->next)
		if (b->at == at && b->length == length)
			return b;
	b = calloc(1, sizeof(*b));
	if (!b)
		abort();
	b->at = at;
	b->length = length;
	b->next = *slot;
	*slot = b;
	return b;
}

static void run(unsigned int cpu, void *data)
{
	struct block *b = data;

	(void)cpu;
	b->runs++;
}

static void begin(unsigned int cpu, void *data)
{
	struct block *b;
	int i;

	(void)cpu;
	(void)data;
	for (i = 0; i < BUCKETS; i++)
		for (b = bucket[i]; b; b = b->next)
			b->before = b->runs;
}

static void end(unsigned int cpu, void *data)
{
	struct block *b;
	int i;

	(void)cpu;
	(void)data;
	for (i = 0; i < BUCKETS; i++)
		for (b = bucket[i]; b; b = b->next)
			b->counted += b->runs - b->before;
}

/* A block that first appears during a measurement has @before = 0, so all its runs are counted. */
static void translated(qemu_plugin_id_t id, struct qemu_plugin_tb *tb)
{
	size_t n = qemu_plugin_tb_n_insns(tb), i;
	struct block *b = find(qemu_plugin_tb_vaddr(tb), n);

	(void)id;
	qemu_plugin_register_vcpu_tb_exec_cb(tb, run, 0, b);
	for (i = 0; i < n; i++) {
		struct qemu_plugin_insn *insn = qemu_plugin_tb_get_insn(tb, i);
		char code[MARK_SIZE];

		if (qemu_plugin_insn_size(insn) != MARK_SIZE)
			continue;
		qemu_plugin_insn_data(insn, code, sizeof(code));
		if (!memcmp(code, MARK_BEGIN, MARK_SIZE))
			qemu_plugin_register_vcpu_insn_exec_cb(insn, begin, 0, NULL);
		else if (!memcmp(code, MARK_END, MARK_SIZE))
			qemu_plugin_register_vcpu_insn_exec_cb(insn, end, 0, NULL);
	}
}

static void finish(qemu_plugin_id_t id, void *data)
{
	FILE *file = fopen(out, "w");
	struct block *b;
	int i;

	(void)id;
	(void)data;
	if (!file)
		return;
	for (i = 0; i < BUCKETS; i++)
		for (b = bucket[i]; b; b = b->next)
			if (b->counted)
				fprintf(file, "%ju %016jx\n", (uintmax_t)(b->counted * b->length),
					(uintmax_t)b->at);
	fclose(file);
}

__attribute__((visibility("default")))
int qemu_plugin_install(qemu_plugin_id_t id, const struct qemu_info *info, int argc, char **argv)
{
	(void)info;
	if (argc != 1 || strncmp(argv[0], "out=", 4))
		return -1;
	out = strdup(argv[0] + 4);
	qemu_plugin_register_vcpu_tb_trans_cb(id, translated);
	qemu_plugin_register_atexit_cb(id, finish, NULL);
	return 0;
}
