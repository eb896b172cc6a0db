# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Measurements of the module in special situations. NAME_run prints the row NAME.

# Measure how fast a node reads its journal when it is started again. The journal
# contains a nearly full log of the default size.
replay_run() {
	local began us rc=0

	disk_ms=0 disks_begin 3 && journalled 3 16 && pace_load 256 30000 >&2 &&
		paxosctl -n n1 group show batch >/tmp/conf && paxosctl -n n1 group stop g1 &&
		began=${EPOCHREALTIME/./} && paxosctl -n n1 -b /tmp/conf &&
		us=$((${EPOCHREALTIME/./} - began)) &&
		paxosctl -j -n n1 group show g1 | jq -c --argjson us $us '.[0] | { system: "replay",
			entries: .prefix, entries_per_second: (.prefix * 1e6 / $us | round) }' || rc=1
	groups_end 3 1
	disks_end
	return $rc
}

# Many idle groups of three nodes, without a leader.

idle_run() {
	local rc=0

	groups 3 "$GROUPS_IDLE" || return
	idle 3 "$GROUPS_IDLE" 10 || rc=$?
	groups_end 3 "$GROUPS_IDLE"
	return $rc
}

# The same, but node 1 leads all groups.

idle-led_run() {
	local rc=0

	groups 3 "$GROUPS_IDLE" || return
	ip netns exec n1 idle 3 "$GROUPS_IDLE" 3 lead || rc=$?
	groups_end 3 "$GROUPS_IDLE"
	return $rc
}

# Measure how fast a learner fetches the log from one member.

catchup_run() {
	catchup 20000 64
}

# Measure the cost of a commit twice: first without a learner, and then while a learner catches up.
# The log is so long that the learner is still behind at the end of the run. Just before the second
# measurement, the program "load" adds the learner as a member at each voter.

# pace_load OUTSTANDING COUNT [LEARNER]: print a row of JSON
pace_load() {
	ip netns exec n1 timeout 600 load paxos-volatile 3 64 "$1" "$2" g1 "${@:3}"
}

pace_learner() {
	echo "group add g1 id 1 node 4 local 10.0.0.4 volatile auth none learner" \
		"log-size 268435456" >/tmp/batch
	for k in 1 2 3; do
		echo "member add g1 node $k addr 10.0.0.$k"
	done >>/tmp/batch
	paxosctl -n n4 -b /tmp/batch >&2
}

pace_run() {
	local outstanding=$1 count=$2 rc=0

	groups 3 1 log-size 268435456 && pace_learner &&
		pace_load 256 200000 >&2 &&
		pace_load "$outstanding" "$count" >/tmp/alone &&
		pace_load "$outstanding" "$count" 4 >/tmp/beside || rc=1
	groups_end 3 1
	paxosctl -n n4 group del g1 force >&2
	[ $rc -eq 0 ] || return
	jq -c --slurpfile alone /tmp/alone '{ system: "pace", outstanding, commits, learned, behind,
		alone: $alone[0].instructions_per_commit, beside: .instructions_per_commit,
		median: { alone: $alone[0].latency_instructions, beside: .latency_instructions },
		p99: { alone: $alone[0].latency_p99_instructions, beside: .latency_p99_instructions },
		learned_per_second: (.learned * .commits_per_second / .commits | round) }' /tmp/beside
}

pace-1_run() {
	pace_run 1 5000
}

pace-256_run() {
	pace_run 256 50000
}

# Run the same load on five new clusters, one after the other, to find stalls. A stall makes a run
# slow. But a stall does not raise the number of instructions per commit, because that number leaves
# out idle time.

# steady_run BYTES OUTSTANDING COUNT [OPTION...]
steady_run() {
	local bytes=$1 outstanding=$2 count=$3 i rc=0

	shift 3
	: >/tmp/runs
	for ((i = 0; i < 5 && rc == 0; i++)); do
		groups 3 1 "$@" &&
			ip netns exec n1 timeout 600 load paxos-volatile 3 "$bytes" "$outstanding" \
				"$count" g1 >/tmp/run &&
			jq -c --argjson counters "$(counters 3)" '. + { $counters }' /tmp/run \
				>>/tmp/runs || rc=1
		groups_end 3 1
	done
	[ $rc -eq 0 ] || return
	jq -sc '{ system: "steady", bytes: .[0].bytes, outstanding: .[0].outstanding,
		commits: .[0].commits, rates: map(.commits_per_second) | sort,
		latency_p99: map(.latency_p99_instructions) | max,
		slowest: min_by(.commits_per_second).counters }' /tmp/runs
}

steady-64_run() {
	steady_run 64 256 36000
}

steady-8192_run() {
	steady_run 8192 64 4000 log-size 67108864
}
