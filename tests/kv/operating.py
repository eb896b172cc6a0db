# SPDX-License-Identifier: GPL-2.0
"""The server as its operator sees it: addresses, TLS, limits, and the ways from and to etcd."""

import contextlib
import json
import pathlib
import re
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time

import grpc

import ktap
from gateway import PATIENCE, Gateway, Refused
from ktap import wait_for
from raw import PREFACE, connect, frame, is_closed, post, post_head
from rpc import Rpc, methods
from servers import Background, Etcd, Group, ask, certify, etcdctl_line, events, ports, refuses

ALL = {"key": b"\0", "range_end": b"\0"}


def admits(url, home, authority, client):
    """Does a client with this certificate get an answer? gRPC and JSON must agree."""
    files = [home / f"{client}.{end}" for end in ("key", "pem")] if client else []
    context = ssl.create_default_context(cafile=home / f"{authority}.pem")
    if client:
        context.load_cert_chain(files[1], files[0])
    credentials = grpc.ssl_channel_credentials(
        *(path.read_bytes() for path in (home / f"{authority}.pem", *files)))
    results = set()
    for connection in (Gateway(url, context), Rpc(url, credentials)):
        try:
            results.add("header" in connection.call("Range", key=b"a"))
        except (OSError, Refused):
            results.add(False)
    assert len(results) == 1
    return results.pop()


def other_address_needs_tls_or_an_option():
    with Group(1) as group:
        server, port = group[1], next(ports)
        server.stop()
        server.launch("--listen", f"http://0.0.0.0:{port}", "--advertise", "http://a.example:1")
        assert server.process.wait(PATIENCE) == 1 and "--insecure" in server.said()
        server.start("--listen", f"http://0.0.0.0:{port}", "--advertise", "http://a.example:1",
                     "--name", "alpha", "--insecure")
        client = Gateway(f"http://127.0.0.2:{port}")
        wait_for(lambda: [(member["name"], member["clientURLs"]) for member in
                          client.call("MemberList")["members"]] ==
                 [("alpha", ["http://a.example:1"])])


def tls_checks_clients_and_a_reload_takes_new_certificates():
    with Group(1) as group, tempfile.TemporaryDirectory() as home:
        home, server, url = pathlib.Path(home), group[1], f"https://127.0.0.1:{next(ports)}"
        for name, authority in (("old", None), ("new", None), ("server", "old"),
                                ("alice", "old"), ("bob", "new")):
            certify(home, name, authority)
        (home / "ca.pem").write_bytes((home / "old.pem").read_bytes())
        server.stop()
        server.start("--listen", url, "--cert", home / "server.pem", "--key", home / "server.key",
                     "--ca", home / "ca.pem")
        assert [admits(url, home, "old", name) for name in ("alice", "bob", None)] == \
            [True, False, False]
        alice = ["--cacert", home / "old.pem", "--cert", home / "alice.pem", "--key",
                 home / "alice.key"]
        with Background(etcdctl_line(url, *alice, "watch", "--rev", "2", "a")) as watch:
            server.call("Put", key=b"a", value=b"1")
            assert watch.lines(3)[2] == "1"

            (home / "server.pem").write_text("half a file")
            server.process.send_signal(signal.SIGHUP)
            wait_for(lambda: "server.pem" in server.said())
            assert admits(url, home, "old", "alice")

            certify(home, "server", "old", expired=True)
            server.process.send_signal(signal.SIGHUP)
            wait_for(lambda: "has expired" in server.said())
            assert admits(url, home, "old", "alice")

            certify(home, "server", "new")
            (home / "ca.pem").write_bytes((home / "new.pem").read_bytes())
            server.process.send_signal(signal.SIGHUP)
            wait_for(lambda: Gateway(server.url).request("/livez") and
                     "header" in server.call("Put", key=b"a", value=b"2"))
            assert [admits(url, home, "new", name) for name in ("alice", "bob")] == [False, True]
            assert watch.lines(3)[2] == "2"
        assert "revision 3" in server.tool(
            "--show", "--endpoint", url, "--ca", home / "new.pem", "--cert", home / "bob.pem",
            "--key", home / "bob.key")
        assert "issuer is unknown" in server.tool("--show", "--endpoint", url, status=1)


