# SPDX-License-Identifier: GPL-2.0
"""The hosts of the test "mishaps", laid out as in joined.sh below the working directory.

A process start is the main cost in an emulated guest, so this process enters a host's namespace
itself, and starts each program without a shell.
"""

import ctypes
import json
import os
import select
import signal
import subprocess
import time

GROUP = "g"
WORK = os.getcwd()
LIBC = ctypes.CDLL(None, use_errno=True)
BIN = os.path.dirname(next(path for folder in os.get_exec_path()
                           if os.path.exists(path := f"{folder}/paxosctl")))
TRANSCRIPT = open("commands", "a", buffering=1)


class Failure(Exception):
    pass


def record(text):
    print(f"{time.monotonic():.3f} {text}", file=TRANSCRIPT)


def delete(path):
    if os.path.isdir(path) and not os.path.islink(path):
        for name in os.listdir(path):
            delete(f"{path}/{name}")
        os.rmdir(path)
    elif os.path.lexists(path):
        os.unlink(path)


class Process:
    """A program on a host. Its output goes to memory, or to the end of the file `log`."""

    def __init__(self, host, words, stdin=None, log=None):
        self.name = f"{host}# {words}"
        self.status = None
        if log:
            self.files = [open(log, "a+")] * 2
        else:
            self.files = [open(os.memfd_create("output"), "a+") for _ in range(2)]
        fds = stdin, self.files[0].fileno(), self.files[1].fileno()
        argv = words.split()
        if LIBC.setns(host.netns, 0):
            raise OSError(ctypes.get_errno(), "setns")
        self.pid = os.posix_spawn(
            f"{BIN}/{argv[0]}", argv, host.environment, setsigdef=[signal.SIGPIPE],
            file_actions=[(os.POSIX_SPAWN_DUP2, fd, i) for i, fd in enumerate(fds) if fd])
        self.ended = os.pidfd_open(self.pid)

    def wait(self, seconds):
        """Return whether the process has ended."""
        if self.status is None and select.select([self.ended], [], [], max(seconds, 0))[0]:
            self.status = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
            os.close(self.ended)
        return self.status is not None

    def end(self, how=signal.SIGKILL):
        if self.status is None:
            os.kill(self.pid, how)
        if not self.wait(60):
            raise Failure(f"{self.name}: does not end")

    def read(self, stream, tail=1 << 30):
        fd = self.files[stream].fileno()
        size = os.fstat(fd).st_size
        return os.pread(fd, min(size, tail), max(size - tail, 0)).decode(errors="replace")

    @property
    def out(self):
        return self.read(0)

    @property
    def json(self):
        return json.loads(self.out)[0]

    def __str__(self):
        text = f"{self.name} => {self.status}: {self.read(0, 600)}{self.read(1, 900)}"
        return " ".join(text.split())


class Host:
    def __init__(self, number):
        self.number = number
        self.address = f"10.0.0.{number}"
        self.etc, self.disk = f"{WORK}/etc.{number}", f"{WORK}/disk/{number}"
        self.store = f"{self.disk}/ledger"      # of an application with durable positions
        self.netns = os.open(f"/run/netns/n{number}", os.O_RDONLY)
        self.environment = {"PAXOS_CONFIG_DIR": self.etc, "PAXOS_STATE_DIR": self.disk,
                            "PAXOS_RUN_DIR": f"{WORK}/sockets.{number}"}
        self.service = self.application = None

    def __repr__(self):
        return str(self.number)

    def ctl(self, words):
        process = Process(self, f"paxosctl {words}")
        if not process.wait(150):
            raise Failure(f"{process}: hangs")
        return process

    def ask(self, words):
        """Return the first object that a command prints, or {} if it fails."""
        process = self.ctl(f"-j {words} {GROUP}")
        return {} if process.status else process.json

    def is_empty(self):
        return not (os.path.exists(f"{self.etc}/service/{GROUP}.conf") or
                    os.path.exists(f"{self.disk}/{GROUP}.journal"))

    def boot(self):
        self.service = Process(self, "paxosctl service run", log=f"helper.{self}")

    def halt(self):
        self.stop_application()
        if self.service:
            self.service.end(signal.SIGTERM)
        self.service = None

    def lose_disk(self, with_etc):
        self.halt()
        self.ctl(f"group del {GROUP} force")
        delete(self.disk)
        if with_etc:
            delete(self.etc)

    def keep_application(self, durable):
        """Start the application if it does not run, as a unit with Restart= would."""
        if not self.application or self.application.wait(0):
            self.application = Process(self, f"ledger {GROUP} {self.store * durable}",
                                       log=f"application.{self}")

    def stop_application(self):
        if self.application:
            self.application.end()
        self.application = None


def cut_power(hosts):
    """The hosts share a disk, and lose what they have not flushed to it."""
    def run(*words):
        return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout

    def switch(table):
        run("dmsetup", "load", "disk1", "--table", table)
        run("dmsetup", "resume", "--nolockfs", "disk1")

    table = run("dmsetup", "table", "disk1").strip()
    switch(f"0 {table.split()[1]} error")
    for host in hosts:
        host.stop_application()
        host.service.end()
    for host in hosts:
        host.ctl(f"group del {GROUP} force")
    # The jobs of a killed service end a moment later.
    for _ in range(300):
        if not subprocess.run(["umount", f"{WORK}/disk"], capture_output=True).returncode:
            break
        time.sleep(0.1)
    else:
        raise Failure("the disk stays in use after the power cut")
    switch(table)
    run("mount", "/dev/mapper/disk1", f"{WORK}/disk")


class Writer:
    """Proposes numbered values at a host, one each `gap` seconds, while the caller waits."""

    def __init__(self, host, numbers, length, gap):
        self.values = [f"{number} ".ljust(length, "x") for number in numbers]
        self.gap, self.sent, self.due = gap, 0, 0
        source, self.pipe = os.pipe()
        self.process = Process(host, f"paxosctl propose {GROUP} - timeout 8000", stdin=source)
        os.close(source)

    def send(self):
        try:
            os.write(self.pipe, f"{self.values[self.sent]}\n".encode())
            self.sent += 1
        except BrokenPipeError:
            del self.values[self.sent:]
        self.due = time.monotonic() + self.gap

    def wait(self, process, seconds):
        """Like process.wait()."""
        end = time.monotonic() + seconds
        while self.sent < len(self.values) and self.due < end:
            if process.wait(self.due - time.monotonic()):
                return True
            self.send()
        return process.wait(end - time.monotonic())

    def finish(self):
        """Send the rest. Return the acknowledged values by their instance."""
        while self.sent < len(self.values):
            self.send()
        os.close(self.pipe)
        if not self.process.wait(150):
            raise Failure(f"{self.process}: hangs")
        instances = [int(word) for word in self.process.out.split()[1::2]]
        record(f"{self.process.name}: {len(instances)} of {self.sent} values, at {instances[:1]} "
               f"to {instances[-1:]} {self.process.read(1)}")
        return dict(zip(instances, self.values))
