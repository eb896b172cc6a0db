# SPDX-License-Identifier: GPL-2.0
"""Saves, transfers and loads under writes, while their disks hang. P22"""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import tempfile
import threading
import time

import crowd
import ktap
from ktap import wait_for
from servers import Group, preload

LOG, VALUE = 9 << 20, 120_000
SAVE, TRANSFER, LOAD = "received", "partial", "store.mdb.loaded"  # the file that each flushes
NEED_GAP = 6  # seconds for which a mere request holds the trim


class Gated(Group):
    def __init__(self, gates):
        super().__init__()
        self.gates = pathlib.Path(gates)
        self.line = [*preload(gates, "gates.c"), f"GATES={gates}", *self.line]
        self.written = 0

    def hang(self, file):
        (self.gates / file).touch()

    def await_hang(self, file):
        wait_for((self.gates / f"{file}.reached").exists)

    def release(self, file):
        (self.gates / file).unlink()

    def put(self):
        self[1].call("Put", key=b"last", value=b"%d" % (self.written + 1))
        self.written += 1

    def write(self, logs):
        """Fill the log, but not the store. No write may fail, and no node may stay behind."""
        for _ in range(int(logs * LOG / VALUE)):
            self[1].call("Txn", compare=[{"key": bytes(VALUE)}],
                         success=[{"request_delete_range": {"key": b"absent"}}])
            time.sleep(0.01)
        self.put()
        last = self.prefix(1)
        wait_for(lambda: all(row["prefix"] >= last for row in self.nodes()), 10)

    @contextlib.contextmanager
    def writing(self):
        ended = threading.Event()

        def write():
            while not ended.is_set():
                self.write(0.1)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield
            finally:
                ended.set()
            writer.result()

    def fault(self, node, name):
        [health] = json.loads(self.ctl(node, "-j", "group", "health", "demo", check=False).stdout)
        return next((fault for fault in health["faults"] if fault["id"] == name), None)

    def lose_store(self, node):
        self[node].stop()
        shutil.rmtree(self[node].data)
        self[node].launch()

    def await_store(self, node):
        wait_for(self[node].is_ready)
        assert self[node].call("Range", key=b"last")["kvs"][0]["value"] == b"%d" % self.written

    def said(self, node):
        return pathlib.Path(self.variables["PAXOS_SANDBOX"], str(node), "service.log").read_text()

    def fetches(self, node):
        """Return the instance and the source of each transfer."""
        return [(int(instance), int(source)) for instance, source in
                re.findall(r"fetches .*instance (\d+) from node (\d+)", self.said(node))]

    def snapshots(self):
        """Return the instances of the nodes' saved states."""
        shown = [self.ctl(node, "-j", "snapshot", "show", "file",
                          f"{self.variables['PAXOS_SANDBOX']}/demo.node{node}/snapshot",
                          check=False).stdout for node in (1, 2, 3)]
        return [json.loads(text)[0]["instance"] if text else 0 for text in shown]

    def warnings(self, node):
        return self.ctl(node, "group", "health", "demo", check=False).stderr.decode()


@contextlib.contextmanager
def trimmed():
    with tempfile.TemporaryDirectory() as gates, Gated(gates) as group:
        crowd.fill(group[1], 50, VALUE)
        group.write(1)
        wait_for(lambda: all(row["trim"] for row in group.nodes()))
        try:
            yield group
        except Exception:
            ktap.note(group.nodes())
            for node in (1, 2, 3):
                ktap.note(f"node {node} has said:\n{group.said(node)[-1500:]}")
            raise
        finally:
            for file in (SAVE, TRANSFER, LOAD):
                (group.gates / file).unlink(missing_ok=True)


@contextlib.contextmanager
def rebuild_hangs_in(file):
    with trimmed() as group:
        group.hang(file)
        group.lose_store(3)
        group.await_hang(file)
        yield group


def writes_win(file):
    with rebuild_hangs_in(file) as group:
        group.write(3)
        group.release(file)
        group.await_store(3)
        size = wait_for(lambda: re.search(r"has not lasted.*log-size (\d+)M", group.warnings(3)))
        assert 3 * LOG <= int(size[1]) << 20 <= 32 * LOG, size[0]


def writes_pass_a_slow_save():
    writes_win(SAVE)


def writes_pass_a_slow_transfer():
    writes_win(TRANSFER)


def writes_pass_a_slow_load():
    writes_win(LOAD)


def both_keep(file):
    """The writes nearly fill the three quarters of the log that a rebuild may use."""
    with rebuild_hangs_in(file) as group:
        time.sleep(NEED_GAP + 1)
        group.write(0.7)
        time.sleep(2)
        trims = [row["trim"] for row in group.nodes()]
        group.release(file)
        group.await_store(3)
        [(state, source)] = group.fetches(3)
        assert max(trims[source - 1], trims[2]) <= state < trims[2 - source], (state, trims)
        assert sorted(group.snapshots()) == [0, state, state]
        assert group[3].said().count("loaded the snapshot") == 1
        wait_for(lambda: all(row["trim"] > state for row in group.nodes()))


def both_keep_the_entries_during_a_save():
    both_keep(SAVE)


def both_keep_the_entries_during_a_transfer():
    both_keep(TRANSFER)


def both_keep_the_entries_during_a_load():
    both_keep(LOAD)


def futile_rebuild_pauses_until_the_writes_end():
    with rebuild_hangs_in(TRANSFER) as group:
        with group.writing():
            wait_for(lambda: group.nodes()[2]["trim"] > group.fetches(3)[0][0])
            group.release(TRANSFER)
            fault = wait_for(lambda: group.fault(3, "log-short"))
            assert len(group.fetches(3)) == 1
        assert re.search(r"log-size \d+M", fault["fault"]), fault
        group.await_store(3)


ktap.run([
    writes_pass_a_slow_save, writes_pass_a_slow_transfer, writes_pass_a_slow_load,
    both_keep_the_entries_during_a_save, both_keep_the_entries_during_a_transfer,
    both_keep_the_entries_during_a_load, futile_rebuild_pauses_until_the_writes_end,
])
