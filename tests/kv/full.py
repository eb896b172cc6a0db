# SPDX-License-Identifier: GPL-2.0
"""A full disk ends no server. E17"""

import concurrent.futures
import contextlib
import errno
import json
import os
import pathlib
import random
import resource
import shutil
import signal

import ktap
from crowd import PREFIX, fill, heap, name
from gateway import PATIENCE, Gateway
from ktap import wait_for
from room import MIB, compact, finish, flush, own_disks, put, resize, size, state, use_up
from servers import Group, Server, ask, preload, refuses

FULL = "the disk is full"


def faults(server: Server) -> str:
    done = server.group.ctl(server.node, "-j", "group", "health", "demo", check=False)
    return str(json.loads(done.stdout)[0]["faults"])


def await_full(server: Server) -> None:
    wait_for(lambda: FULL in server.said() and FULL in faults(server))
    status, page = Gateway(server.url).request("/health")
    assert status == 503 and FULL in page.decode() and str(server.data) in page.decode()
    assert server.is_ready("/livez")


def await_room(server: Server) -> None:
    wait_for(lambda: server.is_ready("/health") and "has room again" in server.said())
    wait_for(lambda: FULL not in faults(server))
    assert server.said().count(FULL) == server.said().count("has room again") == 1


def leave(server: Server, free: float) -> None:
    resize(server, shutil.disk_usage(server.data).used + free)


def defragment(server: Server) -> None:
    """The scrub that follows a start may keep the old file open, and its room in use."""
    server.call("Defragment")
    wait_for(lambda: shutil.disk_usage(server.data).used <= size(server))


def count(server: Server) -> int:
    return ask(server, "Range", count_only=True, **PREFIX).get("count", 0)


def deletion_in_parts_fits_also_at_a_server_that_gets_all_at_once() -> None:
    """Each page keeps some keys, and the names of all parts together exceed the room."""
    numbers = random.Random(1).sample(range(40_000), 40_000)
    with own_disks(2) as group:
        put(group[1], numbers, value=bytes(50))
        for server in group.servers:
            flush(server)
            defragment(server)
            leave(server, size(server) / 9)
        group[2].stop()
        for first in range(0, 24_000, 2000):
            answer = group[1].call("DeleteRange", key=name(first), range_end=name(first + 2000))
            group[1].call("Compact", revision=answer["header"]["revision"])
        group[2].start()
        finish(*group.servers)
        for server in group.servers:
            assert FULL not in server.said()
            flush(server)
            assert count(server) == 16_000 and "rebuilding" not in server.said()
        assert state(group[1]) == state(group[2])


