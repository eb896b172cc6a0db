# SPDX-License-Identifier: GPL-2.0
"""locks.py BUILD [PREFIX...]: tests of "paxosctl lock" and "paxosctl election", in the sandbox.

Each test has a group of three nodes and an empty working directory.
"""
import contextlib
import fcntl
import json
import os
import signal
import subprocess
import sys
import tempfile
import termios
import textwrap
import time
import traceback
from pathlib import Path

BUILD = Path(sys.argv[1]).resolve()
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / 'python'))

from paxos.testing import Sandbox  # noqa: E402

PATIENT = 60   # seconds
HELD = 75

# server [SECONDS]: logs each signal. After SIGINT or SIGTERM, it needs that time to save.
SERVER = f'''#!{sys.executable} -B
import os, signal, sys, time
log = open('log', 'a', buffering=1)
stops = {{signal.SIGINT, signal.SIGTERM}}
heard = stops | {{signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2}}
signal.pthread_sigmask(signal.SIG_BLOCK, heard)
open('pid', 'w').write(str(os.getpid()))
print('ready', file=log)
end = time.monotonic() + 600
while info := signal.sigtimedwait(heard, max(end - time.monotonic(), 0)):
    print(signal.Signals(info.si_signo).name, file=log)
    if info.si_signo in stops:
        end = min(end, time.monotonic() + float((sys.argv + [0.5])[1]))
print('saved', file=log)
'''
SAVED = ['ready', 'SIGTERM', 'saved']
DIRECT = 'exec ./server'
BELOW_SCRIPT = './server 2; :'

group = None
started = []


def start(*words, node=1, **options):
    """Start the tool as cron or systemd would: in a session of its own."""
    options = {'stdin': subprocess.DEVNULL, 'stderr': subprocess.PIPE, **options}
    with group.at(node):
        started.append(subprocess.Popen(['paxosctl', *map(str, words)], text=True,
                                        start_new_session=True, **options))
    return started[-1]


def ctl(*words, **options):
    process = start(*words, stdout=subprocess.PIPE, **options)
    output, errors = process.communicate(timeout=PATIENT)
    return process.returncode, output, errors


def job(script, *words, kind='lock', **options):
    return start(kind, 'run', 'demo', 'a', *words, '--', 'bash', '-c', script, **options)


def lines(name='log'):
    return Path(name).read_text().splitlines() if Path(name).exists() else []


def until(condition):
    end = time.monotonic() + PATIENT
    while not condition():
        assert time.monotonic() < end, f'timed out; the log has {lines()}'
        time.sleep(0.02)


def serving(script, *words, **options):
    Path('log').unlink(missing_ok=True)
    tool = job(script, *words, **options)
    until(lambda: lines() and len(children(tool.pid)) == 1)
    until(lambda: lines(f'/proc/{guard_of(tool)}/comm') == ['paxos-guard'])
    return tool


def ends(tool, status, log=None):
    """Returns what the tool has printed."""
    errors = tool.communicate(timeout=PATIENT)[1]
    assert tool.returncode == status, (tool.returncode, errors)
    assert log is None or lines() == log, lines()
    return errors


