# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# One host of paxos-kv, the victim, has a slow link and a fault, while clients write at all others.
# The store is over twice as large as the log, and the writes take a quarter of that link. A test
# sources lib.sh before this file.

# shellcheck disable=SC2016,SC2034,SC2154	# eval expands the variables; the tests share theirs
. "$(dirname "${BASH_SOURCE[0]}")/kv.sh"
. "$(dirname "${BASH_SOURCE[0]}")/remedies.sh"

BYTES=30000		# of a value
TURN=32			# so many values fill the log
RATE=12			# values a second
SHORT_RATE=2		# values of one byte a second, at each further host
STRETCH=4		# see rebuild_begin
options=("${small[@]}")
prepare=:		# runs before the servers start

# begin leader|follower: choose the victim, and start the writers
begin() {
	local i

	found "${nodes[*]}" "${options[@]}"
	$prepare
	start_servers "${nodes[@]}"
	await_servers "${nodes[@]}"
	on 1 paxos-kv --set history=20
	# A position can lag by 0.1 s, so the log must not fill from five eighths in that time.
	on 1 kv_writer store $((TURN * 5 / 2)) $BYTES $((RATE * 3 / 2)) $((TURN * 5 / 2))
	wait_for 20 is_trimmed "${nodes[@]}"
	one_leader "${nodes[@]}"
	role=$1 victim=$leader others=() writers=()
	[ "$1" = leader ] || victim=$((leader % ${#nodes[@]} + 1))
	tc -n br qdisc replace dev "p$victim" root tbf rate $((4 * RATE * BYTES))bps burst 64k \
		latency 20ms
	for i in "${nodes[@]}"; do
		[ "$i" = "$victim" ] || others+=("$i")
	done
	start_writer "${others[0]}" "$BYTES" "$RATE"
	for i in "${others[@]:1}"; do
		start_writer "$i" 1 "$SHORT_RATE"
	done
}

# start_writer HOST BYTES PER_SECOND
start_writer() {
	EXEC='exec' on "$1" kv_writer "hot$1" 2 "$2" "$3" >"writer.$1" &
	writers[$1]=$!
}

# No Put waits for a follower that the others outvote.
had_room() {
	local i

	for i in "${others[@]}" "$leader"; do
		[ "$(count "$i" drop-full)" = 0 ] || fail "the log of host $i has been full"
	done
}

# No Put has failed, and none has met a full log.
end_writers() {
	local i rc=0

	kill "${writers[@]}" || :
	for i in "${!writers[@]}"; do
		wait "${writers[i]}" || rc=1
		note "host $i: $(<"writer.$i")"
	done
	note "the victim has dropped $(count "$victim" drop-full) datagrams at a full log"
	had_room
	[ $rc = 0 ]
	refuses 1 '' grep 'log is full' application.*
}

# turns COUNT: let the writes fill the log so often
turns() {
	local goal total=$((RATE + SHORT_RATE * (${#nodes[@]} - 2)))

	goal=$(($(field "${others[0]}" prefix) + $1 * TURN * total / RATE))
	pause $(($1 * TURN / RATE))
	wait_for $((30 * STRETCH)) prefix_reached "$victim" $goal
	had_room
}

serves() {
	post "$1" /readyz
}

keys() {
	post "$1" /v3/kv/range '{"key": "AA==", "range_end": "AA==", "keys_only": true}' |
		sed 's/.*"kvs"//'
}

end() {
	end_writers
	wait_for $((60 * STRETCH)) serves "$victim"
	[ "$(keys "$victim")" = "$(keys "${others[0]}")" ]
	works "${nodes[@]}"
}

# The victim's rebuild is too slow for the log, until all hosts follow the advice of health.
returns_with_the_named_size() {
	take_named_size "$victim" "${nodes[@]}"
	wait_for $((90 * STRETCH)) serves "$victim"
	[ "$(leader_at "${others[0]}")" != "$victim" ] || fail "the host has led during its rebuild"
}

lose_store() {
	kill_servers KILL "$victim"
	rm -r "disk/$victim/kv"
	start_servers "$victim"
}

replace_disk() {
	kill_servers TERM "$victim"
	rm hosts
	ctl "${others[0]}" cluster export "$group" file hosts
	lose_disk "$victim"
	serve "$victim"
	ctl "$victim" cluster join hosts timeout 120000 &
	joining=$!
	wait_for 20 field "$victim" prefix
	start_servers "$victim"
}

# returns_at_once FAULT: one host saves, and the victim fetches and loads that state
returns_at_once() {
	local i before state began

	# The victim then needs a state, whatever it keeps of the last one.
	before=$(field "$victim" prefix)
	wait_for $((90 * STRETCH)) eval '[ "$(field "$victim" trim)" -gt "$before" ]'
	[ "$role" != leader ] || wait_for 30 takes_lead "$victim"
	: >"helper.$victim"
	: >"application.$victim"
	began=$SECONDS
	"$1"
	wait_for $((90 * STRETCH)) serves "$victim"
	note "$1: back after $((SECONDS - began)) s"
	[ "$(grep -c '^fetches' "helper.$victim")" = 1 ]
	[ "$(leader_at "${others[0]}")" != "$victim" ] || fail "the host has led during its rebuild"
	state=$(sed -n 's/.*loaded the snapshot of instance //p' "application.$victim")
	for i in "${others[@]}"; do
		[ ! -e "disk/$i/$group.node$i/snapshot" ] ||
			value instance "$(paxosctl -j snapshot show file "disk/$i/$group.node$i/snapshot")"
	done | awk -v before="$before" '$1 > before' >saved
	[ "$(<saved)" = "$state" ] || fail "$state is loaded, and these are saved: $(<saved)"
}

stop_for_five_turns() {
	kill_servers TERM "$victim"
	turns 5
	refuses 1 '' grep ^fetches "helper.$victim"
	start_servers "$victim"
}

stopped_server() {
	begin "$1"
	stop_for_five_turns
	returns_with_the_named_size
	returns_at_once lose_store
	end
}

hung_server() {
	begin "$1"
	kill -STOP "${server[victim]}"
	turns 3
	kill -CONT "${server[victim]}"
	returns_with_the_named_size
	end
}

replaced_disk() {
	begin "$1"
	replace_disk
	returns_with_the_named_size
	wait "$joining"
	returns_at_once replace_disk
	wait "$joining"
	end
}

# The disk takes the entries more slowly than the clients write them, and once hangs.
slow_backup() {
	disk 2
	mkfs.ext4 -Fq -N 64 -J size=4 -b 4096 /dev/mapper/disk2 32M
	mount -m -o sync /dev/mapper/disk2 slow
	trap 'dmsetup resume disk2; umount "$work/slow"' EXIT
	disk 2 delay /dev/ram2 0 40
	begin "$1"
	ctl "${others[0]}" propose "$group" 'of no topic'
	post "${others[0]}" /v3/kv/put '{"key": "YQ==", "value": "cHJlY2lvdXM="}'
	ctl "$victim" backup save "$group" slow/backup &
	saving=$!
	wait_for 20 test -e "disk/$victim/$group.node$victim/snapshot"
	dmsetup suspend --nolockfs disk2
	turns 2
	dmsetup resume disk2
	wait "$saving"
	end
	[ "$(saved slow/backup kept)" -ge 1 ]
	paxosctl -j backup verify slow/backup | jq -e '.[0].lacks == []'
	[ "$(saved slow/backup entries)" = 0 ]

	kill_servers TERM "${nodes[@]}"
	wipe "${nodes[@]}"
	rm hosts
	paxosctl cluster create "$group" "$(address 1)" file hosts
	serve 1
	ctl 1 backup restore slow/backup hosts hosts
	# A server exits if the service does not answer, and no unit starts it again here. The file of
	# the socket proves nothing, because the previous service has left one.
	ctl 1 service allow "$group" user 4000
	wait_for 20 on 1 setpriv --reuid 4000 --regid 4000 --clear-groups \
		paxosctl log barrier "$group"
	start_servers 1
	await_servers 1
	post 1 /v3/kv/range '{"key": "YQ=="}' | grep cHJlY2lvdXM=
	[ "$(keys 1 | grep -o '"key"' | wc -l)" -gt $((TURN * 5 / 2)) ]
}

# rebuild_begin HOST...
#
# In the host's time, an emulated guest with three hosts is saturated by six values a second. A trim
# then waits for a CPU longer than the log lasts. So the writes and the link are STRETCH times
# slower there, which keeps the turns of the log that a transfer takes.
rebuild_begin() {
	modprobe -a sch_tbf dm_delay
	if [ -n "$counted" ]; then
		STRETCH=1
	else
		RATE=$((RATE / STRETCH)) SHORT_RATE=1
		# A host that has resigned rests for several timeouts, which a Put must outlast.
		options+=(heartbeat 40 timeout 300 400)
	fi
	LIMIT=$((300 * STRETCH))
	hosts_begin "$@"
}