def other_methods_are_unimplemented():
    served = {"Range", "Put", "DeleteRange", "Txn", "Compact", "Watch", "Status", "MemberList",
              "Alarm", "Lock", "Unlock", "Campaign", "Proclaim", "Resign", "Leader", "Observe",
              "Defragment", "Snapshot", "Hash", "HashKV", "MoveLeader"}
    advice = {"MemberAdd": "cluster add", "MemberRemove": "cluster remove",
              "MemberUpdate": "cluster move"}
    with Group(1) as group:
        for method in methods().keys() - served:
            if not method.startswith(("Lease", "Auth", "User", "Role")):
                text = refuses(12, None, group[1].call, method).text
                assert method not in advice or f"paxosctl {advice[method]}" in text, text
        for path in ("/etcdserverpb.KV/RangeStream", "/v3lockpb.Lock/TryLock"):
            try:
                group[1].rpc.channel.unary_unary(path)(b"", PATIENCE)
                assert False, path
            except grpc.RpcError as error:
                assert error.code() == grpc.StatusCode.UNIMPLEMENTED
        for path in ("auth/other", "cluster/member/add", "kv/rangestream"):
            status, body = Gateway(group[1].url).request(f"/v3/{path}", b"{}")
            assert (status, json.loads(body)["code"]) == (501, 12)


def plain_paths_answer():
    with Group(1) as group:
        get = Gateway(group[1].url).request
        group[1].call("Put", key=b"a")
        # Patroni sends a body with this request.
        version = json.loads(get("/version", b"{}", "GET")[1])
        assert re.fullmatch(r"3\.5\.\d+", version["etcdserver"]) and version["etcdcluster"]
        assert json.loads(get("/health")[1])["health"] == "true"
        assert get("/livez")[0] == get("/readyz")[0] == 200 and get("/v2/keys")[0] in (404, 501)
        status, body = get("/v3/kv/range", b'{"key": "YQ==", "sort_order": "UP"}')
        assert status == 400 and json.loads(body)["error"] == json.loads(body)["message"]
        lines = get("/metrics")[1].decode().splitlines()
        assert all(re.fullmatch(r"# .*|\w+(\{.*\})? [-+.e0-9]+", line) for line in lines)
        assert any(re.fullmatch(r"\w*revision\w* 2", line) for line in lines)
        group[1].call("Alarm", action=1, alarm=1, memberID=1)
        assert get("/health")[0] == 503


def connections_beyond_the_limit_are_refused():
    with Group(1) as group:
        server = group[1]
        server.stop()
        server.start("--max-connections", "8")
        clients = []
        try:
            while len(clients) < 9:
                clients.append(Gateway(server.url))
                if clients[-1].request("/livez")[0] != 200:
                    break
        except ConnectionError:
            pass
        else:
            assert clients[-1].connection.sock is None
        assert len(clients) == 9 and clients[0].call("Put", key=b"a")
        clients[0].connection.close()
        wait_for(server.is_ready)


def oversized_input_is_refused_before_its_end():
    with Group(1) as group:
        with connect(group[1]) as connection:
            connection.sendall(b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 1000000000\r\n\r\n" +
                               b" " * 5_000_000)
            assert connection.recv(10) == b"HTTP/1.1 4"
        for start in (b"GET /livez HTTP/1.1\r\nA: " + b"a" * 100_000, b"\1" * 100):
            with connect(group[1]) as connection:
                connection.sendall(start)
                assert is_closed(connection)
        with connect(group[1]) as connection:
            connection.sendall(PREFACE)
            file = connection.makefile("rb")
            settings = file.read(int.from_bytes(file.read(9)[:3], "big"))
        # SETTINGS_MAX_CONCURRENT_STREAMS
        assert b"\0\3" + (2048).to_bytes(4, "big") in settings
        status, body = Gateway(group[1].url).request(
            "/v3/kv/range", b'{"key": "YQ==", "x": [' + b"{}," * 70_000 + b"{}]}")
        assert status == 400 and b"more than 131072 values" in body
        assert "8192M" in group[1].tool("--set", "quota=8193M", status=1)


