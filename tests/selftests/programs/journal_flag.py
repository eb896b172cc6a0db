# SPDX-License-Identifier: GPL-2.0
"""journal_flag.py JOURNAL FLAG: set a flag in the last batch of a journal that has not wrapped."""

import struct
import sys

BLOCK = 4096
SUPERS = 2
FLAGS = 20  # offset in struct paxos_journal_node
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


def last_batch(journal):
    at, last = SUPERS * BLOCK, None
    while True:
        length, node = struct.unpack_from('>2I', journal, at + 24)
        if not length:
            return last
        last = at, length, node
        at += -(-length // BLOCK) * BLOCK


with open(sys.argv[1], 'r+b') as file:
    journal = bytearray(file.read())
    at, length, node = last_batch(journal)
    journal[at + node + FLAGS] |= int(sys.argv[2])
    struct.pack_into('>Q', journal, at, siphash13(journal[24:40], journal[at + 8:at + length]))
    file.seek(at)
    file.write(journal[at:at + length])
