# SPDX-License-Identifier: GPL-2.0
"""releases.py COMMIT=DIRECTORY: today's paxos-kv in the place of the last release's, and beside it.

DIRECTORY has the programs of the release. It is empty if this tree lacks the commit.
"""

import json
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile

import ktap
import room
from draw import TTL, Draw
from gateway import PATHS, PATIENCE, Gateway, Refused, encode
from hosts import Hosts
from ktap import wait_for
from rpc import Rpc
from servers import Group, Server, ask, certify, events, output, ports, refuses
from stores import Store

TODAY = "paxos-kv"
ALL = {"key": b"\0", "range_end": b"\0"}
PAGES = ["/version", "/health", "/health?serializable=true", "/health?exclude=NOSPACE", "/livez",
         "/livez/serializable_read", "/readyz", "/readyz?verbose", "/readyz/data_corruption",
         "/readyz/serializable_read", "/readyz/linearizable_read", "/metrics"]
USAGE = ["--help", "--version", "", "--none demo", "--show demo", "--listen a demo", "--set a=1",
         "--set quota=1", "--max-connections 0 demo", "--cert a demo",
         "--show --endpoint http://127.0.0.1:1"]


def start(server, program, *options):
    server.program = program
    server.start(*options)


def shapes(item, path=""):
    """The place and the type of each field."""
    yield f"{path} {type(item).__name__}"
    for name, value in item.items() if isinstance(item, dict) else ():
        yield from shapes(value, f"{path}.{name}")
    for value in item if isinstance(item, list) else ():
        yield from shapes(value, path + "[]")


def route_facts(server, path, fields=None):
    status, body = Gateway(server.url).request(path, None if fields is None else encode(fields))
    yield f"{path}: status {status}"
    if body.startswith(b"{"):
        yield from shapes(json.loads(body), f"{path}: {status} ")


def api_facts(server, prefix):
    lease, key = {"ID": 7}, {"key": b"a", "prev_kv": True}
    put = key | {"value": b"1", "lease": 7}
    revision = server.call("Put", key=b"a")["header"]["revision"]
    for method, fields in (
            ("LeaseGrant", lease | {"TTL": TTL}), ("Put", put), ("Put", {}), ("Range", ALL),
            ("Txn", {"success": [{"request_put": put}]}), ("LeaseKeepAlive", lease),
            ("LeaseTimeToLive", lease | {"keys": True}), ("kv/lease/timetolive", lease),
            ("LeaseLeases", {}), ("kv/lease/leases", {}), ("DeleteRange", key),
            ("LeaseRevoke", lease), ("kv/lease/revoke", lease), ("Compact", {"revision": revision}),
            ("Status", {}), ("Alarm", {}), ("MemberList", {})):
        yield from route_facts(server, prefix + PATHS.get(method, method), fields)
    stream = Gateway(server.url).watch(dict, start_revision=revision + 1, **key)
    yield from shapes([stream.next(), stream.next()], "/v3/watch: ")
    stream.close()


def further_facts(server):
    """The routes of locks, elections, hashes and users."""
    claim, root = {"name": b"door", "lease": 8}, {"name": "root"}
    server.call("LeaseGrant", ID=8, TTL=TTL)
    leader = {"leader": server.call("Campaign", **claim)["leader"], "value": b"1"}
    for method, fields in (
            ("Campaign", claim), ("Proclaim", leader), ("Leader", claim), ("Resign", leader),
            ("Lock", claim), ("Unlock", {"key": b"door/8"}), ("Hash", {}), ("HashKV", {}),
            ("Defragment", {}), ("UserAdd", root | {"password": "a"}), ("RoleAdd", root),
            ("RoleGrantPermission", root | {"perm": ALL}), ("RoleGet", {"role": "root"}),
            ("UserGrantRole", {"user": "root", "role": "root"}), ("UserGet", root),
            ("UserList", {}), ("RoleList", {}), ("AuthStatus", {}), ("AuthEnable", {}),
            ("Authenticate", root | {"password": "a"}), ("Range", ALL)):
        yield from route_facts(server, "/v3/" + PATHS[method], fields)


