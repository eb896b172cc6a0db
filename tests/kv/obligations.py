# SPDX-License-Identifier: GPL-2.0
"""The obligations of Documentation/spec/kv.rst, seen by clients of three servers in the sandbox."""

import collections
import concurrent.futures
import errno
import json
import os
import pathlib
import random
import re
import signal
import subprocess
import threading
import time

import ktap
from gateway import Gateway, Refused
from ktap import wait_for
from rpc import Rpc, methods
from servers import Group, ask, events, is_silent, preload, refuses

ALL = {"key": b"\0", "range_end": b"\0"}
COMPACTED = "etcdserver: mvcc: required revision has been compacted"
UNAVAILABLE = ("etcdserver: no leader", "etcdserver: request timed out")


def put(key, value=b"", **fields):
    return {"request_put": {"key": key, "value": value, **fields}}


def revision(answer):
    return answer["header"]["revision"]


def together(function, items):
    with concurrent.futures.ThreadPoolExecutor(len(items)) as pool:
        return list(pool.map(function, items))


def agree(group):
    """All servers have the same keys at the same revision. Returns the keys."""
    answers = [ask(server, "Range", **ALL) for server in group.servers]
    assert all((revision(answer), answer.get("kvs")) ==
               (revision(answers[0]), answers[0].get("kvs")) for answer in answers)
    return {kv["key"]: kv for kv in answers[0].get("kvs", [])}


def has_lease(server, number):
    return ask(server, "LeaseTimeToLive", ID=number).get("TTL") != -1


def renew(server, number):
    return Gateway(server.url).call("LeaseKeepAlive", ID=number).get("TTL")


def e1_each_change_gets_one_revision():
    def count(server):
        won = []
        while len(won) < 30:
            old = server.call("Range", key=b"n")["kvs"][0]
            answer = server.call(
                "Txn", compare=[{"key": b"n", "target": 2, "mod_revision": old["mod_revision"]}],
                success=[put(b"n", b"%d" % (int(old["value"]) + 1)), put(b"other")],
                failure=[{"request_delete_range": {"key": b"absent"}}])
            if answer.get("succeeded"):
                won.append(revision(answer))
        return won

    with Group() as group:
        assert revision(group[1].call("Put", key=b"n", value=b"0")) == 2
        assert sorted(sum(together(count, group.servers), [])) == list(range(3, 93))
        assert agree(group)[b"n"]["value"] == b"90"


def e2_txn_is_checked_whole_and_sees_itself():
    with Group() as group:
        refuses(5, "etcdserver: requested lease not found", group[1].call, "Txn", success=[
            put(b"a"), {"request_txn": {"success": [put(b"b", lease=9)]}}])
        assert not agree(group)
        answer = group[2].call("Txn", success=[put(b"a", b"1"), {"request_range": ALL}])
        assert answer["responses"][1]["response_range"]["kvs"] == [agree(group)[b"a"]]
        assert revision(answer["responses"][1]["response_range"]) == revision(answer)


def e3_quota_is_the_same_on_each_host():
    with Group() as group:
        group[3].stop()
        group[1].tool("--set", "quota=1M")
        group[1].tool("--set", "history=0")
        for i in range(20):
            try:
                group[2].call("Put", key=b"%d" % i, value=bytes(100_000))
            except Refused as error:
                assert error.args == (8, "etcdserver: mvcc: database space exceeded")
        group[3].start()
        assert len(agree(group)) == 10
        assert len({server.tool("--show") for server in group.servers}) == 1
        wait_for(lambda: "NOSPACE" in group[1].said())
        # The way out, as in the manual.
        group[3].call("Compact", revision=revision(group[3].call("DeleteRange", **ALL)))
        group[1].etcdctl("alarm", "disarm")
        group[2].call("Put", key=b"a", value=bytes(100_000))


