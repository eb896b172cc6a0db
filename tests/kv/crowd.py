# SPDX-License-Identifier: GPL-2.0
"""Many calls at once, with just enough HTTP/2. The answers are counted, and not decoded."""

import selectors
import socket
import struct
import urllib.parse

from gateway import PATHS, PATIENCE, encode
from raw import frame
from rpc import methods

DATA, HEADERS, RESET, SETTINGS, WINDOW = 0, 1, 3, 4, 8
PREFIX = {"key": b"key/", "range_end": b"key0"}


def name(number):
    return b"key/%08d" % number


def fill(client, count, size, **fields):
    """Return the last revision."""
    step = min(125, 1_000_000 // size)
    for first in range(0, count, step):
        answer = client.call("Txn", success=[
            {"request_put": {"key": name(number), "value": bytes(size), **fields}}
            for number in range(first, min(first + step, count))])
    return answer["header"]["revision"]


def heap(server):
    with open(f"/proc/{server.process.pid}/status") as file:
        return next(1024 * int(line.split()[1]) for line in file if line.startswith("RssAnon"))


class Call:
    """Counts the bytes of its answers, and the keys in them that name() has made."""

    def __init__(self, mark):
        self.mark, self.tail, self.bytes, self.keys, self.ended = mark, b"", 0, 0, False

    def take(self, data):
        self.bytes += len(data)
        data = self.tail + data
        self.keys += data.count(self.mark)
        self.tail = data[1 - len(self.mark):]


class Connection:
    def __init__(self, url, tls=None):
        self.socket = socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(url).port))
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="127.0.0.1")
        self.calls, self.rest = {}, b""
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
                            frame(SETTINGS, 0, 0, struct.pack(">HI", 4, 1 << 30)) +
                            frame(WINDOW, 0, 0, struct.pack(">I", 1 << 30)))

    def call(self, method, *requests, as_json=False):
        path, request, _ = methods()[method]
        lines = {":method": "POST", ":scheme": "http", ":authority": "a",
                 ":path": "/v3/" + PATHS[method] if as_json else path,
                 "content-type": "application/" + ("json" if as_json else "grpc")}
        head = "".join(f"\0{len(key):c}{key}{len(text):c}{text}" for key, text in lines.items())
        body = b""
        for fields in requests:
            message = request(**fields).SerializeToString()
            body += encode(fields) if as_json else struct.pack(">BI", 0, len(message)) + message
        stream = 2 * len(self.calls) + 1
        self.socket.sendall(frame(HEADERS, 4, stream, head.encode()) +
                            frame(DATA, method != "Watch", stream, body))
        self.calls[stream] = Call(b'"key":"a2V5' if as_json else b"\n\x0ckey/0")
        return self.calls[stream]

    def read(self):
        data, at = self.rest + self.socket.recv(100_000), 0
        assert len(data) > len(self.rest), "the server has closed a connection"
        while (end := at + 9 + int.from_bytes(data[at:at + 3], "big")) <= len(data):
            kind, flags, stream = struct.unpack_from(">BBI", data, at + 3)
            assert kind != RESET or self.calls[stream].ended, "the server has reset a call"
            if kind == DATA:
                self.calls[stream].take(data[at + 9:end])
            if kind in (DATA, HEADERS) and flags & 1:
                self.calls[stream].ended = True
            if kind == SETTINGS and not flags:
                self.socket.sendall(frame(SETTINGS, 1, 0, b""))
            at = end
        self.rest = data[at:]


class Crowd(list):
    """Connections. Their clients read only in read_until()."""

    def __init__(self, url, count, tls=None):
        super().__init__(Connection(url, tls) for _ in range(count))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for connection in self:
            connection.socket.close()

    def read_until(self, is_done):
        """Read each connection until the function is true for all its calls."""
        with selectors.DefaultSelector() as selector:
            for connection in self:
                if not all(map(is_done, connection.calls.values())):
                    selector.register(connection.socket, selectors.EVENT_READ, connection)
            while selector.get_map():
                ready = selector.select(PATIENCE)
                assert ready, "the server is silent"
                for key, _ in ready:
                    key.data.read()
                    if all(map(is_done, key.data.calls.values())):
                        selector.unregister(key.fileobj)