def full_server_answers_and_keeps_its_position() -> None:
    with own_disks() as group:
        server = group[1]
        server.call("Put", key=b"a")
        flush(server)
        leave(server, MIB // 4)
        fill(server, 10, 100_000)
        await_full(server)
        assert FULL in server.call("Status")["errors"][0] and server.is_ready()
        assert "MiB of changes" in faults(server) and "newest values" in faults(server)
        assert "No space left" in refuses(8, None, server.call, "Defragment").text
        wait_for(lambda: shutil.disk_usage(server.data).free > MIB // 8)
        for more, number in enumerate((signal.SIGKILL, signal.SIGTERM), 1):
            server.call("Put", key=name(100 + more))
            server.stop(number)
            server.start()
            await_full(server)
            assert count(server) == 10 + more and "rebuilding" not in server.said()
        leave(server, 64 * MIB)
        await_room(server)
        flush(server)
        assert count(server) == 12 and "rebuilding" not in server.said()


def deletion_and_compaction_end_a_lack() -> None:
    with own_disks() as group:
        server = group[1]
        fill(server, 20_000, 100)
        flush(server)
        defragment(server)
        leave(server, MIB // 4)
        server.call("DeleteRange", **PREFIX)
        await_full(server)
        compact(server)
        await_room(server)


def full_server_is_rebuilt_after_a_trim() -> None:
    with own_disks(3, log_size="16M") as group:
        server = group[3]
        flush(server)
        leave(server, MIB // 4)
        # The server takes 64 MiB, and misses the rest.
        for number in range(72):
            ask(group[1], "Put", key=name(number), value=bytes(MIB))
        group.trim(1, 2, 3)
        assert str(server.data) in faults(server) and not server.is_ready()
        leave(server, 512 * MIB)
        await_room(server)
        assert state(server) == state(group[1]) and "loaded the snapshot" in server.said()


def full_server_stops_applying_and_says_once_that_it_has_recovered() -> None:
    with own_disks(2, log_size="256M") as group:
        server = group[2]
        server.call("Put", key=b"a", value=b"old")
        flush(server)
        leave(server, MIB // 4)
        fill(group[1], 140, 1_000_000)
        group[1].call("Put", key=b"a", value=b"new")
        await_full(server)
        wait_for(lambda: FULL in Gateway(server.url).request("/readyz")[1].decode())
        client = Gateway(server.url)
        assert client.call("Range", key=b"a", serializable=True)["kvs"][0]["value"] == b"old"
        refuses(14, None, client.call, "Range", key=b"a")
        assert heap(server) < 200 * MIB and "recovered" not in server.said()
        leave(server, 512 * MIB)
        await_room(server)
        wait_for(lambda: "has recovered" in server.said())
        assert state(server) == state(group[1]) and server.said().count("has recovered") == 1


def first_start_waits_for_room() -> None:
    with own_disks() as group:
        server = group[1]
        fill(server, 3, 100)
        server.stop()
        server.file.unlink()
        resize(server, MIB)
        use_up(server)
        # The second start has room for half of an empty file.
        for free in 0, 4 << 10:
            leave(server, free)
            server.start(ready=False)
            await_full(server)
            assert not server.is_ready() and not server.metric("paxos_kv_serving")
            if not free:
                server.stop()
        leave(server, 64 * MIB)
        await_room(server)
        assert count(server) == 3


def load_outlasts_a_lack_that_the_free_space_does_not_show() -> None:
    with Group(1) as group:
        server = group[1]
        fill(server, 100, 100_000)
        group.trim(1)
        group.ctl(1, "snapshot", "save", "demo")
        # A step of the load fails, and then its end.
        for limit in MIB, 9 * MIB:
            server.stop()
            server.file.unlink()
            server.launch(prefix=["prlimit", f"--fsize={limit}:unlimited"])
            wait_for(lambda: not server.is_ready() and "cannot load the snapshot" in server.said())
            wait_for(lambda: "room" in faults(server))
            resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (-1, -1))
            wait_for(server.is_ready)
            assert count(server) == 100


def shared_mappings(server: Server) -> str:
    lines = pathlib.Path(f"/proc/{server.process.pid}/maps").read_text().splitlines()
    return "\n".join(line for line in lines if " rw-s " in line)


def start_with_shm(server: Server, options: str) -> None:
    server.launch(prefix=["unshare", "--mount", "sh", "-c",
                          f'mount -t tmpfs -o {options} shm /dev/shm && exec "$@"', "-"])
    wait_for(server.is_ready)


def lock_file_is_in_memory_and_a_crash_leaves_only_the_store() -> None:
    """A write to a mapping of a full btrfs raises SIGBUS."""
    with Group(1, start=False) as group, contextlib.chdir(group.dir.name):
        server = group[1]
        server.data = server.data.relative_to(group.dir.name)
        server.start()
        server.stop()
        start_with_shm(server, "size=1M")
        for _ in range(2):
            assert "/dev/shm/paxos-kv." in shared_mappings(server)
            assert group.dir.name not in shared_mappings(server)
            server.call("Defragment")
        assert not os.listdir(f"/proc/{server.process.pid}/root/dev/shm")
        second = Server(group, 1, 0)
        second.log = second.log.with_suffix(".second")
        second.launch()
        assert second.process.wait(PATIENCE) == 1 and "another paxos-kv uses it" in second.said()
        server.stop(signal.SIGKILL)
        assert os.listdir(server.data) == ["store.mdb"] and "cannot keep" not in server.said()


def start_with_faults(server: Server) -> None:
    home = server.data.parent
    server.launch(prefix=[*preload(home, "faults.c"), f"FAULTS={home}",
                          "ASAN_OPTIONS=verify_asan_link_order=0"])
    wait_for(server.is_ready)


def lock_file_on_the_disk_is_reported() -> None:
    with Group(1, start=False) as group:
        server = group[1]
        for options, cause in ("ro", "Read-only file system"), ("size=4k", "No space left"):
            start_with_shm(server, options)
            assert f"-lock in /dev/shm: {cause}" in server.said()
            assert str(server.data) in shared_mappings(server)
            assert not os.listdir(f"/proc/{server.process.pid}/root/dev/shm")
            server.call("Put", key=b"a")
            server.stop()
            assert os.listdir(server.data) == ["store.mdb"]


def commit_without_room_for_its_root_is_tried_again() -> None:
    with Group(1) as group:
        server, fault = group[1], group[1].data.with_name("root")
        server.stop()
        start_with_faults(server)
        for number in range(3):
            fault.symlink_to(str(errno.ENOSPC))
            last = server.call("Put", key=name(number))["header"]["revision"]
            server.call("Compact", revision=last, physical=True)
            assert not fault.is_symlink()
        fault.symlink_to(str(errno.EIO))
        server.call("Put", key=name(3))
        assert server.process.wait(PATIENCE) == 1 and "Input/output error" in server.said()
        server.start()
        assert count(server) == 4 and "rebuilding" not in server.said()


def physical_compaction_waits_for_the_file() -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool, Group(1, log_size="128M") as group:
        server, gate = group[1], pathlib.Path(group.dir.name, "store.mdb")
        fill(server, 12_000, 1000)
        last = server.call("DeleteRange", **PREFIX)["header"]["revision"]
        server.stop()
        server.launch(prefix=[*preload(gate.parent, "gates.c"), f"GATES={gate.parent}"])
        wait_for(server.is_ready)
        gate.touch()
        call = pool.submit(server.call, "Compact", revision=last, physical=True)
        wait_for(lambda: server.metric("paxos_kv_compacting"))
        wait_for(gate.with_suffix(".mdb.reached").exists)
        refuses(11, None, server.call, "Compact", revision=last, physical=True)
        assert not call.done()
        gate.unlink()
        assert call.result()["header"]["revision"] == last
        assert not server.metric("paxos_kv_compacting")


ktap.run([
    deletion_in_parts_fits_also_at_a_server_that_gets_all_at_once,
    full_server_answers_and_keeps_its_position, deletion_and_compaction_end_a_lack,
    full_server_is_rebuilt_after_a_trim,
    full_server_stops_applying_and_says_once_that_it_has_recovered, first_start_waits_for_room,
    load_outlasts_a_lack_that_the_free_space_does_not_show,
    lock_file_is_in_memory_and_a_crash_leaves_only_the_store, lock_file_on_the_disk_is_reported,
    commit_without_room_for_its_root_is_tried_again, physical_compaction_waits_for_the_file,
])
