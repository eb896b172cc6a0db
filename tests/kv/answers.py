# SPDX-License-Identifier: GPL-2.0
"""Long answers to writes, Txns and sorted lists arrive whole, and take little memory."""

import contextlib
import http.client
import json
import random

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from gateway import PATHS, Gateway, encode, result
from rpc import Rpc
from servers import Etcd, Group, ask, refuses

MIB = 1 << 20
LIST = {"request_range": PREFIX}
DESCENDING = PREFIX | {"sort_order": 2}


def put(key, **fields):
    return {"request_put": {"key": key, **fields}}


def begin(server, method, **fields):
    """Return an answer of which the client has read only the head."""
    connection = Gateway(server.url).connection
    connection.request("POST", "/v3/" + PATHS[method], encode(fields))
    answer = connection.getresponse()
    answer.connection = connection
    return answer


def forty_txns_with_a_put_and_a_long_range_are_answered():
    with Group(2) as group, Crowd(group[1].url, 40) as crowd:
        fill(group[1], 4000, 5000)
        group[2].call("Range", key=b"a")
        before = [heap(server) for server in group.servers]
        calls = [connection.call("Txn", {"success": [put(b"a"), LIST]}, as_json=number % 8 == 0)
                 for number, connection in enumerate(crowd)]
        crowd.read_until(lambda call: call.bytes)
        assert group[2].call("Range", key=b"a")["kvs"][0]["version"] == 40
        assert heap(group[1]) - before[0] < 64 * MIB and heap(group[2]) - before[1] < 16 * MIB
        crowd.read_until(lambda call: call.ended)
        assert all(call.keys == 4000 and call.bytes > 20_000_000 for call in calls)


def no_kind_of_answer_is_in_memory_as_a_whole():
    requests = (("Range", DESCENDING), ("Range", PREFIX | {"sort_target": 4}),
                ("Txn", {"success": [{"request_txn": {"success": [LIST]}}]}),
                ("Txn", {"success": [{"request_range": {"key": name(0)}}] * 50}),
                ("DeleteRange", PREFIX | {"prev_kv": True}),
                ("Txn", {"success": [put(name(number), prev_kv=True) for number in range(50)]}))
    with Group(1, log_size="64M") as group:
        for method, fields in requests:
            if not group[1].call("Range", count_only=True, **PREFIX).get("count"):
                fill(group[1], 50, 1_000_000)
            with Crowd(group[1].url, 1) as crowd:
                before = heap(group[1])
                call = crowd[0].call(method, fields, as_json=True)
                crowd.read_until(lambda call: call.bytes)
                assert heap(group[1]) - before < 16 * MIB, fields
                crowd.read_until(lambda call: call.ended)
                assert call.keys == 50 and call.bytes > 66_000_000


def lists_of_many_keys_wait_for_memory_and_others_pass():
    """Each list keeps a pointer to each key, which makes 130 MiB for all."""
    with Group(1) as group, contextlib.ExitStack() as stack:
        server = group[1]
        fill(server, 85_000, 100)
        server.call("Put", key=b"a", value=bytes(MIB))
        before = heap(server)
        with Crowd(server.url, 1) as crowd:
            for _ in range(200):
                crowd[0].call("Txn", {"success": [put(b"b"), LIST]})
            ktap.wait_for(lambda: [kv["version"] for kv in
                                   server.call("Range", key=b"b").get("kvs", [])] == [200])
            assert len(server.call("Put", key=b"a", prev_kv=True)["prev_kv"]["value"]) == MIB
            assert len(server.call("Range", limit=100, **DESCENDING)["kvs"]) == 100
            assert heap(server) - before < 80 * MIB
            last = stack.enter_context(Crowd(server.url, 1))
            call = last[0].call("Range", DESCENDING)
        last.read_until(lambda call: call.ended)
        assert call.keys == 85_000


def draw_operations(chance, free, revision, depth=0):
    """The numbers in "free" stand for ten keys each, which no other operation changes."""
    for _ in range(chance.randrange(1, 6)):
        kind = chance.randrange(6) if free else 5
        if kind == 0 and depth < 3:
            inner = list(draw_operations(chance, free, revision, depth + 1))
            yield {"request_txn": {"success": inner}}
        elif kind == 1:
            first = 10 * free.pop()
            yield {"request_delete_range": {"key": name(first), "range_end": name(first + 10),
                                            "prev_kv": True}}
        elif kind == 2:
            first = 10 * free.pop()
            for number in range(first, first + 4):
                yield put(name(number), prev_kv=True,
                          value=chance.randbytes(chance.choice((9, 900, 20_000))))
        else:
            options = {"limit": chance.randrange(1, 200), "sort_order": chance.randrange(3),
                       "sort_target": 4, "keys_only": True, "count_only": chance.random() < 0.3,
                       "revision": chance.randrange(1, revision), "min_mod_revision": revision - 9,
                       "max_create_revision": 100, "key": name(chance.randrange(300))}
            yield {"request_range": PREFIX | dict(chance.sample(sorted(options.items()), 3))}


