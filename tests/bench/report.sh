# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Prints the rows of the guest as KTAP and as a table. tests/bench/run sources this file.

# This jq program turns a row into one line of text. The line states the row's result.
# shellcheck disable=SC2016	# jq expands it
title='
	if .memory_a_node then
		"\(.system), \(.nodes) nodes: \(.idle_instructions_per_second) instructions " +
		"a second; a node takes \(.memory_a_node) bytes, " +
		"\(.process_memory_a_node) of them in processes"
	elif .idle_instructions_per_second then
		"\(.groups) idle groups of \(.nodes) nodes, \(.leaders) of them led: " +
		"\(.idle_instructions_per_second) instructions a second"
	elif .keys then
		"\(.system), \(.keys) keys, median / 99 % / worst in us: " + (.scenes | to_entries |
		map("\(.key) \(.value | "\(.median) / \(.p99) / \(.worst)")") | join(", "))
	elif .scenes then
		"\(.system), median / 99 % / 99.9 % / worst in us: " + (.scenes | to_entries |
		map("\(.key) \(.value | "\(.median) / \(.p99) / \(.p999) / \(.worst)" +
			if .bulk_rate then " beside \(.bulk_rate) bytes a second" else "" end)") |
		join(", ")) + "; the floor is \(.floor_us)" + (.per_second // {} | to_entries |
		map("; \(.key) \(.value) a second") | join(""))
	elif .pauses_ms then
		"\(.system), heartbeat \(.heartbeat_ms) ms, timeout \(.timeout_ms) ms: " +
		"no commit for \(.pauses_ms | join(" ")) ms"
	elif .rates then
		"\(.bytes) bytes, \(.outstanding) outstanding, five runs of \(.commits) commits: " +
		"\(.rates[0]) to \(.rates[4]) commits a second, 99 % within \(.latency_p99 / 10000 | round / 100) ms"
	elif .usual then
		"the first \(.commits) commits after a trim: \(.instructions_per_commit) instructions " +
		"each, the slowest \(.latency_max_instructions), and usually \(.usual)"
	elif .step then
		"values alone, \(.sizes[0].bytes) to \(.sizes[-1].bytes) bytes: \(.sizes[0].cost) to " +
		"\(.sizes[-1].cost) instructions per commit; the largest step is from \(.step.from.cost) " +
		"at \(.step.from.bytes) bytes to \(.step.to.cost) at \(.step.to.bytes)"
	elif .memory_each then
		"\(.system), \(.size) \(.unit): \(.instructions_per_commit) instructions per commit, " +
		"\(.memory_each) bytes of memory for each"
	elif .beside then
		"\(.outstanding) outstanding: \(.beside) instructions per commit while a learner " +
		"catches up, and \(.alone) without it; the median takes \(.median.beside) and " +
		"\(.median.alone) ns, and 99 % \(.p99.beside) and \(.p99.alone); " +
		"the learner got \(.learned) instances, " +
		"\(.learned_per_second) a second, and was \(.behind) behind at the end"
	elif .entries_per_second then
		"a node reads a journal with \(.entries) entries: \(.entries_per_second) a second"
	elif .disk_ms then
		"\(.system), \(.disk_ms) ms a write, \(.nodes) nodes, \(.bytes) bytes, " +
		"\(.outstanding) outstanding: \(.commits_per_second) commits a second" +
		if .values_per_flush then ", \(.values_per_flush) values a flush" else "" end
	elif .instructions_per_instance then
		"a learner catches up with \(.instances) instances of \(.bytes) bytes: " +
		"\(.instructions_per_instance) instructions per instance"
	else
		"\(.system), \(.nodes) nodes, \(.bytes) bytes, \(.outstanding) outstanding: " +
		"\(.instructions_per_commit) instructions per commit" +
		if .server_memory then ", \(.server_memory) bytes in a server" else "" end
	end + " (\(.cpu), MTU \(.mtu))"'

# Print a KTAP result for each row of the guest. The lines before a failed row are its details.
report_rows() {
	local line said=

	while IFS= read -r line; do
		case $line in
		'{'*)
			echo "$line" >>"${rows:?}"
			[ -z "${kept:-}" ] || echo "$line" >>"$kept"
			result 0 "$(jq -r "$title" <<<"$line")"
			said=
			;;
		@failed*)
			result 1 "${line#@failed }" "$said"
			said=
			;;
		*)
			said+=$line$'\n'
			;;
		esac
	done
	printf '%s' "$said" | sed 's/^/# /'
}

table() {
	echo '# median, 99 %: instructions from submitting a value to knowing that it is chosen'
	jq -sr '
		map(select(.instructions_per_commit)) |
		(map(select(.system == "floor") |
			{ key: "\(.nodes) \(.bytes) \(.outstanding)",
			  value: .instructions_per_commit }) | from_entries) as $floor |
		sort_by(.nodes, .bytes, .outstanding)[] |
		[ .nodes, .bytes, .outstanding, .system, .instructions_per_commit,
		  .latency_instructions, .latency_p99_instructions, .commits_per_second,
		  ($floor["\(.nodes) \(.bytes) \(.outstanding)"] as $f |
			if $f then .instructions_per_commit * 10 / $f | round / 10 else "" end),
		  .mtu, .cpu ] |
		@tsv' "$rows" |
	awk -F '\t' '
		BEGIN {
			printf "# %5s %5s %11s  %-22s %10s %10s %10s %10s %7s %5s  %s\n", "nodes",
				"bytes", "outstanding", "system", "per commit", "median", "99 %",
				"commits/s", "x floor", "MTU", "CPU"
		}
		{
			printf "# %5s %5s %11s  %-22s %10s %10s %10s %10s %7s %5s  %s\n", $1, $2, $3,
				$4, $5, $6, $7, $8, $9, $10, $11
		}'
}
