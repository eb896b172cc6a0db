# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# ordinary-*: the README's main table. A follower gets Puts and then Ranges, as scenes of clients.sh.
# The links take 50 us in ordinary-near, also lose 1 % in ordinary-lossy, and take 5 ms in
# ordinary-far. At a higher rate, the servers of etcd would mostly wait for the one CPU.

# ordinary_row NAME paxos|etcd LOSS COUNT
ordinary_row() {
	# A heartbeat can reveal a loss, so etcd sends as many as paxos.ko.
	SCENES='' etcd_heartbeat=10 etcd_timeout=1000 clients_row "$1" "$2" \
		"kv puts $3 follower at_rate 300 puts $4 64" \
		"kv ranges $3 follower at_rate 300 ranges $4"
}

ordinary-near_run() {
	ordinary_row ordinary-near paxos 0 1000
}

ordinary-near-etcd_run() {
	ordinary_row ordinary-near-etcd etcd 0 1000
}

ordinary-lossy_run() {
	ordinary_row ordinary-lossy paxos 100 1000
}

ordinary-lossy-etcd_run() {
	ordinary_row ordinary-lossy-etcd etcd 100 1000
}

ordinary-far_run() {
	link_us=5000 ordinary_row ordinary-far paxos 0 500
}

ordinary-far-etcd_run() {
	link_us=5000 ordinary_row ordinary-far-etcd etcd 0 500
}
