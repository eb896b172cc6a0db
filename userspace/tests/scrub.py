# SPDX-License-Identifier: GPL-2.0
"""scrub.py BUILD [NAME...]: tests of the scrub and of "paxosctl group scrub". Prints TAP.

Each makes its own sandboxes. BUILD is the library's build directory.
"""
import json
import os
import pty
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / 'python')]
import paxos  # noqa: E402
from paxos import ScrubResult  # noqa: E402
from paxos.testing import Sandbox  # noqa: E402
from python_group import PATIENT, main  # noqa: E402

SIZE = 600000   # bytes of a state, which are three blocks of a snapshot


def wait_for(condition):
    end = time.monotonic() + PATIENT
    while not (result := condition()):
        assert time.monotonic() < end, 'still false after the time limit'
        time.sleep(0.05)
    return result


def begin(*words, node=1, **options):
    options = {'stdout': subprocess.PIPE, 'stderr': subprocess.STDOUT} | options
    env = os.environ | {'PAXOS_NODE': str(node), 'PAXOS_UNPRIVILEGED': '0', 'TERM': 'xterm'}
    return subprocess.Popen(['paxosctl', *map(str, words)], text=True, env=env, **options)


def end(process):
    said = process.communicate(timeout=PATIENT)[0]
    return process.returncode, said


def ctl(*words, node=1):
    return end(begin(*words, node=node))


def begin_scrub(*words):
    return begin('-j', 'group', 'scrub', *words)


def results(process):
    """Returns the exit status, and the results of the snapshots and of the application."""
    status, said = end(process)
    parts = json.loads(said)
    assert [part['part'] for part in parts] == ['snapshots', 'application'], said
    return status, *(part['result'] for part in parts)


def health(node=1):
    return ctl('group', 'health', 'demo', node=node)


def file(name, node=1):
    return Path(os.environ['PAXOS_SANDBOX'], f'demo.node{node}', name)


def flip(path, at):
    with open(path, 'r+b') as f:
        f.seek(at)
        byte = f.read(1)[0]
        f.seek(at)
        f.write(bytes([byte ^ 1]))


def is_replaced(node=1):
    return (file('damaged', node).exists()
            and not ctl('snapshot', 'show', 'file', file('snapshot', node))[0])


def helper_of(node):
    """The helper has locked this file, and its listener shares the lock."""
    inode = f':{file("helper", node).stat().st_ino} '
    return next(int(line.split()[4]) for line in open('/proc/locks')
                if 'FLOCK' in line and 'WRITE' in line and inode in line)


class Sum(paxos.StateMachine):
    total = 0

    def apply(self, entry):
        self.total += 1
        return self.total

    def save(self, file):
        file.write(b'%-*d' % (SIZE, self.total))

    def load(self, file, position):
        self.total = int(file.read())


def save_all(logs):
    for log in logs:
        log.sync()
        log.save()


def trimmed_logs(group, nodes):
    logs = [group.log(node, Sum(), timeout=PATIENT) for node in nodes]
    logs[0].execute(b'+')
    save_all(logs)
    group.trim()
    # The helper registers the application in the log, after which a program may save by itself.
    save_all(logs)
    return logs


def stored_log(group, node=1):
    log = group.log(node, Sum(), timeout=PATIENT, flush=lambda position: None)
    log.execute(b'+')
    wait_for(file('durable', node).exists)
    return log


def next_request(log, known):
    return wait_for(lambda: (request := log.scrub().request) != known and request)


def test_setting_reaches_the_application_and_outlasts_a_restart():
    for unprivileged in False, True:
        with Sandbox(1, unprivileged=unprivileged) as group:
            log = group.log(1, Sum())
            assert log.scrub() == (3600, 0)
            for word, ms in ('2s', 2000), ('off', 0):
                assert ctl('group', 'set', 'demo', 'scrub', word) == (0, '')
                group.restart(1)
                assert json.loads(ctl('-j', 'group', 'show', 'demo')[1])[0]['scrub'] == ms
                wait_for(lambda: log.scrub() == (ms / 1000, 0))
            assert 'scrub off' in ctl('group', 'show', 'demo')[1]
            for word in 999, 0, '32d', 'on':
                status, said = ctl('group', 'set', 'demo', 'scrub', word)
                assert status == 1 and f'invalid scrub "{word}"' in said
            assert 'needs the kernel module' in ctl('group', 'set', 'demo', 'dscp', 1)[1]


