# SPDX-License-Identifier: GPL-2.0
"""Damage is found and repaired, and is never copied. Replicas that differ are reported."""

import contextlib
import errno
import json
import mmap
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import tarfile
import tempfile
import threading
import time

import ktap
import stores
from crowd import fill, name
from disk import Disk, Unavailable, mount
from draw import TTL
from gateway import PATIENCE, Refused
from hosts import ALL, HOURLY, SHORTEST, Hosts, contents
from ktap import wait_for
from rpc import Rpc
from servers import Etcd, ask, etcdctl_line, preload, refuses
from stores import (PAGE, Snapshot, Store, damage_of, diverged, flipped, read_pages, rotten,
                    shortened, stale)

KEYS, LEASES, ACCOUNTS = 1000, 400, 60
COLD = name(500)
STORED = pathlib.Path(__file__).parents[1] / "selftests/data"
WATCHED = 4     # seconds in which something must not happen; several scrubs fit into them
DAMAGED, DIFFERS = "damaged", "has another store"
# The letter of a record, and what happens to it. The label of a change is written only once, so no
# change can be stale.
GAPS = [(b"v", shortened), (b"l", shortened), (b"u", shortened), (b"l", stale), (b"r", stale)]
one_disk = threading.Lock()     # the server of a second disk would keep the first one mounted


