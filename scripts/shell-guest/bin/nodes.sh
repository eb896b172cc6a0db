# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the commands of "make shell".

# shellcheck disable=SC2034	# the commands read it
tracing=/sys/kernel/tracing/instances/shell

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

# start_node N: do what systemd would do at a boot
start_node() {
	if [ "$JOIN" = 1 ]; then
		setsid --fork on "$1" paxosctl service run </dev/null >>"/run/nodes/$1.log" 2>&1
	else
		on "$1" paxosctl group sync "/run/nodes/$1.conf" keep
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
