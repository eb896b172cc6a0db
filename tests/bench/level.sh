# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# level-*: pairs of rows that show whether cost and memory stay level when one size grows tenfold.
# NAME_run prints the row NAME.

# Print the bytes in use in the whole machine, without caches. Free pages also lie in the CPU's own
# lists, which MemFree leaves out. The pause lets RCU free its objects and the followers catch up.
memory() {
	sleep 2
	awk '/^MemTotal:/ { used += $2 }
		/^(MemFree|Cached|Buffers|KReclaimable):/ { used -= $2 }
		$1 == "count:" { used -= 4 * $2 }
		END { printf "%.0f\n", used * 1024 }' /proc/meminfo /proc/zoneinfo
}

# level_row NAME SIZE UNIT BYTES: add the sizes to the row on standard input
level_row() {
	jq -c --arg system "$1" --argjson size "$2" --arg unit "$3" --argjson bytes "$4" \
		'. + { $system, auth: "key", $size, $unit, memory_each: ($bytes / $size | round) } |
		if .memory_each > 0 then . else error("the memory did not grow") end'
}

# level_run NAME UNIT SIZE [OPTION...]: add SIZE values, sessions or locks, and measure their memory.
# Then measure an application as in app-stream, while it appends more than half a log.
level_run() {
	local before after count rc=0

	app_begin 23 "${@:4}" && before=$(memory) &&
		ip netns exec n1 timeout 600 level "$2" "$3" && after=$(memory) &&
		count=$(paxosctl -j -n n1 group show g1 | jq '.[0] |
			[ .["log-size"] / 2 / .["log-used"] * .prefix, 100000 ] | max | round') &&
		app_row "$1" 1 append "$count" 256 >/tmp/stream &&
		level_row "$1" "$3" "$2" $((after - before)) </tmp/stream || rc=1
	app_end
	return $rc
}

level-log-usual_run() {
	level_run level-log-usual values 10000 log-size $((16 << 20))
}

level-log-tenfold_run() {
	level_run level-log-tenfold values 100000 log-size $((160 << 20))
}

level-sessions-usual_run() {
	level_run level-sessions-usual sessions 1000
}

level-sessions-tenfold_run() {
	level_run level-sessions-tenfold sessions 10000
}

level-locks-usual_run() {
	level_run level-locks-usual locks 1000
}

level-locks-tenfold_run() {
	level_run level-locks-tenfold locks 10000
}

# level_groups NAME GROUPS
level_groups() {
	local before rc=0

	paxos-key_begin
	before=$(memory) && auth='key /tmp/key plaintext' groups 3 "$2" &&
		ip netns exec n1 timeout 600 level groups "$2" >/tmp/run &&
		level_row "$1" "$2" groups $(($(memory) - before)) </tmp/run || rc=1
	groups_end 3 "$2"
	paxos-key_end
	return $rc
}

level-groups-usual_run() {
	level_groups level-groups-usual 50
}

level-groups-tenfold_run() {
	level_groups level-groups-tenfold 500
}
