# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# mixed, mixed-etcd: short calls beside lists, watches and a snapshot. The store has 5,000 keys of 1
# to 4 KiB, or $COUNT. The disks have a write cache, and all clients are at a follower. The scenes
# list_* give the time of a whole list. $SCENES selects scenes.
#
# mixed-scrub: the same, while the clients' server has one scrub after another. "scrubbing" is the
# share of the time in which one runs. The other hosts have none, because they share its CPU here.

# shellcheck disable=SC2034,SC2154	# the parts of the guest share their variables

mixed_scenes=(list_warm list_cold put_tls event range_snapshot range_list range_cold range_capped)
mixed_tls=https://127.0.0.1:2479
cold_rounds=10

# mix_at WORD...: the load's client, which $priority may start
mix_at() {
	# shellcheck disable=SC2086	# split into words
	exec ip netns exec "n$node" ${priority:-} env GOGC=400 mix -keys "$keys" "$@"
}

# mix_scenes FILTER WORD...: run mix, and let jq make scenes of its times
mix_scenes() {
	(mix_at "${@:2}") | tail -n 1 >/tmp/mix && add_scenes "$1"
}

add_scenes() {
	jq -ec "$1" /tmp/mix >>/tmp/scenes
}

# The server gets a cgroup of its own, with its priority, so that its page cache can be limited.
mixed_evict() {
	echo "$server" >/tmp/cgroup/0/cgroup.procs && mix evict "$server" "$file"
}

# ranges_beside MS LOAD: the README's client sends 100 Puts and 100 Ranges a second. Appends the
# times of the Ranges to /tmp/ranges, and leaves those of the load in /tmp/mix.
ranges_beside() {
	local -x PAUSE_US=1 WARM=2 RATE=100 ETCD_KEYS=2 MIXED=1
	local client=(ip netns exec "n$node" chrt -f 50 timeout 600 load etcd 3 64 1 $(($1 / 10)))
	local fd loader writer rc=0

	exec {fd}< <(mix_at "$2")
	loader=$!
	read -ru $fd || return
	"${client[@]}" 127.0.0.1 >/dev/null &
	writer=$!
	ETCD_RANGE=1 RATE_SEED=$((2 + ${round:-0})) "${client[@]}" 127.0.0.1 >>/tmp/ranges || rc=1
	wait $writer && kill $loader && cat <&$fd >/tmp/mix && wait $loader || rc=1
	exec {fd}<&-
	return $rc
}

# add_ranges SCENE: of several rounds, take the median of the medians, and the highest other times
add_ranges() {
	jq -sc "{ $1: { median: (map(.latency_instructions) | sort[length / 2 | floor]),
		p99: map(.latency_p99_instructions) | max,
		worst: map(.latency_max_instructions) | max } | map_values(. / 1000 | round) }" \
		/tmp/ranges >>/tmp/scenes && rm /tmp/ranges
}

mixed_list_warm() {
	mix_scenes '{ list_warm: .list }' -time 300ms list
}

mixed_list_cold() {
	mixed_evict && mix_scenes '{ list_cold: .list }' -time 0 list
}

# In these two, a list is a page of 500 keys. Go's client also measures, so it has priority.
mixed_put_tls() {
	priority='chrt -f 40' mix_scenes '{ put_tls: .put, list_tls: .page }' \
		-endpoint $mixed_tls -ca /tmp/server.pem -time 1500ms -probe put,get -rate 300 page:2
}

mixed_event() {
	priority='chrt -f 40' mix_scenes '{ event }' -time 1500ms -probe event -rate 20 \
		-watches 100 page:4
}

mixed_range_snapshot() {
	ranges_beside 1000 snapshot && add_ranges range_snapshot && add_scenes '{ snapshot }'
}

mixed_range_list() {
	ranges_beside 1000 list && add_ranges range_list && add_scenes '{ list_contended: .list }'
}

# A round is shorter than the first list.
mixed_range_cold() {
	local round

	for ((round = 0; round < cold_rounds; round++)); do
		mixed_evict && ranges_beside 100 list || return
	done
	add_ranges range_cold
}

