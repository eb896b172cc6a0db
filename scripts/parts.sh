# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# lib.sh and the callers share their variables
#
# Read the table tests/parts, whose head explains the columns.

part_names=()
gate_rows=()	# each is "PATHS|ITEMS"
declare -A part_all part_ci part_class part_seconds part_packages part_goal part_paths part_runs
declare -A path_sets

# expand_sets PATH...: set $expanded to the paths, in which each @NAME is replaced by its own
expand_sets() {
	local path

	expanded=
	for path; do
		[[ $path != @* ]] || path=${path_sets[${path#@}]?is no set of tests/parts}
		expanded+=" $path"
	done
}

# paths NAME PATH...
paths() {
	expand_sets "${@:2}"
	path_sets[$1]=$expanded
}

# part NAME ALL CI CLASS SECONDS PACKAGES GOAL PATH...
part() {
	local columns='@(all|-) @(check|fixed|queue|slow|-) @(plain|beside|virtual|filling|early)'

	# shellcheck disable=SC2053	# a pattern
	[[ $# -ge 8 && "${*:2:4}" == $columns\ +([0-9]) && ! -v part_goal[$1] ]] ||
		die "invalid or repeated row \"${*:1:7}\": see the head of tests/parts"
	part_names+=("$1")
	part_all[$1]=$2 part_ci[$1]=$3 part_class[$1]=$4 part_seconds[$1]=$5
	part_packages[$1]=${6#-} part_goal[$1]=$7
	[ "$7" != - ] || part_goal[$1]=$1
	expand_sets "${@:8}"
	part_paths[$1]=$expanded
}

# runs NAME LINES
runs() {
	part_runs[$1]=$2
}

# gate PATH... : ITEM...
gate() {
	[[ $* == *' :'* ]] || die "invalid row \"gate $*\": see the head of tests/parts"
	expand_sets "$@"
	gate_rows+=("${expanded/ :/|}")
}

# parts_where COLUMN VALUE: print the parts that have this value in part_COLUMN
parts_where() {
	local -n column=part_$1
	local name

	for name in "${part_names[@]}"; do
		[ "${column[$name]}" != "$2" ] || echo "$name"
	done
}

# regex_of: read paths, and print an extended regex for the files that they stand for
regex_of() {
	tr -s ' ' '\n' | sort -u |
		sed -E '/^$/d; s/^\+//; s/[.+]/\\&/g; s,\*,[^/]*,g; s/^\\\.$/.*/' |
		paste -sd '|' | sed 's,.*,^(&)(/.*)?$,'
}

# inputs_of PART: print that regex for all inputs
inputs_of() {
	{
		echo "${path_sets[always]} ${part_paths[$1]}"
		cut -d ' ' -f 3- <<<"${part_runs[$1]:-}"
	} | regex_of
}

# marked_paths PART
marked_paths() {
	tr ' ' '\n' <<<"${part_paths[$1]}" | sed -n 's/^+//p'
}

reads_whole_tree() {
	[[ "${part_paths[$1]} " == *\ ?(+).\ * ]]
}

# In a path, * is no pattern of the shell.
set -f
. "$top/tests/parts"
set +f
