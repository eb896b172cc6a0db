# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests of locks and broadcasts, which need clusters with candidates. A test must
# source lib.sh before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

# A busy host can stop a guest that runs in its time. So multiply short times by this factor.
stretch=3
[ "${CPUS:-}" != 1 ] || stretch=1
timers=(heartbeat $((50 * stretch)) timeout $((150 * stretch)) $((300 * stretch)))

# seconds MS: print the stretched time in seconds
seconds() {
	printf '%d.%03d' $(($1 * stretch / 1000)) $(($1 * stretch % 1000))
}

# led_cluster [OPTION...]: a new group of three voters, each with a candidate
led_cluster() {
	local i

	delete_groups
	rm -rf "$PAXOS_STATE_DIR" "$work"/run.?
	for i in 1 2 3; do
		link $i up
	done
	cluster "1 2 3" "" "${timers[@]}" "$@"
	start_candidates 1 2 3
	wait_for 20 one_leader 1 2 3
}

# ends STATUS PID: the process ends with this status
ends() {
	local rc=0

	wait "$2" || rc=$?
	[ $rc = "$1" ] || fail "status $rc instead of $1"
}

# child PID: print the pid of the first child of this process
child() {
	local first

	read -r first _ <"/proc/$1/task/$1/children" || :
	echo "$first"
}

# claims NODE OBJECT COUNT: "lock show" or "election show" lists COUNT claims
claims() {
	local listed

	listed=$(ctl "$1" "$2" show "$group" | wc -l) && [ "$listed" = "$3" ]
}

# has_lines FILE COUNT [PATTERN]: the file has at least COUNT lines that match
has_lines() {
	[ "$(grep -c "${3:-}" "$1")" -ge "$2" ]
}
