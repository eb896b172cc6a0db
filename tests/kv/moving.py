# SPDX-License-Identifier: GPL-2.0
"""moving.py ETCD-3.4: short revisions, the import of etcd's own files, and the way back."""

import contextlib
import hashlib
import lzma
import os
import pathlib
import re
import select
import socket
import subprocess
import sys
import tempfile
import threading

import ktap
from gateway import PATIENCE, Gateway
from rpc import Rpc
from servers import Etcd, Group, Server, certify, etcdctl_line, events, output, ports, refuses

ALL = {"key": b"\0", "range_end": b"\0"}
RELEASES = sys.argv[1], os.environ["ETCD"]
ETCDUTL = pathlib.Path(os.environ["ETCD"]).with_name("etcdutl")
CLOSED = 3, "etcdserver: user name is empty"
SKIP = "--skip-hash-check"
ROOT = "--user", "root", "--password-file", "-"
LOWER = "--lower-revision"
TO_ROOT = "--to-user", "root", "--to-password-file", "-"


def etcd_of(program=None, *options):
    return Etcd(None, "--bcrypt-cost=4", "--logger=zap", "--heartbeat-interval=10",
                "--election-timeout=100", *options, program=program)


def tool(server, *words, status=0, input="secret\n"):
    done = subprocess.run(server.tool_line(*words), input=input, text=True, timeout=PATIENCE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == status, (done.returncode, done.stdout)
    return done.stdout


def save(server, group, *options):
    path = pathlib.Path(group.dir.name, "saved.db")
    output(etcdctl_line(server.url, *options, "snapshot", "save", path))
    return path


def put(client):
    return client.call("Put", key=b"route")["header"]["revision"]


def login(server, name="root", password="secret"):
    return Rpc(server.url, token=Rpc(server.url).call("Authenticate", name=name,
                                                      password=password)["token"])


def fill(client):
    for lease, ttl in (7, 600), (2**62, 900):
        client.call("LeaseGrant", ID=lease, TTL=ttl)
    for n in range(60):
        client.call("Txn", success=[
            {"request_put": {"key": b"%d" % (n * 90 + i), "value": b"%d" % n * (i % 7),
                             "lease": 7 * (i % 9 == 0)}} for i in range(100)])
    client.call("Put", key=b"\xff" * 2000, value=bytes(1_500_000))
    client.call("Compact", revision=30, physical=True)
    client.call("DeleteRange", key=b"5", range_end=b"6")
    for key in b"\0", b"55", b"app/a":
        client.call("Put", key=key)


def close(server):
    client = Rpc(server.url)
    for role in "root", "app":
        client.call("RoleAdd", name=role)
    client.call("RoleGrantPermission", name="app", perm={"key": b"app/", "range_end": b"app0"})
    client.call("RoleGrantPermission", name="app", perm={"key": b"x", "permType": "WRITE"})
    client.call("UserAdd", name="certified", options={"no_password": True})
    for name, role in ("root", "root"), ("admin", "root"), ("bob", "app"):
        client.call("UserAdd", name=name, password="secret")
        client.call("UserGrantRole", user=name, role=role)
    client.call("AuthEnable")
    return login(server)


def contents(root, *fields):
    return ([[kv.get(field) for field in ("key", "value", "lease", *fields)]
             for kv in root.call("Range", **ALL).get("kvs", [])],
            {lease["ID"]: root.call("LeaseTimeToLive", **lease)["grantedTTL"]
             for lease in root.call("LeaseLeases").get("leases", [])},
            {name: root.call("UserGet", name=name).get("roles")
             for name in root.call("UserList").get("users", [])},
            {name: name == "root" or root.call("RoleGet", role=name).get("perm")
             for name in root.call("RoleList").get("roles", [])})


def e14_each_file_brings_its_settings_and_short_revisions():
    with Group(1) as old:
        for setting in "revisions=short", "quota=300M", "history=77":
            old[1].tool("--set", setting)
        seen = put(old[1]) + 10**9
        path = save(old[1], old)
        assert "revisions short" in output(["paxos-kv", "--check", path])
        old[1].stop()
        for file in path, old[1].file, path, path:
            with Group(1) as new:
                assert "warning" not in tool(new[1], "--import", file)
                assert {"revisions short", "quota 314572800", "history 77"} <= set(
                    new[1].tool("--show").splitlines())
                save(new[1], old)
                refuses(11, None, new[1].call, "Range", key=b"route", revision=seen)
                seen = [put(new[1]) for _ in range(20)][-1]
                as_in_lua = b'{"compare":[{"key":"cm91dGU=","target":"MOD","mod_revision":%.14g}]}'
                assert seen < 10**14
                assert b"succeeded" in Gateway(new[1].url).request("/v3/kv/txn",
                                                                   as_in_lua % seen)[1]


def e14_long_revisions_stay_long():
    with Group(1) as first, Group(1) as second, Group(1) as third:
        for setting in "revisions=short", "revisions=long":
            first[1].tool("--set", setting)
        assert "expected" in first[1].tool("--set", "revisions=tiny", status=1)
        second[1].tool("--import", save(first[1], first))
        assert "long already" in tool(second[1], "--set", "revisions=short")
        path, seen = save(second[1], second), put(second[1])
        assert "the revision is long" in tool(third[1], "--import", path)
        assert put(third[1]) > seen > 10**15


def file_of_etcd_is_imported_whole():
    revisions = "create_revision", "mod_revision", "version"
    for program in RELEASES:
        with etcd_of(program) as etcd, Group(1) as group:
            server = group[1]
            assert "revision 1\nkeys 0\n" in output(["paxos-kv", "--check", save(etcd, group)])
            fill(Rpc(etcd.url))
            root = close(etcd)
            last = root.call("DeleteRange", key=b"1")["header"]["revision"]
            path, wanted = save(etcd, group, "--user=root:secret"), contents(root, *revisions)
            server.tool("--set", "revisions=short")
            assert "new password" not in tool(server, "--import", path)
            refuses(*CLOSED, server.call, "Range", **ALL)
            assert contents(login(server), *revisions) == wanted
            assert login(server, "bob").call("Range", key=b"app/a")["count"] == 1
            refuses(2, None, login, server, "certified")
            assert last + 10**9 < put(login(server)) < 10**14
            root.call("Compact", revision=last, physical=True)
            assert output(["paxos-kv", "--check", save(etcd, group, "--user=root:secret")]) == (
                f"revision {last}\nkeys {len(wanted[0])}\nleases 2\nusers 4\nroles 2\nlogins on\n")


def bad_file_of_etcd_changes_nothing():
    def summed(data):
        return data[:-32] + hashlib.sha256(data[:-32]).digest()

    with etcd_of(None, "--max-request-bytes=4000000") as etcd, Group(1) as group:
        root = close(etcd)
        root.call("Put", key=b"key", value=b"precious")
        good = save(etcd, group, "--user=root:secret").read_bytes()
        root.call("Put", key=b"big", value=bytes(3 << 20))
        path, before = save(etcd, group, "--user=root:secret"), group[1].call("Hash")["hash"]
        assert 'key "big"' in tool(group[1], "--import", path, status=2)
        for data, why in (
                (good.replace(b"precious", b"previous"), "its checksum is wrong"),
                (good[:-32], "does not end with"), (good + b"\0", "does not end with"),
                (good[:20], "does not end with"), (summed(good[:3 * 4096 + 32]), "too early"),
                (summed(good[:20] + b"\3" + good[21:]), "unknown version"),
                (summed(good[:32] + b"\xff" + good[33:]), "of its head"),
                (summed(good[:8192].ljust(len(good), b"\0")), "a page"),
                (summed(good.replace(b"3.5.0", b"3.8.0")), "another release"),
                (summed(good.replace(b"lease", b"leash")), "bucket is missing"),
                (summed(good.replace(b"\n\3key\x10\2", b"\n\3key\x10\3")), "a key"),
                (summed(good.replace(b"bob", b"bo\0")), "a user")):
            path.write_bytes(data)
            assert why in output(["paxos-kv", "--check", path], 1), why
            assert why in tool(group[1], "--import", path, status=1)
        assert group[1].call("Hash")["hash"] == before and put(group[1]) == 2
        group[1].call("DeleteRange", **ALL)
        path.write_bytes(summed(good.replace(b"$2a$04$", b"$2a$20$")))
        assert '"bob" needs a new password' in tool(group[1], "--import", path)


def file_of_3_6() -> bytes:
    """etcd 3.6.6 has saved 201 keys, a lease, a compaction, and the users of the guide."""
    return lzma.decompress(pathlib.Path(__file__).with_name("etcd-3.6.6.db.xz").read_bytes())


def files_up_to_etcd_3_7_are_imported() -> None:
    for version in b"3.6.0", b"3.7.0", b"3.8.0":
        with Group(1) as group:
            path = pathlib.Path(group.dir.name, "etcd.db")
            raw = file_of_3_6()[:-32].replace(b"3.6.0", version)
            for data in raw, raw + hashlib.sha256(raw).digest():
                path.write_bytes(data)
                if version == b"3.8.0":
                    said = tool(group[1], "--import", path, status=1)
                    assert "another release" in said and "damaged" not in said, said
            if version != b"3.8.0":
                assert "201 keys and 1 leases" in tool(group[1], "--import", path)
                got = login(group[1], "web").call("Range", key=b"/shop/leased")
                assert got["kvs"][0]["value"] == b"x"


def raw_database_needs_its_option_and_a_stopped_etcd() -> None:
    for program in RELEASES:
        with etcd_of(program) as etcd, Group(1) as group:
            server, path = group[1], f"{etcd.dir.name}/member/snap/db"
            fill(Rpc(etcd.url))
            wanted = contents(close(etcd), "mod_revision")
            assert "etcd uses" in tool(server, "--import", path, SKIP, status=2)
            assert "needs a file" in tool(server, "--import", etcd.url, SKIP, status=1)
            etcd.process.terminate()
            etcd.process.wait()
            assert f"--import {path} {SKIP}" in tool(server, "--import", etcd.dir.name, status=1)
            said = tool(server, "--import", path, status=1)
            assert SKIP in said and "damaged" not in said, said
            assert f"keys {len(wanted[0])}\n" in output(["paxos-kv", "--check", path, SKIP])
            assert "may lack the last writes" in tool(server, "--import", path, SKIP)
            assert contents(login(server), "mod_revision") == wanted


def skipped_hash_leaves_the_other_checks() -> None:
    with Group(1) as group:
        path, raw = save(group[1], group), file_of_3_6()[:-32]
        for data in path.read_bytes()[:-32] + bytes(32), raw[:3 * 4096]:
            path.write_bytes(data)
            assert "is damaged" in tool(group[1], "--import", path, SKIP, status=1)
        for heads, status in ([0], 0), ([4096], 0), ([0, 4096], 1):
            torn = bytearray(raw)
            for at in heads:
                torn[at + 35] ^= 1
            path.write_bytes(torn)
            said = output(["paxos-kv", "--check", path, SKIP], status)
            assert ("of its head" if status else "keys 201") in said, said
        path.write_bytes(raw + bytes(32))
        assert "warning: the checksum" in tool(group[1], "--import", path, SKIP)


def packed_file_or_pipe_is_refused_with_advice() -> None:
    def refusal(name: str) -> str:
        said = tool(group[1], "--import", name, status=1)
        assert said.replace("--import", "--check") == output(["paxos-kv", "--check", name], 1)
        assert "damaged" not in said, said
        return said

    with Group(1) as group, contextlib.chdir(group.dir.name):
        pathlib.Path("etcd.db").write_bytes(file_of_3_6())
        for flags in "-cf", "-czf":
            output(["tar", flags, "packed", "etcd.db"])
            assert "unpack it" in refusal("packed")
        os.mkfifo("fifo")
        for name in "fifo", "/dev/stdin", "-":
            assert "> FILE" in refusal(name)
        assert "no file from" in refusal(__file__)
        assert "201 keys" in tool(group[1], "--import", "etcd.db")


def used_by(server: Server) -> int:
    return int(re.search(r"used (\d+)", server.tool("--show"))[1])


def file_beyond_the_quota_changes_nothing() -> None:
    with etcd_of() as etcd, Group(1) as first, Group(1) as group:
        fill(Rpc(etcd.url))
        path = save(etcd, first)
        first[1].tool("--import", path)
        used = used_by(first[1])
        group[1].tool("--set", f"quota={used - 1}")
        said = tool(group[1], "--import", path, status=2)
        assert f"needs {used} bytes" in said and "--set quota=3M" in said, said
        assert group[1].call("Range", **ALL)["header"]["revision"] == 1
        group[1].tool("--set", f"quota={used}")
        group[1].tool("--import", path)


def value_that_no_put_can_write_gets_a_warning() -> None:
    longest = bytes(1536 * 1024 - 24)
    with etcd_of(None, "--max-request-bytes=2000000") as etcd, Group(1) as first:
        Rpc(etcd.url).call("Put", key=b"a", value=longest)
        Rpc(etcd.url).call("Put", key=b"b", value=longest + b"x")
        said = [tool(first[1], "--import", etcd.url)]
        first[1].call("Put", key=b"a", value=longest)
        refuses(3, None, first[1].call, "Put", key=b"b", value=longest + b"x")
        for source in etcd, first[1]:
            with Group(1) as group:
                said.append(tool(group[1], "--import", save(source, group)))
        for text in said:
            assert re.findall(r'warning: .* "(.)" is too long', text) == ["b"], text


def role_beyond_the_limits_changes_nothing():
    with etcd_of() as etcd, Group(1) as group:
        close(etcd).call("RoleGrantPermission", name="app", perm={"key": b"k" * 2**20})
        path = save(etcd, group, "--user=root:secret")
        assert "beyond the limits" in tool(group[1], "--import", path, status=1)
        assert "beyond the limits" in output(["paxos-kv", "--check", path], 1)
        assert put(group[1]) == 2


def u7_empty_password_of_etcd_lets_nobody_in():
    for program in RELEASES:
        with etcd_of(program) as etcd, Group(1) as group:
            close(etcd).call("UserAdd", name="blank")
            said = tool(group[1], "--import", save(etcd, group, "--user=root:secret"))
            refuses(3, None, login, group[1], "blank", "")
            assert re.findall(r'"(\w+)" needs a new', said) == ["blank"], said


def export_copies_all_and_closes_etcd():
    with Group(1) as group:
        fill(group[1])
        wanted = contents(close(group[1]))
        for program, user, other in zip(RELEASES, ("root", "admin"), ("admin", "root")):
            with etcd_of(program) as etcd:
                line = "--export", etcd.url, LOWER, "--password-file", "-", "--user"
                assert "--user root" in tool(group[1], *line[:3], status=2)
                assert "permission denied" in tool(group[1], *line, "bob", status=2)
                said = tool(group[1], *line, user)
                assert f"exported {len(wanted[0])} keys and 2 leases" in said, said
                assert set(re.findall(r'"(\w+)" needs a new', said)) == {other, "bob", "certified"}
                refuses(*CLOSED, Rpc(etcd.url).call, "Range", **ALL)
                refuses(None, None, login, etcd, "bob", "")
                assert contents(login(etcd, user)) == wanted
                login(etcd, user).call("UserChangePassword", name="bob", password="new")
                assert login(etcd, "bob", "new").call("Range", key=b"app/a")["count"] == 1


def export_needs_an_empty_etcd():
    with Group(1) as group:
        put(group[1])
        for method, fields in (("Put", {"key": b"a"}), ("LeaseGrant", {"TTL": 600}),
                               ("RoleAdd", {"name": "a"}), ("UserAdd", {"name": "root"})):
            with etcd_of() as etcd:
                Rpc(etcd.url).call(method, **fields)
                before = contents(Rpc(etcd.url))
                assert "an empty etcd" in tool(group[1], "--export", etcd.url, status=2)
                assert contents(Rpc(etcd.url)) == before
        wanted = contents(close(group[1]))
        with etcd_of() as etcd:
            for words in "user add root:other", "auth enable":
                output(etcdctl_line(etcd.url, *words.split()))
            assert "--to-user root" in tool(group[1], "--export", etcd.url, *ROOT, status=2)
            tool(group[1], "--export", etcd.url, LOWER, *ROOT, *TO_ROOT, input="secret\nother\n")
            assert contents(login(etcd, "root", "other")) == wanted


def export_with_certificates_needs_a_password_for_etcd():
    with Group(1, start=False) as group:
        home = group.dir.name
        certify(home, "ca")
        certify(home, "root", "ca")
        ca, cert, key = (f"{home}/{name}" for name in ("ca.pem", "root.pem", "root.key"))
        tls = f"--ca={ca}", f"--cert={cert}", f"--key={key}"
        ours, theirs = (f"https://127.0.0.1:{next(ports)}" for _ in range(2))
        group[1].start("--listen", ours, *tls)
        wanted, port = contents(close(group[1])), next(ports)
        with Etcd(port, f"--listen-client-urls=http://127.0.0.1:{port},{theirs}",
                  f"--trusted-ca-file={ca}", f"--cert-file={cert}", f"--key-file={key}") as etcd:
            line = "--export", theirs, "--endpoint", ours, *tls, *("--to" + w[1:] for w in tls)
            assert "--to-user root" in tool(group[1], *line, status=2)
            assert "is empty" in tool(group[1], *line, *TO_ROOT, input="\r\n", status=1)
            tool(group[1], *line, *TO_ROOT, input="chosen\n")
            assert contents(login(etcd, "root", "chosen")) == wanted


def failed_export_leaves_etcd_closed():
    with Group(1) as group, etcd_of(None, "--max-request-bytes=9000") as etcd:
        close(group[1]).call("Put", key=b"big", value=bytes(10_000))
        said = tool(group[1], "--export", etcd.url, LOWER, *ROOT, status=2)
        assert 'key "big"' in said and "not complete" in said, said
        refuses(*CLOSED, Rpc(etcd.url).call, "Range", **ALL)


def reset_of_last_call(sent: bytes, code: int) -> bytes:
    """Return RST_STREAM with this code, for a client of HTTP/2 that has sent this."""
    at, stream = 24, b""
    while at < len(sent):
        stream = max(stream, sent[at + 5:at + 9])
        at += 9 + int.from_bytes(sent[at:at + 3], "big")
    return b"\0\0\4\3\0" + stream + code.to_bytes(4, "big")


@contextlib.contextmanager
def before_first_key(etcd, action, reset_code=0):
    """Give a URL that leads to etcd. Run the action just before the value "marked" gets there."""
    def relay():
        sent = b""
        with listener.accept()[0] as near, contextlib.suppress(ConnectionError), \
                socket.create_connection(etcd.url[len("http://"):].split(":")) as far:
            for end in near, far:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := (ready := select.select([near, far], [], [])[0][0]).recv(65536):
                if ready is near and b"marked" not in sent and b"marked" in (sent := sent + data):
                    action()
                    if reset_code:
                        near.sendall(reset_of_last_call(sent, reset_code))
                (far if ready is near else near).sendall(data)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=relay, daemon=True).start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"


