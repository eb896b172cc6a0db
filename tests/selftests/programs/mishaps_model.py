# SPDX-License-Identifier: GPL-2.0
"""What must exist in a group of the test "mishaps", and the checks after each step."""

import json
import re
import time

from mishaps_hosts import GROUP, Failure, Process, delete, record

LOG_SIZE = 1 << 20
KEEP = 100
COST = {300: 2176, 4000: 4352}      # bytes of the log for the lengths of the values
PATIENCE = 60
LATE = r"only other hosts have the entries up to instance \d+, such as node (\d+)"
STATELESS = "state of the application"


def await_none(problem):
    """Wait until problem() names none."""
    end, pause = time.monotonic() + PATIENCE, 0.05
    while text := problem():
        if time.monotonic() > end:
            raise Failure(f"after {PATIENCE} s: {text}")
        time.sleep(pause)
        pause = min(2 * pause, 1)


class StateLost(Exception):
    """The application's state is gone, for a reason that excuses it."""


class Group:
    def __init__(self, hosts, founders, policy, placement, durable):
        self.hosts, self.policy, self.placement = hosts, policy, placement
        self.durable = durable          # the application reports durable positions
        self.stopped = set()            # the hosts on which the operator has stopped it
        self.voters = list(founders)    # in the order of their node ids
        self.live = list(founders)      # the voters that have the log
        self.removed = []               # the hosts that know of their removal, and may leave
        self.home = founders[-1]        # of the application, if it runs on one host
        self.identity = None
        self.shown = {}                 # "group show" of each host
        self.acked = {}                 # the acknowledged values by their instance
        self.trimmed = 0                # the highest instance that the operator has trimmed
        self.gone = 0                   # up to here, the last copy was on a lost disk
        self.overtaken = {}             # the last value that each host lacks, if it began late
        self.state_excuse = None

    def has_quorum(self, without=()):
        return 2 * len(set(self.live) - set(without)) > len(self.voters)

    def look(self):
        self.shown = {host: host.ask("group show") for host in self.hosts}

    def trims(self):
        return {host: host.ask("group show").get("trim", 0) for host in self.live}

    def application_hosts(self):
        if self.home not in self.live and self.live:
            self.home = self.live[0]
        running = [host for host in self.live if host not in self.stopped]
        return {"no": [], "one": [self.home], "all": running}[self.placement]

    def place_applications(self):
        self.stopped &= set(self.live)
        if self.stopped == set(self.live):
            self.stopped.clear()
        for host in self.hosts:
            if host in self.live and host in self.application_hosts() and host.service:
                host.keep_application(self.durable)
            else:
                host.stop_application()
            # The host may come back into another history of the group.
            if host not in self.live:
                delete(host.store)

    def is_only_runner(self, host):
        return self.durable and self.application_hosts() == [host]

    def trims_without(self, host):
        """A trim by hand must refuse to pass a copy of the state that no application renews."""
        if self.policy == "manual" and self.application_hosts() == [host]:
            return not any("state" in h.ask("snapshot show") for h in self.live if h is not host)
        return not self.is_only_runner(host)

    def holdings(self, host):
        """Return whether the log follows the host's snapshot, and whether its durable position."""
        shown, trim = host.ask("snapshot show"), host.ask("group show")["trim"]
        return "state" in shown and shown["instance"] >= trim, shown.get("durable", 0) >= trim

    def passed(self):
        """Return the hosts that have trimmed past their stopped application."""
        return [host for host in self.live if host in self.stopped and not any(self.holdings(host))]

    def too_few_copies(self, voters, suspects):
        """Name a suspect that stays without a state although these voters need its copy."""
        live = [host for host in voters if host in self.live]
        bare = [host for host in suspects if host in live and not any(self.holdings(host))]
        copies = [host for host in live if bare and
                  (host not in self.stopped or self.holdings(host)[0])]
        return bare and len(copies) < max(2, len(voters) // 2 + 1) and \
            f"too few copies: of {voters}, only {copies} have one, and {bare} have no state"

    # The excuses. Nothing else may take a value or the state.

    def may_lose_state(self, host):
        return self.placement == "one" and self.policy in ("keep", "manual") and host is self.home

    def state_fits(self, trim):
        """Does a host have a state from which the log above `trim` goes on?"""
        snapshots = (host.ask("snapshot show") for host in self.live)
        return not trim or any("state" in s and s["instance"] >= trim for s in snapshots)

    def lose(self, host):
        """The disk of a host is gone. What the others have must stay."""
        if host not in self.live:
            return
        self.live.remove(host)
        self.overtaken.pop(host, None)
        lowest = min(self.trims().values(), default=0)
        self.gone = max(self.gone, min((self.overtaken.get(h, 0) for h in self.live), default=0))
        if self.may_lose_state(host) and not self.state_fits(lowest):
            self.state_excuse = "its last copy was on a lost disk"

    def returns(self, host, prefix):
        """A host that has the log up to `prefix` was away."""
        lowest = min(trim for other, trim in self.trims().items() if other is not host)
        if self.may_lose_state(host) and prefix < lowest and not self.state_fits(lowest):
            self.state_excuse = "a trim has overtaken its only host"

    def go_on(self, host, acked, kept):
        """A restore or a recovery at this host has said that it keeps the log up to `kept`."""
        self.acked = {instance: value for instance, value in acked.items() if instance <= kept}
        self.identity = host.ask("group show")["identity"]
        self.voters, self.live, self.removed = [host], [host], []

    # The checks

    def check(self):
        before = self.shown
        self.look()
        self.check_one_group()
        self.find_voters()
        self.place_applications()
        if not self.has_quorum():
            return
        await_none(lambda: self.too_few_copies(self.voters, self.stopped))
        keepers = {host: self.await_health(host) for host in self.live}
        last = self.commit("show")
        for host in self.live:
            self.check_reader(host, last, bool(keepers[host]), before)
        # A learner may well have older entries than all voters.
        if set(keepers.values()) <= {self.shown[host]["node"] for host in self.live}:
            raise Failure("each host says that only others have the oldest entries")
        for host in self.application_hosts():
            self.check_application(host, last)
        self.state_excuse = None

    def check_one_group(self):
        for host, shown in self.shown.items():
            if shown.get("identity", self.identity) != self.identity and shown["state"] == "voting":
                attempt = host.ctl(f"propose {GROUP} rival timeout 1000")
                if not attempt.status:
                    raise Failure(f"two groups: host {host} commits apart from {self.live}")

    def find_voters(self):
        """A command that has timed out may have changed the voters, so ask for them."""
        inside = [host for host in self.hosts if self.shown[host].get("identity") == self.identity]
        if not set(self.live) <= set(inside):
            raise Failure(f"of the hosts {self.live}, only {inside} still have the group")
        if not self.live:
            return
        witness = max(self.live, key=lambda host: self.shown[host]["prefix"])
        members = json.loads(witness.ctl(f"-j member show {GROUP}").out)
        members.append({**self.shown[witness], "addr": witness.address})
        nodes = {m["addr"].split(":")[0]: m["node"] for m in members if m["role"] == "voter"}
        nodes = {host: nodes[host.address] for host in self.hosts if host.address in nodes}
        self.voters = sorted(nodes, key=nodes.get)
        self.live = [host for host in inside if self.shown[host]["node"] == nodes.get(host)]
        self.removed = [host for host in self.removed if host in inside and host not in self.live]

    def await_health(self, host):
        """Faults of hosts without the log do not count. Return a node with older entries, or 0."""
        nodes = [None] + [self.shown[other]["node"] for other in self.live]
        health = None

        def faults():
            nonlocal health
            self.place_applications()
            health = host.ctl(f"-j group health {GROUP}")
            if not health.out.strip("[]\n"):
                return health
            texts = [f["fault"] for f in health.json["faults"] if f.get("node") in nodes]
            if self.state_excuse and STATELESS in str(texts):
                raise StateLost(self.state_excuse)
            return texts and health

        await_none(faults)
        late = re.search(LATE, str(health.json["warnings"]))
        return int(late[1]) if late else 0

    def commit(self, value):
        host = next(host for host in self.live if host.service)
        done = host.ctl(f"propose {GROUP} {value} timeout 20000")
        if done.status:
            raise Failure(f"the group does not commit: {done}")
        instance = int(done.out.split()[1])
        self.acked[instance] = value
        return instance

    def read(self, host, last):
        """Return what a plain reader gets, up to the instance `last`."""
        reader = Process(host, f"paxosctl log follow {GROUP} once numbered from oldest")
        end = time.monotonic() + PATIENCE
        while not reader.wait(0.003) and time.monotonic() < end:
            if f"{last} show\n" in reader.read(0, 8192):
                break
        reader.end()
        lines = (line.partition(" ") for line in reader.out.split("\n")[:-1])
        return {int(instance): value for instance, _, value in lines}, reader

    def policy_lets_go(self, host, instance):
        """May this instance be missing from what a reader gets at this host?"""
        shown = self.shown[host]
        if self.policy == "manual":
            return instance <= self.trimmed
        if self.policy == "keep":
            log = host.ctl(f"log show {GROUP} stale from {max(instance, shown['trim']) + 1}")
            return log.out.count(" sequence ") >= KEEP
        if self.policy == "auto":
            skipped = sum(COST.get(len(value), 256) for i, value in self.acked.items()
                          if shown["trim"] < i <= instance)
            return shown["log-used"] - skipped >= LOG_SIZE * 3 // 8
        return any(line.startswith("saves ") and instance <= int(line.split()[1])
                   for other in self.hosts for line in open(f"application.{other}"))

    def check_reader(self, host, last, late, before):
        for _ in range(5):
            trim = host.ask("group show")["trim"]
            got, reader = self.read(host, last)
            self.shown[host] = host.ask("group show")
            if self.shown[host]["trim"] == trim:
                break
        first = min(got, default=last)
        record(f"host {host} has {first} to {last}{', and began late' * late}")
        if wrong := [i for i, value in self.acked.items() if i >= first and got.get(i) != value]:
            raise Failure(f"the reader on host {host} lacks the values of {len(wrong)} instances, "
                          f"{min(wrong)} to {max(wrong)}: {reader.read(1)}")
        newest = max((i for i in self.acked if i < first), default=0)
        if newest <= self.gone or self.policy_lets_go(host, newest):
            self.overtaken.pop(host, None)
            return
        if late and any(self.shown[other]["trim"] > before[other].get("trim", trim)
                        for other in self.live if other is not host):
            self.overtaken.setdefault(host, newest)
        if not late or newest > self.overtaken.get(host, 0):
            raise Failure(f"host {host} is healthy and lacks the value of instance {newest}, "
                          f"which \"trim {self.policy}\" keeps")

    def check_application(self, host, last):
        has = []

        def silence():
            self.await_health(host)
            return answer()

        def answer():
            has[:] = [line.split()[2] for line in host.application.out.splitlines()
                      if line.startswith(f"has {last} ")]
            return not has and f"the application is silent: {host.application}"

        if answer():
            await_none(silence)
        mask = int(has[0], 16)
        lacks = [i for i, value in self.acked.items()
                 if value[0].isdigit() and not mask >> int(value.partition(" ")[0]) & 1]
        if lacks:
            raise Failure(f"the application on host {host} lacks the values of {len(lacks)} "
                          f"instances, {min(lacks)} to {max(lacks)}")
