# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts that look like those of the manual. Host "a" is node 1, and has its own /etc, /run, /var/lib
# and processes. The end of a case kills its hosts. A test sources lib.sh before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the test share their variables
. "$(dirname "${BASH_SOURCE[0]}")/joined.sh"

top=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
declare -A number=([a]=1 [b]=2 [c]=3 [d]=4) init=()
export HOSTS=$work/disk JOURNALS=$work/helper UNITS=$top/userspace/systemd
unset PAXOS_STATE_DIR PAXOS_RUN_DIR

# The pages name the last three programs as the reader's own.
install_programs() {
	local bin=/usr/local/bin name

	mkdir -p $bin
	for name in init modprobe reboot scp ssh systemctl; do
		ln -s "$top/tests/selftests/programs/manual-host.sh" $bin/$name
	done
	ln -s "$top"/examples/{sum,floating-address} $bin
	# shellcheck disable=SC2016	# the program expands it
	printf '#!/bin/sh\necho "token ${PAXOS_TOKEN:?}"\n' | tee $bin/backup >$bin/primary
	printf '#!/bin/sh\nexec cat\n' >$bin/process-orders
	chmod 755 $bin/{backup,primary,process-orders}
}

# enter HOST USER: put the words that run a command there into $enter; "-" is outside all hosts
enter() {
	enter=()
	[ "$1" != - ] || return 0
	export HOME=$HOSTS/$1/home JOURNAL=$JOURNALS.$1
	enter=(nsenter -t "${init[$1]}" --net --mount "--pid=/proc/${init[$1]}/ns/pid_for_children"
		"-W$HOME")
	[ "$2" = root ] || enter+=(-S 4000 -G 4000)
}

# at HOST COMMAND...: as root, or as the user $as
at() {
	local enter

	enter "$1" "${as:-root}"
	PATH=/usr/local/bin:$PATH "${enter[@]}" "${@:2}"
}

# is_empty HOST: its processes have ended; delete its groups
is_empty() {
	local netns=n${number[$1]}

	[ -z "$(ip netns pids "$netns")" ] || return
	while [[ $(paxosctl -n "$netns" -j group show) =~ \"name\":\"([^\"]*) ]]; do
		paxosctl -n "$netns" group del "${BASH_REMATCH[1]}" force || return
	done
}

# destroy HOST...: with its disk
destroy() {
	local host

	for host; do
		[ -z "${init[$host]:-}" ] || kill -KILL "${init[$host]}"
	done
	for host; do
		[ -z "${init[$host]:-}" ] || wait "${init[$host]}" 2>/dev/null || :
		unset "init[$host]"
		[ -e "$HOSTS/$host" ] || continue
		wait_for 30 is_empty "$host"
		rm -rf "${HOSTS:?}/$host"
	done
}

# renew HOST...: boot from a disk that has only the packages
renew() {
	local host

	destroy "$@"
	for host; do
		mkdir "$HOSTS/$host"
		nsenter --net="/run/netns/n${number[$host]}" \
			unshare --pid --mount-proc --fork --kill-child /usr/local/bin/init "$host" &
		init[$host]=$!
		echo $! >"$HOSTS/$host/pid"
		wait_for 60 test -e "$HOSTS/$host/up"
	done
}

# begin HOST...: these new hosts are "all"
begin() {
	destroy a b c d
	renew "$@"
	all=("$@") age=young
}

# copy PATH FROM TO...: a relative path begins in the home directory
copy() {
	local host

	for host in "${@:3}"; do
		case $1 in
		/*) cp -p "/proc/${init[$2]}/root$1" "/proc/${init[$host]}/root$1" ;;
		*) cp -p "$HOSTS/$2/home/$1" "$HOSTS/$host/home" ;;
		esac
	done
}

healthy() {
	local host

	for host in "${all[@]}"; do
		wait_for 30 at "$host" paxosctl group health "$group"
	done
}

# fill_log [WORD...]: beyond five eighths. Of all lengths, 200 bytes take the most memory for what
# the hosts must send and write.
fill_log() {
	{ seq -f x%031000.0f 8; seq -f x%0199.0f 5000; } |
		at a paxosctl log append "$group" "$@" - timeout 60s
}

all_trimmed() {
	local host

	for host in "${all[@]}"; do
		[[ $(paxosctl -n "n${number[$host]}" -j group show "$group") =~ \"trim\":[1-9] ]] ||
			return
	done
}

trim_log() {
	fill_log topic filler
	wait_for 30 all_trimmed
	age=trimmed
}
