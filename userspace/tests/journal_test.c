// SPDX-License-Identifier: GPL-2.0
/* These tests cover what "paxosctl journal" does with a journal of a later release. */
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

/* A journal needs a disk, and /tmp may be in memory. So work beside this program. */
int main(int argc, char **argv)
{
	char root[] = "journal.XXXXXX";

	if (argc < 1 || chdir(dirname(argv[0])) || !mkdtemp(root) || chdir(root))
		return 2;
	run(later_version_is_refused_and_stays);
	return system("rm j copy said") || chdir("..") || rmdir(root) ? 2 : finish();
}
