# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# tests/packages/machine.sh: functions that turn a chroot into a disk, boot it with systemd, and run
# commands there. Source this file after tests/readme/debian.sh. A machine is named by a directory,
# which has its "disk" and its "console". Several machines can run at once.
#
# The machines use Debian's cloud kernels. These need no initramfs for ext4 on NVMe, and depmod
# reads their few modules in a bearable time under emulation.
#
# shellcheck disable=SC2154	# the caller sets root and top

declare -A machine_pid machine_in machine_out

# Seconds for one command or boot. Only a machine that hangs takes so long.
machine_patience=2400

# apt_inside ARGUMENT...: run apt-get in the chroot
apt_inside() {
	inside env DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends "$@"
}

# pretend_kernel RELEASE: let "uname -r" in the chroot print the release that the machine will run
pretend_kernel() {
	install /dev/stdin "$root/usr/local/bin/uname" <<-END
		#!/bin/sh
		[ "\$*" != -r ] || exec echo $1
		exec /usr/bin/uname "\$@"
	END
}

newest_kernel() {
	find "$root/boot" -name 'vmlinuz-*' | sed 's/.*vmlinuz-//' | sort -V | tail -n 1
}

# image_begin: fill $root with a bare Debian that can boot
image_begin() {
	make_base && unpack_base && apt_inside update || return
	# The kernel's package depends on a maker of an initramfs. With INITRD=No, it makes none.
	apt_inside install systemd-sysv udev tiny-initramfs &&
		apt_inside install linux-image-cloud-amd64 || return
	pretend_kernel "$(newest_kernel)"
	echo 'DPkg::Path "/usr/lib/ccache:/usr/local/bin:/usr/sbin:/usr/bin";' \
		>"$root/etc/apt/apt.conf.d/50path"

	install /dev/stdin "$root/usr/local/sbin/test-shell" <<-'END'
		#!/bin/bash
		exec <>/dev/ttyS1 >&0
		stty raw -echo
		cd /root
		echo '@ 0'
		while read -r quoted; do
			eval "bash -e -o pipefail -c $quoted" </dev/null >/run/test-shell 2>&1
			status=$?
			awk 1 /run/test-shell
			echo "@ $status"
		done
	END
	cat >"$root/etc/systemd/system/test-shell.service" <<-END
		[Service]
		ExecStart=/usr/local/sbin/test-shell
		Environment=HOME=/root INITRD=No DEBIAN_FRONTEND=noninteractive
		[Install]
		WantedBy=multi-user.target
	END
	inside systemctl enable test-shell &&
		inside systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer
}

# image_end FILE: write $root to a disk. The machine has no archive, so apt gets no package lists.
image_end() {
	rm -rf "$1" "$root"/{usr/local/bin/uname,var/lib/apt/lists/*,var/cache/apt/*.bin}
	: >"$root/etc/apt/sources.list"
	/sbin/mkfs.ext4 -q -E lazy_itable_init=0 -d "$root" "$1" 6G
}

# machine_answer DIR: print the output of the running command, and return its status
machine_answer() {
	local line

	while IFS= read -r -t $machine_patience -u "${machine_out[$1]}" line; do
		[[ ! $line =~ ^@\ ([0-9]+)$ ]] || return "${BASH_REMATCH[1]}"
		printf '%s\n' "$line"
	done
	echo 'the machine does not answer:'
	tail -n 20 "$1/console"
	return 124
}

# machine_run DIR SCRIPT: run a script for "bash -e" as root
machine_run() {
	printf '%q\n' "$2" >&"${machine_in[$1]}"
	machine_answer "$1"
}

# machine_boot DIR RELEASE [QEMU-ARGUMENT]...: boot this kernel of the disk, and wait for systemd
machine_boot() {
	local dir=$1 release=$2 accel cpu=qemu64 in out

	shift 2
	rm -f "$dir"/{in,out,vmlinuz}
	# With -c, debugfs skips the bitmaps, whose checksums may be wrong after a power cut.
	/sbin/debugfs -c -R "cat /boot/vmlinuz-$release" "$dir/disk" >"$dir/vmlinuz"
	accel=${ACCEL:-$("$top/tests/vm/accel" "$dir/vmlinuz")}
	[ "$accel" != kvm ] || cpu=host
	mkfifo "$dir/in" "$dir/out"
	"$("$top/tests/vm/qemu")" -nodefaults -no-user-config -display none -no-reboot \
		-machine q35 -accel "$accel" -cpu $cpu -m 1024 -device virtio-rng-pci \
		-drive "file=$dir/disk,format=raw,if=none,id=disk,cache=unsafe" \
		-device nvme,drive=disk,serial=root -serial "file:$dir/console" -serial stdio \
		-kernel "$dir/vmlinuz" -append "root=/dev/nvme0n1 rootwait rw console=ttyS0 \
			loglevel=5 panic=-1 mitigations=off init_on_alloc=0 cryptomgr.notests \
			no_timer_check watchdog_thresh=60 nokaslr norandmaps \
			systemd.getty_auto=no" "$@" <"$dir/in" >"$dir/out" &
	machine_pid[$dir]=$!
	exec {in}<>"$dir/in" {out}<"$dir/out"
	machine_in[$dir]=$in
	machine_out[$dir]=$out
	machine_answer "$dir" &&
		machine_run "$dir" 'systemctl is-system-running --wait || ! systemctl --failed'
}

# machine_gone DIR: fail if the kernel of a machine that has ended has reported an error
machine_gone() {
	local in=${machine_in[$1]} out=${machine_out[$1]}

	unset 'machine_pid[$1]'
	exec {in}>&- {out}<&-
	! grep -E -A 30 'cut here|WARNING: |BUG[ :]|Kernel panic' "$1/console"
}

# machine_off DIR: shut the machine down
machine_off() {
	printf '%q\n' 'systemctl poweroff' >&"${machine_in[$1]}"
	timeout $machine_patience cat <&"${machine_out[$1]}" >/dev/null &&
		wait "${machine_pid[$1]}" && machine_gone "$1"
}

# machine_cut DIR: cut the machine's power
machine_cut() {
	kill -KILL "${machine_pid[$1]}"
	wait "${machine_pid[$1]}"
	machine_gone "$1"
}

machines_kill() {
	[ ${#machine_pid[@]} -eq 0 ] || kill "${machine_pid[@]}" 2>/dev/null
}
