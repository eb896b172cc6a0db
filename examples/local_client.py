# SPDX-License-Identifier: GPL-2.0
"""Each user of a host can connect to a loopback port, and so can each web page in a browser.

sqlite_http.py refuses them with these checks.
"""
from __future__ import annotations

import ipaddress
import os
import socket
import sys
from http.server import BaseHTTPRequestHandler
from urllib.parse import urlsplit

OPEN_STATES = {'01', '04', '05'}  # ESTABLISHED, FIN_WAIT1, FIN_WAIT2


def spellings(address: tuple[str, int]) -> set[str]:
    """Return an IPv4 address and its port as /proc/net/tcp and /proc/net/tcp6 write them."""
    def word(data: bytes) -> str:
        return f'{int.from_bytes(data, sys.byteorder):08X}'

    plain = f'{word(socket.inet_aton(address[0]))}:{address[1]:04X}'
    return {plain, word(bytes(4)) * 2 + word(b'\0\0\xff\xff') + plain}


def owner(connection: socket.socket) -> int | None:
    """Return the user at the other end, or None if that end is closed."""
    client, server = spellings(connection.getpeername()), spellings(connection.getsockname())
    for path in filter(os.path.exists, ('/proc/net/tcp', '/proc/net/tcp6')):
        with open(path) as table:
            for _, local, remote, state, _, _, _, user, _, inode, *_ in map(str.split, table):
                # A closed socket has no inode, and may show the user id of root.
                if local in client and remote in server and state in OPEN_STATES and inode != '0':
                    connection.getpeername()  # fails if a reset has freed the client's port
                    return int(user)
    return None


def refusal(request: BaseHTTPRequestHandler) -> str | None:
    """Return why the request must not be served, or None."""
    if 'Origin' in request.headers:
        return 'requests from web pages are refused'
    if not ipaddress.ip_address(request.connection.getsockname()[0]).is_loopback:
        return None
    # A page whose name resolves to this host (DNS rebinding) sends no Origin with a GET.
    host = urlsplit('//' + request.headers.get('Host', 'localhost')).hostname
    if host not in ('localhost', request.connection.getsockname()[0]):
        return 'connect to localhost, or to the IP address'
    if owner(request.connection) not in (0, os.geteuid()):
        return "run the client as root, or as the server's user"
    return None