def stock(group):
    """Give each kind of record several pages, and trim the log. Return the contents."""
    server = group[1]
    for number in range(1, LEASES + 1):
        server.call("LeaseGrant", ID=number, TTL=TTL)
    for number in range(ACCOUNTS):
        server.call("UserAdd", name=f"{number:u>200}", options={"no_password": True})
        server.call("RoleAdd", name=f"{number:r>200}")
    server.call("Put", key=b"leased", lease=LEASES // 2)
    fill(server, KEYS, 100)
    group.trim(*(each.node for each in group.servers))
    for each in group.servers:
        wait_for(lambda: each.metrics().get("scrubs_total"))
    return server.contents()


@contextlib.contextmanager
def stocked(nodes=3, interval=HOURLY, **options):
    with Hosts(nodes, interval, **options) as group:
        yield group, stock(group)


@contextlib.contextmanager
def failing_disk():
    with one_disk, contextlib.ExitStack() as stack:
        try:
            disk = stack.enter_context(Disk())
        except Unavailable as why:
            raise ktap.Skip(f"this host cannot make a failing disk: {why}") from None
        yield disk


def damage(server, how=rotten, letter=b"v", text=COLD, patch=stores.patch):
    """Return the patches that undo it."""
    with server.paused(), open(server.file, "r+b") as file:
        store = server.store()
        patches = how(store, store.find(letter, text if letter == b"v" else b""))
        patch(file, patches)
    return stores.undoing(store.data, patches)


def patch_store(server, patches):
    with open(server.file, "r+b") as file:
        stores.patch(file, patches)


def damage_all(group):
    """Server N gets a flip in the key N * 200. No scrub runs until all have theirs."""
    group.set_interval(HOURLY)
    undoings = [damage(server, text=name(200 * server.node)) for server in group.servers]
    group.set_interval(SHORTEST)
    for server in group.servers:
        reports_damage(server)
    return undoings


def reports_damage(server):
    server.await_metric("store_damaged", 1)
    wait_for(lambda: server.fault(DAMAGED))
    assert not server.is_ready("/health")


def is_repaired(server, wanted):
    server.await_metric("store_repaired", 1)
    wait_for(server.works)
    assert server.contents() == wanted
    assert server.scrub()


def are_repaired(servers, wanted):
    """A scrub succeeds only when all other servers can be compared again."""
    for server in servers:
        server.await_metric("store_repaired", 1)
    for server in servers:
        is_repaired(server, wanted)


def forget_repairs(server):
    for path in server.old_files():
        path.unlink()
    server.await_metric("store_repaired", 0)


def overwrite(server, key):
    """No record has the old value afterwards."""
    revision = ask(server, "Put", key=key, value=b"new")["header"]["revision"]
    ask(server, "Compact", revision=revision)


def needing(key):
    """Return a Txn whose "apply" reads the value of this key."""
    return {"compare": [{"key": key, "target": "VALUE", "value": bytes(100)}],
            "success": [{"request_put": {"key": b"proof", "value": b"equal"}}],
            "failure": [{"request_put": {"key": b"proof", "value": b"unequal"}}]}


def serves_nothing(server):
    assert not server.is_ready()
    for fields in {}, {"serializable": True}:
        refuses((4, 14), None, server.call, "Range", key=b"leased", timeout=1, **fields)


def succeeds(line):
    return subprocess.run(line, capture_output=True, timeout=2 * PATIENCE).returncode == 0


def imported(path):
    """Return the contents of a saved file. None means that the import refuses it."""
    with Hosts(1) as new:
        return new[1].contents() if succeeds(new[1].tool_line("--import", path)) else None


def state_records(records):
    return {label: content for label, content in records if label[:1] in b"lruv"}


# No copy is made from a file with missing or stale records. Each copy fails, or is right.

def copies_fail_or_are_right(copy, gaps=GAPS):
    """The function returns whether it has made a copy. Only it can meet the damage."""
    with stocked(1) as (group, wanted):
        server = group[1]
        records = state_records(record[:2] for record in server.store().records)
        for letter, how in gaps:
            server.snapshot.unlink(missing_ok=True)
            undoing = damage(server, how, letter)
            copy(server, wanted, records)
            assert server.runs()
            patch_store(server, undoing)
            wait_for(server.scrub)
            wait_for(server.works)
        assert copy(server, wanted, records), "the intact file gives no copy"


def save_has_no_gap():
    def save(server, _, records):
        with subprocess.Popen(["paxosctl", "snapshot", "save", "demo"], stdout=subprocess.DEVNULL,
                              env=server.group.env(1) | {"PAXOS_UNPRIVILEGED": "0"}) as command:
            wait_for(lambda: command.poll() is not None or server.has_alarm())
            command.kill()
        if command.returncode:
            reports_damage(server)
            assert not server.snapshot.exists()
            return False
        assert state_records(Snapshot(server.snapshot.read_bytes()).records().items()) == records
        return True

    copies_fail_or_are_right(save)


def etcdctl_snapshot_has_no_gap():
    def save(server, wanted, _):
        path = server.data.with_suffix(".db")
        made = succeeds(etcdctl_line(server.url, "snapshot", "save", path))
        assert not made or imported(path) == wanted
        return made

    copies_fail_or_are_right(save)


def export_has_no_gap():
    def plain(found):
        return found | {"keys": [(kv["key"], kv.get("value"), kv.get("lease"))
                                 for kv in found["keys"]]}

    def export(server, wanted, _):
        with Etcd() as etcd:
            made = succeeds(server.tool_line("--export", etcd.url, "--lower-revision"))
            assert not made or plain(contents(Rpc(etcd.url))) == plain(wanted)
        return made

    copies_fail_or_are_right(export, GAPS[:3])


def import_refuses_a_store_with_a_gap():
    with stocked(1) as (group, wanted):
        group[1].stop()
        store, copy = group[1].store(), group[1].data.with_suffix(".copy")
        for letter, how in GAPS:
            shutil.copy(group[1].file, copy)
            with open(copy, "r+b") as file:
                stores.patch(file, how(store, store.find(letter)))
            assert imported(copy) is None, (letter, how)
        assert imported(group[1].file) == wanted


def defragment_hides_no_gap():
    with stocked() as (group, wanted):
        server = group[2]
        for letter, how in GAPS:
            damage(server, how, letter)
            with contextlib.suppress(Refused):
                server.call("Defragment")
            server.scrub()
            is_repaired(server, wanted)
            Store(server.file.read_bytes())
            forget_repairs(server)


def restart_of_the_node_builds_no_index_with_a_gap():
    with stocked() as (group, wanted):
        server = group[2]
        for letter, how in GAPS[:3]:
            damage(server, how, letter)
            group.act("restart", 2)
            with contextlib.suppress(Refused):
                assert server.contents() == wanted
            server.scrub()
            is_repaired(server, wanted)
            forget_repairs(server)


def rebuild_copies_no_gap():
    """Server 2 is the only source at first. It meets its damage when server 3 needs a save."""
    with stocked() as (group, wanted):
        good, bad, new = group.servers
        for letter, how in GAPS[:4]:
            group.trim(1, 2, 3)
            good.stop()
            for server in good, bad:
                server.snapshot.unlink(missing_ok=True)
            damage(bad, how, letter)
            new.lose_store()
            wait_for(lambda: new.is_ready() or bad.has_alarm())
            assert not new.is_ready(), f"it has {len(new.contents()['keys'])} keys"
            assert not bad.old_files()
            good.launch()
            is_repaired(bad, wanted)
            group.await_health()
            assert new.contents() == wanted
            forget_repairs(bad)


def snapshot_with_damaged_content_is_replaced():
    """Its checksums are valid, but it lacks the lease of a key."""
    with stocked() as (group, wanted):
        bad, good, new = group.servers
        assert bad.save()
        for server in group.servers:
            server.stop()
        good.snapshot.unlink(missing_ok=True)
        snapshot = Snapshot(bad.snapshot.read_bytes())
        records = snapshot.records()
        del records[b"l" + (LEASES // 2).to_bytes(8, "big") + bytes(4)]
        forged = snapshot.with_records(records)
        bad.snapshot.write_bytes(forged)
        new.lose_store()
        wait_for(lambda: "cannot load the snapshot" in new.said())
        time.sleep(WATCHED)
        assert not new.is_ready() and new.health()["faults"]
        assert any(path.is_file() and path.read_bytes() == forged
                   for path in new.snapshot.parent.iterdir())
        good.launch()
        wait_for(new.is_ready)
        assert new.contents() == wanted


# Damage in records that no client reads.

def scrub_repairs_one_host_and_a_warning_stays():
    with stocked(interval=SHORTEST) as (group, wanted):
        server = group[2]
        for count in 1, 2:
            inode = server.file.stat().st_ino
            damage(server)
            server.await_metric("store_repairs_total", count)
            is_repaired(server, wanted)
            assert [path.stat().st_ino for path in server.old_files()] == [inode]
        assert not any(other.metrics()["store_repairs_total"] for other in (group[1], group[3]))
        server.restart()
        is_repaired(server, wanted)
        assert server.metrics()["store_repairs_total"] == 0
        wait_for(lambda: "store.mdb.old" in str(server.health()["warnings"]))
        forget_repairs(server)
        wait_for(lambda: "store.mdb.old" not in str(server.health()["warnings"]))


def flip_is_repaired(*places):
    """Each function returns the offset of a byte that no read of a record needs."""
    def is_noticed():
        return server.old_files() or not server.runs()

    def is_intact():
        with contextlib.suppress(FileNotFoundError):    # a repair renames the file
            return not damage_of(Store, read_pages(server.file))

    def flip(place):
        """A commit that is under way has read its pages already, and may write over the flip."""
        damage(server, lambda store, record: flipped(store.data, place(store, record), 1))
        wait_for(lambda: is_noticed() or is_intact())
        return is_noticed()

    with stocked(interval=SHORTEST) as (group, wanted):
        server = group[2]
        for place in places:
            wait_for(lambda: flip(place))
            if not server.runs():
                server.launch()     # a commit has met the damage
            is_repaired(server, wanted)
            forget_repairs(server)


def flip_in_the_number_or_the_bounds_of_a_page_is_repaired():
    flip_is_repaired(lambda _, record: record.page * PAGE,
                     lambda _, record: record.page * PAGE + 15)


def flip_in_the_magic_of_a_meta_page_is_repaired():
    flip_is_repaired(lambda *_: stores.HEAD, lambda *_: PAGE + stores.HEAD)


def flip_that_looks_like_a_full_disk_is_repaired():
    """It hits the count of the overflow pages, and the number of the next free page."""
    def next_free(store, _):
        _, _, at, _ = store.lists[0]
        return at + 8 * store.number("Q", at) + 5

    flip_is_repaired(lambda store, _: store.meta + 119, next_free)


def scrub_without_a_comparison_is_not_known():
    def is_not_known(server, nodes):
        why = f"could not compare its store with that of {nodes}"
        done = server.ctl("group", "scrub", "demo")
        assert done.returncode == 3 and b"application: not known: " in done.stdout, done
        done = server.ctl("-j", "group", "scrub", "demo")
        part = json.loads(done.stdout)[-1]
        assert (done.returncode, part["result"]) == (3, "not-checked") and why in part["why"], part
        assert why in str(server.health())

    with Hosts(interval=HOURLY) as group:
        assert all(server.scrub() for server in group.servers)
        group[3].stop()
        is_not_known(group[1], "node 3")
        assert not group[1].health()["faults"]
        group[3].start()
        wait_for(lambda: "could not compare" not in str(group[1].health()))
        assert group[1].scrub()
        group.depose(3)
        group.cut(3)
        is_not_known(group[3], "nodes 1, 2")
        group.heal(3)
        wait_for(group[3].scrub)


def command_scrubs_now_and_fails_on_damage():
    with stocked(1) as (group, _):
        server = group[1]
        before = server.metrics()
        time.sleep(WATCHED)
        assert server.metrics()["scrubs_total"] == before["scrubs_total"]
        assert server.scrub()
        for metric in "scrubs_total", "last_scrub_timestamp_seconds":
            assert server.metrics()[metric] > before[metric]
        assert abs(server.metrics()["last_scrub_timestamp_seconds"] - time.time()) < PATIENCE
        undoing = damage(server)
        assert not server.scrub()
        reports_damage(server)
        assert not server.scrub()
        patch_store(server, undoing)
        assert server.scrub()
        wait_for(server.works)


def read_of_a_damaged_record_fails_and_starts_the_repair():
    with stocked() as (group, wanted):
        damage(group[2])
        refuses(None, None, group[2].call, "Range", key=COLD)
        is_repaired(group[2], wanted)


def two_hosts_rebuild_one_after_the_other():
    with stocked() as (group, wanted), contextlib.ExitStack() as stack:
        gates = {}
        for server in group[2], group[3]:
            home = stack.enter_context(tempfile.TemporaryDirectory())
            gates[server] = pathlib.Path(home, "store.mdb.loaded")
            gates[server].touch()
            server.prefix = [*preload(home, "gates.c"), f"GATES={home}"]
            server.restart()
            wait_for(lambda: server.metrics().get("scrubs_total"))
        group.await_health()

        def loading():
            return [each for each, gate in gates.items() if os.path.exists(f"{gate}.reached")]

        for server in gates:
            damage(server)
        group.set_interval(SHORTEST)
        [first] = wait_for(loading)
        [second] = set(gates) - {first}
        time.sleep(2 * WATCHED)
        assert loading() == [first]
        reports_damage(second)
        assert second.call("Range", key=name(1))["kvs"][0]["value"] == bytes(100)
        for server in first, second:
            gates[server].unlink()
            server.await_metric("store_repaired", 1)
        are_repaired([first, second], wanted)


def without_a_good_copy_all_keep_their_files_and_answer_what_they_can():
    with stocked() as (group, wanted):
        inodes = [server.inodes() for server in group.servers]
        damage_all(group)
        time.sleep(WATCHED)
        values = {kv["key"]: kv for kv in wanted["keys"]}
        for server in group.servers:
            own, other = name(200 * server.node), name(200 * (server.node % 3 + 1))
            refuses(None, None, server.call, "Range", key=own)
            refuses(None, None, server.call, "Range", **ALL)
            assert server.call("Range", key=other)["kvs"] == [values[other]]
            assert server.call("Put", key=b"still")
            assert not server.save()
            reports_damage(server)
        assert [server.inodes() for server in group.servers] == inodes
        overwrite(group[3], name(200))
        wait_for(group[1].works)
        are_repaired([group[2], group[3]], group[1].contents())
        assert not group[1].old_files()


def without_a_good_copy_nothing_is_trimmed():
    """A full log must not keep the servers from recovering."""
    def write():
        group[1].call("Txn", timeout=WATCHED, compare=[{"key": bytes(250_000)}],
                      success=[{"request_delete_range": {"key": b"absent"}}])

    with stocked() as (group, wanted):
        undoings = damage_all(group)
        last = group.prefix(1)
        refuses((4, 8, 14), None, wait_for, write)
        assert all(row["trim"] <= last for row in group.nodes()), (last, group.nodes())
        patch_store(group[3], undoings[2])
        are_repaired([group[1], group[2]], wanted)
        group.trim(1, 2, 3)


def apply_of_a_damaged_record_waits_for_a_good_copy():
    with stocked(2) as (group, _):
        one, two = group.servers
        inodes = two.inodes()
        damage_all(group)
        assert one.call("Txn", **needing(name(400)))["succeeded"]
        wait_for(lambda: not two.is_ready())
        time.sleep(WATCHED)
        serves_nothing(two)
        reports_damage(two)
        assert two.inodes() == inodes
        overwrite(one, name(200))
        is_repaired(two, one.contents())
        assert two.call("Range", key=b"proof")["kvs"][0]["value"] == b"equal"


def apply_meets_the_damage_first():
    with stocked() as (group, _):
        damage(group[2])
        assert group[1].call("Txn", **needing(COLD))["succeeded"]
        is_repaired(group[2], group[1].contents())


def two_damaged_stores_without_the_third_host_are_not_lost():
    """The remedy of "state-lost" would stop both servers, which could not start again."""
    with stocked() as (group, _):
        group[3].stop()
        group.stop(3)
        for server in group[1], group[2]:
            server.snapshot.unlink(missing_ok=True)
            damage(server, text=name(200 * server.node))
        assert not group[1].scrub()
        for server in group[1], group[2]:
            reports_damage(server)
        time.sleep(WATCHED)
        for server in group[1], group[2]:
            assert not server.fault("no snapshot has"), server.health()
            assert server.call("Range", key=name(1))["kvs"]


def repair_waits_for_room_for_the_snapshot_and_the_store():
    with tempfile.TemporaryDirectory() as home, contextlib.ExitStack() as undo:
        def leave(free):
            size = shutil.disk_usage(home).used + free
            subprocess.run(["mount", "-o", f"remount,size={size}", home], check=True)

        subprocess.run(["mount", "-t", "tmpfs", "none", home], check=True)
        undo.callback(subprocess.run, ["umount", "--lazy", home])
        with Hosts(2, HOURLY, home=home) as group:
            one, two = group.servers
            fill(one, KEYS, 60_000)
            group.trim(1, 2)
            for server in group.servers:
                server.snapshot.unlink(missing_ok=True)
            leave(90 << 20)
            inodes = one.inodes()
            damage(one)
            assert not one.scrub()
            text = wait_for(lambda: one.fault("cannot repair"))["fault"]
            assert int(re.search(r"(\d+) more free bytes", text)[1]) > 20 << 20, text
            time.sleep(WATCHED)
            assert one.call("Range", key=name(1))["kvs"] and one.inodes() == inodes
            leave(400 << 20)
            one.scrub()
            one.await_metric("store_repaired", 1)
            assert one.call("Range", key=COLD)["kvs"] == two.call("Range", key=COLD)["kvs"]


def start_on_a_damaged_file_waits_for_a_good_copy():
    with stocked() as (group, _):
        inodes = group[3].inodes()
        damage_all(group)
        group[3].restart(signal.SIGKILL)
        reports_damage(group[3])
        time.sleep(WATCHED)
        serves_nothing(group[3])
        assert group[3].inodes() == inodes
        assert all(server.call("Range", key=name(1))["kvs"] for server in (group[1], group[2]))
        overwrite(group[1], name(200))
        wait_for(group[1].works)
        are_repaired([group[2], group[3]], group[1].contents())


# Damage below the page cache.

def spoil(disk, server, evict):
    with server.paused(), open(server.file, "r+b") as file:
        disk.spoil(file, server.store().find(b"v", COLD).at, evict)


@contextlib.contextmanager
def reading(server):
    """Each read must succeed while the body runs."""
    def read():
        try:
            while not ended.wait(0.01):
                assert server.call("Range", key=COLD)["kvs"][0]["value"] == bytes(100)
        except Exception as error:
            errors.append(error)

    ended, errors, thread = threading.Event(), [], threading.Thread(target=read)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
    assert not errors, errors


def bad_disk_below_a_good_cache_is_rewritten_without_a_pause():
    with failing_disk() as disk, stocked(1, SHORTEST, home=disk.path) as (group, wanted):
        server = group[1]
        faults = (lambda: damage(server, patch=disk.patch),
                  lambda: damage(server, shortened, b"l", patch=disk.patch),
                  lambda: spoil(disk, server, evict=False))
        for fault in faults:
            with reading(server):
                fault()
                server.await_metric("store_repairs_total", 1)
                is_repaired(server, wanted)
            server.stop(signal.SIGKILL)
            Store(read_pages(server.file, past_cache=True))
            server.start()


@contextlib.contextmanager
def mounted(make, options):
    """Yield the image and the folder of a new file system."""
    with one_disk, tempfile.TemporaryDirectory() as home:
        image, path = pathlib.Path(home, "image"), pathlib.Path(home, "mount")
        try:
            with open(image, "wb") as file:
                file.truncate(400 << 20)
            subprocess.run([*make, image], check=True, capture_output=True)
            mount("-m", "-o", f"loop,{options}", image, path)
        except (FileNotFoundError, Unavailable) as why:
            raise ktap.Skip(f"this host cannot mount with {options}: {why}") from None
        try:
            yield image, path
        finally:
            subprocess.run(["umount", "--lazy", path], check=True)


def scrub_reads_below(make, options, hides_mapped_pages=True):
    def results():
        said = server.ctl("-j", "group", "scrub", "demo").stdout
        return {part["part"]: part["result"] for part in json.loads(said)}

    def both(result):
        return {"snapshots": result, "application": result}

    # Compression leaves noise as it is, and the spaces make it worthwhile.
    values = [random.Random(number).randbytes(600) + b" " * 600 for number in range(500)]
    mark = values[250][300:332]
    with mounted(make, options) as (image, path), Hosts(1, HOURLY, home=path) as group:
        server = group[1]
        for first in range(0, len(values), 100):
            server.call("Txn", success=[{"request_put": {"key": name(n), "value": values[n]}}
                                        for n in range(first, first + 100)])
        wait_for(lambda: values[-1] in server.file.read_bytes())
        assert server.save()
        assert results() == both("intact")
        with contextlib.ExitStack() as maps:
            for file in server.file, server.snapshot:
                with open(file, "rb") as opened:
                    pages = maps.enter_context(mmap.mmap(opened.fileno(), 0, prot=mmap.PROT_READ))
                assert mark in pages[:]
            assert results() == both("not-checked" if hides_mapped_pages else "intact")
            assert hides_mapped_pages == ("could not read all" in str(server.health()))
        assert results() == both("intact")
        with open(image, "r+b") as file, mmap.mmap(file.fileno(), 0) as disk:
            at = 0
            while (at := disk.find(mark, at)) >= 0:
                disk[at] ^= 1
        assert results() == both("damaged")


def scrub_reads_the_disk_of_plain_ext4():
    scrub_reads_below(["/sbin/mkfs.ext4", "-q", "-b4096"], "defaults", hides_mapped_pages=False)


def scrub_reads_the_disk_of_journalled_ext4():
    scrub_reads_below(["/sbin/mkfs.ext4", "-q", "-b4096"], "data=journal")


def scrub_reads_the_disk_of_compressed_btrfs():
    scrub_reads_below(["/sbin/mkfs.btrfs", "-qK"], "compress-force=zstd:1")


def unreadable_block_fails_a_read_and_is_repaired():
    with failing_disk() as disk, stocked(home=disk.path) as (group, wanted):
        spoil(disk, group[2], evict=True)
        refuses(None, None, group[2].call, "Range", key=COLD)
        is_repaired(group[2], wanted)


def block_that_is_readable_again_ends_the_fault():
    with failing_disk() as disk, stocked(1, SHORTEST, home=disk.path) as (group, wanted):
        server = group[1]
        spoil(disk, server, evict=True)
        reports_damage(server)
        refuses(None, None, server.call, "Range", key=COLD)
        assert server.call("Range", key=name(1))["kvs"]
        disk.mend()
        wait_for(server.works)
        assert server.contents() == wanted


# Replicas that differ, although each has valid checksums.

def forge(server, letter=b"v", bit=0):
    """The server is stopped afterwards. Forging twice restores the record."""
    server.stop()
    store = server.store()
    record = store.find(letter, COLD if letter == b"v" else b"")
    patch_store(server, diverged(store, record, bit))


def differs(server, count):
    server.await_metric("replicas_differing", count)
    return wait_for(lambda: server.fault(DIFFERS))


def is_outvoted(server):
    server.await_metric("store_outvoted", 1)
    serves_nothing(server)
    assert not server.scrub()
    return wait_for(lambda: server.fault(DIFFERS))


def keep_serving(group, count):
    inodes = [server.inodes() for server in group.servers]
    for server in group.servers:
        differs(server, count)
    group[1].await_more("scrubs_total", 2)
    for server in group.servers:
        assert server.is_ready() and server.call("Range", key=COLD)["kvs"]
        assert not server.answers("/health") and server.answers("/health?serializable=true")
        assert not server.metrics()["store_outvoted"] and not server.scrub()
        assert not server.call("Alarm").get("alarms")
    assert [server.inodes() for server in group.servers] == inodes


def replace_store(server):
    server.stop()
    server.file.rename(server.data.with_suffix(".away"))
    server.start()


def two_hosts_that_differ_report_it_and_keep_serving():
    with stocked(2, SHORTEST) as (group, wanted):
        one, two = group.servers
        for letter in b"l", b"u", b"r", b"v":
            forge(two, letter)
            two.start()
            keep_serving(group, 1)
            agreed = one.metrics()["last_agreement_timestamp_seconds"]
            one.await_more("scrubs_total", 2)
            assert one.metrics()["last_agreement_timestamp_seconds"] == agreed
            if letter == b"v":
                assert "#stores-that-differ" in differs(two, 1)["remedy"]
                two.snapshot.unlink(missing_ok=True)
                replace_store(two)
            else:
                forge(two, letter)
                two.start()
            group.await_health()
            one.await_more("last_agreement_timestamp_seconds")
        assert two.contents() == wanted


def three_hosts_that_all_differ_keep_serving():
    with stocked(interval=SHORTEST) as (group, _):
        for server in group[2], group[3]:
            forge(server, bit=server.node)
        for server in group[2], group[3]:
            server.start()
        keep_serving(group, 2)
        overwrite(group[1], COLD)
        group.await_health()


@contextlib.contextmanager
def outvoted(interval):
    """Server 2 has saved a snapshot of its own state, and has had a watch."""
    with stocked(interval=interval) as (group, wanted):
        one, two, three = group.servers
        one.stop()
        three.stop()
        forge(two)
        two.start()
        assert two.contents() != wanted and two.save()
        inodes, stream = two.inodes(), two.rpc.watch(key=b"later")
        assert stream.next()["created"]
        one.start()
        three.start()
        is_outvoted(two)
        one.call("Put", key=b"later")
        with contextlib.suppress(Refused):
            answer = stream.next()
            assert not answer or answer.get("canceled"), answer
        for server in one, three:
            differs(server, 1)
            assert server.call("Range", key=COLD)["kvs"][0]["value"] == bytes(100)
        assert two.inodes() == inodes
        yield group, one.contents()


def outvoted_server_serves_nothing_after_a_restart():
    """It cannot learn the vote again, because the other servers are stopped."""
    with outvoted(HOURLY) as (group, _):
        inodes = group[2].inodes()
        group[1].stop()
        group[3].stop()
        for number in signal.SIGKILL, signal.SIGTERM:
            group[2].restart(number)
            until = time.monotonic() + WATCHED / 2
            while time.monotonic() < until:
                refuses((4, 14), None, Rpc(group[2].url).call, "Range", key=COLD, timeout=0.2,
                        serializable=True)
            group[2].await_metric("store_outvoted", 1)
        assert group[2].inodes() == inodes


def outvoted_server_is_no_source():
    with outvoted(SHORTEST) as (group, wanted):
        one, two, three = group.servers
        one.stop()
        one.snapshot.unlink(missing_ok=True)
        three.lose_store()
        time.sleep(2 * WATCHED)
        assert not three.is_ready()
        serves_nothing(two)
        one.start()
        wait_for(three.is_ready)
        assert three.contents() == wanted
        is_outvoted(two)


def remedy_of_an_outvoted_server_does_not_load_its_own_snapshot():
    with outvoted(HOURLY) as (group, wanted):
        assert "move its store.mdb away" in is_outvoted(group[2])["remedy"]
        replace_store(group[2])
        assert group[2].contents() == wanted
        group.await_health()


def outvoted_server_serves_again_when_all_agree():
    with outvoted(SHORTEST) as (group, _):
        group.trim(1, 3)
        is_outvoted(group[2])
        overwrite(group[1], COLD)
        group.await_health()
        assert group[2].contents() == group[1].contents() and not group[2].old_files()


def outvoted_server_serves_again_when_the_majority_changes():
    with outvoted(SHORTEST) as (group, wanted):
        forge(group[3])
        group[3].start()
        is_outvoted(group[1])
        wait_for(group[2].is_ready)
        assert group[2].contents() == group[3].contents() != wanted


def name_winner(server):
    return subprocess.run([server.program, "--winner", "demo"], env=server.group.env(server.node),
                          capture_output=True, text=True, timeout=PATIENCE)


def follow_remedies(group, winner):
    """Do what health says, first on the host with the right store."""
    assert "paxos-kv --winner demo" in wait_for(lambda: winner.fault("another store"))["remedy"]
    done = name_winner(winner)
    assert done.returncode == 0, done.stderr
    for server in group.servers:
        fault = wait_for(lambda: server is winner or server.answers("/health") or
                         server.fault("does not serve, because a majority"))
        if fault is not True:
            assert "move its store.mdb away" in fault["remedy"]
            replace_store(server)
    group.await_health()
    for server in group.servers:
        wait_for(lambda: not server.data.joinpath("store.mdb.difference").exists())


def is_held(server):
    wait_for(lambda: server.fault("unconfirmed copy"))
    serves_nothing(server)
    assert not server.answers("/health")


def trim_past(group, host, source):
    """The host is down for a trim, and comes back when only "source" can give it a snapshot."""
    host.stop()
    group.stop(host.node)
    group.trim(source.node)
    group.act("start", host.node)
    host.launch()


def catch_up_keeps_its_side_of_a_tie_and_the_fault():
    with stocked(interval=SHORTEST) as (group, _):
        right, wrong, witness = group.servers
        witness.stop()
        forge(wrong)
        wrong.start()
        differs(right, 1)
        inodes = right.inodes()
        trim_past(group, right, wrong)
        is_held(right)
        assert inodes < right.inodes()
        for server in right, wrong:
            server.restart(signal.SIGKILL)
        is_held(right)
        differs(wrong, 1)
        assert not wrong.answers("/health")
        group.trim(wrong.node)
        witness.launch()
        is_held(witness)
        follow_remedies(group, wrong)
        assert inodes < right.inodes() and right.contents() == wrong.contents()


def copy_breaks_no_tie():
    with stocked(interval=SHORTEST) as (group, _):
        wrong, right, late = group.servers
        late.stop()
        forge(wrong)
        wrong.start()
        differs(right, 1)
        inodes = late.inodes()
        group.stop(late.node)
        group.trim(wrong.node, right.node)
        right.stop()
        group.stop(right.node)
        group.act("start", late.node)
        late.launch()
        is_held(late)
        assert inodes < late.inodes()
        group.act("start", right.node)
        right.start()
        differs(right, 2)
        right.await_more("scrubs_total", 2)
        assert not any(server.metrics()["store_outvoted"] for server in group.servers)
        follow_remedies(group, right)
        for server in group.servers:
            assert server.call("Range", key=COLD)["kvs"][0]["value"] == bytes(100)


def outvoted_server_that_catches_up_keeps_its_store_and_the_fault():
    with outvoted(SHORTEST) as (group, _):
        one, two, _ = group.servers
        inodes = two.inodes()
        trim_past(group, two, one)
        wait_for(lambda: two.fault("store.mdb.old"))
        assert inodes < two.inodes() and two.answers("/health")
        two.await_more("scrubs_total", 2)
        differs(one, 1)
        follow_remedies(group, two)


def crash_during_a_catch_up_gives_no_side_up():
    with outvoted(SHORTEST) as (group, _):
        one, two, _ = group.servers
        inodes, home = two.inodes(), two.data.parent
        two.prefix = [*preload(home, "faults.c"), f"FAULTS={home}",
                      "ASAN_OPTIONS=verify_asan_link_order=0"]
        home.joinpath("rename").symlink_to(str(errno.EIO))
        trim_past(group, two, one)
        wait_for(lambda: not two.runs())
        assert {two.file.stat().st_ino} == inodes
        # After the instance: the parties, the right and the retired nodes, standing and version.
        sets = bytes.fromhex("0000000000000002 0000000000000005 0000000000000000")
        trailer = Snapshot(two.snapshot.read_bytes()).state[-35:]
        assert trailer[0] == 0 and trailer[9:] == sets + b"\x08\x01", trailer
        record = two.data.joinpath("store.mdb.difference").read_bytes()
        assert record[8:] == sets + b"\x30\x01", record
        if os.environ.get("ARCHIVE"):
            with tarfile.open(os.environ["ARCHIVE"], "w:xz") as archive:
                archive.add(two.snapshot, "snapshot")
                archive.add(two.data / "store.mdb.difference", "store.mdb.difference")
                archive.add(two.file, "store.mdb.replaced")
        two.launch()
        wait_for(lambda: two.fault("store.mdb.old"))
        two.await_more("scrubs_total", 2)
        differs(one, 1)
        assert [path.stat().st_ino for path in two.old_files()] == [*inodes]


def check_stored_difference(files):
    with Hosts(3, HOURLY) as group:
        one, two, three = group.servers
        one.call("Put", key=COLD)
        assert three.save()
        for server in group.servers:
            server.stop()
        for file in "store.mdb.difference", "store.mdb.replaced":
            two.data.joinpath(file).write_bytes(files[file])
        two.launch()
        assert wait_for(two.old_files)[0].read_bytes() == files["store.mdb.replaced"]
        assert "cannot read" not in two.said()
        is_held(two)
        assert "differs from that of nodes 1, 3" in two.said()
        two.stop()

        own, old = Snapshot(three.snapshot.read_bytes()), Snapshot(files["snapshot"])
        three.snapshot.write_bytes(own.build(own.state + old.state[-34:]))
        shutil.rmtree(three.data)
        three.launch()
        record = three.data / "store.mdb.difference"
        wait_for(lambda: record.exists() and record.read_bytes()[8:32] == old.state[-26:-2])


def stored_files_of_a_difference_are_read():
    """With ARCHIVE=FILE, the case above makes such an archive. Server 2 was the only party."""
    archives = sorted(STORED.glob("stored-difference-*.tar.xz"))
    assert archives
    for path in archives:
        with tarfile.open(path) as archive:
            files = {each.name: archive.extractfile(each).read() for each in archive}
        check_stored_difference(files)


def snapshot_from_before_the_report_overwrites_no_store():
    with stocked() as (group, _):
        wrong, right, late = group.servers
        inodes = late.inodes()
        trim_past(group, late, wrong)
        wait_for(lambda: late.is_ready() and late.inodes() != inodes)
        wait_for(lambda: os.listdir(late.data) == ["store.mdb"])
        group.set_interval("off")
        late.stop()
        group.stop(late.node)
        forge(wrong)
        wrong.start()
        group.trim(wrong.node, right.node)
        assert wrong.save() and not right.scrub()
        differs(wrong, 1)
        right.stop()
        group.stop(right.node)
        inodes = late.inodes()
        group.act("start", late.node)
        late.launch()
        is_held(late)
        group.act("start", right.node)
        assert Snapshot(late.snapshot.read_bytes()).state[-1] == 0
        assert [path.stat().st_ino for path in wait_for(late.old_files)] == [*inodes]


def unreadable_record_of_a_difference_costs_only_a_vote():
    with stocked() as (group, _):
        one, two, three = group.servers
        three.stop()
        one.stop()
        one.data.joinpath("store.mdb.difference").write_bytes(b"cut short")
        one.start()
        wait_for(lambda: one.metrics().get("scrubs_total"))
        assert "cannot read store.mdb.difference" in one.said() and not one.answers("/health")
        assert two.answers("/health")
        three.start()
        group.await_health()
        two.check_quiet()


def outvoted_store_can_be_named_the_winner():
    with outvoted(HOURLY) as (group, wanted):
        assert name_winner(group[2]).returncode == 0
        for server in group[1], group[3]:
            is_outvoted(server)
        for server in group[1], group[3]:
            replace_store(server)
        group.await_health()
        assert group[1].contents() == group[2].contents() != wanted
        assert "no stores are known to differ" in name_winner(group[1]).stderr


def scrub_ends_the_difference_with_a_retired_server():
    with outvoted(HOURLY) as (group, _):
        one, two, three = group.servers
        two.stop()
        one.restart(signal.SIGKILL)
        differs(one, 1)
        assert "does not answer" in name_winner(two).stderr
        assert one.answers("/health") and one.scrub()
        three.restart()
        wait_for(lambda: one.works() and three.works())
        two.launch()
        differs(one, 1)


ktap.run_together([
    save_has_no_gap, etcdctl_snapshot_has_no_gap, export_has_no_gap,
    import_refuses_a_store_with_a_gap, defragment_hides_no_gap,
    restart_of_the_node_builds_no_index_with_a_gap, rebuild_copies_no_gap,
    snapshot_with_damaged_content_is_replaced,
    scrub_repairs_one_host_and_a_warning_stays, command_scrubs_now_and_fails_on_damage,
    scrub_without_a_comparison_is_not_known, flip_in_the_number_or_the_bounds_of_a_page_is_repaired,
    flip_in_the_magic_of_a_meta_page_is_repaired, flip_that_looks_like_a_full_disk_is_repaired,
    read_of_a_damaged_record_fails_and_starts_the_repair, two_hosts_rebuild_one_after_the_other,
    without_a_good_copy_all_keep_their_files_and_answer_what_they_can,
    without_a_good_copy_nothing_is_trimmed, apply_of_a_damaged_record_waits_for_a_good_copy,
    apply_meets_the_damage_first, start_on_a_damaged_file_waits_for_a_good_copy,
    bad_disk_below_a_good_cache_is_rewritten_without_a_pause, scrub_reads_the_disk_of_plain_ext4,
    scrub_reads_the_disk_of_journalled_ext4, scrub_reads_the_disk_of_compressed_btrfs,
    unreadable_block_fails_a_read_and_is_repaired, block_that_is_readable_again_ends_the_fault,
    two_hosts_that_differ_report_it_and_keep_serving, three_hosts_that_all_differ_keep_serving,
    outvoted_server_serves_nothing_after_a_restart, outvoted_server_is_no_source,
    remedy_of_an_outvoted_server_does_not_load_its_own_snapshot,
    outvoted_server_serves_again_when_all_agree,
    outvoted_server_serves_again_when_the_majority_changes,
    catch_up_keeps_its_side_of_a_tie_and_the_fault, copy_breaks_no_tie,
    outvoted_server_that_catches_up_keeps_its_store_and_the_fault,
    crash_during_a_catch_up_gives_no_side_up, snapshot_from_before_the_report_overwrites_no_store,
    unreadable_record_of_a_difference_costs_only_a_vote, stored_files_of_a_difference_are_read,
    outvoted_store_can_be_named_the_winner, scrub_ends_the_difference_with_a_retired_server,
    two_damaged_stores_without_the_third_host_are_not_lost,
    repair_waits_for_room_for_the_snapshot_and_the_store,
], jobs=3)
