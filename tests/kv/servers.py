# SPDX-License-Identifier: GPL-2.0
"""Start etcd and paxos-kv. tests/kv/run gives them a network namespace of their own."""

import contextlib
import functools
import itertools
import json
import os
import pathlib
import queue
import re
import signal
import subprocess
import tempfile
import time

import ktap
from gateway import PATIENCE, Gateway, Refused, Stream
from ktap import wait_for
from rpc import Rpc

ports = itertools.count(20000)


def is_ready(server, path="/readyz"):
    assert server.process.poll() is None, f"the server has ended with {server.process.returncode}"
    try:
        return Gateway(server.url).request(path)[0] == 200
    except OSError:
        return False


def cpu_ms(server):
    # The clock of another process, as clock_getcpuclockid() gives it.
    return 1000 * time.clock_gettime(~server.process.pid << 3 | 2)


def preload(home, source):
    """Build a file of this folder. Return the words that run a program with it."""
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", f"{home}/{source}.so",
                    pathlib.Path(__file__).with_name(source)], check=True)
    return ["env", f"LD_PRELOAD={home}/{source}.so"]


class Etcd:
    is_ready = is_ready

    def __init__(self, port=None, *options, program=None):
        self.url, peer = (f"http://127.0.0.1:{n or next(ports)}" for n in (port, None))
        self.dir, self.peer = tempfile.TemporaryDirectory(), peer
        self.line = [
            program or os.environ["ETCD"], "--data-dir", self.dir.name, "--unsafe-no-fsync",
            "--log-level", "fatal", "--listen-client-urls", self.url,
            "--advertise-client-urls", self.url, "--listen-peer-urls", peer,
            "--initial-advertise-peer-urls", peer, "--initial-cluster", f"default={peer}", *options]
        self.launch()

    def launch(self):
        self.process = subprocess.Popen(self.line, env={"GOGC": "400", "GOMAXPROCS": "1"})

    def stop(self):
        self.process.terminate()
        self.process.wait(PATIENCE)

    def __enter__(self):
        wait_for(lambda: is_ready(self, "/health"))
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.dir.cleanup()


class Server:
    """paxos-kv at one node of a group."""

    is_ready = is_ready
    program = "paxos-kv"

    def __init__(self, group, node, port):
        self.group, self.node, self.url = group, node, f"http://127.0.0.1:{port}"
        self.data = pathlib.Path(group.dir.name, str(node))
        self.file, self.log = self.data / "store.mdb", self.data.with_suffix(".log")
        self.process = self.rpc = None

    def launch(self, *options, prefix=()):
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(
                [*prefix, self.program, "--data", self.data, "--listen", self.url, *options,
                 "demo"], env=self.group.env(self.node), stderr=log)
        self.rpc = Rpc(self.url)

    def start(self, *options, ready=True):
        self.launch(*options)
        wait_for(lambda: self.is_ready("/readyz" if ready else "/livez"))

    def stop(self, number=signal.SIGTERM):
        assert self.process.poll() is None, f"the server has ended with {self.process.returncode}"
        self.process.send_signal(number)
        assert self.process.wait(PATIENCE) == (0 if number == signal.SIGTERM else -number)

    def said(self):
        return self.log.read_text()

    def refusals(self):
        """Return the counters that are not 0. The log must name each."""
        page = Gateway(self.url).request("/metrics")[1].decode()
        counts = {name: int(count) for name, count in
                  re.findall(r'paxos_kv_refusals_total{reason="(\w+)"} ([1-9]\d*)', page)}
        assert all(f"({name}, 1 so far)" in self.said() for name in counts), counts
        return counts

    def metric(self, name):
        page = Gateway(self.url).request("/metrics")[1].decode()
        return float(re.search(rf"^{name} (.*)", page, re.M)[1])

    def call(self, method, **fields):
        return self.rpc.call(method, **fields)

    def tool_line(self, *words):
        return [self.program, *words, *([] if "--endpoint" in words else ["--endpoint", self.url])]

    def tool(self, *words, status=0):
        return output(self.tool_line(*words), status)

    def etcdctl(self, *words, input=""):
        return output(etcdctl_line(self.url, *words), 0, input)