def quota_below_the_use_is_refused():
    with Group(1) as group:
        for _ in range(2):
            group[1].call("Put", key=b"a", value=bytes(700_000))
        assert "uses more" in group[1].tool("--set", "quota=1M", status=2)
        assert group[1].call("Range", key=b"a", revision=2)["count"] == 1


def streams_beyond_the_limit_are_refused_and_other_calls_go_on():
    def requests():
        yield b""
        done.wait()

    with Group(1) as group:
        done = threading.Event()
        begin = group[1].rpc.channel.stream_stream(methods()["LeaseKeepAlive"][0])
        streams = []
        try:
            while len(streams) < 1024:
                streams.append(begin(requests()))
                next(streams[-1])
            refuses(8, "etcdserver: too many requests", group[1].rpc.watch(key=b"a").next)
            group[1].call("Put", key=b"a")
        finally:
            done.set()
        assert not any(list(stream) for stream in streams)
        assert group[1].rpc.watch(key=b"a").next()["created"]


def calls_beyond_the_limit_are_refused():
    with Group(1) as group, contextlib.ExitStack() as connections:
        for _ in range(32):
            connections.enter_context(connect(group[1])).sendall(PREFACE + b"".join(
                frame(1, 4, stream, post_head(b"/v3/kv/put")) for stream in range(1, 4096, 2)))
        wait_for(lambda: Gateway(group[1].url).request("/v3/kv/range", b"{}")[0] == 429)
        connections.close()
        wait_for(lambda: Gateway(group[1].url).request("/v3/kv/range", b"{}")[0] == 400)


def client_that_does_not_read_loses_its_connection():
    with Group(1) as group, connect(group[1]) as connection:
        for number in range(12):
            group[1].call("Put", key=b"a%d" % number, value=bytes(1_500_000))
        connection.sendall(post(b"kv/range", b'{"key": "YQ==", "range_end": "Yg=="}'))
        connection.recv(1, socket.MSG_PEEK)
        time.sleep(70)
        answer = connection.makefile("rb").read()
        assert answer.startswith(b"HTTP/1.1 200") and len(answer) < 24_000_000


def cancelled_calls_do_not_end_their_connection():
    head = post_head(b"/v3/kv/put")
    with Group(1) as group, connect(group[1]) as connection:
        connection.sendall(PREFACE + b"".join(
            frame(1, 4, stream, head) + frame(3, 0, stream, b"\0\0\0\x08")
            for stream in range(1, 6000, 2)) + frame(1, 5, 6001, head))
        file = connection.makefile("rb")
        while (head := file.read(9))[5:] != (6001).to_bytes(4, "big"):
            assert head[3] != 7, "GOAWAY"
            file.read(int.from_bytes(head[:3], "big"))


def requests_may_be_compressed():
    path, request, _ = methods()["Put"]
    with Group(1) as group:
        def put(size):
            try:
                group[1].rpc.channel.unary_unary(path)(
                    request(key=b"a", value=bytes(size)).SerializeToString(), PATIENCE,
                    compression=grpc.Compression.Gzip)
            except grpc.RpcError as error:
                return error.code()

        assert [put(5000), put(3_000_000)] == [None, grpc.StatusCode.RESOURCE_EXHAUSTED]
        assert group[1].call("Range", key=b"a")["kvs"][0]["value"] == bytes(5000)