def export_finds_each_difference_but_lets_leases_end():
    for sides, method, fields, text in (
            ("store", "Put", {"key": b"a"}, 'key "a" differs'),
            ("store", "Put", {"key": b"b"}, 'key "b" differs'),
            ("store", "Put", {"key": b"c", "lease": 7}, 'key "c" differs'),
            ("store", "Put", {"key": b"a", "value": b"marked"}, "has written during the export"),
            ("etcd", "Put", {"key": b"c"}, 'key "c" differs'),
            ("etcd", "LeaseRevoke", {"ID": 7}, 'lease "7" differs'),
            ("store", "RoleAdd", {"name": "new"}, '"new" differs'),
            ("etcd", "UserGrantRole", {"user": "bob", "role": "root"}, '"bob" differs'),
            ("etcd", "RoleGrantPermission", {"name": "app", "perm": {"key": b"a"}},
             '"app" differs'),
            ("store", "LeaseRevoke", {"ID": 7}, "1 more keys have ended"),
            ("store etcd", "LeaseRevoke", {"ID": 7}, "1 more keys have ended")):
        with etcd_of() as etcd, Group(1) as group:
            store = group[1]
            clients = {"store": store, "etcd": Rpc(etcd.url)}
            store.call("LeaseGrant", ID=7, TTL=600)
            store.call("Put", key=b"a", value=b"marked")
            store.call("Put", key=b"b", lease=7)
            store.call("RoleAdd", name="app")
            store.call("UserAdd", name="bob", options={"no_password": True})
            with before_first_key(etcd, lambda: [clients[side].call(method, **fields)
                                                 for side in sides.split()]) as url:
                said = tool(store, "--export", url, LOWER, status=2 * ("ended" not in text))
                assert text in said, said


