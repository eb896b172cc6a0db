# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The time of requests to a joined group of three, by the guest's clock. A test sources lib.sh
# before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/joined.sh"

# begin DELAY [LOSS [OPTION]]: found a group on such links, and set $leader and $follower. The links
# have their delay from the start, because a flow remembers an earlier round trip.
begin() {
	netem "1 2 3" delay "$1"
	found "1 2 3" "${@:3}"
	wait_for 30 one_leader 1 2 3
	follower=$((leader % 3 + 1))
	netem "1 2 3" delay "$1" loss "${2:-0%}"
}

# within MICROSECONDS PERCENT HOST COUNT BYTES PAUSE: so many requests of "timed" are that quick
within() {
	local requests=appends took

	[ "$5" != 0 ] || requests=reads
	on "$3" timed "$group" "${@:4}" >"$work/times"
	took=$(sort -n "$work/times" | sed -n "$((($4 * $2 + 99) / 100))p")
	note "$2 % of the $requests take at most $took us"
	[ "$took" -lt "$1" ] || fail "the limit is $1 us"
}
