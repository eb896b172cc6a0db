#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
The test that tests/machines/upgrade runs. Each machine runs the module, the tool and the library of
one release, "old" or "new": a candidate, a helper, a monitor, the application tally.c, and a client
whose values come from this program. machine.py explains the arguments. If $KIND is "joined", the
service runs candidate and helper. Otherwise the hosts begin as the units paxos@ of 0.8 run them,
and are migrated to the service. The old release sends the values in clear text, and the group must
encrypt by itself when its last host is upgraded.

Before a machine changes its release, its client gets all outstanding results. The other two clients
go on. The values are the numbers from 1 on, so tally.c can tell whether it got each exactly once.

The service may pause for one election. So each step may have one new leader if it stops the leader,
and else none. And no value may take longer than LONGEST, which is one election timeout to notice
the leader's death, and one for the election. The timeout is long, so that a busy host adds little.
"""
import itertools
import json
import os
import random
import sys
import threading
import time

from machine import DIRECTORY, NODES, PATIENCE, SEED, Machine, wait_until

TIMEOUT = 8         # seconds; the upper bound of the election timeout
LONGEST = 2 * TIMEOUT
OLD = 'old'
KEY, CONF = '/var/lib/paxos/key', '/etc/paxos/g.conf'
WANTS = '/etc/systemd/system/multi-user.target.wants'
SETTINGS = f'window 64 window-bytes 131072 heartbeat 100 timeout {TIMEOUT - 1}000 {TIMEOUT}000'
GROUP = f'journal /dev/vda key {KEY} {SETTINGS} log-size 3145728 trim after-snapshot'
LENGTHS = [0] * 10 + [500] * 3 + [5000] * 2 + [32768]
INVALID = 'short version length type padding field auth tag large bundle digest equivocation ' \
    'disagreement'.split()


class Client(threading.Thread):
    """Proposes a few values at one machine, waits for their results, and repeats that."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.host, self.ends, self.error, self.results, self.longest = host, False, None, 0, 0
        host.spawn('client', f'paxosctl propose g - timeout {PATIENCE}000', '<>/client >&0 2>&0')
        self.start()

    def propose(self):
        began, batch = time.monotonic(), [next(numbers) for _ in range(4)]
        for number in batch:
            self.host.client.send(str(number).zfill(draw.choice(LENGTHS)))
        for number in batch:
            instance = int(self.host.client.receive().removeprefix('instance '))
            if acknowledged.setdefault(instance, number) != number:
                raise ValueError(f'LOST: instance {instance} was acknowledged twice')
        self.longest = max(self.longest, time.monotonic() - began)
        self.results += len(batch)

    def run(self):
        try:
            while not self.ends:
                self.propose()
                time.sleep(0.15)
        except (OSError, ValueError) as error:
            self.error = error

    def check(self):
        if self.error:
            sys.exit(f'the client of node {self.host.node}: {self.error}')

    def end(self):
        self.ends = True
        self.join()
        self.check()
        self.host.run('kill -KILL $client')     # after SIGTERM it would print an error
        self.host.load = None


