# SPDX-License-Identifier: LGPL-2.1-or-later
"""How results get from the log's thread to a caller, and how long the end of a block waits."""
from __future__ import annotations

import asyncio
import contextlib
import logging
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any, TypeVar

from . import _callbacks

T = TypeVar('T')
INTERRUPTS = KeyboardInterrupt, asyncio.CancelledError
logger = logging.getLogger('paxos')


class Promise(Future[T]):
    """A future whose callbacks cannot end the log's thread, not even by SystemExit."""

    def add_done_callback(self, fn: Callable[[Future[T]], object]) -> None:
        def guarded(future: Future[T]) -> None:
            try:
                _callbacks.run('callback', fn, future)
            except BaseException:
                if threading.current_thread() is threading.main_thread():
                    raise
                logger.exception('the callback of a future has failed')

        _callbacks.check('callback', fn)
        super().add_done_callback(guarded)


def running() -> Future[Any]:
    """Make a future that cannot be cancelled."""
    future: Future[Any] = Promise()
    future.set_running_or_notify_cancel()
    return future


class Waiters:
    """The tasks that wait for a future with a long life.

    A future never drops a callback, so with wrap_future() it would keep each cancelled wait.
    """

    def __init__(self, future: Future[None]) -> None:
        self._future = future
        self._waiting: set[Future[None]] = set()
        future.add_done_callback(self._wake)

    def _wake(self, _: Future[None]) -> None:
        for woken in self._waiting.copy():
            woken.set_result(None)

    async def wait(self) -> None:
        woken = running()
        self._waiting.add(woken)
        try:
            if not self._future.done():
                await asyncio.wrap_future(woken)
        finally:
            self._waiting.remove(woken)
        self._future.result()


def capture(function: Callable[[], T]) -> Callable[[], T]:
    """Call function(), and return a function that repeats its outcome.

    Futures drop or change some exceptions, such as StopIteration.
    """
    try:
        result = function()
    except BaseException as error:
        failure = error

        def fail() -> T:
            raise failure
        return fail
    return lambda: result


@contextlib.contextmanager
def patience(timeout: float) -> Iterator[float | None]:
    """Yield the longest wait at the end of a block, or None unless an interrupt ends the block.

    All blocks that one interrupt ends share one timeout.
    """
    error, began = sys.exc_info()[1], time.monotonic()
    if not isinstance(error, INTERRUPTS):
        yield None
        return
    waited = vars(error).get('_paxos_waited', 0)
    try:
        yield max(timeout - waited, 0)
    finally:
        vars(error)['_paxos_waited'] = waited + time.monotonic() - began


async def settle(future: Future[None], seconds: float | None) -> None:
    """Like concurrent.futures.wait(). The future must be running, and must not fail."""
    wrapped = asyncio.wrap_future(future)
    try:
        await asyncio.wait([wrapped], timeout=seconds)
    finally:
        wrapped.cancel()
