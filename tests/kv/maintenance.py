# SPDX-License-Identifier: GPL-2.0
"""Defragment, MoveLeader, the hashes, and the files of "etcdctl snapshot save"."""

import base64
import concurrent.futures
import contextlib
import functools
import hashlib
import itertools
import json
import os
import pathlib
import signal
import subprocess
import threading
import time

from google.protobuf import empty_pb2

import ktap
from gateway import PATIENCE, Gateway, Refused
from ktap import wait_for
from rpc import Rpc
from servers import Etcd, Group, ask, etcdctl_line, output, refuses

MIB = 1 << 20
ALL = {"key": b"\0", "range_end": b"\0"}

STORED = pathlib.Path(__file__).with_name("saved-1.tar.xz")   # never change it


def fill(server, prefix, megabytes):
    for batch in range(megabytes):
        server.call("Txn", success=[
            {"request_put": {"key": b"%s%d.%d" % (prefix, batch, n), "value": os.urandom(16000)}}
            for n in range(64)])


def delete_and_compact(server, prefix):
    answer = server.call("DeleteRange", key=prefix, range_end=prefix + b"\xff")
    server.call("Compact", revision=answer["header"]["revision"], physical=True)


def everything(server, **fields):
    return server.call("Range", **ALL, **fields).get("kvs", [])


@contextlib.contextmanager
def load(server, compacts=True):
    """Keep writing, deleting and compacting. The keys "left" and "right" are always equal."""
    client, stop = Rpc(server.url), threading.Event()

    def write():
        for n in itertools.count():
            lease = client.call("LeaseGrant", TTL=600)["ID"]
            revision = client.call("Txn", success=[
                {"request_put": {"key": key, "value": b"%d" % n}} for key in (b"left", b"right")
            ] + [{"request_put": {"key": b"z%d" % n, "lease": lease}},
                 {"request_delete_range": {"key": b"kept0.%d" % (n % 64)}}])["header"]["revision"]
            if n % 2:
                client.call("LeaseRevoke", ID=lease)
            if compacts:
                client.call("Compact", revision=revision)
            if stop.is_set():
                return

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            wait_for(lambda: server.call("Range", key=b"left").get("kvs"))
            yield
        finally:
            stop.set()
        writer.result()


def restarts_from_its_file(server):
    server.stop(signal.SIGKILL)
    server.start()
    return "rebuilding" not in server.said() and "snapshot" not in server.said()


def defragment_gives_space_back():
    with Etcd() as etcd, Group(1) as group:
        server = group[1]
        for kind in (Rpc, Gateway):
            assert kind(etcd.url).call("Defragment") == kind(server.url).call("Defragment")
        fill(server, b"gone", 8)
        fill(server, b"kept", 1)
        wait_for(lambda: server.file.stat().st_size > 9 * MIB)
        delete_and_compact(server, b"gone")
        before = everything(server)
        assert "Finished defragmenting" in server.etcdctl("defrag")
        assert server.file.stat().st_size < 1.5 * MIB and os.listdir(server.data) == ["store.mdb"]
        with open(f"/proc/{server.process.pid}/maps") as maps:
            assert not [line for line in maps if "store.mdb (deleted)" in line]
        assert everything(server) == before
        assert restarts_from_its_file(server) and everything(server) == before


def defragment_goes_in_steps_beside_writes():
    with Group(2, log_size="64M") as group:
        fill(group[1], b"kept", 30)
        with load(group[1]), concurrent.futures.ThreadPoolExecutor() as pool:
            for _ in range(2):
                list(pool.map(group[1].call, ["Defragment"] * 2))
        assert restarts_from_its_file(group[1]) and everything(group[1]) == everything(group[2])


def defragment_without_room_changes_nothing():
    with Group(1, start=False) as group:
        server = group[1]
        server.data.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=6M", "none", server.data], check=True)
        try:
            server.data.joinpath("store.mdb.packed").write_text("left by a crash")
            server.start()
            fill(server, b"kept", 4)
            assert "No space left" in refuses(8, None, server.call, "Defragment").text
            assert os.listdir(server.data) == ["store.mdb"] and len(everything(server)) == 256
            subprocess.run(["mount", "-o", "remount,size=32M", server.data], check=True)
            server.call("Defragment")
        finally:
            subprocess.run(["umount", "--lazy", server.data], check=True)