def survey(program):
    """List what a script or a monitor can rely on."""
    for words in USAGE:
        done = subprocess.run([program, *words.split()], capture_output=True, timeout=PATIENCE)
        yield f"paxos-kv {words}: status {done.returncode}"
    yield from re.findall(r"--[-a-z]+", output([program, "--help"]))
    with Group(1, start=False) as group:
        server = group[1]
        start(server, program)
        wait_for(lambda: server.call("MemberList")["members"][0].get("clientURLs"))
        for prefix in "/v3/", "/v3beta/":
            yield from api_facts(server, prefix)
        for path in PAGES:
            yield from route_facts(server, path)
        for line in Gateway(server.url).request("/metrics")[1].decode().splitlines():
            if not line.startswith("# HELP"):
                yield line if line.startswith("#") else line.rsplit(" ", 1)[0]
        yield from (f"--show: {line}" for line in server.tool("--show").splitlines())
        server.call("Alarm", action=1, alarm=1, memberID=1)
        yield from (f"NOSPACE {fact}" for path in PAGES for fact in route_facts(server, path))
        server.stop()
        yield f"store.mdb has the mode {server.file.stat().st_mode:o}"


def routes_metrics_and_statuses_stay(old):
    before, now = set(survey(old)), set(survey(TODAY))
    assert {"--max-connections", "/v3beta/kv/put: 200 .prev_kv.key str", "--show: history 100000",
            'paxos_kv_requests_total{method="Put"}', "NOSPACE /health: status 503"} <= before
    assert before <= now, sorted(before - now)


def routes_of_locks_and_users_stay(old):
    before, now = set(), set()
    for program, facts in (old, before), (TODAY, now):
        with Group(1, start=False) as group:
            start(group[1], program)
            facts.update(further_facts(group[1]))
    assert {fact for fact in before if re.search(": status [^2]", fact)} == {
        "/v3/kv/range: status 400"}, sorted(before)
    assert before <= now, sorted(before - now)


def options_work_with_commands_of_the_other_release(old):
    with tempfile.TemporaryDirectory() as home, Group(1, start=False) as source:
        certify(home, "ca")
        certify(home, "a", "ca")
        tls = [f"--ca={home}/ca.pem", f"--cert={home}/a.pem", f"--key={home}/a.key"]
        origin = f"https://127.0.0.1:{next(ports)}"
        start(source[1], old, "--listen", origin, *tls)
        source[1].call("LeaseGrant", ID=7, TTL=TTL)
        source[1].call("Put", key=b"a", value=bytes(70_000), lease=7)
        for serves, commands in (TODAY, old), (old, TODAY):
            with Group(1, start=False) as group:
                server, url = group[1], f"https://127.0.0.1:{next(ports)}"
                start(server, serves, "--listen", url, *tls, "--advertise", url, "--name", "alpha",
                      "--insecure", "--max-connections", "64", "--progress-interval", "1")
                line = [commands, "--endpoint", url, *tls]
                load = [*line, "--import", origin, *("--from" + word[1:] for word in tls)]
                output([*line, "--set", "quota=480M"])
                output([*line, "--set", "history=77"])
                output(load)
                output(load, 2)
                output([*line, "--drop-import"], 2)
                assert {f"quota {480 << 20}", "history 77", "revision 2"} <= set(
                    output([*line, "--show"]).splitlines())
                assert server.call("Range", **ALL)["kvs"] == source[1].call("Range", **ALL)["kvs"]
                wait_for(lambda: server.call("MemberList")["members"][0].get("name") == "alpha")
                stream = server.rpc.watch(key=b"a", progress_notify=True)
                assert stream.next()["created"] and stream.next()["header"]["revision"] == 2


def write(draw, *servers):
    """Send random changes. Many of them are invalid, which each server must see alike."""
    # Once all servers are upgraded, a Compact would close the way back.
    compacts = any(each.program != TODAY for each in servers[0].group.servers)
    for method in draw.random.choices(["Put", "Txn", "DeleteRange", "LeaseGrant", "LeaseRevoke",
                                       "Compact"], [50, 30, 6, 8, 3, compacts], k=150):
        try:
            answer = draw.pick(*servers).call(method, **getattr(draw, method)())
            draw.revision = answer["header"]["revision"]
        except Refused:
            pass
    ask(servers[0], "Put", key=b"last", value=draw.random.randbytes(40_000))


def contents(server):
    """All that a server has: settings, keys, their history, leases and alarms."""
    keys = ask(server, "Range", **ALL)
    shown = dict(line.split(" ", 1) for line in server.tool("--show").splitlines())
    found = {name: int(shown[name])
             for name in ("quota", "history", "used", "revision", "compacted")}
    stream = server.rpc.watch(start_revision=max(found["compacted"], 0) + 1, **ALL)
    changes = events(stream, 1)
    while changes[-1]["kv"]["mod_revision"] < found["revision"]:
        changes += events(stream, 1)
    stream.close()
    for lease in ask(server, "LeaseLeases").get("leases", []):
        answer = ask(server, "LeaseTimeToLive", keys=True, **lease)
        found[lease["ID"]] = answer["grantedTTL"], sorted(answer.get("keys", []))
    return found | {"keys": keys["kvs"], "changes": changes,
                    "cluster": keys["header"]["cluster_id"],
                    "alarms": ask(server, "Alarm").get("alarms")}


