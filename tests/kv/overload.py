# SPDX-License-Identifier: GPL-2.0
"""Overload slows its sender down, and other calls pass it."""

import concurrent.futures
import contextlib
import random
import re
import resource
import signal
import socket
import time

import grpc

import ktap
from crowd import Crowd
from gateway import PATIENCE, Gateway, encode
from raw import PREFACE, connect, frame, frames, post, post_head
from rpc import Rpc, methods
from servers import Group, ask, events

DATA, HEADERS, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 4, 6, 8
MIB = 1 << 20


def begin_puts(client, count, size):
    path, request, _ = methods()["Put"]
    call = client.channel.unary_unary(path)
    data = request(key=b"bulk", value=bytes(size)).SerializeToString()
    return [call.future(data, 5 * PATIENCE) for _ in range(count)]


def count_done(calls):
    return sum(call.done() for call in calls)


def burst_of_long_puts_may_take_longer_than_the_timeout():
    with Group(1, log_size="64M") as group:
        server = group[1]
        server.tool("--set", "history=1")
        calls = begin_puts(server.rpc, 100, MIB)
        done = 0
        for _ in range(4):
            ktap.wait_for(lambda: count_done(calls) >= min(done + 6, 100))
            server.process.send_signal(signal.SIGSTOP)
            time.sleep(2)
            done = count_done(calls)
            server.process.send_signal(signal.SIGCONT)
        assert all(call.result() for call in calls)
        assert server.call("Range", key=b"bulk", keys_only=True)["kvs"][0]["version"] == 100
        assert not server.refusals()


def renewal_and_short_put_pass_the_long_puts_before_them():
    with Group(log_size="64M") as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server = group[1]
        group.depose(1)
        ask(server, "LeaseGrant", ID=7, TTL=600)
        renewals = server.rpc.stream("LeaseKeepAlive")
        group.cut(1)
        calls = [call for client in (server.rpc, Rpc(server.url), Rpc(server.url))
                 for call in begin_puts(client, 10, 400_000)]
        has_taken(server, "Put", 30)
        renewals.send(ID=7)
        put = pool.submit(server.call, "Put", key=b"short")
        has_taken(server, "Put", 31)
        has_taken(server, "LeaseKeepAlive", 1)
        group.heal(1)
        for answer in (renewals.next(), put.result()):
            assert answer["header"]["revision"] < 10, answer
        assert all(call.result() for call in calls)


def count_puts_before_a_short_one(count, size):
    with Group(log_size="64M") as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server = group[1]
        group.depose(1)
        first = ask(server, "Range", key=b"bulk")["header"]["revision"] + 1
        time.sleep(2.5)     # no short entry keeps the window of pieces in force
        group.cut(1)
        calls = begin_puts(Rpc(server.url), count, size)
        has_taken(server, "Put", count)
        put = pool.submit(server.call, "Put", key=b"short")
        has_taken(server, "Put", count + 1)
        group.heal(1)
        assert all(call.result() for call in calls)
        assert not server.refusals()
        return put.result()["header"]["revision"] - first


def short_put_waits_for_half_a_mib_of_another_connection():
    for count, size in (10, 256_000), (200, 15_000):
        before = count_puts_before_a_short_one(count, size)
        assert before <= MIB // 2 // size + 2, (size, before)


def each_of_many_connections_has_a_turn_of_its_own():
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    if files < 1300:
        raise ktap.Skip("the limit for descriptors is below 1300")
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    with Group(log_size="64M") as group, Crowd(group[1].url, 1100) as crowd:
        server = group[1]
        group.depose(1)
        ask(server, "Range", key=b"bulk")
        for connection in crowd:
            connection.call("Status", {})
        crowd.read_until(lambda call: call.ended)
        group.cut(1)
        for _ in range(200):
            crowd[0].call("Put", {"key": b"bulk", "value": bytes(15_000)})
        has_taken(server, "Put", 200)
        for connection in crowd[1:]:
            connection.call("Put", {"key": b"short"})
        has_taken(server, "Put", 200 + 1099)
        group.heal(1)
        crowd.read_until(lambda call: call.ended)
        last = server.call("Range", key=b"short")["kvs"][0]
        before = server.call("Range", key=b"bulk", revision=last["mod_revision"])["kvs"][0]
        assert last["version"] == 1099 and before["version"] < 50, before["version"]