def children(pid):
    try:
        return [int(word) for word in Path(f'/proc/{pid}/task/{pid}/children').read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return []


def family(pid):
    return [pid] + [member for child in children(pid) for member in family(child)]


def guard_of(tool):
    return children(tool.pid)[0]


def server_is_gone():
    return not Path('/proc', lines('pid')[0]).exists()


def claims(kind='lock', node=2):
    """Returns the states of the claims, or None if the group has no leader yet."""
    status, output, _ = ctl('-j', kind, 'show', 'demo', node=node)
    return None if status else [claim['state'] for claim in json.loads(output)]


def follower():
    """Returns a node whose partition causes no change of the leader."""
    ctl('log', 'barrier', 'demo')
    return json.loads(ctl('-j', 'sandbox', 'show')[1])[0]['leader'] % 3 + 1


def signal_all(tool, number=signal.SIGTERM):
    """Do what "systemctl stop" does."""
    for pid in family(tool.pid):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


@contextlib.contextmanager
def terminal():
    """Yields the keyboard, and the options for start() that make it the controlling terminal."""
    keyboard, device = os.openpty()
    with open(keyboard, 'wb', buffering=0) as keys:
        yield keys, {'preexec_fn': lambda: fcntl.ioctl(device, termios.TIOCSCTTY, 0)}
    os.close(device)


STOPS = (subprocess.Popen.terminate, lambda tool: os.killpg(tool.pid, signal.SIGTERM), signal_all)


def test_server_gets_one_sigterm_however_it_is_stopped():
    for stop in STOPS:
        tool = serving(DIRECT)
        stop(tool)
        assert not ends(tool, 0, SAVED)


def test_stop_by_executable_reaches_the_server():
    tool = serving(DIRECT)
    until(lambda: len(family(tool.pid)) == 4)
    ours = [str(pid) for pid in family(tool.pid)
            if Path(f'/proc/{pid}/exe').samefile(BUILD / 'paxosctl')]
    assert len(ours) == 3
    subprocess.run(['sh', '-c', 'kill "$@"', 'killall', *ours], check=True)
    ends(tool, 0, SAVED)


def test_server_below_a_script_gets_one_sigterm():
    for stop in STOPS:
        tool = serving(BELOW_SCRIPT, kind='election')
        stop(tool)
        assert not ends(tool, -signal.SIGTERM, SAVED)


def test_server_in_another_session_gets_one_sigterm():
    for stop in STOPS:
        tool = serving('exec setsid ./server')
        stop(tool)
        ends(tool, 0, SAVED)


def test_script_that_stops_its_server_is_left_to_do_so():
    tool = serving('./server 1.5 & trap "kill $!" TERM; wait; wait')
    tool.terminate()
    ends(tool, 0, SAVED)


def test_stop_reaches_the_server_of_a_script_that_only_waits():
    tool = serving('trap : TERM; ./server; :', 'ttl', '3s')
    tool.terminate()
    ends(tool, 0, SAVED)


def test_stop_spares_the_cleanup_of_a_script():
    tool = serving('trap "sleep 4 && echo clean >>log; exit" TERM; echo ready >log; '
                   'while :; do sleep 0.1; done', 'ttl', '3s')
    tool.terminate()
    ends(tool, 0, ['ready', 'clean'])


def test_lock_is_renewed_until_the_last_process_has_exited():
    tool = serving('./server 2.5; :', 'ttl', '3s')
    successor = job('echo next >>log', node=2)
    until(lambda: claims() == ['holds', 'waits'])
    tool.terminate()
    ends(successor, 0, SAVED + ['next'])
    ends(tool, -signal.SIGTERM)


def test_ctrl_c_is_one_sigint():
    with terminal() as (keyboard, options):
        tool = serving(DIRECT, **options)
        keyboard.write(b'\3')
        ends(tool, 0, ['ready', 'SIGINT', 'saved'])


def test_other_signals_pass_through():
    tool = serving(DIRECT, kind='election')
    log = ['ready']
    for name in 'SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGHUP', 'SIGQUIT', 'SIGINT':
        tool.send_signal(signal.Signals[name])
        log.append(name)
        until(lambda: lines()[:len(log)] == log)
    ends(tool, 0, log + ['saved'])


def test_second_sigterm_passes_through():
    tool = serving('exec ./server 3')
    tool.terminate()
    until(lambda: 'SIGTERM' in lines())
    tool.terminate()
    ends(tool, 0, ['ready', 'SIGTERM', 'SIGTERM', 'saved'])


def test_tool_ends_like_the_command_and_releases_the_lock():
    for script, status in (('exit 143', 143), ('kill $$', -signal.SIGTERM),
                           ('kill -KILL $$', -signal.SIGKILL),
                           ('ulimit -c 0; kill -SEGV $$', -signal.SIGSEGV)):
        assert not ends(job(script, 'ttl', '10m'), status)
        assert claims() == []


def test_command_inherits_ignored_and_blocked_signals():
    def prepare():
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR1})

    command = ['grep', 'Sig[BI]', '/proc/self/status']
    alone = subprocess.check_output(command, text=True, preexec_fn=prepare)
    assert ctl('lock', 'run', 'demo', 'a', '--', *command, preexec_fn=prepare) == (0, alone, '')


