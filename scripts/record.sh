# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# lib.sh and the callers share their variables
#
# The record of "make check-all" and "make check-changed". A run is a part, a run of a cluster test,
# or a mutant. Its key is a hash of its inputs. The record has a file for each key that has passed:
# a line with the number of passes and the CPU seconds, and then the output. An empty key is never
# found and never saved.
#
# Only scripts/check turns the record on, by naming a file in RUN_LIST. That file gets a line for
# each run: "fresh" or "recorded", its passes, its CPU seconds, and its name.

records=$cache/passed

# key_of COMMAND...: print the hash of what the command prints, or nothing if it fails
key_of() {
	local text

	[ -n "${RUN_LIST:-}" ] && text=$(set -o pipefail && "$@") &&
		sha256sum <<<"$text" | cut -c 1-64
}

# over_files DIR INPUTS COMMAND...: pass it each file. If the regex INPUTS is not empty, DIR is a
# source tree, and only the sources that match count.
over_files() (
	local made=(-name __pycache__ -o -name .pytest_cache)

	[ -z "$2" ] || made+=(-o -path ./.git -o -path ./build)
	cd "$1" && find . \( "${made[@]}" \) -prune -o -xtype f -printf '%P\0' |
		grep -zE "$2" | LC_ALL=C sort -z | xargs -0r "${@:3}" --
)

# describe_files DIR [INPUTS]
describe_files() {
	over_files "$1" "${2:-}" stat -Lc '%a %n' && over_files "$1" "${2:-}" sha256sum
}

# change_times DIR [INPUTS]: if these differ after a run, its key may not describe what it tested
change_times() {
	over_files "$1" "${2:-}" stat -Lc '%y %n' && stat -c %y /var/lib/dpkg/status
}

# copy_inputs DIR INPUTS: let DIR be a tree that has only these files. An unchanged file keeps its
# time, so builds are incremental. A changed one gets the present time, so make cannot overlook it.
copy_inputs() (
	local name='s/^[^ ]+ +//' objects

	set -o pipefail
	mkdir -p "$1" || exit
	# An old build could make up for a file that is no longer an input.
	if over_files "$1" . ls -d | grep -vxFf <(over_files "$top" "$2" ls -d) >/dev/null; then
		rm -rf "$1/build" "$1" && mkdir "$1" || exit
	fi
	cd "$top" && describe_files . "$2" | { grep -vxFf <(describe_files "$1" .) || :; } |
		sed -E "$name" | sort -u |
		xargs -rd '\n' cp -L --parents --preserve=mode --remove-destination -t "$1" || exit
	# Tests build releases from their commits. Git has no branch here, so it shows no more.
	objects=$(git rev-parse --path-format=absolute --git-path objects 2>/dev/null) || exit 0
	mkdir -p "$1"/.git/{objects/info,refs} && echo 'ref: refs/heads/none' >"$1/.git/HEAD" &&
		echo "$objects" >"$1/.git/objects/info/alternates"
)

# Each variable that the tests mention counts as a setting, so that a new one cannot be forgotten.
describe_settings() {
	local name

	for name in $({
		compgen -e | grep -E '^(LD_|LC_|PYTHON)|SAN_OPTIONS$'
		grep -rhowIFf <(compgen -e) "$top"/{Makefile,scripts,tests,userspace}
	} | LC_ALL=C sort -u); do
		case $name in
		_ | PWD | OLDPWD | SHLVL | TERM | PATH | MAKEFLAGS | MAKELEVEL | CCACHE_*) ;;
		BASE | EDITED | JOBS | LIST | MINUTES | PARTS | RECORD | RUN_LIST) ;;
		*) echo "$name=${!name@Q}" ;;
		esac
	done
}

# The package lists in the cache determine the kernels and the servers that the tests download.
describe_tools() {
	local name dir qemu

	uname -rm && dpkg-query -W && qemu=$("$top/tests/vm/qemu") || return
	for name in bookworm trixie; do
		dir=$(PAXOS_CACHE=$cache "$top/scripts/debian" $name) || return
		cat "$dir"/lists/*Release | sha256sum || return
	done
	find "$cache" -maxdepth 1 -name 'prom*' | LC_ALL=C sort
	{ type -aP "$qemu" cc gcc clang make python3 micromamba kube-apiserver || :; } |
		xargs stat -Lc '%n %s %Y'
}

# Tests skip cases if the user lacks a right, or the clone lacks the last release.
describe_rights() {
	local name

	id -u
	for name in /dev/{kvm,net/tun}; do
		[ ! -w "$name" ] || echo "$name"
	done
	! git -C "$top" cat-file -e "$last_release" 2>/dev/null || echo "$last_release"
}

# describe_host: all that a run depends on, except for the files of the tree
describe_host() {
	describe_settings && describe_tools && describe_rights
}

# timed FILE COMMAND...: run it in a subshell with its output in FILE, and set $cpu to its seconds
timed() {
	local TIMEFORMAT='%0U + %0S' rc=0

	cpu=$({ time "${@:2}" >"$1" 2>&1 </dev/null; } 2>&1) || rc=$?
	cpu=$((${cpu##*$'\n'}))
	return $rc
}

# is_recorded KEY
is_recorded() {
	[[ -n $1 && -s $records/$1 && $(head -n 1 "$records/$1") =~ ^[0-9]+\ [0-9]+$ ]]
}

# record_replay KEY NAME: print the output of that run; fails if the record lacks it
record_replay() {
	is_recorded "$1" && tail -n +2 "$records/$1" &&
		echo "recorded $(head -n 1 "$records/$1") $2" >>"$RUN_LIST"
}

# record_run KEY NAME PASSED FAILED CPU FILE: list a fresh run, and save it if it has passed
record_run() {
	local new=$records/.$BASHPID

	[ -n "${RUN_LIST:-}" ] || return 0
	echo "fresh $3 $5 $2" >>"$RUN_LIST"
	[[ -n $1 && $3 -gt 0 && $4 == 0 ]] || return 0
	mkdir -p "$records" && cat - "$6" <<<"$3 $5" >"$new" && sync "$new" &&
		mv "$new" "$records/$1"
}