def plain_clients_get_whole_answers():
    def exchange(request):
        with connect(group[1]) as connection:
            connection.sendall(request)
            connection.shutdown(socket.SHUT_WR)
            time.sleep(0.2)
            return connection.makefile("rb").read()

    with Group(1) as group:
        group[1].call("Put", key=b"a", value=bytes(1_500_000))
        for version in (b"1.0", b"1.1"):
            answer = exchange(post(b"kv/range", b'{"key": "YQ=="}', version))
            assert len(json.loads(answer.split(b"\r\n\r\n")[1])["kvs"][0]["value"]) == 2_000_000
        assert b"created" in exchange(post(b"watch", b'{"create_request": {"key": "YQ=="}}'))
        assert b"exclude each other" in exchange(post(
            b"kv/txn", b'{"compare": [{"key": "YQ==", "version": 1, "mod_revision": 1}]}'))
        answer = exchange(b"GET http://a/livez HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
        assert answer.endswith(b"Connection: keep-alive\r\n\r\nok\n")


def another_user_takes_over_one_host_at_a_time():
    """Root and other users see different hashes, so a store is valid only for one of them."""
    with Group() as group:
        group[1].call("Put", key=b"a")
        group.trim(1, 2, 3)
        group.variables["PAXOS_UNPRIVILEGED"] = "0"
        for server in group.servers:
            server.stop()
            server.start()
            assert server.call("Range", key=b"a")["count"] == 1


def fill(client):
    client.call("LeaseGrant", ID=7, TTL=600)
    client.call("LeaseGrant", ID=8, TTL=900)
    for number in range(12):
        client.call("Txn", success=[
            {"request_put": {"key": b"%d" % (number * 77 + i), "value": b"%d" % number,
                             "lease": 7 * (i % 9 == 0)}} for i in range(100)])
    for key in (b"large", b"l" * 2000):
        client.call("Put", key=key, value=bytes(1_500_000))
    client.call("DeleteRange", key=b"5", range_end=b"6")


def import_keeps_revisions_versions_and_leases():
    with Etcd() as etcd, Group() as group:
        source = Rpc(etcd.url)
        fill(source)
        wanted = source.call("Range", **ALL)
        last = wanted["header"]["revision"]
        assert "127.0.0.1:1" in group[1].tool("--import", "http://127.0.0.1:1", status=3)
        group[1].tool("--import", etcd.url)
        for server in group.servers:
            got = server.call("Range", **ALL)
            assert got["kvs"] == wanted["kvs"] and got["header"]["revision"] == last
            for number in (7, 8):
                a, b = (client.call("LeaseTimeToLive", ID=number, keys=True)
                        for client in (source, server))
                assert sorted(a.get("keys", [])) == sorted(b.get("keys", []))
                assert a["grantedTTL"] == b["grantedTTL"]
        # The history is not imported, and a client must learn that.
        refuses(11, None, group[2].call, "Range", key=b"1", revision=last - 1)
        for start in (2, last):
            stream = group[2].rpc.watch(start_revision=start, **ALL)
            assert stream.next()["created"] and stream.next()["canceled"]
        stream = group[2].rpc.watch(start_revision=last + 1, **ALL)
        group[3].call("Put", key=b"new")
        assert events(stream, 1)[0]["kv"]["mod_revision"] == last + 1
        assert "the store has keys" in group[2].tool("--import", etcd.url, status=2)


def import_reads_the_file_of_a_lost_group():
    with Group(1) as old:
        fill(old[1].rpc)
        old[1].call("Put", key=b"deleted")
        old[1].call("DeleteRange", key=b"deleted")
        wanted = old[1].call("Range", **ALL)
        wait_for(old[1].file.exists)
        assert "a server uses" in old[1].tool("--import", old[1].file, status=2)
        old[1].stop()
        data = old[1].file.read_bytes()
    with Group(1, start=False) as group:
        server = group[1]
        server.data.mkdir()
        server.file.write_bytes(data)
        server.start()
        file, bad = server.data / "store.mdb.old", server.data / "bad"
        wait_for(file.exists)
        bad.write_bytes(data[:len(data) // 2])
        assert "no intact store" in server.tool("--import", bad, status=1)
        for path in (server.data, "127.0.0.1:2379"):
            assert "expected a URL or" in server.tool("--import", path, status=1)
        server.tool("--import", file)
        got = server.call("Range", **ALL)
        assert got["kvs"] == wanted["kvs"] and file.read_bytes() == data
        assert server.call("LeaseTimeToLive", ID=7)["grantedTTL"] > 2
        refuses(11, None, server.call, "Range", key=b"1",
                revision=wanted["header"]["revision"] + 10**9)
        assert "the store has keys" in server.tool("--import", file, status=2)


def unfinished_import_serves_nothing_and_can_be_repeated():
    with Etcd() as etcd, Group() as group:
        source = Rpc(etcd.url)
        for i in range(12):
            source.call("Put", key=b"%d" % i, value=bytes(1_000_000))
        with Background(group[1].tool_line("--import", etcd.url)) as command:
            while "used 0\n" in group[2].tool("--show"):
                assert command.poll() is None
                time.sleep(0.005)
            command.send_signal(signal.SIGKILL)
        for method in ("Range", "Put"):
            refuses((9, 14), None, group[2].call, method, key=b"1")
        assert Gateway(group[3].url).request("/readyz")[0] == 503
        group[2].tool("--drop-import")
        group[2].tool("--set", "quota=5M")
        assert "--set quota" in group[2].tool("--import", etcd.url, status=2)
        group[2].tool("--set", "quota=50M")
        group[2].tool("--import", etcd.url)
        assert ask(group[3], "Range", **ALL)["kvs"] == source.call("Range", **ALL)["kvs"]


def import_beside_a_writing_client_fails():
    with Etcd() as etcd, Group(1) as group:
        source = Rpc(etcd.url)
        fill(source)
        with subprocess.Popen(group[1].tool_line("--import", etcd.url), stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE) as command:
            while command.poll() is None:
                source.call("Put", key=b"busy")
            assert command.returncode == 2 and b"stop the clients" in command.stderr.read()
        refuses(14, None, Gateway(group[1].url).call, "Range", **ALL)


def make_mirror_follows_the_store():
    def contents(client):
        return [(kv["key"], kv.get("value")) for kv in client.call("Range", **ALL).get("kvs", [])]

    with Etcd() as etcd, Group(1) as group:
        server, target = group[1], Rpc(etcd.url)
        for i in range(120):
            server.call("Put", key=b"%d" % i, value=b"x" * i)
        with Background(etcdctl_line(server.url, "make-mirror", etcd.url)):
            wait_for(lambda: contents(target) == contents(server))
            server.call("Txn", success=[{"request_put": {"key": b"new"}},
                                        {"request_delete_range": {"key": b"2", "range_end": b"3"}}])
            wait_for(lambda: contents(target) == contents(server))


ktap.run([other_address_needs_tls_or_an_option,
          tls_checks_clients_and_a_reload_takes_new_certificates, other_methods_are_unimplemented,
          plain_paths_answer, connections_beyond_the_limit_are_refused,
          oversized_input_is_refused_before_its_end, quota_below_the_use_is_refused,
          streams_beyond_the_limit_are_refused_and_other_calls_go_on,
          calls_beyond_the_limit_are_refused, client_that_does_not_read_loses_its_connection,
          cancelled_calls_do_not_end_their_connection, requests_may_be_compressed,
          plain_clients_get_whole_answers, another_user_takes_over_one_host_at_a_time,
          import_keeps_revisions_versions_and_leases, import_reads_the_file_of_a_lost_group,
          unfinished_import_serves_nothing_and_can_be_repeated,
          import_beside_a_writing_client_fails, make_mirror_follows_the_store])
