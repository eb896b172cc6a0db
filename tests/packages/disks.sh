# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Make the two disks of tests/packages/hosts: "image" has the packages of this tree, and "image.old"
# those of the last release. Source this file after steps.sh.
#
# shellcheck disable=SC2154	# the caller sets cache, codename, last_release, logs, root and top

make_old_root() {
	make_root && make_clone "$last_release" && follow_readme &&
		apt_inside install etcd-client needrestart wireguard-tools &&
		in_clone 'mkdir /srv/old; cp build/deb/*.deb /srv/old'
}

# This chroot takes minutes, and depends only on the functions that make it.
unpack_old_root() {
	local kept=$cache/hosts-$codename sum

	sum=$({ echo "$last_release"; declare -f image_begin make_root make_old_root; } | cksum)
	if [ -e "$kept/${sum% *}.tar" ]; then
		rm -rf "$root" && mkdir "$root" && tar -C "$root" -xf "$kept/${sum% *}.tar" &&
			cp -L /etc/resolv.conf "$root/etc/resolv.conf"
	else
		rm -rf "$kept" && mkdir "$kept" && make_old_root &&
			tar -C "$root" -cf "$kept/new" . && mv "$kept/new" "$kept/${sum% *}.tar"
	fi
}

# udev and depmod spend emulated time on each module.
drop_modules() {
	# shellcheck disable=SC2016	# the chroot expands it
	inside bash -ec 'cd /lib/modules/$(uname -r)/kernel
		modprobe -S $(uname -r) -aD virtio_{pci,net,rng} loop wireguard tcp_diag paxos |
			sed -n "s,^insmod .*/kernel/\([^ ]*\).*,\1,p" >/tmp/needed
		find drivers fs net -type f | grep -vxFf /tmp/needed | grep -v autofs | xargs rm
		depmod $(uname -r)'
}

# write_disk FILE
write_disk() {
	local n

	for n in 1 2 3 4; do
		printf '[Match]\nMACAddress=%s\n[Network]\nAddress=%s\nLinkLocalAddressing=no\n' \
			"52:54:00:00:00:0$n" "10.0.0.$n/24" >"$root/etc/systemd/network/$n.network"
	done
	newest_kernel >"$logs/kernel"
	echo 'APT::Get::Assume-Yes "true";' >"$root/etc/apt/apt.conf.d/50yes"
	# The test boots often, and an emulated CPU needs seconds for each unit.
	inside systemctl mask e2scrub_reap getty-static getty@tty1 modprobe@ systemd-pstore \
		sys-{fs-fuse-connections,kernel-{config,debug,tracing}}.mount \
		dev-{hugepages,mqueue}.mount {e2scrub_all,fstrim,man-db}.timer ldconfig \
		systemd-{binfmt,hwdb-update,journal-catalog-update} || return
	inside systemctl enable systemd-networkd && drop_modules || return
	rm -rf "$root"/{root/paxos,srv/*,usr/lib/gcc,usr/include,usr/share/{doc,locale}} \
		"$root"/{var/lib/man-db/auto-update,etc/apt/apt.conf.d/99needrestart}
	image_end "$1" && rm -rf "$root"
}

install_today() {
	apt_inside purge paxos-dkms paxosctl libpaxosnl0 libpaxosnl-dev python3-paxos &&
		make_clone tree && follow_readme && mkdir -p "$logs/new" &&
		cp "$root"/root/paxos/build/deb/paxos{-dkms,-kv,ctl}_*.deb \
			"$root"/lib/modules/*/updates/dkms/paxos.ko "$logs/new"
}

# An emulated compiler is too slow, so the upgrade's DKMS takes the module that the chroot has built.
write_disks() {
	write_disk "$logs/image" && unpack_old_root && cp "$logs"/new/* "$root/root" || return
	printf '%s\n' 'MAKE[0]="cp /root/paxos.ko ."' CLEAN=true >"$root/etc/dkms/paxos.conf"
	write_disk "$logs/image.old"
}
