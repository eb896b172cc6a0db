# SPDX-License-Identifier: LGPL-2.1-or-later
"""A struct paxosnl_lock: what Lock and AsyncLock have in common."""
from __future__ import annotations

import ctypes
import errno
import os
from concurrent.futures import Future

from . import _c
from ._errors import Error, Failed, LockLost
from ._futures import logger, running
from ._handle import Call, Handle, now


class BaseLock:
    #: the fencing token, which is higher than that of each earlier holder; 0 before the block
    token = 0

    def __init__(self, handle: Handle, name: str, value: str | None, ttl: float,
                 timeout: float | None) -> None:
        self._handle = handle
        self._name = name
        self._words = [_c.text('name', name) or b'']
        self._open = handle.lib.paxosnl_lock_try if timeout == 0 else handle.lib.paxosnl_lock_open
        if value is not None:
            self._words.append(_c.text('value', value) or b'')
            self._open = handle.lib.paxosnl_election_open
        self._ttl = _c.milliseconds('ttl', ttl)
        self._timeout = timeout
        if timeout is not None and (timeout or value is not None):
            _c.milliseconds('timeout', timeout)
        self._lock = ctypes.c_void_p()
        self._until = 0.0
        self._gone: Future[None] = running()
        self._used = self._released = self._lost = False

    @property
    def left(self) -> float:
        """Seconds for which the lock is held even if no renewal succeeds; 0 = it is not held."""
        return max(self._until - now(), 0.0) if self.held else 0.0

    @property
    def held(self) -> bool:
        handle = self._handle
        return not (self._released or handle.failed or os.getpid() != handle.pid) and \
            self._until > now()

    def _acquire(self) -> Future[None]:
        def job(future: Future[None]) -> None:
            if self._released:
                raise Failed(errno.EINTR, 'the block has ended')
            self._handle.check(self._open(self._handle.log, *self._words, self._ttl,
                                          ctypes.byref(self._lock)))
            self._acquired = future
            if self._timeout:
                self._handle.deadlines[self] = now() + self._timeout
            self._handle.watchers.append(self._watch)

        if self._used:
            raise Failed(errno.EINVAL, 'a lock serves for one "with" block: get another')
        self._used = True
        return self._handle.queue(job)

    def _watch(self, closing: bool) -> None:
        lib = self._handle.lib
        if closing:
            self._close(report=False)
            return
        # Read the clock first, so that a delay shortens the time.
        self._until = now() + lib.paxosnl_lock_left(self._lock) / 1000
        if self._acquired.done():
            return
        waits = lib.paxosnl_lock_state(self._lock) == _c.LOCK_WAITING
        status = lib.paxosnl_lock_wait(self._lock, 0)
        if not status:
            self.token = lib.paxosnl_lock_token(self._lock)
            self._handle.deadlines.pop(self, None)
            self._acquired.set_result(None)
        elif not waits or now() >= self._handle.deadlines.get(self, float('inf')):
            self._acquired.set_exception(self._handle.error(status))
            self._close()

    def _note_release(self, release: Future[None]) -> None:
        error = release.exception()
        if isinstance(error, Error) and self.token:
            logger.warning('the lock "%s" may stay until it expires: %s', self._name,
                           error.strerror)
        self._gone.set_result(None)

    def _close(self, report: bool = True) -> None:
        if not self._lock:
            return
        self._until = 0.0
        self._handle.deadlines.pop(self, None)
        self._handle.watchers.remove(self._watch)
        if report:
            release = running()
            release.add_done_callback(self._note_release)
            self._handle.start(self._handle.lib.paxosnl_lock_close_begin, (self._lock,),
                               Call(release, lambda *_: None))
        else:
            self._handle.lib.paxosnl_lock_close(self._lock)
        self._lock = ctypes.c_void_p()
        if not self._acquired.done():
            self._acquired.set_exception(Failed(errno.EBADF, 'the log is closed'))

    def _release(self) -> Future[None]:
        """The future is done when the release has a result. It is valid only after a grant."""
        self._lost = not self.held
        self._released = True
        if self._handle.urge(self._close):
            return self._gone
        return self._handle.close()

    def _check(self) -> None:
        if self._lost:
            why = ', because the application has failed' if self._handle.failed else ''
            raise LockLost(errno.ESTALE,
                           f'the lock "{self._name}" with token {self.token} is lost{why}')
