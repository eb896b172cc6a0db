# SPDX-License-Identifier: GPL-2.0
"""Other people's programs: etcdctl, the tests of two Python packages, and Kubernetes."""

import importlib.util
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request

import ktap
from gateway import PATIENCE, Refused
from ktap import wait_for
from servers import Background, Etcd, Group, ask, certify, etcdctl_line, is_silent, output, ports


def etcdctl_reads_and_writes():
    with Group() as group:
        a, b = group[1].etcdctl, group[2].etcdctl
        assert a("put", "dir/x", "1") == a("put", "dir/y", "2") == "OK\n"
        assert b("get", "--prefix", "dir/") == "dir/x\n1\ndir/y\n2\n"
        assert b("get", "dir/y", "--rev", "2") == ""
        script = 'value("dir/x") = "1"\n\nput dir/x 3\nget dir/x\n\nput failed yes\n\n'
        assert a("txn", input=script) == "SUCCESS\n\nOK\n\ndir/x\n3\n"
        assert a("txn", input=script) == "FAILURE\n\nOK\n"
        lease = a("lease", "grant", "600").split()[1]
        b("put", "leased", "1", "--lease", lease)
        assert "attached keys([leased])" in a("lease", "timetolive", "--keys", lease)
        assert "keepalived with TTL(600)" in a("lease", "keep-alive", "--once", lease)
        assert b("lease", "list") == f"found 1 leases\n{lease}\n"
        a("lease", "revoke", lease)
        assert b("del", "--from-key", "a") == "3\n"
        assert a("compaction", "5") == "compacted revision 5\n"
        assert a("alarm", "list") == ""
        assert sorted(line.split(", ")[4] for line in b("member", "list").splitlines()) == \
            [server.url for server in group.servers]
        status = json.loads(a("endpoint", "status", "--cluster", "-w", "json"))
        assert sum(row["Status"]["leader"] == row["Status"]["header"]["member_id"]
                   for row in status) == 1
        assert [row["health"] for row in
                json.loads(a("endpoint", "health", "--cluster", "-w", "json"))] == [True] * 3


def etcdctl_watch_goes_on_at_another_host():
    with Group() as group:
        urls = ",".join(server.url for server in group.servers)
        with Background(etcdctl_line(urls, "watch", "--rev", "2", "a")) as watch:
            for server in group.servers:
                server.stop(signal.SIGKILL)
                ask(group[server.node % 3 + 1], "Put", key=b"a", value=b"%d" % server.node)
                assert watch.lines(3) == ["PUT", "a", str(server.node)]
                server.start()


def etcdctl_lock_and_elect_have_one_holder():
    with Group() as group:
        for words, end in ((["lock", "--ttl", "2", "door"], signal.SIGKILL),
                           (["elect", "door", "me"], signal.SIGINT)):
            with Background(etcdctl_line(group[1].url, *words)) as first:
                assert first.lines(1)[0].startswith("door/")
                with Background(etcdctl_line(group[2].url, *words)) as second:
                    wait_for(lambda: group[3].call("Range", key=b"door/",
                                                   range_end=b"door0")["count"] == 2)
                    assert is_silent(second.stream, 3 if "lock" in words else 0.5)
                    first.send_signal(end)
                    assert second.lines(1)[0].startswith("door/")
                    second.send_signal(signal.SIGINT)
                    assert second.wait(PATIENCE) == 0


