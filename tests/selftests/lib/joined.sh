# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts as "cluster join" sets them up: with a key, a journal and the service. A test sources lib.sh
# before this file, and calls hosts_begin and hosts_end. The end of a case kills the services that
# the case has started, and their groups stay.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/disk.sh"
. "$(dirname "${BASH_SOURCE[0]}")/backup.sh"

sectors=1048576	# room for five journals of the default size
served=()

# hosts_begin HOST...
hosts_begin() {
	cd "$work" || exit
	chmod 755 .
	network "$@"
	load
	mount_hosts 1
}

hosts_end() {
	cd / || exit
	unmount_hosts
	finish
}

ctl() {
	on "$1" paxosctl "${@:2}"
}

# serve HOST...: like "systemctl start paxosd"
serve() {
	local i

	for i; do
		EXEC='exec' ctl "$i" service run >>"$work/helper.$i" 2>&1 &
		served[i]=$!
	done
}

# halt HOST...: like "systemctl stop paxosd"
halt() {
	local i

	for i; do
		kill "${served[i]}"
	done
	for i; do
		wait "${served[i]}"
		unset "served[i]"
	done
}

# works HOST...: wait until each host is healthy
works() {
	local i

	for i; do
		wait_for 60 ctl "$i" group health "$group" || return
	done
}

# found "HOST..." [OPTION...]: empty all hosts, and start a group on these from the file "hosts"
found() {
	local i all=() alone=(alone)

	halt "${!served[@]}"
	delete_groups
	rm -rf "$work"/{etc.*,disk/[0-9]*,helper.*,application.*,hosts}
	for i in $1; do
		all+=("$(address "$i")")
	done
	[ ${#all[@]} = 1 ] || alone=()
	paxosctl cluster create "$group" "${all[@]}" file "$work/hosts" "${@:2}"
	for i in $1; do
		ctl "$i" cluster join "$work/hosts" "${alone[@]}"
		serve "$i"
	done
	# shellcheck disable=SC2086	# split into words
	works $1
}

# lose_disk HOST...: the host comes back without its journal and its snapshots, and has no service
lose_disk() {
	local i

	for i; do
		[ -z "${served[i]:-}" ] || halt "$i"
		! ctl "$i" group show "$group" >/dev/null 2>&1 || ctl "$i" group stop "$group" force ||
			return
		rm -rf "${work:?}/disk/$i"/*
	done
}

# join_empty HOST FILE [WORD...]: after lose_disk, join whatever the state of the other voters
join_empty() {
	ctl "$1" cluster join "${@:2}" journal "$work/disk/$1/$group.journal" replace force
}

# wipe HOST...: likewise, but the configuration is gone too
wipe() {
	local i

	lose_disk "$@"
	for i; do
		rm -rf "$work/etc.$i"
	done
}

# fill HOST COUNT [BYTES]: append lines that the example "kv" understands. With the options in
# $small, the log has room for about 450 of the default length.
fill() {
	seq -f "put filler %0${3:-300}.0f" "$2" | ctl "$1" log append "$group" - timeout 30000
}

# takes_lead HOST: for wait_for; let each other leader resign
takes_lead() {
	local now

	now=$(leader_at "$1") || return
	[ "$now" != "$1" ] || return 0
	[ -z "$now" ] || ctl "$now" leader resign "$group" || return
	pause 0.4
	return 1
}

# is_trimmed HOST...
is_trimmed() {
	local i

	for i; do
		[ "$(field "$i" trim)" -gt 0 ] || return
	done
}

# start_kv HOST: run the example "kv"; its pid is put in $kv
start_kv() {
	EXEC='exec' on "$1" kv "$group" >>"$work/application.$1" 2>&1 &
	kv=$!
}

stop_kv() {
	kill "$kv"
	wait "$kv" || :
}

# knows HOST: the application there has applied "put first precious"
knows() {
	: >"$work/application.$1"
	wait_for 30 eval "ctl $1 propose $group 'get first'; pause 0.2
		grep precious $work/application.$1"
}
