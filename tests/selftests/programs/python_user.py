# SPDX-License-Identifier: GPL-2.0
"""python_user.py RUN: use the Python package on the module, see the test "python", or in a sandbox.

RUN, followed by a node's number, is the directory of its sockets. The user may write at nodes 1 and
2, and nothing at node 3. Each line of output is a request to the test, which answers with a line.
"""
import asyncio
import errno
import logging
import os
import subprocess
import sys
import time

import paxos

PATIENT = 120
SANDBOX = 'PAXOS_SANDBOX' in os.environ


def at(node, application=None, timeout=PATIENT, kind=paxos.Log):
    os.environ.update(PAXOS_RUN_DIR=sys.argv[1] + str(node), PAXOS_NODE=str(node))
    return kind('demo', application, timeout=timeout)


def ask(*words):
    if SANDBOX:
        subprocess.run(['paxosctl', 'sandbox', words[0], *['1'] * (words[0] != 'trim')], check=True)
        return
    print(*words, flush=True)
    input()


def raises(kind, function, *arguments):
    try:
        function(*arguments)
    except kind as error:
        return error
    raise AssertionError(f'no {kind.__name__}')


class Sum(paxos.StateMachine):
    name = 'sum'
    total = loads = 0

    def apply(self, entry):
        self.total += int(entry.value)
        return self.total

    def freeze(self):
        self.frozen = self.total

    def save(self, file):
        file.write(b'%d' % self.frozen)

    def load(self, file, position):
        self.total = int(file.read())
        self.loads += 1


def missing_right_is_refused():
    error = raises(paxos.Refused, at, 3)
    assert error.errno == errno.EACCES and 'service allow' in error.strerror, error


# The commands are more than the library lets a handle have in flight.
async def tasks_get_their_results():
    async with at(1, Sum(), kind=paxos.AsyncLog) as log, log.election('e', 'a', ttl=PATIENT):
        results = await asyncio.gather(*[log.execute(b'1') for _ in range(1100)])
        assert results == list(range(1, 1101))
        assert [claim.value for claim in await log.claims()] == ['a']


def other_node_reads_and_saves():
    with at(2, total := Sum()) as log:
        assert log.read(lambda: total.total) == 1100
        ask('trim', log.save())
    with at(2, total := Sum()) as log:
        assert log.execute(b'1') == 1101 and total.loads == 1


def lock_has_one_holder():
    with at(1) as a, at(2) as b:
        with a.lock('l', ttl=PATIENT) as first:
            raises(paxos.Refused, b.lock('l', ttl=PATIENT, timeout=0).__enter__)
        with b.lock('l', ttl=PATIENT, timeout=PATIENT) as second:
            assert second.token > first.token > 0


def outcome_of_a_cut_is_resolved():
    with at(1, timeout=0.5) as cut, at(2, total := Sum()) as log:
        ask('cut')
        error = raises(paxos.NotKnown, cut.append, b'1')
        raises(paxos.NotKnown, cut.sync)
        assert log.resolve(error.receipt) is False
        ask('heal')
        with at(1) as healed:
            healed.append(b'10')
        assert log.read(lambda: total.total) == 1111


def failed_application_ends_and_rests():
    logging.disable()
    with at(1, Sum()) as log:
        raises(paxos.NoResult, log.execute, b'no number')
        assert isinstance(raises(paxos.Failed, log.wait).__cause__, ValueError)
        log.append(b'1')
        runs = []
        log._handle.watchers.append(runs.append)
        began = time.monotonic()
        time.sleep(0.5)
        assert len(runs) < 10 + 50 * (time.monotonic() - began), len(runs)


if not SANDBOX:
    missing_right_is_refused()
asyncio.run(tasks_get_their_results())
other_node_reads_and_saves()
lock_has_one_holder()
outcome_of_a_cut_is_resolved()
failed_application_ends_and_rests()
