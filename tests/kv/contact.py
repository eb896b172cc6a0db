# SPDX-License-Identifier: GPL-2.0
"""The first things that a client of etcd asks or shows."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import ssl
import tempfile
import time

import grpc

import ktap
from crowd import PREFIX, Crowd, fill, heap
from gateway import PATIENCE, Gateway
from ktap import wait_for
from rpc import Rpc
from servers import Background, Clock, Etcd, Group, etcdctl_line, output, ports, refuses

HEALTH = "/grpc.health.v1.Health/"
SERVING, NOT_SERVING, UNKNOWN = b"\x08\x01", b"\x08\x02", b"\x08\x03"
LEAF = "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n"
AUTHORITY = "basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign\n"
EXPIRY = "paxos_kv_certificate_expiry_seconds"
DAY = 86_400


def version_can_be_set():
    own = output(["paxos-kv", "--version"]).split()[1]
    with Group(1, start=False) as group:
        for options, version, series in (([], "3.5.24", "3.5.0"),
                                         (["--etcd-version", "3.10.2"], "3.10.2", "3.10.0")):
            group[1].start(*options)
            assert group[1].call("Status")["version"] == version
            assert json.loads(Gateway(group[1].url).request("/version")[1]) == {
                "etcdserver": version, "etcdcluster": series, "paxos-kv": own}
            group[1].stop()
    for text in ("3.5", "v3.5.1", '3.5.1"', "3..1"):
        assert "expected X.Y.Z" in output(["paxos-kv", "--etcd-version", text, "demo"], 1)


def health_and_logins_answer_as_in_etcd():
    with Etcd() as etcd, Group(1) as group:
        for url in (etcd.url, group[1].url):
            client = Rpc(url)
            check = client.channel.unary_unary(HEALTH + "Check")
            watch = client.channel.unary_stream(HEALTH + "Watch")
            assert check(b"", PATIENCE) == next(watch(b"", PATIENCE)) == SERVING
            assert check.future(b"\n\1a", PATIENCE).code() == grpc.StatusCode.NOT_FOUND
            assert next(watch(b"\n\1a", PATIENCE)) == UNKNOWN
            assert client.call("AuthStatus") | {"header": 0} == {"header": 0, "authRevision": 1}
            text = refuses(9, "etcdserver: authentication is not enabled", client.call,
                           "Authenticate", name="a", password="b").text
            status, body = Gateway(url).request("/v3/auth/authenticate", b'{"name": "a"}')
            assert (status, json.loads(body)["message"]) == (400, text)
            assert output(etcdctl_line(url, "--user=a:b", "put", "a", "b")) == "OK\n"


def health_follows_the_group():
    with Group(1) as group:
        states = group[1].rpc.channel.unary_stream(HEALTH + "Watch")(b"", 2 * PATIENCE)
        assert next(states) == SERVING
        group.stop(1)
        assert next(states) == NOT_SERVING
        group.act("start", 1)
        assert next(states) == SERVING


def member_list_leads_to_no_wrong_server():
    with Group(start=False) as group:
        for server, url in zip(group.servers, (group[1].url, group[1].url, "https://c.example:1")):
            server.start("--advertise", url)
        members = group[1].call("MemberList", linearizable=True)["members"]
        assert [member.get("clientURLs") for member in members] == \
            [[group[1].url], None, ["https://c.example:1"]]
        assert ["set --advertise" in each.said() for each in group.servers] == [False, False, True]


def issue(name, issuer="ca", extensions=LEAF, valid=(-100, 10_000)):
    """Write NAME.pem, which is valid between these seconds from now. All have the same key."""
    pathlib.Path("index").write_text("")
    pathlib.Path("config").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\n"
        f"default_md=sha256\npolicy=names\n[names]\ncommonName=supplied\n[more]\n{extensions}")
    output(f"openssl req -new -key key -subj /CN={name} -out request".split())
    begin, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + s)) for s in valid)
    output(f"openssl ca -batch -notext -config config -extensions more -in request -keyfile key "
           f"-out {name}.pem -startdate {begin} -enddate {end}".split() +
           (["-cert", f"{issuer}.pem"] if issuer else ["-selfsign"]))


@contextlib.contextmanager
def serving(name, key="key", authority="ca.pem"):
    with Group(1, start=False) as group:
        url = f"https://127.0.0.1:{next(ports)}"
        group[1].start("--listen", url, "--cert", f"{name}.pem", "--key", key, "--ca", authority)
        yield group[1], url


def shown_name(url, client, version=ssl.TLSVersion.TLSv1_3):
    """Return the name in the server's certificate, or None if it refuses the client."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.maximum_version = version
    context.load_verify_locations("ca.pem")
    context.load_cert_chain(f"{client}.pem", "key")
    gateway = Gateway(url, context)
    with contextlib.suppress(OSError):
        gateway.request("/livez")
        return gateway.connection.sock.getpeercert()["subject"][0][0][1]