def e4_read_sees_each_finished_write():
    with Group() as group:
        stop = threading.Event()

        def keep_barriers_busy():
            while not stop.is_set():
                answer = group[2].call("Range", **ALL)
                assert answer.get("count", 0) == revision(answer) - 1

        with concurrent.futures.ThreadPoolExecutor() as pool:
            readers = [pool.submit(keep_barriers_busy) for _ in range(2)]
            try:
                for i in range(60):
                    written = revision(group[1 + i % 2 * 2].call("Put", key=b"%d" % i))
                    assert revision(group[2].call("Range", key=b"a")) == written
            finally:
                stop.set()
            [reader.result() for reader in readers]
        group.cut(2)
        ask(group[1], "Put", key=b"late")
        assert "kvs" not in group[2].call("Range", key=b"late", serializable=True)
        together(lambda request: refuses(14, UNAVAILABLE, group[2].call, request[0], **request[1]),
                 [("Range", ALL), ("Txn", {"success": [{"request_range": ALL}]})])
        group.heal(2)
        assert ask(group[2], "Range", key=b"late")["count"] == 1


def e4_read_shares_no_earlier_barrier():
    """The server finds the answer to an old barrier and a new read at the same moment."""
    with Group() as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server = group[2]
        server.stop()
        server.launch(prefix=[*preload(group.dir.name, "restart.c"),
                              "ASAN_OPTIONS=verify_asan_link_order=0"])
        wait_for(server.is_ready)
        group.depose(2)
        group.cut(2)
        early = pool.submit(ask, server, "Range", key=b"a")
        time.sleep(0.3)
        server.process.send_signal(signal.SIGSTOP)
        group.heal(2)
        time.sleep(1.5)
        group.cut(2)
        ask(group[1], "Put", key=b"a")
        late = pool.submit(ask, server, "Range", key=b"a")
        time.sleep(0.3)
        server.process.send_signal(signal.SIGCONT)
        time.sleep(0.3)
        group.heal(2)
        assert early.result() and late.result().get("count") == 1


def e5_watch_gets_whole_revisions_once_and_in_order():
    with Group() as group:
        streams = []
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(lambda: [
                group[1].call("Txn", success=[put(b"a"), put(b"b", bytes(5000)), put(b"c")])
                for _ in range(150)])
            while len(streams) < 8:
                streams.append(group[2 + len(streams) % 2].rpc.watch(start_revision=2, **ALL))
                group[1].call("Range", key=b"a")
                time.sleep(0.02)
            writer.result()
        streams.append(group[1].rpc.watch(start_revision=2, **ALL))
        for stream in streams:
            got = []
            while len(got) < 450:
                got += stream.next().get("events", [])
                assert len(got) % 3 == 0
            assert [(event["kv"]["mod_revision"], event["kv"]["key"]) for event in got] == \
                [(number, key) for number in range(2, 152) for key in (b"a", b"b", b"c")]


def e5_slow_watcher_is_cancelled_and_delays_no_other():
    with Group(1) as group:
        server = group[1]
        server.tool("--set", "quota=4M")
        slow = [Rpc(server.url).watch(read=False, start_revision=2, key=b"a", prev_kv=both)
                for both in (False, True)]
        quick = server.rpc.watch(start_revision=2, key=b"a")
        for number in range(2, 82):
            server.call("Put", key=b"a", value=bytes(300_000))
            assert events(quick, 1)[0]["kv"]["mod_revision"] == number
        for stream in slow:
            stream.listen()
            got = []
            while not (answer := stream.next()).get("canceled"):
                got += [event["kv"]["mod_revision"] for event in answer.get("events", [])]
            assert got == list(range(2, 2 + len(got))) and len(got) < 80
        assert b'"overtaken"} 2' in Gateway(server.url).request("/metrics")[1]


