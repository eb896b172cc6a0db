# SPDX-License-Identifier: GPL-2.0
"""A single server whose loop turns.c measures."""

import contextlib
import ctypes
import mmap
import os
import pathlib
import tempfile
import time

import ktap
from servers import Group, certify, cpu_ms, preload

TLS_URL = "https://127.0.0.1:2379"


class Meter(ctypes.Structure):
    """The first four fields are the most of any turn."""
    _fields_ = [(name, ctypes.c_int64) for name in
                ("cpu", "bytes", "faults", "handshakes", "turns", "ns_per_byte", "unmap")]

    def reset(self, ns_per_byte=0):
        self.ns_per_byte = ns_per_byte
        self.cpu = self.bytes = self.faults = self.handshakes = self.turns = 0


def settle(server):
    while True:
        before = cpu_ms(server)
        time.sleep(1.2)
        if cpu_ms(server) - before < 15:
            return


def flush(server):
    """Wait until the records are in the file, where alone the meter counts their bytes."""
    server.call("Compact", revision=2, physical=True)


def tls_options(home):
    certify(home, "ca")
    certify(home, "server", "ca")
    return "--listen", TLS_URL, "--cert", f"{home}/server.pem", "--key", f"{home}/server.key"


@contextlib.contextmanager
def metered(tls=False):
    with Group(1, log_size=None, start=False) as group, tempfile.NamedTemporaryFile() as file:
        server, home = group[1], group.dir.name
        file.truncate(ctypes.sizeof(Meter))
        server.meter = Meter.from_buffer(mmap.mmap(file.fileno(), 0))
        server.launch(*(tls_options(home) if tls else ()),
                      prefix=[*preload(home, "turns.c"), f"TURNS={file.name}"])
        ktap.wait_for(server.is_ready)
        yield server


def evict(server):
    """Drop the store from the page cache."""
    server.meter.unmap = 1
    ktap.wait_for(lambda: not server.meter.unmap)
    with open(server.file, "rb") as file:
        os.fsync(file.fileno())
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def disk_reads(server):
    """Return the bytes that all threads have read from the disk, and their major page faults."""
    process = pathlib.Path("/proc", str(server.process.pid))
    return (int((process / "io").read_text().split("read_bytes:")[1].split()[0]),
            int((process / "stat").read_text().rpartition(")")[2].split()[9]))
