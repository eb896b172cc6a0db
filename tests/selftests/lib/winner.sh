# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three hosts with paxos-kv whose logs diverge, and an operator who follows "Diverged logs" in the
# manual. A test sources lib.sh before this file, and its cases set $winner and $losers.

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/kv.sh"
. "$(dirname "${BASH_SOURCE[0]}")/diverged.sh"

put() {
	post "$1" /v3/kv/put \
		"{\"key\":\"$(printf %s "$2" | base64)\",\"value\":\"$(printf %s "$3" | base64)\"}"
}

# reads HOST KEY VALUE
reads() {
	local text

	text=$(post "$1" /v3/kv/range "{\"key\":\"$(printf %s "$2" | base64)\"}") || return
	[ "$(value value "$text" | base64 -d)" = "$3" ]
}

# run_line HOST COMMAND: with the names of this test. Host 1 has its journal on a device.
run_line() {
	local command=${2//\/var\/lib\/paxos-kv\/demo/$work/disk/$1/kv}

	command=${command//demo/g}
	command=${command//diverged./diverged.$1.}
	command=${command/winner 1/winner $winner}
	[ "$1" != 1 ] || command=${command/replace/replace overwrite}
	echo "host $1: $command"
	case $command in
	'systemctl stop paxos-kv@g') kill_servers TERM "$1" ;;
	'systemctl start paxos-kv@g') start_servers "$1" ;;
	*) on "$1" bash -c "$command" ;;
	esac
}

# follow_block N: the Nth block of the section. Each host runs its lines before the next host does.
follow_block() {
	local lines line hosts i prompt

	mapfile -t lines < <(awk -v want="$1" '/^===/ { inside = last == "Diverged logs" } { last = $0 }
		inside && /::$/ { block++ } inside && block == want && sub(/^    /, "")' \
		"$top/Documentation/admin/repair.rst")
	[ ${#lines[@]} -gt 0 ]
	for prompt in winner loser all; do
		case $prompt in
		winner) hosts=("$winner") ;;
		loser) hosts=("${losers[@]}") ;;
		all) hosts=(1 2 3) ;;
		esac
		for i in "${hosts[@]}"; do
			for line in "${lines[@]}"; do
				[[ $line != "$prompt# "* ]] || run_line "$i" "${line#* }"
			done
		done
	done
}

# Only host 2, whose node is down, has owner=alice. Hosts 1 and 3 have other=bob.
split() {
	found_on_disk
	rm -f diverged.*
	start_servers 1 2 3
	await_servers 1 2 3
	put 1 owner initial
	lose_flush put 1 owner alice
	wait_for 30 put 3 other bob
}

# ends_with OWNER: all hosts work, and have this value
ends_with() {
	local i

	works 1 2 3
	await_servers 1 2 3
	for i in 1 2 3; do
		reads "$i" owner "$1"
		reads "$i" other bob
		paxosctl backup verify "diverged.$i.backup"
	done
	halt "$winner"
	wait_for 30 put "${losers[0]}" last carol
}