def e5_slow_watcher_catches_up_without_a_gap():
    with Group(1) as group:
        stream = Rpc(group[1].url).watch(read=False, start_revision=2, key=b"a")
        wait_for(lambda: b"mvcc_watcher_total 1" in Gateway(group[1].url).request("/metrics")[1])
        for _ in range(80):
            group[1].call("Put", key=b"a", value=bytes(300_000))
        stream.listen()
        got = []
        while 81 not in got:
            got += [event["kv"]["mod_revision"] for event in events(stream, 1)]
        assert got == list(range(2, 82))


def e5_watch_never_loses_the_previous_values():
    with Group(1, log_size="64M") as group:
        server = group[1]
        server.tool("--set", "quota=40M")
        for number in range(36):
            server.call("Put", key=b"%d" % number, value=bytes(1_000_000))
        stream = server.rpc.watch(prev_kv=True, **ALL)
        assert stream.next()["created"]
        # The store compacts at once, because the old values take most of the quota.
        server.call("DeleteRange", **ALL)
        answer = stream.next()
        assert ["prev_kv" in event for event in answer["events"]] == [True] * 36


def e6_progress_follows_events_and_is_below_no_start():
    with Group() as group:
        for _ in range(40):
            group[1].call("Put", key=b"a", value=bytes(100_000))
        agree(group)
        stream = group[2].rpc.watch(key=b"b")
        stream.send(create_request={"key": b"a", "start_revision": 2})
        seen = 1
        while True:
            stream.send(progress_request={})
            answer = stream.next()
            seen = max([seen] + [event["kv"]["mod_revision"] for event in answer.get("events", [])])
            if answer.get("watch_id") == -1:
                assert revision(answer) == seen == 41
                break
        # A client resumes at a host that lags.
        group.cut(3)
        for _ in range(3):
            last = revision(ask(group[1], "Put", key=b"c"))
        stream = group[3].rpc.watch(key=b"a", start_revision=last)
        assert stream.next()["created"]
        stream.send(progress_request={})
        assert is_silent(stream, 0.5)
        group.heal(3)
        agree(group)
        stream.send(progress_request={})
        assert revision(stream.next()) == last


def e7_compaction_keeps_its_own_revision():
    with Group() as group:
        group[1].call("Txn", success=[put(b"a"), put(b"b")])
        group[1].call("DeleteRange", **ALL)
        group[1].call("Compact", revision=3, physical=True)
        for _ in range(2):
            for server in group.servers:
                assert revision(ask(server, "Range", key=b"a")) == 3
                refuses(11, COMPACTED, server.call, "Range", key=b"a", revision=2)
                assert events(server.rpc.watch(start_revision=3, **ALL), 2) == [
                    {"type": "DELETE", "kv": {"key": key, "mod_revision": 3}}
                    for key in (b"a", b"b")]
            for server in group.servers:
                server.stop()
            for server in group.servers:
                server.start()
        assert revision(group[2].call("Put", key=b"a")) == 4


def e8_watches_resume_after_a_snapshot():
    with Group() as group:
        group[1].call("LeaseGrant", ID=7, TTL=600)
        streams = [client.watch(key=b"a", start_revision=2)
                   for client in (group[3].rpc, Gateway(group[3].url))]
        assert all(stream.next()["created"] for stream in streams)
        group.cut(3)
        first = revision(ask(group[1], "Put", key=b"a", value=b"1", lease=7))
        group[1].call("Put", key=b"a", value=b"2", lease=7)
        group.trim(1, 2)
        group.heal(3)
        for stream in streams:
            assert [event["kv"]["value"] for event in events(stream, 2)] == [b"1", b"2"]
        assert group[3].call("Range", key=b"a", revision=first)["kvs"][0]["value"] == b"1"
        assert group[3].call("LeaseTimeToLive", ID=7, keys=True)["keys"] == [b"a"]
        group[1].call("LeaseRevoke", ID=7)
        assert b"a" not in agree(group)


