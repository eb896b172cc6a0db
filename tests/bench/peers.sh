# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The systems with which the module is compared. systems.sh explains their functions.

# floor: kernel sockets exchange datagrams, without a protocol.

floor_begin() {
	:
}

floor_row() {
	floor-run "$1" "$2" "$3" "$(count 2000 "$3")"
}

floor_end() {
	:
}

# twin: the code of kmod/core runs in userspace, in one process for each node. Each row is measured
# on a new cluster.

twin_begin() {
	:
}

twin_row() {
	local n=$1 count i rc=0

	count=$(count 1000 "$3")
	for ((i = n; i > 1; i--)); do
		at $i twin $i "$n"
	done
	at 1 twin 1 "$n" /tmp/twin.socket
	timeout 600 load twin "$n" "$2" "$3" "$count" /tmp/twin.socket || rc=$?
	end_all
	return $rc
}

twin_end() {
	:
}

# raft: a server on Debian's libraft at each node, with its files in memory.

raft_begin() {
	:
}

raft_row() {
	local n=$1 i rc=0

	for ((i = n; i > 0; i--)); do
		mkdir "/tmp/raft.$i"
		at $i raft-server $i "$n" "/tmp/raft.$i" /tmp/raft.socket
	done
	timeout 600 load raft "$n" "$2" "$3" "$(count 1000 "$3")" /tmp/raft.socket || rc=$?
	end_all
	rm -rf /tmp/raft.*
	return $rc
}

raft_end() {
	:
}

# tcp: node 1 sends each value to the other nodes, which only acknowledge it.

tcp_begin() {
	:
}

tcp_row() {
	local n=$1 i rc=0

	for ((i = 2; i <= n; i++)); do
		at $i tcp-sink "$2"
	done
	ip netns exec n1 timeout 600 load tcp "$n" "$2" "$3" "$(count 1000 "$3")" "$n" || rc=$?
	end_all
	return $rc
}

tcp_end() {
	:
}

# tcp-no-offload: the same, but the links carry no packet that is longer than their MTU.

tcp-no-offload_begin() {
	local i

	for ((i = 2; i <= $1; i++)); do
		ip netns exec n1 ethtool -K "to$i" tso off gso off >/dev/null || return
	done
}

tcp-no-offload_row() {
	named tcp-no-offload tcp_row "$@"
}

tcp-no-offload_end() {
	:
}

# etcd: the members keep their files in memory, and the program "load" runs at the leader's node.
# The election timeout is long, because all members share one CPU.

etcd_options=()

etcd_begin() {
	local n=$1 cluster='' priority=${priority:-${unit_priority:?}} i

	for ((i = 1; i <= n; i++)); do
		cluster+=,m$i=http://10.0.0.$i:2380
	done
	for ((i = 1; i <= n; i++)); do
		at $i etcd --name "m$i" --data-dir "${2:-/tmp/etcd.}$i/data" --logger zap \
			--log-level error --log-outputs stderr \
			--listen-client-urls http://127.0.0.1:2379 \
			--advertise-client-urls "http://10.0.0.$i:2379" \
			--listen-peer-urls "http://10.0.0.$i:2380" \
			--initial-advertise-peer-urls "http://10.0.0.$i:2380" \
			--initial-cluster "${cluster#,}" --initial-cluster-state new \
			--heartbeat-interval "${etcd_heartbeat:-200}" \
			--election-timeout "${etcd_timeout:-5000}" "${etcd_options[@]}"
	done
}

etcd_leader() {
	local i

	for ((i = 1; i <= $1; i++)); do
		# The inner shell expands this.
		# shellcheck disable=SC2016
		if ip netns exec "n$i" bash -c '
			exec 5<>/dev/tcp/127.0.0.1/$0 || exit
			printf "GET /metrics HTTP/1.0\r\n\r\n" >&5
			grep -q "^etcd_server_is_leader 1" <&5' "${etcd_http_port:-2379}" 2>/dev/null
		then
			echo $i
			return
		fi
	done
}

# etcd_find NODES: wait for a leader and print its node
etcd_find() {
	local tries leader

	for ((tries = 0; tries < 100; tries++)); do
		leader=$(etcd_leader "$1")
		if [ -n "$leader" ]; then
			echo "$leader"
			return
		fi
		sleep 0.2
	done
	return 1
}

etcd_row() {
	local leader

	leader=$(etcd_find "$1") || return
	ip netns exec "n$leader" timeout 600 load etcd "$1" "$2" "$3" \
		"$(count 300 "$3")" 127.0.0.1
}

etcd_end() {
	end_all
	rm -rf /tmp/etcd.*
}

# etcd-disk: the same on disks with a delay.

etcd-disk_begin() {
	disks_begin "$1" && etcd_begin "$1" /tmp/disk.
}

etcd-disk_row() {
	local row

	row=$(etcd_row "$@") && jq -c ".system = \"etcd-disk\" | .disk_ms = ${disk_ms:?}" <<<"$row"
}

etcd-disk_end() {
	end_all
	disks_end
}