def check_equal(first, *others):
    for other in others:
        differ = {name: (str(first.get(name))[:200], str(other.get(name))[:200])
                  for name in first | other if first.get(name) != other.get(name)}
        assert not differ, differ


def store_opens_after_an_upgrade_and_after_going_back(old):
    """The log is trimmed, so only the file has the keys."""
    draw = Draw(random.Random(1))
    with Group(1, start=False) as group:
        server = group[1]
        start(server, old)
        server.tool("--set", "quota=7M")
        for program in TODAY, old, TODAY:
            write(draw, server)
            group.trim(1)
            before = contents(server)
            server.stop()
            start(server, program)
            check_equal(before, contents(server))
            assert not re.search("rebuilding|loaded", server.said())
            assert not list(server.data.glob("*.old*"))


def has_dead_records(server: Server) -> bool:
    position = next(each for each in Store(server.file.read_bytes()).records if each.label == b"@")
    return bool(position.content[0] & 0x80)


def unfinished_compaction_stays_on_its_host(old):
    """A slow watch keeps dead records in the file of today's server."""
    def compare():
        ask(one, "Put", key=b"last")
        check_equal(contents(one), contents(two))
        for method in "Hash", "HashKV":
            assert ask(one, method)["hash"] == ask(two, method)["hash"]

    with Group(2, start=False) as group:
        one, two = group.servers
        start(one, TODAY)
        start(two, old)
        stream = room.stall_watch(one, **ALL)
        one.call("DeleteRange", **ALL)
        write(Draw(random.Random(5)), one, two)
        room.compact(one)
        compare()
        group.trim(1, 2)
        two.stop()
        shutil.rmtree(two.data)
        start(two, old)
        assert "loaded the snapshot" in two.said()
        compare()
        assert one.metric("paxos_kv_compacting")
        one.stop(signal.SIGKILL)
        stream.close()
        start(one, old)
        assert not re.search("rebuilding|loaded", one.said())
        compare()
        one.stop()
        start(one, TODAY)
        compare()
        room.scatter(one, 8000)
        room.flush(one)
        stream = room.stall_watch(one, **ALL)
        one.call("DeleteRange", **ALL)
        room.compact(one)
        one.stop()
        stream.close()
        assert has_dead_records(one)
        start(one, old)
        assert not re.search("rebuilding|loaded", one.said())
        compare()
        wait_for(lambda: not one.metric("paxos_kv_compacting"))
        one.stop()
        assert not has_dead_records(one)


def replace(group, draw, node, program):
    """This server begins without a store, after the log has lost what it lacks."""
    server, others = group[node], [each for each in group.servers if each.node != node]
    server.stop()
    shutil.rmtree(server.data)
    write(draw, *others)
    group.trim(*(each.node for each in others), node)
    start(server, program)
    assert "loaded the snapshot" in server.said()
    write(draw, *group.servers)
    check_equal(*map(contents, group.servers))


def snapshots_pass_both_ways(old, tool="paxosctl", words=()):
    draw = Draw(random.Random(2))
    with Group(start=False, tool=tool, words=words) as group:
        for server in group.servers:
            start(server, old)
        write(draw, *group.servers)
        replace(group, draw, 3, TODAY)
        for server in group[2], group[1]:
            server.stop()
            start(server, TODAY)
            write(draw, *group.servers)
        replace(group, draw, 3, old)


def snapshots_pass_on_its_nodes_and_services(old):
    """Between an installation and "module reload", the new server runs on the old module."""
    snapshots_pass_both_ways(old, old.with_name("paxosctl"))


def expiry_compaction_and_quota_are_applied_alike(old):
    for programs in (old, TODAY), (TODAY, old):
        with Group(2, start=False) as group:
            one, two = group.servers
            for server, program in zip(group.servers, programs):
                start(server, program)
            one.tool("--set", "history=10")
            two.tool("--set", "quota=1M")
            lease = ask(two, "LeaseGrant", TTL=4)["ID"]
            ask(two, "Put", key=b"leased", lease=lease)
            wait_for(lambda: "kvs" not in ask(one, "Range", key=b"leased"))
            refuses(11, None, wait_for, lambda: not (
                ask(one, "Put", key=b"a") and ask(two, "Range", key=b"a", revision=2)))
            one.tool("--set", "history=0")
            ask(one, "Put", key=b"a")
            refuses(8, None, wait_for, lambda: not ask(two, "Put", key=b"b", value=bytes(300_000)))
            check_equal(contents(one), contents(two))


