# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# bulk-*: 50 short writes a second beside a bulk writer that saturates the group. The disks carry
# 50 MB/s, and take 20 ms for a flush. On faster ones, the one CPU would be the limit. "bulk_rate"
# is the bytes a second of the bulk writer. $SCENES selects scenes.

# shellcheck disable=SC2034,SC2154	# the parts of the guest share their variables

# SCENE BULK_NODE SHORT_NODE BYTES IN_FLIGHT
bulk_append_scenes=(
	'leader		leader		leader		32000	256'
	'follower	follower	follower	32000	256'
)
bulk_put_scenes=(
	'leader		leader		leader		256000	32'
	'follower	follower	follower	256000	32'
	'apart		leader		follower	256000	32'
	'medium		leader		leader		16000	256'
)
bulk_connections=4

# bulk_start NODE BYTES IN_FLIGHT
bulk_start() {
	local i

	if [ "$system" = app ]; then
		VALUE_BYTES=$2 joined_host "$1" at "$1" app append bulk 100000 "$3"
		return
	fi
	for ((i = 0; i < bulk_connections; i++)); do
		ETCD_FIRST=$((6000 + 100 * i)) ETCD_KEYS=8 \
			at "$1" load etcd 3 "$2" $(($3 / bulk_connections)) 100000 127.0.0.1
	done
}

# bulk_count_writes NODE: print the decided prefix, or the revision
bulk_count_writes() {
	if [ "$system" = app ]; then
		paxosctl -j -n "n$1" group show g1 | jq -e '.[0].prefix'
		return
	fi
	# shellcheck disable=SC2016	# the inner shell expands it
	ip netns exec "n$1" bash -c 'exec 5<>/dev/tcp/127.0.0.1/2379
		printf "POST /v3/kv/range HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s" ${#0} "$0" >&5
		cat <&5' '{"key":"AA==","serializable":true}' | grep -oP '"revision":"\K\d+'
}

# bulk_write_short NODE COUNT
bulk_write_short() {
	if [ "$system" = app ]; then
		RIVAL=1 COLD=1 joined_host "$1" scene quiet ip netns exec "n$1" app append short "$2" 1
	else
		WARM=0 scene quiet ip netns exec "n$1" load etcd 3 64 1 "$2" 127.0.0.1
	fi
}

# bulk_scene SCENE BULK_NODE SHORT_NODE BYTES IN_FLIGHT
bulk_scene() {
	local label=$1 follower=$((leader % 3 + 1)) others=${#pids[@]} samples before began bytes pid

	samples=$(count 300 1)
	echo "scene $label" >&2
	bulk_start "${!2}" "$4" "$5"
	sleep 2
	before=$(bulk_count_writes "${!2}") && began=${EPOCHREALTIME/./} &&
		RATE=50 bulk_write_short "${!3}" "$samples" &&
		bytes=$((($(bulk_count_writes "${!2}") - before - samples) * $4)) &&
		jq -sc --argjson rate $((bytes * 1000000 / (${EPOCHREALTIME/./} - began))) \
			'.[-1][].bulk_rate = $rate | .[]' /tmp/scenes >"$OUT/scenes" &&
		cp "$OUT/scenes" /tmp/scenes || return
	# A bulk writer ends at its first error.
	for pid in "${pids[@]:others}"; do
		kill "$pid" || return
		wait "$pid"
	done
	pids=("${pids[@]:0:others}")
	sleep 2
	[ "$(clients_leader)" != "$leader" ] || return 0
	echo "node $leader has lost the lead" >&2
	return 1
}

# The log has the size that the unit of paxos-kv sets. The disks are fast until the group runs.
bulk_begin() {
	local any_leader=1 joined_options=(log-size 128M) disk=/sys/module/paxos_cached/parameters

	case $system in
	app)
		latency_joined_begin && applications 1 2 3
		;;
	kv)
		kv_latency_begin && ip netns exec n1 paxos-kv --set quota=400M
		;;
	etcd)
		latency_begin disks && etcd_begin 3 /tmp/disk.
		;;
	esac >&2 && echo 20 >$disk/ns_per_byte && echo 20000 >$disk/flush_us
}

bulk_scenes() {
	local leader line

	leader=$(clients_leader) || return
	for line in "${selected[@]}"; do
		# shellcheck disable=SC2086	# split into words
		[[ ! ${line%%$'\t'*} =~ ^(${SCENES:-.*})$ ]] || bulk_scene $line || return
	done
}

# bulk_row NAME app|kv|etcd SCENE...
bulk_row() {
	local system=$2 selected=("${@:3}") scenes=all floor_us rc=0
	local -x MIXED=1 FREEZE=1

	cached_us=20050 bulk_begin && latency_row "$1" bulk_scenes || rc=1
	[ "$system" = etcd ] || joined_stop
	latency_end
	return $rc
}

bulk-append_run() {
	bulk_row bulk-append app "${bulk_append_scenes[@]}"
}

bulk-puts_run() {
	bulk_row bulk-puts kv "${bulk_put_scenes[@]}"
}

# The other scenes would take etcd many minutes.
bulk-puts-etcd_run() {
	bulk_row bulk-puts-etcd etcd "${bulk_put_scenes[0]}"
}
