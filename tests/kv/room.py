# SPDX-License-Identifier: GPL-2.0
"""Entries that touch much, slow readers and full disks: a server stays within its disk and heap."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from ktap import wait_for
from servers import Group, ask, events, preload, refuses

MIB = 1 << 20
STORED = pathlib.Path(__file__).parents[1] / "selftests/data/stored-compacting-1.tar.xz"


@contextlib.contextmanager
def own_disks(nodes=1, log_size="128M"):
    with Group(nodes, log_size=log_size, start=False) as group, contextlib.ExitStack() as undo:
        for server in group.servers:
            server.data.mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1G", "none", server.data],
                           check=True)
            undo.callback(subprocess.run, ["umount", "--lazy", server.data], check=True)
            server.start()
        yield group


def resize(server, length):
    subprocess.run(["mount", "-o", f"remount,size={int(length)}", server.data], check=True)


def use_up(server):
    with contextlib.suppress(OSError), open(server.data / "other", "ab", 0) as file:
        while True:
            file.write(bytes(MIB))


def size(server):
    return server.file.stat().st_size


def put(server, numbers, **fields):
    for first in range(0, len(numbers), 125):
        server.call("Txn", success=[{"request_put": {"key": name(number), **fields}}
                                    for number in numbers[first:first + 125]])


def scatter(server, count):
    """Leave an old value in most pages of the file."""
    fill(server, count, 1000)
    put(server, range(0, count, 4), value=bytes(1000))


def flush(server):
    ask(server, "Range", key=b"a")
    server.stop()
    server.start()


def compact(server):
    server.call("Compact", revision=server.call("Put", key=b"a")["header"]["revision"])


def finish(*servers):
    for server in servers:
        ask(server, "Range", key=b"a")
        wait_for(lambda: server.is_ready() and not server.metric("paxos_kv_compacting"))


def state(server):
    return ask(server, "Hash")["hash"], server.call("Status")["dbSizeInUse"]


def warning(group):
    done = group.ctl(1, "-j", "group", "health", "demo", check=False)
    return "is short of disk space for its store" in str(json.loads(done.stdout))


def stall_watch(server, **keys):
    """Return a watch that is owed more events than its connection takes."""
    stream = server.rpc.watch(read=False, **keys)
    wait_for(lambda: server.metric("etcd_debugging_mvcc_watcher_total"))
    fill(server, 400, 100_000)
    assert server.metric("etcd_debugging_mvcc_slow_watcher_total")
    return stream


def churn(server, rounds):
    """Each round leaves 5 MB dead."""
    for _ in range(rounds):
        for number in range(50):
            server.call("Put", key=b"other/%d" % number, value=bytes(100_000))
        compact(server)


def compaction_fits_on_disks_that_are_nearly_full():
    with own_disks(3) as group:
        scatter(group[1], 16_000)
        for server, share in zip(group.servers, (0.7, 0.7, 0.95)):
            flush(server)
            resize(server, size(server) / share)
        compact(group[1])
        finish(*group.servers)
        assert len(set(map(state, group.servers))) == 1


def compaction_goes_on_after_a_crash_and_before_a_defragment():
    with Group(1, log_size="128M") as group:
        server, gate = group[1], pathlib.Path(group.dir.name, "store.mdb")
        fill(server, 24_000, 1000)
        server.call("DeleteRange", **PREFIX | {"key": name(100)})
        server.stop()
        server.launch(prefix=[*preload(gate.parent, "gates.c"), f"GATES={gate.parent}"])
        wait_for(server.is_ready)
        gate.touch()
        compact(server)
        before = state(server)
        wait_for(gate.with_suffix(".mdb.reached").exists)
        server.stop(signal.SIGKILL)
        server.start()
        server.call("Defragment")
        assert size(server) < MIB // 2 and state(server) == before
        assert "rebuilding" not in server.said()


def defragment_behind_a_compaction_outlasts_its_call():
    with Group(1) as group:
        server, gate = group[1], pathlib.Path(group.dir.name, "store.mdb")
        fill(server, 40, 100_000)
        server.stop()
        server.launch(prefix=[*preload(gate.parent, "gates.c"), f"GATES={gate.parent}"])
        wait_for(server.is_ready)
        gate.touch()
        server.call("DeleteRange", **PREFIX)
        compact(server)
        with Crowd(server.url, 1) as crowd:
            crowd[0].call("Defragment", {})
            wait_for(lambda: server.metric('paxos_kv_requests_total{method="Defragment"}'))
            server.call("Range", key=b"a")
        server.call("Range", key=b"a")
        gate.unlink()
        wait_for(lambda: size(server) < MIB)


def stored_file_of_an_unfinished_compaction_opens():
    """Of 100 keys, the first 10 were written again, and all from the 50th on were deleted."""
    with Group(1) as group:
        subprocess.run(["tar", "-C", group.dir.name, "-xf", STORED], check=True)
        group[1].tool("--import", f"{group.dir.name}/store.mdb")
        assert [(kv["key"], kv["value"]) for kv in group[1].call("Range", **PREFIX)["kvs"]] == \
            [(name(number), b"new" if number < 10 else b"old") for number in range(50)]


def full_disk_refuses_a_defragment_and_allows_a_start():
    with own_disks() as group:
        server = group[1]
        fill(server, 2000, 1000)
        flush(server)
        server.call("DeleteRange", **PREFIX)
        compact(server)
        # LMDB reuses a page only after one more commit.
        finish(server)
        compact(server)
        finish(server)
        resize(server, 8 * MIB)
        use_up(server)
        assert "No space left" in refuses(8, None, server.call, "Defragment").text
        server.call("Put", key=b"a", value=b"kept")
        server.stop()
        use_up(server)
        server.start()
        assert sorted(os.listdir(server.data)) == ["other", "store.mdb"]
        assert server.call("Range", key=b"a")["kvs"][0]["value"] == b"kept"


def slow_watch_keeps_no_values_of_other_keys():
    with own_disks() as group:
        server = group[1]
        stream = stall_watch(server, **PREFIX)
        churn(server, 20)
        wait_for(lambda: server.metric("paxos_kv_room_bytes") > (1024 - 60) * MIB)
        server.call("Defragment")
        assert size(server) < 60 * MIB
        stream.listen()
        assert len(events(stream, 400)) == 400
        finish(server)


def slow_watch_of_all_keys_takes_disk_until_that_is_short():
    with own_disks() as group:
        server = group[1]
        server.tool("--set", "quota=2G")
        stream = stall_watch(server, key=b"\0", range_end=b"\0")
        churn(server, 54)
        assert heap(server) < 256 * MIB
        wait_for(lambda: size(server) > 280 * MIB)
        resize(server, 400 * MIB)
        finish(server)
        assert server.metric("paxos_kv_room_bytes") > 300 * MIB
        stream.close()


def answer_that_takes_no_more_disk_keeps_its_values():
    def commits():
        return server.metric("etcd_disk_backend_commit_duration_seconds_count")

    with own_disks() as group:
        server = group[1]
        server.tool("--set", "quota=40M")
        last = fill(server, 360, 100_000)
        resize(server, 90 * MIB)
        flush(server)
        with Crowd(server.url, 1) as crowd:
            call = crowd[0].call("DeleteRange", PREFIX | {"prev_kv": True})
            crowd.read_until(lambda call: call.bytes)
            refuses(11, None, server.call, "Range", key=b"a", revision=last)
            # The server looks at its room before it begins a commit.
            before = commits()
            wait_for(lambda: server.call("Put", key=b"a") and commits() > before + 1)
            crowd.read_until(lambda call: call.ended)
        assert call.keys == 360


def health_warns_while_all_keys_can_still_be_deleted():
    count = 100_000
    for method, fields in ("DeleteRange", PREFIX), ("LeaseRevoke", {"ID": 7}):
        with own_disks() as group:
            server = group[1]
            server.call("LeaseGrant", ID=7, TTL=3600)
            put(server, range(count), lease=7, value=bytes(100))
            flush(server)
            assert not warning(group)
            spare = server.metric("paxos_kv_room_bytes") - server.metric(
                "paxos_kv_wanted_room_bytes")
            resize(server, 1024 * MIB - spare - MIB)
            wait_for(lambda: warning(group))
            assert server.is_ready("/health") and "short of disk space" in server.said()
            server.call(method, **fields)
            commits = server.metric("etcd_disk_backend_commit_duration_seconds_count")
            server.call("Put", key=b"a")
            wait_for(lambda: server.metric(
                "etcd_disk_backend_commit_duration_seconds_count") > commits)
            most = heap(server)
            assert most < 250 * count + 64 * MIB
            compact(server)
            finish(server)
            wait_for(lambda: not warning(group) and heap(server) < most - 100 * count)


if __name__ == "__main__":
    ktap.run([compaction_fits_on_disks_that_are_nearly_full,
              compaction_goes_on_after_a_crash_and_before_a_defragment,
              defragment_behind_a_compaction_outlasts_its_call,
              stored_file_of_an_unfinished_compaction_opens,
              full_disk_refuses_a_defragment_and_allows_a_start,
              slow_watch_keeps_no_values_of_other_keys,
              slow_watch_of_all_keys_takes_disk_until_that_is_short,
              answer_that_takes_no_more_disk_keeps_its_values,
              health_warns_while_all_keys_can_still_be_deleted])
