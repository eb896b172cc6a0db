# SPDX-License-Identifier: LGPL-2.1-or-later
"""The values that the package returns, and the classes that a program derives from."""
from __future__ import annotations

from abc import ABC, abstractmethod
from enum import IntEnum
from typing import Any, BinaryIO, NamedTuple

ALL_TOPICS = '*'
OLDEST = 2**64 - 1
File = BinaryIO


class Health(IntEnum):
    """How an application does. An alarm is a fault that all hosts have, and no restart cures."""

    GOOD = 0
    WARNING = 1
    FAULT = 2
    ALARM = 3


class Position(NamedTuple):
    """A place in the log. The running hash, of 64 bits, tells this log from others."""

    instance: int = 0
    hash: int = 0


class _EntryFields(NamedTuple):
    value: bytes
    topic: str | None
    position: Position


class Entry(_EntryFields):
    """A decided value. Programs unpack the tuple, so further facts are attributes."""

    #: the instance at which the log went on after the last restore or recovery before this value;
    #: 0 = there was none, None = not known
    recovery: int | None = 0


class Info(NamedTuple):
    """The group, as this node knows it. Without a leader, leader is None and ballot is 0."""

    group_id: int
    node: int
    leader: int | None
    ballot: int
    members: tuple[int, ...]
    voters: tuple[int, ...]
    recovery: int


class Receipt(NamedTuple):
    """Client and sequence identify a value on each node. The instance is 0 if it is not known."""

    instance: int
    client: int
    sequence: int


class ScrubResult(IntEnum):
    """What the last scrub of the application's state has found."""

    NONE = 0
    INTACT = 1
    DAMAGED = 2
    DIFFERS = 3
    SKIPPED = 4


class ScrubPlan(NamedTuple):
    """The seconds between two scrubs, 0 = off, and a number that changes at each request."""

    interval: float
    request: int


class Claim(NamedTuple):
    """A place in the queue of a lock or an election. The token is 0 while the claim waits."""

    election: bool
    name: str
    value: str
    node: int
    pid: int
    ttl: float
    token: int


class Application(ABC):
    """Gets each value once, in the order of the log. Its methods run in the log's thread."""

    #: None = only the values without a topic; ALL_TOPICS = all values
    topic: str | None = None
    #: the first instance to get; 0 = the whole log; OLDEST = the oldest value that the node has
    start: int = 0

    @abstractmethod
    def apply(self, entry: Entry) -> Any:
        """Return the result for Log.execute(). An exception ends the application."""


class StateMachine(Application):
    """An application with a state, which snapshots carry to other nodes and across restarts."""

    #: a state machine with another name or topic can neither load nor replace the snapshots
    name: str | None = None

    def save(self, file: File) -> None:
        """Write the whole state. A class that does not override this only loads snapshots."""

    @abstractmethod
    def load(self, file: File, position: Position) -> None:
        """Replace the whole state by one that save() wrote, perhaps on another node."""

    def resume(self) -> Position:
        """Return the position of the state that exists at the start, if it is kept on disk."""
        return Position()

    def freeze(self) -> None:
        """Fix a copy of the state for the next save().

        If a class overrides this method, save() runs in a further thread while apply() goes on.
        """
