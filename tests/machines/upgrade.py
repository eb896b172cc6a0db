#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""
The test that tests/machines/upgrade runs. Each machine runs the module, the tool and the library of
one release, "old" or "new": a candidate, a helper, a monitor, the application tally.c, and a client
whose values come from this program. machine.py explains the arguments.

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
KEY, CONF = '/var/lib/paxos/key', '/var/lib/paxos/conf'
GROUP = f'journal /dev/vda key {KEY} window 64 window-bytes 131072 log-size 3145728 ' \
    f'heartbeat 100 timeout {TIMEOUT - 1}000 {TIMEOUT}000 trim after-snapshot'
LENGTHS = [0] * 10 + [500] * 3 + [5000] * 2 + [32768]
# A node asks a peer for its version after 0, 1, 3, 7... seconds, and 193a4f17 drops each question.
DROPS = 16          # for each start of either node, within the time limit of the test
INVALID = 'short version length padding field auth tag large bundle digest equivocation ' \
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
    release = version = load = None
    meetings = 0    # starts of this node or of a peer, after which the peer asks for its version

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
        self.run(f'ln -sf /{release}/paxosctl /{release}/tally /bin && insmod /{release}/paxos.ko')
        self.release = release
        self.version = self.run('cat /sys/module/paxos/version 2>/dev/null; true').strip() or None
        if release == 'new' and not self.version:
            sys.exit('the new module has no version')
        self.spawn('monitor', 'paxosctl -j monitor', '>>/monitor.log 2>&1')
        wait_until('the monitor', lambda: self.succeeds(
            "awk '$2 == 16 { print $4 }' /proc/net/netlink | grep -v '^0000[08]000$'"))

    def start_programs(self):
        self.spawn('candidate', 'paxosctl leader run g')
        self.spawn('helper', 'paxosctl snapshot run g')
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
        least, most = (0, 0) if self.version else (min(1, self.meetings), DROPS * self.meetings)
        if not least <= counters['drop-type'] <= most:
            sys.exit(f'node {self.node} has drop-type {counters["drop-type"]}: '
                     f'expected {least} to {most}')
        for name in INVALID:
            if counters[f'drop-{name}']:
                sys.exit(f'node {self.node} has drop-{name} {counters[f"drop-{name}"]}')

    def stop(self, cut):
        """End the release in good order, or by a power cut. Returns what it says of its files."""
        self.load.end()
        self.run(f'paxosctl group show g batch >{CONF} && sync')
        self.kill('application', 'helper')
        snapshot = f'snapshot show file /var/lib/paxos/g.node{self.node}/snapshot'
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
            self.kill('candidate', 'monitor')
            self.run('paxosctl group stop g')
            files['journal show /dev/vda'] = self.show('journal show /dev/vda')[0]
            wait_until('rmmod', lambda: self.succeeds('rmmod paxos'))
        return files

    def start(self, release, files):
        self.install(release)
        for command, before in files.items():
            after = self.show(command)[0]
            if any(before[name] != after[name] for name in before.keys() & after.keys()):
                sys.exit(f'the releases differ in "{command}": {before}, {after}')
        self.run(f'paxosctl journal check /dev/vda && paxosctl group sync {CONF} keep')
        self.start_programs()
        self.meetings = sum(bool(peer.version) for peer in others(self))
        for peer in others(self):
            peer.meetings += bool(self.version)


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
    for host in hosts:
        host.load = host.load or Client(host)
    serve()


def check_versions():
    for host in hosts:
        if host.version:
            want = {peer.node: peer.version for peer in others(host)}
            wait_under_load(f'the versions {want} at node {host.node}', lambda: want == {
                member['node']: member.get('version') for member in host.show('member show g')})


def end_step(text, elections):
    """Check a step. The number of elections is None if it is not limited."""
    settle()
    check_versions()
    for host in hosts:
        host.check_running('monitor', 'candidate', 'helper', 'application')
        host.read_events()
        host.check_drops()
    new, longest = ballots - earlier, max(host.load.longest for host in hosts)
    print(f'{len(acknowledged)} values, longest pause {longest:.1f} s, new ballots {sorted(new)},',
          ', '.join(f'{host.release} with drop-type {host.counters()["drop-type"]}'
                    for host in hosts))
    if elections not in (None, len(new)) or longest > LONGEST:
        sys.exit(f'{text}: expected {elections} elections, and no pause above {LONGEST} s')
    earlier.update(ballots)
    for host in hosts:
        host.load.longest = 0
    print('ok', text, flush=True)


def hand_over(heir):
    """A candidate that ends gives up the lead, so the leader's candidate must end last."""
    leader = heir.leader()
    for host in sorted(others(heir), key=lambda each: each.node == leader):
        host.kill('candidate')
    wait_under_load('the new leader', lambda: all(host.leader() == heir.node for host in hosts))
    for host in others(heir):
        host.spawn('candidate', 'paxosctl leader run g')


def switch(host, release, cut=False, away=False):
    """With away, the host returns when the others have trimmed what it lacks."""
    files = host.stop(cut)
    serve()
    if away:
        end = max(peer.group()['prefix'] for peer in others(host))
        wait_under_load('trims', lambda: all(peer.group()['trim'] > end for peer in others(host)))
    host.start(release, files)
    if away:
        wait_under_load('a snapshot', lambda: host.succeeds('grep installed /helper.log'))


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


def begin():
    hosts[0].boot_once()
    key = draw.randbytes(32).hex()
    for host in hosts:
        host.resume()
    for host in hosts:
        host.begin_host(f'(umask 077; echo {key} >{KEY})')
        host.end()
        host.install('old')
        host.run(f"paxosctl journal create /dev/vda size 16M && echo '{host.conf(GROUP)}' | "
                 'paxosctl group sync -')
    hosts[0].run(f'paxosctl group init g timeout {PATIENCE}000')
    for host in hosts:
        host.start_programs()
        wait_until('a leader', lambda: host.leader() == 1)
    settle()
    wait_under_load('trims', lambda: all(host.group()['trim'] for host in hosts))


def main():
    one, two, three = hosts
    begin()
    end_step('three old nodes decide values, and trim their logs', 1)
    switch(three, 'new', away=True)
    end_step('a follower is upgraded, and gets a snapshot from an old node', 0)
    hand_over(three)
    end_step('the new node leads two old nodes', 1)
    switch(two, 'new')
    end_step('a second follower is upgraded', 0)
    hand_over(one)
    end_step('the old node leads two new nodes', 1)
    switch(one, 'new')
    end_step('the leader is upgraded', 1)
    back = hosts[one.leader() - 1]
    switch(back, 'old', cut=True, away=True)
    end_step('the leader goes back after a power cut, and gets a snapshot from a new node', 1)
    use_fast_rounds()
    end_step('both releases vote in fast rounds', None)
    leads = back.leader() == back.node
    switch(back, 'new')
    end_step('the old node is upgraded again', int(leads))
    check_values()


os.chdir(DIRECTORY)
hosts = [Host(node) for node in NODES]
draw, numbers = random.Random(int(SEED)), itertools.count(1)
acknowledged, ballots, earlier = {}, set(), set()
try:
    main()
finally:
    for each in hosts:
        each.power_off()
