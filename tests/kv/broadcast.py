# SPDX-License-Identifier: GPL-2.0
"""broadcast.py COUNT SEED: readers that stop and return get each of COUNT values once, in order.

Each round appends values, and disturbs one node meanwhile. The cluster test "broadcast-faults" has
the faults that need the module. P22b
"""

import bisect
import contextlib
import os
import pathlib
import random
import re
import shutil
import signal
import statistics
import subprocess
import sys
import time

import ktap
from gateway import PATIENCE
from ktap import wait_for
from servers import Group

NODES = (1, 2, 3)
SEGMENT = 4 << 20       # the most bytes of a segment
ROUND = 250_000         # the most values of a round
RARE = 100              # values of the second topic in a round
TOP = pathlib.Path(__file__).resolve().parents[2]

# It prints what "log follow numbered" prints.
LIBRARY = """
import sys, paxos
class Reader(paxos.Application):
    topic, start = sys.argv[1], int(sys.argv[2])
    def apply(self, entry):
        print(entry.position.instance, entry.value.decode(), flush=True)
with paxos.Log('demo', Reader()) as log:
    log.wait()
"""


def read_peak(pid):
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) << 10


def number(segment):
    return int(segment.suffix[1:])


class Reader:
    """Stores its instance with its data. The values of a topic are the numbers from 1 on."""

    def __init__(self, run, topic, instance=0, value=0):
        self.run, self.topic, self.instance, self.value = run, topic, instance, value
        self.marks = [(instance, value)]    # places at which another reader can begin
        self.peak = 0

    def command(self):
        return ["paxosctl", "log", "follow", "demo", "topic", self.topic, "numbered",
                "from", str(self.instance + 1)]

    def take(self, lines):
        words = b"".join(lines).split()
        instances, values = list(map(int, words[::2])), list(map(int, words[1::2]))
        assert values == list(range(self.value + 1, self.value + len(lines) + 1)), \
            f"after {self.value} at instance {self.instance} come {values[:3]}...{values[-3:]}"
        assert self.instance < instances[0] and instances == sorted(set(instances))
        self.instance, self.value = instances[-1], values[-1]
        self.marks.append((self.instance, self.value))

    def read(self, node, value):
        """Read up to this value, and die with whatever the pipe still holds."""
        env = self.run.env(node, unprivileged=self.run.random.random() < 0.5)
        with subprocess.Popen(self.command(), env=env, stdout=subprocess.PIPE,
                              stderr=self.run.said) as process:
            try:
                while self.value < value:
                    signal.alarm(2 * PATIENCE)
                    lines = [process.stdout.readline()
                             for _ in range(min(value - self.value, 5000))]
                    assert lines[-1], f"the reader at node {node} ends with {process.wait()}"
                    self.take(lines)
                self.peak = read_peak(process.pid)
            finally:
                signal.alarm(0)
                process.kill()


class LibraryReader(Reader):
    def command(self):
        return [sys.executable, "-Bc", LIBRARY, self.topic, str(self.instance + 1)]


