# SPDX-License-Identifier: LGPL-2.1-or-later
"""A group for tests, which needs no module: "paxosctl sandbox". See api/sandbox.rst."""
from __future__ import annotations

import errno
import json
import os
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any, TypeVar

from ._blocking import Log
from ._errors import Failed, NotKnown
from ._types import Application, Position

__all__ = ['Sandbox']

T = TypeVar('T')


@contextmanager
def _environment(values: dict[str, str]) -> Iterator[None]:
    before = {name: os.environ.get(name) for name in values}
    os.environ.update(values)
    try:
        yield
    finally:
        for name, value in before.items():
            if value is None:
                os.environ.pop(name, None)
            else:
                os.environ[name] = value


class Sandbox:
    """Until it is closed, this process and the children that get its environment use this group.

    The arguments are those of "paxosctl sandbox". Nodes are counted from 1.
    """

    def __init__(self, nodes: int = 3, group: str = 'demo', *, log_size: int | None = None,
                 trim: str = 'auto', unprivileged: bool = False,
                 kept_size: int | None = None) -> None:
        tool = shutil.which('paxosctl')
        if not tool:
            raise Failed(errno.ENOENT, 'paxosctl is not in PATH: install it')
        self.nodes, self.group, self._tool = nodes, group, tool
        words = ['nodes', str(nodes), 'group', group, 'trim', *trim.split()]
        words += [] if log_size is None else ['log-size', str(log_size)]
        words += [] if kept_size is None else ['kept-size', str(kept_size)]
        # The pipe ends the sandbox if this process is killed. Ctrl-C must not end it first.
        self._process = subprocess.Popen(
            [tool, 'sandbox', *words, '--', '/bin/sh', '-c', 'echo "$PAXOS_SANDBOX"; read end'],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            start_new_session=True)
        assert self._process.stdout
        self.directory: str = self._process.stdout.readline().rstrip('\n')
        if not self.directory:
            raise Failed(errno.EINVAL, self._process.communicate()[1].strip())
        self._unprivileged = unprivileged
        self._stack = ExitStack()
        self._stack.callback(self._process.communicate)
        self._stack.callback(self._process.terminate)
        self._stack.enter_context(self.at(1))

    def __enter__(self: T) -> T:
        return self

    def __exit__(self, *exception: Any) -> None:
        # The logs must learn of the exception, or their own errors would hide it.
        self._stack.__exit__(*exception)

    def close(self) -> None:
        """Close the logs that log() has opened, and delete the group."""
        self._stack.close()

    def _variables(self, node: int) -> dict[str, str]:
        if node not in range(1, self.nodes + 1):
            raise ValueError(f'invalid node {node!r}: expected 1 to {self.nodes}')
        # As in "paxosctl sandbox", the three directories keep a process off the host's files.
        return {'PAXOS_STATE_DIR': self.directory, 'PAXOS_CONFIG_DIR': self.directory,
                'PAXOS_RUN_DIR': self.directory + '/none',
                'PAXOS_SANDBOX': self.directory, 'PAXOS_GROUP': self.group,
                'PAXOS_NODE': str(node), 'PAXOS_UNPRIVILEGED': str(int(self._unprivileged))}

    @contextmanager
    def at(self, node: int) -> Iterator[None]:
        """Logs and processes that begin inside this block use the node, also after the block."""
        with _environment(self._variables(node)):
            yield

    def log(self, node: int = 1, application: Application | None = None, *,
            timeout: float = 10, flush: Callable[[Position], None] | None = None) -> Log:
        """Open a log at a node. It is closed with the sandbox, at the latest."""
        with self.at(node):
            return self._stack.enter_context(
                Log(self.group, application, timeout=timeout, flush=flush))

    def _run(self, *words: object) -> str:
        done = subprocess.run([self._tool, '-j', 'sandbox', *map(str, words)], text=True,
                              capture_output=True, env=os.environ | self._variables(1))
        if done.returncode:
            raise Failed(errno.EINVAL, done.stderr.strip())
        return done.stdout

    def cut(self, node: int) -> None:
        """Cut the node off from all others."""
        self._run('cut', node)

    def lag(self, node: int) -> None:
        """Let the node's values be decided, but let it learn of no decision."""
        self._run('lag', node)

    def heal(self, node: int) -> None:
        """End cut() and lag()."""
        self._run('heal', node)

    def stop(self, node: int) -> None:
        """Stop the node. It keeps its journal and its snapshot."""
        self._run('stop', node)

    def start(self, node: int) -> None:
        self._run('start', node)

    def restart(self, node: int) -> None:
        self._run('restart', node)

    def trim(self) -> None:
        """Trim the log to the newest saved state, so that an application behind it loads."""
        self._run('trim')

    def leader(self, timeout: float = 10) -> int:
        """Wait until a majority follows a node that runs and is not cut off, and return that."""
        end = time.monotonic() + timeout
        while time.monotonic() < end:
            leaders = {node['node']: node.get('leader') for node in json.loads(self._run('show'))
                       if not node['cut']}
            for node, leader in leaders.items():
                if node == leader and list(leaders.values()).count(node) > self.nodes // 2:
                    return int(node)
            time.sleep(0.02)
        raise NotKnown(errno.ETIMEDOUT, f'the sandbox has no leader after {timeout} s')
