# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three ways to keep values secret, as systems and as rows of latency.sh. Each is paxos-key, with:
#
#   secret-encrypt     the setting "encrypt"
#   secret-wireguard   WireGuard between the nodes
#   secret-ipsec       ESP in transport mode, with AES-GCM if the CPU has AES, else ChaCha20-Poly1305

# wireguard_begin NODES: the tunnel's ends have the addresses 10.1.0.I
wireguard_begin() {
	local i k peers

	modprobe wireguard || return
	for ((i = 1; i <= $1; i++)); do
		(umask 077 && wg genkey >"/tmp/wg.$i") || return
	done
	for ((i = 1; i <= $1; i++)); do
		peers=()
		printf '%s\n' "addr add 10.1.0.$i/32 dev lo" \
			"link add wg0 mtu $((${mtu:?} - 80)) up type wireguard" >/tmp/ip
		for ((k = 1; k <= $1; k++)); do
			[ $i -ne $k ] || continue
			printf '%s\n' "route add 10.1.0.$k/32 dev to$k src 10.1.0.$i" \
				"neigh add 10.1.0.$k dev to$k lladdr $(mac "$k" "$i") nud permanent" \
				"route replace 10.0.0.$k/32 dev wg0 src 10.0.0.$i" >>/tmp/ip
			peers+=(peer "$(wg pubkey <"/tmp/wg.$k")" allowed-ips "10.0.0.$k")
			# Two handshakes that cross both fail.
			[ $k -gt $i ] || peers+=(endpoint "10.1.0.$k:51820")
		done
		ip -n "n$i" -batch /tmp/ip && ip netns exec "n$i" wg set wg0 listen-port 51820 \
			private-key "/tmp/wg.$i" "${peers[@]}" || return
	done
}

# ipsec_begin NODES
ipsec_begin() {
	local cipher='rfc7539esp(chacha20,poly1305)' i k way ends key

	! grep -qw aes /proc/cpuinfo || cipher='rfc4106(gcm(aes))'
	key=0x$(paxosctl genkey)01020304
	for ((i = 1; i <= $1; i++)); do
		for ((k = 1; k <= $1; k++)); do
			[ $i -ne $k ] || continue
			for way in "out $i $k" "in $k $i"; do
				read -ra ends <<<"$way"
				way="src 10.0.0.${ends[1]} dst 10.0.0.${ends[2]}"
				echo "xfrm state add $way proto esp spi 0x1${ends[1]}${ends[2]}" \
					"mode transport aead $cipher $key 128"
				echo "xfrm policy add $way dir ${ends[0]} tmpl proto esp mode transport"
			done
		done >/tmp/ip
		ip -n "n$i" -batch /tmp/ip || return
	done
}

encrypt_begin() {
	:
}

# secret_options WAY: the options of "group add"
secret_options() {
	[ "$1" = encrypt ] && echo 'key /tmp/key encrypt' || echo 'key /tmp/key plaintext'
}

# secret_row WAY NODES BYTES OUTSTANDING
secret_row() {
	auth=$(secret_options "$1") named "secret-$1" paxos-volatile_row "${@:2}"
}

# secret_scene WAY SCENE
secret_scene() {
	local rc=0

	auth=$(secret_options "$1") groups 3 1 &&
		scene "$2" ip netns exec n1 load paxos-volatile 3 64 1 "$(count 500 1)" g1 || rc=1
	groups_end 3 1
	return $rc
}

# secret_latency WAY
secret_latency() {
	local rc=0

	paxos-key_begin && latency_begin && "$1_begin" 3 &&
		latency_row "secret-latency-$1" secret_scene "$1" || rc=1
	latency_end
	paxos-key_end
	return $rc
}

for way in encrypt wireguard ipsec; do
	eval "secret-${way}_begin() { paxos-key_begin && ${way}_begin \"\$1\"; }
		secret-${way}_row() { secret_row $way \"\$@\"; }
		secret-${way}_end() { paxos-key_end; }
		secret-latency-${way}_run() { secret_latency $way; }"
done
