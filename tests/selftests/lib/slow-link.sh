# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests of the congestion control. They give each host's interface a rate and a
# queue, as every real interface has and veth has not. No link loses anything by itself. A test must
# source lib.sh before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables

declare -A queues=([fq_codel]=fq_codel [short]='pfifo limit 50' [long]='pfifo limit 10000'
	[usual]='pfifo limit 1000')
declare -A ballot=() offered=() moved=()
groups=()
run_options=()	# for "leader run"
log_size=128M

# slow_check NAME FUNCTION [ARG...]: like check, but skip the case unless NAME matches $CASE
slow_check() {
	[[ ! $1 =~ ${CASE:-.} ]] || LIMIT=90 check "$@"
}

# The state of the nodes would hide the figures.
show_nodes() {
	:
}

# add_group NAME ID PORT [OPTION...]: a group of the nodes 1, 2 and 3, with node 1 as its leader
add_group() {
	local i j store

	for i in 1 2 3; do
		store=${journals:+journal $journals$i}
		{
			echo "group add $1 id $2 node $i local 10.0.0.$i:$3 ${store:-volatile}" \
				"$auth ${*:4}"
			for j in 1 2 3; do
				[ $j = $i ] || echo "member add $1 node $j addr 10.0.0.$j:$3"
			done
		} >"$work/join"
		ctl $i -b "$work/join"
	done
	ctl 1 group init "$1" timeout 30000
	paxosctl -t -n n1 leader run "$1" "${run_options[@]}" >"$work/run.$1.1" 2>&1 &
	wait_for 20 led_by_1 "$1"
	for i in 2 3; do
		paxosctl -t -n "n$i" leader run "$1" "${run_options[@]}" >"$work/run.$1.$i" 2>&1 &
	done
	groups+=("$1")
}

led_by_1() {
	[ "$(leader_at 2 "$1")" = 1 ] && [ "$(leader_at 3 "$1")" = 1 ]
}

# begin_one [OPTION...]: a new network with the group g
begin_one() {
	local pid

	for pid in $(jobs -p); do
		kill -KILL "$pid" 2>/dev/null || :
		wait "$pid" 2>/dev/null || :
	done
	delete_groups
	network_end
	network 1 2 3 4
	groups=()
	add_group g 7 3577 log-size "$log_size" "$@"
}

# begin DELAY_MS [OPTION...]: a new network with the group g, which gets the options, and the groups
# h (same port) and k (own port). The election timeouts are the defaults plus one round trip.
begin() {
	local timeouts=()

	[ "$1" = 0 ] || timeouts=(timeout $((50 + 2 * $1)) $((100 + 2 * $1)))
	begin_one "${timeouts[@]}" "${@:2}"
	add_group h 8 3577 log-size 128M "${timeouts[@]}"
	add_group k 9 3578 "${timeouts[@]}"
}

# limit NAMESPACE DEVICE MBIT QUEUE
limit() {
	tc -n "$1" -batch - <<-END
		qdisc add dev $2 root handle 1: tbf rate $3mbit burst 32k limit 100m
		qdisc add dev $2 parent 1: handle 2: ${queues[$4]}
	END
}

# shape MBIT QUEUE DELAY_MS: the delay applies in each direction. It is in the bridge, because in
# the sender's qdisc it would count as a part of the sender's queue.
shape() {
	local i

	for i in 1 2 3; do
		limit "n$i" eth0 "$1" "$2"
	done
	[ "$3" = 0 ] || netem "1 2 3 4" delay "$3ms" limit 100000
}

ballot_of() {
	value ballot "$(ctl 1 -j leader show "$1")" || :
}

# watch_leaders: let the candidates settle, and note the state for leaders_stayed
watch_leaders() {
	local name

	pause 0.5
	for name in "${groups[@]}"; do
		led_by_1 "$name" || fail "node 1 does not lead $name before the load"
		ballot[$name]=$(ballot_of "$name")
	done
	grep -H '' "$work"/run.* >"$work/reported"
}

# No group has another ballot, and no candidate has reported anything, such as a missing leader.
leaders_stayed() {
	local name changed=

	for name in "${groups[@]}"; do
		[ "$(ballot_of "$name")" = "${ballot[$name]}" ] || changed+=" $name"
	done
	grep -H '' "$work"/run.* | grep -vxFf "$work/reported" >"$work/news" || :
	note "groups with another leader:${changed:- none};" \
		"$(wc -l <"$work/news") reports of candidates"
	head -n 6 "$work/news"
	[[ -z $changed && ! -s $work/news ]] || fail 'a leader was lost'
}

