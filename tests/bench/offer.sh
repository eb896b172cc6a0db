# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash disable=SC2034	# latency.sh and kv.sh read the variables
#
# offer-*: an open-loop client at the leader, on the links of latency.sh and on disks with a write
# cache. Requests are due at random times, so a stall delays each request that falls into it. A run
# lasts for several trims. NAME_run prints the row NAME.

# offer_scene RATE COMMAND... SCENE
offer_scene() {
	RATE=$1 scene "${@: -1}" "${@:2:$#-2}"
}

# trimmed_past INSTANCE: node 1 still leads, and has trimmed its log so far
trimmed_past() {
	paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		paxosctl -j -n n1 group show g1 | jq -e ".[0].trim > $1" >&2
}

# offer_joined NAME: an application on each node; that of node 1 appends 150 values of 16 KB a second
offer_joined() {
	local -x VALUE_BYTES=16000
	local scenes=quiet rc=0

	cached latency_joined_begin &&
		joined_host 1 latency_row "$1" offer_scene 150 \
			ip netns exec n1 app append "$1" "$(count 2000 1)" 1 &&
		trimmed_past 1000 || rc=1
	latency_joined_end
	return $rc
}

offer-joined_run() {
	offer_joined offer-joined
}

# The application's "save" writes 8 MiB.
offer-save_run() {
	SNAPSHOT_KIB=8192 offer_joined offer-save
}

# Its "freeze" writes them, as the manual advises.
offer-freeze_run() {
	FREEZE=1 SNAPSHOT_KIB=8192 offer_joined offer-freeze
}

# offer_puts NAME NODE: 1,000 Puts of 1 KB a second
offer_puts() {
	local scenes=quiet

	latency_row "$1" offer_scene 1000 \
		ip netns exec "n$2" load etcd 3 1000 1 "$(count 15000 1)" 127.0.0.1
}

offer-kv_run() {
	local kv_user=65534 rc=0

	cached kv_latency_begin && offer_puts offer-kv 1 && trimmed_past 5000 || rc=1
	latency_joined_end
	return $rc
}

# The three servers of etcd would need more than the one CPU for that rate, so they get a fifth.
offer-etcd_run() {
	local scenes=quiet leader rc=0

	cached latency_begin disks && etcd_begin 3 /tmp/disk. && leader=$(etcd_find 3) &&
		latency_row offer-etcd offer_scene 200 \
			ip netns exec "n$leader" load etcd 3 1000 1 "$(count 1500 1)" 127.0.0.1 || rc=1
	latency_end
	return $rc
}
