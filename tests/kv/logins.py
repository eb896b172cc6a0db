# SPDX-License-Identifier: GPL-2.0
"""logins.py ETCD: the obligations U1 to U9 of Documentation/spec/kv.rst, and the commands that take
a login. ETCD is a release with the permission checks of 3.5.28.
"""

import base64
import concurrent.futures
import contextlib
import os
import pathlib
import pty
import re
import select
import shutil
import ssl
import subprocess
import sys
import tempfile
import time

import grpc

import ktap
from draw import QUICK
from gateway import PATHS, PATIENCE, Gateway, Refused
from ktap import wait_for
from rpc import Rpc, methods, refusal
from servers import (Background, Clock, Etcd, Group, Server, ask, certify, etcdctl_line, events,
                     output, ports, refuses)

ALL = {"key": b"\0", "range_end": b"\0"}
APP = {"key": b"app/", "range_end": b"app0"}
READ, WRITE, BOTH = range(3)
DENIED = 7, "etcdserver: permission denied"
NO_NAME = 3, "etcdserver: user name is empty"
BAD_TOKEN = 16, "etcdserver: invalid auth token"
BAD_LOGIN = 3, "etcdserver: authentication failed, invalid user ID or password"
GUARDED = 9, ("paxos-kv: this address answers only probes while logins are off: "
              "switch them on over loopback")
LOCAL = "subjectAltName=IP:127.0.0.1"
# Like QUICK, with the highest cost.
SLOW = base64.b64encode(b"$2b$14$id5zRbOjZwwx.IioexMohulTL.KlIQ0H08rT/XtDN2CUHDwqbrPQi")


def add_user(root, name, *rights, **fields):
    """The user gets a role of its own name."""
    root.call("RoleAdd", name=name)
    for kind, span in rights:
        root.call("RoleGrantPermission", name=name, perm=span | {"permType": kind})
    root.call("UserAdd", name=name, **(fields or {"hashedPassword": QUICK}))
    root.call("UserGrantRole", user=name, role=name)


def token(server, name, password="secret"):
    return ask(server, "Authenticate", name=name, password=password)["token"]


def login(server, name, password="secret"):
    return Rpc(server.url, token=token(server, name, password))


def enable(server, **fields):
    """Switch logins on, with the users root and app. Returns a client for root."""
    client = Rpc(server.url)
    add_user(client, "root", **fields)
    add_user(client, "app", (BOTH, APP), **fields)
    client.call("AuthEnable")
    client.token = token(client, "root")
    return client


def outcome(function, *arguments, **fields):
    """Return the code and the text of a refusal, or None."""
    try:
        function(*arguments, **fields)
    except Refused as error:
        return error.args
    return None


def put(key, **fields):
    return {"request_put": {"key": key, **fields}}


def behind(group, meanwhile, *requests):
    """Node 3 misses the first function. It gets the others before it can catch up."""
    group.depose(3)
    group.cut(3)
    result = meanwhile()
    with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool:
        answers = [pool.submit(request, result) for request in requests]
        time.sleep(0.7)
        group.heal(3)
        return [answer.result() for answer in answers]


def u1_write_is_checked_where_it_is_applied():
    with Group() as group:
        root = enable(group[1])
        app = login(group[3], "app")
        app.call("Put", key=b"app/a")
        assert behind(group, lambda: root.call("RoleRevokePermission", role="app", **APP),
                      lambda _: outcome(app.call, "Put", key=b"app/b")) == [DENIED]
        for server in group.servers:
            assert ask(Rpc(server.url, token=root.token), "Range", **ALL)["count"] == 1


def u1_accounts_and_tokens_outlast_restarts_and_snapshots():
    with Group() as group:
        group[1].rpc = root = enable(group[1])
        app = token(group[2], "app")
        group[2].stop()
        group[2].start()
        group[3].stop()
        shutil.rmtree(group[3].data)
        group.trim(1, 2, 3)
        group[3].start()
        assert "loaded the snapshot" in group[3].said()
        for server in group[2], group[3]:
            assert (Rpc(server.url, token=root.token).call("AuthStatus")["authRevision"] ==
                    root.call("AuthStatus")["authRevision"] > 1)
            Rpc(server.url, token=app).call("Put", key=b"app/a")
            refuses(*DENIED, login(server, "app").call, "Put", key=b"a")
            refuses(*NO_NAME, server.call, "Range", key=b"app/a")


def u2_read_is_checked_after_its_barrier():
    with Group() as group:
        root = enable(group[1])
        app = login(group[3], "app")
        app.call("Range", **APP)
        assert behind(group, lambda: root.call("UserRevokeRole", name="app", role="app"),
                      lambda _: outcome(app.call, "Range", **APP)) == [DENIED]


def u2_server_catches_up_with_a_token():
    def new_user():
        add_user(root, "new", (BOTH, APP))
        return token(group[1], "new")

    def first_user():
        nonlocal root
        root = enable(group[1])
        return token(group[1], "app")

    def watch(token):
        stream = Rpc(group[3].url, token=token).watch(**APP)
        stream.send(create_request={"key": b"other"})
        assert ["canceled" in stream.next() for _ in range(2)] == [False, True]
        root.call("Put", key=b"app/w")
        return events(stream, 1)

    def caller(method, **fields):
        return lambda token: Rpc(group[3].url, token=token).call(method, **APP | fields)

    with Group() as group:
        root = None
        for change in first_user, new_user:
            assert all(behind(group, change, watch, caller("DeleteRange"),
                              caller("Range", serializable=True)))


