# SPDX-License-Identifier: GPL-2.0
"""Servers as an operator sees them in the tests of scrubs: health, metrics and files."""

import contextlib
import http.client
import json
import pathlib
import re
import shutil
import signal
import tempfile

import ktap
from gateway import Gateway, Refused
from ktap import wait_for
from rpc import Rpc
from servers import Group, Server, ask, ports
from stores import Store, read_pages

SHORTEST, HOURLY = 1000, 3_600_000      # intervals of the scrub, in ms
ALL = {"key": b"\0", "range_end": b"\0"}
ALARMS = ("store_damaged", "store_outvoted", "replicas_differing")


class Host(Server):
    prefix, token = (), None
    earlier = ""    # the end of what earlier processes have said

    def launch(self, *options):
        self.earlier = (self.earlier + self.said() if self.log.exists() else "")[-3000:]
        super().launch(*options, prefix=self.prefix)

    def call(self, method, **fields):
        """A new channel follows a failure, because gRPC would back off for many seconds."""
        self.rpc.token = self.token
        try:
            return super().call(method, **fields)
        except Refused as error:
            if error.code == 14:
                self.rpc = Rpc(self.url)
            raise

    def runs(self):
        return self.process.poll() is None

    def last_words(self):
        return re.sub(r"/\S*/", "", self.said().splitlines()[-1])

    def answers(self, path="/readyz"):
        try:
            return Gateway(self.url, timeout=3).request(path)[0] == 200
        except (OSError, http.client.HTTPException):
            return False

    def metrics(self):
        """Return those that have no labels, without "paxos_kv_". A silent server has none."""
        try:
            page = Gateway(self.url, timeout=3).request("/metrics")[1].decode()
        except (OSError, http.client.HTTPException):
            return {}
        return {name: float(value) for name, value in
                re.findall(r"^paxos_kv_(\w+) (.*)", page, re.M)}

    def await_metric(self, name, value):
        wait_for(lambda: self.runs() and self.metrics().get(name) == value)

    def await_more(self, name, count=1):
        """Wait until the metric has risen so many times."""
        last = wait_for(self.metrics).get(name, 0)
        for _ in range(count):
            last = wait_for(lambda: (now := self.metrics().get(name, 0)) > last and now)

    def ctl(self, *words):
        return self.group.ctl(self.node, *words, check=False)

    def health(self):
        return json.loads(self.ctl("-j", "group", "health", "demo").stdout)[0]

    def fault(self, pattern):
        return next((found for found in self.health()["faults"]
                     if re.search(pattern, found["fault"])), None)

    def has_alarm(self):
        found = self.metrics()
        return any(found.get(name) for name in ALARMS)

    def check_quiet(self):
        """The server has seen no damage and no difference since its start. Return its metrics."""
        found = self.metrics()
        assert not any(found.get(name) for name in (*ALARMS, "store_repairs_total")), found
        assert not re.search("damaged|differ|outvoted", self.said()), self.said()
        assert not self.old_files()
        return found

    def works(self):
        return self.answers("/health") and not self.has_alarm() and not self.health()["faults"]

    def scrub(self):
        return self.ctl("group", "scrub", "demo").returncode == 0

    def save(self):
        return self.ctl("snapshot", "save", "demo").returncode == 0

    @property
    def snapshot(self):
        return pathlib.Path(self.group.variables["PAXOS_SANDBOX"], f"demo.node{self.node}/snapshot")

    def old_files(self):
        return sorted(self.data.glob("store.mdb.old*"))

    def inodes(self):
        return {path.stat().st_ino for path in [self.file, *self.old_files()] if path.exists()}

    def store(self):
        return Store(read_pages(self.file))

    @contextlib.contextmanager
    def paused(self):
        """No commit moves a page while the body runs."""
        def has_stopped(task):
            with contextlib.suppress(OSError):
                return (task / "stat").read_text().rpartition(") ")[2][0] in "TZ"

        self.process.send_signal(signal.SIGSTOP)
        try:
            tasks = pathlib.Path(f"/proc/{self.process.pid}/task")
            wait_for(lambda: all(map(has_stopped, tasks.glob("*"))))
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def restart(self, number=signal.SIGTERM):
        self.stop(number)
        self.launch()

    def lose_store(self):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.data)
        self.snapshot.unlink(missing_ok=True)
        self.launch()

    def contents(self):
        return contents(self)


def contents(client):
    """Return the keys, the leases and the accounts."""
    return {"keys": ask(client, "Range", **ALL).get("kvs", []),
            "leases": sorted(lease["ID"] for lease in ask(client, "LeaseLeases").get("leases", [])),
            "users": ask(client, "UserList").get("users", []),
            "roles": ask(client, "RoleList").get("roles", [])}


class Hosts(Group):
    """With "home", the stores and the snapshots are below that folder."""

    def __init__(self, nodes=3, interval=SHORTEST, home=None, start=True, **options):
        super().__init__(nodes, start=False, **options)
        if home:
            self.dir.cleanup()
            self.dir = tempfile.TemporaryDirectory(dir=home)
            self.line = ["env", f"TMPDIR={home}", *self.line]
        self.servers = [Host(self, node, next(ports)) for node in range(1, nodes + 1)]
        self.interval, self.launches = interval, start

    def __enter__(self):
        super().__enter__()
        with contextlib.ExitStack() as undo:
            undo.push(self)
            self.set_interval(self.interval)
            for server in self.servers * self.launches:
                server.launch()
            for server in self.servers * self.launches:
                wait_for(server.is_ready)
            undo.pop_all()
        return self

    def __exit__(self, failure, *_):
        for server in self.servers if failure and self.variables else ():
            service = pathlib.Path(self.variables["PAXOS_SANDBOX"], f"{server.node}/service.log")
            ktap.note(f"node {server.node}: {server.health()}\n{service.read_text()[-500:]}"
                      f"earlier servers there have said:\n{server.earlier[-1000:]}")
        super().__exit__(failure)

    def set_interval(self, interval):
        for server in self.servers:
            self.ctl(server.node, "group", "set", "demo", "scrub", str(interval))

    def await_agreement(self):
        """Wait for a comparison that begins from now on. No server may raise an alarm."""
        for server in self.servers:
            server.await_more("last_agreement_timestamp_seconds", 2)
        for server in self.servers:
            server.check_quiet()

    def await_health(self):
        wait_for(lambda: all(server.works() for server in self.servers))
