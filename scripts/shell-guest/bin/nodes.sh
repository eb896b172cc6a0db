# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the commands of "make shell".

# shellcheck disable=SC2034	# the commands read it
tracing=/sys/kernel/tracing/instances/shell
# An emulated machine may stand still for a second, and its user may delay the links.
timers=(heartbeat 500 timeout 3000 5000)
alone=()
[ "$NODES" != 1 ] || alone=(alone)

die() {
	echo "${0##*/}: $1" >&2
	exit 1
}

# check_nodes N...
check_nodes() {
	local node

	for node; do
		[[ $node == [1-$NODES] ]] || die "invalid node \"$node\": expected 1 to $NODES"
	done
}

is_down() {
	[ -e "/run/nodes/$1.down" ]
}

check_joined() {
	[ "$JOIN" = 1 ] || die 'this command needs "make shell JOIN=1"'
}

check_all_up() {
	local node

	for ((node = 1; node <= NODES; node++)); do
		on "$node" true
	done
}

# enter N COMMAND...: become that command in the namespaces of a node
enter() {
	exec nsenter --net="/run/netns/n$1" --mount="/run/nodes/$1" env -C "$PWD" -- "${@:2}"
}

# retry ATTEMPTS COMMAND...: only the last attempt prints its output
retry() {
	local left

	for ((left = $1; left > 1; left--)); do
		! "${@:2}" >/dev/null 2>&1 || return 0
		sleep 0.3
	done
	"${@:2}"
}

# join_group NAME
join_group() {
	local node hosts=()

	for ((node = 1; node <= NODES; node++)); do
		hosts+=("10.0.0.$node")
	done
	paxosctl cluster create "$1" "${hosts[@]}" file "/run/$1.cluster" "${timers[@]}" || return
	for ((node = 1; node <= NODES; node++)); do
		on "$node" paxosctl cluster join "/run/$1.cluster" "${alone[@]}" timeout 60000 || return
	done
}

# start_kv N: start paxos-kv on the group that "start-kv" has recorded
start_kv() {
	setsid on "$1" paxos-kv "$(</run/nodes/kv)" </dev/null >>"/run/nodes/$1.kv.log" 2>&1 &
	echo $! >"/run/nodes/$1.kv.pid"
}

# start_node N: do what systemd would do at a boot
start_node() {
	if [ "$JOIN" = 1 ]; then
		# The stores of paxos-kv share the disk, and so the power failures, of the journals.
		on "$1" busybox sh -ec 'mkdir -p /var/lib/paxos/.kv
			mount --bind /var/lib/paxos/.kv /var/lib/paxos-kv'
		setsid --fork on "$1" paxosctl service run </dev/null >>"/run/nodes/$1.log" 2>&1
		[ ! -e /run/nodes/kv ] || start_kv "$1"
	else
		on "$1" paxosctl -b "/run/nodes/$1.conf"
	fi
}

# message_type NAME: print its number on the wire. The format of a tracepoint lists the names.
message_type() {
	local rest names=

	rest=$(</sys/kernel/tracing/events/paxos/paxos_send/format)
	rest=${rest%REC->refusal*}
	while [[ $rest =~ \{\ ([0-9]+),\ \"([a-z-]+)\"(.*) ]]; do
		if [ "${BASH_REMATCH[2]}" = "${1,,}" ]; then
			echo "${BASH_REMATCH[1]}"
			return
		fi
		names+=" ${BASH_REMATCH[2]}" rest=${BASH_REMATCH[3]}
	done
	die "invalid type \"$1\": expected one of$names"
}