def u3_each_method_has_its_right():
    anybody = {"Authenticate", "MemberList", "Watch"}
    any_user = {"Status", "LeaseGrant", "LeaseRevoke", "LeaseLeases", "LeaseKeepAlive",
                "LeaseTimeToLive", "Alarm"}
    key = {"key": b"a"}
    fields = {"Range": key, "Put": key, "DeleteRange": key, "Unlock": key,
              "Txn": {"compare": [key]}}
    fields["Resign"] = fields["Proclaim"] = {"leader": key | {"rev": 1, "lease": 1}}

    def refusal_of(client, method, **fields):
        if isinstance(client, Rpc):
            return outcome(lambda: client.listen(method, **fields).next())
        return outcome(client.call, method, **fields)

    def ours(client, path):
        try:
            client.channel.unary_unary("/paxoskv.Admin/" + path)(
                b"\x10\1", PATIENCE, client.login())
        except grpc.RpcError as error:
            return refusal(error).args

    with Group(1) as group:
        server = group[1]
        root = enable(server)
        app = token(server, "app")
        checked = 0
        for (code, text), shown in (NO_NAME, None), (DENIED, app), (BAD_TOKEN, "x" + app):
            rpc, gateway = Rpc(server.url, token=shown), Gateway(server.url, token=shown)
            for method in methods().keys() - anybody - (any_user if shown == app else set()):
                # As in etcd, Lock and Election give the code Unknown.
                wanted = code if "etcdserverpb" in methods()[method][0] else 2, text
                for client in [rpc] + [gateway] * (method in PATHS):
                    got = refusal_of(client, method, **fields.get(method, {}))
                    assert got == wanted or got and got[0] == 12, (method, got)
                    checked += got == wanted
            for path in "Set", "Show", "Import":
                assert ours(rpc, path) == (code, text), path
            for client in rpc, gateway:
                refuses(code, text, client.call, "Alarm", action=1, alarm=1)
            assert text in rpc.watch(key=b"a").next()["cancel_reason"]
            assert text in gateway.watch(key=b"a").next()["cancel_reason"]
        assert checked > 3 * 2 * 25
        assert server.refusals().keys() == {"right"}

        for client in server.rpc, Gateway(server.url):
            client.call("MemberList")
        for client in Rpc(server.url, token=app), Gateway(server.url, token=app):
            lease = {"ID": client.call("LeaseGrant", TTL=60)["ID"]}
            for method in "Status", "LeaseLeases", "Alarm":
                client.call(method)
            for method in "LeaseKeepAlive", "LeaseTimeToLive", "LeaseRevoke":
                assert not refusal_of(client, method, **lease)
        for path in "/health", "/readyz", "/livez", "/version", "/metrics":
            assert Gateway(server.url).request(path)[0] == 200
        app = Rpc(server.url, token=app)
        root.call("Compact", revision=1)
        assert app.call("UserGet", name="app")["roles"] == ["app"]
        assert app.call("RoleGet", role="app")["perm"] == [APP | {"permType": "READWRITE"}]
        refuses(*DENIED, app.call, "RoleGet", role="root")
        assert "revision" in root.call("AuthStatus")["header"]
        assert "is healthy" in subprocess.run(
            etcdctl_line(server.url, "--user=app:secret", "endpoint", "health"), text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=PATIENCE).stdout


def refusals_of_each_call(server):
    """Map each caller and call to the text with which the server denies it, or to None."""
    root, key, foreign = enable(server, password="secret"), {"key": b"app/a"}, {"key": b"b"}
    add_user(root, "guest", password="secret")
    callers = {"anonymous": None, "forger": "bad.1", "guest": token(root, "guest"),
               "app": token(root, "app")}
    leases = {"an empty lease": None, "a lease of app": key, "a foreign lease": foreign}
    leader = {"leader": key | {"name": b"app", "rev": 1, "lease": 1}}
    usual = dict.fromkeys(("Range", "Put", "DeleteRange", "Unlock"), key) | {
        "Txn": {"compare": [key]}, "Watch": {"create_request": key}, "Compact": {"revision": 1},
        "LeaseGrant": {"TTL": 600}, "Resign": leader, "Proclaim": leader,
        "Lock": {"name": b"app/lock", "lease": 1}, "Campaign": {"name": b"app/vote", "lease": 1},
        "Leader": {"name": b"app/vote"}, "Observe": {"name": b"app/vote"},
        "Authenticate": {"name": "app", "password": "secret"},
        "UserAdd": {"name": "new", "password": "a"}, "UserGet": {"name": "app"},
        "UserChangePassword": {"name": "app", "password": "a"}, "RoleGet": {"role": "app"},
        "MemberAdd": {"peerURLs": ["http://127.0.0.1:1"]}}
    calls = {method: (method, usual.get(method, {})) for method in methods()} | {
        "raising an alarm": ("Alarm", {"action": 1, "alarm": 1}),
        "ending an alarm": ("Alarm", {"action": 2, "alarm": 1}),
        "a nested Txn": ("Txn", {"success": [{"request_txn": {"success": [put(b"b")]}}]})}
    found = {}

    def note(name, method, fields):
        stream = client.listen(method, **fields)
        try:
            answer = stream.next() or {}
            # U4: over gRPC, a renewal without the right gets no TTL, and the stream goes on.
            is_void = method == "LeaseKeepAlive" and fields and "TTL" not in answer
            text = DENIED[1] if is_void else answer.get("cancel_reason", "")
        except Refused as error:
            text = "unimplemented" if error.code == 12 else error.text
        stream.close()
        found[caller, name] = next((each for each in (
            "unimplemented", "permission denied", "user name is empty", "invalid auth token")
            if each in text), None)

    for caller, shown in callers.items():
        client = Rpc(server.url, token=shown)
        root.call("LeaseGrant", ID=1, TTL=600)
        for name, call in calls.items():
            note(name, *call)
        root.call("LeaseRevoke", ID=1)
        for name, attached in leases.items():
            lease = {"ID": root.call("LeaseGrant", TTL=600)["ID"]}
            if attached:
                root.call("Put", lease=lease["ID"], **attached)
            note(f"the keys of {name}", "LeaseTimeToLive", lease | {"keys": True})
            note(f"LeaseLeases with {name}", "LeaseLeases", {})
            note(f"a Txn with {name}", "Txn", {"failure": [put(b"app/b", lease=lease["ID"])]})
            for method in "LeaseTimeToLive", "LeaseKeepAlive", "LeaseRevoke":
                note(f"{method} of {name}", method, lease)
            outcome(root.call, "LeaseRevoke", **lease)
    return found


def u3_each_call_is_denied_as_by_a_recent_etcd():
    # Patroni asks for the members before it logs in. etcd 3.5.32 gives Status to each user, too.
    allowed = {("anonymous", "MemberList"), ("forger", "MemberList"), ("guest", "Status"),
               ("app", "Status")}
    # etcd ends this stream without a reason.
    allowed |= {(caller, "Observe") for caller in ("anonymous", "forger", "guest")}
    with Etcd(None, "--bcrypt-cost=4", program=sys.argv[1]) as etcd, Group(1) as group:
        theirs, ours = refusals_of_each_call(etcd), refusals_of_each_call(group[1])
    assert theirs["guest", "Compact"] and theirs["anonymous", "LeaseGrant"], "etcd is too old"
    differences = {call: (text, ours[call]) for call, text in theirs.items()
                   if ours[call] not in (text, "unimplemented") and call not in allowed}
    assert not differences, differences
    ktap.note(f"{len(ours)} calls, of which etcd denies {sum(map(bool, theirs.values()))}")


def u3_server_that_is_behind_lets_no_user_compact():
    with Group() as group:
        root = enable(group[1])
        root.call("UserGrantRole", user="app", role="root")
        app = login(group[3], "app")
        revision = app.call("Put", key=b"a")["header"]["revision"]
        assert behind(group, lambda: root.call("UserRevokeRole", name="app", role="root"),
                      lambda _: outcome(app.call, "Compact", revision=revision)) == [DENIED]


