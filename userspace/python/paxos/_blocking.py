# SPDX-License-Identifier: LGPL-2.1-or-later
"""The interface for threads."""
from __future__ import annotations

import sys
from collections.abc import Callable
from concurrent.futures import Future, wait
from typing import Any, TypeVar

from ._futures import INTERRUPTS, logger, patience
from ._handle import Handle
from ._lock import BaseLock
from ._types import Application, Claim, Health, Info, Position, Receipt, ScrubPlan, ScrubResult

T = TypeVar('T')
AnyLock = TypeVar('AnyLock', bound='Lock')


class Lock(BaseLock):
    """A lock or an election, held inside a "with" block. The log's thread renews it."""

    def __enter__(self: AnyLock) -> AnyLock:
        self._handle.may_wait()
        acquired = self._acquire()
        try:
            acquired.result()
        except BaseException:
            self._release()
            raise
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        if self._handle.is_frozen():
            return
        released = self._release()
        if not self._handle.is_own_thread():
            with patience(self._handle.timeout) as left:
                wait([released], self._handle.timeout if left is None else left)
        if kind is None:
            self._check()


class Log:
    """The log of a group. Any number of threads may use it at once.

    group is the group's name, or the descriptor of a channel. A call raises NotKnown if the group
    has not answered within timeout seconds. Close the log, or use it in a "with" block.

    With flush, the state machine keeps its state on disk, and saves it only on demand. The log's
    thread calls flush(position), which must make the state and this position durable.
    """

    def __init__(self, group: str | int, application: Application | None = None, *,
                 timeout: float = 10, flush: Callable[[Position], None] | None = None) -> None:
        self._handle = Handle(group, application, timeout, flush)
        self._failing = False   # an exception has ended the block, and close() must not hide it

    def __enter__(self: T) -> T:
        return self

    def __exit__(self, kind: object = None, error: object = None, *_: object) -> None:
        succeeds = error is None or (isinstance(error, SystemExit) and error.code in (None, 0))
        self._failing = not succeeds
        self.close()

    def _waiting(self) -> Handle:
        self._handle.may_wait()
        return self._handle

    def append(self, value: bytes, *, topic: str | None = None) -> Receipt:
        """Append a value, and wait until it is decided."""
        return self._waiting().append(value, topic).result()

    def submit(self, value: bytes, *, topic: str | None = None) -> Future[Receipt]:
        """Append a value without waiting. Values are applied in the order of the calls.

        If the future's error stays unread, close() raises it, or the process fails at its exit.
        """
        return self._handle.submit(value, topic)

    def execute(self, value: bytes, *, topic: str | None = None) -> Any:
        """Append a value with the application's topic, and return what apply() returns for it."""
        return self._waiting().execute(value, topic).result()

    def read(self, function: Callable[[], T]) -> T:
        """Read linearizably: call function() on the latest state, while no apply() runs."""
        return self._waiting().read(function).result()()

    def sync(self) -> None:
        """Wait until the application has each value reported as decided before the call."""
        self.read(lambda: None)

    def resolve(self, receipt: Receipt) -> bool:
        """Settle a NotKnown: True if the value is applied, False if it never will be."""
        return self._waiting().resolve(receipt).result()

    def durable(self, position: Position) -> None:
        """Report that the state machine has flushed its state up to here. Does not wait."""
        self._handle.durable(position)

    def journaled(self) -> int:
        """Return the instance up to which this node's journal has the log as decided."""
        return self._waiting().journaled().result()

    def report(self, health: Health, text: str = '', remedy: str = '') -> None:
        """Let "group health" show this until the next report or close(). apply() may call it."""
        self._handle.report(health, text, remedy).result()

    def alive(self) -> None:
        """Give a sign of life. After the first, 20 s without one are a hang. load() may call it."""
        self._handle.alive().result()

    def set_size(self, size: int, fd: int | None = None) -> None:
        """Tell how many bytes save() would write. fd is on the file system that has the state."""
        self._handle.set_size(size, fd).result()

    def scrub(self, result: ScrubResult = ScrubResult.NONE, served: int = 0, done: int = 0,
              total: int = 0) -> ScrubPlan:
        """Tell how the scrub of a state on disk goes, and learn when the next one is due."""
        return self._handle.scrub(result, served, done, total).result()

    def save(self) -> int:
        """Save a snapshot of the state machine, and return its instance."""
        return self._waiting().save().result()

    def lock(self, name: str, *, ttl: float = 10, timeout: float | None = None) -> Lock:
        """Return a lock for a "with" block, which raises Refused if others hold it for too long.

        With timeout 0, the block begins only if the lock is free.
        """
        return Lock(self._handle, name, None, ttl, timeout)

    def election(self, name: str, value: str = '', *, ttl: float = 10,
                 timeout: float | None = None) -> Lock:
        """Like lock(), with a value that claims() shows to others. The timeout must not be 0."""
        return Lock(self._handle, name, value, ttl, timeout)

    def claims(self, *, stale: bool = False) -> list[Claim]:
        """List the current queues of all locks and elections. This is a linearizable read.

        With stale, return what this node knows, which needs no quorum and may be out of date.
        """
        return self._waiting().claims(stale).result()

    def info(self) -> Info:
        """Return the leader and the members, as this node knows them now."""
        return self._waiting().info().result()

    def wait(self) -> None:
        """Wait until the log is closed. Raises the error that ends the application, if one does."""
        self._waiting().ended.result()

    def close(self) -> None:
        """Wait for the calls in progress, release the locks, and end the log's thread.

        Raises an Error if values of submit() have failed, and their errors are still unread.
        After Ctrl-C, wait for at most one timeout, and then drop the calls that are not sent yet.
        """
        if self._handle.is_frozen():
            return
        closed = self._handle.close()
        if not closed.done():
            self._handle.may_wait()
            try:
                with patience(self._handle.timeout) as left:
                    wait([closed], left)
            finally:
                self._handle.abandon()
        error = self._handle.take_unread_error()
        if error and (self._failing or isinstance(sys.exc_info()[1], INTERRUPTS)):
            logger.error('%s', error.strerror)
        elif error:
            raise error
