# SPDX-License-Identifier: GPL-2.0
"""The page /metrics, and what the usual alerts for etcd make of it."""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import tempfile

import ktap
from gateway import Gateway, Refused
from ktap import wait_for
from rpc import Rpc
from servers import Etcd, Group, ask, certify, output, refuses

PAGE = pathlib.Path(__file__).parents[2] / "Documentation/admin/etcd.rst"
FAULTS = "Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss"
# The conditions of the alerts in etcd's monitoring mixin.
ALERTS = {
    "quota": "etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes * 100 > 95",
    "leader": "etcd_server_has_leader == 0",
    "requests": f'sum(rate(grpc_server_handled_total{{grpc_code=~"{FAULTS}"}}[5m])) / '
                "sum(rate(grpc_server_handled_total[5m])) > 0.01",
    "slow": "histogram_quantile(0.99, sum by (le) (rate(grpc_server_handling_seconds_bucket"
            '{grpc_type="unary"}[5m]))) > 5',
    "proposals": "rate(etcd_server_proposals_failed_total[5m]) > 0",
}


def samples(url):
    page = Gateway(url).request("/metrics")[1].decode()
    return {name: float(value) for name, value in re.findall(r"^([a-z].*) (\S+)$", page, re.M)}


def assert_firing(before, after, *names):
    """Let promtool evaluate the alerts for two pages that are a minute apart."""
    test = {"interval": "1m", "input_series": [
        {"series": name, "values": f"{before.get(name, '_')} {value}"}
        for name, value in after.items()
    ], "promql_expr_test": [
        {"expr": f"count({condition})", "eval_time": "1m",
         "exp_samples": [{"labels": "{}", "value": 1}] * (name in names)}
        for name, condition in ALERTS.items()]}
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump({"tests": [test]}, file)
        file.flush()
        output([os.environ["PROMTOOL"], "test", "rules", file.name])


def quota_alert_fires_only_for_a_full_store():
    with Group(1) as group:
        server = group[1]
        server.tool("--set", "quota=2M")

        def put(keys):
            server.call("Txn", success=[{"request_put": {"key": key, "value": bytes(2100)}}
                                        for key in keys])

        def expect(*names):
            page = samples(server.url)
            used = int(re.search(r"used (\d+)", server.tool("--show"))[1])
            status = server.call("Status")
            assert page["etcd_mvcc_db_total_size_in_bytes"] == used
            assert status["dbSize"] >= status["dbSizeInUse"] == used + 64
            assert_firing(page, page, *names)

        # Such values fill half of a page of the file, which soon exceeds the quota.
        for n in range(200):
            put(b"a%d" % (n % 10 * 10 + i) for i in range(10))
        wait_for(lambda: server.metric("paxos_kv_file_bytes") == server.file.stat().st_size > 2e6)
        expect()
        with contextlib.suppress(Refused):
            for n in range(1000):
                put(b"b%d.%d" % (n, i) for i in range(10))
        assert "NOSPACE" in server.etcdctl("alarm", "list")
        expect("quota")
        server.call("DeleteRange", key=b"b", range_end=b"c")
        expect()


def alerts_fire_without_a_quorum():
    with Group() as group:
        server = group[group.leader()]
        server.call("Put", key=b"a")
        first = samples(server.url)
        server.call("Put", key=b"a")
        refuses(5, None, server.call, "Put", key=b"a", lease=1)
        healthy = samples(server.url)
        assert_firing(first, healthy)
        group.cut(server.node)
        waiting = server.rpc.listen("Put", key=b"a")
        wait_for(lambda: server.metric("etcd_server_proposals_pending") == 1)
        refuses(14, None, waiting.next)
        wait_for(lambda: server.metric("etcd_server_proposals_pending") == 0)
        assert_firing(healthy, samples(server.url), "leader", "requests", "slow", "proposals")
        group.heal(server.node)
        ask(server, "Put", key=b"a")
        name = "etcd_server_leader_changes_seen_total"
        assert server.metric(name) > healthy[name]


def counters_move_as_in_etcd():
    def changes(url):
        client, before = Rpc(url), samples(url)
        client.call("Put", key=b"a", value=bytes(1000))
        Gateway(url).call("Range", key=b"a")
        refuses(3, None, client.call, "Put")
        refuses(5, None, client.call, "LeaseRevoke", ID=1)
        watch = client.watch(key=b"a")
        watch.next()
        after = samples(url)
        watch.close()
        wait_for(lambda: sum(value for name, value in samples(url).items() if re.match(
            'grpc_server_handled_total.*"Watch".*etcdserverpb', name)) == 1)
        # The headers differ in length.
        return {name: round(value - before.get(name, 0), -3 if "bytes" in name else 0)
                for name, value in after.items() if value != before.get(name, 0) and re.match(
                    "grpc_server_(started|handled|handling_seconds_count.*unary)"
                    "|etcd_network_client", name)}

    with Etcd(None, "--metrics", "extensive") as etcd, Group(1) as group:
        theirs, ours = changes(etcd.url), changes(group[1].url)
        assert theirs == ours and len(ours) == 13, (theirs, ours)


def process_and_commits_are_measured():
    with Group(1) as group:
        server, proc = group[1], pathlib.Path(f"/proc/{group[1].process.pid}")
        name = "etcd_disk_backend_commit_duration_seconds"
        commits = server.metric(name + "_count")
        server.call("Put", key=b"a")
        wait_for(lambda: server.metric(name + "_count") > commits)
        page = samples(server.url)
        assert 0 < page[name + "_sum"] < 60
        assert page["etcd_server_proposals_applied_total"] == server.call("Status")["raftIndex"]
        resident = int(re.search(r"VmRSS:\s*(\d+)", (proc / "status").read_text())[1]) * 1024
        assert 0.8 < page["process_resident_memory_bytes"] / resident < 1.2
        assert abs(page["process_open_fds"] - len(os.listdir(proc / "fd"))) <= 2
        assert re.search(rf"open files +{page['process_max_fds']:.0f} ",
                         (proc / "limits").read_text())


def names_are_those_of_etcd():
    with Etcd(None, "--metrics", "extensive") as etcd, Group(1, start=False) as group:
        home = pathlib.Path(group.dir.name)
        certify(home, "server")
        group[1].start("--listen", "https://127.0.0.1:0", "--cert", home / "server.pem", "--key",
                       home / "server.key")
        for url in (etcd.url, group[1].url):
            Rpc(url).call("Put", key=b"a")
        theirs, ours = (Gateway(url).request("/metrics")[1].decode()
                        for url in (etcd.url, group[1].url))
        types = [set(re.findall(r"^# TYPE ((?!paxos).*)", page, re.M)) for page in (ours, theirs)]
        assert types[0] <= types[1], types[0] - types[1]
        # Some names of etcd break Prometheus' conventions.
        said = subprocess.run([os.environ["PROMTOOL"], "check", "metrics"], input=ours, text=True,
                              capture_output=True).stderr
        assert not re.sub(r"etcd_\w+_total non-counter.*\n", "", said), said
        for name in re.findall(r"``(paxos_kv_\w+)``", PAGE.read_text()):
            assert f"# TYPE {name} " in ours, name


ktap.run([quota_alert_fires_only_for_a_full_store, alerts_fire_without_a_quorum,
          counters_move_as_in_etcd, process_and_commits_are_measured, names_are_those_of_etcd])
