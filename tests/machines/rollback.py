#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
tests/machines/powercut runs this test for the argument "rollback". One machine with a volatile
voter hibernates and resumes. Then it is restored from saved memory, like a clone (P33b).
machine.py explains the arguments.
"""
import os
import struct
import sys

from machine import Machine, wait_until

# Each of these learners gets a HELLO every second. None of them exists.
LEARNERS = range(2, 65)
# Learner N has the port PORTS + N.
PORTS = 4000


def count_captured():
    """Returns the number of datagrams to the learners. The capture also has earlier tests."""
    with open('capture', 'rb') as file:
        capture = file.read()
    at, count = 24, 0
    while at + 16 <= len(capture):
        length, = struct.unpack_from('=I', capture, at + 8)
        frame = capture[at + 16:at + 16 + length]
        is_udp = frame[12:14] == b'\x08\x00' and frame[23:24] == b'\x11'
        count += is_udp and int.from_bytes(frame[36:38], 'big') - PORTS in LEARNERS
        at += 16 + length
    return count


def begin_group(machine):
    machine.run('ip link set eth0 up && ip address add 10.0.0.1/24 dev eth0 && '
                'arp -s 10.0.0.2 52:54:00:00:00:02 && '
                'paxosctl group add g id 7 node 1 local 10.0.0.1 volatile auth none && '
                'paxosctl group init g alone')
    machine.run(f'for n in $(seq {LEARNERS[0]} {LEARNERS[-1]}); do '
                f'echo member add g node $n addr 10.0.0.2:$(({PORTS} + n)) learner; done | '
                'paxosctl -b -')
    wait_until('datagrams', count_captured)


def check_hibernation(machine):
    """
    The kernel writes an image and resumes from it. The counters are part of the image, so they lack
    each datagram that was sent after the image was taken.
    """
    machine.run('mkswap /dev/vda && swapon /dev/vda && '
                'cat /sys/block/vda/dev >/sys/power/resume && echo test_resume >/sys/power/disk && '
                'echo disk >/sys/power/state')
    if 'Image created' in machine.run('dmesg'):
        sys.exit('the machine has not resumed from its image')
    resumed = count_captured()
    wait_until('datagrams after the resume', lambda: count_captured() > resumed)
    machine.run('ip link set eth0 down')
    known = sum(stats['counters'].get('out-hello', 0) for stats in machine.show('stats show'))
    captured = count_captured()
    if captured > known:
        sys.exit(f'the node has sent {captured} datagrams, and remembers only {known}')
    machine.run('paxosctl propose g resumed timeout 60000')
    print(f'the node has sent {captured} datagrams, remembers {known}, and votes')


def check_clone(machine):
    machine.save_memory()
    machine.resume()
    machine.wait_running()
    wait_until('the end of its vote', lambda: machine.show('group show g')[0]['state'] != 'voting')
    machine.run('paxosctl group show g | grep "cloned.*delete the group"')
    print('the node stopped voting after it was restored from saved memory')


def main():
    machine = Machine(1)
    os.truncate('disk.1', 256 << 20)
    try:
        machine.power_on()
        machine.wait_running()
        begin_group(machine)
        check_hibernation(machine)
        check_clone(machine)
    finally:
        machine.power_off()
    machine.check_kernel()


os.chdir(sys.argv[1])
main()
