# SPDX-License-Identifier: GPL-2.0
"""What Kubernetes needs, with clients that imitate its API server. clients.py runs the real one."""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import resource
import socket
import time

import grpc

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from gateway import PATIENCE, Gateway, encode
from ktap import wait_for
from raw import connect, post
from rpc import Rpc
from servers import Group, ask, etcdctl_line, events, output, ports, refuses

UNIT = pathlib.Path(__file__).parents[2] / "userspace/systemd/paxos-kv@.service.in"
FILES = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
MIB = 1 << 20
SERVING, NOT_SERVING = b"\x08\x01", b"\x08\x02"


def needs_files(count):
    if FILES < count:
        raise ktap.Skip(f"the limit for descriptors is below {count}")


def start_with_files(server, soft, hard):
    server.launch(prefix=["prlimit", f"--nofile={soft}:{hard}"])
    wait_for(server.is_ready)


def default_limit_carries_8000_connections():
    """An API server has a connection for each kind of object, with a list and a watch."""
    needs_files(8300)
    allowed = int(re.search(r"^LimitNOFILE=(\d+)$", UNIT.read_text(), re.M)[1])
    with Group(1, start=False) as group:
        server = group[1]
        start_with_files(server, 1024, min(allowed, FILES))
        fill(server, 3, 10_000)
        with Crowd(server.url, 8000) as crowd:
            for connection in crowd:
                connection.call("Range", PREFIX)
                connection.call("Watch", {"create_request": {"key": name(9)}})
            crowd.read_until(lambda call: call.bytes and (call.ended or not call.keys))
            server.call("Put", key=name(9))
            crowd.read_until(lambda call: call.keys)
            assert server.metric("paxos_kv_connections") > 8000 and not server.refusals()
            ktap.note(f"the heap has {heap(server) // MIB} MiB")
            assert heap(server) < 400 * MIB
            assert server.metric("paxos_kv_max_connections") == 8192


def clients_that_do_not_read_share_a_bounded_heap():
    needs_files(2200)
    with Group(1) as group, contextlib.ExitStack() as stack:
        server, stalled = group[1], []
        fill(server, 100, 10_000)
        for _ in range(2000):
            stalled.append(stack.enter_context(connect(server)))
            stalled[-1].setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            stalled[-1].sendall(post(b"kv/range", encode(PREFIX)))

        def is_still():
            before = server.metric("etcd_network_client_grpc_sent_bytes_total")
            time.sleep(0.5)
            return server.metric("etcd_network_client_grpc_sent_bytes_total") == before

        wait_for(is_still)
        ktap.note(f"the heap has {heap(server) // MIB} MiB")
        assert heap(server) < 300 * MIB
        for client in (server, Gateway(server.url)):
            assert len(client.call("Range", **PREFIX)["kvs"]) == 100


def idle_connection_keeps_no_buffer_of_its_long_requests():
    line = b"x" * 35_000
    requests = (b"GET /version HTTP/1.1\r\n%s: %s\r\n\r\n" % (line, line) +
                b"GET /version HTTP/1.1\r\na: %s\r\n\r\n" % line)
    with Group(1) as group, contextlib.ExitStack() as stack:
        server, before = group[1], heap(group[1])
        for _ in range(500):
            client, answers = stack.enter_context(connect(server)), b""
            client.sendall(requests)
            while answers.count(b"etcdserver") < 2:
                assert (data := client.recv(1000))
                answers += data
        each = (heap(server) - before) // 500
        ktap.note(f"each connection takes {each} bytes")
        assert each < 20_000


def health_warns_while_clients_are_refused():
    def warnings():
        report = json.loads(group.ctl(1, "-j", "group", "health", "demo").stdout)[0]
        return [each for each in report["warnings"] if "connections" in str(each)]

    with Group(1, start=False) as group:
        server = group[1]
        start_with_files(server, 104, 104)
        wait_for(lambda: group.ctl(1, "group", "health", "demo", check=False).returncode == 0)
        assert server.metric("paxos_kv_max_connections") == 8 and not warnings()
        with Crowd(server.url, 8) as crowd:
            for connection in crowd:
                connection.call("Watch", {"create_request": {"key": b"a"}})
            crowd.read_until(lambda call: call.bytes)
            refuses(14, "paxos-kv: too many connections", Gateway(server.url).call, "Put", key=b"a")
            said = str(wait_for(warnings))
            assert "limit of 8 connections" in said and "--max-connections" in said, said
            assert "LimitNOFILE" in said and server.is_ready("/health")
        wait_for(lambda: not warnings())


