# SPDX-License-Identifier: GPL-2.0
"""A mixed load whose answers are checked against a model. Errors and timeouts are allowed.

One thread writes, and repeats each write until it knows the outcome. The model gets a write before
the servers do. So an answer must fit one of the model's steps, and a linearizable one must fit a
step that is no older than the last one that was confirmed when the call began.
"""

import bisect
import collections
import contextlib
import itertools
import queue
import random
import threading

from crowd import name
from draw import TTL
from gateway import Refused
from hosts import ALL
from servers import ask

KEYS, HOT = 600, 30     # most writes go to the first keys, so the pages of the others stay
TURN = b"turn"          # its version lets a repeated Txn take effect only once
TIMEOUT = 1.5
FAILURES = (1, 4, 8, 13, 14, 15)    # codes that claim nothing about the data
OUT_OF_RANGE, NOT_FOUND, PRECONDITION = 11, 5, 9


class Model:
    """Has the value of each item after each step. An item is a kind and a name."""

    def __init__(self, found, revision):
        self.lock, self.history = threading.Lock(), collections.defaultdict(list)
        self.revisions, self.confirmed, self.compacted = [], 0, revision
        self.add_step(revision, {("keys", kv["key"]): kv for kv in found["keys"]} | {
            (kind, item): True for kind in ("leases", "users", "roles") for item in found[kind]})

    def add_step(self, revision, changes):
        with self.lock:
            for item, value in changes.items():
                self.history[item].append((len(self.revisions), value))
            self.revisions.append(revision)

    def last(self):
        return len(self.revisions) - 1

    def step_of(self, revision):
        assert self.revisions[0] <= revision <= self.revisions[-1], f"no revision {revision}"
        return bisect.bisect_right(self.revisions, revision) - 1

    def get(self, kind, item, step):
        values = self.history.get((kind, item), ())
        index = bisect.bisect_right(values, step, key=lambda entry: entry[0])
        return values[index - 1][1] if index else None

    def names(self, kind, step):
        with self.lock:
            known = sorted(item for each, item in self.history if each == kind)
        return [item for item in known if self.get(kind, item, step)]

    def keys(self, step, key, range_end=None):
        names = [key] if not range_end else [
            each for each in self.names("keys", step)
            if key <= each and (each < range_end or range_end == b"\0")]
        return [kv for each in names if (kv := self.get("keys", each, step))]

    def contents(self, step):
        return {"keys": self.keys(step, **ALL)} | {
            kind: self.names(kind, step) for kind in ("leases", "users", "roles")}

    def changes(self, key, first):
        """Return the revision and the KeyValue, or None, of each change from this revision on."""
        with self.lock:
            return [(self.revisions[step], kv) for step, kv in self.history["keys", key]
                    if self.revisions[step] >= first]


def check_same(got, wanted):
    wrong = [str(pair)[:600] for pair in itertools.zip_longest(got, wanted) if pair[0] != pair[1]]
    assert not wrong, f"{len(wrong)} wrong items; got and wanted: {wrong[0]}"


def stock(server, chance):
    for number in range(1, 200):
        server.call("LeaseGrant", ID=number, TTL=TTL)
    for number in range(30):
        server.call("UserAdd", name=f"{number:u>200}", options={"no_password": True})
        server.call("RoleAdd", name=f"{number:r>200}")
    for first in range(0, KEYS, 100):
        server.call("Txn", success=[{"request_put": {
            "key": name(number), "value": chance.randbytes(chance.choice([200] * 30 + [9000])),
            "lease": 0 if number % 7 else number % 200}} for number in range(first, first + 100)])
    server.call("Put", key=TURN)


class Ended(Exception):
    pass


