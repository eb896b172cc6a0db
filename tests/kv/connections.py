# SPDX-License-Identifier: GPL-2.0
"""How the server takes connections, and when it does not."""

import concurrent.futures
import contextlib
import os
import pathlib
import re
import select
import socket
import struct
import time

import ktap
from crowd import DATA, PREFIX, RESET, SETTINGS, Connection, fill
from gateway import Gateway
from ktap import wait_for
from raw import PREFACE, connect, frame, frames, post, post_head
from rpc import Rpc
from servers import Group, ask, etcdctl_line, events, output, refuses


def statuses(server, *pieces):
    with connect(server) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for piece in pieces:
            connection.sendall(piece)
            time.sleep(0.001)
        connection.shutdown(socket.SHUT_WR)
        return [int(status) for status in
                re.findall(rb"HTTP/1.1 (\d+) [A-Z]", connection.makefile("rb").read())]


def http1_takes_each_form_of_a_request():
    body = b'{"key": "YQ=="}'
    begin = b"POST /v3/kv/put HTTP/1.1\r\n"
    sized = b"Content-Length: 15\r\n\r\n" + body
    chunked = b"Transfer-Encoding: chunked\r\n\r\nf;a=b\r\n" + body + b"\r\n0\r\n"
    requests = (begin + b"Empty:\r\nExpect: 100-continue\r\n" + sized +
                begin + chunked + b"A: b\r\n\r\n" +
                begin + b"Connection: Upgrade\r\nUpgrade: h2c\r\n" + sized +
                b"GET /livez HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n" +
                b"GET /livez HTTP/1.1\nHost: a\n\n" +
                b"GET http://a:1/none HTTP/1.1\r\n\r\n" + post(b"kv/put", body, b"1.0"))
    with Group(1) as group:
        for pieces in ([requests], [bytes([byte]) for byte in requests]):
            got = statuses(group[1], *pieces)
            assert got == [100, 200, 200, 200, 200, 200, 404, 200], got
        line = b"A: " + b"a" * 995 + b"\r\n"
        assert statuses(group[1], begin + line * 80 + sized) == [200]
        assert statuses(group[1], (begin + line * 82)[:80 * 1024 + 1]) == [400]
        assert statuses(group[1], begin + b"Content-Length: 3\r\n" + chunked + b"\r\n") == [400]


def http1_refuses_a_bare_cr_outside_the_data():
    begin = b"POST /v3/kv/range HTTP/1.1\r\n"
    chunked = begin + b"Transfer-Encoding: chunked\r\n\r\n"
    body = b'{\r"key":"YQ=="}'
    lines = (b"\r\n\r", begin[:-1], begin + b"A:\r", begin + b"A: b\r", begin + b"\r",
             chunked + b"1\r", chunked + b"1;a\r", chunked + b"1\r\n{\r", chunked + b"0\r\nA:\r")
    with Group(1) as group:
        for line in lines:
            for pieces in ([line + b"G"], [line, b"G"]):
                assert statuses(group[1], *pieces) == [400], pieces
        assert group[1].refusals() == {"protocol": 2 * len(lines)}
        assert statuses(group[1], post(b"kv/range", body + b"\r") + chunked + b"2\r\n" + body[:2] +
                        b"\r\n0d\r\n" + body[2:] + b"\r\n0\r\n\r\n") == [200, 200]


def txn_may_have_4095_operations_in_all():
    def nested(count):
        puts = [{"request_put": {"key": b"%d" % number}} for number in range(count)]
        return [{"request_txn": {"success": puts[first::64]}} for first in range(64)]

    with Group(1) as group:
        for client in (group[1], Gateway(group[1].url)):
            assert client.call("Txn", success=nested(4095 - 64))["succeeded"]
            refuses(3, "etcdserver: too many operations in txn request", client.call, "Txn",
                    success=nested(4096 - 64))


def urls_need_scheme_host_and_port():
    for url in ("localhost:1", "ftp://localhost:1", "http://localhost", "http://localhost:65536",
                "http://localhost:1/", "http://::1:1", "http://:1"):
        assert "expected http://HOST:PORT" in output(["paxos-kv", "--show", "--endpoint", url], 1)
    said = output(["paxos-kv", "--show", "--endpoint", "http://u:secret@localhost:1"], 1)
    assert "takes no login" in said and "secret" not in said
    for url in ("http://127.0.0.1:65535", "https://[::ffff:127.0.0.1]:1"):
        assert "refused" in output(["paxos-kv", "--show", "--endpoint", url], 3)


def has_input(connection, seconds=0):
    return bool(select.select([connection], [], [], seconds)[0])


