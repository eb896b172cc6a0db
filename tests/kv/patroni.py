# SPDX-License-Identifier: GPL-2.0
"""Debian's Patroni and vip-manager on three hosts, with the manual's commands.

    patroni.py COMMAND...

A host has its own network, name and files, and a node of the sandbox. COMMAND installs the
packages, see overlay.py. The first case runs only those commands. In the second, all clients have a
limited login. Patroni then uses TLS without a client certificate, and the others loopback.
"""

import contextlib
import functools
import glob
import json
import os
import pathlib
import re
import signal
import subprocess
import time

import ktap
import overlay
from gateway import PATIENCE
from ktap import wait_for
from servers import Group, output

PAGE = pathlib.Path(__file__).parents[2] / "Documentation/admin/etcd.rst"
BOOT = """set -e
hostname $0
ip link set lo up
mkdir -p $1/patroni
cp /etc/patroni/*.in $1/patroni
mount --bind $1/patroni /etc/patroni
for dir in /etc/postgresql /var/lib/postgresql /var/log/postgresql /var/run/postgresql; do
    mount -t tmpfs -o uid=$(id -u postgres),mode=755 none $dir
done
echo
exec sleep infinity"""
SYSTEMCTL = """systemctl() {
    [ "$1 $2 ${3%@*}" = 'enable --now patroni' ] || return
    setpriv --reuid postgres --regid postgres --init-groups env HOME=/var/lib/postgresql \
        patroni /etc/patroni/${3#*@}.yml >>/var/log/postgresql/patroni 2>&1 &
}
etcdctl() {
    "$ETCDCTL" --dial-timeout=60s --command-timeout=60s "$@"
}
"""
LOGINS = """until paxos-kv --show; do sleep 1; done
etcdctl put foreign 1
etcdctl user add root:mighty
etcdctl role add patroni
etcdctl role grant-permission patroni --prefix readwrite /postgresql-common/
etcdctl user add patroni:secret
etcdctl user grant-role patroni patroni
etcdctl auth enable
if etcdctl --user patroni:secret get foreign; then exit 1; fi"""
CERTIFY = """openssl req -x509 -newkey ed25519 -nodes -subj /CN=kv -keyout /run/kv.key
    -out /run/kv.pem -addext subjectAltName=IP:10.0.0.1,IP:10.0.0.2,IP:10.0.0.3"""
ADD_LOGIN = r"printf '  username: patroni\n  password: secret\n' >>/etc/patroni/dcs.yml"
# pg_createconfig_patroni takes no slash in dcs.yml.
ADD_TLS = r"""sed -i 's,127.0.0.1:2379,10.0.0.{node}:2379\n  protocol: https\n  cacert: /run/kv.pem,
    ' /etc/patroni/*-db.yml
grep /run/kv.pem /etc/patroni/*-db.yml"""
FLOATING = "10.0.0.100"
VIP_MANAGER = """VIP_ETCD_USER=patroni VIP_ETCD_PASSWORD=secret "$VIP_MANAGER" --ip {address} \\
    --netmask 24 --interface eth0 --trigger-key /postgresql-common/{version}-db/leader \\
    --trigger-value $(hostname) >/var/log/postgresql/vip-manager 2>&1 &"""


class Host:
    def __init__(self, group, node, with_tls):
        self.group, self.node, self.name = group, node, "abc"[node - 1]
        self.process = subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", "sh", "-c", BOOT, self.name,
             f"{group.dir.name}/host{node}"], stdout=subprocess.PIPE)
        assert self.process.stdout.readline()
        self.enter = ["nsenter", "-t", str(self.process.pid), "--net", "--mount", "--uts"]
        output(["ip", "link", "add", f"to-{self.name}", "up", "master", "br0", "type", "veth",
                "peer", "eth0", "netns", str(self.process.pid)])
        self.run(f"ip address add 10.0.0.{node}/24 dev eth0; ip link set eth0 up;"
                 "ip route add default dev eth0")
        tls = ["--listen", f"https://10.0.0.{node}:2379", "--cert", "/run/kv.pem", "--key",
               "/run/kv.key"]
        group[node].launch(*(tls if with_tls else []), prefix=self.enter)

    def run(self, script):
        return output([*self.enter, "bash", "-ec", SYSTEMCTL + script])

    def power_off(self):
        """The processes of a host are those in its namespace for the host name."""
        output(["ip", "link", "delete", f"to-{self.name}"])
        for pid in output(["pgrep", "--ns", str(self.process.pid), "--nslist", "uts"]).split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)
        self.process.wait()

    def psql(self, *options):
        return [*self.enter, "setpriv", "--reuid", "postgres", "--regid", "postgres",
                "--clear-groups", "psql", "-qtAX", *options]

    def ask(self, query):
        done = subprocess.run(self.psql("-c", query), capture_output=True, text=True,
                              timeout=PATIENCE)
        return done.stdout.split()

    def is_primary(self):
        return self.ask("SELECT pg_is_in_recovery()") == ["f"]

    def has_floating_address(self):
        return f" {FLOATING}/" in self.run("ip -o address show eth0")

    def link(self, up):
        output(["ip", "link", "set", f"to-{self.name}", "up" if up else "down"])
        (self.group.heal if up else self.group.cut)(self.node)