# traffic NODE: print the bytes that the host has passed to its queue (without Ethernet headers),
# the bytes that have left the queue, and the bytes that the host has received
traffic() {
	# shellcheck disable=SC2016	# awk's variables
	ip netns exec "n$1" awk '
		$1 == "IpExt:" && $9 ~ /^[0-9]/ { offered = $9 }
		$1 == "eth0:" { received = $2; moved = $10 }
		END { print offered, moved, received }' /proc/net/netstat /proc/net/dev
}

# rate SECONDS: print how many values the slowest of the three nodes decides in a second
rate() {
	local i from=() begun=()

	for i in 1 2 3; do
		from[i]=$(field $i prefix) begun[i]=${EPOCHREALTIME/./}
	done
	pause "$1"
	for i in 1 2 3; do
		echo $((1000000 * ($(field $i prefix) - from[i]) / (${EPOCHREALTIME/./} - begun[i])))
	done | sort -n | sed -n 1p
}

# listens: has iperf3 started at node 4?
listens() {
	ip netns exec n4 grep -q ':1451 00000000:0000 0A' /proc/net/tcp
}

# received: bytes that node 4 has received. It is not a member, and only gets the TCP flow.
received() {
	traffic 4 | awk '{ print $3 }'
}

# make_values BYTES COUNT: the input for "log append"
make_values() {
	local line

	printf -v line '%0*d' "$1" 0
	head -n "$2" <(yes "$line") >"$work/values"
}

# measure SECONDS NODE COMMAND...: run the command at the node, with the values as its input, and
# kill it after SECONDS. Sets $status, $took in us, and $offered and $moved for the nodes 1 and 2.
measure() {
	local i begun a b

	for i in 1 2; do
		read -r "offered[$i]" "moved[$i]" _ < <(traffic $i)
	done
	status=0
	rm -rf "$PAXOS_STATE_DIR"
	begun=${EPOCHREALTIME/./}
	timeout -s KILL "$1" ip netns exec "n$2" "${@:3}" <"$work/values" >"$work/output" ||
		status=$?
	took=$((${EPOCHREALTIME/./} - begun))
	for i in 1 2; do
		read -r a b _ < <(traffic $i)
		offered[$i]=$((a - offered[$i]))
		moved[$i]=$((b - moved[$i]))
	done
}

# bulk KIND MBIT QUEUE DELAY_MS BYTES COUNT: append values at the "leader", at a "follower", or at a
# follower in "fast" rounds. Compare the run with one on unlimited links. Rates are in kbit/s.
bulk() {
	local kind=$1 mbit=$2 queue=$3 delay=$4 bytes=$5 count=$6
	local at=2 busiest=1 trips=1 open=1024 options=() program=(paxosctl log append g -)
	local -A needed
	local possible window rate i percent rc=0

	case $kind in
	leader) at=1 ;;
	follower) trips=2 ;;
	# With more than 32 undecided values, a node uses classic rounds.
	fast) busiest=2 open=32 options=(fast) program=(pump g "$count" "$bytes" 32) ;;
	esac
	make_values "$bytes" "$count"
	begin "$delay" "${options[@]}"
	watch_leaders
	measure 10 $at "${program[@]}"
	[ "$status" = 0 ] || fail "status $status on unlimited links"
	needed=([1]=${offered[1]} [2]=${offered[2]})
	possible=$((8000 * moved[$busiest] / took))
	note "unlimited: $((took / 1000)) ms, $possible kbit/s"
	possible=$((possible < 1000 * mbit ? possible : 1000 * mbit))
	if [ "$delay" != 0 ]; then
		open=$((open < (8 << 20) / bytes ? open : (8 << 20) / bytes))
		window=$((8 * moved[$busiest] * open / count / (2 * trips * delay)))
		possible=$((window < possible ? window : possible))
	fi

	begin "$delay" "${options[@]}"
	shape "$mbit" "$queue" "$delay"
	watch_leaders
	measure $((2 * 8 * moved[$busiest] / possible / 1000 + 1)) $at "${program[@]}"
	rate=$((8000 * moved[$busiest] / took))
	note "limited: status $status after $((took / 1000)) ms;" \
		"$rate of $possible kbit/s, $((100 * rate / possible)) %"
	[ "$status" = 0 ] || fail "status $status" || rc=1
	[ $((100 * rate)) -ge $((80 * possible)) ] || fail 'less than 80 % of the rate' || rc=1
	for ((i = 1; i <= at; i++)); do
		percent=$((100 * offered[$i] / needed[$i]))
		note "node $i sent ${offered[$i]} bytes, $percent % of ${needed[$i]}"
		[ $((100 * offered[$i])) -le $((115 * needed[$i])) ] ||
			fail "node $i sent more than 115 %" || rc=1
	done
	if [ "$kind" = fast ]; then
		i=$(count $at fast-decided)
		note "$i of $count values had a fast quorum"
		[ "$i" -gt 0 ] || fail 'no fast round' || rc=1
	fi
	leaders_stayed && return "$rc"
}

modprobe -a sch_tbf sch_fq_codel