def ends(server, program):
    server.program = program
    server.launch()
    assert server.process.wait(PATIENCE) == 1 and "upgrade paxos-kv" in server.said(), server.said()
    assert not list(server.data.glob("*.old*"))
    server.process = None


def keeps_history_for_a_client(server):
    """Compact, and fill three quarters of a quota of 4 MiB with old values."""
    ask(server, "Compact", revision=ask(server, "Put", key=b"a")["header"]["revision"])
    first = [ask(server, "Put", key=b"a", value=bytes(100_000))["header"]["revision"]
             for _ in range(30)][0]
    return contents(server)["compacted"] < first


def change_release(server, program):
    server.stop()
    start(server, program)
    assert not re.search("rebuilding|loaded", server.said())


def compaction_of_a_client_waits_for_all_servers(old):
    with Group(start=False) as group:
        for server, program in zip(group.servers, (TODAY, TODAY, old)):
            start(server, program)
        group[1].tool("--set", "quota=4M")
        assert not any(map(keeps_history_for_a_client, group.servers))
        check_equal(*map(contents, group.servers))
        # A server that is silent has not reported an upgrade.
        group[3].stop()
        assert not keeps_history_for_a_client(group[1])
        change_release(group[1], old)
        start(group[3], TODAY)
        assert not keeps_history_for_a_client(group[3])
        check_equal(*map(contents, group.servers))

        change_release(group[1], TODAY)
        assert keeps_history_for_a_client(group[2])
        check_equal(*map(contents, group.servers))
        group[3].stop()
        ends(group[3], old)
        start(group[3], TODAY)
        assert keeps_history_for_a_client(group[3])


def compaction_of_a_client_waits_for_all_modules(old):
    """The third host has not been upgraded, and has never had a server."""
    with Group(start=False, tool=old.with_name("paxosctl")) as group:
        for server in group[1], group[2]:
            start(server, TODAY)
        group[1].tool("--set", "quota=4M")
        assert not keeps_history_for_a_client(group[1])
        start(group[3], old)
        change_release(group[1], old)
        check_equal(*map(contents, group.servers))


def requests_that_it_allows_are_applied_alike(old):
    """Today's server refuses these requests, but must apply those that the other one submits."""
    with Group(2, start=False) as group:
        new, earlier = group.servers
        start(new, TODAY)
        start(earlier, old)
        enable_logins(new)
        bob, root = log_in(new, "bob", "word"), log_in(new, "root", "secret")
        for token, method, fields in (
                (bob, "Compact", {"revision": 2}), (None, "LeaseGrant", {"ID": 7, "TTL": TTL}),
                (None, "LeaseGrant", {"ID": 8, "TTL": TTL}), (None, "LeaseKeepAlive", {"ID": 7}),
                (None, "LeaseRevoke", {"ID": 8})):
            refuses((3, 7), None, Gateway(new.url, token=token).call, method, **fields)
            Gateway(earlier.url, token=token).call(method, **fields)
        ask(Rpc(new.url, token=root), "AuthDisable")
        ask(new, "Put", key=b"last")
        assert contents(new)["compacted"] == 2 and contents(new).keys() & {7, 8} == {7}
        check_equal(contents(new), contents(earlier))
        assert ask(new, "Hash")["hash"] == ask(earlier, "Hash")["hash"]


def short_revisions_hold_in_both_releases(old):
    for programs in (old, TODAY), (TODAY, old):
        with Group(2, start=False) as group:
            one, two = group.servers
            for server, program in zip(group.servers, programs):
                start(server, program)
            one.tool("--set", "revisions=short")
            write(Draw(random.Random(5)), one, two)
            check_equal(contents(one), contents(two))
            assert re.search("^revisions +short", two.tool("--show"), re.M)


def snapshots_pass_in_an_encrypted_group(old):
    snapshots_pass_both_ways(old, words=["encrypt"])


def enable_logins(server):
    for words in ("user add root:secret", "user add bob:word", "role add app",
                  "role grant-permission app --prefix readwrite app/", "user grant-role bob app",
                  "put app/a 1", "auth enable"):
        server.etcdctl(*words.split())


def log_in(server, name, password):
    return ask(server, "Authenticate", name=name, password=password)["token"]


