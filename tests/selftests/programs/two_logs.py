# SPDX-License-Identifier: GPL-2.0
"""two_logs.py WORK HOSTS SEED [STEPS]: run tests/kv/sides.py for logs, in a cluster test.

The test's shell has the functions for the hosts. It runs each line that this program prints, puts
the output into the file WORK/output, and answers with the status.
"""

import contextlib
import pathlib
import sys

import sides
from kv_client import enter


class Cluster:
    group, log_size = "g", 1 << 20

    def __init__(self, work, count):
        self.work, self.hosts = pathlib.Path(work), list(range(1, count + 1))

    def shell(self, *words):
        print(*words, flush=True)
        return int(input()), (self.work / "output").read_text()

    def must(self, *words):
        status, said = self.shell(*words)
        assert status == 0, (words, said)

    def data(self, host):
        return self.work / f"disk/{host}/kv"

    def directory(self, host):
        return self.work / f"disk/{host}/g.node{host}"

    def journal(self, host):
        return self.work / f"disk/{host}/g.journal"

    def client(self, host, timeout):
        return contextlib.closing(enter(host, timeout))

    def ctl(self, host, *words):
        return self.shell("ctl", host, *words)

    def start_node(self, host):
        self.must("start_node", host)

    def stop_node(self, host):
        self.must("halt", host)

    def start_server(self, host):
        self.must("start_servers", host)

    def stop_server(self, host, kills):
        self.shell("kill_servers", "KILL" if kills else "TERM", host)

    def revive(self, hosts):
        self.must("revive", *hosts)


def main(work, count, seed, steps=10):
    run = sides.Logs(Cluster(work, int(count)), seed)
    try:
        run.run(int(steps))
    except Exception:
        with open(f"{work}/notes", "a") as notes:
            print(run.describe(), file=notes)
        raise
    run.world.shell("note", run.summary())


main(*sys.argv[1:])
