# SPDX-License-Identifier: GPL-2.0
"""capture.py record FILE: save the packets that enter any device of this namespace, until SIGTERM.
capture.py search FILE NEEDLES: print the types of the messages, "TCP" if a transfer has passed, and
the name of each kind of needle that occurs. Each line of NEEDLES is a name and bytes in hex."""

import signal
import socket
import struct
import sys

ETH_P_ALL, SOL_PACKET, STATISTICS, IGNORE_OUTGOING, SO_RCVBUFFORCE = 3, 263, 6, 23, 33
TYPES = '''? HELLO INIT PREPARE PROMISE ACCEPT ACCEPTED REFUSED DECIDED LEARN VALUES FETCH FRAGMENT
           HEARTBEAT BARRIER SUBMIT ANY FAST_ACCEPT FEATURES PATH PING'''.split()


def record(path):
    """The socket's buffer holds all packets, so recording takes no CPU time from the nodes."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_ALL))
    tap.setsockopt(SOL_PACKET, IGNORE_OUTGOING, 1)
    tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 100 << 20)
    with open(path, 'wb') as file:
        signal.sigwait([signal.SIGTERM])
        count, lost = struct.unpack('II', tap.getsockopt(SOL_PACKET, STATISTICS, 8))
        assert not lost, f'{lost} packets were not captured'
        for _ in range(count):
            packet = tap.recv(1 << 17)
            file.write(struct.pack('I', len(packet)) + packet)


def search(path, needles):
    with open(path, 'rb') as file:
        data = file.read()
    found, at = set(), 0
    while at < len(data):
        length, = struct.unpack_from('I', data, at)
        packet, at = data[at + 4:at + 4 + length], at + 4 + length
        if packet[0] != 0x45:
            continue
        if packet[9] == socket.IPPROTO_TCP and length > 1000:
            found.add('TCP')
        if packet[9] == socket.IPPROTO_UDP and packet[28 + 52] < len(TYPES):
            name, encrypted = TYPES[packet[28 + 52]], packet[28 + 53] & 2
            found.add(name)
            if name != 'FEATURES':
                found.add('encrypted' if encrypted else 'clear')
    with open(needles) as file:
        for name, digits in map(str.split, file):
            if name not in found and bytes.fromhex(digits) in data:
                found.add(name)
    print('', *sorted(found), '')


if __name__ == '__main__':
    {'record': record, 'search': search}[sys.argv[1]](*sys.argv[2:])
