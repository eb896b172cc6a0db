#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""
The test of tests/machines/powercut. This program is the client: it sends values to "paxosctl
propose" in one machine, and keeps the acknowledgements outside of all machines. With values in
flight it kills QEMU: one, a majority, or all. Exits with 1 if an acknowledged value is missing
afterwards, or if the hashes differ.

An emulated boot takes long. So each machine starts from the memory of one that has just booted and
has never opened its disk.

    powercut.py DIRECTORY QEMU KERNEL SWITCH-PORT DISKS SEED COUNT
"""
import base64
import json
import os
import random
import re
import socket
import subprocess
import sys
import time

DIRECTORY, QEMU, KERNEL, PORT, DISKS, SEED, COUNT = sys.argv[1:]
NODES = range(1, 6)
PATIENCE = 120      # seconds for each step
IN_FLIGHT = 16      # values without an acknowledgement
KEPT = 400          # instances that stay in the logs; the hash covers the earlier ones
GROUP = 'journal /dev/vda auth none window 64 window-bytes 131072 log-size 3145728 ' \
    'heartbeat 100 timeout 500 1000'


def wait_until(what, test):
    end = time.time() + PATIENCE
    while not test():
        if time.time() > end:
            sys.exit(f'still waiting for {what} after {PATIENCE} s')
        time.sleep(0.2)


class Port:
    """A connection to QEMU, for lines of text."""

    def __init__(self, name):
        self.socket, self.other = socket.socketpair()
        self.socket.settimeout(PATIENCE)
        self.file = self.socket.makefile()
        self.args = ['-chardev', f'socket,id={name},fd={self.other.fileno()}']

    def send(self, line):
        self.socket.sendall(line.encode() + b'\n')

    def receive(self):
        """Returns a line, or nothing once QEMU has ended."""
        try:
            line = self.file.readline()
        except ConnectionError:
            return ''
        return line if line.endswith('\n') else ''


class Machine:
    def __init__(self, node):
        self.node = node
        self.processes = []
        self.faults = ''
        with open(f'disk.{node}', 'wb') as disk:
            disk.truncate(16 << 20)

    def start_disk(self):
        """The cache of nbdkit passes writes on at a flush, and loses the others when it is killed."""
        disk, path = f'disk.{self.node}', f'nbd.{self.node}'
        if DISKS == 'plain':
            return disk
        if os.path.exists(path):
            os.unlink(path)
        self.processes.append(subprocess.Popen(
            ['nbdkit', '--exit-with-parent', '--log=null', '-U', path, '--filter=cache', 'file',
             disk, 'cache=writeback', 'cache-min-block-size=4096']))
        wait_until('nbdkit', lambda: os.path.exists(path))
        return f'nbd:unix:{path}'

    def power_on(self, *more):
        self.shell, self.client, self.monitor = ports = [Port(n) for n in ('shell', 'client', 'qmp')]
        args = f'''-nodefaults -no-user-config -display none -no-reboot -machine q35 -accel tcg
            -cpu qemu64 -m 192 -initrd initramfs -serial file:dmesg.{self.node}
            -netdev socket,id=net,udp=127.0.0.1:{PORT},localaddr=127.0.0.1:0
            -device virtio-net-pci,netdev=net
            -drive file={self.faults}{self.start_disk()},format=raw,if=virtio
            -device vmgenid,guid=auto -device virtio-serial-pci -device virtserialport,chardev=shell
            -device virtserialport,chardev=client -mon chardev=qmp,mode=control'''.split()
        self.processes.insert(0, subprocess.Popen(
            [QEMU, *(a for p in ports for a in p.args), *args, *more, '-kernel', KERNEL, '-append',
             'console=ttyS0 loglevel=5 mitigations=off cryptomgr.notests no_timer_check'],
            pass_fds=[p.other.fileno() for p in ports]))
        for port in ports:
            port.other.close()

    def resume(self):
        self.power_on('-incoming', 'exec:cat memory')

    def power_off(self):
        for process in self.processes:
            process.kill()

    def check_kernel(self):
        while self.processes:
            self.processes.pop().wait()
        with open(f'dmesg.{self.node}', errors='replace') as file:
            log = file.read()
        if re.search('cut here|WARNING: |BUG[ :]|Kernel panic', log):
            sys.exit(log)

    def begin(self, command):
        self.shell.send(f'{command}; echo "@ $?"')

    def end(self):
        text = ''
        while (line := self.shell.receive()) and not line.startswith('@ '):
            text += line
        if line != '@ 0\n':
            sys.exit(f'node {self.node}: {text}')
        return text

    def run(self, command):
        self.begin(command)
        return self.end()

    def show(self, words):
        return json.loads(self.run(f'paxosctl -j {words}'))

    def ask_qemu(self, command, **arguments):
        self.monitor.send(json.dumps({'execute': command, 'arguments': arguments}))
        while 'return' not in (answer := json.loads(self.monitor.receive())):
            pass
        return answer['return']

    def wait_running(self):
        self.ask_qemu('qmp_capabilities')
        wait_until('a machine', lambda: self.ask_qemu('query-status')['running'])

    def save_memory(self):
        if os.path.exists('memory'):
            os.unlink('memory')
        self.ask_qemu('migrate', uri='exec:cat >memory.new && mv memory.new memory')
        wait_until('the memory of a machine', lambda: os.path.exists('memory'))
        self.power_off()
        self.check_kernel()

    def begin_group(self, first='true'):
        """Do the work of the systemd units."""
        n = self.node
        conf = f'group add g id 7 node {n} local 10.0.0.{n} {GROUP}\n' + \
            ''.join(f'member add g node {i} addr 10.0.0.{i}\n' for i in NODES if i != n)
        self.wait_running()
        self.begin(f'''ip link set eth0 address 52:54:00:00:00:0{n} && ip link set eth0 up &&
            ip address add 10.0.0.{n}/24 dev eth0 && {first} &&
            echo '{conf}' | paxosctl group sync - keep && (paxosctl leader run g >/run.log 2>&1 &)''')


def start(victims, first='true'):
    for machine in victims:
        machine.resume()
    for machine in victims:
        machine.begin_group(first)
    for machine in victims:
        machine.end()


def cut_under_load(draw, cut, victims):
    """Returns the acknowledged values by instance."""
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
    """After a barrier, a node has each value that was acknowledged before."""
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
    """Writes to the disk of a machine succeed, but one flush fails while values are proposed."""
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
    """A machine that goes on from saved memory gets another generation id, and must not vote."""
    machine.save_memory()
    machine.resume()
    machine.wait_running()
    wait_until('the end of its vote', lambda: 'cloned' in machine.run('paxosctl group show g'))
    print(f'node {machine.node} stopped voting after it was restored from saved memory')


def main():
    draw, checked, trimmed = random.Random(int(SEED)), 1, 0
    machines[0].power_on()
    machines[0].wait_running()
    machines[0].run('true')
    machines[0].save_memory()
    start(machines, 'paxosctl journal create /dev/vda size 16M')
    machines[0].run(f'paxosctl group init g timeout {PATIENCE}000')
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
