#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
One of the tests that tests/machines/powercut runs. It checks that the holder of a lock can do no
harm after being paused (P27).

Each machine runs "paxosctl election run". The winner, called the holder, gets a token that is
higher than all earlier tokens, and runs a command. This command keeps sending the token to a
resource outside the machines. Each such message counts as a write. The resource refuses a write if
the resource has already seen a higher token.

The test pauses the holder's machine for three times the TTL (time to live) of the lock. The clock
of that machine stands still meanwhile. When the machine resumes, its command must end within one
TTL, and the resource must accept no further write from that command. In every second round, the
machine resumes without a network.

machine.py explains the arguments.
"""
import os
import sys
import threading
import time

from machine import COUNT, DIRECTORY, NODES, Machine, boot, wait_until

TTL = 4     # seconds
COMMAND = 'trap "" TERM; while :; do echo $PAXOS_TOKEN; sleep 0.1; done'


class Resource:
    """A resource that accepts a write unless it has already seen a higher token."""

    def __init__(self):
        self.lock = threading.Lock()
        self.taken = []     # token and machine of each accepted write
        self.refused = []   # token and time of each refused write

    def serve(self, machine):
        machine.client.socket.settimeout(None)
        while line := machine.client.receive():
            with self.lock:
                if self.taken and int(line) < self.taken[-1][0]:
                    self.refused.append((int(line), time.time()))
                else:
                    self.taken.append((int(line), machine))


def pause_holder(connected):
    token, holder = resource.taken[-1]
    if not connected:
        holder.run('ip link set eth0 down')
    holder.ask_qemu('stop')
    time.sleep(3 * TTL)
    wait_until('the next holder', lambda: resource.taken[-1][0] > token)
    before = len(resource.taken)
    holder.ask_qemu('cont')
    woke = time.time()
    wait_until('the end of the command', lambda: f'token {token} is' in holder.run('cat /lost'))
    holder.run('ip link set eth0 up')
    if any(machine is holder or each <= token for each, machine in resource.taken[before:]):
        sys.exit(f'the resource took a write of node {holder.node} after its pause')
    late = [at - woke for each, at in resource.refused if each == token]
    print(f'node {holder.node}, {"with" if connected else "without"} a network: {len(late)} writes '
          f'were refused, the last after {max(late, default=0) / TTL:.2f} of the time to live',
          flush=True)
    if max(late, default=0) > TTL:
        sys.exit('the command has outlived the time to live')


def all_stand():
    return machines[0].run('paxosctl election show g 2>&1 | grep -c ^[hw]; true') == '3\n'


def main():
    boot(machines)
    for machine in machines:
        threading.Thread(target=resource.serve, args=[machine], daemon=True).start()
        machine.run(f"(paxosctl election run g job ttl {TTL}000 -- sh -c '{COMMAND}' "
                    '>/client 2>/lost </dev/null &)')
    wait_until('the first holder', lambda: resource.taken)
    for count in range(int(COUNT)):
        wait_until('three candidates', all_stand)
        pause_holder(count % 2 == 0)
    for machine in machines:
        machine.power_off()
        machine.check_kernel()


os.chdir(DIRECTORY)
machines = [Machine(node) for node in NODES]
resource = Resource()
try:
    main()
finally:
    for each in machines:
        each.power_off()