def test_standby_outlasts_a_reload_and_stops_cleanly():
    for kind, status in ('election', 0), ('lock', -signal.SIGTERM):
        serving(DIRECT, kind=kind)
        standby = job('echo next >>log', kind=kind, node=2)
        until(lambda: claims(kind) == ['holds', 'waits'])
        standby.send_signal(signal.SIGHUP)
        time.sleep(0.5)
        assert standby.poll() is None
        standby.terminate()
        assert not ends(standby, status, ['ready'])
        assert claims(kind) == ['holds']


def test_waiter_ends_with_its_terminal():
    serving(DIRECT)
    with terminal() as (_, options):
        waiter = job('true', node=2, **options)
        until(lambda: claims() == ['holds', 'waits'])
    ends(waiter, -signal.SIGHUP)


def test_output_passes_a_slow_filter():
    for command in 'cat', 'gzip | zcat', 'sleep 2.5; cat':
        assert not ends(job(f'exec > >({{ {command}; }} >out); seq 2000'), 0)
        assert len(lines('out')) == 2000


def test_output_passes_a_slow_reader_of_a_fifo():
    assert not ends(job('mkfifo p; { sleep 2.5; cat; } <p >out & seq 2000 >p'), 0)
    assert len(lines('out')) == 2000


def test_background_process_finishes_its_work():
    assert not ends(job('(sleep 0.1; echo sent >log) & exit 7'), 7, ['sent'])


def test_daemon_gets_sigterm_and_its_filter_drains():
    tool = job('exec > >(sort >out); echo hello; setsid ./server & '
               'until [ -s log ]; do sleep 0.05; done')
    assert 'SIGTERM goes to 1 of its processes' in ends(tool, 0, SAVED)
    assert lines('out') == ['hello']


def test_daemon_that_reads_the_input_of_the_tool_is_no_filter():
    began = time.monotonic()
    ends(job('sleep 600 <&0 &', stdin=subprocess.PIPE), 0)
    assert time.monotonic() - began < 30


def test_daemon_that_does_not_exit_is_killed():
    tool = job('setsid ./server 600 & until [ -s log ]; do sleep 0.05; done', 'ttl', '3s')
    assert 'SIGKILL goes to 1 of' in ends(tool, 0, ['ready', 'SIGTERM'])
    assert server_is_gone()


def test_partition_gives_each_process_sigterm():
    node = follower()
    tool = serving('trap : TERM; ./server 0.1; :', 'ttl', '6s', node=node)
    group.cut(node)
    assert 'is lost' in ends(tool, 3, SAVED)


def is_killed_before_its_successor(script, harm, **options):
    """@harm gets the tool and its node."""
    node = follower()
    tool = serving(script, 'ttl', '3s', node=node, **options)
    harm(tool, node)
    ends(job('! kill -0 "$(<pid)"', node=node % 3 + 1), 0)
    return tool


def test_partition_cuts_a_slow_stop_short():
    def harm(tool, node):
        tool.terminate()
        until(lambda: 'SIGTERM' in lines())
        group.cut(node)

    ends(is_killed_before_its_successor('./server 600; :', harm), 3, ['ready', 'SIGTERM'])


def test_stopped_tool_and_guard_kill_in_time():
    def harm(tool, _):
        for pid in tool.pid, guard_of(tool):
            os.kill(pid, signal.SIGSTOP)

    tool = is_killed_before_its_successor('./server 600; :', harm)
    tool.send_signal(signal.SIGCONT)
    ends(tool, 3)


def test_suspended_job_is_killed_in_time():
    tool = is_killed_before_its_successor(
        './server 600; :', lambda tool, _: os.killpg(tool.pid, signal.SIGSTOP))
    tool.send_signal(signal.SIGCONT)
    ends(tool, 3)


def test_full_error_pipe_delays_no_sigkill():
    reader, writer = os.pipe()
    os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
    is_killed_before_its_successor('./server 600 & until [ -e go ]; do sleep 0.05; done',
                                   lambda *_: Path('go').touch(), stderr=writer)
    os.close(reader)
    os.close(writer)


def test_job_dies_with_its_tool_or_its_guard():
    for victim in (lambda tool: tool.pid), guard_of:
        tool = serving('setsid ./server 600; :', 'ttl', '2s')
        os.kill(victim(tool), signal.SIGKILL)
        ends(tool, -signal.SIGKILL, ['ready'])
        until(server_is_gone)


