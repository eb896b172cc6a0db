# SPDX-License-Identifier: GPL-2.0
"""differences.py COUNT SEED: no stop, start or rebuild chooses a side of a difference.

Each of COUNT seeds, from SEED on, runs sides.py for logs and for stores, with three and five hosts.
"""

import contextlib
import os
import pathlib
import signal
import subprocess
import sys

import ktap
import sides
import stores
from gateway import PATIENCE, Gateway
from hosts import HOURLY, SHORTEST, Hosts
from sides import ODD, USUAL, until

DIFFERS = "another store"


class Sandbox:
    group, log_size = "demo", 9 << 20

    def __init__(self, sandbox):
        self.sandbox, self.hosts = sandbox, [server.node for server in sandbox.servers]
        self.root = pathlib.Path(sandbox.variables["PAXOS_SANDBOX"])

    def data(self, host):
        return self.sandbox[host].data

    def directory(self, host):
        return self.sandbox[host].snapshot.parent

    def journal(self, host):
        return self.root / str(host) / "journal"

    def logs(self, host):
        server, service = self.sandbox[host], self.root / str(host) / "service.log"
        said = server.earlier + server.said() if server.log.exists() else ""
        return f"{service.read_text()[-600:]}{said[-800:]}"

    def client(self, host, timeout):
        return contextlib.closing(Gateway(self.sandbox[host].url, timeout=timeout))

    def ctl(self, host, *words):
        done = self.sandbox[host].ctl(*words)
        return done.returncode, (done.stdout + done.stderr).decode()

    def start_node(self, host):
        self.sandbox.act("start", host)

    def stop_node(self, host):
        self.sandbox.act("stop", host)

    def start_server(self, host):
        self.sandbox[host].launch()

    def stop_server(self, host, kills):
        server = self.sandbox[host]
        server.process.send_signal(signal.SIGKILL if kills else signal.SIGTERM)
        server.process.wait(PATIENCE)
        server.process = None

    def revive(self, hosts):
        """Restart each server that has ended, as its unit does. None may crash."""
        for server in (self.sandbox[host] for host in hosts):
            if not server.runs():
                assert server.process.returncode >= 0, f"server {server.node} has crashed"
                server.launch()


class Logs(sides.Logs):
    def mend(self):
        """The remedy needs the module, so the cluster test "two-logs" follows it."""
        self.choose_winner()


class Stores(sides.Run):
    """A minority of the stores gets another value with valid checksums, as after a bug."""

    def acknowledge(self, side, value):
        for values in self.wanted.values():
            values.add(value)

    def open(self):
        hosts, spare = self.random.sample(self.hosts, len(self.hosts)), len(self.hosts) // 2
        forged = hosts[:self.random.randint(1, spare)]
        roles = {host: self.random.choice(("witness", "absent", "present", "present"))
                 for host in hosts[-spare:]}
        interval = self.random.choice((SHORTEST, SHORTEST, HOURLY))
        self.note(f"the stores of {forged} differ; {roles}; a scrub every {interval} ms")
        self.servers = [host for host in self.hosts if roles.get(host) != "witness"]
        self.world.sandbox.set_interval(interval)
        self.start(*hosts)
        self.put_owner(hosts[0], USUAL)
        assert self.fill(hosts[0])
        for host in self.servers:
            until(lambda: self.read(host) and self.side_of(host), f"server {host} has the value")
        self.stop(*(host for host in roles if roles[host] == "absent"))
        for host in forged:
            self.stop_server(host, kills=False)
            store = self.world.sandbox[host].store()
            with open(self.store(host), "r+b") as file:
                stores.patch(file, stores.diverged(store, store.find(b"v", USUAL)))
        self.start(*forged)
        for host in sorted(self.servers_up):
            until(lambda: self.faults(host, DIFFERS), f"host {host} reports the difference")

    def are_told(self, words):
        """Return the hosts whose remedy has these words."""
        return [host for host in self.servers
                if any(words in found["remedy"] for found in self.faults(host, DIFFERS))]

    def name_winner(self, host):
        server = self.world.sandbox[host]
        done = subprocess.run([server.program, "--winner", self.world.group], text=True,
                              env=server.group.env(host), capture_output=True, timeout=PATIENCE)
        assert done.returncode == 0, done.stderr
        self.counts["named winners"] += 1

    def replace_losers(self, side):
        """Return whether all hosts work."""
        for host in self.are_told("move its store.mdb away"):
            # Health may still have the verdict from before the winner was named.
            if self.side_of(host) != side:
                self.note(f"host {host} moves its store away")
                self.stop_server(host, kills=False)
                self.store(host).rename(self.world.data(host).with_suffix(".away"))
                self.start(host)
                until(lambda: self.read(host), f"server {host} answers")
                self.world.ctl(host, "group", "scrub", self.world.group)
        self.world.revive(self.servers_up)
        return not any(map(self.faults, self.hosts))

    def mend(self):
        """Follow the remedies of health. The operator can choose each store that is in use."""
        assert any(self.faults(host, DIFFERS) for host in self.servers), "the fault has ended"
        heirs = {side: hosts for side in (USUAL, ODD) if (hosts := self.heirs(side))}
        assert heirs, "no host has all values of a side"
        side = self.random.choice(list(heirs))
        winner = self.random.choice(heirs[side])
        self.note(f"host {winner} wins with {side}")
        if not self.is_healthy(winner) or self.are_told("paxos-kv --winner"):
            self.name_winner(winner)
        until(lambda: self.replace_losers(side), "the remedies end all faults")
        self.check_end(side)


def case(kind, count, seed):
    def function():
        with Hosts(count, HOURLY, start=False) as sandbox:
            world, failure = Sandbox(sandbox), None
            run = kind(world, seed)
            try:
                run.run()
            except Exception as error:
                failure = error
                ktap.note("\n".join([f"{function.__name__}:", run.describe(), *(
                    f"host {host} has said:\n{world.logs(host)}" for host in world.hosts)]))
            for host in run.servers:
                run.stop_server(host, kills=True)
        # The sandbox would ask each node for its health, also a stopped one.
        if failure:
            raise failure
        ktap.note(f"{function.__name__}: {run.summary()}")

    function.__name__ = f"{kind.__name__.lower()}_of_{count}_hosts_with_seed_{seed}"
    return function


def main(count, first):
    ktap.run_together([case(kind, hosts, seed) for seed in range(first, first + count)
                       for kind in (Logs, Stores) for hosts in (3, 5)],
                      jobs=2 * int(os.environ["JOBS"]))


main(*map(int, sys.argv[1:]))
