# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# A survey runs commands, and lists the fields and the exit statuses that scripts can rely on. A test
# must source release.sh before this file.

# shellcheck disable=SC2016,SC2154	# jq expands its variables; lib.sh and the tests share theirs

# fields LABEL: print the place and the type of each field in the JSON on standard input. For an
# enum, print its value. The tool prints 0 for a number that the module does not send, so add
# "nonzero" to the type, unless the value depends on timing. So does a state in an event.
fields() {
	jq -r --arg name "$1" '(objects.event // "") as $event | paths as $p | getpath($p) as $v |
		($p | map(strings)) as $keys | $keys[-1] as $key |
		select($key and $key != "event") |
		"\([$name, $event] | map(select(. != "")) | join(" ")): \($keys | join(".")) " +
		if ($v | type) == "string" and (
			($key | IN("state", "ballot-kind")) and $event == "" or
			($key | IN("role", "kind", "store", "auth", "outcome", "alarm", "request",
				"trim-policy"))) then "= \($v)"
		elif $keys[0] == "counters" or
			($key | IN("heard", "quorum", "write-time", "lag")) or
			($v | type | IN("number", "string") | not) or ($v | tostring | test("^0*$"))
			then $v | type
		else "\($v | type) nonzero" end' >>"$work/fields"
}

# ask LABEL NODE WORD...: note the fields and the exit status of a command; NODE may be empty
ask() {
	local rc=0

	if [ -n "$2" ]; then
		ctl "$2" -j "${@:3}"
	else
		paxosctl -j "${@:3}"
	fi >"$work/json" || rc=$?
	fields "$1" <"$work/json"
	echo "$1: status $rc" >>"$work/fields"
}

# survey FILE: call the function survey_PART for each word in $parts, and write the list
survey() {
	local part

	: >"$work/fields"
	: >"$1"
	for part in "${parts[@]}"; do
		"survey_$part"
	done
	sort -u "$work/fields" >"$1"
}

# holds LIST FILE
holds() {
	[ -s "$1" ]
	! grep -vxFf <(sed 'p; s/ nonzero$//' "$2") "$1" || fail 'the lines above are missing'
}

# old_tool LIST
old_tool() {
	use_tool "$old"
	survey "$work/old"
	holds "$1" "$work/old"
}

# check_list NAME: write $OUT/NAME.txt, and compare it with the last release's list in data/
check_list() {
	local list=$tests/data/$1.txt

	LIMIT=300 check "today's tool runs its commands" survey "$OUT/$1.txt"
	[ -z "${FROM_RELEASE:-}" ] || return 0
	check "today's tool has the fields, counters and statuses of the last release" \
		holds "$list" "$OUT/$1.txt"
	LIMIT=300 check_release "its tool has them on today's module" old_tool "$list"
}
