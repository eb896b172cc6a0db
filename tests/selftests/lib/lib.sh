# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Functions for the cluster tests: they build a cluster of network namespaces in one machine, inject
# faults, and compare logs. In the parent directory, each executable file is a test, except for "run"
# and "guest". tests/selftests/run starts each test in a virtual machine, the guest.
# A test looks like this:
#
#	. "$(dirname "$0")/lib/lib.sh"
#	some_case() { ... }
#	check "input and expected result" some_case
#	finish
#
# Node I is the namespace nI, with the addresses 10.0.0.I and fd00::I. Its link is the
# port pI of a bridge in the namespace br. A netem fault on this port hits the datagrams
# that are sent to node I, and not those that node I sends.

set -uo pipefail

test=${0##*/}
work=$(mktemp -d "/tmp/$test.XXXXXX")
export PAXOS_STATE_DIR=$work/snapshots PAXOS_RUN_DIR=$work/run
group=g
id=7
family=4
auth="auth none"
counted=	# not empty if the guest's clock counts instructions
[[ ${CPUS:-1} != @(1|turns) ]] || counted=y
# With these timers, a leader stays while the guest's CPU is busy. A busy host may also stop a guest
# that runs in the host's time. There "join" adds them, unless the test sets timers.
patient=(heartbeat 100 timeout 1000 1500)
[ -n "$counted" ] || patient=(heartbeat 100 timeout 2000 4000)
journals=	# node I has the journal "${journals}I"; empty = groups are volatile
log_from=	# first instance that log and same_logs read; empty = the whole log
nodes=()
declare -A candidate=()
results=0
failures=0

# Wait without starting a process: read from a pipe that never has data.
mkfifo "$work/never"
exec {never}<>"$work/never"
pause() {
	read -rt "$1" -u "$never" _ || :
}

# is_overdue START LIMIT. In the host's time, a limit grows by the slowdown that tests/vm/limit
# writes to the last sector of a sealed guest's disk.
is_overdue() {
	local disk=/run/vm/exchange percent=

	[ $((SECONDS - $1)) -ge "$2" ] || return 1
	[[ -n $counted || ! -r $disk ]] ||
		read -r percent < <(dd if=$disk iflag=direct skip=$((2 ** 20 - 1)) status=none) || :
	[ $((100 * (SECONDS - $1))) -ge $((${percent:-100} * $2)) ]
}

# Results

# check NAME FUNCTION [ARG...]: run one test case and print its result. The case fails at the first
# command that fails, or after LIMIT seconds. If the case leaves processes running, they are killed.
# The output of the case is shown only if the case fails. Text that the case passes to the function
# "note" is always shown. CASE=REGEX selects cases by their names or functions.
check() {
	local name=$1 limit=${LIMIT:-120} start=$SECONDS rc=0 pid dog

	[[ $1 =~ ${CASE:-.} || $2 =~ ${CASE:-.} ]] || return 0
	shift
	: >"$work/notes"
	set -m
	(
		set -eE
		# shellcheck disable=SC2064	# the process of the case, not of a later subshell
		trap "note_failure $BASHPID" ERR
		"$@"
	) >"$work/said" 2>&1 &
	pid=$!
	(
		read -rt "$limit" -u "$never" _
		until is_overdue "$start" "$limit"; do
			pause 1
		done
		echo "timeout after $((SECONDS - start)) seconds" >>"$work/said"
		kill -KILL -- "-$pid"
	) 2>/dev/null &
	dog=$!
	set +m
	wait "$pid" 2>/dev/null || rc=$?
	kill -KILL -- "-$dog" "-$pid" 2>/dev/null
	wait "$dog" 2>/dev/null
	# A killed process may lead or propose for a moment longer, so wait until it is
	# gone.
	for _ in {1..100}; do
		kill -0 -- "-$pid" 2>/dev/null || break
		pause 0.02
	done
	[ ! -e "$work/missing" ] || { cat "$work/missing" >>"$work/said"; rc=127; }
	rm -f "$work/missing"
	save_counters
	print_result $rc "$name" "$((SECONDS - start)) s"
}

# A missing program must not pass for a command that fails as it should.
# shellcheck disable=SC2317	# bash calls this
command_not_found_handle() {
	echo "the guest lacks \"$1\": see scripts/setup" | tee -a "$work/missing" >&2
	return 127
}

# Add the counters of all nodes to the file of which tests/selftests/guest prints a hash.
save_counters() {
	local i

	[[ -n ${COUNTERS:-} && -d /sys/module/paxos ]] || return 0
	for i in /run/netns/n[0-9]*; do
		/tmp/bin/paxosctl -n "${i##*/}" stats show
	done >>"$COUNTERS" 2>&1 || :
}

# note_failure PID: record where the case with this process has failed
note_failure() {
	local i where=

	[ "$BASHPID" = "$1" ] || return 0
	for ((i = 1; i < ${#FUNCNAME[@]} - 2; i++)); do
		where+=" ${FUNCNAME[i]}:${BASH_LINENO[i - 1]}"
	done
	echo "failed at$where" >"$work/where"
}

# print_result STATUS NAME [TEXT]: print one result with its notes. The cause of a failure comes
# last, because "make check" shows only the lines just before a result.
print_result() {
	local text

	results=$((results + 1))
	while IFS= read -r text; do
		echo "# $text"
	done <"$work/notes"
	[ -z "${3:-}" ] || echo "# $3"
	if [ "$1" -eq 0 ]; then
		echo "ok $results - $2"
		return
	fi
	failures=$((failures + 1))
	echo "# status $1:"
	{
		show_nodes
		tail -n 12 "$work"/{helper,application}.* 2>/dev/null
		echo "output of the case:"
		tail -n 40 "$work/said"
		cat "$work/where" 2>/dev/null
	} | cut -c 1-600 | sed 's/^/#   /'
	rm -f "$work/where"
	echo "not ok $results - $2"
}

# note TEXT...: print this with the result, whether the case passes or fails
note() {
	echo "$*" >>"$work/notes"
}

# Fail a case: say what was expected and what was found.
fail() {
	echo "failed: $*" >&2
	return 1
}

# Print the state of all nodes after a failure.
show_nodes() {
	local i

	for i in "${nodes[@]}"; do
		echo "node $i:"
		timeout 10 paxosctl -n "n$i" -s group show 2>&1
		timeout 10 paxosctl -n "n$i" member show 2>&1
		timeout 10 paxosctl -n "n$i" stats show 2>&1 |
			awk '$NF != 0' | paste -sd ' '
	done
}

finish() {
	echo "1..$results"
	[ $failures -eq 0 ]
	exit
}

# The module and its namespaces

load() {
	insmod "$PAXOS_KO"
}

# Delete all groups of the machine. Each group holds a reference to the module, and so prevents
# rmmod.
delete_groups() {
	local where name

	paxosctl -a group show 2>/dev/null | grep '^netns' >"$work/groups" || return 0
	while read -r _ where name _; do
		case $where in
		pid:*) nsenter --net -t "${where#pid:}" paxosctl group del "$name" force ;;
		*) paxosctl -n "$where" group del "$name" force ;;
		esac || :
	done <"$work/groups"
}

# rmmod fails while a netlink request is running or a namespace is still being deleted, so
# try again.
unload() {
	local tries

	for tries in {1..300}; do
		[ -d /sys/module/paxos ] || return 0
		rmmod paxos 2>"$work/rmmod" && return 0
		[ "$tries" -gt 1 ] || delete_groups
		pause 0.1
	done
	cat "$work/rmmod" >&2
	return "$tries"
}

# The trap calls this.
# shellcheck disable=SC2317
cleanup() {
	local i

	jobs -p | while read -r i; do
		kill -KILL -- "-$i" "$i" 2>/dev/null
	done
	network_end
	unload || echo "# the module cannot be unloaded"
	rm -rf "$work"
}
trap cleanup EXIT

address() {
	if [ "$family" = 4 ]; then
		echo "10.0.0.$1"
	else
		echo "fd00::$1"
	fi
}

# network NODE...: create namespaces and links; no groups yet
network() {
	local i

	nodes=("$@")
	{
		echo "netns add br"
		for i in "$@"; do
			echo "netns add n$i"
			echo "link add p$i netns br type veth peer name eth0 netns n$i"
		done
	} >"$work/ip"
	ip -batch "$work/ip"
	{
		echo "link add br0 type bridge"
		echo "link set br0 up"
		for i in "$@"; do
			echo "link set p$i master br0 up"
		done
	} >"$work/ip"
	ip -n br -batch "$work/ip"
	for i in "$@"; do
		{
			echo "link set lo up"
			echo "link set eth0 up"
			echo "addr add 10.0.0.$i/24 dev eth0"
			echo "addr add fd00::$i/64 dev eth0 nodad"
		} >"$work/ip"
		ip -n "n$i" -batch "$work/ip"
	done
	[[ ${CPUS:-1} == @(1|host) ]] || steer "$@"
}

# steer NODE...: deliver the datagrams of node I on CPU I, modulo the number of CPUs. A node then
# receives on several CPUs at once, as it does with a network card that has several queues.
steer() {
	# shellcheck disable=SC2016	# the inner shell expands the variables
	ip netns exec br bash -ec 'for i; do
		echo $((1 << i % $(nproc --all))) >"/sys/class/net/p$i/queues/rx-0/rps_cpus"
	done' - "$@"
}

# Delete all namespaces, because a case may have made some that are not in $nodes.
network_end() {
	local i

	for i in /run/netns/br /run/netns/n[0-9]*; do
		[ ! -e "$i" ] || ip netns del "${i##*/}"
	done 2>/dev/null
	nodes=()
}

# ctl I WORD...: run paxosctl at node I. In a subshell, EXEC=exec saves a process.
ctl() {
	local i=$1

	shift
	${EXEC:-} paxosctl -n "n$i" "$@"
}

# join NODE "VOTER..." "LEARNER..." [OPTION...]: add the group at that node, with all
# other nodes as members
join() {
	local node=$1 voters=$2 learners=$3 store=${journals:+journal $journals$1} i role=

	shift 3
	[[ " $learners " != *" $node "* ]] || role=learner
	[[ -n $counted || " $* " =~ \ (heartbeat|timeout)\  ]] || set -- "$@" "${patient[@]}"
	{
		echo "group add $group id $id node $node local" \
			"$(address "$node") ${store:-volatile} $auth $role $*"
		for i in $voters; do
			[ "$i" = "$node" ] ||
				echo "member add $group node $i addr $(address "$i")"
		done
		for i in $learners; do
			[ "$i" = "$node" ] ||
				echo "member add $group node $i addr $(address "$i") learner"
		done
	} >"$work/join"
	ctl "$node" -b "$work/join"
}

# cluster "VOTER..." ["LEARNER..." [OPTION...]]: add the group at all nodes and initialize
# it; the network must exist
cluster() {
	local voters=$1 learners=${2:-} i

	shift
	[ $# -eq 0 ] || shift
	for i in $voters $learners; do
		join "$i" "$voters" "$learners" "$@"
	done
	ctl "${voters%% *}" group init "$group" timeout 30000
	for i in $voters; do
		wait_for 20 state "$i" voting
	done
	for i in $learners; do
		wait_for 20 state "$i" learning
	done
}

# on_terminal COMMAND...: run the command on a terminal, and print all that the terminal gets
on_terminal() {
	TERM=xterm python3 -c 'import pty, sys; sys.exit(bool(pty.spawn(sys.argv[1:])))' "$@" </dev/null
}

# Waiting

# wait_for SECONDS COMMAND...: repeat the command until it succeeds. Each program that the guest
# starts costs much time, so the pauses grow up to 0.7 s, except just before the limit. A test that
# measures the wait, or looks for a passing state, sets PROMPT=1 for pauses of 0.1 s.
wait_for() {
	local end=$((SECONDS + $1)) tenths=0 waits_since=$SECONDS

	shift
	until "$@" >"$work/awaited" 2>&1; do
		if is_overdue $waits_since $((end - waits_since)); then
			cat "$work/awaited"
			fail "still false after the time limit: $*"
			return 1
		fi
		[[ -z ${PROMPT:-} && $SECONDS -lt $((end - 1)) ]] || tenths=0
		pause "0.$((tenths < 7 ? ++tenths : 7))"
	done
}

# netlink PID: print one line for each generic netlink socket (protocol 16) of the process. The line
# is a bit mask that shows which multicast groups the socket has joined.
netlink() {
	local fd inode

	for fd in "/proc/$1/fd"/*; do
		inode=$(readlink "$fd") || continue
		[[ $inode =~ ^socket:.([0-9]+) ]] || continue
		awk -v inode="${BASH_REMATCH[1]}" '$10 == inode && $2 == 16 { print $4 }' \
			"/proc/$1/net/netlink"
	done
}

# has_netlink PID: the process has opened a generic netlink socket
has_netlink() {
	[ -n "$(netlink "$1")" ]
}

# has_channel PID: the process holds a channel
has_channel() {
	readlink "/proc/$1/fd"/* | grep -F '[paxos]'
}

# has_subscribed PID: the process has subscribed to events, so it receives all later ones. The
# bit 0x8000 does not count, because it stands for the events of generic netlink itself.
has_subscribed() {
	netlink "$1" | grep -v '^0000[08]000$'
}

# value KEY TEXT: print the first number or word that has this key in the JSON text. This function
# starts no program, so prefer it to jq for frequent queries. Starting a program is slow in an
# emulated guest.
value() {
	[[ $2 =~ \"$1\":\ *\"?([^,\"}]*) ]] && echo "${BASH_REMATCH[1]}"
}

# field NODE KEY: one field of "group show"
field() {
	local text

	text=$(EXEC='exec' ctl "$1" -j group show "$group") && value "$2" "$text"
}

state() {
	[ "$(field "$1" state)" = "$2" ]
}

# prefix_reached NODE INSTANCE: the node's decided prefix has reached the instance
prefix_reached() {
	[ "$(field "$1" prefix)" -ge "$2" ]
}

# value_is LOG INSTANCE FILE: the value of the instance equals the file, byte for byte
value_is() {
	sed -n 's/.*"instance":'"$2"',.*"value":"\([^"]*\)".*/\1/p' "$1" |
		base64 -d | cmp - "$3" ||
		fail "the value of instance $2 differs from $3"
}

# propose_file NODE FILE [WORD...]: propose the whole file as one value, and print its
# instance
propose_file() {
	ctl "$1" propose "$group" file "$2" timeout "${TIMEOUT:-60000}" \
		"${@:3}" | grep -oE '[0-9]+$'
}

# count NODE COUNTER: sum of this counter over the namespace and its groups
count() {
	local text sum=

	text=$(EXEC='exec' ctl "$1" -j stats show) || return
	while [[ $text =~ \"$2\":\ *([0-9]+)(.*) ]]; do
		sum=$((sum + BASH_REMATCH[1])) text=${BASH_REMATCH[2]}
	done
	echo "${sum:-0}"
	[ -n "$sum" ]
}

# Kernel memory without the page cache, in kB.
memory() {
	local name kb total=0

	while read -r name kb _; do
		case $name in
		SUnreclaim: | Percpu: | KernelStack: | PageTables: | VmallocUsed:)
			total=$((total + kb))
			;;
		esac
	done </proc/meminfo
	echo "$total"
}

# Leaders

# start_candidates NODE...: start a candidate at each node; its output goes to
# $work/run.NODE
start_candidates() {
	local i

	for i; do
		paxosctl -t -n "n$i" leader run "$group" >>"$work/run.$i" 2>&1 &
		candidate[$i]=$!
	done
}

# kill_candidates NODE...: kill the candidates of these nodes
kill_candidates() {
	local i

	for i; do
		kill -KILL "${candidate[$i]}"
		wait "${candidate[$i]}" 2>/dev/null || :
		unset "candidate[$i]"
	done
}

# force_leader NODE [GROUP]: make this node the leader without an election. The program hold.c does
# this in the background. The program's pid is put in $holder, and its output goes to
# $work/hold.NODE.GROUP. That file is emptied first, because an earlier run of the program may have
# written "leads" to it.
force_leader() {
	local group=${2:-$group}
	local said=$work/hold.$1.$group

	: >"$said"
	ip netns exec "n$1" hold "$group" >"$said" 2>&1 &
	# shellcheck disable=SC2034	# the tests read it
	holder=$!
	wait_for 30 grep -q leads "$said"
}

# leader_at NODE [GROUP]: the leader that this node follows, empty if none
leader_at() {
	local text

	text=$(EXEC='exec' ctl "$1" -j leader show "${2:-$group}") || return
	value node "$text" || :
}

# leaderless NODE [GROUP]: this node follows no leader
leaderless() {
	local node

	node=$(leader_at "$@") && [ -z "$node" ]
}

# one_leader NODE...: all these nodes follow the same leader. The leader's node id is put in
# $leader.
one_leader() {
	local i

	leader=$(leader_at "$1")
	[ -n "$leader" ] || return
	for i in "${@:2}"; do
		[ "$(leader_at "$i")" = "$leader" ] || return
	done
}

# Faults

# link NODE up|down
link() {
	ip -n br link set "p$1" "$2"
}

# isolate NODE...: move these nodes to a second bridge, so that they reach only each other
isolate() {
	local i

	ip -n br link add br1 type bridge
	ip -n br link set br1 up
	for i; do
		ip -n br link set "p$i" master br1
	done
}

# reconnect NODE...: move these nodes back to the first bridge
reconnect() {
	local i

	for i; do
		ip -n br link set "p$i" master br0
	done
	ip -n br link del br1
}

# netem "NODE..." WORD...: put a netem fault on the way to each of these nodes
netem() {
	local node list=$1

	shift
	for node in $list; do
		tc -n br qdisc replace dev "p$node" root netem "$@"
	done
}

# netem_end NODE...
netem_end() {
	local node

	for node in "$@"; do
		tc -n br qdisc del dev "p$node" root
	done
}

# drop_one_way A B: drop all datagrams from A to B. The filter is on the port of A, because these
# datagrams enter the bridge there.
drop_one_way() {
	tc -n br qdisc show dev "p$1" | grep -q ingress ||
		tc -n br qdisc add dev "p$1" ingress
	tc -n br filter add dev "p$1" ingress protocol ip u32 \
		match ip dst "$(address "$2")/32" action drop
}

# end_drops: remove all filters that drop_one_way has added
end_drops() {
	local i

	for i in "${nodes[@]}"; do
		tc -n br qdisc del dev "p$i" ingress 2>/dev/null || :
	done
}

# Comparing logs

# lines COUNT WORD...: print COUNT lines that all differ
lines() {
	seq -f "${*:2} %.0f of $1" "$1"
}

# propose NODE FILE: propose each line of the file, one after the other. The output of the
# tool goes to FILE:NODE.
propose() {
	ctl "$1" propose "$group" - timeout "${TIMEOUT:-60000}" \
		<"$2" >"$2:$1"
}

# log NODE: the node's log, one line for each entry
log() {
	ctl "$1" -j log show "$group" stale ${log_from:+from "$log_from"}
}

# prefix_equal COUNT NODE...: all these nodes have the same decided prefix, and the prefix is at
# least COUNT. The prefix is put in $prefix.
prefix_equal() {
	local least=$1 other i

	shift
	prefix=$(field "$1" prefix)
	[ "$prefix" -ge "$least" ] || return
	for i in "${@:2}"; do
		other=$(field "$i" prefix)
		[ "$other" = "$prefix" ] || return
	done
}

# save_logs COUNT NODE...: save the log of each node to $work/log.NODE, and fail if the decided
# prefix changes meanwhile. The prefix can change although no proposer is running, because a value
# of a killed proposer may still be in flight. A log that is saved after the change would have one
# entry more than the others.
save_logs() {
	local before i

	prefix_equal "$@" || return
	before=$prefix
	for i in "${@:2}"; do
		log "$i" >"$work/log.$i" || return
	done
	prefix_equal "$@" && [ "$prefix" = "$before" ]
}

# same_logs COUNT NODE...: wait until all logs are equal and have at least COUNT entries.
# Instance, client, sequence, digest, value and hash are compared.
same_logs() {
	local least=$1 prefix i

	wait_for "${PATIENCE:-60}" save_logs "$@"
	shift
	for i in "$@"; do
		cmp "$work/log.$1" "$work/log.$i" ||
			fail "the logs of nodes $1 and $i differ"
	done
	jq -e --argjson from "${log_from:-1}" "\$from + length > $least and
		[.[].instance] == [range(\$from; \$from + length)]" "$work/log.$1" >"$work/jq" ||
		fail "the log has holes, or is shorter than $least entries"
}

# check_values LOG FILE...: each line of the files is a value in the log, and the log has no other
# values. No-ops are ignored.
check_values() {
	local log=$1

	shift
	cat "$@" | jq -Rr @base64 | LC_ALL=C sort >"$work/want"
	jq -r '.[] | select(.kind == "value") | .value' "$log" |
		LC_ALL=C sort >"$work/have"
	LC_ALL=C sort -u "$work/want" >"$work/want.once"
	LC_ALL=C sort -u "$work/have" >"$work/have.once"
	cmp "$work/want.once" "$work/have.once" || {
		diff "$work/want.once" "$work/have.once" | sed 5q || :
		fail "the values in the log differ from the proposed values"
	}
	note "$(wc -l <"$work/want") values in" \
		"$(jq length "$log") instances," \
		"$(($(wc -l <"$work/have") - $(wc -l <"$work/want"))) duplicates"
}

# check_reports LOG FILE NODE: check the output of "propose NODE FILE". The tool must have reported
# an instance for every line of the file, and the log must have the line at that instance.
check_reports() {
	jq -Rr @base64 "$2" >"$work/values"
	grep -oE '[0-9]+$' "$2:$3" | paste -d ' ' - "$work/values" >"$work/claims"
	jq -r '.[] | "\(.instance) \(.value)"' "$1" | LC_ALL=C sort >"$work/entries"
	LC_ALL=C sort "$work/claims" | LC_ALL=C comm -23 - "$work/entries" \
		>"$work/false"
	[ ! -s "$work/false" ] || {
		head -n 5 "$work/false"
		fail "the log lacks these values at the instances that node $3 reported"
	}
	[ "$(wc -l <"$2:$3")" -eq "$(wc -l <"$2")" ] ||
		fail "node $3 did not report an instance for each line"
}

# Can this kernel put numbers and names into an error text? Linux 6.1 only sends constant texts.
formats_errors() {
	[[ $(uname -r) != 6.1.* ]]
}
