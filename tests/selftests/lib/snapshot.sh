# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# These functions start snapshot helpers and applications, and check them. A test must source lib.sh
# before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

declare -A helper=() application=()
helper_options=

# start_helpers NODE...: the output goes to $work/helper.NODE
start_helpers() {
	local i

	for i; do
		# shellcheck disable=SC2086	# split into words
		paxosctl -n "n$i" snapshot run "$group" $helper_options >>"$work/helper.$i" 2>&1 &
		helper[$i]=$!
	done
}

# kill_helper NODE: kill the helper, and wait until its lock file is free. The helper's children
# hold the lock for a moment longer than the helper itself.
kill_helper() {
	kill -KILL "${helper[$1]}"
	flock "$(directory "$1")/helper" true
}

# start_applications PROGRAM NODE...: the output goes to $work/application.NODE
start_applications() {
	local i

	for i in "${@:2}"; do
		ip netns exec "n$i" "$1" "$group" >>"$work/application.$i" 2>&1 &
		application[$i]=$!
	done
}

directory() {
	echo "$PAXOS_STATE_DIR/$group.node$1"
}

# snapshot_field NODE KEY: one field of "snapshot show"
snapshot_field() {
	local text

	text=$(ctl "$1" -j snapshot show "$group") && value "$2" "$text"
}

# trimmed NODE INSTANCE: the node's trim point has reached the instance
trimmed() {
	[ "$(field "$1" trim)" -ge "$2" ]
}

# same_state AT WORD NODE...: propose WORD at node AT. The application at each NODE prints a line
# for the instance of this value. All must print the same line, which is put in $answer.
same_state() {
	local at i

	at=$(ctl "$1" propose "$group" "$2" timeout 120000)
	answer=
	for i in "${@:3}"; do
		wait_for 300 grep "^$at " "$work/application.$i"
		: "${answer:=$(<"$work/awaited")}"
		[ "$(<"$work/awaited")" = "$answer" ] ||
			fail "node $i says $(<"$work/awaited") instead of $answer"
	done
}