def export_of_a_full_store_outlasts_its_leases() -> None:
    def end_lease() -> None:
        store.call("LeaseRevoke", ID=7)
        refuses(11, None, store.call, "Range", key=b"000", revision=revision)

    with etcd_of() as etcd, Group(1) as group:
        store = group[1]
        store.call("LeaseGrant", ID=7, TTL=600)
        for n in range(200):
            revision = store.call("Put", key=b"%03d" % n, value=b"marked" * 5000,
                                  lease=7 * (20 <= n < 150))["header"]["revision"]
        store.tool("--set", f"quota={used_by(store)}")
        refuses(8, None, put, store)
        with before_first_key(etcd, end_lease) as url:
            assert "exported 70 keys" in tool(store, "--export", url, LOWER)
        Rpc(etcd.url).call("LeaseRevoke", ID=7)
        assert contents(Rpc(etcd.url)) == contents(store)


def export_meets_reset(code: int) -> None:
    with etcd_of() as etcd, Group(1) as group:
        for n in range(10):
            group[1].call("Put", key=b"marked%d" % n)
        reset = threading.Event()
        with before_first_key(group[1], reset.set, code) as url:
            said = tool(group[1], "--export", etcd.url, LOWER, "--endpoint", url)
            assert "exported 10 keys" in said
        assert reset.is_set()