def short_put_passes_the_pieces_of_a_long_one():
    with Group() as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server, calls = group[1], []
        values = {b"before": b"1", b"long": random.Random(1).randbytes(MIB), b"after": b"2"}
        group.depose(1)
        ask(server, "Range", key=b"long")
        group.cut(1)
        for key, value in values.items():
            calls.append(pool.submit(server.call, "Put", key=key, value=value))
            has_taken(server, "Put", len(calls))
        group.heal(1)
        before, long, after = (call.result()["header"]["revision"] for call in calls)
        assert before < after < long, (before, after, long)
        assert group[2].call("Range", key=b"long")["kvs"][0]["value"] == values[b"long"]


def long_put_that_ends_between_its_pieces_holds_up_no_other():
    with Group() as group:
        server = group[1]
        group.depose(1)
        ask(server, "Range", key=b"bulk")
        group.cut(1)
        calls = []
        for size in 1, MIB, MIB // 2:
            calls += begin_puts(server.rpc, 1, size)
            has_taken(server, "Put", len(calls))
        calls[1].cancel()
        time.sleep(0.6)     # a tick ends the command
        group.heal(1)
        assert calls[2].result()
        assert len(group[2].call("Range", key=b"bulk")["kvs"][0]["value"]) == MIB // 2


def taken(server, method):
    page = Gateway(server.url).request("/metrics")[1].decode()
    return int(re.search(f'paxos_kv_requests_total{{method="{method}"}} (.*)', page)[1])


def has_taken(server, method, count):
    ktap.wait_for(lambda: taken(server, method) == count)


def probes_pass_a_full_lane_of_reads():
    with Group() as group:
        server = group[1]
        path, request, _ = methods()["Range"]
        data, clients = request(key=bytes(16_000)).SerializeToString(), [server.rpc]
        clients += [Rpc(server.url) for _ in range(4)]
        group.cut(1)
        calls = [client.channel.unary_unary(path).future(data, PATIENCE)
                 for client in clients for _ in range(300)]
        ktap.wait_for(lambda: taken(server, "Range") > 900)
        time.sleep(0.5)
        assert server.call("Status")["version"]
        assert server.rpc.channel.unary_unary("/grpc.health.v1.Health/Check")(b"", PATIENCE)
        assert taken(server, "Range") < len(calls) and not count_done(calls)


def short_put_passes_long_ones_that_are_compressed():
    with Group() as group:
        server = group[1]
        path, request, _ = methods()["Put"]
        data = request(key=b"bulk", value=bytes(MIB)).SerializeToString()
        group.cut(1)
        calls = [server.rpc.channel.unary_unary(path).future(
            data, PATIENCE, compression=grpc.Compression.Gzip) for _ in range(6)]
        has_taken(server, "Put", 4)
        calls += begin_puts(server.rpc, 1, 1)
        ktap.wait_for(lambda: taken(server, "Put") > 4)
        assert not count_done(calls)


def flood_of_renewals_is_answered():
    with Group(1) as group, connect(group[1]) as connection, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(connection.sendall, post(b"lease/keepalive", b"{}" * 40_000, b"1.0"))
        assert connection.makefile("rb").read().count(b'{"result"') == 40_000


def until_pong(connection, incoming):
    """Return the frames that the server has for all input so far."""
    got = []
    for _ in range(2):
        connection.sendall(frame(PING, 0, 0, bytes(8)))
        while (item := next(incoming))[0] != PING:
            got.append(item)
    return got


def long_request_waits_for_its_lane_and_holds_up_no_other():
    with Group(1) as group, contextlib.ExitStack() as stack:
        server = group[1]
        *stalled, plain, shared = (stack.enter_context(connect(server)) for _ in range(18))
        for connection in stalled:
            connection.sendall(post(b"kv/put", b" " * (4 * MIB))[:20_000])
        server.call("LeaseGrant", ID=7, TTL=600)
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, MIB)
        plain.sendall(post(b"kv/put", encode({"key": b"long", "value": bytes(70_000)})))
        plain.shutdown(socket.SHUT_WR)
        incoming = frames(shared)
        shared.sendall(PREFACE + frame(HEADERS, 4, 1, post_head(b"/v3/kv/put")) +
                       frame(DATA, 0, 1, b" " * 16_000) * 4)
        assert not any(stream for _, _, stream, _ in until_pong(shared, incoming))
        for stream, path in ((3, b"kv/put"), (5, b"kv/range"), (7, b"lease/keepalive")):
            shared.sendall(frame(HEADERS, 4, stream, post_head(b"/v3/" + path)) +
                           frame(DATA, 1, stream, b'{"key": "YQ==", "ID": 7}'))
            assert b'"revision":"2"' in next(
                item[3] for item in incoming if item[0] == DATA and item[2] == stream)
        assert server.is_ready() and not server.refusals()
        # The stalled senders lose their room after ten seconds, which is above the timeout.
        assert plain.makefile("rb").read().startswith(b"HTTP/1.1 200")
        assert next(item for item in incoming if item[2] == 1)[0] == WINDOW_UPDATE
        assert server.refusals().keys() == {"unfinished"}


