# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests that run the programs of earlier releases. Each directory in $RELEASES has
# those of one release, see scripts/release. A test must source lib.sh before this file.
#
# Some tests make a list or an archive for later releases. With FROM_RELEASE, they use the module,
# the tool and paxos-kv of an earlier release for that:
#
#	FROM_RELEASE=$(scripts/release COMMIT "$(tests/vm/kernel stock-6.12)/build") \
#		KERNELS=6.12 make selftest T=NAME

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables

tests=$(readlink -f "$(dirname "$0")")

releases=()
serving=()	# the releases that have the service and "cluster join"
encrypting=()	# those that have "encrypt"
# shellcheck disable=SC2153	# tests/selftests/guest sets it
for release in "$RELEASES"/*; do
	release=${release##*/}
	releases+=("$release")
	[ "$release" = 193a4f17 ] || serving+=("$release")
	[[ $release == @(193a4f17|3a49ef62|6b579ba0) ]] || encrypting+=("$release")
done

# check_release COMMIT NAME FUNCTION [ARG...]: like check, with the release's directory in $old
check_release() {
	[ "${AGAINST:-$1}" = "$1" ] || return 0
	old=$RELEASES/$1
	if [ -d "$old/bin" ]; then
		check "$1: $2" "${@:3}"
	else
		check "$1: $2 # SKIP this tree lacks the commit; use a full clone" true
	fi
}

# use_tool DIRECTORY: let "paxosctl" be the tool of this release, but not its other programs
use_tool() {
	install -D -t "$work/${1##*/}" "$1/bin/paxosctl"
	PATH=$work/${1##*/}:$PATH
}
