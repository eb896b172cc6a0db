# SPDX-License-Identifier: GPL-2.0
"""Defragment, the hashes, and the files of "etcdctl snapshot save"."""

import concurrent.futures
import contextlib
import itertools
import os
import signal
import subprocess
import threading

import ktap
from gateway import Gateway
from ktap import wait_for
from rpc import Rpc
from servers import Etcd, Group, refuses

MIB = 1 << 20
ALL = {"key": b"\0", "range_end": b"\0"}


def fill(server, prefix, megabytes):
    for batch in range(megabytes):
        server.call("Txn", success=[
            {"request_put": {"key": b"%s%d.%d" % (prefix, batch, n), "value": os.urandom(16000)}}
            for n in range(64)])


def delete_and_compact(server, prefix):
    answer = server.call("DeleteRange", key=prefix, range_end=prefix + b"\xff")
    server.call("Compact", revision=answer["header"]["revision"], physical=True)


def everything(server, **fields):
    return server.call("Range", **ALL, **fields).get("kvs", [])


@contextlib.contextmanager
def load(server, compacts=True):
    """Keep writing, deleting and compacting. The keys "left" and "right" are always equal."""
    client, stop = Rpc(server.url), threading.Event()

    def write():
        for n in itertools.count():
            lease = client.call("LeaseGrant", TTL=600)["ID"]
            revision = client.call("Txn", success=[
                {"request_put": {"key": key, "value": b"%d" % n}} for key in (b"left", b"right")
            ] + [{"request_put": {"key": b"z%d" % n, "lease": lease}},
                 {"request_delete_range": {"key": b"kept0.%d" % (n % 64)}}])["header"]["revision"]
            if n % 2:
                client.call("LeaseRevoke", ID=lease)
            if compacts:
                client.call("Compact", revision=revision)
            if stop.is_set():
                return

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            wait_for(lambda: server.call("Range", key=b"left").get("kvs"))
            yield
        finally:
            stop.set()
        writer.result()


def restarts_from_its_file(server):
    server.stop(signal.SIGKILL)
    server.start()
    return "rebuilding" not in server.said() and "snapshot" not in server.said()


def defragment_gives_space_back():
    with Etcd() as etcd, Group(1) as group:
        server = group[1]
        for kind in (Rpc, Gateway):
            assert kind(etcd.url).call("Defragment") == kind(server.url).call("Defragment")
        fill(server, b"gone", 8)
        fill(server, b"kept", 1)
        wait_for(lambda: server.file.stat().st_size > 9 * MIB)
        delete_and_compact(server, b"gone")
        before = everything(server)
        assert "Finished defragmenting" in server.etcdctl("defrag")
        assert server.file.stat().st_size < 1.5 * MIB and os.listdir(server.data) == ["store.mdb"]
        with open(f"/proc/{server.process.pid}/maps") as maps:
            assert not [line for line in maps if "store.mdb (deleted)" in line]
        assert everything(server) == before
        assert restarts_from_its_file(server) and everything(server) == before


def defragment_goes_in_steps_beside_writes():
    with Group(2, log_size="64M") as group:
        fill(group[1], b"kept", 30)
        with load(group[1]), concurrent.futures.ThreadPoolExecutor() as pool:
            for _ in range(2):
                list(pool.map(group[1].call, ["Defragment"] * 2))
        assert restarts_from_its_file(group[1]) and everything(group[1]) == everything(group[2])


def defragment_without_room_changes_nothing():
    with Group(1, start=False) as group:
        server = group[1]
        server.data.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=6M", "none", server.data], check=True)
        try:
            server.data.joinpath("store.mdb.packed").write_text("left by a crash")
            server.start()
            fill(server, b"kept", 4)
            assert "No space left" in refuses(8, None, server.call, "Defragment").text
            assert os.listdir(server.data) == ["store.mdb"] and len(everything(server)) == 256
            subprocess.run(["mount", "-o", "remount,size=32M", server.data], check=True)
            server.call("Defragment")
        finally:
            subprocess.run(["umount", "--lazy", server.data], check=True)


ktap.run([defragment_gives_space_back, defragment_goes_in_steps_beside_writes,
          defragment_without_room_changes_nothing])
