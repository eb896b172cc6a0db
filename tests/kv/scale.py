# SPDX-License-Identifier: GPL-2.0
"""A benchmark of stores as large as etcd's. It needs 30 GB of disk."""

import contextlib
import os
import subprocess
import tempfile
import time

import ktap
import room
from crowd import PREFIX, heap
from large import MIB, Start, Writers, fill, lose_store, read_back
from rpc import Rpc
from servers import Etcd, Group, Server, cpu_ms, etcdctl_line, ports, refuses

SMALL, LARGE = 200 * MIB, 1536 * MIB
LONG = 1800
seconds = {}    # of a rebuild, by its size
starts = {}     # likewise, by the kind of server and the size


def check_heap(start, count):
    assert start.heap <= 250 * count + 256 * MIB, start.heap


def save_snapshot(url):
    with tempfile.TemporaryDirectory() as home:
        subprocess.run(etcdctl_line(url, f"--command-timeout={LONG}s", "snapshot", "save",
                                    f"{home}/file"), check=True, capture_output=True)
        return os.path.getsize(f"{home}/file")


def time_start(server, size):
    """Restart the server, until it can answer a linearizable read."""
    server.stop()
    began = time.monotonic()
    server.launch()
    ktap.wait_for(server.is_ready, LONG)
    took = starts[type(server), size] = time.monotonic() - began
    ktap.note(f"{size // MIB} MiB: started in {took:.2f} s")


def rebuild(size):
    """Return the time, the three servers' CPU time and the new one's heap, for each byte."""
    group = Group(log_size="128M", words=["plaintext"])
    # An unprivileged program may save only 1 GiB in a sandbox, which has no "service allow".
    group.line.remove("unprivileged")
    with group:
        group[1].tool("--set", "quota=2G")
        count = fill(group[1], size)
        with Writers(group[1].rpc, group[2].rpc):
            lose_store(group, 3)
            before = cpu_ms(group[1]) + cpu_ms(group[2])
            start = Start(group[3], LONG)
            used = sum(map(cpu_ms, group.servers)) - before
            ktap.note(f"{size // MIB} MiB: rebuilt in {start.seconds:.1f} s, with {used:.0f} ms of "
                      f"CPU, a heap of {start.heap // MIB} MiB, probes in {start.silence:.2f} s")
            assert save_snapshot(group[1].url) > size
            for node in 1, 2, 3:
                assert b"log-size" not in group.ctl(node, "group", "health", "demo").stdout
        assert group[3].said().count("loaded the snapshot") == 1
        check_heap(start, count)
        time_start(group[3], size)
        assert "loaded the snapshot" not in group[3].said()
        read_back(group[3], count)
        seconds[size] = start.seconds
        return start.seconds / size, used / size, start.heap / size


def rebuild_under_writes_grows_linearly():
    for small, large in zip(rebuild(SMALL), rebuild(LARGE)):
        assert large <= 1.5 * small


def rebuild_etcd(size):
    """A new member gets a snapshot only if the leader has dropped the first entries."""
    def join(name):
        peer = f"http://127.0.0.1:{next(ports)}"
        # etcd takes a member only after five seconds with all others.
        ktap.wait_for(lambda: not subprocess.run(etcdctl_line(
            first.url, "member", "add", name, "--peer-urls", peer), capture_output=True).returncode)
        peers.append(f"{name}={peer}")
        member = Etcd(None, *options, "--name", name, "--listen-peer-urls", peer,
                      "--initial-advertise-peer-urls", peer, "--initial-cluster", ",".join(peers),
                      "--initial-cluster-state", "existing")
        stack.push(member)
        ktap.wait_for(member.is_ready, LONG)
        return member

    options = "--unsafe-no-fsync=false", f"--quota-backend-bytes={4 << 30}", "--snapshot-count=1000"
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(Etcd(None, *options))
        client, peers = Rpc(first.url), [f"default={first.peer}"]
        fill(client, size)
        for _ in range(6000):
            client.call("DeleteRange", key=b"absent")
        with Writers(client, Rpc(join("second").url)):
            began = time.monotonic()
            third = join("third")
            took = time.monotonic() - began
            ktap.note(f"{size // MIB} MiB: rebuilt in {took:.1f} s")
            assert save_snapshot(first.url) > size
        time_start(third, size)
    return took


def rebuild_is_timed_beside_etcd():
    """The aim is twice etcd's time. The large store misses that, so its limit shows regressions."""
    small, large = (seconds[size] / rebuild_etcd(size) for size in (SMALL, LARGE))
    assert small <= 2 and large <= 3.5, (small, large)


def large_store_starts_about_as_fast_as_etcd():
    assert starts[Server, LARGE] <= 1.2 * starts[Etcd, LARGE], starts


def full_store_is_read_back_after_a_restart():
    with Group(1, log_size="128M") as group:
        server = group[1]
        server.tool("--set", "quota=8G")
        # The quota also counts the keys and 64 bytes for each.
        count = fill(server, 8140 * MIB)
        used = int(server.tool("--show").split()[5])
        assert used > 8180 * MIB
        server.stop()
        start = Start(server, LONG)
        ktap.note(f"{used // MIB} MiB in a file of {server.file.stat().st_size // MIB} MiB: "
                  f"started in {start.seconds:.1f} s, with a heap of {start.heap // MIB} MiB, "
                  f"probes in {start.silence:.2f} s")
        assert start.loading and "rebuilding" not in server.said()
        check_heap(start, count)
        read_back(server, count)
        assert "too large" in refuses(8, None, server.call, "Range", **PREFIX).text


def scattered_compaction_takes_little_disk_and_heap():
    group = Group(1, log_size="128M")
    group.line.remove("unprivileged")
    with group:
        server = group[1]
        server.tool("--set", "quota=2G")
        room.scatter(server, 356_000)
        room.flush(server)
        size, heaps = room.size(server), [heap(server)]
        room.compact(server)
        ktap.wait_for(lambda: heaps.append(heap(server)) or
                      not server.metric("paxos_kv_compacting"), LONG)
        on_disk, in_heap = room.size(server) - size, max(heaps) - heaps[0]
        ktap.note(f"a file of {size // MIB} MiB grows by {on_disk / MIB:.0f} MiB, and the heap by "
                  f"{in_heap / MIB:.0f} MiB")
        assert on_disk <= 32 * MIB and in_heap <= 64 * MIB


ktap.run([rebuild_under_writes_grows_linearly, rebuild_is_timed_beside_etcd,
          large_store_starts_about_as_fast_as_etcd, full_store_is_read_back_after_a_restart,
          scattered_compaction_takes_little_disk_and_heap])