def e2_long_txns_get_the_answers_of_etcd():
    chance = random.Random(1)
    with Group(1) as group, Etcd() as etcd:
        model, clients = Rpc(etcd.url), (group[1], Gateway(group[1].url))
        for number in range(300):
            value = chance.randbytes(chance.randrange(9, 3000))
            for client in (model, group[1]):
                header = client.call("Put", key=name(number), value=value)["header"]
        for number in range(80):
            free = chance.sample(range(30), chance.choice((0, 3, 3)))
            operations = list(draw_operations(chance, free, header["revision"]))
            wanted, got = (client.call("Txn", success=operations)
                           for client in (model, clients[number % 2]))
            header = got.pop("header")
            assert header["revision"] == wanted.pop("header")["revision"] and got == wanted, number


def answer_outlasts_a_snapshot_and_a_compaction():
    with Group() as group:
        server = group[3]
        last = fill(server, 150, 100_000)
        wanted = server.call("Range", **PREFIX)["kvs"]
        server.call("Put", key=name(149))
        answer = begin(server, "Txn", success=[
            {"request_range": DESCENDING}, put(name(0)),
            {"request_range": PREFIX | {"revision": last}}])
        group.cut(3)
        ask(group[1], "Put", key=name(1))
        group.trim(1, 2)
        group.heal(3)
        ask(server, "Range", key=b"a")
        assert "loaded the snapshot" in server.said()
        server.call("DeleteRange", **PREFIX)
        server.call("Compact", revision=server.call("Put", key=name(150))["header"]["revision"])
        first, _, second = result(json.load(answer))["responses"]
        assert first["response_range"]["kvs"][:0:-1] == wanted[:149]
        assert second["response_range"]["kvs"] == wanted


def deletion_returns_the_values_that_its_entry_has_compacted():
    with Group(1) as group:
        group[1].tool("--set", "quota=20M")
        last = fill(group[1], 180, 100_000)
        wanted = group[1].call("Range", **PREFIX)["kvs"]
        answer = begin(group[1], "DeleteRange", prev_kv=True, **PREFIX)
        refuses(11, None, group[1].call, "Range", key=b"a", revision=last)
        assert result(json.load(answer))["prev_kvs"] == wanted


def answer_that_holds_back_more_than_the_quota_ends():
    with Group(1) as group:
        group[1].tool("--set", "quota=20M")
        fill(group[1], 15, 1_000_000)
        answer = begin(group[1], "Txn", success=[put(b"a"), LIST])
        for _ in range(2):
            fill(group[1], 15, 1_000_000)
        with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
            assert False, len(answer.read())
        assert group[1].refusals() == {"overtaken": 1}


def keys_of_a_lease_go_in_parts():
    keys = [name(number) + bytes(100_000) for number in range(20)]
    with Group(1) as group:
        group[1].call("LeaseGrant", ID=7, TTL=600)
        for key in keys:
            group[1].call("Put", key=key, lease=7)
        for client in (group[1], Gateway(group[1].url)):
            got = client.call("LeaseTimeToLive", ID=7, keys=True)
            assert got["keys"] == keys and got["header"]["revision"] == 21


def rights_of_a_role_wait_for_room():
    with Group(1) as group, Crowd(group[1].url, 1) as crowd:
        group[1].call("RoleAdd", name="a")
        for number in range(9):
            group[1].call("RoleGrantPermission", name="a",
                          perm={"key": name(number) + bytes(100_000)})
        before = heap(group[1])
        calls = [crowd[0].call("RoleGet", {"role": "a"}) for _ in range(200)]
        ktap.wait_for(lambda: group[1].metric('paxos_kv_requests_total{method="RoleGet"}') == 200)
        group[1].call("Range", key=b"a")
        assert heap(group[1]) - before < 80 * MIB
        crowd.read_until(lambda call: call.ended)
        assert all(call.bytes > 900_000 for call in calls)


ktap.run([forty_txns_with_a_put_and_a_long_range_are_answered,
          no_kind_of_answer_is_in_memory_as_a_whole,
          lists_of_many_keys_wait_for_memory_and_others_pass, e2_long_txns_get_the_answers_of_etcd,
          answer_outlasts_a_snapshot_and_a_compaction,
          deletion_returns_the_values_that_its_entry_has_compacted,
          answer_that_holds_back_more_than_the_quota_ends, keys_of_a_lease_go_in_parts,
          rights_of_a_role_wait_for_room])
