# SPDX-License-Identifier: GPL-2.0
"""journal_flag.py JOURNAL FLAG: set a flag in the last batch of a journal."""

import struct
import sys

BLOCK = 4096
SUPERS = 2
FLAGS = 20  # offset in struct paxos_journal_node
BATCH_MAX = 64 * BLOCK
MASK = 2**64 - 1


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


def last_batch(key, ring):
    """Returns the offset and the bytes of the intact batch with the highest number."""
    heads = [(*struct.unpack_from('>QI', ring, at + 16), at) for at in range(0, len(ring), BLOCK)]
    for _, length, at in sorted(heads, reverse=True):
        if 0 < length <= BATCH_MAX:
            batch = (ring + ring)[at:at + length]
            if batch[:8] == struct.pack('>Q', siphash13(key, batch[8:])):
                return at, batch
    sys.exit('the journal has no batch')


with open(sys.argv[1], 'r+b') as file:
    journal = bytearray(file.read())
    key, blocks = struct.unpack_from('>16s8xQ', journal, 24)
    ring = journal[SUPERS * BLOCK:blocks * BLOCK]
    at, batch = last_batch(key, ring)
    node, = struct.unpack_from('>I', batch, 28)
    batch[node + FLAGS] |= int(sys.argv[2])
    struct.pack_into('>Q', batch, 0, siphash13(key, batch[8:]))
    for offset in range(0, len(batch), BLOCK):
        file.seek(SUPERS * BLOCK + (at + offset) % len(ring))
        file.write(batch[offset:offset + BLOCK])
