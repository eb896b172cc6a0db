# SPDX-License-Identifier: GPL-2.0
"""rot.py COUNT SEED: COUNT random faults hit the stores and the snapshots of three running hosts.

The faults come in rounds, beside a load, rebuilds, restarts, backups and defragments. No answer may
be wrong, and each backup must restore to the model. After a round, each host must work again
without an operator, and its files must be intact in the page cache and on the disk. Only if all
stores are damaged may the hosts stay so. They must then keep their files and report the fault, and
the test goes on with a new group, into which it imports the last backup.

The seed determines the choices, but not the timing, and so not which page a choice hits.
"""

import collections
import contextlib
import os
import random
import signal
import subprocess
import sys
import tempfile
import time

import ktap
import model
import stores
from disk import Disk, Unavailable
from gateway import PATIENCE, Refused
from hosts import ALL, Hosts
from ktap import wait_for
from servers import ask, etcdctl_line
from stores import PAGE, Damaged, Snapshot, Store, damage_of, read_pages

FLIPS = ("value", "node", "header", "branch", "free list", "meta")
WRITES = ("lost write", "misdirected write")
UNREADABLE = "unreadable block"
BATCHES = (1, 1, 1, 2, 4, 8)        # faults in one file; the first that is found repairs them all
DISASTER_GAP = 25                   # rounds between two that leave no store and no snapshot
STUCK = 6                           # seconds after which hosts without a good copy are given up
counts, faults = collections.Counter(), collections.Counter()


