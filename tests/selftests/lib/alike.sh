# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Cases that must go alike on the module and in a sandbox: the cluster test "sandbox" and
# userspace/tests/sandbox run them. Each begins with a new group "demo" of three nodes, with the
# default settings, in an empty directory. The caller has "wait_for", and these functions:
#
#   at NODE COMMAND...                run the command at the node
#   fault cut|heal|stop|start NODE
#   trim_at NODE                      print the node's trim point

# shellcheck disable=SC2034	# the caller reads it
alike=(
	'values, results and reads are the same at each node' alike_values
	'a lock has one holder' alike_locks
	'the outcome at a node that is cut off is not known, and is resolved' alike_cut
	'nodes that restart keep their state' alike_restart
	'the log is trimmed, and a node that was stopped gets the state' alike_trim
)

# ends STATUS COMMAND...: its output goes to the file "said"
ends() {
	local rc=0

	"${@:2}" >said 2>&1 || rc=$?
	[ $rc = "$1" ] || { echo "status $rc: ${*:2}"; cat said; false; }
}

counts() {
	[ "$(at "$1" counter demo)" = "$2" ]
}

alike_values() {
	local i

	printf '%032768d\nshort\n\n' 7 >lines
	at 2 paxosctl log append demo - <lines
	for i in 1 2 3; do
		at "$i" paxosctl log follow demo once count 3 | cmp - lines
	done
	printf '%032769d\n' 7 | ends 1 at 1 paxosctl log append demo -
	counts 1 1
	counts 3 2
	at 2 paxosctl leader show demo | grep '^demo node [123] ballot'
	wait_for 30 at 3 paxosctl group health demo
}

alike_locks() {
	mkfifo release
	at 1 paxosctl lock run demo a -- sh -c 'touch held; cat release' &
	wait_for 30 test -e held
	ends 2 at 2 paxosctl lock run demo a timeout 300 -- true
	at 3 paxosctl log barrier demo
	at 3 paxosctl lock show demo | grep 'node 1'
	: >release
	wait $!
	ends 7 at 2 paxosctl lock run demo a -- sh -c 'exit 7'
}

alike_cut() {
	counts 1 1
	fault cut 1
	ends 3 at 1 paxosctl propose demo + timeout 300 client 1234 sequence 1
	ends 3 at 1 paxosctl log barrier demo timeout 100
	ends 2 at 2 paxosctl log outcome demo client 1234 sequence 1 close
	counts 2 2
	fault heal 1
	counts 1 3
}

alike_restart() {
	local i

	counts 1 1
	counts 2 2
	for i in 1 2 3; do
		fault stop "$i"
	done
	ends 2 at 1 counter demo
	fault start 2
	fault start 3
	counts 3 3
	fault start 1
	counts 1 4
}

# fill_and_save INSTANCE: the counter saves when it runs. Are nodes 1 and 2 trimmed beyond it?
fill_and_save() {
	printf '%032000d\n' {1..50} | at 1 paxosctl log append demo - timeout 30000 &&
		at 1 counter demo >count && [ "$(trim_at 1)" -gt "$1" ] &&
		[ "$(trim_at 2)" -gt "$1" ]
}

alike_trim() {
	local reached

	counts 1 1
	wait_for 300 fill_and_save 0
	reached=$(at 3 paxosctl log barrier demo | grep -o '[0-9]\+')
	fault stop 3
	wait_for 300 fill_and_save $((reached + 60))
	fault start 3
	counts 3 $(($(<count) + 1))
	[ "$(trim_at 3)" -gt "$reached" ]
	at 3 paxosctl snapshot show demo
}
