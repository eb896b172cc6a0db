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

# Build today's module and tool, and begin the initramfs for machine.py in $root. Its /init loads
# each file in /modules. Also set $kdir to the kernel's directory, and $kernel to its release.
# The arguments name further modules of the kernel.
# shellcheck disable=SC2120
machines_root() {
	local path n=10

	root=$machines/root
	kdir=$("$top/tests/vm/kernel" stock-6.12) || return
	kernel=$(cat "$kdir/release")
	"$top/scripts/module" "$kdir/build" && make -s -C "$top/userspace" all || return
	mkdir -p "$root"/{bin,dev,proc,sys,modules,var/lib/paxos}
	cp /bin/busybox "$root/bin/"
	# The tool loads these two libraries when it needs them.
	LD_PRELOAD='libkmod.so.2 libmount.so.1' LD_TRACE_LOADED_OBJECTS=1 \
		"$build/userspace/paxosctl" | grep -o '/[^ ]*' |
		xargs cp -L --parents -t "$root" || return
	modprobe -d "$kdir" -S "$kernel" -a --show-depends virtio_{pci,blk,net,console} \
		{,ip6_}udp_tunnel crc32c_generic ext4 nhpoly1305 "$@" |
	awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
	while read -r path; do
		n=$((n + 1))
		xz -dcf "$path" >"$root/modules/$n.ko"
	done
	cat >"$root/init" <<-'END'
		#!/bin/busybox sh
		/bin/busybox --install -s /bin
		mount -t proc proc /proc
		mount -t sysfs sys /sys
		mount -t devtmpfs dev /dev
		for module in /modules/*; do insmod $module; done
		until [ -e /dev/vport*p2 ]; do sleep 0.1; done
		ln -s /dev/vport*p1 /shell
		ln -s /dev/vport*p2 /client
		while :; do sh <>/shell >&0 2>&0; sleep 0.05; done
	END
	chmod +x "$root/init"
}

# machines_link TREE SOURCE PROGRAM: build a program with the library of a release's tree
machines_link() {
	gcc -D_GNU_SOURCE -O2 -I"$1/uapi" -I"$1/userspace/lib" -o "$3" "$2" \
		"$1/build/userspace/libpaxosnl.a" -lmnl -lsodium
}

machines_pack() {
	(cd "$root" && find . | cpio --quiet -o -H newc) >"$machines/initramfs"
}

# machines_limit SECONDS COMMAND...: run a test that uses machine.py, which reads the slowdown
machines_limit() {
	printf '%-512s' 100 >"$machines/slowdown"
	"$top/tests/vm/limit" -f "$machines/slowdown" "$@"
}