class Victim:
    """A file of one host. "earlier" has its bytes from the last round."""

    def __init__(self, path, kind, earlier, chance):
        self.path, self.kind, self.earlier, self.random = path, kind, earlier, chance
        self.data = read_pages(path)
        self.map = kind(self.data)

    def draw_page(self):
        if self.kind is Snapshot:
            return self.random.randrange(len(self.data) // PAGE) * PAGE
        return self.random.choice(self.map.used) * PAGE

    def before(self, at):
        return self.earlier[at:at + PAGE].ljust(PAGE, b"\0")

    def flip(self, part):
        if self.kind is Snapshot:
            index = len(self.map.state) + len(self.map.rest)
            spans = [range(index), range(index, len(self.data))]
        else:
            spans = stores.spans(self.map, part) or stores.spans(self.map, "value")
        return stores.flipped(self.data, self.random.choice(self.random.choice(spans)),
                              self.random.randrange(8))

    def lose_write(self):
        """A page that has changed since the last round has its earlier bytes, or zeros."""
        for _ in range(100):
            at = self.draw_page()
            if self.before(at) != self.data[at:at + PAGE]:
                return [(at, self.before(at))]
        return [(at, bytes(PAGE))]

    def misdirect_write(self):
        [(source, old)] = self.lose_write()
        return [(source, old), (self.draw_page(), self.data[source:source + PAGE])]

    def draw_faults(self, count, disk):
        """Unreadable blocks come last, because a later flip might have to read one."""
        flips = FLIPS if self.kind is Store else ("body or index",) * 2
        drawn = self.random.choices([*flips, *WRITES, *[UNREADABLE] * bool(disk)], k=count)
        return sorted(drawn, key=UNREADABLE.__eq__)

    def hit(self, what, file, disk, below):
        """With "below", the page cache stays right. Return the fault's name and its offsets."""
        is_flip = what not in (*WRITES, UNREADABLE)
        if what == UNREADABLE:
            places = [self.draw_page()]
            disk.spoil(file, places[0], evict=not below)
        else:
            patches = (self.flip(what) if is_flip else
                       self.lose_write() if what == WRITES[0] else self.misdirect_write())
            (disk.patch if below else stores.patch)(file, patches)
            places = [at for at, _ in patches]
        what = f"flip in {what}" if is_flip else what
        return f"{self.kind.__name__.lower()}: {what}", places


class Run:
    def __init__(self, count, seed, disk, home):
        self.left, self.random, self.disk = count, random.Random(seed), disk
        self.backup, self.saved = f"{home}/backup.db", None
        self.diary, self.chores = [], {}    # of this round; each chore maps to its server

    def run(self):
        while self.left:
            with Hosts(home=self.disk and self.disk.path) as self.group:
                if self.saved:
                    self.group[1].tool("--import", self.backup)
                    assert self.group[1].contents() == self.saved
                else:
                    model.stock(self.group[1], self.random)
                self.group.trim(1, 2, 3)
                self.earlier = collections.defaultdict(bytes)
                with model.Load(self.group, self.random.random(), counts) as self.load:
                    assert self.back_up(self.group[1])
                    while self.left and self.round():
                        pass
                for server in self.group.servers:
                    server.process.kill()
                    server.process.wait()
                    server.process = None

    def wait(self, condition):
        """Meanwhile restart each server that has ended, as its unit does."""
        def step():
            self.load.check()
            for server in self.group.servers:
                if not server.runs():
                    status = server.process.returncode
                    why = signal.strsignal(-status) if status < 0 else server.last_words()
                    self.note(f"server {server.node} has ended: {why}")
                    counts[f"servers that ended: {why}"] += 1
                    server.launch()
            return condition() or time.sleep(0.2)

        return wait_for(step)

    def note(self, text):
        self.diary.append(f"{time.strftime('%T')} {text}")

    def round(self):
        """Return whether the group can go on."""
        servers, chance = self.group.servers, self.random
        self.diary, self.chores = [], {}
        counts["rounds"] += 1
        is_disaster = counts["rounds"] % DISASTER_GAP == 5
        hit = chance.sample(servers, 3 if is_disaster else chance.choices((1, 2, 3), (5, 4, 1))[0])
        counts["rounds that hit all stores"] += len(hit) == 3
        snapshots = [server for server in servers if chance.random() < 0.4 and server.save()]
        with contextlib.ExitStack() as files:
            # An open file keeps its inode, so no later file can have that number.
            opened = [files.enter_context(open(server.file, "rb")) for server in servers]
            with contextlib.ExitStack() as pauses:
                for server in hit:
                    pauses.enter_context(server.paused())
                for server in hit:
                    self.damage(server.file, Store, is_disaster)
            for server in servers * is_disaster:
                server.snapshot.unlink(missing_ok=True)
            for server in snapshots:
                self.damage(server.snapshot, Snapshot)
            self.disturb(spare=len(servers) - len(hit))
            if not self.await_repair(is_hopeless=len(hit) == len(servers)):
                for server, file in zip(servers, opened):
                    is_kept = os.fstat(file.fileno()).st_ino in server.inodes()
                    assert is_kept or self.chores.get(self.defragment) is server
                counts["rounds without a good copy"] += 1
                return False
        self.check_contents()
        for server in servers:
            counts["stores that were replaced"] += bool(server.old_files())
            for path in server.old_files():
                path.unlink()
        if self.disk:
            self.disk.mend()
        return True

    def damage(self, path, kind, is_disaster=False):
        try:
            file = open(path, "r+b", 0)
        except FileNotFoundError:
            return      # the snapshot is deleted
        with file:
            opened = f"/proc/self/fd/{file.fileno()}"
            victim = Victim(opened, kind, self.earlier[path], self.random)
            below = bool(self.disk) and not is_disaster and self.random.random() < 0.35
            self.earlier[path] = victim.data
            layer = "below the cache" if below else "cache and disk"
            batch = min(4 if is_disaster else self.random.choice(BATCHES), self.left)
            for what in victim.draw_faults(batch, self.disk):
                fault, places = victim.hit(what, file, self.disk, below)
                faults[fault, layer] += 1
                self.note(f"{path}: {fault}, {layer}, at {[divmod(at, PAGE) for at in places]}")
            self.left -= batch
            wrong = damage_of(kind, read_pages(opened, past_cache=bool(self.disk)))
        self.note(f"{path}: {wrong or 'still intact'}")
        counts[f"{kind.__name__.lower()}s hit"] += bool(batch)
        counts[f"{kind.__name__.lower()}s that lost data"] += bool(wrong)

    def disturb(self, spare):
        """A rebuild must leave one of the "spare" stores, which no fault has hit."""
        chores = [self.restart, self.defragment, self.back_up, self.save, self.restart_node]
        if spare > 1:
            chores.append(self.rebuild)
        for chore in self.random.sample(chores, self.random.choice((0, 0, 1, 1, 2))):
            time.sleep(self.random.random())
            server = self.chores[chore] = self.random.choice(self.group.servers)
            self.wait(lambda: True)
            self.note(f"{chore.__name__} at server {server.node}")
            counts[f"{chore.__name__} {'done' if chore(server) else 'refused'}"] += 1

    def restart(self, server):
        server.process.send_signal(self.random.choice((signal.SIGTERM, signal.SIGKILL)))
        server.process.wait(PATIENCE)
        server.launch()
        return True

    def restart_node(self, server):
        self.group.act("restart", server.node)
        return True

    def rebuild(self, server):
        server.lose_store()
        return True

    def save(self, server):
        with contextlib.suppress(subprocess.TimeoutExpired):
            return server.save()

    def defragment(self, server):
        with contextlib.suppress(Refused):
            return server.call("Defragment", timeout=5) is not None

    def back_up(self, server):
        """The file must restore to a step of the model from the time of its save."""
        steps, new = self.load.model, self.backup + ".new"
        first = steps.confirmed
        try:
            subprocess.run(etcdctl_line(server.url, "snapshot", "save", new), capture_output=True,
                           check=True, timeout=5)
        except subprocess.SubprocessError:
            return False
        last = steps.last()
        with Hosts(1) as restored:
            restored[1].tool("--import", new)
            found = restored[1].contents()
        # Without a leader, a save waits for no barrier.
        oldest = 0 if self.restart_node in self.chores else first
        assert any(found == steps.contents(step) for step in range(last, oldest - 1, -1))
        os.replace(new, self.backup)
        self.saved = found
        return True

    def flaw(self, server):
        """Say why the host is not repaired yet. A commit that overtakes the reading also does."""
        if not server.answers("/health"):
            return "/health fails"
        for path, kind in (server.file, Store), (server.snapshot, Snapshot):
            for past_cache in {False, bool(self.disk)}:
                try:
                    kind(read_pages(path, past_cache))
                except FileNotFoundError:
                    if kind is Store:
                        return "it has no store"
                except Damaged as error:
                    return f"{path}{' on the disk' * past_cache}: {error}"
        return None if server.works() else "it reports a fault"

    def await_repair(self, is_hopeless):
        """Return False if no host has a good copy, and all say so."""
        servers, stuck_since, last = self.group.servers, None, None

        def has_ended():
            nonlocal stuck_since, last
            flaw = next((f"server {each.node}: {why}" for each in servers
                         if (why := self.flaw(each))), None)
            if flaw != last:
                self.note(flaw or "all work")
            last = flaw
            if not flaw:
                return "repaired"
            if not is_hopeless or not all(each.fault("damaged") for each in servers):
                stuck_since = None
                return None
            stuck_since = stuck_since or time.monotonic()
            return time.monotonic() - stuck_since > STUCK and "stuck"

        return self.wait(has_ended) == "repaired"

    def check_contents(self):
        """Each server takes part in new writes, and has all keys."""
        steps = self.load.model
        since = steps.last()
        self.wait(lambda: steps.confirmed > since)
        for server in self.group.servers:
            answer = ask(server, "Range", **ALL)
            step = steps.step_of(answer["header"]["revision"])
            assert step > since
            model.check_same(answer["kvs"], steps.keys(step, **ALL))


def main(count, seed):
    with contextlib.ExitStack() as stack:
        try:
            disk = stack.enter_context(Disk())
        except Unavailable as why:
            disk = None
            with ktap.case("unreadable blocks, and damage below the page cache"):
                raise ktap.Skip(f"this host cannot make a failing disk: {why}")
        run = Run(count, seed, disk, stack.enter_context(tempfile.TemporaryDirectory()))
        with ktap.case(f"{count} faults of seed {seed}"):
            try:
                run.run()
            except Exception:
                ktap.note("\n".join(["the last round:", *run.diary]))
                raise
            finally:
                for (fault, layer), number in sorted(faults.items()):
                    ktap.note(f"{number:6} {fault}, {layer}")
                for what, number in sorted(counts.items()):
                    ktap.note(f"{number:6} {what}")
    ktap.end()


main(*map(int, sys.argv[1:]))
