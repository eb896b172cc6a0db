# SPDX-License-Identifier: GPL-2.0
"""Open a difference of logs or of stores, and then disturb the hosts in the order of a seed.

The hosts stop, start and lose their stores, while a client writes and the logs are trimmed.

- Each acknowledged value, and the value that differs, must stay in a file of some host.
- All servers that pass /health must answer as one side, with all values of that side.
- After the remedy, each host must work, and have the data of the winner.

The group may be stuck until the remedy. The seed determines the choices, but not the timing.
This file needs only Python's own modules, so guests can run it. differences.py has a "world" of
hosts in the sandbox, and tests/selftests/programs/two_logs.py one on the module.
"""

import collections
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import random
import re
import shutil
import time

from gateway import PATIENCE, Refused

# The key OWNER has the value USUAL on one side, and ODD on the other. They differ in the last bit.
OWNER, USUAL, ODD = b"owner", b"value-0000", b"value-0001"
VALUE = re.compile(rb"value-\d{4}")
ALL = {"key": b"\0", "range_end": b"\0"}
FAILURES = (OSError, http.client.HTTPException, Refused)
STEPS = 16
WATCHED = 1.5       # seconds after a step; a start gets twice that, to fetch a snapshot
TIMEOUT = 1         # of a request that may get no answer
FILLER = 32         # requests that fill a log


def values_in(paths):
    """A file with ODD may have USUAL in a free page or in its history, which does not count."""
    found = set()
    for path in paths:
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            values = set(VALUE.findall(path.read_bytes()))
            found |= values - {USUAL} if ODD in values else values
    return found


def until(condition, what, seconds=PATIENCE):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
        time.sleep(0.3)
    return result


