# SPDX-License-Identifier: GPL-2.0
"""python.py BUILD [NAME...]: tests of the Python package and its examples. Prints TAP.

Each runs in a sandbox, see python_group.py. BUILD is the library's build directory.
"""
import asyncio
import contextlib
import ctypes
import errno
import functools
import gc
import glob
import io
import json
import logging
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import textwrap
import threading
import time
import unittest
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import CancelledError, ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

TOP = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv[1]).resolve()
SOURCE = TOP / 'userspace/python'
sys.path[:0] = [str(SOURCE), str(TOP / 'tests/selftests/programs')]
import paxos  # noqa: E402
from paxos import _c  # noqa: E402
from paxos.testing import Sandbox  # noqa: E402
from python_group import PATIENT, at, fault, force_trim, main, start, state, trim  # noqa: E402
from sqlite_client import request  # noqa: E402

NO_OP = 1   # the instance that a new leader decides for a read of the empty log
check = unittest.TestCase()
raises = check.assertRaises


def wait_for(condition):
    end = time.monotonic() + PATIENT
    while not condition():
        assert time.monotonic() < end, 'still false after the time limit'
        time.sleep(0.01)


def output(*words, **options):
    return subprocess.run(list(map(str, words)), text=True, check=True, stdout=subprocess.PIPE,
                          **options).stdout


class Sum(paxos.StateMachine):
    def __init__(self, total=0, position=paxos.Position()):
        self.total, self.position, self.loads = total, position, 0

    def resume(self):
        return self.position

    def apply(self, entry):
        self.total += int(entry.value)
        self.position = entry.position
        return self.total

    def save(self, file):
        file.write(b'%d' % self.total)

    def load(self, file, position):
        self.total, self.position = int(file.read()), position
        self.loads += 1


class Reader(paxos.Application):
    def __init__(self, topic=None, start=0):
        self.topic, self.start, self.got = topic, start, []

    def apply(self, entry):
        self.got.append((entry.topic, entry.value))


def test_declarations_match_the_header():
    lines = []
    for struct in _c.Receipt, _c.Entry, _c.Claim, _c.Application, _c.Service, _c.Info, _c.Scrub:
        name = 'struct paxosnl_' + struct.__name__.lower()
        lines.append(f'sizeof({name}) == {ctypes.sizeof(struct)}')
        for member, _ in struct._fields_:
            field = getattr(struct, member)
            lines.append(f'offsetof({name}, {member}) == {field.offset}')
            lines.append(f'sizeof((({name} *)0)->{member}) == {field.size}')
    lines += [f'PAXOSNL_{name} == {value}' for name, value in vars(_c).items()
              if name.isupper() and isinstance(value, int)]
    output('cc', '-fsyntax-only', '-xc', f'-I{TOP}/uapi', f'-I{TOP}/userspace/lib', '-',
           input='#include <paxosnl.h>\n' + ''.join(f'_Static_assert({x}, "");\n' for x in lines))
    header = ''.join(path.read_text() for path in TOP.glob('userspace/lib/paxosnl*.h'))
    for name, types in _c.FUNCTIONS.items():
        arguments = re.search(rf'^\w.*paxosnl_{name}\(([^)]*)\);', header, re.M).group(1)
        assert arguments.count(',') + 2 == len(types), name


def test_readers_get_the_bytes_of_their_topic_in_order():
    values = [(None, b'a\0b'), ('t\xe4', b'\xff'), (None, b''), (None, bytes(32768))]
    with at(0) as log:
        receipts = [log.append(bytearray(value), topic=topic) for topic, value in values]
    assert [receipt.instance for receipt in receipts] == [1, 2, 3, 4]
    for reader, expected in [(Reader('*'), values), (Reader('t\xe4'), values[1:2]),
                             (Reader(start=3), values[2:])]:
        with at(1, reader) as log:
            log.sync()
            assert reader.got == expected


def test_submit_has_no_limit_and_close_waits_for_it():
    with at(0) as log:
        # The log's thread queues them all before it can send the first.
        futures = log.read(lambda: [log.submit(b'%d' % i) for i in range(3000)])
    assert [future.result(0).instance - NO_OP for future in futures] == list(range(1, 3001))
    with at(1, reader := Reader()) as log:
        assert log.read(lambda: reader.got) == [(None, b'%d' % i) for i in range(3000)]


def run_program(script, node=0):
    """Return the status, the output and the errors of a program in a process of its own."""
    program = start('-W', 'ignore', '-c', 'import paxos\n' + textwrap.dedent(script), node=node,
                    stdout=subprocess.PIPE, stderr=subprocess.PIPE, cwd=state)
    said, errors = program.communicate(timeout=PATIENT)
    return program.returncode, said, errors


# Each program calls work() in another way, and then ends without closing the log.
ENDINGS = {
    'plain': 'work()',
    'collected': 'import gc; work(); gc.collect()',
    'sys.exit': 'import sys; work(); sys.exit(0)',
    'thread': 'import threading; threading.Timer(0.1, work).start()',
    'daemon': 'import threading; t = threading.Thread(target=work, daemon=True); t.start(); '
              't.join()',
    'atexit': 'import atexit; atexit.register(work)',
    'late atexit': 'import atexit; atexit.register(work); log = paxos.Log("demo"); '
                   'log.submit(bytes(32769)).exception()',
    'fork': 'import os, sys; work(); os.fork() or sys.exit(0); assert not os.wait()[1]',
    'child': 'import os, sys\nif os.fork(): sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))\n'
             'work()',
    'worker': 'import multiprocessing, sys; p = multiprocessing.get_context("fork").Process('
              'target=work); p.start(); p.join(); sys.exit(p.exitcode)',
    "worker's thread": 'import multiprocessing, sys, threading\n'
                       'def begin(): paxos.Log("demo").submit(bytes(32769)).exception(); '
                       'threading.Timer(0.1, work).start()\n'
                       'p = multiprocessing.get_context("fork").Process(target=begin); p.start(); '
                       'p.join(); sys.exit(p.exitcode)',
}


def submitter(topic, timeout):
    return textwrap.dedent(f"""
        def work():
            log = paxos.Log('demo', timeout={timeout})
            for number in range(1500):
                log.submit(b'%d' % number, topic={topic!r})
        """) + ENDINGS[topic]