def u3_server_that_starts_behind_grants_no_lease():
    """The log does not refuse this entry, so the server must first learn that logins are on."""
    def enable_and_restart():
        ask(group[1], "Put", key=b"a")
        group[1].rpc = enable(group[1])
        group[3].stop()
        group[3].start(ready=False)

    with Group() as group:
        assert behind(group, enable_and_restart, lambda _: outcome(
            Gateway(group[3].url).call, "LeaseGrant", TTL=60)) == [NO_NAME]
        assert "leases" not in group[1].call("LeaseLeases")


def u4_each_key_needs_its_right():
    with Group(1) as group:
        root = enable(group[1])
        root.call("RoleGrantPermission", name="app", perm={"key": b"in", "permType": WRITE})
        root.call("RoleGrantPermission", name="app", perm={"key": b"out", "permType": READ})
        add_user(root, "more", (READ, {"key": b"app0", "range_end": b"aq"}))
        root.call("UserGrantRole", user="app", role="more")
        for number, key in enumerate((b"app/a", b"in", b"out"), 1):
            root.call("LeaseGrant", ID=number, TTL=600)
            root.call("Put", key=key, lease=number)
        before = root.call("Range", **ALL)
        app = Gateway(group[1].url, token=token(group[1], "app"))
        bad = [{"request_range": span} for span in (
            {"key": b"in"}, APP | {"range_end": b"\0"}, APP | {"range_end": b"aq\0"},
            {"key": b"app", "range_end": b"app0"}, {"key": b"out", "range_end": b"out\0\0"})]
        bad += [put(b"out"), put(b"in", prev_kv=True), put(b"app/b", lease=3)]
        bad += [{"request_delete_range": span} for span in (
            {"key": b"out"}, {"key": b"in", "prev_kv": True}, APP | {"range_end": b"\0"},
            APP | {"range_end": b"aq"})]
        for operation in bad:
            (kind, fields), = operation.items()
            refuses(*DENIED, app.call, kind[8:].title().replace("_", ""), **fields)
            for branch in "success", "failure":
                txn = {branch: [{"request_range": APP}, operation]}
                refuses(*DENIED, app.call, "Txn", **txn)
                refuses(*DENIED, app.call, "Txn", failure=[{"request_txn": txn}])
            if kind == "request_range":
                refuses(*DENIED, app.call, "Txn", compare=[fields])
                refuses(*DENIED, app.call, "Txn", success=[{"request_txn": {"compare": [fields]}}])
                assert DENIED[1] in app.watch(**fields).next()["cancel_reason"]
        refuses(*DENIED, app.call, "LeaseTimeToLive", ID=2, keys=True)
        refuses(*DENIED, app.call, "LeaseLeases")
        for method in "LeaseRevoke", "LeaseKeepAlive":
            refuses(*DENIED, app.call, method, ID=3)
            refuses(*NO_NAME, Gateway(group[1].url).call, method, ID=3)
        renewals = Rpc(group[1].url, token=app.token).stream("LeaseKeepAlive")
        for number, left in (3, None), (1, 600):
            renewals.send(ID=number)
            answer = renewals.next()
            assert (answer["ID"], answer.get("TTL")) == (number, left)
        # Without the right to write, a reader of the candidates gets no key among them.
        for method in "Lock", "Campaign":
            for name in b"in", b"app1":
                refuses(2, DENIED[1], app.call, method, name=name, lease=1)
        assert root.call("Range", **ALL) == before

        assert app.call("Range", key=b"app/", range_end=b"aq")["count"] == 1
        assert app.call("Range", key=b"out", range_end=b"out\0")["count"] == 1
        assert app.call("LeaseTimeToLive", ID=3, keys=True)["keys"] == [b"out"]
        app.call("Txn", compare=[{"key": b"out"}], failure=[put(b"in", lease=1)])
        app.call("Unlock", key=app.call("Lock", name=b"app/lock", lease=1)["key"])
        app.call("LeaseKeepAlive", ID=1)
        app.call("LeaseRevoke", ID=1)
        root.call("LeaseRevoke", ID=2)
        assert app.call("LeaseLeases")["leases"] == [{"ID": 3}]


def u5_watch_ends_with_its_right():
    with Group(1) as group:
        server = group[1]
        early = server.rpc.watch(**APP)
        early.next()
        root = enable(server)
        refuses(14, NO_NAME[1], early.next)
        root.call("RoleGrantPermission", name="app", perm={"key": b"b"})
        app = login(server, "app")
        stream, json = app.watch(**APP), Gateway(server.url, token=app.token).watch(**APP)
        stream.send(create_request={"key": b"b"})
        assert all(each.next()["created"] for each in (stream, stream, json))
        root.call("RoleRevokePermission", role="app", **APP)
        root.call("Put", key=b"app/a")
        root.call("Put", key=b"b")
        for answer in stream.next(), json.next():
            assert answer["canceled"] and DENIED[1] in answer["cancel_reason"], answer
        assert json.next() is None and events(stream, 1)[0]["kv"]["key"] == b"b"
        json = Gateway(server.url, token=app.token).watch(key=b"b")
        json.next()
        root.call("UserChangePassword", name="app", hashedPassword=QUICK)
        refuses(14, BAD_TOKEN[1], stream.next)
        refuses(*BAD_TOKEN, json.next)


def u5_go_client_resumes_its_watch_if_it_can_log_in():
    def watcher(*user):
        return Background(etcdctl_line(group[1].url, *user, "watch", "--rev=1", "app/a"))

    def publish(value, going, ended=()):
        root.call("Put", key=b"app/a", value=value.encode())
        for watch in going:
            assert watch.lines(3)[2] == value
        for watch in ended:
            assert watch.wait(PATIENCE) and watch.stream.next() is None

    with (Group(1) as group, watcher("--user=app:secret") as app, watcher() as nameless,
          watcher("--user=other:secret") as other):
        root = group[1].rpc
        add_user(root, "other")
        publish("open", [app, nameless, other])
        root = enable(group[1])
        publish("closed", [app], [nameless, other])
        root.call("UserChangePassword", name="app", hashedPassword=QUICK)
        publish("same password", [app])
        root.call("UserChangePassword", name="app", password="new")
        publish("new password", [], [app])


def u5_watch_that_is_behind_gets_no_later_event():
    with Group(1, log_size="64M") as group:
        root = enable(group[1])
        stream = login(group[1], "app").watch(read=False, start_revision=1, **APP)
        for _ in range(24):
            last = root.call("Put", key=b"app/a", value=bytes(1 << 20))["header"]["revision"]
        root.call("UserRevokeRole", name="app", role="app")
        root.call("Put", key=b"app/late")
        stream.listen()
        try:
            while "canceled" not in (answer := stream.next()):
                assert all(event["kv"]["mod_revision"] <= last
                           for event in answer.get("events", []))
        except Refused:
            pass


