# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# clients-near, clients-far: many clients, long values and lost datagrams, on links of 50 us and of
# 5 ms. The group is the joined one of latency.sh, after a trim. The rows *-etcd have the same
# scenes, with a Put for an append and a Range for a read. $SCENES selects scenes. Each result is at
# once added to build/bench/vm/scenes.

# shellcheck disable=SC2034,SC2154	# the parts of the guest share their variables

# GROUP SCENE LOSS NODE COMMAND... The scenes of a GROUP run in this order on one group. Each link
# loses one datagram in LOSS, or none for 0. The client is at NODE.
near_scenes=(
	'kv	ranges_rare_loss	1000	follower	at_rate 2000 ranges 4000'
	'kv	ranges_loss		100	follower	at_rate 2000 ranges 2000'
	'kv	puts_loss		100	follower	at_rate 500 puts 2000 64'
	'slow	range_beside_puts	0	follower	beside_short_puts ranges 200'
	'app	heard			0	leader		heard_appends 2000'
	'app	append_loss		100	follower	lone append 2000 64'
	'app	read_loss		100	follower	lone read 2000 64'
	'app	append_4k		100	follower	lone append 2000 4096'
	'app	append_32k		100	follower	lone append 2000 32000'
	'app	append_down		100	leader		one_down lone append 2000 64'
	'app	read_down		100	leader		one_down lone read 2000 64'
)
far_scenes=(
	'kv	ranges_leader		0	leader		at_rate 200 ranges 2000'
	'kv	ranges			0	follower	at_rate 200 ranges 2000'
	'kv	ranges_1000		0	follower	at_rate 1000 ranges 1000'
	'kv	put_32k			0	follower	rare_puts 21 32000'
	'kv	put_1m			0	follower	rare_puts 9 1000000'
	'kv	put_beside_1m		0	follower	beside_long_puts puts 30 64'
	'kv	puts_1k_loss		100	follower	at_rate 500 puts 2000 1024'
	'five	range_five		0	follower	ranges 60'
)

# puts COUNT BYTES
puts() {
	scene quiet ip netns exec "n$node" load etcd ${#voters[@]} "$2" 1 "$(count "$1" 1)" 127.0.0.1
}

# ranges COUNT: of the keys that write_keys has written
ranges() {
	ETCD_FIRST=5000 ETCD_KEYS=10 ETCD_RANGE=1 puts "$1" 64
}

at_rate() {
	RATE=$1 "${@:2}"
}

# These are so expensive that $COUNT does not apply.
rare_puts() {
	COUNT=0 PAUSE_US=200000 WARM=2 ETCD_KEYS=2 puts "$@"
}

# beside_writer COMMAND...: the last background process must write for as long as the command runs
beside_writer() {
	"$@" && kill "${pids[-1]}" || return
	wait "${pids[-1]}"
	unset 'pids[-1]'
}

beside_short_puts() {
	RATE=200 RATE_SEED=2 PAUSE_US=1 at "$third" load etcd 3 64 1 20000 127.0.0.1
	beside_writer "$@"
}

# Another client of the same server always has a Put of 1 MB in flight.
beside_long_puts() {
	ETCD_FIRST=6000 ETCD_KEYS=2 at "$node" load etcd 3 1000000 1 20000 127.0.0.1
	COUNT=0 WARM=2 beside_writer at_rate 40 "$@"
}

# lone append|read COUNT BYTES
lone() {
	local -x PAUSE_US=1000 VALUE_BYTES=$3

	case $system:$1 in
	# 2,000 of the longest values would take etcd many minutes, so it gets enough for a median.
	etcd:append) ETCD_KEYS=10 puts $(($3 > 4096 ? 100 : $2)) "$3" ;;
	etcd:read) ranges "$2" ;;
	*)
		applications $((leader + follower - node)) ${third:+"$third"} &&
			samples=$(count "$2" 1) app_scene "$label" "$node" "$1"
		;;
	esac
}

# heard_appends COUNT: from the start of an append until the third host's application has the value
heard_appends() {
	local samples reader

	samples=$(count "$1" 1)
	applications "$follower" || return
	joined_host "$third" ip netns exec "n$third" timeout 60 app hear heard "$samples" 1 \
		>/tmp/heard &
	reader=$!
	PAUSE_US=1000 app_scene heard_append "$node" append && wait $reader &&
		echo "{ \"heard\": $(</tmp/heard) }" >>/tmp/scenes
}

# one_down COMMAND...: the third host stays cut off afterwards
one_down() {
	local i

	for i in "$leader" "$follower"; do
		tc -n "n$i" qdisc change dev "to$third" root netem loss 100% &&
			tc -n "n$third" qdisc change dev "to$i" root netem loss 100% || return
	done
	third='' "$@"
}

