# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests "stored" and "stored-make", which look into the journals. The offsets are
# those of version 1 in uapi/linux/paxos_journal.h. A test must source disk.sh before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

ring=2046	# blocks in the ring of a journal of 8M

# number_at NODE OFFSET: print a number of 64 bits from the node's journal
number_at() {
	echo $(($(dd if="$journals$1" bs=4096 skip=$(($2 / 4096)) count=1 iflag=direct status=none |
		od -An -tu8 --endian=big -j $(($2 % 4096)) -N 8)))
}

# tail_place NODE: the position of the oldest batch that is needed; it rises across the ring's end
tail_place() {
	number_at "$1" 56
}

# spans_the_end NODE: the batch in the ring's first block is newer than the oldest needed batch
spans_the_end() {
	[ "$(number_at "$1" $((2 * 4096 + 16)))" -gt "$(number_at "$1" 64)" ]
}

# write_until COMMAND...: add batches to the journals, a few at a time, until the command succeeds
write_until() {
	local pid to from

	coproc paxosctl -n n1 propose "$group" - timeout 60000
	pid=$! to=${COPROC[1]} from=${COPROC[0]}
	until "$@"; do
		for _ in 1 2 3 4; do
			echo filler >&"$to"
			read -r -u "$from"
		done
	done
	exec {to}>&-
	wait "$pid"
}
