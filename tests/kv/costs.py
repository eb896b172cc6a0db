# SPDX-License-Identifier: GPL-2.0
"""A benchmark of lists, watches and compaction. It counts the CPU time of one server."""

import functools
import os
import re

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from large import Start, lose_store
from meter import metered, settle
from rpc import Rpc
from servers import Etcd, Group, cpu_ms

MIB = 1 << 20


def cost(server, work):
    settle(server)
    before = cpu_ms(server)
    work(server)
    return cpu_ms(server) - before


def row(what, value, limit):
    with ktap.case(f"{what}: {value:.1f}, at most {limit:.1f}"):
        assert 0 < value <= limit


def longest_turn(server, work):
    """Return ms."""
    settle(server)
    server.meter.reset()
    work(server)
    settle(server)
    return server.meter.cpu / 1e6


def lists(keys, *requests, as_json=False):
    def work(server):
        with Crowd(server.url, 1) as crowd:
            for fields in requests:
                crowd[0].call("Range", PREFIX | fields, as_json=as_json)
                crowd.read_until(lambda call: call.ended)
            assert sum(call.keys for call in crowd[0].calls.values()) == keys

    return work


def small_values():
    with metered() as server:
        server.tool("--set", "history=0")
        last = fill(server, 200_000, 500)
        whole = lists(200_000, {})
        for what, work in (("a list of 100 MB", whole),
                           ("that list as JSON", lists(200_000, {}, as_json=True)),
                           ("keys_only", lists(200_000, {"keys_only": True}))):
            row(f"longest turn during {what}, ms", longest_turn(server, work), 10)
        pages = lists(200_000, *({"key": name(first), "limit": 500, "revision": last}
                                 for first in range(0, 200_000, 500)))
        row("200,000 keys in pages of 500, against three whole lists, ms", cost(server, pages),
            3 * cost(server, whole))
        for count in (200_000, 100_000):
            last = fill(server, count, 1)
        row("longest turn during a compaction of 300,000 changes, ms",
            longest_turn(server, lambda _: server.call("Compact", revision=last)), 10)


def atomic_steps():
    """spec/kv.rst has these figures. They must grow no faster than a sort."""
    def steps(count):
        with metered() as server:
            server.tool("--set", "history=0")
            fill(server, count, 100, lease=server.call("LeaseGrant", TTL=3600, ID=7)["ID"])
            ask = functools.partial(measure, server)
            newest = PREFIX | {"sort_target": 3, "sort_order": 2}
            times = {
                "a sort with a limit": ask("Range", limit=500, **newest),
                "a sort without one": ask("Range", **newest),
                "a Txn that lists": ask("Txn", success=[{"request_range": PREFIX}]),
                "the keys of a lease": ask("LeaseTimeToLive", ID=7, keys=True),
                "a revocation": ask("LeaseRevoke", ID=7),
            }
            fill(server, count, 100)
            return times | {"DeleteRange": ask("DeleteRange", **PREFIX)}

    def measure(server, method, **fields):
        return longest_turn(server, lambda _: server.call(method, **fields))

    small, large = steps(10_000), steps(100_000)
    for what in small:
        row(f"longest turn for {what}: 10,000 keys {small[what]:.1f} ms, 100,000 keys",
            large[what], 30 * small[what])


def large_values():
    with Group(2, log_size=None, words=["plaintext"]) as group:
        fill(group[1], 100_000, 2300)
        lose_store(group, 1)
        most = Start(group[1], 600).heap
        assert "loaded the snapshot" in group[1].said()
        with Crowd(group[1].url, 3) as crowd:
            for connection in crowd:
                connection.call("Range", PREFIX)
            for keys in range(1000, 100_001, 1000):
                crowd.read_until(lambda call: call.keys >= keys)
                most = max(most, heap(group[1]))
        row("heap during a load and three lists of 230 MB, MiB",
            most / MIB, 250 * 100_000 / MIB + 256)


def resuming_watches():
    def resume(server):
        with Crowd(server.url, 10) as crowd:
            for first, connection in enumerate(crowd):
                connection.call("Watch", *({"create_request": {"key": name(n), "start_revision": 2}}
                                           for n in range(5000 + first, 5300, 10)))
            crowd.read_until(lambda call: call.keys == 30)

    with Group(1, words=["plaintext"]) as group, Etcd() as etcd:
        for server in (group[1], etcd):
            fill(Rpc(server.url), 5300, 2048)
        row("300 watches resume over 5,000 changes, against etcd, ms", cost(group[1], resume),
            cost(etcd, resume))


for part in small_values, atomic_steps, large_values, resuming_watches:
    if re.search(os.environ["CASE"], part.__name__):
        part()
ktap.end()
