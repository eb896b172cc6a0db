# SPDX-License-Identifier: GPL-2.0
"""What "paxosctl group health" knows of the server's /health."""

import json
import signal
import struct
import subprocess
import time

import ktap
from crowd import Crowd
from gateway import Gateway
from ktap import wait_for
from servers import Etcd, Group, refuses

VALUE = bytes(600_000)


def reports(group, node):
    """Return the faults that applications have reported, by their ids."""
    done = group.ctl(node, "-j", "group", "health", "demo", check=False)
    found = {fault["id"]: fault for fault in json.loads(done.stdout)[0]["faults"]
             if "reports" in fault["fault"]}
    assert done.returncode == 2 or not found
    return found


def shows(group, node, kind, text):
    """Return the remedy."""
    wait_for(lambda: text in reports(group, node).get(kind, {}).get("fault", ""))
    assert not group[node].is_ready("/health")
    return reports(group, node)[kind]["remedy"]


def status(group, node, *words):
    return group.ctl(node, "group", "health", "demo", *words, check=False).returncode


def works(group):
    for server in group.servers:
        wait_for(lambda: status(group, server.node) == 0)
        assert server.is_ready("/health")


def full_store_is_an_alarm_that_holds_up_no_restart():
    with Group() as group:
        works(group)
        group[1].tool("--set", "quota=1M")
        group[1].call("Put", key=b"a", value=VALUE)
        refuses(8, None, group[1].call, "Put", key=b"b", value=VALUE)
        for server in group.servers:
            remedy = shows(group, server.node, "application-alarm", "NOSPACE")
            server.stop()
            server.start()
            wait_for(lambda: status(group, server.node, "skip-alarms") == 0)
            assert status(group, server.node) == 2
        assert "--set quota=" in remedy and "alarm disarm" in remedy
        group[1].tool("--set", "quota=8M")
        group[1].etcdctl("alarm", "disarm")
        works(group)


def unfinished_import_is_a_fault():
    with Etcd() as etcd, Group(1) as group:
        for key in (b"a", b"b", b"c"):
            Gateway(etcd.url).call("Put", key=key, value=VALUE)
        group[1].tool("--set", "quota=1M")
        assert subprocess.run(group[1].tool_line("--import", etcd.url),
                              capture_output=True).returncode
        assert "--drop-import" in shows(group, 1, "application-fault", "unfinished import")
        assert status(group, 1, "skip-alarms") == 2
        group[1].tool("--drop-import")
        works(group)


def server_that_is_not_ready_is_a_fault():
    with Group() as group:
        group.cut(3)
        shows(group, 3, "application-fault", "no answer from a leader")
        group[3].stop(signal.SIGKILL)
        wait_for(lambda: not reports(group, 3))
        group[3].start(ready=False)
        shows(group, 3, "application-fault", "is not ready")
        group.heal(3)
        works(group)


def stall_ends_without_clients_and_probes_append_nothing():
    """The node has no quorum, and loses the Put when it is stopped."""
    with Group() as group:
        server = group[3]
        wait_for(lambda: all(group[node].metric("paxos_kv_last_agreement_timestamp_seconds")
                             for node in (1, 2, 3)))
        group.depose(3)
        revision = server.call("Put", key=b"a")["header"]["revision"]
        group.cut(3)
        refuses(14, None, server.call, "Put", key=b"lost")
        wait_for(lambda: "the log takes no entries" in server.said())
        group.stop(3)
        group.act("start", 3)
        group.heal(3)
        wait_for(lambda: server.is_ready("/health"))
        assert server.said().count("takes no entries") == 1
        assert server.said().count("takes entries again") == 1
        assert server.call("Range", key=b"lost")["header"]["revision"] == revision
        works(group)
        before = group.prefix(3)
        for _ in range(20):
            assert server.is_ready("/health")
            time.sleep(0.1)
        assert group.prefix(3) == before


def queue_that_never_empties_is_no_stall():
    with Group(1, log_size="128M") as group, Crowd(group[1].url, 4) as crowd:
        end = time.monotonic() + 8
        while time.monotonic() < end:
            older = {call for connection in crowd for call in connection.calls.values()}
            for connection in crowd * 100:
                connection.call("Put", {"key": b"a"})
            crowd.read_until(lambda call: call.ended or call not in older)
            assert group[1].is_ready("/health")
        assert "takes no entries" not in group[1].said()


def file_of_another_lmdb_format_is_named_and_kept():
    """The heads are those of LMDB 1.0, of 32 bits, and of a big-endian host."""
    heads = {"another version": struct.pack("=QQHHIII", 0, 0, 0, 8, 0, 0xbeefc0de, 3),
             "another word size": struct.pack("=IHHIII", 0, 0, 8, 0, 0xbeefc0de, 1),
             "another byte order": struct.pack(">QHHIII", 0, 0, 8, 0, 0xbeefc0de, 1)}
    with Group(1) as group:
        server, kept = group[1], group[1].data / "store.mdb.old"
        server.call("Put", key=b"a", value=b"precious")
        for difference, head in heads.items():
            server.stop()
            foreign = head + server.file.read_bytes()[len(head):]
            server.file.write_bytes(foreign)
            refusal = server.tool("--import", server.file, status=1)
            server.start()
            for text in refusal, server.said():
                assert "another format of LMDB" in text and difference in text
                assert "damaged" not in text and "intact" not in text
            assert server.call("Range", key=b"a")["kvs"][0]["value"] == b"precious"
            wait_for(kept.exists)
            assert kept.read_bytes() == foreign
            kept.unlink()


ktap.run([full_store_is_an_alarm_that_holds_up_no_restart, unfinished_import_is_a_fault,
          server_that_is_not_ready_is_a_fault, stall_ends_without_clients_and_probes_append_nothing,
          queue_that_never_empties_is_no_stall, file_of_another_lmdb_format_is_named_and_kept])