def balanced(urls):
    """Like etcd's Go client, it sends each call to the next endpoint that is connected."""
    client = Rpc(urls[0])
    client.channel = grpc.insecure_channel(
        "ipv4:" + ",".join(url.split("//")[1] for url in urls),
        [("grpc.lb_policy_name", "round_robin"), ("grpc.enable_http_proxy", 0),
         ("grpc.use_local_subchannel_pool", 1)])
    return client


def puts_at(server):
    return server.metric('paxos_kv_requests_total{method="Put"}')


@contextlib.contextmanager
def failover_group(option="--listen", host="192.0.2.1"):
    """Yield the group, and a second URL of each server. Its clients count as remote by default."""
    output(["ip", "address", "replace", "192.0.2.1/32", "dev", "lo"])
    with Group(start=False) as group:
        urls = [f"http://{host}:{next(ports)}" for _ in group.servers]
        for server, url in zip(group.servers, urls):
            server.launch("--insecure", option, url)
        for server in group.servers:
            wait_for(server.is_ready)
        yield group, urls


def partitioned_server_sends_clients_to_their_other_endpoints():
    def write_and_read(number):
        client.call("Put", key=b"%d" % number)
        return client.call("Range", key=b"%d" % number)["count"]

    with failover_group() as (group, urls), concurrent.futures.ThreadPoolExecutor(16) as pool:
        client = balanced(urls)
        for is_leader in (False, True):
            lost = group[group.leader() if is_leader else group.leader() % 3 + 1]
            before = puts_at(lost)
            wait_for(lambda: ask(client, "Put", key=b"a") and puts_at(lost) > before)
            refused = lost.refusals().get("not_ready", 0)
            group.cut(lost.node)
            ask(group[lost.node % 3 + 1], "Put", key=b"a")
            ask(group[(lost.node + 1) % 3 + 1], "Put", key=b"a")
            # The client connects again when it has had the GOAWAY.
            wait_for(lambda: lost.refusals().get("not_ready", 0) > refused)
            before = puts_at(lost)
            assert list(pool.map(write_and_read, range(300))) == [1] * 300
            assert balanced(urls).call("Put", key=b"a") and puts_at(lost) == before
            group.heal(lost.node)
            wait_for(lambda: ask(client, "Put", key=b"a") and puts_at(lost) > before)


def partitioned_server_keeps_watches_and_the_clients_of_its_other_address():
    def health(url):
        return Rpc(url).channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", 2 * PATIENCE)

    with failover_group("--listen-failover", "127.0.0.1") as (group, urls), \
            concurrent.futures.ThreadPoolExecutor() as pool:
        group.depose(3)
        ask(group[3], "Put", key=b"a")
        server, alone, states = group[3], Rpc(urls[2]), health(urls[2])
        watch = alone.watch(key=b"b")
        assert watch.next()["created"] and next(states) == SERVING
        group.cut(3)
        assert next(states) == NOT_SERVING and next(health(server.url)) == SERVING
        for client in (server, Rpc(server.url), Gateway(urls[2])):
            assert client.call("Range", key=b"a", serializable=True)["count"] == 1
        assert Gateway(urls[2]).request("/readyz")[0] == 503
        calls = [pool.submit(client.call, "Put", key=b"b") for client in (server, Rpc(urls[2]))]
        wait_for(lambda: server.metric("etcd_server_proposals_pending") == 1 and
                 server.refusals().get("not_ready"))
        assert not any(call.done() for call in calls)
        group.heal(3)
        assert all(call.result() for call in calls) and events(watch, 2)
        assert next(states) == SERVING


