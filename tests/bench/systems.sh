# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The module as a system, with a voter at every node. Each system has three functions:
#
#   SYSTEM_begin NODES                   prepare the system
#   SYSTEM_row NODES BYTES OUTSTANDING   take one measurement, and print it as a row of JSON
#   SYSTEM_end                           clean up

# paxos-volatile: node 1 leads. Each row is measured on a new cluster.

paxos-volatile_begin() {
	:
}

paxos-volatile_row() {
	local rc=0

	groups "$1" 1 log-size 67108864 &&
		ip netns exec n1 timeout 600 load paxos-volatile "$1" "$2" "$3" \
			"$(count 2000 "$3")" g1 || rc=$?
	groups_end "$1" 1
	return $rc
}

paxos-volatile_end() {
	:
}

# paxos-key: like paxos-volatile, but with authentication.

paxos-key_begin() {
	(umask 077 && paxosctl genkey >/tmp/key)
}

paxos-key_row() {
	local row

	row=$(auth='key /tmp/key plaintext' paxos-volatile_row "$@") &&
		jq -c '.system = "paxos-key" | .auth = "key"' <<<"$row"
}

paxos-key_end() {
	rm /tmp/key
}

# paxos-journal: journals on disks with a delay.

paxos-journal_begin() {
	disks_begin "$1"
}

# values_per_flush is the number of decided instances divided by the number of journal writes. Each
# node counts its own writes, and the division uses the highest of these counts.
paxos-journal_row() {
	local rc=0

	journalled "$1" 16 &&
		ip netns exec n1 timeout 600 load paxos-volatile "$1" "$2" "$3" \
			$((100 + 24 * $3)) g1 >/tmp/run &&
		jq -c --argjson counters "$(counters "$1")" --argjson disk_ms "${disk_ms:?}" \
			--argjson group "$(paxosctl -j -n n1 group show g1)" '. + {
			system: "paxos-journal", $disk_ms, values_per_flush: ($group[0].prefix * 10 /
				($counters | map(.["journal-writes"]) | max) | round / 10) }' /tmp/run || rc=1
	groups_end "$1" 1
	return $rc
}

paxos-journal_end() {
	disks_end
}

# paxos-nodelay: journals and a key. The disks answer at once, so the result is the journal's cost.

paxos-nodelay_begin() {
	disk_ms=0 disks_begin "$1" && paxos-key_begin
}

paxos-nodelay_row() {
	local rc=0

	auth='key /tmp/key plaintext' journalled "$1" 16 &&
		ip netns exec n1 timeout 600 load paxos-volatile "$1" "$2" "$3" \
			"$(count 1000 "$3")" g1 >/tmp/run &&
		jq -c '.system = "paxos-nodelay" | .auth = "key"' /tmp/run || rc=1
	groups_end "$1" 1
	return $rc
}

paxos-nodelay_end() {
	paxos-key_end
	disks_end
}