def test_running_programs_replace_damaged_snapshots_of_an_idle_log():
    for unprivileged in False, True:
        with Sandbox(unprivileged=unprivileged) as group:
            logs = trimmed_logs(group, (1, 2, 3))
            for node in 1, 2, 3:
                flip(file('snapshot', node), 5000 + 100000 * node)
                # The service needs the sessions for a save, and gets them from the damaged file.
                file('sessions', node).unlink(missing_ok=True)
            for node in 1, 2, 3:
                ctl('group', 'set', 'demo', 'scrub', 1000, node=node)
            for node, log in enumerate(logs, 1):
                wait_for(lambda: is_replaced(node))
                log.close()
            state = Sum()
            assert group.log(1, state).read(lambda: state.total) == 1
            wait_for(lambda: health()[0] == 0)
            assert 'the disk is probably failing' in health()[1]
            file('damaged').unlink()
            assert 'damaged' not in health()[1]


def test_member_replaces_the_snapshot_if_no_program_runs():
    with Sandbox() as group:
        for log in trimmed_logs(group, (1, 2, 3)):
            log.close()
        ctl('group', 'set', 'demo', 'scrub', 'off')
        assert results(begin_scrub()) == (0, 'intact', 'not-scrubbed')
        flip(file('snapshot'), SIZE - 1)
        assert results(begin_scrub('demo')) == (2, 'damaged', 'not-scrubbed')
        wait_for(is_replaced)
        assert results(begin_scrub()) == (0, 'intact', 'not-scrubbed')


def test_last_copy_stays_and_is_a_fault():
    with Sandbox(1) as group:
        trimmed_logs(group, [1])[0].close()
        flip(file('snapshot'), 1)
        before = file('snapshot').read_bytes()
        for _ in range(2):
            assert results(begin_scrub())[:2] == (2, 'damaged')
        status, said = health()
        assert status == 2 and 'state-lost' in said and 'keep the file' in said, said
        assert file('damaged').read_bytes() == before


def test_application_with_positions_replaces_each_of_its_files():
    with Sandbox(1) as group:
        log = stored_log(group)
        log.save()
        group.trim()
        log.execute(b'+')
        log.save()
        wait_for(file('sessions').exists)
        flip(file('snapshot'), 1)
        assert results(begin_scrub()) == (2, 'damaged', 'not-scrubbed')
        wait_for(is_replaced)
        log.close()
        assert results(begin_scrub()) == (3, 'intact', 'not-checked')
        for name in 'durable', 'sessions':
            flip(file(name), 1)
            assert results(begin_scrub())[:2] == (2, 'damaged')
            assert file('damaged.' + name).exists()
        stored_log(group)
        assert results(begin_scrub()) == (0, 'intact', 'not-scrubbed')
        assert '"sessions", "durable", "snapshot"' in health()[1]


def test_position_is_no_repair_of_a_snapshot():
    with Sandbox(1) as group:
        log = stored_log(group)
        log.save()
        log.close()
        flip(file('snapshot'), 1)
        assert results(begin_scrub())[:2] == (2, 'damaged')
        said = ctl('group', 'scrub', 'demo')[1]
        assert 'snapshots: intact: no file has replaced' in said and 'repaired' not in said, said
        said = health()[1]
        assert 'no snapshot has replaced it yet' in said and 'no-sessions' not in said, said
        stored_log(group).save()
        assert 'earlier damage was repaired' in ctl('group', 'scrub', 'demo')[1]
        assert 'no snapshot has replaced' not in health()[1]


def test_other_error_is_no_damage_and_no_success():
    with Sandbox(1):
        assert results(begin_scrub()) == (0, 'absent', 'absent')
        file('sessions').symlink_to('nowhere')
        assert results(begin_scrub()) == (3, 'not-checked', 'absent')
        assert 'the last scrub has failed: cannot open' in health()[1]
        file('sessions').unlink()
        assert results(begin_scrub()) == (0, 'absent', 'absent')
        assert 'scrub' not in health()[1]