def check_rights(server, token):
    bob = Rpc(server.url, token=token)
    assert ask(bob, "Range", key=b"app/a")["kvs"][0]["value"] == b"1"
    ask(bob, "Put", key=b"app/b")
    refuses(7, None, ask, bob, "Put", key=b"b")
    refuses(3, "etcdserver: user name is empty", ask, Rpc(server.url), "Range", key=b"app/a")


def logins_and_tokens_hold_in_both_releases(old):
    """The users come from the log, and from a snapshot and a store of the other release."""
    for first, second in (old, TODAY), (TODAY, old):
        with Group(2, start=False) as group:
            one, two = group.servers
            start(one, first)
            start(two, second)
            two.tool("--set", "quota=2G")
            enable_logins(one)
            token = log_in(one, "bob", "word")
            check_rights(two, token)
            one.rpc.token = root = log_in(two, "root", "secret")
            group.trim(1, 2)
            two.stop()
            shutil.rmtree(two.data)
            start(two, second)
            assert "loaded the snapshot" in two.said()
            check_rights(two, token)
            two.stop()
            start(two, first)
            assert not re.search("rebuilding|loaded", two.said())
            check_rights(two, token)
            one.stop()
            start(one, second)
            ask(Rpc(one.url, token=root), "UserChangePassword", name="bob", password="new")
            check_rights(one, log_in(two, "bob", "new"))
            refuses(16, None, check_rights, two, token)


def saved_file_and_store_are_imported_by_the_other_release(old):
    for saves, loads in (old, TODAY), (TODAY, old):
        with Group(1, start=False) as source:
            server, saved = source[1], source[1].data.with_suffix(".db")
            start(server, saves)
            write(Draw(random.Random(5)), server)
            enable_logins(server)
            server.rpc.token = log_in(server, "root", "secret")
            keys = server.call("Range", **ALL)["kvs"]
            server.etcdctl("--user=root:secret", "snapshot", "save", saved)
            server.stop()
            before, now = (set(output([program, "--check", saved]).splitlines())
                           for program in (old, TODAY))
            assert {f"keys {len(keys)}", "logins on"} <= before <= now, (before, now)
            for path in saved, server.file:
                with Group(1, start=False) as new:
                    start(new[1], loads)
                    new[1].tool("--import", path)
                    new[1].rpc.token = log_in(new[1], "root", "secret")
                    assert new[1].call("Range", **ALL)["kvs"] == keys
                    check_rights(new[1], log_in(new[1], "bob", "word"))


def scrubs_raise_no_false_alarm(old):
    """After a rolling upgrade, one server is rebuilt, and one goes back and forward."""
    def change(program, *servers):
        for server in servers:
            server.stop()
            start(server, program)
            write(draw, *group.servers)
        group[2].await_more("scrubs_total", 2)
        for server in group.servers:
            server.check_quiet()
            assert server.is_ready("/health")

    draw = Draw(random.Random(6))
    with Hosts(start=False) as group:
        for server in group.servers:
            start(server, old)
        enable_logins(group[1])
        group[1].etcdctl("--user=root:secret", "auth", "disable")
        write(draw, *group.servers)
        room.compact(group[1])
        group.trim(1, 2, 3)
        change(TODAY, group[2])
        change(TODAY, group[1], group[3])
        group.await_agreement()
        replace(group, draw, 3, TODAY)
        group.await_agreement()
        change(old, group[1])
        change(TODAY, group[1])
        group.await_agreement()


CASES = [routes_metrics_and_statuses_stay, options_work_with_commands_of_the_other_release,
         store_opens_after_an_upgrade_and_after_going_back, snapshots_pass_both_ways,
         snapshots_pass_on_its_nodes_and_services, expiry_compaction_and_quota_are_applied_alike,
         unfinished_compaction_stays_on_its_host, scrubs_raise_no_false_alarm,
         snapshots_pass_in_an_encrypted_group, logins_and_tokens_hold_in_both_releases,
         saved_file_and_store_are_imported_by_the_other_release, routes_of_locks_and_users_stay,
         short_revisions_hold_in_both_releases, compaction_of_a_client_waits_for_all_servers,
         compaction_of_a_client_waits_for_all_modules, requests_that_it_allows_are_applied_alike]

for release, _, directory in (word.partition("=") for word in sys.argv[1:]):
    for case in CASES:
        if re.search(os.environ["CASE"], case.__name__):
            with ktap.case(f"{release}: {case.__name__}"):
                if not directory:
                    raise ktap.Skip("this tree lacks the commit; use a full clone")
                case(pathlib.Path(directory, "paxos-kv"))
ktap.end()