def test_exit_flushes_the_submitted_values():
    for topic in ENDINGS:
        assert run_program(submitter(topic, PATIENT)) == (0, '', ''), topic
        with at(1, reader := Reader(topic)) as log:
            log.sync()
        assert reader.got == [(topic, b'%d' % i) for i in range(1500)], topic


def test_exit_fails_if_submitted_values_are_lost():
    fault('cut', 0)
    for topic in ENDINGS:
        status, _, errors = run_program(submitter(topic, 0.2))
        assert status and errors.count('paxos.NotKnown') == 1, (topic, status, errors)
        assert ' 1500 of the values' in errors, errors


def test_failing_exit_finishes_the_cleanup():
    status, said, errors = run_program("""
        import atexit
        atexit.register(print, 'handler')
        file = open('unclosed', 'w')
        file.write('buffered')
        paxos.Log('demo').submit(bytes(32769))
        """)
    assert (status, said, (state / 'unclosed').read_text()) == (120, 'handler\n', 'buffered')
    assert re.fullmatch('paxos.Failed: .* 1 of the values .* 32768 bytes\n', errors), errors
    assert run_program("""
        import sys
        sys.stderr.close()
        paxos.Log('demo').submit(bytes(32769))
        """)[0] == 120


def test_exit_of_each_kind_of_worker_fails_and_keeps_its_output():
    work = "import paxos; print('buffered'); paxos.Log('demo').submit(bytes(32769))"
    for method in 'fork', 'forkserver', 'spawn':
        status, said, errors = run_program(f"""
            import multiprocessing
            context = multiprocessing.get_context({method!r})
            worker = context.Process(target=exec, args=({work!r}, {{}}))
            worker.start()
            worker.join()
            print(worker.exitcode)
            """)
        assert (status, said, errors.count('\n')) == (0, 'buffered\n120\n', 1), (method, errors)


def test_exit_is_quiet_if_the_errors_were_read():
    assert run_program("""
        import atexit
        atexit.register(lambda: late.exception())
        log = paxos.Log('demo')
        late = log.submit(bytes(32769))
        log.submit(bytes(32769)).add_done_callback(lambda future: future.exception())
        """) == (0, '', '')


def test_exit_ends_although_a_thread_submits_or_hangs():
    assert run_program("""
        import contextlib, threading
        def flood():
            with contextlib.suppress(paxos.Failed):
                while True:
                    log.submit(b'')
                    began.set()
        log, began = paxos.Log('demo', timeout=600), threading.Event()
        threading.Thread(target=flood, daemon=True).start()
        began.wait()
        """) == (0, '', '')
    status, _, errors = run_program("""
        import threading
        log, hangs = paxos.Log('demo', timeout=0.2), threading.Event()
        log._handle.urge(lambda: hangs.set() or threading.Event().wait())
        hangs.wait()
        log.submit(b'')
        """)
    assert status == 120 and 'ended before the result' in errors, errors


def test_exit_releases_no_lock_of_a_daemon_thread():
    assert run_program("""
        log = paxos.Log('demo', timeout=600)
        log.lock('l', ttl=600).__enter__()
        log.submit(b'')
        """) == (0, '', '')
    with at(1) as log:
        assert [claim.name for claim in log.claims()] == ['l']


def test_close_raises_the_unread_errors():
    log = at(0)
    futures = [log.submit(bytes(32769)) for _ in range(5)]
    raises(paxos.Failed, futures[0].result)
    assert futures[0].exception() and futures[1].exception()
    del futures
    gc.collect()
    check.assertRaisesRegex(paxos.Failed, ' 3 of the values .* 32768 bytes', log.close)
    log.close()
    with at(0) as log:
        assert log.submit(bytes(32769)).exception()
        raises(paxos.Failed, log.append, bytes(32769))
        log.read(lambda: log.submit(bytes(32769)).cancel())
    assert not paxos._exit._processes[os.getpid()].logs


def test_unread_error_hides_no_other_exception():
    logging.disable(logging.NOTSET)
    for error in KeyError(), KeyboardInterrupt(), SystemExit(1):
        with check.assertLogs('paxos') as said, raises(type(error)), at(0) as log:
            log.submit(bytes(32769))
            raise error
        assert '1 of the values' in said.output[0]
    with check.assertLogs('paxos'), raises(KeyError), Sandbox(1) as group:
        group.log().submit(bytes(32769))
        raise KeyError
    with raises(paxos.Failed), at(0) as log:
        log.submit(bytes(32769))
        sys.exit(0)


def test_claims_are_current_or_fail():
    async def main():
        async with at(0, timeout=0.2, kind=paxos.AsyncLog) as log:
            with raises(paxos.NotKnown):
                await log.claims()
            assert [claim.value for claim in await log.claims(stale=True)] == ['old']

    with at(0) as patient, at(0, timeout=0.2) as hasty, at(1) as other:
        with other.election('e', 'old', ttl=PATIENT):
            assert [claim.value for claim in patient.claims()] == ['old']
            fault('cut', 0)
        with other.election('e', 'new', ttl=PATIENT):
            raises(paxos.NotKnown, hasty.claims)
            assert [claim.value for claim in hasty.claims(stale=True)] == ['old']
            asyncio.run(main())
            fault('heal', 0)
            assert [claim.value for claim in patient.claims()] == ['new']


def test_each_thread_gets_the_result_of_its_own_command():
    class Echo(paxos.Application):
        topic = 'echo'

        def apply(self, entry):
            return entry.value

    values = [b'%d' % i for i in range(200)]
    with at(0, Echo()) as a, at(1, Echo()) as b, ThreadPoolExecutor(16) as pool:
        assert list(pool.map(lambda v: (a, b)[int(v) % 2].execute(v), values)) == values


def test_not_known_is_resolved_either_way():
    fault('cut', 0)
    fault('lag', 1)
    with at(0, timeout=0.1) as cut, at(1, timeout=0.1) as deaf, at(2, total := Sum()) as log:
        with raises(paxos.NotKnown) as lost:
            cut.append(b'1')
        with raises(paxos.NotKnown) as late:
            deaf.append(b'2')
        assert lost.exception.errno == errno.ETIMEDOUT and 'no leader' in str(lost.exception)
        raises(paxos.NotKnown, cut.sync)
        raises(paxos.NotKnown, cut.resolve, lost.exception.receipt)
        assert log.resolve(lost.exception.receipt) is False
        assert log.resolve(late.exception.receipt) is True
        assert log.read(lambda: total.total) == 2


