# SPDX-License-Identifier: GPL-2.0
"""limit.py BUILD [NAME...]: tests of kept-size, and of the refusal at that limit. Prints TAP.

Each makes its own sandbox. BUILD is the library's build directory.
"""
import errno
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / 'python')]
import paxos  # noqa: E402
from paxos.testing import Sandbox  # noqa: E402
from python_group import PATIENT, main  # noqa: E402

MIB = 1 << 20
LOG_SIZE = 9 * MIB
LINE = 4096
NODES = 1, 2, 3


def wait_for(condition):
    end = time.monotonic() + PATIENT
    while not (result := condition()):
        assert time.monotonic() < end, 'still false after the time limit'
        time.sleep(0.1)
    return result


def ctl(*words, node=1, unprivileged=False, **options):
    env = os.environ | {'PAXOS_NODE': str(node), 'PAXOS_UNPRIVILEGED': str(int(unprivileged))}
    return subprocess.run(['paxosctl', *map(str, words)], text=True, env=env, timeout=PATIENT,
                          capture_output=True, **options)


def must(*words, **options):
    done = ctl(*words, **options)
    assert not done.returncode, done.stderr
    return done.stdout


def shown(node=1):
    return json.loads(must('-j', 'group', 'show', 'demo', node=node))[0]


def health(node=1):
    done = ctl('group', 'health', 'demo', node=node)
    return done.returncode, done.stdout + done.stderr


def lines(mebibytes):
    return ''.join(f'{n:0{LINE - 1}}\n' for n in range(mebibytes * MIB // LINE))


def append(mebibytes, **options):
    state = Path(os.environ['PAXOS_SANDBOX'], 'append.state')
    return ctl('log', 'append', 'demo', 'topic', 'news', 'state', state, '-',
               input=lines(mebibytes), **options)


def read(node=1):
    return must('log', 'follow', 'demo', 'topic', 'news', 'to', 'end', node=node)


def is_refused(log, topic='other'):
    try:
        log.append(b'x', topic=topic)
    except paxos.Refused as refusal:
        assert refusal.errno == errno.EDQUOT and 'kept-size' in str(refusal), refusal
        return True
    return False


def fill():
    """Returns the error of the command that has reached the limit."""
    done = append(64)
    assert done.returncode == 2 and 'trim keep' in done.stderr, (done.returncode, done.stderr)
    return done.stderr


class Counter(paxos.StateMachine):
    topic = 'count'
    total = 0

    def apply(self, entry):
        self.total += 1
        return self.total

    def save(self, file):
        file.write(b'%d' % self.total)

    def load(self, file, position):
        self.total = int(file.read())


def test_writer_is_warned_then_refused_and_resumes_after_a_larger_setting():
    with Sandbox(log_size=LOG_SIZE, kept_size=16 * MIB):
        assert not append(4).returncode
        assert 'kept' not in health()[1]
        assert not append(14).returncode
        wait_for(lambda: 'kept-filling' in health()[1])
        assert health()[0] == 0
        refused = int(re.search(r'line (\d+): not proposed', fill())[1])
        assert shown()['kept-full']
        assert 16 * MIB <= shown()['kept-used'] < 16 * MIB + LOG_SIZE, shown()
        status, said = health()
        assert status and 'kept-full' in said and 'log trim demo to' in said, said
        assert read(node=2) == lines(64)[:(refused - 1) * LINE]
        for node in NODES:
            must('group', 'set', 'demo', 'kept-size', '1G', node=node)
        assert not shown(node=3)['kept-full']
        wait_for(lambda: not shown()['kept-full'])
        assert not append(64).returncode
        assert read(node=3) == lines(64)
        assert 'kept' not in health()[1]


def test_locks_and_a_new_application_go_on_until_log_trim_makes_room():
    with Sandbox(log_size=LOG_SIZE, kept_size=MIB, unprivileged=True) as group:
        assert 'log trim demo to' in fill()
        log = group.log()
        assert is_refused(log) and is_refused(log, None) and is_refused(log, 'count')
        for unprivileged in False, True:
            done = ctl('propose', 'demo', 'x', unprivileged=unprivileged)
            assert done.returncode == 2 and 'kept-size' in done.stderr, done
        with log.lock('a'):
            assert group.log(application=Counter()).execute(b'') == 1
        wait_for(lambda: not is_refused(log, 'count'))
        assert is_refused(log)
        instance = re.search(r'log trim demo to (\d+)', health()[1])[1]
        for node in NODES:
            must('log', 'trim', 'demo', 'to', instance, node=node)
        wait_for(lambda: not is_refused(log))
        assert shown()['kept-from'] == int(instance) + 1


def test_host_with_room_refuses_only_while_most_voters_have_none():
    with Sandbox(log_size=LOG_SIZE) as group:
        must('group', 'set', 'demo', 'kept-size', '1M', node=3)
        wait_for(lambda: shown(3).get('kept-size') == MIB)
        assert not append(16).returncode
        wait_for(lambda: shown(3)['kept-full'])
        log = group.log()
        assert is_refused(group.log(3)) and not is_refused(log)
        must('group', 'set', 'demo', 'kept-size', '1M', node=2)
        wait_for(lambda: is_refused(log))
        assert 'node 2 has none' in health()[1]
        group.restart(2)
        wait_for(lambda: shown(2).get('kept-full') and is_refused(log))
        must('group', 'set', 'demo', 'kept-size', '1G', node=2)
        wait_for(lambda: not is_refused(log))


def test_health_names_a_hole_until_it_is_filled():
    with Sandbox(log_size=LOG_SIZE) as group:
        assert not append(16).returncode
        wait_for(lambda: shown()['kept-used'] > 8 * MIB)
        for node in 2, 3:
            group.stop(node)
        for file in Path(group.directory, 'demo.node1').glob('segment.[0-9]*'):
            file.unlink()
        wait_for(lambda: 'kept-missing' in health()[1])
        group.start(2)
        wait_for(lambda: 'kept-missing' not in health()[1])


main(globals(), sys.argv[2:])
