# SPDX-License-Identifier: GPL-2.0
"""mishaps.py SEED STEPS: the operator of the test "mishaps" plays one history.

A step is "right" if the manual says that it works; its commands must then succeed. The commands of
a "wrong" step may end as they like. The same checks follow both, see mishaps_model.py.
"""

import os
import random
import shutil
import sys
import time

from mishaps_hosts import GROUP, Failure, Host, Process, Writer, cut_power, delete, record
from mishaps_model import KEEP, LOG_SIZE, Group, StateLost, await_none

POLICIES = "auto", "keep", "manual", "after-snapshot"
PLACEMENTS = "no", "one", "all"
SETTINGS = f"window 32 window-bytes 131072 log-size {LOG_SIZE} heartbeat 100 timeout 300 400"
RECOVERIES = 4
SHORT = "timeout 6000"      # for commands that may wait in vain


def note(text):
    record(f"--- {text}")
    with open("notes", "a") as notes:
        print(text, file=notes)


class Backup:
    """What the model knows of the file "backup"."""

    def __init__(self, group, host, saved):
        self.instance, self.recoveries = saved["instance"], saved["recoveries"]
        self.voters, self.acked = list(group.voters), dict(group.acked)
        # Entries that this host lacks will have had their last copy on the lost disks.
        self.gone = max(group.gone, group.overtaken.get(host, 0))


