# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts that run paxos-kv as an ordinary user, on its default port. A test sources lib.sh before this
# file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/joined.sh"

top=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
server=()

# post HOST PATH [BODY]: print the answer; fails unless its status is 200
post() {
	on "$1" busybox wget -qO - ${3:+--post-data "$3"} "http://127.0.0.1:2379$2"
}

is_ready() {
	post "$1" /readyz
}

# start_servers HOST...
start_servers() {
	local i

	for i; do
		ctl "$i" service allow "$group" user 4000 min-size 17G keep
		chmod 755 "$work/disk/$i"
		install -d -o 4000 "$work/disk/$i/kv"
		EXEC='exec' on "$i" setpriv --reuid 4000 --regid 4000 --clear-groups \
			paxos-kv --data "$work/disk/$i/kv" "$group" >>"$work/application.$i" 2>&1 &
		server[i]=$!
	done
}

await_servers() {
	local i

	for i; do
		wait_for 40 is_ready "$i"
	done
}

# leave_under_server HOST: delete the group, and keep the server running. It would end if it saw
# that "cluster leave" has revoked its permission.
leave_under_server() {
	kill -STOP "${server[$1]}"
	ctl "$1" cluster leave "$group" force
	ctl "$1" service allow "$group" user 4000 min-size 17G
	kill -CONT "${server[$1]}"
}

# kill_servers SIGNAL HOST...
kill_servers() {
	local i

	for i in "${@:2}"; do
		kill "-$1" "${server[i]}"
		wait "${server[i]}" || [ "$1" = KILL ]
	done
}

# client MODE ARGUMENT...
client() {
	PYTHONPATH=$top/tests/kv ${EXEC:-} python3 -SB "$top/tests/selftests/programs/kv_client.py" "$@"
}
