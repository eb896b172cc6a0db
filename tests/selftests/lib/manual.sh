# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Runs the lines of the manual. A test sources lib.sh before this file, and defines the array
# "excuses" and the function "rule". The file "runs" in the guest's $OUT lists each run.

# shellcheck disable=SC2034,SC2154	# lib.sh and the test share their variables
. "$(dirname "${BASH_SOURCE[0]}")/manual-hosts.sh"

shopt -s extglob
declare -A block=()
order=()
out=$work/out err=$work/err
prompt='^([a-z]*#|\$) '

read_pages() {
	local id line

	while read -r id line; do
		[ -n "$line" ] || continue
		[ -n "${block[$id]:-}" ] || order+=("$id")
		block[$id]+=$line$'\n'
	done < <(awk -f "$top/tests/selftests/programs/manual.awk" \
		"$top"/{README.md,Documentation/admin/*.rst,userspace/man/paxosctl.8})
}

# Commands

# trapped TEXT: the case goes on, so that one run shows all traps
trapped() {
	note "FAILED, $age: $1: $(tail -qn 3 "$out" "$err" | cut -c 1-300)"
	: >"$work/trapped"
}

# untrapped FUNCTION [ARG...]: a case
untrapped() {
	rm -f "$work/trapped"
	"$@"
	[ ! -e "$work/trapped" ]
}

# has REGEX [FILE]: the output matches. This starts no program.
has() {
	local text

	read -rd '' text <"${2:-$out}" || :
	[[ $text =~ $1 ]]
}

# shows LINE...: the output has one line like the first, and so on; numbers may differ
shows() {
	local line

	for line; do
		line=${line//[^-a-zA-Z0-9 ,:\/\"\']/.}
		grep -Eqx -- " *${line//+([0-9])/[0-9]+}" "$out" || return
	done
}

# launch HOST USER COMMAND: in the background; $! is also its process group
launch() {
	local enter=()

	[ -n "${outside:-}" ] || enter "$1" "$2"
	PATH=/usr/local/bin:$PATH timeout 60 "${enter[@]}" bash -eo pipefail -c "$3" </dev/null &
}

is_gone() {
	! kill -0 -- "$1"
}

end_group() {
	kill -- "-$1"
	wait "$1" || :
	wait_for 20 is_gone "-$1"
}

# run_once HOST USER COMMAND: sets $rc. A command that stays is ended when it has passed that test.
run_once() {
	local pid

	rc=0
	launch "$@" >"$out" 2>"$err"
	pid=$!
	if [ -n "${stays:-}" ]; then
		pause 0.1
		wait_for 20 eval "is_gone $pid || { $stays; }" || rc=unproven
		if ! is_gone $pid 2>/dev/null; then
			end_group $pid
			return
		fi
		rc=ended
	fi
	wait $pid || rc=$?
}

# is_right TURN [OUTPUT...]: judge the run, by the variables that "rule" has set
is_right() {
	if [ -n "$refusal" ] || [ "$rc" != 0 ]; then
		[[ -n $refusal || (-n $again && $1${repeated:-} != first) ]] || return
		[[ "$rc $(<"$err")" =~ ^${refusal:-$again} ]] || return
		[ -n "$refusal" ] || return 0
	fi
	shows "${@:2}" && eval "$proof"
}

# twice HOST USER COMMAND [OUTPUT...]: $repeated says that the command has run before
twice() {
	local host=$1 user=$2 command=$3 output=("${@:4}") turn rc other
	local again='' refusal='' stays='' proof='' before='' after='' beside='' outside=''

	rule
	if [ -n "$beside" ]; then
		launch "$host" root "$beside"
		other=$!
	fi
	for turn in first second; do
		eval "$before"
		run_once "$host" "$user" "$command"
		echo "$SECONDS s, $age, $user at $host: ${command%%$'\n'*} => $rc" >>"$OUT/runs"
		is_right $turn "${output[@]}" ||
			trapped "$page, $user at $host, $turn time: ${command:0:100} => $rc"
		eval "$after"
	done
	[ -z "$beside" ] || end_group "$other"
}

# Do the pages offer this command to users?
is_offered() {
	[[ $1 =~ paxosctl\ (-.\ )?(propose|lock|election|log|snapshot\ (show|read|save))\  &&
		$1 != *'log trim'* ]] ||
		[[ $1 =~ ^paxosctl\ (-j\ )?(metrics|group\ health|group\ show)(\ demo|\ db)?$ ]]
}

# as_app HOST COMMAND [OUTPUT...]. Only a stored group has sockets for users.
as_app() {
	local root=/proc/${init[$1]}/root

	[ -e "$root/etc/paxos/service/$group.conf" ] || return 0
	at "$1" paxosctl service allow "$group" user app
	wait_for 30 test -S "$root/run/paxos/$group/write"
	twice "$1" app "${@:2}"
}

# Blocks

# is_excused COMMAND: $excuses says for each of its lines why it cannot run
is_excused() {
	local line excuse list=''

	while read -r line; do
		[ -n "$line" ] || continue
		for excuse in "${excuses[@]}"; do
			[[ "$page $line" =~ ^(${excuse%%: *}) ]] || continue
			list+="$page: $line: ${excuse#*: }"$'\n'
			continue 2
		done
		return 1
	done <<<"$1"
	echo -n "$list" >>"$work/excused"
}

# run_block ID [HOST...]: the hosts run the lines whose prompt names none. $edit is a script for
# sed, which fills in what differs between hosts, or deletes a line that these hosts do not run.
run_block() {
	local page=${1%.*} lines i line command host hosts output

	[ $# -gt 1 ] || set -- "$1" a
	mapfile -t lines <<<"${block[$1]%$'\n'}"
	for ((i = 0; i < ${#lines[@]}; i++)); do
		line=${lines[i]} output=()
		command=${line#* }
		command=${command//$'\r'/$'\n'}
		case $line in
		'$ '* | '# '*) hosts=("${@:2}") ;;
		'all# '*) hosts=("${all[@]}") ;;
		*) hosts=("${line%%#*}") ;;
		esac
		while [[ ! ${lines[i + 1]:-# } =~ $prompt ]]; do
			output+=("${lines[++i]}")
		done
		if ! is_excused "$command"; then
			[ -z "${edit:-}" ] || command=$(sed "$edit" <<<"$command")
			[ -n "$command" ] || continue
			for host in "${hosts[@]}"; do
				twice "$host" root "$command" "${output[@]}"
				if [[ $line = '$ '* ]] || is_offered "$command"; then
					as_app "$host" "$command" "${output[@]}"
				fi
			done
		fi
		echo "$age $1 $line" >>"$work/done"
	done
}

# find_block PAGE TEXT: put the first block of the page that has this text into $found
find_block() {
	for found in "${order[@]}"; do
		[[ $found != "$1".[1-9]* || ${block[$found]} != *"$2"* ]] || return 0
	done
	fail "no block of $1 has \"$2\""
}

# follow PAGE TEXT [HOST...]
follow() {
	local found

	find_block "$1" "$2"
	run_block "$found" "${@:3}"
}

# Print the blocks that no call of "follow" in the test names.
unnamed_blocks() {
	local page text found named=' '

	while read -r page text; do
		find_block "$page" "$text" || return
		named+="$found "
	done < <(sed -n "s/^[^#]*follow \([A-Za-z-]*\) '\([^']*\)'.*/\1 \2/p" \
		"$top/tests/selftests/$test")
	for found in "${order[@]}"; do
		[[ $found = *.0 || $named = *" $found "* ]] || echo "$found"
	done
}

# Print "ID LINE" for each command of the pages.
command_lines() {
	local id line

	for id in "${order[@]}"; do
		while read -r line; do
			[[ ! $line =~ $prompt ]] || echo "$id $line"
		done <<<"${block[$id]}"
	done
}
