# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# In a virtual machine, this file sets up the network and loads the module. The caller sets $node.
# shellcheck disable=SC2154

IFS=, read -ra needs < <(modinfo -F depends "$MODULE")
modprobe -a virtio_net "${needs[@]}" || exit
ip address add "10.0.0.$node/24" dev eth0 &&
	ip link set eth0 up || exit
mkdir /tmp/bin
cp "$TOOL" /tmp/bin/
PATH=/tmp/bin:$PATH
insmod "$MODULE" || exit

# pause SECONDS: like sleep, but built into the shell, because starting a program takes long under
# emulation
mkfifo /tmp/never
pause() {
	read -rt "$1" _ <>/tmp/never || :
}
