// SPDX-License-Identifier: GPL-2.0
/* These tests cover what "paxosctl journal" does with a journal that it cannot use. */
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

#include "config/config.h"
#include "tap.h"
#include "journal/ring.h"
#include "types/digest.h"

/* Run a command of "paxosctl journal". Its errors go to the file "said". */
static int journal(const char *line)
{
	const int saved = dup(2), fd = open("said", O_WRONLY | O_CREAT | O_TRUNC, 0600);
	char *copy = strdup(line), **argv;
	struct ctl ctl = { .nl = NULL };
	int argc, rc;

	check(dup2(fd, 2) == 2 && !batch_split(copy, &argv, &argc));
	print_init(&ctl.print, stderr, false, false);
	rc = do_journal(&ctl, argc, argv);
	check(dup2(saved, 2) == 2 && !close(saved) && !close(fd));
	free(argv);
	free(copy);
	return rc;
}

static void later_version_is_refused_and_stays(void)
{
	const size_t summed = offsetof(struct paxos_journal_super, checksum);
	struct paxos_journal_super w;
	int fd;

	check(journal("create j size 8M") == EXIT_DONE);
	fd = open("j", O_RDWR);
	check(pread(fd, &w, sizeof(w), 0) == sizeof(w));
	w.version = htobe32(7);
	w.checksum = htobe64(paxos_digest_bytes(w.id, &w, summed));
	check(pwrite(fd, &w, sizeof(w), 0) == sizeof(w) && !close(fd) && !system("cp j copy"));
	check(journal("check j") == EXIT_REFUSED);
	check(!system("grep -q 'version 7, and this release reads version 1' said"));
	check(journal("create j size 8M") == EXIT_REFUSED && !system("cmp j copy"));
}

static void short_journal_names_its_owner(void)
{
	uint8_t block[PAXOS_JOURNAL_BLOCK], id[16] = { 1 };
	const int fd = open("j", O_RDWR | O_CREAT | O_TRUNC, 0600);
	struct journal_facts f;
	struct paxos_ring ring;

	paxos_ring_make(&ring, id, 2048);
	ring.group = 77;
	ring.node = 2;
	paxos_ring_write_super(&ring, block);
	check(write(fd, block, sizeof(block)) == sizeof(block));
	check(!ftruncate(fd, 1024 * sizeof(block)) && !close(fd));
	journal_examine("j", true, &f);
	check(f.content == CONTENT_DAMAGED && f.id == 77 && f.node == 2);
}

/* A journal needs a disk, and /tmp may be in memory. So work beside this program. */
int main(int argc, char **argv)
{
	char root[] = "journal.XXXXXX";

	if (argc < 1 || chdir(dirname(argv[0])) || !mkdtemp(root) || chdir(root))
		return 2;
	run(later_version_is_refused_and_stays);
	run(short_journal_names_its_owner);
	return system("rm j copy said") || chdir("..") || rmdir(root) ? 2 : finish();
}
