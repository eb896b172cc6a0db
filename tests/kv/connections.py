# SPDX-License-Identifier: GPL-2.0
"""How the server takes connections, and when it does not."""

import re
import socket
import time

import ktap
from raw import connect, post
from servers import Group, output


def statuses(server, *pieces):
    with connect(server) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for piece in pieces:
            connection.sendall(piece)
            time.sleep(0.001)
        connection.shutdown(socket.SHUT_WR)
        return [int(status) for status in
                re.findall(rb"HTTP/1.1 (\d+) [A-Z]", connection.makefile("rb").read())]


def http1_takes_each_form_of_a_request():
    body = b'{"key": "YQ=="}'
    begin = b"POST /v3/kv/put HTTP/1.1\r\n"
    sized = b"Content-Length: 15\r\n\r\n" + body
    chunked = b"Transfer-Encoding: chunked\r\n\r\nf;a=b\r\n" + body + b"\r\n0\r\n"
    requests = (begin + b"Empty:\r\nExpect: 100-continue\r\n" + sized +
                begin + chunked + b"A: b\r\n\r\n" +
                begin + b"Connection: Upgrade\r\nUpgrade: h2c\r\n" + sized +
                b"GET /livez HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n" +
                b"GET /livez HTTP/1.1\nHost: a\n\n" +
                b"GET http://a:1/none HTTP/1.1\r\n\r\n" + post(b"kv/put", body, b"1.0"))
    with Group(1) as group:
        for pieces in ([requests], [bytes([byte]) for byte in requests]):
            got = statuses(group[1], *pieces)
            assert got == [100, 200, 200, 200, 200, 200, 404, 200], got
        line = b"A: " + b"a" * 995 + b"\r\n"
        assert statuses(group[1], begin + line * 80 + sized) == [200]
        assert statuses(group[1], (begin + line * 82)[:80 * 1024 + 1]) == [400]
        assert statuses(group[1], begin + b"Content-Length: 3\r\n" + chunked + b"\r\n") == [400]


def urls_need_scheme_host_and_port():
    for url in ("localhost:1", "ftp://localhost:1", "http://localhost", "http://localhost:65536",
                "http://localhost:1/", "http://u@localhost:1", "http://::1:1", "http://:1"):
        assert "expected http://HOST:PORT" in output(["paxos-kv", "--show", "--endpoint", url], 1)
    for url in ("http://127.0.0.1:65535", "https://[::ffff:127.0.0.1]:1"):
        assert "refused" in output(["paxos-kv", "--show", "--endpoint", url], 3)


ktap.run([http1_takes_each_form_of_a_request, urls_need_scheme_host_and_port])
