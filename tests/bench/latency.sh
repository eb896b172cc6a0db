# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# latency-*: the time from submitting a value until the client knows that it is chosen. NAME_run
# prints the row NAME. The client is at the leader, has real-time priority, and pauses for 5 ms on
# average. In the rows *-rt the servers have real-time priority, too. The rows have these scenes:
#
#   quiet      nothing else runs
#   loops      eight busy loops, in no cgroup
#   cgroups    the loops are in four cgroups; only in latency-joined
#   writeback  as "loops", and a program writes and flushes a file on each node's disk; likewise
#   remedy     as "loops", with the manual's remedy for disks without FUA; only in latency-cached

link_us=50
write_us=100
scenes='quiet loops'

# latency_prepare [disks]: the network exists, and so do the disks
latency_prepare() {
	local i k

	# Without a delay, veth would run a whole commit inside the client's system call.
	for i in "${voters[@]:?}"; do
		for k in "${voters[@]}"; do
			[ "$i" = "$k" ] ||
				tc -n "n$i" qdisc add dev "to$k" root netem delay ${link_us}us || return
		done
	done
	floor_us=$((2 * link_us))
	[ $# = 0 ] || floor_us=$((floor_us + ${cached_us:-$write_us}))
	# An autogroup would hold all loops, as one cgroup does.
	echo 0 >/proc/sys/kernel/sched_autogroup_enabled &&
		mount -m -t cgroup2 none /tmp/cgroup &&
		echo +cpu >/tmp/cgroup/cgroup.subtree_control && mkdir /tmp/cgroup/{0..3}
}

# latency_begin [disks]
latency_begin() {
	network ${#voters[@]} "$MTU" &&
		{ [ $# = 0 ] || disk_us=$write_us disks_begin ${#voters[@]}; } &&
		latency_prepare "$@"
}

latency_end() {
	end_all
	rmdir /tmp/cgroup/{0..3}
	echo -cpu >/tmp/cgroup/cgroup.subtree_control
	umount /tmp/cgroup
	echo 1 >/proc/sys/kernel/sched_autogroup_enabled
	[ ! -d /tmp/disk.1 ] || disks_end
}

# scene NAME COMMAND...: run the client, and add its result to /tmp/scenes, as $label or NAME
scene() {
	local busy=() i rc=0

	[ "$1" = quiet ] || for i in {0..7}; do
		busy &
		busy+=($!)
		[ "$1" != cgroups ] || echo $! >"/tmp/cgroup/$((i % 4))/cgroup.procs" || rc=1
	done
	[ "$1" != writeback ] || for i in 1 2 3; do
		busy "/tmp/disk.$i/other" &
		busy+=($!)
	done
	# Let the scheduler settle.
	sleep 0.2
	PAUSE_US=${PAUSE_US:-5000} WARM=${WARM:-20} chrt -f 50 timeout 600 "${@:2}" >/tmp/run ||
		rc=1
	for i in "${busy[@]}"; do
		kill "$i" || rc=1
	done
	[ ${#busy[@]} = 0 ] || wait "${busy[@]}"
	[ $rc = 0 ] && echo "{ \"${label:-$1}\": $(</tmp/run) }" >>/tmp/scenes
}

# latency_row NAME COMMAND...: call the command with each scene, and print the row
latency_row() {
	local name

	: >/tmp/scenes
	for name in $scenes; do
		"${@:2}" "$name" || return
	done
	jq -sc --arg system "$1" --argjson floor_us "$floor_us" 'add | { $system, $floor_us,
		commits: first(.[]).commits, scenes: map_values(({ median: .latency_instructions,
			p99: .latency_p99_instructions, p999: .latency_p999_instructions,
			worst: .latency_max_instructions } |
			map_values(. / 1000 | round)) + { instructions_per_commit } +
			({ bulk_rate } | map_values(values))) }' /tmp/scenes
}

# latency-joined: the group of "cluster join", with the service and an application at each node.

latency_joined_begin() {
	disk_us=$write_us joined_prepare && latency_prepare disks && joined_start &&
		joined_host 2 at 2 app follow && joined_host 3 at 3 app follow && sleep 1
}

latency_joined_end() {
	joined_stop
	latency_end
}

joined_scene() {
	joined_host 1 scene "$1" ip netns exec n1 app append joined "$(count 500 1)" 1 &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2
}

latency-joined_run() {
	local scenes='quiet loops cgroups writeback' rc=0

	latency_joined_begin && latency_row latency-joined joined_scene || rc=1
	latency_joined_end
	return $rc
}

# latency-cached: the same on disks with a write cache, whose flushes kblockd sends.

# workers POLICY PRIORITY: the command of journal.rst
workers() {
	pgrep '^kworker/[0-9]+:[0-9]+H' | xargs -n 1 chrt "$1" -p "$2"
}

cached_scene() {
	local rc=0

	[ "$1" != remedy ] || workers -f 1 || return
	joined_scene "$1" || rc=1
	[ "$1" != remedy ] || workers -o 0 || rc=1
	return $rc
}

latency-cached_run() {
	local scenes='quiet loops remedy' rc=0

	cached latency_joined_begin && latency_row latency-cached cached_scene || rc=1
	latency_joined_end
	return $rc
}

# latency-memory: a volatile group with a key. latency-burst: the first 32 values of 4 KiB that such
# a group gets, all at once.

# memory_scene BYTES OUTSTANDING COUNT SCENE
memory_scene() {
	local rc=0

	auth='key /tmp/key plaintext' groups 3 1 &&
		scene "$4" ip netns exec n1 load paxos-volatile 3 "${@:1:3}" g1 || rc=1
	groups_end 3 1
	return $rc
}

# memory_run NAME BYTES OUTSTANDING COUNT
memory_run() {
	local rc=0

	paxos-key_begin && latency_begin && latency_row "$1" memory_scene "${@:2}" || rc=1
	latency_end
	paxos-key_end
	return $rc
}

latency-memory_run() {
	memory_run latency-memory 64 1 "$(count 500 1)"
}

latency-burst_run() {
	scenes=quiet WARM=0 memory_run latency-burst 4096 32 32
}

# The other systems. $priority is a command that starts their servers, see "at".

# raft_scene DIRECTORY SCENE: node I has its files below ${DIRECTORY}I
raft_scene() {
	local i rc=0

	for i in 3 2 1; do
		mkdir -p "$1$i/raft"
		at $i raft-server $i 3 "$1$i/raft" /tmp/raft.socket
	done
	for i in {1..200}; do
		[ -e /tmp/raft.socket ] || sleep 0.1
	done
	scene "$2" load raft 3 64 1 "$(count 500 1)" /tmp/raft.socket || rc=1
	end_all
	rm -rf /tmp/raft.* "$1"?/raft
	return $rc
}

# raft_latency NAME DIRECTORY [disks]
raft_latency() {
	local rc=0

	latency_begin "${@:3}" && latency_row "$1" raft_scene "$2" || rc=1
	latency_end
	return $rc
}

latency-raft-normal_run() {
	raft_latency latency-raft-normal /tmp/disk. disks
}

latency-raft-rt_run() {
	priority='chrt -f 1' raft_latency latency-raft-rt /tmp/disk. disks
}

latency-raft-memory-normal_run() {
	raft_latency latency-raft-memory-normal /tmp/raft.
}

latency-raft-memory-rt_run() {
	priority='chrt -f 1' raft_latency latency-raft-memory-rt /tmp/raft.
}

etcd_scene() {
	local leader

	leader=$(etcd_find 3) &&
		scene "$1" ip netns exec "n$leader" load etcd 3 64 1 "$(count 500 1)" 127.0.0.1
}

etcd_latency() {
	local rc=0

	latency_begin disks && etcd_begin 3 /tmp/disk. && latency_row "$1" etcd_scene || rc=1
	latency_end
	return $rc
}

latency-etcd_run() {
	etcd_latency latency-etcd
}

latency-etcd-rt_run() {
	priority='chrt -f 1' etcd_latency latency-etcd-rt
}
