# SPDX-License-Identifier: GPL-2.0
"""quiet.py SECONDS SEED: intact servers raise no alarm, although they scrub as often as they can.

Random requests run at each server, beside failovers, restarts, rebuilds and defragments.
"""

import collections
import concurrent.futures
import contextlib
import random
import signal
import sys
import threading
import time

import ktap
from draw import Draw
from gateway import Refused
from hosts import Hosts
from ktap import wait_for

WEIGHTS = {"Put": 40, "Txn": 25, "DeleteRange": 5, "Range": 5, "LeaseGrant": 5, "LeaseRevoke": 2,
           "Compact": 2, "UserAdd": 1, "UserDelete": 1, "UserGrantRole": 2, "RoleAdd": 2,
           "RoleDelete": 1, "RoleGrantPermission": 3, "RoleRevokePermission": 1}
counts = collections.Counter()


def enable_logins(server):
    """The random requests leave this user alone. Return its token."""
    for words in ("user add root:a", "user add admin:a", "user grant-role admin root",
                  "auth enable"):
        server.etcdctl(*words.split())
    return server.call("Authenticate", name="admin", password="a")["token"]


def request(server, draw):
    def call(method, **fields):
        answer = server.call(method, timeout=2, **fields)
        draw.revision = answer["header"]["revision"]
        counts[method] += 1
        return answer

    if draw.chance(2):
        call("Put", key=b"expires", lease=call("LeaseGrant", TTL=2)["ID"])
    elif draw.chance(3):
        call("Put", key=draw.key(), value=draw.random.randbytes(draw.pick(100_000, 600_000)))
    else:
        [method] = draw.random.choices(list(WEIGHTS), WEIGHTS.values())
        call(method, **getattr(draw, method)())


def send_requests(server, seed, ended):
    draw = Draw(random.Random(seed))
    while not ended.wait(0.02):
        with contextlib.suppress(Refused):
            request(server, draw)


def watch_alarms(server, ended):
    """Return the number of agreements that it has seen."""
    times = set()
    while not ended.wait(0.2):
        times.add(server.check_quiet().get("last_agreement_timestamp_seconds"))
    return len(times - {None, 0})


def failover(group, _, chance):
    leader = group.leader()
    group.cut(leader)
    group.leader()
    time.sleep(2 * chance.random())
    group.heal(leader)


def restart(_, server, chance):
    server.restart(chance.choice((signal.SIGTERM, signal.SIGKILL)))


def restart_node(group, server, _):
    group.act("restart", server.node)


def rebuild(_, server, __):
    server.lose_store()


def save(_, server, __):
    server.save()


def defragment(_, server, __):
    server.call("Defragment")


def disturb(group, seconds, chance):
    chores, end = [], time.monotonic() + seconds
    while time.monotonic() < end or chores:
        chores = chores or chance.sample([failover, restart, restart_node, rebuild, save,
                                          defragment], 6)
        chore, server = chores.pop(), chance.choice(group.servers)
        server.check_quiet()
        chore(group, server, chance)
        counts[chore.__name__] += 1
        wait_for(server.is_ready)
        time.sleep(4 * chance.random())


def run(seconds, seed):
    chance, ended = random.Random(seed), threading.Event()
    with Hosts() as group, concurrent.futures.ThreadPoolExecutor(6) as pool:
        token = enable_logins(group[1])
        for server in group.servers:
            server.token = token
        watchers = [pool.submit(watch_alarms, server, ended) for server in group.servers]
        senders = [pool.submit(send_requests, server, chance.random(), ended)
                   for server in group.servers]
        try:
            disturb(group, seconds, chance)
        finally:
            ended.set()
            agreements = [watcher.result() for watcher in watchers]
        for sender in senders:
            sender.result()
        ktap.note(f"agreements at each server: {agreements}\n{dict(sorted(counts.items()))}")
        assert min(agreements) >= seconds / 5
        assert counts["Put"] >= 5 * seconds and counts["Compact"] and counts["RoleAdd"]
        group.await_agreement()
        group.await_health()


with ktap.case(f"no false alarm in {sys.argv[1]} s of seed {sys.argv[2]}"):
    run(*map(int, sys.argv[1:]))
ktap.end()