def export_asks_again_for_a_page_that_the_store_gives_up() -> None:
    refused_stream, enhance_your_calm = 7, 11
    export_meets_reset(refused_stream)
    export_meets_reset(enhance_your_calm)


def is_not_served(server: Server) -> None:
    for method, fields in ("Range", ALL), ("Put", {"key": b"a"}), ("HashKV", {}), ("Snapshot", {}):
        assert "import" in refuses(14, None, Gateway(server.url).call, method, **fields).text
    assert not server.is_ready()


def import_keeps_to_one_revision() -> None:
    with etcd_of() as etcd, Group(1) as group:
        source = Rpc(etcd.url)
        for n in range(10):
            source.call("Put", key=b"marked%d" % n)
        with before_first_key(etcd, lambda: source.call("Compact", revision=put(source))) as url:
            assert "snapshot save" in tool(group[1], "--import", url, status=2)
        is_not_served(group[1])


def import_fails_after_each_write_but_lets_leases_end() -> None:
    new, end = {"key": b"new"}, ("LeaseRevoke", {"ID": 7})
    for requests, text in (
            ([("Put", new)], 'key "new" has changed'),
            ([("Put", {"key": b"marked0", "value": b"1"})], 'key "marked0" has changed'),
            ([("DeleteRange", {"key": b"marked9"})], 'key "marked9" has changed'),
            ([("DeleteRange", {"key": b"leased"})], 'key "leased" has changed'),
            ([("Put", new), ("LeaseRevoke", {"ID": 8})], 'key "new" has changed'),
            ([("Put", new), ("DeleteRange", new), end], "has written during the import"),
            ([("LeaseGrant", {"TTL": 600})], "has written during the import"),
            ([("RoleAdd", {"name": "late"})], "has written during the import"),
            ([end], "imported 11 keys")):
        with etcd_of() as etcd, Group(1) as group:
            source, fails = Rpc(etcd.url), "imported" not in text
            for lease in 7, 8:
                source.call("LeaseGrant", ID=lease, TTL=600)
            source.call("Put", key=b"leased", lease=7)
            for n in range(10):
                source.call("Put", key=b"marked%d" % n)
            with before_first_key(etcd, lambda: [source.call(method, **fields)
                                                 for method, fields in requests]) as url:
                said = tool(group[1], "--import", url, status=2 * fails)
            assert text in said, said
            if fails:
                is_not_served(group[1])
                tool(group[1], "--import", etcd.url)
                assert contents(group[1]) == contents(source)