class Operator:
    def __init__(self, seed):
        self.seed = seed
        self.hosts = [Host(number) for number in (1, 2, 3, 4)]
        self.policy, self.placement = POLICIES[seed % 4], PLACEMENTS[seed % 3]
        # Without an application, "after-snapshot" never trims.
        if (self.policy, self.placement) == ("after-snapshot", "no"):
            self.policy = "auto"
        self.durable = seed % 12 in (3, 8)
        if self.durable:
            self.placement = "all"
        self.random = random.Random(seed)
        self.group = self.backup = self.writer = None
        self.numbers = self.recoveries = 0
        self.said = []

    # Commands and values

    def chance(self, share):
        return self.random.random() < share

    def pick(self, hosts):
        return self.random.choice(hosts)

    def others(self, hosts):
        return [host for host in self.hosts if host not in hosts]

    def run(self, host, words, right=True, takes=0.03, refusable=False):
        """Run a command. At times, kill it within about the time that it `takes`, and repeat it."""
        text = f"{host}# {words.replace(SHORT, '').strip()}"
        limits = [takes * 30 ** -self.random.random()] * self.chance(0.35) + [150]
        for limit in limits:
            command = Process(host, f"paxosctl -j {words}")
            ended = self.writer.wait(command, limit) if self.writer else command.wait(limit)
            command.end()
            record(command)
            if ended or command.status >= 0:
                break
            text += f", killed after {limit * 1000:.0f} ms"
        self.said.append(f"{text} => {command.status}")
        if command.status < 0 or right and command.status not in (0, 2 * bool(refusable)):
            raise Failure(command)
        return command

    def start_writer(self, count, length, gap):
        hosts = [host for host in self.group.live if host.service]
        if hosts:
            numbers = range(self.numbers + 1, self.numbers + 1 + count)
            self.writer = Writer(self.pick(hosts), numbers, length, gap)
            self.numbers += count

    def start_appends(self):
        self.start_writer(24, 300, self.pick([0.002, 0.01, 0.05]))

    def finish_writer(self):
        if self.writer:
            acked, self.writer = self.writer.finish(), None
            if twice := acked.keys() & self.group.acked.keys():
                raise Failure(f"instance {min(twice)} was acknowledged for two values")
            self.group.acked.update(acked)

    def pause(self, host):
        """Let the appends run for a moment."""
        if self.writer:
            self.writer.wait(host.service, 0.05 * self.random.random())

    def flood(self):
        """Append more than any policy keeps."""
        self.finish_writer()
        for _ in range(3):
            self.start_writer(56, 4000, 0)
            self.finish_writer()
            self.trim_by_hand()

    def trim_by_hand(self):
        group = self.group
        hosts = [host for host in group.live if host.service]
        if self.policy != "manual" or not group.has_quorum() or all(
                host.ask("group show")["log-used"] < LOG_SIZE * 2 // 5 for host in hosts):
            return
        group.trimmed = sorted(group.acked)[-30]
        group.commit("save")
        for host in hosts:
            await_none(lambda: (trim := host.ctl(f"log trim {GROUP} to {group.trimmed}")).status and
                       trim)

    def lose(self, host):
        self.said.append(f"{host} loses its disk")
        host.lose_disk(with_etc=self.chance(0.5) or host not in self.group.voters)
        self.group.lose(host)
        host.boot()

    def forgotten(self, host):
        """The members answer a removed host for some seconds, which would hide a mistake."""
        if host not in self.group.voters:
            time.sleep(6)
        return host

    def bring_back(self, host):
        host.boot()
        await_none(lambda: "identity" not in host.ask("group show") and f"host {host} stays down")

    def enter(self, host, file, right):
        """A host that has kept its configuration may have missed a new key."""
        words = f"cluster join {file} {'' if right else SHORT}"
        if right and not host.is_empty() and open(f"{host.etc}/service/{GROUP}.key").read() != \
                open(key := f"{self.group.live[0].etc}/service/{GROUP}.key").read():
            self.run(host, words, False, 5)
            if host.ask("group show"):
                self.run(host, f"group set {GROUP} key {key}")
            else:
                shutil.copy(key, f"{host.etc}/service")
        return not self.run(host, words, right, 2).status

    # The steps. Each returns whether it has succeeded.

    def found(self):
        founders = self.hosts[:3]
        for host in self.hosts:
            host.lose_disk(with_etc=True)
            open(f"application.{host}", "w").close()
            host.boot()
        for name in os.listdir():
            if name.startswith(("backup", "first", "file")):
                delete(name)
        self.group = group = Group(self.hosts, founders, self.policy, self.placement, self.durable)
        self.backup, self.recoveries = None, 0
        addresses = " ".join(host.address for host in founders)
        trim = f"keep {KEEP}" if self.policy == "keep" else self.policy
        self.run(founders[0], f"cluster create {GROUP} {addresses} file first {SETTINGS} "
                 f"trim {trim}")
        joins = [Process(host, "paxosctl cluster join first wait") for host in founders]
        for join in joins:
            if not join.wait(150) or join.status:
                raise Failure(join)
        self.run(founders[0], f"cluster export {GROUP} file file")
        self.said.clear()
        group.identity = founders[0].ask("group show")["identity"]
        group.look()
        group.check()
        self.flood()
        await_none(lambda: not all(group.trims().values()) and "the log is not trimmed")
        group.check()
        return self.save(True)

    def join(self, right):
        group = self.group
        if not right:
            return self.enter(self.pick(self.hosts), "file", False)
        host = self.pick([host for host in group.voters if host not in group.live])
        self.run(self.pick(group.live), f"cluster export {GROUP} file file")
        return self.enter(host, "file", True) and self.expect_live(host)

    def add(self, right):
        group = self.group
        if right:
            host = self.pick([host for host in self.others(group.voters) if host.is_empty()])
            at = self.pick(group.live)
        else:
            host = self.pick(self.others(group.live) or self.hosts)
            at = self.pick(group.live if group.live and self.chance(0.7) else self.hosts)
        words = f"cluster add {GROUP} {host.address} file file {'' if right else SHORT}"
        if self.run(at, words, right, 0.1).status or not self.enter(host, "file", right):
            return False
        return right and self.expect_live(host)

    def expect_live(self, host):
        if host.ask("group show").get("state") != "voting":
            raise Failure(f"host {host} has joined, and does not vote")
        self.group.live.append(host)
        return True

    def is_precious(self, host):
        """May this host have the last copy of something, so that it is right to refuse?"""
        group = self.group
        return group.may_lose_state(host) or group.is_only_runner(host) or bool(group.overtaken)

    def remove(self, right):
        group = self.group
        dead = [host for host in group.voters if host not in group.live]
        host = self.pick(dead or group.voters if right else self.hosts)
        at = self.pick(group.live if right else self.hosts)
        away = right and host in group.live and host is not at and not self.is_precious(host) and \
            group.has_quorum([host]) and self.chance(0.2)
        if away:
            self.said.append(f"{host} is down")
            host.halt()
        words = f"cluster remove {GROUP} {host.address} {'' if right else SHORT}"
        passed = group.passed()
        done = not self.run(at, words, right, 0.15, self.is_precious(host)).status
        # The helpers would mend this within seconds, but the host may be gone by then.
        if done and right and (
                lack := group.too_few_copies([h for h in group.voters if h is not host], passed)):
            raise Failure(f"after the removal, {lack}")
        if away:
            self.bring_back(host)
        elif done and right and host in group.live:
            group.removed.append(host)
            # The next check starts the application elsewhere, which would fetch the state in time.
            if group.may_lose_state(host):
                group.live.remove(host)
                self.leave(True, host)
        if done and right and f"{host.address}:3577 voter" in at.ctl(f"member show {GROUP}").out:
            raise Failure(f"host {at} still lists the removed host {host}")
        return done

    def leave(self, right, host=None):
        host = host or self.pick(self.group.removed if right else self.hosts)
        host.stop_application()
        refusable = bool(self.group.overtaken)
        done = not self.run(host, f"cluster leave {GROUP}", right, 0.03, refusable).status
        if done and not host.is_empty():
            raise Failure(f"host {host} has left, and keeps its journal or its configuration")
        if host in self.group.removed:
            self.group.removed.remove(host)
        return done

    def key(self, right):
        with open(os.open("key", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
            file.write(self.hosts[0].ctl("genkey").out)
        hosts = [host for host in self.hosts if self.group.shown[host] or not right]
        for host in self.random.sample(hosts, len(hosts)):
            self.run(host, f"group set {GROUP} key key", host in self.group.live)
        delete("key")
        self.group.removed.clear()      # the manual says to leave first
        return True

    def save(self, right):
        group = self.group
        able = [host for host in group.live if host not in group.stopped]
        host = self.pick(able if right else self.hosts)
        if not self.backup and group.placement == "one":
            host = group.home
        newest = max(group.acked)
        refusable = self.backup and (group.may_lose_state(group.home) and host is not group.home or
                                     host in group.overtaken or self.recoveries)
        saved = self.run(host, f"backup save {GROUP} backup timeout 3000", right, 0.06,
                         refusable)
        self.finish_writer()
        if saved.status:
            return False
        if saved.json["instance"] < newest:
            raise Failure(f"the backup lacks instance {newest}: {saved}")
        self.backup = Backup(group, host, saved.json)
        return True

    def restore(self, right):
        group, backup = self.group, self.backup
        if not right:
            hosts = backup.voters[:1] if backup.voters[0] not in group.live else self.hosts
            self.run(self.forgotten(self.pick(hosts)), f"backup restore backup {SHORT}", False, 4)
            return False
        for host in backup.voters:
            restored = self.run(host, "backup restore backup", True, 6 if not group.live else 2)
            if group.live:
                self.expect_live(host)
                continue
            if restored.json["instance"] != backup.instance:
                raise Failure(f"the backup went up to instance {backup.instance}: {restored}")
            group.go_on(host, backup.acked, backup.instance)
            group.gone, group.state_excuse = backup.gone, None
            self.recoveries = backup.recoveries + 1
            self.start_appends()
        return True

    def recover(self, right):
        group = self.group
        if not right:
            hosts = [host for host in self.others(group.live) if group.shown[host]] or group.live
            self.run(self.forgotten(self.pick(hosts)), f"group recover {GROUP}", False)
            return False
        # One of the hosts that are taken for destroyed may come back with the old group.
        away = []
        while group.has_quorum():
            host = self.pick(group.live)
            self.pause(host)
            if away or self.is_precious(host) or self.chance(0.5):
                self.lose(host)
            else:
                self.said.append(f"{host} is down")
                host.halt()
                group.live.remove(host)
                away.append(host)
        if self.writer:
            self.writer.process.end()
        self.finish_writer()
        await_none(lambda: len({h.ask("group show")["prefix"] for h in group.live}) > 1 and
                   "the remaining hosts have different logs")
        passed = group.passed()
        host = max(group.live, key=lambda h: (h is group.home, h not in group.overtaken))
        self.start_appends()
        recovered = self.run(host, f"group recover {GROUP}", True, 5, host in passed)
        if recovered.status:
            if set(group.live) - group.stopped:
                raise Failure(f"a running application has the state: {recovered}")
            raise StateLost("the hosts with its state are lost")
        group.go_on(host, group.acked, recovered.json["prefix"])
        self.recoveries += 1
        for other in away:
            self.bring_back(other)
        return True

    def restart(self, right):
        group = self.group
        hosts = list(group.live) if self.chance(0.25) else [self.pick(group.live)]
        self.said.append(f"{hosts} restart")
        for host in hosts:
            self.pause(host)
            prefix = group.shown[host]["prefix"]
            host.halt()
        if group.has_quorum(hosts) and self.chance(0.6) and group.trims_without(hosts[0]):
            self.said.append("the others trim meanwhile")
            self.flood()
            group.returns(host, prefix)
        for host in hosts:
            self.bring_back(host)
        return True

    def stop(self, right):
        group = self.group
        host = self.pick(group.application_hosts())
        self.said.append(f"the application on {host} stops")
        group.stopped.add(host)
        host.stop_application()
        if len(group.stopped) == 1 or self.chance(0.5):
            self.flood()
            self.flood()
            self.said.append(f"{group.passed()} have trimmed past theirs")
        return True

    def start(self, right):
        host = self.pick([host for host in self.hosts if host in self.group.stopped])
        self.said.append(f"the application on {host} starts")
        self.group.stopped.remove(host)
        return True

    def cut(self, right):
        self.finish_writer()
        self.start_writer(56, 4000, 0.002)
        self.writer.wait(self.group.live[0].service, 0.2 * self.random.random())
        cut_power(self.hosts)
        self.writer.process.end()
        for host in self.hosts:
            host.boot()
        for host in self.group.live:
            await_none(lambda: "identity" not in host.ask("group show") and f"{host} stays down")
        self.group.removed.clear()      # such a host may have forgotten its removal
        return True

    def lose_one(self, right):
        group = self.group
        junk = [host for host in self.others(group.voters) if not host.is_empty()]
        host = self.pick(junk if junk and (len(group.live) < 3 or self.chance(0.5)) else group.live)
        self.pause(host)
        self.lose(host)
        return True

    def lose_all(self, right):
        for host in self.hosts:
            self.pause(host)
            host.halt()
        self.group.live.clear()
        for host in self.hosts:
            self.lose(host)
        return True

    # The history

    def choices(self):
        """Return (kind, function, right, weight) of each step. Repairs are likelier."""
        group, backup = self.group, self.backup
        live, voters, works = group.live, group.voters, group.has_quorum()
        spare = self.others(voters)
        junk = not all(host.is_empty() for host in spare)
        few = len(voters) < 3
        restorable = backup and backup.recoveries < RECOVERIES
        return [
            ("join", self.join, True, 20 * (works and len(live) < len(voters))),
            ("join", self.join, False, 1),
            ("add", self.add, True, (3 + 9 * few) * (works and any(h.is_empty() for h in spare))),
            ("add", self.add, False, 1 + junk),
            ("remove", self.remove, True, (0, 0, 1, 4, 8)[len(voters)] * works),
            ("remove", self.remove, False, 1 * (len(voters) > 1)),
            ("leave", self.leave, True, 20 * (works and bool(group.removed))),
            ("leave", self.leave, False, 1),
            ("key", self.key, True, 2 * works),
            ("key", self.key, False, 0.5 * works),
            ("backup", self.save, True, 2 * works),
            ("backup", self.save, False, 1),
            ("restore", self.restore, True, 20 * bool(restorable and not live)),
            # A restore can ask only the hosts that the backup lists.
            ("restore", self.restore, False, bool(backup and set(live) & set(backup.voters)) and
             (1 if backup.voters[0] in live else 6)),
            ("recover", self.recover, True, (1.5 if works else 20) *
             (len(voters) > 1 and bool(live) and self.recoveries < RECOVERIES)),
            ("recover", self.recover, False, (1 + 2 * junk) * works),
            ("restart", self.restart, True, 3 * works),
            ("lose", self.lose_one, True, 3 * junk + (0, 0, 1, 7, 7)[len(live)]),
            ("lose-all", self.lose_all, True, 1.5 * bool(restorable and live)),
            ("stop", self.stop, True, (5 if group.stopped else 25) *
             (self.durable and works and len(group.application_hosts()) > 1)),
            ("start", self.start, True, 2 * bool(group.stopped and works)),
            ("power-cut", self.cut, True, 6 * (self.durable and works)),
        ]

    def is_over(self):
        group = self.group
        if not group:
            return True
        if group.live:
            return not group.has_quorum() and self.recoveries >= RECOVERIES
        return not self.backup or self.backup.recoveries >= RECOVERIES

    def play(self, number, kind, function, *arguments):
        self.said, result = [], "FAILS"
        record(f"--- step {number}: {kind}")
        try:
            if self.group and self.group.has_quorum():
                self.start_appends()
            done = function(*arguments)
            self.finish_writer()
            self.group.check()
            self.trim_by_hand()
            result = "succeeds" if done else "ends"
        except StateLost as excuse:
            if self.writer:
                self.writer.process.end()
            self.writer = None
            result = f"ends the application, because {excuse}"
            self.group = None
        finally:
            note(f"step {number}, {kind} {result}: {'; '.join(self.said)}")

    def step(self, number):
        self.random = random.Random(f"{self.seed} {number}")
        if self.is_over():
            self.group = None
            self.play(number, "found", self.found)
        choices = self.choices()
        kind, function, right, _ = self.random.choices(choices, [c[3] for c in choices])[0]
        self.play(number, kind if right else f"wrong {kind}", function, right)


def main():
    seed, steps = map(int, sys.argv[1:])
    # Otherwise a command would run on after the time at which it is to be killed.
    os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))
    operator = Operator(seed)
    note(f"trim {operator.policy}, application on {operator.placement} of the hosts"
         f"{', with durable positions' * operator.durable}")
    for number in range(1, steps + 1):
        try:
            operator.step(number)
        except Failure as failure:
            record(failure)
            print(f"failed: {failure}\nrepeat: make soak T=mishaps SEED={seed} COUNT={number}")
            sys.exit(1)


main()
