# SPDX-License-Identifier: GPL-2.0
"""journal_flag.py JOURNAL FLAG: set a flag in the last batch of a journal of format 2."""

import struct
import sys

BLOCK = 4096
SUPERS = 2
FLAGS = 20  # offset in struct paxos_journal_node
BATCH_MAX = 64 * BLOCK
XXH64 = 0x80000000  # flag in the length of a batch
MASK = 2**64 - 1
P1, P2, P3, P4 = 0x9e3779b185ebca87, 0xc2b2ae3d27d4eb4f, 0x165667b19e3779f9, 0x85ebca77c2b2ae63


def sip_round(v):
    for a, b, turn in (0, 1, 13), (2, 3, 16), (0, 3, 21), (2, 1, 17):
        v[a] = (v[a] + v[b]) & MASK
        v[b] = (v[b] << turn | v[b] >> 64 - turn) & MASK ^ v[a]
        if b == 1:
            v[a] = (v[a] << 32 | v[a] >> 32) & MASK


def siphash13(key, data):
    constants = struct.unpack('>4Q', b'somepseudorandomlygeneratedbytes')
    v = [c ^ k for c, k in zip(constants, 2 * struct.unpack('>2Q', key))]
    padded = data + bytes(7 - len(data) % 8) + bytes([len(data) % 256])
    for word, in struct.iter_unpack('<Q', padded):
        v[3] ^= word
        sip_round(v)
        v[0] ^= word
    v[2] ^= 0xff
    for _ in range(3):
        sip_round(v)
    return v[0] ^ v[1] ^ v[2] ^ v[3]


def rotate(word, bits):
    return (word << bits | word >> 64 - bits) & MASK


def xxh_round(lane, word):
    return rotate(lane + word * P2 & MASK, 31) * P1 & MASK


def xxh64(data):
    """The seed is 0. The data has at least 32 bytes, and whole words."""
    words = [word for word, in struct.iter_unpack('<Q', data)]
    striped = len(words) // 4 * 4
    lanes = [P1 + P2 & MASK, P2, 0, -P1 & MASK]
    for i, word in enumerate(words[:striped]):
        lanes[i % 4] = xxh_round(lanes[i % 4], word)
    state = sum(map(rotate, lanes, (1, 7, 12, 18)))
    for lane in lanes:
        state = (state ^ xxh_round(0, lane)) * P1 + P4
    state = state + len(data) & MASK
    for word in words[striped:]:
        state = rotate(state ^ xxh_round(0, word), 27) * P1 + P4 & MASK
    for shift, prime in (33, P2), (29, P3), (32, 1):
        state = (state ^ state >> shift) * prime & MASK
    return state


def checksum(key, batch):
    return struct.pack('>Q', siphash13(key, struct.pack('>Q', xxh64(batch[8:]))))


def last_batch(key, ring):
    """Returns the offset and the bytes of the intact short batch with the highest number."""
    heads = [(*struct.unpack_from('>QI', ring, at + 16), at) for at in range(0, len(ring), BLOCK)]
    for _, length, at in sorted(heads, reverse=True):
        if XXH64 < length <= XXH64 + BATCH_MAX and length % 8 == 0:
            batch = (ring + ring)[at:at + length - XXH64]
            if batch[:8] == checksum(key, batch):
                return at, batch
    sys.exit('the journal has no batch')


with open(sys.argv[1], 'r+b') as file:
    journal = bytearray(file.read())
    key, blocks = struct.unpack_from('>16s8xQ', journal, 24)
    ring = journal[SUPERS * BLOCK:blocks * BLOCK]
    at, batch = last_batch(key, ring)
    node, = struct.unpack_from('>I', batch, 28)
    batch[node + FLAGS] |= int(sys.argv[2])
    batch[:8] = checksum(key, batch)
    for offset in range(0, len(batch), BLOCK):
        file.seek(SUPERS * BLOCK + (at + offset) % len(ring))
        file.write(batch[offset:offset + BLOCK])
