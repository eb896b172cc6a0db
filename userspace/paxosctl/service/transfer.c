// SPDX-License-Identifier: GPL-2.0
/*
 * Leadership transfers for programs without privileges. Each pauses the group, so root must allow
 * them, and their rate is limited. A file beside the sockets keeps the account. Its lock admits one
 * transfer at a time.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/file.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "socket.h"

#define TIMEOUT	4000	/* ms; etcdctl waits for 5 s */

static bool account_write(int fd, uint64_t paid_at)
{
	return pwrite(fd, &paid_at, sizeof(paid_at), 0) == sizeof(paid_at);
}

/* Charge first, so that no transfer goes uncounted. One that has disturbed no leader is free. */
static int transfer_charged(struct lead_move *m, int account)
{
	struct paxosnl *nl = m->st->nl;
	uint64_t paid_at = 0, pause;
	int rc;

	if (flock(account, LOCK_EX | LOCK_NB))
		return nl_error(nl, -EDQUOT, "another transfer is under way: try again");
	if (pread(account, &paid_at, sizeof(paid_at), 0) < 0)
		return nl_errorf(nl, -EIO, "the service cannot count the transfer: %m");
	pause = handover_allowed_in(paid_at, now_ms());
	if (pause)
		return nl_errorf(nl, -EDQUOT, "too many transfers: try again in %" PRIu64 " s",
				 (pause + 999) / 1000);
	if (!account_write(account, handover_charge(paid_at, now_ms())))
		return nl_errorf(nl, -EIO, "the service cannot count the transfer: %m");
	rc = lead_move_run(m, TIMEOUT);
	if (!m->machine.attempts)
		account_write(account, paid_at);
	return rc;
}

int transfer_for_program(struct lead_move *m, uint64_t node)
{
	struct store *st = m->st;
	struct sockaddr_un path;
	int account, rc;

	if (!allowed_transfer(st->name))
		return nl_errorf(st->nl, -EPERM,
				 "programs may not transfer leadership: root must run \"paxosctl service allow %s transfer\" on this host",
				 st->name);
	if (!node || node > PAXOS_NODE_MAX)
		return nl_errorf(st->nl, -ENXIO, "node %" PRIu64 " is no member", node);
	access_address(st->name, ".pace", &path);
	account = open(path.sun_path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (account < 0)
		return nl_errorf(st->nl, -EIO, "cannot make %s: %m", path.sun_path);
	m->machine.target = (uint32_t)node;
	m->machine.served = true;
	rc = transfer_charged(m, account);
	close(account);
	return rc;
}

/* The program has its reply, and could not pass on what will undo the transfer. */
void transfer_log(struct lead_move *m)
{
	struct print p;

	lead_move_foresee(m);
	print_init(&p, stdout, false, false);
	fputs("at a program's request: ", stdout);
	lead_move_print(&p, m);
	fflush(stdout);
}