def hash_outcomes(client):
    """Tell for each answer which earlier one had its hash."""
    hashes, told = [], []

    def call(method, **fields):
        try:
            answer = client.call(method, **fields)
        except Refused as error:
            return told.append(error.args)
        hashes.append(answer["hash"])
        answer.pop("hash_revision", None)   # etcd has it from 3.6
        told.append(answer | {"hash": hashes.index(answer["hash"]),
                              "header": answer["header"]["revision"]})

    for value in (b"1", b"2", b"3"):
        client.call("Put", key=b"a", value=value)
    for revision in (0, 4, 3, 2, 5):
        call("HashKV", revision=revision)
    call("Hash")
    call("Hash")
    client.call("Put", key=b"b")
    call("HashKV", revision=4)
    call("Hash")
    client.call("Compact", revision=3, physical=True)
    client.call("Put", key=b"c")
    call("HashKV", revision=2)
    call("HashKV")
    return told


def hashes_answer_as_in_etcd():
    for kind in (Rpc, Gateway):
        with Etcd() as etcd, Group(1) as group:
            theirs, ours = (hash_outcomes(kind(url)) for url in (etcd.url, group[1].url))
            assert theirs == ours, (theirs, ours)
            for url in (etcd.url, group[1].url):
                answer = json.loads(Gateway(url).request("/v3/maintenance/hash", b"{}")[1])
                assert isinstance(answer["hash"], int)


def status_and_hash_have_the_fields_of_3_6() -> None:
    def number(method: str, field: int) -> int:
        call = server.rpc.channel.unary_unary("/etcdserverpb.Maintenance/" + method)
        answer = empty_pb2.Empty.FromString(call(b"", PATIENCE))
        return {each.field_number: each.data for each in answer.UnknownFields()}[field]

    with Group(1) as group:
        server, client = group[1], Gateway(group[1].url)
        server.tool("--set", "quota=5M")
        for key in b"a", b"b":
            server.call("Put", key=key)
        assert client.call("Status")["dbSizeQuota"] == number("Status", 12) == 5 << 20
        assert client.call("HashKV")["hash_revision"] == number("HashKV", 4) == 3
        assert client.call("HashKV", revision=2)["hash_revision"] == 2
        assert "hash_revision" not in client.call("Hash")


def hashes(server):
    return server.call("HashKV")["hash"], server.call("Hash")["hash"]


def hashes_are_equal_on_all_servers():
    with Group() as group:
        fill(group[1], b"kept", 2)
        group[3].stop()
        group[1].tool("--set", "history=300")
        with load(group[1], compacts=False):
            group[3].start()
            for _ in range(10):
                first = group[1].call("HashKV")
                for server in group.servers:
                    assert first["hash"] == server.call(
                        "HashKV", revision=first["header"]["revision"])["hash"]
        revision = group[1].call("Put", key=b"last")["header"]["revision"]
        before = hashes(group[1])
        group[1].call("Compact", revision=revision - 3)
        group.trim(1, 2, 3)
        group[2].stop()
        group[2].file.unlink()
        group[2].start()
        assert "loaded the snapshot" in group[2].said() and restarts_from_its_file(group[3])
        after, = {hashes(server) for server in group.servers}
        assert after[0] == before[0] and after[1] != before[1]
        rows = json.loads(group[1].etcdctl("endpoint", "hashkv", "--cluster", "-w", "json"))
        assert [row["HashKV"]["hash"] for row in rows] == [after[0]] * 3


def hashes_differ_if_a_store_does():
    def hashes_of(last=b"x", old=b"x", ttl=600, user=None):
        with Group(1) as group:
            server = group[1]
            server.call("LeaseGrant", ID=1, TTL=ttl)
            # The difference lies beyond the first step.
            for value in (b"x", old, last):
                server.call("Txn", success=[{"request_put": {"key": key, "value": data}} for
                                            key, data in ((b"a", bytes(400_000)), (b"z", value))])
            if user:
                server.call("UserAdd", name=user, options={"no_password": True})
            return hashes(server)

    usual = hashes_of()
    for fields, equal in (({}, [True, True]), ({"last": b"y"}, [False, False]),
                          ({"old": b"y"}, [True, False]), ({"ttl": 601}, [True, False]),
                          ({"user": "bob"}, [True, False])):
        assert [a == b for a, b in zip(usual, hashes_of(**fields))] == equal, fields


def save(server, *options):
    path = server.data.with_suffix(".db")
    assert "Snapshot saved" in server.etcdctl(*options, "snapshot", "save", path)
    return path


def check(path, status=0):
    said = output(["paxos-kv", "--check", path], status)
    return said if status else dict(line.split() for line in said.splitlines())


def leases(server):
    return {lease["ID"]: server.call("LeaseTimeToLive", ID=lease["ID"])["grantedTTL"]
            for lease in server.call("LeaseLeases").get("leases", [])}