def u6_token_is_signed_and_expires():
    with Group(2, start=False) as group:
        group[1].start(ready=False)
        group[2].start("--token-ttl", "4")
        enable(group[1])
        good = token(group[1], "app")
        raw = base64.urlsafe_b64decode(good + "==")
        changed = [raw[:i] + bytes([raw[i] ^ 1]) + raw[i + 1:] for i in range(len(raw))]
        for forged in *changed, raw[:-3] + b"root", raw[:40], raw + bytes(300):
            client = Gateway(group[2].url, token=base64.urlsafe_b64encode(forged).rstrip(b"="))
            refuses(*BAD_TOKEN, client.call, "Range", **APP)
        short = Rpc(group[1].url, token=token(group[2], "app"))
        stream = short.watch(**APP)
        assert "canceled" not in stream.next()
        assert wait_for(lambda: outcome(short.call, "Range", **APP)) == BAD_TOKEN
        Rpc(group[2].url, token=good).call("Put", key=b"app/a")
        assert events(stream, 1)


def with_leases(root):
    """The user app may renew lease 1, and not lease 2."""
    for number, key in (1, b"app/leased"), (2, b"leased"):
        root.call("LeaseGrant", ID=number, TTL=600)
        root.call("Put", key=key, lease=number)
    return root


def renew(stream, number=1):
    stream.send(ID=number)
    return stream.next().get("TTL")


def u6_token_lasts_while_it_is_used():
    with Group(1, start=False) as group:
        clock, server = Clock(group), group[1]
        clock.start(server)
        with_leases(enable(server))
        writer, reader, renewer, unused = (login(server, "app") for _ in range(4))
        renewals = renewer.stream("LeaseKeepAlive")
        for _ in range(3):
            clock.advance(3600)
            writer.call("Put", key=b"app/a")
            reader.call("Range", serializable=True, **APP)
            assert renew(renewals) == 600
        renewer.call("Range", **APP)
        refuses(*BAD_TOKEN, unused.call, "Range", **APP)
        clock.advance(3601)
        assert renew(renewals) == 600
        late = login(server, "app")
        # The server forgets the idle tokens when it remembers another.
        for _ in range(2):
            for client in writer, reader, renewer:
                refuses(*BAD_TOKEN, client.call, "Put", key=b"app/a")
            clock.advance(3000)
            late.call("Range", **APP)


def u6_idle_token_only_renews_leases():
    def check(server):
        rpc, json = Rpc(server.url, token=idle), Gateway(server.url, token=idle)
        renewals = rpc.stream("LeaseKeepAlive")
        assert [renew(renewals, number) for number in (1, 2, 1)] == [600, None, 600]
        assert json.call("LeaseKeepAlive", ID=1)["TTL"] == 600
        refuses(*BAD_TOKEN, rpc.call, "Range", **APP)
        refuses(*BAD_TOKEN, rpc.call, "LeaseRevoke", ID=1)
        assert BAD_TOKEN[1] in rpc.watch(**APP).next()["cancel_reason"]
        return renewals

    with Group(2, start=False) as group:
        clock = Clock(group)
        clock.start(group[1], "--token-idle", "10")
        clock.start(group[2])
        with_leases(enable(group[1]))
        idle = token(group[1], "app")
        clock.advance(11)
        check(group[1])
        group[1].stop()
        clock.start(group[1], "--token-idle", "10")
        check(group[1])
        for changes in ([("UserChangePassword", {"name": "app", "hashedPassword": QUICK})],
                        [("AuthDisable", {}), ("AuthEnable", {})],
                        [("UserDelete", {"name": "app"})]):
            idle, root = token(group[1], "app"), login(group[2], "root")
            clock.advance(11)
            renewals = check(group[2])
            for method, fields in changes:
                root.call(method, **fields)
            refuses(*BAD_TOKEN, renew, renewals)
            refuses(*BAD_TOKEN, Gateway(group[1].url, token=idle).call, "LeaseKeepAlive", ID=1)


def u6_use_extends_the_token_of_the_longest_name() -> None:
    with Group(1, start=False) as group:
        clock, server, name = Clock(group), group[1], "n" * 255
        clock.start(server)
        add_user(enable(server), name, (READ, APP))
        client = login(server, name)
        for seconds, wanted in (3000, None), (3000, None), (4000, BAD_TOKEN):
            clock.advance(seconds)
            assert outcome(client.call, "Range", **APP) == wanted


def u6_token_ttl_is_absolute():
    with Group(2, start=False) as group:
        clock = Clock(group)
        clock.start(group[1], "--token-ttl", "9000")
        clock.start(group[2], "--token-ttl", "9000", "--token-idle", "5000")
        with_leases(enable(group[1]))
        fixed, used, unused = (Gateway(group[2].url, token=token(group[node], "app"))
                               for node in (1, 2, 2))
        for _ in range(2):
            clock.advance(4500)
            used.call("Range", **APP)
        fixed.call("Range", **APP)
        refuses(*BAD_TOKEN, unused.call, "Range", **APP)
        clock.advance(1)
        for client in fixed, used, unused:
            refuses(*BAD_TOKEN, client.call, "Range", **APP)
            refuses(*BAD_TOKEN, client.call, "LeaseKeepAlive", ID=1)


def u6_token_ends_with_its_user_or_password():
    def return_of_the_name():
        root.call("UserDelete", name="app")
        root.call("UserAdd", name="app", hashedPassword=QUICK)
        root.call("UserGrantRole", user="app", role="app")

    def off_and_on():
        root.call("AuthDisable")
        app.call("Put", key=b"other")
        root.call("AuthEnable")

    with Group(1) as group:
        root = enable(group[1])
        for change in (lambda: root.call("UserChangePassword", name="app", password="secret"),
                       return_of_the_name, off_and_on):
            app = login(group[1], "app")
            add_user(root, change.__name__)
            app.call("Put", key=b"app/a")
            change()
            for method in "Put", "Range":
                refuses(*BAD_TOKEN, app.call, method, key=b"app/a")
        refuses(*BAD_TOKEN, root.call, "UserList")


def u6_password_changes_while_it_is_checked():
    with Group(1) as group:
        root = enable(group[1])
        add_user(root, "slow", hashedPassword=SLOW)
        logins = [group[1].rpc.listen("Authenticate", name="slow", password="secret")
                  for _ in range(2)]
        first = Rpc(group[1].url, token=logins[0].next()["token"])
        root.call("UserChangePassword", name="slow", hashedPassword=QUICK)
        refuses(*BAD_TOKEN, first.call, "UserGet", name="slow")
        assert outcome(lambda: Rpc(group[1].url, token=logins[1].next()["token"]).call(
            "UserGet", name="slow")) in (BAD_LOGIN, BAD_TOKEN)


