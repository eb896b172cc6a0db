# SPDX-License-Identifier: GPL-2.0
"""Who is served without a login: local users, web pages, and holders of revoked certificates.

The cases with other Unix users need root. They have their own /etc and /run.
"""

import contextlib
import errno
import functools
import os
import pathlib
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import tempfile
import time

import ktap
from gateway import PATIENCE, Gateway, encode
from ktap import wait_for
from raw import post
from servers import Group, certify, etcdctl_line, events, output, ports, refuses

ROOT, STRANGER, MEMBER, PRIMARY, CLIENTS = 0, 4000, 4001, 4002, 4100
NOT_ALLOWED = 9, ('paxos-kv: this Unix user is not allowed while authentication is disabled: run '
                  '"usermod -aG paxos-kv-clients USER" as root, or enable authentication')
WEB_PAGE = 9, ("paxos-kv: a request with the header Origin comes from a web page, and needs a "
               "token: enable authentication")
LINKS = pathlib.Path("/run/systemd/system/multi-user.target.wants")
OWN_FILES = f"""mount -t tmpfs none /run
mkdir -p /run/etc /run/work {LINKS}
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work none /etc
echo member:x:{MEMBER}:{MEMBER}::/:/bin/sh >>/etc/passwd
echo primary:x:{PRIMARY}:{CLIENTS}::/:/bin/sh >>/etc/passwd
sed -i /^paxos-kv-clients:/d /etc/group
echo paxos-kv-clients:x:{CLIENTS}: >>/etc/group"""


@functools.cache
def need_users():
    assert os.environ.get("ISOLATED"), "the mounts need the namespaces of tests/kv/run"
    if pathlib.Path("/proc/self/uid_map").read_text().split()[2] == "1":
        raise ktap.Skip("only root can act as other users")
    output(["sh", "-ec", OWN_FILES])


def set_members(names):
    output(["sed", "-i", rf"s/^\(paxos-kv-clients:.*:\).*/\1{names}/", "/etc/group"])


def socket_of(user, host):
    """A socket belongs to the user who has created it."""
    os.seteuid(user)
    try:
        return socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    finally:
        os.seteuid(ROOT)


def port_of(url):
    return int(url.rsplit(":", 1)[1])


class Client(Gateway):
    def __init__(self, url, user=ROOT, headers=(), **options):
        self.user, self.more_headers = user, dict(headers)
        super().__init__(url, **options)

    def connect(self):
        connection = super().connect()
        if self.user != ROOT:
            host = self.url.hostname
            connection.sock = socket_of(self.user, host)
            connection.sock.settimeout(PATIENCE)
            connection.sock.connect((host, self.url.port))
        return connection

    def headers(self):
        return super().headers() | self.more_headers


def has_key(server, key):
    return "kvs" in server.call("Range", key=key)


def enable_logins(server):
    for line in ("user add root:mighty", "user grant-role root root", "auth enable"):
        server.etcdctl(*line.split())


def token_from(client):
    return client.call("Authenticate", name="root", password="mighty")["token"]


def u10_stranger_gets_only_probes_and_metrics():
    need_users()
    with Group(1, start=False) as group:
        server, ipv6 = group[1], f"http://[::1]:{next(ports)}"
        server.start("--listen", ipv6)
        for url in (server.url, ipv6):
            Client(url).call("Put", key=b"secret", value=b"precious")
            stranger = Client(url, STRANGER)
            refuses(*NOT_ALLOWED, stranger.call, "Range", key=b"secret")
            refuses(*NOT_ALLOWED, stranger.call, "Range", key=b"secret", serializable=True)
            refuses(*NOT_ALLOWED, stranger.call, "Put", key=b"planted")
            refuses(*NOT_ALLOWED, stranger.call, "UserAdd", name="early", password="bird")
            refuses(*NOT_ALLOWED, stranger.call, "LeaseGrant", TTL=60)
            refuses(*NOT_ALLOWED, stranger.call, "Snapshot")
            refuses(*NOT_ALLOWED, stranger.watch(key=b"secret", start_revision=1).next)
            for page in ("/metrics", "/version", "/health", "/livez", "/readyz"):
                assert stranger.request(page)[0] == 200, page
        assert not has_key(server, b"planted") and server.refusals()["right"]
        logged = server.said().count(f", uid {STRANGER}: it lacks a login")
        assert 0 < logged < server.refusals()["right"], server.said()
        etcdctl, *words = etcdctl_line(server.url, "get", "secret")
        assert "paxos-kv-clients" in output(
            ["setpriv", f"--reuid={STRANGER}", shutil.copy(etcdctl, "/run"), *words], 1)
        enable_logins(server)
        stranger = Client(server.url, STRANGER)
        assert stranger.request("/metrics")[0] == 200
        stranger.token = token_from(stranger)
        assert stranger.call("Range", key=b"secret")["kvs"][0]["value"] == b"precious"