def snapshot_under_load_is_of_one_revision():
    with Group(2, log_size="64M") as group, Group(1, log_size="64M") as new:
        group[1].tool("--set", "quota=300M")
        group[1].tool("--set", "history=0")
        fill(group[1], b"kept", 8)
        group[1].call("Put", key=b"kept7.5x", value=bytes(1_500_000))
        with load(group[1], compacts=False):
            path = save(group[2])
        found = check(path)
        expected = everything(group[1], revision=int(found["revision"]))
        assert int(found["keys"]) == len(expected)
        new[1].tool("--import", path)
        assert everything(new[1]) == expected
        assert {kv["lease"]: 600 for kv in expected if "lease" in kv}.items() <= \
            leases(new[1]).items()
        assert "quota 314572800\nhistory 0\n" in new[1].tool("--show")
        # E14
        last = group[1].call("Put", key=b"last")["header"]["revision"]
        assert new[1].call("Put", key=b"a")["header"]["revision"] > last + 10**9
        refuses(11, None, new[1].call, "Range", key=b"a", revision=last)
        assert "import into a new group" in new[1].tool("--import", path, status=2)


def slow_snapshot_outlasts_deletion_and_compaction():
    with Group(1, log_size="64M") as group, Group(1, log_size="64M") as new:
        server = group[1]
        fill(server, b"kept", 24)
        expected = everything(server)
        connection = Gateway(server.url).connect()
        connection.request("POST", "/v3/maintenance/snapshot")
        lines = connection.getresponse()
        delete_and_compact(server, b"kept")
        server.call("Defragment")
        # The client has not read, so most of the keys cannot be on their way.
        sent = server.metric("etcd_network_client_grpc_sent_bytes_total") - 24 * MIB
        assert sent < 12 * MIB, sent
        parts = [json.loads(line)["result"] for line in lines]
        assert [n for n, part in enumerate(parts) if "remaining_bytes" not in part] == \
            [len(parts) - 1]
        path = server.data.with_suffix(".db")
        path.write_bytes(b"".join(base64.b64decode(part["blob"]) for part in parts))
        new[1].tool("--import", path)
        assert everything(new[1]) == expected


def snapshot_needs_no_quorum():
    with Group() as group:
        group[1].call("Put", key=b"a")
        assert check(save(group[3]))["keys"] == "1"
        group.cut(3)
        wait_for(lambda: not group[3].metric("etcd_server_has_leader"))
        ask(group[1], "Put", key=b"b")
        assert check(save(group[3]))["keys"] == "1"


def snapshot_restores_users_and_no_token():
    with Group(1) as group, Group(1) as new:
        for words in ("user add root:secret", "user add bob:word", "role add app",
                      "role grant-permission app --prefix readwrite app/",
                      "user grant-role bob app", "put app/a 1", "put b 2", "auth enable"):
            group[1].etcdctl(*words.split())
        token = group[1].call("Authenticate", name="bob", password="word")["token"]
        bob = Rpc(group[1].url, token=token)
        for method in ("Hash", "HashKV", "Defragment", "Snapshot", "MoveLeader"):
            for client in (bob, Gateway(group[1].url, token=token)):
                refuses(7, "etcdserver: permission denied", client.call, method)
        path = save(group[1], "--user=root:secret")
        assert check(path).items() >= {"users": "2", "logins": "on"}.items()
        new[1].tool("--import", path)
        refuses(3, "etcdserver: user name is empty", new[1].call, "Range", key=b"b")
        refuses(16, None, Rpc(new[1].url, token=token).call, "Range", key=b"app/a")
        assert new[1].etcdctl("--user=bob:word", "get", "app/a") == "app/a\n1\n"
        assert "permission denied" in output(etcdctl_line(new[1].url, "--user=bob:word", "get",
                                                          "b"), 1)


def u5_snapshot_ends_when_logins_begin():
    with Group(1, log_size="64M") as group:
        fill(group[1], b"kept", 24)
        connection = Gateway(group[1].url).connect()
        connection.request("POST", "/v3/maintenance/snapshot")
        lines = connection.getresponse()
        for words in ("user add root:secret", "auth enable"):
            group[1].etcdctl(*words.split())
        assert "user name is empty" in json.loads(list(lines)[-1])["error"]["message"]