def test_command_in_a_snapshot_has_no_result():
    fault('lag', 0)
    with at(0, behind := Sum()) as a, at(1, total := Sum()) as b, ThreadPoolExecutor() as pool:
        result = pool.submit(a.execute, b'5')
        wait_for(lambda: total.total == 5)
        trim(b.save())
        fault('heal', 0)
        raises(paxos.NoResult, result.result)
        assert a.execute(b'1') == 6 and behind.loads == 1


def test_state_on_disk_loads_a_snapshot_only_after_a_trim():
    with at(0, old := Sum()) as log:
        log.execute(b'1')
    with at(0, Sum()) as log:
        log.execute(b'2')
        saved = log.save()
    with at(0, total := Sum(old.total, old.position)) as log:
        assert log.read(lambda: (total.total, total.loads)) == (3, 0)
    trim(saved)
    with at(0, loaded := Sum(old.total, old.position)) as log:
        assert log.read(lambda: (loaded.total, loaded.loads)) == (3, 1)
        assert loaded.position == total.position
    with at(0, Sum(3, paxos.Position(saved, 1))) as log, raises(paxos.Failed) as caught:
        log.append(b'1')
        log.wait()
    assert caught.exception.errno == errno.ESTALE


def test_state_machine_without_save_only_loads():
    class Mirror(Sum):
        save = paxos.StateMachine.save

    with at(0, Sum()) as log:
        log.execute(b'1')
        trim(log.save())
        log.execute(b'2')
    with at(1, mirror := Mirror()) as log:
        assert log.read(lambda: (mirror.total, mirror.loads)) == (3, 1)
        with raises(paxos.Failed) as caught:
            log.save()
        assert caught.exception.errno == errno.EINVAL


def test_commands_go_on_during_a_frozen_save():
    class Frozen(Sum):
        def freeze(self):
            self.frozen = self.total

        def save(self, file):
            saving.set()
            assert may_save.wait(PATIENT)
            file.write(b'%d' % self.frozen)

    saving, may_save = threading.Event(), threading.Event()
    with at(0, Frozen()) as log:
        log.execute(b'1')
        assert saving.wait(PATIENT) and log.execute(b'2') == 3
        may_save.set()
        trim(log.save())
    with at(1, Sum()) as log:
        assert log.execute(b'0') == 3


def is_stalled(handle):
    return handle.queue(lambda future: future.set_result(
        handle.lib.paxosnl_log_stalled(handle.log))).result()


def test_failed_save_does_not_end_an_application_that_awaits_a_snapshot():
    class Unsaved(Sum):
        def freeze(self):
            pass

        def save(self, file):
            saving.set()
            assert may_fail.wait(PATIENT)
            raise KeyError

    saving, held, may_apply, may_fail = (threading.Event() for _ in range(4))
    with at(0, Unsaved()) as a, at(1, Sum()) as b:
        b.execute(b'1')
        assert saving.wait(PATIENT)
        a._handle.read(lambda: held.set() or may_apply.wait(PATIENT))
        assert held.wait(PATIENT)
        assert [b.execute(b'1'), b.execute(b'1')] == [2, 3]
        force_trim(0, 3)
        may_apply.set()
        wait_for(lambda: is_stalled(a._handle))
        may_fail.set()
        wait_for(lambda: a._handle._warned)
        trim(b.save())
        assert a.execute(b'1') == 4
    a.wait()


def test_exception_in_apply_ends_the_application_and_its_locks():
    def names():
        return [claim.name for claim in other.claims()]

    with at(0, Sum()) as log, at(1) as other:
        with raises(paxos.LockLost), log.lock('timed', ttl=10 * PATIENT) as timed, \
                raises(paxos.LockLost), log.election('e', ttl=2) as elected:
            assert timed.left > PATIENT
            with raises(paxos.NoResult) as caught:
                log.execute(b'no number')
            assert isinstance(caught.exception.__cause__, ValueError)
            assert not elected.held and not timed.left
            for call in log.wait, log.sync, lambda: log.execute(b'1'), log.lock('new').__enter__:
                with raises(paxos.Failed) as caught:
                    call()
                assert isinstance(caught.exception.__cause__, ValueError)
            wait_for(lambda: 'e' not in names())
            assert names() == ['timed']
        assert not names()


def test_each_exception_of_a_read_ends_that_call():
    class Stop(StopIteration):
        pass

    class Empty(Exception):
        def __len__(self):
            return 0

    def throw(kind):
        raise kind

    async def main():
        async with at(0, kind=paxos.AsyncLog) as log:
            for kind in kinds:
                try:
                    await log.read(lambda: throw(kind))
                except BaseException as error:
                    assert type(error.__cause__ if type(error) is RuntimeError else error) is kind
                else:
                    raise AssertionError(kind)

    kinds = StopIteration, Stop, Empty, SystemExit, GeneratorExit, CancelledError
    with at(0) as log:
        for kind in kinds:
            raises(kind, log.read, lambda: throw(kind))
    asyncio.run(main())


def test_exit_in_the_callback_of_a_future_spares_the_log():
    def submit():
        for value in bytes(32769), b'':
            future = log.submit(value)
            future.add_done_callback(sys.exit)
            future.add_done_callback(called.append)

    with raises(paxos.Failed), at(0) as log:
        called = []
        log.read(submit)
        log.append(b'')
        assert len(called) == 2


def test_timeout_ends_the_calls_that_wait_behind_it():
    fault('cut', 0)
    with check.assertRaisesRegex(paxos.NotKnown, '3000 of the values'), at(0, timeout=0.2) as log:
        futures = log._handle.queue(lambda future: future.set_result(
            [log.submit(b'') for _ in range(3000)])).result()
    kinds = [type(future.exception(0)) for future in futures]
    assert kinds == [paxos.NotKnown] * 1024 + [paxos.Refused] * 1976