class Host(Machine):
    """A host under the service. Its /etc/paxos and its units' links are on the disk."""

    release = version = load = None
    candidate = helper = 'service'      # the programs that do these jobs

    def begin_host(self, command):
        mounts = ''.join(f'mkdir -p {path} /var/lib/paxos{path} && '
                         f'mount --bind /var/lib/paxos{path} {path} && '
                         for path in ('/etc/paxos', WANTS))
        super().begin_host(mounts + command)

    def spawn(self, name, command, files=None):
        self.run(f'{command} {files or f">/{name}.log 2>&1"} & {name}=$!')

    def check_running(self, *names):
        for name in names:
            self.run(f'kill -0 ${name} || {{ echo the {name} has ended; ! tail /{name}.log; }}')

    def kill(self, *names):
        self.check_running(*names)
        for name in names:
            self.run(f'kill ${name}; wait ${name}; true')

    def succeeds(self, command):
        return self.run(f'{{ {command}; }} >/dev/null 2>&1; echo $?') == '0\n'

    def group(self):
        return self.show('group show g')[0]

    def leader(self):
        return self.show('leader show g')[0].get('node')

    def counters(self):
        parts = [part['counters'] for part in self.show('stats show')]
        return {name: sum(part.get(name, 0) for part in parts) for each in parts for name in each}

    def install(self, release):
        self.run(f'ln -sf /{release}/paxosctl /{release}/tally /bin && '
                 f'ln -sf /{release}/paxos.ko /lib/modules/$(uname -r)')
        self.release = release

    def load_module(self):
        self.run(f'insmod /{self.release}/paxos.ko')
        self.watch_module()

    def watch_module(self):
        self.version = self.run('cat /sys/module/paxos/version').strip()
        if self.version != self.run('paxosctl -V').split()[1][:-1]:
            sys.exit(f'the module of {self.release} has the version {self.version}')
        self.spawn('monitor', 'paxosctl -j monitor', '>>/monitor.log 2>&1')
        wait_until('the monitor', lambda: self.succeeds(
            "awk '$2 == 16 { print $4 }' /proc/net/netlink | grep -v '^0000[08]000$'"))

    def start_group(self):
        self.spawn('service', 'paxosctl service run')
        wait_until('a vote', lambda: self.succeeds('paxosctl group show g | grep "state voting"'))
        self.spawn('application', 'tally g')

    def stop_group(self):
        self.kill('service')

    def last_snapshot(self):
        """The helper may replace the snapshot until the service ends, so keep a link to it."""
        self.run(f'cd /var/lib/paxos && ln -f g.node{self.node}/snapshot last && cd / && sync')
        return 'snapshot show file /var/lib/paxos/last'

    def reload(self):
        """Upgrade as the manual says. The old service goes on, with the new module."""
        self.install('new')
        self.load.end()
        self.check_drops()
        self.read_events()
        self.kill('application', 'monitor')
        self.run(f'PATH=/sbin:/bin paxosctl module reload timeout {PATIENCE}000')
        self.watch_module()
        self.spawn('application', 'tally g')

    def read_events(self):
        """Note the ballots of all leaders. A node that is away may cause alarms about the log."""
        for line in self.run('grep -v \'"decided"\' /monitor.log; true').splitlines():
            event = json.loads(line) if line.endswith('}') else {'event': None}
            if event['event'] == 'leader' and 'ballot' in event:
                ballots.add(event['ballot'])
            if event['event'] == 'alarm' and event['alarm'] not in ('trimmed-away', 'log-filling'):
                sys.exit(f'node {self.node} has raised an alarm: {event}')

    def check_drops(self):
        counters = self.counters()
        for name in INVALID:
            if counters[f'drop-{name}']:
                sys.exit(f'node {self.node} has drop-{name} {counters[f"drop-{name}"]}')

    def stop(self, cut):
        """End the release in good order, or by a power cut. Returns what it says of its files."""
        self.load.end()
        self.kill('application')
        snapshot = self.last_snapshot()
        files = {snapshot: self.show(snapshot)[0]}
        self.check_drops()
        self.read_events()
        if cut:
            self.power_off()
            self.check_kernel()
            self.resume()
            self.begin_host('true')
            self.end()
        else:
            self.kill('monitor')
            self.stop_group()
            files['journal show /dev/vda'] = self.show('journal show /dev/vda')[0]
            wait_until('rmmod', lambda: self.succeeds('rmmod paxos'))
        return files

    def start(self, release, files):
        self.install(release)
        self.load_module()
        for command, before in files.items():
            after = self.show(command)[0]
            if any(before[name] != after[name] for name in before.keys() & after.keys()):
                sys.exit(f'the releases differ in "{command}": {before}, {after}')
        self.run('paxosctl journal check /dev/vda')
        self.start_group()


class UnitHost(Host):
    """A host that runs the commands of the units of 0.8. The machines have no systemd."""

    candidate, helper = 'candidate', 'helper'

    def enable_units(self) -> None:
        self.run(f'paxosctl group show g batch >{CONF}')
        for unit in 'paxos', 'paxos-leader':
            self.run(f'ln -s /lib/systemd/system/{unit}@.service {WANTS}/{unit}@g.service')
        self.spawn('candidate', 'paxosctl leader run g')
        self.spawn('helper', 'paxosctl snapshot run g')
        self.spawn('application', 'tally g')

    def migrate(self) -> None:
        """Install the new tool, and start and stop the processes as it would through systemd."""
        boot = self.group()['boot']
        self.run('ln -sf /new/paxosctl /bin && paxosctl service migrate')
        if self.run(f'ls {WANTS}').split() != ['paxosd.service']:
            sys.exit(f'node {self.node} has other units than paxosd for its next boot')
        self.spawn('service', 'paxosctl service run')
        wait_until('a candidate', lambda: self.succeeds('grep -x paxos-leader /proc/*/comm'))
        self.kill('helper', 'candidate')
        self.candidate = self.helper = 'service'
        if self.group()['boot'] != boot:
            sys.exit(f'the migration has restarted node {self.node}')


def others(host):
    return [each for each in hosts if each is not host]


def wait_under_load(what, test):
    def checked():
        for host in hosts:
            if host.load:
                host.load.check()
        return test()

    wait_until(what, checked)


def serve():
    """Wait until each running client has got further results."""
    goals = {host.load: host.load.results + 20 for host in hosts if host.load}
    wait_under_load('results', lambda: all(load.results >= goal for load, goal in goals.items()))


