# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# latency-follower: the joined group of latency.sh, with the client at node 2 while node 1 leads.
# latency-far: the same on links of 5 ms. The rows *-etcd have etcd's Put and Range. The scenes are:
#
#   append, read         an append, and a linearizable read
#   put, range           the same through paxos-kv
#   leader               an append at node 1
#   SCENE_heard          from the start of that append until the application of node 3 has the value
#   SCENE_loops          beside eight busy loops
#   SCENE_rivalN         while node N appends 300 values a second
#   SCENE_down           while node 3 is cut off
#   SCENE_encrypt        in an encrypted group
#   SCENE_long           with values of 4 KiB

# shellcheck disable=SC2034,SC2154	# the parts of the guest share their variables

# applications NODE...: replace the applications. The first three processes are the services.
applications() {
	local i

	for i in "${pids[@]:3}"; do
		kill "$i" || return
		wait "$i"
	done
	pids=("${pids[@]:0:3}")
	for i; do
		joined_host "$i" at "$i" app follow
	done
	sleep 0.3
}

# app_scene LABEL NODE VERB [loops]
app_scene() {
	label=$1 joined_host "$2" scene "${4:-quiet}" ip netns exec "n$2" app "$3" "$1" "$samples" 1
}

# heard_scene LABEL NODE
heard_scene() {
	local reader

	applications $((3 - $2)) || return
	joined_host 3 ip netns exec n3 timeout 60 app hear "$1" "$samples" 1 >/tmp/heard &
	reader=$!
	sleep 0.3
	app_scene "$1" "$2" append && wait $reader &&
		echo "{ \"$1_heard\": $(</tmp/heard) }" >>/tmp/scenes
}

# append_and_read CONDITION [loops]
append_and_read() {
	app_scene "append_$1" 2 append "${@:2}" && app_scene "read_$1" 2 read "${@:2}"
}

# rival_scenes NODE: the rival has its rate after its warm-up, and must last until it is killed
rival_scenes() {
	applications $((4 - $1)) &&
		RATE=300 joined_host "$1" at "$1" app append rival 20000 1 && sleep 3 &&
		RIVAL=1 append_and_read "rival$1" && applications
}

down_scenes() {
	local i

	for i in 1 2; do
		tc -n n$i qdisc change dev to3 root netem loss 100% &&
			tc -n n3 qdisc change dev to$i root netem loss 100% || return
	done
	applications 1 && append_and_read down
}

plain_scenes() {
	heard_scene leader 1 && heard_scene append 2 && applications 1 3 && app_scene read 2 read
}

# put_and_range NODE
put_and_range() {
	local client=(ip netns exec "n$1" load etcd 3 64 1 "$samples" 127.0.0.1)

	label=put scene quiet "${client[@]}" &&
		label=range ETCD_KEYS=10 ETCD_RANGE=1 scene quiet "${client[@]}"
}

# group_scenes KIND
group_scenes() {
	case $1 in
	near) joined_start && plain_scenes && append_and_read loops loops ;;
	far) joined_start && plain_scenes && rival_scenes 1 && rival_scenes 3 && down_scenes ;;
	encrypt | long) joined_start && applications 1 3 && append_and_read "$1" ;;
	kv) kv_start && put_and_range 2 ;;
	esac
}

# follower_group KIND: run the scenes of that kind on a new group
follower_group() {
	local joined_traffic=plaintext rc=0

	[ "$1" != encrypt ] || joined_traffic=encrypt
	[ "$1" != long ] || local -x VALUE_BYTES=4096
	disk_us=$write_us joined_prepare && latency_prepare disks && group_scenes "$1" &&
		paxosctl -j -n n1 leader show g1 | jq -e '.[0].node == 1' >&2 || rc=1
	latency_joined_end
	return $rc
}

follower_etcd() {
	local leader rc=0

	latency_begin disks && etcd_begin 3 /tmp/disk. && leader=$(etcd_find 3) &&
		put_and_range $((leader % 3 + 1)) && [ "$(etcd_leader 3)" = "$leader" ] || rc=1
	latency_end
	return $rc
}

latency-follower_run() {
	samples=$(count 300 1) scenes='near kv' latency_row latency-follower follower_group
}

latency-follower-etcd_run() {
	samples=$(count 100 1) scenes=etcd latency_row latency-follower-etcd follower_etcd
}

far_row() {
	link_us=5000 samples=$(count 60 1) latency_row "$@"
}

latency-far_run() {
	scenes='far encrypt long kv' far_row latency-far follower_group
}

latency-far-etcd_run() {
	scenes=etcd far_row latency-far-etcd follower_etcd
}