def certificates_need_no_key_usage_for_signatures():
    issue("recipe", extensions=LEAF + "keyUsage=keyEncipherment,dataEncipherment\n")
    files = ["--cert", "recipe.pem", "--key", "key"]
    with serving("recipe") as (server, url):
        assert shown_name(url, "recipe") == shown_name(url, "recipe", ssl.TLSVersion.TLSv1_2) == \
            "recipe"
        output(etcdctl_line(url, *files, "--cacert", "ca.pem", "put", "a", "b"))
        assert "revision 2" in server.tool("--show", "--endpoint", url, *files, "--ca", "ca.pem")


def refused_client_is_logged_with_address_and_cause():
    issue("other", None, AUTHORITY)
    issue("unfit", extensions=AUTHORITY.replace("keyCertSign", "digitalSignature"))
    with serving("good") as (server, url):
        for cause, how in (("expired", {"valid": (-100, -50)}),
                           ("not yet valid", {"valid": (1000, 2000)}),
                           ("issuer is unknown", {"issuer": "other"}),
                           ("purpose", {"extensions": "extendedKeyUsage=serverAuth\n"}),
                           ("constraints", {"issuer": "unfit"})):
            issue("bad", **how)
            if how.get("issuer") == "unfit":
                with open("bad.pem", "a") as chain:
                    chain.write(pathlib.Path("unfit.pem").read_text())
            assert not shown_name(url, "bad")
            wait_for(lambda: any("client 127.0.0.1 port" in line and cause in line
                                 for line in server.said().splitlines()))
        assert shown_name(url, "good") and server.refusals() == {"tls": 5}


def early_certificate_is_taken_once_it_is_valid():
    issue("live")
    with serving("live") as (server, url):
        issue("renewed", valid=(5, 10_000))
        os.rename("renewed.pem", "live.pem")
        server.process.send_signal(signal.SIGHUP)
        assert wait_for(lambda: time.sleep(0.5) or {shown_name(url, "good")} - {"live"}) == \
            {"renewed"}


def renewal_is_taken_once_it_is_good() -> None:
    issue("live")
    issue("expired", valid=(-100, -50))
    output("openssl req -x509 -newkey ed25519 -nodes -subj /CN=next -keyout next.key -out next.pem "
           "-CA ca.pem -CAkey key -addext subjectAltName=IP:127.0.0.1".split())
    pathlib.Path("half.pem").write_text(pathlib.Path("next.pem").read_text()[:300])
    shutil.copy("key", "live.key")
    with serving("live", "live.key") as (server, url):
        for name, cause in (("absent", "No such file"), ("half", "must be in PEM"),
                            ("expired", "has expired"), ("next", "does not belong")):
            os.symlink(f"{name}.pem", "link")
            os.rename("link", "live.pem")
            assert shown_name(url, "good") == shown_name(url, "good") == "live"
            assert cause in server.said()
        said = server.said().count("stays in use")
        assert shown_name(url, "good") and server.said().count("stays in use") == said
        shutil.copy("next.key", "live.key")
        assert shown_name(url, "good") == "next"
    os.remove("live.pem")