def e8_watches_end_if_the_snapshot_lacks_their_history():
    with Group() as group:
        binary, text = [client.watch(key=b"a") for client in (group[3].rpc, Gateway(group[3].url))]
        assert binary.next()["created"] and text.next()["created"]
        group.cut(3)
        ask(group[1], "Put", key=b"a")
        last = revision(group[1].call("Put", key=b"b"))
        group[1].call("Compact", revision=last)
        group.trim(1, 2)
        group.heal(3)
        answer = binary.next()
        assert answer["canceled"] and answer["compact_revision"] == last
        while answer := text.next():
            assert "events" not in answer


def e9_streams_that_need_a_leader_end_without_one():
    with Group() as group:
        needy, patient = [group[3].rpc.watch(metadata, key=b"a")
                          for metadata in ([("hasleader", "true")], [])]
        assert needy.next()["created"] and patient.next()["created"]
        group.cut(3)
        refuses(14, "etcdserver: no leader", needy.next)
        refuses(14, "etcdserver: no leader",
                group[3].rpc.watch([("hasleader", "true")], key=b"a").next)
        assert [Gateway(group[3].url).request(path)[0]
                for path in ("/livez", "/readyz", "/health")] == [200, 503, 503]
        ask(group[1], "Put", key=b"a")
        group.heal(3)
        assert events(patient, 1)


def e10_paused_host_does_not_expire_a_renewed_lease():
    with Group() as group:
        group[1].call("LeaseGrant", ID=7, TTL=3)
        group[1].call("Put", key=b"a", lease=7)
        stream = group[3].rpc.watch(key=b"a", start_revision=3)
        # Cut off, the server decides that the lease has expired. Its verdict arrives late.
        for begin, end in ((lambda: group[1].process.send_signal(signal.SIGSTOP),
                            lambda: group[1].process.send_signal(signal.SIGCONT)),
                           (lambda: group.cut(1), lambda: group.heal(1))):
            group.depose(1)
            for step, seconds in ((begin, 4), (end, 1)):
                step()
                until = time.monotonic() + seconds
                while (renewed := time.monotonic()) < until:
                    assert renew(group[2], 7) == 3
                    last = renewed
                    time.sleep(0.3)
        assert events(stream, 1)[0]["type"] == "DELETE"
        assert time.monotonic() - last >= 3
        assert revision(group[1].call("Range", key=b"a")) == 3


def e11_elections_do_not_restart_a_ttl():
    with Group() as group:
        begin = time.monotonic()
        group[1].call("LeaseGrant", ID=7, TTL=3)
        elections = 0
        while has_lease(group[2], 7):
            assert elections < 30
            group.depose(group.leader())
            elections += 1
            time.sleep(0.5)
        assert time.monotonic() - begin >= 3


def e11_lease_outlasts_a_lost_quorum_but_not_for_ever():
    with Group() as group:
        for number in (7, 8):
            group[1].call("LeaseGrant", ID=number, TTL=3)
        group.cut(1, 2, 3)
        time.sleep(4.5)
        group.heal(1, 2, 3)
        ask(group[2], "Put", key=b"a")
        assert renew(group[2], 7) == 3
        wait_for(lambda: not has_lease(group[3], 8), 30)


def e11_lease_outlasts_an_outage_that_a_server_has_missed():
    with Group() as group:
        group[1].call("LeaseGrant", ID=7, TTL=3)
        agree(group)
        group[2].process.send_signal(signal.SIGSTOP)
        group.cut(2, 3)
        time.sleep(4.5)
        group.heal(2, 3)
        ask(group[1], "Put", key=b"a")
        group[2].process.send_signal(signal.SIGCONT)
        time.sleep(1)
        assert renew(group[1], 7) == 3


def e11_lease_gets_its_grace_once():
    with Group() as group:
        group[1].call("LeaseGrant", ID=7, TTL=3)
        outages = 0
        while has_lease(group[1], 7):
            assert outages < 6
            group.cut(1, 2, 3)
            time.sleep(2.5)
            group.heal(1, 2, 3)
            ask(group[1], "Range", key=b"a")
            time.sleep(1.2)
            outages += 1