# The limit would also count the heap that etcd needs for a list, and kill it.
mixed_range_capped() {
	[ "$system" = paxos ] || return 0
	mixed_evict && echo $(($(stat -c %s "$file") * 6 / 10)) >/tmp/cgroup/0/memory.max &&
		ranges_beside 1000 list && add_ranges range_capped &&
		add_scenes '{ list_capped: .list }'
}

mixed_begin() {
	local any_leader=1 files=(/tmp/server.pem /tmp/server.key)
	local kv_options=(--listen "$mixed_tls" --listen http://127.0.0.1:2379 --cert "${files[0]}"
		--key "${files[1]}")
	# With a port of its own for HTTP, etcd serves gRPC over TLS without starving its watches.
	local etcd_options=(--listen-client-urls "http://127.0.0.1:2379,$mixed_tls"
		--cert-file "${files[0]}" --key-file "${files[1]}"
		--listen-client-http-urls "http://127.0.0.1:$etcd_http_port")

	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=server \
		-addext subjectAltName=IP:127.0.0.1 -out "${files[0]}" -keyout "${files[1]}" || return
	if [ "$system" = etcd ]; then
		latency_begin disks && GOMAXPROCS=4 etcd_begin 3 /tmp/disk.
	else
		kv_latency_begin && ip netns exec n1 paxos-kv --set history=100000 &&
			ip netns exec n1 paxos-kv --set quota=1G
	fi >&2
}

# Prints a value ASK of a routine round every 20 ms, and notes whether the server scrubs. It starts
# no process, which would take more CPU time than the scrub.
mixed_ask_scrubs() {
	local silent thread name scrubbing

	exec {silent}<> <(:)
	until [ -e /tmp/scrubs.end ]; do
		printf '\1\2\1\1\10\1%016d\n' 0
		read -rt 0.02 -u "$silent"
		scrubbing=0
		for thread in /proc/"$server"/task/*/comm; do
			! read -r name 2>/dev/null <"$thread" || [ "$name" != kv-scrub ] || scrubbing=1
		done
		echo $scrubbing >>/tmp/scrubs
	done
}

mixed_begin_scrubs() {
	local i

	for i in 1 2 3; do
		[ "$i" = "$node" ] || paxosctl -n "n$i" group set g1 scrub off || return
	done
	rm -f /tmp/scrubs.end
	mixed_ask_scrubs | joined_host "$node" paxosctl -n "n$node" log append g1 topic kv - &
} >&2

mixed_scenes_run() {
	local node server file name

	node=$(($(clients_leader) % 3 + 1))
	server=${pids[node - 4]}
	file=/tmp/disk.$node/kv/store.mdb
	[ "$system" = paxos ] || file=/tmp/disk.$node/data/member/snap/db
	echo +memory >/tmp/cgroup/cgroup.subtree_control &&
		echo "${unit_priority##* }" >/tmp/cgroup/0/cpu.weight.nice &&
		(mix_at fill) && sleep 3 || return
	[ -z "$scrubs" ] || mixed_begin_scrubs || return
	for name in "${mixed_scenes[@]}"; do
		[[ $name =~ ^(${SCENES:-.*})$ ]] || continue
		echo "scene $name" >&2
		"mixed_$name" && cp /tmp/scenes "$OUT/scenes" || return
	done
}

# mixed_row NAME paxos|etcd [scrubs]
mixed_row() {
	local system=$2 scrubs=${3:-} etcd_http_port=2579 keys floor_us rc=0

	keys=$(count 5000 1)
	: >/tmp/scenes
	: >/tmp/scrubs
	cached mixed_begin && mixed_scenes_run &&
		jq -sc --arg system "$1" --argjson keys "$keys" --argjson floor_us "$floor_us" \
			--slurpfile scrubs /tmp/scrubs '{ $system, $keys, $floor_us, scenes: add } +
			($scrubs | if any then { scrubbing: (add / length) } else {} end)' \
			/tmp/scenes || rc=1
	: >/tmp/scrubs.end
	[ "$system" = etcd ] || joined_stop
	latency_end
	return $rc
}

mixed_run() {
	mixed_row mixed paxos
}

mixed-scrub_run() {
	mixed_row mixed-scrub paxos scrubs
}

mixed-etcd_run() {
	mixed_row mixed-etcd etcd
}
