# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034	# the scripts that source this file read the variables
#
# Functions and paths for the scripts. Results are printed as KTAP, and scripts/ktap
# counts them.

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$top/scripts/os.sh"
build=$top/build
cache=${PAXOS_CACHE:-~/.cache/paxos}
jobs=${JOBS:-$(nproc)}

# The tests compile hundreds of copies of the core, and each copy differs from the original in only
# one file. If ccache is installed, the unchanged files are compiled only once.
[[ $PATH == /usr/lib/ccache:* ]] || PATH=/usr/lib/ccache:$PATH
export CCACHE_DIR=$cache/ccache CCACHE_BASEDIR=$top CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
export CCACHE_SLOPPINESS=include_file_ctime,include_file_mtime CCACHE_MAXSIZE=2G

# In a check, each warning is an error. user.sh has another default.
export WERROR=${WERROR:-1}

# The kernels that the tests use. Each word names a series that tests/vm/kernel lists. Most tests
# run only on the first kernel. Tests whose result depends on the kernel also run on the others.
kernels=${KERNELS:-6.12 6.1 7.3 7.3-rt}

# The commit of release 0.8, whose programs and nodes must work with this tree.
last_release=ebf9b7c2

results=0

# result STATUS NAME [DETAILS]: print one result. If STATUS is not 0, print DETAILS before it.
result() {
	local no=

	results=$((results + 1))
	if [ "$1" -ne 0 ]; then
		no='not '
		[ -z "${3:-}" ] || printf '%s\n' "$3" | sed 's/^/# /'
	fi
	printf '%sok %d - %s\n' "$no" "$results" "$2"
}

# skip NAME WHY
skip() {
	results=$((results + 1))
	printf 'ok %d - %s # SKIP %s\n' "$results" "$1" "$2"
}

# together COMMAND...: run a command in the background, with at most one such command for each CPU.
# The command prints one result. together_end prints the results in order.
together() {
	while [ "$(jobs -rp | wc -l)" -ge "$jobs" ]; do
		wait -n
	done
	mkdir -p "$build/together.$$"
	"$@" >"$build/together.$$/$results" 2>&1 &
	results=$((results + 1))
}

together_end() {
	local i

	wait
	for ((i = 0; i < results; i++)); do
		cat "$build/together.$$/$i"
	done
	rm -r "$build/together.$$"
}

# Print the plan, which is the line "1..N" with the number of results. The plan comes last, because
# that number is not known earlier. If the plan is missing, scripts/ktap knows that the script did
# not finish.
results_end() {
	printf '1..%d\n' "$results"
}

# kernel_release KDIR: print what "uname -r" prints on that kernel. This is also the name of the
# kernel's directory of modules. Do not use the file kernel.release, because on Debian's 6.1 it
# contains a different string.
kernel_release() {
	sed -n 's/^#define UTS_RELEASE "\(.*\)"$/\1/p' \
		"$1/include/generated/utsrelease.h" 2>/dev/null
}

die() {
	printf '%s: %s\n' "${0##*/}" "$1" >&2
	exit 1
}
