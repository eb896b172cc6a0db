# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the tests that make a fault, follow the remedy that "group health" prints, and see
# status 0. A test sources lib.sh before this file. scripts/tidy requires a call of has_fault or
# has_warning for each id in health/finding.c, except for these:
#
#   unreadable: the kernel must fail a request right after it has answered one for the same group
#   later-format: there is no later release to install; "old-programs" makes the fault
#   no-reports: only a warning, which no metric can have; "remedies-service" makes it
#   disk-not-known: likewise; "dead-disks" makes it
#   slow-disk: only a warning, which "health" makes
#   twins: only a warning, which "members" makes
#   leader-far: only a warning, which "placement" makes
#   log-short: userspace/tests/rebuild_test.c makes the warning, and tests/kv/rebuild.py the fault
#   state-stranded: "kv-repairs" makes it
#   no-copy: only a warning, which "copies" makes
#   few-copies: only a warning, which "copies" makes
#   few-voters: only a warning, which "second-group" makes
#   not-encrypted: only a warning, which "encrypt-default" makes
#   began-late: only a warning, which "renewed-hosts" makes
#   kept-missing: only a warning, which userspace/tests/limit.py makes
#   journal-repaired: only a warning, which "latent-damage" makes
#   journal-unreadable: likewise

# shellcheck disable=SC2034,SC2154	# lib.sh and the tests share their variables
. "$(dirname "${BASH_SOURCE[0]}")/joined.sh"

quiet=("${small[@]}" "${patient[@]}")

# names HOST ID [TEXT]: health fails with this fault now. Sets $remedy, and $node to its member.
names() {
	local rc=0 found

	ctl "$1" -j group health "$group" >"$work/report" || rc=$?
	found=$(<"$work/report")
	echo "$found"
	[[ $rc = 2 && $found = *"\"$2\""* && $found = *"${3:-}"* ]] || return
	# shellcheck disable=SC2016	# these are variables of jq
	found=$(jq -er --arg id "$2" --arg text "${3:-}" 'first(.[0].faults[] |
		select(.id == $id and (.fault | contains($text)))) | "\(.node // 0) \(.remedy)"' \
		"$work/report") || return
	read -r node remedy <<<"$found"
}

has_fault() {
	wait_for 25 names "$@"
}

# works HOST...: wait until each host is healthy
works() {
	local i

	for i; do
		wait_for 40 ctl "$i" group health "$group" || return
	done
}

# named_size HOST: for wait_for; set $size to the log that a rebuild of the host would have needed
named_size() {
	size=$(ctl "$1" group health "$group" 2>&1 |
		sed -n 's/.*has not lasted.*log-size \([0-9]*M\).*/\1/p')
	[ -n "$size" ] || ! pause 1
}

# take_named_size HOST ALL_HOSTS...
take_named_size() {
	local i

	wait_for 60 named_size "$1"
	note "health names $size"
	for i in "${@:2}"; do
		ctl "$i" group set "$group" log-size "$size"
	done
}

# lacks_fault HOST ID
lacks_fault() {
	[[ $(ctl "$1" -j group health "$group") != *"\"$2\""* ]]
}

# in_metrics HOST SAMPLE: for wait_for. Without the sample, wait for the service's next check.
in_metrics() {
	local text age=9

	text=$(ctl "$1" metrics) || return
	[[ $text$'\n' != *$'\n'"$2"$'\n'* ]] || return 0
	echo "no $2 in: ${text#*TYPE paxos_healthy}"
	[[ ! $text =~ health_age_seconds\{group=\"$group\"\}\ ([0-9])\. ]] || age=${BASH_REMATCH[1]}
	pause $((10 - age))
	return 1
}

# has_metric HOST ID LEVEL: the metrics have this finding
has_metric() {
	wait_for 25 in_metrics "$1" "paxos_health_finding{group=\"$group\",id=\"$2\",level=\"$3\"} 1"
}

# is_healthy HOST 0|1: the metrics say so
is_healthy() {
	wait_for 25 in_metrics "$1" "paxos_healthy{group=\"$group\"} $2"
}

# has_warning HOST ID TEXT: health succeeds with this warning, and the metrics have it too
has_warning() {
	wait_for 25 refuses 0 "$3" ctl "$1" group health
	has_metric "$1" "$2" warning
}

# follow HOST N [WORD=VALUE...]: run the Nth command of $remedy, with values for its placeholders
follow() {
	local command pair

	command=$(grep -oE '"(paxosctl|systemctl) [^"]*"' <<<"$remedy" | sed -n "$2"'s/"//gp')
	[ -n "$command" ] || fail "the remedy has no command $2: $remedy" || return
	for pair in "${@:3}"; do
		[[ $command = *"${pair%%=*}"* ]] || fail "no ${pair%%=*} in: $command" || return
		command=${command/"${pair%%=*}"/"${pair#*=}"}
	done
	if [ "$command" = 'systemctl start paxosd' ]; then
		serve "$1"
	else
		on "$1" bash -c "$command"
	fi
}

# crash HOST...: the service dies, and its groups stay
crash() {
	local i

	for i; do
		kill -KILL "${served[i]}"
		wait "${served[i]}" || :
		unset "served[i]"
	done
}

# job HOST NAME: print the process of this job of the service
job() {
	local pid name

	for pid in $(<"/proc/${served[$1]}/task/${served[$1]}/children"); do
		read -r name <"/proc/$pid/comm" && [ "$name" = "paxos-$2" ] && echo "$pid" && return
	done
}

# shared "HOST..." FUNCTION: run a case in the group that the previous one has mended. The first
# case, and one after a failure, gets a new group from the test's function new_group.
shared() {
	local hosts

	read -ra hosts <<<"$1"
	if rm "$work/mended" 2>/dev/null; then
		serve "${hosts[@]}"
		works "${hosts[@]}"
	else
		new_group
	fi
	"$2"
	works "${hosts[@]}"
	touch "$work/mended"
}

# wall HOST RULE: the firewall of the host gets this rule for input, until the case ends
wall() {
	on "$1" nft "add table ip wall; add chain ip wall in { type filter hook input priority 0; }
		add rule ip wall in $2"
	trap 'no_walls' EXIT
}

no_walls() {
	local i

	for i in "${nodes[@]}"; do
		on "$i" nft flush ruleset
	done
}
