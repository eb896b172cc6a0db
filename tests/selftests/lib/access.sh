# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# These functions run the service, and programs without privileges that use its sockets. A test must
# source lib.sh before this file. The programs run as the user $uid, who may write $home.
#
# To get the pid of a program in the background, write: EXEC=exec as_user NODE COMMAND... &

# shellcheck disable=SC2034,SC2154	# lib.sh shares its variables

declare -A service=()
uid=65534
home=$work/home
chmod 755 "$work"
install -d -o $uid -g $uid "$home"

# serve NODE...: start the service, which runs the candidate and the helper too. Its output goes to
# $work/helper.NODE. A service that a case starts ends with the case.
serve() {
	local i

	for i; do
		rm -f "$work/run$i"/*/read
		PAXOS_CONFIG_DIR=$work/etc$i PAXOS_RUN_DIR=$work/run$i \
			paxosctl -n "n$i" service run >>"$work/helper.$i" 2>&1 &
		service[$i]=$!
	done
}

# listens NODE: the service has made the sockets of the group, of which "read" is the last
listens() {
	[ -S "$work/run$1/$group/read" ]
}

# allow NODE [WORD...]: the words of "service allow", by default for the user $uid. The service
# must have been started, and the group added. Returns when programs can connect.
allow() {
	local node=$1

	shift
	[ $# -gt 0 ] || set -- user $uid
	wait_for 60 listens "$node"
	PAXOS_CONFIG_DIR=$work/etc$node PAXOS_RUN_DIR=$work/run$node \
		paxosctl -n "n$node" service allow "$group" "$@"
}

# as_user NODE COMMAND...: without capabilities, in the node's network namespace
as_user() {
	HOME=$home PAXOS_RUN_DIR=$work/run$1 ${EXEC:-} /tmp/bin/enter "/run/netns/n$1" \
		setpriv --reuid $uid --regid $uid --clear-groups --no-new-privs "${@:2}"
}

# in_container NODE COMMAND...: as root of a new user namespace, without a network, and with an
# empty /run into which the group's directory is mounted
in_container() {
	# shellcheck disable=SC2016	# the inner shell expands the variables
	as_user "$1" unshare --map-root-user --net --mount sh -ec '
		mount -n -t tmpfs none /run
		mount -n -m --bind "$PAXOS_RUN_DIR/$0" "/run/paxos/$0"
		unset PAXOS_RUN_DIR PAXOS_STATE_DIR
		exec "$@"' "$group" "${@:2}"
}
