# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Counts and times elections, from the lines that the candidates print. A test sources lib.sh before
# this file.

# shellcheck disable=SC2154	# lib.sh and the tests share their variables

now_us() {
	echo $((${EPOCHREALTIME/./}))
}

# elections: print how many times any candidate has begun to lead
elections() {
	cat "$work"/run.* | grep -cE ' (leads|finishes) .* from ' || :
}

# led_after MICROSECONDS: print the earliest time after MICROSECONDS at which a candidate began to
# lead
led_after() {
	local stamp

	grep -hE ' (leads|finishes) .* from ' "$work"/run.* | cut -d ' ' -f 1 |
		while read -r stamp; do
			date -d "$stamp" +%s%6N
		done | awk -v after="$1" '$1 >= after' | sort -n | head -n 1
}

# gap SINCE WHAT LIMIT: measure how long the group had no leader after the time SINCE (in
# microseconds). Add the result to $gaps, and fail if the result is above LIMIT (in ms). WHAT
# describes the fault in the error text.
gap() {
	local led

	led=$(led_after "$1")
	[ -n "$led" ] || fail "$2: no new leader" || return
	gaps+=($((led - $1)))
	[ $((led - $1)) -le $((${3} * 1000)) ] ||
		fail "$2: no leader for $((led - $1)) us, allowed are $3 ms"
}

# report_gaps WHAT: print a summary of the times in $gaps
report_gaps() {
	note "$1: without a leader for $(printf '%s\n' "${gaps[@]}" | sort -n |
		awk '{ v[NR] = $1 } END { printf "%.1f to %.1f ms, median %.1f, %d times",
			v[1] / 1000, v[NR] / 1000, v[int((NR + 1) / 2)] / 1000, NR }')"
	gaps=()
}

# start_all: delete the output of old candidates, start a new candidate at each node, and wait until
# one of the nodes leads
start_all() {
	rm -f "$work"/run.*
	start_candidates "${nodes[@]}"
	wait_for 10 one_leader "${nodes[@]}"
}