class Group:
    """A sandbox with a server at each node. The servers have no privileges, as under their unit."""

    def __init__(self, nodes=3, port=None, log_size="9M", start=True, tool="paxosctl", words=()):
        self.dir, self.starts = tempfile.TemporaryDirectory(), start
        self.servers = [Server(self, node, port or next(ports)) for node in range(1, nodes + 1)]
        self.line = [tool, "sandbox", "nodes", str(nodes), "unprivileged", *words,
                     *(["log-size", log_size] if log_size else []), "--", "sh", "-c",
                     "env -0; echo; cat"]

    def __enter__(self):
        self.sandbox = subprocess.Popen(self.line, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        env={"PATH": os.environ["PATH"]}, text=True)
        self.variables = dict(pair.split("=", 1)
                              for pair in self.sandbox.stdout.readline().split("\0")[:-1])
        with contextlib.ExitStack() as undo:
            undo.push(self)
            assert self.variables, "the sandbox has not started"
            for server in self.servers * self.starts:
                server.launch()
            for server in self.servers * self.starts:
                wait_for(server.is_ready)
            undo.pop_all()
        return self

    def __exit__(self, failure, *_):
        running = [server for server in self.servers if server.process]
        ended = [server.process.poll() for server in running]
        for server in running:
            server.process.kill()
            server.process.wait()
            if failure or any(ended):
                ktap.note(f"server {server.node} has said:\n{server.said()[-1000:]}")
        self.sandbox.communicate()
        self.dir.cleanup()
        assert failure or set(ended) <= {None, 0, -signal.SIGKILL}, ended

    def __getitem__(self, node):
        return self.servers[node - 1]

    def env(self, node):
        return self.variables | {"PAXOS_NODE": str(node)}

    def ctl(self, node, *words, check=True, input=b""):
        done = subprocess.run(["paxosctl", *words], input=input, capture_output=True,
                              env=self.env(node) | {"PAXOS_UNPRIVILEGED": "0"}, timeout=PATIENCE)
        assert not check or done.returncode == 0, done.stderr
        return done

    def act(self, verb, *nodes):
        for node in nodes:
            self.ctl(node, "sandbox", verb, str(node))

    cut = functools.partialmethod(act, "cut")
    heal = functools.partialmethod(act, "heal")
    stop = functools.partialmethod(act, "stop")

    def nodes(self):
        return json.loads(self.ctl(1, "-j", "sandbox", "show").stdout)

    def prefix(self, node):
        return self.nodes()[node - 1]["prefix"]

    def leader(self):
        return wait_for(lambda: next((row["node"] for row in self.nodes() if not row.get("cut")
                                      and row.get("leader") == row["node"]), None))

    def depose(self, node):
        if self.leader() == node:
            self.cut(node)
            self.leader()
            self.heal(node)
            wait_for(lambda: self.nodes()[node - 1].get("leader", node) != node)

    def trim(self, *nodes):
        """Write until these nodes have dropped each entry that any node has now."""
        last = max(row.get("prefix", 0) for row in self.nodes())
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            rows = self.nodes()
            if all(rows[node - 1]["trim"] > last for node in nodes):
                return
            ask(self[nodes[0]], "Txn", compare=[{"key": bytes(250_000)}], success=[
                {"request_delete_range": {"key": b"absent"}}])
        assert False, rows


class Clock:
    """The date of the servers that it starts, which moves only when the test says so."""

    def __init__(self, group):
        self.file, self.now = pathlib.Path(group.dir.name, "date"), int(time.time())
        # The servers of the mutants have ASan, which must let this time() come before its own.
        self.prefix = [*preload(group.dir.name, "date.c"), f"DATE={self.file}",
                       "ASAN_OPTIONS=verify_asan_link_order=0"]
        self.file.touch()
        self.advance(0)

    def advance(self, seconds):
        self.now += seconds
        os.utime(self.file, (self.now, self.now))

    def start(self, server, *options):
        server.launch(*options, prefix=self.prefix)
        wait_for(server.is_ready)


def ask(server, method, **fields):
    """Repeat a request until the group works again."""
    def attempt():
        try:
            return server.call(method, **fields)
        except Refused as error:
            if error.code != 14:
                raise

    return wait_for(attempt)


def refuses(codes, texts, function, *arguments, **fields):
    """Each of "codes" and "texts" is one value, a tuple of the allowed ones, or None for any."""
    try:
        answer = function(*arguments, **fields)
    except Refused as error:
        for got, wanted in ((error.code, codes), (error.text, texts)):
            assert wanted in (None, got) or isinstance(wanted, tuple) and got in wanted, error
        return error
    assert False, str(answer)[:500]


def events(stream, count):
    got = []
    while len(got) < count:
        answer = stream.next()
        assert not answer.get("canceled"), answer
        got += answer.get("events", [])
    return got


def certify(home, name, authority=None, expired=False):
    """Make NAME.pem and NAME.key. Without an authority, this is one."""
    signed = ["-CA", f"{authority}.pem", "-CAkey", f"{authority}.key", "-addext",
              "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE"]
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:prime256v1", "-nodes", "-subj", f"/CN={name}", "-keyout",
                    f"{name}.key", "-out", f"{name}.pem", *(signed if authority else [])],
                   cwd=home, check=True, capture_output=True)
    if expired:
        subprocess.run(["openssl", "x509", "-in", f"{name}.pem", "-out", f"{name}.pem", "-key",
                        f"{name}.key", "-days", "0"], cwd=home, check=True, capture_output=True)
        time.sleep(1.1)


def etcdctl_line(url, *words):
    return [os.environ["ETCDCTL"], "--endpoints", url, f"--command-timeout={PATIENCE}s",
            f"--dial-timeout={PATIENCE}s", *words]


def output(line, status=0, input=""):
    """Return what the command prints, or its error if it is to fail."""
    done = subprocess.run(line, input=input, capture_output=True, text=True, timeout=2 * PATIENCE)
    assert done.returncode == status, (line, done.returncode, done.stderr)
    return done.stderr if status else done.stdout


class Background(subprocess.Popen):
    def __init__(self, line, stderr=subprocess.DEVNULL):
        super().__init__(line, stdout=subprocess.PIPE, stderr=stderr, text=True)
        self.stream = Stream(self.stdout)

    def __exit__(self, *_):
        self.kill()
        self.wait()

    def lines(self, count):
        return [self.stream.next().rstrip("\n") for _ in range(count)]


def is_silent(stream, seconds):
    try:
        ktap.note(stream.next(seconds))
    except queue.Empty:
        return True
    return False