def test_try_tells_a_held_lock_from_a_failure():
    attempt = 'lock', 'run', 'demo', 'a', 'try', 'ttl', '2s', '--', 'true'
    node = follower()
    assert ctl(*attempt, node=node) == (0, '', '')
    serving(DIRECT)
    assert ctl(*attempt, node=node) == (HELD, '', '')
    screen, device = os.openpty()
    assert ctl(*attempt, node=node, stderr=device)[0] == HELD
    assert b'at node 1 holds it' in os.read(screen, 1000)
    for fault in group.cut, group.stop:
        fault(node)
        status, _, errors = ctl(*attempt, node=node)
        assert status == 2 and errors, (status, errors)


def watch(name, *words, node):
    with open(name, 'w') as output:
        return start('election', 'watch', 'demo', *words, node=node, stdout=output)


def events(name):
    """Returns the first and the last word of each line."""
    return [f'{line.split()[0]} {line.split()[-1]}' for line in lines(name)]


def test_partitioned_node_names_no_holder_unless_stale():
    away = follower()
    other = away % 3 + 1
    serving(DIRECT, 'ttl', '2s', 'value', 'old', kind='election', node=away)
    watch('running', node=away)
    watch('stale', 'a', 'stale', node=away)
    until(lambda: events('running') == events('stale') == ['elected old'])
    group.cut(away)
    job('echo next >>log; sleep 600', 'value', 'new', kind='election', node=other)
    until(lambda: 'next' in lines())
    watch('fresh', 'a', node=away)
    for kind in 'election', 'lock':
        status, output, errors = ctl('-j', kind, 'show', 'demo', node=away)
        assert (status, output) == (3, '') and '"stale"' in errors, (status, output, errors)
    for name in [], ['a']:
        status, output, _ = ctl('election', 'show', 'demo', *name, 'stale', node=away)
        assert status == 0 and output.endswith('value old\n'), (status, output)
    until(lambda: events('running') == ['elected old', 'unknown a'])
    until(lambda: events('fresh') == ['unknown a'])
    assert events('stale') == ['elected old']
    group.heal(away)
    until(lambda: events('running') == ['elected old', 'unknown a', 'elected new'])
    until(lambda: events('fresh') == ['unknown a', 'elected new'])


def test_watch_repeats_an_unchanged_state_after_a_partition():
    away = follower()
    serving(DIRECT, 'value', 'same', kind='election', node=away % 3 + 1)
    watch('held', 'a', node=away)
    watch('free', 'b', node=away)
    until(lambda: lines('held') and lines('free'))
    group.cut(away)
    until(lambda: len(lines('held')) == len(lines('free')) == 2)
    group.heal(away)
    until(lambda: events('held') == ['elected same', 'unknown a', 'elected same'])
    until(lambda: events('free') == ['vacant b', 'unknown b', 'vacant b'])


def test_watch_adds_nothing_to_the_log_and_ends_with_its_group():
    node = follower()
    before = ctl('log', 'barrier', 'demo')
    watcher = watch('out', 'a', node=node)
    time.sleep(6)
    assert ctl('log', 'barrier', 'demo') == before
    assert events('out') == ['vacant a']
    group.stop(node)
    ends(watcher, 2)


def run(test):
    global group
    with tempfile.TemporaryDirectory() as directory, Sandbox() as group:
        os.chdir(directory)
        Path('server').write_text(SERVER)
        Path('server').chmod(0o755)
        try:
            test()
            return True
        except Exception:
            print(textwrap.indent(traceback.format_exc(), '# '), end='')
            return False
        finally:
            while started:
                with started.pop() as process:
                    if process.poll() is None:
                        signal_all(process, signal.SIGKILL)
            os.chdir('/')


def main():
    os.environ.update(LD_LIBRARY_PATH=str(BUILD), PATH=f'{BUILD}:{os.environ["PATH"]}')
    # A shell starts its background commands with these signals ignored.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGQUIT, signal.SIG_DFL)
    prefixes = tuple('test_' + prefix for prefix in sys.argv[2:] or [''])
    tests = {name: test for name, test in globals().items() if name.startswith(prefixes)}
    for number, (name, test) in enumerate(tests.items(), 1):
        result = 'ok' if run(test) else 'not ok'
        print(f'{result} {number} - {name[5:].replace("_", " ")}', flush=True)
    print(f'1..{len(tests)}')


main()
