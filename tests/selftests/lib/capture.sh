# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Captures all traffic between the hosts, and searches it for "needles".

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
capture=$(readlink -f "$(dirname "$0")")/programs/capture.py

capture_begin() {
	rm -f "$work/capture"
	: >"$work/needles"
	nsenter --net=/run/netns/br python3 "$capture" record "$work/capture" &
	capturing=$!
	wait_for 30 test -e "$work/capture"
}

# needle NAME: the bytes on standard input are a needle of this kind
needle() {
	echo "$1 $(od -An -v -tx1 | tr -d ' \n')" >>"$work/needles"
}

# capture_end: put the words that capture.py prints into $captured
capture_end() {
	kill "$capturing"
	wait "$capturing"
	captured=$(python3 "$capture" search "$work/capture" "$work/needles")
}

# shows WORD...
shows() {
	local word

	for word; do
		[[ $captured = *" $word "* ]] || fail "the capture lacks $word:$captured" || return
	done
}

# hides WORD...
hides() {
	local word

	for word; do
		[[ $captured != *" $word "* ]] || fail "the capture has $word:$captured" || return
	done
}
