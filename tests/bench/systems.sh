# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The systems to compare. Each system has three functions:
#
#   SYSTEM_begin NODES                   prepare the system
#   SYSTEM_row NODES BYTES OUTSTANDING   take one measurement, and print it as a row of JSON
#   SYSTEM_end                           clean up
#
# Some measurements have fixed parameters. Each of these has only one function, NAME_run.

pids=()

# end_all: kill the background processes of a system
end_all() {
	[ ${#pids[@]} -eq 0 ] || kill -KILL "${pids[@]}"
	wait
	pids=()
} 2>/dev/null

# at NODE COMMAND...: run a command at a node, in the background
at() {
	ip netns exec "n$1" "${@:2}" >>/tmp/background 2>&1 &
	pids+=($!)
}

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

# etcd: the members keep their files in memory, and the program "load" runs at the leader's node.
# The election timeout is long, because all members share one CPU.

etcd_begin() {
	local n=$1 cluster='' i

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
			--heartbeat-interval 200 --election-timeout 5000
	done
}

etcd_leader() {
	local i

	for ((i = 1; i <= $1; i++)); do
		# The inner shell expands this.
		# shellcheck disable=SC2016
		if ip netns exec "n$i" bash -c '
			exec 5<>/dev/tcp/127.0.0.1/2379 || exit
			printf "GET /metrics HTTP/1.0\r\n\r\n" >&5
			grep -q "^etcd_server_is_leader 1" <&5' 2>/dev/null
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

# paxos-*: the module, with a voter at every node.

# groups NODES COUNT [OPTION...]: create and initialize the groups g1, g2 and so on. The variables
# $auth and $store contain further options for "group add".
auth='auth none'
store=volatile
groups() {
	local n=$1 count=$2 i k g

	shift 2
	for ((i = 1; i <= n; i++)); do
		for ((g = 1; g <= count; g++)); do
			echo "group add g$g id $g node $i local 10.0.0.$i ${store/NODE/$i} $auth $*"
			for ((k = 1; k <= n; k++)); do
				[ $i -eq $k ] || echo "member add g$g node $k addr 10.0.0.$k"
			done
		done >/tmp/batch
		paxosctl -n "n$i" -b /tmp/batch >&2 || return
	done
	for ((g = 1; g <= count; g++)); do
		echo "group init g$g timeout 30000"
	done >/tmp/batch
	paxosctl -n n1 -b /tmp/batch >&2
}

# groups_end NODES COUNT
groups_end() {
	local i g

	for ((g = 1; g <= $2; g++)); do
		echo "group del g$g force"
	done >/tmp/batch
	for ((i = 1; i <= $1; i++)); do
		paxosctl -n "n$i" -b /tmp/batch >&2
	done
}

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
	local auth='key /tmp/key' row

	row=$(paxos-volatile_row "$@") &&
		jq -c '.system = "paxos-key" | .auth = "key"' <<<"$row"
}

paxos-key_end() {
	rm /tmp/key
}

# Disks for etcd-disk and paxos-journal. Each node has ext4 on a disk in memory at /tmp/disk.NODE. A
# timer ends each request after $disk_ms ms. dm-delay would not do: its threads spin on the one CPU.
# If $disk_ms is 0, a request ends at once, without a timer.

disk_ms=4

disks_begin() {
	local i

	modprobe null_blk nr_devices=$(($1 + 1)) gb=1 memory_backed=1 irqmode=$((disk_ms ? 2 : 0)) \
		completion_nsec=$((disk_ms * 1000000)) && modprobe -a crc32c_generic ext4 || return
	for ((i = 1; i <= $1; i++)); do
		mkfs.ext4 -q -b 4096 -N 64 "/dev/nullb$i" &&
			mount -m -o noinit_itable "/dev/nullb$i" "/tmp/disk.$i" || return
	done
}

disks_end() {
	umount /tmp/disk.* && rmdir /tmp/disk.* && rmmod null_blk
}

etcd-disk_begin() {
	disks_begin "$1" && etcd_begin "$1" /tmp/disk.
}

etcd-disk_row() {
	local row

	row=$(etcd_row "$@") && jq -c ".system = \"etcd-disk\" | .disk_ms = $disk_ms" <<<"$row"
}

etcd-disk_end() {
	end_all
	disks_end
}

# journalled NODES MIB: make the group g1 with new journals, and with a log of MIB MiB
journalled() {
	local store='journal /tmp/disk.NODE/journal' i

	for ((i = 1; i <= $1; i++)); do
		paxosctl journal create "/tmp/disk.$i/journal" size $((4 * $2 + 4))M force || return
	done
	groups "$1" 1 log-size $(($2 << 20)) window-bytes 1048576
}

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
		jq -c --argjson counters "$(counters "$1")" --argjson disk_ms $disk_ms \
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
	local auth='key /tmp/key' rc=0

	journalled "$1" 16 &&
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

# Measure how fast a node reads its journal when "group sync" starts the node again. The journal
# contains a nearly full log of the default size.
replay_run() {
	local disk_ms=0 began us rc=0

	disks_begin 3 && journalled 3 16 && pace_load 256 30000 >&2 &&
		paxosctl -n n1 group show batch >/tmp/conf && paxosctl -n n1 group stop g1 &&
		began=${EPOCHREALTIME/./} && paxosctl -n n1 group sync /tmp/conf &&
		us=$((${EPOCHREALTIME/./} - began)) &&
		paxosctl -j -n n1 group show g1 | jq -c --argjson us $us '.[0] | { system: "replay",
			entries: .prefix, entries_per_second: (.prefix * 1e6 / $us | round) }' || rc=1
	groups_end 3 1
	disks_end
	return $rc
}

# Many idle groups of three nodes, without a leader.

idle_run() {
	local rc=0

	groups 3 "$GROUPS_IDLE" || return
	idle 3 "$GROUPS_IDLE" 10 || rc=$?
	groups_end 3 "$GROUPS_IDLE"
	return $rc
}

# The same, but node 1 leads all groups.

idle-led_run() {
	local rc=0

	groups 3 "$GROUPS_IDLE" || return
	ip netns exec n1 idle 3 "$GROUPS_IDLE" 3 lead || rc=$?
	groups_end 3 "$GROUPS_IDLE"
	return $rc
}

# Measure how fast a learner fetches the log from one member.

catchup_run() {
	catchup 20000 64
}

# Measure the cost of a commit twice: first without a learner, and then while a learner catches up.
# The log is so long that the learner is still behind at the end of the run. Just before the second
# measurement, the program "load" adds the learner as a member at each voter.

# pace_load OUTSTANDING COUNT [LEARNER]: print a row of JSON
pace_load() {
	ip netns exec n1 timeout 600 load paxos-volatile 3 64 "$1" "$2" g1 "${@:3}"
}

pace_learner() {
	echo "group add g1 id 1 node 4 local 10.0.0.4 volatile auth none learner" \
		"log-size 268435456" >/tmp/batch
	for k in 1 2 3; do
		echo "member add g1 node $k addr 10.0.0.$k"
	done >>/tmp/batch
	paxosctl -n n4 -b /tmp/batch >&2
}

pace_run() {
	local outstanding=$1 count=$2 rc=0

	groups 3 1 log-size 268435456 && pace_learner &&
		pace_load 256 200000 >&2 &&
		pace_load "$outstanding" "$count" >/tmp/alone &&
		pace_load "$outstanding" "$count" 4 >/tmp/beside || rc=1
	groups_end 3 1
	paxosctl -n n4 group del g1 force >&2
	[ $rc -eq 0 ] || return
	jq -c --slurpfile alone /tmp/alone '{ system: "pace", outstanding, commits, learned, behind,
		alone: $alone[0].instructions_per_commit, beside: .instructions_per_commit,
		learned_per_second: (.learned * .commits_per_second / .commits | round) }' /tmp/beside
}

