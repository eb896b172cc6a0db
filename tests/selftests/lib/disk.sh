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

# new_journal I: create node I's journal, by default with the minimum size
new_journal() {
	paxosctl journal create "$journals$1" size "${journal_size:-8M}" force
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

# large_cluster: like durable_cluster, with journals that are large enough for long batches
large_cluster() {
	local small=(window 64 window-bytes 512K log-size 4M "${patient[@]}") journal_size=20M

	durable_cluster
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

# has_format NUMBER JOURNAL...: both superblocks of each journal name this format
has_format() {
	local journal

	for journal in "${@:2}"; do
		dd if="$journal" bs=8K count=1 iflag=direct status=none |
			od -An -v -w4096 -tu4 --endian=big |
			awk -v want="$1" '$3 == want { n++ } END { exit n != 2 }' || return
	done
}

# has_long_batch JOURNAL: one of its first blocks begins a batch of format 2 above 256 KiB
has_long_batch() {
	dd if="$1" bs=4M count=1 iflag=direct status=none | python3 -Sc 'import struct, sys
lengths = [length for length, in struct.iter_unpack(">24xI4068x", sys.stdin.buffer.read())]
sys.exit(not any(length >> 31 and length & 0xffffff > 256 << 10 for length in lengths))'
}

# write_long_batch NODE LEADER: the node's disk stalls while the lines of $work/long are decided
write_long_batch() {
	seq -f %032000.0f 60 >"$work/long"
	dmsetup suspend "disk$1"
	ctl "$2" log append "$group" - timeout 60000 <"$work/long"
	dmsetup resume "disk$1"
	wait_for 20 has_long_batch "$journals$1"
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