def all_time_out_together(server):
    """The lane takes a sixth of these at a time, so a new timeout for each would give 42 s."""
    begin = time.monotonic()
    calls = begin_puts(server.rpc, 24, MIB)
    assert {call.exception().details() for call in calls} == {"etcdserver: request timed out"}
    assert 7 <= time.monotonic() - begin < 14
    assert server.refusals() == {"timeout": 24}


def e12_waiting_calls_time_out_without_a_quorum():
    with Group() as group:
        group.cut(1)
        all_time_out_together(group[1])
        group.heal(1)
        ask(group[1], "Put", key=b"a", value=bytes(MIB))


def e12_waiting_calls_time_out_while_the_log_is_full():
    group = Group(1)
    group.line[2:2] = ["trim", "manual"]
    with group:
        while not group.ctl(1, "log", "append", "demo", "-", "timeout", "3000", check=False,
                            input=(b"x" * 30_000 + b"\n") * 400).returncode:
            pass
        all_time_out_together(group[1])


def streams_of_a_connection_take_turns():
    with Group(1) as group, connect(group[1]) as connection:
        group[1].call("Put", key=b"a", value=bytes(MIB))
        incoming, wide = frames(connection), (16 * MIB).to_bytes(4, "big")
        connection.sendall(PREFACE + frame(SETTINGS, 0, 0, b"\0\4" + wide))
        for stream in (1, 3):
            connection.sendall(frame(HEADERS, 4, stream, post_head(b"/v3/kv/range")) +
                               frame(DATA, 1, stream, b'{"key": "YQ=="}'))
            next(item for item in incoming if item[0] == HEADERS)
        connection.sendall(frame(WINDOW_UPDATE, 0, 0, wide))
        order = [next(incoming)[2] for _ in range(40)]
        assert min(order.count(1), order.count(3)) >= 15, order


def one_long_answer_stops_no_watch_and_no_list():
    with Group(1) as group, connect(group[1]) as slow:
        server = group[1]
        server.call("Put", key=b"a", value=bytes(MIB))
        slow.sendall(post(b"kv/txn", encode({"success": [{"request_range": {"key": b"a"}}] * 100})))
        assert slow.recv(12) == b"HTTP/1.1 200"
        assert events(server.rpc.watch(key=b"a", start_revision=2), 1)
        assert server.call("Range", key=b"a")["count"] == 1 and not server.refusals()


def watchers_over_http1_get_a_revision_that_exceeds_the_buffers():
    def count_bytes(connection):
        count = 0
        while count < 8_000_000 and (data := connection.recv(MIB)):
            count += len(data)
        return count

    span = {"key": b"0", "range_end": b"9"}
    with Group(1, log_size="64M") as group, contextlib.ExitStack() as stack:
        for number in range(60):
            group[1].call("Put", key=b"%d" % (10 + number), value=bytes(100_000))
        watchers = [stack.enter_context(connect(group[1])) for _ in range(70)]
        for connection in watchers:
            connection.sendall(post(b"watch", encode({"create_request": span | {"prev_kv": True}})))
            assert b"created" in connection.recv(1000)
        group[1].call("DeleteRange", **span)
        with concurrent.futures.ThreadPoolExecutor(len(watchers)) as pool:
            assert min(pool.map(count_bytes, watchers)) >= 8_000_000


ktap.run([burst_of_long_puts_may_take_longer_than_the_timeout,
          renewal_and_short_put_pass_the_long_puts_before_them, flood_of_renewals_is_answered,
          short_put_waits_for_half_a_mib_of_another_connection,
          each_of_many_connections_has_a_turn_of_its_own, short_put_passes_the_pieces_of_a_long_one,
          long_put_that_ends_between_its_pieces_holds_up_no_other,
          short_put_passes_long_ones_that_are_compressed,
          probes_pass_a_full_lane_of_reads, long_request_waits_for_its_lane_and_holds_up_no_other,
          e12_waiting_calls_time_out_without_a_quorum,
          e12_waiting_calls_time_out_while_the_log_is_full, streams_of_a_connection_take_turns,
          one_long_answer_stops_no_watch_and_no_list,
          watchers_over_http1_get_a_revision_that_exceeds_the_buffers])