def settle():
    for host in hosts:
        wait_under_load(f'the health of node {host.node}',
                        lambda: host.succeeds('paxosctl group health g'))
        wait_under_load(f'the status at node {host.node}',
                        lambda: host.succeeds('paxosctl cluster status g'))
    for host in hosts:
        host.load = host.load or Client(host)
    serve()


def check_versions():
    for host in hosts:
        want = {peer.node: peer.version for peer in others(host)}
        wait_under_load(f'the versions {want} at node {host.node}', lambda: want == {
            member['node']: member.get('version') for member in host.show('member show g')})


def check_barriers() -> None:
    for host in hosts:
        last = max(acknowledged.copy())
        point = int(host.run(f'paxosctl log barrier g timeout {PATIENCE}000').split()[1])
        if point < last:
            sys.exit(f'LOST: node {host.node} has a barrier at {point} after instance {last}')


def check_pairs() -> None:
    """A new leader tells each new follower of its votes, also beside an old one."""
    leader = hosts[hosts[0].leader() - 1]
    for host in others(leader):
        if host.release == leader.release == 'new':
            before = host.counters()['in-accepted']
            wait_under_load(f"the leader's votes at node {host.node}",
                            lambda: host.counters()['in-accepted'] > before)


def end_step(text, elections):
    """Check a step. The number of elections is None if it is not limited."""
    settle()
    check_versions()
    check_barriers()
    check_pairs()
    for host in hosts:
        host.check_running('monitor', host.candidate, host.helper, 'application')
        host.read_events()
        host.check_drops()
    new, longest = ballots - earlier, max(host.load.longest for host in hosts)
    print(f'{len(acknowledged)} values, longest pause {longest:.1f} s, new ballots {sorted(new)},',
          ', '.join(host.release for host in hosts))
    if elections not in (None, len(new)) or longest > LONGEST:
        sys.exit(f'{text}: expected {elections} elections, and no pause above {LONGEST} s')
    earlier.update(ballots)
    for host in hosts:
        host.load.longest = 0
    print('ok', text, flush=True)


def hand_over(heir):
    heir.run(f'paxosctl leader transfer g node {heir.node}')
    wait_under_load('the new leader', lambda: all(host.leader() == heir.node for host in hosts))


def switch(host, release, cut=False, away=False):
    """With away, the host returns when the others have trimmed what it lacks."""
    files = host.stop(cut)
    serve()
    if away:
        end = max(peer.group()['prefix'] for peer in others(host))
        wait_under_load('trims', lambda: all(peer.group()['trim'] > end for peer in others(host)))
    host.start(release, files)
    if away:
        wait_under_load('a snapshot', lambda: host.succeeds(f'grep installed /{host.helper}.log'))


def use_fast_rounds():
    hosts[0].run('paxosctl group set g fast on')
    wait_under_load('fast rounds', lambda: all(
        counters['in-fast-accept'] and counters['out-fast-accept']
        for counters in map(Host.counters, hosts)))
    serve()
    hosts[0].run('paxosctl group set g fast off')
    wait_under_load('classic rounds', lambda: not any(host.group()['fast'] for host in hosts))


def check_values():
    for host in hosts:
        host.load.end()
    instance = hosts[0].run(f'paxosctl propose g report timeout {PATIENCE}000').strip()
    for host in hosts:
        wait_until('a report', lambda: host.succeeds(f'grep "^{instance} " /application.log'))
        if (said := host.run('cat /application.log')) != \
                f'{instance} count {len(acknowledged)} once\n':
            sys.exit(f'LOST: of {len(acknowledged)} values, node {host.node} says: {said}')
    wait_until('equal hashes', lambda: len({host.group()['hash'] for host in hosts}) == 1)
    for host in hosts:
        host.power_off()
        host.check_kernel()
    print('ok each node has applied each value once')


def boot():
    hosts[0].boot_once()
    for host in hosts:
        host.resume()
    for host in hosts:
        host.begin_host('true')
        host.end()
        host.install(OLD)
        host.load_module()


def await_trims():
    settle()
    wait_under_load('trims', lambda: all(host.group()['trim'] for host in hosts))


def set_up_by_hand():
    key = draw.randbytes(32).hex()
    for host in hosts:
        host.run(f'(umask 077; echo {key} >{KEY})')
        host.run(f"paxosctl journal create /dev/vda size 16M && echo '{host.conf(GROUP)}' | "
                 'paxosctl -b -')
    hosts[0].run(f'paxosctl group init g timeout {PATIENCE}000')
    for host in hosts:
        host.enable_units()
        wait_until('a leader', lambda: host.leader() == 1)


