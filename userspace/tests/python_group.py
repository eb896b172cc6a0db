# SPDX-License-Identifier: GPL-2.0
"""Runs the tests of python.py, each in a process and a sandbox of its own.

The tests count nodes from 0. Of the five, any two may have a fault.
"""
import ctypes
import faulthandler
import json
import logging
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import textwrap
import time
import traceback
from pathlib import Path

import paxos

PATIENT = 60   # seconds; for calls that must not time out
BUILD = Path(sys.argv[1]).resolve()
state = Path(tempfile.gettempdir(), f'paxos-python-{os.getpid()}')


def at(node, application=None, timeout=PATIENT, kind=paxos.Log):
    os.environ['PAXOS_NODE'] = str(node + 1)
    return kind('demo', application, timeout=timeout)


def start(*words, node=0, **options):
    return subprocess.Popen([sys.executable, '-B', *map(str, words)], text=True,
                            env=os.environ | {'PAXOS_NODE': str(node + 1)}, **options)


def sandbox(*words):
    return subprocess.run(['paxosctl', '-j', 'sandbox', *map(str, words)], check=True,
                          stdout=subprocess.PIPE).stdout


def has_settled():
    nodes = json.loads(sandbox('show'))
    leaders = {node.get('leader') for node in nodes if not node['cut']}
    healthy = {node['node'] for node in nodes if not node['cut'] and not node['lags']}
    return len(leaders) == 1 and leaders <= healthy


def fault(kind, node):
    """Returns when all nodes that can follow a leader do so."""
    sandbox(kind, node + 1)
    while not has_settled():
        time.sleep(0.01)


def trim(instance):
    sandbox('trim')
    assert max(node['trim'] for node in json.loads(sandbox('show'))) == instance


def force_trim(node, instance):
    """Trim although the node has no snapshot."""
    for words in ['barrier', 'demo'], ['trim', 'demo', 'to', str(instance), 'force']:
        subprocess.run(['paxosctl', 'log', *words], check=True, capture_output=True,
                       env=os.environ | {'PAXOS_NODE': str(node + 1)})


def run(test):
    os.setpgid(0, 0)
    faulthandler.dump_traceback_later(2 * PATIENT, exit=True)
    try:
        test()
        return 0
    except BaseException:
        print(textwrap.indent(traceback.format_exc(), '# '), end='')
        return 1
    finally:
        sys.stdout.flush()


def main(names, prefixes):
    os.environ.update(PYTHONPATH=str(Path(paxos.__file__).parents[1]), LD_LIBRARY_PATH=str(BUILD),
                      PATH=f'{BUILD}:{os.environ["PATH"]}')
    os.environ.pop('MAKEFLAGS', None)
    ctypes.CDLL(str(BUILD / 'libpaxosnl.so.0'))
    logging.disable()
    tests = [name for name in names if name.startswith(
        tuple('test_' + prefix for prefix in prefixes or ['']))]
    for number, name in enumerate(tests, 1):
        state.mkdir(0o700)
        with subprocess.Popen(
                'paxosctl sandbox nodes 5 trim manual -- sh -c'.split()
                + ['echo "$PAXOS_SANDBOX"; read end'], text=True, stdin=subprocess.PIPE,
                stdout=subprocess.PIPE) as group:
            os.environ['PAXOS_SANDBOX'] = group.stdout.readline().strip()
            assert os.environ['PAXOS_SANDBOX']
            sys.stdout.flush()
            if not (pid := os.fork()):
                os._exit(run(names[name]))
            try:
                os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
            finally:
                os.killpg(pid, signal.SIGKILL)
            failed = os.waitpid(pid, 0)[1]
            group.terminate()
        shutil.rmtree(state)
        print(f'{"not " if failed else ""}ok {number} - {name[5:].replace("_", " ")}')
    print(f'1..{len(tests)}')