class Run:
    """A subclass has open() and mend(), for its kind of difference."""

    def __init__(self, world, seed):
        self.world, self.hosts = world, world.hosts
        self.random = random.Random(f"{type(self).__name__} {len(self.hosts)} {seed}")
        self.servers = list(self.hosts)     # the other hosts are witnesses
        self.nodes_up, self.servers_up, self.missed_trim = set(self.hosts), set(), set()
        self.wanted = {USUAL: {USUAL}, ODD: {ODD}}      # the values of each side
        self.stored = set()                 # values that a store or a snapshot has had
        self.served = None                  # the side that has passed /health
        self.numbers, self.counts = itertools.count(2), collections.Counter()
        self.diary, self.began = [], time.monotonic()

    def note(self, text):
        self.diary.append(f"{time.monotonic() - self.began:5.1f} {text}")

    def run(self, steps=STEPS):
        self.open()
        self.note("the difference is reported")
        for _ in range(steps):
            step, *hosts = self.draw_step()
            self.note(" ".join([step.__name__, *map(str, hosts)]))
            step(*hosts)
            self.watch(WATCHED * (1 if step in (self.stop, self.stop_server, self.trim) else 2))
        self.note("all start")
        self.start(*self.hosts)
        self.watch(4 * WATCHED)
        self.mend()

    def summary(self):
        return ", ".join(f"{number} {what}" for what, number in sorted(self.counts.items()))

    def describe(self):
        """For a failure."""
        lines = list(self.diary)
        for host in self.hosts:
            lines.append(f"host {host} has {b' '.join(sorted(self.in_store(host))).decode()}"
                         .replace("value-", ""))
            for words in ("show", "health") if host in self.nodes_up else ():
                lines.append(self.world.ctl(host, "group", words, self.world.group)[1].rstrip())
        return "\n".join(lines)

    # The operator's view.

    def must(self, host, *words):
        self.note(f"host {host}: {' '.join(words)}")
        status, said = self.world.ctl(host, *words)
        assert status == 0, said

    def show(self, host, verb="show"):
        said = self.world.ctl(host, "-j", "group", verb, self.world.group)[1]
        found = json.JSONDecoder().raw_decode(said, re.search(r"^[\[{]", said, re.M).start())[0]
        return found[0] if isinstance(found, list) else found

    def faults(self, host, pattern=""):
        return [found for found in self.show(host, "health")["faults"]
                if re.search(pattern, f"{found['id']} {found['fault']}")]

    def store(self, host):
        return self.world.data(host) / "store.mdb"

    def in_store(self, host):
        return values_in([self.store(host)])

    def in_states(self, host):
        return values_in([*self.world.data(host).glob("*"), *self.world.directory(host).rglob("*")])

    def in_journal(self, host):
        return values_in([self.world.journal(host)])

    def side_of(self, host):
        found = self.in_store(host)
        return next((side for side in (ODD, USUAL) if side in found), None)

    # The client.

    def call(self, host, method, timeout=TIMEOUT, **fields):
        """Return None if the server refuses, or does not answer."""
        with contextlib.suppress(*FAILURES), self.world.client(host, timeout) as client:
            return client.call(method, **fields)

    def is_healthy(self, host):
        with contextlib.suppress(*FAILURES), self.world.client(host, TIMEOUT) as client:
            return client.request("/health")[0] == 200

    def read(self, host):
        answer = self.call(host, "Range", **ALL)
        return answer and {kv["key"]: kv.get("value") for kv in answer.get("kvs", [])}

    def write(self, host):
        value = b"value-%04d" % next(self.numbers)
        answer = self.call(host, "Txn", success=[{"request_range": {"key": OWNER}},
                                                 {"request_put": {"key": value, "value": value}}])
        if answer:
            self.acknowledge(answer["responses"][0]["response_range"]["kvs"][0]["value"], value)
            self.counts["writes"] += 1
        return answer

    def put_owner(self, host, value):
        until(lambda: self.call(host, "Put", key=OWNER, value=value), f"a Put at server {host}")

    def fill(self, host):
        """Write more than a log holds, and change no key."""
        return all(self.call(host, "Txn", 5 * TIMEOUT,
                             compare=[{"key": bytes(self.world.log_size // FILLER)}],
                             success=[{"request_delete_range": {"key": b"absent"}}])
                   for _ in range(FILLER * 5 // 4))

    # The checks.

    def at_each_server(self, function):
        """A server that is stuck must not keep the others waiting."""
        hosts = sorted(self.servers_up)
        with concurrent.futures.ThreadPoolExecutor(len(self.hosts)) as pool:
            return {host: got for host, got in zip(hosts, pool.map(function, hosts)) if got}

    def read_if_healthy(self, host):
        keys = self.is_healthy(host) and self.read(host)
        return isinstance(keys, dict) and self.is_healthy(host) and {OWNER: None} | keys

    def check_answers(self):
        for host, keys in self.at_each_server(self.read_if_healthy).items():
            self.counts["healthy answers"] += 1
            self.served = self.served or keys[OWNER]
            assert keys[OWNER] == self.served, \
                f"server {host} passes /health with {keys[OWNER]}, after one with {self.served}"
            lost = self.wanted[self.served] - set(keys.values())
            assert not lost, f"server {host} passes /health, and lacks {sorted(lost)}"

    def vanished(self):
        """A journal has old bytes that no node can read, so it counts only for a new value."""
        found = set().union(*map(self.in_states, self.hosts))
        self.stored |= found
        lost = (self.wanted[USUAL] | self.wanted[ODD]) - found
        for host in self.hosts:
            if lost - self.stored:
                lost -= self.in_journal(host) - self.stored
        return lost

    def check_files(self):
        """A file that is being renamed or rebuilt can hide a value for a moment."""
        if lost := self.vanished():
            until(lambda: not self.vanished(), f"a file has {sorted(lost)}", 5)

    def watch(self, seconds):
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self.check_answers()
            time.sleep(0.4)
        self.at_each_server(self.write)
        self.check_files()
        self.world.revive(self.servers_up)

    # The steps.

    def draw_step(self):
        """Most stops last for a trim, and leave a quorum."""
        down = [host for host in self.hosts if host not in self.nodes_up]
        idle = [host for host in self.servers if host not in self.servers_up]
        away = {*down, *idle}
        has_spare = len(away) < len(self.hosts) // 2
        choices = [((self.trim,), 12 if away - self.missed_trim else 0.5)]
        choices += [((self.start, host), 6 if host in self.missed_trim else 1)
                    for host in sorted(away)]
        for step, hosts, weight in ((self.stop, self.nodes_up, 6 if has_spare else 1),
                                    (self.stop_server, self.servers_up, 1 if has_spare else 0.3),
                                    (self.reboot, self.nodes_up, 1),
                                    (self.rebuild, self.servers_up, 2)):
            choices += [((step, host), weight / len(hosts)) for host in sorted(hosts)]
        return self.random.choices(*zip(*choices))[0]

    def stop_server(self, host, kills=None):
        if host in self.servers_up:
            self.servers_up.remove(host)
            self.world.stop_server(host, self.random.random() < 0.3 if kills is None else kills)

    def stop(self, *hosts):
        for host in hosts:
            self.stop_server(host)
            if host in self.nodes_up:
                self.nodes_up.remove(host)
                self.world.stop_node(host)

    def start(self, *hosts):
        for host in hosts:
            self.missed_trim.discard(host)
            if host not in self.nodes_up:
                self.nodes_up.add(host)
                self.world.start_node(host)
        for host in hosts:
            if host in self.servers and host not in self.servers_up:
                self.servers_up.add(host)
                self.world.start_server(host)

    def reboot(self, host):
        self.stop(host)
        self.start(host)

    def trim(self):
        self.missed_trim = set(self.hosts) - self.nodes_up | set(self.servers) - self.servers_up
        has_filled = any(map(self.fill, self.at_each_server(self.write)))
        self.counts["trims" if has_filled else "trims that were refused"] += 1

    def rebuild(self, host):
        """The host loses its store and its snapshot, unless no other store has as much."""
        self.stop_server(host, kills=False)
        time.sleep(WATCHED)     # for the other servers to commit
        own = self.in_states(host)
        if any(own <= self.in_store(other) for other in self.servers if other != host):
            shutil.rmtree(self.world.data(host))
            (self.world.directory(host) / "snapshot").unlink(missing_ok=True)
            self.counts["rebuilds"] += 1
        else:
            self.note("it has the last copy, and keeps it")
        self.start(host)

    # The end.

    def heirs(self, side):
        """Return the hosts that have a store of this side, and all its values."""
        return [host for host in self.servers if self.side_of(host) == side and
                self.wanted[side] <= self.in_store(host) | self.in_journal(host)]

    def check_end(self, side):
        self.served = side
        for host in self.hosts:
            until(lambda: not self.faults(host), f"host {host} works")
        for host in self.servers:
            until(lambda: self.write(host), f"server {host} takes a write")
        answers = [until(lambda: self.read_if_healthy(host), f"server {host} passes /health")
                   for host in self.servers]
        assert all(keys == answers[0] for keys in answers), answers
        self.check_answers()


class Logs(Run):
    """Disks are rolled back, and so a minority has an acknowledged value that the others lack."""

    def acknowledge(self, side, value):
        self.wanted[side].add(value)

    def open(self):
        hosts, quorum = self.random.sample(self.hosts, len(self.hosts)), len(self.hosts) // 2 + 1
        count = self.random.randrange(1, quorum)
        forgetful, minority, others = hosts[:count], hosts[count:quorum], hosts[quorum:]
        self.note(f"hosts {forgetful} lose a value that {minority} keep")
        self.start(*hosts)
        self.put_owner(hosts[0], USUAL)
        for host in hosts:
            until(lambda: self.read(host), f"server {host} answers")
        self.stop(*others, *forgetful)
        files = {path: path.read_bytes() for host in forgetful
                 for path in (self.world.journal(host), self.store(host))}
        self.start(*forgetful)
        self.put_owner(minority[0], ODD)
        for host in minority:
            until(lambda: self.side_of(host) == ODD, f"the store of host {host} has the value")
        self.stop(*forgetful, *minority)
        for path, data in files.items():
            with open(path, "r+b") as file:
                file.write(data)
                file.truncate()
        absent = self.random.randrange(count)
        self.start(*forgetful, *others[absent:])
        until(lambda: self.write(others[-1]), "the other hosts take a write")
        if self.random.random() < 0.8:
            self.hide_loss(forgetful, others[-1])
        self.served = USUAL
        self.start(*minority)
        for host in sorted(self.nodes_up):
            until(lambda: self.show(host).get("diverged"), f"host {host} reports the difference")

    def hide_loss(self, forgetful, writer):
        """After more writes than a journal has lost, a start hides that it was old."""
        self.note("the loss is hidden")
        for _ in range(40):
            until(lambda: self.call(writer, "Put", key=b"later"), "a later Put")
        self.stop(*forgetful)
        self.start(*forgetful)
        until(lambda: self.write(forgetful[0]), "a write after the restart")

    def choose_winner(self):
        """The operator can choose each side."""
        heirs = {side: self.heirs(side) for side in (USUAL, ODD)}
        assert all(heirs.values()), f"no host has all values of a side: {heirs}"
        side = self.random.choice((USUAL, ODD))
        views = {host: self.show(host) for host in heirs[side]}
        winner = max(views, key=lambda host: (views[host].get("standing") == "confirmed",
                                              views[host]["prefix"]))
        self.note(f"host {winner} wins with {side}")
        return side, winner

    def mend(self):
        """Follow "Diverged logs" in Documentation/admin/repair.rst."""
        group = self.world.group
        side, winner = self.choose_winner()
        assert "Diverged logs" in self.faults(winner, "log-diverged")[0]["remedy"]
        view = self.show(winner)
        is_confirmed = view["standing"] == "confirmed"
        keeping = {winner, *(view.get("matching", ()) if is_confirmed else ())}
        losers = [host for host in self.hosts if host not in keeping]
        for host in losers:
            self.stop_server(host, kills=False)
            self.must(host, "group", "stop", group)
            with contextlib.suppress(FileNotFoundError):
                self.store(host).rename(self.store(host).with_suffix(".mdb.lost"))
        if not is_confirmed:
            self.must(winner, "group", "recover", group)
            self.counts["recoveries"] += 1
        for host in losers:
            self.must(host, "cluster", "join", group, "replace", "winner", str(winner))
            self.start(host)
        for host in self.hosts:
            self.must(host, "group", "clear", group)
        for host in self.hosts:
            if self.faults(host, "^journal-bad"):
                self.must(host, "cluster", "join", group, "replace")
        self.check_end(side)
        self.check_files()
