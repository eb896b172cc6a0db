# SPDX-License-Identifier: GPL-2.0
"""The services Lock and Election."""

import concurrent.futures
import socket
import time

import ktap
from gateway import Gateway, Refused, encode
from ktap import wait_for
from rpc import Rpc
from servers import Background, Etcd, Group, ask, etcdctl_line, is_silent, refuses

DENIED = "etcdserver: permission denied"


def grant(client, *leases, ttl=600):
    for lease in leases:
        client.call("LeaseGrant", ID=lease, TTL=ttl)


def keys(client, name=b"door"):
    return [kv["key"] for kv in
            client.call("Range", key=name + b"/", range_end=name + b"0").get("kvs", [])]


def queue_up(client, method, lease, **fields):
    """Begin a call that must wait."""
    stream = client.listen(method, name=b"door", lease=lease, **fields)
    wait_for(lambda: b"door/%x" % lease in keys(client))
    return stream


def story(client):
    """Return the outcome of each call, with the keys after it."""
    told = []

    def call(method, **fields):
        try:
            answer = client.call(method, **fields)
            answer["header"] = answer["header"]["revision"]
        except Refused as error:
            answer = error.args
        told.append((method, fields, answer, client.call("Range", key=b"\0", range_end=b"\0")
                     .get("kvs")))
        return answer

    grant(client, 0x1f, -0x2a)
    call("Lock", name=b"door", lease=5)
    call("Unlock", key=call("Lock", name=b"door", lease=0x1f)["key"])
    call("Unlock", key=b"door/1f")
    call("Unlock")
    call("Lock", name=b"door", lease=-0x2a)
    call("Lock", name=b"doo", lease=0x1f)
    call("Lock", lease=0x1f)
    call("Leader", name=b"seat")
    call("Campaign", name=b"seat", lease=5)
    call("Campaign", name=b"seat", lease=0x1f, value=b"one")
    leader = {"name": b"seat", "key": b"seat/1f", "lease": 0x1f,
              "rev": told[-1][2]["leader"]["rev"]}
    call("Leader", name=b"seat")
    for method, fields in (("Proclaim", {"value": b"two"}), ("Resign", {})):
        call(method, **fields)
        call(method, leader=leader | {"rev": 99}, **fields)
        call(method, leader=leader | {"key": b""}, **fields)
        call(method, leader=leader, **fields)
    call("Proclaim", leader=leader, value=b"three")
    call("Leader", name=b"seat")
    call("Leader", name=b"door")
    return told


def answers_are_those_of_etcd():
    for kind in (Rpc, Gateway):
        with Etcd() as etcd, Group(1) as group:
            for theirs, ours in zip(story(kind(etcd.url)), story(kind(group[1].url))):
                assert theirs == ours, (theirs, ours)
            for client in (kind(etcd.url), kind(group[1].url)):
                key = client.call("Lock", name=b"new")["key"]
                lease = client.call("Range", key=key)["kvs"][0]["lease"]
                assert key == b"new/%x" % lease
                assert client.call("LeaseTimeToLive", ID=lease)["grantedTTL"] == 60


def waiters_get_their_turns_in_order():
    with Etcd() as etcd, Group() as group:
        for a, b, c in ([Rpc(etcd.url)] * 3, [server.rpc for server in group.servers]):
            grant(a, 9, 8, 7, 6)
            a.call("Lock", name=b"door", lease=9)
            second, third, fourth = (queue_up(*pair) for pair in
                                     ((b, "Lock", 8), (c, "Campaign", 7), (a, "Lock", 6)))
            # A client that gives up leaves the queue, and the next one keeps waiting.
            second.close()
            wait_for(lambda: b"door/8" not in keys(a))
            assert is_silent(third, 0.5)
            a.call("Unlock", key=b"door/9")
            assert third.next()["leader"]["key"] == b"door/7" and is_silent(fourth, 0.5)
            a.call("LeaseRevoke", ID=7)
            assert fourth.next()["key"] == b"door/6" and keys(b) == [b"door/6"]


def waiter_without_its_key_is_refused():
    with Group(1) as group:
        client = group[1].rpc
        grant(client, 1, 2, 3)
        client.call("Lock", name=b"door", lease=1)
        lock, campaign = queue_up(client, "Lock", 2), queue_up(client, "Campaign", 3)
        client.call("LeaseRevoke", ID=2)
        refuses(2, "mutex: session is expired", lock.next)
        client.call("DeleteRange", key=b"door/3")
        refuses(2, "election: not leader", campaign.next)


