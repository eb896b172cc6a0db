# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests that run the programs of the last release, which are in the directory
# $old; see scripts/release. A test must source lib.sh before this file.
#
# Some tests make a list or an archive for later releases. With FROM_RELEASE, they use the module,
# the tool and paxos-kv of an earlier release for that:
#
#	FROM_RELEASE=$(scripts/release COMMIT "$(tests/vm/kernel stock-6.12)/build") \
#		KERNELS=6.12 make selftest T=NAME

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables

tests=$(readlink -f "$(dirname "$0")")
# shellcheck disable=SC2153	# tests/selftests/guest sets it
old=$RELEASE

# check_release NAME FUNCTION [ARG...]: like check, for a case that needs the last release
check_release() {
	if [ -d "$old/bin" ]; then
		check "last release: $1" "${@:2}"
	else
		check "last release: $1 # SKIP this tree lacks its commit; use a full clone" true
	fi
}

# use_tool DIRECTORY: let "paxosctl" be the tool of this release, but not its other programs
use_tool() {
	install -D -t "$work/${1##*/}" "$1/bin/paxosctl"
	PATH=$work/${1##*/}:$PATH
}
