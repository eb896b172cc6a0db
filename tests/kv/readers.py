# SPDX-License-Identifier: GPL-2.0
"""Long lists and many watches: each client gets all, and none costs the others much."""

import http.client
import json
import signal

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from gateway import Gateway, encode, result
from rpc import Rpc
from servers import Group, ask, events, refuses

MIB = 1 << 20


def revision(answer):
    return answer["header"]["revision"]


def begin_list(server):
    """The answer has begun, and is longer than the buffers of its sockets."""
    connection = Gateway(server.url).connection
    connection.request("POST", "/v3/kv/range", encode(PREFIX))
    return connection, connection.getresponse()


def forty_lists_take_little_memory_and_let_short_reads_pass():
    with Group(1) as group, Crowd(group[1].url, 40) as crowd:
        server = group[1]
        fill(server, 4000, 5000)
        before = heap(server)
        calls = [connection.call("Range", PREFIX, as_json=number % 8 == 0)
                 for number, connection in enumerate(crowd)]
        crowd.read_until(lambda call: call.bytes)
        assert len(server.call("Range", limit=100, **PREFIX)["kvs"]) == 100
        short = [connection.call("Range", {"key": name(1)}) for connection in crowd]
        crowd.read_until(lambda call: call in calls or call.ended)
        assert all(call.keys == 1 for call in short) and not any(call.ended for call in calls)
        assert heap(server) - before < 100 * MIB
        crowd.read_until(lambda call: call.ended)
        assert all(call.keys == 4000 and call.bytes > 20_000_000 for call in calls)


def sorted_lists_and_txns_wait_for_room():
    with Group(1) as group, Crowd(group[1].url, 2) as crowd:
        fill(group[1], 20, 1_000_000)
        calls = [crowd[0].call("Range", PREFIX | {"sort_order": 2}) for _ in range(15)]
        calls += [crowd[1].call("Txn", {"success": [{"request_range": PREFIX}]}) for _ in range(15)]
        crowd.read_until(lambda call: call.ended)
        assert all(call.keys == 20 for call in calls)


def sorted_range_with_a_limit_gives_the_first_of_all_keys():
    with Group(1) as group:
        fill(group[1], 2000, 100)
        for number in 1500, 3, 700:
            group[1].call("Put", key=name(number), value=b"%d" % number)
        for target, wanted in ((3, [700, 3, 1500, 1875]), (0, [1999, 1998, 1997, 1996]),
                               (4, [700, 3, 1500, 0])):
            got = group[1].call("Range", sort_order=2, sort_target=target, limit=4, **PREFIX)
            assert got["more"] and got["count"] == 2000
            assert got["kvs"] == [group[1].call("Range", key=name(number))["kvs"][0]
                                  for number in wanted]


def answer_in_one_piece_has_a_limit():
    with Group(1) as group:
        group[1].call("Put", key=name(0), value=bytes(1_400_000))
        group[1].call("Put", key=name(1), value=bytes(1_400_000))
        error = refuses(8, None, group[1].call, "Txn", success=[{"request_range": PREFIX}] * 100)
        assert "answer is too large" in error.text


def list_outlasts_a_snapshot_and_a_compaction():
    with Group() as group:
        server = group[3]
        last = fill(server, 150, 100_000)
        _, answer = begin_list(server)
        group.cut(3)
        ask(group[1], "Put", key=name(149))
        group.trim(1, 2)
        group.heal(3)
        ask(server, "Range", key=b"a")
        assert "loaded the snapshot" in server.said()
        server.call("DeleteRange", **PREFIX)
        server.call("Compact", revision=revision(server.call("Put", key=name(150))))
        refuses(11, None, server.call, "Range", revision=last, **PREFIX)
        got = result(json.load(answer))
        assert revision(got) == last and got["count"] == 150
        assert [(kv["key"], len(kv["value"])) for kv in got["kvs"]] == \
            [(name(number), 100_000) for number in range(150)]


def list_that_holds_back_more_than_the_quota_ends():
    with Group(1) as group:
        server = group[1]
        server.tool("--set", "quota=20M")
        fill(server, 15, 1_000_000)
        _, answer = begin_list(server)
        for _ in range(2):
            fill(server, 15, 1_000_000)
        try:
            assert False, len(answer.read())
        except (http.client.IncompleteRead, ConnectionError):
            pass
        assert len(server.call("Range", **PREFIX)["kvs"]) == 15


