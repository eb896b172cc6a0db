#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
A test of tests/machines/powercut (P27). Each machine stands in an election. The command of the
holder sends its token to a resource outside, again and again. The test stops the holder's machine
for three times the time to live, so that its clock stands still. When the machine goes on, its
command must be gone within the time to live, and the resource must take nothing from it. In every
second round the machine goes on without a network. machine.py explains the arguments.
"""
import os
import sys
import threading
import time

from machine import COUNT, DIRECTORY, NODES, Machine, boot, wait_until

TTL = 4     # seconds
COMMAND = 'trap "" TERM; while :; do echo $PAXOS_TOKEN; sleep 0.1; done'


class Resource:
    """Takes a write unless it has seen a higher token."""

    def __init__(self):
        self.lock = threading.Lock()
        self.taken = []     # token and machine of each write that was taken
        self.refused = []   # token and time of the others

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