def deadline_and_closed_connection_remove_the_key():
    with Group(1) as group:
        client = group[1].rpc
        grant(client, 1, 2, 3)
        client.call("Lock", name=b"door", lease=1)
        refuses(4, None, client.call, "Lock", timeout=1, name=b"door", lease=2)
        body = encode({"name": b"door", "lease": 3})
        with socket.create_connection(("127.0.0.1", Gateway(group[1].url).url.port)) as sock:
            sock.sendall(b"POST /v3/lock/lock HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                         % (len(body), body))
            wait_for(lambda: b"door/3" in keys(client))
        wait_for(lambda: keys(client) == [b"door/1"])


def late_removal_spares_the_key_of_a_new_attempt():
    with Group() as group:
        group.depose(3)
        client = group[1].rpc
        grant(client, 1, 2)
        client.call("Lock", name=b"door", lease=1)
        first = queue_up(group[3].rpc, "Lock", 2)
        group.cut(3)
        first.close()
        ask(group[1], "Unlock", key=b"door/1")
        assert client.call("Lock", name=b"door", lease=2)["key"] == b"door/2"
        group.heal(3)
        ask(group[3], "Put", key=b"after")
        time.sleep(1)
        assert keys(client) == [b"door/2"]


def repeated_call_that_is_given_up_leaves_the_key():
    """The server cannot tell which of the two calls its client has made last."""
    with Group(1) as group:
        client = group[1].rpc
        grant(client, 1, 2)
        client.call("Lock", name=b"door", lease=1)
        first = queue_up(client, "Lock", 2)
        refuses(4, None, client.call, "Lock", timeout=1, name=b"door", lease=2)
        assert is_silent(first, 0.5)
        client.call("Unlock", key=b"door/1")
        assert first.next()["key"] == b"door/2"


def long_name_is_refused():
    with Group(1) as group:
        for method in "Lock", "Campaign":
            refuses(2, "etcdserver: request is too large", group[1].call, method, name=bytes(4097))
        assert group[1].call("Lock", name=bytes(4096))["key"]


def etcdctl_and_the_services_exclude_each_other():
    with Group(2) as group:
        client = group[1].rpc
        for words, method in ((["lock", "door"], "Lock"), (["elect", "door", "me"], "Campaign")):
            grant(client, 1, 2)
            client.call(method, name=b"door", lease=1)
            with Background(etcdctl_line(group[2].url, *words)) as tool:
                wait_for(lambda: len(keys(client)) == 2)
                last = queue_up(client, method, 2)
                assert is_silent(tool.stream, 0.5)
                client.call("LeaseRevoke", ID=1)
                key = tool.lines(1)[0].encode()
                assert client.call("Leader", name=b"door")["kv"]["key"] == key
                assert is_silent(last, 0.5)
                tool.terminate()
                assert last.next()
            client.call("LeaseRevoke", ID=2)


def observer_gets_each_leader_and_value():
    with Etcd() as etcd, Group(2) as group:
        for client, url in ((Rpc(etcd.url), etcd.url), (group[1].rpc, group[2].url)):
            grant(client, 1, 2)
            leader = client.call("Campaign", name=b"door", lease=1, value=b"0")["leader"]
            streams = [kind(url).listen("Observe", name=b"door") for kind in (Rpc, Gateway)]

            def expect(*values):
                for stream in streams:
                    assert tuple(stream.next()["kv"]["value"] for _ in values) == values

            expect(b"0")
            second = queue_up(client, "Campaign", 2, value=b"3")
            for value in (b"1", b"2"):
                client.call("Proclaim", leader=leader, value=value)
            client.call("Resign", leader=leader)
            expect(b"1", b"2", b"3")
            client.call("Resign", leader=second.next()["leader"])
            assert is_silent(streams[0], 0.3)
            client.call("Campaign", name=b"door", lease=1, value=b"4")
            expect(b"4")


def lagging_observer_misses_no_leader():
    with Group() as group:
        group.depose(3)
        client = group[1].rpc
        grant(client, 1, 2)
        client.call("Campaign", name=b"door", lease=1, value=b"first")
        stream = group[3].rpc.listen("Observe", name=b"door")
        assert stream.next()["kv"]["value"] == b"first"
        group.cut(3)
        ask(group[1], "DeleteRange", key=b"door/1")
        for n in range(6):
            client.call("Resign", leader=client.call("Campaign", name=b"door", lease=1 + n % 2,
                                                     value=b"%d" % n)["leader"])
        group.heal(3)
        assert [stream.next()["kv"]["value"] for _ in range(6)] == [b"%d" % n for n in range(6)]


def long_queue_is_searched_in_steps():
    with Group(1) as group:
        client = group[1].rpc
        grant(client, 1)
        for batch in reversed(range(50)):
            client.call("Txn", success=[{"request_put": {"key": b"door/x%02d.%d" % (batch, n)}}
                                        for n in range(128)])
        assert client.call("Leader", name=b"door")["kv"]["key"] == b"door/x49.0"
        waiter = queue_up(client, "Lock", 1)
        client.call("DeleteRange", key=b"door/x", range_end=b"door/x49.99")
        assert is_silent(waiter, 0.5)
        client.call("DeleteRange", key=b"door/x49.99")
        assert waiter.next()["key"] == b"door/1"


def lock_protects_a_counter_while_the_store_compacts():
    with Group() as group:
        group[1].tool("--set", "history=1")
        group[1].call("Put", key=b"count", value=b"0")

        def count(lease):
            client = (Rpc if lease % 2 else Gateway)(group[1 + lease % 3].url)
            grant(client, lease)
            for _ in range(15):
                key = client.call("Lock", name=b"door", lease=lease)["key"]
                value = int(client.call("Range", key=b"count")["kvs"][0]["value"])
                client.call("Put", key=b"count", value=b"%d" % (value + 1))
                client.call("Unlock", key=key)

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(count, range(1, 9)))
        assert group[1].call("Range", key=b"count")["kvs"][0]["value"] == b"120"


