#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
The main test that tests/machines/powercut runs. This program is the client. It sends values to
"paxosctl propose" in one machine, and keeps the acknowledgements outside of all machines. While
values are in flight, this program kills the QEMU processes of one machine, of a majority, or of all
machines. Then it starts those machines again. The program exits with 1 if an acknowledged value is
missing afterwards, or if the running hashes of the nodes differ. machine.py explains the arguments.
"""
import base64
import os
import random
import sys
import time

from machine import COUNT, DIRECTORY, NODES, PATIENCE, SEED, Machine, boot, start, wait_until

IN_FLIGHT = 16      # values without an acknowledgement
KEPT = 400          # instances that a trim keeps; the running hash still checks the trimmed ones


def cut_under_load(draw, cut, victims):
    """Returns a dict that maps instances to their acknowledged values."""
    machine = victims[0]
    values = [f'cut {cut} value {i} ' + 'x' * draw.choice([0, 0, 0, 500, 5000])
              for i in range(draw.randrange(1, 100) + IN_FLIGHT)]
    answers = []
    machine.run(f'(paxosctl propose g - timeout {PATIENCE}000 <>/client >&0 2>&0 &)')
    for i, value in enumerate(values):
        if i >= IN_FLIGHT:
            answers.append(machine.client.receive())
        machine.client.send(value)
    time.sleep(draw.random() * 0.02)
    for victim in victims:
        victim.power_off()
    answers.extend(iter(machine.client.receive, ''))
    for victim in victims:
        victim.check_kernel()
    return {int(answer.removeprefix('instance ')): value for answer, value in zip(answers, values)}


def all_agree():
    groups = [machine.show('group show g')[0] for machine in machines]
    for group in groups:
        if group['state'] in ('non-voting', 'failed', 'configured') and acknowledged:
            sys.exit(f'LOST: node {group["node"]} is in state {group["state"]}: {group["why"]}')
    if {(g['state'], g['prefix']) for g in groups} != {('voting', groups[0]['prefix'])}:
        return False
    if len({g['hash'] for g in groups}) > 1:
        sys.exit(f'LOST: the hashes differ: {groups}')
    return True


def settle():
    """
    Wait until all nodes have the same log. The barrier ensures that this log contains every value
    that was acknowledged so far.
    """
    wait_until('equal logs', all_agree)
    machines[0].run(f'paxosctl log barrier g timeout {PATIENCE}000')
    wait_until('equal logs', all_agree)


def check_log(machine, first):
    log = {entry['instance']: entry for entry in machine.show(f'log show g from {first}')}
    for instance, value in acknowledged.items():
        if instance >= first and \
                base64.b64decode(log.get(instance, {}).get('value', '')).decode() != value:
            sys.exit(f'LOST: node {machine.node} lacks instance {instance}: {value[:20]}')
    for instance, entry in log.items():
        if hashes.setdefault(instance, entry['hash']) != entry['hash']:
            sys.exit(f'LOST: node {machine.node} has another hash at instance {instance}')
    return max(log)


def check_failed_flush(machine):
    """Let one flush of the machine's disk fail while values are proposed. All writes succeed."""
    machine.power_off()
    machine.check_kernel()
    with open('faults', 'w') as file:
        for state in range(1, 30):
            file.write(f'[set-state]\nevent = "flush_to_disk"\nstate = "{state}"\n'
                       f'new_state = "{state + 1}"\n')
        file.write('[inject-error]\nevent = "flush_to_disk"\nstate = "29"\niotype = "flush"\n'
                   'errno = "5"\nonce = "on"\n')
    machine.faults = 'blkdebug:faults:'
    start([machine])
    for i in range(40):
        answer = machines[0].run(f'paxosctl propose g flush{i} timeout {PATIENCE}000')
        acknowledged[int(answer.removeprefix('instance '))] = f'flush{i}'
    wait_until('state failed', lambda: 'state failed' in machine.run('paxosctl group show g'))
    machine.power_off()
    machine.check_kernel()
    machine.faults = ''
    start([machine])
    settle()
    print(f'a failed flush silenced node {machine.node} until its restart')


def check_clone(machine):
    """
    A machine that resumes from saved memory gets a new VM generation id. The module must treat the
    machine as a clone, and stop voting.
    """
    machine.save_memory()
    machine.resume()
    machine.wait_running()
    wait_until('the end of its vote', lambda: 'cloned' in machine.run('paxosctl group show g'))
    print(f'node {machine.node} stopped voting after it was restored from saved memory')


def main():
    draw, checked, trimmed = random.Random(int(SEED)), 1, 0
    boot(machines)
    settle()
    for cut in range(1, int(COUNT) + 1):
        victims = draw.sample(machines, (3, 5, 1)[cut % 3])
        for instance, value in cut_under_load(draw, cut, victims).items():
            if acknowledged.setdefault(instance, value) != value:
                sys.exit(f'LOST: instance {instance} was acknowledged twice')
        start(victims)
        settle()
        checked = check_log(victims[-1], checked)
        if checked > trimmed + KEPT + 100:
            trimmed = checked - KEPT
            for machine in machines:
                machine.run(f'paxosctl log trim g to {trimmed} force')
        print(f'cut {cut}: nodes', *sorted(m.node for m in victims),
              f'are back, with {len(acknowledged)} acknowledged values', flush=True)
    check_failed_flush(machines[1])
    for machine in machines:
        check_log(machine, trimmed + 1)
    check_clone(machines[0])


os.chdir(DIRECTORY)
machines = [Machine(node) for node in NODES]
acknowledged, hashes = {}, {}
try:
    main()
finally:
    for each in machines:
        each.power_off()
