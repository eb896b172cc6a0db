// SPDX-License-Identifier: GPL-2.0
/* paxosctl backup: save a whole group into one file, verify that file, and restore the group. */
#include "backup.h"
#include "file.h"

static int backup_verify(struct ctl *ctl, int argc, char **argv)
{
	bool force = false;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
	};
	struct backup b;
	int rc = args_path(argc, argv, args, ARRAY_SIZE(args));

	if (rc)
		return rc;
	rc = backup_open_named(&b, *argv, force);
	if (!rc) {
		backup_print(&ctl->print, &b);
		backup_fold(&b);
		backup_fold_warn(&b);
	}
	backup_close(&b);
	return rc;
}

static const struct command commands[] = {
	{ "save", backup_save,
	  "save GROUP FILE [ timeout MS ] [ stale ] [ force ]\n"
	  "       Write all that is decided into FILE, with the hosts and the key, and verify FILE.\n"
	  "       stale: if no leader answers or values are missing, save what this node has.\n"
	  "       force: replace FILE even if it is the better backup." },
	{ "verify", backup_verify,
	  "verify FILE [ force ]\n"
	  "       force: accept FILE although other users can read it." },
	{ "restore", backup_restore,
	  "restore FILE [ hosts GROUPFILE ] [ node N [ local ADDR ] ] [ jump N ]\n"
	  "                       [ timeout MS ] [ force ] [ lossy ] [ plaintext ]\n"
	  "       Run this on each host, first on the voter with the lowest node id.\n"
	  "       hosts: take name, hosts and key from a file of \"paxosctl cluster create\".\n"
	  "       node: this host's node; needed if the file has its public address behind NAT.\n"
	  "       jump: the first new instance; by default its number comes from the clock.\n"
	  "       force: restore although another host may still run the old group, or other\n"
	  "       users can read FILE.\n"
	  "       lossy: let a fifth restore go on although it may lose data.\n"
	  "       plaintext: do not encrypt the traffic of the restored group." },
};

int do_backup(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "backup", commands, ARRAY_SIZE(commands), argc, argv);
}