def same_results(module, least, url=""):
    results = []
    for servers in (Etcd(2379), Group(1, port=2379)):
        with servers, tempfile.NamedTemporaryFile("r") as file:
            subprocess.run([sys.executable, "-B", os.path.dirname(__file__) + "/suite.py", module,
                            file.name], env={"TOOZ_TEST_URL": url}, check=True, timeout=600,
                           stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            results.append(json.load(file))
    etcd, kv = results
    ktap.note(f"{module}: " + "; ".join(
        f"{name} passes {len(r['passed'])}, fails {len(r['failed'])}, skips {r['skipped']}"
        for name, r in (("etcd", etcd), ("paxos-kv", kv))))
    lost = set(etcd["passed"]) - set(kv["passed"])
    assert not lost, "".join(f"\n{name}: {kv['failed'].get(name)}" for name in lost)
    assert len(etcd["passed"]) >= least


def etcd3gw_passes_its_tests():
    same_results("etcd3gw.tests.test_etcd3gw", 20)


def tooz_passes_its_tests_over_grpc():
    if not importlib.util.find_spec("tooz.drivers.etcd3"):
        raise ktap.Skip("this tooz has no driver for gRPC")
    same_results("tooz.tests.test_coordination", 45, "etcd3://127.0.0.1:2379?timeout=5")


def tooz_passes_its_tests_over_json():
    same_results("tooz.tests.test_coordination", 30,
                 "etcd3+http://127.0.0.1:2379?timeout=5&api_version=v3")


class Kubernetes:
    PATH = "/api/v1/namespaces/default/configmaps"

    def __init__(self, port):
        self.url, self.tls = f"https://127.0.0.1:{port}", ssl.create_default_context()
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE

    def open(self, path, body=None):
        return urllib.request.urlopen(urllib.request.Request(
            self.url + path, body and json.dumps(body).encode(),
            {"Authorization": "Bearer secret", "Content-Type": "application/json"}),
            timeout=PATIENCE, context=self.tls)

    def status(self, path, body=None):
        try:
            return self.open(path, body).status
        except urllib.error.HTTPError as error:
            return error.code
        except OSError:
            return None

    def get(self, query):
        return json.load(self.open(self.PATH + query))

    def create(self, name, text):
        """A request that meets the loss of a host may fail, and may still have taken effect."""
        body = {"metadata": {"name": name}, "data": {"text": text}}
        wait_for(lambda: self.status(self.PATH, body) in (201, 409))


def is_compacted(server, revision):
    try:
        server.call("Range", key=b"a", revision=revision)
    except Refused as error:
        return error.code == 11


def serve_remote_clients(group, home):
    """As the manual says, with mutual TLS. Return the options for kube-apiserver."""
    output(["ip", "address", "replace", "192.0.2.1/32", "dev", "lo"])
    certify(home, "ca")
    certify(home, "client", "ca")
    output(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=server",
            "-addext", "subjectAltName=IP:192.0.2.1", "-keyout", f"{home}/server.key", "-out",
            f"{home}/server.pem"])
    urls = [f"https://192.0.2.1:{next(ports)}" for _ in group.servers]
    for server, url in zip(group.servers, urls):
        server.start("--listen", url, "--cert", f"{home}/server.pem", "--key", f"{home}/server.key",
                     "--ca", f"{home}/ca.pem")
    return ["--etcd-servers", ",".join(urls), "--etcd-cafile", f"{home}/server.pem",
            "--etcd-certfile", f"{home}/client.pem", "--etcd-keyfile", f"{home}/client.key"]


def avoids_a_partitioned_server(api, group):
    away = group[group.leader() % 3 + 1]
    group.cut(away.node)
    # A client connects again when it has been sent away.
    wait_for(lambda: away.refusals().get("not_ready"))
    time.sleep(1)
    for number in range(15):
        assert api.status("/api/v1/namespaces/default/secrets",
                          {"metadata": {"name": f"secret-{number}"}}) == 201
    group.heal(away.node)
    wait_for(away.is_ready)


