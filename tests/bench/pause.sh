# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# pause-*: the time from the loss of the leader until the next commit, on the links and disks of
# latency.sh. All packets of the leader get lost, so nothing tells the others. The other systems run
# with their default timeouts, and in the rows *-short with those of paxos.ko. In pause-quick,
# paxos.ko has a tenth of its default timeouts.

# shellcheck disable=SC2154	# latency.sh sets link_us

# links NODE [OPTION...]: print the commands of tc that change the node's links
links() {
	local k

	for k in 1 2 3; do
		[ "$1" = $k ] || echo "qdisc change dev to$k root netem delay ${link_us}us ${*:2}"
	done
}

# pause_row NAME HEARTBEAT TIMEOUT COMMAND...: call the command with the number of each trial
pause_row() {
	local trial i

	for i in 1 2 3; do
		links $i loss 100% >/tmp/cut.$i
	done
	for ((trial = $(count "${trials:-7}" 0); trial > 0; trial--)); do
		"${@:4}" "$trial" || return
		for i in 1 2 3; do
			links $i loss 0% | tc -n n$i -batch - || return
		done
	done >/tmp/pauses
	jq -sc --arg system "$1" --argjson heartbeat_ms "$2" --argjson timeout_ms "$3" \
		'{ $system, $heartbeat_ms, $timeout_ms, pauses_ms: map(. / 1e5 | round / 10) | sort }' \
		/tmp/pauses
}

# follower LEADER TRIAL: print the other two nodes in turn
follower() {
	echo $((($1 + $2 % 2) % 3 + 1))
}

joined_trial() {
	local leader node

	sleep 2
	leader=$(paxosctl -j -n n1 leader show g1 | jq -e '.[0].node') || return
	node=$(follower "$leader" "$1")
	joined_host "$node" ip netns exec "n$node" chrt -f 50 timeout 60 pause paxos "$leader" g1
}

pause-joined_run() {
	local trials=31 rc=0

	latency_joined_begin && pause_row pause-joined 10 50 joined_trial || rc=1
	latency_joined_end
	return $rc
}

# set_all SETTING...: change the group on each host
set_all() {
	local i

	for i in 1 2 3; do
		joined_host $i paxosctl -n n$i group set g1 "$@" >&2 || return
	done
}

pause-quick_run() {
	local trials=11 rc=0

	latency_joined_begin && set_all heartbeat 1 && set_all timeout 5 10 &&
		pause_row pause-quick 1 5 joined_trial || rc=1
	latency_joined_end
	return $rc
}

raft_trial() {
	local i rc=0

	for i in 1 2 3; do
		mkdir /tmp/disk.$i/raft
		at $i raft-server $i 3 /tmp/disk.$i/raft /tmp/raft.socket.$i "$1" "$2"
	done
	chrt -f 50 timeout 60 pause raft $((5 * $2)) /tmp/raft.socket. || rc=1
	end_all
	rm -rf /tmp/raft.* /tmp/disk.?/raft
	return $rc
}

# raft_pause NAME HEARTBEAT TIMEOUT
raft_pause() {
	local rc=0

	latency_begin disks && pause_row "$@" raft_trial "$2" "$3" || rc=1
	latency_end
	return $rc
}

pause-raft-default_run() {
	raft_pause pause-raft-default 100 1000
}

pause-raft-short_run() {
	raft_pause pause-raft-short 10 50
}

# etcd_trial TIMEOUT TRIAL: the old leader's connections need some seconds to recover
etcd_trial() {
	local leader

	sleep $((2 + $1 / 250))
	leader=$(etcd_find 3) && ip netns exec "n$(follower "$leader" "$2")" chrt -f 50 \
		timeout 60 pause etcd "$leader" $(($1 > 500 ? 20 : 2))
}

# etcd_pause NAME HEARTBEAT TIMEOUT
etcd_pause() {
	local rc=0

	latency_begin disks && etcd_heartbeat=$2 etcd_timeout=$3 etcd_begin 3 /tmp/disk. &&
		pause_row "$@" etcd_trial "$3" || rc=1
	latency_end
	return $rc
}

pause-etcd-default_run() {
	etcd_pause pause-etcd-default 100 1000
}

pause-etcd-short_run() {
	etcd_pause pause-etcd-short 10 50
}
