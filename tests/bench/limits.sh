# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The limits of the rows. tests/bench/run sources this file.

# ROW FIGURE { <= | >= } LIMIT. ROW is a system, or SYSTEM,NODES,BYTES,OUTSTANDING[,CPU], where each
# part may be ".*". FIGURE is "cost", the instructions per commit, or a jq expression without blanks.
# Without CPU, a limit holds for both models. It lies a few percent from the measured figure, so
# that only a regression fails: move it when the code gets faster.
limits=(
	'paxos-volatile,3,64,1		cost <= 37500'
	'paxos-volatile,3,64,256	cost <= 5950'
	'app-append			cost <= 60000'
	'app-append-far			cost <= 70500'
	'app-stream			cost <= 8900'
	'app-read			cost <= 35000'
	'app-read-far			cost <= 19000'
	'app-lock-60			cost <= 110000'
	'app-lock-950			cost <= 105000'
	'channel-alone			cost <= 35600'
	'channel-saturated		cost <= 5650'
	'channel-journal		cost <= 94400'
	'channel-long-1500		cost <= 83000'
	'channel-long-1500,.*avx2	cost <= 65000'
	'channel-long-9000		cost <= 58500'
	'channel-long-9000,.*avx2	cost <= 41500'
	'channel-sizes			.step.factor <= 1.35'
	'channel-trimmed		cost/.usual <= 1.5'
	'socket-append-root		cost <= 60000'
	'socket-append-user		cost <= 60400'
	'socket-stream-root		cost <= 8400'
	'socket-stream-user		cost <= 8600'
	'socket-saves-root		cost <= 9050'
	'socket-saves-user		cost <= 9900'
	'level-log-.*			cost <= 9000'
	'level-log-.*			.memory_each <= 900'
	'level-groups-.*		cost <= 250000'
	'level-groups-.*		.memory_each <= 3900000'
	'level-sessions-usual		cost <= 9300'
	'level-sessions-tenfold		cost <= 10700'
	'level-sessions-.*		.memory_each <= 1300'
	'level-locks-usual		cost <= 10800'
	'level-locks-tenfold		cost <= 29000'
	'level-locks-.*			.memory_each <= 4200'
	'joined-append			cost <= 122000'
	'joined-paced			cost <= 218000'
	'joined-flush			.commits_per_second >= 5600'
	'joined-long			cost <= 146000'
	'joined-long,.*avx2		cost <= 125500'
	'joined-idle			.idle_instructions_per_second <= 4500000'
	'joined-idle			.memory_a_node <= 3500000'
	'joined-idle			.process_memory_a_node <= 1130000'
	'kv-put				cost <= 220000'
	'kv-puts			cost <= 62500'
	'kv-paced			cost <= 320000'
	'kv-range			cost <= 85000'
	'secret-encrypt,3,64,1,.*avx2	cost <= 72000'
	'secret-encrypt,3,4096,16,.*avx2	cost <= 190000'
	'catchup			.instructions_per_instance <= 2150'

	# A/B is the figure of the row A, divided by that of B.
	'app-append-far/app-append			.latency_instructions <= 2'
	'app-lock-950/app-lock-60			cost <= 1.2'
	'socket-append-user/socket-append-root		cost <= 1.03'
	'socket-stream-user/socket-stream-root		cost <= 1.03'
	'socket-saves-user/socket-saves-root		cost <= 1.13'
	'joined-state-256/joined-state-4		cost <= 1.2'
	'level-log-tenfold/level-log-usual		cost <= 1.2'
	'level-log-tenfold/level-log-usual		.memory_each <= 1.2'
	'level-groups-tenfold/level-groups-usual		cost <= 1.2'
	'level-groups-tenfold/level-groups-usual		.memory_each <= 1.2'
	'level-sessions-tenfold/level-sessions-usual	cost <= 1.2'
	'level-sessions-tenfold/level-sessions-usual	.memory_each <= 1.2'
	'level-locks-tenfold/level-locks-usual		.memory_each <= 1.2'
	'kv-put/kv-put-etcd				cost <= 0.333'
	'kv-puts/kv-puts-etcd				cost <= 0.333'
	'kv-paced/kv-paced-etcd				cost <= 0.4'
	'kv-range/kv-range-etcd				cost <= 0.5'
	'kv-keys-tenfold/kv-keys-usual			cost <= 1.5'
	'kv-watchers-tenfold/kv-watchers-usual		cost <= 1.5'

	# A durable commit takes about one delay of the disk, and values share a flush.
	'paxos-journal,.*,.*,1		.latency_instructions/.disk_ms/1e6 <= 1.1'
	'paxos-journal,.*,.*,64		.values_per_flush >= 20'
	'paxos-journal,.*,.*,256	.values_per_flush >= 50'

	# Busy programs do not delay a commit, and neither does an empty pool. Times are in us.
	'latency-joined			.scenes.quiet.median <= 290'
	'latency-joined			.scenes|([.[].p99]|max)/.quiet.p99 <= 1.5'
	'latency-memory			.scenes.loops.p99/.scenes.quiet.p99 <= 1.5'
	'secret-latency-encrypt		.scenes.loops.p99 <= 235'
	'secret-latency-encrypt		.scenes.loops.median <= 162'
	'latency-burst			.scenes.quiet.worst <= 7200'
	'latency-cached			.scenes.remedy.p99/.scenes.quiet.p99 <= 1.5'
	'pause-joined			.pauses_ms|.[length/2|floor] <= 50'
	'pause-joined			.pauses_ms|max <= 60'
	'pause-(joined|kv)		.pauses_ms|min >= 35'	# or else the leader was not cut off
	'pause-quick			.pauses_ms|.[length/2|floor] <= 7'
	'latency-kv			.scenes.quiet.median <= 357'
	'latency-kv			.scenes.quiet.p99 <= 480'
	'latency-kv			.scenes.loops.median <= 500'
	'latency-kv			.scenes.loops.p99 <= 5000'
	'latency-kv-rt			.scenes.loops.median <= 400'
	'latency-kv-rt			.scenes.loops.p99 <= 500'
	'offer-freeze			.scenes.quiet.p99 <= 10000'
	'offer-kv			.scenes.quiet.p99 <= 4000'
	'offer-kv			.scenes.quiet.worst <= 12000'
	'pause-kv			.pauses_ms|.[length/2|floor] <= 60'

	# A follower needs one round trip.
	'latency-follower		.scenes.append.median <= 295'
	'latency-follower		.scenes.read.median <= 140'
	'latency-follower		.scenes.leader.median <= 295'
	'latency-follower		.scenes.leader_heard.median <= 270'
	'latency-follower		.scenes.append_heard.median <= 330'
	'latency-follower		.scenes.put.median <= 390'
	'latency-follower		.scenes.range.median <= 190'
	'latency-follower		.scenes|.append_loops.p99/.append.p99 <= 1.5'
	'latency-follower		.scenes|.read_loops.p99/.read.p99 <= 1.5'
	'latency-far			.scenes|del(.put)|[.[].median]|max <= 10500'
	'latency-far			.scenes.put.median <= 10600'
	'latency-far			.scenes.leader_heard.median <= 5500'
	'latency-follower/latency-follower-etcd	.scenes.put.median <= 0.5'
	'latency-follower/latency-follower-etcd	.scenes.range.median <= 0.5'
	'latency-far/latency-far-etcd		.scenes.put.median <= 0.55'
	'latency-far/latency-far-etcd		.scenes.range.median <= 0.55'

	# A lost datagram costs a few round trips, and each read takes one.
	'ordinary-(near|lossy)		.scenes.puts.median <= 410'
	'ordinary-(near|lossy)		.scenes.ranges.median <= 200'
	'ordinary-lossy			[.scenes[].p99]|max <= 2500'
	'ordinary-far			[.scenes[].median]|max <= 10500'
	'clients-near			.scenes.ranges_rare_loss.p99 <= 500'
	'clients-near			.scenes.ranges_loss.p99 <= 2500'
	'clients-near			.scenes.puts_loss.p99 <= 2000'
	'clients-near			.scenes.append_loss.p99 <= 2000'
	'clients-near			.scenes.read_loss.p99 <= 2000'
	'clients-near			.scenes.append_down.p99 <= 2000'
	'clients-near			.scenes.read_down.p99 <= 2000'
	'clients-near			.scenes.append_4k.p99 <= 8000'
	'clients-near			.scenes.append_32k.p99 <= 8000'
	'clients-near			.scenes.heard.p99 <= 350'
	'clients-near			.scenes.range_beside_puts.median <= 300'
	'clients-far			.scenes.ranges_leader.median <= 10500'
	'clients-far			.scenes.ranges_leader.p99 <= 12000'
	'clients-far			.scenes.ranges.median <= 10500'
	'clients-far			.scenes.ranges.p99 <= 12000'
	'clients-far			.scenes.ranges_1000.median <= 11000'
	'clients-far			.scenes.range_five.median <= 10500'
	'clients-far			.scenes.put_32k.median <= 13000'
	'clients-far			.scenes.puts_1k_loss.median <= 15000'

	# A short Put passes the pieces of a long one, which is no slower for that when it is alone.
	'clients-far			.scenes.put_beside_1m.median <= 20000'
	'clients-far			.scenes.put_1m.median <= 70000'

	# Short calls pass lists, watches, snapshots and scrubs.
	'mixed(-scrub)?			.scenes.put_tls.median <= 3250'
	'mixed(-scrub)?			.scenes.event.median <= 4500'
	'mixed(-scrub)?			.scenes.range_snapshot.median <= 600'
	'mixed(-scrub)?			.scenes.range_list.median <= 450'
	'mixed(-scrub)?			.scenes.range_cold.median <= 720'
	'mixed(-scrub)?			.scenes.range_capped.median <= 700'
	'mixed(-scrub)?			.scenes.list_warm.median <= 160000'
	'mixed(-scrub)?			.scenes.list_cold.median <= 235000'
	'mixed-scrub			.scrubbing >= 0.8'

	# A short write passes a bulk writer, which keeps its rate.
	'bulk-append			[.scenes[].median]|max <= 100000'
	'bulk-append			[.scenes[].p99]|max <= 140000'
	'bulk-append			[.scenes[].bulk_rate]|min >= 6800000'
	'bulk-puts			[.scenes[].median]|max <= 120000'
	'bulk-puts			[.scenes[].p99]|max <= 280000'
	'bulk-puts			[.scenes[].bulk_rate]|min >= 6000000'
	'bulk-puts/bulk-puts-etcd	.scenes.leader.median <= 0.2'

	# The replay of long values misses the log's rate, so its limit only guards against a
	# regression. The 99th percentile of short values is above its limit.
	'broadcast-(short|long)		.scenes|.busy.median/.busy_unkept.median <= 1.05'
	'broadcast-(short|long)		.scenes|.busy.p99/.busy_unkept.p99 <= 1.05'
	'broadcast-short		.per_second|.replay/.log >= 1'
	'broadcast-long			.per_second.replay >= 165000'
	'broadcast-short/broadcast-short-nats	.scenes.single.median <= 0.5'
	'broadcast-short/broadcast-short-nats	.per_second.append >= 2'
	'broadcast-short/broadcast-short-nats	.per_second.replay >= 2'
	'broadcast-long/broadcast-long-nats	.scenes.single.median <= 0.5'
	'broadcast-long/broadcast-long-nats	.per_second.append >= 2'
	'broadcast-long/broadcast-long-nats	.per_second.replay >= 2'

	# No Put takes 250 ms longer because of a fault on another host.
	'fault-(follower|leader)		.scenes|([.[].worst]|max)-.quiet.worst <= 250000'

	# A learner may get two values for each commit, which costs CPU time but delays few commits.
	# It was catching up during the whole run if it is still behind at the end. Times are in ns.
	'pace,1				.median.beside/.median.alone <= 1.05'
	'pace,1				.p99.beside <= 200000'
	'pace,256			.median.beside/.median.alone <= 2.4'
	'pace				.behind >= 1'
	'pace				.learned_per_second >= 10000'

	# None of five runs stalls. 99 % of the commits take at most 5 ms, or twice the time that
	# the median run needs for the outstanding values.
	'steady				.rates[0]/.rates[2] >= 0.9'
	'steady				.latency_p99/([5e6,2e9*.outstanding/.rates[2]]|max) <= 1'
)

