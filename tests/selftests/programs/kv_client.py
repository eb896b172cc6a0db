# SPDX-License-Identifier: GPL-2.0
"""Clients of paxos-kv at the hosts 1 to 3.

    kv_client.py load HISTORY STOP    work until the file STOP exists; write a history for
                                      tests/lin, and check watches and leases
    kv_client.py fill HOST COUNT      overwrite ten keys with values of 30,000 bytes
"""

import concurrent.futures
import ctypes
import http.client
import itertools
import os
import queue
import random
import sys
import time

from gateway import Gateway, Refused

HOSTS = (1, 2, 3)
TTL = 3
ALL = {"key": b"\0", "range_end": b"\0"}
FAULTS = (OSError, http.client.HTTPException)


def enter(host, timeout=1):
    """Move this thread to the host."""
    with open(f"/run/netns/n{host}") as namespace:
        assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
    return Gateway("http://127.0.0.1:2379", timeout=timeout)


def attempt(client, method, **fields):
    """Return None if the outcome is not known."""
    try:
        return client.call(method, **fields)
    except Refused as error:
        assert error.code == 14, error
    except FAULTS:
        pass
    time.sleep(0.2)
    return None


class Load:
    def __init__(self, stop):
        self.stop, self.lines, self.written, self.last = stop, [], {}, None

    def runs(self):
        return not os.path.exists(self.stop)

    def work(self, host):
        client, chance, known = enter(host), random.Random(host), {}
        for number in itertools.takewhile(lambda _: self.runs(), itertools.count()):
            key, new = chance.choice((b"x", b"y")), b"%d.%d" % (host, number)
            verb = chance.choice(("read", "read", "write", "cas" if key in known else "write"))
            begin, put = time.monotonic_ns(), {"key": key, "value": new}
            if verb == "read":
                answer = attempt(client, "Range", key=key)
                if answer and "kvs" in answer:
                    known[key] = answer["kvs"][0]["value"]
                words, result = [], known[key].decode() if answer and "kvs" in answer else "none"
            elif verb == "write":
                answer, words, result = attempt(client, "Put", **put), [new], ""
            else:
                answer = attempt(client, "Txn", success=[{"request_put": put}],
                                 compare=[{"key": key, "target": "VALUE", "value": known[key]}])
                words = [known[key], new]
                result = "yes" if answer and "succeeded" in answer else "no"
            if answer and (verb == "write" or result == "yes"):
                assert self.written.setdefault(answer["header"]["revision"], new) == new
                known[key] = new
            if answer or verb != "read":
                self.lines.append(
                    f"{begin} {time.monotonic_ns()} c{host} {key.decode()} {verb} "
                    f"{b' '.join(words).decode()} = {'ok ' + result if answer else 'maybe'}\n")
            time.sleep(chance.random() * 0.15)

    def watch(self, host):
        """Resume after each lost connection, as a client does. Return all events."""
        client, events = enter(host, 10), []

        def seen():
            return events[-1]["kv"]["mod_revision"] if events else 1

        while self.last is None or seen() < self.last:
            try:
                stream = client.watch(start_revision=seen() + 1, **ALL)
                while self.last is None or seen() < self.last:
                    try:
                        answer = stream.next(1)
                    except queue.Empty:
                        continue
                    if not answer:
                        break
                    assert "canceled" not in answer, answer
                    events += answer.get("events", [])
            except (Refused, *FAULTS):
                time.sleep(0.3)
        return events

    def hold_leases(self):
        """Renew each lease for a while, then let it expire. Return how many did."""
        chance, expired = random.Random(0), 0
        for number in itertools.takewhile(lambda _: self.runs(), itertools.count(1)):
            begin = time.monotonic()
            if not attempt(enter(chance.choice(HOSTS)), "LeaseGrant", ID=number, TTL=TTL):
                continue
            safe, renewals = begin + TTL, chance.randrange(8)
            for turn in itertools.takewhile(lambda _: self.runs(), itertools.count()):
                time.sleep(0.4)
                begin = time.monotonic()
                answer = attempt(enter(chance.choice(HOSTS)),
                                 "LeaseKeepAlive" if turn < renewals else "LeaseTimeToLive",
                                 ID=number)
                if answer and answer.get("TTL", -(turn < renewals)) < 0:
                    assert time.monotonic() >= safe, f"lease {number} has ended early"
                    expired += 1
                    break
                if answer and turn < renewals:
                    safe = begin + TTL
        return expired


def load(history, stop):
    run = Load(stop)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        watches = [pool.submit(run.watch, host) for host in HOSTS]
        leases = pool.submit(run.hold_leases)
        try:
            list(pool.map(run.work, HOSTS))
            run.last = enter(1, 20).call("Put", key=b"end")["header"]["revision"]
        finally:
            run.last = run.last or 0
    events = watches[0].result()[:run.last - 1]
    assert [event["kv"]["mod_revision"] for event in events] == list(range(2, run.last + 1))
    assert all(watch.result()[:run.last - 1] == events for watch in watches)
    assert all(events[number - 2]["kv"]["value"] == value for number, value in run.written.items())
    with open(history, "w") as file:
        file.writelines(run.lines)
    unknown = sum("maybe" in line for line in run.lines)
    print(f"{len(run.lines)} operations, {unknown} not known, {len(events)} events,",
          f"{leases.result()} leases expired")
    assert len(run.written) >= 50 and unknown and leases.result()


def fill(host, count):
    client = enter(host, 60)
    for number in range(int(count)):
        client.call("Put", key=b"%d" % (number % 10), value=bytes([number % 256]) * 30000)


if __name__ == "__main__":
    {"load": load, "fill": fill}[sys.argv[1]](*sys.argv[2:])
