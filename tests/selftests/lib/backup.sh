# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts that restore a backup. Host I has its configuration in $work/etc.I, and its journal and
# snapshots in $work/disk/I. A test must source disk.sh before this file.

# shellcheck disable=SC2154	# lib.sh shares its variables

# on I COMMAND...: with EXEC=exec, the pid of a background job is that of the command
on() {
	PAXOS_CONFIG_DIR=$work/etc.$1 PAXOS_STATE_DIR=$work/disk/$1 PAXOS_RUN_DIR=$work/sockets.$1 \
		${EXEC:-} /tmp/bin/enter "/run/netns/n$1" "${@:2}"
}

# saved FILE KEY: one field of "backup verify"
saved() {
	value "$2" "$(paxosctl -j backup verify "$1")"
}

# mount_hosts DISK: a journal needs a real file system. It is ext4, unless $hosts_fs is xfs.
mount_hosts() {
	local -A force=([ext4]=-F [xfs]=-f)
	local fs=${hosts_fs:-ext4}

	modprobe -a crc32c_generic "$fs"
	disk "$1"
	"mkfs.$fs" "${force[$fs]}" -q "/dev/mapper/disk$1"
	mount -m "/dev/mapper/disk$1" "$work/disk"
}

unmount_hosts() {
	delete_groups
	wait_for 60 umount "$work/disk"
}