def u10_insecure_admits_a_stranger():
    need_users()
    with Group(1, start=False) as group:
        group[1].start("--insecure")
        assert Client(group[1].url, STRANGER).call("Put", key=b"a")


def u10_members_of_the_group_are_served_without_a_reload():
    need_users()
    with Group(1) as group:
        url = group[1].url
        assert Client(url, PRIMARY).call("Put", key=b"a")
        early = Client(url, MEMBER)
        refuses(*NOT_ALLOWED, early.call, "Put", key=b"a")
        set_members("unknown,member")
        watch = Client(url, MEMBER).watch(key=b"a")
        assert watch.next()["created"]
        wait_for(lambda: early.request("/v3/kv/put", b'{"key": "YQ=="}')[0] == 200)
        assert events(watch, 1)
        refuses(*NOT_ALLOWED, Client(url, STRANGER).call, "Put", key=b"a")
        set_members("")
        assert watch.next() is None
        refuses(*NOT_ALLOWED, Client(url, MEMBER).call, "Put", key=b"a")


def u10_change_of_the_primary_group_needs_no_reload():
    def set_primary_group(number):
        output(["sed", "-i", rf"s/^\(member:x:{MEMBER}\):[0-9]*/\1:{number}/", "/etc/passwd"])

    need_users()
    set_primary_group(CLIENTS)
    with Group(1) as group:
        watch = Client(group[1].url, MEMBER).watch(key=b"a")
        assert watch.next()["created"]
        set_primary_group(MEMBER)
        refuses(*NOT_ALLOWED, Client(group[1].url, MEMBER).call, "Put", key=b"a")
        assert watch.next() is None


def u10_client_that_has_closed_is_not_root():
    """The server is paused, so each client has finished when its connection is accepted."""
    def writes(user, way):
        key = f"{user} {way}".encode()
        host = "::ffff:127.0.0.1" if way == "mapped" else "127.0.0.1"
        server.process.send_signal(signal.SIGSTOP)
        with socket_of(user, host) as client:
            if way == "device":
                client.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")
            client.connect((host, port_of(server.url)))
            client.sendall(post(b"kv/put", encode({"key": key}), b"1.0"))
            if way == "reset":
                client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            if way == "shutdown":
                client.shutdown(socket.SHUT_WR)
            if way in ("close", "reset"):
                client.close()
            # A closed socket shows root once its FIN is acknowledged, which TCP delays.
            time.sleep(0.3)
            server.process.send_signal(signal.SIGCONT)
            if client.fileno() >= 0:
                client.recv(1)
        Gateway(server.url).call("Put", key=b"later")
        return has_key(server, key)

    need_users()
    with Group(1) as group:
        server = group[1]
        for way in ("close", "reset", "shutdown", "mapped", "device"):
            assert not writes(STRANGER, way), way
        for way in ("shutdown", "mapped", "device"):
            assert writes(ROOT, way), way


def u11_web_page_needs_a_token():
    with Group(1, start=False) as group:
        server, home = group[1], group.dir.name
        secure = start_with_authority(server, home, "root")
        rebound = f"www.example.org:{port_of(server.url)}"
        for headers in ({"Origin": "http://www.example.org", "Content-Type": "text/plain"},
                        {"Origin": "null"}, {"Origin": f"http://{rebound}", "Host": rebound},
                        {"Origin": "null", "Authorization": "invented"}):
            for page in (Client(server.url, headers=headers),
                         Client(secure, headers=headers, tls=context(home, "root"))):
                refuses(*WEB_PAGE, page.call, "Put", key=b"planted")
                refuses(*WEB_PAGE, page.call, "Range", key=b"secret")
        assert not has_key(server, b"planted")
        enable_logins(server)
        page = Client(secure, headers={"Origin": "null"}, tls=context(home, "root"))
        assert Client(secure, tls=page.tls).call("Put", key=b"a")
        refuses(3, "etcdserver: user name is empty", page.call, "Put", key=b"a")
        page.token = token_from(page)
        assert page.call("Put", key=b"a")