def manual(version):
    section = PAGE.read_text().split("\nPatroni\n=")[1].split("\n===")[0]
    return [(hosts, re.sub(r"\b15\b", version, command))
            for hosts, command in re.findall(r"^    (all|a)# (.*)", section, re.M)]


def follow_manual(hosts, version, with_login):
    for where, command in manual(version):
        if where == "a":
            wait_for(lambda: slowly(lambda: all(host.ask("SELECT 1") for host in hosts)), 300)
        for host in hosts if where == "all" else hosts[:1]:
            host.run(command)
            if with_login and "dcs.yml" in command:
                host.run(ADD_LOGIN)
            if with_login and "createconfig" in command:
                host.run(ADD_TLS.format(node=host.node))


def fail_over(hosts, version):
    hosts[0].run(LOGINS)
    follow_manual(hosts, version, with_login=True)
    for host in hosts:
        host.run(VIP_MANAGER.format(address=FLOATING, version=version))
    old = wait_for(lambda: next((host for host in hosts if host.is_primary()), None))
    others = [host for host in hosts if host is not old]

    def roles(host):
        return {member["Role"]: member["Member"] for member in json.loads(
            host.run(f"patronictl -c /etc/patroni/{version}-db.yml list -f json"))}

    wait_for(lambda: slowly(lambda: "Sync Standby" in roles(old)), 120)
    wait_for(lambda: holders(hosts) == [old])
    old.ask("CREATE TABLE numbers (n int)")
    # psql prints each number only after its commit, and the cut hits one that is under way.
    with subprocess.Popen(old.psql("-v", "ON_ERROR_STOP=1"), text=True, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as writer:
        writer.stdin.write("".join(f"INSERT INTO numbers VALUES ({n}) RETURNING n;"
                                   "SELECT pg_sleep(0.01);\n" for n in range(900)))
        writer.stdin.close()
        wait_for(lambda: len(old.ask("SELECT n FROM numbers")) >= 50)
        old.link(False)
        new = wait_for(lambda: next((host for host in others if slowly(host.is_primary)), None),
                       180)
        assert not old.is_primary()
        committed = writer.stdout.read().split()
    kept = new.ask("SELECT n FROM numbers")
    ktap.note(f"{len(committed)} rows were committed, and the new primary has {len(kept)}")
    assert 50 <= len(committed) < 900 and set(committed) <= set(kept)
    wait_for(lambda: holders(others) == [new])
    old.link(True)
    old.run("until etcdctl --user root:mighty get foreign; do sleep 1; done")
    assert roles(old)["Leader"] == new.name and not old.is_primary()
    new.ask("INSERT INTO numbers VALUES (-1)")
    wait_for(lambda: slowly(lambda: {*old.ask("SELECT n FROM numbers")} == {"-1", *kept}), 180)
    wait_for(lambda: holders(hosts) == [new])


def holders(hosts):
    return [host for host in hosts if host.has_floating_address()]


def slowly(condition):
    """Each look starts several programs."""
    return condition() or time.sleep(2)


@functools.cache
def install():
    """Return the version of PostgreSQL."""
    overlay.install()
    os.makedirs("/run/postgresql", exist_ok=True)
    output(CERTIFY.split())
    output(["ip", "link", "add", "br0", "up", "type", "bridge"])
    return max(glob.glob("/usr/lib/postgresql/*/bin/initdb")).split("/")[4]


@contextlib.contextmanager
def three_hosts(with_tls):
    with Group(port=2379, log_size=None, start=False) as group:
        hosts = [Host(group, node, with_tls) for node in (1, 2, 3)]
        try:
            yield hosts
        except Exception:
            for host in hosts:
                ktap.note(host.run("tail -n 12 /var/log/postgresql/* || :"))
            raise
        finally:
            for host in hosts:
                host.power_off()


def commands_of_the_manual_start_a_database():
    version = install()
    with three_hosts(with_tls=False) as hosts:
        follow_manual(hosts, version, with_login=False)
        assert sum(host.is_primary() for host in hosts) == 1


def another_host_takes_over_and_no_row_is_lost():
    version = install()
    with three_hosts(with_tls=True) as hosts:
        fail_over(hosts, version)


ktap.run([commands_of_the_manual_start_a_database, another_host_takes_over_and_no_row_is_lost])
