# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests of network paths: tunnels, devices and offloads. The group has the
# voters 1, 2 and 3.

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

# restart_cluster FAMILY: a new network and a new group. Node I also gets the addresses 10.1.0.I and
# fd01::I, for the ends of tunnels.
restart_cluster() {
	local i

	family=$1
	delete_groups
	network_end
	network 1 2 3
	for i in 1 2 3; do
		ip -n "n$i" -batch - <<-EOF
			addr add 10.1.0.$i/24 dev eth0
			addr add fd01::$i/64 dev eth0 nodad
		EOF
	done
	cluster "1 2 3" "" "${patient[@]}"
}

# outer FAMILY NODE: the address of the node's end of a tunnel
outer() {
	if [ "$1" = 4 ]; then
		echo "10.1.0.$2"
	else
		echo "fd01::$2"
	fi
}

# fragments NODE: the number of IP fragments that the node has made
fragments() {
	ip netns exec "n$1" nstat -asz IpFragCreates Ip6FragCreates |
		awk '{ sum += $2 } END { print sum + 0 }'
}

# same_hash NODE...: these nodes have decided the same values as node 1
same_hash() {
	local want i

	want=$(field 1 hash)
	for i; do
		[ "$(field "$i" hash)" = "$want" ] || return
	done
}

# exchange_values: node 2 submits short and long values, so that each kind of message is sent in
# datagrams of the full size. Node 3 misses the values and must catch up.
exchange_values() {
	local before

	before=$(field 1 prefix)
	{
		lines 300 short
		printf '%01024d\n%01100d\n%032768d\n' 1 2 3
	} >"$work/values"
	force_leader 1
	tc -n n3 qdisc add dev eth0 ingress
	tc -n n3 filter add dev eth0 ingress u32 match u32 0 0 action drop
	timeout 60 paxosctl -n n2 log append "$group" - <"$work/values"
	tc -n n3 qdisc del dev eth0 ingress
	wait_for 20 prefix_reached 1 $((before + 303))
	wait_for 60 same_hash 2 3
}
