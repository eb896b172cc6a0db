# SPDX-License-Identifier: GPL-2.0
"""A large store is rebuilt under writes. Here a slow save stands for the size; see scale.py."""

import concurrent.futures
import hashlib
import itertools
import shutil
import signal
import threading
import time

import ktap
from crowd import PREFIX, heap, name
from gateway import PATIENCE, Gateway
from rpc import methods
from servers import Group, ask, preload

MIB = 1 << 20
VALUE = 16_000
RATE = 200
TTL = 10


def value(number):
    return hashlib.sha256(name(number)).digest() * (VALUE // 32)


def fill(client, size):
    """Return the number of keys."""
    def send(first):
        client.call("Txn", success=[{"request_put": {"key": name(number), "value": value(number)}}
                                    for number in range(first, min(first + 64, count))])

    count = size // VALUE
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        list(pool.map(send, range(0, count, 64)))
    return count


def read_back(client, count):
    for first in range(0, count, 500):
        page = client.call("Range", **PREFIX | {"key": name(first), "limit": 500})
        assert page["count"] == count - first
        assert [(kv["key"], kv["value"]) for kv in page["kvs"]] == \
            [(name(number), value(number)) for number in range(first, min(first + 500, count))]


class Writers(threading.Thread):
    """Puts of 2 KiB at a fixed rate, which must succeed, and a lease that must last."""

    def __init__(self, *clients):
        super().__init__()
        self.clients, self.ending, self.calls, self.longest = clients, threading.Event(), [], 0

    def __enter__(self):
        self.lease = ask(self.clients[0], "LeaseGrant", TTL=TTL)["ID"]
        self.renewals = self.clients[0].stream("LeaseKeepAlive")
        self.start()
        return self

    def run(self):
        path, request, _ = methods()["Put"]
        puts = [client.channel.unary_unary(path) for client in self.clients]
        began = time.monotonic()
        for number in itertools.count():
            if self.ending.wait(began + number / RATE - time.monotonic()):
                return
            if number % RATE == 0:
                self.renewals.send(ID=self.lease)
            data = request(key=b"live/%d" % (number % 100), value=bytes(2048)).SerializeToString()
            sent = time.monotonic()
            self.calls.append(puts[number % len(puts)].future(data, PATIENCE))
            self.calls[-1].add_done_callback(lambda _, sent=sent: self.note(sent))

    def note(self, sent):
        self.longest = max(self.longest, time.monotonic() - sent)

    def __exit__(self, failure, *_):
        self.ending.set()
        self.join()
        failed = [call.exception().details() for call in self.calls if call.exception()]
        self.renewals.close()
        ktap.note(f"{len(self.calls)} Puts, {len(failed)} failed, the longest {self.longest:.3f} s")
        if not failure:
            assert not failed, set(failed)
            assert self.clients[0].call("LeaseTimeToLive", ID=self.lease)["TTL"] > 0


class Start:
    """Start a server, and probe it until it is ready."""

    def __init__(self, server, seconds, prefix=()):
        began, self.heap, self.loading, self.silence = time.monotonic(), 0, 0, 0
        server.launch(prefix=prefix)
        ktap.wait_for(lambda: server.is_ready("/livez"))
        ktap.wait_for(lambda: self.probe(server), seconds)
        self.seconds = time.monotonic() - began

    def probe(self, server):
        began = time.monotonic()
        status, body = Gateway(server.url).request("/readyz?exclude=linearizable_read")
        self.silence = max(self.silence, time.monotonic() - began)
        self.heap = max(self.heap, heap(server))
        self.loading += b"loading its store" in body
        return status == 200


def lose_store(group, node):
    group[node].stop(signal.SIGKILL)
    shutil.rmtree(group[node].data)


def server_is_rebuilt_under_writes_from_a_slow_save():
    """The save and the load each take longer than a request may wait, and than the lease lasts."""
    # The rebuild takes over 32 s, and the writes fill three quarters of this log in 70 s.
    with Group(log_size="80M", start=False) as group:
        slow = [*preload(group.dir.name, "slow.c"), f"RATE={5 * MIB}"]
        for server in group.servers:
            server.launch(prefix=slow)
        for server in group.servers:
            ktap.wait_for(server.is_ready)
        group[1].tool("--set", "quota=2G")
        count = fill(group[1], 64 * MIB)
        with Writers(group[1].rpc, group[2].rpc):
            lose_store(group, 3)
            start = Start(group[3], 4 * PATIENCE, slow)
        assert start.seconds > 2 * TTL and "loaded the snapshot" in group[3].said()
        assert start.loading > 20 and start.silence < 3, vars(start)
        read_back(group[3], count)
        assert f"quota {2 << 30}" in group[3].tool("--show")


if __name__ == "__main__":
    ktap.run([server_is_rebuilt_under_writes_from_a_slow_save])