def join():
    text = hosts[0].run(f'paxosctl cluster create g 10.0.0.1 10.0.0.2 10.0.0.3 {SETTINGS} '
                        'log-size 2097152 file /first >/dev/null && '
                        'base64 -w 0 /first && echo')
    for host in hosts:
        host.run(f'(umask 077; echo {text.strip()} | base64 -d >/g.cluster) && '
                 f'paxosctl cluster join /g.cluster journal /dev/vda timeout {PATIENCE}000')
    for host in hosts:
        host.start_group()
        wait_until('a leader', lambda: host.leader() == 1)


def capture_has_values() -> bool:
    """Record all packets of all machines for a while. The long values begin with zeros."""
    for host in hosts:
        host.ask_qemu('object-add', **{'qom-type': 'filter-dump'}, id='dump', netdev='net',
                      file=f'capture.{host.node}')
    serve()
    packets = b''
    for host in hosts:
        host.ask_qemu('object-del', id='dump')
        with open(f'capture.{host.node}', 'rb') as file:
            packets += file.read()
    if len(packets) < 100_000:
        sys.exit(f'the capture has only {len(packets)} bytes')
    return b'0' * 64 in packets


def check_not_switched() -> None:
    if any(host.group()['encrypt'] for host in hosts) or not capture_has_values():
        sys.exit('the group is encrypted although a host runs the old release')


def await_switch() -> None:
    def is_over() -> bool:
        for host in hosts:
            if 'encrypt-differs' in (said := host.run('paxosctl -j group health g; true')):
                sys.exit(f'node {host.node} has a fault during the switch: {said}')
        return all(host.group()['encrypted'] for host in hosts)

    wait_under_load('encryption', is_over)


def await_stored_switch() -> None:
    for host in hosts:
        wait_under_load('the stored setting',
                        lambda: host.succeeds('grep -w encrypt /etc/paxos/service/g.conf'))


def check_switched() -> None:
    if not all(host.group()['encrypted'] for host in hosts) or capture_has_values():
        sys.exit('the group is not encrypted')


def upgrade_joined():
    one, two, three = hosts
    join()
    await_trims()
    end_step('three old hosts join, decide values, and trim their logs', 1)
    switch(three, 'new', away=True)
    end_step('a follower starts the new service, and gets a snapshot from an old one', 0)
    two.reload()
    end_step('a follower reloads the module under its old service', 0)
    three.run('paxosctl group set g dscp 8')
    switch(three, OLD, cut=True, away=True)
    if three.group()['dscp'] != 8:
        sys.exit('the old service has not read the configuration that the new release has stored')
    end_step('a host goes back after a power cut, and gets a snapshot', 0)
    one.reload()
    end_step('the leader reloads the module, and hands the lead over', 1)
    check_not_switched()
    leads = three.leader() == three.node
    switch(three, 'new')
    await_switch()
    end_step('the last host is upgraded, and the group switches to encryption', int(leads))
    check_switched()
    await_stored_switch()
    print('ok each host has stored the setting, and a capture shows no value', flush=True)
    back = next(host for host in hosts if host.node != host.leader())
    switch(back, OLD, cut=True, away=True)
    end_step('a host goes back to the old release, and gets a snapshot from a new node', 0)
    check_switched()


def upgrade_by_hand():
    one, two, three = hosts
    set_up_by_hand()
    await_trims()
    end_step('three old nodes decide values, and trim their logs', 1)
    three.migrate()
    end_step('a follower is migrated while its node runs', 0)
    switch(three, 'new', cut=True, away=True)
    end_step('it boots under the service, and gets a snapshot from an old node', 0)
    hand_over(three)
    end_step('the new node leads two old nodes', 1)
    two.migrate()
    two.reload()
    end_step('a second follower is migrated, and reloads the module', 0)
    hand_over(one)
    end_step('the old node leads two new nodes', 1)
    check_not_switched()
    one.migrate()
    end_step('the leader is migrated', 1)
    leads = one.leader() == one.node
    switch(one, 'new')
    await_switch()
    end_step('the last host is upgraded, and the group switches to encryption', int(leads))
    check_switched()
    await_stored_switch()
    back = hosts[one.leader() - 1]
    switch(back, OLD, cut=True, away=True)
    end_step('the leader goes back after a power cut, and gets a snapshot from a new node', 1)
    use_fast_rounds()
    end_step('both releases vote in fast rounds', None)
    leads = back.leader() == back.node
    switch(back, 'new')
    end_step('the old node is upgraded again', int(leads))
    check_switched()


os.chdir(DIRECTORY)
kinds = {'joined': (Host, upgrade_joined), 'by-hand': (UnitHost, upgrade_by_hand)}
kind, upgrade = kinds[os.environ['KIND']]
hosts = [kind(node) for node in NODES]
draw, numbers = random.Random(int(SEED)), itertools.count(1)
acknowledged, ballots, earlier = {}, set(), set()
try:
    boot()
    upgrade()
    check_values()
finally:
    for each in hosts:
        each.power_off()
