# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# top is set by scripts/lib.sh
#
# Functions that make a mutant: they put a known bug into a copy of the tree.

# Directory with the patches.
patches=$top/tests/mutants

# plant NAME DIR: apply the patch to the copy in DIR. The patch must apply exactly,
# because a fuzzy match may put the bug in another place.
plant() {
	patch -p1 -F0 -s -f -d "$2" <"$patches/$1.patch" 2>&1
}

# plant_unasserted NAME DIR: copy the core and the library to DIR, and apply the patch. Also turn
# off the core's own assertions, so that only the checks of the model checker can find the bug.
plant_unasserted() {
	rm -rf "$2"
	mkdir -p "$2/kmod" "$2/userspace"
	cp -r "$top/kmod/core" "$2/kmod/"
	cp -r "$top/userspace/lib" "$2/userspace/"
	plant "$1" "$2" || return
	sed -i 's/paxos_violated(#cond, __FILE__, __LINE__)/false/' "$2/kmod/core/types/port.h"
}