def u7_no_password_is_kept():
    words = [f"open-sesame-{i}" for i in range(4)]
    with Group(1) as group:
        server = group[1]
        root = enable(server)
        add_user(root, "new", password=words[0])
        root.call("UserChangePassword", name="new", password=words[1])
        assert token(server, "new", words[1])
        said = [refuses(*BAD_LOGIN, token, server, "new", words[0]).text,
                refuses(*BAD_LOGIN, token, server, words[2], words[2]).text,
                server.tool("--show", "--user", f"root:{words[3]}", status=1),
                server.tool("--show", "--user", "root", "--password", words[3], status=1),
                server.tool("--show", f"--pass-word={words[3]}", status=1),
                server.tool("--import", f"http://root:{words[3]}@127.0.0.1:1", status=1)]
        assert server.refusals() == {"password": 2}
        said.append(Gateway(server.url).request(
            "/v3/auth/authenticate", b'{"password": "open-sesame\\q"}')[1].decode())
        log = group.ctl(1, "log", "show", "demo").stdout
        server.stop()
        for kept in log, server.file.read_bytes():
            assert b"$2b$10$" in kept and b"open-sesame" not in kept
        assert "open-sesame" not in server.said() + "".join(said)


def u7_user_without_a_password_cannot_log_in():
    with Group(1) as group:
        root = enable(group[1])
        add_user(root, "none", password="secret", options={"no_password": True})
        add_user(root, "empty", password="")
        root.call("UserChangePassword", name="none", password="secret")
        for name in "none", "empty":
            for password in "", "secret":
                assert "authentication failed" in refuses(
                    (2, 3), None, token, group[1], name, password).text
        for fields in ({"name": "root\0x", "password": "secret"},
                       {"name": "root", "password": "secret\0x"}):
            for client in root, Gateway(group[1].url):
                assert "zero byte" in refuses(3, None, client.call, "Authenticate", **fields).text
        for fields in ({"name": "n" * 256}, {"name": "a", "password": "p" * 73},
                       {"name": "a", "hashedPassword": "*"},
                       {"name": "a", "hashedPassword": base64.b64encode(b"$2b$31$" + b"a" * 53)}):
            assert "paxos-kv: " in refuses(3, None, root.call, "UserAdd", **fields).text
        json = Gateway(group[1].url, token=root.token)
        json.call("UserAdd", name='é"\n', password="ü" * 36)
        assert 'é"\n' in json.call("UserList")["users"] and token(group[1], 'é"\n', "ü" * 36)


def u7_burst_of_logins_stops_no_renewal():
    with Group(1) as group:
        server = group[1]
        server.rpc = enable(server)
        add_user(server, "slow", hashedPassword=SLOW)
        server.call("LeaseGrant", ID=1, TTL=600)
        path, request, _ = methods()["Authenticate"]
        crowd = Rpc(server.url).channel
        body = request(name="slow", password="secret").SerializeToString()
        logins = [crowd.unary_unary(path).future(body) for _ in range(300)]
        wait_for(lambda: any(each.done() and each.code() == grpc.StatusCode.RESOURCE_EXHAUSTED
                             for each in logins))
        renewals = server.rpc.stream("LeaseKeepAlive")
        for _ in range(50):
            renewals.send(ID=1)
            assert renewals.next()["TTL"] == 600
        assert sum(each.done() and each.code() == grpc.StatusCode.OK for each in logins) < 20
        assert server.refusals().keys() == {"logins"}
        assert token(server, "app")
        assert sum(not each.done() for each in logins) > 200
        long = request(name="slow", password="p" * 100_000).SerializeToString()
        assert "too large" in crowd.unary_unary(path).future(
            long, PATIENCE, compression=grpc.Compression.Gzip).details()
        crowd.close()


def u8_accounts_wait_for_all_servers():
    with Group(2, start=False) as group:
        server = group[1]
        server.start()
        # The entry with which a server of format 1 at node 2 tells its name.
        group.ctl(1, "log", "append", "demo", "topic", "kv", "-", input=b"\1\0\2R\5\x12\1a\x18\1\n")
        for method in "UserAdd", "RoleAdd":
            assert "node 2" in refuses(9, None, server.call, method, name="root").text
        assert "users" not in server.call("UserList")
        refuses(9, "etcdserver: root user does not exist", server.call, "AuthEnable")
        server.call("AuthDisable")
        group[2].start()
        enable(server)
        refuses(*NO_NAME, group[2].call, "Range", **ALL)


def u8_host_resets_the_password_of_root():
    with Group(2) as group:
        root = enable(group[1])
        line = ["paxos-kv", "--reset-root", "demo", "--password-file", "-"]
        for password, status in ("", 1), ("p" * 73, 1), ("new one\n", 0):
            done = subprocess.run(line, env=group.env(2), input=password, text=True,
                                  capture_output=True, timeout=PATIENCE)
            assert done.returncode == status, done
        refuses(*BAD_LOGIN, token, group[1], "root")
        refuses(*BAD_TOKEN, root.call, "UserList")
        assert login(group[1], "root", "new one").call("UserList")["users"] == ["app", "root"]


class Outside:
    """Starts a server with a further address, which has TLS and asks for no certificate."""

    def __init__(self, server, *options, host="0.0.0.0", ready=True):
        home, port = pathlib.Path(server.group.dir.name), next(ports)
        certify(home, "ca")
        certify(home, "server", "ca")
        self.url, self.ca = f"https://127.0.0.1:{port}", home / "ca.pem"
        server.start("--listen", f"https://{host}:{port}", "--advertise", self.url, "--cert",
                     home / "server.pem", "--key", home / "server.key", *options, ready=ready)

    def rpc(self, token=None):
        return Rpc(self.url, grpc.ssl_channel_credentials(self.ca.read_bytes()), token)

    def json(self, token=None):
        context = ssl.create_default_context(cafile=self.ca)
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        return Gateway(self.url, context, token=token)

    def scrape(self, name_and_password: str) -> int:
        status, body = self.json(basic(name_and_password)).request("/metrics")
        assert (b"paxos_kv_serving" in body) == (status == 200)
        return status

    def serves(self, text, token=None):
        """Return the methods and pages that are not refused with this text."""
        rpc, json, served = self.rpc(token), self.json(token), set()
        for method in methods():
            fields = {"key": b"a"} if method in ("Range", "Put", "DeleteRange") else {}
            if method == "Watch":
                fields = {"create_request": APP}
            for client in [rpc] + [json] * (method in PATHS):
                try:
                    got = client.listen(method, **fields).next().get("cancel_reason", "")
                except Refused as error:
                    got = error.text
                if text not in got and "has no method" not in got:
                    served.add(method)
        for path in ("paxoskv.Admin/Set", "paxoskv.Admin/Show", "paxoskv.Admin/Import",
                     "grpc.health.v1.Health/Check"):
            call = rpc.channel.unary_unary("/" + path).future(b"\x10\1", PATIENCE, rpc.login())
            if call.details() != text:
                served.add(path.split("/")[1])
        for path in "/health", "/livez", "/readyz", "/version", "/metrics":
            status, body = json.request(path)
            if status == 200:
                served.add(path)
            else:
                assert status in (401, 403) and body.decode() == text + "\n", (status, body)
        return served