class Run:
    def __init__(self, group, seed):
        self.group, self.random = group, random.Random(seed)
        self.root = pathlib.Path(group.variables["PAXOS_SANDBOX"])
        self.home = pathlib.Path(group.dir.name)
        self.said = open(self.home / "said", "a+")
        self.appended = {"t": 0, "rare": 0}
        self.prompt, self.late = Reader(self, "t"), Reader(self, "t")
        self.rare = LibraryReader(self, "rare")
        self.helper_peak = 0

    def env(self, node, unprivileged=False):
        return self.group.env(node) | {
            "PAXOS_UNPRIVILEGED": str(int(unprivileged)), "PYTHONPATH": f"{TOP}/userspace/python",
            "LD_LIBRARY_PATH": os.path.dirname(shutil.which("paxosctl"))}

    def directory(self, node):
        return self.root / f"demo.node{node}"

    def segments(self, node):
        return sorted(self.directory(node).glob("segment.*"), key=number)

    def helpers(self):
        for name in pathlib.Path("/proc").glob("[0-9]*/comm"):
            with contextlib.suppress(OSError):
                if name.read_text() == "paxos-snapshot\n":
                    yield int(name.parent.name)

    @contextlib.contextmanager
    def own_disk(self, node):
        directory, old = self.directory(node), self.home / f"old.{node}"
        self.group.act("stop", node)
        directory.mkdir(exist_ok=True)
        mode = directory.stat().st_mode & 0o777
        shutil.copytree(directory, old, ignore=lambda _, names: [
            name for name in names if (directory / name).is_socket()])
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size=64G,mode={mode:o}", "none", directory],
                       check=True)
        try:
            shutil.copytree(old, directory, dirs_exist_ok=True)
            self.group.act("start", node)
            yield
        finally:
            subprocess.run(["umount", "--lazy", directory], check=True)

    def resize(self, node, size):
        subprocess.run(["mount", "-o", f"remount,size={size}", self.directory(node)], check=True)

    @contextlib.contextmanager
    def appending(self, node, topic, count):
        """After an unknown outcome the same command continues, as the manual says."""
        first, lines = self.appended[topic] + 1, self.home / f"{topic}.lines"
        lines.write_text("".join(map("{}\n".format, range(first, first + count))))
        state = self.home / f"{topic}.{first}"

        def start():
            with open(lines) as file:
                return subprocess.Popen(
                    ["paxosctl", "log", "append", "demo", "topic", topic, "state", state,
                     "timeout", str(1000 * PATIENCE), "-"],
                    env=self.env(node), stdin=file, stdout=self.said, stderr=self.said)

        with start() as process:
            try:
                yield process
                status = process.wait(10 * PATIENCE)
            finally:
                process.kill()
        assert status == 0 or status == 3 and start().wait() == 0, f"the append ends with {status}"
        self.appended[topic] += count

    def audit(self, node, paths):
        """Read the values of these segments. Each is named after one of its instances."""
        marks, reach = self.prompt.marks, SEGMENT // 64
        start = marks[max(bisect.bisect(marks, (number(paths[0]) - reach,)) - 1, 0)]
        end = marks[min(bisect.bisect(marks, (number(paths[-1]) + reach,)), len(marks) - 1)]
        Reader(self, "t", *start).read(node, end[1])

    def flip_bit(self, node, writer):
        path = self.random.choice(wait_for(lambda: self.segments(node)))
        with open(path, "r+b") as file:
            at = int(self.random.random() * path.stat().st_size)
            byte = os.pread(file.fileno(), 1, at)[0] ^ 1 << self.random.randrange(8)
            os.pwrite(file.fileno(), bytes([byte]), at)
        self.audit(node, [path])

    def fill_disk(self, node, writer):
        """The group must go on, and the node must get what it could not write."""
        self.resize(node, shutil.disk_usage(self.directory(node)).used + 4096)
        writer.wait(10 * PATIENCE)
        self.resize(node, "64G")

    def stop_node(self, node, writer):
        """The others trim what this node lacks."""
        self.group.act("stop", node)
        writer.wait(10 * PATIENCE)
        self.group.act("start", node)

    def lose_segments(self, node, writer):
        self.group.act("stop", node)
        paths = self.segments(node)
        paths = paths[self.random.randrange(len(paths)):][:30]
        for path in paths:
            path.unlink()
        self.group.act("start", node)
        self.audit(node, paths)

    def kill_helpers(self, node, writer):
        """Aim at the moment when a segment is half written."""
        new = self.directory(node) / "new-segment"
        while writer.poll() is None and not new.exists():
            time.sleep(0.0005)
        for pid in self.helpers():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def play(self, fault, count):
        victim, node = self.random.sample(NODES, 2)
        began = time.monotonic()
        with self.appending(node, "rare", RARE):
            pass
        with self.appending(node, "t", count) as writer:
            fault(victim, writer)
            # This one may be passed by a trim while it reads.
            self.prompt.read(node, self.appended["t"] + count)
        # Each node is complete before the next fault, which could else take the last copy.
        Reader(self, "t", *self.prompt.marks[-2 - count // 5000]).read(victim, self.prompt.value)
        self.late.read(self.random.choice(NODES),
                       self.random.randint(self.late.value, self.prompt.value))
        if self.random.random() < 0.5:
            self.rare.read(self.random.choice(NODES), self.appended["rare"])
        for pid in self.helpers():
            with contextlib.suppress(OSError, TypeError):
                self.helper_peak = max(self.helper_peak, read_peak(pid))
        ktap.note(f"{fault.__name__} at node {victim}: {self.prompt.value} values, "
                  f"{time.monotonic() - began:.1f} s")

    def time_search(self, node):
        """Return the median CPU time in which a reader gets its first value, in ms."""
        times = []
        for instance, _ in self.random.choices(self.prompt.marks[:-1], k=15):
            line = [*Reader(self, "t", instance).command(), "count", "1"]
            process = subprocess.Popen(line, env=self.env(node), stdout=subprocess.DEVNULL)
            _, process.returncode, usage = os.wait4(process.pid, 0)
            assert process.returncode == 0
            times.append(1000 * (usage.ru_utime + usage.ru_stime))
        return statistics.median(times)

    def measure(self):
        """Read the whole log at each node."""
        readers = [Reader(self, "t") for _ in NODES]
        for node, reader in zip(NODES, readers):
            reader.read(node, self.appended["t"])
            assert reader.instance == self.prompt.instance
        costs = {"reader": max(reader.peak for reader in readers), "helper": self.helper_peak,
                 "search": self.time_search(1)}
        ktap.note(f"{len(self.segments(1))} segments of "
                  f"{sum(path.stat().st_size for path in self.segments(1)) >> 20} MiB: {costs}")
        return costs

    def run(self, count):
        faults = [self.flip_bit, self.fill_disk, self.stop_node, self.lose_segments,
                  self.kill_helpers]
        cycles = max(2, -(-count // (ROUND * len(faults))))
        each = -(-count // (cycles * len(faults)))
        with self.appending(1, "t", 50_000):
            self.prompt.read(2, 50_000)
        for cycle in range(cycles):
            for fault in self.random.sample(faults, len(faults)):
                self.play(fault, each)
            if not cycle:
                first = self.measure()
        self.late.read(3, self.appended["t"])
        self.rare.read(3, self.appended["rare"])
        return first, self.measure()

    def describe(self):
        self.said.seek(0)
        return "\n".join([self.said.read()[-1500:], *(
            f"node {node}: {self.group.ctl(node, 'group', 'health', 'demo', check=False).stdout}\n"
            f"{(self.root / str(node) / 'service.log').read_text()[-1000:]}" for node in NODES)])


def give_up(*_):
    raise TimeoutError("the reader gets no value")


def main(count, seed):
    first = last = None
    signal.signal(signal.SIGALRM, give_up)
    with ktap.case(f"readers get each of {count} values once and in order, with seed {seed}"), \
            Group(start=False, words=["plaintext"]) as group, contextlib.ExitStack() as disks:
        run = Run(group, seed)
        for node in NODES:
            disks.enter_context(run.own_disk(node))
        try:
            first, last = run.run(count)
        except Exception:
            ktap.note(run.describe())
            raise
    if not last:
        ktap.end()
    with ktap.case("the memory of readers and of the snapshot process does not grow"):
        assert last["reader"] <= first["reader"] + SEGMENT // 4
        assert 0 < last["helper"] <= first["helper"] + SEGMENT
    with ktap.case("the time to find a position does not grow"):
        assert last["search"] <= 2 * first["search"]
    ktap.end()


main(*map(int, sys.argv[1:]))
