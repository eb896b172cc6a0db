# SPDX-License-Identifier: LGPL-2.1-or-later
"""A struct paxosnl_log and the thread that runs it. Other threads queue jobs, and get futures.

The main thread must not run the handle. Python runs signal handlers there, and ctypes would drop a
KeyboardInterrupt at the start of a callback, together with the entry that was to be applied.
"""
from __future__ import annotations

import contextlib
import ctypes
import errno
import itertools
import logging
import os
import select
import sys
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar

from . import _c, _callbacks, _exit
from ._errors import Error, Failed, NoResult, NotKnown, Refused
from ._futures import Promise, capture, logger, running
from ._submitted import Submission, Submissions
from ._types import (ALL_TOPICS, Application, Claim, Entry, Health, Info, Position, Receipt,
                     ScrubPlan, ScrubResult, StateMachine)

T = TypeVar('T')
ERRORS = {_c.FAILED: Failed, _c.REFUSED: Refused, _c.NOT_KNOWN: NotKnown, _c.NO_RESULT: NoResult}
# See paxosnl_log_run(). After these errors, the application gets no more values.
FINAL = {errno.ECANCELED, errno.EBADMSG, errno.EMEDIUMTYPE, errno.ENODEV, errno.ESTALE,
         errno.ERANGE}


def now() -> float:
    """The library's clock for locks, which goes on while the machine is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


@dataclass
class Call:
    """A call that the library has begun. If it succeeds, finish() makes its result."""

    future: Future[Any]
    finish: Callable[['Call', Receipt], Any]
    refusal_is_false: bool = False
    is_value: bool = False
    applied: Any = None


class Job(NamedTuple):
    """Work for the handle's thread. If it asks the group, unsent is its error when dropped."""

    future: Future[Any]
    run: Callable[[Future[Any]], None]
    unsent: type[Error] | None = None


