# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Clients at a steady rate on joined hosts, each with a disk of its own. Times are in the guest's
# time. A test sources lib.sh before this file, and calls paced_begin and paced_end.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/joined.sh"

pacer=()

# paced_begin WRITE_US HOST...
paced_begin() {
	local i

	cd "$work" || exit
	chmod 755 .
	network "${@:2}"
	load
	modprobe null_blk nr_devices=$# gb=2 memory_backed=1 irqmode=2 completion_nsec="${1}000"
	for i in "${@:2}"; do
		mkfs.ext4 -q -b 4096 -N 512 -E lazy_journal_init "/dev/nullb$i"
		mount -m -o noinit_itable "/dev/nullb$i" "$work/disk/$i"
	done
}

paced_end() {
	cd / || exit
	delete_groups
	wait_for 60 umount "$work"/disk/*
	finish
}

# unplug HOST: it neither sends nor receives, and nothing tells it so
unplug() {
	ip -n br link set "p$1" nomaster
}

plug() {
	printf 'link set p%s master br0\n' "$@" | ip -n br -batch -
}

# found_trio DELAY [OPTION...]: start a new group on the hosts 1 to 3, and set the roles
found_trio() {
	local i

	delete_groups
	rm -rf "$work"/{etc.*,disk/*/*,hosts,fourth}
	plug 1 2 3
	netem "${nodes[*]}" delay "$1" limit 100000
	paxosctl cluster create "$group" 10.0.0.{1..3} file "$work/hosts" "${@:2}"
	for i in 1 2 3; do
		ctl "$i" cluster join "$work/hosts"
		serve "$i"
	done
	works 1 2 3
	find_roles
}

# find_roles: set $leader, its successor $next, and $third
find_roles() {
	wait_for 30 one_leader 1 2 3
	next=$((leader % 3 + 1)) third=$(((leader + 1) % 3 + 1))
}

# pace HOST WRITES READS BYTES: start a client. Its priority keeps the test's programs, which share
# the one CPU, out of its times.
pace() {
	EXEC='exec' on "$1" chrt -f 50 paced "$group" "${@:2}" >>"$work/paced.$1" &
	pacer[$1]=$!
}

has_report() {
	[ -s "$work/paced.$1" ]
}

# measure: set $median, $p99 and $worst to the highest figures of the clients since the last call
measure() {
	local i failures figures

	median=0 p99=0 worst=0
	for i in "${!pacer[@]}"; do
		: >"$work/paced.$i"
		kill -USR1 "${pacer[i]}"
		PROMPT=1 wait_for 5 has_report "$i"
		read -r failures 'figures[0]' 'figures[1]' 'figures[2]' <"$work/paced.$i"
		[ "$failures" = 0 ] || fail "$failures requests have failed at host $i"
		median=$((figures[0] > median ? figures[0] : median))
		p99=$((figures[1] > p99 ? figures[1] : p99))
		worst=$((figures[2] > worst ? figures[2] : worst))
	done
}

# at_most MS MICROSECONDS WHAT
at_most() {
	note "$3: $(($2 / 1000)).$(($2 / 100 % 10)) ms"
	[ "$2" -le $(($1 * 1000)) ] || fail "the limit is $1 ms"
}
