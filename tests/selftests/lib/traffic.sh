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

# fragments NODE...: the number of IP fragments that these nodes have made
fragments() {
	local i

	for i; do
		ip netns exec "n$i" nstat -asz IpFragCreates Ip6FragCreates
	done | awk '{ sum += $2 } END { print sum + 0 }'
}

# drop_trains NODE ingress|egress: the bridge drops packets of 2 KiB or more from or to this node
drop_trains() {
	tc -n br -batch - <<-EOF
		qdisc add dev p$1 clsact
		filter add dev p$1 $2 prio 1 protocol ip u32 match u16 0 0xf800 at 2 action ok
		filter add dev p$1 $2 prio 2 protocol ip u32 match ip protocol 17 0xff action drop
		filter add dev p$1 $2 prio 3 protocol ipv6 u32 match u16 0 0xf800 at 4 action ok
		filter add dev p$1 $2 prio 4 protocol ipv6 u32 match ip6 protocol 17 0xff action drop
	EOF
}

# An unread socket holds more memory than UDP may then use.
exhaust_udp_memory() {
	ip netns exec n3 python3 -c 'if True:
		import signal, socket
		sockets = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(100)]
		for one in sockets:
			one.bind(("127.0.0.1", 0))
			one.sendto(bytes(60000), one.getsockname())
		print("full", flush=True)
		signal.pause()' >"$work/unread" &
	wait_for 30 grep -q full "$work/unread"
	echo 1 1 1 >/proc/sys/net/ipv4/udp_mem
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