class Load:
    """Runs while its "with" does. check() raises the first wrong answer."""

    ids = itertools.count(1000)

    def __init__(self, group, seed, counts):
        self.group, self.counts, self.random = group, counts, random.Random(seed)
        revision = ask(group[1], "Range", key=TURN)["header"]["revision"]
        self.model = Model(group[1].contents(), revision)
        self.ended, self.errors = threading.Event(), []
        self.removable = {"leases": [], "users": []}
        readers = [Reader(self, server, self.random.random()) for server in group.servers]
        work = [(self.write, 0.03)] + [(reader.read, 0.04) for reader in readers]
        self.threads = [threading.Thread(target=self.repeat, args=each) for each in work]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, failure, *_):
        self.ended.set()
        for thread in self.threads:
            thread.join()
        if not failure:
            self.check()

    def check(self):
        if self.errors:
            raise self.errors[0]

    def repeat(self, step, pause):
        try:
            while not self.ended.wait(pause):
                step()
        except Ended:
            pass
        except Exception as error:
            self.errors.append(error)

    def commit(self, method, repeated=None, **fields):
        """Return the answer, and whether it is that of the first attempt.

        A later attempt may get the code "repeated", if an earlier one has taken effect.
        """
        for attempt in itertools.count():
            try:
                answer = self.random.choice(self.group.servers).call(method, timeout=TIMEOUT,
                                                                     **fields)
            except Refused as error:
                if error.code in FAILURES:
                    self.counts["writes that failed"] += 1
                    if self.ended.wait(0.05):
                        raise Ended from None
                    continue
                assert attempt and error.code == repeated, (method, error)
                answer = None
            self.model.confirmed = self.model.last()
            self.counts["writes"] += 1
            return answer, not attempt

    def write(self):
        self.random.choices([self.txn, self.grant, self.revoke, self.add_user, self.delete_user,
                             self.compact], [80, 6, 6, 3, 3, 2])[0]()

    def draw_key(self):
        return name(self.random.randrange(HOT if self.random.random() < 0.95 else KEYS))

    def next_kv(self, key, **fields):
        revision = self.model.revisions[-1] + 1
        old = self.model.get("keys", key, self.model.last()) or {"create_revision": revision}
        return {"key": key, "create_revision": old["create_revision"], "mod_revision": revision,
                "version": old.get("version", 0) + 1} | fields

    def txn(self):
        model, step, chance = self.model, self.model.last(), self.random
        turn, key = model.get("keys", TURN, step), self.draw_key()
        old = model.get("keys", key, step)
        compare = [{"key": TURN, "target": "VERSION", "version": turn["version"]}]
        cold = model.get("keys", name(chance.randrange(KEYS)), step)
        if cold and chance.random() < 0.2:
            compare.append({"key": cold["key"], "target": "VALUE", "value": cold["value"]})
        if old and key < name(HOT) and chance.random() < 0.15:
            new, change = None, {"request_delete_range": {"key": key, "prev_kv": True}}
        else:
            put = {"value": chance.randbytes(chance.choice([100] * 20 + [3000, 3000, 70_000]))}
            if self.removable["leases"] and key < name(HOT) and chance.random() < 0.2:
                put["lease"] = chance.choice(self.removable["leases"])
            new = self.next_kv(key, **put)
            change = {"request_put": {"key": key, "prev_kv": True} | put}
        revision = model.revisions[-1] + 1
        model.add_step(revision, {("keys", key): new, ("keys", TURN): self.next_kv(TURN)})
        answer, is_first = self.commit("Txn", compare=compare,
                                       success=[change, {"request_put": {"key": TURN}}])
        assert answer["header"]["revision"] == revision, (answer["header"], revision)
        assert answer.get("succeeded") or not is_first, "a compare has failed"
        if answer.get("succeeded"):
            [done] = answer["responses"][0].values()
            check_same(done.get("prev_kvs", [done.get("prev_kv")]), [old])

    def add(self, kind, item, method, **fields):
        """An attempt that has timed out may still take effect, so such an item is never removed."""
        self.model.add_step(self.model.revisions[-1], {(kind, item): True})
        if self.commit(method, PRECONDITION, **fields)[1]:
            self.removable[kind].append(item)

    def grant(self):
        lease = next(self.ids)
        self.add("leases", lease, "LeaseGrant", ID=lease, TTL=TTL)

    def add_user(self):
        user = f"user{next(self.ids)}"
        self.add("users", user, "UserAdd", name=user, options={"no_password": True})

    def revoke(self):
        if len(self.removable["leases"]) < 3:
            return
        lease = self.removable["leases"].pop(0)
        gone = {("keys", kv["key"]): None for kv in self.model.keys(self.model.last(), **ALL)
                if kv.get("lease") == lease}
        self.model.add_step(self.model.revisions[-1] + bool(gone), gone | {("leases", lease): None})
        self.commit("LeaseRevoke", NOT_FOUND, ID=lease)

    def delete_user(self):
        if not self.removable["users"]:
            return
        user = self.removable["users"].pop(0)
        self.model.add_step(self.model.revisions[-1], {("users", user): None})
        self.commit("UserDelete", PRECONDITION, name=user)

    def compact(self):
        revision = self.model.revisions[-1] - self.random.randrange(20)
        if revision > self.model.compacted:
            self.model.compacted = revision
            self.commit("Compact", OUT_OF_RANGE, revision=revision)
            self.counts["compactions"] += 1


