# SPDX-License-Identifier: GPL-2.0
"""The work in one turn of the loop is bounded and shared (E18). The cases count, and time nothing.

Some make each record so slow to read that a turn has time for only one step, on any host.
"""

import contextlib
import functools
import os
import pathlib
import random
import re
import signal
import socket
import ssl
import tempfile

import ktap
from crowd import PREFIX, Connection, Crowd, fill, name
from gateway import PATIENCE
from meter import TLS_URL, disk_reads, evict, flush, metered, settle
from servers import events, refuses

KIB = 1024
SLOW = 1000     # ns for each byte, so that one record takes longer than any turn
KEYS = 20_000

# Debian 13 keeps /tmp in memory.
tempfile.tempdir = "/var/tmp"


def client_context(server):
    context = ssl.create_default_context(cafile=f"{server.group.dir.name}/ca.pem")
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    context.set_alpn_protocols(["h2"])
    return context


@contextlib.contextmanager
def stopped(server):
    """The server finds all input of this block at once."""
    server.process.send_signal(signal.SIGSTOP)
    status = pathlib.Path(f"/proc/{server.process.pid}/status")
    ktap.wait_for(lambda: "(stopped)" in status.read_text())
    yield
    server.meter.reset(server.meter.ns_per_byte)
    server.process.send_signal(signal.SIGCONT)


def read_all(server, **fields):
    with Crowd(server.url, 1) as crowd:
        call = crowd[0].call("Range", PREFIX | fields)
        crowd.read_until(lambda call: call.ended)
    return call.keys


def read_as_txn(server):
    return len(server.call("Txn", success=[{"request_range": PREFIX}])
               ["responses"][0]["response_range"]["kvs"])


def read_pages(server):
    key, count = PREFIX["key"], 0
    while True:
        page = server.call("Range", key=key, range_end=PREFIX["range_end"], limit=500)
        key, count = page["kvs"][-1]["key"] + b"\0", count + len(page["kvs"])
        if not page.get("more"):
            return count


def save(server):
    server.etcdctl("snapshot", "save", f"{server.group.dir.name}/saved")


def replay(server, count):
    with Crowd(server.url, 1) as crowd:
        crowd[0].call("Watch", {"create_request": PREFIX | {"start_revision": 2}})
        crowd.read_until(lambda call: call.keys == count)


def tls_takes_as_few_turns_as_tcp():
    def turns(connection):
        connection.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for count in 1, 200:
            with stopped(server):
                calls = [connection.call("Range", {"key": b"k", "serializable": True})
                         for _ in range(count)]
            while not all(call.ended for call in calls):
                connection.read()
        connection.socket.close()
        return server.meter.turns

    with metered(tls=True) as server:
        plain, secure = turns(Connection(server.url)), \
            turns(Connection(TLS_URL, client_context(server)))
        assert secure <= plain + 20, (secure, plain)


def handshakes_take_a_turn_each():
    with metered(tls=True) as server, contextlib.ExitStack() as stack:
        context = client_context(server)
        server.meter.reset(SLOW)
        sockets = [stack.enter_context(context.wrap_socket(
            socket.create_connection(("127.0.0.1", 2379)), server_hostname="127.0.0.1",
            do_handshake_on_connect=False)) for _ in range(50)]
        settle(server)
        with stopped(server):
            for each in sockets:
                each.setblocking(False)
                with contextlib.suppress(ssl.SSLWantReadError):
                    each.do_handshake()
        for each in sockets:
            each.settimeout(PATIENCE)
            each.do_handshake()
        assert server.meter.handshakes == 1, server.meter.handshakes


def steps_end_with_the_turn():
    """A Range is first tried as a short one of 15 KiB, and a message of events is not divided."""
    with metered() as server:
        for number in range(100):
            server.call("Put", key=name(number), value=bytes(2500))
        flush(server)
        for what, work, most in (("list", read_all, 24 * KIB), ("Txn", read_as_txn, 24 * KIB),
                                 ("snapshot", save, 6 * KIB),
                                 ("HashKV", lambda _: server.call("HashKV"), 6 * KIB),
                                 ("Hash", lambda _: server.call("Hash"), 6 * KIB),
                                 ("watch", functools.partial(replay, count=100), 40 * KIB)):
            server.meter.reset(SLOW)
            work(server)
            assert 0 < server.meter.bytes <= most, (what, server.meter.bytes)


def connection_with_many_lists_gets_one_share():
    with metered() as server, Crowd(server.url, 2) as crowd:
        fill(server, 100, 2500)
        flush(server)
        server.meter.reset(SLOW)
        with stopped(server):
            many = [crowd[0].call("Range", PREFIX) for _ in range(20)]
            single = crowd[1].call("Range", PREFIX)
        crowd.read_until(lambda _: single.ended)
        assert single.keys == 100 and sum(call.keys for call in many) < 10 * 100