class Keeper:
    """Stands for the unit paxos-kv-ports@NAME, and for the link that enables its server."""

    def __init__(self, name="demo"):
        self.name, self.home = name, pathlib.Path("/run/ports", name)
        self.home.mkdir(parents=True)
        self.prefix = ["env", f"PAXOS_KV_PORTS={self.home}/socket"]
        self.link = LINKS / f"paxos-kv@{name}.service"

    def start(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind("\0notify")
            systemd.settimeout(PATIENCE)
            self.process = subprocess.Popen(
                [*self.prefix, f"STATE_DIRECTORY={self.home}", "NOTIFY_SOCKET=@notify", "paxos-kv",
                 "--keep-ports", self.name], stderr=subprocess.DEVNULL)
            assert systemd.recv(99) == b"READY=1"

    def kill(self):
        self.process.kill()
        self.process.wait()

    def serve(self, server, *options):
        server.launch(*options, prefix=self.prefix)
        wait_for(server.is_ready)

    def __enter__(self):
        self.link.touch()
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()
        self.link.unlink(missing_ok=True)
        shutil.rmtree(self.home)


def stranger_can_listen(url, hosts=("127.0.0.1", "0.0.0.0", "::", "::ffff:127.0.0.1")):
    def listens(host, options):
        with socket_of(STRANGER, host) as listener:
            for option in options:
                listener.setsockopt(socket.SOL_SOCKET, option, 1)
            try:
                listener.bind((host, port_of(url)))
                listener.listen()
            except OSError as error:
                assert error.errno == errno.EADDRINUSE
                return False
        return True

    address, port = socket.SO_REUSEADDR, socket.SO_REUSEPORT
    return any(listens(host, options) for host in hosts
               for options in ((), (address,), (port,), (address, port)))


def is_reserved(url, host="127.0.0.1"):
    with socket_of(ROOT, host) as client:
        refused = client.connect_ex((host, port_of(url))) == errno.ECONNREFUSED
    return refused and not stranger_can_listen(url) and not stranger_can_listen(url, [host])


def u12_port_of_a_stopped_server_is_reserved_until_it_is_disabled():
    need_users()
    with Group(1, start=False) as group, Keeper() as keeper:
        server = group[1]
        # Without a reservation, as in release 0.8. Its connections outlast it.
        server.start()
        server.call("Put", key=b"a")
        server.stop()
        assert stranger_can_listen(server.url)
        for number in (signal.SIGTERM, signal.SIGKILL):
            keeper.serve(server)
            assert has_key(server, b"a") and not stranger_can_listen(server.url)
            server.stop(number)
            assert is_reserved(server.url)
        keeper.kill()
        assert stranger_can_listen(server.url)
        keeper.start()
        assert is_reserved(server.url)
        keeper.link.unlink()
        assert keeper.process.wait(PATIENCE) == 0 and stranger_can_listen(server.url)


def u12_reservation_follows_the_addresses():
    need_users()
    with Group(1, start=False) as group, Keeper() as keeper:
        server, first, second = group[1], group[1].url, f"http://127.0.0.1:{next(ports)}"
        keeper.serve(server, "--listen", second)
        server.stop()
        assert is_reserved(first) and is_reserved(second)
        server.url = f"http://0.0.0.0:{port_of(second)}"
        keeper.serve(server, "--insecure", "--advertise", second)
        server.stop()
        assert stranger_can_listen(first) and is_reserved(second)


def u12_two_groups_never_share_a_port():
    def is_in_use():
        other.launch(prefix=second.prefix)
        status, other.process = other.process.wait(PATIENCE), None
        return status == 1 and "Address already in use" in other.said()

    need_users()
    with Group(1, start=False) as a, Group(1, start=False) as b, \
            Keeper() as first, Keeper("other") as second:
        server, other, own = a[1], b[1], b[1].url
        first.serve(server)
        other.url = server.url
        assert is_in_use()
        server.stop()
        assert is_in_use() and f"cannot reserve {server.url}" in other.said()
        first.serve(server)
        other.url = own
        second.serve(other)
        for each in (server, other):
            each.stop()
            assert is_reserved(each.url)


def u12_other_family_of_localhost_is_reserved():
    need_users()
    with Group(1, start=False) as group, Keeper() as keeper:
        server = group[1]
        for host, alias in ("127.0.0.1", "::1"), ("[::1]", "127.0.0.1"):
            server.url = f"http://{host}:{next(ports)}"
            keeper.serve(server)
            assert is_reserved(server.url, alias)
            server.stop()
            assert is_reserved(server.url, alias)
        server.url, former = f"http://127.0.0.1:{next(ports)}", server.url
        both = f"http://[::1]:{port_of(server.url)}"
        keeper.serve(server, "--listen", both)
        assert Client(both).call("Put", key=b"a") and stranger_can_listen(former)


def u12_two_groups_may_have_one_port_in_different_families():
    need_users()
    with Group(1, start=False) as a, Group(1, start=False) as b, \
            Keeper() as first, Keeper("other") as second:
        b[1].url = f"http://[::1]:{port_of(a[1].url)}"
        for _ in range(2):
            first.serve(a[1])
            second.serve(b[1])
            Client(a[1].url).call("Put", key=b"a")
            assert "kvs" not in Client(b[1].url).call("Range", key=b"a")
            a[1].stop()
            b[1].stop()
        second.kill()
        assert is_reserved(a[1].url) and is_reserved(a[1].url, "::1")


def u12_reservation_outlasts_a_restart_before_the_unit_is_enabled():
    need_users()
    runtime_directory = pathlib.Path("/run/paxos-kv/demo")
    with Group(1, start=False) as group, Keeper() as keeper:
        server = group[1]
        runtime_directory.mkdir(parents=True)
        try:
            keeper.serve(server)
            keeper.link.unlink()
            server.stop()
            time.sleep(0.5)
            keeper.serve(server)
            keeper.link.touch()
            server.stop()
        finally:
            runtime_directory.rmdir()
        assert is_reserved(server.url)


def u12_server_does_not_depend_on_the_keeper():
    need_users()
    with Group(1, start=False) as group, Keeper() as keeper:
        server = group[1]
        keeper.serve(server)
        keeper.kill()
        keeper.start()
        server.stop()
        wait_for(lambda: is_reserved(server.url))
        keeper.kill()
        keeper.serve(server)
        assert "cannot reserve the ports" in server.said()


def start_with_authority(server, home, *clients, options=()):
    """Return the URL that demands a certificate."""
    url = f"https://127.0.0.1:{next(ports)}"
    if not os.path.exists(f"{home}/ca.pem"):
        certify(home, "ca")
    for name in ("server", *clients):
        certify(home, name, "ca")
    server.start("--listen", url, "--cert", f"{home}/server.pem", "--key", f"{home}/server.key",
                 "--ca", f"{home}/ca.pem", *options)
    return url


def context(home, name, version=ssl.TLSVersion.TLSv1_3):
    tls = ssl.create_default_context(cafile=f"{home}/ca.pem")
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    tls.maximum_version = version
    tls.load_cert_chain(f"{home}/{name}.pem", f"{home}/{name}.key")
    return tls


def revocation_list(home, authority, *names):
    with tempfile.TemporaryDirectory() as own:
        pathlib.Path(own, "index").touch()
        pathlib.Path(own, "conf").write_text(
            f"[ca]\ndefault_ca=it\n[it]\ndatabase={own}/index\ndefault_md=sha256\n")
        line = ["openssl", "ca", "-config", f"{own}/conf", "-keyfile", f"{home}/{authority}.key",
                "-cert", f"{home}/{authority}.pem"]
        for name in names:
            output([*line, "-revoke", f"{home}/{name}.pem"])
        return output([*line, "-gencrl", "-crldays", "1"])


def is_served(url, tls):
    with contextlib.suppress(OSError):
        return Gateway(url, tls).call("Put", key=b"other")


def resumable_get(url, tls, session=None):
    """Return the answer and the session."""
    address = "127.0.0.1", port_of(url)
    with contextlib.suppress(OSError), socket.create_connection(address) as tcp, \
            tls.wrap_socket(tcp, server_hostname="127.0.0.1", session=session) as connection:
        connection.sendall(b"GET /livez HTTP/1.0\r\n\r\n")
        return connection.recv(99), connection.session
    return b"", None


def u13_revoked_certificate_loses_new_open_and_resumed_sessions():
    with Group(1, start=False) as group:
        server, home, crl = group[1], group.dir.name, pathlib.Path(group.dir.name, "crl")
        certify(home, "ca")
        crl.write_text(revocation_list(home, "ca"))
        url = start_with_authority(server, home, "good", "leaked", options=("--crl", crl))
        good = context(home, "good")
        leaked = [context(home, "leaked", version)
                  for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3)]
        answers, sessions = zip(*(resumable_get(url, tls) for tls in leaked))
        kept, lost = (Gateway(url, tls).watch(key=b"a") for tls in (good, leaked[1]))
        assert all(answers) and kept.next()["created"] and lost.next()["created"]
        crl.write_text(revocation_list(home, "ca", "leaked"))
        for tls, session in zip(leaked, sessions):
            assert not is_served(url, tls) and not resumable_get(url, tls, session)[0]
        assert lost.next() is None and "revoked" in server.said()
        assert Gateway(url, good).call("Put", key=b"a") and events(kept, 1)
        for damage in (lambda: crl.write_text(crl.read_text()[:200]), lambda: crl.write_text(""),
                       crl.unlink):
            damage()
            assert is_served(url, good) and not is_served(url, leaked[1])
        assert "the old revocation list stays in use" in server.said()
        subprocess.run(["openssl", "crl", "-outform", "DER", "-out", crl], check=True, text=True,
                       input=revocation_list(home, "ca", "good"))
        assert is_served(url, leaked[1]) and not is_served(url, good)


