# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# This file provides disks for journals. A test must source lib.sh before this file. Disk I is a
# device-mapper device that stores its data on the ramdisk /dev/ramI. The device mapper lets a test
# make the disk slow or faulty.

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

# The guests have no udev, so dmsetup makes the device nodes.
export DM_DISABLE_UDEV=1
sectors=262144

# With these group options, the log fits into a journal of the minimum size.
small=(window 64 window-bytes 131072 log-size 1048576)

# Later tests in this guest get the same ramdisks, so these have the largest size that any needs.
load_ramdisks() {
	[ -e /dev/ram1 ] || modprobe brd rd_nr=8 rd_size=524288
}

# disk I [TARGET WORD...]: create disk I with this target of the device mapper (default: linear). If
# the disk exists, switch it to the target at once.
disk() {
	local table="${*:2}"

	table="0 $sectors ${table:-linear /dev/ram$1 0}"
	load_ramdisks
	[ -e /dev/mapper/control ] || modprobe dm_mod
	if [ -e "/dev/mapper/disk$1" ]; then
		dmsetup load "disk$1" --table "$table" && dmsetup resume --nolockfs "disk$1"
	else
		dmsetup create "disk$1" --table "$table"
	fi
}

# new_journal I: create node I's journal, with the minimum size
new_journal() {
	paxosctl journal create "$journals$1" size 8M force
}

# durable_cluster_of NODE...: create a new group. Each voter has a journal on its own disk.
durable_cluster_of() {
	local i

	delete_groups
	for i; do
		disk "$i"
		new_journal "$i"
	done
	cluster "$*" "" "${small[@]}"
	for i; do
		ctl "$i" group show "$group" batch >"$work/conf.$i"
	done
}

durable_cluster() {
	durable_cluster_of 1 2 3
}

# stop NODE...
stop() {
	local i

	for i; do
		ctl "$i" group stop "$group" || return
	done
}

# start NODE...
start() {
	local i

	for i; do
		ctl "$i" -b "$work/conf.$i" || return
	done
}

# flip_value JOURNAL TEXT: damage each copy of the value TEXT, which a start cannot do without.
# Prints the byte at which the block of the first copy begins.
flip_value() {
	local at all

	all=$(dd if="$1" bs=1M count=8 iflag=direct status=none | grep -abo "$2" | cut -d: -f1)
	[ -n "$all" ] || fail "$1 does not have the value $2" || return
	for at in $all; do
		flip "$1" at $((8 * at)) >/dev/null || return
	done
	echo $((${all%%$'\n'*} / 4096 * 4096))
}

# capture NODE: start writing the node's promises and votes to $work/answers.NODE
capture() {
	: >"$work/answers.$1"
	ip netns exec br answers "p$1" >>"$work/answers.$1" &
	wait_for 20 grep -q listening "$work/answers.$1"
}

# refuses STATUS TEXT COMMAND...: the command ends with this status, and its error has this text
refuses() {
	local rc=0 said

	said=$("${@:3}" 2>&1) || rc=$?
	[[ $rc = "$1" && $said = *"$2"* ]] || fail "status $rc instead of $1 and '$2': $said"
}

journals=/dev/mapper/disk