def test_interrupt_ends_all_blocks_within_one_timeout():
    def hang():
        hanging.set()
        go_on.wait(PATIENT)

    def block(log):
        log._handle.read(hang)
        assert hanging.wait(PATIENT)

    def blocking():
        with raises(KeyboardInterrupt), at(0) as log, log.lock('a', ttl=PATIENT), \
                log.lock('b', ttl=PATIENT):
            block(log)
            log._handle.timeout = 0.2
            unsent.append(log.submit(b''))
            raise KeyboardInterrupt
        return log

    async def cancelled():
        with raises(asyncio.CancelledError):
            async with at(0, kind=paxos.AsyncLog) as log, log.lock('a', ttl=PATIENT), \
                    log.lock('b', ttl=PATIENT):
                block(log)
                log._handle.timeout = 0.2
                unsent.append(log._handle.append(b'', None))
                asyncio.current_task().cancel()
                await log.wait()
        return log

    waits, unsent = [], []
    wait, settle = paxos._blocking.wait, paxos._aio.settle
    paxos._blocking.wait = lambda futures, left: waits.append(left) or wait(futures, left)
    paxos._aio.settle = lambda future, left: waits.append(left) or settle(future, left)
    for program in blocking, lambda: asyncio.run(cancelled()):
        hanging, go_on = threading.Event(), threading.Event()
        waits.clear()
        handle = program()._handle
        assert not handle.closed.done() and len(waits) == 3 and sum(waits) < 0.21, waits
        go_on.set()
        raises(paxos.Refused, unsent.pop().result)
        handle.closed.result()


def test_end_of_a_block_waits_for_the_release():
    async def main():
        async with at(0, kind=paxos.AsyncLog) as log:
            async with log.lock('l', ttl=PATIENT):
                log._handle.urge(lambda: time.sleep(0.1))
            other.sync()
            assert not other.claims()

    with at(0) as log, at(1) as other:
        with log.lock('l', ttl=PATIENT):
            log._handle.urge(lambda: time.sleep(0.1))
        other.sync()
        assert not other.claims()
        asyncio.run(main())
    with at(0, timeout=0.5) as log, log.lock('l', ttl=PATIENT):
        fault('cut', 0)


def test_exception_in_save_or_read_reaches_only_its_caller():
    class Unsaved(Sum):
        def save(self, file):
            raise KeyError

    with at(0, Unsaved()) as log:
        log.execute(b'1')
        with raises(paxos.Failed) as caught:
            log.save()
        assert isinstance(caught.exception.__cause__, KeyError)
        raises(ZeroDivisionError, log.read, lambda: 1 / 0)
        assert log.execute(b'1') == 2
    log.wait()


def test_wrong_use_fails_without_an_effect():
    raises(paxos.Error, paxos.Log, 'other')
    raises(ValueError, paxos.Log, 'demo\0')
    raises(ValueError, paxos.Log, 'demo', timeout=-1)
    raises(TypeError, paxos.Log, 'demo', Sum)
    raises(ValueError, paxos.Log, 'demo', Reader(start=-1))
    with at(0) as log:
        raises(TypeError, log.append, 'text')
        raises(TypeError, log.append, 5)
        raises(ValueError, log.append, b'', topic='a\0b')
        raises(ValueError, log.lock, 'a', ttl=2**32)
        raises(ValueError, log.election, 'a', timeout=0)
        for call, number in [(lambda: log.append(bytes(32769)), errno.EMSGSIZE),
                             (lambda: log.execute(b''), errno.EINVAL),
                             (log.save, errno.EINVAL), (log.lock('').__enter__, errno.EINVAL),
                             (lambda: log.read(log.sync), errno.EDEADLK)]:
            with raises(paxos.Failed) as caught:
                call()
            assert caught.exception.errno == number, caught.exception
        assert log.append(b'').instance == NO_OP + 1
    raises(paxos.Failed, log.append, b'')
    log.close()


async def coroutine(*_: object) -> None:
    pass


def generator(*_: object) -> Iterator[None]:
    yield


async def async_generator(*_: object) -> AsyncIterator[None]:
    yield


def sum_with(**methods: object) -> Sum:
    return type('Changed', (Sum,), methods)()


def test_function_that_would_never_run_is_refused() -> None:
    instance = type('Callable', (), {'__call__': coroutine})()
    for function in coroutine, generator, async_generator, instance:
        for name in 'apply', 'save', 'load', 'freeze':
            check.assertRaisesRegex(TypeError, name, at, 0, sum_with(**{name: function}))
        raises(TypeError, at, 0, type('Changed', (Reader,), {'apply': function})())
        raises(TypeError, paxos.Log, 'demo', Sum(), flush=function)
    check.assertRaisesRegex(TypeError, 'resume', at, 0, sum_with(resume=coroutine))
    at(0, sum_with(resume=lambda _: (0 for _ in range(2)))).close()
    with at(0, sum_with(apply=lambda *_: generator())) as log:
        assert list(log.execute(b'')) == list(log.read(generator)) == [None]
        assert asyncio.run(log.read(coroutine)) is None
        raises(TypeError, log.submit(b'').add_done_callback, coroutine)


def test_decorated_function_that_never_runs_stores_nothing() -> None:
    async def apply() -> None:
        pass

    with at(0, Sum()) as log:
        log.execute(b'5')
        trim(log.save())
        log.execute(b'1')
    for function in coroutine, generator, async_generator:
        decorated = functools.wraps(function)(lambda *_: function())
        for name in 'apply', 'save', 'load', 'freeze':
            with raises(paxos.Failed) as caught, at(0, sum_with(**{name: decorated})) as log:
                log.sync()
                log.save()
            assert isinstance(caught.exception.__cause__, TypeError), (name, caught.exception)
    with at(0, sum_with(apply=lambda *_: apply())) as log:
        raises(paxos.Failed, log.sync)
    with at(0, Sum()) as log:
        assert log.execute(b'1') == 7
    logging.disable(logging.NOTSET)
    with check.assertLogs('paxos') as said, \
            paxos.Log('demo', Sum(), timeout=PATIENT, flush=lambda _: coroutine()) as log:
        log.sync()
    assert 'body of flush()' in said.output[0]


def test_log_is_closed_quietly_while_the_interpreter_exits() -> None:
    script = '''if True:
        import asyncio, os, paxos
        from contextlib import AsyncExitStack

        class Client:
            def __del__(self):
                try:
                    self.log.append(b'')
                except paxos.Failed:
                    self.log.close()
                    os.write(1, b'closed')

        def blocks():
            with paxos.Log('demo', timeout=600) as log, log.lock('a', ttl=600):
                yield

        async def async_blocks():
            async with paxos.AsyncLog('demo', timeout=600) as log, AsyncExitStack() as stack:
                asyncio.run(stack.enter_async_context(log.lock('b', ttl=600)))
                await asyncio.sleep(0)

        client, unfinished = Client(), [blocks(), async_blocks()]
        client.log = paxos.Log('demo')
        for body in unfinished:
            body.send(None)'''
    said = output(sys.executable, '-Bc', script, stderr=subprocess.STDOUT, timeout=PATIENT)
    assert said == 'closed', said


