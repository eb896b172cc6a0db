# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The next leader and the time until it leads, with the default timeouts and three or five voters.
# tests/sim/stories/run sources this file. Each fault prints the lines of a story. It strikes at the
# time $at, when the node $leader leads.

# shellcheck disable=SC2154,SC2317	# tests/sim/stories/run sets $out; failover calls the faults

# after N: print the Nth node after the leader
after() {
	echo $(((leader + $1 - 1) % voters + 1))
}

# links VERB TIME NODE [both]: cut or join all links from the node, or those in both directions
links() {
	local i

	for ((i = 1; i <= voters; i++)); do
		[ $i = "$3" ] || echo "at $2 $1 $3 $i"
		[[ $i == "$3" || -z ${4:-} ]] || echo "at $2 $1 $i $3"
	done
}

dead_leader() {
	links cut "$at" "$leader" both
}

dead_candidate() {
	echo "at $((at - 100)) priority $(after 1) 0"
	dead_leader
}

cut_off_successor() {
	links cut "$at" "$(after 1)" both
	dead_leader
}

# Only the last in rank has the highest priority.
priorities() {
	local i

	for ((i = 1; i < voters - 1; i++)); do
		echo "at $((at - 100)) priority $(after $i) 9"
	done
	dead_leader
}

stalled_follower() {
	echo "at $at pause $(after 1) 300"
}

cut_link() {
	printf "at $at cut %s\n" "$leader $(after 1)" "$(after 1) $leader"
}

silence() {
	links cut "$at" "$leader"
	links join $((at + 30)) "$leader"
}

# failover FAULT SEED: set $began to the number of ballots after the fault, $next to the next leader,
# and $took to the ms until it leads. The simulator's checks at the end expect working links.
failover() {
	local story=$out/failover.story

	at=$((1500 + $2))
	printf '%s\n' "nodes $voters" "seed $2" 'set candidates=1' 'set depose=0' 'set kill=0' \
		'set delay=200' 'tell rounds' 'at 10 init 1' >"$story"
	run_story sim <(cat "$story" && echo 'end 1000')
	leader=$(sed -n 's/.*candidate at node \(.\) leads.*/\1/p' "$out/told" | tail -n 1)
	{ "$1" && echo 'end 2200'; } >>"$story"
	run_story sim "$story"
	read -r began next took < <(awk -v at=$at '$1 + 0 < at { next }
		/candidate at node . prepares/ { began++ }
		/candidate at node . leads/ && !next_ { next_ = $5; took = int($1 - at) }
		$1 > at + 500 { ran = 1 }
		END { print ran ? began + 0 : -1, next_ + 0, took + 0 }' "$out/told")
}

# failovers NAME FAULT CONDITION: the arithmetic CONDITION holds for twenty seeds. In it, "rank" is
# the place of the next leader after the old one.
failovers() {
	local seed at leader began next took rank wrong=

	for seed in {1..20}; do
		failover "$2" "$seed"
		# shellcheck disable=SC2034	# CONDITION reads it
		rank=$((next ? (next - leader + voters) % voters : 0))
		(($3)) || wrong+="seed $seed: $began ballots; node $next leads after $took ms"$'\n'
	done
	[ -z "$wrong" ]
	result $? "$voters voters: $1" "$wrong"
}

for voters in 3 5; do
	failovers 'the next voter replaces a dead leader within 54 ms, with one ballot' dead_leader \
		'rank == 1 && began == 1 && took <= 54'
	failovers 'a successor without a candidate costs less than one more timeout' dead_candidate \
		'rank > 1 && took <= 100'
	[ $voters = 3 ] ||
		failovers 'a successor that is cut off costs less than one more timeout' \
			cut_off_successor 'rank > 1 && took <= 100'
	failovers 'priority wins over rank' priorities 'rank == voters - 1'
	failovers 'a stalled follower causes no election' stalled_follower 'began == 0'
	failovers 'one cut link causes no election' cut_link 'began == 0'
	failovers "a leader's silence of 30 ms causes no election" silence 'began == 0'
done
