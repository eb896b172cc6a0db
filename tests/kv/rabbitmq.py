# SPDX-License-Identifier: GPL-2.0
"""Three nodes of Debian's RabbitMQ find each other through paxos-kv, and form one cluster.

    rabbitmq.py COMMAND...

COMMAND installs the packages, see overlay.py.
"""

import contextlib
import json
import pathlib
import subprocess

import ktap
import overlay
from ktap import wait_for
from servers import Group, output, ports

PROGRAMS = pathlib.Path("/usr/lib/rabbitmq/bin")
AS_USER = {"user": "rabbitmq", "group": "rabbitmq"}
CONFIGURATION = """listeners.tcp.default = {port}
log.console = true
cluster_formation.peer_discovery_backend = etcd
cluster_formation.etcd.endpoints.1 = {endpoint}
"""


class Rabbit(subprocess.Popen):
    """All start at once, so only the lock keeps each from founding a cluster of its own."""

    def __init__(self, server):
        self.name = f"rabbit{server.node}@localhost"
        home = pathlib.Path(server.group.dir.name, self.name)
        home.mkdir()
        (home / "plugins").write_text("[rabbitmq_peer_discovery_etcd].\n")
        (home / "rabbitmq.conf").write_text(CONFIGURATION.format(
            port=next(ports), endpoint=server.url.removeprefix("http://")))
        (home / ".erlang.cookie").touch(0o600)
        (home / ".erlang.cookie").write_text("shared")
        self.env = {"PATH": "/usr/bin:/bin", "HOME": home, "LANG": "C.UTF-8", **{
            f"RABBITMQ_{name}": value for name, value in (
                ("NODENAME", self.name), ("DIST_PORT", str(next(ports))),
                ("CONFIG_FILE", home / "rabbitmq.conf"), ("MNESIA_BASE", home / "data"),
                ("ENABLED_PLUGINS_FILE", home / "plugins"), ("LOG_BASE", home / "log"),
                ("SERVER_ADDITIONAL_ERL_ARGS", "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none"))}}
        self.log = home / "output"
        output(["chown", "-R", "rabbitmq:", home])
        with open(self.log, "w") as log:
            super().__init__([PROGRAMS / "rabbitmq-server"], env=self.env, cwd=home, **AS_USER,
                             stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def __exit__(self, failure, *_):
        """Its children end with the test's namespace."""
        if failure:
            ktap.note(self.log.read_text()[-2000:])
        self.kill()

    def has_started(self):
        assert self.poll() is None, f"{self.name} has ended"
        return "Server startup complete" in self.log.read_text()

    def running_nodes(self):
        return sorted(json.loads(subprocess.check_output(
            [PROGRAMS / "rabbitmqctl", "cluster_status", "--formatter", "json"], env=self.env,
            timeout=300, cwd="/", **AS_USER))["running_nodes"])


def three_nodes_form_one_cluster():
    overlay.install()
    output(["usermod", "-aG", "paxos-kv-clients", "rabbitmq"])
    with Group() as group, contextlib.ExitStack() as stack:
        pathlib.Path(group.dir.name).chmod(0o755)
        rabbits = [stack.enter_context(Rabbit(server)) for server in group.servers]
        wait_for(lambda: all(rabbit.has_started() for rabbit in rabbits), 400)
        names = [rabbit.name for rabbit in rabbits]
        assert rabbits[0].running_nodes() == names
        entries = group[1].call("Range", key=b"/rabbitmq/discovery/",
                                range_end=b"/rabbitmq/discovery0")["kvs"]
        assert [entry["key"].decode().split("/")[-1] for entry in entries] == names
        assert all(entry["lease"] for entry in entries)


ktap.run([three_nodes_form_one_cluster])
