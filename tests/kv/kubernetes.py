# SPDX-License-Identifier: GPL-2.0
"""What Kubernetes needs, with clients that imitate its API server. clients.py runs the real one."""

import contextlib
import json
import pathlib
import re
import resource
import socket
import time

import ktap
from crowd import PREFIX, Crowd, fill, heap, name
from gateway import Gateway, encode
from ktap import wait_for
from raw import connect, post
from servers import Group, refuses

UNIT = pathlib.Path(__file__).parents[2] / "userspace/systemd/paxos-kv@.service.in"
FILES = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
MIB = 1 << 20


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


resource.setrlimit(resource.RLIMIT_NOFILE, (FILES, FILES))
ktap.run([default_limit_carries_8000_connections, clients_that_do_not_read_share_a_bounded_heap,
          health_warns_while_clients_are_refused])