def e11_lease_outlasts_a_full_log():
    group = Group(1)
    group.line[2:2] = ["trim", "manual"]
    with group:
        group[1].call("LeaseGrant", ID=7, TTL=4)
        for line, count in (b"x" * 30_000, 400), (b"x", 20_000):
            done = group.ctl(1, "log", "append", "demo", "-", "timeout", "3000", check=False,
                             input=(line + b"\n") * count)
            assert done.returncode and b"the log is full" in done.stderr, done.stderr
        time.sleep(5.5)
        group.ctl(1, "log", "trim", "demo", "to", "100", "force")
        ask(group[1], "Put", key=b"a")
        time.sleep(0.5)
        assert renew(group[1], 7) == 4


def e12_unknown_write_is_not_tried_again():
    """A second try of a creation would fail its comparison, although the first has succeeded."""
    with Group() as group:
        outcomes, stop = collections.defaultdict(set), threading.Event()

        def create(server):
            number = 0
            while not stop.wait(0.01):
                number += 1
                key = b"%d-%d" % (server.node, number)
                try:
                    assert server.call("Txn", compare=[{"key": key, "target": 1}],
                                       success=[put(key)]).get("succeeded")
                    outcomes["done"].add(key)
                except Refused as error:
                    assert error.code == 14 and error.text in UNAVAILABLE
                    outcomes[error.text].add(key)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [pool.submit(create, server) for server in group.servers]
            try:
                for node in (1, 2, 3):
                    group.cut(node)
                    if node == 3:
                        group.trim(1, 2)
                        wait_for(lambda: outcomes.keys() - {"done"})
                    time.sleep(0.5)
                    group.heal(node)
                    ask(group[node], "Range", key=b"a")
            finally:
                stop.set()
            [client.result() for client in clients]
        keys = agree(group)
        assert outcomes["done"] <= keys.keys() and all(kv["version"] == 1 for kv in keys.values())


def e12_write_that_a_snapshot_covers_is_not_tried_again():
    with Group() as group, concurrent.futures.ThreadPoolExecutor() as pool:
        server = group[3]
        group.depose(3)
        ask(server, "Put", key=b"b")
        group.act("lag", 3)
        call = pool.submit(server.call, "Txn", compare=[{"key": b"a", "target": 1}],
                           success=[put(b"a")])
        wait_for(lambda: group[1].call("Range", key=b"a").get("count"))
        group.trim(1, 2)
        group.heal(3)
        refuses(14, "etcdserver: request timed out", call.result)


