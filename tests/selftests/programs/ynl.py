#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""
These tests use the library of the kernel's generic netlink tool to send requests.
The script prints each expectation that is not met, and exits with 1 if there was one.

    ynl.py DIRECTORY SPEC refusals     all kinds of invalid requests
    ynl.py DIRECTORY SPEC proposals    propose values in the group "log", with one
                                       socket for all requests; then test entries,
                                       leading, trims and barriers
    ynl.py DIRECTORY SPEC races        dumps while other processes change everything
    ynl.py DIRECTORY SPEC serve        read a directory name from each line of the input, run
                                       the tool itself in that directory, and print the tool's
                                       exit status; see serve()

DIRECTORY is the directory that contains the kernel's tools/net/ynl.
"""
import errno
import os
import random
import signal
import socket
import struct
import sys
import time

import yaml

# The YAML loader that is written in C is nine times as fast as the default one.
yaml.SafeLoader = yaml.CSafeLoader
sys.path.append(sys.argv[1] + '/tools/net/ynl')
from lib import YnlFamily, NlError  # noqa: E402 (the path must be set first)


class Sorted:
    """
    A socket that holds events back until the reply to a request has been read. The
    library cannot handle an event that arrives before the reply.
    """

    def __init__(self, sock):
        self.sock = sock
        self.events = []

    def recv(self, size, flags=0):
        if flags & socket.MSG_DONTWAIT:
            return self.events.pop(0) if self.events else self.sock.recv(size, flags)
        while True:
            data = self.sock.recv(size, flags)
            if struct.unpack_from('=I', data, 8)[0]:
                return data
            self.events.append(data)

    def __getattr__(self, name):
        return getattr(self.sock, name)


def open_family():
    family = YnlFamily(sys.argv[2], '')
    family.sock = Sorted(family.sock)
    return family


wrong = 0
nl = open_family()
GROUP = {'group-name': 'log'}


def events():
    nl.check_ntf()
    found = [(event['name'], event['msg']) for event in nl.async_msg_queue]
    nl.async_msg_queue.clear()
    return found


def expect(what, condition):
    global wrong

    if not condition:
        print(what)
        wrong += 1


def request(error, text, operation, attributes, call=nl.do):
    what = f'{operation} {attributes}'
    try:
        call(operation, dict(attributes))
    except NlError as e:
        message = (e.nl_msg.extack or {}).get('msg')
        expect(f'{what}: refused with {e.error} and {message!r}',
               e.error == error and message and text in message and
               not message.endswith('.'))
    else:
        expect(f'{what}: not refused', False)


def refused(error, text, operation, **attributes):
    request(error, text, operation, GROUP | attributes)


def propose(instance, **value):
    ballot = nl.do('ballot-get', dict(GROUP))
    number = ballot['ballot']
    expect(f'next of {ballot}', ballot['next'] == instance)
    nl.do('ballot-prepare', GROUP | {'ballot': number, 'instance': instance})
    names = [name for name, message in events()
             if message.get('whole') and message.get('quorum') and message['ballot'] == number]
    expect(f'promise-ntf: {names}', names == ['promise-ntf'])
    nl.do('ballot-accept', GROUP | {'ballot': number, 'instance': instance} | value)
    found = events()
    expect(f'chosen-ntf: {found}', [name for name, message in found] == ['chosen-ntf'] and
           found[0][1]['instance'] == instance and found[0][1]['ballot'] == number)
    nl.do('ballot-del', GROUP | {'ballot': number})
    return number


def leads(first):
    number = nl.do('ballot-get', dict(GROUP))['ballot']
    grant = {'ballot': number, 'instance': first}
    refused(errno.EPERM, 'no quorum', 'ballot-grant', **grant)
    refused(errno.ESTALE, 'not granted', 'ballot-renew', ballot=number)
    refused(errno.EHOSTUNREACH, 'does not lead', 'leader-resign')
    expect('the group has no leader', 'node' not in nl.do('leader-get', dict(GROUP)))
    nl.do('ballot-prepare', GROUP | grant)
    events()
    # Open the second socket before the grant. open_family() takes a while to read the spec, and a
    # grant ends if it is not renewed in time.
    other = open_family()
    refused(errno.EINVAL, 'ballot is missing', 'ballot-grant', instance=first)
    refused(errno.EINVAL, 'instance is missing', 'ballot-grant', ballot=number)
    refused(errno.EINVAL, 'must begin at', 'ballot-grant', ballot=number, instance=first - 1)
    nl.do('ballot-grant', GROUP | grant)
    refused(errno.EEXIST, 'granted before', 'ballot-grant', **grant)
    nl.do('ballot-renew', GROUP | {'ballot': number})
    refused(errno.EINVAL, 'client is missing', 'submit', sequence=1, value=[b'a'])
    refused(errno.EINVAL, 'sequence is missing', 'submit', client=9, value=[b'a'])
    refused(errno.EINVAL, 'value is missing', 'submit', client=9, sequence=1)
    refused(errno.ERANGE, 'too high', 'submit', client=9, sequence=2**64 - 1, value=[b'a'])
    refused(errno.EMSGSIZE, '32768', 'submit', client=9, sequence=1, value=[b'a', bytes(32769)])
    refused(errno.EINVAL, 'a close has no bytes', 'submit', client=9, sequence=1, kind='close',
            value=[b'a'])
    refused(errno.EINVAL, 'close or expire', 'submit', client=9, sequence=1, kind='no-op')
    refused(errno.EMSGSIZE, 'at once', 'submit', client=9, sequence=1, value=[b''] * 1025)
    opened = nl.do('channel', dict(GROUP))
    expect(f'channel {opened}', opened['group-id'] == 7 and opened['group-name'] == 'log' and
           os.readlink(f"/proc/self/fd/{opened['fd']}") == 'anon_inode:[paxos]')
    os.close(opened['fd'])
    nl.do('leader-ask', dict(GROUP))
    nl.do('leader-abstain', dict(GROUP, duration=1))
    refused(errno.ENOENT, 'no such member', 'member-compared', node=9, prefix=1, diverged=True)
    nl.do('group-copy', {'name': GROUP['group-name']})
    nl.do('group-clear', {'name': GROUP['group-name']})
    refused(errno.ESRCH, 'no candidate', 'leader-expect')
    leader = nl.do('leader-offer', dict(GROUP, priority=10, candidate=9))
    expect(f'offer {leader}', leader['ballot'] == number and leader['candidate'] == 9)
    nl.do('leader-abstain', dict(GROUP))
    nl.do('leader-expect', dict(GROUP))
    refused(errno.EAGAIN, 'another voter', 'leader-resign', successor=1)
    leader = nl.do('leader-get', dict(GROUP))
    expect(f'leader {leader}', leader['node'] == 1 and leader['ballot'] == number and
           leader['first'] == leader['next'] == first and leader['number'] > 0 and
           leader['heard'] < 1000 and leader['quorum'] < 1000)
    found = nl.dump('leader-get', {})
    expect(f'leaders {found}',
           [(one['group-name'], 'first' in one) for one in found] ==
           [('log', True), ('six', False)])

    # If another socket makes the leader resign, the owner of the grant gets an event.
    other.ntf_subscribe('events')
    other.do('leader-resign', dict(GROUP))
    other.check_ntf()
    told = [(event['name'], event['msg']) for event in other.async_msg_queue]
    other.sock.close()
    expect(f'leader-ntf: {told}',
           told == [('leader-ntf', {'group-id': 7, 'group-name': 'log'})])
    found = events()
    expect(f'grant-ntf: {found}', [name for name, message in found] == ['grant-ntf'] and
           found[0][1] == {'group-id': 7, 'group-name': 'log', 'ballot': number,
                           'why': 'resigned'})
    refused(errno.ESTALE, 'not granted', 'ballot-renew', ballot=number)
    refused(errno.ESTALE, 'has ended', 'ballot-grant', **grant)
    nl.do('ballot-del', GROUP | {'ballot': number})


def reads(first):
    refused(errno.EINVAL, 'cookie is missing', 'barrier')
    refused(errno.EINVAL, 'cookie is missing', 'barrier-del')
    for cookie in (1, 2):
        nl.do('barrier', GROUP | {'cookie': cookie})
    nl.do('barrier-del', GROUP | {'cookie': 1})
    expect('a barrier without a leader gives no result', not events())
    number = nl.do('ballot-get', dict(GROUP))['ballot']
    grant = {'ballot': number, 'instance': first}
    nl.do('ballot-prepare', GROUP | grant)
    events()
    nl.do('ballot-grant', GROUP | grant)
    found = events()
    expect(f'barrier-ntf: {found}', found == [
        ('barrier-ntf', {'group-id': 7, 'group-name': 'log', 'cookie': 2, 'instance': first - 1})])
    nl.do('barrier', GROUP | {'cookie': 3})
    found = events()
    expect(f'barrier-ntf: {found}',
           [(name, msg['cookie'], msg['instance']) for name, msg in found] ==
           [('barrier-ntf', 3, first)])
    nl.do('ballot-del', GROUP | {'ballot': number})

    # Each socket has its own barriers. At most 1,024 barriers may wait in a group.
    other = open_family()
    for cookie in range(1024):
        other.do('barrier', GROUP | {'cookie': cookie})
    refused(errno.EAGAIN, 'too many barriers', 'barrier', cookie=4)
    nl.do('barrier-del', GROUP | {'cookie': 5})
    refused(errno.EAGAIN, 'too many barriers', 'barrier', cookie=4)
    other.do('barrier-del', GROUP | {'cookie': 5})
    nl.do('barrier', GROUP | {'cookie': 4})
    other.sock.close()
    nl.do('barrier', GROUP | {'cookie': 5})


def bases(last):
    base = nl.do('base-get', GROUP | {'instance': last})['base']
    nl.do('base-check', GROUP | {'instance': last, 'base': base})
    nl.do('base-adopt', GROUP | {'instance': last, 'base': base})
    entry = {'instance': last + 1, 'client': 1, 'sequence': 1, 'kind': 'value'}
    refused(errno.EINVAL, 'value is missing', 'entry-restore', **entry)
    refused(errno.EPERM, 'only a new node', 'entry-restore', **entry, value=b'a')
    refused(errno.ERANGE, 'trimmed', 'base-get', instance=last - 1)
    refused(errno.ENODATA, 'decided', 'base-get', instance=last + 1)
    refused(errno.EEXIST, 'already', 'base-set', instance=last, base=base)
    refused(errno.EBADMSG, 'contradicts', 'base-set', instance=last + 1, base=base)
    refused(errno.EINVAL, 'invalid base', 'base-set', instance=last, base=base[1:])
    refused(errno.EINVAL, 'base is missing', 'base-set', instance=last)
    refused(errno.EINVAL, 'nonces are missing', 'transfer-key-get')
    one, two = (nl.do('transfer-key-get', GROUP | {'nonces': bytes([i] * 32)}) for i in (1, 2))
    expect('other nonces give another key', one['key'] != two['key'])
    refused(errno.ENOKEY, 'no key', 'transfer-key-get', nonces=bytes(32),
            **{'key-id': one['key-id'] ^ 1})


def proposals():
    values = [b'', b'x', b'y' * 1400, b'z' * 9000, os.urandom(32768)]
    for i, value in enumerate(values):
        propose(i + 1, client=5, sequence=i + 1, value=value)
    propose(len(values) + 1, kind='no-op')
    propose(len(values) + 2, kind='close', client=5, sequence=len(values) + 1)

    entries = nl.dump('entry-get', dict(GROUP))
    expect(f'{len(entries)} entries',
           [entry['instance'] for entry in entries] == list(range(1, len(values) + 3)))
    for entry, value in zip(entries, values):
        expect(f'entry {entry["instance"]}', entry['value'] == value and entry['client'] == 5 and
               entry['sequence'] == entry['instance'] and entry['kind'] == 'value' and
               entry['length'] == len(value) and 'trimmed' not in entry)
    expect(f'no-op: {entries[-2]}', entries[-2]['kind'] == 'no-op' and 'value' not in entries[-2])
    close = entries[-1]
    expect(f'close: {close}', close['kind'] == 'close' and 'value' not in close and
           close['client'] == 5 and close['sequence'] == len(values) + 1)
    one = nl.do('entry-get', GROUP | {'instance': 5})
    expect('entry-get of 32768 bytes', one == entries[4])
    some = nl.dump('entry-get', GROUP | {'instance': 2, 'upto': 3})
    expect(f'a range: {len(some)}', some == entries[1:3])
    expect('a dump above the decided prefix is empty',
           nl.dump('entry-get', GROUP | {'instance': 8}) == [])
    refused(errno.ENODATA, 'decided', 'entry-get', instance=8)
    refused(errno.EINVAL, 'dump', 'entry-get', instance=1, upto=2)

    number = nl.do('ballot-get', dict(GROUP))['ballot']
    accept = {'ballot': number, 'instance': 8}
    refused(errno.EPERM, 'no quorum', 'ballot-accept', **accept, kind='no-op')
    nl.do('ballot-prepare', GROUP | accept)
    events()
    refused(errno.EMSGSIZE, '32768', 'ballot-accept', **accept, client=1, sequence=1,
            value=bytes(32769))
    refused(errno.EINVAL, 'client', 'ballot-accept', **accept, sequence=1, value=b'a')
    refused(errno.EINVAL, 'client', 'ballot-accept', **accept, client=0, sequence=1, value=b'a')
    refused(errno.EINVAL, 'sequence', 'ballot-accept', **accept, client=1, value=b'a')
    refused(errno.EINVAL, 'one of them', 'ballot-accept', **accept, client=1, sequence=1,
            value=b'a', digest=1)
    refused(errno.EINVAL, 'value is missing', 'ballot-accept', **accept, client=1, sequence=1)
    refused(errno.EINVAL, 'no bytes', 'ballot-accept', **accept, kind='no-op', value=b'a')
    refused(errno.EINVAL, 'neither', 'ballot-accept', **accept, kind='no-op', client=1)
    refused(errno.EINVAL, 'no bytes', 'ballot-accept', **accept, kind='close', client=1,
            sequence=1, value=b'a')
    refused(errno.EINVAL, 'client', 'ballot-accept', **accept, kind='close', sequence=1)
    refused(errno.EINVAL, 'sequence', 'ballot-accept', **accept, kind='close', client=1)
    refused(errno.EINVAL, 'ballot is missing', 'ballot-accept', instance=8, kind='no-op')
    refused(errno.EINVAL, 'instance is missing', 'ballot-prepare', ballot=number)
    refused(errno.ENOENT, 'this socket', 'ballot-del', ballot=number + 2**17)

    # Each ballot belongs to a socket, and ends when the socket is closed.
    other = open_family()
    try:
        other.do('ballot-accept', GROUP | accept | {'kind': 'no-op'})
        expect("another socket's ballot was accepted", False)
    except NlError as e:
        expect(f"another socket's ballot: {e}", e.error == errno.ENOENT)
    for _ in range(1023):
        other.do('ballot-get', dict(GROUP))
    refused(errno.EBUSY, 'too many ballots', 'ballot-get')
    other.sock.close()
    highest = nl.do('group-get', {'name': 'log'})['highest']
    above = highest + 2**30
    ballot = nl.do('ballot-get', GROUP | {'above': above})['ballot']
    expect(f'ballot {ballot} above {above}', ballot > above)

    leads(8)

    # Trim
    nl.do('group-trim', {'name': 'log', 'to': 4})
    expect('trim', nl.do('group-get', {'name': 'log'})['trim'] == 4)
    entries = nl.dump('entry-get', GROUP | {'instance': 2})
    expect('a dump reports the trim point once, and goes on',
           [(e.get('trimmed'), e['instance']) for e in entries] == [(4, 5), (None, 6), (None, 7)])
    entries = nl.dump('entry-get', GROUP | {'instance': 2, 'upto': 3})
    expect(f'a dump of what is trimmed: {entries}',
           [(e.get('trimmed'), e.get('instance')) for e in entries] == [(4, None)])
    refused(errno.ERANGE, 'trimmed', 'entry-get', instance=4)
    nl.do('group-trim', {'name': 'log', 'to': 7})
    entries = nl.dump('entry-get', dict(GROUP))
    expect(f'a dump of nothing: {entries}',
           [(e.get('trimmed'), e.get('instance')) for e in entries] == [(7, None)])
    try:
        nl.do('group-trim', {'name': 'log', 'to': 8})
        expect('trim above the prefix: not refused', False)
    except NlError as e:
        expect(f'trim above the prefix: {e}', e.nl_msg.extack and e.nl_msg.extack.get('msg'))

    bases(7)
    reads(8)


LOOPBACK = 0x7f000001
LOOPBACK6 = bytes(15) + b'\1'


def group_refused(error, text, **changes):
    group = {'id': 8, 'name': 'other', 'node': 1, 'store': 'volatile', 'auth': 'none',
             'ipv4': LOOPBACK}
    group |= changes
    request(error, text, 'group-new',
            {name: value for name, value in group.items() if value is not None})


def refusals():
    group_refused(errno.EEXIST, 'name', name='log')
    group_refused(errno.EEXIST, 'id', id=7)
    group_refused(errno.EINVAL, 'auth is missing', auth=None)
    group_refused(errno.EINVAL, 'the id is missing', id=None)
    group_refused(errno.EINVAL, 'the name is missing', name=None)
    group_refused(errno.EINVAL, 'the node is missing', node=None)
    group_refused(errno.EINVAL, 'ipv4 or ipv6', ipv4=None)
    group_refused(errno.EINVAL, 'both ipv4 and ipv6', ipv6=LOOPBACK6)
    group_refused(errno.EINVAL, 'letters', name='a b')
    group_refused(errno.EINVAL, 'invalid port', port=0)
    group_refused(errno.ERANGE, 'out of range', node=65)
    group_refused(errno.ERANGE, 'invalid window', window=0)
    group_refused(errno.ERANGE, '1 to 15', **{'quorum-1': 16})
    group_refused(errno.ERANGE, 'log-size', **{'log-size': 1})
    group_refused(errno.ERANGE, 'invalid heartbeat', heartbeat=0)
    group_refused(errno.ERANGE, 'invalid heartbeat', heartbeat=3600001)
    group_refused(errno.EINVAL, 'above half', heartbeat=26)
    group_refused(errno.EINVAL, 'above timeout-max', **{'timeout-min': 101})
    request(errno.EINVAL, 'above timeout-max', 'group-set', {'name': 'log', 'timeout-max': 59})
    request(errno.ERANGE, 'invalid timeout-min', 'group-set', {'name': 'log', 'timeout-min': 0})
    expect('no refused group exists', len(nl.dump('group-get', {})) == 2)

    formats = not os.uname().release.startswith('6.1.')
    request(errno.ENOENT, 'no group named none' if formats else 'no group has this name',
            'group-get', {'name': 'none'})
    request(errno.ENOENT, 'no group with id 9' if formats else 'no group has this id',
            'group-get', {'id': 9})
    request(errno.EINVAL, 'name or id', 'group-get', {})
    request(errno.EINVAL, 'different groups', 'group-get', {'name': 'log', 'id': 2**32 - 1})
    request(errno.ERANGE, 'invalid dscp', 'group-set', {'name': 'log', 'dscp': 64})
    request(errno.ERANGE, 'invalid scrub', 'group-set', {'name': 'log', 'scrub': 999})
    group_refused(errno.ERANGE, 'invalid scrub', scrub=2678400001)
    request(errno.EINVAL, 'dev changes only', 'group-set', {'name': 'log', 'dev': 'lo'})
    request(errno.EINVAL, 'no change', 'group-set', {'name': 'log'})
    request(errno.EINVAL, 'to is missing', 'group-trim', {'name': 'log'})
    request(errno.EINVAL, 'Unknown attribute', 'group-get', {'name': 'log', 'log-size': 1})
    request(errno.EINVAL, 'all groups', 'group-get', {'name': 'log'}, nl.dump)
    request(errno.EINVAL, 'all groups', 'counter-get', GROUP, nl.dump)
    request(errno.EINVAL, 'all members', 'member-get', GROUP | {'node': 2}, nl.dump)
    request(errno.ENOENT, 'no group', 'member-get', {'group-name': 'none'}, nl.dump)
    request(errno.ENOENT, 'no group', 'entry-get', {'group-name': 'none'}, nl.dump)

    member = {'ipv4': LOOPBACK, 'port': 3581}
    refused(errno.EEXIST, 'member', 'member-new', node=2, **member)
    refused(errno.EINVAL, '', 'member-new', node=1, **member)
    refused(errno.EINVAL, 'node is missing', 'member-new', **member)
    refused(errno.EINVAL, 'ipv4 or ipv6', 'member-new', node=3)
    refused(errno.ENOENT, 'member', 'member-get', node=3)
    refused(errno.ENOENT, 'member', 'member-set', node=3, **member)
    refused(errno.ENOENT, 'member', 'member-del', node=3)
    refused(errno.EPERM, 'not started', 'ballot-get')
    request(errno.EINVAL, 'learner', 'group-init', {'name': 'six'})


# Other processes run the next three functions during the dumps. Each function runs until its
# process is killed.

def come_and_go():
    nl = open_family()
    while True:
        for i in range(100, 110):
            nl.do('group-new', {'id': i, 'name': f'g{i}', 'node': 1, 'store': 'volatile',
                                'auth': 'none', 'ipv4': LOOPBACK})
        for i in range(100, 110):
            nl.do('group-del', {'id': i})


def hold_ballots():
    while True:
        nl = open_family()
        for _ in range(5):
            nl.do('ballot-get', dict(GROUP))
        nl.sock.close()


def propose_and_trim():
    nl = open_family()
    rng = random.Random(1)
    while True:
        ballot = nl.do('ballot-get', dict(GROUP))
        key = GROUP | {'ballot': ballot['ballot'], 'instance': ballot['next']}
        nl.do('ballot-prepare', dict(key))
        value = bytes(rng.choice([0, 100, 5000, 32768]))
        nl.do('ballot-accept', key | {'client': 1, 'sequence': 1, 'value': value})
        nl.do('ballot-del', GROUP | {'ballot': ballot['ballot']})
        nl.sock.events.clear()
        group = nl.do('group-get', {'name': 'log'})
        if group['prefix'] - group['trim'] > 60:
            nl.do('group-trim', {'name': 'log', 'to': group['prefix'] - 20})


def check_entries(nl):
    instance = 1
    for entry in nl.dump('entry-get', dict(GROUP)):
        if 'trimmed' in entry:
            expect(f'trimmed to {entry["trimmed"]} at {instance}', entry['trimmed'] >= instance)
            instance = entry['trimmed'] + 1
        if 'instance' not in entry:
            continue
        expect(f'entry {entry["instance"]}, not {instance}', entry['instance'] == instance)
        if entry['kind'] == 'value':
            expect(f'bytes of {instance}', len(entry['value']) == entry['length'])
        instance += 1
    return instance


def races():
    others = []
    for work in (come_and_go, hold_ballots, propose_and_trim):
        pid = os.fork()
        if not pid:
            try:
                work()
            finally:
                os._exit(1)
        others.append(pid)
    begin = time.monotonic()
    rounds = highest = 0
    # Run for 20 s. On a slow machine, run for up to 90 s, until about 60 instances are decided.
    while (passed := time.monotonic() - begin) < 20 or highest < 60 and passed < 90:
        ids = [group['id'] for group in nl.dump('group-get', {})]
        expect(f'groups {ids}', ids == sorted(set(ids)) and {7, 2**32 - 1} <= set(ids))
        nl.dump('member-get', {})
        named = [counters.get('group-id', -1) for counters in nl.dump('counter-get', {})]
        expect(f'counters of {named}', named == sorted(set(named)) and 7 in named)
        highest = check_entries(nl)
        rounds += 1
    for pid in others:
        gone, status = os.waitpid(pid, os.WNOHANG)
        expect(f'a process ended with {status}', not gone)
        if not gone:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
    expect(f'{highest - 1} instances', highest >= 60)
    print(f'{rounds} rounds, {highest - 1} instances')
    for group in nl.dump('group-get', {}):
        if 100 <= group['id'] < 110:
            nl.do('group-del', {'id': group['id']})


def serve():
    """
    Each line of the input names a directory. In that directory, the file "arguments" contains the
    tool's arguments, and the tool's output goes to the file "reply". This way Python and the spec
    are loaded only once. Loading them takes seconds in an emulated machine.
    """
    import cli

    with open(sys.argv[2]) as file:
        spec = yaml.safe_load(file)
    yaml.safe_load = lambda file: spec
    for line in sys.stdin:
        os.chdir(line.strip())
        if not os.fork():
            with open('arguments') as file:
                sys.argv = ['cli', '--spec', sys.argv[2], '--no-schema',
                            *file.read().split('\0')[:-1]]
            sys.stdout = sys.stderr = open('reply', 'w')
            cli.main()
            sys.stdout.flush()
            os._exit(0)
        print(os.waitstatus_to_exitcode(os.wait()[1]), flush=True)


{'proposals': proposals, 'refusals': refusals, 'races': races, 'serve': serve}[sys.argv[3]]()
sys.exit(1 if wrong else 0)