# each_link ip|tc LINE...: run the lines for each end of a link, whose name replaces DEV
each_link() {
	local lines=("${@:2}") i k

	for i in "${voters[@]}"; do
		for k in "${voters[@]}"; do
			[ "$i" = "$k" ] || printf '%s\n' "${lines[@]/DEV/to$k}"
		done | "$1" -n "n$i" -batch - || return
	done
}

# with_loss N COMMAND...: netem would drop a train of datagrams or of TCP's segments as one. So the
# sending device splits each train, and the receiving one drops.
with_loss() {
	[ "$1" != 0 ] || { "${@:2}"; return; }
	each_link ip 'link set DEV gso_max_segs 1' &&
		each_link tc 'qdisc add dev DEV ingress' \
			"filter add dev DEV ingress matchall action pass random netrand drop $1" &&
		"${@:2}" &&
		each_link tc 'qdisc del dev DEV ingress' &&
		each_link ip 'link set DEV gso_max_segs 65535'
}

is_trimmed() {
	local i

	for i in "${voters[@]}"; do
		[[ $(paxosctl -j -n "n$i" group show g1) == *'"trim":'[1-9]* ]] || return
	done
}

# The values go one at a time, so that they do not widen the windows of the flows for the scenes.
trim_log() {
	local values

	for values in 200 100 50 50 50 50; do
		joined_host 1 paxosctl -n n1 bench g1 size 32000 in-flight 1 count $values force \
			>/dev/null && sleep 1 || return
		! is_trimmed || return 0
	done
	echo 'the log was not trimmed' >&2
	return 1
}

write_keys() {
	ETCD_FIRST=5000 ETCD_KEYS=10 kv_load 1 1 10 >/dev/null
}

# clients_begin GROUP
clients_begin() {
	local any_leader=1

	case $system:$1 in
	etcd:*)
		latency_begin disks && etcd_begin ${#voters[@]} /tmp/disk. &&
			etcd_find ${#voters[@]} >&2 && write_keys
		;;
	*:app) latency_joined_begin && applications 1 2 3 && trim_log ;;
	*) kv_latency_begin && write_keys && trim_log ;;
	esac
}

clients_leader() {
	if [ "$system" = etcd ]; then
		etcd_find ${#voters[@]}
	else
		paxosctl -j -n "n${leader:-1}" leader show g1 | jq -e '.[0].node'
	fi
}

# clients_scene GROUP SCENE LOSS NODE COMMAND...
clients_scene() {
	local label=$2 follower=$((leader % 3 + 1)) third=$(((leader + 1) % 3 + 1)) node

	node=${!4}
	echo "scene $label" >&2
	with_loss "$3" "${@:5}" && tail -n 1 /tmp/scenes >>"$OUT/scenes" || return
	[ "$(clients_leader)" != "$leader" ] || return 0
	echo "node $leader has lost the lead" >&2
	return 1
}

# clients_group GROUP: run its scenes from $selected on a new group
clients_group() {
	local voters=(1 2 3) write_us=$write_us floor_us leader line rc=0
	local -x MIXED=1

	[ "$1" != five ] || voters+=(4 5)
	[ "$1" != slow ] || write_us=5000
	clients_begin "$1" && leader=$(clients_leader) || rc=1
	for line in "${selected[@]}"; do
		# shellcheck disable=SC2086	# split into words
		[[ $rc != 0 || $line != "$1"* ]] || clients_scene $line || rc=1
	done
	[ "$system" = etcd ] || joined_stop
	latency_end
	return $rc
}

# clients_row NAME paxos|etcd SCENE...
clients_row() {
	local system=$2 floor_us=$((2 * link_us + write_us)) selected=() scenes='' line group name

	for line in "${@:3}"; do
		read -r group name _ <<<"$line"
		# The client of etcd's API has no watch.
		[[ $name =~ ^(${SCENES:-.*})$ && $system:$name != etcd:heard ]] || continue
		selected+=("$line")
		[[ $scenes == *"$group" ]] || scenes+=" $group"
	done
	if [ -z "$scenes" ]; then
		echo "invalid SCENES \"$SCENES\": expected a scene of $1 in tests/bench/clients.sh" >&2
		return 1
	fi
	modprobe -a sch_ingress cls_matchall act_gact && latency_row "$1" clients_group
}

clients-near_run() {
	clients_row clients-near paxos "${near_scenes[@]}"
}

clients-near-etcd_run() {
	clients_row clients-near-etcd etcd "${near_scenes[@]}"
}

clients-far_run() {
	link_us=5000 clients_row clients-far paxos "${far_scenes[@]}"
}

clients-far-etcd_run() {
	link_us=5000 clients_row clients-far-etcd etcd "${far_scenes[@]}"
}
