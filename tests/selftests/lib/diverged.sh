# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three hosts whose logs diverge, because the disk of host 1 loses a flushed write. A test sources
# lib.sh before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/remedies.sh"

# Host 1 leads, and has its journal on disk 2.
found_on_disk() {
	local i

	modprobe dm_flakey
	halt "${!served[@]}"
	delete_groups
	rm -rf etc.* disk/[0-9]* hosts helper.* application.*
	disk 2
	dd if=/dev/zero of=/dev/mapper/disk2 bs=1M count=8 conv=fsync status=none
	paxosctl cluster create g 10.0.0.{1,2,3} file hosts "${small[@]}"
	ctl 1 cluster join hosts journal /dev/mapper/disk2
	for i in 2 3; do
		ctl "$i" cluster join hosts
	done
	serve 1 2 3
	works 1 2 3
	wait_for 30 takes_lead 1
}

# lose_flush COMMAND...: host 3 misses the command's value, and host 1 loses it. All hosts stop, and
# hosts 1 and 3 start again.
lose_flush() {
	pause 2
	link 3 down
	disk 2 flakey /dev/ram2 0 0 1000 1 drop_writes
	"$@"
	halt 1 2 3
	disk 2
	link 3 up
	serve 1 3
	wait_for 30 one_leader 1 3
}

# stands HOST STANDING
stands() {
	[ "$(field "$1" standing)" = "$2" ]
}

# Once host 1 has written more batches than it has lost, a start hides that its journal was old.
hide_loss() {
	local i

	for i in {1..20}; do
		ctl 1 propose g "later $i"
	done
	halt 1
	serve 1
	wait_for 30 state 1 voting
}

# give_up HOST: the host gives up its journal and its snapshots
give_up() {
	[ -z "${served[$1]:-}" ] || halt "$1"
	rm -r "disk/$1/g.journal" "disk/$1/g.node$1"
	ctl 3 cluster export g file "exported.$1"
	serve "$1"
}

# renew HOST: it joins again after that
renew() {
	give_up "$1"
	join_empty "$1" "exported.$1" timeout 60000
}
