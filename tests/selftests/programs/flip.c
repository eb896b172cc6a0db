// SPDX-License-Identifier: GPL-2.0
/*
 * flip JOURNAL SEED: pick a block that is not empty, flip one bit in it, and print the bit's
 * position. A block may end with zeros as padding, but most seeds select a bit in the data before
 * the padding. With "at POSITION" in place of SEED, flip the bit at that position.
 */
#include <err.h>
#include <fcntl.h>
#include <stdalign.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <linux/paxos_journal.h>

#define BLOCK	PAXOS_JOURNAL_BLOCK

static alignas(BLOCK) long words[BLOCK / sizeof(long)];

/* Read a block, and return its length without the zeros at its end. */
static long read_block(int fd, long block)
{
	long n = BLOCK / sizeof(long);

	if (pread(fd, words, BLOCK, block * BLOCK) != BLOCK)
		err(1, "cannot read block %ld", block);
	while (n && !words[n - 1])
		n--;
	return n * sizeof(long);
}

static long draw_bit(int fd, unsigned int seed)
{
	long blocks = lseek(fd, 0, SEEK_END) / BLOCK, block, length;

	srandom(seed);
	if (random() % 16 == 0)
		blocks = PAXOS_JOURNAL_SUPERS;
	do {
		block = random() % blocks;
		length = read_block(fd, block);
	} while (!length);
	if (random() % 8 == 0)
		length = BLOCK;
	return block * BLOCK * 8 + random() % (length * 8);
}

int main(int argc, char **argv)
{
	long bit;
	int fd;

	if (argc != 3 && argc != 4)
		errx(2, "usage: flip JOURNAL { SEED | at POSITION }");
	fd = open(argv[1], O_RDWR | O_DIRECT);
	if (fd < 0)
		err(1, "%s", argv[1]);
	bit = argc == 4 ? atol(argv[3]) : draw_bit(fd, atol(argv[2]));
	read_block(fd, bit / 8 / BLOCK);
	((char *)words)[bit / 8 % BLOCK] ^= 1 << bit % 8;
	if (pwrite(fd, words, BLOCK, bit / 8 / BLOCK * BLOCK) != BLOCK)
		err(1, "cannot write bit %ld", bit);
	printf("%ld\n", bit);
	return 0;
}