class Reader:
    def __init__(self, load, server, seed):
        self.model, self.counts = load.model, load.counts
        self.server, self.random = server, random.Random(seed)

    def read(self):
        # Long reads are rare, or they would find all damage before a scrub does.
        read = self.random.choices([self.get, self.page, self.past, self.lists, self.watch],
                                   [80, 3, 8, 3, 6])[0]
        try:
            read(self.model.confirmed)
            self.counts["reads"] += 1
        except Refused as error:
            assert error.code in FAILURES, (read.__name__, self.server.node, error)
            self.counts["reads that failed"] += 1
        except AssertionError as error:
            raise AssertionError(f"{read.__name__} at server {self.server.node}") from error

    def call(self, method, **fields):
        return self.server.call(method, timeout=TIMEOUT, **fields)

    def check_range(self, since, **span):
        is_serializable = self.random.random() < 0.3
        answer = self.call("Range", serializable=is_serializable, **span)
        step = self.model.step_of(answer["header"]["revision"])
        assert is_serializable or step >= since, "the answer is stale"
        check_same(answer.get("kvs", []), self.model.keys(step, **span))

    def get(self, since):
        self.check_range(since, key=name(self.random.randrange(self.random.choice((HOT, KEYS)))))

    def page(self, since):
        first, count = self.random.randrange(KEYS), self.random.choice((20, 200))
        self.check_range(since, key=name(first), range_end=name(first + count))

    def recent(self, since):
        return max(self.model.revisions[since] - self.random.randrange(30), self.model.revisions[0])

    def past(self, since):
        key, revision = name(self.random.randrange(HOT)), self.recent(since)
        try:
            answer = self.call("Range", key=key, revision=revision)
        except Refused as error:
            if error.code == OUT_OF_RANGE and revision < self.model.compacted:
                return
            raise
        check_same(answer.get("kvs", []), self.model.keys(self.model.step_of(revision), key))

    def lists(self, since):
        kind, method = self.random.choice((("leases", "LeaseLeases"), ("users", "UserList"),
                                           ("roles", "RoleList")))
        got = sorted(item["ID"] if kind == "leases" else item for item in self.call(method)[kind])
        assert any(got == self.model.names(kind, step)
                   for step in range(since, self.model.last() + 1)), f"wrong {kind}"

    def watch(self, since):
        key, first = name(self.random.randrange(HOT)), self.recent(since) + 1
        if not self.model.changes(key, first):
            return
        stream, events = self.server.rpc.watch(key=key, start_revision=first), []
        with contextlib.closing(stream), contextlib.suppress(queue.Empty):
            while not events and (answer := stream.next(TIMEOUT)) and not answer.get("canceled"):
                events = answer.get("events", [])
        check_same([(event["kv"]["mod_revision"], None if "type" in event else event["kv"])
                    for event in events], self.model.changes(key, first)[:len(events)])