def attracts_no_calls(group, server):
    ask(group[1], "Put", key=b"a")
    urls = ",".join(each.url for each in group.servers)
    for _ in range(10):
        output(etcdctl_line(urls, "put", "a", "b"))
    assert [Gateway(server.url).request(path)[0] for path in ("/livez", "/readyz")] == [200, 503]
    with connect(server) as connection:
        connection.sendall(PREFACE)
        assert not has_input(connection, 0.5) and server.refusals().keys() == {"not_ready"}
        # A probe over HTTP/2 does not wait for the server's settings.
        connection.sendall(frame(1, 5, 1, b"\x82\x86\x01\x01a\x04\x06/livez"))
        assert next(item[3] for item in frames(connection) if item[0] == 0) == b"ok\n"


def server_that_starts_attracts_no_calls():
    with Group() as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server = group[3]
        server.stop()
        group.cut(3)
        server.start(ready=False)
        attracts_no_calls(group, server)
        call = pool.submit(server.etcdctl, "put", "b", "c")
        time.sleep(0.5)
        group.heal(3)
        assert call.result() == "OK\n"
        # A server that has only lost its quorum takes new clients.
        group.cut(3)
        wait_for(lambda: not server.is_ready())
        assert Rpc(server.url).call("Range", key=b"b", serializable=True)["count"] == 1


def server_without_its_group_sends_clients_away_and_keeps_their_watches():
    with Group() as group, connect(group[3]) as connection, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        server, incoming = group[3], frames(connection)
        watch = server.rpc.watch(key=b"b")
        connection.sendall(PREFACE)
        assert watch.next()["created"] and next(incoming)
        group.stop(3)
        assert any(item[0] == 7 for item in incoming), "GOAWAY"
        attracts_no_calls(group, server)
        call = pool.submit(server.call, "Put", key=b"b")
        time.sleep(0.5)
        group.act("start", 3)
        assert call.result() and events(watch, 1)


@contextlib.contextmanager
def leak(source, request, mark):
    """Fill a server with one idle connection of another client, and seven with this request."""
    with Group(1, start=False) as group, contextlib.ExitStack() as stack:
        group[1].start("--max-connections", "8")
        other = stack.enter_context(connect(group[1], "127.0.0.3"))
        other.sendall(b"GET /livez HTTP/1.1\r\n\r\n")
        assert other.recv(1000).endswith(b"ok\n")
        for _ in range(7):
            connection = stack.enter_context(connect(group[1], source))
            connection.sendall(request)
            assert mark in connection.recv(1000)
        yield group[1]
        assert not has_input(other)


IDLE = b"GET /livez HTTP/1.1\r\n\r\n", b"ok"
WATCH = post(b"watch", b'{"create_request": {"key": "YQ=="}}'), b"created"


def leaked_connections_yield_to_another_address():
    for kind in (IDLE, WATCH):
        with leak("127.0.0.2", *kind) as server:
            assert server.call("Put", key=b"b") and Gateway(server.url).call("Put", key=b"b")
            assert server.refusals()["evicted"] >= 2


def idle_connections_yield_to_their_own_address():
    with leak("127.0.0.1", *IDLE) as server:
        ask(Gateway(server.url), "Put", key=b"b")
        assert server.refusals()["evicted"]


def probes_pass_the_limit_for_connections():
    with leak("127.0.0.1", *WATCH) as server, contextlib.ExitStack() as stack:
        silent = [stack.enter_context(connect(server)) for _ in range(50)]
        assert server.is_ready() and server.is_ready("/livez")
        assert all(map(has_input, silent[:18]))
        refuses(14, "paxos-kv: too many connections", Gateway(server.url).call, "Put", key=b"b")
        assert "too many connections" in server.tool("--show", status=3)
        assert server.refusals().keys() == {"connections"}


def refusals_are_counted_and_few_are_logged():
    with Group(1) as group:
        for _ in range(50):
            assert statuses(group[1], b"\1" * 10) == [400]
        for size in (1_600_000, 2_200_000):
            refuses((3, 8), None, group[1].call, "Put", key=b"a", value=bytes(size))
        assert group[1].refusals() == {"protocol": 50, "long_request": 2}
        lines = re.findall(r"client 127.0.0.1 port \d+: invalid HTTP", group[1].said())
        assert 10 <= len(lines) < 20


