# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# tests/readme/debian.sh: functions that set up a chroot. The chroot contains a bare Debian from
# debootstrap, plus git and make. Source this file after scripts/lib.sh. The caller sets $codename
# to a Debian release, such as trixie. It also sets $root to the directory of the chroot.
#
# shellcheck disable=SC2154	# the caller sets codename, root, top and cache

# inside COMMAND...: run a command in the chroot. The cache of downloaded packages is mounted there,
# and so is a directory for ccache. The kernel refuses user namespaces in a chroot, unless USERNS=y
# also makes it the root of the mount namespace.
inside() {
	mkdir -p "$cache"/{"archives-$codename/partial","ccache-$codename"} "$root/var/cache/ccache"
	# The inner shell expands the variables.
	# shellcheck disable=SC2016
	unshare --mount --pid --fork --kill-child bash -ec '
		root=$1
		ccache=$2
		shift 2
		# The tests run the program unshare, which works only if "/" is a mount point.
		mount --bind "$root" "$root"
		mount -t proc proc "$root/proc"
		mount --rbind /dev "$root/dev"
		mount --bind "$0" "$root/var/cache/apt/archives"
		mount --bind "$ccache" "$root/var/cache/ccache"
		cd "$root"
		[ -z "${USERNS:-}" ] || mount --move . /
		exec env -i INITRD=No HOME=/root TERM=dumb LANG=C.UTF-8 \
			PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
			chroot . "$@"' \
		"$cache/archives-$codename" "$root" "$cache/ccache-$codename" "$@" </dev/null
}

# make_base: make the bare Debian once, and keep it in the cache. The option force-unsafe-io makes
# dpkg faster, but a power cut of the host may then damage the system in the chroot. That is
# acceptable, because this system can be made again.
make_base() {
	local apt archive base=$cache/debian-$codename.tar

	[ ! -e "$base" ] || return 0
	apt=$("$top/scripts/debian" "$codename") || return
	archive=$(awk '{ print $2; exit }' "$apt/sources.list")
	rm -rf "$root"
	debootstrap --variant=minbase --include=ca-certificates \
		"$codename" "$root" "$archive" || return
	cp "$apt/sources.list" "$root/etc/apt/sources.list"
	apt-config dump | grep -E '^Acquire::https?::Proxy ' \
		>"$root/etc/apt/apt.conf.d/50proxy"
	{
		echo 'APT::Sandbox::User "root";'
		echo 'Binary::apt-get::APT::Keep-Downloaded-Packages "true";'
	} >"$root/etc/apt/apt.conf.d/50test"
	echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/test"
	cp -L /etc/resolv.conf "$root/etc/resolv.conf"
	inside apt-get -q update || return
	inside apt-get -q -y install git make || return
	inside apt-get -q clean
	tar -C "$root" -cf "$base.new" . && mv "$base.new" "$base"
}

# unpack_base: unpack the bare Debian to the chroot
unpack_base() {
	rm -rf "$root"
	mkdir -p "$root"
	tar -C "$root" -xf "$cache/debian-$codename.tar" || return
	cp -L /etc/resolv.conf "$root/etc/resolv.conf"
}
