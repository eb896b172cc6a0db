# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Let a build of DKMS fail in the chroot, and take the manual's way out. Source it after steps.sh.
#
# shellcheck disable=SC2154	# the caller sets root

# The first file that Kbuild compiles.
broken_file=kmod/core/admin.c

# way_out TITLE: print the commands of this section of the page on installing
way_out() {
	section install "$1" | sed 's/^# //'
}

# kernel_fails ARGUMENT...: install a new kernel with apt-get. In the end, it has the module.
kernel_fails() {
	local source=("$root"/usr/src/paxos-*/"$broken_file") new

	echo '#error broken' >>"${source[0]}"
	! in_clone "unset INITRD; apt-get -q -y --no-install-recommends install $*" || return
	new=$(newest_kernel)
	grep '#error broken' "$root"/var/lib/dkms/paxos/*/build/make.log &&
		[ ! -e "$root/boot/initrd.img-$new" ] && ! apt_inside install || return
	in_clone "unset INITRD; $(way_out 'If the build fails' | grep -v '^dkms')" &&
		[ -s "$root/boot/initrd.img-$new" ] && apt_inside install || return
	sed -i '$d' "${source[0]}"
	in_clone "PATH=/usr/lib/ccache:\$PATH
		$(way_out 'If the build fails' | sed -n "/^dkms/s/RELEASE/$new/p")
		modinfo -k $new paxos"
}

# upgrade_fails OLD NEW: these directories of the chroot have the installed and the later packages
upgrade_fails() {
	local version

	version=$(inside dpkg-query -W -f "\${Version}" paxos-dkms)
	in_clone "dpkg-deb -R $2/paxos-dkms_*.deb /tmp/broken
		echo '#error broken' | tee -a /tmp/broken/usr/src/paxos-*/$broken_file
		dpkg-deb -Znone -b /tmp/broken /tmp/broken.deb" || return
	! in_clone "apt-get -q -y install /tmp/broken.deb $2/paxosctl_*.deb" &&
		! in_clone "modinfo -k \$(uname -r) paxos" || return
	in_clone "$(section releases 'If an upgrade fails' | sed -n "s,OLD,$1,g; s/^ *# //p") -y
		[ \$(modinfo -k \$(uname -r) -F version paxos) = $version ]
		[ -z \"\$(dpkg --audit)\" ]"
}