def u9_stranger_gets_only_probes_and_the_way_to_a_login():
    probes = {"/health", "/livez", "/readyz", "Check"}
    public = probes | {"/version", "MemberList", "Authenticate"}
    with Group(1, start=False) as group:
        outside = Outside(group[1])
        assert outside.serves(GUARDED[1]) == probes
        root = enable(group[1])
        assert outside.serves(NO_NAME[1]) == public
        assert outside.serves(BAD_TOKEN[1], "x" + root.token) == public
        assert "leases" not in root.call("LeaseLeases")
        app = outside.json(token(outside.rpc(), "app"))
        app.call("Put", key=b"app/a", lease=app.call("LeaseGrant", TTL=600)["ID"])
        refuses(*DENIED, app.call, "Put", key=b"a")
        assert app.request("/metrics")[0] == 200
        outside.rpc(root.token).call("AuthDisable")
        assert outside.serves(GUARDED[1], root.token) == probes


def basic(text: str) -> str:
    return "Basic " + base64.b64encode(text.encode()).decode()


def u9_metrics_take_a_password() -> None:
    with Group(1, start=False) as group:
        outside = Outside(group[1])
        assert outside.scrape("app:secret") == 403
        root = enable(group[1])
        name, password = "n" * 255, "p:" * 36
        root.call("UserAdd", name=name, password=password)
        root.call("UserAdd", name="none", options={"no_password": True})
        assert outside.scrape("app:secret") == outside.scrape(f"{name}:{password}") == 200
        wrong = ["app:open-sesame", "app:", "app", ":", "who:secret", "none:", "app:secret\0x",
                 "a" * 1000]
        assert {outside.scrape(text) for text in wrong} == {401}
        assert group[1].refusals()["password"] == len(wrong) and "sesame" not in group[1].said()
        refuses(*BAD_TOKEN, outside.json(basic("app:secret")).call, "Range", **APP)
        root.call("UserChangePassword", name="app", password="new")
        assert [outside.scrape(text) for text in ("app:secret", "app:new")] == [401, 200]
        connection = outside.json().connection
        connection.request("GET", "/metrics")
        assert connection.getresponse().headers["WWW-Authenticate"].startswith("Basic ")


def u2_only_a_wrong_password_for_metrics_waits_for_the_group() -> None:
    with Group() as group:
        group[3].stop()
        outside = Outside(group[3])
        root = enable(group[1])
        assert outside.scrape("app:secret") == 200
        assert behind(group, lambda: ask(root, "UserChangePassword", name="app", password="new"),
                      lambda _: outside.scrape("app:new")) == [200]
        group.cut(3)
        assert outside.scrape("app:new") == 200


def u7_passwords_for_metrics_share_the_limit_of_logins() -> None:
    with Group(1, start=False) as group, contextlib.ExitStack() as stack:
        outside = Outside(group[1])
        add_user(enable(group[1]), "slow", hashedPassword=SLOW)
        client = outside.json(basic("slow:secret"))
        crowd = [stack.enter_context(contextlib.closing(client.connect())) for _ in range(300)]
        for connection in crowd:
            connection.connect()
        for connection in crowd:
            connection.request("GET", "/metrics", headers=client.headers())
        waiting, status = {each.sock: each for each in crowd}, 200
        while status == 200:
            answered = select.select(waiting, [], [], PATIENCE)[0][0]
            status = waiting.pop(answered).getresponse().status
        assert status == 429 and "logins" in group[1].refusals()
        assert outside.json().request("/readyz")[0] == 200


def u6_token_comes_in_each_header_of_etcd() -> None:
    def status(*headers: tuple[str, str]) -> int:
        with contextlib.closing(Gateway(group[1].url).connection) as connection:
            connection.request("POST", "/v3/auth/user/list", b"{}", dict(headers))
            return connection.getresponse().status

    with Group(1) as group:
        good = enable(group[1]).token
        for name in "Token", "Authorization", "Grpc-Metadata-Token", "Grpc-Metadata-Authorization":
            for scheme in "", "Bearer ", "bearer  ":
                assert status((name, scheme + good)) == 200
                assert status((name, scheme + "x" + good)) == 401
            assert status((name, "Bearer")) == status((name, "Bearer" + good)) == 401
        for pair in ((("Token", good), ("Grpc-Metadata-Authorization", "bad")),
                     (("Grpc-Metadata-Authorization", good), ("Authorization", basic("a:b")))):
            assert status(*pair) == status(*reversed(pair)) == 200
        assert Rpc(group[1].url, token="Bearer " + good).call("UserList")["users"]


def u9_streams_end_when_logins_are_switched_off():
    with Group(2, start=False) as group:
        group[1].start()
        outside = Outside(group[2])
        root = with_leases(enable(group[1]))
        root.call("Lock", name=b"door", lease=1)
        rpc, local = outside.rpc(root.token), Rpc(group[2].url, token=root.token).watch(**APP)
        streams = [rpc.watch(**APP), outside.json(root.token).watch(**APP),
                   rpc.listen("Observe", name=b"door"), rpc.stream("LeaseKeepAlive")]
        streams[-1].send(ID=1)
        assert all(stream.next() for stream in (local, *streams))
        waiter = rpc.listen("Lock", name=b"door", lease=2)
        wait_for(lambda: "kvs" in root.call("Range", key=b"door/2"))
        root.call("AuthDisable")
        root.call("Put", key=b"app/a")
        for stream in streams:
            refuses(14, GUARDED[1], stream.next)
        refuses(2, GUARDED[1], waiter.next)
        assert events(local, 1)


def u9_guard_waits_for_the_store():
    with Group() as group:
        group[3].stop()
        group.stop(3)
        outside = Outside(group[3], ready=False)
        early = outside.json().connection
        early.request("POST", "/v3/kv/put", b'{"key": "YQ=="}')
        wait_for(lambda: group[3].metric('paxos_kv_requests_total{method="Put"}'))
        group.act("start", 3)
        assert early.getresponse().status in (400, 503)
        assert "kvs" not in ask(group[3], "Range", key=b"a")
        assert all(behind(group, lambda: enable(group[1]).token,
                          lambda token: outside.rpc(token).call("Put", key=b"a"),
                          lambda _: outside.json().call("MemberList"),
                          lambda _: outside.json().request("/version")[0] == 200))


