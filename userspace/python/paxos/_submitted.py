# SPDX-License-Identifier: LGPL-2.1-or-later
"""The values of submit(), whose futures a program may ignore. Their loss must still be noticed."""
from __future__ import annotations

import errno
import os
import threading
from collections import Counter
from typing import NamedTuple

from ._errors import Error, Failed, NotKnown
from ._futures import Promise
from ._types import Receipt


class Failure(NamedTuple):
    """An error without its traceback, so that a count can stand for any number of equal ones."""

    kind: type[Error]
    number: int | None
    why: str

    @classmethod
    def of(cls, error: BaseException) -> Failure:
        if isinstance(error, Error):
            return cls(type(error), error.errno, error.strerror or '')
        return cls(Failed, errno.EIO, repr(error))


class Submissions:
    """Counts the values of a log that have no result yet, and the errors that are still unread."""

    def __init__(self, group: str | int, timeout: float) -> None:
        self.pid = os.getpid()
        #: an interrupt has ended the wait for the values, so the exit must not wait again
        self.abandoned = False
        self._group = group
        # Each value has a result within the timeout, unless the log's thread hangs.
        self._patience = 2 * timeout + 1
        self._changed = threading.Condition()
        self._pending: set[Submission] = set()
        self._unread: Counter[Failure] = Counter()

    def add(self, submission: Submission) -> None:
        with self._changed:
            self._pending.add(submission)

    def remove(self, submission: Submission) -> None:
        with self._changed:
            self._pending.discard(submission)
            self._changed.notify_all()

    def note_failed(self, submission: Submission, error: BaseException) -> None:
        with self._changed:
            submission.unread = Failure.of(error)
            self._unread[submission.unread] += 1

    def note_read(self, submission: Submission) -> None:
        with self._changed:
            if submission.unread:
                self._unread -= Counter([submission.unread])
                submission.unread = None

    def flush(self) -> None:
        """Wait for the results of all values, as long as results keep coming."""
        with self._changed:
            while self._pending and not self.abandoned and self._changed.wait(self._patience):
                pass

    def give_up(self) -> None:
        """Count the values that still have no result as errors."""
        failure = Failure(NotKnown, errno.EINTR, 'the program has ended before the result')
        with self._changed:
            self._unread.update(failure for value in self._pending if not value.done())
            self._pending.clear()

    def take_error(self) -> Error | None:
        """Return one exception for all unread errors, and forget them."""
        with self._changed:
            unread, self._unread = self._unread, Counter()
        if not unread:
            return None
        # Any other kind would tell the program that it is safe to repeat all values.
        failure = min(unread, key=lambda failure: failure.kind is not NotKnown)
        return failure.kind(failure.number, f'{sum(unread.values())} of the values submitted to '
                            f'{self._group!r} failed unnoticed: {failure.why}')

    def is_settled(self) -> bool:
        return not (self._pending or self._unread)


class Submission(Promise[Receipt]):
    """The future of submit(). It is pending until its callbacks have had the result."""

    def __init__(self, submissions: Submissions) -> None:
        super().__init__()
        self.unread: Failure | None = None
        self._submissions = submissions

    def set_result(self, result: Receipt) -> None:
        super().set_result(result)
        self._submissions.remove(self)

    def set_exception(self, exception: BaseException | None) -> None:
        assert exception is not None
        self._submissions.note_failed(self, exception)
        super().set_exception(exception)
        self._submissions.remove(self)

    def cancel(self) -> bool:
        cancelled = super().cancel()
        if cancelled:
            self._submissions.remove(self)
        return cancelled

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        if error is not None:
            self._submissions.note_read(self)
        return error

    def result(self, timeout: float | None = None) -> Receipt:
        self.exception(timeout)
        return super().result()
