# SPDX-License-Identifier: GPL-2.0
"""universal.py KEYFILE: wait on eth0 for an ACCEPT of node 1 with the flag UNIVERSAL, and check its
tag by the description in Documentation/spec/wire.rst. The packet must be IPv4."""

import os
import runpy
import socket
import sys
from struct import iter_unpack, pack, unpack_from

TOP = os.path.join(os.path.dirname(__file__), '..', '..', '..')
siphash = runpy.run_path(os.path.join(TOP, 'scripts', 'doc-check'))['siphash']


def keyed(key, data):
    return pack('>Q', siphash(2, key, data))


def nh(key, block):
    """Four sums of products, each with the key shifted by four more words."""
    words = [word for word, in iter_unpack('<I', block)]
    sums = []
    for shift in range(0, 16, 4):
        mixed = [(word + key[shift + i]) % 2 ** 32 for i, word in enumerate(words)]
        sums.append(sum(mixed[i] * mixed[i + 2] + mixed[i + 1] * mixed[i + 3]
                        for i in range(0, len(mixed), 4)) % 2 ** 64)
    return pack('<4Q', *sums)


def nhpoly1305(key, data):
    point = int.from_bytes(key[:16], 'little') & 0x0ffffffc0ffffffc0ffffffc0fffffff
    words = [word for word, in iter_unpack('<I', key[16:])]
    hashes = b''.join(nh(words, data[at:at + 1024]) for at in range(0, len(data), 1024))
    total = 0
    for at in range(0, len(hashes), 16):
        total += int.from_bytes(hashes[at:at + 16] + b'\1', 'little')
        total = total * point % (2 ** 130 - 5)
    return (total % 2 ** 128).to_bytes(16, 'little')


def tag_of(message, secret):
    a, b = secret[:16], secret[16:]
    subkey = keyed(a, message[:48]) + keyed(b, message[:48])
    wide = b''.join(keyed(b, pack('>QQ', 0, i)) for i in range(136))
    body = message[64:-8]
    whole = len(body) // 16 * 16
    return keyed(subkey, message[48:64] + nhpoly1305(wide, body[:whole]) + body[whole:])


def main():
    with open(sys.argv[1], encoding='ascii') as file:
        secret = bytes.fromhex(file.read())
    link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
    link.bind(('eth0', 0x0800))
    link.settimeout(60)
    print('listens', flush=True)
    while True:
        message = link.recv(65536)[28:]
        if len(message) >= 1024 and (message[1], message[52], message[53]) == (1, 5, 1):
            break
    message = message[:unpack_from('>H', message, 54)[0]]
    if tag_of(message, secret) != message[-8:]:
        sys.exit(f'wrong tag in {message.hex()}')


main()
