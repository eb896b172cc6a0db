# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The network on which all systems are measured. Node I has the address 10.0.0.I in the namespace
# nI, and is connected to every other node by a pair of veth devices. There is no bridge, because
# its work would add to the results. Neighbour entries are permanent, so no node sends ARP requests.

mac() {
	printf '02:00:00:00:%02x:%02x' "$1" "$2"
}

# network N MTU: replace the network, and set $mtu
network() {
	local n=$1 i k

	network_end
	mtu=$2
	for ((i = 1; i <= n; i++)); do
		echo "netns add n$i"
		for ((k = 1; k < i; k++)); do
			echo "link add to$i netns n$k address $(mac "$k" "$i") type veth" \
				"peer name to$k netns n$i address $(mac "$i" "$k")"
		done
	done >/tmp/ip
	ip -batch /tmp/ip || return
	for ((i = 1; i <= n; i++)); do
		{
			echo "addr add 10.0.0.$i/32 dev lo"
			echo "link set lo up"
			for ((k = 1; k <= n; k++)); do
				[ $i -ne $k ] || continue
				echo "link set to$k mtu $mtu up"
				echo "route add 10.0.0.$k/32 dev to$k src 10.0.0.$i"
				echo "neigh add 10.0.0.$k dev to$k lladdr $(mac "$k" "$i")" \
					"nud permanent"
			done
		} >/tmp/ip
		ip -n "n$i" -batch /tmp/ip || return
	done
}

network_end() {
	local name

	for name in /run/netns/n*; do
		[ ! -e "$name" ] || ip netns del "${name##*/}"
	done
}
