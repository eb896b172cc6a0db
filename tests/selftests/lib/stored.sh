# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests of stored files. The offsets in the journals are those of version 1 in
# uapi/linux/paxos_journal.h. A test must source disk.sh before this file.

# shellcheck disable=SC2016,SC2034,SC2154	# jq expands its variables; lib.sh shares its own

ring=2046	# blocks in the ring of a journal of 8M

# prints FILE COMMAND...: each field of the JSON in the file has the same value in the output of the
# command. The command may print new fields; with older=true, the file may have new fields instead.
# The path of a snapshot is not compared.
prints() {
	local pair=("$1" "$work/now")

	"${@:2}" >"$work/now"
	! ${older:-false} || pair=("$work/now" "$1")
	jq -en --slurpfile old "${pair[0]}" --slurpfile now "${pair[1]}" '[$old[0], $now[0]] |
		(.[0] | length) > 0 and (transpose | all(all(. != null) and
		.[1] + (.[0] | del(.file)) == .[1]))' \
		>/dev/null || fail "${*:2} differs from ${1#"$work"/}: $(head -c 400 "$work/now")"
}

# says TEXT COMMAND...
says() {
	local said

	said=$("${@:2}")
	[ "$said" = "$1" ] || fail "${*:2} says '$said' instead of '$1'"
}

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