def thousand_watchers_get_a_burst():
    with Group(1) as group, Crowd(group[1].url, 100) as crowd:
        server = group[1]
        server.tool("--set", "history=10")
        calls = [connection.call("Watch", {"create_request": PREFIX})
                 for connection in crowd for _ in range(10)]
        crowd.read_until(lambda call: call.bytes)
        with Crowd(server.url, 20) as writers:
            for number in range(400):
                writers[number % 20].call("Put", {"key": name(number % 100), "value": bytes(2048)})
            writers.read_until(lambda call: call.ended)
        crowd.read_until(lambda call: call.keys >= 100)
        assert heap(server) < 256 * MIB
        crowd.read_until(lambda call: call.keys >= 400)
        assert all(call.keys == 400 and not call.ended for call in calls)


def large_deletion_reaches_each_kind_of_watch():
    """The store compacts in the same entry, because the old values take most of the quota."""
    with Group(1) as group:
        server = group[1]
        server.tool("--set", "quota=40M")
        last = fill(server, 1800, 20_000)
        whole, text = [client.watch(prev_kv=True, **PREFIX)
                       for client in (server.rpc, Gateway(server.url))]
        assert whole.next()["created"] and text.next()["created"]
        parted = Rpc(server.url).watch(read=False, prev_kv=True, fragment=True,
                                       start_revision=last + 1, **PREFIX)
        ktap.wait_for(lambda: b"mvcc_watcher_total 3" in Gateway(server.url).request("/metrics")[1])
        server.call("DeleteRange", **PREFIX)
        refuses(11, None, server.call, "Range", key=b"a", revision=last)
        server.call("Put", key=name(0))
        # The answer to this request must not come between the fragments.
        parted.send(create_request={"key": b"a"})
        wanted = whole.next()["events"]
        assert [len(event["prev_kv"]["value"]) for event in wanted] == [20_000] * 1800
        assert text.next()["events"] == wanted
        parted.listen()
        assert parted.next()["created"]
        answers = [parted.next()]
        while answers[-1].get("fragment"):
            answers.append(parted.next())
        assert [revision(answer) for answer in answers] == [last + 1] * 18, str(answers[-1])[:300]
        assert sum((answer["events"] for answer in answers), []) == wanted
        assert {"created", "events"} <= (parted.next() | parted.next()).keys()
        assert events(whole, 1) == events(text, 1)


def header_names_no_revision_whose_events_are_owed():
    with Group(1) as group:
        owed = [revision(group[1].call("Put", key=b"a", value=bytes(200_000))) for _ in range(8)]
        stream = group[1].rpc.watch(key=b"a", start_revision=2)
        assert stream.next()["created"]
        while owed:
            answer = stream.next()
            got = [event["kv"]["mod_revision"] for event in answer["events"]]
            assert len(got) < 8 and got == [number for number in owed if number <= revision(answer)]
            del owed[:len(got)]


def watch_that_lags_a_little_gets_an_answer_for_each_revision():
    with Group() as group:
        stream = group[2].rpc.watch(key=b"a")
        assert stream.next()["created"]
        for count, sizes in (5, [1] * 5), (40, [40]):
            group[2].process.send_signal(signal.SIGSTOP)
            for _ in range(count):
                group[1].call("Put", key=b"a")
            last = group.prefix(1)
            ktap.wait_for(lambda: group.prefix(2) >= last)
            group[2].process.send_signal(signal.SIGCONT)
            assert [len(stream.next()["events"]) for _ in sizes] == sizes


ktap.run([forty_lists_take_little_memory_and_let_short_reads_pass,
          sorted_lists_and_txns_wait_for_room, answer_in_one_piece_has_a_limit,
          sorted_range_with_a_limit_gives_the_first_of_all_keys,
          list_outlasts_a_snapshot_and_a_compaction,
          list_that_holds_back_more_than_the_quota_ends, thousand_watchers_get_a_burst,
          large_deletion_reaches_each_kind_of_watch,
          header_names_no_revision_whose_events_are_owed,
          watch_that_lags_a_little_gets_an_answer_for_each_revision])