def partitioned_server_greets_a_loopback_client_after_its_other_endpoints():
    with Group() as group:
        group.depose(3)
        ask(group[3], "Put", key=b"a", value=b"old")
        group.cut(3)
        wait_for(lambda: group[3].metric("etcd_server_has_leader") == 0)
        time.sleep(4)
        urls = ",".join(server.url for server in reversed(group.servers))
        before = puts_at(group[3])
        for _ in range(15):
            output(etcdctl_line(urls, "put", "a", "new"))
        assert puts_at(group[3]) == before
        assert group[3].etcdctl("get", "--consistency=s", "a") == "a\nold\n"


def own_compactions(server):
    return [server.metric(f'paxos_kv_auto_compactions_total{{cause="{cause}"}}')
            for cause in ("history", "quota")]


def update(server, count, size):
    """Return the first revision, like that of a page token."""
    return [server.call("Put", key=b"a", value=bytes(size))["header"]["revision"]
            for _ in range(count)][0]


def own_compaction_is_logged_and_counted():
    with Group(1) as group:
        server = group[1]
        server.tool("--set", "quota=4M")
        update(server, 2, 100_000)
        assert own_compactions(server) == [0, 0] and "compacted" not in server.said()
        token = update(server, 30, 100_000)
        refuses(11, None, server.call, "Range", key=b"a", revision=token)
        history, quota = own_compactions(server)
        assert not history and quota > 1
        lines = re.findall(r"compacted up to revision \d+, and keeps (\d+) revisions(.*)",
                           server.said())
        assert len(lines) == 1 and 15 <= int(lines[0][0]) <= 25, lines
        assert "raise the quota" in lines[0][1]

        server.tool("--set", "history=8")
        assert own_compactions(server) == [1, quota]
        assert "keeps 8 revisions, because of the setting history" in server.said()


def history_is_left_to_a_client_that_compacts():
    """The third node has no server, like a witness. A small quota stands for a large store."""
    with Group(start=False) as group:
        server, other = group[1], group[2]
        server.start()
        other.start()
        server.tool("--set", "quota=4M")
        for _ in range(3):
            other.call("Compact", revision=update(server, 1, 100_000))
            token = update(server, 38, 100_000)
            assert other.call("Range", key=b"a", revision=token)["count"] == 1
            assert len(events(other.rpc.watch(key=b"a", start_revision=token), 38)) == 38
        assert own_compactions(server) == own_compactions(other) == [0, 0]

        # The client falls behind, and no write fails.
        update(server, 50, 100_000)
        refuses(11, None, other.call, "Range", key=b"a", revision=token)
        assert own_compactions(server)[1] and "alarms" not in server.call("Alarm")
        assert server.call("Hash")["hash"] == other.call("Hash")["hash"]


def status_shows_what_a_defragment_frees():
    def free_bytes():
        wait_for(lambda: not server.metric("paxos_kv_compacting"))
        status = server.call("Status")
        for metric in ("total_size", "total_size_in_use"):
            assert server.metric(f"etcd_mvcc_db_{metric}_in_bytes") + 64 == status["dbSizeInUse"]
        return status["dbSize"] - status["dbSizeInUse"]

    with Group(1) as group:
        server = group[1]
        # Such values leave half of each page empty, which no Defragment changes.
        server.call("Compact", revision=fill(server, 8000, 2100), physical=True)
        assert free_bytes() < server.file.stat().st_size / 20
        server.call("DeleteRange", key=name(1000), range_end=name(8000))
        server.call("Compact", revision=update(server, 1, 1), physical=True)
        promised, before = free_bytes(), server.file.stat().st_size
        server.call("Defragment")
        assert promised > before * 0.8
        assert 0.95 < (before - server.file.stat().st_size) / promised < 1.05
        assert free_bytes() < server.file.stat().st_size / 20


resource.setrlimit(resource.RLIMIT_NOFILE, (FILES, FILES))
ktap.run([default_limit_carries_8000_connections, clients_that_do_not_read_share_a_bounded_heap,
          idle_connection_keeps_no_buffer_of_its_long_requests,
          health_warns_while_clients_are_refused,
          partitioned_server_sends_clients_to_their_other_endpoints,
          partitioned_server_keeps_watches_and_the_clients_of_its_other_address,
          partitioned_server_greets_a_loopback_client_after_its_other_endpoints,
          own_compaction_is_logged_and_counted,
          history_is_left_to_a_client_that_compacts,
          status_shows_what_a_defragment_frees])