def import_from_etcd_3_4_fails_after_a_change_of_rights() -> None:
    for method, fields in (("RoleRevokePermission", {"role": "app", **ALL}),
                           ("UserRevokeRole", {"name": "bob", "role": "app"})):
        with etcd_of(RELEASES[0]) as etcd, Group(1) as group:
            source = Rpc(etcd.url)
            for n in range(10):
                source.call("Put", key=b"marked%d" % n)
            source.call("RoleAdd", name="app")
            source.call("RoleGrantPermission", name="app", perm=ALL)
            source.call("UserAdd", name="bob", password="secret")
            source.call("UserGrantRole", user="bob", role="app")
            with before_first_key(etcd, lambda: source.call(method, **fields)) as url:
                assert "has written during the import" in tool(group[1], "--import", url, status=2)
            is_not_served(group[1])
            tool(group[1], "--import", etcd.url)


def import_without_the_role_root_changes_nothing() -> None:
    for program in RELEASES:
        with etcd_of(program) as etcd, Group(1) as group:
            close(etcd).call("RoleGrantPermission", name="app", perm=ALL)
            line = "--import", etcd.url, "--from-user", "bob", "--from-password-file", "-"
            assert "--from-user root" in tool(group[1], *line, status=2)
            assert "--from-user root" in tool(group[1], *line[:2], status=2)
            assert put(group[1]) == 2


