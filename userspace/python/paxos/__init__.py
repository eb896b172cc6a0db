# SPDX-License-Identifier: LGPL-2.1-or-later
"""Replicate a program with paxos.ko: a log, state machines, locks and elections.

Log blocks, and AsyncLog has the same methods for asyncio. See api/python.rst in the manual.
"""
from ._aio import AsyncLock, AsyncLog
from ._blocking import Lock, Log
from ._errors import Error, Failed, LockLost, NoResult, NotKnown, Refused
from ._types import (ALL_TOPICS, OLDEST, Application, Claim, Entry, File, Health, Info, Position,
                     Receipt, ScrubPlan, ScrubResult, StateMachine)

__all__ = [
    'ALL_TOPICS', 'Application', 'AsyncLock', 'AsyncLog', 'Claim', 'Entry', 'Error', 'Failed',
    'File', 'Health', 'Info', 'Lock', 'LockLost', 'Log', 'NoResult', 'NotKnown', 'OLDEST',
    'Position', 'Receipt', 'Refused', 'ScrubPlan', 'ScrubResult', 'StateMachine',
]
