# SPDX-License-Identifier: LGPL-2.1-or-later
"""One exception for each thing that the caller may conclude."""
from __future__ import annotations

from ._types import Receipt


class Error(OSError):
    """The base class. errno has the cause, and strerror explains it."""

    #: identifies the value for Log.resolve(); None if the call has sent no value
    receipt: Receipt | None = None


class Failed(Error):
    """A fault of this program or host. The value is not applied."""


class Refused(Error):
    """The value is not applied and never will be, so the program may try again."""


class NotKnown(Error):
    """The group has not answered. The value may be applied, now or later: see Log.resolve()."""


class NoResult(Error):
    """The command is applied, so do not repeat it. But this process has not computed its result."""


class LockLost(Error):
    """The lock expired inside its "with" block, so another process may have held it meanwhile."""