def test_file_of_another_log_is_no_damage_and_no_success():
    with Sandbox(1) as group:
        trimmed_logs(group, [1])[0].close()
        foreign = file('snapshot').read_bytes()
    with Sandbox(1) as group:
        trimmed_logs(group, [1])[0].close()
        file('snapshot').write_bytes(foreign)
        status, said = ctl('group', 'scrub', 'demo')
        assert status == 3 and 'snapshots: not known' in said and 'another log' in said, said
        assert file('snapshot').read_bytes() == foreign


def test_helper_that_hangs_or_exits_is_no_success():
    with Sandbox(1):
        results(begin_scrub())
        helper = helper_of(1)
        os.kill(helper, signal.SIGSTOP)
        status, said = ctl('group', 'scrub', 'demo', 'timeout', 500)
        assert status == 3 and 'the helper has shown no progress for 500 ms' in said, said
        command = begin('group', 'scrub')
        time.sleep(0.5)
        os.kill(helper, signal.SIGKILL)
        status, said = end(command)
        assert status == 3 and 'the helper has exited' in said, said


def test_command_shows_the_progress_and_the_result_of_the_application():
    for unprivileged in False, True:
        with Sandbox(1, unprivileged=unprivileged) as group:
            log = stored_log(group)
            request = log.scrub().request
            terminal, stderr = pty.openpty()
            command = begin('group', 'scrub', stderr=stderr)
            request, shown = next_request(log, request), b''
            log.scrub(ScrubResult.INTACT, request - 1, 1 << 20, 4 << 20)
            while b'scrubbing demo application: 25%, 1.0 of 4.0 MiB' not in shown:
                assert command.poll() is None
                shown += os.read(terminal, 4096)
            log.scrub(ScrubResult.INTACT, request)
            status, said = end(command)
            assert status == 0 and 'demo application: intact\n' in said, said
            for result, status, word in [(ScrubResult.DAMAGED, 2, 'damaged'),
                                         (ScrubResult.DIFFERS, 2, 'differs'),
                                         (ScrubResult.SKIPPED, 3, 'not-checked')]:
                command = begin_scrub()
                request = next_request(log, request)
                log.report(paxos.Health.WARNING, f'"{word}"\033', 'look')
                log.scrub(result, request)
                ended, said = end(command)
                assert (ended, json.loads(said)[1]) == (status, {
                    'group': 'demo', 'part': 'application', 'result': word, 'why': f'"{word}" ',
                    'remedy': 'look'}), said


def test_application_that_stalls_or_exits_is_no_success():
    with Sandbox(1) as group:
        log = stored_log(group)
        request = log.scrub().request
        assert results(begin_scrub('demo', 'timeout', 3000)) == (3, 'intact', 'not-checked')
        request = log.scrub().request
        command = begin('group', 'scrub')
        next_request(log, request)
        time.sleep(0.5)
        log.close()
        status, said = end(command)
        assert status == 3 and 'the application has exited' in said, said


def test_result_from_before_a_restart_answers_no_request():
    with Sandbox(1) as group:
        log = stored_log(group)
        log.scrub()
        log.sync()      # the step in which the node learns that this application scrubs
        command = begin_scrub()
        request = next_request(log, 0)
        log.scrub(ScrubResult.INTACT, request)
        assert results(command) == (0, 'intact', 'intact')
        group.restart(1)
        log.sync()
        assert log.scrub(ScrubResult.INTACT, request).request == request
        wait_for(lambda: health()[0] == 0)
        assert results(begin_scrub('demo', 'timeout', 3000)) == (3, 'intact', 'not-checked')


def test_unprivileged_user_cannot_ask():
    with Sandbox(1, unprivileged=True):
        done = subprocess.run(['paxosctl', 'group', 'scrub', 'demo'], capture_output=True)
        assert done.returncode and b'permission' in done.stderr, done


main(globals(), sys.argv[2:])