def single_read_overtakes_a_burst_of_another_connection():
    with metered() as server, Crowd(server.url, 2) as crowd:
        fill(server, 1, 2500)
        for connection in crowd:
            connection.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        flush(server)
        server.meter.reset(2 * SLOW)
        with stopped(server):
            burst = [crowd[0].call("Range", {"key": name(0)}) for _ in range(400)]
            single = crowd[1].call("Range", {"key": name(0)})
        crowd.read_until(lambda _: single.ended)
        assert single.keys == 1 and sum(call.keys for call in burst) < 300
        crowd.read_until(lambda call: call.ended)
        assert server.meter.bytes < 4 * 2500, server.meter.bytes


def watch_stream_ends_between_two_messages():
    """Within a message, the server could only reset the stream."""
    with metered() as server:
        for number in range(100):
            server.call("Put", key=name(number), value=bytes(2500))
        flush(server)
        server.meter.reset(10 * SLOW)
        stream = server.rpc.watch(start_revision=2, **PREFIX)
        events(stream, 1)
        server.stop()
        refuses(14, None, events, stream, 100)


def writer_waits_for_its_events():
    """The meter counts only the previous value, which comes from the file."""
    with metered() as server, Crowd(server.url, 1) as crowd:
        fill(server, 1, 2500)
        call = crowd[0].call("Watch", *[{"create_request": PREFIX | {"prev_kv": True}}] * 40)
        ktap.wait_for(lambda: server.metric("etcd_debugging_mvcc_watcher_total") == 40)
        flush(server)
        server.meter.reset(SLOW)
        fill(server, 1, 2500)
        crowd.read_until(lambda _: call.keys == 2 * 40)
        assert server.meter.bytes >= 20 * 2500, server.meter.bytes


def cold_reads():
    """Each of its checks is a case of its own."""
    def cold(work):
        """Return the result, the bytes from the disk, and the page faults."""
        evict(server)
        server.meter.reset()
        before = disk_reads(server)
        result = work(server)
        read, faults = (now - old for now, old in zip(disk_reads(server), before))
        if not read:
            raise ktap.Skip(f"{tempfile.tempdir} is not on a disk")
        return result, read, faults

    def get_some(_):
        for number in draw.sample(range(KEYS), 200):
            server.call("Range", key=name(number))

    draw = random.Random(1)
    with metered() as server:
        numbers = draw.sample(range(KEYS), KEYS)
        for first in range(0, KEYS, 100):
            server.call("Txn", success=[
                {"request_put": {"key": name(number), "value": bytes(draw.randint(KIB, 4 * KIB))}}
                for number in numbers[first:first + 100]])
        server.call("Put", key=b"long", value=bytes(1000 * KIB))
        flush(server)
        with ktap.case("a cold Get reads only its pages"):
            _, read, _ = cold(get_some)
            assert read < 200 * 16 * KIB, read
        with ktap.case("a long value takes no fault for each page"):
            _, read, faults = cold(lambda _: server.call("Range", key=b"long"))
            assert read < 1200 * KIB and faults < 50, (read, faults)
        with ktap.case("a first page reads little, in short turns"):
            page, read, _ = cold(lambda _: server.call("Range", limit=500, **PREFIX))
            assert read < 8 * sum(len(kv["value"]) for kv in page["kvs"]), read
            assert server.meter.faults <= 24, server.meter.faults
        for what, work in (("a list", read_all), ("a list in pages", read_pages),
                           ("a Txn", read_as_txn), ("a snapshot", save),
                           ("HashKV", lambda _: server.call("HashKV")),
                           ("a watch", functools.partial(replay, count=KEYS)),
                           ("a sort by values", functools.partial(
                               read_all, sort_target=4, sort_order=1, limit=1)),
                           ("Defragment", lambda _: server.call("Defragment"))):
            with ktap.case(f"{what} reads ahead"):
                _, read, faults = cold(work)
                ktap.note(f"{read // KIB} KiB in {faults} faults")
                assert faults < KEYS // 6, faults


if re.search(os.environ["CASE"], cold_reads.__name__):
    cold_reads()
ktap.run([tls_takes_as_few_turns_as_tcp, handshakes_take_a_turn_each, steps_end_with_the_turn,
          connection_with_many_lists_gets_one_share,
          single_read_overtakes_a_burst_of_another_connection, writer_waits_for_its_events,
          watch_stream_ends_between_two_messages])
