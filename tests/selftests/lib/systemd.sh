# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# These functions run Debian's systemd as process 1 of a PID namespace. A test must source lib.sh
# before this file.

# shellcheck disable=SC2154	# lib.sh shares its variables

# start_systemd "UNIT...": start systemd with only these units. Those of paxos keep their sandboxes,
# and lose only the dependencies on other services of a full system.
start_systemd() {
	local units=/run/systemd/system name

	ip link set lo up
	mkdir -p "$units"/service.d /etc/paxos /var/lib/paxos /var/tmp
	# PrivateTmp would hide /tmp/bin.
	install -D /tmp/bin/paxosctl /usr/local/sbin/paxosctl
	for name in paxos{d,-kv@,-kv-ports@}.service; do
		sed "s,@SBINDIR@,/usr/local/sbin,; s,@BINDIR@,/usr/local/bin,; /^Wants=network/d" \
			"$(dirname "$0")/../../userspace/systemd/$name.in" >"$units/$name"
	done
	printf '[Unit]\nDefaultDependencies=no\n' >"$units/service.d/test.conf"
	printf '[Unit]\nDefaultDependencies=no\nWants=%s\n' "$1" >"$units/only.target"
	mountpoint -q /sys/fs/cgroup || mount -t cgroup2 cgroup2 /sys/fs/cgroup
	unshare --cgroup --pid --mount --mount-proc --fork --kill-child \
		/lib/systemd/systemd --system --unit=only.target --show-status=no \
		>"$work/systemd" 2>&1 </dev/null &
	outer=$!
	wait_for 60 pgrep -P "$outer"
	init=$(pgrep -P "$outer")
}

# depmod would take minutes for all modules of the kernel, so hide those that paxos does not need.
install_module() {
	mkdir "$work/modules"
	# shellcheck disable=SC2046	# one word for each file
	cp $(modinfo -F depends "$PAXOS_KO" | tr , ' ' | xargs modinfo -n) "$work/modules"
	cp "$PAXOS_KO" "$work/modules/paxos.ko"
	mount --bind "$work/modules" "/lib/modules/$(uname -r)"
	depmod 2>/dev/null
}

# inside WORD...: run systemctl in the namespaces of this systemd. While systemd is starting, it may
# not answer a request. So give up after ten seconds. The caller can then try again.
inside() {
	timeout 10 nsenter --pid --mount --cgroup -t "$init" systemctl "$@"
}

# there COMMAND...: run the command in the mount namespace of this systemd
there() {
	nsenter --pid --mount -t "$init" "$@"
}