def export_to_a_lower_revision_changes_nothing() -> None:
    with etcd_of() as etcd, Group(1) as group:
        revision, target = put(close(group[1])), Rpc(etcd.url)
        said = tool(group[1], "--export", etcd.url, *ROOT, status=2)
        assert f"--bump-revision {revision + 10**6} " in said and LOWER in said, said
        assert contents(target) == ([], {}, {}, {})
        target.call("Put", key=b"a")
        target.call("DeleteRange", key=b"a")
        assert "exported 1 keys" in tool(group[1], "--export", etcd.url, *ROOT)


def names_of_any_shape_are_all_copied() -> None:
    crowded = [b"a\xff/\0/%d" % n for n in range(5500)]
    around = b"\0", b"a", b"a\xff/\1", b"a\xff\xff", b"b", b"b\0", b"\xff", b"\xff\xff"
    with etcd_of() as etcd, Group(1) as old, Group(1) as new:
        for at in range(0, len(crowded), 100):
            old[1].call("Txn", success=[{"request_put": {"key": k}} for k in crowded[at:at + 100]])
        for key in *around, *(sorted(crowded)[n] + bytes(1_100_000) for n in (0, 123)):
            old[1].call("Put", key=key)
        tool(old[1], "--export", etcd.url, LOWER)
        tool(new[1], "--import", etcd.url)
        assert contents(new[1]) == contents(old[1])