def u13_list_in_the_file_of_the_authorities_counts():
    """The client "below" sends its intermediate authority, or relies on the server's copy."""
    def reload(*parts):
        count = server.said().count("new connections get")
        authorities.write_text("".join(parts))
        server.process.send_signal(signal.SIGHUP)
        wait_for(lambda: server.said().count("new connections get") > count)

    with Group(1, start=False) as group:
        server, home = group[1], pathlib.Path(group.dir.name)
        url = start_with_authority(server, home, "good", "leaked")
        output(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=middle",
                "-keyout", home / "middle.key", "-out", home / "middle.pem", "-CA", home / "ca.pem",
                "-CAkey", home / "ca.key"])
        certify(home, "below", "middle")
        certify(home, "foreign")
        authorities = home / "ca.pem"
        root, middle = authorities.read_text(), (home / "middle.pem").read_text()
        good, leaked, alone = (context(home, name) for name in ("good", "leaked", "below"))
        (home / "below.pem").write_text((home / "below.pem").read_text() + middle)
        chained = context(home, "below")
        lists = revocation_list(home, "foreign") + revocation_list(home, "ca", "leaked", "middle")
        reload(root, middle)
        assert all(is_served(url, tls) for tls in (good, leaked, alone, chained))
        for parts in ((root, lists, middle), (lists, root)):
            reload(*parts)
            assert is_served(url, good)
            assert not any(is_served(url, tls) for tls in (leaked, alone, chained))
        reload(root)
        assert is_served(url, leaked)


