# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Joined hosts with a service that reports durable positions, see programs/flushing.c. A test
# sources lib.sh before this file.

# shellcheck disable=SC2016,SC2034,SC2154	# eval expands the variables; the tests share theirs
. "$(dirname "${BASH_SOURCE[0]}")/remedies.sh"

TURN=125	# so many numbers fill the log
numbers=()
program=flushing
saving=()	# the further arguments of the service
wrap=()		# a command that runs it
unprivileged=(setpriv --reuid 65534 --regid 65534 --clear-groups)

# start_numbers HOST...
start_numbers() {
	local i

	for i; do
		install -d -m 777 "disk/$i/numbers"
		EXEC='exec' on "$i" "${wrap[@]}" "$program" g "disk/$i/numbers/state" \
			"${saving[@]}" >>"application.$i" 2>&1 &
		numbers[i]=$!
	done
}

stop_numbers() {
	local i

	for i; do
		kill -KILL "${numbers[i]}"
		wait "${numbers[i]}" || :
	done
}

# start_load HOST [MS]: the service there also appends, if it is started with this function
start_load() {
	APPEND_MS=${2:-5} start_numbers "$1"
}

# appended HOST: print the last number that was acknowledged there
appended() {
	awk '$1 == "appended" { n = $2 } END { print n + 0 }' "application.$1"
}

has_appended() {
	[ "$(appended "$1")" -ge "$2" ]
}

# await_numbers HOST COUNT: wait for so many further numbers
await_numbers() {
	wait_for 40 has_appended "$1" $(($(appended "$1") + $2))
}

# turn HOST COUNT: the service there appends so many numbers, and then runs on without load
turn() {
	stop_numbers "$1"
	start_load "$1"
	await_numbers "$1" "$2"
	stop_numbers "$1"
	start_numbers "$1"
}

has_shown() {
	local i

	ctl "$1" propose g show || return
	pause 0.3
	for i; do
		tail -n 1 "application.$i" | grep ^state || return
	done >shown
	[ "$(uniq shown | wc -l)" = 1 ]
}

# agree LEAST HOST...: the services have the same state, with at least this number
agree() {
	local i

	for i in "${@:2}"; do
		echo >>"application.$i"
	done
	wait_for 30 has_shown "${@:2}"
	[ "$(awk 'END { print $2 }' shown)" -ge "$1" ] || fail "$1 was acknowledged: $(<shown)"
}

# saves HOST...: print how often the services have saved
saves() {
	local i

	for i; do
		cat "application.$i"
	done | awk '$1 == "saves" { n++ } END { print n + 0 }'
}

await_votes() {
	local i

	for i; do
		wait_for 30 state "$i" voting
	done
}

# durable HOST: print the position that the node has stored
durable() {
	value durable "$(ctl "$1" -j snapshot show g)"
}

# begin_numbers "HOST..." [OPTION...]: a new group whose log is trimmed by durable positions
begin_numbers() {
	found "$1" "${quiet[@]}" "${@:2}"
	# shellcheck disable=SC2086	# split into words
	start_numbers $1
	turn 1 "$TURN"
	# shellcheck disable=SC2086
	wait_for 20 is_trimmed $1
}
