# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# broadcast-*: values that no application's state covers, on the links and disks of latency.sh. The
# client is at the leader. These are the scenes:
#
#   single        one append at a time, with pauses
#   busy          an open loop that includes a trim
#   busy_unkept   the same with the topic of "paxosctl bench", which no segment keeps
#
# "per_second" has the values a second of these:
#
#   append, append_unkept   256 appends in flight
#   append_unflushed        the same, to a NATS that does not flush
#   replay, replay_tool     the library and "log follow" read the first values from the segments
#   replay_cold             the library reads them without the page cache
#   log, log_tool           they read the same values while those are in the kernel's log

# shellcheck disable=SC2034,SC2154	# the parts of the guest share their variables

# Both have the same length.
kept_topic=ordered-events
unkept_topic=paxosctl-bench

# note_rate NAME COMMAND...: unlike in a scene, the client has normal priority
note_rate() {
	timeout 600 "${@:2}" >/tmp/run &&
		jq -c --arg name "$1" '{ ($name): .commits_per_second }' /tmp/run >>/tmp/rates
}

# broadcast_row NAME COMMAND...: the command adds scenes and rates
broadcast_row() {
	local scenes=all

	: >/tmp/rates
	latency_row "$@" >/tmp/latencies &&
		jq -c --slurpfile rates /tmp/rates '.per_second = ($rates | add)' /tmp/latencies
}

# broadcast_follow NAME COUNT: the time includes the start of the tool
broadcast_follow() {
	local began=${EPOCHREALTIME/./} us

	paxosctl -n n1 log follow g1 topic $kept_topic count "$2" to end >/tmp/lines || return
	us=$((${EPOCHREALTIME/./} - began))
	[ "$(wc -c </tmp/lines)" = $(($2 * (VALUE_BYTES + 1))) ] &&
		echo "{ \"$1\": $(($2 * 1000000 / us)) }" >>/tmp/rates
}

# broadcast_replays NAME COUNT: let the helpers finish first
broadcast_replays() {
	sleep 2
	TOPIC=$kept_topic note_rate "$1" ip netns exec n1 app replay "$1" "$2" 1 &&
		broadcast_follow "$1_tool" "$2"
}

broadcast_forget_segments() {
	local file

	for file in /tmp/disk.1/*/segment.*; do
		dd if="$file" iflag=nocache count=0 status=none || return
	done
}

# broadcast_scenes REPLAYED STREAMED RATE OFFERED: the log has room for REPLAYED values
broadcast_scenes() {
	local append=(ip netns exec n1 app append broadcast)
	local -x TOPIC=$kept_topic

	COLD=1 "${append[@]}" "$1" 256 >/dev/null && broadcast_replays log "$1" &&
		paxosctl -j -n n1 group show g1 | jq -e '.[0].trim == 0' >&2 &&
		note_rate append "${append[@]}" "$2" 256 && trimmed_past $(($1 + 100)) &&
		broadcast_replays replay "$1" && broadcast_forget_segments &&
		note_rate replay_cold ip netns exec n1 app replay cold "$1" 1 &&
		label=single scene quiet "${append[@]}" "$(count 500 1)" 1 &&
		RATE=$3 label=busy scene quiet "${append[@]}" "$(count "$4" 1)" 1 || return
	# The first run pushes the kept values out of the log.
	TOPIC=$unkept_topic
	"${append[@]}" "$2" 256 >/dev/null &&
		note_rate append_unkept "${append[@]}" "$2" 256 &&
		RATE=$3 label=busy_unkept scene quiet "${append[@]}" "$(count "$4" 1)" 1 &&
		trimmed_past 0
}

# broadcast_run NAME BYTES REPLAYED STREAMED RATE OFFERED
broadcast_run() {
	local -x VALUE_BYTES=$2
	local rc=0

	disk_us=$write_us joined_prepare && latency_prepare disks && joined_start &&
		joined_host 1 broadcast_row "$1" broadcast_scenes "${@:3}" || rc=1
	latency_joined_end
	return $rc
}

broadcast-short_run() {
	broadcast_run broadcast-short 64 20000 49152 4000 16384
}

broadcast-long_run() {
	broadcast_run broadcast-long 4096 800 2000 1000 2000
}

# nats_begin INTERVAL: NATS JetStream flushes so often. Its default is 2m.
nats_begin() {
	local priority=$unit_priority i

	for i in 1 2 3; do
		cat >"/tmp/nats.$i" <<-END
			server_name: n$i
			listen: 127.0.0.1:4222
			jetstream { store_dir: "/tmp/disk.$i", sync_interval: "$1" }
			cluster {
				name: bench
				listen: 10.0.0.$i:6222
				routes: [ "nats://10.0.0.1:6222", "nats://10.0.0.2:6222",
					"nats://10.0.0.3:6222" ]
			}
		END
		at $i nats-server -c "/tmp/nats.$i"
	done
	SERVER=$(ip netns exec n1 jetstream create)
}

# nats_rate NAME WORD...
nats_rate() {
	note_rate "$1" ip netns exec "$SERVER" jetstream "${@:2}" && sleep 2
}

# nats_scenes REPLAYED: with flushes, it would take minutes to write the values for the replay
nats_scenes() {
	local -x SERVER

	nats_begin 2m && nats_rate append_unflushed append nats "$1" 256 &&
		nats_rate replay replay nats "$1" 1 && joined_halt && sync &&
		nats_begin always && nats_rate append append nats 1024 256 &&
		label=single scene quiet ip netns exec "$SERVER" \
			jetstream append nats "$(count 500 1)" 1 &&
		[ "$(ip netns exec n1 jetstream create)" = "$SERVER" ]
}

# nats_run NAME BYTES REPLAYED
nats_run() {
	local -x VALUE_BYTES=$2
	local rc=0

	latency_begin disks && broadcast_row "$1" nats_scenes "$3" || rc=1
	latency_end
	return $rc
}

broadcast-short-nats_run() {
	nats_run broadcast-short-nats 64 20000
}

broadcast-long-nats_run() {
	nats_run broadcast-long-nats 4096 800
}
