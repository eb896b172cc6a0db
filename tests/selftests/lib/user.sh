# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Runs programs as an ordinary user in new namespaces. Source lib.sh first.

# shellcheck disable=SC2034,SC2154	# the tests and lib.sh share these variables
as_user=(setpriv --reuid 1000 --regid 1000 --clear-groups unshare -Urn)

# Leave packets of a deleted group in a queue that sends nothing, until the process $keeper ends.
# This needs the modules dummy and sch_plug.
hold_packet() {
	echo 1 >/proc/sys/net/paxos/max_user_groups
	: >"$work/keeper"
	"${as_user[@]}" bash -ec 'ip link add eth0 up type dummy
		ip addr add 10.0.0.1/24 dev eth0
		tc qdisc add dev eth0 root plug limit 100000
		paxosctl group add held id 1 node 1 local 10.0.0.1 volatile auth none
		paxosctl member add held node 2 addr 10.0.0.2
		sleep 2
		paxosctl group del held force
		echo deleted
		exec sleep infinity' >"$work/keeper" &
	keeper=$!
	wait_for 60 grep deleted "$work/keeper"
}