def e13_long_request_is_applied_whole_or_not_at_all():
    with Group() as group:
        chance = random.Random(1)
        values = [chance.randbytes(1_400_000) for _ in range(6)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for value in values:
                before = group.prefix(1)
                call = pool.submit(group[1].rpc.call, "Put", key=b"a", value=value)
                wait_for(lambda: group.prefix(1) > before)
                group[1].stop(signal.SIGKILL)
                call.exception()
                group[3].stop(signal.SIGKILL)
                group[3].start()
                group[1].start()
                assert agree(group).get(b"a", {"value": values[0]})["value"] in values
        together(lambda server: server.call("Put", key=b"%d" % server.node,
                                            value=values[server.node]), group.servers)
        keys = agree(group)
        assert [keys[b"%d" % node]["value"] for node in (1, 2, 3)] == values[1:4]
        assert len({server.tool("--show") for server in group.servers}) == 1


def e15_term_rises_with_each_leader():
    with Group() as group:
        headers = []
        for _ in range(3):
            headers.append(ask(group[1], "Put", key=b"a")["header"])
            group.depose(group.leader())
        assert headers[0]["raft_term"] < headers[1]["raft_term"] < headers[2]["raft_term"]
        group[2].stop()
        group[2].start()
        group.cut(1)
        wait_for(lambda: "leader" not in group[1].call("Status"))
        headers += [group[1].call("Status")["header"], ask(group[2], "Range", key=b"a")["header"]]
        for header in headers[3:]:
            assert header["raft_term"] >= headers[2]["raft_term"]
        assert len({header["cluster_id"] for header in headers}) == 1


def e16_bad_entries_and_requests_stop_no_server():
    with Group() as group:
        group[1].call("Put", key=b"a")
        chance = random.Random(1)
        lines = [bytes([first]) + chance.randbytes(length).replace(b"\n", b"")
                 for first in set(range(24)) - {10} for length in (0, 1, 20, 200)]
        group.ctl(1, "log", "append", "demo", "topic", "kv", "-", input=b"\n".join(lines) + b"\n")
        for method in ("Range", "Put", "Txn", "LeaseGrant"):
            refuses((3, 13), None, group[1].rpc.send, method, b"\x0a\xff")
        # This one makes etcd panic.
        group[1].call("Txn", success=[{"request_delete_range": ALL}, put(b"a", ignore_value=True)])
        nested = b""
        for _ in range(5000):
            for tag in (b"\x22", b"\x12"):
                nested = tag + varint(len(nested)) + nested
        refuses((3, 13), None, group[1].rpc.send, "Txn", nested)
        assert Gateway(group[1].url).request(
            "/v3/kv/txn", b'{"success":[{"request_txn":' * 5000 + b"{}" + b"}]}" * 5000)[0] == 400
        group[2].stop(signal.SIGKILL)
        group[2].start()
        group[2].call("Put", key=b"b")
        assert b"b" in agree(group)


def varint(number):
    return bytes([number]) if number < 128 else bytes([number % 128 + 128]) + varint(number // 128)


def e16_history_is_compacted_without_a_client():
    with Group() as group:
        group[1].tool("--set", "history=50")
        for _ in range(200):
            last = revision(group[1].call("Put", key=b"a"))
        for server in group.servers:
            refuses(11, COMPACTED, server.call, "Range", key=b"a", revision=last - 150)
            assert server.call("Range", key=b"a", revision=last - 50)["count"] == 1


def e16_reads_beyond_the_buffers_wait_for_their_client():
    with Group(1) as group:
        group[1].call("Put", key=b"a", value=bytes(1_500_000))
        path, request, _ = methods()["Range"]
        call = group[1].rpc.channel.unary_unary(path, response_deserializer=len)
        group[1].process.send_signal(signal.SIGSTOP)
        answers = [call.future(request(key=b"a").SerializeToString()) for _ in range(400)]
        time.sleep(0.5)
        # The answers take longer than a request may wait for the group.
        for number in (20, 40, 60):
            group[1].process.send_signal(signal.SIGCONT)
            answers[number].result()
            group[1].process.send_signal(signal.SIGSTOP)
            time.sleep(3)
        group[1].process.send_signal(signal.SIGCONT)
        assert all(answer.result() > 1_500_000 for answer in answers)


def e17_bad_file_is_rebuilt():
    with Group(1) as other:
        other[1].call("Put", key=b"foreign")
        other[1].stop()
        foreign = other[1].file.read_bytes()

    def damage(data):
        assert b"precious" in data
        return data.replace(b"precious", b"precioux")

    with Group() as group:
        server = group[3]
        group[1].call("Put", key=b"a", value=b"precious")
        server.stop()
        old = server.file.read_bytes()
        group.trim(1, 2, 3)
        server.start()
        for change in (None, damage, lambda data: data[:len(data) // 2], lambda data: foreign,
                       lambda data: old, lambda data: bytes(len(data))):
            keys = agree(group)
            server.stop()
            if change:
                server.file.write_bytes(change(server.file.read_bytes()))
            else:
                server.file.unlink()
            server.start()
            assert agree(group) == keys and keys[b"a"]["value"] == b"precious"


def e17_damaged_file_outlasts_later_snapshots():
    with Group() as group:
        server = group[3]
        server.stop()
        for text in (b"precious", b"later"):
            server.file.write_bytes(text)
            server.start()
            server.stop()
        server.start()
        group.cut(3)
        group.trim(1, 2)
        group.heal(3)
        agree(group)
        assert "loaded the snapshot" in server.said()
        assert [path.read_bytes() for path in sorted(server.data.glob("*.old*"))] == \
            [b"precious", b"later"]


def e17_killed_server_goes_on_from_its_file():
    """The log is trimmed between two timed commits, and no member or snapshot can help."""
    with Group(1) as group:
        server = group[1]
        for number in range(3):
            group.trim(1)
            server.call("Put", key=b"%d" % number)
            server.stop(signal.SIGKILL)
            server.start()
            assert len(agree(group)) == number + 1


def e17_server_without_a_source_waits():
    with Group(1) as group:
        server = group[1]
        server.call("Put", key=b"a", value=b"precious")
        group.trim(1)
        server.stop()
        whole = server.file.read_bytes()
        server.file.write_bytes(bytes(8192) + whole[8192:])
        server.start(ready=False)
        refuses(14, None, server.call, "Range", key=b"a", serializable=True)
        assert Gateway(server.url).request("/readyz")[0] == 503
        wait_for(lambda: group.ctl(1, "group", "health", "demo", check=False).returncode == 2)
        server.stop()
        assert server.file.read_bytes()[8192:] == whole[8192:]
        server.file.write_bytes(whole)
        server.start()
        assert server.call("Range", key=b"a")["kvs"][0]["value"] == b"precious"


def trim_by_other_values(group):
    last = group.prefix(1)
    group.ctl(1, "log", "append", "demo", "-", "timeout", "60000",
              input=(b"x" * 30_000 + b"\n") * 300)
    wait_for(lambda: group.nodes()[0]["trim"] > last + 8)


def position_file(group):
    return pathlib.Path(group.variables["PAXOS_SANDBOX"], "demo.node1", "durable")


def durable_position(group):
    if not position_file(group).exists():
        return 0
    return json.loads(group.ctl(1, "-j", "snapshot", "show", "demo").stdout)[0]["durable"]


def e17_trimmed_file_resumes_only_in_its_own_log():
    with Group(1) as other:
        for _ in range(4):
            other[1].call("Put", key=b"foreign")
        other[1].stop()
        foreign = other[1].file.read_bytes()
    with Group(1) as group:
        server = group[1]
        server.call("Put", key=b"own")
        server.stop()
        own = server.file.read_bytes()
        trim_by_other_values(group)
        server.file.write_bytes(foreign)
        server.launch()
        wait_for(lambda: re.search("another log|serving", server.said()))
        assert not server.is_ready() and "serving" not in server.said()
        server.stop()
        server.file.write_bytes(own)
        server.start()
        assert list(agree(group)) == [b"own"]
        server.stop()
        trim_by_other_values(group)
        position_file(group).write_bytes(b"damaged")
        position_file(group).with_name("withdrawn").unlink(missing_ok=True)
        server.start()
        assert list(agree(group)) == [b"own"]


def e17_running_server_writes_a_damaged_position_again():
    with Group(1) as group:
        trim_by_other_values(group)
        file = position_file(group)
        group[1].process.send_signal(signal.SIGSTOP)
        file.write_bytes(b"damaged")
        health = group.ctl(1, "group", "health", "demo", check=False)
        group[1].process.send_signal(signal.SIGCONT)
        assert b"restore" not in health.stdout + health.stderr, health
        wait_for(lambda: file.read_bytes() != b"damaged")
        group[1].stop()
        file.write_bytes(b"damaged")
        wait_for(lambda: b"paxos-kv --import" in
                 group.ctl(1, "-j", "group", "health", "demo", check=False).stdout)


HANGING_FLUSH = b"""
#include <stdlib.h>
#include <unistd.h>
int fdatasync(int fd) { while (!truncate(getenv("HANG"), 1)) usleep(20000); return fsync(fd); }
"""


def e17_no_put_waits_for_a_flush_until_too_much_is_unflushed():
    with Group(1, log_size="128M", start=False) as group:
        server = group[1]
        hang, library = server.data.with_name("hang"), server.data.with_name("hang.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", library, "-"], input=HANGING_FLUSH,
                       check=True)
        server.launch(prefix=["env", f"LD_PRELOAD={library}", f"HANG={hang}",
                              "ASAN_OPTIONS=verify_asan_link_order=0"])
        wait_for(server.is_ready)
        health = server.rpc.channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", 300)
        assert next(health) == b"\x08\x01"
        # A commit, a scrub or a save that began within a Put would also count its first parts.
        wait_for(lambda: server.metric("paxos_kv_scrubs_total") and durable_position(group))
        hang.touch()
        server.call("LeaseGrant", TTL=3600)
        wait_for(lambda: hang.stat().st_size)
        count, flushed = 0, group.prefix(1)
        while "not flushed" not in server.said():
            assert count < 70
            server.call("Put", key=b"%d" % count, value=bytes(1 << 20))
            count += 1
        # A Put takes 1 MiB and 64 KiB.
        assert count >= 60, count
        assert not server.is_ready()
        assert next(health) == b"\x08\x02"
        applied = Gateway(server.url).call("Status")["raftIndex"]
        group.ctl(1, "log", "append", "demo", "topic", "kv", "-", input=b"waits\n")
        time.sleep(0.5)
        assert Gateway(server.url).call("Status")["raftIndex"] == applied
        assert durable_position(group) <= flushed
        hang.unlink()
        wait_for(lambda: durable_position(group) > flushed)
        wait_for(server.is_ready)
        assert server.call("Range", count_only=True, **ALL)["count"] == count
        assert server.call("Status")["raftIndex"] > applied


def e17_full_disk_ends_no_server_and_changes_no_answer():
    with Group() as group:
        server = group[3]
        server.stop()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1M", "none", server.data], check=True)
        try:
            server.start()
            for i in range(20):
                group[1].call("Put", key=b"%d" % i, value=os.urandom(100_000))
            wait_for(lambda: "No space" in server.said())
            assert len(agree(group)) == 20
            subprocess.run(["mount", "-o", "remount,size=64M", server.data], check=True)
            wait_for(lambda: server.is_ready("/health"))
            assert len(agree(group)) == 20
        finally:
            subprocess.run(["umount", "--lazy", server.data], check=True)


def e17_only_a_lack_before_the_flush_is_tried_again():
    with Group(1) as group:
        server, home = group[1], group[1].data.parent
        faulty = [*preload(home, "faults.c"), f"FAULTS={home}",
                  "ASAN_OPTIONS=verify_asan_link_order=0"]
        cases = (("write", errno.ENOSPC, 0), ("write", errno.EDQUOT, 0), ("write", errno.EIO, 1),
                 ("flush", errno.ENOSPC, 1), ("flush", errno.EIO, 1))
        server.stop()
        for number, (call, error, status) in enumerate(cases):
            server.launch(prefix=faulty)
            wait_for(server.is_ready)
            last = server.call("Put", key=b"a")["header"]["revision"]
            server.call("Compact", revision=last, physical=True)
            home.joinpath(call).symlink_to(str(error))
            server.call("Txn", success=[
                {"request_put": {"key": b"%d/%d" % (number, i), "value": bytes(300)}}
                for i in range(100)])
            server.process.terminate()
            assert server.process.wait(60) == status and not home.joinpath(call).is_symlink()
        server.start()
        assert len(agree(group)) == 501 and "rebuilding" not in server.said()


ktap.run([function for name, function in list(globals().items())
          if name[0] == "e" and name[1].isdigit()])
