# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# A script that builds for a user, on any distribution, sources this file in place of lib.sh.

WERROR=${WERROR:-0}
# The calling make does not share its jobs with a script, so pass on only their number.
[[ ! " ${MAKEFLAGS:-}" =~ \ -j([0-9]+) ]] || export JOBS=${BASH_REMATCH[1]}
MAKEFLAGS=$(sed -E 's/(^| )(-j[0-9]*|--jobserver[^ ]*)//g' <<<"${MAKEFLAGS:-}")
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# Use the cache of the checks if it exists, but make none.
[ -w "$CCACHE_DIR" ] || export CCACHE_DISABLE=1

# Can scripts/setup install all packages here?
can_set_up() {
	[ $EUID -eq 0 ] && { is_debian bookworm || is_debian trixie; }
}

# make_userspace ARGUMENT...: scripts/needs says why paxos-kv is left out, so make does not
make_userspace() {
	make -s --no-print-directory -j"$jobs" -C "$top/userspace" -o no-kv say= "$@"
}
