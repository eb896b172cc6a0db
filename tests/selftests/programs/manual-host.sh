#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A host of the test manual-lines has this script in place of systemd, ssh and modprobe. The name
# under which it is called selects the program. $HOSTS has a directory for each host, and $UNITS has
# the units.

set -u
shopt -s nullglob
PATH=/usr/local/bin:/tmp/bin:$PATH	# paxosctl starts systemctl with a PATH of its own
active=/run/active.
enabled=/etc/systemd/system/multi-user.target.wants

# load UNIT: put the settings of its file into the associative array $unit
load() {
	local key value

	while IFS='=' read -r key value; do
		value=${value//@SBINDIR@\//}
		[[ $key != [A-Z]* ]] || unit[$key]=${value//%i/${1#*@}}
	done <"$UNITS/${1/@*/@}.service.in" || return
	unit[ExecStart]=${unit[ExecStart]% \$OPTIONS}
}

# supervise UNIT: as with Restart=on-failure
supervise() {
	while [ -e "$active$1.service" ]; do
		${unit[ExecStart]} &
		echo $! >"/run/$1.pid"
		! wait $! || break
		[ ! -e "$active$1.service" ] || sleep 1
	done
	rm -f "/run/$1.pid" "$active$1.service"
}

start() {
	local -A unit=([Type]=simple)

	[ ! -e "$active$1.service" ] || return 0
	load "$1" || return
	: >"$active$1.service"
	supervise "$1" >>"$JOURNAL" 2>&1 </dev/null &
	while sleep 0.1; do
		[ -s "/run/$1.pid" ] || continue
		[[ ${unit[Type]} = notify &&
			$(paxosctl service show 2>&1) =~ state\ stopped|does\ not\ run ]] || break
	done
}

stop() {
	[ -e "$active$1.service" ] || return 0
	rm "$active$1.service"
	kill "$(<"/run/$1.pid")"
	while [ -e "/run/$1.pid" ]; do
		sleep 0.1
	done
}

systemctl() {
	local verb=$1 now='' name
	local -A unit

	shift
	[ "$1" != --now ] || { now=y && shift; }
	for name in "${@%.service}"; do
		case $verb in
		start) start "$name" ;;
		stop) stop "$name" ;;
		restart) stop "$name" && start "$name" ;;
		status) [ -e "$active$name.service" ] ;;
		reload) load "$name" && ${unit[ExecReload]} ;;
		enable) : >"$enabled/$name.service" && { [ -z "$now" ] || start "$name"; } ;;
		disable) rm -f "$enabled/$name.service" && { [ -z "$now" ] || stop "$name"; } ;;
		*) ! echo "systemctl $verb: not in ${BASH_SOURCE[0]}" >&2 ;;
		esac || return
	done
}

reboot() {
	local all=("$active"*)

	systemctl stop "${all[@]#"$active"}" || return
	cat /proc/sys/kernel/random/uuid >/run/boot_id
	all=("$enabled"/*)
	systemctl start "${all[@]##*/}"
}

# init HOST: process 1 of the host's namespaces
init() {
	local dir=$HOSTS/$1

	set -e
	mkdir -p "$dir"/{etc,work,lib/paxos,home}
	chmod 777 "$dir"/{lib,home}
	mount -n -t overlay -o "lowerdir=/etc,upperdir=$dir/etc,workdir=$dir/work" none /etc
	mount -n --bind "$dir/lib" /var/lib
	mount -n -t tmpfs -o mode=755 none /run
	mkdir -p /run/systemd/system "$enabled" /etc/paxos
	cat /proc/sys/kernel/random/uuid >/run/boot_id
	mount -n --bind /run/boot_id /proc/sys/kernel/random/boot_id
	echo app:x:4000:4000::/:/bin/sh >>/etc/passwd
	: >"$dir/up"
	sleep infinity &
	wait
}

case ${0##*/} in
systemctl) systemctl "$@" ;;
reboot) reboot >>"$JOURNAL" 2>&1 & ;;
modprobe) [ -d "/sys/module/$1" ] ;;
init) init "$1" ;;
scp)
	names=(- a b c d)
	[[ $2 =~ ^10\.0\.0\.([1-4]):$ ]] && cp -p "$1" "$HOSTS/${names[BASH_REMATCH[1]]}/home/"
	;;
ssh)
	read -r pid <"$HOSTS/$1/pid"
	JOURNAL=$JOURNALS.$1 exec nsenter -t "$pid" --net --mount \
		--pid="/proc/$pid/ns/pid_for_children" -W"$HOSTS/$1/home" "${@:2}"
	;;
esac