def large_values_after_small_ones_need_little_memory() -> None:
    limited = "prlimit", f"--data={96 << 20}"
    with etcd_of() as etcd, Group(1, log_size="64M") as old, Group(1, log_size="64M") as new:
        for n in range(130):
            old[1].call("Put", key=b"a%d" % n)
        for n in range(60):
            old[1].call("Put", key=b"b%d" % n, value=bytes(1_000_000))
        export = old[1].tool_line("--export", etcd.url, LOWER)
        assert "exported 190 keys" in output([*limited, *export])
        assert "imported 190 keys" in output([*limited, *new[1].tool_line("--import", etcd.url)])


def way_back_of_the_manual_keeps_the_revision_from_falling():
    page = (pathlib.Path(__file__).parents[2] / "Documentation/admin/etcd.rst").read_text()
    saves, bumps, exports = re.findall(r"^    \w# (.*)", page.split("Back to etcd\n==")[1],
                                       re.M)[:3]
    with Group(1) as group, Group(1) as again, tempfile.TemporaryDirectory() as home, \
            contextlib.chdir(home):
        with etcd_of() as etcd:
            output(etcdctl_line(etcd.url, *saves.split()[1:]))
        group[1].tool("--import", saves.split()[-1])
        seen = put(close(group[1]))
        output([ETCDUTL, *bumps.replace(" N ", f" {seen + 10**6} ").split()[1:]])
        with etcd_of(None, "--data-dir", bumps.split()[-1]) as etcd:
            said = tool(group[1], *re.sub(r"http\S+", etcd.url, exports).split()[1:], *ROOT[2:])
            assert "warning" not in said, said
            root = login(etcd)
            revision = root.call("Range", key=b"route")["kvs"][0]["mod_revision"]
            old, new = (root.watch(key=b"route", start_revision=n + 1) for n in (seen, revision))
            assert old.next()["created"] and old.next()["compact_revision"] > seen
            assert put(root) == events(new, 1)[0]["kv"]["mod_revision"] > revision > seen
            again[1].tool("--import", save(etcd, again, "--user=root:secret"))
            assert contents(login(again[1]), "mod_revision") == contents(root, "mod_revision")


