# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Limits for the longest wait that an event causes for the clients of paced.sh.

# shellcheck disable=SC2154	# paced.sh sets the variables
. "$(dirname "${BASH_SOURCE[0]}")/paced.sh"

# causes MS WHAT COMMAND...: no request takes longer during the command, or soon after it
causes() {
	measure
	"${@:3}"
	pause "${after:-0.4}"
	measure
	at_most "$1" "$worst" "$2"
}

# keeps_leader MS WHAT COMMAND...: likewise, and the same node leads afterwards
keeps_leader() {
	local before=$leader

	causes "$@"
	find_roles
	[ "$leader" = "$before" ] || fail "node $before led, and now node $leader does"
}
