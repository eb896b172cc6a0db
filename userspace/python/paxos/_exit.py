# SPDX-License-Identifier: LGPL-2.1-or-later
"""Flushes the submitted values when the process exits, and makes it fail if some are lost.

The logs stay open, because a daemon thread may still be working under one of their locks.
"""
from __future__ import annotations

import atexit
import contextlib
import errno
import os
import sys
import threading
from typing import Any, TextIO, cast

from ._errors import Failed
from ._submitted import Submissions

STATUS = 120    # Python's own status for output that it cannot flush at exit


class FailingStream:
    """Stands in for sys.stderr, so that the interpreter's last flush fails.

    Python then finishes its cleanup, and exits with STATUS. It ignores SystemExit at this stage,
    and os._exit() would lose the buffers of the program's files.
    """

    closed = False

    def __init__(self, stream: Any) -> None:
        self._stream = stream
        self._is_finalizing = sys.is_finalizing

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def flush(self) -> None:
        if self._stream is not None:
            self._stream.flush()
        if self._is_finalizing():
            raise OSError('submitted values have failed')


class Exit:
    """The logs to which one process has submitted values."""

    def __init__(self) -> None:
        self.logs: set[Submissions] = set()
        self.has_begun = False
        self._pid = os.getpid()
        atexit.register(AfterHandlers(self))
        # A forked worker ends by os._exit(), right after these finalizers.
        multiprocessing = sys.modules.get('multiprocessing')
        if (multiprocessing and multiprocessing.parent_process()
                and multiprocessing.get_start_method() != 'spawn'):
            multiprocessing.util.Finalize(None, self._end_worker, exitpriority=-sys.maxsize)

    def flush(self) -> bool:
        """Wait for all values, and print the errors. Returns True if there was none."""
        if self._pid != os.getpid():
            return True
        self.has_begun = True
        logs = list(self.logs)
        with contextlib.suppress(KeyboardInterrupt, SystemExit):
            for log in logs:
                log.flush()
        for log in logs:
            log.give_up()
        errors = [error for log in logs if (error := log.take_error())]
        for error in errors:
            # The handlers of the module logging are closed by now, and stderr may be too.
            with contextlib.suppress(AttributeError, OSError, ValueError):
                sys.stderr.write(f'paxos.{type(error).__name__}: {error}\n')
        return not errors

    def _end_worker(self) -> None:
        # Some versions of Python wait for the worker's threads only after the finalizers.
        threading._shutdown()  # type: ignore[attr-defined]
        if self.flush():
            return
        for stream in sys.stdout, sys.stderr:
            with contextlib.suppress(AttributeError, OSError, ValueError):
                stream.flush()
        os._exit(STATUS)


class AfterHandlers:
    """Any handler of atexit may submit values or read their errors, so the flush must come last.

    atexit drops its handlers after it has called them all, and while other threads still run.
    """

    def __init__(self, process: Exit) -> None:
        self._process = process

    def __call__(self) -> None:
        pass

    def __del__(self) -> None:
        if not self._process.flush():
            sys.stderr = cast(TextIO, FailingStream(sys.stderr))


# By pid. Several threads may submit their first values at once, and must get the same entry.
_processes: dict[int, Exit] = {}


def watch(log: Submissions) -> None:
    """Call this before each value is submitted."""
    process = _processes.get(log.pid) or _processes.setdefault(log.pid, Exit())
    if process.has_begun:
        raise Failed(errno.ESHUTDOWN, 'the process is exiting: submit the value earlier')
    process.logs.add(log)


def forget(log: Submissions) -> None:
    """Call this when the log takes no more values."""
    if log.is_settled() and log.pid in _processes:
        _processes[log.pid].logs.discard(log)


os.register_at_fork(after_in_child=_processes.clear)