def only_a_signal_reads_the_authority() -> None:
    issue("live")
    issue("other", None, AUTHORITY)
    issue("stranger", "other")
    shutil.copy("ca.pem", "trusted.pem")
    with serving("live", authority="trusted.pem") as (server, url):
        shutil.copy("other.pem", "trusted.pem")
        shutil.copy("good.pem", "live.pem")
        assert [shown_name(url, name) for name in ("good", "stranger")] == ["good", None]
        # The authority waits with this certificate, and passes to the one that replaces it.
        issue("live", valid=(5000, 10_000))
        server.process.send_signal(signal.SIGHUP)
        wait_for(lambda: "the new certificates" in server.said())
        os.remove("trusted.pem")
        issue("live")
        assert [shown_name(url, name) for name in ("good", "stranger")] == [None, "live"]


def key_from_a_pipe_is_read_once() -> None:
    os.mkfifo("pipe")
    with Background(["cp", "key", "pipe"]), serving("good", "pipe") as (_, url):
        assert shown_name(url, "good") == "good"


def end_of(name: str) -> int:
    line = output(f"openssl x509 -noout -enddate -in {name}.pem".split())
    return ssl.cert_time_to_seconds(line.strip().split("=")[1])


def expiry_is_a_warning_and_then_an_alarm() -> None:
    def health_is(status: int, text: str, *words: str) -> bool:
        done = group.ctl(1, "group", "health", "demo", *words, check=False)
        said = (done.stdout + done.stderr).decode()
        return done.returncode == status and (text in said if text else "certificate" not in said)

    issue("live", valid=(-100, 365 * DAY))
    end = end_of("live")
    date = time.strftime("%F %T UTC", time.gmtime(end))
    with Group(1, start=False) as group:
        server, clock = group[1], Clock(group)
        clock.advance(334 * DAY)
        clock.start(server, "--listen", "https://127.0.0.1:0", "--cert", "live.pem", "--key", "key")
        wait_for(lambda: health_is(0, ""))
        clock.advance(2 * DAY)
        wait_for(lambda: health_is(0, f"expires at {date}"))
        assert server.is_ready("/health")
        server.call("Alarm", action="ACTIVATE", memberID=1, alarm="NOSPACE")
        wait_for(lambda: health_is(2, f"also has a certificate that expires at {date}"))
        server.etcdctl("alarm", "disarm")

        issue("live", valid=(367 * DAY, 371 * DAY))
        wait_for(lambda: "once it is valid" in server.said())
        clock.advance(end - clock.now)
        wait_for(lambda: health_is(2, f"paxos-kv has a certificate that expired at {date}"))
        assert health_is(0, "expired", "skip-alarms") and server.metric(EXPIRY) == end
        assert not server.is_ready("/health")
        assert all(map(server.is_ready, ("/livez", "/readyz", "/health?exclude=CERTIFICATE")))

        clock.advance(3 * DAY)
        wait_for(lambda: health_is(0, ""))
        assert server.is_ready("/health") and server.metric(EXPIRY) == end_of("live")
        clock.advance(5 * DAY // 2)
        wait_for(lambda: health_is(0, "expires at"))


def lifetime_has_a_start_and_ends_with_the_issuer() -> None:
    issue("middle", extensions=AUTHORITY, valid=(-100, 5000))
    issue("live", "middle", valid=(3000, 10_000))
    with open("live.pem", "a") as chain:
        chain.write(pathlib.Path("middle.pem").read_text())
    with serving("live") as (server, _):
        assert server.metric(EXPIRY) == end_of("middle")
        assert not server.is_ready("/health") and "becomes valid only at" in server.said()


def expired_certificate_hides_no_lack_of_room() -> None:
    issue("live", valid=(-100, -50))
    with Group(1, start=False) as group, contextlib.ExitStack() as stack:
        group[1].data.mkdir()
        output(["mount", "-t", "tmpfs", "-o", "size=16M", "none", group[1].data])
        stack.callback(output, ["umount", "--lazy", group[1].data])
        group[1].start("--listen", "https://127.0.0.1:0", "--cert", "live.pem", "--key", "key")
        wait_for(lambda: b"UTC; it also is short of disk space" in group.ctl(
            1, "-j", "group", "health", "demo", "skip-alarms", check=False).stdout)


def refused_clients_hide_no_other_warning() -> None:
    def report():
        return group.ctl(1, "-j", "group", "health", "demo", check=False).stdout

    issue("live", valid=(-100 * DAY, DAY))
    with Group(1, start=False) as group, contextlib.ExitStack() as stack:
        group[1].data.mkdir()
        output(["mount", "-t", "tmpfs", "-o", "size=16M", "none", group[1].data])
        stack.callback(output, ["umount", "--lazy", group[1].data])
        group[1].start("--listen", "https://127.0.0.1:0", "--cert", "live.pem", "--key", "key",
                       "--max-connections", "8")
        wait_for(lambda: b"short of disk space" in report())
        with Crowd(group[1].url, 10):
            wait_for(lambda: b"limit of 8 connections" in report())
            said = report()
            assert b"short of disk space" in said and b"certificate that expires" in said, said


def connection_with_tls_takes_what_the_manual_says() -> None:
    """As in Kubernetes, each has a client certificate, a list and a watch."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations("ca.pem")
    context.load_cert_chain("good.pem", "key")
    with serving("good") as (server, url):
        fill(server, 3, 10_000)
        before = heap(server)
        with Crowd(url, 900, context) as crowd:
            for connection in crowd:
                connection.call("Range", PREFIX)
                connection.call("Watch", {"create_request": {"key": b"a"}})
            crowd.read_until(lambda call: call.bytes and (call.ended or not call.keys))
            taken = heap(server) - before
        ktap.note(f"the connections take {taken >> 20} MiB")
        assert taken < len(crowd) * (60 << 10) + (64 << 20)


def error_names_the_bad_file():
    output("openssl genpkey -algorithm ed25519 -out wrong".split())
    for cert, key, authority, text in (
            ("none", "key", "ca.pem", "the certificate none: No such file"),
            ("good.pem", "none", "ca.pem", "the key none: No such file"),
            ("good.pem", "key", ".", "the authority .: Is a directory"),
            ("wrong", "key", "ca.pem", "the certificate wrong, which must be in PEM"),
            ("good.pem", "ca.pem", "ca.pem", "the key ca.pem, which must be in PEM"),
            ("good.pem", "wrong", "ca.pem", "the key wrong does not belong"),
            ("good.pem", "key", "wrong", "the authority wrong: it has no certificate")):
        said = output(["paxos-kv", "--listen", "https://127.0.0.1:0", "--cert", cert, "--key", key,
                       "--ca", authority, "demo"], 1)
        assert text in said, said


with tempfile.TemporaryDirectory() as home:
    os.chdir(home)
    output("openssl genpkey -algorithm RSA -out key".split())
    issue("ca", None, AUTHORITY)
    issue("good")
    ktap.run([version_can_be_set, health_and_logins_answer_as_in_etcd, health_follows_the_group,
              member_list_leads_to_no_wrong_server, certificates_need_no_key_usage_for_signatures,
              refused_client_is_logged_with_address_and_cause,
              early_certificate_is_taken_once_it_is_valid, renewal_is_taken_once_it_is_good,
              only_a_signal_reads_the_authority, key_from_a_pipe_is_read_once,
              expiry_is_a_warning_and_then_an_alarm, lifetime_has_a_start_and_ends_with_the_issuer,
              expired_certificate_hides_no_lack_of_room, refused_clients_hide_no_other_warning,
              connection_with_tls_takes_what_the_manual_says, error_names_the_bad_file])
