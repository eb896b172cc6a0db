# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Processes, groups and disks at the nodes.

pids=()

# The nice value of the unit of paxos-kv. etcd gets it too, so that the two can be compared.
# shellcheck disable=SC2034	# kv.sh and peers.sh read it
unit_priority='nice -n -6'

# profile/table needs the places of the programs.
save_maps() {
	local pid

	for pid in "${pids[@]}"; do
		grep -s ' r-xp .* /' "/proc/$pid/maps" >>"$OUT/maps"
	done
}

# profile/table needs the names of the kernel's functions, while the disks' module is loaded.
save_symbols() {
	[[ -z $PROFILE || -s $OUT/kallsyms ]] || cat /proc/kallsyms >"$OUT/kallsyms"
}

# end_all: kill the background processes of a system
end_all() {
	save_maps
	[ ${#pids[@]} -eq 0 ] || kill -KILL "${pids[@]}"
	wait
	pids=()
} 2>/dev/null

# at NODE COMMAND...: run a command at a node, in the background. $priority is a command that starts
# it.
at() {
	# shellcheck disable=SC2086	# split into words
	ip netns exec "n$1" ${priority:-} "${@:2}" >>/tmp/background 2>&1 &
	pids+=($!)
}

# groups NODES COUNT [OPTION...]: create and initialize the groups g1, g2 and so on. The variables
# $auth and $store contain further options for "group add".
auth='auth none'
store=volatile
groups() {
	local n=$1 count=$2 i k g

	shift 2
	for ((i = 1; i <= n; i++)); do
		for ((g = 1; g <= count; g++)); do
			echo "group add g$g id $g node $i local 10.0.0.$i ${store/NODE/$i} $auth $*"
			for ((k = 1; k <= n; k++)); do
				[ $i -eq $k ] || echo "member add g$g node $k addr 10.0.0.$k"
			done
		done >/tmp/batch
		paxosctl -n "n$i" -b /tmp/batch >&2 || return
	done
	for ((g = 1; g <= count; g++)); do
		echo "group init g$g timeout 30000"
	done >/tmp/batch
	paxosctl -n n1 -b /tmp/batch >&2
}

# groups_end NODES COUNT
groups_end() {
	local i g

	for ((g = 1; g <= $2; g++)); do
		echo "group del g$g force"
	done >/tmp/batch
	for ((i = 1; i <= $1; i++)); do
		paxosctl -n "n$i" -b /tmp/batch >&2
	done
}

# counters NODES: print the nonzero counters of each node, because a counter may explain a stall
counters() {
	local i

	for ((i = 1; i <= $1; i++)); do
		paxosctl -j -n "n$i" stats show g1
	done | jq -sc 'map(.[0].counters | with_entries(select(.value > 0)))'
}

# Disks for etcd-disk and paxos-journal. Each node has ext4 on a disk in memory at /tmp/disk.NODE. A
# timer ends each request after $disk_ms ms. dm-delay would not do: its threads spin on the one CPU.
# If $disk_ms is 0, a request ends at once, without a timer. $disk_us overrides $disk_ms.

disk_ms=4

# cached COMMAND...: the command gets the disks of disk/cached.c, whose durable write takes so long
cached() {
	cached_us=1050 "$@"
}

disks_begin() {
	local us=${disk_us:-$((disk_ms * 1000))} device=/dev/nullb i

	if [ -n "${cached_us:-}" ]; then
		device=/dev/cached
		disk_module=paxos_cached
		insmod /tmp/bin/paxos_cached.ko
	else
		disk_module=null_blk
		modprobe null_blk nr_devices=$(($1 + 1)) gb=1 memory_backed=1 \
			irqmode=$((us ? 2 : 0)) completion_nsec=$((us * 1000))
	fi && modprobe -a crc32c_generic ext4 || return
	for ((i = 1; i <= $1; i++)); do
		mkfs.ext4 -q -b 4096 -N 512 ${cached_us:+-E lazy_journal_init} "$device$i" &&
			mount -m -o noinit_itable "$device$i" "/tmp/disk.$i" || return
	done
}

disks_end() {
	save_symbols
	umount /tmp/disk.* && rmdir /tmp/disk.* && rmmod "$disk_module"
}

# journalled NODES MIB: make the group g1 with new journals, and with a log of MIB MiB
journalled() {
	local store='journal /tmp/disk.NODE/journal' i

	for ((i = 1; i <= $1; i++)); do
		paxosctl journal create "/tmp/disk.$i/journal" size $((4 * $2 + 4))M force || return
	done
	groups "$1" 1 log-size $(($2 << 20)) window-bytes 1048576
}