ktap.run([e14_each_file_brings_its_settings_and_short_revisions, e14_long_revisions_stay_long,
          file_of_etcd_is_imported_whole, bad_file_of_etcd_changes_nothing,
          files_up_to_etcd_3_7_are_imported, raw_database_needs_its_option_and_a_stopped_etcd,
          skipped_hash_leaves_the_other_checks, packed_file_or_pipe_is_refused_with_advice,
          file_beyond_the_quota_changes_nothing, value_that_no_put_can_write_gets_a_warning,
          role_beyond_the_limits_changes_nothing, u7_empty_password_of_etcd_lets_nobody_in,
          export_copies_all_and_closes_etcd, export_needs_an_empty_etcd,
          export_with_certificates_needs_a_password_for_etcd, failed_export_leaves_etcd_closed,
          export_finds_each_difference_but_lets_leases_end,
          export_of_a_full_store_outlasts_its_leases, import_keeps_to_one_revision,
          export_asks_again_for_a_page_that_the_store_gives_up, names_of_any_shape_are_all_copied,
          large_values_after_small_ones_need_little_memory,
          import_fails_after_each_write_but_lets_leases_end,
          import_from_etcd_3_4_fails_after_a_change_of_rights,
          import_without_the_role_root_changes_nothing, export_to_a_lower_revision_changes_nothing,
          way_back_of_the_manual_keeps_the_revision_from_falling])
