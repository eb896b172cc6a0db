# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# joined-*: the group that "cluster join" sets up, with a key, journals and the service, but with
# "plaintext". The disks answer at once, and node 1 leads. NAME_run prints the row NAME.

joined_options=()	# for "cluster create"
joined_traffic=plaintext	# or "encrypt"
voters=(1 2 3)

# joined_host NODE COMMAND...: run a command with the directories of a node
joined_host() {
	PAXOS_CONFIG_DIR=/tmp/joined/etc$1 PAXOS_STATE_DIR=/tmp/disk.$1 \
		PAXOS_RUN_DIR=/tmp/joined/run$1 "${@:2}"
}

joined_prepare() {
	network ${#voters[@]} "${MTU:?}" && disk_ms=0 disks_begin ${#voters[@]} &&
		mkdir -p /tmp/joined &&
		paxosctl cluster create g1 "${voters[@]/#/10.0.0.}" file /tmp/joined/hosts \
			"$joined_traffic" "${joined_options[@]}" >&2
}

joined_start() {
	local i

	for i in "${voters[@]}"; do
		joined_host "$i" paxosctl -n "n$i" cluster join /tmp/joined/hosts >&2 || return
	done
	for i in "${voters[@]}"; do
		joined_host "$i" at "$i" paxosctl service run
		sleep 1
	done
	sleep 2
	[ -n "${any_leader:-}" ] || joined_lead
}

# An election makes the old leader wait, so repeat it until node 1 wins.
joined_lead() {
	local i

	for i in {1..20}; do
		i=$(paxosctl -j -n n1 leader show g1 | jq '.[0].node')
		[ "$i" != 1 ] || return 0
		paxosctl -n "n$i" leader resign g1 >&2
		sleep 2
	done
	return 1
}

# Each service stops its group.
joined_halt() {
	save_maps
	# shellcheck disable=SC2154	# cluster.sh sets it
	[ ${#pids[@]} -eq 0 ] || kill "${pids[@]}"
	wait
	pids=()
}

joined_stop() {
	joined_halt
	disks_end
	rm -rf /tmp/joined
}

# joined_run NAME BYTES OUTSTANDING COUNT: each node has an application, and that of node 1 appends
joined_run() {
	local -x VALUE_BYTES=$2
	local rc=0

	joined_prepare && joined_start &&
		joined_host 2 at 2 app follow && joined_host 3 at 3 app follow && sleep 1 &&
		joined_host 1 ip netns exec n1 timeout 600 app append "$1" "$4" "$3" >/tmp/run &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		jq -c --argjson group "$(paxosctl -j -n n1 group show g1)" '.auth = "key" |
			if .outstanding == 1 or $group[0].trim > 0 then .
			else error("the log was not trimmed") end' /tmp/run || rc=1
	joined_stop
	return $rc
}

joined-append_run() {
	joined_run joined-append 64 1 1500
}

joined-long_run() {
	joined_run joined-long 4096 32 6000
}

# Each append also pays for the wake-ups and the heartbeats that a busy group saves.
joined-paced_run() {
	RATE=200 joined_run joined-paced 64 1 2000
}

# These disks take 1 ms for a flush, and enough values are in flight to fill each batch.
joined-flush_run() {
	cached joined_run joined-flush 4096 128 6000
}

# The commands fill the log five times.
joined-state-4_run() {
	STATE_MIB=4 joined_run joined-state-4 1024 32 38600
}

joined-state-256_run() {
	STATE_MIB=256 joined_run joined-state-256 1024 32 38600
}

# Print the bytes that the processes of the services have for themselves, without the files' pages.
joined_process_memory() {
	local pid

	for pid in $(pgrep '^paxos'); do
		cat "/proc/$pid/smaps_rollup"
	done 2>/dev/null | awk '/^Pss_Anon:/ { sum += $2 } END { print sum * 1024 }'
}

# No application runs. In the first minute, the helpers ask each other for one, and the kernel
# writes the new files back, so wait for its end. The helpers ask again every five minutes. The row
# leaves that out, and it would add less than 1 %.
#
# The service rounds the end of its pause up to a whole second, so it checks the health every 11 s,
# and any 33 s include three checks of each host. The disks take memory until the end.
joined-idle_run() {
	local running own rc=0

	joined_prepare && joined_start && sleep 60 && idle 3 1 33 >/tmp/run &&
		running=$(memory) && own=$(joined_process_memory) &&
		joined_host 1 paxosctl -n n1 group health g1 >&2 && joined_halt &&
		jq -c --argjson all $((running - $(memory))) --argjson own "$own" \
			'. + { system: "joined-idle", auth: "key", leaders: 1,
			memory_a_node: ($all / 3 | round),
			process_memory_a_node: ($own / 3 | round) }' \
			/tmp/run || rc=1
	joined_stop
	return $rc
}