def test_cancelled_wait_keeps_no_memory() -> None:
    async def objects_after_waits(log: paxos.AsyncLog) -> int:
        for _ in range(500):
            task = asyncio.create_task(log.wait())
            await asyncio.sleep(0)
            task.cancel()
            await asyncio.wait([task])
        gc.collect()
        return len(gc.get_objects())

    async def main() -> None:
        async with at(0, Sum(), kind=paxos.AsyncLog) as log:
            patient = asyncio.create_task(log.wait())
            before = await objects_after_waits(log)
            assert await objects_after_waits(log) < before + 250 and not patient.done()
            await log.append(b'no number')
            for waiter in patient, log.wait():
                with raises(paxos.Failed):
                    await waiter

    asyncio.run(main())


def test_release_outlasts_a_restart() -> None:
    for unprivileged in False, True:
        with Sandbox(1, unprivileged=unprivileged) as group:
            log = group.log(timeout=0.5)
            with log.lock('l', ttl=10 * PATIENT):
                group.stop(1)
            group.start(1)
            with group.log(timeout=PATIENT).lock('l', ttl=PATIENT, timeout=PATIENT) as lock:
                assert lock.held


def test_closed_log_leaves_no_thread_and_no_descriptor():
    at(0).close()
    before = os.listdir('/proc/self/fd')
    with at(0, Sum()) as log, log.lock('a', ttl=PATIENT):
        log.execute(b'1')
    raises(paxos.Error, paxos.Log, 'other')
    assert os.listdir('/proc/self/fd') == before
    wait_for(lambda: threading.active_count() == 1)


def test_child_of_a_fork_gets_an_error_and_releases_nothing():
    script = '''if True:
        import os, paxos
        with paxos.Log('demo', timeout=120) as log, log.lock('a', ttl=120) as lock:
            if not os.fork():
                print(lock.held)
                log.append(b'')
            os.wait()
            log.sync()
            print(lock.held, len(log.claims()), log.append(b'').instance)'''
    said, errors = start('-uc', script, stdout=subprocess.PIPE,
                         stderr=subprocess.PIPE).communicate()
    assert said == 'False\nTrue 1 2\n' and 'before fork()' in errors, (said, errors)


def test_interrupt_loses_no_value():
    def interrupt():
        wait_for(lambda: total.total >= 100)
        os.kill(os.getpid(), signal.SIGINT)

    signal.signal(signal.SIGINT, signal.default_int_handler)
    with at(0, total := Sum()) as log:
        futures = [log.submit(b'1') for _ in range(2000)]
        with raises(KeyboardInterrupt):
            threading.Thread(target=interrupt).start()
            while True:
                log.sync()
        futures[-1].result()
        assert log.execute(b'0') == 2000


def test_lock_has_one_holder_and_rising_tokens():
    with at(0) as a, at(1) as b:
        with a.lock('l', ttl=PATIENT) as first:
            raises(paxos.Refused, b.lock('l', timeout=0, ttl=PATIENT).__enter__)
            raises((paxos.Refused, paxos.NotKnown), b.lock('l', timeout=0.1).__enter__)
            with b.election('l', 'h\xf6st', ttl=PATIENT) as elected:
                a.sync()
                assert [(c.election, c.name, c.value, c.ttl, c.token) for c in a.claims()] == [
                    (False, 'l', '', PATIENT, first.token),
                    (True, 'l', 'h\xf6st', PATIENT, elected.token)]
            assert 0 < first.left <= PATIENT + 0.01
        assert not first.held
        raises(paxos.Failed, first.__enter__)
        with b.lock('l', ttl=PATIENT) as second:
            assert second.token > first.token > 0


def test_lock_is_renewed_until_its_node_is_cut_off():
    with at(0, timeout=1) as log, raises(paxos.LockLost), log.lock('l', ttl=4) as lock:
        end = time.monotonic() + lock.left
        wait_for(lambda: time.monotonic() + lock.left > end + 0.5 and lock.held)
        fault('cut', 0)
        wait_for(lambda: not lock.held)


def test_asyncio_has_results_errors_and_cancellation():
    async def hold(log):
        async with log.lock('l', ttl=PATIENT):
            pass

    async def claims(log, count):
        while len(await log.claims()) != count:
            await asyncio.sleep(0.01)

    async def main():
        async with at(0, total := Sum(), kind=paxos.AsyncLog) as log:
            results = await asyncio.gather(*[log.execute(b'1') for _ in range(1500)])
            assert results == list(range(1, 1501))
            receipt = await log.append(b'1')
            assert await log.resolve(receipt) and await log.read(lambda: total.total) == 1501
            assert await log.save() == 1501
            async with log.lock('l', ttl=PATIENT), log.election('e', ttl=PATIENT):
                waiter = asyncio.create_task(hold(log))
                await claims(log, 3)
                waiter.cancel()
                await claims(log, 2)
            await claims(log, 0)
            with raises(asyncio.TimeoutError):
                await asyncio.wait_for(log.wait(), 0.01)
        await log.wait()
        fault('cut', 1)
        async with at(1, timeout=0.1, kind=paxos.AsyncLog) as log:
            with raises(paxos.NotKnown):
                await log.sync()

    asyncio.run(main())


def test_counter_of_the_manual_counts():
    program = (TOP / 'examples/counter.py').read_text()
    assert program.count('\n') <= 20
    program = program.split('\n', 1)[1]
    assert textwrap.indent(program, '    ') in (TOP / 'Documentation/api/python.rst').read_text()
    for count in '123':
        assert output(sys.executable, '-B', TOP / 'examples/counter.py') == count + '\n'


def install(site):
    clone = state / 'clone'
    shutil.copytree(SOURCE, clone / 'userspace/python')
    for name in 'pyproject.toml', 'VERSION', 'COPYING.LIB':
        shutil.copy(TOP / name, clone)
    # A hook of git would set GIT_DIR, and the commands below would then change the real tree.
    for name in [name for name in os.environ if name.startswith('GIT_')]:
        del os.environ[name]
    os.environ['GIT_CONFIG_GLOBAL'] = os.devnull
    for words in 'init -q', 'add .', '-c user.name=test -c user.email=test commit -qm test':
        output('git', '-C', clone, *words.split())
    output('/usr/bin/python3', '-m', 'pip', 'install', '--quiet', '--no-build-isolation',
           '--no-index', '--no-cache-dir', '--root-user-action=ignore', '--target', site,
           f'git+{clone.as_uri()}')


