# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The rows that show what programs pay, on three nodes with a key. NAME_run prints the row NAME.

# channel-*: the program "load" submits through a channel, and no program reads the log.

# channel_run NAME SYSTEM BYTES OUTSTANDING COUNT
channel_run() {
	local rc=0

	"$2_begin" 3 && COUNT=$(count "$5" "$4") named "$1" "$2_row" 3 "$3" "$4" || rc=1
	"$2_end"
	return $rc
}

channel-alone_run() {
	channel_run channel-alone paxos-key 64 1 2000
}

channel-saturated_run() {
	channel_run channel-saturated paxos-key 64 256 20000
}

channel-journal_run() {
	channel_run channel-journal paxos-nodelay 64 1 4000
}

channel-long-1500_run() {
	network 3 1500 && channel_run channel-long-1500 paxos-key 4096 64 2000
}

channel-long-9000_run() {
	network 3 9000 && channel_run channel-long-9000 paxos-key 4096 64 2000
}

# The first 100 commits after all nodes have trimmed 20,000 values, against the usual ones.
channel-trimmed_run() {
	local usual

	usual=$(channel-alone_run) &&
		TRIM=20000 channel_run channel-trimmed paxos-key 64 1 100 >/tmp/trimmed &&
		jq -c --argjson usual "$usual" '.usual = $usual.instructions_per_commit' /tmp/trimmed
}

# Look for a jump in the cost of a value alone. "step" is the largest one, up or down.
channel-sizes_run() {
	local size rc=0

	paxos-key_begin
	auth='key /tmp/key plaintext' groups 3 1 log-size 67108864 || rc=1
	for size in 1024 1025 {1056..2048..32}; do
		[ $rc -eq 0 ] &&
			ip netns exec n1 timeout 600 load paxos-volatile 3 "$size" 1 60 g1 || rc=1
	done >/tmp/runs
	groups_end 3 1
	paxos-key_end
	[ $rc -eq 0 ] || return
	jq -sc '{ system: "channel-sizes", auth: "key", commits: map(.commits) | add,
		sizes: map({ bytes, cost: .instructions_per_commit }) } |
		.step = ([ .sizes[:-1], .sizes[1:] ] | transpose | map({ from: .[0], to: .[1],
			factor: (map(.cost) | max / min) }) | max_by(.factor))' /tmp/runs
}

# app-*: programs that use the library's handle, in a group as the manual sets it up. Each node runs
# a candidate and a helper, and node 1 leads.

# app_begin FOLLOWERS [OPTION...]: an application follows the log at each node in FOLLOWERS
app_begin() {
	local i

	export PAXOS_STATE_DIR=/tmp/state
	paxos-key_begin
	auth='key /tmp/key plaintext' groups 3 1 trim after-snapshot "${@:2}" || return
	for i in 1 2 3; do
		at $i paxosctl leader run g1
		at $i paxosctl snapshot run g1
		[[ $1 != *$i* ]] || at $i app follow
		sleep 1
	done
}

# app_row NAME NODE VERB COUNT N: run "app" at NODE, see app/main.c. A long run with many values in
# flight must include a trim. $as is a command that starts "app".
app_row() {
	# shellcheck disable=SC2086	# split into words
	ip netns exec "n$2" timeout 600 ${as:-} app "$3" "$1" "$4" "$5" >/tmp/run &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		jq -c --argjson group "$(paxosctl -j -n n1 group show g1)" '.auth = "key" |
			if .outstanding == 1 or .commits < 16384 or $group[0].trim > 0 then .
			else error("the log was not trimmed") end' /tmp/run
}

app_end() {
	end_all
	groups_end 3 1
	paxos-key_end
	rm -rf /tmp/state
}

# app_run NAME NODE VERB COUNT N: while "app" appends or reads, the other nodes follow the log
app_run() {
	local followers=123 rc=0

	[ "$3" != lock ] || followers=
	app_begin "${followers/$2/}" && app_row "$@" || rc=1
	app_end
	return $rc
}

app-append_run() {
	app_run app-append 1 append 8000 1
}

app-append-far_run() {
	app_run app-append-far 2 append 1500 1
}

app-stream_run() {
	app_run app-stream 1 append 100000 256
}

app-read_run() {
	app_run app-read 1 read 1500 1
}

app-read-far_run() {
	app_run app-read-far 2 read 1500 1
}

app-lock-60_run() {
	app_run app-lock-60 1 lock 500 60
}

app-lock-950_run() {
	app_run app-lock-950 1 lock 500 950
}

# socket-*: the service runs at each node. "app" appends at node 1, as root through netlink or as an
# ordinary user through the service's socket.

# socket_run NAME USER COUNT OUTSTANDING
socket_run() {
	local rc=0 i

	export PAXOS_STATE_DIR=/tmp/state
	mkdir -p /tmp/state
	# "app" reads the idle time from this file.
	chmod 444 /proc/timer_list
	paxos-key_begin
	auth='key /tmp/key plaintext' groups 3 1 trim after-snapshot || rc=1
	for i in 1 2 3; do
		PAXOS_CONFIG_DIR=/tmp/state/etc$i PAXOS_RUN_DIR=/tmp/state/run$i \
			at $i paxosctl service run
		[ $i = 1 ] || at $i app follow
		sleep 1
	done
	export PAXOS_CONFIG_DIR=/tmp/state/etc1 PAXOS_RUN_DIR=/tmp/state/run1
	[ $rc = 0 ] && paxosctl service allow g1 user 65534 &&
		as="prlimit --memlock=unlimited setpriv --reuid $2 --regid $2 --clear-groups" \
			app_row "$1" 1 append "$3" "$4" || rc=1
	unset PAXOS_CONFIG_DIR PAXOS_RUN_DIR
	app_end
	return $rc
}

socket-append-root_run() {
	socket_run socket-append-root 0 8000 1
}

socket-append-user_run() {
	socket_run socket-append-user 65534 8000 1
}

# These runs end before the second snapshot is due.
socket-stream-root_run() {
	socket_run socket-stream-root 0 12000 256
}

socket-stream-user_run() {
	socket_run socket-stream-user 65534 12000 256
}

# For a user's snapshots, the service reads each entry once more to get the sessions.
socket-saves-root_run() {
	socket_run socket-saves-root 0 100000 256
}

socket-saves-user_run() {
	socket_run socket-saves-user 65534 100000 256
}
