# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests of applications that start late, end, or die. A test sources lib.sh
# before this file.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/remedies.sh"

group=demo	# the example in Python names it
sectors=262144	# the journals are small

# flood HOST [WORD...]: append twice as much as the log holds
flood() {
	seq -f %016000.0f 125 | ctl "$1" log append "$group" "${@:2}" - timeout 5000
}

# clog HOST: the log is held for a value of the counter, and fills
clog() {
	ctl "$1" log append "$group" topic counter - <<<+
	! flood "$1" topic orders || fail 'the log has taken all values'
}

# counts HOST NUMBER: the example in C prints this
counts() {
	[ "$(on "$1" counter "$group")" = "$2" ]
}

# files HOST: print the node's directory
files() {
	echo "$work/disk/$1/$group.node$1"
}