def test_pip_installs_from_the_url_of_a_clone():
    install(state / 'site')
    assert (state / 'site/paxos/py.typed').exists()
    assert glob.glob(f'{state}/site/paxos-{(TOP / "VERSION").read_text().strip()}.dist-info')
    assert output(sys.executable, TOP / 'examples/counter.py',
                  env=os.environ | {'PYTHONPATH': str(state / 'site')}) == '1\n'


def test_handle_stays_in_its_sandbox():
    from paxos.testing import Sandbox

    for unprivileged in False, True:
        with Sandbox(1, unprivileged=unprivileged) as first:
            log = first.log(1, Sum())
            with Sandbox(1) as second:
                first.restart(1)
                assert log.execute(b'5') == 5 and log.save()
                assert Path(first.directory, 'demo.node1/snapshot').exists()
                assert not Path(second.directory, 'demo.node1/snapshot').exists()


def test_command_after_a_restart_has_its_result():
    from paxos.testing import Sandbox

    for unprivileged in False, True:
        with Sandbox(1, unprivileged=unprivileged) as group:
            log = group.log(1, Sum())
            for total in range(1, 4):
                assert log.execute(b'1') == total
                group.stop(1)
                wait_for(lambda: is_stalled(log._handle))
                group.start(1)
            assert log.execute(b'1') == 4


def test_fixture_runs_the_tests_of_the_manual():
    manual = (TOP / 'Documentation/api/sandbox.rst').read_text()
    program = textwrap.dedent(re.search(r'code-block:: python\n((\n|    .*\n)*)', manual).group(1))
    (state / 'test_manual.py').write_text(program + textwrap.dedent('''
        import os, pytest
        seen = []

        @pytest.mark.paxos_sandbox(nodes=1, group='one', unprivileged=True)
        def test_marker(paxos_sandbox):
            seen.append(paxos_sandbox.directory)
            log = paxos_sandbox.log()
            log.append(b'a')
            paxos_sandbox.restart(paxos_sandbox.leader())
            assert log.append(b'b').instance > 1 and log.info().voters == (1,)
            pytest.raises(ValueError, paxos_sandbox.log, 2)
            pytest.raises(paxos.Failed, paxos_sandbox.cut, 2)
            pytest.raises(paxos.Failed, paxos_sandbox.trim)
            with pytest.raises(paxos.Failed, match='nodes'):
                paxos.testing.Sandbox(6)

        def test_nothing_is_left():
            assert not os.path.exists(seen[0]) and 'PAXOS_SANDBOX' not in os.environ
        '''))
    install(state / 'site')
    del os.environ['PAXOS_SANDBOX']
    said = subprocess.run([sys.executable, '-B', '-m', 'pytest', '-q', '--strict-markers'],
                          cwd=state, env=os.environ | {'PYTHONPATH': str(state / 'site')},
                          text=True, stdout=subprocess.PIPE)
    assert not said.returncode and '5 passed' in said.stdout, said.stdout


class Replica:
    def __init__(self, node, timeout=PATIENT):
        self.said, self.errors = state / f'port.{node}', state / f'errors.{node}'
        with open(self.said, 'w') as said, open(self.errors, 'w') as errors:
            self.process = start(TOP / 'examples/sqlite_http.py', 'demo', state / f'{node}.db',
                                 '--port', 0, '--timeout', timeout, node=node, stdout=said,
                                 stderr=errors)
        wait_for(lambda: self.said.read_text().endswith('\n') or self.process.poll() is not None)

    def ask(self, key, body=None):
        return request(int(self.said.read_text().split()[-1]), 'GET' if body is None else 'PUT',
                       '/' + quote(key, safe=''),
                       json.dumps(body).encode() if isinstance(body, dict) else body)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def has_loaded(self):
        return 'loaded the snapshot' in self.errors.read_text()


def save_and_trim_table():
    """This log is never trimmed by itself, so a replica of the test's own has to save."""
    sys.path.insert(0, str(TOP / 'examples'))
    from sqlite_http import Table
    table = Table(str(state / 'saver.db'))
    with table.lock, contextlib.redirect_stderr(io.StringIO()), at(0, table) as log:
        log.sync()
        trim(log.save())
    table.db.close()


def test_sqlite_keeps_text_as_text_and_refuses_bad_input():
    assert (TOP / 'examples/sqlite_http.py').read_text().count('\n') <= 200
    a, b = Replica(1), Replica(2)
    text = "'); DROP TABLE item; --\0/\xe4\U0001f600 ?%"
    assert a.ask(text) == (404, {'value': None})
    assert a.ask(text, {'value': text, 'if': None}) == (
        200, {'previous': None, 'instance': NO_OP + 1})
    assert b.ask(text, {'value': '1', 'if': None}) == (412, {'value': text})
    assert b.ask(text.split('\0')[0])[0] == 404
    assert b.ask('n', {'value': '01'})[0] == 200 and a.ask('n') == (200, {'value': '01'})
    assert a.ask('n', {'value': None})[1]['previous'] == '01' and b.ask('n')[0] == 404
    bad = [b'', b'[]', b'{}', b'\xff', b'[' * 20000, b'{"value": 1}', b'{"value": "\\ud800"}',
           b'{"value": "", "iff": ""}', b'{"key": "k", "value": "\\ud800"}',
           b'{"key": null, "value": ""}', b'{"value": [], "value": ""}']
    assert {a.ask('k', body)[0] for body in bad} == {400}
    assert a.ask('k', {'value': 'x' * 32750})[0] == 413
    with at(0) as log:
        for body in bad:
            log.append(body, topic='sqlite')
    assert a.ask(text) == b.ask(text) == (200, {'value': text})
    second = Replica(1)
    assert second.process.wait() == 1 and 'another process' in second.errors.read_text()
    b.process.terminate()
    assert b.process.wait() == 0


