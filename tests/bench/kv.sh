# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# kv-*: paxos-kv on each node of the joined group, with the client that measures etcd. In the rows
# *-etcd, etcd runs on the same disks, and the row is the median of three runs. NAME_run prints the
# row NAME.

kv_options=()

# The server has the nice value of its unit, unless another command, $kv_prefix, starts it. With
# $kv_user, it has no privileges.
kv_at() {
	local priority=${kv_prefix:-${unit_priority:?}}

	if [ -n "${kv_user:-}" ]; then
		joined_host "$1" paxosctl -n "n$1" service allow g1 user "$kv_user" >&2 &&
			install -d -o "$kv_user" "/tmp/disk.$1/kv" || return
		priority+=" setpriv --reuid $kv_user --regid $kv_user --clear-groups"
	fi
	joined_host "$1" at "$1" paxos-kv --data "/tmp/disk.$1/kv" "${kv_options[@]}" g1
}

# The history is short, so that each Put also pays for the compaction of an earlier one.
kv_start() {
	local i

	joined_start || return
	for i in "${voters[@]:?}"; do
		kv_at "$i" || return
	done
	sleep 1
	for i in "${voters[@]}"; do
		ip netns exec "n$i" paxos-kv --set history=1000 || return
	done
}

# kv_load NODE OUTSTANDING COUNT: see load/etcd.c for its variables
kv_load() {
	ip netns exec "n$1" timeout 600 load etcd 3 64 "$2" "$3" 127.0.0.1
}

# with_memory PROGRAM: add the resident bytes of its three processes, on average, to a row
with_memory() {
	local pid bytes=0

	for pid in $(pgrep -x "$1"); do
		bytes=$((bytes + 1024 * $(awk '/^VmRSS/ { print $2 }' "/proc/$pid/status")))
	done
	jq -c ".server_memory = $((bytes / 3))"
}

# The kinds of requests. Each takes the leader's node and the number of requests.

kv_put() {
	kv_load "$1" 1 "$2"
}

kv_puts() {
	kv_load "$1" 256 "$2"
}

kv_paced() {
	RATE=200 kv_put "$@"
}

kv_range() {
	ETCD_KEYS=100 kv_load "$1" 10 100 >/dev/null &&
		ETCD_KEYS=100 ETCD_RANGE=1 kv_load "$1" 1 "$2"
}

# kv_row NAME COMMAND...
kv_row() {
	local rc=0

	joined_prepare && kv_start && named "$@" >/tmp/run &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		with_memory paxos-kv </tmp/run || rc=1
	joined_stop
	return $rc
}

# kv_etcd_row NAME KIND COUNT
kv_etcd_row() {
	local leader i rc=0

	network 3 "$MTU" && disk_ms=0 disks_begin 3 && etcd_begin 3 /tmp/disk. &&
		leader=$(etcd_find 3) || rc=1
	for i in 1 2 3; do
		[ $rc = 0 ] && named "$1" "$2" "$leader" "$3" || rc=1
	done >/tmp/run
	[ $rc = 0 ] && jq -sc 'sort_by(.instructions_per_commit)[1]' /tmp/run |
		with_memory etcd || rc=1
	end_all
	disks_end
	return $rc
}

# The runs of paxos-kv are long enough to include commits of the store, and kv-puts also trims.

# The first 4,096 Puts make the keys, and leave nothing to compact. The stores commit once a second,
# so the run takes four: one commit more or less must not move the result.
kv-put_run() {
	kv_row kv-put kv_put 1 "$(count 19000 1)"
}

kv-puts_run() {
	kv_row kv-puts kv_puts 1 "$(count 40000 1)"
}

kv-paced_run() {
	kv_row kv-paced kv_paced 1 "$(count 2000 1)"
}

kv-range_run() {
	kv_row kv-range kv_range 1 "$(count 2000 1)"
}

kv-put-etcd_run() {
	kv_etcd_row kv-put-etcd kv_put "$(count 400 1)"
}

kv-puts-etcd_run() {
	kv_etcd_row kv-puts-etcd kv_puts "$(count 2048 1)"
}

kv-paced-etcd_run() {
	kv_etcd_row kv-paced-etcd kv_paced "$(count 400 1)"
}

kv-range-etcd_run() {
	kv_etcd_row kv-range-etcd kv_range "$(count 400 1)"
}

# kv_keys KEYS: write all keys, and measure further Puts to them
kv_keys() {
	local -x ETCD_KEYS=$1

	kv_puts 1 "$1" >/dev/null && kv_puts 1 "$(count 20000 1)"
}

kv-keys-usual_run() {
	kv_row kv-keys-usual kv_keys 10000
}

kv-keys-tenfold_run() {
	kv_row kv-keys-tenfold kv_keys 100000
}

# kv_watchers COUNT: each node has that many watches of prefixes that lie between the client's keys
kv_watchers() {
	local i

	seq -f key-%04.0f/ 0 $((4096 / $1)) 4095 | head -n "$1" | jq -Rc '{ create_request:
		{ key: @base64, range_end: sub("/"; "0") | @base64 } }' >/tmp/watches
	for i in 1 2 3; do
		# shellcheck disable=SC2016	# the inner shell expands it
		at $i bash -c 'exec 5<>/dev/tcp/127.0.0.1/2379
			printf "POST /v3/watch HTTP/1.1\r\nContent-Length: %d\r\n\r\n" \
				"$(wc -c </tmp/watches)" | cat - /tmp/watches >&5
			exec cat <&5 >"$0"' /tmp/watch.$i
	done
	sleep 2
	kv_puts 1 "$(count 20000 1)" &&
		[ "$(cat /tmp/watch.[123] | grep -c '"created":true}')" = $((3 * $1)) ]
}

kv-watchers-usual_run() {
	kv_row kv-watchers-usual kv_watchers 100
}

kv-watchers-tenfold_run() {
	kv_row kv-watchers-tenfold kv_watchers 1000
}

# The rows of latency.sh and pause.sh.

# shellcheck disable=SC2154	# latency.sh sets write_us
kv_latency_begin() {
	disk_us=$write_us joined_prepare && latency_prepare disks && kv_start
}

# A Put waits for whole ticks of the scheduler, so the 99 % of a few hundred would jump between runs.
kv_scene() {
	scene "$1" ip netns exec n1 load etcd 3 64 1 "$(count 2000 1)" 127.0.0.1
}

latency-kv_run() {
	local rc=0

	kv_latency_begin && latency_row latency-kv kv_scene || rc=1
	latency_joined_end
	return $rc
}

# The manual's setting for a busy host.
latency-kv-rt_run() {
	local rc=0

	kv_prefix='chrt -R -f 1' kv_latency_begin && latency_row latency-kv-rt kv_scene || rc=1
	latency_joined_end
	return $rc
}

kv_trial() {
	local leader

	sleep 2
	leader=$(paxosctl -j -n n1 leader show g1 | jq -e '.[0].node') &&
		ip netns exec "n$(follower "$leader" "$1")" chrt -f 50 timeout 60 pause etcd "$leader" 2
}

pause-kv_run() {
	local rc=0

	kv_latency_begin && pause_row pause-kv 10 50 kv_trial || rc=1
	latency_joined_end
	return $rc
}