pace-1_run() {
	pace_run 1 5000
}

pace-256_run() {
	pace_run 256 50000
}

# Run the same load on five new clusters, one after the other, to find stalls. A stall makes a run
# slow. But a stall does not raise the number of instructions per commit, because that number leaves
# out idle time.

# counters NODES: print the nonzero counters of each node, because a counter may explain a stall
counters() {
	local i

	for ((i = 1; i <= $1; i++)); do
		paxosctl -j -n "n$i" stats show g1
	done | jq -sc 'map(.[0].counters | with_entries(select(.value > 0)))'
}

# steady_run BYTES OUTSTANDING COUNT [OPTION...]
steady_run() {
	local bytes=$1 outstanding=$2 count=$3 i rc=0

	shift 3
	: >/tmp/runs
	for ((i = 0; i < 5 && rc == 0; i++)); do
		groups 3 1 "$@" &&
			ip netns exec n1 timeout 600 load paxos-volatile 3 "$bytes" "$outstanding" \
				"$count" g1 >/tmp/run &&
			jq -c --argjson counters "$(counters 3)" '. + { $counters }' /tmp/run \
				>>/tmp/runs || rc=1
		groups_end 3 1
	done
	[ $rc -eq 0 ] || return
	jq -sc '{ system: "steady", bytes: .[0].bytes, outstanding: .[0].outstanding,
		commits: .[0].commits, rates: map(.commits_per_second) | sort,
		latency_p99: map(.latency_p99_instructions) | max,
		slowest: min_by(.commits_per_second).counters }' /tmp/runs
}

steady-64_run() {
	steady_run 64 256 36000
}

steady-8192_run() {
	steady_run 8192 64 4000 log-size 67108864
}

# app-*: programs that use the library's handle, in a group as the manual sets it up. It has a key,
# each node runs a candidate and a helper, and node 1 leads.

# app_run NAME NODE VERB COUNT N: run "app" at NODE, see app/main.c. While it appends or reads, an
# application follows the log at each other node.
app_run() {
	local auth='key /tmp/key' i rc=0

	export PAXOS_STATE_DIR=/tmp/state
	paxos-key_begin
	groups 3 1 trim after-snapshot || rc=1
	for i in 1 2 3; do
		at $i paxosctl leader run g1
		at $i paxosctl snapshot run g1
		[ $i -eq "$2" ] || [ "$3" = lock ] || at $i app follow
		sleep 1
	done
	[ $rc -eq 0 ] &&
		ip netns exec "n$2" timeout 600 app "$3" "$1" "$4" "$5" >/tmp/run &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 &&
		jq -c '.auth = "key"' /tmp/run || rc=1
	end_all
	groups_end 3 1
	paxos-key_end
	rm -rf /tmp/state
	return $rc
}

app-append_run() {
	app_run app-append 1 append 1500 1
}

app-append-far_run() {
	app_run app-append-far 2 append 1500 1
}

app-stream_run() {
	app_run app-stream 1 append 60000 256
}

app-read_run() {
	app_run app-read 1 read 1500 1
}

app-read-far_run() {
	app_run app-read-far 2 read 1500 1
}

app-lock-60_run() {
	app_run app-lock-60 1 lock 500 60
}

app-lock-950_run() {
	app_run app-lock-950 1 lock 500 950
}