def u9_loopback_and_insecure_have_no_guard():
    with Group(2, start=False) as group:
        assert Outside(group[1], host="127.0.0.1").rpc().call("Put", key=b"a")
        assert Outside(group[2], "--insecure").rpc().call("Range", key=b"a")["count"] == 1


def certificate_names_its_user():
    with tempfile.TemporaryDirectory() as home, Group(1, start=False) as group:
        home, server, url = pathlib.Path(home), group[1], f"https://127.0.0.1:{next(ports)}"
        certify(home, "ca")
        for name in "server", "root", "app", "stranger":
            certify(home, name, "ca")

        def files(name):
            return ["--ca", home / "ca.pem", "--cert", home / f"{name}.pem",
                    "--key", home / f"{name}.key"]

        def clients(name, token=None):
            context = ssl.create_default_context(cafile=home / "ca.pem")
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            context.load_cert_chain(home / f"{name}.pem", home / f"{name}.key")
            return Gateway(url, context, token=token), Rpc(url, grpc.ssl_channel_credentials(*(
                (home / file).read_bytes() for file in ("ca.pem", f"{name}.key", f"{name}.pem"))),
                token)

        server.start("--listen", url, *files("server"))
        early = clients("app")[1].watch(**APP)
        early.next()
        root = enable(server)
        for client in clients("app"):
            client.call("Put", key=b"app/a")
            refuses(*DENIED, client.call, "Put", key=b"a")
        assert len(events(early, 2)) == 2
        for client in clients("stranger"):
            refuses(*DENIED, client.call, "Range", **APP)
            refuses(9, "etcdserver: user name not found", client.call, "Compact", revision=1)
            client.call("Status")
        for client in clients("app", root.token):
            client.call("Put", key=b"a")
        for client in clients("root", "bad"):
            refuses(*BAD_TOKEN, client.call, "Put", key=b"a")
        assert "quota" in server.tool("--show", "--endpoint", url, *files("root"))


def issue(home, name, subject, authority=None, strings="utf8only", more=""):
    """Like certify(), with any subject and type of string, and without key ids."""
    (home / "config").write_text(
        f"[req]\ndistinguished_name=none\nstring_mask={strings}\nx509_extensions=own\n[none]\n"
        "[own]\nsubjectKeyIdentifier=none\nauthorityKeyIdentifier=none\n"
        f"basicConstraints=CA:{str(not authority).upper()}\n{more}")
    signed = ["-CA", f"{authority}.pem", "-CAkey", f"{authority}.key"] if authority else []
    subprocess.run(["openssl", "req", "-x509", "-config", "config", "-newkey", "ed25519", "-nodes",
                    "-utf8", "-subj", subject.encode(), "-keyout", f"{name}.key", "-out",
                    f"{name}.pem", *signed], cwd=home, check=True, capture_output=True)
    return ["--cert", home / f"{name}.pem", "--key", home / f"{name}.key"]


def users_of_certificates(home: pathlib.Path, plain: Etcd | Server, url: str) -> None:
    """Each name is refused until its own user exists, whichever similar users there are."""
    root = enable(plain, password="secret")
    for name, strings in (("Doe\\, Jo", "utf8only"), ("Doe, Jo", "default"),
                          ("ops+db@shop.example", "default"), ('#1 <"a">; b=c ', "utf8only"),
                          ("Zoë", "MASK:0x4"), ("ZoÃ«", "MASK:0x4"),  # T61String
                          ("Zoë, 李", "MASK:0x800"), ("李," * 32, "utf8only")):
        subject = "/CN=root/O=shop/CN=" + re.sub(r"[+\\]", r"\\\g<0>", name)
        line = etcdctl_line(url, "--cacert", home / "ca.pem",
                            *issue(home, "a", subject, "ca", strings), "user", "list")
        assert "user name not found" in output(line, 1), name
        root.call("UserAdd", name=name, options={"no_password": True})
        root.call("UserGrantRole", user=name, role="root")
        assert name in output(line)


def common_name_gives_the_same_user_as_in_etcd() -> None:
    with Group(1, start=False) as group:
        home, server, port = pathlib.Path(group.dir.name), group[1], next(ports)
        ours, theirs = (f"https://127.0.0.1:{next(ports)}" for _ in range(2))
        issue(home, "ca", "/CN=ca")
        files = issue(home, "server", "/CN=a", "ca", more=LOCAL)
        server.start("--listen", ours, "--ca", home / "ca.pem", *files)
        users_of_certificates(home, server, ours)
        with Etcd(port, f"--listen-client-urls=http://127.0.0.1:{port},{theirs}",
                  f"--cert-file={files[1]}", f"--key-file={files[3]}", "--client-cert-auth",
                  f"--trusted-ca-file={home}/ca.pem", program=sys.argv[1]) as etcd:
            users_of_certificates(home, etcd, theirs)


def each_authority_of_one_name_is_tried():
    with Group(1, start=False) as group:
        home, server = pathlib.Path(group.dir.name), group[1]
        url, trust = f"https://127.0.0.1:{next(ports)}", ["--ca", home / "ca.pem"]
        unnamed = url.replace(".1:", ".2:")

        def show(authority, at=url, status=0):
            return server.tool("--show", "--endpoint", at, *trust,
                               *issue(home, "a", "/CN=a", authority), status=status)

        for name in "old", "new", "foreign":
            issue(home, name, "/CN=ca")
        trust[1].write_text((home / "old.pem").read_text() + (home / "new.pem").read_text())
        for ours in "old", "new":
            server.start("--listen", url, "--listen", unnamed, *trust,
                         *issue(home, "server", "/CN=a", ours, more=LOCAL))
            assert "quota" in show("old") and "quota" in show("new")
            assert "name in the certificate does not match" in show(ours, unnamed, status=1)
            for cause, authority, more in (("signature", "foreign", ""),
                                           ("purpose", ours, "extendedKeyUsage=serverAuth")):
                files = issue(home, "a", "/CN=a", authority, more=more)
                assert subprocess.run(server.tool_line("--show", "--endpoint", url, *trust, *files),
                                      capture_output=True, timeout=PATIENCE).returncode
                wait_for(lambda: cause in server.said())
            server.stop()