def loop_has_a_short_slice_and_keeps_its_nice_value():
    own = pathlib.Path("/proc/self/sched")
    if [int(n) for n in re.findall(r"\d+", os.uname().release)[:2]] < [6, 12] or not own.exists():
        raise ktap.Skip("this kernel shows no slices")
    with Group(1, start=False) as group:
        group[1].launch(prefix=["nice", "-n", "1"])
        wait_for(group[1].is_ready)
        pid = group[1].process.pid
        assert re.search(r"se\.slice +: +300000\n", pathlib.Path(f"/proc/{pid}/sched").read_text())
        assert os.getpriority(os.PRIO_PROCESS, pid) == min(os.nice(0) + 1, 19)


def server_that_stops_warns_its_clients_and_answers_their_calls():
    """etcd's grpc-proxy makes a Range for each new watch, and cancels the watch if that fails."""
    head = post_head(b"/etcdserverpb.KV/Range") + b"\x0f\x10\x10application/grpc"
    request = b"\0\0\0\0\5\x0a\1a\x38\1"
    with Group(1) as group, connect(group[1]) as connection:
        group[1].call("Put", key=b"a", value=b"precious")
        connection.sendall(PREFACE + frame(1, 4, 1, head))
        incoming = frames(connection)
        next(incoming)
        group[1].process.terminate()
        assert any(kind == 7 for kind, *_ in incoming), "no GOAWAY"
        # The second call has crossed the GOAWAY.
        connection.sendall(frame(0, 1, 1, request) + frame(1, 4, 3, head) + frame(0, 1, 3, request))
        assert sum(b"precious" in payload for *_, payload in incoming) == 2
        assert group[1].process.wait(60) == 0


def reset_within_a_message_lets_only_reads_and_watches_repeat():
    internal, refused = 2, 7
    listing, put = {"request_range": PREFIX}, {"request_put": {"key": b"a"}}
    deletions = PREFIX | {"start_revision": 1, "prev_kv": True, "filters": ["NOPUT"]}
    calls = [("Range", PREFIX, refused), ("Txn", {"success": [listing]}, refused),
             ("Txn", {"success": [put, listing]}, internal),
             ("DeleteRange", PREFIX | {"prev_kv": True}, internal),
             ("Watch", {"create_request": deletions}, internal)]
    with Group(1) as group:
        fill(group[1], 1000, 3000)
        client = Connection(group[1].url)
        with client.socket:
            # With this window, no answer gets beyond its first message of keys.
            client.socket.sendall(frame(SETTINGS, 0, 0, struct.pack(">HI", 4, 1000)))
            incoming = frames(client.socket)
            for method, fields, _ in calls:
                client.call(method, fields)
                assert any(kind == DATA and b"key/" in payload for kind, *_, payload in incoming)
            group[1].stop()
            codes = {stream: int.from_bytes(payload, "big")
                     for kind, _, stream, payload in incoming if kind == RESET}
        assert codes == {2 * n + 1: call[2] for n, call in enumerate(calls)}, codes


def long_body_is_refused_at_its_header():
    def first_line(path, length, rest=b"\r\n"):
        with connect(group[1]) as connection:
            connection.sendall(b"POST /v3/%s HTTP/1.1\r\nContent-Length: %d\r\n%s" %
                               (path, length, rest))
            return connection.recv(12)

    limit, expect = 4 << 20, b"Expect: 100-continue\r\n\r\n"
    with Group(1) as group:
        for length in limit + 1, 10**12, 2**63 - 1:
            assert first_line(b"kv/put", length) == b"HTTP/1.1 429"
            assert first_line(b"kv/put", length, expect) == b"HTTP/1.1 429"
        assert group[1].refusals() == {"long_request": 6}
        assert first_line(b"kv/put", limit, expect) == b"HTTP/1.1 100"
        assert first_line(b"watch", 10**12, b'\r\n{"create_request": {}}') == b"HTTP/1.1 200"
        assert statuses(group[1], post(b"kv/put", bytes(limit + 1)), IDLE[0]) == [429, 200]
        with connect(group[1]) as connection:
            connection.sendall(b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 5000000\r\n" + expect)
            assert b"Connection: close" in connection.makefile("rb").read()


ktap.run([server_that_stops_warns_its_clients_and_answers_their_calls,
          http1_takes_each_form_of_a_request, urls_need_scheme_host_and_port,
          http1_refuses_a_bare_cr_outside_the_data, txn_may_have_4095_operations_in_all,
          server_that_starts_attracts_no_calls,
          server_without_its_group_sends_clients_away_and_keeps_their_watches,
          leaked_connections_yield_to_another_address, idle_connections_yield_to_their_own_address,
          probes_pass_the_limit_for_connections, refusals_are_counted_and_few_are_logged,
          loop_has_a_short_slice_and_keeps_its_nice_value, long_body_is_refused_at_its_header,
          reset_within_a_message_lets_only_reads_and_watches_repeat])