# figures FILE ROW FIGURE: print the name and the figure of each row that matches
figures() {
	jq -sr --arg row "$2" 'def cost: .instructions_per_commit; def figure: '"$3"';
		if $row | contains("/") then
			($row / "/") as [ $a, $b ] | group_by(.cpu)[] | INDEX(.system) |
			select(.[$a] and .[$b]) |
			"\($row),\(.[$a].cpu) \((.[$a] | figure) / (.[$b] | figure))"
		else
			.[] | ([ .system, .nodes, .bytes, .outstanding, .cpu | values ] |
				join(",")) as $name |
			select($name | test("^\($row)(,|$)")) | "\($name) \(figure)"
		end' "$1"
}

# check_limits FILE [all]: check the rows in FILE. With "all", each limit must have a row.
# Returns 1 if a figure misses its limit.
check_limits() {
	local limit row figure relation bound found name got status missed=0

	for limit in "${limits[@]}"; do
		read -r row figure relation bound <<<"$limit"
		found=$(figures "$1" "$row" "$figure") || result 1 "$row: $figure can be computed"
		if [ -z "$found" ]; then
			[ -z "${2:-}" ] || result 1 "$row: the row of this limit was measured"
			continue
		fi
		while read -r name got; do
			if [[ ($figure == cost || $row == mixed*) && $row != */* && -n ${unusual:-} ]]; then
				skip "$name: $figure" 'not the default COUNT, MTU and KERNEL'
				continue
			fi
			[[ $got != null || $row != @(clients-*|mixed*|bulk-*) || -z ${SCENES:-} ]] || continue
			[[ $got == [0-9]* ]] && awk "BEGIN { exit !($got $relation $bound) }"
			status=$?
			[ $status = 0 ] || missed=1
			result $status "$name: $figure is $got, limit $relation $bound"
		done <<<"$found"
	done
	return $missed
}
