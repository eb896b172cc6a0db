# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The rows for which the project has a goal (see limits.sh): three nodes with a key. NAME_run prints
# the row NAME.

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
	channel_run channel-journal paxos-nodelay 64 1 1000
}

channel-long-1500_run() {
	network 3 1500 && channel_run channel-long-1500 paxos-key 4096 64 2000
}

channel-long-9000_run() {
	network 3 9000 && channel_run channel-long-9000 paxos-key 4096 64 2000
}

# Look for a jump in the cost of a value alone. "step" is the largest one, up or down.
channel-sizes_run() {
	local size rc=0

	paxos-key_begin
	auth='key /tmp/key' groups 3 1 log-size 67108864 || rc=1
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
	auth='key /tmp/key' groups 3 1 trim after-snapshot "${@:2}" || return
	for i in 1 2 3; do
		at $i paxosctl leader run g1
		at $i paxosctl snapshot run g1
		[[ $1 != *$i* ]] || at $i app follow
		sleep 1
	done
}

# app_row NAME NODE VERB COUNT N: run "app" at NODE, see app/main.c. A run with many values in
# flight must include a trim.
app_row() {
	ip netns exec "n$2" timeout 600 app "$3" "$1" "$4" "$5" >/tmp/run &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		jq -c --argjson group "$(paxosctl -j -n n1 group show g1)" '.auth = "key" |
			if .outstanding == 1 or $group[0].trim > 0 then .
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
	app_run app-append 1 append 1500 1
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
