# SPDX-License-Identifier: GPL-2.0
"""The file of a running server is deleted or replaced, or its disk hangs or is full. E17"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time

import crowd
import ktap
from ktap import wait_for
from servers import Group, preload, refuses

MIB = 1 << 20
ROOT = ["env", "PAXOS_UNPRIVILEGED=0"]


def health(group, node=1):
    return json.loads(group.ctl(node, "-j", "group", "health", "demo", check=False).stdout)[0]


def fault(group, text, node=1):
    return next((found for found in health(group, node)["faults"] if text in found["fault"]), None)


def works(group, node=1):
    wait_for(lambda: not health(group, node)["faults"])


def node_file(group, name, node=1):
    return pathlib.Path(group.variables["PAXOS_SANDBOX"], f"demo.node{node}", name)


def start(server, prefix):
    server.launch(prefix=prefix)
    wait_for(server.is_ready)


@contextlib.contextmanager
def only_copy(prefix=()):
    """Only the server has the key. It must have it again after the body and a crash."""
    with Group(1, start=False) as group:
        server = group[1]
        start(server, prefix)
        server.stop()
        older = server.file.read_bytes()
        start(server, prefix)
        server.call("Put", key=b"a", value=b"precious")
        group.trim(1)
        yield group, server, older
        if server.process.poll() is None:
            server.stop(signal.SIGKILL)
        start(server, prefix)
        assert server.call("Range", key=b"a")["kvs"][0]["value"] == b"precious"
        works(group)


def deleted_file_is_written_anew():
    with only_copy() as (group, server, _):
        server.file.unlink()
        wait_for(lambda: "has the store again" in server.said())
        group.trim(1)
        works(group)
        assert node_file(group, "durable").exists()
        node_file(group, "snapshot").unlink(missing_ok=True)


def stop_saves_a_store_whose_file_is_gone():
    with only_copy() as (_, server, _):
        shutil.rmtree(server.data)
        server.stop()


def stop_without_the_node_writes_the_deleted_file():
    with only_copy() as (group, server, _):
        group.stop(1)
        server.file.unlink()
        server.stop()
        assert server.file.exists()
        group.act("start", 1)


def gives_up_its_position(group):
    assert "restart" in wait_for(lambda: fault(group, "would not find its own"))["remedy"]
    group.trim(1)
    assert not node_file(group, "durable").exists()


def replaced_file_stays_as_it_is():
    for prefix in ((), ROOT):
        with only_copy(prefix) as (group, server, older):
            server.data.joinpath("other").write_bytes(older)
            server.data.joinpath("other").rename(server.file)
            gives_up_its_position(group)
            refuses(None, None, server.call, "Defragment")
            assert os.listdir(server.data) == ["store.mdb"] and server.file.read_bytes() == older


def ended_server_is_a_warning():
    with only_copy() as (group, server, _):
        wait_for(node_file(group, "durable").exists)
        time.sleep(2)  # the server tells its size once a second
        assert "does not run" not in str(health(group)["warnings"])
        server.stop(signal.SIGKILL)
        wait_for(lambda: "does not run" in str(health(group)["warnings"]))


def unreadable_file_has_no_position():
    with only_copy(["setpriv", "--bounding-set=-all", "--inh-caps=-all"]) as (group, server, _):
        server.file.chmod(0)
        gives_up_its_position(group)
        server.file.chmod(0o600)


def deleted_directory_loses_no_key():
    with only_copy() as (group, server, _):
        shutil.rmtree(server.data)
        gives_up_its_position(group)


def copy_onto_the_open_file_ends_the_server():
    with only_copy() as (group, server, older):
        group.ctl(1, "snapshot", "save", "demo")
        server.stop()
        server.start()
        # A commit that is under way could write after the copy.
        time.sleep(2)
        with open(server.file, "r+b") as file:
            file.write(older)
        assert wait_for(server.process.poll) == 1 and "has overwritten" in server.said()
        assert server.file.read_bytes().startswith(older)


@contextlib.contextmanager
def held_load():
    """The body runs during a load that replaces an old store. It gets the bytes of a good one."""
    with only_copy() as (group, server, older), tempfile.TemporaryDirectory() as home:
        group.ctl(1, "snapshot", "save", "demo")
        server.stop()
        newer = server.file.read_bytes()
        server.file.write_bytes(older)
        gate = pathlib.Path(home, "store.mdb.loaded")
        gate.touch()
        server.launch(prefix=[*preload(home, "gates.c"), f"GATES={home}"])
        wait_for(pathlib.Path(f"{gate}.reached").exists)
        yield server, newer, gate.unlink


def load_keeps_a_copy_onto_the_open_file():
    with held_load() as (server, newer, resume):
        with open(server.file, "r+b") as file:
            file.write(newer)
        resume()
        wait_for(server.is_ready)
        assert server.data.joinpath("store.mdb.old").read_bytes() == newer


def load_leaves_another_directory_alone():
    with held_load() as (server, newer, resume):
        server.data.rename(server.data.with_suffix(".away"))
        server.data.mkdir()
        server.file.write_bytes(newer)
        resume()
        assert wait_for(server.process.poll) == 1
        assert os.listdir(server.data) == ["store.mdb"]


def hung_servers_are_no_copies():
    """Server 1 is idle, 2 and 3 are stopped, 4 hangs in a commit, and 5 in a load."""
    with Group(5, start=False) as group, tempfile.TemporaryDirectory() as home:
        gated = [*preload(home, "gates.c"), f"GATES={home}"]
        gates = [pathlib.Path(home, name) for name in ("store.mdb.loaded", "store.mdb")]
        for node, prefix in enumerate(((), (), ROOT, gated), 1):
            start(group[node], prefix)
        group.trim(1, 2, 3, 4, 5)
        gates[0].touch()
        group[5].launch(prefix=gated)
        wait_for(pathlib.Path(f"{gates[0]}.reached").exists)
        gates[1].touch()
        group[1].call("Put", key=b"a")
        for node in (2, 3):
            group[node].process.send_signal(signal.SIGSTOP)
        for node in (2, 3, 4, 5):
            wait_for(lambda: fault(group, "has hung", node), 90)
        assert not fault(group, "has hung")
        for node in (2, 3, 4):
            node_file(group, "snapshot", node).unlink(missing_ok=True)
        assert health(group)["copies"] <= 2, "only store 1 and the snapshot of node 5 count"
        for gate in gates:
            gate.unlink()
        for node in (2, 3):
            group[node].process.send_signal(signal.SIGCONT)
        for node in (2, 3, 4, 5):
            works(group, node)


@contextlib.contextmanager
def small_disk(path):
    """Yield a function that sets the free bytes."""
    def leave(free):
        size = shutil.disk_usage(path).used + int(free)
        subprocess.run(["mount", "-o", f"remount,size={size}", path], check=True)

    subprocess.run(["mount", "-m", "-t", "tmpfs", "none", path], check=True)
    try:
        yield leave
    finally:
        subprocess.run(["umount", "--lazy", path], check=True)


def save_takes_one_copy(prefix):
    with tempfile.TemporaryDirectory() as home, small_disk(home) as leave:
        group = Group(1, start=False)
        group.line = ["env", f"TMPDIR={home}", *group.line]
        with group:
            start(group[1], [*prefix, "env", f"TMPDIR={home}"])
            crowd.fill(group[1], 160, MIB // 8)
            leave(22 * MIB)
            text = wait_for(lambda: re.search(r"a save .* need (\d+) more free bytes in (\S+):",
                                              str(health(group)["warnings"])))
            assert text[2] == str(node_file(group, ""))
            assert group.ctl(1, "snapshot", "save", "demo", check=False).returncode
            assert [found["id"] for found in health(group)["faults"]] == ["no-room"]
            leave(26 * MIB)
            wait_for(node_file(group, "snapshot").exists)
            # The second save takes the room of the first.
            group[1].call("Put", key=b"a")
            group.ctl(1, "snapshot", "save", "demo")
            works(group)


def save_through_the_service_takes_one_copy():
    save_takes_one_copy(())


def privileged_save_takes_one_copy():
    save_takes_one_copy(ROOT)


def load_waits_for_room():
    """Each value takes a whole page, so the store is twice as large as its snapshot."""
    with Group(1) as group:
        server = group[1]
        crowd.fill(server, 2000, 2100)
        group.trim(1)
        group.ctl(1, "snapshot", "save", "demo")
        server.stop()
        with small_disk(server.data) as leave:
            leave(6 * MIB)
            server.launch()
            text = wait_for(lambda: fault(group, "cannot rebuild"))["fault"]
            assert text.endswith(str(server.data))
            leave(6.2 * MIB + int(re.search(r"(\d+) more", text)[1]))
            wait_for(server.is_ready)
            assert server.call("Range", key=b"\0", range_end=b"\0", limit=1)["count"] == 2000


ktap.run([
    ended_server_is_a_warning, unreadable_file_has_no_position,
    deleted_file_is_written_anew, stop_saves_a_store_whose_file_is_gone,
    stop_without_the_node_writes_the_deleted_file,
    load_keeps_a_copy_onto_the_open_file, load_leaves_another_directory_alone,
    replaced_file_stays_as_it_is, deleted_directory_loses_no_key,
    copy_onto_the_open_file_ends_the_server, hung_servers_are_no_copies,
    save_through_the_service_takes_one_copy, privileged_save_takes_one_copy, load_waits_for_room,
])