def test_sqlite_refuses_web_pages_and_other_users():
    def put(key, header='', user=os.geteuid(), host='127.0.0.1', closes=False):
        """Return whether the key is written. The server is paused while the client sends."""
        own = os.geteuid()
        os.seteuid(user)
        client = socket.socket(socket.AF_INET6 if ':' in host else socket.AF_INET)
        os.seteuid(own)
        with client:
            a.process.send_signal(signal.SIGSTOP)
            client.connect((host, port))
            client.sendall(f'PUT /{key} HTTP/1.0\r\n{header}Content-Length: 13\r\n\r\n'
                           '{"value": ""}'.encode())
            if closes:
                client.close()
                time.sleep(0.3)  # the socket shows root once its FIN is acknowledged
            a.process.send_signal(signal.SIGCONT)
            if closes:
                time.sleep(0.5)
            else:
                client.recv(1)
        return a.ask(key)[0] == 200

    a = Replica(1)
    port = int(a.said.read_text().split()[-1])
    assert put('own', f'Host: localhost:{port}\r\n') and put('mapped', host='::ffff:127.0.0.1')
    assert not put('page', 'Origin: http://www.example.org\r\n')
    assert not put('rebound', f'Host: www.example.org:{port}\r\n')
    assert not put('closed', closes=True)
    has_all_users = not os.geteuid() and '4294967295' in Path('/proc/self/uid_map').read_text()
    assert not has_all_users or not put('stranger', user=4000)


def test_sqlite_resumes_or_catches_up_by_snapshot():
    a, b = Replica(1), Replica(2)
    assert b.ask('gone', {'value': '1'})[0] == 200
    b.kill()
    assert a.ask('k', {'value': '2'})[0] == 200
    b = Replica(2)
    assert b.ask('k') == (200, {'value': '2'}) and not b.has_loaded()
    b.kill()
    assert a.ask('gone', {'value': None})[0] == a.ask('k', {'value': '3\n'})[0] == 200
    save_and_trim_table()
    for loads in True, False:
        b = Replica(2)
        assert b.ask('k') == (200, {'value': '3\n'}) and b.ask('gone')[0] == 404
        assert b.has_loaded() == loads
        b.kill()


def small_group(**options):
    return Sandbox(2, log_size=9 << 20, **options)


def fill_twice(log):
    """These values are of no application's topic."""
    for _ in range(6):
        for future in [log.submit(bytes(30000), topic='filler') for _ in range(100)]:
            future.result()


def test_durable_positions_replace_saves():
    class Stored(Sum):
        saves, flushed, fails = 0, None, True

        def save(self, file):
            self.saves += 1
            super().save(file)

        def flush(self, position):
            if self.fails:
                self.fails = False
                raise OSError('the first flush fails')
            self.flushed = self.total, position

    with small_group(unprivileged=True) as group:
        a, b = Stored(), Stored()
        first = group.log(1, a, timeout=PATIENT, flush=a.flush)
        with group.log(2, b, timeout=PATIENT, flush=b.flush):
            assert first.execute(b'7') == 7
            wait_for(lambda: len(glob.glob(group.directory + '/demo.node?/durable')) == 2)
            fill_twice(first)
        assert a.saves == b.saves == 0
        for machine, loads in (Stored(*b.flushed), 0), (Stored(), 1):
            with group.log(2, machine, timeout=PATIENT, flush=machine.flush) as log:
                assert log.read(lambda: (machine.total, machine.loads)) == (7, loads)
            assert a.saves == loads


def test_durable_positions_need_no_first_save_under_trim_keep():
    class Stored(Sum):
        saves = 0

        def save(self, file):
            self.saves += 1
            super().save(file)

    with Sandbox(1, trim='keep 1000') as group:
        machine = Stored()
        with group.log(1, machine, timeout=PATIENT, flush=lambda position: None) as log:
            assert log.execute(b'7') == 7
            wait_for(lambda: glob.glob(group.directory + '/demo.node1/durable'))
            assert log.execute(b'1') == 8
        assert machine.saves == 0


def test_durable_positions_go_on_during_a_save():
    class Slow(Sum):
        def freeze(self):
            self.frozen = self.total
            frozen.set()

        def save(self, file):
            assert trimmed.wait(PATIENT)
            file.write(b'%d' % self.frozen)

    def shown(key):
        return json.loads(output('env', 'PAXOS_UNPRIVILEGED=0', 'paxosctl', '-j', 'snapshot',
                                 'show', 'demo'))[0].get(key, 0)

    for unprivileged in False, True:
        frozen, trimmed = threading.Event(), threading.Event()
        with Sandbox(1, log_size=9 << 20, unprivileged=unprivileged) as group, \
                ThreadPoolExecutor() as pool:
            log = group.log(1, Slow(), timeout=PATIENT, flush=lambda position: None)
            log.execute(b'7')
            saved = pool.submit(log.save)
            assert frozen.wait(PATIENT)
            later = [log.append(bytes(30000), topic='filler').instance for _ in range(60)][0]
            wait_for(lambda: shown('durable') >= later)
            output('env', 'PAXOS_UNPRIVILEGED=0', 'paxosctl', 'log', 'trim', 'demo', 'to',
                   str(later), 'force')
            trimmed.set()
            assert saved.result() < later
            assert Path(group.directory, 'demo.node1/snapshot').read_bytes().startswith(b'7')


def test_durable_reports_a_flush_of_the_program():
    machine = Sum()
    with at(0, machine) as log:
        log.execute(b'1')
        log.execute(b'2')
        log.durable(machine.position)
        wait_for(Path(os.environ['PAXOS_SANDBOX'], 'demo.node1/durable').exists)
    with at(0) as log, raises(paxos.Failed):
        log.durable(machine.position)


def test_journaled_reaches_a_decided_value():
    with at(0) as log:
        before = log.journaled()
        instance = log.append(b'1').instance
        assert before < instance
        wait_for(lambda: log.journaled() >= instance)


def health(*words):
    """Return the status of "group health", and its faults and warnings from applications."""
    done = subprocess.run(['paxosctl', '-j', 'group', 'health', 'demo', *words], text=True,
                          env=os.environ | {'PAXOS_UNPRIVILEGED': '0'}, stdout=subprocess.PIPE)
    found = json.loads(done.stdout)[0]
    return (done.returncode, [(f['id'], f['fault'], f['remedy']) for f in found['faults']],
            [text.split(' (manual')[0] for text in found['warnings'] if 'reports' in text])


