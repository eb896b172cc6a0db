# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# fault-*: the longest Put of an open-loop client at node 2, while another host has a fault. That
# host's links have four times the rate of the writes. The log has 1 MiB, and the store over twice
# as much. NAME_run prints the row NAME. The scenes:
#   quiet      no fault
#   stopped    its server is stopped for five turns of the log, and starts again
#   hung       its server hangs for four seconds
#   lost       its server has lost the store
#   backup     it saves a backup on a slow disk
#   replaced   its disk is replaced

# shellcheck disable=SC2034,SC2154	# the parts of the bench share their variables

slow_disk=/sys/kernel/config/nullb/slow

slow_disk_begin() {
	mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config || return
	mkdir $slow_disk && echo 64 >$slow_disk/size && echo 2 >$slow_disk/irqmode &&
		echo 10000000 >$slow_disk/completion_nsec && echo 1 >$slow_disk/memory_backed &&
		echo 1 >$slow_disk/power && mkfs.ext4 -q -b 4096 -N 64 /dev/slow &&
		mount -m -o sync,noinit_itable /dev/slow /tmp/slow
}

slow_disk_end() {
	umount /tmp/slow
	rmdir $slow_disk
}

# victim COMMAND...
victim() {
	joined_host "$victim" ip netns exec "n$victim" "$@"
}

# victim_pid PATTERN: its process of such a name
# shellcheck disable=SC2053	# it is a pattern
victim_pid() {
	local pid

	for pid in "${pids[@]}"; do
		[ "$(ip netns identify "$pid" 2>/dev/null)" != "n$victim" ] ||
			[[ $(<"/proc/$pid/comm") != $1 ]] || { echo "$pid" && return; }
	done
	return 1
}

# victim_end PATTERN
victim_end() {
	local pid i

	pid=$(victim_pid "$1") && kill "$pid" || return
	wait "$pid"
	for i in "${!pids[@]}"; do
		[ "${pids[i]}" != "$pid" ] || unset "pids[i]"
	done
}

# kv_is_ready NODE
kv_is_ready() {
	local tries

	for ((tries = 0; tries < 60; tries++)); do
		# shellcheck disable=SC2016	# the inner shell expands it
		ip netns exec "n$1" bash -c 'exec 5<>/dev/tcp/127.0.0.1/2379 &&
			printf "GET /readyz HTTP/1.1\r\n\r\n" >&5 && read -r _ status _ <&5 &&
			[ "$status" = 200 ]' 2>/dev/null && return
		sleep 1
	done
	return 1
}

fault_replace() {
	local joining

	victim_end paxos-kv && victim_end 'paxos[cd]*' && rm -rf "/tmp/disk.$victim"/* || return
	joined_host "$victim" at "$victim" paxosctl service run
	victim paxosctl cluster join /tmp/joined/hosts timeout 100000 >&2 &
	joining=$!
	sleep 1
	kv_at "$victim"
	wait $joining
}

fault_make() {
	local pid

	case $1 in
	stopped) victim_end paxos-kv && sleep 12 && kv_at "$victim" ;;
	hung) pid=$(victim_pid paxos-kv) && kill -STOP "$pid" && sleep 4 && kill -CONT "$pid" ;;
	lost) victim_end paxos-kv && rm -r "/tmp/disk.$victim/kv" && kv_at "$victim" ;;
	backup) victim paxosctl backup save g1 /tmp/slow/backup >&2 ;;
	replaced) fault_replace ;;
	esac
}

# The log holds 480 of these Puts.
fault_scene() {
	local puts=1200 client rc=0

	[ "$1" != stopped ] || puts=3300
	[ "$1" != hung ] || puts=1700
	joined_lead || return
	RATE=200 WARM=20 ip netns exec n2 chrt -f 50 timeout 600 \
		load etcd 3 1000 1 "$(count $puts 1)" 127.0.0.1 >/tmp/run &
	client=$!
	sleep 0.5
	fault_make "$1" || rc=1
	wait $client && [ $rc = 0 ] && echo "{ \"$1\": $(</tmp/run) }" >>/tmp/scenes &&
		kv_is_ready "$victim"
}

# fault_row NAME VICTIM
fault_row() {
	local scenes='quiet stopped hung lost backup replaced' victim=$2 i rc=0
	local joined_options=(window 64 window-bytes 131072 log-size 1M)
	local -x ETCD_KEYS=2400

	kv_latency_begin && slow_disk_begin && ip netns exec n1 paxos-kv --set history=100 >&2 &&
		ip netns exec n1 load etcd 3 1000 32 "$ETCD_KEYS" 127.0.0.1 >/dev/null &&
		rm /tmp/joined/hosts &&
		joined_host 2 paxosctl -n n2 cluster export g1 file /tmp/joined/hosts >&2 || rc=1
	for i in 1 2 3; do
		# That burst may have left a server behind.
		sleep 2 && kv_is_ready $i || rc=1
		[ $i = "$victim" ] || tc -n n$i qdisc change dev "to$victim" root netem \
			delay "${link_us}us" rate 8mbit limit 100 || rc=1
	done
	[ $rc = 0 ] && latency_row "$1" fault_scene || rc=1
	slow_disk_end
	latency_joined_end
	return $rc
}

fault-follower_run() {
	fault_row fault-follower 3
}

fault-leader_run() {
	fault_row fault-leader 1
}