def damaged_snapshot_is_refused_before_the_import():
    with Group(1) as group, Group(1) as new:
        assert check(save(group[1]))["keys"] == "0"
        group[1].call("Put", key=b"a", value=b"value" * 300)
        group[1].call("Put", key=b"b")
        path = save(group[1])
        good = path.read_bytes()

        def summed(data):
            return data[:-32] + hashlib.sha256(data[:-32]).digest()

        flipped = [good[:at] + bytes([good[at] ^ 0x40]) + good[at + 1:]
                   for at in (*range(20, 70), 900, len(good) - 33, len(good) - 1)]
        for data in (*flipped, good[:30], good[:-32], good[:-1], good + b"\0",
                     summed(good.replace(b"\n\1b", b"\n\1a"))):
            path.write_bytes(data)
            assert "is damaged" in check(path, 1), data
        assert "is damaged" in new[1].tool("--import", path, status=1)
        assert new[1].call("Put", key=b"a")["header"]["revision"] == 2
        path.write_bytes(summed(good[:19] + b"\2" + good[20:]))
        assert "later release" in check(path, 1)
        path.write_bytes(b"")
        assert "no file from" in check(path, 1)
        assert "No such file" in check(path.with_name("absent"), 1)


def stored_snapshot_loads():
    with Group(1) as group:
        output(["tar", "-xf", STORED, "-C", group.dir.name])
        group[1].tool("--import", f"{group.dir.name}/demo.db")
        root = Rpc(group[1].url, token=group[1].call("Authenticate", name="root",
                                                     password="secret")["token"])
        assert everything(root) == [
            {"key": b"app/a", "create_revision": 2, "mod_revision": 3, "version": 2, "value": b"2"},
            {"key": b"b", "create_revision": 4, "mod_revision": 4, "version": 1, "lease": 7}]
        assert leases(root) == {7: 600}
        assert group[1].etcdctl("--user=bob:word", "get", "app/a") == "app/a\n2\n"


def move_leader_needs_the_hosts_consent_and_has_a_rate():
    def move(node, status=0):
        urls = ",".join(server.url for server in group.servers)
        return output(etcdctl_line(urls, "move-leader", f"{node:x}"), status)

    with Group() as group:
        first = group.leader()
        second, third = first % 3 + 1, (first + 1) % 3 + 1
        assert 'root must run "paxosctl service allow demo transfer"' in move(second, 1)
        assert group.leader() == first
        group.ctl(1, "service", "allow", "demo", "transfer")
        assert f"Leadership transferred from {first} to {second}" in move(second)
        assert group.leader() == second
        wait_for(lambda: group[second].call("Status").get("leader") == second)
        move(first)
        assert group.leader() == first

        # Any server takes the call. One that disturbs no leader is not counted.
        ask = functools.partial(Gateway(group[third].url).call, "MoveLeader")
        for _ in range(4):
            ask(targetID=first)
        began, moves = time.monotonic(), 0
        while True:
            leader = group.leader()
            try:
                ask(targetID=leader % 3 + 1)
            except Refused as error:
                assert error.code == 8 and "too many transfers" in error.text, error
                break
            moves += 1
            assert group.leader() == leader % 3 + 1
            assert moves <= 3 + (time.monotonic() - began) / 10
        assert moves >= 3 and group.leader() == leader

        # Root is not limited.
        group.ctl(third, "leader", "transfer", "demo", "node", str(leader % 3 + 1))
        assert group.leader() == leader % 3 + 1
        group.ctl(1, "service", "allow", "demo", "no-transfer")
        refuses(7, None, group[first].call, "MoveLeader", targetID=leader)


def move_leader_refuses_a_node_that_cannot_lead():
    with Group(start=False) as group:
        group.ctl(1, "service", "allow", "demo", "transfer")
        for node in 1, 2:
            group[node].start()
        group[1].call("MoveLeader", targetID=1)
        # Node 3 is a witness.
        for node in 0, 3, 4, 65, 2 ** 32 + 2:
            refuses(9, "etcdserver: bad leader transferee", group[1].call, "MoveLeader",
                    targetID=node)
        group.cut(2)
        assert "node 2 " in refuses(9, None, group[1].call, "MoveLeader", targetID=2).text
        assert group.leader() == 1


ktap.run([status_and_hash_have_the_fields_of_3_6,
          hashes_answer_as_in_etcd, hashes_are_equal_on_all_servers, hashes_differ_if_a_store_does,
          snapshot_under_load_is_of_one_revision, slow_snapshot_outlasts_deletion_and_compaction,
          snapshot_needs_no_quorum, snapshot_restores_users_and_no_token,
          u5_snapshot_ends_when_logins_begin, damaged_snapshot_is_refused_before_the_import,
          stored_snapshot_loads, defragment_gives_space_back,
          defragment_goes_in_steps_beside_writes, defragment_without_room_changes_nothing,
          move_leader_needs_the_hosts_consent_and_has_a_rate,
          move_leader_refuses_a_node_that_cannot_lead])
