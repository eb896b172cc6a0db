# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# These functions run several virtual machines and connect the machines by a network. Each machine
# has a disk of its own, and the host captures all Ethernet frames. The caller sources
# scripts/lib.sh first, and then uses these functions:
#
#	machines_begin DIRECTORY
#	machine_start 1 COMMAND...
#	machine_kill 1			like a power cut
#
# Machine N has the MAC address 52:54:00:00:00:N, and runs its command through tests/vm/run. All
# machines can write to DIRECTORY/share. DIRECTORY/N contains the disk and the results of machine N.
# The file DIRECTORY/capture contains the frames of all machines.

# shellcheck disable=SC2154	# scripts/lib.sh sets $top

declare -A machine=()

machines_begin() {
	machines=$1
	rm -rf "$machines"
	mkdir -p "$machines/share"
	gcc -O2 -Wall -Wextra -Werror -o "$machines/switch" "$top/tests/machines/switch.c" || return
	read -r port < <(exec "$machines/switch" "$machines/capture") || return
	switch=$!
}

# machine_start N COMMAND...: boot a machine in the background
machine_start() {
	local n=$1 out=$machines/$1 args

	shift
	mkdir -p "$out"
	[ -e "$out/disk" ] || truncate -s 256M "$out/disk"
	args=(
		-netdev "socket,id=net,udp=127.0.0.1:$port,localaddr=127.0.0.1:0"
		-device "virtio-net-pci,netdev=net,mac=52:54:00:00:00:$(printf %02x "$n")"
		-drive "file=$out/disk,format=raw,if=virtio"
	)
	QEMU_ARGS="${args[*]}" "$top/tests/vm/run" -m "${MEMORY:-640}" -t "${LIMIT:-7200}" \
		-o "$out" -s "$machines/share" "$@" >"$out/said" 2>"$out/errors" </dev/null &
	machine[$n]=$!
}

# machine_kill N: stop a machine at once
machine_kill() {
	kill "${machine[$1]}" 2>/dev/null
	wait "${machine[$1]}" 2>/dev/null
	unset "machine[$1]"
}

# machine_wait N: wait until the machine's command ends, and return its exit status
machine_wait() {
	local rc=0

	wait "${machine[$1]}" || rc=$?
	unset "machine[$1]"
	return $rc
}

machines_end() {
	local n

	for n in "${!machine[@]}"; do
		machine_kill "$n"
	done
	[ -z "${switch:-}" ] || kill "$switch"
}