def reports_are_shown(group):
    says = 'an application reports: '
    wait_for(lambda: health() == (0, [], []))
    with group.log(1) as log:
        log.report(paxos.Health.FAULT, 'the "index" is\n\x1b100%s bäd', 'run "mend %g"')
        fault = ('application-fault', says + 'the "index" is  100%s bäd', 'run "mend %g"')
        wait_for(lambda: health('skip-alarms') == (2, [fault], []))
        with group.log(1) as other:
            other.report(paxos.Health.WARNING, 'w' * 255, 'r' * 255)
            wait_for(lambda: health() == (2, [fault], [f'{says}{"w" * 255}: {"r" * 255}']))
        wait_for(lambda: health() == (2, [fault], []))
        Path(os.environ['PAXOS_SANDBOX'], 'demo.node1/conditions').unlink()
        wait_for(lambda: health() == (2, [fault], []))
        group.restart(1)
        wait_for(lambda: health() == (2, [fault], []))
        log.report(paxos.Health.ALARM, 'full', 'enlarge')
        wait_for(lambda: health() == (2, [('application-alarm', says + 'full', 'enlarge')], []))
        assert health('skip-alarms') == (0, [], [says + 'full: enlarge'])
        for texts in (('', ''), ('t' * 256, ''), ('t', 'r' * 256)):
            with raises(paxos.Failed):
                log.report(paxos.Health.FAULT, *texts)
        assert health('skip-alarms')[0] == 0
        log.report(paxos.Health.GOOD)
        wait_for(lambda: health() == (0, [], []))


def test_report_shows_in_health():
    with Sandbox(nodes=1) as group, group.at(1):
        reports_are_shown(group)


def test_report_without_privileges_shows_in_health():
    with Sandbox(nodes=1, unprivileged=True) as group, group.at(1):
        reports_are_shown(group)


def is_taken(log: paxos.Log, text: str) -> bool:
    try:
        log.report(paxos.Health.FAULT, text)
    except paxos.Failed as error:
        assert error.errno == errno.EUSERS, error
        return False
    return True


def is_shown(text: str) -> bool:
    return any(fault.endswith(': ' + text) for _, fault, _ in health()[1])


def test_sixteen_handles_report_and_a_further_one_is_told():
    for unprivileged in False, True:
        with Sandbox(nodes=1, unprivileged=unprivileged) as group, group.at(1):
            logs = [group.log(1, Sum()) for _ in range(17)]
            for log in logs[:15]:
                log.execute(b'1')
                log.report(paxos.Health.GOOD)
            assert is_taken(logs[15], 'sixteenth')
            wait_for(lambda: is_shown('sixteenth'))
            wait_for(lambda: not is_taken(logs[16], 'further'))
            assert not is_taken(logs[16], 'further')
            logs[15].close()
            wait_for(lambda: is_taken(logs[16], 'further') and is_shown('further'))


FORKS = """
import os, sys, paxos
log = paxos.Log('demo')
log.report(paxos.Health.FAULT, 'forked')
sys.stdin.readline()
if os.fork():
    eval(sys.argv[1])
sys.stdin.read()
os._exit(0)
"""


def test_report_ends_although_a_forked_child_lives():
    for unprivileged in False, True:
        with Sandbox(nodes=1, unprivileged=unprivileged) as group, group.at(1):
            for end in 'log.close()', 'os._exit(0)':
                with subprocess.Popen([sys.executable, '-B', '-W', 'ignore', '-c', FORKS, end],
                                      stdin=subprocess.PIPE, bufsize=0) as program:
                    wait_for(lambda: is_shown('forked'))
                    program.stdin.write(b'\n')
                    wait_for(lambda: not is_shown('forked'))


def test_size_of_the_state_shows_in_health():
    with Sandbox(nodes=1) as group, group.at(1), group.log(1, Sum()) as log:
        log.execute(b'1')
        log.alive()
        log.set_size(1 << 60)
        wait_for(lambda: [fault[0] for fault in health()[1]] == ['no-room'])
        log.set_size(1)
        wait_for(lambda: health() == (0, [], []))
        with group.log(1) as other, raises(paxos.Failed):
            other.alive()


def test_apply_may_report():
    class Complains(paxos.Application):
        def apply(self, entry):
            log.report(paxos.Health.FAULT, entry.value.decode())

    with Sandbox(nodes=1) as group, group.at(1), group.log(1, Complains()) as log:
        log.execute(b'odd')
        wait_for(lambda: any(text.endswith(': odd') for _, text, _ in health()[1]))


def test_sqlite_lets_the_log_be_trimmed_without_a_save():
    with small_group() as group:
        a, b = Replica(0), Replica(1)
        assert a.ask('k', {'value': '1'})[0] == 200
        fill_twice(group.log(timeout=PATIENT))
        b.kill()
        b = Replica(1)
        assert b.ask('k') == (200, {'value': '1'}) and not b.has_loaded()
        assert not glob.glob(group.directory + '/demo.node?/snapshot')


def test_sqlite_histories_are_linearizable():
    def lines(node, word):
        return (state / f'history.{node}').read_text().count(word)

    def progress(node, word=' = ok', more=10):
        goal = lines(node, word) + more
        wait_for(lambda: lines(node, word) >= goal)

    replicas, clients = {node: Replica(node, 0.3) for node in (1, 2, 3)}, []
    for node, replica in replicas.items():
        with open(state / f'history.{node}', 'a') as history:
            clients.append(start(TOP / 'tests/selftests/programs/sqlite_client.py',
                                 replica.said, node, state / 'stop', stdout=history))
    for node, kind in (1, 'cut'), (2, 'lag'), (3, 'cut'):
        other = node % 3 + 1
        progress(node)
        fault(kind, node)
        progress(node, 'maybe', 2)
        replicas[other].kill()
        replicas[other] = Replica(other, 0.3)
        progress(other)
        save_and_trim_table()
        fault('heal', node)
        progress(node)
        assert replicas[node].has_loaded()
    (state / 'stop').touch()
    assert [client.wait() for client in clients] == [0, 0, 0]
    history = ''.join((state / f'history.{node}').read_text() for node in replicas)
    (state / 'history').write_text(history)
    output('make', '-s', '-C', TOP / 'tests/lin', f'O={BUILD}', BUILD / 'lin')
    output(BUILD / 'lin', 'register', state / 'history')
    print(f'# {history.count("=")} operations, {history.count("maybe")} of them without a result')


main(globals(), sys.argv[2:])
