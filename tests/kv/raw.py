# SPDX-License-Identifier: GPL-2.0
"""HTTP by hand, for tests that must control each byte."""

import socket
import urllib.parse

from gateway import PATIENCE

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"


def connect(server, source="127.0.0.1"):
    return socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(server.url).port),
                                    PATIENCE, (source, 0))


def is_closed(connection):
    try:
        while connection.recv(65536):
            pass
    except ConnectionResetError:
        pass
    return True


def post(path, body, version=b"1.1"):
    return b"POST /v3/%s HTTP/%s\r\nContent-Length: %d\r\n\r\n%s" % (path, version, len(body), body)


def frame(kind, flags, stream, payload):
    return (len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") +
            payload)


def post_head(path):
    return b"\x83\x86\x01\x01a\x04%c%s" % (len(path), path)


def frames(connection):
    """Yield the kind, the flags, the stream and the payload of each frame of HTTP/2."""
    with connection.makefile("rb") as file:
        while head := file.read(9):
            yield (head[3], head[4], int.from_bytes(head[5:], "big"),
                   file.read(int.from_bytes(head[:3], "big")))
