# SPDX-License-Identifier: GPL-2.0
"""
This module gives powercut.py, pause.py and upgrade.py their virtual machines. Each has a disk for
its journal and a disk for its snapshots. The environment variable MACHINES says how many there are.

A boot takes long under emulation. So only one machine really boots, and its memory is saved before
the machine has opened its disks. Every later start of a machine loads this saved memory.

All programs take the same arguments:

    PROGRAM DIRECTORY QEMU KERNEL SWITCH-PORT DISKS SEED COUNT

DIRECTORY contains the initramfs, and the program creates the disks there. QEMU and KERNEL are the
paths of the emulator and of the kernel image. SWITCH-PORT is the UDP port of the switch (switch.c).
The script tests/machines/powercut explains DISKS, SEED and COUNT.
"""
import json
import os
import re
import socket
import subprocess
import sys
import time

DIRECTORY, QEMU, KERNEL, PORT, DISKS, SEED, COUNT = sys.argv[1:]
NODES = range(1, 1 + int(os.environ['MACHINES']))
PATIENCE = 120      # seconds for each step
GUEST_MS = 20_000 * PATIENCE    # a command's own timeout must not end it before is_overdue()
LONG = bool(os.environ.get('LONG'))     # a window of long values needs several batches
GROUP = f'journal /dev/vda auth none window 64 window-bytes {524288 if LONG else 131072} ' \
    'log-size 3145728 heartbeat 100 timeout 500 1000'


def is_overdue(began):
    """A step may take longer if the machines wait for a CPU, see tests/vm/limit."""
    with open('slowdown') as file:
        return time.time() - began > PATIENCE * int(file.readline()) / 100


def wait_until(what, test):
    began = time.time()
    while not test():
        if is_overdue(began):
            sys.exit(f'still waiting for {what} after {PATIENCE} s')
        time.sleep(0.2)


class Port:
    """A connection to QEMU, for lines of text."""

    def __init__(self, name):
        self.socket, self.other = socket.socketpair()
        self.socket.settimeout(PATIENCE)
        self.received = b''
        self.args = ['-chardev', f'socket,id={name},fd={self.other.fileno()}']

    def send(self, line):
        self.socket.sendall(line.encode() + b'\n')

    def receive(self):
        """Returns a line. Returns an empty string if QEMU has ended."""
        began = time.time()
        while b'\n' not in self.received:
            try:
                more = self.socket.recv(8192)
            except ConnectionError:
                return ''
            except TimeoutError:
                if is_overdue(began):
                    raise
                continue
            if not more:
                return ''
            self.received += more
        line, self.received = self.received.split(b'\n', 1)
        return line.decode().removesuffix('\r') + '\n'


class Machine:
    def __init__(self, node):
        self.node = node
        self.processes = []
        self.faults = ''
        for name in 'disk', 'files':
            with open(f'{name}.{node}', 'wb') as disk:
                disk.truncate(16 << 20)
        subprocess.run(['/sbin/mkfs.ext4', '-q', f'files.{node}'], check=True)

    def start_disk(self, name):
        """
        Returns the disk for QEMU. A lossy disk is served by nbdkit, which keeps writes in a cache
        until the next flush. Killing nbdkit loses all writes that were not flushed.
        """
        disk, path = f'{name}.{self.node}', f'nbd.{name}.{self.node}'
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
        ports = [Port(n) for n in ('shell', 'client', 'qmp')]
        self.shell, self.client, self.monitor = ports
        args = f'''-nodefaults -no-user-config -display none -no-reboot -machine q35 -accel tcg
            -cpu qemu64 -m 192 -initrd initramfs -serial file:dmesg.{self.node}
            -netdev socket,id=net,udp=127.0.0.1:{PORT},localaddr=127.0.0.1:0
            -device virtio-net-pci,netdev=net
            -drive file={self.faults}{self.start_disk('disk')},format=raw,if=virtio
            -drive file={self.start_disk('files')},format=raw,if=virtio
            -device vmgenid,guid=auto -device virtio-serial-pci -device virtserialport,chardev=shell
            -device virtserialport,chardev=client -mon chardev=qmp,mode=control'''.split()
        self.processes.insert(0, subprocess.Popen(
            [QEMU, *(a for p in ports for a in p.args), *args, *more, '-kernel', KERNEL, '-append',
             'console=ttyS0 loglevel=5 mitigations=off init_on_alloc=0 cryptomgr.notests '
             'no_timer_check'],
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
        """Returns the command's output. Its last line may be incomplete, and precede the status."""
        text = ''
        while not (status := re.search(r'@ (\d+)\n', line := self.shell.receive())):
            if not line:
                sys.exit(f'node {self.node}: {text}')
            text += line
        text += line[:status.start()]
        if status[1] != '0':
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

    def boot_once(self):
        """Boot, and save the memory from which all machines resume."""
        self.power_on()
        self.wait_running()
        self.run('true')
        self.save_memory()

    def conf(self, options):
        n = self.node
        return f'group add g id 7 node {n} local 10.0.0.{n} {options}\n' + \
            ''.join(f'member add g node {i} addr 10.0.0.{i}\n' for i in NODES if i != n)

    def begin_host(self, command):
        """Set up the network and the file system of a resumed machine, and begin the command."""
        n = self.node
        self.wait_running()
        self.begin(f'''ip link set eth0 address 52:54:00:00:00:0{n} && ip link set eth0 up &&
            ip address add 10.0.0.{n}/24 dev eth0 &&
            mount -t ext4 /dev/vdb /var/lib/paxos && {command}''')

    def begin_group(self, first='true'):
        """Add the group and start a candidate."""
        self.begin_host(f'''{first} && echo '{self.conf(GROUP)}' | paxosctl -b - &&
            (paxosctl leader run g >/run.log 2>&1 &)''')


def start(victims, first='true'):
    for machine in victims:
        machine.resume()
    for machine in victims:
        machine.begin_group(first)
    for machine in victims:
        machine.end()


def boot(machines):
    """Start all machines with new journals, and initialize the group."""
    machines[0].boot_once()
    start(machines, 'paxosctl journal create /dev/vda size 16M')
    machines[0].run(f'paxosctl group init g timeout {GUEST_MS}')
