#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
The main test that tests/machines/powercut runs. This program is the client. It sends values to
"paxosctl propose" in each machine, and keeps the acknowledgements outside of all machines. In each
machine, examples/kv.c applies the values and saves snapshots, and the helper trims the log. While
values are in flight, this program kills the QEMU processes of one machine, of a majority, or of all
machines. Then it starts those machines again. The program exits with 1 if an acknowledged value is
missing afterwards, if a node has trimmed more than its snapshot covers, or if the running hashes of
the nodes differ. machine.py explains the arguments.
"""
import base64
import itertools
import json
import os
import random
import sys
import time

from machine import COUNT, DIRECTORY, GUEST_MS, LONG, NODES, SEED, Machine, boot, start, wait_until

IN_FLIGHT = 18 // len(NODES)    # values of each client without an acknowledgement
SAVES = 1 / 20      # share of the values that make the application save a snapshot


def trim_point(machine):
    return machine.show('group show g')[0]['trim']


def start_programs(victims):
    """Start the helper and the application. Check the disks first, because a helper mends them."""
    for machine in victims:
        if trim := trim_point(machine):
            text = machine.run('paxosctl -j snapshot show g 2>/dev/null || echo []')
            if not any(snapshot['instance'] >= trim for snapshot in json.loads(text)):
                sys.exit(f'LOST: node {machine.node} has no snapshot up to its trim point {trim}')
    for machine in victims:
        machine.begin('paxosctl group set g trim after-snapshot 2>/dev/null && '
                      '(paxosctl snapshot run g >/helper.log 2>&1 & echo $! >/helper.pid; '
                      'kv g >/kv.log 2>&1 &)')
    for machine in victims:
        machine.end()


def restart(victims):
    start(victims)
    start_programs(victims)


class Client:
    """Proposes values at one machine, and notes their acknowledgements."""

    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.waiting: list[str] = []
        machine.run(f'(paxosctl propose g - timeout {GUEST_MS} <>/client >&0 2>&0 & '
                    'echo $! >/client.pid)')

    def note(self, answer: str) -> None:
        instance, value = int(answer.removeprefix('instance ')), self.waiting.pop(0)
        if acknowledged.setdefault(instance, value) != value:
            sys.exit(f'LOST: instance {instance} was acknowledged twice')

    def propose(self, value: str) -> None:
        if len(self.waiting) >= IN_FLIGHT:
            self.note(self.machine.client.receive())
        self.waiting.append(value)
        self.machine.client.send(value)

    def finish(self) -> None:
        while self.waiting:
            self.note(self.machine.client.receive())
        self.machine.run('kill -KILL $(cat /client.pid)')   # after SIGTERM it would print an error


def cut_under_load(draw, cut, victims):
    """
    Propose values until a victim has trimmed some of them, and cut the power a little later.
    Returns the clients that still run.
    """
    begin = victims[0].show('group show g')[0]['prefix']
    more, pause, mix = draw.randrange(40), draw.random() * 0.02, random.Random(draw.random())
    clients = {machine: Client(machine) for machine in machines}
    turns = enumerate(itertools.cycle(list(clients.values())))

    def propose(extra):
        for number, client in itertools.islice(turns, IN_FLIGHT * len(machines) + extra):
            client.propose('save' if mix.random() < SAVES else
                           f'put {cut}.{number} ' + 'x' * mix.choice([0, 0, 0, 500, 5000]))

    def has_trimmed():
        propose(0)
        return trim_point(victims[-1]) > begin

    wait_until('a trim', has_trimmed)
    if LONG:
        victims[0].run('(yes "put filler $(printf %032000d 0)" | head -n 32 | '
                       f'paxosctl log append g - timeout {GUEST_MS} >/dev/null 2>&1 &)')
    propose(more)
    time.sleep(pause)
    for victim in victims:
        victim.power_off()
    for victim in victims:
        client = clients.pop(victim)
        for answer in iter(victim.client.receive, ''):
            client.note(answer)
        victim.check_kernel()
    return clients.values()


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
    machines[0].run(f'paxosctl log barrier g timeout {GUEST_MS}')
    wait_until('equal logs', all_agree)


def check_log(machine):
    machine.run('kill -STOP $(cat /helper.pid)')
    first = trim_point(machine) + 1
    log = {entry['instance']: entry for entry in machine.show(f'log show g stale from {first}')}
    machine.run('kill -CONT $(cat /helper.pid)')
    for instance, value in acknowledged.items():
        if instance >= first and \
                base64.b64decode(log.get(instance, {}).get('value', '')).decode() != value:
            sys.exit(f'LOST: node {machine.node} lacks instance {instance}: {value[:20]}')
    for instance, entry in log.items():
        if hashes.setdefault(instance, entry['hash']) != entry['hash']:
            sys.exit(f'LOST: node {machine.node} has another hash at instance {instance}')


def check_state(victims):
    """The application's state must contain every acknowledged value, trimmed or not."""
    instance = int(victims[0].run(f'paxosctl propose g save timeout {GUEST_MS}').split()[1])
    for machine in victims:
        wait_until('a snapshot',
                   lambda: machine.show('snapshot show g')[0]['instance'] >= instance)
        pairs = set(machine.run(r"paxosctl snapshot read g | tr '\0' '\n'").split('\n'))
        for value in acknowledged.values():
            if value.startswith('put ') and value.removeprefix('put ') not in pairs:
                sys.exit(f'LOST: the state of node {machine.node} lacks {value[:20]}')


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
    restart([machine])
    for i in range(40):
        answer = machines[0].run(f'paxosctl propose g "put flush{i}" timeout {GUEST_MS}')
        acknowledged[int(answer.removeprefix('instance '))] = f'put flush{i}'
    wait_until('state failed', lambda: 'state failed' in machine.run('paxosctl group show g'))
    machine.power_off()
    machine.check_kernel()
    machine.faults = ''
    restart([machine])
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
    draw = random.Random(int(SEED))
    boot(machines)
    start_programs(machines)
    settle()
    for cut in range(1, int(COUNT) + 1):
        victims = draw.sample(machines, (len(NODES) // 2 + 1, len(NODES), 1)[cut % 3])
        survivors = cut_under_load(draw, cut, victims)
        restart(victims)
        for client in survivors:
            client.finish()
        settle()
        check_log(victims[-1])
        check_state(victims[-1:])
        print(f'cut {cut}: nodes', *sorted(m.node for m in victims),
              f'are back, with {len(acknowledged)} acknowledged values', flush=True)
    check_failed_flush(machines[1])
    for machine in machines:
        check_log(machine)
    check_state(machines)
    check_clone(machines[0])


os.chdir(DIRECTORY)
machines = [Machine(node) for node in NODES]
acknowledged, hashes = {}, {}
try:
    main()
finally:
    for each in machines:
        each.power_off()