def u13_server_does_not_start_with_an_unusable_list():
    with tempfile.TemporaryDirectory() as home:
        certify(home, "ca")
        line = ["paxos-kv", "--listen", "https://127.0.0.1:0", "--cert", f"{home}/ca.pem", "--key",
                f"{home}/ca.key", "demo"]
        authority = ["--ca", f"{home}/ca.pem"]
        pathlib.Path(home, "cut").write_text(
            pathlib.Path(home, "ca.pem").read_text() + revocation_list(home, "ca")[:99])
        for words, text in ((["--crl", "any"], "--crl needs --ca"),
                            ([*authority, "--crl", f"{home}/none"], "cannot read the revocation"),
                            ([*authority, "--crl", f"{home}/ca.pem"], "cannot use the revocation"),
                            (["--ca", f"{home}/cut"], "cannot use the revocation")):
            assert text in output([*line, *words], 1), words


ktap.run([u10_stranger_gets_only_probes_and_metrics, u10_insecure_admits_a_stranger,
          u10_members_of_the_group_are_served_without_a_reload,
          u10_client_that_has_closed_is_not_root, u11_web_page_needs_a_token,
          u12_port_of_a_stopped_server_is_reserved_until_it_is_disabled,
          u12_reservation_follows_the_addresses, u12_two_groups_never_share_a_port,
          u12_server_does_not_depend_on_the_keeper,
          u13_revoked_certificate_loses_new_open_and_resumed_sessions,
          u13_list_in_the_file_of_the_authorities_counts,
          u13_server_does_not_start_with_an_unusable_list,
          u10_change_of_the_primary_group_needs_no_reload,
          u12_other_family_of_localhost_is_reserved,
          u12_two_groups_may_have_one_port_in_different_families,
          u12_reservation_outlasts_a_restart_before_the_unit_is_enabled])
