# SPDX-License-Identifier: LGPL-2.1-or-later
"""The interface for asyncio."""
from __future__ import annotations

from asyncio import wrap_future
from collections.abc import Callable
from typing import Any, TypeVar

from ._futures import Waiters, patience, settle
from ._handle import Handle
from ._lock import BaseLock
from ._types import Application, Claim, Health, Info, Position, Receipt, ScrubPlan, ScrubResult

T = TypeVar('T')
AnyLock = TypeVar('AnyLock', bound='AsyncLock')


class AsyncLock(BaseLock):
    """Like Lock, for an "async with" block. A cancelled task leaves the queue."""

    async def __aenter__(self: AnyLock) -> AnyLock:
        acquired = self._acquire()
        try:
            await wrap_future(acquired)
        except BaseException:
            if not self._handle.is_frozen():
                self._release()
            raise
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        if self._handle.is_frozen():
            return
        with patience(self._handle.timeout) as left:
            await settle(self._release(), self._handle.timeout if left is None else left)
        if kind is None:
            self._check()


class AsyncLog:
    """Like Log, which explains the methods. The application runs in the log's thread here too.

    The value of a cancelled call may still be applied.
    """

    def __init__(self, group: str | int, application: Application | None = None, *,
                 timeout: float = 10, flush: Callable[[Position], None] | None = None) -> None:
        self._handle = Handle(group, application, timeout, flush)
        self._ended = Waiters(self._handle.ended)

    async def __aenter__(self: T) -> T:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def append(self, value: bytes, *, topic: str | None = None) -> Receipt:
        return await wrap_future(self._handle.append(value, topic))

    async def execute(self, value: bytes, *, topic: str | None = None) -> Any:
        return await wrap_future(self._handle.execute(value, topic))

    async def read(self, function: Callable[[], T]) -> T:
        return (await wrap_future(self._handle.read(function)))()

    async def sync(self) -> None:
        await self.read(lambda: None)

    async def resolve(self, receipt: Receipt) -> bool:
        return await wrap_future(self._handle.resolve(receipt))

    def durable(self, position: Position) -> None:
        self._handle.durable(position)

    async def journaled(self) -> int:
        return await wrap_future(self._handle.journaled())

    async def report(self, health: Health, text: str = '', remedy: str = '') -> None:
        await wrap_future(self._handle.report(health, text, remedy))

    async def alive(self) -> None:
        await wrap_future(self._handle.alive())

    async def set_size(self, size: int, fd: int | None = None) -> None:
        await wrap_future(self._handle.set_size(size, fd))

    async def scrub(self, result: ScrubResult = ScrubResult.NONE, served: int = 0, done: int = 0,
                    total: int = 0) -> ScrubPlan:
        return await wrap_future(self._handle.scrub(result, served, done, total))

    async def save(self) -> int:
        return await wrap_future(self._handle.save())

    def lock(self, name: str, *, ttl: float = 10, timeout: float | None = None) -> AsyncLock:
        return AsyncLock(self._handle, name, None, ttl, timeout)

    def election(self, name: str, value: str = '', *, ttl: float = 10,
                 timeout: float | None = None) -> AsyncLock:
        return AsyncLock(self._handle, name, value, ttl, timeout)

    async def claims(self, *, stale: bool = False) -> list[Claim]:
        return await wrap_future(self._handle.claims(stale))

    async def info(self) -> Info:
        return await wrap_future(self._handle.info())

    async def wait(self) -> None:
        await self._ended.wait()

    async def close(self) -> None:
        if self._handle.is_frozen():
            return
        try:
            with patience(self._handle.timeout) as left:
                await settle(self._handle.close(), left)
        finally:
            self._handle.abandon()
