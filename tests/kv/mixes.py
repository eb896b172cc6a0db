# SPDX-License-Identifier: GPL-2.0
"""mixes.py MIX COUNT SEED: a benchmark that looks for loads beside which a short call waits.

It draws COUNT mixes of the loads of tests/bench/mix, whose program is MIX, and runs each over TLS
as an ordinary user. It prints the times of the probes, and the longest turn of the server's loop in
CPU time, which other programs on this host disturb less. Only a failed call fails a case.
"""

import json
import random
import sys

import ktap
from meter import TLS_URL, metered, settle
from servers import output

MIX, COUNT, SEED = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
KEYS = 10_000
# The most clients of each load.
LOADS = {"list": 8, "page": 8, "pages": 4, "keys": 4, "count": 4, "newest": 2, "txn-list": 4,
         "gets": 4, "puts": 4, "long-put": 2, "long-get": 4, "delete": 2, "revoke": 2,
         "renew-many": 4, "lock": 4, "fan-out": 2, "replay": 4, "connect": 2, "compact": 1,
         "snapshot": 2, "hash": 1, "defragment": 1}


def mix(server, *words):
    return output([MIX, "-endpoint", TLS_URL, "-ca", f"{server.group.dir.name}/ca.pem", "-keys",
                   str(KEYS), "-user", "app", *words])


def add_users(server):
    for line in ("user add root:root", "user grant-role root root", "user add app:app",
                 "role add app", "role grant-permission app readwrite / --prefix",
                 "user grant-role app app", "auth enable"):
        server.etcdctl(*line.split())


def draw_mix(draw):
    names = draw.sample(sorted(LOADS), draw.randint(1, 3))
    return [*["-shared"] * (draw.random() < 0.25),
            *(f"{name}:{draw.randint(1, LOADS[name])}" for name in names)]


def measure(server, words):
    server.meter.reset()
    times = json.loads(mix(server, "-time", "2s", "-probe", "put,get,renew,event", *words)
                       .splitlines()[-1])
    return ", ".join([*(f"{kind} {times[kind]['median'] / 1000:.1f} / "
                        f"{times[kind]['p99'] / 1000:.0f}"
                        for kind in ("get", "put", "renew", "event")),
                      f"longest turn {server.meter.cpu / 1e6:.1f}"])


with metered(tls=True) as server:
    server.tool("--set", "quota=2G")
    add_users(server)
    mix(server, "fill")
    draw = random.Random(SEED)
    ktap.note("median / 99th percentile, in ms")
    for words in [[], *(draw_mix(draw) for _ in range(COUNT))]:
        settle(server)
        with ktap.case(" ".join(words) or "no load"):
            ktap.note(measure(server, words))
ktap.end()
