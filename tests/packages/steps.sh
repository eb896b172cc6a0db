# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The steps that tests/packages/run and tests/packages/hosts share. Source it after machine.sh.
#
# shellcheck disable=SC2154	# the caller sets codename, logs, root and top

# step NAME COMMAND...: print the result of a command, and exit after a failure
step() {
	local log=$logs/step.$((results + 1)) start=$SECONDS rc=0

	"${@:2}" >"$log" 2>&1 || rc=$?
	echo "# $((SECONDS - start)) s"
	result $rc "$codename: $1" "$(tail -n 30 "$log")"
	[ $rc -eq 0 ] || {
		results_end
		exit 1
	}
}

# in_clone SCRIPT: run a script in the chroot's clone
in_clone() {
	inside env DEBIAN_FRONTEND=noninteractive bash -exc "cd /root/paxos; $1"
}

# make_root: make a chroot that can boot, and has a ccache
make_root() {
	image_begin && apt_inside install ccache && apt_inside autoclean || return
	cat >"$root/etc/ccache.conf" <<-END
		cache_dir = /var/cache/ccache
		max_size = 500M
		depend_mode = true
		inode_cache = true
		sloppiness = include_file_ctime,include_file_mtime,locale
	END
	mkdir -p "$root/root/.cache/paxos"
	ln -s /var/cache/ccache "$root/root/.cache/paxos/ccache"
}

# make_clone COMMIT|tree: give the chroot the repository /srv/paxos.git, and a clone. They have the
# files of that commit, or those of this tree, committed or not.
make_clone() {
	rm -rf "$root"/{srv/paxos.git,root/paxos}
	mkdir "$root/tmp/tree"
	if [ "$1" != tree ]; then
		git -C "$top" archive "$1"
	else
		git -C "$top" ls-files -z --cached --others --exclude-standard |
			tar -C "$top" --null --ignore-failed-read -T - -c
	fi | tar -C "$root/tmp/tree" -xo || return
	inside bash -ec 'cd /tmp/tree; git init -q; git add -f .
		git -c user.name=test -c user.email=test@example.org commit -q -m tree
		git clone -q --bare . /srv/paxos.git; git clone -q /srv/paxos.git /root/paxos
		rm -r /tmp/tree'
}

# The clone's README builds and installs the packages.
follow_readme() {
	in_clone 'tests/readme/blocks /tmp; . /tmp/install'
}

# section PAGE TITLE: print the literal blocks of a section of the manual
section() {
	awk -v title="$2" '/^===/ { inside = last == title } { last = $0 }
		inside && sub(/^    /, "")' "$top/Documentation/admin/$1.rst"
}