class Handle:
    #: After the functions of atexit, Python runs no thread but the main one, so a destructor must
    #: not wait for the handle's thread or take its mutex. Globals may be gone by then.
    is_frozen = staticmethod(sys.is_finalizing)

    def __init__(self, group: str | int, application: Application | None, timeout: float,
                 flush: Callable[[Position], None] | None = None) -> None:
        self.lib = _c.library()
        self.log = ctypes.c_void_p()
        self.application = application
        self.timeout = timeout
        self.pid = os.getpid()
        self._check_process()
        #: apply() or load() has raised an exception
        self.failed = False
        #: the thread calls each of these after each run, and with True before it closes the handle
        self.watchers: list[Callable[[bool], None]] = []
        #: the thread calls the watchers at the earliest of these times (see now()), too
        self.deadlines: dict[object, float] = {}
        #: done when the application has failed for good, or when the handle is closed
        self.ended: Future[None] = running()
        self.closed: Future[None] = running()
        self._submissions = Submissions(group, timeout)
        self._mutex = threading.RLock()  # for _closing and _wake; a signal handler may reenter
        self._closing = self._finished = False
        self._jobs: deque[Job] = deque()
        self._urgent: deque[Callable[[], None]] = deque()
        self._backlog = False  # the jobs wait for the calls in flight
        self._calls: dict[int, Call] = {}
        self._keys = itertools.count(1)
        self._raised: BaseException | None = None
        self._warned = ''
        self._flush = flush
        self._flush_at = 0.0
        self._recovery = ctypes.c_uint64()
        self._applied = False
        self._done_cb = _c.DoneCb(self._done)
        self._thread = threading.Thread(target=self._main, name=f'paxos {group}', daemon=True)
        try:
            self._open(group, _c.milliseconds('timeout', timeout))
            self._woken, self._wake = os.pipe2(os.O_CLOEXEC | os.O_NONBLOCK)
        except BaseException:
            self.lib.paxosnl_log_close(self.log)
            raise
        self._thread.start()

    def _open(self, group: str | int, timeout: int) -> None:
        lib, log = self.lib, self.log
        _callbacks.check('flush', self._flush)
        if isinstance(group, int):
            fd = _c.unsigned('descriptor', group, 31)
            self.check(lib.paxosnl_log_open_channel(ctypes.byref(log), fd))
        else:
            self.check(lib.paxosnl_log_open(ctypes.byref(log), _c.text('group', group) or b''))
        lib.paxosnl_log_set_timeout(log, timeout)
        self._fd = lib.paxosnl_log_fd(log)
        self.check(_c.FAILED if self._fd < 0 else _c.OK)
        if isinstance(self.application, StateMachine):
            self._serve(self.application)
        elif isinstance(self.application, Application):
            self._follow(self.application)
        elif self.application is not None:
            raise TypeError(f'invalid application {self.application!r}: expected an instance of '
                            'paxos.Application or paxos.StateMachine')
        if self._flush:
            self.check(lib.paxosnl_log_durable(log, 0))
        # The first call makes the library ready for those in _apply(), whatever it returns.
        lib.paxosnl_log_recovery(log, self._recovery)

    # The application

    def _guard(self, function: Callable[[Any], None],
               final: bool = True) -> Callable[[Any, Any], int]:
        def callback(argument: Any, _: Any) -> int:
            try:
                function(argument)
                return 0
            except BaseException as error:
                if not self.failed:
                    self._raised = error
                if final:
                    self.failed = True
                return 1
        return callback

    def _apply(self, pointer: Any) -> None:
        assert self.application is not None
        raw = pointer[0]
        call = self._calls.get(self.lib.paxosnl_log_request(self.log))
        entry = Entry(ctypes.string_at(raw.value, raw.length), raw.topic and _c.string(raw.topic),
                      Position(raw.instance, raw.hash))
        if self.lib.paxosnl_log_recovery(self.log, self._recovery):
            entry.recovery = None
        elif self._recovery.value:
            entry.recovery = self._recovery.value
        result = _callbacks.run_apply(self.application.apply, entry)
        self._applied = True
        if call:
            call.applied = result

    def _follow(self, application: Application) -> None:
        _callbacks.check('apply', application.apply)
        # The structure keeps the callback alive.
        self._follower = _c.Application(
            _c.EntryCb(self._guard(self._apply)), None, None, _c.text('topic', application.topic),
            _c.unsigned('start', application.start))
        self.check(self.lib.paxosnl_log_follow(self.log, self._follower, None))

    def _position(self) -> Position:
        return Position(self.lib.paxosnl_log_instance(self.log),
                        self.lib.paxosnl_log_hash(self.log))

    # After a failure the state in memory is intact, as after a failed save.
    def _flush_if_due(self) -> None:
        if (self._flush and self.lib.paxosnl_log_durable_due(self.log)
                and now() >= self._flush_at):
            self._flush_now(self._flush)

    def _flush_now(self, flush: Callable[[Position], object]) -> None:
        position = self._position()
        try:
            _callbacks.run('flush', flush, position)
            self.check(self.lib.paxosnl_log_durable(self.log, position.instance))
        except BaseException:
            logger.warning('%s: cannot flush the state', self._thread.name, exc_info=True)
            self._flush_at = now() + 1

    def _serve(self, machine: StateMachine) -> None:
        def save(fd: int) -> None:
            with open(fd, 'wb', closefd=False) as file:
                _callbacks.run('save', machine.save, file)

        def load(fd: int) -> None:
            with open(fd, 'rb', closefd=False) as file:
                _callbacks.run('load', machine.load, file, self._position())

        def freeze(_: int) -> None:
            _callbacks.run('freeze', machine.freeze)

        for name in 'apply', 'save', 'load', 'freeze':
            _callbacks.check(name, getattr(machine, name))
        if machine.start:
            raise ValueError('a state machine has no "start": override resume()')
        _callbacks.check('resume', machine.resume, may_yield=True)
        instance, running_hash = machine.resume()
        self._service = _c.Service(
            ctypes.sizeof(_c.Service), _c.text('name', machine.name),
            _c.text('topic', machine.topic), _c.unsigned('instance', instance),
            _c.unsigned('hash', running_hash), _c.EntryCb(self._guard(self._apply)),
            load=_c.FileCb(self._guard(load)))
        if type(machine).save is not StateMachine.save:
            self._service.save = _c.FileCb(self._guard(save, False))
        if type(machine).freeze is not StateMachine.freeze:
            self._service.freeze = _c.FileCb(self._guard(freeze, False))
        self.check(self.lib.paxosnl_log_serve(self.log, self._service, None))

    # The handle's thread

    def _error(self, status: int, number: int, why: bytes) -> Error:
        error = ERRORS[status](number, why.decode(errors='replace'))
        if number == errno.ECANCELED:
            error.__cause__ = self._raised
        return error

    def error(self, status: int) -> Error:
        """Make the exception for the status that the library has just returned."""
        return self._error(status, ctypes.get_errno(), self.lib.paxosnl_log_error(self.log))

    def check(self, status: int) -> None:
        if status:
            raise self.error(status)

    def _done(self, pointer: Any, key: int) -> None:
        raw, call = pointer[0], self._calls.pop(key)
        receipt = Receipt(raw.instance, raw.client, raw.sequence)
        try:
            if raw.status == _c.REFUSED and call.refusal_is_false:
                result = False
            elif raw.status:
                error = self._error(raw.status, raw.error, raw.why)
                error.receipt = receipt if receipt.client else None
                # Otherwise a later value would overtake this one, and wait for another timeout.
                if self._backlog and call.is_value and (
                        raw.status in (_c.REFUSED, _c.NOT_KNOWN) or raw.error == errno.ETIMEDOUT):
                    self._backlog = False
                    self._drop_jobs(raw.error, f'an earlier one has failed: {error.strerror}')
                raise error
            else:
                result = call.finish(call, receipt)
        except BaseException as failure:
            call.future.set_exception(failure)
        else:
            call.future.set_result(result)

    def _drop_jobs(self, number: int, why: str) -> None:
        with self._mutex:
            jobs = list(self._jobs)
            self._jobs.clear()
            self._jobs.extend(job for job in jobs if not job.unsent)
        for future, _, unsent in jobs:
            if unsent and future.set_running_or_notify_cancel():
                future.set_exception(unsent(number, f'the call was not sent: {why}'))

    def _start_jobs(self) -> None:
        while self._urgent:
            self._urgent.popleft()()
        while self._jobs and len(self._calls) < _c.IN_FLIGHT:
            future, job, _ = self._jobs.popleft()
            try:
                if future.set_running_or_notify_cancel():
                    job(future)
            except Exception as error:
                future.set_exception(error)
        self._backlog = len(self._calls) >= _c.IN_FLIGHT

    # A failed application does not end the thread, because the program may still append.
    def _run(self) -> None:
        status = self.lib.paxosnl_log_run(self.log, 0)
        if not status or self.ended.done():
            return
        error = self.error(status)
        # A failed save has ECANCELED too, but it is not what stalls the application.
        final = error.errno in FINAL and (self.lib.paxosnl_log_stalled(self.log) ==
                                          self.lib.paxosnl_log_error(self.log))
        if final or str(error) != self._warned:
            self._warned = str(error)
            logger.log(logging.ERROR if final else logging.WARNING, '%s: %s', self._thread.name,
                       error.strerror, exc_info=error.__cause__)
        if final:
            self.ended.set_exception(error)

    def _patience(self) -> float | None:
        if self._jobs and len(self._calls) < _c.IN_FLIGHT:
            return 0
        if not self.deadlines:
            return None
        return min(max(min(self.deadlines.values()) - now(), 0), 60) * 1000

    def _is_finished(self) -> bool:
        with self._mutex:
            self._finished = self._closing and not (self._jobs or self._urgent or self._calls)
            return self._finished

    # The log is not trimmed beyond a value that no snapshot has. A state on disk may be large.
    def _save_last(self) -> None:
        kind = type(self.application)
        if not self._applied or self.ended.done() or not issubclass(kind, StateMachine):
            return
        if self._flush:
            self._flush_now(self._flush)
        if kind.save is StateMachine.save or kind.resume is not StateMachine.resume:
            return
        status = self.lib.paxosnl_log_save(self.log)
        if status and (error := self.error(status)).errno != errno.EEXIST:
            logger.warning('%s: %s', self._thread.name, error.strerror, exc_info=error.__cause__)

    def _main(self) -> None:
        poll = select.poll()
        poll.register(self._fd, select.POLLIN)
        poll.register(self._woken, select.POLLIN)
        while not self._is_finished():
            if any(fd == self._woken for fd, _ in poll.poll(self._patience())):
                os.read(self._woken, 65536)
            self._start_jobs()
            self._run()
            self._flush_if_due()
            for watcher in list(self.watchers):
                watcher(False)
        for watcher in list(self.watchers):
            watcher(True)
        self._save_last()
        self.lib.paxosnl_log_close(self.log)
        os.close(self._wake)
        os.close(self._woken)
        if not self.ended.done():
            self.ended.set_result(None)
        self.closed.set_result(None)

    # Any thread

    def is_own_thread(self) -> bool:
        return threading.current_thread() is self._thread

    def may_wait(self) -> None:
        self._check_process()
        if self.is_own_thread():
            raise Failed(errno.EDEADLK, "a function that runs in the log's thread must not wait")

    def _check_process(self) -> None:
        if self.is_frozen():
            raise Failed(errno.ESHUTDOWN, 'the interpreter is exiting: use the log earlier, for '
                         'example in a function of atexit')
        if os.getpid() != self.pid:
            raise Failed(errno.EBADFD, 'the log was opened before fork(): open it in this process')

    def _wake_thread(self) -> None:
        with contextlib.suppress(BlockingIOError):
            os.write(self._wake, b'.')

    def queue(self, job: Callable[[Future[T]], None],
              unsent: type[Error] | None = None) -> Future[T]:
        """Let the thread call job(), which sees to it that the future gets a result."""
        future: Future[T] = Promise()
        self._add_job(Job(future, job, unsent))
        return future

    def _add_job(self, job: Job) -> None:
        self._check_process()
        with self._mutex:
            if self._closing:
                raise Failed(errno.EBADF, 'the log is closed')
            if isinstance(job.future, Submission):
                _exit.watch(self._submissions)
                self._submissions.add(job.future)
            self._jobs.append(job)
            self._wake_thread()

    def urge(self, work: Callable[[], None]) -> bool:
        """Let the thread call work() before all jobs. Returns False if it takes no more work."""
        if os.getpid() != self.pid:
            return False
        with self._mutex:
            if not self._finished:
                self._urgent.append(work)
                self._wake_thread()
            return not self._finished

    def start(self, function: Any, arguments: tuple[Any, ...], call: Call) -> None:
        """In the thread: call a function of the library that passes its result to a callback."""
        key = next(self._keys)
        self.check(function(*arguments, self._done_cb, key))
        self._calls[key] = call

    def _begin(self, function: Any, arguments: tuple[Any, ...],
               finish: Callable[[Call, Receipt], T], refusal_is_false: bool = False,
               unsent: type[Error] = NotKnown) -> Future[T]:
        def job(future: Future[T]) -> None:
            self.start(function, (self.log, *arguments),
                       Call(future, finish, refusal_is_false, is_value=unsent is Refused))
        return self.queue(job, unsent)

    @staticmethod
    def _value(value: bytes, topic: str | None) -> tuple[bytes | None, bytes, int]:
        value = bytes(memoryview(value))
        return _c.text('topic', topic), value, len(value)

    def append(self, value: bytes, topic: str | None) -> Future[Receipt]:
        return self._begin(self.lib.paxosnl_log_submit, self._value(value, topic),
                           lambda _, receipt: receipt, unsent=Refused)

    def submit(self, value: bytes, topic: str | None) -> Future[Receipt]:
        """Like append(), for a caller that may never look at the future."""
        arguments = self.log, *self._value(value, topic)

        def job(future: Future[Receipt]) -> None:
            self.start(self.lib.paxosnl_log_submit, arguments,
                       Call(future, lambda _, receipt: receipt, is_value=True))

        submission = Submission(self._submissions)
        self._add_job(Job(submission, job, Refused))
        return submission

    def execute(self, value: bytes, topic: str | None) -> Future[Any]:
        if topic is None and self.application is not None and self.application.topic != ALL_TOPICS:
            topic = self.application.topic
        return self._begin(self.lib.paxosnl_log_execute_begin, self._value(value, topic),
                           lambda call, _: call.applied, unsent=Refused)

    def resolve(self, receipt: Receipt) -> Future[bool]:
        value = _c.unsigned('client', receipt.client), _c.unsigned('sequence', receipt.sequence)
        return self._begin(self.lib.paxosnl_log_resolve_begin, value, lambda *_: True, True)

    def read(self, function: Callable[[], T]) -> Future[Callable[[], T]]:
        return self._begin(self.lib.paxosnl_log_barrier, (), lambda *_: capture(function))

    def durable(self, position: Position) -> None:
        instance = _c.unsigned('instance', position.instance)

        def job(future: Future[None]) -> None:
            if status := self.lib.paxosnl_log_durable(self.log, instance):
                logger.error('%s: %s', self._thread.name, self.error(status).strerror)
            future.set_result(None)

        if not isinstance(self.application, StateMachine) or not self._service.save:
            raise Failed(errno.EINVAL, 'the log has no state machine that saves')
        self.queue(job)

    def report(self, health: Health, text: str, remedy: str) -> Future[None]:
        return self._tell(self.lib.paxosnl_log_report, Health(health), _c.text('text', text),
                          _c.text('remedy', remedy))

    def alive(self) -> Future[None]:
        return self._tell(self.lib.paxosnl_log_alive)

    def set_size(self, size: int, fd: int | None) -> Future[None]:
        return self._tell(self.lib.paxosnl_log_set_size, _c.unsigned('size', size, 63),
                          -1 if fd is None else _c.unsigned('descriptor', fd, 31))

    def scrub(self, result: ScrubResult, served: int, done: int, total: int) -> Future[ScrubPlan]:
        scrub = _c.Scrub(ctypes.sizeof(_c.Scrub), ScrubResult(result),
                         _c.unsigned('served', served, 64),
                         _c.unsigned('done', done, 64), _c.unsigned('total', total, 64))

        def job(future: Future[ScrubPlan]) -> None:
            self.check(self.lib.paxosnl_log_scrub(self.log, scrub))
            future.set_result(ScrubPlan(scrub.interval / 1000, scrub.request))

        return self._run_or_queue(job)

    def _tell(self, function: Any, *arguments: Any) -> Future[None]:
        def job(future: Future[None]) -> None:
            self.check(function(self.log, *arguments))
            future.set_result(None)

        return self._run_or_queue(job)

    def _run_or_queue(self, job: Callable[[Future[T]], None]) -> Future[T]:
        if not self.is_own_thread():
            return self.queue(job)
        done: Future[T] = Future()
        job(done)
        return done

    def save(self) -> Future[int]:
        return self._begin(self.lib.paxosnl_log_save_begin, (), lambda _, saved: saved.instance)

    def claims(self, stale: bool) -> Future[list[Claim]]:
        found: list[Claim] = []

        def add(pointer: Any, _: Any) -> None:
            raw = pointer[0]
            found.append(Claim(raw.election, _c.string(raw.name), _c.string(raw.value), raw.node,
                               raw.pid, raw.ttl / 1000, raw.token))

        def answer(future: Future[list[Claim]]) -> None:
            if status := self.lib.paxosnl_log_claims_stale(self.log, _c.ClaimCb(add), None):
                future.set_exception(self.error(status))
            else:
                future.set_result(found)

        # paxosnl_log_claims() would block the thread, and a callback must not list the claims.
        def confirm(future: Future[list[Claim]]) -> None:
            def confirmed(barrier: Future[None]) -> None:
                if error := barrier.exception():
                    future.set_exception(error)
                else:
                    self.urge(lambda: answer(future))

            barrier = running()
            barrier.add_done_callback(confirmed)
            self.start(self.lib.paxosnl_log_barrier, (self.log,), Call(barrier, lambda *_: None))

        return self.queue(answer) if stale else self.queue(confirm, NotKnown)

    def journaled(self) -> Future[int]:
        def job(future: Future[int]) -> None:
            instance = ctypes.c_uint64()
            self.check(self.lib.paxosnl_log_journaled(self.log, instance))
            future.set_result(instance.value)
        return self.queue(job)

    def info(self) -> Future[Info]:
        def nodes(mask: int) -> tuple[int, ...]:
            return tuple(bit + 1 for bit in range(mask.bit_length()) if mask >> bit & 1)

        def job(future: Future[Info]) -> None:
            raw = _c.Info(ctypes.sizeof(_c.Info))
            self.check(self.lib.paxosnl_log_info(self.log, raw))
            future.set_result(Info(raw.group_id, raw.node, raw.leader or None, raw.ballot,
                                   nodes(raw.members), nodes(raw.voters), raw.recovery))
        return self.queue(job)

    def abandon(self) -> None:
        """After close(): drop the calls that are not sent yet."""
        self._submissions.abandoned = True
        self.urge(lambda: self._drop_jobs(errno.EINTR, 'the program was interrupted'))

    def take_unread_error(self) -> Error | None:
        """After close(): get one exception for the unread errors of submit()."""
        if os.getpid() != self.pid:
            return None
        error = self._submissions.take_error()
        _exit.forget(self._submissions)
        return error

    def close(self) -> Future[None]:
        """In the child of a fork(), do nothing: the sessions and locks are the parent's."""
        if os.getpid() != self.pid:
            nothing: Future[None] = Future()
            nothing.set_result(None)
            return nothing
        with self._mutex:
            if not self._closing:
                self._closing = True
                self._wake_thread()
        return self.closed