def kube_apiserver_works_while_a_host_is_partitioned_or_lost():
    if not shutil.which("kube-apiserver"):
        raise ktap.Skip("neither kube-apiserver nor micromamba is in PATH")
    with Group(start=False) as group, tempfile.TemporaryDirectory() as home:
        subprocess.run(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out",
                        f"{home}/key"], check=True)
        with open(f"{home}/tokens", "w") as file:
            file.write("secret,admin,1,system:masters\n")
        port = next(ports)
        api = Kubernetes(port)
        with open(f"{home}/log", "w") as log, Background(
                ["kube-apiserver", *serve_remote_clients(group, home),
                 "--etcd-compaction-interval=3s", "--cert-dir", home, f"--secure-port={port}",
                 "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1",
                 "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
                 "--token-auth-file", f"{home}/tokens", "--service-account-issuer=test",
                 "--service-account-key-file", f"{home}/key",
                 "--service-account-signing-key-file", f"{home}/key"], stderr=log) as server:
            wait_for(lambda: server.poll() is not None or
                     api.status("/api/v1/namespaces/default") == 200, 600)
            assert server.poll() is None, open(log.name).read()[-2000:]
            avoids_a_partitioned_server(api, group)
            begin = api.get("")["metadata"]["resourceVersion"]
            watch = api.open(f"{api.PATH}?watch=1&resourceVersion={begin}")
            names = [f"map-{i:02}" for i in range(25)]
            large = os.urandom(500_000).hex()
            for name in names:
                if name == "map-10":
                    lost = group.leader()
                    group[lost].stop(signal.SIGKILL)
                    group.stop(lost)
                api.create(name, large if name == "map-20" else name)
            assert [json.loads(watch.readline())["object"]["metadata"]["name"]
                    for _ in names] == names
            assert api.get("/map-20")["data"]["text"] == large
            pages = [api.get("?limit=10")]
            while token := pages[-1]["metadata"].get("continue"):
                pages.append(api.get(f"?limit=10&continue={token}"))
            assert [[item["metadata"]["name"] for item in page["items"]] for page in pages] == \
                [names[:10], names[10:20], names[20:]]
            wait_for(lambda: is_compacted(group[lost % 3 + 1], int(begin)))
            wait_for(lambda: api.status(
                f"{api.PATH}?resourceVersion={begin}&resourceVersionMatch=Exact") == 410)


def kubeadm_finds(group):
    """Return its errors about etcd. Others are certain, because no container can run here."""
    kubeadm = shutil.which("kubeadm")
    with tempfile.TemporaryDirectory() as home:
        with open(f"{home}/config", "w") as file:
            file.write("\n---\n".join(json.dumps(
                {"apiVersion": "kubeadm.k8s.io/v1beta4"} | part) for part in (
                {"kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": "192.0.2.1"},
                 "nodeRegistration": {"name": "localhost", "criSocket": f"unix://{home}/none",
                                      "imagePullPolicy": "Never"}},
                {"kind": "ClusterConfiguration",
                 "kubernetesVersion": output([kubeadm, "version", "-o", "short"]).strip(),
                 "etcd": {"external": {"endpoints": [s.url for s in group.servers]}}})))
        # Without a PATH, it cannot ask this host's systemd or load a module.
        said = subprocess.run([kubeadm, "init", "phase", "preflight", "-v1", "--config", file.name],
                              env={"PATH": home}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=3 * PATIENCE).stdout
    assert "validating the external etcd version" in said, said
    return {line.strip() for line in said.splitlines() if "ExternalEtcd" in line}


def kubeadm_accepts_the_servers():
    if not shutil.which("kubeadm"):
        raise ktap.Skip("neither kubeadm nor micromamba is in PATH")
    output(["ip", "address", "replace", "192.0.2.1/32", "dev", "lo"])
    with Group() as group:
        assert kubeadm_finds(group) == set()
        group[3].stop()
        group[3].start("--etcd-version", "3.1.0")
        assert any("3.1.0" in line for line in kubeadm_finds(group))


ktap.run([etcdctl_reads_and_writes, etcdctl_watch_goes_on_at_another_host,
          etcdctl_lock_and_elect_have_one_holder, etcd3gw_passes_its_tests,
          tooz_passes_its_tests_over_grpc, tooz_passes_its_tests_over_json,
          kube_apiserver_works_while_a_host_is_partitioned_or_lost, kubeadm_accepts_the_servers])
