# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The limits of the rows, and their checks. tests/bench/run sources this file. The checks read the
# rows of one CPU model from the file $rows.

# Limits of the instructions per commit: SYSTEM NODES BYTES OUTSTANDING LIMIT. The list "limits" has
# the project's goals, most of them with a tolerance of 5 %. With SHORT=1, the list "reached" is
# used instead. Its numbers are slightly above the last measured results, so that a regression makes
# the row fail.
limits=(
	'paxos-volatile 3 64 1 40500'
	'paxos-volatile 3 64 256 8400'
	'app-append 3 64 1 100000'
	'app-stream 3 64 256 10500'
	'app-read 3 64 1 42000'
	'app-read-far 3 64 1 57750'
	'channel-alone 3 64 1 34650'
	'channel-saturated 3 64 256 6300'
	'channel-journal 3 64 1 84000'
	'channel-long-1500 3 4096 64 94500'
	'channel-long-9000 3 4096 64 57750'
)
reached=(
	'paxos-volatile 3 64 1 37500'
	'paxos-volatile 3 64 256 7200'
	'app-append 3 64 1 68000'
)
[ -z "${SHORT:-}" ] || limits=("${reached[@]}")

# While a learner catches up, an instance of 64 bytes may cost at most this many instructions.
catchup_limit=2000

check_limits() {
	local limit words got rc

	for limit in "${limits[@]}"; do
		read -ra words <<<"$limit"
		got=$(jq -r --arg s "${words[0]}" --argjson n "${words[1]}" \
			--argjson b "${words[2]}" --argjson o "${words[3]}" \
			'select(.system == $s and .nodes == $n and .bytes == $b and
				.outstanding == $o) | .instructions_per_commit' "${rows:?}")
		[ -n "$got" ] || continue
		rc=0
		[ "$got" -le "${words[4]}" ] || rc=1
		result $rc "${words[0]}, ${words[1]} nodes, ${words[2]} bytes, ${words[3]} outstanding:\
 at most ${words[4]} instructions per commit" "$got"
	done
}

# Check the rows in which a learner catches up under load:
# - A commit may cost at most 10 % more than without the learner.
# - The learner must still be behind at the end. This shows that it was catching up during the whole
#   run.
# - The learner must get more than 10,000 instances a second. A busy voter limits how fast it sends
#   to a learner, but that limit is far above 10,000 (see kmod/core/replica/catchup_serve.c).
check_pace() {
	local row got rc

	while IFS= read -r row; do
		rc=0
		got=$(jq '.beside * 1000 / .alone | round' <<<"$row")
		[ "$got" -lt 1100 ] &&
			jq -e '.behind > 0 and .learned_per_second > 10000' <<<"$row" >/dev/null ||
			rc=1
		result $rc "$(jq .outstanding <<<"$row") outstanding: a learner that catches up makes\
 commits at most 10 % slower" "$got thousandths of the cost without it: $row"
	done < <(jq -c 'select(.beside)' "$rows")
}

# Check the rows that consist of five runs:
# - No run may be more than 10 % slower than the median run.
# - 99 % of the commits must take less than 5 ms. But a value has to wait for the other outstanding
#   values. So compute how long the median run needs to commit OUTSTANDING values. If twice this
#   time is more than 5 ms, the limit is twice this time instead.
check_steady() {
	local row rc

	while IFS= read -r row; do
		rc=0
		jq -e '.rates[0] >= .rates[2] * 0.9 and
			.latency_p99 < ([5000000, 2e9 * .outstanding / .rates[2]] | max)' <<<"$row" >/dev/null ||
			rc=1
		result $rc "$(jq .bytes <<<"$row") bytes: no run stalls" "$row"
	done < <(jq -c 'select(.rates)' "$rows")
}

# Check the cost of an instance while a learner catches up.
check_catchup() {
	local got rc=0

	got=$(jq 'select(.instructions_per_instance and .bytes == 64) |
		.instructions_per_instance' "$rows")
	[ -n "$got" ] || return
	[ "$got" -le "$catchup_limit" ] || rc=1
	result $rc "a learner catches up with at most $catchup_limit instructions per instance" "$got"
}

# check_flushes OUTSTANDING LEAST: on average, a flush of the journal must store at least LEAST
# values
check_flushes() {
	local row

	while IFS= read -r row; do
		jq -e ".values_per_flush >= $2" <<<"$row" >/dev/null
		result $? "$1 outstanding: at least $2 values a flush" "$row"
	done < <(jq -c "select(.values_per_flush and .outstanding == $1)" "$rows")
}

check_durable() {
	local row

	while IFS= read -r row; do
		jq -e '.latency_instructions <= 1.1e6 * .disk_ms' <<<"$row" >/dev/null
		result $? "$(jq .nodes <<<"$row") nodes: a durable commit takes at most 1.1 disk delays" \
			"$row"
	done < <(jq -c 'select(.values_per_flush and .outstanding == 1)' "$rows")
}

# check_ratio FIELD SYSTEM OTHER FACTOR: FIELD of SYSTEM is at most FACTOR times that of OTHER
check_ratio() {
	local got

	got=$(jq -s --arg field "$1" --arg a "$2" --arg b "$3" 'INDEX(.system) |
		select(.[$a] and .[$b]) | .[$a][$field] / .[$b][$field]' "$rows")
	[ -n "$got" ] || return
	jq -e ". <= $4" <<<"$got" >/dev/null
	result $? "$2: $1 is at most $4 times that of $3" "$got"
}

check_sizes() {
	local step

	step=$(jq -c '.step // empty' "$rows")
	[ -n "$step" ] || return
	jq -e '.factor <= 1.25' <<<"$step" >/dev/null
	result $? 'channel-sizes: no step between neighbouring sizes is above 25 %' "$step"
}

check_all() {
	local what

	check_limits
	check_pace
	check_catchup
	check_steady
	check_flushes 64 20
	check_flushes 256 50
	check_durable
	check_ratio latency_instructions app-append-far app-append 2
	check_ratio instructions_per_commit app-lock-950 app-lock-60 1.2
	for what in append stream saves; do
		check_ratio instructions_per_commit "socket-$what-user" "socket-$what-root" 1.03
	done
	check_sizes
	for what in log groups sessions locks; do
		check_ratio instructions_per_commit "level-$what-tenfold" "level-$what-usual" 1.2
		check_ratio memory_each "level-$what-tenfold" "level-$what-usual" 1.2
	done
}