def allow(group, **rights):
    """Make a user for each name, with one right for the keys below "door/". Return the clients."""
    client = group[1].rpc
    for name, (kind, key, end) in rights.items():
        client.call("UserAdd", name=name, password="word")
        client.call("RoleAdd", name=name)
        client.call("RoleGrantPermission", name=name,
                    perm={"permType": kind, "key": key, "range_end": end})
        client.call("UserGrantRole", user=name, role=name)
    client.call("AuthEnable")
    logins = [client.call("Authenticate", name=name, password="word") for name in rights]
    return [Rpc(group[1].url, token=login["token"]) for login in logins]


def u4_each_method_needs_its_right():
    with Group(1) as group:
        grant(group[1], 1, 2)
        leader = group[1].call("Campaign", name=b"door", lease=1)["leader"]
        _, reader, writer, narrow = allow(
            group, root=("READ", b"a", b""), reader=("READ", b"door/", b"door0"),
            writer=("WRITE", b"door/", b"door0"), narrow=("READWRITE", b"door/2", b""))
        claims = [(method, {"name": b"door", "lease": 2}) for method in ("Lock", "Campaign")]
        reads = [(method, {"name": b"door"}) for method in ("Leader", "Observe")]
        writes = [("Unlock", {"key": b"door/1"}), ("Proclaim", {"leader": leader}),
                  ("Resign", {"leader": leader})]
        for client, calls in ((reader, claims + writes), (writer, claims + reads),
                              (narrow, claims + reads + writes)):
            for method, fields in calls:
                for kind in (Rpc, Gateway):
                    refuses(2, DENIED, kind(group[1].url, token=client.token).call, method,
                            **fields)
        assert reader.call("Leader", name=b"door")["kv"]["version"] == 1
        assert keys(reader) == [b"door/1"]


def u5_waiters_and_observers_end_with_their_right():
    with Group(1) as group:
        grant(group[1], 1, 2, 3, 4)
        group[1].call("Lock", name=b"door", lease=1)
        early = [queue_up(group[1].rpc, "Lock", 2), group[1].rpc.listen("Observe", name=b"door")]
        early[1].next()
        root, bob = allow(group, root=("READ", b"a", b""), bob=("READWRITE", b"door/", b"door0"))
        for stream in early:
            refuses(2, "etcdserver: user name is empty", stream.next)
        waiters = [queue_up(bob, "Lock", 3), queue_up(bob, "Campaign", 4)]
        observer = bob.listen("Observe", name=b"door")
        observer.next()
        root.call("RoleAdd", name="other")
        assert is_silent(waiters[0], 0.3)
        root.call("RoleGrantPermission", name="bob",
                  perm={"permType": "READ", "key": b"door/", "range_end": b"door0"})
        for stream in waiters:
            refuses(2, DENIED, stream.next)
        wait_for(lambda: keys(root) == [b"door/1"])
        assert is_silent(observer, 0.3)
        root.call("UserRevokeRole", name="bob", role="bob")
        refuses(2, DENIED, observer.next)


ktap.run([u4_each_method_needs_its_right, u5_waiters_and_observers_end_with_their_right,
          answers_are_those_of_etcd, waiters_get_their_turns_in_order,
          waiter_without_its_key_is_refused, deadline_and_closed_connection_remove_the_key,
          late_removal_spares_the_key_of_a_new_attempt,
          repeated_call_that_is_given_up_leaves_the_key, long_name_is_refused,
          etcdctl_and_the_services_exclude_each_other, observer_gets_each_leader_and_value,
          lagging_observer_misses_no_leader, long_queue_is_searched_in_steps,
          lock_protects_a_counter_while_the_store_compacts])
