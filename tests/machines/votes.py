#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""
Reads a capture of a group's datagrams, and checks that no old incarnation of a node has voted. A
membership lists one incarnation of each voter. So as long as the membership stays the same, all
promises, votes and proposals of a node must come from one incarnation. And after a new incarnation
of a node has sent such a message, the older incarnations must not send any more such messages.

Exits with 1 if one of these rules is broken, or if the number of incarnations that sent such
messages is not INCARNATIONS. CAPTURE may be a pipe, and each first vote is printed at once.

    votes.py CAPTURE INCARNATIONS
"""
import struct
import sys

PORT = 3577
VOTER_TYPES = {3, 4, 5, 6}    # PREPARE, PROMISE, ACCEPT, ACCEPTED
HEADER = struct.Struct('>BBHI16s16sQIBBHQ')


def datagrams(path):
    """Yield the UDP payload of each frame."""
    with open(path, 'rb') as file:
        file.read(24)
        while len(head := file.read(16)) == 16:
            frame = file.read(struct.unpack('=IIII', head)[2])
            # Ethernet, IPv4 without options, UDP
            if len(frame) > 42 and frame[12:15] == b'\x08\x00\x45' and frame[23] == 17 and \
                    struct.unpack_from('>H', frame, 36)[0] == PORT:
                yield frame[42:]


seen = {}
named = {}
faults = set()
for payload in datagrams(sys.argv[1]):
    if len(payload) < HEADER.size:
        continue
    _, node, _, _, incarnation, _, membership, _, kind, *_ = HEADER.unpack_from(payload)
    if kind not in VOTER_TYPES:
        continue
    known = seen.setdefault(node, [])
    if incarnation not in known:
        known.append(incarnation)
        print(f'node {node}: incarnation {incarnation.hex()} begins to vote', flush=True)
    if incarnation != known[-1]:
        faults.add(f'node {node}: incarnation {incarnation.hex()} votes after its replacement')
    if named.setdefault((node, membership), incarnation) != incarnation:
        faults.add(f'node {node}: two incarnations vote under membership {membership}')
total = sum(map(len, seen.values()))
print(*sorted(faults), f'{total} incarnations have voted', sep='\n')
sys.exit(bool(faults) or total != int(sys.argv[2]))