def password_file_may_have_a_bom_and_crlf():
    with Group(1) as group:
        server, file = group[1], group[1].data.with_suffix(".password")
        show = "--show", "--user", "root", "--password-file", file

        def reset(line, encoding="utf-8"):
            file.write_bytes(f"{line}\nsecond line\n".encode(encoding))
            return subprocess.run(["paxos-kv", "--reset-root", "demo", "--password-file", file],
                                  env=group.env(1), capture_output=True, timeout=PATIENCE)

        enable(server)
        for line, password in ("ä\r", "ä"), ("\ufeffb", "b"), ("\ufeff c\rd \r", " c\rd "):
            assert reset(line).returncode == 0
            assert "quota" in server.tool(*show) and token(server, "root", password)
        assert b"is empty" in reset("\ufeff\r").stderr
        for line, encoding in ("a", "utf-16"), ("a", "utf-16-le"), ("ä", "latin-1"):
            assert b"is not UTF-8 text" in reset(line, encoding).stderr
            assert "is not UTF-8 text" in server.tool(*show, status=1)


def run_tool(server, *words, input="secret\n", status=0):
    done = subprocess.run(server.tool_line(*words), input=input, capture_output=True, text=True,
                          timeout=PATIENCE)
    assert done.returncode == status, done
    return done.stdout + done.stderr


def commands_take_a_login():
    with Group(1) as group:
        server, as_root = group[1], ("--user", "root", "--password-file", "-")
        assert "quota" in run_tool(server, "--show", *as_root)
        enable(server)
        assert "--user" in server.tool("--show", status=2)
        assert "denied" in run_tool(server, "--show", "--user", "app", *as_root[2:], status=2)
        assert BAD_LOGIN[1] in run_tool(server, "--show", *as_root, input="wrong", status=2)
        file = server.data.with_suffix(".password")
        file.write_text("secret")
        server.tool("--set", "history=7", "--user", "root", "--password-file", file)
        assert "history 7" in run_tool(server, "--show", *as_root)


def at_terminal(words, env):
    """Type "secret" at each prompt. Returns what the command prints."""
    ours, its = pty.openpty()
    said, line = b"", ["setsid", "--ctty", "--wait", *words]
    with subprocess.Popen(line, stdin=its, stdout=its, stderr=its, env=env) as command:
        os.close(its)
        with contextlib.suppress(OSError), open(ours, "r+b", buffering=0) as terminal:
            while select.select([terminal], [], [], PATIENCE)[0]:
                said += terminal.read(4096)
                if re.search(rb"(assword|Again)[^\n]*: $", said):
                    terminal.write(b"secret\n")
    assert command.returncode == 0, said
    return said.decode()


def commands_of_the_guide_work():
    guide = pathlib.Path(__file__).parents[2] / "Documentation/admin/guide.rst"
    logins, tls = (guide.read_text().split(f"{title}\n---")[1].split("\n---")[0].split("\n===")[0]
                   for title in ("Enable authentication", "Serve clients on other hosts"))
    output(["ip", "address", "add", "10.0.0.1/32", "dev", "lo"])
    with Group(2, start=False) as group:
        home, said = pathlib.Path(group.dir.name), []
        issue(home, "ca", "/CN=ca")
        issue(home, "server", "/CN=a", "ca", more="subjectAltName=IP:10.0.0.1")
        tls = re.sub(r"/etc/paxos-kv/|(?<=--cacert )", f"{home}/", tls.replace("\\\n", ""))
        group[1].start(*re.search(r'"OPTIONS=(.*)"', tls)[1].split())
        group[2].start()
        for host, line in re.findall(r"^    ([ab])# (.*)", logins + tls, re.M):
            server, (program, *words) = group[1 + (host == "b")], line.split()
            url, words = (words[1], words[2:]) if words[0] == "--endpoints" else (server.url, words)
            said.append(at_terminal(etcdctl_line(url, *words) if program == "etcdctl" else
                                    line.split(), group.env(server.node)))
        assert said.pop().endswith("hello\r\n")
        assert said[-2].endswith("OK\r\n") and "Again" in said[-1], said
        assert NO_NAME[1] in output(etcdctl_line(group[2].url, "get", "greeting"), 1)
        shown = at_terminal(group[1].tool_line("--show", "--user", "root"), group.env(1))
        assert "quota" in shown and "secret" not in shown + said[-1]


def accounts(root):
    return [(name, root.call(f"{kind}Get", **{field: name}).get(content))
            for kind, field, content in (("User", "name", "roles"), ("Role", "role", "perm"))
            for name in root.call(f"{kind}List").get(f"{kind.lower()}s", [])]


def import_copies_the_accounts_of_etcd():
    with Etcd(None, "--bcrypt-cost=4", "--max-request-bytes=4000000") as etcd, Group(1) as group:
        old, server = enable(etcd, password="secret"), group[1]
        line = "--import", etcd.url, "--from-user", "root", "--from-password-file", "-"
        old.call("LeaseGrant", ID=1, TTL=600)
        old.call("Put", key=b"app/a", lease=1)
        old.call("Put", key=b"big\n", value=bytes(3 << 20))
        assert "--from-user" in server.tool(*line[:2], status=2)
        assert 'key "big\\x0a"' in run_tool(server, *line, status=2)
        server.tool("--drop-import")
        assert not accounts(server.rpc)
        old.call("DeleteRange", key=b"big\n")
        said = run_tool(server, *line)
        assert 'user "app" needs a new password' in said and '"root" needs' not in said, said
        assert "whole TTL" in said and "logins are on" in said, said
        refuses(*NO_NAME, server.call, "Range", **ALL)
        root = login(server, "root")
        assert accounts(root) == accounts(old)
        refuses(*BAD_LOGIN, token, server, "app")
        output(etcdctl_line(server.url, "--user=root:secret", "user", "passwd", "app",
                            "--interactive=false"), input="new\n")
        assert login(server, "app", "new").call("Range", **APP)["count"] == 1


def import_of_a_file_keeps_passwords_and_no_token():
    with Group(1) as first, Group(1) as second:
        old = enable(first[1])
        old.call("Put", key=b"app/a")
        before = accounts(old)
        first[1].stop()
        second[1].call("RoleAdd", name="root")
        said = run_tool(second[1], "--import", first[1].file)
        assert 'role "root" exists' in said and "new password" not in said, said
        assert accounts(login(second[1], "root")) == before
        assert login(second[1], "app").call("Range", **APP)["count"] == 1
        refuses(*BAD_TOKEN, Rpc(second[1].url, token=old.token).call, "Range", **APP)


ktap.run([function for name, function in list(globals().items())
          if name[0] == "u" and name[1].isdigit()] +
         [certificate_names_its_user, common_name_gives_the_same_user_as_in_etcd,
          each_authority_of_one_name_is_tried, password_file_may_have_a_bom_and_crlf,
          commands_take_a_login, commands_of_the_guide_work,
          import_copies_the_accounts_of_etcd, import_of_a_file_keeps_passwords_and_no_token])
